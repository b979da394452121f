/* portable.c - see portable.h. */
#include "scenarios/run/reruns/portable.h"
#include "scenarios/run/reruns/search.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/builds.h"
#include "sim/built_in.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum {
    SEEDS = 3,            /* with which an edit must pass */
    LIBRARY_RUNS_MAX = 4, /* for all edits */
    ELECTIONS_MAX = 8,
    CORE_RUN_EVENTS_MAX = RERUN_EVENTS_MAX / 4,
};

/* ---- one whole run ----------------------------------------------------------------------- */

/* A line that makes a node stand for election while others know another leader. */
typedef struct election {
    scenario_place line;
    sim_set loyal; /* those of them that are followers */
} election;

typedef struct trial {
    const sim_engine *engine;
    uint64_t seed, events_max;
    bool adds_pre_vote; /* to the built-in Raft, as the library always uses it */
    /* The rest is its result. */
    uint64_t events;
    volatile bool stop;
    bool has_passed, has_failed_line, has_hung;
    scenario_place line;               /* that has failed, */
    uint64_t found;                    /* and a hash of what it has found */
    election elections[ELECTIONS_MAX]; /* the latest ones, in their order */
    uint32_t elections_n;
} trial;

static scenario_place place_of(const scenario *s, size_t step)
{
    scenario_origin origin;
    scenario_origin_of(s, step, &origin);
    return origin.lines[0].at;
}

static void count_event(void *self, const sim_event *e)
{
    trial *r = self;
    (void)e;
    r->stop = ++r->events >= r->events_max;
}

static void note_election(const scenario *s, size_t step, const sim *t, trial *r)
{
    const sim_id node = scenario_step_node(s, step, 1);
    sim_set guards = 0;
    sim_set loyal = 0;
    for (sim_id id = 0; node && (id = sim_next(sim_first_nodes(sim_nodes(t)), id));) {
        const sim_view *v = sim_view_of(t, id);
        if (id != node && sim_lifecycle_of(t, id) == SIM_UP && v->leader && v->leader != node &&
            sim_reachable(t, node, id)) {
            guards |= sim_one(id);
            loyal |= v->role == SIM_FOLLOWER ? sim_one(id) : 0;
        }
    }
    if (!guards)
        return;
    if (r->elections_n == ELECTIONS_MAX)
        memmove(r->elections, r->elections + 1, --r->elections_n * sizeof *r->elections);
    r->elections[r->elections_n++] = (election){place_of(s, step), loyal};
}

static void play_steps(const scenario *s, sim *t, trial *r)
{
    scenario_outcome outcome;
    scenario_stepper *stepper = scenario_stepper_new(s, t, &r->stop, false, &outcome);
    size_t step = 0;
    for (; stepper && step < scenario_steps_n(s); step++) {
        if (scenario_step_at(s, step).role == SCENARIO_ROLE_ELECTION)
            note_election(s, step, t, r);
        if (!scenario_stepper_run(stepper, step))
            break;
    }
    r->has_passed = stepper && outcome.result == SCENARIO_PASSED && !outcome.not_applicable;
    r->has_failed_line = stepper && step < scenario_steps_n(s) && rerun_applies(&outcome);
    if (r->has_failed_line) {
        r->line = place_of(s, step);
        r->found = rerun_hash_found(&outcome);
    }
    r->has_hung = sim_engine_hung(t);
    scenario_outcome_free(&outcome);
}

/* A line `engine NAME` would win over the engine of the trial, so it is left out. */
static scenario *edited_for(const scenario *s, const scenario_editor *text,
                            const rerun_change *change, const sim_engine *engine)
{
    scenario_edit edits[RERUN_EDITS_MAX + 1];
    size_t n = change->edits_n;
    memcpy(edits, change->edits, n * sizeof *edits);
    const scenario_parsed_line *named = scenario_find_class(text, SCENARIO_NAMES_ENGINE);
    if (named)
        edits[n++] = (scenario_edit){.op = SCENARIO_REMOVE, .at = named->place};
    return change->edits_n ? scenario_edited_strictly(s, edits, n, engine)
                           : scenario_edited(s, edits, n, engine);
}

static void play(const scenario *original, const scenario_editor *text,
                 const scenario_overrides *own, const rerun_change *change, trial *r)
{
    const sim_observer observer = {count_event, r};
    const char **options = (const char **)sim_alloc((own->options_n + 1) * sizeof *options);
    for (uint32_t i = 0; i < own->options_n; i++)
        options[i] = own->options[i];
    options[own->options_n] = "pre_vote=on";
    const scenario_overrides over = {.seed = &r->seed,
                                     .options = options,
                                     .options_n = own->options_n + r->adds_pre_vote,
                                     .observers = &observer,
                                     .observers_n = 1};
    scenario *s = edited_for(original, text, change, r->engine);
    scenario_diagnostics mistakes = {0};
    sim *t = s && scenario_config(s)->engine == r->engine
                 ? scenario_cluster(s, &over, &mistakes)
                 : NULL;
    if (t) {
        play_steps(s, t, r);
        sim_free(t);
    }
    scenario_diagnostics_free(&mistakes);
    scenario_free(s);
    free((void *)options);
}

/* ---- edits ------------------------------------------------------------------------------- */

/* The run is charged to the budget of the reruns.  It has no result if that is spent. */
static trial try_on(rerun_subject *x, const rerun_change *change, const sim_engine *engine,
                    uint32_t seed_index)
{
    const bool is_library = !sim_engine_is_built_in(engine);
    const uint64_t cost = is_library ? RERUN_LIBRARY_EVENT_COST : 1;
    trial r = {.engine = engine,
               .seed = seed_index ? rerun_other_seed(x, seed_index - 1) : x->seed,
               .adds_pre_vote = engine == &sim_engine_guarding &&
                                scenario_config(x->s)->engine->always_pre_vote};
    if (!rerun_has_budget(x))
        return r;
    r.events_max = sim_min(CORE_RUN_EVENTS_MAX, ((x->events_max - x->cost->events) / cost) + 1);
    x->cost->runs++;
    if (x->progress)
        *x->progress = x->cost->runs;
    play(x->s, &x->text, &x->over, change, &r);
    x->cost->events += r.events * cost;
    x->cost->hung |= r.has_hung;
    return r;
}

static trial try_on_twin(rerun_subject *x, const rerun_change *change)
{
    return try_on(x, change, &sim_engine_guarding, 0);
}

/* `at` is a place in the edited scenario.  NULL: the change has added that line. */
static const scenario_parsed_line *original_line(const rerun_subject *x, scenario_place at,
                                                 const rerun_change *change)
{
    for (const scenario_parsed_line *l = x->text.lines; l < x->text.lines + x->text.n; l++)
        if (scenario_same_place(scenario_place_after(l->place, change->edits, change->edits_n),
                                at))
            return l;
    return NULL;
}

static bool add_edit(rerun_change *change, scenario_edit_op op, scenario_place at,
                     const sim_text *text)
{
    const uint32_t before = change->edits_n;
    if (before < RERUN_EDITS_MAX)
        rerun_add_edit(change, op, at, text->at);
    return change->edits_n > before;
}

static bool is_edited(const rerun_change *change, scenario_place at)
{
    for (uint32_t i = 0; i < change->edits_n; i++)
        if (scenario_same_place(change->edits[i].at, at))
            return true;
    return false;
}

/* Writes the line with `term at least N` in the place of each `term N`.  False: it has none. */
static bool loosen_line(const scenario_parsed_line *line, sim_text *out)
{
    bool is_changed = false, follows_term = false;
    for (uint32_t i = 0; i < line->words_n; i++) {
        const scenario_span word = scenario_words(line, i, i + 1);
        const bool precedes_number =
            i + 1 < line->words_n &&
            isdigit((unsigned char)*scenario_words(line, i + 1, i + 2).at);
        if (follows_term && precedes_number && sim_starts_with(word.at, "=="))
            continue;
        const bool is_exact = follows_term && *word.at >= '0' && *word.at <= '9';
        sim_text_format(out, "%s%s%.*s", i ? " " : "", is_exact ? "at least " : "",
                        (int)word.len, word.at);
        is_changed |= is_exact;
        follows_term = word.len == strlen("term") && memcmp(word.at, "term", word.len) == 0;
    }
    return is_changed;
}

/* A guard costs terms, so the lines that fail ask for at least theirs.  Returns the last run.
 */
static trial loosen_terms(rerun_subject *x, rerun_change *change)
{
    for (;;) {
        const trial r = try_on_twin(x, change);
        const scenario_parsed_line *line =
            r.has_failed_line ? original_line(x, r.line, change) : NULL;
        sim_text text = {0};
        const bool goes_on = line && !is_edited(change, line->place) &&
                             loosen_line(line, &text) &&
                             add_edit(change, SCENARIO_REPLACE, line->place, &text);
        sim_text_free(&text);
        if (!goes_on)
            return r;
    }
}

static bool elect_at(rerun_subject *x, scenario_place at, rerun_change *change)
{
    const scenario_parsed_line *line = original_line(x, at, change);
    if (!line || is_edited(change, line->place))
        return false;
    const scenario_span command = scenario_words(line, 0, 1);
    if (command.len == strlen("elect") && memcmp(command.at, "elect", command.len) == 0)
        return false;
    sim_text text = {0};
    scenario_write_variant(line, 0, 1, "elect", &text);
    const bool is_added = add_edit(change, SCENARIO_REPLACE, line->place, &text);
    sim_text_free(&text);
    return is_added;
}

/* Puts `elect` at this line, and at the last election before each line that fails after that.
 */
static bool elect_from(rerun_subject *x, scenario_place at, rerun_change *change)
{
    while (elect_at(x, at, change)) {
        const trial r = loosen_terms(x, change);
        if (!r.has_failed_line || !r.elections_n)
            return r.has_passed;
        at = r.elections[r.elections_n - 1].line;
    }
    return false;
}

static bool insert_for(const rerun_subject *x, const char *command, sim_set nodes,
                       scenario_place at, rerun_change *change)
{
    sim_text text = sim_text_of(command);
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        sim_text_format(&text, " %s", scenario_config(x->s)->names[id - 1]);
    const bool is_added = add_edit(change, SCENARIO_INSERT, at, &text);
    sim_text_free(&text);
    return is_added;
}

/* A follower that restarts knows no leader, and all terms and logs stay as on the core. */
static bool restart_voters(rerun_subject *x, rerun_change *change)
{
    for (;;) {
        const trial r = try_on_twin(x, change);
        const election *first = r.elections;
        const election *end = r.elections + r.elections_n;
        while (first < end && !first->loyal)
            first++;
        const scenario_parsed_line *line =
            r.has_failed_line && first < end ? original_line(x, first->line, change) : NULL;
        if (!line || is_edited(change, line->place))
            return r.has_passed;
        if (!insert_for(x, "crash", first->loyal, line->place, change) ||
            !insert_for(x, "restart", first->loyal, line->place, change))
            return false;
    }
}

typedef struct edit_search {
    rerun_search *s;
    uint32_t library_runs;
} edit_search;

/* The twin has passed with the edit and the scenario's own seed.  True: it is offered. */
static bool confirm(edit_search *search, rerun_change *change)
{
    rerun_subject *x = &search->s->subject;
    if (search->library_runs + SEEDS > LIBRARY_RUNS_MAX)
        return false;
    for (uint32_t i = 0; i < SEEDS; i++)
        if (!try_on(x, change, &sim_engine_native, i).has_passed ||
            (i && !try_on(x, change, &sim_engine_guarding, i).has_passed))
            return false;
    for (uint32_t i = 0; i < SEEDS; i++) {
        search->library_runs++;
        const trial r = try_on(x, change, scenario_config(x->s)->engine, i);
        if (!r.has_passed)
            return false;
    }
    change->is_advice = rerun_try_whole(x, change, x->seed).passes;
    rerun_add_found(search->s, change, search->s->seeds);
    return true;
}

static bool find_edit(edit_search *search, const trial *twin)
{
    static const rerun_change blank = {.kind = TRACE_REMEDY_STEP, .move = RERUN_PORTABLE};
    rerun_subject *x = &search->s->subject;
    rerun_change change = blank;
    if (loosen_terms(x, &change).has_passed && confirm(search, &change))
        return true;
    for (uint32_t i = twin->elections_n; i--;) {
        change = blank;
        if (elect_from(x, twin->elections[i].line, &change) && confirm(search, &change))
            return true;
    }
    change = blank;
    return restart_voters(x, &change) && confirm(search, &change);
}

void rerun_try_portable_edits(rerun_search *s)
{
    static const rerun_change none;
    rerun_subject *x = &s->subject;
    const sim_engine *engine = scenario_config(x->s)->engine;
    if (!engine->always_guards_leader || sim_builds_of(engine) || !rerun_has_budget(x))
        return;
    const trial twin = try_on_twin(x, &none);
    if (!twin.has_failed_line || !scenario_same_place(twin.line, x->line) ||
        twin.found != x->failure || !try_on(x, &none, &sim_engine_native, 0).has_passed)
        return;
    edit_search search = {.s = s};
    (void)find_edit(&search, &twin);
}
