/* distances.c - the rewriting of a line that is meant to say how far apart two sites are.
 *
 * Without it, `latency east west 30ms` would lead to `link`, which is a fault. */
#include "scenarios/lang/hints/mending.h"

#define DISTANCES "distance distances wan"
#define LATENCIES "latency delay"

bool draft_is_site(const mender *m, const draft *d, uint32_t at)
{
    return sim_site_named(&m->parser->s->config.sites, draft_text(d, at)) != NULL;
}

/* `distance east <-> west 30ms`, `option east west latency 30ms` */
bool draft_make_distance(mender *m, const draft *d, draft *out)
{
    const char *sides[2] = {NULL, NULL};
    const char *range = NULL;
    uint32_t ignored_n = 0;
    bool is_meant = draft_has(d, DISTANCES) || draft_is(d, 0, "option");
    for (uint32_t i = 0; i < d->n; i++) {
        if (!sides[1] && draft_is_node(m, d, i)) {
            sides[sides[0] != NULL] = d->words[i].token.text;
            is_meant |= draft_is_site(m, d, i) &&
                        (!m->parser->acted || !m->parser->s->steps_n) &&
                        (i == 0 || draft_has(d, LATENCIES));
        } else if (!range && draft_is_duration(d, i)) {
            range = d->words[i].token.text;
        } else if (!draft_is_filler(d, i) &&
                   !draft_is(d, i, DISTANCES " " LATENCIES " option set <-> ->")) {
            ignored_n++;
        }
    }
    if (!is_meant || !sides[0] || (!sides[1] && !draft_has(d, LATENCIES)) ||
        draft_has(d, "link") || (ignored_n && !draft_has(d, DISTANCES " " LATENCIES)))
        return false;
    *out = draft_replace(m, &(draft){.ignored_n = ignored_n + !range + !sides[1]}, 0, 0,
                         lang_format(&m->arena, "option %s %s %s latency %s", sides[0],
                                     draft_has(d, "->") && !draft_has(d, "<->") ? "->" : "<->",
                                     sides[1] ? sides[1] : "others", range ? range : "1ms"));
    return true;
}
