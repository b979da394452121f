/* cmd_replay.c - `wavetank replay`: run a trace again, look at a moment, step through. */
#include "scenarios/lang/roles.h"
#include "tools/wavetank/load/bugs.h"
#include "tools/wavetank/io/fit.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/mixed_builds.h"
#include "tools/wavetank/load/outside.h"
#include "tools/wavetank/replay/branch_run.h"
#include "tools/wavetank/replay/compare.h"
#include "tools/wavetank/replay/debugger.h"
#include "tools/wavetank/replay/event_place.h"
#include "tools/wavetank/replay/run_limit.h"
#include "tools/wavetank/replay/source_session.h"
#include "tools/wavetank/cli/ticker.h"
#include "traces/model/server_logs/origin.h"
#include "traces/text/library_text.h"
#include "traces/text/notation.h"
#include "traces/waiting/waiting.h"
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum { AT, STEP, DEBUG, SEED, BUG, HIDE_BUG, FEATURES, AGAINST, ENGINE };
enum { LAST_EVENTS = 10 };

static const cmd_option options[] = {
    [AT] = {"at", 'a', "EVENT",
            "print the state right after this event, or at a time such as 2.2s; with --step "
            "or --debug: start there"},
    [STEP] = {"step", 's', NULL, "step through it"},
    [DEBUG] = {"debug", 0, NULL,
               "open gdb, Delve or pdb in the engine's call that made the event of --at "
               "(default: the faulty step, or else the last call before the failure)"},
    [SEED] = {"seed", 0, "N", "for a scenario: use this seed instead of its own"},
    [BUG] = {"bug", 0, "NAME",
             "for a scenario: plant this bug in addition to its own; may be given several "
             "times",
             .repeats = CMD_REPEATABLE},
    [HIDE_BUG] = {"hide-bug", 0, NULL,
                  "with --step or --at: hide the names of planted bugs, for exercises; the "
                  "trace and saved branches still have them"},
    [FEATURES] = {"features", 0, "DIR",
                  "the folder of features (default: located automatically)"},
    [AGAINST] = MIXED_BUILDS_OPTION,
    OUTSIDE_OPTIONS(ENGINE),
    {0},
};

/* What is replayed: a trace, from a file or from a run in memory. */
typedef struct subject {
    const char *path;
    trace *trace;
    bool repeats;          /* the run in memory is made twice, as `run` would */
    run_judgment judgment; /* of that run */
    const trace *stored;   /* that the run repeats; or NULL */
} subject;

/* awaited: as in run_options. */
static int run_in_memory(load *l, const load_name *name, const scenario_overrides *over,
                         const char *awaited, subject *s)
{
    run ran;
    sim_arena arena = {0};
    run_options wanted = {
        .over = *over, .awaited = awaited, .record = TRACE_TYPED, .stop = &cmd_interrupted};
    sim_text refusal = {0};
    int code = CMD_OK;
    cmd_catch_interrupt();
    load_run_names(l, name, &arena, &wanted);
    const bool has_run =
        s->stored
            ? run_up_to(run_limit_of_trace(s->stored), l->scenario, &wanted, &l->diags, &ran)
            : run_if_it_fits(l->scenario, &wanted, &l->diags, &ran, &refusal);
    if (refusal.len) {
        fprintf(stderr, "wavetank: %s: %s", s->path, refusal.at);
        code = CMD_USAGE;
    } else if (!has_run) {
        code = load_print_mistakes(l);
    } else {
        if (s->repeats && ran.judgment.passed &&
            run_must_repeat(scenario_config(l->scenario)->engine))
            (void)run_repeat(l->scenario, &wanted, NULL, &ran);
        if (ran.judgment.ending == RUN_END_STOPPED && cmd_interrupted)
            code = CMD_INTERRUPTED;
        s->judgment = ran.judgment;
        s->trace = ran.trace;
        ran.trace = NULL;
        run_free(&ran);
    }
    sim_text_free(&refusal);
    sim_arena_free(&arena);
    return code;
}

static int open_scenario(subject *s, const cmd_args *args)
{
    uint64_t seed = 0;
    bugs_list bugs;
    if ((args->value[SEED] && !cmd_number("seed", args->value[SEED], 0, UINT64_MAX, &seed)) ||
        !bugs_given("replay", args, BUG, &bugs))
        return CMD_USAGE;
    const scenario_overrides over = {
        .seed = args->value[SEED] ? &seed : NULL, .bugs = bugs.names, .bugs_n = bugs.n};
    files_error error;
    feature_registry *features = load_registry_on_demand(args->value[FEATURES], NULL, &error);
    load_name name;
    if (!load_name_of(&name, s->path, s->path, &error))
        return cmd_system_failed(error.text);
    load l;
    int code;
    if (!load_scenario(&l, s->path, features))
        code = load_print_mistakes(&l);
    else if (scenario_uses_builds(l.scenario) && !args->value[AGAINST])
        code = cmd_mistake("give both builds: --engine NEW --against OLD",
                           "%s: " SCENARIO_NEEDS_BUILDS, s->path);
    else
        code = run_in_memory(&l, &name, &over, NULL, s);
    load_free(&l);
    load_name_free(&name);
    if (features)
        feature_registry_free(features);
    return code;
}

static uint64_t write_trace(void *args, sim_text *out)
{
    sim_text path = load_locate(((const cmd_args *)args)->rest[0]);
    subject s = {.path = path.at};
    const int code = open_scenario(&s, args);
    if (code == CMD_OK)
        trace_write_run(s.trace, trace_text_sink(out));
    trace_free(s.trace);
    sim_text_free(&path);
    return (uint64_t)code;
}

/* This run must neither damage a plug-in nor reach the breakpoints of an attached debugger. */
static int open_scenario_apart(subject *s, cmd_args args)
{
    sim_text text = {0};
    trace_error error;
    const int code = (int)source_session_isolate(write_trace, &args, CMD_OK, &text);
    s->trace = code == CMD_OK && text.len ? trace_read(text.at, text.len, &error) : NULL;
    sim_text_free(&text);
    if (code == CMD_OK && !s->trace)
        return cmd_mistake("`wavetank run` says how", "%s: the run has ended its process",
                           s->path);
    return code;
}

static int open_subject(subject *s, const cmd_args *args)
{
    int code = CMD_OK;
    if (load_is_scenario(s->path)) {
        code = args->value[DEBUG] ? open_scenario_apart(s, *args) : open_scenario(s, args);
    } else if (args->value[SEED] || args->value[BUG]) {
        code = cmd_mistake("a trace is replayed with the seed and the bugs that stand in it",
                           "replay: --%s goes with a scenario",
                           args->value[SEED] ? "seed" : "bug");
    } else {
        s->trace = load_typed_trace(s->path, &code);
    }
    return code;
}

/* ---- running it again ------------------------------------------------------------------- */

static void say_same(const subject *s, const trace *again)
{
    if (s->trace->complete)
        printf("%s: the same again: %" PRIu64 " event%s, %s, digest %016" PRIx64 "\n", s->path,
               s->trace->events_n, sim_plural(s->trace->events_n), again->footer.result,
               s->trace->footer.digest);
    else
        printf("%s: the same as far as it goes: %" PRIu64 " event%s\n", s->path,
               s->trace->events_n, sim_plural(s->trace->events_n));
}

/* Headers of old traces leave it to the scenario's text which bugs are planted. */
static bool header_is_older(const subject *s, const subject *again)
{
    return s->trace->header.bugs_n == 0 && again->trace->header.bugs_n > 0;
}

static int compare(const subject *s, const subject *again)
{
    compare_side a = {"the trace", s->trace};
    compare_side b = {"this run", again->trace};
    sim_text out = {0};
    ticker_start("comparing", s->path, NULL);
    bool same = compare_traces(&a, &b, header_is_older(s, again), cmd_colour(stdout), &out);
    ticker_stop();
    if (!same) {
        branch_run_put_versions(s->trace, &out);
        if (branch_run_is_of_other_version(s->trace))
            sim_text_put(&out, "  = --at and --step still show the stored run\n");
        printf("%s: %s", s->path, out.at);
    } else if (again->judgment.course == RUN_COURSE_DIFFERS) {
        printf("%s: the engine is not deterministic: %s\n", s->path,
               run_course_reason(again->judgment.course));
        same = false;
    } else {
        say_same(s, again->trace);
        sim_text_clear(&out);
        run_judgment_put_caveats(&again->judgment, &out);
        if (out.len)
            printf("  passed, but %s\n", out.at);
        else if (again->judgment.not_applicable)
            printf("  not applicable: %s\n", again->trace->footer.why);
    }
    sim_text_free(&out);
    return same ? CMD_OK : CMD_FAILED;
}

static bool has_builds_of(const subject *s)
{
    sim_text note = {0};
    const bool has_them = mixed_builds_of_trace(&s->trace->header, &note);
    if (!has_them)
        cmd_mistake("give both builds: --engine NEW --against OLD; --at and --step work without",
                    "%s: %s", s->path, note.at);
    else if (note.len)
        cmd_message("%s: %s", s->path, note.at);
    sim_text_free(&note);
    return has_them;
}

static int run_again(const subject *s)
{
    const trace_header *header = &s->trace->header;
    if (header->source_n == 0)
        return cmd_mistake("--at and --step work without it",
                           "%s holds no scenario, so it cannot be run again", s->path);
    const bool other_version = branch_run_is_of_other_version(s->trace);
    if (other_version)
        cmd_message("%s was written by version %s, this is %s: the digest and explanatory "
                    "wording are not compared",
                    s->path, header->program, TRACE_PROGRAM_VERSION);
    if (header->unrepeatable)
        cmd_message(
            "%s was made with an engine that is not deterministic: a difference may come "
            "from that",
            s->path);
    if (!s->trace->complete)
        cmd_message("%s was cut short: it has no footer; what is there is compared", s->path);
    if (!has_builds_of(s) || !outside_of_trace(s->path, header) ||
        !bugs_of_trace(s->path, header))
        return CMD_USAGE;
    const scenario_overrides over = branch_run_overrides(s->trace);
    load l;
    load_name name = {0};
    sim_text_put(&name.file, header->scenario);
    sim_text_put(&name.path, header->scenario);
    subject again = {.path = s->path, .stored = s->trace, .repeats = s->trace->complete};
    int code =
        load_from_header(&l, header)
            ? run_in_memory(&l, &name, &over, other_version ? s->trace->violated : NULL, &again)
            : load_print_mistakes(&l);
    if (code == CMD_OK)
        code = compare(s, &again);
    trace_free(again.trace);
    load_free(&l);
    load_name_free(&name);
    return code;
}

/* ---- looking --------------------------------------------------------------------------- */

/* The report of a failure is about steps.  Any event has its own lines in full. */
static void add_library_text(const trace *t, uint64_t seq, sim_text *out)
{
    const trace_event *e = &t->events[seq - 1];
    if (trace_is_failure(e) || (seq == t->events_n && t->complete && *t->footer.why))
        trace_guilty_output(t, e, NULL, cmd_colour(stdout), out);
    if (!e->library)
        return;
    sim_text_format(
        out, "\nWhat the library printed (|) and reported (=) in event %" PRIu64 "\n", seq);
    trace_library_lines(e, "  ", TRACE_ALL_LINES, out);
}

static int show_moment(const subject *s, uint64_t seq, bool hide_bug)
{
    const trace_header *h = &s->trace->header;
    sim_text out = sim_text_formatted("%s\n", *h->title ? h->title : h->scenario);
    if (!hide_bug)
        trace_planted_bugs(h, &out);
    if (seq)
        trace_failure_report(s->trace, &s->trace->events[seq - 1], cmd_colour(stdout), &out);
    /* The report of a failed bound sends its reader to the beginning of the outage. */
    const uint64_t failure = s->trace->first_failure;
    trace_waiting why = {0};
    if (seq && seq < failure && trace_replay_seq(s->trace, failure) == seq &&
        trace_why_it_fails(s->trace, failure, &why))
        trace_waiting_print(&why, cmd_colour(stdout), &out);
    if (seq)
        add_library_text(s->trace, seq, &out);
    if (seq && s->trace->events[seq - 1].origin) {
        sim_text_put(&out, "recorded at ");
        trace_origin_quote(s->trace, s->trace->events[seq - 1].origin, &out);
        sim_text_char(&out, '\n');
    }
    trace_moment(s->trace, seq, LAST_EVENTS, cmd_colour(stdout), &out);
    if (hide_bug)
        bugs_hide(h, &out);
    fit_print(out.at, stdout);
    sim_text_free(&out);
    return CMD_OK;
}

static bool read_at(const trace *t, const char *text, uint64_t *seq)
{
    event_place at;
    if (event_place_parse(text, &at) && event_place_exists(t, at)) {
        *seq = event_place_last(t, at);
        return true;
    }
    sim_text times = {0};
    event_place_put_times(t, &times);
    cmd_message("--at wants a whole number from 0 to %" PRIu64 ", or %s, not '%s'", t->events_n,
                times.at, text);
    sim_text_free(&times);
    return false;
}

static int debug(const subject *s, uint64_t seq)
{
    sim_text why = {0};
    if (source_session_run(s->trace, seq, STDIN_FILENO, &why))
        return CMD_OK;
    cmd_message("replay --debug: %.*s", (int)why.len - 1, why.at);
    sim_text_free(&why);
    return cmd_interrupted ? CMD_INTERRUPTED : CMD_USAGE;
}

static int replay(const subject *s, const cmd_args *args)
{
    uint64_t seq = 0;
    if (args->value[AT] && !read_at(s->trace, args->value[AT], &seq))
        return CMD_USAGE;
    /* The trace has used up standard input, so the keys must come from the terminal. */
    if ((args->value[STEP] || args->value[DEBUG]) && strcmp(s->path, "-") == 0 &&
        !(isatty(STDOUT_FILENO) && freopen("/dev/tty", "r", stdin)))
        return cmd_mistake("save it in a file, or use --at",
                           "replay: --%s with - needs a terminal",
                           args->value[STEP] ? "step" : "debug");
    if (args->value[DEBUG])
        return debug(s, args->value[AT] && !seq ? 1 : seq);
    if (args->value[STEP])
        return debugger_walk(s->trace, s->path, args->value[AT] && !seq ? 1 : seq,
                             args->value[HIDE_BUG]);
    if (args->value[AT])
        return show_moment(s, seq, args->value[HIDE_BUG]);
    return run_again(s);
}

static int action(const cmd_args *args)
{
    if (args->rest_n != 1)
        return cmd_mistake("for example: wavetank replay out/json/partitions/x.trace.jsonl",
                           "replay: name one trace or scenario");
    if (args->value[STEP] && args->value[DEBUG])
        return cmd_mistake("with --step, type :debug at any event",
                           "replay: give either --step or --debug");
    mixed_builds_prepare(args->value[AGAINST]);
    int given = outside_given("replay", args, ENGINE);
    if (given == CMD_OK)
        given = mixed_builds_use("replay", args->value[AGAINST]);
    if (given != CMD_OK)
        return given;
    sim_text path = load_locate(args->rest[0]);
    subject s = {.path = path.at};
    int code = open_subject(&s, args);
    if (code == CMD_OK) {
        mixed_builds_follow_trace(&s.trace->header);
        code = replay(&s, args);
    }
    trace_free(s.trace);
    sim_text_free(&path);
    return code;
}

const cmd cmd_replay = {
    .name = "replay",
    .summary = "rerun a trace and compare, inspect any event, or step through it",
    .usage = "[OPTIONS] TRACE|SCENARIO",
    .text =
        "Shows a run again, from its trace or its scenario. You can print the state of every "
        "node at any event, or step forward and backward through the run. Without options, it "
        "repeats the run and checks that every event is the same.\n\n"
        "A trace contains its scenario. Without options, replay runs it again and compares "
        "every event with the trace. It shows the first difference with the preceding events, "
        "and exits with 1. Given a scenario, it first runs it in memory.\n\n"
        "--at shows every node, the queue and the last events at one point. --step walks "
        "through the trace in the terminal; press h there for the keys. A colon opens a "
        "command line with the habits of gdb and rr: move (:step, :next, :until, :back), stop "
        "(:break, :watch), show a node's timers, contacts and lease (:print), ask for causes "
        "(:why), or try an alternative (:do, :resume, :save). :save refuses to replace a file "
        "that you wrote or edited, and :save! does it. Piped input takes the same keys and "
        "commands, one per line.\n\n"
        "--debug, or :debug there, opens a source debugger in the engine's own code: gdb for "
        "C, C++ and Rust, Delve for Go, and pdb for Python. See docs/reference/debugger.md.",
    .examples =
        "wavetank replay --step first.scenario\tstep through the run; press h there for the "
        "keys\n"
        "wavetank replay --at 40 x.trace.jsonl\tprint the state after event 40\n"
        "wavetank replay --at 200ms x.trace.jsonl\tprint the state at that time\n"
        "wavetank replay out/json/partitions/x.trace.jsonl\tcheck that the run is unchanged\n"
        "wavetank replay --at E20 --debug x.trace.jsonl\topen gdb in the call that made E20\n",
    .options = options,
    .main_options = "at step debug seed engine",
    .action = action,
};
