/* numbers.c - `[at least|most] N`, which many conditions have. */
#include "scenarios/lang/conditions/conditions.h"

bool lang_parse_bound(lang_parser *p, lang_predicate *out)
{
    if (!lang_take_if(p, "at"))
        return true;
    out->at_least = lang_take_if(p, "least");
    out->at_most = !out->at_least && lang_take_if(p, "most");
    return out->at_least || out->at_most ||
           lang_mistake(p, lang_peek(p), lang_hint_forms(p),
                        "'least' or 'most' must follow 'at'");
}

bool lang_parse_value(lang_parser *p, lang_predicate *out)
{
    if (!lang_parse_bound(p, out))
        return false;
    if (!lang_peek(p))
        return lang_need(p, "a number") != NULL;
    return lang_parse_number(p, lang_format(p->arena, "'%s'", out->what->name), 0, UINT64_MAX,
                             &out->number);
}

bool lang_number_is(const lang_predicate *t, uint64_t actual)
{
    if (t->at_most)
        return actual <= t->number;
    return t->at_least ? actual >= t->number : actual == t->number;
}
