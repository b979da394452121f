/* library.h - a small Raft library that can be broken in many ways, one at a time.
 *
 * It is the library of the C template, and also tells its callers how their writes end.  The
 * name of the file that it is loaded from chooses the flaw: `second_vote.so`, or the program
 * `second_vote`.  An environment variable could not give two compared builds different ones.
 *
 * plugin.c and program.c are its adapters, and are correct.  test_broken_libraries.py judges
 * it.
 */
#ifndef BROKEN_LIBRARY_H
#define BROKEN_LIBRARY_H
#include "sim/engines/new/c/raft.h"

typedef enum library_answer { ANSWER_SUCCESS, ANSWER_FAILURE, ANSWER_UNKNOWN } library_answer;

/* What the library asks of its adapter.  The `program` of each call is the adapter's. */
typedef struct library_io {
    raft_io raft; /* without snapshots */
    void (*accept)(void *program, uint64_t ticket, uint64_t index);
    void (*answer)(void *program, uint64_t ticket, library_answer answer);
    void (*unsupported)(void *program); /* it cannot receive this message */
} library_io;

enum { LIBRARY_WRITES_MAX = 1024 };

typedef struct library {
    raft *raft;
    const library_io *io;
    void *program;
    struct library_write {
        uint64_t ticket, index, term;
    } writes[LIBRARY_WRITES_MAX]; /* whose callers wait */
    int writes_n;
    bool has_restarted;
} library;

/* Whether the file has this name. */
bool library_is(const char *flaw);

void library_start(library *l, int id, const int *servers, int n, uint64_t term, int vote,
                   const raft_entry *log, uint64_t log_n);
void library_receive(library *l, const raft_message *m);
void library_elect(library *l);
void library_written(library *l, uint64_t index, uint64_t term);
void library_propose(library *l, uint64_t ticket, const void *data, size_t bytes);

#endif
