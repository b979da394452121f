package wavetank;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fields of what Wavetank writes; one that is not there is 0, "", false or empty. */
record Call(Map<String, Object> fields) {
    String text(String name) {
        return (String) fields.getOrDefault(name, "");
    }

    long number(String name) {
        return (Long) fields.getOrDefault(name, 0L);
    }

    boolean yes(String name) {
        return (Boolean) fields.getOrDefault(name, false);
    }

    EntryId id(String name) {
        return EntryId.of(text(name));
    }

    byte[] bytes(String name) {
        return Base64.getDecoder().decode(text(name));
    }

    @SuppressWarnings("unchecked")
    <T> List<T> list(String name) {
        return (List<T>) fields.getOrDefault(name, List.of());
    }

    @SuppressWarnings("unchecked")
    Call inner(String name) {
        return new Call((Map<String, Object>) fields.getOrDefault(name, Map.of()));
    }

    Members members(String name) {
        Call m = inner(name);
        return new Members(m.list("voters"), m.list("outgoing"), m.list("learners"), m.yes("manual_leave"));
    }

    List<Entry> entries(String name) {
        return this.<Map<String, Object>>list(name).stream().map(e -> new Call(e)).map(e -> e.entry().withExtra(e.bytes("extra")))
                .toList();
    }

    private Entry entry() {
        return switch (text("kind")) {
            case "noop" -> Entry.noop(number("term"));
            case "config" -> Entry.config(number("term"), bytes("data"),
                    fields.containsKey("members") ? members("members") : null);
            default -> Entry.command(number("term"), text("data").getBytes(StandardCharsets.UTF_8));
        };
    }

    Snapshot snapshot() {
        return new Snapshot(id("last"), members("members"), text("data").getBytes(StandardCharsets.UTF_8),
                bytes("extra"));
    }

    Message message(About about) {
        Map<String, Object> values = new LinkedHashMap<>();
        if (!fields.containsKey("raw")) {
            if (!about.messages.containsKey(text("type"))) { // from another build
                throw new Refusal("not understood: this build has no type " + text("type"));
            }
            about.messages.get(text("type")).forEach((name, kind) -> {
                if (fields.containsKey(name)) {
                    values.put(name, value(name, kind));
                }
            });
        }
        return new Message(text("from"), text("type"), number("term"), bytes("raw"), values);
    }

    private Object value(String name, String kind) {
        return switch (kind) {
            case "entry" -> id(name);
            case "entries" -> entries(name);
            case "members" -> members(name);
            case "bytes" -> bytes(name);
            default -> fields.get(name);
        };
    }

    @SuppressWarnings("unchecked")
    Node node() {
        Call d = inner("disk");
        Snapshot snapshot = d.fields.containsKey("snapshot") ? d.inner("snapshot").snapshot() : null;
        Node.Disk disk = new Node.Disk(d.number("term"), d.text("vote"), d.number("commit"), snapshot,
                d.entries("entries"), d.bytes("extra"));
        List<Long> election = list("election");
        return new Node(text("node"), list("nodes"), members("members"), disk, election.get(0),
                election.get(1), number("heartbeat"), yes("pre_vote"), yes("check_quorum"),
                yes("lease_reads"), yes("disruption_guard"),
                (Map<String, Long>) fields.getOrDefault("limits", Map.of()), number("seed"), list("modes"));
    }
}
