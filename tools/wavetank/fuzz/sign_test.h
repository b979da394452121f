/* sign_test.h - decides pair by pair whether one side wins more often than chance allows.
 *
 * Three gamblers share one coin, and each bets a fixed part of all they have on every pair.  If
 * wins are no more likely than losses, the chance that they ever own N coins is at most 1/N
 * (Ville's inequality).  So the test may stop whenever it likes. */
#ifndef TOOLS_FUZZ_SIGN_TEST_H
#define TOOLS_FUZZ_SIGN_TEST_H
#include <stdbool.h>
#include <stdint.h>

/* An hour's search would have to make 10^8 tests for a chance of 1% that any is wrong.  A core
 * makes fewer than 10^6, even on the built-in core.  This takes at least 36 pairs. */
#define SIGN_TEST_PROOF 1e10
/* A cause is tested once, at the end of a search that has at most some dozens of them.  This
 * takes at least 19 pairs. */
#define SIGN_TEST_PROOF_OF_CAUSE 1e5

typedef struct sign_test { /* zero before the first pair */
    uint32_t pairs, wins, losses;
} sign_test;

double sign_test_evidence(const sign_test *test);
/* Whether the evidence grows too slowly to become a proof in about 200 pairs. */
bool sign_test_is_futile(const sign_test *test);

#endif
