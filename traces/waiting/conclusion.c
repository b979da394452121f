/* conclusion.c - leads an inquiry from a failed line to its paragraph "Why it waits".
 *
 * For `expect n2 commit 5`, explain_moment() opens an inquiry at that line, and awaited.c
 * finds what n2 waits for.  wait_conclude() then adds the faults, decides whether all this
 * amounts to a cause, and packs the sentences. */
#include "traces/model/rules.h"
#include "traces/waiting/inquiry.h"

/* ---- the condition ---- */

typedef struct ended_requests { /* the attempts whose answers have made a condition fail */
    const trace_event **attempts;
    uint32_t n;
} ended_requests;

/* Looks for one cause for each node or request that the parts are about.  Returns the requests
 * that have ended, or none if another part still waits. */
static ended_requests explain_parts(inquiry *q, const trace_event *line,
                                    const trace_parts *parts)
{
    ended_requests ended = {.attempts = (const trace_event **)sim_arena_take(
                                &q->arena, parts->n * sizeof(trace_event *))};
    bool is_any_explained = false;
    bool still_waits = false;
    for (uint32_t i = 0; i < parts->n; i++) {
        const bool has_new_subject =
            i && !sim_equals(parts->at[i].about, parts->at[i - 1].about);
        if (has_new_subject) { /* hide the findings so far from wait_has_findings() */
            q->earlier_sentences = q->sentences_n;
            q->explained = false;
        }
        if (wait_has_findings(q))
            continue;
        q->began = NULL;
        q->ended_request = NULL;
        const sim_set nodes =
            line->kind == SIM_EVENT_EXPECT ? trace_condition_nodes(q->t, line, q->leader) : 0;
        wait_for_part(q, &parts->at[i], nodes);
        is_any_explained |= q->explained;
        if (q->ended_request)
            ended.attempts[ended.n++] = q->ended_request;
        else if (wait_has_findings(q))
            still_waits = true;
    }
    q->earlier_sentences = 0;
    q->explained = is_any_explained;
    return still_waits ? (ended_requests){0} : ended;
}

/* What has happened after the last of the answers is no reason for them.  So this replaces *q
 * by an inquiry at that moment, and explains the requests again. */
static void explain_again_at_answer(inquiry **q, ended_requests ended)
{
    const trace_event *last = NULL;
    for (uint32_t i = 0; i < ended.n; i++) {
        const trace_event *response = wait_request_of(*q, ended.attempts[i]).response;
        if (wait_seq(response) > wait_seq(last))
            last = response;
    }
    inquiry *then = last ? wait_open_at_answer(*q, last) : NULL;
    if (!then)
        return;
    then->awaited = (*q)->awaited;
    for (uint32_t i = 0; i < ended.n; i++)
        wait_for_outcome(then, wait_request_of(then, ended.attempts[i]));
    wait_close(*q);
    *q = then;
}

static wait_verdict verdict_of_findings(const inquiry *q)
{
    return wait_has_findings(q) ? WAIT_WAITS : WAIT_NOTHING_WAITS;
}

/* line: a failed expectation, or the command `elect` or `never`.  It may replace *q by an
 * earlier inquiry. */
static wait_verdict explain_condition(inquiry **q, const trace_event *line)
{
    const trace_event *command = (*q)->command;
    const bool is_in_command = command && command->line == line->line;
    if (is_in_command && line->kind == SIM_EVENT_EXPECT &&
        trace_verb(command) == SIM_VERB_NEVER)
        return WAIT_NOTHING_WAITS; /* it fails because something has happened */
    trace_parts parts;
    trace_parts_of((*q)->t, line, &(*q)->arena, &parts);
    const ended_requests ended = explain_parts(*q, line, &parts);
    if (wait_has_findings(*q)) {
        explain_again_at_answer(q, ended);
        return verdict_of_findings(*q);
    }
    if ((*q)->is_about_election || (*q)->is_settled)
        return WAIT_NOTHING_WAITS; /* differences.c tells where the value comes from */
    /* No part gives a lead.  If the line waits all the same, the cluster may show for what. */
    const bool awaits_unnamed_request =
        parts.n && !*parts.at[0].about && parts.at[0].found == TRACE_FOUND_PENDING;
    if (!is_in_command && !awaits_unnamed_request)
        return WAIT_NOTHING_WAITS;
    if (wait_say_refused_reply(*q, line))
        return WAIT_WAITS;
    wait_for_cluster(*q);
    return WAIT_IS_GUESSED;
}

/* ---- the paragraph ---- */

/* A failed transfer or change of members can decide a role, but a write or a read cannot.  That
 * of a load is the last resort, as it shows what has ended the last leader's work. */
static wait_request failure_behind_role(const inquiry *q)
{
    const wait_request transfer = wait_failed_operation(q, TRACE_REQUEST_TRANSFER, 0);
    const wait_request change = wait_failed_operation(q, TRACE_REQUEST_CHANGE, 0);
    const wait_request any = wait_failed_request(q);
    if (q->awaited && wait_request_of(q, q->awaited).has_failed)
        return wait_request_of(q, q->awaited);
    if (transfer.attempt || change.attempt)
        return wait_seq(transfer.attempt) > wait_seq(change.attempt) ? transfer : change;
    return any.attempt && trace_load_of(q->t, any.attempt) ? any : (wait_request){0};
}

/* Whether an expectation about this request has held since its answer. */
static bool is_expected(inquiry *q, wait_request r)
{
    const char *name = trace_or_empty(r.attempt->as->request.name);
    for (const trace_event *e = r.response; *name && e < q->now; e++) {
        if (e->kind != SIM_EVENT_EXPECT || !e->as->expect.passed)
            continue;
        trace_parts parts;
        trace_parts_of(q->t, e, &q->arena, &parts);
        for (uint32_t i = 0; i < parts.n; i++)
            if (sim_equals(parts.at[i].about, name))
                return true;
    }
    return false;
}

static void say_failed_request(inquiry *q)
{
    const wait_request r = q->is_about_election && !q->named_request ? failure_behind_role(q)
                                                                     : wait_failed_request(q);
    if (!r.attempt || wait_is_committed(q, r) || !wait_has_ended(q, r))
        return;
    /* A lost write changes what the logs hold, but does not hold a later request up. */
    const trace_request_kind kind = request_record_of(q->model, r.attempt)->kind;
    const bool is_clients = kind == TRACE_REQUEST_WRITE || kind == TRACE_REQUEST_READ;
    if (is_clients && q->awaited && r.response->seq < wait_seq(q->began))
        return;
    /* One without an entry has changed nothing, and its author has not counted on it. */
    if (is_clients && !r.index && is_expected(q, r))
        return;
    wait_cite(q, r.response);
    wait_say(q, WAIT_CONTEXT, "earlier, %s to %s (%s) failed with '%.*s'%s",
             wait_request_name(q, r.attempt), r.attempt->node, wait_place(q, r.attempt),
             SIM_SHORTENED(trace_answer_words(r.response), 60), wait_past_obstacle(q, r));
}

/* Whether the inquiry is about a failed line that has only looked at the cluster. */
static bool is_plain_expect(const inquiry *q)
{
    const trace_event *e = q->now;
    if (!e || e->kind != SIM_EVENT_EXPECT || e->as->expect.passed ||
        trace_is_failed_converge(e))
        return false;
    /* All lines of an included definition have the number of its call. */
    return !q->command || q->command->line != e->line || !trace_command_checks(q->command);
}

/* Adds what belongs to every wait, and packs the sentences.  The cause counts as unknown if
 * none was found, or if it is only a guess that the condition waits for this. */
static void write_paragraph(inquiry *q, wait_verdict verdict, trace_waiting *out)
{
    const bool is_guess = verdict == WAIT_IS_GUESSED;
    if (!q->t->imported) {
        wait_say_misunderstandings(q);
        wait_say_whole_wait(q);
    }
    /* Noted now, because the next sentences set `explained` even if they name no cause. */
    const bool has_cause = q->explained || q->has_omission;
    wait_say_obstacles(q);
    wait_say_non_voters(q);
    if (!q->t->imported)
        say_failed_request(q);
    if (q->sentences_n) /* else differences.c explains a failed expectation */
        wait_say_scripted_faults(q, /*expects_effect=*/q->is_about_election || is_guess);
    /* A stopped thread is named, but explains nothing. */
    const bool is_found = has_cause || (q->delays.n && !q->has_stopped_thread);
    out->unknown = !is_found || is_guess;
    const char *doubt = is_found || q->has_stopped_thread
                            ? "The condition may wait for something else."
                            : "The cause is unknown.";
    wait_pack(q, out->unknown ? doubt : NULL, out);
}

bool wait_conclude(inquiry *q, wait_verdict verdict, trace_waiting *out)
{
    *out = (trace_waiting){0};
    if (verdict != WAIT_NOTHING_WAITS)
        write_paragraph(q, verdict, out);
    out->has_failed = q->has_failed || is_plain_expect(q);
    out->request = wait_seq(q->awaited);
    out->append = wait_seq(q->stuck_append);
    out->replacement = wait_seq(q->replacement);
    wait_close(q);
    return verdict != WAIT_NOTHING_WAITS;
}

/* ---- the questions of waiting.h ---- */

/* line: as for explain_condition(), or NULL for the cluster as a whole. */
static bool explain_moment(const trace *t, uint64_t seq, const trace_event *line,
                           trace_waiting *out)
{
    inquiry *q = wait_open(t, seq);
    wait_verdict verdict;
    if (t->imported) {
        const bool lacks_leader = wait_for_logged_leader(q);
        verdict = lacks_leader ? WAIT_WAITS : WAIT_NOTHING_WAITS;
    } else if (line) {
        verdict = explain_condition(&q, line);
    } else {
        wait_for_cluster(q);
        verdict = verdict_of_findings(q);
    }
    return wait_conclude(q, verdict, out);
}

bool trace_why_waiting(const trace *t, uint64_t seq, trace_waiting *out)
{
    seq = seq < t->events_n ? seq : t->events_n;
    const trace_event *e = seq ? &t->events[seq - 1] : NULL;
    const bool failed = e && e->kind == SIM_EVENT_EXPECT && !e->as->expect.passed;
    return (failed && wait_explain_measure(t, e, out)) ||
           explain_moment(t, seq, failed ? e : NULL, out);
}

bool trace_why_command_waits(const trace *t, sim_verb verb, trace_waiting *out)
{
    const trace_event *command = trace_last_command(t);
    return trace_verb(command) == verb && explain_moment(t, t->events_n, command, out);
}

static bool explain_missing_leader(const trace *t, trace_waiting *out)
{
    inquiry *q = wait_open(t, t->events_n);
    if (!q->leader)
        wait_for_election(q, q->all);
    return wait_conclude(q, verdict_of_findings(q), out) && !out->unknown;
}

bool trace_why_command_fails(const trace *t, trace_waiting *out)
{
    const trace_event *command = trace_last_command(t);
    if (!command || trace_engine_failure(t))
        return false;
    if (trace_verb(command) == SIM_VERB_ELECT)
        return trace_why_command_waits(t, SIM_VERB_ELECT, out) && !out->unknown;
    if (sim_equals(trace_failure_at_line(t, command->line), "there is no leader"))
        return explain_missing_leader(t, out);
    const trace_event *drop = trace_loss_before_command(t, command);
    if (!drop)
        return false;
    inquiry *q = wait_open(t, t->events_n);
    const trace_envelope *m = trace_envelope_of(drop);
    wait_say(q, WAIT_DETAIL, "the last %s from %s to %s%s", m->type, wait_name(q, m->head.from),
             wait_name(q, m->head.to), wait_loss(q, drop));
    *out = (trace_waiting){.has_failed = true};
    wait_pack(q, NULL, out);
    wait_close(q);
    return true;
}
