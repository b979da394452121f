package wavetank;

/**
 * One node while it runs. It is dropped when the node crashes, and made anew from what the disk kept.
 *
 * <p>A {@link Refusal} says why a call came to nothing. After each call {@link #answer} is called.
 */
public interface Server {
    /** A message of another node arrived. */
    void receive(Message message);

    /** A timer that {@link Answer#startTimer} started has run out. */
    void timer(RaftTimer timer);

    /**
     * The next write is on the disk, and the log up to last. One write is all that one answer asked
     * for by save, append and install.
     */
    void written(EntryId last);

    /** A client's command, to be appended as it is. */
    void propose(byte[] data);

    /** Says how the library stands, and what it wants to be done since the last call. */
    void answer(Answer answer);

    /**
     * Takes the place of {@link #propose}. It ends the proposal with {@link Answer#done} or
     * {@link Answer#refuse}, and Wavetank judges that answer.
     */
    default void proposeWithTicket(long ticket, byte[] data) {
        propose(data);
    }

    /** The time of {@link Answer#wakeAt} has come. */
    default void wake() {}

    /** The node crashed, or the run ended. Release what it holds, such as threads. */
    default void onStop() {}

    // Write these as well if your library can do it. Wavetank uses each that you write.

    /** The node's state in the library's own terms, for the debugger. It must change nothing. */
    default String status() {
        throw new UnsupportedOperationException("status");
    }

    // generated:calls

    /** Start an election now. */
    default void campaign() {
        throw new UnsupportedOperationException("campaign");
    }

    /** Give up leadership. */
    default void stepDown() {
        throw new UnsupportedOperationException("step_down");
    }

    /**
     * Shut down cleanly. Earlier writes are durable and confirmed. The answer may write and send,
     * and then the node is stopped.
     */
    default void shutdown() {
        throw new UnsupportedOperationException("shutdown");
    }

    // generated:end

    /** Hands leadership over; to "": whoever is furthest. */
    default void transfer(String to) {
        throw new UnsupportedOperationException("transfer");
    }

    /** {@link Answer#ready} says when it may be answered; with a lease the others need not be asked. */
    default void read(long ticket, boolean lease) {
        throw new UnsupportedOperationException("read");
    }

    /**
     * Changes the members; {@link Answer#done} says when that has come to its end.
     *
     * @param change add_voter, add_learner, promote, demote, remove: who; reconfigure: members; leave
     */
    default void change(long ticket, String change, String who, Members members) {
        throw new UnsupportedOperationException("change");
    }

    /**
     * In a run with {@link OwnFiles#folder}, this shows the library's term, vote, log and snapshot after each
     * {@link #answer}, which then reports no writes. With null, it reports them itself.
     */
    default Node.Disk stored() {
        return null;
    }

    /** The application was saved: the log may go up to there, and {@link Answer#compact} says so. */
    default void snapshot(Snapshot snapshot) {
        throw new UnsupportedOperationException("snapshot");
    }
}
