package overlay

// This file changes files of a dependency, although Go allows no overlay in its module cache.
//
// A replace directive would need another go.mod, which a workspace does not allow. So the build
// gets a temporary module cache. That has a copy of each module with a changed file, and links to
// everything else in the real one.

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

func (o *Overlay) isInModuleCache(path string) bool {
	return strings.HasPrefix(path, o.moduleCache+"/")
}

func (o *Overlay) ownCache() string { return filepath.Join(o.folder, "modules") }

func (o *Overlay) addToOwnCache(path, text string) error {
	o.hasOwnCache = true
	relative := strings.TrimPrefix(path, o.moduleCache+"/")
	shared, own := o.moduleCache, o.ownCache()
	for _, name := range strings.Split(relative, "/") {
		isModule := strings.Contains(filepath.Base(shared), "@") && shared != o.moduleCache
		if info, err := os.Lstat(own); err != nil || !info.IsDir() {
			_ = os.Remove(own) // a link, if it exists
			fill := linkEntries
			if isModule {
				fill = copyFolder // go:embed refuses links
			}
			if err := fill(shared, own); err != nil {
				return err
			}
		}
		shared, own = filepath.Join(shared, name), filepath.Join(own, name)
	}
	_ = os.Remove(own) // a write must never follow a link into the real cache
	return os.WriteFile(own, []byte(text), 0o600)
}

func linkEntries(from, to string) error {
	entries, err := os.ReadDir(from)
	err = cmp.Or(err, os.Mkdir(to, 0o700))
	for _, entry := range entries {
		err = cmp.Or(err, os.Symlink(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name())))
	}
	return err
}

func copyFolder(from, to string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		} else if entry.IsDir() {
			return os.Mkdir(filepath.Join(to, path), 0o700)
		}
		data, err := os.ReadFile(filepath.Join(from, path))
		return cmp.Or(err, os.WriteFile(filepath.Join(to, path), data, 0o600))
	})
}
