package wavetank

import (
	"io"
	"log"
	"log/slog"
	"math"
	"os"
)

// Logger returns a logger for the library whose lines appear beside their events. It formats
// nothing unless the run keeps the library's output.
func (n *Node) Logger() *log.Logger {
	if !n.Log {
		return log.New(io.Discard, "", 0)
	}
	return log.New(os.Stderr, "", 0)
}

// Slog is [Node.Logger] for package log/slog. It writes all levels, without the real time.
func (n *Node) Slog() *slog.Logger {
	lowest := slog.Level(math.MaxInt32)
	if n.Log {
		lowest = math.MinInt32
	}
	withoutTime := func(groups []string, a slog.Attr) slog.Attr {
		if len(groups) == 0 && a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	return slog.New(slog.NewTextHandler(os.Stderr,
		&slog.HandlerOptions{Level: lowest, ReplaceAttr: withoutTime}))
}
