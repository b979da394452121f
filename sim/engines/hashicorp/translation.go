package main

import (
	"wavetank"

	"github.com/hashicorp/raft"
)

// messageTypes lists what scenarios, checkers and pictures see of each message.
var messageTypes = []wavetank.MessageType{
	{Name: "RequestVote", Values: "last entry, transfer yesno"},
	{Name: "RequestVoteReply", Values: "granted yesno"},
	{Name: "PreVote", Values: "last entry"},
	{Name: "PreVoteReply", Values: "granted yesno"},
	// A heartbeat has none of these values. A separate AppendEntries carries the commit index.
	{Name: "AppendEntries", Values: "prev entry, commit number, entries entries"},
	{Name: "AppendEntriesReply", Values: "ok yesno, prev number, match number"},
	{Name: "InstallSnapshot", Values: "last entry, config members"},
	{Name: "InstallSnapshotReply", Values: "ok yesno"},
	{Name: "TimeoutNow"},
	{Name: "TimeoutNowReply"},
}

// newRequest returns an empty request of the library, or nil if the type is a reply.
func newRequest(messageType string) any {
	switch messageType {
	case "RequestVote":
		return new(raft.RequestVoteRequest)
	case "PreVote":
		return new(raft.RequestPreVoteRequest)
	case "AppendEntries":
		return new(raft.AppendEntriesRequest)
	case "InstallSnapshot":
		return new(raft.InstallSnapshotRequest)
	case "TimeoutNow":
		return new(raft.TimeoutNowRequest)
	}
	return nil
}

// toMessage describes a request, or the reply to a request.
func toMessage(body, request any) wavetank.Message {
	message := func(name string, term uint64, values ...any) wavetank.Message {
		return wavetank.Message{Type: name, Term: term, Values: values}
	}
	switch b := body.(type) {
	case *raft.RequestVoteRequest:
		return message("RequestVote", b.Term, entryID(b.LastLogIndex, b.LastLogTerm),
			b.LeadershipTransfer)
	case *raft.RequestVoteResponse:
		return message("RequestVoteReply", b.Term, b.Granted)
	case *raft.RequestPreVoteRequest:
		return message("PreVote", b.Term, entryID(b.LastLogIndex, b.LastLogTerm))
	case *raft.RequestPreVoteResponse:
		return message("PreVoteReply", b.Term, b.Granted)
	case *raft.AppendEntriesRequest:
		return message("AppendEntries", b.Term, entryID(b.PrevLogEntry, b.PrevLogTerm),
			b.LeaderCommitIndex, toEntries(b.Entries))
	case *raft.AppendEntriesResponse:
		asked := request.(*raft.AppendEntriesRequest)
		return message("AppendEntriesReply", b.Term, b.Success, asked.PrevLogEntry, matched(asked, b))
	case *raft.InstallSnapshotRequest:
		return message("InstallSnapshot", b.Term, entryID(b.LastLogIndex, b.LastLogTerm),
			toMembers(raft.DecodeConfiguration(b.Configuration)))
	case *raft.InstallSnapshotResponse:
		return message("InstallSnapshotReply", b.Term, b.Success)
	case *raft.TimeoutNowRequest:
		return message("TimeoutNow", 0) // the library sends it without a term
	}
	return message("TimeoutNowReply", 0)
}

// matched is the index that a reply acknowledges. The reply's LastLog is only a hint for retries.
func matched(request *raft.AppendEntriesRequest, reply *raft.AppendEntriesResponse) uint64 {
	if !reply.Success {
		return 0
	}
	return request.PrevLogEntry + uint64(len(request.Entries))
}

func entryID(index, term uint64) wavetank.EntryID { return wavetank.EntryID{Index: index, Term: term} }

func toEntries(logs []*raft.Log) []wavetank.Entry {
	entries := make([]wavetank.Entry, len(logs))
	for i, log := range logs {
		entries[i] = wavetank.Entry{Term: log.Term, Data: log.Data}
		switch log.Type {
		case raft.LogNoop:
			entries[i].Kind = wavetank.Noop
		case raft.LogConfiguration:
			members := toMembers(raft.DecodeConfiguration(log.Data))
			entries[i].Kind, entries[i].Members = wavetank.Config, &members
		}
	}
	return entries
}

var logTypes = map[wavetank.Kind]raft.LogType{wavetank.Command: raft.LogCommand,
	wavetank.Noop: raft.LogNoop, wavetank.Config: raft.LogConfiguration}

func toLogs(entries []wavetank.Entry, first uint64) []*raft.Log {
	logs := make([]*raft.Log, len(entries))
	for i, e := range entries {
		logs[i] = &raft.Log{Index: first + uint64(i), Term: e.Term, Type: logTypes[e.Kind], Data: e.Data}
	}
	return logs
}

func toMembers(c raft.Configuration) (members wavetank.Members) {
	for _, server := range c.Servers {
		if server.Suffrage == raft.Voter {
			members.Voters = append(members.Voters, string(server.ID))
		} else {
			members.Learners = append(members.Learners, string(server.ID))
		}
	}
	return members
}

// toConfiguration uses each node's name as its ID and as its address.
func toConfiguration(members wavetank.Members) (c raft.Configuration) {
	add := func(suffrage raft.ServerSuffrage, names []string) {
		for _, name := range names {
			c.Servers = append(c.Servers, raft.Server{Suffrage: suffrage, ID: raft.ServerID(name),
				Address: raft.ServerAddress(name)})
		}
	}
	add(raft.Voter, members.Voters)
	add(raft.Nonvoter, members.Learners)
	return c
}
