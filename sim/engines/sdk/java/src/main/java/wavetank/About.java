package wavetank;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** What Wavetank should know about your library. */
public final class About {
    final Map<String, Map<String, String>> messages = new LinkedHashMap<>();
    final List<String> can = new ArrayList<>();
    final List<String> cannot = new ArrayList<>();
    final Map<String, Object> fields = new LinkedHashMap<>();
    Runnable forgetRun = () -> {};
    BiFunction<Node, Members, Snapshot> forceConfig;

    /** name: one word, by which scenarios know it. */
    public About(String name, String version) {
        fields.put("name", name);
        fields.put("version", version);
    }

    /**
     * A type of message, and its values, each with its kind: "prev entry", "commit number".
     *
     * <p>Wavetank shows them in pictures and reports. With the names of the thesis (RequestVote,
     * AppendEntries, ...) scenarios know them, too. Kinds and their types: number long, yesno
     * boolean, entry {@link EntryId}, entries a list of {@link Entry}, members {@link Members}, bytes
     * byte[].
     */
    public About message(String type, String... values) {
        Map<String, String> kinds = new LinkedHashMap<>();
        for (String value : values) {
            String[] two = value.trim().split(" +");
            if (two.length != 2) {
                throw new IllegalArgumentException(
                        type + ": \"" + value + "\" is not a name and a kind, such as \"commit number\"");
            }
            kinds.put(two[0], two[1]);
        }
        messages.put(type, kinds);
        return this;
    }

    /**
     * What else your {@link Server} does. Its methods show the calls and answers, so leave those out.
     * <!-- generated:words -->
     * Calls: campaign, step_down, transfer, change, read, snapshot, shutdown.
     * Features: lease_read, mirrors_memory, follower_reads, learners, demote, joint, pre_vote,
     * check_quorum, forged, disruption_guard, busy, concurrent_shutdown, applied, answers,
     * watch_unknown, timers, match, force_config, storage_errors, own_files, syncs, folder_syncs,
     * calls, status.
     * Limits that it keeps: batch_max, batch_bytes_max, pipeline_max, inflight_bytes_max, log_max,
     * catch_up_rounds.
     * <!-- generated:end -->
     * With busy, {@link Server#answer} is called only after the last message of a busy server. With
     * applied, answers have {@link Answer#applied} and {@link Answer#restored}; with match, a leader's
     * have {@link Answer#match}. With follower_reads, a follower answers a read itself.
     */
    public About can(String... words) {
        can.addAll(List.of(words));
        return this;
    }

    /** The checks to turn off, such as storage_errors (docs/reference/not_judged.md). */
    public About cannot(String... words) {
        cannot.addAll(List.of(words));
        return this;
    }

    /** A change of members counts once its entry is "appended" (as without this), "durable" or "applied". */
    public About membersCount(String when) {
        fields.put("members_count", when);
        return this;
    }

    /** Like {@link #reset()}, for an adapter with state outside the servers, which forget clears after each run. */
    public About reset(Runnable forget) {
        forgetRun = forget;
        return reset();
    }

    /**
     * Recovers the disk of a node that is down with other members, as an operator's tool does. It returns a
     * snapshot at the last entry that the library keeps, whose data is ignored, or throws a {@link Refusal}.
     */
    public About forceConfig(BiFunction<Node, Members, Snapshot> force) {
        forceConfig = force;
        return can("force_config");
    }

    /** Where the adapter departs from the library's defaults, such as "PreVote=true if pre_vote=on". */
    public About settings(String... settings) {
        fields.put("settings", List.of(settings));
        return this;
    }

    /** Other legal ways to use the library (at most 16 words), which {@link Node#modes} turns on. */
    public About modes(String... modes) {
        fields.put("modes", List.of(modes));
        return this;
    }

    /** Ties own_files and syncs to one of {@link #modes}, so that other runs keep the simulated disk. */
    public About ownFilesMode(String mode) {
        fields.put("own_files_mode", mode);
        return this;
    }

    /** All names that {@link Wavetank#sometimes} is called with (at most 64). */
    public About sometimes(String... names) {
        fields.put("sometimes", List.of(names));
        return this;
    }

    // generated:flags

    /** A new leader appends no entry (thesis 3.6.2), so Wavetank proposes one. */
    public About hasNoNoop() {
        fields.put("no_op", false);
        return this;
    }

    /** A node always refuses votes while it hears a leader (thesis 4.2.3). */
    public About alwaysGuardsLeader() {
        fields.put("always_guards_leader", true);
        return this;
    }

    /** A leader always steps down when it hears no quorum (thesis 6.2). */
    public About alwaysChecksQuorum() {
        fields.put("always_checks_quorum", true);
        return this;
    }

    /** Elections always begin with a pre-vote (thesis 9.6). */
    public About alwaysPreVote() {
        fields.put("always_pre_vote", true);
        return this;
    }

    /** Each write is durable before the next action of the same call. */
    public About synchronousWrites() {
        fields.put("synchronous_writes", true);
        return this;
    }

    /** The library needs links that may lose messages, but never reorder or duplicate them. */
    public About orderedLinks() {
        fields.put("ordered_links", true);
        return this;
    }

    /**
     * Half of an even number of voters can commit. This can be unsafe during membership changes,
     * which Wavetank still reports.
     */
    public About commitsWithHalf() {
        fields.put("commits_with_half", true);
        return this;
    }

    /** A node shuts down when it learns of its removal, so it cannot be added again. */
    public About stopsWhenRemoved() {
        fields.put("stops_when_removed", true);
        return this;
    }

    /** The library documents that its lease reads can be stale, so such a read is no finding. */
    public About staleLeaseReads() {
        fields.put("stale_lease_reads", true);
        return this;
    }

    /**
     * With {@code lease_reads}, every read uses the lease, so a clock fault excuses any stale read.
     */
    public About leasesAllReads() {
        fields.put("leases_all_reads", true);
        return this;
    }

    /** Within a term, a node may vote again for a node that is later in the cluster's list. */
    public About leadersOrderedByNode() {
        fields.put("leaders_ordered_by_node", true);
        return this;
    }

    /** A follower saves the leader of its term in place of its vote. */
    public About storesLeaderAsVote() {
        fields.put("stores_leader_as_vote", true);
        return this;
    }

    /** A leader that restarts may lead the same term again without an election. */
    public About leaderResumes() {
        fields.put("leader_resumes", true);
        return this;
    }

    /** Runs may differ, so Wavetank does not compare them. */
    public About isUnrepeatable() {
        fields.put("deterministic", false);
        return this;
    }

    /** All state is in the nodes, so one process can serve many runs of a search. */
    public About reset() {
        fields.put("reset", true);
        return this;
    }

    /**
     * A node's answers depend only on the calls to it since its start, so Wavetank may remember
     * them. Nodes must then share no state.
     */
    public About independentNodes() {
        fields.put("independent_nodes", true);
        return this;
    }

    /**
     * {@code raw} has the bytes that the library itself would send, so a mixed cluster judges its
     * encoding.
     */
    public About ownEncoding() {
        fields.put("own_encoding", true);
        return this;
    }

    // generated:end

    Map<String, Object> greeting() {
        Map<String, Object> greeting = new LinkedHashMap<>();
        greeting.put("protocol", 1L);
        greeting.put("processes", "one");
        greeting.put("debugger", "ide");
        greeting.putAll(fields);
        greeting.put("can", can.stream().distinct().filter(word -> !cannot.contains(word)).toList());
        greeting.put("cannot", cannot);
        greeting.put("messages", messages);
        return greeting;
    }
}
