/* reruns.c - prints what reruns have found out about a failed line (see reruns.h):
 *
 *     What would make it hold
 *       with `settle` before line 4 */
#include "traces/model/reruns.h"

#include <assert.h>

void trace_reruns_print(const trace_reruns *reruns, bool colour, sim_text *out)
{
    if (!reruns)
        return;
    /* Reruns take time, so `wavetank run` shows the beginning of the report before them.  It
     * cuts the report at the first NUL (announce() in tools/wavetank/run/one.c). */
    if (reruns->is_pending)
        sim_text_char(out, '\0');
    if (!reruns->changes_n)
        return;
    assert(reruns->changes_n <= TRACE_REMEDIES_MAX);
    const char *bold = colour ? "\033[1m" : "";
    const char *plain = colour ? "\033[0m" : "";
    sim_text_format(out, "\n%sWhat would make it hold%s\n", bold, plain);
    for (uint32_t i = 0; i < reruns->changes_n; i++)
        sim_text_format(out, "  %s\n", reruns->changes[i].text);
}
