package main

import (
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"lab/shape"
)

// inspect describes a solution, given the --field options. The notes name what is missing but
// not essential.
func inspect(s *source, options []string) (solution shape.Solution, notes []string) {
	f := newFinder(options)
	raft := raftType(s)
	solution.Replicates = s.usesLastParameter(raft, "Start")
	solution.Persists = s.mentions(func(node ast.Node) bool {
		selection, ok := node.(*ast.SelectorExpr)
		return ok && strings.HasPrefix(selection.Sel.Name, "Save")
	})
	solution.Snapshots = solution.Replicates && solution.Persists && s.usesLastParameter(raft, "Snapshot")
	solution.Term = f.find(raft, "currentTerm", &f.errors).path
	solution.Vote = f.find(raft, "votedFor", &f.errors).path
	if solution.Replicates {
		solution.Log = f.findLog(raft, "log", &f.errors)
	} else {
		f.find(raft, "log", nil) // accepts a --field that is not needed yet
	}
	solution.RPCs = f.findRPCs(s, raft, solution.Replicates)
	for _, option := range f.given {
		if !f.taken[option] {
			f.errors = append(f.errors, "--field "+option+" names nothing of a suitable type")
		}
	}
	if len(f.errors) > 0 {
		fail("%s: %s", s.raft.folder, strings.Join(f.errors, "\nwavetank: "))
	}
	if !solution.Replicates {
		f.notes = append(f.notes, "Start ignores its command (3B), so only elections are judged")
	}
	if !solution.Persists {
		f.notes = append(f.notes, "nothing is saved to the persister (3C), so restarts are not judged")
	}
	return solution, f.notes
}

// declarations type-checks the declarations of the repository's packages. Other packages stay
// unknown, and the errors that follow from this are left to the compiler.
type declarations struct {
	source  *source
	checked map[*sourcePackage]*types.Package
}

func (d declarations) check(p *sourcePackage) *types.Package {
	if _, started := d.checked[p]; !started {
		d.checked[p] = nil // ends an import cycle
		var files []*ast.File
		for _, file := range d.source.used {
			if file.owner == p {
				files = append(files, file.syntax)
			}
		}
		config := types.Config{IgnoreFuncBodies: true, Importer: d, Error: func(error) {}}
		d.checked[p], _ = config.Check(p.importPath, d.source.positions, files, nil)
	}
	return d.checked[p]
}

func (d declarations) Import(path string) (*types.Package, error) {
	if local := d.source.localPackage(d.source.raft.folder, path); local != nil {
		return d.check(local), nil
	}
	if path != "sync/atomic" {
		return nil, errors.ErrUnsupported
	}
	atomic := types.NewPackage(path, "atomic")
	for _, name := range []string{"Int32", "Int64", "Uint32", "Uint64"} {
		atomic.Scope().Insert(types.NewTypeName(0, atomic, name, types.Typ[types.Int]))
	}
	atomic.MarkComplete()
	return atomic, nil
}

// raftType returns the struct that Make creates.
func raftType(s *source) *types.Named {
	scope := declarations{s, map[*sourcePackage]*types.Package{}}.check(s.raft).Scope()
	constructor, ok := scope.Lookup("Make").(*types.Func)
	if !ok || constructor.Type().(*types.Signature).Params().Len() != 4 {
		fail("%s: the lab requires func Make(peers, me, persister, applyCh)", s.raft.folder)
	}
	if declared, ok := scope.Lookup("Raft").(*types.TypeName); ok {
		named, ok := declared.Type().(*types.Named)
		if ok && types.NewMethodSet(types.NewPointer(named)).Lookup(nil, "GetState") != nil {
			return named
		}
	}
	fail("%s: the lab requires a struct Raft with the method GetState", s.raft.folder)
	return nil
}

func contains(tree ast.Node, wanted func(ast.Node) bool) (found bool) {
	ast.Inspect(tree, func(node ast.Node) bool {
		found = found || wanted(node)
		return !found
	})
	return found
}

func (s *source) mentions(wanted func(ast.Node) bool) bool {
	return slices.ContainsFunc(s.used, func(f *sourceFile) bool { return contains(f.syntax, wanted) })
}

// usesLastParameter tells a written method from the skeleton's empty one.
func (s *source) usesLastParameter(raft *types.Named, name string) bool {
	method := types.NewMethodSet(types.NewPointer(raft)).Lookup(nil, name)
	return method != nil && s.mentions(func(node ast.Node) bool {
		function, ok := node.(*ast.FuncDecl)
		if !ok || function.Name.Pos() != method.Obj().Pos() || function.Type.Params.NumFields() == 0 {
			return false
		}
		last := function.Type.Params.List[len(function.Type.Params.List)-1]
		uses := 0
		ast.Inspect(function, func(node ast.Node) bool {
			if identifier, ok := node.(*ast.Ident); ok && identifier.Obj != nil && identifier.Obj.Decl == last {
				uses++
			}
			return node != function.Type && !isWithoutEffect(node)
		})
		return uses > 0
	})
}

// isWithoutEffect recognizes a debug print and `_ = name`.
func isWithoutEffect(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.CallExpr:
		return matches(".*print(f|ln)?", types.ExprString(node.Fun))
	case *ast.AssignStmt:
		_, isName := node.Rhs[0].(*ast.Ident)
		return isName && types.ExprString(node.Lhs[0]) == "_"
	}
	return false
}

// findRPCs describes the methods that labrpc would accept as handlers.
func (f *finder) findRPCs(s *source, raft *types.Named, replicates bool) (all []shape.RPC) {
	var names []string
	methods := types.NewMethodSet(types.NewPointer(raft))
	for i := range methods.Len() {
		method := methods.At(i).Obj()
		parameters := method.Type().(*types.Signature).Params()
		if !method.Exported() || parameters.Len() != 2 {
			continue
		}
		args, reply := parameters.At(0).Type(), parameters.At(1).Type()
		// An exported helper can have a handler's signature, but no string names it.
		isCalled := method.Name() == f.kindOf(method.Name(), args) || s.mentions(func(node ast.Node) bool {
			literal, ok := node.(*ast.BasicLit)
			return ok && strings.HasSuffix("."+strings.Trim(literal.Value, "\"`"), "."+method.Name())
		})
		if _, isPointer := reply.(*types.Pointer); isPointer && isCalled {
			all = append(all, f.describeRPC(method.Name(), args, reply, replicates))
			names = append(names, method.Name())
		}
	}
	for _, kind := range []string{shape.Vote, shape.Append} {
		report := &f.errors
		if kind == shape.Append && !replicates {
			report = &f.notes
		}
		if !slices.ContainsFunc(all, func(rpc shape.RPC) bool { return rpc.Kind == kind }) {
			reportMissing(report, "the RPC handler "+kind, kind, names)
		}
	}
	return all
}

func (f *finder) kindOf(method string, args types.Type) string {
	kinds := []string{shape.Install, shape.Append, shape.Vote}
	for _, kind := range kinds {
		if f.isGiven(kind, method) {
			return kind
		}
	}
	if matches(".*pre(request)?vote.*", method) {
		return shape.PreVote
	}
	for _, name := range []string{method, args.String()} {
		for _, kind := range kinds {
			if matches(roleNamed(kind).patterns, name) {
				return kind
			}
		}
	}
	if len(fields(args, isLog)) > 0 {
		return shape.Append
	}
	return shape.Other
}

const progressNames = `.*(match|next|last|ack|append|replicated|stored|count).*|(log)?(index|idx|len.*)`

func (f *finder) describeRPC(method string, args, reply types.Type, replicates bool) shape.RPC {
	rpc := shape.RPC{Method: method, Kind: f.kindOf(method, args)}
	var required, useful *[]string
	if rpc.Kind != shape.Other {
		required = &f.errors
	}
	if replicates && !matches(".*heartbeat.*", method) {
		useful = &f.notes
	}
	rpc.Term = f.find(args, "Term", required).path
	rpc.ReplyTerm = f.find(reply, "Term", nil).path
	switch rpc.Kind {
	case shape.Vote, shape.PreVote:
		rpc.Sender = f.find(args, "CandidateId", useful).path
		rpc.Index = f.find(args, "LastLogIndex", useful).path
		rpc.IndexTerm = f.find(args, "LastLogTerm", useful).path
		rpc.IsPreVote = f.find(args, "PreVote", nil).path
		rpc.Accepted = f.find(reply, "VoteGranted", &f.notes).path
	case shape.Append:
		rpc.Sender = f.find(args, "LeaderId", nil).path
		rpc.Index = f.find(args, "PrevLogIndex", useful).path
		rpc.IndexTerm = f.find(args, "PrevLogTerm", useful).path
		rpc.Commit = f.find(args, "LeaderCommit", useful).path
		rpc.Accepted = f.find(reply, "Success", useful).path
		for _, number := range fields(reply, isNumber) {
			if name := number.lastName(); matches(progressNames, name) && !matches(".*(conflict|term).*", name) {
				rpc.Progress = append(rpc.Progress, number.path)
			}
		}
		if replicates {
			rpc.Log = f.findLog(args, "Entries", useful)
		}
	case shape.Install:
		rpc.Index = f.find(args, "LastIncludedIndex", nil).path
		rpc.IndexTerm = f.find(args, "LastIncludedTerm", nil).path
		if rpc.IndexTerm == nil {
			rpc.IndexTerm = termBeside(args, rpc.Index)
		}
	}
	return rpc
}
