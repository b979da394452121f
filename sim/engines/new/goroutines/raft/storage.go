package raft

// Disk is a [Storage] that can fail. A write that returns an error has stored nothing.
type Disk interface {
	SaveVote(term uint64, vote string) error
	SaveEntries(first uint64, entries []Entry) error
	SaveSnapshot(Snapshot) error
}

// StopOnError makes a Storage of a Disk. This Raft changes its memory before it writes, so after a
// failed write it must not answer anybody. It panics, and a restart reads what was stored.
func StopOnError(d Disk) Storage { return stopping{d} }

type stopping struct{ disk Disk }

func (s stopping) SaveVote(term uint64, vote string) { must(s.disk.SaveVote(term, vote)) }

func (s stopping) SaveEntries(first uint64, entries []Entry) {
	must(s.disk.SaveEntries(first, entries))
}

func (s stopping) SaveSnapshot(snapshot Snapshot) { must(s.disk.SaveSnapshot(snapshot)) }

func must(err error) {
	if err != nil {
		panic(err)
	}
}
