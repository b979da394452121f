/* variants.c - see variants.h. */
#include "traces/picture/variants.h"

#include "sim/base/key_table.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"

#include <stdlib.h>

enum { LETTERS = 26 };

static bool is_before(sim_entry_id a, sim_entry_id b)
{
    return a.index != b.index ? a.index < b.index : a.term < b.term;
}

/* The position of the entry's first version, or where it belongs. */
static size_t place_of(const entry_variants *v, sim_entry_id id)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, v->n, is_before(v->at[low].id, id));
    return low;
}

const char *entry_variant_letter(const entry_variants *v, sim_entry_id id,
                                 const char *kind_and_text)
{
    for (size_t i = place_of(v, id); i < v->n && !is_before(id, v->at[i].id); i++)
        if (strcmp(v->at[i].kind_and_text, kind_and_text) == 0)
            return v->at[i].letter;
    return "";
}

static void add_version(entry_variants *v, sim_entry_id id, const char *kind_and_text)
{
    const size_t first = place_of(v, id);
    size_t at = first;
    while (at < v->n && !is_before(id, v->at[at].id))
        at++;
    if (at - first == LETTERS || *entry_variant_letter(v, id, kind_and_text))
        return;
    v->at = sim_grow(v->at, &v->capacity, v->n + 1, sizeof *v->at);
    memmove(v->at + at + 1, v->at + at, (v->n++ - at) * sizeof *v->at);
    v->at[at] = (entry_variant){id, kind_and_text, {(char)('a' + (at - first))}};
}

void entry_variants_find(const trace *t, entry_variants *out)
{
    *out = (entry_variants){0};
    sim_key_table ids = {0};
    const char **firsts = NULL; /* the first text of each of them */
    size_t firsts_n = 0, firsts_capacity = 0;
    for (uint64_t i = 0; i < t->events_n; i++) {
        const sim_event_data *as = t->events[i].as;
        for (uint32_t k = 0; t->events[i].kind == SIM_EVENT_APPEND && k < as->append.n; k++) {
            const sim_entry_id id = {as->append.index + k, as->append.entries[k].term};
            const char *text = as->append.texts[k];
            if (t->foreign && !strchr(text, '"')) /* a recording may omit the command */
                continue;
            const uint32_t number = sim_key_number(&ids, &id, sizeof id);
            if (number > firsts_n) {
                SIM_APPEND(firsts, firsts_n, firsts_capacity, text);
            } else if (strcmp(firsts[number - 1], text) != 0) {
                add_version(out, id, firsts[number - 1]);
                add_version(out, id, text);
            }
        }
    }
    sim_key_table_free(&ids);
    free(firsts);
}
