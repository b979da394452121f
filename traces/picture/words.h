/* words.h - pieces of text, what they look like, and how much room they take.
 *
 * Nobody knows which font will draw a picture, so widths come from a table for a wide one;
 * every narrower font fits too.  Lengths are tenths of a pixel. */
#ifndef TRACES_PICTURE_WORDS_H
#define TRACES_PICTURE_WORDS_H
#include "sim/base/arena.h"
#include "traces/trace.h"
#include <stdbool.h>
#include <stdint.h>

enum { PX = 10 };

static inline int32_t length_min(int32_t a, int32_t b)
{
    return a < b ? a : b;
}
static inline int32_t length_max(int32_t a, int32_t b)
{
    return a > b ? a : b;
}

typedef enum look {
    LOOK_PLAIN,
    LOOK_DIM,    /* explains what stands beside it */
    LOOK_SCRIPT, /* a line of the scenario */
    LOOK_IGNORED,
    LOOK_STRONG,
    LOOK_VOTE, /* messages, by what they are about */
    LOOK_APPEND,
    LOOK_SNAPSHOT,
    LOOK_CLIENT,
    LOOK_COMMIT,
    LOOK_TROUBLE,
    LOOK_PASSED,   /* an expectation */
    LOOK_FOLLOWER, /* from here on in a box */
    LOOK_PRE_CANDIDATE,
    LOOK_CANDIDATE,
    LOOK_LEADER,
    LOOK_LEARNER,
    LOOK_ENTRY, /* that was removed from a log */
    LOOK_COUNT
} look;

typedef struct piece {
    look look;
    uint64_t term; /* of an ENTRY */
    const char *text;
} piece;

const char *look_class(look l); /* its classes in the style */
bool look_is_strong(look l);
static inline bool look_is_box(look l)
{
    return l >= LOOK_FOLLOWER;
}
look look_of_role(sim_role role);

/* One text of several, up to the first NULL.  No label has room for more than
 * WORDS_BYTES_MAX: the rest is left out, with "…". */
enum { WORDS_BYTES_MAX = 400 };
const char *words_join(sim_arena *a, const char *first, ...) __attribute__((sentinel));
/* The same without a limit, for a text that has words of the user. */
const char *words_whole(sim_arena *a, const char *first, ...) __attribute__((sentinel));
/* A command or an answer can have 64 KB.  Of a long one, it keeps the beginning and counts the
 * rest: "put key aaa… (900 more characters)". */
const char *words_quoted(sim_arena *a, const char *text);
const char *words_number(sim_arena *a, uint64_t n);
const char *words_range(sim_arena *a, uint64_t from, uint64_t to); /* "2–5", or "2" */
const char *words_count(sim_arena *a, uint64_t n, const char *noun); /* "1 write", "2 writes" */
/* "2030 ms": each instant and duration of a sequence diagram, in the unit of its margin. */
const char *words_ms(sim_arena *a, uint64_t us);
const char *words_duration(sim_arena *a, uint64_t us); /* three digits: "4.01s", "210ms" */
/* Rounds to three significant digits; `down` keeps a lower bound true. */
uint64_t words_three_digits(uint64_t value, bool down);

/* The next character, U+FFFD for what is none; moves *at behind it.  0 at the end. */
uint32_t words_next(const char **at);

int32_t words_width(const char *text, int32_t size_px, bool strong);
/* As much of the text as fits, with "…" when that is not all. */
const char *words_cut(sim_arena *a, const char *text, int32_t room, int32_t size_px,
                      bool strong);

/* The next line of a text: as many whole words as fit, one at least; moves *text behind them.
 * NULL at the end. */
const char *words_line(sim_arena *a, const char **text, int32_t room, int32_t size_px,
                       bool strong);

/* The same for plain text of which nothing may be left out: a long word is broken. */
const char *words_whole_line(sim_arena *a, const char **text, int32_t room, int32_t size_px);

/* Joins the sentences of a text that has one on each line, as far as they fit so many lines of
 * words_line().  The first one is always kept. */
const char *words_sentences(sim_arena *a, const char *text, int32_t lines_max, int32_t room,
                            int32_t size_px);

/* With what keeps it from the next.  small: in narrow columns. */
int32_t piece_width(const piece *p, bool small);
int32_t piece_size(const piece *p, bool small); /* of its letters, in pixels */
/* The same piece, as wide as room at most. */
piece piece_cut(sim_arena *a, const piece *p, int32_t room, bool small);

#endif
