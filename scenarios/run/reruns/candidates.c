/* candidates.c - how a change gets into a list of candidates, and how one is tried.  The list
 * of the removals of faults is here too; the other lists have their own files (candidates.h).
 */
#include "scenarios/run/reruns/candidates.h"
#include "sim/base/hash.h"

#include <assert.h>
#include <string.h>

const scenario_parsed_line *rerun_line_of(const rerun_subject *x, size_t step)
{
    scenario_origin origin;
    scenario_origin_of(x->s, step, &origin);
    return scenario_editor_line(&x->text, origin.lines[0].at);
}

scenario_role rerun_role_of(const rerun_subject *x, size_t step)
{
    return scenario_step_at(x->s, step).role;
}

static trace_remedy_kind kind_of(rerun_move move)
{
    assert(move != RERUN_NO_EDIT);
    switch (move) {
    case RERUN_AWAIT_LEADER:
    case RERUN_SETTLE:
    case RERUN_CONVERGE:
    case RERUN_WAIT_LONGER:
    case RERUN_AWAIT:
    case RERUN_LET_TIME_FLOW:
        return TRACE_REMEDY_WAIT;
    case RERUN_ASK_ANOTHER:
    case RERUN_OTHER_THAN:
    case RERUN_DROP_PART:
    case RERUN_MORE_SERVERS:
    case RERUN_CLIENT_TIMEOUT:
    case RERUN_OTHER_DURATION:
        return TRACE_REMEDY_ARGUMENT;
    case RERUN_MORE_OPTIONS:
    case RERUN_TIMERS:
    case RERUN_SEVERAL_SETTINGS:
    case RERUN_OTHER_VALUE:
    case RERUN_FEWER_OPTIONS:
    case RERUN_FEWER_GUARDS:
    case RERUN_OTHER_WORLD:
        return TRACE_REMEDY_OPTION;
    case RERUN_REMOVE:
        return TRACE_REMEDY_COMMAND;
    case RERUN_NO_EDIT:
    case RERUN_PORTABLE:
    case RERUN_END_LOAD:
    case RERUN_END_BEFORE_NEXT:
    case RERUN_END_FAULT:
    case RERUN_HAND_OVER:
    case RERUN_HEAD_START:
    case RERUN_DROP_IN_FLIGHT:
    case RERUN_ELECT:
        break;
    }
    return TRACE_REMEDY_STEP;
}

void rerun_add_edit(rerun_change *change, scenario_edit_op op, scenario_place at,
                    const char *text)
{
    assert(change->edits_n < RERUN_EDITS_MAX);
    if (strlen(text) >= SCENARIO_EDIT_BYTES || strchr(text, '\n'))
        return;
    scenario_edit *edit = &change->edits[change->edits_n++];
    *edit = (scenario_edit){.op = op, .at = at};
    memcpy(edit->text, text, strlen(text) + 1);
}

static bool is_same_change(const rerun_change *a, const rerun_change *b)
{
    if (a->override != b->override || a->edits_n != b->edits_n)
        return false;
    for (uint32_t i = 0; i < a->edits_n; i++)
        if (a->edits[i].op != b->edits[i].op ||
            !scenario_same_place(a->edits[i].at, b->edits[i].at) ||
            strcmp(a->edits[i].text, b->edits[i].text) != 0)
            return false;
    return true;
}

void rerun_offer_change(rerun_candidates *out, rerun_idea idea, const rerun_change *change)
{
    if (rerun_is_full(out) || (!change->edits_n && !change->override))
        return;
    /* The rounds of a loop would list the same edit again. */
    for (const rerun_change *known = out->at; known < out->at + out->n; known++)
        if (is_same_change(known, change))
            return;
    const char *command =
        idea.about && idea.about->head.command ? idea.about->head.command->name : "";
    const bool is_for_failed_line =
        idea.about && scenario_same_place(idea.about->place, out->subject->line);
    const uint64_t facts[] = {idea.move, idea.detail, is_for_failed_line};
    const uint64_t likeness =
        sim_hash_bytes(sim_hash_bytes(0, facts, sizeof facts), command, strlen(command));
    if (out->like && out->like->likeness != likeness)
        return;
    rerun_change *added = &out->at[out->n++];
    *added = *change;
    added->kind = kind_of(idea.move);
    added->move = idea.move;
    added->likeness = likeness;
}

void rerun_offer(rerun_candidates *out, rerun_idea idea, scenario_edit_op op, scenario_place at,
                 const char *text)
{
    rerun_change change = {0};
    rerun_add_edit(&change, op, at, text);
    rerun_offer_change(out, idea, &change);
}

void rerun_offer_variant(rerun_candidates *out, rerun_idea idea, uint32_t first, uint32_t end,
                         const char *text)
{
    const scenario_span old = scenario_words(idea.about, first, end);
    if (old.len == strlen(text) && memcmp(old.at, text, old.len) == 0)
        return;
    sim_text line = {0};
    scenario_write_variant(idea.about, first, end, text, &line);
    rerun_offer(out, idea, SCENARIO_REPLACE, idea.about->place, line.at);
    sim_text_free(&line);
}

static bool may_trade_service_for_bound(rerun_move move)
{
    return move == RERUN_CLIENT_TIMEOUT || move == RERUN_MORE_OPTIONS || move == RERUN_TIMERS ||
           move == RERUN_SEVERAL_SETTINGS || move == RERUN_OTHER_VALUE ||
           move == RERUN_FEWER_OPTIONS;
}

/* Whether the change meets an upper bound only by making the service worse, or by hiding how
 * bad it is.  The thresholds are heuristics. */
static bool has_hidden_price(const rerun_subject *x, const rerun_change *change,
                             const rerun_observation *seen)
{
    enum { OUTAGE_GROWTH_MAX_US = 500 * 1000 };
    if (!x->bound.is_upper)
        return false;
    /* A shorter wait may only end the run before the outage ends. */
    if (change->move == RERUN_OTHER_DURATION && seen->is_incomplete)
        return true;
    /* A latency improves if the slow requests fail. */
    if (x->bound.ignores_failures && seen->successes < x->unchanged.successes)
        return true;
    if (!may_trade_service_for_bound(change->move))
        return false;
    /* No election is counted if the timeout outlasts the fault. */
    if (x->bound.counts_elections)
        return change->move != RERUN_MORE_OPTIONS &&
               (seen->leaderless > x->unchanged.leaderless ||
                seen->outage > x->unchanged.outage + OUTAGE_GROWTH_MAX_US);
    /* An impatient client has short outages, but fewer successes.  It may lose a tenth. */
    const bool changes_client =
        change->edits_n && change->edits->op == SCENARIO_REPLACE &&
        rerun_is_load(scenario_editor_line(&x->text, change->edits->at));
    return changes_client && 10 * seen->successes < 9 * x->unchanged.successes;
}

bool rerun_deletes_fault(const rerun_subject *x, const rerun_change *change)
{
    if (change->move == RERUN_OTHER_WORLD) /* a latency, or `network tcp` */
        return change->override || change->edits->op == SCENARIO_REMOVE;
    if (change->move != RERUN_DROP_PART)
        return change->move == RERUN_REMOVE;
    const scenario_role role = scenario_editor_line(&x->text, change->edits->at)->head.role;
    return role == SCENARIO_ROLE_FAULT || role == SCENARIO_ROLE_REPAIR; /* `restart n1 wiped` */
}

rerun_end rerun_try_candidate(rerun_subject *x, rerun_change *change)
{
    const uint64_t runs = x->cost->runs;
    const rerun_observation seen = rerun_deletes_fault(x, change)
                                       ? rerun_try(x, change, x->seed)
                                       : rerun_try_whole(x, change, x->seed);
    /* A node that a recovery has forced out must not come back with its old log. */
    change->is_advice = seen.passes && !(seen.revived & ~x->unchanged.revived);
    if (x->cost->runs > runs) /* else it could not run */
        x->changes_tried++;
    if (seen.end == RERUN_HOLDS && has_hidden_price(x, change, &seen))
        return RERUN_HOLDS_AT_A_PRICE;
    if (change->move == RERUN_WAIT_LONGER && scenario_same_place(change->edits->at, x->line))
        change->waited_us = seen.waited_us;
    if (change->move != RERUN_REMOVE || !seen.failed_repair.line ||
        scenario_same_place(seen.failed_repair, x->line))
        return seen.end;
    /* Without `crash n1`, a later `restart n1` fails, so that goes too. */
    assert(change->edits_n == 1);
    change->edits[change->edits_n++] =
        (scenario_edit){.op = SCENARIO_REMOVE, .at = seen.failed_repair};
    return rerun_try(x, change, x->seed).end;
}

/* ---- removals ---------------------------------------------------------------------------- */

/* Whether the call, of which this is a step, has only faults, an operator's commands, repairs
 * and remarks. */
static bool calls_only_faults(const scenario *s, scenario_place call, size_t step)
{
    scenario_origin origin;
    for (; step; step--) { /* back to the call's first step */
        scenario_origin_of(s, step - 1, &origin);
        if (!scenario_origin_has(&origin, call))
            break;
    }
    for (; step < scenario_steps_n(s); step++) {
        scenario_origin_of(s, step, &origin);
        if (!scenario_origin_has(&origin, call))
            break;
        if (!rerun_may_remove(origin.role) && origin.role != SCENARIO_ROLE_REPAIR &&
            origin.role != SCENARIO_ROLE_REMARK)
            return false;
    }
    return true;
}

static bool is_listed(const rerun_candidates *list, scenario_place at)
{
    for (uint32_t i = 0; i < list->n; i++)
        if (scenario_same_place(list->at[i].edits[0].at, at))
            return true;
    return false;
}

static void offer_removal(rerun_candidates *out, scenario_place at)
{
    const rerun_idea idea = {RERUN_REMOVE, scenario_editor_line(&out->subject->text, at), 0};
    rerun_offer(out, idea, SCENARIO_REMOVE, at, "");
}

void rerun_list_removals(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    scenario_origin origin;
    scenario_origin later = {0}; /* of the previous fault, whose calls have been examined */
    for (size_t step = x->step; step-- && !rerun_is_full(out);) {
        scenario_origin_of(x->s, step, &origin);
        if (!rerun_may_remove(origin.role))
            continue;
        /* The lines around the step, from the outermost one.  lines[0] is its own. */
        for (uint32_t i = origin.n - 1; i > 0; i--) {
            const scenario_place at = origin.lines[i].at;
            if (origin.lines[i].is_call && !scenario_origin_has(&later, at) &&
                !is_listed(out, at) && calls_only_faults(x->s, at, step))
                offer_removal(out, at);
        }
        offer_removal(out, origin.lines[0].at);
        later = origin;
    }
}
