/* queries.h - the editor's requests about one document.
 *
 * Each returns the result, or NULL if the parameters are invalid.  They read the document's
 * outline and its last analysis, and run nothing. */
#ifndef TOOLS_LSP_QUERIES_H
#define TOOLS_LSP_QUERIES_H
#include "tools/wavetank/lsp/document.h"

typedef json_t *lsp_query(const lsp_document *document, const json_t *params);
lsp_query lsp_inlay_hints, lsp_code_actions, lsp_hover, lsp_completion, lsp_symbols;

#endif
