/* missing_steps.c - changes that add what the author has forgotten: the end of a fault, an
 * election, deliveries or time.  candidates.h says what each list has.
 *
 * A fault is ended by an undo from its command's row.  An exact undo names the fault's target,
 * as `restart n2` does.  A wide one ends all such faults, as `restart all` does. */
#include "scenarios/run/reruns/candidates.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/model/phrases.h"

#include <stdlib.h>
#include <string.h>

/* False for `expect`, `note`, `show` and `hide`. */
static bool moves_cluster(const rerun_subject *x, size_t step)
{
    return scenario_step_at(x->s, step).kind != SCENARIO_STEP_OBSERVE;
}

/* 1 + the last step before this one that moves the cluster; 0: there is none. */
static size_t after_last_move(const rerun_subject *x, size_t step)
{
    while (step && !moves_cluster(x, step - 1))
        step--;
    return step;
}

/* Before a call or a loop is better than inside, where it would apply to every round. */
static void offer_before(rerun_candidates *out, rerun_idea idea, size_t step, const char *text)
{
    const rerun_subject *x = out->subject;
    const size_t moved = after_last_move(x, step);
    scenario_origin origin;
    scenario_origin before = {0};
    scenario_origin_of(x->s, step, &origin);
    if (moved)
        scenario_origin_of(x->s, moved - 1, &before);
    /* A call or loop around the step will do only if it has not moved the cluster yet. */
    for (uint32_t i = origin.n - 1; i > 0; i--)
        if (!scenario_origin_has(&before, origin.lines[i].at))
            rerun_offer(out, idea, SCENARIO_INSERT, origin.lines[i].at, text);
    rerun_offer(out, idea, SCENARIO_INSERT, origin.lines[0].at, text);
}

/* ---- the ends of faults ------------------------------------------------------------------ */

enum { FAULTS_MAX = 16 };

typedef struct fault {
    size_t step;
    size_t end; /* the step that undoes it in the words of its row, or else the failed one */
    const scenario_parsed_line *line;
    scenario_undo undos[SCENARIO_UNDOS_MAX];
    uint32_t undos_n;
    bool is_entangled; /* with other faults or repairs, so its exact undo may not fit */
} fault;

typedef struct faults {
    fault at[FAULTS_MAX]; /* the latest first */
    uint32_t n;
} faults;

static bool is_undone_by(const fault *f, const char *text)
{
    for (uint32_t i = 0; i < f->undos_n; i++)
        if (strcmp(f->undos[i].text, text) == 0)
            return true;
    return false;
}

static const scenario_undo *wide_undo(const fault *f)
{
    for (uint32_t i = 0; i < f->undos_n; i++)
        if (f->undos[i].is_wide)
            return &f->undos[i];
    return NULL;
}

/* Whether a's wide undo ends b too.  If a has none, whether they have the same command. */
static bool are_alike(const fault *a, const fault *b)
{
    return wide_undo(a) ? is_undone_by(b, wide_undo(a)->text)
                        : a->line->head.command == b->line->head.command;
}

/* Sets f->end.  It compares only texts, and so may miss the end, which costs reruns. */
static void find_end(const rerun_subject *x, fault *f)
{
    const bool needs_each = f->undos_n > 1 && !wide_undo(f); /* a mended disk, and a restart */
    for (f->end = f->step + 1; f->end < x->step; f->end++) {
        const scenario_step step = scenario_step_at(x->s, f->end);
        if (!needs_each && is_undone_by(f, step.text))
            return;
        if (step.role == SCENARIO_ROLE_REPAIR)
            f->is_entangled = true;
    }
}

/* The caller frees the result. */
static faults *find_faults(const rerun_subject *x)
{
    faults *all = sim_alloc(sizeof *all);
    for (size_t step = x->step; step-- > rerun_first_step(x) && all->n < FAULTS_MAX;) {
        if (rerun_role_of(x, step) != SCENARIO_ROLE_FAULT)
            continue;
        fault *f = &all->at[all->n];
        *f = (fault){.step = step, .line = rerun_line_of(x, step)};
        f->undos_n = scenario_undos_of(x->s, step, f->line, f->undos);
        if (!f->undos_n)
            continue;
        find_end(x, f);
        for (fault *later = all->at; later < f; later++)
            if (f->end > later->step && are_alike(f, later))
                f->is_entangled = later->is_entangled = true;
        all->n++;
    }
    return all;
}

/* Offers the lines that end the fault before this step.  Exact undos are preferred, but a
 * selector such as `leader` may mean another node by then. */
static void offer_undos(rerun_candidates *out, rerun_idea idea, const fault *f, size_t step)
{
    const bool offers_exact = !f->undos->is_wide && !(f->undos->has_selector && wide_undo(f));
    const bool offers_wide = !offers_exact || f->is_entangled;
    for (const scenario_undo *undo = f->undos; undo < f->undos + f->undos_n; undo++) {
        const bool is_offered = undo->is_wide ? offers_wide : offers_exact;
        if (!is_offered)
            continue;
        /* The form with a variable, as in `restart $n`, must stay in the step's block. */
        if (strcmp(undo->as_written, undo->text) != 0)
            rerun_offer(out, idea, SCENARIO_INSERT, rerun_line_of(out->subject, step)->place,
                        undo->as_written);
        offer_before(out, idea, step, undo->text);
    }
}

/* A fault that ends before anything else happens is as good as removed.  A measure sees
 * only the faults during which time flows. */
static bool has_had_effect(const rerun_subject *x, const fault *f, size_t step)
{
    for (size_t between = f->step + 1; between < step; between++) {
        const scenario_step other = scenario_step_at(x->s, between);
        if (x->bound.is_bound && other.kind == SCENARIO_STEP_FLOW)
            return true;
        if (!x->bound.is_bound && other.role != SCENARIO_ROLE_FAULT)
            return true;
    }
    return false;
}

/* That has an effect at once: the node loses its memory. */
static bool takes_node_down(const rerun_subject *x, const fault *f)
{
    const rerun_moment *before = rerun_moment_at(x, f->step);
    return before && rerun_moment_at(x, f->step + 1)->down & ~before->down;
}

/* Each round of a loop ends its own fault. */
static void offer_at_end_of_block(rerun_candidates *out, const fault *f)
{
    const scenario_parsed_line *end = f->line;
    while (end->depth && end->depth >= f->line->depth)
        end++;
    if (end->head.role == SCENARIO_ROLE_END)
        rerun_offer(out, (rerun_idea){RERUN_END_BEFORE_NEXT, f->line, 0}, SCENARIO_INSERT,
                    end->place, f->undos->as_written);
}

void rerun_list_ends_before_next(rerun_candidates *out)
{
    faults *all = find_faults(out->subject);
    for (const fault *next = all->at; next < all->at + all->n; next++) {
        for (const fault *f = next + 1; f < all->at + all->n; f++) {
            if (f->end <= next->step || !are_alike(f, next))
                continue;
            const char *name = next->line->head.command->name;
            const rerun_idea idea = {RERUN_END_BEFORE_NEXT, f->line,
                                     sim_hash_bytes(0, name, strlen(name))};
            /* A fault without a target describes the whole cluster, so its author means it to
             * replace the one before. */
            if (f->line == next->line)
                offer_at_end_of_block(out, f);
            else if (f->undos->is_wide || has_had_effect(out->subject, f, next->step))
                offer_undos(out, idea, f, next->step);
        }
    }
    free(all);
}

/* `restart all` would also bring back the nodes that a recovery has forced out. */
static void offer_restart_of_others(rerun_candidates *out, const fault *f, size_t step)
{
    const rerun_subject *x = out->subject;
    const rerun_moment *moment = rerun_moment_at(x, step);
    const sim_set others = moment ? moment->down & ~moment->forced_out : 0;
    if (!others || others == moment->down || !takes_node_down(x, f))
        return;
    sim_text line = sim_text_of("restart");
    for (sim_id id = 0; (id = sim_next(others, id));)
        sim_text_format(&line, " %s", scenario_config(x->s)->names[id - 1]);
    offer_before(out, (rerun_idea){RERUN_END_FAULT, f->line, 0}, step, line.at);
    sim_text_free(&line);
}

void rerun_list_ends(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    faults *all = find_faults(x);
    for (size_t step = x->step; step > rerun_first_step(x) && !rerun_is_full(out); step--) {
        const bool is_last = step == x->step;
        if (!is_last &&
            (!moves_cluster(x, step) || rerun_role_of(x, step) == SCENARIO_ROLE_FAULT))
            continue;
        for (const fault *f = all->at; f < all->at + all->n; f++) {
            const bool lasts_until_failure = f->step < step && f->end == x->step;
            if (!lasts_until_failure)
                continue;
            if (!has_had_effect(x, f, step) && !(is_last && takes_node_down(x, f)))
                continue;
            offer_restart_of_others(out, f, step);
            offer_undos(out, (rerun_idea){RERUN_END_FAULT, f->line, 0}, f, step);
        }
    }
    free(all);
}

static void offer_with_deliveries(rerun_candidates *out, const fault *f,
                                  const scenario_edit *end)
{
    static const char *const deliveries[] = {"settle", "converge"};
    for (size_t i = 0; i < sizeof deliveries / sizeof *deliveries; i++) {
        rerun_change change = {0};
        rerun_add_edit(&change, SCENARIO_INSERT, end->at, end->text);
        rerun_add_edit(&change, SCENARIO_INSERT, end->at, deliveries[i]);
        rerun_offer_change(out, (rerun_idea){RERUN_END_FAULT, f->line, 1 + i}, &change);
    }
}

void rerun_list_ends_and_deliveries(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    faults *all = find_faults(x);
    rerun_candidates *ends = sim_alloc(sizeof *ends);
    ends->subject = x;
    for (const fault *f = all->at; f < all->at + all->n; f++) {
        if (f->end != x->step || !has_had_effect(x, f, x->step))
            continue;
        ends->n = 0;
        offer_undos(ends, (rerun_idea){RERUN_END_FAULT, f->line, 0}, f, x->step);
        for (uint32_t i = 0; i < ends->n; i++)
            offer_with_deliveries(out, f, ends->at[i].edits);
    }
    free(ends);
    free(all);
}

/* Offers `transfer leader`, and `transfer` with the shutdown's own argument.  In a loop, the
 * first may choose the node that stops next.  The second does not, because a follower refuses
 * the transfer. */
void rerun_list_handovers(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    for (size_t step = x->step; step-- && rerun_moment_at(x, step);) {
        const scenario_parsed_line *line = rerun_line_of(x, step);
        if (!sim_starts_with(scenario_step_at(x->s, step).text, "shutdown ") ||
            !(rerun_moment_at(x, step + 1)->down & sim_one(rerun_moment_at(x, step)->leader)))
            continue;
        const scenario_span nodes[] = {{"leader", strlen("leader")},
                                       scenario_words(line, 1, 2)};
        for (size_t i = 0; i < 2; i++) {
            rerun_change change = {0};
            sim_text text = sim_text_formatted("transfer %.*s", (int)nodes[i].len, nodes[i].at);
            rerun_add_edit(&change, SCENARIO_INSERT, line->place, text.at);
            sim_text_set(&text, "advance ");
            sim_text_us(&text, x->options.election_timeout.low);
            rerun_add_edit(&change, SCENARIO_INSERT, line->place, text.at);
            rerun_offer_change(out, (rerun_idea){RERUN_HAND_OVER, line, 0}, &change);
            sim_text_free(&text);
        }
    }
}

/* Offers `load off` before the last step in which time flows.  The load must have had an
 * earlier such step to do its work. */
void rerun_list_load_ends(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    if (x->bound.is_bound) /* a bound could hold just because the load ends early */
        return;
    size_t last_wait = 0;
    uint32_t later_waits = 0;
    for (size_t step = x->step + 1; step-- > rerun_first_step(x);) {
        const scenario_step own = scenario_step_at(x->s, step);
        if (own.kind == SCENARIO_STEP_FLOW) {
            if (!later_waits)
                last_wait = step;
            later_waits++;
        } else if (own.verb == SIM_VERB_LOAD) {
            if (later_waits >= 2)
                offer_before(out, (rerun_idea){.move = RERUN_END_LOAD}, last_wait, "load off");
            return;
        }
    }
}

/* ---- elections --------------------------------------------------------------------------- */

static void offer_election(rerun_candidates *out, size_t step, sim_id node)
{
    const rerun_subject *x = out->subject;
    const rerun_idea idea = {RERUN_ELECT, rerun_line_of(x, step), 0};
    sim_text line = sim_text_formatted("elect %s", scenario_config(x->s)->names[node - 1]);
    if (!rerun_moment_at(x, step)->has_had_leader) /* then also as the very first step */
        offer_before(out, idea, 0, line.at);
    offer_before(out, idea, step, line.at);
    sim_text_free(&line);
}

/* The step goes to whichever node leads. */
static void offer_any_leader(rerun_candidates *out, size_t step, const rerun_moment *moment)
{
    const rerun_subject *x = out->subject;
    sim_text line = sim_text_of("await leader");
    if (moment->leader)
        sim_text_format(&line, " other than %s",
                        scenario_config(x->s)->names[moment->leader - 1]);
    sim_text_put(&line, " within " RERUN_AMPLE);
    offer_before(out, (rerun_idea){RERUN_AWAIT_LEADER, rerun_line_of(x, step), 0}, step,
                 line.at);
    offer_election(out, step, sim_next(moment->leaderless, 0));
    sim_text_free(&line);
}

void rerun_list_elections(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    for (size_t step = x->step + 1; step-- && rerun_moment_at(x, step);) {
        const rerun_moment *moment = rerun_moment_at(x, step);
        const scenario_parsed_line *line = rerun_line_of(x, step);
        const scenario_role role = line->head.role;
        const bool is_request = role == SCENARIO_ROLE_REQUEST || role == SCENARIO_ROLE_ADMIN;
        const bool may_bring_leader =
            role == SCENARIO_ROLE_ELECTION || role == SCENARIO_ROLE_CHECKED_WAIT;
        const bool needs_leader = is_request || (step == x->step && !may_bring_leader);
        if (!moment->leaderless || !needs_leader)
            continue;
        /* The first node of an `expect`, or the one that a request goes to. */
        const bool is_check = role == SCENARIO_ROLE_EXPECT;
        const scenario_part *named =
            is_check ? scenario_find_overlap(line, SCENARIO_PART_NODE,
                                             &(scenario_part){.end = line->words_n})
                     : scenario_find_part(line, SCENARIO_PART_ASKED);
        const sim_id node = named ? scenario_step_node(x->s, step, named->first) : 0;
        if (sim_has(moment->leaderless, node))
            offer_election(out, step, node);
        else if (!node && !is_check)
            offer_any_leader(out, step, moment);
    }
}

void rerun_list_campaigns(rerun_candidates *out)
{
    static const struct {
        const char *word, *command;
    } wishes[] = {{"leader", "elect"},
                  {"follows", "elect"},
                  {"vote", "elect"},
                  {"candidate", "timeout"},
                  {"pre_candidate", "timeout"}};
    const rerun_subject *x = out->subject;
    const scenario_parsed_line *line = rerun_line_of(x, x->step);
    for (size_t i = 0; i < sizeof wishes / sizeof *wishes; i++) {
        if (line->head.role != SCENARIO_ROLE_EXPECT || !rerun_find_word(line, wishes[i].word))
            continue;
        for (const scenario_part *part = line->parts; part < line->parts + line->parts_n;
             part++) {
            const sim_id node = part->kind == SCENARIO_PART_NODE
                                    ? scenario_step_node(x->s, x->step, part->first)
                                    : 0;
            if (!node)
                continue;
            sim_text text = sim_text_formatted("%s %s", wishes[i].command,
                                               scenario_config(x->s)->names[node - 1]);
            offer_before(out, (rerun_idea){RERUN_ELECT, line, 1}, x->step, text.at);
            sim_text_free(&text);
        }
    }
}

/* The rivals are candidates at the same time.  Each that never leads in the unchanged run gets
 * a first delivery to each other node that is no rival. */
static void offer_head_starts(rerun_candidates *out, size_t step, sim_set rivals)
{
    const rerun_subject *x = out->subject;
    const sim_config *config = scenario_config(x->s);
    const rerun_idea idea = {RERUN_HEAD_START, rerun_line_of(x, step), 0};
    const sim_set voters = sim_first_nodes(config->nodes) & ~rivals;
    for (sim_id loser = 0; (loser = sim_next(rivals & ~x->unchanged.leaders, loser));) {
        for (sim_id voter = 0; (voter = sim_next(voters, voter));) {
            sim_text line = sim_text_formatted("deliver %s -> %s", config->names[loser - 1],
                                               config->names[voter - 1]);
            offer_before(out, idea, step, line.at);
            sim_text_free(&line);
        }
    }
}

void rerun_list_head_starts(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    for (size_t step = x->step + 1; step-- && rerun_moment_at(x, step);) {
        const sim_set rivals = rerun_moment_at(x, step)->candidates;
        if (sim_count(rivals) > 1 && rerun_role_of(x, step) == SCENARIO_ROLE_DELIVERY)
            offer_head_starts(out, step, rivals);
    }
}

/* ---- deliveries and time ----------------------------------------------------------------- */

/* `move` is RERUN_SETTLE or RERUN_CONVERGE.  It is not offered if the last step that has moved
 * the cluster has the same text. */
static void offer_delivery(rerun_candidates *out, size_t step, rerun_move move)
{
    const rerun_subject *x = out->subject;
    const char *command = move == RERUN_SETTLE ? "settle" : "converge";
    const size_t moved = after_last_move(x, step);
    if (!moved || strcmp(scenario_step_at(x->s, moved - 1).text, command) != 0)
        offer_before(out, (rerun_idea){move, rerun_line_of(x, step), 0}, step, command);
}

void rerun_list_drops(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    for (size_t step = x->step; step-- && rerun_moment_at(x, step);)
        if (rerun_moment_at(x, step + 1)->down & ~rerun_moment_at(x, step)->down &&
            rerun_role_of(x, step) == SCENARIO_ROLE_FAULT)
            offer_before(out, (rerun_idea){RERUN_DROP_IN_FLIGHT, rerun_line_of(x, step), 0},
                         step, "drop all");
}

static void offer_longer_waits(rerun_candidates *out, size_t step)
{
    const rerun_idea idea = {RERUN_WAIT_LONGER, rerun_line_of(out->subject, step), 0};
    const scenario_part *part = scenario_find_part(idea.about, SCENARIO_PART_DURATION);
    if (!part)
        return;
    const uint64_t us = scenario_step_at(out->subject->s, step).amount;
    const uint64_t durations[] = {3 * us, 10 * us,
                                  10 * us < RERUN_AMPLE_US ? RERUN_AMPLE_US : 0};
    for (size_t i = 0; i < sizeof durations / sizeof *durations; i++)
        if (durations[i] > us)
            rerun_offer_variant(out, idea, part->first, part->end,
                                trace_duration(durations[i]).text);
}

void rerun_list_near_waits(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    const size_t moved = after_last_move(x, x->step);
    if (scenario_step_at(x->s, x->step).awaits)
        offer_longer_waits(out, x->step);
    /* An `await` that has succeeded would not use more time. */
    if (moved && rerun_role_of(x, moved - 1) == SCENARIO_ROLE_WAIT)
        offer_longer_waits(out, moved - 1);
    offer_delivery(out, x->step, RERUN_SETTLE);
    offer_delivery(out, x->step, RERUN_CONVERGE);
}

void rerun_list_far_waits(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    const size_t moved = after_last_move(x, x->step);
    for (size_t step = moved; step-- > rerun_first_step(x) && !rerun_is_full(out);) {
        const scenario_step own = scenario_step_at(x->s, step);
        if (own.role == SCENARIO_ROLE_WAIT && step + 1 < moved)
            offer_longer_waits(out, step);
        if (!step || !moves_cluster(x, step) || own.kind == SCENARIO_STEP_CONVERGE)
            continue;
        if (own.kind != SCENARIO_STEP_SETTLE)
            offer_delivery(out, step, RERUN_SETTLE);
        offer_delivery(out, step, RERUN_CONVERGE);
    }
}

void rerun_list_await(rerun_candidates *out)
{
    const scenario_parsed_line *line = rerun_line_of(out->subject, out->subject->step);
    const scenario_part *part = scenario_find_part(line, SCENARIO_PART_CONDITION);
    if (line->head.role != SCENARIO_ROLE_EXPECT || !part)
        return;
    const scenario_span condition = scenario_words(line, part->first, part->end);
    sim_text await =
        sim_text_formatted("await %.*s within " RERUN_AMPLE, (int)condition.len, condition.at);
    rerun_offer(out, (rerun_idea){RERUN_AWAIT, line, 0}, SCENARIO_REPLACE, line->place,
                await.at);
    sim_text_free(&await);
}

void rerun_list_pauses(rerun_candidates *out)
{
    enum { PAUSES_MAX = 8 }; /* each is a long run */
    const rerun_subject *x = out->subject;
    for (size_t step = x->step; step > rerun_first_step(x) && out->n < PAUSES_MAX; step--) {
        if (!moves_cluster(x, step) || scenario_step_at(x->s, step).kind == SCENARIO_STEP_FLOW)
            continue;
        const size_t moved = after_last_move(x, step);
        if (moved && rerun_role_of(x, moved - 1) != SCENARIO_ROLE_WAIT)
            offer_before(out, (rerun_idea){RERUN_LET_TIME_FLOW, rerun_line_of(x, step), 0},
                         step, "advance " RERUN_AMPLE);
    }
}

rerun_final_waits rerun_count_final_waits(const rerun_subject *x)
{
    rerun_final_waits waits = {0};
    for (size_t next = x->step; (next = after_last_move(x, next)); next--) {
        const scenario_step step = scenario_step_at(x->s, next - 1);
        if (step.kind == SCENARIO_STEP_SETTLE)
            waits.settles++;
        else if (step.kind == SCENARIO_STEP_CONVERGE)
            waits.converges++;
        else if (step.role == SCENARIO_ROLE_DELIVERY && step.timers)
            waits.heartbeats++;
        else if (step.role == SCENARIO_ROLE_WAIT)
            waits.advanced_us += step.amount;
        else
            break;
    }
    return waits;
}
