/* cycle_forms.c - hashes the forms of events, and remembers those that were seen (see
 * cycle_finder.h). */
#include "sim/base/hash.h"
#include "traces/model/repeats/cycle_finder.h"

form *cycle_form_slot(sim_map *seen, uint64_t hash)
{
    seen->item_bytes = sizeof(form);
    return sim_map_place(NULL, seen, hash);
}

uint64_t cycle_mix(uint64_t hash, uint64_t one, uint64_t other)
{
    /* The first argument may be small too, and must not cancel out with the second. */
    return sim_hash_mix(sim_hash_mix(sim_hash_mix(UINT64_MAX, hash), one), other);
}

uint64_t cycle_mix_text(uint64_t hash, const char *text)
{
    return text ? sim_hash_bytes(hash, text, strlen(text)) : hash;
}
