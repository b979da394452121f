/* shared_trace.h - removes a machine's folders from the text of a trace.
 *
 * A run writes its trace without them (load_run_names()).  This is for an import, and for what
 * is drawn from a recording or from the trace of an earlier release.
 *
 *     "source":"/srv/anna/logs/a/raft.log:7"    becomes    "source":"a/raft.log:7"
 *
 * A source keeps only as many folders as tell the trace's files apart. */
#ifndef TOOLS_LOAD_SHARED_TRACE_H
#define TOOLS_LOAD_SHARED_TRACE_H
#include "tools/wavetank/io/files.h"
#include "traces/trace.h"

typedef struct shared_logs { /* of an import; otherwise zero */
    const files_list *files; /* also those that gave no event */
    const char *folder;      /* which the header's citations leave out; or NULL */
} shared_logs;

/* Appends the trace.  False, with nothing appended: it has no such paths. */
[[nodiscard]] bool shared_trace_write(const sim_text *bytes, const shared_logs *logs,
                                      sim_text *out);
/* As load_typed_trace(), for pictures and pages.  `file` may be NULL; it gets the text. */
[[nodiscard]] trace *shared_trace_load(const char *path, sim_text *file, int *code);

#endif
