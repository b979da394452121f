/* recovery.c - what an operator does to disks: copies one, puts a copy back, or forces other
 * members on a node that has lost its quorum (docs/operating/recovery.md).
 *
 * Forcing happens while the node is down.  The library says up to which entry it keeps the log.
 * Wavetank commits and applies those entries, and replaces them with a snapshot that has the
 * new members.  All of that has the usual events, caused by the restart:
 *
 *     restart (forced), truncate, commit, apply, snapshot taken, disk, snapshot restored
 *
 * So the checkers, the conditions and the reports follow it like any other commit. */
#include "sim/base/compare.h"
#include "sim/checker/losses.h"
#include "sim/membership.h"
#include "sim/node/node.h"

#include <assert.h>
#include <string.h>

/* ---- backups ----------------------------------------------------------------------------- */

/* Extras are the library's own bytes that a disk keeps beside its entries and its snapshot.
 * Either store of them may be NULL, which stands for an empty one. */
static void copy_extras(const sim *t, sim_extras **to, const sim_extras *from)
{
    if (!*to && from) {
        *to = sim_pool_alloc(t->pool, sizeof **to);
        (*to)->pool = t->pool;
    }
    if (from)
        sim_extras_copy(*to, from);
    else if (*to)
        sim_extras_wipe(*to);
}

sim_disk_backup *sim_backup_named(const sim *t, const char *name)
{
    sim_disk_backup *backup = t->backups;
    while (backup && strcmp(backup->name, name) != 0)
        backup = backup->next;
    return backup;
}

static uint64_t emit_backup(sim *t, sim_id node, const sim_disk_backup *backup, uint64_t cause)
{
    const sim_disk *d = &backup->disk;
    const sim_write contents = {.hard_state = true,
                                .term = d->term,
                                .vote = d->vote,
                                .snapshot_data = d->snapshot_data};
    sim_event event;
    sim_event_disk(&event, node, SIM_DISK_OP_BACKUP, SIM_DISK_WHAT_OTHER, &contents, cause);
    event.as.disk.up_to = sim_disk_point(d, sim_disk_last(d));
    event.as.disk.backup = backup->name;
    return sim_emit(t, &event);
}

void sim_node_backup(sim *t, sim_node *n, const char *name, uint64_t cause)
{
    sim_disk_backup *backup = sim_backup_named(t, name);
    if (!backup) {
        backup = sim_pool_alloc(t->pool, sizeof *backup);
        backup->name = sim_arena_string(&t->arena, name);
        backup->disk.pool = t->pool;
        backup->next = t->backups;
        t->backups = backup;
    }
    sim_disk_copy(&backup->disk, &n->disk);
    if (n->applied > backup->disk.applied)
        backup->disk.applied = n->applied;
    if (n->extras)
        sim_extras_complete(n->extras, n->disk.done);
    copy_extras(t, &backup->extras, n->extras);
    backup->seq = emit_backup(t, n->id, backup, cause);
    if (n->files)
        sim_files_back_up(t, n, backup, cause);
}

/* ---- the library's part of forcing ------------------------------------------------------- */

static bool is_in_log(const sim_disk *d, sim_entry_id entry)
{
    return d->base <= entry.index && entry.index <= sim_disk_sound(d) &&
           sim_disk_point(d, entry.index).term == entry.term;
}

/* Ends the run as a failure of the engine if force_config() has an impossible result. */
static void judge_forcing(sim *t, const sim_node *n, const sim_disk *d, sim_set voters,
                          const sim_forcing *made)
{
    const sim_membership asked = {.voters = voters};
    const bool has_members = sim_membership_equal(&made->members, &asked);
    const bool has_extra = made->extra.bytes || !made->extra.n;
    if (has_members && has_extra && is_in_log(d, made->last))
        return;
    sim_text text = sim_text_formatted("the engine '%s' forces ", t->engine->name);
    if (!has_extra)
        sim_text_put(&text, "the members with an extra whose bytes are NULL");
    else if (has_members)
        sim_text_format(&text,
                        "the members at %" PRIu64 "@%" PRIu64 ", which is not in the log",
                        made->last.index, made->last.term);
    else
        sim_text_put(&text, "other members than it was asked for");
    sim_text_format(&text, " (node %s)", t->names[n->id]);
    sim_engine_failed(t, n->id, text.at, t->command);
    sim_text_free(&text);
}

/* How far the disk's entries count as applied.  A node may apply entries before they are
 * durable, and its disk then has none or others. */
static uint64_t applied_index(const sim *t, const sim_node *n, const sim_disk_backup *backup)
{
    const uint64_t applied = backup ? backup->disk.applied : n->disk.applied;
    if (t->is_unjudged)
        return sim_min(applied, sim_disk_last(backup ? &backup->disk : &n->disk));
    const sim_check_holding held = backup ? sim_check_backup_holds(t->check, backup->seq)
                                          : sim_check_node_holds(t->check, n->id, n->view.last);
    const uint64_t committed = held.discarded ? held.discarded : held.index;
    return sim_min(applied, committed);
}

/* Calls force_config() on an instance of the engine that exists only for that.  False: the
 * library refuses, or has failed.  The extra of the result is in the run's arena. */
static bool ask_library(sim *t, sim_node *n, const sim_disk *d, sim_extras *extras,
                        sim_forcing *made, sim_error *error)
{
    assert(!n->memory && !n->engine);
    const sim_set voters = made->members.voters;
    const sim_durable disk = sim_durable_of(d, sim_disk_sound(d));
    made->last = sim_disk_point(d, d->base + disk.n);
    n->memory = sim_pool_new(t->pool);
    const sim_engine_config config = sim_node_config(t, n, d);
    if (t->engine->set_logging)
        t->engine->set_logging(sim_library_logs(t));
    void *tool = t->engine->create(&config);
    if (t->engine->before_start)
        sim_give_start_details(t, n, tool, d, extras, NULL);
    t->engine->force_config(tool, &disk, made);
    if (made->failure) {
        const sim_actions *todo = t->engine->outbox(tool);
        sim_action failed = {.text = made->failure};
        if (todo && todo->n && todo->at->text == made->failure)
            failed = *todo->at;
        failed.n = 0; /* the stored causes of this call have no kind */
        sim_node_keep_failure(t, n, &failed, t->command);
    } else if (made->refusal)
        sim_fail(error, "the library refuses to force the members of %s: %s", t->names[n->id],
                 made->refusal);
    else
        judge_forcing(t, n, d, voters, made);
    const bool is_forced = !made->refusal && !t->violation.invariant;
    if (is_forced && made->extra.n)
        made->extra.bytes = (const uint8_t *)sim_arena_text(
            &t->arena, (const char *)made->extra.bytes, made->extra.n);
    if (t->engine->free)
        t->engine->free(tool);
    sim_pool_free(n->memory);
    n->memory = NULL;
    sim_library_pass_output(t, n, t->command);
    return is_forced;
}

/* ---- Wavetank's part of forcing ---------------------------------------------------------- */

/* The operator's tool waits for its write, and no engine hears of it. */
static void complete_write(sim *t, sim_node *n, uint64_t cause)
{
    sim_disk *d = &n->disk;
    const uint64_t submitted =
        sim_emit_disk(t, n->id, SIM_DISK_OP_SUBMITTED, sim_disk_close(d), cause);
    uint64_t low;
    const sim_write *w = sim_disk_complete(d, &low);
    sim_event event;
    sim_event_disk(&event, n->id, SIM_DISK_OP_DURABLE, SIM_DISK_WHAT_OTHER, w, submitted);
    event.state.changed = w->truncate ? SIM_STATE_DURABLE : 0;
    event.state.durable = sim_disk_last(d);
    sim_emit(t, &event);
}

static void discard_after(sim *t, sim_node *n, sim_entry_id last, uint64_t cause)
{
    sim_event event = {.kind = SIM_EVENT_TRUNCATE, .node = n->id, .cause = cause};
    event.as.truncate.index = last.index + 1;
    event.as.truncate.n = n->view.last.index - last.index;
    event.state.changed = SIM_STATE_LAST;
    event.state.last = n->view.last = last;
    sim_emit(t, &event);
    sim_disk_put_truncate(&n->disk, last.index + 1);
    complete_write(t, n, cause);
}

static void commit_and_apply(sim *t, sim_node *n, uint64_t cause)
{
    sim_event event = {.kind = SIM_EVENT_COMMIT, .node = n->id, .cause = cause};
    event.as.range.from = n->view.commit + 1;
    event.state.changed = SIM_STATE_COMMIT;
    event.state.commit = event.as.range.to = n->view.commit = n->view.last.index;
    sim_apply(t, n, n->view.commit, sim_emit(t, &event));
    n->due = 0;
    if (t->engine->can & SIM_CAN_APPLIED && !t->violation.invariant)
        sim_library_pass_committed(t, n);
}

static void save_snapshot(sim *t, sim_node *n, const sim_forcing *made, uint64_t cause)
{
    const sim_action compact = {.kind = SIM_DO_COMPACT,
                                .point = made->last,
                                .membership = made->members,
                                .bytes = made->extra.bytes,
                                .n_bytes = made->extra.n};
    sim_snapshot_take(t, n);
    sim_library_begin_step(t, n, cause);
    sim_snapshot_compact(t, n, &compact, cause);
    sim_keep_extras(t, n, &compact);
    complete_write(t, n, cause);
    if (n->extras)
        sim_extras_complete(n->extras, n->disk.done);
}

static void rewrite_disk(sim *t, sim_node *n, const sim_forcing *made, uint64_t cause)
{
    sim_disk *d = &n->disk;
    if (made->last.index < n->view.last.index)
        discard_after(t, n, made->last, cause);
    d->commit = sim_min(d->commit, made->last.index);
    /* An empty log can have no snapshot, so the forced members become its first ones. */
    d->first = made->last.index ? (sim_membership){0} : made->members;
    if (!made->last.index || t->violation.invariant)
        return;
    sim_app_boot(t, n, cause);
    if (n->view.commit < made->last.index)
        commit_and_apply(t, n, cause);
    if (!t->violation.invariant)
        save_snapshot(t, n, made, cause);
    sim_snapshot_data_drop(n->snapshot_data); /* the node's start loads it again */
    n->snapshot_data = NULL;
}

/* ---- the restart ------------------------------------------------------------------------- */

static void show_forced_members(sim_node *n, const sim_membership *members)
{
    n->reported_config = *members;
    n->view.role = SIM_FOLLOWER;
    n->view.voters = members->voters;
    n->view.outgoing = n->view.learners = 0;
}

bool sim_node_recover(sim *t, sim_node *n, const sim_disk_backup *backup, sim_set voters,
                      uint64_t *restart, sim_error *error)
{
    assert(n->lifecycle == SIM_CRASHED && (backup || voters));
    sim_forcing made = {.members.voters = voters, .applied = applied_index(t, n, backup)};
    if (voters) {
        const sim_disk *disk = backup ? &backup->disk : &n->disk;
        sim_extras *extras = backup ? backup->extras : n->extras;
        /* A refusal is an error of the command, but a failure of the library ends the run. */
        if (!ask_library(t, n, disk, extras, &made, error))
            return t->violation.invariant != NULL;
    }
    t->reuses_entry_ids = true;
    sim_event event = {.kind = SIM_EVENT_RESTART, .node = n->id, .cause = t->command};
    sim_recovery how = {.backup = backup,
                        .keeps_disk = !backup,
                        .voters = voters,
                        .last = voters ? made.last.index : UINT64_MAX};
    /* The loss is decided before the disk is replaced.  But a backup's folder may lack entries
     * that its node had shown, so a library with its own files must load it first. */
    if (n->files) {
        assert(backup && !voters);
        sim_disk_copy(&n->disk, &backup->disk);
        sim_files_replace(t, n, backup);
        sim_node_load(t, n, &event);
        how.last = sim_max(n->view.last.index, backup->confirmed);
    }
    event.as.lifecycle.accepts_loss = sim_loss_before_restart(t, n, &how);
    if (backup && !n->files) {
        sim_disk_copy(&n->disk, &backup->disk);
        copy_extras(t, &n->extras, backup->extras);
    }
    if (backup) {
        event.as.lifecycle.backup = backup->name;
        event.as.lifecycle.copied = backup->seq;
    }
    sim_node_inspect_disk(t, n);
    event.as.lifecycle.forced = voters != 0;
    if (voters)
        show_forced_members(n, &made.members);
    *restart = sim_node_emit_restart(t, n, &event);
    if (n->files)
        sim_files_judge_restore(t, n, backup, *restart);
    if (voters && !t->violation.invariant)
        rewrite_disk(t, n, &made, *restart);
    if (event.as.lifecycle.accepts_loss)
        sim_loss_after_restart(t, n);
    return true;
}
