/* random_runs.h - random scenarios of three nodes, for the tests of the trace model. */
#ifndef SCENARIOS_RUN_TEST_RANDOM_RUNS_H
#define SCENARIOS_RUN_TEST_RANDOM_RUNS_H
#include "scenarios/run/run.h"
#include "sim/base/hash.h"
#include "tests/suite.h"

#include <stdlib.h>

enum { NODES = 3 };

/* FIRST_SEED in the environment selects other runs. */
static inline uint64_t first_seed(void)
{
    const char *given = getenv("FIRST_SEED");
    return given ? strtoull(given, NULL, 10) : 1;
}

static inline uint32_t draw(uint64_t *state, size_t n)
{
    return (uint32_t)(sim_hash_final(*state = sim_hash_mix(*state, 1)) % n);
}

/* Appends one of the lines.  In it, A, B and C become the nodes in a random order, and N the
 * number of a message. */
static inline void random_line(uint64_t *state, const char *const *lines, size_t n,
                               sim_text *text)
{
    const uint32_t a = draw(state, NODES);
    const uint32_t step = 1 + draw(state, NODES - 1);
    for (const char *at = lines[draw(state, n)]; *at; at++) {
        const bool is_alone = !at[1] || at[1] == ' ' || at[1] == '\n';
        if (is_alone && *at >= 'A' && *at <= 'C')
            sim_text_format(text, "n%u", 1 + (a + (uint32_t)(*at - 'A') * step) % NODES);
        else if (is_alone && *at == 'N')
            sim_text_format(text, "#%u", 9 + draw(state, 6));
        else
            sim_text_char(text, *at);
    }
    sim_text_char(text, '\n');
}

#define RANDOM_LINE(state, lines, text)                                                        \
    random_line(state, lines, sizeof(lines) / sizeof *(lines), text)

/* Runs the text, and records its events. */
static inline run recorded_run(const char *text)
{
    run r;
    scenario_diagnostics mistakes = {0};
    if (!run_text("random.scenario", text, strlen(text), &(run_options){.record = TRACE_TYPED},
                  &mistakes, &r))
        ck_abort_msg("line %u: %s in\n%s", mistakes.at[0].line, mistakes.at[0].text, text);
    scenario_diagnostics_free(&mistakes);
    return r;
}

#endif
