/* episode_flapping.c - joins the identical rounds of a flapping link into one episode.
 *
 *     cut n1 <-> n3, heal, cut n1 <-> n3, heal, …    become    n1 <-> n3, 7 times
 *
 * A *round* is a cut and the end of exactly that cut.  It is joined only if it has changed no
 * node, so nothing but failed pre-votes may stand between its two episodes.  Their number
 * differs from round to round, because timeouts are random, so they are added up.  Each cut
 * must last from half to twice as long as the first. */
#include "traces/model/connections.h"
#include "traces/model/episodes/episode_survey.h"

#include <string.h>

static bool is_cut_or_heal(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_FAULT && x->fault.kind == TRACE_FAULT_CUT;
}

static bool has_only_failed_pre_votes(const trace_episode *x)
{
    return x->kind == TRACE_EPISODE_CAMPAIGNS && x->term.pre_votes == x->count &&
           !x->term.undecided;
}

static bool has_links(const episode_survey *s, const trace_episode *x, const sim_set *links)
{
    return memcmp(x->fault.links, links, s->t->header.nodes_n * sizeof *links) == 0;
}

/* Adds the failed pre-votes from position `at` on to the sum, and returns the position after.
 */
static size_t add_pre_votes(const trace_episodes *all, size_t at, trace_episode *sum)
{
    for (; at < all->n && has_only_failed_pre_votes(&all->at[at]); at++) {
        sum->fault.pre_votes += all->at[at].count;
        sum->peers |= all->at[at].nodes;
    }
    return at;
}

/* If a round like those of `flapping` begins at position `first`, this adds it and returns the
 * position after it.  Otherwise it returns `first`.  The first round sets *usual_us to the
 * length of its cut. */
static size_t add_round(const episode_survey *s, size_t first, trace_episode *flapping,
                        sim_us *usual_us)
{
    const trace_episodes *all = s->out;
    trace_episode sum = *flapping;
    const size_t cut = add_pre_votes(all, first, &sum);
    if (cut == all->n || !is_cut_or_heal(&all->at[cut]) || all->at[cut].fault.ends ||
        !has_links(s, &all->at[cut], sum.fault.links))
        return first;
    const size_t heal = add_pre_votes(all, cut + 1, &sum);
    if (heal == all->n || !is_cut_or_heal(&all->at[heal]) || !all->at[heal].fault.ends ||
        !has_links(s, &all->at[heal], sum.fault.links))
        return first;
    const sim_us cut_us = all->at[heal].first->at_us - all->at[cut].first->at_us;
    if (!sum.count)
        *usual_us = cut_us;
    if (cut_us > 2 * *usual_us || *usual_us > 2 * cut_us)
        return first;
    sum.count++;
    *flapping = sum;
    return heal + 1;
}

/* The rounds from the cut at position `first` on.  Sets *end to the position after them. */
static trace_episode rounds_from(const episode_survey *s, size_t first, size_t *end)
{
    const trace_episode *cut = &s->out->at[first];
    trace_episode flapping = {.kind = TRACE_EPISODE_FLAPPING,
                              .first = cut->first,
                              .seq =
                                  cut->first->seq - 1, /* the links are as they were before */
                              .nodes = cut->nodes,
                              .is_meanwhile = cut->is_meanwhile,
                              .fault = {.kind = TRACE_FAULT_CUT, .links = cut->fault.links}};
    *end = first;
    sim_us usual_us = 0;
    for (size_t next; (next = add_round(s, *end, &flapping, &usual_us)) > *end;)
        *end = next;
    return flapping;
}

void episode_fold_flapping(const episode_survey *s)
{
    /* Over TCP, a link stays silent for another time after each heal, and a row says so. */
    if (trace_model_stalls(s->model)->n)
        return;
    trace_episodes *all = s->out;
    size_t kept = 0;
    for (size_t at = 0; at < all->n;) {
        size_t end = at;
        trace_episode flapping = {0};
        if (is_cut_or_heal(&all->at[at]))
            flapping = rounds_from(s, at, &end);
        if (flapping.count > 1) {
            all->at[kept++] = flapping;
            at = end;
        } else {
            all->at[kept++] = all->at[at++];
        }
    }
    all->n = kept;
}
