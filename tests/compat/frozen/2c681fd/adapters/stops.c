/* The C template, which also reports that a thread stops at once at the place "raft.c:1". */
#define wavetank_engine template_engine
#include "../new/my_c/my_c.c"
#undef wavetank_engine
#include <string.h>

static void preempt(void *self, sim_us now, const sim_place *at)
{
    static const char *const stack[] = {"inner", "outer"};
    static const sim_thread_stop stop = {.request = 1, .thread = "the worker",
        .at = {.place = "raft.c:1", .function = "inner", .statement = "x++"},
        .stack = stack, .stack_n = 2};
    server *s = self;
    (void)now;
    sim_outbox_begin(&s->out);
    if (at->place && strcmp(at->place, stop.at.place) == 0)
        sim_outbox_add(&s->out, SIM_DO_PREEMPTED)->stop = &stop;
    else
        sim_outbox_add(&s->out, SIM_DO_NO_PLACE)->text = "it has only one place";
    end(s);
}

static void proceed(void *self, sim_us now)
{
    (void)now;
    sim_outbox_begin(&((server *)self)->out);
    end(self);
}

/* This is complete before Wavetank reads it. */
sim_engine wavetank_engine;

__attribute__((constructor)) static void complete(void)
{
    wavetank_engine = template_engine;
    wavetank_engine.preempt = preempt;
    wavetank_engine.proceed = proceed;
}
