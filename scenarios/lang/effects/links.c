/* links.c - when a fault of the network, or its repair, has acted. */
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/effects/effects.h"
#include "sim/effects.h"
#include "sim/reactions.h"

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
        "this 'hold' held no message",
        "check its direction and its type, and put it before the line that sends "
        "the message; or remove it"};
}

void lang_watch_held_messages(lang_run *r, const lang_args *a)
{
    static const lang_effect held = {.review = review_hold, .explain = explain_hold};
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
    const char *text =
        lang_format(&r->out->arena, "this '%s' caught no message", w->step->what->name);
    return (lang_miss){text, w->mark > 1
                                 ? "check its direction and its type, and that such a message "
                                   "arrives which no earlier rule catches; or remove it"
                                 : "check its direction and its type, and that such a message "
                                   "arrives after it; or remove it"};
}

void lang_watch_reaction(lang_run *r, const lang_args *a)
{
    static const lang_effect caught = {.review = review_reaction, .explain = explain_reaction};
    (void)a;
    lang_watch_effect(r, (lang_watch){.effect = &caught, .mark = sim_reactions_n(r->t) + 1});
}

/* ---- inject and drop --------------------------------------------------------------------- */

/* mark: the message.  node: its receiver, unless that was down before this step. */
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
    return w->node && delivers ? LANG_ACTED : LANG_OVER;
}

static lang_miss explain_injection(lang_run *r, const lang_watch *w)
{
    (void)r;
    if (w->progress == LANG_OVER)
        return (lang_miss){"this forged message was lost on its way",
                           "it needs a running receiver and an open link, so put 'heal' or "
                           "'restart' before it"};
    return (lang_miss){"this forged message was never delivered", "after it, write: settle"};
}

void lang_watch_injection(lang_run *r, const lang_args *a)
{
    static const lang_effect arrival = {.review = review_injection,
                                        .explain = explain_injection};
    (void)a;
    lang_watch_effect(r, (lang_watch){.effect = &arrival, .mark = sim_messages_sent(r->t) + 1});
}

static lang_progress review_lost_answer(lang_run *r, lang_watch *w)
{
    return sim_answer_will_be_lost(r->t, w->node, w->step->args->client) ? LANG_NOT_YET
                                                                         : LANG_ACTED;
}

static lang_miss explain_lost_answer(lang_run *r, const lang_watch *w)
{
    (void)r, (void)w;
    return (lang_miss){
        "this 'drop' lost no answer",
        "name the node that will answer the client with a success, or add 'tolerant'"};
}

void lang_watch_lost_answer(lang_run *r, const lang_args *a)
{
    static const lang_effect loss = {.review = review_lost_answer,
                                     .explain = explain_lost_answer};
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
        w->mark ? lang_format(arena, "to end a loss or a latency, write: link %s <-> all ok",
                              nodes.at)
                : "remove it; a plain 'heal' needs no cut, and 'release' ends a hold"};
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
    return lang_time_has_flowed(r) ? LANG_ACTED : LANG_NOT_YET;
}

static lang_miss explain_latency(lang_run *r, const lang_watch *w)
{
    (void)r, (void)w;
    return (lang_miss){"this latency delayed nothing, because no time passed while it was set",
                       LANG_NEEDS_TIME};
}

void lang_watch_latency(lang_run *r, const lang_args *a)
{
    static const lang_effect delay = {.review = review_latency, .explain = explain_latency};
    lang_watch_effect(r, watch_of_links(r, a, &delay));
}

/* mark: one of its links is cut. */
static lang_miss explain_link_repair(lang_run *r, const lang_watch *w)
{
    const char *links =
        lang_join(&r->out->arena, w->step->args->words + 1, w->step->line->n - 2);
    return (lang_miss){"this line changed nothing: none of its links was lossy or slow",
                       w->mark
                           ? lang_format(&r->out->arena, "to end a cut, write: heal %s", links)
                           : "remove it"};
}

void lang_watch_link_repair(lang_run *r, const lang_args *a)
{
    static const lang_effect repaired = {.explain = explain_link_repair};
    lang_watch w = watch_of_links(r, a, &repaired);
    w.mark = has_link(r, &w, a->both, is_cut);
    lang_watch_repair(r, w, has_link(r, &w, a->both, sim_link_is_degraded));
}
