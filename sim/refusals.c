/* refusals.c - see refusals.h. */
#include "sim/refusals.h"

#include <string.h>

bool sim_outcome_is_unknown(const char *why)
{
    return strcmp(why, SIM_OUTCOME_UNKNOWN) == 0 || strcmp(why, SIM_OUTCOME_DISK_FAILED) == 0;
}

bool sim_refused_write_may_survive(const sim_engine *engine, bool has_own_files,
                                   const sim_actions *call, const char *why)
{
    if (has_own_files && !(engine->can & SIM_CAN_ANSWERS))
        for (uint32_t i = 0; i < call->n; i++)
            if (call->at[i].kind == SIM_DO_WRITE_ERROR)
                return true;
    return sim_outcome_is_unknown(why);
}
