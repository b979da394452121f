/* setting_changes.c - says what the commands of a range of events have set, where no other
 * event shows that: names, lossy and slow links, holds, and the options, clocks and
 * applications of single nodes.  For example, `skew n2 …` gives the clause "n2 clock set".
 *
 * Most values are compared between the range's start and its end, so a hold that is released
 * again within the range gives no clause. */
#include "traces/text/setting_changes.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/faults.h"
#include "traces/model/node_options.h"
#include "traces/model/rules.h"
#include "traces/model/typed_fields.h"
#include "traces/text/link_words.h"

#include <stdlib.h>
#include <string.h>

/* "" is unknown, or none.  It is never reported. */
typedef struct value {
    const char *was, *is;
} value;

typedef struct let_name {
    const char *name;
    value nodes;
} let_name;

/* Something that each node has a value for, such as "clock". */
typedef struct property {
    const char *name;
    value of[SIM_NODES_MAX];
} property;

/* Messages that a command of the current range selects. */
typedef struct selection {
    sim_verb verb;                /* hold (also for a release), reorder or corrupt */
    const char *on;               /* for a hold: only whether it is "" matters */
    const char *messages;         /* "" for all, "#12", a type, or a type with content */
    sim_set links[SIM_NODES_MAX]; /* that the holds and releases name */
} selection;

struct trace_settings {
    const trace *t;
    const trace_model *before, *after;
    let_name *names;
    property *properties;
    selection *selections;
    size_t names_n, properties_n, selections_n;
    size_t names_capacity, properties_capacity, selections_capacity;
    bool sets_links; /* the range has a `link` */
    bool healed;     /* the range has a plain `heal` */
};

/* The new value, or "" if it is the old one. */
static const char *change_of(value v)
{
    return sim_equals(v.was, v.is) ? "" : v.is;
}

/* ---- names ---------------------------------------------------------------------------- */

static void set_name(trace_settings *s, const char *name, const char *nodes)
{
    size_t i = 0;
    while (i < s->names_n && !sim_equals(s->names[i].name, name))
        i++;
    if (i == s->names_n)
        SIM_APPEND(s->names, s->names_n, s->names_capacity, (let_name){name, {"", ""}});
    s->names[i].nodes.is = nodes;
}

static void put_names(const trace_settings *s, sim_text *out)
{
    for (size_t i = 0; i < s->names_n; i++)
        if (*change_of(s->names[i].nodes) && trace_begin_clause(out))
            sim_text_format(out, "%s = %s", s->names[i].name, s->names[i].nodes.is);
}

/* ---- properties of nodes -------------------------------------------------------------- */

/* Every such command counts, because the event does not give its amount. */
static const struct property_command {
    sim_verb verb;
    const char *name, *value;
} property_commands[] = {
    {SIM_VERB_SKEW, "clock", "set"},
    {SIM_VERB_DRIFT, "clock rate", "set"},
};

static property *property_named(const trace_settings *s, const char *name)
{
    for (size_t i = 0; i < s->properties_n; i++)
        if (sim_equals(s->properties[i].name, name))
            return &s->properties[i];
    return NULL;
}

static void set_property(trace_settings *s, const trace_event *e,
                         const struct property_command *change)
{
    property *p = property_named(s, change->name);
    if (!p) {
        s->properties = sim_grow(s->properties, &s->properties_capacity, s->properties_n + 1,
                                 sizeof *s->properties);
        p = &s->properties[s->properties_n++];
        p->name = change->name;
        for (size_t i = 0; i < SIM_NODES_MAX; i++)
            p->of[i].was = p->of[i].is = "";
    }
    const char *on = trace_command_on(e);
    sim_membership nodes = {0};
    if (!sim_membership_parse(on, strlen(on), s->t->names, &nodes))
        return;
    for (sim_id id = 0; (id = sim_next(nodes.voters, id));)
        p->of[id - 1].is = change->value;
}

/* Nodes with the same new value share a clause. */
static void put_property(const trace *t, const property *p, sim_text *out)
{
    sim_set rest = sim_first_nodes(t->header.nodes_n);
    for (sim_id first = 0; (first = sim_next(rest, first));) {
        const char *change = change_of(p->of[first - 1]);
        if (!*change)
            continue;
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(rest, id));)
            if (sim_equals(change_of(p->of[id - 1]), change))
                same |= sim_one(id);
        rest &= ~same;
        if (trace_begin_clause(out)) {
            trace_put_names(t, same, out);
            sim_text_format(out, " %s %s", p->name, change);
        }
    }
}

static void put_options(const trace_settings *s, sim_text *out)
{
    size_t n;
    const trace_option_id *options = trace_model_own_options(s->after, &n);
    sim_text name = {0};
    for (size_t i = 0; i < n; i++) {
        sim_text_clear(&name);
        sim_text_format(&name, "option %s", sim_option_table[options[i]].name);
        property p = {.name = name.at};
        for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));)
            p.of[id - 1] =
                (value){trace_or_empty(trace_model_setting(s->before, id, options[i])->value),
                        trace_or_empty(trace_model_setting(s->after, id, options[i])->value)};
        put_property(s->t, &p, out);
    }
    sim_text_free(&name);
}

static void put_nodes_clause(const trace *t, sim_set nodes, const char *words, sim_text *out)
{
    if (nodes && trace_begin_clause(out)) {
        trace_put_names(t, nodes, out);
        sim_text_format(out, " %s", words);
    }
}

/* A fault that commands begin and end.  A crash that ends it is reported by itself. */
static void put_switch(const trace_settings *s, trace_fault_kind kind, const char *on,
                       const char *off, sim_text *out)
{
    sim_set switched_on = 0, switched_off = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));) {
        const trace_fault *latest = trace_model_latest_fault(s->after, kind, id, 0);
        if (!latest)
            continue;
        const bool was_on = trace_model_fault(s->before, kind, id, 0);
        if (!was_on && !latest->ended)
            switched_on |= sim_one(id);
        else if (was_on && latest->ended && latest->ended->kind == SIM_EVENT_COMMAND)
            switched_off |= sim_one(id);
    }
    put_nodes_clause(s->t, switched_on, on, out);
    put_nodes_clause(s->t, switched_off, off, out);
}

/* ---- loss and latency ----------------------------------------------------------------- */

/* Links are numbered by sender, then by receiver. */
static size_t links_n(const trace *t)
{
    return (size_t)t->header.nodes_n * t->header.nodes_n;
}

static const trace_event *link_fault(const trace_model *m, trace_fault_kind kind, size_t link)
{
    const size_t n = trace_model_trace(m)->header.nodes_n;
    return trace_model_fault(m, kind, (sim_id)(link / n + 1), (sim_id)(link % n + 1));
}

static const char *loss_of(const trace_model *m, size_t link)
{
    const trace_event *e = link_fault(m, TRACE_FAULT_LOSSY, link);
    return e ? e->as->command.loss : TRACE_NO_LOSS;
}

static const char *latency_of(const trace_model *m, size_t link)
{
    const trace_event *e = link_fault(m, TRACE_FAULT_OWN_LATENCY, link);
    return e ? e->as->command.latency : TRACE_USUAL_LATENCY;
}

static const char *new_loss(const trace_settings *s, size_t link)
{
    return change_of((value){loss_of(s->before, link), loss_of(s->after, link)});
}

static const char *new_latency(const trace_settings *s, size_t link)
{
    return change_of((value){latency_of(s->before, link), latency_of(s->after, link)});
}

static bool has_degraded_link(const trace_model *m)
{
    for (size_t i = 0; i < links_n(trace_model_trace(m)); i++)
        if (link_fault(m, TRACE_FAULT_LOSSY, i) || link_fault(m, TRACE_FAULT_OWN_LATENCY, i))
            return true;
    return false;
}

bool trace_settings_degrade_links(const trace_settings *s)
{
    return has_degraded_link(s->after);
}

bool trace_settings_were_healed(const trace_settings *s)
{
    return s->healed && has_degraded_link(s->before);
}

/* Links with the same changes share their clauses. */
static void put_link_qualities(const trace_settings *s, sim_text *out)
{
    const size_t n = s->t->header.nodes_n;
    sim_set done[SIM_NODES_MAX] = {0};
    sim_text words = {0};
    for (size_t first = 0; first < links_n(s->t); first++) {
        const char *loss = new_loss(s, first);
        const char *latency = new_latency(s, first);
        if ((!*loss && !*latency) || sim_has(done[first / n], (sim_id)(first % n + 1)))
            continue;
        sim_set same[SIM_NODES_MAX] = {0};
        for (size_t i = first; i < links_n(s->t); i++)
            if (sim_equals(new_loss(s, i), loss) && sim_equals(new_latency(s, i), latency)) {
                same[i / n] |= sim_one((sim_id)(i % n + 1));
                done[i / n] |= same[i / n];
            }
        sim_text_clear(&words);
        if (*loss)
            sim_text_format(&words, "loss %s%s", loss, *latency ? " " : "");
        if (*latency)
            sim_text_format(&words, "latency %s", latency);
        trace_put_link_clauses(s->t, "", same, words.at, out);
    }
    sim_text_free(&words);
}

/* ---- messages ------------------------------------------------------------------------- */

/* Holds and releases of the same messages share a selection, whichever links they name.  Those
 * that name no link have their own. */
static void add_selection(trace_settings *s, sim_verb verb, const trace_event *e)
{
    const char *on = trace_command_on(e);
    const char *messages = trace_command_messages(s->t, e);
    size_t i = 0;
    for (; i < s->selections_n; i++) {
        const selection *chosen = &s->selections[i];
        if (chosen->verb == verb && sim_equals(chosen->messages, messages) &&
            (verb == SIM_VERB_HOLD ? !*chosen->on == !*on : sim_equals(chosen->on, on)))
            break;
    }
    if (i == s->selections_n)
        SIM_APPEND(s->selections, s->selections_n, s->selections_capacity,
                   (selection){verb, on, .messages = messages});
    trace_parse_links(&s->t->header, *on ? on : "all", s->selections[i].links);
}

/* Whether the model has a hold of exactly these messages on the link. */
static bool has_hold(const trace_model *m, const char *messages, sim_id from, sim_id to)
{
    if (!*messages)
        return trace_model_fault(m, TRACE_FAULT_LINK_HELD, from, to) != NULL;
    size_t n;
    const trace_fault *holds = trace_model_faults(
        m, *messages == '#' ? TRACE_FAULT_MESSAGE_HELD : TRACE_FAULT_TYPE_HELD, from, to, &n);
    for (size_t i = 0; i < n; i++)
        if (!holds[i].ended &&
            sim_equals(trace_command_messages(trace_model_trace(m), holds[i].set), messages))
            return true;
    return false;
}

/* The number of held messages on the link.  id: count only this message; 0: any. */
static uint32_t count_held(const trace_model *model, uint64_t id, sim_id from, sim_id to)
{
    uint32_t n, held = 0;
    const trace_in_flight *queue = trace_model_queue(model, &n);
    for (uint32_t i = 0; i < n; i++) {
        const sim_message *m = &trace_envelope_of(queue[i].send)->head;
        if ((!id || queue[i].id == id) && queue[i].link_held && m->from == from && m->to == to)
            held++;
    }
    return held;
}

static bool frees_message(const trace_settings *s, uint64_t id, sim_id from, sim_id to)
{
    return count_held(s->after, id, from, to) < count_held(s->before, id, from, to);
}

/* Whether it selects only some messages of a type, as "AppendEntries entries 1" does. */
static bool selects_by_content(const char *messages)
{
    return strchr(messages, ' ') != NULL;
}

/* Whether a narrower hold was in force at the range's start, and is not at its end.  For a
 * type, only holds by content count as narrower. */
static bool ends_narrower_hold(const trace_settings *s, const char *messages, sim_id from,
                               sim_id to)
{
    for (trace_fault_kind kind = 0; kind < TRACE_FAULT_COUNT; kind++) {
        if (!trace_fault_kinds[kind].holds_messages || kind == TRACE_FAULT_LINK_HELD)
            continue;
        size_t n;
        const trace_fault *holds = trace_model_faults(s->before, kind, from, to, &n);
        for (size_t i = 0; i < n; i++) {
            if (holds[i].ended || (*messages && !trace_holds_content_of(&holds[i], messages)))
                continue;
            if (!has_hold(s->after, trace_command_messages(s->t, holds[i].set), from, to))
                return true;
        }
    }
    return false;
}

/* Whether the range has released these messages on the link.  A release by number or by content
 * can free messages from a wider hold that stays, so for those the queue is compared. */
static bool is_released(const trace_settings *s, const char *messages, sim_id from, sim_id to)
{
    uint64_t id = 0;
    if (*messages == '#')
        return trace_parse_u64(messages + 1, &id) && frees_message(s, id, from, to);
    if (has_hold(s->after, messages, from, to))
        return false;
    if (selects_by_content(messages) && frees_message(s, /*id=*/0, from, to))
        return true;
    return has_hold(s->before, messages, from, to) || ends_narrower_hold(s, messages, from, to);
}

static bool is_newly_held(const trace_settings *s, const char *messages, sim_id from, sim_id to)
{
    return has_hold(s->after, messages, from, to) && !has_hold(s->before, messages, from, to);
}

static void put_selection(const char *word, const selection *chosen, sim_text *out)
{
    if (trace_begin_clause(out))
        sim_text_format(out, "%s%s%s%s%s", word, *chosen->on ? " " : "", chosen->on,
                        *chosen->messages ? " " : "", chosen->messages);
}

static void put_holds(const trace_settings *s, const selection *chosen, bool released,
                      sim_text *out)
{
    const char *word = released ? "released" : "holding";
    sim_set changed[SIM_NODES_MAX] = {0};
    sim_set any = 0;
    for (sim_id from = 0; (from = sim_next(sim_first_nodes(s->t->header.nodes_n), from));) {
        for (sim_id to = 0; (to = sim_next(chosen->links[from - 1], to));)
            if (released ? is_released(s, chosen->messages, from, to)
                         : is_newly_held(s, chosen->messages, from, to))
                changed[from - 1] |= sim_one(to);
        any |= changed[from - 1];
    }
    if (*chosen->on)
        trace_put_link_clauses(s->t, word, changed, chosen->messages, out);
    else if (any)
        put_selection(word, chosen, out);
}

static void put_selections(const trace_settings *s, sim_text *out)
{
    /* Releases come first, because a hold that is reported has outlasted them. */
    for (size_t i = 0; i < s->selections_n; i++)
        if (s->selections[i].verb == SIM_VERB_HOLD)
            put_holds(s, &s->selections[i], /*released=*/true, out);
    for (size_t i = 0; i < s->selections_n; i++) {
        const selection *chosen = &s->selections[i];
        if (chosen->verb == SIM_VERB_HOLD)
            put_holds(s, chosen, /*released=*/false, out);
        else
            put_selection(chosen->verb == SIM_VERB_REORDER ? "reordered" : "corrupted", chosen,
                          out);
    }
}

/* ---- all together --------------------------------------------------------------------- */

static bool has_effect_without_event(const trace *t, const trace_event *command)
{
    if (!command->as->command.verb)
        return false; /* the trace has only its text */
    if (command->seq >= t->events_n)
        return true;
    const trace_event *next = command + 1;
    const bool is_skipped = next->kind == SIM_EVENT_NOTE && next->as->text.skipped;
    /* `corrupt` can also be aimed at a disk, and then a disk event shows its effect. */
    const bool is_for_disk = next->kind == SIM_EVENT_DISK && !next->as->disk.write;
    return !is_skipped && !is_for_disk;
}

static void add_command(trace_settings *s, const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    if (verb == SIM_VERB_REORDER || verb == SIM_VERB_CORRUPT) {
        add_selection(s, verb, e);
    } else {
        for (size_t i = 0; i < sizeof property_commands / sizeof *property_commands; i++)
            if (trace_verb(e) == property_commands[i].verb)
                set_property(s, e, &property_commands[i]);
    }
}

void trace_settings_add(trace_settings *s, const trace_event *e)
{
    s->healed |= trace_heals_all(e);
    if (e->kind != SIM_EVENT_COMMAND)
        return;
    const sim_command_op op = e->as->command.op_id;
    if (e->as->command.name)
        set_name(s, e->as->command.name, trace_command_on(e)); /* none if it is skipped */
    else if (op == SIM_COMMAND_OP_LINK)
        s->sets_links = true;
    else if (e->as->command.verb && (op == SIM_COMMAND_OP_HOLD || op == SIM_COMMAND_OP_RELEASE))
        add_selection(s, SIM_VERB_HOLD, e);
    else if (has_effect_without_event(s->t, e))
        add_command(s, e);
}

void trace_settings_begin_range(trace_settings *s)
{
    s->sets_links = s->healed = false;
    s->selections_n = 0;
    for (size_t i = 0; i < s->names_n; i++)
        s->names[i].nodes.was = s->names[i].nodes.is;
    for (size_t i = 0; i < s->properties_n; i++)
        for (size_t k = 0; k < s->t->header.nodes_n; k++)
            s->properties[i].of[k] = (value){"", ""};
}

void trace_put_setting_changes(const trace_settings *s, bool with_links, sim_text *out)
{
    put_names(s, out);
    if (with_links && (s->sets_links || s->healed))
        put_link_qualities(s, out);
    put_selections(s, out);
    put_switch(s, TRACE_FAULT_NOOP_HELD, "no-op held", "no-op released", out);
    put_switch(s, TRACE_FAULT_APP_FAILS, "app fails", "app works", out);
    put_options(s, out);
    for (size_t i = 0; i < s->properties_n; i++)
        put_property(s->t, &s->properties[i], out);
}

trace_settings *trace_settings_new(const trace_model *before, const trace_model *after)
{
    trace_settings *s = sim_alloc(sizeof *s);
    s->t = trace_model_trace(after);
    s->before = before;
    s->after = after;
    return s;
}

void trace_settings_free(trace_settings *s)
{
    free(s->names);
    free(s->properties);
    free(s->selections);
    free(s);
}
