package main

import (
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	"wavetank"

	"go.etcd.io/raft/v3"
)

// logEpoch is the date in the logs when a node's clock shows zero.
var logEpoch = time.Date(2000, time.January, 1, 0, 0, 0, 0, time.UTC)

// logFiles stay open, so a restarted server appends and a new process starts with empty files.
var logFiles = map[string]*os.File{}

// newLogger returns the library's default logger. It writes to standard error if the run keeps
// that, and to NODE.log in the folder named by WAVETANK_ENGINE_LOGS. Fatal errors are always printed.
func newLogger(n *wavetank.Node) raft.Logger {
	folder := os.Getenv("WAVETANK_ENGINE_LOGS")
	if folder == "" && n.Log {
		return &raft.DefaultLogger{Logger: n.Logger()}
	} else if folder == "" {
		return quiet{&raft.DefaultLogger{Logger: log.New(os.Stderr, "", 0)}}
	}
	if logFiles[n.Name] == nil {
		must(os.MkdirAll(folder, 0o777))
		file, err := os.Create(filepath.Join(folder, n.Name+".log"))
		must(err)
		logFiles[n.Name] = file
	}
	return &raft.DefaultLogger{Logger: log.New(datedLog{n}, "", 0)}
}

// datedLog writes the default logger's prefix, with the node's clock in place of the real one.
type datedLog struct{ node *wavetank.Node }

func (d datedLog) Write(line []byte) (int, error) {
	date := logEpoch.Add(d.node.Now()).Format("2006/01/02 15:04:05.000000")
	_, err := fmt.Fprintf(logFiles[d.node.Name], "raft%s %s", date, line)
	must(err) // package log would drop the error
	if d.node.Log {
		return os.Stderr.Write(line)
	}
	return len(line), nil
}

// quiet does not format any line below the level of a fatal error.
type quiet struct{ *raft.DefaultLogger }

func (quiet) Debug(...any)            {}
func (quiet) Debugf(string, ...any)   {}
func (quiet) Info(...any)             {}
func (quiet) Infof(string, ...any)    {}
func (quiet) Warning(...any)          {}
func (quiet) Warningf(string, ...any) {}
func (quiet) Error(...any)            {}
func (quiet) Errorf(string, ...any)   {}
