package tinyraft;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A tiny Raft to begin with: elections, replication and snapshots (Ongaro's thesis, 3 and 5). Put your
 * own library in its place.
 *
 * <p>This one knows no network, no disk and no clock: after each call the caller saves, applies,
 * sends and waits as {@link #takeReady} says.
 */
public final class Raft {
    /** data: empty for the leader's own, at the start of its term. */
    public record Entry(long term, byte[] data) implements Serializable {}

    /** The state machine after the entry at index. */
    public record Snapshot(long index, long term, Serializable state) implements Serializable {
        public static final Snapshot NONE = new Snapshot(0, 0, null);
    }

    /**
     * index: of the last entry (RequestVote), of the one before `entries` (AppendEntries), or up to
     * where both logs agree, or may agree (AppendEntriesReply).
     */
    public record Message(String type, String from, String to, long term, long index, long indexTerm,
            boolean yes, long commit, List<Entry> entries, Snapshot snapshot) implements Serializable {}

    /** What is to be done, in this order. */
    public static final class Ready {
        /** Term and vote have changed. */
        public boolean saveState;
        /** The leader's snapshot replaces the whole log. */
        public boolean saveSnapshot;
        /** The log has changed from this index on; 0: it has not. */
        public long saveFrom;
        /** They leave once all that is saved; AppendEntries need not wait for the log. */
        public final List<Message> messages = new ArrayList<>();
        /** For the state machine, before the entries; null: none. */
        public Snapshot restore;
        /** The committed entries for the state machine, by index. */
        public final SortedMap<Long, Entry> apply = new TreeMap<>();
        /** As a leader the one for heartbeats, else the one for elections. */
        public boolean restartTimer;
    }

    private final String name;
    private final List<String> voters;
    private Snapshot snapshot;
    /** The entries after the snapshot. */
    private final List<Entry> log = new ArrayList<>();
    private long term;
    private String vote;
    private String role = "follower";
    private String leader = "";
    private long commit;
    private long applied;
    /** So many writes are not on the disk yet. */
    private int writing;
    /** The disk has the own log up to here. */
    private long saved;
    private final Set<String> votes = new HashSet<>();
    private final Map<String, Long> next = new HashMap<>();
    private final Map<String, Long> match = new HashMap<>();
    private Ready ready = new Ready();

    public Raft(String name, List<String> voters, long term, String vote, Snapshot snapshot, List<Entry> log) {
        this.name = name;
        this.voters = voters;
        this.term = term;
        this.vote = vote;
        restore(snapshot);
        this.log.addAll(log);
        saved = last();
        ready.restartTimer = true;
    }

    public String role() {
        return role;
    }

    public long term() {
        return term;
    }

    public String vote() {
        return vote;
    }

    public String leader() {
        return leader;
    }

    public long commit() {
        return commit;
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    /** A leader's match index for each other server. */
    public Map<String, Long> matches() {
        Map<String, Long> others = new HashMap<>(match);
        others.remove(name);
        return others;
    }

    public List<Entry> logFrom(long index) {
        return new ArrayList<>(log.subList(place(index), log.size()));
    }

    public Ready takeReady() {
        Ready taken = ready;
        ready = new Ready();
        if (taken.saveState || taken.saveSnapshot || taken.saveFrom > 0) {
            writing++;
        }
        for (long index = applied + 1; index <= commit; index++) {
            taken.apply.put(index, log.get(place(index)));
        }
        applied = commit;
        return taken;
    }

    // ---- what happens to it ----

    /** No leader was heard for an election timeout. */
    public void campaign() {
        if (role.equals("leader")) {
            return;
        }
        enter(term + 1, "candidate", name);
        votes.clear();
        ready.restartTimer = true;
        for (String to : voters) {
            if (!to.equals(name)) {
                send("RequestVote", to, last(), termAt(last()), false, List.of());
            }
        }
    }

    /** The time for heartbeats has come. */
    public void heartbeat() {
        if (role.equals("leader")) {
            ready.restartTimer = true;
            replicate();
        }
    }

    /** Whether this server leads, and has taken the command. */
    public boolean propose(byte[] data) {
        if (!role.equals("leader")) {
            return false;
        }
        append(last() + 1, new Entry(term, data));
        replicate();
        return true;
    }

    /** Drops the entries that a snapshot of the state machine covers. */
    public void compact(Snapshot taken) {
        log.subList(0, place(taken.index + 1)).clear();
        snapshot = taken;
    }

    /** The disk has the next write, and the log up to this entry. */
    public void saved(long index, long indexTerm) {
        writing--;
        if (has(index, indexTerm)) { // else another entry has taken its place
            saved = Math.max(saved, index);
        }
        count();
    }

    public void receive(Message m) {
        if (m.term > term) {
            enter(m.term, "follower", "");
        }
        switch (m.type) {
            case "RequestVote" -> onRequestVote(m);
            case "RequestVoteReply" -> {
                if (m.yes && m.term == term && role.equals("candidate")) {
                    votes.add(m.from);
                    count();
                }
            }
            case "AppendEntries" -> onAppendEntries(m);
            case "InstallSnapshot" -> onInstallSnapshot(m);
            default -> onAppendEntriesReply(m);
        }
    }

    private void onRequestVote(Message m) {
        long lastTerm = termAt(last());
        boolean complete = m.indexTerm > lastTerm || m.indexTerm == lastTerm && m.index >= last();
        boolean yes = m.term == term && complete && (vote.isEmpty() || vote.equals(m.from));
        if (yes) {
            ready.saveState |= vote.isEmpty();
            ready.restartTimer = true;
            vote = m.from;
        }
        send("RequestVoteReply", m.from, 0, 0, yes, List.of());
    }

    /** Whether the sender leads the current term. */
    private boolean follow(Message m) {
        if (m.term == term) {
            role = "follower";
            leader = m.from;
            ready.restartTimer = true;
        }
        return m.term == term;
    }

    /** It needs no reply, because an AppendEntries follows. */
    private void onInstallSnapshot(Message m) {
        if (follow(m) && m.snapshot.index > commit && !has(m.snapshot.index, m.snapshot.term)) {
            restore(m.snapshot);
            saved = 0;
            ready.saveFrom = 0;
            ready.saveSnapshot = true;
        }
    }

    private void onAppendEntries(Message m) {
        if (!follow(m)) {
            send("AppendEntriesReply", m.from, 0, 0, false, List.of());
            return;
        }
        if (m.index < snapshot.index) { // committed entries are the same in every log
            send("AppendEntriesReply", m.from, commit, 0, true, List.of());
            return;
        }
        if (!has(m.index, m.indexTerm)) {
            send("AppendEntriesReply", m.from, Math.min(m.index - 1, last()), 0, false, List.of());
            return;
        }
        long index = m.index;
        for (Entry entry : m.entries) {
            index++;
            if (!has(index, entry.term)) {
                append(index, entry);
            }
        }
        commit = Math.max(commit, Math.min(m.commit, index));
        send("AppendEntriesReply", m.from, index, 0, true, List.of());
    }

    private void onAppendEntriesReply(Message m) {
        if (!role.equals("leader") || m.term < term) {
            return;
        }
        if (m.yes) {
            match.merge(m.from, m.index, Math::max);
            next.put(m.from, match.get(m.from) + 1);
            count();
        } else {
            next.put(m.from, m.index + 1);
        }
        if (next.get(m.from) <= last()) {
            replicateTo(m.from);
        }
    }

    // ---- what it does ----

    private long last() {
        return snapshot.index + log.size();
    }

    private int place(long index) {
        return (int) (index - snapshot.index - 1);
    }

    private long termAt(long index) {
        return index == snapshot.index ? snapshot.term : log.get(place(index)).term;
    }

    private boolean has(long index, long indexTerm) {
        return index >= snapshot.index && index <= last() && termAt(index) == indexTerm;
    }

    private void restore(Snapshot restored) {
        log.clear();
        snapshot = restored;
        commit = restored.index;
        applied = restored.index;
        ready.restore = restored.index > 0 ? restored : null;
    }

    private void send(String type, String to, long index, long indexTerm, boolean yes, List<Entry> entries) {
        Snapshot sent = type.equals("InstallSnapshot") ? snapshot : null;
        ready.messages.add(new Message(type, name, to, term, index, indexTerm, yes, commit, entries, sent));
    }

    private void enter(long newTerm, String newRole, String newVote) {
        ready.restartTimer |= role.equals("leader");
        ready.saveState = true;
        term = newTerm;
        role = newRole;
        vote = newVote;
        leader = "";
    }

    /** What stood there and behind goes. */
    private void append(long index, Entry entry) {
        log.subList(place(index), log.size()).clear();
        log.add(entry);
        saved = Math.min(saved, index - 1);
        ready.saveFrom = ready.saveFrom == 0 ? index : Math.min(ready.saveFrom, index);
    }

    private void replicate() {
        for (String to : voters) {
            if (!to.equals(name)) {
                replicateTo(to);
            }
        }
    }

    private void replicateTo(String to) {
        long prev = next.get(to) - 1;
        if (prev < snapshot.index) {
            send("InstallSnapshot", to, snapshot.index, snapshot.term, false, List.of());
            prev = snapshot.index;
        }
        send("AppendEntries", to, prev, termAt(prev), false, logFrom(prev + 1));
    }

    /**
     * Whether a majority has elected this server, or has its entries. Its own vote and its own log
     * count once they are on the disk; whoever answers was asked after the vote was.
     */
    private void count() {
        int majority = voters.size() / 2 + 1;
        if (role.equals("candidate") && (writing == 0 || !votes.isEmpty()) && votes.size() + 1 >= majority) {
            role = "leader";
            leader = name;
            ready.restartTimer = true;
            for (String voter : voters) {
                next.put(voter, last() + 1);
                match.put(voter, 0L);
            }
            propose(new byte[0]); // without it, older entries would not be committed (thesis 3.6.2)
        }
        if (!role.equals("leader")) {
            return;
        }
        match.put(name, saved);
        List<Long> all = new ArrayList<>(match.values());
        all.sort(null);
        long index = all.get(all.size() - majority);
        if (index > commit && termAt(index) == term) {
            commit = index;
        }
    }
}
