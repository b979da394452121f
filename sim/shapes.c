/* shapes.c - see shapes.h.  Stored traces have the names, so the order must never change. */
#include "sim/shapes.h"

#include <assert.h>

enum { LINKS_MAX = 15 };
static const char site_letters[] = "ABCDEF";

/* A set of cuts is a number with a bit for each link. */
typedef struct listing {
    sim_shape_family family;
    uint32_t links_n;
    struct {
        uint32_t from, to;
    } links[LINKS_MAX];
    uint32_t bit_of[SIM_SHAPE_NODES_MAX][SIM_SHAPE_NODES_MAX];
    uint32_t renamed[SIM_SHAPE_NODES_MAX];
    uint8_t seen[(1 << LINKS_MAX) / 8];
} listing;

static void add_link(listing *l, uint32_t from, uint32_t to)
{
    assert(l->links_n < LINKS_MAX);
    l->bit_of[from][to] = 1U << l->links_n;
    if (!l->family.has_one_way_cuts)
        l->bit_of[to][from] = l->bit_of[from][to];
    l->links[l->links_n].from = from;
    l->links[l->links_n++].to = to;
}

/* Marks the cuts as seen under each renaming of the followers from this place on. */
static void mark_renamings(listing *l, uint32_t cuts, uint32_t place, uint32_t taken)
{
    if (place == l->family.nodes) {
        uint32_t same = 0;
        for (uint32_t i = 0; i < l->links_n; i++)
            if (cuts >> i & 1)
                same |= l->bit_of[l->renamed[l->links[i].from]][l->renamed[l->links[i].to]];
        l->seen[same / 8] |= (uint8_t)(1U << same % 8);
        return;
    }
    for (uint32_t name = 1; place < SIM_SHAPE_NODES_MAX && name < l->family.nodes; name++) {
        l->renamed[place] = name;
        if (!(taken >> name & 1))
            mark_renamings(l, cuts, place + 1, taken | 1U << name);
    }
}

static sim_shape shape_of(const listing *l, uint32_t cuts)
{
    sim_shape shape = l->family.is_of_sites ? SIM_SHAPE_OF_SITES : 0;
    for (uint32_t from = 0; from < l->family.nodes; from++)
        for (uint32_t to = 0; to < l->family.nodes; to++)
            shape |= cuts & l->bit_of[from][to] ? sim_shape_link(from, to) : 0;
    return shape;
}

uint32_t sim_shapes_list(sim_shape_family family, sim_shape out[SIM_SHAPES_MAX])
{
    listing l = {.family = family};
    for (uint32_t from = 0; from < family.nodes; from++)
        for (uint32_t to = 0; to < family.nodes; to++)
            if (from < to || (from > to && family.has_one_way_cuts))
                add_link(&l, from, to);
    uint32_t n = 0;
    for (uint32_t cuts = 1; cuts < 1U << l.links_n; cuts++) {
        if (l.seen[cuts / 8] >> cuts % 8 & 1)
            continue;
        if (!family.is_of_sites)
            mark_renamings(&l, cuts, 1, 0);
        const sim_shape shape = shape_of(&l, cuts);
        if (!sim_shape_is_of(family, shape))
            continue;
        assert(n < SIM_SHAPES_MAX);
        uint32_t at = n++;
        for (; at && __builtin_popcountll(out[at - 1]) > __builtin_popcountll(shape); at--)
            out[at] = out[at - 1];
        out[at] = shape;
    }
    return n;
}

static uint32_t votes_at(const sim_shape_family *family, uint32_t place)
{
    return place >= family->nodes ? 0 : family->is_of_sites ? family->voters[place] : 1;
}

bool sim_shape_is_of(sim_shape_family family, sim_shape shape)
{
    bool has_majority = false;
    for (uint32_t from = 0; from < SIM_SHAPE_NODES_MAX; from++) {
        uint32_t votes = 0;
        uint32_t reached = 0;
        for (uint32_t to = 0; to < SIM_SHAPE_NODES_MAX; to++) {
            const bool exists = from < family.nodes && to < family.nodes;
            const bool is_cut = sim_shape_cuts(shape, from, to);
            const bool is_cut_back = sim_shape_cuts(shape, to, from);
            if (is_cut && (!exists || !(is_cut_back || family.has_one_way_cuts)))
                return false;
            votes += votes_at(&family, to);
            reached += is_cut || is_cut_back ? 0 : votes_at(&family, to);
        }
        has_majority |= votes_at(&family, from) && reached > votes / 2;
    }
    return shape && family.is_of_sites == ((shape & SIM_SHAPE_OF_SITES) != 0) &&
           (has_majority || !family.leaves_majority);
}

/* ---- names ---- */

uint32_t sim_shape_targets(sim_shape shape, uint32_t from, bool is_one_way)
{
    uint32_t targets = 0;
    for (uint32_t to = is_one_way ? 0 : from; to < SIM_SHAPE_NODES_MAX; to++)
        if (sim_shape_cuts(shape, from, to) && sim_shape_cuts(shape, to, from) != is_one_way)
            targets |= 1U << to;
    return targets;
}

void sim_shape_put(sim_shape shape, sim_text *out)
{
    const size_t start = out->len;
    const char *letters = shape & SIM_SHAPE_OF_SITES ? site_letters : SIM_SHAPE_LETTERS;
    for (uint32_t from = 0; from < SIM_SHAPE_NODES_MAX; from++) {
        for (int is_one_way = 0; is_one_way < 2; is_one_way++) {
            const uint32_t targets = sim_shape_targets(shape, from, is_one_way);
            if (targets)
                sim_text_format(out, "%s%c%c", out->len > start ? "_" : "", letters[from],
                                is_one_way ? '2' : '-');
            for (uint32_t to = 0; to < SIM_SHAPE_NODES_MAX; to++)
                if (targets >> to & 1)
                    sim_text_char(out, letters[to]);
        }
    }
}

static uint32_t place_of(char letter)
{
    return letter == 'L' ? 0 : (uint32_t)(letter < 'a' ? letter - 'A' : letter - 'a' + 1);
}

sim_shape sim_shape_named(const char *name)
{
    sim_shape shape = strspn(name, site_letters) ? SIM_SHAPE_OF_SITES : 0;
    const char *letters = shape ? site_letters : SIM_SHAPE_LETTERS;
    do {
        if (strspn(name, letters) != 1 || strspn(name + 1, "-2") != 1)
            return 0;
        const size_t n = strspn(name + 2, letters);
        if (!n || memchr(name + 2, *name, n))
            return 0;
        for (const char *to = name + 2; to < name + 2 + n; to++) {
            shape |= sim_shape_link(place_of(*name), place_of(*to));
            shape |= name[1] == '-' ? sim_shape_link(place_of(*to), place_of(*name)) : 0;
        }
        name += 2 + n;
    } while (*name++ == '_');
    return name[-1] ? 0 : shape;
}
