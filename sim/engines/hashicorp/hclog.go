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
	lines bytes.Buffer
	file  *os.File
}

// open returns a logger like the library's default one, but with the node's clock. It writes to
// NODE.log in the folder named by WAVETANK_ENGINE_LOGS. Without that variable, it writes nothing.
func (l *serverLog) open(n *wavetank.Node) hclog.Logger {
	folder := os.Getenv("WAVETANK_ENGINE_LOGS")
	if folder == "" {
		return hclog.NewNullLogger()
	}
	if logFiles[n.Name] == nil {
		must(os.MkdirAll(folder, 0o777))
		file, err := os.Create(filepath.Join(folder, n.Name+".log"))
		must(err)
		logFiles[n.Name] = file
	}
	l.file = logFiles[n.Name]
	return hclog.New(&hclog.LoggerOptions{Name: "raft", Level: hclog.Debug, Output: &l.lines,
		TimeFn: func() time.Time { return logEpoch.Add(n.Now()) }})
}

func (l *serverLog) flush() {
	if l.file != nil {
		_, err := l.lines.WriteTo(l.file)
		must(err)
	}
}
