// The builder is `go build` for an adapter of package goroutines. In the adapter's folder:
//
//	go run wavetank/goroutines/builder [ARGUMENTS OF go build]
//
// It writes ./engine, unless -o names another file.
package main

import (
	"fmt"
	"os"

	"wavetank/goroutines/overlay"
)

func main() {
	if err := build(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "wavetank: cannot build the engine:", err)
		os.Exit(1)
	}
}

func build(args []string) error {
	files, err := overlay.New()
	if err != nil {
		return err
	}
	defer files.Remove()
	if err := files.AddPoints(args...); err != nil {
		return err
	}
	if files.Warning != "" {
		fmt.Fprintln(os.Stderr, "wavetank: warning:", files.Warning)
	}
	return files.Compile(os.Stderr, "build", append([]string{"-o", "engine"}, files.WithSources(args)...)...)
}
