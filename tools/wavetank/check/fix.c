/* fix.c - see fix.h. */
#include "tools/wavetank/check/fix.h"
#include "scenarios/lang/corrections.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/unified_diff.h"
#include "tools/wavetank/io/write.h"
#include "tools/wavetank/load/load.h"

#include <string.h>

static bool correct_once(const char *path, feature_registry *registry, sim_text *text)
{
    load parsed;
    (void)load_text(&parsed, path, text->at, load_features(registry)); /* see its diags */
    const bool has_changed = scenario_correct(path, &parsed.diags, text);
    load_free(&parsed);
    return has_changed;
}

/* Decoded, the lines have no carriage returns. */
static void print_difference(const char *path, sim_text *before, sim_text *after)
{
    sim_decode_error error;
    sim_text difference = {0}, plain = {0};
    /* A text that looks like another encoding stays as it is, and is made plain below. */
    (void)sim_text_decode(before, &error);
    (void)sim_text_decode(after, &error);
    unified_diff((diff_side){path, before->at}, (diff_side){path, after->at}, /*colour=*/false,
                 &difference);
    sim_text_plain(&plain, difference.at, difference.len);
    (void)fputs(plain.at, stdout);
    (void)fflush(stdout); /* the remaining mistakes follow on standard error */
    sim_text_free(&difference);
    sim_text_free(&plain);
}

int check_fix(const char *path, feature_registry *registry, bool quiet, bool *has_changed)
{
    if (strcmp(path, "-") == 0 || files_irregular_kind(path))
        return cmd_mistake("save it as a file first", "check: --fix cannot change %s",
                           strcmp(path, "-") == 0 ? "standard input" : path);
    sim_text file = {0}, before = sim_text_of(""), after = {0};
    files_error error;
    int code = CMD_OK;
    load_source_path(path, &file);
    /* The caller reports a file that cannot be read, or that has a NUL byte. */
    if (files_read(file.at, SCENARIO_TEXT_MAX, &before, &error) &&
        strlen(before.at) == before.len) {
        sim_text_put(&after, before.at);
        while (!cmd_interrupted && correct_once(file.at, registry, &after))
            *has_changed = true;
    }
    if (*has_changed && !files_write(FILES_NAMED, file.at, after.at, after.len, &error)) {
        *has_changed = false;
        code = cmd_write_failed(&error);
    }
    if (*has_changed && !quiet)
        print_difference(file.at, &before, &after);
    sim_text_free(&file);
    sim_text_free(&before);
    sim_text_free(&after);
    return code;
}
