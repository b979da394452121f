/* pool_call.c - calls one function in a worker of its own, so that the caller survives if an
 * engine crashes or hangs in it.  The function's data are copied back as the worker's reply. */
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/pool_parts.h"

#include <assert.h>
#include <stdlib.h>
#include <unistd.h>

typedef struct single_call {
    pool_function function;
    pool_loss *loss;
    bool answered;
} single_call;

static struct {
    const char *activity, *subject;
} calls;

void pool_describe_calls(const char *activity, const char *subject)
{
    assert(!activity || subject);
    calls.activity = activity;
    calls.subject = subject;
}

static void describe_call(void *self, sim_text *line)
{
    (void)self;
    sim_text_format(line, "%s %s", calls.activity, calls.subject);
}

static void make_call(void *self, pool_message *task)
{
    (void)task;
    const pool_function *f = &((const single_call *)self)->function;
    line_library_prefer(f->loads);
    f->call(f->data);
    pool_reply(&(pool_message){.head = f->data, .head_bytes = f->bytes});
    _exit(CMD_OK); /* exit handlers would cost more than most calls */
}

static void receive_call(void *self, pool_worker *w, pool_message *reply)
{
    single_call *call = self;
    assert(reply->head_bytes == call->function.bytes);
    memcpy(call->function.data, reply->head, reply->head_bytes);
    call->answered = true;
    w->busy = true; /* there is no orderly exit to wait for */
    pool_stop(w);
}

static void lose_call(void *self, pool_worker *w, const pool_loss *loss)
{
    (void)w;
    const single_call *call = self;
    *call->loss = *loss;
    call->loss->output = (sim_text){0};
    sim_text_add(&call->loss->output, loss->output.at, loss->output.len);
}

bool pool_call(pool_function function, pool_loss *loss)
{
    assert(!cmd_interrupted); /* the caller could not tell that from a loss */
    if (!function.runs_only_core)
        outside_reuse(false); /* the child must not share a waiting program with this process */
    if (pool_is_in_worker())  /* only the main process may ask for a direct call */
        function.loads = false;
    single_call call = {.function = function, .loss = loss};
    *loss = (pool_loss){0};
    if (!pool_run(&(pool_client){.self = &call,
                                 .foreign = true,
                                 .limit_s = function.limit_s,
                                 .work = make_call,
                                 .receive = receive_call,
                                 .lose = lose_call,
                                 .repeats_tasks = function.loads,
                                 .describe = describe_call,
                                 .hides_line = true,
                                 .logs_progress = calls.activity && !pool_is_in_worker()}))
        exit(pool_report_refusal());
    return call.answered;
}

bool pool_survives(void (*call)(void *data), void *data, size_t bytes, bool *hung)
{
    pool_loss loss;
    if (pool_call((pool_function){.call = call, .data = data, .bytes = bytes}, &loss))
        return true;
    pool_end_unless_engine_failed(&loss);
    if (hung)
        *hung |= loss.hung;
    sim_text_free(&loss.output);
    return false;
}
