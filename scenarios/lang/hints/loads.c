/* loads.c - rewritings of lines that are meant to start a load, or to ask about one. */
#include "scenarios/lang/hints/mending.h"

#include <string.h>

/* `client bob writes every 50ms` is a steady client, whichever word begins it. */
bool draft_make_load(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    uint32_t every = 1;
    while (every < d->n &&
           !(draft_is(d, every, "every each") && draft_is_duration(d, every + 1)))
        every++;
    const bool is_request = !v->command || (v->command->ops->role == SCENARIO_ROLE_REQUEST);
    const bool reads = draft_has(d, "read reads reading reader get gets query queries");
    if (choice || every == d->n || !is_request || draft_is(d, 0, "load") ||
        !(reads || draft_has(d, "client clients request requests write writes writing writer "
                                "propose proposes send sends")))
        return false;
    const char *name = reads ? "alice" : "";
    const char *nodes = "";
    const draft_word *text = NULL;
    for (uint32_t i = 0; i < every; i++) {
        const lang_token *t = &d->words[i].token;
        if (t->quoted)
            text = &d->words[i];
        else if (draft_is_node(m, d, i))
            nodes = lang_format(&m->arena, "%s %s", *nodes ? nodes : "to", t->text);
        else if (i <= 1 && lang_is_name(t->text, t->len) && !draft_is_filler(d, i) &&
                 !draft_is(d, i,
                           "client clients request requests write writes writing writer "
                           "propose proposes send sends read reads reading reader get gets "
                           "query queries add start"))
            name = t->text;
    }
    *out = (draft){.is_example = !text};
    const char *head = lang_format(&m->arena, "load %s %s", name, reads ? "read" : "");
    draft_add_text(m, out, head, strlen(head));
    const char *example = lang_app_example(m->parser, reads);
    draft_add(out, text ? *text
                        : (draft_word){.token = {.text = example,
                                                 .len = (uint32_t)strlen(example),
                                                 .quoted = true}});
    draft_add_text(m, out, "every", strlen("every"));
    draft_add(out, d->words[every + 1]);
    draft_add_text(m, out, nodes, strlen(nodes));
    for (uint32_t i = every + 2; i < d->n; i++)
        draft_add(out, d->words[i]);
    return true;
}

/* `load off bob`, `outage:bob`, `bob outage`, and a load with a setting that needs a name. */
bool draft_name_load(mender *m, const draft *d, const draft_verdict *v, uint32_t choice,
                     draft *out)
{
    const scenario *s = m->parser->s;
    if (choice)
        return false;
    if (draft_is(d, 0, "load") && draft_is(d, v->at, "at timeout") && v->at > 3 &&
        d->words[1].token.quoted) {
        *out = draft_replace(m, d, 1, 0, "alice");
        out->is_example = true;
        return true;
    }
    for (uint32_t i = 1; i + 1 < d->n; i++) {
        const char *name = draft_text(d, i + 1);
        const char *owner = draft_text(d, i);
        const size_t len = strcspn(owner, "'"); /* alice's outage */
        owner = sim_arena_text(&m->arena, owner, len);
        if (v->at == i && lang_load_named(s, owner) && i + 1 < d->n) {
            const draft rest = draft_replace(m, d, i, 1, "");
            if (draft_is(d, i + 1, "has sees gets"))
                *out = draft_replace(m, d, i, 2, owner);
            else if (draft_is(d, i + 1, "outage downtime unserved_writes unserved_reads"))
                *out =
                    draft_replace(m, &rest, i + 1, 0, lang_format(&m->arena, "of %s", owner));
            else
                continue;
            return true;
        }
        if (!lang_load_named(s, name))
            continue;
        if (draft_is(d, i, "outage unserved_writes unserved_reads"))
            *out = draft_replace(m, d, i + 1, 0, "of");
        else if (draft_is(d, i - 1, "load") && draft_is(d, i, "off"))
            *out = draft_replace(m, d, i, 2, lang_format(&m->arena, "%s off", name));
        else
            continue;
        return true;
    }
    return false;
}
