/* compare.c - finds and explains the first difference of two traces (see compare.h). */
#include "tools/replay/compare.h"
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { CONTEXT_EVENTS = 3, SNIPPET_BYTES = 60 };

typedef struct comparison {
    bool across_versions;
    sim_text rows; /* one line for each field that differs */
} comparison;

/* ---- fields ------------------------------------------------------------------------- */

static void add_snippet(const char *text, size_t from, sim_text *out)
{
    size_t at = from;
    sim_text_put(out, from ? "\"…" : "\"");
    for (; text[at] && (at - from < SNIPPET_BYTES || (text[at] & 0xC0) == 0x80); at++)
        sim_text_add(out, text[at] == '\n' ? "\\n" : text + at, text[at] == '\n' ? 2 : 1);
    sim_text_put(out, text[at] ? "…\"" : "\"");
}

/* Of long texts, shows the part where they begin to differ. */
static void compare_texts(comparison *c, const char *name, const char *a, const char *b)
{
    size_t at = 0;
    while (a[at] && a[at] == b[at])
        at++;
    if (a[at] == b[at])
        return;
    at = at > SNIPPET_BYTES / 2 ? at - SNIPPET_BYTES / 3 : 0;
    while (at && (a[at] & 0xC0) == 0x80)
        at--;
    sim_text_format(&c->rows, "    %-12s ", name);
    add_snippet(a, at, &c->rows);
    sim_text_put(&c->rows, ", ");
    add_snippet(b, at, &c->rows);
    sim_text_char(&c->rows, '\n');
}

static void compare_numbers(comparison *c, const char *name, uint64_t a, uint64_t b)
{
    if (a != b)
        sim_text_format(&c->rows, "    %-12s %" PRIu64 ", %" PRIu64 "\n", name, a, b);
}

static void compare_lists(comparison *c, const char *name, const char *const *a, uint32_t a_n,
                          const char *const *b, uint32_t b_n)
{
    const size_t before = c->rows.len;
    for (uint32_t i = 0; (i < a_n || i < b_n) && c->rows.len == before; i++)
        compare_texts(c, name, i < a_n ? a[i] : "", i < b_n ? b[i] : "");
}

/* Only the stored fields count, so a field that a later version adds is no difference. */
static void compare_fields(comparison *c, const sim_event_value *table,
                           const trace_value *stored, uint32_t stored_n,
                           const trace_value *fresh, uint32_t fresh_n)
{
    for (uint32_t i = 0; i < stored_n; i++) {
        const trace_value *a = &stored[i], *b = NULL;
        const sim_event_value *row = sim_value_named(table, a->name);
        char name[64];
        if (c->across_versions && row && row->flags & SIM_VALUE_EXPLAINS)
            continue;
        for (uint32_t k = 0; k < fresh_n && !b; k++)
            b = strcmp(fresh[k].name, a->name) == 0 ? &fresh[k] : NULL;
        snprintf(name, sizeof name, "%s%s", table == sim_state_values ? "state." : "", a->name);
        if (!b || a->kind != b->kind)
            sim_text_format(&c->rows, "    %-12s present, %s\n", name,
                            b ? "of another type" : "absent");
        else if (a->kind == TRACE_NUMBER)
            compare_numbers(c, name, a->number, b->number);
        else if (a->kind == TRACE_TEXT)
            compare_texts(c, name, a->text, b->text);
        else
            compare_lists(c, name, a->texts, a->n, b->texts, b->n);
    }
}

/* ---- lines -------------------------------------------------------------------------- */

static void compare_events(comparison *c, const trace_event *a, const trace_event *b)
{
    compare_numbers(c, "at_us", a->at_us, b->at_us);
    compare_numbers(c, "section", a->section, b->section);
    compare_numbers(c, "line", a->line, b->line);
    compare_numbers(c, "cause", a->cause, b->cause);
    compare_texts(c, "kind", sim_event_kind_name(a->kind), sim_event_kind_name(b->kind));
    compare_texts(c, "node", a->node, b->node);
    if (a->kind == b->kind)
        compare_fields(c, sim_event_values(a->kind), a->values, a->values_n, b->values,
                       b->values_n);
    compare_fields(c, sim_state_values, a->state, a->state_n, b->state, b->state_n);
}

static void compare_headers(comparison *c, const trace_header *a, const trace_header *b)
{
    compare_texts(c, "scenario", a->scenario, b->scenario);
    compare_texts(c, "engine", a->engine, b->engine);
    compare_texts(c, "app", a->app, b->app);
    compare_lists(c, "nodes", a->nodes, a->nodes_n, b->nodes, b->nodes_n);
    compare_numbers(c, "seed", a->seed, b->seed);
    if (a->members)
        compare_texts(c, "members", a->members, b->members ? b->members : "");
    if (a->bugs_n || !c->across_versions)
        compare_lists(c, "bugs", a->bugs, a->bugs_n, b->bugs, b->bugs_n);
    for (uint32_t i = 0; i < a->options_n; i++)
        for (uint32_t k = 0; k < b->options_n; k++)
            if (strcmp(a->options[i].name, b->options[k].name) == 0)
                compare_texts(c, a->options[i].name, a->options[i].value, b->options[k].value);
    if (c->across_versions)
        return;
    compare_texts(c, "title", a->title, b->title);
    compare_texts(c, "about", a->about, b->about);
    compare_lists(c, "cites", a->cites, a->cites_n, b->cites, b->cites_n);
    for (uint32_t i = 0; i < a->source_n; i++)
        compare_texts(c, "source", a->source[i].text, i < b->source_n ? b->source[i].text : "");
}

static void compare_footers(comparison *c, const trace_footer *a, const trace_footer *b)
{
    compare_texts(c, "result", a->result, b->result);
    if (c->across_versions)
        return;
    compare_texts(c, "why", a->why, b->why);
    if (a->digest != b->digest)
        sim_text_format(&c->rows, "    %-12s %016" PRIx64 ", %016" PRIx64 "\n", "digest",
                        a->digest, b->digest);
}

/* ---- the explanation ------------------------------------------------------------------ */

static void add_event(const char *label, const trace *t, uint64_t at, bool colour,
                      sim_text *out)
{
    sim_text_format(out, "  %-11s ", label);
    if (at < t->events_n)
        trace_event_line(t, &t->events[at], colour, out);
    else
        sim_text_put(out, "ends here");
    sim_text_char(out, '\n');
}

bool compare_traces(const compare_side *a, const compare_side *b, bool skip_header, bool colour,
                    sim_text *out)
{
    const trace *stored = a->trace, *fresh = b->trace;
    comparison c = {.across_versions =
                        strcmp(stored->header.program, fresh->header.program) != 0};
    sim_arena scratch = {0};
    uint64_t at = 0;
    for (; at < stored->events_n && at < fresh->events_n; at++) {
        const trace_event was = trace_named(stored, &stored->events[at], &scratch);
        const trace_event is = trace_named(fresh, &fresh->events[at], &scratch);
        compare_events(&c, &was, &is);
        sim_arena_clear(&scratch);
        if (c.rows.len)
            break;
    }
    sim_arena_free(&scratch);
    const bool events_differ =
        at < stored->events_n || (stored->complete && at < fresh->events_n);
    if (events_differ) {
        sim_text_format(
            out, "%s and %s differ from event %" PRIu64 " on (line %" PRIu64 " of the file)\n",
            a->name, b->name, at + 1,
            at < stored->events_n ? stored->events[at].file_line : at + 2);
        for (uint64_t i = at > CONTEXT_EVENTS ? at - CONTEXT_EVENTS : 0; i < at; i++)
            add_event("both", stored, i, colour, out);
        add_event(a->name, stored, at, colour, out);
        add_event(b->name, fresh, at, colour, out);
    } else {
        if (!skip_header)
            compare_headers(&c, &stored->header, &fresh->header);
        const bool in_header = c.rows.len > 0;
        if (!in_header && stored->complete)
            compare_footers(&c, &stored->footer, &fresh->footer);
        if (c.rows.len)
            sim_text_format(out, "%s and %s differ in the %s\n", a->name, b->name,
                            in_header ? "header" : "footer");
    }
    if (c.rows.len)
        sim_text_format(out, "  what differs (%s, %s):\n%s", a->name, b->name, c.rows.at);
    const bool same = !events_differ && !c.rows.len;
    sim_text_free(&c.rows);
    return same;
}
