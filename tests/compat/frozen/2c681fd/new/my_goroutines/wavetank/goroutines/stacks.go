package goroutines

// This file reads the stack of a goroutine that has reached a point.

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
)

var libraryFiles = sync.OnceValue(func() map[string]bool {
	paths := map[string]bool{}
	for _, file := range filesWithPoints() {
		paths[file.Path] = true
	}
	return paths
})

// libraryCalls returns the library's part of this goroutine's stack, innermost first. The goroutine
// may not stop if other code lies between two of these calls. That is an adapter's storage which
// uses a type of the library, or a logger that formats one, perhaps only in a run that keeps logs.
func libraryCalls() (calls []runtime.Frame, mayStop bool) {
	var stack [128]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack[:])])
	for hasLeft, more := false, true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); !libraryFiles()[f.File] {
			hasLeft = len(calls) > 0
		} else if hasLeft {
			return nil, false
		} else {
			calls = append(calls, f)
		}
	}
	return calls, len(calls) > 0
}

func describeCalls(calls []runtime.Frame) (lines []string) {
	const linesMax = 12
	for _, f := range calls[:min(len(calls), linesMax)] {
		lines = append(lines, describeCall(f))
	}
	return lines
}

func describeCall(f runtime.Frame) string {
	return fmt.Sprintf("%s (%s:%d)", shortName(f.Function), path.Base(f.File), f.Line)
}

var (
	literalSuffix = regexp.MustCompile(`(\.func\d+|\.\d+|-range\d+)+$`)
	punctuation   = strings.NewReplacer("(*", "", ")", "", "[...]", "")
	plainCall     = regexp.MustCompile(`^\w+\(\)$`)
)

// shortName turns "example.com/raft.(*Raft).run.func1" into "Raft.run".
func shortName(function string) string {
	_, name, _ := strings.Cut(path.Base(function), ".")
	return literalSuffix.ReplaceAllString(punctuation.Replace(name), "")
}

// nameOfGoroutine names this goroutine by its outermost function, or by its go statement if that
// function has no name. A literal that is only at `f()` is a wrapper, whose callee says more.
func nameOfGoroutine(calls []runtime.Frame) string {
	outermost := calls[len(calls)-1]
	isLiteral := func() bool { return literalSuffix.MatchString(outermost.Function) }
	isWrapper := func(p point) bool {
		return p.line == outermost.Line && p.path == outermost.File && plainCall.MatchString(p.text)
	}
	if len(calls) > 1 && isLiteral() && slices.ContainsFunc(allPoints(), isWrapper) {
		if outermost = calls[len(calls)-2]; isLiteral() {
			return "goroutine started by " + shortName(outermost.Function)
		}
	}
	creator, _ := runtime.CallersFrames([]uintptr{creatorOfSelf()}).Next()
	if isLiteral() && libraryFiles()[creator.File] {
		return "goroutine started by " + describeCall(creator)
	}
	return "goroutine that runs " + shortName(outermost.Function)
}
