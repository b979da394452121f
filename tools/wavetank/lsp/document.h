/* document.h - the texts that the editor has open, and positions in them.
 *
 * The protocol counts lines from 0 and characters in UTF-16 units.  The language counts both
 * from 1, and columns in code points.  Only this file converts between the two. */
#ifndef TOOLS_LSP_DOCUMENT_H
#define TOOLS_LSP_DOCUMENT_H
#include "scenarios/lang/outline.h"

#include <jansson.h>

typedef struct lsp_document {
    json_t *uri, *version; /* as the editor gave them; version may be NULL */
    sim_text path;         /* of the file; "untitled" if the URI names none */
    sim_text text;         /* every line end is "\n" */
    size_t *line_starts, lines_n, lines_capacity;
    scenario_outline outline;
    json_t *analysis; /* the last result of lsp_analyze(), or NULL */
    bool outdated;    /* the text or an include has changed since */
    bool slow;        /* the last analysis took longer than a pause in typing */
    struct lsp_document *next;
} lsp_document;

lsp_document *lsp_document_new(json_t *uri);
void lsp_document_free(lsp_document *document);
/* Replaces the range by the string; the whole text if range is NULL. */
void lsp_document_edit(lsp_document *document, const json_t *range, const json_t *string);

typedef struct lsp_place {
    uint32_t line, column; /* as in the language */
    size_t offset;         /* in the text */
} lsp_place;

#define LSP_LINE_END UINT32_MAX /* as a column */

/* False if it is no position.  One beyond the line or the text means its end. */
bool lsp_place_of(const lsp_document *document, const json_t *position, lsp_place *out);
json_t *lsp_position(const lsp_document *document, uint32_t line, uint32_t column);
json_t *lsp_range(const lsp_document *document, uint32_t line, uint32_t column,
                  uint32_t end_line, uint32_t end_column);
/* Appends the folder of the features that the document's scenario can name.  False: it has none
 * of its own, and the usual search applies. */
bool lsp_features_folder(const lsp_document *document, sim_text *out);

#endif
