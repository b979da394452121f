/* parser.h - from a text to steps: the parser of lines, and the blocks that give it lines. */
#ifndef SCENARIOS_LANG_PARSER_H
#define SCENARIOS_LANG_PARSER_H
#include "scenarios/lang/arguments.h"

/* A parser with an empty scenario of this text.  The caller frees both. */
lang_parser *lang_parser_new(const char *path, const char *text, size_t len,
                             scenario_diagnostics *diags);
/* Parses a combination of the text, frees the parser, and returns its scenario. */
[[nodiscard]] scenario *lang_parse_all(lang_parser *p, const char *combination);
/* The same, but the parser stays, for lang_unroll_more(). */
void lang_parse_head(lang_parser *p, const char *combination);
/* The line at hand, its variables in place. */
void lang_parse_line(lang_parser *p);
/* Whether there is room for so many more steps; else that is reported. */
bool lang_has_room(lang_parser *p, uint64_t steps);
/* Reads the files and carries the blocks out, down to lines. */
void lang_unroll(lang_parser *p);
/* The same for further lines, without definitions.  They must live as long as the scenario. */
void lang_unroll_more(lang_parser *p, const char *text);
bool lang_opens_repeat(const lang_line *line);
/* Parses a scenario again, from the texts that it has, and reports the parts of its lines. */
scenario *lang_parse_with_parts(const scenario *s);
/* Adds a copy of the file's text; NULL when there are too many files. */
const scenario_file *lang_add_file(lang_parser *p, const char *path, const char *text,
                                   size_t len);

#endif
