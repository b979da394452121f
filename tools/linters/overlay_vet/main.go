// Overlay_vet is `go vet` for files that compile only with the changed standard library of package
// overlay. Its arguments are the package's folder, and then those of `go vet`.
package main

import (
	"fmt"
	"os"

	"wavetank/goroutines/overlay"
)

func main() {
	if err := vet(os.Args[1], os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, "overlay_vet:", err)
		os.Exit(1)
	}
}

func vet(folder string, args []string) error {
	files, err := overlay.New()
	if err != nil {
		return err
	}
	defer files.Remove()
	if files.Warning != "" {
		// The overlay would choose other tags, and so leave out the files that were asked for.
		return fmt.Errorf("cannot check with this Go: %s", files.Warning)
	}
	command, err := files.Command("vet", args...)
	if err != nil {
		return err
	}
	command.Dir, command.Stdout, command.Stderr = folder, os.Stdout, os.Stderr
	return command.Run()
}
