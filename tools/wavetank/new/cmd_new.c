/* cmd_new.c - `wavetank new`: a commented scenario to start from, or a Raft of your own. */
#include "sim/base/escape.h"
#include "sim/os/os.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/new/binding.h"
#include "tools/wavetank/new/lab_solution.h"
#include "tools/wavetank/new/libdir.h"
#include "tools/wavetank/new/upgrade.h"
#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

enum { ENGINE, FROM, FIELD, UPGRADE };

static const cmd_option options[] = {
    [ENGINE] = {"engine", 0, "LANGUAGE",
                "write a folder with a Raft of your own: c, go, goroutines, java, python, "
                "rust or lab",
                .repeats = CMD_ONCE},
    [FROM] = {"from", 0, "PATH", "for lab: the solution's repository, src or raft folder"},
    [FIELD] = {"field", 0, "ROLE=NAME",
               "for lab: an unusual name, such as votedFor=ballot; repeatable",
               .repeats = CMD_ONCE_PER_NAME},
    [UPGRADE] = {"upgrade", 0, NULL, "update Wavetank's own files in the folder NAME"},
    {0},
};

/* Prints `before`, then `word` quoted for a shell. */
static void print_word(const char *before, const char *word)
{
    sim_text quoted = {0};
    cmd_shell_word(word, &quoted);
    printf("%s%s", before, quoted.at);
    sim_text_free(&quoted);
}

static int refuse_overwriting(const char *path)
{
    return cmd_mistake("give another name, or remove it first",
                       "new: %s exists and is not overwritten", path);
}

/* ---- a scenario ----------------------------------------------------------------------- */

static const char template[] =
    "# `wavetank help WORD` explains each of these commands.\n"
    "scenario \"TITLE\"\n"
    "cluster 3                     # the nodes are n1, n2 and n3\n"
    "\n"
    "prepare \"n1 becomes leader\"\n"
    "  timeout n1                  # n1's election timer fires\n"
    "  settle                      # all pending messages are delivered\n"
    "  expect n1 leader term 1\n"
    "\n"
    "section \"A write succeeds while n3 is cut off\"\n"
    "  isolate n3\n"
    "  propose n1 \"add 1\" as first # a client asks n1 to add 1 to a counter\n"
    "  settle\n"
    "  expect first ok             # n1 and n2 are a majority\n"
    "  expect n3 state \"0\"\n"
    "\n"
    "section \"n3 catches up when the network heals\"\n"
    "  heal\n"
    "  heartbeat n1                # n1's heartbeat timer fires\n"
    "  settle\n"
    "  expect n3 state \"1\"\n";

/* The name as a title: the last part, with blanks for underscores. */
static void title_of(const char *name, sim_text *out)
{
    const char *at = sim_file_name(name);
    size_t len = strlen(at);
    if (files_ends_in(at, ".scenario"))
        len -= strlen(".scenario");
    for (size_t i = 0; i < len; i++) {
        char c = at[i];
        const size_t control = sim_control_bytes(at + i, len - i);
        if (control == 2)
            i++;
        if (c == '"' || c == '\\' || control)
            continue;
        if (i == 0 && c >= 'a' && c <= 'z')
            c = (char)(c - 'a' + 'A');
        sim_text_char(out, c == '_' || c == '-' ? ' ' : c);
    }
}

static void write_text(const char *name, sim_text *out)
{
    const char *title = strstr(template, "TITLE");
    sim_text_add(out, template, (size_t)(title - template));
    title_of(name, out);
    sim_text_put(out, title + strlen("TITLE"));
}

static int write_scenario(const char *name)
{
    sim_text path = {0}, text = {0};
    sim_text_put(&path, name);
    if (!files_ends_in(path.at, ".scenario"))
        sim_text_put(&path, ".scenario");
    int code = CMD_OK;
    files_error error;
    write_text(path.at, &text);
    const char *slash = strrchr(name, '/'), *file = slash ? slash + 1 : name;
    if (*file == '\0' || *file == '.') {
        code = cmd_mistake("for example: wavetank new scenarios/partitions/my_case",
                           "new: '%s' is no name for a file", name);
    } else if (files_exists(path.at)) {
        code = refuse_overwriting(path.at);
    } else if (!files_create(path.at, text.at, text.len, &error)) {
        code = cmd_system_failed(error.text);
    } else {
        printf("wrote %s\n", path.at);
        print_word("run it: ", os_program_name());
        print_word(" run ", path.at);
        putchar('\n');
    }
    sim_text_free(&path);
    sim_text_free(&text);
    return code;
}

/* ---- a Raft of your own ------------------------------------------------------------------ */

/* The lines of its README that are to be typed; the program is called as it was, from there. */
static void print_next(const char *path, const char *readme)
{
    static const char typed[] = "    ", own[] = "    wavetank ";
    sim_text program = {0};
    files_error error;
    if (!strchr(os_program_name(), '/') || !files_absolute(os_program_name(), &program, &error))
        sim_text_put(&program, "wavetank");
    printf("wrote %s\nnext:\n", path);
    print_word("    cd ", path);
    putchar('\n');
    for (const char *line = readme; line; line = strchr(line, '\n')) {
        line += *line == '\n';
        const int len = (int)strcspn(line, "\n"), skip = (int)strlen(own);
        if (strncmp(line, own, strlen(own)) == 0) {
            print_word(typed, program.at);
            printf(" %.*s\n", len - skip, line + skip);
        } else if (strncmp(line, typed, strlen(typed)) == 0) {
            printf("%.*s\n", len, line);
        }
    }
    sim_text_free(&program);
}

/* The text comes from new/LANGUAGE.gitignore.  Under its real name, a package or a copy without
 * hidden files would lose it, and git would apply it to the template itself. */
static bool add_gitignore(file_set *files, const char *engines, const char *language,
                          const char *name, files_error *error)
{
    const file_set_replacement replacements[] = {{"my_raft", name}, {0}};
    sim_text from = sim_text_formatted("%s/new/%s.gitignore", engines, language);
    const bool good = file_set_add(files, from.at, ".gitignore",
                                   &(file_set_options){.replacements = replacements}, error);
    sim_text_free(&from);
    return good;
}

/* Whether the template is a Go module, and so uses the Go binding. */
static bool is_go_template(const file_set *files)
{
    return file_set_find(files, "go.mod") != NULL;
}

/* Adds the binding, writes the folder, and prints the first commands.  `module` is the Go
 * module that the folder becomes a package of, or NULL. */
static int write_folder(file_set *files, const char *engines, const char *language,
                        const char *path, const char *name, const go_module *module)
{
    files_error error;
    const binding_layout *layout = binding_layout_named(module                  ? "go-in-module"
                                                        : is_go_template(files) ? "go"
                                                                                : language);
    if (module)
        go_module_adapt(module, files, 0);
    if (!add_gitignore(files, engines, language, name, &error) ||
        !(layout ? binding_add_files(layout, engines, NULL, module, files, &error)
                 : binding_add_license(engines, "LICENSE.wavetank", files, &error)) ||
        !file_set_write(files, path, &error))
        return cmd_system_failed(error.text);
    if (module)
        printf("%s is the package %s\n", path, module->import_path.at);
    if (module && go_module_hides_folder(module))
        cmd_message("warning: `go test ./...` in %s skips %s, as it does all below testdata, "
                    "vendor and names that begin with . or _",
                    module->root.at, path);
    const file_set_file *readme = file_set_find(files, "README.md");
    print_next(path, readme ? readme->text.at : NULL);
    return CMD_OK;
}

static int write_template(file_set *files, const char *engines, const char *language,
                          const char *path, const char *name)
{
    go_module module = {0};
    const bool is_package = is_go_template(files) && go_module_find(path, &module);
    const char *objection = is_package ? go_module_objection(&module) : NULL;
    const int code =
        objection
            ? cmd_mistake(objection, "new: %s cannot be a package of the Go module in %s", path,
                          module.root.at)
            : write_folder(files, engines, language, path, name, is_package ? &module : NULL);
    go_module_free(&module);
    return code;
}

/* With these, the templates of Java and Python find their binding in Wavetank's own tree. */
static bool stands_for_binding(const char *path)
{
    return strncmp(path, "wavetank/", strlen("wavetank/")) == 0 ||
           strcmp(path, "wavetank.py") == 0 || strcmp(path, "wavetank_asyncio.py") == 0;
}

/* A build folder gets the library from `ninja libraries`, which may still be to come. */
static void find_library(sim_text *out)
{
    static const char library[] = "libwavetank.a", marker[] = "wavetank.checkout";
    if (load_beside_program(marker, marker, NULL, out)) {
        sim_text path =
            sim_text_formatted("%.*s%s", (int)(out->len - strlen(marker)), out->at, library);
        sim_text_free(out);
        *out = path;
    } else if (!load_beside_program(library, WAVETANK_LIBDIR "/libwavetank.a", NULL, out)) {
        sim_text_set(out, "-lwavetank"); /* as with an absolute --libdir */
    }
}

/* The folder of the language, and the scenario that stands beside it for all. */
static int copy_template(const char *engines, const char *language, const char *path,
                         const char *name, const char *include)
{
    sim_text first = {0}, from = {0}, binding = {0};
    sim_text_format(&first, "%s/new/first.scenario", engines);
    sim_text_format(&from, "%s/new/%s", engines, language);
    sim_text_format(&binding, "../../sdk/%s", language);
    sim_text library = {0}, programs = {0};
    find_library(&library);
    const char *program = os_program_path(), *slash = strrchr(program, '/');
    sim_text_add(&programs, program, slash ? (size_t)(slash - program) : 0);
    const file_set_replacement replacements[] = {{"my_raft", name},
                                                 {"/usr/local/include/wavetank", include},
                                                 {"/usr/local/lib/libwavetank.a", library.at},
                                                 {"/usr/local/bin", programs.at},
                                                 {binding.at, "./wavetank"},
                                                 {"../../sdk/go", "./wavetank"},
                                                 {0}};
    const file_set_options how = {replacements, stands_for_binding};
    file_set files = {0};
    files_error error;
    const bool good = file_set_add(&files, first.at, "first.scenario", &how, &error) &&
                      file_set_add(&files, from.at, "", &how, &error);
    const int code = good ? write_template(&files, engines, language, path, name)
                          : cmd_system_failed(error.text);
    file_set_free(&files);
    sim_text_free(&first);
    sim_text_free(&from);
    sim_text_free(&binding);
    sim_text_free(&library);
    sim_text_free(&programs);
    return code;
}

static bool is_name(const char *s)
{
    bool good = islower((unsigned char)*s);
    for (; good && *s; s++)
        good = islower((unsigned char)*s) || isdigit((unsigned char)*s) || strchr("_-", *s);
    return good;
}

/* Why an engine in this language cannot have this name, or NULL. */
static const char *why_name_is_taken(const char *language, const char *name)
{
    static const char by_cargo[] = "Cargo has a folder of this name beside the program";
    static const struct {
        const char *language; /* NULL: all */
        const char *name, *why;
    } taken[] = {
        {NULL, "native", "it is the name of the built-in Raft"},
        {"c", "raft", "the adapter would be raft.c, which is the template's library"},
        {"rust", "build", by_cargo},
        {"rust", "deps", by_cargo},
        {"rust", "examples", by_cargo},
        {"rust", "incremental", by_cargo},
    };
    for (size_t i = 0; i < sizeof taken / sizeof *taken; i++)
        if (strcmp(taken[i].name, name) == 0 &&
            (!taken[i].language || strcmp(taken[i].language, language) == 0))
            return taken[i].why;
    return NULL;
}

static int write_engine(const char *language, const char *path)
{
    static const char header[] = "/sim/engine.h";
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    sim_text place = {0}, installed = {0}, from = {0}, include = {0}, engines = {0};
    sim_text_format(&place, "sim/engines/new/%s", language);
    sim_text_format(&installed, "share/wavetank/engines/new/%s", language);
    int code = CMD_USAGE;
    const char *objection = is_name(name)
                                ? why_name_is_taken(language, name)
                                : "write a small letter, then small letters, digits, _ or -";
    if (objection) {
        cmd_mistake(objection, "new: '%s' is no name for an engine", name);
    } else if (files_exists(path)) {
        refuse_overwriting(path);
    } else if (!binding_find_engines(&engines)) {
        code = CMD_SYSTEM;
    } else if (strchr(language, '/') ||
               !load_beside_program(place.at, installed.at, "README.md", &from)) {
        cmd_mistake(
            "there is: c, go, goroutines, java, python, rust, lab; any other speaks the "
            "protocol by itself (docs/reference/engine_protocol.md)",
            "new: no engine to start from in '%s'", language);
    } else if (!load_beside_program(header + 1, "include/wavetank/sim/engine.h", NULL,
                                    &include)) {
        cmd_message("new: sim/engine.h is not beside the program");
        code = CMD_SYSTEM;
    } else {
        include.at[include.len - strlen(header)] = '\0';
        code = copy_template(engines.at, language, path, name, include.at);
    }
    sim_text_free(&engines);
    sim_text_free(&place);
    sim_text_free(&installed);
    sim_text_free(&from);
    sim_text_free(&include);
    return code;
}

/* ---- a student's lab ----------------------------------------------------------------------
 */

static const char lab_example[] = "for example: wavetank new --engine lab --from 6.5840 anna";

static int copy_lab(const char *engines, const char *path, const lab_solution *solution)
{
    file_set files = {0};
    const int code = lab_solution_settings(solution, &file_set_create(&files, "lab.json")->text)
                         ? write_folder(&files, engines, "lab", path, solution->name, NULL)
                         : cmd_mistake("rename the folder", "new: %s or %s is not UTF-8", path,
                                       solution->from);
    file_set_free(&files);
    return code;
}

static int write_lab(const cmd_args *args, const char *path)
{
    const char *slash = strrchr(path, '/'), *from = args->value[FROM];
    lab_solution solution = {.name = slash ? slash + 1 : path};
    solution.fields_n = cmd_values(args, FIELD, solution.fields);
    if (!from)
        return cmd_mistake(lab_example, "new: --engine lab needs --from PATH");
    const char *objection = why_name_is_taken("lab", solution.name);
    if (objection)
        return cmd_mistake(objection, "new: '%s' is no name for an engine", solution.name);
    if (files_exists(path))
        return refuse_overwriting(path);
    char absolute[PATH_MAX];
    if (!(solution.from = realpath(from, absolute)))
        return cmd_mistake("--from takes the repository, its src, or the folder raft or raft1",
                           "new: cannot read %s: %s", from, strerror(errno));
    sim_text engines = {0}, adapter = {0};
    int code = CMD_SYSTEM;
    if (binding_find_engines(&engines)) {
        files_join(&adapter, engines.at, "lab");
        code = lab_solution_inspect(&solution, adapter.at);
    }
    if (code == CMD_OK)
        code = copy_lab(engines.at, path, &solution);
    sim_text_free(&engines);
    sim_text_free(&adapter);
    return code;
}

/* ---- the command ------------------------------------------------------------------------ */

static int action(const cmd_args *args)
{
    const bool upgrades = args->value[UPGRADE] != NULL;
    if (upgrades && (args->rest_n != 1 || args->rest[0][0] == '\0' || args->value[ENGINE] ||
                     args->value[FROM] || args->value[FIELD]))
        return cmd_mistake("for example: wavetank new --upgrade mine",
                           "new: --upgrade takes one folder and no other option");
    if (args->rest_n != 1 || args->rest[0][0] == '\0')
        return cmd_mistake("for example: wavetank new scenarios/partitions/my_case",
                           "new: give one name");
    char *name = args->rest[0];
    const bool is_lab = args->value[ENGINE] && strcmp(args->value[ENGINE], "lab") == 0;
    if (!is_lab && (args->value[FROM] || args->value[FIELD]))
        return cmd_mistake(lab_example, "new: --from and --field need --engine lab");
    if (!args->value[ENGINE] && !upgrades)
        return write_scenario(name);
    for (size_t len = strlen(name); len > 1 && name[len - 1] == '/';)
        name[--len] = '\0'; /* as the shell completes a folder */
    if (upgrades)
        return upgrade_folder(name);
    return is_lab ? write_lab(args, name) : write_engine(args->value[ENGINE], name);
}

const cmd cmd_new = {
    .name = "new",
    .summary = "create a scenario, or an adapter for your own Raft",
    .usage = "[OPTIONS] NAME",
    .text =
        "Writes NAME.scenario, a small scenario that passes, for you to edit. With --engine, "
        "it writes a folder NAME with a small working Raft, which you replace with your own "
        "library to test that. An existing file is never overwritten.\n\n"
        "With --engine it writes a working project in the folder NAME: a small Raft in that "
        "language, which you replace with your own library, and its adapter to Wavetank "
        "(docs/library/engines.md). goroutines is for a Go library with its own goroutines "
        "and timers (docs/library/goroutines.md). Inside a Go module, a Go folder becomes a "
        "package of that module.\n\n"
        "With --engine lab it writes an adapter for a solution of MIT's 6.5840 Raft lab, and "
        "prints the commands that build and judge it. The solution's files are only read. "
        "Judging runs the student's code with your permissions (docs/teaching/lab.md).\n\n"
        "With --upgrade it renews the files that the folder's wavetank.lock lists: the "
        "binding, and a lab's adapter. Your own files stay as they are. A file of the binding "
        "that you have changed is kept as FILE.yours (docs/library/own_repository.md).",
    .examples =
        "wavetank new first\twrite first.scenario; then try: wavetank run first.scenario\n"
        "wavetank new --engine c mine\tbegin to test a Raft library that is written in C\n"
        "wavetank new --engine lab --from 6.5840 anna\tan adapter for a student's lab\n"
        "wavetank new --upgrade mine\tupdate Wavetank's files in that folder to this version\n",
    .options = options,
    .action = action,
};
