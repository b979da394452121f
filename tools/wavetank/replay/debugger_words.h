/* debugger_words.h - reads the arguments of the debugger's commands. */
#ifndef TOOLS_REPLAY_DEBUGGER_WORDS_H
#define TOOLS_REPLAY_DEBUGGER_WORDS_H
#include "tools/wavetank/replay/debugger_view.h"

/* The bytes of the first word. */
size_t debugger_word_len(const char *text);
/* The text from its second word on. */
const char *debugger_next_word(const char *text);
/* Returns the word's position among the names, or -1 with a hint in the answer. */
int debugger_choose(debugger *d, const char *kind, const char *word, size_t len,
                    const char *const *names, size_t n);
int debugger_choose_node(debugger *d, const char *word, size_t len);
/* How often to do something: a number from 1, or 1 for "".  False: the answer has the mistake.
 */
[[nodiscard]] bool debugger_parse_count(debugger *d, const char *text, uint64_t *count);
/* "12", or "x.scenario:12" as in gdb. */
[[nodiscard]] bool debugger_parse_line(const char *text, uint64_t *line);
/* "#7", "message #7" or "message 7". */
[[nodiscard]] bool debugger_parse_message(const char *text, uint64_t *id);
/* Whether the event sends, copies, holds, delivers or drops the message. */
bool debugger_is_about_message(const trace_event *e, uint64_t id);
/* Whether the trace has the message.  If not, the answer says so. */
bool debugger_check_message(debugger *d, uint64_t id);

#endif
