/* held_messages.c - the filter of `hold`, `release` and `hide`. */
#include "scenarios/lang/commands/commands.h"

static bool starts_type_or_id(const lang_parser *p, const lang_token *t)
{
    const bool may_be_node = lang_is_nodes(p, t) || (!p->cluster_set && !lang_type_of(p, t));
    return !t->quoted &&
           (t->text[0] == '#' ||
            (!may_be_node && (lang_type_of(p, t) || (t->text[0] >= 'A' && t->text[0] <= 'Z'))));
}

bool lang_parse_held_messages(lang_parser *p, lang_args *out)
{
    const uint32_t all = p->n;
    for (uint32_t i = p->at; i < p->n; i++)
        if (starts_type_or_id(p, &p->tokens[i]))
            p->n = i;
    const bool valid =
        (p->at == p->n && p->n < all) ||
        (lang_parse_link(p, &out->nodes, &out->to, &out->both) && lang_parse_done(p));
    p->n = all;
    p->hints_forms = true;
    if (!valid || !lang_parse_type_and_id(p, &out->filter) ||
        !lang_parse_content(p, &out->filter) || !lang_parse_done(p))
        return false;
    if (out->filter.type || out->filter.id) /* other messages are meant to pass */
        out->needs = SIM_NEEDS_UNORDERED;
    return !out->filter.id || !out->both ||
           lang_mistake(p, &p->tokens[all - 1], "leave the link out",
                        "one message has only one direction");
}
