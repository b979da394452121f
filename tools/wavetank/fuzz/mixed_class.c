/* mixed_class.c - gives each finding of `fuzz --mixed` its class, such as "only mixed" or
 * "introduced".  mixed_class.h defines the classes.
 *
 * The examples of a finding are played on either build alone (mixed_check.h), and each gets a
 * class from that.  The example that matters most decides for the finding, and is the only one
 * that is kept.  A position is an index into finding.examples. */
#include "tools/wavetank/fuzz/mixed_class.h"

#include <string.h>

static const mixed_check *check_of(const finding *f, uint32_t position)
{
    return &f->examples[position].check.mixed;
}

/* Whether a file of --known has this cause, with the mixed_kind of this example. */
static bool is_hidden(const finding *f, uint32_t position)
{
    return f->known_as[mixed_check_kind(check_of(f, position))].len > 0;
}

finding_class mixed_class_of_check(const mixed_check *check)
{
    const mixed_alone now = check->on[SIM_BUILD_NEW];
    const mixed_alone before = check->on[SIM_BUILD_OLD];
    if (mixed_check_kind(check) != MIXED_NEEDS_NEITHER)
        return check->needs_rollback ? CLASS_ONLY_AT_ROLLBACK : CLASS_ONLY_MIXED;
    if (now == ALONE_OTHER_FAILURE || before == ALONE_OTHER_FAILURE)
        return CLASS_UNDECIDED; /* that failure may hide the cause */
    if (now == ALONE_SAME_FAILURE)
        return before == ALONE_SAME_FAILURE ? CLASS_IN_BOTH : CLASS_INTRODUCED;
    return before == ALONE_SAME_FAILURE ? CLASS_FIXED : CLASS_UNDECIDED;
}

bool mixed_class_is_settled(const finding *f, uint32_t position)
{
    if (f->side == BUILD_OLD)
        return true; /* it is not reported */
    /* An earlier example has the gravest class, which no later one can beat. */
    for (uint32_t i = 0; i < position; i++)
        if (mixed_check_kind(check_of(f, i)) == MIXED_NEEDS_BOTH && !is_hidden(f, i))
            return true;
    /* A heuristic: if the old build alone fails alike with this seed, the example probably
     * shows an old bug.  It is examined only if it is the first. */
    return position > 0 && f->examples[position].is_shared;
}

/* How many of the examples count.  What was done for the others depends on the jobs. */
static uint32_t needed_examples(const finding *f)
{
    uint32_t n = 1;
    while (n < f->examples_n && !mixed_class_is_settled(f, n))
        n++;
    return n;
}

/* The finding of the old build alone with this cause, or NULL.  It is NULL too if `f` has an
 * excess (known.h), because the old build's findings have none. */
static const finding *baseline_of(const finding_list *list, const finding *f)
{
    return findings_find_with(list, f->cause.at, BUILD_OLD, f->excess);
}

/* Another example or seed may have shown the cause on the build that passes this one. */
static finding_class class_of_example(const finding_list *list, const finding *f,
                                      uint32_t position)
{
    bool has_cause[SIM_BUILDS] = {[SIM_BUILD_OLD] = baseline_of(list, f) != NULL};
    for (uint32_t i = 0; i < needed_examples(f); i++)
        for (size_t build = 0; build < SIM_BUILDS; build++)
            has_cause[build] |= check_of(f, i)->on[build] == ALONE_SAME_FAILURE;
    const mixed_check *check = check_of(f, position);
    if (mixed_check_kind(check) == MIXED_NEEDS_NEITHER && has_cause[SIM_BUILD_NEW] &&
        has_cause[SIM_BUILD_OLD])
        return CLASS_IN_BOTH;
    return mixed_class_of_check(check);
}

/* False if it has had no mixed check, or did not fail again in that. */
static bool is_checked(const finding *f, uint32_t position)
{
    return check_of(f, position)->on[SIM_BUILD_NEW] != ALONE_NOT_TRIED;
}

/* Whether the example at `one` decides rather than that at `other`. */
static bool matters_more(const finding_list *list, const finding *f, uint32_t one,
                         uint32_t other)
{
    if (is_checked(f, one) != is_checked(f, other))
        return is_checked(f, one);
    if (is_hidden(f, one) != is_hidden(f, other))
        return !is_hidden(f, one);
    const finding_class one_class = class_of_example(list, f, one);
    const finding_class other_class = class_of_example(list, f, other);
    if (one_class != other_class)
        return one_class < other_class; /* it comes first in the report */
    return f->examples[one].cost < f->examples[other].cost;
}

static uint32_t deciding_position(const finding_list *list, const finding *f)
{
    uint32_t best = 0;
    for (uint32_t i = 1; i < needed_examples(f); i++)
        if (matters_more(list, f, i, best))
            best = i;
    return best;
}

finding_class mixed_class_of(const finding_list *list, const finding *f)
{
    return class_of_example(list, f, deciding_position(list, f));
}

/* A heuristic: the length of the common beginning of two messages, because a message begins
 * with its symptom, such as "no leader is elected".  An equal cause beats any length. */
static size_t similarity(const finding *f, const finding *old)
{
    const char *own = f->examples->original_message.at;
    size_t len = 0;
    while (own[len] && own[len] == old->examples->original_message.at[len])
        len++;
    return strcmp(f->cause.at, old->cause.at) == 0 ? SIZE_MAX : len;
}

/* The lower seed wins a tie. */
static bool is_more_similar(const finding *f, const finding *one, const finding *other)
{
    if (similarity(f, one) != similarity(f, other))
        return similarity(f, one) > similarity(f, other);
    return one->first_rank < other->first_rank;
}

/* An old bug can show with other causes beside new nodes.  That is no excuse, but a hint. */
static void note_old_failure(const finding_list *list, finding *f)
{
    const finding *best = NULL;
    for (const finding *old = list->at; old < list->at + list->n; old++) {
        if (old->side != BUILD_OLD || strcmp(old->title.at, f->title.at) != 0)
            continue;
        if (!best || is_more_similar(f, old, best))
            best = old;
    }
    if (best)
        sim_text_put(&f->old_failure, best->examples->message.at);
}

static void conclude_finding(const finding_list *list, finding *f)
{
    const uint32_t position = deciding_position(list, f);
    const finding *baseline = baseline_of(list, f);
    f->class = class_of_example(list, f, position);
    f->runs_on[BUILD_NEW] = f->runs;
    f->runs_on[BUILD_OLD] = baseline ? baseline->runs : 0;
    f->known = is_hidden(f, position);
    if (f->known)
        sim_text_set(&f->path, f->known_as[mixed_check_kind(check_of(f, position))].at);
    const finding_example deciding = f->examples[position];
    f->examples[position] = f->examples[0];
    f->examples[0] = deciding;
    finding_keep_examples(f, 1);
    note_old_failure(list, f);
}

void mixed_class_conclude(finding_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        if (list->at[i].side == BUILD_NEW)
            conclude_finding(list, &list->at[i]);
}
