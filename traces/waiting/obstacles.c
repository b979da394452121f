/* obstacles.c - names the faults that keep servers from answering, with their lines.
 */
#include "traces/model/majorities.h"
#include "traces/model/thread_places.h"
#include "traces/waiting/inquiry.h"

enum { LINK_SENTENCES_MAX = 5 }; /* further links get only their lines */

static const struct {
    trace_fault_kind kind;
    const char *how; /* stands before its line */
} ways[WAIT_FAULTS] = {
    [WAIT_DOWN] = {TRACE_FAULT_DOWN, ""},
    [WAIT_DOWN_DISK_FULL] = {TRACE_FAULT_DOWN, "disk full, "},
    [WAIT_DOWN_DISK_FAILED] = {TRACE_FAULT_DOWN, "disk failed, "},
    [WAIT_DOWN_STORAGE_ERROR] = {TRACE_FAULT_DOWN, "storage error, "},
    [WAIT_DOWN_VOTE_CORRUPT] = {TRACE_FAULT_REFUSES_START, "corrupt vote, "},
    [WAIT_DOWN_SNAPSHOT_CORRUPT] = {TRACE_FAULT_REFUSES_START, "corrupt snapshot, "},
    [WAIT_PAUSED] = {TRACE_FAULT_PAUSED, ""},
    [WAIT_SILENT] = {TRACE_FAULT_DOWN, "last event "},
    [WAIT_DISK_HELD] = {TRACE_FAULT_DISK_HELD, ""},
    [WAIT_REPORTS_HELD] = {TRACE_FAULT_REPORTS_HELD, "held, "},
    [WAIT_STORAGE_ERROR] = {TRACE_FAULT_WRITE_ERRORS, ""},
    [WAIT_DISK_SLOW] = {TRACE_FAULT_DISK_SLOW, ""},
    [WAIT_APP_FAILS] = {TRACE_FAULT_APP_FAILS, ""},
};

/* Which of the ways to be down it is.  *cited: the event that explains it. */
static wait_fault way_down(const inquiry *q, sim_id id, const trace_event **cited)
{
    *cited = trace_model_fault(q->model, TRACE_FAULT_REFUSES_START, id, 0);
    if (*cited)
        return (*cited)->as->disk.what_id == SIM_DISK_WHAT_VOTE ? WAIT_DOWN_VOTE_CORRUPT
                                                                : WAIT_DOWN_SNAPSHOT_CORRUPT;
    const trace_fault *down = trace_model_latest_fault(q->model, TRACE_FAULT_DOWN, id, 0);
    if (!down || down->ended)
        return WAIT_FAULTS;
    const sim_how how = down->set->as->lifecycle.how_id;
    *cited = trace_fault_origin(down);
    if (how == SIM_HOW_STORAGE_ERROR)
        return WAIT_DOWN_STORAGE_ERROR;
    return how == SIM_HOW_DISK_FULL     ? WAIT_DOWN_DISK_FULL
           : how == SIM_HOW_DISK_FAILED ? WAIT_DOWN_DISK_FAILED
                                        : WAIT_DOWN;
}

/* The order of the server's latest storage error, unless it has since stored or stopped. */
static const trace_event *order_of_recent_error(const inquiry *q, sim_id id)
{
    if (!trace_model_latest_fault(q->model, TRACE_FAULT_WRITE_ERRORS, id, 0) &&
        !trace_model_latest_fault(q->model, TRACE_FAULT_READ_ERRORS, id, 0))
        return NULL;
    for (uint64_t seq = trace_model_seq(q->model); seq; seq--) {
        const trace_event *e = &q->t->events[seq - 1];
        if (e->node_id != id)
            continue;
        if (e->kind == SIM_EVENT_CRASH || trace_disk_op(e) == SIM_DISK_OP_SUBMITTED)
            return NULL;
        if (!trace_is_storage_error(e))
            continue;
        const trace_fault *order =
            trace_model_latest_fault(q->model, trace_fault_of_error(e), id, 0);
        return order && order->set < e ? order->set : e;
    }
    return NULL;
}

const trace_event *wait_fault_of(const inquiry *q, sim_id id, wait_fault fault)
{
    if (fault == WAIT_SILENT)
        return q->servers[id].silent_since;
    if (fault == WAIT_STORAGE_ERROR)
        return order_of_recent_error(q, id);
    if (fault < WAIT_PAUSED) {
        const trace_event *cited;
        return way_down(q, id, &cited) == fault ? cited : NULL;
    }
    const trace_fault *found = trace_model_latest_fault(q->model, ways[fault].kind, id, 0);
    if (!found || found->ended)
        return NULL;
    return trace_fault_origin(found);
}

static const trace_event *link_fault(const inquiry *q, sim_id from, sim_id to,
                                     wait_link_fault fault)
{
    return q->seq ? trace_model_fault_at(
                        q->model, fault == WAIT_CUT ? TRACE_FAULT_CUT : TRACE_FAULT_LINK_HELD,
                        from, to, q->now)
                        .set
                  : NULL;
}

bool wait_blame(inquiry *q, sim_set servers, wait_fault first, wait_fault last)
{
    bool found = false;
    for (sim_id id = 0; (id = sim_next(servers, id));)
        for (wait_fault fault = first; fault <= last; fault++)
            if (wait_fault_of(q, id, fault)) {
                q->blamed[fault] |= sim_one(id);
                found = q->explained = q->blocked = true;
            }
    return found;
}

/* One command can cut links with several events. */
static bool same_command(const trace_event *a, const trace_event *b)
{
    return a == b || (a && b && a->cause && a->cause == b->cause);
}

sim_set wait_reachable(const inquiry *q, sim_id caller, sim_set peers, bool writes)
{
    sim_set reachable = trace_model_reachable(q->model, caller, peers & q->running);
    for (sim_id id = 0; writes && (id = sim_next(reachable, id));)
        reachable &= wait_fault_of(q, id, WAIT_DISK_HELD) ? ~sim_one(id) : q->all;
    return reachable;
}

sim_set wait_blame_paths(inquiry *q, sim_id caller, sim_set peers, bool writes)
{
    const sim_set reachable = wait_reachable(q, caller, peers, writes);
    wait_blame(q, peers, WAIT_DOWN, WAIT_SILENT);
    if (writes) {
        wait_blame(q, peers & q->running, WAIT_DISK_HELD, WAIT_DISK_HELD);
        wait_blame(q, (reachable | sim_one(caller)) & q->running, WAIT_STORAGE_ERROR,
                   WAIT_STORAGE_ERROR);
    }
    for (sim_id id = 0; (id = sim_next(peers & q->running & ~reachable, id));) {
        q->explained = q->blocked = true;
        for (wait_link_fault fault = 0; fault < WAIT_LINK_FAULTS; fault++) {
            const trace_event *out = link_fault(q, caller, id, fault),
                              *back = link_fault(q, id, caller, fault);
            if (out)
                q->servers[caller].blamed_links[fault] |= sim_one(id);
            if (back && !same_command(back, out))
                q->servers[id].blamed_links[fault] |= sim_one(caller);
            if (q->is_in_outage && fault == WAIT_CUT && (out || back))
                break; /* a hold behind the cut adds nothing to the outage */
        }
    }
    return reachable;
}

bool wait_name_stopped(inquiry *q, sim_set nodes)
{
    return wait_blame(q, nodes, WAIT_DOWN, WAIT_SILENT);
}

/* ---- the faults of legs ---- */

/* Marks the places of the delay in which its fault is still in force.  False: there is none. */
static bool mark(inquiry *q, const trace_delay *d)
{
    const trace_fault *f = &d->leg.fault;
    const wait_link_fault link = f->kind == TRACE_FAULT_CUT ? WAIT_CUT : WAIT_HELD;
    bool found = false;
    for (sim_id id = 0; f->set && (id = sim_next(d->nodes, id));) {
        const trace_event *now = f->peer ? NULL : trace_model_fault(q->model, f->kind, id, 0);
        if (now && (now->line == f->set->line || f->kind != TRACE_FAULT_DISK_SLOW))
            for (wait_fault way = 0; way < WAIT_FAULTS; way++)
                if (ways[way].kind == f->kind ||
                    (f->kind == TRACE_FAULT_DOWN && way < WAIT_PAUSED))
                    found |= wait_blame(q, sim_one(id), way, way);
        for (sim_id to = 0; (to = sim_next(d->peers, to));) {
            if (!same_command(link_fault(q, id, to, link), f->set))
                continue;
            q->servers[id].blamed_links[link] |= sim_one(to);
            found = q->explained = q->blocked = true;
        }
    }
    return found;
}

bool wait_name_leg(inquiry *q, const trace_path_leg *leg)
{
    const trace_delays own = {{trace_delay_of(leg)}, leg->fault.set != NULL};
    const bool is_closed =
        leg->fault.kind == TRACE_FAULT_CUT || leg->fault.kind == TRACE_FAULT_LINK_HELD;
    /* A leader that is cut off from all would have a quorum without the stopped voter. */
    const bool is_spare =
        is_closed && sim_has(q->lacking, leg->voter) &&
        wait_reachable(q, leg->leader, q->all, false) == sim_one(leg->leader) &&
        !trace_lacking_quorum(&q->servers[leg->leader].members,
                              q->running & ~sim_one(leg->leader), false)
             .voters;
    if (leg->hidden.set && !is_spare && wait_name_stopped(q, sim_one(leg->hidden.node))) {
        if (is_closed)
            mark(q, own.at);
        return true;
    }
    trace_delays_add(&q->delays, &own, true);
    const bool is_acknowledgment = leg->kind == TRACE_LEG_REPLY && !leg->is_detour;
    if (!own.n || is_acknowledgment)
        return false;
    return mark(q, own.at) || (!leg->send && leg->fault.kind != TRACE_FAULT_THREAD_STOPPED);
}

void wait_name_path(inquiry *q, trace_path *path)
{
    trace_delays own;
    if (path->legs_n && q->timers_run) {
        trace_delays_of_path(path, q->now_us - path->legs->from_us, &own);
        trace_delays_add(&q->delays, &own, true);
        q->has_path = true;
    }
    trace_path_free(path);
}

void wait_name_campaigns(inquiry *q, sim_set nodes)
{
    trace_election_sum sum;
    trace_sum_campaigns(q->account, nodes, &sum);
    trace_delays_add(&q->delays, &sum.delays, true);
}

bool wait_name_disk(inquiry *q, sim_id id)
{
    const trace_need need = {TRACE_NEEDS_ENTRY, id, q->seq - 1, .index = UINT64_MAX};
    const trace_path_leg leg = trace_last_leg(q->model, need, id, q->seq, NULL);
    return wait_name_leg(q, &leg);
}

/* For a fault that no other sentence has named. */
static void say_delay(inquiry *q, const trace_delay *d)
{
    const trace_fault *f = &d->leg.fault;
    const trace_event *origin = trace_fault_origin(f);
    const trace_event *command = wait_command_at(q->t, origin);
    if (!command || wait_has_cited_line(q, origin->line))
        return;
    wait_cite(q, d->leg.evidence ? d->leg.evidence : d->leg.send);
    const bool is_over = f->kind == TRACE_FAULT_OF_MESSAGE ||
                         !trace_model_fault(q->model, f->kind, f->node, f->peer);
    if (d->leg.kind == TRACE_LEG_DISK && d->leg.ended->seq == q->seq)
        wait_say(q, WAIT_OBSTACLE, "%s", wait_node_fault(q, f, d->nodes));
    else if (d->leg.purpose < TRACE_FOR_VOTE)
        wait_say(q, WAIT_SCRIPTED, "%s has held this up%s", wait_command_words(q, command),
                 d->us ? wait_format(q, " for %s", wait_time(q, d->us)) : "");
    else if (is_over)
        wait_say(q, WAIT_SCRIPTED, "%s has held the election up",
                 wait_command_words(q, command));
    else
        wait_say(q, WAIT_OBSTACLE, "%s", wait_delay_words(q, d));
}

/* ---- the sentences ---- */

/* Whether "n1 and n2 are down (lines 8 and 10)" gives each node its own line. */
static bool have_matching_lines(const inquiry *q, sim_set set, wait_fault fault)
{
    bool are_equal = true;
    bool ascend = true;
    uint32_t previous = 0;
    for (sim_id id = 0; (id = sim_next(set, id));) {
        const trace_event *e = wait_fault_of(q, id, fault);
        if (!e || !e->line) /* a recording */
            return true;
        are_equal &= !previous || e->line == previous;
        ascend &= e->line > previous;
        previous = e->line;
    }
    return are_equal || ascend;
}

/* The nodes of the set whose fault has the same line as that of its first. */
static sim_set with_first_line(const inquiry *q, sim_set set, wait_fault fault)
{
    const uint32_t line = wait_fault_of(q, sim_next(set, 0), fault)->line;
    sim_set same = 0;
    for (sim_id id = 0; (id = sim_next(set, id));)
        same |= wait_fault_of(q, id, fault)->line == line ? sim_one(id) : 0;
    return same;
}

static void say_together(inquiry *q, sim_set set, wait_fault fault)
{
    const trace_fault_phrases *words = &trace_fault_words[ways[fault].kind];
    const char *phrase = fault == WAIT_SILENT ? "% is silent|% are silent"
                         : words->in_force    ? words->in_force
                                              : words->present;
    for (sim_id id = 0; (id = sim_next(set, id));)
        if (fault != WAIT_SILENT || q->servers[id].seen)
            wait_cite(q, wait_fault_of(q, id, fault));
    wait_say(q, WAIT_OBSTACLE, "%s (%s)", wait_phrase(q, phrase, set),
             q->draft.events_n ? wait_format(q, "%s%s", ways[fault].how, wait_places(q))
                               : "no event recorded");
}

static void say_servers(inquiry *q, wait_fault fault)
{
    sim_set left = q->blamed[fault];
    while (left) {
        const sim_set set =
            have_matching_lines(q, left, fault) ? left : with_first_line(q, left, fault);
        say_together(q, set, fault);
        left &= ~set;
    }
}

/* In the functions below, links[id] holds the receivers of that sender. */

/* The senders that have a link to every receiver. */
static sim_set senders_to(const inquiry *q, const sim_set *links, sim_set set)
{
    sim_set senders = 0;
    for (sim_id id = 0; (id = sim_next(q->all, id));)
        senders |= set & ~links[id] ? 0 : sim_one(id);
    return senders;
}

/* Moves the blamed links of the earliest command into `links`. Returns its event, or NULL. */
static const trace_event *take_links(inquiry *q, wait_link_fault fault, sim_set *links)
{
    const trace_event *first = NULL;
    for (sim_id from = 0; (from = sim_next(q->all, from));)
        for (sim_id to = 0; (to = sim_next(q->servers[from].blamed_links[fault], to));) {
            const trace_event *e = link_fault(q, from, to, fault);
            first = !first || e->seq < first->seq ? e : first;
        }
    bool mutual = false;
    for (sim_id from = 0; (from = sim_next(q->all, from));) {
        wait_server *s = &q->servers[from];
        for (sim_id to = 0; (to = sim_next(s->blamed_links[fault], to));)
            if (same_command(link_fault(q, from, to, fault), first)) {
                links[from] |= sim_one(to);
                s->blamed_links[fault] &= ~sim_one(to);
                mutual |= sim_has(links[to], from);
            }
    }
    for (sim_id from = 0;
         mutual && (from = sim_next(q->all, from));) /* for a shorter sentence */
        for (sim_id to = 0; (to = sim_next(links[from], to));)
            links[to] |=
                same_command(link_fault(q, to, from, fault), first) ? sim_one(from) : 0;
    return first;
}

/* Removes the largest block of senders and receivers and describes it. NULL: none is left. */
static const char *take_block(inquiry *q, sim_set *links)
{
    sim_set senders = 0, receivers = 0;
    for (sim_id id = 0; (id = sim_next(q->all, id));) {
        const sim_set from = senders_to(q, links, links[id]);
        if (sim_count(from) * sim_count(links[id]) >
            sim_count(senders) * sim_count(receivers)) {
            senders = from;
            receivers = links[id];
        }
    }
    if (!senders)
        return NULL;
    const bool mutual = !(receivers & ~senders_to(q, links, senders));
    for (sim_id id = 0; (id = sim_next(senders, id));)
        links[id] &= ~receivers;
    for (sim_id id = 0; mutual && (id = sim_next(receivers, id));)
        links[id] &= ~senders;
    if (mutual && sim_count(senders | receivers) == 2)
        return wait_format(q, "%s do not hear each other", wait_names(q, senders | receivers));
    const sim_set fewer = sim_count(senders) <= sim_count(receivers) ? senders : receivers;
    if (mutual)
        return wait_format(q, "%s %s cut off from %s", wait_names(q, fewer),
                           wait_verb(fewer, "is", "are"),
                           wait_names(q, (senders | receivers) & ~fewer));
    return wait_format(q, "%s %s not hear %s", wait_names(q, receivers),
                       wait_verb(receivers, "does", "do"), wait_names(q, senders));
}

static void say_links(inquiry *q, wait_link_fault fault)
{
    const char *how = fault == WAIT_CUT ? "cut" : "held";
    sim_set links[SIM_NODES_MAX + 1] = {0};
    uint32_t blocks = 0;
    for (const trace_event *e; (e = take_links(q, fault, links));)
        for (const char *block; (block = take_block(q, links));) {
            wait_cite(q, e);
            if (blocks++ < LINK_SENTENCES_MAX)
                wait_say(q, WAIT_OBSTACLE, "%s (%s, %s)", block, how, wait_places(q));
        }
    if (blocks > LINK_SENTENCES_MAX)
        wait_say(q, WAIT_OBSTACLE, "more links are %s (%s)", how, wait_places(q));
}

/* The trace does not say what such a thread was about to do, so each one is named. */
static void say_stopped_threads(inquiry *q, sim_id id)
{
    size_t n;
    const trace_fault *all =
        trace_model_faults(q->model, TRACE_FAULT_THREAD_STOPPED, id, 0, &n);
    sim_text place = {0};
    for (size_t i = 0; i < n; i++) {
        if (all[i].ended)
            continue;
        sim_text_clear(&place);
        trace_put_thread_place(all[i].set, &place);
        wait_say(q, WAIT_OBSTACLE, "on %s, the %s is stopped at %s (since %s)",
                 wait_name(q, id), all[i].set->as->thread.thread, trace_or_empty(place.at),
                 wait_place(q, all[i].set));
    }
    sim_text_free(&place);
}

bool wait_has_stopped_thread(const inquiry *q)
{
    sim_id id = sim_next(q->all, 0);
    while (id && !trace_model_fault(q->model, TRACE_FAULT_THREAD_STOPPED, id, 0))
        id = sim_next(q->all, id);
    return id != 0;
}

void wait_say_obstacles(inquiry *q)
{
    wait_drop_citations(q);
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        if (!wait_has_cited_line(q, trace_fault_origin(&d->leg.fault)->line) || !d->peers)
            mark(q, d);
    for (wait_fault fault = 0; fault < WAIT_FAULTS; fault++)
        say_servers(q, fault);
    for (sim_id id = 0; (id = sim_next(q->all, id));)
        say_stopped_threads(q, id);
    say_links(q, WAIT_CUT);
    say_links(q, WAIT_HELD);
    for (const trace_delay *d = q->delays.at; d < q->delays.at + q->delays.n; d++)
        say_delay(q, d);
}
