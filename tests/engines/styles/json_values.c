/* json_values.c - see json_values.h.
 *
 * The raw bytes of a message are the JSON of its fields, so one reader serves messages with and
 * without them. */
#include "tests/engines/styles/json_values.h"

#include <stdlib.h>
#include <string.h>

/* With OPAQUE_MESSAGES, Wavetank knows none of the names. */
static const char own_prefix[] = "My";

/* ---- reading ----------------------------------------------------------------------------- */

raft_id read_name(const node *n, const sim_json *value)
{
    raft_id id = 0;
    while (n->names[id] && !sim_json_same(n->names[id], value->text))
        id++;
    return n->names[id] ? id : 0;
}

raft_entry_id read_entry_id(const sim_json *value)
{
    char *rest;
    const raft_index index = strtoull(value->text, &rest, 10);
    return (raft_entry_id){index, *rest ? strtoull(rest + 1, NULL, 10) : 0};
}

static raft_set read_set(const node *n, const sim_json *list)
{
    raft_set set = 0;
    for (const sim_json *name = list->first; name; name = name->next)
        set |= raft_set_of(read_name(n, name));
    return set;
}

raft_configuration read_members(const node *n, const sim_json *value)
{
    return (raft_configuration){read_set(n, sim_json_get(value, "voters")),
                                read_set(n, sim_json_get(value, "outgoing")),
                                read_set(n, sim_json_get(value, "learners")),
                                sim_json_get(value, "manual_leave")->kind == SIM_JSON_YES};
}

raft_entry read_command(const node *n, const sim_json *data)
{
    return (raft_entry){
        .kind = RAFT_ENTRY_COMMAND,
        .data = (const uint8_t *)sim_arena_text(&n->server->lasting, data->text, data->n),
        .bytes = data->n};
}

static raft_entry read_entry(const node *n, const sim_json *value)
{
    const char *kind = sim_json_get(value, "kind")->text;
    const sim_json *data = sim_json_get(value, "data");
    raft_entry entry = {.kind = RAFT_ENTRY_NOOP};
    if (sim_json_same(kind, "config"))
        entry = (raft_entry){.kind = RAFT_ENTRY_CONFIG,
                             .data = members_entry_parse(data->text)->bytes,
                             .bytes = RAFT_CONFIGURATION_BYTES};
    else if (!sim_json_same(kind, "noop"))
        entry = read_command(n, data);
    entry.term = sim_json_get(value, "term")->number;
    return entry;
}

const raft_entry *read_entries(const node *n, const sim_json *list)
{
    raft_entry *entries = sim_arena_take(&n->server->call, (list->n + 1) * sizeof *entries);
    raft_entry *next = entries;
    for (const sim_json *entry = list->first; entry; entry = entry->next)
        *next++ = read_entry(n, entry);
    return entries;
}

static void read_value(const node *n, const sim_json *fields, const sim_message_value *v,
                       message *m)
{
    const sim_json *value = sim_json_get(fields, v->name);
    void *at = (char *)m + v->offset;
    if (v->kind == SIM_VALUE_NUMBER) {
        *(uint64_t *)at = value->number;
    } else if (v->kind == SIM_VALUE_YESNO) {
        *(bool *)at = value->kind == SIM_JSON_YES;
    } else if (v->kind == SIM_VALUE_POINT) {
        *(raft_entry_id *)at = read_entry_id(value);
    } else if (v->kind == SIM_VALUE_MEMBERS) {
        *(raft_configuration *)at = read_members(n, value);
    } else if (v->kind == SIM_VALUE_ENTRIES) {
        m->body.as.append.entries = read_entries(n, value);
        m->body.as.append.n = value->n;
    } else {
        m->body.as.snapshot.bytes = (const uint8_t *)sim_json_get(fields, "data")->text;
        m->body.as.snapshot.n = sim_json_get(fields, "data")->n;
    }
}

message read_message(const node *n, const sim_json *call)
{
    sim_arena *arena = &n->server->call;
    const sim_json *raw = sim_json_get(call, "raw");
    const sim_json *fields =
        raw->n ? sim_json_read(sim_arena_text(arena, raw->text, raw->n), raw->n, arena) : call;
    const char *type = sim_json_get(call, "type")->text;
    type += server_has(n->server, OPAQUE_MESSAGES) ? strlen(own_prefix) : 0;
    message m = {.body = {.from = read_name(n, sim_json_get(call, "from")),
                          .to = n->server->core->id,
                          .term = sim_json_get(fields, "term")->number}};
    while (!sim_json_same(message_types[m.body.kind].name, type))
        m.body.kind++;
    for (const sim_message_value *v = message_types[m.body.kind].values; v->name; v++)
        read_value(n, fields, v, &m);
    return m;
}

/* ---- writing ----------------------------------------------------------------------------- */

void put_key(sim_text *out, const char *key)
{
    if (!key)
        return; /* in a list */
    sim_text_char(out, '"');
    sim_text_put(out, key);
    sim_text_put(out, "\":");
}

void put_end(sim_text *out, char bracket)
{
    out->len -= out->at[out->len - 1] == ',';
    sim_text_char(out, bracket);
    sim_text_char(out, ',');
}

void put_number(sim_text *out, const char *key, uint64_t value)
{
    put_key(out, key);
    sim_text_u64(out, value);
    sim_text_char(out, ',');
}

void put_yes(sim_text *out, const char *key, bool value)
{
    put_key(out, key);
    sim_text_put(out, value ? "true," : "false,");
}

void put_bytes(sim_text *out, const char *key, const void *bytes, size_t n)
{
    const char *plain = bytes, *end = plain + n;
    put_key(out, key);
    sim_text_char(out, '"');
    for (const char *at = plain; at < end; at++) {
        const bool is_control = (unsigned char)*at < ' ';
        if (*at != '"' && *at != '\\' && !is_control)
            continue;
        sim_text_add(out, plain, (size_t)(at - plain));
        plain = at + is_control;
        if (is_control)
            sim_text_format(out, "\\u%04x", (unsigned)*at);
        else
            sim_text_char(out, '\\');
    }
    sim_text_add(out, plain, (size_t)(end - plain));
    sim_text_put(out, "\",");
}

void put_text(sim_text *out, const char *key, const char *text)
{
    put_bytes(out, key, text, strlen(text));
}

void put_entry_id(sim_text *out, const char *key, raft_entry_id id)
{
    put_key(out, key);
    sim_text_char(out, '"');
    sim_text_u64(out, id.index);
    sim_text_char(out, '@');
    sim_text_u64(out, id.term);
    sim_text_put(out, "\",");
}

static void put_set(sim_text *out, const char *key, const node *n, raft_set set)
{
    if (!set && server_uses(n->server, SPARSE))
        return;
    put_key(out, key);
    sim_text_char(out, '[');
    while (set)
        put_text(out, NULL, n->names[raft_set_pop(&set)]);
    put_end(out, ']');
}

void put_members(sim_text *out, const char *key, const node *n,
                 const raft_configuration *members)
{
    put_key(out, key);
    sim_text_char(out, '{');
    put_set(out, "voters", n, members->voters);
    put_set(out, "outgoing", n, members->outgoing);
    put_set(out, "learners", n, members->learners);
    if (members->manual_leave)
        put_yes(out, "manual_leave", true);
    put_end(out, '}');
}

static void put_entry(sim_text *out, const node *n, const raft_entry *e)
{
    sim_text_char(out, '{');
    put_number(out, "term", e->term);
    if (e->kind != RAFT_ENTRY_COMMAND || !server_has(n->server, SPARSE))
        put_text(out, "kind", raft_entry_kind_name(e->kind));
    if (e->kind == RAFT_ENTRY_COMMAND)
        put_bytes(out, "data", e->data, e->bytes);
    if (e->kind == RAFT_ENTRY_CONFIG) {
        put_text(out, "data", members_entry_at(e->data)->text);
        if (!server_uses(n->server, OPAQUE_CHANGES))
            put_members(out, "members", n, &members_entry_at(e->data)->members);
    }
    put_end(out, '}');
}

void put_entries(sim_text *out, const node *n, const raft_entry *before,
                 const raft_entry *entries, uint32_t count)
{
    sim_text_put(out, "\"entries\":[");
    if (before)
        put_entry(out, n, before);
    for (uint32_t i = 0; i < count; i++)
        put_entry(out, n, &entries[i]);
    put_end(out, ']');
}

static void put_value(sim_text *out, const node *n, const message *m,
                      const sim_message_value *v)
{
    const void *at = (const char *)m + v->offset;
    const bool is_sparse = server_has(n->server, SPARSE);
    if (v->kind == SIM_VALUE_NUMBER && (!is_sparse || *(const uint64_t *)at))
        put_number(out, v->name, *(const uint64_t *)at);
    else if (v->kind == SIM_VALUE_YESNO && (!is_sparse || *(const bool *)at))
        put_yes(out, v->name, *(const bool *)at);
    else if (v->kind == SIM_VALUE_POINT)
        put_entry_id(out, v->name, *(const raft_entry_id *)at);
    else if (v->kind == SIM_VALUE_MEMBERS)
        put_members(out, v->name, n, at);
    else if (v->kind == SIM_VALUE_ENTRIES)
        put_entries(out, n, NULL, m->body.as.append.entries, m->body.as.append.n);
    else if (v->kind == SIM_VALUE_BYTES)
        put_number(out, v->name, m->body.as.snapshot.n);
}

static void put_values(sim_text *out, const node *n, const message *m)
{
    for (const sim_message_value *v = message_types[m->body.kind].values; v->name; v++)
        put_value(out, n, m, v);
}

static void put_raw(sim_text *out, const node *n, const message *m)
{
    static sim_text raw;
    sim_text_clear(&raw);
    sim_text_char(&raw, '{');
    put_number(&raw, "term", m->body.term);
    put_values(&raw, n, m);
    if (m->body.kind == RAFT_MSG_INSTALL_SNAPSHOT)
        put_bytes(&raw, "data", m->body.as.snapshot.bytes, m->body.as.snapshot.n);
    put_end(&raw, '}');
    put_bytes(out, "raw", raw.at, raw.len - 1);
}

void put_message(sim_text *out, const node *n, const message *m)
{
    const bool is_opaque = server_uses(n->server, OPAQUE_MESSAGES);
    sim_text_put(out, "\"type\":\"");
    sim_text_put(out, is_opaque ? own_prefix : "");
    sim_text_put(out, message_types[m->body.kind].name);
    sim_text_put(out, "\",");
    put_number(out, "term", m->body.term);
    if (!is_opaque)
        put_values(out, n, m);
    if (is_opaque || m->body.kind == RAFT_MSG_INSTALL_SNAPSHOT ||
        !server_uses(n->server, NO_RAW))
        put_raw(out, n, m);
}

void put_message_types(sim_text *out, style_set declared)
{
    static const char *const kinds[] = {
        [SIM_VALUE_NUMBER] = "number",   [SIM_VALUE_YESNO] = "yesno",
        [SIM_VALUE_POINT] = "entry",     [SIM_VALUE_MEMBERS] = "members",
        [SIM_VALUE_ENTRIES] = "entries", [SIM_VALUE_BYTES] = "bytes"};
    const bool is_opaque = style_has(declared, OPAQUE_MESSAGES);
    sim_text_put(out, "\"messages\":{");
    for (const sim_message_type *t = message_types; t < message_types + RAFT_MSG_COUNT; t++) {
        sim_text_format(out, "\"%s%s\":{", is_opaque ? own_prefix : "", t->name);
        for (const sim_message_value *v = t->values; v->name && !is_opaque; v++)
            put_text(out, v->name, kinds[v->kind]);
        put_end(out, '}');
    }
    put_end(out, '}');
}
