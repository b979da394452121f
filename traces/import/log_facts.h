/* log_facts.h - the state of an import, and the stages that log_import.c runs on it.
 *
 * Reading leaves an array of facts. Each later stage completes, reorders or removes facts. A
 * fact whose writer is a guess is marked, so that later stages can doubt it.
 *
 *   fact     one thing that a line states about its writer: "is the leader in term 5"
 *   label    a word for a server: an ID, a name or an address
 *   stream   the lines of one file that have the same host and program in their prefix
 *   part     the lines of a stream that come from one process (see log_part)
 *   history  the facts of one server, in the order in which it wrote them
 *   cluster  the facts that are judged together, because their terms belong together
 *   run      similar lines that the report may quote, kept apart from the facts */
#ifndef TRACES_IMPORT_LOG_FACTS_H
#define TRACES_IMPORT_LOG_FACTS_H
#include "sim/base/key_table.h"
#include "traces/import/log_import.h"

enum { FACT_REMOVED = FACT_COUNT };
enum { LOG_SERVER_SLOTS = SIM_NODES_MAX + 1 };
enum { LOG_PEER_MARK = '\1' }; /* stands for the peer's final name in a fact's text */
/* A label is a word for a server. Two labels of one sort are two servers, unless a line links
 * them. Labels of different sorts may be the same server. */
enum { LABEL_ID, LABEL_NAME, LABEL_IP, LABEL_HOST, LABEL_GIVEN, LABEL_SORTS };

typedef struct log_fact {
    log_stamp stamp; /* complete and in UTC after log_repair() */
    int64_t at_us;   /* the corrected time */
    uint64_t term, line;
    uint64_t cut_line;         /* as in its file, when it was read */
    uint64_t order;            /* of reading; after log_order_histories(), within its server */
    uint64_t nearby_term;      /* the server's latest stated term, or else its next one */
    uint64_t next_term;        /* its next stated term, from this fact on; UINT64_MAX: none */
    sim_set voters, nonvoters; /* of FACT_MEMBERS */
    uint64_t number;           /* log_end, votes, tally, or `for` in microseconds; 0: none */
    const char *quote;
    const char *text;      /* why, text, type, id or address; equal texts are one pointer */
    uint32_t server, peer; /* labels; node IDs after log_identify(); 0: none */
    uint32_t part, cluster;
    uint32_t piece;      /* for log_history.c */
    uint32_t subcluster; /* for log_clusters.c */
    uint32_t group; /* in `groups`; after log_select_groups(), 1 + its place in the result */
    uint32_t after; /* 1 + the position of its cause in another server's log, or 0 */
    uint8_t kind, format;
    bool has_term, pre, lasts, already, asks_all;
    bool guessed_server; /* its line does not name it, and its stream may hold several */
    bool is_repeat;      /* of an earlier fact of its part; from log_fact_store.c */
    bool has_caused;     /* log_causes.c has paired it with an effect by time; not a win */
    bool is_only_vote;   /* of a campaign that times out; from log_identify() */
    uint8_t sharer; /* of a problem: the member with the peer's address; from log_identify() */
    bool is_alone;  /* in its line; set just before its events are written */
    bool server_begins_line, term_ends_line, label_ends_line; /* so a cut may have damaged it */
    /* From log_draw_inferences(): */
    bool was_leading;   /* its server led until this fact */
    bool log_grew;      /* since its server's previous campaign */
    bool then_followed; /* its server became a follower, which no line shows */
    bool enters_term;   /* a campaign, in the term that it announces */
    bool follows_none;  /* a follower, until its next timeout */
    uint8_t quorum;     /* of the last request of a campaign, or 0 */
    uint16_t replaced;  /* the earlier lines that it repeats, and that left no fact */
} log_fact;

typedef struct log_facts { /* a range of the array */
    log_fact *at;
    size_t n;
} log_facts;

typedef struct log_run { /* a log_remark in the making */
    log_fact first;      /* its kind is FACT_REMOVED if the line states no fact */
    log_stamp last;
    uint64_t last_line, count, shape;
    const char *group, *writer;
    uint32_t earlier_n; /* runs of the same kind */
    log_level level;
    log_subject subject;
    bool has_pauses;
    bool is_about_raft; /* otherwise any program may have written it */
} log_run;

typedef struct log_file {
    const char *name;
    const char *stem; /* files with the same one are from the same server; see log_names.h */
    uint64_t lines;
    uint64_t used[LOG_FORMATS_MAX]; /* its share of each format's tally */
    uint64_t *hashes;               /* of its lines about Raft, until log_remove_copies() */
    size_t hashes_n, hashes_capacity;
    bool unterminated, reversed, has_stamps;
    bool has_own_stamps; /* not only a collector's */
    bool goes_back;      /* in time, within one stream */
    bool is_copy;        /* other files have all its lines */
    uint64_t cut_line;   /* the latest that is cut (cut_lines.h) or is JSON without an end */
    bool has_json;       /* some of its facts come from JSON records */
} log_file;

/* The lines of a stream that come from one process. Each process ID has its own part, which
 * ends where the server starts after a stop, or the time jumps back. */
typedef struct log_part {
    uint32_t file, stream;
    const char *host, *program, *process; /* "" if unknown */
    log_stamp latest;
    uint64_t changed; /* the order of its latest fact that cannot be a mere repeat */
    bool stopped;
} log_part;

typedef struct log_link { /* two labels of one server */
    uint32_t format, one, other;
    uint32_t file; /* whose lines say so */
} log_link;

typedef struct log_mention {
    uint32_t file, label;
} log_mention;

struct log_import {
    log_options options;
    log_result result;
    struct log_matcher *matcher;
    log_facts facts;
    log_run *runs;
    size_t runs_n, runs_capacity;
    size_t clock_periods_capacity;
    sim_key_table kinds; /* of similar lines; the value is 1 + the position of the latest run */
    uint32_t kinds_n[LOG_FORMATS_MAX][LOG_LEVEL_FATAL + 1];
    log_file *files;
    log_part *parts; /* from 1 */
    size_t facts_capacity, files_capacity, parts_capacity;
    uint32_t parts_n, clusters_n, format;
    sim_key_table labels;   /* the value has a bit for each sort that a line has declared */
    sim_key_table mentions; /* its keys are the log_mention of each label in each file */
    sim_key_table texts, streams, links, groups;
    sim_set distinct[LOG_SERVER_SLOTS]; /* the servers that are certainly not this one */
    sim_set logged;                     /* the servers with facts; if none has any, with runs */
    uint8_t stamp_form;                 /* the most complete one */
};

static inline log_file *log_file_of(const log_import *import, const log_fact *fact)
{
    return &import->files[import->parts[fact->part].file];
}
/* Whether the server takes a role. A campaign makes it a candidate. */
static inline bool log_is_role(const log_fact *fact)
{
    return fact->kind == FACT_FOLLOWER || fact->kind == FACT_PRE_CANDIDATE ||
           fact->kind == FACT_CANDIDATE || fact->kind == FACT_LEADER ||
           fact->kind == FACT_CAMPAIGN;
}
static inline bool log_is_role_or_term(const log_fact *fact)
{
    return log_is_role(fact) || fact->kind == FACT_TERM;
}
/* Whether the server takes part in the protocol: a role, a term, a leader, a timeout or a
 * message. LOG_FACTS lists these kinds before FACT_START. */
static inline bool log_is_protocol_step(const log_fact *fact)
{
    return fact->kind < FACT_START;
}
static inline bool log_is_same_line(const log_fact *a, const log_fact *b)
{
    return a->part == b->part && a->line == b->line;
}

/* Whether the fact gives the term that its server is in at that moment. */
static inline bool log_states_term(const log_fact *fact)
{
    return fact->has_term && (fact->kind <= FACT_TERM || fact->kind == FACT_START);
}
/* False for facts that a program without Raft may also log. */
static inline bool log_is_about_raft(const log_fact *fact)
{
    return fact->kind < FACT_MEMBERS && fact->kind != FACT_STOP;
}
/* A test may set a term directly, so the order of its terms is not judged. */
static inline bool log_is_in_test(const log_import *import, const log_fact *fact)
{
    return fact->cluster && !import->result.group_sections;
}
/* These lines had facts, but no longer count as used. A line that only an `also` pattern
 * matches may never have counted as used. Returns by how much the count fell. */
static inline uint64_t log_leave_out_lines(log_import *import, uint64_t lines)
{
    log_tally *tally = &import->result.tally;
    const uint64_t counted = lines < tally->used ? lines : tally->used;
    tally->used -= counted;
    return counted;
}
/* These lines were understood, but have no effect. */
static inline void log_discount_lines(log_import *import, uint64_t lines)
{
    const uint64_t counted = log_leave_out_lines(import, lines);
    import->result.tally.without_event += counted;
}

/* Returns the import's only copy of this text. */
const char *log_text(log_import *import, const char *text, size_t len);
/* Returns "file:line". */
const char *log_place(log_import *import, const log_fact *fact);
/* "--server NAME=WORD,OTHER", quoted for a shell. `other` may be NULL. */
const char *log_server_option(log_import *import, const char *word, const char *other);
/* Drops the removed facts, and sorts the others. */
void log_sort(log_facts *facts, int (*compare)(const void *, const void *));
int log_by_order(const void *a, const void *b);
/* By cluster, then server, then order. */
int log_by_server(const void *a, const void *b);
/* Moves *range to the next facts of one cluster, or of one server in it. It starts zeroed. */
bool log_next_cluster(log_facts all, log_facts *range);
bool log_next_server(log_facts all, log_facts *range);

/* log_match.c: from lines to facts, in every format. */
struct log_matcher *log_matcher_new(const log_options *options);
void log_matcher_free(struct log_matcher *matcher);
bool log_match_line(log_import *import, log_span line);
/* log_format_choice.c: keeps the facts of the format that fits best. */
bool log_choose_format(log_import *import);
/* log_repair.c: cut lines, incomplete stamps, reversed files. */
void log_repair(log_import *import);
/* log_pods.c: gives the numbered files of one container the same stem. */
void log_join_pods(log_import *import);
/* log_groups.c: lists the Raft groups, and keeps the selected ones as clusters. */
bool log_select_groups(log_import *import);
bool log_group_is_wanted(log_span name, const char *wanted);
/* log_identity.c: from labels to servers. */
bool log_identify(log_import *import);
/* log_history.c: the order of each server's facts. */
void log_order_histories(log_import *import);
/* log_inferences.c: what several lines of one server show together. */
void log_draw_inferences(log_import *import);
/* log_clusters.c: separates clusters whose terms have nothing to do with each other. */
void log_separate_clusters(log_import *import);
/* log_reports.c: removes the reports of a leader that other lines show to be wrong. */
void log_remove_false_reports(log_import *import, log_facts cluster);
/* log_doubts.c: removes contradictions that rest on an uncertain identity. */
void log_remove_doubts(log_import *import, log_facts cluster);
/* log_clocks.c: corrects at_us, given the causes in `after`. */
void log_shift_clocks(log_import *import, log_facts cluster);
/* log_clocks.c: prepares log_clock_shift(), after the clocks of all clusters are corrected. */
void log_join_clock_periods(log_import *import);
/* log_clocks.c: warns if the terms contradict the final order of the facts. */
void log_doubt_clocks(log_import *import, log_facts cluster);
/* log_causes.c: the order between servers. */
void log_order_cluster(log_import *import, log_facts cluster);
/* log_recording.c: the recording. */
[[nodiscard]] bool log_write_recording(log_import *import);

#endif
