/* log_import.h - turns the logs of real servers into a recording (docs/operating/logs.md).
 *
 *     log_import *import = log_import_new(&options);
 *     bool done = log_import_read(import, "s1.log", source) && log_import_finish(import);
 *     const log_result *result = log_import_result(import);
 *     log_import_free(import);
 *
 * Nothing here opens a file or reads a clock. */
#ifndef TRACES_IMPORT_LOG_IMPORT_H
#define TRACES_IMPORT_LOG_IMPORT_H
#include "traces/import/log_format.h"
#include "traces/import/log_level.h"
#include "traces/import/log_time.h"
#include "traces/trace.h"

enum {
    LOG_FORMATS_MAX = 5,
    LOG_LINE_BYTES_MAX = 32 << 10,    /* a longer line is skipped */
    LOG_ENDLESS_LINE_BYTES = 1 << 30, /* a longer line ends the import */
    LOG_FACTS_MAX = 2000000,
    LOG_SAMPLES_MAX = 5,
    LOG_WARNINGS_MAX = 20,
    LOG_ALIASES_MAX = 8,
};

typedef struct log_options {              /* everything is borrowed until log_import_free() */
    log_format *formats[LOG_FORMATS_MAX]; /* the one that fits best is used */
    uint32_t formats_n;
    const char *const *servers; /* each is "NAME=WORD,WORD…" */
    uint32_t servers_n;
    log_stamp since, until; /* STAMP_NONE: no bound */
    int year;               /* of the first stamp without one; 0: unknown */
    int16_t zone_minutes;   /* of stamps without one */
    bool has_zone;
    int64_t (*cpu_us)(void);  /* limits slow patterns; may be NULL */
    const char *group;        /* the only Raft group to import; NULL: all that fit */
    const char *server_field; /* the path of the JSON field that separates servers, or NULL */
} log_options;

/* A source has several parts if it is known to be files that were joined. Each part has its own
 * encoding and line ends. Line numbers continue across them. */
typedef struct log_source {
    size_t (*read)(void *self, char *to, size_t room); /* fills the room unless the part ends */
    void *self;
    bool (*next_part)(void *self); /* false at the end of the source; NULL: it has one part */
    bool optional; /* if it is no readable text, that is a warning instead of a refusal */
} log_source;

typedef struct log_sample {
    const char *file, *text;
    uint64_t line;
} log_sample;

typedef struct log_tally { /* of lines, for one format */
    uint64_t used, without_event, not_understood;
    log_sample samples[LOG_SAMPLES_MAX]; /* of those that were not understood */
    uint32_t samples_n;
} log_tally;

typedef enum log_subject { /* of a line, by its most telling fact, which is the latest here */
                           LOG_ABOUT_UNKNOWN, /* no pattern knows the line */
                           LOG_ABOUT_ROUTINE, /* a pattern knows it, but it states nothing about
                                                 elections */
                           LOG_ABOUT_ELECTION,   /* a role, a timeout or a vote */
                           LOG_ABOUT_CONNECTION, /* a peer seems to be down, cut off or slow */
                           LOG_ABOUT_ITS_SEAT, /* the server is no voter, or cannot campaign */
                           LOG_ABOUT_PROBLEM,  /* any other obstacle */
                           LOG_ABOUT_MEMBERS,  /* a change of members */
                           LOG_ABOUT_NO_TROUBLE, /* whatever its level is */
                           LOG_ABOUT_ANYTHING,   /* stands for all lines that exceeded the limit
                                                    on their kinds */
} log_subject;

typedef struct log_cited_line {
    const char *file;
    uint64_t line;
    int64_t wall_us; /* by its server's clock; 0: unknown */
} log_cited_line;

/* A run of similar lines of one server, which ends at a pause of a minute. The lines are
 * warnings, errors or fatal lines about Raft, or changes of members. The input's first Raft
 * lines are also kept, so that a recording is never empty. */
typedef struct log_remark {
    log_cited_line first, last;
    uint64_t count;
    uint64_t shape;      /* the same for similar lines, also of other servers */
    const char *quote;   /* of the line that was read first */
    const char *text;    /* of its fact, or "" */
    const char *group;   /* of a change of members, or NULL */
    const char *writer;  /* the server's name, also if it is no node; NULL: unknown */
    sim_id server, peer; /* 0: no node */
    log_level level;
    log_subject subject;
    sim_sign sign;
    bool is_disk_error;
    bool has_pauses;  /* there were too many runs to keep them apart */
    bool may_be_more; /* than `count`, because files overlap in part */
} log_remark;

/* Whether two runs have the same server and say the same. */
bool log_remarks_are_alike(const log_remark *a, const log_remark *b);

typedef struct log_server {
    const char *name;
    const char *aliases[LOG_ALIASES_MAX];
    uint32_t aliases_n;
    const char *file;       /* the first with its own lines; NULL if there is none */
    int64_t clock_shift_us; /* the largest that log_clock_shift() returns for it */
    bool several_hosts;     /* its ID is used in several groups, and not only in `file` */
    bool may_be_other;      /* another word for one of the servers that lack this mark */
} log_server;

/* Each cluster corrects the clocks anew, for the time that a server's lines in it cover. */
typedef struct log_clock_period {
    sim_id server;
    int64_t from_us, until_us; /* by its own clock */
    int64_t shift_us;          /* added to that clock */
} log_clock_period;

typedef struct log_group { /* one of several Raft groups in the same logs */
    const char *name;
    uint64_t lines, led_terms;
    const char *leader; /* of its highest led term, or NULL */
    uint64_t term;
    uint32_t section; /* its last one in the recording; 0 if that has no sections */
    bool two_leaders; /* lines name two for one term */
    bool selected;    /* for the recording */
} log_group;

typedef struct log_result {
    sim_text recording;
    const log_format *format;
    log_server servers[SIM_NODES_MAX + 1]; /* by node ID */
    uint32_t servers_n, files_n;
    uint64_t lines, too_long;
    uint64_t recalled_n; /* the first events, which repeat the state from before --since */
    bool whole_seconds;  /* some changes of role have no finer stamp */
    bool logs_continue;  /* after the selected period */
    log_tally tally;
    log_clock_period *clock_periods; /* by server and time, and without overlap */
    size_t clock_periods_n;
    log_remark *remarks; /* alike ones are adjacent, and in the order of time */
    size_t remarks_n;
    const char *warnings[LOG_WARNINGS_MAX];
    uint32_t warnings_n;
    const char *error, *hint; /* NULL unless the input was refused */
    bool no_raft_line;        /* is the reason for that */
    log_group *groups;        /* in the order of their names */
    uint32_t groups_n;
    bool group_sections; /* the recording has a section for each selected group */
} log_result;

typedef struct log_import log_import;

log_import *log_import_new(const log_options *options);
/* Reads one log to its end, and keeps only its facts. False: refused, see the result. */
[[nodiscard]] bool log_import_read(log_import *import, const char *name, log_source source);
/* Adds a sentence to the result's warnings. */
void log_warn(log_import *import, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Records the error, and returns false. */
bool log_refuse(log_import *import, const char *hint, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Makes the recording. False: refused, see the result. */
[[nodiscard]] bool log_import_finish(log_import *import);
/* Adds these lines to the header of the finished recording. Each ends with a newline. */
void log_import_record_answer(log_import *import, const char *lines);
/* What is added to the server's clock for a line with this stamp. */
int64_t log_clock_shift(const log_result *result, sim_id server, int64_t wall_us);
/* Valid until log_import_free(). */
const log_result *log_import_result(const log_import *import);
void log_import_free(log_import *import);

#endif
