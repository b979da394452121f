/* page.h - writes one HTML file that needs nothing beside it: the explorer of stored runs and,
 * with Wavetank as WebAssembly in it, scenarios that one can change and see run.
 *
 *     page p = {0};
 *     page_load_wasm(&p, &error);
 *     page_add_scenario(&p, "elections/one_node", title, text, len);
 *     page_add_run(&p, t, NULL);
 *     bool all_arrived = page_write(&p, sink);
 *     page_free(&p);
 *
 * Whatever stands in a scenario or a trace reaches the page packed, so none of it is markup. */
#ifndef TOOLS_WEB_PAGE_H
#define TOOLS_WEB_PAGE_H
#include "scenarios/run/run.h"
#include "tools/wavetank/io/files.h"
#include "traces/trace.h"

typedef struct page {   /* zero-initialised is empty */
    bool has_catalogue; /* it opens with a first look, and the catalogue to choose from */
    sim_text documents; /* JSON */
    sim_text wasm;      /* empty: the page shows runs, and can neither make nor debug any */
} page;

/* Call it before anything is added.  False: wavetank.wasm exists and cannot be read. */
[[nodiscard]] bool page_load_wasm(page *p, files_error *error);

void page_add_scenario(page *p, const char *path, const char *title, const char *text,
                       size_t len);
/* file: the bytes that the trace was read from, or NULL.  The debugger needs them for a
 * recording. */
void page_add_run(page *p, const trace *t, const sim_text *file);
[[nodiscard]] bool page_write(const page *p, trace_sink sink);
void page_free(page *p);

/* The explorer of one run.  Only a failed run gets the WebAssembly, which is most of a page. */
[[nodiscard]] bool page_of_trace(const trace *t, trace_sink sink);

/* What is the same in every page, before and behind the data and the WebAssembly: written by
 * template.py. */
extern const char page_before[], page_between[], page_behind[];
/* Until the next call, the page of this run's trace also gets its report.  NULL: none does. */
void page_use_run(const run *ran);

#endif
