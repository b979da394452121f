package wavetank;

import java.util.List;

/**
 * Who belongs to the cluster.
 *
 * @param outgoing the old voters, during joint consensus
 * @param manualLeave joint consensus goes on until somebody says "leave"
 */
public record Members(List<String> voters, List<String> outgoing, List<String> learners, boolean manualLeave) {
    public Members(List<String> voters) {
        this(voters, List.of(), List.of(), false);
    }
}
