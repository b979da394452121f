// Package machines is a small application, to which docs/library/state_machines.md adds a test.
package machines

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"github.com/hashicorp/raft"
)

var commands = []string{"put a 1", "put a 2", "put b 3", "delete a", "delete b"}

type store struct{ values map[string]string }

func newMachine(folder string) *store { return &store{values: map[string]string{}} }

// View shows all that clients can read.
func (s *store) View() string { return fmt.Sprint(s.values) }

// Apply answers with the key's previous value.
func (s *store) Apply(entry *raft.Log) any {
	words := strings.Fields(string(entry.Data))
	previous := s.values[words[1]]
	if words[0] == "put" {
		s.values[words[1]] = words[2]
	} else {
		delete(s.values, words[1])
	}
	return previous
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	data, err := json.Marshal(s.values)
	return encoded(data), err
}

func (s *store) Restore(snapshot io.ReadCloser) error {
	clear(s.values)
	return json.NewDecoder(snapshot).Decode(&s.values)
}

type encoded []byte

func (e encoded) Release() {}

func (e encoded) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(e); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}
