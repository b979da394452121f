/* isolation.c - runs one analysis in a worker of the pool, so that no text ends the server. */
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/lsp/analysis.h"

#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

enum { SECONDS_MAX = 5, MEMORY_MIB_MAX = 1024 };

typedef struct job {
    const lsp_document *document, *all;
    json_t *result;
    sim_text problem; /* why there is none */
} job;

static void send_result(const json_t *result, bool more)
{
    char *text = json_dumps(result, JSON_COMPACT);
    pool_reply(&(pool_message){.texts = {pool_text(text ? text : "")}, .more = more});
    free(text);
}

static void send_draft(const json_t *result)
{
    send_result(result, true);
}

static void work(void *self, pool_message *task)
{
    const job *j = self;
    (void)task;
    close(STDIN_FILENO);
#if !__has_feature(address_sanitizer) /* which reserves terabytes */
    const rlim_t bytes = (rlim_t)MEMORY_MIB_MAX << 20;
    setrlimit(RLIMIT_AS, &(struct rlimit){bytes, bytes});
#endif
    json_t *result = lsp_analyze(j->document, j->all, send_draft);
    send_result(result, false);
    json_decref(result);
}

static void receive(void *self, pool_worker *w, pool_message *reply)
{
    job *j = self;
    (void)w;
    json_decref(j->result);
    j->result = json_loadb(reply->texts[0].at, reply->texts[0].len, 0, NULL);
}

static void lose(void *self, pool_worker *w, const pool_loss *loss)
{
    job *j = self;
    (void)w;
    if (loss->hung)
        sim_text_format(&j->problem, "it takes more than %d s", SECONDS_MAX);
    else
        sim_text_format(&j->problem, "its process, which may use %d MiB, %s\n%s",
                        MEMORY_MIB_MAX, loss->reason, loss->output.at);
}

json_t *lsp_analyze_isolated(const lsp_document *document, const lsp_document *all)
{
    job j = {.document = document, .all = all};
    pool_run(&(pool_client){
        .self = &j, .limit_s = SECONDS_MAX, .work = work, .receive = receive, .lose = lose});
    if (!j.result) {
        sim_text message = sim_text_formatted(
            "this scenario was not checked: %s",
            j.problem.len ? j.problem.at : "the system lacks a process or memory");
        j.result = json_pack("{s[o]}", "diagnostics",
                             lsp_diagnostic(lsp_range(document, 1, 1, 1, LSP_LINE_END),
                                            LSP_WARNING, message.at));
        sim_text_free(&message);
    }
    sim_text_free(&j.problem);
    return j.result;
}
