/* typed_conditions.c - what an expectation is about (see typed_fields.h).
 *
 * A "part" is a piece of a condition that decides it.  If `expect n1 up and n2 commit 5` fails
 * for n2, its only part has the subject "commit", is about "n2", wants "5", and has found that
 * it "differs".  The expectation's "actual" text is then "n2 commit 1". */
#include "sim/options.h"
#include "traces/model/typed_condition_texts.h"
#include "traces/model/typed_words.h"

#include <assert.h>
#include <string.h>

/* ---- parts ---- */

static const char *item(const char *const *list, uint32_t n, uint32_t i)
{
    return i < n ? list[i] : "";
}

void trace_parts_of(const trace *t, const trace_event *e, sim_arena *arena, trace_parts *out)
{
    const sim_event_data *as = e->as;
    assert(e->kind == SIM_EVENT_EXPECT || trace_verb(e) == SIM_VERB_ELECT ||
           trace_verb(e) == SIM_VERB_NEVER);
    out->n = 0;
    if (trace_verb(e) == SIM_VERB_ELECT) {
        trace_parts_add(out,
                        (sim_condition_part){"leader", trace_command_on(e), "", "differs"});
    } else if (e->kind == SIM_EVENT_COMMAND && as->command.verb) {
        const sim_condition_part *part = &as->command.awaited;
        trace_parts_add(out, (sim_condition_part){trace_or_empty(part->subject),
                                                  trace_or_empty(part->about),
                                                  trace_or_empty(part->wanted), "pending"});
    } else if (e->kind == SIM_EVENT_EXPECT && as->expect.subjects_n) {
        for (uint32_t i = 0; i < as->expect.subjects_n; i++)
            trace_parts_add(
                out, (sim_condition_part){as->expect.subjects[i],
                                          item(as->expect.about, as->expect.about_n, i),
                                          item(as->expect.wanted, as->expect.wanted_n, i),
                                          item(as->expect.found, as->expect.found_n, i)});
    } else {
        trace_parts_from_text(t, e, arena, out);
    }
}

bool trace_is_failed_converge(const trace_event *e)
{
    return e->kind == SIM_EVENT_EXPECT && word_is(e->as->expect.condition, "converge");
}

/* ---- nodes ---- */

/* The nodes of a name, of `all` or of `followers`. */
static sim_set nodes_of_word(const trace *t, const char *word, sim_id leader)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    if (word_is(word, "all"))
        return all;
    if (word_is(word, "followers"))
        return all & ~sim_one(leader);
    return word_as_node(t, word);
}

sim_set trace_condition_nodes(const trace *t, const trace_event *e, sim_id leader)
{
    sim_arena arena = {0};
    words word = words_of(&arena, e->as->expect.condition);
    sim_set named = 0;
    for (; **word && nodes_of_word(t, *word, leader); word++)
        named |= nodes_of_word(t, *word, leader);
    for (; **word; word++)
        if (word_is(*word, "and or")) /* then another clause may be the one that fails */
            named = 0;
    sim_arena_free(&arena);
    return named;
}

/* The nodes that selectors such as `leader` or `old` stand for.  A part names only the first of
 * them, but each clause of the actual value begins with them all. */
static sim_set selected_nodes(const trace *t, const trace_event *e, sim_arena *arena)
{
    trace_parts parts;
    trace_parts_of(t, e, arena, &parts);
    sim_set nodes = 0;
    for (uint32_t i = 0; i < parts.n; i++)
        if (parts.at[i].wish != TRACE_WANTS_EQUAL)
            nodes |= word_as_node(t, parts.at[i].about);
    if (!nodes)
        return 0;
    bool is_at_start = true; /* the clause has had only nodes so far */
    for (words word = words_of(arena, e->as->expect.actual); **word; word++) {
        const sim_set node = word_as_node(t, *word);
        if (word_is(*word, "and or"))
            is_at_start = true;
        else if (!node)
            is_at_start = false;
        else if (is_at_start)
            nodes |= node;
    }
    return nodes;
}

/* The nodes that the condition has by name, except in `leader other than n1`. */
static sim_set named_nodes(const trace *t, words condition)
{
    sim_set named = 0;
    bool is_excluded = false;
    for (words word = condition; **word; word++) {
        const sim_set node = word_as_node(t, *word);
        if (!is_excluded)
            named |= node;
        is_excluded = word_is(*word, "than") || (is_excluded && node);
    }
    return named;
}

sim_set trace_expectation_nodes(const trace *t, const trace_event *e)
{
    sim_arena arena = {0};
    words condition = words_of(&arena, e->as->expect.condition);
    bool has_selector = false;
    bool is_about_all = false;
    bool begins_clause = true;
    for (words word = condition; **word; word++) {
        if (begins_clause && word_is(*word, "all no"))
            is_about_all = true;
        if (begins_clause && !word_as_node(t, *word))
            has_selector = true;
        begins_clause = word_is(*word, "and or") || (begins_clause && word_is(*word, "not"));
    }
    sim_set nodes = named_nodes(t, condition);
    if (has_selector)
        nodes |= selected_nodes(t, e, &arena);
    sim_arena_free(&arena);
    return is_about_all ? 0 : nodes;
}

/* ---- numbers ---- */

/* The number after this phrase, as in "n3 first 6". */
static bool number_after(const char *text, const char *phrase, uint64_t *out)
{
    const size_t len = strlen(phrase);
    for (const char *at = text; (at = strstr(at, phrase)); at++)
        if (at > text && at[-1] == ' ' && at[len] == ' ')
            return sim_parse_u64(at + len + 1, strcspn(at + len + 1, " "), out);
    return false;
}

bool trace_compared_numbers(const trace_event *e, const char *phrase, uint64_t *wanted,
                            uint64_t *found)
{
    return e->kind == SIM_EVENT_EXPECT && e->as->expect.subjects_n == 1 &&
           number_after(e->as->expect.condition, phrase, wanted) &&
           number_after(e->as->expect.actual, phrase, found);
}
