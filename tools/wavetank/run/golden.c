/* golden.c - traces and summaries that are kept to be compared with. */
#include "tools/wavetank/io/pack.h"
#include "tools/wavetank/io/unified_diff.h"
#include "tools/wavetank/replay/compare.h"
#include "tools/wavetank/run/jobs.h"
#include "traces/export/summary_text.h"
#include "traces/import/utf16.h"
#include <string.h>

#define SUMMARY_LINE "# A summary for wavetank run --summary --text --golden"

enum { GOLDEN_BYTES_MAX = 1 << 30 };

static trace *read_typed(const sim_text *bytes, trace_error *error)
{
    trace_reader *reader = trace_reader_new(NULL, NULL, error);
    trace_reader_feed(reader, bytes->at, bytes->len);
    return trace_reader_finish(reader);
}

/* False: out explains the difference. */
static bool agree(const sim_text *golden, const sim_text *now, bool colour, sim_text *out)
{
    trace_error error;
    trace *a = read_typed(golden, &error);
    trace *b = a ? read_typed(now, &error) : NULL;
    const compare_side was = {.name = "golden", .trace = a},
                       is = {.name = "this run", .trace = b};
    if (!b || !a->complete)
        sim_text_format(out, "  it is no whole trace: %s\n",
                        b ? "it has no footer" : error.text);
    const bool same = b && a->complete && compare_traces(&was, &is, false, colour, out);
    trace_free(a);
    trace_free(b);
    return same;
}

/* Copies the text without what editors add or remove at the ends of lines and of the file. */
static void put_trimmed(const char *text, sim_text *out)
{
    size_t end = 0;
    sim_text_put(out, "");
    for (size_t len; *text; text += len + (text[len] == '\n')) {
        size_t kept = len = strcspn(text, "\n");
        while (kept && strchr(" \t", text[kept - 1]))
            kept--;
        sim_text_add(out, text, kept);
        sim_text_char(out, '\n');
        end = kept ? out->len : end;
    }
    out->at[out->len = end] = '\0';
}

static bool summaries_agree(sim_text *golden, const sim_text *now, bool colour, sim_text *out)
{
    sim_decode_error error;
    if (!utf16_decode(golden, &error)) {
        sim_text_format(out, "  it is no summary: %s; %s\n", error.text, error.hint);
        return false;
    }
    sim_text was = {0}, is = {0};
    put_trimmed(trace_or_empty(golden->at), &was);
    /* The line by which Wavetank knows its own file may be missing. */
    const size_t mark = strlen(SUMMARY_LINE "\n");
    put_trimmed(now->at + (strncmp(was.at, now->at, mark) == 0 ? 0 : mark), &is);
    const bool differ = unified_diff((diff_side){"golden", was.at},
                                     (diff_side){"this run", is.at}, colour, out);
    sim_text_free(&was);
    sim_text_free(&is);
    return !differ;
}

/* NAME.trace.jsonl, or NAME.trace.jsonl.gz if only that exists. */
static void find_trace(sim_text *path)
{
    sim_text_put(path, ".trace.jsonl");
    sim_text packed = sim_text_formatted("%s.gz", path->at);
    if (!files_exists(path->at) && files_exists(packed.at))
        sim_text_set(path, packed.at);
    sim_text_free(&packed);
}

/* Only the first line counts, because a merge may have left conflicts in the rest. */
static bool is_golden(const sim_text *file, bool is_summary)
{
    if (is_summary) /* summaries_agree() has decoded it */
        return sim_starts_with(file->at, SUMMARY_LINE);
    trace_error error;
    const size_t len = strcspn(file->at, "\n");
    trace *t = trace_read(file->at, len + (len < file->len), &error);
    const bool is_run = t && !trace_is_recording(t);
    trace_free(t);
    return is_run;
}

/* --bless asks for the golden files of a folder to be replaced.  They come from version control,
 * so no record knows them.  Any other file in their place stays. */
static bool may_bless(const char *path, const sim_text *old, bool is_summary, files_error *error)
{
    if (!old->len || is_golden(old, is_summary))
        return true;
    *error = (files_error){.refused = true};
    (void)snprintf(error->text, sizeof error->text,
                   "--bless would overwrite %.900s, which is no golden %s", path,
                   is_summary ? "summary" : "trace");
    return false;
}

static bool write_golden(const char *path, const sim_text *bytes, bool is_packed,
                         files_error *error)
{
    sim_text packed = {0};
    if (is_packed) {
        pack_deflate(bytes->at, bytes->len, /*as_gzip=*/true, &packed);
        bytes = &packed;
    }
    const bool good = files_write(FILES_NAMED, path, bytes->at, bytes->len, error);
    sim_text_free(&packed);
    return good;
}

static bool check_file(const run_settings *s, const load_name *name, const sim_text *bytes,
                       run_result *result, files_error *error)
{
    sim_text *out = &result->report;
    const bool is_summary = s->outputs->text;
    const char *noun = is_summary ? "summary" : "trace";
    sim_text path = {0}, golden = {0}, difference = {0};
    files_join(&path, s->golden, name->short_name.at);
    if (is_summary)
        sim_text_put(&path, ".summary.txt");
    else
        find_trace(&path);
    const bool exists = files_exists(path.at);
    bool good = !exists || files_read(path.at, GOLDEN_BYTES_MAX, &golden, error);
    const bool is_packed = !is_summary && pack_is_gzip(golden.at, golden.len);
    sim_decode_error why;
    const bool is_readable = !good || !exists || is_summary || load_decode_trace(&golden, &why);
    if (!is_summary)
        owner_unstamp(path.at, &golden); /* it may be a copy of an output */
    bool same = good && exists && golden.len == bytes->len &&
                memcmp(golden.at, bytes->at, bytes->len) == 0;
    if (!is_readable)
        sim_text_format(&difference, "  it is no whole trace: %s; %s\n", why.text, why.hint);
    else if (good && exists && !same) /* --bless also renews one that only lacks newer fields */
        same = is_summary ? summaries_agree(&golden, bytes, s->colour, &difference)
                          : agree(&golden, bytes, s->colour, &difference) && !s->bless;
    if (good && !same && s->bless)
        good = may_bless(path.at, &golden, is_summary, error) &&
               write_golden(path.at, bytes, is_packed, error);
    if (good && !same) {
        good = s->bless;
        if (!good && !result->why.len)
            sim_text_format(
                &result->why,
                exists ? "the %s differs from the golden one" : "there is no golden %s", noun);
        if (exists) {
            sim_text_format(out, "%s: %s the golden %s %s\n", name->path.at,
                            s->bless ? "rewrote" : "differs from", noun, path.at);
            sim_text_put(out, difference.len ? difference.at : "");
        } else {
            sim_text_format(out, "%s: %s golden %s %s%s\n", name->path.at,
                            s->bless ? "new" : "there is no", noun, path.at,
                            s->bless ? "" : "; --bless writes it");
        }
    }
    sim_text_free(&path);
    sim_text_free(&golden);
    sim_text_free(&difference);
    return good;
}

bool golden_check(const run_settings *s, const load_name *name, const trace *t,
                  const sim_text *bytes, run_result *out, files_error *error)
{
    if (!s->outputs->text)
        return check_file(s, name, bytes, out, error);
    sim_text summary = sim_text_of(SUMMARY_LINE "\n");
    trace_summary_story(t, &summary);
    const bool good = check_file(s, name, &summary, out, error);
    sim_text_free(&summary);
    return good;
}
