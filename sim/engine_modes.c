/* engine_modes.c - see engine_modes.h. */
#include "sim/engine_modes.h"
#include "sim/built_in.h"

#include <assert.h>
#include <string.h>

enum { NAME_BYTES_MAX = SIM_MODES_BYTES / SIM_MODES_MAX - 1 };
static_assert(NAME_BYTES_MAX == 31 && SIM_MODES_MAX == 16, "as the messages say");

static const char own_timers[] = "own_timers";
static const char too_many[] = "there can be at most 16 modes";
static const char bad_name[] = "a mode is a word of at most 31 letters, digits, _ and -";
static const char repeated[] = "a mode is listed twice";

static bool is_name(const char *word, size_t len)
{
    static const char allowed[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
    return len && len <= NAME_BYTES_MAX && strspn(word, allowed) == len;
}

/* Moves to the next word and returns its length; 0 at the end. */
static size_t next_word(const char **at)
{
    *at += strspn(*at, " \t");
    return strcspn(*at, " \t");
}

static bool has_word(const char *list, const char *word, size_t len)
{
    for (size_t n; (n = next_word(&list)); list += n)
        if (n == len && memcmp(list, word, len) == 0)
            return true;
    return false;
}

const char *sim_modes_parse(const char *text, char out[SIM_MODES_BYTES])
{
    char list[SIM_MODES_BYTES] = "";
    size_t used = 0;
    for (size_t len, count = 0; (len = next_word(&text)); text += len) {
        if (!is_name(text, len))
            return bad_name;
        if (has_word(list, text, len))
            return repeated;
        if (++count > SIM_MODES_MAX)
            return too_many;
        if (used)
            list[used++] = ' ';
        memcpy(list + used, text, len);
        used += len;
    }
    memcpy(out, list, sizeof list);
    return NULL;
}

const char *sim_modes_check(const sim_engine *e)
{
    for (size_t i = 0; e->modes && e->modes[i]; i++) {
        if (i == SIM_MODES_MAX)
            return too_many;
        if (!is_name(e->modes[i], strlen(e->modes[i])))
            return bad_name;
        for (size_t earlier = 0; earlier < i; earlier++)
            if (strcmp(e->modes[earlier], e->modes[i]) == 0)
                return repeated;
    }
    return e->modes && *e->modes && !e->before_start ? "modes need before_start()" : NULL;
}

bool sim_modes_include(const char *list, const char *wanted)
{
    if (!*wanted)
        return !*list;
    for (size_t len; (len = next_word(&wanted)); wanted += len)
        if (!has_word(list, wanted, len))
            return false;
    return true;
}

uint32_t sim_modes_on(const sim_engine *e, const char *list)
{
    uint32_t on = 0;
    for (uint32_t i = 0; e->modes && e->modes[i]; i++)
        on |= (uint32_t)has_word(list, e->modes[i], strlen(e->modes[i])) << i;
    return on;
}

static bool is_declared(const sim_engine *e, const char *word, size_t len)
{
    for (const char *const *mode = e->modes; mode && *mode; mode++)
        if (has_word(*mode, word, len))
            return true;
    return false;
}

bool sim_modes_lacking(const sim_engine *e, const char *list, sim_text *why)
{
    size_t len;
    while ((len = next_word(&list)) && is_declared(e, list, len))
        list += len;
    if (!len)
        return false;
    sim_text_format(why, "run in the mode '%.*s'; it has", (int)len, list);
    for (const char *const *mode = e->modes; mode && *mode; mode++)
        sim_text_format(why, " %s", *mode);
    if (!e->modes || !*e->modes)
        sim_text_put(why, " no modes");
    return true;
}

const char *sim_modes_of_own_timers(const sim_engine *e)
{
    return sim_modes_on(e, own_timers) ? own_timers : sim_modes_on(e, "ticks") ? "ticks" : NULL;
}

const char *sim_modes_find_slip(const sim_engine *e, const char *list, sim_text *slip)
{
    const char *names[SIM_MODES_MAX + 1];
    size_t n = 0;
    for (; e->modes && e->modes[n]; n++)
        names[n] = e->modes[n];
    if (sim_modes_of_own_timers(e))
        names[n++] = own_timers;
    for (size_t len; (len = next_word(&list)); list += len) {
        char word[NAME_BYTES_MAX + 1] = "";
        memcpy(word, list, len);
        const char *near = sim_text_nearest(word, names, n);
        if (near && strcmp(near, word) != 0) {
            sim_text_put(slip, word);
            return near;
        }
    }
    return NULL;
}

void sim_modes_resolve(const sim_engine *e, char list[SIM_MODES_BYTES])
{
    const char *meant = sim_modes_of_own_timers(e);
    if (meant == own_timers || (!meant && !sim_engine_is_built_in(e)))
        return;
    sim_text words = sim_text_of("");
    const char *at = list;
    for (size_t len; (len = next_word(&at)); at += len)
        if (!has_word(own_timers, at, len))
            sim_text_format(&words, "%.*s ", (int)len, at);
        else if (meant && !sim_modes_include(list, meant))
            sim_text_format(&words, "%s ", meant);
    (void)sim_modes_parse(words.at, list);
    sim_text_free(&words);
}
