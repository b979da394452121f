/* library_line.c - names the library and its common settings once for a list of findings, and
 * under each finding only what departs from that (see the example in library_line.h).
 *
 * Each finding has a description, such as "mine 1.0 with TrailingLogs=0, MaxAppendEntries=64":
 * a name, and settings with a key and a value.  This file takes that text apart, because the
 * record of a shard has nothing else. */
#include "tools/wavetank/fuzz/library_line.h"

#include <assert.h>
#include <string.h>

static const char opening[] = " with ";
static const char separator[] = ", ";

typedef struct piece { /* of a description */
    const char *at;
    size_t len;
} piece;

static bool is_same(piece a, piece b)
{
    return a.len == b.len && memcmp(a.at, b.at, a.len) == 0;
}

static library_use use_at(const library_list *list, size_t i)
{
    assert(i < list->n);
    return list->use_of(list->findings, i);
}

/* "etcd 3.7.0" */
static piece name_of(library_use f)
{
    const char *text = f.description;
    const char *end = strstr(text, opening);
    return (piece){text, end ? (size_t)(end - text) : strlen(text)};
}

/* A value may have a comma too, as in "Max=min(3, 64)", but no NAME= follows that. */
static bool begins_setting(const char *at)
{
    return sim_starts_with(at, separator) && at[1 + strcspn(at + 1, ",=")] == '=';
}

/* Moves from a library's name to its first setting, or to the next.  False: there is none. */
static bool next_setting(piece *p)
{
    const char *at = p->at + p->len;
    if (!*at)
        return false;
    const bool follows_setting = *at == separator[0];
    at += strlen(follows_setting ? separator : opening);
    *p = (piece){at, 0};
    while (at[p->len] && !begins_setting(at + p->len))
        p->len++;
    return true;
}

static piece key_of(piece setting)
{
    const char *equals = memchr(setting.at, '=', setting.len);
    return (piece){setting.at, equals ? (size_t)(equals - setting.at) : setting.len};
}

/* The finding whose library the common line names: the first new one with a description, or
 * else the first known one with a description.  Without any, its description is "". */
static library_use reference_of(const library_list *list)
{
    library_use first_known = {.description = "", .known = true};
    for (size_t i = 0; i < list->n; i++) {
        const library_use f = use_at(list, i);
        if (!*f.description)
            continue;
        if (!f.known)
            return f;
        if (!*first_known.description)
            first_known = f;
    }
    return first_known;
}

/* Whether the common line speaks for this finding: it has the reference's library, and both are
 * new or both are known. */
static bool is_covered(const library_list *list, library_use f)
{
    const library_use reference = reference_of(list);
    return *f.description && f.known == reference.known &&
           is_same(name_of(f), name_of(reference));
}

/* Whether this setting, with its value, belongs on the common line. */
static bool is_common(const library_list *list, piece setting)
{
    size_t all = 0;
    size_t with_key = 0;
    size_t with_value = 0;
    for (size_t i = 0; i < list->n; i++) {
        const library_use f = use_at(list, i);
        if (!is_covered(list, f))
            continue;
        all++;
        for (piece own = name_of(f); next_setting(&own);) {
            with_key += is_same(key_of(own), key_of(setting));
            with_value += is_same(own, setting);
        }
    }
    if (with_key < all)
        return false; /* a finding cannot say that it lacks a setting */
    if (reference_of(list).known)
        return with_value >= all; /* a known finding cannot say that it departs at all */
    return 2 * with_value > all;
}

/* The value that most findings have for the key of this setting; its length is 0 without one.
 */
static piece common_value(const library_list *list, piece setting)
{
    for (size_t i = 0; i < list->n; i++) {
        const library_use f = use_at(list, i);
        if (!is_covered(list, f))
            continue;
        for (piece own = name_of(f); next_setting(&own);)
            if (is_same(key_of(own), key_of(setting)) && is_common(list, own))
                return own;
    }
    return (piece){0};
}

void library_line_put_own(const library_list *list, size_t i, sim_text *out)
{
    const library_use f = use_at(list, i);
    if (f.known || !name_of(f).len)
        return;
    if (!is_covered(list, f)) {
        sim_text_format(out, "%s\n", name_of(f).at);
        return;
    }
    const size_t start = out->len;
    for (piece own = name_of(f); next_setting(&own);)
        if (!is_common(list, own))
            sim_text_format(out, "%s%.*s", out->len > start ? separator : "with ", (int)own.len,
                            own.at);
    if (out->len > start)
        sim_text_char(out, '\n');
}

void library_line_put_common(const library_list *list, sim_text *out)
{
    const library_use reference = reference_of(list);
    if (!*reference.description)
        return;
    sim_text departures = {0};
    for (size_t i = 0; i < list->n; i++)
        library_line_put_own(list, i, &departures);
    piece own = name_of(reference);
    sim_text_format(out, "library%s: %.*s",
                    departures.len ? ", unless a finding says otherwise" : "", (int)own.len,
                    own.at);
    for (const char *before = opening; next_setting(&own);) {
        const piece common = common_value(list, own);
        if (common.len) {
            sim_text_format(out, "%s%.*s", before, (int)common.len, common.at);
            before = separator;
        }
    }
    sim_text_char(out, '\n');
    sim_text_free(&departures);
}
