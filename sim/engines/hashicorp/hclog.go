package main

import (
	"bytes"
	"os"
	"path/filepath"
	"time"

	"wavetank"

	"github.com/hashicorp/go-hclog"
)

// logEpoch is the date in the logs when a node's clock shows zero.
var logEpoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// logFiles stay open, so a restarted server appends and a new process starts with empty files.
var logFiles = map[string]*os.File{}

// A serverLog keeps the library's lines until the call ends. A system call inside the bubble would
// let another goroutine run at an unpredictable moment.
type serverLog struct {
	lines   bytes.Buffer
	outputs []*os.File
}

// open returns a logger like the library's default one, but with the node's clock. It writes to
// standard error if the run keeps that, and to NODE.log in the folder named by WAVETANK_ENGINE_LOGS.
func (l *serverLog) open(n *wavetank.Node) hclog.Logger {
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
	return hclog.New(&hclog.LoggerOptions{Name: "raft", Level: hclog.Debug, Output: &l.lines,
		TimeFn: func() time.Time { return logEpoch.Add(n.Now()) }})
}

func (l *serverLog) flush() {
	if l.lines.Len() == 0 {
		return
	}
	for _, file := range l.outputs {
		_, err := file.Write(l.lines.Bytes())
		must(err)
	}
	l.lines.Reset()
}
