/* log_names.c - see log_names.h. */
#include "traces/import/log_names.h"
#include "sim/base/compare.h"

#include <ctype.h>
#include <inttypes.h>

enum { NAME_BYTES_MAX = 64 };

const char *log_path_stem(log_import *import, const char *path)
{
    log_pattern *ending =
        log_pattern_new("(?<=[^/])(?:[-_.](?:\\d{8,}|\\d{4}-\\d\\d-\\d\\d[-T_.\\d]*))?"
                        "(?:(?:[-_.]err(?:ors?)?)?\\.(?:log|txt|out|err|jsonl?)"
                        "(?:[-_.](?:\\d[-T_.\\d]*|old))?|(?<!\\d)\\.\\d+)?(?:\\.gz)?$",
                        NULL);
    const log_span whole = {path, strlen(path)};
    const size_t cut =
        log_pattern_match(ending, whole, 0) == LOG_MATCH ? log_pattern_matched(ending).len : 0;
    log_pattern_free(ending);
    return log_text(import, path, whole.len - cut);
}

const char *log_path_component(log_import *import, const char *path, int levels)
{
    for (size_t end = strlen(path), start;; end = start - 1) {
        for (start = end; start && path[start - 1] != '/';)
            start--;
        if (!levels--)
            return log_text(import, path + start, end - start);
        if (!start)
            return "";
    }
}

int log_name_compare(const char *a, const char *b)
{
    for (; *a && *b; a++, b++) {
        const size_t x = strspn(a, "0123456789"), y = strspn(b, "0123456789");
        if (x && y && x != y)
            return SIM_COMPARE(x, y);
        if (*a != *b)
            break;
    }
    return SIM_COMPARE((uint8_t)*a, (uint8_t)*b);
}

/* A node's name cannot contain the separators of a recording. */
static void put_node_name(const char *text, sim_text *out)
{
    for (size_t len; *text && out->len < NAME_BYTES_MAX; text += len) {
        bool printable;
        len = sim_text_next(text, strlen(text), &printable);
        if (printable &&
            (len > 1 || isalnum((uint8_t)*text) || (out->len && strchr(".:-", *text))))
            sim_text_add(out, text, len);
        else
            sim_text_char(out, '_');
    }
}

static bool is_shared(const char *choices[][NAME_CHOICES], uint32_t n, uint32_t id, int choice)
{
    for (uint32_t other = 1; other <= n; other++)
        for (int c = 0; other != id && c < NAME_CHOICES; c++)
            if ((c == choice || c == NAME_ID || c <= NAME_DECLARED) && choices[other][c] &&
                strcmp(choices[other][c], choices[id][choice]) == 0)
                return true;
    return false;
}

void log_name_servers(log_import *import, const char *choices[][NAME_CHOICES])
{
    const uint32_t n = import->result.servers_n;
    key_table taken = {0};
    sim_text name = {0};
    for (uint32_t id = 1; id <= n; id++) {
        int c = 0;
        while (c < NAME_LAST_RESORT &&
               (!choices[id][c] || !*choices[id][c] || is_shared(choices, n, id, c)))
            c++;
        sim_text_clear(&name);
        put_node_name(choices[id][c] && *choices[id][c] ? choices[id][c] : "server", &name);
        while (key_number(&taken, name.at, name.len) != id)
            sim_text_format(&name, "-%" PRIu32, id);
        import->result.servers[id].name = log_text(import, name.at, name.len);
    }
    key_table_free(&taken);
    sim_text_free(&name);
}
