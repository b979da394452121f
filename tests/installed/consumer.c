/* consumer.c - another project's test, valid as C and as C++.  It exits with 0 if the simulator
 * elects a leader, and a scenario leaves a trace that can be read back. */
#include "scenarios/run/run.h"
#include "sim/sim.h"

static bool elects_a_leader(void)
{
    static sim_config config;
    config.nodes = 3;
    sim *cluster = sim_new(&config, NULL);
    sim_timeout(cluster, 3, NULL);
    sim_settle(cluster, 0, NULL, NULL, NULL);
    const bool leads = sim_view_of(cluster, 3)->role == SIM_LEADER;
    sim_free(cluster);
    return leads;
}

#ifndef SIMULATOR_ONLY
static bool reads_its_trace(void)
{
    static const char text[] = "cluster 3\nelect n1\nexpect n1 leader\n";
    static scenario_diagnostics mistakes;
    static run_options options;
    static sim_text lines;
    options.write = trace_text_sink(&lines);
    run result;
    if (!run_text("x.scenario", text, sizeof text - 1, &options, &mistakes, &result))
        return false;
    run_free(&result);
    trace_error error;
    trace *stored = trace_read(lines.at, lines.len, &error);
    const bool has_events = stored && stored->events_n > 0;
    trace_free(stored);
    return has_events;
}
#endif

int main(void)
{
#ifndef SIMULATOR_ONLY
    if (!reads_its_trace())
        return 2;
#endif
    return elects_a_leader() ? 0 : 1;
}
