/* typed_requests.c - what a request asks for, and what an entry is (see typed_fields.h).
 *
 * Both are mostly read from text.  A request has its `command`, such as "add n4 learner", and
 * an entry has its kind and its content, such as `command "add 1"`. */
#include "traces/model/typed_words.h"

#include <string.h>

/* ---- requests ---- */

sim_set trace_request_targets(const trace *t, const trace_event *request, sim_set voters)
{
    /* If a typed command has caused the request, that has its selectors resolved. */
    const trace_event *command = request->cause ? &t->events[request->cause - 1] : request;
    const bool is_typed = command->kind == SIM_EVENT_COMMAND && command->as->command.verb;
    sim_arena arena = {0};
    const char *verb;
    words arguments;
    if (is_typed) {
        verb = command->as->command.verb;
        arguments = words_of(&arena, trace_command_on(command));
    } else {
        words all = words_of(&arena, request->as->request.command);
        verb = all[0];
        arguments = all + 1;
    }
    sim_set named = 0;
    if (word_is(verb, "transfer add promote reconfigure")) {
        for (words word = arguments; **word; word++)
            named |= word_as_node(t, *word);
    }
    const sim_set asked = sim_one(request->node_id);
    if (named == asked && word_is(verb, "transfer")) /* without a target, any voter will do */
        named = voters;
    else if (word_is(verb, "reconfigure")) /* only its new voters have to catch up */
        named &= ~voters;
    sim_arena_free(&arena);
    return named & ~asked;
}

bool trace_request_change(const trace *t, const trace_event *request, sim_membership *members)
{
    sim_arena arena = {0};
    words all = words_of(&arena, request->as->request.command);
    const char *verb = all[0];
    sim_set named = 0;
    bool as_learners = word_is(verb, "demote");
    /* The nodes after the word `learners` stay what they are. */
    for (words word = all + 1; **word && !word_is(*word, "learners"); word++) {
        if (word_as_node(t, *word))
            named |= word_as_node(t, *word);
        else if (word_is(*word, "learner"))
            as_learners = true;
    }
    const bool is_change =
        named ? word_is(verb, "add remove promote demote reconfigure") : word_is(verb, "leave");
    if (is_change) {
        sim_set voters = word_is(verb, "reconfigure") ? 0 : members->voters & ~named;
        sim_set learners = members->learners & ~named;
        if (as_learners)
            learners |= named;
        else if (!word_is(verb, "remove"))
            voters |= named;
        *members = (sim_membership){.voters = voters, .learners = learners};
    }
    sim_arena_free(&arena);
    return is_change;
}

const char *trace_read_query(const char *command, size_t *bytes)
{
    static const char start[] = "read \"";
    const char *query = sim_starts_with(command, start) ? command + strlen(start) : NULL;
    const char *end = query ? strrchr(query, '"') : NULL;
    *bytes = end ? (size_t)(end - query) : strlen(command);
    return end ? query : command;
}

const char *trace_answer_words(const trace_event *response)
{
    const char *answer = trace_or_empty(response->as->request.answer);
    return *answer ? answer : sim_status_name(response->as->request.status);
}

/* ---- entries ---- */

sim_entry_kind trace_entry_kind(const char *kind_and_text)
{
    sim_entry_kind kind = 0;
    while (kind < SIM_ENTRY_KIND_COUNT &&
           !sim_starts_with(trace_or_empty(kind_and_text), sim_entry_kind_name(kind)))
        kind++;
    return kind;
}

bool trace_entry_is_command(const char *kind_and_text)
{
    return !sim_starts_with(kind_and_text, sim_entry_kind_name(SIM_ENTRY_NOOP)) &&
           !sim_starts_with(kind_and_text, sim_entry_kind_name(SIM_ENTRY_CONFIG));
}
