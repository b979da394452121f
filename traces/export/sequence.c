/* sequence.c - a plain sequence diagram for each section of a trace, as text that people
 * edit and embed.
 *
 * One walk over the events writes an arrow for each message that arrives, a cross for each that
 * does not, and notes.  PlantUML and Mermaid understand nearly the same lines; where they
 * differ, the dialects below say how.  The words are those of the debugger (shorthand.h). */
#include "traces/dependencies.h"
#include "traces/picture/cuts.h"
#include "traces/shorthand.h"
#include "traces/typed_fields.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum {
    LINE_COLUMNS = 60,    /* a longer line goes on in the next at a blank, */
    REST_BYTES = 16,      /* unless it ends soon */
    TEXT_COLUMNS = 400,   /* what is longer ends in "…" */
    MESSAGES_MAX = 60,    /* with more, a section leaves out heartbeats that change nothing */
    BYTES_MAX = 45 << 10, /* Mermaid draws no text of more than 50,000 characters */
    NOBODY = -1,
};

/* ---- dialects ------------------------------------------------------------------------ */

typedef enum tone { PLAIN, PALE, PASSED, FAILED, LINKS, TONES } tone;

typedef struct dialect {
    const char *begin, *end;
    const char *line_break;
    const char *title;        /* NULL: it would cut off a long one, so the title is a note */
    const char *quote;        /* around the label of a participant */
    const char *cross;        /* the head of an arrow that does not arrive */
    const char *notes[TONES]; /* the colour of a note; NULL: the usual */
    const char *leader;       /* the colour of a leader's bar */
    const char *pale_arrow, *pale_text; /* for what did not lead to the failure */
    const char *marks;                  /* characters that it would not show as they are */
    void (*put_mark)(sim_text *out, unsigned char c);
    bool closes_bars; /* it draws a bar only if the bar ends */
} dialect;

static void put_plantuml_mark(sim_text *out, unsigned char c)
{
    sim_text_format(out, "<U+%04X>", c);
}

static void put_mermaid_mark(sim_text *out, unsigned char c)
{
    sim_text_format(out, "#%u;", c);
}

static const dialect plantuml = {
    .begin =
        "@startuml\nhide footbox\nskinparam ParticipantPadding 20\n"
        "skinparam ArrowColor #1F2328\nskinparam NoteBackgroundColor #FFF8D6\n"
        "skinparam NoteBorderColor #AAB6C3\nskinparam SequenceLifeLineBorderColor #59636E\n"
        "skinparam ParticipantBorderColor #59636E\nskinparam Shadowing false",
    .end = "@enduml\n",
    .line_break = "\\n",
    .title = "\ntitle ",
    .quote = "\"",
    .cross = ">x",
    .notes = {[PALE] = " #FFFFFF",
              [PASSED] = " #E6F6EA",
              [FAILED] = " #FDECEA",
              [LINKS] = " #DDE3EA"},
    .leader = " #8FDBA3",
    .pale_arrow = "[#AAB6C3]",
    .pale_text = "<color:#8C959F>",
    .marks = "<>~\\%$&/",
    .put_mark = put_plantuml_mark,
};
static const dialect mermaid = {
    .begin = "%%{init: {\"sequence\": {\"mirrorActors\": false}}}%%\nsequenceDiagram",
    .end = "",
    .line_break = "<br/>",
    .title = NULL,
    .quote = "",
    .cross = "x",
    .leader = "",
    .pale_arrow = "",
    .pale_text = "",
    .marks = "<:#;&\\",
    .put_mark = put_mermaid_mark,
    .closes_bars = true,
};

typedef struct diagram {
    const trace *t;
    const dialect *is;
    sim_text out, words; /* words: what is said next, before it is escaped */
    int note_of;         /* whose note the last line is; NOBODY: it is none, or everybody's */
    tone tone;           /* of the last line */
    trace_model *model;
    trace_dependencies focus;
    sim_set leaders; /* whose bar is open */
} diagram;

/* ---- text ---------------------------------------------------------------------------- */

/* What a parser may take for the end of a line, and what XML cannot hold. */
static size_t unsafe_bytes(const char *s)
{
    static const char *const unsafe[] = {"\xC2\x85", "\xE2\x80\xA8", "\xE2\x80\xA9",
                                         "\xEF\xBF\xBE", "\xEF\xBF\xBF"};
    if (iscntrl((unsigned char)*s))
        return 1;
    for (size_t i = 0; i < sizeof unsafe / sizeof *unsafe; i++) {
        if (strncmp(s, unsafe[i], strlen(unsafe[i])) == 0)
            return strlen(unsafe[i]);
    }
    return 0;
}

/* Whether a character could change how the text looks: one of the dialect's marks, punctuation
 * at the start of a line (a list, a table, a ruler), or such that stands twice (bold, a link).
 */
static bool is_mark(const diagram *d, char before, const char *at, size_t on_line)
{
    const char c = *at;
    /* A colon before a blank is harmless in Mermaid, except in "wrap:" and "nowrap:". */
    if (c == ':' && at[1] == ' ' && (before | ' ') != 'p' && on_line > 1 &&
        on_line < LINE_COLUMNS)
        return false;
    if (c == '>' && before == '-') /* an arrow is harmless, and frequent */
        return false;
    return strchr(d->is->marks, c) || (on_line == 1 && ispunct((unsigned char)c)) ||
           (c == before && strchr("_*-[]{}^=%$\"", c));
}

/* Anybody's text, to be shown letter by letter. */
static void put_text(diagram *d, const char *s)
{
    size_t columns = 0, on_line = 0;
    for (char before = '\0'; *s; before = *s++) {
        size_t unsafe = unsafe_bytes(s);
        bool begins_letter = ((unsigned char)*s & 0xC0) != 0x80;
        if (begins_letter && columns++ == TEXT_COLUMNS) {
            sim_text_put(&d->out, "…");
            return;
        }
        on_line += begins_letter;
        bool is_full =
            *s == ' ' && on_line > LINE_COLUMNS && strnlen(s, REST_BYTES) == REST_BYTES;
        if (*s == '\n' || is_full) {
            sim_text_put(&d->out, d->is->line_break);
            sim_text_put(&d->out, d->tone == PALE ? d->is->pale_text : "");
            on_line = 0;
        } else if (unsafe) {
            sim_text_char(&d->out, ' ');
            s += unsafe - 1;
        } else if (is_mark(d, before, s, on_line)) {
            d->is->put_mark(&d->out, (unsigned char)*s);
        } else {
            sim_text_char(&d->out, *s);
        }
    }
}

/* Says what is in d->words, and empties them. */
static void put_words(diagram *d)
{
    sim_text_put(&d->out, d->tone == PALE ? d->is->pale_text : "");
    put_text(d, d->words.at);
    sim_text_clear(&d->words);
}

/* n1 or s1 is itself; what could be a word of the dialect gets a name. */
static void put_node(diagram *d, int node)
{
    const char *name = d->t->header.nodes[node];
    size_t letters = 0;
    while (isalpha((unsigned char)name[letters]))
        letters++;
    size_t digits = strspn(name + letters, "0123456789");
    if (letters == 1 && digits && !name[letters + digits])
        sim_text_put(&d->out, name);
    else
        sim_text_format(&d->out, "node_%d", node + 1);
}

/* ---- lines: each begins with its own newline, so that a note can go on ------------------ */

/* NOBODY: over all nodes.  What is said of one node at a stretch is one note. */
static void put_note(diagram *d, int node, tone shade)
{
    int last = (int)d->t->header.nodes_n - 1;
    if ((node != NOBODY || shade == PASSED) && node == d->note_of && shade == d->tone) {
        sim_text_put(&d->out, d->is->line_break);
    } else {
        sim_text_put(&d->out, "\nnote over ");
        put_node(d, node == NOBODY ? 0 : node);
        if (node == NOBODY && last) {
            sim_text_put(&d->out, ", ");
            put_node(d, last);
        }
        sim_text_put(&d->out, d->is->notes[shade] ? d->is->notes[shade] : "");
        sim_text_put(&d->out, " : ");
    }
    d->note_of = node;
    d->tone = shade;
    put_words(d);
}

/* Begins the words of an event with its part in the failure: a fact's number, or a dot. */
static tone mark_cause(diagram *d, const trace_event *e)
{
    if (!trace_depends_on(&d->focus, e->seq))
        return PALE;
    sim_text_put(&d->words, e->seq == d->focus.facts[0] ? "① " : "");
    sim_text_put(&d->words, e->seq == d->focus.facts[1] ? "② " : "");
    sim_text_put(&d->words, d->focus.distance && !d->words.len ? "● " : "");
    return PLAIN;
}

static void put_arrow(diagram *d, int from, int to, bool dashed, bool lost)
{
    sim_text_char(&d->out, '\n');
    put_node(d, from);
    sim_text_format(&d->out, " -%s%s%s ", d->tone == PALE ? d->is->pale_arrow : "",
                    dashed ? "-" : "", lost ? d->is->cross : ">>");
    put_node(d, to);
    sim_text_put(&d->out, " : ");
    put_words(d);
    d->note_of = NOBODY;
}

/* Opens or closes the bar on a leader's lifeline. */
static void toggle_leader(diagram *d, sim_id id)
{
    d->leaders ^= sim_one(id);
    const bool leads = sim_has(d->leaders, id);
    sim_text_put(&d->out, leads ? "\nactivate " : "\ndeactivate ");
    put_node(d, id - 1);
    sim_text_put(&d->out, leads ? d->is->leader : "");
}

/* Whether the bar differs from the node's role after this event. */
static bool leader_changes(diagram *d, sim_id id, uint64_t seq)
{
    uint32_t n;
    trace_model_seek(d->model, seq);
    const trace_node *node = &trace_model_nodes(d->model, &n)[id - 1];
    return (!node->crashed && strcmp(node->role, "leader") == 0) != sim_has(d->leaders, id);
}

/* The links that are cut after this event, if any. */
static void put_cuts(diagram *d, uint64_t seq)
{
    sim_arena arena = {0};
    trace_model_seek(d->model, seq);
    const server_cuts *cuts = trace_cuts_of(&arena, d->model);
    if (cuts) {
        sim_text_format(&d->words, "still cut: %s", trace_cuts_words(&arena, d->t, cuts));
        put_note(d, NOBODY, LINKS);
    }
    sim_arena_free(&arena);
}

static void put_message(diagram *d, const trace_event *e)
{
    const trace_event *send = trace_send_of(d->t, e);
    const trace_envelope *m = trace_envelope_of(e);
    const int from = m->head.from - 1, to = m->head.to - 1;
    const bool lost = e->kind == SIM_EVENT_DROP;
    if (from == NOBODY || to == NOBODY)
        return;
    d->tone = mark_cause(d, e);
    trace_message_words(send, &d->words);
    if (send->as->message.forged)
        sim_text_put(&d->words, " (forged)");
    if (lost)
        sim_text_format(&d->words, "\nlost: %s", sim_drop_name(e->as->message.drop));
    else if (e->as->message.ignored)
        sim_text_format(&d->words, "\nignored: %s", e->as->message.ignored);
    put_arrow(d, from, to, m->reply, lost);
}

/* ---- events -------------------------------------------------------------------------- */

static bool is_shown(const trace_event *e)
{
    static const bool hidden[SIM_EVENT_COUNT] = {
        [SIM_EVENT_SECTION] = true, [SIM_EVENT_COMMAND] = true, [SIM_EVENT_TIMER] = true,
        [SIM_EVENT_SEND] = true,    [SIM_EVENT_APPEND] = true,  [SIM_EVENT_APPLY] = true};
    if (e->kind == SIM_EVENT_DISK) /* what goes well is not worth a note */
        return !trace_disk_is(e, "submitted") && !trace_disk_is(e, "durable");
    return !hidden[e->kind];
}

static void put_change(diagram *d, const trace_event *e)
{
    const int node = e->node_id - 1;
    const tone shade = mark_cause(d, e);
    const sim_set quorum = trace_quorum(d->t, e);
    trace_event_words(d->t, e, &d->words);
    if (quorum) {
        sim_arena arena = {0};
        sim_text_format(&d->words, "\nquorum: %s", trace_servers_words(&arena, d->t, quorum));
        sim_arena_free(&arena);
    }
    const bool changes_role =
        e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_CRASH || e->kind == SIM_EVENT_RESTART;
    if (changes_role && e->node_id && leader_changes(d, e->node_id, e->seq)) {
        d->tone = shade; /* PlantUML begins and ends a bar only at an arrow */
        put_arrow(d, node, node, false, false);
        toggle_leader(d, e->node_id);
    } else {
        put_note(d, node, shade);
    }
    if (e->kind == SIM_EVENT_HEAL)
        put_cuts(d, e->seq);
}

/* No other event shows what `let`, `link` and the options of single nodes do. */
static bool is_setting(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMAND && (*trace_let_choice(e) || e->as->command.loss ||
                                            e->as->command.latency || e->as->command.options);
}

static void put_setting(diagram *d, const trace_event *e)
{
    sim_text_put(&d->words, e->as->text.text);
    if (*trace_let_choice(e))
        sim_text_format(&d->words, " (%s)", trace_let_choice(e));
    put_note(d, NOBODY, LINKS);
}

/* The names that earlier sections have given, newest first. */
static void put_names(diagram *d, uint64_t seq)
{
    enum { NAMES_MAX = 64 };
    const char *names[NAMES_MAX];
    size_t n = 0;
    while (seq-- && n < NAMES_MAX) {
        const trace_event *e = &d->t->events[seq];
        if (e->kind != SIM_EVENT_COMMAND || !e->as->command.name)
            continue;
        size_t i = 0;
        while (i < n && strcmp(names[i], e->as->command.name) != 0)
            i++;
        if (i < n)
            continue;
        names[n++] = e->as->command.name;
        if (*trace_let_choice(e))
            sim_text_format(&d->words, "%s%s = %s", d->words.len ? ", " : "", names[i],
                            trace_let_choice(e));
    }
    if (d->words.len)
        put_note(d, NOBODY, LINKS);
}

static void put_failure(diagram *d, const trace_event *e)
{
    if (e->kind == SIM_EVENT_VIOLATION &&
        (e->seq == d->focus.end || e->as->violation.one_seq == d->focus.facts[0]))
        sim_text_format(&d->words, "VIOLATION of %s (%s):\n① %s\n② %s",
                        e->as->violation.invariant, e->as->violation.cite, e->as->violation.one,
                        e->as->violation.other);
    else
        trace_event_words(d->t, e, &d->words);
    put_note(d, NOBODY, FAILED);
}

static void put_event(diagram *d, const trace_event *e)
{
    if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP) {
        put_message(d, e);
    } else if (trace_is_failure(e)) {
        put_failure(d, e);
    } else if (e->kind == SIM_EVENT_EXPECT) {
        sim_text_format(&d->words, "✓ %s", e->as->expect.condition);
        put_note(d, NOBODY, PASSED);
    } else if (e->kind == SIM_EVENT_NOTE) {
        sim_text_put(&d->words, e->as->text.text);
        put_note(d, e->node_id - 1, PLAIN);
    } else if (is_setting(e)) {
        put_setting(d, e);
    } else if (is_shown(e) || e->seq == d->focus.facts[0] || e->seq == d->focus.facts[1]) {
        put_change(d, e);
    }
}

/* Of the events first + 1 .. last. */
static void put_losses(diagram *d, uint64_t first, uint64_t last)
{
    for (uint32_t i = 0; i < d->focus.losses_n; i++) {
        const trace_loss *loss = &d->focus.losses[i];
        if (loss->seq <= first || loss->seq > last)
            continue;
        trace_loss_sentence(d->t, loss, &d->words);
        put_note(d, loss->node - 1, FAILED);
    }
}

/* Without entries; or the answer to such a one. */
static bool is_heartbeat(const trace *t, const trace_event *send)
{
    const trace_envelope *m = trace_envelope_of(send);
    if (m->rpc == TRACE_RPC_APPEND && m->reply && send->cause &&
        sim_event_is_message(t->events[send->cause - 1].kind))
        m = trace_envelope_of(&t->events[send->cause - 1]);
    const trace_value *entries = trace_own(m, "entries", TRACE_TEXTS);
    return entries && !entries->n;
}

/* Whether a heartbeat or its answer arrived and led to an answer at most. */
static bool changes_nothing(const trace *t, const trace_event *e)
{
    if (e->kind != SIM_EVENT_DELIVER || e->delta->changed & SIM_STATE_RAFT ||
        !is_heartbeat(t, trace_send_of(t, e)))
        return false;
    for (uint64_t i = e->seq; i < t->events_n && t->events[i].cause == e->seq; i++) {
        if (t->events[i].kind != SIM_EVENT_SEND)
            return false;
    }
    return true;
}

/* ---- a section ----------------------------------------------------------------------- */

/* Positions of events: first..end-1. */
typedef struct span {
    uint64_t first, end, messages;
    const char *title; /* "": it has none */
} span;

static span span_from(const trace *t, uint64_t first)
{
    span s = {.first = first, .end = first, .title = ""};
    do {
        const trace_event *e = &t->events[s.end++];
        s.messages += e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP;
        if (e->kind == SIM_EVENT_SECTION)
            s.title = e->as->section.title;
    } while (s.end < t->events_n && t->events[s.end].section == t->events[s.end - 1].section);
    return s;
}

/* What a preset did stands before the first section, whose nodes say what came of it. */
static uint64_t first_of_sections(const trace *t)
{
    uint64_t i = 0;
    while (i < t->events_n && !t->events[i].section)
        i++;
    return i < t->events_n ? i : 0;
}

static void put_title(diagram *d, const char *section)
{
    const trace_header *h = &d->t->header;
    sim_text_put(&d->words, *h->title ? h->title : "A run");
    if (*section && strcmp(section, h->title) != 0)
        sim_text_format(&d->words, "\n%s", section);
    for (uint32_t i = 0; i < h->bugs_n; i++)
        sim_text_format(&d->words, "%s%s", i ? " " : "\nplanted: ", h->bugs[i]);
    sim_text_put(&d->words, d->focus.distance ? "\n● led to the failure" : "");
    if (d->is->title) {
        sim_text_put(&d->out, d->is->title);
        put_words(d);
    } else {
        put_note(d, NOBODY, PLAIN);
    }
}

/* Each node, and below its name how it stands when the section begins. */
static void put_nodes(diagram *d, const trace_node *nodes, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        sim_text_put(&d->out, "\nparticipant ");
        put_node(d, (int)i);
        sim_text_format(&d->out, " as %s", d->is->quote);
        sim_text_put(&d->words, nodes[i].name);
        if (nodes[i].crashed || nodes[i].paused)
            sim_text_put(&d->words, nodes[i].crashed ? "\ncrashed" : "\npaused");
        else if (nodes[i].term)
            sim_text_format(&d->words, "\n%s, term %" PRIu64, nodes[i].role, nodes[i].term);
        put_words(d);
        sim_text_put(&d->out, d->is->quote);
    }
}

static void say_to_all(diagram *d, const char *words)
{
    sim_text_put(&d->words, words);
    put_note(d, NOBODY, FAILED);
}

static void put_waiting(diagram *d)
{
    for (uint32_t i = 0; i < d->focus.waiting.lines_n; i++) {
        sim_text_format(&d->words, "%s%s", i ? "" : "Why it waits:\n",
                        d->focus.waiting.lines[i].text);
        put_note(d, NOBODY, FAILED);
    }
}

static void put_events(diagram *d, const span *s)
{
    const trace *t = d->t;
    uint64_t left_out = 0, i = s->first;
    bool failed = false;
    for (; i < s->end && d->out.len < BYTES_MAX; i++) {
        failed |= trace_is_failure(&t->events[i]);
        if (s->messages > MESSAGES_MAX && changes_nothing(t, &t->events[i]))
            left_out++;
        else
            put_event(d, &t->events[i]);
        put_losses(d, i, i + 1);
    }
    put_losses(d, i, s->end);
    if (left_out) {
        sim_text_format(&d->words,
                        "left out: %" PRIu64 " heartbeats and answers that changed nothing",
                        left_out);
        put_note(d, NOBODY, PLAIN);
    }
    if (i < s->end)
        say_to_all(d, "the section goes on: the diagram ends here, the trace does not");
    else if (i == t->events_n && !t->complete)
        say_to_all(d, "the run was cut short here");
    else if (i == t->events_n && !failed && *t->footer.why)
        say_to_all(d, t->footer.why); /* a command could not do what it says */
    const uint64_t end = d->focus.end;
    if (end > i && end <= s->end && trace_is_failure(&t->events[end - 1]))
        put_failure(d, &t->events[end - 1]);
    if (end > s->first && end <= s->end)
        put_waiting(d);
}

static bool export_all(const trace *t, const dialect *is, trace_files files)
{
    trace_model *m = trace_model_new(t);
    diagram d = {.t = t, .is = is, .model = m};
    trace_dependencies_find(t, &d.focus);
    bool good = true;
    for (span s = {.end = first_of_sections(t)}; good && s.end < t->events_n;) {
        uint32_t n;
        char suffix[16];
        s = span_from(t, s.end);
        trace_model_seek(m, s.first);
        const trace_node *nodes = trace_model_nodes(m, &n);
        d.note_of = NOBODY;
        d.tone = PLAIN;
        sim_text_clear(&d.out);
        sim_text_put(&d.out, d.is->begin);
        put_nodes(&d, nodes, n);
        put_title(&d, s.title);
        for (sim_id id = 1; id <= n; id++) {
            if (leader_changes(&d, id, s.first))
                toggle_leader(&d, id);
        }
        put_names(&d, s.first);
        put_cuts(&d, s.first);
        put_events(&d, &s);
        for (sim_id id = 1; is->closes_bars && id <= n; id++) {
            if (sim_has(d.leaders, id))
                toggle_leader(&d, id);
        }
        d.leaders = 0;
        sim_text_char(&d.out, '\n');
        sim_text_put(&d.out, d.is->end);
        uint32_t section = t->events[s.end - 1].section;
        (void)snprintf(suffix, sizeof suffix, "%" PRIu32, section ? section : 1);
        trace_sink sink;
        good = files.open(files.self, suffix, &sink);
        if (good) {
            good = sink.write(sink.self, d.out.at, d.out.len);
            good = files.close(files.self) && good;
        }
    }
    trace_dependencies_free(&d.focus);
    trace_model_free(m);
    sim_text_free(&d.out);
    sim_text_free(&d.words);
    return good;
}

bool trace_export_plantuml(const trace *t, trace_files files)
{
    return export_all(t, &plantuml, files);
}

bool trace_export_mermaid(const trace *t, trace_files files)
{
    return export_all(t, &mermaid, files);
}
