/* changes.c - one pass over a range counts its events; then each topic adds its clauses. */
#include "traces/text/changes.h"
#include "sim/base/key_table.h"
#include "sim/base/memory.h"
#include "traces/model/requests.h"
#include "traces/model/typed_fields.h"
#include "traces/text/link_words.h"
#include "traces/text/node_changes.h"
#include "traces/text/race_sentence.h"
#include "traces/text/setting_changes.h"
#include "traces/text/stopped_threads.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    REQUESTS_SHOWN_MAX = 4,
    THREADS_SHOWN_MAX = 3,
    ANSWER_COLUMNS_MAX = 40,
    REASON_COLUMNS_MAX = 200,
};

typedef struct named_request {
    trace_request is;
    uint64_t seq; /* of the last event about it */
} named_request;

struct trace_change_reader {
    const trace *t;
    trace_model *before, *model;   /* at the start and at the end of the range */
    sim_key_table request_numbers; /* by name: 1 + the place among the requests */
    named_request *requests;
    size_t requests_n, requests_capacity;
    trace_node_comparison nodes;
    trace_settings *settings;
    trace_changes result;
};

/* What the events of one range add up to. */
typedef struct tally {
    uint64_t first;
    uint64_t kinds[SIM_EVENT_COUNT];
    uint64_t given_up;       /* acknowledged writes */
    uint64_t cluster_events; /* all but those of the script, and of links */
    uint64_t delayed, skipped;
    const trace_event *command, *input;    /* the last of each */
    const trace_event *unfinished;         /* see unfinished_command() */
    const trace_event *failed, *violation; /* the first of each */
    bool waits, flows;
    bool opaque; /* a command may have had an effect that no event shows */
    const char *requests[REQUESTS_SHOWN_MAX];
    uint64_t requests_n;
    const trace_event *refusal, *answer; /* the last ones to requests without a name */
    uint64_t refusals, answers;
    const trace_event *threads[THREADS_SHOWN_MAX]; /* the first stops and ends of stops */
    size_t threads_n;
} tally;

/* ---- texts of others ------------------------------------------------------------------ */

/* Appends at most so many characters, all printable. */
static void put_plain(const char *text, size_t columns_max, bool quoted, sim_text *out)
{
    for (size_t rest = strlen(text), bytes; rest; text += bytes, rest -= bytes) {
        bool printable;
        bytes = sim_text_next(text, rest, &printable);
        if (!columns_max--) {
            sim_text_put(out, "…");
            return;
        }
        if (*text == '\n')
            sim_text_put(out, "\\n");
        else if (quoted && strchr("\"\\", *text))
            sim_text_format(out, "\\%c", *text);
        else if (*text == '#' && out->len > 1 && strcmp(out->at + out->len - 2, "  ") == 0)
            sim_text_put(out, "\\#"); /* two blanks and a # begin the author's own comment */
        else
            sim_text_add(out, printable ? text : "?", printable ? bytes : 1);
    }
}

/* ---- commands ------------------------------------------------------------------------- */

/* The clauses show all that these do, so without one they have changed nothing. */
static bool is_transparent(const trace_event *command)
{
    static const bool transparent[SIM_VERB_COUNT] = {
        [SIM_VERB_ADVANCE] = true,   [SIM_VERB_AWAIT] = true,  [SIM_VERB_CONVERGE] = true,
        [SIM_VERB_CUT] = true,       [SIM_VERB_DELAY] = true,  [SIM_VERB_DROP] = true,
        [SIM_VERB_DUPLICATE] = true, [SIM_VERB_HEAL] = true,   [SIM_VERB_ISOLATE] = true,
        [SIM_VERB_LET] = true,       [SIM_VERB_LINK] = true,   [SIM_VERB_NEVER] = true,
        [SIM_VERB_PARTITION] = true, [SIM_VERB_SETTLE] = true, [SIM_VERB_SYNC] = true,
    };
    return transparent[trace_verb(command)];
}

static void add_command(tally *sum, const trace_event *e)
{
    sum->command = e;
    sum->opaque |= !is_transparent(e);
    sum->waits |= trace_verb(e) == SIM_VERB_AWAIT;
    sum->flows |= trace_verb(e) == SIM_VERB_ADVANCE || trace_verb(e) == SIM_VERB_NEVER;
}

/* ---- requests ------------------------------------------------------------------------- */

static named_request *request_named(trace_change_reader *r, const char *name)
{
    const uint32_t number = sim_key_number(&r->request_numbers, name, strlen(name));
    if (number > r->requests_n)
        SIM_APPEND(r->requests, r->requests_n, r->requests_capacity, (named_request){0});
    named_request *request = &r->requests[number - 1];
    request->is.state.name = name;
    return request;
}

static bool is_same_status(const sim_request *a, const sim_request *b)
{
    return a->id == b->id && a->status == b->status && a->answer == b->answer;
}

static void add_request(trace_change_reader *r, tally *sum, const trace_event *e)
{
    const char *name = trace_request_name(e);
    if (*name) {
        named_request *request = request_named(r, name);
        const sim_request before = request->is.state;
        trace_request_update(&request->is, e);
        if (is_same_status(&before, &request->is.state))
            return;
        if (request->seq < sum->first && sum->requests_n++ < REQUESTS_SHOWN_MAX)
            sum->requests[sum->requests_n - 1] = name;
        request->seq = e->seq;
    } else if (e->kind == SIM_EVENT_RESPONSE && e->as->request.status == SIM_STATUS_OK) {
        sum->answer = e;
        sum->answers++;
    } else if (e->kind == SIM_EVENT_RESPONSE) {
        sum->refusal = e;
        sum->refusals++;
    }
}

static void put_status(const trace *t, const sim_request *request, sim_text *out)
{
    if (!trace_begin_clause(out))
        return;
    sim_text_format(out, "%s %s", request->name, sim_status_name(request->status));
    if (request->status == SIM_STATUS_REDIRECT && request->leader) {
        sim_text_format(out, " %s", t->names[request->leader]);
    } else if (request->answer && *request->answer && request->status != SIM_STATUS_TIMEOUT) {
        sim_text_put(out, " \"");
        put_plain(request->answer, ANSWER_COLUMNS_MAX, true, out);
        sim_text_char(out, '"');
    }
}

static void put_unnamed(const trace *t, const trace_event *last, uint64_t n, const char *plural,
                        sim_text *out)
{
    if (n == 1)
        put_status(t,
                   &(sim_request){.name = "request",
                                  .status = last->as->request.status,
                                  .leader = last->as->request.leader,
                                  .answer = last->as->request.answer},
                   out);
    else if (n && trace_begin_clause(out))
        sim_text_format(out, "%" PRIu64 " %s", n, plural);
}

/* A command without a name succeeds by being committed, which the nodes' clauses show. */
static void put_requests(trace_change_reader *r, const tally *sum, sim_text *out)
{
    const bool too_many = sum->requests_n > REQUESTS_SHOWN_MAX;
    if (!out->len)
        put_unnamed(r->t, sum->answer, sum->answers, "answers", out);
    for (uint64_t i = 0; i < (too_many ? REQUESTS_SHOWN_MAX : sum->requests_n); i++)
        put_status(r->t, &request_named(r, sum->requests[i])->is.state, out);
    if (too_many && trace_begin_clause(out))
        sim_text_format(out, "%" PRIu64 " more named", sum->requests_n - REQUESTS_SHOWN_MAX);
    put_unnamed(r->t, sum->refusal, sum->refusals, "refusals", out);
}

/* ---- threads -------------------------------------------------------------------------- */

static void put_thread(const trace *t, const trace_event *e, sim_text *out)
{
    const bool stops = e->kind == SIM_EVENT_PREEMPT;
    sim_text words = {0};
    if (!trace_begin_clause(out))
        return;
    if (stops)
        sim_text_format(&words, "%s, at ", e->as->thread.thread);
    trace_put_thread_place(e, &words);
    if (!stops && trace_stop_of(t, e))
        trace_race_meanwhile(t, trace_stop_of(t, e), e->seq, "; ", &words);
    sim_text_format(out, "%s %s \"", e->node, stops ? "preempted" : "proceeds");
    put_plain(trace_or_empty(words.at), REASON_COLUMNS_MAX, true, out);
    sim_text_char(out, '"');
    sim_text_free(&words);
}

/* ---- messages and time ---------------------------------------------------------------- */

static bool has_messages(const tally *sum)
{
    uint64_t n = 0;
    for (sim_event_kind kind = SIM_EVENT_SEND; sim_event_is_message(kind); kind++)
        n += sum->kinds[kind];
    return n > 0;
}

static void put_messages(const trace_model *model, const tally *sum, sim_text *out)
{
    uint32_t in_flight, held = 0;
    const trace_in_flight *queue = trace_model_queue(model, &in_flight);
    if (!has_messages(sum))
        return;
    for (uint32_t i = 0; i < in_flight; i++)
        held += queue[i].link_held;
    const struct {
        uint64_t n;
        const char *words;
    } counts[] = {
        {out->len ? 0 : sum->kinds[SIM_EVENT_DELIVER], "delivered"},
        {sum->kinds[SIM_EVENT_DROP], "lost"},
        {sum->kinds[SIM_EVENT_DUPLICATE], "duplicated"},
        {sum->delayed, "delayed"},
        {in_flight, "in flight"},
        {held, "held"},
    };
    bool any = false;
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        if (!counts[i].n || (!any && !trace_begin_clause(out)))
            continue;
        sim_text_format(out, "%s%" PRIu64 " %s", any ? ", " : "", counts[i].n, counts[i].words);
        any = true;
    }
}

/* If the range has a single delivery or timer, the reason why that had no effect. */
static void put_ignored(const tally *sum, sim_text *out)
{
    if (sum->kinds[SIM_EVENT_DELIVER] + sum->kinds[SIM_EVENT_TIMER] != 1)
        return;
    assert(sum->input);
    const sim_event_data *as = sum->input->as;
    const bool is_timer = sum->input->kind == SIM_EVENT_TIMER;
    const char *why = is_timer ? as->timer.ignored : as->message.ignored;
    if (!why || !trace_begin_clause(out))
        return;
    sim_text_format(out, "%s ignored: \"", is_timer ? "timer" : "message");
    put_plain(why, REASON_COLUMNS_MAX, true, out);
    sim_text_char(out, '"');
}

/* Only `await` leaves its duration open.  Time can pass after a range's last event, so its end
 * is known only from the next event, or because nothing but `await` let time flow. */
static uint64_t waited_us(const trace *t, const tally *sum, uint64_t last)
{
    const bool is_final = last == t->events_n;
    if (!sum->waits || (is_final && sum->flows))
        return 0;
    return t->events[is_final ? last - 1 : last].at_us - t->events[sum->first - 1].at_us;
}

/* ---- the verdict ---------------------------------------------------------------------- */

/* The last command of a run that was stopped in it, or that failed without an event. */
static const trace_event *unfinished_command(const trace *t, uint64_t first, uint64_t last)
{
    const trace_event *command = last == t->events_n ? trace_last_command(t) : NULL;
    if (!command || command->seq < first)
        return NULL;
    return !t->complete || trace_failure_at_line(t, command->line) ? command : NULL;
}

static void put_failed(uint32_t line, const trace_event *e, const char *lead, const char *text,
                       sim_text *out)
{
    sim_text_put(out, "FAILED");
    if (e->line != line)
        sim_text_format(out, " at line %u", e->line);
    sim_text_format(out, ": %s", lead);
    put_plain(text, REASON_COLUMNS_MAX, false, out);
    while (out->at[out->len - 1] == ' ')
        out->at[--out->len] = '\0';
}

static void put_verdict(const trace *t, const tally *sum, uint32_t line, uint64_t last,
                        trace_changes *out)
{
    const trace_event *unfinished = sum->unfinished;
    if (sum->violation) {
        const bool expected = t->complete && strcmp(t->footer.result, "passed") == 0;
        sim_text *to = expected ? &out->text : &out->failure;
        if (trace_begin_clause(to))
            sim_text_format(to, "VIOLATION of %s", sum->violation->as->violation.invariant);
    } else if (sum->failed) {
        put_failed(line, sum->failed, "found ", sum->failed->as->expect.actual, &out->failure);
    } else if (unfinished && t->complete) {
        put_failed(line, unfinished, "", trace_failure_at_line(t, unfinished->line),
                   &out->failure);
    } else if (last == t->events_n && !t->complete) {
        sim_text_put(&out->failure, "STOPPED here");
    }
}

/* ---- a range -------------------------------------------------------------------------- */

static void add_event(trace_change_reader *r, tally *sum, const trace_event *e)
{
    sum->kinds[e->kind]++;
    sum->cluster_events += e->node_id && e->kind != SIM_EVENT_NOTE;
    trace_comparison_add(&r->nodes, e);
    if (e != sum->unfinished)
        trace_settings_add(r->settings, e);
    add_request(r, sum, e);
    if (e->kind == SIM_EVENT_COMMAND) {
        add_command(sum, e);
    } else if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_TIMER) {
        sum->input = e;
    } else if (e->kind == SIM_EVENT_HOLD) {
        sum->delayed += e->as->message.due && !e->as->message.released;
    } else if (e->kind == SIM_EVENT_PREEMPT || e->kind == SIM_EVENT_PROCEED) {
        if (sum->threads_n < THREADS_SHOWN_MAX)
            sum->threads[sum->threads_n++] = e;
    } else if (e->kind == SIM_EVENT_LOSS) {
        sum->given_up += e->as->loss.commands_n;
    } else if (e->kind == SIM_EVENT_NOTE) {
        sum->skipped += e->as->text.skipped;
    } else if (e->kind == SIM_EVENT_VIOLATION && !sum->violation) {
        sum->violation = e;
    } else if (trace_is_failure(e) && !sum->failed) {
        sum->failed = e;
    }
}

/* For a range of which no other clause says anything. */
static void put_absence(const tally *sum, uint64_t link_events, trace_changes *out)
{
    const uint64_t events = sum->cluster_events + link_events;
    if (!sum->command && !events) {
        out->kind = TRACE_OBSERVED;
        sim_text_put(&out->text, sum->kinds[SIM_EVENT_EXPECT] ? "holds" : "");
    } else if (sum->cluster_events || link_events > 1) {
        sim_text_format(&out->text, "same values after %" PRIu64 " event%s", events,
                        sim_plural(events));
    } else if (sum->flows && !sum->opaque) {
        sim_text_put(&out->text, "only time passes");
    } else if (!sum->opaque) {
        out->kind = TRACE_UNCHANGED;
        sim_text_put(&out->text, "nothing changes");
    }
}

static bool has_cuts(const trace *t, const trace_node *nodes)
{
    for (uint32_t i = 0; i < t->header.nodes_n; i++)
        if (nodes[i].cut_to)
            return true;
    return false;
}

static void describe(trace_change_reader *r, const tally *sum, uint32_t line, uint64_t last)
{
    sim_text *text = &r->result.text;
    /* A bare "healed" says that all links work, so it replaces the clauses about single ones.
     */
    const bool healed =
        (has_cuts(r->t, r->nodes.before) || trace_settings_were_healed(r->settings)) &&
        !has_cuts(r->t, r->nodes.after) && !trace_settings_degrade_links(r->settings);
    trace_put_setting_changes(r->settings, !healed, text);
    if (!healed)
        trace_put_link_changes(&r->nodes, text);
    else if (trace_begin_clause(text))
        sim_text_put(text, "healed");
    for (size_t i = 0; i < sum->threads_n; i++)
        put_thread(r->t, sum->threads[i], text);
    trace_put_node_changes(&r->nodes, text);
    put_requests(r, sum, text);
    put_ignored(sum, text);
    put_messages(r->model, sum, text);
    if (sum->skipped && trace_begin_clause(text))
        sim_text_format(text, "%" PRIu64 " skipped", sum->skipped);
    if (sum->given_up && trace_begin_clause(text))
        sim_text_format(text, "%" PRIu64 " write%s given up", sum->given_up,
                        sim_plural(sum->given_up));
    const uint64_t waited = waited_us(r->t, sum, last);
    if (waited && trace_begin_clause(text)) {
        sim_text_char(text, '+');
        sim_text_us(text, waited);
    }
    put_verdict(r->t, sum, line, last, &r->result);
    if (!text->len && !r->result.failure.len)
        put_absence(sum, r->nodes.link_events, &r->result);
}

const trace_changes *trace_changes_read(trace_change_reader *r, uint32_t line, uint64_t first,
                                        uint64_t last)
{
    assert(trace_model_seq(r->model) < first && first <= last && last <= r->t->events_n);
    for (tally passed = {0}; trace_model_seq(r->model) + 1 < first; trace_model_step(r->model))
        add_event(r, &passed, &r->t->events[trace_model_seq(r->model)]);
    while (trace_model_seq(r->before) + 1 < first)
        trace_model_step(r->before);
    trace_comparison_reset(&r->nodes, r->before, r->model);
    trace_settings_begin_range(r->settings);
    tally sum = {.first = first, .unfinished = unfinished_command(r->t, first, last)};
    for (uint64_t seq = first; seq <= last; seq++) {
        add_event(r, &sum, &r->t->events[seq - 1]);
        trace_model_step(r->model);
    }
    r->result.kind = TRACE_CHANGED;
    sim_text_clear(&r->result.text);
    sim_text_clear(&r->result.failure);
    describe(r, &sum, line, last);
    return &r->result;
}

trace_change_reader *trace_change_reader_new(const trace *t)
{
    trace_change_reader *r = sim_alloc(sizeof *r);
    r->t = r->nodes.t = t;
    r->model = trace_model_new(t);
    r->before = trace_model_new(t);
    r->settings = trace_settings_new(r->before, r->model);
    sim_text_put(&r->result.text, "");
    sim_text_put(&r->result.failure, "");
    return r;
}

void trace_change_reader_free(trace_change_reader *r)
{
    trace_model_free(r->before);
    trace_model_free(r->model);
    trace_settings_free(r->settings);
    sim_key_table_free(&r->request_numbers);
    free(r->requests);
    sim_text_free(&r->result.text);
    sim_text_free(&r->result.failure);
    free(r);
}
