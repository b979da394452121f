/* log_recording.c - chooses the period and the first voters, and writes all clusters. */
#include "traces/import/log_events.h"

#include <stdlib.h>

/* A bound without a date is the first such time in the logs, or else the nearest. */
static int64_t bound_us(const log_import *import, log_stamp bound, int64_t first_us,
                        int64_t last_us)
{
    const int64_t zone_us =
        LOG_MINUTE * (bound.has_zone ? bound.zone_minutes : import->options.zone_minutes);
    const int64_t span_us =
        last_us - first_us < LOG_DAY || bound.form != STAMP_TIME ? last_us - first_us : LOG_DAY;
    return log_stamp_near(log_stamp_reduce(bound, import->stamp_form),
                          first_us + span_us / 2 + zone_us) -
           zone_us;
}

static void choose_period(log_setting *setting, log_import *import)
{
    const log_options *options = &import->options;
    int64_t first_us = INT64_MAX, last_us = INT64_MIN;
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++) {
        first_us = fact->at_us < first_us ? fact->at_us : first_us;
        last_us = fact->at_us > last_us ? fact->at_us : last_us;
    }
    setting->since_us =
        options->since.form ? bound_us(import, options->since, first_us, last_us) : INT64_MIN;
    first_us = setting->since_us > first_us ? setting->since_us : first_us;
    setting->until_us =
        options->until.form ? bound_us(import, options->until, first_us, last_us) : INT64_MAX;
    import->result.logs_continue = last_us > setting->until_us;
}

/* A list of voters would mislead if one of them may also appear as another node. */
static sim_set first_voters(const log_import *import, int64_t since_us)
{
    sim_set voters = 0, ambiguous = 0;
    for (sim_id id = 0; (id = sim_next(import->logged, id));)
        ambiguous |= ~import->distinct[id] & ~import->logged;
    for (log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n; fact++) {
        if (fact->voters & ambiguous)
            fact->kind = FACT_REMOVED;
        if (fact->kind == FACT_MEMBERS && (!voters || fact->at_us < since_us))
            voters = fact->voters;
    }
    return voters;
}

/* Returns the number of events. */
static uint64_t write_clusters(log_import *import)
{
    const log_facts all = import->facts;
    log_setting setting = {.skew_us = LOG_MINUTE,
                           .has_sections = all.at[0].cluster != all.at[all.n - 1].cluster ||
                                           import->result.group_sections};
    for (uint32_t id = 1; id <= import->result.servers_n; id++)
        setting.skew_us += llabs(import->result.servers[id].clock_shift_us);
    choose_period(&setting, import);
    if (setting.since_us > setting.until_us)
        return 0;
    const sim_set voters = first_voters(import, setting.since_us);
    setting.voters = setting.has_sections ? 0 : voters;
    event_writer writer = event_writer_open(import, setting.voters);
    writer.earliest_us = setting.since_us;
    for (log_facts cluster = {0}; log_next_cluster(all, &cluster);)
        log_tell_cluster(&writer, &setting, cluster);
    event_writer_close(&writer);
    return writer.seq;
}

bool log_write_recording(log_import *import)
{
    const bool has_period = import->options.since.form || import->options.until.form;
    if (has_period && !import->stamp_form)
        return log_refuse(import, "omit --since and --until",
                          "the Raft lines have no time stamps");
    if (import->facts.n && write_clusters(import))
        return true;
    if (has_period)
        return log_refuse(
            import, "without --since and --until, the report shows the period of the logs",
            "no Raft line lies in this period");
    return log_refuse(import, "include more of the log", "the Raft lines give no event");
}
