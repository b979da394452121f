/* notes.c - the rewriting of a note, as in PlantUML: `note over n1, n2: split vote`. */
#include "scenarios/lang/hints/mending.h"

#include <string.h>

static bool is_named_node(const mender *m, const char *word)
{
    const lang_token t = {.text = word, .len = (uint32_t)strlen(word)};
    return lang_node_of(m->parser, &t) || lang_site_of(m->parser, &t) ||
           lang_load_named(m->parser->s, word);
}

/* The text comes from the line itself, because a draft has lost its punctuation. */
bool draft_make_note(mender *m, const draft *d, draft *out)
{
    if (d->has_similar_name || !draft_is(d, 0, "note highlight label callout"))
        return false;
    const lang_parser *p = m->parser;
    draft line = {0};
    for (uint32_t i = 0; i < p->n; i++)
        draft_add(&line, (draft_word){p->tokens[i], NULL});
    *out = draft_replace(m, &(draft){0}, 0, 0, "note");
    uint32_t first = 1; /* of the text */
    for (uint32_t i = 1; i < line.n; i++) {
        const char *word = draft_text(&line, i) + (*draft_text(&line, i) == '@');
        const char *name = sim_arena_text(&m->arena, word, strcspn(word, ",:"));
        if (is_named_node(m, name) && strlen(word) <= strlen(name) + 1)
            draft_append(m, out, name);
        else if (!draft_is(&line, i, out->n == 1 ? "over at on right left of above" : ": ,"))
            break;
        first = out->n > 1 ? i + 1 : first;
    }
    if (first == line.n)
        return false;
    for (uint32_t i = first; i < line.n; i++)
        if (p->line->tokens[i].dollar || (line.words[i].token.quoted && line.n > first + 1))
            return false;
    draft_add(out, draft_quote(m, &line, first, line.n));
    return true;
}
