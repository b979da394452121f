package wavetank;

/** The two clocks of a node that the simulator keeps. */
public enum RaftTimer {
    ELECTION,
    HEARTBEAT
}
