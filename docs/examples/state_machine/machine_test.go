package machines

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

func TestTwoMachinesAgree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the clock is virtual in here
		for seed := range uint64(300) {
			compareMachines(t, seed)
		}
	})
}

// compareMachines plays one random log on two machines. The second one lags, and then restarts,
// gets the first one's snapshot, or both.
func compareMachines(t *testing.T, seed uint64) {
	const length = 12
	random := rand.New(rand.NewPCG(seed, 0))
	check := func(err error) {
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
	var log []*raft.Log
	for i := range length {
		command := commands[random.IntN(len(commands))]
		log = append(log, &raft.Log{Index: uint64(i + 1), Term: 1, Data: []byte(command)})
	}
	taken := 1 + random.IntN(length-4)
	persisted := taken + random.IntN(3)
	lag := random.IntN(length)

	var expected []string
	var snapshot raft.FSMSnapshot
	var image memorySink
	first := newMachine(t.TempDir())
	for i, entry := range log {
		answer := first.Apply(entry)
		expected = append(expected, fmt.Sprint(answer, " ", first.View()))
		if i+1 == taken {
			var err error
			snapshot, err = first.Snapshot()
			check(err)
		}
		if i+1 == persisted {
			check(snapshot.Persist(&image))
			snapshot.Release()
		}
	}

	folder := t.TempDir()
	second, next := newMachine(folder), lag
	for _, entry := range log[:lag] {
		second.Apply(entry)
	}
	if random.IntN(2) == 0 { // a restart
		second, next = newMachine(folder), 0
	}
	if next < taken && random.IntN(2) == 0 {
		check(second.Restore(io.NopCloser(&image)))
		next = taken
	}
	for i := next; i < length; i++ {
		time.Sleep(time.Duration(random.IntN(2)) * time.Hour)
		answer := second.Apply(log[i])
		actual := fmt.Sprint(answer, " ", second.View())
		// Until then, a durable machine may be ahead of the log.
		if hasCaughtUp := i >= max(persisted, lag); hasCaughtUp && actual != expected[i] {
			t.Fatalf("seed %d: the machines differ at entry %d, %q:\nfirst:  %s\nsecond: %s",
				seed, i+1, log[i].Data, expected[i], actual)
		}
	}
}

type memorySink struct{ bytes.Buffer }

func (*memorySink) ID() string    { return "test" }
func (*memorySink) Cancel() error { return nil }
func (*memorySink) Close() error  { return nil }
