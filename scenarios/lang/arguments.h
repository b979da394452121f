/* arguments.h - one line's words, read from the left, and the few questions that the parse
 * functions of commands and conditions ask.
 *
 *     bool parse_crash(lang_parser *p, lang_args *out)
 *     {
 *         return lang_parse_nodes(p, &out->nodes) && lang_parse_done(p);
 *     }
 *
 * Always true: a function that returns false has reported the mistake, with its place. */
#ifndef SCENARIOS_LANG_ARGUMENTS_H
#define SCENARIOS_LANG_ARGUMENTS_H
#include "scenarios/lang/lang.h"

enum { LANG_OPTIONS_MAX = 64 };

struct lang_parser {
    scenario *s;
    sim_arena *arena; /* the scenario's */
    scenario_diagnostics *diags;
    const scenario_loader *loader;
    const scenario_features *features;
    const scenario_source *source; /* of a scenario_query, else NULL */
    bool any_fields;               /* the fields of messages are unknown, so none is refused */
    bool is_edited; /* the combination may name a `with` line that an edit has removed */
    bool reports_parts; /* for editor.h, which needs no steps */
    /* Parses another combination for its set-up.  NULL in that parser, which counts none. */
    scenario *(*parse_setup)(const lang_parser *p, const char *combination);
    /* The line at hand */
    lang_reading *reading; /* gets its parts, or is NULL */
    const lang_line *line;
    const lang_frame *frame;
    const lang_token *tokens;
    uint32_t n, at;
    const scenario_command_info *command;
    const scenario_command_info *condition; /* that is being read, or NULL */
    const scenario_group *conditions;       /* all rows, for one that names another */
    bool hints_forms; /* a mistake in this line without a hint of its own gets the forms */
    /* For hints/: what the line's mistake was about. */
    struct {
        const char *name;      /* that the hint suggests for the word in that column, or NULL */
        const char *otherwise; /* the hint if that name cannot stand there; "": none */
        uint32_t column;
        bool has_rival; /* another name is spelled almost like the word too */
    } similar;
    const char *general_hint; /* the last one that only lists forms or names */
    bool has_special_hint;    /* the mistake has another, which says more than an example */
    bool wants_quotes;
    bool has_final_hint;  /* no rewriting can improve it */
    bool has_broken_with; /* so its variable is unknown */
    const lang_token *unknown_request;
    const lang_token *unknown_node; /* which is not even like the name of one */
    const char *missing_spare; /* a node that later lines may name without another report */
    const lang_line *misspelled_block; /* its variables and its name are unknown */
    bool dry; /* a definition that nobody calls: its mistakes are reported, it does nothing */
    /* What was set up so far */
    const char **names; /* of the nodes, by id; [0] is "", a NULL follows the last */
    bool cluster_set,
        cluster_doubtful; /* doubtful: its line had a mistake; names are let pass */
    bool cluster_missed;  /* that was reported */
    bool acted, stopped;
    const lang_line *title_at, *about_at, *seed_at, *app_at, *engine_at, *cluster_at;
    const scenario *written;  /* of which the line is a draft (hints/), or NULL */
    const lang_line *members_at;                   /* the last `spare` or `learner` */
    const lang_line *options_at[LANG_OPTIONS_MAX]; /* by row of sim_option_table */
    sim_preset presets[SIM_NODES_MAX];
    const lang_line *preset_logs[SIM_NODES_MAX], *preset_votes_at[SIM_NODES_MAX];
    sim_set preset_terms, preset_votes;
    sim_site *sites;    /* those of the scenario's config */
    sim_set used_sites; /* a line has taken their nodes, so they cannot grow */
    struct lang_distance_line *distance_lines;
};

/* ---- mistakes ---------------------------------------------------------------------- */

/* Reports a mistake at the token (NULL: after the last word); returns false. */
bool lang_mistake(lang_parser *p, const lang_token *at, const char *hint, const char *format,
                  ...) __attribute__((format(printf, 4, 5)));
/* The same for a whole line. */
bool lang_mistake_line(lang_parser *p, const lang_line *line, const lang_frame *frame,
                       const char *hint, const char *format, ...)
    __attribute__((format(printf, 5, 6)));
/* "did you mean 'x'?" or otherwise. */
const char *lang_hint_nearest(lang_parser *p, const lang_token *t, const char *const *names,
                              size_t n, const char *otherwise);
const char *lang_hint_list(lang_parser *p, const char *lead, const char *const *names);
const char *lang_hint_forms(lang_parser *p);
/* A command or a query that the scenario's application understands: "put k v". */
const char *lang_app_example(lang_parser *p, bool is_query);
/* The place of the word among the names, which end with a NULL.  If it is none of them that is
 * reported: the complaint and the word, with the nearest name as a hint, or the lead and
 * all of them (NULL: the usage). */
bool lang_choose(lang_parser *p, const lang_token *t, const char *const *names, uint32_t *at,
                 const char *lead, const char *complaint, ...)
    __attribute__((format(printf, 6, 7)));
const char *lang_q(lang_parser *p, const lang_token *t); /* the word in quotes */
/* Words as a scenario would write them, with one blank between. */
const char *lang_join(sim_arena *a, const lang_token *tokens, uint32_t n);

/* For set-up that names nodes.  A missing cluster is reported once. */
bool lang_need_cluster(lang_parser *p);
/* False, with a mistake, if the scenario does not apply to its engine. */
bool lang_engine_can(lang_parser *p, const lang_token *at, sim_need need);

/* ---- words ------------------------------------------------------------------------- */

const lang_token *lang_peek(const lang_parser *p); /* NULL at the end */
bool lang_at_end(const lang_parser *p);            /* no word left, or `and`, `or`, `within` */
bool lang_ends_atom(const lang_parser *p, const lang_token *t); /* the same for any word */
bool lang_next_is(const lang_parser *p, const char *word);
bool lang_next_is_number(const lang_parser *p); /* or begins like one: 5ms */
bool lang_next_is_count(const lang_parser *p);  /* 3 times, at least 3 times */
/* How many words at this position are a relation: 1 for a sign, 2 for `at least`, or 0. */
uint32_t lang_relation_at(const lang_parser *p, uint32_t at, lang_relation *out);
bool lang_take_if(lang_parser *p, const char *word);
const lang_token *lang_take(lang_parser *p); /* NULL at the end */
/* The next word, which must be there; what: "a node". */
const lang_token *lang_need(lang_parser *p, const char *what);
bool lang_need_word(lang_parser *p, const char *word);
[[nodiscard]] bool lang_parse_done(lang_parser *p);
bool lang_is_word(const lang_token *t, const char *word);
bool lang_is_name(const char *s, size_t len); /* letters, digits, _ and -, no digit first */
bool lang_is_in(const char *const *list, uint32_t n, const char *name);
bool lang_all_digits(const lang_token *t);

[[nodiscard]] bool lang_parse_text(lang_parser *p, const char *what, const char **text,
                                   size_t *len);
[[nodiscard]] bool lang_parse_number(lang_parser *p, const char *what, uint64_t low,
                                     uint64_t high, uint64_t *out);
[[nodiscard]] bool lang_parse_us(lang_parser *p, const char *what, sim_us *out);

/* ---- parts (roles.h) ---------------------------------------------------------------- */

/* The line at hand, for what the parser notes in it. */
lang_line *lang_line_at_hand(lang_parser *p);
void lang_add_line_part(lang_parser *p, scenario_part part);

/* Reports the words from `first` up to the next one as a part.  Returns true. */
static inline bool lang_part(lang_parser *p, scenario_part_kind kind, uint32_t first,
                             uint32_t value)
{
    if (p->reading)
        lang_add_line_part(p, (scenario_part){kind, first, p->at, value});
    return true;
}

/* The same for an optional part, if the line has one there. */
static inline bool lang_optional(lang_parser *p, uint32_t first)
{
    return first == p->at || lang_part(p, SCENARIO_PART_OPTIONAL, first, 0);
}

/* ---- selectors.c: nodes and links -------------------------------------------------- */

sim_id lang_node_of(const lang_parser *p, const lang_token *t); /* 0: no name of a node */
const char *lang_join_nodes(const lang_parser *p, sim_set nodes); /* "n1 n2" */
bool lang_starts_nodes(const lang_parser *p);           /* the next word is one for nodes */
bool lang_looks_like_node(const lang_token *t);         /* n7 */
/* Whether an earlier `request` has this client, and no node or group has its name. */
bool lang_is_client(const lang_parser *p, const lang_token *t);
bool lang_no_node(lang_parser *p, const lang_token *t); /* reports it; false */
[[nodiscard]] bool lang_parse_node_name(lang_parser *p, sim_id *out); /* a name */
[[nodiscard]] bool lang_parse_node(lang_parser *p, lang_nodes *out);  /* a name, or `leader` */
[[nodiscard]] bool lang_parse_nodes(lang_parser *p,
                                    lang_nodes *out); /* one or more, and words */
/* If the next word is a site, takes it and returns its first node; else 0. */
sim_id lang_take_site(lang_parser *p);
[[nodiscard]] bool lang_parse_asked(lang_parser *p,
                                    lang_nodes *out); /* NODE, as the part ASKED */
[[nodiscard]] bool lang_parse_targets(lang_parser *p,
                                      lang_nodes *out); /* NODES, as the part TARGET */
/* The same in front of a condition: `leader` after the first is a role. */
[[nodiscard]] bool lang_parse_subjects(lang_parser *p, lang_nodes *out);
/* `A -> B` or, when both is not NULL, `A <-> B`, each several nodes. */
[[nodiscard]] bool lang_parse_link(lang_parser *p, lang_nodes *from, lang_nodes *to,
                                   bool *both);
/* The targets, or the node that is asked, and nothing after them. */
[[nodiscard]] bool lang_parse_several(lang_parser *p, lang_args *out);
[[nodiscard]] bool lang_parse_one(lang_parser *p, lang_args *out);
bool lang_done_with_nodes(lang_parser *p); /* nothing follows the nodes */
/* The last word, which may be left out; with it this is done to each of the nodes. */
[[nodiscard]] bool lang_parse_last_word(lang_parser *p, const char *word, lang_node_fn *each,
                                        lang_args *out);
uint32_t lang_type_of(const lang_parser *p, const lang_token *t); /* 0: no type of message */
bool lang_is_nodes(const lang_parser *p, const lang_token *t);    /* a node, a name or a word */
bool lang_is_one(const lang_parser *p, lang_nodes nodes);         /* it never means several */
bool lang_has_arrow(const lang_parser *p); /* the rest of the line has a link */
bool lang_is_role_selector(const lang_token *t);                  /* leader, followers */
/* Whether the words `other than` stand at this position of the line. */
bool lang_is_other_than(const lang_parser *p, uint32_t at);

/* ---- let_names.c: the names that `let` gives --------------------------------------- */

/* 1 + its place among the scenario's `lets`; 0: the word is no such name up to here. */
uint32_t lang_let_of(const lang_parser *p, const lang_token *t);
/* The same for a name that is added unless it is there; 0 if there is no room. */
uint32_t lang_let_add(lang_parser *p, const char *name, bool several);
/* 1 + its place among the sites; 0: the word is no site. */
uint32_t lang_site_of(const lang_parser *p, const lang_token *t);
/* Like lang_let_of(), but a site also gets a place, in which it has its nodes from the start.
 */
uint32_t lang_let_or_site_of(lang_parser *p, const lang_token *t);

/* ---- combinations.c: the values of the `with` lines --------------------------------- */

/* Adds the line at hand, whose remaining words are the values.  NULL after a mistake. */
const lang_axis *lang_add_axis(lang_parser *p, lang_axis axis);
lang_axis *lang_axis_named(const scenario *s, const char *name, size_t len); /* or NULL */
/* The value of a variable in this combination; NULL after a mistake. */
const lang_token *lang_use_axis(lang_parser *p, lang_axis *axis);
/* Whether the text may have lost the uses of a variable, as when a rerun removes a line. */
bool lang_may_be_unused(const lang_parser *p, const char *name);
void lang_combination_finish(lang_parser *p); /* the requested combination exists */

/* ---- match.c: messages ------------------------------------------------------------- */

/* `[A -> B] [TYPE] [#ID]`.  any: nothing at all is fine. */
[[nodiscard]] bool lang_parse_filter(lang_parser *p, bool any, lang_filter *out);
/* The same with several nodes on each side. */
[[nodiscard]] bool lang_parse_wide_filter(lang_parser *p, lang_filter *out);
/* The same in a condition. */
[[nodiscard]] bool lang_parse_links_filter(lang_parser *p, bool any, lang_filter *out);
/* Its end: `[TYPE] [#ID]`. */
[[nodiscard]] bool lang_parse_type_and_id(lang_parser *p, lang_filter *out);
[[nodiscard]] bool lang_parse_type(lang_parser *p, uint32_t *out);
/* `field value …` of a message, up to the end; checked with the engine's forge. */
[[nodiscard]] bool lang_parse_fields(lang_parser *p, uint32_t type,
                                     const sim_forged_field **out, uint32_t *n);

/* The same behind the type in a command's filter, which gets them as its content. */
[[nodiscard]] bool lang_parse_content(lang_parser *p, lang_filter *filter);

/* The place among the names of requests; made when it is new. */
uint32_t lang_request_named(lang_parser *p, const char *name);
bool lang_request_find(const lang_parser *p, const char *name, uint32_t *out);

/* ---- what was said before ---------------------------------------------------------- */

/* A thing that may be said once.  *at remembers where. */
bool lang_once(lang_parser *p, const lang_line **at);
/* The value of a variable inside this frame, or NULL. */
const lang_token *lang_variable(const lang_frame *f, const char *name, size_t len);
/* The line at hand for the trace: of the scenario's own file. */
uint32_t lang_trace_line(const lang_parser *p);
/* The section that steps belong to now, made when there is none. */
scenario_section *lang_section_now(lang_parser *p);

/* ---- names.c: names that a scenario gives ------------------------------------------ */

/* Whether the word can be the name of a new node, request or client; if not, why is reported.
 * free: it also has no other meaning. */
bool lang_is_new_name(lang_parser *p, const lang_token *t, const char *whose);
bool lang_is_free_name(lang_parser *p, const lang_token *t, const char *whose);
bool lang_is_free_for_nodes(lang_parser *p, const lang_token *t,
                            const char *whose); /* let, site */
bool lang_is_option(const lang_token *t);
bool lang_is_reserved(const char *word, bool for_node);
/* Whether a `define` may take the name.  It then hides a command of that name. */
bool lang_is_definable(const char *word);
const lang_load *lang_load_named(const scenario *s, const char *name); /* or NULL */
bool lang_need_load(lang_parser *p, const lang_token *t); /* an earlier line has that name */
/* `[at NODE] [as NAME]`, in either order, to the end of the line; at NULL: only `as`. */
[[nodiscard]] bool lang_parse_at_as(lang_parser *p, lang_args *out, const char *at);

#endif
