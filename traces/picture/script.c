/* script.c - see script.h. */
#include "traces/picture/script.h"

#include "traces/model/typed_fields.h"

const char *script_words(sim_arena *a, const trace_event *e)
{
    const char *text = e->as->text.text, *nodes = trace_let_choice(e);
    /* The margin is narrow, and the stop's own label names the place. */
    if (trace_verb(e) == SIM_VERB_PREEMPT)
        return words_join(a, "preempt ", trace_command_on(e), " …", NULL);
    return *nodes ? words_join(a, text, " (", nodes, ")", NULL) : text;
}

bool script_is_same(const trace_event *a, const trace_event *b)
{
    return a->kind == b->kind && trace_texts_are_equal(a, b) &&
           strcmp(trace_let_choice(a), trace_let_choice(b)) == 0;
}

/* The length of the first word. A quotation is one word. */
static size_t word_bytes(const char *text)
{
    const char *quote = *text == '"' ? strchr(text + 1, '"') : NULL;
    const size_t quoted = quote ? (size_t)(quote - text) : 0;
    return quoted + strcspn(text + quoted, " ");
}

static const char *varying_words(sim_arena *a, const char *first, const char *last)
{
    const char *words = "", *one = first, *other = last;
    while (*one && *other) {
        const size_t bytes = word_bytes(one), other_bytes = word_bytes(other);
        const bool same = bytes == other_bytes && memcmp(one, other, bytes) == 0;
        words = words_join(a, words, *words ? " " : "", sim_arena_text(a, one, bytes),
                           same ? NULL : " … ", sim_arena_text(a, other, other_bytes), NULL);
        one += bytes + strspn(one + bytes, " ");
        other += other_bytes + strspn(other + other_bytes, " ");
    }
    return *one || *other ? words_join(a, first, " … ", last, NULL) : words;
}

const char *script_line_words(sim_arena *a, const script_line *line)
{
    const char *words = script_words(a, line->e);
    if (line->variant)
        words = varying_words(a, words, script_words(a, line->variant));
    return line->count > 1 ? words_join(a, words_number(a, line->count), "× ", words, NULL)
                           : words;
}

bool script_is_setting(const trace_event *e)
{
    if (e->kind != SIM_EVENT_COMMAND)
        return false;
    const sim_verb verb = trace_verb(e);
    if (verb == SIM_VERB_SKEW || verb == SIM_VERB_DRIFT || verb == SIM_VERB_STEP_DOWN ||
        verb == SIM_VERB_CAMPAIGN)
        return true;
    return *trace_let_choice(e) || e->as->text.op || e->as->command.loss ||
           e->as->command.latency || e->as->command.options;
}
