package wavetank;

/** What must be on the disk before a message leaves. */
public enum After {
    /** All that was written before it. */
    WRITES,
    /** Term and vote alone. */
    SAVE,
    /** It leaves at once. */
    NOTHING
}
