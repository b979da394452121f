/* log_names.c - chooses a distinct, printable name for each server of an import, from its IDs,
 * addresses, hosts and files. */
#include "traces/import/log_names.h"
#include "sim/base/compare.h"

#include <ctype.h>
#include <inttypes.h>

enum { NAME_BYTES_MAX = 64 };

const char *log_path_stem(log_import *import, const char *path)
{
    log_pattern *ending = log_pattern_new(
        /* something remains of the last component */
        "(?<=[^/])"
        /* a date: "-20250301" or ".2025-03-01T10" */
        "(?:[-_.](?:\\d{8,}|\\d{4}-\\d\\d-\\d\\d[-T_.\\d]*))?"
        /* an extension: ".log" or "-error.txt" */
        "(?:(?:[-_.]err(?:ors?)?)?\\.(?:log|txt|out|err|jsonl?|csv)"
        /* and its rotation: ".2" or ".old" */
        "(?:[-_.](?:\\d[-T_.\\d]*|old))?"
        /* or only a rotation, as in "syslog.1", but not the end of "10.0.0.1" */
        "|(?<!\\d)\\.\\d+)?"
        "(?:\\.gz)?$",
        NULL);
    const log_span whole = {path, strlen(path)};
    const size_t cut =
        log_pattern_match(ending, whole, 0) == LOG_MATCH ? log_pattern_matched(ending).len : 0;
    log_pattern_free(ending);
    return log_text(import, path, whole.len - cut);
}

const char *log_path_component(log_import *import, const char *path, int levels)
{
    size_t end = strlen(path);
    for (int level = 0;; level++) {
        size_t start = end;
        while (start && path[start - 1] != '/')
            start--;
        if (level == levels)
            return log_text(import, path + start, end - start);
        if (!start)
            return "";
        end = start - 1;
    }
}

int log_name_compare(const char *a, const char *b)
{
    for (; *a && *b; a++, b++) {
        const size_t a_digits = strspn(a, "0123456789"), b_digits = strspn(b, "0123456789");
        if (a_digits && b_digits && a_digits != b_digits)
            return SIM_COMPARE(a_digits, b_digits);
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

/* Whether this choice of the server could be taken for another server: that one has the same
 * text as the same choice, or the text is its ID, or its given or declared name. */
static bool is_shared(const char *choices[][NAME_CHOICES], uint32_t n, uint32_t id, int choice)
{
    const int rivals[] = {choice, NAME_ID, NAME_GIVEN, NAME_DECLARED};
    for (uint32_t other = 1; other <= n; other++) {
        if (other == id)
            continue;
        for (size_t i = 0; i < sizeof rivals / sizeof *rivals; i++) {
            const char *text = choices[other][rivals[i]];
            if (text && strcmp(text, choices[id][choice]) == 0)
                return true;
        }
    }
    return false;
}

static const char *best_choice(const char *choices[][NAME_CHOICES], uint32_t n, uint32_t id)
{
    for (int choice = 0; choice < NAME_CHOICES; choice++) {
        const char *text = choices[id][choice];
        if (text && *text && (choice == NAME_LAST_RESORT || !is_shared(choices, n, id, choice)))
            return text;
    }
    return "server";
}

void log_name_servers(log_import *import, const char *choices[][NAME_CHOICES])
{
    const uint32_t n = import->result.servers_n;
    sim_key_table taken = {0};
    sim_text name = {0};
    for (uint32_t id = 1; id <= n; id++) {
        sim_text_clear(&name);
        put_node_name(best_choice(choices, n, id), &name);
        /* Each server adds one name to the table, so only a new name gets the number `id`. */
        while (sim_key_number(&taken, name.at, name.len) != id)
            sim_text_format(&name, "-%" PRIu32, id);
        import->result.servers[id].name = log_text(import, name.at, name.len);
    }
    sim_key_table_free(&taken);
    sim_text_free(&name);
}
