/* view.h - chooses the sections and the events that each diagram of a trace shows. */
#ifndef TRACES_PICTURE_VIEW_H
#define TRACES_PICTURE_VIEW_H
#include "traces/picture/excerpt.h"

typedef struct view {           /* what one diagram shows */
    const trace_event *section; /* the first event of its first section */
    uint64_t first, last;
    uint32_t sections;
    bool is_figure, hides_logs, hides_time; /* each of its sections */
} view;

/* Call it first.  A trace may have nothing but preparation, or no sections at all. */
void view_count_sections(excerpt *s);
/* The next section that is to be drawn, or with `as_one` all from the first to the last. */
view view_find_next(excerpt *s);
/* Whether the section that begins with this event is drawn. */
bool view_shows(const excerpt *s, const trace_event *section);
/* The number of the last event of this event's section. */
uint64_t view_end_of_section(const trace *t, const trace_event *e);

#endif
