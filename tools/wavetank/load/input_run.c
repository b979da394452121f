/* input_run.c - makes a run of an input: reads a trace, or runs a scenario in memory (input.h).
 *
 * A user's engine can end its process, so it runs in a worker, which hands the trace over in a
 * file without a name. */
#include "scenarios/lang/roles.h"
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/load/input.h"
#include "tools/wavetank/load/outside.h"
#include "tools/wavetank/load/run_limit.h"
#include "tools/wavetank/load/shared_trace.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

typedef struct memory_run {
    load *file;
    const char *path;
    run_options options;
    int fd; /* for the worker: it gets the trace, or the mistakes if `code` is not CMD_OK */
    int code;
} memory_run;

static trace *run_here(memory_run *m, sim_text *mistakes)
{
    run ran;
    sim_text refusal = {0};
    trace *t = NULL;
    if (run_if_it_fits(m->file->scenario, &m->options, &m->file->diags, &ran, &refusal)) {
        t = ran.trace;
        ran.trace = NULL;
        run_free(&ran);
    } else if (refusal.len) {
        sim_text_format(mistakes, "wavetank: %s: %s", m->path, refusal.at);
        m->code = CMD_USAGE;
    } else {
        m->code = load_add_mistakes(m->file, /*colour=*/false, mistakes);
    }
    sim_text_free(&refusal);
    return t;
}

static bool hand_over(void *self, const char *bytes, size_t len)
{
    const memory_run *m = self;
    return cmd_write(m->fd, bytes, len);
}

/* Writes the trace as the run goes, like `wavetank run`.  So it has the library's output, and a
 * part of it outlasts the worker. */
static void write_run(void *self)
{
    memory_run *m = self;
    sim_text mistakes = sim_text_of("");
    m->options.record = TRACE_SECTIONS;
    m->options.write = (trace_sink){.write = hand_over, .self = m};
    trace_free(run_here(m, &mistakes));
    if (m->code != CMD_OK && ftruncate(m->fd, 0) == 0 && lseek(m->fd, 0, SEEK_SET) == 0)
        hand_over(m, mistakes.at, mistakes.len);
    sim_text_free(&mistakes);
}

static void report_loss(const memory_run *m, const pool_loss *loss)
{
    sim_text last_words = sim_text_of("");
    pool_end_unless_engine_failed(loss);
    cmd_message("%s: %s %s", m->path, loss->hung ? "engine hang:" : "the engine's process",
                loss->reason);
    sim_text_plain(&last_words, loss->output.at, loss->output.len);
    (void)fputs(last_words.at, stderr);
    sim_text_free(&last_words);
}

static void call_in_worker(memory_run *m)
{
    pool_function function = {.call = write_run, .data = m, .bytes = sizeof *m};
    pool_loss loss = {0};
    POOL_CLEAR_PADDING(m);
    if (!pool_call(function, &loss) && !cmd_interrupted)
        report_loss(m, &loss);
    sim_text_free(&loss.output);
}

static trace *run_in_worker(memory_run *m, sim_text *mistakes)
{
    m->fd = os_scratch_file();
    if (m->fd < 0) {
        sim_text_format(mistakes, "wavetank: cannot make a temporary file: %s\n",
                        strerror(errno));
        m->code = CMD_SYSTEM;
        return NULL;
    }
    if (!cmd_interrupted)
        call_in_worker(m);
    sim_text text = sim_text_of("");
    char piece[BUFSIZ];
    for (ssize_t n; (n = pread(m->fd, piece, sizeof piece, (off_t)text.len)) > 0;)
        sim_text_add(&text, piece, (size_t)n);
    close(m->fd);
    trace *t = NULL;
    if (m->code != CMD_OK)
        sim_text_put(mistakes, text.at);
    else if (text.len)
        t = load_parse_trace(m->path, &text, &m->code);
    else if (!cmd_interrupted)
        m->code = cmd_mistake("`wavetank run` says more",
                              "%s: no event of the run has outlasted its process", m->path);
    sim_text_free(&text);
    return t;
}

trace *input_run_loaded(const input_settings *s, load *l, const load_name *input, int *code)
{
    sim_arena arena = {0};
    sim_text mistakes = sim_text_of("");
    memory_run m = {
        .file = l,
        .path = input->path.at,
        .options = {.over = s->over, .record = TRACE_TYPED, .stop = &cmd_interrupted}};
    cmd_catch_interrupt();
    load_run_names(l, input, &arena, &m.options);
    const sim_engine *engine = scenario_config(l->scenario)->engine;
    trace *t =
        engine == &sim_engine_native ? run_here(&m, &mistakes) : run_in_worker(&m, &mistakes);
    (void)fputs(mistakes.at, stderr);
    if (cmd_interrupted) {
        m.code = CMD_INTERRUPTED;
        trace_free(t);
        t = NULL;
    }
    cmd_worsen(code, m.code);
    sim_text_free(&mistakes);
    sim_arena_free(&arena);
    return t;
}

/* The option that names a build which has had no part in the trace, or NULL. */
static const char *unused_engine_option(const input_settings *s, const trace_header *header)
{
    if (s->engines.old && !header->against && !s->reruns_traces)
        return "against";
    for (uint32_t i = 0; i < s->engines.given_n; i++)
        if (outside_has_made(s->engines.at[i].engine, header))
            return NULL;
    return s->engines.given_n ? "engine" : NULL;
}

int input_check_engine(const input_settings *s, const char *path, const trace_header *header)
{
    const char *option = s->has_scenarios ? NULL : unused_engine_option(s, header);
    if (!option)
        return CMD_OK;
    return cmd_mistake("`wavetank run` takes a trace with another engine, and writes a new one",
                       "%s: --%s does not apply to %s, which is a finished run of '%s'",
                       s->command, option, path, header->engine);
}

static trace *read_trace(const input_settings *s, const char *path, int *code)
{
    int own = CMD_OK;
    trace *t =
        s->is_shared ? shared_trace_load(path, NULL, &own) : load_typed_trace(path, &own);
    if (t && input_check_engine(s, path, &t->header) != CMD_OK) {
        own = CMD_USAGE;
        trace_free(t);
        t = NULL;
    }
    cmd_worsen(code, own);
    return t;
}

trace *input_run(const input_settings *s, const load_name *input, files_list *read, int *code)
{
    const char *path = input->path.at;
    if (read)
        files_list_add(read, path);
    if (input->is_trace)
        return read_trace(s, path, code);
    load l;
    trace *t = NULL;
    if (!load_scenario(&l, path, s->features))
        cmd_worsen(code, load_print_mistakes(&l));
    else if (scenario_uses_builds(l.scenario) && !s->engines.old)
        cmd_worsen(code, cmd_mistake("give both builds: --engine NEW --against OLD",
                                     "%s: " SCENARIO_NEEDS_BUILDS, path));
    else
        t = input_run_loaded(s, &l, input, code);
    for (size_t i = 0; read && i < l.read.n; i++)
        files_list_add(read, l.read.at[i]);
    load_free(&l);
    return t;
}
