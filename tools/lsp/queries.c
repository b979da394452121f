/* queries.c - see queries.h. */
#include "tools/lsp/queries.h"
#include "tools/load.h"
#include "tools/lsp/transport.h"

#include <string.h>

/* The protocol's CompletionItemKind and SymbolKind. */
enum { ITEM_FUNCTION = 3, ITEM_VARIABLE = 6, ITEM_KEYWORD = 14, ITEM_CONSTANT = 21 };
enum { SYMBOL_NAMESPACE = 3 };

/* NULL if there are no features. */
static feature_registry *features_of(const lsp_document *d)
{
    sim_text folder = {0};
    feature_registry *registry = load_registry(
        lsp_features_folder(d, &folder) ? folder.at : NULL, NULL, &(files_error){0});
    sim_text_free(&folder);
    return registry;
}

json_t *lsp_inlay_hints(const lsp_document *d, const json_t *params)
{
    const json_t *range = json_object_get(params, "range");
    lsp_place start, end;
    if (!lsp_place_of(d, json_object_get(range, "start"), &start) ||
        !lsp_place_of(d, json_object_get(range, "end"), &end))
        return NULL;
    const json_t *all = json_object_get(d->analysis, "hints");
    json_t *hints = json_array();
    for (size_t i = 0; i < json_array_size(all); i++) {
        json_t *hint = json_array_get(all, i);
        lsp_place at;
        if (lsp_place_of(d, json_object_get(hint, "position"), &at) &&
            start.offset <= at.offset && at.offset <= end.offset)
            json_array_append(hints, hint);
    }
    return hints;
}

/* ---- hover --------------------------------------------------------------------------------
 */

static void note_feature(void *self, const char *kind, const char *name)
{
    (void)name;
    *(bool *)self |= strcmp(kind, "feature") == 0;
}

static bool explain_feature(const lsp_document *d, const char *name, sim_text *out)
{
    feature_registry *registry = features_of(d);
    const feature *found = registry ? feature_find(registry, name) : NULL;
    if (found)
        feature_show(found, out);
    if (registry)
        feature_registry_free(registry);
    return found != NULL;
}

static bool explain_bug(const char *name, sim_text *out)
{
    const sim_engine *engine = &sim_engine_native;
    for (size_t i = 0; engine->bug_names && engine->bug_names[i]; i++)
        if (strcmp(engine->bug_names[i], name) == 0)
            sim_text_format(out, "bug %s - %s\n", name, engine->bug_texts[i]);
    return out->len > 0;
}

static bool is_own_name(const lsp_document *d, const char *word)
{
    const char *kind;
    json_t *names;
    json_object_foreach(json_object_get(d->analysis, "names"), kind,
                        names) for (size_t i = 0; i < json_array_size(names);
                                    i++) if (strcmp(json_string_value(json_array_get(names, i)),
                                                    word) == 0) return true;
    return false;
}

/* A name of the scenario has no help, even if the language has the same word. */
static bool explain_word(const lsp_document *d, const scenario_word *word, sim_text *out)
{
    const bool found = !word->quoted && !is_own_name(d, word->text) &&
                       (explain_bug(word->text, out) || scenario_help(word->text, out));
    if (!found)
        sim_text_clear(out);
    return found;
}

json_t *lsp_hover(const lsp_document *d, const json_t *params)
{
    lsp_place at;
    if (!lsp_place_of(d, json_object_get(params, "position"), &at))
        return NULL;
    const scenario_line *line = scenario_line_at(&d->outline, at.line);
    const scenario_word *word =
        line && line->number == at.line ? scenario_word_at(line, at.column) : NULL;
    if (!word)
        return json_null();
    bool is_feature = false;
    scenario_complete(&d->outline, at.line, at.column, note_feature, &is_feature);
    sim_text help = {0};
    json_t *result = json_null();
    if ((is_feature && explain_feature(d, word->text, &help)) || explain_word(d, word, &help) ||
        explain_word(d, &line->words[0], &help))
        result = json_pack(
            "{s{ssso}so}", "contents", "kind", "plaintext", "value", lsp_string(help.at),
            "range", lsp_range(d, at.line, word->column, at.line, word->column + word->width));
    sim_text_free(&help);
    return result;
}

/* ---- completion ---------------------------------------------------------------------------
 */

typedef struct completion {
    const lsp_document *document;
    json_t *items;    /* by label, so that each is offered once */
    json_t *range;    /* the beginning of the word, which an item replaces */
    const char *kind; /* that is being listed */
} completion;

static void offer(completion *c, const char *label, int kind, const char *detail)
{
    if (!json_object_get(c->items, label))
        json_object_set_new(c->items, label,
                            json_pack("{sssisos{sOss}}", "label", label, "kind", kind, "detail",
                                      lsp_string(detail), "textEdit", "range", c->range,
                                      "newText", label));
}

static void offer_rows(completion *c, const scenario_group *groups, int kind)
{
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(groups, i, NULL)); i++)
        offer(c, row->name, kind, row->summary);
}

static void offer_features(completion *c)
{
    feature_registry *registry = features_of(c->document);
    if (!registry)
        return;
    uint32_t n;
    const feature *features = feature_list(registry, &n);
    for (uint32_t i = 0; i < n; i++)
        offer(c, features[i].name, ITEM_CONSTANT, features[i].summary);
    feature_registry_free(registry);
}

static void offer_if_wanted(void *self, const char *kind, const char *name)
{
    completion *c = self;
    if (strcmp(kind, c->kind) == 0)
        offer(c, name, ITEM_CONSTANT, kind);
}

static void offer_kind(void *self, const char *kind, const char *keyword)
{
    completion *c = self;
    const json_t *own = json_object_get(json_object_get(c->document->analysis, "names"), kind);
    for (size_t i = 0; i < json_array_size(own); i++)
        offer(c, json_string_value(json_array_get(own, i)), ITEM_VARIABLE, kind);
    c->kind = kind;
    if (keyword)
        offer(c, keyword, ITEM_KEYWORD, kind);
    else if (strcmp(kind, "command") == 0)
        offer_rows(c, scenario_commands, ITEM_FUNCTION);
    else if (strcmp(kind, "condition") == 0)
        offer_rows(c, scenario_conditions, ITEM_KEYWORD);
    else if (strcmp(kind, "feature") == 0)
        offer_features(c);
    else
        scenario_names(offer_if_wanted, c);
}

json_t *lsp_completion(const lsp_document *d, const json_t *params)
{
    lsp_place at;
    if (!lsp_place_of(d, json_object_get(params, "position"), &at))
        return NULL;
    json_t *items = json_array(), *item;
    const scenario_line *line = scenario_line_at(&d->outline, at.line);
    const char *line_start = d->text.at + d->line_starts[at.line - 1];
    if (!line && memchr(line_start, '#', (size_t)(d->text.at + at.offset - line_start)))
        return items; /* a line that is only a comment */
    const scenario_word *word = line ? scenario_word_at(line, at.column - 1) : NULL;
    const uint32_t start = word && !strchr("|<-", *word->text) ? word->column : at.column;
    completion c = {d, json_object(), lsp_range(d, at.line, start, at.line, at.column), NULL};
    scenario_complete(&d->outline, at.line, at.column, offer_kind, &c);
    const char *label;
    json_object_foreach(c.items, label, item) json_array_append(items, item);
    json_decref(c.items);
    json_decref(c.range);
    return items;
}

/* ---- symbols ------------------------------------------------------------------------------
 */

json_t *lsp_symbols(const lsp_document *d, const json_t *params)
{
    (void)params;
    json_t *symbols = json_array();
    const scenario_line *const end = d->outline.lines + d->outline.lines_n;
    for (const scenario_line *line = d->outline.lines; line < end; line++) {
        const char *title = scenario_line_section(line);
        if (!title)
            continue;
        const scenario_line *last = line;
        while (last + 1 < end && !scenario_line_section(last + 1))
            last++;
        const char *command = line->words[0].text; /* editors refuse a blank name */
        json_array_append_new(
            symbols, json_pack("{sosssisoso}", "name",
                               lsp_string(title[strspn(title, " \n\t")] ? title : command),
                               "detail", command, "kind", SYMBOL_NAMESPACE, "range",
                               lsp_range(d, line->number, 1, last->last_number, LSP_LINE_END),
                               "selectionRange",
                               lsp_range(d, line->number, 1, line->number, LSP_LINE_END)));
    }
    return symbols;
}
