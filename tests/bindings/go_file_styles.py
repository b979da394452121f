"""Go libraries that keep their own files, for test_go_files.py. Variables choose the variations."""

import shutil
from pathlib import Path

from go_projects import replace
from harness import ROOT

# Ways to make appended records durable. Each replaces the example's write and its File.Sync.
SYNCS = ["fdatasync", "o_sync", "o_dsync_dup", "msync", "raw_call", "renamed_folder"]

STYLES = """package raft

import ("cmp"; "fmt"; "os"; "path/filepath"; "strings"; "syscall"; "unsafe")

func Is(name string) bool { return os.Getenv("STYLE") == name }

func (f *files) appendDurably(data []byte) error {
    path := filepath.Join(f.folder, "log")
    write := func() error { _, err := f.log.Write(data); return err }
    switch {
    case Is("fdatasync"):
        return cmp.Or(write(), syscall.Fdatasync(int(f.log.Fd())))
    case Is("raw_call"):
        must(write())
        syscall.Syscall(syscall.SYS_FSYNC, f.log.Fd(), 0, 0)
    case Is("o_sync"):
        file, _ := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_SYNC, 0)
        _, err := file.Write(data)
        return cmp.Or(err, file.Close())
    case Is("o_dsync_dup"):
        fd, _ := syscall.Open(path, syscall.O_WRONLY|syscall.O_APPEND|syscall.O_DSYNC, 0)
        copied, _ := syscall.Dup(fd)
        syscall.Close(fd)
        _, err := syscall.Write(copied, data)
        return cmp.Or(err, syscall.Close(copied))
    case Is("msync"):
        file, _ := os.OpenFile(path, os.O_RDWR, 0)
        must(file.Truncate(f.end()))
        memory, _ := syscall.Mmap(int(file.Fd()), 0, int(f.end()),
            syscall.PROT_WRITE, syscall.MAP_SHARED)
        file.Close()
        copy(memory[len(memory)-len(data):], data)
        syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&memory[0])),
            uintptr(len(memory)), syscall.MS_SYNC)
        return syscall.Munmap(memory)
    case Is("renamed_folder"):
        old, _ := os.ReadFile(path)
        a, b := filepath.Join(f.folder, "a"), filepath.Join(f.folder, "b")
        os.RemoveAll(b)
        os.MkdirAll(a, 0o700)
        file, _ := os.OpenFile(a+"/log", os.O_CREATE|os.O_TRUNC|os.O_WRONLY|os.O_APPEND, 0o600)
        file.Write(append(old, data...))
        f.log.Close()
        f.log = file
        return cmp.Or(os.Rename(a, b), file.Sync(), os.Rename(b+"/log", path))
    case Is("no_sync"):
        return write()
    case Is("late_sync"):
        go func() { f.raft.mu.Lock(); defer f.raft.mu.Unlock(); f.log.Sync() }()
        return write()
    case Is("other_file"):
        other, _ := os.Create(filepath.Join(f.folder, "other"))
        return cmp.Or(write(), other.Sync(), other.Close())
    case Is("flush_at_stop"):
        go func() { <-f.raft.stopped; write(); f.log.Sync() }()
    case Is("sends_early"):
        if f.raft.role == "leader" {
            f.raft.replicateToAll()
        }
        fallthrough
    default:
        return cmp.Or(write(), f.log.Sync())
    }
    return nil
}

var published = map[*Raft]Status{}

// Published shows a commit index only when the applier has gone on to look for the next entry.
func (r *Raft) Published() Status {
    status := r.Status()
    if Is("publishes") {
        status.Commit = published[r].Commit
    }
    return status
}

func (r *Raft) publish() { published[r] = r.Status() }

var leaked = map[string]*os.File{}

// Leak keeps a lock, two descriptors and a map, and fails if those of the last boot still exist.
func Leak(name, folder string) {
    path := filepath.Join(folder, "lock")
    maps, _ := os.ReadFile("/proc/self/maps")
    if strings.Contains(string(maps), path) {
        panic("the map has leaked")
    }
    descriptors, _ := filepath.Glob("/proc/self/fd/*")
    for _, descriptor := range descriptors {
        if target, _ := os.Readlink(descriptor); strings.HasPrefix(target, folder+"/") {
            panic("a descriptor has leaked")
        }
    }
    file, _ := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
    if old := leaked[name]; old != nil {
        if _, err := old.WriteString("stale"); err == nil {
            panic("the file of the last boot can still be written")
        }
        fmt.Fprintln(os.Stderr, "nothing has leaked")
    }
    leaked[name] = file
    _, openErr := syscall.Open(path, syscall.O_RDONLY, 0)
    _, mapErr := syscall.Mmap(int(file.Fd()), 0, 4096, syscall.PROT_READ, syscall.MAP_SHARED)
    must(cmp.Or(openErr, mapErr, syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)))
}
"""


def with_goroutines(t):
    """The manual's example in mine/. STYLE names a variation, and UNSEEN=1 sets UnseenSyncs."""
    t.wavetank("new", "--engine", "goroutines", "mine").expect(0)
    shutil.copytree(Path(ROOT, "docs/examples/own_files"), t.path("mine"), dirs_exist_ok=True)
    t.write("mine/raft/styles.go", STYLES)
    replace(t, "mine/raft/files.go", "_, err := f.log.Write(f.addRecords(nil, entries))",
            "err := f.appendDurably(f.addRecords(nil, entries))")
    replace(t, "mine/raft/files.go", "return f.log.Sync()", "return nil")
    replace(t, "mine/raft/raft.go", "applied = next.Index\n", "applied = next.Index; r.publish()\n")
    for old, new in [
        ('\t"wavetank"\n', '\t"os"\n\t"wavetank"\n'),
        ("Reset: true,", 'Reset: true, UnseenSyncs: os.Getenv("UNSEEN") != "",'),
        ("func start(n *goroutines.Node) server {", """func start(n *goroutines.Node) server {
            if raft.Is("leaks") { raft.Leak(n.Name, n.Folder) }"""),
        ("status := s.raft.Status()", "status := s.raft.Published()"),
        ("func (s server) Stop()",
         "func (s server) Shutdown() error { return nil }\nfunc (s server) Stop()"),
        ("\tstored := s.raft.Stored()", """stored := s.raft.Stored()
            if raft.Is("blocks") && stored.Term > 0 { select {} }"""),
    ]:
        replace(t, "mine/main.go", old, new)


PLAIN_FILES = """package main

import ("cmp"; "encoding/json"; "os"; "engine/raft"; "wavetank")

type state struct { Term uint64; Vote string; Snapshot raft.Snapshot; Log []raft.Entry }

func load(n *wavetank.Node) (s state) {
    if data, err := os.ReadFile(n.Folder + "/state"); err == nil {
        if err := json.Unmarshal(data, &s); err != nil {
            panic(err)
        }
    }
    return s
}

func (s *server) save() {
    data, _ := json.Marshal(state{s.raft.Term, s.raft.Vote, s.raft.Snapshot, s.raft.Log})
    file, err := os.Create(s.node.Folder + "/new")
    file.Write(data)
    switch os.Getenv("SYNC") {
    case "call":
        err = s.node.Sync("new")
    case "real":
        err = file.Sync()
    }
    if err = cmp.Or(err, file.Close()); err != nil {
        panic(err)
    }
    os.Rename(s.node.Folder+"/new", s.node.Folder+"/state")
}

func can() []string {
    if sync := os.Getenv("SYNC"); sync == "call" || sync == "forgotten" {
        return []string{"applied", "own_files", "syncs"}
    }
    return []string{"applied", "own_files"}
}

func (s *server) Stored() wavetank.Disk {
    r := s.raft
    data, _ := wavetank.SplitSnapshot(r.Snapshot.Data)
    return wavetank.Disk{Term: r.Term, Vote: r.Vote, Entries: entries(r.Log),
        Snapshot: &wavetank.Snapshot{Last: wavetank.EntryID(r.Snapshot.Last), Data: data}}
}
"""


def with_steps(t):
    """The plain template in mine/, with one file. SYNC is `call`, `real`, `forgotten` or unset."""
    t.wavetank("new", "--engine", "go", "mine").expect(0)
    t.write("mine/files.go", PLAIN_FILES)
    text = t.read("mine/main.go")
    writes = text[text.index("\tif todo.Save {"):text.index("\tfor _, m := range todo.Messages")]
    for old, new in [
        ('[]string{"applied"},', "can(), StorageErrors: true,"),
        ("IndependentNodes: true,", ""),
        ("n.Disk.Term, n.Disk.Vote, snapshot, log,", "f.Term, f.Vote, f.Snapshot, f.Log,"),
        ("\tmachine := newStateMachine(n)",
         "machine, f := newStateMachine(n), load(n); _ = snapshot"),
        ("s.node.Answer.CompactExtra(taken.Last, []byte(digest))", "s.save()"),
        (writes, """if todo.Save || todo.Install || todo.From > 0 {
            s.save()
            last := r.Snapshot.Last
            if len(r.Log) > 0 {
                last.Index, last.Term = last.Index+uint64(len(r.Log)), r.Log[len(r.Log)-1].Term
            }
            r.Written(last)
        }
        """),
    ]:
        replace(t, "mine/main.go", old, new)
