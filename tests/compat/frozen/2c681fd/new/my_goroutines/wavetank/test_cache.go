package wavetank

// This file tells Go's test cache what a result depends on. `go test` prints "ok (cached)" until
// a file changes that the test's own process has opened. But the simulator and the engine are
// other processes: if a.scenario includes ../lib/steps.inc, an edit of that file would go
// unnoticed, and a failing scenario would pass. So the simulator logs each file that it reads, and
// the test opens these afterwards.

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// cacheDependsOnPackage covers the data files that the engine reads below the package's folder.
// The cache records the size and the time of every file in a folder that a test lists.
func cacheDependsOnPackage() {
	_ = os.Getenv("WAVETANK_FEATURES")
	_ = filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && path != "." && strings.HasPrefix(entry.Name(), ".") {
			return fs.SkipDir
		}
		return nil
	})
}

// newInputLog returns an empty file for $WAVETANK_INPUT_LOG.
func newInputLog(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "inputs")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// cacheDependsOnRun covers the simulator itself, and each file that it has read.
func cacheDependsOnRun(t *testing.T, program, inputLog string) {
	log, logErr := os.ReadFile(inputLog)
	here, hereErr := os.Getwd()
	physical, linkErr := filepath.EvalSymlinks(here)
	if err := cmp.Or(logErr, hereErr, linkErr); err != nil {
		t.Fatal(err)
	}
	// The cache ignores a path that does not begin with the module's folder. It does not clean an
	// absolute path, so /lib/steps.inc counts if it is spelled /home/module/../../lib/steps.inc.
	fromHere := func(path string) string {
		if filepath.IsAbs(path) {
			return here + strings.Repeat("/..", strings.Count(physical, "/")) + path
		}
		return here + "/" + path
	}
	_, _ = os.Stat(fromHere(program))
	for _, path := range strings.FieldsFunc(string(log), func(r rune) bool { return r == 0 }) {
		// Opening a pipe could block. Opening a file adds a check that its time is not too recent.
		if info, err := os.Stat(fromHere(path)); err == nil && info.Mode().IsRegular() {
			if file, err := os.Open(fromHere(path)); err == nil {
				_ = file.Close()
			}
		}
	}
}
