/* results_asked.h - sees to it that a subcommand with --junit, --tap or --json leaves a result,
 * however it ends.
 *
 * If the engine does not start, the green report.xml of yesterday must not stay.  So that file
 * gets an error before the work begins, which also covers a process that is killed.  A
 * subcommand that ends without its results gets one error in each form that was asked for. */
#ifndef TOOLS_CLI_RESULTS_ASKED_H
#define TOOLS_CLI_RESULTS_ASKED_H
#include "tools/wavetank/cli/cmd.h"

/* Calls the subcommand's action, and returns its exit code. */
int results_asked_call(const cmd *c, const cmd_args *args);
/* Writes the file of --junit.  Returns an exit code, and has reported any problem. */
[[nodiscard]] int results_asked_write_junit(const sim_text *xml);

#endif
