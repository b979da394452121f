/* causes.c - prints the steps that a failure depends on (see traces/causes/dependencies.h).
 *
 * A step is what one server did for one input.  Its first line has that input, after a `>` if
 * the step is marked and `blames` is set.  The next lines have the server's state before it, in
 * brackets, and its effects.  If the step is guilty, two lines with `!` say what it did, and
 * which rule it broke. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/faults.h"
#include "traces/model/phrases.h"
#include "traces/model/snapshots.h"
#include "traces/shorthand.h"
#include "traces/text/line_number.h"
#include "traces/text/notation.h"
#include "traces/text/stopped_threads.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum { EFFECTS_INDENT = 10, EFFECTS_MAX = 12, STEP_COLUMNS = 120 };

typedef struct step_printer {
    const trace *t;
    const trace_dependencies *d;
    const uint64_t *steps; /* that are printed, ascending */
    uint32_t steps_n;
    trace_model *model;
    bool colour;
    sim_text *out;
} step_printer;

/* The event that a failure or a loss names. */
static bool is_named(const trace_dependencies *d, uint64_t seq)
{
    bool named = seq == d->facts[0] || seq == d->facts[1] || seq == d->reason;
    for (uint32_t i = 0; i < d->losses_n; i++)
        named |= seq == d->losses[i].seq;
    return named;
}

/* Whether the delivery of this message is printed, with all its fields. */
static bool is_delivery_printed(const step_printer *p, const trace_event *send)
{
    for (uint32_t i = 0; i < p->steps_n; i++) {
        const trace_event *e = &p->t->events[p->steps[i] - 1];
        if (e->kind == SIM_EVENT_DELIVER && trace_send_of(p->t, e) == send)
            return true;
    }
    return false;
}

/* A step that only sends, such as a heartbeat, must not look like one in which nothing happens.
 * It shows the messages whose deliveries are printed, or else all of them. */
static bool stands_for_step(const step_printer *p, const trace_event *send)
{
    bool has_printed_delivery = false;
    for (uint64_t at = p->d->next[p->d->step[send->seq]]; at; at = p->d->next[at]) {
        const trace_event *e = &p->t->events[at - 1];
        if (e->kind != SIM_EVENT_SEND)
            return false;
        has_printed_delivery |= is_delivery_printed(p, e);
    }
    return !has_printed_delivery || is_delivery_printed(p, send);
}

/* Whether a later event of the same step ends the write that this one submits. */
static bool write_ends_in_step(const step_printer *p, const trace_event *submission)
{
    for (uint64_t at = p->d->next[submission->seq]; at; at = p->d->next[at]) {
        const trace_event *e = &p->t->events[at - 1];
        if (e->kind == SIM_EVENT_DISK && e->cause == submission->seq)
            return true;
    }
    return false;
}

/* Leaves out the effects that another effect says anyway, and the sends that explain little. */
static bool is_printed(const step_printer *p, const trace_event *e)
{
    if (is_named(p->d, e->seq))
        return true;
    if (p->t->header.mirrors_memory && trace_disk_op(e) == SIM_DISK_OP_DURABLE &&
        !e->as->disk.file)
        return false; /* only the sync of a file says what such a library has saved */
    if (e->kind == SIM_EVENT_TERM) { /* a vote says its term */
        const uint64_t next = p->d->next[e->seq];
        return !next || p->t->events[next - 1].kind != SIM_EVENT_VOTE;
    }
    if (e->kind == SIM_EVENT_APPLY) /* it follows from its commit, unless it has a session */
        return e->as->apply.session || !e->cause ||
               p->t->events[e->cause - 1].kind != SIM_EVENT_COMMIT;
    /* A send that promises something stays, because it matters whether the disk was done by
     * then: any reply, and a request for a vote whose delivery is printed.  So do the sends of
     * a step that handles the awaited request. */
    if (e->kind == SIM_EVENT_SEND)
        return trace_envelope_of(e)->reply || trace_handles_request(p->d, p->d->step[e->seq]) ||
               (trace_envelope_of(e)->rpc == TRACE_RPC_VOTE && is_delivery_printed(p, e)) ||
               stands_for_step(p, e);
    return trace_disk_op(e) != SIM_DISK_OP_SUBMITTED || !write_ends_in_step(p, e);
}

/* Only the place: stopped_threads.h gives the rest a paragraph of its own. */
static void put_thread(const trace_event *e, sim_text *out)
{
    sim_text_put(out, e->kind == SIM_EVENT_PREEMPT ? "a thread stops at " : "goes on from ");
    trace_put_thread_place(e, out);
}

static void put_effect(const step_printer *p, const trace_event *e, sim_text *out)
{
    if (e->kind == SIM_EVENT_SEND && is_delivery_printed(p, e))
        sim_text_format(out, "send #%" PRIu64 " -> %s", e->as->message.id,
                        p->t->names[trace_envelope_of(e)->head.to]);
    else if (trace_disk_op(e) == SIM_DISK_OP_DURABLE && !e->as->disk.file)
        sim_text_put(out, "durable");
    else if (e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED)
        put_thread(e, out);
    else
        trace_event_words(p->t, e, out);
    const sim_set quorum = trace_quorum(p->t, e);
    if (quorum) {
        sim_text_put(out, " (supported by");
        for (sim_id id = 0; (id = sim_next(quorum, id));)
            sim_text_format(out, " %s", p->t->names[id]);
        sim_text_char(out, ')');
    }
    if (e->kind == SIM_EVENT_APPLY && e->as->apply.session)
        sim_text_format(out, " (request %" PRIu64 " of session %" PRIu64 "%s)",
                        e->as->apply.serial, e->as->apply.session,
                        e->as->apply.took ? "" : ", no effect");
    if (e->kind == SIM_EVENT_SNAPSHOT && e->delta->changed & SIM_STATE_LAST)
        sim_text_format(out, " (log now ends at %s)", trace_entry(e->delta->last).text);
    if (e->seq == p->d->compaction)
        trace_put_snapshot_members(p->t, e, out);
}

static bool uses_members(const step_printer *p, uint64_t step)
{
    for (uint64_t seq = step; seq; seq = p->d->next[seq]) {
        const trace_event *e = &p->t->events[seq - 1];
        if (trace_quorum(p->t, e) || e->kind == SIM_EVENT_CONFIG ||
            e->kind == SIM_EVENT_SNAPSHOT || is_named(p->d, seq))
            return true;
    }
    return false;
}

/* If the violation is about an answer to a client, a lease may be at fault.  That is a matter
 * of time: when did the leader last hear a follower, and a voter its leader? */
static void put_last_contact(const step_printer *p, const trace_event *first, sim_text *out)
{
    const uint64_t answer = p->d->facts[1];
    const bool reads = first->kind == SIM_EVENT_REQUEST && first->as->request.linearizable;
    const bool votes = first->kind == SIM_EVENT_DELIVER && !trace_envelope_of(first)->reply &&
                       trace_envelope_of(first)->rpc == TRACE_RPC_VOTE;
    if (!answer || p->t->events[answer - 1].kind != SIM_EVENT_RESPONSE || !(reads || votes))
        return;
    assert(trace_model_seq(p->model) == first->seq - 1);
    const trace_event *e =
        trace_model_heard(p->model, first->node_id, 0,
                          TRACE_REQUESTS(TRACE_RPC_APPEND) | TRACE_REPLIES(TRACE_RPC_APPEND));
    if (!e)
        return;
    sim_text_format(out, ", last %s from %s ", trace_envelope_of(e)->type,
                    p->t->names[trace_envelope_of(e)->head.from]);
    sim_text_format(out, "%s ago", trace_duration(first->at_us - e->at_us).text);
}

/* What the server was before the step: the reader needs it to judge the step. */
static void put_state(const step_printer *p, const trace_event *first, sim_text *out)
{
    uint32_t nodes_n;
    trace_model_seek(p->model, first->seq - 1);
    const trace_node *n = &trace_model_nodes(p->model, &nodes_n)[first->node_id - 1];
    const uint32_t shown = SIM_STATE_ROLE | SIM_STATE_TERM | SIM_STATE_LAST | SIM_STATE_COMMIT;
    if (n->crashed || n->unknown & shown)
        return;
    sim_text_format(out, "[%s T%" PRIu64 ", last %s, commit %" PRIu64, n->role, n->term,
                    trace_entry(n->last).text, n->commit);
    if (n->durable < n->last.index && !p->t->without_disks && !(n->unknown & SIM_STATE_DURABLE))
        sim_text_format(out, ", durable %" PRIu64, n->durable);
    const bool votes =
        first->kind == SIM_EVENT_DELIVER && trace_envelope_of(first)->rpc == TRACE_RPC_VOTE;
    if (votes && *n->vote && !trace_envelope_of(first)->reply)
        sim_text_format(out, ", vote %s", n->vote);
    const bool all_vote =
        !p->t->header.members && n->members.voters == sim_first_nodes(nodes_n);
    if (*n->config && (!all_vote || n->members.outgoing) && uses_members(p, first->seq))
        sim_text_format(out, ", config %s", n->config);
    put_last_contact(p, first, out);
    sim_text_char(out, ']');
}

/* Lines break between effects. *column is 0 before the first. */
static void put_wrapped(const sim_text *words, const char *separator, size_t *column,
                        sim_text *out)
{
    const size_t width = sim_text_cells(words->at, words->len);
    sim_text_put(out, *column ? separator : "");
    if (!*column || *column + width + 2 > STEP_COLUMNS) {
        sim_text_format(out, "\n%*s", EFFECTS_INDENT - 1, "");
        *column = EFFECTS_INDENT - 1;
    }
    sim_text_format(out, " %s", words->at);
    *column += width + 2;
}

/* Whether the event says by itself what has happened, without the command that caused it. */
static bool is_input(const trace_event *e)
{
    if (sim_event_is_message(e->kind))
        return e->kind != SIM_EVENT_SEND || e->as->message.forged;
    const bool stops_or_starts = e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART ||
                                 e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME;
    const bool changes_links = e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL;
    return stops_or_starts || changes_links || e->kind == SIM_EVENT_TIMER ||
           e->kind == SIM_EVENT_DISK || e->kind == SIM_EVENT_REQUEST;
}

static bool is_commanded(const trace *t, const trace_event *e)
{
    return e->cause && t->events[e->cause - 1].kind == SIM_EVENT_COMMAND;
}

/* The event on the first line of a step: its first one.  If that is no input and a command has
 * caused it, the command. */
static const trace_event *head_of(const trace *t, uint64_t step)
{
    const trace_event *first = &t->events[step - 1];
    return is_commanded(t, first) && !is_input(first) ? &t->events[first->cause - 1] : first;
}

/* The end of a write belongs to the step that began it, although other steps may have come in
 * between.  Returns the last printed step that has begun after `from` and before `to`, or 0. */
static uint64_t step_between(const step_printer *p, uint64_t from, uint64_t to)
{
    uint64_t found = 0;
    for (uint32_t i = 0; i < p->steps_n && p->steps[i] < to; i++)
        found = p->steps[i] > from ? p->steps[i] : 0;
    return found;
}

/* Prints the server's state before the step, and then the step's events from the seq `from` up
 * to the failure.  Effects after EFFECTS_MAX are cut, except those that matter most.  One "…"
 * stands for the cut effects that follow each other. */
static void put_effects(const step_printer *p, const trace_event *first, uint64_t from)
{
    sim_text words = {0};
    size_t column = 0;
    put_state(p, first, &words);
    if (words.len)
        put_wrapped(&words, "", &column, p->out);

    uint32_t position = 0;               /* of the effect, from 1 */
    const trace_event *previous = first; /* the last event that was printed */
    bool previous_is_cut = false;
    for (uint64_t seq = from; seq && seq <= p->d->failure; seq = p->d->next[seq]) {
        const trace_event *e = &p->t->events[seq - 1];
        if (!is_printed(p, e))
            continue;
        position++;
        const bool matters_most = is_named(p->d, seq) || e->kind == SIM_EVENT_PREEMPT;
        const bool is_cut = position > EFFECTS_MAX && !matters_most;
        if (is_cut && previous_is_cut)
            continue;
        sim_text_clear(&words);
        const uint64_t between = step_between(p, previous->seq, seq);
        if (between)
            sim_text_format(&words, "after " TRACE_PRI_EVENT " ", head_of(p->t, between)->seq);
        if (e->at_us != previous->at_us)
            sim_text_format(&words, "at %s ", trace_duration(e->at_us).text);
        if (is_cut)
            sim_text_put(&words, "…");
        else
            put_effect(p, e, &words);
        put_wrapped(&words, position > 1 ? ";" : "", &column, p->out);
        previous = e;
        previous_is_cut = is_cut;
    }
    sim_text_free(&words);
}

void trace_rule_sentence(const trace_rule *rule, sim_text *out)
{
    sim_text_format(out, "Raft's rule (%s%s): %s", rule->is_in_figure_2 ? "Figure 2, " : "",
                    rule->part, rule->statement);
}

static void put_breach(const step_printer *p, const trace_mark *mark)
{
    const char *begin = p->colour ? "\033[31m" : "", *end = p->colour ? "\033[0m" : "";
    sim_text_format(p->out, "%*s%s! %s%s\n", EFFECTS_INDENT - 2, "", begin, mark->deed, end);
    sim_text_format(p->out, "%*s%s! ", EFFECTS_INDENT - 2, "", begin);
    trace_rule_sentence(mark->rule, p->out);
    sim_text_format(p->out, "%s\n", end);
}

void trace_bystanders_print(const trace_dependencies *d, bool is_short, bool colour,
                            sim_text *out)
{
    if (!d->bystanders_n)
        return;
    sim_text_format(out, "\n%sBroken rules seen on the way, possibly unrelated%s\n",
                    colour ? "\033[1m" : "", colour ? "\033[0m" : "");
    for (const trace_mark *m = d->bystanders; m < d->bystanders + d->bystanders_n; m++) {
        sim_text_format(out, "  " TRACE_PRI_EVENT ": %s\n", m->step, m->deed);
        if (is_short)
            continue;
        sim_text_put(out, "    ");
        trace_rule_sentence(m->rule, out);
        sim_text_char(out, '\n');
    }
    if (d->bystanders_left_out)
        sim_text_format(out, "  and %" PRIu32 " more rule%s\n", d->bystanders_left_out,
                        sim_plural(d->bystanders_left_out));
}

static void put_step(const step_printer *p, uint64_t step)
{
    const trace_event *first = &p->t->events[step - 1];
    trace_event head = *head_of(p->t, step);
    head.node = first->node; /* a command has no node, so it is shown on that of its step */
    sim_text_put(p->out, p->d->blames && trace_mark_of(p->d, step) ? "  > " : "    ");
    trace_event_line(p->t, &head, p->colour, p->out);
    if (is_commanded(p->t, first) || head.kind == SIM_EVENT_COMMAND)
        trace_put_line_number(&head, p->out);
    /* Under a command, the step's first event is an effect too.  A message or a request gets
     * the server's state even without an effect, to show who has ignored it. */
    const uint64_t first_effect = head.seq == step ? p->d->next[step] : step;
    const bool is_asked = first->kind == SIM_EVENT_DELIVER || first->kind == SIM_EVENT_REQUEST;
    if (first->node_id && (first_effect || is_asked))
        put_effects(p, first, first_effect);
    sim_text_char(p->out, '\n');
    const trace_mark *mark = trace_mark_of(p->d, step);
    if (mark && mark->rule)
        put_breach(p, mark);
}

void trace_these_steps_print(trace_model *model, const trace_dependencies *d,
                             const uint64_t *steps, uint32_t n, bool colour, sim_text *out)
{
    const step_printer p = {trace_model_trace(model), d, steps, n, model, colour, out};
    for (uint32_t i = 0; i < n; i++)
        put_step(&p, steps[i]);
}

void trace_steps_print(const trace *t, const trace_dependencies *d, uint32_t steps_max,
                       bool colour, sim_text *out)
{
    uint64_t *steps = sim_alloc(steps_max * sizeof *steps);
    uint64_t further;
    const uint32_t n = trace_nearest_steps(t, d, steps, steps_max, &further);
    trace_model *model = trace_model_new(t);
    if (further)
        sim_text_format(out, "    (the nearest %" PRIu32 " of %" PRIu64 " steps)\n", n,
                        n + further);
    trace_these_steps_print(model, d, steps, n, colour, out);
    trace_model_free(model);
    free(steps);
}
