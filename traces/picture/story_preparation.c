/* story_preparation.c - the one row that a story has in the place of the sections that prepare.
 *
 *     prepared: n1 leads term 1; n3 is down; partition n1 n2 | n3 */
#include "traces/picture/summary_teller.h"

/* Begins a clause. */
static void say_fact(const teller *w, look as, const char *words)
{
    if (w->row->words.n > 1)
        end_with(w, ";");
    say(w, as, words);
}

bool story_preparation_words(excerpt *s, summary_row *out)
{
    const teller w = {.s = s, .a = &s->arena, .row = out};
    sim_set down = 0;
    sim_set paused = 0;
    say(&w, LOOK_DIM, "prepared:");
    for (sim_id id = 1; id <= s->t->header.nodes_n; id++) {
        const node_state *n = &s->now[id];
        if (n->down)
            down |= sim_one(id);
        else if (n->paused)
            paused |= sim_one(id);
        if (!node_leads(n))
            continue;
        say_fact(&w, LOOK_COMMIT,
                 JOIN(&w, s->t->names[id], " leads term ", number(&w, n->term)));
        if (!out->sign.kind)
            box(&w, BOX_TERM, sim_one(id), "pl leads", JOIN(&w, "T", number(&w, n->term)));
    }
    if (down)
        say_fact(&w, LOOK_TROUBLE, do_words(&w, down, "is down", "are down"));
    if (paused)
        say_fact(&w, LOOK_TROUBLE, do_words(&w, paused, "is paused", "are paused"));
    if (s->cuts)
        say_fact(&w, LOOK_TROUBLE, JOIN(&w, "cut: ", trace_cuts_words(w.a, s->t, s->cuts)));
    return out->words.n > 1;
}
