/* folders.h - the nodes' folders on this machine, for plug-ins and programs alike. */
#ifndef SIM_ENGINES_OUTSIDE_FOLDERS_H
#define SIM_ENGINES_OUTSIDE_FOLDERS_H
#include "sim/folders.h"

/* Gives an engine with SIM_CAN_OWN_FILES its sim_folders.  Call it when the engine is loaded,
 * so that all jobs share one temporary place.  Returns what is wrong with its declarations, or
 * NULL. */
const char *outside_folders_provide(sim_engine *engine);

#endif
