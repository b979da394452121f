package wavetank

import (
	"bytes"
	"fmt"
	"sync"
	"sync/atomic"
)

// Always states an invariant of the library. If it does not hold, the run ends with a violation of
// this name, and detail is printed as by fmt.Sprint. Any goroutine may call it during a call of
// the simulator. Outside the simulator it does nothing.
func Always(name string, holds bool, detail ...any) {
	if holds || !assertions.enabled.Load() {
		return
	}
	action := append(putText(nil, `{"do":"always","name":`, name), `,"holds":false`...)
	if len(detail) > 0 {
		action = putText(action, `,"detail":`, fmt.Sprint(detail...))
	}
	assertions.add(action)
}

// Sometimes marks a situation that a search should reach. The search lists the names of
// About.Sometimes that it has never reached. It may be called like [Always].
func Sometimes(name string) {
	if assertions.enabled.Load() {
		assertions.add(putText(make([]byte, 0, 128), `{"do":"sometimes","name":`, name))
	}
}

// assertionQueue holds the actions of Always and Sometimes until the current call is answered.
type assertionQueue struct {
	enabled, filled atomic.Bool
	lock            sync.Mutex
	actions         []byte
}

var assertions assertionQueue

func (q *assertionQueue) enable() { q.enabled.Store(true) }

// add completes an action, and drops it if this call has it already.
func (q *assertionQueue) add(action []byte) {
	action = append(action, "},"...)
	q.lock.Lock()
	defer q.lock.Unlock()
	if !bytes.Contains(q.actions, action) {
		q.actions = append(q.actions, action...)
		q.filled.Store(true)
	}
}

// moveTo appends the queue to actions, and empties it.
func (q *assertionQueue) moveTo(actions []byte) []byte {
	if !q.filled.Load() {
		return actions
	}
	q.lock.Lock()
	defer q.lock.Unlock()
	actions, q.actions = append(actions, q.actions...), q.actions[:0]
	q.filled.Store(false)
	return actions
}
