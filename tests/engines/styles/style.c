/* style.c - draws styles from a seed (see style.h). */
#include "tests/engines/styles/style.h"

#include <stdlib.h>
#include <string.h>

_Static_assert((int)STYLE_COUNT <= SIM_SOMETIMES_MAX, "each style is a situation");

#define STYLE_ROW(id, face, odds, name) {face, odds, #id, name},
static const struct {
    style_face face;
    uint32_t odds; /* 0: it is not drawn */
    const char *id, *name;
} styles[] = {DECLARED_STYLES(STYLE_ROW) BOOT_STYLES(STYLE_ROW)};

const char *style_name(style one)
{
    return styles[one].name;
}

const char *const *style_names(style_face face)
{
    static const char *names[STYLE_COUNT + 1];
    size_t n = 0;
    for (style one = 0; one < STYLE_COUNT; one++)
        if (styles[one].face & face)
            names[n++] = styles[one].name;
    return names;
}

uint64_t style_seed(void)
{
    const char *text = getenv("STYLE");
    return text ? strtoull(text, NULL, 10) : 0;
}

static style_set draw(style_face face, sim_random *random, style first, style end)
{
    style_set set = 0;
    for (style one = first; one < end; one++)
        if (styles[one].odds && sim_random_next(random) % styles[one].odds == 0 &&
            styles[one].face & face)
            set |= (style_set)1 << one;
    return set;
}

style_set style_declared(style_face face)
{
    const uint64_t seed = style_seed();
    sim_random random = sim_random_stream(seed, 0, 0);
    const style_set impossible = seed % 2 ? 0 : (style_set)1 << BLOCKING_WRITES;
    return (draw(face, &random, 0, LATE_COMMIT) & ~impossible) |
           (style_set)1 << (MEMBERS_APPENDED + seed % 3) | (seed % 2) << SYNCHRONOUS;
}

style_set style_of_boot(style_face face, sim_random *random)
{
    const char *listed = getenv("STYLES");
    if (!listed)
        return draw(face, random, LATE_COMMIT, STYLE_COUNT);
    style_set set = 0;
    for (style one = LATE_COMMIT; one < STYLE_COUNT; one++) /* no ID is a part of another */
        if (styles[one].face & face && strstr(listed, styles[one].id))
            set |= (style_set)1 << one;
    return set;
}

sim_members_count style_members_count(style_set set)
{
    if (style_has(set, MEMBERS_APPLIED))
        return SIM_MEMBERS_FROM_APPLY;
    return style_has(set, MEMBERS_DURABLE) ? SIM_MEMBERS_FROM_DURABLE : SIM_MEMBERS_FROM_APPEND;
}
