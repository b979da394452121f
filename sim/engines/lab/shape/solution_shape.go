// Package shape describes where a solution keeps what the adapter reads. The builder derives the
// description from the source, and compiles it into the engine.
package shape

// Path leads to a field through nested structs and pointers, by field numbers. Nil means absent.
type Path []int

// Log locates a slice or map of entries.
type Log struct {
	Entries              Path
	Term, Command, Index Path // within one entry
	Terms                Path // a separate slice, if the entries are bare commands
}

// Kinds of RPCs, which are also their message types in traces.
const (
	Vote    = "RequestVote"
	PreVote = "PreVote"
	Append  = "AppendEntries"
	Install = "InstallSnapshot"
	Other   = "Call"
)

// RPC describes one handler.
type RPC struct {
	Method, Kind string
	// In the arguments. Index and IndexTerm name the last, previous or last included entry.
	Term, Sender, Index, IndexTerm, Commit, IsPreVote Path
	Log                                               Log
	// In the reply.
	Accepted, ReplyTerm Path
	Progress            []Path // numbers that may say how much of the request was stored
}

// Solution describes the struct Raft and its handlers.
type Solution struct {
	Name                            string
	Term, Vote                      Path
	Log                             Log
	RPCs                            []RPC
	Replicates, Persists, Snapshots bool // parts 3B, 3C and 3D have been started
}

// Parts lists the parts of the lab that have been started, for example "3A 3B".
func (s Solution) Parts() string {
	parts := "3A"
	for i, started := range []bool{s.Replicates, s.Persists, s.Snapshots} {
		if started {
			parts += " 3" + string(rune('B'+i))
		}
	}
	return parts
}
