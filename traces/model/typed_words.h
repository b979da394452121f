/* typed_words.h - splits the text of a command or a condition into words, for the files
 * typed_*.c.
 *
 *     words word = words_of(&arena, "n2 log \"1@1 2@1\"");    n2, log, "1@1 2@1", and then ""
 *     if (word_is(word[1], "log last"))
 *         ... */
#ifndef TRACES_MODEL_TYPED_WORDS_H
#define TRACES_MODEL_TYPED_WORDS_H
#include "traces/model/typed_fields.h"

/* A place in a list of words.  Several "" follow the last word, so looking ahead is safe. */
typedef const char *const *words;

/* Splits at blanks outside quotes. */
words words_of(sim_arena *arena, const char *text);
/* Whether the word is one of the list, which has blanks between them. */
bool word_is(const char *word, const char *list);
/* The node of this name, as a set.  It is empty for any other word. */
sim_set word_as_node(const trace *t, const char *word);

#endif
