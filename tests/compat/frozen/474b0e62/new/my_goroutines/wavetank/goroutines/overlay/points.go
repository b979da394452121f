package overlay

// This file puts a point before each statement of a source file. A goroutine can stop only there.
//
//	r.mu.Unlock()     becomes     wavetankRuntime.WavetankAt(16); r.mu.Unlock()
//
// The insertions have no line breaks, so stacks point into the original file. They use no variable
// of the package, because Go orders the initialization of variables by what the functions refer to.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// An Insertion is text that goes before the byte at Offset.
type Insertion struct {
	Offset int
	Text   string
}

// Points returns the insertions for one file of the library, ordered by their offsets. There are
// none if the file is generated or has a syntax error, or if the engine will not be repeatable.
// owner names the file's package for people.
//
// The file registers a table, which has a line for each point: the line number, "+" for a handover
// (see isHandover) or "-", the function and the statement, separated by tabs.
func (o *Overlay) Points(owner, path, text string) []Insertion {
	f, isValid := parse(path, text)
	if !isValid || o.Warning != "" || ast.IsGenerated(f.syntax) {
		return nil
	}
	points, first := f.points(), o.points
	if len(points) == 0 {
		return nil
	}
	o.points += len(points)
	var calls []Insertion
	var table strings.Builder
	for i, p := range points {
		calls = append(calls, Insertion{f.positions.Offset(p.statement.Pos()),
			fmt.Sprintf("wavetankRuntime.WavetankAt(%d); ", first+i)})
		kind := "-"
		if p.isHandover {
			kind = "+"
		}
		fmt.Fprintf(&table, "%d\t%s\t%s\t%s\n", f.positions.PositionFor(p.statement.Pos(), false).Line,
			kind, p.function, f.firstLine(p.statement))
	}
	register := fmt.Sprintf("wavetankRuntime.WavetankRegister(%q, %q, %d, %q)",
		owner, filepath.Base(path), first, table.String())
	return slices.Concat(f.atInit(register), calls, f.underOtherNames("wavetankRuntime.WavetankMark(false)"))
}

// AdapterMarks returns the insertions that tell the engine that a file belongs to the adapter. No
// goroutine stops in library code that such a file calls back.
func (o *Overlay) AdapterMarks(path, text string) []Insertion {
	f, isValid := parse(path, text)
	if !isValid || o.Warning != "" {
		return nil
	}
	const mark = "wavetankRuntime.WavetankMark(true)"
	return append(f.atInit(mark), f.underOtherNames(mark)...)
}

func parse(path, text string) (f sourceFile, isValid bool) {
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, path, text, parser.ParseComments)
	if err != nil {
		return sourceFile{}, false
	}
	return sourceFile{text: text, syntax: syntax, positions: positions.File(syntax.Package)}, true
}

// atInit inserts an init function with this call, directly after the imports.
func (f sourceFile) atInit(call string) []Insertion {
	afterImports := f.syntax.Name.End()
	for _, declaration := range f.syntax.Decls {
		if general, isGeneral := declaration.(*ast.GenDecl); isGeneral && general.Tok == token.IMPORT {
			afterImports = general.End()
		}
	}
	return []Insertion{{f.positions.Offset(f.syntax.Name.End()), `; import wavetankRuntime "runtime"`},
		{f.positions.Offset(afterImports), "; func init() { " + call + " }"}}
}

// underOtherNames repeats each line directive at the end of the file, followed by an init function
// with this call. After `//line extra.tmpl:1`, stacks show the file as extra.tmpl, and so the call
// gets to see each name of the file.
func (f sourceFile) underOtherNames(call string) (insertions []Insertion) {
	for _, group := range f.syntax.Comments {
		for _, comment := range group.List {
			beginsLine := f.positions.PositionFor(comment.Pos(), false).Column == 1
			if beginsLine && strings.HasPrefix(comment.Text, "//line ") || strings.HasPrefix(comment.Text, "/*line ") {
				insertions = append(insertions,
					Insertion{len(f.text), "\n" + comment.Text + "\nfunc init() { " + call + " }\n"})
			}
		}
	}
	return insertions
}

func inserted(text string, insertions []Insertion) string {
	var result strings.Builder
	done := 0
	for _, next := range insertions {
		result.WriteString(text[done:next.Offset] + next.Text)
		done = next.Offset
	}
	return result.String() + text[done:]
}

type sourceFile struct {
	text      string
	syntax    *ast.File
	positions *token.File
}

type point struct {
	statement  ast.Stmt
	function   string // a function literal counts as a part of the declaration around it
	isHandover bool
}

func (f sourceFile) points() (points []point) {
	for _, declaration := range f.syntax.Decls {
		function := nameOf(declaration)
		add := func(statements []ast.Stmt, isFirstHandover bool) {
			for i, statement := range statements {
				if hasEffect(statement) {
					points = append(points, point{statement, function,
						i == 0 && isFirstHandover || f.isHandover(statements, i)})
				}
			}
		}
		literalBodies := map[*ast.BlockStmt]bool{}
		ast.Inspect(declaration, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncLit:
				literalBodies[node.Body] = true
			case *ast.BlockStmt:
				add(node.List, literalBodies[node])
			case *ast.CaseClause:
				add(node.Body, false)
			case *ast.CommClause:
				add(node.Body, true)
			}
			return true
		})
	}
	slices.SortFunc(points, func(a, b point) int { return int(a.statement.Pos() - b.statement.Pos()) })
	return points
}

// hasEffect is false for a statement that no other goroutine can influence or observe.
func hasEffect(statement ast.Stmt) bool {
	switch statement := statement.(type) {
	case *ast.CaseClause, *ast.CommClause, *ast.BranchStmt, *ast.EmptyStmt:
		return false
	case *ast.DeclStmt:
		declaration := statement.Decl.(*ast.GenDecl)
		return declaration.Tok == token.VAR && slices.ContainsFunc(declaration.Specs,
			func(spec ast.Spec) bool { return spec.(*ast.ValueSpec).Values != nil })
	}
	return true
}

var (
	beginsHandover = regexp.MustCompile(`Lock\(\)$|\w <- `)
	endsHandover   = regexp.MustCompile(`^[\w.]*Unlock\(\)|<-|^go `)
)

// isHandover reports whether the statement at i takes a lock or sends, or follows an unlock, a
// channel operation or a go statement. What a goroutine knows is most likely to get stale there.
func (f sourceFile) isHandover(statements []ast.Stmt, i int) bool {
	return beginsHandover.MatchString(f.firstLine(statements[i])) ||
		i > 0 && endsHandover.MatchString(f.firstLine(statements[i-1]))
}

// firstLine leaves out a trailing comment, and puts one space for each run of white space.
func (f sourceFile) firstLine(statement ast.Stmt) string {
	begin := f.positions.Offset(statement.Pos())
	line, _, _ := strings.Cut(f.text[begin:f.positions.Offset(statement.End())], "\n")
	next, _ := slices.BinarySearchFunc(f.syntax.Comments, statement.Pos(),
		func(comment *ast.CommentGroup, at token.Pos) int { return int(comment.Pos() - at) })
	if next < len(f.syntax.Comments) {
		line = line[:min(len(line), f.positions.Offset(f.syntax.Comments[next].Pos())-begin)]
	}
	return strings.Join(strings.Fields(line), " ")
}

// nameOf returns "Raft.run" for a method, and otherwise the first name that is declared.
func nameOf(declaration ast.Decl) string {
	if function, ok := declaration.(*ast.FuncDecl); ok && function.Recv.NumFields() > 0 {
		return firstName(function.Recv.List[0].Type) + "." + function.Name.Name
	}
	return firstName(declaration)
}

func firstName(node ast.Node) (name string) {
	ast.Inspect(node, func(node ast.Node) bool {
		if identifier, ok := node.(*ast.Ident); ok && name == "" {
			name = identifier.Name
		}
		return name == ""
	})
	return name
}
