/* held_messages.c - parses which messages `hold`, `release` and `hide` are about.
 *
 * A link comes first, and then a type or an id: `hold n1 -> n2 AppendEntries`.  With a type or
 * an id, the link may be left out.  Fields need a type before them. */
#include "scenarios/lang/commands/commands.h"

/* Once the cluster is known, a word that begins with a capital and names no nodes is taken for
 * a type even if it is none, so that it is reported as one. */
static bool starts_type_or_id(const lang_parser *p, const lang_token *t)
{
    if (t->quoted)
        return false;
    if (t->text[0] == '#')
        return true;
    if (lang_is_nodes(p, t))
        return false;
    if (lang_type_of(p, t))
        return true;
    return p->cluster_set && t->text[0] >= 'A' && t->text[0] <= 'Z'; /* else it may be a node */
}

/* Parses the words before the type or id as a link, unless the type or id comes first. */
static bool parse_optional_link(lang_parser *p, lang_args *out)
{
    const uint32_t words_n = p->n;
    uint32_t end = p->at;
    while (end < words_n && !starts_type_or_id(p, &p->tokens[end]))
        end++;
    if (end == p->at && end < words_n)
        return true;
    p->n = end; /* for the link's parser, the line ends here */
    const bool valid =
        lang_parse_link(p, &out->nodes, &out->to, &out->both) && lang_parse_done(p);
    p->n = words_n;
    return valid;
}

bool lang_parse_held_messages(lang_parser *p, lang_args *out)
{
    const bool valid = parse_optional_link(p, out);
    p->hints_forms = true;
    if (!valid || !lang_parse_type_and_id(p, &out->filter) ||
        !lang_parse_content(p, &out->filter) || !lang_parse_done(p))
        return false;
    if (out->filter.type || out->filter.id) /* other messages are meant to pass */
        out->needs = SIM_NEEDS_UNORDERED;
    if (out->filter.id && out->both)
        return lang_mistake(p, &p->tokens[p->n - 1], "leave the link out",
                            "one message has only one direction");
    return true;
}
