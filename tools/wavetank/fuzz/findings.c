/* findings.c - keeps one finding for each cause, build and excess, with a few example runs. */
#include "tools/wavetank/fuzz/findings.h"
#include "scenarios/search/shrink/text_cost.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

finding *findings_find_with(const finding_list *list, const char *cause, build_side side,
                            known_excess excess)
{
    for (size_t i = 0; i < list->n; i++) {
        finding *f = &list->at[i];
        if (f->side == side && f->excess.above == excess.above &&
            f->excess.rule == excess.rule && strcmp(f->cause.at, cause) == 0)
            return f;
    }
    return NULL;
}

finding *findings_find(const finding_list *list, const char *cause, build_side side)
{
    return findings_find_with(list, cause, side, (known_excess){0});
}

finding *findings_add_on(finding_list *list, const char *cause, const char *title,
                         build_side side, known_excess excess)
{
    finding *f = findings_find_with(list, cause, side, excess);
    if (f)
        return f;
    SIM_LIST_ADD(list, (finding){.examples_max = 1,
                                 .side = side,
                                 .excess = excess,
                                 .first_rank = UINT64_MAX,
                                 .own_seed = UINT64_MAX});
    f = &list->at[list->n - 1];
    sim_text_put(&f->cause, cause);
    sim_text_put(&f->title, title);
    return f;
}

bool finding_is_not_repeatable(const finding *f)
{
    return strcmp(f->title.at, SEARCH_NOT_REPEATABLE) == 0;
}

bool finding_is_better(const finding *f)
{
    return strcmp(f->title.at, FINDING_BETTER) == 0;
}

bool finding_is_measured(const finding *f)
{
    return finding_is_better(f) || strcmp(f->title.at, FINDING_WORSE) == 0;
}

bool finding_is_compared_cause(const finding *f)
{
    return f->class == CLASS_ONLY_MIXED || f->class == CLASS_ONLY_AT_ROLLBACK ||
           f->class == CLASS_INTRODUCED || f->class == CLASS_FIXED ||
           f->class == CLASS_IN_BOTH || f->class == CLASS_UNDECIDED;
}

bool finding_is_listed_as_known(const finding *f)
{
    return f->known && f->class != CLASS_IN_BOTH;
}

bool finding_may_be_known(const finding *f)
{
    bool has_file = f->known;
    for (size_t kind = 0; kind < MIXED_KINDS; kind++)
        has_file |= f->known_as[kind].len > 0;
    return has_file;
}

void finding_keep_examples(finding *f, uint32_t n)
{
    while (f->examples_n > n) {
        finding_example *e = &f->examples[--f->examples_n];
        sim_text_free(&e->text);
        sim_text_free(&e->story);
        sim_text_free(&e->message);
        sim_text_free(&e->library);
        sim_text_free(&e->original);
        sim_text_free(&e->original_message);
    }
}

void finding_keep_first_run(finding *f)
{
    finding_example *e = f->examples;
    finding_example first = {.rank = e->rank,
                             .cost = FINDING_COST_NOT_SHRUNK,
                             .site = e->site,
                             .is_from_file = e->is_from_file};
    first.site.inputs = 0; /* it may be that of the shrunk text */
    sim_text_put(&first.text, e->original.at);
    sim_text_put(&first.message, e->original_message.at);
    sim_text_put(&first.library, e->library.at);
    finding_keep_examples(f, 0);
    f->examples[f->examples_n++] = first;
}

void finding_set_story(finding_example *e, const char *story)
{
    sim_text_set(&e->story, story ? story : "");
}

/* Whether the text from `start` up to `at` ends with `words`. */
static bool is_preceded_by(const char *start, const char *at, const char *words)
{
    const size_t len = strlen(words);
    return (size_t)(at - start) >= len && strncmp(at - len, words, len) == 0;
}

/* Appends the message without each " (event 12)" and " at event 12".  The written file has
 * sections that the judged text lacks, and each of them is an event.  So these numbers would be
 * wrong for it. */
static void put_without_event_numbers(const char *message, sim_text *out)
{
    static const char word[] = "event ";
    for (const char *at; (at = strstr(message, word));) {
        const char *number = at + strlen(word);
        const char *end = number + strspn(number, "0123456789");
        const bool has_number = end > number;
        const bool is_closed = has_number && *end == ')';
        const bool is_cut_off = !*end; /* a long message may end before its ")" */
        const char *kept_end = end;
        if (is_preceded_by(message, at, " (") && (is_closed || is_cut_off)) {
            kept_end = at - strlen(" (");
            if (is_closed)
                end++;
        } else if (is_preceded_by(message, at, " at ") && has_number) {
            kept_end = at - strlen(" at ");
        }
        sim_text_add(out, message, (size_t)(kept_end - message));
        message = end;
    }
    sim_text_put(out, message);
}

void finding_improve(finding_example *e, const char *text, const search_verdict *verdict)
{
    finding_set_story(e, NULL);
    sim_text_set(&e->text, text);
    sim_text_clear(&e->message);
    put_without_event_numbers(verdict->message, &e->message);
    sim_text_set(&e->library, verdict->library);
    memcpy(e->modes, verdict->modes, sizeof e->modes);
    e->site = verdict->site;
    e->guilty = verdict->guilty;
    e->reason = verdict->reason;
    e->is_scripted = verdict->is_scripted;
    e->step = (shown_step){0};
}

finding_example *finding_add_example(finding *f, uint64_t rank, const char *text,
                                     const search_verdict *verdict)
{
    return finding_add_shared_example(f, rank, /*is_shared=*/false, text, verdict);
}

/* Whether an example stays ahead of a new one.  Shared examples come last, because a run that
 * also fails on the old build alone is more likely to show an old bug. */
static bool comes_before(const finding_example *e, uint64_t rank, bool is_shared)
{
    if (e->is_shared != is_shared)
        return !e->is_shared;
    return e->rank < rank;
}

finding_example *finding_add_shared_example(finding *f, uint64_t rank, bool is_shared,
                                            const char *text, const search_verdict *verdict)
{
    f->first_rank = sim_min(f->first_rank, rank);
    /* The file of a new finding must show its gravest grade, so milder runs are no examples. */
    if (!f->known && verdict->grade > f->grade) {
        f->grade = verdict->grade;
        finding_keep_examples(f, 0);
    } else if (!f->known && verdict->grade < f->grade) {
        return NULL;
    }
    uint32_t at = 0;
    while (at < f->examples_n && comes_before(&f->examples[at], rank, is_shared))
        at++;
    if (at >= f->examples_max || (at < f->examples_n && f->examples[at].rank == rank))
        return NULL;
    finding_keep_examples(f, f->examples_max - 1); /* makes room */
    finding_example *e = &f->examples[at];
    memmove(e + 1, e, (f->examples_n - at) * sizeof *e);
    f->examples_n++;
    *e = (finding_example){
        .rank = rank, .cost = FINDING_COST_NOT_SHRUNK, .is_shared = is_shared};
    finding_improve(e, text, verdict);
    sim_text_put(&e->original, text);
    sim_text_put(&e->original_message, e->message.at);
    return e;
}

bool finding_needs_example(const finding *f, uint32_t position)
{
    enum { ENOUGH_EXAMPLES = 4, SHORT_COST = 6 * COST_COMMAND }; /* with the set-up */
    if (position && f->examples[0].is_earlier)
        return false; /* the file of an earlier search stays */
    if (position < ENOUGH_EXAMPLES)
        return true;
    for (uint32_t i = 0; i < position; i++)
        if (f->examples[i].cost < SHORT_COST)
            return false;
    return true;
}

const finding_example *finding_best_example(const finding *f)
{
    const finding_example *best = f->examples;
    for (uint32_t i = 1; i < f->examples_n && finding_needs_example(f, i); i++)
        if (f->examples[i].cost < best->cost)
            best = &f->examples[i];
    return best;
}

void findings_remove(finding_list *list, size_t at)
{
    finding *f = &list->at[at];
    finding_keep_examples(f, 0);
    sim_text_free(&f->cause);
    sim_text_free(&f->title);
    sim_text_free(&f->path);
    sim_text_free(&f->usual_path);
    sim_text_free(&f->earlier.story);
    sim_text_free(&f->surprise);
    sim_text_free(&f->old_failure);
    sim_text_free(&f->modes);
    for (build_side side = 0; side < BUILDS; side++)
        files_list_free(&f->shows[side]);
    for (size_t kind = 0; kind < MIXED_KINDS; kind++)
        sim_text_free(&f->known_as[kind]);
    memmove(f, &list->at[--list->n], sizeof *f);
}

void findings_free(finding_list *list)
{
    while (list->n)
        findings_remove(list, list->n - 1);
    free(list->at);
    *list = (finding_list){0};
}
