/* log_recording.c - the last stage of an import. It turns --since and --until into times, finds
 * the voters for the header, and has log_events.c write the events of each cluster. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_events.h"
#include "traces/import/log_remarks.h"

#include <assert.h>
#include <stdlib.h>

/* The time in UTC that --since or --until means, for logs from first_us to last_us. What the
 * bound lacks of its date is chosen to bring it nearest to the middle of the logs. A mere time
 * of day in longer logs uses the middle of their first 24 hours, and so is the first such time.
 */
static int64_t bound_us(const log_import *import, log_stamp bound, int64_t first_us,
                        int64_t last_us)
{
    const int64_t zone_us =
        LOG_MINUTE * (bound.has_zone ? bound.zone_minutes : import->options.zone_minutes);
    int64_t span_us = last_us - first_us;
    if (bound.form == STAMP_TIME && span_us > LOG_DAY)
        span_us = LOG_DAY;
    const int64_t local_middle_us = first_us + span_us / 2 + zone_us;
    return log_stamp_near(log_stamp_reduce(bound, import->stamp_form), local_middle_us) -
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
    const int64_t last_fact_us = last_us;
    for (size_t i = 0; i < import->runs_n; i++) {
        const log_run *run = &import->runs[i];
        first_us = run->first.at_us < first_us ? run->first.at_us : first_us;
        last_us = run->last.us > last_us ? run->last.us : last_us;
    }
    setting->since_us =
        options->since.form ? bound_us(import, options->since, first_us, last_us) : INT64_MIN;
    first_us = setting->since_us > first_us ? setting->since_us : first_us;
    setting->until_us =
        options->until.form ? bound_us(import, options->until, first_us, last_us) : INT64_MAX;
    import->result.logs_continue = last_fact_us > setting->until_us;
}

/* A server with a log may have a possible twin without one (see log_identity.c). A list of
 * voters with that twin would mislead, because one voter would then appear as two nodes. */
static void remove_ambiguous_lists(log_import *import)
{
    sim_set ambiguous = 0;
    for (sim_id id = 0; (id = sim_next(import->logged, id));) {
        const sim_set itself_and_twins = ~import->distinct[id];
        ambiguous |= itself_and_twins & ~import->logged;
    }
    for (log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n; fact++) {
        fact->nonvoters &= ~(ambiguous | fact->voters);
        if (fact->voters & ambiguous)
            fact->kind = FACT_REMOVED;
    }
}

/* The last list before the period, or else the first one; 0 if there is none. */
static sim_set first_voters(log_facts all, int64_t since_us)
{
    sim_set voters = 0;
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++)
        if (fact->kind == FACT_MEMBERS && (!voters || fact->at_us < since_us))
            voters = fact->voters;
    return voters;
}

/* A recording needs an event. If the facts give none, the earliest remark becomes a note. */
static void tell_first_remark(event_writer *w)
{
    const log_import *import = w->import;
    const log_remark *first = NULL;
    for (size_t i = 0; i < import->result.remarks_n; i++) {
        const log_remark *r = &import->result.remarks[i];
        if (!first || r->first.wall_us < first->first.wall_us)
            first = r;
    }
    if (!first)
        return;
    for (size_t i = 0; i < import->runs_n; i++) {
        if (import->runs[i].first.quote != first->quote)
            continue;
        w->fact = &import->runs[i].first;
        w->muted = false;
        w->cause = 0;
        event_begin(w, "note", w->fact->server);
        event_text(w, "text", "writes a line about Raft");
        return;
    }
}

static int by_time(const void *a, const void *b)
{
    const log_fact *x = a, *y = b;
    return x->at_us != y->at_us ? SIM_COMPARE(x->at_us, y->at_us)
                                : SIM_COMPARE(x->line, y->line);
}

/* A server's last words, such as a panic, are drawn although no pattern understands them. The
 * caller frees the array. */
static log_facts list_fatal_lines(const log_import *import, const log_setting *setting)
{
    log_facts lines = {sim_alloc((import->runs_n + 1) * sizeof *lines.at), 0};
    for (size_t i = 0; i < import->runs_n; i++) {
        log_fact line = import->runs[i].first;
        if (import->runs[i].level != LOG_LEVEL_FATAL || line.kind != FACT_REMOVED ||
            !line.server)
            continue;
        line.at_us += log_clock_shift(&import->result, (sim_id)line.server, line.at_us);
        if (line.at_us >= setting->since_us && line.at_us <= setting->until_us)
            lines.at[lines.n++] = line;
    }
    qsort(lines.at, lines.n, sizeof *lines.at, by_time);
    return lines;
}

/* Returns the number of events. */
static uint64_t write_clusters(log_import *import)
{
    const log_facts all = import->facts;
    log_setting setting = {.skew_us = LOG_MINUTE,
                           .has_sections =
                               (all.n && all.at[0].cluster != all.at[all.n - 1].cluster) ||
                               import->result.group_sections};
    for (uint32_t id = 1; id <= import->result.servers_n; id++)
        setting.skew_us += llabs(import->result.servers[id].clock_shift_us);
    choose_period(&setting, import);
    if (setting.since_us > setting.until_us)
        return 0;
    remove_ambiguous_lists(import);
    if (!setting.has_sections) { /* otherwise these would belong to one of the clusters */
        setting.voters = first_voters(all, setting.since_us);
        setting.fatal_lines = list_fatal_lines(import, &setting);
    }
    event_writer writer = event_writer_open(import, setting.voters);
    writer.earliest_us = setting.since_us;
    for (log_facts cluster = {0}; log_next_cluster(all, &cluster);)
        log_tell_cluster(&writer, &setting, cluster);
    free(setting.fatal_lines.at);
    log_list_remarks(import, setting.since_us, setting.until_us);
    if (!writer.seq)
        tell_first_remark(&writer);
    event_writer_close(&writer);
    return writer.seq;
}

bool log_write_recording(log_import *import)
{
    const bool has_period = import->options.since.form || import->options.until.form;
    if (has_period && !import->stamp_form)
        return log_refuse(import, "omit --since and --until",
                          "the Raft lines have no time stamps");
    const uint64_t events_n = import->result.servers_n ? write_clusters(import) : 0;
    if (events_n)
        return true;
    if (has_period)
        return log_refuse(
            import, "without --since and --until, the report shows the period of the logs",
            "no Raft line lies in this period");
    return log_refuse(import, "include more of the log", "the Raft lines give no event");
}

void log_import_record_answer(log_import *import, const char *lines)
{
    sim_text *recording = &import->result.recording, field = {0};
    const char *header_end = strchr(recording->at, '\n');
    assert(header_end && header_end[-1] == '}' && *lines);
    const size_t place = (size_t)(header_end - 1 - recording->at),
                 rest = recording->len - place;
    trace_out *json = trace_out_new(trace_text_sink(&field));
    for (const char *line = lines, *end; (end = strchr(line, '\n')); line = end + 1) {
        trace_out_put(json, line == lines ? ",\"answer\":[" : ",");
        trace_out_json(json, line, (size_t)(end - line));
    }
    trace_out_char(json, ']');
    trace_out_close_text(json);
    /* Makes room, and inserts the field before the header's closing brace. */
    sim_text_add(recording, field.at, field.len);
    memmove(recording->at + place + field.len, recording->at + place, rest);
    memcpy(recording->at + place, field.at, field.len);
    sim_text_free(&field);
}
