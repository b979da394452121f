/* interrupted_syncs.c - see interrupted_syncs.h. */
#include "traces/text/interrupted_syncs.h"
#include "sim/folders.h"
#include "traces/text/notation.h"

#include <inttypes.h>
#include <string.h>

enum { NAMED_MAX = 10 };

/* The syncs on one side of a crash, the nearest first. */
typedef struct syncs {
    const char *files[NAMED_MAX];
    uint64_t n;
} syncs;

typedef struct interruption {
    syncs done, lost;
    const trace_event *step; /* NULL: the crash fell into no sync */
} interruption;

static bool is_sync(const trace_event *e, sim_id node)
{
    return e->kind == SIM_EVENT_DISK && e->node_id == node && e->as->disk.file;
}

static void add(syncs *to, const trace_event *e)
{
    if (to->n < NAMED_MAX)
        to->files[to->n] = e->as->disk.file;
    to->n++;
}

/* Going back from the interrupted sync, another belongs to its step if it has the same cause.
 * It also does if a thread has waited for it, so that its end is that cause. */
static interruption read_interruption(const trace *t, const trace_event *crash)
{
    interruption found = {0};
    uint64_t write = 0, cause = 0;
    for (const trace_event *e = crash + 1; e < t->events + t->events_n; e++) {
        if (e->cause != crash->seq)
            break;
        if (is_sync(e, crash->node_id) && trace_disk_op(e) == SIM_DISK_OP_LOST) {
            write = write ? write : e->as->disk.write;
            add(&found.lost, e);
        }
    }
    for (const trace_event *e = crash; write && !found.step && e > t->events;) {
        if (!is_sync(--e, crash->node_id)) {
            found.step = e->seq == cause ? e : NULL;
            continue;
        }
        const bool begins = trace_disk_op(e) == SIM_DISK_OP_SUBMITTED;
        if (begins && cause && (e->cause == cause || e->seq == cause))
            add(&found.done, e);
        if (e->seq == cause || (begins && e->as->disk.write == write))
            cause = e->cause;
    }
    return found;
}

bool trace_crash_is_between_syncs(const trace *t, const trace_event *crash)
{
    return read_interruption(t, crash).done.n > 0;
}

static void put_files(const syncs *s, bool are_reversed, sim_text *out)
{
    const uint64_t named = s->n < NAMED_MAX ? s->n : NAMED_MAX;
    if (named < s->n && are_reversed)
        sim_text_format(out, "%" PRIu64 " earlier, ", s->n - named);
    for (uint64_t i = 0; i < named; i++) {
        const char *file = s->files[are_reversed ? named - 1 - i : i];
        const char *quote = strcmp(file, SIM_SYNCED_FOLDER) == 0 ? "" : "\"";
        sim_text_format(out, "%s%s%s%s", i ? ", " : "", quote, file, quote);
    }
    if (named < s->n && !are_reversed)
        sim_text_format(out, ", %" PRIu64 " more", s->n - named);
    sim_text_put(out, named ? "." : "nothing.");
}

void trace_interrupted_syncs_put(const trace *t, const trace_event *crash, sim_text *out)
{
    const interruption found = read_interruption(t, crash);
    if (!found.step || found.done.n + found.lost.n < 2)
        return;
    sim_text_format(out, "The crash fell into sync %" PRIu64 " of the step at " TRACE_PRI_EVENT,
                    found.done.n + 1, found.step->seq);
    if (found.step->line)
        sim_text_format(out, " (line %" PRIu32 ")", found.step->line);
    sim_text_put(out, ". Synced: ");
    put_files(&found.done, true, out);
    sim_text_put(out, " Not synced: ");
    put_files(&found.lost, false, out);
}
