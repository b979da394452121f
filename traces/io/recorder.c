/* recorder.c - keeps the events of a run as a trace in memory. The result equals what the
 * reader makes of the writer's file. */
#include "sim/base/memory.h"
#include "traces/model/data.h"
#include "traces/model/rules.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

struct trace_recorder {
    trace *t;
    const sim_engine *engine;
    trace_detail detail;
    trace_footer counts;
    trace_value *own; /* of the current message; their texts are in scratch */
    size_t own_n, capacity;
    sim_arena scratch;
};

static void take_own(void *self, const sim_field *f)
{
    trace_recorder *r = self;
    trace_value v = trace_field_value(r->t, f, &r->scratch);
    if (v.number > INT64_MAX) { /* the file has it as a text, and no table says otherwise */
        char *digits = sim_arena_take(&r->scratch, 24);
        snprintf(digits, 24, "%" PRIu64, v.number);
        v = (trace_value){v.name, TRACE_TEXT, .text = digits};
    }
    SIM_APPEND(r->own, r->own_n, r->capacity, v);
}

static void record_event(void *self, const sim_event *n)
{
    trace_recorder *r = self;
    trace_footer_count(&r->counts, n);
    if (r->detail == TRACE_SECTIONS && n->kind != SIM_EVENT_SECTION)
        return;
    trace_record record = {.is = *n, .file_line = (uint32_t)(n->seq + 1)};
    if (sim_event_is_message(n->kind)) {
        const sim_message *m = n->as.message.message;
        sim_arena_clear(&r->scratch);
        r->own_n = 0;
        if (n->kind == SIM_EVENT_SEND)
            sim_message_describe(r->engine, m, take_own, r);
        record.message = (trace_envelope){*m, r->engine->types[m->type].name, .own = r->own,
                                          .own_n = (uint32_t)r->own_n};
    }
    trace_add(r->t, &record, true);
}

sim_observer trace_recorder_observer(trace_recorder *r)
{
    return (sim_observer){.event = record_event, .self = r};
}

trace_recorder *trace_recorder_new(const sim_engine *engine, const trace_header *header,
                                   trace_detail detail)
{
    trace_recorder *r = sim_alloc(sizeof *r);
    *r = (trace_recorder){.t = trace_new(), .engine = engine, .detail = detail};
    trace_header whole = *header;
    whole.format = header->format ? header->format : TRACE_FORMAT;
    whole.program = header->program ? header->program : TRACE_PROGRAM_VERSION;
    trace_set_header(r->t, &whole);
    return r;
}

trace *trace_recorder_finish(trace_recorder *r, const char *result, const char *why,
                             uint64_t digest)
{
    trace *t = r->detail == TRACE_TYPED ? r->t : trace_name_values(r->t);
    t->complete = result != NULL;
    t->footer.events = r->counts.events;
    if (t->complete) {
        t->footer = r->counts;
        t->footer.result = trace_result_word(result);
        t->footer.why = trace_keep(t, why, why ? strlen(why) : 0);
        t->footer.digest = digest;
    }
    r->t = NULL;
    trace_recorder_free(r);
    return t;
}

void trace_recorder_free(trace_recorder *r)
{
    if (!r)
        return;
    trace_free(r->t);
    free(r->own);
    sim_arena_free(&r->scratch);
    free(r);
}
