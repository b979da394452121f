/* messages.c - what the library says, as the cluster sees it, and back (see craft.h). */
#include "sim/engines/craft/craft.h"

#define VALUE(name, kind, member)                                                              \
    {                                                                                          \
        name, SIM_VALUE_##kind, false, offsetof(message, member), 0                            \
    }
#define LAST VALUE("last", POINT, point)
#define TYPE(name, ...)                                                                        \
    {                                                                                          \
        name, (const sim_message_value[]){__VA_ARGS__, {0}}, sizeof(message)                   \
    }
const sim_message_type craft_types[MESSAGE_TYPES] = {
    [VOTE] = TYPE("RequestVote", LAST,
                  {"transfer", SIM_VALUE_YESNO, true, offsetof(message, transfer), 0}),
    [VOTED] = TYPE("RequestVoteReply", VALUE("granted", YESNO, yes)),
    [PRE_VOTE] = TYPE("PreVote", LAST),
    [PRE_VOTED] = TYPE("PreVoteReply", VALUE("granted", YESNO, yes)),
    [APPEND] = TYPE(
        "AppendEntries", VALUE("prev", POINT, point), VALUE("commit", NUMBER, index),
        {"entries", SIM_VALUE_ENTRIES, false, offsetof(message, n), offsetof(message, point)}),
    [APPENDED] =
        TYPE("AppendEntriesReply", VALUE("ok", YESNO, yes), VALUE("prev", NUMBER, rejected),
             VALUE("match", NUMBER, index), VALUE("conflict", POINT, point)),
    [INSTALL] = TYPE("InstallSnapshot", LAST, VALUE("bytes", BYTES, bytes_n),
                     {"config", SIM_VALUE_MEMBERS, false, offsetof(message, members),
                      offsetof(message, members_text)},
                     VALUE("since", NUMBER, members_index)),
    [TIMEOUT_NOW] = TYPE("TimeoutNow", LAST),
};

sim_claim craft_claim(const sim_message *head)
{
    const message *m = (const message *)head;
    switch (head->type) {
    case VOTE:
        return (sim_claim){.kind = SIM_CLAIM_VOTE, .who = head->from};
    case VOTED:
        return (sim_claim){.kind = m->yes ? SIM_CLAIM_VOTE : SIM_CLAIM_NONE, .who = head->to};
    case PRE_VOTE:
    case PRE_VOTED:
        return (sim_claim){.kind = SIM_CLAIM_FUTURE};
    case APPEND:
        return (sim_claim){.kind = m->n ? SIM_CLAIM_BRINGS : SIM_CLAIM_NONE,
                           .first = m->point.index + 1,
                           .last = m->point.index + m->n};
    case APPENDED:
        return (sim_claim){.kind = m->yes ? SIM_CLAIM_HOLDS : SIM_CLAIM_NONE, .last = m->index};
    case INSTALL:
        return (sim_claim){
            .kind = SIM_CLAIM_BRINGS, .first = m->point.index, .last = m->point.index};
    }
    return (sim_claim){0};
}

/* ---- messages out -------------------------------------------------------------------------
 */

static message *new_message(server *s, uint8_t type, const struct raft_message *m,
                            raft_term term, size_t bytes)
{
    return sim_outbox_send(&s->out, type, (sim_id)m->server_id, less(term),
                           sizeof(message) + bytes);
}

static void send_append(server *s, const struct raft_message *m)
{
    const struct raft_append_entries *a = &m->append_entries;
    const unsigned skip = a->prev_log_index == 0 && a->n_entries > 0;
    const unsigned n = a->n_entries - skip;
    message *out = new_message(s, APPEND, m, a->term, n * sizeof(sim_entry));
    out->point = (sim_entry_id){less(a->prev_log_index), less(a->prev_log_term)};
    out->index = less(a->leader_commit);
    out->n = n;
    out->brings_first = skip;
    if (n)
        memcpy(out->entries, craft_entries_out(s, a->entries + skip, n), n * sizeof(sim_entry));
}

static void send_snapshot(server *s, const struct raft_message *m)
{
    const struct raft_install_snapshot *a = &m->install_snapshot;
    uint64_t state;
    const sim_extra rest = craft_unpack(&a->data, &state);
    message *out = new_message(s, INSTALL, m, a->term, rest.n);
    out->state = state;
    out->point = (sim_entry_id){a->last_index - 1, a->last_term - 1};
    out->members_index = less(a->conf_index);
    craft_members_out(&a->conf, &out->members);
    out->members_text = craft_config_now(s, &a->conf)->text;
    out->bytes_n = rest.n;
    memcpy(out->entries, rest.bytes, rest.n);
}

int craft_send(struct raft_io *io, struct raft_io_send *request, const struct raft_message *m,
               raft_io_send_cb done)
{
    server *s = io->impl;
    message *out;
    if (m->server_id == 0 || m->server_id > SIM_NODES_MAX) { /* may be a pointer's bytes */
        sim_outbox_failed(&s->out, "C-Raft sends a reply to an invalid server ID and address");
        return RAFT_NOCONNECTION;
    }
    switch (m->type) {
    case RAFT_IO_REQUEST_VOTE:
        out = new_message(s, m->request_vote.pre_vote ? PRE_VOTE : VOTE, m,
                          m->request_vote.term, 0);
        out->point = (sim_entry_id){less(m->request_vote.last_log_index),
                                    less(m->request_vote.last_log_term)};
        out->transfer = m->request_vote.disrupt_leader;
        break;
    case RAFT_IO_REQUEST_VOTE_RESULT:
        out = new_message(
            s, m->request_vote_result.pre_vote == raft_tribool_true ? PRE_VOTED : VOTED, m,
            m->request_vote_result.term, 0);
        out->yes = m->request_vote_result.vote_granted;
        break;
    case RAFT_IO_APPEND_ENTRIES:
        send_append(s, m);
        break;
    case RAFT_IO_APPEND_ENTRIES_RESULT:
        out = new_message(s, APPENDED, m, m->append_entries_result.term, 0);
        out->refuses_first = s->refuses_first;
        out->yes = !m->append_entries_result.rejected && !s->refuses_first;
        out->rejected = less(m->append_entries_result.rejected);
        out->lacks_first = !out->yes && !m->append_entries_result.last_log_index;
        *(out->yes ? &out->index : &out->point.index) =
            less(m->append_entries_result.last_log_index);
        break;
    case RAFT_IO_INSTALL_SNAPSHOT:
        send_snapshot(s, m);
        break;
    case RAFT_IO_TIMEOUT_NOW:
        out = new_message(s, TIMEOUT_NOW, m, m->timeout_now.term, 0);
        out->point = (sim_entry_id){less(m->timeout_now.last_log_index),
                                    less(m->timeout_now.last_log_term)};
        break;
    }
    if (!done)
        return 0;
    request->cb = done;
    s->sent = sim_outbox_grow(s->sent, &s->sent_capacity, s->sent_n + 1,
                              sizeof(struct raft_io_send *));
    s->sent[s->sent_n++] = request;
    return 0;
}

/* ---- messages in ------------------------------------------------------------------------ */

static void receive_snapshot(server *s, const message *in, struct raft_message *m)
{
    struct raft_install_snapshot *a = &m->install_snapshot;
    m->type = RAFT_IO_INSTALL_SNAPSHOT;
    *a =
        (struct raft_install_snapshot){.term = in->head.term + 1,
                                       .last_index = in->point.index + 1,
                                       .last_term = in->point.term + 1,
                                       .conf_index = in->members_index + 1,
                                       .data = craft_pack(in->state, in->entries, in->bytes_n)};
    craft_members_in(&in->members, s->config.names, &a->conf);
}

bool craft_message_in(server *s, const sim_message *head, struct raft_message *out)
{
    const message *in = (const message *)head;
    const raft_term term = head->term + 1;
    *out = (struct raft_message){.server_id = head->from,
                                 .server_address = s->config.names[head->from]};
    switch (head->type) {
    case VOTE:
    case PRE_VOTE:
        out->type = RAFT_IO_REQUEST_VOTE;
        out->request_vote = (struct raft_request_vote){.term = term,
                                                       .candidate_id = head->from,
                                                       .last_log_index = in->point.index + 1,
                                                       .last_log_term = in->point.term + 1,
                                                       .disrupt_leader = in->transfer,
                                                       .pre_vote = head->type == PRE_VOTE};
        break;
    case VOTED:
    case PRE_VOTED:
        out->type = RAFT_IO_REQUEST_VOTE_RESULT;
        out->request_vote_result = (struct raft_request_vote_result){
            term, in->yes, TO_RAFT_TRIBOOL(head->type == PRE_VOTED)};
        break;
    case APPEND:
        s->refuses_first = in->brings_first && term < s->raft.current_term;
        s->leader_commit = in->index + 1;
        if (s->leader_commit > s->raft.last_applied)
            craft_give_up_snapshot(s);
        out->type = RAFT_IO_APPEND_ENTRIES;
        out->append_entries = (struct raft_append_entries){
            .term = term,
            .prev_log_index = in->brings_first ? 0 : in->point.index + 1,
            .prev_log_term = in->brings_first ? 0 : in->point.term + 1,
            .leader_commit = in->index + 1,
            .entries = craft_entries_in(s, in->entries, in->n, in->brings_first),
            .n_entries = in->n + in->brings_first};
        break;
    case APPENDED:
        out->type = RAFT_IO_APPEND_ENTRIES_RESULT;
        out->append_entries_result = (struct raft_append_entries_result){
            term, in->yes || in->refuses_first ? 0 : in->rejected + 1,
            (in->yes ? in->index : in->point.index) + !in->lacks_first};
        break;
    case INSTALL:
        craft_give_up_snapshot(s); /* it takes none while it saves one */
        receive_snapshot(s, in, out);
        break;
    case TIMEOUT_NOW:
        out->type = RAFT_IO_TIMEOUT_NOW;
        out->timeout_now =
            (struct raft_timeout_now){term, in->point.index + 1, in->point.term + 1};
        break;
    }
    return head->type == APPENDED && !in->yes;
}
