/* compare.c - finds and explains the first difference of two traces (see compare.h). */
#include "tools/wavetank/replay/compare.h"
#include "sim/base/former_wording.h"
#include "traces/model/typed_fields.h"
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { CONTEXT_EVENTS = 3, SNIPPET_BYTES = 60 };

typedef struct comparison {
    bool across_versions;
    bool ignores_script;
    bool ignores_wording;
    bool both_ways; /* a field that either trace lacks counts, but not across versions */
    bool reworded;  /* a violation has the same rule, and other sentences */
    sim_text rows;  /* one line for each field that differs */
} comparison;

/* ---- fields ------------------------------------------------------------------------- */

static void add_snippet(const char *text, size_t from, sim_text *out)
{
    const size_t end = sim_text_boundary(text, strlen(text), from + SNIPPET_BYTES);
    size_t at = from;
    sim_text_put(out, from ? "\"…" : "\"");
    for (; at < end; at++)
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
    at = sim_text_fitting(a, strlen(a), at);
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

static bool is_compared(const comparison *c, const sim_event_value *table, const char *name)
{
    if (c->reworded && (strcmp(name, "one") == 0 || strcmp(name, "other") == 0))
        return false;
    const sim_event_value *row =
        c->across_versions || c->ignores_script ? sim_value_named(table, name) : NULL;
    if (row && (c->across_versions || c->ignores_wording) && row->flags & SIM_VALUE_EXPLAINS)
        return false;
    if (row && c->ignores_script && row->flags & SIM_VALUE_SEQ)
        return false;
    /* A later version may know more of an event's causes. */
    return !row || row->type != SIM_TYPE_EVENTS;
}

/* The catalogue's sections have the words of their release. */
static bool is_retitled(const comparison *c, const sim_event_value *table, const char *a,
                        const char *b)
{
    return c->across_versions && table == sim_event_values(SIM_EVENT_SECTION) &&
           sim_wording_is_equal(a, b);
}

/* A library's temporary files may have other names in each run.  The digest omits them too. */
static bool is_file_name(const sim_event_value *table, const char *name)
{
    return table == sim_event_values(SIM_EVENT_DISK) && strcmp(name, "file") == 0;
}

/* Only the stored fields count, so a field that a later version adds is no difference. */
static void compare_fields(comparison *c, const sim_event_value *table,
                           const trace_value *stored, uint32_t stored_n,
                           const trace_value *fresh, uint32_t fresh_n)
{
    const char *prefix = table == sim_state_values ? "state." : "";
    for (uint32_t i = 0; c->both_ways && !c->across_versions && i < fresh_n; i++)
        if (!trace_value_among(stored, stored_n, fresh[i].name) &&
            is_compared(c, table, fresh[i].name))
            sim_text_format(&c->rows, "    %s%-*s absent, present\n", prefix,
                            12 - (int)strlen(prefix), fresh[i].name);
    for (uint32_t i = 0; i < stored_n; i++) {
        const trace_value *a = &stored[i], *b = trace_value_among(fresh, fresh_n, a->name);
        const char *name = a->name;
        char prefixed[64];
        if (!is_compared(c, table, name) || (!b && c->both_ways && c->across_versions))
            continue;
        if (*prefix) {
            snprintf(prefixed, sizeof prefixed, "%s%s", prefix, name);
            name = prefixed;
        }
        if (!b || a->kind != b->kind)
            sim_text_format(&c->rows, "    %-12s present, %s\n", name,
                            b ? "of another type" : "absent");
        else if (a->kind == TRACE_NUMBER)
            compare_numbers(c, name, a->number, b->number);
        else if (a->kind != TRACE_TEXT)
            compare_lists(c, name, a->texts, a->n, b->texts, b->n);
        else if (!is_retitled(c, table, a->text, b->text) && !is_file_name(table, name))
            compare_texts(c, name, a->text, b->text);
    }
}

/* ---- lines -------------------------------------------------------------------------- */

static bool is_reworded(const trace_event *a, const trace_event *b)
{
    return a->kind == SIM_EVENT_VIOLATION && b->kind == a->kind && a->as->violation.rule &&
           !trace_texts_are_equal(a, b);
}

static void compare_events(comparison *c, const trace_event *a, const trace_event *b)
{
    c->reworded |= !c->both_ways && is_reworded(a, b);
    compare_numbers(c, "at_us", a->at_us, b->at_us);
    if (!c->ignores_script) {
        compare_numbers(c, "section", a->section, b->section);
        compare_numbers(c, "line", a->line, b->line);
        compare_numbers(c, "cause", a->cause, b->cause);
    }
    compare_texts(c, "kind", sim_event_kind_name(a->kind), sim_event_kind_name(b->kind));
    compare_texts(c, "node", a->node, b->node);
    if (a->kind == b->kind && a->kind == SIM_EVENT_VIOLATION && c->ignores_script)
        compare_texts(c, "invariant", a->as->violation.invariant, b->as->violation.invariant);
    else if (a->kind == b->kind)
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
    /* Up to release 0.6.0, a run that was not applicable had "failed" here. */
    if (!c->across_versions || strcmp(a->result, "failed") != 0 ||
        strcmp(b->result, "not applicable") != 0)
        compare_texts(c, "result", a->result, b->result);
    if (c->across_versions || c->reworded) /* both contain the violation's sentences */
        return;
    compare_texts(c, "why", a->why, b->why);
    if (a->digest != b->digest)
        sim_text_format(&c->rows, "    %-12s %016" PRIx64 ", %016" PRIx64 "\n", "digest",
                        a->digest, b->digest);
}

/* ---- events ------------------------------------------------------------------------- */

bool compare_is_of_cluster(const trace_event *e)
{
    return e->kind != SIM_EVENT_SECTION && e->kind != SIM_EVENT_COMMAND &&
           e->kind != SIM_EVENT_EXPECT && (e->kind != SIM_EVENT_NOTE || e->node_id);
}

uint64_t compare_cluster_count(const trace *t, uint64_t seq)
{
    uint64_t count = 0;
    while (seq)
        count += compare_is_of_cluster(&t->events[--seq]);
    return count;
}

uint64_t compare_cluster_seq(const trace *t, uint64_t count)
{
    uint64_t seq = 0;
    while (count && seq < t->events_n)
        count -= compare_is_of_cluster(&t->events[seq++]);
    return seq;
}

static uint64_t next_compared(const comparison *c, const trace *t, uint64_t seq)
{
    for (; seq < t->events_n; seq++)
        if (!c->ignores_script || compare_is_of_cluster(&t->events[seq]))
            return seq + 1;
    return 0;
}

static compare_position find_parting(comparison *c, const trace *a, const trace *b)
{
    compare_position at = {0};
    sim_arena scratch = {0};
    c->across_versions = strcmp(a->header.program, b->header.program) != 0;
    for (;; at.common++) {
        at.seq[0] = next_compared(c, a, at.seq[0]);
        at.seq[1] = next_compared(c, b, at.seq[1]);
        if (!at.seq[0] || !at.seq[1])
            break;
        const trace_event was = trace_named(a, &a->events[at.seq[0] - 1], &scratch);
        const trace_event is = trace_named(b, &b->events[at.seq[1] - 1], &scratch);
        compare_events(c, &was, &is);
        sim_arena_clear(&scratch);
        if (c->rows.len)
            break;
    }
    sim_arena_free(&scratch);
    return at;
}

compare_position compare_cluster_events(const trace *a, const trace *b)
{
    comparison c = {.ignores_script = true, .both_ways = true};
    const compare_position at = find_parting(&c, a, b);
    sim_text_free(&c.rows);
    return at;
}

compare_position compare_behavior(const trace *a, const trace *b, sim_text *values)
{
    comparison c = {.ignores_script = true, .ignores_wording = true, .both_ways = true};
    const compare_position at = find_parting(&c, a, b);
    if (values && c.rows.len)
        sim_text_put(values, c.rows.at);
    sim_text_free(&c.rows);
    return at;
}

/* ---- the explanation ------------------------------------------------------------------ */

static void add_event(const char *label, const trace *t, uint64_t seq, bool colour,
                      sim_text *out)
{
    sim_text_format(out, "  %-11s ", label);
    if (seq)
        trace_event_line(t, &t->events[seq - 1], colour, out);
    else
        sim_text_put(out, "ends here");
    sim_text_char(out, '\n');
}

static void add_parting(const comparison *c, const compare_side *a, const compare_side *b,
                        compare_position at, bool colour, sim_text *out)
{
    const trace *t = a->trace;
    const uint64_t seq = at.seq[0] ? at.seq[0] : t->events_n + 1;
    sim_text_format(
        out, "%s and %s differ from event %" PRIu64 " on (line %" PRIu64 " of the file)\n",
        a->name, b->name, seq, at.seq[0] ? t->events[seq - 1].file_line : seq + 1);
    for (uint64_t i = at.common > CONTEXT_EVENTS ? at.common - CONTEXT_EVENTS : 0;
         i++ < at.common;)
        add_event("both", t, c->ignores_script ? compare_cluster_seq(t, i) : i, colour, out);
    add_event(a->name, t, at.seq[0], colour, out);
    add_event(b->name, b->trace, at.seq[1], colour, out);
}

static void add_rows(const comparison *c, const compare_side *a, const compare_side *b,
                     sim_text *out)
{
    if (c->rows.len)
        sim_text_format(out, "  what differs (%s, %s):\n%s", a->name, b->name, c->rows.at);
}

compare_position compare_both_ways(const compare_side sides[2], bool ignore_script, bool colour,
                                   sim_text *out)
{
    comparison c = {.ignores_script = ignore_script, .both_ways = true};
    const compare_position at = find_parting(&c, sides[0].trace, sides[1].trace);
    if (at.seq[0] || at.seq[1])
        add_parting(&c, &sides[0], &sides[1], at, colour, out);
    add_rows(&c, &sides[0], &sides[1], out);
    sim_text_free(&c.rows);
    return at;
}

bool compare_traces(const compare_side *a, const compare_side *b, bool skip_header, bool colour,
                    sim_text *out)
{
    const trace *stored = a->trace, *fresh = b->trace;
    comparison c = {0};
    const compare_position at = find_parting(&c, stored, fresh);
    const bool events_differ = at.seq[0] || (stored->complete && at.seq[1]);
    if (events_differ) {
        add_parting(&c, a, b, at, colour, out);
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
    add_rows(&c, a, b, out);
    const bool same = !events_differ && !c.rows.len;
    sim_text_free(&c.rows);
    return same;
}
