/* highlighting.h - syntax definitions for editors, generated from the language's tables. */
#ifndef TOOLS_EDITORS_HIGHLIGHTING_H
#define TOOLS_EDITORS_HIGHLIGHTING_H
#include "sim/base/text.h"

/* Appends a syntax file for Vim. */
void highlighting_vim(sim_text *out);
/* Appends a TextMate grammar in JSON, as VS Code reads it. */
void highlighting_textmate(sim_text *out);

#endif
