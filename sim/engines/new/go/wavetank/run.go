package wavetank

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Run speaks with the simulator until that closes the line. start makes the server of a node
// that starts; the server may keep the Node.
func Run[S Server](about About, start func(*Node) S) {
	out := answers()
	os.Stdout = os.Stderr // what a library prints must not end up among the answers
	debug.SetGCPercent(400)
	r := runner[S]{about: about, start: start, servers: map[string]*server[S]{}}
	defer r.explain()
	if err := r.types(); err != nil {
		panic(err)
	}
	in := bufio.NewReaderSize(calls(), 1<<16)
	for {
		line, err := readLine(in)
		if errors.Is(err, io.EOF) {
			return
		}
		if err == nil && line[0] != '<' { // what was answered when the calls were kept
			_, err = out.Write(r.answer(bytes.TrimPrefix(line, []byte("> "))))
		}
		if err != nil {
			panic(err)
		}
	}
}

// calls are Wavetank's; with `--calls FILE` those that its --engine-log FILE has kept, for a debugger.
func calls() *os.File {
	if len(os.Args) > 2 && os.Args[1] == "--calls" {
		kept, err := os.Open(os.Args[2])
		if err != nil {
			panic(err)
		}
		return kept
	}
	if about, err := os.Stdin.Stat(); err == nil && about.Mode()&os.ModeCharDevice != 0 {
		fmt.Fprintf(os.Stderr, "Wavetank runs this program: wavetank run --engine %s SCENARIO\n",
			os.Args[0])
		os.Exit(1)
	}
	return os.Stdin
}

// With a clock that stands still (-tags faketime) Go puts the time before all that is written to
// standard output by its own number.
func answers() *os.File {
	fd, err := syscall.Dup(int(os.Stdout.Fd()))
	if err != nil {
		panic(err)
	}
	return os.NewFile(uintptr(fd), "answers")
}

type server[S Server] struct {
	node Node
	S    S
}

type runner[S Server] struct {
	about   About
	start   func(*Node) S
	servers map[string]*server[S]
	call    call
	out     Answer
}

// A crash of the library: the simulator shows the last exchanges and this.
func (r *runner[S]) explain() {
	why := recover()
	if why == nil {
		return
	}
	who := r.call.Node
	if who == "" {
		who = "the program"
	}
	fmt.Fprintf(os.Stderr, "%s failed at the call %q: %v\n", who, r.call.Call, why)
	stack := make([]uintptr, 64)
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack)])
	for f, more := frames.Next(); more; f, more = frames.Next() {
		if !strings.HasPrefix(f.Function, "runtime.") {
			fmt.Fprintf(os.Stderr, "  %s (%s:%d)\n", f.Function, f.File, f.Line)
		}
	}
	os.Exit(1)
}

func readLine(in *bufio.Reader) ([]byte, error) {
	line, err := in.ReadSlice('\n')
	if !errors.Is(err, bufio.ErrBufferFull) {
		return line, err
	}
	begin := slices.Clone(line)
	rest, err := in.ReadBytes('\n')
	return append(begin, rest...), err
}

func (r *runner[S]) answer(line []byte) []byte {
	r.call = call{}
	if err := r.call.read(line); err != nil {
		panic(fmt.Errorf("cannot read %q: %w", line, err))
	}
	c, a := &r.call, &r.out
	a.begin()
	switch c.Call {
	case "hello":
		return r.greeting()
	case "start":
		s := &server[S]{node: c.node()}
		s.node.Answer = a
		s.S = r.start(&s.node)
		r.servers[c.Node] = s
	case "reset":
		clear(r.servers)
		return a.end(nil)
	case "stop":
		if s := r.servers[c.Node]; s != nil {
			if stopper, ok := any(s.S).(Stopper); ok {
				stopper.Stop()
			}
		}
		delete(r.servers, c.Node)
		return a.end(nil)
	}
	s := r.servers[c.Node]
	if s == nil {
		panic(fmt.Errorf("%q for %s, which does not run", c.Call, c.Node))
	}
	s.node.now = microseconds(c.Now)
	if clock, ok := any(s.S).(Clock); ok && c.Call != "start" {
		clock.Pass(s.node.now)
	}
	if err := r.hand(s.S, c, line); err != nil {
		a.nothing(c.Call, err)
	}
	if c.More != true || !slices.Contains(r.about.Can, "busy") {
		s.S.Answer(a)
	}
	return a.end(&s.node)
}

func microseconds(n uint64) time.Duration { return time.Duration(n) * time.Microsecond }

func (r *runner[S]) hand(s any, c *call, line []byte) error {
	switch c.Call {
	case "start":
		return nil
	case "receive":
		m := &Message{From: c.From, To: c.Node, Type: c.Type, Term: c.Term, Raw: c.Raw}
		if len(m.Raw) == 0 {
			m.Values = r.out.types[m.Type].read(line)
		}
		return s.(Server).Receive(m)
	case "timer":
		return s.(Server).Timer(Timer(c.Timer))
	case "written":
		for ; c.Writes > 1; c.Writes-- { // a pause has held back what the disk had to say
			if err := s.(Server).Written(c.Last); err != nil {
				return err
			}
		}
		return s.(Server).Written(c.Last)
	case "propose":
		return s.(Server).Propose([]byte(c.Data))
	case "campaign":
		return s.(Campaigner).Campaign()
	case "step_down":
		return s.(StepDowner).StepDown()
	case "shutdown":
		return s.(Shutdowner).Shutdown()
	case "transfer":
		return s.(Transferrer).Transfer(c.To)
	case "read":
		return s.(Reader).Read(c.Ticket, c.Lease)
	case "change":
		return s.(Changer).Change(c.Ticket, Change{c.Change, c.Who, c.Members})
	case "snapshot":
		return s.(Snapshotter).Snapshot(&Snapshot{c.Last, c.Members, []byte(c.Data)})
	}
	panic(fmt.Errorf("the call %q is not known here", c.Call))
}

/* ---- the greeting ---- */

func (r *runner[S]) can() []string {
	var none S
	s := any(none)
	can := append([]string{}, r.about.Can...)
	add := func(name string, does bool) {
		if does && !slices.Contains(can, name) {
			can = append(can, name)
		}
	}
	_, does := s.(Campaigner)
	add("campaign", does)
	_, does = s.(StepDowner)
	add("step_down", does)
	_, does = s.(Transferrer)
	add("transfer", does)
	_, does = s.(Reader)
	add("read", does)
	_, does = s.(Changer)
	add("change", does)
	_, does = s.(Snapshotter)
	add("snapshot", does)
	_, does = s.(Shutdowner)
	add("shutdown", does)
	return can
}

func (r *runner[S]) types() error {
	r.out.types = map[string]*messageType{}
	for _, m := range r.about.Messages {
		t := &messageType{}
		for _, value := range strings.Split(m.Values, ",") {
			name, kind, two := strings.Cut(strings.TrimSpace(value), " ")
			if m.Values == "" {
				break
			}
			if !two {
				return fmt.Errorf("%s: %q is not a name and a kind", m.Name, value)
			}
			t.names, t.kinds = append(t.names, name), append(t.kinds, kind)
		}
		r.out.types[m.Name] = t
	}
	return nil
}

func (r *runner[S]) greeting() []byte {
	about := &r.about
	count := about.MembersCount
	if count == "" {
		count = "appended"
	}
	var b strings.Builder // by hand, because the order of the values is told
	for i, m := range about.Messages {
		if i > 0 {
			b.WriteByte(',')
		}
		fmt.Fprintf(&b, "%q:{", m.Name)
		t := r.out.types[m.Name]
		for j := range t.names {
			if j > 0 {
				b.WriteByte(',')
			}
			fmt.Fprintf(&b, "%q:%q", t.names[j], t.kinds[j])
		}
		b.WriteByte('}')
	}
	line, err := json.Marshal(map[string]any{
		"protocol": 1, "name": about.Name, "version": about.Version, "processes": "one",
		"deterministic": !about.Unrepeatable, "can": r.can(), "members_count": count,
		"always_guards_leader": about.AlwaysGuardsLeader, "no_op": !about.NoNoop,
		"always_checks_quorum": about.AlwaysChecksQuorum,
		"synchronous_writes":   about.SynchronousWrites,
		"ordered_links":        about.OrderedLinks,
		"always_pre_vote":      about.AlwaysPreVote,
		"commits_with_half":    about.CommitsWithHalf,
		"stops_when_removed":   about.StopsWhenRemoved,
		"stale_lease_reads":    about.StaleLeaseReads,
		"leases_all_reads":     about.LeasesAllReads,
		"settings":             append([]string{}, about.Settings...),
		"reset":                about.Reset,
		"messages":             json.RawMessage("{" + b.String() + "}"),
	})
	if err != nil {
		panic(err)
	}
	return append(line, '\n')
}
