package main

import (
	"math"

	"wavetank"

	"go.etcd.io/raft/v3"
)

// Each mode is another legal way to use the library, and random runs combine them.
//
// Without a mode, the adapter writes asynchronously and leaves StepDownOnRemoval off. A leader that
// is removed or demoted then stays in office, so the adapter restarts it after an election timeout.
const (
	// Uses the default interface, Ready and Advance. The library gets inputs while a write is under
	// way, but its next Ready waits.
	modeAdvance = "advance"
	// Calls Tick at least 10 times per election timeout. The library then draws and counts its own
	// timeouts, from the shortest `election_timeout` to twice that. See ticks.go.
	modeTicks = "ticks"
	// Sets StepDownOnRemoval.
	modeStepDown = "step_down_on_removal"
	// Stores the state machine with term and vote, and restarts with Config.Applied. A spare starts
	// without a configuration. See state_machine.go.
	modeAppliedOnDisk = "applied_on_disk"
	// Calls ReportUnreachable for a silent follower, and ForgetLeader at an election timeout. It
	// calls ReportSnapshot at the reply or after an election timeout. See transport_reports.go.
	modeTransportReports = "transport_reports"
	// Sets MaxUncommittedEntriesSize to 64 and MaxCommittedSizePerReady to 1.
	modeQuotas = "quotas"
	// Proposes a single change as ConfChangeV2, and demotes through a joint configuration.
	modeChangeV2 = "conf_change_v2"
	// Applies entries later, and collects a leader's proposals into one MsgProp. It compacts the log
	// only while the library reads those entries. See background.go.
	modeBackground = "background"
	// Lets followers forward commands, membership changes and transfers. See forwarding.go.
	modeForwarding = "forwarding"
	// Also passes on requests that change nothing, such as adding a member again, leaving a
	// configuration that is not joint, a transfer to a learner, or Campaign on a leader.
	modeUnchecked = "unchecked"
)

var modes = []string{modeAdvance, modeTicks, modeStepDown, modeAppliedOnDisk, modeTransportReports,
	modeQuotas, modeChangeV2, modeBackground, modeForwarding, modeUnchecked}

const uncommittedBytesMax = 64 // a few commands

// settings lists the fields of libraryConfig that are not zero, which is their default.
var settings = []string{
	"AsyncStorageWrites=true if modes!=advance",
	"PreVote=true if pre_vote=on",
	"CheckQuorum=true if check_quorum=on",
	"CheckQuorum=true if lease_reads=on",
	"ReadOnlyOption=ReadOnlyLeaseBased if lease_reads=on",
	"StepDownOnRemoval=true if modes=step_down_on_removal",
	"Applied=from the application's disk if modes=applied_on_disk",
	"MaxUncommittedEntriesSize=64 if modes=quotas",
	"MaxCommittedSizePerReady=1 if modes=quotas",
	"DisableProposalForwarding=true if modes!=forwarding",
	"MaxSizePerMsg={batch_bytes_max} (0: unlimited; at most MaxInflightBytes) if inflight_bytes_max!=0",
	"MaxSizePerMsg=unlimited if batch_bytes_max=0",
	"MaxSizePerMsg={batch_bytes_max}",
	"MaxInflightMsgs={pipeline_max}",
	"MaxInflightBytes={inflight_bytes_max} if inflight_bytes_max!=0",
	"election timeout={election_timeout}",
	"heartbeat={heartbeat}",
}

func (s *server) libraryConfig() *raft.Config {
	n := s.node
	c := &raft.Config{
		ID: s.id, Storage: storage{s.disk, s}, Logger: newLogger(n),
		AsyncStorageWrites: !s.synchronous, MaxSizePerMsg: batchBytes(n),
		MaxInflightMsgs:  int(n.Limits["pipeline_max"]),
		MaxInflightBytes: n.Limits["inflight_bytes_max"],
		PreVote:          n.PreVote, CheckQuorum: n.CheckQuorum || n.LeaseReads,
		StepDownOnRemoval:         n.Mode(modeStepDown),
		DisableProposalForwarding: !n.Mode(modeForwarding),
	}
	c.ElectionTick, c.HeartbeatTick = s.clock.timeouts()
	if first, _ := s.disk.FirstIndex(); s.machine.newest().index >= first ||
		n.Mode(modeAppliedOnDisk) {
		c.Applied = s.machine.newest().index // by default, the library continues after the snapshot
	}
	if n.LeaseReads { // then the library has no other reads
		c.ReadOnlyOption = raft.ReadOnlyLeaseBased
	}
	if n.Mode(modeQuotas) {
		c.MaxUncommittedEntriesSize, c.MaxCommittedSizePerReady = uncommittedBytesMax, 1
	}
	return c
}

// batchBytes is the most that one message brings. The library takes 0 for one entry each, and no
// more than may be on its way.
func batchBytes(n *wavetank.Node) uint64 {
	most := uint64(math.MaxUint64)
	for _, limit := range []string{"batch_bytes_max", "inflight_bytes_max"} {
		if n.Limits[limit] > 0 {
			most = min(most, n.Limits[limit])
		}
	}
	return most
}
