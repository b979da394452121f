/* import_json.c - the report of `wavetank import --json`. */
#include "tools/import/import_summary.h"
#include "traces/origin.h"

#include <jansson.h>
#include <stdlib.h>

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

static json_t *servers_of(const log_result *result)
{
    json_t *list = json_array();
    for (const log_server *s = result->servers + 1; s <= result->servers + result->servers_n;
         s++)
        json_array_append_new(list, json_pack("{ss so so sI}", "name", s->name, "aliases",
                                              list_of(s->aliases, s->aliases_n), "file",
                                              plain(s->file), "clock_shift_us",
                                              (json_int_t)s->clock_shift_us));
    return list;
}

static json_t *leaderships_of(const import_summary *s)
{
    json_t *list = json_array();
    for (size_t i = 0; i < s->leaderships_n; i++) {
        const trace_leadership *l = &s->leaderships[i];
        sim_text ending = {0};
        if (l->ended)
            import_put_ending(s->t, l, &ending);
        json_array_append_new(list,
                              json_pack("{ss so sb so so so}", "server", s->t->names[l->leader],
                                        "term", known(l->term), "indirect", l->indirect, "from",
                                        moment(s->t, l->began), "until", moment(s->t, l->ended),
                                        "ended", take(&ending)));
    }
    return list;
}

static json_t *gaps_of(const import_summary *s)
{
    json_t *list = json_array();
    for (size_t i = 0; i < s->gaps_n; i++) {
        const import_gap *gap = &s->gaps[i];
        json_array_append_new(list, json_pack("{so sb so so}", "from", moment(s->t, gap->from),
                                              "at_least", gap->at_least, "until",
                                              moment(s->t, gap->open ? NULL : gap->until),
                                              "duration_us",
                                              gap->from->origin->wall_us
                                                  ? json_integer((json_int_t)import_gap_us(gap))
                                                  : json_null()));
    }
    return list;
}

static json_t *samples_of(const log_tally *tally)
{
    json_t *list = json_array();
    for (uint32_t i = 0; i < tally->samples_n; i++) {
        sim_text source = {0};
        sim_text_format(&source, "%s:", tally->samples[i].file);
        sim_text_u64(&source, tally->samples[i].line);
        json_array_append_new(list, json_pack("{so so}", "source", take(&source), "text",
                                              plain(tally->samples[i].text)));
    }
    return list;
}

void import_put_json(const import_summary *summary, sim_text *out)
{
    const log_result *r = summary->result;
    json_t *why = json_array();
    sim_text next = {0};
    for (uint32_t i = 0; i < summary->why.lines_n; i++)
        json_array_append_new(why, plain(summary->why.lines[i].text));
    import_put_command(summary, "render --timeline", &next);
    json_t *lines = json_pack(
        "{sI sI sI sI sI}", "total", (json_int_t)r->lines, "used", (json_int_t)r->tally.used,
        "without_event", (json_int_t)r->tally.without_event, "not_understood",
        (json_int_t)r->tally.not_understood, "too_long", (json_int_t)r->too_long);
    json_t *report =
        json_pack("{so so so so so so so so so so}", "recording", plain(summary->path),
                  "format", plain(r->format->name), "lines", lines, "servers", servers_of(r),
                  "leaderships", leaderships_of(summary), "without_leader", gaps_of(summary),
                  "why_it_waits", why, "samples", samples_of(&r->tally), "warnings",
                  list_of(r->warnings, r->warnings_n), "next", take(&next));
    char *text = json_dumps(report, JSON_COMPACT);
    sim_text_format(out, "%s\n", text);
    free(text);
    json_decref(report);
}
