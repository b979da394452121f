package main

import (
	"slices"
	"testing"
)

func TestCommitTrackingIsOfferedIfConfigHasTheField(t *testing.T) {
	older := &struct{ TrailingLogs uint64 }{}
	newer := &struct{ RestoreCommittedLogs bool }{}
	if modes := modesOf(older); slices.Contains(modes, modeCommitTracking) || !slices.Contains(modes, modeFiles) {
		t.Errorf("the modes without the field are %v", modes)
	}
	if modes := modesOf(newer); !slices.Contains(modes, modeCommitTracking) {
		t.Errorf("the modes with the field are %v", modes)
	}
	if restoreCommittedLogs(newer).SetBool(true); !newer.RestoreCommittedLogs {
		t.Error("the field was not set")
	}
}
