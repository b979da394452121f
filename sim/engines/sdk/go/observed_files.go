//go:build wavetank_goroutines && !faketime && linux && (amd64 || arm64)

package wavetank

// This file follows the descriptors and memory maps of the files in a node's folder, through the
// system calls that package overlay passes on. It reports their syncs, and releases after a crash
// what the end of a real process would.
//
// The engine has one processor, and a goroutine keeps it during a system call. So real file I/O
// changes nothing in the order of the goroutines, and these tables need no lock.

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

const observesFiles = true

// A descriptor is an open file of a node.
type descriptor struct {
	node        *Node
	syncsWrites bool         // it has O_SYNC or O_DSYNC
	close       func() error // that of its os.File, or nil

	file    string // relative to the node's folder,
	namedAt uint64 // as long as nameChanges has this value
}

// A memoryMap shows a file of a node. It can outlast its descriptor.
type memoryMap struct {
	node            *Node
	address, length uintptr
}

var (
	observedNode *Node // the one that the current call is for, if it has a folder
	realFolders  = map[*Node]string{}
	descriptors  = map[uintptr]*descriptor{}
	memoryMaps   []memoryMap
	nameChanges  uint64 // the renames and removals so far
	pathBuffer   [syscall.PathMax]byte

	// Package syscall does not have these numbers.
	sysCopyFileRange = map[string]uintptr{"amd64": 326, "arm64": 285}[runtime.GOARCH]
	sysPwritev2      = map[string]uintptr{"amd64": 328, "arm64": 287}[runtime.GOARCH]
	sysRenameat2     = map[string]uintptr{"amd64": 316, "arm64": 276}[runtime.GOARCH]
)

// observeFiles precedes each call for a node.
func observeFiles(n *Node) {
	if observedNode = nil; n.Folder == "" {
		return
	}
	if realFolders[n] == "" {
		folder, err := filepath.EvalSymlinks(n.Folder)
		exitOn(err)
		realFolders[n] = folder
	}
	observedNode, syscall.WavetankCalled, syscall.WavetankWrapped = n, noteCall, noteOwner
}

func noteOwner(fd int, close func() error) {
	if d := descriptors[uintptr(fd)]; d != nil {
		d.close = close
	}
}

func noteCall(trap uintptr, args [6]uintptr, result uintptr) (failed bool) {
	const syncFlagsOfPwritev2 = 2 | 4 // RWF_DSYNC and RWF_SYNC
	switch fd := args[0]; trap {
	case syscall.SYS_OPENAT:
		if file, isOwn := fileOf(observedNode, result); isOwn {
			descriptors[result] = &descriptor{node: observedNode, file: file, namedAt: nameChanges,
				syncsWrites: args[2]&syscall.O_DSYNC != 0}
		}
	case syscall.SYS_RENAMEAT, sysRenameat2, syscall.SYS_UNLINKAT:
		nameChanges++
	case syscall.SYS_FCNTL:
		if args[1] == syscall.F_DUPFD || args[1] == syscall.F_DUPFD_CLOEXEC {
			noteCopy(fd, result)
		}
	case syscall.SYS_DUP, syscall.SYS_DUP3:
		noteCopy(fd, result)
	case syscall.SYS_CLOSE:
		delete(descriptors, fd)
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		return noteWrite(fd, true)
	case syscall.SYS_PWRITE64, syscall.SYS_PWRITEV, syscall.SYS_FTRUNCATE:
		return noteWrite(fd, false)
	case syscall.SYS_WRITE, syscall.SYS_WRITEV, syscall.SYS_SENDFILE:
		if failed = noteWrite(fd, false); failed {
			moveBack(fd, result)
		}
	case sysPwritev2:
		if failed = noteWrite(fd, args[5]&syncFlagsOfPwritev2 != 0); failed && int(args[3]) == -1 {
			moveBack(fd, result)
		}
	case sysCopyFileRange:
		if failed = noteWrite(args[2], false); failed && args[3] == 0 {
			moveBack(args[2], result)
		}
		if failed && args[1] == 0 {
			moveBack(fd, result)
		}
	case syscall.SYS_MMAP:
		if d := descriptors[args[4]]; d != nil && args[3]&syscall.MAP_ANON == 0 {
			memoryMaps = append(memoryMaps, memoryMap{d.node, result, args[1]})
		}
	case syscall.SYS_MUNMAP:
		memoryMaps = slices.DeleteFunc(memoryMaps, func(m memoryMap) bool { return m.address == args[0] })
	case syscall.SYS_MSYNC:
		if args[2]&syscall.MS_SYNC != 0 && observedNode != nil {
			return noteMapSync(args[0])
		}
	}
	return failed
}

// moveBack follows a write whose sync has failed. Linux then leaves the bytes in its cache, and the
// file's offset where it was.
func moveBack(fd, written uintptr) { _, _ = syscall.Seek(int(fd), -int64(written), io.SeekCurrent) }

func noteCopy(fd, copied uintptr) {
	if delete(descriptors, copied); descriptors[fd] != nil {
		d := *descriptors[fd]
		d.close, descriptors[copied] = nil, &d
	}
}

func noteWrite(fd uintptr, syncs bool) (failed bool) {
	d := descriptors[fd]
	if d == nil || d.node != observedNode || !syncs && !d.syncsWrites {
		return false
	}
	if d.namedAt != nameChanges {
		file, isOwn := fileOf(d.node, fd)
		if !isOwn {
			return false
		}
		d.file, d.namedAt = file, nameChanges
	}
	return d.node.Sync(d.file) != nil
}

// noteMapSync asks the kernel for the file's name, because that may have changed since the mmap.
func noteMapSync(address uintptr) (failed bool) {
	table, err := os.ReadFile("/proc/self/maps")
	exitOn(err)
	for _, line := range strings.Split(string(table), "\n") {
		var first, end uintptr
		_, file, isOwn := strings.Cut(line, " "+realFolders[observedNode]+"/")
		_, _ = fmt.Sscanf(line, "%x-%x", &first, &end) // the last line is empty
		if isOwn && first <= address && address < end {
			return observedNode.Sync(file) != nil
		}
	}
	return false
}

// fileOf returns the present name of an open file, relative to the folder of n, which may be nil.
func fileOf(n *Node, fd uintptr) (file string, isOwn bool) {
	if n == nil {
		return "", false
	}
	length, err := syscall.Readlink("/proc/self/fd/"+strconv.Itoa(int(fd)), pathBuffer[:])
	exitOn(err) // without /proc, every sync would seem to be missing
	rest, isOwn := strings.CutPrefix(string(pathBuffer[:length]), realFolders[n])
	if rest == "" {
		return ".", isOwn
	}
	return rest[1:], isOwn && rest[0] == '/'
}

// releaseFiles closes what a stopped node has left open, and so also releases its locks.
func releaseFiles(n *Node) {
	for fd, d := range descriptors {
		if d.node != n {
			continue
		}
		// Closing only the number would let the os.File use it later, when it means another file.
		if delete(descriptors, fd); d.close != nil {
			_ = d.close()
		} else {
			_ = syscall.Close(int(fd))
		}
	}
	memoryMaps = slices.DeleteFunc(memoryMaps, func(m memoryMap) bool {
		if m.node == n {
			m.detach()
		}
		return m.node == n
	})
	delete(realFolders, n)
	observedNode = nil
}

// detach puts empty memory in the file's place. The addresses stay taken, because a finalizer may
// still unmap them.
func (m memoryMap) detach() {
	const flags = syscall.MAP_FIXED | syscall.MAP_PRIVATE | syscall.MAP_ANON | syscall.MAP_NORESERVE
	_, _, _ = syscall.RawSyscall6(syscall.SYS_MMAP, m.address, m.length, syscall.PROT_READ, flags,
		^uintptr(0), 0)
}
