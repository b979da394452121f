/* import_summary.c - collects what `wavetank import` has found in servers' logs, and words how
 * each leadership ended.
 *
 * A "section" of the recording is one Raft group, test or cluster.  A "witness" is another
 * server whose log reports an event.  An "obstacle" is a logged complaint, such as a slow disk.
 */
#include "tools/wavetank/import/import_summary.h"

#include "sim/base/compare.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/import/import_answer.h"
#include "tools/wavetank/import/import_coincidences.h"
#include "tools/wavetank/import/import_unexplained.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum { NAMED_GROUPS_MAX = 10, UNSTAMPED_MAX = 16 };

trace_obstacles import_observations(const import_summary *summary,
                                    const trace_leadership *leadership)
{
    return trace_obstacles_before_end(summary->t, leadership,
                                      leadership > summary->history.leaderships ? leadership - 1
                                                                                : NULL);
}

trace_obstacles import_obstacles_of(const import_summary *summary, const trace_period *first,
                                    const trace_period *last)
{
    const bool is_explained = last->open && summary->why.lines_n; /* by "Why it waits" */
    if (is_explained || last->until->at_us - first->from->at_us < TRACE_STUCK_US)
        return (trace_obstacles){0};
    return trace_obstacles_during(first->from, last->until);
}

trace_obstacles import_latest_complaints(const import_summary *summary)
{
    const trace_leader_history *h = &summary->history;
    const uint64_t since =
        h->leaderships_n ? h->leaderships[h->leaderships_n - 1].began->seq : 0;
    return trace_present_obstacles(summary->t, since, 0, summary->t->events_n);
}

static void diagnose(import_summary *s)
{
    s->diagnoses = trace_diagnose(s->t, s->t->events_n, &s->history);
    s->changes = sim_alloc((s->history.leaderships_n + 1) * sizeof *s->changes);
    for (uint32_t i = 0; i < s->diagnoses.n; i++)
        if (s->diagnoses.at[i].ended)
            s->changes[s->diagnoses.at[i].ended - s->history.leaderships] = i + 1;
}

static int by_frequency(const void *a, const void *b)
{
    const import_topic *x = a, *y = b;
    return x->count != y->count ? (x->count < y->count) - (x->count > y->count)
                                : strcmp(x->name, y->name);
}

static void count_topics(import_summary *s)
{
    size_t capacity = 0;
    for (size_t i = 0; i < s->history.leaderships_n; i++) {
        const trace_obstacles seen = import_observations(s, &s->history.leaderships[i]);
        for (uint32_t k = 0; k < seen.n; k++) {
            if (trace_topic_is_among(&seen, k, seen.at[k]))
                continue;
            const char *name = trace_obstacle_topic(seen.at[k]);
            size_t at = 0;
            while (at < s->topics_n && strcmp(s->topics[at].name, name) != 0)
                at++;
            if (at == s->topics_n)
                SIM_APPEND(s->topics, s->topics_n, capacity, (import_topic){name, 0});
            s->topics[at].count++;
        }
    }
    SIM_SORT(s->topics, s->topics_n, by_frequency);
}

/* The section whose lines "Why it waits" cites, or 0. */
static uint32_t explained_section(const import_summary *s)
{
    for (uint32_t i = 0; i < s->why.lines_n; i++)
        if (s->why.lines[i].events_n)
            return s->t->events[s->why.lines[i].events[0] - 1].section;
    return 0;
}

static void name_other_groups(import_summary *s)
{
    const log_result *r = s->result;
    const uint32_t explained = explained_section(s);
    sim_text *out = &s->other_groups;
    uint32_t n = 0;
    for (const log_group *g = r->groups; g < r->groups + r->groups_n; g++) {
        if (!g->section || g->section == explained ||
            !trace_final_period(&s->history, g->section))
            continue;
        n++;
        if (n > NAMED_GROUPS_MAX)
            continue;
        sim_text_put(out, n > 1 ? ", " : "Other groups that end without a known leader: ");
        trace_put_printable(g->name, out);
    }
    if (n > NAMED_GROUPS_MAX)
        sim_text_format(out, " and %" PRIu32 " more", n - NAMED_GROUPS_MAX);
    if (n)
        sim_text_put(out, ". --group explains each.");
}

import_summary import_summarize(const log_result *result, trace *t, const char *folder)
{
    assert(t->events_n);
    import_summary s = {result, t, .history = trace_leader_history_of(t, t->events_n)};
    trace_judgement judgement;
    if (!trace_judge(t, &judgement))
        s.conflict = judgement.found;
    diagnose(&s);
    count_topics(&s);
    t->source_folder = folder; /* citations omit it */
    s.end = trace_why_logs_end(t, &s.history, &s.why);
    import_find_unexplained(&s);
    import_find_incidents(&s);
    if (result->group_sections && s.why.lines_n)
        name_other_groups(&s);
    const import_gaps gaps = import_find_gaps(&s);
    t->source_folder = NULL; /* except in the stored answer, which has whole paths */
    import_put_answer(&s, gaps, &s.answer);
    t->source_folder = folder;
    free(gaps.at);
    return s;
}

void import_summary_free(import_summary *summary)
{
    trace_leader_history_free(&summary->history);
    trace_diagnoses_free(&summary->diagnoses);
    free(summary->changes);
    free(summary->topics);
    free(summary->unexplained);
    free(summary->incidents);
    sim_text_free(&summary->other_groups);
    sim_text_free(&summary->answer);
}

int64_t import_corrected_us(const import_summary *summary, const trace_event *e)
{
    const sim_id writer = trace_witness(e) ? trace_witness(e) : e->node_id;
    /* A line without a stamp has the time of the line before it. */
    for (int i = 0; i < UNSTAMPED_MAX && !e->origin->wall_us && e > summary->t->events; i++)
        e--;
    const int64_t wall_us = (int64_t)e->origin->wall_us;
    return wall_us + log_clock_shift(summary->result, writer, wall_us);
}

const trace_leadership *import_leadership_at(const trace_leader_history *h,
                                             const trace_event *e)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, h->leaderships_n, h->leaderships[low].began <= e);
    return low ? &h->leaderships[low - 1] : NULL;
}

bool import_is_lower_bound(const import_summary *summary, const trace_period *period)
{
    const trace_leader_history *h = &summary->history;
    const trace_leadership *before = import_leadership_at(h, period->from);
    /* The beginning is exact only if the previous leader is seen to end at that time. */
    const bool began_there = before && before->ended && !import_ended_unseen(before) &&
                             before->ended->at_us == period->from->at_us;
    /* If another period follows at once, the lack of a leader may go on in it. */
    const bool turns_unknown =
        period + 1 < h->periods + h->periods_n && period[1].from == period->until;
    return period->proven && (!began_there || turns_unknown);
}

const char *import_group_end(const import_summary *summary, const log_group *group)
{
    const trace *t = summary->t;
    if (!group->selected || (summary->result->group_sections && !group->section))
        return NULL;
    const trace_period *end = trace_final_period(
        &summary->history,
        group->section ? group->section : t->events[t->events_n - 1].section);
    if (!end)
        return "leader";
    return end->proven ? "without_leader" : "leader_unknown";
}

const trace_event *import_ending_event(const trace_leadership *leadership)
{
    return leadership->stopping && !leadership->handover && leadership->reason != TRACE_STOPPED
               ? leadership->stopping
               : leadership->ended;
}

const char *import_logged_reason(const trace *t, const trace_leadership *leadership)
{
    const trace_event *e = leadership->ended;
    if (leadership->handover)
        return leadership->heeded ? "handed over its leadership"
                                  : "began to hand over its leadership";
    if (import_ending_event(leadership) != e)
        return "was shut down";
    if (leadership->reason != TRACE_STEPPED_DOWN && leadership->reason != TRACE_SAW_NEWER_TERM)
        return "";
    if (e->kind == SIM_EVENT_TERM && e->seq < t->events_n && e[1].node_id == e->node_id)
        e++;
    return e->kind == SIM_EVENT_ROLE ? trace_or_empty(e->as->role.why) : "";
}

/* A candidate's line gives its term, its vote for itself and its role. */
static bool begins_campaign(const trace *t, const trace_event *term)
{
    return term->seq < t->events_n && term[1].kind == SIM_EVENT_VOTE &&
           term[1].node_id == term->node_id && term[1].as->vote.candidate == term->node_id;
}

/* Whether a change of role is known to be the step-down itself.  It is not if another server or
 * a campaign shows it, which is only afterwards.  It is if the server logs more.  But its last
 * line may be the first of a restart.  As a heuristic, a last line counts as a step-down only
 * if its term is unknown. */
static bool is_step_down(const trace *t, const trace_event *role)
{
    if (trace_witness(role) || trace_campaigns(role))
        return false;
    for (const trace_event *e = role + 1; e < t->events + t->events_n; e++)
        if (e->node_id == role->node_id && !trace_witness(e))
            return true;
    return role->origin->term_unknown;
}

/* For a leader that has stepped down or seen a newer term.  why: its logged reason, or "". */
static void put_step_down(const trace *t, const trace_leadership *leadership, const char *why,
                          sim_text *out)
{
    const trace_event *e = leadership->ended;
    const trace_event *cause = e->cause ? &t->events[e->cause - 1] : e;
    const char *leader = t->names[leadership->leader];
    if (!*why && leadership->reason == TRACE_STEPPED_DOWN)
        why = !leadership->indirect && is_step_down(t, e) ? "stepped down"
                                                          : "was no longer the leader";
    bool names_sender = cause->kind == SIM_EVENT_DELIVER;
    if (*why) {
        sim_text_format(out, "%s %s", leader, why);
        names_sender = names_sender && trace_envelope_of(cause)->reply &&
                       strcmp(cause->origin->source, e->origin->source) == 0;
    } else if (begins_campaign(t, e) || leadership->first_skipped ||
               (leadership->indirect && cause->kind != SIM_EVENT_DELIVER)) {
        /* The line shows the higher term, but not the moment at which the leader gave up. */
        sim_text_format(out, "%s was in the higher term %" PRIu64, leader, e->delta->term);
        names_sender = false;
    } else {
        sim_text_format(out, "%s saw the higher term %" PRIu64, leader, e->delta->term);
    }
    if (names_sender)
        sim_text_format(out, " in a message from %s",
                        t->names[trace_envelope_of(cause)->head.from]);
}

void import_put_ending(const trace *t, const trace_leadership *leadership, sim_text *out)
{
    const trace_event *e = leadership->ended;
    const trace_event *cause = e->cause ? &t->events[e->cause - 1] : e;
    const char *leader = t->names[leadership->leader],
               *why = import_logged_reason(t, leadership);
    if (leadership->handover) {
        sim_text_format(out, "%s %s to %s", leader, why,
                        t->names[trace_envelope_of(leadership->handover)->head.to]);
        return;
    }
    if (import_ending_event(leadership) != e) {
        sim_text_format(out, "%s %s", leader, why);
        return;
    }
    switch (leadership->reason) {
    case TRACE_STEPPED_DOWN:
    case TRACE_SAW_NEWER_TERM:
        put_step_down(t, leadership, why, out);
        break;
    case TRACE_STOPPED:
        sim_text_format(out, "%s stopped: %s", leader, e->as->lifecycle.how);
        break;
    case TRACE_RESTARTED:
        sim_text_format(out, "%s restarted, and its log does not show when it stopped", leader);
        break;
    case TRACE_LOST_BY_FOLLOWERS:
        if (e->kind == SIM_EVENT_NOTE)
            sim_text_format(out, "%s lost its leader", e->node);
        else if (cause->kind == SIM_EVENT_TIMER)
            sim_text_format(out, "%s timed out and began an election", e->node);
        else if (trace_campaigns(e) || begins_campaign(t, e))
            sim_text_format(out, "%s began an election", e->node);
        else
            sim_text_format(out, "%s moved on to a higher term", e->node);
        break;
    case TRACE_REPLACED:
        if (leadership->may_continue)
            sim_text_format(out, "%s %s", e->node,
                            e->kind == SIM_EVENT_NOTE ? "named a leader that may be newer"
                                                      : "also acted as leader");
        else
            sim_text_put(out, "a newer leader was elected");
        break;
    case TRACE_CLUSTER_ENDED:
    case TRACE_STILL_LEADS:
        sim_text_put(out, "the logs of this cluster end");
        break;
    }
    if (trace_witness(e))
        sim_text_format(out, ", according to %s", t->names[trace_witness(e)]);
}

void import_put_command(const import_summary *summary, const char *subcommand, sim_text *out)
{
    assert(summary->path);
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " %s ", subcommand);
    cmd_shell_word(summary->path, out);
}
