//go:build !wavetank_goroutines || faketime || !linux || (!amd64 && !arm64)

package wavetank

// Without the builder's changes of package syscall, the binding does not see a library's files.

const observesFiles = false

func observeFiles(*Node) {}
func releaseFiles(*Node) {}
