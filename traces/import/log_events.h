/* log_events.h - the events that a cluster's ordered facts stand for. */
#ifndef TRACES_IMPORT_LOG_EVENTS_H
#define TRACES_IMPORT_LOG_EVENTS_H
#include "traces/import/event_writer.h"

typedef struct log_setting {
    int64_t since_us, until_us; /* inclusive */
    int64_t skew_us;            /* that may remain between two corrected clocks */
    sim_set voters;             /* as the header gives them, or 0 */
    bool has_sections;          /* one for each cluster */
    log_facts fatal_lines;      /* of the period, by time; they state no fact */
} log_setting;

/* Writes nothing if the period is outside the logs. Overwrites the facts' `after`. */
void log_tell_cluster(event_writer *writer, const log_setting *setting, log_facts cluster);

#endif
