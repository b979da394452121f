package overlay

// This file lets the binding see what a library does with its own files.
//
// The changes are in syscall.Syscall and Syscall6, so they see package os, direct calls such as
// syscall.Fdatasync, and golang.org/x/sys/unix alike. They do nothing until a node has a folder.

var fileChanges = []change{
	{"syscall/wavetank.go", "", observersSource},
	{"syscall/wavetank_linux.go", "", observedCallSource},
	after("syscall/syscall_linux.go", "\nfunc Syscall(trap, a1, a2, a3 uintptr) (r1, r2 uintptr, err Errno) {",
		"if WavetankCalled != nil { return wavetankCall(trap, a1, a2, a3, 0, 0, 0) }"),
	after("syscall/syscall_linux.go", "\nfunc Syscall6(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {",
		"if WavetankCalled != nil { return wavetankCall(trap, a1, a2, a3, a4, a5, a6) }"),
	after("internal/poll/fd_unix.go", "func (fd *FD) Init(net string, pollable bool) error {",
		"if syscall.WavetankWrapped != nil { syscall.WavetankWrapped(fd.Sysfd, fd.Close) }"),
}

// lockChanges let an adapter read a library's state while another goroutine, or its own, holds the
// lock. They follow the raceChanges.
var lockChanges = []change{
	unlessIgnored("sync/wavetank.go", "func (m *Mutex) Lock() {"),
	unlessIgnored("sync/wavetank.go", "func (rw *RWMutex) RLock() {"),
	unlessIgnored("sync/mutex.go", "func (m *Mutex) Unlock() {"),
	unlessIgnored("sync/rwmutex.go", "func (rw *RWMutex) Lock() {"),
	unlessIgnored("sync/rwmutex.go", "func (rw *RWMutex) Unlock() {"),
	unlessIgnored("sync/rwmutex.go", "func (rw *RWMutex) RUnlock() {"),
}

func unlessIgnored(file, head string) change {
	return after(file, head, "if wavetankIgnoresLocks() { return }")
}

const observersSource = `// This file is added to package syscall.

package syscall

var (
	// WavetankCalled follows each system call that has succeeded, and may block or make it fail.
	// Arguments that are addresses of Go's memory are no longer valid.
	WavetankCalled func(trap uintptr, args [6]uintptr, result uintptr) (failed bool)
	// WavetankWrapped says that an os.File now owns this descriptor, and how to close that.
	WavetankWrapped func(fd int, close func() error)
)
`

const observedCallSource = `// This file is added to package syscall.

package syscall

// wavetankCall leaves out the real syncs, because only a simulated crash can lose data. The stack
// must not move before the system call, whose arguments may point into it.
//
//go:nosplit
func wavetankCall(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	made, b2, b3 := trap, a2, a3
	if trap == SYS_FSYNC || trap == SYS_FDATASYNC {
		made, b2 = SYS_FCNTL, F_GETFD // this fails for the same descriptors
	} else if trap == SYS_OPENAT {
		b3 &^= O_SYNC | O_DSYNC
	}
	runtime_entersyscall()
	r1, r2, err = RawSyscall6(made, a1, b2, b3, a4, a5, a6)
	runtime_exitsyscall()
	if made != trap && err == 0 {
		r1 = 0
	}
	if err == 0 && WavetankCalled(trap, [6]uintptr{a1, a2, a3, a4, a5, a6}, r1) {
		return ^uintptr(0), 0, EIO
	}
	return r1, r2, err
}
`
