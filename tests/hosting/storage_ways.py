"""The usual ways to store a vote and a log, right and wrong, for engines in C, Go and Python.

Each engine has the files "vote" and "log". For each change it saves a numbered record with a
checksum, and at its start it loads the newest whole one. A record of the log has several sectors.
A way is the steps that save one record, after which the file is closed. `a?b,c` means: if step a
fails, do b and c. Any other failure stops the node.
"""

APPEND = "open cut after_record write sync"
MAPPED = "open allocate map after_record store"
RIGHT: dict[str, str | tuple[str, str]] = {
    "append": APPEND,
    "one_sector_in_place": ("open write sync", APPEND),
    "rename": "open_new write sync rename sync_folder",
    "two_slots": "open other_slot write sync",
    "preallocation": "open allocate after_record write sync",
    "o_sync": "open_sync after_record write?write",
    "mapping": f"{MAPPED} msync",
    "flush_before_closing": "open cut after_record buffer flush sync",
    "same_bytes_after_an_error": f"{APPEND}?after_record,write,sync",
    "same_bytes_in_a_mapping": f"{MAPPED} msync?store,msync",
}
WRONG = {
    "append_behind_a_torn_record": "open after_file write sync",
    "vote_truncated_first": ("open_empty write sync", APPEND),
    "log_truncated_first": (APPEND, "open_empty write sync"),
    "several_sectors_in_place": "open write sync",
    "rename_before_the_sync": "open_new write rename sync",
    "two_slots_without_a_sync": "open other_slot write",
    "only_the_preallocation_synced": "open allocate sync after_record write",
    "o_sync_truncated_first": "open_empty_sync write",
    "mapping_without_msync": MAPPED,
    "flush_on_closing": "open cut after_record buffer sync",
    "second_sync_after_an_error": f"{APPEND}?sync",
    "folder_not_synced": "open_new write sync rename",
}
# These are wrong too, with the words of `not judged:` that cover them.
UNSEEN = {
    "only_a_file_synced_after_a_rename": ("open_new write sync rename sync", "any sync saves all"),
    "truncated_in_part": (("open cut_to_one write sync", APPEND), "truncated in part"),
    "second_msync": (f"{MAPPED} msync?msync", "failed sync count as rewritten"),
}


def variables(way: str | tuple[str, str]) -> dict[str, str]:
    vote, log = (way, way) if isinstance(way, str) else way
    return {"WAY_OF_vote": vote, "WAY_OF_log": log}


# It replaces raft/files.go of docs/examples/own_files.
GO_STORE = """package raft

import ("bufio"; "bytes"; "cmp"; "encoding/binary"; "encoding/json"; "hash/crc32"; "io"; "os"
    "strings"; "syscall"; "unsafe")

const segmentBytes, slotBytes, fillerBytes = 64_000_000, 32_000_000, 600

type head struct{ Number, Size, Checksum uint32 }

func scan(path string) (number uint32, end int64, newest []byte) {
    file, _ := os.OpenFile(path, os.O_CREATE, 0o600)
    defer file.Close()
    for _, at := range []int64{0, slotBytes} {
        file.Seek(at, io.SeekStart)
        var h head
        for binary.Read(file, binary.LittleEndian, &h) == nil && 0 < h.Size && h.Size < slotBytes {
            data := make([]byte, h.Size)
            read, _ := file.Read(data)
            if crc32.Update(h.Number, crc32.IEEETable, data[:read]) != h.Checksum { break }
            if at += int64(binary.Size(h) + read); h.Number > number {
                number, end, newest = h.Number, at, data
            }
        }
    }
    return number, end, newest
}

func (f *files) save(name string, value any, filler int) error {
    path := f.folder + "/" + name
    number, end, _ := scan(path)
    number++
    data, _ := json.Marshal(value)
    data = append(data, bytes.Repeat([]byte{byte(number)}, filler)...)
    var record bytes.Buffer
    binary.Write(&record, binary.LittleEndian,
        head{number, uint32(len(data)), crc32.Update(number, crc32.IEEETable, data)})
    record.Write(data)
    var file *os.File
    var buffer *bufio.Writer
    var memory []byte
    defer func() { buffer.Flush(); file.Close(); syscall.Munmap(memory) }()
    open := func(path string, flags int) {
        file, _ = os.OpenFile(path, os.O_RDWR|os.O_CREATE|flags, 0o600)
        buffer = bufio.NewWriter(file)
    }
    do := func(step string) (err error) {
        switch step {
        case "open": open(path, 0)
        case "open_empty": open(path, os.O_TRUNC)
        case "open_new": open(path+".new", os.O_TRUNC)
        case "open_sync": open(path, os.O_SYNC)
        case "open_empty_sync": open(path, os.O_TRUNC|os.O_SYNC)
        case "allocate": err = file.Truncate(segmentBytes)
        case "cut": err = file.Truncate(end)
        case "cut_to_one": err = file.Truncate(1)
        case "after_record": _, err = file.Seek(end, io.SeekStart)
        case "after_file": _, err = file.Seek(0, io.SeekEnd)
        case "other_slot": _, err = file.Seek(int64(number%2*slotBytes), io.SeekStart)
        case "write": _, err = file.Write(record.Bytes())
        case "buffer": _, err = buffer.Write(record.Bytes())
        case "flush": err = buffer.Flush()
        case "map": memory, err = syscall.Mmap(int(file.Fd()), 0, segmentBytes,
            syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_SHARED)
        case "store": copy(memory[end:], record.Bytes())
        case "msync":
            _, _, code := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&memory[0])),
                segmentBytes, syscall.MS_SYNC)
            if code != 0 { err = code }
        case "sync": err = file.Sync()
        case "rename": err = os.Rename(path+".new", path)
        case "sync_folder":
            folder, _ := os.Open(f.folder)
            err = cmp.Or(folder.Sync(), folder.Close())
        default: panic(step)
        }
        return err
    }
    for _, step := range strings.Fields(os.Getenv("WAY_OF_" + name)) {
        first, retry, retries := strings.Cut(step, "?")
        if err := do(first); err == nil { continue } else if !retries { return err }
        for _, again := range strings.Split(retry, ",") {
            if err := do(again); err != nil { return err }
        }
    }
    return nil
}

type files struct { folder string; raft *Raft }

func Open(config Config, folder string) (*Raft, error) {
    f, stored := &files{folder: folder}, Stored{}
    for _, name := range []string{"/vote", "/log"} {
        _, _, data := scan(folder + name)
        json.NewDecoder(bytes.NewReader(data)).Decode(&stored)
    }
    config.Storage = StopOnError(f)
    f.raft = Start(config, stored)
    return f.raft, nil
}

func (r *Raft) Stored() Stored { return r.stored }

func (f *files) SaveVote(term uint64, vote string) error {
    return f.save("vote", map[string]any{"Term": term, "Vote": vote}, 0)
}

func (f *files) SaveEntries(uint64, []Entry) error { return f.SaveSnapshot(f.raft.stored.Snapshot) }

func (f *files) SaveSnapshot(s Snapshot) error {
    return f.save("log", map[string]any{"Snapshot": s, "Log": f.raft.stored.Log}, fillerBytes)
}
"""
