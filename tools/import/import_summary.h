/* import_summary.h - what an import has found, and its forms for people and for programs. */
#ifndef TOOLS_IMPORT_IMPORT_SUMMARY_H
#define TOOLS_IMPORT_IMPORT_SUMMARY_H
#include "traces/import/log_import.h"
#include "traces/leaderships.h"
#include "traces/waiting.h"

typedef struct import_gap { /* a period without a known leader */
    const trace_event *from, *until;
    size_t before; /* the position of the next leadership, or their number */
    bool open;     /* the cluster's logs end in it */
    bool at_least; /* it began before any server noticed */
} import_gap;

typedef struct import_summary {
    const log_result *result;
    const trace *t;
    const char *path;
    trace_leadership *leaderships;
    import_gap *gaps;
    size_t leaderships_n, gaps_n;
    uint64_t leaderless_us;
    trace_waiting why; /* has no lines if the logs end with a leader */
} import_summary;

/* The arguments are borrowed. The recording has at least one event. */
import_summary import_summarize(const log_result *result, const trace *t, const char *path);
void import_summary_free(import_summary *summary);
static inline uint64_t import_gap_us(const import_gap *gap)
{
    return gap->until->at_us - gap->from->at_us;
}
/* Whether the leader may have failed earlier than the logs show. */
static inline bool import_ended_unseen(const trace_leadership *leadership)
{
    if (leadership->handover)
        return false;
    return leadership->reason == TRACE_LOST_BY_FOLLOWERS ||
           leadership->reason == TRACE_REPLACED || leadership->reason == TRACE_RESTARTED;
}
/* Whether its first line is not its election, which lies before the logs or the period. */
static inline bool import_led_already(const trace_leadership *leadership)
{
    const trace_event *began = leadership->began;
    return began->kind == SIM_EVENT_ROLE && *trace_or_empty(began->as->role.why);
}
/* The reason that a leader gave for stepping down, or "". */
const char *import_logged_reason(const trace *t, const trace_leadership *leadership);
/* Appends what ended a leadership that has ended: "s1 lost its quorum". */
void import_put_ending(const trace *t, const trace_leadership *leadership, sim_text *out);
/* Appends a shell command that applies a subcommand to the recording. */
void import_put_command(const import_summary *summary, const char *subcommand, sim_text *out);

/* all: the list of leaderships is not shortened. */
void import_put_report(const import_summary *summary, bool all, bool colour, sim_text *out);
/* Two paragraphs of the report. Each appends nothing if it would be empty. */
void import_put_samples(const log_result *result, bool colour, sim_text *out);
void import_put_warnings(const log_result *result, bool colour, sim_text *out);
void import_put_json(const import_summary *summary, sim_text *out);

#endif
