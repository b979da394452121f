/* failure.c - see failure.h. */
#include "sim/failure.h"

#include <string.h>

sim_action sim_failure_put(sim_failure_parts *parts, const char *what, sim_text *out)
{
    sim_text_format(out, "the engine '%s' %s", parts->engine,
                    parts->kind == SIM_FAILED_DEADLOCK ? "has a deadlock: " : "");
    parts->what_at = out->len;
    parts->what_len = strcspn(what, "\n");
    sim_text_add(out, what, parts->what_len);
    if (parts->call)
        sim_text_format(out, " (call '%s', node %s%s)", parts->call, parts->node, parts->build);
    else if (parts->node)
        sim_text_format(out, " (node %s%s)", parts->node, parts->build);
    sim_text_put(out, what + parts->what_len);
    return (sim_action){.kind = SIM_DO_FAILED,
                        .n = parts->kind,
                        .text = out->at,
                        .bytes = (const uint8_t *)parts,
                        .n_bytes = sizeof *parts};
}
