/* fault_lines.h - the lines of a failed scenario that a proof may delete, and their repairs.
 *
 *     crash n4             a fault
 *     restart n4           its repair, which must go with it: alone, it would stop the node
 *     restart n2 wiped     a fault of its own
 *     snapshot n3          an operator's command, which counts as a fault
 *
 * Waits, elections and clients always stay.  A line of an included file is deleted by deleting
 * the call that leads to it. */
#ifndef SCENARIOS_RUN_RERUNS_FAULT_LINES_H
#define SCENARIOS_RUN_RERUNS_FAULT_LINES_H
#include "scenarios/lang/editor.h"
#include "traces/trace.h"

typedef struct fault_line {
    bool is_fault;
    bool is_repair;
    bool is_restart; /* a repair too */
    bool checks;     /* it calls a definition with a condition, so no pass without it counts */
    bool has_run;
} fault_line;

typedef struct fault_repair {
    uint32_t fault, repair;
} fault_repair;

typedef struct fault_lines {
    fault_line *at; /* by line of the scenario's own file */
    uint32_t n;     /* the last line that has a step, and one more */
    uint32_t faults_n;
    fault_repair *repairs; /* which line has ended the fault of which */
    size_t repairs_n, repairs_capacity;
} fault_lines;

/* `t` is a run of the scenario, with all its events. */
void fault_lines_find(const scenario *s, const trace *t, fault_lines *out);
void fault_lines_free(fault_lines *lines);
/* Whether the line is a repair that has ended only faults that are gone.  `is_gone` is by line.
 */
bool fault_lines_is_left_over(const fault_lines *lines, const bool *is_gone, uint32_t line);

#endif
