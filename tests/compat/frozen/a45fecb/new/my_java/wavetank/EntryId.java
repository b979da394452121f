package wavetank;

/** The place of an entry in the log, "3@2" in traces; 0@0 is the place before the first. */
public record EntryId(long index, long term) {
    @Override
    public String toString() {
        return index + "@" + term;
    }

    static EntryId of(String text) {
        int at = text.indexOf('@');
        return new EntryId(Long.parseLong(text.substring(0, at)), Long.parseLong(text.substring(at + 1)));
    }
}
