/* cmd_merge.c - `wavetank merge`: what several servers recorded becomes one recording. */
#include "sim/base/memory.h"
#include "tools/cmd.h"
#include "tools/load.h"
#include "tools/ticker.h"
#include "traces/merge.h"
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

enum { OUT, QUIET };

static const cmd_option options[] = {
    [OUT] = {"out", 'o', "FILE", "the recording (default: out/merged.trace.jsonl)"},
    [QUIET] = {"quiet", 'q', NULL, "do not print where it is, and what it lacks"},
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

static bool is_same_file(const char *a, const char *b)
{
    struct stat one, other;
    return stat(a, &one) == 0 && stat(b, &other) == 0 && one.st_dev == other.st_dev &&
           one.st_ino == other.st_ino;
}

/* The result is written beside its place, and replaces an old one only when it is whole. A
 * device or a link is written through, at the end. */
static int merge(const merge_file *files, uint32_t n, const char *path, bool quiet)
{
    struct stat status;
    const bool through = lstat(path, &status) == 0 && !S_ISREG(status.st_mode);
    sim_text part = {0}, whole = {0};
    files_stream stream = {0};
    merge_result result = {0};
    int code = CMD_OK;
    sim_text_format(&part, "%s.part", path);
    bool merged = true, written = through || files_stream_open(&stream, part.at);
    if (written) {
        ticker_start("merging into", path, &result.percent);
        merged = trace_merge(
            files, n, through ? trace_text_sink(&whole) : files_stream_sink(&stream), &result);
        ticker_stop();
        written = through ? merged && files_write(path, whole.at, whole.len, &stream.error)
                          : files_stream_close(&stream);
        load_print_trace_warning(files[result.warning_file].path, &result.warning);
    }
    if (!merged) {
        code = load_print_trace_error(files[result.file].path, &result.error);
    } else if (!written) {
        code = cmd_system_failed(stream.error.text);
    } else if (!through && rename(part.at, path) != 0) {
        cmd_message("cannot write %s: %s", path, strerror(errno));
        code = CMD_SYSTEM;
    } else if (!quiet) {
        print_result(path, &result);
    }
    if (code != CMD_OK && !through)
        remove(part.at);
    sim_text_free(&part);
    sim_text_free(&whole);
    return code;
}

static int action(const cmd_args *args)
{
    const uint32_t n = (uint32_t)args->rest_n;
    const char *out = args->value[OUT] ? args->value[OUT] : "out/merged.trace.jsonl";
    int code = CMD_OK;
    for (uint32_t i = 0; i < n; i++)
        if (is_same_file(out, args->rest[i]))
            return cmd_mistake("give the result a name of its own",
                               "merge: %s is one of the recordings, and would be lost", out);
    if (!n)
        return cmd_mistake("for example: wavetank merge n1.jsonl n2.jsonl n3.jsonl",
                           "merge: name the recordings of all servers");
    sim_text *bytes = sim_alloc(n * sizeof *bytes);
    merge_file *files = sim_alloc(n * sizeof *files);
    for (uint32_t i = 0; i < n && code == CMD_OK; i++)
        if (load_trace_bytes(args->rest[i], &bytes[i], &code))
            files[i] = (merge_file){args->rest[i], bytes[i].at, bytes[i].len};
    if (code == CMD_OK)
        code = merge(files, n, out, args->value[QUIET] != NULL);
    for (uint32_t i = 0; i < n; i++)
        sim_text_free(&bytes[i]);
    free(bytes);
    free(files);
    return code;
}

const cmd cmd_merge = {
    .name = "merge",
    .summary = "put together what several servers have recorded",
    .usage = "[OPTIONS] RECORDING…",
    .text =
        "Each server of a cluster writes down what it does, in a file of its own. These become "
        "one recording, which check, render, replay --step and page take. Each server's events "
        "keep their order, and a message is sent before it arrives, also where clocks "
        "differ.\n\n"
        "Messages that never arrived are shown as lost, those that came twice as doubled. What "
        "the recordings lack is said.",
    .examples = "wavetank merge n1.jsonl n2.jsonl n3.jsonl\tinto out/merged.trace.jsonl\n"
                "wavetank check out/merged.trace.jsonl\tjudge it\n",
    .options = options,
    .action = action,
};
