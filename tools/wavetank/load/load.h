/* load.h - scenarios and features from disk, and the names that they go by.
 *
 * A scenario's name is its path relative to the scenario root, without ".scenario": what
 * stands below --out and in a trace, the same on every machine.  The root is the nearest
 * folder above it that is called "scenarios"; else the current folder when the scenario
 * lies in it; else the folder that was named on the command line; else its own.
 *
 * One combination of the `with` lines of x.scenario has the path x@cluster=5.scenario.  No such
 * file exists, but the functions below take that path like any other.
 *
 * Ownership: load_free() and load_registry_free() free all; strings inside live until
 * then. */
#ifndef TOOLS_LOAD_H
#define TOOLS_LOAD_H
#include "features/feature.h"
#include "scenarios/run/run.h"
#include "sim/base/input.h"
#include "tools/wavetank/io/files.h"
#include "traces/io/reading.h"

typedef struct load_name {
    sim_text path; /* as it was given, for diagnostics: "scenarios/elections/split.scenario" */
    sim_text root; /* the scenario root, from "/" */
    sim_text file; /* below the root: "elections/split.scenario" */
    sim_text short_name; /* the same without ".scenario" */
    bool is_in_sweep;    /* it is one of the combinations of a file with a variable of `with` */
    bool is_trace;       /* `path` is that of a trace; see input.h */
    uint32_t failed_line; /* of that trace, as in scenario_overrides */
    /* Set by `wavetank run` (run/matrix.h), or NULL. */
    const struct matrix_row *row;
    const char *engine; /* of several: each has its own sweep */
} load_name;

/* given: the folder or file of the command line that led to path. */
[[nodiscard]] bool load_name_find(load_name *n, const char *path, const char *given,
                                  files_error *error);
/* The same for the program, which stops using colours if the path has an escape character. */
[[nodiscard]] bool load_name_of(load_name *n, const char *path, const char *given,
                                files_error *error);
/* Whether both belong to the combinations of one such file. */
bool load_is_same_sweep(const load_name *a, const load_name *b);
void load_name_free(load_name *n);

/* Finds a file or folder that comes with the program, such as the catalogue of scenarios.
 *
 * An installed program is in PREFIX/bin, and finds PREFIX/`installed`.  A program in a build
 * folder finds `built` in that folder or in the checkout.  The build folder can be anywhere, so
 * the build writes the way to the checkout into the file wavetank.checkout beside the program,
 * for example "../../..".  A path that is compiled in would also lead an installed or copied
 * program to a checkout, which may have another version by then.
 *
 * suffix: what files in the wanted folder end in; NULL: any file or folder will do.  Returns
 * false if there is none. */
bool load_beside_program(const char *built, const char *installed, const char *suffix,
                         sim_text *out);

/* ---- features --------------------------------------------------------------------- */

/* Finds the folder of features: folder when it is not NULL, else $WAVETANK_FEATURES, else
 * "features" in the current folder or above, else beside the program's own folder.  NULL
 * with *error when there is none or it cannot be read.  *found: which one; may be NULL. */
feature_registry *load_registry(const char *folder, sim_text *found, files_error *error);
/* The same, but empty: load_features() reads each feature when a scenario names it. */
feature_registry *load_registry_on_demand(const char *folder, sim_text *found,
                                          files_error *error);

/* feature_registry_add() for a file that may be UTF-16, or have its title in YAML. */
[[nodiscard]] bool load_add_feature(feature_registry *registry, const char *path,
                                    sim_text *bytes);

/* Sets `out` to the nearest folder of features above a file, whose path is absolute. */
bool load_features_above(const char *file, sim_text *out);

/* The features that come with the program; it may be empty.  Do not free it. */
const feature_registry *load_built_in_features(void);
/* The feature of this name, or NULL.  If the registry's folder has no file for it, a built-in
 * feature is added to the registry, which moves the others. */
const feature *load_feature(feature_registry *registry, const char *name);
/* Prints a warning for each file that cannot be used. */
void load_print_feature_problems(feature_registry *registry);

/* A registry as the language asks for it; NULL: any name is accepted. */
scenario_features load_features(feature_registry *registry);

/* ---- traces ----------------------------------------------------------------------- */

/* A trace is held in memory whole, with several times its bytes: no more is read of one. */
enum { LOAD_TRACE_BYTES_MAX = 1 << 30 };

/* Reads a trace.  NULL with the exit code when something is wrong, which it has printed. */
[[nodiscard]] trace *load_typed_trace(const char *path, int *code);
/* The same as TRACE_WHOLE, for code that looks values up by name. */
[[nodiscard]] trace *load_trace(const char *path, int *code);
/* The same with a visitor (see trace_reader_new()), and without printing the warning. */
[[nodiscard]] trace *load_visit_trace(const char *path, trace_visitor *visit, void *self,
                                      int *code);
/* As files_read(), but a pipe or "-" can be read again. */
[[nodiscard]] bool load_file(const char *path, size_t max, sim_text *out, files_error *error);
/* "-", or a pipe such as that of <(…).  It has no ending that says what it holds. */
bool load_is_pipe(const char *path);
/* For such a path: whether it begins with a JSON object or list, perhaps gzipped. */
bool load_begins_as_trace(const char *path);
/* By the file's ending; for a pipe, by its content. */
bool load_is_scenario(const char *path);
void load_print_trace_warning(const char *path,
                              const trace_error *warning); /* if it has a text */
/* Adds the traces of a command line; a folder stands for all below it.  Returns the exit code.
 */
int load_find_traces(const char *const *paths, size_t n, files_list *out);
/* The same for one folder.  A gzipped trace is left out if it also lies there unpacked. */
[[nodiscard]] bool load_traces_below(const char *folder, files_list *out, files_error *error);
/* ".jsonl" or ".jsonl.gz". */
bool load_has_trace_ending(const char *path);
/* Turns a trace's file, which may be gzipped or UTF-16, into its text.  It prints nothing. */
[[nodiscard]] bool load_decode_trace(sim_text *bytes, sim_decode_error *why);
/* Like load_trace() in two steps, for those who need the bytes of the file, too. */
[[nodiscard]] bool load_trace_bytes(const char *path, sim_text *out, int *code);
[[nodiscard]] trace *load_parse_trace(const char *path, const sim_text *bytes, int *code);
/* Prints what is wrong with a trace; returns the exit code. */
int load_print_trace_error(const char *path, const trace_error *error);

/* ---- scenarios -------------------------------------------------------------------- */

typedef struct load {
    scenario *scenario; /* NULL when the file could not be read */
    scenario_diagnostics diags;
    files_error error; /* when scenario is NULL */
    sim_text text;     /* of the file */
    files_list read;   /* the file and its includes, also those that could not be read */
} load;

/* Fills an empty list with the paths of the scenario's combinations, or with its own path.
 * If the path names the values of some `with` lines, it lists the combinations that have them.
 * True: they vary a variable. */
bool load_combinations(const char *path, const scenario_overrides *over, files_list *out);
/* The same for load_text(). */
bool load_text_combinations(const char *path, const char *text, const scenario_overrides *over,
                            files_list *out);
/* Where ".scenario" begins, or the end of a path without it. */
const char *load_ending_of(const char *path);
/* The '@' before the name of a combination; NULL if there is none, or a file has this name. */
const char *load_combination_mark(const char *path);
/* Appends the path of the file that holds this scenario or combination. */
void load_source_path(const char *path, sim_text *out);
/* Fills an empty text with the path that an `include` in the file `from` means. */
void load_include_path(const char *from, const char *path, sim_text *out);
/* Reads and parses.  False when there is anything wrong; load_print_mistakes() says what. */
[[nodiscard]] bool load_scenario(load *l, const char *path, feature_registry *registry);
/* The same, but a text that is not NULL stands for the file. */
[[nodiscard]] bool load_text(load *l, const char *path, const char *text,
                             scenario_features features);
/* The same, with this engine for a scenario that names none. */
[[nodiscard]] bool load_text_on(load *l, const char *path, const char *text,
                                scenario_features features, const sim_engine *engine);
/* For a scenario with mistakes: whether it has none with the built-in core.  It then only asks
 * for something that the engine in use cannot do. */
bool load_suits_core(const char *path, const char *text, scenario_features features);
/* As load_scenario() from a trace's header, which holds every text. */
[[nodiscard]] bool load_from_header(load *l, const trace_header *header);
/* From now on, the scenario of this path is that of the header, which is lent for good.  A text
 * replaces that of its main file.  One of the two may be NULL. */
void load_keep(const char *path, const trace_header *header, const char *text);
const trace_header *load_kept_header(const char *path); /* or NULL */
/* Prints every mistake and warning to standard error, or adds them to a text.  Returns the exit
 * code that they come to. */
int load_print_mistakes(const load *l);
int load_add_mistakes(const load *l, bool colour, sim_text *out);
void load_free(load *l);

/* Removes this machine's known folders from a text, and keeps the keys that the scenario names.  The
 * filter lives in the arena. */
trace_text_filter load_path_filter(const scenario *s, sim_arena *arena);
/* How the trace of a run names the scenario and the files that it includes: as seen from its
 * root, so that no path of this machine stands there, nor in what a library prints.  Strings live
 * in the arena and in name. */
void load_run_names(const load *l, const load_name *name, sim_arena *arena, run_options *out);

/* Finds every scenario under the paths of a command line, each once, in order.  Each
 * combination is listed separately.  Tells mistakes itself; the exit code is the worst of them.
 */
typedef struct load_refusal { /* of a path that gets no place in the list */
    sim_text path, why;
    int code;
} load_refusal;
typedef struct load_list {
    load_name *at;
    size_t n, capacity;
    struct {
        load_refusal *at;
        size_t n, capacity;
    } refused;
} load_list;
int load_find(char **paths, int n, load_list *out);
/* The same, but a `with` line that `over` replaces makes no combinations. */
int load_find_overridden(char **paths, int n, const scenario_overrides *over, load_list *out);
/* Reports a mistake with its hint, and adds it to the list's refusals.  Returns `code`. */
int load_refuse(load_list *list, int code, const char *path, const char *hint,
                const char *format, ...) __attribute__((format(printf, 5, 6)));
/* The same for a mistake that has been reported. */
void load_add_refusal(load_list *list, int code, const char *path, const char *why);
/* Takes the name over.  It is refused if another would write the same trace.  Returns the exit
 * code. */
int load_list_add(load_list *list, load_name *name);
void load_list_free(load_list *list);
/* What a path of the command line means: "scenarios/elections" is the bundled folder, unless
 * the current one has that path.  Other paths are copied.  The caller frees the result. */
sim_text load_locate(const char *path);

#endif
