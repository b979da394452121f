/* loss_words.c - the words for the entries, the vote or the term that a server has lost, such
 * as "n1 loses 4@1 here: it installs a snapshot up to 3@1" (see traces/causes/dependencies.h).
 */
#include "sim/base/word_matching.h"
#include "traces/causes/dependencies.h"
#include "traces/model/phrases.h"
#include "traces/text/given_up.h"
#include "traces/text/line_number.h"

#include <inttypes.h>

static void put_entry(sim_entry_id entry, sim_text *out)
{
    if (entry.term)
        sim_text_format(out, "%s", trace_entry(entry).text);
    else
        sim_text_format(out, "entry %" PRIu64, entry.index);
}

static void put_lost(const trace *t, const trace_loss *loss, sim_text *out)
{
    if (loss->first.index) {
        put_entry(loss->first, out);
        if (loss->last.index != loss->first.index) {
            sim_text_put(out, " to ");
            put_entry(loss->last, out);
        }
    } else if (loss->loses_term) {
        sim_text_format(out, "term %" PRIu64 "%s%s", loss->term,
                        loss->vote ? " and its vote for " : "", t->names[loss->vote]);
    } else {
        sim_text_format(out, "its vote for %s in term %" PRIu64, t->names[loss->vote],
                        loss->term);
    }
}

/* Words that stand beside their event, as in a picture, omit its number.  Others give it,
 * unless the loss is that of a wiped, damaged or replaced disk. */
typedef enum placement { BESIDE_EVENT, AWAY_FROM_EVENT } placement;

/* "n1 loses 4@1 here", "n1 loses 4@1 at event 125" or "n1 lost 4@1 with its disk" */
static void put_label(const trace *t, const trace_loss *loss, placement where, sim_text *out)
{
    const bool with_disk = loss->cause == TRACE_LOSS_WIPE || loss->cause == TRACE_LOSS_DAMAGE ||
                           loss->cause == TRACE_LOSS_BACKUP;
    const bool forgets = loss->cause == TRACE_LOSS_OTHER && !loss->first.index;
    const char *verb = forgets ? "forgets" : "loses";
    sim_text_format(out, "%s %s ", t->names[loss->node], with_disk ? "lost" : verb);
    put_lost(t, loss, out);
    if (with_disk)
        sim_text_put(out, " with its disk");
    else if (where == BESIDE_EVENT)
        sim_text_put(out, " here");
    else
        sim_text_format(out, " at event %" PRIu64, loss->seq);
}

void trace_loss_label(const trace *t, const trace_loss *loss, sim_text *out)
{
    put_label(t, loss, BESIDE_EVENT, out);
}

static void put_crash(const trace *t, const trace_loss *loss, sim_text *out)
{
    const trace_event *e = &t->events[loss->seq - 1];
    if (e->kind == SIM_EVENT_RESTART)
        sim_text_put(out, ": it restarts without that");
    else if (loss->cause == TRACE_LOSS_TORN_WRITE)
        sim_text_put(out, ": its crash tears a write");
    else
        sim_text_put(out, ": it crashes, and its disk does not have that");
    trace_put_line_number(e, out);
}

/* What follows the label: ": it truncates its log from index 4". */
static void put_cause(const trace *t, const trace_loss *loss, sim_text *out)
{
    const trace_event *e = &t->events[loss->seq - 1];
    if (t->header.mirrors_memory && e->kind == SIM_EVENT_TRUNCATE && e->cause &&
        t->events[e->cause - 1].kind == SIM_EVENT_RESTART &&
        loss->cause == TRACE_LOSS_TRUNCATION) { /* that only shows what it has loaded */
        sim_text_put(out, ": that was lost in the restart");
        trace_put_line_number(e, out);
        return;
    }
    switch (loss->cause) {
    case TRACE_LOSS_TRUNCATION:
        sim_text_format(out, ": it truncates its log from index %" PRIu64,
                        e->as->truncate.index);
        break;
    case TRACE_LOSS_OVERWRITE:
        sim_text_format(out, ": it writes over its log from index %" PRIu64,
                        e->as->append.index);
        break;
    case TRACE_LOSS_SNAPSHOT:
        sim_text_put(out, ": it installs a snapshot up to ");
        put_entry(e->as->snapshot.last, out);
        break;
    case TRACE_LOSS_CRASH:
    case TRACE_LOSS_TORN_WRITE:
        put_crash(t, loss, out);
        break;
    case TRACE_LOSS_WIPE:
        trace_put_line_number(e, out);
        sim_text_put(out, ": the disk was wiped");
        break;
    case TRACE_LOSS_BACKUP:
        trace_put_line_number(e, out);
        sim_text_put(out, ": a backup replaced the disk");
        break;
    case TRACE_LOSS_FORCING:
        sim_text_put(out, ": forcing its members discards that");
        trace_put_line_number(e, out);
        break;
    case TRACE_LOSS_DAMAGE:
        trace_put_line_number(e, out);
        sim_text_format(out, ": entry %" PRIu64 " was damaged", e->as->disk.index);
        break;
    case TRACE_LOSS_OTHER:
        break;
    }
}

/* Whether the crash itself shows the loss, and not only the restart.  A torn write does not
 * count. */
static bool is_lost_at_crash(const trace *t, const trace_loss *loss)
{
    return loss->cause == TRACE_LOSS_CRASH &&
           t->events[loss->seq - 1].kind != SIM_EVENT_RESTART;
}

/* "the crash loses n1's unsynced entry 2@1" */
static void put_unsynced(const trace *t, const trace_loss *loss, placement where, sim_text *out)
{
    sim_text_put(out, "the crash");
    if (where == AWAY_FROM_EVENT)
        sim_text_format(out, " at event %" PRIu64, loss->seq);
    trace_put_line_number(&t->events[loss->seq - 1], out);
    sim_text_format(out, " loses %s's %s ", t->names[loss->node],
                    loss->first.index ? "unsynced" : "unsaved");
    sim_text lost = {0};
    put_lost(t, loss, &lost);
    const char *words = lost.at;
    sim_skip(&words, "its "); /* of "its vote" */
    if (loss->first.term)     /* without a term, the words say "entry 2" already */
        sim_text_put(out, loss->first.index == loss->last.index ? "entry " : "entries ");
    sim_text_put(out, words);
    sim_text_free(&lost);
}

static void put_sentence(const trace *t, const trace_loss *loss, placement where, sim_text *out)
{
    if (is_lost_at_crash(t, loss)) {
        put_unsynced(t, loss, where, out);
        return;
    }
    put_label(t, loss, where, out);
    put_cause(t, loss, out);
}

void trace_loss_row(const trace *t, const trace_loss *loss, sim_text *out)
{
    put_label(t, loss, BESIDE_EVENT, out);
    put_cause(t, loss, out);
}

void trace_loss_sentence(const trace *t, const trace_loss *loss, sim_text *out)
{
    put_sentence(t, loss, BESIDE_EVENT, out);
}

void trace_loss_account(const trace *t, const trace_loss *loss, sim_text *out)
{
    put_sentence(t, loss, AWAY_FROM_EVENT, out);
}

/* Whether the failure is no violation: a line has failed, or the run is stuck or stopped. */
static bool is_about_line(const trace *t, const trace_dependencies *d)
{
    return d->failure && t->events[d->failure - 1].kind != SIM_EVENT_VIOLATION;
}

/* Whether the loss belongs to a recovery with `accepting loss`: it precedes that, or its node
 * has been down since.  That explains a failed line, but it excuses no violation. */
static bool is_accepted(const trace *t, const trace_dependencies *d, const trace_loss *loss)
{
    if (!is_about_line(t, d))
        return false;
    for (const trace_event *e = &t->events[d->failure - 1]; e > t->events; e--) {
        if (trace_accepts_loss(e))
            return true;
        if (e->seq <= loss->seq && e->kind == SIM_EVENT_CRASH && e->node_id == loss->node)
            break;
    }
    return false;
}

/* The report of a violation has these writes in its account of the recovery. */
static void put_given_up(const trace *t, const trace_dependencies *d, sim_text *out)
{
    enum { WRITES_MAX = 3 };
    if (!is_about_line(t, d))
        return;
    for (const trace_event *e = t->events; e->seq < d->failure; e++) {
        if (e->kind != SIM_EVENT_LOSS)
            continue;
        const sim_event loss = trace_sim_event(e);
        given_up_put(&loss, WRITES_MAX, "  ", out);
    }
}

static void put_losses(const trace *t, const trace_dependencies *d, bool is_full, bool colour,
                       sim_text *out)
{
    bool durable = false;
    const uint32_t n = d->losses_n + (is_full ? d->other_losses_n : 0);
    for (uint32_t i = 0; i < n; i++) {
        const trace_loss *loss = &d->losses[i];
        sim_text_put(out, colour ? "  \033[31m" : "  ");
        trace_loss_account(t, loss, out);
        sim_text_put(out, colour ? "\033[0m\n" : "\n");
        durable |= loss->was_durable && !is_accepted(t, d, loss);
        const bool next_has_same_event = i + 1 < n && loss[1].seq == loss->seq;
        if (!is_full || next_has_same_event)
            continue;
        sim_text_put(out, "    > ");
        trace_event_line(t, &t->events[loss->seq - 1], colour, out);
        sim_text_char(out, '\n');
    }
    put_given_up(t, d, out);
    if (durable)
        sim_text_put(out, "  Raft assumes that a disk keeps what it has written.\n");
}

void trace_losses_print(const trace *t, const trace_dependencies *d, bool colour, sim_text *out)
{
    put_losses(t, d, /*is_full=*/true, colour, out);
}

void trace_losses_print_short(const trace *t, const trace_dependencies *d, bool colour,
                              sim_text *out)
{
    put_losses(t, d, /*is_full=*/false, colour, out);
}
