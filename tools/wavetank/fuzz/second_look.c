/* second_look.c - see second_look.h. */
#include "tools/wavetank/fuzz/second_look.h"
#include "tools/wavetank/fuzz/process_judges.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { DIGESTS_KEPT = 8 }; /* the plays of one run follow each other */

static second_look *state;

void second_look_use(second_look *shared)
{
    state = shared;
}

/* ---- notes ------------------------------------------------------------------------------- */

void second_look_note(build_side side, const char *text, search_result seen)
{
    if (!state || state->noted.is_set)
        return;
    size_t len = strlen(text);
    if (len >= SECOND_LOOK_TEXT_BYTES) /* its first lines must do */
        for (len = SECOND_LOOK_TEXT_BYTES - 1; len && text[len - 1] != '\n';)
            len--;
    memcpy(state->noted.text, text, len);
    state->noted.text[len] = '\0';
    state->noted.side = side;
    state->noted.is_set = true;
    state->seen = seen;
}

bool second_look_has_note(void)
{
    return state && state->noted.is_set;
}

search_verdict second_look_verdict(build_side side, search_result seen)
{
    static const char *const builds[] = {[BUILD_NEW] = "the new build",
                                         [BUILD_OLD] = "the old build",
                                         [BUILDS] = "one of the builds"};
    search_verdict v = {
        .result = VERDICT_CRASH, .title = SEARCH_NOT_REPEATABLE, .took_another_course = true};
    const bool has_sides = builds_are_compared() && !builds_are_mixed();
    const char *who = has_sides ? builds[side] : "a run";
    const char *deed = seen == VERDICT_VIOLATION ? "violated an invariant"
                       : seen == VERDICT_CRASH   ? "crashed or hung"
                                                 : "failed";
    search_append_line(v.cause, SEARCH_NOT_REPEATABLE);
    if (has_sides) {
        search_append_line(v.cause, ": ");
        search_append_line(v.cause, who);
        builds_name(&v);
    }
    if (seen == VERDICT_PASSED)
        (void)snprintf(v.message, sizeof v.message, "%s differs from itself; %s", who,
                       RUN_CAUSES_OF_CHANCE);
    else
        (void)snprintf(v.message, sizeof v.message, "%s %s, but not when it was repeated; %s",
                       who, deed, RUN_CAUSES_OF_CHANCE);
    return v;
}

const char *second_look_take(search_verdict *out)
{
    assert(second_look_has_note());
    state->noted.is_set = false;
    *out = second_look_verdict(state->noted.side, state->seen);
    return state->noted.text;
}

/* ---- plays that end their process -------------------------------------------------------- */

void second_look_begin(build_side side, const search_trial *trial)
{
    if (!state)
        return;
    second_look_play *play = &state->running;
    const size_t bytes = strlen(trial->text) + 1;
    play->is_set = bytes <= sizeof play->text && !trial->finds_reason && !trial->keeps_reason;
    if (!play->is_set)
        return;
    play->side = side;
    play->trial = *trial;
    play->trial.text = NULL;
    play->trial.outline = NULL;
    memcpy(play->text, trial->text, bytes);
}

void second_look_end(void)
{
    if (state)
        state->running.is_set = false;
}

void second_look_after_loss(void)
{
    if (!state || !state->running.is_set)
        return;
    const second_look_play *play = &state->running;
    search_trial trial = play->trial;
    trial.text = play->text;
    search_verdict verdict;
    if (play->side == BUILD_OLD)
        builds_use(BUILD_OLD);
    worker_judge_isolated(&trial, &verdict);
    if (play->side == BUILD_OLD)
        builds_use(BUILD_NEW);
    if (verdict.result != VERDICT_CRASH)
        second_look_note(play->side, play->text, VERDICT_CRASH);
    second_look_end();
}

/* ---- plays that return ------------------------------------------------------------------- */

bool second_look_is_due(build_side side, uint64_t digest)
{
    static uint64_t digests[DIGESTS_KEPT];
    static uint32_t next;
    for (size_t i = 0; digest && i < DIGESTS_KEPT; i++)
        if (digests[i] == digest)
            return false;
    digests[next++ % DIGESTS_KEPT] = digest;
    return state &&
           run_must_repeat(builds_are_compared() && !builds_are_mixed() ? builds_engine(side)
                                                                        : sim_engine_used());
}

void second_look_judge(search_judge_fn *judge, build_side side, const search_trial *trial,
                       const char *expected, search_verdict *out)
{
    second_look_begin(side, trial);
    judge(trial, out);
    if (out->result >= VERDICT_CRASH && second_look_is_due(side, out->digest) &&
        !(expected && strcmp(out->title, expected) == 0)) {
        search_trial plain = *trial;
        plain.outline = NULL;
        search_verdict again;
        judge(&plain, &again);
        if (again.result != out->result)
            second_look_note(side, trial->text, out->result);
    }
    second_look_end();
}
