/* log_match.c - applies the formats' rules to a line, and keeps the facts that it states.
 *
 * Most lines have no keyword and cost one pass. For the others, a second pass finds the rules
 * whose literal text occurs, and only their patterns run. */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/options.h"
#include "traces/import/log_matcher.h"
#include "traces/import/log_remarks.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    CLOCK_EVERY_BYTES = 32 << 10, /* of examined lines */
    PATTERN_US_PER_BYTE = 2,      /* that patterns may take on average */
    LINE_BYTES_EXTRA = 500,       /* so that short lines pass on a slow machine */
    PATTERN_EXCESS_US_MAX = 2000000,
    REPEAT_US = 10000000, /* within which only the first and the last repeat are kept */
};

log_matcher *log_matcher_new(const log_options *options)
{
    log_matcher *m = sim_alloc(sizeof *m);
    log_line_init(&m->line);
    keyword_add(&m->keywords, " raft ", &m->raft_word_in);
    for (uint32_t f = 0; f < options->formats_n; f++) {
        log_format *format = options->formats[f];
        m->examines_all |= !format->keywords.n;
        for (uint32_t i = 0; i < format->keywords.n; i++)
            keyword_add(&m->keywords, format->keywords.at[i], &m->formats[f].keyword_in);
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
    sim_text_free(&matcher->value);
    key_table_free(&matcher->parts);
    key_table_free(&matcher->repeats);
    free(matcher);
}

const char *log_shortened(log_import *import, log_span text)
{
    return log_text(import, text.at, sim_text_fitting(text.at, text.len, QUOTE_BYTES_MAX));
}

/* ---- the values of fields ---- */

/* Adds the group that `s` names, with its :hex, +1 or -1. Returns the text after that. */
static const char *add_group(log_matcher *m, const char *s)
{
    char name[LOG_GROUP_NAME_BYTES];
    s += log_group_name(s, name);
    const bool inner = m->each && log_pattern_has_group(m->each, name);
    const log_span group = log_pattern_group(inner ? m->each : m->match, name);
    const bool hex = strncmp(s, ":hex", 4) == 0;
    const bool adds = (*s == '+' || *s == '-') && s[1] == '1';
    uint64_t number;
    m->value_begins_line |= group.at == m->line.text.at;
    const char *const end = group.at + group.len, *const line_end =
                                                      m->line.text.at + m->line.text.len;
    m->value_ends_line |= end == line_end;
    m->value_runs_into_date |=
        group.len >= 4 && line_end - end > 3 && (*end == '-' || *end == '/') && end[3] == *end;
    if (!hex && !adds) {
        sim_text_add(&m->value, group.at, group.len);
        return s;
    }
    if (group.len && sim_parse_u64(group.at, group.len, &number)) {
        if (hex)
            sim_text_format(&m->value, "%" PRIx64, number);
        else
            sim_text_u64(&m->value, *s == '+' ? number + 1 : number - 1);
    }
    return s + (hex ? 4 : 2);
}

static log_span value_of(log_matcher *m, const log_step *step, int field)
{
    const bool is_sentence = field == FIELD_WHY || field == FIELD_TEXT;
    char name[LOG_GROUP_NAME_BYTES];
    sim_text_clear(&m->value);
    m->value_begins_line = m->value_ends_line = m->value_runs_into_date = false;
    for (const char *s = step->fields[field]; s && *s;) {
        if (*s != '$' || !log_group_name(s + 1, name)) {
            sim_text_char(&m->value, *s++);
        } else if (is_sentence && step->fields[FIELD_PEER] && strcmp(name, "peer") == 0) {
            sim_text_char(&m->value, LOG_PEER_MARK);
            s += strlen("$peer");
        } else {
            s = add_group(m, s + 1);
        }
    }
    return (log_span){trace_or_empty(m->value.at), m->value.len};
}

/* Returns 0 for a word that names no particular server. */
static uint32_t label_of(log_import *import, const log_step *step, int field, log_fact *fact)
{
    static const char *const wildcards[] = {"0.0.0.0:", "[::]:", ":"};
    const log_words *none = &import->options.formats[fact->format]->none;
    const log_span word = value_of(import->matcher, step, field);
    if (!word.len || word.len > QUOTE_BYTES_MAX)
        return 0;
    for (uint32_t i = 0; i < none->n; i++)
        if (strcmp(word.at, none->at[i]) == 0)
            return 0;
    for (size_t i = 0; i < sizeof wildcards / sizeof *wildcards; i++)
        if (sim_starts_with(word.at, wildcards[i]))
            return 0;
    fact->server_begins_line |= field == FIELD_SERVER && import->matcher->value_begins_line;
    fact->label_ends_line |= import->matcher->value_ends_line;
    return key_number(&import->labels, word.at, word.len);
}

/* ---- keeping facts ---- */

uint32_t log_part_of_line(log_import *import, log_stamp stamp, bool starts)
{
    log_matcher *m = import->matcher;
    const log_line *line = &m->line;
    log_part part = {.file = import->result.files_n - 1,
                     .host = line->host.len ? log_shortened(import, line->host) : m->heading,
                     .program = log_shortened(import, line->program),
                     .process = log_shortened(import, line->process)};
    const uint64_t key[] = {part.file, m->cluster, *part.host ? (uintptr_t)part.host : 0,
                            (uintptr_t)part.program};
    part.stream = key_number(&import->streams, key, sizeof key);
    uint32_t *number = key_value(&m->parts, part.stream, (uintptr_t)part.process, 0);
    const log_part *old = *number ? &import->parts[*number] : NULL;
    if (!old || (starts && old->stopped) ||
        (stamp.form <= old->latest.form &&
         log_stamp_near(stamp, old->latest.us) <= old->latest.us - LOG_SECOND)) {
        /* A banner without stamps belongs to the process that starts below it. */
        log_fact *facts = import->facts.at;
        for (size_t i = import->facts.n;
             i && facts[i - 1].part == *number && facts[i - 1].kind == FACT_SELF &&
             !facts[i - 1].stamp.form;
             i--)
            facts[i - 1].part = import->parts_n + 1;
        *number = ++import->parts_n;
        import->parts = sim_grow(import->parts, &import->parts_capacity, *number + 1,
                                 sizeof *import->parts);
        import->parts[*number] = part;
    }
    if (stamp.form)
        import->parts[*number].latest = stamp;
    return *number;
}

/* A server may log the same complaint many times a second. Returns the position of the repeat
 * that this fact replaces, or else the end of the facts. */
static size_t position_for(log_import *import, const log_fact *fact)
{
    log_part *part = &import->parts[fact->part];
    const uint8_t kind = fact->kind;
    if (kind != FACT_TERM && kind != FACT_LEADING && kind != FACT_SEES_LEADER &&
        kind != FACT_LOST_LEADER && kind != FACT_UNREACHABLE && kind != FACT_SLOW_DISK &&
        kind != FACT_NOT_MEMBER && kind != FACT_PROBLEM && kind != FACT_SELF &&
        kind != FACT_CLUSTER && kind != FACT_TROUBLE && kind != FACT_CANNOT_CAMPAIGN) {
        part->changed = fact->order;
        part->stopped |= kind == FACT_STOP;
        return import->facts.n;
    }
    uint32_t *latest = key_value(
        &import->matcher->repeats,
        (uint64_t)fact->part << 16 | (uint64_t)fact->format << 8 | kind,
        (uint64_t)fact->server << 32 | fact->peer,
        kind == FACT_PROBLEM || kind == FACT_TROUBLE || kind == FACT_CLUSTER
            ? (uintptr_t)fact->text
            : fact->number != 0); /* a line without a duration replaces none with one */
    const log_fact *old = *latest ? &import->facts.at[*latest / 2 - 1] : NULL;
    const bool repeats = old && old->order > part->changed && old->term == fact->term &&
                         old->group == fact->group && old->lasts == fact->lasts;
    const bool old_repeats = *latest % 2;
    if (repeats && old_repeats && old->stamp.us / REPEAT_US == fact->stamp.us / REPEAT_US)
        return *latest / 2 - 1;
    *latest = 2 * ((uint32_t)import->facts.n + 1) + repeats;
    return import->facts.n;
}

static uint32_t group_of_line(log_import *import, uint8_t format)
{
    log_matcher *m = import->matcher;
    const log_rule *rule = import->options.formats[format]->group;
    if (rule && !m->has_group &&
        log_pattern_match(rule->pattern, m->line.text, 0) == LOG_MATCH) {
        const log_span name = log_pattern_group(rule->pattern, "group");
        if (name.len && name.len <= QUOTE_BYTES_MAX)
            m->group = key_number(&import->groups, name.at, name.len);
    }
    m->has_group = true;
    return m->group;
}

/* No built-in pattern captures a time. */
log_stamp log_stamp_of_line(log_import *import, uint8_t format, const log_pattern *match)
{
    log_matcher *m = import->matcher;
    if (!m->has_stamp)
        m->stamp = log_line_stamp(
            &m->line, import->options.formats[format]->built_in ? NULL : match, &m->message);
    m->has_stamp = true;
    return m->stamp;
}

static void keep_fact(log_import *import, log_fact fact)
{
    log_matcher *m = import->matcher;
    if (fact.kind == FACT_NEW_CLUSTER)
        m->cluster = ++import->clusters_n;
    if (!m->common.part) {
        m->common.stamp = log_stamp_of_line(import, fact.format, m->match);
        m->common.quote = log_shortened(import, m->message);
        m->common.part = log_part_of_line(import, m->common.stamp, fact.kind == FACT_START);
        import->files[import->result.files_n - 1].has_json |= m->line.is_json;
    }
    fact.stamp = m->common.stamp;
    fact.quote = m->common.quote;
    fact.part = m->common.part;
    fact.line = log_current_file(import)->lines;
    fact.cluster = m->cluster;
    fact.group = group_of_line(import, fact.format);
    fact.order = ++m->order;
    m->formats[fact.format].raft_facts += log_is_about_raft(&fact);
    m->has_raft_facts |= log_is_about_raft(&fact);
    const size_t position = position_for(import, &fact);
    if (position < import->facts.n) {
        const uint16_t replaced = import->facts.at[position].replaced;
        fact.replaced = (uint16_t)(replaced + (replaced < UINT16_MAX));
    }
    import->facts.n += position == import->facts.n;
    import->facts.at =
        sim_grow(import->facts.at, &import->facts_capacity, import->facts.n, sizeof fact);
    import->facts.at[position] = fact;
}

static bool keep_identity(log_import *import, const log_step *step, log_fact fact)
{
    static const int fields[] = {
        [LABEL_ID] = FIELD_ID, [LABEL_NAME] = FIELD_NAME, [LABEL_IP] = FIELD_ADDRESS};
    log_link link = {fact.format, fact.kind == FACT_SELF ? fact.server : 0, 0};
    for (int sort = LABEL_ID; sort <= LABEL_IP; sort++) {
        fact.server = link.other = label_of(import, step, fields[sort], &fact);
        if (!link.other ||
            (import->matcher->value_ends_line && log_current_file(import)->unterminated))
            continue;
        import->labels.at[link.other].value |= 1U << sort;
        if (link.one)
            key_number(&import->links, &link, sizeof link);
        else
            link.one = link.other;
        if (fact.kind == FACT_SELF)
            keep_fact(import, fact);
    }
    return link.one != 0;
}

static bool is_set(log_matcher *m, const log_step *step, int field)
{
    return step->fields[field] && value_of(m, step, field).len;
}

/* 0 if the step has no such field, or its value is no number. */
static uint64_t number_of(log_matcher *m, const log_step *step)
{
    if (step->fields[FIELD_FOR])
        return log_duration_us(value_of(m, step, FIELD_FOR));
    const int field = step->kind == FACT_QUORUM       ? FIELD_VOTES
                      : step->kind == FACT_GRANTED_BY ? FIELD_TALLY
                                                      : FIELD_LOG_END;
    uint64_t number = 0;
    if (!is_set(m, step, field) || !sim_parse_u64(m->value.at, m->value.len, &number))
        return 0;
    return field == FIELD_VOTES && number > SIM_NODES_MAX ? 0 : number;
}

/* False: the step gives no event for this line. */
static bool state_fact(log_import *import, const log_step *step, uint8_t format)
{
    log_matcher *m = import->matcher;
    log_fact fact = {.kind = step->kind, .format = format, .text = ""};
    if ((step->fields[FIELD_IF] && !is_set(m, step, FIELD_IF)) || is_set(m, step, FIELD_UNLESS))
        return false;
    fact.server = label_of(import, step, FIELD_SERVER, &fact);
    if (fact.kind == FACT_SELF || fact.kind == FACT_ALIAS)
        return keep_identity(import, step, fact);
    fact.peer = label_of(import, step, FIELD_PEER, &fact);
    fact.pre = is_set(m, step, FIELD_PRE);
    fact.lasts = is_set(m, step, FIELD_LASTS);
    fact.already = is_set(m, step, FIELD_ALREADY);
    fact.asks_all = is_set(m, step, FIELD_ALL);
    fact.number = number_of(m, step);
    const log_span term = value_of(m, step, FIELD_TERM);
    if (m->value_runs_into_date)
        return false;
    fact.has_term =
        term.len && sim_parse_u64(term.at, term.len, &fact.term) && fact.term < INT64_MAX;
    fact.term = fact.has_term ? fact.term : 0;
    fact.term_ends_line = m->value_ends_line;
    uint32_t present = (fact.peer ? 1U << FIELD_PEER : 0) |
                       (fact.has_term ? 1U << FIELD_TERM : 0) |
                       (fact.number ? 1U << FIELD_VOTES : 0);
    for (int field = FIELD_WHY; field <= FIELD_ADDRESS; field++) {
        if (is_set(m, step, field)) {
            fact.text = log_shortened(import, (log_span){m->value.at, m->value.len});
            present |= 1U << field;
        }
    }
    if (step->required & ~present)
        return false;
    log_consider_fact(m, &fact);
    if (fact.kind == FACT_CHANGES_MEMBERS || fact.kind == FACT_HARMLESS)
        return false;
    keep_fact(import, fact);
    return true;
}

/* ---- rules ---- */

/* Runs the steps up to the next `each`. */
static bool state_facts(log_import *import, const log_step *step, uint8_t format)
{
    bool used = false;
    for (; step && !step->each && import->facts.n <= LOG_FACTS_MAX; step = step->next)
        used |= state_fact(import, step, format);
    return used;
}

static log_outcome apply_rule(log_import *import, const log_rule *rule, uint8_t format,
                              bool *used)
{
    log_matcher *m = import->matcher;
    log_outcome outcome = log_pattern_match(rule->pattern, m->line.text, 0);
    if (outcome != LOG_MATCH)
        return outcome;
    m->match = rule->pattern;
    m->reading.rule = rule;
    m->each = NULL;
    *used |= state_facts(import, rule->steps, format);
    for (const log_step *step = rule->steps; step; step = step->next) {
        if (!step->each)
            continue;
        const log_span list = log_pattern_group(rule->pattern, step->group);
        m->each = step->each;
        for (size_t from = 0;
             from < list.len && (outcome = log_pattern_match(step->each, list, from));) {
            if (outcome == LOG_TOO_EXPENSIVE)
                return outcome;
            const log_span item = log_pattern_matched(step->each);
            const size_t end = (size_t)(item.at - list.at) + item.len;
            from = end > from ? end : from + 1;
            *used |= state_facts(import, step->next, format);
        }
    }
    return LOG_MATCH;
}

/* Lines that differ only in their numbers give one sample. */
static void keep_sample(log_import *import, format_state *state)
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
    const log_rule *rule = format->rules;
    for (uint32_t left = format->raft_lines_n; left; rule++) {
        left -= rule->purpose == PURPOSE_RAFT_LINE;
        if (rule->purpose != PURPOSE_RAFT_LINE ||
            (rule->literal && rule->literal_in != m->serial))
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

/* `text` is the line without its prefixes, also during the second attempt. */
static bool apply_format(log_import *import, uint8_t number, log_span text)
{
    log_matcher *m = import->matcher;
    const log_format *format = import->options.formats[number];
    format_state *state = &m->formats[number];
    bool used = false, understood = false, too_expensive = false;
    const bool is_early = !m->has_raft_facts;
    const log_pattern *match = NULL;
    m->group = 0;
    m->has_group = false;
    m->reading = (reading){0};
    for (const log_rule *rule = format->rules; rule < format->rules + format->rules_n; rule++) {
        if ((rule->literal && rule->literal_in != m->serial) || rule->purpose > PURPOSE_ALSO)
            continue;
        const log_outcome outcome = apply_rule(import, rule, number, &used);
        if (outcome == LOG_TOO_EXPENSIVE && !format->built_in)
            return log_refuse(import, faster_patterns,
                              "%s:%" PRIu32
                              ": this pattern exceeds the limit of %d steps on %s:%" PRIu64,
                              format->path, rule->line, LOG_PATTERN_STEPS_MAX,
                              log_current_file(import)->name, log_current_file(import)->lines);
        if (outcome == LOG_MATCH && rule->purpose == PURPOSE_MATCH) {
            understood = true;
            match = rule->pattern;
        }
        too_expensive |= outcome == LOG_TOO_EXPENSIVE;
    }
    /* What looks like a collector's prefix may be a part of the user's own format. */
    if (!understood && !used && !format->built_in && m->line.text.len != m->line.whole.len) {
        m->line.text = m->line.whole;
        keyword_search(&m->literals, m->line.text.at, m->line.text.len, m->serial);
        return apply_format(import, number, text);
    }
    m->line.text = text;
    if (!understood || is_early) {
        const log_pattern *raft_line = check_raft_line(m, format);
        match = understood ? match : raft_line;
    }
    if (understood && !m->reading.subject)
        m->reading.subject = LOG_ABOUT_ROUTINE;
    else if (!understood && m->reading.subject <= LOG_ABOUT_ELECTION)
        m->reading.subject = LOG_ABOUT_UNKNOWN; /* an `also` knows only a part of the line */
    log_remark_on_line(import, number, match, is_early);
    if (!understood && (too_expensive || m->reading.is_raft_line))
        keep_sample(import, state);
    else if (used)
        state->tally.used++;
    else
        state->tally.without_event += understood;
    return true;
}

/* The step limit does not catch a pattern that is slow at every position of every line. */
static bool is_fast_enough(log_import *import)
{
    log_matcher *m = import->matcher;
    if (!import->options.cpu_us || m->examined_bytes < CLOCK_EVERY_BYTES)
        return true;
    const int64_t now_us = import->options.cpu_us();
    m->excess_us += now_us - m->clock_us - PATTERN_US_PER_BYTE * m->scanned_bytes;
    m->excess_us = m->excess_us > 0 ? m->excess_us : 0;
    m->clock_us = now_us;
    m->scanned_bytes = m->examined_bytes = 0;
    return m->excess_us < PATTERN_EXCESS_US_MAX ||
           log_refuse(
               import, faster_patterns,
               "%s:%" PRIu64
               ": the format's patterns exceed the limit of %d s per MB plus 1 ms per line",
               log_current_file(import)->name, log_current_file(import)->lines,
               PATTERN_US_PER_BYTE);
}

static bool apply_formats(log_import *import)
{
    log_matcher *m = import->matcher;
    m->common.part = 0;
    m->has_level = m->has_stamp = false;
    m->shape = 0;
    keyword_search(&m->literals, m->line.text.at, m->line.text.len, m->serial);
    for (uint8_t f = 0; f < import->options.formats_n && m->line.text.len; f++) {
        const log_format *format = import->options.formats[f];
        if (m->formats[f].keyword_in == m->serial || !format->keywords.n) {
            if (!apply_format(import, f, m->line.text))
                return false;
        } else if (m->raft_word_in == m->serial && format->built_in &&
                   (m->formats[f].fit || !m->has_raft_facts)) {
            m->reading = (reading){0};
            log_remark_on_line(import, f, NULL, false);
        }
    }
    return true;
}

/* Many requests and traces have the word "raft", so it counts only in a warning or worse. */
static bool deserves_look(log_import *import, log_span line)
{
    log_matcher *m = import->matcher;
    if (!keyword_search(&m->keywords, line.at, line.len, ++m->serial) || m->examines_all)
        return m->examines_all;
    for (uint32_t f = 0; f < import->options.formats_n; f++)
        if (m->formats[f].keyword_in == m->serial)
            return true;
    return log_level_in(line) >= LOG_LEVEL_WARNING;
}

static bool examine(log_import *import, log_span rest)
{
    log_matcher *m = import->matcher;
    m->examined_bytes += (int64_t)rest.len + LINE_BYTES_EXTRA;
    m->scanned_bytes += LINE_BYTES_EXTRA;
    for (size_t len; rest.len; rest = (log_span){rest.at + len, rest.len - len}) {
        len = log_line_read(&m->line, rest);
        import->result.lines += len < rest.len;
        for (bool has_text = true; has_text; import->result.lines += has_text) {
            if (!apply_formats(import))
                return false;
            has_text = log_line_continue(&m->line);
        }
    }
    if (import->facts.n > LOG_FACTS_MAX || import->labels.n > LOG_FACTS_MAX)
        return log_refuse(import, "import fewer files, or select a day's lines with grep",
                          "%s:%" PRIu64 ": the logs exceed the limit of %d Raft facts",
                          log_current_file(import)->name, log_current_file(import)->lines,
                          LOG_FACTS_MAX);
    return is_fast_enough(import);
}

bool log_match_line(log_import *import, log_span line)
{
    log_matcher *m = import->matcher;
    if (m->file != import->result.files_n) {
        m->file = import->result.files_n;
        m->heading = "";
        m->cluster = 0;
    }
    if (line.len > 8 && memcmp(line.at, "==> ", 4) == 0) {
        const char *end = memmem(line.at + 4, line.len - 4, " <==", 4);
        if (end)
            m->heading =
                log_shortened(import, (log_span){line.at + 4, (size_t)(end - line.at) - 4});
    }
    m->scanned_bytes += (int64_t)line.len + 1;
    return !deserves_look(import, line) || examine(import, line);
}

/* ---- detection ---- */

/* A line such as "no space left on device" fits every format, and so identifies none. */
static bool is_recognized(const log_import *import, uint32_t best)
{
    const format_state *states = import->matcher->formats;
    bool is_best = states[best].fit > 0;
    for (uint32_t f = 0; f < import->options.formats_n; f++)
        is_best &= f == best || states[f].fit < states[best].fit;
    return import->options.formats[best]->built_in && (is_best || states[best].has_raft_line);
}

bool log_choose_format(log_import *import)
{
    const format_state *states = import->matcher->formats;
    log_result *result = &import->result;
    uint32_t best = 0;
    for (uint32_t f = 1; f < import->options.formats_n; f++)
        if (states[f].raft_facts > states[best].raft_facts ||
            (!states[best].raft_facts && states[f].fit > states[best].fit))
            best = f;
    import->format = best;
    result->format = import->options.formats[best];
    result->tally = states[best].tally;
    for (uint32_t f = 0; f < import->options.formats_n; f++)
        if (f != best && states[f].raft_facts)
            log_warn(import,
                     "The input also has %" PRIu64
                     " line%s of another format. To import that instead, add --format %s.",
                     states[f].tally.used, sim_plural(states[f].tally.used),
                     import->options.formats[f]->name);
    for (size_t i = 0; i < import->facts.n; i++)
        if (import->facts.at[i].format != best)
            import->facts.at[i].kind = FACT_REMOVED;
    log_sort(&import->facts, log_by_order);
    log_keep_runs_of_format(import);
    result->no_raft_line = !states[best].raft_facts && !is_recognized(import, best);
    return !result->no_raft_line ||
           log_refuse(import,
                      "include the lines about Raft, or describe your own server's log with "
                      "--format FILE",
                      "no Raft line%s in %" PRIu64 " line%s of input",
                      result->tally.used || result->tally.without_event ? " about an election"
                                                                        : " was recognized",
                      result->lines, sim_plural(result->lines));
}
