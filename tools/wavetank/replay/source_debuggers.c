/* source_debuggers.c - see source_debuggers.h. */
#include "tools/wavetank/replay/source_debuggers.h"
#include "sim/base/memory.h"
#include "sim/builds.h"
#include "sim/engines/outside/folder_place.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "sim/os/run.h"
#include "tools/wavetank/io/program_path.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- scripts ---- */

/* clang-format off */
/* A breakpoint at the address itself precedes the prologue, and shows wrong arguments at -O0.
 * But gdb finds no lambda by its name.  Its address is that of a stub, which `step` leaves. */
static const char attach_script[] =
    "try:\n"
    "    quietly('attach %d' % wavetank_process)\n"
    "except gdb.error as error:\n"
    "    print('wavetank: %s\\n  = put `gdb -ex run --args` before this command' % error)\n"
    "    gdb.execute('quit 127')\n"
    "at = wavetank_function\n"
    "def is_stub(name):\n"
    "    return re.search(r'\\b(_FUN|__invoke)\\b', name or '')\n"
    "block = gdb.block_for_pc(at)\n"
    "while block and block.superblock and not block.superblock.is_static:\n"
    "    block = block.superblock\n"
    "try:\n"
    "    assert int(block.function.value().address) == at and not is_stub(block.function.name)\n"
    "    file, name = block.function.symtab.filename, block.function.name\n"
    "    stop = gdb.Breakpoint(source=file, function=name, internal=True)\n"
    "    assert not stop.pending\n"
    "except Exception:\n"
    "    stop = gdb.Breakpoint('*%#x' % at, internal=True)\n"
    "quietly('continue')\n"
    "stop.delete()\n"
    "while is_stub(gdb.selected_frame().name()):\n"
    "    quietly('step')\n";

/* The binding calls the adapter from two of its files.  Its other functions are skipped. */
static const char rust_script[] =
    "quietly(\"\"\"set exec-wrapper sh -c 'exec \"$@\" <&3 >&4' sh\"\"\")\n"
    "quietly('tbreak wavetank_debug_stop')\n"
    "quietly('run')\n"
    "def source():\n"
    "    table = gdb.selected_frame().find_sal().symtab\n"
    "    return table.fullname() if table else ''\n"
    "while gdb.selected_frame().type() == gdb.INLINE_FRAME:\n"
    "    quietly('up')\n"
    "binding = source().rpartition('/')[0] + '/'\n"
    "quietly('finish')\n"
    "def is_users():\n"
    "    return source().endswith('.rs') and not source().startswith((binding, '/rust')) and \\\n"
    "        not re.search('/library/(core|std|alloc)/', source())\n"
    "while binding != '/' and not is_users():\n"
    "    is_caller = source() in (binding + 'engine.rs', binding + 'server.rs')\n"
    "    is_inlined = gdb.selected_frame().type() == gdb.INLINE_FRAME\n"
    "    quietly('step' if is_caller or is_inlined else 'finish')\n"
    "quietly('skip -rfunction ^<?(core|std|alloc)::')\n";

/* gdb has read the user's .gdbinit by now.  Its settings could change how our commands are read
 * or where they stop, and its breakpoints would stop too early.  So they are set aside until
 * the prompt.  A setting that this gdb does not have is left out.  The scripts above become
 * the body of reach_call(). */
static const char gdb_opening[] =
    "import re\n"
    "def quietly(command):\n"
    "    gdb.execute(command, to_string=True)\n"
    "def change(settings):\n"
    "    before = []\n"
    "    for name, value in settings:\n"
    "        try:\n"
    "            old = gdb.parameter(name)\n"
    "            if isinstance(value, bool):\n"
    "                value = 'on' if value else 'off'\n"
    "            quietly('set %s %s' % (name, hex(value) if isinstance(value, int) else value))\n"
    "        except RuntimeError:\n"
    "            continue\n"
    "        before.insert(0, (name, 'auto' if old is None else old))\n"
    "    return before\n"
    "change([('confirm', False), ('print thread-events', False),\n"
    "    ('print inferior-events', False), ('observer', False), ('non-stop', False),\n"
    "    ('may-insert-breakpoints', True), ('may-write-memory', True),\n"
    "    ('may-write-registers', True), ('may-interrupt', True),\n"
    "    ('auto-connect-native-target', True), ('startup-with-shell', True)])\n"
    "users_settings = change([('language', 'auto'), ('input-radix', 10), ('pagination', False),\n"
    "    ('trace-commands', False), ('breakpoint pending', True), ('multiple-symbols', 'all'),\n"
    "    ('auto-solib-add', True), ('stop-on-solib-events', 0), ('step-mode', False),\n"
    "    ('follow-fork-mode', 'parent'), ('detach-on-fork', True),\n"
    "    ('suppress-cli-notifications', True)])\n"
    "users_breakpoints = [it for it in gdb.breakpoints() if it.enabled]\n"
    "for it in users_breakpoints:\n"
    "    it.enabled = False\n"
    "def reach_call():\n";

static const char gdb_ending[] =
    "try:\n"
    "    reach_call()\n"
    "except Exception as error:\n"
    "    print('wavetank: gdb has not reached the call: %s' % error)\n"
    "    gdb.execute('quit 127')\n"
    "for it in users_breakpoints:\n"
    "    it.enabled = True\n"
    "gdb.execute('frame')\n"
    "if not gdb.selected_frame().find_sal().symtab:\n"
    "    print('wavetank: this function has no debug information: build it with -g')\n"
    "change(users_settings)\n";

/* In Starlark.  sim/engines/sdk/go/debug.go has the other side. */
static const char delve_script[] =
    "def run_to(names):\n"
    "    made = [create_breakpoint({'FunctionName': it, 'Line': -1}).Breakpoint for it in names]\n"
    "    at = raw_command('continue').State.CurrentThread\n"
    "    while at.File == '<autogenerated>':\n"
    "        at = raw_command('continue').State.CurrentThread\n"
    "    for it in made:\n"
    "        clear_breakpoint(it.ID)\n"
    "    return at.Function.Name_\n"
    "def main():\n"
    "    binding = run_to(functions('wavetank[.]debugStop$').Funcs)[:-len('debugStop')]\n"
    "    def text(name):\n"
    "        return eval(None, name, {'MaxStringLen': 1 << 20}).Variable.Value\n"
    "    for rule in text('debugSources').splitlines():\n"
    "        dlv_command('config substitute-path ' + rule)\n"
    "    names = [it for it in functions(text('debugTarget')).Funcs if not it.startswith(binding)]\n"
    "    if run_to(names + [binding + 'debugEnd']) == 'runtime.wavetankAt':\n"
    "        raw_command('stepOut')\n"
    "    dlv_command('list')\n";
/* clang-format on */

static const struct {
    const char *word; /* in a greeting */
    const char *program, *script, *to_install, *to_build;
} debuggers[] = {
    [SOURCE_GDB_ATTACHED] = {NULL, "gdb", attach_script, "apt install gdb",
                             "build it with -g -O0, and do not strip it"},
    [SOURCE_GDB] = {"gdb", "gdb", rust_script, "apt install gdb",
                    "name the file that `cargo build` writes without --release"},
    [SOURCE_DELVE] = {"dlv", "dlv", delve_script,
                      "go install github.com/go-delve/delve/cmd/dlv@latest",
                      "name the program itself, built with -gcflags='all=-N -l' and without "
                      "-ldflags=-w or -s"},
    [SOURCE_OWN] = {.word = "own"},
    [SOURCE_IDE] = {.word = "ide"},
};

/* ---- choosing ---- */

static source_debugger refuse(const char *what, const char *hint, sim_text *why)
{
    sim_text_format(why, "%s\n  = %s\n", what, hint);
    return SOURCE_UNSUPPORTED;
}

static source_debugger check_file(source_debugger kind, const char *file, sim_text *why)
{
    sim_text path = {0};
    const bool has_info =
        !debuggers[kind].program ||
        os_may_have_debug_info(files_find_program(file, &path) ? path.at : file);
    sim_text_free(&path);
    if (has_info)
        return kind;
    sim_text_put(why, file);
    return refuse(" has no debug information", debuggers[kind].to_build, why);
}

source_debugger source_debugger_of(const sim_engine *engine, sim_text *why)
{
    if (sim_builds_of(engine))
        return refuse("a cluster of mixed builds is not supported",
                      "debug a scenario for one build, without --against", why);
    if (!outside_is_process(engine)) {
        const char *plugin = outside_plugin_file(engine);
        return check_file(SOURCE_GDB_ATTACHED, plugin ? plugin : os_program_path(), why);
    }
    const outside_program_info program = outside_program_info_of(engine);
    if (program.has_process_per_node)
        return refuse(
            "an engine with a process for each node is not supported",
            "let one process serve all nodes, with \"processes\":\"one\" in its greeting", why);
    for (source_debugger kind = SOURCE_GDB; kind <= SOURCE_IDE; kind++) {
        if (strcmp(debuggers[kind].word, program.debugger) != 0)
            continue;
        if (kind != SOURCE_DELVE || !program.is_library)
            return check_file(kind, program.file, why);
        refuse("a Go plug-in is not supported",
               "use the engine's program instead, such as --engine ./engine", why);
        return SOURCE_GO_PLUGIN;
    }
    return refuse("the engine names no known debugger: its binding is too old, or it has none",
                  "run `wavetank new --upgrade` in its folder and build it again, or see "
                  "docs/reference/engine_protocol.md",
                  why);
}

/* ---- starting ---- */

static struct {
    source_debugger kind;
    sim_text program, folder, script;
} prepared;

/* Both debuggers tell a script's language by the ending of its name. */
static bool write_script(const char *name, const char *opening, const char *text,
                         const char *ending)
{
    sim_text path = sim_text_formatted("%s/%s", prepared.folder.at, name);
    FILE *file = fopen(path.at, "w");
    const bool is_written = file && fprintf(file, "%s%s%s", opening, text, ending) > 0;
    sim_text_free(&prepared.script);
    prepared.script = path;
    return file && fclose(file) == 0 && is_written;
}

static bool write_gdb_script(const char *script)
{
    sim_text body = {0};
    sim_text_lines(&body, script, "    ");
    const bool is_written = write_script("stop.py", gdb_opening, body.at, gdb_ending);
    sim_text_free(&body);
    return is_written;
}

/* A gdb without Python would print errors for our script, and then a prompt. */
static bool runs_python(const char *gdb)
{
    const char *const argv[] = {gdb, "-nx", "-batch", "-ex", "python print(6 * 7)", NULL};
    sim_text output = {0};
    os_run(&(os_program){.argv = argv, .drops_errors = true}, &output);
    const bool has_answered = strstr(output.at, "42") != NULL;
    sim_text_free(&output);
    return has_answered;
}

bool source_debugger_prepare(source_debugger kind, sim_text *why)
{
    const char *name = debuggers[kind].program, *script = debuggers[kind].script;
    prepared.kind = kind;
    if (!name)
        return true;
    if (!files_find_program(name, &prepared.program)) {
        sim_text_format(why,
                        "this engine needs the debugger %s%s, which is not on the PATH\n  = "
                        "install it, for example with: %s\n",
                        name, kind == SOURCE_DELVE ? " (Delve)" : "",
                        debuggers[kind].to_install);
        return false;
    }
    if (kind != SOURCE_DELVE && !runs_python(prepared.program.at)) {
        sim_text_format(why,
                        "gdb needs Python for this, and %s has none\n  = install the full gdb, "
                        "for example with: %s\n",
                        prepared.program.at, debuggers[kind].to_install);
        return false;
    }
    sim_text_clear(&prepared.folder);
    const int folder = folder_place_make_run(&prepared.folder);
    const bool is_ready = folder >= 0 && close(folder) == 0 &&
                          (kind == SOURCE_DELVE ? write_script("stop.star", "", script, "") &&
                                                      write_script("commands", "source ",
                                                                   prepared.script.at, "\n")
                                                : write_gdb_script(script));
    if (!is_ready)
        sim_text_format(
            why, "cannot write the script for %s: %s\n  = set TMPDIR to another folder\n", name,
            strerror(errno));
    return is_ready;
}

/* Both lists end with NULL. */
static void execute(const char *const *first, char *const *rest)
{
    const size_t first_n = sim_count_words(first);
    const size_t rest_n = sim_count_words((const char *const *)rest);
    char **words = (char **)sim_alloc((first_n + rest_n + 1) * sizeof *words);
    memcpy((void *)words, (const void *)first, first_n * sizeof *words);
    memcpy((void *)(words + first_n), (const void *)rest, rest_n * sizeof *words);
    execv(words[0], words);
    free((void *)words);
}

void source_debugger_run(char *const *argv)
{
    const char *program = prepared.program.at, *script = prepared.script.at;
    sim_text file = {0};
    if (prepared.kind == SOURCE_GDB) {
        execute((const char *[]){program, "-q", "-iex", "set auto-load python-scripts off",
                                 "-x", script, "--args", NULL},
                argv);
    } else if (prepared.kind == SOURCE_OWN) {
        setenv("WAVETANK_DEBUG_STREAMS", "1", 1);
        execvp(argv[0], argv);
    } else if (files_find_program(argv[0], &file)) {
        if (!isatty(STDOUT_FILENO)) /* Delve would color a pipe too */
            setenv("TERM", "dumb", 1);
        execute((const char *[]){program, "exec", "--allow-non-terminal-interactive",
                                 "--check-go-version=false", "-r", "stdin:/dev/fd/3", "-r",
                                 "stdout:/dev/fd/4", "--init", script, file.at, "--", NULL},
                argv + 1);
    }
    sim_text_free(&file);
}

/* Python reads the numbers, because gdb itself would read them in the user's radix, and then
 * attach to another process. */
void source_debugger_attach(pid_t process, uintptr_t function)
{
    sim_text values = sim_text_formatted(
        "python wavetank_process, wavetank_function = %ld, %" PRIuPTR, (long)process, function);
    execl(prepared.program.at, "gdb", "-q", "-ex", values.at, "-x", prepared.script.at,
          (char *)NULL);
    sim_text_free(&values);
}
