/* cmd_merge.c - `wavetank merge`: what several servers recorded becomes one recording. */
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/import/named_recording.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/cli/ticker.h"
#include "traces/merge.h"
#include <inttypes.h>
#include <stdlib.h>

enum { OUT, QUIET };

static const cmd_option options[] = {
    [OUT] = {"out", 'o', "FILE", "the recording (default: out/merged.trace.jsonl)"},
    [QUIET] = {"quiet", 'q', NULL, "do not print the path, or what the recordings lack"},
    {0},
};

static void print_count(uint64_t n, const char *one, const char *many)
{
    if (n)
        printf("  %" PRIu64 " %s\n", n, n == 1 ? one : many);
}

static void print_result(const char *path, const merge_result *r)
{
    printf("%s: %" PRIu64 " event%s of %" PRIu32 " server%s\n", path, r->events,
           sim_plural(r->events), r->servers, sim_plural(r->servers));
    print_count(r->lost, "message never arrived", "messages never arrived");
    print_count(r->doubled, "message arrived once more", "messages arrived once more");
    print_count(r->cut, "line was cut by a crash, and is left out",
                "lines were cut by crashes, and are left out");
    print_count(r->unsent, "message arrived that nobody recorded as sent, and is left out",
                "messages arrived that nobody recorded as sent, and are left out");
}

static int merge(const merge_file *files, uint32_t n, files_origin origin, const char *path,
                 bool quiet)
{
    merge_result result = {0};
    sim_text whole = {0};
    files_error error;
    ticker_start("merging into", path, &result.percent);
    const bool merged = trace_merge(files, n, trace_text_sink(&whole), &result);
    ticker_stop();
    const bool is_written = merged && files_write(origin, path, whole.at, whole.len, &error);
    sim_text_free(&whole);
    load_print_trace_warning(files[result.warning_file].path, &result.warning);
    if (!merged)
        return load_print_trace_error(files[result.file].path, &result.error);
    if (!is_written)
        return cmd_write_failed(&error);
    if (!quiet)
        print_result(path, &result);
    return CMD_OK;
}

static int action(const cmd_args *args)
{
    const uint32_t n = (uint32_t)args->rest_n;
    const char *out = args->value[OUT] ? args->value[OUT] : "out/merged.trace.jsonl";
    for (uint32_t i = 0; i < n; i++)
        if (files_are_same(out, args->rest[i]))
            return cmd_mistake("give the result a name of its own",
                               "merge: %s is one of the recordings, and would be lost", out);
    if (!n)
        return cmd_mistake("for example: wavetank merge n1.jsonl n2.jsonl n3.jsonl",
                           "merge: name the recordings of all servers");
    int code = named_recording_check(args->value[OUT]);
    sim_text *bytes = sim_alloc(n * sizeof *bytes);
    merge_file *files = sim_alloc(n * sizeof *files);
    for (uint32_t i = 0; i < n && code == CMD_OK; i++)
        if (load_trace_bytes(args->rest[i], &bytes[i], &code))
            files[i] = (merge_file){args->rest[i], bytes[i].at, bytes[i].len};
    if (code == CMD_OK)
        code = merge(files, n, files_named_or_below(args->value[OUT], FILES_OUT), out,
                     args->value[QUIET] != NULL);
    for (uint32_t i = 0; i < n; i++)
        sim_text_free(&bytes[i]);
    free(bytes);
    free(files);
    return code;
}

const cmd cmd_merge = {
    .name = "merge",
    .summary = "combine the recordings of several servers",
    .usage = "[OPTIONS] RECORDING…",
    .text =
        "Combines the recordings of a cluster's servers into one, for check, render, replay "
        "--step and page. Each server's events keep their order, and a message is sent before "
        "it arrives, even if the clocks differ.\n\n"
        "Messages that never arrived are shown as lost, and those that arrived twice as "
        "duplicated. It reports what the recordings lack.",
    .examples = "wavetank merge n1.jsonl n2.jsonl n3.jsonl\tinto out/merged.trace.jsonl\n"
                "wavetank check out/merged.trace.jsonl\tjudge it\n",
    .options = options,
    .action = action,
};
