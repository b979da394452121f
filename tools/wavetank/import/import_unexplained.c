/* import_unexplained.c - finds the warnings and errors in imported logs that nothing in the
 * report accounts for, so that the answer does not sound healthier than the logs.
 *
 * An "occasion" is a time in which certain lines are to be expected: an election, a diagnosed
 * fault, or a server's start or removal.  For example, a lost connection to s2 is explained
 * while s2 restarts.  A "remark" is a line, or a series of like lines.  The rules are
 * heuristics. */
#include "tools/wavetank/import/import_unexplained.h"

#include "sim/base/memory.h"
#include "tools/wavetank/import/import_text.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#define MARGIN_US (10 * LOG_SECOND) /* around an incident */
#define ALWAYS_US (INT64_MAX / 2)

typedef enum occasion_kind { ELECTION, DIAGNOSIS, START, REMOVAL, CATCH_UP } occasion_kind;

typedef struct occasion { /* something in the report that may account for lines */
    occasion_kind kind;
    int64_t from_us, until_us;
    sim_id server;            /* that starts, is removed or catches up */
    sim_id leader;            /* of a CATCH_UP */
    bool has_stop;            /* before that; the occasion then begins there */
    const trace_diagnosis *d; /* of a DIAGNOSIS */
} occasion;

typedef struct survey {
    const import_summary *s;
    occasion *occasions;
    size_t n, capacity;
    const trace_event *seated[SIM_NODES_MAX + 1]; /* its latest leader or campaign */
    const trace_event *contact[SIM_NODES_MAX + 1][SIM_NODES_MAX + 1]; /* the latest, by peer */
    sim_set voters;                                                   /* by the latest list */
    sim_set removed; /* from the voters, and not added again */
} survey;

/* ---- what happened when ---- */

/* Widens the occasion by MARGIN_US at both ends.  An election that begins within the one just
 * added extends that. */
static void add(survey *v, occasion o)
{
    v->occasions = sim_grow(v->occasions, &v->capacity, v->n + 1, sizeof o);
    assert(v->occasions);
    o.from_us -= MARGIN_US;
    o.until_us += MARGIN_US;
    occasion *last = v->n ? &v->occasions[v->n - 1] : NULL;
    if (last && last->kind == ELECTION && o.kind == ELECTION && o.from_us >= last->from_us &&
        o.from_us <= last->until_us)
        last->until_us = o.until_us > last->until_us ? o.until_us : last->until_us;
    else
        v->occasions[v->n++] = o;
}

static int64_t time_of(const survey *v, const trace_event *e)
{
    return import_corrected_us(v->s, e);
}

/* When the cluster has a leader again after this event. */
static int64_t next_leader_us(const survey *v, const trace_event *e)
{
    const trace_leader_history *h = &v->s->history;
    const trace_leadership *latest = import_leadership_at(h, e);
    const size_t next = latest ? (size_t)(latest - h->leaderships) + 1 : 0;
    if (latest && latest->began->section == e->section &&
        !(latest->ended && latest->ended <= e))
        return time_of(v, e);
    return next < h->leaderships_n && h->leaderships[next].began->section == e->section
               ? time_of(v, h->leaderships[next].began)
               : ALWAYS_US;
}

static void add_elections(survey *v)
{
    const trace_leader_history *h = &v->s->history;
    if (!h->leaderships_n && v->s->why.lines_n)
        add(v, (occasion){.kind = ELECTION, -ALWAYS_US, ALWAYS_US});
    for (size_t i = 0; i < h->leaderships_n; i++) {
        const trace_leadership *l = &h->leaderships[i];
        const int64_t began_us = time_of(v, l->began);
        /* The answer does not say how long a cluster had no leader before its first one. */
        if (trace_was_elected(l) && (!i || l[-1].began->section != l->began->section))
            add(v, (occasion){.kind = ELECTION, began_us - LOG_MINUTE, began_us});
        if (!v->s->changes[i])
            continue;
        add(v, (occasion){.kind = ELECTION, time_of(v, l->ended), next_leader_us(v, l->ended)});
        if (l->resigned)
            add(v,
                (occasion){.kind = ELECTION, time_of(v, l->resigned), time_of(v, l->resigned)});
    }
    for (size_t i = 0; i < h->periods_n; i++)
        if (h->periods[i].open && v->s->why.lines_n)
            add(v, (occasion){.kind = ELECTION, time_of(v, h->periods[i].from), ALWAYS_US});
}

static void add_diagnoses(survey *v)
{
    for (size_t i = 0; i < v->s->diagnoses.n; i++) {
        const trace_diagnosis *d = &v->s->diagnoses.at[i];
        if (!d->cause)
            continue;
        const trace_event *last = trace_last_evidence(d);
        if (d->ended && d->ended->ended > last)
            last = d->ended->ended;
        const bool lasts =
            trace_is_misconfiguration(d->cause) || trace_is_broken_member(d->cause);
        add(v, (occasion){DIAGNOSIS, time_of(v, d->evidence[0]),
                          lasts ? ALWAYS_US : next_leader_us(v, last), .d = d});
    }
}

static void read_events(survey *v)
{
    const trace *t = v->s->t;
    const trace_event *stops[SIM_NODES_MAX + 1] = {0};
    sim_set voters = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        const sim_id id = e->node_id;
        if (e->kind == SIM_EVENT_CRASH) {
            stops[id] = e;
        } else if (e->kind == SIM_EVENT_RESTART) {
            add(v, (occasion){.kind = START,
                              stops[id] ? time_of(v, stops[id]) : time_of(v, e) - LOG_MINUTE,
                              time_of(v, e),
                              id,
                              .has_stop = stops[id] != NULL});
            stops[id] = NULL;
        } else if (e->kind == SIM_EVENT_CONFIG) {
            for (sim_id gone = 0; (gone = sim_next(voters & ~e->as->config.now.voters, gone));)
                add(v, (occasion){.kind = REMOVAL,
                                  time_of(v, stops[gone] ? stops[gone] : e),
                                  time_of(v, e),
                                  gone,
                                  .has_stop = stops[gone] != NULL});
            v->removed = (v->removed | voters) & ~e->as->config.now.voters;
            voters = e->as->config.now.voters;
        } else if (e->kind == SIM_EVENT_DELIVER) {
            v->contact[id][trace_envelope_of(e)->head.from] = e;
        } else if (trace_observes(e, SIM_OBSERVED_REACHABLE) ||
                   trace_observes(e, SIM_OBSERVED_LEADER)) {
            v->contact[id][e->as->text.peer] = e;
        }
        if (trace_observes(e, SIM_OBSERVED_REACHABLE))
            add(v, (occasion){.kind = CATCH_UP,
                              time_of(v, e) - LOG_MINUTE,
                              time_of(v, e),
                              e->as->text.peer,
                              id});
        if (trace_observes(e, SIM_OBSERVED_LEADER) || trace_campaigns(e))
            v->seated[id] = e;
        if (e->kind == SIM_EVENT_SECTION)
            voters = 0;
    }
    v->voters = voters;
}

/* ---- what accounts for a line ---- */

/* A "sign" is the kind of problem that a line states.  Is this the one that leads to the cause?
 */
static bool rests_on_sign(trace_cause cause, sim_sign sign)
{
    static const sim_sign signs[TRACE_CAUSE_COUNT] = {
        [TRACE_CAUSE_STALL] = SIM_SIGN_STALL,
        [TRACE_CAUSE_DISK] = SIM_SIGN_STALL, /* the words of a disk's error say more */
        [TRACE_CAUSE_ADDRESS] = SIM_SIGN_ADDRESS,
        [TRACE_CAUSE_CLUSTER_ID] = SIM_SIGN_CLUSTER_ID,
        [TRACE_CAUSE_LOST_LOG] = SIM_SIGN_LOST_LOG,
        [TRACE_CAUSE_LOST_ENTRIES] = SIM_SIGN_LOST_ENTRIES,
        [TRACE_CAUSE_FORCED] = SIM_SIGN_FORCED,
    };
    return sign && (signs[cause] == sign ||
                    (cause == TRACE_CAUSE_LOST_LOG && sign == SIM_SIGN_LOST_ENTRIES));
}

static bool diagnosis_accounts_for(const trace_diagnosis *d, const log_remark *r)
{
    /* Whether d->server has written the line, and whether the line's peer is that server or one
     * of d->servers. */
    const bool is_writer = r->server && r->server == d->server;
    const bool is_peer = r->peer && (r->peer == d->server || sim_has(d->servers, r->peer));
    if (r->subject == LOG_ABOUT_PROBLEM) /* only the very problem that is diagnosed */
        return is_writer && rests_on_sign(d->cause, r->sign);
    /* That others cannot reach a server does not explain its own lost connections. */
    if (r->subject == LOG_ABOUT_CONNECTION)
        return is_peer || (is_writer && d->cause != TRACE_CAUSE_UNREACHABLE) ||
               (r->peer && d->cause == TRACE_CAUSE_HANDOVER && r->peer == d->peer);
    if (r->subject == LOG_ABOUT_ELECTION) /* without a majority, everyone's elections fail */
        return is_writer || is_peer || d->cause == TRACE_CAUSE_MAJORITY_DOWN;
    return r->subject == LOG_ABOUT_ROUTINE && r->level == LOG_LEVEL_WARNING;
}

static bool is_since(const survey *v, const trace_event *e, int64_t us)
{
    return e && time_of(v, e) >= us;
}

/* For the start or removal of a server.  us: the time of the line. */
static bool absence_accounts_for(const survey *v, const occasion *o, const log_remark *r,
                                 int64_t us)
{
    const bool is_writer = r->server == o->server;
    if (r->subject == LOG_ABOUT_ROUTINE && is_writer) { /* during its shutdown */
        const int64_t start_or_removal_us = o->until_us - MARGIN_US;
        return o->has_stop && us <= start_or_removal_us;
    }
    if (r->subject == LOG_ABOUT_ROUTINE) /* only a logged stop explains others' errors */
        return r->server && (r->level == LOG_LEVEL_WARNING || o->has_stop);
    if (r->subject != LOG_ABOUT_CONNECTION || !r->peer)
        return false;
    if (r->peer == o->server) /* the others miss it */
        return true;
    /* A server that starts may miss a peer at first, if it reaches that peer later. */
    return o->kind == START && is_writer && is_since(v, v->contact[r->server][r->peer], us);
}

/* A follower rejects entries until its leader has found the end of its log.  Both warn of that.
 * A refused vote differs from it by its reason. */
static bool catch_up_accounts_for(const occasion *o, const log_remark *r)
{
    if (r->level != LOG_LEVEL_WARNING)
        return false;
    if (r->subject == LOG_ABOUT_ROUTINE)
        return r->server == o->server;
    return r->subject == LOG_ABOUT_ELECTION && r->server == o->leader && r->peer == o->server &&
           !*r->text;
}

static bool accounts_for(const survey *v, const occasion *o, const log_remark *r, int64_t us)
{
    if (o->kind == DIAGNOSIS)
        return diagnosis_accounts_for(o->d, r);
    if (o->kind == CATCH_UP)
        return catch_up_accounts_for(o, r);
    if (o->kind == ELECTION)
        return r->subject == LOG_ABOUT_ELECTION && r->server;
    return absence_accounts_for(v, o, r, us);
}

/* Whether the members were changed in the minute before this time. */
static bool follows_change_of_members(const survey *v, int64_t us)
{
    const log_result *result = v->s->result;
    for (const log_remark *r = result->remarks; r < result->remarks + result->remarks_n; r++) {
        if (r->subject != LOG_ABOUT_MEMBERS)
            continue;
        const int64_t change_us =
            r->last.wall_us + log_clock_shift(result, r->server, r->last.wall_us);
        if (us >= change_us && us <= change_us + LOG_MINUTE)
            return true;
    }
    return false;
}

/* A line without a stamp may belong to any occasion. */
static bool is_line_explained(const survey *v, const log_remark *r, log_cited_line line)
{
    const int64_t us = line.wall_us + log_clock_shift(v->s->result, r->server, line.wall_us);
    /* A server's "I am no voter" is past once it follows or campaigns, and is right once it
     * has been removed.  No list shows the removal of a server whose ID is unknown. */
    if (r->subject == LOG_ABOUT_ITS_SEAT)
        return is_since(v, v->seated[r->server], us) || sim_has(v->removed, r->server) ||
               (!sim_has(v->voters, r->server) && follows_change_of_members(v, us));
    for (const occasion *o = v->occasions; o < v->occasions + v->n; o++)
        if ((!line.wall_us || (us >= o->from_us && us <= o->until_us)) &&
            accounts_for(v, o, r, us))
            return true;
    return false;
}

/* Whether "Why it waits" cites this failed connection, by a line of the same run. */
static bool is_reason_to_wait(const survey *v, const log_remark *r)
{
    const trace_waiting *why = &v->s->why;
    for (uint32_t i = 0; i < why->lines_n; i++) {
        for (uint32_t k = 0; k < why->lines[i].events_n; k++) {
            const trace_event *e = &v->s->t->events[why->lines[i].events[k] - 1];
            if (trace_observes(e, SIM_OBSERVED_UNREACHABLE) && e->node_id == r->server &&
                e->as->text.peer == r->peer &&
                (!r->last.wall_us ||
                 r->last.wall_us + MARGIN_US >= (int64_t)e->origin->wall_us))
                return true;
        }
    }
    return false;
}

static bool is_explained(const survey *v, const log_remark *r)
{
    if (r->subject == LOG_ABOUT_UNKNOWN || r->subject == LOG_ABOUT_ANYTHING ||
        (r->subject != LOG_ABOUT_PROBLEM && (r->level == LOG_LEVEL_FATAL || r->is_disk_error)))
        return false;
    if (r->subject == LOG_ABOUT_CONNECTION && is_reason_to_wait(v, r))
        return true;
    /* A server may have been down for long when it restarts or is removed. */
    const bool may_begin_earlier =
        r->subject != LOG_ABOUT_ELECTION && r->subject != LOG_ABOUT_ROUTINE;
    return is_line_explained(v, r, r->last) &&
           (may_begin_earlier || is_line_explained(v, r, r->first));
}

/* Whether a known error comes with each attempt of a failed call that is explained.  For
 * example, a leader misses a compacted entry whenever it tries to reach a dead follower. */
static bool accompanies_failed_calls(const survey *v, const log_remark *r)
{
    if (r->subject != LOG_ABOUT_ROUTINE || r->level == LOG_LEVEL_FATAL || r->is_disk_error ||
        r->count < 2 || !r->server || !r->first.wall_us)
        return false;
    const log_result *result = v->s->result;
    for (const log_remark *call = result->remarks; call < result->remarks + result->remarks_n;
         call++)
        if (call->subject == LOG_ABOUT_CONNECTION && call->server == r->server &&
            call->count == r->count &&
            llabs(call->first.wall_us - r->first.wall_us) <= MARGIN_US &&
            llabs(call->last.wall_us - r->last.wall_us) <= MARGIN_US && is_explained(v, call))
            return true;
    return false;
}

/* ---- which lines come first ---- */

/* Timeouts and lost connections accompany nearly every fault, so they say least. */
static int novelty_of(const log_remark *r)
{
    if (r->subject == LOG_ABOUT_ELECTION || r->subject == LOG_ABOUT_CONNECTION)
        return 0;
    return r->subject == LOG_ABOUT_ROUTINE || r->subject == LOG_ABOUT_ANYTHING ? 1 : 2;
}

/* A process that dies writes the reason first, and then a trace of its stack. */
static int by_gravity(const void *a, const void *b)
{
    const log_remark *x = a, *y = b;
    if (x->level != y->level)
        return x->level > y->level ? -1 : 1;
    if (novelty_of(x) != novelty_of(y))
        return novelty_of(y) - novelty_of(x);
    if (x->count != y->count && x->level != LOG_LEVEL_FATAL)
        return x->count > y->count ? -1 : 1;
    if (x->first.wall_us != y->first.wall_us)
        return x->first.wall_us < y->first.wall_us ? -1 : 1;
    const int by_file = strcmp(x->first.file, y->first.file);
    return by_file ? by_file
                   : (x->first.line > y->first.line) - (x->first.line < y->first.line);
}

static bool repeats_earlier(const log_remark *list, size_t n, const log_remark *r)
{
    for (size_t i = 0; i < n; i++)
        if (list[i].shape == r->shape)
            return true;
    return false;
}

/* If three servers log the same, the answer should still have room for another line. */
static void prefer_variety(log_remark *list, size_t n)
{
    for (size_t i = 1; i < n && i < IMPORT_QUOTED_MAX; i++) {
        size_t k = i;
        while (k < n && list[k].level == list[i].level && repeats_earlier(list, i, &list[k]))
            k++;
        if (k == n || list[k].level != list[i].level)
            continue;
        const log_remark chosen = list[k];
        memmove(list + i + 1, list + i, (k - i) * sizeof *list);
        list[i] = chosen;
    }
}

static void add_unexplained(import_summary *s, const log_remark *r)
{
    assert(s->unexplained);
    log_remark *last = s->unexplained_n ? &s->unexplained[s->unexplained_n - 1] : NULL;
    if (!last || !log_remarks_are_alike(last, r)) {
        s->unexplained[s->unexplained_n++] = *r;
        return;
    }
    last->count += r->count;
    if (r->last.wall_us >= last->last.wall_us)
        last->last = r->last;
    last->may_be_more |= r->may_be_more;
}

void import_find_unexplained(import_summary *s)
{
    const log_result *result = s->result;
    survey *v = NULL;
    s->unexplained = sim_alloc((result->remarks_n + 1) * sizeof *s->unexplained);
    for (const log_remark *r = result->remarks; r < result->remarks + result->remarks_n; r++) {
        if (r->level < LOG_LEVEL_WARNING)
            continue;
        if (!v) {
            v = sim_alloc(sizeof *v);
            v->s = s;
            add_elections(v);
            add_diagnoses(v);
            read_events(v);
        }
        if (!is_explained(v, r) && !accompanies_failed_calls(v, r))
            add_unexplained(s, r);
    }
    qsort(s->unexplained, s->unexplained_n, sizeof *s->unexplained, by_gravity);
    prefer_variety(s->unexplained, s->unexplained_n);
    free(v ? v->occasions : NULL);
    free(v);
}

static bool is_source(const char *source, log_cited_line line)
{
    const size_t len = strlen(line.file);
    return strncmp(source, line.file, len) == 0 && source[len] == ':' &&
           strtoull(source + len + 1, NULL, 10) == line.line;
}

bool import_is_quoted(const import_summary *s, const trace_event *e)
{
    const char *source = e->origin ? trace_or_empty(e->origin->source) : "";
    for (size_t i = 0; i < s->unexplained_n && i < IMPORT_QUOTED_MAX; i++) {
        const log_remark *r = &s->unexplained[i];
        if (is_source(source, r->first) ||
            (r->subject != LOG_ABOUT_ANYTHING && is_source(source, r->last)))
            return true;
    }
    return false;
}

/* ---- sentences ---- */

const char *import_level_name(log_level level)
{
    assert(level >= LOG_LEVEL_WARNING);
    if (level == LOG_LEVEL_FATAL)
        return "fatal";
    return level == LOG_LEVEL_ERROR ? "error" : "warning";
}

static void put_noun(log_level level, uint64_t n, sim_text *out)
{
    sim_text_format(out, "%s%s%s", import_level_name(level),
                    level == LOG_LEVEL_FATAL ? " line" : "", sim_plural(n));
}

void import_put_unexplained_total(const import_summary *s, sim_text *out)
{
    uint64_t counts[LOG_LEVEL_FATAL + 1] = {0}, total = 0;
    for (size_t i = 0; i < s->unexplained_n; i++) {
        counts[s->unexplained[i].level] += s->unexplained[i].count;
        total += s->unexplained[i].count;
    }
    uint64_t left = total;
    for (log_level level = LOG_LEVEL_FATAL; left; level--) {
        if (!counts[level])
            continue;
        const char *separator = ", ";
        if (left == total)
            separator = " But ";
        else if (left == counts[level]) /* the last level that has any */
            separator = " and ";
        sim_text_format(out, "%s%" PRIu64 " ", separator, counts[level]);
        put_noun(level, counts[level], out);
        left -= counts[level];
    }
    if (total)
        sim_text_format(out, " about Raft %s unexplained.", total == 1 ? "is" : "are");
}

void import_put_unexplained(const import_summary *s, const log_remark *remark, sim_text *out)
{
    const bool is_sample = remark->subject == LOG_ABOUT_ANYTHING;
    sim_text_put(out, "Unexplained ");
    put_noun(remark->level, 1, out);
    sim_text_put(out, remark->writer ? " on " : " on an unknown server");
    trace_put_printable(trace_or_empty(remark->writer), out);
    sim_text_put(out, remark->may_be_more ? ", at least " : ", ");
    if (is_sample)
        sim_text_format(out, "one of %" PRIu64 " of further kinds", remark->count);
    else
        import_put_times(remark->count, out);
    sim_text_put(out, " (");
    import_put_cited_line(s->t, remark->first, out);
    if (remark->last.wall_us / 1000 > remark->first.wall_us / 1000 && !is_sample) {
        sim_text_put(out, ", until ");
        trace_wall_text(s->t, (uint64_t)remark->last.wall_us, out);
    }
    sim_text_put(out, "): ");
    trace_put_printable(remark->quote, out);
    sim_text_char(out, '\n');
}
