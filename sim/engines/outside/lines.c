/* lines.c - values as the protocol writes them, there and back. */
#include "sim/base/digits.h"
#include "sim/base/escape.h"
#include "sim/base/hash.h"
#include "sim/engines/outside/folder_place.h"
#include "sim/engines/outside/inner.h"
#include "sim/options.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

/* ---- writing ----------------------------------------------------------------------------- */

SIM_COLD static void put_escaped(sim_text *to, const char *s, size_t len)
{
    sim_text_char(to, '"');
    for (size_t i = 0; i < len; i++) {
        char escaped[SIM_ESCAPE_JSON_MAX];
        sim_text_add(to, escaped, sim_escape_json(escaped, s[i], SIM_ESCAPE_NUMERIC));
    }
    sim_text_char(to, '"');
}

/* Most texts need no escape, and are only copied.  Callgrind counts 632 million instructions
 * for `wavetank run` with 600 writes on five nodes of the Python example, and 864 million if
 * every text goes through put_escaped() (this file at -O2, gcc 12). */
void outside_put_text(sim_text *to, const char *s, size_t len)
{
    char *restrict at = outside_room(to, len + 2);
    unsigned char escapes = 0; /* without a branch, the compiler vectorizes the loop */
    for (size_t i = 0; i < len; i++)
        escapes |= sim_escape_json_is_needed((unsigned char)(at[i + 1] = s[i]));
    if (escapes) {
        put_escaped(to, s, len);
        return;
    }
    at[0] = at[len + 1] = '"';
    at[len + 2] = '\0';
    to->len += len + 2;
}

void outside_put_digits(sim_text *to, uint64_t number)
{
    char digits[2 * SIM_DIGITS_MAX] = ""; /* a copy of a fixed size needs no call */
    const char *first = sim_digits_before(digits + SIM_DIGITS_MAX, number);
    const size_t len = (size_t)(digits + SIM_DIGITS_MAX - first);
    char *at = memcpy(outside_room(to, SIM_DIGITS_MAX), first, SIM_DIGITS_MAX);
    at[len] = '\0';
    to->len += len;
}

void outside_put_entry_id(sim_text *to, const char *key, sim_entry_id id)
{
    sim_text_put(to, key);
    outside_put_number(to, "\"", id.index);
    outside_put_number(to, "@", id.term);
    outside_put(to, "\"");
}

static void put_set(sim_text *to, const char *key, sim_set set, const char *const *names)
{
    sim_text_put(to, key);
    char before = '[';
    for (sim_id id = 0; (id = sim_next(set, id)); before = ',') {
        sim_text_char(to, before);
        outside_put_text(to, names[id], strlen(names[id]));
    }
    sim_text_put(to, set ? "]" : "[]");
}

void outside_put_members(sim_text *to, const char *key, const sim_membership *m,
                         const char *const *names)
{
    sim_text_put(to, key);
    put_set(to, "{\"voters\":", m->voters, names);
    if (m->outgoing)
        put_set(to, ",\"outgoing\":", m->outgoing, names);
    if (m->learners)
        put_set(to, ",\"learners\":", m->learners, names);
    if (m->manual_leave)
        sim_text_put(to, ",\"manual_leave\":true");
    sim_text_char(to, '}');
}

/* ---- reading ----------------------------------------------------------------------------- */

void outside_blame_kind(outside_child *c, const sim_json *v, sim_json_kind wanted)
{
    assert(v->name);
    if (wanted == SIM_JSON_NUMBER) /* a negative number may be what the library has */
        outside_child_blame(c,
                            "answered with a '%s' that is no whole number from 0 on: it is %s",
                            v->name, sim_json_kind_name(v));
    else
        outside_child_contradict(
            c, CONTRADICTS_FORMAT, "answered with a '%s' that is %s: it is %s", v->name,
            wanted == SIM_JSON_TEXT ? "no string" : "neither true nor false",
            sim_json_kind_name(v));
}

sim_entry_id outside_entry_id(outside_child *c, const sim_json *object, const char *key)
{
    size_t len;
    sim_entry_id id = {0};
    const char *text = outside_text(c, object, key, &len);
    if (len && !sim_parse_point(text, len, &id))
        outside_child_blame(
            c, "answered with '%s' as '%s': an entry is INDEX@TERM, such as 3@2", text, key);
    return id;
}

sim_id outside_name(outside_child *c, const sim_json *name, const char *const *names)
{
    if (name->kind == SIM_JSON_NULL || (name->kind == SIM_JSON_TEXT && !name->n))
        return 0;
    for (sim_id id = 1; names[id]; id++)
        if (sim_json_same(names[id], name->text))
            return id;
    const bool is_text = name->kind == SIM_JSON_TEXT;
    const char *quote = is_text ? "'" : "";
    outside_child_contradict(c, CONTRADICTS_FORMAT,
                             "answered with %s%s%s where the name of a node belongs%s%s", quote,
                             is_text ? name->text : sim_json_kind_name(name), quote,
                             name->name ? ": in " : "", name->name ? name->name : "");
    return 0;
}

static sim_set set_of(outside_child *c, const sim_json *members, const char *key,
                      const char *const *names)
{
    const sim_json *list = sim_json_get(members, key);
    if (list->kind != SIM_JSON_LIST && list->kind != SIM_JSON_NULL)
        outside_child_contradict(c, CONTRADICTS_FORMAT,
                                 "answered with '%s' that are no list of names", key);
    sim_set set = 0;
    for (const sim_json *name = list->first; name; name = name->next) {
        const sim_id id = outside_name(c, name, names);
        /* A set would hide that the library counts this node twice. */
        if (id && sim_has(set, id))
            outside_child_contradict(c, CONTRADICTS_FORMAT,
                                     "answered with %s twice among its %s", names[id], key);
        set |= sim_one(id);
    }
    return set;
}

sim_membership outside_members(outside_child *c, const sim_json *members,
                               const char *const *names)
{
    if (members->kind != SIM_JSON_OBJECT)
        outside_child_contradict(c, CONTRADICTS_FORMAT,
                                 "answered with members that are no object with 'voters'");
    return (sim_membership){.voters = set_of(c, members, "voters", names),
                            .outgoing = set_of(c, members, "outgoing", names),
                            .learners = set_of(c, members, "learners", names),
                            .manual_leave = outside_yes(c, members, "manual_leave")};
}

const char *outside_keep(outside_cluster *c, const char *text)
{
    const size_t len = strlen(text);
    const char **kept = &c->kept[sim_hash_bytes(0, text, len) % OUTSIDE_BUCKETS];
    if (!*kept || strcmp(*kept, text) != 0) {
        char *copy = sim_arena_text(c->arena, text, len);
        folder_place_hide(copy, len);
        *kept = copy;
    }
    return *kept;
}

const char *outside_keep_reason(outside_cluster *c, const char *text)
{
    enum { ADDRESS_DIGITS_MIN = 10, ADDRESS_DIGITS_MAX = 12 }; /* a checksum has 8 or 16 */
    sim_text shown = {0};
    for (const char *at; (at = strstr(text, "0x")); text = at) {
        at += strlen("0x");
        sim_text_add(&shown, text, (size_t)(at - text));
        const size_t digits = strspn(at, "0123456789abcdefABCDEF");
        if (digits >= ADDRESS_DIGITS_MIN && digits <= ADDRESS_DIGITS_MAX) {
            sim_text_put(&shown, "...");
            at += digits;
        }
    }
    if (!shown.len)
        return outside_keep(c, text);
    sim_text_put(&shown, text);
    const char *kept = outside_keep(c, shown.at);
    sim_text_free(&shown);
    return kept;
}

size_t outside_word(const char *word, const char *const *words)
{
    size_t i = 0;
    while (words[i] && !sim_json_same(words[i], word))
        i++;
    return i;
}

void outside_put_extra(sim_text *to, sim_extra extra)
{
    if (!extra.n)
        return;
    sim_text_put(to, ",\"extra\":");
    outside_put_text(to, (const char *)extra.bytes, extra.n);
}

sim_extra outside_extra(outside_child *c, const sim_json *object)
{
    size_t len;
    const char *text = outside_text(c, object, "extra", &len);
    return (sim_extra){(const uint8_t *)text, (uint32_t)len};
}
