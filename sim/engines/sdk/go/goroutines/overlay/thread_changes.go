package overlay

// threadChanges make a shared library fast. They have no effect in a program.
//
// Go locks a goroutine that C calls to its thread. Each yield of the binding would therefore hand
// the processor to another thread and back, which is slower than a pipe. Instead, the binding lends
// its thread to the other goroutines until it runs again.
//
// Only that thread can return to C, so it must never block or be locked to another goroutine. A
// goroutine that may do either ends the loan first, and goes on as the next on an ordinary thread.
// The order of goroutines is thus that of the program.
var threadChanges = []change{
	{"runtime/wavetank_threads.go", "", threadsSource},
	{"runtime/proc.go", "tryWakeP := findRunnable()", "tryWakeP := wavetankFindRunnable()"},
	after("runtime/proc.go", "\nfunc LockOSThread() {", "wavetankLeaveLentThread()"),
	after("runtime/cgocall.go", "func cgocall(fn, arg unsafe.Pointer) int32 {", "wavetankLeaveLentThread()"),
	after("runtime/sigqueue.go", "func signal_recv() uint32 {", "wavetankLeaveLentThread()"),
	after("runtime/lock_futex.go", "func notetsleepg(n *note, ns int64) bool {", "wavetankLeaveLentThread()"),

	// A shared library prints its stacks from a goroutine, for which a hanging one must make way.
	after("runtime/sigqueue.go", "func sigsend(s uint32) bool {", "wavetankQuits = wavetankQuits || s == 3"),
}

const threadsSource = `// This file is added to package runtime.

package runtime

// wavetankQuits is set by SIGQUIT. From then on, a goroutine can be preempted.
var wavetankQuits bool

// Only the thread that has the processor uses wavetankLoan.
var wavetankLoan struct {
	thread               muintptr // 0: there is no loan
	lender               guintptr
	lockedInt, lockedExt uint32
	next                 guintptr // runs before all others, on another thread
}

// WavetankYield is Gosched, but it lends the thread of a C caller to the other goroutines. They see
// it as unlocked, which iter.Pull requires. The lender stays runnable, so the thread is never idle.
func WavetankYield() {
	gp := getg()
	if mp, loan := gp.m, &wavetankLoan; mp.isextra {
		loan.thread.set(mp)
		loan.lender.set(gp)
		loan.lockedInt, loan.lockedExt = mp.lockedInt, mp.lockedExt
		mp.lockedg, mp.lockedInt, mp.lockedExt = 0, 0, 0
	}
	Gosched()
}

func wavetankEndLoan() {
	loan := &wavetankLoan
	mp := loan.thread.ptr()
	mp.lockedg, mp.lockedInt, mp.lockedExt = loan.lender, loan.lockedInt, loan.lockedExt
	loan.thread = 0
}

// wavetankHandOver lets the lent thread wait for its lender, while another one runs gp.
func wavetankHandOver(gp *g) {
	wavetankEndLoan()
	wavetankLoan.next.set(gp)
	schedule()
}

func wavetankFindRunnable() (gp *g, inheritTime, tryWakeP bool) {
	loan := &wavetankLoan
	if gp = loan.next.ptr(); gp != nil {
		loan.next = 0
		return gp, true, false
	}
	gp, inheritTime, tryWakeP = findRunnable()
	if loan.thread != 0 && gp == loan.lender.ptr() {
		wavetankEndLoan()
		execute(gp, inheritTime) // does not return
	}
	if loan.thread != 0 && gp.lockedm != 0 {
		wavetankHandOver(gp)
	}
	return gp, inheritTime, tryWakeP
}

//go:nosplit
func wavetankLeaveLentThread() {
	if gp := getg(); gp.m == wavetankLoan.thread.ptr() && gp == gp.m.curg {
		mcall(wavetankLeave)
	}
}

func wavetankLeave(gp *g) {
	casgstatus(gp, _Grunning, _Grunnable)
	dropg()
	wavetankHandOver(gp)
}
`
