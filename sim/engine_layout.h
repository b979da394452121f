/* engine_layout.h - the number by which a plug-in proves that it has this program's layout.
 *
 * sim/engine.h includes this header.  A plug-in with another SIM_ENGINE_VERSION is refused.
 *   - The upper 24 bits are a fingerprint of the structs and enums that cross the interface.
 *   - The lower 8 bits are the length of sim_engine in pointers.
 *
 * A new member goes to the end of sim_engine, where it changes that length, and a new constant
 * to the end of its enum.  So neither needs a place in the lists below. */
#ifndef SIM_ENGINE_LAYOUT_H
#define SIM_ENGINE_LAYOUT_H

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression) */
#define SIM_LAYOUT_ENGINE(X, T) \
    X(T, name) X(T, version) X(T, types) X(T, type_count) X(T, members_count) X(T, lacks) \
    X(T, always_guards_leader) X(T, always_checks_quorum) X(T, writes_state_alone) \
    X(T, unrepeatable) X(T, create) X(T, start) X(T, receive) X(T, timer) X(T, persisted) \
    X(T, propose) X(T, outbox) X(T, inspect) X(T, campaign) X(T, step_down) X(T, transfer) \
    X(T, read) X(T, change) X(T, snapshot) X(T, free) X(T, installed) X(T, free_shared) \
    X(T, forget) X(T, app_failed) X(T, app_mended) X(T, membership_of) X(T, config_entry) \
    X(T, message_claim) X(T, bug_names) X(T, bug_texts) X(T, bug_catchers) X(T, explain) X(T, can)
#define SIM_LAYOUT_CONFIG(X, T) \
    X(T, id) X(T, first) X(T, election_min) X(T, election_max) X(T, heartbeat) X(T, batch_max) \
    X(T, batch_bytes_max) X(T, pipeline_max) X(T, inflight_bytes_max) X(T, snapshot_chunk) \
    X(T, catch_up_rounds) X(T, drift_ppm) X(T, log_max) X(T, pre_vote) X(T, check_quorum) \
    X(T, disruption_guard) X(T, lease_reads) X(T, bugs) X(T, pool) X(T, memory) X(T, arena) \
    X(T, names) X(T, seed) X(T, engine) X(T, shared) X(T, take_message) X(T, take_lasting) \
    X(T, checksum)
#define SIM_LAYOUT_ACTION(X, T) \
    X(T, kind) X(T, after_writes) X(T, timer) X(T, from) X(T, to) X(T, vote) X(T, leader) \
    X(T, keeps_log) X(T, n) X(T, message) X(T, index) X(T, entries) X(T, min) X(T, max) \
    X(T, ticket) X(T, point) X(T, term) X(T, text) X(T, offset) X(T, total) X(T, bytes) \
    X(T, n_bytes) X(T, membership)
#define SIM_LAYOUT_VIEW(X, T) \
    X(T, role) X(T, vote) X(T, leader) X(T, term) X(T, commit) X(T, first) X(T, last) \
    X(T, voters) X(T, outgoing) X(T, learners) X(T, config_index) X(T, snapshot) \
    X(T, transferring_to)
#define SIM_LAYOUT_DURABLE(X, T) \
    X(T, term) X(T, vote) X(T, commit) X(T, entries) X(T, n) X(T, snapshot.last.index) \
    X(T, snapshot.last.term) X(T, snapshot.membership) X(T, snapshot.bytes) X(T, snapshot.n)
#define SIM_LAYOUT_ACTIONS(X, T) X(T, at) X(T, n) X(T, writes) X(T, role) X(T, ignored)
#define SIM_LAYOUT_ENTRY(X, T)   X(T, term) X(T, checksum) X(T, data) X(T, bytes) X(T, kind)
#define SIM_LAYOUT_MEMBERS(X, T) X(T, voters) X(T, outgoing) X(T, learners) X(T, manual_leave)
#define SIM_LAYOUT_MESSAGE(X, T) X(T, type) X(T, from) X(T, to) X(T, bytes) X(T, term)
#define SIM_LAYOUT_TYPE(X, T)    X(T, name) X(T, values) X(T, bytes)
#define SIM_LAYOUT_VALUE(X, T)   X(T, name) X(T, kind) X(T, optional) X(T, offset) X(T, beside)
#define SIM_LAYOUT_CLAIM(X, T)   X(T, kind) X(T, who) X(T, first) X(T, last)
#define SIM_LAYOUT_ENUMS(X, T) \
    X(T, SIM_DO_HARD_STATE) X(T, SIM_DO_TRUNCATE) X(T, SIM_DO_APPEND) X(T, SIM_DO_SEND) \
    X(T, SIM_DO_ARM) X(T, SIM_DO_DISARM) X(T, SIM_DO_COMMIT) X(T, SIM_DO_ACCEPT) \
    X(T, SIM_DO_REFUSE) X(T, SIM_DO_SNAPSHOT_CHUNK) X(T, SIM_DO_SNAPSHOT_INSTALL) \
    X(T, SIM_DO_COMPACT) X(T, SIM_DO_READ_READY) X(T, SIM_DO_DONE) X(T, SIM_DO_MEMBERSHIP) \
    X(T, SIM_DO_ROLE) X(T, SIM_DO_IGNORED) X(T, SIM_DO_FAILED) X(T, SIM_VALUE_NUMBER) \
    X(T, SIM_VALUE_YESNO) X(T, SIM_VALUE_POINT) X(T, SIM_VALUE_MEMBERS) X(T, SIM_VALUE_ENTRIES) \
    X(T, SIM_VALUE_BYTES) X(T, SIM_VALUE_RAW) X(T, SIM_CHANGE_ADD_VOTER) \
    X(T, SIM_CHANGE_ADD_LEARNER) X(T, SIM_CHANGE_PROMOTE) X(T, SIM_CHANGE_REMOVE) \
    X(T, SIM_CHANGE_RECONFIGURE) X(T, SIM_CHANGE_LEAVE) X(T, SIM_CLAIM_VOTE) \
    X(T, SIM_CLAIM_HOLDS) X(T, SIM_CLAIM_BRINGS) X(T, SIM_CLAIM_FUTURE) \
    X(T, SIM_MEMBERS_FROM_DURABLE) X(T, SIM_MEMBERS_FROM_APPLY) X(T, SIM_PRE_CANDIDATE) \
    X(T, SIM_CANDIDATE) X(T, SIM_LEADER) X(T, SIM_LEARNER) X(T, SIM_TIMER_HEARTBEAT) \
    X(T, SIM_ENTRY_COMMAND) X(T, SIM_ENTRY_CONFIG) X(T, SIM_ENTRY_SESSION) X(T, SIM_ENTRY_REQUEST)

/* A polynomial hash as a constant expression: ((seed * P + a) * P + b) and so on. */
#define SIM_LAYOUT_OPEN(T, m)     (
#define SIM_LAYOUT_MEMBER(T, m)   * 2654435761U + offsetof(T, m) * 251U + sizeof(((T *)0)->m))
#define SIM_LAYOUT_CONSTANT(T, c) * 2654435761U + (uint32_t)(c))
#define SIM_LAYOUT_HASH(LIST, STEP, T, seed) (LIST(SIM_LAYOUT_OPEN, T) (seed) LIST(STEP, T))
#define SIM_LAYOUT_OF(LIST, T) SIM_LAYOUT_HASH(LIST, SIM_LAYOUT_MEMBER, T, sizeof(T))

#define SIM_ENGINE_FINGERPRINT \
    (SIM_LAYOUT_HASH(SIM_LAYOUT_ENGINE, SIM_LAYOUT_MEMBER, sim_engine, 1U) + \
     SIM_LAYOUT_HASH(SIM_LAYOUT_ENUMS, SIM_LAYOUT_CONSTANT, int, (size_t)1) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_CONFIG, sim_engine_config) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_ACTION, sim_action) + SIM_LAYOUT_OF(SIM_LAYOUT_VIEW, sim_view) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_DURABLE, sim_durable) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_ACTIONS, sim_actions) + SIM_LAYOUT_OF(SIM_LAYOUT_ENTRY, sim_entry) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_MEMBERS, sim_membership) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_MESSAGE, sim_message) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_TYPE, sim_message_type) + \
     SIM_LAYOUT_OF(SIM_LAYOUT_VALUE, sim_message_value) + SIM_LAYOUT_OF(SIM_LAYOUT_CLAIM, sim_claim))

#define SIM_ENGINE_VERSION \
    ((uint32_t)(SIM_ENGINE_FINGERPRINT << 8 | sizeof(sim_engine) / sizeof(void *)))
/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */
/* clang-format on */

#endif
