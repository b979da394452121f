/* judge.c - a trace's records as the events that they were, for the checkers. */
#include "traces/judge.h"

#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "sim/sim.h"
#include "traces/model/data.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

typedef struct judge {
    const trace *t;
    const char *names[SIM_NODES_MAX + 2]; /* by id, ended by a NULL */
    sim_entry *entries;
    size_t entries_capacity;
    uint64_t *hashes;
    size_t hashes_capacity;
} judge;

/* ---- values ------------------------------------------------------------------------------ */

static sim_id node_of(const judge *j, const char *name)
{
    return (sim_id)(trace_node_of(j->t, name) + 1);
}

static sim_entry_id point_of(const trace_value *v)
{
    const char *end;
    sim_entry_id p = {0};
    if (v && v->kind == TRACE_TEXT && !trace_parse_point(v->text, &p, &end))
        p = (sim_entry_id){0};
    return p;
}

static bool is_yes(const trace_event *e, const char *name)
{
    return trace_text_is(e, name, "yes");
}

static const char *text_or_null(const trace_event *e, const char *name)
{
    return trace_value_of(e, name) ? trace_text_of(e, name) : NULL;
}

static sim_role role_of(const char *name)
{
    for (uint32_t i = 0; i < SIM_ROLE_COUNT; i++)
        if (strcmp(sim_role_name((sim_role)i), name) == 0)
            return (sim_role)i;
    return SIM_FOLLOWER;
}

static sim_membership members_of(const judge *j, const char *text)
{
    sim_membership m = {0};
    if (!sim_membership_parse(text, strlen(text), j->names, &m))
        m = (sim_membership){0};
    return m;
}

static uint64_t hash_of(const char *text)
{
    uint64_t hash = 0;
    return trace_parse_hash(text, &hash) ? hash : 0;
}

/* ---- what kinds need --------------------------------------------------------------------- */

static const char *after_word(const char *s, const char *word)
{
    const size_t n = strlen(word);
    return strncmp(s, word, n) == 0 && (s[n] == ' ' || !s[n]) ? s + n : NULL;
}

static sim_entry entry_of(const char *text)
{
    trace_entry at = {.kind_and_text = ""};
    const bool fits = trace_parse_entry(text, &at);
    assert(fits); /* the reader has seen it */
    (void)fits;
    const char *s = at.kind_and_text, *data = NULL;
    sim_entry e = {.term = at.at.term, .checksum = sim_hash_bytes(1, s, strlen(s))};
    for (uint32_t kind = 0; kind < SIM_ENTRY_KIND_COUNT && !data; kind++) {
        data = after_word(s, sim_entry_kind_name((sim_entry_kind)kind));
        e.kind = (uint8_t)kind;
    }
    if (data && *data) { /* between the quotes; names and members have nothing to escape */
        e.data = (const uint8_t *)data + 2;
        e.bytes = (uint32_t)strlen(data) - 3;
    }
    return e;
}

static void read_append(judge *j, const trace_event *e, sim_event *n)
{
    const trace_value *v = trace_value_of(e, "entries");
    j->entries = sim_grow(j->entries, &j->entries_capacity, v->n, sizeof *j->entries);
    for (uint32_t i = 0; i < v->n; i++)
        j->entries[i] = entry_of(v->texts[i]);
    n->as.append.index = trace_number_of(e, "index");
    n->as.append.entries = j->entries;
    n->as.append.n = v->n;
}

static void read_apply(judge *j, const trace_event *e, sim_event *n)
{
    const trace_value *v = trace_value_of(e, "hashes");
    n->as.apply.from = trace_number_of(e, "from");
    n->as.apply.to = trace_number_of(e, "to");
    n->as.apply.session = trace_number_of(e, "session");
    n->as.apply.serial = trace_number_of(e, "serial");
    n->as.apply.took = is_yes(e, "took");
    n->as.apply.wrong = text_or_null(e, "wrong");
    if (!v || v->n != n->as.apply.to - n->as.apply.from + 1)
        return;
    j->hashes = sim_grow(j->hashes, &j->hashes_capacity, v->n, sizeof *j->hashes);
    for (uint32_t i = 0; i < v->n; i++)
        j->hashes[i] = hash_of(v->texts[i]);
    n->as.apply.hashes = j->hashes;
}

/* What a message's sender promises, by the names of the thesis's figures. */
static sim_claim claim_of(const judge *j, const trace_event *e)
{
    const char *type = trace_text_of(e, "type");
    if (strncmp(type, "PreVote", strlen("PreVote")) == 0)
        return (sim_claim){.kind = SIM_CLAIM_FUTURE};
    if (strcmp(type, "RequestVote") == 0)
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = node_of(j, trace_text_of(e, "from"))};
    if (strcmp(type, "RequestVoteReply") == 0 && is_yes(e, "granted"))
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = node_of(j, trace_text_of(e, "to"))};
    if (strcmp(type, "AppendEntriesReply") == 0 && is_yes(e, "ok"))
        return (sim_claim){.kind = SIM_CLAIM_HOLDS, .last = trace_number_of(e, "match")};
    if (strcmp(type, "InstallSnapshotReply") == 0 && is_yes(e, "done"))
        return (sim_claim){.kind = SIM_CLAIM_HOLDS,
                           .last = point_of(trace_value_of(e, "last")).index};
    return (sim_claim){0};
}

static void read_snapshot(const trace_event *e, sim_event *n)
{
    n->as.snapshot.op = trace_text_of(e, "op");
    n->as.snapshot.last = point_of(trace_value_of(e, "point"));
    n->as.snapshot.bytes = trace_number_of(e, "bytes");
    n->as.snapshot.hash = hash_of(trace_text_of(e, "hash"));
    n->as.snapshot.wrong = text_or_null(e, "wrong");
}

static void read_request(const trace_event *e, sim_event *n)
{
    n->as.request.id = trace_number_of(e, "id");
    n->as.request.session = trace_number_of(e, "session");
    n->as.request.linearizable = is_yes(e, "linearizable");
    n->as.request.status = trace_text_is(e, "status", "ok") ? SIM_STATUS_OK : SIM_STATUS_FAILED;
    n->as.request.point = point_of(trace_value_of(e, "at"));
}

/* ---- the state --------------------------------------------------------------------------- */

static uint64_t state_number(const trace_event *e, const char *name)
{
    const trace_value *v = trace_state_of(e, name);
    return v ? v->number : 0;
}

static const char *state_text(const trace_event *e, const char *name)
{
    const trace_value *v = trace_state_of(e, name);
    return v ? v->text : "";
}

static void read_state(const judge *j, const trace_event *e, sim_state *s)
{
    static const struct {
        const char *name;
        uint32_t bit;
    } bits[] = {{"last", SIM_STATE_LAST},
                {"durable", SIM_STATE_DURABLE},
                {"snapshot", SIM_STATE_SNAPSHOT}};
    for (size_t i = 0; i < sizeof bits / sizeof *bits; i++)
        if (trace_state_of(e, bits[i].name))
            s->changed |= bits[i].bit;
    s->last = point_of(trace_state_of(e, "last"));
    s->snapshot = point_of(trace_state_of(e, "snapshot"));
    s->durable = state_number(e, "durable");
    if (e->kind != SIM_EVENT_RESTART)
        return;
    s->term = state_number(e, "term");
    s->commit = state_number(e, "commit");
    s->applied = state_number(e, "applied");
    s->vote = node_of(j, state_text(e, "vote"));
    s->config = members_of(j, state_text(e, "config"));
}

static void read_event(judge *j, const trace_event *e, sim_message *m, sim_event *n)
{
    *n = (sim_event){.seq = e->seq, .kind = e->kind, .node = node_of(j, e->node)};
    if (e->state_n)
        read_state(j, e, &n->state);
    switch ((int)e->kind) {
    case SIM_EVENT_SEND:
        *m = (sim_message){.to = node_of(j, trace_text_of(e, "to")),
                           .term = trace_number_of(e, "term")};
        n->as.message.message = m;
        n->as.message.forged = is_yes(e, "forged");
        n->as.message.claim = claim_of(j, e);
        if (n->as.message.forged && trace_value_of(e, "entries")) {
            const sim_field entries = {.kind = SIM_FIELD_ENTRIES,
                                       .number = point_of(trace_value_of(e, "prev")).index + 1,
                                       .n = trace_value_of(e, "entries")->n};
            sim_check_forged_field(&n->as.message.claim, &entries);
        }
        break;
    case SIM_EVENT_ROLE:
        n->as.role.to = role_of(trace_text_of(e, "to"));
        break;
    case SIM_EVENT_TERM:
        n->as.term.to = trace_number_of(e, "to");
        break;
    case SIM_EVENT_VOTE:
        n->as.vote.candidate = node_of(j, trace_text_of(e, "candidate"));
        break;
    case SIM_EVENT_APPEND:
        read_append(j, e, n);
        break;
    case SIM_EVENT_TRUNCATE:
        n->as.truncate.index = trace_number_of(e, "index");
        break;
    case SIM_EVENT_COMMIT:
        n->as.range.to = trace_number_of(e, "to");
        break;
    case SIM_EVENT_APPLY:
        read_apply(j, e, n);
        break;
    case SIM_EVENT_SNAPSHOT:
        read_snapshot(e, n);
        break;
    case SIM_EVENT_CONFIG:
        n->as.config.now = members_of(j, trace_text_of(e, "members"));
        break;
    case SIM_EVENT_DISK:
        n->as.disk.op = trace_text_of(e, "op");
        n->as.disk.write = trace_number_of(e, "write");
        break;
    case SIM_EVENT_RESTART:
        n->as.lifecycle.how = text_or_null(e, "how");
        break;
    case SIM_EVENT_REQUEST:
    case SIM_EVENT_RESPONSE:
        read_request(e, n);
        break;
    default:
        break;
    }
}

/* ---- what a recording lacks -------------------------------------------------------------- */

/* need: "apply", or "apply.hashes" when one of them must have that field.  Of `append` all must
 * be there. */
static bool has(const trace *t, const char *need, size_t len)
{
    if (t->incomplete_log && strncmp(need, "append", len) == 0)
        return false;
    const char *dot = memchr(need, '.', len);
    const size_t kind_len = dot ? (size_t)(dot - need) : len;
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        const char *kind = sim_event_kind_name(e->kind);
        if (strlen(kind) != kind_len || memcmp(kind, need, kind_len) != 0)
            continue;
        for (uint32_t k = 0; dot && k < e->values_n; k++)
            if (strlen(e->values[k].name) == len - kind_len - 1 &&
                memcmp(e->values[k].name, dot + 1, len - kind_len - 1) == 0)
                return true;
        if (!dot)
            return true;
    }
    return false;
}

/* The first of the needs, which have a blank between them, that the trace does not fill. */
static const char *first_lack(const trace *t, const char *needs, size_t *len)
{
    for (const char *s = needs; *s; s += *len, s += *s == ' ') {
        *len = strcspn(s, " ");
        if (!has(t, s, *len))
            return s;
    }
    return NULL;
}

static void leave_out(const trace *t, sim_check *c, trace_judgement *out)
{
    for (size_t i = 0; sim_invariants[i].name; i++) {
        size_t len = 0;
        const char *lack = first_lack(t, sim_invariants[i].needs, &len);
        if (!lack)
            continue;
        sim_check_leave_out(c, i);
        out->lacks[i].need = lack;
        out->lacks[i].len = (int)len;
    }
    out->by_logs = t->without_disks;
    if (t->without_disks)
        sim_check_without(c, SIM_EVENT_DISK);
    if (!t->header.members_count && !has(t, "config", strlen("config")))
        sim_check_without(c, SIM_EVENT_CONFIG);
}

/* ---- judging ----------------------------------------------------------------------------- */

/* The invariant of the trace's own `violation` event, or NULL. */
static const char *stored_violation(const trace *t)
{
    for (uint64_t i = 0; i < t->events_n; i++)
        if (t->events[i].kind == SIM_EVENT_VIOLATION)
            return trace_text_of(&t->events[i], "invariant");
    return NULL;
}

bool trace_judge(const trace *t, trace_judgement *out)
{
    judge j = {.t = t};
    *out = (trace_judgement){.at = NULL};
    for (uint32_t i = 0; i < t->header.nodes_n; i++)
        j.names[i + 1] = t->header.nodes[i];
    sim_membership first = {.voters = sim_first_nodes(t->header.nodes_n)};
    if (t->header.members)
        first = members_of(&j, t->header.members);
    sim_pool *pool = sim_pool_new(NULL);
    sim_check *c = sim_check_new(pool, t->header.nodes_n, j.names, &first);
    sim_check_members(c, t->header.members_count);
    /* A run may have gone on past an early finding, to the violation that it expected. */
    if (stored_violation(t) || trace_is_recording(t))
        sim_check_await(c, stored_violation(t));
    if (trace_is_recording(t))
        leave_out(t, c, out);
    for (uint64_t i = 0; i < t->events_n && !out->at; i++) {
        sim_message m;
        sim_event n;
        read_event(&j, &t->events[i], &m, &n);
        if (n.node && !sim_check_event(c, &n))
            out->at = &t->events[i];
    }
    if (sim_check_raise_deferred(c))
        out->at = &t->events[sim_check_violation(c)->other_seq - 1];
    if (out->at)
        out->found = *sim_check_violation(c);
    sim_pool_free(pool);
    free(j.entries);
    free(j.hashes);
    return !out->at;
}

static trace_value text_value(trace *t, const char *name, const char *text)
{
    return (trace_value){
        .name = name, .kind = TRACE_TEXT, .text = trace_keep(t, text, strlen(text))};
}

void trace_mark_violation(trace *t)
{
    trace_judgement j;
    if (stored_violation(t) || trace_judge(t, &j))
        return;
    const sim_check_finding *f = &j.found;
    const trace_value values[] = {
        text_value(t, "invariant", f->invariant),
        text_value(t, "cite", f->cite),
        text_value(t, "one", f->one),
        text_value(t, "other", f->other),
        {.name = "one_seq", .kind = TRACE_NUMBER, .number = f->one_seq},
        {.name = "other_seq", .kind = TRACE_NUMBER, .number = f->other_seq},
    };
    enum { N = sizeof values / sizeof *values };
    trace_value *kept = sim_arena_take(&t->arena, sizeof values);
    memcpy(kept, values, sizeof values);
    trace_event e = *j.at;
    e.kind = SIM_EVENT_VIOLATION;
    e.cause = j.at->seq;
    e.values = kept;
    e.values_n = N;
    e.state = NULL;
    e.state_n = 0;
    trace_insert(t, j.at->seq, &e);
}
