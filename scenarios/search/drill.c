/* drill.c - see drill.h. */
#include "scenarios/lang/drill_lines.h"
#include "scenarios/search/generate/generator.h"
#include "scenarios/search/own_timers.h"
#include "sim/disk_kind.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <string.h>

/* In milliseconds.  The default election timeout is at most 300. */
enum { RECOVERY_MS = 500, OPERATION_MS = 400, BURST_MS = 60, DRAIN_MS = 100 };
static const uint32_t fault_ms[DRILL_LENGTHS] = {700, 800, 570};
static const uint32_t brief_fault_ms[DRILL_LENGTHS] = {110, 125, 90};
/* A library may fix its timeouts at a second or two, and then needs longer runs to fail over.
 */
enum { SLOW_MOTION_FACTOR = 6 };
enum { DENSE_MS = 3 }; /* between writes, so that one meets each step of an operation */

/* Both are primes, so that the shards get equal shares.  A drill costs several other runs. */
bool search_is_drill(search_drills drills, uint64_t seed)
{
    return drills && seed % (drills == DRILLS_TO_COMPARE ? 7 : 37) == 0;
}

/* ---- drawing ----------------------------------------------------------------------------- */

typedef enum act_kind { ANY_ACT, FAULT, SILENCE, SURE_REQUEST } act_kind;

static bool has_target(const drill_act *first, const drill_act *end, lang_target target)
{
    while (first < end && (!first->number || first->target != target))
        first++;
    return first < end;
}

static bool suits(const search_drill *drill, uint32_t number, act_kind kind)
{
    const lang_disturbance *d = lang_disturbance_at(number);
    if (d->target == LANG_TARGET_SPARE && /* there is only one */
        has_target(drill->acts, drill->acts + DRILL_ACTS, LANG_TARGET_SPARE))
        return false;
    const sim_disk_kind disk = sim_disk_kind_of(sim_engine_used(), "");
    if (sim_engine_cannot(sim_engine_used(), d->need) ||
        (d->need == SIM_NEEDS_ASYNC_WRITES && disk.has_files && !disk.reports_syncs))
        return false;
    if (sim_engine_cannot(sim_engine_used(), SIM_NEEDS_RESTART) &&
        lang_disturbance_restarts(number))
        return false;
    return kind == ANY_ACT || (kind == FAULT && !lang_is_operation(number)) ||
           (kind == SILENCE && d->silences) || (kind == SURE_REQUEST && d->must_succeed);
}

static drill_act draw_act(search_generator *g, act_kind kind, bool hits_leader)
{
    drill_act act = {0};
    for (uint32_t number = 1, seen = 0; lang_disturbance_at(number); number++)
        if (suits(&g->run->drill, number, kind) && search_one_in(g, ++seen))
            act = (drill_act){number, lang_disturbance_at(number)->target};
    if (act.target == LANG_TARGET_ANY)
        act.target = hits_leader ? LANG_TARGET_LEADER : LANG_TARGET_FOLLOWER;
    return act;
}

static bool has_fault(const search_drill *d, int first, int last)
{
    for (int i = first; i <= last; i++)
        if (d->acts[i].number && !lang_is_operation(d->acts[i].number))
            return true;
    return false;
}

bool search_drill_has_fault(const search_drill *drill)
{
    return has_fault(drill, DRILL_FIRST, DRILL_LATER);
}

static void count_nodes(search_run *run)
{
    const drill_act *acts = run->drill.acts;
    run->nodes = run->voters + has_target(acts, acts + DRILL_ACTS, LANG_TARGET_SPARE);
}

static void draw_freely(search_generator *g, search_drill *d)
{
    static const uint8_t extra_one_in[DRILL_EXTRAS] = {
        [DRILL_WRITES_TO_ALL] = 4, [DRILL_UNEQUAL_TIMEOUTS] = 5, [DRILL_READS] = 5,
        [DRILL_BRIEF_FAULTS] = 6,  [DRILL_NO_REST] = 2,          [DRILL_SLOW_MOTION] = 12,
        [DRILL_LAST_WRITE] = 2};
    const bool hits_leader = search_one_in(g, 2);
    if (search_one_in(g, 5)) /* there are few of these, and much can go wrong in them */
        d->acts[DRILL_FIRST] = draw_act(g, SURE_REQUEST, hits_leader);
    if (!d->acts[DRILL_FIRST].number)
        d->acts[DRILL_FIRST] = draw_act(g, ANY_ACT, hits_leader);
    if (search_one_in(g, 3))
        d->acts[DRILL_SECOND] = draw_act(g, FAULT, !hits_leader);
    d->is_idle = search_one_in(g, 6);
    if (!d->is_idle && search_one_in(g, 3)) {
        const act_kind kind = search_one_in(g, 3) ? SURE_REQUEST : FAULT;
        d->acts[DRILL_LATER] = draw_act(g, kind, search_one_in(g, 2));
    }
    for (int i = 0; i < DRILL_EXTRAS; i++)
        d->has[i] = search_one_in(g, extra_one_in[i]);
    d->has[DRILL_READS] &= !sim_engine_cannot(sim_engine_used(), SIM_NEEDS_READ);
    d->has[DRILL_NO_REST] &= d->acts[DRILL_LATER].number != 0;
    d->has[DRILL_SLOW_MOTION] &= search_own_timers_bit(sim_engine_used()) != 0;
}

/* A leader that is not heard goes on to append writes.  Its successor begins to probe where the
 * logs still agree, so only a third leader has to search for that place. */
static void draw_divergence(search_generator *g, search_drill *d)
{
    d->acts[DRILL_FIRST] = draw_act(g, SILENCE, true);
    d->acts[DRILL_LATER] = draw_act(g, search_one_in(g, 2) ? SURE_REQUEST : FAULT, true);
    d->has[DRILL_WRITES_TO_ALL] = d->has[DRILL_NO_REST] = true;
}

static drill_timing draw_timing(search_generator *g, drill_act *request)
{
    const sim_engine *engine = sim_engine_used();
    const bool reads = !sim_engine_cannot(engine, SIM_NEEDS_READ);
    if (search_one_in(g, 2)) {
        *request = draw_act(g, SURE_REQUEST, search_one_in(g, 3));
        return request->number ? DRILL_TIMES_REQUEST : DRILL_TIMES_WRITE;
    }
    if (!reads || search_one_in(g, 3))
        return DRILL_TIMES_WRITE;
    return engine->can & SIM_CAN_FOLLOWER_READS && search_one_in(g, 2)
               ? DRILL_TIMES_FOLLOWER_READ
               : DRILL_TIMES_READ;
}

void search_draw_drill(search_generator *g, search_drills purpose)
{
    static const uint8_t sizes[] = {3, 3, 3, 3, 3, 5, 2};
    static const uint8_t intervals[] = {8, 20, 40, 40, 70}; /* the first makes long logs */
    search_drill *d = &g->run->drill;
    *d = (search_drill){.purpose = purpose, .warm_up_ms = 100 + search_below(g, 150)};
    d->checks_rule = purpose == DRILLS_WITH_RULES && !search_one_in(g, 3);
    if (!d->checks_rule)
        (search_one_in(g, 10) ? draw_divergence : draw_freely)(g, d);
    else if (search_one_in(g, 2))
        d->acts[DRILL_FIRST] = draw_act(g, SURE_REQUEST, false);
    if (!d->acts[DRILL_FIRST].number)
        d->acts[DRILL_FIRST] = draw_act(g, FAULT, false);
    if (purpose == DRILLS_TO_COMPARE && !search_one_in(g, 3))
        d->timing = draw_timing(g, &d->acts[DRILL_TIMED]);
    d->every_ms = intervals[search_below(g, sizeof intervals)];
    if (d->is_idle || !search_drill_has_fault(d))
        d->every_ms = DENSE_MS;
    g->run->voters = sizes[search_below(g, sizeof sizes - d->checks_rule)];
    count_nodes(g->run);
}

/* ---- simplifying ------------------------------------------------------------------------- */

/* Returns whether any byte has changed. */
static bool clear(void *memory, size_t bytes)
{
    bool was_set = false;
    for (size_t i = 0; i < bytes; i++)
        was_set |= ((const uint8_t *)memory)[i] != 0;
    memset(memory, 0, bytes);
    return was_set;
}

void search_drop_timed_step(search_run *run)
{
    run->drill.timing = DRILL_TIMES_NOTHING;
    run->drill.acts[DRILL_TIMED] = (drill_act){0};
    count_nodes(run);
}

bool search_simplify_drill(search_run *run, uint32_t part)
{
    enum {
        VOTERS = DRILL_LATER + 1,
        ALL_OPTIONS,
        EXTRAS,
        OPTIONS = EXTRAS + DRILL_EXTRAS,
        MODES = OPTIONS + SEARCH_OPTIONS_MAX,
    };
    _Static_assert(MODES + SIM_MODES_MAX <= DRILL_PARTS, "each part has a number");
    if (part < VOTERS) {
        uint32_t *number = &run->drill.acts[DRILL_LATER - part].number;
        const bool had_it = clear(number, sizeof *number);
        count_nodes(run);
        return had_it;
    }
    if (part == VOTERS) {
        const bool was_unusual = run->voters != DRILL_USUAL_VOTERS;
        run->voters = DRILL_USUAL_VOTERS;
        count_nodes(run);
        return was_unusual;
    }
    if (part == ALL_OPTIONS)
        return clear(run->options, sizeof run->options);
    if (part < OPTIONS)
        return clear(&run->drill.has[part - EXTRAS], sizeof(bool));
    if (part < MODES)
        return clear(&run->options[part - OPTIONS], sizeof *run->options);
    /* The figures are those of a real cluster only with the library's own timers. */
    const uint32_t mode = (uint32_t)(UINT64_C(1) << (part - MODES)) & run->modes &
                          ~search_timers_mode(sim_engine_used());
    run->modes &= ~mode;
    return mode != 0;
}

/* ---- writing ----------------------------------------------------------------------------- */

static const char *const target_words[] = {[LANG_TARGET_LEADER] = "the leader",
                                           [LANG_TARGET_FOLLOWER] = "a follower",
                                           [LANG_TARGET_SPARE] = "a new node"};

static const struct {
    const char *line, *condition, *words;
} timings[] = {
    [DRILL_TIMES_READ] = {"read leader \"get\"", "", "a read is answered"},
    [DRILL_TIMES_FOLLOWER_READ] = {"read " DRILL_FOLLOWER " \"get\"", "",
                                   "a follower answers a read"},
    [DRILL_TIMES_WRITE] = {"propose leader \"add 1\"", " and all applied equal",
                           "all nodes have applied a write"},
    [DRILL_TIMES_REQUEST] = {.condition = ""},
};

void search_describe_drill(const search_drill *drill, sim_text *out)
{
    const size_t start = out->len;
    for (int i = 0; i <= DRILL_LATER; i++) {
        if (!drill->acts[i].number)
            continue;
        if (out->len > start)
            sim_text_put(out, i < DRILL_LATER             ? " and "
                              : drill->has[DRILL_NO_REST] ? ", and then "
                                                          : ", and later ");
        const lang_target target = drill->acts[i].target;
        const bool is_same =
            i == DRILL_SECOND && has_target(drill->acts, drill->acts + i, target);
        lang_put_disturbance_words(drill->acts[i].number,
                                   is_same ? "that node" : target_words[target], out);
    }
    sim_text_put(out, out->len == start ? "nothing is disturbed"
                      : drill->is_idle  ? " before the load begins"
                                        : "");
}

void search_describe_timing(const search_drill *drill, sim_text *out)
{
    assert(drill->timing);
    const drill_act *request = &drill->acts[DRILL_TIMED];
    if (drill->timing == DRILL_TIMES_REQUEST)
        lang_put_disturbance_words(request->number, target_words[request->target], out);
    else
        sim_text_put(out, timings[drill->timing].words);
}

static void write_names(const drill_act *first, const drill_act *end, bool needs_follower,
                        sim_text *out)
{
    if (has_target(first, end, LANG_TARGET_LEADER))
        sim_text_put(out, "let boss = leader\n");
    if (needs_follower || has_target(first, end, LANG_TARGET_FOLLOWER))
        sim_text_put(out, DRILL_NAMES_FOLLOWER "\n");
}

static void write_acts(const search_run *run, int first, int last, bool repairs, sim_text *out)
{
    assert(run->nodes < 10);
    const char spare[] = {'n', (char)('0' + run->nodes), '\0'};
    for (const drill_act *a = run->drill.acts + first; a <= run->drill.acts + last; a++) {
        const char *node = a->target == LANG_TARGET_SPARE    ? spare
                           : a->target == LANG_TARGET_LEADER ? "boss"
                                                             : DRILL_FOLLOWER;
        if (a->number && repairs) {
            lang_put_repair(a->number, node, out);
        } else if (a->number) {
            lang_put_disturbance(a->number, node, out);
            const bool is_request = lang_disturbance_at(a->number)->must_succeed;
            sim_text_put(out, is_request ? " as " DRILL_REQUEST "\n" : "\n");
        }
    }
}

static uint32_t paced(const search_drill *d, uint32_t ms)
{
    return d->has[DRILL_SLOW_MOTION] ? SLOW_MOTION_FACTOR * ms : ms;
}

static void write_wait(const search_drill *d, uint32_t ms, sim_text *out)
{
    sim_text_format(out, "advance %" PRIu32 "ms\n", paced(d, ms));
}

static void write_load(const search_drill *d, sim_text *out)
{
    sim_text_format(out, "load \"add 1\" every %" PRIu32 "ms%s\n", paced(d, d->every_ms),
                    d->has[DRILL_WRITES_TO_ALL] ? " to all" : "");
}

static void write_round(const search_run *run, int first, int last, sim_text *out)
{
    const search_drill *d = &run->drill;
    write_acts(run, first, last, false, out);
    const bool rests =
        !d->has[DRILL_NO_REST] || first == DRILL_LATER || !d->acts[DRILL_LATER].number;
    if (!has_fault(d, first, last)) {
        write_wait(d, d->checks_rule || !rests ? BURST_MS : OPERATION_MS, out);
        return;
    }
    write_wait(d, (d->has[DRILL_BRIEF_FAULTS] ? brief_fault_ms : fault_ms)[d->length], out);
    write_acts(run, first, last, true, out);
    /* A deposed leader has not heard of its successor yet. */
    if (d->has[DRILL_READS] && has_target(d->acts, d->acts + last + 1, LANG_TARGET_LEADER))
        sim_text_put(out, "read boss \"get\"\n");
    if (rests)
        write_wait(d, RECOVERY_MS, out);
}

/* It comes last, so that a wait that fails or lasts longer takes nothing from the load. */
static void write_timed_step(const search_run *run, sim_text *out)
{
    const search_drill *d = &run->drill;
    write_names(d->acts + DRILL_TIMED, d->acts + DRILL_ACTS,
                d->timing == DRILL_TIMES_FOLLOWER_READ, out);
    if (d->has[DRILL_LAST_WRITE])
        sim_text_put(out, "propose leader \"add 1\"\n");
    if (d->timing == DRILL_TIMES_REQUEST)
        write_acts(run, DRILL_TIMED, DRILL_TIMED, false, out);
    else
        sim_text_format(out, "%s as " DRILL_REQUEST "\n", timings[d->timing].line);
    sim_text_format(out, "await " DRILL_REQUEST " ok%s within %" PRIu32 "ms\n",
                    timings[d->timing].condition, paced(d, RECOVERY_MS));
}

static void write_ending(const search_run *run, sim_text *out)
{
    const search_drill *d = &run->drill;
    sim_text_put(out, "load off\n");
    if (d->checks_rule) {
        const bool is_transfer =
            lang_disturbance_at(d->acts[DRILL_FIRST].number)->need == SIM_NEEDS_TRANSFER;
        sim_text_put(out, has_fault(d, DRILL_FIRST, DRILL_FIRST) ? "expect " DRILL_NO_TERM "\n"
                          : is_transfer                          ? DRILL_AWAITS_TRANSFER "\n"
                                                                 : DRILL_AWAITS_CHANGE "\n");
        return;
    }
    if (d->has[DRILL_READS])
        sim_text_put(out, "read leader \"get\"\n");
    write_wait(d, DRAIN_MS, out);
    if (d->timing)
        write_timed_step(run, out);
}

void search_write_drill(const search_run *run, sim_text *out)
{
    const search_drill *d = &run->drill;
    if (d->has[DRILL_UNEQUAL_TIMEOUTS])
        sim_text_put(out, "option n2 election_timeout 300ms..600ms\n");
    sim_text_put(out, "prepare \"A leader is elected\"\nawait leader within 20s\n");
    write_wait(d, d->warm_up_ms, out);
    write_names(d->acts, d->acts + DRILL_LATER, d->checks_rule, out);
    sim_text_put(out, "section \"");
    const size_t title = out->len;
    search_describe_drill(d, out);
    out->at[title] = (char)toupper((unsigned char)out->at[title]);
    sim_text_put(out, "\"\n");
    if (!d->is_idle)
        write_load(d, out);
    write_round(run, DRILL_FIRST, DRILL_SECOND, out);
    if (d->acts[DRILL_LATER].number) {
        write_names(d->acts + DRILL_LATER, d->acts + DRILL_TIMED, false, out);
        write_round(run, DRILL_LATER, DRILL_LATER, out);
    }
    if (d->is_idle) {
        write_load(d, out);
        write_wait(d, BURST_MS, out);
    }
    write_ending(run, out);
}
