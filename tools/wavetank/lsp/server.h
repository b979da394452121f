/* server.h - the language server: the protocol's life cycle, and the dispatch of its messages.
 */
#ifndef TOOLS_LSP_SERVER_H
#define TOOLS_LSP_SERVER_H

/* Serves until `exit` or the end of the input.  Returns the exit code. */
int lsp_serve(void);

#endif
