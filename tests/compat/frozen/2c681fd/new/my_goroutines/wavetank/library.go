//go:build wavetank_library

package wavetank

// With `go build -tags wavetank_library -buildmode=c-shared`, the adapter becomes a shared library.
// Its first call starts the adapter's main, and Run then hands over its answer function.

// #include <stdlib.h>
import "C"

import (
	"errors"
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

func startAdapter() {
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

//export wavetank_go_answer
func wavetank_go_answer(call *C.char, length C.size_t, answerLength *C.size_t) *C.char {
	if answerCall == nil {
		startAdapter()
	}
	answer := answerCall(unsafe.Slice((*byte)(unsafe.Pointer(call)), length))
	if len(answer) > len(answerMemory) {
		C.free(unsafe.Pointer(unsafe.SliceData(answerMemory)))
		answerMemory = unsafe.Slice((*byte)(C.malloc(C.size_t(2*len(answer)))), 2*len(answer))
	}
	*answerLength = C.size_t(copy(answerMemory, answer))
	return (*C.char)(unsafe.Pointer(&answerMemory[0]))
}
