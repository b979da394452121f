package main

import (
	"testing"

	"wavetank/goroutines"
)

// TestRaft has a subtest for each scenario, and one for a search.
func TestRaft(t *testing.T) { goroutines.Test(t, main) }
