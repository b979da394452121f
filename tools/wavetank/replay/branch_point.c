/* branch_point.c - splits a scenario's text at an event of its run, so that the debugger's :do
 * can insert a command there.
 *
 * For the event in which n2 wins its election, the pieces are:
 *
 *     before   timeout n2                 head = before + part
 *     line     settle                     the command in which the event happens
 *     part     settle until n2 leader     as much of `line` as leads to the event
 *     after    expect n2 leader           rest = what remains of `line` (settle) + after
 *
 * A part is found by trial: a candidate is run after `before`, and is taken if it repeats the
 * original events and stops at the right one.  A later candidate that fits replaces an earlier
 * one, and one that does not fit changes nothing.  Only "cluster events" are compared, as
 * compare_is_of_cluster() defines them.
 *
 * Each split_ function chooses the part, appends the remainder of the command to the rest, and
 * returns false if no text reaches the event. */
#include "tools/wavetank/replay/branch_point.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/lang/stepper.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/compare.h"
#include "traces/model/phrases.h"
#include "traces/model/typed_fields.h"

#include <inttypes.h>
#include <string.h>

typedef struct splitter {
    const branch_run *source;
    const trace *trace;
    uint64_t seq;                   /* the event at which to split */
    const char *expected_violation; /* of the whole scenario, or NULL */
    branch_point *point;

    /* The command that the event belongs to, or the next one. */
    size_t index; /* the number of commands if there is none */
    scenario_step command;
    uint64_t first, last;    /* its events */
    bool failed;             /* it fails, without a violation */
    bool violates;           /* an invariant is violated when it ends */
    size_t earlier_failures; /* that --keep-going has passed over */
    bool in_setup;           /* the event precedes all commands, as a preset's election does */
    sim_text before, after;  /* the text around it */
    sim_text line;           /* itself, as it is written there */

    /* The line that leads from the start of the command to the point. */
    sim_text part;
    uint64_t end; /* the last cluster event that it reaches */
} splitter;

static bool split(const branch_run *source, uint64_t seq, const char *expected_violation,
                  branch_point *out);

static const trace_event *event_at(const splitter *s, uint64_t seq)
{
    return &s->trace->events[seq - 1];
}

static void free_texts(splitter *s)
{
    sim_text_free(&s->before);
    sim_text_free(&s->after);
    sim_text_free(&s->line);
    sim_text_free(&s->part);
}

static void append(sim_text *out, const sim_text *text)
{
    sim_text_put(out, trace_or_empty(text->at));
}

/* Variables are already replaced, so each remaining dollar sign is a literal one. */
static void append_literally(sim_text *out, const char *text)
{
    for (; text && *text; text++) {
        if (*text == '$')
            sim_text_char(out, '\\');
        sim_text_char(out, *text);
    }
}

__attribute__((format(printf, 3, 4))) static void add_line(const splitter *s, sim_text *out,
                                                           const char *format, ...)
{
    sim_text line = {0};
    SIM_TEXT_FORMAT_REST(&line, format);
    sim_text_format(out, "%*s", s->point->indent, "");
    append_literally(out, line.at);
    sim_text_char(out, '\n');
    sim_text_free(&line);
}

/* ---- the command and the text around it --------------------------------------------- */

/* Runs the scenario again, command by command, until one reaches the event or stops the run. */
static bool locate_command(splitter *s)
{
    const scenario *script = s->source->scenario;
    run_limit limit;
    sim *cluster = branch_run_cluster(s->source, &limit, &(scenario_overrides){0}, NULL);
    if (!cluster)
        return false;
    scenario_outcome outcome;
    scenario_stepper *stepper =
        scenario_stepper_new(script, cluster, &limit.stops, false, &outcome);
    if (stepper && s->source->options.over.is_head)
        scenario_stepper_leave_open(stepper);
    s->in_setup = s->seq <= sim_seq(cluster);
    for (; stepper && s->index < scenario_steps_n(script); s->index++) {
        s->first = sim_seq(cluster) + 1;
        const bool continues = scenario_stepper_run(stepper, s->index);
        s->last = sim_seq(cluster);
        if (!continues && s->last < s->seq && scenario_stepper_keep_going(stepper)) {
            s->earlier_failures++;
        } else if (!continues || s->last >= s->seq) {
            s->command = scenario_step_at(script, s->index);
            s->violates = sim_violation(cluster) != NULL;
            s->failed = !continues && !s->violates && outcome.result != SCENARIO_STOPPED;
            break;
        }
    }
    sim_free(cluster);
    scenario_outcome_free(&outcome);
    if (s->last > s->trace->events_n || s->first > s->trace->events_n)
        return false;
    while (s->first < s->last && event_at(s, s->first)->kind == SIM_EVENT_SECTION)
        s->first++;
    return !cmd_interrupted;
}

static bool parses(const sim_text *text)
{
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario_free(scenario_parse("branch", text->at, text->len, NULL, &(scenario_features){0},
                                 &mistakes));
    const bool valid = !mistakes.errors;
    scenario_diagnostics_free(&mistakes);
    return valid;
}

/* Keeps the author's text, with its comments, loops and line numbers. False if the command is
 * inside a block, or if the run depends on more than that text. */
static bool divide_source(splitter *s)
{
    const trace_header *header = &s->trace->header;
    const sim_config *config = scenario_config(s->source->scenario);
    uint32_t own_bugs = 0;
    while (config->bugs && config->bugs[own_bugs])
        own_bugs++;
    if (s->in_setup || header->source_n > 1 || header->seed != config->seed ||
        header->bugs_n != own_bugs || header->overrides_n ||
        scenario_combinations_n(s->source->scenario))
        return false;
    const char *text = header->source[0].text, *line = text;
    const uint32_t number = s->command.text ? event_at(s, s->first)->line : UINT32_MAX;
    for (uint32_t i = 1; i < number && *line; line++)
        i += *line == '\n';
    const size_t indent = strspn(line, " \t"), len = strcspn(line, "\n");
    if (s->command.text && !scenario_step_is_line(&s->command, line))
        return false;
    /* Cut inside a block, the text before the line does not parse. */
    sim_text_format(&s->before, "%.*s%s", (int)(line - text), text,
                    line > text && line[-1] != '\n' ? "\n" : "");
    if (!parses(&s->before)) {
        sim_text_clear(&s->before);
        return false;
    }
    s->point->indent = (int)indent;
    sim_text_format(&s->line, "%.*s%s", (int)len, line, len ? "\n" : "");
    sim_text_put(&s->after, line + len + (line[len] == '\n'));
    if (s->after.len && s->after.at[s->after.len - 1] != '\n')
        sim_text_char(&s->after, '\n');
    return true;
}

/* Writes one command per line, with blocks and includes expanded. */
static void divide_unrolled(splitter *s)
{
    const scenario *script = s->source->scenario;
    scenario_overrides over = s->source->options.over;
    if (over.seed && *over.seed == scenario_config(script)->seed)
        over.seed = NULL;
    sim_text text = {0};
    sim_text *out = &s->before; /* becomes `after` once the point is passed */
    scenario_write_quoted("scenario", scenario_title(script), &text);
    scenario_write_setup(script, &over, &text);
    append_literally(out, text.at);
    if (s->in_setup)
        out = &s->after;
    s->point->indent = 2;
    uint32_t sections_n;
    const scenario_section *sections = scenario_sections(script, &sections_n);
    size_t index = 0;
    for (uint32_t i = 0; i < sections_n; i++) {
        sim_text_clear(&text);
        scenario_write_quoted(sections[i].prepare ? "\nprepare" : "\nsection",
                              sections[i].title, &text);
        append_literally(out, text.at);
        for (; index < scenario_steps_n(script); index++) {
            const scenario_step command = scenario_step_at(script, index);
            if (command.section != i)
                break;
            const bool is_current = index == s->index && !s->in_setup;
            add_line(s, is_current ? &s->line : out, "%s", command.text);
            if (is_current)
                out = &s->after;
        }
    }
    sim_text_free(&text);
}

/* ---- trying a text ------------------------------------------------------------------ */

/* Runs the lines after the text before the command. True if that repeats the source's cluster
 * events as far as it goes; *end is then the last of them. The caller frees *trial. */
static bool run_and_compare(splitter *s, const sim_text *lines, branch_run *trial,
                            uint64_t *end)
{
    sim_text text = {0};
    append(&text, &s->before);
    append(&text, lines);
    const bool has_run =
        branch_run_text(s->source, text.at, s->point->awaited, true, trial, NULL);
    sim_text_free(&text);
    if (!has_run)
        return false;
    const compare_position parted = compare_cluster_events(s->trace, trial->result.trace);
    *end = compare_cluster_seq(s->trace, parted.common);
    const uint64_t first_different = parted.seq[1]; /* in the trial; 0: none */
    if (!first_different)
        return true;
    /* A later `expect violation` defers the early checks, and the text lacks that line. */
    if (s->point->awaited || !s->expected_violation ||
        trial->result.trace->events[first_different - 1].kind != SIM_EVENT_VIOLATION)
        return false;
    s->point->awaited = s->expected_violation;
    branch_run_free(trial);
    return run_and_compare(s, lines, trial, end);
}

/* Takes the line as the part if it ends at an event from low to high. Frees the line. */
static bool try_part(splitter *s, sim_text *line, uint64_t low, uint64_t high)
{
    branch_run trial;
    uint64_t end = 0;
    const char *awaited = s->point->awaited;
    low = compare_cluster_seq(s->trace, compare_cluster_count(s->trace, low));
    bool fits = run_and_compare(s, line, &trial, &end);
    if (fits) {
        const bool fails_alike =
            trial.result.outcome.failures_n == s->earlier_failures &&
            (trial.result.outcome.ending == SCENARIO_PASSED || trial.result.trace->violated);
        fits = low <= end && end <= high && fails_alike;
    }
    if (fits) {
        s->end = end;
        s->point->violated = trial.result.trace->violated && !trial.result.outcome.has_gone_on;
        sim_text_set(&s->part, trace_or_empty(line->at));
    } else {
        s->point->awaited = awaited;
    }
    branch_run_free(&trial);
    sim_text_free(line);
    return fits;
}

/* The part is empty, and the whole command goes to the rest. */
static bool split_before(splitter *s)
{
    append(&s->point->rest, &s->line);
    const uint64_t reached = s->in_setup || !s->command.text ? s->seq : s->first;
    return try_part(s, &(sim_text){0}, reached, UINT64_MAX);
}

/* The part is the whole command. */
static bool split_after(splitter *s)
{
    return try_part(s, &s->line, s->last, s->last);
}

/* ---- commands of many steps --------------------------------------------------------- */

static void add_advance(const splitter *s, sim_text *out, sim_us us)
{
    add_line(s, out, "advance %s", trace_duration(us).text);
}

/* Adds the command with another duration.  Its "stem" is its text without the duration, or
 * without the `until` of a `settle`. */
static void add_with_duration(const splitter *s, sim_text *out, sim_us us)
{
    add_line(s, out, "%.*s %s", s->command.stem_len, s->command.text, trace_duration(us).text);
}

/* Whether the event is the last one of a command that fails. */
static bool is_at_failure(const splitter *s)
{
    return s->failed && s->seq == s->last;
}

/* Tries to stop the command at a condition. Frees the condition. */
static bool try_condition(splitter *s, sim_text *condition, uint64_t low, uint64_t high)
{
    const char *command = s->command.text;
    sim_text line = {0};
    if (s->command.kind == SCENARIO_STEP_SETTLE)
        add_line(s, &line, "%.*s until %s", s->command.stem_len, command, condition->at);
    else
        add_line(s, &line, "await %s within%s", condition->at, command + s->command.stem_len);
    sim_text_free(condition);
    return try_part(s, &line, low, high);
}

/* Stops at a condition such as `event deliver at least 7 times`.  That can name any step, but
 * reads badly, so the callers then try to replace it.  The kind that it counts is that of the
 * command's latest cluster event up to the wanted one. */
static bool try_count(splitter *s)
{
    uint64_t counted = s->seq;
    while (counted > s->first && !compare_is_of_cluster(event_at(s, counted)))
        counted--;
    const trace_event *target = event_at(s, counted);
    uint64_t count = 0;
    for (uint64_t seq = counted; seq && event_at(s, seq)->section == target->section; seq--)
        count += event_at(s, seq)->kind == target->kind;
    sim_text condition = sim_text_formatted("event %s at least %" PRIu64 " times",
                                            sim_event_kind_name(target->kind), count);
    return try_condition(s, &condition, counted, s->last);
}

static void describe_change(const splitter *s, const trace_event *e, uint32_t field,
                            sim_text *out)
{
    const sim_state *now = e->delta;
    sim_text_format(out, "%s ", e->node);
    if (field == SIM_STATE_ROLE)
        sim_text_put(out, sim_role_name(now->role));
    else if (field == SIM_STATE_COMMIT)
        sim_text_format(out, "commit %" PRIu64, now->commit);
    else if (field == SIM_STATE_LAST)
        sim_text_format(out, "last %s", trace_entry(now->last).text);
    else if (field == SIM_STATE_VOTE)
        sim_text_format(out, "vote %s", now->vote ? s->trace->names[now->vote] : "nobody");
    else
        sim_text_format(out, "term %" PRIu64, now->term);
}

/* Replaces the count by a change of the last step, such as `n2 leader`. */
static bool try_change(splitter *s)
{
    static const uint32_t fields[] = {SIM_STATE_ROLE, SIM_STATE_COMMIT, SIM_STATE_LAST,
                                      SIM_STATE_VOTE, SIM_STATE_TERM};
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        const trace_event *e = event_at(s, s->end);
        /* Search back to the delivery or timer with which the step began. */
        while (e->seq > s->first && !(e->delta->changed & fields[i]) &&
               e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_TIMER)
            e--;
        if (!(e->delta->changed & fields[i]))
            continue;
        sim_text condition = {0};
        describe_change(s, e, fields[i], &condition);
        if (try_condition(s, &condition, s->end, s->end))
            return true;
    }
    return false;
}

static uint64_t deliveries_up_to(const splitter *s, uint64_t last)
{
    uint64_t count = 0;
    for (uint64_t seq = s->first; seq <= last; seq++)
        count += event_at(s, seq)->kind == SIM_EVENT_DELIVER;
    return count;
}

static bool try_deliveries(splitter *s, uint64_t count, uint64_t low, uint64_t high)
{
    sim_text line = {0};
    add_line(s, &line, "deliver %" PRIu64, count);
    return try_part(s, &line, low, high);
}

/* `deliver 5` becomes `deliver 2` and `deliver 3`. */
static bool split_deliveries(splitter *s)
{
    /* A message that is dropped on arrival counts too, so the number may be higher. */
    uint64_t count = deliveries_up_to(s, s->seq);
    while (!try_deliveries(s, count, s->seq, s->last)) {
        count++;
        if (count > s->command.amount || count > s->last - s->first || cmd_interrupted)
            return false;
    }
    if (count < s->command.amount)
        add_line(s, &s->point->rest, "deliver %" PRIu64, s->command.amount - count);
    return true;
}

/* `settle` can go on from any step, so what remains of it is the whole command again. */
static bool split_settle(splitter *s)
{
    if (is_at_failure(s)) {
        /* Without its `until`, it may make the same steps and not fail. */
        sim_text line = {0};
        add_line(s, &line, "%.*s", s->command.stem_len, s->command.text);
        if (!try_part(s, &line, s->last, s->last))
            return split_before(s);
        append(&s->point->rest, &s->line);
        return true;
    }
    if (!try_count(s))
        return false;
    if (s->end == s->last && !s->failed) /* the event is in its last step */
        return split_after(s);
    /* If neither `settle until n2 leader` nor `deliver 3` fits, the count stays. */
    if (!try_change(s))
        (void)try_deliveries(s, deliveries_up_to(s, s->end), s->end, s->end);
    append(&s->point->rest, &s->line);
    return true;
}

/* For `advance`, `await` and `never`.  The rest gets the time that is left: `advance 1s` may
 * become `await n2 leader within 1s` and `advance 700ms`. */
static bool split_time(splitter *s)
{
    const bool is_await = s->command.verb == SIM_VERB_AWAIT;
    const bool is_never = s->command.verb == SIM_VERB_NEVER;
    sim_text line = {0};
    if (is_at_failure(s) && !is_never) {
        /* The time passes without the demand, and the rest gets the whole time again. */
        add_advance(s, &line, s->command.amount);
        if (!try_part(s, &line, s->last, s->last))
            return split_before(s);
        append(&s->point->rest, &s->line);
        return true;
    }
    if (!try_count(s))
        return false;
    if (s->end <= s->first) /* nothing has happened in it yet */
        return split_before(s);
    /* In its last step, its condition has come true, or a violation has ended it. */
    if (is_await && s->end == s->last && !s->failed)
        return split_after(s);

    /* Try to replace the count, which stays if nothing else fits. */
    const sim_us elapsed = event_at(s, s->end)->at_us - event_at(s, s->first)->at_us;
    if (is_never) { /* only a shorter `never` goes on checking its condition */
        add_with_duration(s, &line, elapsed);
        (void)try_part(s, &line, s->end, s->end);
    } else if (!try_change(s)) {
        add_advance(s, &line, elapsed);
        (void)try_part(s, &line, s->end, s->end);
    }
    add_with_duration(s, &s->point->rest, s->command.amount - elapsed);
    return true;
}

/* Replaces the command by simpler lines with the same effect, and splits those. */
static bool split_expanded(splitter *s, sim_text *lines)
{
    const uint64_t count = compare_cluster_count(s->trace, s->seq);
    branch_run expanded;
    uint64_t end = 0;
    bool found = run_and_compare(s, lines, &expanded, &end) &&
                 compare_cluster_count(s->trace, end) >= count;
    if (found) {
        found = split(&expanded, compare_cluster_seq(expanded.result.trace, count),
                      s->expected_violation, s->point);
    }
    branch_run_free(&expanded);
    sim_text_free(lines);
    return found;
}

/* `elect` and `converge` consist of timers, each followed by `settle`. */
static bool split_rounds(splitter *s)
{
    const bool elects = s->command.kind == SCENARIO_STEP_ELECT;
    const char *candidate = trace_command_on(event_at(s, s->first));
    sim_text lines = {0};
    bool has_delivered = false; /* a `settle` must precede the next timer */
    for (uint64_t seq = s->first + 1; seq <= s->last; seq++) {
        const trace_event *e = event_at(s, seq);
        has_delivered |= elects ? e->kind == SIM_EVENT_DELIVER : e->kind != SIM_EVENT_TIMER;
        if (elects && e->kind == SIM_EVENT_REQUEST && seq == s->first + 1)
            add_line(s, &lines, "transfer %s -> %s", e->node, candidate);
        if (e->kind != SIM_EVENT_TIMER)
            continue;
        if (has_delivered)
            add_line(s, &lines, "settle");
        add_line(s, &lines, "%s %s", elects ? "timeout" : "heartbeat", e->node);
        has_delivered = false;
    }
    add_line(s, &lines, "settle");
    if (!split_expanded(s, &lines))
        return false;
    if (!elects) { /* `converge` continues from any state */
        sim_text_clear(&s->point->rest);
        append(&s->point->rest, &s->line);
    } else if (is_at_failure(s)) { /* the rest tries the election again */
        append(&s->point->rest, &s->line);
    } else { /* the remaining rounds do not check their outcome, as `elect` did */
        add_line(s, &s->point->rest, "expect %s leader", candidate);
    }
    return true;
}

/* A preset leader is replaced by the commands that elect it, which can be split. */
static bool split_setup(splitter *s)
{
    sim_text leader = {0}, lines = {0};
    if (!scenario_remove_line(&s->before, SCENARIO_PRESETS_LEADER, &leader))
        return split_before(s);
    sim_text_format(&lines, "\nprepare \"%s is elected\"\n", leader.at);
    add_line(s, &lines, "elect %s", leader.at);
    add_line(s, &lines, "heartbeat %s", leader.at);
    add_line(s, &lines, "settle");
    sim_text_free(&leader);
    return split_expanded(s, &lines);
}

static bool split_command(splitter *s)
{
    const char *command = s->command.text;
    if (s->in_setup)
        return split_setup(s);
    if (!command || s->seq < s->first)
        return split_before(s);
    const bool is_over = s->seq == s->trace->events_n ||
                         (s->violates && event_at(s, s->seq)->kind == SIM_EVENT_VIOLATION);
    if (is_over && !s->failed)
        return split_after(s);
    const scenario_step_kind kind = s->command.kind;
    const bool has_begun = s->seq > s->first; /* its first event is the command itself */
    const bool has_steps = kind == SCENARIO_STEP_SETTLE || kind == SCENARIO_STEP_DELIVER_N ||
                           kind == SCENARIO_STEP_FLOW;
    if (!has_begun && (has_steps || s->seq < s->last)) /* the state is still that before it */
        return split_before(s);
    if (kind == SCENARIO_STEP_SETTLE)
        return split_settle(s);
    if (kind == SCENARIO_STEP_DELIVER_N)
        return split_deliveries(s);
    if (kind == SCENARIO_STEP_FLOW)
        return split_time(s);
    const bool has_rounds = kind == SCENARIO_STEP_ELECT || kind == SCENARIO_STEP_CONVERGE;
    if (has_rounds && (s->seq < s->last || s->failed)) {
        const bool has_acted = has_begun && compare_is_of_cluster(event_at(s, s->first + 1));
        return has_acted ? split_rounds(s) : split_before(s);
    }
    /* The command is not divided.  One that fails goes to the rest. */
    return s->failed ? split_before(s) : split_after(s);
}

static bool split(const branch_run *source, uint64_t seq, const char *expected_violation,
                  branch_point *out)
{
    splitter s = {.source = source,
                  .trace = source->result.trace,
                  .seq = seq,
                  .expected_violation = expected_violation,
                  .point = out};
    if (!locate_command(&s))
        return false;
    if (!divide_source(&s))
        divide_unrolled(&s);
    const bool found = split_command(&s);
    if (!out->head.len) { /* else an expanded text has supplied it */
        append(&out->head, &s.before);
        append(&out->head, &s.part);
        out->events = compare_cluster_count(s.trace, s.end);
    }
    append(&out->rest, &s.after);
    free_texts(&s);
    return found;
}

bool branch_point_find(const branch_run *source, uint64_t seq, branch_point *out)
{
    const char *awaited = source->options.awaited;
    *out = (branch_point){0};
    return split(source, seq, awaited ? awaited : source->result.trace->violated, out);
}

void branch_point_write_all(const branch_run *source, sim_text *out)
{
    splitter s = {.source = source,
                  .trace = source->result.trace,
                  .point = &(branch_point){0},
                  .index = scenario_steps_n(source->scenario)};
    if (!divide_source(&s))
        divide_unrolled(&s);
    append(out, &s.before);
    free_texts(&s);
}

void branch_point_free(branch_point *point)
{
    sim_text_free(&point->head);
    sim_text_free(&point->rest);
}
