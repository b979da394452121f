/* log_format_choice.c - chooses the format of the logs, after all formats have read them.
 *
 * The one with the most Raft facts wins. If none has any, the one that knows the lines best
 * does. The facts and runs of the others are dropped. */
#include "traces/import/log_matcher.h"
#include "traces/import/log_remarks.h"

#include <inttypes.h>

/* A line such as "no space left on device" fits every format, and so identifies none. */
static bool is_recognized(const log_import *import, uint32_t best)
{
    const format_state *states = import->matcher->formats;
    bool is_best = states[best].fit > 0;
    for (uint32_t f = 0; f < import->options.formats_n; f++)
        is_best &= f == best || states[f].fit < states[best].fit;
    return import->options.formats[best]->built_in && (is_best || states[best].has_raft_line);
}

/* If no format knows a line, the refusal quotes from the one whose keywords occur most. */
static bool fits_better(const format_state *one, const format_state *other)
{
    if (one->fit || other->fit)
        return one->fit > other->fit;
    return one->tally.not_understood > other->tally.not_understood;
}

bool log_choose_format(log_import *import)
{
    const format_state *states = import->matcher->formats;
    log_result *result = &import->result;
    if (import->options.server_field && !import->matcher->line.has_server_field)
        return log_refuse(import, "write the keys with dots between them, such as labels.pod",
                          "--server-field names '%s', which no Raft line has",
                          import->options.server_field);
    uint32_t best = 0;
    for (uint32_t f = 1; f < import->options.formats_n; f++)
        if (states[f].raft_facts > states[best].raft_facts ||
            (!states[best].raft_facts && fits_better(&states[f], &states[best])))
            best = f;
    import->format = best;
    result->format = import->options.formats[best];
    result->tally = states[best].tally;
    for (uint32_t f = 0; f < import->options.formats_n; f++)
        if (f != best && states[f].raft_facts)
            log_warn(import,
                     "The input also has %" PRIu64
                     " line%s of another format. To import that instead, add --format %s.",
                     states[f].tally.used, sim_plural(states[f].tally.used),
                     import->options.formats[f]->name);
    for (size_t i = 0; i < import->facts.n; i++)
        if (import->facts.at[i].format != best)
            import->facts.at[i].kind = FACT_REMOVED;
    log_sort(&import->facts, log_by_order);
    log_keep_runs_of_format(import);
    result->no_raft_line = !states[best].raft_facts && !is_recognized(import, best);
    if (!result->no_raft_line)
        return true;
    return log_refuse(import,
                      "include the lines about Raft, or describe your own server's log with "
                      "--format FILE",
                      "no Raft line%s in %" PRIu64 " line%s of input",
                      result->tally.used || result->tally.without_event ? " about an election"
                                                                        : " was recognized",
                      result->lines, sim_plural(result->lines));
}
