package overlay

import "testing"

func TestOnlyTheNodesMethodsAskForErrors(t *testing.T) {
	const head = `package main
import ("os"; "wavetank/goroutines")
type store struct { node *goroutines.Node; file *os.File }
func (store) Write(func()) error { return nil }
`
	for body, want := range map[string]bool{
		`s.node.Write(func() { s.node.SaveVote(1, "") })`: true,
		`n := s.node; n.ReadError("log")`:                 true,
		`s.node.SaveVote(1, "")`:                          false,
		`s.file.Write(nil); s.Write(func() {})`:           false,
	} {
		if got := asksForErrors([]string{head + "func (s store) save() { " + body + " }"}); got != want {
			t.Errorf("%s: got %v", body, got)
		}
	}
}
