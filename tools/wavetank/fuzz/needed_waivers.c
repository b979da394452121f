/* needed_waivers.c - see needed_waivers.h. */
#include "tools/wavetank/fuzz/needed_waivers.h"
#include "sim/base/memory.h"
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/load/waivers.h"

#include <stdlib.h>
#include <string.h>

enum { SEEDS_MAX = 30 };

typedef struct inquiry {
    const campaign *c;
    check_waivers broken;
    bool has_harm;
} inquiry;

static void play(inquiry *q, uint64_t seed, search_run *run)
{
    const search_space space = {.waived = waivers_all()};
    q->has_harm |= search_is_finding(search_run_seed(&space, seed, NULL, run));
    q->broken |= run->caveats.broken;
}

/* Plays the first seed of each finding, and the first seeds of the search. */
static void inquire(void *self)
{
    inquiry *q = self;
    const campaign *c = q->c;
    search_run *run = sim_alloc(sizeof *run);
    for (size_t i = 0; i < c->findings.n; i++)
        if (!c->findings.at[i].known)
            play(q, c->findings.at[i].first_rank, run);
    for (uint64_t i = 0; i < SEEDS_MAX && i < c->totals.runs && !q->has_harm; i++)
        play(q, c->first_seed + i, run);
    free(run);
}

static bool has_only_broken_rules(const campaign *c)
{
    size_t rules = 0;
    for (size_t i = 0; i < c->findings.n; i++) {
        const finding *f = &c->findings.at[i];
        const char *evidence = search_evidence_of(f->cause.at);
        if (!f->known && (!evidence || strcmp(evidence, "rule") != 0))
            return false;
        rules += !f->known;
    }
    return rules > 0;
}

void needed_waivers_put(const campaign *c, uint64_t limit_s, sim_text *out)
{
    if (sim_engine_used() == &sim_engine_native || (c->space.bugs && *c->space.bugs) ||
        c->space.starts_n || cmd_interrupted || !has_only_broken_rules(c))
        return;
    inquiry q = {.c = c};
    pool_loss loss = {0};
    pool_call((pool_function){inquire, &q, sizeof q, .limit_s = limit_s}, &loss);
    sim_text_free(&loss.output);
    if (q.has_harm || sim_count(q.broken & ~c->space.waived) < 2)
        return;
    sim_text_put(out, "These runs break several rules. To look for the harm, or to accept this "
                      "design, add:\n ");
    waivers_put_flags(q.broken & ~c->space.waived, out);
    sim_text_put(out, "\n\n");
}
