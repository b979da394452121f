/* recovery.c - the paragraph of a violation's report on the recoveries before it: the restarts
 * from a backup, with forced members, or with `accepting loss`.
 *
 * It first tells the last few recoveries, and notes in the `account` whether they have done
 * damage.  If one has, it goes on with the writes that are lost.  recovery.h has an example,
 * and says when a verdict on the library follows. */
#include "traces/text/recovery.h"
#include "sim/checker/rules.h"
#include "sim/membership.h"
#include "traces/causes/dependencies.h"
#include "traces/model/node_options.h"
#include "traces/model/node_states.h"
#include "traces/model/phrases.h"
#include "traces/model/reruns.h"
#include "traces/model/typed_fields.h"
#include "traces/shorthand.h"
#include "traces/text/entry_words.h"
#include "traces/text/given_up.h"

#include <assert.h>
#include <inttypes.h>

enum { RECOVERIES_SHOWN_MAX = 6, WRITES_SHOWN_MAX = 10 };

/* The paragraph while it is written.  The functions tell_*() print a part of it, and also note
 * what they have found in the flags, which choose its ending. */
typedef struct account {
    entry_history *h;
    const trace_event *violation;
    sim_text *out;
    bool shows_damage;    /* a recovery's loss, commit or split may explain the violation */
    bool discards_commit; /* the library's own tool does */
    bool has_given_up;    /* some acknowledged write */
} account;

static void put_range(sim_entry_id first, sim_entry_id last, sim_text *out)
{
    sim_text_format(out, "%s", trace_entry(first).text);
    if (last.index != first.index)
        sim_text_format(out, " to %s", trace_entry(last).text);
}

/* A snapshot is taken to have the committed entries that it covers. */
static bool lacks(const account *a, sim_id node, const history_entry *entry, uint64_t seq)
{
    if (entry->id.index <= trace_node_after(a->h->model, node, seq).snapshot.index)
        return false;
    const history_entry own = history_entry_of(a->h, node, entry->id.index, seq);
    return own.id.term != entry->id.term ||
           (own.text && entry->text && strcmp(own.text, entry->text) != 0);
}

/* ---- each recovery ----------------------------------------------------------------------- */

static void put_line(const account *a, const trace_event *restart)
{
    const trace_event *cause = restart->cause ? &a->h->t->events[restart->cause - 1] : NULL;
    if (restart->line && cause && cause->kind == SIM_EVENT_COMMAND) {
        sim_text_format(a->out, "Line %" PRIu32 ": ", restart->line);
        sim_text_plain(a->out, cause->as->text.text, strlen(cause->as->text.text));
    } else {
        sim_text_format(a->out, "Event %" PRIu64 ": %s ", restart->seq, restart->node);
        trace_event_words(a->h->t, restart, a->out);
    }
    sim_text_char(a->out, '\n');
}

/* Whether the node has got its log back before the violation, and the rollback cannot have
 * changed an election.  That is so if the node has voted only after it had its log again, and
 * only in higher terms than before the restart.  Once it has the log, another restart below
 * that term ends the search.  was: its state before the restart. */
static bool has_healed(const account *a, const trace_event *restart, const trace_node *was)
{
    bool has_log = false;
    for (const trace_event *e = restart; e->seq < a->violation->seq; e++) {
        if (e->node_id != restart->node_id)
            continue;
        const trace_node n = trace_node_after(a->h->model, e->node_id, e->seq);
        if (has_log && e->kind == SIM_EVENT_RESTART && n.term < was->term)
            break; /* another loss, which has its own consequences */
        if (e->kind == SIM_EVENT_VOTE && (!has_log || n.term <= was->term))
            return false;
        has_log |= n.last.term > was->last.term ||
                   (n.last.term == was->last.term && n.last.index >= was->last.index);
    }
    return has_log;
}

/* What a restart from a backup has taken from the node. */
static void tell_rollback(account *a, const trace_event *restart)
{
    const uint64_t copied = restart->as->lifecycle.copied;
    const trace_event *copy =
        copied && copied < restart->seq ? &a->h->t->events[copied - 1] : NULL;
    const trace_node was = trace_node_after(a->h->model, restart->node_id, restart->seq - 1);
    const trace_node is = trace_node_after(a->h->model, restart->node_id, restart->seq);
    if (copy && copy->node_id != restart->node_id)
        sim_text_format(a->out, "%s gets a copy of the disk of %s.\n", is.name, copy->node);
    const size_t start = a->out->len;
    if (is.term < was.term)
        sim_text_format(a->out, "%s goes back from term %" PRIu64 " to term %" PRIu64 ".\n",
                        is.name, was.term, is.term);
    if (*was.vote &&
        (is.term < was.term || (is.term == was.term && strcmp(is.vote, was.vote) != 0)))
        sim_text_format(a->out, "%s forgets its vote for %s in term %" PRIu64 ".\n", is.name,
                        was.vote, was.term);
    if (is.last.index < was.last.index || is.last.term < was.last.term)
        sim_text_format(a->out, "The log of %s ended at %s, and now ends at %s.\n", is.name,
                        trace_entry(was.last).text, trace_entry(is.last).text);
    if (a->out->len == start)
        return;
    if (restart->as->lifecycle.forced || !has_healed(a, restart, &was))
        a->shows_damage = true;
    else
        sim_text_format(a->out, "%s has its log again, and gave no vote without it.\n",
                        is.name);
}

/* The entries that were committed before the restart, from the first that the node lacks on. */
static void tell_missing_commits(account *a, const trace_event *restart)
{
    const history_entry *first = NULL;
    const history_entry *last = NULL;
    for (size_t i = 0; i < a->h->committed.n; i++) {
        const history_entry *entry = &a->h->committed.at[i];
        if (entry->event < restart &&
            (first || lacks(a, restart->node_id, entry, restart->seq))) {
            first = first ? first : entry;
            last = entry;
        }
    }
    if (!first)
        return;
    sim_text_format(a->out, "%s lacks ", restart->node);
    put_range(first->id, last->id, a->out);
    sim_text_format(a->out, ", which %s committed.\n", first == last ? "was" : "were");
    a->shows_damage = true;
}

/* The entries that the forcing has committed before any quorum did. */
static void tell_forced_commits(account *a, const trace_event *restart,
                                const trace_event *commit)
{
    const history_entry *first = NULL;
    const history_entry *last = NULL;
    for (size_t i = 0; i < a->h->committed.n; i++) {
        if (a->h->committed.at[i].event == commit) {
            last = &a->h->committed.at[i];
            first = first ? first : last;
        }
    }
    if (!first)
        return;
    sim_text_put(a->out, "Forcing commits ");
    put_range(first->id, last->id, a->out);
    sim_text_format(a->out, " on %s, without a quorum.\n", restart->node);
    /* Such a commit takes nothing away, so it is damage only if the violation is about it. */
    a->shows_damage |= commit == a->h->facts[0] || commit == a->h->facts[1];
}

static void tell_forcing(account *a, const trace_event *restart)
{
    tell_missing_commits(a, restart);
    const trace_event *end = a->h->t->events + (a->violation->seq - 1);
    for (const trace_event *e = restart + 1; e < end && e->node_id == restart->node_id; e++) {
        if (e->cause != restart->seq)
            continue;
        if (e->kind == SIM_EVENT_COMMIT)
            tell_forced_commits(a, restart, e);
        if (e->kind == SIM_EVENT_TRUNCATE) {
            sim_text_format(a->out,
                            "Forcing discards the log of %s from index %" PRIu64 " on.\n",
                            e->node, e->as->truncate.index);
            a->discards_commit |= history_find(&a->h->committed, e->as->truncate.index) != NULL;
            a->shows_damage |= a->discards_commit;
        }
    }
}

/* ---- a split cluster --------------------------------------------------------------------- */

/* A node that leads at some time between the forcing and the violation, with other members than
 * the forced ones; or 0.  A node whose members have changed since the forcing does not count,
 * because that change may stem from the forced node. */
static sim_id find_rival(const account *a, const trace_event *forcing, trace_node *rival)
{
    const trace *t = a->h->t;
    sim_set changed = sim_one(forcing->node_id);
    for (uint64_t seq = forcing->seq; seq < a->violation->seq; seq++) {
        const trace_event *e = &t->events[seq - 1];
        if (e->kind == SIM_EVENT_CONFIG)
            changed |= sim_one(e->node_id);
        if (e != forcing && e->kind != SIM_EVENT_ROLE)
            continue;
        for (sim_id id = 0;
             (id = sim_next(sim_first_nodes(t->header.nodes_n) & ~changed, id));) {
            *rival = trace_node_after(a->h->model, id, seq);
            if (!rival->crashed && rival->role_id == SIM_LEADER &&
                !sim_membership_equal(&rival->members, &forcing->delta->config))
                return id;
        }
    }
    return 0;
}

/* Returns whether the forcing has split the cluster. */
static bool tell_split(account *a, const trace_event *forcing)
{
    trace_node rival;
    if (!find_rival(a, forcing, &rival))
        return false;
    sim_text_format(a->out, "The cluster is split: %s leads term %" PRIu64 " with the members ",
                    rival.name, rival.term);
    sim_membership_put(&rival.members, a->h->t->names, a->out);
    sim_text_format(a->out, ", but those of %s were forced to be %s.\n", forcing->node,
                    trace_or_empty(forcing->delta->config_text));
    a->shows_damage = true;
    return true;
}

/* ---- the cost ---------------------------------------------------------------------------- */

/* An operator may want to start again from one of these disks. */
static void put_holders(const account *a, const history_entry *newest, bool is_only_one)
{
    const trace *t = a->h->t;
    sim_membership holders = {0};
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));)
        if (!lacks(a, id, newest, a->violation->seq - 1))
            holders.voters |= sim_one(id);
    if (!holders.voters) {
        sim_text_format(a->out, "No node has %s any more.\n",
                        is_only_one ? "it" : "the last one");
        return;
    }
    sim_text_put(a->out,
                 is_only_one ? "That write is still on " : "These writes are still on ");
    sim_membership_put(&holders, t->names, a->out);
    sim_text_put(a->out, ".\n");
}

/* Names the acknowledged writes that the node lacks at the violation, and returns their number.
 */
static size_t put_lost_writes(const account *a, sim_id node)
{
    size_t lost = 0;
    const history_entry *newest = NULL;
    for (size_t i = 0; i < a->h->committed.n; i++) {
        const history_entry *entry = &a->h->committed.at[i];
        if (!entry_words_is_write(entry) || !lacks(a, node, entry, a->violation->seq - 1) ||
            !history_acknowledgment(a->h, entry))
            continue;
        newest = entry;
        if (++lost > WRITES_SHOWN_MAX)
            continue;
        sim_text_format(a->out, "Lost on %s: ", a->h->t->names[node]);
        entry_words_entry(a->h, entry, a->out);
        sim_text_put(a->out, ".\n");
    }
    if (lost > WRITES_SHOWN_MAX)
        sim_text_format(a->out, "Lost on %s: %zu more acknowledged write%s.\n",
                        a->h->t->names[node], lost - WRITES_SHOWN_MAX,
                        sim_plural(lost - WRITES_SHOWN_MAX));
    if (newest)
        put_holders(a, newest, lost == 1);
    return lost;
}

static bool stops_over_lost_entries(const account *a)
{
    return check_rule_named(a->violation->as->violation.rule) == RULE_stops_over_lost_entries;
}

static sim_set node_of_fact(const account *a, int fact)
{
    const trace_event *e = a->h->facts[fact];
    return sim_one(e ? e->node_id : 0);
}

/* The nodes whose missing writes count as lost.  Any other follower may still get them. */
static sim_set losing_nodes(const account *a, sim_set recovered)
{
    /* Then the first fact is the loss.  The second is a stop, perhaps of that node's leader. */
    if (stops_over_lost_entries(a))
        return node_of_fact(a, 0);
    sim_set nodes = node_of_fact(a, 1);
    for (sim_id id = 0; (id = sim_next(recovered, id));) {
        const trace_node n = trace_node_after(a->h->model, id, a->violation->seq - 1);
        if (!n.crashed && n.role_id == SIM_LEADER)
            nodes |= sim_one(id);
    }
    return nodes;
}

static void put_cost(const account *a, sim_set recovered)
{
    if (check_rule_is_about_the_end(check_rule_named(a->violation->as->violation.rule)))
        return; /* the violation itself names the loss */
    const sim_set nodes = losing_nodes(a, recovered);
    size_t lost = 0;
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        lost += put_lost_writes(a, id);
    if (!lost)
        sim_text_format(a->out, "No %sacknowledged write is lost so far.\n",
                        a->has_given_up ? "other " : "");
}

/* Whether the run is of the built-in core without a planted bug, so that a rerun adds nothing.
 */
static bool is_of_plain_core(const trace *t)
{
    return trace_is_of_built_in_core(t) && !t->header.bugs_n;
}

static const trace_event *cause_of(const trace *t, const trace_event *e)
{
    return e && e->cause ? &t->events[e->cause - 1] : NULL;
}

/* A library may save its commit index, which the built-in core does not.  An old member then
 * serves the given-up entries as soon as it starts. */
static bool resumes_saved_commit(const account *a)
{
    const trace *t = a->h->t;
    const trace_event *commit = cause_of(t, a->violation), *restart = cause_of(t, commit);
    if (check_rule_named(a->violation->as->violation.rule) != RULE_serves_discarded_entries ||
        !restart || restart->kind != SIM_EVENT_RESTART || commit->kind != SIM_EVENT_COMMIT)
        return false;
    for (const trace_event *e = t->events; e < restart; e++)
        if (e->kind == SIM_EVENT_COMMIT && e->node_id == commit->node_id &&
            e->as->range.to >= commit->as->range.to)
            return true;
    return false;
}

/* Returns the sentence that leaves the blame open whatever the core does, or NULL. */
static const char *doubt_of(const account *a)
{
    const trace *t = a->h->t;
    trace_dependencies d;
    trace_dependencies_of(t, a->violation, &d);
    const bool breaks_rule = trace_has_broken_rule(&d);
    trace_dependencies_free(&d);
    if (breaks_rule)
        return "A step also breaks a rule of Raft, so the recovery need not be the cause.\n";
    if (a->discards_commit)
        return "The library's own tool has discarded a committed entry, so the library may be "
               "at fault.\n";
    return NULL;
}

static void put_core_failure(const trace_core_comparison *core, sim_text *out)
{
    sim_text_put(out, core->result == TRACE_CORE_FAILS_ALIKE
                          ? "The built-in Raft fails in the same way"
                          : "The built-in Raft has another violation");
    if (core->has_other_seed)
        sim_text_format(out, " with seed %" PRIu64, core->seed);
}

/* The core has not failed in the same way. */
static void put_open_blame(const trace_core_comparison *core, sim_text *out)
{
    if (!core) {
        sim_text_put(out, "A trace alone cannot tell whether the library is at fault too. "
                          "`wavetank run` tries the built-in Raft.\n");
    } else if (core->result == TRACE_CORE_DIFFERS) {
        sim_text_format(
            out,
            "The built-in Raft does not fail in the same way, so the library may be "
            "at fault.\nThe built-in Raft was tried with %" PRIu32 " seeds.\n",
            core->passes);
    } else {
        if (core->result == TRACE_CORE_FAILS_OTHERWISE)
            put_core_failure(core, out);
        else
            sim_text_put(out, "The built-in Raft does not get to the end of this scenario");
        sim_text_put(out, ", so this neither blames nor clears the library.\n");
    }
}

/* Says whether the library is at fault.  core: a rerun of the scenario on the built-in Raft. */
static void put_verdict(const account *a)
{
    const trace_core_comparison *core = a->h->t->on_core;
    const char *doubt = doubt_of(a);
    if (doubt) {
        sim_text_put(a->out, doubt);
        return;
    }
    /* The library is cleared if the core fails alike, if it is the core without planted bugs,
     * or if it does one of two legal things that the core never does. */
    const bool core_fails_alike = core && core->result == TRACE_CORE_FAILS_ALIKE;
    const bool is_cleared = core_fails_alike || is_of_plain_core(a->h->t) ||
                            stops_over_lost_entries(a) || resumes_saved_commit(a);
    if (!is_cleared) {
        put_open_blame(core, a->out);
        return;
    }
    if (core_fails_alike) {
        put_core_failure(core, a->out);
        sim_text_put(a->out, ".\n");
    }
    sim_text_put(a->out,
                 "Raft promises no safety after such a recovery, so this shows no fault "
                 "of the library.\n");
}

/* ---- losses that are accepted ------------------------------------------------------------ */

static bool is_recovery_or_accepts_loss(const trace_event *e)
{
    return trace_is_recovery(e) || trace_accepts_loss(e);
}

static void tell_accepted_losses(account *a)
{
    for (const trace_event *e = a->h->t->events; e < a->h->t->events + a->violation->seq - 1;
         e++) {
        if (e->kind != SIM_EVENT_LOSS)
            continue;
        const sim_event loss = trace_sim_event(e);
        given_up_put(&loss, WRITES_SHOWN_MAX, "", a->out);
        a->has_given_up |= loss.as.loss.commands_n > 0;
    }
}

static void put_old_member(const account *a)
{
    sim_text_format(
        a->out,
        "%s has entries that were given up. An old member must stay down until it is "
        "wiped.\n",
        a->violation->node);
    put_verdict(a);
}

static bool leads_term(const trace_node *n, uint64_t term)
{
    return !n->crashed && n->role_id == SIM_LEADER && n->term == term;
}

/* If the first of a term's two leaders has led since before the restart, this says so, and
 * returns true. */
static bool put_old_leader(const account *a, const trace_event *restart)
{
    if (check_rule_named(a->violation->as->violation.rule) != RULE_two_leaders)
        return false;
    const uint64_t term =
        trace_node_after(a->h->model, a->violation->node_id, a->violation->seq - 1).term;
    for (sim_id id = 1; id <= a->h->t->header.nodes_n; id++) {
        const trace_node was = trace_node_after(a->h->model, id, restart->seq);
        const trace_node is = trace_node_after(a->h->model, id, a->violation->seq - 1);
        if (id == a->violation->node_id || !leads_term(&was, term) || !leads_term(&is, term))
            continue;
        sim_text_format(a->out, "%s has led term %" PRIu64 " since before the recovery. ",
                        is.name, term);
        sim_text_put(a->out, "An old leader must be stopped first.\n");
        return true;
    }
    return false;
}

void recovery_advice(entry_history *h, const trace_event *violation, sim_text *out)
{
    const account a = {.h = h, .violation = violation, .out = out};
    const check_rule rule = check_rule_named(violation->as->violation.rule);
    const history_entry *lost =
        history_find(&h->committed, trace_violation_index(violation, 0));
    if (!lost || rule == RULE_COUNT || rule == RULE_serves_discarded_entries ||
        stops_over_lost_entries(&a) || trace_is_recording(h->t))
        return;
    for (const trace_event *e = h->t->events + (violation->seq - 1); --e > lost->event;) {
        const bool loses = trace_is_recovery(e) || (e->kind == SIM_EVENT_RESTART &&
                                                    e->as->lifecycle.how_id == SIM_HOW_WIPED);
        if (!loses || !lacks(&a, e->node_id, lost, violation->seq - 1))
            continue;
        if (!trace_accepts_loss(e))
            sim_text_format(out,
                            "If the operator accepts this loss, add `accepting loss` to the "
                            "restart in line %" PRIu32 ".\n",
                            e->line);
        return;
    }
}

/* ---- all together ------------------------------------------------------------------------ */

/* For a recovery that is not shown.  `a` is a copy, whose sentences are thrown away. */
static bool forcing_discards_commit(account a, const trace_event *restart)
{
    sim_text unused = {0};
    a.out = &unused;
    tell_forcing(&a, restart);
    sim_text_free(&unused);
    return a.discards_commit;
}

void recovery_sentences(entry_history *h, const trace_event *violation, sim_text *out)
{
    assert(violation->kind == SIM_EVENT_VIOLATION);
    const trace_event *end = h->t->events + (violation->seq - 1);
    size_t total = 0;
    for (const trace_event *e = h->t->events; e < end; e++)
        total += is_recovery_or_accepts_loss(e);
    if (total > RECOVERIES_SHOWN_MAX)
        sim_text_format(out, "These are the last %d of %zu recoveries.\n", RECOVERIES_SHOWN_MAX,
                        total);
    /* Recoveries that are not shown are taken to have done damage. */
    account a = {.h = h,
                 .violation = violation,
                 .out = out,
                 .shows_damage = total > RECOVERIES_SHOWN_MAX};
    const trace_event *shown[RECOVERIES_SHOWN_MAX];
    size_t n = 0;
    size_t left = total;
    sim_set recovered = 0;
    for (const trace_event *e = h->t->events; e < end; e++) {
        if (!is_recovery_or_accepts_loss(e))
            continue;
        recovered |= sim_one(e->node_id);
        if (left-- > RECOVERIES_SHOWN_MAX) {
            a.discards_commit |= e->as->lifecycle.forced && forcing_discards_commit(a, e);
            continue;
        }
        const bool has_same_line = n && e->cause && shown[n - 1]->cause == e->cause;
        if (!has_same_line)
            put_line(&a, e);
        shown[n++] = e;
        if (e->as->lifecycle.backup && !trace_accepts_loss(e))
            tell_rollback(&a, e);
        if (e->as->lifecycle.forced)
            tell_forcing(&a, e);
    }
    tell_accepted_losses(&a);
    if (check_rule_named(violation->as->violation.rule) == RULE_serves_discarded_entries) {
        put_old_member(&a);
        return;
    }
    bool is_split = false;
    for (size_t i = 0; i < n && !is_split; i++)
        if (shown[i]->as->lifecycle.forced)
            is_split = tell_split(&a, shown[i]);
    if (a.shows_damage) {
        put_cost(&a, recovered);
        put_verdict(&a);
    } else if (n && trace_accepts_loss(shown[n - 1])) {
        const bool has_old_leader = put_old_leader(&a, shown[n - 1]);
        if (has_old_leader)
            put_verdict(&a);
        else
            sim_text_put(out,
                         "What the recovery loses is accepted, so it need not be the cause.\n");
    } else if (n) {
        sim_text_put(out, "The trace shows no loss and no split by that, so it need not be the "
                          "cause.\n");
    }
}
