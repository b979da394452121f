/* finding_order.c - see finding_order.h.
 *
 * The title and the grade decide, because the record of a shard has no more of a verdict. */
#include "tools/wavetank/fuzz/finding_order.h"
#include "scenarios/lang/editor.h"
#include "sim/base/compare.h"
#include "sim/checker/invariants.h"

#include <string.h>

typedef enum gravity {               /* the gravest first */
                       GRAVITY_DATA, /* writes can be lost, or nodes disagree about them */
                       GRAVITY_READ,
                       GRAVITY_STATE, /* a node's own state is wrong, which need not reach a
                                         client */
                       GRAVITY_CRASH, /* the first that is no violation of safety */
                       GRAVITY_OUTAGE,
                       GRAVITY_PROGRESS, /* it is stuck, or has no grade */
                       GRAVITY_TRANSIENT,
} gravity;

/* A title may go on after its name, as in "Election Safety, after a restart". */
static bool has_name(const finding *f, const char *name)
{
    const size_t len = strlen(name);
    return strncmp(f->title.at, name, len) == 0 &&
           (!f->title.at[len] || f->title.at[len] == ',');
}

static gravity gravity_of_invariant(check_invariant invariant)
{
    if (invariant == LINEARIZABLE)
        return GRAVITY_READ;
    return invariant == MONOTONIC_TERM || invariant == MONOTONIC_COMMIT ||
                   invariant == KNOWN_LEARNERS || invariant == ASSERTION
               ? GRAVITY_STATE
               : GRAVITY_DATA;
}

static gravity gravity_of(const finding *f)
{
#define NAME_OF(constant, name, cite, needs, meaning) name,
    static const char *const invariants[] = {INVARIANTS(NAME_OF)};
#undef NAME_OF
    static const char *const crashes[] = {"engine failure", "engine hang", "deadlock",
                                          "not repeatable"};
    for (check_invariant i = 0; i < INVARIANT_COUNT; i++)
        if (has_name(f, invariants[i]))
            return gravity_of_invariant(i);
    for (size_t i = 0; i < sizeof crashes / sizeof *crashes; i++)
        if (has_name(f, crashes[i]))
            return GRAVITY_CRASH;
    if (f->grade == GRADE_OUTAGE)
        return GRAVITY_OUTAGE;
    return f->grade == GRADE_TRANSIENT ? GRAVITY_TRANSIENT : GRAVITY_PROGRESS;
}

bool finding_is_graver(const finding *one, const finding *other)
{
    return gravity_of(one) < gravity_of(other);
}

static int compare(const void *left, const void *right)
{
    const finding *a = left;
    const finding *b = right;
    if (finding_is_listed_as_known(a) != finding_is_listed_as_known(b))
        return finding_is_listed_as_known(a) ? 1 : -1;
    if (a->class != b->class)
        return a->class < b->class ? -1 : 1;
    if (gravity_of(a) != gravity_of(b))
        return finding_is_graver(a, b) ? -1 : 1;
    if (a->examples->rank != b->examples->rank)
        return a->examples->rank < b->examples->rank ? -1 : 1;
    if (a->excess.rule != b->excess.rule)
        return a->excess.rule < b->excess.rule ? -1 : 1;
    return strcmp(a->cause.at, b->cause.at); /* from one drill, or from files of --known */
}

void findings_sort(finding_list *list)
{
    SIM_SORT(list->at, list->n, compare);
}

/* Few people run one or two nodes, so they would take such a finding for a curiosity. */
static bool has_usual_cluster(const finding *f)
{
    enum { NODES_MIN = 3 };
    scenario_editor e = {0};
    scenario_editor_read(&e, finding_best_example(f)->text.at);
    const scenario_parsed_line *line = scenario_find_class(&e, SCENARIO_NAMES_NODES);
    const bool is_usual =
        !line || (line->head.number ? line->head.number : line->words_n - 1) >= NODES_MIN;
    scenario_editor_free(&e);
    return is_usual;
}

/* All violations of safety are about as grave. */
static bool is_about_as_grave(const finding *f, const finding *gravest)
{
    return gravity_of(f) < GRAVITY_CRASH || gravity_of(f) == gravity_of(gravest);
}

const finding *findings_first_to_read(const finding_list *list)
{
    const finding *gravest = list->n && !list->at->known ? list->at : NULL;
    for (const finding *f = gravest;
         f && f < list->at + list->n && !f->known && is_about_as_grave(f, gravest); f++)
        if (has_usual_cluster(f))
            return f;
    return gravest;
}
