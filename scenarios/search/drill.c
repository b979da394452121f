/* drill.c - see drill.h. */
#include "scenarios/search/drill_rules.h"
#include "scenarios/search/generator.h"
#include "sim/disk_kind.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <string.h>

/* In milliseconds.  The default election timeout is at most 300. */
enum { FAULT_MS = 700, RECOVERY_MS = 500, OPERATION_MS = 400, BURST_MS = 60, DRAIN_MS = 100 };
enum { DENSE_MS = 3 }; /* between writes, so that one meets each step of an operation */

/* Both are primes, so that the shards get equal shares.  A drill costs several other runs. */
bool search_is_drill(search_drills drills, uint64_t seed)
{
    return drills && seed % (drills == DRILLS_TO_COMPARE ? 7 : 37) == 0;
}

/* ---- drawing ----------------------------------------------------------------------------- */

typedef enum act_kind { ANY_ACT, FAULT, SURE_REQUEST } act_kind;

static bool suits(uint32_t number, act_kind kind)
{
    const lang_disturbance *d = lang_disturbance_at(number);
    const sim_disk_kind disk = sim_disk_kind_of(sim_engine_used(), "");
    if (sim_engine_cannot(sim_engine_used(), d->need) ||
        (d->need == SIM_NEEDS_ASYNC_WRITES && disk.has_files && !disk.reports_syncs))
        return false;
    return kind == ANY_ACT || (kind == FAULT ? !lang_is_operation(number) : d->must_succeed);
}

static drill_act draw_act(search_generator *g, act_kind kind, bool hits_leader)
{
    drill_act act = {0};
    for (uint32_t number = 1, seen = 0; lang_disturbance_at(number); number++)
        if (suits(number, kind) && search_one_in(g, ++seen))
            act = (drill_act){number, lang_disturbance_at(number)->target};
    if (act.target == LANG_TARGET_ANY)
        act.target = hits_leader ? LANG_TARGET_LEADER : LANG_TARGET_FOLLOWER;
    return act;
}

static bool has_fault(const search_drill *d)
{
    for (int i = DRILL_FIRST; i <= DRILL_SECOND; i++)
        if (d->acts[i].number && !lang_is_operation(d->acts[i].number))
            return true;
    return false;
}

static bool has_target(const drill_act *first, const drill_act *end, lang_target target)
{
    while (first < end && (!first->number || first->target != target))
        first++;
    return first < end;
}

static void count_nodes(search_run *run)
{
    const drill_act *acts = run->drill.acts;
    run->nodes = run->voters + has_target(acts, acts + DRILL_ACTS, LANG_TARGET_SPARE);
}

static void draw_freely(search_generator *g, search_drill *d)
{
    const bool hits_leader = search_one_in(g, 2);
    if (search_one_in(g, 5)) /* there are few of these, and much can go wrong in them */
        d->acts[DRILL_FIRST] = draw_act(g, SURE_REQUEST, hits_leader);
    if (!d->acts[DRILL_FIRST].number)
        d->acts[DRILL_FIRST] = draw_act(g, ANY_ACT, hits_leader);
    if (search_one_in(g, 3))
        d->acts[DRILL_SECOND] = draw_act(g, FAULT, !hits_leader);
    d->is_idle = search_one_in(g, 6);
    if (!d->is_idle && search_one_in(g, 5))
        d->acts[DRILL_LATER] = draw_act(g, FAULT, search_one_in(g, 2));
    for (int i = 0; i < DRILL_EXTRAS; i++)
        d->has[i] = search_one_in(g, 5);
    d->has[DRILL_READS] &= !sim_engine_cannot(sim_engine_used(), SIM_NEEDS_READ);
}

void search_draw_drill(search_generator *g, search_drills purpose)
{
    static const uint8_t sizes[] = {3, 3, 3, 3, 3, 5, 2};
    static const uint8_t intervals[] = {8, 20, 40, 40, 70}; /* the first makes long logs */
    search_drill *d = &g->run->drill;
    *d = (search_drill){.purpose = purpose, .warm_up_ms = 100 + search_below(g, 150)};
    d->checks_rule = purpose == DRILLS_WITH_RULES && !search_one_in(g, 3);
    if (!d->checks_rule)
        draw_freely(g, d);
    else if (search_one_in(g, 2))
        d->acts[DRILL_FIRST] = draw_act(g, SURE_REQUEST, false);
    if (!d->acts[DRILL_FIRST].number)
        d->acts[DRILL_FIRST] = draw_act(g, FAULT, false);
    d->every_ms = intervals[search_below(g, sizeof intervals)];
    if (d->is_idle || (!has_fault(d) && !d->acts[DRILL_LATER].number))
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

bool search_simplify_drill(search_run *run, uint32_t part)
{
    enum {
        ALL_OPTIONS = DRILL_ACTS,
        EXTRAS,
        OPTIONS = EXTRAS + DRILL_EXTRAS,
        MODES = OPTIONS + SEARCH_OPTIONS_MAX,
    };
    _Static_assert(MODES + SIM_MODES_MAX <= DRILL_PARTS, "each part has a number");
    if (part < ALL_OPTIONS) {
        uint32_t *number = &run->drill.acts[DRILL_LATER - part].number;
        const bool had_it = clear(number, sizeof *number);
        count_nodes(run);
        return had_it;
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

void search_describe_drill(const search_drill *drill, sim_text *out)
{
    static const char *const targets[] = {[LANG_TARGET_LEADER] = "the leader",
                                          [LANG_TARGET_FOLLOWER] = "a follower",
                                          [LANG_TARGET_SPARE] = "a new node"};
    const size_t start = out->len;
    for (int i = 0; i < DRILL_ACTS; i++) {
        if (!drill->acts[i].number)
            continue;
        sim_text_put(out, out->len == start ? "" : i == DRILL_LATER ? ", and later " : " and ");
        const lang_target target = drill->acts[i].target;
        const bool is_same =
            i == DRILL_SECOND && has_target(drill->acts, drill->acts + i, target);
        lang_put_disturbance_words(drill->acts[i].number,
                                   is_same ? "that node" : targets[target], out);
    }
    sim_text_put(out, out->len == start ? "nothing is disturbed"
                      : drill->is_idle  ? " before the load begins"
                                        : "");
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
            const bool is_awaited = run->drill.checks_rule && lang_is_operation(a->number);
            sim_text_put(out, is_awaited ? " as " DRILL_REQUEST "\n" : "\n");
        }
    }
}

static void write_wait(uint32_t ms, sim_text *out)
{
    sim_text_format(out, "advance %" PRIu32 "ms\n", ms);
}

static void write_load(const search_drill *d, sim_text *out)
{
    sim_text_format(out, "load \"add 1\" every %" PRIu32 "ms%s\n", d->every_ms,
                    d->has[DRILL_WRITES_TO_ALL] ? " to all" : "");
}

static void write_round(const search_run *run, int first, int last, sim_text *out)
{
    const search_drill *d = &run->drill;
    write_acts(run, first, last, false, out);
    if (first == DRILL_FIRST && !has_fault(d)) {
        write_wait(d->checks_rule ? BURST_MS : OPERATION_MS, out);
        return;
    }
    write_wait(FAULT_MS, out);
    write_acts(run, first, last, true, out);
    /* A deposed leader has not heard of its successor yet. */
    if (d->has[DRILL_READS] && has_target(d->acts, d->acts + last + 1, LANG_TARGET_LEADER))
        sim_text_put(out, "read boss \"get\"\n");
    write_wait(RECOVERY_MS, out);
}

static void write_ending(const search_drill *d, sim_text *out)
{
    sim_text_put(out, "load off\n");
    if (d->checks_rule) {
        const bool is_transfer =
            lang_disturbance_at(d->acts[DRILL_FIRST].number)->need == SIM_NEEDS_TRANSFER;
        sim_text_put(out, has_fault(d)  ? "expect " DRILL_NO_TERM "\n"
                          : is_transfer ? DRILL_AWAITS_TRANSFER "\n"
                                        : DRILL_AWAITS_CHANGE "\n");
        return;
    }
    const bool times_read = d->has[DRILL_READS] && d->purpose == DRILLS_TO_COMPARE;
    if (d->has[DRILL_READS] && !times_read)
        sim_text_put(out, "read leader \"get\"\n");
    write_wait(DRAIN_MS, out);
    if (times_read)
        sim_text_put(out, "read leader \"get\" as query\nawait query ok within 1s\n");
}

void search_write_drill(const search_run *run, sim_text *out)
{
    const search_drill *d = &run->drill;
    if (d->has[DRILL_UNEQUAL_TIMEOUTS])
        sim_text_put(out, "option n2 election_timeout 300ms..600ms\n");
    sim_text_put(out, "prepare \"A leader is elected\"\nawait leader within 20s\n");
    write_wait(d->warm_up_ms, out);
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
        write_names(d->acts + DRILL_LATER, d->acts + DRILL_ACTS, false, out);
        write_round(run, DRILL_LATER, DRILL_LATER, out);
    }
    if (d->is_idle) {
        write_load(d, out);
        write_wait(BURST_MS, out);
    }
    write_ending(d, out);
}
