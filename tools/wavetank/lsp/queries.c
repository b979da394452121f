/* queries.c - answers an editor's questions about an open scenario: hints, hover, completion
 * and the list of sections.
 *
 * Hover and completion both ask scenario_complete() which "candidates" may stand at a place:
 * keywords, or kinds of names such as "feature".  "Own names" are those that the scenario
 * itself gives, as with `let`. */
#include "tools/wavetank/lsp/queries.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/lsp/transport.h"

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

/* Those of the mistakes in the lines of the range. */
json_t *lsp_code_actions(const lsp_document *d, const json_t *params)
{
    const json_t *range = json_object_get(params, "range");
    lsp_place start, end;
    if (!lsp_place_of(d, json_object_get(range, "start"), &start) ||
        !lsp_place_of(d, json_object_get(range, "end"), &end))
        return NULL;
    const json_t *all = json_object_get(d->analysis, "actions");
    json_t *actions = json_array();
    for (size_t i = 0; i < json_array_size(all); i++) {
        json_t *action = json_array_get(all, i);
        const json_t *mistake = json_array_get(json_object_get(action, "diagnostics"), 0);
        lsp_place at;
        if (lsp_place_of(d, json_object_get(json_object_get(mistake, "range"), "start"), &at) &&
            start.line <= at.line && at.line <= end.line)
            json_array_append(actions, action);
    }
    return actions;
}

/* ---- the scenario's own names ------------------------------------------------------------ */

/* The first member of both a hover and a completion. */
typedef struct query {
    const lsp_document *document;
    lsp_place at;
} query;

static const json_t *own_names(const lsp_document *d, const char *kind)
{
    return json_object_get(json_object_get(d->analysis, "names"), kind);
}

static bool is_own(void *self, const char *kind, const char *name)
{
    const json_t *names = own_names(((const query *)self)->document, kind);
    for (size_t i = 0; i < json_array_size(names); i++)
        if (strcmp(json_string_value(json_array_get(names, i)), name) == 0)
            return true;
    return false;
}

/* The last line up to this one that gives the name, or else the first later one, or NULL. */
static const scenario_line *line_that_names(const lsp_document *d, const char *name,
                                            uint32_t number)
{
    const scenario_line *found = NULL;
    for (size_t i = 0; i < d->outline.lines_n; i++) {
        const scenario_line *line = &d->outline.lines[i];
        const char *given = scenario_line_new_name(line);
        if (given && strcmp(given, name) == 0 && (!found || line->number <= number))
            found = line;
    }
    return found;
}

static void quote_line(const scenario_line *line, sim_text *out)
{
    const char *start = line->start + strspn(line->start, " \t");
    sim_text_format(out, "line %u: %.*s", line->number, (int)(line->words_end - start), start);
}

/* ---- hover ------------------------------------------------------------------------------- */

typedef struct hover {
    query query;
    const char *word;
    const char *kind;             /* that is being searched */
    sim_text as_keyword, as_name; /* the help for each meaning that the word can have here */
} hover;

static bool explain_feature(const lsp_document *d, const char *name, sim_text *out)
{
    feature_registry *registry = features_of(d);
    const feature *found = registry ? load_feature(registry, name) : NULL;
    if (found)
        feature_show(found, out);
    if (registry)
        feature_registry_free(registry);
    return found != NULL;
}

/* NULL if the built-in core has no such bug. */
static const char *bug_summary(const char *name)
{
    const sim_engine *engine = &sim_engine_native;
    for (size_t i = 0; engine->bug_names && engine->bug_names[i]; i++)
        if (strcmp(engine->bug_names[i], name) == 0)
            return engine->bug_texts[i];
    return NULL;
}

static bool explain_bug(const char *name, sim_text *out)
{
    const char *summary = bug_summary(name);
    if (summary)
        sim_text_format(out, "bug %s - %s\n", name, summary);
    return out->len > 0;
}

/* Shows the line that gives the name, and its hint, such as "old = n1". */
static void explain_own_name(const query *q, const char *name, sim_text *out)
{
    const scenario_line *line = line_that_names(q->document, name, q->at.line);
    if (!line)
        return;
    quote_line(line, out);
    sim_text_char(out, '\n');
    const json_t *hints = json_object_get(q->document->analysis, "hints");
    for (size_t i = 0; i < json_array_size(hints); i++) {
        const json_t *hint = json_array_get(hints, i);
        lsp_place at;
        if (lsp_place_of(q->document, json_object_get(hint, "position"), &at) &&
            at.line == line->last_number)
            sim_text_format(out, "%s\n",
                            json_string_value(json_object_get(hint, "label")) + strlen("# "));
    }
}

static void explain_topic(const char *topic, sim_text *out)
{
    if (!out->len && !scenario_help(topic, out))
        sim_text_clear(out); /* it holds the nearest word */
}

static void explain_listed_name(void *self, const char *kind, const char *name)
{
    hover *h = self;
    if (strcmp(kind, h->kind) == 0 && strcmp(name, h->word) == 0 &&
        !explain_bug(name, &h->as_name))
        explain_topic(strcmp(kind, "event") == 0 ? kind : name, &h->as_name);
}

static void explain_candidate(void *self, const scenario_candidate *c)
{
    hover *h = self;
    h->kind = c->kind;
    if (h->as_name.len || (c->keyword && strcmp(c->keyword, h->word) != 0))
        return;
    if (c->keyword) {
        /* The condition `leader` says more than the selector, whose topic is the command. */
        if (strcmp(c->topic, h->word) == 0)
            sim_text_clear(&h->as_keyword);
        explain_topic(c->topic, &h->as_keyword);
    } else if (is_own(h, c->kind, h->word)) {
        explain_own_name(&h->query, h->word, &h->as_name);
    } else if (strcmp(c->kind, "feature") == 0) {
        explain_feature(h->query.document, h->word, &h->as_name);
    } else {
        scenario_names(explain_listed_name, h);
    }
}

/* A word is explained as what it means at its place: `vote` in `corrupt disk n1 vote` is not
 * the condition of that name.  A word without help of its own gets that of its command. */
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
    hover h = {.query = {d, at}, .word = word->text};
    if (!word->quoted)
        scenario_complete(&d->outline, at.line, word->column,
                          &(scenario_completer){explain_candidate, is_own, &h});
    sim_text *help = h.as_name.len ? &h.as_name : &h.as_keyword;
    if (!is_own(&h, "definition", line->words[0].text))
        explain_topic(line->words[0].text, help);
    json_t *result = json_null();
    if (help->len)
        result = json_pack(
            "{s{ssso}so}", "contents", "kind", "plaintext", "value", lsp_string(help->at),
            "range", lsp_range(d, at.line, word->column, at.line, word->column + word->width));
    sim_text_free(&h.as_name);
    sim_text_free(&h.as_keyword);
    return result;
}

/* ---- completion -------------------------------------------------------------------------- */

typedef struct completion {
    query query;
    json_t *givers; /* for each of the scenario's names, the place of the line that gives it */
    json_t *items;  /* by label, so that each is offered once */
    json_t *listed; /* the kinds that have been offered, as keys */
    json_t *range;  /* the beginning of the word, which an item replaces */
    const char *kind;  /* that is being listed */
    const char *typed; /* the word up to the cursor */
    size_t typed_len;
} completion;

/* Editors differ in which of the three descriptions they show. */
static void offer(completion *c, const char *label, int kind, const char *description)
{
    if (json_object_get(c->items, label))
        return;
    json_t *text = lsp_string(description);
    json_object_set_new(c->items, label,
                        json_pack("{sssisOsOs{so}s{sOss}}", "label", label, "kind", kind,
                                  "detail", text, "documentation", text, "labelDetails",
                                  "description", text, "textEdit", "range", c->range, "newText",
                                  label));
}

/* The description is the summary of the topic's help, with the topic's name if it is another
 * word: "link: Sets the loss…" for `loss`. */
static void offer_with_help(completion *c, const char *label, int kind, const char *topic)
{
    sim_text summary = {0};
    sim_text description = {0};
    const char *of_bug = strcmp(c->kind, "bug") == 0 ? bug_summary(label) : NULL;
    const char *name = of_bug ? NULL : scenario_help_summary(topic, &summary);
    if (name && strcmp(name, label) != 0)
        sim_text_format(&description, "%s: ", name);
    if (name)
        sim_text_put(&description, summary.at);
    else
        sim_text_put(&description, of_bug ? of_bug : c->kind);
    offer(c, label, kind, description.at);
    sim_text_free(&summary);
    sim_text_free(&description);
}

static void offer_commands(completion *c)
{
    const scenario_command_info *row;
    for (uint32_t i = 0; (row = scenario_row(scenario_commands, i, NULL)); i++)
        offer(c, row->name, ITEM_FUNCTION, row->summary);
}

static void offer_features(completion *c)
{
    feature_registry *registry = features_of(c->query.document);
    if (!registry)
        return;
    uint32_t n;
    const feature *built_in = feature_list(load_built_in_features(), &n);
    for (uint32_t i = 0; i < n; i++)
        (void)load_feature(registry, built_in[i].name);
    const feature *features = feature_list(registry, &n);
    for (uint32_t i = 0; i < n; i++)
        offer(c, features[i].name, ITEM_CONSTANT, features[i].summary);
    feature_registry_free(registry);
}

static void offer_if_wanted(void *self, const char *kind, const char *name)
{
    completion *c = self;
    if (strcmp(kind, c->kind) != 0)
        return;
    /* These have no summary of their own. */
    if (strcmp(kind, "message") == 0 || strcmp(kind, "event") == 0 ||
        strcmp(kind, "engine") == 0)
        offer(c, name, ITEM_CONSTANT, kind);
    else
        offer_with_help(c, name, ITEM_CONSTANT, name);
}

/* As line_that_names() for all names, in one pass. */
static json_t *find_givers(const lsp_document *d, uint32_t number)
{
    json_t *givers = json_object();
    for (size_t i = 0; i < d->outline.lines_n; i++) {
        const char *name = scenario_line_new_name(&d->outline.lines[i]);
        if (name && (d->outline.lines[i].number <= number || !json_object_get(givers, name)))
            json_object_set_new(givers, name, json_integer((json_int_t)i));
    }
    return givers;
}

static bool is_outside_blocks(const scenario_line *line)
{
    return line && line->top == line->number;
}

/* Outside blocks, lines run in the order of the text.  So a name is not offered if both the
 * cursor's line and the line that gives it are outside blocks, and that line is no earlier one.
 * Definitions are offered wherever they stand. */
static void offer_own_names(completion *c)
{
    const lsp_document *d = c->query.document;
    const uint32_t number = c->query.at.line;
    const scenario_line *line = scenario_line_at(&d->outline, number);
    const bool in_order = line && line->top == number && strcmp(c->kind, "definition") != 0;
    const json_t *names = own_names(d, c->kind);
    sim_text description = {0};
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *name = json_string_value(json_array_get(names, i));
        const json_t *place = json_object_get(c->givers, name);
        const scenario_line *giver =
            place ? &d->outline.lines[json_integer_value(place)] : NULL;
        if (in_order && is_outside_blocks(giver) && giver->number >= number)
            continue;
        sim_text_clear(&description);
        if (giver)
            quote_line(giver, &description);
        offer(c, name, ITEM_VARIABLE, giver ? description.at : c->kind);
    }
    sim_text_free(&description);
}

static void offer_candidate(void *self, const scenario_candidate *candidate)
{
    completion *c = self;
    const char *kind = c->kind = candidate->kind;
    if (candidate->keyword) {
        offer_with_help(c, candidate->keyword, ITEM_KEYWORD, candidate->topic);
        return;
    }
    if (json_object_get(c->listed, kind))
        return;
    json_object_set_new(c->listed, kind, json_true());
    offer_own_names(c);
    if (strcmp(kind, "command") == 0)
        offer_commands(c);
    else if (strcmp(kind, "feature") == 0)
        offer_features(c);
    else
        scenario_names(offer_if_wanted, c);
}

/* Whether the first word of the text has been offered. */
static bool is_offered(const completion *c, const char *words)
{
    sim_text first = {0};
    sim_text_add(&first, words, strcspn(words, " "));
    const bool found = json_object_get(c->items, first.at) != NULL;
    sim_text_free(&first);
    return found;
}

/* Whether the editor finds the item with this label already: by a guessed word that is no
 * longer than this one, or, if it has none, by the label itself. */
static bool is_found_already(const completion *c, const char *label, const char *word)
{
    const json_t *item = json_object_get(c->items, label);
    const char *earlier_word = json_string_value(json_object_get(item, "filterText"));
    if (earlier_word)
        return strlen(earlier_word) <= strlen(word);
    return item && strncmp(label, c->typed, c->typed_len) == 0;
}

/* A "guess" is a word that people try although the language has another.  Editors filter by
 * `filterText`, so `wipe` finds the item `restart n1 wiped`, or `wiped` within a line. */
static void offer_guess(void *self, const scenario_guess *guess)
{
    completion *c = self;
    const bool is_at_command = json_object_get(c->listed, "command") != NULL;
    const char *text = is_at_command ? guess->line : guess->instead;
    const bool fits_here = is_at_command ? guess->begins_line : is_offered(c, text);
    const bool is_being_typed = strncmp(guess->word, c->typed, c->typed_len) == 0;
    if (!is_being_typed || !fits_here || is_found_already(c, text, guess->word))
        return;
    c->kind = "";
    offer_with_help(c, text, is_at_command ? ITEM_FUNCTION : ITEM_KEYWORD, guess->topic);
    json_object_set_new(json_object_get(c->items, text), "filterText",
                        json_string(guess->word));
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
    const uint32_t start = word && !scenario_word_is_symbol(word) ? word->column : at.column;
    completion c = {.query = {d, at},
                    .givers = find_givers(d, at.line - 1),
                    .items = json_object(),
                    .listed = json_object(),
                    .range = lsp_range(d, at.line, start, at.line, at.column)};
    scenario_complete(&d->outline, at.line, at.column,
                      &(scenario_completer){offer_candidate, is_own, &c});
    c.typed = word ? word->text : "";
    c.typed_len = at.column - start;
    if (word && c.typed_len && !word->quoted)
        scenario_guesses(offer_guess, &c);
    const char *label;
    json_object_foreach(c.items, label, item) json_array_append(items, item);
    json_decref(c.givers);
    json_decref(c.items);
    json_decref(c.listed);
    json_decref(c.range);
    return items;
}

/* ---- symbols ----------------------------------------------------------------------------- */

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
