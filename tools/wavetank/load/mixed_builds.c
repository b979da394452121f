/* mixed_builds.c - see mixed_builds.h. */
#include "tools/wavetank/load/mixed_builds.h"
#include "sim/engines/outside/mixing.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "tools/wavetank/load/outside.h"
#include "traces/model/builds.h"

#include <string.h>

static const sim_engine *new_build; /* as it was before it was mixed */

int mixed_builds_use(const char *command, const char *old)
{
    if (!old)
        return CMD_OK;
    new_build = sim_engine_used();
    outside_switch(&sim_engine_native); /* the old build usually has the same name */
    const int code = outside_use_option(command, "against", old);
    if (code != CMD_OK)
        return code;
    sim_error error = {0};
    const sim_builds *pair = outside_mix(new_build, sim_engine_used(), &error);
    if (!pair)
        return cmd_mistake(error.hint, "%s: --against: these builds cannot be mixed: %s",
                           command, error.text);
    if (!outside_is_process(pair->mixed) && !os_libraries_are_separate())
        cmd_message("%s: --against: the plug-ins cannot be loaded apart here, so a shared "
                    "library that both need by one name is the new one in both",
                    command);
    sim_builds_use(pair);
    outside_switch(pair->mixed);
    return CMD_OK;
}

void mixed_builds_put_option(const char *old, sim_text *out)
{
    if (!old)
        return;
    sim_text_put(out, " --against ");
    cmd_shell_word(old, out);
}

void mixed_builds_follow_trace(const trace_header *header)
{
    if (!header->against && sim_builds_of(sim_engine_used()))
        outside_switch(new_build);
}

bool mixed_builds_of_trace(const trace_header *header, sim_text *note)
{
    const sim_builds *pair = sim_builds_of(sim_engine_used());
    if (!header->against)
        return true;
    if (!pair) {
        sim_text_format(note, "the trace also needs the old build '%s'", header->against);
        return false;
    }
    const char *here = trace_or_empty(pair->of[SIM_BUILD_OLD]->version);
    if (strcmp(here, trace_version_in(header->against)) != 0)
        sim_text_format(note,
                        "the trace's old build is '%s', this one has version %s: a difference "
                        "may come from that",
                        header->against, here);
    return true;
}
