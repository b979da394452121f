/* nodes.c - when a fault of a node, its disk or its clock, or a repair of these, has acted. */
#include "scenarios/lang/commands/commands.h"
#include "sim/effects.h"

#include <string.h>

static sim_tally tally(const lang_run *r, const lang_watch *w)
{
    return sim_tally_of(r->t, w->node);
}

/* "n2 wrote nothing", for a line that names only n2; else "its nodes wrote nothing". */
static const char *subject(const lang_run *r, const lang_watch *w)
{
    return sim_count(w->from) == 1 ? lang_name(r, w->node) : "its nodes";
}

static lang_watch watch_of_node(const lang_run *r, const lang_effect *effect, sim_id node,
                                uint64_t mark)
{
    return (lang_watch){.effect = effect, .node = node, .from = r->nodes, .mark = mark};
}

/* ---- disks ------------------------------------------------------------------------------- */

static lang_watch watch_of_writes(const lang_run *r, const lang_effect *effect, sim_id node,
                                  uint64_t mark)
{
    lang_watch w = watch_of_node(r, effect, node, mark);
    w.leader = lang_serving_leader(r, node);
    return w;
}

/* then: the command that brings the write to the node.  The hint names no node as the leader,
 * because another seed may elect another one. */
static const char *hint_for_write(lang_run *r, const lang_watch *w, const char *then)
{
    if (!w->leader)
        return NULL;
    return lang_format(&r->out->arena,
                       "to make %s write, put a 'propose leader' and '%s' after it",
                       lang_name(r, w->node), then);
}

/* mark: the writes that were done before. */
static bool has_written(const lang_run *r, const lang_watch *w)
{
    return sim_disk_is_busy(r->t, w->node) || tally(r, w).writes_done > w->mark;
}

static lang_progress review_held_disk(lang_run *r, lang_watch *w)
{
    if (has_written(r, w) || tally(r, w).has_unreported_writes)
        return LANG_ACTED;
    const bool is_held =
        sim_disk_is_held(r->t, w->node) || sim_persisted_is_held(r->t, w->node);
    return is_held ? LANG_NOT_YET : LANG_OVER;
}

static lang_miss explain_held_disk(lang_run *r, const lang_watch *w)
{
    return (lang_miss){lang_format(&r->out->arena,
                                   "this 'hold' held no write: %s wrote nothing",
                                   subject(r, w)),
                       hint_for_write(r, w, "settle")};
}

void lang_watch_held_disk(lang_run *r)
{
    static const lang_effect held = {
        .review = review_held_disk, .explain = explain_held_disk, .may_be_harmless = true};
    for (sim_id id = 0; (id = sim_next(r->nodes, id));)
        lang_watch_effect(r, watch_of_writes(r, &held, id, sim_tally_of(r->t, id).writes_done));
}

static lang_progress review_slow_disk(lang_run *r, lang_watch *w)
{
    if (tally(r, w).slowness != w->step->args->us)
        return LANG_OVER;
    if (lang_time_has_flowed(r) && has_written(r, w))
        return LANG_ACTED;
    if (tally(r, w).writes_done > w->mark)
        lang_note_skipped_delays(r, w);
    w->mark = tally(r, w).writes_done;
    return LANG_NOT_YET;
}

static lang_miss explain_slow_disk(lang_run *r, const lang_watch *w)
{
    return (lang_miss){
        lang_format(&r->out->arena,
                    "this slow disk delayed no write: %s wrote nothing while time passed",
                    subject(r, w)),
        w->witness ? lang_hint_for_skipped_delays(r, w) : hint_for_write(r, w, "advance")};
}

static lang_progress review_failing_disk(lang_run *r, lang_watch *w)
{
    if (tally(r, w).disk_failures > w->mark)
        return LANG_ACTED;
    return sim_disk_mode_of(r->t, w->node) == w->step->args->mode ? LANG_NOT_YET : LANG_OVER;
}

static lang_miss explain_failing_disk(lang_run *r, const lang_watch *w)
{
    return (lang_miss){w->progress == LANG_OVER
                           ? "no write met this fault before a later 'disk' line ended it"
                           : "no write met this fault",
                       hint_for_write(r, w, "settle")};
}

static lang_miss explain_disk_repair(lang_run *r, const lang_watch *w)
{
    return (lang_miss){"this line changed nothing: no 'disk' line had set a fault",
                       w->mark ? lang_format(&r->out->arena,
                                             "to end a hold, write instead: release disk %s",
                                             lang_name(r, w->node))
                               : "remove it"};
}

void lang_watch_disk_mode(lang_run *r, const lang_args *a)
{
    static const lang_effect slow = {
        .review = review_slow_disk, .explain = explain_slow_disk, .may_be_harmless = true};
    static const lang_effect failing = {.review = review_failing_disk,
                                        .explain = explain_failing_disk,
                                        .may_be_harmless = true};
    static const lang_effect repaired = {.explain = explain_disk_repair};
    for (sim_id id = 0; (id = sim_next(r->nodes, id));) {
        const sim_tally before = sim_tally_of(r->t, id);
        if (a->mode == SIM_DISK_OK)
            lang_watch_repair(r, watch_of_node(r, &repaired, id, sim_disk_is_held(r->t, id)),
                              sim_has(r->faulty_disks, id));
        else if (a->mode == SIM_DISK_SLOW)
            lang_watch_effect(r, watch_of_writes(r, &slow, id, before.writes_done));
        else
            lang_watch_effect(r, watch_of_writes(r, &failing, id, before.disk_failures));
    }
    if (a->mode == SIM_DISK_OK)
        r->faulty_disks &= ~r->nodes;
    else
        r->faulty_disks |= r->nodes;
}

static lang_progress review_errors(lang_run *r, lang_watch *w)
{
    const lang_args *own = w->step->args, *now = r->step->args;
    const bool replaces =
        now->mode == SIM_DISK_OK || (now->mode == own->mode && now->amount == own->amount);
    if (r->step != w->step && r->step->what == w->step->what && sim_has(r->nodes, w->node) &&
        replaces)
        return LANG_OVER;
    const uint32_t left = own->amount ? tally(r, w).read_errors : tally(r, w).write_errors;
    return left < own->number ? LANG_ACTED : LANG_NOT_YET;
}

static lang_miss explain_errors(lang_run *r, const lang_watch *w)
{
    const bool is_of_read = w->step->args->amount;
    return (lang_miss){"this storage error never arrived",
                       is_of_read ? NULL : hint_for_write(r, w, "settle")};
}

void lang_watch_disk_errors(lang_run *r)
{
    static const lang_effect arrival = {
        .review = review_errors, .explain = explain_errors, .may_be_harmless = true};
    for (sim_id id = 0; (id = sim_next(r->nodes, id));)
        lang_watch_effect(r, watch_of_writes(r, &arrival, id, 0));
    r->faulty_disks |= r->nodes;
}

static lang_progress review_damage(lang_run *r, lang_watch *w)
{
    return tally(r, w).damage_found > w->mark ? LANG_ACTED : LANG_NOT_YET;
}

static lang_miss explain_damage(lang_run *r, const lang_watch *w)
{
    return (lang_miss){.text =
                           lang_format(&r->out->arena,
                                       "%s never found this damage: a node reads its disk only "
                                       "when it starts, and may overwrite the damage before",
                                       lang_name(r, w->node))};
}

void lang_watch_damage(lang_run *r, const lang_args *a)
{
    static const lang_effect found = {
        .review = review_damage, .explain = explain_damage, .may_be_harmless = true};
    (void)a;
    if (r->node) /* else it damages a message */
        lang_watch_effect(
            r, watch_of_node(r, &found, r->node, sim_tally_of(r->t, r->node).damage_found));
}

/* mark: its disk is held. */
static lang_miss explain_sync(lang_run *r, const lang_watch *w)
{
    const char *hint = "remove it";
    if (w->can_be_repaired)
        hint = "to let the entries arrive first, write 'settle' before it";
    else if (!w->mark)
        hint = "remove it; only a held or a slow disk keeps a write pending";
    return (lang_miss){lang_format(&r->out->arena,
                                   "this 'sync' changed nothing: %s had no pending write",
                                   subject(r, w)),
                       hint};
}

/* Whether its leader has entries that it lacks, and a message to it that can be delivered. */
static bool awaits_entries(const lang_run *r, sim_id node)
{
    const sim_id leader = lang_leader(r);
    if (!leader || lang_view(r, leader)->last.index <= lang_view(r, node)->last.index ||
        sim_lifecycle_of(r->t, node) != SIM_UP)
        return false;
    sim_queued_message f;
    for (uint64_t cursor = 0; sim_queue_next(r->t, &cursor, &f);)
        if (f.message->from == leader && f.message->to == node)
            return !f.held && !f.delayed && !f.corrupt;
    return false;
}

void lang_watch_sync(lang_run *r, const lang_args *a)
{
    static const lang_effect synced = {.explain = explain_sync};
    (void)a;
    for (sim_id id = 0; (id = sim_next(r->nodes, id));) {
        const bool is_needed =
            sim_disk_is_busy(r->t, id) || sim_tally_of(r->t, id).has_unreported_writes;
        lang_watch w = watch_of_node(r, &synced, id, sim_disk_is_held(r->t, id));
        w.can_be_repaired = !is_needed && w.mark && awaits_entries(r, id);
        lang_watch_repair(r, w, is_needed);
    }
}

/* ---- stopping and starting --------------------------------------------------------------- */

void lang_watch_shutdown(lang_run *r, const lang_args *a)
{
    sim_arena *arena = sim_memory(r->t);
    const sim_set left = r->nodes & ~lang_meant_nodes(r, a);
    for (sim_id id = 0; (id = sim_next(left, id));)
        if (sim_lifecycle_of(r->t, id) == SIM_PAUSED)
            lang_note_wrong_line(
                r, NULL, SCENARIO_IDLE_WRONG,
                (lang_miss){
                    lang_format(arena, "%s is paused, so it cannot shut down",
                                lang_name(r, id)),
                    lang_format(arena, "before it, write: resume %s", lang_name(r, id))});
}

static lang_progress review_start(lang_run *r, lang_watch *w)
{
    const bool refuses =
        sim_lifecycle_of(r->t, w->node) == SIM_CRASHED && tally(r, w).damage_found > w->mark;
    return refuses ? LANG_OVER : LANG_ACTED;
}

static lang_miss explain_start(lang_run *r, const lang_watch *w)
{
    const char *node = lang_name(r, w->node);
    return (lang_miss){
        lang_format(&r->out->arena, "%s refused to start, because its disk is damaged", node),
        lang_format(&r->out->arena,
                    "if the refusal is meant, write directly after it: expect %s crashed",
                    node)};
}

/* In the lines that follow directly, and only look. */
static bool is_crash_expected(lang_run *r, const lang_watch *w)
{
    const lang_step *end = r->s->steps + r->s->steps_n;
    for (const lang_step *step = w->step + 1; step < end && step->what->ops->own_event;
         step++) {
        const lang_condition *c = step->args->condition;
        for (uint32_t i = 0; c && i < c->n; i++) {
            const lang_atom *atom = &c->atoms[i];
            for (const lang_predicate *t = atom->predicates; t < atom->predicates + atom->n;
                 t++)
                if (strcmp(t->what->name, atom->negated ? "up" : "crashed") == 0)
                    return true;
        }
    }
    return false;
}

static lang_miss explain_restart_of_all(lang_run *r, const lang_watch *w)
{
    (void)r;
    return (lang_miss){"no node is down, so 'restart all' started none",
                       w->can_be_repaired ? "before it, write 'shutdown all' or 'crash all'"
                                          : "before it, write 'crash all'"};
}

void lang_watch_restart(lang_run *r, const lang_args *a)
{
    static const lang_effect started = {.idleness = SCENARIO_IDLE_REFUSED,
                                        .review = review_start,
                                        .explain = explain_start,
                                        .is_asked_for = is_crash_expected};
    static const lang_effect nothing = {SCENARIO_IDLE_REFUSED,
                                        .explain = explain_restart_of_all};
    const sim_set nodes = a->fields_n ? r->nodes : lang_meant_nodes(r, a);
    if (!nodes)
        lang_watch_effect(r, (lang_watch){.effect = &nothing,
                                          .can_be_repaired = lang_has_no_fault_but_cuts(r)});
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        lang_watch w = watch_of_node(r, &started, id, sim_tally_of(r->t, id).damage_found);
        w.is_alone_for = a->nodes.words || sim_count(nodes) == 1 ? 0 : id;
        lang_watch_effect(r, w);
    }
}

/* ---- timers and clocks ------------------------------------------------------------------- */

static bool is_passive(const lang_run *r, sim_id node)
{
    const sim_role role = sim_view_of(r->t, node)->role;
    return role == SIM_FOLLOWER || role == SIM_LEARNER;
}

/* Both only grow. */
static uint64_t term_and_messages(const lang_run *r, sim_id node)
{
    return sim_view_of(r->t, node)->term + sim_messages_sent(r->t);
}

/* mark: its term and the messages that were sent, before.  to: not 0 if it was no passive node.
 */
static lang_progress review_election(lang_run *r, lang_watch *w)
{
    const bool has_stood = !is_passive(r, w->node) || term_and_messages(r, w->node) > w->mark ||
                           sim_lifecycle_of(r->t, w->node) == SIM_CRASHED ||
                           sim_is_preempted(r->t, w->node);
    return has_stood || w->to ? LANG_ACTED : LANG_OVER;
}

static lang_miss explain_election(lang_run *r, const lang_watch *w)
{
    return (lang_miss){.text = lang_format(&r->out->arena, "%s started no election%s",
                                           lang_name(r, w->node),
                                           w->from ? "" : ", because it is no voter")};
}

void lang_watch_election(lang_run *r, const lang_args *a)
{
    static const lang_effect stood = {
        .review = review_election, .explain = explain_election, .may_be_harmless = true};
    (void)a;
    const sim_view *v = sim_view_of(r->t, r->node);
    lang_watch_effect(r, (lang_watch){.effect = &stood,
                                      .node = r->node,
                                      .from = r->nodes & (v->voters | v->outgoing),
                                      .to = is_passive(r, r->node) ? 0 : r->nodes,
                                      .mark = term_and_messages(r, r->node)});
}

/* mark: the term that it led before, or 0.  to: gets the leader of a later term. */
static lang_progress review_victory(lang_run *r, lang_watch *w)
{
    const sim_view *own = sim_view_of(r->t, w->node);
    if (own->role != SIM_LEADER || own->term != w->mark)
        return LANG_ACTED;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(r->t); id++) {
        const sim_view *other = sim_view_of(r->t, id);
        if (other->role == SIM_LEADER && other->term > own->term)
            w->to = sim_one(id);
    }
    w->can_be_repaired = w->to && lang_has_no_fault_but_cuts(r);
    return w->to ? LANG_OVER : LANG_ACTED;
}

static lang_miss explain_victory(lang_run *r, const lang_watch *w)
{
    const char *node = lang_name(r, w->node);
    return (lang_miss){lang_format(&r->out->arena,
                                   "%s won no election: it still leads its old term, and %s "
                                   "leads a later one",
                                   node, lang_name(r, sim_next(w->to, 0))),
                       w->can_be_repaired
                           ? "to let it catch up, write 'heal' and 'converge' before it"
                           : NULL};
}

void lang_watch_victory(lang_run *r, const lang_args *a)
{
    static const lang_effect won = {.review = review_victory, .explain = explain_victory};
    (void)a;
    for (sim_id id = 0; (id = sim_next(r->nodes, id));) {
        const sim_view *v = sim_view_of(r->t, id);
        if (v->role == SIM_LEADER)
            lang_watch_effect(r, watch_of_node(r, &won, id, v->term));
    }
}

/* mark: time has run.  to: not 0 if the node was down after the previous step.
 *
 * A timer that a line fires moves the clocks too.  Those of `converge` are not what is meant. A
 * clock also drifts while its node is down, but that matters only if the node starts again. */
static lang_progress review_drift(lang_run *r, lang_watch *w)
{
    if (tally(r, w).drift_ppm != w->step->args->amount)
        return LANG_OVER;
    const bool was_down = w->to;
    const bool is_down = sim_lifecycle_of(r->t, w->node) == SIM_CRASHED;
    w->to = is_down ? sim_one(w->node) : 0;
    if (sim_now(r->t) > r->step_began && r->step->args->step != SCENARIO_STEP_CONVERGE)
        w->mark = true;
    if (!is_down)
        lang_note_skipped_delays(r, w);
    return w->mark && !(was_down && is_down) ? LANG_ACTED : LANG_NOT_YET;
}

static lang_miss explain_drift(lang_run *r, const lang_watch *w)
{
    if (!w->step->args->amount)
        return (lang_miss){"this line changed nothing: no clock was drifting", "remove it"};
    sim_arena *arena = &r->out->arena;
    const char *node = lang_name(r, w->node);
    const char *where = sim_count(w->from) > 1 ? lang_format(arena, " on %s", node) : "";
    if (w->mark)
        return (lang_miss){.text = lang_format(arena,
                                               "this drift changed nothing%s: %s stayed down",
                                               where, *where ? "it" : node)};
    return (lang_miss){
        lang_format(arena, "no clock drifted%s, because no time passed while this was set",
                    w->is_alone_for ? where : ""),
        lang_hint_for_skipped_delays(r, w)};
}

/* A word for several nodes, such as `all` or a site, names none of them. */
static sim_set named_nodes(const lang_run *r, lang_nodes written)
{
    sim_set named = written.fixed;
    for (sim_id site = 0; (site = sim_next(written.sites, site));)
        named &= ~r->s->config.sites.at[site - 1].nodes;
    for (sim_id let = 0; (let = sim_next(written.lets, let));)
        if (sim_count(r->lets[let - 1]) == 1)
            named |= r->lets[let - 1];
    return named;
}

void lang_watch_drift(lang_run *r, const lang_args *a)
{
    static const lang_effect drifted = {
        .review = review_drift, .explain = explain_drift, .may_be_harmless = true};
    static const lang_effect steadied = {.explain = explain_drift};
    const sim_set alone = sim_count(r->nodes) > 1 ? named_nodes(r, a->nodes) : 0;
    for (sim_id id = 0; (id = sim_next(r->nodes, id));) {
        lang_watch w = watch_of_node(r, a->amount ? &drifted : &steadied, id, 0);
        w.is_alone_for = a->amount && sim_has(alone, id) ? id : 0;
        if (a->amount)
            lang_watch_effect(r, w);
        else
            lang_watch_repair(r, w, sim_tally_of(r->t, id).drift_ppm != 0);
    }
}

/* ---- applications ------------------------------------------------------------------------ */

static lang_progress review_app(lang_run *r, lang_watch *w)
{
    if (!sim_app_is_failing(r->t, w->node))
        return LANG_OVER;
    if (!tally(r, w).has_failed_to_apply)
        return LANG_NOT_YET;
    const sim_engine *engine = sim_engine_of(r->t);
    if (!engine->app_failed && sim_view_of(r->t, w->node)->role == SIM_LEADER &&
        sim_lifecycle_of(r->t, w->node) == SIM_UP)
        lang_note_ignored_watch(
            w,
            (lang_miss){lang_format(sim_memory(r->t),
                                    "the engine '%s' does not learn that an application fails, "
                                    "so %s stays leader",
                                    engine->name, lang_name(r, w->node)),
                        "to take the node out of service, add: for good"});
    return LANG_ACTED;
}

static lang_miss explain_app(lang_run *r, const lang_watch *w)
{
    return (lang_miss){
        lang_format(&r->out->arena, "no application failed: %s had no command to apply%s",
                    subject(r, w),
                    w->progress == LANG_OVER ? " before a 'mend' or a restart ended this fault"
                                             : ""),
        w->leader
            ? lang_format(&r->out->arena,
                          "to give %s a command, put a 'propose leader' and 'advance' after it",
                          lang_name(r, w->node))
            : NULL};
}

void lang_watch_app(lang_run *r, const lang_args *a)
{
    static const lang_effect stuck = {
        .review = review_app, .explain = explain_app, .may_be_harmless = true};
    (void)a;
    for (sim_id id = 0; (id = sim_next(r->nodes, id));)
        lang_watch_effect(r, watch_of_writes(r, &stuck, id, 0));
}
