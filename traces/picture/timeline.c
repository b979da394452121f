/* timeline.c - each server's role and commit index over time, below the lanes of the clients
 * (timeline_loads.h).
 *
 * The run is sampled once for each pixel, so the size of the picture does not depend on its
 * length. A pixel shows the most notable role within it, which keeps short elections visible.
 */
#include "traces/model/builds.h"
#include "traces/model/commits.h"
#include "traces/model/connection_words.h"
#include "traces/model/majorities.h"
#include "traces/model/server_logs/leader_history.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/cuts.h"
#include "traces/picture/site_words.h"
#include "traces/picture/timeline_loads.h"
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

typedef enum phase { /* from the least to the most notable */
                     PHASE_UNKNOWN,
                     PHASE_FOLLOWER,
                     PHASE_LEARNER,
                     PHASE_REMOVED,
                     PHASE_DEPOSED, /* by its own log it still leads */
                     PHASE_LEADER,
                     PHASE_PRE_CANDIDATE,
                     PHASE_CANDIDATE,
                     PHASE_PAUSED,
                     PHASE_DOWN,
                     PHASE_COUNT
} phase;

static const struct {
    const char *name, *css;
    int32_t height;
} phases[PHASE_COUNT] = {
    [PHASE_UNKNOWN] = {"unknown", "bg ln", BAR},
    [PHASE_FOLLOWER] = {"follower", "d", 15},
    [PHASE_LEARNER] = {"learner", "e", 3 * PX},
    [PHASE_REMOVED] = {"removed", "bg ln", BAR},
    [PHASE_DEPOSED] = {"deposed", "pf rim", BAR},
    [PHASE_LEADER] = {"leader", "pl rim", BAR},
    [PHASE_PRE_CANDIDATE] = {"pre-candidate", "bg stands", 7 * PX},
    [PHASE_CANDIDATE] = {"candidate", "pc rim", 7 * PX},
    [PHASE_PAUSED] = {"paused", "halt", 7 * PX},
    [PHASE_DOWN] = {"down", "halt", BAR},
};

typedef struct sample {
    phase phase;
    uint64_t term, commit;
    bool has_commit;
    bool elected; /* it gets a mark, because a leadership can be shorter than a pixel */
} sample;

typedef struct pixel {
    const char *section, *cuts; /* NULL: none */
    sim_set cut_off;            /* in a group without a majority */
    struct {
        uint64_t length;          /* on the axis */
        const trace_event *since; /* the beginning of such a period, or NULL */
    } periods[2];                 /* with an unknown leader, and provably without one */
    const char *silence;          /* explains the longest one after a heal in this pixel */
    sim_us silence_us;
    int32_t silence_end; /* a pixel */
} pixel;

typedef struct lane_change { /* at an event: what a server's own role does not show */
    sim_set reported;        /* lead from here on, according to others */
    sim_set deposed;         /* lead no more */
    sim_set unclear;         /* may or may not lead from here on */
} lane_change;

typedef struct timeline {
    sheet sheet;
    sim_arena arena;
    const trace_event *first, *last, *failure;
    bool timed;               /* false: no time passes, so the axis counts events */
    uint64_t start, span;     /* of the axis */
    uint64_t lowest, highest; /* commit index */
    int32_t left, pixels_n;
    int32_t sites_width; /* left of the names of the nodes */
    pixel *pixels;
    trace_commits commits;
    sim_set removed;                    /* at the event that is being sampled */
    const server_cuts *cuts;            /* likewise */
    sample *samples[SIM_NODES_MAX + 1]; /* by server and pixel */
    bool seen[PHASE_COUNT], has_cuts, has_groups, has_sections, has_commits;
    load_lanes loads;
    size_t loads_drawn; /* on the pages so far */
    /* The rest is for a recording that was imported from logs. */
    uint64_t wall_start;  /* 0: the axis has no wall clock */
    lane_change *changes; /* by seq */
    lane_change lanes;    /* in force at the event that is being sampled */
    bool has_periods[2];
} timeline;

static uint64_t position_of(const timeline *l, const trace_event *e)
{
    return (l->timed ? e->at_us : e->seq) - l->start;
}

/* The last pixel is left for the final state. */
static int32_t pixel_of(const timeline *l, const trace_event *e)
{
    return timeline_scaled(l->pixels_n - 2, position_of(l, e), l->span);
}

static uint64_t pixel_span(const timeline *l)
{
    return l->span / (uint64_t)length_max(l->pixels_n - 2, 1) + 1;
}

/* ---- imported logs ---- */

static void add_period(timeline *l, const trace_period *p)
{
    const trace_event *from = p->from > l->first ? p->from : l->first;
    const trace_event *to = p->until < l->last ? p->until : l->last;
    if (from > to)
        return;
    const bool to_the_end = p->open && to == l->last;
    const uint64_t length = position_of(l, to) - position_of(l, from);
    for (int32_t x = pixel_of(l, from), last = pixel_of(l, to) + to_the_end; x <= last; x++) {
        l->pixels[x].periods[p->proven].since = p->from;
        l->pixels[x].periods[p->proven].length += to_the_end ? pixel_span(l) : length;
    }
    l->has_periods[p->proven] = true;
}

/* A killed leader logs nothing until it restarts, if it ever does. Returns the event from which
 * the leader is unknown although its own log still says that it leads, or NULL. *period moves
 * on, so the leaderships come in order. */
static const trace_event *silent_from(const trace_leader_history *h, size_t *period,
                                      const trace_leadership *led)
{
    const trace_event *seen = led->last_seen > led->shown ? led->last_seen : led->shown;
    if (led->resigned && led->resigned->kind != SIM_EVENT_RESTART)
        return NULL;
    while (*period < h->periods_n && h->periods[*period].from < seen)
        ++*period;
    const trace_event *from = *period < h->periods_n ? h->periods[*period].from : NULL;
    return from && from->section == seen->section && (!led->ended || from < led->ended) ? from
                                                                                        : NULL;
}

static void read_history(timeline *l)
{
    const trace *t = l->sheet.t;
    trace_leader_history history = trace_leader_history_of(t, t->events_n);
    l->changes = sim_arena_take(&l->arena, ((size_t)t->events_n + 1) * sizeof *l->changes);
    for (size_t i = 0; i < history.periods_n; i++)
        add_period(l, &history.periods[i]);
    for (size_t i = 0, period = 0; i < history.leaderships_n; i++) {
        const trace_leadership *led = &history.leaderships[i];
        const sim_set leader = sim_one(led->leader);
        l->changes[led->began->seq].reported |= led->indirect ? leader : 0;
        const trace_event *silent = led->indirect ? NULL : silent_from(&history, &period, led);
        if (silent)
            l->changes[silent->seq].unclear |= leader;
        if (!led->ended)
            continue;
        lane_change *end = &l->changes[led->ended->seq];
        const bool has_own_end = led->resigned && !trace_witness(led->resigned) &&
                                 led->resigned->kind != SIM_EVENT_RESTART;
        if (led->may_continue || led->indirect || silent)
            end->unclear |= has_own_end ? 0 : leader;
        else
            end->deposed |= leader;
    }
    trace_leader_history_free(&history);
}

static void follow_lanes(timeline *l, const trace_event *e)
{
    if (!l->changes)
        return;
    const lane_change *change = &l->changes[e->seq];
    const sim_set ended = change->deposed | change->unclear;
    sim_set kept = e->kind == SIM_EVENT_SECTION ? 0 : ~(change->reported | ended);
    kept &=
        e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_RESTART ? ~sim_one(e->node_id) : kept;
    l->lanes = (lane_change){(l->lanes.reported & kept) | (change->reported & ~ended),
                             (l->lanes.deposed & kept) | change->deposed,
                             (l->lanes.unclear & kept) | change->unclear};
}

/* By the clock that most events have (Boyer and Moore's majority vote). */
static uint64_t wall_clock_at_start(const timeline *l)
{
    uint64_t winner = 0, lead = 0;
    for (const trace_event *e = l->first; e <= l->last; e++) {
        if (e->origin->wall_us <= position_of(l, e))
            continue;
        const uint64_t start = e->origin->wall_us - position_of(l, e);
        winner = lead ? winner : start;
        lead = start == winner ? lead + 1 : lead - 1;
    }
    return winner;
}

/* ---- sampling ---- */

static sample sample_of(const trace_node *n)
{
    static const phase of_role[LOOK_COUNT] = {[LOOK_FOLLOWER] = PHASE_FOLLOWER,
                                              [LOOK_PRE_CANDIDATE] = PHASE_PRE_CANDIDATE,
                                              [LOOK_CANDIDATE] = PHASE_CANDIDATE,
                                              [LOOK_LEADER] = PHASE_LEADER,
                                              [LOOK_LEARNER] = PHASE_LEARNER};
    sample s = {of_role[look_of_role(n->role_id)], n->unknown & SIM_STATE_TERM ? 0 : n->term,
                n->commit, !n->crashed && !(n->unknown & SIM_STATE_COMMIT), false};
    if (n->crashed || n->paused)
        s.phase = n->crashed ? PHASE_DOWN : PHASE_PAUSED;
    else if (n->role_id == TRACE_ROLE_UNKNOWN)
        s.phase = PHASE_UNKNOWN;
    return s;
}

static void add_sample(timeline *l, sim_id id, int32_t x, const trace_node *nodes)
{
    sample now = sample_of(&nodes[id - 1]), *to = &l->samples[id][x];
    if (now.phase == PHASE_UNKNOWN && sim_has(l->lanes.reported, id))
        now.phase = PHASE_LEADER;
    else if (now.phase == PHASE_LEADER && sim_has(l->lanes.unclear, id))
        now.phase = PHASE_UNKNOWN;
    else if (now.phase == PHASE_LEADER && sim_has(l->lanes.deposed, id))
        now.phase = PHASE_DEPOSED;
    else if (now.phase <= PHASE_LEARNER && sim_has(l->removed, id))
        now.phase = PHASE_REMOVED;
    now.elected = to->elected;
    if (now.phase >= to->phase)
        *to = now;
    to->commit = now.commit;
    to->has_commit = now.has_commit;
    l->seen[to->phase] = true;
    l->has_commits |= now.has_commit;
    l->lowest = now.has_commit && now.commit < l->lowest ? now.commit : l->lowest;
    l->highest = now.has_commit && now.commit > l->highest ? now.commit : l->highest;
}

/* The members are those of the node that has committed most. */
static sim_set without_majority(const trace_model *model, const server_cuts *cuts)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    const trace_node *newest = nodes;
    for (uint32_t i = 1; i < n; i++)
        newest = nodes[i].commit > newest->commit ? &nodes[i] : newest;
    const sim_membership members = newest->members.voters
                                       ? newest->members
                                       : (sim_membership){.voters = sim_first_nodes(n)};
    sim_set found = 0;
    for (sim_id id = 0; cuts && (id = sim_next(sim_first_nodes(n), id));)
        found |= trace_lacking_quorum(&members, cuts[id].group, false).voters ? sim_one(id) : 0;
    return found;
}

static void take_groups(timeline *l, const trace_model *model, pixel *now)
{
    now->cut_off = without_majority(model, l->cuts);
    l->has_groups |= now->cut_off != 0;
}

static void take_cuts(timeline *l, const trace_model *model, pixel *now)
{
    l->cuts = trace_cuts_of(&l->arena, model);
    now->cuts = l->cuts ? trace_cuts_words(&l->arena, l->sheet.t, l->cuts) : NULL;
    l->has_cuts |= l->cuts != NULL;
    take_groups(l, model, now);
}

static void take_silence(timeline *l, const trace_model *model, const trace_event *e)
{
    sim_text text = {0};
    const sim_us until = l->timed ? trace_put_silence_after(model, e, 0, &text) : 0;
    pixel *p = &l->pixels[pixel_of(l, e)];
    if (until > l->start && until > e->at_us + p->silence_us) {
        const uint64_t end = until - l->start < l->span ? until - l->start : l->span;
        p->silence = words_join(&l->arena, text.at, NULL);
        p->silence_us = until - e->at_us;
        p->silence_end = timeline_scaled(l->pixels_n - 2, end, l->span) + 1;
    }
    sim_text_free(&text);
}

static void take_samples(timeline *l)
{
    trace_model *model = trace_model_new(l->sheet.t);
    trace_model_seek(model, l->first->seq - 1);
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        l->samples[id] = sim_arena_take(&l->arena, (size_t)l->pixels_n * sizeof(sample));
    pixel now = {0};
    take_cuts(l, model, &now);
    l->removed = trace_commits_removed(&l->commits, l->first->seq - 1);
    const trace_event *e = l->sheet.t->events;
    while (e < l->first)
        follow_lanes(l, e++);
    for (int32_t x = 0; x < l->pixels_n; x++) {
        l->pixels[x].section = now.section;
        l->pixels[x].cuts = now.cuts;
        l->pixels[x].cut_off = now.cut_off;
        for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
            add_sample(l, id, x, nodes);
        for (; e <= l->last && pixel_of(l, e) <= x; e++) {
            trace_model_step(model);
            follow_lanes(l, e);
            take_silence(l, model, e);
            l->removed = trace_commits_removed(&l->commits, e->seq);
            for (sim_id id = 0; l->changes && (id = sim_next(l->changes[e->seq].reported, id));)
                l->samples[id][x].elected = true;
            if (e->node_id)
                add_sample(l, e->node_id, x, nodes);
            if (e->node_id && e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
                l->samples[e->node_id][x].elected = true;
            if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
                take_cuts(l, model, &now);
            if (e->kind == SIM_EVENT_CONFIG)
                take_groups(l, model, &now);
            if (e->kind == SIM_EVENT_PARTITION) {
                l->pixels[x].cuts = now.cuts;
                l->pixels[x].cut_off = now.cut_off;
            }
            if (e->kind == SIM_EVENT_SECTION)
                l->pixels[x].section = now.section = e->as->section.title;
            l->has_sections |= e->section > 1 && now.section;
            if (!l->failure && trace_is_failure(e))
                l->failure = e;
        }
    }
    trace_model_free(model);
}

/* ---- drawing ---- */

/* A bar over the pixels from..to-1. `hint` is for hovering; `words` stand inside it. */
static void draw_span(timeline *l, const char *css, int32_t from, int32_t to, int32_t y,
                      int32_t height, const char *hint, const char *words)
{
    sim_text *o = &l->sheet.body;
    sim_text_put(o, "<g>");
    svg_title(o, hint);
    svg_rect(o, css, l->left + from * PX, y + (BAR - height) / 2, (to - from) * PX, height, 0);
    if (height == BAR && words_width(words, 10, false) <= (to - from - 4) * PX)
        svg_text(o, "", l->left + (from + 2) * PX, y + 10 * PX, SVG_START, words);
    sim_text_put(o, "</g>");
}

static const char *text_at(const timeline *l, int32_t x, bool cuts)
{
    return cuts ? l->pixels[x].cuts : l->pixels[x].section;
}

/* If the groups have no room, those that are cut off are more important than the largest. */
static const char *period_words(timeline *l, int32_t from, int32_t to, bool cuts)
{
    const int32_t room = (to - from - 4) * PX;
    const char *words = text_at(l, from, cuts);
    if (cuts && l->pixels[from].cut_off && words_width(words, 10, false) > room) {
        const char *names = trace_side_words(&l->arena, l->sheet.t, l->pixels[from].cut_off);
        if (sim_count(l->pixels[from].cut_off) == l->sheet.t->header.nodes_n)
            return words_cut(&l->arena, "no majority", room, 10, false);
        words = words_join(&l->arena, names, " cut off", NULL);
        words = words_width(words, 10, false) > room ? names : words;
    }
    return words_cut(&l->arena, words, room, 10, false);
}

/* The row of the sections or of the cuts. Returns its height. */
static int32_t draw_periods(timeline *l, bool cuts, int32_t y)
{
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const char *text = text_at(l, from, cuts);
        while (to < l->pixels_n && text_at(l, to, cuts) == text)
            to++;
        if (text)
            draw_span(l, cuts ? "cut" : "bg ln", from, to, y, BAR,
                      words_join(&l->arena, text, NULL), period_words(l, from, to, cuts));
    }
    if (cuts)
        svg_text(&l->sheet.body, "r", SHEET_EDGE, y + 10 * PX, SVG_START, "cut");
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
        longest = longest && longest->silence_us >= p->silence_us ? longest : p;
    }
    if (!longest)
        return 0;
    svg_text(&l->sheet.body, "d", SHEET_EDGE, y + 10 * PX, SVG_START, "TCP");
    return BAR + SPACE +
           sheet_paragraph(&l->sheet.body, &l->arena, (piece){LOOK_DIM, 0, longest->silence},
                           l->left, y + BAR, l->sheet.width - l->left - SHEET_EDGE, 4);
}

/* A bar's height is the share of its time in such periods. Returns the row's height. */
static int32_t draw_leader_periods(timeline *l, bool proven, int32_t y)
{
    sim_text hint = {0};
    for (int32_t from = 0, to = 0; from < l->pixels_n; from = to) {
        const trace_event *since = l->pixels[from].periods[proven].since;
        while (to < l->pixels_n && l->pixels[to].periods[proven].since == since)
            to++;
        if (!since)
            continue;
        sim_text_set(&hint, proven ? "no leader since " : "leader unknown since ");
        trace_origin_text(l->sheet.t, since->origin, &hint);
        const uint64_t length = l->pixels[from].periods[proven].length;
        draw_span(l, proven ? "ring" : "pf rim", from, to, y,
                  3 * PX + timeline_scaled(BAR - 4 * PX, length, pixel_span(l)), hint.at, "");
    }
    sim_text_free(&hint);
    svg_text(&l->sheet.body, proven ? "r" : "d", SHEET_EDGE, y + 10 * PX, SVG_START,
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
        const bool fits = words_width(words, 10, false) <= (to - from - 4) * PX;
        draw_span(l, phases[s->phase].css, from, to, y, phases[s->phase].height, words,
                  fits || !has_term ? words : term);
    }
    for (int32_t x = 0; x < l->pixels_n; x++)
        if (samples[x].elected)
            svg_rect(&l->sheet.body, "g", l->left + x * PX, y - PX, 2 * PX, BAR + 2 * PX, 0);
}

/* A word marks the node's build at the start, and a line with a word each change.  A word is
 * left out if the next line would cross it. */
static void draw_builds(timeline *l, sim_id id, int32_t bar)
{
    const trace *t = l->sheet.t;
    const char *build = trace_build_at(t, id, l->first->seq - 1);
    int32_t x = l->left;
    for (const trace_event *e = l->first; build && e <= l->last + 1; e++) {
        const bool is_end = e > l->last;
        const char *next = is_end || e->node_id != id ? NULL : trace_build_change(t, e);
        if (!next && !is_end)
            continue;
        const int32_t end = is_end ? l->sheet.width : l->left + (pixel_of(l, e) * PX);
        if (x + (3 * PX) + words_width(build, 10, true) <= end)
            svg_text(&l->sheet.body, "b", x + (3 * PX), bar - (3 * PX), SVG_START, build);
        if (next)
            svg_rect(&l->sheet.body, "", end, bar - BAR, PX, 2 * BAR, 0);
        build = next;
        x = end;
    }
}

static void draw_commits(timeline *l, const sample *samples, int32_t base, int32_t height)
{
    sim_text *o = &l->sheet.body;
    sim_text_put(o, "<path class=\"t1 area\" d=\"");
    for (int32_t x = 0, previous = -1; x <= l->pixels_n; x++) {
        const int32_t level =
            x < l->pixels_n && samples[x].has_commit
                ? timeline_scaled(height, samples[x].commit - l->lowest, l->highest - l->lowest)
                : -1;
        if (level == previous)
            continue;
        sim_text_char(o, previous < 0 ? 'M' : 'H');
        svg_number(o, l->left + x * PX);
        if (previous < 0) {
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
        svg_text(o, "a", l->left + l->pixels_n * PX + SPACE,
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

static uint64_t tick_step(const timeline *l)
{
    static const uint64_t clock_steps[] = {15,   30,   60,   120,   300,   600,  900,
                                           1800, 3600, 7200, 10800, 21600, 43200};
    const uint64_t ticks_max = (uint64_t)length_max(l->pixels_n / 55, 3);
    uint64_t step = l->wall_start ? 1000 : 1;
    if (l->wall_start && l->span / SECOND_US / 10 > ticks_max) {
        for (size_t i = 0; i < sizeof clock_steps / sizeof *clock_steps; i++)
            if (l->span / SECOND_US / clock_steps[i] <= ticks_max)
                return clock_steps[i] * SECOND_US;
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
    const bool seconds = step >= 500000;
    sim_text text = sim_text_of(l->timed ? "" : TRACE_EVENT_SIGN);
    sim_text_decimal(&text, value, l->timed ? seconds ? 1000000 : 1000 : 1);
    if (l->timed)
        sim_text_put(&text, seconds ? "s" : "ms");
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
        const int32_t half = words_width(words, 10, false) / 2 + PX;
        svg_line(&l->sheet.body, "ln half", x, top, x, y);
        if (x - half < free_from || x + half > l->sheet.width)
            continue;
        svg_text(&l->sheet.body, "d", x, y + 10 * PX, SVG_MIDDLE, words);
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
    svg_line(&l->sheet.body, "r", x, top, x, y - SHEET_LINE);
    svg_cross(&l->sheet.body, x, y + 7 * PX, 6 * PX);
    svg_text(&l->sheet.body, "r", before ? x - 7 * PX : x + 7 * PX, y + 10 * PX,
             before ? SVG_END : SVG_START,
             words_cut(&l->arena, words, (before ? x : l->sheet.width - x) - 2 * SHEET_EDGE, 10,
                       true));
    return SHEET_LINE;
}

typedef struct legend_place {
    int32_t x, y;
} legend_place;

/* Without a class, its sign is a cross. */
static void draw_key(timeline *l, legend_place *at, const char *css, int32_t height,
                     const char *words)
{
    const int32_t width = words_width(words, 10, false) + 26 * PX;
    if (at->x + width > l->sheet.width)
        *at = (legend_place){SHEET_EDGE, at->y + BAR + 2 * PX};
    if (css)
        svg_rect(&l->sheet.body, css, at->x, at->y + (BAR - height) / 2, 14 * PX, height, 0);
    else
        svg_cross(&l->sheet.body, at->x + 10 * PX, at->y + BAR / 2, height);
    svg_text(&l->sheet.body, "d", at->x + 18 * PX, at->y + 10 * PX, SVG_START, words);
    at->x += width;
}

/* Returns its lower edge. */
static int32_t draw_legend(timeline *l, int32_t y)
{
    legend_place at = {SHEET_EDGE, y};
    if (l->loads.has_served)
        draw_key(l, &at, "a", 2 * PX, "latency");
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
        svg_text(o, "d", SHEET_EDGE, bar + (10 * PX), SVG_START,
                 sites_label(&l->arena, l->sheet.t, site, l->sites_width - (2 * SPACE)));
}

/* Draws as many of the clients and servers as fit a page, and returns the other servers. */
static sim_set draw_page(timeline *l, sim_set servers)
{
    sim_text *o = &l->sheet.body;
    int32_t y = sheet_title(&l->sheet, &l->arena, l->sheet.t->header.title) + 2 * PX;
    y += l->wall_start ? draw_period_of_logs(l, y) : 0;
    y += l->has_sections ? draw_periods(l, false, y) : 0;
    y += l->has_cuts ? draw_periods(l, true, y) : 0;
    y += draw_silences(l, y);
    y += l->has_periods[true] ? draw_leader_periods(l, true, y) : 0;
    y += l->has_periods[false] ? draw_leader_periods(l, false, y) : 0;
    y += load_lanes_n(&l->loads) ? load_lanes_draw_faults(&l->loads, y) : 0;
    const int32_t top = y, n = (int32_t)sim_count(servers);
    const int32_t least = length_max(load_lanes_n(&l->loads) ? LANE_MIN_UNDER_LOAD : LANE_MIN,
                                     l->sheet.t->header.against ? 2 * BAR + SPACE : 0);
    int32_t room = length_max(sheet_height_max(&l->sheet) - FOOT - top, LOAD_LANE_MIN);
    const int32_t loads =
        length_min((int32_t)(load_lanes_n(&l->loads) - l->loads_drawn), room / LOAD_LANE_MIN);
    const int32_t load_lane = length_max(
        LOAD_LANE_MIN, length_min(LOAD_LANE_MAX, (room - n * least) / length_max(loads, 1)));
    room -= loads * load_lane;
    const int32_t lane = length_max(least, length_min(l->has_commits ? LANE_MAX : 0, room / n));
    const bool has_servers = l->loads_drawn + (size_t)loads == load_lanes_n(&l->loads);
    const int32_t middle = top + loads * load_lane;
    const int32_t bottom = middle + (has_servers ? length_min(n, room / lane) * lane : 0);
    draw_axis(l, top, bottom);
    for (; y < middle; y += load_lane)
        load_lane_draw(&l->loads, l->loads_drawn++, y, load_lane);
    const sim_site *above = NULL;
    for (sim_id id; y < bottom && (id = sheet_first_node(&l->sheet, servers)); y += lane) {
        const int32_t bar = y + lane - BAR - SPACE;
        servers &= ~sim_one(id);
        sim_text_put(o, "<g");
        svg_attribute(o, "data-node", l->sheet.t->names[id]);
        sim_text_char(o, '>');
        const int32_t x = SHEET_EDGE + l->sites_width;
        svg_text(o, "b", x, bar + 10 * PX, SVG_START,
                 words_cut(&l->arena, l->sheet.t->names[id], l->left - x - SPACE, 10, true));
        const sim_site *site = sim_site_of(&l->sheet.t->sites, id);
        if (site)
            draw_site(l, site, site != above,
                      !sim_has(site->nodes, sheet_first_node(&l->sheet, servers)), y, lane);
        above = site;
        draw_cut_off(l, id, y, lane - PX);
        draw_roles(l, l->samples[id], bar);
        draw_commits(l, l->samples[id], bar - PX, lane - BAR - SPACE - 2 * PX);
        draw_builds(l, id, bar);
        sim_text_put(o, "</g>\n");
    }
    load_lanes_draw_edges(&l->loads, middle - SPACE, bottom);
    y += SHEET_LINE;
    y += l->failure ? draw_failure(l, top, y) : 0;
    l->sheet.height = draw_legend(l, y + SPACE);
    return servers;
}

/* A load goes on after the last event, if no node is left to answer it. */
static void find_axis(timeline *l)
{
    const trace *t = l->sheet.t;
    uint64_t end_us = l->last->at_us;
    trace_outages_find(t, t->events_n, &l->loads.outages);
    if (load_lanes_n(&l->loads) && l->last->seq == t->events_n)
        end_us = trace_end_us(t);
    l->timed = end_us > l->first->at_us;
    l->start = l->timed ? l->first->at_us : l->first->seq;
    l->span = (l->timed ? end_us : l->last->seq) - l->start;
    if (!l->timed) {
        trace_outages_free(&l->loads.outages);
        l->loads.outages = (trace_outages){0};
    }
}

static void place_axis(timeline *l, uint64_t commit_max)
{
    for (uint32_t i = 0; i < l->sheet.t->sites.n; i++) {
        const int32_t name = words_width(l->sheet.t->sites.at[i].name, 10, false) + (2 * SPACE);
        l->sites_width = length_max(l->sites_width, length_min(name, l->sheet.width / 6));
    }
    int32_t names = length_max(l->sites_width + sheet_names_width(&l->sheet),
                               (l->sheet.t->imported ? 82 : 20) * PX);
    int32_t scale = words_width(words_number(&l->arena, commit_max), 10, true);
    for (size_t i = 0; i < load_lanes_n(&l->loads); i++) {
        const int32_t name = words_width(load_lane_name(&l->loads, i), 10, true);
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
        commit_max = e->delta->commit > commit_max ? e->delta->commit : commit_max;
        l.last = sheet_selects(&l.sheet, e) ? e : l.last;
        l.first = l.first ? l.first : l.last;
    }
    if (!l.first)
        return true;
    l.sheet.width = sheet_width(&l.sheet, TIMELINE_WIDTH);
    find_axis(&l);
    place_axis(&l, commit_max);
    l.pixels = sim_arena_take(&l.arena, (size_t)l.pixels_n * sizeof(pixel));
    if (t->imported) {
        read_history(&l);
        /* Sections follow each other on the axis, whatever their wall clocks say. */
        if (l.timed && l.first->section == l.last->section)
            l.wall_start = wall_clock_at_start(&l);
    }
    trace_commits_find(t, &l.commits);
    take_samples(&l);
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
