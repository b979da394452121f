package wavetank;

/**
 * Why a call came to nothing, for whoever asked or for the reader of the trace. Any other exception
 * ends the run.
 */
public final class Refusal extends RuntimeException {
    public static final String NOT_LEADER = "not_leader";
    public static final String NO_LEADER_YET = "no_leader_yet";
    public static final String CHANGE_IN_PROGRESS = "change_in_progress";
    public static final String NOT_CAUGHT_UP = "not_caught_up";
    public static final String TRANSFERRING = "transferring";
    public static final String UNKNOWN_NODE = "unknown_node";
    public static final String ALREADY_MEMBER = "already_member";
    public static final String LAST_VOTER = "last_voter";
    public static final String LOG_FULL = "log_full";
    public static final String NO_LEASE = "no_lease";
    /** The request may still take effect. */
    public static final String UNKNOWN = "timeout";

    private static final long serialVersionUID = 1L;

    /** One of the words above, or any text. */
    public Refusal(String why) {
        super(why, null, false, false);
    }
}
