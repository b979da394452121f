/* effects.c - keeps the watches of a run, and finds its idle lines (see effects.h). */
#include "scenarios/lang/effects/effects.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"

#include <string.h>

enum {
    OPEN_WATCHES_MAX = 256, /* more would only slow down a long loop in which no round acts */
    OPEN_ROUNDS_MAX = 32,   /* of requests; older ones are reviewed only when the run ends */
    LISTED_MAX = 64,
};

/* A line as it is written, with all its rounds.  Each call of a definition has its own.  A
 * *part* of a line must act by itself: that for one round, or for one node. */
typedef struct lang_watched_line {
    uint64_t key;
    const lang_step *first; /* NULL for a line of the set-up */
    const lang_line *written;
    const struct lang_watched_line *whole; /* of a part; else NULL */
    bool has_acted, has_rounds_left;
    bool is_postponed;   /* see OPEN_ROUNDS_MAX */
    lang_watch *watches; /* the newest first */
    uint32_t open_n;
    lang_miss wrong; /* see lang_note_wrong_line(); zero if it is not */
    scenario_idleness idleness;
    struct lang_watched_line *next_open;
} lang_watched_line;

typedef struct lang_effects {
    sim_map places; /* by key: 1 + the place among `lines` */
    lang_watched_line **lines;
    size_t lines_n, lines_capacity;
    lang_watched_line *open; /* those with open watches */
} lang_effects;

static uint64_t mix_line(uint64_t hash, const scenario *s, const lang_line *line)
{
    return sim_hash_mix(sim_hash_mix(hash, (uint64_t)(line->file - s->files)), line->number);
}

static uint64_t key_of(const scenario *s, const lang_line *line, const lang_frame *frame)
{
    uint64_t hash = mix_line(1, s, line);
    for (; frame; frame = frame->up)
        if (frame->kind == LANG_IN_DEFINE)
            hash = mix_line(hash, s, frame->line);
    return sim_hash_final(hash) | 1;
}

static lang_watched_line *find_line(const lang_effects *e, uint64_t key)
{
    const sim_map_item *place = sim_map_find(&e->places, key);
    return place ? e->lines[place->value - 1] : NULL;
}

static lang_watched_line *find_or_add_line(lang_run *r, lang_watched_line like)
{
    sim_arena *arena = sim_memory(r->t);
    if (!r->effects) {
        r->effects = sim_arena_take(arena, sizeof *r->effects);
        r->effects->places.item_bytes = sizeof(sim_map_item);
    }
    lang_effects *e = r->effects;
    lang_watched_line *line = find_line(e, like.key);
    if (line)
        return line;
    line = sim_arena_take(arena, sizeof *line);
    *line = like;
    e->lines = sim_pool_grow(arena->pool, e->lines, &e->lines_capacity, e->lines_n + 1,
                             sizeof(lang_watched_line *));
    e->lines[e->lines_n++] = line;
    sim_map_item *place = sim_map_place(arena->pool, &e->places, like.key);
    place->value = e->lines_n;
    return line;
}

static lang_watched_line *line_of_step(lang_run *r)
{
    const lang_step *step = r->step;
    return find_or_add_line(r, (lang_watched_line){.key = key_of(r->s, step->line, step->frame),
                                                   .first = step,
                                                   .written = step->line});
}

static lang_watched_line *part_for(lang_run *r, const lang_watched_line *whole,
                                   const lang_watch *w)
{
    const lang_step *first = w->effect->is_due_in_each_round ? r->step : whole->first;
    const uint64_t of_round = sim_hash_mix(whole->key, (uint64_t)(first - r->s->steps));
    const uint64_t key = sim_hash_final(sim_hash_mix(of_round, w->is_alone_for)) | 1;
    return find_or_add_line(
        r, (lang_watched_line){
               .key = key, .whole = whole, .first = first, .written = whole->written});
}

static bool is_open(const lang_watch *w)
{
    return w->progress == LANG_NOT_YET || w->progress == LANG_UNDER_WAY;
}

void lang_watch_effect(lang_run *r, lang_watch watch)
{
    if (!r->watches_effects)
        return;
    lang_watched_line *line = line_of_step(r);
    if (watch.is_alone_for || watch.effect->is_due_in_each_round)
        line = part_for(r, line, &watch);
    if (line->has_acted || line->open_n == OPEN_WATCHES_MAX)
        return;
    lang_watch *kept = sim_arena_take(sim_memory(r->t), sizeof *kept);
    *kept = watch;
    kept->step = r->step;
    kept->line = line;
    kept->progress = LANG_NOT_YET;
    kept->next = line->watches;
    line->watches = kept;
    if (!line->open_n++) {
        line->next_open = r->effects->open;
        r->effects->open = line;
    }
}

void lang_note_wrong_line(lang_run *r, const lang_line *line, scenario_idleness idleness,
                          lang_miss miss)
{
    if (!r->watches_effects)
        return;
    lang_watched_line *watched =
        line ? find_or_add_line(
                   r, (lang_watched_line){.key = key_of(r->s, line, NULL), .written = line})
             : line_of_step(r);
    if (watched->wrong.text)
        return;
    watched->wrong = miss;
    watched->idleness = idleness;
}

static lang_progress has_acted(lang_run *r, lang_watch *w)
{
    (void)r, (void)w;
    return LANG_ACTED;
}

void lang_watch_repair(lang_run *r, lang_watch watch, bool is_needed)
{
    static const lang_effect done = {.review = has_acted};
    if (is_needed)
        watch.effect = &done;
    lang_watch_effect(r, watch);
}

void lang_note_ignored_watch(const lang_watch *w, lang_miss miss)
{
    w->line->wrong = miss;
    w->line->idleness = SCENARIO_IDLE_IGNORED;
}

bool lang_time_has_flowed(const lang_run *r)
{
    return r->step->args->step == SCENARIO_STEP_FLOW && sim_now(r->t) > r->step_began;
}

static void review_line(lang_run *r, lang_watched_line *line)
{
    uint32_t left = line->open_n;
    for (lang_watch *w = line->watches; left; w = w->next) {
        if (!is_open(w))
            continue;
        left--;
        w->progress = w->effect->review ? w->effect->review(r, w) : LANG_OVER;
        line->open_n -= !is_open(w);
        line->has_acted |= w->progress == LANG_ACTED;
    }
    if (line->has_acted)
        line->open_n = 0;
}

void lang_review_effects(lang_run *r)
{
    const lang_step *step = r->step;
    if (!r->effects || step->what->ops->own_event)
        return;
    /* A request ends no fault, so in a series of them only the last needs a review. */
    const bool is_in_series = step->args->role == SCENARIO_ROLE_REQUEST && !step->args->us &&
                              step + 1 < r->s->steps + r->s->steps_n &&
                              step[1].what == step->what;
    uint32_t rounds = 0;
    for (lang_watched_line **place = &r->effects->open; *place;) {
        lang_watched_line *line = *place;
        if (is_in_series && line->watches->step != step)
            return;
        review_line(r, line);
        if (line->open_n && line->watches->effect->is_due_in_each_round) {
            rounds++;
            line->is_postponed = rounds > OPEN_ROUNDS_MAX;
        }
        if (line->open_n && !line->is_postponed)
            place = &line->next_open;
        else
            *place = line->next_open;
    }
}

static uint32_t trace_line_of(const lang_watched_line *line)
{
    return line->first ? line->first->trace_line : line->written->number;
}

bool lang_is_line_watched(const lang_run *r, uint32_t trace_line)
{
    for (size_t i = 0; r->effects && i < r->effects->lines_n; i++)
        if (trace_line_of(r->effects->lines[i]) == trace_line)
            return true;
    return false;
}

/* ---- the end of the run ------------------------------------------------------------------ */

/* The watch that says best why the line is idle, which is its first; NULL if it is not idle. */
static const lang_watch *find_miss(lang_run *r, const lang_watched_line *line, bool is_whole)
{
    const lang_watch *first = NULL;
    if (line->has_acted)
        return NULL;
    const bool has_rounds_left = (line->whole ? line->whole : line)->has_rounds_left;
    for (const lang_watch *w = line->watches; w; w = w->next) {
        const lang_effect *effect = w->effect;
        if (has_rounds_left && !effect->is_due_in_each_round)
            return NULL;
        const bool may_still_act =
            !is_whole && (is_open(w) || effect->idleness == SCENARIO_IDLE_FAULT);
        if (may_still_act || w->progress == LANG_UNDER_WAY ||
            (effect->is_asked_for && effect->is_asked_for(r, w)))
            return NULL;
        first = w;
    }
    return first;
}

static void note_rounds_left(const lang_run *r)
{
    const lang_step *end = r->s->steps + r->s->steps_n;
    for (const lang_step *step = r->last_opened ? r->last_opened + 1 : end; step < end;
         step++) {
        lang_watched_line *line = find_line(r->effects, key_of(r->s, step->line, step->frame));
        if (line)
            line->has_rounds_left = true;
    }
}

static scenario_idle_line describe_line(const lang_run *r, const lang_watched_line *line,
                                        scenario_idleness idleness, lang_miss miss)
{
    const lang_step *step = line->first;
    scenario_idle_line idle = {.idleness = idleness,
                               .line = trace_line_of(line),
                               .step = step ? (size_t)(step - r->s->steps) : SIZE_MAX};
    lang_diagnostic_fill(&idle.where, &r->out->arena,
                         lang_place_of(line->written, step ? step->frame : NULL), miss.hint,
                         miss.text);
    return idle;
}

/* Of a request that is refused in many rounds, only the first is listed.  So is only the first
 * node of a fault. */
static bool has_listed_part(const lang_run *r, const lang_watched_line *line)
{
    const scenario_outcome *out = r->out;
    if (!line->whole || !out->idle)
        return false;
    const bool is_fault = line->watches && line->watches->effect->may_be_harmless;
    for (size_t i = 0; i < out->idle_n; i++) {
        const lang_step *step =
            out->idle[i].step == SIZE_MAX ? NULL : &r->s->steps[out->idle[i].step];
        if (step && (is_fault || step != line->first) &&
            key_of(r->s, step->line, step->frame) == line->whole->key)
            return true;
    }
    return false;
}

/* `tolerant` would also hide a second idle line, so it is offered only for the sole one. */
static void offer_tolerant(lang_run *r, const lang_watch *sole, scenario_idle_line *idle)
{
    lang_miss miss = sole->effect->explain(r, sole);
    miss.hint = lang_hint_with_tolerant(r, miss.hint);
    *idle = describe_line(r, sole->line, sole->effect->idleness, miss);
}

void lang_list_idle_lines(lang_run *r, bool is_whole)
{
    scenario_outcome *out = r->out;
    if (!r->effects || out->idle)
        return;
    note_rounds_left(r);
    const lang_effects *e = r->effects;
    scenario_idle_line *idle = NULL;
    const lang_watch *latest = NULL;
    for (size_t i = 0; i < e->lines_n && out->idle_n < LISTED_MAX; i++) {
        lang_watched_line *line = e->lines[i];
        if (line->is_postponed && is_whole)
            review_line(r, line);
        const lang_watch *w = line->wrong.text ? NULL : find_miss(r, line, is_whole);
        if ((!line->wrong.text && !w) || has_listed_part(r, line))
            continue;
        if (!idle)
            out->idle = idle = sim_arena_take(&out->arena, LISTED_MAX * sizeof *idle);
        idle[out->idle_n++] =
            w ? describe_line(r, line, w->effect->idleness, w->effect->explain(r, w))
              : describe_line(r, line, line->idleness, line->wrong);
        latest = w;
    }
    if (out->idle_n == 1 && latest && latest->effect->may_be_harmless)
        offer_tolerant(r, latest, idle);
}
