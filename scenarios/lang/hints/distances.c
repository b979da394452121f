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

typedef struct distance_words {
    uint32_t sides[2], sides_n; /* the positions of the first two nodes or sites */
    const char *range;          /* the first duration, or NULL */
    uint32_t unknown_n;         /* words that have no place in such a line */
} distance_words;

static distance_words read_words(const mender *m, const draft *d)
{
    distance_words words = {0};
    for (uint32_t i = 0; i < d->n; i++) {
        if (words.sides_n < 2 && draft_is_node(m, d, i))
            words.sides[words.sides_n++] = i;
        else if (!words.range && draft_is_duration(d, i))
            words.range = d->words[i].token.text;
        else if (!draft_is_filler(d, i) &&
                 !draft_is(d, i, DISTANCES " " LATENCIES " option set <-> ->"))
            words.unknown_n++;
    }
    return words;
}

/* In the set-up, `east west 30ms` and `latency east west 30ms` need no word such as `distance`.
 */
static bool sets_up_site(const mender *m, const draft *d, const distance_words *words)
{
    if (m->parser->acted && m->parser->s->steps_n)
        return false;
    for (uint32_t i = 0; i < words->sides_n; i++)
        if (draft_is_site(m, d, words->sides[i]) &&
            (words->sides[i] == 0 || draft_has(d, LATENCIES)))
            return true;
    return false;
}

static bool is_about_distance(const mender *m, const draft *d, const distance_words *words)
{
    if (!words->sides_n || draft_has(d, "link")) /* `link` is the command for a fault */
        return false;
    if (words->sides_n == 1 && !draft_has(d, LATENCIES)) /* `option n1 heartbeat 30ms` */
        return false;
    if (words->unknown_n &&
        !draft_has(d, DISTANCES " " LATENCIES)) /* `option n1 n2 pre_vote` */
        return false;
    return draft_has(d, DISTANCES) || draft_is(d, 0, "option") || sets_up_site(m, d, words);
}

/* `distance east <-> west 30ms`, `option east west latency 30ms` */
bool draft_make_distance(mender *m, const draft *d, draft *out)
{
    const distance_words words = read_words(m, d);
    if (!is_about_distance(m, d, &words))
        return false;
    const char *from = d->words[words.sides[0]].token.text;
    const char *arrow = draft_has(d, "->") && !draft_has(d, "<->") ? "->" : "<->";
    const char *to = words.sides_n == 2 ? d->words[words.sides[1]].token.text : "others";
    /* A side or a range that had to be invented is a doubt too. */
    *out = (draft){.doubts_n = words.unknown_n + (words.sides_n < 2) + !words.range};
    draft_append(m, out,
                 lang_format(&m->arena, "option %s %s %s latency %s", from, arrow, to,
                             words.range ? words.range : "1ms"));
    return true;
}
