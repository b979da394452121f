package wavetank

import (
	"context"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
)

// enterFolder creates the files in a new working directory. Each contains its own path.
func enterFolder(t *testing.T, files ...string) {
	before, _ := os.Getwd()
	expect(t, os.Chdir(t.TempDir()), nil)
	t.Cleanup(func() { expect(t, os.Chdir(before), nil) })
	for _, file := range files {
		expect(t, os.MkdirAll(filepath.Dir(file), 0o777), nil)
		expect(t, os.WriteFile(file, []byte(file), 0o666), nil)
	}
}

func TestScenariosAreFoundInThreePlaces(t *testing.T) {
	enterFolder(t, "a.scenario", ".#a.scenario", "notes.txt", "out/b.scenario",
		"scenarios/deep/c.scenario", "scenarios/.old/d.scenario", "found/e.scenario")
	files, err := findScenarios()
	expect(t, err, nil)
	expect(t, files, []string{"a.scenario", "scenarios/deep/c.scenario", "found/e.scenario"})
}

func TestAFindingReplacesNoFileAndIsSavedOnce(t *testing.T) {
	enterFolder(t, "found/a.scenario", "new/a.scenario")
	for range 2 {
		saved, err := saveFinding("new/a.scenario")
		expect(t, []any{saved, err}, []any{"found/a-2.scenario", nil})
	}
	kept, _ := os.ReadFile("found/a.scenario")
	expect(t, string(kept), "found/a.scenario")
}

func TestLoggersAreOffUnlessTheRunKeepsOutput(t *testing.T) {
	for _, keeps := range []bool{false, true} {
		n := &Node{Log: keeps}
		expect(t, n.Logger().Writer() != io.Discard, keeps)
		expect(t, n.Slog().Enabled(context.Background(), slog.LevelDebug), keeps)
		expect(t, n.Slog().Enabled(context.Background(), slog.LevelError), keeps)
	}
}
