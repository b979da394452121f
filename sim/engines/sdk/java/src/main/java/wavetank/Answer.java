package wavetank;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** How the node stands, and what it wants, in the order in which it shall be done. */
public final class Answer {
    final Map<String, Object> fields = new LinkedHashMap<>();
    private final List<Map<String, Object>> todo = new ArrayList<>();

    Answer() {
        fields.put("do", todo);
    }

    private Map<String, Object> add(String what) {
        Map<String, Object> action = new LinkedHashMap<>();
        action.put("do", what);
        todo.add(action);
        return action;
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

        /** What must be on the disk before it leaves; without this: all that was written so far. */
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

    /** Writes a snapshot that came from the leader; it replaces log and application. */
    public void install(Snapshot snapshot) {
        Map<String, Object> action = add("install");
        action.put("last", snapshot.last());
        action.put("members", snapshot.members());
        action.put("data", new String(snapshot.data(), StandardCharsets.UTF_8));
    }

    /** Drops the log up to here, in the answer to {@link Server#snapshot}. */
    public void compact(EntryId last) {
        add("compact").put("last", last);
    }

    /** A read may be answered as soon as the entry at index is applied. */
    public void ready(long ticket, long index) {
        Map<String, Object> action = add("ready");
        action.put("ticket", ticket);
        action.put("index", index);
    }

    /** Fails the read or change of an earlier call, for example after a lost leadership. */
    public void refuse(long ticket, String why) {
        Map<String, Object> action = add("refuse");
        action.put("ticket", ticket);
        action.put("why", why);
    }

    /** A change of members has come to its end. */
    public void done(long ticket) {
        add("done").put("ticket", ticket);
    }
}
