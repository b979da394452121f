package wavetank;

/**
 * An entry of the log.
 *
 * @param data a client's command as it was proposed; of a change of members the library's own bytes
 * @param members who is one by a change; null: only applying it shows that
 */
public record Entry(long term, Kind kind, byte[] data, Members members) {
    public enum Kind {
        COMMAND,
        /** A leader's own, at the start of its term. */
        NOOP,
        /** A change of members. */
        CONFIG
    }

    public static Entry command(long term, byte[] data) {
        return new Entry(term, Kind.COMMAND, data, null);
    }

    public static Entry noop(long term) {
        return new Entry(term, Kind.NOOP, new byte[0], null);
    }

    public static Entry config(long term, byte[] data, Members members) {
        return new Entry(term, Kind.CONFIG, data, members);
    }
}
