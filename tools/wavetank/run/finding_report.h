/* finding_report.h - `run --report`: a run as Markdown for a library's issue tracker. */
#ifndef TOOLS_RUN_FINDING_REPORT_H
#define TOOLS_RUN_FINDING_REPORT_H
#include "tools/wavetank/run/jobs.h"

/* It needs the scenario and the command line, so outputs_write() cannot make it. */
extern const outputs_export outputs_report;

/* Writes OUT/report/NAME.md of a run that was recorded whole, and adds the path to `written`.
 * A report that a tracker would reject gets a warning. */
[[nodiscard]] bool finding_report_write(const run_settings *s, const scenario *parsed,
                                        const load_name *name, const run *ran,
                                        files_list *written, sim_text *warnings,
                                        files_error *error);
/* The same for a run whose engine took the process down.  `why` says how, and `output` is what
 * the process printed. */
[[nodiscard]] bool finding_report_write_lost(const run_settings *s, const scenario *parsed,
                                             const load_name *name, const char *why,
                                             const sim_text *output, files_list *written,
                                             sim_text *warnings, files_error *error);
/* Appends the scenario as a search would judge it, with what the command line has set. */
void finding_put_flat_text(const scenario *s, const scenario_overrides *over, sim_text *out);

#endif
