/* routine.c - chooses the moments of a run under load that are drawn; see routine.h. */
#include "traces/picture/routine.h"

#include "traces/model/replies.h"

enum {
    FOLDED_FROM = 5,      /* requests of a section; fewer are all drawn */
    SHORT_RANGE_MAX = 50, /* requests of a range of events that are all drawn */
    SNAPSHOTS_MAX = 8,    /* if a node takes more by itself, only its first one is drawn */
    SLOWER = 4,           /* a success that takes so many times as long is no longer alike */
    OUTCOMES_MAX = 6,     /* that get an example, for each client and stage */
};

static const trace_event *event_at(const excerpt *s, uint64_t seq)
{
    return seq ? &s->t->events[seq - 1] : NULL;
}

/* ---- where a load runs ---- */

static moment *moment_of_turn(const excerpt *s, const sim_turn *turn)
{
    return moments_of(&s->index, turn->request ? turn->request : turn->answer);
}

/* Gives each request of the section to the moment at which it begins, and returns their number.
 */
static size_t place_turns(excerpt *s)
{
    size_t n = 0;
    for (size_t i = 0; i < s->outages.service->clients_n; i++) {
        const sim_service_client *c = &s->outages.service->clients[i];
        for (size_t k = c->turns_n; k-- > 0;) {
            moment *m = moment_of_turn(s, &c->turns[k]);
            if (!m)
                continue;
            load_turn *placed = sim_arena_take(&s->arena, sizeof *placed);
            *placed = (load_turn){m->load.turns, c, &c->turns[k], false};
            m->load.turns = placed;
            n++;
        }
    }
    return n;
}

/* The time from each `load` command until its last request has ended or the next one is due. */
static void mark_loaded_times(excerpt *s, const sim_service_client *c)
{
    size_t at = 0;
    for (const sim_turn *turn = c->turns; turn < c->turns + c->turns_n; turn++) {
        const bool follows = turn > c->turns && turn[-1].command == turn->command;
        const uint64_t next_us = turn->due + (follows ? turn->due - turn[-1].due : 0);
        const uint64_t until_us = turn->ended > next_us ? turn->ended : next_us;
        for (; at < s->moments.n && s->moments.at[at]->at_us <= until_us; at++)
            if (s->moments.at[at]->seq > turn->command)
                s->moments.at[at]->load.part = LOAD_ROUTINE;
    }
}

static bool begins_stage(const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    if (e->kind == SIM_EVENT_COMMAND)
        return verb == SIM_VERB_LOAD || verb == SIM_VERB_ADD ||
               (verb != SIM_VERB_LET && script_is_setting(e));
    return (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_HEAL) ||
           (e->kind == SIM_EVENT_DISK && !e->as->disk.write) ||
           (e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER);
}

/* It was committed before the stage began, and before the message was sent. */
static bool appends_missed_entry(const excerpt *s, const moment *m, const trace_event *e,
                                 uint64_t began)
{
    if (e->kind != SIM_EVENT_APPEND || !e->as->append.n || !m->received)
        return false;
    const sim_entry_id first = {e->as->append.index, e->as->append.entries[0].term};
    const uint64_t sent = m->received->send->seq;
    return trace_commits_have(&s->commits, first, sent < began ? sent : began);
}

/* Also finds the moments that catch up, and where each message is answered. */
static void find_stages(excerpt *s)
{
    uint32_t stage = 1;
    uint64_t began = s->first;
    for (uint64_t seq = s->first; seq <= s->last; seq++) {
        const trace_event *e = event_at(s, seq);
        moment *m = moments_of(&s->index, seq);
        if (begins_stage(e)) {
            stage++;
            began = seq;
        }
        if (!m)
            continue;
        if (m->seq == seq || e->kind == SIM_EVENT_ROLE)
            m->load.stage = stage;
        m->load.catches_up |= appends_missed_entry(s, m, e, began);
        const trace_event *asked = e->kind == SIM_EVENT_SEND && message_is_answer(e)
                                       ? trace_model_request(s->model, e)
                                       : NULL;
        moment *arrival = asked ? moments_of(&s->index, asked->seq) : NULL;
        if (arrival)
            arrival->load.answer = excerpt_message(s, e);
    }
}

/* ---- a moment, with the messages that explain it ---- */

static void draw(moment *m, load_part part)
{
    if (m && m->load.part && m->load.part < part)
        m->load.part = part;
}

/* A message that outlasts its stage, as one to a paused node does, is drawn as being in flight.
 */
static bool draw_arrival(message *x, load_part part)
{
    x->followed = true;
    if (!x->to || !x->from || x->to->load.stage > x->from->load.stage)
        return false;
    draw(x->to, part);
    return true;
}

static void draw_answer(const moment *m, load_part part)
{
    message *answer = m->load.answer;
    for (message *x = m->sent; x && !m->load.answer; x = x->next_sent)
        answer = message_is_answer(x->send) ? x : answer;
    if (answer && answer->from && answer->from->load.stage == m->load.stage) {
        draw(answer->from, part);
        draw_arrival(answer, part);
    }
}

/* If the moment receives an answer, this includes the arrival of its request. */
static void draw_exchange(const excerpt *s, moment *m, load_part part)
{
    if (!m)
        return;
    draw(m, part);
    draw_answer(m, part);
    if (!m->received || !message_is_answer(m->received->send))
        return;
    const trace_event *asked = trace_model_request(s->model, m->received->send);
    draw(m->received->from, part);
    draw(asked ? moments_of(&s->index, asked->seq) : NULL, part);
}

/* The same, and the first exchange that the moment begins with each node.  A leader that goes
 * on after a pause may begin hundreds. */
static void draw_with_sends(const excerpt *s, moment *m, load_part part)
{
    draw_exchange(s, m, part);
    message *first[SIM_NODES_MAX + 1] = {0};
    for (message *x = m ? m->sent : NULL; x; x = x->next_sent) /* newest first */
        if (!message_is_answer(x->send))
            first[message_to(x)] = x;
    for (uint32_t id = 1; id <= s->t->header.nodes_n; id++)
        if (first[id] && draw_arrival(first[id], part))
            draw_answer(first[id]->to, part);
}

/* One attempt and its answer.  In full, it also has the copies of its entry between the two. */
static void draw_attempt(const excerpt *s, const trace_event *e, load_part part, bool in_full)
{
    const followed_request *r = request_table_find(&s->requests, e);
    if (!r)
        return;
    (in_full ? draw_with_sends : draw_exchange)(s, moments_of(&s->index, r->last_attempt->seq),
                                                part);
    if (!r->outcome)
        return;
    draw_exchange(s, moments_of(&s->index, r->outcome->seq), part);
    const sim_entry_id entry = r->outcome->as->request.point;
    for (e = r->last_attempt; in_full && entry.index && e < r->outcome; e++)
        if (e->kind == SIM_EVENT_APPEND &&
            entry.index - e->as->append.index < e->as->append.n &&
            e->as->append.entries[entry.index - e->as->append.index].term == entry.term)
            draw_exchange(s, moments_of(&s->index, e->seq), part);
}

/* It has several attempts if it goes to several nodes, or follows a redirect. */
static void draw_turn(const excerpt *s, const load_turn *x, bool in_full)
{
    const sim_turn *next = x->turn + 1;
    const sim_turn *end = x->client->turns + x->client->turns_n;
    while (next < end && !next->request)
        next++;
    const uint64_t last = next < end && next->request <= s->last ? next->request - 1 : s->last;
    for (uint64_t seq = x->turn->request; seq && seq <= last; seq++) {
        const trace_event *e = event_at(s, seq);
        if (e->kind == SIM_EVENT_REQUEST && e->cause == x->turn->command)
            draw_attempt(s, e, LOAD_KEPT, in_full);
    }
    draw(moments_of(&s->index, x->turn->answer), LOAD_KEPT);
}

/* ---- examples of requests ---- */

typedef struct examples { /* of one client */
    const sim_turn *latest;
    uint32_t stage, n; /* the outcomes are those of this stage */
    const char *outcomes[OUTCOMES_MAX];
} examples;

/* Such as after the crash of a follower, which the client does not notice. */
static bool is_served_alike(const excerpt *s, const sim_turn *before, const sim_turn *turn)
{
    return before && before->fate == SIM_TURN_SERVED && turn->fate == SIM_TURN_SERVED &&
           before->command == turn->command && before->request && turn->request &&
           event_at(s, before->request)->node_id == event_at(s, turn->request)->node_id &&
           turn->ended - turn->due <= SLOWER * (before->ended - before->due);
}

/* A request that its stage does not answer was merely under way when that ended. */
static bool is_example(excerpt *s, examples *seen, const moment *m, const sim_turn *turn)
{
    const moment *answered = moments_of(&s->index, turn->answer);
    const bool is_open = !turn->answer || turn->answer > s->last ||
                         (answered && answered->load.stage != m->load.stage);
    if (seen->stage != m->load.stage)
        *seen = (examples){seen->latest, .stage = m->load.stage};
    if (seen->n == OUTCOMES_MAX || (seen->n && is_open))
        return false;
    const char *outcome = routine_outcome(s, turn);
    for (uint32_t i = 0; i < seen->n; i++)
        if (strcmp(seen->outcomes[i], outcome) == 0)
            return false;
    seen->outcomes[seen->n++] = outcome;
    return !is_served_alike(s, seen->latest, turn);
}

typedef enum outage_end { END_NONE, END_COUNTED, END_DRAWN } outage_end;

/* A lossy link causes one outage after another.  Of those that end in one stage, the first and
 * the longest are drawn.  `ends` is by seq - first. */
static void find_ends_of_outages(const excerpt *s, const sim_service_client *c, uint8_t *ends)
{
    const sim_gap *first = NULL;
    const sim_gap *longest = NULL;
    uint64_t seq = s->first;
    for (size_t i = 0; i < s->outages.n; i++) {
        const sim_gap *gap = s->outages.at[i].gap;
        if (s->outages.at[i].client != c || !gap->is_served || gap->ended_by < s->first ||
            gap->ended_by > s->last)
            continue;
        for (; seq < gap->ended_by; seq++)
            first = begins_stage(event_at(s, seq)) ? NULL : first;
        if (!first)
            first = longest = gap;
        if (sim_gap_length(gap) > sim_gap_length(longest)) {
            ends[longest->ended_by - s->first] = longest == first ? END_DRAWN : END_COUNTED;
            longest = gap;
        }
        ends[gap->ended_by - s->first] = gap == longest ? END_DRAWN : END_COUNTED;
    }
}

/* The arrows of two requests at once are a tangle, so only the first of them is drawn in full.
 */
static void draw_examples(excerpt *s)
{
    const sim_service *service = s->outages.service;
    examples *all = sim_arena_take(&s->arena, service->clients_n * sizeof *all);
    uint8_t *ends = sim_arena_take(&s->arena, (size_t)(s->last - s->first + 1));
    for (size_t i = 0; i < service->clients_n; i++)
        find_ends_of_outages(s, &service->clients[i], ends);
    uint32_t busy_stage = 0;
    uint64_t busy_until_us = 0;
    for (size_t i = 0; i < s->moments.n; i++) {
        moment *m = s->moments.at[i];
        if (m->head.first->kind == SIM_EVENT_REQUEST && !excerpt_load_of(s, m->head.first)) {
            busy_stage = m->load.stage;
            busy_until_us = m->at_us;
        }
        for (load_turn *x = m->load.turns; x; x = x->next) {
            examples *seen = &all[x->client - service->clients];
            const uint64_t answer = x->turn->answer;
            const outage_end end =
                answer >= s->first && answer <= s->last ? ends[answer - s->first] : END_NONE;
            const bool is_first = seen->stage != m->load.stage;
            x->ends_outage = end != END_NONE;
            if (!is_example(s, seen, m, x->turn) && end != END_DRAWN)
                continue;
            const bool in_full = m->load.stage != busy_stage || m->at_us > busy_until_us;
            seen->latest = x->turn;
            m->load.divides |= !is_first;
            draw_turn(s, x, in_full);
            if (in_full && x->turn->request) {
                busy_stage = m->load.stage;
                busy_until_us = x->turn->fate == SIM_TURN_SERVED ? x->turn->ended : m->at_us;
            }
        }
    }
}

/* ---- all that is not routine ---- */

typedef struct node_notes {
    uint32_t snapshots, snapshots_seen;
    uint32_t caught_up; /* the stage in which its catch-up was drawn */
} node_notes;

static load_part part_of_effect(const excerpt *s, const trace_event *e, node_notes *node)
{
    if (e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE)
        return excerpt_load_of(s, e) ? LOAD_ROUTINE : LOAD_DRAWN;
    if (trace_snapshot_op(e) == SIM_SNAPSHOT_OP_TAKEN)
        return node->snapshots_seen++ && node->snapshots > SNAPSHOTS_MAX ? LOAD_ROUTINE
                                                                         : LOAD_KEPT;
    if (e->kind == SIM_EVENT_COMMIT)
        return e->as->range.to < e->as->range.from ? LOAD_KEPT : LOAD_ROUTINE;
    if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_APPEND ||
        trace_disk_op(e) == SIM_DISK_OP_NOTIFIED)
        return LOAD_ROUTINE;
    const bool campaigns = e->kind == SIM_EVENT_TERM || e->kind == SIM_EVENT_VOTE ||
                           (e->kind == SIM_EVENT_ROLE && e->as->role.to != SIM_LEADER);
    return campaigns ? LOAD_DRAWN : LOAD_KEPT;
}

static bool is_scripted(const excerpt *s, const moment *m)
{
    const trace_event *e = m->head.first;
    const sim_verb verb = trace_verb(event_at(s, e->cause));
    return (e->kind == SIM_EVENT_DROP && e->as->message.drop == SIM_DROP_SCRIPT) ||
           (m->received && (m->received->forged || m->received->delayed)) ||
           verb == SIM_VERB_HEARTBEAT || verb == SIM_VERB_SNAPSHOT;
}

static load_part part_of(const excerpt *s, const moment *m, node_notes *node)
{
    if (m->marks || (m->column == EVERYWHERE && m->head.first->kind != SIM_EVENT_CLIENT))
        return LOAD_KEPT;
    bool votes = m->received && message_look(m->received->send) == LOOK_VOTE;
    for (const message *x = m->sent; x; x = x->next_sent)
        votes |= message_look(x->send) == LOOK_VOTE;
    load_part part = votes || is_scripted(s, m) ? LOAD_DRAWN : LOAD_ROUTINE;
    for (const effect *x = m->effects; x; x = x->next) {
        const load_part own = part_of_effect(s, x->e, node);
        part = own > part ? own : part;
    }
    return part;
}

static void draw_if_notable(const excerpt *s, moment *m, node_notes *node)
{
    if (m->load.catches_up && node->caught_up != m->load.stage) {
        moment *sender = m->received->from;
        node->caught_up = m->load.stage;
        draw_exchange(s, m, LOAD_KEPT);
        if (sender && sender->received && message_is_refusal(sender->received->send))
            draw_exchange(s, sender, LOAD_KEPT);
    }
    const load_part part = part_of(s, m, node);
    if (part == LOAD_ROUTINE)
        return;
    bool is_snapshot = false; /* the message that happens to trigger it explains nothing */
    for (const effect *x = m->effects; x; x = x->next) {
        is_snapshot |= trace_snapshot_op(x->e) == SIM_SNAPSHOT_OP_TAKEN;
        if ((x->e->kind == SIM_EVENT_REQUEST || x->e->kind == SIM_EVENT_RESPONSE) &&
            (m->marks || !excerpt_load_of(s, x->e)))
            draw_attempt(s, x->e, part, true);
    }
    if (is_snapshot && !m->marks && !m->decisive)
        draw(m, part);
    else if (m->after.role_id == SIM_LEADER || m->marks)
        draw_with_sends(s, m, part);
    else
        draw_exchange(s, m, part);
}

/* A refusal has an arrow whenever its arrival is drawn, and makes no sense without its request.
 */
static void draw_refused_request(const excerpt *s, const moment *m)
{
    if (m->load.part == LOAD_ROUTINE || !m->received || !message_is_refusal(m->received->send))
        return;
    const trace_event *asked = trace_model_request(s->model, m->received->send);
    moment *arrival = asked ? moments_of(&s->index, asked->seq) : NULL;
    if (arrival && arrival->load.part == LOAD_ROUTINE)
        draw(arrival, m->load.part ? m->load.part : LOAD_DRAWN);
}

bool routine_choose(excerpt *s)
{
    const size_t turns = s->outages.service ? place_turns(s) : 0;
    if (turns < FOLDED_FROM ||
        ((s->options.first || s->options.last) && turns <= SHORT_RANGE_MAX)) {
        for (size_t i = 0; turns && i < s->moments.n; i++)
            s->moments.at[i]->load.part = s->moments.at[i]->load.turns ? LOAD_KEPT : LOAD_NONE;
        return false;
    }
    node_notes nodes[SIM_NODES_MAX + 1] = {0};
    for (uint64_t seq = s->first; seq <= s->last; seq++)
        nodes[event_at(s, seq)->node_id].snapshots +=
            trace_snapshot_op(event_at(s, seq)) == SIM_SNAPSHOT_OP_TAKEN;
    for (size_t i = 0; i < s->outages.service->clients_n; i++)
        if (s->outages.service->clients[i].turns_n)
            mark_loaded_times(s, &s->outages.service->clients[i]);
    find_stages(s);
    draw_examples(s);
    for (size_t i = 0; i < s->moments.n; i++)
        if (s->moments.at[i]->load.part)
            draw_if_notable(s, s->moments.at[i], &nodes[s->moments.at[i]->head.node]);
    for (size_t i = 0; i < s->moments.n; i++)
        draw_refused_request(s, s->moments.at[i]);
    return true;
}
