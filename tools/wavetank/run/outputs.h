/* outputs.h - the files that are made of a trace, below --out, in folders by kind.
 *
 * What a person can ask for is a row in formats.c.
 *
 *     outputs o = {0};
 *     outputs_read(&o, options, args);
 *     for (uint32_t i = 0; i < o.n; i++)          // of each trace
 *         outputs_write(out, name, t, o.wanted[i], &o.written[i], &error);
 *     code = outputs_finish(&o, out, traces_n, false);
 *     outputs_free(&o);
 */
#ifndef TOOLS_RUN_OUTPUTS_H
#define TOOLS_RUN_OUTPUTS_H
#include "scenarios/run/reruns/reruns.h"
#include "tools/wavetank/run/formats.h"
#include "traces/export/text_diagram.h"

extern const cmd_option
    outputs_picture_options[]; /* --all, --for, --theme, --text, --ascii, then outputs_options */

enum { OUTPUTS_MAX = CMD_OPTIONS_MAX };
typedef struct outputs { /* what the command line asks for, and the files that came of it */
    const outputs_export *wanted[OUTPUTS_MAX]; /* each once */
    files_list written[OUTPUTS_MAX];
    uint32_t n;
    trace_picture_options picture;
    bool text;    /* the diagrams are printed */
    bool summary; /* it takes their place */
    text_diagram_format format;
} outputs;

/* Takes it from the command line, by the table that that was read with. Returns false
 * after it has reported a mistake. */
[[nodiscard]] bool outputs_read(outputs *o, const cmd_option *options, const cmd_args *args);
void outputs_want(outputs *o, const outputs_export *is);
/* Appends what --text prints; nothing if the options select no event. */
void outputs_put_text(const outputs *o, trace *t, sim_text *out);
/* Lets other programs do their part, and prints where all is unless quiet. */
[[nodiscard]] int outputs_finish(outputs *o, const char *out, size_t traces_n, bool quiet);
void outputs_free(outputs *o);

/* OUT/KIND/NAME + suffix. */
void outputs_path(const char *out, const char *kind, const char *name, const char *suffix,
                  sim_text *path);
/* NAME of a trace that is read: the scenario's path, so that it is where `run` puts it; of a
 * trace that no scenario made, its file's name.  Never outside of OUT. */
void outputs_name(const trace *t, const char *path, sim_text *name);
/* Makes it of a trace and adds the paths to written.  Files of an earlier trace go. */
[[nodiscard]] bool outputs_write(const char *out, const char *name, const trace *t,
                                 const outputs_export *is, files_list *written,
                                 files_error *error);
/* The same with options for pictures; NULL: the usual.  `removed` gets the paths of the
 * sections and pages that no longer exist, unless it is NULL. */
[[nodiscard]] bool outputs_write_with(const char *out, const char *name, const trace *t,
                                      const outputs_export *is,
                                      const trace_picture_options *options, files_list *written,
                                      files_list *removed, files_error *error);
/* Removes what was made of an earlier trace.  Unless `renewed` is NULL, its exports
 * and the metadata stay, because they are about to be replaced. */
void outputs_remove(const char *out, const char *name, const outputs *renewed,
                    files_list *removed);
/* The same when it is unknown which were replaced: removes those older than the trace. */
void outputs_remove_older(const char *out, const char *name, const char *trace_path,
                          files_list *removed);
/* If a write was refused, appends a line for standard error with the run's other edited files. */
void outputs_say_edited(const char *out, const char *name, const outputs *wanted,
                        const files_error *refusal, sim_text *text);
/* Appends a line for standard error that names these files, if there are any, and frees them. */
void outputs_say_paths(const char *words, files_list *paths, sim_text *out);
void outputs_say_removed(files_list *removed, sim_text *out);
void outputs_print_removed(files_list *removed); /* the same, in the main process */

#endif
