/* report.c - the result, the report and the trace of a test in C. */
#include "sim/base/hash.h"
#include "sim/base/shell.h"
#include "sim/os/os.h"
#include "tools/c_tests/inner.h"
#include "tools/wavetank/io/write.h"
#include "traces/causes/opening.h"
#include "traces/waiting/waiting.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TRACES_MAX = 1 << 16 }; /* later ones can replace each other */

void c_test_print(const char *text)
{
    if (!text || !*text)
        return;
    sim_text plain = {0};
    sim_text_plain(&plain, text, strlen(text));
    (void)fflush(stdout);
    (void)fwrite(plain.at, 1, plain.len, stderr);
    sim_text_free(&plain);
}

/* ---- results ----------------------------------------------------------------------------- */

wavetank_result c_test_result(wavetank_verdict verdict, uint32_t line, const char *format, ...)
{
    assert(verdict != WAVETANK_PASSED);
    sim_text raw = sim_text_of(verdict == WAVETANK_NOT_APPLICABLE ? "not applicable: " : "");
    SIM_TEXT_FORMAT_REST(&raw, format);
    sim_text why = sim_text_of("");
    sim_text_plain(&why, raw.at, raw.len);
    const size_t len = sim_text_fitting(why.at, strcspn(why.at, "\n"), WAVETANK_WHY_BYTES - 1);
    wavetank_result result = {.verdict = verdict, .line = line};
    memcpy(result.why, why.at, len);
    sim_text_free(&raw);
    sim_text_free(&why);
    return result;
}

wavetank_result c_test_result_of_error(wavetank_verdict verdict, const sim_error *error)
{
    return c_test_result(verdict, 0, "%s%s%s", error->text, *error->hint ? "; " : "",
                         error->hint);
}

wavetank_result c_test_result_of_run(const run *ran)
{
    scenario_outcome brief = ran->outcome; /* the facts of a violation are in the report */
    if (brief.result == SCENARIO_PASSED)
        return (wavetank_result){.verdict = WAVETANK_PASSED};
    if (brief.result == SCENARIO_VIOLATION)
        brief.where.text = brief.headline;
    sim_text why = {0};
    run_why(&brief, &why);
    const wavetank_result result =
        c_test_result(run_ending_of(&brief) == RUN_END_NOT_APPLICABLE ? WAVETANK_NOT_APPLICABLE
                                                                      : WAVETANK_FAILED,
                      brief.line, "%s", why.at);
    sim_text_free(&why);
    return result;
}

/* ---- traces ------------------------------------------------------------------------------ */

/* The hashes of the paths that were given out, up to a zero.  Check runs each test in a child,
 * and all rounds of a loop test have one name, so the table is shared before main() begins. */
static uint64_t *used_paths;

__attribute__((constructor)) static void share_used_paths(void)
{
    used_paths = os_shared_memory(TRACES_MAX * sizeof *used_paths);
}

static bool take_path(const sim_text *path)
{
    const uint64_t hash = sim_hash_bytes(0, path->at, path->len) | 1;
    for (size_t i = 0; used_paths && i < TRACES_MAX; i++) {
        if (used_paths[i] == hash)
            return false;
        if (!used_paths[i]) {
            used_paths[i] = hash;
            break;
        }
    }
    return true;
}

void c_test_trace_path(const char *name, sim_text *out)
{
    assert(!out->len);
    sim_text_format(out, "out/json/%s.trace.jsonl", name);
    for (unsigned n = 2; !take_path(out); n++) {
        sim_text_clear(out);
        sim_text_format(out, "out/json/%s.%u.trace.jsonl", name, n);
    }
}

bool c_test_write_trace(const char *path, const sim_text *bytes, sim_text *report)
{
    files_error error;
    /* Any other path is one that the test has named. */
    const bool is_usual = sim_starts_with(path, FILES_OUT "/");
    const bool is_written = files_write(is_usual ? files_below(FILES_OUT) : FILES_NAMED, path,
                                        bytes->at, bytes->len, &error);
    files_say_moved(report);
    if (!is_written)
        sim_text_format(report, "wavetank: no trace: %s\n", error.text);
    return is_written;
}

/* ---- reports ----------------------------------------------------------------------------- */

const char *c_test_program(void)
{
    const char *named = getenv("WAVETANK");
    return named && *named ? named : "wavetank";
}

static void add_command(const char *what, const char *command, const char *word, sim_text *out)
{
    sim_text_format(out, "\n  %-18s ", what);
    sim_shell_word(c_test_program(), out);
    sim_text_format(out, " %s ", command);
    sim_shell_word(word, out);
}

void c_test_report(const run *ran, const char *trace_path, sim_text *out)
{
    (ran->trace->header.source[0].len ? run_report_short : run_report)(ran, false, out);
    if (!trace_path)
        return;
    const uint64_t seq = trace_opening_seq(ran->trace, run_failing_seq(ran));
    sim_text_put(out, "\nWhat next");
    add_command("show the state", "replay", trace_path, out);
    sim_text_format(out, " --at %" PRIu64, seq);
    add_command("open the debugger", "replay --step", trace_path, out);
    sim_text_format(out, " --at %" PRIu64, seq);
    add_command("as a diagram", "render --text", trace_path, out);
    add_command("draw it", "render", trace_path, out);
    add_command("notation", "help", "notation", out);
    sim_text_put(out, "\n\n");
}
