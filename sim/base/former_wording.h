/* former_wording.h - compares a text with one that an earlier release has written.
 *
 * Releases up to 0.4.0 said "another server leads this term", where this one says "another node
 * leads this term".  Users' files hold such texts: in `expect event`, in the causes of --known,
 * and in golden traces.  So these functions take "server" and "node" for the same word, also
 * with a capital letter and in the plural.  Use them only for sentences, and never for names or
 * for a command's data. */
#ifndef SIM_BASE_FORMER_WORDING_H
#define SIM_BASE_FORMER_WORDING_H
#include <stdbool.h>

/* Returns what follows `opening` in the text, or NULL if the text does not begin with it. */
const char *sim_wording_after(const char *text, const char *opening);
bool sim_wording_is_equal(const char *a, const char *b);

#endif
