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
		{"raft.go:11", "Raft.gone", "r.lead()", "no file with stopping points has a function Raft.gone"},
		{"raft.go:12", "", "", "raft.go has no statement at line 12"},
		{"aft.go:11", "", "", "no file with stopping points is named aft.go"},
		{"old.go:90", "Raft.run", "r.lead()", "raft.go:11"},
		{"old.go:90", "Raft.run", "r.follow()", "Raft.run has no statement"},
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

// covered returns the lines of the points that a place covers.
func covered(all points, line, function, statement string) (lines []string) {
	covers, _ := all.find(wavetank.Place{Line: line, Function: function, Statement: statement})
	for i, isCovered := range covers {
		if isCovered {
			lines = append(lines, all[i].Line)
		}
	}
	return lines
}

func TestAFunctionIsFollowedOnlyIfItHasLeftItsFile(t *testing.T) {
	all := slices.Concat(readPoints("a/raft.go", "1\t-\tNew\tstart()\n"), make(points, 2),
		readPoints("a/votes.go", "7\t-\tcount\tlead()\n"), readPoints("b/log.go", "5\t-\tNew\topen()\n"))
	equal(t, covered(all, "raft.go:9", "count", "lead()"), []string{"votes.go:7"})
	equal(t, covered(all, "raft.go:1", "New", "open()"), []string(nil))
	equal(t, covered(all, "raft.go:7", "", ""), []string(nil))
}

func TestTheStatementThatATraceNamesIsAPlace(t *testing.T) {
	for length := 90; length < 105; length++ {
		for _, end := range []string{` more")`, `é and ü")`, "\u202e\x01\")", ` #1`} {
			whole := `f("` + strings.Repeat("x", length) + end
			once := readPoints("a.go", "1\t-\tf\t"+whole+"\n")
			twice := readPoints("a.go", "1\t-\tf\t"+whole+"\n2\t-\tf\t"+whole+"\n")
			for _, named := range []string{whole, once[0].Statement, asInTraces(once[0].Statement)} {
				equal(t, covered(once, "a.go:9", "f", named), []string{"a.go:1"})
			}
			for _, named := range []string{whole + " #2", twice[1].Statement, asInTraces(twice[1].Statement)} {
				equal(t, covered(twice, "a.go:1", "f", named), []string{"a.go:2"})
			}
		}
	}
	equal(t, asInTraces("a\u202e\x01 "), `a\xe2\x80\xae\x01`)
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
