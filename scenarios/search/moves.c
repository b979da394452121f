/* moves.c - plays a move exactly as the interpreter would run its text. */
#include "scenarios/search/moves.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define ROW(name, text, need, by_hand, timed) {text, SIM_NEEDS_##need, {by_hand, timed}},
const search_verb_info search_verbs[MOVE_COUNT] = {SEARCH_MOVES(ROW)};
#undef ROW

const search_workload *search_workload_of(const sim_app *app)
{
    static const search_workload all[] = {
        {"counter", "add 1", "get"},      {"kv", "append k v", "get k"},
        {"bank", "open a", "total"},      {"lock", "acquire l a", "owner l"},
        {"queue", "put t m", "length t"},
    };
    for (size_t i = 0; app && i < sizeof all / sizeof *all; i++)
        if (strcmp(all[i].app, app->name) == 0)
            return &all[i];
    return all;
}

void search_write_range(sim_range range, sim_text *out)
{
    sim_text_us(out, range.low);
    sim_text_put(out, "..");
    sim_text_us(out, range.high);
}

/* ---- requests ---------------------------------------------------------------------------- */

static uint64_t propose(search_player *p, sim_id node)
{
    const char *write = p->workload->write;
    return sim_propose(p->cluster, node, write, strlen(write), NULL, NULL);
}

static uint64_t request(search_player *p, int letter)
{
    const char *write = p->workload->write;
    char client[] = "client_?";
    client[sizeof client - 2] = (char)letter;
    return sim_session_request(p->cluster, client, write, strlen(write), 0, "write", NULL);
}

static uint64_t query(search_player *p, sim_id node, sim_read_mode mode)
{
    const char *text = p->workload->query;
    return sim_read(p->cluster, node, text, strlen(text), mode, NULL, NULL);
}

static uint64_t change(sim *t, const search_move *m, sim_change what)
{
    const sim_membership wanted = {.voters = m->nodes,
                                   .learners = sim_view_of(t, m->node)->learners & ~m->nodes,
                                   .manual_leave = m->verb == MOVE_ENTER_JOINT};
    return sim_change_members(t, m->node, what, m->other, &wanted, NULL, NULL);
}

/* ---- waiting ----------------------------------------------------------------------------- */

typedef struct goal {
    const sim *cluster;
    sim_id node;
    uint64_t request;
} goal;

static sim_status status_of(const goal *g)
{
    sim_request found;
    return sim_request_of(g->cluster, g->request, &found) ? found.status : SIM_STATUS_PENDING;
}

static bool is_ok(void *self)
{
    return status_of(self) == SIM_STATUS_OK;
}

static bool is_answered(void *self)
{
    return status_of(self) != SIM_STATUS_PENDING;
}

static bool leads(void *self)
{
    const goal *g = self;
    return sim_view_of(g->cluster, g->node)->role == SIM_LEADER;
}

static bool has_resigned(void *self)
{
    return !leads(self);
}

static bool has_caught_up(void *self)
{
    const sim *t = ((const goal *)self)->cluster;
    const sim_id leader = search_newest_leader(t);
    const sim_view *v = leader ? sim_view_of(t, leader) : NULL;
    const sim_set members =
        v ? v->voters | v->outgoing | v->learners : sim_first_nodes(sim_nodes(t));
    for (sim_id id = 0; (id = sim_next(members, id));)
        if (sim_applied(t, id) != sim_applied(t, sim_next(members, 0)) ||
            sim_library_unapplied(t, id))
            return false;
    return true;
}

static bool settle(search_player *p, const search_move *m, sim_until_fn *until)
{
    goal g = {.cluster = p->cluster, .node = m->node};
    const uint64_t before = sim_steps(p->cluster);
    sim_settle(p->cluster, m->nodes, until, &g, &p->error);
    return sim_steps(p->cluster) > before;
}

static uint64_t transfer_under_load(search_player *p, const search_move *m)
{
    const uint64_t id = sim_transfer(p->cluster, m->node, m->other, NULL, NULL);
    for (int i = 0; i < SEARCH_LOAD_ROUNDS; i++) {
        propose(p, m->node);
        sim_advance(p->cluster, SEARCH_LOAD_US, &p->error);
    }
    return id;
}

sim_us search_probe_time(search_verb probe)
{
    static const sim_us seconds[MOVE_COUNT] = {
        [MOVE_PROBE_WRITE] = 60, [MOVE_PROBE_CATCH_UP] = 60, [MOVE_PROBE_READ] = 5,
        [MOVE_PROBE_ADD] = 60,   [MOVE_PROBE_TRANSFER] = 1,  [MOVE_PROBE_RESIGN] = 5};
    assert(search_is_probe(probe));
    return seconds[probe] * SEARCH_SECOND;
}

static bool probe(search_player *p, const search_move *m, sim_until_fn *until)
{
    sim *t = p->cluster;
    const uint64_t term = m->node ? sim_view_of(t, m->node)->term : 0;
    goal g = {.cluster = t, .node = m->node};
    if (m->verb == MOVE_PROBE_WRITE)
        g.request = request(p, 'z');
    else if (m->verb == MOVE_PROBE_READ)
        g.request = query(p, m->node, SIM_READ_INDEX);
    else if (m->verb == MOVE_PROBE_ADD)
        g.request = change(t, m, SIM_CHANGE_ADD_VOTER);
    else if (m->verb == MOVE_PROBE_TRANSFER)
        g.request = transfer_under_load(p, m);
    if (!sim_await(t, search_probe_time(m->verb), until, &g, &p->error) &&
        !p->error.no_progress) {
        p->timed_out = true;
        p->stuck = search_stuck_reason(t, m, term, g.request) != NULL;
    }
    return true;
}

/* ---- faults ------------------------------------------------------------------------------ */

/* Returns 1 + the type of AppendEntries, or 0 if the engine has none with these fields. */
static uint32_t heartbeat_type(const sim_engine *engine)
{
    for (uint32_t type = 0; type < engine->type_count; type++) {
        if (strcmp(engine->types[type].name, "AppendEntries") != 0)
            continue;
        int fields = 0;
        for (const sim_message_value *v = engine->types[type].values; v && v->name; v++)
            fields += (v->kind == SIM_VALUE_POINT && strcmp(v->name, "prev") == 0) ||
                      (v->kind == SIM_VALUE_NUMBER && strcmp(v->name, "commit") == 0);
        return fields == 2 ? type + 1 : 0;
    }
    return 0;
}

static bool inject(sim *t, const search_move *m)
{
    char prev[48], commit[24];
    snprintf(prev, sizeof prev, "%" PRIu64 "@%" PRIu64, m->entry.index, m->entry.term);
    snprintf(commit, sizeof commit, "%" PRId64, m->amount);
    const sim_forged_field fields[] = {{"prev", prev}, {"commit", commit}};
    const uint32_t type = heartbeat_type(sim_engine_of(t));
    return type && sim_inject(t, m->node, m->other, type - 1, fields, 2, NULL);
}

static bool set_disk(sim *t, const search_move *m, sim_disk_mode mode)
{
    if (sim_disk_mode_of(t, m->node) == mode)
        return false;
    sim_disk_set(t, m->node, mode, (sim_us)m->amount);
    return true;
}

static bool partition(sim *t, sim_set group)
{
    if (group == sim_first_nodes(sim_nodes(t)))
        return false;
    sim_partition(t, &group, 1);
    return true;
}

static void set_loss(sim *t, sim_id sender, sim_id receiver, int64_t percent)
{
    sim_link_set_loss(t, sender, receiver, (uint32_t)percent * 10000);
}

static bool set_node_loss(sim *t, const search_move *m)
{
    for (sim_id id = 0;
         (id = sim_next(sim_first_nodes(sim_nodes(t)) & ~sim_one(m->node), id));) {
        set_loss(t, m->node, id, m->amount);
        set_loss(t, id, m->node, m->amount);
    }
    return sim_nodes(t) > 1;
}

static bool repair_link(sim *t, const search_move *m)
{
    if (!sim_link_is_degraded(t, m->node, m->other))
        return false;
    set_loss(t, m->node, m->other, 0);
    sim_link_set_latency(t, m->node, m->other, NULL);
    return true;
}

static bool restart_with_timeout(sim *t, const search_move *m)
{
    if (sim_lifecycle_of(t, m->node) != SIM_CRASHED && !sim_shutdown(t, m->node, NULL))
        return false;
    sim_text range = {0};
    search_write_range(m->timeout, &range);
    const bool is_set =
        sim_node_option_set(t, &(sim_node_option){m->node, "election_timeout", range.at}, NULL);
    sim_text_free(&range);
    return is_set && sim_restart(t, m->node, false, NULL);
}

/* clang-format off */
static bool dispatch(search_player *p, const search_move *m)
{
    sim *t = p->cluster;
    const sim_id node = m->node, other = m->other;
    const sim_filter message = {.from = node, .to = other, .type = m->type};
    uint64_t *latest = &p->requests[m->client];
    switch (m->verb) {
    case MOVE_SETTLE:
    case MOVE_SETTLE_ONLY: return settle(p, m, NULL);
    case MOVE_COLLECT_VOTES: return settle(p, m, leads);
    case MOVE_ADVANCE: return sim_advance(t, (sim_us)m->amount, &p->error);
    case MOVE_DELIVER: return sim_deliver(t, &message, NULL);
    case MOVE_DROP: return sim_drop_message(t, &message, false, NULL);
    case MOVE_DROP_ALL: return sim_drop_message(t, &message, true, NULL);
    case MOVE_BUSY: return sim_busy(t, node, NULL);
    case MOVE_DUPLICATE: return sim_duplicate(t, &message, false, NULL);
    case MOVE_REORDER: return sim_reorder(t, node, other, NULL);
    case MOVE_DELAY: return sim_delay(t, &message, false, (sim_us)m->amount, NULL);
    case MOVE_HOLD: return sim_hold(t, node, other, false, NULL);
    case MOVE_RELEASE: return sim_release(t, node, other, false, NULL);
    case MOVE_ISOLATE: sim_isolate(t, sim_one(node)); return true;
    case MOVE_PARTITION: return partition(t, m->nodes);
    case MOVE_CUT: sim_cut(t, node, other, false); return true;
    case MOVE_HEAL: sim_heal(t); return true;
    case MOVE_CRASH: return sim_crash(t, node, false, NULL);
    case MOVE_TORN_CRASH: return sim_crash(t, node, true, NULL);
    case MOVE_SHUTDOWN: return sim_shutdown(t, node, NULL);
    case MOVE_RESTART: return sim_restart(t, node, false, NULL);
    case MOVE_PAUSE: return sim_pause(t, node, NULL);
    case MOVE_RESUME: return sim_resume(t, node, NULL);
    case MOVE_HOLD_DISK: return sim_disk_hold(t, node, NULL);
    case MOVE_RELEASE_DISK: return sim_disk_release(t, node, NULL);
    case MOVE_HOLD_PERSISTED: return sim_persisted_hold(t, node, NULL);
    case MOVE_RELEASE_PERSISTED: return sim_persisted_release(t, node, NULL);
    case MOVE_HOLD_NOOP: return sim_noop_hold(t, node, NULL);
    case MOVE_RELEASE_NOOP: return sim_noop_release(t, node, NULL);
    case MOVE_SLOW_DISK: return set_disk(t, m, SIM_DISK_SLOW);
    case MOVE_FAIL_DISK: return set_disk(t, m, SIM_DISK_FAIL);
    case MOVE_FILL_DISK: return set_disk(t, m, SIM_DISK_FULL);
    case MOVE_MEND_DISK: return set_disk(t, m, SIM_DISK_OK);
    case MOVE_FAIL_APP: return sim_app_fail(t, node, true, NULL);
    case MOVE_MEND_APP: return sim_app_mend(t, node, NULL);
    case MOVE_SKEW_FORWARD: sim_skew(t, node, m->amount); return true;
    case MOVE_SKEW_BACK: sim_skew(t, node, -m->amount); return true;
    case MOVE_DRIFT: sim_drift(t, node, m->amount * 10000); return true;
    case MOVE_TIMEOUT: return sim_timeout(t, node, NULL);
    case MOVE_HEARTBEAT: return sim_heartbeat(t, node, NULL);
    case MOVE_INJECT: return inject(t, m);
    case MOVE_CAMPAIGN: sim_campaign(t, node, NULL); return true; /* a refusal is a call, too */
    case MOVE_STEP_DOWN: return sim_step_down(t, node, NULL);
    case MOVE_PROPOSE: return propose(p, node);
    case MOVE_REQUEST: *latest = request(p, 'a' + m->client); return true;
    case MOVE_RETRY: return *latest && sim_retry(t, *latest, node, NULL);
    case MOVE_READ: return query(p, node, SIM_READ_INDEX);
    case MOVE_LEASE_READ: return query(p, node, SIM_READ_LEASE);
    case MOVE_TRANSFER: return sim_transfer(t, node, other, NULL, NULL);
    case MOVE_ADD: return change(t, m, SIM_CHANGE_ADD_VOTER);
    case MOVE_ADD_LEARNER: return change(t, m, SIM_CHANGE_ADD_LEARNER);
    case MOVE_PROMOTE: return change(t, m, SIM_CHANGE_PROMOTE);
    case MOVE_DEMOTE: return change(t, m, SIM_CHANGE_DEMOTE);
    case MOVE_REMOVE: return change(t, m, SIM_CHANGE_REMOVE);
    case MOVE_RECONFIGURE:
    case MOVE_ENTER_JOINT: return change(t, m, SIM_CHANGE_RECONFIGURE);
    case MOVE_LEAVE_JOINT: return change(t, m, SIM_CHANGE_LEAVE);
    case MOVE_SNAPSHOT: return sim_snapshot_now(t, node, NULL, NULL);
    case MOVE_LOSSY_LINK: set_loss(t, node, other, m->amount); return true;
    case MOVE_LOSSY_NODE: return set_node_loss(t, m);
    case MOVE_SLOW_LINK:
        sim_link_set_latency(t, node, other, &(sim_range){0, (sim_us)m->amount});
        return true;
    case MOVE_REPAIR_LINK: return repair_link(t, m);
    case MOVE_SET_TIMEOUT: return restart_with_timeout(t, m);
    case MOVE_PROBE_WRITE: return probe(p, m, is_ok);
    case MOVE_PROBE_CATCH_UP: return probe(p, m, has_caught_up);
    case MOVE_PROBE_READ:
    case MOVE_PROBE_ADD: return probe(p, m, is_answered);
    case MOVE_PROBE_TRANSFER: return probe(p, m, is_ok);
    case MOVE_PROBE_RESIGN: return probe(p, m, has_resigned);
    case MOVE_COUNT: break;
    }
    return false;
}
/* clang-format on */

bool search_play(search_player *player, const search_move *move)
{
    const uint64_t before = sim_seq(player->cluster);
    return search_is_fair(player->cluster, move) &&
           (dispatch(player, move) || sim_seq(player->cluster) > before);
}
