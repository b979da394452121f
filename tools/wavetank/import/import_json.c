/* import_json.c - the report of `wavetank import --json`. */
#include "sim/base/memory.h"
#include "tools/wavetank/import/import_coincidences.h"
#include "tools/wavetank/import/import_unexplained.h"
#include "traces/model/server_logs/origin.h"
#include "traces/out.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

enum { PART_BYTES = 64 << 10 };

static json_t *plain(const char *text)
{
    sim_text clean = {0};
    trace_put_printable(trace_or_empty(text), &clean);
    json_t *string = text ? json_string(trace_or_empty(clean.at)) : json_null();
    sim_text_free(&clean);
    return string;
}

/* Frees the text. An empty one is null. */
static json_t *take(sim_text *text)
{
    json_t *string = plain(text->at);
    sim_text_free(text);
    return string;
}

static json_t *list_of(const char *const *texts, uint32_t n)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < n; i++)
        json_array_append_new(list, plain(texts[i]));
    return list;
}

static json_t *known(uint64_t number)
{
    return number ? json_integer((json_int_t)number) : json_null();
}

static json_t *moment(const trace *t, const trace_event *e)
{
    sim_text time = {0};
    if (!e)
        return json_null();
    if (e->origin->wall_us)
        trace_wall_text(t, e->origin->wall_us, &time);
    return json_pack("{so so so sI}", "source", plain(e->origin->source), "time", take(&time),
                     "wall_us",
                     known(t->header.date == TRACE_DATE_FULL ? e->origin->wall_us : 0), "event",
                     (json_int_t)e->seq);
}

/* Has the keys of moment(), but the line need not have an event. */
static json_t *cited_line(const trace *t, log_cited_line line)
{
    sim_text source = {0}, time = {0};
    const uint64_t wall_us = line.wall_us > 0 ? (uint64_t)line.wall_us : 0;
    sim_text_format(&source, "%s:", line.file);
    sim_text_u64(&source, line.line);
    if (wall_us)
        trace_wall_text(t, wall_us, &time);
    return json_pack("{so so so sn}", "source", take(&source), "time", take(&time), "wall_us",
                     known(t->header.date == TRACE_DATE_FULL ? wall_us : 0), "event");
}

static json_t *unexplained_of(const import_summary *s)
{
    json_t *list = json_array();
    for (const log_remark *r = s->unexplained; r < s->unexplained + s->unexplained_n; r++)
        json_array_append_new(
            list,
            json_pack("{ss so sI so so so}", "level", import_level_name(r->level), "server",
                      plain(r->writer), "count", (json_int_t)r->count, "text", plain(r->quote),
                      "first", cited_line(s->t, r->first), "last", cited_line(s->t, r->last)));
    return list;
}

static json_t *coincidences_of(const import_summary *s, const import_coincidences *found)
{
    json_t *list = json_array();
    for (const import_incident *c = found->at; c < found->at + found->n; c++) {
        sim_text text = {0};
        import_put_incident(s, c, &text);
        json_array_append_new(
            list,
            json_pack("{ss so so so}", "kind", import_incident_name(c), "server",
                      plain(c->event ? c->event->node : c->remark->writer), "text", take(&text),
                      "at", c->event ? moment(s->t, c->event) : cited_line(s->t, c->line)));
    }
    return list;
}

static json_t *servers_of(const log_result *result, bool may_be_other)
{
    json_t *list = json_array();
    for (const log_server *s = result->servers + 1; s <= result->servers + result->servers_n;
         s++)
        if (s->may_be_other == may_be_other)
            json_array_append_new(list, json_pack("{ss so so sI}", "name", s->name, "aliases",
                                                  list_of(s->aliases, s->aliases_n), "file",
                                                  plain(s->file), "clock_shift_us",
                                                  (json_int_t)s->clock_shift_us));
    return list;
}

static json_t *names_of(const trace *t, sim_set servers)
{
    json_t *list = json_array();
    for (sim_id id = 0; (id = sim_next(servers, id));)
        json_array_append_new(list, json_string(t->names[id]));
    return list;
}

static json_t *observations_of(const import_summary *s, trace_obstacles seen)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < seen.n; i++) {
        const trace_event *e = seen.at[i];
        json_array_append_new(list, json_pack("{ss so so so}", "server", e->node, "topic",
                                              plain(trace_obstacle_topic(e)), "text",
                                              plain(e->as->text.text), "at", moment(s->t, e)));
    }
    return list;
}

/* Only a recording of several groups has this key. */
static json_t *with_group(const char *const *groups, const trace_event *e, json_t *object)
{
    if (groups)
        json_object_set_new(object, "group", plain(groups[e->section]));
    return object;
}

/* The name of each section's group, or NULL if sections are no groups. The caller frees it. */
static const char **groups_by_section(const import_summary *s)
{
    const log_result *r = s->result;
    if (!r->group_sections)
        return NULL;
    const uint32_t sections = s->t->events[s->t->events_n - 1].section;
    const char **names = sim_alloc((sections + 1) * sizeof *names);
    for (const log_group *g = r->groups; g < r->groups + r->groups_n; g++)
        names[g->section] = g->name;
    for (uint32_t i = sections; i > 1; i--) /* a group that starts anew has several */
        names[i - 1] = names[i - 1] ? names[i - 1] : names[i];
    return names;
}

static int append_bytes(const char *bytes, size_t n, void *out)
{
    sim_text_add(out, bytes, n);
    return 0;
}

/* Keeps the last character, from which put_value() sees whether a comma is due. */
static void print_finished_part(sim_text *out)
{
    if (out->len < PART_BYTES)
        return;
    const char last = out->at[out->len - 1];
    (void)fwrite(out->at, 1, out->len - 1, stdout);
    sim_text_clear(out);
    sim_text_char(out, last);
}

/* Appends a value to the open list or object, and frees it. One tree of all leaderships and
 * periods would take more memory than the rest of the report. */
static void put_value(json_t *value, size_t flags, sim_text *out)
{
    if (!strchr("[{", out->at[out->len - 1]))
        sim_text_put(out, ",");
    json_dump_callback(value, append_bytes, out, JSON_COMPACT | flags);
    json_decref(value);
    print_finished_part(out);
}

static void put_leaderships(const import_summary *s, const char *const *groups, sim_text *out)
{
    sim_text_put(out, ",\"leaderships\":[");
    for (size_t i = 0; i < s->history.leaderships_n; i++) {
        const trace_leadership *l = &s->history.leaderships[i];
        sim_text ending = {0};
        if (l->ended)
            import_put_ending(s->t, l, &ending);
        json_t *item = json_pack("{ss so sb so so so sb so}", "server", s->t->names[l->leader],
                                 "term", known(l->term), "indirect", l->indirect, "from",
                                 moment(s->t, l->began), "until", moment(s->t, l->ended),
                                 "ended", take(&ending), "may_continue", l->may_continue,
                                 "observations", observations_of(s, import_observations(s, l)));
        if (l->first_skipped)
            json_object_set_new(
                item, "skipped_terms",
                json_pack("[oo]", known(l->first_skipped), known(l->last_skipped)));
        const import_coincidences near = import_coincidences_of(s, l);
        if (near.n)
            json_object_set_new(item, "coincidences", coincidences_of(s, &near));
        put_value(with_group(groups, l->began, item), 0, out);
    }
    sim_text_put(out, "]");
}

static void put_periods(const import_summary *s, bool proven, const char *const *groups,
                        sim_text *out)
{
    sim_text_put(out, proven ? ",\"without_leader\":[" : ",\"leader_unknown\":[");
    for (size_t i = 0; i < s->history.periods_n; i++) {
        const trace_period *p = &s->history.periods[i];
        if (p->proven != proven)
            continue;
        json_t *duration = p->from->origin->wall_us
                               ? json_integer((json_int_t)trace_period_us(p))
                               : json_null();
        json_t *item =
            json_pack("{so sb so so}", "from", moment(s->t, p->from), "at_least",
                      import_is_lower_bound(s, p), "until",
                      moment(s->t, p->open ? NULL : p->until), "duration_us", duration);
        const trace_obstacles seen = import_obstacles_of(s, p, p);
        if (!proven)
            json_object_set_new(item, "servers_without_leader", names_of(s->t, p->without));
        if (seen.n)
            json_object_set_new(item, "observations", observations_of(s, seen));
        put_value(with_group(groups, p->from, item), 0, out);
    }
    sim_text_put(out, "]");
}

/* Writes `before` and the text as a string, and empties the text. */
static void put_text(trace_out *json, const char *before, sim_text *text)
{
    trace_out_put(json, before);
    if (text->len)
        trace_out_json_text(json, text->at);
    else
        trace_out_put(json, "null");
    sim_text_clear(text);
}

/* Its `at` has the keys of moment(). */
static void put_evidence(const trace *t, const trace_event *e, sim_text *text, trace_out *json)
{
    trace_put_evidence(t, e, text);
    put_text(json, "{\"text\":", text);
    trace_put_printable(e->origin->source, text);
    put_text(json, ",\"at\":{\"source\":", text);
    if (e->origin->wall_us)
        trace_wall_text(t, e->origin->wall_us, text);
    put_text(json, ",\"time\":", text);
    trace_out_put(json, ",\"wall_us\":");
    if (t->header.date == TRACE_DATE_FULL && e->origin->wall_us)
        trace_out_u64(json, e->origin->wall_us);
    else
        trace_out_put(json, "null");
    trace_out_put(json, ",\"event\":");
    trace_out_u64(json, e->seq);
    trace_out_put(json, "}}");
}

static void put_diagnosis(const import_summary *s, const trace_diagnosis *d, sim_text *text,
                          trace_out *json)
{
    const trace *t = s->t;
    sim_text_put(text, trace_cause_name(d->cause));
    put_text(json, "\"cause\":", text);
    sim_text_put(text, t->names[d->server]);
    put_text(json, d->proven ? ",\"proven\":true,\"server\":" : ",\"proven\":false,\"server\":",
             text);
    sim_text_put(text, t->names[d->peer]);
    put_text(json, ",\"peer\":", text);
    trace_out_put(json, ",\"servers\":[");
    for (sim_id id = 0; (id = sim_next(d->servers, id));) {
        trace_out_json_text(json, t->names[id]);
        trace_out_put(json, sim_next(d->servers, id) ? "," : "");
    }
    trace_out_put(json, "],\"leadership\":");
    if (d->ended)
        trace_out_u64(json, (uint64_t)(d->ended - s->history.leaderships));
    else
        trace_out_put(json, "null");
    trace_put_diagnosis(t, d, text);
    put_text(json, ",\"text\":", text);
    trace_put_reasoning(t, d, text);
    put_text(json, ",\"reasoning\":", text);
    for (size_t i = 0; i < TRACE_EVIDENCE_MAX && d->evidence[i]; i++) {
        trace_out_put(json, i ? "," : ",\"evidence\":[");
        put_evidence(t, d->evidence[i], text, json);
    }
    trace_out_put(json, "]");
}

/* Each leadership can have a diagnosis with several citations. Trees of jansson for them would
 * take a fifth of the time of such an import, so they are written directly. */
static void put_diagnoses(const import_summary *s, const char *const *groups, sim_text *out)
{
    trace_out *json = trace_out_new(trace_text_sink(out));
    sim_text text = {0};
    size_t written = 0;
    trace_out_put(json, ",\"diagnoses\":[");
    for (size_t i = 0; i < s->diagnoses.n; i++) {
        const trace_diagnosis *d = &s->diagnoses.at[i];
        if (!d->cause)
            continue;
        trace_out_put(json, written++ ? ",{" : "{");
        put_diagnosis(s, d, &text, json);
        if (groups) {
            trace_put_printable(trace_or_empty(groups[d->evidence[0]->section]), &text);
            put_text(json, ",\"group\":", &text);
        }
        trace_out_put(json, "}");
        print_finished_part(out);
    }
    trace_out_put(json, "]");
    trace_out_close_text(json);
    sim_text_free(&text);
}

static json_t *answer_of(const import_summary *s)
{
    json_t *list = json_array();
    sim_text text = sim_text_of(s->answer.at);
    for (char *line = text.at, *end; (end = strchr(line, '\n')); line = end + 1) {
        *end = '\0';
        json_array_append_new(list, plain(line));
    }
    sim_text_free(&text);
    return list;
}

static json_t *topics_of(const import_summary *s)
{
    json_t *list = json_array();
    for (size_t i = 0; i < s->topics_n; i++)
        json_array_append_new(list, json_pack("{so sI}", "topic", plain(s->topics[i].name),
                                              "leaderships", (json_int_t)s->topics[i].count));
    return list;
}

static json_t *groups_of(const import_summary *s)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < s->result->groups_n; i++) {
        const log_group *g = &s->result->groups[i];
        json_array_append_new(list,
                              json_pack("{so sI so so sb so}", "name", plain(g->name), "lines",
                                        (json_int_t)g->lines, "last_leader", plain(g->leader),
                                        "term", known(g->term), "two_leaders", g->two_leaders,
                                        "end", plain(import_group_end(s, g))));
    }
    return list;
}

static json_t *samples_of(const log_tally *tally)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < tally->samples_n; i++) {
        sim_text source = sim_text_formatted("%s:", tally->samples[i].file);
        sim_text_u64(&source, tally->samples[i].line);
        json_array_append_new(list, json_pack("{so so}", "source", take(&source), "text",
                                              plain(tally->samples[i].text)));
    }
    return list;
}

void import_print_json(const import_summary *summary)
{
    sim_text text = {0}, *out = &text;
    const log_result *r = summary->result;
    json_t *why = json_array();
    sim_text next = {0};
    for (uint32_t i = 0; i < summary->why.lines_n; i++)
        json_array_append_new(why, plain(summary->why.lines[i].text));
    if (summary->other_groups.len)
        json_array_append_new(why, plain(summary->other_groups.at));
    if (summary->path)
        import_put_command(summary, "render --timeline", &next);
    json_t *lines = json_pack(
        "{sI sI sI sI sI}", "total", (json_int_t)r->lines, "used", (json_int_t)r->tally.used,
        "without_event", (json_int_t)r->tally.without_event, "not_understood",
        (json_int_t)r->tally.not_understood, "too_long", (json_int_t)r->too_long);
    const char **groups = groups_by_section(summary);
    sim_text_put(out, "{");
    put_value(json_pack("{so so so so so so}", "recording", plain(summary->path), "format",
                        plain(r->format->name), "lines", lines, "servers",
                        servers_of(r, /*may_be_other=*/false), "unmatched_names",
                        servers_of(r, /*may_be_other=*/true), "groups", groups_of(summary)),
              JSON_EMBED, out);
    put_leaderships(summary, groups, out);
    put_periods(summary, true, groups, out);
    put_periods(summary, false, groups, out);
    put_diagnoses(summary, groups, out);
    put_value(json_pack("{so so so sb sb so so so so}", "answer", answer_of(summary),
                        "unexplained", unexplained_of(summary), "observations",
                        topics_of(summary), "voters_assumed", summary->history.voters_assumed,
                        "ends_stuck", summary->end == TRACE_LOGS_STUCK, "why_it_waits", why,
                        "samples", samples_of(&r->tally), "warnings",
                        list_of(r->warnings, r->warnings_n), "next", take(&next)),
              JSON_EMBED, out);
    sim_text_put(out, "}\n");
    (void)fputs(text.at, stdout);
    sim_text_free(&text);
    free(groups);
}
