/* reader.c - reads the lines of a trace and checks that they fit each other.
 *
 * A gap in the sequence, a message that was never sent, or a wrong count in the footer is
 * refused with its line. Only a file that ends too early is taken as far as it goes. */
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "traces/io/record.h"

#include <inttypes.h>
#include <stdlib.h>

static const char order_hint[] = "lines are missing, doubled or out of order";

static bool fits_sequence(trace_reader *p, const sim_event *e)
{
    if (e->seq != p->counts.events + 1)
        return trace_refuse(p, order_hint,
                            "event %" PRIu64 " was expected here, this is event %" PRIu64,
                            p->counts.events + 1, e->seq);
    if (e->cause >= e->seq)
        return trace_refuse(p, "", "event %" PRIu64 " has a later one as its cause, %" PRIu64,
                            e->seq, e->cause);
    if (e->at < p->counts.at_us)
        return trace_refuse(p, order_hint,
                            "time runs back, from %" PRIu64 " us to %" PRIu64 " us",
                            p->counts.at_us, e->at);
    if (e->section != p->section + (e->kind == SIM_EVENT_SECTION))
        return trace_refuse(p, order_hint,
                            "section %" PRIu32 " does not follow section %" PRIu32, e->section,
                            p->section);
    if (e->kind == SIM_EVENT_VIOLATION &&
        (e->as.violation.one_seq >= e->seq || e->as.violation.other_seq >= e->seq))
        return trace_refuse(p, "", "'%s' of event %" PRIu64 " names no earlier event",
                            e->as.violation.one_seq >= e->seq ? "one_seq" : "other_seq",
                            e->seq);
    if (e->kind == SIM_EVENT_APPEND &&
        (!e->as.append.n || e->as.append.index != p->first_index))
        return trace_refuse(p, "", "the entries do not start at index %" PRIu64,
                            e->as.append.index);
    return true;
}

static bool is_new_message(trace_reader *p, uint64_t id)
{
    return !trace_find_envelope(p->t, id) ||
           trace_refuse(p, order_hint, "message #%" PRIu64 " was sent before", id);
}

/* A message is sent before anything else happens to it, and stays what its send says. */
static bool fits_message(trace_reader *p, sim_event *e, const trace_envelope *said)
{
    const uint64_t id = e->as.message.id;
    if (e->kind == SIM_EVENT_SEND)
        return is_new_message(p, id);
    const trace_envelope *sent = trace_find_envelope(p->t, id);
    if (!sent)
        return trace_refuse(p, order_hint, "message #%" PRIu64 " was never sent", id);
    if ((said->head.from && said->head.from != sent->head.from) ||
        (said->head.to && said->head.to != sent->head.to) ||
        (said->type && strcmp(said->type, sent->type) != 0))
        return trace_refuse(p, "", "message #%" PRIu64 " was sent as something else", id);
    if (!e->node && p->t->foreign)
        e->node = sent->head.to;
    return e->kind != SIM_EVENT_DUPLICATE || is_new_message(p, e->as.message.copy);
}

static bool fits_footer(trace_reader *p)
{
    for (const sim_event_value *row = trace_footer_rows; row->name; row++) {
        const uint64_t said = sim_value_load((char *)&p->t->footer + row->at, row->bytes);
        const uint64_t found = sim_value_load((char *)&p->counts + row->at, row->bytes);
        if (row->type == SIM_TYPE_NUMBER && row->flags & SIM_VALUE_IMPLIED && said != found)
            return trace_refuse(p, "lines are missing or were changed",
                                "the footer counts %" PRIu64 " %s, the trace has %" PRIu64,
                                said, row->name, found);
    }
    return true;
}

static bool read_event(trace_reader *p, sim_json *line)
{
    trace_record record;
    sim_event *e = &record.is;
    if (!trace_record_event(p, line, &record))
        return false;
    if (e->kind == SIM_EVENT_APPEND && p->t->foreign && !e->as.append.index)
        e->as.append.index = p->first_index;
    if (!fits_sequence(p, e) ||
        (sim_event_is_message(e->kind) && !fits_message(p, e, &record.message)))
        return false;
    if (!e->node && (e->kind == SIM_EVENT_SEND ||
                     (e->kind >= SIM_EVENT_ROLE && e->kind <= SIM_EVENT_RESUME))) {
        trace_refuse(p, "name it as 'node'", "an event without a node is not judged");
        trace_only_warn(p);
    }
    for (uint32_t i = 0; p->t->imported && e->kind == SIM_EVENT_SECTION && i <= SIM_NODES_MAX; i++)
        p->nodes[i].now = (sim_state){0}; /* another cluster begins */
    if (p->t->foreign && e->node)
        recording_complete(p, &record);
    trace_footer_count(&p->counts, e);
    p->section = e->section;
    sim_event_identify(e->kind, &record.is.as); /* for the visitor */
    trace_add(p->t, &record, !p->visit);
    if (p->visit)
        p->visit(p->self, p->t, &record);
    return true;
}

static bool read_line(trace_reader *p, const char *s, size_t len, bool ended)
{
    sim_json *line;
    p->line++;
    if (!trace_parse_line(p, s, len, &line)) /* a last line that was cut off is no error */
        return p->incomplete && !ended && *s == '{' && p->t->header.format && !p->t->complete;
    if (!line)
        return true;
    if (!p->t->header.format)
        return trace_record_header(p, line);
    if (p->t->complete)
        return trace_refuse(p, "two traces in one file?", "something follows the footer");
    p->t->complete = !sim_json_get(line, "seq")->name && sim_json_get(line, "result")->name;
    return p->t->complete ? trace_record_footer(p, line) && fits_footer(p)
                          : read_event(p, line);
}

trace_reader *trace_reader_new(trace_visitor *visit, void *self, trace_error *error)
{
    trace_reader *p = sim_alloc(sizeof *p);
    *p = (trace_reader){.t = trace_new(), .error = error, .visit = visit, .self = self};
    *error = (trace_error){0};
    return p;
}

bool trace_reader_feed(trace_reader *p, const char *bytes, size_t len)
{
    sim_text decoded = {0};
    sim_decode_error why;
    if (len && !p->failed && sim_text_needs_decoding(bytes, len)) {
        sim_text_add(&decoded, bytes, len);
        if (!sim_text_decode(&decoded, &why)) {
            p->line += why.line;
            p->failed = !trace_refuse(p, trace_or_empty(why.hint), "%s", why.text);
        }
        bytes = decoded.at;
        len = decoded.len;
    }
    for (size_t at = 0, n; at < len && !p->failed; at += n + 1) {
        const char *newline = memchr(bytes + at, '\n', len - at);
        n = newline ? (size_t)(newline - bytes) - at : len - at;
        p->failed = !read_line(p, bytes + at, n, newline != NULL);
    }
    sim_text_free(&decoded);
    return !p->failed;
}

trace *trace_reader_finish(trace_reader *p)
{
    trace *t = p->t;
    t->footer.events = p->counts.events;
    t->complete |= t->foreign && !p->incomplete; /* a recording needs no footer */
    t->without_disks = t->foreign && !t->has[SIM_EVENT_DISK];
    if (p->failed || !(t->header.format || trace_refuse(p, "", "the file is empty"))) {
        trace_free(t);
        t = NULL;
    }
    for (uint32_t i = 0; i <= SIM_NODES_MAX; i++)
        free(p->nodes[i].runs);
    sim_arena_free(&p->scratch);
    free(p);
    return t;
}

trace *trace_read(const char *bytes, size_t len, trace_error *error)
{
    trace_reader *p = trace_reader_new(NULL, NULL, error);
    trace_reader_feed(p, bytes, len);
    return trace_name_values(trace_reader_finish(p));
}
