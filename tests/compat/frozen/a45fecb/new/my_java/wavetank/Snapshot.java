package wavetank;

/**
 * The application as it was after the entry `last`; data stands for its state.
 *
 * @param extra any bytes that the disk keeps with it, such as your own state machine
 */
public record Snapshot(EntryId last, Members members, byte[] data, byte[] extra) {
    private static final byte[] NO_EXTRA = {};

    public Snapshot(EntryId last, Members members, byte[] data) {
        this(last, members, data, NO_EXTRA);
    }
}
