/* session.h - plays lines on a cluster as they come, as if they were appended to a scenario.
 *
 *     scenario_book *book = scenario_book_new("cluster 3\ntolerant\n", (const char *[]){NULL});
 *     scenario_session *session = scenario_session_new(book, cluster, NULL);
 *     scenario_session_begin(session);
 *     scenario_session_play(session, scenario_book_read(book, "timeout n1\n"));
 *     scenario_session_play(session, scenario_book_read(book, "settle\n"));
 *     scenario_session_end(session);
 *
 * A "book" is the head of a scenario, and each further text that a session has played with it.
 * Each form of such a text is parsed only once, so a book that serves one session after another
 * makes them fast.  Texts have the same form if they differ only in the command of a request in
 * their first line.  Further lines may not count events, measure, or give a name to nodes, and
 * only a request may have quotes. */
#ifndef SCENARIOS_LANG_SESSION_H
#define SCENARIOS_LANG_SESSION_H
#include "scenarios/lang/scenario.h"

typedef struct scenario_book scenario_book;

/* The head must have no mistake.  `requests` are the names that further lines give to requests,
 * and end with NULL. */
scenario_book *scenario_book_new(const char *head, const char *const *requests);
/* Moves the memory of a full book to one that has read nothing yet, and frees the rest of it.
 * So a long search need not ask the system for those pages again and again. */
void scenario_book_take_over(scenario_book *book, scenario_book *full);
void scenario_book_free(scenario_book *book); /* after its sessions; NULL is fine */
/* For its set-up and its text.  Its steps are those of the latest text that was played. */
const scenario *scenario_book_head(const scenario_book *book);

/* The steps of a form, which live as long as their book. */
typedef struct scenario_form {
    struct lang_step *steps;
    struct lang_args *args; /* these two are those of the first step */
    const char *text;
    uint32_t n;       /* 0: the text has a mistake */
    bool has_command; /* which differs between the texts of this form */
} scenario_form;

/* For a form with steps.  A book is larger than the processor's cache, and the interpreter
 * would wait for each part of the first step in turn. */
void scenario_form_prefetch(const scenario_form *form);
/* A text with quotes must be played before the next is read. */
scenario_form scenario_book_read(scenario_book *book, const char *lines);
/* The same, but faster, for a text that differs only in its command from one of this form. */
scenario_form scenario_book_reread(scenario_book *book, scenario_form form, const char *lines);
size_t scenario_book_steps_n(const scenario_book *book); /* that it has parsed */

typedef struct scenario_session scenario_session;

/* It lives in the cluster's memory.  The cluster may lack the last nodes of the head, if no
 * line names them.  `stop` is as for scenario_run(). */
scenario_session *scenario_session_new(scenario_book *book, sim *t, const volatile bool *stop);
void scenario_session_free(scenario_session *session); /* before its cluster; NULL is fine */

typedef struct scenario_played {
    scenario_result result; /* lines may follow a failed one, unless the cluster has failed */
    const char *not_applicable; /* the reason, or NULL */
    bool was_skipped;           /* by `tolerant`, or the text has a mistake */
    bool has_moved;             /* there was an event that is not the script's own */
} scenario_played;

/* Runs the set-up and the lines of the head. */
scenario_played scenario_session_begin(scenario_session *session);
scenario_played scenario_session_play(scenario_session *session, scenario_form form);
/* Does what a run does after its last line. */
void scenario_session_end(scenario_session *session);
/* The nodes whose writes will be durable before the next command, unless that is a wait. */
sim_set scenario_session_open_writes(const scenario_session *session);
/* The number of the latest request of this name, or 0. */
uint64_t scenario_session_request(const scenario_session *session, const char *name);

#endif
