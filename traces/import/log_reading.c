/* log_reading.c - decides what a line is about, and whether it becomes a remark: a line that
 * the report may quote, whether or not a pattern understands it.
 *
 *     [WARN] raft: Failed to contact n2 in 1s   a remark about a connection
 *     [ERROR] raft: some unknown complaint      a remark with an unknown subject
 *     [WARN] http: request too large            no remark, because it is not about Raft
 *
 * log_remarks.c collects similar remarks into runs. */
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
        return log_is_protocol_step(fact) || fact->kind == FACT_QUORUM ? LOG_ABOUT_ELECTION
                                                                       : LOG_ABOUT_ROUTINE;
    }
}

void log_consider_fact(log_matcher *m, const log_fact *fact)
{
    const log_subject subject = subject_of(fact);
    if (subject <= m->reading.subject) /* log_subject is a scale: the later, the more telling */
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

/* The line's most telling fact, or else one of the kind FACT_REMOVED that only says where the
 * line is. `match` may name the server of such a line. */
static log_fact fact_of_line(log_import *import, uint8_t format, const log_pattern *match)
{
    log_matcher *m = import->matcher;
    log_fact fact = {.kind = FACT_REMOVED, .format = format, .text = ""};
    if (m->reading.has_fact) {
        fact = m->telling;
    } else if (match) {
        const log_span server = log_pattern_group(match, "server");
        if (server.len && server.len <= QUOTE_BYTES_MAX)
            fact.server = sim_key_number(&import->labels, server.at, server.len);
    }
    fact.line = log_current_file(import)->lines;
    fact.order = m->order;
    return fact;
}

/* Whether a pattern knows the line, and its subject is not routine. */
static bool has_topic(log_subject subject)
{
    return subject != LOG_ABOUT_UNKNOWN && subject != LOG_ABOUT_ROUTINE;
}

/* A hash that is the same for similar lines. */
static uint64_t shape_of_remark(log_matcher *m, const log_counted_line *line, log_span group)
{
    const log_span text = {line->fact->text, strlen(line->fact->text)};
    /* Different changes of members must stay apart, so the exact text and group count. */
    if (line->subject == LOG_ABOUT_MEMBERS)
        return hash_of(hash_of(0, text), group);
    /* The lines from keep_placeholder() all have the same shape. */
    if (line->level <= LOG_LEVEL_INFO)
        return 0;
    /* A known complaint is identified by its rule and the words of its fact. */
    if (has_topic(line->subject))
        return log_shape_of(text) + m->reading.source->line;
    /* Any other has only its own words, which are the same in every format. */
    if (!m->shape)
        m->shape = log_shape_of(m->message);
    return m->shape;
}

static void keep_remark(log_import *import, uint8_t format, const log_pattern *match,
                        log_level level, log_subject subject)
{
    log_matcher *m = import->matcher;
    const char *wanted = import->options.group;
    log_span group = {"", 0};
    if (wanted || subject == LOG_ABOUT_MEMBERS)
        group = group_name_of_line(m, import->options.formats[format]);
    if (wanted && group.len && !log_group_is_wanted(group, wanted))
        return;
    log_fact fact = fact_of_line(import, format, match);
    fact.stamp = log_stamp_of_line(import, format, match);
    if (m->is_echo)
        return;
    log_counted_line counted = {.fact = &fact, .level = level, .subject = subject};
    counted.shape = shape_of_remark(m, &counted, group);
    counted.stream = hash_of(
        hash_of(sim_hash_mix(m->file, (uintptr_t)m->heading), m->line.host), m->line.program);
    counted.process = hash_of(0, m->line.process);
    log_run *run = log_count_line(import, &counted);
    if (!run)
        return;
    run->first.quote = log_shortened(import, m->message);
    run->first.part = m->common.part; /* set if the line has a stored fact */
    if (!run->first.part)
        run->first.part = log_enter_part(import, (log_stamp){0}, /*starts=*/false);
    run->group = group.len ? log_shortened(import, group) : NULL;
    run->is_about_raft = m->reading.is_raft_line || log_mentions_raft(m->line.whole);
}

/* The level that decides whether the line is a remark. It may differ from the written one. */
static log_level level_of_line(log_matcher *m)
{
    const log_subject subject = m->reading.subject;
    if (subject == LOG_ABOUT_MEMBERS || subject == LOG_ABOUT_NO_TROUBLE)
        return LOG_LEVEL_INFO;
    if (!m->has_level)
        m->level = log_line_level(&m->line);
    m->has_level = true;
    const bool is_obstacle = subject == LOG_ABOUT_CONNECTION || subject == LOG_ABOUT_ITS_SEAT ||
                             subject == LOG_ABOUT_PROBLEM;
    if (is_obstacle && !m->level) /* a collector may have removed the level */
        return LOG_LEVEL_WARNING;
    if (is_obstacle && m->level == LOG_LEVEL_INFO && m->telling.kind == FACT_TROUBLE)
        return LOG_LEVEL_WARNING;
    return m->level;
}

/* Logs may have no Raft fact at all. The format is then chosen by its `fit`, to which a rule
 * adds more than a `raft-line` pattern does. The weights are a heuristic. */
static void score_format(format_state *state, const reading *line)
{
    enum { FIT_OF_RULE = 2, FIT_OF_RAFT_LINE = 1 };
    if (line->rule)
        state->fit += FIT_OF_RULE;
    if (line->is_raft_line) {
        state->fit += FIT_OF_RAFT_LINE;
        state->has_raft_line = true;
    }
}

/* Logs without a Raft fact still need servers and one event for their recording. So the first
 * lines that a format knows are kept too, as remarks that are about no trouble. */
static void keep_placeholder(log_import *import, uint8_t format, const log_pattern *match)
{
    keep_remark(import, format, match, LOG_LEVEL_INFO, LOG_ABOUT_NO_TROUBLE);
}

void log_remark_on_line(log_import *import, uint8_t format, const log_pattern *match,
                        bool is_early)
{
    log_matcher *m = import->matcher;
    format_state *state = &m->formats[format];
    const reading *line = &m->reading;
    const bool is_known = line->rule || line->is_raft_line;
    /* The line that begins a cluster, such as the name of a test, is by no server. */
    const bool is_cluster_title = line->has_fact && m->telling.kind == FACT_NEW_CLUSTER;
    if (is_known && !is_cluster_title && (is_early || !state->fit)) {
        score_format(state, line);
        keep_placeholder(import, format, match);
    }
    if (!state->fit && !is_known && m->has_raft_facts)
        return; /* the logs are in another format */
    const log_level level = level_of_line(m);
    const bool is_raft_warning =
        level >= LOG_LEVEL_WARNING && (is_known || log_mentions_raft(m->line.whole));
    if (line->subject == LOG_ABOUT_MEMBERS || level == LOG_LEVEL_FATAL || is_raft_warning)
        keep_remark(import, format, match, level, line->subject);
}
