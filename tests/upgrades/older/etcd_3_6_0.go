//go:build never_compiled

// upgrade_builds.py copies this file, without that line, into a module of its own.

// Package raft gives etcd raft v3.6.0 the interface of v3.7.0, which the adapter is written for.
// The two have other Go types for the same bytes, so each value is encoded and decoded. The folder
// old has v3.6.0, in which only the import paths are changed.
package raft

import (
	"reflect"

	old "go.etcd.io/raft/v3/old"
	oldpb "go.etcd.io/raft/v3/oldpb"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.etcd.io/raft/v3/tracker"
	"google.golang.org/protobuf/proto"
)

// These are the same in both.
type (
	DefaultLogger = old.DefaultLogger
	Logger        = old.Logger
	ProgressType  = old.ProgressType
	SoftState     = old.SoftState
)

// So are these.
const (
	None, LocalAppendThread, LocalApplyThread = old.None, old.LocalAppendThread, old.LocalApplyThread
	SnapshotFailure, SnapshotFinish           = old.SnapshotFailure, old.SnapshotFinish
	StateFollower, StatePreCandidate          = old.StateFollower, old.StatePreCandidate
	StateCandidate, StateLeader               = old.StateCandidate, old.StateLeader
	ReadOnlyLeaseBased                        = old.ReadOnlyLeaseBased
)

// ErrSnapshotTemporarilyUnavailable is the library's.
var ErrSnapshotTemporarilyUnavailable = old.ErrSnapshotTemporarilyUnavailable

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func down[Old any, P interface {
	*Old
	Unmarshal([]byte) error
}](m proto.Message) (out Old) {
	raw, err := proto.Marshal(m)
	must(err)
	must(P(&out).Unmarshal(raw))
	return out
}

func up[New any, P interface {
	*New
	proto.Message
}](m interface{ Marshal() ([]byte, error) }) *New {
	raw, err := m.Marshal()
	must(err)
	out := new(New)
	must(proto.Unmarshal(raw, P(out)))
	return out
}

func entriesDown(entries []*pb.Entry) (out []oldpb.Entry) {
	for _, e := range entries {
		out = append(out, down[oldpb.Entry](e))
	}
	return out
}

func entriesUp(entries []oldpb.Entry) (out []*pb.Entry) {
	for i := range entries {
		out = append(out, up[pb.Entry](&entries[i]))
	}
	return out
}

// IsEmptySnap also takes nil.
func IsEmptySnap(s *pb.Snapshot) bool { return s.GetMetadata().GetIndex() == 0 }

// DescribeConfState is the library's.
func DescribeConfState(s *pb.ConfState) string {
	return old.DescribeConfState(down[oldpb.ConfState](s))
}

// Storage is what the library reads.
type Storage interface {
	InitialState() (*pb.HardState, *pb.ConfState, error)
	Entries(lo, hi, maxSize uint64) ([]*pb.Entry, error)
	Snapshot() (*pb.Snapshot, error)
	indexes
}

type indexes interface {
	Term(index uint64) (uint64, error)
	FirstIndex() (uint64, error)
	LastIndex() (uint64, error)
}

type oldStorage struct{ Storage }

func (s oldStorage) InitialState() (oldpb.HardState, oldpb.ConfState, error) {
	hard, members, err := s.Storage.InitialState()
	return down[oldpb.HardState](hard), down[oldpb.ConfState](members), err
}

func (s oldStorage) Entries(lo, hi, maxSize uint64) ([]oldpb.Entry, error) {
	entries, err := s.Storage.Entries(lo, hi, maxSize)
	return entriesDown(entries), err
}

func (s oldStorage) Snapshot() (oldpb.Snapshot, error) {
	snapshot, err := s.Storage.Snapshot()
	return down[oldpb.Snapshot](snapshot), err
}

// MemoryStorage wraps the library's.
type MemoryStorage struct{ *old.MemoryStorage }

// NewMemoryStorage is the library's, as are the methods.
func NewMemoryStorage() *MemoryStorage { return &MemoryStorage{old.NewMemoryStorage()} }

func (s *MemoryStorage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	hard, members, err := s.MemoryStorage.InitialState()
	return up[pb.HardState](&hard), up[pb.ConfState](&members), err
}

func (s *MemoryStorage) Entries(lo, hi, maxSize uint64) ([]*pb.Entry, error) {
	entries, err := s.MemoryStorage.Entries(lo, hi, maxSize)
	return entriesUp(entries), err
}

func (s *MemoryStorage) Snapshot() (*pb.Snapshot, error) {
	snapshot, err := s.MemoryStorage.Snapshot()
	return up[pb.Snapshot](&snapshot), err
}

func (s *MemoryStorage) Append(entries []*pb.Entry) error {
	return s.MemoryStorage.Append(entriesDown(entries))
}

func (s *MemoryStorage) ApplySnapshot(snapshot *pb.Snapshot) error {
	return s.MemoryStorage.ApplySnapshot(down[oldpb.Snapshot](snapshot))
}

func (s *MemoryStorage) SetHardState(hard *pb.HardState) error {
	return s.MemoryStorage.SetHardState(down[oldpb.HardState](hard))
}

func (s *MemoryStorage) CreateSnapshot(index uint64, members *pb.ConfState, data []byte) (*pb.Snapshot, error) {
	snapshot, err := s.MemoryStorage.CreateSnapshot(index, new(down[oldpb.ConfState](members)), data)
	return up[pb.Snapshot](&snapshot), err
}

// Config has the fields that the adapter uses.
type Config struct {
	ID, Applied, MaxSizePerMsg, MaxInflightBytes        uint64
	MaxUncommittedEntriesSize, MaxCommittedSizePerReady uint64
	ElectionTick, HeartbeatTick, MaxInflightMsgs        int
	AsyncStorageWrites, PreVote, CheckQuorum            bool
	StepDownOnRemoval, DisableProposalForwarding        bool
	ReadOnlyOption                                      old.ReadOnlyOption
	Logger                                              Logger
	Storage                                             Storage
}

// RawNode wraps the library's.
type RawNode struct{ *old.RawNode }

// NewRawNode writes the library's defaults back to c.
func NewRawNode(c *Config) (*RawNode, error) {
	inner := &old.Config{Storage: oldStorage{c.Storage}}
	own, libraries := reflect.ValueOf(c).Elem(), reflect.ValueOf(inner).Elem()
	for i := range own.NumField() - 1 {
		libraries.FieldByName(own.Type().Field(i).Name).Set(own.Field(i))
	}
	node, err := old.NewRawNode(inner)
	for i := range own.NumField() - 1 {
		own.Field(i).Set(libraries.FieldByName(own.Type().Field(i).Name))
	}
	return &RawNode{node}, err
}

func (n *RawNode) Step(m *pb.Message) error { return n.RawNode.Step(down[oldpb.Message](m)) }

func changeDown(change pb.ConfChangeI) oldpb.ConfChangeI {
	if first, isFirst := change.AsV1(); isFirst {
		return down[oldpb.ConfChange](first)
	}
	return down[oldpb.ConfChangeV2](change.AsV2())
}

func (n *RawNode) ProposeConfChange(change pb.ConfChangeI) error {
	if change == nil {
		return n.RawNode.ProposeConfChange(nil)
	}
	return n.RawNode.ProposeConfChange(changeDown(change))
}

func (n *RawNode) ApplyConfChange(change pb.ConfChangeI) *pb.ConfState {
	return up[pb.ConfState](n.RawNode.ApplyConfChange(changeDown(change)))
}

// BasicStatus has the getters of v3.7.0.
type BasicStatus struct{ old.BasicStatus }

func (s BasicStatus) GetTerm() uint64   { return s.Term }
func (s BasicStatus) GetVote() uint64   { return s.Vote }
func (s BasicStatus) GetCommit() uint64 { return s.Commit }

func (n *RawNode) BasicStatus() BasicStatus { return BasicStatus{n.RawNode.BasicStatus()} }

// Status has those getters too.
type Status struct {
	BasicStatus
	Config   tracker.Config
	Progress map[uint64]tracker.Progress
}

func (n *RawNode) Status() Status {
	s := n.RawNode.Status()
	return Status{BasicStatus{s.BasicStatus}, s.Config, s.Progress}
}

// Ready has nil where that of v3.6.0 has an empty value.
type Ready struct {
	*SoftState
	*pb.HardState
	ReadStates                []old.ReadState
	Entries, CommittedEntries []*pb.Entry
	Snapshot                  *pb.Snapshot
	Messages                  []*pb.Message
	MustSync                  bool
	inner                     old.Ready
}

func (n *RawNode) Ready() Ready {
	r := n.RawNode.Ready()
	out := Ready{SoftState: r.SoftState, ReadStates: r.ReadStates, Entries: entriesUp(r.Entries),
		CommittedEntries: entriesUp(r.CommittedEntries), MustSync: r.MustSync, inner: r}
	if !old.IsEmptyHardState(r.HardState) {
		out.HardState = up[pb.HardState](&r.HardState)
	}
	if !old.IsEmptySnap(r.Snapshot) {
		out.Snapshot = up[pb.Snapshot](&r.Snapshot)
	}
	for i := range r.Messages {
		m := up[pb.Message](&r.Messages[i])
		if m.GetType() == pb.MsgStorageAppend && m.GetTerm()|m.GetVote()|m.GetCommit() == 0 {
			m.Term, m.Vote, m.Commit = nil, nil, nil
		}
		out.Messages = append(out.Messages, m)
	}
	return out
}

func (n *RawNode) Advance(r Ready) { n.RawNode.Advance(r.inner) }
