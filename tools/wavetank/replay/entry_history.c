/* entry_history.c - see entry_history.h. */
#include "tools/wavetank/replay/entry_history.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/text/notation.h"

#include <inttypes.h>

typedef struct history {
    sim_entry_id entry;
    uint64_t now;
    trace_model *model;
    sim_set holders;   /* the nodes that have it in their logs */
    sim_set ever_held; /* the same, or that once had it */
    bool is_committed; /* so far */
    const char *state; /* at `now` */
    sim_text content, lines;
} history;

static void add_line(history *h, const trace_event *e, const char *deed)
{
    sim_text_format(&h->lines, "%s " TRACE_PRI_EVENT, e->seq == h->now ? ">" : " ", e->seq);
    sim_text_pad(&h->lines, 9);
    sim_text_put(&h->lines, trace_duration(e->at_us).text);
    sim_text_pad(&h->lines, 21);
    sim_text_format(&h->lines, "%s %s\n", e->node, deed);
}

static bool is_in_range(const history *h, uint64_t from, uint64_t to)
{
    return from <= h->entry.index && h->entry.index <= to;
}

/* Whether the step of e appends at the entry's index, from e on. */
static bool is_replaced_in_step(const history *h, const trace_event *e)
{
    const trace *t = trace_model_trace(h->model);
    for (const trace_event *x = e; x < t->events + t->events_n && x->at_us == e->at_us; x++) {
        if (x->node_id == e->node_id && x->cause == e->cause && x->kind == SIM_EVENT_APPEND &&
            is_in_range(h, x->as->append.index, x->as->append.index + x->as->append.n - 1))
            return true;
    }
    return false;
}

/* A snapshot has only committed entries, so any other is removed by it. */
static const char *removal_by(const history *h, const trace_event *e)
{
    const trace_node *node = trace_model_node(h->model, e->node_id);
    if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_DISK)
        return "lost it";
    if (h->is_committed && node->snapshot.index >= h->entry.index)
        return "kept it only in its snapshot";
    return is_replaced_in_step(h, e) ? "removed it, to replace it" : "removed it";
}

static void follow_log(history *h, const trace_event *e)
{
    const char *text = NULL;
    uint64_t term = 0;
    const bool had = sim_has(h->holders, e->node_id);
    const bool has =
        trace_model_entry(h->model, e->node_id - 1U, h->entry.index, &term, &text) &&
        term == h->entry.term;
    if (has != had)
        h->holders ^= sim_one(e->node_id);
    h->ever_held |= h->holders;
    if (has && !h->content.len)
        sim_text_put(&h->content, text);
    if (has && !had)
        add_line(h, e, e->kind == SIM_EVENT_APPEND ? "appended it" : "had it in its log");
    else if (had && !has)
        add_line(h, e, removal_by(h, e));
    else if (!has && term && e->kind == SIM_EVENT_APPEND &&
             is_in_range(h, e->as->append.index, e->as->append.index + e->as->append.n - 1) &&
             sim_has(h->ever_held, e->node_id)) {
        sim_text deed = sim_text_formatted(
            "appended %s in its place", trace_entry((sim_entry_id){h->entry.index, term}).text);
        add_line(h, e, deed.at);
        sim_text_free(&deed);
    }
}

static void follow(history *h, const trace_event *e)
{
    const uint64_t commit = trace_model_node(h->model, e->node_id)->commit;
    const uint64_t applied = trace_model_node(h->model, e->node_id)->applied;
    const bool had = sim_has(h->holders, e->node_id);
    trace_model_step(h->model);
    follow_log(h, e);
    const trace_node *node = trace_model_node(h->model, e->node_id);
    const bool has = sim_has(h->holders, e->node_id);
    if (has && is_in_range(h, commit + 1, node->commit)) {
        h->is_committed = true;
        add_line(h, e, "committed it");
    }
    if (!is_in_range(h, applied + 1, node->applied))
        return;
    if (has && e->kind != SIM_EVENT_SNAPSHOT)
        add_line(h, e, "applied it");
    else if (!had && h->is_committed && e->kind == SIM_EVENT_SNAPSHOT)
        add_line(h, e, "got it from a snapshot");
}

static const char *state_of(const history *h)
{
    if (h->is_committed)
        return "was committed";
    if (h->holders)
        return "is not committed";
    return h->lines.len ? "is in no log any more" : "is not appended yet";
}

bool entry_history_print(const trace *t, sim_entry_id entry, uint64_t now, sim_text *out)
{
    history h = {.entry = entry, .now = now, .model = trace_model_new(t)};
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->node_id)
            follow(&h, e);
        else
            trace_model_step(h.model);
        if (e->seq == now)
            h.state = state_of(&h);
    }
    const bool is_known = h.lines.len > 0;
    if (is_known)
        sim_text_format(out, "%s%s%s %s\n%s", trace_entry(entry).text, h.content.len ? " " : "",
                        trace_or_empty(h.content.at), h.state, h.lines.at);
    else
        sim_text_format(out, "this trace shows the entry %s in no log\n",
                        trace_entry(entry).text);
    trace_model_free(h.model);
    sim_text_free(&h.content);
    sim_text_free(&h.lines);
    return is_known;
}
