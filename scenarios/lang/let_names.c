/* let_names.c - the table of the names that `let` gives to nodes, and those of sites.
 *
 * A name is known from its first `let` on, in the order in which the lines run.  Which nodes it
 * stands for is known only during the run (commands/let.c). */
#include "scenarios/lang/arguments.h"

#include <string.h>

static uint32_t find_let(const scenario *s, const char *name)
{
    for (uint32_t i = 0; i < s->lets_n; i++)
        if (strcmp(s->lets[i].name, name) == 0)
            return i + 1;
    return 0;
}

uint32_t lang_let_of(const lang_parser *p, const lang_token *t)
{
    const uint32_t let = t && !t->quoted ? find_let(p->s, t->text) : 0;
    return let && p->s->lets[let - 1].site ? 0 : let;
}

uint32_t lang_let_add(lang_parser *p, const char *name, bool several)
{
    scenario *s = p->s;
    const uint32_t known = find_let(s, name);
    if (known || s->lets_n == LANG_LETS_MAX)
        return known;
    s->lets[s->lets_n++] = (lang_let){
        .name = name,
        .why_empty = lang_format(p->arena, "no 'let' has chosen a node for '%s'", name),
        .several = several};
    return s->lets_n;
}

uint32_t lang_site_of(const lang_parser *p, const lang_token *t)
{
    const sim_sites *sites = &p->s->config.sites;
    const sim_site *site = t && !t->quoted ? sim_site_named(sites, t->text) : NULL;
    return site ? (uint32_t)(site - sites->at) + 1 : 0;
}

uint32_t lang_let_or_site_of(lang_parser *p, const lang_token *t)
{
    const uint32_t site = lang_site_of(p, t);
    const uint32_t let = site ? lang_let_add(p, t->text, true) : lang_let_of(p, t);
    if (site && let)
        p->s->lets[let - 1].site = p->s->config.sites.at[site - 1].nodes;
    return let;
}
