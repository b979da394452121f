/* row_words.h - the words beside a row of the debugger's diagram, and beside a band.
 *
 * They are those of the other diagrams (traces/picture/message.c and effect.c), but shorter. */
#ifndef TOOLS_REPLAY_SCREEN_ROW_WORDS_H
#define TOOLS_REPLAY_SCREEN_ROW_WORDS_H
#include "tools/wavetank/replay/screen/run_index.h"
#include "traces/model/requests/clients.h"

typedef struct row_teller row_teller;

row_teller *row_teller_new(const run_index *index, trace_model *model,
                           const trace_clients *clients, bool ascii);
void row_teller_free(row_teller *teller); /* NULL is fine */
/* Frees the texts that it has returned so far. */
void row_teller_forget(row_teller *teller);

/* "granted T2; n2: leader T2, appends 2@2".  A row that has no words of its own, such as a
 * write to the disk, gets those of event `seq`. */
const char *row_words(row_teller *teller, const run_row *row, uint64_t seq);
/* "2 campaigns; 33 messages, all lost", for the listed rows from `first` up to `end`. */
const char *row_band_words(row_teller *teller, size_t first, size_t end);

#endif
