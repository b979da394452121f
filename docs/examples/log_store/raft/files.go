package raft

// This file puts a log store behind Disk. Each call becomes one record, and a start replays them.

import (
	"encoding/json"

	"engine/store"
)

// A record has a vote, or entries, or the whole state after a snapshot.
type record struct {
	Term, First uint64  `json:",omitempty"`
	Vote        string  `json:",omitempty"`
	Entries     []Entry `json:",omitempty"`
	Whole       *Stored `json:",omitempty"`
}

type journal struct {
	log  *store.Log
	raft *Raft
}

// Open starts a server from the store in a folder, which is empty at the first time.
func Open(config Config, folder string) (*Raft, error) {
	log, records, err := store.Open(folder, 1024)
	if err != nil {
		return nil, err
	}
	var s Stored
	for _, data := range records {
		var r record
		switch err := json.Unmarshal(data, &r); {
		case err != nil:
			return nil, err
		case r.Whole != nil:
			s = *r.Whole
		case r.First > 0:
			s.Log = append(s.Log[:r.First-s.Snapshot.Index-1], r.Entries...)
		default:
			s.Term, s.Vote = r.Term, r.Vote
		}
	}
	j := &journal{log: log}
	config.Storage = StopOnError(j)
	j.raft = Start(config, s)
	return j.raft, nil
}

// Stored returns what the server has in memory.
func (r *Raft) Stored() Stored { return r.stored }

func (j *journal) SaveVote(term uint64, vote string) error {
	return j.save(record{Term: term, Vote: vote})
}

func (j *journal) SaveEntries(first uint64, entries []Entry) error {
	return j.save(record{First: first, Entries: entries})
}

func (j *journal) SaveSnapshot(Snapshot) error { return j.save(record{Whole: &j.raft.stored}) }

func (j *journal) save(r record) error {
	data, _ := json.Marshal(r) // it cannot fail for this type
	return j.log.Append(data)
}
