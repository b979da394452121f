/* outside.h - other people's Raft as an engine: a plug-in that is loaded, or a process that is
 * asked.  docs/library/engines.md tells how to write one.
 *
 * Both give an engine that lives until the program ends.  NULL: *error says what is wrong, and
 * its hint what to do.  Only the command line names them, never a scenario, a trace or a link.
 */
#ifndef SIM_ENGINES_OUTSIDE_OUTSIDE_H
#define SIM_ENGINES_OUTSIDE_OUTSIDE_H
#include "sim/engine.h"
#include "sim/sim.h"

/* A shared library that exports `wavetank_engine` and `wavetank_engine_version`. */
const sim_engine *outside_plugin(const char *path, sim_error *error);
/* The table of a plug-in that is linked into this program.  It is checked and watched alike. */
const sim_engine *outside_linked(const sim_engine *e, sim_error *error);
/* A program that speaks the protocol on its standard input and output; command: its name and
 * arguments, split as a shell does it.  The path of an existing program is not split. */
const sim_engine *outside_process(const char *command, sim_error *error);
/* A shared library that speaks the protocol (line_library.h); it counts as a program.  Only the
 * wavetank program can host one. */
const sim_engine *outside_line_library(const char *path, sim_error *error);
/* Two builds of one adapter.  Workers call the library where they may, and the program serves
 * wherever a process is needed: for a log, a debugger, and the report of a failure.  `library`
 * may be NULL. */
const sim_engine *outside_process_with_library(const char *command, const char *library,
                                               sim_error *error);
/* For all programs: log, a file that gets all that is said, or NULL; seconds that an answer may
 * take. False: the file cannot be written. */
enum { OUTSIDE_TIMEOUT_S = 10, OUTSIDE_REPEATED_HANG_S = 1, OUTSIDE_NO_TIMEOUT_S = INT32_MAX };
bool outside_set(const char *log, int seconds, sim_error *error);
/* A signal ends the wait for a program only if this is true.  Go's runtime sends many. */
extern const volatile bool *outside_stop;
/* This process writes nothing more to that log. */
void outside_close_log(void);

/* While on, a program that offers the call "reset" serves one run after another.  Turning it
 * off ends the waiting program.  Turn it on after fork(), not before.  It is off by default,
 * because only a fresh process shows whether a run is repeatable. */
void outside_reuse(bool on);
/* If the engine's runs now share a process and are reset, returns a switch that gives each run a
 * new one while it is on.  Otherwise returns NULL. */
typedef void outside_isolate_fn(bool on);
outside_isolate_fn *outside_isolator(const sim_engine *engine);
/* While on, the answers of an engine that declares `independent_nodes` are remembered, and it
 * is spared the calls that a node has had before.  Change it only between runs. */
void outside_remember(bool on);
/* Whether a node has since answered a call differently than before. */
bool outside_remembered_wrongly(void);
/* How often a program has failed since this process started. */
uint64_t outside_failures(void);
/* Returns "stop" or "reset" if a program has hung in that call since this function last
 * returned, else NULL.  At the end of a run, such a hang is not part of the run's result. */
const char *outside_take_unanswered_call(void);
/* Call this just before the program exits.  If a plug-in's destructor then takes longer than
 * the timeout, the program says so and ends with this code. */
void outside_limit_exit(int code);
/* Whether the engine is a program, whose calls are far slower than a plug-in's. */
bool outside_is_process(const sim_engine *engine);
/* Whether it is a plug-in, loaded or linked in, and so no program.  NULL is none. */
static inline bool outside_is_plugin(const sim_engine *engine)
{
    return engine && engine != &sim_engine_native && !outside_is_process(engine);
}
/* Whether the program of this node has failed by ending with an exit code. */
bool outside_process_exited(const void *self);
/* Whether it is a program that declares `reset`, or `independent_nodes`, and Wavetank uses
 * that.
 */
bool outside_resets(const sim_engine *engine);
bool outside_has_independent_nodes(const sim_engine *engine);
/* The packages in which a program can stop a thread of its library, NULL-terminated.  The list
 * is empty if the library has threads but no stopping points, and NULL if nothing is said. */
const char *const *outside_stopping_points(const sim_engine *engine);
/* Whether it is a plug-in that has set_logging(). */
bool outside_logs_on_request(const sim_engine *engine);

/* The path of a plug-in, or NULL for any other engine. */
const char *outside_plugin_file(const sim_engine *engine);
typedef struct outside_program_info {
    const char *debugger; /* that its greeting names, or "" */
    const char *file;     /* the first word of its command, or its shared library */
    bool is_library, has_process_per_node;
} outside_program_info;
outside_program_info outside_program_info_of(const sim_engine *engine);
/* From now on, no engine has a timeout.  Unless `exec` is NULL, it starts each program, under a
 * debugger.  That keeps the standard streams, and the protocol has the descriptors 3 and 4. */
void outside_begin_debugging(void (*exec)(char *const *argv));

/* NULL, or why no value of a message can be called so: the trace writes them among the values
 * that every event has. */
const char *outside_name_wrong(const char *name);

/* NULL, with what is wrong in *error, and the hint when there is one. */
const sim_engine *outside_fail(sim_error *error, const char *hint, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#endif
