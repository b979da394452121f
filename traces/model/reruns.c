/* reruns.c - prints what reruns have found out about a failed line (see reruns.h):
 *
 *     What would make it hold
 *       with `settle` before line 4 */
#include "traces/model/reruns.h"

#include <assert.h>

static bool passes_with_built_in_raft(const trace_reruns *reruns)
{
    for (uint32_t i = 0; i < reruns->changes_n; i++)
        if (reruns->changes[i].kind == TRACE_REMEDY_ENGINE)
            return true;
    return false;
}

static void put_advice_on_engine(const trace_reruns *reruns, sim_text *out)
{
    if (*reruns->refuted_edit)
        sim_text_format(out,
                        "\nThis engine still fails %s, although the built-in Raft then passes "
                        "with that difference too. So the two also differ in another way.\n",
                        reruns->refuted_edit);
    if (!passes_with_built_in_raft(reruns))
        return;
    if (reruns->engine_advice == TRACE_ENGINE_MAY_DIFFER)
        sim_text_put(out, "\nSee \"Correct libraries differ\" in docs/writing/mistakes.md.\n");
    else if (reruns->engine_advice == TRACE_ENGINE_IS_SUSPECT)
        sim_text_put(out, "\nSo suspect the library or its adapter.\n");
}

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
    put_advice_on_engine(reruns, out);
}
