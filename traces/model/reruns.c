/* reruns.c - the paragraph "What would make it hold". */
#include "traces/model/reruns.h"

#include <assert.h>

void trace_reruns_print(const trace_reruns *reruns, bool colour, sim_text *out)
{
    static const char early[] = "Not all changes were tried.";
    if (reruns && reruns->is_pending)
        sim_text_char(out, '\0');
    if (reruns && !reruns->changes_n && reruns->has_ended_early)
        sim_text_format(out, "\n%s A shorter scenario gets more reruns.\n", early);
    if (!reruns || !reruns->changes_n)
        return;
    assert(reruns->changes_n <= TRACE_REMEDIES_MAX);
    sim_text_format(out, "\n%sWhat would make it hold%s\n", colour ? "\033[1m" : "",
                    colour ? "\033[0m" : "");
    bool engines_differ = false;
    for (uint32_t i = 0; i < reruns->changes_n; i++) {
        sim_text_format(out, "  %s\n", reruns->changes[i].text);
        engines_differ |= reruns->changes[i].kind == TRACE_REMEDY_ENGINE;
    }
    if (*reruns->refuted_edit)
        sim_text_format(out,
                        "\nThis engine still fails %s, although the built-in Raft then passes "
                        "with that difference too. So the two also differ in another way.\n",
                        reruns->refuted_edit);
    if (engines_differ && reruns->engine_advice == TRACE_ENGINE_MAY_DIFFER)
        sim_text_put(out, "\nSee \"Correct libraries differ\" in docs/writing/mistakes.md.\n");
    if (engines_differ && reruns->engine_advice == TRACE_ENGINE_IS_SUSPECT)
        sim_text_put(out, "\nSo suspect the library or its adapter.\n");
    if (reruns->has_ended_early)
        sim_text_format(out, "\n%s Other changes may work too.\n", early);
}
