/* documented.c - see documented.h. */
#include "tools/wavetank/fuzz/documented.h"
#include "scenarios/lang/editor.h"
#include "sim/base/word_matching.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/fuzz/cause_record.h"
#include "tools/wavetank/load/bundled_libraries.h"
#include "tools/wavetank/load/load.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

bool documented_has_library(const char *library)
{
    return bundled_library_described(library) != NULL;
}

/* Below the working folder, the path is relative. */
static bool find_folder(const bundled_library *l, sim_text *out)
{
    sim_text built = sim_text_formatted("sim/engines/%s/found", l->name);
    sim_text installed = sim_text_formatted("share/wavetank/engines/%s/found", l->name);
    sim_text path = {0};
    const bool exists = load_beside_program(built.at, installed.at, ".scenario", &path);
    char here[PATH_MAX];
    const char *rest = path.at;
    if (exists)
        sim_text_put(out,
                     getcwd(here, sizeof here) && sim_skip(&rest, here) && sim_skip(&rest, "/")
                         ? rest
                         : path.at);
    sim_text_free(&built);
    sim_text_free(&installed);
    sim_text_free(&path);
    return exists;
}

enum { HAS_RECOVERY = 1, HAS_FORGERY = 2 };

/* After these, even a correct library fails with the causes of real bugs. */
static unsigned unfair_faults_of(const char *text)
{
    scenario_editor lines = {0};
    scenario_editor_read(&lines, text);
    unsigned faults = scenario_find_class(&lines, SCENARIO_RECOVERS) ? HAS_RECOVERY : 0;
    for (const scenario_parsed_line *line = lines.lines; line < lines.lines + lines.n; line++) {
        const scenario_span word =
            line->words_n ? scenario_words(line, 0, 1) : (scenario_span){0};
        faults |= word.len && sim_has_word("inject", word.at, word.len) ? HAS_FORGERY : 0;
    }
    scenario_editor_free(&lines);
    return faults;
}

static bool has_symptom(const char *path, const char *cause, unsigned faults)
{
    sim_text source = {0};
    bool is_alike = false;
    if (files_read(path, SCENARIO_TEXT_MAX, &source, &(files_error){0}) && source.len) {
        const char *rest = source.at;
        for (cause_record record; !is_alike && cause_record_next(&rest, &record);)
            is_alike = cause_record_has(&record, cause);
    }
    is_alike = is_alike && !(faults & ~unfair_faults_of(source.at));
    sim_text_free(&source);
    return is_alike;
}

documented_bugs documented_find(const char *library, const char *cause, const char *script)
{
    documented_bugs like = {0};
    files_list all = {0};
    const bundled_library *l = bundled_library_described(library);
    if (l && *cause && find_folder(l, &like.folder) &&
        files_walk(like.folder.at, ".scenario", &all, &(files_error){0})) {
        like.name = l->name;
        like.version = l->version;
        const unsigned faults = unfair_faults_of(script);
        for (int wants_variant = 0; wants_variant < 2; wants_variant++)
            for (size_t i = 0; i < all.n; i++)
                if (sim_starts_with(all.at[i] + like.folder.len, "/variants/") ==
                        wants_variant &&
                    has_symptom(all.at[i], cause, faults))
                    files_list_add(&like.files, all.at[i]);
    }
    files_list_free(&all);
    return like;
}

void documented_put(const documented_bugs *like, sim_text *out)
{
    if (like->files.n)
        sim_text_format(out,
                        "looks like a documented bug of %s %s (same symptom; not proved):\n",
                        like->name, like->version);
    for (size_t i = 0; i < like->files.n; i++)
        sim_text_format(out, "  %s\n", like->files.at[i]);
}

void documented_put_command(const documented_bugs *like, const char *engine, sim_text *out)
{
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " fuzz%s --known ", engine);
    cmd_shell_word(like->folder.at, out);
}

void documented_free(documented_bugs *like)
{
    sim_text_free(&like->folder);
    files_list_free(&like->files);
}
