package wavetank;

/** The application as it was after the entry `last`; data stands for its state. */
public record Snapshot(EntryId last, Members members, byte[] data) {}
