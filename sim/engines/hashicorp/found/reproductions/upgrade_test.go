package hashicorp

// This test needs two versions of the library, so it runs real processes on loopback, in real time.

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func buildServer(t *testing.T, version string) string {
	folder := t.TempDir()
	for _, name := range []string{"go.mod", "go.sum"} {
		text, err := os.ReadFile(name)
		if err != nil || os.WriteFile(filepath.Join(folder, name), text, 0o600) != nil {
			t.Fatal("setup: cannot copy", name)
		}
	}
	module, program := "-modfile="+filepath.Join(folder, "go.mod"), filepath.Join(folder, "server")
	for _, words := range [][]string{
		{"mod", "edit", module, "-require=github.com/hashicorp/raft@" + version},
		{"build", module, "-mod=mod", "-buildvcs=false", "-o", program, "./server"},
	} {
		if printed, err := exec.Command("go", words...).CombinedOutput(); err != nil {
			t.Fatalf("setup: %v\n%s", err, printed)
		}
	}
	return program
}

type processes struct {
	t         *testing.T
	addresses []string
	commits   chan struct{}
}

func newProcesses(t *testing.T) *processes {
	p := &processes{t: t, commits: make(chan struct{}, 1)}
	for range 3 {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal("setup:", err)
		}
		defer listener.Close()
		p.addresses = append(p.addresses, listener.Addr().String())
	}
	return p
}

// start returns the function that kills the server.
func (p *processes) start(position int, program, preVote string) func() {
	server := exec.Command(program, append([]string{fmt.Sprint(position), preVote}, p.addresses...)...)
	output, err := server.StdoutPipe()
	if err != nil || server.Start() != nil {
		p.t.Fatal("setup: cannot start", program)
	}
	go func() {
		for lines := bufio.NewScanner(output); lines.Scan(); {
			select {
			case p.commits <- struct{}{}:
			default:
			}
		}
	}()
	kill := func() { _, _ = server.Process.Kill(), server.Wait() }
	p.t.Cleanup(kill)
	return kill
}

func (p *processes) commitsWithin(limit time.Duration) bool {
	select {
	case <-p.commits: // an earlier one
	default:
	}
	select {
	case <-p.commits:
		return true
	case <-time.After(limit):
		return false
	}
}

// n1 and n3 commit writes while n2 is down. Then n3 goes down, and n2 comes up.
func TestMixedVersionsElectALeader(t *testing.T) {
	older, newer := buildServer(t, "v1.6.0"), buildServer(t, "v1.7.3")
	for _, row := range []struct{ name, n1, preVote, n2 string }{
		{"upgraded", newer, "pre_vote", older},
		{"control_old", older, "pre_vote", older},
		{"control_new", newer, "pre_vote", newer},
		{"control_no_pre_vote", newer, "no_pre_vote", older},
	} {
		t.Run(row.name, func(t *testing.T) {
			p := newProcesses(t)
			p.start(0, row.n1, row.preVote)
			killThird := p.start(2, row.n2, "pre_vote")
			if !p.commitsWithin(30 * time.Second) {
				t.Fatal("setup: n1 and n3 commit nothing")
			}
			killThird()
			time.Sleep(3 * time.Second) // n1 no longer leads, if it did
			p.start(1, row.n2, "pre_vote")
			if !p.commitsWithin(30 * time.Second) {
				t.Error("n1 and n2 are a majority, but commit nothing for 30 s")
			}
		})
	}
}
