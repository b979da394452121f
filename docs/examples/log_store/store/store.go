// Package store stands in for the log store under test. It keeps records as lines in numbered
// segments, so a record must have no newline.
package store

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
)

// A Log appends to its newest segment.
type Log struct {
	folder, segment            *os.File
	number, size, segmentBytes int
}

// Open returns all whole records. It begins a new segment, so nothing follows a torn record.
func Open(folder string, segmentBytes int) (log *Log, records [][]byte, err error) {
	segments, err := os.ReadDir(folder)
	if err != nil {
		return nil, nil, err
	}
	for _, segment := range segments {
		data, err := os.ReadFile(filepath.Join(folder, segment.Name()))
		if err != nil {
			return nil, nil, err
		}
		lines := bytes.Split(data, []byte("\n"))
		records = append(records, lines[:len(lines)-1]...)
	}
	log = &Log{number: len(segments), segmentBytes: segmentBytes}
	if log.folder, err = os.Open(folder); err != nil {
		return nil, nil, err
	}
	return log, records, log.rotate()
}

// Append returns when the record is durable.
func (l *Log) Append(record []byte) error {
	n, err := l.segment.Write(append(record, '\n'))
	if l.size += n; l.size < l.segmentBytes {
		return cmp.Or(err, l.segment.Sync())
	}
	if err = cmp.Or(err, l.segment.Sync(), l.segment.Close()); err != nil {
		return err
	}
	return l.rotate()
}

func (l *Log) rotate() (err error) {
	l.number, l.size = l.number+1, 0
	l.segment, err = os.Create(filepath.Join(l.folder.Name(), fmt.Sprintf("%06d", l.number)))
	return cmp.Or(err, l.folder.Sync())
}
