/* outline.c - see outline.h. */
#include "scenarios/search/outline.h"
#include "scenarios/search/flat_text.h"
#include "sim/builds.h"

#include <string.h>

static const char *name_of(const search_outliner *w, sim_id node)
{
    return sim_name(w->cluster, node);
}

/* ---- phrases ----------------------------------------------------------------------------- */

/* Joins up to six texts.  False: they do not fit.  This runs in every trial of the shrinker,
 * where printf would be felt. */
static bool join(char *to, size_t bytes, const char *const parts[6])
{
    size_t len = 0;
    for (int i = 0; i < 6 && parts[i]; i++) {
        const size_t more = strlen(parts[i]);
        if (len + more >= bytes)
            return false;
        memcpy(to + len, parts[i], more);
        len += more;
    }
    to[len] = '\0';
    return true;
}
#define PARTS(...) ((const char *const[6]){__VA_ARGS__})

/* `subject` begins the phrase, unless it is 0. */
static void add_phrase(search_outliner *w, bool is_fault, sim_id subject,
                       const char *const parts[6])
{
    search_outline *out = w->out;
    search_phrase phrase = {.line = out->last_line, .is_fault = is_fault};
    const bool has_room = out->phrases_n < OUTLINE_PHRASES_MAX &&
                          join(phrase.text, sizeof phrase.text,
                               subject ? PARTS(name_of(w, subject), " ") : PARTS(""));
    phrase.subject_len = has_room ? (uint8_t)strlen(phrase.text) : 0;
    if (!has_room || !join(phrase.text + phrase.subject_len,
                           sizeof phrase.text - phrase.subject_len, parts)) {
        out->omitted_line = out->omitted_line ? out->omitted_line : out->last_line;
        return;
    }
    for (uint32_t i = out->phrases_n; i-- && out->phrases[i].line == phrase.line;)
        if (sim_equals(out->phrases[i].text, phrase.text))
            return;
    out->phrases[out->phrases_n++] = phrase;
}

static void note_context(search_outliner *w, search_context context, uint64_t seq)
{
    w->seen[context] = w->seen[context] ? w->seen[context] : seq;
}

/* A repair has no context. */
static void add_fault(search_outliner *w, search_context context, sim_id subject,
                      const char *const parts[6])
{
    const uint32_t line = w->out->last_line;
    note_context(w, context, sim_seq(w->cluster));
    add_phrase(w, true, subject, parts);
    w->out->fault_line = w->out->fault_line ? w->out->fault_line : line;
    w->last_fault = line;
}

static void add_step(search_outliner *w, bool is_heartbeat, const char *const parts[6])
{
    search_outline *out = w->out;
    search_manual_step step = {.line = out->last_line};
    if (!w->flows || out->steps_n == OUTLINE_STEPS_MAX ||
        !join(step.text, sizeof step.text, parts))
        return;
    /* Deliveries in a row are one `settle`, and so are heartbeats that change nothing. */
    for (uint32_t back = 1; back <= 2 && back <= out->steps_n; back++) {
        const search_manual_step *earlier = &out->steps[out->steps_n - back];
        if (earlier->line == step.line && sim_equals(earlier->text, step.text) &&
            (back == 1 || is_heartbeat))
            return;
    }
    out->steps[out->steps_n++] = step;
}

/* ---- commands ---------------------------------------------------------------------------- */

/* A command that leads to no event has changed the conditions for later ones, as `reorder` and
 * `link` do.  Its own text is the phrase. */
static void end_command(search_outliner *w)
{
    if (w->in_command && !w->has_events && *w->text)
        add_fault(w, CONTEXT_NONE, 0, PARTS("'", w->text, "'"));
    w->in_command = false;
    w->verb = SIM_VERB_OTHER;
}

static void observe_command(search_outliner *w, const sim_event *e)
{
    const sim_verb verb = e->as.command.verb_id;
    if (verb == SIM_VERB_OPTION) /* set-up */
        return;
    end_command(w);
    w->out->last_line = e->line;
    w->in_command = true;
    w->verb = verb;
    w->command_seq = e->seq;
    w->isolated = verb == SIM_VERB_ISOLATE && e->as.command.node &&
                          sim_equals(e->as.command.on, name_of(w, e->as.command.node))
                      ? e->as.command.node
                      : 0;
    w->began = e->at;
    w->flows = verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER;
    w->has_delivered = false;
    w->has_events = w->flows || verb == SIM_VERB_SETTLE || verb == SIM_VERB_CONVERGE ||
                    verb == SIM_VERB_LET || verb == SIM_VERB_PREEMPT ||
                    verb == SIM_VERB_PROCEED;
    if (e->as.command.fault == SIM_FAULT_CLOCK) {
        add_fault(w, CONTEXT_CLOCK, 0,
                  PARTS("the clock of ", e->as.command.on ? e->as.command.on : "a node",
                        verb == SIM_VERB_DRIFT ? " drifts" : " jumps"));
        w->has_events = true;
    } else if (verb == SIM_VERB_LOAD) {
        add_phrase(w, false, 0,
                   PARTS(e->as.command.ends_load ? "the load ends" : "a load begins"));
        w->has_events = true;
    } else if (e->as.command.op_id == SIM_COMMAND_OP_FAIL_APP) {
        add_fault(w, CONTEXT_APPLICATION, 0,
                  PARTS("the application of ", e->as.command.on, " fails"));
        w->has_events = true;
    }
    if (!w->has_events && !join(w->text, sizeof w->text, PARTS(e->as.command.head.text)))
        *w->text = '\0';
}

/* ---- messages ---------------------------------------------------------------------------- */

static void add_message_fault(search_outliner *w, search_context context, const sim_message *m,
                              const char *fate)
{
    add_fault(w, context, 0,
              PARTS(name_of(w, m->from), "'s ", sim_engine_of(w->cluster)->types[m->type].name,
                    " to ", name_of(w, m->to), fate));
}

/* By hand, a message is late if a younger one is delivered although it could move. */
static void note_overtaking(search_outliner *w, uint64_t delivered)
{
    enum { EXAMINED_MAX = 8 };
    sim_queued_message queued;
    uint64_t cursor = 0;
    for (int i = 0; i < EXAMINED_MAX && sim_queue_next(w->cluster, &cursor, &queued); i++) {
        if (queued.id >= delivered || queued.held || queued.delayed || queued.paused ||
            sim_lifecycle_of(w->cluster, queued.message->to) != SIM_UP)
            continue;
        if (queued.id != w->overtaken || w->last_fault != w->out->last_line)
            add_message_fault(w, CONTEXT_DELAY, queued.message, " is late");
        w->overtaken = queued.id;
        return;
    }
}

static void observe_message(search_outliner *w, const sim_event *e)
{
    const sim_message *m = e->as.message.message;
    if (e->kind == SIM_EVENT_DELIVER) {
        w->has_delivered = true;
        w->input.from = m->from;
        w->input.name = sim_engine_of(w->cluster)->types[m->type].name;
        if (w->flows)
            add_step(w, false, PARTS("settle"));
        else if (w->in_command && w->verb != SIM_VERB_BUSY)
            note_overtaking(w, e->as.message.id);
    } else if (e->kind == SIM_EVENT_SEND && e->as.message.forged &&
               e->as.message.scripted != SIM_SCRIPTED_REFUSE) {
        add_message_fault(w, CONTEXT_INJECTION, m, " is injected");
    } else if (e->kind == SIM_EVENT_DROP && e->as.message.drop != SIM_DROP_CUT &&
               e->as.message.drop != SIM_DROP_CRASHED) {
        add_message_fault(w, CONTEXT_LOSS, m, " is lost");
    } else if (e->kind == SIM_EVENT_DUPLICATE) {
        add_message_fault(w, CONTEXT_DUPLICATE, m, " is duplicated");
    } else if (e->kind == SIM_EVENT_HOLD && e->as.message.released) {
        add_message_fault(w, CONTEXT_NONE, m, " is released");
    } else if (e->kind == SIM_EVENT_HOLD) {
        add_message_fault(w, CONTEXT_DELAY, m, e->as.message.due ? " is delayed" : " is held");
    }
}

/* ---- servers ----------------------------------------------------------------------------- */

static void observe_disk(search_outliner *w, const sim_event *e)
{
    static const struct {
        sim_disk_op op;
        search_context context;
        const char *words, *persisted_words;
    } faults[] = {
        {SIM_DISK_OP_HELD, CONTEXT_DISK_STALL, " stalls", " reports its writes late"},
        {SIM_DISK_OP_RELEASED, CONTEXT_NONE, " goes on", " reports its writes"},
        {SIM_DISK_OP_SLOW, CONTEXT_DISK_STALL, " is slow", NULL},
        {SIM_DISK_OP_FAIL, CONTEXT_DISK_FAULT, " fails", NULL},
        {SIM_DISK_OP_FULL, CONTEXT_DISK_FAULT, " is full", NULL},
        {SIM_DISK_OP_DAMAGED, CONTEXT_DISK_FAULT, " is damaged", NULL},
        {SIM_DISK_OP_OK, CONTEXT_NONE, " works again", NULL},
    };
    const sim_disk_what what = e->as.disk.what_id;
    if (e->as.disk.op_id == SIM_DISK_OP_FAILED && what)
        add_fault(w, CONTEXT_STORAGE_ERROR, 0,
                  PARTS("a ", e->as.disk.what, " of ", name_of(w, e->node), " fails"));
    for (size_t i = 0; !e->as.disk.write && i < sizeof faults / sizeof *faults; i++)
        if (e->as.disk.op_id == faults[i].op)
            add_fault(w, faults[i].context, 0,
                      PARTS(name_of(w, e->node), "'s disk",
                            e->as.disk.what_id == SIM_DISK_WHAT_PERSISTED
                                ? faults[i].persisted_words
                                : faults[i].words));
}

static const char *restart_words(const search_outliner *w, sim_id node)
{
    if (!sim_builds_of(sim_engine_of(w->cluster)))
        return "restarts";
    return sim_node_options_of(w->cluster, node)->build == SIM_BUILD_NEW
               ? "restarts with the new build"
               : "restarts with the old build";
}

static void observe_lifecycle(search_outliner *w, const sim_event *e)
{
    const sim_how how = e->as.lifecycle.how_id;
    if (e->kind == SIM_EVENT_CRASH && how == SIM_HOW_SHUTDOWN)
        add_fault(w, CONTEXT_NONE, e->node, PARTS("shuts down"));
    else if (e->kind == SIM_EVENT_CRASH) /* a stop at a storage error is no second fault */
        add_fault(w, how == SIM_HOW_STORAGE_ERROR ? CONTEXT_NONE : CONTEXT_CRASH, e->node,
                  PARTS(!how                  ? "crashes"
                        : how == SIM_HOW_TORN ? "crashes during a write"
                                              : "stops"));
    else if (e->kind == SIM_EVENT_RESTART)
        add_fault(w, CONTEXT_RESTART, e->node,
                  PARTS(how == SIM_HOW_WIPED     ? "restarts with an empty disk"
                        : e->as.lifecycle.forced ? "restarts with forced members"
                        : e->as.lifecycle.backup ? "restarts from a backup"
                                                 : restart_words(w, e->node)));
    else if (e->kind == SIM_EVENT_PAUSE)
        add_fault(w, CONTEXT_PAUSE, e->node, PARTS("is paused"));
    else
        add_fault(w, CONTEXT_NONE, e->node, PARTS("resumes"));
}

static void observe_links(search_outliner *w, const sim_event *e)
{
    const char *links = e->as.links.text;
    if (e->kind == SIM_EVENT_HEAL)
        add_fault(w, CONTEXT_NONE, 0,
                  sim_equals(links, "all") ? PARTS("the network heals")
                                           : PARTS(links, " heals"));
    else if (w->isolated)
        add_fault(w, CONTEXT_CUT, w->isolated, PARTS("is isolated"));
    else if (w->verb == SIM_VERB_CUT)
        add_fault(w, CONTEXT_CUT, 0, PARTS(links, " is cut"));
    else
        add_fault(w, CONTEXT_CUT, 0, PARTS("the network splits into ", links));
}

/* A leader whose heartbeats the node would get, or 0. */
static sim_id leader_in_reach(const search_outliner *w, sim_id node)
{
    const sim_id leader = w->leader;
    return leader && leader != node && sim_lifecycle_of(w->cluster, leader) == SIM_UP &&
                   sim_view_of(w->cluster, leader)->role == SIM_LEADER &&
                   sim_reachable(w->cluster, leader, node)
               ? leader
               : 0;
}

static void observe_election(search_outliner *w, sim_id node)
{
    const bool by_script = !w->flows && !w->has_delivered;
    const sim_id leader = by_script ? leader_in_reach(w, node) : 0;
    if (by_script)
        w->last_start = w->out->last_line;
    if (leader)
        add_fault(w, CONTEXT_RIVAL, node, PARTS("campaigns against ", name_of(w, leader)));
    else
        add_phrase(w, false, node, PARTS("campaigns"));
}

static void observe_role(search_outliner *w, const sim_event *e)
{
    const sim_role to = e->as.role.to;
    if (to == SIM_LEADER) {
        search_outline *out = w->out;
        const search_phrase *last = out->phrases_n ? &out->phrases[out->phrases_n - 1] : NULL;
        const char *name = name_of(w, e->node);
        /* "n1 is elected" says that it has campaigned. */
        if (last && last->line == out->last_line && last->subject_len == strlen(name) + 1 &&
            sim_starts_with(last->text, name) &&
            sim_equals(last->text + last->subject_len, "campaigns"))
            out->phrases_n--;
        add_phrase(w, false, e->node,
                   PARTS(e->as.role.resumed ? "resumes as leader" : "is elected"));
        if (w->leader && w->leader != e->node)
            note_context(w, CONTEXT_NEW_LEADER, e->seq);
        w->leader = e->node;
    } else if (to == SIM_PRE_CANDIDATE ||
               (to == SIM_CANDIDATE && e->as.role.from != SIM_PRE_CANDIDATE)) {
        observe_election(w, e->node);
    } else if (to == SIM_FOLLOWER && w->verb == SIM_VERB_STEP_DOWN) {
        add_phrase(w, false, e->node, PARTS("steps down"));
    }
}

static void observe_timer(search_outliner *w, const sim_event *e)
{
    /* No command wakes a node, so the step is the timer that most likely does the same. */
    const bool is_heartbeat = e->as.timer.timer == SIM_TIMER_WAKE
                                  ? sim_view_of(w->cluster, e->node)->role == SIM_LEADER
                                  : e->as.timer.timer == SIM_TIMER_HEARTBEAT;
    w->input.name = sim_timer_name(e->as.timer.timer);
    add_step(w, is_heartbeat,
             PARTS(is_heartbeat ? "heartbeat " : "timeout ", name_of(w, e->node)));
    if (is_heartbeat && w->verb == SIM_VERB_HEARTBEAT)
        add_phrase(w, false, e->node, PARTS("sends heartbeats"));
}

static void observe_snapshot(search_outliner *w, const sim_event *e)
{
    const bool taken = e->as.snapshot.op_id == SIM_SNAPSHOT_OP_TAKEN;
    if (taken || e->as.snapshot.op_id == SIM_SNAPSHOT_OP_INSTALLED) {
        add_phrase(w, false, e->node, PARTS(taken ? "takes" : "installs", " a snapshot"));
        note_context(w, CONTEXT_SNAPSHOT, e->seq);
    }
}

/* ---- threads ----------------------------------------------------------------------------- */

/* A line number would be wrong after the next edit, so the function is named if there is one.
 */
static void observe_thread(search_outliner *w, const sim_event *e)
{
    const char *function = e->as.thread.function;
    if (e->kind == SIM_EVENT_PROCEED)
        add_phrase(w, true, 0, PARTS("the thread of ", name_of(w, e->node), " goes on"));
    else
        add_fault(w, CONTEXT_THREAD, 0,
                  PARTS("a thread of ", name_of(w, e->node),
                        function ? " stops in " : " stops at ",
                        function ? function : e->as.thread.place));
    if (e->kind == SIM_EVENT_PROCEED) /* the failure's part begins with it */
        w->last_start = w->out->last_line;
}

static void write_stop(const search_outliner *w, const sim_preemption *p, sim_text *out)
{
    const sim_place *at = &p->stop.at;
    sim_text_format(out, "preempt %s", name_of(w, p->node));
    search_write_quoted(" at", at->place, out);
    if (at->function && at->statement) {
        search_write_quoted(" in", at->function, out);
        search_write_quoted(" before", at->statement, out);
    }
}

static void list_stops(const search_outliner *w)
{
    search_outline *out = w->out;
    size_t n;
    const sim_preemption *all = sim_preemptions(w->cluster, &n);
    sim_text command = {0};
    for (size_t i = 0; i < n && out->stops_n < OUTLINE_STOPS_MAX; i++) {
        search_stop *stop = &out->stops[out->stops_n];
        if (!all[i].stop.at.place)
            continue;
        sim_text_clear(&command);
        write_stop(w, &all[i], &command);
        stop->line = all[i].line;
        out->stops_n += join(stop->command, sizeof stop->command, PARTS(command.at));
    }
    sim_text_free(&command);
}

/* ---- clients ----------------------------------------------------------------------------- */

static void observe_request(search_outliner *w, const sim_event *e)
{
    const sim_verb verb = w->verb;
    const bool is_new = e->as.request.id > w->newest_request;
    const bool is_probe = sim_equals(e->as.request.name, "probe");
    if (!is_new && e->cause == w->command_seq && e->as.request.name)
        add_step(w, false, PARTS("retry ", e->as.request.name, " to ", name_of(w, e->node)));
    if (!is_new && e->cause == w->command_seq && (w->flows || verb == SIM_VERB_RETRY))
        add_phrase(w, false, e->node, PARTS("gets a retry"));
    w->newest_request = is_new ? e->as.request.id : w->newest_request;
    if (!is_new || w->flows || w->has_delivered || verb == SIM_VERB_ELECT)
        return;
    w->last_start = w->out->last_line;
    w->probe_line = is_probe ? w->last_start : w->probe_line;
    char command[sizeof w->text];
    if (verb == SIM_VERB_PROPOSE || verb == SIM_VERB_REQUEST) {
        add_phrase(w, false, e->node, PARTS("gets a command"));
    } else if (verb == SIM_VERB_READ) {
        add_phrase(w, false, e->node, PARTS("gets a read"));
    } else if (verb == SIM_VERB_TRANSFER) {
        add_phrase(w, false, e->node, PARTS("is asked to transfer leadership"));
        note_context(w, is_probe ? CONTEXT_NONE : CONTEXT_TRANSFER, e->seq);
    } else if (verb != SIM_VERB_SNAPSHOT && e->as.request.command_len < sizeof command) {
        memcpy(command, e->as.request.command, e->as.request.command_len);
        command[e->as.request.command_len] = '\0';
        add_phrase(w, false, e->node, PARTS("is asked to ", command));
        w->has_admin_request = true;
    }
}

/* ---- the run ----------------------------------------------------------------------------- */

static void observe_end(search_outliner *w, const sim_event *e)
{
    w->end.node = e->node;
    w->end.cause = e->cause;
    w->has_failed = e->kind != SIM_EVENT_NOTE;
    if (e->kind == SIM_EVENT_VIOLATION) {
        w->end.index[0] = e->as.violation.one_index;
        w->end.index[1] = e->as.violation.other_index;
    } else if (e->kind == SIM_EVENT_EXPECT) {
        if (e->line != w->out->last_line) { /* `expect` has no command event */
            end_command(w);
            w->out->last_line = e->line;
        }
        sim_text text = sim_text_formatted("the expectation '%s' fails with '%s'",
                                           e->as.expect.condition, e->as.expect.actual);
        search_name_failure(w->out, text.at);
        sim_text_free(&text);
    }
}

static void observe(void *self, const sim_event *e)
{
    search_outliner *w = self;
    const sim_event_kind kind = e->kind;
    if (w->has_failed || kind == SIM_EVENT_SECTION ||
        (kind == SIM_EVENT_EXPECT && e->as.expect.passed))
        return;
    w->out->last_us = e->at - w->began;
    search_line_facts_observe(&w->out->lines, w->cluster, w->began, e);
    w->has_events |= kind != SIM_EVENT_COMMAND && kind != SIM_EVENT_EXPECT;
    if (kind == SIM_EVENT_DELIVER || kind == SIM_EVENT_TIMER || kind == SIM_EVENT_REQUEST ||
        kind == SIM_EVENT_RESTART || (kind == SIM_EVENT_DISK && e->as.disk.write)) {
        w->input.seq = e->seq;
        w->input.kind = kind;
    }
    if (sim_event_is_message(kind))
        observe_message(w, e);
    else if (kind == SIM_EVENT_DISK)
        observe_disk(w, e);
    else if (kind == SIM_EVENT_COMMAND)
        observe_command(w, e);
    else if (kind == SIM_EVENT_TIMER)
        observe_timer(w, e);
    else if (kind == SIM_EVENT_ROLE)
        observe_role(w, e);
    else if (kind == SIM_EVENT_REQUEST)
        observe_request(w, e);
    else if (kind == SIM_EVENT_SNAPSHOT)
        observe_snapshot(w, e);
    else if (kind == SIM_EVENT_CONFIG && e->as.config.index && w->has_admin_request)
        note_context(w, CONTEXT_MEMBERSHIP, e->seq);
    else if (kind >= SIM_EVENT_CRASH && kind <= SIM_EVENT_RESUME)
        observe_lifecycle(w, e);
    else if (kind == SIM_EVENT_PREEMPT || kind == SIM_EVENT_PROCEED)
        observe_thread(w, e);
    else if (kind == SIM_EVENT_PARTITION || kind == SIM_EVENT_HEAL)
        observe_links(w, e);
    else if (kind == SIM_EVENT_VIOLATION || kind == SIM_EVENT_EXPECT ||
             (kind == SIM_EVENT_NOTE && e->node))
        observe_end(w, e);
}

void search_outline_clear(search_outline *outline)
{
    memset(outline, 0, offsetof(search_outline, phrases));
    outline->lines.n = 0;
}

void search_outline_begin(search_outliner *outliner, sim *cluster, search_outline *out)
{
    *outliner = (search_outliner){.out = out, .cluster = cluster};
    search_outline_clear(out);
    sim_observe(cluster, (sim_observer){observe, outliner});
}

/* Names the faults that came before an event, and other circumstances if there are few. */
static void name_context(const search_outliner *w, uint64_t before)
{
    enum { FAULTS_MAX = 3, WITH_OTHERS_MAX = 2 };
    static const char *const words[CONTEXT_COUNT] = {
        [CONTEXT_CRASH] = "a crash",
        [CONTEXT_RESTART] = "a restart",
        [CONTEXT_CUT] = "a network cut",
        [CONTEXT_PAUSE] = "a pause",
        [CONTEXT_DISK_STALL] = "a disk delay",
        [CONTEXT_DISK_FAULT] = "a disk fault",
        [CONTEXT_STORAGE_ERROR] = "a storage error",
        [CONTEXT_APPLICATION] = "an application failure",
        [CONTEXT_CLOCK] = "a clock fault",
        [CONTEXT_LOSS] = "a lost message",
        [CONTEXT_DUPLICATE] = "a duplicated message",
        [CONTEXT_DELAY] = "a late message",
        [CONTEXT_INJECTION] = "an injected message",
        [CONTEXT_RIVAL] = "an election against the leader",
        [CONTEXT_THREAD] = "a stopped thread",
        [CONTEXT_MEMBERSHIP] = "a membership change",
        [CONTEXT_SNAPSHOT] = "a snapshot",
        [CONTEXT_TRANSFER] = "a transfer request",
        [CONTEXT_NEW_LEADER] = "a change of leader",
    };
    uint64_t seen[CONTEXT_COUNT];
    for (int c = 0; c < CONTEXT_COUNT; c++)
        seen[c] = w->seen[c] < before ? w->seen[c] : 0;
    seen[CONTEXT_CRASH] = seen[CONTEXT_RESTART] ? 0 : seen[CONTEXT_CRASH];
    seen[CONTEXT_NEW_LEADER] = seen[CONTEXT_RIVAL] ? 0 : seen[CONTEXT_NEW_LEADER];
    int chosen[CONTEXT_COUNT];
    size_t n = 0;
    for (int c = CONTEXT_NONE + 1; c < CONTEXT_COUNT; c++) {
        if (!seen[c] || (c >= CONTEXT_MEMBERSHIP && n >= WITH_OTHERS_MAX))
            continue;
        size_t at = n++;
        for (; at && seen[chosen[at - 1]] > seen[c]; at--)
            chosen[at] = chosen[at - 1];
        chosen[at] = c;
    }
    const char *parts[6] = {n > FAULTS_MAX ? "several faults" : ""};
    for (size_t i = 0; n <= FAULTS_MAX && i < n; i++) {
        parts[2 * i] = sim_list_separator(i, n);
        parts[2 * i + 1] = words[chosen[i]];
    }
    if (!join(w->out->context, sizeof w->out->context, parts))
        *w->out->context = '\0';
}

static void name_engine_failure(const search_outliner *w, bool hung)
{
    sim_text text = sim_text_formatted("the engine of %s %s", name_of(w, w->end.node),
                                       hung                                ? "hangs"
                                       : sim_engine_deadlocked(w->cluster) ? "deadlocks"
                                                                           : "fails");
    const sim_event_kind input = w->end.cause == w->input.seq ? w->input.kind : SIM_EVENT_NOTE;
    if (input == SIM_EVENT_DELIVER)
        sim_text_format(&text, " on %s from %s", w->input.name, name_of(w, w->input.from));
    else if (input == SIM_EVENT_TIMER)
        sim_text_format(&text, " when its %s timer fires", w->input.name);
    else if (input == SIM_EVENT_REQUEST)
        sim_text_put(&text, " on a request");
    else if (input == SIM_EVENT_RESTART)
        sim_text_put(&text, " when it starts");
    else if (input == SIM_EVENT_DISK)
        sim_text_put(&text, " after a write to its disk");
    search_name_failure(w->out, text.at);
    sim_text_free(&text);
}

/* The last part begins after the faults, with the request or election that goes wrong. */
static void divide(const search_outliner *w, bool is_stuck)
{
    search_outline *out = w->out;
    const uint32_t fault = w->last_fault;
    const uint32_t start = is_stuck && w->probe_line > fault ? w->probe_line : w->last_start;
    const uint32_t line = start > fault ? start : fault + 1;
    out->failure_line = line < out->last_line ? line : out->last_line;
}

void search_outline_end(search_outliner *outliner, const search_verdict *verdict)
{
    search_outliner *w = outliner;
    search_outline *out = w->out;
    const bool is_violation = verdict->result == VERDICT_VIOLATION;
    if (verdict->result == VERDICT_PASSED)
        end_command(w);
    if (verdict->result == VERDICT_UNMET && verdict->line > out->last_line)
        out->last_line = verdict->line;
    list_stops(w);
    divide(w, verdict->result == VERDICT_STUCK);
    name_context(w, is_violation && w->end.cause ? w->end.cause : UINT64_MAX);
    if (is_violation)
        search_name_violation(out, w->cluster, w->end.node, w->end.index);
    else if (verdict->result == VERDICT_CRASH && w->end.node)
        name_engine_failure(w, verdict->hung);
    else if (search_is_finding(verdict->result) ||
             (verdict->result == VERDICT_UNMET && !*out->failure))
        search_name_verdict(out, verdict);
}
