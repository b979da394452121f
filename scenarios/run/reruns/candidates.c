/* candidates.c - what all lists of changes share, and the removals of faults. */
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

bool rerun_is_about_bound(const rerun_subject *x)
{
    return scenario_find_part(rerun_line_of(x, x->step), SCENARIO_PART_MEASURE) != NULL;
}

static trace_remedy_kind kind_of(rerun_move move)
{
    assert(move != RERUN_NO_EDIT);
    if (move == RERUN_REMOVE)
        return TRACE_REMEDY_COMMAND;
    if (move >= RERUN_OTHER_VALUE && move <= RERUN_MORE_OPTIONS)
        return TRACE_REMEDY_OPTION;
    if (move >= RERUN_ASK_ANOTHER)
        return TRACE_REMEDY_ARGUMENT;
    return move >= RERUN_AWAIT_LEADER ? TRACE_REMEDY_WAIT : TRACE_REMEDY_STEP;
}

/* NULL if the list has no room, or wants other changes. */
static rerun_change *add_change(rerun_candidates *out, rerun_idea idea, bool is_for_failed_line)
{
    const char *command =
        idea.about && idea.about->head.command ? idea.about->head.command->name : "";
    const uint64_t facts[] = {idea.move, idea.detail, is_for_failed_line};
    const uint64_t likeness =
        sim_hash_bytes(sim_hash_bytes(0, facts, sizeof facts), command, strlen(command));
    if (rerun_is_full(out) || (out->like && out->like->likeness != likeness))
        return NULL;
    out->at[out->n] =
        (rerun_change){.kind = kind_of(idea.move), .move = idea.move, .likeness = likeness};
    return &out->at[out->n++];
}

void rerun_offer(rerun_candidates *out, rerun_idea idea, scenario_edit_op op, scenario_place at,
                 const char *text)
{
    if (strlen(text) >= SCENARIO_EDIT_BYTES || strchr(text, '\n'))
        return;
    /* The rounds of a loop would list the same edit again. */
    for (const rerun_change *known = out->at; known < out->at + out->n; known++)
        if (known->edits->op == op && scenario_same_place(known->edits->at, at) &&
            strcmp(known->edits->text, text) == 0)
            return;
    const bool is_for_failed_line =
        idea.about && scenario_same_place(idea.about->place, out->subject->line);
    rerun_change *change = add_change(out, idea, is_for_failed_line);
    if (!change)
        return;
    change->edits[change->edits_n++] = (scenario_edit){.op = op, .at = at};
    memcpy(change->edits->text, text, strlen(text) + 1);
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

void rerun_offer_without_override(rerun_candidates *out, uint32_t index)
{
    rerun_change *change =
        add_change(out, (rerun_idea){.move = RERUN_FEWER_OPTIONS, .detail = index}, false);
    if (change)
        change->override = index + 1;
}

rerun_end rerun_try_candidate(rerun_subject *x, rerun_change *change)
{
    const rerun_observation seen = rerun_try(x, change, x->seed);
    if (change->move == RERUN_WAIT_LONGER && scenario_same_place(change->edits->at, x->line))
        change->waited_us = seen.waited_us;
    if (change->move != RERUN_REMOVE || !seen.failed_repair.line ||
        scenario_same_place(seen.failed_repair, x->line))
        return seen.end;
    assert(change->edits_n == 1);
    change->edits[change->edits_n++] =
        (scenario_edit){.op = SCENARIO_REMOVE, .at = seen.failed_repair};
    return rerun_try(x, change, x->seed).end;
}

/* ---- removals ---------------------------------------------------------------------------- */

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

void rerun_list_removals(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    scenario_origin origin;
    scenario_origin later = {0}; /* of the previous fault, whose calls have been examined */
    for (size_t step = x->step; step-- && !rerun_is_full(out);) {
        scenario_origin_of(x->s, step, &origin);
        if (!rerun_may_remove(origin.role))
            continue;
        for (uint32_t i = origin.n; i--;) {
            const scenario_place at = origin.lines[i].at;
            const rerun_idea idea = {RERUN_REMOVE, scenario_editor_line(&x->text, at), 0};
            if (!i || (origin.lines[i].is_call && !scenario_origin_has(&later, at) &&
                       !is_listed(out, at) && calls_only_faults(x->s, at, step)))
                rerun_offer(out, idea, SCENARIO_REMOVE, at, "");
        }
        later = origin;
    }
}
