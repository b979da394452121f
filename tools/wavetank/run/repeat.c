/* repeat.c - where two runs of the same scenario part (see repeat.h). */
#include "tools/wavetank/run/repeat.h"
#include "scenarios/run/judgment.h"
#include "sim/base/memory.h"
#include "tools/wavetank/replay/compare.h"
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TRIES = 8 };

/* A trace does not have a message's raw bytes, so their hashes are kept beside it. */
typedef struct sent_messages {
    const sim_engine *engine;
    struct sent_message {
        uint64_t seq, hash;
    } * at;
    size_t n, capacity;
} sent_messages;

static void keep_sent(void *self, const sim_event *event)
{
    sent_messages *sent = self;
    if (event->kind != SIM_EVENT_SEND)
        return;
    sent->at = sim_grow(sent->at, &sent->capacity, sent->n + 1, sizeof *sent->at);
    sent->at[sent->n++] = (struct sent_message){
        event->seq, sim_message_hash(sent->engine, event->as.message.message)};
}

static bool run_whole(const load *l, run_options options, run *ran, sim_text *bytes,
                      sent_messages *sent)
{
    scenario_diagnostics mistakes = {0};
    const sim_observer observer = {.event = keep_sent, .self = sent};
    options.over.observers = &observer;
    options.over.observers_n = 1;
    options.write = (trace_sink){0};
    options.write_for_comparison = trace_text_sink(bytes);
    options.record = TRACE_TYPED;
    sim_text_clear(bytes);
    sent->engine = scenario_config(l->scenario)->engine;
    sent->n = 0;
    return run_scenario(l->scenario, &options, &mistakes, ran);
}

/* Names the first message whose bytes differ.  False: there is none before an event differs. */
static bool tell_other_bytes(const compare_side sides[2], const sent_messages sent[2],
                             bool colour, sim_text *out)
{
    size_t i = 0;
    while (i < sent[0].n && i < sent[1].n && sent[0].at[i].hash == sent[1].at[i].hash)
        i++;
    if (i == sent[0].n || i == sent[1].n)
        return false;
    const trace *t = sides[0].trace;
    const uint64_t seq = sent[0].at[i].seq;
    const compare_position parting = compare_cluster_events(t, sides[1].trace);
    if (parting.seq[0] && parting.seq[0] <= seq)
        return false;
    sim_text_format(out,
                    "%s and %s differ from event %" PRIu64
                    " on: this message has the same fields in both, but other raw bytes\n  ",
                    sides[0].name, sides[1].name, seq);
    trace_event_line(t, &t->events[seq - 1], colour, out);
    sim_text_char(out, '\n');
    return true;
}

void repeat_compare(const load *l, run_options options, bool colour, sim_text *out)
{
    run first, second;
    sim_text a = {0}, b = {0};
    sent_messages sent[2] = {0};
    bool same = true;
    if (!run_whole(l, options, &first, &a, &sent[0]))
        return;
    for (int i = 0; i < TRIES && same && run_whole(l, options, &second, &b, &sent[1]); i++) {
        const compare_side sides[] = {{"one run", first.trace}, {"the next", second.trace}};
        same = !tell_other_bytes(sides, sent, colour, out) &&
               compare_traces(&sides[0], &sides[1], false, colour, out);
        run_free(&second);
    }
    if (same)
        sim_text_format(out,
                        "Then it took the same course %d times; " RUN_CAUSES_OF_CHANCE ".\n",
                        TRIES + 1);
    run_free(&first);
    sim_text_free(&a);
    sim_text_free(&b);
    free(sent[0].at);
    free(sent[1].at);
}
