/* glossary.c - finds a term as a person types it, and explains it. */
#include "tools/wavetank/help/glossary/glossary.h"

#include <ctype.h>
#include <string.h>

static int folded(char c)
{
    return c == '_' || c == '-' ? ' ' : tolower((unsigned char)c);
}

/* Whether the word is the first `len` bytes of the name, or their plural. */
static bool is_form_of(const char *word, const char *name, size_t len)
{
    size_t same = 0;
    while (same < len && folded(word[same]) == folded(name[same]))
        same++;
    const char *ending = word + same;
    if (same + 1 == len && name[same] == 'y')
        return strcmp(ending, "ies") == 0;
    if (same < len)
        return false;
    const bool takes_es = name[len - 1] == 'h' || name[len - 1] == 's';
    return !*ending || strcmp(ending, takes_es ? "es" : "s") == 0;
}

static bool leads_to(const char *word, const glossary_term *term)
{
    for (const char *other = term->other_words; *other; other += *other == ',') {
        const size_t len = strcspn(other, ",");
        if (is_form_of(word, other, len))
            return true;
        other += len;
    }
    return is_form_of(word, term->name, strlen(term->name));
}

static void explain(const glossary_term *term, sim_text *out)
{
    sim_text text = sim_text_of(term->name);
    if (*term->context)
        sim_text_format(&text, " (%s)", term->context);
    sim_text_format(&text, " - %s", term->meaning);
    sim_text_wrap(out, text.at, 0, 0);
    sim_text_free(&text);
    if (*term->page)
        sim_text_format(out, "See %s\n", term->page);
}

bool glossary_explain(const char *word, sim_text *out)
{
    bool found = false;
    for (const glossary_term *term = glossary_terms; term->name; term++) {
        if (!leads_to(word, term))
            continue;
        if (found)
            sim_text_char(out, '\n');
        explain(term, out);
        found = true;
    }
    return found;
}

void glossary_list(sim_text *out)
{
    sim_text_put(out, "The terms of Wavetank; wavetank help TERM explains each.\n");
    for (const glossary_term *term = glossary_terms; term->name;) {
        const char *group = term->group;
        sim_text names = {0};
        for (; term->name && strcmp(term->group, group) == 0; term++)
            sim_text_format(&names, "%s%s", names.len ? ", " : "", term->name);
        sim_text_format(out, "\n%s\n", group);
        sim_text_wrap(out, names.at, 2, 0);
        sim_text_free(&names);
    }
}
