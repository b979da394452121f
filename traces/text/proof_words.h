/* proof_words.h - says what reruns have proven about a failure (traces/model/proof.h):
 *
 *     It fails in the same way with only 1 of its 5 faults:
 *        21  isolate n4
 *
 * tests/claims/proof_claims.py checks each sentence by runs of its own. */
#ifndef TRACES_TEXT_PROOF_WORDS_H
#define TRACES_TEXT_PROOF_WORDS_H
#include "traces/model/proof.h"
#include "traces/waiting/waiting.h"

/* Appends the whole sentence with the numbers of the lines, for a reader who sees the script.
 */
void trace_put_proof(const trace_proof *proof, sim_text *out);
/* Appends the paragraph about the failure at this seq, if there is one, with the shortest form.
 * It quotes the causes that the reason does not show.  `why` may be NULL. */
void trace_proof_print(const trace *t, uint64_t failure, const trace_waiting *why,
                       sim_text *out);

#endif
