/* crash_cause.c - reads assertions, exceptions and stack traces (see crash_cause.h). */
#include "scenarios/search/crash_cause.h"
#include "sim/base/stack_trace.h"
#include "sim/failure.h"
#include "sim/going_on.h"

#include <stdio.h>
#include <string.h>

enum { PLACE_BYTES = 96 };

/* ---- what happened ----------------------------------------------------------------------- */

/* Quoted text in an error is a value, such as the key of a KeyError, and varies like a number.
 */
static void blank_quoted_values(char *line)
{
    for (char *at = line; (at = strpbrk(at, "'\"")); at++) {
        char *end = at > line && strchr(" (=", at[-1]) ? strchr(at + 1, *at) : NULL;
        if (end)
            memset(at, ' ', (size_t)(end - at + 1));
    }
}

static void append_message(char *cause, char *message, bool has_place)
{
    if (has_place) /* without one, any word may be all that tells two bugs apart */
        blank_quoted_values(message);
    /* A C assertion begins with the names of the program and the file, which can change. */
    const char *assertion = strstr(message, "Assertion ");
    search_append_wording(cause, assertion ? assertion : message, "{[\n", NULL);
}

/* `has_place`: the cause already says where the crash happened. */
static void add_message(sim_stack *stack, bool has_place, search_verdict *verdict)
{
    if (!*stack->message)
        return;
    search_append_line(verdict->message, ": ");
    search_append_line(verdict->message, stack->message);
    append_message(verdict->cause, stack->message, has_place);
    if (*verdict->former_cause)
        append_message(verdict->former_cause, stack->last_words, has_place);
}

void search_add_crash_output(search_verdict *verdict, const char *output)
{
    sim_stack stack;
    sim_stack_read(output, false, &stack);
    add_message(&stack, false, verdict);
    sim_stack_free(&stack);
}

/* ---- where it happened ------------------------------------------------------------------- */

static const sim_frame *first_frame(const sim_stack *stack, size_t from, sim_frame_owner least)
{
    for (size_t i = from; i < stack->n; i++)
        if (stack->at[i].owner >= least && !stack->at[i].only_reports)
            return &stack->at[i];
    return NULL;
}

static void append_place(char *to, const char *before, const sim_frame *f)
{
    char place[PLACE_BYTES];
    (void)snprintf(place, sizeof place, "%s%s%.0u", sim_file_name(f->file), f->line ? ":" : "",
                   f->line);
    search_append_line(to, before);
    search_append_line(to, place);
}

/* Two bugs can fail in one standard function, or be passed on by one handler.  Release 0.6.0
 * took such a frame as the place. */
static void set_place(const sim_stack *stack, uint64_t inputs, search_verdict *verdict)
{
    const sim_frame *former = first_frame(stack, 0, SIM_FRAME_STANDARD);
    const sim_frame *place = first_frame(stack, stack->origin, SIM_FRAME_BINDING);
    if (!former)
        return;
    place = place ? place : former;
    verdict->site = (search_crash_site){.has_place = true, .inputs = inputs};
    char function[SEARCH_CAUSE_BYTES] = "";
    search_append_line(function, place->function);
    memcpy(verdict->site.function, function, sizeof verdict->site.function - 1);
    append_place(verdict->message, "", place);
    search_append_line(verdict->message, ": ");
    search_append_line(verdict->former_cause, verdict->cause);
    append_place(verdict->former_cause, " at ", former);
    append_place(verdict->cause, " at ", place);
}

/* Appends the words of a failure that has no stack trace.  If the protocol's reader has refused
 * an answer, its sentence says what is wrong.  The values that it quotes, such as a command,
 * vary from run to run, and so does the call.  If the engine has ended, the call may be all
 * that tells two bugs apart.  A cause is the same on either build. */
static void append_failure(char *cause, const char *text, const sim *cluster)
{
    const sim_failure_parts *f = sim_failure_parts_of(cluster);
    const bool is_refused = f->call && !f->has_ended && f->kind != SIM_FAILED_HUNG;
    sim_text words = {0};
    if (f->engine && f->kind != SIM_FAILED_DEADLOCK) {
        sim_text_format(&words, "the engine %s %.*s", f->engine, (int)f->what_len,
                        text + f->what_at);
        if (is_refused)
            blank_quoted_values(words.at);
        else if (f->node)
            sim_text_format(&words, f->call ? " call %s node" : " node", f->call);
    } else {
        sim_text_add(&words, text + f->what_at, f->engine ? f->what_len : strlen(text));
    }
    search_append_wording(cause, words.at, "{\n", cluster);
    sim_text_free(&words);
}

void search_describe_crash(const sim *cluster, uint64_t inputs, search_verdict *verdict)
{
    const char *text = sim_failure(cluster), *rest = text + strcspn(text, "\n");
    /* The stacks of a deadlock show several threads, none of which has failed.  So only the
     * engine's sentence tells two deadlocks apart. */
    if (sim_engine_deadlocked(cluster)) {
        search_begin_verdict(verdict, VERDICT_CRASH, "deadlock", "");
        search_append_line(verdict->message, text);
        append_failure(verdict->cause, text, cluster);
        return;
    }
    verdict->hung = sim_engine_hung(cluster);
    const char *kind = sim_violation_passed(cluster)     ? "cannot go on after the violation"
                       : sim_fails_after_waiver(cluster) ? SIM_CANNOT_GO_ON_AFTER_WAIVER
                       : verdict->hung                   ? "engine hang"
                                                         : "engine failure";
    search_begin_verdict(verdict, VERDICT_CRASH, kind, "");
    if (sim_fails_after_waiver(cluster))
        verdict->excuse = EXCUSE_WAIVER;
    sim_stack stack;
    sim_stack_read(rest, false, &stack);
    if (!verdict->hung) /* a loop is caught at another place in each run */
        set_place(&stack, inputs, verdict);
    if (!verdict->site.has_place)
        append_failure(verdict->cause, text, cluster);
    search_append_line(verdict->message, text);
    if (!verdict->hung)
        add_message(&stack, verdict->site.has_place, verdict);
    if (strcmp(verdict->former_cause, verdict->cause) == 0)
        *verdict->former_cause = '\0';
    sim_stack_free(&stack);
}

/* ---- comparing --------------------------------------------------------------------------- */

/* Returns where the ":LINE" or "+0xOFFSET" of a cause's place begins, or NULL. */
static const char *find_line_number(const char *cause)
{
    static const char opening[] = "engine failure: at ";
    const char *number =
        sim_starts_with(cause, opening) ? strchr(cause + strlen(opening), ':') : NULL;
    return number || !sim_starts_with(cause, opening) ? number : strstr(cause, "+0x");
}

bool search_differ_only_in_line(const char *cause, const char *other)
{
    const char *a = find_line_number(cause);
    const char *b = find_line_number(other);
    return a && b && a - cause == b - other && memcmp(cause, other, (size_t)(a - cause)) == 0 &&
           strcmp(a + strcspn(a, " "), b + strcspn(b, " ")) == 0;
}

bool search_functions_agree(const search_crash_site *a, const search_crash_site *b)
{
    return !*a->function || !*b->function || strcmp(a->function, b->function) == 0;
}
