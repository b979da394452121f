/* import_run.c - reads the options and the logs, writes the recording, prints the report. */
#include "tools/wavetank/import/import_run.h"

#include "tools/wavetank/cli/ticker.h"
#include "tools/wavetank/import/import_summary.h"
#include "tools/wavetank/import/log_files.h"
#include "tools/wavetank/import/named_recording.h"
#include "tools/wavetank/io/fit.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/shared_trace.h"
#include "traces/model/server_logs/origin.h"

#include <stdio.h>
#include <time.h>

static int64_t cpu_us(void)
{
    struct timespec now = {0};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return now.tv_sec * LOG_SECOND + now.tv_nsec / 1000;
}

static void print_formats(void)
{
    log_format *format;
    sim_text text = sim_text_of("\nBuilt-in formats\n");
    for (uint32_t i = 0; (format = log_format_built_in(i)); i++) {
        sim_text_format(&text, "  %-10s %s\n", format->name, format->about);
        log_format_free(format);
    }
    fit_print(text.at, stderr);
    sim_text_free(&text);
}

static int read_format_file(const char *path, log_options *options)
{
    sim_text bytes = {0}, errors = {0};
    files_error error = {0};
    int code = CMD_USAGE;
    if (!files_exists(path)) {
        cmd_mistake(NULL, "import: '%s' is neither a format file nor a built-in format", path);
        print_formats();
    } else if (!files_read(path, LOG_FORMAT_BYTES_MAX, &bytes, &error)) {
        code = error.too_large ? cmd_mistake(NULL, "%s", error.text)
                               : cmd_system_failed(error.text);
    } else if ((options->formats[0] = log_format_read(path, bytes.at, bytes.len, &errors))) {
        options->formats_n = 1;
        code = CMD_OK;
    } else {
        cmd_print_plain();
        (void)fputs(errors.at, stderr);
    }
    sim_text_free(&bytes);
    sim_text_free(&errors);
    return code;
}

static int load_formats(const char *wanted, log_options *options)
{
    log_format *format;
    for (uint32_t i = 0; (format = log_format_built_in(i)); i++) {
        if (!wanted || strcmp(wanted, format->name) == 0)
            options->formats[options->formats_n++] = format;
        else
            log_format_free(format);
    }
    return options->formats_n ? CMD_OK : read_format_file(wanted, options);
}

static int read_options(const cmd_args *args, const char **servers, log_options *options)
{
    static const char times[] =
        "write 2025-03-01, '2025-03-01 02:30', 2025-03-01T02:30:15+01:00 or 02:30";
    const char *since = args->value[IMPORT_SINCE], *until = args->value[IMPORT_UNTIL];
    const char *zone = args->value[IMPORT_ZONE];
    uint64_t year = 0;
    if (since && !log_stamp_read(since, false, &options->since))
        return cmd_mistake(times, "--since: '%s' is not a time", since);
    if (until && !log_stamp_read(until, true, &options->until))
        return cmd_mistake(times, "--until: '%s' is not a time", until);
    if (zone && !log_zone_read((log_span){zone, strlen(zone)}, &options->zone_minutes))
        return cmd_mistake("write UTC, +02:00 or -0800", "--zone: '%s' is not an offset", zone);
    if (args->value[IMPORT_YEAR] &&
        !cmd_number("year", args->value[IMPORT_YEAR], 2000, 2100, &year))
        return CMD_USAGE;
    options->has_zone = zone != NULL;
    options->group = args->value[IMPORT_GROUP];
    options->server_field = args->value[IMPORT_SERVER_FIELD];
    options->year = (int)year;
    options->servers = servers;
    options->servers_n = cmd_values(args, IMPORT_SERVER, servers);
    for (uint32_t i = 0; i < options->servers_n; i++)
        if (*servers[i] == '=' || !strchr(servers[i], '='))
            return cmd_mistake("for example: --server s1=10.0.0.1:8300,s1.log",
                               "--server: '%s' does not begin with NAME=", servers[i]);
    return load_formats(args->value[IMPORT_FORMAT], options);
}

static int print_refusal(const log_result *result)
{
    sim_text text = {0};
    cmd_print_plain();
    cmd_mistake(result->hint, "import: %s", result->error);
    import_put_samples(result, NULL, false, &text);
    import_put_warnings(result, false, &text);
    fit_print(trace_or_empty(text.at), stderr);
    if (result->no_raft_line)
        print_formats();
    sim_text_free(&text);
    return CMD_USAGE;
}

/* The folder that holds all cited files, with its final slash, or NULL. */
static const char *common_folder(trace *t)
{
    const char *first = t->events[0].origin->source;
    size_t len = strlen(first);
    for (const trace_event *e = t->events; len && e < t->events + t->events_n; e++)
        while (len && (first[len - 1] != '/' || strncmp(first, e->origin->source, len) != 0))
            len--;
    return len ? sim_arena_text(&t->arena, first, len) : NULL;
}

/* This breaks no invariant that `check` can judge, but it can split the cluster. */
static void warn_of_nonvoters(log_import *import, const import_summary *s)
{
    for (size_t i = 0; i < s->diagnoses.n; i++) {
        const trace_diagnosis *d = &s->diagnoses.at[i];
        if (d->cause != TRACE_CAUSE_NONVOTER || !d->evidence[1])
            continue;
        sim_text list = {0}, election = {0};
        trace_origin_text(s->t, d->evidence[0]->origin, &list);
        trace_origin_text(s->t, d->evidence[1]->origin, &election);
        log_warn(import, "%s is no voter by its own list (%s), but became leader (%s).",
                 s->t->names[d->server], list.at, election.at);
        sim_text_free(&list);
        sim_text_free(&election);
    }
}

static void print_report(const cmd_args *args, log_import *import,
                         const import_summary *summary)
{
    const log_result *result = log_import_result(import);
    warn_of_nonvoters(import, summary);
    sim_text text = {0};
    if (args->value[IMPORT_JSON]) {
        import_print_json(summary);
    } else if (args->value[IMPORT_QUIET]) {
        import_put_warnings(result, false, &text);
        fit_print(trace_or_empty(text.at), stderr);
    } else {
        import_put_report(summary, args->value[IMPORT_ALL] != NULL, cmd_colour(stdout), &text);
        fit_print(text.at, stdout);
    }
    sim_text_free(&text);
}

/* A shortened list of leaders would hide a split brain, and no list shows a double vote. */
static void warn_of_contradiction(log_import *import, const import_summary *s)
{
    const trace *t = s->t;
    if (!s->conflict.invariant)
        return;
    sim_text places = {0};
    trace_origin_text(t, t->events[s->conflict.one_seq - 1].origin, &places);
    sim_text_put(&places, " and ");
    trace_origin_text(t, t->events[s->conflict.other_seq - 1].origin, &places);
    log_warn(import, "Two lines conflict (%s): %s, and %s. Run `check` for the verdict.",
             places.at, s->conflict.one, s->conflict.other);
    sim_text_free(&places);
}

/* The report is made from the recording, so it agrees with `check` and the timeline. */
static int write_recording(const cmd_args *args, log_import *import, const files_list *logs,
                           const char *path)
{
    const log_result *result = log_import_result(import);
    const sim_text *bytes = &result->recording;
    trace_error error = {0};
    files_error failure;
    if (bytes->len > LOAD_TRACE_BYTES_MAX)
        return cmd_mistake("select a period with --since and --until",
                           "import: the recording would exceed the limit of 1 GiB");
    ticker_start("writing", path, NULL);
    trace_reader *reader = trace_reader_new(NULL, NULL, &error);
    trace_reader_feed(reader, bytes->at, bytes->len);
    trace *t = trace_reader_finish(reader);
    import_summary summary = {0};
    if (t) {
        const bool is_for_people = !args->value[IMPORT_JSON] && !args->value[IMPORT_QUIET];
        summary = import_summarize(result, t, is_for_people ? common_folder(t) : NULL);
        warn_of_contradiction(import, &summary);
        log_import_record_answer(import, summary.answer.at);
    }
    const files_origin origin = files_named_or_below(args->value[IMPORT_OUT], FILES_OUT);
    sim_text shared = {0};
    if (shared_trace_write(bytes, &(shared_logs){logs, t ? t->source_folder : NULL}, &shared))
        bytes = &shared;
    const bool written = files_write(origin, path, bytes->at, bytes->len, &failure);
    sim_text_free(&shared);
    ticker_stop();
    int code = CMD_OK;
    summary.path = written ? path : NULL;
    if (t)
        print_report(args, import, &summary);
    import_summary_free(&summary);
    if (!written) {
        (void)fflush(stdout); /* the error comes last, where it is seen */
        code = cmd_write_failed(&failure);
    } else if (!t) {
        code = load_print_trace_error(path, &error);
    }
    trace_free(t);
    return code;
}

static int import_logs(const cmd_args *args, const log_options *options, const files_list *logs,
                       const char *out)
{
    log_import *import = log_import_new(options);
    volatile int percent = 0;
    ticker_start("reading", "the logs", files_list_has(logs, "-") ? NULL : &percent);
    const bool done = log_files_read(args, logs, import, &percent) && log_import_finish(import);
    ticker_stop();
    const int code = done ? write_recording(args, import, logs, out)
                          : print_refusal(log_import_result(import));
    log_import_free(import);
    return code;
}

int import_run(const cmd_args *args)
{
    const char *out = args->value[IMPORT_OUT] ? args->value[IMPORT_OUT] : IMPORT_DEFAULT_OUT;
    const char *servers[CMD_GIVEN_MAX];
    log_options options = {.cpu_us = cpu_us};
    files_list logs = {0};
    int code = read_options(args, servers, &options);
    if (code == CMD_OK)
        code = named_recording_check(args->value[IMPORT_OUT]);
    if (code == CMD_OK)
        code = log_files_find(args, args->value[IMPORT_FORMAT], out, &logs);
    if (code == CMD_OK)
        code = import_logs(args, &options, &logs, out);
    for (uint32_t i = 0; i < options.formats_n; i++)
        log_format_free(options.formats[i]);
    files_list_free(&logs);
    return code;
}
