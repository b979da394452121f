/* show_state.c - `show`: logs, nodes or the queue, printed and as notes in the trace. */
#include "scenarios/lang/commands/commands.h"
#include "sim/builds.h"

#include <inttypes.h>

enum { SHOW_NODES, SHOW_QUEUE, SHOW_LOG };
enum { MESSAGES_SHOWN_MAX = 40 };

static bool parse_show(lang_parser *p, lang_args *out)
{
    static const char *const words[] = {[SHOW_NODES] = "nodes", [SHOW_QUEUE] = "queue", NULL};
    const lang_token *first = lang_peek(p);
    p->hints_forms = true;
    if (!first)
        return lang_need(p, "what to show") != NULL;
    const bool all_nodes =
        p->n == 2 && lang_next_is(p, "nodes"); /* a node may have this name */
    if (!all_nodes && (lang_starts_nodes(p) || lang_looks_like_node(first) ||
                       (p->n > 2 && lang_is_word(first + 1, "log")))) {
        out->mode = SHOW_LOG;
        return lang_parse_nodes(p, &out->nodes) && lang_need_word(p, "log") &&
               lang_parse_done(p);
    }
    uint32_t mode = 0;
    if (!lang_choose(p, lang_take(p), words, &mode, NULL, "'show' cannot show"))
        return false;
    out->mode = (uint8_t)mode;
    out->nodes.words = mode == SHOW_NODES ? LANG_ALL : 0;
    return lang_parse_done(p);
}

/* A crashed node has none. */
static void put_commit(const lang_run *r, sim_id id, sim_text *out)
{
    if (sim_lifecycle_of(r->t, id) != SIM_CRASHED)
        sim_text_format(out, " commit %" PRIu64, lang_view(r, id)->commit);
}

static void put_node(const lang_run *r, sim_id id, sim_text *out)
{
    const sim_view *view = lang_view(r, id);
    const sim_lifecycle lifecycle = sim_lifecycle_of(r->t, id);
    sim_text_format(out, "%s%s term %" PRIu64 " last %" PRIu64 "@%" PRIu64,
                    lifecycle == SIM_PAUSED ? "paused " : "",
                    lifecycle == SIM_CRASHED ? "crashed" : sim_role_name(view->role),
                    view->term, view->last.index, view->last.term);
    put_commit(r, id, out);
    if (sim_builds_of(
            sim_engine_of(r->t))) /* as a comment, so that the line stays a condition */
        sim_text_format(out, " # build %s",
                        sim_build_names[sim_node_options_of(r->t, id)->build]);
}

static void put_log(const lang_run *r, sim_id id, sim_text *out)
{
    const sim_view *view = lang_view(r, id);
    if (view->snapshot.index)
        sim_text_format(out, "snapshot %" PRIu64 "@%" PRIu64 " ", view->snapshot.index,
                        view->snapshot.term);
    lang_put_log(r, id, out);
    put_commit(r, id, out);
}

/* Outputs the line, and clears it.  Each line is a note, because pictures shorten long notes.
 */
static void show_line(lang_run *r, sim_text *line)
{
    sim_remark(r->t, r->step->trace_line, line->at);
    sim_text_format(&r->out->shown, "    %s\n", line->at);
    sim_text_clear(line);
}

static void show_queue(lang_run *r, sim_text *line)
{
    const uint64_t length = sim_queue_length(r->t);
    uint64_t cursor = 0;
    sim_queued_message queued;
    for (int i = 0; i < MESSAGES_SHOWN_MAX && sim_queue_next(r->t, &cursor, &queued); i++) {
        const sim_message *m = queued.message;
        const char *held = queued.stalled ? ", stalled" : queued.held ? ", held" : "";
        sim_text_format(
            line, "#%" PRIu64 " %s -> %s %s term %" PRIu64 "%s%s%s%s", queued.id,
            lang_name(r, m->from), lang_name(r, m->to), r->source->message_type(r->self, m),
            m->term, held, queued.delayed ? ", delayed" : "",
            queued.paused ? ", receiver paused" : "", queued.corrupt ? ", corrupt" : "");
        show_line(r, line);
    }
    if (length > MESSAGES_SHOWN_MAX)
        sim_text_format(line, "and %" PRIu64 " more", length - MESSAGES_SHOWN_MAX);
    else if (!length)
        sim_text_put(line, "the queue is empty");
    if (line->len)
        show_line(r, line);
}

static bool run_show(lang_run *r, const lang_args *a)
{
    sim_text line = {0};
    sim_text_format(&r->out->shown, "  line %u: %s\n", r->step->trace_line, r->step->text);
    if (a->mode == SHOW_QUEUE)
        show_queue(r, &line);
    for (sim_id id = 0; (id = sim_next(r->nodes, id));) {
        sim_text_format(&line, "%s ", lang_name(r, id));
        (a->mode == SHOW_LOG ? put_log : put_node)(r, id, &line);
        show_line(r, &line);
    }
    sim_text_free(&line);
    return true;
}

const scenario_command_info lang_show_commands[] = {
    {.name = "show",
     .forms = "show NODES log\nshow queue\nshow nodes",
     .summary = "Prints logs, the messages in flight, or the state of each node.",
     .text = "`wavetank run` prints it below the result, and pictures have it as notes. A line "
             "about a node is a valid condition for `expect`. The queue has the numbers for "
             "`hold #12` and `drop #12`. Logs and the queue are shortened to 40 items.",
     .example = "cluster 3\nelect n1\npropose n1 \"add 1\"\nshow n1 log\nshow queue\n"
                "show nodes\nexpect event note 6 times\n",
     .guesses = LANG_GUESSES(
         {"status raft-state state-all state print dump inspect debug", "show nodes", NULL},
         {"raft-log log logs print+log dump+log show+log show+logs", "show {all} log", NULL},
         {"messages inflight print+messages show+messages", "show queue", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_REMARK,
                              .parse = parse_show,
                              .run = run_show,
                              .own_event = true}},
    {0},
};
