/* setting_changes.c - see setting_changes.h. */
#include "traces/text/setting_changes.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/model/rules.h"
#include "traces/text/link_words.h"
#include "traces/typed_fields.h"

#include <stdlib.h>
#include <string.h>

static const char no_loss[] = "0%", usual_latency[] = "default";

/* "" is unknown, or none.  It is never reported. */
typedef struct value {
    const char *was, *is;
} value;

typedef struct let_name {
    const char *name;
    value nodes;
} let_name;

/* Something that each node has a value for: "app", "option pre_vote". */
typedef struct property {
    const char *name;
    bool is_action; /* every command counts, because the event does not give its amount */
    value of[SIM_NODES_MAX];
} property;

typedef struct link_quality {
    value loss, latency;
} link_quality;

/* Messages that the current range has held, released, reordered or corrupted. */
typedef struct selection {
    const char *word, *messages;
    const char *on; /* NULL: `links` has them */
    bool undone;
    sim_set links[SIM_NODES_MAX];
} selection;

struct trace_settings {
    const trace *t;
    let_name *names;
    property *properties;
    selection *selections;
    size_t names_n, properties_n, selections_n;
    size_t names_capacity, properties_capacity, selections_capacity;
    link_quality *links; /* by sender, then by receiver */
    size_t links_n;      /* 0 until the first `link` */
    bool healed;         /* the range has a plain `heal` */
    sim_arena arena;
};

static bool is_same(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/* The new value, or "" if it is the old one. */
static const char *change_of(value v)
{
    return is_same(v.was, v.is) ? "" : v.is;
}

/* ---- names ---------------------------------------------------------------------------- */

static void set_name(trace_settings *s, const char *name, const char *nodes)
{
    size_t i = 0;
    while (i < s->names_n && !is_same(s->names[i].name, name))
        i++;
    if (i == s->names_n) {
        s->names = sim_grow(s->names, &s->names_capacity, i + 1, sizeof *s->names);
        s->names[s->names_n++] = (let_name){name, {"", ""}};
    }
    s->names[i].nodes.is = nodes;
}

static void put_names(const trace_settings *s, sim_text *out)
{
    for (size_t i = 0; i < s->names_n; i++)
        if (*change_of(s->names[i].nodes) && trace_begin_clause(out))
            sim_text_format(out, "%s = %s", s->names[i].name, s->names[i].nodes.is);
}

/* ---- properties of nodes -------------------------------------------------------------- */

static const struct property_command {
    sim_verb verb;
    const char *name, *value;
    const char *initial; /* NULL: it is an action */
} property_commands[] = {
    {SIM_VERB_HOLD, "no-op", "held", "released"},
    {SIM_VERB_RELEASE, "no-op", "released", "released"},
    {SIM_VERB_FAIL, "app", "fails", "works"},
    {SIM_VERB_MEND, "app", "works", "works"},
    {SIM_VERB_SKEW, "clock", "set", NULL},
    {SIM_VERB_DRIFT, "clock rate", "set", NULL},
};

static property *property_named(const trace_settings *s, const char *name)
{
    for (size_t i = 0; i < s->properties_n; i++)
        if (is_same(s->properties[i].name, name))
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
        p->name = sim_arena_text(&s->arena, change->name, strlen(change->name));
        p->is_action = !change->initial;
        for (size_t i = 0; i < SIM_NODES_MAX; i++)
            p->of[i].was = p->of[i].is = trace_or_empty(change->initial);
    }
    const char *on = trace_command_on(e);
    sim_membership nodes = {0};
    if (!sim_membership_parse(on, strlen(on), s->t->names, &nodes))
        return;
    for (sim_id id = 0; (id = sim_next(nodes.voters, id));) {
        p->of[id - 1].is = change->value;
        if (trace_verb(e) == SIM_VERB_OPTION) /* set-up, so the node has always had it */
            p->of[id - 1].was = change->value;
    }
}

static const char *cluster_option(const trace_header *h, const char *name)
{
    for (uint32_t i = 0; i < h->options_n; i++)
        if (is_same(h->options[i].name, name))
            return h->options[i].value;
    return "";
}

static void set_options(trace_settings *s, const trace_event *e)
{
    sim_text name = {0};
    for (const char *at = e->as->command.options; *(at += strspn(at, ", "));) {
        const size_t name_len = strcspn(at, " ,");
        sim_text_clear(&name);
        sim_text_format(&name, "option %.*s", (int)name_len, at);
        at += name_len + strspn(at + name_len, " ");
        const size_t len = strcspn(at, ",");
        const char *initial = cluster_option(&s->t->header, name.at + strlen("option "));
        set_property(s, e,
                     &(struct property_command){.name = name.at,
                                                .value = sim_arena_text(&s->arena, at, len),
                                                .initial = initial});
        at += len;
    }
    sim_text_free(&name);
}

static void put_property(const trace *t, const property *p, sim_text *out)
{
    sim_set rest = sim_first_nodes(t->header.nodes_n);
    for (sim_id first = 0; (first = sim_next(rest, first));) {
        const char *change = change_of(p->of[first - 1]);
        sim_set same = 0;
        for (sim_id id = 0; *change && (id = sim_next(rest, id));)
            same |= is_same(change_of(p->of[id - 1]), change) ? sim_one(id) : 0;
        rest &= ~same;
        if (same && trace_begin_clause(out)) {
            trace_put_names(t, same, out);
            sim_text_format(out, " %s %s", p->name, change);
        }
    }
}

/* ---- loss and latency ----------------------------------------------------------------- */

static void set_links(trace_settings *s, const trace_event *e)
{
    const size_t n = s->t->header.nodes_n;
    if (!s->links)
        s->links = sim_alloc(n * n * sizeof *s->links);
    for (; s->links_n < n * n; s->links_n++)
        s->links[s->links_n] =
            (link_quality){{no_loss, no_loss}, {usual_latency, usual_latency}};
    sim_set links[SIM_NODES_MAX] = {0};
    trace_parse_links(&s->t->header, trace_command_on(e), links);
    for (size_t i = 0; i < s->links_n; i++) {
        if (!sim_has(links[i / n], (sim_id)(i % n + 1)))
            continue;
        if (e->as->command.loss)
            s->links[i].loss.is = e->as->command.loss;
        if (e->as->command.latency)
            s->links[i].latency.is = e->as->command.latency;
    }
}

static void heal_links(trace_settings *s)
{
    s->healed = true;
    for (size_t i = 0; i < s->links_n; i++) {
        s->links[i].loss.is = no_loss;
        s->links[i].latency.is = usual_latency;
    }
}

static bool is_degraded(const char *loss, const char *latency)
{
    return !is_same(loss, no_loss) || !is_same(latency, usual_latency);
}

bool trace_settings_degrade_links(const trace_settings *s)
{
    for (size_t i = 0; i < s->links_n; i++)
        if (is_degraded(s->links[i].loss.is, s->links[i].latency.is))
            return true;
    return false;
}

bool trace_settings_were_healed(const trace_settings *s)
{
    for (size_t i = 0; s->healed && i < s->links_n; i++)
        if (is_degraded(s->links[i].loss.was, s->links[i].latency.was))
            return true;
    return false;
}

/* Links with the same changes share their clauses. */
static void put_link_qualities(const trace_settings *s, sim_text *out)
{
    const size_t n = s->t->header.nodes_n;
    sim_set done[SIM_NODES_MAX] = {0};
    sim_text words = {0};
    for (size_t first = 0; first < s->links_n; first++) {
        const char *loss = change_of(s->links[first].loss);
        const char *latency = change_of(s->links[first].latency);
        if ((!*loss && !*latency) || sim_has(done[first / n], (sim_id)(first % n + 1)))
            continue;
        sim_set same[SIM_NODES_MAX] = {0};
        for (size_t i = first; i < s->links_n; i++)
            if (is_same(change_of(s->links[i].loss), loss) &&
                is_same(change_of(s->links[i].latency), latency)) {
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

static selection *selection_of(trace_settings *s, const char *word, const char *on,
                               const char *messages)
{
    for (size_t i = 0; i < s->selections_n; i++) {
        selection *x = &s->selections[i];
        if (is_same(x->word, word) && is_same(x->messages, messages) &&
            (on && x->on ? is_same(x->on, on) : on == x->on))
            return x;
    }
    s->selections = sim_grow(s->selections, &s->selections_capacity, s->selections_n + 1,
                             sizeof *s->selections);
    selection *added = &s->selections[s->selections_n++];
    *added = (selection){.word = word, .messages = messages, .on = on, .undone = true};
    return added;
}

/* A hold and a release of the same messages cancel each other. */
static void set_hold(trace_settings *s, const trace_event *e, bool holds)
{
    const char *on = trace_command_on(e), *messages = trace_command_messages(s->t, e);
    const char *key = *on ? NULL : "";
    selection_of(s, "released", key, messages); /* adding one may move the other */
    selection *held = selection_of(s, "holding", key, messages);
    selection *released = selection_of(s, "released", key, messages);
    selection *made = holds ? held : released, *opposite = holds ? released : held;
    if (!*on) {
        made->undone = !opposite->undone;
        opposite->undone = true;
        return;
    }
    sim_set links[SIM_NODES_MAX] = {0};
    trace_parse_links(&s->t->header, on, links);
    for (size_t i = 0; i < s->t->header.nodes_n; i++) {
        made->links[i] |= links[i] & ~opposite->links[i];
        opposite->links[i] &= ~links[i];
        /* A release without a type ends every hold on its links. */
        for (size_t k = 0; !holds && !*messages && k < s->selections_n; k++) {
            selection *typed = &s->selections[k];
            if (is_same(typed->word, "holding"))
                typed->links[i] &= ~links[i];
        }
    }
}

static void put_selection(const trace *t, selection x, sim_text *out)
{
    if (!x.on)
        trace_put_link_clauses(t, x.word, x.links, x.messages, out);
    else if (!x.undone && trace_begin_clause(out))
        sim_text_format(out, "%s%s%s%s%s", x.word, *x.on ? " " : "", x.on,
                        *x.messages ? " " : "", x.messages);
}

/* ---- all together --------------------------------------------------------------------- */

static bool has_effect_without_event(const trace *t, const trace_event *command)
{
    const trace_event *next = command->seq < t->events_n ? command + 1 : NULL;
    if (!command->as->command.verb || !next)
        return command->as->command.verb != NULL;
    const bool skipped = next->kind == SIM_EVENT_NOTE && next->as->text.skipped;
    const bool is_for_disk =
        next->kind == SIM_EVENT_DISK && !next->as->disk.write && !command->as->command.options;
    return !skipped && !is_for_disk;
}

static void add_command(trace_settings *s, const trace_event *e)
{
    const bool holds = trace_verb(e) == SIM_VERB_HOLD,
               reorders = trace_verb(e) == SIM_VERB_REORDER;
    if (e->as->command.loss || e->as->command.latency) {
        set_links(s, e);
    } else if (e->as->command.options) {
        set_options(s, e);
    } else if (e->as->text.op && (holds || trace_verb(e) == SIM_VERB_RELEASE)) {
        set_hold(s, e, holds);
    } else if (reorders || trace_verb(e) == SIM_VERB_CORRUPT) {
        selection_of(s, reorders ? "reordered" : "corrupted", trace_command_on(e),
                     trace_command_messages(s->t, e))
            ->undone = false;
    } else {
        for (size_t i = 0; i < sizeof property_commands / sizeof *property_commands; i++)
            if (trace_verb(e) == property_commands[i].verb)
                set_property(s, e, &property_commands[i]);
    }
}

void trace_settings_add(trace_settings *s, const trace_event *e)
{
    if (e->kind == SIM_EVENT_COMMAND && e->as->command.name) {
        set_name(s, e->as->command.name, trace_command_on(e)); /* none if it is skipped */
    } else if (e->kind == SIM_EVENT_COMMAND && has_effect_without_event(s->t, e)) {
        add_command(s, e);
    } else if (e->kind == SIM_EVENT_HEAL && is_same(e->as->links.text, "all")) {
        heal_links(s);
    } else if (e->node_id && (e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_SNAPSHOT)) {
        property *app = property_named(s, "app"); /* these can replace a failing one */
        if (app)
            app->of[e->node_id - 1] = (value){"", ""};
    }
}

void trace_settings_begin_range(trace_settings *s)
{
    s->healed = false;
    s->selections_n = 0;
    for (size_t i = 0; i < s->names_n; i++)
        s->names[i].nodes.was = s->names[i].nodes.is;
    for (size_t i = 0; i < s->properties_n; i++)
        for (size_t k = 0; k < s->t->header.nodes_n; k++) {
            value *v = &s->properties[i].of[k];
            v->was = v->is = s->properties[i].is_action ? "" : v->is;
        }
    for (size_t i = 0; i < s->links_n; i++) {
        s->links[i].loss.was = s->links[i].loss.is;
        s->links[i].latency.was = s->links[i].latency.is;
    }
}

void trace_put_setting_changes(const trace_settings *s, bool with_links, sim_text *out)
{
    put_names(s, out);
    if (with_links)
        put_link_qualities(s, out);
    /* Releases come first, because a hold that is reported has outlasted them. */
    for (int released = 1; released >= 0; released--)
        for (size_t i = 0; i < s->selections_n; i++)
            if (is_same(s->selections[i].word, "released") == released)
                put_selection(s->t, s->selections[i], out);
    for (size_t i = 0; i < s->properties_n; i++)
        put_property(s->t, &s->properties[i], out);
}

trace_settings *trace_settings_new(const trace *t)
{
    trace_settings *s = sim_alloc(sizeof *s);
    s->t = t;
    return s;
}

void trace_settings_free(trace_settings *s)
{
    free(s->names);
    free(s->properties);
    free(s->selections);
    free(s->links);
    sim_arena_free(&s->arena);
    free(s);
}
