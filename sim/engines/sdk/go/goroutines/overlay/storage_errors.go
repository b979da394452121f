package overlay

// This file finds out whether an adapter lets its store fail.
//
// The engine must say that in its greeting, before any node has run. So the builder looks for a use
// of Node.Write, Node.WriteError or Node.ReadError. Other types have methods of these names too, so
// the adapter is type-checked against a stand-in for package goroutines, and all errors are ignored.
// A use that this misses is reported when it happens.

import (
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
)

const standIn = `package goroutines
type Node struct{}
func (*Node) Write(func()) error
func (*Node) WriteError(string) error
func (*Node) ReadError(string) error
`

// standInImporter has only that package.
type standInImporter struct{ goroutines *types.Package }

func (i standInImporter) Import(path string) (*types.Package, error) {
	if path != i.goroutines.Path() {
		return nil, errors.New("not needed")
	}
	return i.goroutines, nil
}

// checkTypes returns what the checker could make of the files.
func checkTypes(path string, texts []string, importer types.Importer, info *types.Info) *types.Package {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, text := range texts {
		if file, err := parser.ParseFile(positions, "", text, 0); err == nil {
			files = append(files, file)
		}
	}
	config := types.Config{Importer: importer, Error: func(error) {}}
	checked, _ := config.Check(path, positions, files, info)
	return checked
}

// asksForErrors takes the files of one package.
func asksForErrors(texts []string) bool {
	goroutines := checkTypes(bindingPath+"/goroutines", []string{standIn}, nil, nil)
	info := types.Info{Selections: map[*ast.SelectorExpr]*types.Selection{}}
	checkTypes("adapter", texts, standInImporter{goroutines}, &info)
	for _, selection := range info.Selections {
		if selection.Obj().Pkg() == goroutines {
			return true
		}
	}
	return false
}

// findStoreThatAsks sets asksForErrors in one of the adapter's files, among those of one package.
func findStoreThatAsks(files []*listedFile) {
	files = slices.DeleteFunc(slices.Clone(files), isTest)
	first := slices.IndexFunc(files, func(file *listedFile) bool { return file.role == inAdapter })
	if first < 0 {
		return
	}
	var texts []string
	for _, file := range files {
		texts = append(texts, file.text)
	}
	files[first].asksForErrors = asksForErrors(texts)
}

// errorsMark follows the insertions of [Overlay.AdapterMarks], which import the runtime.
func errorsMark(text string) Insertion {
	return Insertion{len(text), "\nfunc init() { wavetankRuntime.WavetankAsksForErrors = true }\n"}
}
