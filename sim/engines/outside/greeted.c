/* greeted.c - keeps the process that has greeted for a worker (see greeted.h). */
#include "sim/engines/outside/greeted.h"

static struct {
    bool is_wanted, is_allowed;
    char *const *argv; /* of its program; NULL: this process cannot ask it any more */
    outside_child *child;
} kept;

static void end_child(void)
{
    if (kept.child)
        outside_child_end(kept.child);
    kept.child = NULL;
    kept.argv = NULL;
}

void outside_greeted_want(void)
{
    kept.is_wanted = true;
}

void outside_greeted_leave_to_worker(void)
{
    if (kept.argv)
        outside_child_close_input(kept.child);
    kept.argv = NULL;
}

void outside_greeted_end(void)
{
    end_child();
    kept.is_wanted = false;
}

void outside_greeted_allow(bool on)
{
    kept.is_allowed = on;
}

void outside_greeted_offer(char *const *argv, outside_child *c)
{
    end_child();
    kept.argv = argv;
    kept.child = c;
    /* In --engine-log, a greeting marks where the calls of a new process begin. */
    if (!kept.is_wanted || outside_has_log())
        end_child();
}

outside_child *outside_greeted_take(char *const *argv)
{
    if (!kept.is_allowed || kept.argv != argv)
        return NULL;
    outside_child *c = kept.child;
    kept.child = NULL;
    kept.argv = NULL;
    return outside_child_adopt(c);
}
