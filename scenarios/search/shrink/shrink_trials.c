/* shrink_trials.c - runs the shrinker's candidates, and decides which of them becomes the best
 * text (see shrink_trials.h).
 *
 * shrink_adopt_below() asks the cheap questions first:
 *   1. Was this text refused before, or does it drop a line that must stay?  That needs no run.
 *   2. Does it fail as the best text does, and what does it cost?  That needs one or two.
 *   3. If it is cheap enough: does it keep its grade, its broken rule, its reason, and its
 *      independence of the seed?  All but the grade may need further runs. */
#include "scenarios/search/shrink/shrink_trials.h"
#include "scenarios/search/flat_text.h"
#include "scenarios/search/generate/random_run.h"
#include "scenarios/search/scripts/reduction.h"
#include "scenarios/search/shrink/text_cost.h"
#include "scenarios/search/story.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

enum {
    EVENTS_PER_TRIAL = 50, /* charged for parsing and booting */
    HANGS_MAX = 20,        /* each takes the engine's whole timeout */
    ENDLESS_DISCOUNT = 8,  /* each trial that still circles runs up to the limit of events */
    /* A candidate is given up after twice the events of the best text, and this many more. */
    EVENTS_SLACK = 1000,
    REFUSALS = 4096, /* a refusal replaces the one in its slot */
    /* These two are multiplied by the patience. */
    HASTY_TIMEOUTS = 2,
    HASTY_DELIVERIES = 80,
};

static const uint64_t refused =
    UINT64_MAX; /* the cost of a text that does not fail as it should */

/* ---- the state --------------------------------------------------------------------------- */

void shrink_free(shrinker *s)
{
    scenario_editor_free(&s->best);
    sim_text_free(&s->candidate);
    sim_text_free(&s->haste.confirmed.text);
    shrink_forget_refusals(s);
}

void shrink_save(const shrinker *s, shrink_state *out)
{
    sim_text_set(&out->text, s->best.text);
    out->verdict = s->verdict;
    out->outline = s->outline;
    out->cost = s->cost;
}

void shrink_restore(shrinker *s, const shrink_state *state)
{
    scenario_editor_read(&s->best, state->text.at);
    s->verdict = state->verdict;
    s->outline = state->outline;
    s->cost = state->cost;
}

void shrink_forget_refusals(shrinker *s)
{
    free(s->refusals);
    s->refusals = NULL;
}

/* The first candidate is the job's text, which has nothing to be compared with. */
static bool has_best(const shrinker *s)
{
    return s->best.text != NULL;
}

/* ---- trials ------------------------------------------------------------------------------ */

bool shrink_has_budget(const shrinker *s)
{
    if (s->effort == UINT64_MAX)
        return true;
    return s->spent < s->effort && !(s->job->is_late && s->job->is_late(s->job->self));
}

void shrink_run_trial(shrinker *s, const search_trial *trial, search_verdict *out)
{
    search_trial own = *trial;
    /* Any other cause is refused, so it need not be found. */
    own.ignores_steps = has_best(s) && !s->verdict.is_unsafe_step;
    s->job->judge(&own, out);
    if (out->hung)
        s->spent += s->job->effort / HANGS_MAX;
    else if (out->endless)
        s->spent += (out->events / ENDLESS_DISCOUNT) + EVENTS_PER_TRIAL;
    else
        s->spent += out->events + EVENTS_PER_TRIAL;
}

/* A candidate should take about as long as the best text.  But the length of a run that has
 * ended its process is unknown, and that leaves no last line in its outline. */
static uint64_t events_max_of_candidate(const shrinker *s)
{
    const uint64_t likely = (2 * s->verdict.events) + EVENTS_SLACK;
    if (s->waits_longer || !s->outline.last_line)
        return s->events_max;
    return s->events_max < likely ? s->events_max : likely;
}

/* Shortens a trial of the candidate (shrink_haste.c).  `text` holds its text afterwards. */
static void hasten(const shrinker *s, search_trial *trial, sim_text *text)
{
    assert(is_hasty(s));
    trial->is_hasty = true;
    if (s->verdict.endless) {
        trial->settle_limit = HASTY_DELIVERIES * s->haste.patience;
        return;
    }
    scenario_editor e = {0};
    scenario_editor_read(&e, trial->text);
    const scenario_parsed_line *last = &e.lines[e.n ? e.n - 1 : 0];
    const scenario_part *limit = scenario_find_part(last, SCENARIO_PART_DURATION);
    if (last->head.role == SCENARIO_ROLE_CHECKED_WAIT && limit) {
        const sim_us timeout = scenario_config(s->best.parsed)->options.election_timeout.high;
        sim_text duration = {0};
        sim_text_us(&duration, timeout * HASTY_TIMEOUTS * s->haste.patience);
        scenario_write_with_variant(&e, last, limit->first, limit->end, duration.at, text);
        trial->text = text->at;
        sim_text_free(&duration);
    }
    scenario_editor_free(&e);
}

void shrink_judge(shrinker *s, search_outline *outline, search_verdict *out)
{
    search_trial trial = {.text = s->candidate.at,
                          .bugs = s->job->bugs,
                          .events_max = events_max_of_candidate(s),
                          .outline = outline,
                          .grades = s->job->keeps_grade};
    /* A grade can cost more than its run, and another cause is refused anyway. */
    if (s->verdict.result == VERDICT_STUCK)
        trial.graded_cause = sim_hash_string(s->verdict.cause);
    search_outline_clear(outline);
    sim_text shortened = {0};
    if (is_hasty(s))
        hasten(s, &trial, &shortened);
    shrink_run_trial(s, &trial, out);
    sim_text_free(&shortened);
}

/* The fixed engine runs on past the failure, so its run may be far longer. */
static void judge_with_fixed_engine(shrinker *s, search_verdict *out)
{
    const search_trial trial = {.text = s->candidate.at,
                                .bugs = s->job->bugs,
                                .without_bugs = true,
                                .events_max = s->events_max};
    shrink_run_trial(s, &trial, out);
}

bool shrink_fails_with_other_seeds(shrinker *s, const char *text, const search_verdict *verdict)
{
    const uint64_t own = scenario_config(s->best.parsed)->seed;
    sim_text seeded = {0};
    bool fails = true;
    for (uint32_t i = 0; i < SCRIPT_OTHER_SEEDS && fails; i++) {
        search_verdict other;
        sim_text_clear(&seeded);
        search_write_with_seed(text, search_other_seed(own, i), &seeded);
        shrink_run_trial(s,
                         &(search_trial){.text = seeded.at,
                                         .bugs = s->job->bugs,
                                         .events_max = s->events_max},
                         &other);
        fails = strcmp(other.cause, verdict->cause) == 0;
    }
    sim_text_free(&seeded);
    return fails;
}

/* ---- what a candidate must keep ---------------------------------------------------------- */

/* Time may flow only in a last `never`, which must fail at once.  A preset would hide steps. */
static bool candidate_stays_scripted(shrinker *s, const search_outline *outline,
                                     const search_verdict *verdict)
{
    if (!s->is_scripted)
        return true;
    if (scenario_find_line(s->candidate.at, SCENARIO_PRESETS_LEADER) &&
        !scenario_find_class(&s->best, SCENARIO_PRESETS_LEADER))
        return false;
    for (const char *line = s->candidate.at; *line; line = strchr(line, '\n') + 1)
        if (scenario_head_of(line).role == SCENARIO_ROLE_WAIT)
            return false;
    if (verdict->result == VERDICT_UNMET && outline->last_us)
        return false;
    return shrink_fails_with_other_seeds(s, s->candidate.at, verdict);
}

static bool candidate_keeps_reason(shrinker *s)
{
    if (s->proof == REASON_NONE)
        return true;
    const search_trial trial = {
        .text = s->candidate.at, .bugs = s->job->bugs, .keeps_reason = &s->reason};
    search_verdict verdict = {0};
    shrink_run_trial(s, &trial, &verdict);
    return verdict.reason == s->proof;
}

/* A hasty trial shows neither a grade nor a rule, so these wait for the next whole one. */
static bool candidate_keeps_bug(shrinker *s, const search_verdict *verdict)
{
    if (!has_best(s) || is_hasty(s))
        return true;
    if (verdict->grade != s->verdict.grade)
        return false;
    if (!s->job->keeps_rules)
        return true;
    search_verdict traced;
    shrink_run_trial(s,
                     &(search_trial){.text = s->candidate.at,
                                     .bugs = s->job->bugs,
                                     .finds_guilty_step = true,
                                     .finds_rules = true},
                     &traced);
    return traced.guilty.rules & s->job->keeps_rules;
}

/* Each of these may need further runs, so it stops at the first no. */
static bool passes_further_trials(shrinker *s, const search_outline *outline,
                                  const search_verdict *verdict)
{
    if (!candidate_keeps_bug(s, verdict))
        return false;
    if (!candidate_keeps_reason(s))
        return false;
    return candidate_stays_scripted(s, outline, verdict);
}

/* ---- results ----------------------------------------------------------------------------- */

uint64_t shrink_result_cost(const shrinker *s)
{
    enum { RANKS_PER_COST = 8 }; /* so that a duration only decides among similar texts */
    uint64_t cost = s->cost + (s->verdict.misses_no_write ? COST_HIDDEN_HARM : 0);
    for (size_t i = s->best.setup_n; i < s->best.n; i++) {
        const sim_us duration = search_advance_of(line_at(s, i));
        if (duration)
            cost += COST_HIDDEN_STEPS + (search_duration_rank(duration) / RANKS_PER_COST);
    }
    return cost;
}

bool shrink_is_beaten(const shrinker *s)
{
    return s->job->rival_cost && shrink_result_cost(s) >= s->job->rival_cost;
}

static void write_story(const shrinker *s, sim_text *story)
{
    if (shrink_is_beaten(s)) {
        sim_text_set(story, "");
        return;
    }
    search_outline outline = s->outline;
    if (!*outline.failure)
        search_name_verdict(&outline, &s->verdict);
    sim_text_clear(story);
    search_write_story(s->best.text, &outline, story);
}

void shrink_report(shrinker *s)
{
    if (s->spells_out || is_hasty(s))
        return;
    if (s->job->story)
        write_story(s, s->job->story);
    /* A reason may be wanted but unknown, as when a command has passed its limit of events. */
    const bool wants_reason =
        s->job->keeps_reason && s->verdict.result == VERDICT_UNMET && !s->is_scripted;
    s->verdict.reason = wants_reason && !s->proof ? REASON_UNVERIFIED : s->proof;
    s->verdict.is_scripted = s->is_scripted;
    s->job->improved(s->job->self, s->best.text, &s->verdict, shrink_result_cost(s));
}

/* ---- adopting a candidate ---------------------------------------------------------------- */

/* Without its low limit, a circle of messages takes a hundred times as long. */
static bool drops_needed_limit(const shrinker *s)
{
    return s->verdict.endless && scenario_find_class(&s->best, SCENARIO_LIMITS_SETTLE) &&
           !scenario_find_line(s->candidate.at, SCENARIO_LIMITS_SETTLE);
}

static bool fails_like(const search_verdict *own, const search_verdict *best)
{
    if (strcmp(own->cause, best->cause) != 0)
        return false;
    /* An edit must not bring a fault that Raft need not survive. */
    if ((own->unfair_line && !best->unfair_line) ||
        (own->excuse && own->excuse != best->excuse))
        return false;
    /* Without `option build old`, for example, an upgrade could turn into a rollback. */
    if (sim_count(own->rolled_back) > sim_count(best->rolled_back))
        return false;
    /* Most lines also fail without a majority, but that is another reason. */
    return own->quorum >= best->quorum;
}

/* Runs the candidate.  Returns its cost, or `refused`. */
static uint64_t cost_of_candidate(shrinker *s, search_outline *outline, search_verdict *verdict)
{
    shrink_judge(s, outline, verdict);
    const bool fails = verdict->result == VERDICT_UNMET || search_is_finding(verdict->result);
    if (!fails || (s->shows_harm && verdict->misses_no_write))
        return refused;
    if (has_best(s) && !fails_like(verdict, &s->verdict))
        return refused;

    uint64_t cost = search_text_cost(s->candidate.at);
    if (verdict->skipped_n)
        cost += COST_SKIPPED;
    /* An `elect` whose candidate is stopped fails and is skipped, although it has done its
     * part. `timeout` and `settle` tell the reader the truth. */
    if (verdict->skipped_n && outline->stops_n)
        cost += COST_COMMAND;
    if (s->planted) {
        search_verdict fixed = {0};
        judge_with_fixed_engine(s, &fixed);
        if (fixed.skipped_n > verdict->skipped_n)
            cost += COST_SKIPPED_WHEN_FIXED;
        if (fixed.result != VERDICT_PASSED)
            cost += COST_FAILS_WHEN_FIXED;
    }
    return cost;
}

static bool has_row(const char *text, size_t len, scenario_span row)
{
    for (const char *at = text; at + row.len <= text + len; at += strcspn(at, "\n") + 1)
        if (memcmp(at, row.at, row.len) == 0)
            return true;
    return false;
}

/* The options of a starting scenario are a team's settings, so its findings have them too. */
static bool drops_option_of_start(const shrinker *s)
{
    if (!s->job->starts_n)
        return false;
    for (size_t i = 0; i < s->best.setup_n; i++) {
        const scenario_parsed_line *line = line_at(s, i);
        if (line->head.role != SCENARIO_ROLE_OPTION || line->head.classes & SCENARIO_WAIVES ||
            has_row(s->candidate.at, s->candidate.len, line->row))
            continue;
        for (uint32_t k = 0; k < s->job->starts_n; k++)
            if (has_row(s->job->starts[k].text.at, s->job->starts[k].setup_end, line->row))
                return true;
    }
    return false;
}

bool shrink_adopt_below(shrinker *s, uint64_t limit)
{
    if (!s->refusals)
        s->refusals = sim_alloc(REFUSALS * sizeof *s->refusals);
    const uint64_t hash = sim_hash_final(sim_hash_bytes(0, s->candidate.at, s->candidate.len));
    shrink_refusal *refusal = &s->refusals[hash % REFUSALS];
    const bool was_refused = refusal->hash == hash && refusal->cost >= limit;
    if (was_refused || drops_needed_limit(s) || drops_option_of_start(s))
        return false;
    search_verdict verdict;
    search_outline outline;
    uint64_t cost = cost_of_candidate(s, &outline, &verdict);
    if (cost < limit && !passes_further_trials(s, &outline, &verdict))
        cost = refused;
    if (cost >= limit) {
        *refusal = (shrink_refusal){hash, cost};
        return false;
    }
    scenario_editor_read(&s->best, s->candidate.at);
    s->verdict = verdict;
    s->outline = outline;
    s->cost = cost;
    shrink_report(s);
    return true;
}

bool shrink_try_candidate(shrinker *s)
{
    if (s->keeps_sections)
        search_drop_empty_sections(&s->candidate);
    if (!shrink_has_budget(s) || search_text_cost(s->candidate.at) >= s->cost)
        return false;
    return shrink_adopt_below(s, s->cost);
}

bool shrink_try_same_cost(shrinker *s)
{
    return shrink_has_budget(s) && shrink_adopt_below(s, s->cost + 1);
}

/* ---- making candidates ------------------------------------------------------------------- */

bool shrink_is_kept_section(const shrinker *s, size_t at)
{
    return s->keeps_sections && role_at(s, at) == SCENARIO_ROLE_SECTION;
}

void shrink_splice(shrinker *s, size_t from, size_t to, const char *lines)
{
    sim_text_clear(&s->candidate);
    scenario_copy_rows(&s->best, 0, from, &s->candidate);
    sim_text_put(&s->candidate, lines);
    scenario_copy_rows(&s->best, to, s->best.n, &s->candidate);
}

void shrink_copy_best(shrinker *s)
{
    shrink_splice(s, 0, 0, "");
}

void shrink_reword(shrinker *s, size_t at, uint32_t first, uint32_t end, const char *words)
{
    sim_text_clear(&s->candidate);
    scenario_write_with_variant(&s->best, line_at(s, at), first, end, words, &s->candidate);
}

void shrink_respell(shrinker *s, size_t at, uint32_t word, scenario_span piece,
                    const char *text)
{
    const scenario_span whole = scenario_words(line_at(s, at), word, word + 1);
    const char *rest = piece.at + piece.len;
    assert(whole.at < piece.at && rest < whole.at + whole.len);
    sim_text changed = sim_text_formatted("%.*s%s%.*s", (int)(piece.at - whole.at), whole.at,
                                          text, (int)(whole.at + whole.len - rest), rest);
    shrink_reword(s, at, word, word + 1, changed.at);
    sim_text_free(&changed);
}

void shrink_reword_as_advance(shrinker *s, size_t at, sim_us duration)
{
    sim_text line = {0};
    search_write_advance(duration, &line);
    line.at[--line.len] = '\0'; /* without its newline */
    shrink_reword(s, at, 0, line_at(s, at)->words_n, line.at);
    sim_text_free(&line);
}

bool shrink_try_replace(shrinker *s, size_t from, size_t n, const char *text)
{
    if (from + n > s->best.n || !shrink_has_budget(s))
        return false;
    sim_text_clear(&s->candidate);
    scenario_copy_rows(&s->best, 0, from, &s->candidate);
    sim_text_put(&s->candidate, text);
    for (size_t i = from; i < from + n; i++)
        if (shrink_is_kept_section(s, i))
            scenario_copy_rows(&s->best, i, i + 1, &s->candidate);
    scenario_copy_rows(&s->best, from + n, s->best.n, &s->candidate);
    return shrink_try_candidate(s);
}
