package adapter

import (
	"cmp"
	"reflect"
	"slices"

	"lab/shape"
	"wavetank"
)

// fieldAt follows a path. The result is invalid if the path is absent or meets a nil pointer.
func fieldAt(v reflect.Value, path shape.Path) reflect.Value {
	for _, i := range path {
		if v = reflect.Indirect(v); v.IsValid() {
			v = v.Field(i)
		}
	}
	if path == nil {
		return reflect.Value{}
	}
	return reflect.Indirect(v)
}

// integer reads an integer of any type, including atomic ones. An invalid value gives -1.
func integer(v reflect.Value) int64 {
	switch {
	case v.CanInt():
		return v.Int()
	case v.CanUint():
		return int64(v.Uint())
	case v.Kind() == reflect.Struct:
		return integer(v.FieldByName("v"))
	}
	return -1
}

// number reads a term or an index. Negative and absent ones give 0.
func number(v reflect.Value, path shape.Path) uint64 {
	return uint64(max(0, integer(fieldAt(v, path))))
}

func isTrue(v reflect.Value, path shape.Path) bool {
	flag := fieldAt(v, path)
	return flag.IsValid() && flag.Bool()
}

// setField assigns to an exported field, and does nothing if there is none.
func setField(v reflect.Value, path shape.Path, value any) {
	if to := fieldAt(v, path); to.CanSet() && reflect.ValueOf(value).CanConvert(to.Type()) {
		to.Set(reflect.ValueOf(value).Convert(to.Type()))
	}
}

// entry is a log entry. Dummy entries and the solution's own no-ops have no command.
type entry struct {
	term    uint64
	command *command
}

// command is one of the simulator's proposals. Its text is unique.
type command struct {
	text     string
	index    uint64 // in the first log that held it; 0 until then
	term     uint64 // of that entry
	applied  int    // its last CommandIndex; 0 until then
	promise  *promise
	isFiller bool // stands for a no-op on a prepared disk, because the lab has no empty entries
}

// promise is what Start has returned for an accepted command.
type promise struct {
	index int
	term  uint64
}

// isProposal reports whether the simulator knows the entry as a command. c may be nil.
func (c *command) isProposal() bool { return c != nil && !c.isFiller }

var commands = map[string]*command{}

// commandIn returns the proposal that a value holds, or nil.
func commandIn(v reflect.Value) *command {
	for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer {
		v = v.Elem()
	}
	if v.Kind() != reflect.String {
		return nil
	}
	return commands[v.String()]
}

// elements returns the length of a slice or map, and access to its elements in order.
func elements(list reflect.Value) (int, func(int) reflect.Value) {
	switch list.Kind() {
	case reflect.Slice:
		return list.Len(), list.Index
	case reflect.Map:
		keys := list.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(integer(a), integer(b)) })
		return len(keys), func(i int) reflect.Value { return list.MapIndex(keys[i]) }
	}
	return 0, nil
}

// readEntries returns all entries of a log or a message, including dummy entries.
func readEntries(owner reflect.Value, log shape.Log) []entry {
	count, at := elements(fieldAt(owner, log.Entries))
	terms, termAt := elements(fieldAt(owner, log.Terms))
	entries := make([]entry, count)
	for i := range entries {
		if log.Terms == nil {
			entries[i] = entry{number(at(i), log.Term), commandIn(fieldAt(at(i), log.Command))}
		} else if i < terms {
			entries[i] = entry{uint64(max(0, integer(termAt(i)))), commandIn(at(i))}
		}
	}
	return entries
}

func isDummy(e entry) bool { return e == entry{} }

func forSimulator(entries []entry) []wavetank.Entry {
	converted := make([]wavetank.Entry, len(entries))
	for i, e := range entries {
		converted[i] = wavetank.Entry{Term: e.term, Kind: wavetank.Noop}
		if e.command.isProposal() {
			converted[i] = wavetank.Entry{Term: e.term, Data: []byte(e.command.text)}
		}
	}
	return converted
}
