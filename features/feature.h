/* feature.h - what Raft and the simulator can do, as data.
 *
 * A feature is `primary.branch`, defined by features/PRIMARY/BRANCH.md (a dot in a branch
 * is a folder): the first line is the short description, which may be a heading, then `cite:`
 * lines, a blank line, and the narrative.  Both texts stay Markdown here; only the code that
 * writes HTML pages parses them (tools/wavetank/docs/markdown.h).  The caller reads the files and
 * adds them to the registry, which then finds the feature nearest to a misspelt name, and makes
 * the tree, the matrix and the list of untested features.
 *
 * Ownership: the registry copies what it is given. */
#ifndef FEATURES_FEATURE_H
#define FEATURES_FEATURE_H
#include "sim/base/arena.h"
#include "sim/base/text.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct feature {
    const char *name;             /* "leader_election.all_yes_votes.with_pre_vote" */
    const char *primary, *branch; /* "leader_election", "all_yes_votes.with_pre_vote" */
    const char *path;             /* as it was given */
    const char *summary;          /* the first line, without the marks of a heading */
    const char *const *cites;
    uint32_t cites_n;
    const char *narrative; /* paragraphs, as written */
} feature;

typedef struct feature_registry feature_registry;

/* What is wrong in a feature file, or in how scenarios name features. */
typedef struct feature_problem {
    const char *path; /* the file, or "" */
    uint32_t line;    /* 0: the whole file */
    const char *text, *hint;
} feature_problem;

feature_registry *feature_registry_new(void);
void feature_registry_free(feature_registry *r);

/* The title in YAML front matter, which replaces a missing heading.  The receiver frees both
 * texts. */
typedef struct feature_title {
    sim_text text;    /* one line; empty: there is no title */
    sim_text mistake; /* empty: there is none */
    uint32_t line;    /* of the mistake, from 1 */
    const char *hint; /* static */
} feature_title;
typedef feature_title feature_title_reader(const char *yaml, size_t len);
/* Without a reader, front matter is only skipped.  So this library needs no YAML parser. */
void feature_registry_set_title_reader(feature_registry *r, feature_title_reader *read);

/* Adds a file in UTF-8.  path is relative to the features folder
 * ("leader_election/re_election.md"); false with a problem added when its form is wrong. */
bool feature_registry_add(feature_registry *r, const char *path, const char *text, size_t len);
/* Records a file whose text could not be decoded.  Always false. */
bool feature_registry_add_problem(feature_registry *r, feature_problem p);
/* Records a file that could not be read. */
void feature_registry_add_unreadable(feature_registry *r, const char *path, const char *why);
/* Adds a copy of another registry's feature, whose name this one must not have. */
void feature_registry_borrow(feature_registry *r, const feature *f);
/* To be called after adding files, before the next look-up: sorts. */
void feature_registry_seal(feature_registry *r);
/* The folder whose files are not all added yet, or NULL. The registry only keeps a copy. */
void feature_registry_set_unread(feature_registry *r, const char *folder);
const char *feature_registry_unread(const feature_registry *r);

const feature *feature_find(const feature_registry *r, const char *name);
const char *feature_nearest(const feature_registry *r, const char *name);
const feature *feature_list(const feature_registry *r, uint32_t *n); /* by name */
const feature_problem *feature_problems(const feature_registry *r, uint32_t *n);
/* The problem of the file that was meant to define this name, or NULL. */
const feature_problem *feature_problem_of(const feature_registry *r, const char *name);
/* "features/tcp/blip.md:2: the citation is empty".  It lives as long as the registry. */
const char *feature_problem_text(feature_registry *r, const feature_problem *p);

/* Adds the scenario unless it is there; returns its number. */
uint32_t feature_scenario(feature_registry *r, const char *scenario);
/* The scenario tests the feature, or uses it. */
void feature_use(feature_registry *r, const char *scenario, const char *name, bool tests);

void feature_tree(const feature_registry *r, bool colour, sim_text *out);
void feature_matrix(const feature_registry *r, bool colour, sim_text *out);
void feature_show(const feature *f, sim_text *out);
/* The scenarios that test it, and those that use it, one a line; nothing when none does. */
void feature_show_scenarios(const feature_registry *r, const feature *f, sim_text *out);
/* Machine-readable: feature,scenario,relation (RFC 4180). */
void feature_matrix_csv(const feature_registry *r, sim_text *out);
/* Untested features and errors (a scenario that names no feature,
 * a name that is not defined, a file of the wrong form).  Returns how many of each. */
typedef struct feature_audit {
    uint32_t untested, errors;
} feature_audit;
feature_audit feature_check(const feature_registry *r, bool colour, sim_text *out);

#ifdef __cplusplus
}
#endif
#endif
