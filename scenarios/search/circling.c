/* circling.c - see circling.h. */
#include "scenarios/search/circling.h"
#include "sim/base/compare.h"

#include <stdio.h>
#include <string.h>

enum {
    DELIVERIES = 15000,
    DELIVERIES_BRIEFLY = 500,
    DELIVERIES_AT_A_GLANCE = 60,
    TYPES_MAX = 256
};

/* Counts of the messages that were sent. */
typedef struct exchange {
    const sim *cluster;
    uint64_t last_step;
    uint64_t all, with_fault, refusals, of_type[TYPES_MAX];
} exchange;

/* Other messages may still be in the queue, but they are answered only once. */
static bool is_part_of_circle(const exchange *x, uint64_t count)
{
    return count * 20 > x->all;
}

static void count_refusal(void *self, const sim_field *field)
{
    exchange *x = self;
    x->refusals += field->kind == SIM_FIELD_YESNO && !field->number &&
                   (strcmp(field->name, "ok") == 0 || strcmp(field->name, "granted") == 0);
}

static void observe(void *self, const sim_event *e)
{
    exchange *x = self;
    if (e->kind != SIM_EVENT_SEND)
        return;
    const sim_message *m = e->as.message.message;
    x->all++;
    x->with_fault += !search_is_healthy(x->cluster, m->from);
    x->of_type[m->type]++;
    sim_message_describe(sim_engine_of(x->cluster), m, count_refusal, x);
}

/* An exchange that ends is long only if it has much to carry: entries, messages in flight, or
 * tiny chunks.  A small cluster needs no long test, so a frequent cause stays cheap.  The
 * command has passed one of its limits already, which counts toward AT_LEAST. */
static uint64_t deliveries_for(const sim *t)
{
    enum { AT_LEAST = 1000, PER_ITEM = 50, SMALL_CHUNK = 20 };
    uint64_t items = sim_queue_length(t);
    uint64_t longest = 0;
    for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++) {
        const uint64_t last = sim_view_of(t, id)->last.index;
        longest = last > longest ? last : longest;
        items += sim_node_options_of(t, id)->snapshot_chunk < SMALL_CHUNK ? DELIVERIES : 0;
    }
    const sim_options *options = sim_options_of(t);
    const uint64_t passed =
        sim_min(sim_min(options->settle_limit, options->advance_limit), AT_LEAST);
    const uint64_t enough = AT_LEAST - passed + PER_ITEM * (items + longest);
    return enough < DELIVERIES ? enough : DELIVERIES;
}

static bool is_at_last_step(void *self)
{
    const exchange *x = self;
    return sim_steps(x->cluster) >= x->last_step;
}

/* Delivers messages, and returns whether they keep coming. */
static bool goes_on(sim *cluster, search_circling_test test, exchange *x)
{
    x->last_step = sim_steps(cluster) + (test == CIRCLING_GLANCE  ? DELIVERIES_AT_A_GLANCE
                                         : test == CIRCLING_BRIEF ? DELIVERIES_BRIEFLY
                                                                  : deliveries_for(cluster));
    for (;;) { /* each `settle` has its own limit */
        const uint64_t before = sim_steps(cluster);
        sim_error error = {0};
        if (sim_settle(cluster, 0, is_at_last_step, x, &error))
            return true;
        if (!error.no_progress || sim_steps(cluster) == before)
            return false;
    }
}

void search_judge_circling(sim *cluster, search_circling_test test, search_verdict *verdict)
{
    exchange x = {.cluster = cluster};
    sim_stop_on(cluster, NULL);
    if (test == CIRCLING_HASTY) {
        test = CIRCLING_GLANCE;
        (void)goes_on(cluster, test, &x);
    }
    sim_observe(cluster, (sim_observer){observe, &x});
    const bool is_endless = goes_on(cluster, test, &x);
    uint32_t first = 0; /* a request comes before its reply in an engine's table */
    while (first < TYPES_MAX && !is_part_of_circle(&x, x.of_type[first]))
        first++;
    /* A server with a full disk may refuse every retry, which is wasteful but legal.  A fault
     * of a server that takes no part explains nothing. */
    if (!is_endless || is_part_of_circle(&x, x.with_fault))
        return;
    const char *type =
        first < TYPES_MAX ? sim_engine_of(cluster)->types[first].name : "several types";
    const char *refused = is_part_of_circle(&x, x.refusals) ? ", which is refused" : "";
    search_begin_verdict(verdict, VERDICT_STUCK, "messages circle forever", "");
    snprintf(verdict->message, sizeof verdict->message,
             "with no timer firing, healthy nodes answer each other without end: %.*s%s",
             SIM_SHORTENED(type, 60), refused);
    search_append_line(verdict->cause, " ");
    search_append_line(verdict->cause, type);
    search_append_line(verdict->cause, refused);
}
