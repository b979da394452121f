/* statement_rows.c - turns one row of the diagram model into statements (statements.h): first
 * the arrows of its messages, and then a note for what each node does.
 *
 *     n1 -> n2 : RequestVote T2 last 1@1
 *     note over n2 : T1→T2, votes n1
 *
 * The arrows of these formats are level, so words must say what a slant shows in the SVG. */
#include "traces/export/statement_builder.h"

#include "traces/picture/connection_bands.h"
#include "traces/picture/entries.h"
#include "traces/text/harm.h"

#include <assert.h>

enum { ARROW_COLUMNS = 44 };

/* NULL in a run in which the clock only jumps. */
static const char *time_of(excerpt *s, const moment *m)
{
    /* A row may join several votes, of which only the last has the effects. */
    const trace_event *e = m->effects ? m->effects->e : m->head.first;
    const bool has_time = s->has_flowing_time && s->t->events[s->t->events_n - 1].at_us;
    return has_time && !s->hides_time ? diagram_time(s, e) : NULL;
}

/* ---- arrows ---- */

/* Whether the message counts as "sent earlier", because the sender's lifeline at this row may
 * no longer show the state in which the message left. */
static bool is_outdated(const builder *b, const moment *m, const message *x)
{
    const int32_t column = message_from_column(b->s, x);
    if (x->forged || column < 0)
        return false; /* no lifeline has sent it */
    const node_state *now = &b->now[column];
    const node_state *then = x->from ? &x->from->after : NULL;
    if (x->call) { /* a crash itself may tell the client that its outcome is unknown */
        const bool was_down = then && then->down;
        return x->call->is_answer && (now->paused || now->down) && !was_down;
    }
    const bool has_divider_between = x->send->seq < b->divided; /* such as a fold or a fault */
    const bool is_old = m->at_us >= x->send->at_us + SILENCE_US && has_divider_between;
    if (is_old && !x->held && !x->delayed) /* those two have their own words */
        return true;
    if (b->s->columns[column].n > 1)
        return false; /* the state of a shared column may be another node's */
    if (!then)
        return true; /* its sending is not on this diagram */
    return now->down || now->paused || now->term != then->term || now->role_id != then->role_id;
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

/* A level arrow makes a slow link look fast, and a gap above it would read as if its sender had
 * waited.  Where the clock only jumps, a flight has no meaning, so only such a gap needs it. */
static void add_flight_time(const builder *b, const moment *m, const message *x, pieces *label)
{
    excerpt *s = b->s;
    if (s->hides_time || !(s->has_flowing_time || b->follows_gap))
        return;
    const uint64_t sent_us = x->call ? x->call->sent_us : x->send->at_us;
    /* The row may have joined it to an earlier arrival. */
    const uint64_t arrived_us = x->to ? x->to->at_us : m->at_us;
    if (arrived_us >= sent_us + SILENCE_US && !x->held && (sent_us || !x->call))
        pieces_add(
            label, LOOK_DIM,
            words_join(&s->arena, "took ", words_ms(&s->arena, arrived_us - sent_us), NULL));
}

/* A copy of the moment that has only the messages which share an arrow with `first`. */
static moment part_for_arrow(builder *b, const moment *m, const message *first)
{
    moment part = *m;
    message **end = &part.received;
    part.count = 0;
    for (const message *x = first; x; x = x->next_received) {
        if (!share_arrow(b, first, x))
            continue;
        message *copy = sim_arena_take(&b->s->arena, sizeof *copy);
        *copy = *x;
        copy->next_received = NULL;
        *end = part.received_last = copy;
        end = &copy->next_received;
        part.count++;
    }
    return part;
}

/* Adds to a label what the arrow cannot show about its sending. */
static void add_origin(builder *b, const moment *m, const moment *part, pieces *label)
{
    const message *first = part->received;
    const bool has_lifeline = message_from_column(b->s, first) >= 0;
    const bool left_in_band = excerpt_is_loaded(b->s) && !first->from;
    if (!has_lifeline || left_in_band) {
        message_senders(b->s, part, label);
        return;
    }
    bool all_outdated = true;
    for (const message *x = first; x; x = x->next_received)
        all_outdated &= is_outdated(b, m, x);
    const bool has_just_left = m->near && m->in_flight; /* `near`: it stands at its sender */
    if (all_outdated && !has_just_left)
        pieces_add(label, LOOK_DIM, "sent earlier");
    else if (!m->near && !moment_is_tampered(m))
        add_flight_time(b, m, first, label);
}

/* One arrow for all messages of the moment that go the way of `first`.  If their senders have
 * no lifeline, a note at the receiver names them instead.  A message that waits is a note at
 * its sender if its arrowhead follows below. */
static void add_arrow(builder *b, const moment *m, const message *first)
{
    excerpt *s = b->s;
    const int32_t from = message_from_column(s, first);
    const bool is_note_at_receiver = from < 0;
    const bool is_note_at_sender = from >= 0 && m->in_flight && first->resumes;
    const bool is_note = is_note_at_receiver || is_note_at_sender;
    moment part = part_for_arrow(b, m, first);
    if (s->has_rows_of_text && !is_note) /* its arrowheads show the receivers, not its label */
        part.near = false;
    bool led = false;
    for (const message *x = part.received; x; x = x->next_received)
        led |= message_led(s, m, x);
    pieces label = {0};
    message_words(s, &part, &label);
    add_origin(b, m, &part, &label);
    /* "add 1, first opens a session": without the comma, that would read as one command. */
    const bool is_call = s->shows_clients && first->call;
    builder_put_pieces(b, &label, /*named=*/!is_call,
                       is_note_at_receiver ? NOTE_COLUMNS : ARROW_COLUMNS);
    builder_add(b,
                (statement){.kind = is_note ? STATEMENT_NOTE : STATEMENT_ARROW,
                            .look = label.at[0].look,
                            .pale = excerpt_is_pale(s, led),
                            .from = from,
                            .to = is_note_at_sender ? from : message_to_column(s, first),
                            .reply = message_answers(first),
                            .time = moment_is_tampered(&part) ? time_of(s, m) : NULL,
                            .waits = m->in_flight,
                            .lost = m->kind == MOMENT_LOSS && !m->in_flight},
                ARROW_COLUMNS);
}

static void add_arrows(builder *b, const moment *m)
{
    if (m->in_flight && !b->s->has_rows_of_text) /* add_note() tells it */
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
    if (l == LOOK_TROUBLE)
        return 4;
    if (look_is_box(l))
        return 3;
    if (l == LOOK_COMMIT)
        return 2;
    return l == LOOK_CLIENT || l == LOOK_SNAPSHOT ? 1 : 0;
}

static void add_look(statement *note, look l)
{
    note->role |= look_is_box(l);
    if (importance(l) > 0 && importance(l) >= importance(note->look))
        note->look = l;
}

/* Says the appends before event `seq`, and returns the others. */
static const effect *put_appends(builder *b, const effect *first, uint64_t seq)
{
    const effect *end = first;
    while (end && end->e->seq < seq)
        end = end->next;
    if (end != first) {
        builder_begin_line(b);
        sim_text_put(&b->text, appends_words(b->s, first, end));
    }
    return end;
}

/* The event in this moment that is a fact of a violation, or NULL.  *words are the violation's
 * for it. */
static const trace_event *find_fact(excerpt *s, const moment *m, int fact, const char **words)
{
    if (!(m->marks & (1U << fact)))
        return NULL;
    for (const trace_event *e = m->head.first; e < s->t->events + s->t->events_n; e++) {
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
    builder_put_pieces(b, &label, /*named=*/true, NOTE_COLUMNS);
}

/* A violation has two facts.  The lowest two bits of a moment's marks say which it holds. */
enum { FACT_MARKS = 3 };
static const char *const fact_signs[FACT_MARKS + 1] = {"", "① ", "② ", "① ② "};

/* A sent message is no effect, so without this its number would stand beside nothing, or beside
 * another deed of the same step.  Returns the marks whose numbers it has written. */
static uint32_t put_facts(builder *b, const moment *m)
{
    uint32_t numbered = 0;
    for (int fact = 0; fact < 2; fact++) {
        const char *words = NULL;
        const trace_event *e = find_fact(b->s, m, fact, &words);
        if (e && e->kind == SIM_EVENT_SEND) {
            builder_begin_line(b);
            sim_text_put(&b->text, fact_signs[1U << fact]);
            put_send(b, m, e);
            numbered |= 1U << fact;
        } else if (e && !b->text.len) {
            /* An answer has its own arrow, and the box of the violation has the fact's words.
             */
            sim_text_put(&b->text,
                         e->kind == SIM_EVENT_RESPONSE ? "answers the client" : words);
        }
    }
    return numbered;
}

static bool is_fault_or_repair(sim_event_kind kind)
{
    return kind == SIM_EVENT_CRASH || kind == SIM_EVENT_RESTART || kind == SIM_EVENT_PAUSE ||
           kind == SIM_EVENT_RESUME || kind == SIM_EVENT_DISK || kind == SIM_EVENT_PREEMPT ||
           kind == SIM_EVENT_PROCEED || kind == SIM_EVENT_LOSS;
}

/* Says what a node does in the moment.  Returns the same as put_facts(). */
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
            builder_begin_line(b);
        builder_put_pieces(b, &p, look_is_box(p.at[0].look),
                           b->limits.deed_columns ? b->limits.deed_columns : NOTE_COLUMNS);
        add_look(note, p.at[0].look);
        note->fault |= is_fault_or_repair(x->e->kind);
    }
    put_appends(b, appends, UINT64_MAX);
    const uint32_t numbered = put_facts(b, m);
    for (uint32_t i = 0; i < s->focus.losses_n; i++) {
        if (!moment_labels_loss(s, m, i))
            continue;
        builder_begin_line(b);
        sim_text_put(&b->text,
                     loss_words(&s->arena, s->t, &s->focus.losses[i], /*whole=*/false));
    }
    if (m->marks & MARK_BREACH) {
        builder_begin_line(b);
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
        builder_put_pieces(b, &label, /*named=*/true, NOTE_COLUMNS);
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
        sim_text_set(&b->text, fact_signs[m->marks & FACT_MARKS & ~numbered]);
        sim_text_put(&b->text, words);
        add_look(&note, LOOK_TROUBLE);
        note.fault = true;
    }
    if (!b->text.len)
        return;
    const statement *before = b->out->n > row_start ? &b->out->at[b->out->n - 1] : NULL;
    const bool stands_again = m->effects && m->effects->again;
    const bool changes_leadership = /* such as a campaign, a victory or a step-down */
        note.role && (note.look != LOOK_FOLLOWER || b->now[m->column].role_id == SIM_LEADER);
    note.time = note.fault || changes_leadership || stands_again ? time_of(b->s, m) : NULL;
    note.beside = before && before->kind == STATEMENT_NOTE && before->to < note.to;
    builder_add(b, note, NOTE_COLUMNS + 8);
}

/* ---- bands ---- */

void builder_add_band(builder *b, const moment *m)
{
    enum { SEPARATOR_COLUMNS = 3 }; /* of " · " */
    const bool is_list = m->kind == MOMENT_PASSED || m->kind == MOMENT_SETTING;
    const bool is_timed =
        m->kind == MOMENT_LINKS || (m->kind == MOMENT_SETTING && m->until_us == m->at_us);
    size_t used = 0; /* of the line */
    assert(m->text);
    for (const paragraph *p = m->text; p; p = p->next) {
        const size_t columns = sim_text_cells(p->text, strlen(p->text));
        const bool shares_line =
            is_list && used && used + SEPARATOR_COLUMNS + columns <= b->limits.band_columns;
        const bool continues_fold = builder_is_unwrapped(b) && m->kind == MOMENT_FOLD &&
                                    p == m->text->next && p->look == LOOK_DIM;
        if (shares_line)
            sim_text_put(&b->text, " · ");
        else if (p != m->text)
            sim_text_put(&b->text, continues_fold ? ", " : "\n");
        used = shares_line ? used + SEPARATOR_COLUMNS + columns : columns;
        const bool is_fact = p->number && *p->number != '!'; /* "1" or "2"; "!" gets no sign */
        if (is_fact)
            sim_text_put(&b->text, fact_signs[*p->number - '0']);
        sim_text_put(&b->text, p->lines_max && !builder_is_unwrapped(b)
                                   ? builder_few_lines(b, p)
                                   : p->text);
    }
    statement_kind kind = m->kind == MOMENT_LINKS ? STATEMENT_LINKS : STATEMENT_BAND;
    if (moment_is_divider(m))
        kind = STATEMENT_HEADING;
    builder_add(b,
                (statement){.kind = kind,
                            .look = m->text->look,
                            .pale = moment_is_pale(b->s, m),
                            .fault = m->kind == MOMENT_LINKS || connection_band_is_silence(m),
                            .stays_in_place = moment_explains_passed_violation(b->s, m),
                            .time = is_timed ? time_of(b->s, m) : NULL,
                            .band = m->kind},
                b->limits.band_columns);
}

/* In Mermaid, a note across lifelines does not grow with its text. */
static void add_note_at_nodes(builder *b, const moment *m)
{
    const int32_t spanned = m->note.last - m->note.first;
    const char *separator = builder_is_unwrapped(b) ? " · " : "\n";
    for (const paragraph *p = m->text; p; p = p->next)
        sim_text_format(&b->text, "%s%s", p == m->text ? "" : separator, p->text);
    builder_add(b,
                (statement){.kind = STATEMENT_NOTE,
                            .from = m->note.first,
                            .to = m->note.last,
                            .columns = m->note.columns,
                            .wide = spanned > 0,
                            .look = m->text->look,
                            .band = m->kind},
                (size_t)length_min((LANE_COLUMNS * length_max(spanned, 1)) + 6,
                                   (int32_t)b->limits.band_columns));
}

/* ---- rows ---- */

static void take_state(builder *b, const moment *m)
{
    if (m->kind == MOMENT_NODE)
        b->now[m->column] = m->after;
}

size_t builder_add_row(builder *b, const moment_list *all, size_t first)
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
        builder_add_band(b, all->at[first]);
    return end;
}
