package wavetank

import (
	"strings"
	"testing"
)

const (
	failedAppend = `{"do":"storage_error","op":"write","what":"append"}`
	failingCall  = `{"call":"timer","node":"n1","timer":"election","storage_errors":{"writes":1,"reads":0}}`
)

func TestEachCallSaysHowManyWritesAndReadsFail(t *testing.T) {
	s := newSession(About{StorageErrors: true}, "")
	var got []error
	s.answer = func(*Answer) {
		n := s.node
		got = []error{n.WriteError("append"), n.ReadError("entries"), n.WriteError("append")}
	}
	expect(t, s.ask(`"call":"timer","storage_errors":{"writes":1,"reads":2}`),
		`{"do":[`+failedAppend+`,{"do":"storage_error","op":"read","what":"entries"}]}`)
	expect(t, got, []error{ErrStorage, ErrStorage, nil})
	expect(t, s.ask(`"call":"timer"`), "{}")
	expect(t, strings.Contains(string(s.runner.greeting()), `"storage_errors"`), true)
}

func TestNothingFollowsAHalt(t *testing.T) {
	s := newSession(About{}, "")
	expect(t, s.answerOf(func(a *Answer) {
		a.Halt("the disk is gone\nstack")
		a.Save(1, "")
	}), `{"do":[{"do":"halt","why":"the disk is gone"}]}`)
}

func TestAPanicAfterAnErrorHaltsTheNode(t *testing.T) {
	s := newSession(About{StorageErrors: true}, "")
	s.answer = func(*Answer) { panic(s.node.WriteError("append")) }
	expect(t, string(s.runner.answerOrExit([]byte(failingCall))), `{"do":[`+failedAppend+
		`,{"do":"halt","why":"panic: simulated storage error","abrupt":true}]}`+"\n")
	expect(t, s.ask(`"call":"stop"`), "{}")
}

func TestAWriteOrAMessageEndsTheTimeForSuchAPanic(t *testing.T) {
	for next, act := range map[string]func(*Answer){
		"nothing": func(*Answer) {},
		"write":   func(a *Answer) { a.Save(1, "") },
		"message": func(a *Answer) { a.Send(Message{To: "n2", Type: "Ping"}) },
	} {
		s := newSession(About{}, "")
		s.answer = func(*Answer) { _ = s.node.WriteError("append") }
		s.runner.answer([]byte(failingCall))
		s.answerOf(act)
		expect(t, s.node.mayHalt, next == "nothing")
	}
}
