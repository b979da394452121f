/* not_judged.c - see not_judged.h. */
#include "tools/not_judged.h"
#include "scenarios/search/own_timers.h"

#include <assert.h>
#include <jansson.h>
#include <string.h>

/* A part is judged if the engine has the ability, or else if it meets the need. */
static const struct {
    const char *name, *words;
    uint64_t ability;
    sim_need need;
} parts[] = {
    {"answers", "answers", .ability = SIM_CAN_ANSWERS},
    {"timers", "timers", .ability = SIM_CAN_TIMERS},
    {"races", "races", .need = SIM_NEEDS_PREEMPT},
    {"reads", "reads", .need = SIM_NEEDS_READ},
    {"apply_path", "the apply path", .ability = SIM_CAN_APPLIED},
    {"snapshots", "snapshots", .need = SIM_NEEDS_SNAPSHOT},
    {"membership_changes", "membership changes", .need = SIM_NEEDS_CHANGE},
    {"transfers", "transfers", .need = SIM_NEEDS_TRANSFER},
    {"storage_errors", "storage errors", .need = SIM_NEEDS_STORAGE_ERRORS},
    {"storage", "storage", .ability = SIM_CAN_OWN_FILES},
    {"unsynced_writes", "unsynced writes", .ability = SIM_CAN_SYNCS},
};
enum { PARTS = sizeof parts / sizeof *parts };

not_judged_set not_judged_of(const sim_engine *engine)
{
    assert(engine);
    not_judged_set set = 0;
    uint64_t can = engine->can | (search_own_timers_bit(engine) ? SIM_CAN_TIMERS : 0U);
    if (!(can & SIM_CAN_OWN_FILES)) /* then `storage` says it all */
        can |= SIM_CAN_SYNCS;
    /* The built-in core has no threads, and its application and clients are Wavetank's. */
    for (uint32_t i = 0; i < PARTS && engine != &sim_engine_native; i++)
        if (parts[i].ability ? !(can & parts[i].ability)
                             : sim_engine_cannot(engine, parts[i].need) != NULL)
            set |= 1U << i;
    return set;
}

static not_judged_set part_of(uint64_t ability)
{
    uint32_t i = 0;
    while (parts[i].ability != ability)
        i++;
    return 1U << i;
}

not_judged_set not_judged_until_success(const sim_engine *engine)
{
    return engine->can & SIM_CAN_ANSWERS ? part_of(SIM_CAN_ANSWERS) : 0;
}

bool not_judged_has_apply_path(not_judged_set set)
{
    return set & part_of(SIM_CAN_APPLIED);
}

void not_judged_put(not_judged_set set, sim_text *out)
{
    assert(set >> PARTS == 0);
    const char *separator = " ";
    sim_text_put(out, "not judged:");
    for (uint32_t i = 0; i < PARTS; i++) {
        if (set >> i & 1) {
            sim_text_format(out, "%s%s", separator, parts[i].words);
            separator = ", ";
        }
    }
    sim_text_put(out, set ? ". docs/not_judged.md says how to add each."
                          : " nothing that an engine can add. See docs/not_judged.md.");
}

json_t *not_judged_as_json(not_judged_set set)
{
    json_t *names = json_array();
    for (uint32_t i = 0; i < PARTS; i++)
        if (set >> i & 1)
            json_array_append_new(names, json_string(parts[i].name));
    return names;
}

not_judged_set not_judged_from_json(const json_t *names)
{
    not_judged_set set = 0;
    for (size_t at = 0; at < json_array_size(names); at++) {
        const char *name = json_string_value(json_array_get(names, at));
        for (uint32_t i = 0; name && i < PARTS; i++)
            if (strcmp(name, parts[i].name) == 0)
                set |= 1U << i;
    }
    return set;
}
