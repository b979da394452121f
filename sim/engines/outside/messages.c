/* messages.c - messages by the table of the greeting, with the library's own bytes at their
 * end.
 *
 * The receiver gets these bytes as the sender gave them; a message without any, and one that a
 * script forged, goes by its values. */
#include "sim/base/memory.h"
#include "sim/engines/outside/inner.h"
#include "sim/membership.h"
#include "sim/message.h"

#include <stdlib.h>
#include <string.h>

typedef struct message {
    sim_message head;
    uint32_t raw_n;
    bool is_sent; /* by the library; else it was forged */
    sim_claim claim;
    const char *why; /* of a refusal, or NULL */
    sim_call call;
} message;

enum { TYPE_BYTES_MAX = 512 + sizeof(sim_call) }; /* without entries and raw bytes */

/* ---- the table --------------------------------------------------------------------------- */

static const struct {
    const char *name;
    sim_value_kind kind;
    size_t bytes;
} kinds[] = {
    {"number", SIM_VALUE_NUMBER, sizeof(uint64_t)},
    {"yesno", SIM_VALUE_YESNO, sizeof(uint64_t)},
    {"entry", SIM_VALUE_POINT, sizeof(sim_entry_id)},
    {"entries", SIM_VALUE_ENTRIES, sizeof(uint64_t)},
    {"members", SIM_VALUE_MEMBERS, sizeof(sim_membership) + sizeof(char *)},
    {"bytes", SIM_VALUE_NUMBER, sizeof(uint64_t)}, /* how many: they are in the raw ones */
};
enum { KINDS = sizeof kinds / sizeof *kinds };

const char *outside_name_wrong(const char *name)
{
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
    static const char *const taken[] = {
        "do",   "to",  "type", "term", "raw",   "after", "call",    "node", "now",   "forged",
        "from", "seq", "id",   "kind", "at_us", "cause", "section", "line", "state", NULL};
    return taken[outside_word(name, taken)]        ? "that name has a meaning of its own, so rename the field"
           : !*name || name[strspn(name, letters)] ? "a name has letters, digits and _ alone"
                                                   : NULL;
}

/* They stand behind the message, and so there is room for one list; its first entry follows on
 * the last 'entry' before it. */
static bool place_entries(outside_child *c, const char *type, sim_message_value *values,
                          size_t at)
{
    for (size_t i = 0; i < at; i++) {
        if (values[i].kind == SIM_VALUE_POINT)
            values[at].beside = values[i].offset;
        if (values[i].kind != SIM_VALUE_ENTRIES)
            continue;
        outside_child_blame(c, "greets with two lists of entries of %s: one is possible", type);
        return false;
    }
    if (!values[at].beside)
        outside_child_blame(c,
                            "greets with entries of %s that follow on nothing: put an 'entry' "
                            "before them, such as \"prev\"",
                            type);
    return values[at].beside;
}

static bool read_value(outside_child *c, const char *type, const char *name, const char *kind,
                       sim_message_type *t, sim_message_value *values, size_t n)
{
    size_t k = 0;
    while (k < KINDS && strcmp(kinds[k].name, kind) != 0)
        k++;
    const char *wrong = outside_name_wrong(name);
    if (k == KINDS || wrong) {
        outside_child_blame(c,
                            wrong ? "greets with a value '%s' of %s: %s"
                                  : "greets with a value '%s' of %s that is of the kind '%s': "
                                    "known are number, yesno, entry, entries, members, bytes",
                            name, type, wrong ? wrong : kind);
        return false;
    }
    sim_message_value *v = &values[n];
    *v = (sim_message_value){.name = strdup(name), .kind = (uint8_t)kinds[k].kind};
    v->offset = (uint16_t)t->bytes;
    if (v->kind == SIM_VALUE_MEMBERS)
        v->beside = (uint16_t)(t->bytes + sizeof(sim_membership));
    if (v->kind == SIM_VALUE_ENTRIES && !place_entries(c, type, values, n))
        return false;
    t->bytes += kinds[k].bytes;
    if (t->bytes <= TYPE_BYTES_MAX)
        return true;
    outside_child_blame(c, "greets with too many values of %s", type);
    return false;
}

static bool read_type(outside_child *c, const sim_json *of, sim_message_type *out)
{
    const size_t n = of->n;
    if (of->kind != SIM_JSON_OBJECT) {
        outside_child_blame(c, "greets with values of %s that are no object", of->name);
        return false;
    }
    sim_message_value *values = sim_alloc((n + 2) * sizeof *values);
    *out = (sim_message_type){
        .name = strdup(of->name), .values = values, .bytes = (sizeof(message) + 7) / 8 * 8};
    size_t i = 0;
    for (const sim_json *kind = of->first; kind; kind = kind->next)
        if (!read_value(c, out->name, kind->name, kind->text, out, values, i++))
            return false;
    values[i] = (sim_message_value){
        .name = "raw", .kind = SIM_VALUE_RAW, .offset = offsetof(message, raw_n)};
    return true;
}

/* The type that the library and scenarios call so; type_count: none. */
static uint32_t type_called(const sim_engine *e, const char *word)
{
    uint32_t type = 0;
    while (type < e->type_count && !sim_json_same(sim_message_word(e, type), word))
        type++;
    return type;
}

/* Each alias becomes a copy of its type, after the declared ones. */
static bool read_aliases(outside_child *c, const sim_json *aliases, sim_message_type *types,
                         sim_engine *out)
{
    const uint32_t declared = out->type_count;
    const char **names = sim_alloc((declared + aliases->n) * sizeof *names);
    out->type_aliases = names;
    for (const sim_json *alias = aliases->first; alias; alias = alias->next) {
        const uint32_t type = type_called(out, alias->text);
        if (type >= declared || type_called(out, alias->name) < out->type_count) {
            outside_child_blame(c,
                                "greets with the alias '%s' of '%s': 'messages' must have the "
                                "second name, and not the first",
                                alias->name, alias->text);
            return false;
        }
        names[out->type_count] = strdup(alias->name);
        types[out->type_count++] = types[type];
    }
    return true;
}

bool outside_read_messages(outside_child *c, const sim_json *greeting, sim_engine *out)
{
    const sim_json *messages = sim_json_get(greeting, "messages");
    const sim_json *aliases = sim_json_get(greeting, "aliases");
    const bool named = messages->kind == SIM_JSON_OBJECT;
    const bool has_aliases = aliases->kind == SIM_JSON_OBJECT && aliases->n;
    const size_t n = named ? messages->n + (has_aliases ? aliases->n : 0) : 0;
    if (!named || n > OUTSIDE_TYPES_MAX) {
        outside_child_blame(c, n ? "greets with too many types of messages"
                                 : "greets without 'messages', the types that it sends");
        return false;
    }
    sim_message_type *types = sim_alloc(n * sizeof *types);
    out->types = types;
    out->type_count = 0;
    for (const sim_json *of = messages->first; of; of = of->next)
        if (!read_type(c, of, &types[out->type_count++]))
            return false;
    return !has_aliases || read_aliases(c, aliases, types, out);
}

/* ---- the table of two builds ------------------------------------------------------------- */

static size_t count_values(const sim_message_type *t)
{
    size_t n = 0;
    while (t->values[n].kind != SIM_VALUE_RAW)
        n++;
    return n;
}

/* Appends a value of the type `from`, whose earlier values `t` has.  False: it does not fit. */
static bool add_value(sim_message_type *t, sim_message_value *values, size_t n,
                      const sim_message_type *from, const sim_message_value *v)
{
    size_t k = 0;
    while (kinds[k].kind != v->kind)
        k++;
    values[n + 1] = values[n]; /* the raw bytes stay last */
    values[n] = *v;
    values[n].offset = (uint16_t)t->bytes;
    values[n].beside = (uint16_t)(t->bytes + sizeof(sim_membership));
    t->bytes += kinds[k].bytes;
    const sim_message_value *prev = from->values;
    while (v->kind == SIM_VALUE_ENTRIES && prev->offset != v->beside)
        prev++;
    for (size_t i = 0; v->kind == SIM_VALUE_ENTRIES && i < n; i++) {
        if (values[i].kind == SIM_VALUE_ENTRIES)
            return false;
        if (strcmp(values[i].name, prev->name) == 0)
            values[n].beside = values[i].offset;
    }
    return t->bytes <= TYPE_BYTES_MAX;
}

/* Returns the value of `other` that does not fit, or NULL. */
static const char *unite_values(sim_message_type *t, const sim_message_type *other)
{
    size_t n = count_values(t);
    sim_message_value *values = sim_alloc((n + count_values(other) + 2) * sizeof *values);
    t->values = memcpy(values, t->values, (n + 1) * sizeof *values);
    for (const sim_message_value *v = other->values; v->kind != SIM_VALUE_RAW; v++) {
        size_t i = 0;
        while (i < n && strcmp(values[i].name, v->name) != 0)
            i++;
        if (i < n ? values[i].kind != v->kind : !add_value(t, values, n++, other, v))
            return v->name;
    }
    return NULL;
}

bool outside_unite_messages(sim_engine *out, const sim_engine *other, sim_error *error)
{
    static const char hint[] = "declare it alike in both greetings; it only describes `raw`";
    const size_t most = (size_t)out->type_count + other->type_count;
    sim_message_type *types = sim_alloc(most * sizeof *types);
    const char **aliases = sim_alloc(most * sizeof *aliases);
    for (uint32_t type = 0; type < out->type_count; type++) {
        types[type] = out->types[type];
        aliases[type] = sim_message_alias(out, type);
    }
    out->types = types;
    out->type_aliases = aliases;
    for (uint32_t i = 0; i < other->type_count; i++) {
        const char *word = sim_message_word(other, i);
        const uint32_t type = type_called(out, word);
        if (type == out->type_count) {
            aliases[type] = sim_message_alias(other, i);
            types[out->type_count++] = other->types[i];
        } else if (strcmp(types[type].name, other->types[i].name) != 0) {
            return outside_fail(error, hint, "they differ in the alias '%s'", word);
        }
        const char *misfit = unite_values(&types[type], &other->types[i]);
        if (misfit)
            return outside_fail(error, hint, "they differ in the value '%s' of %s", misfit, word);
    }
    return out->type_count <= OUTSIDE_TYPES_MAX ||
           outside_fail(error, hint, "together they have more than %d types of messages",
                        OUTSIDE_TYPES_MAX);
}

/* ---- sent -------------------------------------------------------------------------------- */

typedef union made {
    message m;
    char bytes[TYPE_BYTES_MAX];
} made;

static void set_members(outside_node *n, const sim_json *members, char *at, char *beside)
{
    outside_cluster *c = n->cluster;
    sim_membership m = {0};
    if (members->kind)
        m = outside_members(n->child, members, c->names);
    sim_text text = {0};
    sim_text_put(&text, "");
    sim_membership_put(&m, c->names, &text);
    const char *kept = outside_keep(c, text.at);
    sim_text_free(&text);
    memcpy(at, &m, sizeof m);
    memcpy(beside, &kept, sizeof kept);
}

/* Returns the entries, when the value is of them. */
static const sim_entry *set_value(outside_node *n, const sim_json *a,
                                  const sim_message_value *v, made *out)
{
    char *at = out->bytes + v->offset;
    if (v->kind == SIM_VALUE_NUMBER) {
        *(uint64_t *)(void *)at = outside_number(n->child, a, v->name);
    } else if (v->kind == SIM_VALUE_YESNO) {
        *(bool *)at = outside_yes(n->child, a, v->name);
    } else if (v->kind == SIM_VALUE_POINT) {
        *(sim_entry_id *)(void *)at = outside_entry_id(n->child, a, v->name);
    } else if (v->kind == SIM_VALUE_MEMBERS) {
        set_members(n, sim_json_get(a, v->name), at, out->bytes + v->beside);
    } else {
        const sim_entry_id prev = *(sim_entry_id *)(void *)(out->bytes + v->beside);
        return outside_find_entries(n, sim_json_get(a, v->name), prev.index + 1,
                                    (uint32_t *)(void *)at);
    }
    return NULL;
}

static const void *value_of(const sim_message_type *t, const made *m, const char *name,
                            sim_value_kind kind)
{
    const sim_message_value *v = t->values;
    while (v->kind != SIM_VALUE_RAW && (v->kind != kind || !sim_json_same(v->name, name)))
        v++;
    return v->kind != SIM_VALUE_RAW ? m->bytes + v->offset : NULL;
}

/* A message that promises nothing may carry any part of its sender's log. */
static sim_claim claim_of(const outside_node *n, const made *m)
{
    const sim_claim promise = sim_message_standard_claim(n->config.engine, &m->m.head);
    if (promise.kind != SIM_CLAIM_NONE)
        return promise;
    return (sim_claim){.kind = SIM_CLAIM_FUTURE, .first = n->out.view.first, .last = UINT64_MAX};
}

sim_claim outside_claim(const sim_message *m)
{
    return ((const message *)m)->claim;
}

const char *outside_reason(const sim_message *m)
{
    return ((const message *)m)->why;
}

sim_call outside_message_call(const sim_message *m)
{
    return ((const message *)m)->call;
}

static sim_call read_call(outside_node *n, const sim_json *send)
{
    const sim_json *call = sim_json_get(send, "call");
    if (call->kind != SIM_JSON_OBJECT)
        return (sim_call){0};
    return (sim_call){.number = outside_number(n->child, call, "number"),
                      .is_reply = outside_yes(n->child, call, "reply"),
                      .is_pipelined = outside_yes(n->child, call, "pipelined")};
}

sim_message *outside_message(outside_node *n, const sim_json *a)
{
    const sim_engine *e = &n->cluster->program->engine;
    const char *name = outside_text(n->child, a, "type", NULL);
    const uint32_t type = type_called(e, name);
    if (type == e->type_count) {
        outside_child_contradict(n->child, CONTRADICTS_GREETING,
                                 "sends a '%s', which its greeting does not name", name);
        return NULL;
    }
    const sim_message_type *t = &e->types[type];
    made m;
    memset(&m, 0, t->bytes);
    m.m.is_sent = true;
    m.m.head =
        (sim_message){.type = (uint8_t)type,
                      .from = n->config.id,
                      .to = outside_name(n->child, sim_json_get(a, "to"), n->cluster->names),
                      .term = outside_number(n->child, a, "term")};
    const sim_entry *entries = NULL;
    uint32_t entries_n = 0;
    for (const sim_message_value *v = t->values; v->kind != SIM_VALUE_RAW; v++) {
        const sim_entry *found = set_value(n, a, v, &m);
        if (found) {
            entries = found;
            entries_n = *(uint32_t *)(void *)(m.bytes + v->offset);
        }
    }
    m.m.call = read_call(n, a);
    size_t raw_n;
    const char *raw = outside_text(n->child, a, "raw", &raw_n);
    if (!outside_child_is_well(n->child))
        return NULL;
    const size_t entries_bytes = entries_n * sizeof *entries;
    m.m.raw_n = (uint32_t)raw_n;
    m.m.claim = claim_of(n, &m);
    const sim_json *why =
        sim_json_get(a, "why"); /* unless a value of the message has that name */
    if (why->kind == SIM_JSON_TEXT && *why->text && !value_of(t, &m, "why", SIM_VALUE_POINT))
        m.m.why = outside_keep_reason(n->cluster, why->text);
    m.m.head.bytes = (uint32_t)(t->bytes + entries_bytes + raw_n);
    char *out = sim_pool_take(n->cluster->pool, m.m.head.bytes);
    memcpy(out, &m, t->bytes);
    if (entries_n)
        memcpy(out + t->bytes, entries, entries_bytes);
    memcpy(out + t->bytes + entries_bytes, raw, raw_n);
    return (sim_message *)(void *)out;
}

/* ---- received ---------------------------------------------------------------------------- */

/* The library knows a command by the text that it was given: a forged one gets one now. */
static void put_entries(outside_cluster *c, const message *m, const sim_entry *entries,
                        uint32_t n)
{
    sim_entry *known = NULL;
    if (!m->is_sent && n) {
        known = sim_alloc(n * sizeof *known);
        for (uint32_t i = 0; i < n; i++) {
            known[i] = entries[i];
            if (entries[i].kind == SIM_ENTRY_COMMAND) {
                known[i] = outside_propose(c, &entries[i], 0, 0)->entry;
                outside_commands_add(&c->commands, 0, &known[i]);
            }
            known[i].term = entries[i].term;
        }
    }
    outside_put_entries(c, known ? known : entries, NULL, n);
    free(known);
}

static void put_value(outside_cluster *c, const message *m, const sim_message_type *t,
                      const sim_message_value *v)
{
    const char *at = (const char *)m + v->offset;
    sim_text *to = &c->line;
    sim_text_put(to, ",\"");
    sim_text_put(to, v->name);
    if (v->kind == SIM_VALUE_NUMBER)
        outside_put_number(to, "\":", *(const uint64_t *)(const void *)at);
    else if (v->kind == SIM_VALUE_YESNO)
        outside_put_yes(to, "\":", *(const bool *)at);
    else if (v->kind == SIM_VALUE_POINT)
        outside_put_entry_id(to, "\":", *(const sim_entry_id *)(const void *)at);
    else if (v->kind == SIM_VALUE_MEMBERS)
        outside_put_members(to, "\":", (const sim_membership *)(const void *)at, c->names);
    else {
        sim_text_put(to, "\":");
        put_entries(c, m, (const sim_entry *)(const void *)((const char *)m + t->bytes),
                    *(const uint32_t *)(const void *)at);
    }
}

void outside_put_message(outside_cluster *c, const sim_message *head)
{
    const message *m = (const message *)head;
    const sim_message_type *t = &c->program->engine.types[head->type];
    sim_text *to = &c->line;
    const char *from = c->names[head->from];
    outside_put(to, ",\"from\":");
    outside_put_text(to, from, strlen(from));
    outside_put(to, ",\"type\":");
    const char *type = sim_message_word(&c->program->engine, head->type);
    outside_put_text(to, type, strlen(type));
    outside_put_number(to, ",\"term\":", head->term);
    if (m->raw_n) {
        outside_put(to, ",\"raw\":");
        outside_put_text(to, (const char *)m + head->bytes - m->raw_n, m->raw_n);
        return;
    }
    if (!m->is_sent)
        sim_text_put(to, ",\"forged\":true");
    for (const sim_message_value *v = t->values; v->kind != SIM_VALUE_RAW; v++)
        put_value(c, m, t, v);
}
