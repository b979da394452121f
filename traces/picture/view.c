/* view.c - see view.h. */
#include "traces/picture/view.h"

#include "sim/base/compare.h"

static bool is_preparation(const trace_event *e)
{
    return e->kind == SIM_EVENT_SECTION && e->as->section.prepare;
}

bool view_shows(const excerpt *s, const trace_event *section)
{
    const trace_picture_options *o = &s->options;
    const uint64_t decisive[] = {s->focus.facts[0], s->focus.facts[1], s->focus.end};
    for (size_t i = 0; i < 3 && !o->section; i++) {
        if (decisive[i] && s->t->events[decisive[i] - 1].section == section->section)
            return true;
    }
    for (uint32_t i = 0; i < s->focus.losses_n && !o->section; i++) {
        if (s->t->events[s->focus.losses[i].seq - 1].section == section->section)
            return true;
    }
    for (const trace_mark *m = s->focus.marks; m < s->focus.marks + s->focus.marks_n; m++) {
        if (m->rule && !o->section && s->t->events[m->step - 1].section == section->section)
            return true;
    }
    if (section->kind != SIM_EVENT_SECTION && s->sections)
        return false; /* what stands before the first one */
    if (o->section)
        return (section->section || s->sections ? section->section : 1) == o->section;
    return o->prepare || o->first || o->last || !is_preparation(section);
}

bool excerpt_is_preparation(const excerpt *s, const trace_event *e)
{
    return s->is_prepared && e->section <= s->sections && s->is_prepared[e->section];
}

uint64_t view_end_of_section(const trace *t, const trace_event *e)
{
    uint64_t seq = e->seq;
    while (seq < t->events_n && t->events[seq].kind != SIM_EVENT_SECTION)
        seq++;
    return seq;
}

static void add_to_view(view *v, const trace_event *section, uint64_t first, uint64_t last)
{
    if (!v->sections)
        *v = (view){section, first, .is_figure = true, .hides_logs = true, .hides_time = true};
    v->sections++;
    v->last = last;
    const bool is_titled = section->kind == SIM_EVENT_SECTION;
    v->is_figure &= is_titled && section->as->section.figure;
    v->hides_logs &= is_titled && section->as->section.hides_logs;
    v->hides_time &= is_titled && section->as->section.hides_time;
}

view view_find_next(excerpt *s)
{
    const trace_picture_options *o = &s->options;
    view v = {0};
    for (uint64_t done = trace_model_seq(s->model); done < s->t->events_n;) {
        const trace_event *section = &s->t->events[done];
        done = view_end_of_section(s->t, section);
        const uint64_t first = sim_max(o->first, section->seq);
        const uint64_t last = o->last ? sim_min(o->last, done) : done;
        if (first <= last && view_shows(s, section))
            add_to_view(&v, section, first, last);
        else if (v.sections && section->section <= s->sections)
            s->is_prepared[section->section] = true;
        if (v.sections && !o->as_one)
            break;
    }
    return v;
}

/* Otherwise the clock only jumps to the timers that the script fires. */
static bool lets_time_flow(sim_verb verb)
{
    return verb == SIM_VERB_ADVANCE || verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER;
}

void view_count_sections(excerpt *s)
{
    bool others = false;
    s->widest_title = "";
    s->has_flowing_time = trace_is_recording(s->t) || !*s->t->header.scenario;
    for (uint64_t i = 0; i < s->t->events_n; i++) {
        const trace_event *e = &s->t->events[i];
        s->sections += e->kind == SIM_EVENT_SECTION;
        s->has_flowing_time |= e->kind == SIM_EVENT_COMMAND && lets_time_flow(trace_verb(e));
        if (e->kind != SIM_EVENT_SECTION || is_preparation(e))
            continue;
        others = true;
        if (words_width(e->as->section.title, 10, true) >
            words_width(s->widest_title, 10, true))
            s->widest_title = e->as->section.title;
    }
    s->options.prepare |= !others;
}
