package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"wavetank/goroutines"

	"github.com/hashicorp/go-hclog"
)

// logEpoch is the date in the logs when a node's clock shows zero.
var logEpoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// logFiles stay open, so a restarted server appends and a new process starts with empty files.
var logFiles = map[string]*os.File{}

// A serverLog omits what differs between two equal runs: how long a peer has been silent, which
// the library measures on its own clock, and the values of the pointers that it logs for a transfer.
type serverLog struct{ io.Writer }

var (
	silentFor = regexp.MustCompile(`(failed to contact: .*) time=\S+`)
	pointer   = regexp.MustCompile(` (id|address)=0x[0-9a-f]+\b`)
)

// newLogger returns a logger like the library's default one, but with the simulator's time. It
// writes to standard error if the run keeps that, and to NODE.log in $WAVETANK_ENGINE_LOGS.
func newLogger(n *goroutines.Node) hclog.Logger {
	var outputs []io.Writer
	if n.Log {
		outputs = append(outputs, os.Stderr)
	}
	if folder := os.Getenv("WAVETANK_ENGINE_LOGS"); folder != "" {
		if logFiles[n.Name] == nil {
			must(os.MkdirAll(folder, 0o777))
			file, err := os.Create(filepath.Join(folder, n.Name+".log"))
			must(err)
			logFiles[n.Name] = file
		}
		outputs = append(outputs, logFiles[n.Name])
	}
	if outputs == nil {
		return hclog.NewNullLogger()
	}
	return hclog.New(&hclog.LoggerOptions{Name: "raft", Level: hclog.Debug,
		Output:  serverLog{io.MultiWriter(outputs...)},
		Exclude: func(hclog.Level, string, ...any) bool { return n.Crashed() }, // its shutdown
		TimeFn:  func() time.Time { return logEpoch.Add(n.Now()) }})
}

func (l serverLog) Write(line []byte) (int, error) {
	kept := pointer.ReplaceAll(silentFor.ReplaceAll(line, []byte("$1")), []byte(" $1=0x0"))
	_, err := l.Writer.Write(kept)
	must(err)
	return len(line), nil
}
