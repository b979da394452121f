package goroutines

// These tests run without the overlay. tests/bindings has those that host a library.

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"wavetank"
)

func equal(t *testing.T, got, wanted any) {
	t.Helper()
	if !reflect.DeepEqual(got, wanted) {
		t.Errorf("got %+v, wanted %+v", got, wanted)
	}
}

func expectMistake(t *testing.T, words string) {
	t.Helper()
	if !strings.Contains(mistake, words) {
		t.Errorf("the mistake is %q, and lacks %q", mistake, words)
	}
	mistake = ""
}

func newNode(name string, options ...Option) *Node {
	w := &wavetank.Node{Name: name, Answer: &wavetank.Answer{}}
	n := &Node{Node: w, scheduler: NewScheduler(w),
		network: newNetwork(w, newVocabulary(options)), disk: newDisk(&w.Disk), machine: newMachine()}
	w.WatchState(stateWatcher{n})
	return n
}

func id(index, term uint64) wavetank.EntryID { return wavetank.EntryID{Index: index, Term: term} }

func TestAMessageIsACopyOfTheExportedFields(t *testing.T) {
	type inner struct{ N int8 }
	type message struct {
		inner
		Negative      int
		Ratio         float64
		Bytes, None   []byte
		Commands      []any
		Table         map[string]*inner
		Pair          [2]bool
		At            time.Time
		AbsentPointer *inner
		hidden        int
	}
	sent := message{inner{-3}, -1, 0.5, []byte{}, nil, []any{"a", []byte("b"), inner{1}, nil},
		map[string]*inner{"x": {1}, "y": nil}, [2]bool{false, true}, epoch, nil, 7}
	h := header{call: 1 << 62, sentAt: time.Second, typeID: 9, isReply: true, problem: "no"}
	body := &decoder{encode(h, valueOf(&sent))}
	equal(t, body.header(), h)
	var received message
	body.value(reflect.ValueOf(&received).Elem())
	sent.hidden = 0
	equal(t, received, sent)
	equal(t, len(body.rest), 0)
}

type (
	ownEntry struct {
		Term    int
		Command any
	}
	push struct {
		Term, PrevLogIndex, PrevLogTerm, Committed int
		Entries                                    []*ownEntry
	}
	pushed struct {
		Term    int
		Success bool
	}
)

func TestOtherNamesAndIndexesFromZero(t *testing.T) {
	request := push{2, -1, -1, 0, []*ownEntry{{1, "a"}, {2, nil}}}
	newNode("n1").Begin("n2", request, &pushed{})
	expectMistake(t, `pass goroutines.Name("LeaderCommit", "ITS_NAME")`)

	n := newNode("n1", Name("leaderCommit", "push.Committed"), FirstIndexIsZero())
	c := n.Begin("n2", request, &pushed{})
	equal(t, n.outbox[0].Type, "AppendEntries")
	equal(t, n.outbox[0].Values, []any{id(0, 0), uint64(1),
		[]wavetank.Entry{{Term: 1, Data: []byte("a")}, {Term: 2, Kind: wavetank.Noop}}})
	reply := n.names.summarizeReply(valueOf(pushed{2, true}), &c.request)
	equal(t, n.describe(&reply).Values, []any{true, uint64(0), uint64(2)})
	equal(t, mistake, "")
}

func TestTypesThatShareAStructAreToldApartByTheirNames(t *testing.T) {
	type (
		vote struct {
			Term, LastLogIndex, LastLogTerm int
			VoteGranted                     bool
		}
		all struct {
			vote
			PrevLogIndex, PrevLogTerm, LeaderCommit, LastIncludedIndex, LastIncludedTerm int
			Entries                                                                      []ownEntry
			Success                                                                      bool
		}
		RequestVote          all
		RequestVoteReply     all
		PreVoteArgs          all
		AppendEntries        all
		AppendEntriesResult  all
		InstallSnapshot      all
		InstallSnapshotReply all
		TimeoutNow           all
		MsgApp               all
		MsgVoteResp          all
		Canvass              all
		Forward              all
		VoteRequest          vote
		Ballot               vote
	)
	n := newNode("n1", Name("RequestVote", "Canvass"))
	for wanted, messages := range map[string][]any{
		"RequestVote":          {RequestVote{}, Canvass{}, VoteRequest{}},
		"RequestVoteReply":     {RequestVoteReply{}, MsgVoteResp{}, Ballot{}},
		"PreVote":              {PreVoteArgs{}},
		"AppendEntries":        {AppendEntries{}, MsgApp{}},
		"AppendEntriesReply":   {AppendEntriesResult{}},
		"InstallSnapshot":      {InstallSnapshot{}},
		"InstallSnapshotReply": {InstallSnapshotReply{}},
		"TimeoutNow":           {TimeoutNow{}},
		"Other":                {Forward{}, all{}},
	} {
		for _, message := range messages {
			s := n.names.summarize(valueOf(message))
			if got := n.describe(&s).Type; got != wanted {
				t.Errorf("a %T is read as %s", message, got)
			}
		}
	}
	equal(t, mistake, "")
}

func TestAStorageErrorLeavesAProposalOpenHoweverItIsWrapped(t *testing.T) {
	for _, row := range []struct {
		err             error
		metStorageError bool
		reason          wavetank.Refusal
	}{
		{fmt.Errorf("sync: %w", syscall.EIO), false, "disk_failed"},
		{errors.New("cannot save"), true, "disk_failed"},
		{wavetank.NotLeader, true, "disk_failed"},
		{wavetank.NotLeader, false, wavetank.NotLeader},
		{Definite(wavetank.NotLeader), true, wavetank.NotLeader},
	} {
		var got, wanted wavetank.Answer
		n, p := newNode("n1"), &proposal{ticket: 1, err: row.err}
		if n.proposals = (proposals{p}); row.metStorageError {
			_ = n.noteError(wavetank.ErrStorage)
		}
		p.report(&got)
		wanted.Refuse(1, row.reason)
		equal(t, got, wanted)
	}
}

func TestAMessageWithoutAReplyReachesItsListener(t *testing.T) {
	type requestVoteResponse struct {
		Term        uint64
		VoteGranted bool
	}
	voter, candidate := newNode("n2"), newNode("n1")
	voter.Send("n1", &requestVoteResponse{3, true})
	m := voter.outbox[0].Message
	m.From = "n2"
	equal(t, []any{m.Type, m.Term, m.Values}, []any{"RequestVoteReply", uint64(3), []any{true}})
	equal(t, candidate.receive(&m), nil)
	expectMistake(t, "no handler for a goroutines.requestVoteResponse")

	heard := make(chan any)
	Listen(candidate, func(from string, m requestVoteResponse) { heard <- []any{from, m} })
	equal(t, candidate.receive(&m), nil)
	equal(t, <-heard, []any{"n2", requestVoteResponse{3, true}})
}

func TestANodeCanCallItselfAndACallEndsWithItsContext(t *testing.T) {
	n := newNode("n1")
	Handle(n, func(question string, answer *int) error {
		*answer = len(question)
		return errors.New("busy")
	})
	var answer int
	equal(t, n.Call("n1", "abc", &answer), errors.New("busy"))
	equal(t, []int{answer, len(n.outbox)}, []int{3, 0})

	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	equal(t, n.CallContext(ctx, "n2", "abc", &answer), context.Canceled)
	equal(t, len(n.calls), 0)
}

func TestTheDiskFollowsWholeLogsAndSnapshots(t *testing.T) {
	n := newNode("n1")
	log := func(terms ...uint64) (entries []wavetank.Entry) {
		for _, term := range terms {
			entries = append(entries, wavetank.Entry{Term: term, Data: []byte("x")})
		}
		return entries
	}
	data := wavetank.JoinSnapshot([]byte("state"), "7")
	n.SaveLog(1, log(1, 1, 1))
	before := *n.Answer
	n.SaveLog(1, log(1, 1, 1))
	equal(t, *n.Answer, before)
	n.SaveLog(1, log(1, 2))
	equal(t, n.log, log(1, 2))
	equal(t, n.SaveSnapshot(id(1, 1), nil, data), true)
	n.Append(1, log(1, 2, 2)...)
	equal(t, n.log, log(2, 2))
	equal(t, n.SaveSnapshot(id(2, 3), nil, data), false)
	equal(t, []uint64{n.TermAt(1), n.TermAt(2), n.TermAt(3)}, []uint64{0, 3, 0})

	n.Append(4, log(3)...)
	expectMistake(t, "writes index 4, but the first index is 1 and the next free one is 3")
	equal(t, mayBeLibrarys, true)
	n.Append(3, log(3)...)
	n.late = []wavetank.EntryID{id(3, 3)}
	equal(t, []any{n.SaveSnapshot(id(3, 3), nil, data), n.snapshot.Last}, []any{true, id(2, 3)})
	n.requested, n.isRequestOpen = id(3, 3), true
	n.SaveSnapshot(id(4, 3), nil, data)
	expectMistake(t, "asked for one at 3@3, but SaveSnapshot gets one at 4@3")
}

func TestAConfigurationThatIsSentAfterItsCompactionKeepsItsKind(t *testing.T) {
	n := newNode("n1")
	config := wavetank.Entry{Term: 1, Kind: wavetank.Config, Data: []byte{0}, Members: &n.Members}
	n.Append(1, config)
	n.SaveSnapshot(id(1, 1), nil, wavetank.JoinSnapshot(nil, "7"))
	equal(t, n.asSaved(&summary{entries: []wavetank.Entry{{Term: 1, Data: []byte{0}}}}),
		[]wavetank.Entry{config})
}

func TestASnapshotMayEndAtANoOpButNotBeyondTheAppliedCommands(t *testing.T) {
	n := newNode("n1")
	n.Append(1, wavetank.Entry{Term: 1, Data: []byte("a")}, wavetank.Entry{Term: 1},
		wavetank.Entry{Term: 1, Data: []byte("b")})
	n.Apply(1, 1, []byte("a"))
	_, isApplied := n.digestAt(3)
	equal(t, isApplied, false)
	digest, _ := n.digestAt(2)
	equal(t, digest, wavetank.NextDigest(wavetank.InitialDigest, []byte("a")))
}

func TestReadsEndInTheOrderOfTheirTickets(t *testing.T) {
	var got, wanted wavetank.Answer
	s := server{endedReads: []endedRead{{9, 0, wavetank.NotLeader}, {4, 2, nil}}}
	s.reportReads(&got)
	wanted.Ready(4, 2)
	wanted.Refuse(9, wavetank.NotLeader)
	equal(t, got, wanted)
}

func TestAResetDiscardsAnUnreadTick(t *testing.T) {
	instant := &timer{clock: &Clock{}, ticks: make(chan time.Time, 1)}
	instant.Start(0, 0)
	equal(t, len(instant.ticks), 1)
	equal(t, instant.Start(time.Second, 0), true)
	equal(t, len(instant.ticks), 0)
}

func TestTimersFireInOrderAndATickerSkipsMissedTicks(t *testing.T) {
	c := &Clock{}
	start := func(delay, period time.Duration) *timer {
		t := &timer{clock: c, ticks: make(chan time.Time, 1)}
		t.Start(delay, period)
		return t
	}
	late, ticker, stopped := start(time.Minute, 0), start(time.Second, time.Second), start(1, 0)
	equal(t, stopped.Stop(), true)
	c.Elapsed = 3500 * time.Millisecond
	equal(t, c.RunUntil(time.Hour, func() bool { return len(ticker.ticks) > 0 }), true)
	equal(t, []time.Duration{c.Elapsed, ticker.due}, []time.Duration{3500 * time.Millisecond, 4e9})
	c.RunUntil(time.Minute, nil)
	equal(t, <-late.ticks, epoch.Add(time.Minute))
	equal(t, len(stopped.ticks), 0)
}
