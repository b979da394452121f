/* contract.c - checks the node IDs, enums and counts of an answer (see contract.h).
 *
 * Each check returns true, or describes the mistake with refuse() and returns false.  So
 * `return is_right || refuse(...)` is the usual form.  Most mistakes are the adapter's.  Where
 * the library itself can have asked for the impossible, the refusal also sets `may_be_true`. */
#include "sim/engines/outside/contract.h"
#include "sim/outbox.h"

#include <inttypes.h>
#include <string.h>

static const char negative[] = ", perhaps by a negative count";

/* Says what the engine did, then in which call, then `rest`.  Returns false. */
SIM_COLD static bool refuse(outside_call *c, const char *rest, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
SIM_COLD static bool refuse(outside_call *c, const char *rest, const char *format, ...)
{
    SIM_TEXT_FORMAT_REST(&c->mistake, format);
    if (!c->is_program)
        sim_text_format(&c->mistake, " in %s() of %s", c->function, c->node);
    sim_text_put(&c->mistake, rest);
    return false;
}

outside_call outside_call_of(const sim_engine *engine, const sim_engine_config *config,
                             outside_commands *commands)
{
    outside_call call = {
        .engine = engine, .commands = commands, .node = config->names[config->id]};
    while (config->names[call.nodes + 1])
        call.nodes++;
    return call;
}

sim_disk_kind outside_call_disk(const outside_call *call)
{
    return sim_disk_kind_of(call->engine, call->has_folder ? NULL : "");
}

void outside_call_starts(outside_call *call, sim_id node, const sim_start_details *details,
                         sim_set *started)
{
    call->has_folder = details && details->folder;
    call->loads = sim_has(*started, node) && outside_call_disk(call).shows_memory;
    *started |= sim_one(node);
}

/* ---- nodes and roles ------------------------------------------------------------------- */

SIM_COLD static bool refuse_node(outside_call *c, const char *does, sim_id id)
{
    /* An adapter that does not translate the IDs fails at the start. */
    c->may_be_true |= strcmp(c->function, "start") != 0;
    refuse(c, "", "%s node %u", does, id);
    sim_text_format(&c->mistake, ": there are 1 to %u", c->nodes);
    if (id == UINT8_MAX)
        sim_text_put(&c->mistake, ", and nobody is 0, not -1");
    return false;
}

static inline bool check_node(outside_call *c, const char *does, sim_id id)
{
    return id <= c->nodes || refuse_node(c, does, id);
}

static inline bool check_members(outside_call *c, sim_set members)
{
    const sim_set unknown = members & ~sim_first_nodes(c->nodes);
    return !unknown || refuse_node(c, "has a membership with", sim_next(unknown, 0));
}

static bool check_membership(outside_call *c, const sim_membership *m)
{
    return check_members(c, m->voters | m->outgoing | m->learners);
}

static inline bool check_role(outside_call *c, unsigned role)
{
    return role < SIM_ROLE_COUNT ||
           refuse(c, ": sim_role has no such value", "reports the role %u", role);
}

static bool check_view(outside_call *c, const sim_view *v, sim_catch_up catch_up)
{
    return check_role(c, v->role) && check_node(c, "votes for", v->vote) &&
           check_node(c, "reports as its leader", v->leader) &&
           check_members(c, v->voters | v->outgoing | v->learners) &&
           (v->role != SIM_LEADER ||
            (check_node(c, "transfers its leadership to", v->transferring_to) &&
             check_node(c, "waits for the catch-up of", catch_up.who)));
}

/* ---- entries and messages -------------------------------------------------------------- */

/* A senseless entry may be the library's doing, because it may read beyond its log. */
static bool check_entries(outside_call *c, const char *does, const sim_entry *at, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        const sim_entry *e = &at[i];
        if (e->kind >= SIM_ENTRY_KIND_COUNT) {
            c->may_be_true = true;
            return refuse(c, ": sim_entry_kind has no such value", "%s an entry of kind %u",
                          does, e->kind);
        }
        if (e->kind != SIM_ENTRY_NOOP && e->bytes &&
            (!e->data || e->bytes > OUTSIDE_BYTES_MAX)) {
            c->may_be_true = true;
            return refuse(c, e->data ? negative : ", and its data is NULL",
                          "%s an entry of %u bytes", does, e->bytes);
        }
    }
    return true;
}

/* Whether the value has a pointer or a count, by which the cluster reads further memory. */
static bool refers_to_memory(sim_value_kind kind)
{
    return kind != SIM_VALUE_NUMBER && kind != SIM_VALUE_YESNO && kind != SIM_VALUE_POINT;
}

static bool check_message_value(outside_call *c, const sim_message *m,
                                const sim_message_type *type, const sim_message_value *v)
{
    const char *bytes = (const char *)m;
    if (v->kind == SIM_VALUE_MEMBERS) {
        const char *text;
        memcpy((void *)&text, bytes + v->beside, sizeof text);
        return text || refuse(c, "", "sends a %.*s whose text for '%s' is NULL",
                              SIM_SHORTENED(type->name, 40), v->name);
    }
    const bool has_entries = v->kind == SIM_VALUE_ENTRIES;
    uint32_t n;
    memcpy(&n, bytes + v->offset, sizeof n);
    if (n > (has_entries ? (m->bytes - type->bytes) / sizeof(sim_entry) : m->bytes))
        return refuse(c, ": they do not fit", "sends a %.*s of %u bytes with %u %s",
                      SIM_SHORTENED(type->name, 40), m->bytes, n,
                      has_entries ? "entries" : "bytes of data");
    return !has_entries || check_entries(c, "sends", (const void *)(bytes + type->bytes), n);
}

/* The cluster reads messages by the table of their types, and gives their memory back. */
static bool check_message(outside_call *c, const sim_message *m)
{
    if (!m)
        return refuse(c, ": does that call sim_outbox_begin()?",
                      "sends what it has sent before,");
    if (m->type >= c->engine->type_count) {
        refuse(c, "", "sends a message of type %u", m->type);
        sim_text_format(&c->mistake, ", and its table has %u types", c->engine->type_count);
        return false;
    }
    const sim_message_type *type = &c->engine->types[m->type];
    const bool has_receiver = m->to && m->to <= c->nodes;
    if (!has_receiver || m->from > c->nodes) {
        c->may_be_true = true;
        sim_text_format(&c->mistake, "sends a %.*s ", SIM_SHORTENED(type->name, 40));
        if (c->is_program)
            return refuse(c, "", "to nobody");
        return has_receiver ? refuse_node(c, "from", m->from) : refuse_node(c, "to", m->to);
    }
    if (m->bytes < type->bytes || m->bytes > OUTSIDE_BYTES_MAX) {
        refuse(c, "", "sends a %.*s of %u bytes", SIM_SHORTENED(type->name, 40), m->bytes);
        sim_text_format(&c->mistake, ", and its table says %zu", type->bytes);
        return false;
    }
    for (const sim_message_value *v = type->values; v->name; v++)
        if (refers_to_memory(v->kind) && !check_message_value(c, m, type, v))
            return false;
    return true;
}

/* ---- actions --------------------------------------------------------------------------- */

/* The cluster indexes its timers by that number, and asserts that it can choose a delay.  A
 * delay that comes from a negative number would overflow the node's clock. */
static bool check_timer(outside_call *c, const sim_action *a)
{
    if (a->timer >= SIM_TIMER_COUNT)
        return refuse(c, ": known are election, heartbeat", "names the timer %u", a->timer);
    return a->kind != SIM_DO_ARM || (a->min <= a->max && a->max <= INT64_MAX / 2) ||
           refuse(c, "", "asks for a timer of at least %" PRIu64 " and at most %" PRIu64 " us",
                  a->min, a->max);
}

static bool check_index(outside_call *c, const char *does, uint64_t index)
{
    return index || refuse(c, ": a log begins at index 1", "%s at index 0", does);
}

static bool check_append(outside_call *c, const sim_action *a)
{
    if (!a->n)
        return refuse(c, "", "appends 0 entries");
    if (a->n > OUTSIDE_BYTES_MAX / sizeof *a->entries) {
        c->may_be_true = true;
        return refuse(c, negative, "appends %u entries", a->n);
    }
    if (a->total == SIM_UNSAVED && !c->is_program &&
        (c->engine->preempt || outside_call_disk(c).can_block))
        return refuse(c, "", "uses SIM_UNSAVED, which is only for programs,");
    if (!a->entries)
        return refuse(c, ", and their address is NULL", "appends %u entries", a->n);
    return check_index(c, "appends", a->index) && check_entries(c, "appends", a->entries, a->n);
}

static bool check_chunk(outside_call *c, const sim_action *a)
{
    if (a->n_bytes > OUTSIDE_BYTES_MAX) {
        c->may_be_true = true; /* the library's snapshot may be empty */
        return refuse(c, negative, "stores %u bytes of a snapshot", a->n_bytes);
    }
    if (a->n_bytes && !a->bytes)
        return refuse(c, ", and their address is NULL", "stores %u bytes of a snapshot",
                      a->n_bytes);
    return true;
}

static bool check_refusal(outside_call *c, const sim_action *a)
{
    if (!a->text)
        return refuse(c, "", "refuses a request with the text NULL");
    return a->leader <= c->nodes || strcmp(a->text, "not_leader") != 0 ||
           refuse_node(c, "redirects a request to", a->leader);
}

static bool check_stop(outside_call *c, const sim_thread_stop *stop)
{
    if (!c->engine->preempt) {
        c->contradiction = CONTRADICTS_DECLARATION;
        return refuse(c,
                      c->is_program ? ", but has no 'preempt' in the greeting's 'can'"
                                    : ", but has no preempt()",
                      "stops a thread");
    }
    return (stop && (stop->stack || !stop->stack_n)) ||
           refuse(c, "", "stops a thread, and its description or its stack is NULL");
}

static bool check_no_place(outside_call *c)
{
    if (strcmp(c->function, "preempt") == 0)
        return true;
    c->contradiction = CONTRADICTS_ANSWER;
    return refuse(c, ", but was not asked for 'preempt'", "says 'no_place'");
}

static bool check_storage_error(outside_call *c, bool is_read)
{
    uint32_t *pending = is_read ? &c->errors.reads : &c->errors.writes;
    if (*pending) {
        --*pending;
        c->has_had_error = true;
        return true;
    }
    c->contradiction = CONTRADICTS_ANSWER;
    return refuse(c, ", but no such error was due", "reports a failed %s",
                  is_read ? "read" : "write");
}

static bool check_sync(outside_call *c)
{
    if (outside_call_disk(c).reports_syncs)
        return true;
    c->contradiction = CONTRADICTS_DECLARATION;
    return refuse(c, c->has_folder ? ", but lacks the capability syncs" : ", but has no folder",
                  "reports a sync");
}

/* A library may halt after a storage error, if it then neither writes nor sends.  A halt
 * without such an error is the library's own stop if it gives a reason.  Any other is a mistake
 * in the answer. */
static bool check_halt(outside_call *c, const sim_actions *todo, uint32_t at)
{
    bool goes_on = todo->writes > at;
    for (uint32_t i = at; i < todo->n; i++)
        goes_on |= todo->at[i].kind == SIM_DO_SEND;
    if (c->has_had_error && !goes_on)
        return true;
    const char *why = todo->at[at].text;
    c->is_own_stop = !c->has_had_error && why && *why;
    if (c->is_own_stop)
        return refuse(c, "", "halts without a storage error: %.*s", (int)strcspn(why, "\n"),
                      why);
    c->contradiction = CONTRADICTS_ANSWER;
    return refuse(c,
                  goes_on ? ", but then writes or sends"
                          : ", but has had no storage error since its start",
                  "halts");
}

static bool check_action(outside_call *c, const sim_action *a)
{
    switch (a->kind) {
    case SIM_DO_SEND:
        return check_message(c, a->message);
    case SIM_DO_ARM:
    case SIM_DO_DISARM:
        return check_timer(c, a);
    case SIM_DO_HARD_STATE:
        return check_node(c, "votes for", a->vote);
    case SIM_DO_APPEND:
        return check_append(c, a);
    case SIM_DO_TRUNCATE:
        return check_index(c, a->n == SIM_OUTBOX_IMPLIED ? "appends" : "cuts its log",
                           a->index);
    case SIM_DO_SNAPSHOT_CHUNK:
        return check_chunk(c, a);
    case SIM_DO_SNAPSHOT_INSTALL:
    case SIM_DO_COMPACT:
    case SIM_DO_MEMBERSHIP:
        return check_membership(c, &a->membership);
    case SIM_DO_ROLE:
        return check_role(c, a->from) && check_role(c, a->to);
    case SIM_DO_REFUSE:
        return check_refusal(c, a);
    case SIM_DO_FAILED:
        return a->text || refuse(c, "", "reports a failure with the text NULL");
    case SIM_DO_PREEMPTED:
        return check_stop(c, a->stop);
    case SIM_DO_NO_PLACE:
        return check_no_place(c);
    case SIM_DO_SAVE_ENTRIES:
        return c->is_program || refuse(c, "", "saves entries that it has not appended");
    case SIM_DO_SYNC:
        return check_sync(c);
    case SIM_DO_WRITE_ERROR:
    case SIM_DO_READ_ERROR:
        return check_storage_error(c, a->kind == SIM_DO_READ_ERROR);
    case SIM_DO_HALT:   /* check_actions() sees what follows it */
    case SIM_DO_COMMIT: /* the checkers judge indexes, and an unknown ticket is ignored */
    case SIM_DO_ACCEPT:
    case SIM_DO_READ_READY:
    case SIM_DO_DONE:
    case SIM_DO_IGNORED:
    case SIM_DO_WAKE:
    case SIM_DO_REPLACE_EXTRAS:
    case SIM_DO_WANT_SNAPSHOT:
        break;
    }
    return true; /* the cluster skips a kind that it does not know */
}

static bool check_actions(outside_call *c, const sim_actions *todo)
{
    if (!todo)
        return refuse(c, "", "returns NULL from outbox()");
    for (uint32_t i = 0; i < todo->n; i++)
        if (!check_action(c, &todo->at[i]) ||
            (todo->at[i].kind == SIM_DO_HALT && !check_halt(c, todo, i)))
            return false;
    return true;
}

static bool check_meaning(outside_call *c, const sim_action *a)
{
    if (a->kind == SIM_DO_SEND && c->engine->message_claim) {
        const sim_claim claim = c->engine->message_claim(a->message);
        return claim.kind != SIM_CLAIM_VOTE ||
               check_node(c, "sends a message whose claim is a vote for", claim.who);
    }
    sim_membership m;
    if (a->kind != SIM_DO_APPEND)
        return true;
    for (uint32_t i = 0; i < a->n; i++)
        if (sim_engine_membership(c->engine, &a->entries[i], &m) && !check_membership(c, &m))
            return false;
    return true;
}

bool outside_check_meanings(outside_call *c, const sim_actions *todo)
{
    for (uint32_t i = 0; i < todo->n; i++)
        if (!check_meaning(c, &todo->at[i]))
            return false;
    return true;
}

/* ---- reports --------------------------------------------------------------------------- */

static bool check_reports(outside_call *c, const sim_library_report *reports, uint32_t n)
{
    if (n > OUTSIDE_BYTES_MAX / sizeof *reports || (n && !reports))
        return refuse(c, reports ? negative : ", and their address is NULL", "makes %u reports",
                      n);
    for (uint32_t i = 0; i < n; i++) {
        const sim_library_report *r = &reports[i];
        if (!r->name &&
            (r->kind == SIM_LIBRARY_ASSERTION_FAILED || r->kind == SIM_LIBRARY_REACHED))
            return refuse(c, "", "makes a report with the name NULL");
    }
    return true;
}

/* ---- the whole answer ------------------------------------------------------------------ */

bool outside_check_answer(outside_call *c, const outside_answer *a)
{
    return check_actions(c, a->todo) && check_view(c, a->view, a->catch_up) &&
           check_reports(c, a->reports, a->reports_n) &&
           outside_check_commands(c, a->todo, a->view);
}
