package wavetank

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

const (
	engineVariable = "WAVETANK_GO_ENGINE" // is set when the test binary runs as the engine
	defaultSeeds   = "300"
	foundFolder    = "found"
	suffix         = ".scenario"
)

// Test runs an adapter's scenarios and a search as subtests. main is the function that calls [Run]:
//
//	func TestRaft(t *testing.T) { wavetank.Test(t, main) }
//
// Each *.scenario in the package's folder, and below its folders scenarios and found, is a subtest
// named by its path without the suffix. It is skipped if it needs what the engine cannot do. The
// subtest "search" runs the seeds from 1 to $WAVETANK_SEEDS, by default 300. It saves new findings
// in found, and replaces no file.
//
// The simulator is $WAVETANK, or else wavetank on the PATH. It starts this test binary as its
// engine, so -race, -cover and -coverpkg apply to the library.
func Test(t *testing.T, main func()) {
	t.Helper()
	if os.Getenv(engineVariable) != "" {
		main()
		return
	}
	engine := engineCommand(t.Name())
	files, err := findScenarios()
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		t.Run(filepath.ToSlash(strings.TrimSuffix(file, suffix)), func(t *testing.T) {
			runScenario(t, engine, file)
		})
	}
	t.Run("search", func(t *testing.T) { search(t, engine) })
}

// engineCommand runs only the named test of this binary.
func engineCommand(test string) string {
	levels := strings.Split(test, "/")
	for i, name := range levels {
		levels[i] = "^" + regexp.QuoteMeta(name) + "$"
	}
	words := []string{os.Args[0], "-test.run=" + strings.Join(levels, "/")}
	// When the test ends, package testing adds up the counters of all processes in this folder.
	if folder := flag.Lookup("test.gocoverdir"); folder != nil && folder.Value.String() != "" {
		words = append(words, "-test.gocoverdir="+folder.Value.String())
	}
	for i, word := range words {
		words[i] = shellWord(word)
	}
	return strings.Join(words, " ")
}

func shellWord(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }

// findScenarios also informs Go's test cache, which records the size and the time of every file
// in a folder that a test lists. That covers included files, too.
func findScenarios() (files []string, err error) {
	for _, root := range []string{".", "scenarios", foundFolder} {
		err = fs.WalkDir(os.DirFS("."), root, func(path string, entry fs.DirEntry, err error) error {
			switch {
			case path == root && errors.Is(err, fs.ErrNotExist):
			case err != nil:
				return err
			case path == root:
			case entry.IsDir() && (root == "." || strings.HasPrefix(entry.Name(), ".")):
				return fs.SkipDir
			case !entry.IsDir() && strings.HasSuffix(path, suffix) && entry.Name()[0] != '.':
				files = append(files, path)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return files, nil
}

// simulate returns the simulator's output, and whether it exited with 0.
func simulate(t *testing.T, command, engine string, args ...string) (report string, passed bool) {
	t.Helper()
	program := cmp.Or(os.Getenv("WAVETANK"), "wavetank")
	run := exec.Command(program, append([]string{command, "--engine", engine}, args...)...)
	run.Env = append(os.Environ(), engineVariable+"=1")
	output, err := run.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("cannot start the simulator: %v\nBuild and install Wavetank %s as its README says. "+
			"Then put wavetank on the PATH, or set WAVETANK to its path.", err, Version)
	}
	// The test binary is deleted soon, so suggested commands name what `go build` writes.
	report = strings.ReplaceAll(string(output), shellWord(engine), "./"+filepath.Base(
		strings.TrimSuffix(os.Args[0], ".test")))
	if err != nil {
		report += err.Error()
	}
	return report, err == nil
}

func runScenario(t *testing.T, engine, file string) {
	results := filepath.Join(t.TempDir(), "junit.xml")
	report, passed := simulate(t, "run", engine, "--no-trace", "--junit", results, "./"+file)
	if !passed {
		t.Fatalf("\n%s", report)
	}
	var all struct {
		Cases []struct {
			Skipped *struct{} `xml:"skipped"`
		} `xml:"testcase"`
	}
	text, err := os.ReadFile(results)
	if err = cmp.Or(err, xml.Unmarshal(text, &all)); err != nil || len(all.Cases) == 0 {
		t.Fatalf("the simulator has written no results: %v\n%s", err, report)
	}
	for _, one := range all.Cases { // a scenario with `with` lines has several
		if one.Skipped == nil {
			return
		}
	}
	t.Skipf("\n%s", report)
}

func search(t *testing.T, engine string) {
	seeds := cmp.Or(os.Getenv("WAVETANK_SEEDS"), defaultSeeds)
	if n, err := strconv.ParseUint(seeds, 10, 64); err != nil || n == 0 {
		t.Fatalf("WAVETANK_SEEDS is %q, but must be a number of seeds, such as 10000", seeds)
	}
	folder := t.TempDir()
	report, passed := simulate(t, "fuzz", engine, "--seeds", "1.."+seeds, "--found", folder)
	if passed {
		return
	}
	findings, _ := os.ReadDir(folder)
	for _, finding := range findings {
		if path := filepath.Join(folder, finding.Name()); strings.HasSuffix(path, suffix) {
			saved, err := saveFinding(path)
			if err != nil {
				t.Errorf("cannot save a finding: %v", err)
				continue
			}
			report = strings.ReplaceAll(report, path, saved)
		}
	}
	t.Fatalf("\n%s", strings.ReplaceAll(report, folder, foundFolder))
}

// saveFinding returns the file in found that has this finding's text.
func saveFinding(path string) (string, error) {
	text, err := os.ReadFile(path)
	if err = cmp.Or(err, os.MkdirAll(foundFolder, 0o777)); err != nil {
		return "", err
	}
	stem := filepath.Join(foundFolder, strings.TrimSuffix(filepath.Base(path), suffix))
	for name, n := stem+suffix, 2; ; name, n = fmt.Sprintf("%s-%d%s", stem, n, suffix), n+1 {
		file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if err == nil {
			_, err = file.Write(text)
			return name, cmp.Or(err, file.Close())
		} else if !errors.Is(err, fs.ErrExist) {
			return "", err
		}
		if old, _ := os.ReadFile(name); bytes.Equal(old, text) {
			return name, nil
		}
	}
}
