package main

import (
	"math"

	"wavetank"

	"go.etcd.io/raft/v3"
)

const (
	modeAdvance          = "advance"              // Ready and Advance, without AsyncStorageWrites
	modeTicks            = "ticks"                // see ticks.go
	modeStepDown         = "step_down_on_removal" // StepDownOnRemoval
	modeAppliedOnDisk    = "applied_on_disk"      // see state_machine.go
	modeTransportReports = "transport_reports"    // see transport_reports.go
	modeQuotas           = "quotas"               // small limits on uncommitted and unapplied entries
	modeChangeV2         = "conf_change_v2"       // ConfChangeV2 also for a single change
	modeBackground       = "background"           // see background.go
	modeForwarding       = "forwarding"           // see forwarding.go
	modeUnchecked        = "unchecked"            // the library also gets requests that change nothing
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
