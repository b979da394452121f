/* drill_rules.c - see drill_rules.h. */
#include "scenarios/search/drill_rules.h"
#include "scenarios/lang/drill_lines.h"
#include "sim/measures.h"

#include <assert.h>

static sim_set voters_of(const sim *t)
{
    const sim_id leader = search_newest_leader(t);
    return leader ? sim_view_of(t, leader)->voters : 0;
}

static bool is_calm(const sim *t)
{
    const sim_id leader = search_newest_leader(t);
    return sim_count(voters_of(t)) >= 3 &&
           search_is_fair(t, &(search_move){.verb = MOVE_PROBE_STAY, .node = leader}) &&
           !sim_options_of(t)->snapshot_every && sim_options_of(t)->catch_up_rounds >= 10;
}

static drill_line line_of(const sim *t, const char *text)
{
    const sim_id leader = search_newest_leader(t);
    const sim_id last = (sim_id)sim_nodes(t);
    const bool has_spare = leader && !sim_has(search_members(sim_view_of(t, leader)), last);
    return drill_line_of(text, has_spare ? sim_name(t, last) : NULL);
}

/* Returns whether the promise still holds. */
static bool follow_command(drill_watch *w, const sim *t, sim_verb verb, const char *text)
{
    if (verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT) {
        w->is_waiting = w->request && line_of(t, text) == (w->request == SIM_VERB_TRANSFER
                                                               ? DRILL_LINE_AWAITS_TRANSFER
                                                               : DRILL_LINE_AWAITS_CHANGE);
        return true;
    }
    if (!w->has_begun) {
        w->has_begun = true;
        return verb == SIM_VERB_LET && line_of(t, text) == DRILL_LINE_NAMES_FOLLOWER &&
               is_calm(t) && !sim_measured_elections(t);
    }
    if (verb == SIM_VERB_LOAD) {
        w->has_load = line_of(t, text) != DRILL_LINE_ENDS_LOAD;
        return true;
    }
    if (w->request)
        return false;
    const drill_line line = line_of(t, text);
    if (w->has_load && !w->has_trouble && line == DRILL_LINE_REQUEST) {
        w->request = verb;
        w->voters = voters_of(t);
        return true;
    }
    w->has_trouble = true;
    return line == DRILL_LINE_TROUBLE;
}

void drill_watch_observe(drill_watch *w, const sim *cluster, const sim_event *e)
{
    if (w->is_void)
        return;
    if (e->kind == SIM_EVENT_COMMAND) {
        w->line = e->line;
        if (!w->request) /* a transfer names its leader first, and a change its server */
            w->target = e->as.command.verb_id == SIM_VERB_TRANSFER ? e->as.command.other
                                                                   : e->as.command.node;
        w->is_void =
            !follow_command(w, cluster, e->as.command.verb_id, e->as.command.head.text);
    } else if (e->kind == SIM_EVENT_EXPECT && !e->as.expect.passed) {
        const char *condition = e->as.expect.condition;
        w->is_void = true;
        if (w->request) /* a change may have succeeded without such an answer */
            w->is_broken =
                w->is_waiting && e->line == w->line && voters_of(cluster) == w->voters;
        else
            w->is_broken = w->has_trouble &&
                           line_of(cluster, condition) == DRILL_LINE_NO_TERM &&
                           search_tolerates_cuts(cluster);
    }
}

search_move drill_watch_probe(const drill_watch *w)
{
    assert(w->is_broken);
    const search_verb verb = !w->request                       ? MOVE_PROBE_STAY
                             : w->request == SIM_VERB_TRANSFER ? MOVE_PROBE_TRANSFER
                             : w->request == SIM_VERB_ADD      ? MOVE_PROBE_JOIN
                                                               : MOVE_PROBE_REMOVE;
    return (search_move){.verb = verb, .other = w->request ? w->target : 0};
}

void drill_watch_describe(const drill_watch *w, const char *found, search_verdict *out)
{
    assert(w->is_broken);
    const char *cause =
        !w->request ? "one follower's trouble begins a term despite pre-vote and check-quorum"
        : w->request == SIM_VERB_TRANSFER
            ? "a leadership transfer under load does not succeed, although there is no fault"
            : "a membership change under load does not succeed, although there is no fault";
    search_begin_verdict(out, VERDICT_STUCK,
                         w->request ? "failed request" : "needless election", "");
    search_append_line(out->cause, " ");
    search_append_line(out->cause, cause);
    search_append_line(out->message, cause);
    search_append_line(out->message, ": ");
    search_append_line(out->message, found);
}
