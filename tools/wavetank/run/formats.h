/* formats.h - the one table of what can be made of a trace: the option, the ending, the writer
 * and the limit of the usual reader.  A row is all that `run`, `render`, their help and the
 * reference need, for a folder (outputs.h) and for one file (render/one_file.h). */
#ifndef TOOLS_RUN_FORMATS_H
#define TOOLS_RUN_FORMATS_H
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/files.h"
#include "traces/export/text_diagram.h"

typedef bool formats_drawing(const trace *t, const trace_picture_options *options,
                             trace_files files);

/* What the usual reader of a format cannot show.  A member that is 0 sets no limit. */
typedef struct formats_limit {
    const char *reader;
    uint32_t pixels; /* of each side of the SVG that is converted; a larger one is refused */
    uint32_t characters; /* a longer text gets a warning, because the reader can allow more */
    uint32_t scaled_to;  /* PlantUML would cut a larger picture, so the text asks it to scale */
} formats_limit;

typedef struct outputs_export {
    const char *kind; /* OUT/KIND/NAME + ending; NULL: it is only written as one file */
    const char *ending;
    /* One of these makes it: a file for the whole trace; one for each section, NAME_N + ending;
     * or another program, when all is there, of the files of another export. */
    bool (*whole)(const trace *t, trace_sink sink);
    formats_drawing *draw;
    int (*convert)(const char *out, const files_list *from, files_list *written);
    const struct outputs_export *from; /* of convert */
    const formats_limit *limit;        /* or NULL */
    bool typed;        /* it looks no value up by name, so TRACE_TYPED is enough */
    bool paged;        /* of draw: its files are NAME + ending, NAME.page2 + ending, … */
    bool needs_option; /* its ending alone, such as .json, does not say which format is meant */
    const struct outputs_export *summarizes; /* whose place it takes with --summary, or NULL */
} outputs_export;

/* Of two formats of one file with the same ending, the ending alone means the first. */
enum {
    FORMAT_SVG,
    FORMAT_PNG,
    FORMAT_PDF,
    FORMAT_MERMAID,
    FORMAT_PLANTUML,
    FORMAT_PLANTUML_SVG,
    FORMAT_TEXT,
    FORMAT_CSV,
    FORMAT_DIGEST_CSV,
    FORMAT_HTML,
    FORMAT_CHROME,
    FORMAT_SHIVIZ,
    FORMATS_OF_ONE_FILE, /* `render -o FILE` can write those above */
    FORMAT_METADATA = FORMATS_OF_ONE_FILE,
    FORMAT_LOGS,
    FORMAT_LOGS_PNG,
    FORMAT_TIMELINE,
    FORMAT_TIMELINE_PNG,
    FORMAT_SUMMARY,
    FORMAT_SUMMARY_PNG,
    FORMAT_SUMMARY_MERMAID,
    FORMAT_SUMMARY_PLANTUML,
    FORMAT_SUMMARY_PLANTUML_SVG,
    FORMATS
};
extern const outputs_export formats[FORMATS];
extern const cmd_option outputs_options[]; /* each asks for a row; ends with {0} */

/* The first format of one file that has the path's ending, or NULL. */
const outputs_export *formats_by_ending(const char *path);
/* The name of the option that asks for this row, or NULL. */
const char *formats_option(const outputs_export *is);
/* Appends ".svg, .png, …, or .json with --chrome". */
void formats_put_endings(sim_text *out);

/* `drawn` is the text of this format, or the one that it is converted from. */
bool formats_is_too_large(const outputs_export *is, const sim_text *drawn);
/* `what` is a path, or words such as "this diagram". */
void formats_warn_of_length(const outputs_export *is, const char *what, const sim_text *drawn);
/* For one file with the whole run, which formats_prevent_cut() may make too small to read. */
void formats_warn_of_scale(const outputs_export *is, const sim_text *drawn);
/* Adds what the reader needs to show all of it. */
void formats_prevent_cut(const outputs_export *is, sim_text *drawn);

#endif
