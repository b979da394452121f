package wavetank

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// can adds the optional interfaces that S implements to About.Can.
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

// messageType holds the names and kinds of a message's values.
type messageType struct{ names, kinds []string }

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
		"always_checks_quorum":    about.AlwaysChecksQuorum,
		"synchronous_writes":      about.SynchronousWrites,
		"ordered_links":           about.OrderedLinks,
		"always_pre_vote":         about.AlwaysPreVote,
		"commits_with_half":       about.CommitsWithHalf,
		"stops_when_removed":      about.StopsWhenRemoved,
		"stale_lease_reads":       about.StaleLeaseReads,
		"leases_all_reads":        about.LeasesAllReads,
		"settings":                append([]string{}, about.Settings...),
		"reset":                   about.Reset,
		"independent_nodes":       about.IndependentNodes,
		"modes":                   append([]string{}, about.Modes...),
		"sometimes":               append([]string{}, about.Sometimes...),
		"leaders_ordered_by_node": about.LeadersOrderedByNode,
		"stores_leader_as_vote":   about.StoresLeaderAsVote,
		"leader_resumes":          about.LeaderResumes,
		"messages":                json.RawMessage("{" + b.String() + "}"),
	})
	if err != nil {
		panic(err)
	}
	return append(line, '\n')
}
