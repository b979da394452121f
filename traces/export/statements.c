/* statements.c - see statements.h. */
#include "traces/export/statements.h"

#include "sim/base/memory.h"
#include "traces/export/mermaid.h"
#include "traces/picture/connection_bands.h"
#include "traces/picture/entries.h"
#include "traces/picture/hidden.h"
#include "traces/picture/load_lifelines.h"
#include "traces/picture/routine.h"
#include "traces/picture/sheet.h"
#include "traces/picture/site_words.h"
#include "traces/picture/summary.h"
#include "traces/text/harm.h"

#include <assert.h>
#include <stdlib.h>

enum {
    NOTE_COLUMNS = 26, /* for pieces that share a line; one piece may have a few more */
    ARROW_COLUMNS = 44,
    LANE_COLUMNS = 22,
    LATENCIES_BYTES = 1200,
    ROUND_MAX = 40, /* statements; a loop with more is only named */
};

typedef struct builder {
    excerpt *s;
    statement_limits limits;
    statements *out;
    node_state now[SIM_NODES_MAX]; /* by column */
    uint64_t unserved;             /* as in a moment */
    const trace_outage *outage;    /* the same */
    const char *frame;
    const server_cuts *cuts;
    uint64_t folded_us;     /* the end of the latest fold */
    uint64_t counted_until; /* a seq; earlier pages count the hidden messages before it */
    uint64_t stated_ms;     /* the latest time in a summary */
    sim_text text;          /* of the next statement */
} builder;

/* ---- text ---- */

/* Breaks lines at blanks. A word of more than two lines is broken too. */
static const char *wrapped(sim_arena *a, const char *text, size_t columns)
{
    const size_t len = strlen(text);
    char *out = sim_arena_take(a, len + (len / columns) + 2), *at = out, *blank = NULL;
    size_t used = 0, at_blank = 0;
    for (; *text; text++) {
        const bool begins_letter = ((unsigned char)*text & 0xC0) != 0x80;
        if (begins_letter && used >= columns && blank && *text != '\n') {
            *blank = '\n';
            blank = NULL;
            used -= at_blank;
        } else if (begins_letter && used >= 2 * columns && *text != '\n') {
            *at++ = '\n';
            used = 0;
        }
        used = *text == '\n' ? 0 : used + begins_letter;
        if (*text == '\n' || (*text == ' ' && used > 2)) {
            blank = used ? at : NULL;
            at_blank = used;
        }
        *at++ = *text;
    }
    return out;
}

static const char *filtered(excerpt *s, const char *text)
{
    if (!s->filter)
        return text;
    sim_text out = {0};
    s->filter->put(s->filter->self, text, &out);
    return sim_arena_keep(&s->arena, &out);
}

static bool is_unwrapped(const builder *b)
{
    return b->limits.band_columns == STATEMENT_UNWRAPPED;
}

/* Without lines, a comma parts what a node has done. */
static void begin_line(builder *b)
{
    const int last = b->text.len ? b->text.at[b->text.len - 1] : 0;
    if (last)
        sim_text_put(&b->text, !is_unwrapped(b)             ? "\n"
                               : last == ':' || last == ',' ? " "
                                                            : ", ");
}

/* "leader T2, elected by n1 n2". The second piece follows a blank if the first is a name. A
 * piece that does not fit `columns` begins a new line. */
static void put_pieces(builder *b, const pieces *p, bool named, size_t columns)
{
    size_t used = 0;
    for (uint32_t i = 0; i < p->n; i++) {
        size_t len = strlen(p->at[i].text);
        while (len && p->at[i].text[len - 1] == ' ')
            len--;
        const size_t width = sim_text_columns(p->at[i].text, len);
        const int last = b->text.len ? b->text.at[b->text.len - 1] : 0;
        const bool has_comma = last == ',', continues = (i == 1 && named) || last == ':';
        const bool joins = !has_comma && (continues || p->at[0].look == LOOK_PLAIN),
                   fits = joins || (!has_comma && used + 2 + width <= columns);
        if (i && len && fits)
            sim_text_put(&b->text, joins ? " " : ", ");
        else if (i && len)
            begin_line(b);
        sim_text_add(&b->text, p->at[i].text, len);
        used = (i && fits ? used + 2 : 0) + width;
    }
}

static bool is_leader(const node_state *n)
{
    return n->role_id == SIM_LEADER && !n->down;
}

/* A client that stands at no node is on no side of a partition. */
static sim_set side_of(const builder *b, int32_t column)
{
    const sim_set nodes = b->s->columns[column].nodes | b->s->columns[column].beside;
    sim_set side = 0;
    for (sim_id id = 0; b->cuts && (id = sim_next(nodes, id));)
        side |= b->cuts[id].group;
    return side;
}

static lifelines lifelines_now(const builder *b)
{
    lifelines now = {0};
    for (int32_t i = 0; i < b->s->columns_n; i++) {
        const node_state *n = &b->now[i];
        const sim_set line = sim_one((sim_id)(i + 1));
        const sim_set side = side_of(b, i),
                      next = i + 1 < b->s->columns_n ? side_of(b, i + 1) : 0;
        now.walls |= side && next && !(side & next) ? line : 0;
        if (column_is_client(b->s, i) || n->differs & DIFFERENT_ROLES)
            continue;
        now.leaders |= is_leader(n) ? line : 0;
        now.paused |= n->paused ? line : 0;
        now.down |= n->down ? line : 0;
    }
    return now;
}

/* Gives it the text that was collected. */
static void add(builder *b, statement made, size_t columns)
{
    statements *out = b->out;
    columns = is_unwrapped(b) ? STATEMENT_UNWRAPPED : columns;
    made.lifelines = lifelines_now(b);
    if (!made.columns && (made.kind == STATEMENT_ARROW || made.kind == STATEMENT_NOTE))
        made.columns = sim_one((sim_id)(made.to + 1));
    made.text = wrapped(&b->s->arena, filtered(b->s, trace_or_empty(b->text.at)), columns);
    made.frame = b->frame;
    sim_text_clear(&b->text);
    out->has_pale |= made.pale;
    SIM_LIST_ADD(out, made);
}

/* Moves the last statement before the one at `place`. */
static void move_last(statements *all, size_t place)
{
    assert(place < all->n);
    const statement last = all->at[all->n - 1];
    memmove(all->at + place + 1, all->at + place, (all->n - 1 - place) * sizeof last);
    all->at[place] = last;
}

const char *statements_title(excerpt *s, size_t columns)
{
    sim_arena *a = &s->arena;
    const trace_header *h = &s->t->header;
    const char *section = excerpt_title(s), *library = sheet_library(&s->arena, s->t);
    const char *title = s->is_figure ? section : h->title;
    sim_text text = sim_text_of(*title ? title : "A run");
    if (s->options.summary && s->moments.n < s->summary.n)
        sim_text_put(&text, words_join(a, "\npage ", words_number(a, s->view), NULL));
    if (!s->options.summary && *section && strcmp(section, title) != 0)
        sim_text_put(&text, words_whole(a, "\n", section, NULL));
    if (*library)
        sim_text_put(&text, words_join(a, "\n", library, NULL));
    if (h->bugs_n)
        sim_text_put(&text, words_join(a, "\n", sheet_planted_words(a, s->t), NULL));
    return wrapped(a, filtered(s, sim_arena_keep(a, &text)), columns);
}

const char *statements_latencies(excerpt *s, size_t columns)
{
    const char *words = sites_latency_words(&s->arena, s->t, LATENCIES_BYTES);
    return *words ? wrapped(&s->arena, words, columns) : "";
}

const char *statements_column_name(excerpt *s, int32_t column)
{
    const excerpt_column *c = &s->columns[column];
    if (column_is_client(s, column))
        return load_lifelines_name(s, column);
    return words_join(&s->arena, s->t->names[c->first], c->n > 1 ? "…" : NULL,
                      s->t->names[c->last], " ×", words_number(&s->arena, c->n), NULL);
}

const char *statements_participant_name(excerpt *s, int32_t column)
{
    return words_join(&s->arena, statements_column_name(s, column),
                      excerpt_column_build(s, column, s->first), NULL);
}

const char *statements_role(excerpt *s, const node_state *n)
{
    pieces role = {0};
    effect_role(&s->arena, n, &role);
    return words_join(&s->arena, role.at[0].text, " ", role.at[1].text,
                      n->paused && !(n->differs & DIFFERENT_ROLES) ? ", paused" : "", NULL);
}

/* NULL in a run in which the clock only jumps. */
static const char *time_of(excerpt *s, const moment *m)
{
    /* A row may join several votes, of which only the last has the effects. */
    const trace_event *e = m->effects ? m->effects->e : m->head.first;
    const bool has_time = s->has_flowing_time && s->t->events[s->t->events_n - 1].at_us;
    return has_time && !s->hides_time ? diagram_time(s, e) : NULL;
}

/* ---- arrows ---- */

/* A level arrow cannot show that its sender has since changed its role or term, or crashed. */
static bool is_outdated(const builder *b, const message *x)
{
    const int32_t column = message_from_column(b->s, x);
    if (x->call || x->forged || column < 0 || b->s->columns[column].n > 1)
        return false;
    const node_state *now = &b->now[column], *then = x->from ? &x->from->after : NULL;
    return !then || now->down != then->down || now->term != then->term ||
           now->role_id != then->role_id;
}

/* A message that is lost near its sender may have several receivers.  The text has an arrowhead
 * for each, and the other formats name them in the label. */
static bool share_arrow(const builder *b, const message *x, const message *y)
{
    return message_from_column(b->s, x) == message_from_column(b->s, y) &&
           (!b->s->has_rows_of_text ||
            (message_to_column(b->s, x) == message_to_column(b->s, y) &&
             x->resumes == y->resumes));
}

/* One arrow for all messages of the moment that go the way of `first`.  If their senders have
 * no lifeline, a note at the receiver names them instead.  A message that waits is a note at
 * its sender if its arrowhead follows below. */
static void add_arrow(builder *b, const moment *m, const message *first)
{
    excerpt *s = b->s;
    const int32_t from = message_from_column(s, first);
    const bool is_note = from < 0 || (m->in_flight && first->resumes);
    moment part = *m;
    bool led = false, outdated = true;
    part.received = NULL;
    part.count = 0;
    part.near &= !s->has_rows_of_text || is_note;
    for (const message *x = first; x; x = x->next_received) {
        if (!share_arrow(b, first, x))
            continue;
        message *copy = sim_arena_take(&s->arena, sizeof *copy);
        *copy = *x;
        copy->next_received = NULL;
        *(part.received ? &part.received_last->next_received : &part.received) = copy;
        part.received_last = copy;
        part.count++;
        led |= message_led(s, m, x);
        outdated &= is_outdated(b, x);
    }
    assert(part.received);
    pieces label = {0};
    message_words(s, &part, &label);
    if (from < 0 || (excerpt_is_loaded(s) && !part.received->from))
        message_senders(s, &part, &label);
    else if (outdated && !m->near)
        pieces_add(&label, LOOK_DIM, "sent earlier");
    /* "add 1, first opens a session": without the comma, that would read as one command. */
    const bool is_call = s->is_figure && part.received->call;
    put_pieces(b, &label, !is_call, from < 0 ? NOTE_COLUMNS : ARROW_COLUMNS);
    add(b,
        (statement){.kind = is_note ? STATEMENT_NOTE : STATEMENT_ARROW,
                    .look = label.at[0].look,
                    .pale = excerpt_is_pale(s, led),
                    .from = from,
                    .to = is_note && from >= 0 ? from : message_to_column(s, first),
                    .reply = message_answers(first),
                    .time = moment_is_tampered(&part) ? time_of(s, m) : NULL,
                    .waits = m->in_flight,
                    .lost = m->kind == MOMENT_LOSS && !m->in_flight},
        ARROW_COLUMNS);
}

static void add_arrows(builder *b, const moment *m)
{
    if (m->in_flight && !b->s->has_rows_of_text)
        return;
    for (const message *x = m->received; x; x = x->next_received) {
        const message *first = m->received;
        while (!share_arrow(b, first, x))
            first = first->next_received;
        if (first == x && message_to_column(b->s, x) >= 0) /* else the trace is damaged */
            add_arrow(b, m, x);
    }
}

/* ---- notes ---- */

/* A note has the color of the most important thing that it says. */
static int importance(look l)
{
    if (l == LOOK_TROUBLE || look_is_box(l))
        return l == LOOK_TROUBLE ? 4 : 3;
    return l == LOOK_COMMIT ? 2 : l == LOOK_CLIENT || l == LOOK_SNAPSHOT;
}

static void add_look(statement *note, look l)
{
    note->role |= look_is_box(l);
    note->look = importance(l) >= importance(note->look) && importance(l) ? l : note->look;
}

/* Says the appends before event `seq`, and returns the others. */
static const effect *put_appends(builder *b, const effect *first, uint64_t seq)
{
    const effect *end = first;
    while (end && end->e->seq < seq)
        end = end->next;
    if (end != first) {
        begin_line(b);
        sim_text_put(&b->text, appends_words(b->s, first, end));
    }
    return end;
}

/* The event in this moment that is a fact of a violation, or NULL.  *words are the violation's
 * for it. */
static const trace_event *find_fact(excerpt *s, const moment *m, int fact, const char **words)
{
    for (const trace_event *e = m->head.first;
         m->marks >> fact & 1 && e < s->t->events + s->t->events_n; e++) {
        const uint64_t seq = e->kind == SIM_EVENT_VIOLATION ? trace_violation_seq(e, fact) : 0;
        moment *own = seq ? moments_of(&s->index, seq) : NULL;
        if (own && moment_shown_in(own) == m) {
            *words = trace_fact_words(s->t, e, fact, &s->arena);
            return &s->t->events[seq - 1];
        }
    }
    return NULL;
}

/* "sends to n3: AppendEntries T2 prev 2@2 +3@2 commit 2" */
static void put_send(builder *b, const moment *m, const trace_event *send)
{
    const trace_envelope *sent = trace_envelope_of(send);
    const char *receiver = b->s->t->names[sent->head.to];
    if (sent->rpc == TRACE_RPC_VOTE && sent->answer == TRACE_YES) {
        sim_text_format(&b->text, "grants its vote to %s", receiver);
        return;
    }
    message x = {.send = send};
    const moment arrival = {.marks = m->marks, .received = &x, .received_last = &x};
    pieces label = {0};
    message_words(b->s, &arrival, &label);
    sim_text_format(&b->text, "sends to %s: ", receiver);
    put_pieces(b, &label, true, NOTE_COLUMNS);
}

static const char *const fact_signs[] = {"", "① ", "② ", "① ② "};

/* A sent message is no effect, so without this its number would stand beside nothing, or beside
 * another deed of the same step.  Returns the marks whose numbers it has written. */
static uint32_t put_facts(builder *b, const moment *m)
{
    uint32_t numbered = 0;
    for (int fact = 0; fact < 2; fact++) {
        const char *words = NULL;
        const trace_event *e = find_fact(b->s, m, fact, &words);
        if (e && e->kind == SIM_EVENT_SEND) {
            begin_line(b);
            sim_text_put(&b->text, fact_signs[1U << fact]);
            put_send(b, m, e);
            numbered |= 1U << fact;
        } else if (e && !b->text.len) {
            sim_text_put(&b->text, words);
        }
    }
    return numbered;
}

/* Returns the same as put_facts(). */
static uint32_t put_effects(builder *b, const moment *m, statement *note)
{
    excerpt *s = b->s;
    const bool shared = s->columns[m->column].n > 1; /* then all its nodes append the same */
    const effect *appends = m->appends;
    sim_text_put(&b->text, trace_or_empty(moment_subjects(s, m)));
    for (const effect *x = m->effects, *before = NULL; x; before = x, x = x->next) {
        pieces p = {0};
        appends = put_appends(
            b, appends, shared && x->e->kind == SIM_EVENT_COMMIT ? UINT64_MAX : x->e->seq);
        effect_words(s, m, x, &p);
        if (!p.n)
            continue;
        if (before && before->e->kind == SIM_EVENT_TERM && x->e->kind == SIM_EVENT_VOTE)
            sim_text_put(&b->text, ", ");
        else
            begin_line(b);
        put_pieces(b, &p, look_is_box(p.at[0].look), NOTE_COLUMNS);
        add_look(note, p.at[0].look);
        note->fault |= (x->e->kind >= SIM_EVENT_CRASH && x->e->kind <= SIM_EVENT_RESUME) ||
                       x->e->kind == SIM_EVENT_DISK || x->e->kind == SIM_EVENT_PREEMPT ||
                       x->e->kind == SIM_EVENT_PROCEED || x->e->kind == SIM_EVENT_LOSS;
    }
    put_appends(b, appends, UINT64_MAX);
    const uint32_t numbered = put_facts(b, m);
    for (uint32_t i = 0; i < s->focus.losses_n; i++) {
        if (!moment_labels_loss(s, m, i))
            continue;
        begin_line(b);
        sim_text_put(&b->text, loss_words(&s->arena, s->t, &s->focus.losses[i], false));
    }
    if (m->marks & MARK_BREACH) {
        begin_line(b);
        /* A row of text begins with the node's name, and "votes n1, n2" would read as a list.
         */
        sim_text_put(&b->text, s->has_rows_of_text && !shared ? "breaks a rule here"
                                                              : breach_label(s, m));
    }
    return numbered;
}

static void add_note(builder *b, const moment *m, size_t row_start)
{
    statement note = {.kind = STATEMENT_NOTE,
                      .to = m->column,
                      .pale = moment_is_pale(b->s, m),
                      .is_deed = m->kind == MOMENT_NODE};
    uint32_t numbered = 0;
    if (m->in_flight && !b->s->has_rows_of_text) {
        pieces label = {0};
        message_words(b->s, m, &label);
        put_pieces(b, &label, true, NOTE_COLUMNS);
    } else if (m->kind == MOMENT_NODE) {
        numbered = put_effects(b, m, &note);
    }
    for (const paragraph *p = m->text; p; p = p->next) {
        sim_text_put(&b->text, p == m->text ? "" : " ");
        sim_text_put(&b->text, p->text);
        add_look(&note, p->look);
    }
    if (m->marks) {
        const char *words =
            sim_arena_text(&b->s->arena, trace_or_empty(b->text.at), b->text.len);
        sim_text_set(&b->text, fact_signs[m->marks & 3 & ~numbered]);
        sim_text_put(&b->text, words);
        add_look(&note, LOOK_TROUBLE);
        note.fault = true;
    }
    if (!b->text.len)
        return;
    const statement *before = b->out->n > row_start ? &b->out->at[b->out->n - 1] : NULL;
    const bool stands_again = m->effects && m->effects->again;
    const bool elects =
        note.role && (note.look != LOOK_FOLLOWER || b->now[m->column].role_id == SIM_LEADER);
    note.time = note.fault || elects || stands_again ? time_of(b->s, m) : NULL;
    note.beside = before && before->kind == STATEMENT_NOTE && before->to < note.to;
    add(b, note, NOTE_COLUMNS + 8);
}

/* ---- bands ---- */

static int32_t count_lines(builder *b, const char *text)
{
    int32_t lines = 1;
    for (text = wrapped(&b->s->arena, text, b->limits.band_columns); *text; text++)
        lines += *text == '\n';
    return lines;
}

/* The whole sentences that fit the paragraph's lines, or else the beginning of the first. */
static const char *few_lines(builder *b, const paragraph *p)
{
    sim_arena *a = &b->s->arena;
    const char *text;
    int32_t room = (int32_t)b->limits.band_columns * 7 * PX; /* more than a line can hold */
    do {
        text = words_cut(a, words_sentences(a, p->text, p->lines_max, room, 10),
                         room * p->lines_max, 10, false);
        room -= 6 * PX;
    } while (count_lines(b, text) > p->lines_max && room > 0);
    return text;
}

static void add_band(builder *b, const moment *m)
{
    const bool is_list = m->kind == MOMENT_PASSED || m->kind == MOMENT_SETTING;
    const bool is_timed =
        m->kind == MOMENT_LINKS || (m->kind == MOMENT_SETTING && m->until_us == m->at_us);
    size_t used = 0; /* of the line */
    assert(m->text);
    for (const paragraph *p = m->text; p; p = p->next) {
        const size_t columns = sim_text_columns(p->text, strlen(p->text));
        const bool shares_line =
            is_list && used && used + 3 + columns <= b->limits.band_columns;
        const bool goes_on = is_unwrapped(b) && m->kind == MOMENT_FOLD && p == m->text->next &&
                             p->look == LOOK_DIM;
        sim_text_put(&b->text, shares_line ? " · " : goes_on ? ", " : p == m->text ? "" : "\n");
        used = shares_line ? used + 3 + columns : columns;
        if (p->number && *p->number != '!')
            sim_text_put(&b->text, fact_signs[*p->number - '0']);
        sim_text_put(&b->text, p->lines_max && !is_unwrapped(b) ? few_lines(b, p) : p->text);
    }
    add(b,
        (statement){.kind = m->kind == MOMENT_LINKS ? STATEMENT_LINKS : STATEMENT_BAND,
                    .look = m->text->look,
                    .pale = moment_is_pale(b->s, m),
                    .fault = m->kind == MOMENT_LINKS || connection_band_is_silence(m),
                    .time = is_timed ? time_of(b->s, m) : NULL,
                    .band = m->kind},
        b->limits.band_columns);
}

/* In Mermaid, a note across lifelines does not grow with its text. */
static void add_note_at_nodes(builder *b, const moment *m)
{
    const int32_t spanned = m->note.last - m->note.first;
    sim_text_put(&b->text, m->text->text);
    add(b,
        (statement){.kind = STATEMENT_NOTE,
                    .from = m->note.first,
                    .to = m->note.last,
                    .columns = m->note.columns,
                    .wide = spanned > 0,
                    .band = MOMENT_NOTE},
        (size_t)length_min((LANE_COLUMNS * length_max(spanned, 1)) + 6,
                           (int32_t)b->limits.band_columns));
}

static void add_remark(builder *b, const char *text, bool is_footnote)
{
    sim_text_put(&b->text, text);
    add(b,
        (statement){.kind = STATEMENT_BAND,
                    .look = LOOK_SCRIPT,
                    .band = MOMENT_SETTING,
                    .is_footnote = is_footnote},
        b->limits.band_columns);
}

static const node_state *copy_logs(builder *b)
{
    const size_t bytes = (size_t)b->s->columns_n * sizeof *b->now;
    return memcpy(sim_arena_take(&b->s->arena, bytes), b->now, bytes);
}

/* `nodes` is by id. */
static void add_logs(builder *b, const node_state *nodes)
{
    for (int32_t i = 0; i < b->s->columns_n; i++)
        b->now[i] = nodes[b->s->columns[i].first];
    const bool shows = hidden_shows_logs(b->s, b->now, nodes == b->s->end);
    add(b, (statement){.kind = STATEMENT_LOGS, .logs = copy_logs(b), .hides_logs = !shows}, 1);
}

/* ---- rows ---- */

static void take_state(builder *b, const moment *m)
{
    if (m->kind == MOMENT_NODE)
        b->now[m->column] = m->after;
}

static void add_outages(builder *b, uint64_t unserved)
{
    for (int32_t i = 0; i < b->s->columns_n; i++)
        if (column_is_client(b->s, i) && (unserved ^ b->unserved) >> i & 1)
            add(b,
                (statement){.kind = unserved >> i & 1 ? STATEMENT_BAR : STATEMENT_BAR_END,
                            .look = LOOK_TROUBLE,
                            .to = i},
                1);
    b->unserved = unserved;
    b->out->has_outages |= unserved != 0;
}

/* The load without a name has no lifeline for a bar, so a band gives the times. */
static void add_unnamed_outage(builder *b, const trace_outage *o)
{
    if (o && o != b->outage) {
        sim_text_format(&b->text, "outage: the load is not served%s",
                        routine_period_words(b->s, o->gap->began, o->gap->ended));
        const moment_kind like = is_unwrapped(b) ? MOMENT_SETTING : MOMENT_FOLD;
        add(b, (statement){.kind = STATEMENT_BAND, .look = LOOK_TROUBLE, .band = like},
            b->limits.band_columns);
    }
    b->outage = o;
}

/* Returns the position after the row that begins at `first`. */
static size_t add_row(builder *b, const moment_list *all, size_t first)
{
    const size_t start = b->out->n;
    size_t end = first;
    while (end < all->n && all->at[end]->row == all->at[first]->row)
        add_arrows(b, all->at[end++]);
    for (int32_t column = 0; column < b->s->columns_n; column++) {
        for (size_t i = first; i < end; i++) {
            if (all->at[i]->column != column)
                continue;
            add_note(b, all->at[i], start);
            take_state(b, all->at[i]);
        }
    }
    if (all->at[first]->note.columns)
        add_note_at_nodes(b, all->at[first]);
    else if (all->at[first]->column == EVERYWHERE)
        add_band(b, all->at[first]);
    return end;
}

/* ---- loops ---- */

static bool is_same(const statement *a, const statement *b)
{
    return a->kind == b->kind && a->from == b->from && a->to == b->to &&
           strcmp(a->text, b->text) == 0;
}

/* Whether the statements before `round` end with the same ones as from there on. *first and
 * *end are then their positions. */
static bool find_example(const statements *all, size_t round, size_t *first, size_t *end)
{
    const size_t n = all->n - round;
    *end = round;
    while (*end && (all->at[*end - 1].kind == STATEMENT_SILENCE ||
                    (all->at[*end - 1].kind == STATEMENT_BAND &&
                     all->at[*end - 1].band == MOMENT_PASSED)))
        --*end;
    if (*end < n)
        return false;
    *first = *end - n;
    for (size_t i = 0; i < n; i++)
        if (!is_same(&all->at[*first + i], &all->at[round + i]) ||
            all->at[*first + i].frame != all->at[round].frame)
            return false;
    return true;
}

/* A loop holds the first of the rounds that it counts. If the round before says the same, the
 * loop goes around that one, so that it is drawn once; only then the result is false. */
static bool add_fold(builder *b, moment *fold)
{
    statements *out = b->out;
    size_t first = out->n, example, example_end;
    moment_list round = fold->fold.rounds > 1 ? diagram_round(b->s, fold) : (moment_list){0};
    for (size_t i = 0; i < round.n && out->n - first <= ROUND_MAX;)
        i = add_row(b, &round, i);
    free(round.at);
    if (out->n == first || out->n - first > ROUND_MAX) {
        out->n = first;
        add_band(b, fold);
        return true;
    }
    size_t end = out->n;
    bool pale = moment_is_pale(b->s, fold);
    const bool has_example = find_example(out, first, &example, &example_end);
    if (has_example) {
        out->n = first - (out->at[first - 1].kind == STATEMENT_SILENCE);
        first = example;
        end = example_end;
        for (size_t i = first; i < end; i++)
            pale &= out->at[i].pale;
        sim_text_put(&b->text, "once, then ");
    }
    sim_text_put(&b->text, fold->text->text);
    /* Two cycles can run at the same time, but their loops cannot stand side by side. */
    sim_text_put(&b->text, fold->at_us < b->folded_us ? " (meanwhile)" : "");
    add(b,
        (statement){.kind = STATEMENT_LOOP,
                    .pale = pale,
                    .logs_before = out->at[first].logs_before,
                    .seq = out->at[first].seq},
        b->limits.band_columns);
    for (size_t i = first; i < end; i++)
        out->at[i].logs_before = NULL;
    move_last(out, first);
    add(b, (statement){.kind = STATEMENT_LOOP_END}, 1);
    move_last(out, end + 1);
    out->has_loops = true;
    return !has_example;
}

/* ---- pages ---- */

/* At least what both old and current versions of PlantUML need, in pixels. */
static int32_t height_of(const statements *all, size_t first, size_t end)
{
    int32_t sum = 0, row = 0;
    for (size_t i = first; i < end; i++) {
        const statement *x = &all->at[i];
        int32_t height = x->kind >= STATEMENT_BAR                         ? 20
                         : x->kind == STATEMENT_ARROW && x->from != x->to ? 31
                         : x->kind == STATEMENT_NOTE                      ? 40
                                                                          : 48;
        for (const char *at = x->text; (at = strchr(at, '\n')); at++)
            height += 17;
        height += x->time && x->kind == STATEMENT_NOTE ? 17 : 0;
        height += x->frame && (!i || x[-1].frame != x->frame) ? 68 : 0;
        sum += x->beside ? length_max(height - row, 0) : height;
        row = x->beside ? length_max(row, height) : height;
    }
    return sum;
}

/* The first statement of the next page. A page ends before a silence if that leaves it at least
 * half full, else before a row. */
static size_t end_of_page(const statements *all, size_t first, int32_t page_px)
{
    size_t row = 0, silence = 0, measured = first;
    int32_t height = 0;
    for (size_t i = first + 1; i <= all->n; i++) {
        if (i < all->n && !all->at[i].logs_before)
            continue;
        height += height_of(all, measured, i);
        measured = i;
        if (height > page_px && row)
            return silence ? silence : row;
        row = i;
        silence = i < all->n && all->at[i].kind == STATEMENT_SILENCE && height > page_px / 2
                      ? i
                      : silence;
    }
    return all->n;
}

/* Ends a page with the count of its hidden messages.  Returns whether there is one. */
static bool add_count(builder *b, uint64_t end)
{
    const char *count = hidden_words(b->s, b->counted_until, end, b->limits.band_columns);
    b->counted_until = end > b->counted_until ? end : b->counted_until;
    if (count)
        add_remark(b, count, true);
    return count != NULL;
}

static void add_pages(builder *b)
{
    statements *out = b->out;
    for (size_t at = 0; (at = end_of_page(out, at, b->limits.page_px)) < out->n; at += 2) {
        const node_state *logs = out->at[at].logs_before;
        if (add_count(b, out->at[at].seq))
            move_last(out, at++);
        add(b, (statement){.kind = STATEMENT_PAGE}, 1);
        move_last(out, at);
        add(b,
            (statement){.kind = STATEMENT_LOGS, .logs = logs, .hides_logs = b->s->hides_logs},
            1);
        move_last(out, at + 1);
        out->has_pages = true;
    }
}

/* ---- a section ---- */

static const char *frame_of(builder *b, const server_cuts *cuts)
{
    return cuts ? wrapped(&b->s->arena, trace_cut_sides_words(&b->s->arena, b->s->t, cuts),
                          b->limits.band_columns)
                : NULL;
}

/* Adds the row that begins with moment `first`, and returns the position after it. */
static size_t add_step(builder *b, size_t first)
{
    excerpt *s = b->s;
    moment *m = s->moments.at[first];
    const bool changes_links = m->kind == MOMENT_LINKS || m->fold.has_links;
    const node_state *logs = b->limits.page_px ? copy_logs(b) : NULL;
    const size_t start = b->out->n;
    size_t end = first + 1;
    b->frame = changes_links ? NULL : b->frame;
    if (!first && s->cuts && is_unwrapped(b)) { /* the text has no frames */
        sim_text_put(&b->text, trace_still_cut_words(&s->arena, s->t, s->cuts));
        add(b, (statement){.kind = STATEMENT_LINKS, .band = MOMENT_SETTING}, 1);
    } else if (!first && s->cuts && changes_links) { /* their frame would be empty */
        add_remark(b, trace_still_cut_words(&s->arena, s->t, s->cuts), false);
    }
    if (m->silence) {
        sim_text_put(&b->text, m->silence);
        add(b, (statement){.kind = STATEMENT_SILENCE, .wide = b->unserved != 0}, NOTE_COLUMNS);
    }
    add_unnamed_outage(b, m->outage);
    bool is_own = true; /* the statements from `start` on */
    if (m->kind == MOMENT_FOLD)
        is_own = add_fold(b, m);
    else
        end = add_row(b, &s->moments, first);
    add_outages(b, s->moments.at[end - 1]->unserved);
    if (is_own && start < b->out->n) {
        b->out->at[start].logs_before = logs;
        b->out->at[start].seq = m->seq;
    }
    if (m->fold.all && m->fold.all_last->at_us > b->folded_us)
        b->folded_us = m->fold.all_last->at_us;
    if (m->fold.until_us > b->folded_us)
        b->folded_us = m->fold.until_us;
    b->frame = changes_links ? frame_of(b, m->cuts) : b->frame;
    b->cuts = m->cuts;
    return end;
}

static void add_section(builder *b)
{
    excerpt *s = b->s;
    b->cuts = s->cuts;
    add_logs(b, s->start);
    if (s->names_at_start)
        add_remark(b, s->names_at_start, false);
    add_outages(b, s->unserved_at_start);
    b->frame = frame_of(b, s->cuts);
    for (size_t i = 0, changes = 0; i < s->moments.n; i = add_step(b, i))
        excerpt_catch_up(s, b->now, s->moments.at[i]->seq, &changes);
    b->frame = NULL;
    add_outages(b, 0);
    add_logs(b, s->end);
    const char *variants = variants_words(s, b->now);
    if (variants)
        add_remark(b, variants, true);
    const char *columns = columns_words(s);
    if (columns)
        add_remark(b, columns, true);
}

/* ---- a summary ---- */

/* The outermost column of these nodes on this side of a column, or that column itself. */
static int32_t farthest(const excerpt *s, int32_t column, int32_t side, sim_set nodes)
{
    int32_t found = column;
    for (int32_t i = column + side; i >= 0 && i < s->columns_n; i += side)
        found = s->columns[i].nodes & nodes ? i : found;
    return found;
}

/* An arrow cannot have several heads.  One to the farthest peer carries the sentence, which
 * names them all, and a second one shows those on the other side.  False: no peer is shown. */
static bool add_summary_arrows(builder *b, const summary_row *row)
{
    const int32_t hub = b->s->column_of[row->arrows.hub];
    if (hub < 0)
        return false;
    int32_t ends[2] = {farthest(b->s, hub, 1, row->arrows.peers),
                       farthest(b->s, hub, -1, row->arrows.peers)};
    const int longer = hub - ends[1] > ends[0] - hub;
    for (int i = 0; i < 2 && ends[longer ^ i] != hub; i++) {
        const int32_t end = ends[longer ^ i];
        sim_set beyond = 0;
        *(row->arrows.lost     ? &b->out->has_losses
          : row->arrows.inward ? &b->out->has_votes
                               : &b->out->has_copies) = true;
        for (int32_t k = length_min(hub, end); k <= length_max(hub, end); k++)
            beyond |= b->s->columns[k].nodes & row->arrows.peers;
        if (i) {
            sim_text_put(&b->text, row->arrows.inward ? "from " : "to ");
            sim_text_put(&b->text, trace_servers_words(&b->s->arena, b->s->t, beyond));
        }
        add(b,
            (statement){.kind = STATEMENT_ARROW,
                        .look = row->look == LOOK_LEADER  ? LOOK_VOTE
                                : row->look == LOOK_PLAIN ? LOOK_IGNORED
                                                          : row->look,
                        .from = row->arrows.inward ? end : hub,
                        .to = row->arrows.inward ? hub : end,
                        .reply = row->look != LOOK_APPEND && row->look != LOOK_SNAPSHOT,
                        .lost = row->arrows.lost},
            (size_t)length_min(LANE_COLUMNS * abs(end - hub) + 8,
                               (int32_t)b->limits.band_columns));
    }
    return ends[longer] != hub;
}

static void add_summary_note(builder *b, const summary_row *row)
{
    const sim_set nodes = row->sign.kind ? row->sign.nodes : row->nodes;
    const int32_t from = farthest(b->s, b->s->columns_n, -1, nodes);
    const int32_t to = farthest(b->s, -1, 1, nodes);
    statement x = {
        .kind = STATEMENT_NOTE, .look = row->look, .from = from, .to = to, .wide = from < to};
    x.role = look_is_box(row->look) && !x.wide;
    if (row->kind != ROW_EPISODE || to < 0) {
        x.kind = row->kind == ROW_HEADING ? STATEMENT_HEADING
                 : row->kind == ROW_LINKS ? STATEMENT_LINKS
                                          : STATEMENT_BAND;
        x.band = row->kind == ROW_FAILURE   ? MOMENT_FAILURE
                 : row->look == LOOK_SCRIPT ? MOMENT_NOTE
                                            : MOMENT_SETTING;
    }
    const size_t columns = (size_t)(x.wide ? LANE_COLUMNS * (to - from) + 6 : NOTE_COLUMNS + 2);
    add(b, x,
        x.kind == STATEMENT_NOTE && columns < b->limits.band_columns ? columns
                                                                     : b->limits.band_columns);
}

/* NULL: all bars end. */
static void add_leaders(builder *b, const node_state *after)
{
    for (int32_t i = 0; i < b->s->columns_n; i++) {
        const bool leads = after && is_leader(&after[i]);
        b->out->has_leaders |= leads;
        if (leads != is_leader(&b->now[i]))
            add(b, (statement){.kind = leads ? STATEMENT_BAR : STATEMENT_BAR_END, .to = i}, 1);
        b->now[i] = after ? after[i] : (node_state){0};
    }
}

/* As in the margin of the SVG, a time is not repeated. */
static void put_time(builder *b, const moment *m)
{
    const char *time = diagram_time(b->s, m->head.first);
    if (m->at_us / 1000 == b->stated_ms || !time)
        return;
    b->stated_ms = m->at_us / 1000;
    sim_text_format(&b->text, "%s · ", time);
}

static void put_summary_row(builder *b, const moment *m)
{
    const summary_row *row = m->summary;
    const paragraph harm = {.text = row->words.at[1].text, .lines_max = row->lines_max};
    begin_line(b);
    if (row->kind != ROW_HEADING)
        put_time(b, m);
    sim_text_put(&b->text, row->lines_max ? words_join(&b->s->arena, row->words.at[0].text,
                                                       "\n", few_lines(b, &harm), NULL)
                                          : summary_sentence(b->s, row));
}

static void add_summary(builder *b)
{
    excerpt *s = b->s;
    const node_state *no_logs = copy_logs(b); /* a page begins without them, as in the SVG */
    add(b, (statement){.kind = STATEMENT_LOGS, .logs = no_logs}, 1);
    add_leaders(b, s->summary_start);
    b->frame = frame_of(b, s->cuts);
    for (size_t i = 0; i < s->moments.n; i++) {
        const moment *m = s->moments.at[i];
        const summary_row *row = m->summary;
        const size_t start = b->out->n;
        b->frame = row->kind == ROW_LINKS ? NULL : b->frame;
        if (row->kind == ROW_LOGS)
            add(b, (statement){.kind = STATEMENT_LOGS, .logs = row->after}, 1);
        else
            put_summary_row(b, m);
        if (row->kind == ROW_FAILURE && i + 1 < s->moments.n &&
            s->moments.at[i + 1]->summary->kind == ROW_FAILURE)
            continue; /* they share a note */
        if (row->kind != ROW_LOGS && !add_summary_arrows(b, row))
            add_summary_note(b, row);
        b->out->at[start].logs_before = no_logs;
        b->frame = row->kind == ROW_LINKS ? frame_of(b, m->cuts) : b->frame;
        add_leaders(b, row->after);
    }
    b->frame = NULL;
    add_leaders(b, NULL);
}

void statements_make(excerpt *s, statement_limits limits, statements *out)
{
    *out = (statements){.at = out->at, .capacity = out->capacity};
    builder *b = sim_alloc(sizeof *b);
    *b = (builder){.s = s, .limits = limits, .out = out, .stated_ms = UINT64_MAX};
    if (s->options.summary)
        add_summary(b);
    else
        add_section(b);
    statements_join_notes(out, !s->has_rows_of_text);
    for (statement *x = out->at; x < out->at + out->n && !is_unwrapped(b); x++)
        if (x->is_deed && x->wide) /* in Mermaid, it does not grow with its text */
            x->text =
                wrapped(&s->arena, x->text, (size_t)(LANE_COLUMNS * (x->to - x->from)) + 8);
    if (s->has_rows_of_text)
        statements_join_arrows(out);
    if (limits.page_px)
        add_pages(b);
    add_count(b, s->last + 1);
    sim_text_free(&b->text);
    free(b);
}

bool statement_has_entries(const excerpt *s, const statement *logs)
{
    for (int32_t i = 0; !logs->hides_logs && i < s->columns_n; i++)
        if (logs->logs[i].log || logs->logs[i].snapshot.index ||
            logs->logs[i].differs & DIFFERENT_LOGS)
            return true;
    return false;
}
