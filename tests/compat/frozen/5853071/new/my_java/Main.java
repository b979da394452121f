import java.io.*;
import java.util.List;
import tinyraft.Raft;
import wavetank.*;

/**
 * The glue between Wavetank and a Raft library. Edit this for yours.
 *
 * <p>It runs as it stands, with the tiny library in tinyraft/; README.md says how.
 */
final class Main implements Server {
    public static void main(String[] args) {
        // The types of message, and what Wavetank shows of each in pictures and reports.
        About about = new About("my_java", "0.1")
                .message("RequestVote", "last entry")
                .message("RequestVoteReply", "granted yesno")
                .message("AppendEntries", "prev entry", "commit number", "entries entries")
                .message("AppendEntriesReply", "ok yesno", "match number")
                .reset() // remove this if your Raft keeps state in static fields
                .can("campaign");
        Wavetank.run(args, about, Main::new);
    }

    private final Raft raft;

    /** The node starts, for the first time or after a crash, with what its disk holds. */
    Main(Node node) {
        List<Raft.Entry> log =
                node.disk().entries().stream().map(e -> new Raft.Entry(e.term(), e.data())).toList();
        raft = new Raft(node.name(), node.members().voters(), node.disk().term(), node.disk().vote(), log);
    }

    // ---- what happens to the node: hand it to the library ----

    @Override
    public void receive(Message message) {
        raft.receive((Raft.Message) unpack(message.raw()));
    }

    @Override
    public void timer(RaftTimer timer) {
        if (timer == RaftTimer.ELECTION) {
            raft.campaign();
        } else {
            raft.heartbeat();
        }
    }

    @Override
    public void written(EntryId last) {
        raft.saved(last.index(), last.term());
    }

    @Override
    public void propose(byte[] data) {
        if (!raft.propose(data)) {
            throw new Refusal(Refusal.NOT_LEADER);
        }
    }

    @Override
    public void campaign() {
        raft.campaign();
    }

    // ---- what the library wants then: tell Wavetank ----

    @Override
    public void answer(Answer answer) {
        Raft.Ready ready = raft.takeReady();
        answer.state(raft.role(), raft.term(), raft.vote(), raft.leader(), raft.commit());
        if (ready.saveState) {
            answer.save(raft.term(), raft.vote());
        }
        if (ready.saveFrom > 0) {
            answer.append(ready.saveFrom, entries(raft.logFrom(ready.saveFrom)));
        }
        for (Raft.Message m : ready.messages) {
            Answer.Send sent = answer.send(m.to(), m.type(), m.term(), pack(m));
            tell(m, sent);
        }
        if (ready.restartTimer) {
            boolean leads = raft.role().equals("leader");
            answer.stopTimer(leads ? RaftTimer.ELECTION : RaftTimer.HEARTBEAT);
            answer.startTimer(leads ? RaftTimer.HEARTBEAT : RaftTimer.ELECTION);
        }
    }

    private static void tell(Raft.Message m, Answer.Send sent) {
        EntryId last = new EntryId(m.index(), m.indexTerm());
        switch (m.type()) {
            case "RequestVote" -> sent.with("last", last);
            case "RequestVoteReply" -> sent.with("granted", m.yes());
            case "AppendEntries" ->
                // The leader's disk is only one of those that will have them.
                sent.with("prev", last).with("commit", m.commit()).with("entries", entries(m.entries()))
                        .after(After.NOTHING);
            default -> sent.with("ok", m.yes()).with("match", m.index());
        }
    }

    private static List<Entry> entries(List<Raft.Entry> log) {
        return log.stream()
                .map(e -> e.data().length == 0 ? Entry.noop(e.term()) : Entry.command(e.term(), e.data()))
                .toList();
    }

    // ---- messages as bytes: take what your library has for that ----

    private static byte[] pack(Object message) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(message);
        } catch (IOException error) {
            throw new IllegalArgumentException(error);
        }
        return bytes.toByteArray();
    }

    private static Object unpack(byte[] raw) {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(raw))) {
            return in.readObject();
        } catch (IOException | ClassNotFoundException error) {
            throw new IllegalArgumentException(error);
        }
    }
}
