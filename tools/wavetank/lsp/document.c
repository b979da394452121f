/* document.c - see document.h. */
#include "tools/wavetank/lsp/document.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "tools/wavetank/load/load.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static void path_of_uri(const char *uri, sim_text *path)
{
    static const char scheme[] = "file:";
    const char *at = sim_starts_with(uri, scheme) ? uri + strlen(scheme) : "";
    if (strncmp(at, "//", 2) == 0)
        at += 2 + strcspn(at + 2, "/"); /* the host */
    sim_text_put(path, *at ? "" : "untitled");
    for (; *at; at++) {
        if (*at == '%' && isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2])) {
            sim_text_char(path, (char)strtol((const char[]){at[1], at[2], '\0'}, NULL, 16));
            at += 2;
        } else {
            sim_text_char(path, *at);
        }
    }
    files_tidy(path);
}

lsp_document *lsp_document_new(json_t *uri)
{
    lsp_document *document = sim_alloc(sizeof *document);
    document->uri = json_incref(uri);
    path_of_uri(json_string_value(uri), &document->path);
    return document;
}

void lsp_document_free(lsp_document *document)
{
    json_decref(document->uri);
    json_decref(document->version);
    json_decref(document->analysis);
    sim_text_free(&document->path);
    sim_text_free(&document->text);
    scenario_outline_free(&document->outline);
    free(document->line_starts);
    free(document);
}

static void index_lines(lsp_document *d)
{
    d->lines_n = 0;
    for (size_t i = 0; i <= d->text.len; i++) {
        if (i && d->text.at[i - 1] != '\n')
            continue;
        SIM_APPEND(d->line_starts, d->lines_n, d->lines_capacity, i);
    }
    scenario_outline_free(&d->outline);
    scenario_outline_read(d->text.at, d->text.len <= SCENARIO_TEXT_MAX ? d->text.len : 0,
                          &d->outline);
}

void lsp_document_edit(lsp_document *d, const json_t *range, const json_t *string)
{
    lsp_place start = {0}, end = {.offset = d->text.len};
    if (range &&
        !(lsp_place_of(d, json_object_get(range, "start"), &start) &&
          lsp_place_of(d, json_object_get(range, "end"), &end) && start.offset <= end.offset))
        return;
    const char *added = json_string_value(string);
    sim_text text = sim_text_of("");
    sim_text_add(&text, d->text.at, start.offset);
    for (size_t i = 0; i < json_string_length(string); i++)
        if (added[i] != '\r')
            sim_text_char(&text, added[i]);
        else if (added[i + 1] != '\n')
            sim_text_char(&text, '\n');
    if (end.offset < d->text.len)
        sim_text_add(&text, d->text.at + end.offset, d->text.len - end.offset);
    sim_text_free(&d->text);
    d->text = text;
    index_lines(d);
}

/* ---- positions --------------------------------------------------------------------------- */

/* Walks along a line up to a column or to a number of UTF-16 units, whichever comes first.
 * Returns the units.  The language does not count a byte order mark. */
static json_int_t walk(const lsp_document *d, uint32_t line, uint32_t column,
                       json_int_t units_max, lsp_place *out)
{
    const bool beyond = line > d->lines_n;
    *out = (lsp_place){beyond ? (uint32_t)d->lines_n : line ? line : 1, 1, 0};
    out->offset = d->line_starts[out->line - 1];
    const size_t mark_len = out->line == 1 ? sim_byte_order_mark_len(d->text.at) : 0;
    json_int_t units = mark_len && units_max;
    if (units)
        out->offset += mark_len;
    while (out->offset < d->text.len && d->text.at[out->offset] != '\n' &&
           (beyond || (out->column < column && units < units_max))) {
        const size_t bytes =
            sim_text_point(d->text.at + out->offset, d->text.len - out->offset);
        out->offset += bytes ? bytes : 1;
        out->column++;
        units += bytes == 4 ? 2 : 1;
    }
    return units;
}

bool lsp_place_of(const lsp_document *d, const json_t *position, lsp_place *out)
{
    const json_t *line = json_object_get(position, "line");
    const json_t *character = json_object_get(position, "character");
    if (!json_is_integer(line) || !json_is_integer(character) || json_integer_value(line) < 0 ||
        json_integer_value(character) < 0)
        return false;
    const json_int_t number = json_integer_value(line);
    walk(d, number < INT32_MAX ? (uint32_t)number + 1 : INT32_MAX, LSP_LINE_END,
         json_integer_value(character), out);
    return true;
}

json_t *lsp_position(const lsp_document *d, uint32_t line, uint32_t column)
{
    lsp_place place;
    const json_int_t units = walk(d, line, column, INT32_MAX, &place);
    return json_pack("{sIsI}", "line", (json_int_t)place.line - 1, "character", units);
}

json_t *lsp_range(const lsp_document *d, uint32_t line, uint32_t column, uint32_t end_line,
                  uint32_t end_column)
{
    return json_pack("{soso}", "start", lsp_position(d, line, column), "end",
                     lsp_position(d, end_line, end_column));
}

bool lsp_features_folder(const lsp_document *d, sim_text *out)
{
    const char *given = getenv("WAVETANK_FEATURES");
    return !(given && *given) && *d->path.at == '/' && load_features_above(d->path.at, out);
}
