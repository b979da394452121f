/* fates.c - see fates.h. */
#include "traces/text/fates.h"

#include "traces/model/transit.h"

const char *trace_loss_words(sim_drop reason)
{
    if (reason == SIM_DROP_SCRIPT)
        return "dropped";
    return reason == SIM_DROP_CRASHED ? "node is down" : sim_drop_name(reason);
}

void trace_put_queued_wait(const trace_model *m, const trace_in_flight *f, bool colour,
                           sim_text *out)
{
    if (!f->held) {
        if (trace_model_transit_of(m, f).state == TRACE_TRANSIT_STALLED)
            sim_text_put(out, " (stalled)");
        return;
    }
    sim_text_put(out, colour ? " \033[33m(" : " (");
    sim_text_put(out, f->link_held ? "held" : "delayed until ");
    if (!f->link_held)
        sim_text_us(out, f->due_us);
    sim_text_put(out, colour ? ")\033[0m" : ")");
}
