/* settings.c - spells the settings of a run as the options that repeat it (see jobs.h). */
#include "tools/wavetank/load/waivers.h"
#include "tools/wavetank/run/jobs.h"

#include <inttypes.h>

void run_put_settings(const run_settings *s, sim_text *out)
{
    const scenario_overrides *over = &s->over;
    if (over->seed)
        sim_text_format(out, " --seed %" PRIu64, *over->seed);
    for (uint32_t i = 0; i < over->bugs_n; i++) {
        sim_text_put(out, " --bug ");
        cmd_shell_word(over->bugs[i], out);
    }
    for (uint32_t i = 0; i < over->options_n; i++) {
        check_waivers waived = 0;
        if (sim_starts_with(over->options[i], "waive=") &&
            check_waivers_add(over->options[i] + strlen("waive="), &waived, NULL)) {
            waivers_put_flags(waived, out);
            continue;
        }
        sim_text_put(out, " --option ");
        cmd_shell_word(over->options[i], out);
    }
    if (over->keep_going)
        sim_text_put(out, " --keep-going");
    if (s->features_folder) {
        sim_text_put(out, " --features ");
        cmd_shell_word(s->features_folder, out);
    }
    if (s->foreign)
        sim_text_put(out, s->foreign);
}
