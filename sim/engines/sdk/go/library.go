//go:build wavetank_library

package wavetank

// With `go build -tags wavetank_library -buildmode=c-shared`, the adapter becomes a shared library.
// Its first call starts the adapter's main, and Run then hands over its answer function.

// #include <stdlib.h>
import "C"

import (
	"errors"
	"os"
	"os/signal"
	"runtime"
	"syscall"
	"testing"
	"unsafe"
)

// A shared library has a main function, but the runtime does not call it.
//
//go:linkname adapterMain main.main
func adapterMain()

var (
	answerCall   func(call []byte) []byte
	answerMemory []byte // from malloc, because C may not keep a pointer to Go's memory
)

// printStacksAtQuit does what Go's runtime does only in a program. Wavetank sends SIGQUIT to learn
// where an engine hangs. Afterwards the signal has the effect that the host has given it.
func printStacksAtQuit() {
	const dumpBytesMax = 1 << 20
	quit := make(chan os.Signal, 1)
	signal.Notify(quit, syscall.SIGQUIT)
	go func() {
		<-quit
		dump := make([]byte, dumpBytesMax)
		_, _ = os.Stderr.Write(dump[:runtime.Stack(dump, true)])
		signal.Stop(quit)
		_ = syscall.Kill(os.Getpid(), syscall.SIGQUIT)
	}()
}

func startAdapter() {
	printStacksAtQuit()
	if testing.Testing() { // main is that of the tests, and the arguments are the simulator's
		os.Args = []string{os.Args[0], os.Getenv(engineVariable)}
	}
	started := make(chan struct{})
	serve = func(answer func([]byte) []byte) {
		redirectOutput()
		answerCall = answer
		close(started)
		select {} // what follows Run in main must not happen yet
	}
	go func() {
		adapterMain()
		exitOn(errors.New("main returned without calling wavetank.Run"))
	}()
	<-started
}

// callsSinceYield counts for yieldNowAndThen.
var callsSinceYield int

// yieldNowAndThen keeps the runtime's monitor thread asleep. To that, all calls are one goroutine
// that never yields, so it takes the processor away every 10 ms, and then polls every 20 µs.
//
// With a single processor it would do so anyway, and a yield could reorder a library's goroutines.
func yieldNowAndThen() {
	const callsPerYield = 512
	if callsSinceYield++; callsSinceYield < callsPerYield {
		return
	}
	callsSinceYield = 0
	if runtime.GOMAXPROCS(0) > 1 {
		runtime.Gosched()
	}
}

//export wavetank_go_answer
func wavetank_go_answer(call *C.char, length C.size_t, answerLength *C.size_t) *C.char {
	if answerCall == nil {
		startAdapter()
	}
	yieldNowAndThen()
	answer := answerCall(unsafe.Slice((*byte)(unsafe.Pointer(call)), length))
	if len(answer) > len(answerMemory) {
		C.free(unsafe.Pointer(unsafe.SliceData(answerMemory)))
		answerMemory = unsafe.Slice((*byte)(C.malloc(C.size_t(2*len(answer)))), 2*len(answer))
	}
	*answerLength = C.size_t(copy(answerMemory, answer))
	return (*C.char)(unsafe.Pointer(&answerMemory[0]))
}
