package main

import (
	"fmt"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"lab/shape"
)

// role is something that the adapter reads, named as in Figure 2 of the Raft paper.
type role struct {
	name     string
	fits     func(types.Type) bool
	patterns string // for lower-case names without "_", best first, separated by spaces
}

var roles = []role{
	{"currentTerm", isNumber, `cur.*term term (my|latest|server|node|raft)term|term(id|num.*)`},
	{"votedFor", isNumber, `vote?d?for.* voted?(to|id|candidate.*)?|myvote .*voted?for.*`},
	{"log", isLog, `logs? (log)?entr(ies|ys) .*log.* .*`},
	{"Entry.Term", isNumber, `term (command|entry|log)term .*term.*`},
	{"Entry.Command", isInterface, `command|cmd .*`},
	{"Entry.Index", isNumber, `(log|entry)?(index|idx)`},
	{"RequestVote", nil, `.*vote.*`},
	{"AppendEntries", nil, `.*(append|heartbeat).*`},
	{"InstallSnapshot", nil, `.*snap.*`},
	{"Term", isNumber, `term (cur.*|leaders?|candidates?|follower|reply|my)term|term(id|num.*)`},
	{"CandidateId", isNumber, `cand[a-z]*(id|idx|index|date)|from|id|me|sender|server(id)?`},
	{"LeaderId", isNumber, `leader(id|idx|index)?|from|id|me|sender|server(id)?`},
	{"LastLogIndex", isNumber, `.*last.*(index|idx)`},
	{"LastLogTerm", isNumber, `.*last.*term`},
	{"PreVote", isBool, `(is)?pre(vote)?`},
	{"VoteGranted", isBool, `.*grant.* .*`},
	{"PrevLogIndex", isNumber, `pre.*(index|idx) index.*before.*`},
	{"PrevLogTerm", isNumber, `pre.*term term.*before.*`},
	{"Entries", isLog, `entries .*`},
	{"LeaderCommit", isNumber, `leadercommit.* .*commit.*`},
	{"Success", isBool, `.*succ.* ok|accept.* .*`},
	{"LastIncludedIndex", isNumber, `.*logindex .*(last|snap).*(index|idx) index`},
	{"LastIncludedTerm", isNumber, `.*(last|snap).*term`},
}

func roleNamed(name string) role {
	var names []string
	for _, r := range roles {
		if strings.EqualFold(r.name, name) {
			return r
		}
		names = append(names, r.name)
	}
	fail("--field: '%s' is not a role\n  hint: the roles are %s", name, strings.Join(names, ", "))
	return role{}
}

func matches(pattern, name string) bool {
	plain := strings.ToLower(strings.ReplaceAll(name, "_", ""))
	return regexp.MustCompile("^(" + pattern + ")$").MatchString(plain)
}

// plain returns the structure of a type, without names and pointers.
func plain(t types.Type) types.Type {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		return pointer.Elem().Underlying()
	}
	return t.Underlying()
}

func isBasic(t types.Type, kind types.BasicInfo) bool {
	basic, ok := plain(t).(*types.Basic)
	return ok && basic.Info()&kind != 0
}

func isNumber(t types.Type) bool    { return isBasic(t, types.IsInteger) }
func isBool(t types.Type) bool      { return isBasic(t, types.IsBoolean) }
func isInterface(t types.Type) bool { return types.IsInterface(plain(t)) }

// element returns the element type of a slice or of a map with integer keys, or nil.
func element(t types.Type) types.Type {
	switch t := plain(t).(type) {
	case *types.Slice:
		return t.Elem()
	case *types.Map:
		if isNumber(t.Key()) {
			return t.Elem()
		}
	}
	return nil
}

func isLog(t types.Type) bool {
	entry := element(t)
	if entry == nil || matches(`.*\.clientend`, entry.String()) {
		return false
	}
	return isInterface(entry) || len(fields(entry, isInterface)) > 0
}

type field struct {
	name string // with the names of the enclosing fields, "state.term"
	path shape.Path
	of   types.Type
}

func (f field) lastName() string { return f.name[strings.LastIndex(f.name, ".")+1:] }

// fields lists the fitting fields of a struct and of the structs in it, outermost first.
func fields(of types.Type, fits func(types.Type) bool) (found []field) {
	const depthMax = 3
	for queue := []field{{of: of}}; len(queue) > 0; queue = queue[1:] {
		outer := queue[0]
		body, ok := plain(outer.of).(*types.Struct)
		if !ok || len(outer.path) == depthMax || outer.path != nil && body == plain(of) {
			continue
		}
		for i := range body.NumFields() {
			inner := field{strings.TrimPrefix(outer.name+"."+body.Field(i).Name(), "."),
				append(slices.Clone(outer.path), i), body.Field(i).Type()}
			if queue = append(queue, inner); fits(inner.of) {
				found = append(found, inner)
			}
		}
	}
	return found
}

// termBeside finds the term of an index in an inner struct, such as Snapshot.Term for
// Snapshot.Index. In the outer struct, Term is the sender's.
func termBeside(of types.Type, index shape.Path) shape.Path {
	for _, f := range fields(of, isNumber) {
		if last := len(index) - 1; last > 0 && len(f.path) == len(index) &&
			slices.Equal(f.path[:last], index[:last]) && matches("term", f.lastName()) {
			return f.path
		}
	}
	return nil
}

// finder assigns fields to roles, and collects what it cannot find.
type finder struct {
	given         []string        // the --field options, as "ROLE=NAME"
	taken         map[string]bool // those that named something
	errors, notes []string
}

func newFinder(options []string) *finder {
	f := &finder{taken: map[string]bool{}}
	for _, option := range options {
		name, value, _ := strings.Cut(option, "=")
		if value == "" {
			fail("--field takes ROLE=NAME, not '%s'\n  hint: for example --field votedFor=ballot", option)
		}
		f.given = append(f.given, roleNamed(name).name+"="+value)
	}
	return f
}

func (f *finder) isGiven(role, name string) bool {
	option := role + "=" + name
	f.taken[option] = slices.Contains(f.given, option)
	return f.taken[option]
}

// find returns the field of a struct that has a role. It never chooses between equally good
// fields. If there is no such field, it adds a message to report, unless that is nil.
func (f *finder) find(in types.Type, name string, report *[]string) field {
	wanted := roleNamed(name)
	candidates := fields(in, wanted.fits)
	var names []string
	for _, candidate := range candidates {
		if f.isGiven(name, candidate.name) || f.isGiven(name, candidate.lastName()) {
			return candidate
		}
		if !matches("me|dead|(persister|peers)[.].*", candidate.name) { // the skeleton's own
			names = append(names, candidate.name)
		}
	}
	for _, pattern := range strings.Fields(strings.ToLower(name) + " " + wanted.patterns) {
		best := slices.DeleteFunc(slices.Clone(candidates),
			func(c field) bool { return !matches(pattern, c.lastName()) })
		if len(best) == 1 || len(best) > 1 && len(best[0].path) < len(best[1].path) {
			return best[0]
		}
	}
	if report != nil {
		owner := in.String()[strings.LastIndex(in.String(), ".")+1:]
		reportMissing(report, "the field "+name+" in "+owner, name, names)
	}
	return field{}
}

func reportMissing(report *[]string, what, role string, candidates []string) {
	hint := "nothing there has a suitable type" // --field would refuse every name
	if len(candidates) > 0 {
		hint = fmt.Sprintf("name it with --field %s=NAME (candidates: %s)", role, strings.Join(candidates, ", "))
	}
	message := fmt.Sprintf("cannot find %s\n  hint: %s", what, hint)
	if !slices.Contains(*report, message) {
		*report = append(*report, message)
	}
}

func (f *finder) findLog(in types.Type, role string, report *[]string) shape.Log {
	entries := f.find(in, role, report)
	if entries.path == nil {
		return shape.Log{}
	}
	entry := element(entries.of)
	if !isInterface(entry) {
		return shape.Log{Entries: entries.path, Term: f.find(entry, "Entry.Term", &f.errors).path,
			Command: f.find(entry, "Entry.Command", &f.errors).path,
			Index:   f.find(entry, "Entry.Index", nil).path}
	}
	var names []string
	isNumbers := func(t types.Type) bool { return element(t) != nil && isNumber(element(t)) }
	for _, terms := range fields(in, isNumbers) {
		if f.isGiven("Entry.Term", terms.name) || matches(".*term.*", terms.lastName()) {
			return shape.Log{Entries: entries.path, Terms: terms.path}
		}
		names = append(names, terms.name)
	}
	reportMissing(&f.errors, "the terms of the commands in "+entries.name, "Entry.Term", names)
	return shape.Log{}
}
