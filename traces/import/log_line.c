/* log_line.c - separates a server's own line from what collectors and terminals added to it:
 * colors, prefixes, escapes, headings, a last column with the host, and JSON around it. For
 * example,
 *
 *     Mar  1 10:00:01 db1 etcd[42]: raft: 8e became leader at term 2
 *
 * has the host "db1", the program "etcd", the process "42" and the collector's time. Patterns
 * see the text from "raft:" on. A user's format that finds nothing in that also gets the whole
 * line. */
#include "traces/import/log_line.h"

#include "sim/base/input.h"
#include "traces/import/json_log.h"

#include <ctype.h>
#include <string.h>

#define ISO_TIME "\\d{4}-\\d\\d-\\d\\dT[\\d:.]{8,}+(?:Z|[-+][\\d:]++)"
/* What follows looks like a server's line: it begins with a date or with JSON. */
#define OWN_LINE "(?=[ \\t]*+(?:(?:raft)?\\[?\\d{4}[-/.]\\d\\d[-/.]|\\{\"))"
/* rsyslog writes no colon after it if the line arrived as RFC 5424. */
#define PROCESS  "\\[(?<process>\\d+)\\](?::|(?= ))"
#define NO_LEVEL "(?!(?i:trace|debug|info|notice|warn|warning|error|fatal)\\b)"

enum { PREFIXES_MAX = 4, STAMP_COLUMN_MAX = 40, HOST_BYTES_MAX = 100 };

static const char prefixes[] =
    /* journald and syslog: "Mar  1 10:00:01 db1 etcd[42]:", and then the same with a stamp such
     * as "2025-03-01T10:00:01Z" or "1740823201.5" */
    "^(?:(?<time>[^\\s\\d]{3,5} +\\d\\d? [\\d:.]{8,}+|\\w{3} [\\d-]{10} [\\d:]{8} \\S+|\\[ "
    "*\\d+\\.\\d+\\]) " NO_LEVEL "(?<host>[\\w.-]++) (?<program>[\\w./@-]++)(?:" PROCESS "|:)"
    "|(?<time>" ISO_TIME "|\\d{10}\\.\\d+) " NO_LEVEL "(?<host>[\\w.-]++) "
    "(?<program>[\\w./@-]++)(?:" PROCESS "|:" OWN_LINE ")"
    /* RFC 5424: "<30>1 TIME db1 etcd 42 - -", where a "-" may also be an ID or [data] */
    "|(?:<\\d{1,3}>)?1 (?:(?<time>" ISO_TIME
    ")|-) (?:-|(?<host>\\S++)) (?:-|(?<program>\\S++)) "
    "(?:(?<process>\\d++)|\\S++) \\S++ (?:-|(?:\\[(?:[^\\]\\\\]|\\\\.)*+\\])++)(?= |$)"
    /* the priority before an older syslog line */
    "|<\\d{1,3}>"
    /* docker service logs -t */
    "|(?<time>" ISO_TIME ") (?<host>[\\w.-]++@[\\w.-]++) *\\|"
    /* Docker Compose, and docker service logs */
    "|" NO_LEVEL "(?<host>[A-Za-z][\\w.@-]*+) *\\|"
    /* foreman and goreman */
    "|\\d\\d:\\d\\d:\\d\\d " NO_LEVEL "(?<host>[A-Za-z][\\w.-]++) ++\\|" OWN_LINE
    /* kubectl logs --prefix, and stern */
    "|\\[pod/(?<host>[^/\\s]++)/(?<program>[^\\]\\s]++)\\]"
    "|(?:[a-z][a-z\\d-]*+ )??" /* the namespace */
    "(?<host>[a-z][a-z\\d.]*+-[a-z\\d.-]++) (?<program>[a-z][a-z\\d-]*+) " OWN_LINE
    /* any host before the server's line */
    "|\\[?" NO_LEVEL "(?!raft\\b)(?<host>[A-Za-z][\\w.-]*[\\d-][\\w.-]*+)(?<!\\.log)[\\]:]?"
    "[ \\t]" OWN_LINE
    /* a quotation in a mail or an issue */
    "|> "
    /* grep in several files */
    "|(?<host>(?:[\\w./-]+\\.(?:log|txt|out)|(?:[\\w./-]*/)?(?:syslog|messages))[\\w.-]*+):"
    "(?:\\d+:(?!\\d\\d:\\d\\d\\b))?"
    /* the container runtime's files, and --timestamps */
    "|(?<time>" ISO_TIME ") (?:std(?:out|err) [FP] |" OWN_LINE "))";

/* raft-rs's default logger writes the fields of a server once, above its indented lines. */
static const char heading[] =
    "^(?:\\w++: [^\\s,]++, )*?raft_id: \\d++(?:, \\w++: [^\\s,]++)*+$";

void log_line_init(log_line *line)
{
    *line = (log_line){.prefix = log_pattern_new(prefixes, NULL),
                       .stamp = log_stamp_pattern(),
                       .heading = log_pattern_deferred(heading)};
}

void log_line_begin_file(log_line *line)
{
    line->is_in_unknown_envelope = false;
    sim_key_table_free(&line->headings);
    sim_key_table_free(&line->host_headings);
}

void log_line_free(log_line *line)
{
    log_pattern_free(line->prefix);
    log_pattern_free(line->stamp);
    log_pattern_free(line->heading);
    log_line_begin_file(line);
    for (size_t i = 0; i < LOG_LINE_LAYERS_MAX; i++)
        sim_text_free(&line->layers[i]);
    sim_text_free(&line->flat);
    sim_arena_free(&line->arena);
}

static log_span after(log_span text, const char *place)
{
    return (log_span){place, text.len - (size_t)(place - text.at)};
}

static log_span trimmed(log_span text)
{
    while (text.len && isspace((uint8_t)*text.at))
        text = after(text, text.at + 1);
    while (text.len && isspace((uint8_t)text.at[text.len - 1]))
        text.len--;
    return text;
}

/* Copies the text without color codes, NUL bytes and unusual spaces. */
static log_span cleaned(log_span text, sim_text *copy)
{
    uint8_t unusual = 0;
    sim_text_clear(copy);
    sim_text_add(copy, text.at, text.len);
    for (size_t i = 0; i < text.len; i++)
        unusual |= (int8_t)text.at[i] < ' '; /* a control character, or not ASCII */
    char *s = copy->at;
    if (!unusual)
        return trimmed((log_span){s, text.len});
    size_t kept = 0;
    for (size_t i = 0; i < text.len; i++) {
        if (s[i] == '\033' && s[i + 1] == '[')
            i += 2 + strspn(s + i + 2, "0123456789;:?");
        else if (s[i])
            s[kept++] = s[i];
    }
    return trimmed((log_span){s, sim_spaces_normalize(s, kept)});
}

static void set_if_present(log_span *to, log_span value)
{
    if (value.len)
        *to = value;
}

void log_line_escape(const char *text, log_escaping escaping, sim_text *out)
{
    const bool is_json = escaping == LOG_ESCAPED_IN_JSON;
    for (; *text; text++) {
        if (is_json && (*text == '"' || *text == '\\'))
            sim_text_char(out, '\\');
        if (*text == '\t')
            sim_text_put(out, is_json ? "\\t" : "#011");
        else
            sim_text_char(out, *text);
    }
}

/* rsyslog writes a control character in octal: a tab as "#011", a CR as "#015", and the start
 * of a color as "#033". */
static void undo_rsyslog_escapes(log_line *line)
{
    const log_span text = line->text;
    if (!memchr(text.at, '#', text.len))
        return;
    sim_text plain = {0}, copy = {0};
    for (size_t i = 0; i < text.len; i++) {
        const char *code = text.at + i + 1;
        const bool is_escape = text.at[i] == '#' && i + 3 < text.len &&
                               (memcmp(code, "011", 3) == 0 || memcmp(code, "015", 3) == 0 ||
                                memcmp(code, "033", 3) == 0);
        if (is_escape) {
            sim_text_char(&plain, (char)(8 * (code[1] - '0') + code[2] - '0'));
            i += 3;
        } else {
            sim_text_char(&plain, text.at[i]);
        }
    }
    const log_span result = cleaned((log_span){plain.at, plain.len}, &copy);
    line->text = (log_span){sim_arena_text(&line->arena, result.at, result.len), result.len};
    sim_text_free(&plain);
    sim_text_free(&copy);
}

/* A line may have passed through several collectors. The innermost value of each field wins. */
static void remove_prefixes(log_line *line)
{
    for (int i = 0; i < PREFIXES_MAX; i++) {
        if (log_pattern_match(line->prefix, line->text, 0) != LOG_MATCH)
            break;
        set_if_present(&line->host, log_pattern_group(line->prefix, "host"));
        set_if_present(&line->program, log_pattern_group(line->prefix, "program"));
        set_if_present(&line->process, log_pattern_group(line->prefix, "process"));
        set_if_present(&line->outer_time, log_pattern_group(line->prefix, "time"));
        line->text =
            trimmed(after(line->text, line->text.at + log_pattern_matched(line->prefix).len));
        if (line->program.len) /* every template of syslog has one */
            undo_rsyslog_escapes(line);
    }
}

/* A heuristic: a sentence has at least four words since the last tab. */
static bool ends_with_sentence(log_span text)
{
    size_t gaps = 0;
    for (size_t i = text.len; i > 1 && text.at[i - 1] != '\t'; i--)
        if (text.at[i - 1] == ' ' && text.at[i - 2] != ' ')
            gaps++;
    return gaps >= 3;
}

/* A host column is one word after a tab, a bar, several blanks, or a JSON record and one blank.
 * It follows a sentence or JSON, which distinguishes it from the last field of a tabular log.
 * People who publish a log often mask that word, as in "<host-1>".
 *
 *     8e became leader at term 2 | db1      has the host db1
 *     {"msg":"elected"} db1                 has the host db1
 *     the state of this node is:   Leader   has none: the blanks only align a value */
static void remove_host_column(log_line *line)
{
    const char *s = line->text.at;
    const size_t len = line->text.len;
    const bool is_masked = len && s[len - 1] == '>';
    const size_t end = is_masked ? len - 1 : len;
    size_t start = end;
    bool only_digits = true;
    for (; start && (isalnum((uint8_t)s[start - 1]) || strchr("._-", s[start - 1])); start--)
        only_digits &= isdigit((uint8_t)s[start - 1]) != 0;
    const log_span host = {s + start, end - start};
    if (is_masked && (!start || s[start - 1] != '<'))
        return;
    if (is_masked)
        start--;
    /* Digits alone are no host, and the longest separator must fit before the word. */
    if (only_digits || start < strlen(" | ") || host.len > HOST_BYTES_MAX)
        return;
    const bool has_bar = memcmp(s + start - 3, " | ", 3) == 0 && !memchr(s, '|', start - 3);
    const bool follows_json = *s == '{' && memcmp(s + start - 2, "} ", 2) == 0;
    if (!has_bar && !follows_json && s[start - 1] != '\t' &&
        memcmp(s + start - 2, "  ", 2) != 0)
        return;
    const log_span rest = trimmed((log_span){s, has_bar ? start - 3 : start});
    const char last = s[rest.len - 1];
    /* A heuristic: blanks after a colon or a capital follow a label, as in "state:" or
     * "STATE". */
    const bool is_aligned_value =
        s[start - 1] == ' ' && (last == ':' || isupper((uint8_t)last));
    if ((ends_with_sentence(rest) && !is_aligned_value) || last == '}') {
        line->host = host;
        line->text = rest;
    }
}

/* Writes the text to line->flat, with its JSON object flattened. The object must begin a word
 * or follow a colon, and reach from the first '{' to the end. If it is the line's record, this
 * also takes its time, host and process. */
static bool flatten(log_line *line, json_log *record)
{
    const log_span text = line->text;
    const char *open =
        text.len && text.at[text.len - 1] == '}' ? memchr(text.at, '{', text.len) : NULL;
    if (!open || (open > text.at && !isblank((uint8_t)open[-1]) && open[-1] != ':'))
        return false;
    const log_span object = after(text, open);
    const log_span before = trimmed((log_span){text.at, text.len - object.len});
    sim_text_clear(&line->flat);
    sim_text_add(&line->flat, before.at, before.len);
    if (before.len)
        sim_text_put(&line->flat, before.at[before.len - 1] == ':' ? " " : ": ");
    if (json_log_length(object) != object.len ||
        !json_log_flatten(object, line->server_field, &line->arena, record, &line->flat))
        return false;
    /* An object without a message that follows other text is only an argument of that text. */
    const bool is_record = record->has_message || !before.len;
    if (is_record) {
        line->is_in_unknown_envelope = !record->has_message && !record->is_envelope;
        set_if_present(&line->server, (log_span){record->server, strlen(record->server)});
        set_if_present(record->is_envelope ? &line->outer_time : &line->json_time,
                       (log_span){record->time, strlen(record->time)});
        set_if_present(&line->host, (log_span){record->host, strlen(record->host)});
        set_if_present(&line->program, (log_span){record->program, strlen(record->program)});
        set_if_present(&line->process, (log_span){record->process, strlen(record->process)});
    }
    return true;
}

const char *log_line_early_clock(log_span text)
{
    for (size_t i = 0; i + 3 < text.len && i < (size_t)2 * STAMP_COLUMN_MAX; i++)
        if (text.at[i] == ':' && text.at[i + 3] == ':')
            return text.at + i;
    return NULL;
}

/* Whether another log line begins after this quotation mark, as in
 *
 *     host=db1 line="10:00:01 [INFO] raft: entering leader state"
 *     db1,"{""level"":""info"",…}"
 */
static bool quotes_line(log_span text, const char *mark)
{
    enum { STAMP_BYTES_MAX = 72 }; /* as Go prints a time */
    if (mark > text.at && !strchr("=,;:[ \t", mark[-1]))
        return false;
    const char *inner = mark + 1 + strspn(mark + 1, " ");
    const log_span before = {text.at, (size_t)(mark - text.at)};
    if (sim_starts_with(inner, "{\\\"") || sim_starts_with(inner, "{\"\""))
        return !log_level_in(before); /* else it is an argument of the server's line */
    const log_span quotation = {inner, strcspn(inner, "\"")};
    return json_log_is_whole_line(inner) &&
           (quotation.len > STAMP_BYTES_MAX || log_level_in(quotation));
}

/* Whether the text has another log line in quotes or after a newline.  A NUL follows it. */
static bool holds_other_line(log_span text)
{
    for (const char *at = text.at; (at = strpbrk(at, "\"\n")) && at < text.at + text.len; at++)
        if (*at == '\n' ? json_log_is_whole_line(at + 1) : quotes_line(text, at))
            return true;
    return false;
}

/* A line without a stamp goes on with the record before it, and is wrapped as that is. */
static bool continues_in_quotes(const log_line *line)
{
    const log_span text = line->text;
    return line->follows_unknown_envelope && text.len && text.at[text.len - 1] == '"' &&
           !log_line_early_clock(text);
}

/* Pasted JSON records may have lost the newlines between them. Returns the length up to the
 * second record, or else the whole length. A second one begins after `}` with `{"`, or with
 * ` {"` if the line also begins with a record. */
static size_t first_record(log_span raw)
{
    for (const char *at = raw.at; (at = memchr(at, '}', after(raw, at).len));) {
        log_span rest = after(raw, ++at);
        if (rest.len && *at == ' ')
            rest = after(rest, at + 1);
        if (rest.len > 2 && memcmp(rest.at, "{\"", 2) == 0 && (rest.at == at || *raw.at == '{'))
            return (size_t)(rest.at - raw.at);
    }
    return raw.len;
}

/* Moves the first line of `more` to `text`. */
static void take_message_line(log_line *line)
{
    const char *end = memchr(line->more.at, '\n', line->more.len);
    const size_t len = end ? (size_t)(end - line->more.at) : line->more.len;
    line->text = trimmed((log_span){line->more.at, len});
    line->more = after(line->more, end ? end + 1 : line->more.at + len);
}

bool log_line_continue(log_line *line)
{
    if (!line->more.len)
        return false;
    take_message_line(line);
    line->whole = line->text;
    return true;
}

/* Takes a heading out of the text, or adds the latest one to a line that belongs below it.
 * Collectors drop indentation, so after a prefix a heading holds until the next one. */
static void apply_heading(log_line *line, log_span raw)
{
    enum { HEADING_BYTES_MAX = 80 };
    const bool is_heading = line->text.len <= HEADING_BYTES_MAX &&
                            memmem(line->text.at, line->text.len, "raft_id: ", 9) &&
                            log_pattern_match(line->heading, line->text, 0) == LOG_MATCH;
    line->is_under_heading = false;
    if (!is_heading && !line->headings.n)
        return;
    uint32_t indentation = 0;
    while (indentation < raw.len && raw.at[indentation] == ' ')
        indentation++;
    const uint32_t host = sim_key_number(&line->host_headings, line->host.at, line->host.len);
    uint32_t *number = &line->host_headings.at[host].value;
    if (is_heading) {
        *number = sim_key_number(&line->headings, line->text.at, line->text.len);
        line->headings.at[*number].value = indentation;
        line->text.len = 0;
        return;
    }
    const sim_key_entry *above = &line->headings.at[*number];
    const bool is_wrapped = line->text.len != line->whole.len;
    if (!*number || !line->text.len || (!is_wrapped && indentation <= above->value))
        return;
    sim_text_clear(&line->flat);
    sim_text_add(&line->flat, line->text.at, line->text.len);
    sim_text_format(&line->flat, ", %s", above->text);
    line->text = (log_span){line->flat.at, line->flat.len};
    line->is_under_heading = true;
}

size_t log_line_read(log_line *line, log_span raw)
{
    raw.len = first_record(raw);
    sim_arena_clear(&line->arena);
    line->host = line->program = line->process = (log_span){"", 0};
    line->outer_time = line->json_time = line->server = line->host;
    line->follows_unknown_envelope = line->is_in_unknown_envelope;
    line->is_cut_json = line->is_in_unknown_envelope = false;
    line->text = line->whole = cleaned(raw, &line->layers[0]);
    remove_host_column(line);
    /* An envelope is a collector's JSON record, whose message is the next layer. */
    json_log record = {.is_envelope = true};
    for (size_t layer = 1; layer < LOG_LINE_LAYERS_MAX && record.is_envelope; layer++) {
        remove_prefixes(line);
        if (!flatten(line, &record)) {
            line->is_cut_json = line->text.len > 2 && memcmp(line->text.at, "{\"", 2) == 0 &&
                                !json_log_length(line->text);
            line->is_in_unknown_envelope =
                holds_other_line(line->text) || continues_in_quotes(line);
            break;
        }
        line->text = cleaned((log_span){line->flat.at, line->flat.len}, &line->layers[layer]);
    }
    set_if_present(&line->host, line->server);
    line->has_server_field |= line->server.len > 0;
    apply_heading(line, raw);
    line->is_json = record.has_message;
    line->json_level =
        record.has_message ? (log_span){record.level, strlen(record.level)} : (log_span){"", 0};
    line->more = (log_span){line->text.at, record.has_lines ? line->text.len : 0};
    if (line->more.len)
        take_message_line(line);
    return raw.len;
}

static log_stamp stamp_in_field(log_line *line, log_span field)
{
    log_span where;
    const log_stamp epoch = log_stamp_of_epoch(field);
    return epoch.form || !field.len ? epoch : log_stamp_find(line->stamp, field, &where);
}

/* The server's own stamp is closer to the event, so the collector's must say more to win: more
 * of the date, which is a higher `form`, or else a zone. */
static log_stamp better(log_stamp own, log_stamp outer)
{
    if (outer.form != own.form)
        return outer.form > own.form ? outer : own;
    return outer.has_zone && !own.has_zone ? outer : own;
}

log_precision log_line_precision(const log_line *line)
{
    const log_span time = line->json_time;
    if (time.len)
        return memchr(time.at, '.', time.len) ? LOG_FRACTION : LOG_WHOLE_SECONDS;
    const char *clock = log_line_early_clock(line->text);
    if (!clock || !log_is_digit(clock[1]) || !log_is_digit(clock[2]))
        return LOG_NO_OWN_STAMP;
    const size_t len = strlen(":00:01");
    const bool has_fraction =
        after(line->text, clock).len > len && (clock[len] == '.' || clock[len] == ',');
    return has_fraction ? LOG_FRACTION : LOG_WHOLE_SECONDS;
}

/* The time that the pattern has captured as `ms` or `time`, or else that of the JSON record. */
static log_stamp stamp_in_groups(log_line *line, const log_pattern *match)
{
    if (!match)
        return stamp_in_field(line, line->json_time);
    const log_span ms = log_pattern_group(match, "ms");
    const log_span time = ms.len ? ms : log_pattern_group(match, "time");
    const log_stamp stamp = stamp_in_field(line, time.len ? time : line->json_time);
    return stamp.form ? stamp
                      : log_stamp_of_count(time, ms.len ? LOG_COUNT_MS : LOG_COUNT_SECONDS);
}

log_level log_line_level(const log_line *line)
{
    const log_span field = line->json_level;
    if (field.len != 1)
        return field.len ? log_level_named(field) : log_level_in(line->text);
    /* Older versions of ClickHouse write numbers, from 1 for "fatal" to 8 for "trace". */
    if (*field.at == '1' || *field.at == '2')
        return LOG_LEVEL_FATAL;
    if (*field.at == '3' || *field.at == '4')
        return *field.at == '3' ? LOG_LEVEL_ERROR : LOG_LEVEL_WARNING;
    return LOG_LEVEL_INFO;
}

log_stamp log_line_stamp(log_line *line, const log_pattern *match, log_span *message)
{
    const log_stamp field = stamp_in_groups(line, match);
    log_stamp best = better(field, stamp_in_field(line, line->outer_time));
    *message = line->text;
    if (field.form)
        return best;
    /* The text may begin with two stamps: that of an unknown collector, and the server's own.
     * Once a time is known, a stamp far inside the text does not count. */
    for (int i = 0; i < 2; i++) {
        log_span where;
        if (best.form && !log_line_early_clock(*message))
            break;
        const log_stamp own = log_stamp_find(line->stamp, *message, &where);
        const bool is_leading = where.at - message->at <= STAMP_COLUMN_MAX;
        if (!own.form || (best.form && !is_leading))
            break;
        best = better(own, best);
        const log_span rest = after(*message, where.at + where.len);
        if (is_leading && rest.len) {
            const bool is_enclosed = strchr("]\"", *rest.at) != NULL;
            *message = trimmed(is_enclosed ? after(rest, rest.at + 1) : rest);
        }
    }
    return best;
}
