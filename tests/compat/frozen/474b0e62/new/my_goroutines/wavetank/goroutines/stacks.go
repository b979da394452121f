package goroutines

// This file reads the stack of a goroutine that has reached a point.

import (
	"fmt"
	"path"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"wavetank"
)

// A knownSource is runtime.WavetankSource.
type knownSource = struct {
	Path      string
	IsAdapter bool
}

// isAdapterByPath has the files of the library and of the adapter, and no others.
var isAdapterByPath = sync.OnceValue(func() map[string]bool {
	paths := map[string]bool{}
	for _, source := range knownSources() {
		paths[source.Path] = source.IsAdapter
	}
	return paths
})

func isLibrary(f runtime.Frame) bool {
	isAdapter, isKnown := isAdapterByPath()[f.File]
	return isKnown && !isAdapter
}

var (
	// The functions of the binding, and of the standard library's formatting and logging.
	forbidsStops = regexp.MustCompile(`^(` + regexp.QuoteMeta(reflect.TypeFor[wavetank.Place]().PkgPath()) +
		`(/goroutines)?|fmt|log|log/slog)\.[^/]*$`)
	// The methods by which any logger or codec lets a value format itself.
	formatsValue = regexp.MustCompile(`\.(String|GoString|Error|Format|LogValue|Marshal\w*)$`)
)

// libraryCalls returns the library's part of this goroutine's stack, innermost first.
//
// Other code may lie between two of these calls, such as an iterator of package slices around a
// loop's body. But the goroutine may not stop if that code is the adapter, which has no locks. Nor
// may it stop while it formats a value, which may happen only in a run that keeps logs.
func libraryCalls() (calls []runtime.Frame, mayStop bool) {
	var stack [128]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack[:])])
	for isForbidden, more := false, true; more; {
		var f runtime.Frame
		switch f, more = frames.Next(); {
		case isLibrary(f) && isForbidden:
			return nil, false
		case isLibrary(f):
			calls = append(calls, f)
		case len(calls) > 0 && !isForbidden:
			isForbidden = isAdapterByPath()[f.File] || forbidsStops.MatchString(f.Function) ||
				formatsValue.MatchString(calls[len(calls)-1].Function)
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
	if isLiteral() && isLibrary(creator) {
		return "goroutine started by " + describeCall(creator)
	}
	return "goroutine that runs " + shortName(outermost.Function)
}
