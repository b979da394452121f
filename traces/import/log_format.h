/* log_format.h - a format file: patterns, and the facts that a matching line states.
 * docs/reference/log_formats.md describes the language. */
#ifndef TRACES_IMPORT_LOG_FORMAT_H
#define TRACES_IMPORT_LOG_FORMAT_H
#include "sim/base/arena.h"
#include "sim/event/event.h"
#include "traces/import/log_pattern.h"

enum {
    LOG_FORMAT_BYTES_MAX = 1 << 20,
    LOG_FORMAT_ITEMS_MAX = 1000, /* of each: patterns, keywords, definitions, `none` values */
    LOG_GROUP_NAME_BYTES = 33,
};

/* Name, required fields, optional fields. The first five state the server's current term. */
#define LOG_FACTS(X)                                                                           \
    X(FOLLOWER, "follower", "", "term why")                                                    \
    X(PRE_CANDIDATE, "pre-candidate", "", "term")                                              \
    X(CANDIDATE, "candidate", "", "term")                                                      \
    X(LEADER, "leader", "", "term")                                                            \
    X(TERM, "term", "term", "")                                                                \
    X(CAMPAIGN, "campaign", "", "term")                                                        \
    X(LEADING, "leading", "", "term peer")                                                     \
    X(STEPS_DOWN, "steps-down", "why", "already")                                              \
    X(HAS_LED, "has-led", "why", "")                                                           \
    X(LOST_QUORUM, "lost-quorum", "", "")                                                      \
    X(TRANSFERS, "transfers", "", "peer")                                                      \
    X(SEES_LEADER, "sees-leader", "peer", "term already")                                      \
    X(LOST_LEADER, "lost-leader", "", "peer lasts already")                                    \
    X(TIMEOUT, "timeout", "", "")                                                              \
    X(ASKS, "asks", "peer", "term pre log_end all")                                            \
    X(GRANTS, "grants", "peer", "term pre")                                                    \
    X(REFUSES, "refuses", "peer", "term pre why")                                              \
    X(IGNORES, "ignores", "peer", "term pre why")                                              \
    X(GRANTED_BY, "granted-by", "peer", "term pre tally")                                      \
    X(REFUSED_BY, "refused-by", "peer", "term pre")                                            \
    X(SENDS, "sends", "peer type", "term")                                                     \
    X(RECEIVES, "receives", "peer type", "term")                                               \
    X(START, "start", "", "term")                                                              \
    X(STOP, "stop", "", "why")                                                                 \
    X(UNREACHABLE, "unreachable", "peer", "term why for")                                      \
    X(REACHABLE, "reachable", "peer", "")                                                      \
    X(SLOW_DISK, "slow-disk", "", "why")                                                       \
    X(NOT_MEMBER, "not-member", "", "peer")                                                    \
    X(PROBLEM, "problem", "text", "peer")                                                      \
    X(CANNOT_CAMPAIGN, "cannot-campaign", "why", "")                                           \
    X(QUORUM, "quorum", "votes", "")                                                           \
    X(MEMBERS, "members", "", "")                                                              \
    X(MEMBER, "member", "peer", "address")                                                     \
    X(NONVOTER, "nonvoter", "peer", "address")                                                 \
    X(TROUBLE, "trouble", "text", "")                                                          \
    X(STOPPING, "stopping", "", "")                                                            \
    X(CLUSTER, "cluster", "id", "")                                                            \
    X(NEW_CLUSTER, "new-cluster", "", "text")                                                  \
    X(SELF, "self", "", "id name address")                                                     \
    X(ALIAS, "alias", "", "id name address")                                                   \
    X(CHANGES_MEMBERS, "changes-members", "text", "")                                          \
    X(HARMLESS, "harmless", "", "")
#define LOG_FIELDS(X)                                                                          \
    X(SERVER, "server")                                                                        \
    X(IF, "if")                                                                                \
    X(UNLESS, "unless")                                                                        \
    X(PEER, "peer")                                                                            \
    X(TERM, "term")                                                                            \
    X(PRE, "pre")                                                                              \
    X(WHY, "why")                                                                              \
    X(TEXT, "text")                                                                            \
    X(TYPE, "type")                                                                            \
    X(ID, "id")                                                                                \
    X(NAME, "name")                                                                            \
    X(ADDRESS, "address")                                                                      \
    X(VOTES, "votes")                                                                          \
    X(LOG_END, "log_end")                                                                      \
    X(ALL, "all")                                                                              \
    X(ALREADY, "already")                                                                      \
    X(LASTS, "lasts")                                                                          \
    X(TALLY, "tally")                                                                          \
    X(FOR, "for")
#define LOG_FACT(name, ...)  FACT_##name,
#define LOG_FIELD(name, ...) FIELD_##name,
enum { LOG_FACTS(LOG_FACT) FACT_COUNT };
enum { LOG_FIELDS(LOG_FIELD) FIELD_COUNT };
/* From here on, a field must be written out. A format may have a group of that name for another
 * purpose. */
enum { FIELD_FIRST_EXPLICIT = FIELD_LOG_END };

typedef struct log_step { /* a line below `match`: a fact, or `each` */
    log_pattern *each;
    const char *group; /* that `each` searches */
    uint8_t kind;
    uint32_t required;               /* a bit for each field */
    const char *fields[FIELD_COUNT]; /* text with $groups; NULL: absent */
    struct log_step *next;
} log_step;

typedef enum log_purpose { /* the word before a pattern */
                           PURPOSE_MATCH,
                           PURPOSE_ALSO,
                           PURPOSE_RAFT_LINE,
                           PURPOSE_GROUP,
                           PURPOSE_TOPIC,
} log_purpose;

typedef struct log_rule {
    log_pattern *pattern;
    const char *literal; /* that every matching line contains, or NULL */
    uint64_t literal_in; /* the latest line that contained it */
    uint32_t line;
    log_purpose purpose;
    const char *topic; /* its name */
    sim_sign suggests; /* of a topic */
    log_step *steps;
} log_rule;

typedef struct log_words {
    const char *at[LOG_FORMAT_ITEMS_MAX];
    uint32_t n;
} log_words;

typedef struct log_format {
    const char *path, *name, *about;
    log_words keywords, none;
    log_rule rules[LOG_FORMAT_ITEMS_MAX];
    uint32_t rules_n;
    const log_rule *group; /* or NULL */
    uint32_t raft_lines_n;
    bool built_in;
    sim_arena arena;
} log_format;

/* Returns NULL and appends diagnostics with position and hint if the text has mistakes. */
log_format *log_format_read(const char *path, const char *bytes, size_t len, sim_text *errors);
/* The built-in formats, from 0 on; NULL after the last. The caller frees each. */
log_format *log_format_built_in(uint32_t index);
/* NULL is fine. */
void log_format_free(log_format *format);
/* The first topic whose pattern matches a fact's text or its line, or NULL. */
const log_rule *log_format_topic(const log_format *format, const char *text, const char *line);
/* Copies the group name at the start of the text, and returns its length. */
size_t log_group_name(const char *text, char name[LOG_GROUP_NAME_BYTES]);
/* The word for a sign, in format files and in recordings. */
const char *log_sign_name(sim_sign sign);

#endif
