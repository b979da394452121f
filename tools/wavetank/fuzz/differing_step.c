/* differing_step.c - given the traces of one scenario on two builds, finds the first step in
 * which they differ, puts that into words, and lists the step's events for a report.
 *
 * A step is one input, such as a message, with all events up to the next input.  Arrays of two
 * have the new build first. */
#include "tools/wavetank/fuzz/differing_step.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/faults.h"
#include "traces/model/phrases.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

enum { EVENTS_SHOWN = 8, EVENTS_BEFORE_MARK = 5, LINE_BYTES = 190 };

bool differing_step_exists(const build_run *a, const build_run *b)
{
    assert(a->trace && b->trace);
    if (a->digest == b->digest) /* the usual case, and far faster to see */
        return false;
    const compare_position at = compare_behavior(a->trace, b->trace, NULL);
    if (at.seq[0] && at.seq[1])
        return true;
    /* An event that only one run has is a difference unless the other run was cut off. */
    return (at.seq[0] && !b->is_cut) || (at.seq[1] && !a->is_cut);
}

/* ---- the step ---------------------------------------------------------------------------- */

/* One build's part of the step. */
typedef struct side {
    const build_run *run;
    const trace_event *input;     /* NULL: the cluster starts, or the run has ended before */
    const trace_event *differing; /* NULL: the build does nothing more in this step */
} side;

static bool begins_step(const trace_event *e)
{
    const sim_disk_op op = trace_disk_op(e);
    return e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_DELIVER ||
           e->kind == SIM_EVENT_TIMER || e->kind == SIM_EVENT_REQUEST ||
           e->kind == SIM_EVENT_RESTART || op == SIM_DISK_OP_DURABLE ||
           op == SIM_DISK_OP_NOTIFIED;
}

/* The steps count from 1, and what comes before the first input is step 0. */
static uint64_t step_of(const trace *t, uint64_t seq)
{
    uint64_t step = 0;
    for (uint64_t i = 0; i < seq; i++)
        if (begins_step(&t->events[i]))
            step++;
    return step;
}

/* NULL for step 0, and if the run has ended before that step. */
static const trace_event *input_of(const trace *t, uint64_t step)
{
    uint64_t inputs = 0;
    for (uint64_t i = 0; i < t->events_n; i++) {
        if (!begins_step(&t->events[i]))
            continue;
        inputs++;
        if (inputs == step)
            return &t->events[i];
    }
    return NULL;
}

/* If one build does more in a step, the other one's first differing event belongs to a later
 * step.  The two runs have had the same steps until then, so the lower number is the one. */
static void find_sides(const build_run runs[BUILDS], compare_position at, side out[BUILDS])
{
    uint64_t steps[BUILDS];
    for (build_side i = 0; i < BUILDS; i++)
        steps[i] = at.seq[i] ? step_of(runs[i].trace, at.seq[i]) : UINT64_MAX;
    const uint64_t step = steps[0] < steps[1] ? steps[0] : steps[1];
    assert(step != UINT64_MAX);
    for (build_side i = 0; i < BUILDS; i++)
        out[i] = (side){&runs[i], input_of(runs[i].trace, step),
                        steps[i] == step ? &runs[i].trace->events[at.seq[i] - 1] : NULL};
}

/* The first event from `e` on that is, or is not, a storage error.  NULL: the step has none. */
static const trace_event *find_in_step(const trace *t, const trace_event *e, bool is_error)
{
    for (; e < t->events + t->events_n && !begins_step(e); e++)
        if (trace_is_storage_error(e) == is_error)
            return e;
    return NULL;
}

/* A step's new state precedes its storage error in the trace.  So an error that both builds get
 * can be the first event that differs, although only their reactions do. */
static side without_common_error(side own, const side *other)
{
    if (own.differing && trace_is_storage_error(own.differing) && other->differing &&
        !trace_is_storage_error(other->differing) &&
        find_in_step(other->run->trace, other->differing, /*is_error=*/true))
        own.differing = find_in_step(own.run->trace, own.differing, /*is_error=*/false);
    return own;
}

static bool is_same_input(const trace_event *a, const trace_event *b)
{
    if (!a || !b)
        return a == b;
    return a->kind == b->kind && a->node_id == b->node_id && a->at_us == b->at_us &&
           (a->kind != SIM_EVENT_TIMER || a->as->timer.timer == b->as->timer.timer);
}

/* The side whose differing event comes first.  At one time, a timer that fires in only one
 * build counts as first.  Otherwise the new build wins a tie. */
static const side *earlier_side(const side sides[BUILDS])
{
    const trace_event *now = sides[BUILD_NEW].differing, *old = sides[BUILD_OLD].differing;
    bool is_old_first;
    if (!now || !old)
        is_old_first = !now;
    else if (now->at_us != old->at_us)
        is_old_first = old->at_us < now->at_us;
    else
        is_old_first = old->kind == SIM_EVENT_TIMER && now->kind != SIM_EVENT_TIMER;
    return &sides[is_old_first ? BUILD_OLD : BUILD_NEW];
}

/* ---- words ------------------------------------------------------------------------------- */

/* Appends the step's input, such as "n2 receives RequestVote".  `node` is the name to use. */
static void put_input(const side *s, const char *node, sim_text *out)
{
    const trace_event *e = s->input;
    const trace_event *cause = e && e->cause ? &s->run->trace->events[e->cause - 1] : NULL;
    if (!e)
        sim_text_put(out, "the cluster starts");
    else if (e->kind == SIM_EVENT_COMMAND)
        sim_text_format(out, "the command is `%s`", trace_or_empty(e->as->command.verb));
    else if (e->kind == SIM_EVENT_DELIVER)
        sim_text_format(out, "%s receives %s", node, trace_envelope_of(e)->type);
    else if (e->kind == SIM_EVENT_TIMER)
        sim_text_format(out, "the %s timer of %s fires", sim_timer_name(e->as->timer.timer),
                        node);
    else if (e->kind == SIM_EVENT_REQUEST && trace_verb(cause) != SIM_VERB_OTHER &&
             cause->at_us == e->at_us && cause->seq + 1 == e->seq)
        sim_text_format(out, "%s gets a `%s`", node, trace_or_empty(cause->as->command.verb));
    else if (e->kind == SIM_EVENT_REQUEST)
        sim_text_format(out, "%s gets a request", node);
    else if (e->kind == SIM_EVENT_RESTART)
        sim_text_format(out, "%s restarts", node);
    else
        sim_text_format(out, "a write of %s ends", node);
}

/* Appends what the build does where the two part, such as "votes". */
static void put_deed(const side *s, sim_text *out)
{
    static const char *const deeds[SIM_EVENT_COUNT] = {
        [SIM_EVENT_TERM] = "enters a term",
        [SIM_EVENT_VOTE] = "votes",
        [SIM_EVENT_APPEND] = "appends entries",
        [SIM_EVENT_TRUNCATE] = "removes entries",
        [SIM_EVENT_COMMIT] = "commits entries",
        [SIM_EVENT_APPLY] = "applies entries",
        [SIM_EVENT_SNAPSHOT] = "handles a snapshot",
        [SIM_EVENT_CONFIG] = "uses another membership",
        [SIM_EVENT_DISK] = "writes to its disk",
        [SIM_EVENT_RESPONSE] = "answers a request",
        [SIM_EVENT_VIOLATION] = "violates an invariant",
    };
    const trace_event *e = s->differing;
    if (!e)
        sim_text_put(out, "does nothing more");
    else if (e->seq == s->run->failure || (e == s->input && e->seq + 1 == s->run->failure))
        sim_text_put(out, s->run->hung ? "hangs" : "fails");
    else if (e == s->input)
        sim_text_put(out, "updates its state");
    else if (e->kind == SIM_EVENT_SEND)
        sim_text_format(out, "sends %s", trace_envelope_of(e)->type);
    else if (e->kind == SIM_EVENT_ROLE)
        sim_text_format(out, "becomes %s", sim_role_name(e->as->role.to));
    else if (trace_is_storage_error(e))
        sim_text_format(out, "gets an error from a %s", e->as->disk.what);
    else if (e->kind == SIM_EVENT_CRASH && e->as->lifecycle.how_id == SIM_HOW_STORAGE_ERROR)
        sim_text_put(out, "stops after a storage error");
    else if (deeds[e->kind])
        sim_text_put(out, deeds[e->kind]);
    else
        sim_text_format(out, "has the event `%s`", sim_event_kind_name(e->kind));
}

static const char *node_of(const trace_event *e)
{
    return e && *e->node ? e->node : "the cluster";
}

/* The builds have got different inputs, so one of them has set a timer otherwise. */
static void name_lone_input(const side sides[BUILDS], const side *first, sim_text *cause,
                            sim_text *message)
{
    put_input(first, "a node", cause);
    sim_text_put(cause, " in one build only");
    sim_text_format(message, "at %s, ", trace_duration(first->input->at_us).text);
    put_input(first, node_of(first->input), message);
    const build_side own = first == &sides[BUILD_NEW] ? BUILD_NEW : BUILD_OLD;
    sim_text_format(message, " in the %s build, but not in the %s one", build_names[own],
                    build_names[builds_other(own)]);
}

/* Both builds have got the same input, and react differently. */
static void name_deeds(const side sides[BUILDS], const side *first, sim_text *cause,
                       sim_text *message)
{
    sim_text deeds[BUILDS] = {0};
    const char *nodes[BUILDS];
    put_input(first, "a node", cause);
    for (build_side i = 0; i < BUILDS; i++) {
        const side own = without_common_error(sides[i], &sides[builds_other(i)]);
        put_deed(&own, &deeds[i]);
        sim_text_format(cause, "; %s: %s", build_names[i], deeds[i].at);
        nodes[i] = node_of(sides[i].differing ? sides[i].differing : first->differing);
    }
    const bool is_same_node = strcmp(nodes[BUILD_NEW], nodes[BUILD_OLD]) == 0;
    sim_text_put(message, "when ");
    put_input(first, node_of(first->input), message);
    sim_text_format(message, ", %s %s", nodes[BUILD_NEW], deeds[BUILD_NEW].at);
    if (is_same_node && strcmp(deeds[BUILD_NEW].at, deeds[BUILD_OLD].at) == 0)
        sim_text_put(message, " in both builds, but with other values");
    else
        sim_text_format(message, " in the new build, and %s%s%s in the old one",
                        is_same_node ? "" : nodes[BUILD_OLD], is_same_node ? "" : " ",
                        deeds[BUILD_OLD].at);
    for (build_side i = 0; i < BUILDS; i++)
        sim_text_free(&deeds[i]);
}

static void name_step(const side sides[BUILDS], const side *first, differing_step *out)
{
    sim_text cause = {0}, message = {0}, summary = {0};
    if (first->differing == first->input &&
        !is_same_input(sides[BUILD_NEW].input, sides[BUILD_OLD].input))
        name_lone_input(sides, first, &cause, &message);
    else
        name_deeds(sides, first, &cause, &message);
    /* The builds promise to act alike, so the shrinker may treat this as any violation. */
    search_begin_verdict(&out->verdict, VERDICT_VIOLATION, "difference", "");
    search_append_line(out->verdict.cause, " ");
    search_append_line(out->verdict.cause, cause.at);
    search_append_line(out->verdict.message, message.at);
    put_input(first, node_of(first->input), &summary);
    (void)snprintf(out->summary, sizeof out->summary, "the builds differ when %.*s",
                   SIM_SHORTENED(summary.at, 100));
    sim_text_free(&cause);
    sim_text_free(&message);
    sim_text_free(&summary);
}

/* ---- showing ----------------------------------------------------------------------------- */

/* Appends the first line of a text, which may be a library's, if there is room for it. */
static void append_line(char to[STEP_TEXT_BYTES], const char *mark, const char *text)
{
    char plain[SEARCH_CAUSE_BYTES] = "";
    search_append_line(plain, text);
    const bool is_long = strlen(plain) > LINE_BYTES;
    sim_text line = sim_text_formatted("%s%.*s%s\n", mark, SIM_SHORTENED(plain, LINE_BYTES),
                                       is_long ? "…" : "");
    if (strlen(to) + line.len < STEP_TEXT_BYTES)
        memcpy(to + strlen(to), line.at, line.len + 1);
    sim_text_free(&line);
}

/* The number of the first event after the side's step. */
static uint64_t end_of_step(const side *s)
{
    const trace *t = s->run->trace;
    uint64_t end = s->input ? s->input->seq + 1 : 1;
    while (end <= t->events_n && !begins_step(&t->events[end - 1]))
        end++;
    return end;
}

/* Lists the events of the step, with ">" at the differing one.  Of a long step, it lists the
 * first event, "…", and the events around the mark.  `has_step`: the run has come so far. */
static void show_side(const side *s, bool has_step, char out[STEP_TEXT_BYTES])
{
    const trace *t = s->run->trace;
    const uint64_t first = s->input ? s->input->seq : 1;
    const uint64_t end = has_step ? end_of_step(s) : first;
    const uint64_t marked = s->differing ? s->differing->seq : end;
    sim_text line = {0};
    uint32_t shown = 0;
    for (uint64_t seq = first; seq < end; seq++) {
        const bool is_far_before_mark = seq > first && seq + EVENTS_BEFORE_MARK < marked;
        if (is_far_before_mark) {
            if (seq == first + 1)
                append_line(out, "  ", "…");
            continue;
        }
        if (shown == EVENTS_SHOWN) {
            append_line(out, "  ", "…");
            break;
        }
        sim_text_clear(&line);
        trace_event_line(t, &t->events[seq - 1], /*colour=*/false, &line);
        append_line(out, seq == marked ? "> " : "  ", line.at);
        shown++;
    }
    if (!s->differing)
        append_line(out, "> ", end > t->events_n ? "(the run ends)" : "(the step ends)");
    sim_text_free(&line);
}

static void show_step(const side sides[BUILDS], const side *first, const char *values,
                      shown_step *out)
{
    for (build_side i = 0; i < BUILDS; i++) {
        const bool has_step = sides[i].input || !first->input; /* step 0 has no input */
        show_side(&sides[i], has_step, out->events[i]);
        out->begins[i] = sides[i].input ? sides[i].input->seq : 0;
    }
    const trace_event *a = sides[BUILD_NEW].differing, *b = sides[BUILD_OLD].differing;
    /* Values are listed only for two events of one kind, or two messages of one type. */
    if (!a || !b || a->kind != b->kind ||
        (sim_event_is_message(a->kind) &&
         !trace_same_type(trace_envelope_of(a), trace_envelope_of(b))))
        return;
    for (; *values; values += strcspn(values, "\n") + 1)
        append_line(out->values, "", values + strspn(values, " "));
}

/* ---- the whole --------------------------------------------------------------------------- */

/* Notes the scenario's line at the difference, and the lines that were skipped before it.  The
 * shrinker tries to remove those, and what follows the difference. */
static void place_in_script(const trace *t, const trace_event *differing, differing_step *out)
{
    search_verdict *v = &out->verdict;
    v->line = differing->line;
    for (const trace_event *e = t->events; e < differing; e++) {
        if (e->kind == SIM_EVENT_COMMAND)
            out->into_command = differing->at_us - e->at_us;
        const bool is_skip = e->kind == SIM_EVENT_NOTE && e->as->text.skipped;
        const bool is_later_line = !v->skipped_n || v->skipped[v->skipped_n - 1] < e->line;
        if (is_skip && is_later_line && v->skipped_n < SEARCH_SKIPPED_MAX)
            v->skipped[v->skipped_n++] = e->line;
    }
}

static bool fails_in_step(const side *s)
{
    const trace *t = s->run->trace;
    if (!s->differing)
        return false;
    for (const trace_event *e = s->differing; e < t->events + t->events_n; e++) {
        if (e != s->input && begins_step(e))
            break;
        if (e->kind == SIM_EVENT_VIOLATION || e->seq == s->run->failure)
            return true;
    }
    return false;
}

void differing_step_find(const build_run runs[BUILDS], differing_step *out)
{
    memset(out, 0, sizeof *out);
    sim_text values = sim_text_of("");
    const compare_position at = compare_behavior(runs[0].trace, runs[1].trace, &values);
    side sides[BUILDS];
    find_sides(runs, at, sides);
    const side *first = earlier_side(sides);
    name_step(sides, first, out);
    place_in_script(first->run->trace, first->differing, out);
    show_step(sides, first, values.at, &out->shown);
    for (build_side i = 0; i < BUILDS; i++)
        out->fails[i] = fails_in_step(&sides[i]);
    out->last_common = first->differing->seq - 1;
    sim_text_free(&values);
}
