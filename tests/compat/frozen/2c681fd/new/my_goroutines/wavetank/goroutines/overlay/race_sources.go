package overlay

// This file has the sources that raceChanges adds to the standard library. The points call package
// runtime because every package may import that, whatever its module requires.

const racesSource = `// This file is added to package runtime.

package runtime

// A WavetankNode is what the runtime knows of one boot of a node.
type WavetankNode struct {
	Visits []uint32 // of each point
	Reach  func(point int) // is called at each point, unless it is nil

	Shuffles bool
	Order    uint64 // the state of the generator that shuffles

	Locks, Waiters, LocksOfWaiters int // locks that are held, and goroutines that wait for one
	IgnoresPanics                  bool
}

// A WavetankGoroutine is a part of each goroutine.
type WavetankGoroutine struct {
	Node       *WavetankNode // the one that was running when it began
	Locks      int
	NeverStops bool
}

// A WavetankFile is a source file with points. overlay.Points describes its table.
type WavetankFile struct{ Path, Table string }

// WavetankPoints is the number of a file's first point.
type WavetankPoints int

var (
	WavetankFiles []WavetankFile

	wavetankNoNode WavetankNode
	wavetankNode   = &wavetankNoNode
)

// WavetankRegister is called by each file with points, when its package is initialized.
func WavetankRegister(count int, table string) WavetankPoints {
	_, path, _, _ := Caller(1)
	WavetankFiles = append(WavetankFiles, WavetankFile{path, table})
	first := len(wavetankNoNode.Visits)
	wavetankNoNode.Visits = append(wavetankNoNode.Visits, make([]uint32, count)...)
	return WavetankPoints(first)
}

// At precedes each statement of the library.
//
//go:noinline
func (first WavetankPoints) At(offset int) {
	n, point := wavetankNode, int(first)+offset
	if uint(point) >= uint(len(n.Visits)) {
		return // a package's initialization has called this file before it was registered
	}
	n.Visits[point]++
	if n.Reach != nil {
		n.Reach(point)
	}
}

func WavetankEnter(n *WavetankNode) { wavetankNode = n }

func WavetankSelf() *WavetankGoroutine { return &getg().wavetank }

// WavetankCreator returns the address after the go statement that started this goroutine.
func WavetankCreator() uintptr { return getg().gopc }

// WavetankBelongsToNode reports whether the goroutine with this ID is one of the running node.
func WavetankBelongsToNode(id uint64) (belongs bool) {
	forEachG(func(gp *g) { belongs = belongs || gp.goid == id && gp.wavetank.Node == wavetankNode })
	return belongs
}

func wavetankBegin(gp *g) { gp.wavetank = WavetankGoroutine{Node: wavetankNode} }

// WavetankWait is called with 1 before a wait for a lock, and with -1 after it.
func WavetankWait(change int) {
	if self := WavetankSelf(); self.Node != nil {
		self.Node.Waiters += change
		self.Node.LocksOfWaiters += change * self.Locks
	}
}

// WavetankHold counts a lock or an unlock. A goroutine may unlock what another one has locked.
func WavetankHold(change int) {
	if self := WavetankSelf(); self.Node != nil && self.Locks+change >= 0 {
		self.Locks += change
		self.Node.Locks += change
	}
}

// wavetankForgive blocks a goroutine for good whose panic would end the program.
func wavetankForgive() {
	if n := WavetankSelf().Node; n != nil && n.IgnoresPanics {
		block()
	}
}

func wavetankDraw(n uint32) uint32 {
	return uint32(wavetankNext(&wavetankNode.Order) >> 32 * uint64(n) >> 32)
}

// wavetankShuffle moves a random runnable goroutine to the position that runs next. The runtime's
// own goroutines are runnable at unpredictable times, so they go first and cause no draw.
func wavetankShuffle(pp *p) {
	if !wavetankNode.Shuffles {
		return
	}
	first, count := &pp.runnext, pp.runqtail-pp.runqhead
	rest := pp.runqhead
	if pp.runnext == 0 && count > 0 {
		first, rest, count = &pp.runq[rest%uint32(len(pp.runq))], rest+1, count-1
	}
	if count == 0 {
		return
	}
	at := func(i uint32) *guintptr {
		if i == 0 {
			return first
		}
		return &pp.runq[(rest+i-1)%uint32(len(pp.runq))]
	}
	chosen := uint32(0)
	for chosen <= count && !isSystemGoroutine(at(chosen).ptr(), false) {
		chosen++
	}
	if chosen > count {
		chosen = wavetankDraw(count + 1)
	}
	for ; chosen > 0; chosen-- { // the others keep their order
		*at(chosen), *at(chosen - 1) = *at(chosen - 1), *at(chosen)
	}
}
`

const syncSource = `// This file is added to package sync.

package sync

import "runtime"

func (m *Mutex) Lock() {
	runtime.WavetankWait(1)
	m.wavetankLock()
	runtime.WavetankWait(-1)
	runtime.WavetankHold(1)
}

func (rw *RWMutex) RLock() {
	runtime.WavetankWait(1)
	rw.wavetankRLock()
	runtime.WavetankWait(-1)
	runtime.WavetankHold(1)
}

func (rw *RWMutex) wavetankAwaitReaders() {
	runtime.WavetankWait(1)
	runtime_SemacquireRWMutex(&rw.writerSem, false, 0)
	runtime.WavetankWait(-1)
}

func (m *Mutex) TryLock() bool     { return wavetankTried(m.wavetankTryLock()) }
func (rw *RWMutex) TryRLock() bool { return wavetankTried(rw.wavetankTryRLock()) }

func wavetankTried(isLocked bool) bool {
	if isLocked {
		runtime.WavetankHold(1)
	}
	return isLocked
}

func wavetankUnlock() { runtime.WavetankHold(-1) }
`
