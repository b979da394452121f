/* transport.h - JSON-RPC messages with Content-Length headers, on standard input and output. */
#ifndef TOOLS_LSP_TRANSPORT_H
#define TOOLS_LSP_TRANSPORT_H
#include "sim/base/text.h"

#include <jansson.h>

typedef struct lsp_input {
    char bytes[1 << 16];
    size_t at, len;
} lsp_input; /* zero-initialized is ready */

/* False at the end of the input.  Otherwise *message is the caller's, or NULL if the message
 * was malformed; *error then says how.  Reading continues with the next header. */
[[nodiscard]] bool lsp_receive(lsp_input *input, json_t **message, json_error_t *error);
/* Whether more input, or its end, arrives within this time. */
bool lsp_has_input(const lsp_input *input, int wait_ms);
/* Takes the message, which may be NULL.  False: the editor no longer reads. */
[[nodiscard]] bool lsp_send(json_t *message);
/* A JSON string of any bytes.  What is not printable, apart from a newline, becomes '?'. */
json_t *lsp_string(const char *text);

#endif
