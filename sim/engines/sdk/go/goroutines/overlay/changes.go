package overlay

// The Go release for which the table has been tested, as in 1.27.
const knownMinor = 27

// A change replaces the only occurrence of old in a file below GOROOT/src. Without old, new is the
// whole file. Every line of a changed file keeps its number.
type change struct{ file, old, new string }

// after inserts code at the start of a function's body.
func after(file, head, code string) change { return change{file, head, head + " " + code + ";"} }

// clockChanges let the binding supply the time and the timers, also those of package context. They
// depend on little more than the public interface of package time, so they apply to any release.
var clockChanges = []change{
	{"time/sleep.go", "", timeSource},
	{"time/tick.go", "", "package time\n"},
	after("time/time.go", "\nfunc Now() Time {", "return WavetankNow()"),
	{"runtime/time.go", "linkname timeSleep time.Sleep", "linkname timeSleep time.WavetankSleep"},
}

// orderChanges make a run repeatable. Go has no option for any of them.
var orderChanges = []change{
	{"runtime/wavetank.go", "", runtimeSource},

	// A goroutine runs until it blocks. It keeps its processor during a system call.
	after("runtime/proc.go", "func retake(now int64) uint32 {", "if !wavetankQuits { return 0 }"),
	after("runtime/debug.go", "func GOMAXPROCS(n int) int {", "n = min(n, 1)"),
	// The position of a yielding goroutine does not depend on the runtime's background work.
	{"runtime/proc.go", "pp.schedtick%61 == 0", "false"},
	// Who gets a mutex does not depend on how long its waiters have waited in real time.
	after("runtime/sema.go", "sync_nanotime() int64 {", "return 1"),

	// The machine makes no difference, even while packages are initialized. NumCPU is not 1, so that
	// a library with a worker for each core has races between them. With AES instructions, maps
	// would have another hash function, and so another order.
	after("runtime/proc.go", "func procresize(nprocs int32) *p {", "nprocs = 1"),
	after("runtime/debug.go", "func NumCPU() int {", "return 4"),
	{"internal/cpu/cpu.go", "processOptions(env)", "processOptions(env); X86.HasAES, ARM64.HasAES = false, false"},

	// This one is only for speed: each message starts goroutines, whose stacks would have to grow.
	after("runtime/stack.go", "func gcComputeStartingStackSize() {", "startingStackSize = 8192; return"),

	// Maps have one hash function and one order. If they drew from the node's seed, a map that is
	// made once in a process, such as a cache of encoding/json, would shift the first run's numbers.
	{"runtime/rand.go", "globalRand.state.Init(*seed)", "globalRand.state.Init([32]byte{1})"},
	after("runtime/rand.go", "\nfunc rand() uint64 {", "return 1"),
	{"os/tempfile.go", "runtime_rand runtime.rand", "runtime_rand runtime.cheaprand64"},

	// The node's seed decides a select, and is the source of all global random numbers.
	{"runtime/select.go", "cheaprandn(", "wavetankChoose("},
	{"runtime/select.go", "pollorder = pollorder[:norder]",
		"pollorder = pollorder[:norder]; wavetankStarveNoCase(scases, pollorder, nsends)"},
	{"math/rand/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.WavetankRandom"},
	after("math/rand/rand.go", "\nfunc Seed(seed int64) {", "return"),
	{"math/rand/rand.go", `randautoseed.Value() == "0"`, "false"},
	{"math/rand/v2/rand.go", "runtime_rand runtime.rand", "runtime_rand runtime.WavetankRandom"},
	{"crypto/rand/wavetank.go", "", cryptoRandSource},
}

// raceChanges let the binding stop and reorder goroutines. They need the orderChanges.
var raceChanges = []change{
	{"runtime/wavetank_races.go", "", racesSource},
	{"runtime/runtime2.go", "gcAssistBytes int64", "gcAssistBytes int64; wavetank WavetankGoroutine"},
	{"runtime/proc.go", "newg.gopc = callerpc", "newg.gopc = callerpc; wavetankBegin(newg)"},
	after("runtime/proc.go", "func runqget(pp *p) (gp *g, inheritTime bool) {", "wavetankShuffle(pp)"),
	{"runtime/panic.go", "preprintpanics(&p)", "wavetankForgive(p.arg); preprintpanics(&p)"},
	after("os/proc.go", "func Exit(code int) {", "runtime.WavetankExit(code)"),

	// Package sync notes the locks that each goroutine holds, so the library keeps its types. The
	// writer of an RWMutex holds a Mutex inside it.
	{"sync/wavetank.go", "", syncSource},
	{"sync/mutex.go", "func (m *Mutex) Lock() {", "func (m *Mutex) wavetankLock() {"},
	{"sync/mutex.go", "func (m *Mutex) TryLock() bool {", "func (m *Mutex) wavetankTryLock() bool {"},
	after("sync/mutex.go", "func (m *Mutex) Unlock() {", "wavetankUnlock(m.wavetankKey())"),
	{"sync/rwmutex.go", "RWMutex) RLock() {", "RWMutex) wavetankRLock() {"},
	{"sync/rwmutex.go", "RWMutex) TryRLock() bool {", "RWMutex) wavetankTryRLock() bool {"},
	after("sync/rwmutex.go", "func (rw *RWMutex) RUnlock() {", "wavetankUnlock(rw.wavetankKey())"),
	{"sync/rwmutex.go", "runtime_SemacquireRWMutex(&rw.writerSem, false, 0)", "rw.wavetankAwaitReaders()"},
}
