/* outages.h - the times in which a load was not served, each with its beginning and end.
 *
 *     trace_outages all;
 *     trace_outages_find(t, t->events_n, &all);
 *     for (size_t i = 0; i < all.n; i++)
 *         shade(all.at[i].client->name, all.at[i].gap->began, all.at[i].gap->ended);
 *     trace_outages_free(&all);
 *
 * Every request leaves a gap until its answer (sim/service.h).  A gap is an outage only if a
 * request in it was refused, was lost, found no leader or waited on a fault, or if a hand-fired
 * timer has skipped it.  So a healthy run has none, even on a slow network.  Those of `prepare`
 * sections are listed too; see sim_gap.is_measured. */
#ifndef TRACES_MODEL_OUTAGES_H
#define TRACES_MODEL_OUTAGES_H
#include "sim/service.h"
#include "traces/trace.h"

typedef struct trace_outage {
    const sim_service_client *client;
    const sim_gap *gap;
    /* Its first request.  If that found no leader, the event in which the previous request's
     * server stopped leading.  Without either, the client's own event of that instant, or else
     * the last event until then. */
    const trace_event *began;
    const trace_event *last; /* the event that ended it, or else the last one that was read */
    /* A leader with a quorum that had got no request of the client, when that gave up a request
     * or the run ended.  `unreached_at` is that event.  0: there was none. */
    sim_id unreached;
    const trace_event *unreached_at;
    const trace_event *unreached_until; /* the next request that it got, or else `last` */
    bool is_cut_off; /* at `unreached_at`, the link from its site to that leader is cut */
    bool is_mostly_unreached; /* it has led for half of the outage until then, so a label may
                                 name it */
} trace_outage;

typedef struct trace_outages { /* zero-initialized, it is empty */
    sim_service *service;      /* the clients and their requests; NULL: the run has no load */
    trace_outage *at;          /* of all clients, by their beginnings */
    size_t n;
    bool is_kept; /* by the trace, which frees it */
} trace_outages;

/* Reads the events up to seq, in linear time.  The result points into the trace. */
void trace_outages_find(const trace *t, uint64_t seq, trace_outages *out);
void trace_outages_free(trace_outages *outages);
/* The same description of any gap, but without `unreached`. */
trace_outage trace_outage_of_gap(const trace *t, uint64_t seq, const sim_service_client *client,
                                 const sim_gap *gap);
/* The request whose success ends the outage, or NULL. */
const sim_turn *trace_ending_turn(const trace_outage *o);

bool trace_has_load(const trace *t);
/* The `load` command that has made this request; NULL for any other event. */
const trace_event *trace_load_of(const trace *t, const trace_event *request);
bool trace_is_request_of(const trace *t, const trace_event *e,
                         const sim_service_client *client);
/* The same, or one of its CLIENT events. */
bool trace_is_event_of(const trace *t, const trace_event *e, const sim_service_client *client);
/* Whether a request of the client, or an answer, is lost at a cut of its site in this event. */
bool trace_is_cut_of(const trace_event *e, const sim_service_client *client);

#endif
