/* threads.c - the commands that stop a thread of a library, and let it go on.
 *
 * Other commands that an engine cannot do are refused by the parser.  These are not, because
 * the built-in core has no threads either: `check` and an editor would call every such scenario
 * a mistake.  Instead, a run ends as not applicable before its first command. */
#include "scenarios/lang/commands/commands.h"

/* A pick goes to the engine as a JSON number, which is exact up to here in every language. */
#define PICK_MAX ((UINT64_C(1) << 53) - 1)

static bool parse_part(lang_parser *p, const char *word, const char *what, const char **out)
{
    if (!lang_need_word(p, word))
        return false;
    const lang_token *token = lang_peek(p);
    return lang_parse_text(p, what, out, NULL) &&
           (**out || lang_mistake(p, token, lang_hint_forms(p), "%s is empty", what));
}

static bool parse_place(lang_parser *p, sim_place *at)
{
    if (lang_take_if(p, "pick"))
        return lang_parse_number(p, "a number", 0, PICK_MAX, &at->pick);
    if (!parse_part(p, "at", "the place", &at->place))
        return false;
    return !lang_peek(p) || (parse_part(p, "in", "the function", &at->function) &&
                             parse_part(p, "before", "the statement", &at->statement));
}

static bool parse_preempt(lang_parser *p, lang_args *out)
{
    sim_place *at = sim_arena_take(p->arena, sizeof *at);
    out->own = at;
    return lang_parse_node(p, &out->nodes) && lang_part(p, SCENARIO_PART_TARGET, 1, 0) &&
           parse_place(p, at) && lang_parse_done(p);
}

const lang_step *lang_first_thread_step(const scenario *s)
{
    for (const lang_step *step = s->steps; step && step < s->steps + s->steps_n; step++)
        if (step->what->ops->classes & SCENARIO_STEERS_THREADS)
            return step;
    return NULL;
}

/* ---- stops that never came --------------------------------------------------------- */

/* `at`: the step's place in sim_preemptions().  No text: a thread has stopped there. */
static lang_miss describe_miss(lang_run *r, const lang_step *step, size_t at, sim_arena *arena)
{
    size_t n;
    const sim_preemption *p = &sim_preemptions(r->t, &n)[at];
    const sim_place *place = step->args->own;
    if (p->state == SIM_PREEMPTION_NO_PLACE)
        return (lang_miss){lang_format(arena, "there is no such place: %s", p->why),
                           place->statement
                               ? "nothing is stopped; a fix may have removed that statement"
                               : "nothing is stopped"};
    if (p->state != SIM_PREEMPTION_MISSED && p->state != SIM_PREEMPTION_ARMED)
        return (lang_miss){0};
    /* An engine does not report the threads that pass a place. */
    return (lang_miss){
        lang_format(arena, "no thread of %s stopped at %s", lang_name(r, p->node),
                    place->place),
        "none got there, or only when it could not stop, as while it held a lock"};
}

static lang_progress review_stop(lang_run *r, lang_watch *w)
{
    size_t n;
    const sim_preemption_state state = sim_preemptions(r->t, &n)[w->mark].state;
    if (state == SIM_PREEMPTION_ARMED)
        return LANG_NOT_YET;
    return state == SIM_PREEMPTION_STOPPED || state == SIM_PREEMPTION_ENDED ? LANG_ACTED
                                                                            : LANG_OVER;
}

static lang_miss explain_stop(lang_run *r, const lang_watch *w)
{
    return describe_miss(r, w->step, (size_t)w->mark, &r->out->arena);
}

static bool run_preempt(lang_run *r, const lang_args *a)
{
    static const lang_effect stop = {.review = review_stop, .explain = explain_stop};
    const sim_place *at = a->own;
    size_t before, after;
    sim_preemptions(r->t, &before);
    const bool done = sim_preempt(r->t, r->node, at, &r->error);
    const sim_preemption *all = sim_preemptions(r->t, &after);
    if (after == before || !at->place) /* most picks of a random run are never reached */
        return done;
    lang_preemption *asked = sim_arena_take(sim_memory(r->t), sizeof *asked);
    *asked = (lang_preemption){.step = r->step, .at = before};
    *(r->last_preemption ? &r->last_preemption->next : &r->preemptions) = asked;
    r->last_preemption = asked;
    if (all[before].state == SIM_PREEMPTION_NO_PLACE)
        lang_note_wrong_line(r, NULL, SCENARIO_IDLE_WRONG,
                             describe_miss(r, r->step, before, sim_memory(r->t)));
    else
        lang_watch_effect(r, (lang_watch){.effect = &stop, .mark = before});
    return done;
}

/* Under `tolerant`, or if the run has ended early, where a missed stop may be the reason. */
void lang_warn_of_places(lang_run *r)
{
    if (r->out->has_missed_fault)
        return;
    size_t n;
    const sim_preemption *all = sim_preemptions(r->t, &n);
    for (const lang_preemption *asked = r->preemptions; asked; asked = asked->next) {
        const lang_miss miss = describe_miss(r, asked->step, asked->at, &r->out->arena);
        if (!miss.text)
            continue;
        if (all[asked->at].state == SIM_PREEMPTION_NO_PLACE)
            r->out->missing_place = miss.text;
        lang_warn_in_runs(&r->out->warnings,
                          lang_place_of(asked->step->line, asked->step->frame), miss.hint,
                          miss.text);
    }
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_thread_commands[] = {
    {.name = "preempt",
     .forms = "preempt NODE at \"PLACE\"\n"
              "preempt NODE at \"PLACE\" in \"FUNCTION\" before \"STATEMENT\"\n"
              "preempt NODE pick N",
     .summary = "Stops the next thread of a node that reaches a place in its library.",
     .text =
         "PLACE is a file and a line, such as \"raft.go:383\". The node's other threads go "
         "on, so it still handles messages and timers. Findings also name the function and "
         "the statement. File and line are then only hints, so the scenario still works "
         "after the library is edited. A place that does not exist or stops no thread fails "
         "the scenario. `pick` appears in random runs that are not yet shrunk: the engine uses "
         "its number to choose some places. Only an engine with threads can do this, such as "
         "a Go library on the goroutines package. On others, the scenario is not applicable.",
     .example = "cluster 3\n"
                "preempt n1 at \"raft.go:383\"\n"
                "timeout n1\n"
                "settle\n"
                "proceed n1\n",
     .guesses = LANG_GUESSES(
         {"breakpoint failpoint stop-thread", "preempt {n1} at {\"raft.go:383\"}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                              .undo = "proceed TARGET",
                              .classes = SCENARIO_STEERS_THREADS,
                              .markers = LANG_MARKERS({"pick", SCENARIO_PICKS_PLACE, true}),
                              .parse = parse_preempt,
                              .run = run_preempt,
                              .depends_on_engine = true}},
    {.name = "proceed",
     .forms = "proceed NODE",
     .summary = "Lets the stopped threads of a node go on, the oldest first.",
     .text =
         "It also cancels each `preempt` of the node whose place was not reached. It is no "
         "error if no thread is stopped. A crash ends a node's stopped threads, and "
         "`shutdown` lets them go on first. With the capability `concurrent_shutdown`, they "
         "go on after the library's shutdown has begun.",
     .example = "cluster 3\n"
                "preempt n1 at \"raft.go:383\"\n"
                "timeout n1\n"
                "settle\n"
                "proceed n1\n"
                "expect n1 leader\n",
     .guesses = LANG_GUESSES({"continue-thread resume-thread", "proceed {n1}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_REPAIR,
                              .classes = SCENARIO_STEERS_THREADS,
                              .parse = lang_parse_one,
                              .each = sim_proceed}},
    {0},
};
