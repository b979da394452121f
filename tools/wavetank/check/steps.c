/* steps.c - the commands that trials give, each with the line of a scenario that repeats it. */
#include "tools/wavetank/check/trial.h"

#include <inttypes.h>
#include <string.h>

bool trial_record(trial *a, bool is_done, const char *format, ...)
{
    if (a->wrong.len) /* the scenario ends with the step that has shown it */
        return is_done;
    SIM_TEXT_FORMAT_REST(&a->script, format);
    sim_text_char(&a->script, '\n');
    return is_done;
}

uint64_t trial_name(trial *a, uint64_t request)
{
    if (request && !a->wrong.len) {
        a->script.len--; /* the end of the line */
        sim_text_format(&a->script, " as r%" PRIu64 "\n", request);
    }
    return request;
}

static bool crash(sim *t, sim_id id, sim_error *error)
{
    return sim_crash(t, id, false, error);
}

static bool restart(sim *t, sim_id id, sim_error *error)
{
    return sim_restart(t, id, false, error);
}

static bool fail_app(sim *t, sim_id id, sim_error *error)
{
    return sim_app_fail(t, id, true, error);
}

static bool isolate(sim *t, sim_id id, sim_error *error)
{
    (void)error;
    sim_isolate(t, sim_one(id));
    return true;
}

bool trial_do(trial *a, trial_verb verb, sim_id id)
{
    static const struct {
        const char *words;
        bool (*run)(sim *t, sim_id id, sim_error *error);
    } verbs[] = {
        [DO_TIMEOUT] = {"timeout", sim_timeout},
        [DO_HEARTBEAT] = {"heartbeat", sim_heartbeat},
        [DO_CAMPAIGN] = {"campaign", sim_campaign},
        [DO_STEP_DOWN] = {"step_down", sim_step_down},
        [DO_CRASH] = {"crash", crash},
        [DO_RESTART] = {"restart", restart},
        [DO_SHUTDOWN] = {"shutdown", sim_shutdown},
        [DO_BUSY] = {"busy", sim_busy},
        [DO_HOLD_DISK] = {"hold disk", sim_disk_hold},
        [DO_RELEASE_DISK] = {"release disk", sim_disk_release},
        [DO_FAIL_APP] = {"fail app", fail_app},
        [DO_ISOLATE] = {"isolate", isolate},
    };
    if (verb == DO_RESTART && sim_engine_cannot(a->engine, SIM_NEEDS_RESTART))
        return trial_give_up(a, "the engine has `restarts` in `cannot`");
    return trial_record(a, verbs[verb].run(a->t, id, &a->error), "%s n%d", verbs[verb].words,
                        id);
}

void trial_heal(trial *a)
{
    sim_heal(a->t);
    trial_record(a, true, "heal");
}

bool trial_advance(trial *a, sim_us by)
{
    const bool is_whole = by % 1000 == 0;
    return trial_record(a, sim_advance(a->t, by, &a->error), "advance %" PRIu64 "%s",
                        is_whole ? by / 1000 : by, is_whole ? "ms" : "us");
}

bool trial_deliver(trial *a, sim_id from, sim_id to)
{
    return trial_record(a, sim_deliver(a->t, &(sim_filter){.from = from, .to = to}, &a->error),
                        "deliver n%d -> n%d", from, to);
}

bool trial_deliver_all(trial *a)
{
    return trial_record(a, sim_settle(a->t, 0, NULL, NULL, &a->error), "settle");
}

uint64_t trial_submit(trial *a, sim_id to, const char *command)
{
    const uint64_t id = sim_propose(a->t, to, command, strlen(command), "it", &a->error);
    trial_record(a, id, "propose n%d \"%s\"", to, command);
    return trial_name(a, id);
}

uint64_t trial_snapshot(trial *a, sim_id id)
{
    const uint64_t request = sim_snapshot_now(a->t, id, "snapshot", &a->error);
    trial_record(a, request, "snapshot n%d", id);
    trial_name(a, request);
    /* The request waits for the library to apply the entries, which it may do on a timer. */
    for (int ms = 0; request && ms < 100 && sim_library_unapplied(a->t, id); ms += 10)
        trial_advance(a, 10000);
    return request;
}
