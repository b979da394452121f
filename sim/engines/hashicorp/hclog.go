package main

import (
	"os"
	"path/filepath"
	"time"

	"wavetank/goroutines"

	"github.com/hashicorp/go-hclog"
)

// logEpoch is the date in the logs when a node's clock shows zero.
var logEpoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// logFiles stay open, so a restarted server appends and a new process starts with empty files.
var logFiles = map[string]*os.File{}

// A serverLog discards the lines of the shutdown that follows a crash.
type serverLog struct {
	node    *goroutines.Node
	outputs []*os.File
}

// newLogger returns a logger like the library's default one, but with the simulator's time. It
// writes to standard error if the run keeps that, and to NODE.log in $WAVETANK_ENGINE_LOGS.
func newLogger(n *goroutines.Node) hclog.Logger {
	l := serverLog{node: n}
	if n.Log {
		l.outputs = append(l.outputs, os.Stderr)
	}
	if folder := os.Getenv("WAVETANK_ENGINE_LOGS"); folder != "" {
		if logFiles[n.Name] == nil {
			must(os.MkdirAll(folder, 0o777))
			file, err := os.Create(filepath.Join(folder, n.Name+".log"))
			must(err)
			logFiles[n.Name] = file
		}
		l.outputs = append(l.outputs, logFiles[n.Name])
	}
	if l.outputs == nil {
		return hclog.NewNullLogger()
	}
	return hclog.New(&hclog.LoggerOptions{Name: "raft", Level: hclog.Debug, Output: l,
		TimeFn: func() time.Time { return logEpoch.Add(n.Now()) }})
}

func (l serverLog) Write(line []byte) (int, error) {
	for _, file := range l.outputs {
		if !l.node.Crashed() {
			_, err := file.Write(line)
			must(err)
		}
	}
	return len(line), nil
}
