/* log_labels.h - decides which IDs, names, addresses and streams belong together.
 *
 * The labels of one server form a tree, whose root stands for the server. A stream also gets a
 * label, its place, which stands for its writer if no line names that. */
#ifndef TRACES_IMPORT_LOG_LABELS_H
#define TRACES_IMPORT_LOG_LABELS_H
#include "traces/import/log_facts.h"

#define LOG_SEVERAL_WRITERS UINT32_MAX
/* The sort of a label that no line has: a place, a title, or a name from --server. */
enum { LABEL_UNLOGGED = LABEL_SORTS };

typedef struct log_label {
    uint32_t parent; /* towards the root, which stands for the server; 0 at the root */
    uint32_t linked[LABEL_IP]; /* an ID and a name that it occurs with */
    uint32_t writer; /* of a place: the server that writes there, 0, or LOG_SEVERAL_WRITERS */
    uint8_t sort;
    uint8_t sorts;  /* of a root: a bit for the sort of each of its labels */
    bool contested; /* several servers use it, so it identifies none */
    sim_id node;    /* of a root; the caller's */
} log_label;

typedef struct log_author { /* what the lines of a stream or part call their own server */
    uint32_t labels[LABEL_SORTS];
    const log_fact *second; /* the first line that names a second server, or NULL */
    bool restarted;         /* since it last gave its address */
} log_author;

typedef struct log_stream {
    log_author author;
    const char *stem;      /* its host, or its path without extension; NULL: it has no lines */
    uint32_t part;         /* its first */
    uint32_t place, title; /* labels: of its stem and program, and of the stem's last word */
    size_t facts_n;
    bool interleaved; /* one of its parts has several servers, or its file is reversed */
} log_stream;

typedef struct log_labels {
    log_import *import;
    log_label *at;     /* by label */
    uint32_t logged_n; /* the labels up to this one come from the logs */
    log_stream *streams;
    log_author *parts;
    bool split; /* the input has several streams, so each probably belongs to one server */
} log_labels;

/* Replaces the labels in all facts by roots, and finds the server of facts that name none.
 * False: a --server option was refused. In both cases, call log_labels_free(). */
bool log_labels_resolve(log_labels *labels, log_import *import);
uint32_t log_label_root(const log_labels *labels, uint32_t label);
/* Makes two servers one, unless they have different IDs or different given names. */
void log_labels_join(log_labels *labels, uint32_t one, uint32_t other);
/* log_mixtures.c: refuses a stream that cannot be from one server, and returns false then. */
bool log_check_mixtures(const log_labels *labels);
/* Refuses the stream of this fact, whose servers cannot be told apart. Returns false. */
bool log_refuse_mixture(log_import *import, const log_fact *fact, const char *reason);
void log_labels_free(log_labels *labels);

static inline log_stream *log_stream_of(const log_labels *labels, const log_fact *fact)
{
    return &labels->streams[labels->import->parts[fact->part].stream];
}

#endif
