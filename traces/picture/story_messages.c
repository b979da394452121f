/* story_messages.c - the words and the arrow of a single message in a story.
 *
 *     AppendEntries n1 → n3 T1 +2@1 was held (sent before n1 crashed) · n3 refuses: stale term
 *     type          ends    as in the full diagram, and why it is late   what its receiver does
 */
#include "sim/base/compare.h"
#include "traces/causes/dependencies.h"
#include "traces/model/phrases.h"
#include "traces/model/replies.h"
#include "traces/picture/diagram.h"
#include "traces/picture/refusals.h"
#include "traces/picture/summary_teller.h"
#include "traces/text/fates.h"

enum { REACTION_EVENTS = 128 }; /* after a delivery, among which its reaction is sought */
/* A label begins with a name, such as "heartbeat" or "refused", and the fields. */
enum { NAME, FIELDS, FIRST_REMARK };

/* ---- the message ---- */

/* The moment that the full diagram would have for all messages of the episode. */
static moment arrival_of(const teller *w)
{
    const trace_episode_message *told = w->x->message;
    message *copies = sim_arena_take(w->a, told->ends_n * sizeof *copies);
    for (uint32_t i = 0; i < told->ends_n; i++) {
        copies[i] = *excerpt_message(w->s, told->ends[i]);
        copies[i].next_received = i + 1 < told->ends_n ? &copies[i + 1] : NULL;
    }
    return (moment){.received = copies, .received_last = &copies[told->ends_n - 1]};
}

/* The pieces of an arrow's label in the full diagram. */
static pieces label_of(const teller *w)
{
    const moment arrival = arrival_of(w);
    pieces label = {0};
    message_words(w->s, &arrival, &label);
    return label;
}

static const char *outlasted_words(const teller *w, const trace_event *e)
{
    if (e->kind == SIM_EVENT_TERM)
        return JOIN(w, "before ", e->node, " entered term ", number(w, e->as->term.to));
    const char *deed = "stepped down";
    if (e->kind == SIM_EVENT_CRASH)
        deed = e->as->lifecycle.how_id == SIM_HOW_SHUTDOWN ? "shut down" : "crashed";
    else if (e->kind == SIM_EVENT_RESTART)
        deed = "restarted";
    else if (e->kind == SIM_EVENT_PAUSE)
        deed = "was paused";
    else if (e->kind == SIM_EVENT_RESUME)
        deed = "resumed";
    return JOIN(w, "before ", e->node, " ", deed);
}

static const char *milliseconds(const teller *w, sim_us us)
{
    return JOIN(w, trace_duration(us / 1000 * 1000).text);
}

/* "90ms ", or "" if it is too short to tell or differs among the peers.  The reply to a later
 * request has waited for only a part of the write, so its time would mislead. */
static const char *disk_wait_words(const teller *w, const trace_event *reply)
{
    const trace_event *request = trace_model_request(w->s->model, reply);
    const bool has_begun_write = request && request == trace_delivery_behind(w->s->t, reply);
    const sim_us us = has_begun_write ? reply->at_us - request->at_us : 0;
    return us < 1000 || w->x->message->ends_n > 1 ? "" : JOIN(w, milliseconds(w, us), " ");
}

/* A slide or a paper has no axis of time. */
static const char *departure_words(const teller *w, const trace_event *send,
                                   const trace_event *end)
{
    if (w->s->options.medium)
        return JOIN(w, " ", milliseconds(w, end->at_us - send->at_us), " earlier");
    return JOIN(w, " at ", milliseconds(w, send->at_us));
}

/* A flat arrow hides the flight, so the words must explain a late one. */
static void say_lateness(const teller *w)
{
    const trace_episode_message *told = w->x->message;
    const trace_event *end = told->ends[0];
    const trace_event *send = trace_send_of(w->s->t, end);
    const bool is_late = told->is_late;
    if (told->has_waited_for_disk)
        say(w, LOOK_DIM, JOIN(w, "(waited ", disk_wait_words(w, send), "for the disk)"));
    if (told->ends_n > 1 || !(is_late || told->outlasted))
        return;
    const bool has_time = is_late && !w->s->t->imported; /* a log's clock starts anywhere */
    const char *words = has_time ? departure_words(w, send, end) : "";
    if (is_late && told->is_on_slow_link)
        words = JOIN(w, words, " on a slow link");
    if (told->outlasted)
        words = JOIN(w, words, *words ? ", " : " ", outlasted_words(w, told->outlasted));
    if (*words)
        say(w, LOOK_DIM, JOIN(w, "(sent", words, ")"));
}

static void say_message(const teller *w)
{
    const trace_episode_message *told = w->x->message;
    const trace_event *end = told->ends[0];
    const trace_envelope *m = trace_envelope_of(end);
    const bool is_lost = end->kind == SIM_EVENT_DROP;
    const char *hub = w->s->t->names[told->hub];
    const char *peers = names(w, told->peers);
    say(w, is_lost ? LOOK_TROUBLE : message_look(end), m->type);
    w->row->arrows.ends_piece = w->row->words.n;
    say(w, LOOK_PLAIN, m->reply ? JOIN(w, peers, " → ", hub) : JOIN(w, hub, " → ", peers));
    const pieces label = label_of(w);
    for (uint32_t i = 0; i < label.n; i++) {
        const bool is_reason = i >= FIRST_REMARK && label.at[i].look == LOOK_DIM;
        const bool names_type = i == NAME && sim_starts_with(m->type, label.at[i].text);
        const bool is_repeated = i == FIELDS && w->s->options.medium && /* by its effect */
                                 w->x->kind != TRACE_EPISODE_MESSAGE && !m->reply;
        if (names_type || is_repeated || (is_reason && (told->is_reason_told || is_lost)))
            continue;
        if (is_reason && label.at[i - 1].look == LOOK_DIM && i == FIRST_REMARK)
            end_with(w, ":");
        if (i > FIRST_REMARK && !is_reason &&
            w->row->words.at[w->row->words.n - 1].look == LOOK_DIM)
            end_with(w, ",");
        say(w, i == NAME ? LOOK_STRONG : label.at[i].look, label.at[i].text);
    }
    say_lateness(w);
}

/* "RequestVoteReply denied T2" */
static const char *short_label(const teller *w)
{
    const char *type = trace_envelope_of(w->x->message->ends[0])->type;
    const pieces label = label_of(w);
    const bool names_type = sim_starts_with(type, label.at[NAME].text);
    const char *name = names_type ? type : JOIN(w, type, " ", label.at[NAME].text);
    return JOIN(w, name, *label.at[FIELDS].text ? " " : NULL, label.at[FIELDS].text);
}

void story_draw_message(const teller *w)
{
    const trace_episode_message *told = w->x->message;
    const trace_event *end = told->ends[0];
    summary_row *row = w->row;
    row->arrows.label = short_label(w);
    row->arrows.lost = end->kind == SIM_EVENT_DROP;
    row->arrows.inward = row->arrows.dashed = trace_envelope_of(end)->reply;
    row->look = row->arrows.lost ? LOOK_TROUBLE : message_look(end);
    row->nodes |= sim_one(told->hub) | told->peers;
    arrows(w, told->hub, told->peers);
}

static void say_more(const teller *w)
{
    const uint32_t more = w->x->message->more;
    if (more)
        say(w, LOOK_DIM,
            JOIN(w, "(", number(w, more), more > 1 ? " more follow)" : " more follows)"));
}

/* ---- its receiver ---- */

static void say_dot(const teller *w)
{
    w->row->arrows.dot_piece = w->row->words.n;
    say(w, LOOK_PLAIN, "·");
}

/* What the event says about the receiver of a message, or NULL. */
static const char *deed_of(const teller *w, const trace_event *delivery, const trace_event *e)
{
    if (e->kind == SIM_EVENT_VOTE && !e->as->vote.candidate)
        return "forgets its vote";
    if (e->kind == SIM_EVENT_VOTE && e->as->vote.leads) /* the engine stores its leader there */
        return NULL;
    if (e->kind == SIM_EVENT_VOTE && e->as->vote.candidate != e->node_id)
        return JOIN(w, "votes for ", w->s->t->names[e->as->vote.candidate]);
    if (e->kind == SIM_EVENT_VOTE)
        return "campaigns";
    const bool is_from_leader =
        sim_is_request(trace_envelope_of(delivery)->kind, SIM_RPC_APPEND);
    if (e->kind == SIM_EVENT_ROLE && e->as->role.from != SIM_LEADER && is_from_leader &&
        e->as->role.to == SIM_FOLLOWER)
        return JOIN(w, "follows ", w->s->t->names[trace_sender(delivery)]);
    if (e->kind == SIM_EVENT_COMMIT)
        return JOIN(w, "commits ", number(w, e->delta->commit));
    const trace_envelope *sent = e->kind == SIM_EVENT_SEND ? trace_envelope_of(e) : NULL;
    if (!sent || !sent->reply || sent->answer != TRACE_NO || e->cause != delivery->seq)
        return NULL;
    const char *objection = excerpt_message(w->s, delivery)->objection;
    if (sent->rpc == TRACE_RPC_SNAPSHOT && !objection) /* it waits for the next chunk */
        return NULL;
    const char *why =
        sent->rpc == TRACE_RPC_APPEND && objection ? objection : refusal_given(w->s, e);
    why = why ? why : objection;
    return JOIN(w, "refuses", why && *why ? ": " : NULL, why);
}

/* Appends and step-downs have rows of their own.  Returns whether it has said anything. */
static bool say_reaction(const teller *w, const trace_event *delivery)
{
    const trace *t = w->s->t;
    const uint64_t last = sim_min(t->events_n, delivery->seq + REACTION_EVENTS);
    bool has_said = false;
    for (const trace_event *e = delivery + 1; e < t->events + last; e++) {
        if (e->node_id != delivery->node_id)
            continue;
        if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_CRASH)
            break;
        const char *deed =
            trace_delivery_behind(t, e) == delivery ? deed_of(w, delivery, e) : NULL;
        if (!deed)
            continue;
        const look as = e->kind == SIM_EVENT_SEND ? LOOK_TROUBLE : LOOK_PLAIN;
        if (!has_said)
            say_dot(w);
        say(w, as, JOIN(w, has_said ? "and" : e->node, " ", deed));
        has_said = true;
    }
    return has_said;
}

void story_tell_message(const teller *w)
{
    const trace_episode_message *told = w->x->message;
    const trace_event *end = told->ends[0];
    const trace_envelope *m = trace_envelope_of(end);
    const bool is_about_log = m->rpc == TRACE_RPC_APPEND || m->rpc == TRACE_RPC_VOTE;
    const bool is_fate_shared = end->kind == SIM_EVENT_DROP || trace_is_caught(end);
    say_message(w);
    if (!is_fate_shared) /* the receiver may react otherwise to those that follow */
        say_more(w);
    if (is_fate_shared || end->as->message.ignored)
        say_dot(w);
    if (end->kind == SIM_EVENT_DROP) {
        say(w, LOOK_TROUBLE, JOIN(w, "lost: ", trace_loss_words(end->as->message.drop)));
    } else if (trace_is_caught(end)) {
        const bool refuses = end->as->message.scripted == SIM_SCRIPTED_REFUSE;
        say(w, LOOK_TROUBLE,
            JOIN(w, end->node, refuses ? " refuses it: \"" : " ignores it: \"",
                 trace_scripted_reason(end), "\""));
    } else if (end->as->message.ignored) {
        moment arrival = arrival_of(w);
        arrival.ignored = end->as->message.ignored;
        say(w, LOOK_PLAIN,
            JOIN(w, end->node, told->ends_n > 1 ? " ignores them: " : " ignores it: ",
                 message_why_ignored(w->s, &arrival)));
    } else if (told->ends_n == 1) {
        const bool has_reacted = say_reaction(w, end);
        const bool is_futile = !has_reacted && !told->has_effect && !told->is_plain;
        if (is_futile && !m->reply && is_about_log && !w->s->t->foreign) {
            say_dot(w);
            say(w, LOOK_PLAIN, JOIN(w, end->node, " keeps its term and its log"));
        }
    }
    if (is_fate_shared)
        say_more(w);
    story_draw_message(w);
}

/* One arrow does not show a quorum that has further nodes. */
static void say_quorum(const teller *w)
{
    const trace *t = w->s->t;
    const trace_event *reply = w->x->message->ends[0];
    const uint64_t last = sim_min(t->events_n, reply->seq + REACTION_EVENTS);
    for (const trace_event *e = reply + 1; e < t->events + last; e++) {
        if (e->kind != SIM_EVENT_COMMIT || trace_delivery_behind(t, e) != reply)
            continue;
        const sim_set quorum = trace_quorum(t, e);
        if (quorum & ~(sim_one(reply->node_id) | w->x->message->peers))
            say(w, LOOK_DIM, JOIN(w, "(quorum ", names(w, quorum), ")"));
        return;
    }
}

void story_name_cause(const teller *w)
{
    say_message(w);
    say_more(w);
    say_quorum(w);
    say_dot(w);
}
