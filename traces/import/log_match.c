/* log_match.c - finds the rules of each format that match a line, and runs their steps.
 *
 * Most lines have no keyword and cost one pass. For the others, a second pass looks for the
 * rules' literal texts, and a rule whose text is missing is skipped. For example, "8e became
 * leader at term 2" is tried on a pattern with the literal " became leader at term ", but not
 * on one with " cast MsgVote for ". Each format that has a keyword in the line, or has no
 * keywords, reads it, because the best one is chosen at the end. */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/import/log_matcher.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    CLOCK_EVERY_BYTES = 32 << 10, /* of examined lines */
    PATTERN_US_PER_BYTE = 2,      /* that patterns may take on average */
    LINE_BYTES_EXTRA = 500,       /* so that short lines pass on a slow machine */
    PATTERN_EXCESS_US_MAX = 2000000,

};

/* Keywords are searched before a line is unwrapped, because most lines have none. So a keyword
 * also counts as a collector's JSON and as rsyslog write it. */
static void add_keyword(log_matcher *m, const char *word, uint64_t *seen_in)
{
    keyword_add(&m->keywords, word, seen_in);
    for (log_escaping escaping = 0; escaping < LOG_ESCAPINGS; escaping++) {
        sim_text spelling = {0};
        log_line_escape(word, escaping, &spelling);
        if (spelling.len != strlen(word))
            keyword_add(&m->keywords, sim_arena_text(&m->spellings, spelling.at, spelling.len),
                        seen_in);
        sim_text_free(&spelling);
    }
}

log_matcher *log_matcher_new(const log_options *options)
{
    log_matcher *m = sim_alloc(sizeof *m);
    log_line_init(&m->line);
    m->line.server_field = options->server_field;
    keyword_add(&m->keywords, " raft ", &m->raft_word_in);
    for (uint32_t f = 0; f < options->formats_n; f++) {
        log_format *format = options->formats[f];
        m->examines_all |= !format->keywords.n;
        for (uint32_t i = 0; i < format->keywords.n; i++)
            add_keyword(m, format->keywords.at[i], &m->formats[f].keyword_in);
        for (log_rule *rule = format->rules; rule < format->rules + format->rules_n; rule++)
            if (rule->literal)
                keyword_add(&m->literals, rule->literal, &rule->literal_in);
    }
    m->clock_us = options->cpu_us ? options->cpu_us() : 0;
    return m;
}

void log_matcher_free(log_matcher *matcher)
{
    log_line_free(&matcher->line);
    sim_arena_free(&matcher->spellings);
    sim_text_free(&matcher->value);
    sim_key_table_free(&matcher->parts);
    sim_key_table_free(&matcher->repeats);
    free(matcher->echoes.at);
    free(matcher);
}

const char *log_shortened(log_import *import, log_span text)
{
    return log_text(import, text.at, sim_text_fitting(text.at, text.len, QUOTE_BYTES_MAX));
}

/* ---- rules ---- */

typedef struct attempt { /* of one format's rules on one text */
    const log_pattern
        *match;         /* of the last `match` rule that matched: the line is understood */
    bool used;          /* a fact or an identity was kept */
    bool too_expensive; /* a built-in pattern has exceeded its steps */
} attempt;

/* Runs the steps below an `each` for every item that its pattern finds in the list. */
static log_outcome apply_each(log_import *import, const log_step *each, log_span list,
                              uint8_t format, attempt *result)
{
    import->matcher->each = each->each;
    for (size_t from = 0; from < list.len;) {
        const log_outcome outcome = log_pattern_match(each->each, list, from);
        if (outcome != LOG_MATCH)
            return outcome;
        const log_span item = log_pattern_matched(each->each);
        const size_t end = (size_t)(item.at - list.at) + item.len;
        from = end > from ? end : from + 1; /* an item may be empty */
        result->used |= log_run_steps(import, each->next, format);
    }
    return LOG_MATCH;
}

static log_outcome apply_rule(log_import *import, const log_rule *rule, uint8_t format,
                              attempt *result)
{
    log_matcher *m = import->matcher;
    const log_outcome outcome = log_pattern_match(rule->pattern, m->line.text, 0);
    if (outcome != LOG_MATCH)
        return outcome;
    m->match = rule->pattern;
    m->reading.rule = rule;
    m->each = NULL;
    result->used |= log_run_steps(import, rule->steps, format);
    for (const log_step *step = rule->steps; step; step = step->next) {
        if (!step->each)
            continue;
        const log_span list = log_pattern_group(rule->pattern, step->group);
        if (apply_each(import, step, list, format, result) == LOG_TOO_EXPENSIVE)
            return LOG_TOO_EXPENSIVE;
    }
    return LOG_MATCH;
}

/* False if the line lacks a text that every match of the rule contains. */
static bool may_match(const log_matcher *m, const log_rule *rule)
{
    return !rule->literal || rule->literal_in == m->serial;
}

/* Counts the line as not understood. The first few of different shapes become samples. The
 * shape leaves out digits, most punctuation and the letters up to f, so that numbers and
 * hexadecimal IDs make no difference. */
static void count_not_understood(log_import *import, format_state *state)
{
    log_line *line = &import->matcher->line;
    log_tally *tally = &state->tally;
    tally->not_understood++;
    if (tally->samples_n == LOG_SAMPLES_MAX)
        return;
    uint64_t shape = 0;
    for (size_t i = 0; i < line->text.len; i++)
        if ((line->text.at[i] | 0x20) > 'f')
            shape = sim_hash_mix(shape, (uint8_t)line->text.at[i]);
    for (uint32_t i = 0; i < tally->samples_n; i++)
        if (state->shapes[i] == shape)
            return;
    const log_file *file = log_current_file(import);
    state->shapes[tally->samples_n] = shape;
    tally->samples[tally->samples_n++] =
        (log_sample){file->name, log_shortened(import, line->text), file->lines};
}

/* Sets the reading's is_raft_line. Returns the pattern that says so, or NULL. */
static const log_pattern *check_raft_line(log_matcher *m, const log_format *format)
{
    log_span text = m->line.text;
    text.len = text.len < QUOTE_BYTES_MAX ? text.len : QUOTE_BYTES_MAX;
    m->reading.is_raft_line = !format->raft_lines_n;
    if (!format->raft_lines_n)
        return NULL;
    for (const log_rule *rule = format->rules; rule < format->rules + format->rules_n; rule++) {
        if (rule->purpose != PURPOSE_RAFT_LINE || !may_match(m, rule))
            continue;
        const log_outcome outcome = log_pattern_match(rule->pattern, text, 0);
        m->reading.is_raft_line = outcome != LOG_NO_MATCH;
        if (m->reading.is_raft_line)
            return outcome == LOG_MATCH ? rule->pattern : NULL;
    }
    return NULL;
}

static const char faster_patterns[] = "begin a pattern with literal text, and avoid .* at its "
                                      "start and nested repeats like (a+)+";

/* Applies every `match` and `also` rule to the line's text. False: the import is refused. */
static bool apply_rules(log_import *import, uint8_t number, attempt *result)
{
    log_matcher *m = import->matcher;
    const log_format *format = import->options.formats[number];
    *result = (attempt){0};
    m->group = 0;
    m->has_group = false;
    m->reading = (reading){0};
    for (const log_rule *rule = format->rules; rule < format->rules + format->rules_n; rule++) {
        if (!may_match(m, rule) ||
            (rule->purpose != PURPOSE_MATCH && rule->purpose != PURPOSE_ALSO))
            continue;
        const log_outcome outcome = apply_rule(import, rule, number, result);
        if (outcome == LOG_TOO_EXPENSIVE && !format->built_in)
            return log_refuse(import, faster_patterns,
                              "%s:%" PRIu32
                              ": this pattern exceeds the limit of %d steps on %s:%" PRIu64,
                              format->path, rule->line, LOG_PATTERN_STEPS_MAX,
                              log_current_file(import)->name, log_current_file(import)->lines);
        if (outcome == LOG_MATCH && rule->purpose == PURPOSE_MATCH)
            result->match = rule->pattern;
        result->too_expensive |= outcome == LOG_TOO_EXPENSIVE;
    }
    return true;
}

/* What looks like a collector's prefix may be a part of the user's own format. So its rules get
 * a second attempt, on the line with its prefixes. False: the import is refused. */
static bool apply_rules_to_whole_line(log_import *import, uint8_t number, attempt *result)
{
    log_matcher *m = import->matcher;
    const log_span text = m->line.text;
    m->line.text = m->line.whole;
    keyword_search(&m->literals, m->line.text.at, m->line.text.len, m->serial);
    const bool accepted = apply_rules(import, number, result);
    m->line.text = text;
    return accepted;
}

/* Makes the line's facts and remarks in one format, and updates that format's tally.
 * False: the import is refused. */
static bool apply_format(log_import *import, uint8_t number)
{
    log_matcher *m = import->matcher;
    const log_format *format = import->options.formats[number];
    format_state *state = &m->formats[number];
    const bool is_early = !m->has_raft_facts; /* no format has found a Raft fact yet */
    /* A pattern would read only half of such a record. A user's format may need no message. */
    if (m->line.is_cut_json || (m->line.is_in_unknown_envelope && format->built_in)) {
        log_file *file = &import->files[import->result.files_n - 1];
        if (m->line.is_cut_json)
            file->cut_line = file->lines;
        count_not_understood(import, state);
        return true;
    }
    attempt result;
    if (!apply_rules(import, number, &result))
        return false;
    const bool has_prefix = m->line.text.len != m->line.whole.len;
    if (!result.match && !result.used && !format->built_in && has_prefix) {
        if (!apply_rules_to_whole_line(import, number, &result))
            return false;
    }

    /* An early line also helps to choose the format, so it is checked even if understood. */
    const bool understood = result.match != NULL;
    const log_pattern *raft_line = NULL;
    if (!understood || is_early)
        raft_line = check_raft_line(m, format);
    const log_subject subject = m->reading.subject;
    if (understood && subject == LOG_ABOUT_UNKNOWN)
        m->reading.subject = LOG_ABOUT_ROUTINE;
    else if (!understood && (subject == LOG_ABOUT_ROUTINE || subject == LOG_ABOUT_ELECTION))
        m->reading.subject = LOG_ABOUT_UNKNOWN; /* an `also` knows only a part of the line */
    log_remark_on_line(import, number, understood ? result.match : raft_line, is_early);

    m->is_about_raft |= m->reading.rule || (!understood && m->reading.is_raft_line);
    m->is_timeless &= m->reading.subject <= LOG_ABOUT_ROUTINE;
    if (!understood && (result.too_expensive || m->reading.is_raft_line)) {
        count_not_understood(import, state);
    } else if (result.used && !m->is_echo) {
        state->tally.used++;
        import->files[import->result.files_n - 1].used[number]++;
    } else if (understood) {
        state->tally.without_event++;
    }
    return true;
}

/* The step limit does not catch a pattern that is slow at every position of every line. So this
 * adds up the CPU time beyond an allowance for each byte. False: the import is refused. */
static bool check_speed(log_import *import)
{
    log_matcher *m = import->matcher;
    if (!import->options.cpu_us || m->examined_bytes < CLOCK_EVERY_BYTES)
        return true;
    const int64_t now_us = import->options.cpu_us();
    m->excess_us += now_us - m->clock_us - PATTERN_US_PER_BYTE * m->scanned_bytes;
    if (m->excess_us < 0)
        m->excess_us = 0;
    m->clock_us = now_us;
    m->scanned_bytes = m->examined_bytes = 0;
    if (m->excess_us < PATTERN_EXCESS_US_MAX)
        return true;
    return log_refuse(
        import, faster_patterns,
        "%s:%" PRIu64
        ": the format's patterns exceed the limit of %d s per MB plus 1 ms per line",
        log_current_file(import)->name, log_current_file(import)->lines, PATTERN_US_PER_BYTE);
}

/* ---- lines ---- */

/* Keeps the line's hash for log_copies.c. It is the same in every wrapping, unless the server's
 * own text is too vague: many servers write the same line within one second. */
static void keep_hash(log_import *import)
{
    const log_matcher *m = import->matcher;
    const log_line *line = &m->line;
    log_file *file = &import->files[import->result.files_n - 1];
    const log_precision precision = log_line_precision(line);
    file->has_own_stamps |= precision != LOG_NO_OWN_STAMP;
    file->has_stamps |= file->has_own_stamps || (m->has_stamp && m->stamp.form);
    const bool needs_outer_time = !file->has_own_stamps && !m->is_timeless;
    uint64_t hash = sim_hash_bytes(0, line->text.at, line->text.len);
    hash = sim_hash_bytes(hash, line->json_time.at, line->json_time.len);
    if (needs_outer_time && line->outer_time.len)
        hash = sim_hash_bytes(hash, line->outer_time.at, line->outer_time.len);
    if ((needs_outer_time || precision == LOG_WHOLE_SECONDS) && line->host.len)
        hash = sim_hash_bytes(hash, line->host.at, line->host.len);
    SIM_APPEND(file->hashes, file->hashes_n, file->hashes_capacity, hash);
}

static bool apply_formats(log_import *import)
{
    log_matcher *m = import->matcher;
    m->is_about_raft = false;
    m->is_timeless = true;
    m->common.part = 0;
    m->has_level = m->has_stamp = m->is_echo = false;
    m->shape = 0;
    keyword_search(&m->literals, m->line.text.at, m->line.text.len, m->serial);
    if (!m->line.text.len)
        return true;
    const uint8_t formats_n = (uint8_t)import->options.formats_n;
    for (uint8_t f = 0; f < formats_n; f++) {
        const log_format *format = import->options.formats[f];
        const bool may_be_chosen = m->formats[f].fit || !m->has_raft_facts;
        if (m->formats[f].keyword_in == m->serial || !format->keywords.n) {
            if (!apply_format(import, f))
                return false;
        } else if (m->raft_word_in == m->serial && format->built_in && may_be_chosen &&
                   !m->line.is_cut_json) {
            /* No rule is tried, but the line may be a warning about Raft. */
            m->reading = (reading){0};
            log_remark_on_line(import, f, NULL, /*is_early=*/false);
        }
    }
    if (!m->is_echo && (m->is_about_raft || (m->has_level && m->level >= LOG_LEVEL_WARNING)))
        keep_hash(import);
    return true;
}

/* Whether the line has a format's keyword, or some format has no keywords. Many requests and
 * traces have the word "raft", so that alone counts only in a warning or worse. Also marks the
 * keywords that occur. */
static bool scan_for_keywords(log_import *import, log_span line)
{
    log_matcher *m = import->matcher;
    const bool has_word = keyword_search(&m->keywords, line.at, line.len, m->serial);
    if (m->examines_all || m->line.headings.n)
        return true;
    if (!has_word)
        return false;
    for (uint32_t f = 0; f < import->options.formats_n; f++)
        if (m->formats[f].keyword_in == m->serial)
            return true;
    return log_level_in(line) >= LOG_LEVEL_WARNING;
}

/* A line of the file may hold several JSON records, and a record's message several lines. Each
 * of these counts as a line of the input. False: the import is refused. */
static bool examine(log_import *import, log_span rest)
{
    log_matcher *m = import->matcher;
    m->examined_bytes += (int64_t)rest.len + LINE_BYTES_EXTRA;
    m->scanned_bytes += LINE_BYTES_EXTRA;
    while (rest.len) {
        const size_t len = log_line_read(&m->line, rest);
        rest = (log_span){rest.at + len, rest.len - len};
        if (rest.len)
            import->result.lines++;
        if (m->line.is_under_heading) /* the keyword may be in the heading */
            keyword_search(&m->keywords, m->line.text.at, m->line.text.len, m->serial);
        if (!apply_formats(import))
            return false;
        while (log_line_continue(&m->line)) {
            import->result.lines++;
            if (!apply_formats(import))
                return false;
        }
    }
    if (import->facts.n > LOG_FACTS_MAX || import->labels.n > LOG_FACTS_MAX)
        return log_refuse(import, "import fewer files, or select a day's lines with grep",
                          "%s:%" PRIu64 ": the logs exceed the limit of %d Raft facts",
                          log_current_file(import)->name, log_current_file(import)->lines,
                          LOG_FACTS_MAX);
    return check_speed(import);
}

bool log_match_line(log_import *import, log_span line)
{
    log_matcher *m = import->matcher;
    if (m->file != import->result.files_n) {
        m->file = import->result.files_n;
        m->heading = "";
        m->cluster = 0;
        m->echoes.n = 0;
        log_line_begin_file(&m->line);
    }
    /* Given several files, `tail` writes "==> s1.log <==" above each. */
    if (line.len > 8 && memcmp(line.at, "==> ", 4) == 0) {
        const char *end = memmem(line.at + 4, line.len - 4, " <==", 4);
        if (end)
            m->heading =
                log_shortened(import, (log_span){line.at + 4, (size_t)(end - line.at) - 4});
    }
    m->scanned_bytes += (int64_t)line.len + 1;
    m->serial++;
    if (!scan_for_keywords(import, line))
        return true;
    return examine(import, line);
}
