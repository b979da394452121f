/* message.c - hashes, describes, copies and forges messages by the table of their type. */
#include "sim/message.h"
#include "sim/base/hash.h"
#include "sim/base/hints.h"
#include "sim/membership.h"
#include "sim/message_values.h"
#include "sim/options.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* ---- reading values ------------------------------------------------------------------ */

void sim_message_describe(const sim_engine *e, const sim_message *m, sim_field_fn *fn, void *to)
{
    const sim_message_type *type = &e->types[m->type];
    for (const sim_message_value *v = type->values; v->name && v->kind != SIM_VALUE_RAW; v++) {
        sim_field f = {.name = v->name};
        if (sim_message_read(type, m, v, &f))
            fn(to, &f);
    }
}

const char *sim_message_field(const sim_engine *e, uint32_t type, uint32_t i)
{
    assert(type < e->type_count);
    const sim_message_value *v = i ? &e->types[type].values[i - 1] : NULL;
    return !v ? "term" : v->kind == SIM_VALUE_RAW ? NULL : v->name;
}

/* ---- hashes -------------------------------------------------------------------------- */

/* Keeps an index and a term apart when they are folded as one number. */
#define TERM_SPREAD UINT64_C(0xD1342543DE82EF95)

static inline uint64_t hash_entries(uint64_t h, const sim_entry *entries, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        h = sim_hash_mix(h, entries[i].checksum + entries[i].term * TERM_SPREAD);
    return h;
}

static uint64_t hash_members(uint64_t h, const sim_message *m, size_t offset)
{
    const uint64_t *sets = sim_message_at(m, offset);
    h = sim_hash_mix(h, sets[0]);
    const size_t leave = offset + offsetof(sim_membership, manual_leave);
    h = sim_hash_mix(h, sets[1] + sim_message_yes_at(m, leave));
    return sim_hash_mix(h, sets[2]);
}

SIM_NOINLINE static uint64_t hash_rare(uint64_t h, const sim_message_type *type,
                                       const sim_message *m, const sim_message_value *v)
{
    if (v->kind == SIM_VALUE_MEMBERS)
        return hash_members(h, m, v->offset);
    if (v->kind == SIM_VALUE_RAW) {
        const uint32_t n = sim_message_count_at(m, v->offset);
        return sim_hash_mix(h, sim_hash_bytes(1, sim_message_at(m, m->bytes - n), n));
    }
    const uint32_t n = sim_message_count_at(m, v->offset);
    return sim_hash_mix(h, sim_hash_bytes(1, sim_message_at(m, type->bytes), n));
}

/* Called for every message that is sent or moves. */
uint64_t sim_message_hash(const sim_engine *e, const sim_message *m)
{
    const sim_message_type *type = &e->types[m->type];
    uint64_t h = sim_hash_mix(m->term, m->type);
    for (const sim_message_value *v = type->values; v->name; v++) {
        uint64_t value;
        if (v->kind == SIM_VALUE_NUMBER) {
            value = sim_message_number_at(m, v->offset);
        } else if (v->kind == SIM_VALUE_POINT) {
            const sim_entry_id p = sim_message_point_at(m, v->offset);
            value = p.index + p.term * TERM_SPREAD;
        } else if (v->kind == SIM_VALUE_YESNO) {
            value = sim_message_yes_at(m, v->offset);
        } else if (v->kind == SIM_VALUE_ENTRIES) {
            h = hash_entries(h, sim_message_at(m, type->bytes),
                             sim_message_count_at(m, v->offset));
            continue;
        } else {
            h = hash_rare(h, type, m, v);
            continue;
        }
        if (value || !v->optional)
            h = sim_hash_mix(h, value);
    }
    return h;
}

/* ---- copies and forgeries ------------------------------------------------------------ */

sim_message *sim_message_copy(sim_pool *pool, const sim_message *m)
{
    return memcpy(sim_pool_take(pool, m->bytes), m, m->bytes);
}

enum {
    FORGED_ENTRIES_MAX = 4096,
    FORGED_BYTES_MAX = 65536,
    MESSAGE_BYTES_MAX = 512, /* without what stands behind it */
};
/* So far from the end of the numbers that no run gets there, one term at a time. */
#define FORGED_TERM_MAX (UINT64_MAX / 2)

typedef struct forger {
    const sim_engine *engine;
    const sim_message_type *type;
    sim_arena *arena;
    const char *const *names;
    union {
        sim_message head;
        char bytes[MESSAGE_BYTES_MAX];
    } m;
    sim_entry *entries;
    uint32_t n;     /* of the entries */
    uint32_t zeros; /* bytes behind the message */
    uint64_t first; /* the index of the first entry, as written */
    char *error;
    size_t error_bytes;
} forger;

static bool mistake(forger *f, const char *format, ...) __attribute__((format(printf, 2, 3)));
static bool mistake(forger *f, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    vsnprintf(f->error, f->error_bytes, format, args);
    va_end(args);
    return false;
}

static size_t blanks(const char *s)
{
    return strspn(s, " \t");
}

/* Where the next entry starts: behind a comma that a point follows.  A comma in a command
 * is its own. */
static const char *entry_end(const char *s)
{
    for (; (s = strchr(s, ',')); s++) {
        const char *next = s + 1 + blanks(s + 1);
        sim_entry_id p;
        if (sim_parse_point(next, strcspn(next, " ,"), &p))
            return s;
    }
    return NULL;
}

/* "config n1 n2 n4" */
static bool is_config(const forger *f, const char *s, size_t len, sim_membership *out)
{
    static const char word[] = "config ";
    const size_t skip = sizeof word - 1;
    return len > skip && memcmp(s, word, skip) == 0 &&
           sim_membership_parse(s + skip, len - skip, f->names, out);
}

static bool forge_config(forger *f, const sim_membership *m, sim_entry *e)
{
    if (!f->engine->config_entry)
        return mistake(f, "the engine '%s' cannot take configurations that a script has made",
                       f->engine->name);
    f->engine->config_entry(f->arena, f->names, m, e);
    return true;
}

/* "2@2 add 5", "2@2 config n1 n2 n4", or "2@2" for a no-op. */
static bool forge_entry(forger *f, const char *s, size_t len, uint32_t i)
{
    const size_t point_len = strcspn(s, " ,");
    sim_entry_id p;
    if (!sim_parse_point(s, point_len < len ? point_len : len, &p) || !p.index || !p.term)
        return mistake(f, "'%.*s' is no entry: expected one such as 2@1 or 2@1 add 5", (int)len,
                       s);
    if (i == 0)
        f->first = p.index;
    if (p.index != f->first + i)
        return mistake(f, "entry %" PRIu64 "@%" PRIu64 " does not follow on %" PRIu64, p.index,
                       p.term, f->first + i - 1);
    sim_entry *e = &f->entries[i];
    e->term = p.term;
    const char *payload = s + point_len + blanks(s + point_len);
    sim_membership m;
    if (point_len < len && is_config(f, payload, (size_t)(s + len - payload), &m))
        return forge_config(f, &m, e);
    if (point_len < len) {
        e->bytes = (uint32_t)(s + len - payload);
        e->data = (const uint8_t *)sim_arena_text(f->arena, payload, e->bytes);
    }
    e->kind = e->bytes ? SIM_ENTRY_COMMAND : SIM_ENTRY_NOOP;
    e->checksum = sim_entry_checksum(e->kind, e->data, e->bytes);
    return true;
}

static bool forge_entries(forger *f, const char *s)
{
    uint32_t n = 0, most = 1;
    for (const char *c = s; *c; c++)
        most += *c == ',';
    if (most > FORGED_ENTRIES_MAX)
        return mistake(f, "more than %d entries in a message", FORGED_ENTRIES_MAX);
    f->entries = sim_arena_take(f->arena, most * sizeof *f->entries);
    for (s += blanks(s); *s; n++) {
        const char *end = entry_end(s), *stop = end ? end : s + strlen(s);
        size_t len = (size_t)(stop - s);
        while (len && (s[len - 1] == ' ' || s[len - 1] == '\t'))
            len--;
        if (!forge_entry(f, s, len, n))
            return false;
        s = end ? end + 1 + blanks(end + 1) : stop;
    }
    f->n = n;
    return true;
}

static void put(forger *f, size_t offset, const void *value, size_t bytes)
{
    memcpy(f->m.bytes + offset, value, bytes);
}

static bool forge_value(forger *f, const sim_message_value *v, const char *text)
{
    const size_t len = strlen(text);
    sim_entry_id p;
    uint64_t number;
    sim_membership m;
    switch (v->kind) {
    case SIM_VALUE_NUMBER:
        if (!sim_parse_u64(text, len, &number))
            return mistake(f, "%s is a number, not '%s'", v->name, text);
        put(f, v->offset, &number, sizeof number);
        break;
    case SIM_VALUE_BYTES:
        if (!sim_parse_u64(text, len, &number) || number > FORGED_BYTES_MAX)
            return mistake(f, "%s is how many (zeros) are forged, at most %d, not '%s'",
                           v->name, FORGED_BYTES_MAX, text);
        f->zeros = (uint32_t)number;
        put(f, v->offset, &f->zeros, sizeof f->zeros);
        break;
    case SIM_VALUE_MEMBERS:
        if (!sim_membership_parse(text, len, f->names, &m))
            return mistake(f, "%s is who is a member, such as n1 n2 n4, not '%s'", v->name,
                           text);
        put(f, v->offset, &m, sizeof m);
        text = sim_arena_text(f->arena, text, len);
        put(f, v->beside, &text, sizeof text);
        break;
    case SIM_VALUE_YESNO:
        if (strcmp(text, "yes") != 0 && strcmp(text, "no") != 0)
            return mistake(f, "%s is yes or no, not '%s'", v->name, text);
        put(f, v->offset, &(bool){text[0] == 'y'}, sizeof(bool));
        break;
    case SIM_VALUE_POINT:
        if (!sim_parse_point(text, len, &p))
            return mistake(f, "%s is an index and a term such as 3@2, not '%s'", v->name, text);
        put(f, v->offset, &p, sizeof p);
        break;
    case SIM_VALUE_ENTRIES:
        if (!forge_entries(f, text))
            return false;
        put(f, v->offset, &f->n, sizeof f->n);
        break;
    case SIM_VALUE_RAW:
        return mistake(f, "%s cannot be written by hand", v->name);
    }
    return true;
}

static bool forge_field(forger *f, const sim_forged_field *field)
{
    uint64_t *term = &f->m.head.term;
    if (strcmp(field->name, "term") == 0) {
        if (!sim_parse_u64(field->value, strlen(field->value), term))
            return mistake(f, "term is a number, not '%s'", field->value);
        if (*term > FORGED_TERM_MAX)
            return mistake(f, "term is at most %" PRIu64 ", not %" PRIu64, FORGED_TERM_MAX,
                           *term);
        return true;
    }
    for (const sim_message_value *v = f->type->values; v->name; v++)
        if (strcmp(v->name, field->name) == 0)
            return forge_value(f, v, field->value);
    return mistake(f, "%s has no field '%s'", f->type->name, field->name);
}

/* The entries must follow on the point before them; who did not say it means the likeliest. */
static bool place_entries(forger *f, bool placed)
{
    const sim_message_value *v = f->type->values;
    while (v->kind != SIM_VALUE_ENTRIES)
        v++;
    if (!placed && f->first > 1)
        put(f, v->beside, &(sim_entry_id){f->first - 1, f->entries[0].term},
            sizeof(sim_entry_id));
    const sim_entry_id prev = sim_message_point_at(&f->m.head, v->beside);
    return f->first == prev.index + 1 ||
           mistake(f, "the entries begin at %" PRIu64 ", but prev is %" PRIu64 "@%" PRIu64,
                   f->first, prev.index, prev.term);
}

static bool is_given(const sim_forged_field *fields, uint32_t n, const char *name)
{
    for (uint32_t i = 0; i < n; i++)
        if (strcmp(fields[i].name, name) == 0)
            return true;
    return false;
}

/* Texts that nobody has set are empty. */
static void clear_texts(forger *f)
{
    static const char *const empty = "";
    for (const sim_message_value *v = f->type->values; v->name; v++)
        if (v->kind == SIM_VALUE_MEMBERS)
            put(f, v->beside, &empty, sizeof empty);
}

sim_message *sim_message_forge(const sim_engine *e, sim_pool *pool, sim_arena *arena,
                               const char *const *names, sim_id from, sim_id to, uint32_t type,
                               const sim_forged_field *fields, uint32_t n, char *error,
                               size_t error_bytes)
{
    assert(type < e->type_count && e->types[type].bytes <= MESSAGE_BYTES_MAX);
    forger f = {.engine = e,
                .type = &e->types[type],
                .arena = arena,
                .names = names,
                .error = error,
                .error_bytes = error_bytes};
    f.m.head.type = (uint8_t)type;
    f.m.head.from = from;
    f.m.head.to = to;
    clear_texts(&f);
    for (uint32_t i = 0; i < n; i++)
        if (!forge_field(&f, &fields[i]))
            return NULL;
    if (f.n && !place_entries(&f, is_given(fields, n, "prev")))
        return NULL;
    const size_t own = f.type->bytes, entries = f.n * sizeof *f.entries;
    f.m.head.bytes = (uint32_t)(own + entries + f.zeros);
    char *m = sim_pool_take(pool, f.m.head.bytes);
    memcpy(m, f.m.bytes, own);
    if (entries)
        memcpy(m + own, f.entries, entries);
    memset(m + own + entries, 0, f.zeros);
    return (sim_message *)m;
}
