package wavetank

// This file keeps Go's scheduler out of a call. An ordinary read or write tells it that the thread
// may block. If that lasts 20 µs, as it does while the simulator works, a monitor hands the processor
// to another thread, and then wakes up every 20 µs to look for more. Raw system calls spare these
// switches. But they also hold up the garbage collector, so none may wait for long.

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

const (
	rawWaitMax  = 10 * time.Millisecond
	rawWriteMax = 4096 // an empty pipe takes that much at once
)

// A stream carries the calls or the answers.
type stream struct{ file *os.File }

func (s stream) Read(b []byte) (int, error) {
	const pollIn = 1
	wanted := struct {
		fd              int32
		events, revents int16
	}{fd: int32(s.file.Fd()), events: pollIn}
	wait := syscall.NsecToTimespec(int64(rawWaitMax))
	ready, _, failure := syscall.RawSyscall6(syscall.SYS_PPOLL, uintptr(unsafe.Pointer(&wanted)), 1,
		uintptr(unsafe.Pointer(&wait)), 0, 0, 0)
	if failure == 0 && ready == 1 {
		if n := s.transfer(syscall.SYS_READ, b); n > 0 {
			return n, nil
		}
	}
	return s.file.Read(b)
}

func (s stream) Write(b []byte) (int, error) {
	done := s.transfer(syscall.SYS_WRITE, b[:min(len(b), rawWriteMax)])
	if done == len(b) {
		return done, nil
	}
	n, err := s.file.Write(b[done:])
	return done + n, err
}

// transfer returns 0 after an error, which the ordinary call then reports.
func (s stream) transfer(call uintptr, b []byte) int {
	n, _, failure := syscall.RawSyscall(call, s.file.Fd(), uintptr(unsafe.Pointer(unsafe.SliceData(b))),
		uintptr(len(b)))
	if failure != 0 {
		return 0
	}
	return int(n)
}
