package overlay

// This file puts a point before each statement of a source file. A goroutine can stop only there.
//
//	r.mu.Unlock()     becomes     wavetank5f3a.At(16); r.mu.Unlock()
//
// The insertions have no line breaks, so compiler errors and stacks point into the original file.

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"hash/fnv"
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
//
// The last insertion registers the file's table, which has a line for each point: the line number,
// "+" for a handover (see isHandover) or "-", the function and the statement, separated by tabs.
func (o *Overlay) Points(path, text string) []Insertion {
	positions := token.NewFileSet()
	syntax, err := parser.ParseFile(positions, path, text, parser.ParseComments)
	if err != nil || o.Warning != "" || ast.IsGenerated(syntax) {
		return nil
	}
	f := sourceFile{text: text, syntax: syntax, positions: positions.File(syntax.Package)}
	points := f.points()
	if len(points) == 0 {
		return nil
	}
	hash := fnv.New64a()
	hash.Write([]byte(filepath.Base(path)))
	variable := fmt.Sprintf("wavetank%x", hash.Sum64()) // each file of a package needs its own
	insertions := []Insertion{{f.positions.Offset(syntax.Name.End()), `; import wavetankRuntime "runtime"`}}
	var table strings.Builder
	for i, p := range points {
		insertions = append(insertions,
			Insertion{f.positions.Offset(p.statement.Pos()), fmt.Sprintf("%s.At(%d); ", variable, i)})
		kind := "-"
		if p.isHandover {
			kind = "+"
		}
		fmt.Fprintf(&table, "%d\t%s\t%s\t%s\n", f.positions.PositionFor(p.statement.Pos(), false).Line,
			kind, p.function, f.firstLine(p.statement))
	}
	return append(insertions, Insertion{len(text), fmt.Sprintf(
		"\nvar %s = wavetankRuntime.WavetankRegister(%d, %q)\n", variable, len(points), table.String())})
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
