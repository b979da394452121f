/* words.c - the sentences about a diagnosis (see traces/diagnosis/diagnoses.h). */
#include "sim/base/word_matching.h"
#include "traces/diagnosis/diagnoses.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>
#include <inttypes.h>

static const struct {
    const char *name, *summary, *advice;
} causes[TRACE_CAUSE_COUNT] = {
    [TRACE_CAUSE_UNKNOWN] = {"unknown", "the cause is unknown", ""},
    [TRACE_CAUSE_DISRUPTION] =
        {"disruptive_follower",
         "{server} returned with a higher term and deposed the healthy "
         "leader {peer}",
         "why {server} did not hear its leader: its network, a pause or a "
         "restart. Pre-vote guards against this"},
    [TRACE_CAUSE_MAJORITY_DOWN] =
        {"no_majority", "{servers} {were} down or unreachable, which left no majority",
         "why {servers} {were} down"},
    [TRACE_CAUSE_CUT_OFF] =
        {"no_majority", "{server} could not reach a majority",
         "the network of {server}, and whether the other servers were running"},
    [TRACE_CAUSE_BROKEN_LINK] = {"broken_link", "messages from {peer} did not reach {server}",
                                 "the route and the firewalls from {peer} to {server}"},
    [TRACE_CAUSE_STALL] =
        {"leader_stalled", "the leader {server} stalled",
         "the host of {server}: its CPU, memory and disk, or a paused process"},
    [TRACE_CAUSE_DISK] = {"leader_stalled", "the leader {server} was held up by its disk",
                          "the latency and the free space of the disk of {server}"},
    [TRACE_CAUSE_STOP] = {"leader_stopped", "the leader {server} was stopped",
                          "whether {server} still runs, and what stopped or blocked it"},
    [TRACE_CAUSE_HANDOVER] = {"handover", "the leader {server} handed over its leadership",
                              "who asked {server} for the transfer, if it was not planned"},
    [TRACE_CAUSE_ADDRESS] = {"wrong_address", "a peer's address points to {server}",
                             "the addresses in the list of members, and what they resolve to"},
    [TRACE_CAUSE_CLUSTER_ID] = {"wrong_cluster_id",
                                "{server} and {peer} have different cluster IDs",
                                "whether {server} or {peer} was started with other members or "
                                "with the data of another cluster"},
    [TRACE_CAUSE_NONVOTER] = {"nonvoter_leads",
                              "{server} became leader although it is no voter",
                              "the list of voters of {server}, and the version of its library"},
    [TRACE_CAUSE_LOST_LOG] =
        {"lost_log", "{server} lost all entries of its log, for example on a wiped disk",
         "what became of the data of {server}. A member without its data "
         "must be removed from the cluster and added again"},
    [TRACE_CAUSE_LOST_ENTRIES] =
        {"lost_log",
         "{server} lost the newest entries of its log, for example by a restore from an old "
         "backup",
         "whether {server} was restored, or its disk lost writes. Such a member must be "
         "removed from the cluster and added again without data"},
    [TRACE_CAUSE_FORCED] = {"forced_membership", "{server} was {given} a forced membership",
                            "whether {server} had the newest log, and whether a former member "
                            "still runs or can return with its old data"},
    [TRACE_CAUSE_SHARED_ADDRESS] = {"shared_address",
                                    "the two IDs {server} and {peer} have one address",
                                    "the list of members, and remove the one of {server} and "
                                    "{peer} that no longer exists. "
                                    "It counts for the majority, but cannot answer"},
    [TRACE_CAUSE_UNREACHABLE] =
        {"unreachable_member",
         "{server} was unreachable from {peer} for at least {lasted}, and no line of this "
         "period shows its return",
         "whether {server} still runs, and its network. If it is gone, remove it from the "
         "cluster"},
    [TRACE_CAUSE_ENDLESS_CANDIDATE] =
        {"endless_candidate",
         "{server} campaigned {elections} times in {lasted}, and was refused "
         "{refusals}, although {peer} was leader",
         "whether {server} is still among the members that {peer} lists, and the route from "
         "{peer} to {server}. If it was removed, stop it"},
};

const char *trace_cause_name(trace_cause cause)
{
    assert(cause < TRACE_CAUSE_COUNT);
    return causes[cause].name;
}

void trace_put_duration(uint64_t us, sim_text *out)
{
    const uint64_t seconds = us / 1000000;
    if (seconds >= 3600)
        sim_text_format(out, "%" PRIu64 "h %" PRIu64 "min", seconds / 3600, seconds / 60 % 60);
    else if (seconds >= 60)
        sim_text_format(out, "%" PRIu64 "min %" PRIu64 "s", seconds / 60, seconds % 60);
    else
        sim_text_us(out, us < 1000 ? us : us - us % 1000);
}

/* Appends the text up to its next field, and returns that length. */
static size_t put_plain_part(const char *text, sim_text *out)
{
    const size_t len = 1 + strcspn(text + 1, "{");
    sim_text_add(out, text, len);
    return len;
}

static void put_refusals(const trace_diagnosis *d, sim_text *out)
{
    if (d->refusals == d->elections)
        sim_text_put(out, "each time");
    else
        sim_text_format(out, "at least %" PRIu32 " times", d->refusals);
}

static void put_filled(const trace *t, const trace_diagnosis *d, const char *text,
                       sim_text *out)
{
    while (*text) {
        if (sim_skip(&text, "{server}"))
            sim_text_put(out, t->names[d->server]);
        else if (sim_skip(&text, "{peer}"))
            sim_text_put(out, d->peer ? t->names[d->peer] : "a peer");
        else if (sim_skip(&text, "{servers}"))
            trace_put_nodes(t, d->servers, SIM_NODES_MAX, out);
        else if (sim_skip(&text, "{were}"))
            sim_text_put(out, sim_count(d->servers) > 1 ? "were" : "was");
        else if (sim_skip(&text, "{given}"))
            sim_text_put(out, trace_last_evidence(d)->kind == SIM_EVENT_RESTART
                                  ? "restarted with"
                                  : "given");
        else if (sim_skip(&text, "{lasted}"))
            trace_put_duration(
                d->lasted_us - (d->lasted_us > 1000000 ? d->lasted_us % 1000000 : 0), out);
        else if (sim_skip(&text, "{elections}"))
            sim_text_u64(out, d->elections);
        else if (sim_skip(&text, "{refusals}"))
            put_refusals(d, out);
        else
            text += put_plain_part(text, out);
    }
}

void trace_put_diagnosis(const trace *t, const trace_diagnosis *d, sim_text *out)
{
    put_filled(t, d, causes[d->cause].summary, out);
}

void trace_put_reasoning(const trace *t, const trace_diagnosis *d, sim_text *out)
{
    put_filled(t, d, d->reasoning, out);
}

void trace_put_advice(const trace *t, const trace_diagnosis *d, sim_text *out)
{
    put_filled(t, d, causes[d->cause].advice, out);
}

static void put_message(const trace *t, const trace_event *e, sim_text *out)
{
    const trace_envelope *m = trace_envelope_of(e);
    const bool sends = e->kind == SIM_EVENT_SEND;
    sim_text_format(out, " %s ", sends ? "sent" : "received");
    trace_put_printable(m->type, out);
    if (!m->term_unknown && m->head.term)
        sim_text_format(out, " of term %" PRIu64, m->head.term);
    sim_text_format(out, " %s %s", sends ? "to" : "from",
                    t->names[sends ? m->head.to : m->head.from]);
}

static const char *role_words(const trace *t, const trace_event *e)
{
    if (e->as->role.to == SIM_LEADER)
        return " became leader";
    if (!trace_campaigns(e))
        return e->as->role.from == SIM_LEADER ? " stepped down" : " became a follower";
    return e->cause && t->events[e->cause - 1].kind == SIM_EVENT_TIMER
               ? " timed out and began an election"
               : " began an election";
}

void trace_put_evidence(const trace *t, const trace_event *e, sim_text *out)
{
    sim_text_put(out, e->node);
    if (sim_event_is_message(e->kind)) {
        put_message(t, e, out);
    } else if (e->kind == SIM_EVENT_ROLE) {
        sim_text_put(out, role_words(t, e));
    } else if (e->kind == SIM_EVENT_TERM) {
        sim_text_format(out, " entered term %" PRIu64, e->delta->term);
    } else if (e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART) {
        sim_text_put(out, e->kind == SIM_EVENT_CRASH ? " stopped" : " started");
        if (e->kind == SIM_EVENT_RESTART && e->delta->changed & SIM_STATE_TERM)
            sim_text_format(out, " in term %" PRIu64, e->delta->term);
    } else if (e->kind == SIM_EVENT_CONFIG) {
        sim_text_put(out, " listed the voters: ");
        trace_put_nodes(t, e->as->config.now.voters, SIM_NODES_MAX, out);
    } else if (e->kind == SIM_EVENT_NOTE) {
        sim_text_put(out, ": ");
        trace_put_printable(e->as->text.text, out);
    } else {
        sim_text_put(out, " wrote this line");
    }
    if (trace_witness(e))
        sim_text_format(out, ", according to %s", t->names[trace_witness(e)]);
}
