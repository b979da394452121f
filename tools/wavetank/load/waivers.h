/* waivers.h - `--waive ID` on the command line, and `wavetank help ID`. */
#ifndef TOOLS_LOAD_WAIVERS_H
#define TOOLS_LOAD_WAIVERS_H
#include "sim/checker/waivers.h"
#include "tools/wavetank/cli/cmd.h"

#define WAIVE_OPTION                                                                           \
    {"waive", 0, "ID", "go on past this broken rule (help waiver); repeatable",                \
     .repeats = CMD_REPEATABLE}

/* Takes them from the command line.  False: one cannot be waived, and that was reported. */
bool waivers_given(const char *command, const cmd_args *args, int option, check_waivers *out);
check_waivers waivers_all(void);
/* Appends " --waive ID" for each. */
void waivers_put_flags(check_waivers waived, sim_text *out);
/* Appends "waive=ID ID" for the options of a scenario_overrides. */
void waivers_put_override(check_waivers waived, sim_text *out);
/* Appends the help for the rule with this ID.  False: there is no such rule. */
bool waivers_explain(const char *id, sim_text *out);

#endif
