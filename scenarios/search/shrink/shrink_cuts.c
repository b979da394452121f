/* shrink_cuts.c - the shrinker's large cuts, each of which removes many lines in one trial. */
#include "scenarios/search/flat_text.h"
#include "scenarios/search/shrink/shrink_trials.h"

#include <stdio.h>

/* ---- groups of lines --------------------------------------------------------------------- */

static size_t count_group(const shrinker *s, shrink_line_test *belongs, size_t from, size_t to)
{
    size_t n = 0;
    for (size_t at = from; at < to; at++)
        n += belongs(s, at);
    return n;
}

static bool try_without(shrinker *s, shrink_line_test *belongs, size_t from, size_t to)
{
    sim_text_clear(&s->candidate);
    for (size_t at = 0; at < s->best.n; at++)
        if (at < from || at >= to || !belongs(s, at))
            scenario_copy_rows(&s->best, at, at + 1, &s->candidate);
    return count_group(s, belongs, from, to) && shrink_try_candidate(s);
}

bool shrink_try_without_all(shrinker *s, shrink_line_test *belongs)
{
    return try_without(s, belongs, 0, s->best.n);
}

/* The later half comes first, so that the positions of the earlier one stay valid. */
static void remove_between(shrinker *s, shrink_line_test *belongs, size_t from, size_t to)
{
    const size_t n = count_group(s, belongs, from, to);
    if (try_without(s, belongs, from, to) || n < 2)
        return;
    size_t middle = from;
    for (size_t before = 0; before < n / 2; middle++)
        before += belongs(s, middle);
    remove_between(s, belongs, middle, to);
    remove_between(s, belongs, from, middle < s->best.n ? middle : s->best.n);
}

void shrink_remove_group(shrinker *s, shrink_line_test *belongs)
{
    remove_between(s, belongs, 0, s->best.n);
}

/* ---- the history ------------------------------------------------------------------------- */

/* The leader with which an episode may begin at this line, or 0.  Only the first lines of a
 * long text have facts.  For the others, it guesses that the last known leader is still there.
 */
static sim_id calm_leader_at(const shrinker *s, size_t at)
{
    const search_line_facts *facts = &s->outline.lines;
    if (at >= SEARCH_FACT_LINES_MAX && facts->n == SEARCH_FACT_LINES_MAX)
        return facts->at[SEARCH_FACT_LINES_MAX - 1].leader;
    const search_line_fact *fact = search_line_fact_at(facts, at);
    return fact && fact->is_calm ? fact->leader : 0;
}

/* A random run is a series of episodes, and most failures need only the last one or two.  An
 * episode begins where a leader has nothing in flight.  The short remainders come first,
 * because their trials are cheap, and each is a third longer than the one before. */
void shrink_cut_history(shrinker *s)
{
    const size_t first = s->best.setup_n;
    if (!count_nodes(s) || scenario_find_class(&s->best, SCENARIO_PRESETS_LEADER))
        return;
    size_t tried = 0; /* the lines of the latest remainder */
    for (size_t at = s->best.n; at-- > first + 1;) {
        const sim_id leader = calm_leader_at(s, at);
        const size_t left = s->best.n - at;
        if (!leader || line_at(s, at - 1)->depth || 3 * left < 4 * tried)
            continue;
        char line[SCENARIO_EDIT_BYTES];
        (void)snprintf(line, sizeof line, "preset elected n%u\n", (unsigned)leader);
        if (shrink_try_replace(s, first, at - first, line))
            return;
        tried = left;
    }
}

/* ---- what the failure does not depend on ------------------------------------------------- */

static bool is_unrelated(const shrinker *s, size_t at)
{
    const search_line_fact *fact = search_line_fact_at(&s->outline.lines, at);
    return at >= s->best.setup_n && at + 1 < s->best.n && fact && fact->is_unrelated;
}

/* Faults, repairs, elections and deliveries often matter by what they prevent or clear away,
 * which no dependency shows. */
static bool is_unrelated_input(const shrinker *s, size_t at)
{
    const scenario_role role = role_at(s, at);
    return is_unrelated(s, at) && role != SCENARIO_ROLE_FAULT && role != SCENARIO_ROLE_REPAIR &&
           role != SCENARIO_ROLE_ELECTION && !s->outline.lines.at[at].delivers;
}

/* The question takes a run of its own, so it pays only for a long text.  An engine that
 * crashes may take the trace with it. */
void shrink_cut_unrelated(shrinker *s)
{
    enum { LINES_MIN = 24 };
    if (s->verdict.result != VERDICT_VIOLATION || s->outline.is_difference ||
        s->best.n - s->best.setup_n < LINES_MIN || !shrink_has_budget(s))
        return;
    search_outline found;
    search_verdict verdict;
    search_outline_clear(&found);
    shrink_run_trial(s,
                     &(search_trial){.text = s->best.text,
                                     .bugs = s->job->bugs,
                                     .outline = &found,
                                     .finds_guilty_step = true},
                     &verdict);
    for (uint32_t i = 0; i < found.lines.n && i < s->outline.lines.n; i++)
        s->outline.lines.at[i].is_unrelated = found.lines.at[i].is_unrelated;
    if (!shrink_try_without_all(s, is_unrelated))
        shrink_try_without_all(s, is_unrelated_input);
}

/* ---- summaries --------------------------------------------------------------------------- */

static bool try_with_each(shrinker *s, size_t from, size_t n, const char *verb, sim_set nodes)
{
    for (sim_id id = 0; (id = sim_next(nodes & sim_first_nodes(count_nodes(s)), id));) {
        char line[SCENARIO_EDIT_BYTES];
        (void)snprintf(line, sizeof line, "%s n%u\n", verb, (unsigned)id);
        if (shrink_try_replace(s, from, n, line))
            return true;
    }
    return false;
}

static bool has_role_in(const shrinker *s, size_t from, size_t n, scenario_role role)
{
    for (size_t at = from; at < from + n; at++)
        if (role_at(s, at) == role)
            return true;
    return false;
}

/* The nodes that the faults of a stretch name, or all for a fault that names none. */
static sim_set victims_of(const shrinker *s, size_t from, size_t n)
{
    sim_set victims = 0;
    for (size_t at = from; at < from + n; at++) {
        const scenario_parsed_line *line = line_at(s, at);
        if (line->head.role != SCENARIO_ROLE_FAULT || scenario_stops_thread(line->head))
            continue;
        sim_set named = 0;
        for (const scenario_part *p = line->parts; p < line->parts + line->parts_n; p++)
            if (p->kind == SCENARIO_PART_NODE && p->value && p->value <= SIM_NODES_MAX)
                named |= sim_one((sim_id)p->value);
        victims |= named ? named : ~(sim_set)0;
    }
    return victims;
}

/* Tries the commands that do what the stretch has done.  Only an election can stand in for a
 * request, because it adds an entry too. */
static bool try_summary(shrinker *s, size_t from, size_t n)
{
    if (from + n > s->best.n || shrink_is_kept_section(s, from))
        return false;
    const search_line_fact did = search_line_facts_sum(&s->outline.lines, from, n);
    const bool is_plain = !has_role_in(s, from, n, SCENARIO_ROLE_REQUEST);
    return (is_plain && did.delivers && shrink_try_replace(s, from, n, "settle\n")) ||
           (from == s->best.setup_n &&
            try_with_each(s, from, n, "preset elected", did.elected)) ||
           try_with_each(s, from, n, "elect", did.elected) ||
           (is_plain && try_with_each(s, from, n, "timeout", did.campaigned)) ||
           (is_plain && try_with_each(s, from, n, "isolate", victims_of(s, from, n))) ||
           (is_plain && did.campaigned && n > 1 && !s->spells_out &&
            shrink_try_replace(s, from, n, "advance 1s\n"));
}

/* An election or a second of time can also reach the failure in another way. */
static bool try_other_way(shrinker *s, size_t from, size_t n)
{
    return n > 1 && !shrink_is_kept_section(s, from) &&
           (shrink_try_replace(s, from, n, "advance 1s\n") ||
            try_with_each(s, from, n, "elect", ~(sim_set)0));
}

static void replace_stretches(shrinker *s, bool (*try)(shrinker *s, size_t from, size_t n))
{
    enum { STRETCH_MAX = 5 };
    for (size_t from = s->best.setup_n; from < s->best.n && shrink_has_budget(s); from++)
        for (size_t n = STRETCH_MAX; n && !try(s, from, n);)
            n--;
}

void shrink_summarize(shrinker *s)
{
    replace_stretches(s, try_summary);
}

void shrink_guess(shrinker *s)
{
    enum { READABLE_COMMANDS = 12 };
    if (!s->spells_out && s->spent < s->job->effort / 4 &&
        search_count_commands(s->best.text) > READABLE_COMMANDS)
        replace_stretches(s, try_other_way);
}
