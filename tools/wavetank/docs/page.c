/* page.c - the page of one run: what it has shown (results.h), the strip of logs, each section
 * with its picture, features and condensed table, and then the description and the source. */
#include "tools/wavetank/io/pack.h"
#include "tools/wavetank/docs/markdown.h"
#include "tools/wavetank/docs/pages.h"
#include "tools/wavetank/docs/results.h"
#include "tools/wavetank/docs/rst.h"
#include "traces/condensed.h"
#include "traces/model/requests/outages.h"
#include <inttypes.h>
#include <string.h>

enum { COLUMNS_MAX = 3 }; /* nodes beside each other; more would be wider than the page */

static const pages *use;

void pages_use(const pages *p)
{
    use = p;
}

typedef struct page {
    const trace *t;
    trace_model *model;
    char *place;
    sim_text out, cell;
} page;

/* ---- features ---------------------------------------------------------------------------- */

static void put_features(page *p, const char *const *names, uint32_t n, const char *what)
{
    for (uint32_t i = 0; i < n; i++) {
        const feature *f = use->features ? feature_find(use->features, names[i]) : NULL;
        sim_text_format(&p->out, "- %s ", what);
        if (f) {
            sim_text target = sim_text_formatted("features/%s", f->name);
            rst_link(&p->out, p->place, target.at, f->name);
            sim_text_free(&target);
            sim_text_put(&p->out, ": ");
            rst_line(&p->out, markdown_plain(f->summary, &p->cell));
        } else {
            rst_literal(&p->out, names[i]);
        }
        sim_text_char(&p->out, '\n');
    }
}

static void put_narratives(page *p, const char *const *names, uint32_t n)
{
    for (uint32_t i = 0; use->features && i < n; i++) {
        const feature *f = feature_find(use->features, names[i]);
        if (!f || !*f->narrative)
            continue;
        sim_text_put(&p->out, "**");
        rst_line(&p->out, markdown_plain(f->summary, &p->cell));
        sim_text_put(&p->out, "**\n\n");
        markdown_to_rst(&p->out, f->narrative, NULL);
    }
}

static void put_section_features(page *p, const trace_event *section)
{
    const sim_event_data *as = section->as;
    if (section->kind != SIM_EVENT_SECTION || !(as->section.tests_n + as->section.uses_n))
        return;
    put_features(p, as->section.tests, as->section.tests_n, "Tests");
    put_features(p, as->section.uses, as->section.uses_n, "Uses");
    sim_text_char(&p->out, '\n');
    if (!use->features)
        return;
    rst_fold_begin(&p->out, "About these features");
    put_narratives(p, as->section.tests, as->section.tests_n);
    put_narratives(p, as->section.uses, as->section.uses_n);
    rst_fold_end(&p->out);
}

/* ---- pictures ---------------------------------------------------------------------------- */

static bool is_written(const char *file)
{
    sim_text path = {0};
    files_join(&path, use->out, file);
    const bool exists = files_exists(path.at);
    sim_text_free(&path);
    return exists;
}

/* False if the file does not exist below OUT. With a width, the image links to its file. */
static bool put_image(page *p, const char *file, const char *css, const char *title)
{
    if (!is_written(file))
        return false;
    sim_text_put(&p->out, ".. image:: ../");
    rst_path(&p->out, p->place, file);
    sim_text_format(&p->out, "\n   :width: 100%%\n   :class: %s\n   :alt: ", css);
    rst_option_value(&p->out, title);
    sim_text_put(&p->out, "\n\n");
    return true;
}

static bool has_its_pictures(const pages *p, const char *text)
{
    static const char image[] = "\n.. image:: ";
    sim_text file = {0};
    sim_text path = {0};
    bool has_all = true;
    for (const char *at = text; has_all && (at = strstr(at, image));) {
        at += strlen(image);
        while (sim_starts_with(at, "../")) /* these lead to OUT */
            at += strlen("../");
        sim_text_clear(&file);
        sim_text_clear(&path);
        rst_path_read(&file, at, strcspn(at, "\n"));
        files_join(&path, p->out, trace_or_empty(file.at));
        has_all = files_exists(path.at);
    }
    sim_text_free(&file);
    sim_text_free(&path);
    return has_all;
}

bool pages_is_whole(const pages *p, const char *place)
{
    sim_text path = {0};
    sim_text text = sim_text_of("");
    outputs_path(p->out, formats[FORMAT_METADATA].kind, place, formats[FORMAT_METADATA].ending, &path);
    const bool has_metadata = files_exists(path.at);
    outputs_path(p->out, pages_rst.kind, place, pages_rst.ending, &path);
    const bool is_whole = has_metadata && !files_irregular_kind(path.at) &&
                          files_read(path.at, INT32_MAX, &text, &(files_error){0}) &&
                          has_its_pictures(p, text.at);
    sim_text_free(&path);
    sim_text_free(&text);
    return is_whole;
}

static void put_strip(page *p)
{
    sim_text file = sim_text_formatted("logs/%s.svg", p->place);
    (void)put_image(p, file.at, "strip", "The logs after each section");
    sim_text_free(&file);
}

/* Sets `file` to the name of a page of a section's picture, and returns it. */
static const char *picture_file(const page *p, uint32_t section, uint32_t number,
                                sim_text *file)
{
    sim_text_clear(file);
    sim_text_format(file, "svg/%s_%" PRIu32, p->place, section);
    if (number > 1)
        sim_text_format(file, "-%" PRIu32, number);
    sim_text_put(file, ".svg");
    return file->at;
}

static void put_timeline(page *p)
{
    sim_text file = sim_text_formatted("timeline/%s.svg", p->place);
    (void)put_image(p, file.at, "timeline", "Clients and nodes over time");
    sim_text_free(&file);
}

static void put_summary(page *p)
{
    sim_text file = {0};
    for (uint32_t number = 1;; number++) {
        sim_text_clear(&file);
        sim_text_format(&file, "summary/%s", p->place);
        if (number > 1)
            sim_text_format(&file, ".page%" PRIu32, number);
        sim_text_put(&file, ".svg");
        if (!put_image(p, file.at, "sequence", "The whole run"))
            break;
    }
    sim_text_free(&file);
}

/* Those that stand there: a long section has several, one that only prepares has none. */
static bool put_pictures(page *p, uint32_t section, const char *title)
{
    sim_text file = {0};
    uint32_t number = 1;
    while (put_image(p, picture_file(p, section, number, &file), "sequence", title))
        number++;
    sim_text_free(&file);
    return number > 1;
}

/* ---- the condensed table ----------------------------------------------------------------- */

static void put_cell(page *p, const char *text)
{
    sim_text_clear(&p->cell);
    rst_line(&p->cell, text ? text : "");
    rst_cell(&p->out, p->cell.at ? p->cell.at : "", false);
}

static void put_node_cells(page *p, const trace_condensed_cell *cell)
{
    put_cell(p, cell->role);
    put_cell(p, cell->operation);
    put_cell(p, cell->delta);
}

/* The commands, a line each, and the time where it moves. */
static void put_first_cell(page *p, const trace_condensed_row *row, uint64_t *at_us)
{
    sim_text_set(&p->cell, "");
    if (row->at_us != *at_us) {
        sim_text_us(&p->cell, row->at_us);
        *at_us = row->at_us;
    }
    for (const char *s = row->script; *s; s += *s == '\n') {
        const size_t len = strcspn(s, "\n");
        sim_text line = {0};
        sim_text_add(&line, s, len);
        sim_text_put(&p->cell, p->cell.len ? "\n\n" : "");
        rst_literal(&p->cell, line.at);
        sim_text_free(&line);
        s += len;
    }
    if (row->repeats) {
        sim_text_put(&p->cell, p->cell.len ? "\n\n" : "");
        rst_line(&p->cell, row->repeats);
    }
    rst_cell(&p->out, p->cell.at, true);
}

static void put_failures(page *p, const trace_condensed *c)
{
    for (uint32_t i = 0; i < c->rows_n; i++) {
        if (!c->rows[i].failure)
            continue;
        sim_text_put(&p->out, ".. error::\n\n   ");
        rst_line(&p->out, c->rows[i].failure);
        sim_text_put(&p->out, "\n\n");
    }
}

/* Three columns a node. */
static void put_wide(page *p, const trace_condensed *c, uint64_t at_us)
{
    const trace_header *h = &p->t->header;
    sim_text_put(&p->out, ".. csv-table::\n   :class: condensed\n   :header: \"\"");
    for (uint32_t n = 0; n < h->nodes_n; n++) {
        if (sim_has(c->nodes, (sim_id)(n + 1)))
            sim_text_format(&p->out, ",\"%s role\",\"operation\",\"delta\"", h->nodes[n]);
    }
    sim_text_put(&p->out, "\n\n");
    for (uint32_t i = 0; i < c->rows_n; i++) {
        if (c->rows[i].failure)
            continue;
        put_first_cell(p, &c->rows[i], &at_us);
        for (uint32_t n = 0; n < h->nodes_n; n++) {
            if (sim_has(c->nodes, (sim_id)(n + 1)))
                put_node_cells(p, &c->rows[i].cells[n]);
        }
        sim_text_char(&p->out, '\n');
    }
}

static bool is_same(const trace_condensed_cell *a, const trace_condensed_cell *b)
{
    return a->role && b->role && strcmp(a->role, b->role) == 0 &&
           strcmp(a->operation, b->operation) == 0 && strcmp(a->delta, b->delta) == 0;
}

/* The nodes that did the same as the first one share its row. */
static void put_alike(page *p, trace_condensed_row *row, uint32_t first)
{
    const trace_condensed_cell cell = row->cells[first];
    sim_text names = {0};
    sim_set nodes = 0;
    for (uint32_t n = first; n < p->t->header.nodes_n; n++) {
        if (!is_same(&cell, &row->cells[n]))
            continue;
        nodes |= sim_one((sim_id)(n + 1));
        row->cells[n].role = NULL;
    }
    trace_condensed_nodes(&p->t->header, nodes, &names);
    put_cell(p, names.at);
    put_node_cells(p, &cell);
    sim_text_free(&names);
}

/* A line for all nodes that did the same. */
static void put_long(page *p, const trace_condensed *c, uint64_t at_us)
{
    sim_text_put(&p->out, ".. csv-table::\n   :class: condensed\n   :header: "
                          "\"\",\"nodes\",\"role\",\"operation\",\"delta\"\n\n");
    for (uint32_t i = 0; i < c->rows_n; i++) {
        trace_condensed_row row = c->rows[i];
        if (row.repeats) {
            put_first_cell(p, &row, &at_us);
            sim_text_char(&p->out, '\n');
        }
        for (uint32_t n = 0; !row.failure && n < p->t->header.nodes_n; n++) {
            if (!row.cells[n].role)
                continue;
            put_first_cell(p, &row, &at_us);
            put_alike(p, &row, n);
            sim_text_char(&p->out, '\n');
            row.script = ""; /* said once */
        }
    }
}

/* Ends the fold that the caller has begun.  A failure stands below it, where it can be seen. */
static void put_table(page *p, uint64_t first, uint64_t last)
{
    trace_condensed c;
    trace_condense(p->model, first, last, &c);
    const uint64_t at_us = p->t->events[first - 1].at_us;
    if (c.nodes && sim_count(c.nodes) <= COLUMNS_MAX)
        put_wide(p, &c, at_us);
    else if (c.nodes)
        put_long(p, &c, at_us);
    sim_text_char(&p->out, '\n');
    if (c.idle)
        sim_text_format(&p->out,
                        "Left out: %" PRIu32 " steps in which a message changed nothing.\n\n",
                        c.idle);
    if (c.left_out)
        sim_text_format(&p->out, "The table ends here; %" PRIu32 " steps follow.\n\n",
                        c.left_out);
    rst_fold_end(&p->out);
    put_failures(p, &c);
    trace_condensed_free(&c);
}

/* ---- the whole --------------------------------------------------------------------------- */

/* The playground takes a scenario at the end of its address: raw deflate in base64 of the kind
 * for addresses. */
static void put_playground(page *p)
{
    sim_text source = {0}, packed = {0};
    trace_source_alone(&p->t->header, &source);
    pack_deflate(source.at, source.len, false, &packed);
    sim_text_put(&p->out, "`Open it in the playground <");
    if (strstr(use->playground, "://"))
        sim_text_put(&p->out, use->playground);
    else
        rst_path(&p->out, p->place, use->playground);
    sim_text_put(&p->out, "#s=");
    pack_letters(packed.at, packed.len, true, &p->out);
    if (p->out.at[p->out.len - 1] == '_') { /* else it would be the name of another link */
        p->out.at[p->out.len - 1] = '\\';
        sim_text_char(&p->out, '_');
    }
    sim_text_put(&p->out, ">`__\n\n");
    sim_text_free(&source);
    sim_text_free(&packed);
}

/* Returns the part of the description that it leaves out. */
static const char *put_head(page *p)
{
    const trace_header *h = &p->t->header;
    sim_text_put(&p->out, ":orphan:\n\n");
    rst_roles(&p->out);
    rst_heading(&p->out, *h->title ? h->title : p->place, '=');
    results_put_verdict(p->t, &p->out);
    const char *rest = rst_first_sentence(&p->out, h->about);
    sim_text_put(&p->out, "\n\n");
    put_summary(p);
    if (trace_has_load(p->t)) {
        put_timeline(p);
        results_put_figures(p->t, &p->out);
    }
    results_put_expectations(p->t, &p->out);
    put_strip(p);
    return rest;
}

static void put_scenario(page *p, bool with_description)
{
    const trace_header *h = &p->t->header;
    if (with_description || h->cites_n || h->source_n)
        rst_heading(&p->out, "The scenario", '-');
    if (with_description)
        rst_text(&p->out, h->about);
    sim_text_char(&p->out, '\n');
    for (uint32_t i = 0; i < h->cites_n; i++) {
        sim_text_put(&p->out, i ? "; " : "Source: ");
        rst_line(&p->out, h->cites[i]);
    }
    sim_text_put(&p->out, h->cites_n ? ".\n\n" : "");
    if (!h->source_n)
        return;
    rst_scenario(&p->out, h->source[0].text, h->source[0].len);
    if (use->playground)
        put_playground(p);
    for (uint32_t i = 1; i < h->source_n; i++) {
        sim_text_put(&p->out, "It includes ");
        rst_literal(&p->out, h->source[i].path);
        sim_text_put(&p->out, ":\n\n");
        rst_scenario(&p->out, h->source[i].text, h->source[i].len);
    }
}

static void put_sections(page *p)
{
    const trace *t = p->t;
    for (uint64_t i = 0, end; i < t->events_n; i = end) {
        const trace_event *e = &t->events[i];
        for (end = i + 1; end < t->events_n && t->events[end].kind != SIM_EVENT_SECTION; end++)
            ;
        const char *title = e->kind == SIM_EVENT_SECTION ? e->as->section.title
                            : end < t->events_n          ? "Preparation"
                                                         : "The run";
        rst_heading(&p->out, title, '-');
        const bool drawn =
            put_pictures(p, e->section || end < t->events_n ? e->section : 1, title);
        if (drawn)
            put_section_features(p, e);
        rst_fold_begin(&p->out, "Steps");
        if (!drawn) /* a preparation must not push the first picture down */
            put_section_features(p, e);
        put_table(p, i + 1, end);
    }
}

static bool write_page(const trace *t, trace_sink sink)
{
    sim_text place = {0};
    if (use->place)
        sim_text_put(&place, use->place);
    else
        outputs_name(t, "", &place);
    page p = {.t = t, .place = place.at, .model = trace_model_new(t)};
    const char *rest = put_head(&p);
    put_sections(&p);
    sim_text_put(&p.out, "The letters of the tables: ");
    rst_link(&p.out, p.place, "legend", "legend");
    sim_text_put(&p.out, ".\n\n");
    put_scenario(&p, *rest);
    rst_tidy(&p.out);
    const bool good = sink.write(sink.self, p.out.at, p.out.len);
    trace_model_free(p.model);
    sim_text_free(&p.out);
    sim_text_free(&p.cell);
    sim_text_free(&place);
    return good;
}

const outputs_export pages_rst = {"rst", ".rst", .whole = write_page};
