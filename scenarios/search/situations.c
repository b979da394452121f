/* situations.c - recognizes notable situations in the event stream of any engine. */
#include "scenarios/search/situations.h"
#include "sim/disk_kind.h"

#include <string.h>

/* clang-format off */
#define SITUATIONS(X) \
    X(ELECTED, "an elected leader", NOTHING) \
    X(TWO_LEADERS, "an old and a new leader at once", NOTHING) \
    X(PRE_VOTE, "a pre-vote", PRE_VOTE) \
    X(COMMITTED, "a committed entry", NOTHING) \
    X(TRUNCATED, "a truncated log", NOTHING) \
    X(LEADER_CRASH, "a crash of the leader", NOTHING) \
    X(LOST_WRITE, "a write lost in a crash", ASYNC_WRITES) \
    X(TORN_WRITE, "a torn write", ASYNC_WRITES) \
    X(FAILED_WRITE, "a failed write", NOTHING) \
    X(REPEATED, "a client request committed twice", NOTHING) \
    X(READ, "an answered read", READ) \
    X(CHANGED, "a membership change", CHANGE) \
    X(LEADER_REMOVED, "a leader that removes itself", CHANGE) \
    X(JOINT, "joint consensus", JOINT) \
    X(INSTALLED, "an installed snapshot", SNAPSHOT) \
    X(RESTORED, "a restart from a snapshot", SNAPSHOT) \
    X(BETWEEN_SYNCS, "a crash between two syncs of one step", NOTHING)
/* clang-format on */

#define NAME(name, text, need) name,
#define ROW(name, text, need)  {text, SIM_NEEDS_##need},
enum { SITUATIONS(NAME) SITUATION_COUNT };
enum { SEVERAL_SYNCS = 30 }; /* a bit without a name: BETWEEN_SYNCS was possible */
static const struct {
    const char *text;
    sim_need need;
} situations[] = {SITUATIONS(ROW)};

const char *search_situation_name(uint32_t bit)
{
    return bit < SITUATION_COUNT ? situations[bit].text : NULL;
}

uint32_t search_situations_of(const sim_engine *engine)
{
    uint32_t bits = 0;
    for (uint32_t i = 0; i < SITUATION_COUNT; i++)
        bits |= (uint32_t)!sim_engine_cannot(engine, situations[i].need) << i;
    return sim_disk_kind_of(engine, NULL).reports_syncs ? bits : bits & ~(1U << BETWEEN_SYNCS);
}

uint32_t search_situations_missed(uint32_t supported, uint32_t reached)
{
    const uint32_t impossible = reached >> SEVERAL_SYNCS & 1 ? 0 : 1U << BETWEEN_SYNCS;
    return supported & ~impossible & ~reached;
}

static void mark(search_coverage *c, uint32_t situation, bool reached)
{
    c->reached |= (uint32_t)reached << situation;
}

/* A sync continues a step if it has the same cause as the one before, or if the end of a sync
 * has caused it.  A crash falls into the oldest pending sync. */
static void observe_sync(search_coverage *c, const sim_event *e)
{
    search_syncs *s = &c->syncs[e->node];
    const sim_disk_op op = e->as.disk.op_id;
    if (op == SIM_DISK_OP_SUBMITTED) {
        const bool continues = e->cause && (e->cause == s->cause || e->cause == s->ended);
        mark(c, SEVERAL_SYNCS, continues);
        if (s->pending < 64)
            s->continuing |= (uint64_t)continues << s->pending;
        s->pending++;
        s->cause = e->cause;
    } else if (op == SIM_DISK_OP_LOST) {
        mark(c, BETWEEN_SYNCS, s->continuing & 1);
        *s = (search_syncs){0};
    } else if (op == SIM_DISK_OP_DURABLE || op == SIM_DISK_OP_NOTIFIED) {
        const bool leaves_queue = op == SIM_DISK_OP_DURABLE && s->pending;
        s->continuing >>= leaves_queue;
        s->pending -= leaves_queue;
        s->ended = e->seq;
    }
}

static void observe(void *self, const sim_event *e)
{
    search_coverage *c = self;
    const sim_set node = sim_one(e->node);
    mark(c, COMMITTED, e->kind == SIM_EVENT_COMMIT);
    mark(c, TRUNCATED, e->kind == SIM_EVENT_TRUNCATE);
    if (e->kind == SIM_EVENT_ROLE) {
        c->leaders = e->as.role.to == SIM_LEADER ? c->leaders | node : c->leaders & ~node;
        mark(c, ELECTED, c->leaders);
        mark(c, TWO_LEADERS, sim_count(c->leaders) > 1);
        mark(c, PRE_VOTE, e->as.role.to == SIM_PRE_CANDIDATE);
    } else if (e->kind == SIM_EVENT_CRASH) {
        mark(c, LEADER_CRASH, c->leaders & node);
        c->leaders &= ~node;
    } else if (e->kind == SIM_EVENT_DISK) {
        mark(c, LOST_WRITE, e->as.disk.op_id == SIM_DISK_OP_LOST);
        mark(c, TORN_WRITE, e->as.disk.op_id == SIM_DISK_OP_TORN);
        mark(c, FAILED_WRITE, e->as.disk.op_id == SIM_DISK_OP_FAILED);
        if (e->as.disk.op_id == SIM_DISK_OP_UNSYNCED && e->as.disk.kept < e->as.disk.bytes)
            mark(c, e->as.disk.kept ? TORN_WRITE : LOST_WRITE, true);
        if (e->as.disk.file)
            observe_sync(c, e);
    } else if (e->kind == SIM_EVENT_APPLY) {
        mark(c, REPEATED, e->as.apply.session && !e->as.apply.took);
    } else if (e->kind == SIM_EVENT_REQUEST && e->as.request.linearizable) {
        c->read = e->as.request.id;
    } else if (e->kind == SIM_EVENT_RESPONSE) {
        mark(c, READ, e->as.request.id == c->read && e->as.request.status == SIM_STATUS_OK);
    } else if (e->kind == SIM_EVENT_CONFIG && (e->state.changed & SIM_STATE_CONFIG)) {
        mark(c, CHANGED, e->as.config.index);
        mark(c, JOINT, e->state.config.outgoing);
        mark(c, LEADER_REMOVED, c->leaders & node & ~e->state.config.voters);
    } else if (e->kind == SIM_EVENT_SNAPSHOT) {
        mark(c, INSTALLED, e->as.snapshot.op_id == SIM_SNAPSHOT_OP_INSTALLED);
        mark(c, RESTORED, e->as.snapshot.op_id == SIM_SNAPSHOT_OP_RESTORED);
    }
}

sim_observer search_coverage_observer(search_coverage *coverage)
{
    *coverage = (search_coverage){.reached = coverage->reached};
    return (sim_observer){observe, coverage};
}
