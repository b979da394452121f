/* import_answer.c - the first lines of the report of `wavetank import`: what happened to the
 * leaders, the main cause, and what to look at next.  It also prints the diagnoses in full.
 *
 * A "diagnosis" is a cause with the log lines that prove or suggest it; its `cause` is 0 if
 * none was found.  s->changes[i] is 1 + the index in s->diagnoses of the diagnosis for the end
 * of leadership i, or 0 without one.  s->why is the paragraph "Why it waits", so a nonzero
 * why.lines_n means that the end of the logs needs an explanation. */
#include "tools/wavetank/import/import_answer.h"

#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "tools/wavetank/import/import_coincidences.h"
#include "tools/wavetank/import/import_text.h"
#include "tools/wavetank/import/import_unexplained.h"
#include "traces/model/phrases.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum { PATTERNS_SHOWN = 5, MEMBERS_SHOWN = 5, AFTERMATH_MAX = 8 };

typedef enum urgency { /* a scale */
                       URGENCY_NO_CAUSE,
                       URGENCY_MINOR, /* planned, long past, or the effect of another cause */
                       URGENCY_USUAL,
                       URGENCY_STILL_WITHOUT_LEADER,
                       URGENCY_LASTING, /* a misconfiguration or a broken member */
} urgency;

/* The diagnoses with one cause and server. */
typedef struct pattern {
    /* Among the most urgent ones: the first that is proven, or else the first. */
    const trace_diagnosis *example;
    size_t n, proven;
    urgency urgency;
} pattern;

typedef struct patterns {
    pattern *at; /* the most important first; the caller frees it */
    size_t n;
} patterns;

static const char *certainty(const trace_diagnosis *d)
{
    return d->proven ? "proven" : "suggested";
}

/* Names the Raft group, test or cluster of a diagnosis, if the logs have several. */
static void put_section(const trace *t, const trace_diagnosis *d, sim_text *out)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, (size_t)d->evidence[0]->seq,
                    t->events[low].section < d->evidence[0]->section);
    if (t->events[low].kind == SIM_EVENT_SECTION)
        sim_text_format(out, "[%s] ", t->events[low].as->section.title);
}

/* ---- which cause comes first ---- */

static bool is_about_majority(const trace_diagnosis *d)
{
    return d->cause == TRACE_CAUSE_MAJORITY_DOWN || d->cause == TRACE_CAUSE_CUT_OFF;
}

/* A server that was cut off often deposes the next leader when it is back. */
static bool is_aftermath(const import_summary *s, const trace_diagnosis *d)
{
    if (d->cause != TRACE_CAUSE_DISRUPTION)
        return false;
    for (const trace_diagnosis *e = d; e > s->diagnoses.at && d - e < AFTERMATH_MAX;) {
        e--;
        if (e->cause && e->cause != TRACE_CAUSE_DISRUPTION && e->ended &&
            e->ended->ended->at_us + TRACE_LEAD_UP_US >= d->evidence[0]->at_us &&
            (e->server == d->server || is_about_majority(e)))
            return true;
    }
    return false;
}

/* One stray request, long before the first trouble, does not explain that trouble.
 * TRACE_CAUSE_NONVOTER is exempt: its evidence is that a nonvoter has become the leader. */
static bool is_long_past(const import_summary *s, const trace_diagnosis *d)
{
    const trace_event *latest = trace_last_evidence(d);
    const trace_event *trouble = NULL;
    for (size_t i = 0; !trouble && i < s->history.leaderships_n; i++)
        if (s->changes[i] &&
            s->history.leaderships[i].ended->at_us + TRACE_LEAD_UP_US >= d->evidence[0]->at_us)
            trouble = s->history.leaderships[i].ended;
    return d->cause != TRACE_CAUSE_NONVOTER && trouble &&
           trouble->at_us > latest->at_us + TRACE_LEAD_UP_US;
}

static urgency urgency_of(const import_summary *s, const trace_diagnosis *d)
{
    const trace_leadership *last =
        s->history.leaderships_n ? &s->history.leaderships[s->history.leaderships_n - 1] : NULL;
    if (d->cause == TRACE_CAUSE_UNREACHABLE || d->cause == TRACE_CAUSE_ENDLESS_CANDIDATE)
        return URGENCY_MINOR; /* these are usually the effect of any other cause */
    if (trace_is_misconfiguration(d->cause) || trace_is_broken_member(d->cause))
        return is_long_past(s, d) ? URGENCY_MINOR : URGENCY_LASTING;
    const bool is_after_last_leader = !last || d->ended == last || d->evidence[0] > last->began;
    if (is_about_majority(d) && is_after_last_leader &&
        trace_final_period(&s->history, d->evidence[0]->section))
        return URGENCY_STILL_WITHOUT_LEADER;
    if (d->cause == TRACE_CAUSE_HANDOVER || is_aftermath(s, d))
        return URGENCY_MINOR;
    return d->cause ? URGENCY_USUAL : URGENCY_NO_CAUSE;
}

static int by_importance(const void *a, const void *b)
{
    const pattern *x = a, *y = b;
    if (x->urgency != y->urgency)
        return x->urgency < y->urgency ? 1 : -1;
    if (x->n != y->n)
        return x->n < y->n ? 1 : -1;
    if (is_about_majority(x->example) != is_about_majority(y->example))
        return is_about_majority(x->example) ? -1 : 1; /* these take longest */
    return (x->example > y->example) - (x->example < y->example);
}

static patterns find_patterns(const import_summary *s)
{
    const size_t slots = (size_t)TRACE_CAUSE_COUNT * (SIM_NODES_MAX + 1);
    patterns found = {sim_alloc(slots * sizeof *found.at), 0};
    for (size_t i = 0; i < s->diagnoses.n; i++) {
        const trace_diagnosis *d = &s->diagnoses.at[i];
        pattern *p = &found.at[(size_t)d->cause * (SIM_NODES_MAX + 1) + d->server];
        const urgency own = urgency_of(s, d);
        if (!p->n || own > p->urgency ||
            (own == p->urgency && d->proven && !p->example->proven)) {
            p->example = d;
            p->urgency = own;
        }
        p->n++;
        p->proven += d->proven;
    }
    for (size_t i = 0; i < slots; i++)
        if (found.at[i].n)
            found.at[found.n++] = found.at[i];
    qsort(found.at, found.n, sizeof *found.at, by_importance);
    return found;
}

/* ---- the first lines ---- */

/* A server has voted for this leader in its term, before any line shows it in office. */
static bool shows_vote_for(const trace *t, const trace_leadership *l)
{
    for (const trace_event *e = t->events; e < l->began; e++)
        if (e->kind == SIM_EVENT_VOTE && e->section == l->began->section && l->term &&
            e->as->vote.candidate == l->leader && e->as->vote.term == l->term)
            return true;
    return false;
}

/* Returns the event of the earlier line. */
static const trace_event *put_conflict(const import_summary *s, sim_text *out)
{
    const sim_check_finding *c = &s->conflict;
    const trace_event *one = &s->t->events[c->one_seq - 1];
    sim_text_format(out, "Two lines contradict %s: %s, and %s.\nFirst line", c->invariant,
                    c->one, c->other);
    import_put_citation(s->t, one, out);
    sim_text_put(out, "Second line");
    import_put_citation(s->t, &s->t->events[c->other_seq - 1], out);
    return one;
}

/* If two servers still lead one term at the end, neither has replaced the other.  This says so,
 * and returns whether it has. */
static bool put_split(const import_summary *s, sim_text *out)
{
    const trace_leader_history *h = &s->history;
    if (!s->conflict.invariant || h->leaderships_n < 2)
        return false;
    const trace_leadership *last = &h->leaderships[h->leaderships_n - 1];
    const trace_leadership *first = last - 1;
    if (first->ended || last->ended || first->began->section != last->began->section)
        return false;
    if (!last->term || first->term != last->term)
        return false;
    sim_text_format(out, "At the end, both %s and %s lead term %" PRIu64 ".",
                    s->t->names[first->leader], s->t->names[last->leader], last->term);
    return true;
}

static void put_changes(const import_summary *s, sim_text *out)
{
    const trace_leader_history *h = &s->history;
    size_t certain = 0, doubtful = 0;
    for (size_t i = 0; i < h->leaderships_n; i++) {
        const trace_leadership *l = &h->leaderships[i];
        const bool is_replaced = i + 1 < h->leaderships_n &&
                                 l[1].began->section == l->began->section &&
                                 (trace_was_elected(l + 1) || (l->term && l[1].term > l->term));
        if (!s->changes[i])
            continue;
        if (l->may_continue && !is_replaced)
            doubtful++;
        else
            certain++;
    }
    if (certain || doubtful) {
        sim_text_put(out, certain ? "A leadership ended " : "A leadership may have ended ");
        import_put_times(certain ? certain : doubtful, out);
    } else if (h->leaderships_n && trace_was_elected(h->leaderships)) {
        sim_text_put(out, "These logs show a leader's election, and no later change of leader");
    } else if (h->leaderships_n && shows_vote_for(s->t, h->leaderships)) {
        sim_text_format(out,
                        "These logs show that %s was elected in term %" PRIu64
                        ", and no later change of leader",
                        s->t->names[h->leaderships->leader], h->leaderships->term);
    } else if (!h->leaderships_n && !s->why.lines_n) {
        sim_text_put(out, "These logs do not show who leads");
    } else {
        sim_text_put(out, h->leaderships_n ? "These logs show no change of leader"
                                           : "These logs show no leader");
    }
    if (certain && doubtful) {
        sim_text_put(out, ", and maybe ");
        import_put_times(doubtful, out);
        sim_text_put(out, " more");
    }
    sim_text_char(out, '.');
}

static void put_longest_gap(const import_summary *s, import_gaps gaps, sim_text *out)
{
    if (!s->history.leaderships_n)
        return;
    /* Among the gaps that follow the first leader, and have ended. */
    const import_gap *longest = NULL;
    for (size_t i = 0; i < gaps.n; i++) {
        const import_gap *gap = &gaps.at[i];
        if (gap->last->open || !import_wall_us(gap->first->from) ||
            gap->first->from <= s->history.leaderships->began)
            continue;
        if (!longest || import_gap_us(gap) > import_gap_us(longest))
            longest = gap;
    }
    if (!longest || import_gap_us(longest) < TRACE_STUCK_US)
        return;
    import_put_span(s,
                    longest->first->proven ? " The longest time without a leader was "
                                           : " The longest time with an unknown leader was ",
                    import_gap_us(longest), import_is_lower_bound(s, longest->first), out);
    sim_text_char(out, '.');
}

/* Most servers exit after a fatal line. One without a stamp, such as a panic, may be recent. */
static bool may_have_died(const import_summary *s, const trace_leadership *l)
{
    const log_result *result = s->result;
    const int64_t corrected_us = import_corrected_us(s, l->began);
    const int64_t began_us = corrected_us - log_clock_shift(result, l->leader, corrected_us);
    for (const log_remark *r = result->remarks; r < result->remarks + result->remarks_n; r++)
        if (r->level == LOG_LEVEL_FATAL && r->server == l->leader &&
            (!r->last.wall_us || r->last.wall_us >= began_us))
            return true;
    return false;
}

static void put_final_state(const import_summary *s, sim_text *out)
{
    const trace_leader_history *h = &s->history;
    /* The time without a known leader in which the logs end, or NULL. */
    const trace_period *end = trace_final_period(h, s->t->events[s->t->events_n - 1].section);
    const trace_leadership *last =
        h->leaderships_n ? &h->leaderships[h->leaderships_n - 1] : NULL;
    if (s->end == TRACE_LOGS_STUCK)
        sim_text_put(out, s->result->group_sections ? " A group ends without a leader."
                                                    : " The logs end without a leader.");
    else if (!last || s->result->group_sections) /* there is no single leader to name */
        return;
    else if (!last->ended && (end || may_have_died(s, last)))
        sim_text_format(out, " The last known leader is %s.", s->t->names[last->leader]);
    else if (!last->ended)
        sim_text_format(out, " At the end, %s leads.", s->t->names[last->leader]);
    else if (end)
        sim_text_put(out, " At the end, the leader is unknown.");
}

static void put_main_cause(const import_summary *s, const pattern *p, sim_text *out)
{
    const trace_diagnosis *d = p->example;
    put_section(s->t, d, out);
    if (d->cause) {
        sim_text_format(out, "The logs %s that ", d->proven ? "prove" : "suggest");
        trace_put_diagnosis(s->t, d, out);
    } else {
        sim_text_put(out,
                     *d->reasoning ? "The logs show no cause, but " : "The logs show no cause");
        trace_put_reasoning(s->t, d, out);
    }
    sim_text_char(out, '.');
    if (p->n > 1 && d->cause) {
        sim_text_put(out, " This happened ");
        import_put_times(p->n, out);
        if (p->proven < p->n && p->proven)
            sim_text_format(out, ", of which the logs prove %zu", p->proven);
        sim_text_char(out, '.');
    }
    /* The lines before a loss show a server that is still intact. */
    const bool is_loss =
        d->cause == TRACE_CAUSE_LOST_LOG || d->cause == TRACE_CAUSE_LOST_ENTRIES;
    const trace_event *cited = is_loss ? trace_last_evidence(d) : d->evidence[0];
    if (is_loss)
        sim_text_put(out, "\nEvidence: ");
    else
        sim_text_put(out, d->cause ? "\nFirst evidence: " : "\nFirst sign: ");
    const bool has_logged_reason = !d->cause && d->ended &&
                                   cited == import_ending_event(d->ended) &&
                                   *import_logged_reason(s->t, d->ended);
    if (has_logged_reason)
        import_put_ending(s->t, d->ended, out);
    else
        trace_put_evidence(s->t, cited, out);
    import_put_citation(s->t, cited, out);
}

/* A broken member is named also if another cause comes first. Leaves the patterns that remain
 * to be counted. */
static void put_broken_members(const import_summary *s, patterns *found, sim_text *out)
{
    size_t kept = 1, shown = 0;
    assert(found->n);
    for (size_t i = 1; i < found->n; i++) {
        const trace_diagnosis *d = found->at[i].example;
        if (!trace_is_broken_member(d->cause) || shown == MEMBERS_SHOWN) {
            found->at[kept++] = found->at[i];
            continue;
        }
        shown++;
        put_section(s->t, d, out);
        sim_text_format(out, "The logs also %s that ", d->proven ? "prove" : "suggest");
        trace_put_diagnosis(s->t, d, out);
        import_put_citation(s->t, trace_last_evidence(d), out);
    }
    found->n = kept;
}

/* Counts all other diagnoses by the names of their causes. */
static void put_other_causes(patterns found, sim_text *out)
{
    size_t shown = 0;
    for (size_t i = 1; i < found.n; i++) {
        const char *name = trace_cause_name(found.at[i].example->cause);
        const bool is_unknown = !found.at[i].example->cause;
        size_t n = 0, first = i; /* the total for this name is printed at its first pattern */
        for (size_t k = found.n - 1; k; k--) {
            if (strcmp(trace_cause_name(found.at[k].example->cause), name) != 0)
                continue;
            n += found.at[k].n;
            first = k;
        }
        if (first != i || !found.at[0].example->cause)
            continue;
        sim_text_format(out, "%s%zu× ", shown++ ? ", " : "Other incidents: ", n);
        for (; *name; name++)
            sim_text_add(out, *name == '_' ? " " : name, 1);
        sim_text_put(out, is_unknown ? " cause" : "");
    }
    sim_text_put(out, shown ? ".\n" : "");
}

/* That of the main cause if it has a coincidence, and otherwise the latest that has one. */
static const trace_leadership *loss_with_coincidence(const import_summary *s,
                                                     const trace_diagnosis *first)
{
    if (first && first->ended && import_coincidences_of(s, first->ended).n)
        return first->ended;
    for (size_t i = s->history.leaderships_n; i; i--)
        if (import_coincidences_of(s, &s->history.leaderships[i - 1]).n)
            return &s->history.leaderships[i - 1];
    return NULL;
}

/* Ends the sentence with the time of `end`, and what preceded it. */
static void put_time_and_incidents(const import_summary *s, const trace_event *end,
                                   const import_coincidences *found, sim_text *out)
{
    trace_time_text(s->t, import_wall_us(end), out);
    for (uint32_t i = 0; i < found->n; i++) {
        sim_text_put(out, i + 1 < found->n ? ", " : ", and ");
        import_put_coincidence(s, end, &found->at[i], out);
    }
    sim_text_put(out, ".\n");
}

/* l: from loss_with_coincidence(). */
static void put_coincidences_of(const import_summary *s, const trace_leadership *l,
                                sim_text *out)
{
    const import_coincidences found = import_coincidences_of(s, l);
    put_section(s->t, &s->diagnoses.at[s->changes[l - s->history.leaderships] - 1], out);
    sim_text_format(out, "A coincidence, not a proof: the leadership of %s %sended at ",
                    s->t->names[l->leader], l->may_continue ? "may have " : "");
    put_time_and_incidents(s, l->ended, &found, out);
}

static void put_coincidences_without_leader(const import_summary *s, sim_text *out)
{
    const trace_event *sign = NULL;
    const import_coincidences found = import_coincidences_without_leader(s, &sign);
    if (!found.n)
        return;
    sim_text_format(out, "A coincidence, not a proof: %s was without a leader at ", sign->node);
    put_time_and_incidents(s, sign, &found, out);
}

/* Whether the majority may have been lost only because it has changed. */
static bool follows_change_of_members(const import_summary *s, const trace_diagnosis *d)
{
    const import_coincidences found =
        d && d->ended ? import_coincidences_of(s, d->ended) : (import_coincidences){0};
    for (uint32_t i = 0; i < found.n; i++)
        if (found.at[i].kind == IMPORT_MEMBERS)
            return d->cause == TRACE_CAUSE_CUT_OFF;
    return false;
}

/* The servers that are named in a diagnosis come first, because their logs would show most. */
static sim_set lacking_logs(const import_summary *s, const trace_diagnosis *d)
{
    sim_set named = d ? d->servers : 0;
    if (d && d->server)
        named |= sim_one(d->server);
    if (d && d->peer)
        named |= sim_one(d->peer);
    const sim_set lacking = named & ~s->t->logged;
    return lacking ? lacking : s->history.lacking_logs;
}

/* Says what to look at, and which logs to add.  d: the main diagnosis, or NULL. */
static void put_next_step(const import_summary *s, const trace_diagnosis *d, sim_text *out)
{
    const sim_set lacking = d && d->proven ? 0 : lacking_logs(s, d);
    const bool is_known = d && d->cause;
    if (is_known) {
        sim_text_put(out, "Look at ");
        if (follows_change_of_members(s, d))
            sim_text_put(out,
                         "whether a majority of the changed members was running and reachable. "
                         "A new voter counts for the majority even before it starts");
        else
            trace_put_advice(s->t, d, out);
        sim_text_put(out, lacking ? ". " : ".\n");
    }
    if (lacking) {
        sim_text_format(out, "Add the log%s of server%s ", sim_plural(sim_count(lacking)),
                        sim_plural(sim_count(lacking)));
        trace_put_nodes(s->t, lacking, SIM_NODES_MAX, out);
        sim_text_put(out, is_known ? " for more evidence.\n" : " to learn more.\n");
    } else if (!is_known && sim_count(s->t->logged) == 1 && !s->history.voters) {
        sim_text_put(out, "Add the logs of the other servers to learn more.\n");
    } else if (!is_known && d) {
        sim_text_put(out, "Look at the other messages of ");
        if (d->server)
            sim_text_format(out, "%s and ", s->t->names[d->server]);
        sim_text_format(out, "%s around that time.\n", s->t->names[d->peer]);
    } else if (!is_known) {
        sim_text_put(out, "Look at \"Why it waits\" below.\n");
    }
}

/* The server says that it cannot campaign, or is no member itself. */
static bool is_about_own_seat(const trace_event *e)
{
    return trace_observes(e, SIM_OBSERVED_CANNOT_CAMPAIGN) ||
           (trace_observes(e, SIM_OBSERVED_NOT_MEMBER) && !e->as->text.peer);
}

/* Without a diagnosis, this is the most useful line of logs that end without a leader. That a
 * server cannot campaign says more than any later line. */
static const trace_event *last_complaint(const import_summary *s)
{
    const trace_obstacles open = import_latest_complaints(s);
    for (uint32_t i = open.n; i; i--)
        if (is_about_own_seat(open.at[i - 1]))
            return open.at[i - 1];
    return open.n && s->why.lines_n ? open.at[open.n - 1] : NULL;
}

/* The last few, in the order of time. */
static void put_member_changes(const import_summary *s, sim_text *out)
{
    const log_remark *latest[IMPORT_QUOTED_MAX + 1]; /* the newest first */
    size_t n = 0;
    const log_remark *const end = s->result->remarks + s->result->remarks_n;
    for (const log_remark *r = s->result->remarks; r < end; r++) {
        if (r->subject != LOG_ABOUT_MEMBERS || !r->writer)
            continue;
        size_t place = n;
        for (; place && latest[place - 1]->first.wall_us <= r->first.wall_us; place--)
            latest[place] = latest[place - 1];
        latest[place] = r;
        if (n < IMPORT_QUOTED_MAX)
            n++;
    }
    while (n--) {
        sim_text_put(out, "Members: ");
        trace_put_printable(latest[n]->writer, out);
        sim_text_char(out, ' ');
        trace_put_printable(latest[n]->text, out);
        sim_text_put(out, " (");
        import_put_cited_line(s->t, latest[n]->first, out);
        sim_text_put(out, ")\n");
    }
}

void import_put_answer(const import_summary *s, import_gaps gaps, sim_text *out)
{
    patterns found = find_patterns(s);
    const trace_event *conflict = s->conflict.invariant ? put_conflict(s, out) : NULL;
    /* A guess about the end of a leadership assumes that its term had no second leader. */
    if (found.n && !found.at[0].proven && found.at[0].example->ended &&
        found.at[0].example->ended->began == conflict)
        found.n = 0;
    const trace_diagnosis *first = found.n ? found.at[0].example : NULL;
    const trace_leadership *loss = loss_with_coincidence(s, first);
    const bool lacks_leader = s->why.lines_n || !s->history.leaderships_n;
    const trace_event *complaint =
        lacks_leader && !(first && first->cause) ? last_complaint(s) : NULL;
    if (!put_split(s, out)) {
        put_changes(s, out);
        put_longest_gap(s, gaps, out);
        put_final_state(s, out);
    }
    import_put_unexplained_total(s, out);
    sim_text_char(out, '\n');
    if (found.n)
        put_main_cause(s, &found.at[0], out);
    if (loss)
        put_coincidences_of(s, loss, out);
    else if (!s->history.leaderships_n)
        put_coincidences_without_leader(s, out);
    if (found.n) {
        put_broken_members(s, &found, out);
        put_other_causes(found, out);
    }
    if (complaint && !import_is_quoted(s, complaint)) {
        sim_text_put(out, "Last complaint: ");
        trace_put_evidence(s->t, complaint, out);
        import_put_citation(s->t, complaint, out);
    }
    for (size_t i = 0; i < s->unexplained_n && i < IMPORT_QUOTED_MAX; i++)
        import_put_unexplained(s, &s->unexplained[i], out);
    if (!found.n && !lacks_leader) /* beside an incident, a change is named as a coincidence */
        put_member_changes(s, out);
    if (complaint && is_about_own_seat(complaint))
        sim_text_format(
            out,
            "Look at the voters that %s is configured with, and whether it has joined them.\n",
            complaint->node);
    else if (conflict && !first)
        sim_text_put(out, "Look at whether these logs are from one cluster, and whether a "
                          "server has lost its data or was given other members.\n");
    else if (first || s->why.lines_n)
        put_next_step(s, first, out);
    else if (!s->result->tally.used)
        sim_text_put(out,
                     "No line shows a server's role. Add the earlier lines, also those of the "
                     "level INFO, to learn more.\n");
    free(found.at);
}

/* ---- the chronology and the evidence ---- */

void import_put_cause(const import_summary *s, const trace_leadership *l, sim_text *out)
{
    const uint32_t place = s->changes[l - s->history.leaderships];
    const trace_diagnosis *d = place ? &s->diagnoses.at[place - 1] : NULL;
    if (!d || !d->cause)
        return;
    sim_text_format(out, "    cause, %s: ", certainty(d));
    trace_put_diagnosis(s->t, d, out);
    import_put_citation(s->t, d->evidence[0], out);
    if (d->cause == TRACE_CAUSE_FORCED && !l->resigned && d->server != l->leader)
        sim_text_format(
            out,
            "    no line shows that %s stepped down or stopped, so it may still lead "
            "the former members\n",
            s->t->names[l->leader]);
}

static void put_diagnosis(const trace *t, const trace_diagnosis *d, size_t others,
                          sim_text *out)
{
    sim_text_put(out, "  ");
    put_section(t, d, out);
    sim_text_format(out, "%s: ", certainty(d));
    trace_put_diagnosis(t, d, out);
    if (others)
        sim_text_format(out, "; %zu more of this kind", others);
    sim_text_put(out, "\n    because ");
    trace_put_reasoning(t, d, out);
    sim_text_put(out, ":\n");
    for (size_t i = 0; i < TRACE_EVIDENCE_MAX && d->evidence[i]; i++) {
        sim_text_put(out, "      ");
        trace_put_evidence(t, d->evidence[i], out);
        import_put_citation(t, d->evidence[i], out);
    }
}

void import_put_diagnoses(const import_summary *s, bool all, bool colour, sim_text *out)
{
    const patterns found = find_patterns(s);
    size_t left_out = 0;
    if (found.n && found.at[0].example->cause)
        trace_put_heading("Diagnoses", colour, out);
    if (all) {
        for (size_t i = 0; i < s->diagnoses.n; i++)
            if (s->diagnoses.at[i].cause)
                put_diagnosis(s->t, &s->diagnoses.at[i], 0, out);
    } else {
        /* One example of each of the first patterns.  Those without a cause are sorted last. */
        for (size_t i = 0; i < found.n && found.at[i].example->cause; i++) {
            left_out += found.at[i].n;
            if (i < PATTERNS_SHOWN) {
                put_diagnosis(s->t, found.at[i].example, found.at[i].n - 1, out);
                left_out--;
            }
        }
    }
    if (left_out)
        sim_text_format(out, "  … %zu more; list them with --all\n", left_out);
    free(found.at);
}
