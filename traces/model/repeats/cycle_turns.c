/* cycle_turns.c - finds the turns that repeat, and makes cycles of them (see cycles.h).
 *
 * For example, a script proposes a write and settles, ten times in a loop.  Each pass is a
 * turn. The first has the run's first request, commit and answer, so it is new and is shown.
 * The other nine differ from it only in their numbers, so they are one cycle.  If the fifth had
 * the run's first refusal, it would be shown too, between two cycles. */
#include "sim/base/compare.h"
#include "traces/model/repeats/cycle_finder.h"

#include <assert.h>
#include <stdlib.h>

enum {
    TURNS_MIN = 3,      /* of a cycle */
    LONG_TURNS_MIN = 2, /* suffice if together they have LONG_STEPS steps */
    LONG_STEPS = 20,
};

typedef struct turn {
    trace_cycle_kind kind;
    const trace_event *first;
    /* It is no repeat, for example because it has something new or something to be shown. */
    bool is_new;
    bool has_work;  /* it has a step, or at least ends one of an earlier turn */
    uint64_t steps; /* see is_step() */
    uint64_t to_clients, to_servers; /* its answers, as a hash and as a set */
} turn;

typedef struct turn_reader {
    turn now;
    uint64_t previous_answers; /* of the latest turn with steps */
    trace_cycle repeats;       /* the repeated turns just before this one */
    uint64_t repeated_steps;   /* of these */
    bool in_loop;
    uint32_t line, last_line; /* of the script: now, and at the end of the loop */
    bool has_retried;         /* since the script's last command; see is_retry() */
    uint64_t last_request;    /* the highest id */
} turn_reader;

void cycle_count_in_turn(const finder *f, trace_cycle *c, const trace_event *e)
{
    if (trace_timer_campaigns(f->t, f->range->last, e, /*with_new_role=*/false)) {
        trace_campaign_count(f->t, f->range->last, &c->campaigns, e);
        const sim_verb verb = trace_verb(e->cause ? &f->t->events[e->cause - 1] : NULL);
        if (verb != SIM_VERB_TIMEOUT && verb != SIM_VERB_ELECT && verb != SIM_VERB_CAMPAIGN)
            trace_campaign_count(f->t, f->range->last, &c->timed_campaigns, e);
    } else if (e->kind == SIM_EVENT_REQUEST) {
        c->attempts++;
    } else if (e->kind == SIM_EVENT_TERM) {
        c->term = sim_max(c->term, e->as->term.to);
    } else if (e->kind == SIM_EVENT_RESPONSE) {
        if (!c->first_response)
            c->first_response = e;
        c->last_response = e;
    } else if (e->kind == SIM_EVENT_COMMIT) {
        if (!c->commit_to || e->as->range.from < c->commit_from)
            c->commit_from = e->as->range.from;
        c->commit_to = sim_max(c->commit_to, e->as->range.to);
    }
}

/* The repeats end before the event `end`.  They become a cycle if there are enough of them. */
static void end_repeats(finder *f, turn_reader *r, uint64_t end)
{
    const uint64_t count = r->repeats.rounds.count;
    if (count >= TURNS_MIN || (count >= LONG_TURNS_MIN && r->repeated_steps >= LONG_STEPS)) {
        const uint32_t cycle = add_cycle(f, &r->repeats);
        for (uint64_t seq = r->repeats.rounds.first->seq; seq < end; seq++) {
            if (is_skipped(f, event_at(f, seq)))
                continue;
            cycle_count_in_turn(f, &f->out->at[cycle - 1], event_at(f, seq));
            f->out->of[seq - f->range->first] = cycle;
        }
    }
    r->repeats = (trace_cycle){0};
    r->repeated_steps = 0;
}

static void end_turn(finder *f, turn_reader *r)
{
    const turn *now = &r->now;
    assert(now->first);
    const uint64_t answers = now->to_clients + now->to_servers;
    if (now->is_new || now->kind != r->repeats.kind)
        end_repeats(f, r, now->first->seq);
    /* A turn that only ends a step of the example is a part of that example. */
    if (!now->is_new && now->has_work && (now->steps || r->repeats.rounds.count)) {
        r->repeats.kind = now->kind;
        if (now->steps && answers != r->previous_answers)
            r->repeats.answers_differ = true;
        trace_rhythm_add(&r->repeats.rounds, now->first);
        r->repeated_steps += now->steps;
    }
    if (now->steps)
        r->previous_answers = answers;
}

/* ---- where a turn begins ---- */

/* A turn begins where the script goes back to an earlier line, or to the same.  One also begins
 * where it goes on after a loop or after retries, but that is never a repeat. */
static void read_line(finder *f, turn_reader *r, const trace_event *e)
{
    const bool goes_back = e->line <= r->line;
    const bool leaves_loop = r->in_loop && e->line > r->last_line;
    const bool ends_retries = r->now.kind == TRACE_CYCLE_RETRIES;
    if (goes_back || leaves_loop || ends_retries) {
        end_turn(f, r);
        r->now = (turn){.kind = TRACE_CYCLE_LOOP, .first = e, .is_new = !goes_back};
        r->in_loop = goes_back;
    }
    if (goes_back)
        r->last_line = r->line;
    r->line = e->line;
    r->has_retried = false;
}

/* Whether a client repeats its request, or a node's timer makes it take a role in a campaign.
 * A candidate that only tries again does not count. */
static bool is_retry(const finder *f, const turn_reader *r, const trace_event *e)
{
    if (e->kind == SIM_EVENT_REQUEST)
        return e->as->request.id <= r->last_request;
    return trace_timer_campaigns(f->t, f->range->last, e, /*with_new_role=*/true);
}

static void begin_turn_if_due(finder *f, turn_reader *r, const trace_event *e)
{
    /* A recording has no script, so its requests stand for the commands. */
    const bool is_command =
        e->kind == SIM_EVENT_COMMAND || (e->kind == SIM_EVENT_REQUEST && !e->line);
    const bool is_in_script_loop = r->in_loop && e->line; /* its turns include their retries */
    if (is_command) {
        read_line(f, r, e);
    } else if (!is_in_script_loop && is_retry(f, r, e)) {
        if (r->has_retried) { /* the first one stays in the turn of the command */
            end_turn(f, r);
            r->now = (turn){.kind = TRACE_CYCLE_RETRIES, .first = e};
        }
        r->has_retried = true;
    }
    if (e->kind == SIM_EVENT_REQUEST)
        r->last_request = sim_max(r->last_request, e->as->request.id);
}

/* ---- whether a turn is new ---- */

/* Remembers the form.  Returns whether it was unknown. */
static bool remember(sim_map *seen, uint64_t hash)
{
    form *slot = cycle_form_slot(seen, hash);
    const bool is_new = !slot->epoch;
    slot->epoch = 1; /* turns have a single epoch */
    return is_new;
}

/* The word that tells events of a kind apart in a turn.  It is "" if all are alike, and NULL if
 * the event does not matter. */
static const char *turn_detail(const trace_event *e)
{
    const sim_event_data *as = e->as;
    if (e->kind == SIM_EVENT_SEND)
        return trace_envelope_of(e)->rpc == TRACE_RPC_APPEND ? NULL
                                                             : trace_envelope_of(e)->type;
    if (e->kind == SIM_EVENT_ROLE)
        return sim_role_name(as->role.to);
    if (e->kind == SIM_EVENT_VOTE)
        return as->vote.candidate == e->node_id ? NULL : "";
    if (e->kind == SIM_EVENT_REQUEST)
        return e->node;
    if (e->kind == SIM_EVENT_RESPONSE)
        return sim_status_name(as->request.status);
    if (e->kind == SIM_EVENT_SNAPSHOT)
        return as->snapshot.op;
    if (e->kind == SIM_EVENT_NOTE)
        return as->text.text;
    if (e->kind == SIM_EVENT_DISK) {
        const sim_disk_op op = trace_disk_op(e);
        return op == SIM_DISK_OP_SUBMITTED || op == SIM_DISK_OP_DURABLE ? NULL : as->disk.op;
    }
    if (stops_or_starts_node(e))
        return trace_or_empty(as->lifecycle.how);
    if (e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED)
        return as->thread.place;
    if (e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_COMMIT ||
        e->kind == SIM_EVENT_TRUNCATE || e->kind == SIM_EVENT_CONFIG ||
        e->kind == SIM_EVENT_LOSS)
        return "";
    return NULL;
}

/* Adds a response, or a reply other than a yes, to the turn's answers.  The first yes to an
 * append makes the turn new, and so does the first no.  The same holds for all other calls
 * together.  Replies to snapshots are ignored. */
static void read_answer(sim_map *seen, turn *now, const trace_event *e)
{
    if (e->kind == SIM_EVENT_RESPONSE)
        now->to_clients = cycle_mix_text(cycle_mix(now->to_clients, e->as->request.status, 0),
                                         e->as->request.answer);
    const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
    if (!m || !m->reply || m->rpc == TRACE_RPC_SNAPSHOT)
        return;
    if (m->answer != TRACE_YES)
        now->to_servers |= UINT64_C(1) << (m->rpc * 2 + m->answer);
    /* SIM_EVENT_COUNT keeps these forms apart from those that begin with an event's kind. */
    const bool is_first =
        remember(seen, cycle_mix(SIM_EVENT_COUNT, m->rpc == TRACE_RPC_APPEND, m->answer));
    if (is_first)
        now->is_new = true;
}

/* The steps measure how long a turn is. */
static bool is_step(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP ||
           e->kind == SIM_EVENT_TIMER || e->kind == SIM_EVENT_REQUEST || changes_reach(e);
}

static void read_in_turn(const finder *f, sim_map *seen, turn *now, const trace_event *e)
{
    const char *detail = turn_detail(e);
    const bool is_script_note = e->kind == SIM_EVENT_NOTE && !e->node_id;
    if (must_be_shown(f, e) || is_script_note)
        now->is_new = true;
    if (is_step(e) || (detail && f->t->foreign)) /* a recording may omit the inputs */
        now->steps++;
    if (now->steps || e->kind == SIM_EVENT_DISK)
        now->has_work = true;
    read_answer(seen, now, e);
    if (!detail)
        return;
    /* Where one election follows another, it does not matter which server wins. */
    const bool any_server = now->kind == TRACE_CYCLE_RETRIES || e->kind == SIM_EVENT_SEND ||
                            e->kind == SIM_EVENT_COMMIT || e->kind == SIM_EVENT_RESPONSE ||
                            e->kind == SIM_EVENT_SNAPSHOT;
    const bool first_here =
        remember(seen, cycle_mix_text(cycle_mix(e->kind, e->node_id, 1), detail));
    const bool first_of_all = remember(seen, cycle_mix_text(cycle_mix(e->kind, 0, 0), detail));
    if (any_server ? first_of_all : first_here)
        now->is_new = true;
}

void cycle_turns_find(finder *f)
{
    sim_map seen = {0};
    turn_reader r = {.now = {.kind = TRACE_CYCLE_LOOP,
                             .first = event_at(f, f->range->first),
                             .is_new = true}};
    for (const trace_event *e = r.now.first; e; e = event_at(f, e->seq + 1)) {
        if (is_skipped(f, e))
            continue;
        begin_turn_if_due(f, &r, e);
        read_in_turn(f, &seen, &r.now, e);
    }
    end_turn(f, &r);
    end_repeats(f, &r, f->range->last + 1);
    free(seen.at);
}
