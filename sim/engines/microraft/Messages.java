import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.BaseLogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import wavetank.About;
import wavetank.After;
import wavetank.Answer;
import wavetank.Entry;
import wavetank.EntryId;
import wavetank.Members;

/** The library's words and the simulator's. */
final class Messages {
    static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

    record Name(String name) implements RaftEndpoint, Serializable {
        @Override
        public Object getId() {
            return name;
        }
    }

    private Messages() {}

    static void name(About about) {
        about.message("PreVote", "last entry")
                .message("PreVoteReply", "granted yesno")
                .message("RequestVote", "last entry")
                .message("RequestVoteReply", "granted yesno")
                .message("AppendEntries", "prev entry", "commit number", "entries entries")
                .message("AppendEntriesReply", "ok yesno", "match number")
                .message("InstallSnapshot", "last entry", "config members", "done yesno")
                .message("InstallSnapshotReply", "wanted number")
                .message("TimeoutNow");
    }

    static void send(RaftMessage message, String to, byte[] raw, Answer answer) {
        int term = message.getTerm();
        if (message instanceof PreVoteRequest m) {
            answer.send(to, "PreVote", term, raw).after(After.WRITES)
                    .with("last", new EntryId(m.getLastLogIndex(), m.getLastLogTerm()));
        } else if (message instanceof PreVoteResponse m) {
            answer.send(to, "PreVoteReply", term, raw).after(After.WRITES).with("granted", m.isGranted());
        } else if (message instanceof VoteRequest m) {
            answer.send(to, "RequestVote", term, raw).after(After.WRITES)
                    .with("last", new EntryId(m.getLastLogIndex(), m.getLastLogTerm()));
        } else if (message instanceof VoteResponse m) {
            answer.send(to, "RequestVoteReply", term, raw).after(After.WRITES).with("granted", m.isGranted());
        } else if (message instanceof AppendEntriesRequest m) {
            answer.send(to, "AppendEntries", term, raw).after(After.SAVE)
                    .with("prev", new EntryId(m.getPreviousLogIndex(), m.getPreviousLogTerm()))
                    .with("commit", m.getCommitIndex())
                    .with("entries", entries(m.getLogEntries()));
        } else if (message instanceof AppendEntriesSuccessResponse m) {
            answer.send(to, "AppendEntriesReply", term, raw).after(After.WRITES)
                    .with("ok", true).with("match", m.getLastLogIndex());
        } else if (message instanceof AppendEntriesFailureResponse) {
            answer.send(to, "AppendEntriesReply", term, raw).after(After.WRITES).with("ok", false);
        } else if (message instanceof InstallSnapshotRequest m) { // the first one only announces the snapshot
            answer.send(to, "InstallSnapshot", term, raw).after(After.WRITES)
                    .with("last", new EntryId(m.getSnapshotIndex(), m.getSnapshotTerm()))
                    .with("config", members(m.getGroupMembersView())).with("done", m.getSnapshotChunk() != null
                            && m.getSnapshotChunk().getSnapshotChunkIndex() == m.getTotalSnapshotChunkCount() - 1);
        } else if (message instanceof InstallSnapshotResponse m) {
            answer.send(to, "InstallSnapshotReply", term, raw).after(After.WRITES)
                    .with("wanted", m.getSnapshotIndex());
        } else if (message instanceof TriggerLeaderElectionRequest) {
            answer.send(to, "TimeoutNow", term, raw).after(After.WRITES);
        } else {
            throw new IllegalArgumentException("not sent here: " + message);
        }
    }

    static String name(RaftEndpoint endpoint) {
        return endpoint == null ? "" : (String) endpoint.getId();
    }

    static List<RaftEndpoint> endpoints(List<String> names) {
        return names.stream().<RaftEndpoint>map(Name::new).toList();
    }

    static List<RaftEndpoint> endpoints(Members members) {
        return endpoints(Stream.concat(members.voters().stream(), members.learners().stream()).toList());
    }

    static Members members(RaftGroupMembersView view) {
        return members(view.getMembers(), view.getVotingMembers());
    }

    static Members members(Collection<RaftEndpoint> all, Collection<RaftEndpoint> voting) {
        List<String> voters = voting.stream().map(Messages::name).sorted().toList();
        List<String> learners = all.stream().map(Messages::name).filter(n -> !voters.contains(n)).sorted().toList();
        return new Members(voters, List.of(), learners, false);
    }

    /** A command is a String in the library, and "" what a leader appends by itself. */
    static List<Entry> entries(List<? extends BaseLogEntry> log) {
        return log.stream().map(Messages::entry).toList();
    }

    private static Entry entry(BaseLogEntry e) {
        if (e.getOperation() instanceof UpdateRaftGroupMembersOp op) {
            byte[] change = (op.getMode() + " " + name(op.getEndpoint())).getBytes(StandardCharsets.UTF_8);
            return Entry.config(e.getTerm(), change, members(op.getMembers(), op.getVotingMembers()));
        }
        String text = (String) e.getOperation();
        return text.isEmpty() ? Entry.noop(e.getTerm())
                : Entry.command(e.getTerm(), text.getBytes(StandardCharsets.UTF_8));
    }

    static Object operation(Entry e) {
        String text = new String(e.data(), StandardCharsets.UTF_8);
        if (e.kind() != Entry.Kind.CONFIG) {
            return text;
        }
        String[] change = text.split(" ", 2);
        return MODELS.createUpdateRaftGroupMembersOpBuilder().setMode(MembershipChangeMode.valueOf(change[0]))
                .setEndpoint(new Name(change[1])).setMembers(endpoints(e.members()))
                .setVotingMembers(endpoints(e.members().voters())).build();
    }

    static byte[] pack(Object message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(message);
        } catch (IOException error) {
            throw new IllegalArgumentException(error);
        }
        return bytes.toByteArray();
    }

    static Object unpack(byte[] raw) {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(raw))) {
            return in.readObject();
        } catch (IOException | ClassNotFoundException error) {
            throw new IllegalArgumentException(error);
        }
    }
}
