/* mixed_class.c - see mixed_class.h. */
#include "tools/search/mixed_class.h"

#include <string.h>

static const mixed_check *check_of(const finding *f, uint32_t position)
{
    return &f->examples[position].check.mixed;
}

static bool is_hidden(const finding *f, uint32_t position)
{
    return f->known_as[mixed_check_kind(check_of(f, position))].len > 0;
}

finding_class mixed_class_of_check(const mixed_check *check)
{
    const mixed_alone now = check->on[SIM_BUILD_NEW];
    const mixed_alone before = check->on[SIM_BUILD_OLD];
    if (mixed_check_kind(check))
        return check->needs_rollback ? CLASS_ONLY_AT_ROLLBACK : CLASS_ONLY_MIXED;
    if (now == ALONE_SAME_FAILURE && before != ALONE_OTHER_FAILURE)
        return before == ALONE_SAME_FAILURE ? CLASS_IN_BOTH : CLASS_INTRODUCED;
    return before == ALONE_SAME_FAILURE && now != ALONE_OTHER_FAILURE ? CLASS_FIXED
                                                                      : CLASS_UNDECIDED;
}

bool mixed_class_is_settled(const finding *f, uint32_t position)
{
    for (uint32_t i = 0; i < position; i++)
        if (mixed_check_kind(check_of(f, i)) == MIXED_NEEDS_BOTH && !is_hidden(f, i))
            return true;
    return f->side == BUILD_OLD || (position && f->examples[position].is_shared);
}

/* How many of the examples count.  What was done for the others depends on the jobs. */
static uint32_t needed_examples(const finding *f)
{
    uint32_t n = 1;
    while (n < f->examples_n && !mixed_class_is_settled(f, n))
        n++;
    return n;
}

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
    return !mixed_check_kind(check) && has_cause[SIM_BUILD_NEW] && has_cause[SIM_BUILD_OLD]
               ? CLASS_IN_BOTH
               : mixed_class_of_check(check);
}

/* The lowest decides.  An example that the search had no time to check comes last. */
static uint32_t precedence(const finding_list *list, const finding *f, uint32_t position)
{
    const bool is_checked = check_of(f, position)->on[SIM_BUILD_NEW] != ALONE_NOT_TRIED;
    return ((2U * !is_checked + is_hidden(f, position)) * FINDING_CLASSES) +
           class_of_example(list, f, position);
}

static uint32_t deciding_position(const finding_list *list, const finding *f)
{
    uint32_t best = 0;
    for (uint32_t i = 1; i < needed_examples(f); i++) {
        const uint32_t own = precedence(list, f, i);
        const uint32_t other = precedence(list, f, best);
        if (own < other || (own == other && f->examples[i].cost < f->examples[best].cost))
            best = i;
    }
    return best;
}

finding_class mixed_class_of(const finding_list *list, const finding *f)
{
    return class_of_example(list, f, deciding_position(list, f));
}

/* A message begins with its symptom, such as "no leader is elected". */
static size_t similarity(const finding *f, const finding *old)
{
    const char *own = f->examples->original_message.at;
    size_t len = 0;
    while (own[len] && own[len] == old->examples->original_message.at[len])
        len++;
    return strcmp(f->cause.at, old->cause.at) == 0 ? SIZE_MAX : len;
}

/* An old bug can show with other causes beside new nodes.  That is no excuse, but a hint. */
static void note_old_failure(const finding_list *list, finding *f)
{
    const finding *best = NULL;
    for (const finding *old = list->at; old < list->at + list->n; old++)
        if (old->side == BUILD_OLD && strcmp(old->title.at, f->title.at) == 0 &&
            (!best || similarity(f, old) > similarity(f, best) ||
             (similarity(f, old) == similarity(f, best) && old->first_rank < best->first_rank)))
            best = old;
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
