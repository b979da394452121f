// The engine of ../tiny.py, with the binding of 0.6.0.
package main

import (
	"os"

	w "wavetank"
	"wavetank/goroutines"
)

type tiny struct {
	node *w.Node
	role w.Role
}

func (s *tiny) Stored() (disk w.Disk) {
	data, _ := os.ReadFile(s.node.Folder + "/log")
	for range data {
		disk.Term, disk.Vote = disk.Term+1, s.node.Name
		if len(s.node.Nodes) == 1 {
			disk.Entries = append(disk.Entries, w.Entry{Term: disk.Term, Kind: w.Noop})
		}
	}
	return disk
}

func (s *tiny) Timer(w.Timer) error {
	file, _ := os.OpenFile(s.node.Folder+"/log", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	defer file.Close()
	file.WriteString("x")
	if os.Getenv("NO_SYNC") == "" && s.node.Sync(file.Name()) != nil {
		s.node.Answer.Halt("cannot write")
		return nil
	}
	s.role = w.Leader
	return nil
}

func (s *tiny) Answer(a *w.Answer) {
	disk := s.Stored()
	state := w.State{Role: s.role, Term: disk.Term, Vote: disk.Vote}
	if s.role == w.Leader {
		state.Leader, state.Commit = s.node.Name, disk.Term
	}
	a.State(state)
	a.StartTimer(w.Election)
}

func (s *tiny) Receive(*w.Message) error { return nil }
func (s *tiny) Written(w.EntryID) error  { return nil }
func (s *tiny) Propose([]byte) error     { return nil }

func main() {
	w.Run(w.About{Name: "tiny", Version: "1", Messages: []w.MessageType{{Name: "Ping"}},
		Can: []string{"own_files", "syncs"}, Modes: []string{"files"}, OwnFilesMode: "files",
		StorageErrors: true}, func(n *w.Node) *tiny { return &tiny{n, w.Follower} })
}

// The rest of the interface only has to compile.
var (
	_    w.FileKeeper                         = &tiny{}
	_    goroutines.FileKeeper                = &tiny{}
	_                                         = w.About{BlockingWrites: true, UnseenSyncs: true}
	_, _ func(*w.Node) bool                   = (*w.Node).SlowDisk, (*w.Node).FailsNextWrite
	_, _ func(*w.Node, string) error          = (*w.Node).WriteError, (*w.Node).ReadError
	_    func(*w.Answer, uint64, ...w.Entry)  = (*w.Answer).Unsaved
	_    func(*w.Answer, string)              = (*w.Answer).HaltAbruptly
	_    func(*goroutines.Node, func()) error = (*goroutines.Node).Write
	_, _ func(*goroutines.Node, string) error = (*goroutines.Node).WriteError, (*goroutines.Node).ReadError
	_    func(*goroutines.Node, string)       = (*goroutines.Node).Halt
	_    func(*goroutines.Node)               = (*goroutines.Node).ReinstallSnapshot
)
