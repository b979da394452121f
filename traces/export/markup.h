/* markup.h - what the writers of PlantUML and Mermaid share: plain text within markup, the
 * names of participants, logs, and the loop over the sections. */
#ifndef TRACES_EXPORT_MARKUP_H
#define TRACES_EXPORT_MARKUP_H
#include "traces/export/statements.h"

typedef struct markup {
    const char *line_break;
    const char *marks; /* characters that it would not show as they are */
    void (*put_mark)(sim_text *out, unsigned char c);
    const char *committed[2], *evidence[2]; /* before and after such an entry */
} markup;

/* Writes any text so that it is shown letter by letter. `style` is markup for the start of each
 * line; `more_marks` are characters that would end the statement. */
void markup_text(const markup *format, const char *text, const char *style,
                 const char *more_marks, sim_text *out);
/* The identifier of a column. */
void markup_participant(const excerpt *s, int32_t column, sim_text *out);
/* "n1, n5", or "n1" if the two columns are the same. */
void markup_participants(const excerpt *s, int32_t from, int32_t to, sim_text *out);

enum {
    MARKUP_ENTRIES = 1,
    MARKUP_UNWRITTEN = 2,
    MARKUP_SNAPSHOT = 4,
    MARKUP_EVIDENCE = 8,
    MARKUP_UNCOMMITTED = 16,
};
/* "≤3 4@1 (5@1) (6@2)*", with a line break after each `per_line` entries. Returns MARKUP_ bits.
 */
uint32_t markup_log(const markup *format, excerpt *s, const node_state *n, int32_t per_line,
                    sim_text *out);

/* `texts` is by column.  Returns the columns, from 1, that have the same text as `column`, and
 * sets their texts to NULL. */
sim_set markup_take_alike(const excerpt *s, const char **texts, int32_t column);

/* The model for a format of text.  The caller calls excerpt_free(), and frees it. */
excerpt *markup_start(const trace *t, trace_picture_options options);
/* Writes the section that diagram_next() has built. */
typedef void markup_writer(excerpt *s, sim_text *out);
/* One file for each section that the options select. They may be NULL. */
[[nodiscard]] bool markup_export(const trace *t, markup_writer *write,
                                 const trace_picture_options *options, trace_files files);
/* Appends the whole run as one diagram, or its story if that is too long (picture.h).  False if
 * there is nothing to draw. */
bool markup_whole_run(const trace *t, markup_writer *write,
                      const struct trace_text_filter *filter, sim_text *out);

#endif
