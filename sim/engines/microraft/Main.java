import io.microraft.MembershipChangeMode;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import wavetank.About;
import wavetank.Answer;
import wavetank.Entry;
import wavetank.EntryId;
import wavetank.Members;
import wavetank.Message;
import wavetank.Node;
import wavetank.RaftTimer;
import wavetank.Refusal;
import wavetank.Server;
import wavetank.Wavetank;

/**
 * MicroRaft, unmodified, in Wavetank's simulator: elections, replication, changes of members, transfer
 * and reads. No snapshots.
 *
 * <p>An example of glue for a library with an executor, a transport and a store; docs/engines.md
 * begins at the beginning.
 */
final class Main implements Server, Transport, RaftStore, StateMachine {
    public static void main(String[] args) {
        About about = new About("microraft", RaftNode.class.getPackage().getImplementationVersion())
                .reset().alwaysGuardsLeader().alwaysChecksQuorum()
                .can("transfer", "read", "lease_read", "change", "learners", "pre_vote", "check_quorum");
        Messages.name(about);
        Wavetank.run(args, about, Main::new);
    }

    private record Query(long ticket) {}

    private final Node node;
    private final Tasks tasks;
    private final RaftNode raft;
    private final long patience;
    /** What the next answer says, in this order. */
    private final List<Consumer<Answer>> todo = new ArrayList<>();
    private boolean writes;
    private int writing;
    /** The disk has the log up to here. */
    private long durable;
    /** It has just been made, and no timer has run out since. */
    private boolean boots = true;
    /** The election timer starts anew. */
    private boolean restart = true;
    private boolean leads;

    Main(Node node) {
        this.node = node;
        tasks = new Tasks(node.heartbeat());
        patience = Math.max(1, node.electionMin() / node.heartbeat());
        RaftConfig config = RaftConfig.newBuilder().setLeaderHeartbeatPeriodSecs(1)
                .setLeaderHeartbeatTimeoutSecs(patience).setLeaderElectionTimeoutMillis(1000 * patience)
                .setRaftNodeReportPublishPeriodSecs(Integer.MAX_VALUE).build();
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder().setGroupId("").setConfig(config)
                .setExecutor(tasks).setClock(tasks).setRandom(new Random(node.seed()))
                .setTransport(this).setStore(this).setStateMachine(this);
        List<RaftEndpoint> voters = Messages.endpoints(node.members().voters());
        List<RaftEndpoint> members = new ArrayList<>(voters);
        members.addAll(Messages.endpoints(node.members().learners()));
        if (node.disk().term() == 0) {
            builder.setLocalEndpoint(new Messages.Name(node.name())).setInitialGroupMembers(members, voters);
        } else {
            builder.setRestoredState(restored(node, members, voters));
        }
        durable = node.disk().entries().size();
        raft = builder.build();
        raft.start();
        tasks.run();
    }

    private static RestoredRaftState restored(Node node, List<RaftEndpoint> members, List<RaftEndpoint> voters) {
        RaftModelFactory make = new DefaultRaftModelFactory();
        Node.Disk disk = node.disk();
        List<LogEntry> log = new ArrayList<>();
        for (Entry e : disk.entries()) {
            log.add(make.createLogEntryBuilder().setIndex(log.size() + 1).setTerm((int) e.term())
                    .setOperation(Messages.operation(e)).build());
        }
        RaftEndpoint vote = disk.vote().isEmpty() ? null : new Messages.Name(disk.vote());
        return new RestoredRaftState(
                make.createRaftEndpointPersistentStateBuilder().setLocalEndpoint(new Messages.Name(node.name()))
                        .setVoting(node.members().voters().contains(node.name())).build(),
                make.createRaftGroupMembersViewBuilder().setLogIndex(0).setMembers(members)
                        .setVotingMembers(voters).build(),
                make.createRaftTermPersistentStateBuilder().setTerm((int) disk.term()).setVotedFor(vote).build(),
                null, log);
    }

    // ---- what happens to the node ----

    @Override
    public void receive(Message message) {
        RaftMessage m = (RaftMessage) Messages.unpack(message.raw());
        restart |= m instanceof AppendEntriesRequest;
        raft.handle(m);
        tasks.run();
    }

    @Override
    public void timer(RaftTimer timer) {
        boots = false;
        restart = true;
        tasks.passUntil(timer == RaftTimer.HEARTBEAT ? tasks.nextDue() : tasks.millis() + 1000 * patience + 1);
    }

    @Override
    public void written(EntryId last) {
        writing--;
        durable = last.index();
        if (writing == 0) {
            tasks.runFlushes();
        }
    }

    @Override
    public void propose(byte[] data) {
        ask(raft.replicate(new String(data, StandardCharsets.UTF_8)));
    }

    @Override
    public void transfer(String to) {
        String other = node.members().voters().stream().filter(n -> !n.equals(node.name())).findFirst().orElse("");
        ask(raft.transferLeadership(new Messages.Name(to.isEmpty() ? other : to)));
    }

    @Override
    public void read(long ticket, boolean lease) {
        QueryPolicy policy = lease ? QueryPolicy.LEADER_LEASE : QueryPolicy.LINEARIZABLE;
        ask(raft.query(new Query(ticket), policy, Optional.empty(), Optional.empty()));
    }

    @Override
    public void change(long ticket, String change, String who, Members members) {
        MembershipChangeMode mode = switch (change) {
            case "add_learner" -> MembershipChangeMode.ADD_LEARNER;
            case "remove" -> MembershipChangeMode.REMOVE_MEMBER;
            default -> MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER;
        };
        long since = raft.getCommittedMembers().getLogIndex();
        ask(raft.changeMembership(new Messages.Name(who), mode, since)
                .whenComplete((done, error) -> {
                    if (error == null) {
                        todo.add(a -> a.done(ticket));
                    }
                }));
    }

    private void ask(CompletableFuture<?> done) {
        tasks.run();
        if (done.isCompletedExceptionally()) {
            throw new Refusal(state().leader() == null ? Refusal.NO_LEADER_YET : Refusal.NOT_LEADER);
        }
    }

    private RaftState state() {
        return ((RaftNodeImpl) raft).state();
    }

    // ---- what the library wants then ----

    @Override
    public void answer(Answer answer) {
        if (writing == 0 && !writes && tasks.hasFlushes()) {
            tasks.runFlushes();
        }
        RaftState s = state();
        boolean asks = s.preCandidateState() != null && !boots;
        String role = asks ? "pre_candidate" : s.role().name().toLowerCase(Locale.ROOT);
        // The library waits in flush() for the disk. Here that returns at once, and so a sole voter would
        // commit what no disk has.
        long commit = s.votingMemberCount() == 1 ? Math.min(s.commitIndex(), durable) : s.commitIndex();
        answer.state(role, s.term(), Messages.name(s.votedEndpoint()), Messages.name(s.leader()), commit);
        answer.members(Messages.members(s.members(), s.votingMembers()));
        todo.forEach(wanted -> wanted.accept(answer));
        todo.clear();
        writing += writes ? 1 : 0;
        writes = false;
        tellTimers(answer, role.equals("leader"));
    }

    private void tellTimers(Answer answer, boolean leadsNow) {
        if (leadsNow != leads) {
            answer.stopTimer(leads ? RaftTimer.HEARTBEAT : RaftTimer.ELECTION);
        }
        if (leadsNow) { // its tasks come at their own times
            answer.startTimer(RaftTimer.HEARTBEAT, tasks.untilNext(), tasks.untilNext());
        } else if (leads || restart) {
            answer.startTimer(RaftTimer.ELECTION);
        }
        leads = leadsNow;
        restart = false;
    }

    // ---- Transport ----

    @Override
    public void send(RaftEndpoint to, RaftMessage message) {
        if (!boots || !(message instanceof io.microraft.model.message.PreVoteRequest)) {
            byte[] raw = Messages.pack(message); // now: the library may change it
            todo.add(a -> Messages.send(message, Messages.name(to), raw, a));
        } // else it stands for election as soon as it is made: the first timeout does that here
    }

    @Override
    public boolean isReachable(RaftEndpoint endpoint) {
        return true;
    }

    // ---- RaftStore ----

    private void write(Consumer<Answer> what) {
        writes = true;
        todo.add(what);
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
        write(a -> a.save(state.getTerm(), Messages.name(state.getVotedFor())));
    }

    @Override
    public void persistLogEntries(List<LogEntry> log) {
        List<LogEntry> entries = List.copyOf(log);
        if (!entries.isEmpty()) {
            write(a -> a.append(entries.get(0).getIndex(), Messages.entries(entries)));
        }
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        write(a -> a.append(index, List.of()));
    }

    @Override
    public void flush() {} // written() says when that is done

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {}

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {}

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {}

    @Override
    public void truncateLogEntriesUntil(long index) {}

    @Override
    public void deleteSnapshotChunks(long index, int chunks) {}

    // ---- StateMachine: the application is the simulator's ----

    @Override
    public Object runOperation(long index, Object operation) {
        if (operation instanceof Query query) {
            todo.add(a -> a.ready(query.ticket, index));
        }
        return null;
    }

    @Override
    public Object getNewTermOperation() {
        return "";
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {}

    @Override
    public void installSnapshot(long index, List<Object> chunks) {}
}
