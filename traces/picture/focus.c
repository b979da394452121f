/* focus.c - see focus.h. One pass goes backward from the failure and selects causes. A second
 * pass goes forward and adds their direct effects and the faults that touched them. */
#include "traces/picture/focus.h"
#include "sim/base/memory.h"
#include "traces/reason.h"
#include "traces/typed_fields.h"
#include <stdlib.h>

enum { FAILURES_MAX = 16 }; /* of a run that keeps going; each one costs a pass */

sim_set trace_quorum(const trace *t, const trace_event *e)
{
    uint32_t n;
    const uint64_t *causes = trace_causes(e, &n);
    sim_set quorum = 0;
    for (uint32_t i = 0; i < n; i++) {
        const trace_event *support = &t->events[causes[i] - 1];
        const sim_id id = support->kind == SIM_EVENT_DELIVER
                              ? trace_envelope_of(support)->head.from
                              : support->node_id;
        quorum |= id ? sim_one(id) : 0;
    }
    return quorum;
}

/* ---- where the search starts ---- */

static uint64_t take_number(const char **at)
{
    uint64_t number = 0;
    while (**at >= '0' && **at <= '9')
        number = number * 10 + (uint64_t)(*(*at)++ - '0');
    return number;
}

static void find_end(const trace *t, trace_focus *f)
{
    f->end = t->first_failure;
    bool stuck = trace_ends_stuck(t, &f->waiting);
    const bool stopped = t->complete && *trace_or_empty(t->footer.why);
    if (!f->end && !trace_is_recording(t))
        stuck = stopped ? trace_why_waiting(t, t->events_n, &f->waiting)
                        : t->complete && t->header.bugs_n &&
                              trace_why_command_waits(t, "never", &f->waiting);
    if (!stuck)
        f->waiting.lines_n = 0;
    if (!f->end && (stuck || stopped))
        f->end = t->events_n;
}

/* A stuck leader's election matters if nothing after it explains the wait. */
static void select_idle_leader(const trace *t, trace_focus *f)
{
    for (uint64_t seq = f->end - 1; seq > 0 && !f->led[seq]; seq--) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER) {
            f->led[seq] = true;
            return;
        }
    }
}

/* An explanation cites only the last of the messages that a link keeps repeating. */
static void select_repeats(const trace *t, trace_focus *f, uint64_t seq)
{
    f->led[seq] = true;
    if (!seq || !sim_event_is_message(t->events[seq - 1].kind))
        return;
    const trace_envelope *last = trace_envelope_of(&t->events[seq - 1]);
    while (--seq) {
        const trace_event *e = &t->events[seq - 1];
        const trace_envelope *m = e->kind == SIM_EVENT_DELIVER ? trace_envelope_of(e) : NULL;
        if (!m || m->head.from != last->head.from || m->head.to != last->head.to)
            continue;
        if (strcmp(m->type, last->type) != 0 || m->answer != last->answer ||
            m->rpc == TRACE_RPC_APPEND)
            return; /* appends also repeat in a healthy run */
        f->led[seq] = true;
    }
}

/* Returns false if no event explains the failure. */
static bool select_origins(const trace *t, trace_focus *f)
{
    bool any = false, violated = false;
    uint32_t failures = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (!trace_is_failure(e))
            continue;
        f->led[e->seq] = true;
        if (e->kind == SIM_EVENT_EXPECT) {
            const uint64_t reason = failures++ < FAILURES_MAX ? trace_reason(t, e) : 0;
            f->led[reason] = true;
            any |= reason != 0;
            continue;
        }
        for (int i = 0; i < 2; i++) {
            const uint64_t fact = trace_violation_seq(e, i);
            f->led[fact] = true;
            any |= fact != 0;
            if (violated)
                continue;
            f->facts[i] = fact;
            f->evidence[i] = trace_violation_index(e, i);
        }
        if (f->evidence[1] < f->evidence[0]) /* it only says where a server stopped */
            f->evidence[1] = 0;
        violated = true;
    }
    for (uint32_t i = 0; i < f->waiting.lines_n; i++)
        for (uint32_t k = 0; k < f->waiting.lines[i].events_n; k++) {
            select_repeats(t, f, f->waiting.lines[i].events[k]);
            any = true;
        }
    if (f->waiting.lines_n)
        select_idle_leader(t, f);
    return any;
}

/* ---- backward: causes ---- */

/* A selected event also depends on its server's state. These are the earlier changes that the
 * backward pass still looks for. */
typedef struct server_needs {
    uint32_t state;  /* SIM_STATE_ bits: the latest change of each */
    uint32_t recent; /* the same, but only between the two facts */
    bool entry[2];   /* the append of each evidence index */
    bool chunks;     /* the chunks of a snapshot */
    bool answered;   /* the client's request with this id */
    uint64_t request;
    uint64_t last; /* the seq of the server's last selected event */
} server_needs;

static bool is_chunk(const trace_event *e)
{
    return e->kind == SIM_EVENT_SNAPSHOT && strcmp(e->as->snapshot.op, "chunk") == 0;
}

static bool satisfies(const trace_focus *f, const trace_event *e, server_needs *needs)
{
    const bool recent = e->seq > f->facts[0] || e->seq > f->facts[1];
    bool needed = e->delta->changed & (needs->state | (recent ? needs->recent : 0));
    needs->state &= ~e->delta->changed;
    needs->recent &= ~e->delta->changed;
    for (int i = 0; i < 2 && e->kind == SIM_EVENT_APPEND; i++)
        if (needs->entry[i] && f->evidence[i] - e->as->append.index < e->as->append.n) {
            needs->entry[i] = false;
            needed = true;
        }
    if (e->delta->changed & SIM_STATE_SNAPSHOT)
        needs->chunks = false;
    return needed || (needs->chunks && is_chunk(e)) ||
           (needs->answered && e->kind == SIM_EVENT_REQUEST &&
            e->as->request.id == needs->request);
}

static void add_needs(const trace_focus *f, const trace_event *e, bool has_quorum,
                      server_needs *needs)
{
    needs->last = needs->last ? needs->last : e->seq;
    if (e->seq == f->facts[0] || e->seq == f->facts[1]) {
        needs->recent |=
            SIM_STATE_ROLE | SIM_STATE_VOTE | SIM_STATE_SNAPSHOT | SIM_STATE_CONFIG;
        needs->entry[0] = needs->entry[1] = true;
    }
    if (has_quorum)
        needs->state |= SIM_STATE_CONFIG | SIM_STATE_ROLE;
    if (e->kind == SIM_EVENT_SNAPSHOT && strcmp(e->as->snapshot.op, "taken") != 0)
        needs->chunks = true;
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc == TRACE_RPC_SNAPSHOT &&
        !trace_envelope_of(e)->reply)
        needs->state |= SIM_STATE_SNAPSHOT;
    if (e->kind == SIM_EVENT_RESPONSE) {
        needs->answered = true;
        needs->request = e->as->request.id;
    }
}

static void select_causes(const trace *t, trace_focus *f, server_needs *needs)
{
    for (uint64_t seq = t->events_n; seq > 0; seq--) {
        const trace_event *e = &t->events[seq - 1];
        f->led[seq] |= satisfies(f, e, &needs[e->node_id]);
        if (!f->led[seq])
            continue;
        uint32_t n;
        const uint64_t *causes = trace_causes(e, &n);
        for (uint32_t i = 0; i < n; i++)
            f->led[causes[i]] = true;
        /* A timer's cause is the event that set it. That chain includes every heartbeat. */
        if (e->cause &&
            (e->kind != SIM_EVENT_TIMER || t->events[e->cause - 1].kind == SIM_EVENT_COMMAND))
            f->led[e->cause] = true;
        if (sim_event_is_message(e->kind))
            f->led[trace_send_of(t, e)->seq] = true;
        add_needs(f, e, n > 0, &needs[e->node_id]);
    }
    f->led[0] = false;
}

/* ---- forward: effects and faults ---- */

typedef struct fault_history { /* seqs by server id; 0: none */
    const trace *t;
    bool *led;
    uint64_t cut[SIM_NODES_MAX + 1][SIM_NODES_MAX + 1]; /* in force, from and to */
    uint64_t stopped[SIM_NODES_MAX + 1];                /* the latest crash or pause */
    uint64_t started[SIM_NODES_MAX + 1];                /* the restart or resume after it */
    uint64_t disk[SIM_NODES_MAX + 1];                   /* a disk fault in force */
    uint64_t heard[SIM_NODES_MAX + 1];                  /* the latest append from a leader */
    uint64_t missed[SIM_NODES_MAX + 1];   /* the fault that last kept entries from it */
    uint64_t resigned[SIM_NODES_MAX + 1]; /* the end of its last leadership */
    sim_id leader[SIM_NODES_MAX + 1];     /* the last leader that it knew */
    sim_id elected;                       /* the winner of the last election */
    uint64_t first;                       /* the first selected event */
} fault_history;

static void blame(fault_history *h, uint64_t seq)
{
    if (!seq)
        return;
    const uint64_t cause = h->t->events[seq - 1].cause;
    h->led[seq] = true;
    h->led[cause] |= cause && h->t->events[cause - 1].kind == SIM_EVENT_COMMAND;
}

/* NULL if the event's message carries none. */
static const trace_value *entries_of(const trace_event *e)
{
    const trace_value *entries = trace_own(trace_envelope_of(e), "entries", TRACE_TEXTS);
    return entries && entries->n ? entries : NULL;
}

/* The seq of the cut or crash behind a loss, else that of the loss itself. */
static uint64_t reason_for_loss(const fault_history *h, const trace_event *drop)
{
    const sim_message *m = &trace_envelope_of(drop)->head;
    if (drop->as->message.drop == SIM_DROP_CUT)
        return h->cut[m->from][m->to];
    return drop->as->message.drop == SIM_DROP_CRASHED ? h->stopped[m->to] : drop->seq;
}

static void remember_faults(fault_history *h, const trace_event *e)
{
    const sim_id id = e->node_id;
    if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL) {
        for (sim_id from = 1; from <= h->t->header.nodes_n; from++)
            for (sim_id to = 0; (to = sim_next(e->as->links.to[from - 1], to));) {
                if (e->kind == SIM_EVENT_HEAL && h->led[h->cut[from][to]])
                    blame(h, e->seq);
                h->cut[from][to] = e->kind == SIM_EVENT_HEAL ? 0 : e->seq;
            }
    } else if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_PAUSE) {
        h->stopped[id] = e->seq;
        h->started[id] = 0;
    } else if (e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_RESUME) {
        h->started[id] = e->seq;
    } else if (e->kind == SIM_EVENT_DISK && !e->as->disk.write) {
        h->disk[id] = trace_disk_is(e, "ok") || trace_disk_is(e, "released") ? 0 : e->seq;
    } else if (e->kind == SIM_EVENT_DELIVER && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND) {
        h->heard[id] = e->seq;
    } else if (e->kind == SIM_EVENT_DROP && entries_of(e)) {
        h->missed[trace_envelope_of(e)->head.to] = reason_for_loss(h, e);
    } else if (e->kind == SIM_EVENT_ROLE &&
               (e->as->role.from == SIM_LEADER || e->as->role.to == SIM_LEADER)) {
        h->resigned[id] = e->as->role.from == SIM_LEADER ? e->seq : 0;
        h->elected = h->resigned[id] ? h->elected : id;
    }
    if (e->delta->changed & SIM_STATE_LEADER && e->delta->leader)
        h->leader[id] = e->delta->leader;
}

/* Selects the reason why a server no longer hears from a leader. */
static void blame_silence(fault_history *h, sim_id leader, sim_id id)
{
    blame(h, h->resigned[leader]);
    blame(h, h->cut[leader][id]);
    if (!h->started[leader] || h->started[leader] > h->heard[id])
        blame(h, h->stopped[leader]);
}

/* Selects the faults that shaped a selected event. */
static void blame_faults(fault_history *h, const trace_event *e)
{
    const sim_id id = e->node_id;
    h->first = h->first ? h->first : e->seq;
    if (e->kind == SIM_EVENT_DROP) {
        blame(h, reason_for_loss(h, e));
        return;
    }
    blame(h, h->disk[id]);
    if (e->kind == SIM_EVENT_SEND && trace_envelope_of(e)->rpc == TRACE_RPC_APPEND &&
        trace_envelope_of(e)->answer == TRACE_NO)
        blame(h, h->missed[id]);
    if (h->started[id] >= h->first || h->started[id] > h->heard[id]) {
        blame(h, h->stopped[id]);
        blame(h, h->started[id]);
    }
    if (e->kind == SIM_EVENT_TIMER) {
        blame_silence(h, h->leader[id], id);
        blame_silence(h, h->elected, id);
    }
}

/* A lost or held message that a selected step sent is missed if it carries the evidence, or if
 * its receiver has a selected event later. */
static bool is_missed(const trace *t, const trace_focus *f, const trace_event *drop,
                      const server_needs *needs)
{
    const trace_event *send = trace_send_of(t, drop);
    const trace_value *entries = entries_of(drop);
    const char *first = entries ? entries->texts[0] : NULL;
    return f->led[send->cause] &&
           (needs[trace_envelope_of(drop)->head.to].last > send->seq ||
            (first && f->evidence[0] - take_number(&first) < entries->n));
}

static void select_faults(const trace *t, trace_focus *f, const server_needs *needs)
{
    fault_history *h = sim_alloc(sizeof *h);
    h->t = t;
    h->led = f->led;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        remember_faults(h, e);
        if ((e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_HOLD) &&
            is_missed(t, f, e, needs)) {
            blame(h, e->seq);
            blame(h, trace_send_of(t, e)->seq);
        } else if (e->kind == SIM_EVENT_HOLD || e->kind == SIM_EVENT_DUPLICATE) {
            blame(h, f->led[trace_send_of(t, e)->seq] ? e->seq : 0);
        } else if (e->node_id && f->led[e->cause] && !sim_event_is_message(e->kind) &&
                   e->kind != SIM_EVENT_TIMER) {
            const trace_event *cause = &t->events[e->cause - 1];
            f->led[e->seq] |= cause->node_id == e->node_id && cause->at_us == e->at_us;
        }
        if (f->led[e->seq] && e->node_id)
            blame_faults(h, e);
    }
    free(h);
}

void trace_focus_find(const trace *t, trace_focus *out)
{
    *out = (trace_focus){0};
    find_end(t, out);
    if (!out->end)
        return;
    out->led = sim_alloc(((size_t)t->events_n + 1) * sizeof *out->led);
    if (!select_origins(t, out)) {
        trace_focus_free(out);
        return;
    }
    server_needs needs[SIM_NODES_MAX + 1] = {{0}};
    select_causes(t, out, needs);
    select_faults(t, out, needs);
}

void trace_focus_free(trace_focus *focus)
{
    free(focus->led);
    focus->led = NULL;
}
