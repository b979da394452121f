/* analysis.h - parses and runs a document, and gives all that an editor shows of the result:
 *
 *     {"diagnostics": [Diagnostic], "hints": [InlayHint], "includes": {path: line},
 *      "actions": [CodeAction], "on_disk": {path: fingerprint},
 *      "names": {"node": [name], "request": [name], "backup": [name], "load": [name],
 *                "client": [name], "definition": [name]}}
 *
 * The run uses the built-in core, because no other engine is ever registered in the server. */
#ifndef TOOLS_LSP_ANALYSIS_H
#define TOOLS_LSP_ANALYSIS_H
#include "tools/wavetank/lsp/document.h"

enum { LSP_EVENTS_MAX = 100000 }; /* of all combinations together */
typedef enum lsp_severity { LSP_ERROR = 1, LSP_WARNING, LSP_INFORMATION } lsp_severity;

/* Gets the whole result before the reruns of a failed line begin, which may end the process.
 * They only add to the message of that line's diagnostic. */
typedef void lsp_draft_fn(const json_t *result);
/* all: the first open document.  An include that is open is read from there. */
json_t *lsp_analyze(const lsp_document *document, const lsp_document *all, lsp_draft_fn *draft);
/* The same in a child process with limits of time and memory (isolation.c).  A text can make
 * the parser or a single event arbitrarily expensive, which the budget of events does not
 * bound. */
json_t *lsp_analyze_isolated(const lsp_document *document, const lsp_document *all);
/* Whether a file that the last analysis has read from the disk is different now. */
bool lsp_includes_changed(const lsp_document *document);
/* Takes the range. */
json_t *lsp_diagnostic(json_t *range, lsp_severity severity, const char *message);

#endif
