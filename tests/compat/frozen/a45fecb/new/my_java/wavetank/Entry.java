package wavetank;

/**
 * An entry of the log.
 *
 * @param data a client's command as it was proposed; of a change of members the library's own bytes
 * @param members who is one by a change; null: only applying it shows that
 * @param extra any bytes that the disk keeps with the entry
 */
public record Entry(long term, Kind kind, byte[] data, Members members, byte[] extra) {
    public enum Kind {
        COMMAND,
        /** A leader's own, at the start of its term. */
        NOOP,
        /** A change of members. */
        CONFIG
    }

    private static final byte[] NO_EXTRA = {};

    public Entry(long term, Kind kind, byte[] data, Members members) {
        this(term, kind, data, members, NO_EXTRA);
    }

    /** This entry with bytes that the disk keeps with it. */
    public Entry withExtra(byte[] bytes) {
        return new Entry(term, kind, data, members, bytes);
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
