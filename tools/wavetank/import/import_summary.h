/* import_summary.h - what an import has found, and its forms for people and for programs. */
#ifndef TOOLS_IMPORT_IMPORT_SUMMARY_H
#define TOOLS_IMPORT_IMPORT_SUMMARY_H
#include "traces/diagnosis/diagnoses.h"
#include "traces/import/log_import.h"
#include "traces/judge.h"
#include "traces/model/server_logs/logged_obstacles.h"
#include "traces/waiting/waiting.h"

typedef struct import_topic {
    const char *name;
    size_t count; /* of the leaderships before whose end it was logged */
} import_topic;

typedef enum import_incident_kind {
    IMPORT_MEMBERS,
    IMPORT_RESTART,
    IMPORT_DISK_ERROR
} import_incident_kind;

typedef struct import_incident { /* may coincide with the end of a leadership */
    import_incident_kind kind;
    int64_t at_us; /* corrected */
    sim_id server;
    const trace_event *event; /* either this is set, or `remark` and `line` are */
    sim_set added, removed;   /* by the event's list of voters */
    const log_remark *remark;
    log_cited_line line;
    bool has_run; /* before this start, as far as the logs show */
    bool is_redundant;
} import_incident;

typedef struct import_summary {
    const log_result *result;
    const trace *t;
    const char *path; /* of the recording; NULL if it could not be written */
    trace_leader_history history;
    trace_diagnoses diagnoses;
    uint32_t *changes; /* by leadership: 1 + the position of the diagnosis of its end, or 0 */
    import_topic *topics; /* the most frequent first */
    size_t topics_n;
    log_remark *unexplained; /* one for each server and kind of line, the gravest first */
    size_t unexplained_n;
    import_incident *incidents; /* in the order of time */
    size_t incidents_n;
    sim_check_finding conflict; /* of two lines; its invariant is NULL if there is none */
    trace_log_end end;
    trace_waiting why;     /* has no lines if the end is quiet */
    sim_text other_groups; /* a last line for `why` if it omits groups that wait; or empty */
    sim_text answer;       /* with whole paths, for programs and for the recording */
} import_summary;

/* The arguments are borrowed. The recording has at least one event. `folder` may be NULL. It
 * becomes the trace's source_folder, which all citations but those of `answer` omit. */
import_summary import_summarize(const log_result *result, trace *t, const char *folder);
void import_summary_free(import_summary *summary);
/* The latest leadership that began up to this event, or NULL. */
const trace_leadership *import_leadership_at(const trace_leader_history *h,
                                             const trace_event *e);
/* The time of an event's line since 1970, after the correction of its server's clock. */
int64_t import_corrected_us(const import_summary *summary, const trace_event *e);
/* What the servers logged just before this leadership of the summary ended. */
trace_obstacles import_observations(const import_summary *summary,
                                    const trace_leadership *leadership);
/* What the servers logged during these periods, if they are long and have ended. */
trace_obstacles import_obstacles_of(const import_summary *summary, const trace_period *first,
                                    const trace_period *last);
/* The obstacles since the last leadership began that still apply when the logs end. */
trace_obstacles import_latest_complaints(const import_summary *summary);
/* Whether a time without a leader may have begun earlier or lasted longer than is proven. */
bool import_is_lower_bound(const import_summary *summary, const trace_period *period);
/* How a group's logs end: "leader", "without_leader" or "leader_unknown". NULL if the recording
 * lacks the group. */
const char *import_group_end(const import_summary *summary, const log_group *group);
/* Whether the leader may have failed earlier than the logs show. */
static inline bool import_ended_unseen(const trace_leadership *leadership)
{
    if (leadership->handover || leadership->stopping)
        return false;
    return leadership->reason == TRACE_LOST_BY_FOLLOWERS ||
           leadership->reason == TRACE_REPLACED || leadership->reason == TRACE_RESTARTED;
}
/* The reason that a leader gave for stepping down, or "". */
const char *import_logged_reason(const trace *t, const trace_leadership *leadership);
/* The event whose line import_put_ending() describes. */
const trace_event *import_ending_event(const trace_leadership *leadership);
/* Appends what ended a leadership that has ended: "s1 lost its quorum". */
void import_put_ending(const trace *t, const trace_leadership *leadership, sim_text *out);
/* Appends a shell command that applies a subcommand to the recording. */
void import_put_command(const import_summary *summary, const char *subcommand, sim_text *out);

/* all: the list of leaderships is not shortened. */
void import_put_report(const import_summary *summary, bool all, bool colour, sim_text *out);
/* Two paragraphs of the report. Each appends nothing if it would be empty. t may be NULL. */
void import_put_samples(const log_result *result, const trace *t, bool colour, sim_text *out);
void import_put_warnings(const log_result *result, bool colour, sim_text *out);
/* Prints to standard output, in parts. */
void import_print_json(const import_summary *summary);

#endif
