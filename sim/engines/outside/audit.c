/* audit.c - follows an engine's calls and writes, and keeps what was found (see audit.h). */
#include "sim/base/memory.h"
#include "sim/engines/outside/audit_state.h"
#include "sim/engines/outside/outside.h"
#include "sim/engines/outside/program_stack.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static audit running;

/* ---- contradictions ---------------------------------------------------------------------- */

enum { CLUE, FAULT };

#define CONTRADICTION(name, weight, report, place)                                             \
    [CONTRADICTS_##name] = {(weight) == FAULT, false, report, place},
#define BROKEN_RULE(name, weight, report, place)                                               \
    [BREAKS_##name] = {(weight) == FAULT, true, report, place},
static const struct {
    bool is_fault, is_rule;
    const char *report, *place;
} rows[CONTRADICTS_COUNT] = {OUTSIDE_CONTRADICTIONS(CONTRADICTION)
                                 OUTSIDE_BROKEN_RULES(BROKEN_RULE)};
#undef CONTRADICTION
#undef BROKEN_RULE

void outside_contradiction_put(outside_contradiction kind, const char *facts, sim_text *out)
{
    assert(kind > CONTRADICTS_NOTHING && kind < CONTRADICTS_COUNT);
    sim_text_put(out, rows[kind].is_rule ? "" : "contradiction: ");
    sim_text_plain(out, facts, strcspn(facts, "\n"));
    sim_text_format(out, "\n%s %s; see %s\n",
                    rows[kind].is_rule ? "the adapter or the library is wrong about"
                                       : "the wrong report is",
                    rows[kind].report, rows[kind].place);
}

/* ---- the log ----------------------------------------------------------------------------- */

/* New places are unknown entries. */
static bool resize_log(audit_node *n, uint64_t last)
{
    n->is_given_up |= last > AUDIT_INDEX_MAX;
    if (n->is_given_up)
        return false;
    n->log = sim_grow(n->log, &n->log_capacity, (size_t)last + 1, sizeof *n->log);
    n->has_lost_entries |= last < n->last;
    while (n->last < last)
        n->log[++n->last] = (audit_entry){0};
    n->last = last;
    return true;
}

static void append(audit_node *n, uint64_t index, const sim_entry *entries, uint64_t count)
{
    n->is_given_up |= !index || index > n->last + 1;
    if (!resize_log(n, index - 1) || !resize_log(n, index - 1 + count))
        return;
    for (const sim_entry *e = entries; count--; e++)
        n->log[index++] = (audit_entry){.term = e->term,
                                        .checksum = e->checksum,
                                        .is_known = true,
                                        .is_command = e->kind != SIM_ENTRY_NOOP &&
                                                      e->kind != SIM_ENTRY_CONFIG};
}

static void install(audit_node *n, uint64_t index, bool keeps_log)
{
    if (!resize_log(n, keeps_log && n->last > index ? n->last : index))
        return;
    memset(n->log, 0, (size_t)(index + 1) * sizeof *n->log);
    n->snapshot_index = index;
    n->owes_restored = index > 0;
}

static void follow_action(const audit_call *call, const sim_action *action)
{
    audit_node *n = call->node;
    if (action->kind == SIM_DO_TRUNCATE && action->index <= n->last) {
        resize_log(n, action->index - 1);
    } else if (action->kind == SIM_DO_APPEND) {
        audit_check_append(&running, call, action);
        append(n, action->index, action->entries, action->n);
    } else if (action->kind == SIM_DO_COMPACT) {
        n->snapshot_index = action->point.index;
    } else if (action->kind == SIM_DO_SNAPSHOT_CHUNK) {
        if (!action->offset)
            sim_text_clear(&n->arriving);
        if (action->n_bytes && action->offset == n->arriving.len)
            sim_text_add(&n->arriving, (const char *)action->bytes, action->n_bytes);
    } else if (action->kind == SIM_DO_SNAPSHOT_INSTALL) {
        audit_check_install(&running, n, action);
        install(n, action->point.index, action->keeps_log);
        n->has_lost_entries = true;
    }
}

/* ---- calls ------------------------------------------------------------------------------- */

static audit_node *node_of(const void *self)
{
    audit_node *n = &running.nodes[1];
    while (n->self != self) {
        n++;
        assert(n <= &running.nodes[SIM_NODES_MAX]);
    }
    return n;
}

/* guard.c does the same for a plug-in, and says why it must be the first boot. */
static bool crashes_in_first_boot(const audit_call *call, const sim_action *failed)
{
    return call->starts && !running.has_booted && !failed->index &&
           outside_is_process(running.table) && outside_process_exited(call->node->self) &&
           outside_stack_stays_in_adapter(failed->text);
}

static void follow_answers(const audit_call *call)
{
    const audit_node *n = call->node;
    for (const sim_action *a = call->actions; a != call->actions_end; a++)
        running.has_reported_outcome |= a->kind == SIM_DO_DONE;
    if (n->view.role != SIM_LEADER)
        return;
    running.has_gone_on_unanswered |= running.has_committed_command;
    const audit_entry *committed = audit_entry_at(n, n->view.commit);
    running.has_committed_command |= committed && committed->is_command &&
                                     committed->term == n->view.term && running.has_accepted;
}

/* The hosts have validated the actions, and replace those of a broken call by a failure. */
static void follow_call(void *self, audit_call call)
{
    audit_node *n = call.node = node_of(self);
    const sim_actions *todo = running.real.outbox(self);
    call.before = n->view;
    call.last_before = n->last;
    call.actions = todo->at;
    call.actions_end = todo->n ? todo->at + todo->n : todo->at;
    for (const sim_action *action = call.actions; action != call.actions_end; action++) {
        /* A storage error, too, leaves the state of a call apart from its writes. */
        running.has_stopped_thread |= action->kind == SIM_DO_PREEMPTED ||
                                      action->kind == SIM_DO_WRITE_ERROR ||
                                      action->kind == SIM_DO_READ_ERROR;
        if (action->kind != SIM_DO_FAILED)
            continue;
        if (call.proposal && call.before.role != SIM_LEADER && !action->index)
            (void)snprintf(running.failed_follower, sizeof running.failed_follower, "%s",
                           n->name);
        if (action->index == CONTRADICTS_BOOT || crashes_in_first_boot(&call, action))
            audit_note(&running, n, CONTRADICTS_BOOT,
                       "%s is asked to boot from an empty disk, but crashes in the source file "
                       "of the adapter, with no function of another file on the stack",
                       n->name);
        else if (action->index > CONTRADICTS_NOTHING && action->index < CONTRADICTS_COUNT)
            audit_note(&running, n, (outside_contradiction)action->index, "%s", action->text);
        return;
    }
    if (running.has_stopped_thread)
        return;
    running.has_booted = true;
    running.real.inspect(self, &n->view);
    if (call.message)
        audit_check_forgery(&running, call.message);
    for (const sim_action *action = call.actions; action != call.actions_end; action++)
        follow_action(&call, action);
    if (!n->is_given_up)
        audit_check_call(&running, &call);
    follow_answers(&call);
}

static void forget_node(audit_node *n)
{
    free(n->log);
    sim_text_free(&n->arriving);
    *n = (audit_node){0};
}

static void *audited_create(const sim_engine_config *config)
{
    audit_node *n = &running.nodes[config->id];
    assert(!n->self);
    *n = (audit_node){.id = config->id, .name = config->names[config->id]};
    return n->self = running.real.create(config);
}

static void audited_free(void *self)
{
    forget_node(node_of(self));
    running.real.free(self);
}

static void audited_start(void *self, sim_us now, const sim_durable *disk)
{
    audit_node *n = node_of(self);
    n->saved_term = disk->term;
    n->saved_vote = disk->vote;
    n->has_loaded_entries = disk->n > 0;
    running.has_booted |= disk->term || disk->n || disk->snapshot.last.index; /* by a preset */
    audit_check_input(&running, disk->entries, disk->n);
    install(n, disk->snapshot.last.index, false);
    append(n, n->last + 1, disk->entries, disk->n);
    running.real.start(self, now, disk);
    follow_call(self, (audit_call){.starts = true});
}

/* Wavetank makes the snapshot itself, so no call of snapshot() gives it. */
static void audited_force_config(void *self, const sim_durable *disk, sim_forcing *forcing)
{
    running.has_forged_snapshot = true;
    running.real.force_config(self, disk, forcing);
}

/* The digest of an entry without a command may be left out, and is then that of the one before.
 */
static audit_snapshot describe_snapshot(const audit_node *n, uint64_t index, uint64_t checksum)
{
    const audit_entry *e = audit_entry_at(n, index);
    audit_snapshot given = {.last = {index, e ? e->term : 0}, .checksum = checksum};
    while (e && !e->has_digest && !e->is_command)
        e = audit_entry_at(n, --index);
    given.has_digest = e && e->has_digest;
    given.digest = given.has_digest ? e->digest : 0;
    return given;
}

static void audited_snapshot(void *self, sim_us now, uint64_t index, const uint8_t *bytes,
                             uint64_t n)
{
    audit *a = &running;
    a->snapshots = sim_grow(a->snapshots, &a->snapshots_capacity, a->snapshots_n + 1,
                            sizeof *a->snapshots);
    audit_snapshot *given = &a->snapshots[a->snapshots_n++];
    *given = describe_snapshot(node_of(self), index, sim_entry_checksum(0, bytes, (uint32_t)n));
    a->real.snapshot(self, now, index, bytes, n);
    follow_call(self, (audit_call){.snapshot = given});
}

static void audited_propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    running.real.propose(self, now, ticket, entry);
    follow_call(self, (audit_call){.proposal = entry, .ticket = ticket});
}

static void audited_persisted(void *self, sim_us now, sim_entry_id up_to)
{
    node_of(self)->durable = up_to.index;
    running.real.persisted(self, now, up_to);
    follow_call(self, (audit_call){.confirms_write = true});
}

/* Defines the function that passes a call on.  `input` is the message that it brings, or NULL.
 */
#define AUDITED(name, parameters, input, ...)                                                  \
    static void audited_##name parameters                                                      \
    {                                                                                          \
        running.real.name(self, __VA_ARGS__);                                                  \
        follow_call(self, (audit_call){.message = (input)});                                   \
    }

AUDITED(receive, (void *self, sim_us now, const sim_message *m), m, now, m)
AUDITED(receive_more, (void *self, sim_us now, const sim_message *m), m, now, m)
AUDITED(timer, (void *self, sim_us now, sim_timer timer), NULL, now, timer)
AUDITED(campaign, (void *self, sim_us now, bool anyway), NULL, now, anyway)
AUDITED(step_down, (void *self, sim_us now), NULL, now)
AUDITED(transfer, (void *self, sim_us now, sim_id to), NULL, now, to)
AUDITED(read, (void *self, sim_us now, uint64_t ticket, bool lease), NULL, now, ticket, lease)
AUDITED(change,
        (void *self, sim_us now, uint64_t ticket, sim_change what, sim_id who,
         const sim_membership *wanted),
        NULL, now, ticket, what, who, wanted)
AUDITED(installed,
        (void *self, sim_us now, sim_entry_id last, const uint8_t *bytes, uint64_t n), NULL,
        now, last, bytes, n)
AUDITED(app_failed, (void *self, sim_us now), NULL, now)
AUDITED(app_mended, (void *self, sim_us now), NULL, now)
AUDITED(shutdown, (void *self, sim_us now), NULL, now)
AUDITED(wake, (void *self, sim_us now), NULL, now)
AUDITED(preempt, (void *self, sim_us now, const sim_place *at), NULL, now, at)
AUDITED(call_failed, (void *self, sim_us now, uint64_t number), NULL, now, number)
AUDITED(proceed, (void *self, sim_us now), NULL, now)

/* ---- the whole --------------------------------------------------------------------------- */

void outside_audit_begin(const sim_engine *engine)
{
    assert(!running.table);
    if (engine == &sim_engine_native)
        return;
    sim_engine *e = running.table = (sim_engine *)engine; /* its host has allocated it */
    running.real = *e;
    assert(e->free); /* both hosts have one */
#define REPLACE(name) e->name = e->name ? audited_##name : NULL
    REPLACE(create);
    REPLACE(free);
    REPLACE(start);
    REPLACE(receive);
    REPLACE(receive_more);
    REPLACE(timer);
    REPLACE(persisted);
    REPLACE(propose);
    REPLACE(campaign);
    REPLACE(step_down);
    REPLACE(transfer);
    REPLACE(read);
    REPLACE(change);
    REPLACE(snapshot);
    REPLACE(installed);
    REPLACE(app_failed);
    REPLACE(app_mended);
    REPLACE(shutdown);
    REPLACE(wake);
    REPLACE(preempt);
    REPLACE(proceed);
    REPLACE(call_failed);
    REPLACE(force_config);
#undef REPLACE
}

static bool put_first(const audit *a, bool is_rule, bool has_failed, sim_text *out)
{
    outside_contradiction first = CONTRADICTS_NOTHING;
    for (outside_contradiction kind = first + 1; kind < CONTRADICTS_COUNT; kind++)
        if (a->found[kind].order && rows[kind].is_rule == is_rule &&
            (has_failed || rows[kind].is_fault) &&
            (!first || a->found[kind].order < a->found[first].order))
            first = kind;
    if (first)
        outside_contradiction_put(first, a->found[first].facts.at, out);
    return first != CONTRADICTS_NOTHING;
}

bool outside_audit_broken_rule(bool has_failed, sim_text *out)
{
    return put_first(&running, true, has_failed, out);
}

void outside_audit_missing_declaration(sim_text *out)
{
    const audit *a = &running;
    sim_text text = {0};
    if (a->found[BREAKS_BLOCKING].order)
        sim_text_format(
            &text,
            "%s. A library may do that if it saves its entries later, as in groups. Its "
            "adapter must then have the capability `blocking_writes`, and this one "
            "does not. See docs/reference/engine_protocol.md#blocking-writes.",
            a->found[BREAKS_BLOCKING].facts.at);
    else if (*a->failed_follower && !(a->real.cannot & SIM_CAN_FORWARDS))
        sim_text_format(
            &text,
            "%s has failed on a command that it got while it did not lead. If the "
            "library relies on its caller to check the role, refuse such a command in "
            "the adapter, and list `forwards` in `cannot`. On Python's `observed`, "
            "`forwards = ()` does both.",
            a->failed_follower);
    else if (a->real.can & SIM_CAN_ANSWERS && a->has_gone_on_unanswered &&
             !a->has_reported_outcome)
        sim_text_put(&text,
                     "A leader has committed a command, but no node has reported a success. "
                     "An adapter that takes tickets has the capability `answers`, and must "
                     "report `done` for each. To turn that off, list `answers` in `cannot`.");
    if (text.len) {
        sim_text_wrap(out, text.at, 0, 0);
        sim_text_char(out, '\n');
    }
    sim_text_free(&text);
}

bool outside_audit_end(bool has_failed, sim_text *out)
{
    audit *a = &running;
    if (!a->table)
        return false;
    const bool has_one = put_first(a, false, has_failed, out);
    for (size_t i = 0; i < CONTRADICTS_COUNT; i++)
        sim_text_free(&a->found[i].facts);
    for (size_t i = 1; i <= SIM_NODES_MAX; i++)
        forget_node(&a->nodes[i]);
    free(a->snapshots);
    free(a->snapshot_messages);
    free(a->suspects);
    *a->table = a->real;
    memset(a, 0, sizeof *a);
    return has_one;
}
