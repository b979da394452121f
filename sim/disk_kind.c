/* disk_kind.c - see disk_kind.h. */
#include "sim/disk_kind.h"
#include "sim/engine_modes.h"

#include <assert.h>

sim_disk_kind sim_disk_kind_of(const sim_engine *e, const char *modes)
{
    assert(e);
    const uint32_t files_mode = e->own_files_mode ? sim_modes_on(e, e->own_files_mode) : 0;
    const bool has_files = e->can & SIM_CAN_OWN_FILES &&
                           (!files_mode || !modes || sim_modes_on(e, modes) & files_mode);
    const bool reports_syncs = has_files && e->can & SIM_CAN_SYNCS;
    return (sim_disk_kind){
        .has_files = has_files,
        .reports_syncs = reports_syncs,
        .sees_folders = reports_syncs && e->can & SIM_CAN_FOLDER_SYNCS,
        .shows_memory = has_files || e->can & SIM_CAN_MIRRORS_MEMORY,
        .writes_at_once = has_files || e->synchronous_writes,
        .can_block = e->set_slow_disk != NULL,
        .can_wait = !e->synchronous_writes || e->set_slow_disk || reports_syncs,
        .files_mode = files_mode,
    };
}
