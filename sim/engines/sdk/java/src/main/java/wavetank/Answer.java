package wavetank;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** How the node stands, and what it wants, in the order in which it shall be done. */
public final class Answer {
    final Map<String, Object> fields = new LinkedHashMap<>();
    private final List<Map<String, Object>> todo = new ArrayList<>();

    Answer() {
        fields.put("do", todo);
    }

    Map<String, Object> add(String what) {
        Map<String, Object> action = new LinkedHashMap<>();
        action.put("do", what);
        todo.add(action);
        switch (what) {
            case "send", "save", "append", "install", "compact" -> StorageErrors.goOn();
            default -> {}
        }
        return action;
    }

    /** The next {@link OwnFiles#sync} of this call stands here, so earlier messages do not wait for it. */
    public void synced() {
        if (OwnFiles.placeSync()) {
            add("sync");
        }
    }

    void addFirst(List<Map<String, Object>> actions) {
        todo.addAll(0, actions);
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** role: follower, pre_candidate, candidate, leader; vote and leader: "" is nobody. */
    public void state(String role, long term, String vote, String leader, long commit) {
        fields.put("role", role);
        fields.put("term", term);
        fields.put("vote", vote);
        fields.put("leader", leader);
        fields.put("commit", commit);
    }

    /** Those in force, if they can change. */
    public void members(Members members) {
        fields.put("members", members);
    }

    /** To whom the node hands leadership over; "": nobody. */
    public void transferring(String to) {
        fields.put("transferring", to);
    }

    /** A leader's match index for each other node, if {@link About#can} has match. */
    public void match(Map<String, Long> indexes) {
        fields.put("match", new TreeMap<>(indexes));
    }

    /** Ends the run as not applicable: the library cannot do `what`, such as "run alone". */
    public void unsupported(String what) {
        fields.put("unsupported", what);
    }

    /** Writes term and vote. */
    public void save(long term, String vote) {
        Map<String, Object> action = add("save");
        action.put("term", term);
        action.put("vote", vote);
    }

    /**
     * The same with the commit index. Where members count once a change is applied it must be saved,
     * too, or a node comes back with members of old.
     */
    public void save(long term, String vote, long commit) {
        save(term, vote);
        todo.get(todo.size() - 1).put("commit", commit);
    }

    /** The same with any bytes that the disk keeps with term and vote. */
    public void save(long term, String vote, long commit, byte[] extra) {
        save(term, vote, commit);
        Json.putExtra(todo.get(todo.size() - 1), extra);
    }

    /** Writes entries; they replace all that stood from index on. */
    public void append(long index, List<Entry> entries) {
        Map<String, Object> action = add("append");
        action.put("index", index);
        action.put("entries", entries);
    }

    /** Sends a message; raw: the library's own bytes, which arrive as they are, or none. */
    public Send send(String to, String type, long term, byte[] raw) {
        Map<String, Object> action = add("send");
        action.put("to", to);
        action.put("type", type);
        action.put("term", term);
        if (raw.length > 0) {
            action.put("raw", raw);
        }
        return new Send(action);
    }

    /** A message on its way out. */
    public static final class Send {
        private final Map<String, Object> action;

        private Send(Map<String, Object> action) {
            this.action = action;
        }

        /** A value that {@link About#message} names, for people. */
        public Send with(String name, Object value) {
            action.put(name, value);
            return this;
        }

        /** What the library waits for before it sends. Only with synchronous writes or own files may it be left out. */
        public Send after(After after) {
            action.put("after", word(after));
            return this;
        }
    }

    /** Starts a timer anew. It runs out once; the simulator draws when. */
    public void startTimer(RaftTimer timer) {
        add("timer").put("timer", word(timer));
    }

    /** The same with a time of the library's own, between the two, in microseconds. */
    public void startTimer(RaftTimer timer, long min, long max) {
        startTimer(timer);
        todo.get(todo.size() - 1).put("min", min);
        todo.get(todo.size() - 1).put("max", max);
    }

    public void stopTimer(RaftTimer timer) {
        startTimer(timer);
        todo.get(todo.size() - 1).put("stop", true);
    }

    /** Asks for {@link Server#wake} at this time of {@link Wavetank#now}. It replaces an earlier request. */
    public void wakeAt(long at) {
        add("wake").put("at", at);
    }

    /** Cancels the request of {@link #wakeAt}. */
    public void stopWake() {
        add("wake").put("stop", true);
    }

    /** Asks for a call of {@link Server#snapshot}, because the last snapshot does not serve a peer. */
    public void wantSnapshot() {
        add("want_snapshot");
    }

    /** Writes a snapshot that came from the leader; it replaces log and application. */
    public void install(Snapshot snapshot) {
        Map<String, Object> action = add("install");
        action.put("last", snapshot.last());
        action.put("members", snapshot.members());
        action.put("data", new String(snapshot.data(), StandardCharsets.UTF_8));
        Json.putExtra(action, snapshot.extra());
    }

    void forced(Snapshot made) {
        Map<String, Object> action = add("forced");
        action.put("last", made.last());
        action.put("members", made.members());
        Json.putExtra(action, made.extra());
    }

    /** Drops the log up to here, in the answer to {@link Server#snapshot}. */
    public void compact(EntryId last) {
        add("compact").put("last", last);
    }

    /** The same with any bytes that the disk keeps with the snapshot, such as your own state machine. */
    public void compact(EntryId last, byte[] extra) {
        compact(last);
        Json.putExtra(todo.get(todo.size() - 1), extra);
    }

    /**
     * The library handed this entry to its state machine, if {@link About#can} has applied. Report it
     * from there, never from the commit index.
     *
     * @param data the command; empty for an entry without one, which may also be left out
     * @param digest at most 128 bytes that stand for the state afterwards; "": none
     */
    public void applied(long index, byte[] data, String digest) {
        addMachineStep("applied", index, data, digest);
    }

    /** The same with the entry's term. */
    public void applied(EntryId entry, byte[] data, String digest) {
        addMachineStep("applied", entry.index(), data, digest).put("term", entry.term());
    }

    /**
     * The state machine loaded the snapshot that ends at index, also at a start.
     *
     * @param data that of the call {@link Server#snapshot}, or empty
     * @param digest as for {@link #applied}
     */
    public void restored(long index, byte[] data, String digest) {
        addMachineStep("restored", index, data, digest);
    }

    private Map<String, Object> addMachineStep(String what, long index, byte[] data, String digest) {
        Map<String, Object> action = add(what);
        action.put("index", index);
        if (data.length > 0) {
            action.put("data", new String(data, StandardCharsets.UTF_8));
        }
        if (!digest.isEmpty()) {
            action.put("digest", digest);
        }
        return action;
    }

    /** A read may be answered as soon as the entry at index is applied. */
    public void ready(long ticket, long index) {
        Map<String, Object> action = add("ready");
        action.put("ticket", ticket);
        action.put("index", index);
    }

    /**
     * Fails the request of an earlier call, for example after a lost leadership. With "answers", every
     * reason but {@link Refusal#UNKNOWN} promises that a proposal never takes effect.
     */
    public void refuse(long ticket, String why) {
        Map<String, Object> action = add("refuse");
        action.put("ticket", ticket);
        action.put("why", why);
    }

    /** A change of members has come to its end, or with "answers" a proposal has succeeded. */
    public void done(long ticket) {
        add("done").put("ticket", ticket);
    }

    /** The same for a proposal whose index the library tells its caller. */
    public void doneAt(long ticket, long index) {
        Map<String, Object> action = add("done");
        action.put("ticket", ticket);
        action.put("index", index);
    }
}
