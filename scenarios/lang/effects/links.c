/* links.c - when a fault of the network, or its repair, has acted. */
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/effects/effects.h"
#include "sim/effects.h"
#include "sim/reactions.h"

#include <inttypes.h>

typedef bool link_test(const sim *t, sim_id from, sim_id to);

static lang_watch watch_of_links(const lang_run *r, const lang_args *a,
                                 const lang_effect *effect)
{
    lang_watch w = {.effect = effect};
    lang_resolve_link(r, a, &w.from, &w.to, NULL);
    if (!w.from)
        w.from = w.to = sim_first_nodes(sim_nodes(r->t));
    return w;
}

static bool is_among_links(const lang_watch *w, bool both, sim_id from, sim_id to)
{
    return (sim_has(w->from, from) && sim_has(w->to, to)) ||
           (both && sim_has(w->from, to) && sim_has(w->to, from));
}

static bool has_link(const lang_run *r, const lang_watch *w, bool both, link_test *test)
{
    for (sim_id from = 0; (from = sim_next(w->from, from));)
        for (sim_id to = 0; (to = sim_next(w->to & ~sim_one(from), to));)
            if (test(r->t, from, to) || (both && test(r->t, to, from)))
                return true;
    return false;
}

static bool is_cut(const sim *t, sim_id from, sim_id to)
{
    return !sim_reachable(t, from, to);
}

/* ---- hold -------------------------------------------------------------------------------- */

static lang_progress review_hold(lang_run *r, lang_watch *w)
{
    const lang_args *a = w->step->args;
    const sim_content *content = a->filter.content;
    const lang_match match = {.message = {.type = a->filter.type, .id = a->filter.id},
                              .fields = content ? content->fields : NULL,
                              .fields_n = content ? content->fields_n : 0};
    sim_queued_message f;
    for (uint64_t cursor = 0; sim_queue_next(r->t, &cursor, &f);)
        if (f.held && is_among_links(w, a->both, f.message->from, f.message->to) &&
            lang_in_flight_matches(r, &match, &f))
            return LANG_ACTED;
    /* The requests of a load with `at` wait too, and they are in no queue. */
    if (!a->filter.type && r->s->loads && lang_time_has_flowed(r))
        return LANG_ACTED;
    const bool is_released =
        r->step->args->role == SCENARIO_ROLE_REPAIR && !has_link(r, w, a->both, sim_is_held);
    return is_released ? LANG_OVER : LANG_NOT_YET;
}

static lang_miss explain_hold(lang_run *r, const lang_watch *w)
{
    (void)r, (void)w;
    return (lang_miss){
        .text = "this 'hold' held no message: none of its direction and type was in flight"};
}

void lang_watch_held_messages(lang_run *r, const lang_args *a)
{
    static const lang_effect held = {
        .review = review_hold, .explain = explain_hold, .may_be_harmless = true};
    lang_watch_effect(r, watch_of_links(r, a, &held));
}

/* ---- ignore and refuse ------------------------------------------------------------------- */

/* mark: the number of its rule. */
static lang_progress review_reaction(lang_run *r, lang_watch *w)
{
    return sim_reaction_has_caught(r->t, w->mark) ? LANG_ACTED : LANG_NOT_YET;
}

static lang_miss explain_reaction(lang_run *r, const lang_watch *w)
{
    return (lang_miss){
        .text = lang_format(
            &r->out->arena,
            "this '%s' caught no message: none of its direction and type arrived%s",
            w->step->what->name, w->mark > 1 ? ", or an earlier rule caught it" : "")};
}

void lang_watch_reaction(lang_run *r, const lang_args *a)
{
    static const lang_effect caught = {
        .review = review_reaction, .explain = explain_reaction, .may_be_harmless = true};
    (void)a;
    lang_watch_effect(r, (lang_watch){.effect = &caught, .mark = sim_reactions_n(r->t) + 1});
}

/* ---- inject and drop --------------------------------------------------------------------- */

/* mark: the message.  node: its receiver, unless that was down before this step.  from and to:
 * its link, if that was cut at its line. */
static lang_progress review_injection(lang_run *r, lang_watch *w)
{
    sim_queued_message f;
    for (uint64_t cursor = 0; sim_queue_next(r->t, &cursor, &f);) {
        if (f.id != w->mark)
            continue;
        w->node = sim_lifecycle_of(r->t, f.message->to) == SIM_CRASHED ? 0 : f.message->to;
        return LANG_NOT_YET;
    }
    const bool delivers = r->step->args->role != SCENARIO_ROLE_FAULT ||
                          sim_verb_named(r->step->what->name) == SIM_VERB_BUSY;
    w->witness = r->step;
    return w->node && delivers ? LANG_ACTED : LANG_OVER;
}

static lang_miss explain_injection(lang_run *r, const lang_watch *w)
{
    sim_arena *arena = &r->out->arena;
    if (w->from) {
        const char *link = lang_format(arena, "%s -> %s", lang_name(r, sim_next(w->from, 0)),
                                       lang_name(r, sim_next(w->to, 0)));
        return (lang_miss){
            lang_format(arena, "this forged message was lost, because %s is cut", link),
            w->can_be_repaired ? lang_format(arena, "before it, write: heal %s", link) : NULL};
    }
    if (w->progress != LANG_OVER)
        return (lang_miss){"this forged message was never delivered",
                           w->can_be_repaired ? "after it, write: settle" : NULL};
    if (w->witness == w->step)
        return (lang_miss){.text = "this forged message was lost on its way"};
    if (!w->node)
        return (lang_miss){.text =
                               "this forged message was lost, because its receiver was down"};
    return (lang_miss){
        .text = lang_format(arena, "this forged message was lost by the '%s' in line %" PRIu32,
                            w->witness->what->name, w->witness->trace_line)};
}

void lang_watch_injection(lang_run *r, const lang_args *a)
{
    static const lang_effect arrival = {.review = review_injection,
                                        .explain = explain_injection};
    (void)a;
    const sim_filter *f = &r->filter;
    lang_watch w = {.effect = &arrival,
                    .mark = sim_messages_sent(r->t) + 1,
                    .can_be_repaired = lang_has_no_fault_but_cuts(r)};
    if (f->from != f->to && is_cut(r->t, f->from, f->to)) {
        w.from = sim_one(f->from);
        w.to = sim_one(f->to);
    }
    lang_watch_effect(r, w);
}

static lang_progress review_lost_answer(lang_run *r, lang_watch *w)
{
    return sim_answer_will_be_lost(r->t, w->node, w->step->args->client) ? LANG_NOT_YET
                                                                         : LANG_ACTED;
}

static lang_miss explain_lost_answer(lang_run *r, const lang_watch *w)
{
    return (lang_miss){
        .text = lang_format(&r->out->arena,
                            "this 'drop' lost no answer: %s then answered no request "
                            "of %s with a success",
                            lang_name(r, w->node), w->step->args->client)};
}

void lang_watch_lost_answer(lang_run *r, const lang_args *a)
{
    static const lang_effect loss = {
        .review = review_lost_answer, .explain = explain_lost_answer, .may_be_harmless = true};
    if (a->client)
        lang_watch_effect(r, (lang_watch){.effect = &loss, .node = r->node});
}

/* ---- heal and link ----------------------------------------------------------------------- */

/* mark: one of its links is lossy or slow. */
static lang_miss explain_heal(lang_run *r, const lang_watch *w)
{
    sim_text nodes = {0};
    lang_put_set(r, w->from, &nodes);
    sim_arena *arena = &r->out->arena;
    const lang_miss miss = {
        lang_format(arena, "this 'heal' changed nothing: no link of %s was cut", nodes.at),
        w->mark ? lang_format(arena,
                              "to end a loss or a latency, write instead: link %s <-> all ok",
                              nodes.at)
                : "remove it"};
    sim_text_free(&nodes);
    return miss;
}

void lang_watch_heal(lang_run *r)
{
    static const lang_effect healed = {.explain = explain_heal};
    lang_watch w = {
        .effect = &healed, .from = r->nodes, .to = sim_first_nodes(sim_nodes(r->t))};
    w.mark = has_link(r, &w, true, sim_link_is_degraded);
    lang_watch_repair(r, w, has_link(r, &w, true, is_cut));
}

static lang_progress review_latency(lang_run *r, lang_watch *w)
{
    if (!has_link(r, w, w->step->args->both, sim_link_is_slow))
        return LANG_OVER;
    lang_note_skipped_delays(r, w);
    return lang_time_has_flowed(r) ? LANG_ACTED : LANG_NOT_YET;
}

static lang_miss explain_latency(lang_run *r, const lang_watch *w)
{
    return (lang_miss){"this latency delayed nothing, because no time passed while it was set",
                       lang_hint_for_skipped_delays(r, w)};
}

void lang_watch_latency(lang_run *r, const lang_args *a)
{
    static const lang_effect delay = {
        .review = review_latency, .explain = explain_latency, .may_be_harmless = true};
    lang_watch_effect(r, watch_of_links(r, a, &delay));
}

/* mark: one of its links is cut. */
static lang_miss explain_link_repair(lang_run *r, const lang_watch *w)
{
    const char *links =
        lang_join(&r->out->arena, w->step->args->words + 1, w->step->line->n - 2);
    return (lang_miss){
        "this line changed nothing: none of its links was lossy or slow",
        w->mark ? lang_format(&r->out->arena, "to end a cut, write instead: heal %s", links)
                : "remove it"};
}

void lang_watch_link_repair(lang_run *r, const lang_args *a)
{
    static const lang_effect repaired = {.explain = explain_link_repair};
    lang_watch w = watch_of_links(r, a, &repaired);
    w.mark = has_link(r, &w, a->both, is_cut);
    lang_watch_repair(r, w, has_link(r, &w, a->both, sim_link_is_degraded));
}
