package wavetank

import (
	"context"
	"io"
	"log/slog"
	"testing"
)

func TestLoggersAreOffUnlessTheRunKeepsOutput(t *testing.T) {
	for _, keeps := range []bool{false, true} {
		n := &Node{Log: keeps}
		expect(t, n.Logger().Writer() != io.Discard, keeps)
		expect(t, n.Slog().Enabled(context.Background(), slog.LevelDebug), keeps)
		expect(t, n.Slog().Enabled(context.Background(), slog.LevelError), keeps)
	}
}
