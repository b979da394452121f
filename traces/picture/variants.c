/* variants.c - see variants.h. */
#include "traces/picture/variants.h"

#include "sim/base/hash.h"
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

static size_t count_entries(const trace *t)
{
    size_t n = 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        n += t->events[i].kind == SIM_EVENT_APPEND ? t->events[i].as->append.n : 0;
    return n;
}

void entry_variants_find(const trace *t, entry_variants *out)
{
    *out = (entry_variants){0};
    const size_t slots_n = (2 * count_entries(t)) + 1;
    entry_variant *firsts = sim_alloc(slots_n * sizeof *firsts); /* open addressing */
    for (uint64_t i = 0; i < t->events_n; i++) {
        const sim_event_data *as = t->events[i].as;
        for (uint32_t k = 0; t->events[i].kind == SIM_EVENT_APPEND && k < as->append.n; k++) {
            const sim_entry_id id = {as->append.index + k, as->append.entries[k].term};
            const char *text = as->append.texts[k];
            if (t->foreign && !strchr(text, '"')) /* a recording may omit the command */
                continue;
            size_t at = (size_t)(sim_hash_final(sim_hash_mix(sim_hash_mix(UINT64_MAX, id.index),
                                                             id.term)) %
                                 slots_n);
            while (firsts[at].kind_and_text &&
                   (firsts[at].id.index != id.index || firsts[at].id.term != id.term))
                at = (at + 1) % slots_n;
            if (!firsts[at].kind_and_text) {
                firsts[at] = (entry_variant){.id = id, .kind_and_text = text};
            } else if (strcmp(firsts[at].kind_and_text, text) != 0) {
                add_version(out, id, firsts[at].kind_and_text);
                add_version(out, id, text);
            }
        }
    }
    free(firsts);
}
