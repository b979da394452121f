/* log_mixtures.c - finds a stream whose lines cannot all come from one server.
 *
 * Lines that do not name their server are taken to be from one. If somebody has merged several
 * logs, that server would lead, time out and vote for itself all at once, and every statement
 * about it would be false. So the import is refused.
 *
 * A log at the level WARN omits elections, a former leader's threads log late, and an excerpt
 * may have gaps. The rules about roles and terms therefore need lines that are close in time.
 */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_labels.h"

#include <stdlib.h>

#define TIMEOUT_US LOG_SECOND /* the shortest default election timeout of the libraries */
#define RELATED_US (10 * LOG_SECOND)

typedef struct conduct {       /* the latest lines since a start; NULL: there is none */
    const log_fact *named;     /* gives the server's own name */
    const log_fact *led;       /* is one of a leader, and no step-down has followed */
    const log_fact *timed_out; /* and no role has followed */
    const log_fact *stated;    /* gives the term */
    const log_fact *voted;
    bool leaves_office; /* a role or step-down shows that later lines of a leader are late */
} conduct;

typedef struct contradiction {
    const char *what; /* that one server would not do; NULL: there is none */
    const log_fact *one, *other;
} contradiction;

/* `earlier` may be NULL. */
static bool is_near(const log_fact *earlier, const log_fact *later, int64_t us)
{
    return earlier && earlier->stamp.form && later->stamp.form &&
           llabs(later->at_us - earlier->at_us) < us;
}

static bool ends_leadership(const log_fact *fact)
{
    return fact->kind == FACT_STEPS_DOWN || fact->kind == FACT_HAS_LED ||
           fact->kind == FACT_LOST_QUORUM;
}

/* Returns the fact of this kind in the same line, or NULL. */
static const log_fact *beside(const log_labels *labels, const log_fact *fact, uint8_t kind)
{
    const log_facts all = labels->import->facts;
    while (fact > all.at && log_is_same_line(fact - 1, fact))
        fact--;
    for (const log_fact *other = fact; other < all.at + all.n && log_is_same_line(other, fact);
         other++)
        if (other->kind == kind)
            return other;
    return NULL;
}

/* A leader has no election timeout. To get one, it must step down and then wait for it. But the
 * step-down may be missing from the log, or a leader's line may be late. So it is not enough
 * that a timeout follows a leader's line. The windows of time are heuristics. */
static contradiction check_role(const log_labels *labels, conduct *c, const log_fact *fact)
{
    static const char what[] = "lead and time out at once";
    const log_fact *led = c->led, *timed_out = c->timed_out;
    if (fact->kind == FACT_TIMEOUT) {
        c->timed_out = fact;
        if (!is_near(led, fact, TIMEOUT_US))
            return (contradiction){0}; /* it may have stepped down and waited */
        const log_fact *lost = beside(labels, fact, FACT_LOST_LEADER);
        const bool times_out_again = is_near(timed_out, fact, RELATED_US);
        /* As a leader it has just missed a follower, and now it misses a leader of its own. */
        const bool is_on_both_sides =
            lost && lost->peer && beside(labels, led, FACT_UNREACHABLE);
        if (times_out_again || is_on_both_sides)
            return (contradiction){what, led, fact};
    } else if (fact->kind == FACT_LEADING && !c->leaves_office) {
        c->led = fact;
        /* It leads, times out, and still leads. A log that shows the win would also show a
         * step-down, so the timeout may then be later. */
        const int64_t window_us = led && led->kind == FACT_LEADER ? LOG_MINUTE : TIMEOUT_US;
        if (led && is_near(timed_out, fact, RELATED_US) && timed_out->at_us >= led->at_us &&
            is_near(led, timed_out, window_us))
            return (contradiction){what, fact, timed_out};
    } else if (log_is_role(fact) || ends_leadership(fact)) {
        c->led = fact->kind == FACT_LEADER ? fact : NULL;
        c->leaves_office = fact->kind != FACT_LEADER;
        c->timed_out = NULL;
    }
    return (contradiction){0};
}

/* Examines a line that does not name its writer, and whose peer is the stream's own server. It
 * seems to be another server's line if it grants that peer a vote, fails to reach it by its ID,
 * or times out on it as its leader. With a wrong address, a candidate does receive its own
 * request, but then has no leader. So a message from that peer counts only if the same line
 * shows a leader. */
static contradiction check_peer(const log_labels *labels, const conduct *c,
                                const log_fact *fact)
{
    if (fact->server || !fact->peer || !c->named ||
        log_label_root(labels, fact->peer) != log_label_root(labels, c->named->server))
        return (contradiction){0};
    const bool is_asked = fact->kind == FACT_RECEIVES || fact->kind == FACT_REFUSES;
    const bool has_leader =
        beside(labels, fact, FACT_LEADING) || beside(labels, fact, FACT_SEES_LEADER);
    /* A former member may have had the same address, but not the same ID. */
    const bool misses_itself = fact->kind == FACT_UNREACHABLE &&
                               labels->at[fact->peer].sort == LABEL_ID &&
                               fact->peer == c->named->server;
    if (fact->kind == FACT_GRANTS || misses_itself || (is_asked && has_leader) ||
        (fact->kind == FACT_LOST_LEADER && beside(labels, fact, FACT_TIMEOUT)))
        return (contradiction){"treat itself as another server", c->named, fact};
    return (contradiction){0};
}

/* The candidate that the fact supports; 0 for the server itself. */
static uint32_t choice_of(const log_labels *labels, const log_fact *vote)
{
    return vote->kind == FACT_GRANTS ? log_label_root(labels, vote->peer) : 0;
}

/* If each server has its own file, these are violations, which `check` must be able to find. */
static contradiction check_terms(const log_labels *labels, conduct *c, const log_fact *fact)
{
    const log_fact *stated = c->stated, *voted = c->voted;
    const bool votes = fact->has_term && !fact->pre &&
                       (fact->kind == FACT_GRANTS || fact->kind == FACT_CANDIDATE ||
                        fact->kind == FACT_LEADER);
    const bool states = log_states_term(fact) && log_is_role(fact);
    if (states)
        c->stated = fact;
    if (votes)
        c->voted = fact;
    if (labels->split)
        return (contradiction){0};
    if (states && is_near(stated, fact, RELATED_US) && !(fact->server && stated->server) &&
        fact->term && fact->term < stated->term && fact->at_us > stated->at_us)
        return (contradiction){"go back to a lower term without a restart", stated, fact};
    if (votes && is_near(voted, fact, RELATED_US) && !(fact->server && voted->server) &&
        fact->term == voted->term && choice_of(labels, fact) != choice_of(labels, voted))
        return (contradiction){"support two candidates in one term", voted, fact};
    return (contradiction){0};
}

/* Adds the fact to the conduct, and returns the first contradiction. Two lines that both name
 * their server do not count, because they are not attributed by their stream. */
static contradiction check(const log_labels *labels, conduct *c, const log_fact *fact)
{
    if (fact->kind == FACT_START || fact->kind == FACT_STOP) {
        *c = (conduct){0};
        return (contradiction){0};
    }
    const contradiction found[] = {check_role(labels, c, fact), check_peer(labels, c, fact),
                                   check_terms(labels, c, fact)};
    if (fact->server)
        c->named = fact;
    for (size_t i = 0; i < sizeof found / sizeof *found; i++)
        if (found[i].what && !(found[i].one->server && found[i].other->server))
            return found[i];
    return (contradiction){0};
}

bool log_refuse_mixture(log_import *import, const log_fact *fact, const char *reason)
{
    const char *host = import->parts[fact->part].host;
    const char *name = *host ? host : log_file_of(import, fact)->name;
    sim_text hint = sim_text_formatted(
        "give each server its own file or prefix, or name the JSON field that separates them "
        "with --server-field PATH. If it is from one server, add %s",
        log_server_option(import, name, NULL));
    log_refuse(import, log_text(import, hint.at, hint.len),
               "%s seems to hold several servers that cannot be told apart: %s", name, reason);
    sim_text_free(&hint);
    return false;
}

/* NULL if the fact's stream is not taken for one server, or if the user has said that it is. */
static log_stream *stream_to_check(const log_labels *labels, const log_fact *fact)
{
    log_stream *stream = log_stream_of(labels, fact);
    if (stream->author.second || stream->author.labels[LABEL_GIVEN])
        return NULL;
    if (fact->group || fact->cluster) /* its stream may hold other groups or clusters */
        return NULL;
    return stream;
}

static int by_time(const void *a, const void *b)
{
    const log_fact *x = *(const log_fact *const *)a, *y = *(const log_fact *const *)b;
    return x->at_us != y->at_us ? SIM_COMPARE(x->at_us, y->at_us) : log_by_order(x, y);
}

/* Logs that were joined end to end contradict each other only in the order of time. Terms do
 * not count here, because they also fall in that order after a clock was set back. */
static contradiction check_in_time(const log_labels *labels)
{
    const log_import *import = labels->import;
    const log_fact **sorted =
        (const log_fact **)sim_alloc(import->facts.n * sizeof(const log_fact *));
    conduct *conducts = sim_alloc((import->streams.n + 1) * sizeof *conducts);
    size_t n = 0;
    for (size_t i = 0; i < import->facts.n; i++)
        if (stream_to_check(labels, &import->facts.at[i]))
            sorted[n++] = &import->facts.at[i];
    qsort((void *)sorted, n, sizeof(const log_fact *), by_time);
    contradiction found = {0};
    for (size_t i = 0; i < n && !found.what; i++) {
        conduct *c = &conducts[import->parts[sorted[i]->part].stream];
        c->stated = c->voted = NULL;
        found = check(labels, c, sorted[i]);
    }
    free(conducts);
    free((void *)sorted);
    return found;
}

/* Whether any fact that the checks may use lacks its server. */
static bool has_unnamed_lines(log_facts all)
{
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++)
        if (!fact->server && (log_is_protocol_step(fact) || fact->kind == FACT_START ||
                              fact->kind == FACT_STOP || fact->kind == FACT_UNREACHABLE))
            return true;
    return false;
}

bool log_check_mixtures(const log_labels *labels)
{
    log_import *import = labels->import;
    if (!has_unnamed_lines(import->facts))
        return true;
    conduct *conducts = sim_alloc((import->parts_n + 1) * sizeof *conducts);
    bool returns = false; /* two facts in a row have the same stream, and go back in time */
    const log_fact *previous = NULL;
    contradiction found = {0};
    for (size_t i = 0; i < import->facts.n && !found.what; i++) {
        const log_fact *fact = &import->facts.at[i];
        if (!stream_to_check(labels, fact))
            continue;
        found = check(labels, &conducts[fact->part], fact);
        returns |= previous && fact->at_us < previous->at_us &&
                   import->parts[previous->part].stream == import->parts[fact->part].stream;
        previous = fact;
    }
    free(conducts);
    if (returns && !found.what)
        found = check_in_time(labels);
    if (!found.what)
        return true;
    sim_text reason =
        sim_text_formatted("one server would not %s (%s and %s)", found.what,
                           log_place(import, found.one), log_place(import, found.other));
    log_refuse_mixture(import, found.one, reason.at);
    sim_text_free(&reason);
    return false;
}
