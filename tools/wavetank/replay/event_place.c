/* event_place.c - see event_place.h. */
#include "tools/wavetank/replay/event_place.h"
#include "sim/options.h"
#include "traces/model/event_times.h"
#include "traces/model/typed_fields.h"
#include "traces/text/notation.h"

bool event_place_parse(const char *text, event_place *out)
{
    const char *digits = trace_event_digits(text);
    out->is_time = !sim_parse_u64(digits, strlen(digits), &out->number);
    return !out->is_time || sim_parse_us(text, strlen(text), &out->number);
}

uint64_t event_place_last(const trace *t, event_place place)
{
    return place.is_time ? trace_events_until(t, place.number) : place.number;
}

uint64_t event_place_first(const trace *t, event_place place)
{
    if (!place.is_time)
        return place.number;
    return 1 + (place.number ? trace_events_until(t, place.number - 1) : 0);
}

bool event_place_exists(const trace *t, event_place place)
{
    return event_place_first(t, place) <= t->events_n ||
           (place.is_time && t->events_n && place.number <= trace_end_us(t));
}

void event_place_put_times(const trace *t, sim_text *out)
{
    sim_text_put(out, "a time up to ");
    sim_text_us(out, trace_end_us(t));
}
