/* shorthand.c - the table of forms, and how a form is filled in. */
#include "traces/shorthand.h"
#include "sim/base/escape.h"
#include "traces/faults.h"
#include "traces/model/data.h"
#include "traces/model/elections/elections.h"
#include "traces/model/elections/refusal.h"
#include "traces/model/event_times.h"
#include "traces/model/phrases.h"
#include "traces/model/requests/entry_members.h"
#include "traces/model/scripted_steps.h"
#include "traces/model/typed_fields.h"
#include "traces/text/given_up.h"
#include "traces/text/notation.h"
#include "traces/text/race_sentence.h"
#include "traces/text/stopped_threads.h"

#include <inttypes.h>
#include <string.h>

/* The fields that are no plain member. These codes are below the offset of every member. */
enum {
    WORDS,
    SENDER,
    RECEIVER,
    NODE,
    DUE,
    RELEASED,
    RANGE,
    WRITE,
    WRITTEN,
    VERDICT,
    SPARE,
    FORCED,
    ACCEPTING,
    GIVEN_UP,
    RETRY
};
#define AS(member) offsetof(sim_event, as.member)
#define ROW(kind, form, meaning, ...)                                                          \
    [SIM_EVENT_##kind] = {SIM_EVENT_##kind, form, meaning, {__VA_ARGS__}}
const trace_shorthand_row trace_shorthand[SIM_EVENT_COUNT] = {
    ROW(SECTION, "{role} \"{title}\"", "a section of the scenario begins", AS(section.prepare),
        AS(section.title)),
    ROW(NOTE, "note[ on {on}]: {text}", "a remark of the scenario", AS(text.nodes),
        AS(text.text)),
    ROW(COMMAND, "> {text}", "what the scenario does next", AS(text.text)),
    ROW(TIMER, "{timer} timer[, ignored: {ignored}]", "a timer of the node fired",
        AS(timer.timer), AS(timer.ignored)),
    ROW(SEND, "send #{id} {words} -> {to}[ (forged: {forged})]", "a message leaves",
        AS(message.id), WORDS, RECEIVER, AS(message.forged)),
    ROW(DELIVER, "deliver #{id} {words} from {from}[, ignored: {ignored}]",
        "a message arrives and is handled", AS(message.id), WORDS, SENDER, AS(message.ignored)),
    ROW(DROP, "drop #{id} {words} {from} -> {to}: {reason}", "a message is lost, and why",
        AS(message.id), WORDS, SENDER, RECEIVER, AS(message.drop)),
    ROW(DUPLICATE, "duplicate #{id} as #{copy} {words} {from} -> {to}",
        "a message is in flight once more", AS(message.id), AS(message.copy), WORDS, SENDER,
        RECEIVER),
    ROW(HOLD, "hold #{id} {words} {from} -> {to}[ until {due}][: {released}]",
        "a message cannot move for now, or can again", AS(message.id), WORDS, SENDER, RECEIVER,
        DUE, RELEASED),
    ROW(ROLE, "{from} -> {to}[: {why}]", "the node changes its role, and why", AS(role.from),
        AS(role.to), AS(role.why)),
    ROW(TERM, "term {from} -> {to}", "the node's term grows", AS(term.from), AS(term.to)),
    ROW(VOTE, "votes for {candidate} in term {term}", "the node gives its vote, or forgets it",
        AS(vote.candidate), AS(vote.term)),
    ROW(APPEND, "append {entries}", "entries are added to the node's log", AS(append.entries)),
    ROW(TRUNCATE, "truncate from {index} on[, {count} gone]", "entries go from its log",
        AS(truncate.index), AS(truncate.n)),
    ROW(COMMIT, "commit {range}", "the node knows more entries to be committed", RANGE),
    ROW(APPLY, "apply {range}", "the node's application takes committed entries", RANGE),
    ROW(SNAPSHOT, "snapshot[ {op}][ {point}][ at {offset}][, {bytes} bytes]",
        "the node takes or installs a snapshot", AS(snapshot.op), AS(snapshot.last),
        AS(snapshot.offset), AS(snapshot.bytes)),
    ROW(CONFIG, "config[ {members}][ at {index}][: {why}]",
        "another configuration is in force on the node", AS(config.text), AS(config.index),
        AS(config.why)),
    ROW(DISK,
        "disk {op}[ " TRACE_WRITE_SIGN
        "{write}][, term {term}][, vote {vote}][, snapshot {snapshot}][, cut from "
        "{truncate}]"
        "[, {written}][, up to {up_to}][, {what}]",
        "a write of the node's disk is submitted, durable, lost, failed, or told late",
        AS(disk.op), WRITE, AS(disk.term), AS(disk.vote), AS(disk.snapshot), AS(disk.truncate),
        WRITTEN, AS(disk.up_to), AS(disk.what)),
    ROW(CRASH, "crash[ ({how})]", "the node stops and forgets what is not on its disk",
        AS(lifecycle.how)),
    ROW(RESTART,
        "restart[ ({how})][ as {role}][ from {backup}][ forcing config {members}]"
        "[ accepting {words}]",
        "the node starts with what its disk holds", AS(lifecycle.how), SPARE,
        AS(lifecycle.backup), FORCED, ACCEPTING),
    ROW(PAUSE, "pause[ ({how})]", "the node is frozen", AS(lifecycle.how)),
    ROW(RESUME, "resume[ ({how})]", "the node goes on", AS(lifecycle.how)),
    ROW(PARTITION, "cut {links}", "links are cut", AS(links.text)),
    ROW(HEAL, "heal {links}", "links work again", AS(links.text)),
    ROW(REQUEST, "request " TRACE_REQUEST_SIGN "{id}[ {name}] to {to}: {command}",
        "a client asks", AS(request.id), AS(request.name), NODE, AS(request.command)),
    ROW(RESPONSE,
        "response " TRACE_REQUEST_SIGN
        "{id}[ {name}] {status}[: {answer}][, leader {leader}][, at {at}]",
        "a client is answered; one with a session tries again when nothing came of it",
        AS(request.id), AS(request.name), AS(request.status), AS(request.answer),
        AS(request.leader), AS(request.point)),
    ROW(EXPECT, "expect {condition}: {verdict}[, {actual}]", "what the scenario expects",
        AS(expect.condition), VERDICT, AS(expect.actual)),
    ROW(VIOLATION, "VIOLATION of {invariant}[ ({cite})][: {one}][; {other}]",
        "an invariant is broken", AS(violation.invariant), AS(violation.cite),
        AS(violation.one), AS(violation.other)),
    ROW(PREEMPT, "preempt at {place}[ in {function}][, before {statement}]: {thread}",
        "one thread of the node stops", AS(thread.place), AS(thread.function),
        AS(thread.statement), AS(thread.thread)),
    ROW(PROCEED, "proceed from {place}[ in {function}]: {thread}", "a stopped thread goes on",
        AS(thread.place), AS(thread.function), AS(thread.thread)),
    ROW(LOSS, "loss: {words}[, with the acknowledged {commands}]",
        "an operator gives up committed entries", GIVEN_UP, AS(loss.commands)),
    ROW(CONNECTION, "tcp {from} -> {to} {op}[: {why}][, next attempt at {time}]",
        "a connection stalls, still waits after a heal, resumes or is reset",
        AS(connection.from), AS(connection.to), AS(connection.op), AS(connection.why), RETRY),
    ROW(CLIENT, "client {name}: {outcome}, asked {to}[ as " TRACE_REQUEST_SIGN "{id}]",
        "a request of a named load ends, or is lost on the way", AS(client.name),
        AS(client.outcome), AS(client.server), AS(client.id)),
};

/* ---- values ---------------------------------------------------------------------------- */

/* Replaces the control characters from that offset on, which a terminal would act on. */
static void clean(sim_text *out, size_t from)
{
    while (from < out->len && !sim_control_bytes(out->at + from, out->len - from))
        from++;
    if (from == out->len)
        return;
    sim_text rest = {0};
    sim_text_add(&rest, out->at + from, out->len - from);
    out->len = from;
    for (size_t i = 0; i < rest.len;) {
        const size_t control = sim_control_bytes(rest.at + i, rest.len - i);
        if (control)
            sim_text_put(out, rest.at[i] == '\n' ? "\\n" : "?");
        else
            sim_text_char(out, rest.at[i]);
        i += control ? control : 1;
    }
    sim_text_free(&rest);
}

void trace_message_words(const trace_event *send, sim_text *out)
{
    const trace_envelope *m = trace_envelope_of(send);
    const size_t start = out->len;
    uint32_t entries = 0; /* the length of its first list */
    for (uint32_t i = m->own_n; i--;)
        entries = m->own[i].kind == TRACE_TEXTS ? m->own[i].n : entries;
    sim_text_put(out, m->type);
    sim_text_put(out, m->term_unknown ? " T?" : " T");
    if (!m->term_unknown)
        sim_text_u64(out, m->head.term);
    for (uint32_t i = 0; i < m->own_n; i++) {
        const trace_value *v = &m->own[i];
        if (!trace_field_is_shown(m, v))
            continue;
        if (entries && strcmp(v->name, "commit") == 0) {
            sim_text_format(out, " +%" PRIu32, entries);
            entries = 0;
        }
        if (!v->text)
            sim_text_format(out, " %s %" PRIu64, v->name, v->number);
        else if (strcmp(v->text, "no") == 0 || strcmp(v->text, "yes") == 0)
            sim_text_format(out, " %s%s", *v->text == 'n' ? "not " : "", v->name);
        else
            sim_text_format(out, " %s %s", v->name, *v->text ? v->text : "none");
    }
    if (entries)
        sim_text_format(out, " +%" PRIu32, entries);
    clean(out, start);
}

/* ---- forms ------------------------------------------------------------------------------ */

enum { ENTRIES_SHOWN = 4 };

typedef struct filler {
    const trace *t;
    const trace_event *e;
    sim_event event;
    const uint16_t *next; /* field */
    sim_text *out;
} filler;

static void put_range(sim_text *out, bool first_unknown, uint64_t first, uint64_t last)
{
    if (first_unknown)
        sim_text_put(out, "up to ");
    else if (first > last)
        sim_text_put(out, "falls to ");
    else if (first != last)
        sim_text_format(out, "%" PRIu64 "..", first);
    sim_text_u64(out, last);
}

/* A configuration that is stored in a library's own form. */
static bool put_members(const filler *f, const sim_field *field, uint32_t item)
{
    if (field->kind != SIM_FIELD_ENTRIES || f->e->kind != SIM_EVENT_APPEND || item >= field->n)
        return false;
    sim_text members = {0};
    const bool found = entry_members_put(f->t, f->e, item, "\"", &members);
    if (found)
        sim_text_format(
            f->out, "%s config %s",
            trace_entry((sim_entry_id){field->number + item, field->entries[item].term}).text,
            members.at);
    sim_text_free(&members);
    return found;
}

static void put_value(void *self, const sim_field *field)
{
    const filler *f = self;
    for (uint32_t i = 0; !i || (i < field->n && i < ENTRIES_SHOWN); i++) {
        sim_text_put(f->out, i ? ", " : "");
        if (!put_members(f, field, i))
            trace_field_print(f->t, field, i, f->out);
    }
    if (field->n > ENTRIES_SHOWN)
        sim_text_format(f->out, " and %" PRIu32 " more", field->n - ENTRIES_SHOWN);
}

static bool is_unknown(const trace_event *e, size_t field)
{
    if (e->kind == SIM_EVENT_ROLE)
        return field == AS(role.from) && e->unknown & SIM_STATE_ROLE;
    if (e->kind == SIM_EVENT_TRUNCATE)
        return field == AS(truncate.n) && e->unknown & SIM_STATE_LAST && !e->as->truncate.n;
    return e->unknown & SIM_STATE_TERM &&
           ((e->kind == SIM_EVENT_TERM && field == AS(term.from)) ||
            (e->kind == SIM_EVENT_VOTE && field == AS(vote.term)));
}

/* An adapter has one reason for all changes of its members, also in a step without an append. */
static bool has_false_reason(const trace *t, const trace_event *e)
{
    if (!sim_equals(e->as->config.why, "appended") || !e->cause)
        return false;
    for (const trace_event *x = trace_event_numbered(t, e->cause);
         x && x < t->events + t->events_n && (x->seq <= e->seq || x->cause == e->cause); x++)
        if (x->kind == SIM_EVENT_APPEND && x->node_id == e->node_id)
            return false;
    return true;
}

static void put_field(filler *f, size_t field)
{
    const trace_event *e = f->e;
    const sim_event_data *as = e->as;
    if (field == WORDS)
        trace_message_words(e, f->out);
    else if (field == SENDER || field == RECEIVER)
        sim_text_put(
            f->out,
            f->t->names[field == SENDER ? as->message.message->from : as->message.message->to]);
    else if (field == SPARE)
        sim_text_put(f->out, as->lifecycle.as_spare ? "spare" : "");
    else if (field == FORCED)
        sim_text_put(f->out, as->lifecycle.forced ? trace_or_empty(e->delta->config_text) : "");
    else if (field == ACCEPTING)
        sim_text_put(f->out, as->lifecycle.accepts_loss ? "loss" : "");
    else if (field == GIVEN_UP)
        given_up_put_range(as, f->out);
    else if (field == NODE)
        sim_text_put(f->out, e->node);
    else if (field == RETRY && as->connection.retry_us)
        sim_text_us(f->out, as->connection.retry_us);
    else if (field == DUE && as->message.due)
        sim_text_us(f->out, as->message.due);
    else if (field == RELEASED && as->message.released)
        sim_text_put(f->out, "released");
    else if (field == RANGE && e->kind == SIM_EVENT_COMMIT)
        put_range(f->out, e->unknown & SIM_STATE_COMMIT, as->range.from, as->range.to);
    else if (field == RANGE)
        put_range(f->out, e->unknown & SIM_STATE_APPLIED, as->apply.from, as->apply.to);
    else if (field == WRITE && as->disk.write)
        sim_text_u64(f->out, as->disk.write);
    else if (field == WRITTEN && as->disk.n) {
        sim_text_put(f->out, as->disk.n == 1 ? "entry " : "entries ");
        put_range(f->out, false, as->disk.index, as->disk.index + as->disk.n - 1);
    } else if (field == VERDICT)
        sim_text_put(f->out, as->expect.passed ? "holds" : "FAILED");
    else if (e->kind == SIM_EVENT_CLIENT && field == AS(client.outcome) &&
             as->client.outcome == SIM_CLIENT_DOWN)
        sim_text_put(f->out, "the node is down");
    else if (e->kind == SIM_EVENT_CLIENT && field == AS(client.outcome) &&
             as->client.outcome >= SIM_CLIENT_REQUEST_CUT)
        sim_text_format(f->out, "%s lost %s",
                        sim_client_lost_request(as->client.outcome) ? "request" : "answer",
                        as->client.outcome >= SIM_CLIENT_REQUEST_LOST ? "on a lossy link"
                                                                      : "at a cut");
    else if (e->kind == SIM_EVENT_ROLE && field == AS(role.why) &&
             trace_role_reason(f->t, e) != as->role.why && as->role.why)
        sim_text_put(f->out, trace_role_reason(f->t, e));
    else if (e->kind == SIM_EVENT_CONFIG && field == AS(config.why) && has_false_reason(f->t, e))
        return;
    else if (is_unknown(e, field))
        sim_text_put(f->out, "unknown");
    else
        for (const sim_event_value *row = sim_event_values(e->kind); row->name; row++)
            if (row->at == field && !row->in_message)
                trace_describe(&f->event, row, put_value, f);
}

/* Fills in up to the end, or the bracket's; returns what follows. */
static const char *fill(filler *f, const char *form, bool *whole)
{
    while (*form && *form != ']') {
        size_t len = strcspn(form, "{}[]");
        sim_text_add(f->out, form, len);
        form += len;
        const size_t before = f->out->len;
        if (*form == '{') {
            put_field(f, *f->next++);
            *whole &= f->out->len > before;
            form = strchr(form, '}') + 1;
        } else if (*form == '[') {
            bool inside = true;
            form = fill(f, form + 1, &inside) + 1;
            if (!inside && f->out->at) {
                f->out->len = before;
                f->out->at[before] = '\0';
            }
        }
    }
    return form;
}

static const char *form_of_file(sim_disk_op op)
{
    if (op == SIM_DISK_OP_UNSYNCED)
        return "{file} is unsynced[: {kept} of {bytes} changed bytes survive]";
    if (op == SIM_DISK_OP_SUBMITTED || op == SIM_DISK_OP_DURABLE)
        return op == SIM_DISK_OP_DURABLE ? "{file} is synced" : "sync {file}";
    if (op == SIM_DISK_OP_NOTIFIED)
        return "the sync of {file} returns";
    return op == SIM_DISK_OP_FAILED ? "the sync of {file} fails" : "the sync of {file} is lost";
}

void trace_event_words(const trace *t, const trace_event *e, sim_text *out)
{
    static const uint16_t record_field[] = {AS(disk.what)};
    static const uint16_t order_fields[] = {AS(disk.what), AS(disk.errors)};
    static const uint16_t error_fields[] = {AS(disk.what), WRITE, AS(disk.during)};
    static const uint16_t file_fields[] = {AS(disk.file), AS(disk.kept), AS(disk.bytes)};
    static const uint16_t name_fields[] = {AS(disk.file), AS(disk.change)};
    static const uint16_t backup_fields[] = {AS(disk.backup), AS(disk.term), AS(disk.vote),
                                             AS(disk.snapshot), AS(disk.up_to)};
    bool whole = true;
    const size_t start = out->len;
    filler f = {t, e, trace_sim_event(e), trace_shorthand[e->kind].fields, out};
    const char *form = trace_shorthand[e->kind].form;
    if (e->kind == SIM_EVENT_VOTE && !e->as->vote.candidate) {
        form = "forgets its vote in term {term}";
        f.next++;
    }
    if (trace_is_caught(e))
        form = e->as->message.scripted == SIM_SCRIPTED_REFUSE
                   ? "deliver #{id} {words} from {from}, refused by the script[: {ignored}]"
                   : "deliver #{id} {words} from {from}, ignored by the script[: {ignored}]";
    else if (trace_scripted_reason(e))
        form = "send #{id} {words} -> {to}, by the script";
    if (e->kind == SIM_EVENT_VOTE && e->as->vote.leads)
        form = "stores the leader {candidate} as its vote in term {term}";
    if (trace_disk_op(e) == SIM_DISK_OP_CORRUPT && e->as->disk.what) {
        form = "refuses to start: corrupt {what}";
        f.next = record_field;
    }
    if (trace_disk_op(e) == SIM_DISK_OP_ERROR) {
        form = e->as->disk.errors > 1 ? "disk error {what} {errors}" : "disk error {what}";
        f.next = order_fields;
    }
    if (trace_is_storage_error(e)) {
        form = "storage error: {what}[ " TRACE_WRITE_SIGN "{write}] fails[ in {during}]";
        f.next = error_fields;
    }
    if (trace_disk_op(e) == SIM_DISK_OP_BACKUP) {
        form =
            "backup[ {backup}]: term {term}[, vote {vote}][, snapshot {snapshot}][, log up to "
            "{up_to}]";
        f.next = backup_fields;
    }
    if (trace_disk_op(e) == SIM_DISK_OP_DURABLE && t->header.mirrors_memory)
        form = "whether that is saved is unknown";
    if (e->kind == SIM_EVENT_DISK && e->as->disk.file) {
        form = form_of_file(trace_disk_op(e));
        f.next = file_fields;
        if (e->as->disk.what_id == SIM_DISK_WHAT_ZEROS)
            form =
                "{file} is unsynced and ends in zeros[: {kept} of {bytes} new bytes survive]";
        if (e->as->disk.what_id == SIM_DISK_WHAT_NAME) {
            form = "{file} was {change} without a sync, and that is undone";
            f.next = name_fields;
        }
    }
    (void)fill(&f, form, &whole);
    if (e->kind == SIM_EVENT_PROCEED && trace_stop_of(t, e))
        trace_race_meanwhile(t, trace_stop_of(t, e), e->seq, "; ", out);
    if (*trace_let_choice(e))
        sim_text_format(out, " (%s)", trace_let_choice(e));
    clean(out, start);
}
