package wavetank

// This file builds the tests once more as a shared library, which a long search calls in its own
// process. The test binary still serves wherever a process is needed, as for the report of a crash.

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"testing"
)

// librarySeedsMin is where the search saves more time than that build takes.
const librarySeedsMin = 1000

// buildLibrary returns "" unless it can build the very code that this test binary has.
func buildLibrary(t *testing.T) string {
	t.Helper()
	settings := map[string]string{}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			settings[setting.Key] = setting.Value
		}
	}
	if settings["CGO_ENABLED"] != "1" || settings["-race"] != "" || !isPlainBuild() {
		return ""
	}
	library := filepath.Join(t.TempDir(), "engine.so")
	output, err := exec.Command("go", "test", "-c", "-vet=off", "-buildmode=c-shared",
		"-tags=wavetank_library,"+settings["-tags"], "-o", library).CombinedOutput()
	if err != nil {
		t.Logf("the search is slower, because its shared library cannot be built: %v\n%s", err, output)
		return ""
	}
	return library
}

// isPlainBuild reports whether `go test` without flags makes this binary. A binary does not record
// all of its flags, such as -overlay, and the sources may have changed since it was built.
func isPlainBuild() bool {
	compare := exec.Command("go", "test", "-count=1", "-vet=off", `-exec=sh -c 'cmp -s "$0" "$OWN_BINARY"'`)
	compare.Env = append(os.Environ(), "OWN_BINARY="+os.Args[0])
	return compare.Run() == nil
}
