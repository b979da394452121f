/* cycle_forms.c - hashes the forms of events, and remembers those that were seen (see
 * cycle_finder.h). */
#include "sim/base/hash.h"
#include "traces/model/repeats/cycle_finder.h"

#include <stdlib.h>

enum { FORMS_AT_FIRST = 64 };

static form *slot_of(const forms *seen, uint64_t hash)
{
    size_t i = (size_t)sim_hash_final(hash) & (seen->slots_n - 1);
    while (seen->slots[i].hash && seen->slots[i].hash != hash)
        i = (i + 1) & (seen->slots_n - 1);
    return &seen->slots[i];
}

form *cycle_form_slot(forms *seen, uint64_t hash)
{
    if (seen->used >= seen->slots_n / 2) {
        const forms old = *seen;
        seen->slots_n = old.slots_n ? 2 * old.slots_n : FORMS_AT_FIRST;
        seen->slots = sim_alloc(seen->slots_n * sizeof *seen->slots);
        for (size_t i = 0; i < old.slots_n; i++)
            if (old.slots[i].hash)
                *slot_of(seen, old.slots[i].hash) = old.slots[i];
        free(old.slots);
    }
    hash |= 1; /* 0 marks a free slot */
    form *slot = slot_of(seen, hash);
    if (!slot->hash)
        seen->used++;
    slot->hash = hash;
    return slot;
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
