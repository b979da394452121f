/* interrupted_syncs.c - says which file syncs of a step had ended at a crash, and which had
 * not.
 *
 *     E40  deliver AppendEntries                  the step
 *     E41  sync 1 submitted    caused by E40      done
 *     E42  sync 1 durable      caused by E41
 *     E43  sync 2 submitted    caused by E42      interrupted
 *     E44  crash
 *     E45  sync 2 lost         caused by E44
 *
 * Here a thread has waited for sync 1 before it began sync 2.  Otherwise E40 causes both. */
#include "traces/text/interrupted_syncs.h"
#include "sim/folders.h"
#include "traces/model/connections.h"
#include "traces/text/line_number.h"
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

/* Goes back along the causes of the interrupted sync, whose number is `write`.  The first cause
 * that is no sync is the step.  A sync is done if it is on that chain, or was submitted earlier
 * for the chain's next cause. */
static void find_done_syncs(const trace *t, const trace_event *crash, uint64_t write,
                            interruption *found)
{
    uint64_t cause = 0; /* the next event of the chain; 0 until the interrupted sync is found */
    for (const trace_event *e = crash; e-- > t->events;) {
        const bool is_on_chain = e->seq == cause;
        if (!is_sync(e, crash->node_id)) {
            if (!is_on_chain)
                continue;
            found->step = e;
            return;
        }
        const bool is_submission = trace_disk_op(e) == SIM_DISK_OP_SUBMITTED;
        if (is_submission && cause && (is_on_chain || e->cause == cause))
            add(&found->done, e);
        const bool is_interrupted = is_submission && e->as->disk.write == write;
        if (is_on_chain || is_interrupted)
            cause = e->cause;
    }
}

static interruption read_interruption(const trace *t, const trace_event *crash)
{
    interruption found = {0};
    uint64_t first_lost = 0; /* the number of its write */
    for (const trace_event *e = trace_after_resets(t, crash); e < t->events + t->events_n;
         e++) {
        if (e->cause != crash->seq)
            break;
        if (is_sync(e, crash->node_id) && trace_disk_op(e) == SIM_DISK_OP_LOST) {
            if (!first_lost)
                first_lost = e->as->disk.write;
            add(&found.lost, e);
        }
    }
    if (first_lost)
        find_done_syncs(t, crash, first_lost, &found);
    return found;
}

bool trace_crash_is_between_syncs(const trace *t, const trace_event *crash)
{
    return read_interruption(t, crash).done.n > 0;
}

/* Lists the files from the oldest on.  are_reversed: `s` has the newest first. */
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
    trace_put_line_number(found.step, out);
    sim_text_put(out, ". Synced: ");
    put_files(&found.done, /*are_reversed=*/true, out);
    sim_text_put(out, " Not synced: ");
    put_files(&found.lost, /*are_reversed=*/false, out);
}
