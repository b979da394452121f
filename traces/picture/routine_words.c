/* routine_words.c - the text of a band that stands for routine under load; see routine.h.
 *
 *     alice: 12 more writes, 200 ms to 750 ms: 9 ok, 3 timed out     one line for each load
 *     7 more failed campaigns of n4 n5, up to T11
 *     n3 gets missed entries, 12 messages to n1 lost
 *
 * A request counts for the band in which it begins, with the outcome that it has in the end.
 * A success is plain "ok" only if it comes within the band's period, or if the request is quick
 * and no fault ends while it is under way.  Otherwise it has "waited".
 *
 * A band has two ends.  Its *period* ends when its last request is due: `period_end_us` for one
 * load, and `last_due_us` for all loads.  Its last moment, which may be a later message, is at
 * `band_end_us`, or `end_us` in `traffic`. */
#include "traces/model/typed_fields.h"
#include "traces/picture/routine.h"

#include "sim/base/compare.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_events.h"
#include "traces/model/requests/attempts.h"
#include "traces/model/requests/service.h"
#include "traces/picture/band_counts.h"

#include <assert.h>

enum {
    OUTCOMES_NAMED = 4,
    LATE_US = 100000, /* what follows a band more closely is not worth a remark */
};

/* ---- one request ---- */

static const char *outcome_words(excerpt *s, const sim_turn *turn)
{
    if (!turn->answer)
        return "unanswered";
    if (turn->fate == SIM_TURN_SERVED)
        return "ok";
    const trace_event *e = trace_turn_response(s->t, turn);
    if (!e)
        return trace_turn_timeout(s->t, turn) ? "timed out" : "found the node down";
    if (e->kind != SIM_EVENT_RESPONSE)
        return "outcome unknown";
    if (e->as->request.status == SIM_STATUS_REDIRECT)
        return "redirected";
    /* Details follow a colon, and are left out: "lost: replaced by 9@2". */
    const char *answer = trace_answer_words(e);
    return words_join(&s->arena, "told \"",
                      sim_arena_text(&s->arena, answer, strcspn(answer, ":")), "\"", NULL);
}

/* ---- times and counts ---- */

bool routine_is_counted(const moment *m)
{
    const moment *band = m->shown_in;
    const sim_turn *first_request = band->fold.earliest;
    /* In whole milliseconds, as the band prints its period. */
    const bool is_before_period = first_request && m->at_us / 1000 < first_request->due / 1000;
    return m->load.stage == band->load.stage && !is_before_period;
}

const char *routine_period_words(excerpt *s, uint64_t from_us, uint64_t to_us)
{
    if (s->hides_time)
        return "";
    sim_arena *a = &s->arena;
    if (to_us / 1000 <= from_us / 1000)
        return words_join(a, ", ", words_ms(a, from_us), NULL);
    return words_join(a, ", ", words_ms(a, from_us), " to ", words_ms(a, to_us), NULL);
}

/* A time between two texts; "" with `hide time`. */
static const char *deadline_words(excerpt *s, const char *lead, uint64_t us, const char *end)
{
    return s->hides_time ? "" : words_join(&s->arena, lead, words_ms(&s->arena, us), end, NULL);
}

/* Adds an item to a list with commas.  Either may be "". */
static const char *listed(sim_arena *a, const char *list, const char *item)
{
    return words_join(a, list, *list && *item ? ", " : "", item, NULL);
}

/* Adds "2 late messages" to the list, or nothing if there are none. */
static const char *with_count(sim_arena *a, const char *list, uint64_t n, const char *noun,
                              const char *rest)
{
    return n ? listed(a, list, words_join(a, words_count(a, n, noun), rest, NULL)) : list;
}

/* ---- the requests of one client ---- */

typedef struct delayed { /* some requests of a tally */
    uint64_t n;
    uint64_t until_us; /* when the last of them ended */
} delayed;

typedef struct tally { /* the requests of one load in one band */
    const sim_turn *first, *last;
    const sim_turn *under_way; /* from this one on, they are still under way */
    uint64_t period_end_us;    /* when `last` was due; it is known before they are counted */
    uint64_t n, failed;
    /* Each request is either among `waited`, or counts for one outcome. */
    delayed waited;                           /* served after the period, and has_waited() */
    const char *outcomes[OUTCOMES_NAMED + 1]; /* the last one is for all others */
    uint64_t counts[OUTCOMES_NAMED + 1];
    delayed ended_later; /* those with an outcome that came after the band's last moment */
} tally;

/* Whether the request was slow, or a fault ended while it was under way.  A write that a paused
 * leader gets just before it goes on is quick, but not "ok" in the pause. */
static bool has_waited(const excerpt *s, const sim_turn *turn)
{
    if (turn->ended - turn->due >= LATE_US)
        return true;
    if (!turn->request)
        return false;
    for (uint64_t seq = turn->request; seq < turn->answer; seq++)
        if (trace_fault_role_of(&s->t->events[seq - 1]) == TRACE_ENDS_FAULT)
            return true;
    return false;
}

static void count_delayed(delayed *to, const sim_turn *turn)
{
    to->n++;
    to->until_us = sim_max(to->until_us, turn->ended);
}

static void count_outcome(tally *to, const char *outcome)
{
    size_t i = 0;
    while (i < OUTCOMES_NAMED && to->counts[i] && strcmp(to->outcomes[i], outcome) != 0)
        i++;
    to->outcomes[i] = i < OUTCOMES_NAMED ? outcome : "with other outcomes";
    to->counts[i]++;
}

static void count_turn(excerpt *s, tally *to, const load_turn *placed, uint64_t band_end_us)
{
    const sim_turn *turn = placed->turn;
    if (!to->n) {
        to->first = turn;
        to->under_way = placed->client->turns + trace_first_under_way(placed->client);
    }
    to->last = turn;
    to->n++;
    const bool is_served = turn->fate == SIM_TURN_SERVED;
    if (is_served && turn->answer && turn->ended > to->period_end_us && has_waited(s, turn)) {
        count_delayed(&to->waited, turn);
        return;
    }
    const bool is_under_way = turn >= to->under_way;
    count_outcome(to, is_under_way ? "still under way" : outcome_words(s, turn));
    if (!is_served && !is_under_way)
        to->failed++;
    if (turn->answer && turn->ended > band_end_us)
        count_delayed(&to->ended_later, turn);
}

/* "3 waited" for some of the requests, "all waited", or "waited" if there is only one. */
static const char *share_words(sim_arena *a, const tally *of, uint64_t n, const char *outcome)
{
    if (of->n == 1)
        return outcome;
    return words_join(a, n < of->n ? words_number(a, n) : "all", " ", outcome, NULL);
}

/* " (2 ended later, by 900 ms)".  The number is left out if all have, with one outcome. */
static const char *ended_later_words(excerpt *s, const tally *of)
{
    sim_arena *a = &s->arena;
    const bool has_one_outcome = !of->counts[1];
    const char *number = of->ended_later.n == of->n && has_one_outcome
                             ? ""
                             : words_join(a, words_number(a, of->ended_later.n), " ", NULL);
    return words_join(a, " (", number, "ended later",
                      deadline_words(s, ", by ", of->ended_later.until_us, ""), ")", NULL);
}

/* "alice: 12 more writes, 200 ms to 750 ms: 9 ok, 3 waited (served by 1200 ms)" */
static const char *tally_words(excerpt *s, const sim_service_client *c, const tally *of,
                               uint64_t band_end_us)
{
    sim_arena *a = &s->arena;
    const char *outcomes = "";
    for (size_t i = 0; i <= OUTCOMES_NAMED && of->counts[i]; i++)
        outcomes = listed(a, outcomes, share_words(a, of, of->counts[i], of->outcomes[i]));
    if (of->ended_later.n && of->ended_later.until_us - band_end_us >= LATE_US)
        outcomes = words_join(a, outcomes, ended_later_words(s, of), NULL);
    if (of->waited.n) {
        const char *served = deadline_words(s, " (served by ", of->waited.until_us, ")");
        const char *waited = share_words(a, of, of->waited.n, "waited");
        outcomes = listed(a, outcomes, words_join(a, waited, served, NULL));
    }
    return words_join(a, c->name, *c->name ? ": " : "",
                      words_count(a, of->n, c->reads ? "more read" : "more write"),
                      routine_period_words(s, of->first->due, of->last->due), ": ", outcomes,
                      NULL);
}

/* Adds a line for each load that has requests in the band. */
static void add_load_lines(excerpt *s, moment *band, uint64_t band_end_us)
{
    if (!excerpt_is_loaded(s))
        return;
    const sim_service_client *clients = s->outages.service->clients;
    tally *tallies = sim_arena_take(&s->arena, routine_loads_n(s) * sizeof *tallies);
    for (const moment *m = band->fold.routine; m; m = m->next_folded)
        for (const load_turn *placed = m->load.turns; placed; placed = placed->next)
            tallies[placed->client - clients].period_end_us = placed->turn->due;
    for (const moment *m = band->fold.routine; m; m = m->next_folded)
        for (const load_turn *placed = m->load.turns; placed; placed = placed->next)
            count_turn(s, &tallies[placed->client - clients], placed, band_end_us);
    for (size_t i = 0; i < routine_loads_n(s); i++) {
        const tally *of = &tallies[i];
        if (!of->n)
            continue;
        const bool is_all_trouble = of->failed + of->waited.n == of->n;
        moment_add_text(s, band, is_all_trouble ? LOOK_TROUBLE : LOOK_CLIENT, NULL,
                        tally_words(s, &clients[i], of, band_end_us));
    }
}

/* ---- the nodes ---- */

typedef struct campaigns {
    uint64_t n, highest_term;
    sim_set nodes;
} campaigns;

typedef struct traffic { /* what a band counts besides requests and commits */
    uint64_t messages, hidden, lost, late, refusals, chunks, snapshots, outages;
    campaigns pre_votes, elections; /* that begin in the band */
    /* The messages of earlier elections that have an effect, and their receivers. */
    campaigns earlier;
    sim_set missed;       /* the receivers of the lost messages */
    sim_set catching_up;  /* the nodes that get missed entries */
    uint64_t last_due_us; /* of the requests of all loads */
    uint64_t end_us;      /* of the band's last moment */
} traffic;

static void count_campaign(campaigns *to, const moment *m, uint64_t term)
{
    to->n++;
    to->nodes |= sim_one(m->head.node);
    to->highest_term = sim_max(to->highest_term, term);
}

/* Whether a message of a failed campaign has an effect, and leaves its receiver in a term that
 * the band's own elections so far do not explain. */
static bool brings_unexplained_term(const traffic *sum, const moment *m)
{
    if (!m->effects || !m->received)
        return false;
    const failed_campaign *c = m->load.campaign;
    /* A pre-vote has no term of its own, but its messages can reveal a higher one. */
    const bool is_pre_vote = c->of->term == 0;
    const bool brings_term = !is_pre_vote || m->after.term > c->first->after.term;
    return brings_term && m->after.term > sum->elections.highest_term;
}

static void count_campaign_step(traffic *sum, const moment *m)
{
    const failed_campaign *c = m->load.campaign;
    if (c->first == m)
        count_campaign(c->of->term ? &sum->elections : &sum->pre_votes, m, c->of->term);
    else if (brings_unexplained_term(sum, m))
        count_campaign(&sum->earlier, m, m->after.term);
}

static void count_message(traffic *sum, const moment *m)
{
    const trace_event *send = m->received->send;
    sum->messages++;
    if (m->kind == MOMENT_LOSS) {
        sum->lost++;
        sum->missed |= sim_one(message_to(m->received));
        return;
    }
    sum->late += m->load.is_late;
    sum->refusals += message_is_refusal(send);
    sum->chunks += message_look(send) == LOOK_SNAPSHOT && !message_is_answer(send);
}

static traffic traffic_of(const excerpt *s, const moment *band)
{
    traffic sum = {0};
    for (const moment *m = band->fold.routine; m; m = m->next_folded) {
        /* The end, the campaigns and the hidden messages include the stray moments that
         * routine_is_counted() leaves out of the counts below. */
        sum.end_us = m->at_us;
        if (m->load.campaign)
            count_campaign_step(&sum, m);
        sum.hidden += m->received && m->received->hidden;
        if (!routine_is_counted(m))
            continue;
        for (const load_turn *placed = m->load.turns; placed; placed = placed->next) {
            sum.outages += placed->ends_outage;
            sum.last_due_us = sim_max(sum.last_due_us, placed->turn->due);
        }
        if (m->load.catches_up)
            sum.catching_up |= sim_one(m->head.node);
        for (const effect *x = m->effects; x; x = x->next)
            sum.snapshots += x->e->kind == SIM_EVENT_SNAPSHOT;
        /* Where each message is counted exactly once, band_counts.h has chosen its band. */
        if (m->received && (!excerpt_counts_messages(s) || m->received->band == band))
            count_message(&sum, m);
    }
    return sum;
}

/* "7 more failed campaigns of n4 n5, up to T11".  Without a noun, it has no number. */
static void add_campaigns(excerpt *s, moment *band, const campaigns *of, const char *noun,
                          const char *link)
{
    sim_arena *a = &s->arena;
    if (!of->n)
        return;
    const char *up_to =
        of->highest_term ? words_join(a, ", up to T", words_number(a, of->highest_term), NULL)
                         : "";
    moment_add_text(s, band, LOOK_VOTE, NULL,
                    words_join(a, noun ? words_count(a, of->n, noun) : "", link,
                               trace_servers_words(a, s->t, of->nodes), up_to, NULL));
}

/* How a band without requests begins. */
static const char *messages_words(excerpt *s, const moment *band, const traffic *of)
{
    const uint64_t n = excerpt_counts_messages(s) ? band->fold.messages : of->messages;
    if (n)
        return words_count(&s->arena, n, "more message");
    if (of->hidden)
        return "hidden messages";
    const uint64_t last = trace_events_until(s->t, of->end_us);
    for (uint64_t seq = band->fold.routine->seq; seq <= last; seq++)
        if (s->t->events[seq - 1].kind == SIM_EVENT_DELIVER) /* in a row or in another band */
            return "no other message arrives";
    return "no message arrives";
}

/* "n3 gets missed entries, 12 messages to n1 lost", or "". */
static const char *traffic_words(excerpt *s, const traffic *of)
{
    sim_arena *a = &s->arena;
    const char *words = "";
    if (of->catching_up)
        words = words_join(a, trace_servers_words(a, s->t, of->catching_up),
                           sim_count(of->catching_up) > 1 ? " get" : " gets", " missed entries",
                           NULL);
    const char *fate =
        sim_count(of->missed) > 2
            ? " lost"
            : words_join(a, " to ", trace_servers_words(a, s->t, of->missed), " lost", NULL);
    words = with_count(a, words, of->outages, "more outage", "");
    words = with_count(a, words, of->lost, "message", fate);
    words = with_count(a, words, of->late, "late message", "");
    words = with_count(a, words, of->refusals, "refused append", "");
    words = with_count(a, words, of->chunks, "snapshot chunk", "");
    return with_count(a, words, of->snapshots, "snapshot", " taken");
}

/* "9 more messages, 2964 ms to 3518 ms" */
static void add_messages_line(excerpt *s, moment *band, const traffic *sum)
{
    const moment *first = band->fold.routine;
    while (first->next_folded && !routine_is_counted(first))
        first = first->next_folded;
    moment_add_text(s, band, LOOK_DIM, NULL,
                    words_join(&s->arena, messages_words(s, band, sum),
                               routine_period_words(s, first->at_us, sum->end_us), NULL));
}

/* "commit 27 to 339", or "". */
static const char *commit_words(sim_arena *a, const moment *band)
{
    if (!band->fold.last)
        return "";
    return words_join(a, "commit ", words_number(a, band->fold.first - 1), " to ",
                      words_number(a, band->fold.last), NULL);
}

void routine_words(excerpt *s, moment *band)
{
    sim_arena *a = &s->arena;
    assert(band->fold.routine);
    const traffic sum = traffic_of(s, band);
    add_load_lines(s, band, sum.end_us);
    const bool has_requests = band->text != NULL;
    if (!has_requests)
        add_messages_line(s, band, &sum);

    const char *last_line = traffic_words(s, &sum);
    const bool outlasts_requests =
        band->fold.earliest && sum.end_us >= sum.last_due_us + LATE_US;
    if (*last_line && outlasts_requests)
        last_line = words_join(a, last_line, deadline_words(s, " (by ", sum.end_us, ")"), NULL);
    const bool has_several_loads = band->text->next != NULL; /* the commits are of them all */
    if (has_several_loads)
        last_line = listed(a, commit_words(a, band), last_line);
    else
        band->text->text = listed(a, band->text->text, commit_words(a, band));

    add_campaigns(s, band, &sum.pre_votes, "more failed pre-vote", " of ");
    add_campaigns(s, band, &sum.elections, "more failed campaign", " of ");
    if (excerpt_counts_messages(s)) /* some of these messages may be hidden or drawn */
        add_campaigns(s, band, &sum.earlier, NULL, "earlier elections reach ");
    else
        add_campaigns(s, band, &sum.earlier, "message", " of earlier elections to ");
    if (*last_line)
        moment_add_text(s, band, LOOK_DIM, NULL, last_line);
    if (has_requests)
        band_counts_add_words(s, band);
}
