/* excerpt_names.c - the names of an excerpt's nodes, in words. */
#include "traces/model/phrases.h"
#include "traces/picture/excerpt.h"

#include <string.h>

const char *names_words(excerpt *s, sim_set nodes)
{
    sim_text names = {0};
    trace_put_names(s->t, nodes, &names);
    return sim_arena_keep(&s->arena, &names);
}

const char *names_short(excerpt *s, const char *names)
{
    sim_arena *a = &s->arena;
    const char *before = ""; /* the words before `rising` */
    sim_set rising = 0; /* the latest names, as far as they are in the order of the nodes */
    const char *all = "";
    for (size_t len; (len = strcspn(names, " ")); names += len + strspn(names + len, " ")) {
        const sim_id id = (sim_id)(trace_node_index(&s->t->header, names, len) + 1);
        const bool goes_on = id && rising && sim_one(id) > rising;
        before = goes_on ? before : all;
        rising = (goes_on ? rising : 0) | sim_one(id);
        all = words_join(
            a, before, *before ? " " : "",
            id ? trace_servers_words(a, s->t, rising) : sim_arena_text(a, names, len), NULL);
    }
    return all;
}
