/* review.c - the helpers of the files that judge a run by Raft's rules: they record a breach,
 * and answer questions about servers, messages and reactions.  review.h defines these words. */
#include "traces/conduct/review.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/membership.h"
#include "traces/model/replies.h"

#include <assert.h>

#define FIGURE_2_ROW(name, part, topic, statement)                                             \
    {#name, part, statement, TRACE_TOPIC_##topic, true},
#define THESIS_ROW(name, part, topic, statement)                                               \
    {#name, part, statement, TRACE_TOPIC_##topic, false},
const trace_rule trace_rules[] = {FIGURE_2_RULES(FIGURE_2_ROW) THESIS_RULES(THESIS_ROW){0}};

const trace_rule *trace_rule_named(const char *name)
{
    const trace_rule *rule = trace_rules;
    while (rule->name && strcmp(rule->name, name) != 0)
        rule++;
    return rule->name ? rule : NULL;
}

static void widen_terms(trace_breach *b, const trace_event *e)
{
    const bool is_message = sim_event_is_message(e->kind);
    if (!is_message && !(e->delta->changed & SIM_STATE_TERM))
        return;
    const uint64_t term = is_message ? trace_envelope_of(e)->head.term : e->delta->term;
    b->term_min = sim_min(b->term_min, term);
    b->term_max = sim_max(b->term_max, term);
}

/* Sets the terms that the breach is about: the node's present one, and those of the step and of
 * the open reaction. */
static void find_terms(const review *r, const server *s, const trace_event *step,
                       trace_breach *b)
{
    const reaction *re = &s->reaction;
    b->term_min = b->term_max = review_node(r, s->id)->term;
    widen_terms(b, step);
    if (!re->input)
        return;
    widen_terms(b, re->input);
    for (size_t i = 0; i < re->effects.n; i++)
        widen_terms(b, re->effects.at[i]);
}

/* A library may give up the work in which its storage has failed (docs/reference/storage.md).
 */
static bool is_excused_by_error(const server *s, conduct_rule rule, const trace_event *step)
{
    const trace_event *error = s->storage_error;
    if (!error)
        return false;
    if (rule == FIGURE_2_role_is_kept) /* it may resign in any later call, until it restarts */
        return has_had_storage_error(s);
    const bool is_omission = trace_topic_is_omission(trace_rules[rule].topic) ||
                             trace_rules[rule].topic == TRACE_TOPIC_DISRUPTION ||
                             rule == FIGURE_2_higher_term_is_adopted ||
                             rule == FIGURE_2_candidate_follows_leader;
    const bool began_before_error = step < error || step->cause == error->cause;
    return is_omission && began_before_error;
}

/* Returns the deed in the words of a summary.  Users keep summaries as golden files, so those
 * keep their own words for the members.  note_membership_words() has stored both wordings when
 * the caller formatted the deed's arguments, and this replaces the one by the other. */
static const char *row_of(review *r, const char *deed)
{
    const char *at = r->members_in_deed ? strstr(deed, r->members_in_deed) : NULL;
    if (!at)
        return deed;
    sim_text row = sim_text_formatted("%.*s%s%s", (int)(at - deed), deed, r->members_in_row,
                                      at + strlen(r->members_in_deed));
    return sim_arena_keep(&r->out->arena, &row);
}

static bool is_step_rule(conduct_rule rule)
{
    for (check_rule step = RULE_COUNT - 1; check_rule_is_about_a_step(step); step--)
        if (strcmp(check_rules[step].id, trace_rules[rule].name) == 0)
            return true;
    return false;
}

trace_breach *review_accuse(review *r, const server *s, conduct_rule rule,
                            const trace_event *step, const char *format, ...)
{
    assert(step && rule < CONDUCT_RULE_COUNT);
    trace_breaches *out = r->out;
    out->at = sim_grow(out->at, &out->capacity, out->n + 1, sizeof *out->at);
    trace_breach *b = &out->at[out->n];
    /* An excused or unwanted breach gets no words.  It stays beyond the end of the list, where
     * the caller can fill it in. */
    const bool is_of_safety = is_step_rule(rule);
    const bool is_wanted =
        (is_of_safety || !r->only_safety) && trace_model_seq(r->model) >= r->judged;
    *b = (trace_breach){.rule = &trace_rules[rule],
                        .seq = step->seq,
                        .node = s->id,
                        .topic = trace_rules[rule].topic,
                        .whose = s->id,
                        .index_max = UINT64_MAX};
    if (!is_wanted || is_excused_by_error(s, rule, step))
        return b;
    out->n++;
    sim_text deed = sim_text_formatted("%s ", s->name);
    SIM_TEXT_FORMAT_REST(&deed, format);
    sim_text_char(&deed, '.');
    b->deed = sim_arena_keep(&r->out->arena, &deed);
    b->is_unsafe = r->has_passed && !r->lacks_proof && is_of_safety;
    b->has_excuse = excuses_cover(r, s, rule, step);
    b->row = row_of(r, b->deed);
    find_terms(r, s, step, b);
    return b;
}

const trace_node *review_final_node(const review *r, sim_id id)
{
    assert(r->violation && id);
    return trace_model_node(r->final, id);
}

const trace_event *review_fact(const review *r, int fact)
{
    const uint64_t seq = r->violation ? trace_violation_seq(r->violation, fact) : 0;
    return seq ? &r->t->events[seq - 1] : NULL;
}

sim_range review_timeout(const review *r, const server *s)
{
    return trace_model_options(r->model, s->id)->election_timeout;
}

sim_us review_patience(const review *r, const server *s)
{
    /* A heuristic.  The timeouts of a library with its own clock may be longer than the
     * options. */
    return review_timeout(r, s).high * (r->habits.has_own_clock ? 10 : 2);
}

const trace_event *review_request(const review *r, const trace_event *reply)
{
    assert(sim_event_is_message(reply->kind) && reply < r->end);
    const bool is_prompt = r->messages[trace_send_of(r->t, reply)->seq].is_prompt_reply;
    const trace_event *delivery = is_prompt ? trace_model_request(r->model, reply) : NULL;
    return delivery ? trace_send_of(r->t, delivery) : NULL;
}

bool review_term_at(const review *r, sim_id id, uint64_t index, uint64_t *term)
{
    const trace_node *n = review_node(r, id);
    *term = n->snapshot.term;
    return index == n->snapshot.index ||
           (index <= n->last.index && trace_model_entry(r->model, id - 1U, index, term, NULL));
}

/* What the network does to a message at once, such as holding it, has another cause. */
static bool is_in_step_of(const trace_event *now, const trace_event *e)
{
    return e->cause == now->cause ||
           (sim_event_is_message(e->kind) && e->kind != SIM_EVENT_SEND &&
            e->kind != SIM_EVENT_DELIVER);
}

bool review_write_completes(const review *r, server *s, const trace_event *now)
{
    /* Find the newest pending write.  A step submits its write last, so it may follow `now`. */
    const trace_event *submitted = trace_model_unconfirmed(r->model, s->id).newest;
    uint64_t write = submitted ? submitted->as->disk.write : 0;
    const trace_event *e = now;
    for (; e < r->end && is_in_step_of(now, e); e++)
        if (trace_disk_op(e) == SIM_DISK_OP_SUBMITTED)
            write = e->as->disk.write;
    if (!write || now->seq < s->writes_fail_until)
        return false;

    for (; e < r->end; e++) {
        if (e->node_id != s->id)
            continue;
        if (e->kind == SIM_EVENT_CRASH)
            break;
        if (trace_disk_op(e) == SIM_DISK_OP_DURABLE && e->as->disk.write >= write)
            return true;
    }
    if (e == r->end && r->is_open)
        return true;
    /* No later write completes before `e` either.  Remembering that spares each further message
     * of a server with a stuck disk the same search. */
    s->writes_fail_until = e[-1].seq;
    return false;
}

const char *review_names(review *r, sim_set set)
{
    assert(set);
    sim_text names = {0};
    trace_put_nodes(r->t, set, SIM_NODES_MAX, &names);
    return sim_arena_keep(&r->out->arena, &names);
}

/* "voters n1 and n2", after a comma unless it is the first group in its parentheses. */
static void put_group(review *r, const char *noun, sim_set nodes, sim_text *out)
{
    if (nodes)
        sim_text_format(out, "%s%s%s %s", out->at[out->len - 1] == '(' ? "" : ", ", noun,
                        sim_plural(sim_count(nodes)), review_names(r, nodes));
}

/* Returns the words for a deed, which begin with `plain`.  It also stores them in `r`, with the
 * words for a summary, which begin with `in_row`, for row_of(). */
static const char *note_membership_words(review *r, const char *plain, const char *in_row,
                                         const sim_membership *members)
{
    sim_text text = sim_text_formatted("%s (", plain);
    put_group(r, "old voter", members->outgoing, &text);
    put_group(r, members->outgoing ? "new voter" : "voter", members->voters, &text);
    put_group(r, "learner", members->learners, &text);
    sim_text_format(&text, "%s%s)", sim_members_of(members) ? "" : "none",
                    r->is_hosted ? ", according to its adapter" : "");
    sim_text row = sim_text_formatted("%sthe members that %s reports (", in_row,
                                      r->is_hosted ? "its adapter" : "it");
    sim_membership_put(members, r->t->names, &row);
    sim_text_char(&row, ')');
    r->members_in_row = sim_arena_keep(&r->out->arena, &row);
    r->members_in_deed = sim_arena_keep(&r->out->arena, &text);
    return r->members_in_deed;
}

const char *review_members(review *r, const sim_membership *members)
{
    return note_membership_words(r, "its members", "", members);
}

const char *review_new_members(review *r, const sim_membership *members)
{
    return note_membership_words(r, "the membership", "to ", members);
}

const char *review_duration(review *r, sim_us us)
{
    if (us >= 1000)
        us -= us % 1000; /* whole milliseconds */
    return sim_arena_string(&r->out->arena, trace_duration(us).text);
}
