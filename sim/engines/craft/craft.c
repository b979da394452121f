/* craft.c - C-Raft as an engine: one call to a server (see craft.h). */
#include "sim/engines/craft/craft.h"

#include <stdio.h>

/* ---- its clock -------------------------------------------------------------------------- */

static int io_start(struct raft_io *io, unsigned ms, raft_io_tick_cb tick,
                    raft_io_recv_cb receive)
{
    server *s = io->impl;
    (void)ms;
    s->tick = tick;
    s->receive = receive;
    return 0;
}

static raft_time io_time(struct raft_io *io)
{
    return ((server *)io->impl)->clock;
}

static int io_random(struct raft_io *io, int min, int max)
{
    (void)io, (void)max;
    return min; /* the simulator draws */
}

/* ---- one call ------------------------------------------------------------------------- */

static server *begin(void *self, sim_us now)
{
    server *s = self;
    craft_own(&s->blocks);
    if (now + s->ahead <= s->clock)
        s->ahead = s->clock + 1 - now;
    s->clock = now + s->ahead;
    s->now = now;
    s->refuses_first = false;
    s->sent_earlier = s->sent_n;
    s->gets_earlier = s->gets_n;
    sim_outbox_begin(&s->out);
    return s;
}

/* One in eight fails, although the message has left, as when a connection breaks. */
static int status_of_send(server *s)
{
    s->dice = s->dice * UINT64_C(6364136223846793005) + 1;
    return s->modes & FAILED_SENDS && s->dice >> 61 == 0 ? RAFT_NOCONNECTION : 0;
}

static void report_done(server *s)
{
    const bool is_late = s->modes & LATE_CALLBACKS;
    struct raft_io_async_work *work = s->work;
    s->work = NULL;
    if (work)
        work->cb(work, work->work(work));
    const uint32_t gets = is_late ? s->gets_earlier : s->gets_n;
    for (uint32_t i = 0; i < gets; i++) /* each may send */
        s->gets[i]->cb(s->gets[i], craft_new_snapshot(s), 0);
    if (gets && (s->gets_n -= gets))
        memmove(s->gets, s->gets + gets, s->gets_n * sizeof *s->gets);
    const uint32_t sent = is_late ? s->sent_earlier : s->sent_n;
    for (uint32_t i = 0; i < sent; i++)
        s->sent[i]->cb(s->sent[i], status_of_send(s));
    if (sent && (s->sent_n -= sent))
        memmove(s->sent, s->sent + sent, s->sent_n * sizeof *s->sent);
    s->gets_earlier = s->sent_earlier = 0;
}

static sim_role role_of(const server *s)
{
    const struct raft *r = &s->raft;
    if (r->state == RAFT_LEADER)
        return SIM_LEADER;
    if (r->state == RAFT_CANDIDATE)
        return r->candidate_state.in_pre_vote ? SIM_PRE_CANDIDATE : SIM_CANDIDATE;
    return sim_has(s->out.view.learners, s->config.id) ? SIM_LEARNER : SIM_FOLLOWER;
}

static void give_role(server *s);

static void look(server *s)
{
    struct raft *r = &s->raft;
    raft_id leader;
    const char *address;
    sim_membership members;
    raft_leader(r, &leader, &address);
    craft_members_out(&r->configuration, &members);
    const raft_index since = r->configuration_uncommitted_index
                                 ? r->configuration_uncommitted_index
                                 : r->configuration_index;
    if (r->configuration.n) /* an empty spare has none, so the first membership stays in view */
        sim_outbox_members(&s->out, &members, less(since));
    s->out.view.transferring_to = r->transfer ? (sim_id)r->transfer->id : 0;
    sim_outbox_end(&s->out, role_of(s), (sim_id)leader, less(r->commit_index));
}

/* A leader's timer is for its quorum check, and for the end of its transfer.  The library
 * expects set_term() and set_vote() to block, so its timeout counts from the end of those
 * writes. */
static void arm_election_timer(server *s)
{
    const bool leads = s->raft.state == RAFT_LEADER;
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min,
                     leads ? s->config.election_min : s->config.election_max);
    s->out.actions[s->out.todo.n - 1].after_writes = !leads && s->out.saved > s->out.writes;
}

static void end(server *s)
{
    report_done(s);
    if (s->raft.state == RAFT_UNAVAILABLE) {
        snprintf(s->failure, sizeof s->failure, "C-Raft gave up%s%s",
                 *raft_errmsg(&s->raft) ? ": " : "", raft_errmsg(&s->raft));
        sim_outbox_failed(&s->out, s->failure);
        return;
    }
    if (s->raft.state == RAFT_LEADER && s->out.view.role != SIM_LEADER)
        sim_outbox_timer(&s->out, SIM_TIMER_HEARTBEAT, s->config.heartbeat,
                         s->config.heartbeat);
    if (s->raft.state != RAFT_LEADER && s->out.view.role == SIM_LEADER)
        sim_outbox_stop_timer(&s->out, SIM_TIMER_HEARTBEAT);
    const bool begins_transfer = s->raft.transfer && s->raft.transfer->start == s->clock;
    if (s->raft.election_timer_start == s->clock || begins_transfer)
        arm_election_timer(s);
    if (craft_has_snapshot(s) && s->putting->index < s->raft.last_applied)
        craft_give_up_snapshot(s);
    look(s);
    if (s->change.again &&
        s->raft.state == RAFT_LEADER) { /* once the first step is committed */
        give_role(s);
        report_done(s);
        look(s);
    }
}

/* ---- life ------------------------------------------------------------------------------- */

static bool is_logging;

static void craft_set_logging(bool on)
{
    is_logging = on;
}

static void print_trace(struct raft_tracer *tracer, const char *file, int line,
                        const char *text)
{
    (void)tracer;
    fprintf(stderr, "%s:%d %s\n", file, line, text);
}

static void *craft_create(const sim_engine_config *c)
{
    server *s = calloc(1, sizeof *s);
    assert(s);
    s->config = *c;
    s->blocks = (block){&s->blocks, &s->blocks};
    s->io = (struct raft_io){.version = 1,
                             .impl = s,
                             .send = craft_send,
                             .time = io_time,
                             .random = io_random,
                             .start = io_start};
    s->fsm = (struct raft_fsm){.version = 1, .data = s};
    s->tracer = (struct raft_tracer){.enabled = is_logging, .emit = print_trace};
    s->dice = c->seed;
    return s;
}

/* A crash: what the library has of the heap goes, and it is not asked. */
static void craft_free(void *self)
{
    server *s = self;
    craft_free_all(&s->blocks);
    sim_outbox_free(&s->out);
    free(s->sent);
    free(s->appends);
    free(s->gets);
    free(s->entries);
    free(s);
}

/* Where craft_start() departs from the library's defaults. */
static const char *const settings[] = {
    "snapshot_trailing=2 if modes=trailing_logs",
    "snapshot_trailing=0",
    "snapshot_threshold=1",
    "pre_vote=true if pre_vote=on",
    "max_catch_up_rounds={catch_up_rounds} if catch_up_rounds!=10",
    "election_timeout={election_timeout}",
    "heartbeat_timeout={heartbeat}",
    "install_snapshot_timeout=the shortest election timeout",
    "max_catch_up_round_duration=10 times the longest",
    NULL,
};

/* In the order of their bits. */
static const char *const modes[] = {
    "late_callbacks", "failed_sends", "trailing_logs", "async_snapshots", "empty_spares", NULL,
};

static void craft_before_start(void *self, const sim_start_details *details)
{
    server *s = self;
    s->modes = details->modes;
    craft_storage(s);
    if (details->snapshot_extra.n == sizeof s->kept_state)
        memcpy(&s->kept_state, details->snapshot_extra.bytes, sizeof s->kept_state);
}

static void craft_start(void *self, sim_us now, const sim_durable *disk)
{
    server *s = begin(self, now);
    struct raft *r = &s->raft;
    s->disk = disk;
    s->kept = disk->snapshot;
    sim_outbox_start(&s->out, &s->config, disk);
    s->out.in_parallel = true;
    if (raft_init(r, &s->io, &s->fsm, s->config.id, s->config.names[s->config.id]) == 0) {
        r->tracer = &s->tracer;
        raft_set_snapshot_threshold(r, 1);
        raft_set_snapshot_trailing(r, s->modes & TRAILING_LOGS ? 2 : 0);
        raft_set_election_timeout(r, (unsigned)s->config.election_min);
        raft_set_heartbeat_timeout(r, (unsigned)s->config.heartbeat);
        raft_set_install_snapshot_timeout(r, (unsigned)s->config.election_min);
        raft_set_max_catch_up_rounds(r, s->config.catch_up_rounds);
        raft_set_max_catch_up_round_duration(r, (unsigned)(10 * s->config.election_max));
        raft_set_pre_vote(r, s->config.pre_vote);
        raft_start(r); /* what fails leaves it unavailable */
    }
    end(s);
}

/* ---- what reaches it ------------------------------------------------------------------------
 */

/* A leader then sends as if a heartbeat interval had passed.  To move its clock instead would
 * also shorten its quorum check and its transfer. */
static void make_heartbeats_due(server *s)
{
    if (s->raft.state != RAFT_LEADER)
        return;
    for (unsigned i = 0; i < s->raft.configuration.n; i++)
        s->raft.leader_state.progress[i].last_send = s->clock - s->raft.heartbeat_timeout;
}

static void craft_receive(void *self, sim_us now, const sim_message *head)
{
    const bool stands_still = ((server *)self)->now == now;
    server *s = begin(self, now);
    struct raft_message m;
    const bool is_refusal = craft_message_in(s, head, &m);
    /* A leader that was refused entries tries earlier ones a heartbeat later.  Where time
     * stands still, because a script moves the messages, that would be never. */
    if (is_refusal && stands_still)
        make_heartbeats_due(s);
    s->receive(&s->io, &m);
    end(s);
}

static void craft_timer(void *self, sim_us now, sim_timer timer)
{
    server *s = begin(self, now);
    if (timer == SIM_TIMER_HEARTBEAT && s->raft.state != RAFT_LEADER) {
        sim_outbox_ignored(&s->out, "it leads no more");
        return;
    }
    if (timer == SIM_TIMER_HEARTBEAT)
        make_heartbeats_due(s);
    s->tick(&s->io);
    if (timer == SIM_TIMER_ELECTION && s->raft.election_timer_start != s->clock)
        arm_election_timer(s); /* a non-voter may be promoted by a pending write */
    if (timer == SIM_TIMER_HEARTBEAT && s->raft.state == RAFT_LEADER)
        sim_outbox_timer(&s->out, timer, s->config.heartbeat, s->config.heartbeat);
    end(s);
}

static void craft_persisted(void *self, sim_us now, sim_entry_id up_to)
{
    server *s = begin(self, now);
    uint32_t done = s->appends_done;
    (void)up_to; /* an index may have been written twice, with different entries */
    sim_outbox_written(&s->out);
    if (s->raft.state == RAFT_FOLLOWER && s->leader_commit > s->raft.last_applied)
        craft_give_up_snapshot(s);
    while (done < s->appends_n && s->appends[done].write <= s->out.durable)
        done++;
    while (s->appends_done < done) { /* more may come behind them */
        struct raft_io_append *request = s->appends[s->appends_done++].request;
        request->cb(request, 0);
    }
    if (done && 2 * done >= s->appends_n) { /* not each time, or a long queue would be slow */
        s->appends_n -= done;
        s->appends_done = 0;
        memmove(s->appends, s->appends + done, s->appends_n * sizeof(append));
    }
    end(s);
}

static void craft_snapshot(void *self, sim_us now, uint64_t index, const uint8_t *bytes,
                           uint64_t n)
{
    server *s = begin(self, now);
    if (craft_has_snapshot(s) && s->putting->index == index + 1) {
        s->kept = (sim_snapshot){.last = {index, s->putting->term - 1}, .bytes = bytes, .n = n};
        craft_members_out(&s->putting->configuration, &s->kept.membership);
        sim_outbox_compact(&s->out, s->kept.last, &s->kept.membership);
        s->kept_state = s->put_state;
        sim_outbox_extra(&s->out, &s->kept_state, sizeof s->kept_state);
        craft_snapshot_saved(s, 0);
    }
    end(s);
}

static void craft_installed(void *self, sim_us now, sim_entry_id last, const uint8_t *bytes,
                            uint64_t n)
{
    server *s = begin(self, now);
    s->kept = (sim_snapshot){.last = last, .bytes = bytes, .n = n};
    s->kept_state = s->put_state;
    if (s->put) {
        craft_members_out(&s->putting->configuration, &s->kept.membership);
        craft_snapshot_saved(s, 0);
    }
    end(s);
}

/* ---- requests
 * --------------------------------------------------------------------------------- */

static void refuse(server *s, uint64_t ticket, int error)
{
    static const char *const names[] = {
        [RAFT_CANTCHANGE] = "change_in_progress", [RAFT_BADID] = "unknown_node",
        [RAFT_NOTFOUND] = "unknown_node",         [RAFT_DUPLICATEID] = "already_member",
        [RAFT_BADROLE] = "already_member",        [RAFT_NOCONNECTION] = "not_caught_up",
    };
    raft_id leader;
    const char *address,
        *why = (size_t)error < sizeof names / sizeof *names ? names[error] : NULL;
    raft_leader(&s->raft, &leader, &address);
    if (error == RAFT_NOTLEADER && s->raft.transfer)
        why = "transferring";
    else if (error != RAFT_NOTLEADER && error != RAFT_LEADERSHIPLOST && !why)
        why = raft_strerror(error);
    sim_outbox_refuse(&s->out, ticket, why, leader == s->config.id ? 0 : (sim_id)leader);
}

/* The entry is in a log by now, so no error says that it will never be committed. */
static void apply_done(struct raft_apply *request, int status, void *result)
{
    proposal *p = request->data;
    (void)result;
    if (status)
        sim_outbox_unknown(&p->server->out, p->ticket);
    else
        sim_outbox_succeeded(&p->server->out, p->ticket, request->index - 1);
    raft_free(p);
}

static void craft_propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    server *s = begin(self, now);
    const struct raft_buffer bytes = craft_copy(entry, sizeof *entry);
    proposal *p = raft_calloc(1, sizeof *p);
    *p = (proposal){.request.data = p, .server = s, .ticket = ticket};
    const int error = raft_apply(&s->raft, &p->request, &bytes, 1, apply_done);
    if (error) {
        raft_free(bytes.base);
        raft_free(p);
        refuse(s, ticket, error);
    } else {
        sim_outbox_accept(&s->out, ticket, raft_last_index(&s->raft) - 1, s->term - 1);
    }
    end(s);
}

/* The library's way: an entry that is committed shows that all before it is applied. */
static void read_done(struct raft_barrier *request, int status)
{
    read *r = request->data;
    craft_give_up_snapshot(r->server);
    if (status)
        refuse(r->server, r->ticket, status);
    else
        sim_outbox_ready(&r->server->out, r->ticket, request->index - 1);
    raft_free(r);
}

static void craft_read(void *self, sim_us now, uint64_t ticket, bool lease)
{
    server *s = begin(self, now);
    (void)lease;
    read *r = raft_calloc(1, sizeof *r);
    *r = (read){.request.data = r, .server = s, .ticket = ticket};
    const int error = raft_barrier(&s->raft, &r->request, read_done);
    if (error) {
        raft_free(r);
        refuse(s, ticket, error);
    }
    end(s);
}

/* Another one leads, or the time for it is over. */
static void transfer_done(struct raft_transfer *request)
{
    server *s = request->data;
    raft_id leader;
    const char *address;
    raft_leader(&s->raft, &leader, &address);
    if (leader == request->id)
        sim_outbox_done(&s->out, 0);
    else
        sim_outbox_refuse(&s->out, 0, "timeout", 0);
    raft_free(request);
}

static void craft_transfer(void *self, sim_us now, sim_id to)
{
    server *s = begin(self, now);
    struct raft_transfer *request = raft_calloc(1, sizeof *request);
    request->data = s;
    const int error = raft_transfer(&s->raft, request, to, transfer_done);
    if (error) {
        raft_free(request);
        refuse(s, 0, error);
    } else { /* due() ends the transfer at this timer, so it must have a whole timeout */
        arm_election_timer(s);
    }
    end(s);
}

/* What a program would do whose leader cannot apply. */
static void craft_app_failed(void *self, sim_us now)
{
    if (((server *)self)->raft.state == RAFT_LEADER)
        craft_transfer(self, now, 0);
    else
        sim_outbox_begin(&((server *)self)->out);
}

static void change_done(struct raft_change *request, int status)
{
    server *s = request->data;
    raft_free(request);
    craft_give_up_snapshot(s);
    if (status && !s->change.placed) /* else its entry tells what becomes of it */
        refuse(s, s->change.ticket, status);
    if (status || !s->change.again)
        s->change = (change){0};
}

static void change_begun(server *s, struct raft_change *request, int error)
{
    if (!error)
        return;
    raft_free(request);
    refuse(s, s->change.ticket, error);
    s->change = (change){0};
}

static struct raft_change *new_change(server *s)
{
    struct raft_change *request = raft_calloc(1, sizeof *request);
    request->data = s;
    return request;
}

/* The server has been added, and its new role is the next change. */
static void give_role(server *s)
{
    if (s->raft.leader_state.change || s->raft.configuration_uncommitted_index)
        return;
    struct raft_change *request = new_change(s);
    s->change.again = false;
    change_begun(s, request,
                 raft_assign(&s->raft, request, s->change.who, s->change.role, change_done));
}

/* An addition that was interrupted after its first step leaves a spare. */
static bool is_spare(const server *s, sim_id who)
{
    const struct raft_configuration *c = &s->raft.configuration;
    for (unsigned i = 0; i < c->n; i++)
        if (c->servers[i].id == who)
            return c->servers[i].role == RAFT_SPARE;
    return false;
}

static void craft_change(void *self, sim_us now, uint64_t ticket, sim_change what, sim_id who,
                         const sim_membership *wanted)
{
    server *s = begin(self, now);
    (void)wanted;
    if (s->change.ticket) {
        refuse(s, ticket, RAFT_CANTCHANGE);
        end(s);
        return;
    }
    if ((what == SIM_CHANGE_DEMOTE || what == SIM_CHANGE_REMOVE) &&
        s->raft.state == RAFT_LEADER &&
        s->out.view.voters == sim_one(who)) { /* the library leaves this check to its caller */
        sim_outbox_refuse(&s->out, ticket, "last_voter", 0);
        end(s);
        return;
    }
    struct raft_change *request = new_change(s);
    s->change = (change){.ticket = ticket, .who = who, .role = RAFT_VOTER};
    switch (what) {
    case SIM_CHANGE_ADD_LEARNER:
        s->change.role = RAFT_STANDBY;
        /* fall through */
    case SIM_CHANGE_ADD_VOTER:
        s->change.again = !is_spare(s, who);
        change_begun(s, request,
                     s->change.again
                         ? raft_add(&s->raft, request, who, s->config.names[who], change_done)
                         : raft_assign(&s->raft, request, who, s->change.role, change_done));
        break;
    case SIM_CHANGE_PROMOTE:
        change_begun(s, request, raft_assign(&s->raft, request, who, RAFT_VOTER, change_done));
        break;
    case SIM_CHANGE_DEMOTE:
        s->change.role = RAFT_STANDBY;
        change_begun(s, request,
                     raft_assign(&s->raft, request, who, RAFT_STANDBY, change_done));
        break;
    case SIM_CHANGE_REMOVE:
        s->change.role = -1;
        change_begun(s, request, raft_remove(&s->raft, request, who, change_done));
        break;
    case SIM_CHANGE_RECONFIGURE:
    case SIM_CHANGE_LEAVE: /* it lacks joint consensus, so nobody asks */
        change_begun(s, request, RAFT_INVALID);
        break;
    }
    end(s);
}

/* ---- the engine ----------------------------------------------------------------------- */

/* The library has no such call, so its election timer stands in.  A leader's would instead check
 * its quorum. */
static void craft_campaign(void *self, sim_us now, bool anyway)
{
    (void)anyway;
    struct raft *r = &((server *)self)->raft;
    if (r->state == RAFT_LEADER) {
        sim_outbox_ignored(&begin(self, now)->out, "it leads already");
        return;
    }
    r->election_timer_start -= r->follower_state.randomized_election_timeout;
    craft_timer(self, now, SIM_TIMER_ELECTION);
}

static const sim_actions *craft_outbox(void *self)
{
    return sim_outbox_todo(&((server *)self)->out);
}

static const sim_library_report *craft_reports(void *self, uint32_t *n)
{
    return sim_outbox_reports(&((server *)self)->out, n);
}

static void craft_inspect(const void *self, sim_view *out)
{
    *out = ((const server *)self)->out.view;
}

const sim_engine wavetank_engine = {
    .name = "craft",
    .version = "0.15.0", /* the only release of 0.15, which the build requires */
    .types = craft_types,
    .type_count = MESSAGE_TYPES,
    .members_count = SIM_MEMBERS_FROM_DURABLE,
    .lacks = SIM_LACKS_NO_OP | SIM_LACKS_JOINT | SIM_LACKS_LEASE_READ |
             (SIM_LACKS_LIMITS & ~SIM_LACKS_CATCH_UP_ROUNDS),
    .always_guards_leader = true,
    .always_checks_quorum = true,
    .writes_state_alone = true,
    .create = craft_create,
    .free = craft_free,
    .start = craft_start,
    .receive = craft_receive,
    .timer = craft_timer,
    .persisted = craft_persisted,
    .propose = craft_propose,
    .outbox = craft_outbox,
    .inspect = craft_inspect,
    .campaign = craft_campaign,
    .transfer = craft_transfer,
    .read = craft_read,
    .change = craft_change,
    .snapshot = craft_snapshot,
    .installed = craft_installed,
    .app_failed = craft_app_failed,
    .membership_of = craft_membership_of,
    .message_claim = craft_claim,
    .can = SIM_CAN_DEMOTE | SIM_CAN_ARM_AFTER_WRITES | SIM_CAN_APPLIED | SIM_CAN_ANSWERS |
           SIM_CAN_WATCH_UNKNOWN | SIM_CAN_TIMERS,
    .settings = settings,
    .modes = modes,
    .reports = craft_reports,
    .set_logging = craft_set_logging,
    .before_start = craft_before_start,
    .status = craft_status,
};
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
