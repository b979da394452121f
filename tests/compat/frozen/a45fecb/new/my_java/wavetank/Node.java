package wavetank;

import java.util.List;
import java.util.Map;

/**
 * What a node is told when it starts. Times are microseconds.
 *
 * @param nodes all that there will ever be
 * @param members with an empty log
 * @param disruptionGuard vote for nobody while a leader is heard; only if {@link About#can} has it
 * @param limits those that {@link About#can} has; 0: no limit
 * @param seed for the library's own dice
 * @param modes those of {@link About#modes} that are on
 */
public record Node(String name, List<String> nodes, Members members, Disk disk, long electionMin,
        long electionMax, long heartbeat, boolean preVote, boolean checkQuorum, boolean leaseReads,
        boolean disruptionGuard, Map<String, Long> limits, long seed, List<String> modes) {
    /** A node with no mode on. */
    public Node(String name, List<String> nodes, Members members, Disk disk, long electionMin, long electionMax,
            long heartbeat, boolean preVote, boolean checkQuorum, boolean leaseReads, boolean disruptionGuard,
            Map<String, Long> limits, long seed) {
        this(name, nodes, members, disk, electionMin, electionMax, heartbeat, preVote, checkQuorum, leaseReads,
                disruptionGuard, limits, seed, List.of());
    }

    /**
     * What its disk has kept.
     *
     * @param vote "": none
     * @param commit as {@link Answer#save(long, String, long)} wrote it
     * @param snapshot null: none
     * @param entries behind the snapshot
     * @param extra as {@link Answer#save(long, String, long, byte[])} wrote it
     */
    public record Disk(long term, String vote, long commit, Snapshot snapshot, List<Entry> entries, byte[] extra) {
        private static final byte[] NO_EXTRA = {};

        public Disk(long term, String vote, long commit, Snapshot snapshot, List<Entry> entries) {
            this(term, vote, commit, snapshot, entries, NO_EXTRA);
        }
    }

    /** The number of a node, for libraries that have no names: from 1 on; 0 for "". */
    public int id(String name) {
        return nodes.indexOf(name) + 1;
    }

    /** The node with that number; "" for 0. */
    public String nameOf(int id) {
        return id == 0 ? "" : nodes.get(id - 1);
    }
}
