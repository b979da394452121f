/* sign_test.c - see sign_test.h. */
#include "tools/wavetank/fuzz/sign_test.h"

/* pow() may round differently on the machine of another shard. */
static double power(double base, uint32_t exponent)
{
    double result = 1;
    while (exponent--)
        result *= base;
    return result;
}

/* Wins and losses take turns, because thousands of either alone would leave a double's range.
 */
static double coins_of(double stake, uint32_t wins, uint32_t losses)
{
    double coins = 1;
    while (wins || losses) {
        const bool takes_win = wins && (coins < 1 || !losses);
        coins *= takes_win ? 1 + stake : 1 - stake;
        --*(takes_win ? &wins : &losses);
    }
    return coins;
}

double sign_test_evidence(const sign_test *test)
{
    static const double stakes[] = {0.98, 0.8, 0.55};
    enum { GAMBLERS = sizeof stakes / sizeof *stakes };
    double coins = 0;
    for (int i = 0; i < GAMBLERS; i++)
        coins += coins_of(stakes[i], test->wins, test->losses);
    return coins / (double)GAMBLERS;
}

bool sign_test_is_futile(const sign_test *test)
{
    /* A long test gets more slack, because more would be lost with it. */
    const double slack = 1.4 + ((double)test->wins * test->wins / 2);
    return sign_test_evidence(test) * slack < power(1.15, test->pairs);
}
