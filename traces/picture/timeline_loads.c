/* timeline_loads.c - see timeline_loads.h. */
#include "traces/picture/timeline_loads.h"

#include "traces/model/fault_history.h"
#include "traces/model/requests/service.h"
#include "traces/waiting/outage_words.h"

enum {
    COLUMN = 3,           /* pixels whose latencies share a stroke */
    CROSS_APART = 6 * PX, /* failures that are closer share a cross */
    CROSS_ROW = 8 * PX,
    GAP = 5 * PX,
    LABELS_MAX = 16,
    EDGES_MAX = 8,
    DECADE = 1000,
    FAULT_ROWS_MAX = 3,
    FAULT_ROW = 15 * PX,
};

static int32_t x_of(const load_lanes *l, uint64_t us)
{
    const uint64_t position = us > l->start_us ? us - l->start_us : 0;
    return l->left + (timeline_scaled(l->pixels, position, l->span_us) * PX);
}

static bool is_on_axis(const load_lanes *l, uint64_t from_us, uint64_t to_us)
{
    return to_us >= l->start_us && from_us <= l->start_us + l->span_us;
}

static void draw_path(const load_lanes *l, const char *css, sim_text *data)
{
    if (data->len)
        sim_text_format(&l->sheet->body, "<path class=\"%s\" d=\"%s\"/>", css, data->at);
    sim_text_free(data);
}

const char *load_lane_name(const load_lanes *l, size_t client)
{
    const char *name = l->outages.service->clients[client].name;
    return *name ? name : "load";
}

/* ---- latencies ---- */

/* DECADE times the logarithm, in integers, so that every machine draws the same. */
static int32_t level_of(uint64_t us)
{
    static const int32_t of_digit[] = {0, 0, 301, 477, 602, 699, 778, 845, 903, 954, DECADE};
    int32_t level = 2 * DECADE;
    for (us = us < 100 ? 100 : us; us >= 1000; us /= 10)
        level += DECADE;
    const int32_t *digit = &of_digit[us / 100];
    return level + digit[0] + ((digit[1] - digit[0]) * (int32_t)(us % 100) / 100);
}

typedef struct levels { /* zero: none */
    int32_t low, high;
} levels;

static void include(levels *range, int32_t level)
{
    range->low = range->low ? length_min(range->low, level) : level;
    range->high = length_max(range->high, level);
}

static int32_t y_of(levels scale, int32_t level, int32_t top, int32_t bottom)
{
    return bottom - ((bottom - top) * (level - scale.low) / (scale.high - scale.low));
}

static void draw_scale(const load_lanes *l, levels scale, int32_t top, int32_t bottom)
{
    const int32_t right = l->left + (l->pixels * PX);
    const bool has_room = bottom - y_of(scale, scale.low + DECADE, top, bottom) >= 10 * PX;
    uint64_t us = 1;
    for (int32_t level = 0; level <= scale.high; level += DECADE, us *= 10) {
        if (level < scale.low)
            continue;
        const int32_t y = y_of(scale, level, top, bottom);
        svg_line(&l->sheet->body, "ln half", l->left, y, right, y);
        if (has_room || level == scale.low || level == scale.high)
            svg_text(
                &l->sheet->body, "d", right + GAP, y + (3 * PX), SVG_START,
                words_cut(l->arena, words_duration(l->arena, us), LOAD_SCALE_WIDTH, 10, false));
    }
}

/* A stroke reaches from the fastest to the slowest success that was due in its column. */
static void draw_latencies(load_lanes *l, const sim_service_client *c, int32_t top,
                           int32_t bottom)
{
    const int32_t columns_n = (l->pixels / COLUMN) + 1;
    levels *columns = sim_arena_take(l->arena, (size_t)columns_n * sizeof *columns);
    levels scale = {0};
    for (size_t i = 0; i < c->turns_n; i++) {
        const sim_turn *turn = &c->turns[i];
        if (turn->fate != SIM_TURN_SERVED || !is_on_axis(l, turn->due, turn->due))
            continue;
        const int32_t level = level_of(turn->ended - turn->due);
        include(&columns[(x_of(l, turn->due) - l->left) / PX / COLUMN], level);
        include(&scale, level);
    }
    if (!scale.low)
        return;
    scale = (levels){scale.low / DECADE * DECADE, ((scale.high / DECADE) + 1) * DECADE};
    draw_scale(l, scale, top, bottom);
    sim_text path = {0};
    for (int32_t i = 0; i < columns_n; i++)
        if (columns[i].low)
            sim_text_format(&path, "M%d %dV%d", (l->left / PX) + (i * COLUMN) + 1,
                            (y_of(scale, columns[i].high, top, bottom) - (PX / 2)) / PX,
                            (y_of(scale, columns[i].low, top, bottom) + (3 * PX / 2)) / PX);
    draw_path(l, "a", &path);
    l->has_served = true;
}

/* ---- failures ---- */

static void draw_failures(load_lanes *l, const sim_service_client *c, int32_t y)
{
    sim_text path = {0};
    int32_t free_from = 0;
    for (size_t i = 0, end = trace_first_under_way(c); i < end; i++) {
        const sim_turn *turn = &c->turns[i];
        const bool is_series =
            turn->fate == SIM_TURN_NO_LEADER || turn->fate == SIM_TURN_SKIPPED;
        const uint64_t last_us = is_series ? turn->ended : turn->due;
        if (turn->fate == SIM_TURN_SERVED || turn->fate == SIM_TURN_UNOBSERVED ||
            !is_on_axis(l, turn->due, last_us))
            continue;
        const uint64_t every_us =
            turn->intervals > 1 ? (last_us - turn->due) / (turn->intervals - 1) : 0;
        const uint64_t pixel_us = (l->span_us / (uint64_t)l->pixels) + 1;
        const uint64_t step_us = every_us > pixel_us ? every_us : pixel_us;
        uint64_t us = turn->due;
        if (us < l->start_us)
            us += (l->start_us - us + step_us - 1) / step_us * step_us;
        for (; us <= last_us && is_on_axis(l, us, us); us += step_us) {
            if (x_of(l, us) < free_from)
                continue;
            svg_path_cross(&path, x_of(l, us), y, 4 * PX);
            free_from = x_of(l, us) + CROSS_APART;
        }
    }
    l->has_failed |= path.len > 0;
    draw_path(l, "r", &path);
}

/* ---- outages ---- */

/* `c` is NULL for any client. */
static bool is_shown(const load_lanes *l, const trace_outage *x, const sim_service_client *c)
{
    return (!c || x->client == c) && is_on_axis(l, x->gap->began, x->gap->ended);
}

static bool is_longer(const trace_outage *a, const trace_outage *b)
{
    const sim_us one = sim_gap_length(a->gap);
    const sim_us other = sim_gap_length(b->gap);
    return one != other ? one > other : a < b;
}

/* `previous` is NULL at first. */
static const trace_outage *next_longest(const load_lanes *l, const sim_service_client *c,
                                        const trace_outage *previous)
{
    const trace_outage *best = NULL;
    for (size_t i = 0; i < l->outages.n; i++) {
        const trace_outage *x = &l->outages.at[i];
        if (is_shown(l, x, c) && (!previous || is_longer(previous, x)) &&
            (!best || is_longer(x, best)))
            best = x;
    }
    return best;
}

typedef enum wording { WORDING_LENGTH, WORDING_OUTAGE, WORDING_BRIEF, WORDING_WHOLE } wording;

static const char *outage_words(const load_lanes *l, const trace_outage *x, wording how)
{
    const char *words = words_join(
        l->arena, how > WORDING_LENGTH ? "outage " : "", x->gap->is_served ? "" : ">",
        words_duration(l->arena,
                       words_three_digits(sim_gap_length(x->gap), !x->gap->is_served)),
        NULL);
    if (!x->is_mostly_unreached || how < WORDING_BRIEF)
        return words;
    const char *leader = l->sheet->t->names[x->unreached];
    sim_text text = {0};
    const bool tried_others = trace_outage_tried_others(l->sheet->t, x, &text);
    if (!tried_others)
        sim_text_format(&text, "did not reach the leader %s", leader);
    words =
        how == WORDING_BRIEF
            ? words_join(l->arena, words, ", leader ", leader,
                         tried_others ? " not yet asked" : " not reached", NULL)
            : words_join(l->arena, words, ": ", *x->client->name ? x->client->name : "the load",
                         " ", text.at, NULL);
    sim_text_free(&text);
    return words;
}

static void draw_shades(load_lanes *l, const sim_service_client *c, int32_t top, int32_t height)
{
    sim_text *o = &l->sheet->body;
    for (size_t i = 0; i < l->outages.n;) {
        const trace_outage *longest = &l->outages.at[i++];
        if (!is_shown(l, longest, c))
            continue;
        const int32_t left = x_of(l, longest->gap->began);
        int32_t right = length_max(x_of(l, longest->gap->ended), left + PX);
        for (; i < l->outages.n && x_of(l, l->outages.at[i].gap->began) <= right; i++) {
            const trace_outage *x = &l->outages.at[i];
            right = is_shown(l, x, c) ? length_max(right, x_of(l, x->gap->ended)) : right;
            longest = is_shown(l, x, c) && is_longer(x, longest) ? x : longest;
        }
        sim_text_put(o, "<g>");
        svg_title(o,
                  words_join(l->arena, "from ", words_duration(l->arena, longest->gap->began),
                             ", ", outage_words(l, longest, WORDING_WHOLE), NULL));
        svg_rect(o, "t7", left, top, right - left, height, 0);
        sim_text_put(o, "</g>");
        l->has_outage = true;
    }
}

typedef struct outage_label {
    const trace_outage *of;
    const char *words; /* NULL: it has no room */
    int32_t left, right;
} outage_label;

/* It begins or ends with its outage, and keeps its earlier words if these have no room. */
static void try_wording(const load_lanes *l, outage_label *all, size_t n, outage_label *x,
                        wording how)
{
    const char *words = outage_words(l, x->of, how);
    const int32_t width = words_width(words, 10, true);
    const int32_t places[] = {x_of(l, x->of->gap->began), x_of(l, x->of->gap->ended) - width};
    for (size_t k = 0; k < 2; k++) {
        const int32_t left = length_min(places[k], l->sheet->width - SHEET_EDGE - width);
        bool is_free = left >= SHEET_EDGE;
        for (const outage_label *other = all; other < all + n; other++)
            is_free &= other == x || !other->words || left >= other->right + GAP ||
                       left + width + GAP <= other->left;
        if (is_free) {
            *x = (outage_label){x->of, words, left, left + width};
            return;
        }
    }
}

/* As many as possible get their length, the longest first.  Then they get more words. */
static void draw_labels(const load_lanes *l, const sim_service_client *c, int32_t baseline)
{
    outage_label all[LABELS_MAX];
    size_t n = 0;
    for (const trace_outage *x = NULL; n < LABELS_MAX && (x = next_longest(l, c, x));)
        all[n++] = (outage_label){.of = x};
    for (wording how = WORDING_LENGTH; how <= WORDING_WHOLE; how++)
        for (size_t i = 0; i < n; i++)
            try_wording(l, all, n, &all[i], how);
    for (size_t i = 0; i < n; i++)
        if (all[i].words)
            svg_text(&l->sheet->body, "r", all[i].left, baseline, SVG_START, all[i].words);
}

void load_lanes_draw_edges(const load_lanes *l, int32_t top, int32_t bottom)
{
    const trace_outage *x = NULL;
    for (int i = 0; i < EDGES_MAX && top < bottom && (x = next_longest(l, NULL, x)); i++) {
        const uint64_t edges[] = {x->gap->began, x->gap->ended};
        for (size_t k = 0; k < 2; k++)
            if (is_on_axis(l, edges[k], edges[k]))
                svg_line(&l->sheet->body, "r rule open", x_of(l, edges[k]), top,
                         x_of(l, edges[k]), bottom);
    }
}

void load_lane_draw(load_lanes *l, size_t client, int32_t top, int32_t height)
{
    const sim_service_client *c = &l->outages.service->clients[client];
    sim_text *o = &l->sheet->body;
    const int32_t plot = top + SHEET_LINE;
    const int32_t bottom = top + height - GAP;
    const int32_t middle = (plot + bottom) / 2;
    sim_text_put(o, "<g class=\"client\">");
    svg_text(
        o, "c", SHEET_EDGE, middle, SVG_START,
        words_cut(l->arena, load_lane_name(l, client), l->left - SHEET_EDGE - GAP, 10, true));
    svg_text(o, "d", SHEET_EDGE, middle + (11 * PX), SVG_START, c->reads ? "reads" : "writes");
    draw_shades(l, c, plot, bottom - plot);
    draw_latencies(l, c, plot + CROSS_ROW, bottom);
    draw_failures(l, c, plot + (CROSS_ROW / 2));
    draw_labels(l, c, plot - (2 * PX));
    sim_text_put(o, "</g>\n");
}

/* ---- other faults ---- */

static void draw_fault(const load_lanes *l, const char *words, int32_t left, int32_t right,
                       int32_t y)
{
    sim_text *o = &l->sheet->body;
    sim_text_put(o, "<g>");
    svg_title(o, words);
    svg_rect(o, "t5", left, y, right - left, FAULT_ROW - (2 * PX), 0);
    svg_text(o, "", left + (2 * PX), y + (10 * PX), SVG_START,
             words_cut(l->arena, words, l->sheet->width - SHEET_EDGE - left, 10, false));
    sim_text_put(o, "</g>");
}

/* The other lanes show cuts, crashes and pauses.  A latency from before the first load
 * describes the network, and explains no particular moment. */
static bool has_bar(const load_lanes *l, const trace_fault_span *f)
{
    const sim_service_client *first = l->outages.service->clients;
    if (f->kind == TRACE_FAULT_OWN_LATENCY && first->turns_n &&
        f->began->seq < first->turns->command)
        return false;
    return f->command->kind == SIM_EVENT_COMMAND && f->kind != TRACE_FAULT_CUT &&
           f->kind != TRACE_FAULT_DOWN && f->kind != TRACE_FAULT_PAUSED;
}

int32_t load_lanes_draw_faults(const load_lanes *l, int32_t top)
{
    const trace *t = l->sheet->t;
    trace_model *model = trace_model_new(t);
    int32_t free_from[FAULT_ROWS_MAX] = {0};
    int32_t rows = 0;
    uint64_t left_out = 0;
    const trace_event *previous = NULL; /* one command can set several kinds */
    for (const trace_fault_span *f = NULL;
         (f = trace_model_fault_during(model, 1, t->events_n, f));) {
        const uint64_t end_us = f->ended ? f->ended->at_us : UINT64_MAX;
        if (f->command == previous || !has_bar(l, f) || !is_on_axis(l, f->began->at_us, end_us))
            continue;
        previous = f->command;
        const char *words = words_join(l->arena, f->command->as->text.text, NULL);
        const int32_t left = x_of(l, f->began->at_us);
        const int32_t right = length_max(x_of(l, end_us), left + PX);
        int32_t row = 0;
        while (row < FAULT_ROWS_MAX && free_from[row] > left)
            row++;
        left_out += row == FAULT_ROWS_MAX;
        if (row == FAULT_ROWS_MAX)
            continue;
        draw_fault(l, words, left, right, top + (row * FAULT_ROW));
        free_from[row] = length_max(right, left + words_width(words, 10, false)) + GAP;
        rows = length_max(rows, row + 1);
    }
    trace_model_free(model);
    if (rows)
        svg_text(&l->sheet->body, "r", SHEET_EDGE, top + (10 * PX), SVG_START, "fault");
    if (left_out)
        svg_text(&l->sheet->body, "d", l->left, top + (rows++ * FAULT_ROW) + (10 * PX),
                 SVG_START,
                 words_join(l->arena, "and ", words_number(l->arena, left_out), " more", NULL));
    return rows * FAULT_ROW;
}
