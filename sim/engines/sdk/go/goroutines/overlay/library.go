package overlay

// This file decides which files of a build are the library, and so get points.
//
// The adapter must not get any, because it relies on running without interruption. Neither should
// a logger or a codec: a stop there shows no more than one before the call, and a logger does more
// in a run that keeps logs. So the library consists of the user's own modules and of the
// dependencies that mention votes, without the binding and the adapter.
//
// Whether a file belongs to the adapter depends only on its own package. So adding a package to a
// program never takes points away from another one.

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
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
	ImportPath, Dir   string
	GoFiles, CgoFiles []string
	Standard          bool
	Module            struct {
		Path, Version string
		Main          bool
	}
}

// A role is what a file of the build is to Wavetank.
type role int

const (
	inOtherCode role = iota // such as a logger
	inLibrary
	inAdapter
)

// A listedFile is a source file of the build, outside the standard library and the binding.
type listedFile struct {
	path, text string
	syntax     *ast.File
	role       role
	owner      string // describes its package for people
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
	o.withoutPoints = maps.Clone(o.replace)
	for _, file := range o.filesWithRoles(packages) {
		var insertions []Insertion
		switch file.role {
		case inLibrary:
			insertions = o.Points(file.owner, file.path, file.text)
		case inAdapter:
			insertions = o.AdapterMarks(file.path, file.text)
		}
		if insertions != nil {
			err = cmp.Or(err, o.Add(file.path, inserted(file.text, insertions)))
		}
	}
	return err
}

// list returns each package once, after those that it imports. It returns none if Go rejects the
// arguments, because the build will explain that.
func (o *Overlay) list(args []string) (packages []listedPackage, err error) {
	flags := []string{"-e", "-deps", "-json=ImportPath,Dir,GoFiles,CgoFiles,Standard,Module"}
	_, args = takeFlag("o", args) // `go list` does not have it
	command, err := o.Command("list", append(flags, args...)...)
	if err != nil {
		return nil, err
	}
	output, _ := command.Output()
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var p listedPackage
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		// "a/raft [a/raft.test]" is a second form of a/raft, which has the files of its tests too.
		p.ImportPath, _, _ = strings.Cut(p.ImportPath, " ")
		if within, ok := strings.CutPrefix(p.ImportPath, p.Module.Path); ok && p.Module.Path != "" {
			trimmed := strings.TrimSuffix(p.Module.Path+"@"+p.Module.Version, "@")
			o.sources[trimmed] = strings.TrimSuffix(p.Dir, within)
		}
		earlier := slices.IndexFunc(packages, func(q listedPackage) bool { return q.ImportPath == p.ImportPath })
		if earlier >= 0 && len(p.GoFiles) > len(packages[earlier].GoFiles) {
			packages[earlier] = p
		} else if earlier < 0 && !p.Standard && !isBinding(p.ImportPath) && !strings.HasSuffix(p.ImportPath, ".test") {
			packages = append(packages, p)
		}
	}
	return packages, nil
}

var mentionsVotes = regexp.MustCompile(`Vote|\bvote`)

// filesWithRoles keeps the order of the packages. Points are numbered in that order, so after an
// edit of the user's code, Go's build cache still has the dependencies.
func (o *Overlay) filesWithRoles(packages []listedPackage) (all []*listedFile) {
	files := make([][]*listedFile, len(packages))
	isLibrary := map[string]bool{"": true} // by module; `go build main.go` has none
	for i, p := range packages {
		files[i] = o.readFiles(p)
		isLibrary[p.Module.Path] = isLibrary[p.Module.Path] || p.Module.Main ||
			slices.ContainsFunc(files[i], func(f *listedFile) bool { return mentionsVotes.MatchString(f.text) })
	}
	for i, p := range packages {
		findAdapter(files[i])
		owner := describePackage(p.ImportPath, files[i])
		for _, file := range files[i] {
			if file.role != inAdapter && isLibrary[p.Module.Path] {
				file.role, file.owner = inLibrary, owner
			}
		}
		all = append(all, files[i]...)
	}
	return all
}

// readFiles leaves out a file that cannot be read or parsed, because the build will report it.
func (o *Overlay) readFiles(p listedPackage) (files []*listedFile) {
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		path := filepath.Join(p.Dir, name)
		text, readErr := os.ReadFile(cmp.Or(o.replace[path], path))
		syntax, parseErr := parser.ParseFile(token.NewFileSet(), path, text, 0)
		if readErr == nil && parseErr == nil {
			files = append(files, &listedFile{path: path, text: string(text), syntax: syntax})
		}
	}
	return files
}

// describePackage returns "engine/raft", or "engine without main.go" if that file is the adapter.
func describePackage(importPath string, files []*listedFile) string {
	var names []string
	for _, file := range files {
		if file.role == inAdapter && !isTest(file) {
			names = append(names, filepath.Base(file.path))
		}
	}
	if names == nil {
		return importPath
	}
	return importPath + " without " + strings.Join(names, ", ")
}

func isTest(file *listedFile) bool { return strings.HasSuffix(file.path, "_test.go") }

// findAdapter sets the role of the adapter's files among those of one package.
//
// A file such as storage.go may have methods of the adapter's types, and need no import. So it
// counts too, unless it starts goroutines: that is a library which shares the adapter's package.
func findAdapter(files []*listedFile) {
	adapterTypes := map[string]bool{}
	for _, file := range files {
		if isTest(file) || drivesBinding(file.syntax) {
			file.role = inAdapter
			for name, object := range file.syntax.Scope.Objects {
				adapterTypes[name] = object.Kind == ast.Typ && !isTest(file)
			}
		}
	}
	isAdapterType := func(name *ast.Ident) bool { return adapterTypes[name.Name] }
	for _, file := range files {
		if slices.ContainsFunc(file.syntax.Unresolved, isAdapterType) && !startsGoroutines(file.syntax) {
			file.role = inAdapter
		}
	}
}

// drivesBinding reports whether a file imports the binding for more than assertions.
func drivesBinding(syntax *ast.File) bool {
	return slices.ContainsFunc(syntax.Imports, func(spec *ast.ImportSpec) bool {
		path, name := strings.Trim(spec.Path.Value, "\"`"), "wavetank"
		if spec.Name != nil {
			name = spec.Name.Name
		}
		return isBinding(path) && (path != bindingPath || !onlyAsserts(syntax, name))
	})
}

// onlyAsserts reports whether a file uses only the assertions of package wavetank, which it imports
// by this name. After `import . "wavetank"` the names have no prefix, so only Run shows an adapter.
func onlyAsserts(syntax *ast.File, name string) bool {
	if name == "." {
		return !slices.ContainsFunc(syntax.Unresolved, func(used *ast.Ident) bool { return used.Name == "Run" })
	}
	return !hasNode(syntax, func(selection *ast.SelectorExpr) bool {
		left, isName := selection.X.(*ast.Ident)
		return isName && left.Name == name && left.Obj == nil &&
			selection.Sel.Name != "Always" && selection.Sel.Name != "Sometimes"
	})
}

func startsGoroutines(syntax *ast.File) bool {
	return hasNode(syntax, func(*ast.GoStmt) bool { return true })
}

func hasNode[Kind ast.Node](syntax *ast.File, fits func(Kind) bool) (found bool) {
	ast.Inspect(syntax, func(node ast.Node) bool {
		if typed, isKind := node.(Kind); isKind && fits(typed) {
			found = true
		}
		return !found
	})
	return found
}
