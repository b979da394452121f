package main

import (
	"fmt"
	"slices"
	"strings"

	"wavetank"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// forcedMark follows the digest in the extra of a snapshot that a recovery has made.
const forcedMark = " forced"

// forceNewCluster imitates `etcd --force-new-cluster`, which belongs to etcd's server and not to the
// library (bootstrapWALFromSnapshot in server/etcdserver/bootstrap.go).
//
// etcd discards the entries after the commit index in its WAL, or after the index that its backend
// has applied, if that is higher. It then appends and commits changes that leave itself as the only
// member. Here the backend has saved all that the node had applied, and the simulator's snapshot
// stands for those changes.
func forceNewCluster(n *wavetank.Node, members wavetank.Members) (*wavetank.Snapshot, error) {
	if !slices.Equal(members.Voters, []string{n.Name}) {
		n.Answer.Unsupported("force other members than the restarted node alone")
	}
	last, digest := wavetank.EntryID{}, wavetank.InitialDigest
	had := n.Members
	if base := n.Disk.Snapshot; base != nil {
		had = base.Members
		last, digest = base.Last, strings.TrimSuffix(string(base.Extra), forcedMark)
	}
	isLearner := slices.Contains(had.Learners, n.Name)
	for _, e := range toLibrary(n.Disk.Entries, last.Index+1) {
		if e.GetIndex() > max(n.Disk.Commit, n.Disk.Applied) {
			break
		}
		last = wavetank.EntryID{Index: e.GetIndex(), Term: e.GetTerm()}
		if e.GetType() == pb.EntryNormal && len(e.Data) > 0 {
			digest = wavetank.NextDigest(digest, e.Data)
		}
		if e.GetType() == pb.EntryNormal {
			continue
		}
		for _, change := range changeIn(e).AsV2().Changes {
			if change.GetNodeId() == n.ID(n.Name) {
				isLearner = change.GetType() == pb.ConfChangeAddLearnerNode
			}
		}
	}
	if isLearner { // etcd removes the others and does not promote itself, so its library panics
		return nil, fmt.Errorf("%s is a learner and no voter, so no voter would remain", n.Name)
	}
	return &wavetank.Snapshot{Last: last, Members: members, Extra: []byte(digest + forcedMark)}, nil
}

func isForced(snapshot *pb.Snapshot) bool {
	_, extra := wavetank.SplitSnapshot(snapshot.Data)
	return strings.HasSuffix(extra, forcedMark)
}

// withLearners lets members that have joined since a recovery accept its snapshot. etcd would send
// them its log, which it keeps. The changes that follow the snapshot give them their real roles.
func withLearners(snapshot *pb.Snapshot, joined []uint64) *pb.Snapshot {
	listed := proto.Clone(snapshot).(*pb.Snapshot)
	state := listed.Metadata.ConfState
	state.Learners = slices.Concat(state.Learners, joined)
	slices.Sort(state.Learners)
	return listed
}
