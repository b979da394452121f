/* page_map.c - reads and applies wavetank.map (see page_map.h). */
#include "tools/wavetank/docs/page_map.h"

#include "tools/wavetank/cli/cmd.h"
#include "traces/import/utf16.h"
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>

enum { MAP_BYTES_MAX = 1 << 20, WORDS_MAX = 3 };

static const char form[] = "it has a line for each page or pattern, with its folder there: "
                           "elections/* raft/elections";

/* Splits a line in place, up to a comment. Returns the number of words, or -1 for an open
 * quote. */
static int split_words(char *line, const char *words[WORDS_MAX])
{
    int n = 0;
    for (; n < WORDS_MAX; n++) {
        line += strspn(line, " \t");
        if (!*line || *line == '#')
            break;
        const bool quoted = *line == '"';
        line += quoted;
        words[n] = line;
        line += strcspn(line, quoted ? "\"" : " \t");
        if (*line)
            *line++ = '\0';
        else if (quoted)
            return -1;
    }
    return n;
}

static bool fits_a_page(const char *pattern, const files_list *pages)
{
    for (size_t i = 0; i < pages->n; i++)
        if (fnmatch(pattern, pages->at[i], 0) == 0)
            return true;
    return false;
}

static bool read_rule(const char *path, size_t number, char *line, const files_list *pages,
                      page_map *out)
{
    const char *words[WORDS_MAX] = {"", "", ""};
    const int n = split_words(line, words);
    if (n == 0)
        return true;
    if (n != 2 || !*words[1]) {
        cmd_mistake("write a pattern and a folder, in quotes if it has blanks: "
                    "elections/* \"my docs/raft\"",
                    "docs: %s: line %zu %s", path, number,
                    n < 0   ? "has no closing quote"
                    : n > 2 ? "has more than a pattern and a folder"
                            : "names no folder");
        return false;
    }
    /* Not an error: the same map also serves a call that names only some scenarios. */
    if (!fits_a_page(words[0], pages))
        cmd_message("docs: %s: warning: line %zu fits no page: %s", path, number, words[0]);
    files_list_add(&out->patterns, words[0]);
    files_list_add(&out->folders, words[1]);
    return true;
}

static bool read_text(const char *path, sim_text *text)
{
    files_error error;
    sim_decode_error undecoded;
    if (!files_read(path, MAP_BYTES_MAX, text, &error))
        cmd_mistake(form, "docs: %s", error.text);
    else if (!utf16_decode(text, &undecoded))
        cmd_mistake(undecoded.hint, "docs: %s: line %" PRIu64 ": %s", path, undecoded.line,
                    undecoded.text);
    else if (strlen(text->at) < text->len)
        cmd_mistake(form, "docs: %s: byte %zu is a NUL", path, strlen(text->at) + 1);
    else
        return true;
    return false;
}

bool page_map_read(const char *path, const files_list *pages, page_map *out)
{
    sim_text text = {0};
    bool good = read_text(path, &text);
    char *rest = good ? text.at : NULL;
    for (size_t number = 1; rest; number++) {
        char *line = strsep(&rest, "\n");
        sim_spaces_normalize(line, strlen(line));
        good &= read_rule(path, number, line, pages, out);
    }
    sim_text_free(&text);
    return good;
}

bool page_map_find(const page_map *map, const char *page, sim_text *out)
{
    for (size_t i = 0; i < map->patterns.n; i++) {
        const char *pattern = map->patterns.at[i], *folder = map->folders.at[i];
        if (fnmatch(pattern, page, 0) != 0)
            continue;
        /* The rule's folder replaces the folders that the pattern spells out. */
        size_t fixed = strcspn(pattern, "*?[\\");
        while (fixed > 0 && pattern[fixed - 1] != '/')
            fixed--;
        if (strcmp(folder, ".") != 0)
            sim_text_format(out, "%s/", folder);
        sim_text_put(out, page + fixed);
        return true;
    }
    return false;
}

void page_map_free(page_map *map)
{
    files_list_free(&map->patterns);
    files_list_free(&map->folders);
}
