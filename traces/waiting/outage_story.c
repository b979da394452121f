/* outage_story.c - says what began an outage, what became of its requests, and what ended it.
 *
 * This file explains nothing by itself.  It chooses moments, and asks the other parts about
 * them. An outage falls into phases, which end where a fault or an office begins or ends.  In
 * the middle of a long phase, something waits, and stalls.c says for what.  If a phase has no
 * leader, election_history.c says how the last one went. */
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/typed_fields.h"
#include "traces/waiting/inquiry.h"
#include "traces/waiting/outage_words.h"

enum {
    PHASES_MAX = 3,   /* that are examined; each takes a pass over the events */
    PHASE_SHARE = 10, /* a phase that is less than this part of the outage is not examined */
    FATES_MAX = 5,
    COMMANDS_MAX = 4, /* in one sentence */
};

typedef struct story {
    inquiry *q; /* at the end of the outage */
    const trace_outage *o;
    const trace_office *told;  /* the latest office whose end has been told, or NULL */
    const trace_office *onset; /* whose end began the outage, or NULL */
    const trace_event *cut;    /* the loss at the client's site that began it, or NULL */
    bool has_cause;
} story;

/* All sentences have one rank, so that they stay in the order of time. */
#define SAY(s, ...) wait_say((s)->q, WAIT_DETAIL, __VA_ARGS__)

static const char *client_words(const story *s)
{
    return *s->o->client->name ? s->o->client->name : "the load";
}

static const char *offset_words(const story *s, const trace_event *e)
{
    return wait_format(s->q, "%s into the outage",
                       wait_time(s->q, e->at_us - s->o->gap->began));
}

/* The first request may have been under way when the trouble began. */
static bool is_early(const story *s, const trace_event *e)
{
    return e->at_us <= s->o->gap->began + (sim_gap_length(s->o->gap) / PHASE_SHARE);
}

/* The command during which an event happened, or NULL. */
static const trace_event *command_of(const trace *t, const trace_event *e)
{
    while (e > t->events && e->kind != SIM_EVENT_COMMAND)
        e--;
    return e->kind == SIM_EVENT_COMMAND ? e : NULL;
}

/* The command that has ended a fault with this event; NULL if it has ended by itself. */
static const trace_event *repair_of(const trace *t, const trace_event *end)
{
    const trace_event *command = end ? command_of(t, end) : NULL;
    return command && (command == end || end->cause == command->seq) ? command : NULL;
}

/* ---- offices ---- */

/* The office with the highest term so far, whether it has ended or not; or NULL. */
static const trace_office *office_at(const inquiry *q, const trace_event *e)
{
    const trace_office *best = NULL;
    for (const trace_office *o = trace_latest_office(q->account); o; o = o->previous)
        best = o->began <= e && (!best || o->term > best->term) ? o : best;
    return best;
}

/* For a rival that has campaigned during a fault, and was heard only after that had ended. */
static void say_return(const story *s, const trace_office *office)
{
    inquiry *q = s->q;
    const trace_campaign *rival =
        office->end == TRACE_OFFICE_HIGHER_TERM ? office->rival : NULL;
    if (!rival || rival->first->silence.cause != TRACE_SILENCE_FAULT)
        return;
    const trace_fault *fault = &rival->first->silence.fault;
    trace_model_seek(q->past, office->ended->seq);
    const trace_fault *later =
        trace_model_latest_fault(q->past, fault->kind, fault->node, fault->peer);
    const trace_event *repair = later && later->peer ? repair_of(q->t, later->ended) : NULL;
    if (repair && repair > rival->first->began)
        SAY(s, "%s returned with a higher term after %s, and deposed %s",
            wait_name(q, rival->node), wait_command_words(q, repair),
            wait_name(q, office->leader));
}

/* Says why there is no leader after this event, unless there is one. */
static void say_vacancy(story *s, const trace_event *e)
{
    const trace_office *office = office_at(s->q, e);
    if (!office) {
        SAY(s, "no node had been elected when it began");
        s->has_cause = true;
    } else if (office != s->told && office->ended && office->ended <= e) {
        say_return(s, office);
        wait_say_office_end(s->q, office);
        const trace_campaign *rival = office->rival;
        if (rival && rival->silence.cause == TRACE_SILENCE_UNEXPLAINED &&
            rival->first->silence.cause != TRACE_SILENCE_UNEXPLAINED)
            wait_say_campaign(s->q, WAIT_DETAIL, rival->first);
        s->onset = s->has_cause ? s->onset : office;
        s->told = office;
        s->has_cause = true;
    }
}

/* ---- one moment ---- */

/* The client's open request at the server that it has asked last, or else at the leader.  A
 * load without a name has many, of which the oldest says most.  If it asks several servers at
 * once, the leader counts as the last.  A named load has given up all but its newest. */
static wait_request open_request(const inquiry *then, const trace_outage *o)
{
    const trace_event *now = &then->t->events[then->seq - 1];
    const trace_event *waiting[SIM_NODES_MAX + 1] = {0};
    const trace_event *latest = NULL;
    for (const trace_event *e = o->began; e <= now; e++) {
        const trace_event **open = &waiting[e->node_id];
        if (e->kind == SIM_EVENT_RESPONSE && *open &&
            (*open)->as->request.id == e->as->request.id)
            *open = NULL;
        if (!trace_is_request_of(then->t, e, o->client))
            continue;
        *open = *open && !*o->client->name ? *open : e;
        if (!latest || latest->at_us < e->at_us ||
            !wait_role_is(then, latest->node_id, SIM_LEADER))
            latest = e;
    }
    const trace_event *at_latest = latest ? waiting[latest->node_id] : NULL;
    return wait_request_of(then, at_latest ? at_latest : waiting[then->leader]);
}

static bool can_elect(const inquiry *q)
{
    for (sim_id id = 0;
         (id = sim_next(q->running & wait_voters(q, wait_best_informed(q)), id));)
        if (wait_reaches_quorum(q, id))
            return true;
    return false;
}

/* An ordinary election needs no explanation, and the faults of its time are not its cause. */
static void ask_about(inquiry *then, const trace_outage *o, uint64_t phase_us)
{
    const wait_request open = open_request(then, o);
    const sim_id server = open.attempt ? open.attempt->node_id : 0;
    const trace_office *office = trace_latest_office(then->account);
    const sim_us timeout = trace_model_options(then->model, 1)->election_timeout.high;
    then->is_in_outage = true;
    if (server && wait_blame(then, sim_one(server), WAIT_PAUSED, WAIT_PAUSED))
        return;
    if (then->leader && then->servers[then->leader].transfer) {
        wait_for_step_down(then, then->leader);
    } else if (then->leader && server) {
        wait_for_request(then, open);
        if (!then->blocked && trace_model_is_writing(then->model, then->leader))
            wait_blame(then, sim_one(then->leader), WAIT_DISK_SLOW, WAIT_DISK_SLOW);
    } else if (!then->leader && (!can_elect(then) || phase_us > 2 * timeout)) {
        wait_for_election(then, then->all);
    } else if (!then->leader && office && !office->ended) {
        wait_blame(then, sim_one(office->leader), WAIT_PAUSED, WAIT_PAUSED);
    }
}

/* Says all that another inquiry has found as one sentence.  After a cause has been told, that
 * needs a line which the reader has not seen yet, or the loss of every quorum. */
static void quote(story *s, inquiry *then, uint64_t at_us)
{
    wait_say_obstacles(then);
    wait_say_non_voters(then);
    bool is_news = !s->has_cause || (!then->leader && !s->q->blocked);
    const char *text = "";
    for (const trace_waiting_line *x = then->sentences; x < then->sentences + then->sentences_n;
         x++) {
        for (uint32_t i = 0; i < x->shown_n; i++)
            is_news |= !wait_has_cited_line(s->q, (uint32_t)x->shown[i]);
        if (strlen(text) + strlen(x->text) + sizeof "At 1234567s: " >= sizeof x->text)
            break;
        text = wait_format(s->q, "%s %s", text, x->text);
        wait_cite_sentence(s->q, x);
    }
    if (*text && is_news) {
        s->has_cause |= s->q->draft.shown_n || then->blocked || then->named;
        SAY(s, "at %s:%.*s", wait_instant(s->q, at_us), (int)strlen(text) - 1, text);
        s->q->blocked |= !can_elect(then);
    }
    wait_drop_citations(s->q);
}

/* ---- phases ---- */

typedef struct phase {
    const trace_event *first;
    uint64_t from_us, us;
} phase;

typedef struct phase_list { /* in the order of time */
    phase at[PHASES_MAX + 1];
    uint32_t n;
} phase_list;

/* If there are too many, the first one stays, and the longest of the others. */
static void add_phase(phase_list *list, phase p)
{
    list->at[list->n++] = p;
    if (list->n <= PHASES_MAX)
        return;
    uint32_t shortest = 1;
    for (uint32_t i = 2; i < list->n; i++)
        shortest = list->at[i].us <= list->at[shortest].us ? i : shortest;
    memmove(list->at + shortest, list->at + shortest + 1, (--list->n - shortest) * sizeof p);
}

static bool begins_phase(const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE)
        return e->as->role.from == SIM_LEADER || e->as->role.to == SIM_LEADER;
    return wait_is_fault_or_repair(e) || e->delta->changed & SIM_STATE_TRANSFERRING ||
           (e->kind == SIM_EVENT_COMMAND && e->as->text.nodes);
}

/* What happens while the last answer travels to the client has not caused the outage. */
static phase_list find_phases(const trace_outage *o)
{
    const uint64_t answered =
        o->gap->is_served && o->last->kind == SIM_EVENT_CLIENT ? o->last->cause : o->last->seq;
    phase_list list = {.n = 0};
    phase p = {o->began, o->gap->began, 0};
    for (const trace_event *e = o->began + 1; e <= o->last + 1; e++) {
        if (e <= o->last && (e->seq > answered || !begins_phase(e)))
            continue;
        const uint64_t end_us = e <= o->last ? e->at_us : o->gap->ended;
        p.us = end_us > p.from_us ? end_us - p.from_us : 0;
        if (p.us)
            add_phase(&list, p);
        p = (phase){e, p.from_us + p.us, 0};
    }
    return list;
}

static void say_phase(story *s, phase p, bool is_longest)
{
    const trace *t = s->q->t;
    const uint64_t middle_us = wait_round(p.from_us + (p.us / 2)) > p.from_us
                                   ? wait_round(p.from_us + (p.us / 2))
                                   : p.from_us + (p.us / 2);
    inquiry *then = wait_open(t, trace_events_until(t, middle_us));
    then->now_us = middle_us;
    const bool is_long = is_longest || p.us >= sim_gap_length(s->o->gap) / PHASE_SHARE;
    const bool is_blocked = !then->leader || !wait_reaches_quorum(then, then->leader);
    say_vacancy(s, p.first);
    if (then->timers_run &&
        (s->has_cause ? is_long && (is_blocked || is_longest) : is_long || is_blocked)) {
        ask_about(then, s->o, p.us);
        quote(s, then, middle_us);
    }
    wait_close(then);
}

static void say_phases(story *s)
{
    const phase_list list = find_phases(s->o);
    const trace_office *first = office_at(s->q, s->o->began);
    uint64_t longest_us = 0;
    for (uint32_t i = 0; i < list.n; i++)
        longest_us = list.at[i].us > longest_us ? list.at[i].us : longest_us;
    say_vacancy(s, s->o->began);
    for (uint32_t i = 0; i < list.n; i++) {
        if (!s->has_cause && first && first->ended && first->ended <= list.at[i].first)
            say_vacancy(s, first->ended);
        say_phase(s, list.at[i], list.at[i].us == longest_us);
    }
}

/* ---- the client ---- */

static void say_fates(const story *s)
{
    sim_text fates = {0};
    trace_outage_fates(s->q->t, s->o, FATES_MAX, &fates);
    if (fates.len)
        SAY(s, "%s", fates.at);
    sim_text_free(&fates);
}

/* For an outage that the cluster's state does not explain: why its first request failed. */
static void say_first_failure(story *s, const sim_turn *turn)
{
    const trace *t = s->q->t;
    const trace_event *answer = trace_event_numbered(t, turn->answer);
    if (!answer || turn->fate != SIM_TURN_FAILED || answer > s->o->last)
        return;
    const trace_event *refusal = trace_turn_refusal(t, turn);
    const sim_id server =
        answer->kind == SIM_EVENT_CLIENT ? answer->as->client.server : answer->node_id;
    inquiry *then = wait_open(t, answer->seq);
    const wait_request r = wait_request_of(then, trace_event_numbered(t, turn->request));
    then->is_in_outage = true;
    if (!wait_blame(then, sim_one(server), WAIT_DOWN, WAIT_PAUSED) && refusal) {
        if (then->leader && then->leader != server &&
            !wait_reachable(then, then->leader, sim_one(server), false))
            wait_for_contact(then, server);
        else if (wait_deposed(then, server))
            wait_say_office_end(then, wait_elector(then, server)->office);
        else if (then->leader && then->leader != server && wait_elected(then, then->leader) &&
                 !*wait_node(then, server)->leader)
            wait_say(then, WAIT_OMISSION,
                     "%s does not know the leader %s, which was elected at %s",
                     wait_name(then, server), wait_name(then, then->leader),
                     wait_instant(then, wait_elected(then, then->leader)->at_us));
        else if (r.response && r.response->as->request.status != SIM_STATUS_REDIRECT)
            wait_for_request(then, r);
    }
    quote(s, then, answer->at_us);
    wait_close(then);
}

/* The first loss of a request or an answer at a cut of the client's site, or NULL. */
static const trace_event *first_cut(const trace *t, const trace_outage *o)
{
    const trace_event *e = o->began;
    while (e > t->events && e[-1].at_us >= o->gap->began)
        e--; /* other clients may have acted later in the same instant */
    for (; e <= o->last; e++)
        if (trace_is_cut_of(e, o->client))
            return e;
    return NULL;
}

/* Whether the first request was lost in this event, while a leader was in office. */
static bool begins_outage(const story *s, const trace_event *cut, const sim_turn *first)
{
    const trace_office *office = office_at(s->q, cut);
    return is_early(s, cut) && (!first->answer || cut->seq < first->answer) && office &&
           (!office->ended || office->ended > cut);
}

/* The cut that has taken a request or an answer in this event, or NULL. */
static const trace_fault *cut_behind(inquiry *q, sim_id site, const trace_event *e)
{
    const bool is_request = e->as->client.outcome == SIM_CLIENT_REQUEST_CUT;
    const sim_id server = e->as->client.server;
    trace_model_seek(q->past, e->seq);
    return site ? trace_model_latest_fault(q->past, TRACE_FAULT_CUT, is_request ? site : server,
                                           is_request ? server : site)
                : NULL;
}

static void say_cut_site(story *s, const trace_event *load, const trace_event *e)
{
    inquiry *q = s->q;
    const sim_id site = load->as->command.site;
    const trace_fault *cut = cut_behind(q, site, e);
    if (!cut)
        return;
    /* The first loss may concern a follower, but the way to the leader matters more. */
    sim_set targets = sim_one(cut->peer);
    const sim_id leader = s->o->unreached;
    if (cut->node == site && leader &&
        trace_model_fault(q->past, TRACE_FAULT_CUT, site, leader) == cut->set)
        targets |= sim_one(leader);
    wait_cite(q, e);
    SAY(s, "the client %s is at the site of %s, and the link%s from %s to %s %s cut (%s)",
        client_words(s), wait_name(q, site), sim_plural(sim_count(targets)),
        wait_name(q, cut->node), wait_names(q, targets),
        sim_count(targets) > 1 ? "were" : "was", wait_place(q, cut->set));
    s->has_cause = true;
    if (cut->peer == site && !e->as->client.id) { /* only a refused connection was lost */
        inquiry *then = wait_open(q->t, e->seq);
        wait_blame(then, sim_one(cut->node), WAIT_DOWN, WAIT_DOWN);
        quote(s, then, e->at_us);
        wait_close(then);
    }
}

/* The first cut may have been a short one. */
static void say_further_cuts(const story *s, const trace_event *load, const trace_event *first)
{
    inquiry *q = s->q;
    const trace_event *cited = NULL;
    for (const trace_event *e = first; e <= s->o->last; e++) {
        const trace_fault *cut =
            trace_is_cut_of(e, s->o->client) ? cut_behind(q, load->as->command.site, e) : NULL;
        if (!cut || cut->set == cited || wait_has_cited_line(q, cut->set->line))
            continue;
        cited = cut->set;
        wait_cite(q, cited);
    }
    if (cited)
        SAY(s, "further requests of %s, or their answers, were lost too (cut, %s)",
            client_words(s), wait_places(q));
}

/* A client shares the cuts of its site, but not its TCP connections.  So after a heal, it can
 * reach the leader while its site still waits for a retransmission. */
static bool is_served_despite_stall(const story *s, const trace_event *load)
{
    return s->o->gap->is_served && s->o->unreached &&
           wait_stalled_peers(s->q, load->as->command.site) & sim_one(s->o->unreached);
}

/* The first request that a follower has passed on in vain. */
static void say_lost_forwarding(story *s)
{
    inquiry *q = s->q;
    for (const trace_event *e = s->o->began; e < s->o->last; e++) {
        if (e->kind != SIM_EVENT_DROP || trace_envelope_of(e)->rpc != TRACE_RPC_OTHER)
            continue;
        const trace_event *asked = trace_event_numbered(q->t, trace_send_of(q->t, e)->cause);
        if (!asked || asked < s->o->began || !trace_is_request_of(q->t, asked, s->o->client))
            continue;
        uint32_t n;
        trace_model_seek(q->past, asked->seq);
        if (trace_model_nodes(q->past, &n)[asked->node_id - 1].role_id == SIM_LEADER)
            continue;
        const sim_id to = trace_envelope_of(e)->head.to;
        SAY(s, "%s forwarded a %s to %s, and that message%s", asked->node,
            trace_request_noun(s->o->client), wait_name(q, to),
            wait_loss(q, asked->node_id, to, e));
        s->has_cause = true;
        return;
    }
}

static void say_distant_site(story *s, const trace_event *load)
{
    inquiry *q = s->q;
    const sim_id site = load->as->command.site;
    const trace_event *slow = NULL;
    const trace_event *e = s->o->began;
    for (; site && e < s->o->last && !slow; e++) {
        if (!trace_is_request_of(q->t, e, s->o->client))
            continue;
        trace_model_seek(q->past, e->seq);
        slow = trace_model_fault(q->past, TRACE_FAULT_OWN_LATENCY, site, e->node_id);
        slow =
            slow ? slow : trace_model_fault(q->past, TRACE_FAULT_OWN_LATENCY, e->node_id, site);
    }
    if (slow)
        SAY(s,
            "the client %s is at the site of %s, and shares the latency of its link with %s "
            "(%s)",
            client_words(s), wait_name(q, site), e[-1].node, wait_place(q, slow));
}

/* " until 1.2s", or "" for NULL. */
static const char *time_words(inquiry *q, const char *word, const trace_event *e)
{
    return e ? wait_format(q, " %s %s", word, wait_instant(q, e->at_us)) : "";
}

static void say_unreached_leader(story *s, const trace_event *load)
{
    inquiry *q = s->q;
    const trace_outage *o = s->o;
    const trace_office *office = trace_latest_office(q->account);
    while (office && (office->leader != o->unreached || office->began > o->unreached_at))
        office = office->previous;
    if (!office)
        return;
    const trace_event *e = o->unreached_until;
    const sim_set nodes = trace_command_nodes(q->t, load);
    const char *why = "";
    if (nodes && !sim_has(nodes, o->unreached))
        why = wait_format(q,
                          *o->client->name
                              ? ": by itself, it tries only %s (%s)"
                              : ": it writes only to %s (%s), and follows no redirect",
                          wait_names(q, nodes), wait_place(q, load));
    wait_cite(q, office->began);
    const bool has_ended = office->ended && office->ended < e;
    const bool is_reached = !has_ended && e < o->last;
    SAY(s, "the cluster had the leader %s%s%s, but %s did not reach it%s%s",
        wait_name(q, o->unreached),
        time_words(q, "from", office->began > o->began ? office->began : NULL),
        time_words(q, "until", has_ended ? office->ended : NULL), client_words(s),
        time_words(q, "until", is_reached ? e : NULL), why);
    s->has_cause |= *why != '\0';
}

/* The server may have done its work, but too slowly for this client. */
static void say_late_answer(story *s, const sim_turn *turn)
{
    const trace *t = s->q->t;
    const uint64_t id = t->events[turn->answer - 1].as->client.id;
    for (const trace_event *e = s->o->began; e < s->o->last && !s->has_cause; e++) {
        s->has_cause = e->kind == SIM_EVENT_RESPONSE && e->as->request.id == id &&
                       e->as->request.status == SIM_STATUS_OK;
        if (s->has_cause)
            SAY(s, "%s completed one such %s %s after it was due, and the answer came too late",
                e->node, trace_request_noun(s->o->client),
                wait_time(s->q, e->at_us - turn->due));
    }
}

static void say_timeout(story *s)
{
    for (size_t i = 0; i < s->o->gap->turns_n; i++) {
        const sim_turn *turn = &s->o->client->turns[s->o->gap->first_turn + i];
        const trace_event *e = trace_event_numbered(s->q->t, turn->answer);
        if (e && e <= s->o->last && e->kind == SIM_EVENT_CLIENT &&
            e->as->client.outcome == SIM_CLIENT_TIMEOUT) {
            const trace_event *load = &s->q->t->events[turn->command - 1];
            SAY(s, "the timeout of %s is %s (%s)", client_words(s),
                wait_time(s->q, load->as->command.timeout_us), wait_place(s->q, load));
            if (!s->has_cause)
                say_late_answer(s, turn);
            return;
        }
    }
}

static void say_skipped_time(story *s)
{
    const sim_gap *gap = s->o->gap;
    if (!gap->skipped || !gap->skipped_by)
        return;
    SAY(s,
        "timers that were fired by hand skipped %s, beginning with %s. That counts as time "
        "without service; let time flow instead, as with `await leader within 1min`",
        wait_time(s->q, gap->skipped),
        wait_command_words(s->q, &s->q->t->events[gap->skipped_by - 1]));
    s->has_cause = true;
}

/* ---- faults, and the end ---- */

/* Names the faults of the outage that reruns have shown to matter.  If no line has been found,
 * it names all that reruns have not ruled out. */
static void say_other_faults(const story *s)
{
    inquiry *q = s->q;
    const char *words = "";
    uint32_t n = 0;
    uint32_t line = 0;
    bool has_line = false;
    for (uint32_t i = 0; s->has_cause && i < q->sentences_n; i++)
        has_line |= q->sentences[i].shown_n != 0;
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(q->model, s->o->began->seq, q->seq, f));) {
        if (f->command->kind != SIM_EVENT_COMMAND || f->command->line == line)
            continue;
        line = f->command->line;
        if (wait_has_cited_line(q, line) || trace_fault_is_idle(q->t, line) ||
            (has_line && !trace_line_decides(q->t, line)) || n++ >= COMMANDS_MAX)
            continue;
        words = wait_format(q, "%s%s%s", words, n > 1 ? ", " : "",
                            wait_command_words(q, f->command));
    }
    if (n)
        SAY(s, "in force at that time: %s%s", words, n > COMMANDS_MAX ? ", and more" : "");
}

/* The last repair of a fault that the story has named. */
static void say_repair(const story *s)
{
    inquiry *q = s->q;
    const trace_fault_span *last = NULL;
    const trace_event *end = s->o->began;
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(q->model, s->o->began->seq, q->seq, f));) {
        if (f->command->kind != SIM_EVENT_COMMAND || !wait_has_cited_line(q, f->command->line))
            continue;
        for (const trace_fault *part = f->parts; part < f->parts + f->parts_n; part++) {
            if (part->ended && part->ended >= end && part->ended <= s->o->last) {
                last = f;
                end = part->ended;
            }
        }
    }
    const trace_event *repair = last ? repair_of(q->t, end) : NULL;
    if (repair && repair->at_us > s->o->gap->began)
        SAY(s, "%s ended %sthe fault of %s, %s", wait_command_words(q, repair),
            end == last->ended ? "" : "a part of ", wait_place(q, last->command),
            offset_words(s, repair));
}

static void say_elections(const story *s)
{
    inquiry *q = s->q;
    const trace_office *office = office_at(q, s->o->last);
    const bool is_new =
        office && office->began > s->o->began && office->began->at_us >= s->o->gap->began;
    if (!is_new && s->o->gap->is_served && (!office || office->ended))
        return; /* such as a stale read, which needs no leader */
    if (office && !is_new && !office->ended) {
        if (!s->o->unreached)
            SAY(s, "%s led term %" PRIu64 " all that time", wait_name(q, office->leader),
                office->term);
        return;
    }
    const trace_event *end = is_new ? office->began : s->o->last;
    const trace_campaign *first = NULL;
    uint64_t lost = 0;
    for (const trace_campaign *c = trace_latest_campaign(q->account); c; c = c->previous) {
        first = (!c->ended || c->ended > s->o->began) && c->began <= end ? c : first;
        lost += !c->won && c->ended && c->ended > s->o->began && c->began <= end;
    }
    const char *failures = lost ? wait_format(q, "%s campaign%s failed, and ",
                                              wait_number(q, lost), sim_plural(lost))
                                : "";
    const char *start = "";
    if (first && first->motive == TRACE_MOTIVE_TIMER && first->began->at_us > s->o->gap->began)
        start =
            wait_format(q, "%s was the first to stand for election, %s%s; ",
                        wait_name(q, first->node), offset_words(s, first->began),
                        wait_option(q, TRACE_OPTION_election_timeout, sim_one(first->node)));
    if (is_new)
        SAY(s, "%s%s%s won term %" PRIu64 ", %s", start, failures, wait_name(q, office->leader),
            office->term, offset_words(s, office->began));
    else
        SAY(s, "%s%sno node was elected", start, failures);
}

/* ---- the way back to the fault ---- */

static bool disturbs(const trace_event *e)
{
    static const bool verbs[SIM_VERB_COUNT] = {
        [SIM_VERB_ADD] = true,       [SIM_VERB_DELAY] = true,       [SIM_VERB_DEMOTE] = true,
        [SIM_VERB_DROP] = true,      [SIM_VERB_ELECT] = true,       [SIM_VERB_HEARTBEAT] = true,
        [SIM_VERB_PROMOTE] = true,   [SIM_VERB_RECONFIGURE] = true, [SIM_VERB_REMOVE] = true,
        [SIM_VERB_STEP_DOWN] = true, [SIM_VERB_TIMEOUT] = true,     [SIM_VERB_TRANSFER] = true,
    };
    return verbs[trace_verb(e)];
}

/* The latest fault or operator's command that the sentence names, or NULL. */
static const trace_event *fault_named_by(const inquiry *q, const trace_waiting_line *sentence)
{
    for (uint32_t i = sentence->events_n; i--;) {
        const trace_event *command = command_of(q->t, &q->t->events[sentence->events[i] - 1]);
        if (!command || !wait_has_cited_line(q, command->line))
            continue;
        if (disturbs(command))
            return command;
        for (const trace_fault_span *f = NULL;
             (f = trace_model_fault_during(q->model, command->seq, q->seq, f));)
            if (f->command == command)
                return command;
    }
    return NULL;
}

static void add_to_trail(trace_trail *trail, const trace_event *e)
{
    if (e && (!trail->n || e->seq < trail->at[trail->n - 1]))
        trail->at[trail->n++] = e->seq;
}

static void find_trail(const story *s, const trace_event *load, trace_trail *trail)
{
    const trace_event *fault = NULL;
    for (uint32_t i = 0; !fault && i < s->q->sentences_n; i++)
        fault = fault_named_by(s->q, &s->q->sentences[i]);
    const trace_office *office = s->onset;
    const trace_event *onset = office && is_early(s, office->ended) ? office->ended : fault;
    onset = s->cut ? s->cut : onset;
    const trace_event *began = s->o->began;
    add_to_trail(trail, onset && onset > began ? onset : began);
    add_to_trail(trail, s->cut);
    if (office) {
        add_to_trail(trail, office->ended);
        if (office->end == TRACE_OFFICE_HIGHER_TERM)
            add_to_trail(trail, office->because);
        if (office->rival && (!fault || office->rival->began > fault))
            add_to_trail(trail, office->rival->began);
    }
    add_to_trail(trail, fault || office ? fault : load);
}

/* ---- the whole ---- */

static const char *answer_words(inquiry *q, const trace_outage *o)
{
    const bool is_named = o->last->kind == SIM_EVENT_CLIENT;
    const trace_event *response = is_named ? trace_event_numbered(q->t, o->last->cause) : NULL;
    return wait_format(q,
                       response && response->at_us < o->last->at_us
                           ? "until the answer of %s arrived at %s (E%" PRIu64 ")"
                           : "until %s answered at %s (E%" PRIu64 ")",
                       is_named ? wait_name(q, o->last->as->client.server) : o->last->node,
                       wait_instant(q, o->gap->ended), o->last->seq);
}

void wait_tell_outage(inquiry *q, const trace_outage *o, trace_trail *trail)
{
    story s = {.q = q, .o = o};
    const sim_turn *first = o->gap->turns_n ? &o->client->turns[o->gap->first_turn] : NULL;
    const trace_event *load = first ? &q->t->events[first->command - 1] : NULL;
    wait_cite(q, o->began);
    wait_cite(q, o->last);
    SAY(&s, "no %s%s%s succeeded from %s %s", trace_request_noun(o->client),
        *o->client->name ? " of " : "", o->client->name, wait_instant(q, o->gap->began),
        o->gap->is_served
            ? answer_words(q, o)
            : wait_format(q, "to %s%s", wait_instant(q, o->gap->ended),
                          o->gap->is_incomplete ? ", and service had not returned by then"
                                                : ""));
    const trace_event *cut = load ? first_cut(q->t, o) : NULL;
    s.cut = cut && begins_outage(&s, cut, first) ? cut : NULL;
    if (s.cut)
        say_cut_site(&s, load, cut);
    say_phases(&s);
    say_skipped_time(&s);
    if (cut && !s.cut)
        say_cut_site(&s, load, cut);
    if (cut)
        say_further_cuts(&s, load, cut);
    if (load && !s.has_cause)
        say_distant_site(&s, load);
    if (first && !s.has_cause)
        say_first_failure(&s, first);
    say_lost_forwarding(&s);
    say_fates(&s);
    say_timeout(&s);
    if (load && o->unreached)
        say_unreached_leader(&s, load);
    say_other_faults(&s);
    find_trail(&s, load, trail);
    if (o->gap->is_served)
        say_repair(&s);
    if (!cut || !is_served_despite_stall(&s, load))
        wait_say_silence_after_heal(q, WAIT_DETAIL, o->began->seq);
    say_elections(&s);
    if (o->gap->ended_by && trace_verb(o->last) == SIM_VERB_LOAD)
        SAY(&s, "%s ended the measurement of this outage", wait_command_words(q, o->last));
    if (!s.has_cause)
        SAY(&s, "the cause is unknown");
}

void wait_tell_slow_request(inquiry *q, const sim_service_client *client, const sim_turn *turn,
                            trace_trail *trail)
{
    const trace_event *request = &q->t->events[turn->request - 1];
    const sim_gap gap = {.began = request->at_us, .ended = turn->ended};
    const trace_outage o = {client, &gap, request, .last = &q->t->events[turn->answer - 1]};
    story s = {.q = q, .o = &o};
    say_distant_site(&s, &q->t->events[turn->command - 1]);
    say_phases(&s);
    say_other_faults(&s);
    add_to_trail(trail, request);
    find_trail(&s, NULL, trail);
}
