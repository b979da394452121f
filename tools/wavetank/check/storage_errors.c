/* storage_errors.c - the trial of the capability `storage_errors`. */
#include "tools/wavetank/check/trials.h"

enum { ERROR_NODE = 2, RECOVERY_US = 3000000 };

static bool order_error(trial *a, bool of_reads)
{
    return trial_record(a, sim_disk_error(a->t, ERROR_NODE, of_reads, 1, &a->error),
                        "disk n2 error %s", of_reads ? "read" : "write");
}

static bool run_for_recovery(trial *a)
{
    if (sim_lifecycle_of(a->t, ERROR_NODE) == SIM_CRASHED)
        trial_do(a, DO_RESTART, ERROR_NODE);
    return trial_expect(a, trial_advance(a, RECOVERY_US), "%s", a->error.text);
}

/* The library may stop, at once or a little later, or may wait before it tries again. */
static bool recovers(trial *a)
{
    sim_disk_set(a->t, ERROR_NODE, SIM_DISK_OK, 0);
    trial_record(a, true, "disk n2 ok");
    if (!run_for_recovery(a))
        return false;
    if (sim_lifecycle_of(a->t, ERROR_NODE) == SIM_CRASHED && !run_for_recovery(a))
        return false;
    return trial_shows(a, ERROR_NODE, "5");
}

bool try_storage_errors(trial *a)
{
    if (!trial_lead(a) || !order_error(a, false) || !trial_propose(a, 1, "add 5") ||
        !trial_expect(a, sim_had_storage_error(a->t),
                      "the next write of n2 was to fail, but it reports no storage error. Each "
                      "function of the store must ask first (docs/reference/storage.md)") ||
        !recovers(a))
        return false;
    trial_do(a, DO_CRASH, ERROR_NODE);
    order_error(a, true);
    trial_do(a, DO_RESTART, ERROR_NODE);
    return trial_settle(a) && recovers(a);
}
