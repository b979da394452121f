/* diagram_pane.c - the sequence diagram around the current event.
 *
 *     • E47          ═════════════ cut n1 | n2 n3
 *       E49           *  ░ │    │  n1: client asks: add 5, appends 2@1
 *       E62   285ms  ~~~~~~~~~~~~~ 10 messages, all lost
 *     > E186 1.235s   ┃  ░ │    │  FAILED: expected write ok, found write pending
 *
 * A "row" is what one node does at once (run_index.h), and its "position" is its index in the
 * list of rows.  A run has far more rows than the pane has lines, so drawing has three steps:
 *
 * 1. Choose rows: the current one, its neighbors or the evidence, and then each row_rank,
 *    nearest first.  A "band", like E62, counts the rows left out between two that are shown.
 * 2. Choose the nodes that get a lifeline.
 * 3. Paint, in the order of the trace.
 *
 * The evidence is the events that failure.c has "pinned".  It comes first only with
 * `shows_reason`, that is, when the screen explains the failure at the current event.
 *
 * Only painting shows how many lines a choice takes, so diagram_pane() repeats these steps. */
#include "tools/wavetank/replay/screen/panes.h"
#include "traces/model/server_logs/origin.h"
#include "traces/text/cells.h"
#include "traces/text/lanes.h"
#include "traces/text/notation.h"

enum {
    LIFELINES_MAX = 9, /* of a larger cluster, only those that the rows touch are drawn */
    WORDS_MIN = 24,    /* columns that the lifelines of a large cluster leave */
    CURRENT_LINES = 4, /* at most, however long its words are */
    LINES_WITH_BANDS = 8,
    REFILLS_MAX = 3,
    LINES_MAX = 256,
};

typedef struct item {  /* one line: a row, several that say the same, or a band */
    size_t first, end; /* positions of the listed rows; equal for an unlisted current row */
    run_row row;       /* the first of them */
    bool is_band, is_current;
    bool precedes_gap; /* rows after it are left out, and no band counts them */
    const char *words;
    uint8_t marks; /* the FAILURE_ bits of its events */
    sim_id sender;
    sim_set nodes; /* the receivers, or the node that acts */
} item;

typedef struct items {
    item at[(2 * LINES_MAX) + 1];
    int n;
} items;

/* ---- which rows ---- */

static const trace_event *first_event(const view *v, const item *x)
{
    return &v->d->trace->events[x->row.first - 1];
}

static bool has_arrow(const trace_event *e)
{
    return e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP ||
           (e->kind == SIM_EVENT_HOLD && !e->as->message.released);
}

static item row_item(view *v, run_row row, size_t first, size_t end)
{
    item x = {.first = first, .end = end, .row = row};
    /* The event that describes the row if that has no words of its own. */
    uint64_t told = row.first;
    x.is_current = row.first == v->row.first;
    if (v->failure->marks) {
        for (uint64_t seq = row.first; seq <= row.last; seq++) {
            x.marks |= v->failure->marks[seq];
            if (v->failure->marks[seq] & ~FAILURE_CAUSE)
                told = seq;
        }
    }
    const trace_event *e = first_event(v, &x);
    x.words = row_words(v->teller, &row, x.is_current ? v->d->seq : told);
    x.sender = has_arrow(e) ? trace_sender(e) : 0;
    x.nodes = sim_one(has_arrow(e) ? trace_envelope_of(e)->head.to : e->node_id);
    return x;
}

static item band_item(view *v, size_t first, size_t end)
{
    const run_row *from = &v->index->rows[first], *to = &v->index->rows[end];
    const failure_view *failure = v->failure;
    uint8_t marks = to->before[COUNT_CAUSES] > from->before[COUNT_CAUSES] ? FAILURE_CAUSE : 0;
    for (uint32_t i = 0; i < failure->pins_n; i++)
        if (from->first <= failure->pins[i] && failure->pins[i] < to->first)
            marks |= failure->marks[failure->pins[i]];
    return (item){.first = first,
                  .end = end,
                  .row = *from,
                  .is_band = true,
                  .marks = marks,
                  .words = row_band_words(v->teller, first, end)};
}

/* Whether the row is a further copy of the message above it.  A band must not take only some.
 */
static bool is_copy(const run_index *x, size_t at)
{
    if (!at || at >= x->rows_n)
        return false;
    const trace_event *e = &x->t->events[x->rows[at].first - 1];
    const trace_event *above = &x->t->events[x->rows[at - 1].first - 1];
    return has_arrow(e) && e->kind != SIM_EVENT_DELIVER && e->kind == above->kind &&
           e->at_us == above->at_us && trace_sender(e) == trace_sender(above);
}

/* The copies of one message share a line, if the same becomes of them. */
static bool join(const view *v, item *x, const item *next)
{
    if (!x->sender || x->sender != next->sender || x->nodes & next->nodes ||
        (x->marks ^ next->marks) & (FAILURE_FIRST_FACT | FAILURE_OTHER_FACT | FAILURE_GUILTY) ||
        first_event(v, x)->kind != first_event(v, next)->kind ||
        strcmp(x->words, next->words) != 0)
        return false;
    x->nodes |= next->nodes;
    x->marks |= next->marks;
    if (next->first < x->first) {
        x->row = next->row;
        x->first = next->first;
    }
    if (next->end > x->end)
        x->end = next->end;
    return true;
}

typedef struct choice {
    const run_index *index;
    size_t at[LINES_MAX + 1]; /* positions, rising; the current row is among them */
    int n;
    int lines_max;  /* including the current row */
    bool has_bands; /* else a sign marks each gap, and takes no line */
} choice;

static int lines_of(const choice *c)
{
    int lines = 1;
    for (int i = 1; i < c->n; i++) {
        const bool follows_gap = c->at[i] > c->at[i - 1] + 1;
        if (follows_gap)
            lines += c->has_bands ? 2 : 1;
        else if (!is_copy(c->index, c->at[i]))
            lines++;
    }
    return lines;
}

/* Adds a position in its order, unless it is there already.  False: the array is full. */
static bool insert(choice *c, size_t at)
{
    int place = 0;
    while (place < c->n && c->at[place] < at)
        place++;
    if (place < c->n && c->at[place] == at)
        return true;
    if (c->n > LINES_MAX)
        return false;
    memmove(c->at + place + 1, c->at + place, (size_t)(c->n - place) * sizeof at);
    c->at[place] = at;
    c->n++;
    return true;
}

/* Takes the row with all its copies.  False: they do not fit. */
static bool take(choice *c, size_t at)
{
    if (c->lines_max == 1) /* not even for a copy, or diagram_pane would never end */
        return false;
    choice with = *c;
    while (is_copy(c->index, at))
        at--;
    do {
        if (!insert(&with, at))
            return false;
        at++;
    } while (is_copy(c->index, at));
    const bool is_new = with.n > c->n;
    if (is_new && lines_of(&with) > c->lines_max)
        return false;
    *c = with;
    return true;
}

/* The nearest rows of a rank come first.  Three earlier ones are taken for each later one. */
static void take_rank(choice *c, const position_list *list, size_t here, int most)
{
    size_t up = position_list_below(list, here);       /* earlier rows that are not taken yet */
    size_t down = position_list_below(list, here + 1); /* the next later one */
    for (int i = 0; i < most && (up || down < list->n); i++) {
        const bool goes_up = up && (i % 4 < 3 || down == list->n);
        const size_t at = goes_up ? list->at[--up] : list->at[down++];
        if (!take(c, at))
            return;
    }
}

/* The evidence of the failure, and then the faults. */
static void take_essentials(const view *v, size_t here, choice *c)
{
    for (uint32_t i = 0; i < v->failure->pins_n; i++)
        take(c, run_index_find(v->index, v->failure->pins[i]));
    take_rank(c, &v->index->ranked[RANK_FAULT], here, LINES_MAX);
}

int diagram_essential_lines(const view *v)
{
    enum { ESSENTIAL_MAX = 24 };
    const size_t here = run_index_find(v->index, v->row.first);
    choice c = {.index = v->index, .at = {here}, .n = 1, .lines_max = ESSENTIAL_MAX};
    if (v->shows_reason)
        take_essentials(v, here, &c);
    return 1 + lines_of(&c); /* with the line of names */
}

static bool bands_would_fit(const choice *c)
{
    choice with_bands = *c;
    with_bands.has_bands = true;
    return lines_of(&with_bands) <= c->lines_max;
}

/* here: the position of the current row.  others: the lines for all other rows. */
static choice choose_rows(const view *v, size_t here, int others)
{
    const run_index *index = v->index;
    choice c = {.index = index, .at = {here}, .n = 1, .lines_max = others + 1};
    if (v->shows_reason) {
        take_essentials(v, here, &c);
    } else {
        /* The number of lines decides, so that bands seldom come and go while stepping. */
        c.has_bands = others >= LINES_WITH_BANDS;
        /* The text is about the current row, so its neighbors come first. */
        take_rank(&c, &index->ranked[RANK_ANY], here, (others * 2 / 3) + 1);
    }
    for (row_rank rank = 0; rank < ROW_RANKS; rank++) {
        /* Beside a reason, bands matter less than faults and leaders, but more than the rest.
         * RANK_REQUEST is the first rank after those two. */
        if (v->shows_reason && rank == RANK_REQUEST)
            c.has_bands = bands_would_fit(&c);
        take_rank(&c, &index->ranked[rank], here, 2 * LINES_MAX);
    }
    return c;
}

/* Turns the chosen rows into lines, with bands or signs for the gaps between them. */
static void choose_items(view *v, int others, items *out)
{
    const run_row *rows = v->index->rows;
    const size_t here = run_index_find(v->index, v->row.first);
    /* A row with nothing to say is not in the list.  If it is the current one, it is shown all
     * the same, and its item covers no position. */
    const bool is_listed = rows[here].first == v->row.first;
    const choice c = choose_rows(v, here, others);
    out->n = 0;
    for (int i = 0; i < c.n; i++) {
        const size_t at = c.at[i];
        const item next = at == here ? row_item(v, v->row, here, here + is_listed)
                                     : row_item(v, rows[at], at, at + 1);
        item *last = out->n ? &out->at[out->n - 1] : NULL;
        const size_t left_out = last && last->end < at ? at - last->end : 0;
        if (left_out && !c.has_bands) {
            last->precedes_gap = true;
        } else if (left_out == 1) { /* the row itself takes no more room than its band */
            out->at[out->n++] = row_item(v, rows[at - 1], at - 1, at);
        } else if (left_out) {
            out->at[out->n++] = band_item(v, last->end, at);
        } else if (last && !last->is_current && !next.is_current) {
            if (join(v, last, &next))
                continue;
        }
        out->at[out->n++] = next;
    }
}

/* ---- which lifelines ---- */

typedef struct painter {
    view *v;
    pane out;
    lanes lanes;
    sim_id line_of[SIM_NODES_MAX + 1]; /* 0: the node has no lifeline */
    sim_id node_of[SIM_NODES_MAX + 1];
    int seq_width, clock_width;
    const char *clock; /* of the line above */
    bool follows_gap;
} painter;

/* Adds wanted nodes to the chosen ones, up to `most` in all. */
static sim_set with_room(sim_set chosen, sim_set wanted, uint32_t most)
{
    for (sim_id id = 0; sim_count(chosen) < most && (id = sim_next(wanted, id));)
        chosen |= sim_one(id);
    return chosen;
}

/* The nodes of the rows nearest to the current one come first. */
static sim_set choose_nodes(const view *v, const items *all, uint32_t most)
{
    const sim_set cluster = sim_first_nodes(v->d->trace->header.nodes_n);
    if (sim_count(cluster) <= most)
        return cluster;
    int here = 0;
    while (!all->at[here].is_current)
        here++;
    sim_set chosen = 0;
    for (int pass = 0; pass < 2; pass++) { /* at first, only one receiver of each broadcast */
        for (int step = 0; step < 2 * all->n; step++) {
            /* here, one above, one below, two above, and so on */
            const int i = here + (step % 2 ? -(step + 1) / 2 : step / 2);
            const item *x = i >= 0 && i < all->n ? &all->at[i] : &all->at[here];
            chosen = with_room(chosen, sim_one(x->sender), most);
            chosen = with_room(chosen, pass ? x->nodes : sim_one(sim_next(x->nodes, 0)), most);
        }
    }
    return chosen ? chosen : sim_one(1);
}

/* Chooses the lifelines, and spreads them over the columns. */
static void arrange(painter *p, const items *all, int columns)
{
    enum {
        LANE = 4,            /* columns from one lifeline to the next, to count how many fit */
        EXTRA_FOR_WORDS = 8, /* columns, beyond those that lanes_arrange() leaves */
    };
    const trace *t = p->v->d->trace;
    const int fitting = ((columns - WORDS_MIN) / LANE) + 1;
    int most = fitting < LIFELINES_MAX ? fitting : LIFELINES_MAX;
    if (most < 2)
        most = 2;
    const sim_set shown = choose_nodes(p->v, all, (uint32_t)most);
    p->lanes = (lanes){.ascii = p->v->f.ascii};
    memset(p->line_of, 0, sizeof p->line_of);
    for (uint32_t i = 0; i < t->header.nodes_n; i++) {
        const sim_id node = p->v->index->order[i];
        if (!sim_has(shown, node))
            continue;
        p->lanes.names[p->lanes.n++] = frame_clean(&p->v->f, t->names[node]);
        p->line_of[node] = (sim_id)p->lanes.n;
        p->node_of[p->lanes.n] = node;
    }
    lanes_arrange(&p->lanes, columns - EXTRA_FOR_WORDS);
}

static lifelines lifelines_after(const painter *p, uint64_t seq)
{
    const server_cuts *cuts = run_index_cuts(p->v->index, seq);
    lifelines now = {0};
    for (sim_id line = 1; line <= p->lanes.n; line++) {
        const sim_id node = p->node_of[line];
        const node_look look = run_index_span(p->v->index, node, seq)->look;
        if (look == NODE_LEADER)
            now.leaders |= sim_one(line);
        else if (look == NODE_CANDIDATE || look == NODE_PRE_CANDIDATE)
            now.candidates |= sim_one(line);
        else if (look == NODE_PAUSED)
            now.paused |= sim_one(line);
        else if (look == NODE_DOWN)
            now.down |= sim_one(line);
        if (cuts && line < p->lanes.n && !sim_has(cuts[node].group, p->node_of[line + 1]))
            now.walls |= sim_one(line);
    }
    return now;
}

/* ---- painting ---- */

const char *diagram_clock(view *v, const trace_event *e)
{
    const uint64_t ms = e->at_us / 1000;
    if (v->d->trace->imported && e->origin->wall_us) {
        sim_text time = {0};
        trace_time_text(v->d->trace, e->origin->wall_us, &time);
        return sim_arena_keep(&v->f.arena, &time);
    }
    return ms < 1000 ? frame_format(&v->f, "%" PRIu64 "ms", ms)
                     : frame_format(&v->f, "%" PRIu64 ".%03" PRIu64 "s", ms / 1000, ms % 1000);
}

/* What the item draws across the lifelines.  If an end of its message has no lifeline, it also
 * puts "n1→n7: " before *words. */
static lanes_row signs_of(const painter *p, const item *x, const char **words)
{
    const trace *t = p->v->d->trace;
    const trace_event *e = first_event(p->v, x);
    if (x->is_band || e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
        return (lanes_row){.rule = x->is_band ? LANES_BAND : LANES_CUT};
    sim_set lines = 0;
    for (sim_id id = 0; (id = sim_next(x->nodes, id));)
        lines |= sim_one(p->line_of[id]);
    const bool is_drawn = x->sender && p->line_of[x->sender] && lines;
    if (has_arrow(e) && (!is_drawn || sim_count(lines) < sim_count(x->nodes)))
        *words = frame_format(&p->v->f, "%s→%s: %s", t->names[x->sender],
                              trace_servers_words(&p->v->f.arena, t, x->nodes), *words);
    if (!is_drawn)
        return (lanes_row){.acts = has_arrow(e) ? 0 : lines};
    lanes_row row = {.sender = p->line_of[x->sender], .is_reply = trace_envelope_of(e)->reply};
    if (e->kind == SIM_EVENT_DELIVER)
        row.arrives = lines;
    else if (e->kind == SIM_EVENT_DROP)
        row.lost = lines;
    else
        row.waits = lines;
    return row;
}

static const char *ink_of(const view *v, const item *x)
{
    const trace_event *e = first_event(v, x);
    if (x->is_band)
        return INK_CYAN;
    if (trace_is_failure(e) || e->kind == SIM_EVENT_CRASH)
        return INK_ALARM;
    if (e->kind == SIM_EVENT_DROP || e->kind == SIM_EVENT_PARTITION ||
        e->kind == SIM_EVENT_CLIENT)
        return INK_RED;
    if (e->kind == SIM_EVENT_HOLD || e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_PAUSE)
        return INK_MAGENTA;
    if (e->kind == SIM_EVENT_HEAL)
        return INK_GREEN;
    const position_list *notable = &v->index->ranked[RANK_REQUEST];
    const size_t below = position_list_below(notable, x->first);
    const bool is_notable =
        x->end > x->first && below < notable->n && notable->at[below] == x->first;
    return is_notable ? INK_BOLD : "";
}

static const char *mark_of(const painter *p, const item *x)
{
    if (x->marks & FAILURE_FIRST_FACT)
        return "1";
    if (x->marks & FAILURE_OTHER_FACT)
        return "2";
    if (x->marks & FAILURE_GUILTY)
        return "!";
    return x->marks & FAILURE_CAUSE ? lanes_cause_sign(&p->lanes) : " ";
}

/* The "gutter" is left of the lifelines: ">" for the current row, a mark, the event's number
 * and its time.  The time is noted, so that the next line does not repeat it.
 * is_later: the item follows the current one, and is dim. */
static const char *next_gutter(painter *p, const item *x, bool is_later)
{
    frame *f = &p->v->f;
    const char *clock = diagram_clock(p->v, first_event(p->v, x));
    const char *mark = mark_of(p, x);
    const char *seq = frame_format(f, TRACE_PRI_EVENT, x->row.first);
    const char *rest = frame_format(f, "%-*s %*s", p->seq_width, seq, p->clock_width,
                                    sim_equals(clock, p->clock) ? "" : clock);
    p->clock = clock;
    if (x->is_current) /* there is room for only one mark */
        return frame_format(f, INK_INVERSE ">%s%s" INK_PLAIN " ",
                            x->marks & FAILURE_GUILTY ? "!" : mark, rest);
    const bool is_guilty_fact = x->marks & FAILURE_GUILTY && *mark != '!';
    return frame_format(f, "%s%s%s" INK_PLAIN INK_DIM "%s %s", is_later ? INK_DIM : INK_ALARM,
                        mark, is_guilty_fact ? "!" : " ", rest, is_later ? "" : INK_PLAIN);
}

/* Two columns for ">" and the marks, and then the number and the time, each with a blank. */
static int gutter_width(const painter *p)
{
    return 2 + (p->seq_width + 1) + (p->clock_width + 1);
}

/* The words follow the lifelines after one blank. */
static int words_width(const painter *p)
{
    const int width = p->out.width - gutter_width(p) - p->lanes.width - 1;
    return width > 2 ? width : 2;
}

/* Wraps the words over at most lines_max lines.  Only the first has the gutter and the signs.
 */
static void paint(painter *p, const item *x, bool is_later, int lines_max)
{
    static const char *const inks[LANES_INK_COUNT] = {
        [LANES_INK_PLAIN] = INK_PLAIN,
        [LANES_INK_FAINT] = INK_PLAIN INK_DIM,
        [LANES_INK_LEADER] = INK_PLAIN INK_GREEN,
        [LANES_INK_CANDIDATE] = INK_PLAIN INK_CYAN,
        [LANES_INK_PAUSED] = INK_PLAIN INK_MAGENTA,
        [LANES_INK_TROUBLE] = INK_PLAIN INK_RED};
    const lifelines state = lifelines_after(p, x->row.first);
    const char *words = x->words;
    const lanes_row signs = signs_of(p, x, &words);
    const char *ink = is_later ? "" : ink_of(p->v, x);
    if (x->is_current)
        ink = INK_INVERSE;
    const char *gutter = next_gutter(p, x, is_later);
    words = frame_clean(&p->v->f,
                        frame_format(&p->v->f, "%s%s", p->follows_gap ? "… " : "", words));
    p->follows_gap = x->precedes_gap;
    for (int i = 0; i < lines_max && (!i || *words); i++) {
        const size_t len =
            i + 1 < lines_max ? cells_line(words, (size_t)words_width(p)) : strlen(words);
        sim_text line =
            i ? sim_text_formatted("%*s", frame_width(gutter), "") : sim_text_of(gutter);
        lanes_paint(&p->lanes, &state, i ? &(lanes_row){0} : &signs, is_later ? NULL : inks,
                    &line);
        sim_text_format(&line, " %s%.*s", ink, (int)len, words);
        pane_add(&p->out, x->is_band ? x->row.first : x->row.last, "", line.at);
        sim_text_free(&line);
        words = cells_after_line(words, len);
    }
}

static pane paint_all(painter *p, const items *all, int current_lines)
{
    p->out = pane_new(&p->v->f, p->out.width);
    p->clock = NULL;
    p->follows_gap = false;
    const int gutter = gutter_width(p);
    arrange(p, all, p->out.width - gutter);
    sim_text names = {0};
    lanes_put_names(&p->lanes, &names);
    for (const char *at = names.at; *at; at += strcspn(at, "\n") + 1)
        pane_add(&p->out, 0, INK_BOLD,
                 frame_format(&p->v->f, "%*s%.*s", gutter, "", (int)strcspn(at, "\n"), at));
    sim_text_free(&names);
    bool is_later = false;
    for (const item *x = all->at; x < all->at + all->n; x++) {
        /* In a tall pane, the evidence of a failure may take a second line. */
        const bool is_told_fully = p->v->shows_reason && x->marks & FAILURE_PINNED &&
                                   !x->is_band && current_lines > 1 &&
                                   all->n >= LINES_WITH_BANDS;
        const int other_lines = is_told_fully ? 2 : 1;
        paint(p, x, is_later, x->is_current ? current_lines : other_lines);
        is_later |= x->is_current;
    }
    return p->out;
}

/* others: the lines to plan for all rows but the current one, which may wrap to current_lines.
 */
static pane choose_and_paint(painter *p, items *all, int others, int current_lines)
{
    choose_items(p->v, others > 0 ? others : 0, all);
    return paint_all(p, all, current_lines);
}

pane diagram_pane(view *v, int width, int lines)
{
    const trace *t = v->d->trace;
    painter p = {.v = v, .out = pane_new(&v->f, width)};
    p.seq_width = (int)strlen(frame_format(&v->f, TRACE_PRI_EVENT, t->events_n));
    p.clock_width = (int)strlen(diagram_clock(v, &t->events[t->events_n - 1]));
    items *all = sim_arena_take(&v->f.arena, sizeof *all);
    /* The names and the current row take a line each, and sometimes more. */
    int others = (lines < LINES_MAX ? lines : LINES_MAX) - 2;
    int current_lines = CURRENT_LINES;
    pane painted = choose_and_paint(&p, all, others, current_lines);

    /* Too short, as when the arrivals of one broadcast have shared a line: take more rows. */
    for (int refills = 0; refills < REFILLS_MAX; refills++) {
        const int unused = lines - painted.n;
        if (unused <= 0 || others + unused >= LINES_MAX)
            break;
        others += unused;
        painted = choose_and_paint(&p, all, others, current_lines);
    }

    /* Too long: give up rows down to the essential ones, then the current row's further lines,
     * and then the remaining rows.  At worst, this ends with one line of the current row. */
    const int essential = diagram_essential_lines(v);
    while (painted.n > lines && (all->n > 1 || current_lines > 1)) {
        const int planned = others + 2; /* with the names and the current row */
        if (current_lines > 1 && planned <= essential)
            current_lines--;
        else
            others--;
        painted = choose_and_paint(&p, all, others, current_lines);
    }
    pane_shorten(&painted, lines, "");
    return painted;
}
