/* write_scenario.c - see write_scenario.h. */
#include "tools/wavetank/io/write_scenario.h"
#include "sim/base/hash.h"

#include <assert.h>
#include <string.h>
#include <sys/stat.h>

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
    const uint64_t checksum = sim_hash_bytes(0, file->at, text_len);
    sim_text_put(file, FILE_CHECKSUM_LINE);
    sim_text_hex16(file, checksum);
    sim_text_char(file, '\n');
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

bool files_write_scenario(const char *path, const char *text, bool force, files_error *error)
{
    sim_text file = {0};
    files_add_checksum(text, &file);
    const bool good =
        has_scenario(path, text) || ((force || files_may_write(path, FILE_SCENARIO, error)) &&
                                     files_overwrite(path, file.at, file.len, error));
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

bool files_write_finding(const char *usual, const char *text, const files_list *kept,
                         sim_text *written, files_error *error)
{
    sim_text path = {0};
    bool good = false;
    unsigned number = 0;
    do {
        do {
            sim_text_clear(&path);
            files_finding_path(usual, ++number, &path);
        } while (files_list_has_same(kept, path.at) && !has_scenario(path.at, text));
        good = files_write_scenario(path.at, text, false, error);
    } while (!good && error->refused && number < COPIES_MAX);
    if (!good) {
        sim_text_free(&path);
        return false;
    }
    /* A finding that is not yet shrunk goes beside a file of an earlier release.  Once it is
     * shrunk it may equal that file, and the copy beside it is needless. */
    if (written->len && strcmp(written->at, path.at) != 0 &&
        !files_list_has_same(kept, written->at))
        files_remove(written->at, FILE_SCENARIO);
    sim_text_free(written);
    *written = path;
    return true;
}

void files_explain_finding(const char *usual, const char *written, const files_list *kept,
                           sim_text *out)
{
    if (strcmp(usual, written) != 0)
        sim_text_format(
            out, "wavetank: kept %s, which %s; the new scenario is beside it: %s\n", usual,
            files_list_has_same(kept, usual) ? "is a file of --known" : "may have been edited",
            written);
}
