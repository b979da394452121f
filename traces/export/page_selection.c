/* page_selection.c - the part of a run that the reader of a page has selected.
 *
 *     {"name": …, "seq": the event to go to, "from_us": …, "to_us": …,
 *      "reason": [heading, text], "pictures": […], "plantuml": {…}, "mermaid": {…},
 *      "first": its first event, "moments": [the moment of each event from there on],
 *      "what": "outage=0"}
 *
 * An interval has no reason.  A request also has "marks", the events of its path. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/export/page_parts.h"
#include "traces/model/event_times.h"
#include "traces/picture/words.h"
#include "traces/waiting/request_path.h"
#include "traces/waiting/waiting.h"

#include <stdlib.h>

static void put_time(uint64_t us, sim_text *out)
{
    sim_text_us(out, words_three_digits(us, false));
}

static void put_place(trace_out *o, sim_text *name, uint64_t seq, sim_us from_us, sim_us to_us)
{
    page_put_text(o, "name", name->at);
    page_put_number(o, "seq", seq);
    page_put_number(o, "from_us", from_us);
    page_put_number(o, "to_us", to_us);
    sim_text_free(name);
}

static void put_reason(trace_out *o, const char *heading, const trace_waiting *why)
{
    sim_text lines = {0};
    for (uint32_t i = 0; i < why->lines_n; i++)
        sim_text_format(&lines, "%s\n", why->lines[i].text);
    trace_out_put(o, "\"reason\":");
    trace_out_json_texts(o, (const char *[]){heading, trace_or_empty(lines.at), "calm"}, 3);
    trace_out_char(o, ',');
    sim_text_free(&lines);
}

/* The reader has asked for this part, so it is not pale even if the failure is elsewhere. */
static void put_drawing(trace_out *o, const trace *t, trace_picture_options options,
                        uint64_t first, uint64_t last)
{
    options.all = true;
    options.first = first;
    options.last = last;
    page_put_diagrams(o, t, &options);
    options.moments = sim_alloc((size_t)(t->events_n + 1) * sizeof *options.moments);
    page_put_pictures(o, "pictures", trace_export_pictures, t, &options);
    page_put_number(o, "first", first);
    trace_out_put(o, "\"moments\":[");
    for (uint64_t seq = first; seq <= last; seq++) {
        trace_out_put(o, seq > first ? "," : "");
        trace_out_json_u64(o, options.moments[seq - 1]);
    }
    trace_out_put(o, "],");
    free(options.moments);
}

static void end_selection(trace_out *o, const char *what)
{
    trace_out_put(o, "\"what\":");
    trace_out_json_text(o, what);
    trace_out_char(o, '}');
}

/* ---- an outage ---- */

void page_outage_length(const trace_outage *outage, sim_text *out)
{
    const sim_gap *gap = outage->gap;
    sim_text_put(out, gap->is_served ? "" : ">");
    sim_text_us(out, words_three_digits(sim_gap_length(gap), !gap->is_served));
}

void page_outage_name(const trace_outage *outage, sim_text *out)
{
    sim_text_format(out, "outage of %s, ",
                    *outage->client->name ? outage->client->name : "the load");
    page_outage_length(outage, out);
    sim_text_put(out, " from ");
    put_time(outage->gap->began, out);
}

static void put_outage(trace_out *o, const trace *t, const trace_outage *x,
                       const trace_picture_options *usual, bool draws)
{
    sim_text name = {0};
    trace_waiting why;
    page_outage_name(x, &name);
    put_place(o, &name, x->began->seq, x->gap->began, x->gap->ended);
    trace_why_outage(t, x, &why);
    put_reason(o, "The outage", &why);
    trace_picture_options options = *usual;
    options.load = x->client->name;
    if (draws)
        put_drawing(o, t, options, x->began->seq, x->last->seq);
}

void page_put_outage(trace_out *o, const trace *t, const trace_outages *all, size_t index,
                     const trace_picture_options *usual, bool draws)
{
    sim_text what = sim_text_formatted("outage=%zu", index);
    trace_out_json_text(o, what.at);
    trace_out_put(o, ":{");
    put_outage(o, t, &all->at[index], usual, draws);
    end_selection(o, what.at);
    trace_out_char(o, ',');
    sim_text_free(&what);
}

static const char *select_outage(trace_out *o, const trace *t, uint64_t index,
                                 const trace_picture_options *usual)
{
    trace_outages all;
    trace_outages_find(t, t->events_n, &all);
    const bool exists = index < all.n;
    if (exists)
        put_outage(o, t, &all.at[index], usual, true);
    trace_outages_free(&all);
    return exists ? NULL : "This run has no such outage.";
}

/* ---- an interval ---- */

static const char *select_events(trace_out *o, const trace *t, uint64_t first, uint64_t last,
                                 const trace_picture_options *usual)
{
    if (!first || first > last || last > t->events_n)
        return "This run has no such events.";
    const sim_us from_us = t->events[first - 1].at_us;
    const sim_us to_us = t->events[last - 1].at_us;
    sim_text name = {0};
    put_time(from_us, &name);
    sim_text_put(&name, " to ");
    put_time(to_us, &name);
    put_place(o, &name, first, from_us, to_us);
    put_drawing(o, t, *usual, first, last);
    return NULL;
}

/* ---- a request ---- */

/* 0 if the event is about no request. */
static uint64_t request_id(const trace_event *e)
{
    if (e->kind == SIM_EVENT_CLIENT)
        return e->as->client.id;
    return e->kind == SIM_EVENT_REQUEST || e->kind == SIM_EVENT_RESPONSE ? e->as->request.id
                                                                         : 0;
}

static bool is_attempt(const trace_path *path, uint64_t id)
{
    for (size_t i = 0; id && i < path->legs_n; i++)
        if (path->legs[i].request && request_id(path->legs[i].request) == id)
            return true;
    return false;
}

/* A node sends these as soon as it has the request.  The path has only those that decide, and
 * they can be older: a leader that is cut off has already lost a heartbeat. */
static bool is_sent_for_attempt(const trace *t, const trace_path *path, const trace_event *send)
{
    const trace_event *e = send->kind == SIM_EVENT_SEND ? send : NULL;
    while (e && e->kind != SIM_EVENT_REQUEST && e->kind != SIM_EVENT_DELIVER &&
           e->at_us == send->at_us)
        e = trace_event_numbered(t, e->cause);
    return e && e->kind == SIM_EVENT_REQUEST && is_attempt(path, request_id(e));
}

static void put_sends(trace_out *o, const trace_path_leg *legs, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        /* An attempt that has reached no node has only the event of its client. */
        const trace_event *e = legs[i].send ? legs[i].send : legs[i].evidence;
        if (!e || (e != legs[i].send && e->kind != SIM_EVENT_CLIENT))
            continue;
        trace_out_char(o, ',');
        trace_out_json_u64(o, e->seq);
    }
}

/* The chosen event, the client's attempts with their answers, and the messages. */
static void put_marks(trace_out *o, const trace *t, const trace_path *path,
                      const trace_event *chosen, const trace_event *first,
                      const trace_event *last)
{
    trace_out_put(o, "\"marks\":[");
    trace_out_json_u64(o, chosen->seq);
    for (const trace_event *e = first; e <= last; e++) {
        if (!is_attempt(path, request_id(e)) && !is_sent_for_attempt(t, path, e))
            continue;
        trace_out_char(o, ',');
        trace_out_json_u64(o, e->seq);
    }
    put_sends(o, path->legs, path->legs_n);
    put_sends(o, path->lacking, path->lacking_n);
    trace_out_put(o, "],");
}

static void put_request(trace_out *o, const trace *t, const trace_event *e,
                        const trace_path *path, const trace_picture_options *usual)
{
    const trace_event *first = e;
    const trace_event *last = e;
    const trace_event *request =
        e->kind == SIM_EVENT_REQUEST ? e : NULL; /* its first attempt */
    for (const trace_path_leg *leg = path->legs; leg < path->legs + path->legs_n; leg++) {
        first = leg->began && leg->began < first ? leg->began : first;
        last = leg->ended > last ? leg->ended : last;
        request = leg->request && (!request || leg->request < request) ? leg->request : request;
    }
    first = request && request < first ? request : first;
    const sim_us from_us = path->legs_n ? path->legs->from_us : e->at_us;
    sim_text name = sim_text_of("request at ");
    put_time(from_us, &name);
    put_place(o, &name, e->seq, from_us,
              path->legs_n ? path->legs[path->legs_n - 1].to_us : e->at_us);
    trace_waiting why;
    if (!trace_why_request(t, e->seq, &why))
        why = (trace_waiting){
            .lines = {{.text = "It has ended at once, and has waited for nothing."}},
            .lines_n = 1};
    put_reason(o, "The request", &why);
    put_marks(o, t, path, e, first, last);
    trace_picture_options options = *usual;
    const trace_event *load = request ? trace_load_of(t, request) : NULL;
    options.load = load ? trace_or_empty(load->as->command.load) : "";
    options.request = request ? request->seq : 0;
    put_drawing(o, t, options, first->seq, last->seq);
}

static const char *select_request(trace_out *o, const trace *t, uint64_t seq,
                                  const trace_picture_options *usual)
{
    if (t->foreign)
        return "A recording does not show the path of a request.";
    if (!seq || seq > t->events_n)
        return "This run has no such event.";
    trace_model *m = trace_model_new(t);
    trace_path path = {0};
    const bool exists = trace_path_of_request_at(m, seq, &path);
    if (exists)
        put_request(o, t, &t->events[seq - 1], &path, usual);
    trace_path_free(&path);
    trace_model_free(m);
    if (exists)
        return NULL;
    return t->events[seq - 1].kind == SIM_EVENT_CLIENT ? "This request has reached no node."
                                                       : "This event is no request.";
}

bool trace_export_selection(const trace *t, const char *what, uint32_t width, trace_sink sink)
{
    const size_t name = strcspn(what, "=");
    char *rest;
    const uint64_t number = strtoull(what + name + (what[name] == '='), &rest, 10);
    trace_dependencies d;
    trace_dependencies_find(t, &d);
    const trace_picture_options usual = page_picture_options(t, &d, width);
    trace_out *o = trace_out_new(sink);
    trace_out_char(o, '{');
    const char *problem = "This selection is unknown.";
    if (strncmp(what, "outage=", name + 1) == 0)
        problem = select_outage(o, t, number, &usual);
    else if (strncmp(what, "request=", name + 1) == 0)
        problem = select_request(o, t, number, &usual);
    else if (strncmp(what, "events=", name + 1) == 0 && *rest == '-')
        problem = select_events(o, t, number, strtoull(rest + 1, NULL, 10), &usual);
    if (problem)
        page_put_text(o, "problem", problem);
    end_selection(o, what);
    trace_dependencies_free(&d);
    const bool arrived = trace_out_flush(o);
    trace_out_free(o);
    return arrived;
}
