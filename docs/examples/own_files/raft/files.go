package raft

// This file is the library's own storage. The file "vote" has the term and the vote. The file "log"
// has a record for the snapshot, and then one for each entry. A record is a line: a checksum and JSON.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path/filepath"
)

type files struct {
	folder string
	log    *os.File
	base   uint64  // the snapshot's index
	ends   []int64 // where each record of the log ends
	raft   *Raft
}

type vote struct {
	Term      uint64
	Candidate string
}

// Open starts a server from the files in a folder, which is empty at the first time.
func Open(config Config, folder string) (*Raft, error) {
	f, stored := &files{folder: folder}, Stored{}
	if err := cmp.Or(f.loadVote(&stored), f.loadLog(&stored)); err != nil {
		return nil, err
	}
	config.Storage = StopOnError(f)
	f.raft = Start(config, stored)
	return f.raft, nil
}

// Stored returns what the server has in memory.
func (r *Raft) Stored() Stored {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stored
}

func (f *files) loadVote(stored *Stored) error {
	data, err := os.ReadFile(filepath.Join(f.folder, "vote"))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	var v vote
	if err = cmp.Or(err, decode(data, &v)); err != nil {
		return fmt.Errorf("cannot read the vote: %w", err)
	}
	stored.Term, stored.Vote = v.Term, v.Candidate
	return nil
}

func (f *files) loadLog(stored *Stored) error {
	data, err := os.ReadFile(filepath.Join(f.folder, "log"))
	if errors.Is(err, fs.ErrNotExist) {
		return f.rewriteLog(stored)
	}
	records := bytes.SplitAfter(data, []byte("\n"))
	if err = cmp.Or(err, decode(records[0], &stored.Snapshot)); err != nil {
		return fmt.Errorf("cannot read the snapshot: %w", err)
	}
	for _, record := range records[1:] {
		if !bytes.HasSuffix(record, []byte("\n")) {
			break // a crash has cut it short, so it was never confirmed
		}
		var e Entry
		if err := decode(record, &e); err != nil {
			return fmt.Errorf("cannot read an entry: %w", err)
		}
		stored.Log = append(stored.Log, e)
	}
	return f.rewriteLog(stored)
}

func (f *files) SaveVote(term uint64, candidate string) error {
	return f.replace("vote", encode(vote{term, candidate}))
}

func (f *files) SaveEntries(first uint64, entries []Entry) error {
	if kept := int(first - f.base); kept < len(f.ends) {
		f.ends = f.ends[:kept]
		// Without this sync, a crash could leave old records behind a new one.
		if err := cmp.Or(f.log.Truncate(f.end()), f.log.Sync()); err != nil {
			return err
		}
	}
	if _, err := f.log.Write(f.addRecords(nil, entries)); err != nil {
		return err
	}
	return f.log.Sync()
}

func (f *files) SaveSnapshot(Snapshot) error { return f.rewriteLog(&f.raft.stored) }

func (f *files) rewriteLog(stored *Stored) (err error) {
	data := encode(stored.Snapshot)
	f.base, f.ends = stored.Snapshot.Index, []int64{int64(len(data))}
	if err := f.replace("log", f.addRecords(data, stored.Log)); err != nil {
		return err
	}
	_ = f.log.Close() // there is none at the start
	f.log, err = os.OpenFile(filepath.Join(f.folder, "log"), os.O_WRONLY|os.O_APPEND, 0)
	return err
}

func (f *files) end() int64 { return f.ends[len(f.ends)-1] }

func (f *files) addRecords(data []byte, entries []Entry) []byte {
	for _, e := range entries {
		record := encode(e)
		data, f.ends = append(data, record...), append(f.ends, f.end()+int64(len(record)))
	}
	return data
}

// replace leaves either the old file or the new one after a crash.
func (f *files) replace(name string, data []byte) error {
	path := filepath.Join(f.folder, name)
	file, err := os.Create(path + ".new")
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	if err = cmp.Or(err, file.Sync(), file.Close()); err != nil {
		return err
	}
	return cmp.Or(os.Rename(path+".new", path), f.syncFolder())
}

func (f *files) syncFolder() error {
	folder, err := os.Open(f.folder)
	if err != nil {
		return err
	}
	return cmp.Or(folder.Sync(), folder.Close())
}

func encode(value any) []byte {
	text, _ := json.Marshal(value) // it cannot fail for these types
	return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(text), text)
}

func decode(record []byte, value any) error {
	checksum, text, _ := bytes.Cut(bytes.TrimSuffix(record, []byte("\n")), []byte(" "))
	if string(checksum) != fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) {
		return errors.New("a record has a wrong checksum")
	}
	return json.Unmarshal(text, value)
}
