/* reruns.c - the paragraph "What would make it hold", and questions about the reruns. */
#include "traces/model/reruns.h"

#include <assert.h>

bool trace_reruns_found(const trace *t, trace_remedy_kind kind)
{
    for (uint32_t i = 0; t->reruns && i < t->reruns->changes_n; i++)
        if (t->reruns->changes[i].kind == kind)
            return true;
    return false;
}

bool trace_fault_is_idle(const trace *t, uint32_t line)
{
    for (uint32_t i = 0; t->reruns && i < t->reruns->idle_faults_n; i++)
        if (t->reruns->idle_faults[i] == line)
            return true;
    return false;
}

bool trace_line_decides(const trace *t, uint32_t line)
{
    for (uint32_t i = 0; t->reruns && i < t->reruns->deciding_lines_n; i++)
        if (t->reruns->deciding_lines[i] == line)
            return true;
    return false;
}

void trace_reruns_print(const trace_reruns *reruns, bool colour, sim_text *out)
{
    static const char early[] = "The search for repairs ended early.";
    if (reruns && !reruns->changes_n && reruns->has_ended_early)
        sim_text_format(out, "\n%s A shorter scenario gets more reruns.\n", early);
    if (!reruns || !reruns->changes_n)
        return;
    assert(reruns->changes_n <= TRACE_REMEDIES_MAX);
    sim_text_format(out, "\n%sWhat would make it hold%s\n", colour ? "\033[1m" : "",
                    colour ? "\033[0m" : "");
    for (uint32_t i = 0; i < reruns->changes_n; i++)
        sim_text_format(out, "  %s\n", reruns->changes[i].text);
    if (reruns->has_ended_early)
        sim_text_format(out, "\n%s Other changes may work too.\n", early);
}
