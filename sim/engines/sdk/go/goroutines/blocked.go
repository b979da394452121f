package goroutines

import (
	"regexp"
	"runtime"
	"slices"
	"strings"

	"wavetank"
)

// Blocked explains a deadlock. It has a line for each place where a goroutine waits for a lock or
// for a channel's receiver:
//
//	sync.Mutex.Lock blocks persist (raft.go:88), called by Start (raft.go:130)
//
// An idle goroutine also waits in a receive, a select or a sleep. So such a wait is shown only for a
// call that this package has made, such as Shutdown.
//
// It leaves out the goroutines of other nodes, if each has a [Scheduler]. It shows only
// functions whose full name, such as "engine/raft.(*Raft).Start", isShown accepts.
func Blocked(isShown func(function string) bool) string {
	return strings.Join(waitingPlaces(isShown, func(stack string, mayBeIdle bool) bool {
		return !mayBeIdle || strings.Contains(stack, "/goroutines.spawn")
	}), "\n")
}

// reportBlockedHandler reports in every run, because the rules excuse a node whose handler waits.
// It reads the stacks, which is slow, only in a run that keeps logs. The trace already shows a
// handler that waits for the scenario.
func (s *server) reportBlockedHandler(a *wavetank.Answer) {
	if s.n.serving > 0 && s.isHeldUp() {
		return
	}
	place := ""
	if s.n.serving > 0 {
		var places []string
		if s.n.Log {
			places = waitingPlaces(isUsersFunction, func(stack string, _ bool) bool {
				return strings.Contains(stack, "/goroutines.listen")
			})
		}
		place = append(places, "at an unknown place")[0]
	}
	if place != s.blockedAt {
		s.blockedAt = place
		a.Blocked(place)
	}
}

func waitingPlaces(isShown func(string) bool, isWanted func(stack string, mayBeIdle bool) bool) []string {
	const callsMax, stackBytesMax = 4, 4 << 20
	waits := regexp.MustCompile(
		`^goroutine (\d+) \[(sync\.\w*Mutex\.\w+|sync.WaitGroup.Wait|semacquire|chan send|` +
			`(chan receive|select|sync.Cond.Wait|sleep))`)
	frame := regexp.MustCompile(
		`(?m)^((?:\S*/)?[^\s./]+\.(?:\(.*?\)\.)?([\w.]+))\(.*\n\t.*/(.*\.go:\d+)`)
	stacks := make([]byte, stackBytesMax)
	var lines []string
	for _, stack := range strings.Split(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
		wait := waits.FindStringSubmatch(stack)
		if wait == nil || !isWanted(stack, wait[3] != "") || !belongsToNode(wait[1]) {
			continue
		}
		var calls []string
		for _, match := range frame.FindAllStringSubmatch(stack, -1) {
			if isShown(match[1]) && len(calls) < callsMax {
				calls = append(calls, match[2]+" ("+match[3]+")")
			}
		}
		if calls != nil {
			lines = append(lines, wait[2]+" blocks "+strings.Join(calls, ", called by "))
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// isUsersFunction is false for the standard library's locks and for this package.
func isUsersFunction(function string) bool {
	return !strings.HasPrefix(function, "sync.") && !strings.HasPrefix(function, "internal/") &&
		!strings.HasPrefix(function, "runtime.") && !strings.Contains(function, "/goroutines.")
}
