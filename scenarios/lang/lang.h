/* lang.h - what the files of the language share; nobody else includes it.
 *
 * The way of a text: lexer.c makes lines of words, blocks.c unrolls blocks, definitions
 * and includes and gives each resulting line to parser.c, which finds the command's row in
 * commands/ and lets its parse function fill a lang_args.  The result is a flat list of
 * steps, which interpreter.c carries out.
 *
 * Each file uses only what stands before it: diagnostics, lexer and arguments (words and
 * numbers); selectors (nodes) and match (messages and events); conditions/; names; commands/;
 * parser; hints/; blocks, scenario.  The interpreter and help stand beside these.
 *
 * Always true: a scenario that was parsed without a mistake is immutable, and everything
 * in it lives in its arena; steps point at arguments that may be shared between the rounds
 * of a `repeat`. */
#ifndef SCENARIOS_LANG_LANG_H
#define SCENARIOS_LANG_LANG_H
#include "scenarios/lang/condition_source.h"
#include "scenarios/lang/disturbances.h"
#include "scenarios/lang/hints/guesses.h"
#include "scenarios/lang/relations.h"
#include "scenarios/lang/roles.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/key_table.h"
#include "sim/content.h"
#include "sim/shapes.h"

/* ---- words, lines, places ---------------------------------------------------------- */

/* An escaped dollar is kept as this byte (which a file cannot hold) until variables are
 * put in, so that "\$n" is not taken for one. */
#define LANG_DOLLAR '\x01'

typedef struct lang_token {
    const char *text; /* without quotes and escapes, NUL-terminated */
    uint32_t len;
    uint32_t column, width; /* in the source line, in code points */
    uint32_t offset, end_offset; /* the same in bytes, from the line's `source` */
    bool quoted;
    bool dollar; /* holds a '$' or an escaped one */
} lang_token;

/* What the parser has found in a line, for editor.h. */
typedef struct lang_reading {
    const scenario_command_info *command;
    scenario_role role;
    scenario_part *parts;
    uint32_t parts_n, parts_capacity;
} lang_reading;

typedef struct lang_line {
    const scenario_file *file;
    uint32_t number;
    uint32_t source_len;
    const char *source; /* the line (the first, of a long text) as it stands in the file */
    const lang_token *tokens;
    uint32_t n;
    uint32_t match;  /* repeat, for, define: where its end is; blocks.c fills it */
    uint32_t faults; /* rounds in which it had a mistake; blocks.c counts */
    bool bad;        /* a mistake was reported already: it only opens and closes blocks */
    bool is_unmatched; /* it opens or ends a block that lacks its other end */
    bool is_call;    /* of a definition; blocks.c finds that */
    const char *end; /* behind its last word; on a later line after a long text */
    lang_reading *reading; /* of its first round, if the parser reports parts; else NULL */
} lang_line;

typedef struct lang_lines {
    lang_line *at;
    size_t n, capacity;
} lang_lines;

/* How a line came to be where it is carried out. */
typedef enum lang_frame_kind { LANG_IN_DEFINE, LANG_IN_FOR, LANG_IN_INCLUDE } lang_frame_kind;
typedef struct lang_frame {
    lang_frame_kind kind;
    const char *name;        /* of the definition, the variable, the included file */
    const lang_line *line;   /* that called, opened, included it */
    const lang_token *names; /* variables and their values; none for an include */
    const lang_token *values;
    uint32_t n;
    const struct lang_frame *up;
    size_t steps_n; /* of a call; the rounds of a `repeat` share one frame */
} lang_frame;

/* ---- requests.c -------------------------------------------------------------------- */

/* Why a request came to nothing: the name that its client hears, and what it means. */
typedef struct lang_refusal {
    const char *name, *meaning;
} lang_refusal;
extern const lang_refusal lang_refusals[]; /* ends with a NULL name */

/* ---- diagnostics.c ----------------------------------------------------------------- */

typedef struct lang_place {
    const lang_line *line;
    uint32_t column, width;
    const lang_frame *frame;
} lang_place;

/* A whole line, from its first word to its last. */
lang_place lang_place_of(const lang_line *line, const lang_frame *frame);
/* Adds a diagnostic, unless the very same one is there already. */
void lang_report(scenario_diagnostics *d, lang_place place, const char *hint, const char *text);
/* Takes back the mistake at the first word of the line. */
void lang_withdraw(scenario_diagnostics *d, const lang_line *line);
/* Something that is no mistake and may well surprise; only where there are no mistakes. */
void lang_warn(scenario_diagnostics *d, lang_place place, const char *hint, const char *text);
/* The mistake of a line that could be run, but cannot mean what it says; see `is_lenient`. */
void lang_report_misleading(scenario_diagnostics *d, lang_place place, const char *hint,
                            const char *text);
/* A warning about a line that does what it says, which is rarely what its author wants. */
void lang_warn_in_runs(scenario_diagnostics *d, lang_place place, const char *hint,
                       const char *text);
/* Puts those from the first on into the order of the scenario's files and lines. */
void lang_sort_diagnostics(scenario_diagnostics *d, uint32_t first, const scenario *s);
/* Fills one, with its strings in the arena. */
void lang_diagnostic_fill(scenario_diagnostic *out, sim_arena *a, lang_place place,
                          const char *hint, const char *text);
/* "name" in quotes for a message: long ones cut short, what cannot be printed replaced. */
const char *lang_quote(sim_arena *a, const char *s, size_t len);
const char *lang_format(sim_arena *a, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* ---- lexer.c ----------------------------------------------------------------------- */

/* Splits a file into lines of words; empty lines are left out.  Lines and words live in
 * the arena, the list on the heap. */
void lang_lex(const scenario_file *file, sim_arena *a, scenario_diagnostics *d,
              lang_lines *out);
/* For a word in which no variables are put: the same with `$` for each escaped dollar. */
lang_token lang_literal(sim_arena *arena, lang_token t);
/* The same for a debugger's condition, in which `#7` is a message and no comment. */
void lang_lex_query(const scenario_file *file, sim_arena *a, scenario_diagnostics *d,
                    lang_lines *out);

/* ---- what a step knows ------------------------------------------------------------- */

/* Nodes as a script names them: by name, and by words that are resolved when it runs. */
enum {
    LANG_ALL = 1 << 0,
    LANG_LEADER = 1 << 1,
    LANG_FOLLOWERS = 1 << 2,
    LANG_OTHERS = 1 << 3,
    LANG_NAMED = 1 << 4, /* `lets` is not empty */
};
typedef struct lang_nodes {
    sim_set fixed;
    uint8_t words; /* LANG_ALL, … */
    uint64_t lets; /* a bit for each place among the scenario's `lets` */
    sim_set sites; /* the same for the sites that were named; `fixed` has their nodes */
} lang_nodes;

/* A name that `let` gives to nodes. */
enum { LANG_LETS_MAX = 64 };
typedef struct lang_let {
    const char *name;
    const char *why_empty; /* the reason to give while it stands for no node */
    bool several;          /* it can stand for more than one node */
    sim_set site;          /* if it is no `let`, but a site among counted events: its nodes */
} lang_let;

/* A node of an event that must be one of those that a name stands for. */
enum { LANG_MATCH_LETS_MAX = 2 };
typedef struct lang_let_match {
    const sim_event_value *field; /* NULL: the node whose event it is */
    uint32_t let;                 /* its place among the scenario's `lets` */
} lang_let_match;

/* Which messages: `[A -> B] [TYPE] [#ID]`; nothing set is any. */
typedef struct lang_filter {
    lang_nodes from, to;
    uint32_t type; /* 1 + the engine's type */
    uint64_t id;
    const sim_content *content; /* the fields in a command, or NULL */
} lang_filter;

/* Which events an `expect sent` or `expect event` counts. */
typedef struct lang_match {
    sim_event_kind kind;
    sim_id node;         /* 0: any */
    bool genuine;        /* what a script forged was not sent by its node */
    lang_filter message; /* for messages; fixed nodes only in counted ones */
    const sim_forged_field *fields;
    uint32_t fields_n;
    uint32_t section; /* whose beginning starts the count */
    uint32_t counter; /* its place in the scenario's counters */
    lang_let_match lets[LANG_MATCH_LETS_MAX];
    uint32_t lets_n;
} lang_match;

/* Refused by whatever status: failed, redirect, retry. */
enum { LANG_REFUSED = SIM_STATUS_COUNT };

/* One thing that is said of a node or of the cluster: `term 2`, `queue 3`. */
typedef struct lang_predicate {
    const scenario_command_info *what;
    uint64_t number;
    lang_relation relation;
    /* In `n1 commit >= n2 applied`, the row of `applied`, and n2.  NULL: it has a literal. */
    const scenario_command_info *other_what;
    lang_nodes other;
    sim_entry_id point;
    lang_nodes node;       /* vote, follows, config: empty is nobody */
    lang_nodes old;        /* config: the old voters of joint consensus */
    lang_nodes excluded;   /* leader: the nodes after `other than` */
    bool given;            /* an optional part was there */
    bool is_share;         /* the number is in millionths */
    /* Of the cluster or a request.  wanted: neither `not` nor `never` stands before it.
     * awaited: it is wanted by a line that waits for it. */
    bool is_wanted, is_awaited;
    uint8_t status;        /* of a request: sim_status, or LANG_REFUSED */
    uint32_t request;      /* its place in the scenario's request names */
    uint32_t followed;     /* committed, has: its place in the scenario's `followed` */
    const char *text;      /* state, answer; the load after `of` */
    const char *invariant; /* violation */
    const sim_entry_id *points;
    uint64_t points_n;
    const lang_match *match;
} lang_predicate;

typedef struct lang_atom {
    const char *text;            /* as written, without `not` */
    const char *predicates_text; /* the same without its nodes */
    bool negated, of_nodes;
    /* Without its `not`, one of its nodes is enough.  That is so after `any`, and in a denial:
     * `not n2 n3 leader` and `never n2 n3 leader` both mean that neither leads. */
    bool needs_one, says_any;
    bool is_in_never;
    bool counts_candidates; /* among its `followers` */
    bool after_or; /* it begins another alternative */
    lang_nodes nodes;
    const lang_predicate *predicates; /* one, unless of nodes */
    uint32_t n;
} lang_atom;

typedef struct lang_condition {
    const char *text;
    const lang_atom *atoms; /* all of one alternative must hold */
    uint32_t n;
    bool violation; /* it says that an invariant is violated */
} lang_condition;

typedef bool lang_node_fn(sim *t, sim_id node, sim_error *error);

typedef struct lang_args { /* which members mean something is each command's own matter */
    lang_nodes nodes, to;
    const lang_nodes *groups;
    lang_filter filter;
    uint64_t number;
    int64_t amount;
    sim_us us;
    const char *text;
    size_t len;
    uint32_t request; /* 1 + its place in the scenario's request names; 0: none */
    const sim_forged_field *fields;
    uint32_t fields_n, groups_n;
    const lang_condition *condition;
    const char *client; /* of a request with a session */
    const char *effect; /* that has no event, so the command's event names it as `op` */
    lang_node_fn *each; /* is done to each of the nodes, instead of the row's run */
    uint8_t mode;
    bool all, both;
    bool ends; /* it expects a violation; if it is the last step, that ends the run */
    bool manual_leave; /* joint consensus is left by hand */
    sim_need needs;    /* of the engine */
    sim_fault fault;
    bool passes_unmet; /* no `expect` event follows if its condition stays false */
    const void *own;   /* a struct of the command's file */
    const struct lang_misunderstood *misunderstood; /* its command (clients.c), or NULL */
    const lang_token *words; /* of the line, with variables put in */
    scenario_role role;      /* these three begin as the row says */
    scenario_step_kind step;
    uint32_t details;
} lang_args;

typedef struct lang_step {
    const scenario_command_info *what;
    const lang_args *args;
    const char *text; /* the command as a scenario would write it, variables put in */
    const lang_line *line;
    const lang_frame *frame;
    uint32_t section;    /* 0-based */
    uint32_t trace_line; /* the line that the trace names: of the scenario's own file */
} lang_step;

/* An `option` line that names nodes. */
typedef struct lang_option_line {
    sim_set nodes;
    const char *name, *text;
    const char *setting; /* "heartbeat 20ms" */
    uint32_t trace_line;
    struct lang_option_line *next;
} lang_option_line;

/* A name that `backup` has given. */
typedef struct lang_backup {
    const char *name;
    const struct lang_backup *next;
} lang_backup;

/* A name that `load` has given. */
typedef struct lang_load {
    const char *name;
    bool reads;
    const struct lang_load *next;
} lang_load;

/* A `with` line. */
typedef struct lang_axis {
    const char *name;
    const char *const *labels; /* "cluster=5", for each value */
    const lang_token *values;
    uint32_t n, chosen;
    const lang_line *line;
    bool is_variable, is_used; /* it defines $name, and some line has had that */
    /* `every partition` or `every cut`.  Its values are listed once the cluster is known. */
    bool is_every_shape;
    sim_shape_family family;
} lang_axis;

/* An `include` line, so that the scenario can be parsed again without its loader. */
typedef struct lang_include {
    const char *from, *written, *resolved; /* paths, as the loader has got and given them */
    const struct lang_include *next;
} lang_include;

struct scenario {
    sim_arena arena;
    const char *title, *about;
    bool has_title; /* of its own, and not the file's name */
    bool is_finding;
    const char **cites;
    size_t cites_n, cites_capacity;
    scenario_section *sections;
    size_t sections_n, sections_capacity;
    size_t top_steps_n; /* above the first `section`, `figure` or `prepare`; 0 without one */
    bool top_hides_logs, top_hides_time;
    scenario_file *files; /* allocated once: lines point at them */
    uint32_t files_n;
    lang_lines lines[SCENARIO_INCLUDE_DEPTH_MAX * 4]; /* one for each file */
    const lang_include *includes;
    lang_step *steps;
    size_t steps_n, steps_capacity;
    const char **names; /* of requests */
    size_t names_n, names_capacity;
    sim_key_table name_numbers; /* 1 + the place among the names */
    const lang_match **counters;
    size_t counters_n, counters_capacity;
    uint32_t *followed; /* requests whose entries are asked for, as places among the names */
    size_t followed_n, followed_capacity;
    lang_axis *axes; /* the `with` lines */
    size_t axes_n, axes_capacity;
    uint32_t combinations_n;
    const struct lang_shaped *shaped; /* each combination, if a line has every shape; or NULL */
    const char *combination; /* that was asked for, or "" */
    const char **bugs; /* planted; a NULL after the last */
    size_t bugs_n, bugs_capacity;
    sim_text setup; /* the set-up commands, one per line, with variables replaced */
    /* It is a rerun with edits, which asks about some line.  So what only the end shows, a lost
     * write or an idle line, does not fail it. */
    bool is_edited;
    bool judges_lost_writes; /* although it is edited */
    bool tolerant;  /* impossible commands are skipped */
    /* It is a finding, or a text that a trace has stored or Wavetank has made.  Its author
     * cannot repair a line, so none is refused or fails for want of an effect. */
    bool is_stored;
    bool asks_latencies; /* of named requests */
    sim_config config;
    sim_id elected; /* preset elected; 0: none */
    lang_place elected_at;
    const lang_line *setup_last; /* the last line that set something up */
    lang_let lets[LANG_LETS_MAX];
    uint32_t lets_n;
    const lang_line *engine_line;               /* or NULL */
    const lang_line *term_lines[SIM_NODES_MAX]; /* the `preset term` of each node, or NULL */
    const lang_line *build_line;     /* the first that sets `build` for any node, or NULL */
    uint32_t option_at[64]; /* the line that sets each row of sim_option_table, or 0 */
    struct lang_option_line *option_lines; /* those that name nodes, in their order */
    const lang_line *missing_engine;       /* the `engine` line, if it names an unknown one */
    const lang_backup *backups;            /* the newest first */
    bool accepts_loss;                     /* some restart does */
    const lang_load *loads;                /* those with a name, the newest first */
    bool has_writer, has_reader;           /* among the loads of the lines so far */
    bool asks_details;                     /* see sim_measure_details() */
    const char *site_names;                /* "east west", or NULL */
    bool asks_measures;                    /* some condition does */
};
enum { LANG_FILES_MAX = SCENARIO_INCLUDE_DEPTH_MAX * 4 };

/* ---- the table --------------------------------------------------------------------- */

typedef struct lang_parser lang_parser;
typedef struct lang_run lang_run;
struct lang_parts;

typedef enum lang_phase {
    LANG_ACT,      /* becomes a step; conditions belong to steps */
    LANG_DESCRIBE, /* may stand anywhere, moves nothing */
    LANG_SETUP,    /* before the first action */
    LANG_BLOCK,    /* blocks.c sees to it */
} lang_phase;

/* Classes that a command has only in the lines with this word. */
typedef struct lang_marker {
    const char *word;
    uint32_t classes;
    bool is_anywhere; /* else it must follow the command's name */
} lang_marker;
#define LANG_MARKERS(...) ((const lang_marker[]){__VA_ARGS__, {0}})

typedef struct lang_ops {
    lang_phase phase;
    /* What a command says about itself (roles.h).  Each must have a role. */
    scenario_role role; /* parse may say more */
    /* Of a fault that lasts: the commands that end it, one a line, the most exact one first.
     * TARGET stands for that part of the fault's line. */
    const char *undo;
    const lang_disturbance *disturbances; /* for the drills of a search, or NULL */
    uint32_t classes;           /* besides those that follow from the other members */
    const lang_marker *markers; /* or NULL */
    scenario_step_kind step;    /* for stepper.h; parse may say more */
    uint32_t details;           /* SIM_DETAIL_ bits that its outcome depends on; the same */
    /* Optional, before run: says what the step is to bring about (effects/effects.h). */
    void (*watch)(lang_run *r, const lang_args *a);
    bool fires_timer;           /* of its node */
    /* Commands.  parse is false when it reported a mistake.  run is false when the step cannot
     * do what it says; why stands in the run then. */
    bool (*parse)(lang_parser *p, lang_args *out);
    bool (*run)(lang_run *r, const lang_args *a);
    lang_node_fn *each; /* instead of run: is done to each of the nodes */
    /* Optional, before run: adds the command's own values to its event. */
    void (*begin)(lang_run *r, const lang_args *a, sim_event_data *event);
    uint8_t from;       /* 1 << sim_lifecycle, or'ed: `all` are the nodes that are so */
    bool own_event;     /* it is no `command` in the trace, which has another event for it */
    sim_need needs;     /* of the engine; parse may say more */
    sim_fault fault;    /* that no event shows; parse may say more */
    bool depends_on_engine; /* whether it is possible depends on what the engine has done */
    /* All conditions. */
    uint32_t reads;                                   /* SIM_STATE_ bits */
    bool (*available)(const scenario_source *source); /* NULL: with every source */
    bool repeatable; /* it may be said several times of the same nodes */
    bool is_volatile; /* a crashed node has no such value */
    /* Conditions on a node: said after NODES. */
    bool (*node_parse)(lang_parser *p, lang_predicate *out);
    bool (*node_holds)(lang_run *r, const lang_predicate *t, sim_id node);
    void (*node_actual)(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out);
    uint64_t (*value)(const lang_run *r, sim_id node); /* a number or a set that it compares */
    const char *(*word)(const lang_run *r, sim_id node);
    bool is_number; /* its `value` can be compared with other numbers (comparisons.c) */
    /* For a value without an order: whether two nodes have the same. */
    bool (*node_same)(lang_run *r, const lang_predicate *t, sim_id a, sim_id b);
    /* Conditions on the cluster: said alone.  not_first: their name is not the first word, as
     * in `all applied equal`. */
    bool not_first;
    bool (*cluster_parse)(lang_parser *p, lang_predicate *out);
    bool (*cluster_holds)(lang_run *r, const lang_predicate *t);
    void (*cluster_actual)(lang_run *r, const lang_predicate *t, sim_text *out);
    bool (*cluster_pending)(lang_run *r, const lang_predicate *t); /* nothing yet; or NULL */
    /* Optional.  A number that rises with each event or message that it matches. */
    uint64_t (*cluster_matches)(lang_run *r, const lang_predicate *t);
    /* Optional.  It is not measured to its end, so neither it nor its negation holds. */
    bool (*cluster_is_open)(lang_run *r, const lang_predicate *t);
    /* Completes the newest part, which is its own, and adds more; or NULL. */
    void (*cluster_evidence)(lang_run *r, const lang_predicate *t, struct lang_parts *out);
    unsigned loads; /* that it measures: SIM_WRITERS, SIM_READERS, both or none */
} lang_ops;

/* Whether the word, in small letters, stands in the forms of a row. */
bool lang_has_word(const char *forms, const char *word);
const scenario_command_info *lang_row_named(const scenario_group *groups, const char *name,
                                            size_t len);
const scenario_command_info *lang_command_named(const char *name, size_t len);
const scenario_command_info *lang_condition_named(const char *name, size_t len);

/* Whether a sentence has the word or its plural.  Words of up to three letters never count. */
bool lang_mentions(const char *sentence, const char *word);

/* ---- overrides.c ----------------------------------------------------------------------- */

/* The value that replaces an option of this name, or NULL. */
const char *lang_overridden(const scenario_overrides *o, const char *name, size_t len);

/* ---- synonyms.c ------------------------------------------------------------------------ */

/* The type of message that has this name in another language; NULL: none. */
const char *lang_message_called(const char *word);

#endif
