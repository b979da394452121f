import java.nio.file.Path;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import wavetank.*;

/** The engine "solo" (see ../check.sh), which uses the binding of 0.3.0. */
final class Solo implements Server {
    static final byte[] VOTE = {-1, 0, 1}, ENTRY = {-1, 0, 2}, SNAPSHOT = {-1, 0, 3};

    public static void main(String[] args) {
        About about = new About("solo", "1").message("Hello", "last entry").membersCount("appended")
                .can("read", "snapshot", "applied", "match").reset().independentNodes()
                .settings("Resigns=true if modes=resigns").modes("resigns", "broken")
                .sometimes("woken", "never");
        if (System.getenv("SOLO_DECLARES") != null) {
            about = about.alwaysGuardsLeader().alwaysChecksQuorum().synchronousWrites().orderedLinks()
                    .alwaysPreVote().commitsWithHalf().stopsWhenRemoved().leasesAllReads()
                    .staleLeaseReads().leadersOrderedByNode().storesLeaderAsVote().leaderResumes();
        }
        Wavetank.connectLogging(Level.INFO);
        Wavetank.run(args, about, Solo::new);
    }

    private final Node node;
    private final Map<Long, Entry> log = new HashMap<>();
    private final List<Consumer<Answer>> todo = new ArrayList<>();
    private long term, commit, last;
    private String vote;
    private boolean leads;

    Solo(Node node) {
        Node.Disk disk = node.disk();
        this.node = node;
        term = disk.term();
        vote = disk.vote();
        Wavetank.always("the vote has its bytes", term == 0 || Arrays.equals(disk.extra(), VOTE));
        todo.add(a -> a.startTimer(RaftTimer.ELECTION));
        Snapshot kept = disk.snapshot();
        if (kept != null) {
            Wavetank.always("the snapshot has its bytes", Arrays.equals(kept.extra(), SNAPSHOT));
            last = commit = kept.last().index();
            todo.add(a -> a.restored(commit, kept.data(), Long.toString(commit)));
        }
        for (Entry entry : disk.entries()) {
            Wavetank.always("entries have their bytes", Arrays.equals(entry.extra(), ENTRY));
            log.put(++last, entry);
        }
    }

    private void append(Entry entry) {
        log.put(++last, entry);
        todo.add(a -> a.append(last, List.of(entry.withExtra(ENTRY))));
    }

    @Override
    public void receive(Message message) {
        throw new Refusal("it is alone");
    }

    @Override
    public void timer(RaftTimer timer) {
        term++;
        vote = node.name();
        leads = true;
        if (Wavetank.isLogging()) {
            Logger.getLogger("solo").info("leads term " + term);
        }
        todo.add(a -> a.save(term, vote, 0, VOTE));
        append(Entry.noop(term));
        if (node.modes().contains("resigns")) {
            todo.add(a -> a.wakeAt(Wavetank.now() + 10_000));
        }
    }

    @Override
    public void written(EntryId durable) {
        while (leads && commit < durable.index()) {
            long index = ++commit;
            Entry entry = log.get(index);
            todo.add(a -> a.applied(new EntryId(index, entry.term()), entry.data(), Long.toString(index)));
        }
    }

    @Override
    public void propose(byte[] data) {
        if (!leads) {
            throw new Refusal(Refusal.NO_LEADER_YET);
        }
        Wavetank.always("takes no command", !node.modes().contains("broken"), "it got one in term " + term);
        append(Entry.command(term, data));
    }

    @Override
    public void snapshot(Snapshot taken) {
        todo.add(a -> a.compact(taken.last(), SNAPSHOT));
    }

    @Override
    public void read(long ticket, boolean lease) {
        todo.add(a -> a.ready(ticket, commit));
    }

    @Override
    public void wake() {
        Wavetank.sometimes("woken");
        leads = false;
        todo.add(a -> a.startTimer(RaftTimer.ELECTION));
    }

    @Override
    public void onStop() {
        log.clear();
    }

    @Override
    public void answer(Answer answer) {
        todo.forEach(action -> action.accept(answer));
        todo.clear();
        answer.state(leads ? "leader" : "follower", term, vote, leads ? vote : "", commit);
    }

    // The rest of the interface only has to compile.

    static void useEveryAction(Server server, Answer a, byte[] bytes) {
        EntryId id = new EntryId(1, 1);
        Members members = new Members(List.of("n1"), List.of(), List.of(), true);
        server.campaign();
        server.stepDown();
        server.shutdown();
        server.transfer("n2");
        server.change(1, "remove", "n2", new Members(List.of("n1")));
        a.members(members);
        a.transferring("n2");
        a.match(Map.of("n2", 1L));
        a.unsupported("run alone");
        a.save(1, "n1");
        a.save(1, "n1", 1);
        a.append(1, List.of(Entry.config(1, bytes, members), new Entry(1, Entry.Kind.NOOP, bytes, null),
                new Entry(1, Entry.Kind.CONFIG, bytes, members, bytes)));
        Answer.Send sent = a.send("n2", "Hello", 1, bytes).with("last", id).after(After.SAVE);
        a.startTimer(RaftTimer.HEARTBEAT, 1, 2);
        a.stopTimer(RaftTimer.HEARTBEAT);
        a.stopWake();
        a.install(new Snapshot(id, members, bytes));
        a.install(new Snapshot(id, members, bytes, bytes));
        a.compact(id);
        a.applied(1, bytes, "digest");
        a.refuse(1, Refusal.NOT_LEADER);
        a.done(1);
        new About("solo", "1").hasNoNoop().isUnrepeatable().reset(() -> {});
        CompletableFuture<String> watched = Wavetank.watch(new CompletableFuture<String>());
    }

    static void useEveryValue(Node n, Entry e, Snapshot s, Members members, byte[] bytes) {
        Message m = new Message("n1", "Hello", 1, bytes, Map.of());
        Node.Disk disk = new Node.Disk(1, "", 0, s, List.of(e));
        disk = new Node.Disk(1, "", 0, s, List.of(e), bytes);
        n = new Node("n1", n.nodes(), members, disk, 1, 2, 3, true, true, true, true, n.limits(), 4);
        n = new Node("n1", n.nodes(), members, disk, 1, 2, 3, true, true, true, true, n.limits(), 4, n.modes());
        long[] numbers = {n.id("n1"), n.electionMin(), n.electionMax(), n.heartbeat(), n.seed(),
            disk.commit(), m.term(), s.last().term()};
        boolean[] flags = {n.preVote(), n.checkQuorum(), n.leaseReads(), n.disruptionGuard(),
            members.manualLeave(), e.kind() == Entry.Kind.COMMAND};
        String[] texts = {Wavetank.VERSION, n.nameOf(1), m.from(), m.type(), Refusal.CHANGE_IN_PROGRESS,
            Refusal.NOT_CAUGHT_UP, Refusal.TRANSFERRING, Refusal.UNKNOWN_NODE, Refusal.ALREADY_MEMBER,
            Refusal.LAST_VOTER, Refusal.LOG_FULL, Refusal.NO_LEASE};
        Members[] sets = {n.members(), e.members(), s.members()};
        List<List<String>> names = List.of(members.voters(), members.outgoing(), members.learners());
        After[] after = {After.WRITES, After.SAVE, After.NOTHING};
        Map<String, Object> values = m.values();
        byte[] raw = m.raw();
    }

    static Optional<String> useTheTestRunner() throws java.io.IOException, InterruptedException {
        Scenarios scenarios = new Scenarios(Path.of(""), Solo.class, Scenarios.DEFAULT_SEEDS);
        List<String> names = scenarios.names();
        return scenarios.run(Scenarios.SEARCH);
    }
}
