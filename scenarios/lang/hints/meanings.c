/* meanings.c - says how a mended line differs from what its author's words mean.
 *
 * `expect leader` is the nearest line to `expect exactly one leader`, but it also holds with
 * two leaders.  Several rewritings can lead there, so this compares only the first and last
 * drafts. */
#include "scenarios/lang/hints/guesses.h"
#include "scenarios/lang/hints/mending.h"

static const struct {
    const char *written; /* the author's words, as in a guess */
    const char *mended;  /* a word of the hint */
    const char *note;
} differences[] = {
    {"one-leader 1-leader single-leader only-leader", "leader",
     "this also holds with a second leader in an older term; to exclude that, expect the role "
     "of each node"},
    {"for during", "await",
     "this ends as soon as the condition holds; 'never not' checks the whole time"},
    {"after", "await",
     "this ends as soon as the condition holds; 'advance' waits the whole time"},
    {"uncommitted", "pending",
     "this means that it has no answer yet; 'not NAME committed' is about its entry"},
    {"elections", "role_changes", "this counts every change of role, not elections"},
    {"log-length log-len log-size length", "last",
     "this is the last index, which also counts the entries in a snapshot"},
    {"committed-on", "has", "this also holds before the entry is committed"},
};

static bool has_phrase(const draft *d, const char *words)
{
    for (uint32_t i = 1; i < d->n; i++) {
        /* The "for" of `wait for leader` says nothing about time. */
        if (draft_is(d, i, "for during after") && !draft_is_duration(d, i + 1))
            continue;
        if (draft_is(d, i, words) ||
            lang_lists_word(words, draft_text(d, i), draft_text(d, i + 1)))
            return true;
    }
    return false;
}

const char *draft_difference(const draft *written, const draft *mended)
{
    for (size_t i = 0; i < sizeof differences / sizeof *differences; i++)
        if (has_phrase(written, differences[i].written) &&
            draft_has(mended, differences[i].mended))
            return differences[i].note;
    return NULL;
}
