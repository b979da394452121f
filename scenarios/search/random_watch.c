/* random_watch.c - see random_watch.h. */
#include "scenarios/search/random_watch.h"
#include "scenarios/run/run.h"
#include "sim/base/hash.h"
#include "traces/conduct/bare_trace.h"

#include <assert.h>
#include <string.h>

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

/* The command without its arguments.  Looking up its verb costs as much as a small move. */
static const sim_event_data *bare_command(search_verb verb)
{
    static sim_event_data commands[MOVE_COUNT];
    sim_event_data *as = &commands[verb];
    if (!as->command.head.text) {
        as->command.head.text = search_verbs[verb].text;
        as->command.verb_id = sim_verb_named(as->command.head.text);
    }
    return as;
}

/* As in a trace of an early release, a command has only its text, from which the model reads
 * the rest.  The options of a restart are the exception. */
static void emit_command(void *self, sim *t, const search_move *move)
{
    search_random_watch *watch = self;
    const sim_event_data *bare = bare_command(move->verb);
    if (bare_trace_is_routine_verb(bare->command.verb_id)) {
        sim_script_event(t, 0, SIM_EVENT_COMMAND, bare);
        return;
    }
    sim_text_clear(&watch->line);
    search_move_write(move, watch->config, &watch->line);
    watch->line.at[strcspn(watch->line.at, "\n")] = '\0';
    sim_event_data as = {.command.head.text = watch->line.at};
    if (move->verb == MOVE_SET_TIMEOUT)
        as.command.options = strstr(watch->line.at, " with ") + strlen(" with ");
    sim_script_event(t, 0, SIM_EVENT_COMMAND, &as);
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
                               uint64_t seed, const scenario *opening, sim_config *config)
{
    *watch = (search_random_watch){
        .can_fail = step_watch_is_needed(config->engine, space->bugs && *space->bugs),
        .over = {.observers = config->observers, .observers_n = config->observers_n},
        .narrator = {.emit_command = emit_command, .self = watch},
        .config = config};
    step_watch_options options = {.finds_remarks = space->finds_remarks &&
                                                   is_remarked(seed, !watch->can_fail),
                                  .window = space->window};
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
    sim_text_free(&watch->line);
}
