/* log_reading.c - decides what a line is about, and whether it becomes a remark. */
#include "sim/base/hash.h"
#include "traces/import/log_matcher.h"
#include "traces/import/log_remarks.h"

static log_subject subject_of(const log_fact *fact)
{
    switch (fact->kind) {
    case FACT_UNREACHABLE:
        return LOG_ABOUT_CONNECTION;
    case FACT_NOT_MEMBER:
    case FACT_CANNOT_CAMPAIGN:
        return fact->peer ? LOG_ABOUT_PROBLEM : LOG_ABOUT_ITS_SEAT;
    case FACT_SLOW_DISK:
    case FACT_PROBLEM:
    case FACT_TROUBLE:
        return LOG_ABOUT_PROBLEM;
    case FACT_CHANGES_MEMBERS:
        return LOG_ABOUT_MEMBERS;
    case FACT_REACHABLE:
    case FACT_NEW_CLUSTER:
    case FACT_HARMLESS:
        return LOG_ABOUT_NO_TROUBLE;
    default:
        return fact->kind < FACT_START || fact->kind == FACT_QUORUM ? LOG_ABOUT_ELECTION
                                                                    : LOG_ABOUT_ROUTINE;
    }
}

void log_consider_fact(log_matcher *m, const log_fact *fact)
{
    const log_subject subject = subject_of(fact);
    if (subject <= m->reading.subject)
        return;
    m->reading.subject = subject;
    m->reading.source = m->reading.rule;
    m->reading.has_fact = true;
    m->telling = *fact;
}

static uint64_t hash_of(uint64_t seed, log_span text)
{
    return text.len ? sim_hash_bytes(seed, text.at, text.len) : seed;
}

/* Of length 0 if the line names none. */
static log_span group_name_of_line(log_matcher *m, const log_format *format)
{
    const log_rule *rule = format->group;
    return rule && log_pattern_match(rule->pattern, m->line.text, 0) == LOG_MATCH
               ? log_pattern_group(rule->pattern, "group")
               : (log_span){"", 0};
}

/* `match` may name the server of a line without a fact. */
static log_fact fact_of_line(log_import *import, uint8_t format, const log_pattern *match)
{
    log_matcher *m = import->matcher;
    log_fact fact = {.kind = FACT_REMOVED, .format = format, .text = ""};
    const log_span server =
        match && !m->reading.has_fact ? log_pattern_group(match, "server") : (log_span){"", 0};
    if (m->reading.has_fact)
        fact = m->telling;
    else if (server.len && server.len <= QUOTE_BYTES_MAX)
        fact.server = key_number(&import->labels, server.at, server.len);
    fact.line = log_current_file(import)->lines;
    fact.order = m->order;
    return fact;
}

static void keep_remark(log_import *import, uint8_t format, const log_pattern *match,
                        log_counted_line counted)
{
    log_matcher *m = import->matcher;
    const char *wanted = import->options.group;
    const log_span group = wanted || counted.subject == LOG_ABOUT_MEMBERS
                               ? group_name_of_line(m, import->options.formats[format])
                               : (log_span){"", 0};
    if (wanted && group.len && !log_group_is_wanted(group, wanted))
        return;
    log_fact fact = fact_of_line(import, format, match);
    fact.stamp = log_stamp_of_line(import, format, match);
    const log_span message = m->message;
    const log_span text = {fact.text, strlen(fact.text)};
    if (counted.subject == LOG_ABOUT_MEMBERS)
        counted.shape = hash_of(hash_of(0, text), group);
    else if (counted.level > LOG_LEVEL_INFO && counted.subject > LOG_ABOUT_ROUTINE)
        counted.shape = log_shape_of(text) + m->reading.source->line;
    else if (counted.level > LOG_LEVEL_INFO)
        counted.shape = m->shape = m->shape ? m->shape : log_shape_of(message);
    counted.fact = &fact;
    counted.stream = hash_of(
        hash_of(sim_hash_mix(m->file, (uintptr_t)m->heading), m->line.host), m->line.program);
    counted.process = hash_of(0, m->line.process);
    log_run *run = log_count_line(import, &counted);
    if (!run)
        return;
    run->first.quote = log_shortened(import, message);
    run->first.part =
        m->common.part ? m->common.part : log_part_of_line(import, (log_stamp){0}, false);
    run->group = group.len ? log_shortened(import, group) : NULL;
    run->is_about_raft = m->reading.is_raft_line || log_mentions_raft(m->line.whole);
}

/* An obstacle is a warning also if a collector has removed its level. */
static log_level level_of_line(log_matcher *m)
{
    const log_subject subject = m->reading.subject;
    if (subject == LOG_ABOUT_MEMBERS || subject == LOG_ABOUT_NO_TROUBLE)
        return LOG_LEVEL_INFO;
    m->level = m->has_level ? m->level : log_line_level(&m->line);
    m->has_level = true;
    if (subject >= LOG_ABOUT_CONNECTION &&
        (!m->level || (m->level == LOG_LEVEL_INFO && m->telling.kind == FACT_TROUBLE)))
        return LOG_LEVEL_WARNING;
    return m->level;
}

void log_remark_on_line(log_import *import, uint8_t format, const log_pattern *match,
                        bool is_early)
{
    log_matcher *m = import->matcher;
    format_state *state = &m->formats[format];
    const reading *r = &m->reading;
    const bool is_known = r->rule || r->is_raft_line;
    const bool is_title = r->has_fact && m->telling.kind == FACT_NEW_CLUSTER;
    if (is_known && !is_title && (is_early || !state->fit)) {
        state->fit += 2U * (r->rule != NULL) + r->is_raft_line;
        state->has_raft_line |= r->is_raft_line;
        keep_remark(
            import, format, match,
            (log_counted_line){.level = LOG_LEVEL_INFO, .subject = LOG_ABOUT_NO_TROUBLE});
    }
    if (!state->fit && !is_known && m->has_raft_facts)
        return; /* the logs are in another format */
    const log_level level = level_of_line(m);
    if (r->subject == LOG_ABOUT_MEMBERS || level == LOG_LEVEL_FATAL ||
        (level >= LOG_LEVEL_WARNING && (is_known || log_mentions_raft(m->line.whole))))
        keep_remark(import, format, match,
                    (log_counted_line){.level = level, .subject = r->subject});
}
