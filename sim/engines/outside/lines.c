/* lines.c - values as the protocol writes them, there and back. */
#include "sim/base/hash.h"
#include "sim/engines/outside/inner.h"
#include "sim/options.h"

#include <inttypes.h>
#include <string.h>

/* ---- writing ----------------------------------------------------------------------------- */

void outside_put_text(sim_text *to, const char *s, size_t len)
{
    sim_text_char(to, '"');
    size_t from = 0;
    for (size_t i = 0; i < len; i++) {
        const unsigned char c = (unsigned char)s[i];
        if (c >= ' ' && c != '"' && c != '\\')
            continue;
        sim_text_add(to, s + from, i - from);
        if (c < ' ')
            sim_text_format(to, "\\u%04x", c);
        else
            sim_text_char(to, '\\'), sim_text_char(to, (char)c);
        from = i + 1;
    }
    sim_text_add(to, s + from, len - from);
    sim_text_char(to, '"');
}

void outside_put_yes(sim_text *to, const char *key, bool yes)
{
    sim_text_put(to, key);
    sim_text_put(to, yes ? "true" : "false");
}

void outside_put_number(sim_text *to, const char *key, uint64_t number)
{
    sim_text_put(to, key);
    sim_text_u64(to, number);
}

void outside_put_entry_id(sim_text *to, const char *key, sim_entry_id id)
{
    sim_text_put(to, key);
    sim_text_char(to, '"');
    sim_text_u64(to, id.index);
    sim_text_char(to, '@');
    sim_text_u64(to, id.term);
    sim_text_char(to, '"');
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

uint64_t outside_number(outside_child *c, const sim_json *object, const char *key)
{
    const sim_json *v = sim_json_get(object, key);
    if (v->kind != SIM_JSON_NUMBER && v->kind != SIM_JSON_NULL)
        outside_child_blame(/* a negative number may be what the library has */
                            c,
                            "answered with a '%s' that is no whole number from 0 on: it is %s",
                            key, sim_json_kind_name(v));
    return v->number;
}

bool outside_yes(outside_child *c, const sim_json *object, const char *key)
{
    const sim_json *v = sim_json_get(object, key);
    if (v->kind > SIM_JSON_YES)
        outside_child_contradict(
            c, CONTRADICTS_FORMAT,
            "answered with a '%s' that is neither true nor false: it is %s", key,
            sim_json_kind_name(v));
    return v->kind == SIM_JSON_YES;
}

const char *outside_text(outside_child *c, const sim_json *object, const char *key, size_t *len)
{
    const sim_json *v = sim_json_get(object, key);
    if (v->kind != SIM_JSON_TEXT && v->kind != SIM_JSON_NULL)
        outside_child_contradict(c, CONTRADICTS_FORMAT,
                                 "answered with a '%s' that is no string: it is %s", key,
                                 sim_json_kind_name(v));
    if (len)
        *len = v->kind == SIM_JSON_TEXT ? v->n : 0;
    return v->text;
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
    for (const sim_json *name = list->first; name; name = name->next)
        set |= sim_one(outside_name(c, name, names));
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
    if (!*kept || strcmp(*kept, text) != 0)
        *kept = sim_arena_text(c->arena, text, len);
    return *kept;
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
