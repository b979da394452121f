/* given_traces.c - see given_traces.h. */
#include "tools/wavetank/run/given_traces.h"
#include "sim/base/memory.h"
#include "tools/wavetank/load/input.h"
#include "tools/wavetank/replay/branch_run.h"

#include <string.h>

static bool would_replace(const char *out, const load_name *name)
{
    sim_text written = {0};
    outputs_path(out, "json", name->short_name.at, ".trace.jsonl", &written);
    const bool is_same = files_are_same(written.at, name->path.at);
    sim_text_free(&written);
    return is_same;
}

static void add_trace(const char *path, const run_settings *s, bool may_differ, load_list *out)
{
    int code = CMD_OK;
    const trace *t = input_keep_trace(path, &code);
    if (!t) {
        load_add_refusal(out, code, path, "it gives no scenario; standard error says why");
        return;
    }
    load_name name = {.path = sim_text_of(path),
                      .root = sim_text_of(""),
                      .file = sim_text_of(t->header.scenario),
                      .is_trace = true,
                      .failed_line = branch_run_failed_line(t)};
    outputs_name(t, path, &name.short_name);
    may_differ |= branch_run_is_of_other_version(t) || t->header.unrepeatable || !t->complete;
    if (may_differ && s->out && would_replace(s->out, &name))
        sim_text_put(&name.short_name, "@again");
    load_list_add(out, &name);
}

void run_find_inputs(char **paths, int n, const run_settings *s, bool may_differ,
                     load_list *out)
{
    for (int i = 0; i < n; i++) {
        if (input_is_trace(paths[i]))
            add_trace(paths[i], s, may_differ, out);
        else
            load_find_overridden(&paths[i], 1, &s->over, out);
    }
}
