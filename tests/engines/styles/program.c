/* program.c - the test engine behind the protocol, as a shared library (see style.h). */
#include "sim/base/memory.h"
#include "tests/engines/styles/json_values.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static node *nodes[SIM_NODES_MAX + 1]; /* by ID; NULL: it is not running */
static sim_text reply;
static sim_text *const out = &reply;

static uint64_t number(const sim_json *object, const char *key)
{
    return sim_json_get(object, key)->number;
}

static bool yes(const sim_json *object, const char *key)
{
    return sim_json_get(object, key)->kind == SIM_JSON_YES;
}

static bool is(const sim_json *object, const char *key, const char *text)
{
    return sim_json_same(sim_json_get(object, key)->text, text);
}

/* ---- the greeting ------------------------------------------------------------------------ */

static void put_capabilities(style_set set)
{
    static const struct {
        const char *words;
        style needs, unless; /* STYLE_COUNT: none */
    } all[] = {
        {"transfer change read snapshot lease_read learners demote joint pre_vote check_quorum "
         "disruption_guard timers",
         STYLE_COUNT, STYLE_COUNT},
        {"campaign step_down match shutdown", STYLE_COUNT, FEW_CALLS},
        {"batch_max batch_bytes_max pipeline_max inflight_bytes_max catch_up_rounds",
         STYLE_COUNT, NO_LIMITS},
        {"follower_reads", STYLE_COUNT, REDIRECTS_READS},
        {"forged", STYLE_COUNT, OPAQUE_MESSAGES},
        {"busy", BATCHES, STYLE_COUNT},
        {"applied", APPLY_PATH, STYLE_COUNT},
        {"answers", ANSWERS, STYLE_COUNT},
        {"storage_errors", STORAGE_ERRORS, STYLE_COUNT},
        {"blocking_writes", BLOCKING_WRITES, STYLE_COUNT},
    };
    sim_text_put(out, "\"can\":[");
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if ((all[i].needs != STYLE_COUNT && !style_has(set, all[i].needs)) ||
            style_has(set, all[i].unless))
            continue;
        for (const char *word = all[i].words; *word; word += strspn(word, " ")) {
            put_bytes(out, NULL, word, strcspn(word, " "));
            word += strcspn(word, " ");
        }
    }
    put_end(out, ']');
}

static void greet(void)
{
    static const char *const counts[] = {"appended", "durable", "applied"};
    const style_set set = style_declared(PROGRAM);
    sim_text_format(out,
                    "\"protocol\":1,\"name\":\"styled\",\"version\":\"STYLE=%" PRIu64 "\","
                    "\"processes\":\"one\",\"reset\":true,\"independent_nodes\":true,",
                    style_seed());
    put_text(out, "members_count", counts[style_members_count(set)]);
    put_yes(out, "synchronous_writes", style_has(set, SYNCHRONOUS));
    put_yes(out, "no_op", !style_has(set, NO_NOOP));
    put_yes(out, "always_pre_vote", style_has(set, ALWAYS_PRE_VOTE));
    put_yes(out, "always_checks_quorum", style_has(set, ALWAYS_CHECKS));
    put_yes(out, "always_guards_leader", style_has(set, ALWAYS_GUARDS));
    put_yes(out, "ordered_links", style_has(set, ORDERED_LINKS));
    put_yes(out, "stores_leader_as_vote", style_has(set, LEADER_AS_VOTE));
    put_message_types(out, set);
    put_capabilities(set);
    sim_text_put(out, "\"cannot\":[");
    if (style_has(set, OPAQUE_MESSAGES))
        put_text(out, NULL, "standard_messages");
    put_end(out, ']');
    sim_text_put(out, "\"sometimes\":[");
    for (const char *const *name = style_names(PROGRAM); *name; name++)
        put_text(out, NULL, *name);
    put_end(out, ']');
}

/* ---- actions ----------------------------------------------------------------------------- */

static void begin_action(const char *name)
{
    sim_text_char(out, '{');
    put_text(out, "do", name);
}

static void put_digest(const char *key, uint64_t digest)
{
    put_key(out, key);
    sim_text_char(out, '"');
    sim_text_u64(out, digest);
    sim_text_put(out, "\",");
}

static void put_save(node *n, const action *a)
{
    begin_action("save");
    put_number(out, "term", a->effect.as.hard_state.term);
    if (a->effect.as.hard_state.vote || !server_uses(n->server, SPARSE))
        put_text(out, "vote", n->names[a->effect.as.hard_state.vote]);
    if (a->commit)
        put_number(out, "commit", a->commit);
}

static void put_append(node *n, const action *a)
{
    const bool has_entries = a->effect.kind == RAFT_FX_APPEND;
    const bool repeats = a->before && server_uses(n->server, REWRITES);
    begin_action("append");
    put_number(out, "index", a->before_id.index + !repeats);
    put_entries(out, n, repeats ? a->before : NULL, has_entries ? a->effect.as.append.at : NULL,
                has_entries ? a->effect.as.append.n : 0);
}

static void put_snapshot(node *n, const action *a)
{
    const bool installs = a->effect.kind == RAFT_FX_SNAPSHOT_INSTALL;
    begin_action(installs ? "install" : "compact");
    put_entry_id(out, "last", a->effect.as.snapshot.last);
    put_digest("extra", a->digest);
    if (!installs)
        return;
    put_members(out, "members", n, &a->effect.as.snapshot.configuration);
    put_bytes(out, "data", a->bytes, a->bytes_n);
    if (a->effect.as.snapshot.keeps_log)
        put_yes(out, "keeps_log", true);
}

static void put_send(node *n, const action *a)
{
    server *s = n->server;
    const message *m = &a->message;
    begin_action("send");
    put_text(out, "to", n->names[m->body.to]);
    put_message(out, n, m);
    if (!a->effect.as.send.after_writes)
        put_text(out, "after", "nothing");
    else if (m->body.kind == RAFT_MSG_REQUEST_VOTE_REPLY && server_uses(s, AFTER_SAVE))
        put_text(out, "after", "save");
    else
        put_text(out, "after", "writes");
    if (a->effect.as.send.why && !server_uses(s, SPARSE))
        put_text(out, "why", a->effect.as.send.why);
}

static void put_timer(node *n, const raft_effect *e)
{
    const bool stops = e->kind == RAFT_FX_DISARM;
    begin_action("timer");
    put_text(out, "timer", raft_timer_name(stops ? e->as.disarm : e->as.arm.timer));
    if (stops) {
        put_yes(out, "stop", true);
    } else if (!server_uses(n->server, SPARSE)) {
        put_number(out, "min", e->as.arm.min);
        put_number(out, "max", e->as.arm.max);
    }
}

/* What an answer says beside its actions. */
typedef struct fields {
    uint64_t ticket; /* of the call */
    bool can_refuse;
    const char *refused, *ignored;
} fields;

/* A transfer has no ticket.  After its call, `transferring` and `leader` tell how it ends. */
static bool put_refusal(node *n, const raft_effect *e, fields *f)
{
    const uint64_t ticket = e->as.refuse.ticket;
    const char *why = raft_refusal_name(e->as.refuse.why);
    if (f->can_refuse && ticket == f->ticket &&
        (!ticket || !server_uses(n->server, REFUSAL_ACTION))) {
        server_uses(n->server, REFUSAL_FIELD);
        f->refused = why;
        return false;
    }
    if (!ticket)
        return false;
    begin_action("refuse");
    put_number(out, "ticket", ticket);
    put_text(out, "why", why);
    return true;
}

/* False: the protocol has no action for it. */
static bool put_action(node *n, const action *a, fields *f)
{
    const raft_effect *e = &a->effect;
    if (e->kind == RAFT_FX_HARD_STATE) {
        put_save(n, a);
    } else if (e->kind == RAFT_FX_TRUNCATE || e->kind == RAFT_FX_APPEND) {
        put_append(n, a);
    } else if (e->kind == RAFT_FX_SNAPSHOT_INSTALL || e->kind == RAFT_FX_COMPACT) {
        put_snapshot(n, a);
    } else if (e->kind == RAFT_FX_SEND) {
        put_send(n, a);
    } else if (e->kind == RAFT_FX_ARM || e->kind == RAFT_FX_DISARM) {
        put_timer(n, e);
    } else if (e->kind == RAFT_FX_READ_READY) {
        begin_action("ready");
        put_number(out, "ticket", e->as.read_ready.ticket);
        put_number(out, "index", e->as.read_ready.index);
    } else if (e->kind == RAFT_FX_DONE && e->as.done) {
        begin_action("done");
        put_number(out, "ticket", e->as.done);
        if (a->commit)
            put_number(out, "index", a->commit);
    } else {
        f->ignored = e->kind == RAFT_FX_IGNORED ? e->as.ignored : f->ignored;
        return e->kind == RAFT_FX_REFUSE && put_refusal(n, e, f);
    }
    return true;
}

static void put_reports(server *s)
{
    for (const applied *a = s->reports; a && a < s->reports + s->reports_n; a++) {
        const bool is_sparse = server_uses(s, SPARSE);
        begin_action(a->is_snapshot ? "restored" : "applied");
        put_number(out, "index", a->index);
        if (a->is_snapshot ? a->entry.data && !is_sparse : a->entry.kind == RAFT_ENTRY_COMMAND)
            put_bytes(out, "data", a->entry.data, a->entry.bytes);
        if (!a->is_snapshot && !is_sparse)
            put_number(out, "term", a->entry.term);
        if (server_uses(s, DIGESTS))
            put_digest("digest", a->digest);
        put_end(out, '}');
    }
}

static void put_wake(const server *s)
{
    begin_action("wake");
    put_number(out, "at", s->wake_at);
    put_end(out, '}');
}

static void put_errors(const server *s)
{
    for (uint32_t i = 0; i < s->errors.writes + s->errors.reads; i++) {
        begin_action("storage_error");
        put_text(out, "op", i < s->errors.writes ? "write" : "read");
        put_end(out, '}');
    }
}

static void put_halt(const server *s)
{
    begin_action("halt");
    put_yes(out, "abrupt", s->fate == DIES);
    put_end(out, '}');
}

static void put_actions(node *n, fields *f)
{
    server *s = n->server;
    const bool applies_first = s->reports_n && s->actions_n && server_uses(s, APPLIES_FIRST);
    sim_text_put(out, "\"do\":[");
    put_errors(s);
    if (applies_first)
        put_reports(s);
    for (size_t i = 0; i < s->actions_n; i++)
        if (put_action(n, &s->actions[i], f))
            put_end(out, '}');
    if (!applies_first)
        put_reports(s);
    if (s->wake_at)
        put_wake(s);
    for (const char *name; (name = server_next_shown(s));) {
        begin_action("sometimes");
        put_text(out, "name", name);
        put_end(out, '}');
    }
    if (s->fate != GOES_ON)
        put_halt(s);
    put_end(out, ']');
}

/* ---- the state --------------------------------------------------------------------------- */

static bool is_told(node *n, bool differs)
{
    return differs || !n->has_answered || !server_uses(n->server, ONLY_CHANGES);
}

static void put_match(node *n)
{
    const raft *r = n->server->core;
    sim_text_put(out, "\"match\":{");
    for (raft_set left = r->targets; left;) {
        const raft_id id = raft_set_pop(&left);
        put_number(out, n->names[id], raft_match(r, id));
    }
    put_end(out, '}');
}

static void put_state(node *n, bool transfers)
{
    server *s = n->server;
    raft_view now;
    const raft_view *before = &n->reported;
    raft_look(s->core, &now);
    now.role = server_role(s);
    now.commit = s->commit;
    if (is_told(n, now.role != before->role))
        put_text(out, "role", raft_role_name(now.role));
    if (is_told(n, now.term != before->term))
        put_number(out, "term", now.term);
    if (is_told(n, now.vote != before->vote))
        put_text(out, "vote", n->names[now.vote]);
    if (is_told(n, now.leader != before->leader))
        put_text(out, "leader", n->names[now.leader]);
    if (is_told(n, now.commit != before->commit))
        put_number(out, "commit", now.commit);
    if (is_told(n, !raft_configuration_equal(&now.configuration, &before->configuration)))
        put_members(out, "members", n, &now.configuration);
    if (is_told(n, transfers || now.transferring_to != before->transferring_to))
        put_text(out, "transferring", n->names[now.transferring_to]);
    if (now.role == RAFT_LEADER && !server_has(s, FEW_CALLS))
        put_match(n);
    n->reported = now;
    n->has_answered = true;
}

static void answer(node *n, const sim_json *call)
{
    const bool transfers = is(call, "call", "transfer");
    fields f = {.ticket = number(call, "ticket"),
                .can_refuse = transfers || sim_json_get(call, "ticket")->kind};
    server_end(n->server);
    server_meet_errors(n->server, is(call, "call", "start"));
    put_actions(n, &f);
    put_state(n, transfers);
    if (f.refused)
        put_text(out, "refused", f.refused);
    if (f.ignored)
        put_text(out, "ignored", f.ignored);
    if (server_uses(n->server, SPARSE))
        return;
    put_text(out, "call", sim_json_get(call, "call")->text);
    put_text(out, "node", sim_json_get(call, "node")->text);
}

/* ---- calls ------------------------------------------------------------------------------- */

static raft_config read_config(const node *n, const sim_json *call)
{
    const sim_json *limits = sim_json_get(call, "limits");
    const sim_json *election = sim_json_get(call, "election")->first;
    assert(election && election->next);
    return (raft_config){.id = read_name(n, sim_json_get(call, "node")),
                         .first = read_members(n, sim_json_get(call, "members")),
                         .election_min = election->number,
                         .election_max = election->next->number,
                         .heartbeat = number(call, "heartbeat"),
                         .batch_max = (uint32_t)number(limits, "batch_max"),
                         .batch_bytes_max = (uint32_t)number(limits, "batch_bytes_max"),
                         .pipeline_max = (uint32_t)number(limits, "pipeline_max"),
                         .inflight_bytes_max = (uint32_t)number(limits, "inflight_bytes_max"),
                         .catch_up_rounds = (uint32_t)number(limits, "catch_up_rounds"),
                         .drift_ppm = 100000, /* the protocol does not pass `clock_drift` */
                         .pre_vote = yes(call, "pre_vote"),
                         .check_quorum = yes(call, "check_quorum"),
                         .disruption_guard = yes(call, "disruption_guard"),
                         .lease_reads = yes(call, "lease_reads")};
}

static void begin_call(server *s, const sim_json *call)
{
    const sim_json *due = sim_json_get(call, "storage_errors");
    s->due_errors.writes = (uint32_t)number(due, "writes");
    s->due_errors.reads = (uint32_t)number(due, "reads");
    s->has_slow_disk = yes(call, "slow_disk");
    server_begin(s, number(call, "now"));
}

static node *start(const sim_json *call)
{
    node *n = sim_alloc(sizeof *n);
    const char **name = n->names;
    *name++ = "";
    for (const sim_json *each = sim_json_get(call, "nodes")->first; each; each = each->next)
        *name++ = each->text;
    server *s = n->server = server_new(PROGRAM, read_config(n, call), number(call, "seed"));
    for (name = n->names; *name; name++)
        *name = sim_arena_text(&s->lasting, *name, strlen(*name));
    begin_call(s, call);
    const sim_json *disk = sim_json_get(call, "disk");
    const sim_json *kept = sim_json_get(disk, "snapshot"), *data = sim_json_get(kept, "data");
    raft_event event = {.kind = RAFT_EV_START};
    event.as.start.term = number(disk, "term");
    event.as.start.vote = read_name(n, sim_json_get(disk, "vote"));
    event.as.start.snapshot = (raft_snapshot){read_entry_id(sim_json_get(kept, "last")),
                                              read_members(n, sim_json_get(kept, "members")),
                                              (const uint8_t *)data->text, data->n};
    event.as.start.entries = read_entries(n, sim_json_get(disk, "entries"));
    event.as.start.n = sim_json_get(disk, "entries")->n;
    server_start(s, &event, number(disk, "commit"),
                 strtoull(sim_json_get(kept, "extra")->text, NULL, 10));
    return nodes[s->core->id] = n;
}

static raft_event read_change(const node *n, const sim_json *call)
{
    static const char *const words[] = {"add_voter",   "add_learner", "promote", "remove",
                                        "reconfigure", "leave",       "demote"};
    raft_change what = 0;
    while (!is(call, "change", words[what]))
        what++;
    return (raft_event){.kind = RAFT_EV_CHANGE,
                        .as.change = {number(call, "ticket"), what,
                                      read_name(n, sim_json_get(call, "who")),
                                      read_members(n, sim_json_get(call, "members"))}};
}

/* A library may store the members that it is given, so they must be those that it has itself.
 */
static raft_event read_snapshot(const node *n, const sim_json *call)
{
    const sim_json *data = sim_json_get(call, "data");
    const raft_index index = read_entry_id(sim_json_get(call, "last")).index;
    const raft_configuration given = read_members(n, sim_json_get(call, "members"));
    if (!raft_configuration_equal(&given,
                                  &raft_history_find(&n->server->core->configs, index)->c))
        put_text(out, "failed", "the members of a snapshot are not those at its last entry");
    return (raft_event){.kind = RAFT_EV_SNAPSHOT,
                        .as.snapshot = {index, (const uint8_t *)data->text, data->n}};
}

static raft_event read_event(const node *n, const sim_json *call)
{
    const uint64_t ticket = number(call, "ticket");
    if (is(call, "call", "written"))
        return (raft_event){.kind = RAFT_EV_PERSISTED,
                            .as.persisted = read_entry_id(sim_json_get(call, "last"))};
    if (is(call, "call", "timer"))
        return (raft_event){.kind = RAFT_EV_TIMER, .as.timer = is(call, "timer", "heartbeat")};
    if (is(call, "call", "propose"))
        return (raft_event){
            .kind = RAFT_EV_PROPOSE,
            .as.propose = {ticket, read_command(n, sim_json_get(call, "data"))}};
    if (is(call, "call", "read"))
        return (raft_event){.kind = RAFT_EV_READ, .as.read = {ticket, yes(call, "lease")}};
    if (is(call, "call", "transfer"))
        return (raft_event){.kind = RAFT_EV_TRANSFER,
                            .as.transfer = read_name(n, sim_json_get(call, "to"))};
    if (is(call, "call", "change"))
        return read_change(n, call);
    if (is(call, "call", "snapshot"))
        return read_snapshot(n, call);
    return (raft_event){.kind = is(call, "call", "campaign") ? RAFT_EV_CAMPAIGN
                                                             : RAFT_EV_STEP_DOWN};
}

static void stop(node **place)
{
    if (!*place)
        return;
    server_free((*place)->server);
    free(*place);
    *place = NULL;
}

static void serve_node(const sim_json *call)
{
    raft_id id = 1;
    while (!nodes[id] || !is(call, "node", nodes[id]->names[id]))
        if (++id > SIM_NODES_MAX)
            return; /* `stop` for a node whose start has failed */
    node *n = nodes[id];
    if (is(call, "call", "stop")) {
        stop(&nodes[id]);
        return;
    }
    server *s = n->server;
    raft_event event = {.kind = RAFT_EV_RECEIVE};
    begin_call(s, call);
    if (is(call, "call", "receive")) {
        const message m = read_message(n, call);
        const raft_event input = {.kind = RAFT_EV_RECEIVE, .as.receive = &m.body};
        if (!yes(call, "more") && server_would_skip(s, &input))
            server_skip(s, &input);
        else
            server_receive(s, &m);
    } else if (is(call, "call", "wake") || is(call, "call", "shutdown")) {
        server_wake(s);
    } else {
        event = read_event(n, call);
        server_input(s, &event);
    }
    if (server_waits(s, &event)) {
        sim_text_put(out, "\"do\":[");
        put_wake(s);
        put_end(out, ']');
    } else if (!yes(call, "more")) {
        answer(n, call);
    }
}

__attribute__((visibility("default"))) const char *
wavetank_line(const char *line, size_t length, size_t *answer_length);
const char *wavetank_line(const char *line, size_t length, size_t *answer_length)
{
    static sim_arena arena;
    sim_arena_clear(&arena);
    const sim_json *call = sim_json_read(sim_arena_text(&arena, line, length), length, &arena);
    sim_text_clear(out);
    sim_text_char(out, '{');
    if (sim_json_get(call, "node")->kind && !is(call, "call", "start"))
        serve_node(call);
    else if (is(call, "call", "start"))
        answer(start(call), call);
    else if (is(call, "call", "hello"))
        greet();
    else /* reset */
        for (int id = 1; id <= SIM_NODES_MAX; id++)
            stop(&nodes[id]);
    put_end(out, '}');
    out->at[--out->len] = '\0';
    *answer_length = out->len;
    return out->at;
}
