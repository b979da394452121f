/* server.c - handles one message at a time, in order (see server.h). */
#include "tools/wavetank/lsp/server.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/lsp/analysis.h"
#include "tools/wavetank/lsp/queries.h"
#include "tools/wavetank/lsp/transport.h"

#include <stdlib.h>
#include <string.h>

enum { /* the protocol's error codes */
       PARSE_ERROR = -32700,
       INVALID_REQUEST = -32600,
       METHOD_NOT_FOUND = -32601,
       INVALID_PARAMS = -32602,
       NOT_INITIALIZED = -32002,
};
enum { FULL_TEXT_SYNC = 1, SLOW_US = 300000, LOOK_AT_DISK_MS = 1000 };

typedef struct server {
    lsp_input input;
    lsp_document *documents;
    bool initialized, shut_down, done;
    bool can_refresh;   /* the editor asks for hints again when it is told to */
    bool needs_refresh; /* hints have changed without an edit of their document */
    json_int_t requests_sent;
} server;

static void send_message(server *s, json_t *message)
{
    json_object_set_new(message, "jsonrpc", json_string("2.0"));
    s->done |= !lsp_send(message);
}

static void send_error(server *s, json_t *id, int code, const char *text)
{
    send_message(s, json_pack("{sOs{siso}}", "id", id ? id : json_null(), "error", "code", code,
                              "message", lsp_string(text)));
}

/* ---- documents --------------------------------------------------------------------------- */

static json_t *document_field(const json_t *params, const char *name)
{
    return json_object_get(json_object_get(params, "textDocument"), name);
}

/* The link to the document, which holds NULL if it is not open. */
static lsp_document **find_document(server *s, const json_t *params)
{
    lsp_document **link = &s->documents;
    while (*link && !json_equal((*link)->uri, document_field(params, "uri")))
        link = &(*link)->next;
    return link;
}

static void publish(server *s, const lsp_document *d, json_t *diagnostics)
{
    json_t *params = json_pack("{sOsO}", "uri", d->uri, "diagnostics", diagnostics);
    if (json_is_integer(d->version))
        json_object_set(params, "version", d->version);
    send_message(
        s, json_pack("{ssso}", "method", "textDocument/publishDiagnostics", "params", params));
}

/* While more edits wait, a slow document is analyzed only after the last of them. */
static void analyze_outdated(server *s, bool edits_may_follow)
{
    for (lsp_document *d = s->documents; d; d = d->next) {
        if (!d->outdated && !edits_may_follow && lsp_includes_changed(d))
            d->outdated = s->needs_refresh = true;
        if (!d->outdated || (d->slow && edits_may_follow))
            continue;
        const uint64_t began = cmd_wall_us();
        json_decref(d->analysis);
        d->analysis = lsp_analyze_isolated(d, s->documents);
        d->slow = cmd_wall_us() - began > SLOW_US;
        d->outdated = false;
        publish(s, d, json_object_get(d->analysis, "diagnostics"));
    }
    if (s->needs_refresh && s->can_refresh)
        send_message(s, json_pack("{sIss}", "id", ++s->requests_sent, "method",
                                  "workspace/inlayHint/refresh"));
    s->needs_refresh = false;
}

static void mark_changed(server *s, lsp_document *changed)
{
    changed->outdated = true;
    for (lsp_document *d = s->documents; d; d = d->next)
        if (d != changed &&
            json_object_get(json_object_get(d->analysis, "includes"), changed->path.at))
            d->outdated = s->needs_refresh = true;
}

static void note_edit(server *s, lsp_document *d, const json_t *params)
{
    json_decref(d->version);
    d->version = json_incref(document_field(params, "version"));
    mark_changed(s, d);
}

static void did_open(server *s, const json_t *params)
{
    json_t *uri = document_field(params, "uri");
    const json_t *text = document_field(params, "text");
    if (!json_is_string(uri) || !json_is_string(text))
        return;
    lsp_document **link = find_document(s, params);
    *link = *link ? *link : lsp_document_new(uri);
    lsp_document_edit(*link, NULL, text);
    note_edit(s, *link, params);
}

static void did_change(server *s, const json_t *params)
{
    lsp_document *d = *find_document(s, params);
    const json_t *changes = json_object_get(params, "contentChanges");
    if (!d || !json_is_array(changes))
        return;
    for (size_t i = 0; i < json_array_size(changes); i++) {
        const json_t *range = json_object_get(json_array_get(changes, i), "range");
        const json_t *text = json_object_get(json_array_get(changes, i), "text");
        if (json_is_string(text))
            lsp_document_edit(d, json_is_null(range) ? NULL : range, text);
    }
    note_edit(s, d, params);
}

static void did_close(server *s, const json_t *params)
{
    lsp_document **link = find_document(s, params), *d = *link;
    if (!d)
        return;
    json_t *none = json_array();
    *link = d->next;
    publish(s, d, none);
    mark_changed(s, d); /* its file counts again */
    json_decref(none);
    lsp_document_free(d);
}

/* ---- requests ---------------------------------------------------------------------------- */

static json_t *initialize(server *s, json_t *params)
{
    int can_refresh = 0;
    json_unpack(params, "{s{s{s{sb}}}}", "capabilities", "workspace", "inlayHint",
                "refreshSupport", &can_refresh);
    s->can_refresh = can_refresh;
    s->initialized = true;
    return json_pack("{s{sss{sbsi}sbsbsbs{}sb}s{ssss}}", "capabilities", "positionEncoding",
                     "utf-16", "textDocumentSync", "openClose", true, "change", FULL_TEXT_SYNC,
                     "inlayHintProvider", true, "codeActionProvider", true, "hoverProvider",
                     true, "completionProvider", "documentSymbolProvider", true, "serverInfo",
                     "name", "wavetank", "version", TRACE_PROGRAM_VERSION);
}

static lsp_query *query_named(const char *method)
{
    static const struct {
        const char *method;
        lsp_query *query;
    } queries[] = {
        {"textDocument/inlayHint", lsp_inlay_hints},
        {"textDocument/codeAction", lsp_code_actions},
        {"textDocument/hover", lsp_hover},
        {"textDocument/completion", lsp_completion},
        {"textDocument/documentSymbol", lsp_symbols},
    };
    for (size_t i = 0; i < sizeof queries / sizeof *queries; i++)
        if (strcmp(queries[i].method, method) == 0)
            return queries[i].query;
    return NULL;
}

/* NULL if the parameters are invalid.  A document may have been closed in the meantime. */
static json_t *answer_query(server *s, lsp_query *query, const json_t *params)
{
    const lsp_document *d = *find_document(s, params);
    if (d)
        return query(d, params);
    return json_is_string(document_field(params, "uri")) ? json_null() : NULL;
}

static void handle_request(server *s, json_t *id, const char *method, json_t *params)
{
    const bool initializes = strcmp(method, "initialize") == 0;
    lsp_query *query = query_named(method);
    json_t *result = NULL;
    analyze_outdated(s, false);
    if (s->shut_down || (initializes && s->initialized)) {
        send_error(s, id, INVALID_REQUEST,
                   s->shut_down ? "the server is shut down"
                                : "the server is initialized already");
    } else if (initializes) {
        result = initialize(s, params);
    } else if (!s->initialized) {
        send_error(s, id, NOT_INITIALIZED, "the first request must be 'initialize'");
    } else if (strcmp(method, "shutdown") == 0) {
        s->shut_down = true;
        result = json_null();
    } else if (!query) {
        send_error(s, id, METHOD_NOT_FOUND, "the server does not support this method");
    } else {
        result = answer_query(s, query, params);
        if (!result)
            send_error(s, id, INVALID_PARAMS,
                       "a document, position or range is missing or invalid");
    }
    if (result)
        send_message(s, json_pack("{sOso}", "id", id, "result", result));
}

static void handle_notification(server *s, const char *method, const json_t *params)
{
    s->done |= strcmp(method, "exit") == 0;
    if (!s->initialized || s->shut_down)
        return;
    if (strcmp(method, "textDocument/didOpen") == 0)
        did_open(s, params);
    else if (strcmp(method, "textDocument/didChange") == 0)
        did_change(s, params);
    else if (strcmp(method, "textDocument/didClose") == 0)
        did_close(s, params);
}

static void handle(server *s, const json_t *message)
{
    json_t *id = json_object_get(message, "id"), *params = json_object_get(message, "params");
    const char *method = json_string_value(json_object_get(message, "method"));
    const bool has_id = json_is_number(id) || json_is_string(id);
    if (method && has_id)
        handle_request(s, id, method, params);
    else if (method && !id)
        handle_notification(s, method, params);
    else if (method ||
             !(json_object_get(message, "result") || json_object_get(message, "error")))
        send_error(s, has_id ? id : NULL, INVALID_REQUEST,
                   "this is no request or notification");
}

/* Another program, such as git, may change an included file.  Many editors do not report that,
 * so the server looks for itself while it is idle.  False: the editor has gone. */
static bool await_input(server *s)
{
    while (!s->done && !lsp_has_input(&s->input, LOOK_AT_DISK_MS))
        analyze_outdated(s, false);
    return !s->done;
}

int lsp_serve(void)
{
    server *s = sim_alloc(sizeof *s);
    json_t *message;
    json_error_t error;
    while (await_input(s) && lsp_receive(&s->input, &message, &error)) {
        if (message)
            handle(s, message);
        else
            send_error(s, NULL, PARSE_ERROR, error.text);
        json_decref(message);
        if (!s->done)
            analyze_outdated(s, lsp_has_input(&s->input, 0));
    }
    for (lsp_document *next; s->documents; s->documents = next) {
        next = s->documents->next;
        lsp_document_free(s->documents);
    }
    const int code = s->shut_down ? CMD_OK : CMD_FAILED;
    free(s);
    return code;
}
