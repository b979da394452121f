package wavetank

import (
	"cmp"
	"encoding/xml"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	engineVariable = "WAVETANK_GO_ENGINE" // is set, to its -test.run flag, when the test binary is the engine
	defaultSeeds   = "300"
	foundFolder    = "found"
	searchName     = "search"
	suffix         = ".scenario"
)

// Test runs an adapter's scenarios and a search as subtests. main is the function that calls [Run]:
//
//	func TestRaft(t *testing.T) { wavetank.Test(t, main) }
//
// Each *.scenario in the package's folder, and below its folders scenarios and found, is a subtest
// named by its path without the suffix. It is skipped if it needs what the engine cannot do. The
// subtest "search" runs the seeds from 1 to $WAVETANK_SEEDS, by default 300. It saves new findings
// in found, and fails only for these: a stored finding is a subtest of its own. It waives the
// rules in $WAVETANK_WAIVE.
//
// The simulator is $WAVETANK, or else wavetank on the PATH. It starts this test binary as its
// engine, so -race, -cover and -coverpkg apply to the library. Without such flags of the build, a
// search of 1,000 seeds or more gets the tests as a shared library, if there is a C compiler.
func Test(t *testing.T, main func()) {
	t.Helper()
	TestBinary(t, main, func() (judged, covered string) { return os.Args[0], os.Args[0] }, buildLibrary)
}

// TestBinary is [Test] with other builds of this package's tests as the engine. build returns the
// path of the one that is judged, and of the one that counts for -cover, which may be the same or "".
// library returns that of the judged one as a shared library, or "".
func TestBinary(t *testing.T, main func(), build func() (judged, covered string), library func(*testing.T) string) {
	t.Helper()
	if os.Getenv(engineVariable) != "" {
		main()
		return
	}
	judged, covered := build()
	engine := newTestEngine(judged, t.Name(), judged == covered)
	files, err := findScenarios()
	if err != nil {
		t.Fatal(err)
	}
	cacheDependsOnPackage()
	taken := map[string]bool{searchName: true}
	passed := map[string]bool{} // by file, or searchName; -run can leave a subtest out
	for _, file := range files {
		name := file[:len(file)-len(suffix)]
		if taken[name] { // as for search.scenario
			name = file
		}
		taken[name] = true
		t.Run(name, func(t *testing.T) {
			runScenario(t, engine, file)
			passed[file] = true
		})
	}
	t.Run(searchName, func(t *testing.T) {
		seeds, err := strconv.ParseUint(seedCount(), 10, 64)
		if err != nil || seeds == 0 {
			t.Fatalf("WAVETANK_SEEDS is %q, but must be a number of seeds, such as 10000", seedCount())
		}
		isCounted := judged == covered && testing.CoverMode() != ""
		if seeds >= librarySeedsMin && !isCounted {
			engine.library = library(t)
		}
		search(t, engine)
		passed[searchName] = true
	})
	if covered != "" && covered != judged {
		countCoverage(t, newTestEngine(covered, t.Name(), true), files, passed)
	}
}

// countCoverage repeats the runs. The other engine has given them their verdicts, so only a failure
// that it has not shown is news.
func countCoverage(t *testing.T, engine testEngine, files []string, passed map[string]bool) {
	const news = "%s has passed, but fails when it is repeated for -cover, so it may be not repeatable:\n%s"
	for _, file := range files {
		if report, code := simulate(t, "run", engine, "--no-trace", "./"+file); code == 1 && passed[file] {
			t.Errorf(news, file, report)
		}
	}
	if !passed[searchName] {
		simulate(t, "fuzz", engine, "--seeds", "1.."+seedCount(), "--found", t.TempDir())
	} else if report, code := simulate(t, "fuzz", engine, searchArguments()...); code == 1 {
		t.Errorf(news, "the search", report)
	}
}

func searchArguments() []string {
	args := []string{"--seeds", "1.." + seedCount(), "--found", foundFolder}
	if info, err := os.Stat(foundFolder); err == nil && info.IsDir() {
		args = append(args, "--known", foundFolder)
	}
	if waived := os.Getenv("WAVETANK_WAIVE"); waived != "" {
		args = append(args, "--waive", waived)
	}
	return args
}

func seedCount() string { return cmp.Or(os.Getenv("WAVETANK_SEEDS"), defaultSeeds) }

// A testEngine runs only one test of a test binary.
type testEngine struct {
	command string
	runFlag string // in that command
	library string // the same tests as a shared library, or ""
}

func newTestEngine(binary, test string, isCovered bool) testEngine {
	levels := strings.Split(test, "/")
	for i, name := range levels {
		levels[i] = "^" + regexp.QuoteMeta(name) + "$"
	}
	runFlag := "-test.run=" + strings.Join(levels, "/")
	words := []string{binary, runFlag}
	// When the test ends, package testing adds up the counters of all processes in this folder.
	if folder := flag.Lookup("test.gocoverdir"); isCovered && folder != nil && folder.Value.String() != "" {
		words = append(words, "-test.gocoverdir="+folder.Value.String())
	}
	for i, word := range words {
		words[i] = shellWord(word)
	}
	return testEngine{command: strings.Join(words, " "), runFlag: runFlag}
}

func shellWord(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

// findScenarios returns the scenarios at the top, and those that `wavetank run` finds in the two
// folders, in the order of their paths.
func findScenarios() ([]string, error) {
	files, err := scenariosIn(".", false, nil)
	for _, folder := range []string{foundFolder, "scenarios"} {
		if info, missing := os.Stat(folder); err == nil && missing == nil && info.IsDir() {
			var below []string
			below, err = scenariosIn(folder, true, []os.FileInfo{info})
			files = append(files, below...)
		}
	}
	slices.Sort(files)
	return files, err
}

// scenariosIn follows links, except those to a folder that the walk is inside of. It leaves out
// hidden names, pipes and devices. A broken link counts, so that its test reports it.
func scenariosIn(folder string, deep bool, inside []os.FileInfo) (files []string, err error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		path := filepath.Join(folder, entry.Name())
		info, broken := os.Stat(path)
		isSame := func(other os.FileInfo) bool { return os.SameFile(info, other) }
		switch {
		case strings.HasPrefix(entry.Name(), "."):
		case broken != nil || info.Mode().IsRegular():
			if strings.EqualFold(path[max(0, len(path)-len(suffix)):], suffix) {
				files = append(files, path)
			}
		case deep && info.IsDir() && !slices.ContainsFunc(inside, isSame):
			below, err := scenariosIn(path, true, append(inside, info))
			if err != nil {
				return nil, err
			}
			files = append(files, below...)
		}
	}
	return files, nil
}

// simulate returns the simulator's output and its exit code.
func simulate(t *testing.T, command string, engine testEngine, args ...string) (report string, code int) {
	t.Helper()
	program := cmp.Or(os.Getenv("WAVETANK"), "wavetank")
	inputLog := newInputLog(t)
	run := exec.Command(program, append([]string{command, "--engine", engine.command}, args...)...)
	run.Env = append(os.Environ(), engineVariable+"="+engine.runFlag, "WAVETANK_INPUT_LOG="+inputLog,
		"WAVETANK_ENGINE_LIBRARY="+engine.library)
	// Both streams share one pipe. A search ends when that is closed, so it ends with this process.
	output, err := run.CombinedOutput()
	cacheDependsOnRun(t, run.Path, inputLog)
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("cannot start the simulator: %v\nBuild and install Wavetank %s as its README says. "+
			"Then put wavetank on the PATH, or set WAVETANK to its path.", err, Version)
	}
	// The test binary is deleted soon, so suggested commands name what a build writes.
	report = strings.ReplaceAll(string(output), shellWord(engine.command), "./"+programName())
	if err != nil {
		report += err.Error()
	}
	return report, run.ProcessState.ExitCode()
}

// programName is that of `go build`. In a folder that `wavetank new` has written into another
// module, the README builds with `-o engine`.
func programName() string {
	_, noLock := os.Stat("wavetank.lock")
	if _, noModule := os.Stat("go.mod"); noLock == nil && noModule != nil {
		return "engine"
	}
	return filepath.Base(strings.TrimSuffix(os.Args[0], ".test"))
}

func runScenario(t *testing.T, engine testEngine, file string) {
	results := filepath.Join(t.TempDir(), "junit.xml")
	report, code := simulate(t, "run", engine, "--no-trace", "--junit", results, "./"+file)
	if code != 0 {
		t.Fatalf("\n%s", report)
	}
	var all struct {
		Cases []struct {
			Skipped *struct{} `xml:"skipped"`
			Remark  string    `xml:"system-out"` // the lines that never ran
		} `xml:"testcase"`
	}
	text, err := os.ReadFile(results)
	if err = cmp.Or(err, xml.Unmarshal(text, &all)); err != nil || len(all.Cases) == 0 {
		t.Fatalf("the simulator has written no results: %v\n%s", err, report)
	}
	for _, one := range all.Cases {
		if one.Remark != "" {
			t.Logf("%s: %s", file, one.Remark)
		}
		if strings.Contains(one.Remark, " waived") && !testing.Verbose() {
			fmt.Printf("%s: %s\n", file, one.Remark)
		}
	}
	for _, one := range all.Cases { // a scenario with `with` lines has several
		if one.Skipped == nil {
			return
		}
	}
	t.Skipf("\n%s", report)
}

func search(t *testing.T, engine testEngine) {
	switch report, code := simulate(t, "fuzz", engine, searchArguments()...); code {
	case 0:
		mustBeSeen := strings.Contains("\n"+report, "\nremark ") ||
			strings.Contains(report, "\nwaived: ")
		if mustBeSeen && !testing.Verbose() {
			fmt.Print(report) // the log of a test that passes is not shown
		}
		t.Logf("\n%s", report)
	case 1:
		t.Fatalf("\n%s\nEach new finding in found/ is a test from now on.", report)
	default:
		t.Fatalf("\n%s", report)
	}
}
