/* disks.c - the commands that complete, delay, fail and tear the writes of a disk. */
#include "scenarios/lang/commands/commands.h"
#include "sim/fingerprint.h"

static bool parse_sync(lang_parser *p, lang_args *out)
{
    if (!lang_parse_targets(p, &out->nodes))
        return false;
    if (!lang_next_is_number(p))
        return lang_done_with_nodes(p);
    out->each = NULL;
    out->needs = SIM_NEEDS_ASYNC_WRITES;
    return lang_parse_number(p, "the number of writes", 1, SCENARIO_EXPANDED_MAX,
                             &out->number) &&
           lang_optional(p, p->at - 1) && lang_parse_done(p);
}

static bool run_sync_n(lang_run *r, const lang_args *a)
{
    for (sim_id id = 0; (id = sim_next(r->nodes, id));)
        if (!sim_disk_sync_n(r->t, id, a->number, &r->error))
            return false;
    return true;
}

enum { DISK_ERROR = SIM_DISK_SLOW + 1, DISK_ERRORS_MAX = 1000000 };

static bool parse_disk_error(lang_parser *p, lang_args *out)
{
    static const char *const kinds[] = {"write", "read", NULL};
    const lang_token *t = lang_need(p, "'write' or 'read'");
    uint32_t is_read;
    if (!t || !lang_choose(p, t, kinds, &is_read, NULL, "an error cannot be of a"))
        return false;
    out->amount = is_read;
    out->needs = SIM_NEEDS_STORAGE_ERRORS;
    out->number = 1;
    const uint32_t first = p->at;
    return (p->at == p->n ||
            lang_parse_number(p, "the number of errors", 1, DISK_ERRORS_MAX, &out->number)) &&
           lang_optional(p, first) && lang_parse_done(p);
}

static bool parse_disk(lang_parser *p, lang_args *out)
{
    static const char *const modes[] = {
        [SIM_DISK_OK] = "ok",     [SIM_DISK_FAIL] = "fail", [SIM_DISK_FULL] = "full",
        [SIM_DISK_SLOW] = "slow", [DISK_ERROR] = "error",   NULL,
    };
    if (!lang_parse_targets(p, &out->nodes))
        return false;
    const lang_token *t = lang_need(p, "what the disk does");
    uint32_t mode;
    if (!t || !lang_choose(p, t, modes, &mode, NULL, "a disk cannot be"))
        return false;
    out->mode = (uint8_t)mode;
    if (mode == DISK_ERROR)
        return parse_disk_error(p, out);
    if (mode == SIM_DISK_FAIL && (lang_next_is(p, "write") || lang_next_is(p, "read")))
        return lang_mistake(p, t, "did you mean 'error'?", "'fail' is for the whole disk");
    if (mode == SIM_DISK_OK)
        out->role = SCENARIO_ROLE_REPAIR;
    if (mode == SIM_DISK_SLOW)
        out->needs = SIM_NEEDS_ASYNC_WRITES;
    return (mode != SIM_DISK_SLOW || lang_parse_us(p, "the time", &out->us)) &&
           lang_parse_done(p);
}

static bool run_disk(lang_run *r, const lang_args *a)
{
    for (sim_id id = 0; (id = sim_next(r->nodes, id));) {
        if (a->mode != DISK_ERROR)
            sim_disk_set(r->t, id, (sim_disk_mode)a->mode, a->us);
        else if (!sim_disk_error(r->t, id, a->amount != 0, (uint32_t)a->number, &r->error))
            return false;
    }
    return true;
}

static void watch_disk(lang_run *r, const lang_args *a)
{
    if (a->mode == DISK_ERROR)
        lang_watch_disk_errors(r);
    else
        lang_watch_disk_mode(r, a);
}

static bool parse_torn(lang_parser *p, lang_args *out)
{
    return lang_need_word(p, "crash") && lang_parse_several(p, out);
}

static bool crash_torn(sim *t, sim_id node, sim_error *error)
{
    return sim_crash(t, node, true, error);
}

const scenario_command_info lang_disk_commands[] = {
    {.name = "sync",
     .forms = "sync NODES [N]",
     .summary = "Makes all pending writes durable, or the next N, even on a held disk.",
     .text = "A held disk stays held: later writes wait again. For a library with its own "
             "files, N counts syncs, so a `crash` after `sync n2 2` happens during the "
             "third. If there are fewer than N, the scenario fails.",
     .example = "cluster 3\n"
                "preset elected n1\n"
                "hold disk n2\n"
                "propose n1 \"add 1\"\n"
                "propose n1 \"add 2\"\n"
                "settle\n"
                "expect n2 last 3 durable 1\n"
                "sync n2 1\n"
                "expect n2 durable 2\n"
                "sync n2\n"
                "expect n2 durable 3\n",
     .guesses =
         LANG_GUESSES({"process-append-thread fsync persist flush-disk", "sync {...n1}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_REPAIR,
                              .parse = parse_sync,
                              .watch = lang_watch_sync,
                              .each = sim_disk_sync,
                              .run = run_sync_n,
                              .depends_on_engine = true}},
    {.name = "disk",
     .forms = "disk NODES fail\ndisk NODES full\ndisk NODES slow DURATION\n"
              "disk NODES error write [N]\ndisk NODES error read [N]\ndisk NODES ok",
     .summary = "Makes disks fail, fill up, slow down, return errors, or work again.",
     .text = "A node whose write fails reports the failure and stops, because it must never "
             "acknowledge data that it cannot store. A full disk fails when entries are "
             "appended. `slow` adds to the duration of every write while time runs, also "
             "to that of a `propose` before the wait. With "
             "`error`, the next N writes (one by default), or reads of the log or of a "
             "snapshot, return an error to the running library, and such a write stores "
             "nothing. A restart keeps the remaining errors, and `ok` ends them. "
             "This needs an "
             "engine with the capability `storage_errors`. The built-in Raft stops at a failed "
             "write, and reads only when it starts.",
     .example = "cluster 3\n"
                "preset elected n1\n"
                "disk n2 full\n"
                "propose n1 \"add 1\" as one\n"
                "settle\n"
                "expect n2 crashed\n"
                "expect one ok\n",
     .guesses = LANG_GUESSES(
         {"slow-disk disk-slow slow+disk delay+disk disk+slow disk+latency disk+delay "
          "slow+fsync",
          "disk {n1} slow {50ms}", NULL},
         {"disk-fail disk-failure fail-disk broken failing fails failure fail+disk break+disk",
          "disk {n1} *fail*", NULL},
         {"disk-error io-error eio storage-error write-error error errors error+disk "
          "fail-write storage+write disk+write",
          "disk {n1} error write", NULL},
         {"read-error fail-read storage+read disk+read", "disk {n1} error read", NULL},
         {"disk-full fill fill-disk enospc out-of-space", "disk {n1} *full*", NULL},
         {"fix-disk repair-disk heal+disk repair+disk fix+disk normal healthy",
          "disk {n1} *ok*", NULL}),
     .ops =
         &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                           .undo = "disk TARGET ok\nrestart TARGET",
                           .markers = LANG_MARKERS({"slow", SCENARIO_SLOWS_DISK, true},
                                                   {"error", SCENARIO_ORDERS_ERRORS, true}),
                           .disturbances = LANG_DISTURBANCES({.line = "disk {NODE} slow 20ms",
                                                              .words = "NODE has a slow disk",
                                                              .need = SIM_NEEDS_ASYNC_WRITES}),
                           .parse = parse_disk,
                           .run = run_disk,
                           .watch = watch_disk,
                           .depends_on_engine = true}},
    {.name = "torn",
     .forms = "torn crash NODES",
     .summary = "Crashes nodes in the middle of a write.",
     .text = "The disk is left with half an entry, from the oldest pending write, or from the "
             "last write if none is pending. At the restart, the node detects it by its "
             "checksum and truncates it.",
     .example = "cluster 3\n"
                "preset elected n1\n"
                "hold disk n2\n"
                "propose n1 \"add 1\"\n"
                "settle\n"
                "torn crash n2\n"
                "restart n2\n"
                "expect n2 last 1\n",
     .guesses = LANG_GUESSES(
         {"torn-write partial-write power-loss crash+torn", "torn crash {n1}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                              .undo = "restart TARGET\nrestart all",
                              .details = SIM_DETAIL_LAST_APPEND,
                              .parse = parse_torn,
                              .each = crash_torn,
                              .depends_on_engine = true}},
    {0},
};
