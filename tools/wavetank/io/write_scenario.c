/* write_scenario.c - see write_scenario.h. */
#include "tools/wavetank/io/write_scenario.h"

#include <assert.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { COPIES_MAX = 1000 };

bool files_has_text(const char *path, const char *text, size_t len)
{
    struct stat status;
    sim_text bytes = {0};
    files_error error;
    const bool same = stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
                      (size_t)status.st_size == len && files_read(path, len, &bytes, &error) &&
                      bytes.len == len && memcmp(bytes.at, text, len) == 0;
    sim_text_free(&bytes);
    return same;
}

/* A text that was made from a finding may still have that finding's checksum. */
static void copy_without_checksums(const char *text, sim_text *out)
{
    sim_text_put(out, "");
    while (*text) {
        const size_t len = strcspn(text, "\n");
        if (!sim_starts_with(text, FILE_CHECKSUM_LINE)) {
            sim_text_add(out, text, len);
            sim_text_char(out, '\n');
        }
        text += len + (text[len] == '\n');
    }
}

size_t files_add_checksum(const char *text, sim_text *file)
{
    assert(!file->len);
    copy_without_checksums(text, file);
    const size_t text_len = file->len;
    owner_stamp_scenario(file);
    return text_len;
}

/* An equal file without a checksum may be the user's, and must not become replaceable. */
static bool has_scenario(const char *path, const char *text)
{
    sim_text file = {0};
    const size_t text_len = files_add_checksum(text, &file);
    const bool same =
        files_has_text(path, file.at, text_len) || files_has_text(path, file.at, file.len);
    sim_text_free(&file);
    return same;
}

/* False: the file is something else, or its checksum does not hold. */
static bool read_unedited(const char *path, sim_text *bytes)
{
    enum { GENERATED_BYTES_MAX = 64 << 20 };
    files_error error;
    return !files_irregular_kind(path) &&
           files_read(path, GENERATED_BYTES_MAX, bytes, &error) &&
           owner_of_scenario(bytes) == FILES_OURS;
}

bool files_is_unedited_scenario(const char *path)
{
    sim_text bytes = {0};
    const bool is_unedited = read_unedited(path, &bytes);
    sim_text_free(&bytes);
    return is_unedited;
}

bool files_write_scenario(const char *path, const char *text, bool force, files_error *error)
{
    if (has_scenario(path, text))
        return true;
    sim_text file = {0};
    files_add_checksum(text, &file);
    const bool good = force || files_is_unedited_scenario(path)
                          ? files_write(FILES_NAMED, path, file.at, file.len, error)
                          : files_create(path, file.at, file.len, error);
    if (!good && error->refused)
        (void)snprintf(
            error->text, sizeof error->text,
            "the scenario would overwrite %.900s, which was edited or not written by "
            "wavetank",
            path);
    sim_text_free(&file);
    return good;
}

void files_finding_path(const char *usual, unsigned number, sim_text *out)
{
    static const char ending[] = ".scenario";
    assert(files_ends_in(usual, ending) && number >= 1);
    if (number == 1) {
        sim_text_put(out, usual);
    } else {
        sim_text_add(out, usual, strlen(usual) - strlen(ending));
        sim_text_format(out, ".%u%s", number, ending);
    }
}

bool files_list_has_same(const files_list *list, const char *path)
{
    for (size_t i = 0; list && i < list->n; i++)
        if (files_are_same(list->at[i], path))
            return true;
    return false;
}

static void copy_without_comments(const char *text, sim_text *out)
{
    sim_text_put(out, "");
    while (*text) {
        const size_t len = strcspn(text, "\r\n");
        if (len > strspn(text, " \t") && *text != '#') {
            sim_text_add(out, text, len);
            sim_text_char(out, '\n');
        }
        text += len + (text[len] != '\0');
    }
}

static bool is_another_finding(const char *path, const char *text)
{
    sim_text file = {0};
    sim_text old_commands = {0};
    sim_text new_commands = {0};
    bool is_another = false;
    if (read_unedited(path, &file)) {
        copy_without_comments(file.at, &old_commands);
        copy_without_comments(text, &new_commands);
        is_another = strcmp(old_commands.at, new_commands.at) != 0;
    }
    sim_text_free(&file);
    sim_text_free(&old_commands);
    sim_text_free(&new_commands);
    return is_another;
}

typedef struct numbered_file {
    const char *usual, *text;
    const files_list *kept;
    bool keeps_findings;
    const char *superseded; /* or NULL */
} numbered_file;

static bool must_stay(const numbered_file *file, const char *path)
{
    if (files_list_has_same(file->kept, path))
        return !has_scenario(path, file->text);
    if (file->superseded && strcmp(file->superseded, path) == 0)
        return false;
    return file->keeps_findings && is_another_finding(path, file->text);
}

static bool write_numbered(numbered_file file, sim_text *written, files_error *error)
{
    file.superseded = written->len ? written->at : NULL;
    sim_text path = {0};
    bool good = false;
    unsigned number = 0;
    do {
        do {
            sim_text_clear(&path);
            files_finding_path(file.usual, ++number, &path);
        } while (must_stay(&file, path.at));
        good = files_write_scenario(path.at, file.text, /*force=*/false, error);
    } while (!good && error->refused && number < COPIES_MAX);
    if (!good) {
        sim_text_free(&path);
        return false;
    }
    /* A finding that is not yet shrunk goes beside the file of an earlier search.  Once it is
     * shrunk it may equal that file, and the copy beside it is needless. */
    if (file.superseded && strcmp(file.superseded, path.at) != 0 &&
        !files_list_has_same(file.kept, file.superseded) &&
        files_is_unedited_scenario(file.superseded))
        unlink(file.superseded);
    sim_text_free(written);
    *written = path;
    return true;
}

bool files_write_finding(const char *usual, const char *text, const files_list *kept,
                         sim_text *written, files_error *error)
{
    return write_numbered((numbered_file){usual, text, kept, .keeps_findings = true}, written,
                          error);
}

bool files_write_example(const char *usual, const char *text, sim_text *written,
                         files_error *error)
{
    return write_numbered((numbered_file){usual, text, .keeps_findings = false}, written,
                          error);
}

void files_explain_finding(const char *usual, const char *written, const files_list *kept,
                           sim_text *out)
{
    if (strcmp(usual, written) == 0)
        return;
    const char *reason = "may have been edited";
    if (files_list_has_same(kept, usual))
        reason = "is a file of --known";
    else if (files_is_unedited_scenario(usual))
        reason = "has another failing run";
    sim_text_format(out, "wavetank: kept %s, which %s; the new scenario is beside it: %s\n",
                    usual, reason, written);
}
