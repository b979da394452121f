/* upgrade.c - see upgrade.h. */
#include "tools/wavetank/new/upgrade.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/unfinished.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/new/binding.h"
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { OLD_BYTES_MAX = 1 << 26 };

typedef enum old_state {
    OLD_ABSENT,
    OLD_CURRENT,   /* it has the new text */
    OLD_UNCHANGED, /* since Wavetank wrote it */
    OLD_CHANGED,
} old_state;

/* One file that the binding has, or had. */
typedef struct step {
    const char *relative;
    sim_text path, old_text;
    const sim_text *new_text; /* NULL: the file is obsolete */
    old_state old;
} step;

typedef struct upgrade {
    const char *folder;
    const binding_layout *layout;
    go_module module; /* if the layout is in one */
    file_set files;   /* of this version; the last is the lock file */
    binding_records records;
    step *steps;
    size_t steps_n;
} upgrade;

/* ---- looking ----------------------------------------------------------------------------- */

/* A link may lead to a binding that other folders share, or into Wavetank's own. */
static int refuse_irregular(step *s)
{
    for (size_t end = s->path.len - strlen(s->relative); end <= s->path.len; end++) {
        const char after = s->path.at[end];
        if (after != '/' && after != '\0')
            continue;
        struct stat status;
        int code = CMD_OK;
        s->path.at[end] = '\0';
        if (lstat(s->path.at, &status) == 0 &&
            !(after ? S_ISDIR(status.st_mode) : S_ISREG(status.st_mode)))
            code = cmd_mistake("nothing was changed; move it away, and upgrade again",
                               "new: %s is %s, but the binding needs a %s there", s->path.at,
                               S_ISLNK(status.st_mode) ? "a link" : "in the way",
                               after ? "folder" : "file");
        s->path.at[end] = after;
        if (code != CMD_OK)
            return code;
    }
    return CMD_OK;
}

static int add_step(upgrade *u, const char *relative, const sim_text *new_text)
{
    step *s = &u->steps[u->steps_n++];
    *s = (step){.relative = relative, .new_text = new_text};
    files_join(&s->path, u->folder, relative);
    files_error error;
    const int code = refuse_irregular(s);
    if (code != CMD_OK || !files_exists(s->path.at))
        return code;
    if (!files_read(s->path.at, OLD_BYTES_MAX, &s->old_text, &error))
        return cmd_system_failed(error.text);
    if (new_text && binding_texts_are_equal(&s->old_text, new_text))
        s->old = OLD_CURRENT;
    else if (binding_records_have(&u->records, relative, &s->old_text))
        s->old = OLD_UNCHANGED;
    else
        s->old = OLD_CHANGED;
    return CMD_OK;
}

/* The lock file comes last, so that an interrupted upgrade can be repeated. */
static int plan(upgrade *u)
{
    const file_set_file *lock = &u->files.at[u->files.n - 1];
    u->steps = sim_alloc((u->files.n + u->records.paths.n) * sizeof *u->steps);
    int code = CMD_OK;
    for (const file_set_file *file = u->files.at; code == CMD_OK && file < lock; file++)
        code = add_step(u, file->path.at, &file->text);
    for (size_t i = 0; code == CMD_OK && i < u->records.paths.n; i++)
        if (!file_set_find(&u->files, u->records.paths.at[i]))
            code = add_step(u, u->records.paths.at[i], NULL);
    if (code == CMD_OK)
        code = add_step(u, lock->path.at, &lock->text);
    step *last = &u->steps[u->steps_n - 1];
    if (code == CMD_OK && last->old == OLD_CHANGED)
        last->old = OLD_UNCHANGED;
    return code;
}

/* A file that the lock file does not name is the user's own. */
static int refuse_users_file(const upgrade *u)
{
    const step *foreign = NULL;
    for (const step *s = u->steps; s < u->steps + u->steps_n; s++)
        if (s->old == OLD_CHANGED && !files_list_has(&u->records.paths, s->relative) &&
            strcmp(s->relative, BINDING_LOCK) != 0)
            foreign = s;
    if (!foreign)
        return CMD_OK;
    return cmd_mistake("nothing was changed; rename that file, and upgrade again",
                       "new: the binding would overwrite %s, which wavetank did not write",
                       foreign->path.at);
}

/* ---- changing ---------------------------------------------------------------------------- */

/* A link to the file is no copy, because the file is about to be replaced. */
static bool is_copy_of(const char *path, const step *s)
{
    return files_has_text(path, s->old_text.at, s->old_text.len) &&
           !files_are_same(path, s->path.at);
}

/* No compiler takes a file with this ending.  An upgrade that failed may have made the copy. */
static bool keep_copy(const step *s, files_error *error)
{
    const sim_text *text = &s->old_text;
    sim_text copy = sim_text_formatted("%s.yours", s->path.at);
    for (int number = 2;
         (files_exists(copy.at) || files_irregular_kind(copy.at)) && !is_copy_of(copy.at, s);
         number++) {
        sim_text_clear(&copy);
        sim_text_format(&copy, "%s.yours.%d", s->path.at, number);
    }
    const bool good =
        is_copy_of(copy.at, s) || files_create(copy.at, text->at, text->len, error);
    if (good)
        printf("kept     %s, your changed version of %s\n", copy.at, s->relative);
    sim_text_free(&copy);
    return good;
}

static bool take_step(const upgrade *u, const step *s, files_error *error)
{
    if (s->old == OLD_CHANGED && !keep_copy(s, error))
        return false;
    const bool good = s->new_text ? files_write(FILES_NAMED, s->path.at, s->new_text->at,
                                                s->new_text->len, error)
                                  : files_delete(u->folder, s->relative, error);
    const char *verb = s->old == OLD_ABSENT ? "added" : "renewed";
    if (good)
        printf("%-8s %s\n", s->new_text ? verb : "removed", s->path.at);
    return good;
}

static int take_steps(const upgrade *u)
{
    size_t taken = 0, kept = 0;
    for (const step *s = u->steps; s < u->steps + u->steps_n; s++) {
        files_error error;
        if (s->old == (s->new_text ? OLD_CURRENT : OLD_ABSENT))
            continue;
        if (!take_step(u, s, &error)) {
            const int code = cmd_write_failed(&error);
            cmd_message("the upgrade of %s is incomplete, but nothing is lost; repeat it",
                        u->folder);
            return code;
        }
        taken++;
        kept += s->old == OLD_CHANGED;
    }
    printf("%s %s the %s of wavetank %s%s\n", u->folder, taken ? "now has" : "already has",
           u->layout->title, TRACE_PROGRAM_VERSION, taken ? "; build the engine again" : "");
    if (kept)
        cmd_message("warning: your changes to %zu file%s of the %s no longer apply; see the "
                    "lines with 'kept'",
                    kept, sim_plural(kept), u->layout->title);
    return CMD_OK;
}

/* Half a binding does not compile, so Ctrl-C takes effect only afterwards. */
static int take_steps_uninterrupted(const upgrade *u)
{
    sigset_t before;
    unfinished_block_signals(&before);
    const int code = take_steps(u);
    (void)fflush(stdout);
    sigprocmask(SIG_SETMASK, &before, NULL);
    return code;
}

/* ---- the folder -------------------------------------------------------------------------- */

static bool is_plugin_folder(const char *folder)
{
    files_list sources = {0};
    sim_text makefile = {0}, text = {0};
    files_error error;
    files_join(&makefile, folder, "Makefile");
    const bool has_makefile = files_exists(makefile.at) && !files_irregular_kind(makefile.at);
    bool found = false;
    if (has_makefile && files_walk(folder, ".c", &sources, &error)) {
        for (size_t i = 0; !found && i < sources.n; i++) {
            sim_text_clear(&text);
            found = !strchr(sources.at[i] + strlen(folder) + 1, '/') &&
                    files_read(sources.at[i], OLD_BYTES_MAX, &text, &error) && text.len &&
                    strstr(text.at, "wavetank_engine");
        }
    }
    files_list_free(&sources);
    sim_text_free(&makefile);
    sim_text_free(&text);
    return found;
}

static int report_no_lock(const char *folder)
{
    if (!files_is_folder(folder))
        return cmd_mistake("give a folder that `wavetank new --engine` wrote",
                           "new: there is no folder %s", folder);
    if (is_plugin_folder(folder)) {
        printf(
            "%s is a plug-in in C, which has no copy of a binding; nothing was changed\n"
            "to use this version's headers, set their path in its Makefile and build again\n",
            folder);
        return CMD_OK;
    }
    sim_text inner = {0}, lock = {0};
    files_join(&inner, folder, "wavetank");
    files_join(&lock, folder, BINDING_LOCK);
    if (binding_layout_of(inner.at))
        cmd_mistake("nothing was changed; give that folder",
                    "new: %s is no engine's folder, but %s is one", folder, inner.at);
    else
        cmd_mistake("nothing was changed; restore that file, or write a new folder with "
                    "`wavetank new --engine` and move your own files into it; a binding that "
                    "is a dependency by path or URL is upgraded there "
                    "(docs/library/own_repository.md)",
                    files_exists(lock.at) ? "new: cannot upgrade %s: its " BINDING_LOCK
                                            " lists no binding's files"
                                          : "new: cannot upgrade %s: it has no " BINDING_LOCK
                                            ", which tells Wavetank's files from yours",
                    folder);
    sim_text_free(&lock);
    sim_text_free(&inner);
    return CMD_USAGE;
}

static int run(upgrade *u, const char *engines)
{
    files_error error;
    if (u->layout->is_in_go_module) {
        const char *objection = go_module_find(u->folder, &u->module)
                                    ? go_module_objection(&u->module)
                                    : "there is no go.mod in it or above it";
        if (objection)
            return cmd_mistake(objection, "new: %s is no longer a package of a Go module",
                               u->folder);
    }
    if (!binding_add_files(u->layout, engines, u->folder, &u->module, &u->files, &error))
        return cmd_system_failed(error.text);
    sim_text lock = {0};
    files_join(&lock, u->folder, BINDING_LOCK);
    binding_records_read(&u->records, u->layout, lock.at);
    sim_text_free(&lock);
    int code = plan(u);
    if (code == CMD_OK)
        code = refuse_users_file(u);
    return code == CMD_OK ? take_steps_uninterrupted(u) : code;
}

/* After a colleague's upgrade, the adapter may use what this version's binding lacks. */
static int refuse_later_version(const char *folder)
{
    sim_text version = {0};
    int code = CMD_OK;
    if (binding_is_from_later_version(folder, &version))
        code =
            cmd_mistake("nothing was changed; install that version of wavetank or a later one",
                        "new: %s has the binding of wavetank %s, but this is the older %s",
                        folder, version.at, TRACE_PROGRAM_VERSION);
    sim_text_free(&version);
    return code;
}

int upgrade_folder(const char *folder)
{
    const int refusal = refuse_later_version(folder);
    if (refusal != CMD_OK)
        return refusal;
    upgrade u = {.folder = folder, .layout = binding_layout_of(folder)};
    if (!u.layout)
        return report_no_lock(folder);
    sim_text engines = {0};
    const int code = binding_find_engines(&engines) ? run(&u, engines.at) : CMD_SYSTEM;
    for (size_t i = 0; i < u.steps_n; i++) {
        sim_text_free(&u.steps[i].path);
        sim_text_free(&u.steps[i].old_text);
    }
    free(u.steps);
    go_module_free(&u.module);
    binding_records_free(&u.records);
    file_set_free(&u.files);
    sim_text_free(&engines);
    return code;
}
