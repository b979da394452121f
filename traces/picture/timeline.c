/* timeline.c - the picture of `--timeline`: a run from left to right.
 *
 *     cut            [ n1 | n2 n3 ]              rows for sections, cuts and the like
 *     alice  . . . . x x x . . . . . . .         a *lane* for each load (timeline_loads.h)
 *     n1     [ leader T1     ]----------         a lane for each server: a bar for its role,
 *     n2     ------------[ leader T2   ]         and above that its commit index
 *
 * The run is sampled once for each pixel, so the size of the picture does not depend on its
 * length. A pixel shows the most notable role within it, which keeps short elections visible.
 */
#include "sim/base/compare.h"
#include "traces/model/builds.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/css.h"
#include "traces/picture/cuts.h"
#include "traces/picture/site_words.h"
#include "traces/picture/timeline_samples.h"
#include "traces/text/notation.h"

enum {
    TIMELINE_WIDTH = 660 * PX,
    BAR = 13 * PX,
    LANE_MIN = 30 * PX,
    LANE_MIN_UNDER_LOAD = 22 * PX,
    LANE_MAX = 48 * PX,
    SPACE = 5 * PX,
    FOOT = 62 * PX, /* the axis, the failure and the legend */
};

static const struct {
    const char *name, *css;
    int32_t height;
} phases[PHASE_COUNT] = {
    [PHASE_UNKNOWN] = {"unknown", "bg ln", BAR},
    [PHASE_FOLLOWER] = {"follower", CSS_DIM, 3 * PX / 2},
    [PHASE_LEARNER] = {"learner", "e", 3 * PX},
    [PHASE_REMOVED] = {"removed", "bg ln", BAR},
    [PHASE_DEPOSED] = {"deposed", "pf rim", BAR},
    [PHASE_LEADER] = {"leader", "pl rim", BAR},
    [PHASE_PRE_CANDIDATE] = {"pre-candidate", "bg stands", 7 * PX},
    [PHASE_CANDIDATE] = {"candidate", "pc rim", 7 * PX},
    [PHASE_PAUSED] = {"paused", "halt", 7 * PX},
    [PHASE_DOWN] = {"down", "halt", BAR},
};

/* ---- drawing ---- */

/* For the words inside a bar over these pixels. */
static int32_t span_room(int32_t from, int32_t to)
{
    return (to - from - 4) * PX;
}

/* A bar over the pixels from..to-1. `hint` is for hovering; `words` stand inside it. */
static void draw_span(timeline *l, const char *css, int32_t from, int32_t to, int32_t y,
                      int32_t height, const char *hint, const char *words)
{
    sim_text *o = &l->sheet.body;
    sim_text_put(o, "<g>");
    svg_title(o, hint);
    svg_rect(o, css, l->left + from * PX, y + (BAR - height) / 2, (to - from) * PX, height, 0);
    if (height == BAR && small_width(words) <= span_room(from, to))
        svg_text(o, "", l->left + (from + 2) * PX, y + 10 * PX, SVG_START, words);
    sim_text_put(o, "</g>");
}

/* The row of the sections. Returns its height. */
static int32_t draw_sections(timeline *l, int32_t y)
{
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const char *title = l->pixels[from].section;
        while (to < l->pixels_n && l->pixels[to].section == title)
            to++;
        if (title)
            draw_span(l, "bg ln", from, to, y, BAR, words_join(&l->arena, title, NULL),
                      small_cut(&l->arena, title, span_room(from, to)));
    }
    return BAR + SPACE;
}

/* If the groups have no room, those that are cut off are more important than the largest. */
static const char *cut_words(timeline *l, const pixel *p, int32_t room)
{
    const char *words = p->cuts;
    if (p->cut_off && small_width(words) > room) {
        const char *names = trace_side_words(&l->arena, l->sheet.t, p->cut_off);
        words = words_join(&l->arena, names, " cut off", NULL);
        if (sim_count(p->cut_off) == l->sheet.t->header.nodes_n)
            words = "no majority";
        else if (small_width(words) > room)
            words = names;
    }
    return small_cut(&l->arena, words, room);
}

/* The row of the cuts. Returns its height. */
static int32_t draw_cuts(timeline *l, int32_t y)
{
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const pixel *p = &l->pixels[from];
        while (to < l->pixels_n && l->pixels[to].cuts == p->cuts)
            to++;
        if (p->cuts)
            draw_span(l, "cut", from, to, y, BAR, words_join(&l->arena, p->cuts, NULL),
                      cut_words(l, p, span_room(from, to)));
    }
    svg_text(&l->sheet.body, CSS_RED, SHEET_EDGE, y + 10 * PX, SVG_START, "cut");
    return BAR + SPACE;
}

/* A bar from each heal to the last retransmission, and the sentence of the longest. Returns the
 * row's height. */
static int32_t draw_silences(timeline *l, int32_t y)
{
    const pixel *longest = NULL;
    for (int32_t x = 0; x < l->pixels_n; x++) {
        const pixel *p = &l->pixels[x];
        if (!p->silence)
            continue;
        draw_span(l, "note", x, p->silence_end, y, BAR, p->silence, "waits");
        if (!longest || p->silence_us > longest->silence_us)
            longest = p;
    }
    if (!longest)
        return 0;
    svg_text(&l->sheet.body, CSS_DIM, SHEET_EDGE, y + 10 * PX, SVG_START, "TCP");
    return BAR + SPACE +
           sheet_paragraph(&l->sheet.body, &l->arena, (piece){LOOK_DIM, 0, longest->silence},
                           l->left, y + BAR, l->sheet.width - l->left - SHEET_EDGE, 4);
}

/* A bar's height is the share of its time in such periods. Returns the row's height. */
static int32_t draw_leader_periods(timeline *l, leader_gap gap, int32_t y)
{
    const bool proven = gap == LEADER_NONE;
    sim_text hint = {0};
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const trace_event *since = l->pixels[from].periods[gap].since;
        while (to < l->pixels_n && l->pixels[to].periods[gap].since == since)
            to++;
        if (!since)
            continue;
        sim_text_set(&hint, proven ? "no leader since " : "leader unknown since ");
        trace_origin_text(l->sheet.t, since->origin, &hint);
        const uint64_t length = l->pixels[from].periods[gap].length;
        draw_span(l, proven ? "ring" : "pf rim", from, to, y,
                  3 * PX + timeline_scaled(BAR - 4 * PX, length, pixel_span(l)), hint.at, "");
    }
    sim_text_free(&hint);
    svg_text(&l->sheet.body, proven ? CSS_RED : CSS_DIM, SHEET_EDGE, y + 10 * PX, SVG_START,
             proven ? "no leader" : "leader unknown");
    return BAR + SPACE;
}

static int32_t draw_period_of_logs(timeline *l, int32_t y)
{
    sim_text text = {0};
    trace_wall_text(l->sheet.t, l->wall_start, &text);
    sim_text_put(&text, " to ");
    trace_wall_text(l->sheet.t, l->wall_start + l->span, &text);
    return sheet_paragraph(&l->sheet.body, &l->arena,
                           (piece){LOOK_DIM, 0, sim_arena_keep(&l->arena, &text)}, SHEET_EDGE,
                           y - SPACE, l->sheet.width - 2 * SHEET_EDGE, 2);
}

/* Shades a server's lane for as long as it is cut off. */
static void draw_cut_off(timeline *l, sim_id id, int32_t y, int32_t height)
{
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const bool is_cut_off = sim_has(l->pixels[from].cut_off, id);
        while (to < l->pixels_n && sim_has(l->pixels[to].cut_off, id) == is_cut_off)
            to++;
        if (is_cut_off)
            svg_rect(&l->sheet.body, "ribbon", l->left + (from * PX), y, (to - from) * PX,
                     height, 0);
    }
}

static void draw_roles(timeline *l, const sample *samples, int32_t y)
{
    sim_arena *a = &l->arena;
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const sample *s = &samples[from];
        const bool has_term = s->phase == PHASE_LEADER && s->term;
        while (to < l->pixels_n && samples[to].phase == s->phase &&
               (!has_term || samples[to].term == s->term))
            to++;
        const char *term = words_join(a, "T", words_number(a, s->term), NULL);
        const char *words =
            words_join(a, phases[s->phase].name, has_term ? " " : NULL, term, NULL);
        const bool fits = small_width(words) <= span_room(from, to);
        draw_span(l, phases[s->phase].css, from, to, y, phases[s->phase].height, words,
                  fits || !has_term ? words : term);
    }
    for (int32_t x = 0; x < l->pixels_n; x++)
        if (samples[x].elected)
            svg_rect(&l->sheet.body, CSS_GREEN, l->left + x * PX, y - PX, 2 * PX, BAR + 2 * PX,
                     0);
}

static void draw_build_word(timeline *l, const char *build, int32_t x, int32_t end, int32_t bar)
{
    if (x + (3 * PX) + small_bold_width(build) <= end)
        svg_text(&l->sheet.body, CSS_BOLD, x + (3 * PX), bar - (3 * PX), SVG_START, build);
}

/* A word marks the node's build at the start, and a line with a word each change.  A word is
 * left out if the next line would cross it. */
static void draw_builds(timeline *l, sim_id id, int32_t bar)
{
    const trace *t = l->sheet.t;
    const char *build = trace_build_at(t, id, l->first->seq - 1);
    if (!build)
        return;
    int32_t x = l->left;
    for (const trace_event *e = l->first; e <= l->last; e++) {
        const char *next = e->node_id == id ? trace_build_change(t, e) : NULL;
        if (!next)
            continue;
        const int32_t end = l->left + (pixel_of(l, e) * PX);
        draw_build_word(l, build, x, end, bar);
        svg_rect(&l->sheet.body, "", end, bar - BAR, PX, 2 * BAR, 0);
        build = next;
        x = end;
    }
    draw_build_word(l, build, x, l->sheet.width, bar);
}

/* The commit index as an area of steps on the line `base`, with its last value at the right. */
static void draw_commits(timeline *l, const sample *samples, int32_t base, int32_t height)
{
    sim_text *o = &l->sheet.body;
    sim_text_put(o, "<path class=\"t1 area\" d=\"");
    enum { NO_LEVEL = -1 }; /* the area has a gap, or ends */
    for (int32_t x = 0, previous = NO_LEVEL; x <= l->pixels_n; x++) {
        const int32_t level =
            x < l->pixels_n && samples[x].has_commit
                ? timeline_scaled(height, samples[x].commit - l->lowest, l->highest - l->lowest)
                : NO_LEVEL;
        if (level == previous)
            continue;
        sim_text_char(o, previous == NO_LEVEL ? 'M' : 'H');
        svg_number(o, l->left + x * PX);
        if (previous == NO_LEVEL) {
            sim_text_char(o, ' ');
            svg_number(o, base);
        }
        sim_text_char(o, 'V');
        svg_number(o, base - length_max(level, 0));
        previous = level;
    }
    sim_text_put(o, "\"/>");
    const sample *last = &samples[l->pixels_n - 1];
    if (last->has_commit)
        svg_text(o, CSS_BLUE, l->left + l->pixels_n * PX + SPACE,
                 base + length_max(10 * PX - height, 0), SVG_START,
                 words_number(&l->arena, last->commit));
}

enum { SECOND_US = 1000000, MINUTE = 60, HOUR = 60 * MINUTE, DAY = 24 * HOUR };

static const char *clock_words(timeline *l, uint64_t local_us, uint64_t step)
{
    const bool midnight =
        local_us / SECOND_US % DAY == 0 && l->sheet.t->header.date != TRACE_DATE_NONE;
    const trace_clock_part coarse = midnight ? TRACE_DAY : TRACE_MINUTES;
    sim_text text = {0};
    trace_local_text(local_us, step / SECOND_US >= MINUTE ? coarse : TRACE_SECONDS, &text);
    if (step < SECOND_US)
        sim_text_format(&text, ".%03u", (unsigned)(local_us / 1000 % 1000));
    return sim_arena_keep(&l->arena, &text);
}

/* The distance of the axis's ticks: a round number, or on a wall clock a round time of day. */
static uint64_t tick_step(const timeline *l)
{
    enum { PIXELS_PER_TICK = 55 };
    static const uint64_t steps_s[] = {15,   30,   60,   120,   300,   600,  900,
                                       1800, 3600, 7200, 10800, 21600, 43200};
    const uint64_t ticks_max = (uint64_t)length_max(l->pixels_n / PIXELS_PER_TICK, 3);
    uint64_t step = l->wall_start ? 1000 : 1;
    if (l->wall_start && l->span / SECOND_US / 10 > ticks_max) {
        for (size_t i = 0; i < sizeof steps_s / sizeof *steps_s; i++)
            if (l->span / SECOND_US / steps_s[i] <= ticks_max)
                return steps_s[i] * SECOND_US;
        step = (uint64_t)DAY * SECOND_US;
    }
    for (int i = 0; l->span / step > ticks_max; i++) /* 1, 2, 5, 10, … */
        step = i % 3 == 1 ? step / 2 * 5 : step * 2;
    return step;
}

static const char *tick_words(timeline *l, uint64_t value, uint64_t step)
{
    if (l->wall_start)
        return clock_words(l, value, step);
    if (!l->timed)
        return words_join(&l->arena, TRACE_EVENT_SIGN, words_number(&l->arena, value), NULL);
    const bool in_seconds = step >= SECOND_US / 2;
    sim_text text = {0};
    sim_text_decimal(&text, value, in_seconds ? SECOND_US : 1000);
    sim_text_put(&text, in_seconds ? "s" : "ms");
    return sim_arena_keep(&l->arena, &text);
}

static void draw_axis(timeline *l, int32_t top, int32_t y)
{
    const uint64_t start = l->wall_start ? trace_local_us(l->sheet.t, l->wall_start) : l->start;
    const uint64_t step = tick_step(l), first = (step - start % step) % step;
    int32_t free_from = 0;
    for (uint64_t i = 0; first <= l->span && i <= (l->span - first) / step; i++) {
        const int32_t x =
            l->left + timeline_scaled(l->pixels_n - 2, first + i * step, l->span) * PX;
        const char *words = tick_words(l, start + first + i * step, step);
        const int32_t half = small_width(words) / 2 + PX;
        svg_line(&l->sheet.body, "ln half", x, top, x, y);
        if (x - half < free_from || x + half > l->sheet.width)
            continue;
        svg_text(&l->sheet.body, CSS_DIM, x, y + 10 * PX, SVG_MIDDLE, words);
        free_from = x + half + SPACE;
    }
}

static int32_t draw_failure(timeline *l, int32_t top, int32_t y)
{
    const trace_event *e = l->failure;
    const int32_t x = l->left + pixel_of(l, e) * PX;
    const char *words =
        e->kind == SIM_EVENT_VIOLATION
            ? words_join(&l->arena, "Violated: ", e->as->violation.invariant,
                         trace_violation_is_indirect(e) ? " (indirect)" : "", NULL)
            : words_join(&l->arena, "Failed: ", e->as->expect.condition, NULL);
    const bool before = x > l->sheet.width / 2;
    svg_line(&l->sheet.body, CSS_RED, x, top, x, y - SHEET_LINE);
    svg_cross(&l->sheet.body, x, y + 7 * PX, 6 * PX);
    svg_text(
        &l->sheet.body, CSS_RED, before ? x - 7 * PX : x + 7 * PX, y + 10 * PX,
        before ? SVG_END : SVG_START,
        small_bold_cut(&l->arena, words, (before ? x : l->sheet.width - x) - 2 * SHEET_EDGE));
    return SHEET_LINE;
}

typedef struct legend_place {
    int32_t x, y;
} legend_place;

/* Without a class, its sign is a cross. */
static void draw_key(timeline *l, legend_place *at, const char *css, int32_t height,
                     const char *words)
{
    const int32_t width = small_width(words) + 26 * PX;
    if (at->x + width > l->sheet.width)
        *at = (legend_place){SHEET_EDGE, at->y + BAR + 2 * PX};
    if (css)
        svg_rect(&l->sheet.body, css, at->x, at->y + (BAR - height) / 2, 14 * PX, height, 0);
    else
        svg_cross(&l->sheet.body, at->x + 10 * PX, at->y + BAR / 2, height);
    svg_text(&l->sheet.body, CSS_DIM, at->x + 18 * PX, at->y + 10 * PX, SVG_START, words);
    at->x += width;
}

/* Returns its lower edge. */
static int32_t draw_legend(timeline *l, int32_t y)
{
    legend_place at = {SHEET_EDGE, y};
    if (l->loads.has_served)
        draw_key(l, &at, CSS_BLUE, 2 * PX, "latency");
    if (l->loads.has_failed)
        draw_key(l, &at, NULL, 4 * PX, "not served");
    if (l->loads.has_outage)
        draw_key(l, &at, "t7", BAR, "outage");
    for (int i = 0; i < PHASE_COUNT; i++)
        if (l->seen[i])
            draw_key(l, &at, phases[i].css, phases[i].height, phases[i].name);
    if (l->has_groups)
        draw_key(l, &at, "ribbon", BAR, "cut off");
    if (l->has_commits)
        draw_key(l, &at, "t1 area", BAR,
                 words_join(&l->arena, "commit index ",
                            words_range(&l->arena, l->lowest, l->highest), NULL));
    return at.y + BAR + SPACE;
}

/* The part of a site's bracket beside one lane.  The first part has the site's name. */
static void draw_site(timeline *l, const sim_site *site, bool is_first, bool is_last, int32_t y,
                      int32_t lane)
{
    const int32_t x = SHEET_EDGE + l->sites_width - SPACE;
    const int32_t bar = y + lane - BAR - SPACE;
    const int32_t top = is_first ? bar - PX : y;
    const int32_t bottom = is_last ? bar + BAR + PX : y + lane;
    sim_text *o = &l->sheet.body;
    svg_open_path(o, "rim");
    svg_point(o, 'M', x + (is_first ? 3 * PX : 0), top);
    svg_point(o, 'L', x, top);
    svg_point(o, 'L', x, bottom);
    svg_point(o, 'L', x + (is_last ? 3 * PX : 0), bottom);
    sim_text_put(o, "\"/>");
    if (is_first)
        svg_text(o, CSS_DIM, SHEET_EDGE, bar + (10 * PX), SVG_START,
                 sites_label(&l->arena, l->sheet.t, site, l->sites_width - (2 * SPACE)));
}

/* The title, and the rows that are about the whole cluster.  Returns their lower edge. */
static int32_t draw_head(timeline *l)
{
    int32_t y = sheet_title(&l->sheet, &l->arena, l->sheet.t->header.title) + 2 * PX;
    if (l->wall_start)
        y += draw_period_of_logs(l, y);
    if (l->has_sections)
        y += draw_sections(l, y);
    if (l->has_cuts)
        y += draw_cuts(l, y);
    y += draw_silences(l, y);
    if (l->has_periods[LEADER_NONE])
        y += draw_leader_periods(l, LEADER_NONE, y);
    if (l->has_periods[LEADER_UNKNOWN])
        y += draw_leader_periods(l, LEADER_UNKNOWN, y);
    if (load_lanes_n(&l->loads))
        y += load_lanes_draw_faults(&l->loads, y);
    return y;
}

typedef struct page_lanes { /* how many lanes of each kind a page has, and how high each is */
    int32_t loads_n, load_height;
    int32_t servers_n, server_height;
} page_lanes;

/* Shares the height below `top` among the loads and the servers that are not drawn yet. */
static page_lanes plan_lanes(const timeline *l, int32_t top, int32_t servers_left)
{
    const int32_t loads_left = (int32_t)(load_lanes_n(&l->loads) - l->loads_drawn);
    int32_t server_min = load_lanes_n(&l->loads) ? LANE_MIN_UNDER_LOAD : LANE_MIN;
    if (l->sheet.t->header.against) /* the names of the builds stand above the bar */
        server_min = length_max(server_min, 2 * BAR + SPACE);
    int32_t room = length_max(sheet_height_max(&l->sheet) - FOOT - top, LOAD_LANE_MIN);

    /* The loads come first.  They grow only by what the servers do not need. */
    page_lanes plan = {.loads_n = length_min(loads_left, room / LOAD_LANE_MIN)};
    const int32_t share = (room - servers_left * server_min) / length_max(plan.loads_n, 1);
    plan.load_height = length_max(LOAD_LANE_MIN, length_min(LOAD_LANE_MAX, share));
    room -= plan.loads_n * plan.load_height;

    /* The servers follow the last load.  They grow only for a commit index. */
    plan.server_height = server_min;
    if (l->has_commits)
        plan.server_height = length_max(server_min, length_min(LANE_MAX, room / servers_left));
    if (plan.loads_n == loads_left)
        plan.servers_n = length_min(servers_left, room / plan.server_height);
    return plan;
}

/* `above` and `below` are the servers of the neighboring lanes, or 0.  `below` may be on the
 * next page. */
static void draw_server(timeline *l, sim_id id, sim_id above, sim_id below, int32_t y,
                        int32_t lane)
{
    sim_text *o = &l->sheet.body;
    const int32_t bar = y + lane - BAR - SPACE;
    const int32_t x = SHEET_EDGE + l->sites_width;
    sim_text_put(o, "<g");
    svg_attribute(o, "data-node", l->sheet.t->names[id]);
    sim_text_char(o, '>');
    svg_text(o, CSS_BOLD, x, bar + 10 * PX, SVG_START,
             small_bold_cut(&l->arena, l->sheet.t->names[id], l->left - x - SPACE));
    const sim_site *site = sim_site_of(&l->sheet.t->sites, id);
    if (site)
        draw_site(l, site, /*is_first=*/!sim_has(site->nodes, above),
                  /*is_last=*/!sim_has(site->nodes, below), y, lane);
    draw_cut_off(l, id, y, lane - PX);
    draw_roles(l, l->samples[id], bar);
    draw_commits(l, l->samples[id], bar - PX, lane - BAR - SPACE - 2 * PX);
    draw_builds(l, id, bar);
    sim_text_put(o, "</g>\n");
}

/* Draws as many of the clients and servers as fit a page, and returns the other servers. */
static sim_set draw_page(timeline *l, sim_set servers)
{
    const int32_t top = draw_head(l);
    const page_lanes plan = plan_lanes(l, top, (int32_t)sim_count(servers));
    const int32_t servers_top = top + plan.loads_n * plan.load_height;
    const int32_t bottom = servers_top + plan.servers_n * plan.server_height;
    draw_axis(l, top, bottom);
    for (int32_t y = top; y < servers_top; y += plan.load_height)
        load_lane_draw(&l->loads, l->loads_drawn++, y, plan.load_height);
    sim_id above = 0;
    for (int32_t y = servers_top; y < bottom; y += plan.server_height) {
        const sim_id id = sheet_first_node(&l->sheet, servers);
        servers &= ~sim_one(id);
        draw_server(l, id, above, sheet_first_node(&l->sheet, servers), y, plan.server_height);
        above = id;
    }
    load_lanes_draw_edges(&l->loads, servers_top - SPACE, bottom);
    int32_t y = bottom + SHEET_LINE;
    if (l->failure)
        y += draw_failure(l, top, y);
    l->sheet.height = draw_legend(l, y + SPACE);
    return servers;
}

/* Logs without stamps still get rising times in their recording, which only keep the order. */
static bool has_real_times(const trace *t)
{
    if (!t->imported || t->header.date != TRACE_DATE_NONE)
        return true;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (e->origin && e->origin->wall_us)
            return true;
    return false;
}

/* A load goes on after the last event, if no node is left to answer it. */
static void find_axis(timeline *l)
{
    const trace *t = l->sheet.t;
    uint64_t end_us = l->last->at_us;
    trace_outages_find(t, t->events_n, &l->loads.outages);
    if (load_lanes_n(&l->loads) && l->last->seq == t->events_n)
        end_us = trace_end_us(t);
    l->timed = end_us > l->first->at_us && has_real_times(t);
    l->start = l->timed ? l->first->at_us : l->first->seq;
    l->span = (l->timed ? end_us : l->last->seq) - l->start;
    if (!l->timed) {
        trace_outages_free(&l->loads.outages);
        l->loads.outages = (trace_outages){0};
    }
}

/* The axis gets the width between the names at the left and the scales at the right. */
static void place_axis(timeline *l, uint64_t commit_max)
{
    for (uint32_t i = 0; i < l->sheet.t->sites.n; i++) {
        const int32_t name = small_width(l->sheet.t->sites.at[i].name) + (2 * SPACE);
        l->sites_width = length_max(l->sites_width, length_min(name, l->sheet.width / 6));
    }
    int32_t names =
        length_max(l->sites_width + sheet_names_width(&l->sheet),
                   (l->sheet.t->imported ? 82 : 20) * PX); /* for "leader unknown", or "cut" */
    int32_t scale = small_bold_width(words_number(&l->arena, commit_max));
    for (size_t i = 0; i < load_lanes_n(&l->loads); i++) {
        const int32_t name = small_bold_width(load_lane_name(&l->loads, i));
        names = length_max(length_max(names, 32 * PX), length_min(name, l->sheet.width / 4));
        scale = length_max(scale, LOAD_SCALE_WIDTH);
    }
    l->left = SHEET_EDGE + names + SPACE;
    l->pixels_n = length_max((l->sheet.width - l->left - SPACE - scale - SHEET_EDGE) / PX, 3);
    l->loads = (load_lanes){&l->sheet, &l->arena, l->loads.outages,         l->start,
                            l->span,   l->left,   .pixels = l->pixels_n - 2};
}

bool trace_export_timeline(const trace *t, const trace_picture_options *options,
                           trace_files files)
{
    static const trace_picture_options usual = {0};
    timeline l = {
        .sheet = {t, options ? options : &usual, "timeline", .small = true, .enlarged = true},
        .lowest = UINT64_MAX};
    uint64_t commit_max = 0;
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        commit_max = sim_max(commit_max, e->delta->commit);
        if (!sheet_selects(&l.sheet, e))
            continue;
        if (!l.first)
            l.first = e;
        l.last = e;
    }
    if (!l.first)
        return true;
    l.sheet.width = sheet_width(&l.sheet, TIMELINE_WIDTH);
    find_axis(&l);
    place_axis(&l, commit_max);
    l.pixels = sim_arena_take(&l.arena, (size_t)l.pixels_n * sizeof(pixel));
    if (t->imported) {
        timeline_read_history(&l);
        /* Sections follow each other on the axis, whatever their wall clocks say. */
        if (l.timed && l.first->section == l.last->section)
            l.wall_start = timeline_wall_clock_at_start(&l);
    }
    trace_commits_find(t, &l.commits);
    timeline_take_samples(&l);
    trace_commits_free(&l.commits);
    bool good = true;
    uint32_t pages = 0;
    for (sim_set servers = sheet_servers(&l.sheet); servers && good;) {
        servers = draw_page(&l, servers);
        good = sheet_write(&l.sheet, files, words_number(&l.arena, ++pages));
    }
    trace_outages_free(&l.loads.outages);
    sim_arena_free(&l.arena);
    return good;
}
