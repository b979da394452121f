/* json_log.c - see json_log.h. */
#include "traces/import/json_log.h"

#include "sim/base/json.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

enum { OTHER, MESSAGE, ENVELOPE, MODULE, TIME, HOST, PROCESS, LEVEL, DROPPED, MEANINGS };

/* If a record has several keys with one meaning, the first of this list counts. */
static const struct {
    const char *key;
    int meaning;
} keys[] = {
    {"msg", MESSAGE},      {"@message", MESSAGE},
    {"message", MESSAGE},  {"log", ENVELOPE},
    {"MESSAGE", ENVELOPE}, {"line", ENVELOPE},
    {"Output", ENVELOPE},  {"Time", TIME},
    {"@module", MODULE},   {"logger", MODULE},
    {"ts", TIME},          {"@timestamp", TIME},
    {"timestamp", TIME},   {"time", TIME},
    {"timeMillis", TIME},  {"__REALTIME_TIMESTAMP", TIME},
    {"_HOSTNAME", HOST},   {"hostname", HOST},
    {"_PID", PROCESS},     {"level", LEVEL},
    {"@level", LEVEL},     {"caller", DROPPED},
    {"@caller", DROPPED},  {"date_time", TIME},
};
enum { KEYS_N = sizeof keys / sizeof *keys };

/* The position of its key in that list, or KEYS_N. */
static size_t rank_of(const sim_json *value)
{
    for (size_t i = 0; value->kind == SIM_JSON_TEXT && i < KEYS_N; i++)
        if (*keys[i].key == *value->name && strcmp(keys[i].key, value->name) == 0)
            return i;
    return KEYS_N;
}

static int meaning_of(size_t rank)
{
    return rank < KEYS_N ? keys[rank].meaning : OTHER;
}

/* Returns the position after the string that opens at `i`. */
static size_t string_end(log_span text, size_t i)
{
    for (const char *quote; (quote = memchr(text.at + i + 1, '"', text.len - i - 1));) {
        size_t backslashes = 0;
        i = (size_t)(quote - text.at);
        while (text.at[i - 1 - backslashes] == '\\')
            backslashes++;
        if (backslashes % 2 == 0)
            return i + 1;
    }
    return text.len;
}

size_t json_log_length(log_span text)
{
    int depth = 0;
    for (size_t i = 0; i < text.len; i = text.at[i] == '"' ? string_end(text, i) : i + 1) {
        depth += (text.at[i] == '{') - (text.at[i] == '}');
        if (!depth)
            return i + 1;
    }
    return 0;
}

/* The position of the first byte from `i` on that is no space, or the text's length. */
static size_t skip_spaces(log_span text, size_t i)
{
    while (i < text.len && isspace((uint8_t)text.at[i]))
        i++;
    return i;
}

bool json_log_is_document(log_span start)
{
    const bool has_mark = start.len >= 3 && memcmp(start.at, "\xEF\xBB\xBF", 3) == 0;
    size_t i = skip_spaces(start, has_mark ? 3 : 0);
    const bool is_array = i < start.len && start.at[i] == '[';
    if (is_array)
        i = skip_spaces(start, i + 1);
    if (i == start.len || start.at[i] != '{')
        return false;
    const size_t key = skip_spaces(start, i + 1);
    if (key == start.len || start.at[key] != '"' ||
        (!is_array && !memchr(start.at + i, '\n', key - i)))
        return false;
    /* A log may begin with a dump of its settings, but its own lines are not indented. */
    for (; i + 1 < start.len; i++)
        if (start.at[i] == '\n' && !strchr(" \t\r\n{}],", start.at[i + 1]))
            return false;
    return true;
}

bool json_log_is_lone_message(log_span line)
{
    const size_t quote = skip_spaces(line, 0);
    if (quote == line.len || line.at[quote] != '"')
        return false;
    const log_span rest = {line.at + quote + 1, line.len - quote - 1};
    for (size_t i = 0; i < KEYS_N; i++) {
        const size_t len = strlen(keys[i].key);
        if ((keys[i].meaning == MESSAGE || keys[i].meaning == ENVELOPE) && rest.len > len &&
            memcmp(rest.at, keys[i].key, len) == 0 && rest.at[len] == '"')
            return true;
    }
    return false;
}

/* Writes a value as Go's %+v does. */
static void put_value(const sim_json *value, sim_text *out)
{
    const bool object = value->kind == SIM_JSON_OBJECT;
    if (value->kind == SIM_JSON_YES || value->kind == SIM_JSON_NO)
        sim_text_put(out, value->kind == SIM_JSON_YES ? "true" : "false");
    sim_text_put(out, value->text);
    if (!object && value->kind != SIM_JSON_LIST)
        return;
    sim_text_char(out, object ? '{' : '[');
    for (const sim_json *item = value->first; item; item = item->next) {
        if (object)
            sim_text_format(out, "%s:", item->name);
        put_value(item, out);
        sim_text_put(out, item->next ? " " : "");
    }
    sim_text_char(out, object ? '}' : ']');
}

/* ClickHouse writes its logger and its message as in its text log, also with several lines.
 * Returns the logger, or NULL if the record is from another program. */
static const char *clickhouse_logger(const sim_json *root)
{
    const char *logger = NULL;
    bool has_time = false;
    for (const sim_json *value = root->first; value; value = value->next) {
        has_time |= strcmp(value->name, "date_time") == 0;
        if (value->kind == SIM_JSON_TEXT && strcmp(value->name, "logger_name") == 0)
            logger = value->text;
    }
    return has_time ? logger : NULL;
}

/* The text at a path such as "host.name"; "" if there is none. A key may have dots itself. */
static const char *text_at(const sim_json *object, const char *path)
{
    for (const sim_json *value = object->first; value; value = value->next) {
        if (*value->name != *path || !sim_starts_with(path, value->name))
            continue;
        const char *rest = path + strlen(value->name);
        if (!*rest && value->kind == SIM_JSON_TEXT)
            return value->text;
        const char *inner =
            *rest == '.' && value->kind == SIM_JSON_OBJECT ? text_at(value, rest + 1) : "";
        if (*inner)
            return inner;
    }
    return "";
}

/* Where a collector has got the line; "" if it does not say. Several pods may share a host. In
 * a server's own record, a plain "host" may be a peer. */
static const char *collected_host(const sim_json *root, bool is_envelope)
{
    static const char *const paths[] = {"kubernetes.pod_name", "kubernetes.pod.name",
                                        "host.name", "host.hostname"};
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++) {
        const char *host = text_at(root, paths[i]);
        if (*host)
            return host;
    }
    return is_envelope ? text_at(root, "host") : "";
}

bool json_log_is_whole_line(const char *text)
{
    enum { STAMP_WORD_BYTES_MAX = 4 }; /* "Mar", or "raft" before a date */
    text += strspn(text, " \t");
    if (text[0] == '{' && text[1] == '"')
        return true;
    for (size_t letters = 0; *text && letters <= STAMP_WORD_BYTES_MAX; text++) {
        if (*text == ':' && isdigit((uint8_t)text[1]) && isdigit((uint8_t)text[2]) &&
            text[3] == ':')
            return true;
        letters = isalpha((uint8_t)*text) ? letters + 1 : 0;
    }
    return false;
}

/* The server's line if this is a collector's record, or else NULL. Servers and collectors both
 * use the key "message", but only a collector puts a whole line there, or omits the level. */
static const char *collected_line(const sim_json *root, const char *const found[MEANINGS])
{
    if (!*found[MESSAGE])
        return strpbrk(found[ENVELOPE], " {") ? found[ENVELOPE] : NULL;
    if (json_log_is_whole_line(found[MESSAGE]))
        return found[MESSAGE];
    const bool has_logger = *found[LEVEL] || *found[MODULE] || *found[DROPPED];
    const bool is_collected = !has_logger && found[MESSAGE] == text_at(root, "message") &&
                              *collected_host(root, /*is_envelope=*/true);
    return is_collected ? found[MESSAGE] : NULL;
}

bool json_log_flatten(log_span object, const char *server_field, sim_arena *arena,
                      json_log *record, sim_text *out)
{
    char *copy = sim_arena_text(arena, object.at, object.len);
    const sim_json *root = sim_json_read_numbers_as_text(copy, object.len, arena);
    const char *found[MEANINGS] = {"", "", "", "", "", "", "", "", ""};
    if (!root)
        return false;
    bool has_logger_name = false;
    size_t ranks[MEANINGS] = {0}; /* of what is found */
    for (const sim_json *value = root->first; value; value = value->next) {
        const size_t rank = rank_of(value);
        const int meaning = meaning_of(rank);
        has_logger_name |= *value->name == 'l' && strcmp(value->name, "logger_name") == 0;
        if (!*found[meaning] || (*value->text && rank < ranks[meaning])) {
            found[meaning] = value->text;
            ranks[meaning] = rank;
        }
    }
    const char *line = collected_line(root, found);
    *record = (json_log){.time = found[TIME],
                         .host = found[HOST],
                         .program = "",
                         .server = server_field ? text_at(root, server_field) : "",
                         .process = found[PROCESS],
                         .level = found[LEVEL],
                         .has_message = !line && *found[MESSAGE],
                         .is_envelope = line != NULL};
    const char *host = collected_host(root, record->is_envelope);
    if (*host)
        record->host = host;
    if (line) {
        record->program = text_at(root, "container_name");
        sim_text_put(out, line);
        return true;
    }
    const char *logger =
        has_logger_name && record->has_message ? clickhouse_logger(root) : NULL;
    record->has_lines = logger != NULL;
    found[MODULE] = logger ? logger : found[MODULE];
    sim_text_put(out, found[MODULE]);
    sim_text_put(out, *found[MODULE] ? ": " : "");
    sim_text_put(out, found[MESSAGE]);
    const char *separator = record->has_message ? ": " : "";
    for (const sim_json *value = root->first; value && !logger; value = value->next) {
        assert(value->text);
        const bool is_written =
            *value->text && (value->text == found[MESSAGE] || value->text == found[MODULE] ||
                             value->text == found[TIME]);
        if (is_written || meaning_of(rank_of(value)) >= LEVEL)
            continue;
        const bool quoted = value->first || strchr(value->text, ' ');
        sim_text_put(out, separator);
        if (strchr(value->name, ' ')) /* so that "last term" is not taken for "term" */
            sim_text_format(out, "\"%s\"", value->name);
        else
            sim_text_put(out, value->name);
        sim_text_put(out, quoted ? "=\"" : "=");
        put_value(value, out);
        sim_text_put(out, quoted ? "\"" : "");
        separator = " ";
    }
    return true;
}
