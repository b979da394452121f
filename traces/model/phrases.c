/* phrases.c - see phrases.h. */
#include "traces/model/phrases.h"

#include <inttypes.h>
#include <stdio.h>

trace_entry_text trace_entry(sim_entry_id id)
{
    trace_entry_text entry;
    (void)snprintf(entry.text, sizeof entry.text, "%" PRIu64 "@%" PRIu64, id.index, id.term);
    return entry;
}

trace_entry_text trace_duration(uint64_t us)
{
    trace_entry_text duration; /* has room for the longest, so the text never grows */
    sim_text_us(&(sim_text){.at = duration.text, .capacity = sizeof duration.text}, us);
    return duration;
}

void trace_put_heading(const char *text, bool colour, sim_text *out)
{
    sim_text_format(out, "\n%s%s%s\n", colour ? "\033[1m" : "", text, colour ? "\033[0m" : "");
}

void trace_put_names(const trace *t, sim_set nodes, sim_text *out)
{
    const char *blank = "";
    for (sim_id id = 0; (id = sim_next(nodes, id)) && id <= t->header.nodes_n; blank = " ") {
        sim_text_put(out, blank);
        sim_text_put(out, t->names[id]);
    }
}

void trace_put_nodes(const trace *t, sim_set nodes, uint32_t names_max, sim_text *out)
{
    const uint32_t count = sim_count(nodes);
    for (sim_id id = 0, i = 0; i < names_max && (id = sim_next(nodes, id)); i++)
        sim_text_format(out, "%s%s", sim_list_separator(i, count), t->names[id]);
    if (names_max < count)
        sim_text_format(out, " and %u more", count - names_max);
}

void trace_put_phrase(const char *phrase, const char *names, uint32_t count, sim_text *out)
{
    const char *bar = strchr(phrase, '|');
    for (const char *at = bar && count > 1 ? bar + 1 : phrase; *at && at != bar; at++)
        if (*at == '%')
            sim_text_put(out, names);
        else
            sim_text_char(out, *at);
}

const trace_fault_phrases trace_fault_words[TRACE_FAULT_OF_MESSAGE + 1] = {
    [TRACE_FAULT_DOWN] = {"the crash of %", "% crashes|% crash", "% restarts|% restart", NULL,
                          "% is down|% are down", "% was down|% were down", .tag = "crash",
                          .unrecorded = "last event"},
    [TRACE_FAULT_PAUSED] = {"the pause of %", "% is paused|% are paused", "% resumes|% resume",
                            "II", "% is paused|% are paused", "% was paused|% were paused"},
    [TRACE_FAULT_APP_FAILS] = {"the failing application of %", "the application of % fails",
                               "the application of % is mended", "app",
                               "% has a failing application|% have failing applications",
                               .in_force = "% cannot apply entries: its application fails|"
                                           "% cannot apply entries: their applications fail"},
    [TRACE_FAULT_NOOP_HELD] = {"the held no-op of %", "the no-op of % is held",
                               "the no-op of % is released"},
    [TRACE_FAULT_CLOCK_SKEWED] =
        {"the clock's jump on %", "the clock of % jumps", "the clock of % is right again",
         .past = "% had a clock that had jumped|% had clocks that had jumped"},
    [TRACE_FAULT_CLOCK_DRIFTS] = {"the drifting clock of %", "the clock of % drifts",
                                  "the clock of % stops drifting",
                                  .present = "% has a drifting clock|% have drifting clocks",
                                  .past = "% had a drifting clock|% had drifting clocks"},
    [TRACE_FAULT_THREAD_STOPPED] = {"a stopped thread of %", "a thread of % stops",
                                    "the thread of % goes on", "II",
                                    "% has a stopped thread|% have stopped threads"},
    [TRACE_FAULT_DISK_HELD] =
        {"the held disk of %", "the disk of % is held", "the disk of % is released", "disk",
         "% waits for its held disk|% wait for their held disks",
         "% waited for its held disk|% waited for their held disks",
         "% cannot write: its disk is held|% cannot write: their disks are held"},
    [TRACE_FAULT_REPORTS_HELD] =
        {"the silent disk of %", "the disk of % stops reporting", "the disk of % reports again",
         "disk", "% gets no report from its disk|% get no reports from their disks",
         .how = "held"},
    [TRACE_FAULT_DISK_SLOW] = {"the slow disk of %", "the disk of % is slow",
                               "the disk of % is normal again", "disk",
                               "% waits for its slow disk|% wait for their slow disks",
                               "% waited for its slow disk|% waited for their slow disks",
                               "% has a slow disk|% have slow disks", .label = "disk slow"},
    [TRACE_FAULT_DISK_FULL] = {"the full disk of %", "the disk of % is full",
                               "the disk of % has room again", "disk", .label = "disk full"},
    [TRACE_FAULT_DISK_FAILS] = {"the failing disk of %", "the disk of % fails",
                                "the disk of % works again", "disk", .label = "disk fails"},
    [TRACE_FAULT_WRITE_ERRORS] = {"a write error of %", "the disk of % will fail",
                                  "the disk of % works again", "disk",
                                  "% has had a storage error|% have had storage errors"},
    [TRACE_FAULT_READ_ERRORS] = {"a read error of %", "the disk of % will fail",
                                 "the disk of % works again", "disk"},
    [TRACE_FAULT_ENTRY_DAMAGED] = {"a damaged entry of %",
                                   "an entry on the disk of % is damaged", "% is repaired",
                                   "disk"},
    [TRACE_FAULT_VOTE_DAMAGED] = {"the damaged vote of %",
                                  "the vote on the disk of % is damaged", "% is repaired",
                                  "disk"},
    [TRACE_FAULT_SNAPSHOT_DAMAGED] = {"the damaged snapshot of %",
                                      "the snapshot of % is damaged", "% is repaired", "disk"},
    [TRACE_FAULT_REFUSES_START] = {"the failed start of %",
                                   "% refuses to start|% refuse to start", "% starts|% start",
                                   "disk", "% refuses to start|% refuse to start",
                                   .how = "corrupt %"},
    [TRACE_FAULT_CUT] = {"the cut", .adjective = "cut", .tag = "cut"},
    [TRACE_FAULT_LOSSY] = {"a lossy link", .adjective = "lossy", .tag = "lossy link"},
    [TRACE_FAULT_OWN_LATENCY] = {"a slow link", .adjective = "slow"},
    [TRACE_FAULT_LINK_HELD] = {"a held link", .adjective = "held"},
    [TRACE_FAULT_TYPE_HELD] = {"held messages"},
    [TRACE_FAULT_MESSAGE_HELD] = {"a held message"},
    [TRACE_FAULT_OF_MESSAGE] = {"a delayed message"},
};

const char *trace_whole_site(const trace *t, sim_set nodes)
{
    const sim_site *site =
        sim_count(nodes) > 1 ? sim_site_of(&t->sites, sim_next(nodes, 0)) : NULL;
    return site && site->nodes == nodes ? site->name : NULL;
}
