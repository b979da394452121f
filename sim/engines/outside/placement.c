/* placement.c - decides which threads are pinned, and to which core (see placement.h).
 *
 * Time is divided into periods.  At the end of each, a review looks at what the threads have
 * done in it. */
#include "sim/engines/outside/placement.h"
#include "sim/os/affinity.h"

#include <assert.h>
#include <pthread.h>
#include <string.h>
#include <unistd.h>

enum {
    PROGRAMS_MAX = 64, /* further ones are left alone */
    THREADS_MAX = 512, /* with more, nothing is pinned */
    ANSWERS_PER_CHECK = 32,
    MS = 1000 * 1000,
    /* A review reads three files for each thread, which takes under 1% of such a period. */
    PERIOD_NS_MIN = 20 * MS,
    PERIOD_NS_PER_THREAD = 4 * MS,
    SLOW_ANSWER_NS = 1 * MS, /* beside this, waking a core costs little */
    ANSWERS_PER_WRITE = 8,   /* a thread that writes this often counts as answering */
    CROWDED_PERIODS_MAX = 3, /* in a row; a single one is usually a short disturbance */
    REST_PERIODS_MAX = 63,
};

typedef struct thread {
    os_thread counts;
    /* It has written answers in some period.  That stays true, because a runtime such as Go's
     * passes the work around among a few threads. */
    bool answers;
} thread;

static struct placement {
    pid_t programs[PROGRAMS_MAX];
    size_t program_count;
    thread threads[THREADS_MAX]; /* as of the last review */
    size_t thread_count;

    os_times began;     /* the period; zero until its first answer */
    uint64_t period_ns; /* its least duration */
    uint64_t answers;   /* in it */

    /* On a busy machine every core is crowded, and the kernel places threads better.  So the
     * rest after a crowded core doubles each time, and a period with room halves it. */
    unsigned rest_periods, rest_periods_left;

    bool is_pinned; /* what follows is valid only then */
    int claim;
    os_core_set allowed, core;
    unsigned crowded_periods;
} state;

/* ---- observing --------------------------------------------------------------------------- */

typedef struct period {
    uint64_t answering_cpu_ns; /* of the programs' answering threads */
    bool has_answering_thread, has_new_answering_thread;
} period;

static thread as_last_seen(pid_t id)
{
    for (size_t i = 0; i < state.thread_count; i++)
        if (state.threads[i].counts.id == id)
            return state.threads[i];
    return (thread){0};
}

/* Updates state.threads, and returns what they have done since the last call. */
static period observe(void)
{
    static os_thread listed[THREADS_MAX];
    static thread updated[THREADS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < state.program_count; i++)
        count += os_list_threads(state.programs[i], listed + count, THREADS_MAX - count);
    period p = {0};
    for (size_t i = 0; i < count; i++) {
        const thread before = as_last_seen(listed[i].id);
        const uint64_t writes = listed[i].writes - before.counts.writes;
        const bool has_answered =
            state.answers >= ANSWERS_PER_CHECK && writes >= state.answers / ANSWERS_PER_WRITE;
        updated[i] = (thread){listed[i], before.answers || has_answered};
        if (updated[i].answers)
            p.answering_cpu_ns += listed[i].cpu_ns - before.counts.cpu_ns;
        p.has_answering_thread |= updated[i].answers;
        p.has_new_answering_thread |= has_answered && !before.answers;
    }
    memcpy(state.threads, updated, count * sizeof *updated);
    state.thread_count = count;
    return p;
}

/* ---- moving ------------------------------------------------------------------------------ */

static bool has_affinity(pid_t id, const os_core_set *cores)
{
    os_core_set actual;
    return os_get_affinity(id, &actual) && memcmp(&actual, cores, sizeof actual) == 0;
}

/* An affinity that someone else has set in the meantime stays. */
static void set_pinned(pid_t id, bool pinned)
{
    assert(state.is_pinned);
    if (has_affinity(id, pinned ? &state.allowed : &state.core))
        os_set_affinity(id, pinned ? &state.core : &state.allowed);
}

/* This also frees the threads that have inherited the core from an answering one. */
static void move_programs(bool pins)
{
    for (const thread *t = state.threads; t < state.threads + state.thread_count; t++)
        set_pinned(t->counts.id, pins && t->answers);
}

static bool may_pin(void)
{
    if (state.thread_count == THREADS_MAX || !os_get_affinity(0, &state.allowed))
        return false;
    int cores = 0;
    for (size_t i = 0; i < OS_CORES_MAX / 64; i++)
        cores += __builtin_popcountll(state.allowed.words[i]);
    bool may = cores > 1;
    for (size_t i = 0; may && i < state.thread_count; i++)
        may = has_affinity(state.threads[i].counts.id, &state.allowed);
    return may;
}

/* The kernel has put this thread on a core with little other work, so that is tried first. */
static void pin(void)
{
    assert(!state.is_pinned);
    const unsigned first = os_current_core();
    for (unsigned i = 0; i < OS_CORES_MAX && !state.is_pinned; i++) {
        const unsigned core = (first + i) % OS_CORES_MAX;
        const uint64_t bit = UINT64_C(1) << core % 64;
        if (!(state.allowed.words[core / 64] & bit) || (state.claim = os_claim_core(core)) < 0)
            continue;
        state.core = (os_core_set){0};
        state.core.words[core / 64] = bit;
        state.is_pinned = true;
        state.crowded_periods = 0;
        set_pinned(0, true);
        move_programs(true);
    }
}

static void release_own_thread(void)
{
    set_pinned(0, false);
    close(state.claim);
    state.is_pinned = false;
}

static void release(void)
{
    assert(state.is_pinned);
    move_programs(false);
    observe(); /* a thread may have been started with the core since the last review */
    move_programs(false);
    release_own_thread();
}

/* ---- deciding ---------------------------------------------------------------------------- */

/* Threads that take turns fill a core of their own.  With one rival, they get half of it. */
static bool stays_crowded(const period *p, os_times now)
{
    const uint64_t used_ns = now.cpu_ns - state.began.cpu_ns + p->answering_cpu_ns;
    if (3 * used_ns >= 2 * (now.wall_ns - state.began.wall_ns)) {
        state.crowded_periods = 0;
        state.rest_periods /= 2;
    } else if (!p->has_new_answering_thread) { /* which was still on another core */
        state.crowded_periods++;
    }
    return state.crowded_periods >= CROWDED_PERIODS_MAX;
}

/* Writes during a rest must not count as those of one period. */
static void forget_counts(void)
{
    state.answers = 0;
    observe();
}

static void begin_rest(void)
{
    state.rest_periods_left = state.rest_periods;
    if (state.rest_periods < REST_PERIODS_MAX)
        state.rest_periods = 2 * state.rest_periods + 1;
}

static void decide(os_times now)
{
    assert(state.answers >= ANSWERS_PER_CHECK);
    const period p = observe();
    const bool is_useful = p.has_answering_thread &&
                           now.wall_ns - state.began.wall_ns < state.answers * SLOW_ANSWER_NS;
    if (!state.is_pinned) {
        if (is_useful && may_pin())
            pin();
    } else if (!is_useful || stays_crowded(&p, now)) {
        release();
        begin_rest();
    } else {
        move_programs(true);
    }
}

static void review(os_times now)
{
    if (!state.rest_periods_left)
        decide(now);
    else if (--state.rest_periods_left == 0)
        forget_counts();
    const uint64_t period_ns = state.thread_count * PERIOD_NS_PER_THREAD;
    state.period_ns = period_ns > PERIOD_NS_MIN ? period_ns : PERIOD_NS_MIN;
    state.began = os_read_times();
    state.answers = 0;
}

void outside_placement_count_answer(void)
{
    if (!state.began.wall_ns) {
        state.began = os_read_times();
    } else if (++state.answers % ANSWERS_PER_CHECK == 0) {
        const os_times now = os_read_times();
        if (now.wall_ns - state.began.wall_ns >= state.period_ns)
            review(now);
    }
}

bool outside_placement_is_pinned(void)
{
    return state.is_pinned;
}

/* ---- programs ---------------------------------------------------------------------------- */

static void begin_period_at_next_answer(void)
{
    state.began = (os_times){0};
    state.answers = state.period_ns = 0;
}

static void forget_programs(void)
{
    if (state.is_pinned)
        release_own_thread();
    state.program_count = state.thread_count = 0;
    begin_period_at_next_answer();
}

void outside_placement_add(pid_t program)
{
    static bool watches_forks;
    assert(program > 0);
    if (!watches_forks)
        watches_forks = pthread_atfork(NULL, NULL, forget_programs) == 0;
    if (watches_forks && state.program_count < PROGRAMS_MAX)
        state.programs[state.program_count++] = program;
    begin_period_at_next_answer(); /* its start takes long, and tells nothing of its answers */
}

void outside_placement_remove(pid_t program)
{
    for (size_t i = 0; i < state.program_count; i++)
        if (state.programs[i] == program)
            state.programs[i] = state.programs[--state.program_count];
    if (!state.program_count)
        forget_programs();
}
