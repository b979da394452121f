/* glossary.h - the terms of Wavetank, for `wavetank help TERM`.
 *
 * Their only source is docs/reference/glossary.md, which embed.py turns into the table. */
#ifndef TOOLS_HELP_GLOSSARY_GLOSSARY_H
#define TOOLS_HELP_GLOSSARY_GLOSSARY_H
#include "sim/base/text.h"

#include <stdbool.h>

/* A member that does not apply is "". */
typedef struct glossary_term {
    const char *group;       /* the heading above it */
    const char *name;        /* a word with two meanings has two rows */
    const char *word;        /* the name with _ for its blanks, which a shell can complete */
    const char *context;     /* tells such rows apart: "in the debugger" */
    const char *other_words; /* that lead to it, with commas between them */
    const char *meaning;
    const char *page; /* of the manual, which says more */
} glossary_term;

/* Ends with a row without a name. */
extern const glossary_term glossary_terms[];

/* Appends each meaning of the word, and returns false if it has none.  The word may be a
 * plural, in any case, and may have _ or - for a blank. */
bool glossary_explain(const char *word, sim_text *out);
/* Appends the names of all terms, below their headings. */
void glossary_list(sim_text *out);

#endif
