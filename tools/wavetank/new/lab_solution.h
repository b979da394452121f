/* lab_solution.h - a student's solution, as given to `wavetank new --engine lab`.
 *
 * The Go program in sim/engines/lab/builder reads the solution. This module only starts it. */
#ifndef TOOLS_NEW_LAB_SOLUTION_H
#define TOOLS_NEW_LAB_SOLUTION_H
#include "tools/wavetank/cli/cmd.h"

typedef struct lab_solution {
    const char *name;                  /* of the engine */
    const char *from;                  /* an absolute path */
    const char *fields[CMD_GIVEN_MAX]; /* each "ROLE=NAME" */
    uint32_t fields_n;
} lab_solution;

/* Runs the builder in the folder `adapter`, and prints what it finds or misses in the solution.
 * Returns an exit code. Without Go, it prints a note and returns CMD_OK. */
int lab_solution_inspect(const lab_solution *solution, const char *adapter);

/* Adds the text of lab.json, the builder's settings, to `out`. Returns false if the path is not
 * UTF-8. */
bool lab_solution_settings(const lab_solution *solution, sim_text *out);

#endif
