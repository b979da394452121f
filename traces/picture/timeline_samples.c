/* timeline_samples.c - replays a run, and keeps for each pixel of its timeline what is cut, and
 * each server's role and commit index.
 *
 * Imported logs need corrections: the log of a killed leader never says that it has ceased to
 * lead, and a server without a log may lead according to the others. */
#include "traces/picture/timeline_samples.h"

#include "sim/base/compare.h"
#include "traces/model/connection_words.h"
#include "traces/model/majorities.h"
#include "traces/model/server_logs/leader_history.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/typed_fields.h"

/* ---- imported logs ---- */

static void add_period(timeline *l, const trace_period *p)
{
    const trace_event *from = p->from > l->first ? p->from : l->first;
    const trace_event *to = p->until < l->last ? p->until : l->last;
    if (from > to)
        return;
    const leader_gap gap = p->proven ? LEADER_NONE : LEADER_UNKNOWN;
    /* An open period at the end of the axis has full height, and fills the last pixel too. */
    const bool to_the_end = p->open && to == l->last;
    const uint64_t length =
        to_the_end ? pixel_span(l) : position_of(l, to) - position_of(l, from);
    const int32_t last = pixel_of(l, to) + (to_the_end ? 1 : 0);
    for (int32_t x = pixel_of(l, from); x <= last; x++) {
        l->pixels[x].periods[gap].since = p->from;
        l->pixels[x].periods[gap].length += length;
    }
    l->has_periods[gap] = true;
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

/* Records where a lane must contradict its server's own log.  `silent` is from silent_from().
 */
static void add_leadership(timeline *l, const trace_leadership *led, const trace_event *silent)
{
    const sim_set leader = sim_one(led->leader);
    if (led->indirect) /* only other servers say that it leads */
        l->changes[led->began->seq].reported |= leader;
    if (silent)
        l->changes[silent->seq].unclear |= leader;
    if (!led->ended)
        return;
    lane_change *end = &l->changes[led->ended->seq];
    /* It is certainly deposed only if its own log shows it as leader and has not fallen silent,
     * and the history rules out that it goes on. */
    const bool is_deposed = !led->indirect && !silent && !led->may_continue;
    const bool logs_own_end = led->resigned && !trace_witness(led->resigned) &&
                              led->resigned->kind != SIM_EVENT_RESTART;
    if (is_deposed)
        end->deposed |= leader;
    else if (!logs_own_end) /* else its own role tells when it ends */
        end->unclear |= leader;
}

void timeline_read_history(timeline *l)
{
    const trace *t = l->sheet.t;
    trace_leader_history history = trace_leader_history_of(t, t->events_n);
    l->changes = sim_arena_take(&l->arena, ((size_t)t->events_n + 1) * sizeof *l->changes);
    for (size_t i = 0; i < history.periods_n; i++)
        add_period(l, &history.periods[i]);
    size_t period = 0;
    for (size_t i = 0; i < history.leaderships_n; i++) {
        const trace_leadership *led = &history.leaderships[i];
        const trace_event *silent = NULL;
        if (!led->indirect)
            silent = silent_from(&history, &period, led);
        add_leadership(l, led, silent);
    }
    trace_leader_history_free(&history);
}

/* Brings l->lanes up to this event.  What is said of a server holds until the next change for
 * it, its own new role or restart, or a new section. */
static void follow_lanes(timeline *l, const trace_event *e)
{
    if (!l->changes)
        return;
    const lane_change *change = &l->changes[e->seq];
    const sim_set ended = change->deposed | change->unclear;
    sim_set outdated = change->reported | ended;
    if (e->kind == SIM_EVENT_SECTION)
        outdated = ~(sim_set)0;
    else if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_RESTART)
        outdated |= sim_one(e->node_id);
    l->lanes.reported = (l->lanes.reported & ~outdated) | (change->reported & ~ended);
    l->lanes.deposed = (l->lanes.deposed & ~outdated) | change->deposed;
    l->lanes.unclear = (l->lanes.unclear & ~outdated) | change->unclear;
}

/* By the clock that most events have (Boyer and Moore's majority vote). */
uint64_t timeline_wall_clock_at_start(const timeline *l)
{
    uint64_t winner = 0, lead = 0;
    for (const trace_event *e = l->first; e <= l->last; e++) {
        if (e->origin->wall_us <= position_of(l, e))
            continue;
        const uint64_t start = e->origin->wall_us - position_of(l, e);
        if (!lead)
            winner = start;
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
    sample s = {.phase = of_role[look_of_role(n->role_id)],
                .term = n->unknown & SIM_STATE_TERM ? 0 : n->term,
                .commit = n->commit,
                .has_commit = !n->crashed && !(n->unknown & SIM_STATE_COMMIT)};
    if (n->crashed || n->paused)
        s.phase = n->crashed ? PHASE_DOWN : PHASE_PAUSED;
    else if (n->role_id == TRACE_ROLE_UNKNOWN)
        s.phase = PHASE_UNKNOWN;
    return s;
}

/* Adds a server's present state to pixel x, which keeps the most notable phase and the latest
 * commit index. */
static void add_sample(timeline *l, sim_id id, int32_t x, const trace_node *nodes)
{
    sample now = sample_of(&nodes[id - 1]), *to = &l->samples[id][x];
    if (now.phase == PHASE_UNKNOWN && sim_has(l->lanes.reported, id))
        now.phase = PHASE_LEADER;
    else if (now.phase == PHASE_LEADER && sim_has(l->lanes.unclear, id))
        now.phase = PHASE_UNKNOWN;
    else if (now.phase == PHASE_LEADER && sim_has(l->lanes.deposed, id))
        now.phase = PHASE_DEPOSED;
    else if (now.phase < PHASE_REMOVED && sim_has(l->removed, id))
        now.phase = PHASE_REMOVED;
    now.elected = to->elected;
    if (now.phase >= to->phase)
        *to = now;
    to->commit = now.commit;
    to->has_commit = now.has_commit;
    l->seen[to->phase] = true;
    if (now.has_commit) {
        l->has_commits = true;
        l->lowest = sim_min(l->lowest, now.commit);
        l->highest = sim_max(l->highest, now.commit);
    }
}

/* The members are those of the node that has committed most. */
static sim_set without_majority(const trace_model *model, const server_cuts *cuts)
{
    if (!cuts)
        return 0;
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    const trace_node *newest = nodes;
    for (uint32_t i = 1; i < n; i++)
        if (nodes[i].commit > newest->commit)
            newest = &nodes[i];
    const sim_membership members = newest->members.voters
                                       ? newest->members
                                       : (sim_membership){.voters = sim_first_nodes(n)};
    sim_set found = 0;
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
        if (trace_lacking_quorum(&members, cuts[id].group, /*half_suffices=*/false).voters)
            found |= sim_one(id);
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
    const sim_us until =
        l->timed ? trace_put_silence_after(model, e, TRACE_WHOLE_MS, &text) : 0;
    pixel *p = &l->pixels[pixel_of(l, e)];
    if (until > l->start && until > e->at_us + p->silence_us) {
        const uint64_t end = until - l->start < l->span ? until - l->start : l->span;
        p->silence = words_join(&l->arena, text.at, NULL);
        p->silence_us = until - e->at_us;
        p->silence_end = timeline_scaled(l->pixels_n - 2, end, l->span) + 1;
    }
    sim_text_free(&text);
}

/* Takes in an event of pixel x, which the model has just applied.  `now` is what the next pixel
 * begins with. */
static void take_event(timeline *l, const trace_model *model, const trace_event *e, int32_t x,
                       pixel *now)
{
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(model, &n);
    follow_lanes(l, e);
    take_silence(l, model, e);
    l->removed = trace_commits_removed(&l->commits, e->seq);
    if (e->node_id)
        add_sample(l, e->node_id, x, nodes);
    sim_set elected = l->changes ? l->changes[e->seq].reported : 0;
    if (e->node_id && e->kind == SIM_EVENT_ROLE && e->as->role.to == SIM_LEADER)
        elected |= sim_one(e->node_id);
    for (sim_id id = 0; (id = sim_next(elected, id));)
        l->samples[id][x].elected = true;
    if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL)
        take_cuts(l, model, now);
    if (e->kind == SIM_EVENT_CONFIG)
        take_groups(l, model, now);
    if (e->kind == SIM_EVENT_PARTITION) { /* it shows at once, even if this pixel heals it */
        l->pixels[x].cuts = now->cuts;
        l->pixels[x].cut_off = now->cut_off;
    }
    if (e->kind == SIM_EVENT_SECTION)
        l->pixels[x].section = now->section = e->as->section.title;
    l->has_sections |= e->section > 1 && now->section;
    if (!l->failure && trace_is_failure(e))
        l->failure = e;
}

void timeline_take_samples(timeline *l)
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
    for (; e < l->first; e++)
        follow_lanes(l, e);
    for (int32_t x = 0; x < l->pixels_n; x++) {
        l->pixels[x].section = now.section;
        l->pixels[x].cuts = now.cuts;
        l->pixels[x].cut_off = now.cut_off;
        for (sim_id id = 0; (id = sim_next(sim_first_nodes(n), id));)
            add_sample(l, id, x, nodes);
        for (; e <= l->last && pixel_of(l, e) <= x; e++) {
            trace_model_step(model);
            take_event(l, model, e, x, &now);
        }
    }
    trace_model_free(model);
}
