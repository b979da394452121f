/* digits.h - writes a number into a buffer.  It calls nothing, so a signal handler may use it.
 *
 *     char buffer[SIM_DIGITS_MAX + 1] = "";
 *     puts(sim_digits_before(buffer + SIM_DIGITS_MAX, 42)); */
#ifndef SIM_BASE_DIGITS_H
#define SIM_BASE_DIGITS_H
#include <stdint.h>

enum { SIM_DIGITS_MAX = 20, SIM_DIGITS_HEX = 16 };

/* Writes the decimal digits so that they end just before `end`, and returns the first. */
static inline char *sim_digits_before(char *end, uint64_t number)
{
    do {
        *--end = (char)('0' + (number % 10));
        number /= 10;
    } while (number);
    return end;
}

/* In lower case, with leading zeros and without a NUL. */
static inline void sim_digits_hex(char out[SIM_DIGITS_HEX], uint64_t number)
{
    for (int i = SIM_DIGITS_HEX - 1; i >= 0; i--, number >>= 4)
        out[i] = "0123456789abcdef"[number & 15];
}

#endif
