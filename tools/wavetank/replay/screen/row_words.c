/* row_words.c - the words beside a row of the debugger's diagram:
 *
 *     n1: client asks: add 5, appends 2@1
 *
 * They come from the code that words the pictures (traces/picture/excerpt.h).  That code takes
 * a `moment` with its `effect`s, and returns `pieces` of text.  So this file makes up a moment
 * for one row, and joins the pieces into one line. */
#include "tools/wavetank/replay/screen/row_words.h"

#include "sim/base/memory.h"
#include "traces/model/message_fields.h"
#include "traces/model/scripted_steps.h"
#include "traces/picture/band_text.h"
#include "traces/picture/excerpt.h"
#include "traces/shorthand.h"
#include "traces/text/fates.h"

#include <stdlib.h>

/* The words ask an excerpt for their memory and their trace.  This one has read no event, so
 * they leave out what they would have to know of the past. */
struct row_teller {
    const run_index *index;
    const trace_clients *clients;
    excerpt s;
};

row_teller *row_teller_new(const run_index *index, trace_model *model,
                           const trace_clients *clients, bool ascii)
{
    row_teller *teller = sim_alloc(sizeof *teller);
    teller->index = index;
    teller->clients = clients;
    teller->s.t = index->t;
    teller->s.model = model;
    teller->s.as_text = true;
    teller->s.options.ascii = ascii;
    teller->s.messages = (message **)sim_alloc((size_t)index->t->events_n * sizeof(message *));
    return teller;
}

void row_teller_free(row_teller *teller)
{
    if (!teller)
        return;
    sim_arena_free(&teller->s.arena);
    free((void *)teller->s.messages);
    free(teller);
}

void row_teller_forget(row_teller *teller)
{
    sim_arena_clear(&teller->s.arena);
}

/* ---- messages ---- */

static const char *fate_words(const trace_event *e)
{
    if (e->kind == SIM_EVENT_DUPLICATE)
        return " is duplicated";
    if (e->kind == SIM_EVENT_HOLD)
        return e->as->message.due ? " delayed" : " held";
    if (trace_is_caught(e))
        return e->as->message.scripted == SIM_SCRIPTED_REFUSE ? ", refused: " : ", ignored: ";
    if (e->kind == SIM_EVENT_DELIVER)
        return e->as->message.ignored ? ", ignored" : "";
    return " lost: ";
}

static void put_message(excerpt *s, const trace_event *e, sim_text *out)
{
    message x = {.send = trace_send_of(s->t, e)};
    x.forged = x.send->as->message.forged && !x.send->as->message.scripted;
    const moment m = {.kind = MOMENT_NODE, .count = 1, .received = &x, .received_last = &x};
    pieces words = {0};
    message_words(s, &m, &words);
    for (uint32_t i = 0; i < words.n; i++) { /* the first piece is the message's name */
        if (i)
            sim_text_put(out, i == 1 ? " " : ", ");
        sim_text_put(out, words.at[i].text);
    }
    sim_text_put(out, fate_words(e));
    if (trace_is_caught(e))
        sim_text_plain(out, trace_scripted_reason(e), strlen(trace_scripted_reason(e)));
    if (e->kind == SIM_EVENT_DROP)
        sim_text_put(out, trace_loss_words(e->as->message.drop));
}

/* ---- what a node does ---- */

/* A new role tells its term too, and the entries of an arriving message go without saying. */
static bool is_told(const trace_event *e, const trace_event *first, const trace_event *last)
{
    if (e->kind == SIM_EVENT_APPEND)
        return e->as->append.n &&
               !(first->kind == SIM_EVENT_DELIVER && trace_event_fields(first).entries_n);
    if (e->kind == SIM_EVENT_TERM)
        for (const trace_event *later = e; later <= last; later++)
            if (later->kind == SIM_EVENT_ROLE)
                return false;
    return effect_is_shown(e);
}

/* Lists the row's events as the moment's effects.  A picture has read the past and a row has
 * not, so two facts get a substitute:
 * - What a crash loses.  It gets two equal states, so that its words claim no loss.
 * - Whether a new term repeats a campaign.  It does if the node has raised it without a message
 *   and is a candidate; with a change of role, is_told() would have left the term out.  This is
 *   never claimed for imported logs. */
static void find_effects(row_teller *teller, const run_row *row, moment *m)
{
    static const node_state unknown = {.vote = ""};
    static const crash_states loses_nothing = {{.vote = ""}, &unknown};
    excerpt *s = &teller->s;
    const trace_event *first = &s->t->events[row->first - 1];
    const trace_event *last = &s->t->events[row->last - 1];
    const bool campaigns =
        first->kind != SIM_EVENT_DELIVER && !s->t->imported &&
        run_index_span(teller->index, first->node_id, row->first)->look == NODE_CANDIDATE;
    uint64_t term = row->term;
    for (const trace_event *e = first; e <= last; e++) {
        if (e->delta->changed & SIM_STATE_TERM)
            term = e->delta->term;
        if (!is_told(e, first, last))
            continue;
        effect *x = sim_arena_take(&s->arena, sizeof *x);
        *x = (effect){.e = e, .last = e, .count = 1, .term = term};
        x->crash = e->kind == SIM_EVENT_CRASH ? &loses_nothing : NULL;
        x->again = e->kind == SIM_EVENT_TERM && campaigns ? "again" : NULL;
        if (m->effects)
            m->effects_last->next = x;
        else
            m->effects = x;
        m->effects_last = x;
    }
    effects_join_answers(m);
}

/* The command of a session begins with its client's name, which the row has already. */
static void put_without_name(const char *text, const char *name, sim_text *out)
{
    const size_t verb = sim_starts_with(text, " asks: ") ? strlen(" asks: ") : 0;
    sim_text_add(out, text, verb);
    text += verb;
    if (name && sim_starts_with(text, name) && sim_starts_with(text + strlen(name), ": "))
        text += strlen(name) + strlen(": ");
    sim_text_put(out, text);
}

/* The reasons of a role and the quorum of a commit are left to the event's own line. */
static void put_effect(row_teller *teller, const moment *m, const effect *x, sim_text *out)
{
    excerpt *s = &teller->s;
    pieces words = {0};
    effect_words(s, m, x, &words);
    const bool is_brief = x->e->kind == SIM_EVENT_ROLE || x->e->kind == SIM_EVENT_COMMIT;
    const trace_client *client =
        x->count == 1 ? trace_client_behind(teller->clients, x->e) : NULL;
    for (uint32_t i = 0; i < words.n; i++) {
        const char *text = words.at[i].text;
        if (is_brief && words.at[i].look == LOOK_DIM)
            continue;
        const bool is_remark = words.at[i].look == LOOK_DIM && x->e->kind == SIM_EVENT_REQUEST;
        if (i && !is_remark) /* it continues the effect's phrase */
            sim_text_put(out, " ");
        else if (out->len)
            sim_text_put(out, ", ");
        /* The pieces call every client TRACE_SCRIPT_CLIENT, but here its name is known. */
        if (!i && client && sim_starts_with(text, TRACE_SCRIPT_CLIENT)) {
            sim_text_put(out, client->name);
            text += strlen(TRACE_SCRIPT_CLIENT);
        }
        put_without_name(text, client && x->e->kind == SIM_EVENT_REQUEST ? client->name : NULL,
                         out);
        while (out->len && out->at[out->len - 1] == ' ')
            out->at[--out->len] = '\0';
    }
}

static void put_effects(row_teller *teller, const run_row *row, sim_text *out)
{
    moment m = {.kind = MOMENT_NODE};
    sim_text deeds = {0};
    find_effects(teller, row, &m);
    for (const effect *x = m.effects; x; x = x->next)
        put_effect(teller, &m, x, &deeds);
    if (deeds.len)
        sim_text_format(out, "%s%s: %s", out->len ? "; " : "", m.effects->e->node, deeds.at);
    sim_text_free(&deeds);
}

/* ---- rows ---- */

/* For a cut or a heal.  A row of several such events is worded as one change of all their
 * links. */
static void put_links(row_teller *teller, const run_row *row, sim_text *out)
{
    const trace *t = teller->s.t;
    moment m = {.kind = MOMENT_LINKS, .cuts = run_index_cuts(teller->index, row->first)};
    m.head.first = &t->events[row->first - 1];
    if (row->last > row->first) {
        m.links = sim_arena_take(&teller->s.arena, t->header.nodes_n * sizeof *m.links);
        for (const trace_event *e = m.head.first; e < t->events + row->last; e++) {
            if (e->kind != m.head.first->kind)
                continue;
            for (uint32_t i = 0; i < t->header.nodes_n; i++)
                m.links[i] |= e->as->links.to[i];
        }
    }
    band_add_text(&teller->s, &m);
    for (const char *at = m.text->text; *at; at++)
        if (*at != ' ' || at[1] != ' ') /* several blanks become one */
            sim_text_char(out, *at);
}

/* For an event of no node. */
static void put_script_event(row_teller *teller, const trace_event *e, sim_text *out)
{
    if (e->kind == SIM_EVENT_SECTION)
        sim_text_format(out, "== %s ==", e->as->section.title);
    else if (e->kind == SIM_EVENT_COMMAND)
        sim_text_put(out, script_words(&teller->s.arena, e));
    else if (e->kind == SIM_EVENT_EXPECT && e->as->expect.passed)
        sim_text_format(out, "%s%s", cells_passed_sign(teller->s.options.ascii),
                        e->as->expect.condition);
    else if (e->kind == SIM_EVENT_EXPECT)
        sim_text_format(out, "FAILED: expected %s, found %s", e->as->expect.condition,
                        e->as->expect.actual);
}

const char *row_words(row_teller *teller, const run_row *row, uint64_t seq)
{
    excerpt *s = &teller->s;
    const trace_event *first = &s->t->events[row->first - 1];
    sim_text out = sim_text_of("");
    if (first->kind == SIM_EVENT_VIOLATION)
        sim_text_format(&out, "VIOLATION of %s", first->as->violation.invariant);
    else if (first->kind == SIM_EVENT_PARTITION || first->kind == SIM_EVENT_HEAL)
        put_links(teller, row, &out);
    else if (!first->node_id && !sim_event_is_message(first->kind))
        put_script_event(teller, first, &out);
    else if (sim_event_is_message(first->kind) && first->kind != SIM_EVENT_SEND &&
             !(first->kind == SIM_EVENT_HOLD && first->as->message.released))
        put_message(s, first, &out);
    if (first->node_id)
        put_effects(teller, row, &out);
    if (!out.len) { /* the row has no words of its own */
        const trace_event *e = &s->t->events[seq - 1];
        sim_text_format(&out, "%s%s", e->node, *e->node ? ": " : "");
        trace_event_words(s->t, e, &out);
    }
    return sim_arena_keep(&s->arena, &out);
}

/* ---- bands ---- */

static void put_count(sim_arena *a, const char *separator, uint32_t n, const char *noun,
                      const char *after, sim_text *out)
{
    if (n)
        sim_text_format(out, "%s%s%s", out->len ? separator : "", words_count(a, n, noun),
                        after);
}

const char *row_band_words(row_teller *teller, size_t first, size_t end)
{
    sim_arena *a = &teller->s.arena;
    uint32_t n[ROW_COUNTS];
    for (size_t i = 0; i < ROW_COUNTS; i++)
        n[i] = teller->index->rows[end].before[i] - teller->index->rows[first].before[i];
    const position_list *faults = &teller->index->changes;
    sim_text out = sim_text_of("");
    put_count(a, "",
              (uint32_t)(position_list_below(faults, end) - position_list_below(faults, first)),
              "change", "", &out);
    put_count(a, "; ", n[COUNT_CAMPAIGNS], "campaign", "", &out);
    put_count(a, "; ", n[COUNT_REQUESTS], "request", "", &out);
    put_count(a, n[COUNT_REQUESTS] ? ", " : "; ", n[COUNT_ANSWERS_OK], "answer", " ok", &out);
    put_count(a, "; ", n[COUNT_ARRIVED] + n[COUNT_LOST], "message", "", &out);
    if (n[COUNT_LOST])
        sim_text_format(&out, ", %s lost",
                        n[COUNT_ARRIVED] ? words_number(a, n[COUNT_LOST]) : "all");
    put_count(a, "; ", n[COUNT_HELD], "message", " held", &out);
    if (!out.len)
        put_count(a, "", (uint32_t)(end - first), "more row", "", &out);
    return sim_arena_keep(a, &out);
}
