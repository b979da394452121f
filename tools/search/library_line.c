/* library_line.c - see library_line.h.  It takes apart what sim_engine_describe() has written,
 * because the record of a shard has only that text. */
#include "tools/search/library_line.h"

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
    at += strlen(*at == *separator ? separator : opening);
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

/* The first finding of those that count.  Its description is "" if none names a library. */
static library_use first_named(const library_list *list)
{
    library_use first = {.description = "", .known = true};
    for (size_t i = 0; i < list->n && first.known; i++) {
        const library_use f = use_at(list, i);
        if (*f.description && (!*first.description || !f.known))
            first = f;
    }
    return first;
}

static bool counts(const library_list *list, library_use f)
{
    const library_use first = first_named(list);
    return *f.description && f.known == first.known && is_same(name_of(f), name_of(first));
}

static bool is_common(const library_list *list, piece setting)
{
    size_t all = 0;
    size_t with_key = 0;
    size_t with_value = 0;
    for (size_t i = 0; i < list->n; i++) {
        const library_use f = use_at(list, i);
        if (!counts(list, f))
            continue;
        all++;
        for (piece own = name_of(f); next_setting(&own);) {
            with_key += is_same(key_of(own), key_of(setting));
            with_value += is_same(own, setting);
        }
    }
    /* A known finding cannot say that it departs from the line. */
    return with_key >= all &&
           (first_named(list).known ? with_value >= all : 2 * with_value > all);
}

/* The value that most findings have for the key of this setting; its length is 0 without one.
 */
static piece common_value(const library_list *list, piece setting)
{
    for (size_t i = 0; i < list->n; i++) {
        const library_use f = use_at(list, i);
        for (piece own = name_of(f); counts(list, f) && next_setting(&own);)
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
    if (!counts(list, f)) {
        sim_text_format(out, "%s\n", name_of(f).at);
        return;
    }
    const size_t start = out->len;
    for (piece own = name_of(f); next_setting(&own);)
        if (!is_common(list, own))
            sim_text_format(out, "%s%.*s", out->len > start ? separator : opening + 1,
                            (int)own.len, own.at);
    if (out->len > start)
        sim_text_char(out, '\n');
}

void library_line_put_common(const library_list *list, sim_text *out)
{
    const library_use first = first_named(list);
    if (!*first.description)
        return;
    sim_text departures = {0};
    for (size_t i = 0; i < list->n; i++)
        library_line_put_own(list, i, &departures);
    piece own = name_of(first);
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
