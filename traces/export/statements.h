/* statements.h - a section of the diagram model (picture/diagram.h) as a list of statements, in
 * the order in which PlantUML, Mermaid and the text want them.
 *
 * An SVG has slanted arrows, and moments side by side. These formats have one thing after
 * another, so a message stands where it arrives, and a row of the model becomes its arrows and
 * then its notes. Texts are plain, with a newline where a line ends; markup.h escapes them. */
#ifndef TRACES_EXPORT_STATEMENTS_H
#define TRACES_EXPORT_STATEMENTS_H
#include "traces/picture/diagram.h"
#include "traces/text/lanes.h"

typedef enum statement_kind {
    STATEMENT_ARROW,
    STATEMENT_NOTE, /* on one lifeline */
    STATEMENT_BAND, /* across all of them */
    STATEMENT_SILENCE,
    STATEMENT_LINKS, /* they are cut or healed */
    STATEMENT_LOOP,
    STATEMENT_LOOP_END,
    STATEMENT_LOGS,
    STATEMENT_PAGE,    /* a new one begins */
    STATEMENT_HEADING, /* the title of a section, in a diagram of several */
    STATEMENT_BAR,     /* begins on the lifeline `to`: a summary's leader, or an outage */
    STATEMENT_BAR_END,
} statement_kind;

typedef struct statement {
    statement_kind kind;
    const char *text;
    const char *frame; /* the cut links, if it stands in their frame; else NULL */
    look look;
    bool pale;
    int32_t from, to;       /* columns; a note has only `to`, unless it is wide */
    sim_set columns;        /* from 1: an arrow's receivers, or the lifelines of a note */
    lifelines lifelines;    /* before it */
    bool waits;             /* an arrow that has not arrived; only the text has such */
    bool is_deed;           /* a note that says what a node has done */
    bool is_footnote;       /* a band that is about the whole diagram */
    bool stays_in_place;    /* a band about a violation after which the run goes on */
    bool hides_logs;        /* a STATEMENT_LOGS that only gives the roles */
    bool wide;              /* a note from `from` to `to`, or a silence during an outage */
    bool reply, lost;       /* of an arrow */
    bool role;              /* a note that tells of a new role */
    bool fault;             /* a crash, a pause, a cut or the like, or a violation's fact */
    bool is_cut;            /* before it, some link is cut */
    bool is_disturbed;      /* before it, links hold or lose messages */
    bool beside;            /* a note that can stand beside the one before it */
    moment_kind band;       /* of a band; also of a note that stands for one at some nodes */
    const node_state *logs; /* by column */
    const node_state *logs_before; /* NULL: no page can begin with it */
    uint64_t seq;                  /* with `logs_before`: the first event of its row */
    uint64_t us;                   /* of a silence */
    const char *time;              /* of a fault or an election; else NULL */
} statement;

enum {
    STATEMENT_UNWRAPPED = 1 << 20, /* as a number of columns: the writer breaks the lines */
    LONG_GAP_US = 100000, /* a shorter one is left out in a loop, and at the top in Mermaid */
};

typedef struct statement_limits {
    size_t band_columns; /* characters in a line of a band */
    size_t deed_columns; /* the same for what a node does; 0: the usual */
    int32_t page_px;     /* the height of a page, as PlantUML draws it; 0: there are no pages */
} statement_limits;

typedef struct statements {
    statement *at; /* the owner frees it; all that it points to is in the excerpt's arena */
    size_t n, capacity;
    bool has_pages, has_loops, has_pale, has_outages;
    bool has_leaders, has_votes, has_copies, has_losses; /* the signs of a summary */
} statements;

/* For the section that diagram_next() has built. */
void statements_make(excerpt *s, statement_limits limits, statements *out);

/* statement_joins.c.  Notes of nodes that do the same become one; with `needs_neighbors`, only
 * in adjacent columns.  Arrows of one sender become one with several heads. */
void statements_join_notes(statements *all, bool needs_neighbors);
void statements_join_arrows(statements *all);

/* Whether it only begins or ends a bar on a lifeline. */
static inline bool statement_is_bar(const statement *x)
{
    return x->kind == STATEMENT_BAR || x->kind == STATEMENT_BAR_END;
}

/* Whether it gets the sign of what led to the failure, in a diagram that has pale parts. */
static inline bool statement_is_cause(const statement *x)
{
    return !x->pale && (x->kind == STATEMENT_ARROW ||
                        (x->kind == STATEMENT_NOTE && x->band == MOMENT_NODE) ||
                        (x->kind == STATEMENT_LINKS && x->band == MOMENT_LINKS));
}

/* For a format that has no bar for an outage: the words of this STATEMENT_BAR or _BAR_END. NULL
 * where the client's own note says that its outage ends, or the diagram ends. */
const char *statement_outage_words(const statement *x);

/* Whether a STATEMENT_LOGS shows logs: one of them has an entry or a snapshot. */
bool statement_has_entries(const excerpt *s, const statement *logs);

/* Breaks lines at blanks. A word of more than two lines is broken too. */
const char *statements_wrapped(sim_arena *a, const char *text, size_t columns);
/* The titles of the run and of the section, the library and the planted bugs, a line each. */
const char *statements_title(excerpt *s, size_t columns);
/* The distances between the sites, or "". */
const char *statements_latencies(excerpt *s, size_t columns);
/* "n1", or "n2…n32 ×31" */
const char *statements_column_name(excerpt *s, int32_t column);
/* The same with its build at the start of the diagram, if the cluster is mixed. */
const char *statements_participant_name(excerpt *s, int32_t column);
/* "leader T2", "follower T1, paused" */
const char *statements_role(excerpt *s, const node_state *n);

#endif
