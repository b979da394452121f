/* routine_words.c - counts what a band of routine stands for; see routine.h.
 *
 * A request counts for the band in which it begins, with the outcome that it has in the end.
 * A success is plain "ok" only if it comes within the band's period, or promptly after it and
 * before the next repair. */
#include "traces/model/typed_fields.h"
#include "traces/picture/routine.h"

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

static const char *routine_outcome(excerpt *s, const sim_turn *turn)
{
    if (turn->fate == SIM_TURN_SERVED || !turn->answer)
        return turn->answer ? "ok" : "unanswered";
    const trace_event *e = trace_turn_response(s->t, turn);
    if (!e)
        return trace_turn_timeout(s->t, turn) ? "timed out" : "found the node down";
    if (e->kind != SIM_EVENT_RESPONSE)
        return "outcome unknown";
    if (e->as->request.status == SIM_STATUS_REDIRECT)
        return "redirected";
    const char *answer =
        trace_answer_words(e); /* details follow a colon: "lost: replaced by 9@2" */
    return words_join(&s->arena, "told \"",
                      sim_arena_text(&s->arena, answer, strcspn(answer, ":")), "\"", NULL);
}

/* ---- times and counts ---- */

bool routine_is_counted(const moment *m)
{
    const sim_turn *earliest = m->shown_in->fold.earliest;
    return m->load.stage == m->shown_in->load.stage &&
           (!earliest || m->at_us / 1000 >= earliest->due / 1000);
}

const char *routine_period_words(excerpt *s, uint64_t from_us, uint64_t to_us)
{
    sim_arena *a = &s->arena;
    return s->hides_time ? ""
                         : words_join(a, ", ", words_ms(a, from_us),
                                      to_us / 1000 > from_us / 1000 ? " to " : NULL,
                                      words_ms(a, to_us), NULL);
}

/* A time between two texts; "" with `hide time`. */
static const char *deadline_words(excerpt *s, const char *lead, uint64_t us, const char *end)
{
    return s->hides_time ? "" : words_join(&s->arena, lead, words_ms(&s->arena, us), end, NULL);
}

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

typedef struct tally {
    const sim_turn *first, *last;
    const sim_turn *under_way; /* from this one on */
    uint64_t n, failed;
    uint64_t late, late_until_us;     /* ended after the band's last moment */
    uint64_t last_due_us;             /* the end of the band's period */
    uint64_t waited, waited_until_us; /* were served after that, and not promptly */
    const char *outcomes[OUTCOMES_NAMED + 1];
    uint64_t counts[OUTCOMES_NAMED + 1];
} tally;

/* A write that a paused leader gets just before it goes on is quick, but not "ok" in the pause.
 */
static bool has_waited(const excerpt *s, const sim_turn *turn)
{
    if (turn->ended - turn->due >= LATE_US)
        return true;
    for (uint64_t seq = turn->request; seq && seq < turn->answer; seq++)
        if (trace_fault_role_of(&s->t->events[seq - 1]) == TRACE_ENDS_FAULT)
            return true;
    return false;
}

static void count_turn(excerpt *s, tally *to, const load_turn *x, uint64_t end_us)
{
    const sim_turn *turn = x->turn;
    if (!to->n)
        to->under_way = x->client->turns + trace_first_under_way(x->client);
    to->first = to->n++ ? to->first : turn;
    to->last = turn;
    if (turn->fate == SIM_TURN_SERVED && turn->answer && turn->ended > to->last_due_us &&
        has_waited(s, turn)) {
        to->waited++;
        to->waited_until_us =
            turn->ended > to->waited_until_us ? turn->ended : to->waited_until_us;
        return;
    }
    const char *outcome = turn >= to->under_way ? "still under way" : routine_outcome(s, turn);
    size_t i = 0;
    while (i < OUTCOMES_NAMED && to->counts[i] && strcmp(to->outcomes[i], outcome) != 0)
        i++;
    to->outcomes[i] = i < OUTCOMES_NAMED ? outcome : "with other outcomes";
    to->counts[i]++;
    to->failed += turn->fate != SIM_TURN_SERVED && turn < to->under_way;
    if (turn->answer && turn->ended > end_us) {
        to->late++;
        to->late_until_us = turn->ended > to->late_until_us ? turn->ended : to->late_until_us;
    }
}

static const char *tally_words(excerpt *s, const sim_service_client *c, const tally *of,
                               uint64_t end_us)
{
    sim_arena *a = &s->arena;
    const char *outcomes = "";
    for (size_t i = 0; i <= OUTCOMES_NAMED && of->counts[i]; i++) {
        const char *count = of->counts[i] < of->n ? words_number(a, of->counts[i]) : "all";
        outcomes = of->n == 1
                       ? of->outcomes[i]
                       : listed(a, outcomes, words_join(a, count, " ", of->outcomes[i], NULL));
    }
    const char *late = of->late < of->n || of->counts[1] ? words_number(a, of->late) : "";
    if (of->late && of->late_until_us - end_us >= LATE_US)
        outcomes = words_join(a, outcomes, " (", late, *late ? " " : "", "ended later",
                              deadline_words(s, ", by ", of->late_until_us, ""), ")", NULL);
    const char *share = of->waited < of->n ? words_number(a, of->waited)
                        : of->n > 1        ? "all"
                                           : "";
    if (of->waited)
        outcomes = listed(
            a, outcomes,
            words_join(a, share, *share ? " " : "", "waited",
                       deadline_words(s, " (served by ", of->waited_until_us, ")"), NULL));
    return words_join(a, c->name, *c->name ? ": " : "",
                      words_count(a, of->n, c->reads ? "more read" : "more write"),
                      routine_period_words(s, of->first->due, of->last->due), ": ", outcomes,
                      NULL);
}

/* ---- the nodes ---- */

typedef struct campaigns {
    uint64_t n, highest_term;
    sim_set nodes;
} campaigns;

typedef struct traffic {
    uint64_t messages, hidden, lost, late, refusals, chunks, snapshots, outages;
    campaigns pre_votes, elections;
    campaigns
        earlier; /* whose terms arrive in the band; `nodes` are those that they change here */
    sim_set missed, catching_up; /* missed: the receivers of the lost messages */
    uint64_t last_due_us, end_us;
} traffic;

static void count_campaign(campaigns *to, const moment *m, uint64_t term)
{
    to->n++;
    to->nodes |= sim_one(m->head.node);
    to->highest_term = term > to->highest_term ? term : to->highest_term;
}

static traffic traffic_of(const excerpt *s, const moment *band)
{
    traffic sum = {0};
    for (const moment *m = band->fold.routine; m; m = m->next_folded) {
        sum.end_us = m->at_us;
        const failed_campaign *c = m->load.campaign;
        if (c && c->first == m)
            count_campaign(c->of->term ? &sum.elections : &sum.pre_votes, m, c->of->term);
        else if (c && m->effects && m->received &&
                 (c->of->term || m->after.term > c->first->after.term) &&
                 m->after.term > sum.elections.highest_term)
            count_campaign(&sum.earlier, m, m->after.term);
        sum.hidden += m->received && m->received->hidden;
        if (!routine_is_counted(m))
            continue;
        for (const load_turn *x = m->load.turns; x; x = x->next) {
            sum.outages += x->ends_outage;
            sum.last_due_us = x->turn->due > sum.last_due_us ? x->turn->due : sum.last_due_us;
        }
        sum.catching_up |= m->load.catches_up ? sim_one(m->head.node) : 0;
        for (const effect *x = m->effects; x; x = x->next)
            sum.snapshots += x->e->kind == SIM_EVENT_SNAPSHOT;
        if (!m->received || (excerpt_counts_messages(s) && m->received->band != band))
            continue;
        const trace_event *send = m->received->send;
        sum.messages++;
        if (m->kind == MOMENT_LOSS) {
            sum.lost++;
            sum.missed |= sim_one(message_to(m->received));
        } else {
            sum.late += m->load.is_late;
            sum.refusals += message_is_refusal(send);
            sum.chunks += message_look(send) == LOOK_SNAPSHOT && !message_is_answer(send);
        }
    }
    return sum;
}

/* "7 more failed campaigns of n4 n5, up to T11".  Without a noun, it has no number. */
static void add_campaigns(excerpt *s, moment *band, const campaigns *of, const char *noun,
                          const char *link)
{
    sim_arena *a = &s->arena;
    if (of->n)
        moment_add_text(s, band, LOOK_VOTE, NULL,
                        words_join(a, noun ? words_count(a, of->n, noun) : "", link,
                                   trace_servers_words(a, s->t, of->nodes),
                                   of->highest_term ? ", up to T" : NULL,
                                   words_number(a, of->highest_term), NULL));
}

/* How a band without requests begins. */
static const char *messages_words(excerpt *s, const moment *band, const traffic *of)
{
    const uint64_t n = excerpt_counts_messages(s) ? band->fold.messages : of->messages;
    if (n || of->hidden)
        return n ? words_count(&s->arena, n, "more message") : "hidden messages";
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

void routine_words(excerpt *s, moment *band)
{
    sim_arena *a = &s->arena;
    assert(band->fold.routine);
    const traffic sum = traffic_of(s, band);
    tally *tallies = sim_arena_take(a, routine_loads_n(s) * sizeof *tallies);
    for (const moment *m = band->fold.routine; m; m = m->next_folded)
        for (const load_turn *x = m->load.turns; x; x = x->next)
            tallies[x->client - s->outages.service->clients].last_due_us = x->turn->due;
    for (const moment *m = band->fold.routine; m; m = m->next_folded)
        for (const load_turn *x = m->load.turns; x; x = x->next)
            count_turn(s, &tallies[x->client - s->outages.service->clients], x, sum.end_us);
    for (size_t i = 0; i < routine_loads_n(s); i++)
        if (tallies[i].n)
            moment_add_text(
                s, band,
                tallies[i].failed + tallies[i].waited < tallies[i].n ? LOOK_CLIENT
                                                                     : LOOK_TROUBLE,
                NULL, tally_words(s, &s->outages.service->clients[i], &tallies[i], sum.end_us));
    const bool has_requests = band->text != NULL;
    const moment *first = band->fold.routine;
    while (first->next_folded && !routine_is_counted(first))
        first = first->next_folded;
    if (!has_requests)
        moment_add_text(s, band, LOOK_DIM, NULL,
                        words_join(a, messages_words(s, band, &sum),
                                   routine_period_words(s, first->at_us, sum.end_us), NULL));
    const char *rest = traffic_words(s, &sum);
    if (*rest && band->fold.earliest && sum.end_us >= sum.last_due_us + LATE_US)
        rest = words_join(a, rest, deadline_words(s, " (by ", sum.end_us, ")"), NULL);
    const char *commit = band->fold.last
                             ? words_join(a, "commit ", words_number(a, band->fold.first - 1),
                                          " to ", words_number(a, band->fold.last), NULL)
                             : "";
    if (band->text->next)
        rest = listed(a, commit, rest);
    else
        band->text->text = listed(a, band->text->text, commit);
    add_campaigns(s, band, &sum.pre_votes, "more failed pre-vote", " of ");
    add_campaigns(s, band, &sum.elections, "more failed campaign", " of ");
    if (excerpt_counts_messages(s)) /* some of these messages may be hidden or drawn */
        add_campaigns(s, band, &sum.earlier, NULL, "earlier elections reach ");
    else
        add_campaigns(s, band, &sum.earlier, "message", " of earlier elections to ");
    if (*rest)
        moment_add_text(s, band, LOOK_DIM, NULL, rest);
    if (has_requests)
        band_counts_add_words(s, band);
}
