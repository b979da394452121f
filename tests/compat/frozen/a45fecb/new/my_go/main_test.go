package main

import (
	"testing"

	"wavetank"
)

// TestRaft has a subtest for each scenario, and one for a search.
func TestRaft(t *testing.T) { wavetank.Test(t, main) }
