/* file_loading.c - what a library has loaded, if only a restart shows what it had saved.
 *
 * A library with its own files starts on an empty `sim_durable`, and its first writes show what
 * it has found.  That is known before the event of the restart, which then has the true state.
 * So the checkers judge it like any other disk: losing what was never confirmed is fine, and
 * losing a confirmed term or entry is not.
 *
 * The event can only say where the log ends.  So it covers the entries that the node had shown
 * before, and an append follows with the others.  A correct library can have some: an entry
 * whose truncation was not synced, or one that it wrote just before the crash.
 *
 * An engine that only shows its memory starts on what it has shown, and its first writes
 * are the differences.  In both cases, it is a violation if a node loads an entry that it
 * never had at that index. */
#include "sim/checker/library.h"
#include "sim/node/node.h"

#include <assert.h>

static bool is_write(const sim_action *a)
{
    return a->kind == SIM_DO_HARD_STATE || a->kind == SIM_DO_TRUNCATE ||
           a->kind == SIM_DO_APPEND || a->kind == SIM_DO_SNAPSHOT_CHUNK ||
           a->kind == SIM_DO_SNAPSHOT_INSTALL || a->kind == SIM_DO_COMPACT ||
           a->kind == SIM_DO_REPLACE_EXTRAS;
}

static bool has_stopped(const sim_actions *todo)
{
    for (uint32_t i = 0; i < todo->n; i++)
        if (todo->at[i].kind == SIM_DO_FAILED || todo->at[i].kind == SIM_DO_HALT)
            return true;
    return false;
}

/* ---- the disk that the first writes describe --------------------------------------------- */

static void put_snapshot(const sim *t, sim_disk *d, const sim_action *install, sim_text *bytes)
{
    sim_snapshot_data *snapshot = sim_snapshot_data_new(t->pool, bytes->at, bytes->len);
    snapshot->last = install->point;
    snapshot->membership = install->membership;
    sim_disk_put_snapshot(d, snapshot, true, install->keeps_log);
    sim_text_clear(bytes);
}

/* Carries the writes out on `d`.  Returns an append that leaves a gap, or NULL. */
static const sim_action *follow_writes(const sim *t, const sim_actions *todo, sim_disk *d)
{
    sim_text snapshot = {0};
    const sim_action *gap = NULL;
    for (const sim_action *a = todo->at; a && a < todo->at + todo->n && !gap; a++) {
        const bool fits = d->base < a->index && a->index <= sim_disk_last(d) + 1;
        if (a->kind == SIM_DO_HARD_STATE)
            sim_disk_put_hard_state(d, a->term, a->vote, a->index);
        else if (a->kind == SIM_DO_TRUNCATE && a->index)
            sim_disk_put_truncate(d, a->index);
        else if (a->kind == SIM_DO_APPEND && !fits)
            gap = a;
        else if (a->kind == SIM_DO_APPEND)
            sim_disk_put_append(d, a->index, a->entries, a->n);
        else if (a->kind == SIM_DO_SNAPSHOT_CHUNK && a->n_bytes)
            sim_text_add(&snapshot, (const char *)a->bytes, a->n_bytes);
        else if (a->kind == SIM_DO_SNAPSHOT_INSTALL)
            put_snapshot(t, d, a, &snapshot);
        if (d->is_open)
            sim_disk_complete_open(d);
    }
    sim_text_free(&snapshot);
    return gap;
}

/* ---- comparing it with what the node had shown ------------------------------------------- */

static bool is_shown(const sim_disk *shown, const sim_disk *loaded, uint64_t index)
{
    if (index > sim_disk_last(shown))
        return false;
    const sim_entry *before = sim_disk_at(shown, index), *now = sim_disk_at(loaded, index);
    return before->term == now->term && before->checksum == now->checksum &&
           sim_disk_point(shown, index - 1).term == sim_disk_point(loaded, index - 1).term;
}

static sim_entry_origin origin_of(const sim *t, sim_id node, const sim_disk *loaded,
                                  uint64_t index)
{
    return sim_check_entry_origin(t->check, node, index, sim_disk_at(loaded, index),
                                  sim_disk_point(loaded, index - 1).term);
}

/* The last index up to which the loaded log is nothing new.  What the node's newest snapshot
 * has replaced can only be compared with the other logs. */
static uint64_t last_shown(const sim *t, const sim_node *n, const sim_disk *loaded)
{
    uint64_t last = loaded->base;
    while (last < sim_disk_last(loaded) &&
           (last < n->disk.base ? origin_of(t, n->id, loaded, last + 1) == SIM_ORIGIN_WRITTEN
                                : is_shown(&n->disk, loaded, last + 1)))
        last++;
    return last;
}

/* The first loaded entry that the node cannot have had, or 0.  A leader can have written its
 * own entries without showing them, but only behind all that it has shown. */
static uint64_t first_foreign(const sim *t, const sim_node *n, const sim_disk *loaded,
                              uint64_t shown)
{
    for (uint64_t index = shown + 1; index <= sim_disk_last(loaded); index++) {
        const sim_entry_origin origin = origin_of(t, n->id, loaded, index);
        if (origin == SIM_ORIGIN_OTHER ||
            (origin == SIM_ORIGIN_NEW && shown < sim_disk_last(&n->disk)))
            return index;
    }
    return 0;
}

static void put_entry(const char *before, const sim_disk *d, uint64_t index, sim_text *out)
{
    sim_text_format(out, "%s%" PRIu64 "@%" PRIu64, before, index,
                    sim_disk_point(d, index).term);
}

static void put_log_around(const sim_disk *d, uint64_t index, sim_text *out)
{
    enum { SHOWN_MAX = 4 };
    const uint64_t first = index > d->base + 1 ? index - 1 : d->base + 1,
                   last = sim_disk_last(d);
    sim_text_put(out, first > 1 ? " ..." : last ? "" : " empty");
    for (uint64_t i = first; i <= last && i < first + SHOWN_MAX; i++)
        put_entry(" ", d, i, out);
    sim_text_put(out, last >= first + SHOWN_MAX ? " ..." : "");
}

/* The logs first differ at `index`.  The entry there may be one that the node once had, and
 * only the later one at `foreign` proves the fault. */
static void put_difference(const sim_disk *had, const sim_disk *loaded, uint64_t index,
                           uint64_t foreign, sim_text *out)
{
    assert(loaded->base < index && index <= foreign);
    const sim_entry *now = sim_disk_at(loaded, index);
    const bool had_one = had->base < index && index <= sim_disk_last(had);
    if (had_one && sim_disk_at(had, index)->term != now->term) {
        put_entry("it has ", loaded, index, out);
        put_entry(" in place of ", had, index, out);
    } else if (had_one && sim_disk_at(had, index)->checksum != now->checksum) {
        put_entry("it has other data in ", loaded, index, out);
    } else {
        index = foreign;
        put_entry("no leader has written this ", loaded, index, out);
        put_entry(" after ", loaded, index - 1, out);
    }
    sim_text_put(out, "; the log was");
    put_log_around(had, index, out);
    sim_text_put(out, ", and is now");
    put_log_around(loaded, index, out);
}

/* NULL if the library can have had this log. */
static const char *describe_other_log(sim *t, const sim_node *n, const sim_disk *loaded,
                                      const sim_action *gap)
{
    const uint64_t shown = last_shown(t, n, loaded);
    /* After a forged message or an operator's work, the history of entries proves nothing. */
    const uint64_t foreign = t->reuses_entry_ids ? 0 : first_foreign(t, n, loaded, shown);
    sim_text text = {0};
    if (foreign) {
        put_difference(&n->disk, loaded, shown + 1, foreign, &text);
    } else if (gap) {
        sim_text_format(&text, "it goes on at index %" PRIu64 " after index %" PRIu64,
                        gap->index, sim_disk_last(loaded));
    }
    const char *kept = text.len ? sim_arena_text(&t->arena, text.at, text.len) : NULL;
    sim_text_free(&text);
    return kept;
}

static const sim_actions *fail_with(sim *t, uint32_t kind, const char *text)
{
    sim_actions *todo = sim_arena_take(&t->arena, sizeof *todo);
    sim_action *only = sim_arena_take(&t->arena, sizeof *only);
    *only = (sim_action){.kind = SIM_DO_FAILED, .n = kind, .text = text};
    *todo = (sim_actions){.at = only, .n = 1};
    return todo;
}

/* ---- a library with its own files -------------------------------------------------------- */

/* The step after the restart does the rest of the answer. */
static void leave_out_writes(sim *t, sim_node *n, const sim_actions *todo, sim_action first)
{
    sim_action *actions = sim_files_copy_actions(t, n, todo, 1);
    actions[0] = first;
    for (uint32_t i = 1; i <= todo->n; i++)
        if (is_write(&actions[i]))
            actions[i] = (sim_action){.kind = SIM_DO_IGNORED};
    n->files->todo.writes = first.kind == SIM_DO_APPEND;
    n->files->has_loaded = true;
}

static sim_action append_of(sim *t, const sim_disk *loaded, uint64_t first)
{
    const uint64_t count = sim_disk_last(loaded) + 1 - first;
    sim_entry *entries = sim_arena_take(&t->arena, (size_t)count * sizeof *entries);
    for (uint64_t i = 0; i < count; i++)
        entries[i] = *sim_disk_at(loaded, first + i);
    return (sim_action){
        .kind = SIM_DO_APPEND, .index = first, .entries = entries, .n = (uint32_t)count};
}

static void take_over(sim *t, sim_node *n, sim_disk *loaded, sim_event *restart)
{
    const uint64_t shown = last_shown(t, n, loaded), last = sim_disk_last(loaded);
    sim_action first = {.kind = SIM_DO_IGNORED};
    if (shown < last) {
        first = append_of(t, loaded, shown + 1);
        restart->as.lifecycle.loaded_last = sim_disk_point(loaded, last);
    }
    sim_disk_cut(loaded, shown);
    loaded->first = n->disk.first;
    sim_disk_copy(&n->disk, loaded);
    restart->as.lifecycle.loaded = true;
    restart->as.lifecycle.replacing = n->files->was_replacing;
    leave_out_writes(t, n, t->engine->outbox(n->engine), first);
}

void sim_files_load(sim *t, sim_node *n, sim_event *restart)
{
    const sim_actions *todo = t->engine->outbox(n->engine);
    if (has_stopped(todo) || t->engine->folders->trouble(n->files->folder)) {
        n->files->failed_start = todo; /* it has shown nothing, or only a part */
        return;
    }
    sim_disk loaded = {.pool = sim_pool_new(t->pool)};
    const sim_action *gap = follow_writes(t, todo, &loaded);
    const char *other = describe_other_log(t, n, &loaded, gap);
    if (other && !gap)
        restart->as.lifecycle.loaded_last = sim_disk_point(&loaded, sim_disk_last(&loaded));
    /* A node that was replacing entries may rightly differ from what it has shown. */
    n->files->wrong_index =
        other && !n->files->was_replacing ? last_shown(t, n, &loaded) + 1 : 0;
    if (loaded.term > n->files->first_term && t->engine->folders->was_empty(n->files->folder))
        n->files->failed_start = fail_with(
            t, 0,
            SIM_UNSUPPORTED
            "a node has loaded its term although its folder is empty, so " SIM_FILES_OUTSIDE);
    else if (other)
        n->files->failed_start = fail_with(t, SIM_FAILED_OTHER_LOG, other);
    else
        take_over(t, n, &loaded, restart);
    sim_disk_wipe(&loaded);
    sim_pool_free(loaded.pool);
}

/* ---- a library that only shows its memory ------------------------------------------------ */

static bool has_lost_preset(const sim_disk *preset, const sim_disk *loaded)
{
    if (loaded->term < preset->term ||
        (loaded->term == preset->term && preset->vote && !loaded->vote))
        return true;
    for (uint64_t index = loaded->base + 1; index <= sim_disk_last(preset); index++)
        if (index > sim_disk_last(loaded) ||
            sim_disk_at(loaded, index)->term != sim_disk_at(preset, index)->term)
            return true;
    return false;
}

static const char *describe_lost_preset(sim *t)
{
    sim_text why = sim_text_formatted(
        SIM_UNSUPPORTED "the engine '%s' does not start with what a preset puts on "
                        "its disk, as if it kept its own files",
        t->engine->name);
    return sim_arena_keep(&t->arena, &why);
}

const sim_actions *sim_mirror_review_start(sim *t, const sim_node *n)
{
    const sim_actions *todo = t->engine->outbox(n->engine), *failure = NULL;
    if (!todo->writes || has_stopped(todo))
        return NULL;
    sim_disk loaded = {.pool = sim_pool_new(t->pool)};
    sim_disk_copy(&loaded, &n->disk);
    const bool has_gap = follow_writes(t, todo, &loaded); /* which the checkers report */
    const bool is_first = n->boots == 1;
    const char *other = has_gap || is_first ? NULL : describe_other_log(t, n, &loaded, NULL);
    if (other)
        failure = fail_with(t, SIM_FAILED_OTHER_LOG, other);
    else if (is_first && has_lost_preset(&n->disk, &loaded))
        failure = fail_with(t, 0, describe_lost_preset(t));
    sim_disk_wipe(&loaded);
    sim_pool_free(loaded.pool);
    return failure;
}
