package wavetank

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
)

// scripted records its inputs, and answers with the function of the test.
type scripted struct {
	node   *Node
	inputs []any
	answer func(*Answer)
	stops  int
}

func (s *scripted) note(input any) error {
	s.inputs = append(s.inputs, input)
	return nil
}

func (s *scripted) Receive(m *Message) error   { return s.note(*m) }
func (s *scripted) Timer(t Timer) error        { return s.note(t) }
func (s *scripted) Written(last EntryID) error { return s.note(last) }
func (s *scripted) Propose(data []byte) error  { return s.note(string(data)) }
func (s *scripted) Wake() error                { return s.note(s.node.Now()) }
func (s *scripted) Transfer(string) error      { return UnknownNode }
func (s *scripted) Stop()                      { s.stops++ }

func (s *scripted) Answer(a *Answer) {
	if s.answer != nil {
		s.answer(a)
	}
}

type session struct {
	*scripted
	runner *runner[*scripted]
}

func newSession(about About, settings string) session {
	s := &scripted{}
	about.Messages = []MessageType{{"Ping", "last number, data yesno, at entry, log entries, who members"}}
	r := newRunner(about, func(n *Node) *scripted { s.node = n; return s })
	r.answer([]byte(`{"call":"hello"}`))
	r.answer([]byte(`{"call":"start","node":"n1","now":7` + settings + "}\n"))
	return session{s, r}
}

func (s session) ask(fields string) string {
	line := []byte(`{"node":"n1",` + fields + "}")
	answer := string(s.runner.answer(line))
	clear(line) // the transport reuses its buffer
	return strings.TrimSuffix(answer, "\n")
}

func (s session) answerOf(answer func(*Answer)) string {
	s.answer = answer
	return s.ask(`"call":"timer","timer":"election"`)
}

func expect(t *testing.T, got, want any) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("\ngot  %+v\nwant %+v", got, want)
	}
}

func TestStartGivesSettingsAndDisk(t *testing.T) {
	n := newSession(About{}, `, "nodes": ["n1", "n2"], "future": {"a": [1.5, null, "]"]},
		"members":{"voters":["n1"],"learners":["n2"]},"election":[1,2],"heartbeat":3,"pre_vote":true,
		"check_quorum":false,"limits":{"batch_max":4},"seed":5,"log":true,"modes":["ticks"],
		"disk":{"term":2,"vote":"n2","commit":3,"extra":"YQ==",
		"snapshot":{"last":"1@1","data":"state","members":{"voters":["n1"]},"extra":"Yg=="},
		"entries":[{"term":1,"kind":"noop"},{"term":2,"data":"1 add 1","extra":"Yw=="},
		{"term":2,"data":"ZA==","kind":"config","members":{"voters":[],"manual_leave":true}}]}`).node
	expect(t, []any{n.Name, n.Now(), n.ElectionMin, n.ElectionMax, n.HeartbeatEvery, n.Seed, n.ID("n2")},
		[]any{"n1", 7 * time.Microsecond, time.Microsecond, 2 * time.Microsecond, 3 * time.Microsecond,
			uint64(5), uint64(2)})
	expect(t, []bool{n.PreVote, n.CheckQuorum, n.Log, n.Mode("ticks"), n.Mode("tick")},
		[]bool{true, false, true, true, false})
	expect(t, n.Limits, map[string]uint64{"batch_max": 4})
	expect(t, n.Members, Members{Voters: []string{"n1"}, Learners: []string{"n2"}})
	expect(t, n.Disk, Disk{Term: 2, Vote: "n2", Commit: 3, Extra: []byte("a"),
		Snapshot: &Snapshot{EntryID{1, 1}, Members{Voters: []string{"n1"}}, []byte("state"), []byte("b")},
		Entries: []Entry{{Term: 1, Kind: Noop}, {Term: 2, Data: []byte("1 add 1"), Extra: []byte("c")},
			{Term: 2, Kind: Config, Data: []byte("d"), Members: &Members{Voters: []string{}, ManualLeave: true}}}})
}

func TestCallsReachTheServer(t *testing.T) {
	s := newSession(About{}, "")
	s.ask(`"call":"written","last":"3@2","writes":2`)
	s.ask(`"call":"propose","ticket":1,"data":"1 add 1"`)
	s.ask(`"call":"wake","now":9`)
	s.ask(`"call":"receive","from":"n2","type":"Ping","raw":"YWI="`)
	// These values are named like the fields of other calls, and have other types.
	s.ask(`"call":"receive","from":"n2","type":"Ping","forged":true,"term":4,"last":5,"data":true,"at":"1@1"`)
	expect(t, s.inputs, []any{EntryID{3, 2}, EntryID{3, 2}, "1 add 1", 9 * time.Microsecond,
		Message{From: "n2", To: "n1", Type: "Ping", Raw: []byte("ab")},
		Message{From: "n2", To: "n1", Type: "Ping", Term: 4,
			Values: []any{uint64(5), true, EntryID{1, 1}, []Entry(nil), Members{}}}})
	expect(t, s.ask(`"call":"transfer","to":"n9"`), `{"refused":"unknown_node"}`)
	s.ask(`"call":"hello"`)
	expect(t, s.stops, 1)
}

func TestActions(t *testing.T) {
	s, x := newSession(About{}, ""), []byte("x")
	for want, action := range map[string]func(*Answer){
		`"save","term":1,"vote":""`:                             func(a *Answer) { a.Save(1, "") },
		`"save","term":1,"vote":"n2","commit":3,"extra":"eA=="`: func(a *Answer) { a.SaveExtra(1, "n2", 3, x) },
		`"append","index":2,"entries":[]`:                       func(a *Answer) { a.Append(2) },
		`"append","index":2,"entries":[{"term":1,"data":"x","extra":"eA=="},{"term":1,"kind":"noop"}]`: func(a *Answer) {
			a.Append(2, Entry{Term: 1, Data: x, Extra: x}, Entry{Term: 1, Kind: Noop})
		},
		`"install","last":"2@1","members":{"voters":[]},"data":"x","extra":"eA=="`: func(a *Answer) {
			a.Install(&Snapshot{Last: EntryID{2, 1}, Data: x, Extra: x})
		},
		`"send","to":"n2","type":"Ping","term":1,"raw":"eA==","last":3,"at":"2@1","after":"nothing"`: func(a *Answer) {
			a.Send(Message{To: "n2", Type: "Ping", Term: 1, Raw: x, After: Nothing,
				Values: []any{uint64(3), nil, EntryID{2, 1}, nil, nil}})
		},
		`"compact","last":"2@1","extra":"eA=="`:                func(a *Answer) { a.CompactExtra(EntryID{2, 1}, x) },
		`"applied","index":2,"term":1,"data":"x","digest":"d"`: func(a *Answer) { a.Applied(EntryID{2, 1}, x, "d") },
		`"applied","index":2`:                                  func(a *Answer) { a.Applied(EntryID{Index: 2}, nil, "") },
		`"restored","index":2,"data":"x","digest":"d"`:         func(a *Answer) { a.Restored(2, x, "d") },
		`"wake","at":2`:                                        func(a *Answer) { a.WakeAt(1001 * time.Nanosecond) },
		`"wake","stop":true`:                                   func(a *Answer) { a.StopWake() },
		`"always","name":"a","holds":false,"detail":"it is 3"`: func(*Answer) {
			Always("b", true)
			Always("a", false, "it is ", 3)
		},
		`"sometimes","name":"s"`: func(*Answer) {
			var all sync.WaitGroup
			for range 4 {
				all.Add(1)
				go func() { defer all.Done(); Sometimes("s") }()
			}
			all.Wait()
		},
	} {
		expect(t, s.answerOf(action), `{"do":[{"do":`+want+"}]}")
	}
}

func TestOnlyChangesOfStateAreSent(t *testing.T) {
	s, members := newSession(About{}, ""), &Members{Voters: []string{"n1", "n2"}}
	lead := func(term, match uint64) string {
		return s.answerOf(func(a *Answer) {
			a.State(State{Role: Leader, Term: term, Members: members})
			a.Match("n2", match)
		})
	}
	expect(t, lead(1, 0), `{"role":"leader","term":1,"vote":"","leader":"","commit":0,`+
		`"members":{"voters":["n1","n2"]},"match":{"n2":0}}`)
	expect(t, lead(1, 0), `{}`)
	expect(t, lead(1, 4), `{"match":{"n2":4}}`)
	expect(t, lead(2, 4), `{"term":2,"match":{"n2":4}}`)
	members.Voters[1] = "n3"
	expect(t, lead(2, 4), `{"members":{"voters":["n1","n3"]}}`)
}

func TestGreeting(t *testing.T) {
	s := newSession(About{Can: []string{"applied"}, Modes: []string{"ticks"}, Sometimes: []string{"s"},
		IndependentNodes: true, LeaderResumes: true}, "")
	var got map[string]any
	expect(t, json.Unmarshal([]byte(s.ask(`"call":"hello"`)), &got), nil)
	expect(t, fmt.Sprint(got["can"], got["modes"], got["sometimes"], got["independent_nodes"],
		got["leader_resumes"], got["leaders_ordered_by_node"], got["stores_leader_as_vote"]),
		"[applied transfer] [ticks] [s] true true false false")
}

func TestTextsAgreeWithPackageJSON(t *testing.T) {
	random, letters := rand.New(rand.NewPCG(1, 1)), []rune("a \"\\/\n\x00\x7fé\u2028😀,]}")
	for range 2000 {
		text := ""
		for range random.IntN(6) { // the reader looks at eight bytes at once
			text += "plain #! []~"[:random.IntN(12)] + string(letters[random.IntN(len(letters))])
		}
		var decoded string
		expect(t, json.Unmarshal(putText(nil, "", text), &decoded), nil)
		expect(t, decoded, text)
		encoded, _ := json.Marshal(text)
		expect(t, string((&reader{line: encoded}).text()), text)
	}
}

func TestBytesThatWereReadShareNoMemory(t *testing.T) {
	r := &reader{line: []byte(`"YQ==" "Yg=="`)}
	first, second := r.base64(), r.base64()
	first = append(first, "ppended"...)
	expect(t, []string{string(first), string(second)}, []string{"appended", "b"})
}

func TestAnEntryIDIsTwoNumbers(t *testing.T) {
	expect(t, (&reader{line: []byte(`"30@102"`)}).entryID(), EntryID{30, 102})
	for _, text := range []string{`""`, `"3"`, `"3@"`, `"@2"`, `"3-2"`, `"3@2x"`} {
		func() {
			defer func() { expect(t, recover() != nil, true) }()
			(&reader{line: []byte(text)}).entryID()
		}()
	}
}

func TestEveryCutOfAnEntryIsAnError(t *testing.T) {
	const text = `{"term":2,"other":[1,{"a":null}],"data":"a\"b","members":{"voters":["n1"]}}`
	for n := range len(text) + 1 {
		if err := new(Entry).UnmarshalJSON([]byte(text[:n])); (err == nil) != (n == len(text)) {
			t.Errorf("%s: %v", text[:n], err)
		}
	}
}

func TestDigests(t *testing.T) {
	of := func(commands ...string) string {
		digest := InitialDigest
		for _, command := range commands {
			digest = NextDigest(digest, []byte(command))
		}
		return digest
	}
	expect(t, len(map[string]bool{of(): true, of("a"): true, of("a", "b"): true, of("b", "a"): true,
		of("ab"): true, of("a", "a"): true}), 6)
	expect(t, NextDigest("", []byte("a")), "")
	data, digest := SplitSnapshot(JoinSnapshot([]byte("a\nb"), "d"))
	expect(t, []string{string(data), digest}, []string{"a\nb", "d"})
	data, digest = SplitSnapshot(nil)
	expect(t, []string{string(data), digest}, []string{`""`, ""})
}
