/* correction.c - corrects a program's answer before it is read (see correction.h).
 *
 * For example, a new node reports the commit index -1, where it must be 0.  That first value
 * gives the offset +1, which is then added to the `commit` of every state.  The parsed JSON is
 * changed in place, so the code that reads the answer knows nothing of the experiment. */
#include "sim/engines/outside/correction.h"
#include "sim/engines/outside/audit.h"
#include "sim/engines/outside/inner.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef enum report {
    STATE_TERM,
    STATE_COMMIT,
    APPEND_INDEX,
    SENT_TERM,
    SENT_COMMIT,
    SENT_MATCH,
    LAST_INDEX, /* the term of an entry ID follows its index */
    LAST_TERM,
    PREV_INDEX,
    PREV_TERM,
    REPORTS
} report;

static const struct {
    const char *key, *words;
} reports[REPORTS] = {
    [STATE_TERM] = {"term", "the `term` of the state"},
    [STATE_COMMIT] = {"commit", "the `commit` of the state"},
    [APPEND_INDEX] = {"index", "the `index` of an `append`"},
    [SENT_TERM] = {"term", "the `term` of a message"},
    [SENT_COMMIT] = {"commit", "the `commit` of a message"},
    [SENT_MATCH] = {"match", "the `match` of a message"},
    [LAST_INDEX] = {"last", "the index in the `last` of a message"},
    [LAST_TERM] = {"last", "the term in the `last` of a message"},
    [PREV_INDEX] = {"prev", "the index in the `prev` of a message"},
    [PREV_TERM] = {"prev", "the term in the `prev` of a message"},
};

static struct {
    bool is_on;
    struct offset {
        bool is_measured;
        uint64_t first, right; /* the first value as reported, and as it must be */
        uint64_t added;        /* 0, 1 or -1; all arithmetic here wraps */
    } offsets[REPORTS];
} experiment;

/* Returns the value with its report's offset.  The first call that knows the `right` value
 * measures that offset; `right` is NULL where it is unknown. */
static uint64_t corrected(report r, uint64_t value, const uint64_t *right)
{
    struct offset *o = &experiment.offsets[r];
    if (!o->is_measured && right) {
        const bool is_off_by_one = value + 1 == *right || value - 1 == *right;
        *o = (struct offset){.is_measured = true,
                             .first = value,
                             .right = *right,
                             .added = is_off_by_one ? *right - value : 0};
    }
    return value + o->added;
}

/* Corrects the report's number in `object`, and returns it, or `absent` if there is none.  The
 * JSON reader makes a negative number a SIM_JSON_OTHER without a value, so that is taken for
 * -1. */
static uint64_t correct_number(const sim_json *object, report r, const uint64_t *right,
                               uint64_t absent)
{
    sim_json *v = (sim_json *)sim_json_get(object, reports[r].key);
    if (v->kind != SIM_JSON_NUMBER && v->kind != SIM_JSON_OTHER)
        return absent;
    v->number = corrected(r, v->kind == SIM_JSON_OTHER ? UINT64_MAX : v->number, right);
    v->kind = v->number > INT64_MAX ? SIM_JSON_OTHER : SIM_JSON_NUMBER;
    return v->number;
}

static void correct_entry_id(outside_node *n, const sim_json *object, report of_index,
                             const sim_entry_id *right)
{
    sim_json *v = (sim_json *)sim_json_get(object, reports[of_index].key);
    char *at, text[48];
    const uint64_t index = strtoull(v->text, &at, 10);
    if (*at != '@')
        return;
    const uint64_t new_index = corrected(of_index, index, right ? &right->index : NULL);
    const uint64_t new_term =
        corrected(of_index + 1, strtoull(at + 1, NULL, 10), right ? &right->term : NULL);
    v->n = (uint32_t)snprintf(text, sizeof text, "%" PRIu64 "@%" PRIu64, new_index, new_term);
    v->text = sim_arena_text(&n->step, text, v->n);
}

/* The node after an answer, by that answer. */
typedef struct after {
    uint64_t term, commit, last_index;
} after;

/* The right values are those of a new cluster's first election and first entries. */
static void correct_message(outside_node *n, const sim_json *send, const after *now)
{
    if (!sim_json_get(send, "raw")->n) /* then the receiver gets the description */
        return;
    const sim_message_kind kind = sim_message_classify(sim_json_get(send, "type")->text);
    const bool asks = sim_is_request(kind, SIM_RPC_VOTE);
    const bool appends = sim_is_request(kind, SIM_RPC_APPEND);
    const bool accepts =
        sim_is_reply(kind, SIM_RPC_APPEND) && sim_json_get(send, "ok")->kind == SIM_JSON_YES;
    const sim_entry_id *last_before = &n->out.view.last;
    correct_number(send, SENT_TERM, asks ? &now->term : NULL, 0);
    correct_number(send, SENT_COMMIT, appends ? &now->commit : NULL, 0);
    correct_number(send, SENT_MATCH, accepts ? &now->last_index : NULL, 0);
    correct_entry_id(n, send, LAST_INDEX, asks ? last_before : NULL);
    correct_entry_id(n, send, PREV_INDEX, appends ? last_before : NULL);
}

static bool does(const sim_json *action, const char *what)
{
    return sim_json_same(sim_json_get(action, "do")->text, what);
}

void outside_correct(outside_node *n, const sim_json *answer)
{
    if (!experiment.is_on)
        return;
    const sim_view *v = &n->out.view;
    const sim_json *actions = sim_json_get(answer, "do")->first;
    /* A start shows the state of the disk, unless it writes, as for a first membership. */
    bool shows_disk = sim_json_same(n->call, "start");
    after now = {.last_index = v->last.index};
    for (const sim_json *a = actions; a; a = a->next) {
        shows_disk &= !does(a, "save") && !does(a, "append") && !does(a, "install");
        if (!does(a, "append") && !does(a, "unsaved"))
            continue;
        const uint64_t next = now.last_index + 1;
        /* A synchronous append is the library's own call of its storage, so a wrong index there
         * need not be a false report. */
        const uint64_t index = outside_call_disk(&n->checked).writes_at_once
                                   ? sim_json_get(a, "index")->number
                                   : correct_number(a, APPEND_INDEX, &next, 0);
        now.last_index = index + sim_json_get(a, "entries")->n - 1;
    }
    /* A node that starts on an empty disk must have term 0 and commit index 0. */
    const bool is_new = shows_disk && !v->term && !v->last.index;
    now.term = correct_number(answer, STATE_TERM, is_new ? &v->term : NULL, v->term);
    now.commit = correct_number(answer, STATE_COMMIT, is_new ? &v->commit : NULL, v->commit);
    for (const sim_json *a = actions; a; a = a->next)
        if (does(a, "send"))
            correct_message(n, a, &now);
}

void outside_correction_begin(void)
{
    memset(&experiment, 0, sizeof experiment);
    experiment.is_on = true;
}

static report first_with_offset(void)
{
    report r = 0;
    while (r < REPORTS && !experiment.offsets[r].added)
        r++;
    return r;
}

bool outside_correction_has_offset(void)
{
    return first_with_offset() < REPORTS;
}

void outside_correction_end(sim_text *out)
{
    const report r = first_with_offset();
    experiment.is_on = false;
    if (!out || r == REPORTS)
        return;
    const struct offset *o = &experiment.offsets[r];
    sim_text facts =
        sim_text_formatted("%s is %" PRId64 " at first, where it must be %" PRIu64
                           ", and the engine passes this check if 1 is always %s it",
                           reports[r].words, (int64_t)o->first, o->right,
                           o->added == 1 ? "added to" : "taken from");
    outside_contradiction_put(CONTRADICTS_OFFSET, facts.at, out);
    sim_text_free(&facts);
}
