/* old_behaviors.c - looks a release up in the table of old_behaviors.h. */
#include "sim/old_behaviors.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

static_assert(SIM_OLD_BEHAVIORS_N <= 32, "sim_old_behaviors has one bit for each");

static const struct {
    long first, last;
} releases[] = {
#define RELEASES(name, first, last) [SIM_OLD_##name] = {first, last},
    SIM_OLD_BEHAVIORS(RELEASES)
#undef RELEASES
};

sim_old_behaviors sim_old_behaviors_of(const char *release)
{
    if (strncmp(release, "0.", 2) != 0)
        return 0;
    char *end;
    const long minor = strtol(release + 2, &end, 10);
    sim_old_behaviors behaviors = 0;
    for (unsigned i = 0; *end == '.' && i < SIM_OLD_BEHAVIORS_N; i++)
        if (releases[i].first <= minor && minor <= releases[i].last)
            behaviors |= 1U << i;
    return behaviors;
}
