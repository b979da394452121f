/* exercised.h - the bits for what has happened in a run.  A request counts if it has succeeded.
 */
#ifndef SIM_EXERCISED_H
#define SIM_EXERCISED_H

enum {
    SIM_EXERCISED_WRITE = 1 << 0,
    SIM_EXERCISED_READ = 1 << 1,
    SIM_EXERCISED_CHANGE = 1 << 2,
    SIM_EXERCISED_TRANSFER = 1 << 3,
    SIM_EXERCISED_COMPACTION = 1 << 4,
    SIM_EXERCISED_PREEMPTION = 1 << 5,
};

#endif
