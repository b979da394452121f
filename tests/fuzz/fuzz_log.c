/* fuzz_log.c - any bytes as logs: they are refused with a reason, or they give a recording that
 * the reader accepts without a warning and that can be drawn.
 *
 * Form feeds separate the files. If the first one begins with "format", it is a format file. */
#include "traces/import/log_import.h"
#include "traces/judge.h"
#include "traces/picture/picture.h"
#include "traces/waiting/waiting.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static size_t read_span(void *self, char *to, size_t room)
{
    log_span *rest = self;
    const size_t len = rest->len < room ? rest->len : room;
    memcpy(to, rest->at, len);
    *rest = (log_span){rest->at + len, rest->len - len};
    return len;
}

static log_span next_file(log_span *rest)
{
    const char *end = memchr(rest->at, '\f', rest->len);
    const log_span file = {rest->at, end ? (size_t)(end - rest->at) : rest->len};
    const size_t used = file.len + (end != NULL);
    *rest = (log_span){rest->at + used, rest->len - used};
    return file;
}

static bool open_picture(void *text, const char *suffix, trace_sink *sink)
{
    (void)suffix;
    *sink = trace_text_sink(text);
    return true;
}

static bool close_picture(void *text)
{
    sim_text_free(text);
    return true;
}

static void check_recording(const sim_text *recording)
{
    trace_error error;
    trace_judgement judgement;
    trace_waiting why;
    trace *t = trace_read(recording->at, recording->len, &error);
    if (!t || *t->warning.text) {
        (void)fprintf(stderr, "%s%s\n", recording->at, t ? t->warning.text : error.text);
        abort();
    }
    assert(trace_judge(t, &judgement) || (t->events[judgement.found.one_seq - 1].origin &&
                                          t->events[judgement.found.other_seq - 1].origin));
    trace_ends_stuck(t, &why);
    trace_mark_violation(t);
    const trace_files pictures = {open_picture, close_picture, &(sim_text){0}};
    assert(trace_export_timeline(t, NULL, pictures));
    assert(trace_export_pictures(t, NULL, pictures));
    assert(trace_export_pictures(t, &(trace_picture_options){.summary = true}, pictures));
    trace_free(t);
}

static void import_files(log_options options, log_span rest)
{
    if (rest.len % 4 == 0)
        options.since = (log_stamp){.us = 5 * LOG_SECOND, .form = STAMP_TIME};
    if (rest.len % 8 < 2)
        options.until = (log_stamp){.us = 6 * LOG_SECOND, .form = STAMP_TIME};
    log_import *import = log_import_new(&options);
    bool taken = true;
    for (char name[] = "a.log"; taken && rest.len && *name <= 'z'; ++*name) {
        log_span file = next_file(&rest);
        taken = log_import_read(import, name, (log_source){.read = read_span, .self = &file});
    }
    if (taken && log_import_finish(import))
        check_recording(&log_import_result(import)->recording);
    else
        assert(log_import_result(import)->error);
    log_import_free(import);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static log_options built_in;
    log_span rest = {(const char *)data, size};
    if (size < strlen("format") || memcmp(data, "format", strlen("format")) != 0) {
        for (log_format *format; (format = log_format_built_in(built_in.formats_n));)
            built_in.formats[built_in.formats_n++] = format;
        import_files(built_in, rest);
        return 0;
    }
    const log_span text = next_file(&rest);
    sim_text errors = {0};
    log_format *format = log_format_read("own.format", text.at, text.len, &errors);
    assert(!format == (errors.len > 0));
    if (format)
        import_files((log_options){{format}, .formats_n = 1}, rest);
    log_format_free(format);
    sim_text_free(&errors);
    return 0;
}
