/* cmd_new.c - `wavetank new`: a commented scenario to start from, or a Raft of your own. */
#include "sim/os/os.h"
#include "tools/cmd.h"
#include "tools/load.h"
#include <ctype.h>
#include <string.h>

enum { ENGINE };

static const cmd_option options[] = {
    [ENGINE] = {"engine", 0, "LANGUAGE",
                "write a folder with a Raft of your own: c, go, java, python or rust"},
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

/* ---- a scenario ----------------------------------------------------------------------- */

static const char template[] =
    "# What the scenario shows, in one line: the title of its page and of its diagrams.\n"
    "scenario \"TITLE\"\n"
    "about \"\"\"\n"
    "Why it matters, in a few sentences for the reader of the page.\n"
    "\"\"\"\n"
    "cite \"Raft thesis 3.4\"\n"
    "\n"
    "# Three nodes: n1, n2, n3. Time stands still: nothing moves unless a line says so.\n"
    "cluster 3\n"
    "# option pre_vote on          # wavetank help language: every option and command\n"
    "\n"
    "prepare \"n1 becomes leader\"\n"
    "  uses leader_election.all_yes_votes.without_pre_vote\n"
    "  timeout n1                  # its election timer fires\n"
    "  settle                      # deliver until nothing moves\n"
    "  expect n1 leader term 1 commit 1   # the no-op of its term\n"
    "\n"
    "section \"A follower misses an entry\"\n"
    "  tests network_partition.follower_isolation   # wavetank features: all names\n"
    "  isolate n3\n"
    "  propose n1 \"add 1\" as first\n"
    "  settle\n"
    "  expect first ok             # n1 and n2 are a majority\n"
    "  expect n3 last 1\n"
    "\n"
    "section \"It catches up\"\n"
    "  tests network_partition.post_partition_recovery\n"
    "  heal\n"
    "  heartbeat n1                # a heartbeat shows n1 what n3 lacks\n"
    "  settle\n"
    "  expect all log \"1@1 2@1\" commit 2\n";

/* The name as a title: the last part, with blanks for underscores. */
static void title_of(const char *name, sim_text *out)
{
    const char *slash = strrchr(name, '/');
    const char *at = slash ? slash + 1 : name;
    size_t len = strlen(at);
    if (files_ends_in(at, ".scenario"))
        len -= strlen(".scenario");
    for (size_t i = 0; i < len; i++) {
        char c = at[i];
        if (c == '"' || c == '\\' || (unsigned char)c < ' ')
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
        code = cmd_mistake("give another name, or remove it first",
                           "new: %s exists and is not overwritten", path.at);
    } else if (!files_write(path.at, text.at, text.len, &error)) {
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

enum { FILE_BYTES_MAX = 1 << 20 };

/* A word of a starting point, and what takes its place. */
typedef struct placeholder {
    const char *name, *value;
} placeholder;

static void fill(const char *text, const placeholder *placeholders, sim_text *out)
{
    while (*text) {
        const placeholder *b = placeholders;
        while (b->name && strncmp(text, b->name, strlen(b->name)) != 0)
            b++;
        if (b->name) {
            sim_text_put(out, b->value);
            text += strlen(b->name);
        } else {
            sim_text_char(out, *text++);
        }
    }
}

/* The lines of its README that are to be typed; the program is called as it was, from there. */
static void print_next(const char *path, const char *readme)
{
    static const char typed[] = "    ", own[] = "    wavetank ";
    sim_text program = {0};
    files_error error;
    if (!strchr(os_program_name(), '/') ||
        !files_absolute(os_program_name(), &program, &error))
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

/* What is no text was built there. */
static bool copy(const char *from, const char *to, const placeholder *placeholders,
                 sim_text *readme, files_error *error)
{
    sim_text text = {0}, filled = {0};
    size_t bad;
    bool good = files_read(from, FILE_BYTES_MAX, &text, error);
    if (good && text.len && sim_text_utf8(text.at, text.len, &bad)) {
        fill(text.at, placeholders, &filled);
        good = files_write(to, filled.at, filled.len, error);
    }
    if (good && files_ends_in(from, "/README.md"))
        sim_text_put(readme, filled.at);
    sim_text_free(&text);
    sim_text_free(&filled);
    return good;
}

/* The folder of the language, and the scenario that stands beside it for all. */
static int copy_all(const char *from, const char *path, const placeholder *placeholders)
{
    files_error error;
    files_list found = {0};
    sim_text to = {0}, readme = {0}, first = {0};
    sim_text_format(&first, "%s/../first.scenario", from);
    sim_text_format(&to, "%s/first.scenario", path);
    bool good = copy(first.at, to.at, placeholders, &readme, &error) &&
                files_walk(from, "", &found, &error);
    for (size_t i = 0; good && i < found.n; i++) {
        sim_text_clear(&to);
        sim_text_format(&to, "%s/", path);
        fill(found.at[i] + strlen(from) + 1, placeholders, &to);
        good = copy(found.at[i], to.at, placeholders, &readme, &error);
    }
    if (good)
        print_next(path, readme.at);
    else
        cmd_message("%s", error.text);
    files_list_free(&found);
    sim_text_free(&to);
    sim_text_free(&readme);
    sim_text_free(&first);
    return good ? CMD_OK : CMD_SYSTEM;
}

static bool is_name(const char *s)
{
    bool good = islower((unsigned char)*s);
    for (; good && *s; s++)
        good = islower((unsigned char)*s) || isdigit((unsigned char)*s) || *s == '_';
    return good;
}

static int write_engine(const char *language, const char *path)
{
    static const char header[] = "/sim/engine.h";
    const char *slash = strrchr(path, '/'), *name = slash ? slash + 1 : path;
    sim_text place = {0}, installed = {0}, from = {0}, include = {0};
    sim_text_format(&place, "sim/engines/new/%s", language);
    sim_text_format(&installed, "share/wavetank/engines/new/%s", language);
    int code = CMD_USAGE;
    if (!is_name(name)) {
        cmd_mistake("it names files and functions: small letters, digits and _",
                    "new: '%s' is no name for an engine", name);
    } else if (files_exists(path)) {
        cmd_mistake("give another name, or remove it first",
                    "new: %s exists and is not overwritten", path);
    } else if (!load_beside_program("sim/engines/new", "share/wavetank/engines/new", NULL,
                                    &from)) {
        cmd_mistake("install it with `meson install`, or link to it instead of copying it",
                    "new: the folder share/wavetank is missing beside %s", os_program_path());
        code = CMD_SYSTEM;
    } else if (strchr(language, '/') ||
               !load_beside_program(place.at, installed.at, "README.md", &from)) {
        cmd_mistake(
            "there is: c, go, java, python, rust; any other speaks the protocol by itself "
            "(docs/engine_protocol.md)",
            "new: no engine to start from in '%s'", language);
    } else if (!load_beside_program(header + 1, "include/wavetank/sim/engine.h", NULL,
                                    &include)) {
        cmd_message("new: sim/engine.h is not beside the program");
        code = CMD_SYSTEM;
    } else {
        include.at[include.len - strlen(header)] = '\0';
        const placeholder placeholders[] = {
            {"my_raft", name}, {"/usr/local/include/wavetank", include.at}, {0}};
        code = copy_all(from.at, path, placeholders);
    }
    sim_text_free(&place);
    sim_text_free(&installed);
    sim_text_free(&from);
    sim_text_free(&include);
    return code;
}

/* ---- the command ------------------------------------------------------------------------ */

static int action(const cmd_args *args)
{
    if (args->rest_n != 1 || args->rest[0][0] == '\0')
        return cmd_mistake("for example: wavetank new scenarios/partitions/my_case",
                           "new: give one name");
    char *name = args->rest[0];
    if (!args->value[ENGINE])
        return write_scenario(name);
    for (size_t len = strlen(name); len > 1 && name[len - 1] == '/';)
        name[--len] = '\0'; /* as the shell completes a folder */
    return write_engine(args->value[ENGINE], name);
}

const cmd cmd_new = {
    .name = "new",
    .summary = "write a scenario to start from, or a Raft of your own",
    .usage = "[OPTIONS] NAME",
    .text = "Writes NAME.scenario, which passes as it stands. A file that exists is never "
            "overwritten.\n\n"
            "With --engine it writes a folder NAME that runs at once: a small Raft in that "
            "language "
            "and the glue between it and Wavetank, for you to put your own library there "
            "(docs/engines.md).",
    .examples = "wavetank new scenarios/partitions/my_case\tthen: wavetank run it\n"
                "wavetank new --engine c mine\ta Raft of your own in C\n",
    .options = options,
    .action = action,
};
