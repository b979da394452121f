/* ticker.h - a progress line on standard error, for work that takes over a second.
 *
 * It appears only in a terminal. A timer draws it, so the work itself needs no callbacks. Print
 * nothing between ticker_start() and ticker_stop(). */
#ifndef TOOLS_CLI_TICKER_H
#define TOOLS_CLI_TICKER_H

/* Shows "VERB PATH: 3 s, 45%". percent: updated by the work, or NULL. */
void ticker_start(const char *verb, const char *path, const volatile int *percent);
/* Removes the line. */
void ticker_stop(void);

#endif
