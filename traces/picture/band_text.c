/* band_text.c - see band_text.h. */
#include "traces/picture/band_text.h"

#include "sim/checker/rules.h"
#include "traces/model/steps.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/picture/routine.h"
#include "traces/picture/site_words.h"
#include "traces/text/crash_output.h"
#include "traces/text/harm.h"

/* ---- operations of clients ---- */

static const trace_event *request_of(const trace *t, const trace_event *response)
{
    for (const trace_event *e = response;
         e && response->kind == SIM_EVENT_RESPONSE && e > t->events;)
        if ((--e)->kind == SIM_EVENT_REQUEST && e->as->request.id == response->as->request.id)
            return e;
    return NULL;
}

static const trace_event *response_to(const trace_event *request, const trace_event *last)
{
    for (const trace_event *e = request; e <= last; e++)
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.id == request->as->request.id)
            return e;
    return NULL;
}

int32_t operations_find(const excerpt *s, operation *out)
{
    const trace *t = s->t;
    const trace_event *last = &t->events[s->focus.facts[1] - 1], *written = NULL;
    for (const trace_event *e = t->events; e < last; e++)
        if (e->kind == SIM_EVENT_RESPONSE && e->as->request.point.index == s->focus.evidence[0])
            written = e;
    const trace_event *read = request_of(t, last), *write = request_of(t, written);
    int32_t n = 0, others = OPERATIONS_MAX - 2;
    for (const trace_event *e = last; e > t->events;) {
        if ((--e)->kind != SIM_EVENT_REQUEST || (e != read && e != write && others-- <= 0))
            continue;
        memmove(out + 1, out, (size_t)n++ * sizeof *out);
        out[0] = (operation){e, response_to(e, last)};
    }
    return n;
}

static void add_operations(excerpt *s, moment *m)
{
    sim_arena *a = &s->arena;
    operation all[OPERATIONS_MAX];
    const int32_t n = operations_find(s, all);
    moment_add_text(s, m, LOOK_STRONG, NULL, "Client operations over time");
    for (int32_t i = 0; i < n; i++) {
        const trace_event *begin = all[i].request, *end = all[i].response;
        const char *name = trace_or_empty(begin->as->request.name);
        moment_add_text(
            s, m, end && end->seq == s->focus.facts[1] ? LOOK_TROUBLE : LOOK_CLIENT, NULL,
            words_join(a, name, *name ? ": " : "", begin->as->request.command, " → ",
                       end ? trace_answer_words(end) : "no answer yet", "  (", begin->node,
                       ", ",
                       words_range(a, begin->at_us / 1000, (end ? end : begin)->at_us / 1000),
                       " ms)", NULL));
    }
}

/* ---- failures ---- */

/* Adds the section of the event, if that is another one.  A figure is read without the other
 * sections, and dividers have no numbers, so a number would mean nothing there. */
static const char *with_section(excerpt *s, const char *words, uint64_t seq)
{
    sim_arena *a = &s->arena;
    const uint32_t section = seq ? s->t->events[seq - 1].section : s->section->section;
    if (section == s->section->section || s->is_figure || s->has_dividers)
        return words_join(a, words, !seq || seq >= s->first ? NULL : "  (earlier)", NULL);
    return words_join(a, words, section ? "  (section " : "  (before section ",
                      words_number(a, section ? section : 1), ")", NULL);
}

static const char *fact_words(excerpt *s, const trace_event *e, int fact)
{
    return with_section(s, trace_fact_words(s->t, e, fact, &s->arena),
                        fact ? e->as->violation.other_seq : e->as->violation.one_seq);
}

/* It stands at the failure, where "here" would name the wrong moment. */
static const char *loss_sentence(excerpt *s, const trace_loss *loss)
{
    sim_text text = {0};
    trace_loss_account(s->t, loss, &text);
    return with_section(s, sim_arena_keep(&s->arena, &text), loss->seq);
}

/* For each seq, the first event of its step. */
static const uint64_t *find_steps(excerpt *s)
{
    const size_t bytes = ((size_t)s->t->events_n + 1) * sizeof(uint64_t);
    uint64_t *steps = sim_arena_take(&s->arena, bytes);
    steps_find(s->t, steps, sim_arena_take(&s->arena, bytes));
    return steps;
}

/* Whether a fact or a guilty step tells of this loss already. */
static bool is_loss_told(const excerpt *s, const trace_loss *loss, const uint64_t *steps)
{
    const trace_topic topic = loss->first.index ? TRACE_TOPIC_ENTRY : TRACE_TOPIC_VOTE;
    for (uint32_t i = 0; i < s->focus.marks_n; i++) {
        const trace_mark *mark = &s->focus.marks[i];
        if (mark->rule && mark->rule->topic == topic && mark->step == steps[loss->seq])
            return true;
    }
    /* A fact says that a node has discarded an entry, but not which fault has taken one. */
    const bool is_own_deed =
        loss->cause == TRACE_LOSS_TRUNCATION || loss->cause == TRACE_LOSS_SNAPSHOT;
    return is_own_deed && loss->seq == s->focus.facts[1];
}

/* Whether the two facts say all that a guilty step could: "n3 voted for n1", "n3 voted for n2".
 * Other facts name only a result, such as a commit, and the step says how it came about. */
static bool facts_tell_deed(const trace_event *failure)
{
    if (failure->kind != SIM_EVENT_VIOLATION)
        return false;
    const check_rule rule = check_rule_named(failure->as->violation.rule);
    return rule == RULE_two_votes || rule == RULE_commit_falls ||
           rule == RULE_applies_uncommitted || rule == RULE_leader_truncates ||
           rule == RULE_change_before_commit || rule == RULE_ignores_logged_members ||
           rule == RULE_snapshot_mislabeled;
}

static void add_losses(excerpt *s, moment *m, const uint64_t *steps)
{
    for (uint32_t i = 0; i < s->focus.losses_n; i++)
        if (!is_loss_told(s, &s->focus.losses[i], steps))
            moment_add_text(s, m, LOOK_PLAIN, "!", loss_sentence(s, &s->focus.losses[i]));
}

/* The event whose deed needs no sentence besides the facts, or 0. */
static uint64_t deed_told_by_facts(const excerpt *s, const trace_event *failure)
{
    if (trace_is_unsafe_step(failure))
        return s->focus.facts[0];
    return facts_tell_deed(failure) ? s->focus.facts[1] : 0;
}

static void add_breaches(excerpt *s, moment *m, const uint64_t *steps)
{
    const uint64_t told_step = steps[deed_told_by_facts(s, m->head.first)];
    const trace_rule *stated = NULL;
    for (const trace_mark *mark = s->focus.marks; mark < s->focus.marks + s->focus.marks_n;
         mark++) {
        const bool is_told = mark->step == told_step;
        if (!mark->rule || (is_told && mark->rule == stated))
            continue;
        sim_text text = {0};
        if (!is_told)
            sim_text_format(&text, "%s ", trace_times_in_ms(s->t, &s->arena, mark->deed));
        if (mark->rule == stated)
            sim_text_put(&text, "That breaks the same rule.");
        else
            trace_rule_sentence(mark->rule, &text);
        stated = mark->rule;
        moment_add_text(s, m, LOOK_PLAIN, "!",
                        with_section(s, sim_arena_keep(&s->arena, &text), mark->step));
    }
}

static void add_failure(excerpt *s, moment *m)
{
    sim_arena *a = &s->arena;
    const trace_event *e = m->head.first;
    if (m->reason) {
        moment_add_text(s, m, LOOK_TROUBLE, NULL, "The scenario ends here");
        moment_add_text(s, m, LOOK_PLAIN, NULL, m->reason);
    } else if (e->kind == SIM_EVENT_NOTE) {
        moment_add_text(s, m, LOOK_TROUBLE, NULL,
                        words_join(a, "The engine failed on ", e->node, NULL));
        moment_add_text(s, m, LOOK_PLAIN, NULL, e->as->text.text);
        char line[CRASH_LINE_BYTES];
        if (trace_crash_message(s->t, e, line))
            moment_add_text(s, m, LOOK_STRONG, NULL, words_join(a, line, NULL));
    } else if (trace_is_failed_converge(e)) {
        /* Only the footer says what it expected, and that is about one failure. */
        const bool is_only = e->seq == s->t->first_failure && e->seq == s->t->events_n &&
                             *trace_or_empty(s->t->footer.why);
        moment_add_text(s, m, LOOK_TROUBLE, NULL, "converge cannot finish");
        moment_add_text(s, m, LOOK_PLAIN, NULL,
                        is_only ? s->t->footer.why
                                : words_join(a, "found ", e->as->expect.actual, NULL));
    } else if (e->kind == SIM_EVENT_EXPECT) {
        moment_add_text(s, m, LOOK_TROUBLE, NULL, "Expectation failed");
        moment_add_text(s, m, LOOK_PLAIN, NULL,
                        words_join(a, "Expected:  ", e->as->expect.condition, NULL));
        const char *actual = words_join(a, "Actually:  ", e->as->expect.actual, NULL);
        moment_add_text(s, m, LOOK_PLAIN, NULL,
                        trace_is_bound(e) ? trace_times_in_ms(s->t, &s->arena, actual)
                                          : actual);
    } else {
        moment_add_text(s, m, LOOK_TROUBLE, NULL,
                        words_join(a, "Violated: ", e->as->violation.invariant, "  (",
                                   e->as->violation.cite, ")", NULL));
        moment_add_text(s, m, LOOK_PLAIN, "1", fact_words(s, e, 0));
        if (!trace_is_unsafe_step(e))
            moment_add_text(s, m, LOOK_PLAIN, "2", fact_words(s, e, 1));
    }
    if (m->seq != s->focus.failure && (e->kind != SIM_EVENT_NOTE || s->t->first_failure))
        return;
    const uint64_t *steps = find_steps(s);
    if (m->seq == s->focus.failure)
        add_losses(s, m, steps);
    add_breaches(s, m, steps);
}

/* ---- links ---- */

/* "n1 ↔ n2" */
static const char *links_words(sim_arena *a, const char *links)
{
    const char *words = "";
    for (const char *at; (at = strstr(links, "->")); links = at + 2) {
        const bool both = at > links && at[-1] == '<';
        const char *before = sim_arena_text(a, links, (size_t)(at - links) - both);
        words = words_join(a, words, before, both ? "↔" : "→", NULL);
    }
    return words_join(a, words, links, NULL);
}

/* Cuts add up, so a partition may name a group whose nodes an earlier cut keeps apart. */
static bool has_other_sides(const excerpt *s, const moment *m)
{
    if (m->head.first->kind != SIM_EVENT_PARTITION || m->links || !m->cuts)
        return false;
    const sim_set all = sim_first_nodes(s->t->header.nodes_n);
    bool differs = false;
    for (sim_id id = 0; (id = sim_next(all, id));) {
        const sim_set named = m->head.first->as->links.to[id - 1];
        if (!named) /* it cuts a link, and names no sides */
            return false;
        differs |= named != ((all & ~m->cuts[id].group) | m->cuts[id].inside);
    }
    return differs;
}

static void add_links(excerpt *s, moment *m)
{
    sim_arena *a = &s->arena;
    const bool cut = m->head.first->kind == SIM_EVENT_PARTITION;
    const sim_set *to = m->links ? m->links : m->head.first->as->links.to;
    const bool is_all = !cut && !m->cuts; /* "healed  all" is shorter */
    const char *links = m->links || (!is_all && sites_share_links(s->t, to))
                            ? trace_links_words(a, s->t, to)
                            : names_short(s, links_words(a, m->head.first->as->links.text));
    if (has_other_sides(s, m))
        links = trace_cut_sides_words(a, s->t, m->cuts);
    const char *site = cut ? trace_cut_site_words(a, s->t, m->cuts, "is") : NULL;
    const char *words = site ? site : words_join(a, cut ? "cut  " : "healed  ", links, NULL);
    if (!cut && m->cuts)
        words = words_join(a, words, "; ", trace_still_cut_words(a, s->t, m->cuts), NULL);
    moment_add_text(s, m, cut ? LOOK_TROUBLE : LOOK_COMMIT, NULL, words);
}

/* What follows it must not seem to happen under the cuts that are drawn above. */
static void add_preparation(excerpt *s, moment *m)
{
    sim_arena *a = &s->arena;
    const char *after = "";
    if (m->fold.has_links && m->cuts)
        after = words_join(a, "; now cut  ", trace_cut_sides_words(a, s->t, m->cuts), NULL);
    else if (m->fold.has_links)
        after = "; now no link is cut";
    moment_add_text(s, m, LOOK_PLAIN, NULL,
                    words_join(a, "a preparation, which is not drawn", after, NULL));
}

void band_add_text(excerpt *s, moment *m)
{
    if (m->kind == MOMENT_LINKS)
        add_links(s, m);
    else if (m->kind == MOMENT_CLIENTS)
        add_operations(s, m);
    else if (m->kind == MOMENT_FAILURE)
        add_failure(s, m);
    else if (m->kind == MOMENT_FOLD && m->fold.kind == FOLD_PREPARATION)
        add_preparation(s, m);
    else if (m->fold.routine)
        routine_words(s, m);
    else
        moment_add_text(s, m, moment_is_divider(m) ? LOOK_STRONG : LOOK_PLAIN, NULL,
                        author_words(s, m->reason ? m->reason : m->head.first->as->text.text));
}
