/* measures.c - says why an outage was so long, or why there were so many elections. */
#include "sim/measures.h"
#include "traces/model/rules.h"
#include "traces/model/typed_fields.h"
#include "traces/waiting/inquiry.h"

enum { FAULT_LINES_MAX = 4 };

/* The commands whose faults were in force at some time of an outage, in their order. */
typedef struct fault_lines {
    const trace_event *at[FAULT_LINES_MAX];
    size_t n;
    bool has_more;
} fault_lines;

/* If there are too many, the latest stay. */
static void add_fault(const trace *t, const trace_fault *fault, fault_lines *lines)
{
    const trace_event *e = fault->because ? fault->because : fault->set;
    while (e->kind != SIM_EVENT_COMMAND && e->cause)
        e = &t->events[e->cause - 1];
    size_t at = 0;
    for (size_t i = 0; i < lines->n; i++) {
        if (lines->at[i]->line == e->line)
            return;
        at += lines->at[i]->seq < e->seq;
    }
    if (e->kind != SIM_EVENT_COMMAND)
        return;
    if (lines->n < FAULT_LINES_MAX) {
        for (size_t i = lines->n++; i > at; i--)
            lines->at[i] = lines->at[i - 1];
        lines->at[at] = e;
        return;
    }
    lines->has_more = true;
    for (size_t i = 0; i < at; i++)
        lines->at[i] = i + 1 < at ? lines->at[i + 1] : e;
}

/* The command that lets time pass from this moment on. */
static const trace_event *command_at(const inquiry *q, uint64_t us)
{
    const trace_event *e = &q->t->events[q->seq - 1];
    while (e > q->t->events && (e->kind != SIM_EVENT_COMMAND || e->at_us > us))
        e--;
    return e;
}

/* A link that an earlier line has healed hinders no write, even if no time has passed since.
 * But a node that has just restarted has lost its role. */
static bool lasts_until(trace_fault_kind kind, const trace_event *ended, uint64_t us,
                        const trace_event *command)
{
    return !ended || (ended->at_us >= us && (ended > command || kind == TRACE_FAULT_DOWN));
}

static void say_faults(inquiry *q, uint64_t since_us)
{
    const uint32_t nodes = q->t->header.nodes_n;
    const trace_event *command = command_at(q, since_us);
    fault_lines lines = {0};
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        const bool is_of_link = kind >= TRACE_FAULT_CUT;
        for (uint32_t place = 0; place < (is_of_link ? nodes * nodes : nodes); place++) {
            size_t n;
            const trace_fault *faults =
                trace_model_faults(q->model, kind, (sim_id)((place % nodes) + 1),
                                   (sim_id)(is_of_link ? (place / nodes) + 1 : 0), &n);
            for (size_t i = 0; i < n; i++)
                if (faults[i].set && lasts_until(kind, faults[i].ended, since_us, command))
                    add_fault(q->t, &faults[i], &lines);
        }
    }
    const char *words = "";
    for (size_t i = 0; i < lines.n; i++)
        words = wait_format(q, "%s%s`%.60s` (%s)", words, i ? ", " : "",
                            lines.at[i]->as->text.text, wait_place(q, lines.at[i]));
    if (lines.n)
        wait_say(q, WAIT_SUBJECT, "The faults of that time: %s%s", words,
                 lines.has_more ? ", and earlier ones" : "");
}

static void say_elections(inquiry *q, uint64_t since_us)
{
    const trace_campaign *first = NULL;
    const trace_office *office = trace_latest_office(q->account);
    const trace_event *command = command_at(q, since_us); /* earlier lines may take no time */
    uint64_t lost = 0;
    for (const trace_campaign *c = trace_latest_campaign(q->account);
         c && (!c->ended || c->ended->at_us > since_us ||
               (c->began->at_us >= since_us && c->began > command));
         c = c->previous) {
        first = c;
        lost += c->ended && !c->won;
    }
    const char *failures = lost ? wait_format(q, "%s campaign%s failed, and ",
                                              wait_number(q, lost), sim_plural(lost))
                                : "";
    if (first && first->began->at_us > since_us)
        wait_say(q, WAIT_DETAIL, "%s was the first to stand for election, %s into the outage%s",
                 wait_name(q, first->node), wait_time(q, first->began->at_us - since_us),
                 first->motive == TRACE_MOTIVE_TIMER
                     ? wait_option(q, TRACE_OPTION_election_timeout, sim_one(first->node))
                     : "");
    if (office && office->began->at_us > since_us)
        wait_say(q, WAIT_DETAIL, "%s%s won term %" PRIu64 ", %s into the outage", failures,
                 wait_name(q, office->leader), office->term,
                 wait_time(q, office->began->at_us - since_us));
    else if (office && !office->ended)
        wait_say(q, WAIT_DETAIL, "%s%s led term %" PRIu64 " all that time%s", failures,
                 wait_name(q, office->leader), office->term,
                 wait_option(q, TRACE_OPTION_latency, q->all));
    else
        wait_say(q, WAIT_DETAIL, "%s%s node was elected", failures, lost ? "no" : "No");
}

static inquiry *explain_outage(const trace *t, uint64_t seq, uint64_t began_us,
                               uint64_t ended_us)
{
    sim_set asked = 0;
    uint64_t writes = 0;
    const trace_event *ack = NULL;
    const trace_event *e = t->events;
    for (; e < t->events + seq && e->at_us <= ended_us && !ack; e++) {
        const bool counts =
            e->at_us >= began_us && e->at_us < ended_us && wait_is_of_load(t, e);
        asked |= counts ? sim_one(e->node_id) : 0;
        writes += counts;
        if (e->at_us == ended_us && e->kind == SIM_EVENT_RESPONSE &&
            e->as->request.status == SIM_STATUS_OK)
            ack = e;
    }
    inquiry *q = wait_open(t, e[-1].seq);
    wait_cite(q, ack);
    wait_say(q, WAIT_SUBJECT, "No write succeeded from %s %s. %s", wait_time(q, began_us),
             ack ? wait_format(q, "until %s answered at %s (E%" PRIu64 ")", ack->node,
                               wait_time(q, ended_us), ack->seq)
                 : wait_format(q, "to %s", wait_time(q, ended_us)),
             writes ? wait_format(q, "The load gave %s write%s to %s", wait_number(q, writes),
                                  sim_plural(writes), wait_names(q, asked))
                    : "The load found no leader");
    say_faults(q, began_us);
    say_elections(q, began_us);
    return q;
}

/* The campaigns that began the first and the last of the terms that count. */
static inquiry *explain_elections(const trace *t, uint64_t seq)
{
    inquiry *q = wait_open(t, seq);
    const trace_event *first = NULL;
    const trace_event *last = NULL;
    uint64_t term = 0;
    bool counts = false;
    for (const trace_event *e = t->events; e < t->events + seq; e++) {
        counts = e->kind == SIM_EVENT_SECTION ? !e->as->section.prepare : counts;
        if (e->kind != SIM_EVENT_TERM || e->as->term.to <= term)
            continue;
        term = e->as->term.to;
        first = first || !counts ? first : e;
        last = counts ? e : last;
    }
    if (!first)
        wait_say(q, WAIT_SUBJECT, "No term has begun outside the sections that prepare");
    for (const trace_event *e = first; e; e = e == last ? NULL : last) {
        wait_say(q, WAIT_SUBJECT, "%s began term %" PRIu64 " (%s)", e->node, e->as->term.to,
                 wait_moment(q, e));
        for (const trace_campaign *c = trace_latest_campaign(q->account); c; c = c->previous)
            if (c->term == e->as->term.to && c->node == e->node_id)
                wait_say_campaign(q, WAIT_DETAIL, c);
    }
    return q;
}

bool wait_explain_measure(const trace *t, const trace_event *e, trace_waiting *out)
{
    sim_arena arena = {0};
    trace_parts parts;
    trace_parts_of(t, e, &arena, &parts);
    uint64_t times[2] = {0};
    inquiry *q = NULL;
    if (parts.n >= 3 && strcmp(parts.at[1].subject, SIM_PART_OUTAGE_BEGAN) == 0) {
        trace_parse_u64(parts.at[1].wanted, &times[0]);
        trace_parse_u64(parts.at[2].wanted, &times[1]);
        q = times[1] > times[0] && times[1] >= t->events->at_us
                ? explain_outage(t, e->seq, times[0], times[1])
                : wait_open(t, e->seq);
        if (!q->sentences_n)
            wait_say(q, WAIT_SUBJECT,
                     "No write of a load has waited outside the sections that prepare");
    } else if (parts.n && strcmp(parts.at[0].subject,
                                 sim_measure_table[SIM_MEASURE_ELECTIONS].name) == 0) {
        q = explain_elections(t, e->seq);
    }
    sim_arena_free(&arena);
    if (!q)
        return false;
    *out = (trace_waiting){.has_failed = true};
    wait_pack(q, NULL, out);
    wait_close(q);
    return true;
}
