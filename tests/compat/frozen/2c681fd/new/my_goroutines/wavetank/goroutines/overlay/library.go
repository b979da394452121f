package overlay

// This file decides which files of a build are the library, and so get points.
//
// The adapter must not get any, because it relies on running without interruption. Neither should
// a logger or a codec: a stop there shows no more than one before the call. So the library consists
// of the user's own packages and of the modules that mention votes, without the binding and without
// the packages that import it.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// bindingPath is "wavetank", or the path of its copy inside the user's module.
var bindingPath = strings.TrimSuffix(reflect.TypeFor[Overlay]().PkgPath(), "/goroutines/overlay")

func isBinding(importPath string) bool { return strings.HasPrefix(importPath+"/", bindingPath+"/") }

// A listedPackage is what `go list` says.
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	Standard        bool
	Module          struct {
		Path string
		Main bool
	}
}

// AddPoints gives points to the library. args are those of `go build`, and -test for a test binary.
func (o *Overlay) AddPoints(args ...string) error {
	if o.Warning != "" {
		return nil
	}
	packages, err := o.list(args)
	if err != nil {
		return err
	}
	for path, text := range libraryFiles(packages) {
		if insertions := o.Points(path, text); insertions != nil {
			err = cmp.Or(err, o.Add(path, inserted(text, insertions)))
		}
	}
	return err
}

// list returns no packages if Go rejects the arguments, because the build will explain that.
func (o *Overlay) list(args []string) (packages []listedPackage, err error) {
	flags := []string{"-e", "-deps", "-json=ImportPath,Dir,GoFiles,Standard,Module"}
	command, err := o.Command("list", append(flags, withoutOutput(args)...)...)
	if err != nil {
		return nil, err
	}
	output, _ := command.Output()
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		if !p.Standard && !isBinding(p.ImportPath) && !strings.HasSuffix(p.ImportPath, ".test") {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

// withoutOutput removes -o, which `go list` does not have.
func withoutOutput(args []string) (rest []string) {
	for i := 0; i < len(args); i++ {
		if name, _, hasValue := strings.Cut(args[i], "="); name != "-o" && name != "--o" {
			rest = append(rest, args[i])
		} else if !hasValue {
			i++
		}
	}
	return rest
}

var mentionsVotes = regexp.MustCompile(`Vote|\bvote`)

// libraryFiles returns the texts by path. If no other package mentions votes, the library shares a
// package with the adapter, and consists of the files there that do not import the binding.
func libraryFiles(packages []listedPackage) map[string]string {
	byModule, besideAdapter := map[string]map[string]string{}, map[string]string{}
	isOwn, hasVotes := map[string]bool{"": true}, map[string]bool{}
	for _, p := range packages {
		files, hasAdapter := filesWithoutBinding(p)
		module := p.Module.Path
		isOwn[module] = isOwn[module] || p.Module.Main
		if byModule[module] == nil {
			byModule[module] = map[string]string{}
		}
		for path, text := range files {
			if hasAdapter {
				besideAdapter[path] = text
			} else {
				byModule[module][path] = text
				hasVotes[module] = hasVotes[module] || mentionsVotes.MatchString(text)
			}
		}
	}
	library := besideAdapter
	for module := range byModule {
		if hasVotes[module] {
			library = map[string]string{}
		}
	}
	for module, files := range byModule {
		for path, text := range files {
			if isOwn[module] || hasVotes[module] {
				library[path] = text
			}
		}
	}
	return library
}

// filesWithoutBinding also leaves out tests. The build reports a file that cannot be read.
func filesWithoutBinding(p listedPackage) (files map[string]string, hasAdapter bool) {
	files = map[string]string{}
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		text, err := os.ReadFile(path)
		if err != nil || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if slices.ContainsFunc(importsOf(text), isBinding) {
			hasAdapter = true
		} else {
			files[path] = string(text)
		}
	}
	return files, hasAdapter
}

func importsOf(text []byte) (paths []string) {
	if syntax, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ImportsOnly); err == nil {
		for _, spec := range syntax.Imports {
			paths = append(paths, strings.Trim(spec.Path.Value, "\"`"))
		}
	}
	return paths
}
