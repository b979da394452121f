package adapter

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"lab/hooks"
	"wavetank"
	"wavetank/goroutines"
)

// A call into the solution is deadlocked if it outlasts the timeouts of several RPCs.
const blockedMax = time.Minute

// trouble ends the run at the next answer.
type trouble struct {
	failure     string // a fault of the solution
	isDeadlock  bool   // of failure
	unsupported string // completes "the engine cannot ..."; the run is not applicable
}

func (t *trouble) hasTrouble() bool { return *t != trouble{} }

func (t *trouble) fail(format string, values ...any) {
	if !t.hasTrouble() {
		t.failure = fmt.Sprintf(format, values...)
	}
}

func (t *trouble) reportTrouble(a *wavetank.Answer) bool {
	if t.isDeadlock {
		a.Deadlock(t.failure)
	} else if t.failure != "" {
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
	t := &task{name: name, started: running.clock.Elapsed}
	go func() {
		call()
		t.done = true
	}()
	goroutines.Settle()
	return t
}

// finish runs the clock until a task returns, or explains why it never does. While a goroutine is
// stopped, the task may be waiting for that one, and Proceed finishes it.
func (s *server) finish(t *task) {
	if s.hasOwnTimers && s.clock.Elapsed-t.started <= callTimeout {
		return // the task may be waiting for a timer, which must not fire early
	}
	hooks.Spins = ""
	if s.hasTrouble() || s.clock.RunUntil(blockedMax, func() bool { return t.done || s.scheduler.HasStopped() }) {
		if !t.done && !slices.Contains(s.unfinished, t) {
			s.unfinished = append(s.unfinished, t)
		}
		return
	}
	if s.hasTrouble() {
		return
	}
	symptom := t.name + " never returns"
	if hooks.Spins != "" {
		symptom = "endless loop at " + hooks.Spins + ": " + symptom
	}
	isSolution := func(function string) bool { return strings.HasPrefix(function, "lab/solution/") }
	s.fail("%s\n%s", symptom, goroutines.Blocked(isSolution))
	s.isDeadlock = hooks.Spins == ""
}
