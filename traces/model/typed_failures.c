/* typed_failures.c - what a violation is about, and why a run has failed (see typed_fields.h).
 *
 * A violation states two "facts" that contradict each other, each as a sentence such as "n1
 * committed 3@2 (event 40)".  If it has a `rule`, it also has their indexes as fields.  An
 * older one has them only in these sentences. */
#include "traces/model/rules.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/typed_fields.h"

#include <stdio.h>
#include <string.h>

/* ---- violations ---- */

uint64_t trace_violation_seq(const trace_event *violation, int fact)
{
    if (violation->kind != SIM_EVENT_VIOLATION)
        return 0;
    return fact ? violation->as->violation.other_seq : violation->as->violation.one_seq;
}

/* The first index in a sentence: the 3 of "n1 committed 3@2" or "n1 applied up to index 3". */
static uint64_t index_in(const char *text)
{
    static const char index[] = "index";
    const size_t len = strlen(index);
    for (const char *blank = text; (blank = strchr(blank, ' ')); blank++) {
        uint64_t number = 0;
        const char *end = trace_parse_u64(blank + 1, &number);
        if (!end || !number)
            continue;
        const bool follows_word =
            (size_t)(blank - text) >= len && sim_starts_with(blank - len, index);
        if (*end == '@' || follows_word)
            return number;
    }
    return 0;
}

uint64_t trace_violation_index(const trace_event *violation, int fact)
{
    const sim_event_data *as = violation->as;
    if (as->violation.rule)
        return fact ? as->violation.other_index : as->violation.one_index;
    return index_in(fact ? as->violation.other : as->violation.one);
}

bool trace_violation_is_indirect(const trace_event *violation)
{
    const sim_event_data *as = violation->as;
    if (as->violation.rule)
        return as->violation.indirect;
    return strstr(as->violation.one, TRACE_INDIRECT) ||
           strstr(as->violation.other, TRACE_INDIRECT);
}

const char *trace_without_event(const char *text, sim_arena *arena)
{
    const char *event = NULL;
    for (const char *at = text; (at = strstr(at, " (event ")); at++)
        event = at;
    return event ? sim_arena_text(arena, text, (size_t)(event - text)) : text;
}

const char *trace_violation_assertion(const trace_event *violation)
{
    const char *quote = strchr(violation->as->violation.one, '"');
    return quote ? quote : "of an unknown name";
}

/* ---- the footer, whose `why` is like "line 7: n2 is down already" ---- */

const char *trace_failure_at_line(const trace *t, uint32_t line)
{
    char start[sizeof "line 4294967295: "];
    (void)snprintf(start, sizeof start, "line %u: ", line);
    return t->complete && sim_starts_with(t->footer.why, start) ? t->footer.why + strlen(start)
                                                                : NULL;
}

/* The footer's reason as a note on this line would begin, which is without the line's number.
 */
static const char *failure_as_in_note(const trace *t, uint32_t line)
{
    const char *why = t->footer.why;
    const char *colon = strstr(why, ": ");
    if (!line && colon &&
        sim_starts_with(why, "line ")) /* the events of a preset have no line */
        return colon + strlen(": ");
    const char *at_line = trace_failure_at_line(t, line);
    return at_line ? at_line : why;
}

const trace_event *trace_engine_failure(const trace *t)
{
    if (!t->complete || !*trace_or_empty(t->footer.why))
        return NULL;
    for (uint64_t i = t->events_n; i--;) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_COMMAND)
            break;
        /* The footer may have only the beginning of the note. */
        if (e->kind == SIM_EVENT_NOTE && e->node_id &&
            sim_starts_with(e->as->text.text, failure_as_in_note(t, e->line)))
            return e;
    }
    return NULL;
}
