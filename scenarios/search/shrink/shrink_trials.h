/* shrink_trials.h - what the passes of shrinker.c share: the best text so far, candidates that
 * are made from it, and their trials within the budget.
 *
 * A "candidate" is an edited copy of the best text, and a "trial" runs it.  As a rule, it is
 * "adopted" as the new best if it fails for the same cause and has a lower "cost", which says
 * how hard a text is to read (text_cost.h).  The "fixed engine" is the same engine without the
 * planted bugs. */
#ifndef SCENARIOS_SEARCH_SHRINK_SHRINK_TRIALS_H
#define SCENARIOS_SEARCH_SHRINK_SHRINK_TRIALS_H
#include "scenarios/lang/editor.h"
#include "scenarios/search/outline.h"
#include "scenarios/search/reason.h"
#include "scenarios/search/shrink/shrinker.h"

#include <assert.h>

enum {
    SHRINK_SHORT_LINES = 16, /* a text up to this length counts as short */
    SHRINK_LINE_BYTES = 96,
};

/* A copy of the best text, to which the shrinker can go back. */
typedef struct shrink_state {
    sim_text text;
    search_verdict verdict;
    search_outline outline;
    uint64_t cost;
} shrink_state;

typedef struct shrink_refusal {
    uint64_t hash; /* of a candidate; 0: the slot is free */
    uint64_t cost; /* that its trial has shown; UINT64_MAX: it does not fail as it should */
} shrink_refusal;

/* See shrink_haste.c. */
typedef struct shrink_haste {
    uint32_t patience;      /* 0: trials run to their end */
    uint32_t refuted;       /* the greatest patience with which a prediction was wrong */
    shrink_state confirmed; /* the latest text that has had a whole trial */
    uint64_t confirmed_at;  /* the events that were spent by then */
} shrink_haste;

typedef struct shrinker {
    const search_shrink_job *job;
    scenario_editor best;
    sim_text candidate;
    search_verdict verdict;   /* of best */
    search_outline outline;   /* of best */
    uint64_t cost;            /* of best */
    uint64_t spent, effort;   /* events charged so far, and their limit; UINT64_MAX: none */
    uint64_t events_max;      /* of any trial; 0: no limit */
    shrink_refusal *refusals; /* so that no candidate runs twice */
    shrink_haste haste;
    bool keeps_sections;
    bool spells_out;   /* best is tentative, and must not get an `advance` again */
    bool is_scripted;  /* best needs neither time nor a seed, and that must stay so */
    bool waits_longer; /* the candidate may take many times the events of best */
    bool shows_harm;   /* a stale read must miss a write */
    /* There are planted bugs, and no reason is kept.  A run without them then steers a finding,
     * whose original may fail there too, toward a text that passes once the bug is fixed. */
    bool planted;
    search_reason_proof proof; /* of `reason`; REASON_NONE: none is kept */
    search_reason reason;
} shrinker;

static inline const scenario_parsed_line *line_at(const shrinker *s, size_t at)
{
    assert(at <= s->best.n);
    return &s->best.lines[at];
}

static inline scenario_role role_at(const shrinker *s, size_t at)
{
    return line_at(s, at)->head.role;
}

static inline bool has_class(const shrinker *s, size_t at, uint32_t classes)
{
    return line_at(s, at)->head.classes & classes;
}

/* The N of `cluster N`, or 0 if the nodes have names. */
static inline uint32_t count_nodes(const shrinker *s)
{
    const scenario_parsed_line *line = scenario_find_class(&s->best, SCENARIO_NAMES_NODES);
    return line ? line->head.number : 0;
}

static inline bool is_hasty(const shrinker *s)
{
    return s->haste.patience != 0;
}

/* ---- shrink_trials.c --------------------------------------------------------------------- */

void shrink_free(shrinker *s);
void shrink_save(const shrinker *s, shrink_state *out);
void shrink_restore(shrinker *s, const shrink_state *state);
/* Call this when trials begin to judge in another way. */
void shrink_forget_refusals(shrinker *s);
bool shrink_has_budget(const shrinker *s);
/* Runs it, and charges the budget. */
void shrink_run_trial(shrinker *s, const search_trial *trial, search_verdict *out);
/* Runs the candidate, in haste if the shrinker has that. */
void shrink_judge(shrinker *s, search_outline *outline, search_verdict *out);
/* Whether the text has the cause of that verdict with each of SCRIPT_OTHER_SEEDS seeds. */
bool shrink_fails_with_other_seeds(shrinker *s, const char *text,
                                   const search_verdict *verdict);
/* An `advance` lets many other lines go, so it is cheap while shrinking.  Among results, one
 * that shows its steps is better, and then one that takes less time. */
uint64_t shrink_result_cost(const shrinker *s);
/* Whether the best text would lose against the job's rival. */
bool shrink_is_beaten(const shrinker *s);
/* Passes the best text on, unless it is tentative. */
void shrink_report(shrinker *s);
/* Makes the candidate the best if it has the same cause and costs less than `limit`. */
bool shrink_adopt_below(shrinker *s, uint64_t limit);
/* The same below the cost of the best text, if the budget allows a trial. */
bool shrink_try_candidate(shrinker *s);
/* For an edit that only saves time. */
bool shrink_try_same_cost(shrinker *s);
/* A user's section goes only with its last command. */
bool shrink_is_kept_section(const shrinker *s, size_t at);
/* Makes the candidate a copy of the best text. */
void shrink_copy_best(shrinker *s);
/* Makes the candidate: the best text with the lines from `from` up to `to` replaced. */
void shrink_splice(shrinker *s, size_t from, size_t to, const char *lines);
/* The same with the words of one line from `first` up to `end` replaced. */
void shrink_reword(shrinker *s, size_t at, uint32_t first, uint32_t end, const char *words);
/* The same with a piece of one word replaced.  `word` is in quotes. */
void shrink_respell(shrinker *s, size_t at, uint32_t word, scenario_span piece,
                    const char *text);
void shrink_reword_as_advance(shrinker *s, size_t at, sim_us duration);
/* Tries the best text with `n` lines replaced. */
bool shrink_try_replace(shrinker *s, size_t from, size_t n, const char *text);

/* ---- shrink_haste.c ---------------------------------------------------------------------- */

/* Makes trials hasty if the best text is stuck, and that saves much. */
void shrink_hurry(shrinker *s);
/* Gives the best text a whole trial, once the hasty ones have cost several of these.  The best
 * text may be a longer one afterwards. */
void shrink_confirm_if_due(shrinker *s);
/* The same at once.  True: it has stood, and trials are no longer hasty. */
bool shrink_end_haste(shrinker *s);

/* ---- shrink_luck.c ----------------------------------------------------------------------- */

/* True: the best text is now a script.  `original_line` is where the job's text fails. */
bool shrink_remove_luck(shrinker *s, uint32_t original_line);

/* ---- shrink_writes.c --------------------------------------------------------------------- */

void shrink_simplify_load(shrinker *s);
void shrink_simplify_writes(shrinker *s);
void shrink_add_missed_write(shrinker *s);

/* ---- shrink_cuts.c ----------------------------------------------------------------------- */

typedef bool shrink_line_test(const shrinker *s, size_t at);
/* Removes all lines that pass the test, in one trial. */
bool shrink_try_without_all(shrinker *s, shrink_line_test *belongs);
/* The same, or else as many of them as it can. */
void shrink_remove_group(shrinker *s, shrink_line_test *belongs);
/* Removes the lines on whose events a violation does not depend. */
void shrink_cut_unrelated(shrinker *s);
/* Replaces as long a beginning as it can with the election of its last leader. */
void shrink_cut_history(shrinker *s);
/* Replaces stretches of commands with a single one that does the same. */
void shrink_summarize(shrinker *s);
/* The same with commands that do something else.  That rarely helps, so it is tried only if the
 * text is still too long to read, and most of the budget is left. */
void shrink_guess(shrinker *s);

#endif
