package goroutines

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"wavetank"
	"wavetank/goroutines/overlay"
)

// Test is [wavetank.Test] for an adapter of this package. main is the function that calls [Run]:
//
//	func TestRaft(t *testing.T) { goroutines.Test(t, main) }
//
// A plain `go test` lacks the changed runtime, so Test compiles the package's tests once more with
// it, and uses that binary as the engine. -tags, -ldflags, -cover and -coverpkg apply to it; -race
// does not.
//
// Go measures coverage only in unchanged files, which have no points at which a goroutine can stop.
// So with -cover, everything runs once more on a second engine, without preemption.
func Test(t *testing.T, main func()) {
	t.Helper()
	wavetank.TestBinary(t, main, func() (judged, covered string) {
		if testing.CoverMode() != "" {
			covered = buildEngine(t, coverageFlags(t))
		}
		return buildEngine(t, nil), covered
	}, buildLibrary)
}

func buildLibrary(t *testing.T) string {
	t.Helper()
	if buildSetting("CGO_ENABLED") != "1" {
		return ""
	}
	library, err := compileTests(t, nil, "wavetank_library", "-buildmode=c-shared")
	if err != nil {
		t.Log("the search is slower, because its shared library cannot be built:", err)
		return ""
	}
	return library
}

func buildEngine(t *testing.T, coverage []string) string {
	t.Helper()
	engine, err := compileTests(t, coverage, "")
	if err != nil {
		t.Fatalf("cannot build the engine: %v", err)
	}
	return engine
}

// compileTests adds points unless there are flags for coverage.
func compileTests(t *testing.T, coverage []string, tag string, mode ...string) (string, error) {
	t.Helper()
	files, err := overlay.New()
	if err != nil {
		t.Fatal(err)
	}
	defer files.Remove()
	engine := filepath.Join(t.TempDir(), "engine.test")
	// With -trimpath, a binary does not record its -ldflags.
	flags := []string{"-race=false", "-tags=" + buildSetting("-tags") + "," + tag,
		"-ldflags=" + cmp.Or(buildSetting("-ldflags"), files.Setting("ldflags"), "-w")}
	if coverage == nil {
		if err := files.AddPoints(append(flags, "-test")...); err != nil {
			t.Fatal(err)
		}
	}
	var output strings.Builder
	args := slices.Concat(flags, coverage, mode, []string{"-c", "-vet=off", "-o", engine})
	if err := files.Compile(&output, "test", args...); err != nil {
		return "", fmt.Errorf("%w\n%s", err, &output)
	}
	if files.Warning != "" {
		t.Log("warning:", files.Warning)
	}
	return engine, nil
}

// coverageFlags repeats those of `go test`. The engine's counters are added to this binary's only if
// both cover the same packages. A test cannot ask for these, but the profile of a run without any
// test names their files.
func coverageFlags(t *testing.T) []string {
	t.Helper()
	folder := t.TempDir()
	path := filepath.Join(folder, "profile")
	runErr := exec.Command(os.Args[0], "-test.run=^$", "-test.gocoverdir="+folder,
		"-test.coverprofile="+path).Run()
	profile, readErr := os.ReadFile(path)
	if err := cmp.Or(runErr, readErr); err != nil {
		t.Fatalf("cannot list the packages that are covered: %v", err)
	}
	var packages []string
	for _, match := range regexp.MustCompile(`(?m)^(.+)/[^/]+\.go:`).FindAllSubmatch(profile, -1) {
		packages = append(packages, string(match[1]))
	}
	slices.Sort(packages)
	return []string{"-covermode=" + testing.CoverMode(),
		"-coverpkg=" + strings.Join(slices.Compact(packages), ",")}
}
