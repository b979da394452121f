/* builds.c - see builds.h. */
#include "tools/wavetank/fuzz/builds.h"
#include "scenarios/run/run.h"
#include "sim/builds.h"
#include "sim/engine_modes.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/load/outside.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

const char *const build_names[BUILDS] = {"new", "old"};

static const sim_engine *engines[BUILDS];
static scenario_overrides planted[BUILDS];

void builds_use(build_side side)
{
    if (builds_are_mixed())
        sim_builds_restrict(
            (sim_build_rule){.always[SIM_BUILD_OLD] = side == BUILD_OLD ? ~(sim_set)0 : 0});
    else
        outside_switch(engines[side]);
}

static bool read_binary(const char *word, size_t len, sim_text *out)
{
    enum { BYTES_MAX = 1 << 28 };
    sim_text path = sim_text_formatted("%s%.*s", *word == '/' ? "" : "./", (int)len, word);
    const bool is_read = !files_irregular_kind(path.at) &&
                         files_read(path.at, BYTES_MAX, out, &(files_error){0});
    sim_text_free(&path);
    return is_read && out->len && memchr(out->at, '\0', out->len);
}

bool builds_are_same_bytes(const char *one, const char *other)
{
    bool are_same = true;
    while (are_same && (*one || *other)) {
        const size_t len = strcspn(one, " ");
        const size_t other_len = strcspn(other, " ");
        sim_text a = {0};
        sim_text b = {0};
        are_same = (len == other_len && memcmp(one, other, len) == 0) ||
                   (read_binary(one, len, &a) && read_binary(other, other_len, &b) &&
                    a.len == b.len && memcmp(a.at, b.at, a.len) == 0);
        sim_text_free(&a);
        sim_text_free(&b);
        one += len + strspn(one + len, " ");
        other += other_len + strspn(other + other_len, " ");
    }
    return are_same;
}

void builds_prepare(void)
{
    assert(sim_engine_used() == &sim_engine_native);
    os_separate_libraries();
}

int builds_compare_with(const char *command, const char *const *bugs)
{
    assert(!builds_are_compared() && bugs);
    engines[BUILD_NEW] = sim_engine_used();
    planted[BUILD_NEW] = search_planting(bugs);
    outside_switch(&sim_engine_native);
    const int code = outside_use_option("fuzz", "against", command);
    engines[BUILD_OLD] = code == CMD_OK ? sim_engine_used() : NULL;
    builds_use(BUILD_NEW);
    if (outside_is_plugin(engines[BUILD_NEW]) && outside_is_plugin(engines[BUILD_OLD]) &&
        !os_libraries_are_separate())
        cmd_message("fuzz: --against: the plug-ins cannot be loaded apart here, so a shared "
                    "library that both need by one name is not compared");
    return code;
}

void builds_compare_mixed(const char *const *bugs)
{
    const sim_builds *pair = sim_builds_of(sim_engine_used());
    assert(!builds_are_compared() && pair);
    engines[BUILD_NEW] = pair->of[SIM_BUILD_NEW];
    engines[BUILD_OLD] = pair->of[SIM_BUILD_OLD];
    planted[BUILD_NEW] = search_planting(bugs);
}

bool builds_are_mixed(void)
{
    return builds_are_compared() && sim_builds_of(sim_engine_used());
}

bool builds_are_compared(void)
{
    return engines[BUILD_OLD] != NULL;
}

const sim_engine *builds_engine(build_side side)
{
    assert(builds_are_compared() && side < BUILDS);
    return engines[side];
}

const scenario_overrides *builds_overrides(build_side side)
{
    return &planted[side];
}

const char *const *builds_bugs(build_side side)
{
    return planted[side].bugs;
}

void builds_name(search_verdict *v)
{
    for (build_side side = 0; side < BUILDS; side++) {
        const sim_engine *engine = builds_engine(side);
        char name[SEARCH_CAUSE_BYTES / 2];
        (void)snprintf(name, sizeof name, "%s%s: %.*s%s%.*s", side ? "; " : "",
                       build_names[side], SIM_SHORTENED(engine->name, 100),
                       engine->version ? " " : "",
                       SIM_SHORTENED(trace_or_empty(engine->version), 100));
        search_append_line(v->library, name);
        for (size_t i = 0; i < planted[side].bugs_n; i++) {
            search_append_line(v->library, i ? " and " : " with ");
            search_append_line(v->library, planted[side].bugs[i]);
        }
    }
}

void builds_list_lost(files_list *out)
{
    /* These add checks, and no command needs them. */
    static const struct {
        uint64_t ability;
        const char *words;
    } abilities[] = {
        {SIM_CAN_APPLIED, "report what its state machine applies"},
        {SIM_CAN_ANSWERS, "answer its callers"},
    };
    const sim_engine *now = builds_engine(BUILD_NEW);
    const sim_engine *before = builds_engine(BUILD_OLD);
    for (sim_need need = 0; need < SIM_NEED_COUNT; need++)
        if (sim_engine_cannot(now, need) && !sim_engine_cannot(before, need))
            files_list_add(out, sim_engine_cannot(now, need));
    for (size_t i = 0; i < sizeof abilities / sizeof *abilities; i++)
        if (before->can & ~now->can & abilities[i].ability)
            files_list_add(out, abilities[i].words);
    for (const char *const *mode = before->modes; mode && *mode; mode++) {
        sim_text words = sim_text_formatted("run in the mode %s", *mode);
        if (!sim_modes_on(now, *mode))
            files_list_add(out, words.at);
        sim_text_free(&words);
    }
}
