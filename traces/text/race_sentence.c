/* race_sentence.c - see race_sentence.h. */
#include "traces/text/race_sentence.h"
#include "traces/model/node_states.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum { SENTENCES_MAX = 3, PHRASES_MAX = 8 };

/* What a node did in a range of events.  NULL means that it did not. */
typedef struct deeds {
    const trace_event *role, *term, *vote, *commit, *took, *installed; /* the last of each */
    const trace_event *truncation, *append, *request, *reply;          /* the first of each */
    uint64_t appended_from, appended_to;
} deeds;

static void note_append(deeds *d, const trace_event *e)
{
    const uint64_t first = e->as->append.index;
    if (!d->append || first < d->appended_from) {
        d->append = e;
        d->appended_from = first;
    }
    d->appended_to = first + e->as->append.n - 1;
}

static void note_deed(deeds *d, const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE) {
        d->role = e;
    } else if (e->kind == SIM_EVENT_TERM) {
        d->term = e;
        d->vote = NULL;
    } else if (e->kind == SIM_EVENT_VOTE && e->as->vote.candidate != e->node_id) {
        d->vote = e->as->vote.candidate ? e : NULL;
    } else if (e->kind == SIM_EVENT_TRUNCATE && !d->truncation) {
        d->truncation = e;
    } else if (e->kind == SIM_EVENT_APPEND && e->as->append.n) {
        note_append(d, e);
    } else if (e->kind == SIM_EVENT_COMMIT) {
        d->commit = e->as->range.to ? e : NULL;
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN) {
        d->took = e;
    } else if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_INSTALLED) {
        d->installed = e;
    } else if (e->kind == SIM_EVENT_SEND) {
        const trace_event **first = trace_envelope_of(e)->reply ? &d->reply : &d->request;
        *first = *first ? *first : e;
    }
}

/* Of the events after `from` and before `to`. */
static deeds deeds_between(const trace *t, sim_id node, uint64_t from, uint64_t to)
{
    deeds d = {0};
    for (uint64_t seq = from + 1; seq < to; seq++)
        if (t->events[seq - 1].node_id == node)
            note_deed(&d, &t->events[seq - 1]);
    return d;
}

/* ---- words ------------------------------------------------------------------------------- */

typedef struct phrases { /* in the order of their events */
    sim_text at[PHRASES_MAX];
    uint64_t seq[PHRASES_MAX];
    size_t n;
} phrases;

static sim_text *add_phrase(phrases *p, const trace_event *e)
{
    assert(p->n < PHRASES_MAX);
    size_t i = p->n++;
    for (; i > 0 && p->seq[i - 1] > e->seq; i--) {
        p->at[i] = p->at[i - 1];
        p->seq[i] = p->seq[i - 1];
    }
    p->at[i] = (sim_text){0};
    p->seq[i] = e->seq;
    return &p->at[i];
}

/* Appends "n1 did this, this and that", and frees the phrases. */
static void put_phrases(phrases *p, const char *node, sim_text *out)
{
    sim_text_put(out, node);
    for (size_t i = 0; i < p->n; i++) {
        sim_text_format(out, "%s%s", !i ? " " : sim_list_separator(i, p->n), p->at[i].at);
        sim_text_free(&p->at[i]);
    }
}

static uint64_t term_at(const trace *t, const trace_event *e)
{
    trace_model *model = trace_model_new(t);
    const uint64_t term = trace_node_after(model, e->node_id, e->seq).term;
    trace_model_free(model);
    return term;
}

static void name_role_and_term(const trace *t, const deeds *d, phrases *p)
{
    if (d->role)
        sim_text_format(add_phrase(p, d->role), "became %s in term %" PRIu64,
                        sim_role_name(d->role->as->role.to), term_at(t, d->role));
    if (!d->term)
        return;
    const bool falls = d->term->as->term.to < d->term->as->term.from;
    if (falls || !d->role || d->role->seq < d->term->seq)
        sim_text_format(add_phrase(p, d->term), "%s term %" PRIu64,
                        falls ? "went back to" : "entered", d->term->as->term.to);
}

static void name_changes(const trace *t, const deeds *d, phrases *p)
{
    name_role_and_term(t, d, p);
    if (d->vote)
        sim_text_format(add_phrase(p, d->vote), "voted for %s",
                        t->names[d->vote->as->vote.candidate]);
    if (d->truncation)
        sim_text_format(add_phrase(p, d->truncation),
                        "discarded its entries from index %" PRIu64,
                        d->truncation->as->truncate.index);
    const trace_event *snapshot = d->installed ? d->installed : d->took;
    if (snapshot)
        sim_text_format(add_phrase(p, snapshot), "%s a snapshot up to index %" PRIu64,
                        d->installed ? "installed" : "took", snapshot->as->snapshot.last.index);
    if (d->appended_from < d->appended_to)
        sim_text_format(add_phrase(p, d->append), "appended entries %" PRIu64 " to %" PRIu64,
                        d->appended_from, d->appended_to);
    else if (d->append)
        sim_text_format(add_phrase(p, d->append), "appended entry %" PRIu64, d->appended_from);
    if (d->commit)
        sim_text_format(add_phrase(p, d->commit), "committed up to index %" PRIu64,
                        d->commit->as->range.to);
}

static void name_message(const trace *t, const trace_event *send, phrases *p)
{
    const trace_envelope *m = trace_envelope_of(send);
    sim_text *phrase = add_phrase(p, send);
    if (m->reply && m->rpc == TRACE_RPC_VOTE && m->answer == TRACE_YES)
        sim_text_put(phrase, "granted its vote");
    else
        sim_text_format(phrase, "sent %s", m->type);
    sim_text_format(phrase, " of term %" PRIu64 " to %s", m->head.term, t->names[m->head.to]);
}

/* ---- one stop ---------------------------------------------------------------------------- */

/* The event at which the thread went on or died with its node, or one past the last. */
static uint64_t end_of_stop(const trace *t, const trace_event *stop)
{
    uint64_t seq = stop->seq + 1;
    for (; seq <= t->events_n; seq++) {
        const trace_event *e = &t->events[seq - 1];
        if (e->node_id == stop->node_id &&
            (e->kind == SIM_EVENT_PROCEED || e->kind == SIM_EVENT_CRASH))
            break;
    }
    return seq;
}

/* The next input after that event, or one past the last event. */
static uint64_t end_of_step(const trace *t, uint64_t seq)
{
    for (seq++; seq <= t->events_n; seq++) {
        const sim_event_kind kind = t->events[seq - 1].kind;
        if (kind == SIM_EVENT_COMMAND || kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_TIMER)
            break;
    }
    return seq;
}

void trace_race_meanwhile(const trace *t, const trace_event *stop, uint64_t end,
                          const char *before, sim_text *out)
{
    assert(stop->kind == SIM_EVENT_PREEMPT);
    end = end <= t->events_n ? end : t->events_n + 1;
    const deeds d = deeds_between(t, stop->node_id, stop->seq, end);
    phrases p = {0};
    name_changes(t, &d, &p);
    if (!p.n && (d.request || d.reply))
        name_message(t, d.reply ? d.reply : d.request, &p);
    if (p.n) {
        sim_text_format(out, "%smeanwhile ", before);
        put_phrases(&p, stop->node, out);
    }
}

static void put_afterwards(const trace *t, const trace_event *proceed, sim_text *out)
{
    const uint64_t end = end_of_step(t, proceed->seq);
    const deeds d = deeds_between(t, proceed->node_id, proceed->seq, end);
    const bool fails = t->first_failure > proceed->seq && t->first_failure < end;
    phrases p = {0};
    name_changes(t, &d, &p);
    if (d.request || d.reply)
        name_message(t, d.request ? d.request : d.reply, &p);
    if (p.n) {
        sim_text_put(out, "; when it went on, ");
        put_phrases(&p, proceed->node, out);
    } else {
        sim_text_put(out, fails ? "; when it went on, the run failed" : "; then it went on");
    }
}

void trace_race_sentence(const trace *t, const trace_event *stop, sim_text *out)
{
    const char *function = stop->as->thread.function;
    sim_text_format(out, "On %s, the %s stopped at %s", stop->node, stop->as->thread.thread,
                    stop->as->thread.place);
    if (function && !strstr(stop->as->thread.thread, function))
        sim_text_format(out, " in %s", function);
    if (stop->as->thread.statement)
        sim_text_format(out, ", before `%s`", stop->as->thread.statement);
    const uint64_t end = end_of_stop(t, stop);
    trace_race_meanwhile(t, stop, end, "; ", out);
    if (end > t->events_n)
        sim_text_put(out, "; the run ended before it went on");
    else if (t->events[end - 1].kind == SIM_EVENT_CRASH)
        sim_text_format(out, "; %s crashed before it went on", stop->node);
    else
        put_afterwards(t, &t->events[end - 1], out);
    sim_text_put(out, ".\n");
}

void trace_race_sentences(const trace *t, sim_text *out)
{
    size_t left = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        left += t->events[i].kind == SIM_EVENT_PREEMPT;
    for (uint64_t i = 0; left; i++)
        if (t->events[i].kind == SIM_EVENT_PREEMPT && left-- <= SENTENCES_MAX)
            trace_race_sentence(t, &t->events[i], out);
}
