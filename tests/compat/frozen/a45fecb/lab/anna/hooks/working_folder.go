package hooks

import (
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// enterOwnFolder gives this process an empty working directory, scratch/N beside the engine.
// Solutions create debug files under fixed names, and many processes of one engine run at once.
//
// A process may be killed, so it cleans up before its run. It holds the lock of its number until
// it ends. If the engine's folder is read-only, the working directory stays as it is.
func enterOwnFolder() {
	engine, err := os.Executable()
	scratch := filepath.Join(filepath.Dir(engine), "scratch")
	if err != nil || os.MkdirAll(scratch, 0o700) != nil {
		return
	}
	for number := 1; ; number++ {
		folder := filepath.Join(scratch, strconv.Itoa(number))
		lock, err := syscall.Open(folder+".lock", syscall.O_RDWR|syscall.O_CREAT|syscall.O_CLOEXEC, 0o600)
		if err != nil {
			return
		}
		if err = syscall.Flock(lock, syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
			_ = syscall.Close(lock)
		}
		if err == syscall.EWOULDBLOCK {
			continue
		}
		if err == nil && os.RemoveAll(folder) == nil && os.Mkdir(folder, 0o700) == nil {
			_ = os.Chdir(folder)
		}
		return
	}
}
