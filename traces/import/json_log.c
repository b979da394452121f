/* json_log.c - see json_log.h. */
#include "traces/import/json_log.h"

#include "sim/base/json.h"

#include <assert.h>
#include <string.h>

enum { OTHER, MESSAGE, ENVELOPE, MODULE, TIME, HOST, PROCESS, LEVEL, DROPPED, MEANINGS };

static int meaning_of(const sim_json *value)
{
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
    for (size_t i = 0; value->kind == SIM_JSON_TEXT && i < sizeof keys / sizeof *keys; i++)
        if (*keys[i].key == *value->name && strcmp(keys[i].key, value->name) == 0)
            return keys[i].meaning;
    return OTHER;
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

bool json_log_flatten(log_span object, sim_arena *arena, json_log *record, sim_text *out)
{
    char *copy = sim_arena_text(arena, object.at, object.len);
    const sim_json *root = sim_json_read_numbers_as_text(copy, object.len, arena);
    const char *found[MEANINGS] = {"", "", "", "", "", "", "", "", ""};
    if (!root)
        return false;
    bool has_logger_name = false;
    for (const sim_json *value = root->first; value; value = value->next) {
        const int meaning = meaning_of(value);
        has_logger_name |= *value->name == 'l' && strcmp(value->name, "logger_name") == 0;
        found[meaning] = *found[meaning] ? found[meaning] : value->text;
    }
    *record = (json_log){found[TIME],
                         found[HOST],
                         found[PROCESS],
                         found[LEVEL],
                         *found[MESSAGE] != '\0',
                         .is_envelope = !*found[MESSAGE] && strpbrk(found[ENVELOPE], " {")};
    if (record->is_envelope) {
        sim_text_put(out, found[ENVELOPE]);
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
        if (value->text == found[MESSAGE] || value->text == found[MODULE] ||
            value->text == found[TIME] || meaning_of(value) >= LEVEL)
            continue;
        assert(value->text);
        const bool quoted = value->first || strchr(value->text, ' ');
        sim_text_put(out, separator);
        sim_text_put(out, value->name);
        sim_text_put(out, quoted ? "=\"" : "=");
        put_value(value, out);
        sim_text_put(out, quoted ? "\"" : "");
        separator = " ";
    }
    return true;
}
