package main

import (
	"go/ast"
	gobuild "go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// source is the part of a student's repository that Make needs. The lab's tester is left out, so
// its libraries are not downloaded and its start-up code does not run.
type source struct {
	root, module  string // the folder of go.mod, and the module's name
	goMod         string
	goMinor       int // 22 for "go 1.22"
	raft          *sourcePackage
	packages      map[string]*sourcePackage // by folder
	used          []*sourceFile
	usesLibraries bool
	positions     *token.FileSet
}

type sourcePackage struct {
	folder, name string
	importPath   string // of the compiled copy
	files        []*sourceFile
}

type sourceFile struct {
	owner      *sourcePackage
	path, text string
	syntax     *ast.File
	declares   map[string]bool // top-level names, and types that have a method here
}

const searchDepthMax = 5

var (
	makeFunction    = regexp.MustCompile(`(?m)^\s*func\s+Make\s*\([^{]*ClientEnd`)
	goDirective     = regexp.MustCompile(`(?m)^go\s+1\.(\d+).*`)
	moduleDirective = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
	majorVersion    = regexp.MustCompile(`[/.]v\d+$`)
)

func readText(path string) string {
	text := string(must(os.ReadFile(path)))
	if strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff") {
		fail("%s:1:1: the file is UTF-16, which Go cannot read\n  hint: save it as UTF-8", path)
	}
	return strings.TrimPrefix(text, "\ufeff")
}

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") &&
		name[0] != '.' && name[0] != '_'
}

// findRaft returns the folder in or below from that defines Make.
func findRaft(from string) string {
	from = must(filepath.EvalSymlinks(must(filepath.Abs(from))))
	var found []string
	check(filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if path == from && (err != nil || entry.IsDir()) {
			return err
		}
		deep := strings.Count(path[len(from):], "/") > searchDepthMax
		if entry.IsDir() && (deep || entry.Name()[0] == '.') {
			return filepath.SkipDir
		}
		if folder := filepath.Dir(path); isSource(entry.Name()) && !slices.Contains(found, folder) {
			text, _ := os.ReadFile(path) // an unreadable file elsewhere does not matter
			// Without its zero bytes, a UTF-16 file is found, and then refused by name.
			if makeFunction.MatchString(strings.ReplaceAll(string(text), "\x00", "")) {
				found = append(found, folder)
			}
		}
		return nil
	}))
	usual := slices.DeleteFunc(slices.Clone(found), func(folder string) bool {
		return filepath.Base(folder) != "raft" && filepath.Base(folder) != "raft1"
	})
	switch {
	case slices.Contains(found, from):
		return from
	case len(usual) == 1:
		return usual[0]
	case len(found) == 0:
		fail("cannot find the lab's func Make(peers []*labrpc.ClientEnd, ...) in %s\n"+
			"  hint: --from takes the repository, its src, or the folder raft or raft1", from)
	case len(found) > 1:
		fail("%s contains several solutions\n  hint: give one of these to --from:\n    %s",
			from, strings.Join(found, "\n    "))
	}
	return found[0]
}

func load(from string) *source {
	folder := findRaft(from)
	s := &source{root: filepath.Dir(folder), packages: map[string]*sourcePackage{},
		positions: token.NewFileSet()}
	for above := folder; s.goMod == "" && above != filepath.Dir(above); above = filepath.Dir(above) {
		if _, err := os.Stat(filepath.Join(above, "go.mod")); err == nil {
			s.root, s.goMod = above, readText(filepath.Join(above, "go.mod"))
		}
	}
	if match := moduleDirective.FindStringSubmatch(s.goMod); match != nil {
		s.module = match[1]
	}
	if match := goDirective.FindStringSubmatch(s.goMod); match != nil {
		// A version above the installed one would make Go download another runtime.
		s.goMinor = min(must(strconv.Atoi(match[1])), len(gobuild.Default.ReleaseTags))
	}
	s.raft = s.parse(folder)
	s.use(s.raft, "Make")
	s.use(s.raft, "init")
	return s
}

func (s *source) parse(folder string) *sourcePackage {
	if known := s.packages[folder]; known != nil {
		return known
	}
	p := &sourcePackage{folder: folder}
	for _, entry := range must(os.ReadDir(folder)) {
		if entry.IsDir() || !isSource(entry.Name()) {
			continue
		}
		if selected, err := gobuild.Default.MatchFile(folder, entry.Name()); err == nil && !selected {
			continue
		}
		path := filepath.Join(folder, entry.Name())
		file := &sourceFile{owner: p, path: path, text: readText(path), declares: map[string]bool{}}
		file.syntax = must(parser.ParseFile(s.positions, path, file.text, 0))
		for name := range file.syntax.Scope.Objects {
			file.declares[name] = true
		}
		for _, function := range file.functions() {
			if function.Recv != nil {
				file.declares[receiverType(function)] = true
			} else if function.Name.Name == "init" {
				file.declares["init"] = true
			}
		}
		p.name, p.files = file.syntax.Name.Name, append(p.files, file)
	}
	p.importPath = "lab/solution/" + strconv.Itoa(len(s.packages)) + "/" + p.name
	s.packages[folder] = p
	return p
}

func (f *sourceFile) functions() (all []*ast.FuncDecl) {
	for _, declaration := range f.syntax.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
			all = append(all, function)
		}
	}
	return all
}

// receiverType returns the name of a method's type, and "" for a plain function.
func receiverType(function *ast.FuncDecl) (name string) {
	if function.Recv.NumFields() > 0 {
		ast.Inspect(function.Recv.List[0].Type, func(node ast.Node) bool {
			if identifier, ok := node.(*ast.Ident); ok && name == "" {
				name = identifier.Name
			}
			return true
		})
	}
	return name
}

// localPackage resolves an import. It returns nil for a package outside the repository.
func (s *source) localPackage(importer, path string) *sourcePackage {
	var folder string
	if rest, inModule := strings.CutPrefix(path, s.module+"/"); inModule {
		folder = filepath.Join(s.root, rest)
	} else if strings.HasPrefix(path, ".") {
		folder = filepath.Join(importer, path)
	} else if name := filepath.Base(path); slices.Contains(skeletonPackages, name) {
		folder = filepath.Join(s.raft.folder, "..", name)
	} else {
		return nil
	}
	if _, err := os.Stat(folder); err != nil {
		fail("cannot find the package %q in %s\n"+
			"  hint: --from needs the solution inside the lab's skeleton", path, folder)
	}
	return s.parse(folder)
}

// These are found beside the solution even if go.mod is missing.
var skeletonPackages = []string{"labrpc", "labgob", "raftapi", "tester1"}

type sourceImport struct {
	spec       *ast.ImportSpec
	name, path string
	local      *sourcePackage
}

func (s *source) imports(file *sourceFile) (all []sourceImport) {
	for _, spec := range file.syntax.Imports {
		path := must(strconv.Unquote(spec.Path.Value))
		next := sourceImport{spec, filepath.Base(majorVersion.ReplaceAllString(path, "")), path,
			s.localPackage(file.owner.folder, path)}
		if spec.Name != nil {
			next.name = spec.Name.Name
		} else if next.local != nil {
			next.name = next.local.name
		}
		all = append(all, next)
	}
	return all
}

// selections returns the expressions of the form PACKAGE.NAME for one import.
func (f *sourceFile) selections(from sourceImport) (all []*ast.SelectorExpr) {
	ast.Inspect(f.syntax, func(node ast.Node) bool {
		if selection, ok := node.(*ast.SelectorExpr); ok {
			if left, ok := selection.X.(*ast.Ident); ok && left.Obj == nil && left.Name == from.name {
				all = append(all, selection)
			}
		}
		return true
	})
	return all
}

// use adds the files that declare name, and all files that those refer to.
func (s *source) use(p *sourcePackage, name string) {
	for _, file := range p.files {
		if !file.declares[name] || slices.Contains(s.used, file) {
			continue
		}
		s.used = append(s.used, file)
		s.useIdentifiers(file, p)
		for _, imported := range s.imports(file) {
			if imported.local == nil {
				host, _, _ := strings.Cut(imported.path, "/")
				s.usesLibraries = s.usesLibraries || strings.Contains(host, ".")
				continue
			}
			if imported.name == "." {
				s.useIdentifiers(file, imported.local)
			}
			if imported.local.name != "tester" {
				s.use(imported.local, "init")
			}
			for _, selection := range file.selections(imported) {
				if hookFor(imported, selection.Sel.Name) == "" {
					s.use(imported.local, selection.Sel.Name)
				}
			}
		}
	}
}

// useIdentifiers looks up in p every name of file that is not local to a function or a struct.
func (s *source) useIdentifiers(file *sourceFile, p *sourcePackage) {
	var visit func(ast.Node) bool
	visit = func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			ast.Inspect(node.X, visit)
			return false
		case *ast.Ident:
			if node.Obj == nil || file.declares[node.Name] {
				s.use(p, node.Name)
			}
		}
		return true
	}
	ast.Inspect(file.syntax, visit)
}
