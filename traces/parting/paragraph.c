/* paragraph.c - tells the step in which two runs part (see parting.h).
 *
 * Each side gets the deeds that only it has done.  A side without any gets the omission of the
 * other's: "commits up to index 2" stands beside "commits nothing". */
#include "traces/causes/dependencies.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/parting/comparison.h"
#include "traces/parting/parting.h"
#include "traces/text/library_text.h"

#include <inttypes.h>

enum { DEEDS_SHOWN_MAX = 3, LIBRARY_LINES_MAX = 4 };

/* ---- deeds ---- */

static parting_deeds without(const parting_deeds *own, const parting_deeds *other)
{
    parting_deeds left = {.sends = own->sends};
    for (uint32_t i = 0; i < own->n; i++) {
        parting_deed deed = own->at[i];
        bool is_shared = false;
        for (const parting_deed *same = other->at; same < other->at + other->n; same++) {
            if (sim_equals(same->key, deed.key)) {
                deed.nodes &= ~same->nodes;
                is_shared = !deed.nodes;
            }
        }
        if (!is_shared)
            left.at[left.n++] = deed;
    }
    return left;
}

static const parting_deed *deed_on_way(const parting_deeds *deeds)
{
    for (uint32_t i = 0; i < deeds->n; i++)
        if (deeds->at[i].is_on_way)
            return &deeds->at[i];
    return NULL;
}

/* "n1 gets the request 'w', and answers ok" would only repeat the failed line. */
static bool has_only_answers(const parting_deeds *deeds)
{
    for (uint32_t i = 0; i < deeds->n; i++)
        if (deeds->at[i].event->kind != SIM_EVENT_RESPONSE)
            return false;
    return deeds->n > 0;
}

static void put_deed(const trace *t, const char *words, sim_set nodes, sim_text *out)
{
    sim_text_put(out, words);
    if (!nodes)
        return;
    sim_text_char(out, ' ');
    trace_put_nodes(t, nodes, SIM_NODES_MAX, out);
}

/* The deed on the way and the reply are always shown.  The reply comes last, for its reason. */
static void put_deeds(const trace *t, const parting_deeds *deeds, sim_text *out)
{
    uint32_t room = DEEDS_SHOWN_MAX;
    for (const parting_deed *deed = deeds->at; deed < deeds->at + deeds->n; deed++)
        if (room && (deed->is_on_way || deed->is_reply))
            room--;
    const parting_deed *shown[PARTING_DEEDS_MAX];
    uint32_t n = 0;
    for (const parting_deed *deed = deeds->at; deed < deeds->at + deeds->n; deed++) {
        if (deed->is_reply || (!deed->is_on_way && !room))
            continue;
        shown[n++] = deed;
        if (!deed->is_on_way)
            room--;
    }
    for (const parting_deed *deed = deeds->at; deed < deeds->at + deeds->n; deed++)
        if (deed->is_reply)
            shown[n++] = deed;
    for (uint32_t i = 0; i < n; i++) {
        sim_text_put(out, i ? sim_list_separator(i, n) : "");
        put_deed(t, shown[i]->words, shown[i]->nodes, out);
    }
}

/* missing: the other side's deed on the way, or NULL if that is one of `own`. */
static void put_side(const trace *t, const parting_deeds *own, const parting_deed *missing,
                     sim_text *out)
{
    if (own->n)
        put_deeds(t, own, out);
    else if (missing->event->kind == SIM_EVENT_SEND && !own->sends)
        sim_text_put(out, "sends nothing");
    else
        put_deed(t, missing->omission, missing->nodes, out);
    sim_text_char(out, '\n');
}

/* ---- the input ---- */

static void put_delivery(const trace *t, const parting_step *step, sim_arena *arena,
                         sim_text *out)
{
    const trace_event *core = step->inputs[PARTING_CORE];
    const trace_event *library = step->inputs[PARTING_LIBRARY];
    const trace_envelope *m = trace_envelope_of(library);
    const char *name = parting_message_name(library, arena);
    if (!sim_equals(name, parting_message_name(core, arena)))
        name = trace_same_type(m, trace_envelope_of(core)) ? m->type : "reply";
    sim_text_format(out, "%s receives %s's %s", library->node, t->names[m->head.from], name);
    if (m->head.term == trace_envelope_of(core)->head.term)
        sim_text_format(out, " of term %" PRIu64, m->head.term);
}

static void put_input(const trace *t, const parting_step *step, sim_arena *arena, sim_text *out)
{
    const trace_event *e = step->inputs[PARTING_LIBRARY];
    sim_text_format(out, "  line %" PRIu32 ": ", e->line);
    if (e->kind == SIM_EVENT_DELIVER)
        put_delivery(t, step, arena, out);
    else if (e->kind == SIM_EVENT_TIMER)
        sim_text_format(out, "the %s timer of %s fires", sim_timer_name(e->as->timer.timer),
                        e->node);
    else if (e->kind == SIM_EVENT_REQUEST && *trace_or_empty(e->as->request.name))
        sim_text_format(out, "%s gets the request '%s'", e->node, e->as->request.name);
    else if (e->kind == SIM_EVENT_REQUEST)
        sim_text_format(out, "%s gets a request", e->node);
    else if (e->kind == SIM_EVENT_RESTART)
        sim_text_format(out, "%s restarts", e->node);
    else if (step->effect->kind == SIM_EVENT_TIMER)
        sim_text_format(out, "`%s` runs", e->as->text.text);
    else
        sim_text_format(out, "`%s` acts on %s", e->as->text.text, step->effect->node);
    sim_text_put(out, ".\n");
}

/* A message can arrive in another line on each side. */
static void put_other_line(const parting_comparison *c, const parting_step *step, sim_text *out)
{
    const parting_side *library = &c->sides[PARTING_LIBRARY];
    const uint32_t phase = c->sides[PARTING_CORE].phase[step->inputs[PARTING_CORE]->seq];
    const uint32_t line = phase ? library->commands.at[phase - 1]->line : 0;
    if (line && line != step->inputs[PARTING_LIBRARY]->line)
        sim_text_format(out, "gets it in line %" PRIu32 ", and ", line);
}

/* ---- skipped time ---- */

/* Whether a leader refuses a request or steps down, without having learned of a later term. */
static bool gives_up(const parting_side *side, const trace_event *input)
{
    if (!input->node_id ||
        trace_node_after(side->model, input->node_id, input->seq - 1).role_id != SIM_LEADER)
        return false;
    bool gives_up = false;
    for (const trace_event *e = input; e; e = parting_next(side, e)) {
        if (e->kind == SIM_EVENT_TERM)
            return false;
        gives_up |= e->kind == SIM_EVENT_ROLE ||
                    (e->kind == SIM_EVENT_RESPONSE && e->as->request.status != SIM_STATUS_OK);
    }
    return gives_up;
}

/* A `timeout` moves all clocks, but fires only one timer.  So a leader that reads its clock can
 * conclude that its followers have been silent, and step down. */
static void put_skipped_time(const parting_side *side, const trace_event *input, sim_text *out)
{
    if (!gives_up(side, input))
        return;
    const trace_event *heard =
        event_up_to(events_of(side->model, input->node_id, LIST_SUPPORT), input);
    uint64_t skipped_us = 0;
    uint32_t first = UINT32_MAX, last = 0;
    for (const trace_event *e = input - 1; heard && e > heard; e--) {
        if (trace_verb(e) != SIM_VERB_TIMEOUT || e[1].kind != SIM_EVENT_TIMER ||
            e[1].node_id == input->node_id || e[1].at_us == e->at_us)
            continue;
        skipped_us += e[1].at_us - e->at_us;
        first = e->line < first ? e->line : first;
        last = e->line > last ? e->line : last;
    }
    if (!skipped_us)
        return;
    if (first == last)
        sim_text_format(out, "  Line %" PRIu32 " has", first);
    else
        sim_text_format(out, "  The timeouts of lines %" PRIu32 " to %" PRIu32 " have", first,
                        last);
    sim_text_format(out, " skipped %s, and %s has had no acknowledgment since.\n",
                    trace_duration(skipped_us).text, input->node);
}

/* ---- the whole ---- */

/* Whether the report below has the library's lines of this step (traces/text/library_text.h).
 */
static bool is_in_report(const parting_side *side, const trace_event *input)
{
    trace_dependencies d;
    trace_dependencies_find(side->t, &d);
    const bool blames = d.blames;
    const bool is_marked = blames && trace_mark_of(&d, d.step[input->seq]);
    trace_dependencies_free(&d);
    if (blames)
        return is_marked;
    const uint64_t failing = trace_failing_step(side->t);
    return failing && side->step[failing] == input->seq;
}

static void put_library_output(const parting_side *side, const trace_event *input,
                               sim_text *out)
{
    if (is_in_report(side, input))
        return;
    sim_text lines = sim_text_of("");
    for (const trace_event *e = input; e; e = parting_next(side, e))
        if (e->library && e->library->output)
            sim_text_format(&lines, "%s%s", lines.len ? "\n" : "", e->library->output);
    trace_library_lines(&(trace_event){.library = &(trace_library_text){.output = lines.at}},
                        "      ", LIBRARY_LINES_MAX, out);
    sim_text_free(&lines);
}

static bool put_step(const parting_comparison *c, const parting_step *step, sim_arena *arena,
                     sim_text *out)
{
    const trace *t = c->sides[PARTING_LIBRARY].t;
    const parting_deeds of_core = parting_deeds_of(c, step, PARTING_CORE, arena);
    const parting_deeds of_library = parting_deeds_of(c, step, PARTING_LIBRARY, arena);
    const parting_deeds own[] = {[PARTING_CORE] = without(&of_core, &of_library),
                                 [PARTING_LIBRARY] = without(&of_library, &of_core)};
    const parting_deed *missing = deed_on_way(&own[step->owner]);
    if (of_core.is_incomplete || of_library.is_incomplete || !missing ||
        (!missing->omission && !own[!step->owner].n))
        return false;
    if (step->inputs[PARTING_CORE]->kind == SIM_EVENT_REQUEST &&
        has_only_answers(&own[PARTING_CORE]) && has_only_answers(&own[PARTING_LIBRARY]))
        return false;
    put_input(t, step, arena, out);
    sim_text_put(out, "    the built-in Raft ");
    put_other_line(c, step, out);
    put_side(t, &own[PARTING_CORE], missing, out);
    sim_text_format(out, "    %s ", t->header.engine);
    put_side(t, &own[PARTING_LIBRARY], missing, out);
    put_library_output(&c->sides[PARTING_LIBRARY], step->inputs[PARTING_LIBRARY], out);
    put_skipped_time(&c->sides[PARTING_LIBRARY], step->inputs[PARTING_LIBRARY], out);
    return true;
}

bool trace_parting_put(const trace *passing, const trace *failing, sim_text *out)
{
    parting_comparison c = {0};
    parting_side_open(&c.sides[PARTING_CORE], passing);
    parting_side_open(&c.sides[PARTING_LIBRARY], failing);
    sim_arena arena = {0};
    const parting_step step = parting_find(&c);
    const bool is_told = step.effect && put_step(&c, &step, &arena, out);
    sim_arena_free(&arena);
    for (int side = 0; side < PARTING_SIDES; side++)
        parting_side_close(&c.sides[side]);
    return is_told;
}
