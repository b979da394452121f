/* link_words.h - clauses of changes.h, and the words for links in them. */
#ifndef TRACES_TEXT_LINK_WORDS_H
#define TRACES_TEXT_LINK_WORDS_H
#include "traces/model/phrases.h"
#include "traces/trace.h"

/* Separates a new clause from the earlier ones.  False: the text is long enough, and now ends
 * in an ellipsis. */
bool trace_begin_clause(sim_text *out);

/* In both functions, links[id - 1] has the receivers of a node, and they empty it. */

/* One clause: "cut n1 <-> n2 n3, n2 -> n3". */
void trace_put_links(const trace *t, const char *word, sim_set *links, sim_text *out);
/* A clause for each arrow, between two texts: "n1 -> n2 n3 loss 5%; n2 <-> n3 loss 5%". */
void trace_put_link_clauses(const trace *t, const char *before, sim_set *links,
                            const char *after, sim_text *out);

#endif
