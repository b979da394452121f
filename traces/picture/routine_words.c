/* routine_words.c - counts what a band of routine stands for; see routine.h.
 *
 * A request counts for the band in which it begins, with the outcome that it has in the end. */
#include "traces/picture/routine.h"

#include "traces/model/attempts.h"
#include "traces/model/service.h"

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
    const char *answer = answer_words(e); /* details follow a colon: "lost: replaced by 9@2" */
    return words_join(&s->arena, "told \"",
                      sim_arena_text(&s->arena, answer, strcspn(answer, ":")), "\"", NULL);
}

/* ---- times and counts ---- */

static const char *time_words(sim_arena *a, uint64_t us)
{
    return words_join(a, words_number(a, us / 1000), " ms", NULL);
}

bool routine_is_counted(const moment *m)
{
    const sim_turn *earliest = m->shown_in->fold.earliest;
    return !earliest || m->at_us / 1000 >= earliest->due / 1000;
}

const char *routine_period_words(sim_arena *a, uint64_t from_us, uint64_t to_us)
{
    return words_join(a, time_words(a, from_us), to_us / 1000 > from_us / 1000 ? " to " : NULL,
                      time_words(a, to_us), NULL);
}

static const char *count_words(sim_arena *a, uint64_t n, const char *noun)
{
    return words_join(a, words_number(a, n), " ", noun, sim_plural(n), NULL);
}

static const char *listed(sim_arena *a, const char *list, const char *item)
{
    return words_join(a, list, *list && *item ? ", " : "", item, NULL);
}

const char *routine_unasked_words(excerpt *s, const sim_turn *turn)
{
    sim_arena *a = &s->arena;
    return words_join(a, count_words(a, turn->intervals, "write"), ", ",
                      routine_period_words(a, turn->due, turn->ended), ": no leader", NULL);
}

/* ---- the requests of one client ---- */

typedef struct tally {
    const sim_turn *first, *last;
    const sim_turn *under_way; /* from this one on */
    uint64_t n, failed;
    uint64_t late, late_until_us; /* ended after the band's last moment */
    const char *outcomes[OUTCOMES_NAMED + 1];
    uint64_t counts[OUTCOMES_NAMED + 1];
} tally;

static void count_turn(excerpt *s, tally *to, const load_turn *x, uint64_t end_us)
{
    const sim_turn *turn = x->turn;
    if (!to->n)
        to->under_way = x->client->turns + trace_first_under_way(x->client);
    const char *outcome = turn >= to->under_way ? "still under way" : routine_outcome(s, turn);
    size_t i = 0;
    while (i < OUTCOMES_NAMED && to->counts[i] && strcmp(to->outcomes[i], outcome) != 0)
        i++;
    to->outcomes[i] = i < OUTCOMES_NAMED ? outcome : "with other outcomes";
    to->counts[i]++;
    to->first = to->n++ ? to->first : turn;
    to->last = turn;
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
        outcomes = words_join(a, outcomes, " (", late, *late ? " " : "", "ended later, by ",
                              time_words(a, of->late_until_us), ")", NULL);
    return words_join(a, c->name, *c->name ? ": " : "",
                      count_words(a, of->n, c->reads ? "more read" : "more write"), ", ",
                      routine_period_words(a, of->first->due, of->last->due), ": ", outcomes,
                      NULL);
}

/* ---- the nodes ---- */

typedef struct traffic {
    uint64_t messages, lost, late, refusals, chunks, snapshots, outages, pre_votes;
    sim_set candidates;
    sim_set missed, catching_up; /* missed: the receivers of the lost messages */
    uint64_t last_due_us, end_us;
} traffic;

static traffic traffic_of(const moment *band)
{
    traffic sum = {0};
    for (const moment *m = band->fold.routine; m; m = m->next_folded) {
        sum.end_us = m->at_us;
        sum.pre_votes += m->load.fails_again;
        sum.candidates |= m->load.fails_again ? sim_one(m->head.node) : 0;
        if (!routine_is_counted(m))
            continue;
        for (const load_turn *x = m->load.turns; x; x = x->next) {
            sum.outages += x->ends_outage;
            sum.last_due_us = x->turn->due > sum.last_due_us ? x->turn->due : sum.last_due_us;
        }
        sum.catching_up |= m->load.catches_up ? sim_one(m->head.node) : 0;
        for (const effect *x = m->effects; x; x = x->next)
            sum.snapshots += x->e->kind == SIM_EVENT_SNAPSHOT;
        if (!m->received)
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

/* "n3 gets missed entries, 12 messages to n1 lost", or "". */
static const char *traffic_words(excerpt *s, const traffic *of)
{
    sim_arena *a = &s->arena;
    const char *words = "";
    if (of->catching_up)
        words = words_join(a, trace_servers_words(a, s->t, of->catching_up),
                           sim_count(of->catching_up) > 1 ? " get" : " gets", " missed entries",
                           NULL);
    if (of->pre_votes)
        words = listed(a, words,
                       words_join(a, count_words(a, of->pre_votes, "more failed pre-vote"),
                                  " of ", trace_servers_words(a, s->t, of->candidates), NULL));
    if (of->outages)
        words = listed(a, words, count_words(a, of->outages, "more outage"));
    if (of->lost)
        words =
            listed(a, words,
                   words_join(a, count_words(a, of->lost, "message"),
                              sim_count(of->missed) > 2
                                  ? ""
                                  : words_join(a, " to ",
                                               trace_servers_words(a, s->t, of->missed), NULL),
                              " lost", NULL));
    if (of->late)
        words = listed(a, words, count_words(a, of->late, "late message"));
    if (of->refusals)
        words = listed(a, words, count_words(a, of->refusals, "refused append"));
    if (of->chunks)
        words = listed(a, words, count_words(a, of->chunks, "snapshot chunk"));
    if (of->snapshots)
        words = listed(
            a, words, words_join(a, count_words(a, of->snapshots, "snapshot"), " taken", NULL));
    return words;
}

void routine_words(excerpt *s, moment *band)
{
    sim_arena *a = &s->arena;
    assert(band->fold.routine);
    const traffic sum = traffic_of(band);
    tally *tallies = sim_arena_take(a, s->outages.service->clients_n * sizeof *tallies);
    for (const moment *m = band->fold.routine; m; m = m->next_folded)
        for (const load_turn *x = m->load.turns; x; x = x->next)
            count_turn(s, &tallies[x->client - s->outages.service->clients], x, sum.end_us);
    for (size_t i = 0; i < s->outages.service->clients_n; i++)
        if (tallies[i].n)
            moment_add_text(
                s, band, tallies[i].failed < tallies[i].n ? LOOK_CLIENT : LOOK_TROUBLE, NULL,
                tally_words(s, &s->outages.service->clients[i], &tallies[i], sum.end_us));
    if (!band->text)
        moment_add_text(
            s, band, LOOK_DIM, NULL,
            words_join(a,
                       sum.messages ? count_words(a, sum.messages, "more message")
                                    : "no message arrives",
                       ", ", routine_period_words(a, band->fold.routine->at_us, sum.end_us),
                       NULL));
    const char *rest = traffic_words(s, &sum);
    if (*rest && band->fold.earliest && sum.end_us >= sum.last_due_us + LATE_US)
        rest = words_join(a, rest, " (by ", time_words(a, sum.end_us), ")", NULL);
    const char *commit = band->fold.last
                             ? words_join(a, "commit ", words_number(a, band->fold.first - 1),
                                          " to ", words_number(a, band->fold.last), NULL)
                             : "";
    if (band->text->next)
        rest = listed(a, commit, rest);
    else
        band->text->text = listed(a, band->text->text, commit);
    if (*rest)
        moment_add_text(s, band, LOOK_DIM, NULL, rest);
}
