/* import_coincidences.c - finds what happened in the minute before a leadership ended or, in
 * logs without a leader, before the first sign that one is missing.
 *
 * An "incident" is a change of members, a restart or a disk error.  It comes from an event of
 * the recording, or from a "remark": a log line, or a series of like lines, that is kept beside
 * it.  Up to three incidents are named as "coincidences", since no line proves them the cause.
 */
#include "tools/wavetank/import/import_coincidences.h"

#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "tools/wavetank/import/import_text.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>
#include <stdlib.h>

#define REPLAY_US                                                                              \
    (2 * LOG_SECOND) /* a server that starts logs its old changes of members again */

/* ---- collecting ---- */

static void add(import_summary *s, size_t *capacity, import_incident incident)
{
    s->incidents = sim_grow(s->incidents, capacity, s->incidents_n + 1, sizeof incident);
    s->incidents[s->incidents_n++] = incident;
}

static import_incident incident_of(const import_summary *s, import_incident_kind kind,
                                   const trace_event *e)
{
    return (import_incident){kind, import_corrected_us(s, e), .server = e->node_id, .event = e};
}

static void add_events(import_summary *s, size_t *capacity)
{
    const trace *t = s->t;
    sim_set lists[SIM_NODES_MAX + 1] = {0}; /* the voters that each server has logged last */
    sim_set running = 0;                    /* the servers that are known to have run */
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_SECTION) {
            memset(lists, 0, sizeof lists);
            running = 0;
        } else if (e->kind == SIM_EVENT_RESTART && import_wall_us(e)) {
            import_incident start = incident_of(s, IMPORT_RESTART, e);
            start.has_run = sim_has(running, e->node_id) || e->delta->term > 1;
            add(s, capacity, start);
        } else if (e->kind == SIM_EVENT_ROLE || e->kind == SIM_EVENT_CRASH) {
            running |= sim_one(e->node_id);
        }
        if (e->kind != SIM_EVENT_CONFIG)
            continue;
        const sim_set before = lists[e->node_id], now = e->as->config.now.voters;
        import_incident change = incident_of(s, IMPORT_MEMBERS, e);
        change.added = now & ~before;
        change.removed = before & ~now;
        if (before && now != before && import_wall_us(e))
            add(s, capacity, change);
        lists[e->node_id] = now;
    }
}

static void add_remarks(import_summary *s, size_t *capacity)
{
    const log_result *result = s->result;
    for (const log_remark *r = result->remarks; r < result->remarks + result->remarks_n; r++) {
        if (!r->first.wall_us || (r->subject != LOG_ABOUT_MEMBERS && !r->is_disk_error))
            continue;
        const int64_t shift_us = log_clock_shift(result, r->server, r->first.wall_us);
        import_incident incident = {r->is_disk_error ? IMPORT_DISK_ERROR : IMPORT_MEMBERS,
                                    r->first.wall_us + shift_us, r->server, .remark = r,
                                    .line = r->first};
        /* A series without pauses has a line in every minute, so a disk error gets an incident
         * for each minute.  Only the first and the last line are kept, so those in between cite
         * the first. */
        const bool is_steady = r->is_disk_error && !r->has_pauses;
        add(s, capacity, incident);
        if (is_steady)
            for (int64_t us = r->first.wall_us + TRACE_LEAD_UP_US; us < r->last.wall_us;
                 us += TRACE_LEAD_UP_US) {
                incident.at_us = us + shift_us;
                add(s, capacity, incident);
            }
        incident.at_us = r->last.wall_us + log_clock_shift(result, r->server, r->last.wall_us);
        incident.line = r->last;
        if (r->last.wall_us > r->first.wall_us)
            add(s, capacity, incident);
    }
}

static int by_time(const void *a, const void *b)
{
    const import_incident *x = a, *y = b;
    if (x->at_us != y->at_us)
        return x->at_us < y->at_us ? -1 : 1;
    if (!x->event != !y->event)
        return x->event ? -1 : 1;
    return x->event ? (x->event > y->event) - (x->event < y->event)
                    : (x->remark > y->remark) - (x->remark < y->remark);
}

/* Whether the server started at about that time, or has described the same change in words. */
static bool is_redundant(const import_incident *all, size_t n, const import_incident *change)
{
    const import_incident *other = change;
    while (other > all && other[-1].at_us >= change->at_us - REPLAY_US)
        other--;
    for (; other < all + n && other->at_us <= change->at_us + REPLAY_US; other++)
        if (other->server == change->server &&
            (other->kind == IMPORT_RESTART ||
             (other->kind == IMPORT_MEMBERS && other->remark && change->event)))
            return true;
    return false;
}

static bool precedes_first_leader(const import_summary *s, const import_incident *incident)
{
    if (incident->kind != IMPORT_RESTART)
        return false;
    const trace_leadership *latest = import_leadership_at(&s->history, incident->event);
    return !latest || latest->began->section != incident->event->section;
}

/* The first election of a new or wholly restarted cluster always follows starts, so those are
 * no coincidences.  The cluster counts as such if several servers start before its first
 * leader; those of all sections are counted together.  If only one does, its start is ignored
 * only if the server is new: it has not run, and logs a term of at most 1. */
static void ignore_cold_start(import_summary *s)
{
    sim_set started = 0;
    for (size_t i = 0; i < s->incidents_n; i++)
        if (precedes_first_leader(s, &s->incidents[i]))
            started |= sim_one(s->incidents[i].server);
    for (size_t i = 0; i < s->incidents_n; i++) {
        import_incident *start = &s->incidents[i];
        if (!precedes_first_leader(s, start))
            continue;
        const bool is_new = !start->has_run && start->event->delta->changed & SIM_STATE_TERM;
        start->is_redundant = sim_count(started) > 1 || is_new;
    }
}

void import_find_incidents(import_summary *s)
{
    size_t capacity = 0;
    add_events(s, &capacity);
    add_remarks(s, &capacity);
    if (s->incidents_n)
        qsort(s->incidents, s->incidents_n, sizeof *s->incidents, by_time);
    for (size_t i = 0; i < s->incidents_n; i++) {
        import_incident *incident = &s->incidents[i];
        incident->is_redundant = incident->kind == IMPORT_MEMBERS &&
                                 is_redundant(s->incidents, s->incidents_n, incident);
    }
    ignore_cold_start(s);
}

/* ---- before the end of a leadership ---- */

static bool is_of_group(const import_summary *s, const char *group, uint32_t section)
{
    const log_result *r = s->result;
    if (!group || !r->group_sections)
        return true;
    for (uint32_t i = 0; i < r->groups_n; i++)
        if (r->groups[i].section == section)
            return strcmp(r->groups[i].name, group) == 0;
    return true;
}

/* Stamps of whole seconds do not order two lines of one file, but their numbers do. */
static bool follows_in_file(log_cited_line line, const trace_event *e)
{
    const size_t len = strlen(line.file);
    const char *source = e->origin->source;
    return line.wall_us == (int64_t)e->origin->wall_us &&
           strncmp(source, line.file, len) == 0 && source[len] == ':' &&
           line.line > strtoull(source + len + 1, NULL, 10);
}

static bool precedes(const import_summary *s, const trace_event *end,
                     const import_incident *incident)
{
    const trace_event *e = incident->event;
    if (incident->is_redundant)
        return false;
    if (!e)
        return is_of_group(s, incident->remark->group, end->section) &&
               !follows_in_file(incident->line, end);
    return e->section == end->section && e < end;
}

/* Every server logs the same change of members. */
static bool are_same(const import_incident *a, const import_incident *b)
{
    if (a->kind != b->kind || a->kind != IMPORT_MEMBERS)
        return a->kind == b->kind && a->server == b->server;
    if (a->remark && b->remark)
        return a->remark->text == b->remark->text;
    return a->added == b->added && a->removed == b->removed;
}

static bool has_kind(const import_coincidences *found, uint32_t n, import_incident_kind kind)
{
    for (uint32_t i = 0; i < n; i++)
        if (found->at[i].kind == kind)
            return true;
    return false;
}

/* The incidents arrive from the latest to the oldest. */
static void consider(import_coincidences *found, const import_incident *incident)
{
    for (uint32_t i = 0; i < found->n; i++)
        if (are_same(&found->at[i], incident))
            return;
    /* A new kind displaces the oldest incident that repeats a kind.  There are three kinds and
     * three places, so that is the last or the middle one. */
    if (found->n == IMPORT_COINCIDENCES_MAX && !has_kind(found, found->n, incident->kind)) {
        const uint32_t last = --found->n;
        if (!has_kind(found, last, found->at[last].kind))
            found->at[last - 1] = found->at[last];
    }
    if (found->n < IMPORT_COINCIDENCES_MAX)
        found->at[found->n++] = *incident;
}

/* Without a known leader, a restart is not named, because it begins with an election anyway. */
static import_coincidences coincidences_before(const import_summary *s, const trace_event *end,
                                               const trace_event *previous)
{
    import_coincidences found = {0};
    if (!s->incidents_n || !import_wall_us(end))
        return found;
    const int64_t end_us = import_corrected_us(s, end);
    int64_t from_us = end_us - TRACE_LEAD_UP_US;
    if (previous && previous->section == end->section &&
        import_corrected_us(s, previous) >= from_us)
        from_us = import_corrected_us(s, previous) + 1;
    size_t low = 0;
    SIM_LOWER_BOUND(low, s->incidents_n, s->incidents[low].at_us <= end_us);
    for (; low && s->incidents[low - 1].at_us >= from_us; low--)
        if (precedes(s, end, &s->incidents[low - 1]) &&
            (s->history.leaderships_n || s->incidents[low - 1].kind != IMPORT_RESTART))
            consider(&found, &s->incidents[low - 1]);
    import_coincidences oldest_first = {0};
    while (found.n)
        oldest_first.at[oldest_first.n++] = found.at[--found.n];
    return oldest_first;
}

import_coincidences import_coincidences_of(const import_summary *s, const trace_leadership *l)
{
    if (!s->changes[l - s->history.leaderships])
        return (import_coincidences){0};
    return coincidences_before(s, l->ended, l > s->history.leaderships ? l[-1].ended : NULL);
}

import_coincidences import_coincidences_without_leader(const import_summary *s,
                                                       const trace_event **sign)
{
    assert(!s->history.leaderships_n);
    for (*sign = s->t->events; *sign < s->t->events + s->t->events_n; ++*sign)
        if (trace_campaigns(*sign) || trace_observes(*sign, SIM_OBSERVED_NO_LEADER))
            return coincidences_before(s, *sign, NULL);
    return (import_coincidences){0};
}

/* ---- sentences ---- */

const char *import_incident_name(const import_incident *incident)
{
    static const char *const names[] = {[IMPORT_MEMBERS] = "members",
                                        [IMPORT_RESTART] = "restart",
                                        [IMPORT_DISK_ERROR] = "disk"};
    return names[incident->kind];
}

void import_put_incident(const import_summary *s, const import_incident *incident,
                         sim_text *out)
{
    const log_remark *r = incident->remark;
    assert(!r != !incident->event);
    const char *writer = r ? r->writer : incident->event->node;
    trace_put_printable(writer ? writer : "a server", out);
    if (incident->kind == IMPORT_RESTART) {
        sim_text_put(out, incident->has_run ? " restarted" : " started or restarted");
        return;
    }
    if (incident->kind == IMPORT_DISK_ERROR) {
        sim_text_put(out, " logged a disk error");
        return;
    }
    if (r) {
        sim_text_char(out, ' ');
        trace_put_printable(r->text, out);
        return;
    }
    if (incident->added)
        sim_text_format(out, " added the voter%s ", sim_plural(sim_count(incident->added)));
    trace_put_nodes(s->t, incident->added, SIM_NODES_MAX, out);
    if (incident->removed)
        sim_text_format(out, "%s removed the voter%s ", incident->added ? " and" : "",
                        sim_plural(sim_count(incident->removed)));
    trace_put_nodes(s->t, incident->removed, SIM_NODES_MAX, out);
}

void import_put_coincidence(const import_summary *s, const trace_event *end,
                            const import_incident *incident, sim_text *out)
{
    const int64_t shift_us =
        log_clock_shift(s->result, incident->server, incident->line.wall_us);
    const int64_t at_us = incident->event ? incident->at_us : incident->line.wall_us + shift_us;
    const bool goes_on = at_us != incident->at_us;
    import_put_incident(s, incident, out);
    import_put_span(s, goes_on ? " again and again, first " : " ",
                    (uint64_t)(import_corrected_us(s, end) - at_us), /*at_least=*/false, out);
    sim_text_put(out, " earlier (");
    if (incident->event)
        trace_origin_text(s->t, incident->event->origin, out);
    else
        import_put_cited_line(s->t, incident->line, out);
    sim_text_char(out, ')');
}
