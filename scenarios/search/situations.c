/* situations.c - recognizes notable situations in the event stream of any engine. */
#include "scenarios/search/situations.h"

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
    X(RESTORED, "a restart from a snapshot", SNAPSHOT)
/* clang-format on */

#define NAME(name, text, need) name,
#define ROW(name, text, need)  {text, SIM_NEEDS_##need},
enum { SITUATIONS(NAME) SITUATION_COUNT };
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
    return bits;
}

static void mark(search_coverage *c, uint32_t situation, bool reached)
{
    c->reached |= (uint32_t)reached << situation;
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
