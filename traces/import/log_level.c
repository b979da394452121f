/* log_level.c - see log_level.h. */
#include "traces/import/log_level.h"

#include <string.h>
#include <strings.h>

enum {
    LEVEL_COLUMN_MAX = 100,
    LONG_WORD_BYTES = 4, /* a time stamp has only shorter words, such as "Mar" and "UTC" */
    KLOG_DIGITS_MIN = 4,
};

static bool is_letter(char c)
{
    return (unsigned)((c | 0x20) - 'a') < 26;
}

log_level log_level_named(log_span word)
{
    static const struct {
        const char *name;
        log_level level;
    } names[] = {
        {"info", LOG_LEVEL_INFO},        {"warn", LOG_LEVEL_WARNING},
        {"warning", LOG_LEVEL_WARNING},  {"error", LOG_LEVEL_ERROR},
        {"information", LOG_LEVEL_INFO}, {"debug", LOG_LEVEL_INFO},
        {"trace", LOG_LEVEL_INFO},       {"notice", LOG_LEVEL_INFO},
        {"inf", LOG_LEVEL_INFO},         {"dbg", LOG_LEVEL_INFO},
        {"wrn", LOG_LEVEL_WARNING},      {"err", LOG_LEVEL_ERROR},
        {"erro", LOG_LEVEL_ERROR},       {"severe", LOG_LEVEL_ERROR},
        {"fatal", LOG_LEVEL_FATAL},      {"fata", LOG_LEVEL_FATAL},
        {"crit", LOG_LEVEL_FATAL},       {"critical", LOG_LEVEL_FATAL},
        {"panic", LOG_LEVEL_FATAL},      {"dpanic", LOG_LEVEL_FATAL},
    };
    for (size_t i = 0; word.len > 2 && i < sizeof names / sizeof *names; i++)
        if (*names[i].name == (*word.at | 0x20) &&
            strncasecmp(names[i].name, word.at, word.len) == 0 && !names[i].name[word.len])
            return names[i].level;
    return LOG_LEVEL_NONE;
}

/* etcd up to 3.4 writes "W | ", and klog and CockroachDB write "W0301 ". */
static log_level level_of_letter(const char *letter, const char *end)
{
    const char *after = letter + 1;
    if (!strchr("DINWECF", *letter))
        return LOG_LEVEL_NONE;
    while (after < end && log_is_digit(*after))
        after++;
    if (end - after < 2 || *after != ' ' ||
        (after == letter + 1 ? after[1] != '|' : after - letter <= KLOG_DIGITS_MIN))
        return LOG_LEVEL_NONE;
    if (*letter == 'C' || *letter == 'F')
        return LOG_LEVEL_FATAL;
    return *letter == 'E'   ? LOG_LEVEL_ERROR
           : *letter == 'W' ? LOG_LEVEL_WARNING
                            : LOG_LEVEL_INFO;
}

/* A word such as "error" also occurs in messages. A level is in capitals, or is set off. */
static bool stands_out(log_span line, log_span word)
{
    static const char key[] = "level=";
    const size_t column = (size_t)(word.at - line.at), key_len = sizeof key - 1;
    if (word.at[word.len - 1] <= 'Z')
        return true;
    return (column && strchr("[<\t", word.at[-1])) ||
           (column > 2 && word.at[-1] == '"' && strchr(": \\", word.at[-2]) &&
            memmem(line.at, column, "level", strlen("level"))) ||
           (column >= key_len && memcmp(word.at - key_len, key, key_len) == 0);
}

log_level log_level_in(log_span line)
{
    const char *const end = line.at + line.len;
    const char *const stop = line.len < LEVEL_COLUMN_MAX ? end : line.at + LEVEL_COLUMN_MAX;
    bool is_first = true;
    for (const char *s = line.at; s < stop; s++) {
        if (!is_letter(*s))
            continue;
        log_span word = {s, 0};
        while (s < end && (is_letter(*s) || *s == '_'))
            s++;
        word.len = (size_t)(s - word.at);
        log_level level = LOG_LEVEL_NONE;
        if (word.len == 1 && (word.at == line.at || !log_is_digit(word.at[-1])))
            level = level_of_letter(word.at, end);
        else if (word.len == strlen("panicked") && memcmp(word.at, "panicked", word.len) == 0)
            level = LOG_LEVEL_FATAL; /* Rust: "thread 'main' panicked at" */
        else if (is_first || stands_out(line, word))
            level = log_level_named(word);
        if (level)
            return level;
        is_first &= word.len < LONG_WORD_BYTES;
    }
    return LOG_LEVEL_NONE;
}
