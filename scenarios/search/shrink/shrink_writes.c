/* shrink_writes.c - makes the writes of a shrunk scenario plain, and adds one where that shows
 * the harm.
 *
 * A random run has writes such as `propose n1 "add 000017"`, and a reader should not wonder
 * whether that number matters. */
#include "scenarios/search/moves.h"
#include "scenarios/search/shrink/shrink_trials.h"
#include "scenarios/search/shrink/text_cost.h"

#include <stdio.h>
#include <string.h>

/* The write of a line, in its quotes; empty if it has none.  *word is its position. */
static scenario_span write_at(const shrinker *s, size_t at, uint32_t *word)
{
    const scenario_part *part = scenario_find_part(line_at(s, at), SCENARIO_PART_WRITE);
    *word = part ? part->first : 0;
    return scenario_words(line_at(s, at), *word, part ? part->end : 0);
}

/* Turns the `for` of a load into a `repeat` of one command.  A flat text has no other `for`. */
void shrink_simplify_load(shrinker *s)
{
    static const char variable[] = "$i";
    for (size_t at = s->best.setup_n; at + 1 < s->best.n; at++) {
        if (role_at(s, at) != SCENARIO_ROLE_LOOP || line_at(s, at)->head.number)
            continue;
        uint32_t word;
        const scenario_span write = write_at(s, at + 1, &word);
        const char *use = memmem(write.at, write.len, variable, strlen(variable));
        if (!use)
            continue;
        shrink_respell(s, at + 1, word, (scenario_span){use, strlen(variable)}, "1");
        scenario_editor plain = {0};
        scenario_editor_read(&plain, s->candidate.at);
        char head[SHRINK_LINE_BYTES];
        (void)snprintf(head, sizeof head, "repeat %d", SEARCH_LOAD_ROUNDS);
        sim_text_clear(&s->candidate);
        scenario_write_with_variant(&plain, &plain.lines[at], 0, plain.lines[at].words_n, head,
                                    &s->candidate);
        scenario_editor_free(&plain);
        shrink_adopt_below(s, s->cost + COST_COMMAND);
        return;
    }
}

/* The number of a write that the search has made, unless that is 1.  Else it is empty. */
static scenario_span amount_at(const shrinker *s, size_t at, uint32_t *word)
{
    static const char stem[] = "\"add ";
    const scenario_span write = write_at(s, at, word);
    if (!sim_starts_with(write.at, stem))
        return (scenario_span){0};
    const char *digits = write.at + strlen(stem);
    const size_t len = strspn(digits, "0123456789");
    const bool is_one = len == 1 && *digits == '1';
    return (scenario_span){digits, is_one ? 0 : len};
}

/* Whether each write of the form "add N" is "add 1" afterwards. */
static bool try_all_writes_as_one(shrinker *s)
{
    const char *copied = s->best.text;
    sim_text_clear(&s->candidate);
    for (size_t i = s->best.setup_n; i < s->best.n; i++) {
        uint32_t word;
        const scenario_span amount = amount_at(s, i, &word);
        if (!amount.len)
            continue;
        sim_text_format(&s->candidate, "%.*s1", (int)(amount.at - copied), copied);
        copied = amount.at + amount.len;
    }
    sim_text_put(&s->candidate, copied);
    return copied == s->best.text || shrink_try_same_cost(s);
}

static bool try_amount(shrinker *s, size_t at, unsigned amount)
{
    uint32_t word;
    const scenario_span old = amount_at(s, at, &word);
    char number[SHRINK_LINE_BYTES];
    (void)snprintf(number, sizeof number, "%u", amount);
    shrink_respell(s, at, word, old, number);
    return shrink_try_same_cost(s);
}

/* The search makes writes distinct, and some long.  Most findings need neither.  A write that
 * cannot be "add 1" is tried with the next small number. */
void shrink_simplify_writes(shrinker *s)
{
    if (s->job->keeps_titles || try_all_writes_as_one(s))
        return;
    unsigned next_distinct = 2;
    for (size_t i = s->best.setup_n; i < s->best.n; i++) {
        uint32_t word;
        if (!amount_at(s, i, &word).len || try_amount(s, i, 1))
            continue;
        try_amount(s, i, next_distinct);
        next_distinct++;
    }
}

/* The shortest stale read often misses only a no-op, so its answer is right by chance.  One
 * write makes it wrong. */
void shrink_add_missed_write(shrinker *s)
{
    static const char *const waits[] = {"", "settle\n"};
    if (!s->verdict.misses_no_write || s->job->keeps_titles ||
        s->best.n / 2 > SHRINK_SHORT_LINES)
        return;
    s->shows_harm = true;
    for (size_t wait = 0; wait < sizeof waits / sizeof *waits; wait++) {
        for (size_t at = s->best.n; at-- > s->best.setup_n;) {
            const search_line_fact *fact = search_line_fact_at(&s->outline.lines, at);
            if (!fact || !fact->leader || !count_nodes(s))
                continue;
            char lines[SHRINK_LINE_BYTES];
            (void)snprintf(lines, sizeof lines, "propose n%u \"add 1\"\n%s",
                           (unsigned)fact->leader, waits[wait]);
            shrink_splice(s, at, at, lines);
            if (!shrink_has_budget(s) || shrink_adopt_below(s, s->cost + COST_HIDDEN_HARM))
                return;
        }
    }
}
