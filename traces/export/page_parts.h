/* page_parts.h - the parts of trace_export_page(), which share one JSON object.
 *
 *     page.c            the events, the nodes and the failure
 *     page_pictures.c   pictures and diagrams, of the whole run or of a part
 *     page_course.c     the low timeline, by which a reader moves through a run
 *     page_selection.c  an outage, an interval or a request that the reader has selected
 *
 * Each page_put function writes members of an object, each with a comma after it. */
#ifndef TRACES_EXPORT_PAGE_PARTS_H
#define TRACES_EXPORT_PAGE_PARTS_H
#include "traces/model/requests/outages.h"
#include "traces/out.h"
#include "traces/picture/picture.h"

static inline void page_put_text(trace_out *o, const char *key, const char *text)
{
    trace_out_json_text(o, key);
    trace_out_char(o, ':');
    trace_out_json_text(o, text);
    trace_out_char(o, ',');
}

static inline void page_put_number(trace_out *o, const char *key, uint64_t number)
{
    trace_out_json_text(o, key);
    trace_out_char(o, ':');
    trace_out_json_u64(o, number);
    trace_out_char(o, ',');
}

/* For pictures that fill this width once the page has enlarged them; 0: the usual width. */
trace_picture_options page_picture_options(const trace *t, const struct trace_dependencies *d,
                                           uint32_t width);
typedef bool page_drawer(const trace *t, const trace_picture_options *options,
                         trace_files files);
/* A list of SVG documents.  Returns their number. */
uint32_t page_put_pictures(trace_out *o, const char *key, page_drawer *draw, const trace *t,
                           const trace_picture_options *options);
/* "plantuml" and "mermaid", each with the text of every section by its number. */
/* The SVG to download, if `figure` or `hide` makes it differ from the page's own. */
void page_put_figures(trace_out *o, const trace *t, const struct trace_dependencies *d);
void page_put_diagrams(trace_out *o, const trace *t, const trace_picture_options *options);

/* "course", if time flows in the run.  `is_stored`: the page may be unable to draw more. */
void page_put_course(trace_out *o, const trace *t, const trace_picture_options *usual,
                     bool is_stored);
/* "outage=N" with the selection of that outage.  Without `draws`, it has no pictures. */
void page_put_outage(trace_out *o, const trace *t, const trace_outages *all, size_t index,
                     const trace_picture_options *usual, bool draws);
/* "outage of alice, 4s from 1.24s" */
void page_outage_name(const trace_outage *outage, sim_text *out);
/* "4s", or ">4s" if no success has ended it. */
void page_outage_length(const trace_outage *outage, sim_text *out);

/* The JSON object for "outage=N", "events=FIRST-LAST" or "request=SEQ".  If the trace has no
 * such part, its only other member beside "what" is "problem". */
[[nodiscard]] bool trace_export_selection(const trace *t, const char *what, uint32_t width,
                                          trace_sink sink);

#endif
