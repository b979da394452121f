/* debugger_moves.c - see debugger_moves.h. */
#include "tools/wavetank/replay/debugger_moves.h"
#include "tools/wavetank/replay/debugger_words.h"
#include "tools/wavetank/replay/event_place.h"

#include <inttypes.h>

static const char at_start[] = "this is the first event", at_end[] = "this is the last event";

/* Returns NULL, or why it cannot move, or cannot move further. */
typedef const char *move_fn(debugger *d);

static bool repeat(debugger *d, const char *argument, move_fn *move)
{
    uint64_t count;
    const char *stopped = NULL;
    if (!debugger_parse_count(d, argument, &count))
        return false;
    while (count-- && !stopped)
        stopped = move(d);
    if (stopped)
        sim_text_format(&d->answer, "%s\n", stopped);
    return true;
}

/* A recording has no commands, so each of its events counts as one. */
static bool opens_command(const debugger *d, uint64_t seq)
{
    return line_event_opens_step(&d->trace->events[seq - 1]) || trace_is_recording(d->trace);
}

static const char *next_event(debugger *d)
{
    if (d->seq == d->trace->events_n)
        return at_end;
    d->seq++;
    return NULL;
}

static const char *previous_event(debugger *d)
{
    if (d->seq == 1)
        return at_start;
    d->seq--;
    return NULL;
}

static const char *to_command(debugger *d, move_fn *move)
{
    const char *stopped = move(d);
    while (!stopped && !opens_command(d, d->seq))
        stopped = move(d);
    return stopped;
}

static const char *next_command(debugger *d)
{
    return to_command(d, next_event);
}

static const char *previous_command(debugger *d)
{
    return to_command(d, previous_event);
}

const char *debugger_go_to_cause(debugger *d)
{
    const char *words;
    const uint64_t seq = debugger_cause(d->outages, d->seq, &words);
    if (!seq)
        return words;
    d->seq = seq;
    return NULL;
}

const char *debugger_go_to_effect(debugger *d)
{
    for (uint64_t seq = d->seq + 1; seq <= d->trace->events_n; seq++)
        if (d->trace->events[seq - 1].cause == d->seq) {
            d->seq = seq;
            return NULL;
        }
    return "it led to nothing";
}

bool debugger_step(debugger *d, const char *count)
{
    return repeat(d, count, next_event);
}

bool debugger_reverse_step(debugger *d, const char *count)
{
    return repeat(d, count, previous_event);
}

bool debugger_next(debugger *d, const char *count)
{
    return repeat(d, count, next_command);
}

bool debugger_reverse_next(debugger *d, const char *count)
{
    return repeat(d, count, previous_command);
}

bool debugger_finish(debugger *d, const char *unused)
{
    (void)unused;
    const uint64_t from = d->seq;
    while (d->seq < d->trace->events_n && !opens_command(d, d->seq + 1) &&
           d->trace->events[d->seq].kind != SIM_EVENT_SECTION)
        d->seq++;
    sim_text_put(&d->answer, d->seq == from ? "this is the last event of its command\n" : "");
    return true;
}

bool debugger_reverse_finish(debugger *d, const char *unused)
{
    if (!opens_command(d, d->seq))
        return repeat(d, unused, previous_command);
    sim_text_put(&d->answer, "this is the first event of its command\n");
    return true;
}

/* As in gdb, :down undoes an :up.  An event has many effects, so the way is remembered. */
static const char *climb(debugger *d)
{
    const uint64_t from = d->seq;
    const char *stopped = debugger_go_to_cause(d);
    if (stopped)
        return stopped;
    if (from != d->climbed_to || d->climbed_n == DEBUGGER_CLIMBS_MAX)
        d->climbed_n = 0;
    d->climbed_from[d->climbed_n++] = from;
    d->climbed_to = d->seq;
    return NULL;
}

static const char *descend(debugger *d)
{
    if (!d->climbed_n || d->seq != d->climbed_to)
        return debugger_go_to_effect(d);
    d->seq = d->climbed_to = d->climbed_from[--d->climbed_n];
    return NULL;
}

bool debugger_up(debugger *d, const char *count)
{
    return repeat(d, count, climb);
}

bool debugger_down(debugger *d, const char *count)
{
    return repeat(d, count, descend);
}

bool debugger_goto(debugger *d, const char *place)
{
    uint64_t number;
    if (debugger_parse_message(place, &number)) {
        if (!debugger_check_message(d, number))
            return false;
        for (d->seq = 1; !debugger_is_about_message(&d->trace->events[d->seq - 1], number);)
            d->seq++;
        return true;
    }
    event_place at;
    if (event_place_parse(place, &at) && (at.number || at.is_time) &&
        event_place_exists(d->trace, at)) {
        number = event_place_last(d->trace, at);
        d->seq = number ? number : 1;
        return true;
    }
    sim_text_format(&d->answer, "there is no event '%s': 1 to %" PRIu64 ", or ", place,
                    d->trace->events_n);
    event_place_put_times(d->trace, &d->answer);
    sim_text_char(&d->answer, '\n');
    return false;
}
