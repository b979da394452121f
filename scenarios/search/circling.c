/* circling.c - see circling.h. */
#include "scenarios/search/circling.h"
#include "scenarios/search/moves.h"

#include <stdio.h>
#include <string.h>

enum { DELIVERIES = 15000, DELIVERIES_BRIEFLY = 500 };

typedef struct exchange {
    const sim *cluster;
    bool has_fault;      /* a sender has one */
    bool has_refusal;    /* a message says no */
    uint32_t first_type; /* the lowest among the messages */
} exchange;

static void find_refusal(void *self, const sim_field *field)
{
    exchange *x = self;
    x->has_refusal |= field->kind == SIM_FIELD_YESNO && !field->number &&
                      (strcmp(field->name, "ok") == 0 || strcmp(field->name, "granted") == 0);
}

static void observe(void *self, const sim_event *e)
{
    exchange *x = self;
    if (e->kind != SIM_EVENT_SEND)
        return;
    const sim_message *m = e->as.message.message;
    x->has_fault |= !search_is_healthy(x->cluster, m->from);
    x->first_type = m->type < x->first_type ? m->type : x->first_type;
    sim_message_describe(sim_engine_of(x->cluster), m, find_refusal, x);
}

void search_judge_circling(sim *cluster, bool briefly, search_verdict *verdict)
{
    exchange x = {.cluster = cluster, .first_type = UINT32_MAX};
    const uint64_t until = sim_steps(cluster) + (briefly ? DELIVERIES_BRIEFLY : DELIVERIES);
    sim_error error = {.no_progress = true};
    sim_stop_on(cluster, NULL);
    sim_observe(cluster, (sim_observer){observe, &x});
    /* A server with a full disk may refuse every retry, which is wasteful but legal.  A fault
     * of a server that takes no part explains nothing. */
    while (error.no_progress && !x.has_fault && sim_steps(cluster) < until) {
        const uint64_t before = sim_steps(cluster);
        error.no_progress = false;
        sim_settle(cluster, 0, NULL, NULL, &error);
        error.no_progress &= sim_steps(cluster) > before;
    }
    if (!error.no_progress || x.has_fault || x.first_type == UINT32_MAX)
        return;
    const char *type = sim_engine_of(cluster)->types[x.first_type].name;
    const char *refused = x.has_refusal ? ", which is refused" : "";
    search_begin_verdict(verdict, VERDICT_STUCK, "messages circle forever", "");
    snprintf(verdict->message, sizeof verdict->message,
             "with no timer firing, healthy servers answer each other without end: %.60s%s",
             type, refused);
    search_append_line(verdict->cause, " ");
    search_append_line(verdict->cause, type);
    search_append_line(verdict->cause, refused);
}
