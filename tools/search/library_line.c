/* library_line.c - see library_line.h.  It takes apart what sim_engine_describe() has written,
 * because the record of a shard has only that text. */
#include "tools/search/library_line.h"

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

/* "etcd 3.7.0" */
static piece name_of(const finding *f)
{
    const sim_text *library = &finding_best_example(f)->library;
    const char *text = library->len ? library->at : "";
    const char *end = strstr(text, opening);
    return (piece){text, end ? (size_t)(end - text) : library->len};
}

/* A value may have a comma too, as in "Max=min(3, 64)", but no NAME= follows that. */
static bool begins_setting(const char *at)
{
    return strncmp(at, separator, strlen(separator)) == 0 &&
           at[1 + strcspn(at + 1, ",=")] == '=';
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

/* The first finding of those that count, or NULL if none names a library. */
static const finding *first_named(const finding_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        if (name_of(&list->at[i]).len)
            return &list->at[i];
    return NULL;
}

static bool counts(const finding_list *list, const finding *f)
{
    const finding *first = first_named(list);
    return first && f->known == first->known && is_same(name_of(f), name_of(first));
}

static bool is_common(const finding_list *list, piece setting)
{
    size_t all = 0;
    size_t with_key = 0;
    size_t with_value = 0;
    for (const finding *f = list->at; f < list->at + list->n; f++) {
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
           (first_named(list)->known ? with_value >= all : 2 * with_value > all);
}

/* The value that most findings have for the key of this setting; its length is 0 without one.
 */
static piece common_value(const finding_list *list, piece setting)
{
    for (const finding *f = list->at; f < list->at + list->n; f++)
        for (piece own = name_of(f); counts(list, f) && next_setting(&own);)
            if (is_same(key_of(own), key_of(setting)) && is_common(list, own))
                return own;
    return (piece){0};
}

void library_line_put_own(const finding_list *list, const finding *f, sim_text *out)
{
    if (f->known || !name_of(f).len)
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

void library_line_put_common(const finding_list *list, sim_text *out)
{
    const finding *first = first_named(list);
    if (!first)
        return;
    sim_text departures = {0};
    for (size_t i = 0; i < list->n; i++)
        library_line_put_own(list, &list->at[i], &departures);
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
