/* story_choice.c - whether one diagram of a run has every message, or tells its story
 * (picture.h). */
#include "sim/base/memory.h"
#include "traces/picture/diagram.h"
#include "traces/picture/page.h"

#include <stdlib.h>

enum { PAGE_HEIGHT = 1200 * PX };

static bool is_chosen(const trace_event *e)
{
    if (e->kind == SIM_EVENT_SECTION)
        return e->as->section.figure || e->as->section.hides_logs || e->as->section.hides_time;
    if (sim_event_is_message(e->kind))
        return e->as->message.hidden;
    if (e->kind == SIM_EVENT_APPEND)
        return e->as->append.hidden;
    return e->kind == SIM_EVENT_COMMIT && e->as->range.hidden;
}

static bool is_drawn_by_choice(const trace *t, const trace_picture_options *options)
{
    if (options->all || options->section || options->first || options->last ||
        options->hides_logs || options->hides_time)
        return true;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (is_chosen(e))
            return true;
    return false;
}

bool trace_needs_story(const trace *t, const trace_picture_options *options)
{
    if (is_drawn_by_choice(t, options))
        return false;
    const trace_picture_options usual = {.nodes = options->nodes,
                                         .order = options->order,
                                         .prepare = options->prepare,
                                         .dependencies = options->dependencies,
                                         .as_one = true};
    excerpt *s = sim_alloc(sizeof *s);
    excerpt_start(s, t, &usual);
    const bool is_too_high = diagram_next(s) && !picture_fits(s, PAGE_HEIGHT);
    excerpt_free(s);
    free(s);
    return is_too_high;
}
