package goroutines

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"wavetank"
)

func TestAPlaceIsFoundByItsStatementAndOnlyThenByItsLine(t *testing.T) {
	all := readPoints("example.com/raft@v1/raft.go", strings.ReplaceAll(`10|+|Raft.run|mu.Lock()
11|-|Raft.run|r.lead()
20|+|Raft.run|mu.Lock()
30|+|Raft.stop|mu.Lock()
`, "|", "\t"))
	equal(t, all[2].Place, wavetank.Place{Line: "raft.go:20", Function: "Raft.run", Statement: "mu.Lock() #2"})
	for _, c := range []struct{ line, function, statement, wanted string }{
		{"raft.go:11", "", "", "raft.go:11"},
		{"raft@v1/raft.go:11", "", "", "raft.go:11"},
		{"raft.go:30", "Raft.run", "r.lead()", "raft.go:11"},
		{"raft.go:10", "Raft.run", "mu.Lock() #2", "raft.go:20"},
		{"raft.go:18", "Raft.run", "mu.Lock()", "raft.go:20"},
		{"raft.go:10", "Raft.stop", "mu.Lock() #1", "raft.go:30"},
		{"raft.go:11", "Raft.run", "r.follow()", "Raft.run has no statement `r.follow()`"},
		{"raft.go:20", "Raft.run", "mu.Lock() #3", "Raft.run has no statement"},
		{"raft.go:11", "Raft.gone", "r.lead()", "raft.go has no function Raft.gone"},
		{"raft.go:12", "", "", "raft.go has no statement at line 12"},
		{"aft.go:11", "", "", "the library has no file aft.go"},
		{"raft.go", "", "", `"raft.go" is not a file and a line`},
		{"11", "", "", `"11" is not a file and a line`},
	} {
		covers, err := all.find(wavetank.Place{Line: c.line, Function: c.function, Statement: c.statement})
		got := fmt.Sprint(err)
		if err == nil {
			got = all[slices.Index(covers, true)].Line
		}
		if !strings.HasPrefix(got, c.wanted) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestAPickPrefersHandoversAndRarePoints(t *testing.T) {
	all := readPoints("a.go", "1\t-\tf\trare()\n2\t-\tf\thot()\n3\t+\tf\tmu.Lock()\n")
	visits := []uint32{0, 1000, 0}
	equal(t, all.picked(32, visits), []bool{true, true, true})
	var counts [3]int
	for pick := uint64(4); pick < 16*1600; pick += 16 {
		for i, isCovered := range all.picked(pick, visits) {
			if isCovered {
				counts[i]++
			}
		}
	}
	for i, expected := range []int{100, 52, 400} {
		if 4*counts[i] < 3*expected || 4*counts[i] > 5*expected {
			t.Errorf("%s is in %d of 1600 picks, and not in about %d", all[i].Statement, counts[i], expected)
		}
	}
}

func TestFunctionsHaveTheNamesOfTheirDeclarations(t *testing.T) {
	equal(t, shortName("example.com/a.b/raft.(*Raft[...]).run.func1.2"), "Raft.run")
	equal(t, shortName("main.apply-range1"), "apply")
}
