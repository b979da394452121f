/* lab_version.c - see lab_version.h. */
#include "tools/wavetank/load/lab_version.h"

#include <string.h>

const char *const lab_part_names[LAB_PARTS] = {"3A", "3B", "3C", "3D"};

unsigned lab_started_parts(const char *version)
{
    unsigned started = 0;
    for (lab_part part = 0; version && part < LAB_PARTS; part++) {
        if (started && *version != ' ')
            break;
        const char *word = version + (started != 0);
        if (strncmp(word, lab_part_names[part], 2) == 0) {
            started |= 1U << part;
            version = word + 2;
        }
    }
    return started & 1U << LAB_ELECTIONS && !*version ? started : 0;
}
