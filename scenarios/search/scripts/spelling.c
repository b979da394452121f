/* spelling.c - runs a scenario, and writes down what happens as commands (see spelling.h).
 *
 * To "spell out" a command is to replace it with its single steps.  For example, `advance 1s`
 * may become `timeout n2`, `deliver n2 -> n1 RequestVote` and so on.  Each delivery also notes
 * the line that has led to its message, so that a reduction can remove the two together. */
#include "scenarios/search/scripts/spelling.h"
#include "scenarios/lang/stepper.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { LINES_MAX = 4000, EVENTS_MAX = 100000, FIELDS_MAX = 12 };

typedef struct field {
    const char *name;
    sim_field_kind kind;
    sim_entry_id value; /* only a point has a term */
} field;

typedef struct flight {
    uint64_t id;
    script_line line; /* its link, its type and its cause */
    field fields[FIELDS_MAX];
    uint32_t fields_n;
} flight;

typedef struct speller {
    const scenario *scenario;
    sim_arena *arena;
    script *out;
    bool holds_disks;
    bool has_begun;   /* a command other than `option` has come */
    bool is_lossy;    /* some `link` has set a loss rate, even the 0% of `ok` */
    bool is_spelling; /* the current command is being spelled out, and not copied */
    volatile bool stop;
    uint64_t newest_request;
    struct { /* by the seq of each event: the id of the line that has led to it, or 0 */
        uint32_t *at;
        size_t n, capacity;
    } causes;
    struct { /* the messages in flight, the oldest first */
        flight *at;
        size_t n, capacity;
    } flights;
} speller;

/* The line that has led to the event that is being read.  At first, it is the one that has led
 * to the event's cause. */
static uint32_t *line_behind_event(const speller *w)
{
    return &w->causes.at[w->causes.n - 1];
}

/* The line stands for the current event, and so leads to all that follows from it. */
static void add_line(speller *w, script_line line)
{
    line.id = (uint32_t)w->out->n + 1;
    script_add(w->out, line);
    *line_behind_event(w) = line.id;
}

/* Frees the text, which may end with a newline. */
static script_line line_of_text(speller *w, sim_text text)
{
    const size_t len = text.at[text.len - 1] == '\n' ? text.len - 1 : text.len;
    const script_line line = {.text = sim_arena_text(w->arena, text.at, len)};
    sim_text_free(&text);
    return line;
}

static void add_text(speller *w, sim_text text)
{
    add_line(w, line_of_text(w, text));
}

/* ---- messages ---------------------------------------------------------------------------- */

/* Keeps numbers, points, yes or no, and counts of entries, to select the message by them. */
static void add_field(void *self, const sim_field *f)
{
    flight *own = self;
    field kept = {.name = f->name, .kind = f->kind};
    if (f->kind == SIM_FIELD_POINT)
        kept.value = f->point;
    else if (f->kind == SIM_FIELD_ENTRIES)
        kept.value.index = f->n;
    else if (f->kind == SIM_FIELD_NUMBER || f->kind == SIM_FIELD_YESNO)
        kept.value.index = f->number;
    else
        return;
    if (own->fields_n < FIELDS_MAX)
        own->fields[own->fields_n++] = kept;
}

static void add_flight(speller *w, const sim_event *e, uint64_t id)
{
    const sim_message *m = e->as.message.message;
    flight own = {.id = id,
                  .line = {.node = m->from,
                           .to = m->to,
                           .type = (uint8_t)m->type,
                           .cause = *line_behind_event(w)}};
    add_field(&own, &(sim_field){.name = "term", .number = m->term});
    sim_message_describe(scenario_config(w->scenario)->engine, m, add_field, &own);
    SIM_LIST_ADD(&w->flights, own);
}

/* The first field in which it differs from a message of the same link and type, or -1. */
static int difference(const flight *a, const flight *b)
{
    if (a->line.node != b->line.node || a->line.to != b->line.to ||
        a->line.type != b->line.type)
        return -1;
    for (uint32_t i = 0; i < a->fields_n && i < b->fields_n; i++)
        if (a->fields[i].value.index != b->fields[i].value.index ||
            a->fields[i].value.term != b->fields[i].value.term)
            return (int)i;
    return -1;
}

/* A command takes the oldest message that fits.  Returns the fields that rule out the older
 * ones, such as " term 3", or NULL if it needs none or no field can. */
static const char *selecting_fields(const speller *w, const flight *own)
{
    bool is_needed[FIELDS_MAX] = {0};
    for (const flight *older = w->flights.at; older < own; older++)
        if (difference(own, older) >= 0)
            is_needed[difference(own, older)] = true;
    sim_text text = {0};
    for (uint32_t i = 0; i < own->fields_n; i++) {
        const field *f = &own->fields[i];
        if (!is_needed[i])
            continue;
        if (f->kind == SIM_FIELD_YESNO)
            sim_text_format(&text, " %s %s", f->name, f->value.index ? "yes" : "no");
        else
            sim_text_format(&text, " %s %" PRIu64, f->name, f->value.index);
        if (f->kind == SIM_FIELD_POINT)
            sim_text_format(&text, "@%" PRIu64, f->value.term);
    }
    const char *kept = text.len ? sim_arena_text(w->arena, text.at, text.len) : NULL;
    sim_text_free(&text);
    return kept;
}

/* Whether the script must deliver or drop the message itself.  A cut link loses its messages in
 * manual mode too, but the script has no lossy links. */
static bool needs_line(const speller *w, const sim_event *e)
{
    if (e->kind == SIM_EVENT_DELIVER)
        return w->is_spelling;
    const sim_drop why = e->as.message.drop;
    return why == SIM_DROP_LOSSY || (why == SIM_DROP_CRASHED && w->is_spelling);
}

static void end_flight(speller *w, const sim_event *e)
{
    flight *own = w->flights.at;
    flight *end = own + w->flights.n;
    while (own < end && own->id != e->as.message.id)
        own++;
    if (own == end)
        return;
    if (needs_line(w, e)) {
        script_line line = own->line;
        line.verb = e->kind == SIM_EVENT_DELIVER ? SCRIPT_DELIVER : SCRIPT_DROP;
        line.text = selecting_fields(w, own);
        add_line(w, line);
    }
    memmove(own, own + 1, (size_t)(end - own - 1) * sizeof *own);
    w->flights.n--;
}

/* ---- commands ---------------------------------------------------------------------------- */

/* Flowing time always depends on the seed.  `settle`, `elect` and `converge` do so if links are
 * lossy, and with held disks they need a `sync` between their deliveries. */
static bool must_be_spelled_out(const speller *w, sim_verb verb)
{
    if (verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER)
        return true;
    const bool settles =
        verb == SIM_VERB_SETTLE || verb == SIM_VERB_ELECT || verb == SIM_VERB_CONVERGE;
    return settles && (w->is_lossy || w->holds_disks);
}

/* An election gets a verb of its own, because a reduction can merge such lines. */
static void copy_command(speller *w, const sim_event *e)
{
    const sim_verb verb = e->as.command.verb_id;
    const sim_id node = e->as.command.node;
    if (verb == SIM_VERB_LET && e->as.command.name && e->as.command.on)
        add_text(w, sim_text_formatted("let %s = %s", e->as.command.name, e->as.command.on));
    else if (verb == SIM_VERB_ELECT && node)
        add_line(w, (script_line){.verb = SCRIPT_ELECT, .node = node});
    else if (verb == SIM_VERB_TIMEOUT && node)
        add_line(w, (script_line){.verb = SCRIPT_TIMEOUT, .node = node});
    else
        add_text(w, sim_text_of(e->as.command.head.text));
}

static void take_command(speller *w, const sim_event *e)
{
    const sim_verb verb = e->as.command.verb_id;
    if (verb == SIM_VERB_OPTION)
        return;
    if (w->holds_disks && !w->has_begun)
        add_line(w, (script_line){.verb = SCRIPT_HOLD_DISKS});
    w->has_begun = true;
    if (verb == SIM_VERB_LINK && e->as.command.loss)
        w->is_lossy = true;
    w->is_spelling = must_be_spelled_out(w, verb);
    if (w->is_spelling || verb == SIM_VERB_LINK || verb == SIM_VERB_LOAD)
        *line_behind_event(w) = 0; /* no line stands for it */
    else
        copy_command(w, e);
}

/* While time flows, a load makes new requests, and a client repeats its own. */
static void take_request(speller *w, const sim_event *e)
{
    const char *node = e->node ? scenario_config(w->scenario)->names[e->node - 1] : NULL;
    const bool is_new = e->as.request.id > w->newest_request;
    if (is_new)
        w->newest_request = e->as.request.id;
    if (!w->is_spelling || !node)
        return;
    if (is_new && e->as.request.command) {
        sim_text head =
            sim_text_formatted("%s %s", e->as.request.linearizable ? "read" : "propose", node);
        sim_text line = {0};
        scenario_write_quoted(
            head.at, sim_arena_text(w->arena, e->as.request.command, e->as.request.command_len),
            &line);
        add_text(w, line);
        sim_text_free(&head);
    } else if (!is_new && e->as.request.name) {
        add_text(w, sim_text_formatted("retry %s to %s", e->as.request.name, node));
    }
}

/* Conditions count events from the start of their section, so its heading must stay. */
static void take_section(speller *w, const sim_event *e)
{
    uint32_t n = 0;
    const scenario_section *sections = scenario_sections(w->scenario, &n);
    for (uint32_t i = 0; i < n; i++) {
        if (sections[i].line != e->line || !scenario_names_section(w->scenario, i))
            continue;
        sim_text line = {0};
        scenario_write_quoted(sections[i].prepare ? "prepare" : "section", sections[i].title,
                              &line);
        script_line heading = line_of_text(w, line);
        heading.is_fixed = true;
        add_line(w, heading);
        return;
    }
}

static void take_timer(speller *w, const sim_event *e)
{
    const sim_timer timer = e->as.timer.timer;
    if (!w->is_spelling || timer == SIM_TIMER_WAKE) /* no command fires a wake-up */
        return;
    const script_verb verb = timer == SIM_TIMER_ELECTION ? SCRIPT_TIMEOUT : SCRIPT_HEARTBEAT;
    add_line(w, (script_line){.verb = verb, .node = e->node});
}

static void take_disk_event(speller *w, const sim_event *e)
{
    if (e->as.disk.op_id == SIM_DISK_OP_DURABLE && w->holds_disks && w->is_spelling)
        add_line(w, (script_line){
                        .verb = SCRIPT_SYNC, .node = e->node, .cause = *line_behind_event(w)});
}

static void observe(void *self, const sim_event *e)
{
    speller *w = self;
    if (w->out->n > LINES_MAX || e->seq > EVENTS_MAX)
        w->stop = true;
    while (w->causes.n < e->seq)
        SIM_LIST_ADD(&w->causes, 0);
    const uint32_t line_behind_cause = e->cause < e->seq ? w->causes.at[e->cause] : 0;
    SIM_LIST_ADD(&w->causes, line_behind_cause);
    if (e->kind == SIM_EVENT_COMMAND)
        take_command(w, e);
    else if (e->kind == SIM_EVENT_SECTION)
        take_section(w, e);
    else if (e->kind == SIM_EVENT_SEND)
        add_flight(w, e, e->as.message.id);
    else if (e->kind == SIM_EVENT_DUPLICATE)
        add_flight(w, e, e->as.message.copy);
    else if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP)
        end_flight(w, e);
    else if (e->kind == SIM_EVENT_REQUEST)
        take_request(w, e);
    else if (e->kind == SIM_EVENT_TIMER)
        take_timer(w, e);
    else if (e->kind == SIM_EVENT_DISK)
        take_disk_event(w, e);
}

bool script_spell(const scenario *s, const scenario_overrides *over, bool holds_disks,
                  sim_arena *arena, script *out)
{
    speller w = {.scenario = s, .arena = arena, .out = out, .holds_disks = holds_disks};
    scenario_overrides watched = *over;
    watched.observers = &(sim_observer){observe, &w};
    watched.observers_n = 1;
    scenario_diagnostics mistakes = {0};
    sim *t = scenario_cluster(s, &watched, &mistakes);
    const bool has_run = t != NULL;
    if (t) {
        scenario_outcome outcome;
        scenario_run(s, t, &w.stop, &outcome);
        scenario_outcome_free(&outcome);
        sim_free(t);
    }
    scenario_diagnostics_free(&mistakes);
    free(w.causes.at);
    free(w.flights.at);
    return has_run && !w.stop;
}
