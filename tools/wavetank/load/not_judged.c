/* not_judged.c - lists what a clean result does not cover, such as what the engine leaves out:
 *
 *     not judged: answers, timers, races.
 *
 * Each such "part" is a row of one table, and a bit of a not_judged_set. */
#include "tools/wavetank/load/not_judged.h"
#include "scenarios/search/own_timers.h"
#include "sim/disk_kind.h"
#include "sim/exercised.h"
#include "sim/folders.h"

#include <assert.h>
#include <jansson.h>
#include <string.h>

static bool lacks_files(sim_disk_kind disk)
{
    return !disk.has_files;
}

static bool hides_syncs(sim_disk_kind disk)
{
    return disk.has_files && !disk.reports_syncs;
}

static bool has_files(sim_disk_kind disk)
{
    return disk.has_files;
}

static bool reports_syncs(sim_disk_kind disk)
{
    return disk.reports_syncs;
}

static bool has_adapters_encoding(const sim_builds *pair)
{
    return !pair->has_own_encoding;
}

static bool has_simulated_disk(const sim_builds *pair)
{
    return lacks_files(sim_disk_kind_of(pair->mixed, NULL));
}

static bool is_any_pair(const sim_builds *pair)
{
    return pair != NULL;
}

static bool refuses_at_followers(const sim_engine *engine)
{
    return engine->cannot & SIM_CAN_FORWARDS;
}

/* Its other threads could send during a write, but every write is instant. */
static bool has_instant_writes(const sim_engine *engine)
{
    const sim_disk_kind disk = sim_disk_kind_of(engine, "");
    const bool has_threads = engine->preempt || engine->call_failed;
    return has_threads && disk.writes_at_once && !disk.can_block && !disk.shows_memory;
}

static bool hides_folder_syncs(const sim_engine *engine)
{
    return engine->cannot & SIM_CAN_FOLDER_SYNCS &&
           sim_disk_kind_of(engine, NULL).reports_syncs;
}

/* A row sets at most one of the five fields that say when its part is left out. */
static const struct part {
    const char *name;  /* in files and JSON */
    const char *words; /* for people */
    bool (*is_left_out_on)(sim_disk_kind disk);
    bool (*is_left_out_by)(const sim_engine *engine);
    uint64_t ability; /* it is left out if the engine lacks this (own timers count) */
    sim_need need;    /* or cannot do this; the default, SIM_NEEDS_NOTHING, is always met */
    bool (*is_left_out_of)(const sim_builds *pair); /* only for not_judged_when_mixed() */
    bool is_limit;                                  /* of Wavetank, so no engine can add it */
    uint32_t exercise; /* it is also left out until a run has this bit of sim_exercised() */
} parts[] = {
    {"answers", "answers", .ability = SIM_CAN_ANSWERS},
    {"timers", "timers", .ability = SIM_CAN_TIMERS},
    {"races", "races", .need = SIM_NEEDS_PREEMPT, .exercise = SIM_EXERCISED_PREEMPTION},
    {"reads", "reads", .need = SIM_NEEDS_READ, .exercise = SIM_EXERCISED_READ},
    {"apply_path", "the apply path", .ability = SIM_CAN_APPLIED,
     .exercise = SIM_EXERCISED_WRITE},
    {"snapshots", "snapshots", .need = SIM_NEEDS_SNAPSHOT,
     .exercise = SIM_EXERCISED_COMPACTION},
    {"membership_changes", "membership changes", .need = SIM_NEEDS_CHANGE,
     .exercise = SIM_EXERCISED_CHANGE},
    {"transfers", "transfers", .need = SIM_NEEDS_TRANSFER, .exercise = SIM_EXERCISED_TRANSFER},
    {"restarts", "restarts", .need = SIM_NEEDS_RESTART},
    {"storage_errors", "storage errors", .need = SIM_NEEDS_STORAGE_ERRORS},
    {"storage", "storage", .is_left_out_on = lacks_files},
    {"unsynced_writes", "unsynced writes", .is_left_out_on = hides_syncs},
    {"forwards", "requests at a follower", .is_left_out_by = refuses_at_followers},
    {"blocking_writes", "messages during a write", .is_left_out_by = has_instant_writes},
    /* not_judged_until_success() leaves these three out. */
    {"unsynced_names", "unsynced names (no sync of a directory was reported)",
     .is_left_out_by = hides_folder_syncs},
    {"votes", "votes (no RequestVoteReply was seen)", .need = SIM_NEEDS_NOTHING},
    {"acknowledgments", "acknowledgments (no AppendEntriesReply was seen)",
     .need = SIM_NEEDS_NOTHING},
    {"encoding", "the encoding", .is_left_out_of = has_adapters_encoding},
    {"stored_format", "the stored format", .is_left_out_of = has_simulated_disk},
    {"handshakes", "the transport's handshakes", .is_left_out_of = is_any_pair},
    {"commands", "the application's commands", .is_left_out_of = is_any_pair},
    {"directories", "any sync saves all earlier names in all directories", has_files,
     .is_limit = true},
    {"damaged_bytes", "no byte is damaged", has_files, .is_limit = true},
    {"partial_truncations",
     "a file that is truncated in part and written again counts as overwritten", reports_syncs,
     .is_limit = true},
    {"rewritten_bytes",
     "the bytes of a failed sync count as rewritten if their file is written, read or mapped",
     reports_syncs, .is_limit = true},
};
enum { PARTS = sizeof parts / sizeof *parts };

static bool is_left_out(const struct part *part, const sim_engine *engine)
{
    if (part->is_left_out_on)
        return part->is_left_out_on(sim_disk_kind_of(engine, NULL));
    if (part->is_left_out_by)
        return part->is_left_out_by(engine);
    if (part->ability) {
        const uint64_t own_timers = search_own_timers_bit(engine) ? SIM_CAN_TIMERS : 0U;
        return !((engine->can | own_timers) & part->ability);
    }
    return sim_engine_cannot(engine, part->need) != NULL;
}

not_judged_set not_judged_of(const sim_engine *engine)
{
    assert(engine);
    /* The built-in core has no threads, and its application and clients are Wavetank's. */
    if (engine == &sim_engine_native)
        return 0;
    not_judged_set set = 0;
    for (uint32_t i = 0; i < PARTS; i++)
        if (is_left_out(&parts[i], engine))
            set |= 1U << i;
    return set;
}

not_judged_set not_judged_when_mixed(const sim_builds *pair)
{
    not_judged_set set = 0;
    for (uint32_t i = 0; i < PARTS; i++)
        if (parts[i].is_left_out_of && parts[i].is_left_out_of(pair))
            set |= 1U << i;
    return set;
}

static not_judged_set part_named(const char *name)
{
    if (!name)
        return 0;
    for (uint32_t i = 0; i < PARTS; i++)
        if (strcmp(name, parts[i].name) == 0)
            return 1U << i;
    return 0;
}

not_judged_set not_judged_shown_by(const run_caveats *run)
{
    not_judged_set exercised = 0;
    for (uint32_t i = 0; i < PARTS; i++)
        exercised |= parts[i].exercise & run->exercised ? 1U << i : 0;
    return exercised | (run->has_confirmed ? part_named("answers") : 0) |
           (run->had_storage_error ? part_named("storage_errors") : 0) |
           (run->has_directory_syncs ? part_named("unsynced_names") : 0) |
           (run->has_vote ? part_named("votes") : 0) |
           (run->has_acknowledgment ? part_named("acknowledgments") : 0);
}

static not_judged_set until_replies(const sim_engine *engine)
{
    if (!(engine->cannot & SIM_CAN_STANDARD_MESSAGES))
        return 0; /* other names would end the run */
    return part_named("votes") | part_named("acknowledgments");
}

not_judged_set not_judged_until_success(const sim_engine *engine)
{
    if (engine == &sim_engine_native)
        return 0;
    const run_caveats awaited = {
        .exercised = UINT32_MAX,
        .had_storage_error = true,
        .has_confirmed = engine->can & SIM_CAN_ANSWERS,
        .has_directory_syncs = sim_disk_kind_of(engine, NULL).reports_syncs,
    };
    return not_judged_shown_by(&awaited) | until_replies(engine);
}

not_judged_set not_judged_races(void)
{
    return part_named("races");
}

bool not_judged_has_apply_path(not_judged_set set)
{
    return set & part_named("apply_path");
}

not_judged_set not_judged_because(const char *unsupported)
{
    return strstr(unsupported, SIM_FILES_OUTSIDE) ? part_named("storage") : 0;
}

/* Returns whether the list has any. */
static bool put_list(not_judged_set set, bool of_limits, const char *opening, sim_text *out)
{
    const char *separator = of_limits ? "; " : ", ";
    const size_t start = out->len;
    for (uint32_t i = 0; i < PARTS; i++)
        if (set >> i & 1 && parts[i].is_limit == of_limits)
            sim_text_format(out, "%s%s", out->len == start ? opening : separator,
                            parts[i].words);
    return out->len > start;
}

bool not_judged_put_parts(not_judged_set set, sim_text *out)
{
    return put_list(set, /*of_limits=*/false, " ", out);
}

void not_judged_put(not_judged_set set, sim_text *out)
{
    assert(set >> PARTS == 0);
    sim_text missing = {0};
    if (not_judged_put_parts(set, &missing))
        sim_text_format(out,
                        "not judged:%s. docs/reference/not_judged.md says how to add each.",
                        missing.at);
    else
        sim_text_put(out, "All optional checks ran. docs/reference/not_judged.md says what is "
                          "never judged.");
    sim_text_free(&missing);
    if (put_list(set, /*of_limits=*/true, " On own files, ", out))
        sim_text_char(out, '.');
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
    for (size_t at = 0; at < json_array_size(names); at++)
        set |= part_named(json_string_value(json_array_get(names, at)));
    return set;
}
