// Package overlay builds an engine against a changed copy of Go's standard library.
//
// A library that calls time.After or ranges over a map cannot be given a virtual clock or a fixed
// order from outside. So the compiler reads changed copies of a few files (see `go help build`,
// -overlay). The installed Go and the library do not change, and Go's build cache keeps the result.
//
//	o, err := overlay.New()
//	defer o.Remove()
//	err = o.AddPoints(".")
//	err = o.Compile(os.Stderr, "build", "-o", "engine", ".")
//
// changes.go has the table of changes.
package overlay

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// An Overlay holds files that exist only for one build.
type Overlay struct {
	// Warning says why the engine will not be repeatable. It is empty if it will be.
	Warning string

	folder  string
	written int    // files in it
	root    string // GOROOT, or a link to it
	replace map[string]string
	goFlags []string // the words of GOFLAGS

	points        int               // how many the files have got so far
	withoutPoints map[string]string // replace before AddPoints, or nil

	sources map[string]string // the folder of each module, by its path after -trimpath

	moduleCache string // GOMODCACHE
	hasOwnCache bool   // the build uses the module cache of module_cache.go
}

// New returns the overlay for the Go on the PATH. The caller must call [Overlay.Remove].
func New() (*Overlay, error) {
	command := exec.Command("go", "env", "GOVERSION", "GOROOT", "GOMODCACHE", "GOFLAGS")
	command.Stderr = os.Stderr
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}
	values := append(strings.Split(string(output), "\n"), "", "", "")
	o := &Overlay{root: values[1], moduleCache: filepath.Clean(values[2]), replace: map[string]string{},
		sources: map[string]string{}, goFlags: splitGoFlags(values[3])}
	if o.folder, err = os.MkdirTemp("", "wavetank-overlay"); err != nil {
		return nil, err
	}
	if err = o.prepare(values[0]); err != nil {
		o.Remove()
		return nil, err
	}
	return o, nil
}

func (o *Overlay) prepare(version string) error {
	// Go allows no overlay in the module cache, where it keeps the toolchains that it downloads.
	if o.isInModuleCache(o.root) {
		link := filepath.Join(o.folder, "go")
		if err := os.Symlink(o.root, link); err != nil {
			return err
		}
		o.root = link
	}
	files, err := filesFor(version, filepath.Join(o.root, "src"), &o.Warning)
	for path, text := range files {
		err = cmp.Or(err, o.Add(path, text))
	}
	return err
}

// filesFor returns the changed files by path. If only the clock can be changed, it sets warning.
func filesFor(version, sources string, warning *string) (map[string]string, error) {
	files, err := changed(sources, clockChanges)
	if err != nil {
		return nil, fmt.Errorf("%s does not fit: %w; use Go 1.%d", version, err, knownMinor)
	}
	var minor int
	_, _ = fmt.Sscanf(version, "go1.%d", &minor) // a development version has no number here
	ordered, err := changed(sources,
		slices.Concat(orderChanges, threadChanges, raceChanges, fileChanges, lockChanges))
	if minor != knownMinor {
		err = fmt.Errorf("the binding knows Go 1.%d", knownMinor)
	}
	if err != nil {
		*warning = fmt.Sprintf("with %s the engine is not repeatable, so runs may differ: %v",
			version, err)
		return files, nil
	}
	for path, text := range ordered {
		if files[path] != "" {
			panic("both tables change " + path)
		}
		files[path] = text
	}
	return files, nil
}

// changed applies all changes, or none.
func changed(sources string, changes []change) (map[string]string, error) {
	files := map[string]string{}
	for _, c := range changes {
		path := filepath.Join(sources, c.file)
		if c.old == "" {
			files[path] = c.new
			continue
		}
		if files[path] == "" {
			text, _ := os.ReadFile(path) // a missing file fails the next test
			files[path] = string(text)
		}
		if strings.Count(files[path], c.old) != 1 {
			return nil, fmt.Errorf("its %s does not have %q once", c.file, strings.TrimSpace(c.old))
		}
		files[path] = strings.Replace(files[path], c.old, c.new, 1)
	}
	return files, nil
}

// Write creates a temporary file, and returns its path.
func (o *Overlay) Write(name, text string) (string, error) {
	path := filepath.Join(o.folder, name)
	return path, os.WriteFile(path, []byte(text), 0o600)
}

// Add makes the compiler read text in place of the file at path, which need not exist.
func (o *Overlay) Add(path, text string) error {
	absolute, err := filepath.Abs(path)
	if err == nil && o.isInModuleCache(absolute) {
		return o.addToOwnCache(absolute, text)
	} else if err == nil {
		o.written++
		o.replace[absolute], err = o.Write(fmt.Sprint(o.written, ".go"), text)
	}
	return err
}

// Remove deletes the temporary files.
func (o *Overlay) Remove() { _ = os.RemoveAll(o.folder) }
