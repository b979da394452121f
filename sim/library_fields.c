/* library_fields.c - see library_fields.h. */
#include "sim/library_fields.h"
#include "sim/base/word_matching.h"

#include <string.h>

typedef struct field_row {
    const char *names; /* with blanks between them */
    const char *how;
} field_row;

static const field_row hashicorp_fields[] = {
    {"HeartbeatTimeout ElectionTimeout",
     "is set by 'option election_timeout', one value for both timeouts. The library gets the "
     "value only in the mode 'own_timers'."},
    {"CommitTimeout",
     "is set by 'option heartbeat'. The library gets the value only in the mode 'own_timers'."},
    {"LeaderLeaseTimeout", "is the shortest election timeout, or half of that in the mode "
                           "'default_lease'. No option sets another value."},
    {"TrailingLogs", "is 0, or 2 in the mode 'trailing_logs', or the library's 10,240 in the "
                     "mode 'default_trailing_logs'. No option sets another value."},
    {"SnapshotThreshold",
     "is replaced by 'option snapshot_every', with which Wavetank asks for the snapshots."},
    {"SnapshotInterval", "has no option or mode, because Wavetank asks for the snapshots."},
    {"MaxAppendEntries", "is set by 'option batch_max'."},
    {"MaxRPCsInFlight", "is set by 'option pipeline_max'."},
    {"PreVoteDisabled",
     "is true unless you write 'option pre_vote on'. The library's default is false."},
    {"ShutdownOnRemove",
     "has no option or mode. It is always false, although the library's default is true."},
    {"BatchApplyCh", "is true in the mode 'batch_apply'."},
    {"ProtocolVersion", "has no option or mode, and keeps its default."},
    {"LocalID NotifyCh Logger LogOutput LogLevel NoLegacyTelemetry NoSnapshotRestoreOnStart",
     "has no option or mode, because it is the adapter's business."},
    {0},
};

static const field_row etcd_fields[] = {
    {"ElectionTick", "is set as a duration by 'option election_timeout'. The library counts "
                     "real ticks only in the mode 'ticks'."},
    {"HeartbeatTick", "is set as a duration by 'option heartbeat'. The library counts real "
                      "ticks only in the mode 'ticks'."},
    {"MaxInflightMsgs", "is set by 'option pipeline_max', up to 256."},
    {"MaxInflightBytes", "is set by 'option inflight_bytes_max'."},
    {"MaxSizePerMsg", "is set by 'option batch_bytes_max', where 0 means no limit."},
    {"CheckQuorum", "is set by 'option check_quorum'."},
    {"PreVote", "is set by 'option pre_vote'."},
    {"ReadOnlyOption",
     "is ReadOnlyLeaseBased with 'option lease_reads on', and else ReadOnlySafe."},
    {"AsyncStorageWrites",
     "is true except in the mode 'advance'. The library's default is false."},
    {"StepDownOnRemoval", "is true in the mode 'step_down_on_removal'."},
    {"DisableProposalForwarding",
     "is true except in the mode 'forwarding'. The library's default is false."},
    {"MaxUncommittedEntriesSize",
     "is 64 in the mode 'quotas', and else keeps its default. No option sets another value."},
    {"MaxCommittedSizePerReady",
     "is 1 in the mode 'quotas', and else keeps its default. No option sets another value."},
    {"Applied", "comes from the application's disk in the mode 'applied_on_disk'."},
    {"DisableConfChangeValidation", "has no option or mode, and keeps its default."},
    {"ID Storage Logger TraceLogger",
     "has no option or mode, because it is the adapter's business."},
    {0},
};

static const struct library {
    const char *engine, *name;
    const field_row *fields;
} libraries[] = {
    {"hashicorp", "hashicorp/raft", hashicorp_fields},
    {"etcd", "etcd raft", etcd_fields},
};
enum { LIBRARIES = sizeof libraries / sizeof *libraries };

/* With `engine`, only the library of that name is asked. */
static bool explain_listed(const char *engine, const char *field, sim_text *out)
{
    bool is_found = false;
    for (const struct library *l = libraries; l < libraries + LIBRARIES; l++) {
        for (const field_row *row = l->fields; row->names; row++) {
            if ((engine && strcmp(engine, l->engine) != 0) ||
                !sim_has_word(row->names, field, strlen(field)))
                continue;
            sim_text_format(out, "%s%s of %s %s", is_found ? " " : "", field, l->name,
                            row->how);
            is_found = true;
        }
    }
    return is_found;
}

/* A setting reads "A and B=VALUE if CONDITION", where braces in VALUE hold an option. */
static bool explain_declared(const sim_engine *e, const char *field, sim_text *out)
{
    bool is_found = false, varies = false;
    for (const char *const *setting = e->settings; setting && *setting; setting++) {
        sim_text names = {0};
        sim_text_add(&names, *setting, strcspn(*setting, "="));
        if (sim_has_word(names.at, field, strlen(field)) && strcmp(field, "and") != 0) {
            if (!is_found)
                sim_text_format(out, "The engine '%s' sets ", e->name);
            sim_text_put(out, is_found ? ", else " : "");
            for (const char *at = *setting; *at; at++) {
                if (*at == '{' || *at == '}')
                    sim_text_put(out, *at == '{' ? "'option " : "'");
                else
                    sim_text_char(out, *at);
            }
            is_found = true;
            varies |= strchr(*setting, '{') || strstr(*setting, " if ");
        }
        sim_text_free(&names);
    }
    if (is_found)
        sim_text_put(out, varies ? "." : ". No option or mode changes that.");
    return is_found;
}

bool sim_explain_field(const sim_engine *e, const char *field, sim_text *out)
{
    return *field && (explain_listed(e->name, field, out) || explain_declared(e, field, out) ||
                      explain_listed(NULL, field, out));
}
