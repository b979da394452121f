//go:build !linux

package wavetank

import "os"

// A stream carries the calls or the answers.
type stream struct{ file *os.File }

func (s stream) Read(b []byte) (int, error)  { return s.file.Read(b) }
func (s stream) Write(b []byte) (int, error) { return s.file.Write(b) }
