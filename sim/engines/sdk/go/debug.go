package wavetank

// This file leads Delve into the call at which `wavetank replay --debug` stops. Wavetank's script
// runs to debugStop, reads the two variables, and runs on to the target or to debugEnd.

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
)

var (
	debugTarget  string // a pattern for the functions in which the user's code can begin
	debugSources string // each line has the arguments of one `config substitute-path`
)

// builtSources is debugSources in hexadecimal. The builder of package goroutines sets it.
var builtSources string

//go:noinline
func debugStop() {}

//go:noinline
func debugEnd() {}

func (r *runner[S]) stopDebugger() {
	switch name := r.call.name; {
	case len(r.about.StoppingPoints) > 0 && name != "force_config":
		debugTarget = `^runtime\.wavetankAt$` // it precedes each statement of the library
	case name == "start":
		debugTarget = patternOf(r.start)
	case name == "force_config":
		debugTarget = patternOf(r.about.ForceConfig)
	default:
		method := strings.ToUpper(name[:1]) + "(?i)" + strings.ReplaceAll(name[1:], "_", "")
		debugTarget = `\.` + method + `(WithTicket)?$`
	}
	sources, _ := hex.DecodeString(builtSources)
	debugSources = string(sources)
	if info, ok := debug.ReadBuildInfo(); ok && debugSources == "" && standardRoot() == "" {
		// After a plain -trimpath, the program's own folder is the best guess.
		program, _ := os.Executable()
		debugSources = fmt.Sprintf("%q %q", info.Main.Path, filepath.Dir(program))
	}
	debugStop()
}

func patternOf(function any) string {
	name := runtime.FuncForPC(reflect.ValueOf(function).Pointer()).Name()
	return "^" + regexp.QuoteMeta(strings.TrimSuffix(name, "-fm")) + "$"
}
