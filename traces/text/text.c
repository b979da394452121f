/* text.c - a trace for people: one event on a line, the nodes as a table, the queue.
 *
 * Colour helps, it never says anything alone: a role stands there as a word, a changed
 * value has a star. */
#include "sim/base/memory.h"
#include "sim/builds.h"
#include "sim/membership.h"
#include "traces/faults.h"
#include "traces/model/builds.h"
#include "traces/model/data.h"
#include "traces/model/node_options.h"
#include "traces/model/phrases.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/snapshots.h"
#include "traces/model/transit.h"
#include "traces/shorthand.h"
#include "traces/text/fates.h"
#include "traces/text/notation.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

const trace_role_colour trace_role_colours[] = {
    {"follower", "#E3EAF2", "\033[36m"},  {"pre_candidate", "#FFEFC9", "\033[93m"},
    {"candidate", "#FFD98A", "\033[33m"}, {"leader", "#9FD8A8", "\033[32m"},
    {"learner", "#DCD0EC", "\033[35m"},   {NULL, NULL, NULL},
};

static const char dim[] = "\033[2m", bold[] = "\033[1m", red[] = "\033[31m",
                  plain[] = "\033[0m";

static const char *role_colour(sim_role role)
{
    return role == TRACE_ROLE_UNKNOWN ? "" : trace_role_colours[role].ansi;
}

/* ---- one event ------------------------------------------------------------------------ */

enum { SEQ_COLUMNS = 7, TIME_COLUMNS = 12 };

/* Blanks until it is as wide as it should be; at least two. */
static void pad(sim_text *out, size_t from, size_t width)
{
    size_t have = sim_text_cells(out->at + from, out->len - from);
    do
        sim_text_char(out, ' ');
    while (++have < width);
}

static size_t name_columns(const trace *t)
{
    size_t most = 0;
    for (uint32_t i = 0; i < t->header.nodes_n; i++) {
        size_t n = sim_text_cells(t->header.nodes[i], strlen(t->header.nodes[i]));
        most = n > most ? n : most;
    }
    return most;
}

static const char *event_colour(const trace_event *e)
{
    if (e->kind == SIM_EVENT_ROLE)
        return role_colour(e->as->role.to);
    if (e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_COMMAND)
        return bold;
    if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_CRASH || trace_is_failure(e))
        return red;
    return "";
}

typedef struct changes {
    const trace *t;
    sim_text *out;
    const char *before;
} changes;

static void put_change(void *self, const sim_field *field)
{
    changes *c = self;
    sim_text_format(c->out, "%s%s ", c->before, field->name);
    trace_field_print(c->t, field, 0, c->out);
    sim_text_put(c->out, c->out->at[c->out->len - 1] == ' ' ? "nobody" : "");
    c->before = ", ";
}

/* The part of the delta that the event's words do not say, and a refusal's reason. */
static void put_delta(const trace *t, const trace_event *e, sim_text *out)
{
    sim_state shown = *e->delta;
    if (e->kind != SIM_EVENT_DELIVER && e->kind != SIM_EVENT_TIMER &&
        e->kind != SIM_EVENT_RESTART && e->kind != SIM_EVENT_SNAPSHOT &&
        !trace_opens(e->kind, e->unknown, e->delta))
        shown.changed &= ~(uint32_t)SIM_STATE_RAFT;
    if (t->header.mirrors_memory && e->kind == SIM_EVENT_RESTART && !e->as->lifecycle.loaded)
        shown.changed =
            0; /* it is what the node had, and the next events say what it has lost */
    sim_state_describe(&shown, put_change, &(changes){t, out, " {"});
    sim_text_put(out, shown.changed ? "}" : "");
    const char *why = e->kind == SIM_EVENT_SEND ? e->as->message.why : NULL;
    if (why)
        sim_text_format(out, ": %.*s", (int)strcspn(why, "\n\r\033"), why);
}

void trace_event_line(const trace *t, const trace_event *e, bool colour, sim_text *out)
{
    const char *shade = colour ? event_colour(e) : "";
    if (colour)
        sim_text_put(out, dim);
    size_t from = out->len;
    sim_text_format(out, TRACE_PRI_EVENT, e->seq);
    pad(out, from, SEQ_COLUMNS);
    from = out->len;
    if (t->imported && e->origin->wall_us)
        trace_time_text(t, e->origin->wall_us, out);
    else
        sim_text_us(out, e->at_us);
    pad(out, from, TIME_COLUMNS + (t->imported ? 2 : 0));
    if (colour)
        sim_text_put(out, plain);
    from = out->len;
    sim_text_put(out, *e->node ? e->node : "-");
    pad(out, from, name_columns(t) + 2);
    sim_text_put(out, shade);
    trace_event_words(t, e, out);
    const char *build = trace_build_change(t, e);
    if (build)
        sim_text_format(out, " with build %s", build);
    put_delta(t, e, out);
    trace_put_snapshot_members(t, e, out);
    if (trace_witness(e))
        sim_text_format(out, " (reported by %s)", t->names[trace_witness(e)]);
    if (*shade)
        sim_text_put(out, plain);
}

/* ---- the table of nodes ------------------------------------------------------------------ */

enum { COLUMNS = 14 };
enum form { TEXT, NUMBER, POINT, CONFIG, LIFECYCLE, LINKS, BUILD };
#define PLACE(member) offsetof(trace_node, member)
static const struct {
    const char *head;
    enum form form;
    size_t at; /* in a trace_node */
    uint32_t bit;
} columns[COLUMNS] = {
    {"node", TEXT, PLACE(name), 0},
    {"build", BUILD, 0, 0},
    {"role", TEXT, PLACE(role), SIM_STATE_ROLE},
    {"term", NUMBER, PLACE(term), SIM_STATE_TERM},
    {"vote", TEXT, PLACE(vote), SIM_STATE_VOTE},
    {"leader", TEXT, PLACE(leader), SIM_STATE_LEADER},
    {"commit", NUMBER, PLACE(commit), SIM_STATE_COMMIT},
    {"applied", NUMBER, PLACE(applied), SIM_STATE_APPLIED},
    {"last", POINT, PLACE(last), SIM_STATE_LAST},
    {"durable", NUMBER, PLACE(durable), SIM_STATE_DURABLE},
    {"config", CONFIG, 0, SIM_STATE_CONFIG},
    {"snapshot", POINT, PLACE(snapshot), SIM_STATE_SNAPSHOT},
    {"is", LIFECYCLE, 0, 0},
    {"cut to", LINKS, 0, 0},
};

/* At the start, when the trace does not say it, all nodes are members. */
static void put_config(const trace *t, const trace_node *n, sim_text *out)
{
    if (*n->config || t->header.members)
        sim_text_put(out, n->config);
    else if (t->imported)
        sim_text_char(out, '?');
    else
        trace_put_names(t, sim_first_nodes(t->header.nodes_n), out);
}

/* What a node that is down does not have: it is gone with the process. */
static bool is_gone(const trace_node *n, int column)
{
    static const uint32_t kept = SIM_STATE_TERM | SIM_STATE_VOTE | SIM_STATE_LAST |
                                 SIM_STATE_DURABLE | SIM_STATE_CONFIG | SIM_STATE_SNAPSHOT;
    return n->crashed && (columns[column].bit & ~kept) != 0;
}

static void put_cell(const trace *t, const trace_node *n, int column, sim_text *out)
{
    const void *at = (const char *)n + columns[column].at;
    const char *const *text = at;
    const uint64_t *number = at;
    const sim_entry_id *point = at;
    const uint32_t unknown = n->unknown | (t->header.mirrors_memory ? SIM_STATE_DURABLE : 0U);
    if (is_gone(n, column) || unknown & columns[column].bit & ~(uint32_t)SIM_STATE_ROLE) {
        sim_text_char(out, is_gone(n, column) ? '-' : '?');
        return;
    }
    switch (columns[column].form) {
    case TEXT:
        sim_text_put(out, **text ? *text : "-");
        break;
    case NUMBER:
        sim_text_u64(out, *number);
        break;
    case POINT:
        if (point->index || columns[column].bit == SIM_STATE_LAST)
            sim_text_format(out, "%s", trace_entry(*point).text);
        break;
    case CONFIG:
        put_config(t, n, out);
        break;
    case LIFECYCLE:
        if (t->imported) /* a killed server logs nothing */
            sim_text_put(out, n->crashed ? "down" : "");
        else
            sim_text_put(out, n->crashed ? "crashed" : n->paused ? "paused" : "up");
        break;
    case LINKS:
        trace_put_names(t, n->cut_to, out);
        break;
    case BUILD: /* only the model has it */
        break;
    }
    if (n->changed & columns[column].bit)
        sim_text_char(out, '*');
}

static void put_stopped_thread(const trace_model *m, sim_id id, sim_text *out)
{
    const trace_event *stop = trace_model_fault(m, TRACE_FAULT_THREAD_STOPPED, id, 0);
    if (!stop)
        return;
    sim_text_put(out, ", preempted at ");
    sim_text_plain(out, stop->as->thread.place, strcspn(stop->as->thread.place, "\n"));
}

/* Whether each node has all nodes as members, as most have: then nothing is to be said. */
static bool all_are_members(const trace_node *nodes, uint32_t n)
{
    const sim_membership all = {.voters = sim_first_nodes(n)};
    while (n && sim_membership_equal(&nodes[n - 1].members, &all))
        n--;
    return !n;
}

static const char *cell_colour(const trace_node *n, int column)
{
    if (columns[column].bit == SIM_STATE_ROLE && !n->crashed)
        return role_colour(n->role_id);
    return columns[column].form == LIFECYCLE && (n->crashed || n->paused) ? red : "";
}

/* A column, after the blanks that those before it have left; its own are left to the next, so
 * that no line ends in any.  strong, shade: colours, or "". */
static void put_column(const char *strong, const char *shade, const char *text, size_t width,
                       size_t *blanks, sim_text *out)
{
    const size_t used = sim_text_cells(text, strlen(text));
    for (; used && *blanks; --*blanks)
        sim_text_char(out, ' ');
    sim_text_format(out, "%s%s%s%s", strong, shade, text, *strong || *shade ? plain : "");
    *blanks += width - used + 2;
}

/* A column in which nothing is to be said is left out. */
void trace_model_table(const trace_model *m, bool colour, sim_text *out)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    sim_text(*cells)[COLUMNS] = sim_alloc(n * sizeof *cells);
    size_t width[COLUMNS] = {0}, blanks = 2;
    for (int c = 0; c < COLUMNS; c++) {
        const size_t head = strlen(columns[c].head);
        for (uint32_t i = 0; i < n; i++) {
            sim_text_put(&cells[i][c], "");
            put_cell(trace_model_trace(m), &nodes[i], c, &cells[i][c]);
            if (columns[c].form == BUILD && trace_model_trace(m)->header.against)
                sim_text_put(&cells[i][c],
                             sim_build_names[trace_model_options(m, (sim_id)(i + 1))->build]);
            if (columns[c].form == LIFECYCLE)
                put_stopped_thread(m, (sim_id)(i + 1), &cells[i][c]);
            const size_t used = sim_text_cells(cells[i][c].at, cells[i][c].len);
            width[c] = used > width[c] ? used : width[c];
        }
        if (columns[c].bit == SIM_STATE_CONFIG && all_are_members(nodes, n))
            width[c] = 0;
        if (!width[c])
            continue;
        width[c] = width[c] < head ? head : width[c];
        put_column("", "", columns[c].head, width[c], &blanks, out);
    }
    for (uint32_t i = 0; i < n; i++) {
        sim_text_char(out, '\n');
        blanks = 2;
        for (int c = 0; c < COLUMNS; c++) {
            const bool changed = nodes[i].changed & columns[c].bit;
            if (width[c])
                put_column(colour && changed ? bold : "",
                           colour ? cell_colour(&nodes[i], c) : "", cells[i][c].at, width[c],
                           &blanks, out);
            sim_text_free(&cells[i][c]);
        }
    }
    sim_text_char(out, '\n');
    free(cells);
}

/* ---- the queue -------------------------------------------------------------------------- */

void trace_model_queue_lines(const trace_model *m, bool colour, sim_text *out)
{
    uint32_t n;
    const trace_in_flight *queue = trace_model_queue(m, &n);
    for (uint32_t i = 0; i < n; i++) {
        const trace_event *send = queue[i].send;
        sim_text_format(out, "  #%-4" PRIu64 " %s -> %s  ", queue[i].id,
                        trace_model_trace(m)->names[trace_envelope_of(send)->head.from],
                        trace_model_trace(m)->names[trace_envelope_of(send)->head.to]);
        trace_message_words(send, out);
        trace_put_queued_wait(m, &queue[i], colour, out);
        sim_text_char(out, '\n');
    }
    if (!n)
        sim_text_put(out, trace_model_trace(m)->imported ? "  the logs show nothing in flight\n"
                                                         : "  nothing is in flight\n");
}
