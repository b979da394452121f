/* circumstances.c - the sentences below a table of measurements that say how far to trust it,
 * such as "etcd: The disk was instant."  Most stand for a SIM_MEASURED_ bit of some run. */
#include "traces/measures/statistics.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

enum { NAMES_MAX = 4 }; /* before a sentence; more become "In some runs" */

static bool has_circumstance(const measure_series *s, unsigned bit)
{
    for (size_t i = 0; i < s->values_n; i++)
        if (s->values[i].circumstances & bit)
            return true;
    return false;
}

static bool has_run_on(const measure_series *s, const char *engine)
{
    return s->runs && strcmp(s->engine, engine) == 0;
}

static bool is_true_of_engine(const measurement *m, const char *engine, unsigned bit)
{
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++)
        if (has_run_on(s, engine) && !has_circumstance(s, bit))
            return false;
    return true;
}

/* How a sentence names a series of which it is true: by its engine if it is true of all series
 * of that, and else by its label.  NULL if an earlier series has named the engine. */
static const char *name_of(const measurement *m, const measure_series *s, unsigned bit)
{
    if (!is_true_of_engine(m, s->engine, bit))
        return s->label;
    for (const measure_series *earlier = m->series; earlier < s; earlier++)
        if (has_run_on(earlier, s->engine))
            return NULL;
    return s->engine;
}

/* A sentence needs no names if it is true of some run in each series. */
static void put_circumstance(const measurement *m, unsigned bit, const char *sentence,
                             sim_text *out)
{
    const char *names[NAMES_MAX + 1];
    size_t names_n = 0;
    uint64_t runs = 0;
    uint64_t all_runs = 0;
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        all_runs += s->runs;
        if (!has_circumstance(s, bit))
            continue;
        runs += s->runs;
        const char *name = names_n <= NAMES_MAX ? name_of(m, s, bit) : NULL;
        if (name)
            names[names_n++] = name;
    }
    if (runs == all_runs) {
        sim_text_format(out, "%s\n", sentence);
    } else if (names_n > NAMES_MAX) {
        const bool begins_with_name = strncmp(sentence, "Wavetank", strlen("Wavetank")) == 0;
        const int first = begins_with_name ? *sentence : tolower((unsigned char)*sentence);
        sim_text_format(out, "In some runs, %c%s\n", first, sentence + 1);
    } else {
        for (size_t i = 0; i < names_n; i++)
            sim_text_format(out, "%s%s", names[i], i + 1 < names_n ? " and " : ": ");
        sim_text_format(out, "%s\n", sentence);
    }
}

void measure_put_circumstances(const measurement *m, sim_text *out)
{
    static const struct {
        unsigned bit;
        const char *sentence;
    } rows[] = {
        {SIM_MEASURED_CORE_TIMERS, "The built-in Raft ran on Wavetank's timers."},
        {SIM_MEASURED_OWN_TIMERS, "The library's own timers ran."},
        {SIM_MEASURED_OUR_TIMERS,
         "Wavetank's timers ran, so real times can differ. For those of "
         "the library, add: option modes \"own_timers\""},
        {SIM_MEASURED_ONLY_OUR_TIMERS, "Wavetank's timers ran, so real times can differ."},
        {SIM_MEASURED_INSTANT_DISK, "The disk was instant."},
        {SIM_MEASURED_HURRIED_SYNCS,
         "Commits ended syncs early, because this binding cannot wait for one. "
         "Real times can be longer."},
        {SIM_MEASURED_ASYNC_WRITES,
         "Writes were asynchronous, so a node went on while its disk stalled. To make it wait, "
         "add \"" SIM_MODE_OF_WAITING_WRITES "\" to the option modes."},
        {SIM_MEASURED_TIMER_BY_HAND, "A command fired a timer by hand."},
        {SIM_MEASURED_WITHOUT_TCP,
         "The default network met a heal or a loss. Real connections recover at other times, "
         "so add: option network tcp"},
        {SIM_MEASURED_LOSS, "Measurements under loss are rough, even with TCP."},
        {SIM_MEASURED_IDLE_RECONNECT,
         "The option reconnect_after had no effect, because it needs: option network tcp"},
        {SIM_MEASURED_SNAPSHOT_LOOP,
         "After catch_up, a follower went on receiving one snapshot after another, so it was "
         "still not in step."},
        {SIM_MEASURED_UNPOOLED_CALLS,
         "Each link had one connection. An adapter on the package goroutines gets pooled "
         "calls after: wavetank new --upgrade FOLDER"},
        {SIM_MEASURED_NO_GUARDS,
         "Pre-vote and check-quorum were off (options pre_vote and check_quorum)."},
        {SIM_MEASURED_NO_PRE_VOTE, "Pre-vote was off (option pre_vote)."},
        {SIM_MEASURED_NO_CHECK_QUORUM, "Check-quorum was off (option check_quorum)."},
        {SIM_MEASURED_REDIRECTS,
         "A follower refused writes with a redirect, which only a named load follows."},
        {SIM_MEASURED_COULD_FORWARD,
         "A follower refused writes. To let it pass them on, add \"" SIM_MODE_OF_FORWARDING
         "\" to the option modes."},
        {SIM_MEASURED_PAST_VIOLATION,
         "A run went on after a violation that did not stop its cluster. It fails, but its "
         "measurements count."},
    };
    unsigned occurred = 0;
    uint64_t runs = 0;
    uint64_t failed = 0;
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        runs += s->runs;
        failed += s->failed;
        for (size_t i = 0; i < s->values_n; i++)
            occurred |= s->values[i].circumstances;
    }
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (occurred & rows[i].bit)
            put_circumstance(m, rows[i].bit, rows[i].sentence, out);
    if (failed)
        sim_text_format(out, "%" PRIu64 " of %" PRIu64 " run%s failed.\n", failed, runs,
                        sim_plural(runs));
}
