/* random_watch.c - see random_watch.h. */
#include "scenarios/search/random_watch.h"
#include "scenarios/run/run.h"
#include "sim/base/hash.h"

#include <assert.h>

enum {
    /* The runs that are looked at for remarks, by their seeds: */
    REMARKED_FIRST = 100,
    REMARKED_ONE_IN = 10,
    REMARKED_SALT = 0x72756c65,
    /* For the built-in Raft without a planted bug, in the later seeds: */
    CORE_ONE_IN = 1000,
    CORE_WINDOW = 2000, /* or the memory of a search would grow with its longest run */
};

/* It depends only on the engine and the seed, so jobs and shards do not affect it. */
static bool is_remarked(uint64_t seed, bool is_core)
{
    const uint64_t one_in = is_core ? CORE_ONE_IN : REMARKED_ONE_IN;
    return seed <= REMARKED_FIRST || sim_hash_final(seed ^ REMARKED_SALT) % one_in == 0;
}

static void make_header(const scenario *opening, sim_config config, bool finds_remarks,
                        sim_arena *arena, trace_header *out)
{
    static const char *const names[] = {"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"};
    static const trace_source no_text = {"", "", 0};
    const run_options options = {.name = "", .lists_few_options = !finds_remarks};
    if (opening) {
        run_header(opening, &options, arena, out);
        return;
    }
    assert(config.nodes <= sizeof names / sizeof *names);
    config.names = names;
    run_header_of_config(&config, &options, arena, out);
    out->source = &no_text; /* or it would count as a real cluster's */
    out->source_n = 1;
}

void search_random_watch_begin(search_random_watch *watch, const search_space *space,
                               uint64_t seed, const scenario *opening, trace **spare,
                               sim_config *config)
{
    *watch = (search_random_watch){
        .can_fail = step_watch_is_needed(config->engine, space->bugs && *space->bugs),
        .over = {.observers = config->observers, .observers_n = config->observers_n}};
    step_watch_options options = {.finds_remarks = space->finds_remarks &&
                                                   is_remarked(seed, !watch->can_fail),
                                  .window = space->window,
                                  .spare = spare};
    if (!watch->can_fail && !options.finds_remarks)
        return;
    if (!watch->can_fail && seed > REMARKED_FIRST)
        options.window = CORE_WINDOW;
    sim_arena arena = {0};
    trace_header header;
    make_header(opening, *config, options.finds_remarks, &arena, &header);
    watch->steps = step_watch_new(config->engine, &header, options, &watch->over);
    sim_arena_free(&arena);
    config->observers = watch->over.observers;
    config->observers_n = watch->over.observers_n;
    config->library_observer = watch->over.library_observer;
}

step_remarks search_random_watch_end(search_random_watch *watch, sim *cluster)
{
    if (watch->can_fail)
        (void)watch->over.last_check.judge(watch->over.last_check.self, cluster);
    if (!watch->steps || sim_violation(cluster))
        return REMARKS_NOT_JUDGED;
    return step_watch_find_remarks(watch->steps);
}

void search_random_watch_free(search_random_watch *watch)
{
    step_watch_free(watch->steps);
}
