/* reader.c - a file of JSON Lines into a trace, or one clear message why not.
 *
 * It never guesses: a line that does not fit its rules, a number that is missing in the
 * sequence, a message that nobody sent, counts in the footer that are not those of the
 * events: each is refused with the number of the line.  Only a file that ends too early is
 * taken as far as it goes. */
#include "sim/base/memory.h"
#include "traces/io/recording.h"
#include "traces/model/rules.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- what must fit between events ------------------------------------------------------ */

static const char order_hint[] = "lines are missing, doubled or out of order";

/* The number that follows, a cause that came before, time and sections that only grow. */
static bool fits_sequence(trace_parser *p, const trace_event *e)
{
    const trace *t = p->t;
    const trace_event *before = t->events_n ? &t->events[t->events_n - 1] : NULL;
    uint64_t section = before ? before->section : 0;
    if (!e->seq)
        return trace_refuse(p, "events are numbered 1, 2, 3 ...", "'seq' is missing");
    if (e->seq != t->events_n + 1)
        return trace_refuse(p, order_hint,
                            "event %" PRIu64 " was expected here, this is event %" PRIu64,
                            t->events_n + 1, e->seq);
    if (e->cause >= e->seq)
        return trace_refuse(p, "", "event %" PRIu64 " has a later one as its cause, %" PRIu64,
                            e->seq, e->cause);
    if (before && e->at_us < before->at_us)
        return trace_refuse(p, order_hint,
                            "time runs back, from %" PRIu64 " us to %" PRIu64 " us",
                            before->at_us, e->at_us);
    if (e->section != section + (e->kind == SIM_EVENT_SECTION ? 1 : 0))
        return trace_refuse(p, order_hint,
                            "section %" PRIu32 " does not follow section %" PRIu64, e->section,
                            section);
    return true;
}

/* A message was sent before anything else happens to it, and is what its send says. */
static bool fits_message(trace_parser *p, const trace_event *e)
{
    uint64_t id = trace_number_of(e, "id");
    if (e->kind == SIM_EVENT_SEND) {
        if (id && trace_add_message(p->t, id, e->seq - 1))
            return true;
        return trace_refuse(p, order_hint, "message #%" PRIu64 " was sent before", id);
    }
    const trace_event *send = trace_message(p->t, id);
    if (!send)
        return trace_refuse(p, order_hint, "message #%" PRIu64 " was never sent", id);
    if (!trace_text_is(send, "from", trace_text_of(e, "from")) ||
        !trace_text_is(send, "to", trace_text_of(e, "to")) ||
        !trace_text_is(send, "type", trace_text_of(e, "type")))
        return trace_refuse(p, "", "message #%" PRIu64 " was sent as something else", id);
    uint64_t copy = trace_number_of(e, "copy");
    if (e->kind == SIM_EVENT_DUPLICATE &&
        (!copy || !trace_add_message(p->t, copy, (uint64_t)(send - p->t->events))))
        return trace_refuse(p, order_hint, "message #%" PRIu64 " was sent before", copy);
    return true;
}

/* The entries of an append stand where it says. */
static bool fits_append(trace_parser *p, const trace_event *e)
{
    const trace_value *entries = trace_value_of(e, "entries");
    uint64_t index = trace_number_of(e, "index");
    char digits[24];
    int len = snprintf(digits, sizeof digits, "%" PRIu64 "@", index);
    if (entries->n && strncmp(entries->texts[0], digits, (size_t)len) == 0)
        return true;
    return trace_refuse(p, "", "the entries do not start at index %" PRIu64, index);
}

/* Facts come from events that came before. */
static bool fits_violation(trace_parser *p, const trace_event *e)
{
    static const char *const keys[] = {"one_seq", "other_seq"};
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        const trace_value *v = trace_value_of(e, keys[i]);
        if (v && (v->number == 0 || v->number >= e->seq))
            return trace_refuse(p, "", "'%s' of event %" PRIu64 " names no earlier event",
                                keys[i], e->seq);
    }
    return true;
}

static bool count_fits(trace_parser *p, const char *what, uint64_t said, uint64_t found)
{
    if (said == found)
        return true;
    return trace_refuse(p, "lines are missing or were changed",
                        "the footer counts %" PRIu64 " %s%s, the trace has %" PRIu64, said,
                        what, sim_plural(said), found);
}

static bool fits_footer(trace_parser *p)
{
    const trace *t = p->t;
    const trace_footer *f = &t->footer;
    uint64_t n[SIM_EVENT_COUNT] = {0};
    uint64_t at_us = t->events_n ? t->events[t->events_n - 1].at_us : 0;
    for (uint64_t i = 0; i < t->events_n; i++)
        n[t->events[i].kind]++;
    return count_fits(p, "event", f->events, t->events_n) &&
           count_fits(p, "send", f->sends, n[SIM_EVENT_SEND]) &&
           count_fits(p, "deliver", f->delivers, n[SIM_EVENT_DELIVER]) &&
           count_fits(p, "drop", f->drops, n[SIM_EVENT_DROP]) &&
           count_fits(p, "expect", f->expects, n[SIM_EVENT_EXPECT]) &&
           count_fits(p, "violation", f->violations, n[SIM_EVENT_VIOLATION]) &&
           (f->at_us == at_us ||
            trace_refuse(p, "lines are missing or were changed",
                         "the footer ends at %" PRIu64 " us, the trace at %" PRIu64 " us",
                         f->at_us, at_us));
}

/* ---- lines ------------------------------------------------------------------------------ */

/* A look at the shape before anything is allocated for it. */
static bool fits_size(trace_parser *p, const char *s, size_t len)
{
    size_t values = 0;
    int depth = 0;
    bool quoted = false;
    if (len > TRACE_LINE_BYTES_MAX)
        return trace_refuse(p, "is this a trace?", "the line has more than %d MiB",
                            TRACE_LINE_BYTES_MAX >> 20);
    for (size_t i = 0; i < len; i++) {
        if (quoted) {
            if (s[i] == '\\')
                i++;
            else
                quoted = s[i] != '"';
            continue;
        }
        quoted = s[i] == '"';
        values += s[i] == ',';
        depth += (s[i] == '{' || s[i] == '[') - (s[i] == '}' || s[i] == ']');
        if (depth > TRACE_LINE_DEPTH_MAX || values > TRACE_LINE_VALUES_MAX)
            return trace_refuse(p, "is this a trace?",
                                "the line is nested too deep or holds "
                                "too many values");
    }
    return true;
}

static bool read_event(trace_parser *p, const json_t *line)
{
    trace *t = p->t;
    trace_event e;
    if (!trace_record_event(p, line, &e) || !fits_sequence(p, &e))
        return false;
    if (sim_event_is_message(e.kind) && !fits_message(p, &e))
        return false;
    if ((e.kind == SIM_EVENT_APPEND && !fits_append(p, &e)) ||
        (e.kind == SIM_EVENT_VIOLATION && !fits_violation(p, &e)))
        return false;
    trace_add(t, &e);
    return true;
}

bool trace_read_line(trace_parser *p, const json_t *line)
{
    if (!json_is_object(line))
        return trace_refuse(p, "", "the line is no JSON object");
    if (!p->t->header.format)
        return trace_record_header(p, line);
    if (p->t->complete)
        return trace_refuse(p, "two traces in one file?", "something follows the footer");
    if (!trace_record_is_footer(line))
        return read_event(p, line);
    p->t->complete = true;
    return trace_record_footer(p, line) && fits_footer(p);
}

static bool refuse_json(trace_parser *p, const json_error_t *why)
{
    /* jansson quotes the input in its text */
    return trace_refuse(
        p, !p->t->header.format ? "a trace starts with {\"format\":\"" TRACE_FORMAT "\"" : "",
        "the line is no JSON: %s", trace_quote(why->text).at);
}

/* The last line when it has no end: whole, or cut in half, which is no error unless it is
 * the header. */
static bool is_cut(const trace_parser *p, const char *s, bool ended)
{
    return !ended && s[0] == '{' && p->t->header.format && !p->t->complete;
}

static bool read_lines(trace_parser *p, const char *bytes, size_t len)
{
    for (size_t at = 0; at < len;) {
        const char *s = bytes + at;
        const char *newline = memchr(s, '\n', len - at);
        size_t n = newline ? (size_t)(newline - s) : len - at;
        json_error_t why;
        p->line++;
        if (n == 0 && p->t->header.format)
            return trace_refuse(p, "", "the line is empty");
        at += n + (newline != NULL);
        if (n == 0) /* each start of a server begins with one (docs/reference/recordings.md) */
            continue;
        if (!fits_size(p, s, n))
            return false;
        json_t *line = json_loadb(s, n, JSON_REJECT_DUPLICATES, &why);
        p->cut = !line && is_cut(p, s, newline != NULL);
        if (!line)
            return p->cut || refuse_json(p, &why);
        bool fine = trace_read_line(p, line);
        json_decref(line);
        if (!fine)
            return false;
    }
    return p->t->header.format || trace_refuse(p, "", "the file is empty");
}

/* It need not have a footer, nor tell of disks. */
static void end_recording(trace *t, bool whole)
{
    t->complete |= whole;
    t->without_disks = true;
    for (uint64_t i = 0; i < t->events_n && t->without_disks; i++)
        t->without_disks = t->events[i].kind != SIM_EVENT_DISK;
}

trace *trace_read(const char *bytes, size_t len, trace_error *error)
{
    *error = (trace_error){0};
    json_object_seed(1); /* the same order and cost in every run */
    trace *t = trace_new();
    trace_parser *p = sim_alloc(sizeof *p);
    *p = (trace_parser){.t = t, .error = error};
    bool fine = read_lines(p, bytes, len);
    if (fine && p->recording)
        end_recording(t, !p->cut);
    if (!*t->footer.result)
        trace_cut_short(t);
    recording_free(p->recording);
    free(p);
    if (fine)
        return t;
    trace_free(t);
    return NULL;
}
