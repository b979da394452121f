/* failed_assertion.h - what a failed assert() of this program does. */
#ifndef TOOLS_CLI_FAILED_ASSERTION_H
#define TOOLS_CLI_FAILED_ASSERTION_H

/* From now on, one that follows an expected violation ends only its run (sim/going_on.h). */
void failed_assertion_catch(void);

#endif
