package main

// Most messages have only numbers. This file encodes those by hand, because package proto
// allocates each number separately, and took 5% of a search. The bytes are the same. Your own
// adapter can simply call proto.Marshal and proto.Unmarshal.

import (
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// The numbers of the fields in raft.proto.
const (
	typeField, toField, fromField, termField, logTermField, indexField = 1, 2, 3, 4, 5, 6
	commitField, rejectField, rejectHintField                          = 8, 10, 11
)

func marshal(b []byte, m *pb.Message) []byte {
	if m.Entries != nil || m.Snapshot != nil || m.Context != nil || m.Vote != nil || m.Responses != nil {
		b, err := proto.MarshalOptions{AllowPartial: true}.MarshalAppend(b, m)
		must(err)
		return b
	}
	if m.Type != nil {
		b = appendNumber(b, typeField, new(uint64(*m.Type)))
	}
	b = appendNumber(b, toField, m.To)
	b = appendNumber(b, fromField, m.From)
	b = appendNumber(b, termField, m.Term)
	b = appendNumber(b, logTermField, m.LogTerm)
	b = appendNumber(b, indexField, m.Index)
	b = appendNumber(b, commitField, m.Commit)
	if m.Reject != nil {
		b = appendNumber(b, rejectField, new(protowire.EncodeBool(*m.Reject)))
	}
	return appendNumber(b, rejectHintField, m.RejectHint)
}

func appendNumber(b []byte, field byte, value *uint64) []byte {
	if value == nil {
		return b
	}
	return protowire.AppendVarint(append(b, field<<3), *value)
}

// A decoded message points to its own values, so that one allocation holds all.
type decoded struct {
	message pb.Message
	numbers [rejectHintField + 1]uint64
	kind    pb.MessageType
	reject  bool
}

// unmarshal reads the leading numbers itself, and leaves the rest to package proto.
func unmarshal(raw []byte) *pb.Message {
	d := &decoded{}
	for len(raw) > 1 {
		value, length := uint64(raw[1]), 1
		if value >= 0x80 {
			value, length = protowire.ConsumeVarint(raw[1:])
		}
		if length < 0 || !d.set(raw[0], value) {
			break
		}
		raw = raw[1+length:]
	}
	if len(raw) > 0 {
		// These options skip a reset and a search for required fields, of which there are none.
		must(proto.UnmarshalOptions{Merge: true, AllowPartial: true}.Unmarshal(raw, &d.message))
	}
	return &d.message
}

// set reports whether tag is that of a number.
func (d *decoded) set(tag byte, value uint64) bool {
	m := &d.message
	keep := func() *uint64 {
		d.numbers[tag>>3] = value
		return &d.numbers[tag>>3]
	}
	switch tag {
	case typeField << 3:
		d.kind, m.Type = pb.MessageType(value), &d.kind
	case toField << 3:
		m.To = keep()
	case fromField << 3:
		m.From = keep()
	case termField << 3:
		m.Term = keep()
	case logTermField << 3:
		m.LogTerm = keep()
	case indexField << 3:
		m.Index = keep()
	case commitField << 3:
		m.Commit = keep()
	case rejectField << 3:
		d.reject, m.Reject = value != 0, &d.reject
	case rejectHintField << 3:
		m.RejectHint = keep()
	default:
		return false
	}
	return true
}
