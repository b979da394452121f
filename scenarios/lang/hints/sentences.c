/* sentences.c - the rewriting of a sentence about a node: `n2 steps down` is `step down n2`. */
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <string.h>

/* Whether a command is known by this word, or with `next` by these two. */
static bool is_known(const char *word, const char *next)
{
    for (lang_guess_cursor c = {0}; lang_next_guess(&c) && !c.is_condition;)
        if (lang_lists_word(c.guess->words, word, next))
            return true;
    return !next && lang_command_named(word, strlen(word));
}

/* The verb without its "es" or "s", or else as it is.  NULL: no command is known by it. */
static const char *known_verb(mender *m, const char *verb, const char *next)
{
    const size_t len = strlen(verb);
    const size_t ending = len < 3 || verb[len - 1] != 's' ? 0 : verb[len - 2] == 'e' ? 2 : 1;
    for (size_t cut = ending + 1; cut--;) {
        const char *stem = sim_arena_text(&m->arena, verb, len - cut);
        if (is_known(stem, next))
            return stem;
    }
    return NULL;
}

/* The verb is read with its next word first: `times out` is not about `times`. */
bool draft_make_command(mender *m, const draft *d, draft *out)
{
    const uint32_t first = draft_is(d, 0, "the node server");
    uint32_t end = first;
    while (draft_is_node(m, d, end) && (end == first || !draft_is(d, end, "leader")))
        end++;
    const bool has_helping_verb = draft_is(d, end, "is are gets becomes goes comes") &&
                                  !known_verb(m, draft_text(d, end), draft_text(d, end + 1));
    const uint32_t at = has_helping_verb ? end + 1 + draft_is(d, end + 1, "a the") : end;
    const uint32_t next = at + 1 + draft_is(d, at + 1, "a an the its");
    const char *phrase = known_verb(m, draft_text(d, at), draft_text(d, next));
    /* In `n1 kills n2`, the first node is no victim. */
    if (end == first || !isalpha((unsigned char)*draft_text(d, at)) ||
        (!phrase && (draft_is_filler(d, at) || draft_is_node(m, d, next))))
        return false;
    const char *verb = phrase ? phrase : known_verb(m, draft_text(d, at), NULL);
    *out = *d;
    out->n = 0;
    out->leading_n = phrase ? 2 : 0;
    draft_append(m, out, verb ? verb : draft_text(d, at));
    if (phrase)
        draft_add(out, d->words[next]);
    for (uint32_t i = first; i < end; i++)
        draft_add(out, d->words[i]);
    for (uint32_t i = (phrase ? next : at) + 1; i < d->n; i++)
        draft_add(out, d->words[i]);
    return true;
}
