package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Goroutines draw from one sequence. Threads start at unpredictable moments, so the runtime's own
// draws, which hold a lock or use the system stack, must not advance it.
const seededRand = `func rand() uint64 {
	for gp := getg(); gp == gp.m.curg && gp.m.locks == 0; labRandom.Refill() {
		if x, ok := labRandom.Next(); ok {
			return x
		}
	}`

// Go has no option that makes select, map order and scheduling repeatable.
var runtimeEdits = []struct{ file, old, new string }{
	{"rand.go", "globalRand.state.Init(*seed)",
		"globalRand.state.Init([32]byte{1}); labRandom.Init([32]byte{2})"},
	{"rand.go", "var globalRand struct", "var labRandom chacha8rand.State; var globalRand struct"},
	{"rand.go", "func rand() uint64 {", seededRand},
	{"select.go", "cheaprandn(", "randn("},
	// A slow system call, such as a write to a log file, keeps its processor.
	{"proc.go", "func retake(now int64) uint32 {", "func retake(now int64) uint32 { return 0;"},
	// The position of a yielding goroutine does not depend on the runtime's background work.
	{"proc.go", "pp.schedtick%61 == 0", "false"},
}

// seedRuntime overlays Go's runtime with a repeatable one. It returns false for a runtime that it
// does not know, and for one in the module cache, where Go allows no overlay.
func seedRuntime(files *overlay) bool {
	output := must(exec.Command("go", "env", "GOROOT", "GOMODCACHE").Output())
	root, cache, _ := strings.Cut(strings.TrimSpace(string(output)), "\n")
	if cache != "" && strings.HasPrefix(root, filepath.Clean(cache)+"/") {
		return false
	}
	edited := map[string]string{}
	for _, edit := range runtimeEdits {
		path := filepath.Join(root, "src", "runtime", edit.file)
		if edited[path] == "" {
			text, _ := os.ReadFile(path) // a missing file fails the next test
			edited[path] = string(text)
		}
		if strings.Count(edited[path], edit.old) != 1 {
			return false
		}
		edited[path] = strings.Replace(edited[path], edit.old, edit.new, 1)
	}
	for path, text := range edited {
		files.add(path, text)
	}
	return true
}
