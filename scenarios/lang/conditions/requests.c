/* requests.c - what can be said of a request, and why one came to nothing. */
#include "scenarios/lang/conditions/conditions.h"
#include "sim/effects.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { ANSWER_SHOWN_MAX = 200 };

/* The names that reach a client (thesis 3.10, 4, 6). */
const lang_refusal lang_refusals[] = {
    {"not_leader", "another node leads; the answer names it if it is known (`redirect`)"},
    {"no_leader_yet", "no leader is known (`retry`)"},
    {"change_in_progress",
     "the membership cannot change yet: the previous change is not committed, the leader has "
     "not yet committed an entry of its own term, a new node is catching up, or the "
     "configuration is still joint"},
    {"not_caught_up",
     "a new node's catch-up rounds were too many (`catch_up_rounds`) or too slow, or a "
     "learner is too far behind to be promoted"},
    {"transferring", "the leader is transferring leadership, and accepts no commands or "
                     "membership changes meanwhile"},
    {"unknown_node", "the named node is not a member, or the target of a transfer is not "
                     "another voter"},
    {"already_member", "the node already has the requested role, or the requested "
                       "configuration is already in effect"},
    {"last_voter", "the change would leave no voter"},
    {"log_full", "the leader's log holds `log_max` entries; a snapshot frees space"},
    {"disk_failed", "the node stopped because a write to its disk failed; the request may or "
                    "may not have been applied (`timeout`)"},
    {"session_expired", "the client's session has expired; its next request registers a new "
                        "one; an earlier attempt may or may not have been applied"},
    {"no_lease",
     "the leader has no lease: it has expired, has not yet been established by a heartbeat, "
     "was given up for a transfer, or `lease_reads` is off; some libraries then also refuse "
     "commands and membership changes (`retry`)"},
    {"timeout", "the node crashed, left the cluster or cannot learn the outcome, a new node "
                "did not respond, or a transfer did not complete; a command may or may not "
                "have been applied"},
    {"nothing_to_snapshot", "the node has applied nothing since its last snapshot, or its "
                            "library has declined to take one"},
    {NULL, NULL},
};

static bool parse_refusal(lang_parser *p, lang_predicate *out)
{
    const char *names[sizeof lang_refusals / sizeof *lang_refusals];
    uint32_t at = 0;
    do
        names[at] = lang_refusals[at].name;
    while (names[at++]);
    out->status = LANG_REFUSED;
    if (lang_at_end(p))
        return true;
    lang_token bare = *lang_take(p);
    bare.quoted = false; /* either way */
    if (!lang_choose(p, &bare, names, &at, "the refusals are", "there is no refusal"))
        return false;
    out->text = names[at];
    return true;
}

/* After `timeout`, a request may have had its effect, and after an application's error it has
 * had none.  So a bare `refused` or `ok` does not stand for these, unless it is denied. */
static bool is_strict(const lang_predicate *t)
{
    return t->is_wanted && !t->text;
}

static bool was_refused(const lang_predicate *t, const sim_request *q)
{
    if (q->status == SIM_STATUS_PENDING || q->status == SIM_STATUS_OK)
        return false;
    if (q->status == SIM_STATUS_TIMEOUT && is_strict(t))
        return false;
    return !t->text || !strcmp(q->answer ? q->answer : "", t->text);
}

/* Stands after the request's name, which is in out->request already. */
static bool parse_status(lang_parser *p, lang_predicate *out)
{
    const lang_token *t = lang_need(p, "what became of the request");
    const char *names[SIM_STATUS_COUNT + 3] = {[SIM_STATUS_COUNT] = "refused", "committed"};
    uint32_t status;
    for (uint32_t i = 0; i < SIM_STATUS_COUNT; i++)
        names[i] = sim_status_name((sim_status)i);
    if (!t || !lang_choose(p, t, names, &status, "a request is", "a request cannot be"))
        return false;
    if (status == SIM_STATUS_COUNT)
        return parse_refusal(p, out);
    out->status = (uint8_t)status;
    const lang_token *next = lang_peek(p);
    if (next && next->quoted && (status == SIM_STATUS_OK || status == SIM_STATUS_FAILED))
        return lang_parse_text(p, "the answer", &out->text, NULL);
    if (status == SIM_STATUS_REDIRECT && !lang_at_end(p)) {
        out->given = true;
        return lang_parse_node(p, &out->node);
    }
    return true;
}

bool lang_request_of(const lang_run *r, uint32_t name, sim_request *out)
{
    return r->t ? sim_request_of(r->t, r->requests[name], out)
                : r->source->request(r->self, r->s->names[name], out);
}

bool lang_has_requests(const scenario_source *source)
{
    return source->request;
}

bool lang_no_request(lang_parser *p, const lang_token *t)
{
    enum { CANDIDATES_MAX = 64 };
    const size_t n = p->s->names_n < CANDIDATES_MAX ? p->s->names_n : CANDIDATES_MAX;
    p->unknown_request = t;
    return lang_mistake(
        p, t,
        lang_hint_nearest(p, t, p->s->names, n, "propose NODE \"command\" as NAME makes one"),
        "no request is called %s up to here", lang_q(p, t));
}

static bool is_request(lang_run *r, const lang_predicate *t)
{
    sim_request q;
    sim_set to = 0;
    if (t->status == LANG_REFUSED)
        return lang_request_of(r, t->request, &q) && was_refused(t, &q);
    if (!lang_request_of(r, t->request, &q) || q.status != (sim_status)t->status)
        return false;
    if (t->text && strcmp(q.answer ? q.answer : "", t->text) != 0)
        return false;
    if (q.status == SIM_STATUS_OK && is_strict(t) && q.answer &&
        sim_starts_with(q.answer, "error: "))
        return false;
    return !t->given || (lang_resolve(r, t->node, 0, &to, NULL) && sim_has(to, q.leader));
}

static bool is_unanswered(lang_run *r, const lang_predicate *t)
{
    sim_request q;
    return lang_request_of(r, t->request, &q) && q.status == SIM_STATUS_PENDING;
}

static void show_request(lang_run *r, const lang_predicate *t, sim_text *out)
{
    sim_request q;
    sim_text_put(out, r->s->names[t->request]);
    if (!lang_request_of(r, t->request, &q)) {
        sim_text_put(out, " was not made");
        return;
    }
    sim_text_format(out, " %s", sim_status_name(q.status));
    if (q.status == SIM_STATUS_REDIRECT && q.leader)
        sim_text_format(out, " %s", lang_name(r, q.leader));
    else if (q.answer)
        sim_text_format(out, " \"%.*s\"", ANSWER_SHOWN_MAX, q.answer);
}

/* ---- its latency ------------------------------------------------------------------- */

static bool has_clock(const scenario_source *source)
{
    return source == &lang_simulated_source;
}

static bool parse_latency(lang_parser *p, lang_predicate *out)
{
    const uint32_t relation_at = p->at;
    p->s->asks_latencies = true;
    if (!lang_parse_bound(p, out))
        return false;
    if (p->at == relation_at)
        return lang_mistake(p, &p->tokens[p->at - 1], lang_hint_forms(p),
                            "a sign, 'at most' or 'at least' must follow 'latency'");
    return lang_parse_us(p, "the latency", &out->number);
}

static void record_request(lang_run *r, const sim_event *e)
{
    const char *name = e->as.request.name;
    const uint32_t number = name ? sim_key_find(&r->s->name_numbers, name, strlen(name)) : 0;
    if (!number)
        return;
    lang_request_times *times = &r->times[number - 1];
    if (e->as.request.id > times->request)
        *times = (lang_request_times){.request = e->as.request.id, .began = e->at};
    if (e->as.request.id == times->request && e->as.request.status == SIM_STATUS_OK) {
        times->ended = e->at;
        times->has_succeeded = true;
    }
}

/* A write that was held for longer than it takes has skipped nothing. */
static bool skips_delay(const lang_run *r, const sim_event *e)
{
    if (sim_time_flows(r->t))
        return false;
    if (e->kind != SIM_EVENT_DISK)
        return e->kind == SIM_EVENT_DELIVER;
    const sim_disk_op op = e->as.disk.op_id;
    return (op == SIM_DISK_OP_DURABLE || op == SIM_DISK_OP_NOTIFIED) &&
           e->at < r->writes_due[e->node];
}

/* A request can depend on any message or write, such as those of an election. */
static void mark_pending_requests(lang_run *r)
{
    for (lang_request_times *times = r->times; times < r->times + r->s->names_n; times++) {
        sim_request q;
        if (times->request && !times->hurried_by && sim_request_of(r->t, times->request, &q) &&
            q.status == SIM_STATUS_PENDING)
            times->hurried_by = r->step;
    }
}

void lang_record_time(lang_run *r, const sim_event *e)
{
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        record_request(r, e);
    else if (e->kind == SIM_EVENT_DISK && e->as.disk.op_id == SIM_DISK_OP_SUBMITTED)
        r->writes_due[e->node] = e->at + sim_write_delay(r->t, e->node);
    else if (skips_delay(r, e))
        mark_pending_requests(r);
}

/* Where a wait for the request belongs.  NULL if the story may need the step before the answer,
 * as it needs a `release`. */
static const char *place_for_wait(const lang_step *step, uint32_t request)
{
    const sim_verb verb = sim_verb_named(step->what->name);
    if (step->args->request == request + 1)
        return "right after it";
    if (verb == SIM_VERB_SETTLE || verb == SIM_VERB_CONVERGE)
        return "before it";
    if (verb == SIM_VERB_DELIVER || verb == SIM_VERB_BUSY || verb == SIM_VERB_SYNC)
        return "in place of such lines"; /* after the wait, they would have nothing to do */
    return NULL;
}

static bool fail_skipped_delay(lang_run *r, uint32_t request)
{
    const lang_step *step = r->times[request].hurried_by;
    const char *name = r->s->names[request];
    const char *place = place_for_wait(step, request);
    (void)snprintf(r->error.text, sizeof r->error.text,
                   "the latency of %s is unknown: line %" PRIu32
                   " has skipped a delay while it was pending",
                   name, step->trace_line);
    if (place)
        (void)snprintf(r->error.hint, sizeof r->error.hint,
                       "'%s' takes no time; %s, wait with 'await %s ok within DURATION'",
                       step->what->name, place, name);
    return false;
}

bool lang_check_latencies(lang_run *r, const lang_condition *c)
{
    for (uint32_t i = 0; c && r->times && i < c->n; i++) {
        const lang_predicate *t = c->atoms[i].predicates;
        if (t->what->ops->cluster_parse == parse_latency && r->times[t->request].hurried_by)
            return fail_skipped_delay(r, t->request);
    }
    return true;
}

static bool has_no_latency(lang_run *r, const lang_predicate *t)
{
    const lang_request_times *times = &r->times[t->request];
    return !times->has_succeeded || times->request != r->requests[t->request];
}

static bool is_latency(lang_run *r, const lang_predicate *t)
{
    const lang_request_times *times = &r->times[t->request];
    return !has_no_latency(r, t) && lang_number_is(t, times->ended - times->began);
}

static void show_latency(lang_run *r, const lang_predicate *t, sim_text *out)
{
    if (has_no_latency(r, t)) {
        show_request(r, t, out);
        return;
    }
    sim_text_format(out, "%s latency ", r->s->names[t->request]);
    sim_text_us(out, r->times[t->request].ended - r->times[t->request].began);
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_request_conditions[] = {
    {.name = "pending",
     .forms =
         "NAME pending\nNAME ok [\"answer\"]\nNAME failed [\"why\"]\nNAME redirect [NODE]\n"
         "NAME retry\nNAME timeout\nNAME refused [WHY]",
     .summary = "The result of the request that was named with `as NAME`.",
     .text =
         "`pending`: no result yet. `ok`: committed and applied, with the application's "
         "answer; one that begins with \"error: \" must be written out. `failed`: the request "
         "was refused, or its entry is lost and can no longer be committed. "
         "`redirect`: the node is not the leader, and named the leader. `retry`: no leader is "
         "known yet. `timeout`: the outcome is unknown, for example because the node crashed "
         "or left the cluster; the request may or may not take effect. `refused`: `failed`, "
         "`redirect` or `retry`; "
         "WHY is a name from \"Refusals\", each of which has its own help.",
     .example = "cluster 3\npropose n1 \"add 1\" as early\nexpect early retry\nelect n1\n"
                "propose n2 \"add 1\" as there\nexpect there redirect n1\n"
                "propose n1 \"add 1\" as here\nexpect here pending\nsettle\n"
                "expect here ok \"1\"\n",
     .guesses = LANG_GUESSES(
         {"waiting unanswered blocked stuck hangs uncommitted in-progress",
          "expect w *pending*", NULL},
         {"success succeeds succeeded successful done completed completes acked acknowledged "
          "accepted returns returned result answer value",
          "expect w *ok*", NULL},
         {"fails failure error errors lost",
          "expect w *failed*", "'refused' covers every refusal"},
         {"transfer-succeeded transfer-succeeds", "expect w ok", NULL},
         {"transfer-failed transfer-fails", "expect w failed", NULL},
         {"rejected denied", "expect w *refused*", NULL},
         {"redirected redirects not-leader", "expect w *redirect*", NULL},
         {"timed-out times-out", "expect w *timeout*", NULL}),
     .ops = &(const lang_ops){.not_first = true,
                              .available = lang_has_requests,
                              .cluster_parse = parse_status,
                              .cluster_holds = is_request,
                              .cluster_actual = show_request,
                              .cluster_pending = is_unanswered}},
    {.name = "latency",
     .forms = "NAME latency at least|most DURATION",
     .summary = "The time from a request until its success.",
     .text = "Until the request is `ok`, no bound holds. Wait for it with `await`. A line that "
             "names the latency fails, also after `not` or `never`, if a delay was skipped while "
             "the request was pending. `settle` and `deliver` do that, and so does a line that "
             "completes a write early on a slow disk, or with a `disk_latency` above the default. "
             "If a `heartbeat` or `timeout` line moves the clock while the request is pending, "
             "the latency includes that jump.",
     .example = "cluster 3\nelect n1\ndisk all slow 500ms\npropose n1 \"add 1\" as w\n"
                "await w ok within 2s\nexpect w.latency >= 500ms and w.latency < 600ms\n",
     .guesses = LANG_GUESSES({"took duration", "expect w *latency* at most {1s}", NULL}),
     .ops = &(const lang_ops){.not_first = true,
                              .available = has_clock,
                              .cluster_parse = parse_latency,
                              .cluster_holds = is_latency,
                              .cluster_is_open = has_no_latency,
                              .cluster_actual = show_latency}},
    {0},
};
