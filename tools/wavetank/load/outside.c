/* outside.c - engines from the command line (see outside.h). */
#include "tools/wavetank/load/outside.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/named_output.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/io/machine_paths.h"
#include "tools/wavetank/io/program_path.h"
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/load/bundled_libraries.h"
#include "tools/wavetank/load/load.h"
#include <assert.h>
#include <stdlib.h>
#include <string.h>

static const char *nearest(const char *name)
{
    return sim_text_nearest(name, sim_engine_names, sim_count_words(sim_engine_names));
}

static bool is_program(const char *name)
{
    sim_text path = {0};
    const bool exists = files_find_program(name, &path);
    sim_text_free(&path);
    return exists;
}

const char *outside_resolved(const char *what)
{
    const bundled_library *library = bundled_library_named(what);
    const char *adapter = library ? bundled_adapter(library) : NULL;
    return adapter ? adapter : what;
}

bool outside_names_plugin(const char *what)
{
    const char *file = outside_resolved(what);
    return files_ends_in(file, ".so") && !line_library_is(file);
}

/* The engine `what` could not be loaded.  If it is called like a bundled library, that one's
 * adapter was probably meant: "etcd" is not built yet, and "build/engines/craft" lacks its
 * ending. */
static void point_to_bundled_adapter(const char *what, sim_error *error)
{
    const char *slash = strrchr(what, '/');
    const bundled_library *library = bundled_library_named(slash ? slash + 1 : what);
    if (!library || (slash && is_program(what)))
        return;
    const char *adapter = bundled_adapter(library);
    sim_text hint = {0};
    if (adapter) {
        sim_text_format(&hint, "the bundled adapter of %s is --engine ", library->name);
        cmd_shell_word(adapter, &hint);
    } else {
        sim_text_format(&hint,
                        "to build the bundled adapter, run `./tools/engines %s` in Wavetank's "
                        "source folder",
                        library->name);
    }
    snprintf(error->hint, sizeof error->hint, "%s", hint.at);
    sim_text_free(&hint);
}

static void know_folder_of(const char *file)
{
    sim_text folder = sim_text_formatted("%.*s", (int)(sim_file_name(file) - file), file);
    if (files_exists(file))
        machine_paths_know(files_is_folder(file) ? file : folder.at);
    sim_text_free(&folder);
}

/* The library's output names the files of its command, and those of a bundled adapter. */
static void know_folders(const char *what)
{
    sim_text word = {0};
    if (load_beside_program("sim", "share/wavetank", NULL, &word))
        machine_paths_know(word.at);
    know_folder_of(what);
    for (const char *at = what; *at;) {
        const char quote[] = {*at, '\0'};
        const bool is_quoted = strchr("\"'", *at) != NULL;
        const size_t len = strcspn(at + is_quoted, is_quoted ? quote : " ");
        sim_text_clear(&word);
        sim_text_add(&word, at + is_quoted, len);
        know_folder_of(word.at);
        at += is_quoted + len;
        at += *at != '\0';
    }
    sim_text_free(&word);
}

/* Appends the shared library that has the same adapter as the program, if one is known.  A test
 * runner names that of its engine, which is the first, and no other program may inherit it. */
static bool find_quicker_build(const bundled_library *bundled, sim_text *path)
{
    static const char variable[] = "WAVETANK_ENGINE_LIBRARY";
    const char *named = getenv(variable);
    if (bundled)
        return bundled_quicker_build(bundled, path);
    sim_text_put(path, named ? named : "");
    unsetenv(variable);
    return path->len > 0;
}

/* `bundled` is the library whose adapter `what` is, or NULL. */
static const sim_engine *start(const char *what, const bundled_library *bundled,
                               sim_error *error)
{
    if (outside_names_plugin(what))
        return outside_plugin(what, error);
    if (files_ends_in(what, ".so"))
        return outside_line_library(what, error);
    sim_text quicker = {0};
    const bool has_quicker = find_quicker_build(bundled, &quicker);
    const sim_engine *engine =
        outside_process_with_library(what, has_quicker ? quicker.at : NULL, error);
    sim_text_free(&quicker);
    return engine;
}

/* A name that is nearly one of ours was hardly meant as a command. */
static const sim_engine *find(const char *what, sim_error *error)
{
    const sim_engine *known = sim_engine_find(what);
    const char *near = known ? NULL : nearest(what);
    if (near)
        return outside_fail(error, cmd_hint_near(near, NULL), "there is no engine '%s'", what);
    if (known)
        return known;
    const bundled_library *bundled = bundled_library_named(what);
    what = outside_resolved(what);
    if (bundled_library_named(what)) { /* on the PATH, "etcd" would be etcd's server */
        outside_fail(error, NULL, "the bundled adapter of %s is not built", what);
        point_to_bundled_adapter(what, error);
        return NULL;
    }
    know_folders(what);
    const sim_engine *engine = start(what, bundled, error);
    if (!engine)
        point_to_bundled_adapter(what, error);
    return engine;
}

const sim_engine *outside_use(const char *what, sim_error *error)
{
    const sim_engine *e = find(what, error);
    if (e && !sim_engine_use(e))
        return outside_fail(error, "a scenario finds it by its name: give it another",
                            "%s: there is an engine '%s' already", what, e->name);
    return e;
}

void outside_switch(const sim_engine *engine)
{
    const sim_engine *used = sim_engine_used();
    if (used == engine)
        return;
    sim_engine_use(&sim_engine_native);
    if (used != &sim_engine_native)
        sim_engine_forget(used);
    const sim_engine *namesake = sim_engine_find(engine->name);
    if (namesake && namesake != engine)
        sim_engine_forget(namesake);
    const bool is_known = sim_engine_use(engine);
    assert(is_known); /* its name was free when it was loaded */
}

int outside_read_settings(const char *command, const cmd_args *args, int option)
{
    const char *log = args->value[option + OUTSIDE_LOG];
    const char *timeout = args->value[option + OUTSIDE_TIMEOUT];
    uint64_t timeout_s = OUTSIDE_TIMEOUT_S;
    sim_error error;
    if (timeout && !cmd_number("engine-timeout", timeout, 1, 1000000, &timeout_s))
        return CMD_USAGE;
    const int code = named_output_check_file(log);
    if (code != CMD_OK)
        return code;
    if (outside_set(log, (int)timeout_s, &error))
        return CMD_OK;
    cmd_message("%s: --engine-log: cannot write %s", command, error.text);
    return CMD_SYSTEM;
}

static void load_plugin(void *path)
{
    sim_error ignored; /* loading it again reports it */
    outside_plugin(outside_resolved(*(const char **)path), &ignored);
}

/* A plug-in can hang or die while it is loaded, so a worker tries that first. */
static bool survives_loading(const char *what, sim_error *error)
{
    pool_loss loss;
    if (!outside_names_plugin(what) ||
        pool_call((pool_function){.call = load_plugin, .data = &what}, &loss))
        return true;
    if (loss.culprit != OUTSIDE_BY_EITHER) /* then its table is unreadable, and was just read */
        pool_end_unless_engine_failed(&loss);
    const size_t shown =
        loss.output.len < sizeof error->text / 2 ? loss.output.len : sizeof error->text / 2;
    outside_fail(error, "a constructor of the library runs when it is loaded", "%s: %s %s%s%s",
                 what, loss.hung ? "engine hang:" : "while it was loaded, the process",
                 loss.reason, shown ? "\n" : "", loss.output.at + loss.output.len - shown);
    sim_text_free(&loss.output);
    return false;
}

int outside_use_option(const char *command, const char *option, const char *what)
{
    sim_error error = {0};
    if (survives_loading(what, &error) && outside_use(what, &error))
        return CMD_OK;
    return cmd_mistake(error.hint[0] ? error.hint : NULL, "%s: --%s: %s", command, option,
                       error.text);
}

/* "craft" of "craft 0.15". */
static sim_text engine_name_of(const trace_header *header)
{
    return sim_text_formatted("%.*s", (int)strcspn(header->engine, " "), header->engine);
}

const char *outside_adapter_of_trace(const trace_header *header)
{
    sim_text name = engine_name_of(header);
    const bundled_library *library = bundled_library_named(name.at);
    sim_text_free(&name);
    if (!library || !header->source_n || header->against || !bundled_adapter(library))
        return NULL;
    return library->name;
}

int outside_load_adapter_of_trace(const char *command, const trace_header *header)
{
    sim_text name = engine_name_of(header);
    const char *adapter = sim_engine_find(name.at) ? NULL : outside_adapter_of_trace(header);
    sim_text_free(&name);
    return adapter ? outside_use_option(command, "engine", adapter) : CMD_OK;
}

bool outside_has_made(const sim_engine *engine, const trace_header *header)
{
    sim_text name = engine_name_of(header);
    const bool has_made = strcmp(name.at, engine->name) == 0;
    sim_text_free(&name);
    return has_made;
}

bool outside_of_trace(const char *path, const trace_header *header)
{
    sim_text name = {0};
    const size_t len = strcspn(header->engine, " "); /* "craft 0.15" */
    sim_text_add(&name, header->engine, len);
    const char *version = header->engine + len + (header->engine[len] == ' ');
    const sim_engine *e = sim_engine_find(name.at);
    const char *here = e && e->version ? e->version : "";
    if (!e)
        cmd_mistake("give it with --engine; --at and --step work without it",
                    "%s was made with the engine '%s'%s%s", path, name.at, *version ? " " : "",
                    version);
    else if (strcmp(here, version) != 0)
        cmd_message("%s was made with version %s of the engine '%s', this is %s: a difference "
                    "may come from that",
                    path, version, name.at, here);
    sim_text_free(&name);
    return e && sim_engine_use(e);
}
