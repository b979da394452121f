/* path_story.c - lists the legs of a path that took the time, one row for each.
 *
 *       2s  the write waits on n1, which cannot reach n3 (cut, line 10)
 *     150ms no node leads: n1 crashed (line 12)
 *
 * The sum of the campaigns (traces/model/paths/delays.h) follows the longest row of an
 * election, or has a sentence of its own.
 *
 * path_rows.c makes the rows, and leg_words.c words a single clause.  This file chooses which
 * clauses a row shows, and avoids telling a thing twice.  The shares by which it chooses, such
 * as is_most_of(), are heuristics.  wait_tell_path(), at the end, is the place to begin.
 */
#include "traces/model/sites.h"
#include "traces/waiting/inquiry.h"
#include "traces/waiting/path_rows.h"

typedef struct teller {
    inquiry *q;
    const wait_subject *subject;
    const trace_path *path;
    wait_rows rows;
    const trace_event *told; /* the latest end of an office that has been told, or NULL */
    uint64_t timeouts;       /* that have been told */
    const sim_turn *turn;    /* the latest request of the load that has been told, or NULL */
    trace_election_sum elections; /* of the path's time without a working leader */
} teller;

/* Two thirds or more. */
static bool is_most_of(sim_us us, sim_us whole_us)
{
    return us * 3 >= whole_us * 2;
}

static bool is_shown(const inquiry *q, uint64_t line)
{
    return wait_shows_line(&q->draft, 1, line) || wait_has_cited_line(q, (uint32_t)line);
}

/* A fault is told unless it took a small share of the row.  Ordinary work needs half of the row
 * beside a fault; without one, it needs a third, or to be the longest. */
static bool is_worth_telling(const wait_row *row, const wait_clause *c)
{
    bool has_fault = false;
    bool is_longest = true;
    for (const wait_clause *other = row->clauses; other < row->clauses + row->clauses_n;
         other++) {
        has_fault |= other->leg->fault.set != NULL;
        is_longest &= other->us <= c->us;
    }
    if (c->leg->fault.set)
        return c->us * WAIT_SMALL_SHARE >= row->us;
    return has_fault ? c->us * 2 >= row->us : is_longest || c->us * 3 >= row->us;
}

static bool cites(const trace_waiting_line *sentence, const trace_event *e)
{
    for (uint32_t i = 0; i < sentence->events_n; i++)
        if (sentence->events[i] == e->seq)
            return true;
    return false;
}

/* For the event that gives one node a fault.  Its line may have been shown for another node. */
static bool is_node_told(const teller *s, const trace_event *e)
{
    const inquiry *q = s->q;
    bool is_told = cites(&q->draft, e);
    for (uint32_t i = 0; i < q->sentences_n; i++)
        is_told |= cites(&q->sentences[i], e);
    for (const wait_row *row = s->rows.at; row < s->rows.at + s->rows.n; row++)
        for (const wait_clause *c = row->clauses; c < row->clauses + row->clauses_n; c++)
            is_told |= c->leg->fault.set && c->leg->fault.set->line == e->line &&
                       sim_has(c->faulty, e->node_id) && is_worth_telling(row, c);
    return is_told && is_shown(q, e->line);
}

/* ---- other moments ---- */

/* An inquiry at this event, about the part of the outage that begins at `from_us`. */
static inquiry *inquiry_at(const teller *s, uint64_t seq, sim_us from_us)
{
    const trace *t = s->q->t;
    const uint64_t first = from_us ? trace_events_until(t, from_us - 1) : 0;
    inquiry *then = wait_open(t, seq);
    then->is_in_outage = true;
    wait_begin(then, trace_event_numbered(t, first < seq ? first : seq));
    return then;
}

/* The same at a time, which can lie between two events. */
static inquiry *inquiry_at_time(const teller *s, sim_us us, sim_us from_us)
{
    inquiry *then = inquiry_at(s, trace_events_until(s->q->t, us), from_us);
    then->now_us = us;
    return then;
}

/* An inquiry in the middle of this time. */
static inquiry *inquiry_amid(const teller *s, sim_us from_us, sim_us to_us)
{
    return inquiry_at_time(s, from_us + ((to_us - from_us) / 2), from_us);
}

/* Whether the sentence, which is about the start of the row, names a fault that ends in it. */
static bool ends_within(const inquiry *then, const trace_waiting_line *x, const wait_row *row)
{
    const sim_us end_us = row->to_us - ((row->to_us - row->from_us) / WAIT_SMALL_SHARE);
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(then->model, then->seq, then->seq, f));)
        if (f->ended && f->ended->at_us < end_us && wait_shows_line(x, 1, f->command->line))
            return true;
    return false;
}

/* Whether a sentence of another inquiry adds to the story: a detail of an election, a new line,
 * or a further node with the fault of an old line. */
static bool adds_to_story(const teller *s, const inquiry *then, uint32_t position)
{
    const trace_waiting_line *sentence = &then->sentences[position];
    const wait_rank rank = then->ranks[position];
    if (then->is_about_election && rank == WAIT_DETAIL)
        return true;
    for (uint32_t i = 0; i < sentence->shown_n; i++)
        if (!is_shown(s->q, sentence->shown[i]))
            return true;
    if (rank != WAIT_OBSTACLE)
        return false;
    for (uint32_t i = 0; i < sentence->events_n; i++) {
        const trace_event *e = &then->t->events[sentence->events[i] - 1];
        if (e->line && e->node_id && !is_node_told(s, e))
            return true;
    }
    return false;
}

/* Returns, as clauses, what another inquiry adds to the story.  row: the one under which they
 * stand, or NULL. */
static const char *quote_and_close(const teller *s, inquiry *then, const wait_row *row)
{
    inquiry *q = s->q;
    wait_say_non_voters(then);
    wait_say_obstacles(then);
    const char *text = "";
    for (uint32_t i = 0; i < then->sentences_n; i++) {
        const trace_waiting_line *sentence = &then->sentences[i];
        if (!adds_to_story(s, then, i))
            continue;
        wait_cite_sentence(q, sentence);
        const char *when = row && ends_within(then, sentence, row) ? "for a while" : "";
        text =
            wait_join(q, text, WAIT_AND, wait_join(q, when, ", ", wait_as_clause(q, sentence)));
    }
    wait_close(then);
    return text;
}

static sim_us election_timeout(const inquiry *q)
{
    return trace_shortest_timeout(q->model).high;
}

static bool is_nearly_all(sim_us us, sim_us whole_us)
{
    return us >= whole_us - (whole_us * 2 / WAIT_SMALL_SHARE);
}

/* ---- elections ---- */

/* The latest office that has ended by this time, or NULL. */
static const trace_office *office_before(const inquiry *q, sim_us us)
{
    const trace_office *office = trace_office_at(q->account, us);
    while (office && (!office->ended || office->ended->at_us > us))
        office = office->previous;
    return office;
}

/* "" if the office has not ended, or if its end was told last.  Notes that it is told. */
static const char *office_end_words(teller *s, const trace_office *office)
{
    if (!office || !office->ended || office->ended == s->told)
        return "";
    s->told = office->ended;
    return wait_office_end_briefly(s->q, office);
}

static const char *election_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const trace_office *office = office_before(q, row->leg->from_us);
    const char *text = office ? office_end_words(s, office) : "none has been elected yet";
    const trace_office *longest = trace_office_at(q->account, row->longest_from_us);
    if (longest && longest->ended && longest->ended->at_us <= row->longest_from_us &&
        longest != office) {
        const char *later = office_end_words(s, longest);
        text = wait_join(q, text, WAIT_AND "later, ", strcmp(later, text) != 0 ? later : "");
    }
    /* If no fault has held the election up, the timers have taken the time. */
    const bool is_timed = !s->elections.delays.n && !s->elections.minority_us &&
                          !s->elections.late && row->us * 2 > s->rows.us &&
                          row->us * 2 > trace_shortest_timeout(q->model).low;
    const char *option = wait_option(q, TRACE_OPTION_election_timeout, is_timed ? q->all : 0);
    return wait_join(q, wait_format(q, "no node leads%s", option), ": ", text);
}

static void say_quiet_followers(inquiry *then)
{
    if (then->leader)
        wait_say_quiet_timers(then, then->running & ~sim_one(then->leader), then->calm_since);
}

/* For followers that hear a leader in the middle of the longest time without a working one.
 * Whether that time is nearly all of such times, and some still hear it shortly before the end.
 */
static bool followers_stay_content(const teller *s)
{
    const trace_election_sum *sum = &s->elections;
    if (!is_nearly_all(sum->to_us - sum->from_us, sum->us))
        return false;
    const sim_us slack_us = (sum->to_us - sum->from_us) * 2 / WAIT_SMALL_SHARE;
    inquiry *late = inquiry_at_time(s, sum->to_us - slack_us, sum->from_us);
    say_quiet_followers(late);
    const bool stay = late->has_content_followers;
    wait_close(late);
    return stay;
}

/* Whether the nodes differ about the members, or need a voter that a change has added. */
static const char *electorate_words(const teller *s)
{
    const trace_election_sum *sum = &s->elections;
    inquiry *then = inquiry_amid(s, sum->from_us, sum->to_us);
    then->is_about_election = true;
    then->short_of_voters = wait_best_informed(then);
    for (const trace_delay *d = sum->delays.at; d < sum->delays.at + sum->delays.n; d++)
        then->lacking |= d->nodes | d->peers;
    wait_say_member_views(then);
    if (!sum->failed)
        say_quiet_followers(then);
    const bool is_brief = then->has_content_followers && !followers_stay_content(s);
    return wait_join(s->q, is_brief ? "for a while" : "", ", ", quote_and_close(s, then, NULL));
}

/* Whether a row or a sentence already tells of this delay of the elections. */
static bool is_delay_told(const teller *s, const trace_delay *d)
{
    const trace_fault *f = &d->leg.fault;
    for (const wait_row *row = s->rows.at; row < s->rows.at + s->rows.n; row++)
        for (const wait_clause *c = row->clauses; c < row->clauses + row->clauses_n; c++)
            if (wait_legs_are_alike(c->leg, &d->leg) && is_worth_telling(row, c) &&
                (f->peer ? f->kind == TRACE_FAULT_CUT : !(d->nodes & ~c->faulty)))
                return true;
    if (f->peer)
        return is_shown(s->q, (trace_leg_outlasts_fault(&d->leg) ? f->ended : f->set)->line);
    return sim_count(d->nodes) == 1 && is_node_told(s, trace_fault_origin(f));
}

/* ---- a clause that is not true of its whole row ---- */

typedef struct period {
    sim_us from_us, to_us;
} period;

/* " until 2.5s" or the like.  "": the part is the whole, or nearly so. */
static const char *when_words(inquiry *q, period part, period whole)
{
    const sim_us slack_us = (whole.to_us - whole.from_us) / WAIT_SMALL_SHARE;
    const bool ends_early = part.to_us < whole.to_us - slack_us;
    if (part.from_us <= whole.from_us + slack_us)
        return ends_early ? wait_format(q, " until %s", wait_instant(q, part.to_us)) : "";
    return wait_format(q, " from %s %s", wait_instant(q, part.from_us),
                       ends_early ? wait_format(q, "to %s", wait_instant(q, part.to_us))
                                  : "on");
}

/* For how much of this time the node has a fault of this kind from the same line.  *all: from
 * the first such fault to the end of the last. */
static sim_us overlap_us(const inquiry *q, const trace_fault *f, sim_id id, period whole,
                         period *all)
{
    sim_us us = 0;
    const trace_fault *earlier;
    *all = (period){0};
    for (const trace_event *e = q->now;
         e && (earlier = trace_model_fault_before(q->model, f->kind, id, f->peer, e));
         e = trace_event_numbered(q->t, earlier->set->seq - 1)) {
        const sim_us first = sim_max(earlier->set->at_us, whole.from_us);
        const sim_us last = earlier->ended && earlier->ended->at_us < whole.to_us
                                ? earlier->ended->at_us
                                : whole.to_us;
        /* A link that gets another latency stays slow. */
        if (last <= first ||
            (earlier->set->line != f->set->line && earlier->kind != TRACE_FAULT_OWN_LATENCY))
            continue;
        *all = (period){first, us ? all->to_us : last};
        us += last - first;
    }
    return us;
}

/* The time of the fault as when_words(), if it was in force once within `whole`, and for all of
 * these nodes alike.  Else NULL.  For the fault of a link, only that link counts. */
static const char *common_time_words(inquiry *q, const trace_fault *f, sim_set nodes,
                                     period whole)
{
    const char *common = NULL;
    for (sim_id id = 0; (id = sim_next(f->peer ? sim_one(f->node) : nodes, id));) {
        period all;
        const sim_us us = overlap_us(q, f, id, whole, &all);
        if (!us || us != all.to_us - all.from_us)
            return NULL;
        const char *own = when_words(q, all, whole);
        if (common && !sim_equals(common, own))
            return NULL;
        common = own;
    }
    return common ? common : "";
}

/* Adds to the words about this fault of these nodes when it was in force, unless that is nearly
 * the whole time.  It adds "for a while" if there is no single such time, or if it gives none
 * and `is_brief` is set: the fault has delayed only a part of the row. */
static const char *with_time(inquiry *q, const char *words, const trace_fault *f, sim_set nodes,
                             period whole, bool is_brief)
{
    /* These faults delay single messages or writes, so they get no times. */
    const bool is_per_item =
        f->kind == TRACE_FAULT_TYPE_HELD || f->kind == TRACE_FAULT_MESSAGE_HELD ||
        f->kind == TRACE_FAULT_OF_MESSAGE || trace_fault_slows_writes(f->kind);
    const char *when = is_per_item ? "" : common_time_words(q, f, nodes, whole);
    if (when && *when)
        return wait_format(q, "%s%s", words, when);
    return wait_join(q, is_brief || !when ? "for a while" : "", ", ", words);
}

static const char *delay_during(inquiry *q, const trace_delay *d, period whole)
{
    const trace_fault *f = &d->leg.fault;
    const char *words = wait_delay_words(q, d);
    period all;
    bool is_brief = false;
    if (f->peer && (d->leg.purpose == TRACE_FOR_TIMER || wait_leg_is_after_fault(&d->leg)))
        return words; /* they are about single messages */
    const sim_set faulty_nodes = f->peer ? 0 : d->nodes;
    for (sim_id id = 0; (id = sim_next(faulty_nodes, id));)
        is_brief |=
            !is_nearly_all(overlap_us(q, f, id, whole, &all), whole.to_us - whole.from_us);
    return with_time(q, words, f, d->nodes, whole, is_brief);
}

/* ---- why no node was elected sooner ---- */

/* "n3 is down" is false after its restart, even if a vote request was lost to the crash. */
static bool has_ended_by(const trace_fault *f, sim_us us)
{
    return !f->peer && !trace_fault_slows_writes(f->kind) && f->ended && f->ended->at_us <= us;
}

static const char *minority_words(inquiry *q, const trace_election_sum *sum)
{
    const char *words = "the nodes that can reach each other are no majority";
    const period part = {sum->minority_from_us, sum->minority_to_us};
    if (is_nearly_all(sum->minority_us, sum->us))
        return words;
    if (sum->minority_us < part.to_us - part.from_us)
        return wait_format(q, "for a while, %s", words);
    return wait_format(q, "%s%s", words,
                       when_words(q, part, (period){sum->first_us, sum->last_us}));
}

/* Why no node has been elected sooner: no majority, failed campaigns, faults on their paths,
 * and at last the members.  An ordinary election gets "". */
static const char *campaign_words(const teller *s)
{
    inquiry *q = s->q;
    const trace_election_sum *sum = &s->elections;
    const char *no_voter = wait_no_voter_left(q, wait_best_informed(q));
    if (no_voter)
        return no_voter;
    const bool lacks_majority = sum->minority_us * TRACE_MINOR_SHARE > s->rows.us;
    /* Then it does not matter how the voters have answered. */
    const bool mostly_lacks_majority = is_most_of(sum->minority_us, sum->us);
    const char *text = lacks_majority ? minority_words(q, sum) : "";
    const char *failures =
        wait_format(q, "%s%s campaigns fail", sum->has_open ? "at least " : "",
                    wait_number(q, sum->failed));
    if (sum->failed > 1)
        text = wait_join(q, text, WAIT_AND,
                         wait_join(q, failures, ": ",
                                   mostly_lacks_majority ? "" : wait_vote_outcome(q, sum)));
    for (const trace_delay *d = sum->delays.at; d < sum->delays.at + sum->delays.n; d++)
        if (!is_delay_told(s, d) && !has_ended_by(&d->leg.fault, sum->first_us))
            text = wait_join(q, text, WAIT_AND,
                             delay_during(q, d, (period){sum->first_us, sum->last_us}));
    if (*text || sum->us > 2 * election_timeout(q))
        text = wait_join(q, text, WAIT_AND, electorate_words(s));
    return text;
}

/* The reader takes these clauses for a part of the row, so other elections do not count.  A
 * fault that has held up the same election before the row does, if it lasts into the row. */
static const char *campaigns_during(teller s, const wait_row *row)
{
    const inquiry *q = s.q;
    const trace_election_sum whole = s.elections;
    const trace_event *last = trace_event_numbered(q->t, trace_events_until(q->t, row->to_us));
    if (whole.us)
        trace_sum_elections(q->account, row->leg->began, last < q->now ? last : q->now,
                            &s.elections);
    trace_delays_keep_major(&s.elections.delays, s.rows.us / 2);
    for (const trace_delay *d = whole.delays.at; d < whole.delays.at + whole.delays.n; d++)
        if (d->leg.to_us > row->from_us && d->leg.from_us < row->to_us)
            wait_add_delay(&s.elections.delays, *d);
    return campaign_words(&s);
}

/* The longest row of an election.  NULL: the client has mostly waited elsewhere meanwhile. */
static const wait_row *electing_row(const teller *s)
{
    const wait_row *best = NULL;
    sim_us us = 0;
    for (const wait_row *row = s->rows.at; row < s->rows.at + s->rows.n; row++) {
        if (row->place != WAIT_IN_ELECTION)
            continue;
        us += row->us;
        if (!best || row->us > best->us)
            best = row;
    }
    return us * 2 >= s->elections.us || s->elections.us <= election_timeout(s->q) ? best : NULL;
}

/* A leader that cannot work holds a request up only as long as no other node replaces it. */
static void say_no_successor(const teller *s)
{
    inquiry *q = s->q;
    const char *text = s->elections.us > election_timeout(q) && !s->rows.is_refused_anyway
                           ? campaign_words(s)
                           : "";
    /* Below a reason, the elections are news only if a further line has held them up. */
    if (!*text || (q->reason && !wait_shows_new_line(q, &q->draft))) {
        wait_drop_citations(q);
        return;
    }
    wait_cover(q, s->elections.first_us, s->elections.last_us);
    const trace_waiting_line cited = q->draft;
    wait_say(q, WAIT_DETAIL, "for %s, no leader can commit, and no other node takes over",
             wait_time(q, s->elections.us));
    q->draft = cited;
    wait_say_untimed_rows(q, text);
}

/* The changes of members without which the quorum would not need these voters. */
static const char *members_words(const teller *s, const wait_row *row, sim_set lacking)
{
    inquiry *q = s->q;
    if (!lacking || !events_of(q->model, row->node, LIST_MEMBERS)->n)
        return "";
    inquiry *then = inquiry_amid(s, row->longest_from_us, row->longest_to_us);
    then->short_of_voters = row->node;
    then->lacking = lacking;
    return quote_and_close(s, then, NULL);
}

/* ---- requests at a node ---- */

static bool is_told_before(const teller *s, const wait_row *row, const wait_clause *c)
{
    for (const wait_row *old = s->rows.at; old < row; old++)
        for (uint32_t i = 0; old->node == row->node && i < old->clauses_n; i++)
            if (wait_legs_are_alike(old->clauses[i].leg, c->leg) &&
                !(c->nodes & ~old->clauses[i].nodes))
                return true;
    return false;
}

/* Words the stops that were hidden behind another fault.  A stop counts from a quarter of the
 * row on, because a short one would not have held the request up much. */
static const char *hidden_words(const teller *s, const wait_row *row)
{
    trace_delays found = {.n = 0};
    inquiry *q = s->q;
    const period whole = {row->from_us, row->to_us};
    period all;
    for (trace_spell spell = {0}; trace_path_next_spell(s->path, &spell);) {
        if (spell.from_us < row->from_us || spell.to_us > row->to_us ||
            spell.to_us == spell.from_us)
            continue;
        for (uint32_t i = 0; i < spell.obstacles_n; i++) {
            const trace_fault *f = &spell.obstacles[i]->hidden;
            const trace_event *origin = trace_fault_origin(f);
            if (!f->set || trace_leg_us(spell.obstacles[i]) * WAIT_SMALL_SHARE < row->us ||
                overlap_us(q, f, f->node, whole, &all) * 4 < row->us || is_node_told(s, origin))
                continue;
            wait_cite(q, origin);
            wait_add_delay(&found, (trace_delay){.leg.fault = *f, .nodes = sim_one(f->node)});
        }
    }
    const char *text = "";
    for (const trace_delay *d = found.at; d < found.at + found.n; d++)
        text = wait_join(q, text, WAIT_AND, delay_during(q, d, whole));
    return text;
}

static const char *clause_during(inquiry *q, const wait_clause *c, const wait_row *row)
{
    const trace_path_leg *leg = wait_clause_leg(c);
    const char *words = wait_clause_words(q, c);
    if (!leg->fault.set)
        return words;
    const bool is_brief = !is_most_of(c->us, row->us);
    if (wait_leg_is_after_fault(leg))
        return wait_join(q, is_brief ? "for a while" : "", ", ", words);
    return with_time(q, words, &leg->fault, c->faulty | sim_one(leg->fault.node),
                     (period){row->from_us, row->to_us},
                     is_brief || (trace_fault_slows_writes(leg->fault.kind) &&
                                  !is_nearly_all(c->us, row->us)));
}

/* behind: the leg of a voter whose catching up gets its own clause, or NULL. */
static bool is_left_out(const teller *s, const wait_row *row, const wait_clause *c,
                        const trace_path_leg *behind)
{
    const trace_fault *f = &c->leg->fault;
    if (!is_worth_telling(row, c) || (row->is_again && is_told_before(s, row, c)))
        return true;
    if (f->set)
        return wait_reason_shows(s->q, trace_fault_origin(f)->line);
    return behind && c->nodes == sim_one(behind->voter);
}

/* is_incidental: takes only the clauses for which another fault alone has mostly left no
 * quorum, or only the others. */
static const char *obstacle_words(const teller *s, const wait_row *row,
                                  const trace_path_leg *behind, bool is_incidental)
{
    const char *text = "";
    for (const wait_clause *c = row->clauses; c < row->clauses + row->clauses_n; c++) {
        if ((c->incidental_us * 2 > c->us) != is_incidental || is_left_out(s, row, c, behind))
            continue;
        wait_clause told = *c;
        for (uint32_t k = 0; k < row->clauses_n; k++)
            told.is_beside_fault |= row->clauses[k].leg->fault.set != NULL;
        text = wait_join(s->q, text, WAIT_AND, clause_during(s->q, &told, row));
    }
    return text;
}

static const char *clauses_of(const teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const trace_path_leg *behind = row->behind_us * 2 >= row->us ? row->behind : NULL;
    const char *text = obstacle_words(s, row, behind, /*is_incidental=*/false);
    text = wait_join(q, text, WAIT_AND, obstacle_words(s, row, behind, /*is_incidental=*/true));
    if (behind) {
        text = wait_join(q, text, WAIT_AND, wait_catch_up_words(q, behind, row->to_us));
    } else {
        for (const wait_clause *c = row->clauses; c < row->clauses + row->clauses_n; c++)
            if (c->catching_up && c->leg->fault.set && sim_count(c->nodes) == 1 &&
                is_worth_telling(row, c))
                text = wait_join(q, text, WAIT_AND,
                                 wait_replaced_snapshots(q, sim_next(c->nodes, 0), row->to_us));
    }
    return wait_join(q, text, WAIT_AND, hidden_words(s, row));
}

static bool has_several_requests(const wait_row *row)
{
    return row->turn != row->last_turn;
}

static const char *timeout_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const trace_event *load = s->subject->load;
    const char *place = load && row->timeouts && !s->timeouts
                            ? wait_format(q, " (%s)", wait_place(q, load))
                            : "";
    s->timeouts += row->timeouts;
    if (row->timeouts > 1 ||
        (row->timeouts && (load ? has_several_requests(row) : row->has_several_attempts)))
        return wait_format(q, WAIT_AND "%s %s%s out%s", wait_number(q, row->timeouts),
                           load ? s->subject->noun : "attempt",
                           row->timeouts > 1 ? "s time" : " times", place);
    return row->timeouts ? wait_format(q, WAIT_AND "it times out%s", place) : "";
}

/* "the write", or else "the next write" or "further writes" if an earlier row had another. */
static const char *request_words(teller *s, const wait_row *row)
{
    const sim_turn *before = s->turn;
    s->turn = row->last_turn;
    if (row->is_again && !s->subject->load)
        return row->has_several_attempts ? "further attempts" : "the next attempt";
    const bool is_later = before ? row->turn != before : row->is_again;
    /* The row before it may be a sum that reaches further. */
    const bool is_first = row->turn && row->turn == s->path->legs->turn;
    if (has_several_requests(row))
        return wait_format(s->q, "%s%ss", is_later && !is_first ? "further " : "",
                           s->subject->noun);
    const char *which = "a later";
    if (!is_later)
        which = "the";
    else if (is_first)
        which = "the first";
    else if (before && row->turn == before + 1)
        which = "the next";
    return wait_format(s->q, "%s %s", which, s->subject->noun);
}

static const char *waiting_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const char *name = wait_name(q, row->node);
    const char *requests = request_words(s, row);
    const bool is_plural = s->subject->load ? has_several_requests(row)
                                            : row->is_again && row->has_several_attempts;
    if (row->place == WAIT_IN_FORWARD)
        return wait_format(q, "%s forwards %s", name, requests);
    if (row->redirectors)
        return wait_format(q, "%s %s %s to %s again", wait_names(q, row->redirectors),
                           wait_verb(row->redirectors, "redirects", "redirect"), requests,
                           name);
    return wait_format(q, "%s wait%s on %s%s", requests, is_plural ? "" : "s", name,
                       row->place == WAIT_AT_FOLLOWER ? ", which does not lead" : "");
}

static const char *node_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const char *name = wait_name(q, row->node);
    const char *clauses = clauses_of(s, row);
    /* "waits on n1: n1 cannot reach n3" becomes "waits on n1, which cannot reach n3". */
    const bool is_subject = row->place != WAIT_AT_FOLLOWER && row->place != WAIT_IN_FORWARD &&
                            !row->redirectors && sim_starts_with(clauses, name) &&
                            clauses[strlen(name)] == ' ' &&
                            !sim_starts_with(clauses + strlen(name), " and ");
    /* A row that goes on in the place of the one before need not name that again. */
    const bool goes_on = row > s->rows.at && row[-1].place == row->place &&
                         row[-1].node == row->node && row[-1].is_again == row->is_again &&
                         s->turn == row->turn && !has_several_requests(row) && *clauses;
    const char *text;
    if (goes_on)
        text = clauses;
    else if (is_subject)
        text = wait_format(q, "%s, which%s", waiting_words(s, row), clauses + strlen(name));
    else
        text = wait_join(q, waiting_words(s, row), ": ", clauses);
    sim_set lacking = 0;
    for (const wait_clause *c = row->clauses; c < row->clauses + row->clauses_n; c++)
        if (row->place == WAIT_AT_LEADER && is_worth_telling(row, c) &&
            (c->leg->fault.set || c->catching_up))
            lacking |= c->nodes;
    text = wait_join(q, text, WAIT_AND, members_words(s, row, lacking));
    return wait_format(q, "%s%s", text, timeout_words(s, row));
}

/* ---- the client ---- */

static const char *trip_words(const teller *s, const wait_clause *c)
{
    inquiry *q = s->q;
    const trace_event *load = s->subject->load;
    const sim_id own = load ? trace_client_node(q->model, load, sim_next(c->nodes, 0),
                                                /*is_request=*/true, c->leg->began)
                            : 0;
    return wait_exchanges(q, own, c->nodes, /*are_needed=*/true);
}

static const char *client_place(const teller *s)
{
    inquiry *q = s->q;
    const trace_event *load = s->subject->load;
    const sim_id node = load ? load->as->command.site : 0;
    const sim_site *site = sim_site_of(&q->t->sites, node);
    if (site && load->as->command.at_site)
        return wait_format(q, ", at %s,", site->name);
    return node ? wait_format(q, site ? ", beside %s," : ", at the site of %s,",
                              wait_name(q, node))
                : "";
}

static const char *way_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const sim_id site = s->subject->load ? s->subject->load->as->command.site : 0;
    const char *text = "";
    bool is_lost = false;
    for (const wait_clause *c = row->clauses; c < row->clauses + row->clauses_n; c++) {
        const trace_fault *f = &c->leg->fault;
        const char *names = wait_names(q, c->nodes);
        if (!is_worth_telling(row, c))
            continue;
        if (wait_leg_has_lost_answer(c->leg)) {
            text = wait_join(q, text, WAIT_AND,
                             wait_lost_answer_words(q, c->leg->request, c->leg->evidence));
            is_lost = true;
            continue;
        }
        wait_cite(q, c->leg->evidence);
        const char *clause;
        if (!c->nodes)
            clause = "has no answer yet";
        else if (!f->set)
            clause = trip_words(s, c);
        else if (f->kind == TRACE_FAULT_CUT)
            clause =
                wait_format(q, "cannot %s %s (cut, %s)", f->node == site ? "reach" : "hear",
                            names, wait_place(q, f->set));
        else if (f->kind == TRACE_FAULT_LOSSY)
            clause =
                wait_format(q, "has a lossy link with %s (%s)", names, wait_place(q, f->set));
        else if (f->kind == TRACE_FAULT_LINK_HELD)
            clause =
                wait_format(q, "has a held link with %s (%s)", names, wait_place(q, f->set));
        else
            clause =
                wait_format(q, "has a slow link with %s (%s)", names, wait_place(q, f->set));
        text = wait_join(q, text, ", and ", clause);
    }
    s->turn = row->last_turn;
    if (is_lost)
        return text;
    text = wait_format(q, "%s%s %s", s->subject->client, client_place(s), text);
    return wait_format(q, "%s%s", wait_join(q, text, WAIT_AND, hidden_words(s, row)),
                       timeout_words(s, row));
}

/* The fault of this RETRY leg keeps the leader's calls from the asked node.  So it is worded as
 * the leg of such a call: "n1 cannot reach n2 (cut, line 4)". */
static const char *unheard_leader_words(inquiry *q, const trace_path_leg *retry)
{
    trace_path_leg call = *retry;
    call.kind = TRACE_LEG_MESSAGE;
    call.leader = call.node = retry->peer;
    call.peer = call.voter = retry->node;
    const wait_clause clause = {.leg = &call,
                                .nodes = sim_one(retry->node),
                                .next_attempt = call.until_us ? &call : NULL};
    return wait_clause_words(q, &clause);
}

/* Why a node that does not lead is of no use to the client.  The first of these counts: it is
 * no member, a fault keeps the leader from it, it has just lost its office, or it knows no
 * leader. */
static const char *non_leader_words(teller *s, const wait_clause *c, inquiry *then)
{
    inquiry *q = s->q;
    const sim_id id = c->leg->node;
    const sim_id leader = then->leader;
    const trace_office *own = wait_elector(then, id)->office;
    if (leader && !sim_has(trace_all_members(then->servers[leader].members), id)) {
        const char *since = wait_no_vote_since(then, id);
        wait_cite_sentence(q, &then->draft);
        wait_drop_citations(then);
        return wait_format(q, "%s is no member%s", wait_name(q, id), since);
    }
    /* A load without a name follows no redirect.  If it asks only this node, and still fails
     * when that follows a leader, then the fault between the two has cost the load nothing. */
    const trace_event *load = s->subject->load;
    const bool asks_only_here =
        load && !load->as->command.load && trace_command_nodes(q->t, load) == sim_one(id);
    const bool fails_anyway =
        asks_only_here && !s->path->is_served && q->leader != id && *wait_node(q, id)->leader;
    if (c->leg->fault.set && !fails_anyway)
        return unheard_leader_words(q, c->leg);
    if (own && own->ended && own->ended->at_us + election_timeout(q) >= s->path->legs->from_us)
        return office_end_words(s, own);
    if (!leader || leader == id || c->leg->evidence->as->request.leader)
        return "";
    const trace_office *latest = wait_latest_office(then);
    if (latest->leader != leader) /* only a deposed leader is left */
        return office_end_words(s, latest);
    const trace_elector *elector = trace_elector_of(then->account, id);
    if (elector->campaign && !elector->campaign->ended)
        return wait_format(q, "%s campaigns, although %s still leads", wait_name(q, id),
                           wait_name(q, leader));
    return elector->followed != trace_elector_of(then->account, leader)->office
               ? wait_format(q, "%s has not heard from the leader %s yet", wait_name(q, id),
                             wait_name(q, leader))
               : "";
}

static const char *refusal_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const wait_clause *c = row->clauses;
    const trace_event *response = c->leg->evidence;
    const sim_id hint = response->as->request.leader;
    inquiry *then = inquiry_at(s, response->seq, row->from_us);
    const char *text =
        wait_format(q, "%s '%.*s'", wait_phrase(q, "% answers|% answer", c->nodes),
                    SIM_SHORTENED(trace_answer_words(response), 60));
    if (hint && response->as->request.status == SIM_STATUS_REDIRECT)
        text = wait_format(q, "%s to %s", wait_phrase(q, "% redirects|% redirect", c->nodes),
                           wait_name(q, hint));
    /* A leader refuses during a transfer, after a storage error, or because it gets nothing
     * done. */
    const sim_id id = response->node_id;
    if (strcmp(trace_answer_words(response), "no_lease") == 0 &&
        response->as->request.status != SIM_STATUS_RETRY && trace_obeys_options(q->t) &&
        !trace_model_options(then->model, id)->lease_reads)
        text = wait_join(q, text, ": ", "the option lease_reads is off");
    else if (!wait_role_is(then, id, SIM_LEADER))
        text = wait_join(q, text, ": ", non_leader_words(s, c, then));
    else if (then->servers[id].transfer ||
             (!wait_say_failed_write(then, response) && !wait_reaches_quorum(then, id)))
        wait_for_step_down(then, id);
    return wait_join(q, text, ": ", quote_and_close(s, then, row));
}

static const char *retry_words(teller *s, const wait_row *row)
{
    inquiry *q = s->q;
    const wait_clause *c = row->clauses;
    const trace_event *load = s->subject->load;
    const trace_event *answer = c->leg->evidence;
    const trace_fault *down = &c->leg->fault;
    wait_cite(q, answer);
    const char *text;
    if (c->leg->outcome == TRACE_LEG_DOWN && down->set)
        text = wait_format(q, "%s find%s %s down (%s)", request_words(s, row),
                           has_several_requests(row) ? "" : "s", wait_names(q, c->nodes),
                           wait_place(q, trace_fault_origin(down)));
    else if (answer && answer->kind == SIM_EVENT_RESPONSE &&
             answer->as->request.status != SIM_STATUS_OK)
        text = refusal_words(s, row);
    else
        return wait_format(q, "%s waits until its next %s is due", s->subject->client,
                           s->subject->noun);
    /* If the load's line ties it to these nodes, that line is a part of the reason. */
    const sim_set nodes = load ? trace_command_nodes(q->t, load) : 0;
    if (!nodes || (nodes != c->nodes && load->as->command.load) || is_shown(q, load->line))
        return text;
    return wait_format(q, "%s" WAIT_AND "%s %s (%s)", text, s->subject->client,
                       !load->as->command.load && answer->kind == SIM_EVENT_RESPONSE &&
                               answer->as->request.leader
                           ? "follows no redirect"
                           : "asks no other node",
                       wait_place(q, load));
}

/* ---- the whole ---- */

static const char *row_words(teller *s, const wait_row *row)
{
    switch (row->place) {
    case WAIT_ON_THE_WAY:
        return way_words(s, row);
    case WAIT_IN_ELECTION:
        return election_words(s, row);
    case WAIT_AT_CLIENT:
        return retry_words(s, row);
    case WAIT_IN_SKIP:
        return wait_join(s->q, "a timer that is fired by hand moves the clock", ", after ",
                         office_end_words(s, office_before(s->q, row->from_us)));
    case WAIT_AT_LEADER:
    case WAIT_AT_FOLLOWER:
    case WAIT_AT_NODE:
    case WAIT_IN_FORWARD:
        break;
    }
    return node_words(s, row);
}

/* Whether other waits of some length lie within the row, or it fills less than four fifths of
 * its time. */
static bool has_gaps(const wait_rows *rows, const wait_row *row)
{
    return wait_row_is_sum(rows, row) || row->us * 5 < (row->to_us - row->from_us) * 4;
}

bool wait_tell_path(inquiry *q, const wait_subject *subject, const trace_path *path)
{
    enum { REST_SHARE = 6 }; /* the time outside all rows is told if it exceeds a sixth */
    teller s = {q, subject, .path = path};
    wait_rows_of(path, &s.rows);
    wait_drop_citations(q);
    trace_sum_elections_of(q->account, path, &s.elections);
    const wait_row *electing = electing_row(&s);
    /* Without a row of their own, the elections are told before or after the rows. */
    const bool elections_come_first =
        s.elections.failed > 1 && !q->reason &&
        is_most_of(s.elections.us - s.elections.minority_us, s.rows.us);
    if (!electing && elections_come_first)
        say_no_successor(&s);
    q->delays = s.elections.delays;
    for (const wait_row *row = s.rows.at; row < s.rows.at + s.rows.n; row++) {
        const char *text = row_words(&s, row);
        if (has_gaps(&s.rows, row))
            text = wait_join(q, "on and off", ", ", text);
        if (row == electing)
            text = wait_join(q, text, WAIT_AND, campaigns_during(s, row));
        wait_cover(q, row->from_us, row->to_us);
        wait_say_row(q, row->us, text);
    }
    if (s.rows.rest_us * REST_SHARE > s.rows.us)
        wait_say_row(q, s.rows.rest_us,
                     s.rows.is_refused_anyway ? "other waits" : "shorter waits");
    if (!electing && !elections_come_first)
        say_no_successor(&s);
    wait_say_late_replies(q, path);
    if (subject->load && s.rows.timeouts && !s.timeouts)
        wait_say(q, WAIT_DETAIL, "%s timed out after %s (%s)",
                 wait_counted(q, s.rows.timeouts, subject->noun),
                 wait_time(q, subject->load->as->command.timeout_us),
                 wait_place(q, subject->load));
    bool has_moved = false;
    for (const wait_row *row = s.rows.at; row < s.rows.at + s.rows.n; row++)
        has_moved |=
            row->node != s.rows.at->node || (!row->node && row->place != s.rows.at->place);
    return has_moved;
}
