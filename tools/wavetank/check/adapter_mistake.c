/* adapter_mistake.c - see adapter_mistake.h. */
#include "tools/wavetank/check/adapter_mistake.h"
#include "scenarios/search/verdict.h"
#include "sim/builds.h"
#include "sim/engines/outside/audit.h"
#include "sim/engines/outside/outside.h"
#include "tools/wavetank/check/check_engine.h"
#include "tools/wavetank/io/worker_pool.h"
#include "tools/wavetank/load/lab_version.h"
#include "tools/wavetank/load/outside.h"

#include <stdio.h>

enum {
    PARAGRAPH_BYTES = 2048,
    /* A shrunk scenario has more only if it waits in vain, or if its messages circle. */
    SCRIPT_EVENTS_MAX = 5000,
};

typedef struct inquiry {
    const adapter_findings *findings;
    bool makes_trials;
    char paragraph[PARAGRAPH_BYTES];
} inquiry;

/* The adapter of a lab is Wavetank's, so all that it reports is the student's.  In a
 * mixed cluster, a faithful adapter reports nonsense when its build misreads the other's. */
static bool has_users_adapter(const sim_engine *engine)
{
    return engine && engine != &sim_engine_native && !sim_builds_of(engine) &&
           !(engine->version && lab_started_parts(engine->version));
}

static void put_advice(sim_text *out)
{
    sim_text_put(out, "Check that first, because it can cause what follows. If the adapter "
                      "reports faithfully, the library is at fault.\n\n");
}

void adapter_mistake_watch(const sim_engine *engine)
{
    if (has_users_adapter(engine))
        outside_audit_begin(engine);
}

void adapter_mistake_tell(bool is_finding, sim_text *out)
{
    if (is_finding)
        outside_audit_missing_declaration(out);
    if (outside_audit_end(is_finding, out))
        put_advice(out);
}

/* A hang is not repeated, because that would wait for the timeout again. */
void adapter_findings_add(adapter_findings *findings, const char *script, bool is_hang)
{
    findings->n++;
    findings->hangs |= is_hang;
    if (script && !is_hang && findings->scripts_n < ADAPTER_SCRIPTS_MAX)
        findings->scripts[findings->scripts_n++] = script;
}

static void repeat_scripts(const adapter_findings *findings, sim_text *out)
{
    outside_reuse(true);
    for (size_t i = 0; i < findings->scripts_n && !out->len; i++) {
        search_verdict verdict;
        adapter_mistake_watch(sim_engine_used());
        search_judge(
            &(search_trial){.text = findings->scripts[i], .events_max = SCRIPT_EVENTS_MAX},
            &verdict);
        const bool was_stopped = verdict.result == VERDICT_INVALID && verdict.events;
        adapter_mistake_tell(was_stopped || search_is_finding(verdict.result), out);
    }
    outside_reuse(false);
}

static void inquire(void *self)
{
    inquiry *q = self;
    const char *command = q->findings->command;
    sim_error ignored;
    const sim_engine *engine = command ? outside_use(command, &ignored) : sim_engine_used();
    if (!has_users_adapter(engine))
        return;
    sim_text text = {0};
    if (!q->makes_trials)
        repeat_scripts(q->findings, &text);
    else if (check_engine_contradiction(engine, &text))
        put_advice(&text);
    snprintf(q->paragraph, sizeof q->paragraph, "%s", text.len ? text.at : "");
    sim_text_free(&text);
}

/* If the engine ends the worker, the findings tell of that.  False: the time has run out. */
static bool inquire_in_worker(inquiry *q)
{
    pool_loss loss = {0};
    pool_describe_calls("checking", "the adapter");
    if (!cmd_interrupted)
        pool_call((pool_function){inquire, q, sizeof *q, .limit_s = q->findings->limit_s,
                                  .loads = true},
                  &loss);
    pool_describe_calls(NULL, NULL);
    sim_text_free(&loss.output);
    if (loss.over_limit)
        cmd_message("there was no time to check the adapter, which can cause findings too; "
                    "`wavetank check --engine` does that");
    return !loss.over_limit;
}

/* The trials come first, because they show a mistake in the plainest situation. */
void adapter_mistake_find(const adapter_findings *findings, sim_text *out)
{
    if (!findings->n || (!findings->command && !has_users_adapter(sim_engine_used())))
        return;
    inquiry q = {.findings = findings, .makes_trials = true};
    if (!findings->hangs && !inquire_in_worker(&q))
        return;
    q.makes_trials = false;
    if (!*q.paragraph && findings->scripts_n)
        inquire_in_worker(&q);
    sim_text_put(out, q.paragraph);
}
