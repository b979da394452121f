/* node_details.c - see node_details.h. */
#include "tools/wavetank/replay/node_details.h"
#include "tools/wavetank/cli/cmd.h"
#include "traces/faults.h"
#include "traces/model/elections/contacts.h"
#include "traces/model/event_times.h"
#include "traces/model/members.h"
#include "traces/model/node_options.h"
#include "traces/model/phrases.h"
#include "traces/model/snapshots.h"
#include "traces/model/typed_fields.h"
#include "traces/shorthand.h"
#include "traces/text/notation.h"
#include "traces/text/race_sentence.h"
#include "traces/text/stopped_threads.h"

#include <inttypes.h>
#include <string.h>

const char *const node_detail_names[DETAIL_ALL] = {"timers", "contact", "match", "next",
                                                   "lease"};

typedef struct details {
    const trace *trace;
    const trace_model *model;
    sim_id node;
    const trace_node *state;
    trace_contacts contacts;
    sim_text *out;
} details;

/* False: the server is down. */
static bool find_details(const debugger *d, sim_id node, sim_text *out, details *x)
{
    trace_model_seek(d->model, d->seq);
    *x = (details){d->trace, d->model, node, trace_model_node(d->model, node), .out = out};
    if (!x->state->crashed)
        trace_model_contacts(d->model, node, &x->contacts);
    return !x->state->crashed;
}

/* NULL if the trace cannot be rerun.  One that was cut short might never end, and an engine
 * that has failed would take the debugger with it.  If this attempt is the first to show that
 * the rerun differs, `out` gets a note. */
static sampled_state *samples_of(debugger *d, sample_kind kind, sim_text *out)
{
    if (!d->was_sampled[kind] && d->trace->complete && !trace_engine_failure(d->trace)) {
        sim_text ignored = {0};
        const bool was_known = d->branches.rerun_differs;
        d->samples[kind] = sampled_state_new(&d->branches, kind, &ignored);
        if (d->branches.rerun_differs && !was_known) {
            sim_text_put(out,
                         "only what the trace shows follows, because the rerun diverges\n");
            branches_put_limits(&d->branches, out);
        }
        d->was_sampled[kind] = d->samples[kind] || !cmd_interrupted;
        sim_text_free(&ignored);
    }
    return d->samples[kind];
}

static void put_us(const details *x, const char *before, uint64_t us, const char *after)
{
    sim_text_format(x->out, "%s%s%s", before, trace_duration(us).text, after);
}

static void put_ago(const details *x, const char *before, const trace_event *e)
{
    put_us(x, before, trace_model_at_us(x->model) - e->at_us, " ago");
    sim_text_format(x->out, " (" TRACE_PRI_EVENT ")", e->seq);
}

static void begin_line(const details *x, const char *label)
{
    sim_text_format(x->out, "%s %s: ", x->trace->names[x->node], label);
}

static bool leads(const details *x)
{
    return x->state->role_id == SIM_LEADER;
}

/* The members, and a server that catches up before it becomes one. */
static sim_set peers_of(const details *x)
{
    sim_set peers = trace_all_members(x->state->members);
    for (uint32_t id = 1; id <= x->trace->header.nodes_n; id++)
        peers |= x->contacts.peers[id].heard ? sim_one((sim_id)id) : 0;
    return peers & sim_first_nodes(x->trace->header.nodes_n) & ~sim_one(x->node);
}

/* ---- timers ------------------------------------------------------------------------------ */

static void put_deadline(const details *x, uint64_t deadline_us)
{
    const uint64_t now_us = trace_model_at_us(x->model);
    if (deadline_us == SAMPLE_UNKNOWN) {
        sim_text_put(x->out, "deadline unknown");
    } else if (deadline_us == SIM_US_MAX) {
        sim_text_put(x->out, "not running");
    } else if (deadline_us < now_us) {
        put_us(x, "overdue since ", deadline_us, "");
    } else {
        put_us(x, "due in ", deadline_us - now_us, "");
        put_us(x, ", at ", deadline_us, "");
    }
}

static void put_timers(const details *x, sampled_state *deadlines)
{
    static const char *const labels[] = {[SIM_TIMER_ELECTION] = "election timer",
                                         [SIM_TIMER_HEARTBEAT] = "heartbeat timer",
                                         [SIM_TIMER_WAKE] = "wake-up"};
    for (sim_timer timer = 0; timer <= SIM_TIMER_WAKE; timer++) {
        const trace_event *last = trace_model_firing(x->model, x->node, timer, false);
        const trace_event *next = trace_model_firing(x->model, x->node, timer, true);
        const uint64_t deadline_us =
            deadlines && timer < SIM_TIMER_COUNT
                ? sampled_state_at(deadlines, x->node, (sim_id)timer, trace_model_seq(x->model))
                      .number
                : SAMPLE_UNKNOWN;
        if ((timer == SIM_TIMER_WAKE && !last && !next) ||
            (timer == SIM_TIMER_HEARTBEAT && !leads(x) && deadline_us >= SAMPLE_UNKNOWN))
            continue;
        begin_line(x, labels[timer]);
        put_deadline(x, deadline_us);
        if (last)
            put_ago(x, "; last fired ", last);
        if (next && deadline_us == SAMPLE_UNKNOWN) {
            put_us(x, "; next fires at ", next->at_us, "");
            sim_text_format(x->out, " (" TRACE_PRI_EVENT ")", next->seq);
        }
        sim_text_char(x->out, '\n');
    }
}

/* ---- contacts and match indexes ---------------------------------------------------------- */

static void put_leader_contact(const details *x)
{
    const trace_contacts *c = &x->contacts;
    if (c->leader) {
        const sim_message *m = &trace_envelope_of(c->leader)->head;
        sim_text_format(x->out, "%sheard leader %s", c->incomplete ? "unknown; it " : "",
                        x->trace->names[m->from]);
        if (m->term < x->state->term && !trace_envelope_of(c->leader)->term_unknown)
            sim_text_format(x->out, " of term %" PRIu64, m->term);
        put_ago(x, " ", c->leader);
    } else if (c->incomplete || x->trace->foreign) {
        sim_text_put(x->out, "unknown");
    } else {
        sim_text_put(x->out, c->restart ? "has heard no leader since its restart"
                                        : "has heard no leader");
    }
}

/* "n1 has not heard from n2 in this term; heard from n3 4ms ago (E80)" */
static void put_peer_contacts(const details *x)
{
    const sim_set peers = peers_of(x);
    sim_text_put(x->out, x->trace->imported ? "contact: unknown" : peers ? "" : "has no peers");
    for (sim_id id = 0; !x->trace->imported && (id = sim_next(peers, id));) {
        const trace_event *heard = x->contacts.peers[id].heard;
        sim_text_format(x->out,
                        heard               ? "%sheard from %s"
                        : x->trace->foreign ? "%smay not have heard from %s"
                                            : "%shas not heard from %s in this term",
                        id == sim_next(peers, 0) ? "" : "; ", x->trace->names[id]);
        if (heard)
            put_ago(x, " ", heard);
    }
}

/* An engine with a bug may believe something else than the replies say.  Both are shown then.
 */
static void put_match(const details *x, sampled_state *own)
{
    const sim_set peers = peers_of(x), members = trace_all_members(x->state->members);
    sim_text_put(x->out, peers ? "" : "it has no peers");
    for (sim_id id = 0; (id = sim_next(peers, id));) {
        const trace_peer_contact *peer = &x->contacts.peers[id];
        const bool is_own = own && sim_has(members, id);
        const uint64_t match =
            is_own ? sampled_state_at(own, x->node, id, trace_model_seq(x->model)).number
                   : peer->match;
        sim_text_format(x->out, "%s%s ", id == sim_next(peers, 0) ? "" : ", ",
                        x->trace->names[id]);
        if (!is_own && (peer->match_unknown || (x->trace->foreign && !peer->heard)))
            sim_text_put(x->out, "unknown");
        else
            sim_text_u64(x->out, match);
        if (match != peer->match && !peer->match_unknown)
            sim_text_format(x->out, " (its replies acknowledge %" PRIu64 ")", peer->match);
    }
}

/* "n1 next: n2 5, n3 2 (sending its snapshot up to 4; 0 bytes confirmed)" */
static void put_progress(const details *x, sampled_state *samples)
{
    const sim_set peers = peers_of(x);
    const size_t before = x->out->len;
    for (sim_id id = 0; samples && (id = sim_next(peers, id));) {
        const sim_progress p =
            sampled_state_at(samples, x->node, id, trace_model_seq(x->model)).progress;
        if (!p.next)
            continue;
        if (x->out->len == before)
            begin_line(x, "next");
        else
            sim_text_put(x->out, ", ");
        sim_text_format(x->out, "%s %" PRIu64, x->trace->names[id], p.next);
        if (p.snapshot)
            sim_text_format(x->out,
                            " (sending its snapshot up to %" PRIu64 "; %" PRIu64
                            " bytes confirmed)",
                            p.snapshot, p.offset);
    }
    sim_text_put(x->out, x->out->len > before ? "\n" : "");
}

static void put_next(debugger *d, const details *x, bool is_asked)
{
    const bool may_tell = leads(x) && strcmp(x->trace->header.engine, "native") == 0;
    sampled_state *samples = may_tell ? samples_of(d, SAMPLE_PROGRESS, x->out) : NULL;
    const size_t before = x->out->len;
    put_progress(x, samples);
    if (x->out->len > before || !is_asked)
        return;
    begin_line(x, "next");
    if (leads(x))
        sim_text_put(x->out, samples
                                 ? "it has no peers\n"
                                 : "unknown; only a new run of the built-in Raft tells it\n");
    else
        sim_text_put(x->out, x->state->role_id == TRACE_ROLE_UNKNOWN ? "unknown\n"
                                                                     : "it is not a leader\n");
}

/* ---- leases ------------------------------------------------------------------------------ */

static void put_lease_end(const details *x)
{
    const uint64_t now_us = trace_model_at_us(x->model), until_us = x->contacts.lease.until_us;
    put_us(x, now_us < until_us ? "until " : "ended at ", until_us, "");
    if (now_us < until_us)
        put_us(x, ", ", until_us - now_us, " left");
}

static void put_lease(const details *x)
{
    const trace_contacts *c = &x->contacts;
    switch (c->lease.kind) {
    case TRACE_LEASE_OFF:
        sim_text_put(x->out, c->lease_reads ? "none, because disruption_guard is off"
                                            : "none, because lease_reads is off");
        break;
    case TRACE_LEASE_UNKNOWN:
        sim_text_put(x->out, "unknown");
        break;
    case TRACE_LEASE_NONE:
        sim_text_put(x->out, leads(x) ? "none; no quorum has answered a heartbeat of this term"
                                      : "none; it has heard no leader");
        break;
    case TRACE_LEASE_ALONE:
        sim_text_put(x->out, "unknown; it is a quorum by itself, so no reply shows a renewal");
        break;
    case TRACE_LEASE_TRANSFER:
        sim_text_format(x->out, "none, because of the transfer in event %" PRIu64,
                        c->lease.transfer->seq);
        break;
    case TRACE_LEASE_UNCOMMITTED:
        sim_text_put(x->out, "none until it has committed an entry of its term");
        break;
    case TRACE_LEASE_TIMED:
        put_lease_end(x);
        if (leads(x))
            put_us(x, "; a quorum answered what it sent at ", c->lease.from_us, "");
        else if (c->leader)
            sim_text_format(x->out, "; promised to %s",
                            x->trace->names[trace_envelope_of(c->leader)->head.from]);
        else
            sim_text_put(x->out, "; it may have promised one before its crash");
        if (trace_model_fault(x->model, TRACE_FAULT_CLOCK_SKEWED, x->node, 0) ||
            trace_model_fault(x->model, TRACE_FAULT_CLOCK_DRIFTS, x->node, 0))
            sim_text_put(x->out, "; its own clock is wrong");
        break;
    }
}

/* Without lease reads, a follower's promise is only the guard against disruptive servers. */
static const char *lease_label(const details *x)
{
    const trace_contacts *c = &x->contacts;
    return !c->lease_reads &&
                   (c->lease.kind == TRACE_LEASE_TIMED || c->lease.kind == TRACE_LEASE_NONE)
               ? "disruption guard"
               : "lease";
}

/* ---- threads ----------------------------------------------------------------------------- */

static void put_stopped_threads(const details *x)
{
    size_t n;
    const trace_fault *all =
        trace_model_faults(x->model, TRACE_FAULT_THREAD_STOPPED, x->node, 0, &n);
    for (size_t i = 0; i < n; i++) {
        if (all[i].ended)
            continue;
        begin_line(x, "thread");
        trace_event_words(x->trace, all[i].set, x->out);
        put_ago(x, ", ", all[i].set);
        trace_race_meanwhile(x->trace, all[i].set, trace_model_seq(x->model) + 1, "; ", x->out);
        sim_text_char(x->out, '\n');
        trace_put_thread_stack(all[i].set, 4, x->out);
    }
}

static void put_build(details *x)
{
    const trace_setting *build = trace_model_setting(x->model, x->node, TRACE_OPTION_build);
    const bool is_old = trace_model_options(x->model, x->node)->build == SIM_BUILD_OLD;
    begin_line(x, "build");
    sim_text_put(x->out, is_old ? "old, " : "new, ");
    const char *engine = is_old ? x->trace->header.against : x->trace->header.engine;
    sim_text_plain(x->out, engine, strlen(engine));
    if (build->command && trace_verb(build->command) == SIM_VERB_RESTART)
        put_ago(x, "; restarted with it ", build->command);
    sim_text_char(x->out, '\n');
}

/* The table has the snapshot's end, so this line is only for its members. */
static void put_snapshot(const details *x)
{
    const trace_event *now = trace_event_numbered(x->trace, trace_model_seq(x->model));
    sim_text members = {0};
    trace_put_snapshot_members(
        x->trace, trace_snapshot_event(x->trace, x->node, x->state->snapshot, now), &members);
    if (members.len) {
        begin_line(x, "snapshot");
        sim_text_format(x->out, "up to %s%s\n", trace_entry(x->state->snapshot).text,
                        members.at);
    }
    sim_text_free(&members);
}

/* ---- the whole --------------------------------------------------------------------------- */

void node_details_print(debugger *d, sim_id node, node_detail which, sim_text *out)
{
    details x;
    const bool all = which == DETAIL_ALL;
    if (!find_details(d, node, out, &x)) {
        if (!all)
            sim_text_format(out, "%s is down\n", d->trace->names[node]);
        return;
    }
    if (all && d->trace->header.against)
        put_build(&x);
    if (all) {
        put_stopped_threads(&x);
        put_snapshot(&x);
    }
    if (all || which == DETAIL_TIMERS)
        put_timers(&x, samples_of(d, SAMPLE_DEADLINE, out));
    if (all || which == DETAIL_CONTACT) {
        sim_text_format(out, leads(&x) ? "%s " : "%s contact: ", x.trace->names[node]);
        (leads(&x) ? put_peer_contacts : put_leader_contact)(&x);
        sim_text_char(out, '\n');
    }
    if ((all || which == DETAIL_MATCH) && leads(&x)) {
        sampled_state *own = samples_of(d, SAMPLE_MATCH, out);
        begin_line(&x, own ? "match" : "match, by the replies");
        put_match(&x, own);
        sim_text_char(out, '\n');
    } else if (which == DETAIL_MATCH) {
        begin_line(&x, "match");
        sim_text_put(out, x.state->role_id == TRACE_ROLE_UNKNOWN ? "unknown\n"
                                                                 : "it is not a leader\n");
    }
    if (all || which == DETAIL_NEXT)
        put_next(d, &x, !all);
    if (which == DETAIL_LEASE || (all && x.contacts.lease.kind != TRACE_LEASE_OFF)) {
        begin_line(&x, lease_label(&x));
        put_lease(&x);
        sim_text_char(out, '\n');
    }
}

void node_details_summary(const debugger *d, sim_id node, sim_text *out)
{
    details x;
    if (!find_details(d, node, out, &x))
        return;
    const bool is_known = leads(&x) ? peers_of(&x) : x.contacts.leader || !d->trace->foreign;
    if (x.contacts.incomplete || !is_known)
        return;
    sim_text_format(out, "  %s %s", d->trace->names[node],
                    leads(&x) ? "match, by the replies: " : "");
    if (leads(&x))
        put_match(&x, NULL);
    else
        put_leader_contact(&x);
    if (x.contacts.lease.kind == TRACE_LEASE_TIMED) {
        sim_text_format(out, "; %s ", lease_label(&x));
        put_lease_end(&x);
    }
    sim_text_char(out, '\n');
}
