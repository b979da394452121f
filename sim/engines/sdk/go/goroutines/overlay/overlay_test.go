package overlay

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// fittingSources writes a standard library that has just the lines which the tables replace.
func fittingSources(t *testing.T, without string) string {
	texts := map[string]string{}
	for _, c := range slices.Concat(clockChanges, orderChanges, threadChanges, raceChanges,
		fileChanges, lockChanges) {
		if c.old != without && !strings.Contains(texts[c.file], c.old+"\n") {
			texts[c.file] += c.old + "\n"
		}
	}
	sources := t.TempDir()
	for name, text := range texts {
		path := filepath.Join(sources, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return sources
}

func TestAnUnknownGoGetsOnlyTheClock(t *testing.T) {
	for _, c := range []struct{ version, without, warning string }{
		{"go1.27.0", "nothing", ""},
		{"go1.27rc1", "nothing", ""},
		{"go1.99.0", "nothing", "with go1.99.0 the engine is not repeatable"},
		{"devel", "nothing", "the binding knows Go 1.27"},
		{"go1.27.1", "cheaprandn(", "its runtime/select.go does not have"},
	} {
		var warning string
		sources := fittingSources(t, c.without)
		files, err := filesFor(c.version, sources, &warning)
		isOrdered := files[filepath.Join(sources, "runtime/proc.go")] != ""
		if err != nil || files[filepath.Join(sources, "time/sleep.go")] == "" ||
			!strings.Contains(warning, c.warning) || isOrdered != (c.warning == "") {
			t.Errorf("%+v: the warning is %q, and the error %v", c, warning, err)
		}
	}
}

func TestAGoWithoutTheClockIsNamed(t *testing.T) {
	_, err := filesFor("go1.99.0", t.TempDir(), new(string))
	if err == nil || !strings.Contains(err.Error(), "go1.99.0 does not fit") {
		t.Error(err)
	}
}
