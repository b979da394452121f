/* idle_cluster.c - whether a cluster with changed settings stays calm while nothing is wrong.
 *
 * An election timeout as short as the heartbeat ends any outage quickly, and so meets the bound
 * of a scenario with one crash.  In production it causes an election every few seconds.  So the
 * changed cluster runs once more, without its faults and clients. */
#include "scenarios/lang/stepper.h"
#include "scenarios/run/reruns/candidates.h"

enum {
    HEARTBEATS = 600,           /* are watched; each is a chance to time out too early */
    START_TIMEOUTS = 50,        /* within which the first leader must be elected */
    SETTLING_TIMEOUTS = 3,      /* after that, the losers of the first election may still act */
    HEARTBEATS_PER_TIMEOUT = 3, /* as with the defaults; with fewer, one lost packet elects */
    BUDGET_SHARE = 20,          /* at most; that ends the run of a library or a large cluster */
};

typedef struct idle_watcher {
    uint64_t events, events_max, role_changes;
    bool has_leader, is_watching;
    volatile bool stop;
} idle_watcher;

static void watch(void *self, const sim_event *e)
{
    idle_watcher *w = self;
    w->has_leader |= e->kind == SIM_EVENT_ROLE && e->as.role.to == SIM_LEADER;
    w->role_changes += w->is_watching && e->kind == SIM_EVENT_ROLE;
    w->stop = ++w->events >= w->events_max || w->role_changes;
}

static bool has_leader(void *self)
{
    const idle_watcher *w = self;
    return w->has_leader;
}

/* Whether the change brings the election timeout nearer to the heartbeat than is safe. */
static bool loses_margin(const sim_options *before, const sim_options *after)
{
    const sim_us timeout = after->election_timeout.low;
    return timeout < HEARTBEATS_PER_TIMEOUT * after->heartbeat &&
           (timeout < before->election_timeout.low || after->heartbeat > before->heartbeat);
}

/* The latencies that are set before the measured time begins are those of the healthy cluster,
 * as between three data centres.  A restart with other options is part of its settings. */
static void set_up(const scenario *s, sim *cluster, scenario_stepper *stepper)
{
    scenario_editor text = {0};
    scenario_editor_open(&text, s);
    uint32_t sections_n;
    const scenario_section *sections = scenario_sections(s, &sections_n);
    bool has_begun = false;
    bool goes_on = true;
    for (size_t i = 0; goes_on && i < scenario_steps_n(s) && i < RERUN_STEPS_BACK; i++) {
        const scenario_step step = scenario_step_at(s, i);
        scenario_origin origin;
        scenario_origin_of(s, i, &origin);
        const scenario_parsed_line *line = scenario_editor_line(&text, origin.lines[0].at);
        has_begun |= step.kind == SCENARIO_STEP_FLOW &&
                     !(step.section < sections_n && sections[step.section].prepare);
        if (step.verb == SIM_VERB_LINK && !has_begun && !rerun_find_word(line, "loss")) {
            goes_on = scenario_stepper_run(stepper, i);
        } else if (step.verb == SIM_VERB_RESTART &&
                   scenario_find_part(line, SCENARIO_PART_VALUE) &&
                   !rerun_find_word(line, "from")) {
            for (sim_id id = 1; id <= (sim_id)sim_nodes(cluster); id++)
                sim_crash(cluster, id, false, NULL);
            goes_on = scenario_stepper_run(stepper, i);
            for (sim_id id = 1; id <= (sim_id)sim_nodes(cluster); id++)
                if (sim_lifecycle_of(cluster, id) == SIM_CRASHED)
                    sim_restart(cluster, id, false, NULL);
        }
    }
    scenario_editor_free(&text);
}

static bool stays_calm(sim *cluster, idle_watcher *w)
{
    const sim_options *o = sim_options_of(cluster);
    sim_error error = {0};
    if (!sim_await(cluster, START_TIMEOUTS * o->election_timeout.high, has_leader, w, &error))
        return false;
    bool has_run = sim_advance(cluster, SETTLING_TIMEOUTS * o->election_timeout.high, &error);
    w->is_watching = true;
    has_run = has_run && sim_advance(cluster, HEARTBEATS * o->heartbeat, &error);
    return !w->role_changes && (has_run || w->stop);
}

bool rerun_idle_cluster_is_calm(rerun_subject *x, const scenario *changed,
                                scenario_overrides over)
{
    idle_watcher w = {.events_max = x->events_max / BUDGET_SHARE / rerun_event_cost(x->s)};
    const sim_observer observer = {watch, &w};
    over.observers = &observer;
    over.observers_n = 1;
    scenario_diagnostics mistakes = {0};
    sim *cluster = scenario_cluster(changed, &over, &mistakes);
    scenario_diagnostics_free(&mistakes);
    if (!cluster)
        return false;
    scenario_outcome outcome;
    scenario_stepper *stepper = scenario_stepper_new(changed, cluster, &w.stop, true, &outcome);
    bool is_calm = stepper && !loses_margin(&x->options, sim_options_of(cluster));
    if (is_calm) {
        set_up(changed, cluster, stepper);
        is_calm = stays_calm(cluster, &w);
    }
    x->cost->hung = sim_engine_hung(cluster);
    x->cost->events += w.events * rerun_event_cost(x->s);
    scenario_outcome_free(&outcome);
    sim_free(cluster);
    return is_calm;
}
