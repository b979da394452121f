package main

import (
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// transportReports is a transport that tells the library of failures. The simulator does not say
// what it has lost, so silence counts as a failure. A follower therefore stays in StateSnapshot
// until it answers or the transfer times out.
type transportReports struct {
	s     *server
	peers []peerState // by ID
}

type peerState struct {
	heardAt, snapshotSentAt time.Duration
	snapshotIndex           uint64 // 0: none is under way
}

const silentHeartbeatsMax = 2

func newTransportReports(s *server) *transportReports {
	return &transportReports{s, make([]peerState, len(s.node.Nodes)+1)}
}

func (t *transportReports) received(m *pb.Message) {
	peer := &t.peers[m.GetFrom()]
	peer.heardAt = t.s.node.Now()
	accepted := m.GetType() == pb.MsgAppResp && !m.GetReject()
	if accepted && peer.snapshotIndex > 0 && m.GetIndex() >= peer.snapshotIndex {
		peer.snapshotIndex = 0
		t.s.raft.ReportSnapshot(m.GetFrom(), raft.SnapshotFinish)
	}
}

func (t *transportReports) sent(m *pb.Message) {
	peer, n := &t.peers[m.GetTo()], t.s.node
	switch m.GetType() {
	case pb.MsgSnap:
		peer.snapshotIndex, peer.snapshotSentAt = m.Snapshot.Metadata.GetIndex(), n.Now()
	case pb.MsgHeartbeat:
		if (n.Now() - peer.heardAt).Abs() > silentHeartbeatsMax*n.HeartbeatEvery {
			t.s.raft.ReportUnreachable(m.GetTo())
		}
		if peer.snapshotIndex > 0 && (n.Now()-peer.snapshotSentAt).Abs() >= n.ElectionMin {
			peer.snapshotIndex = 0
			t.s.raft.ReportSnapshot(m.GetTo(), raft.SnapshotFailure)
		}
	}
}

// leaderIsSilent comes at every election timeout. The library must ignore it on a leader.
func (t *transportReports) leaderIsSilent() {
	before := t.s.raft.BasicStatus()
	must(t.s.raft.ForgetLeader())
	t.s.checkForgotten(&before)
}
