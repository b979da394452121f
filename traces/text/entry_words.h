/* entry_words.h - names entries and requests by their commands, for the sentences of harm.c. */
#ifndef TRACES_TEXT_ENTRY_WORDS_H
#define TRACES_TEXT_ENTRY_WORDS_H
#include "traces/model/requests/entry_history.h"

/* Appends bytes in quotes, as printable text.  A long text is cut, and its size is added. */
void entry_words_quote(const void *data, size_t bytes, sim_text *out);
/* Appends two texts like that.  Of long ones it keeps the part in which they differ. */
void entry_words_contrast(const sim_text texts[2], sim_text out[2]);
/* Appends what each of two entries is, `"add 1"` or `a no-op`, so that they can be told apart.
 */
void entry_words_values(const entry_history *h, const history_entry entries[2],
                        sim_text out[2]);
/* `the acknowledged write "add 1" (2@1, request 'one')`, `the no-op 1@1` */
void entry_words_entry(const entry_history *h, const history_entry *entry, sim_text *out);
/* `request 'one'`, or `request 3` if it has no name.  e is the request or a response. */
void entry_words_request(const trace_event *e, sim_text *out);
/* Whether the entry holds a command for the application. */
bool entry_words_is_write(const history_entry *entry);

#endif
