package adapter

import (
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"lab/hooks"
	"wavetank"
)

// A call into the solution is deadlocked if it outlasts the timeouts of several RPCs.
const blockedMax = time.Minute

// trouble ends the run at the next answer.
type trouble struct {
	failure     string // a fault of the solution
	unsupported string // completes "the engine cannot ..."; the run is not applicable
}

func (t *trouble) hasTrouble() bool { return *t != trouble{} }

func (t *trouble) fail(format string, values ...any) {
	if !t.hasTrouble() {
		t.failure = fmt.Sprintf(format, values...)
	}
}

func (t *trouble) reportTrouble(a *wavetank.Answer) bool {
	if t.failure != "" {
		a.Failed(t.failure)
	} else if t.unsupported != "" {
		a.Unsupported(t.unsupported)
	}
	return t.hasTrouble()
}

// task is a call into the solution. It has its own goroutine, because it may block.
type task struct {
	name    string
	started time.Duration
	done    bool
}

// spawn starts a task, and returns when all goroutines are blocked.
func spawn(name string, call func()) *task {
	t := &task{name: name, started: hooks.Current.Elapsed}
	go func() {
		call()
		t.done = true
	}()
	hooks.Settle()
	return t
}

// finish runs the clock until a task returns, or explains why it never does.
func (s *server) finish(t *task) {
	s.clock.Spins = ""
	if s.hasTrouble() || s.clock.RunUntil(blockedMax, func() bool { return t.done }) {
		return
	}
	cause := "deadlock"
	if s.clock.Spins != "" {
		cause = "endless loop at " + s.clock.Spins
	}
	s.fail("%s: %s never returns\n%s", cause, t.name, blockedGoroutines())
}

// blockedGoroutines lists where the solution waits for a lock or for a channel's receiver.
func blockedGoroutines() string {
	waits := regexp.MustCompile(`^goroutine \d+ \[(sync\.\w*Mutex\.\w+|sync.WaitGroup.Wait|semacquire|chan send)`)
	frame := regexp.MustCompile(`(?m)^lab/solution/\S*?\.(?:\(.*?\)\.)?([\w.]+)\(.*\n\t.*/(.*\.go:\d+)`)
	stacks := make([]byte, 4<<20)
	var lines []string
	for _, stack := range strings.Split(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		var calls []string
		for _, match := range frame.FindAllStringSubmatch(stack, 4) {
			calls = append(calls, match[1]+" ("+match[2]+")")
		}
		if wait := waits.FindStringSubmatch(stack); wait != nil && calls != nil {
			lines = append(lines, wait[1]+" blocks "+strings.Join(calls, ", called by "))
		}
	}
	slices.Sort(lines)
	return strings.Join(slices.Compact(lines), "\n")
}
