/* typed_sentences.c - reads the sentences of a trace that no typed field stands for: notes, and
 * the reasons that nodes give (see typed_fields.h). */
#include "sim/options.h"
#include "traces/model/typed_fields.h"

#include <string.h>

bool trace_texts_are_equal(const trace_event *a, const trace_event *b)
{
    if (a->kind == SIM_EVENT_EXPECT)
        return strcmp(a->as->expect.condition, b->as->expect.condition) == 0;
    if (a->kind == SIM_EVENT_VIOLATION)
        return strcmp(a->as->violation.one, b->as->violation.one) == 0 &&
               strcmp(a->as->violation.other, b->as->violation.other) == 0;
    return strcmp(a->as->text.text, b->as->text.text) == 0;
}

bool trace_note_adds_error(const trace_event *note, const trace_event *other)
{
    const char *text = other->as->text.text;
    return note->node_id == other->node_id && note->kind == SIM_EVENT_NOTE &&
           sim_starts_with(note->as->text.text, text) &&
           note->as->text.text[strlen(text)] == ':';
}

/* ---- reasons ---- */

/* Only the built-in core has such reasons.  Other engines' words may mean anything. */
trace_objection trace_reason_objection(const char *why)
{
    static const struct {
        const char *words;
        trace_objection objection;
    } released[] = {
        {"it still hears a leader", TRACE_OBJECTION_LEADER},
        {"the leader lives, no election is wanted (thesis 4.2.3)", TRACE_OBJECTION_LEADER},
        {"its log is more up to date", TRACE_OBJECTION_LOG},
        {"it is in a later term", TRACE_OBJECTION_TERM},
        {"it has voted for itself", TRACE_OBJECTION_VOTE},
        {"it has voted for another candidate", TRACE_OBJECTION_VOTE},
    };
    for (size_t i = 0; i < sizeof released / sizeof *released; i++)
        if (strcmp(why, released[i].words) == 0)
            return released[i].objection;
    return TRACE_OBJECTION_UNKNOWN;
}

bool trace_reason_is_membership(const char *why)
{
    return strcmp(why, "the candidate is not a member") == 0;
}

bool trace_reason_is_ended_call(const char *why)
{
    return why && strstr(why, "call has") && strstr(why, "ended");
}

/* ---- times ---- */

/* The length of the quotation, the word or the single separator with which the text begins.  A
 * full stop after it is a piece of its own. */
static size_t length_of_piece(const char *text)
{
    const char *closing_quote = strchr("`\"'", *text) ? strchr(text + 1, *text) : NULL;
    if (closing_quote)
        return (size_t)(closing_quote + 1 - text);
    const size_t len = strcspn(text, " (),;:");
    if (len <= 1)
        return 1;
    return text[len - 1] == '.' ? len - 1 : len;
}

const char *trace_times_in_ms(const trace *t, sim_arena *arena, const char *sentence)
{
    sim_text text = {0};
    while (*sentence) {
        const size_t len = length_of_piece(sentence);
        const bool may_have_unit = strchr("snh", sentence[len - 1]); /* us, ms, s, min, h */
        sim_us us;
        if (!t->imported && may_have_unit && sim_parse_us(sentence, len, &us)) {
            sim_text_decimal(&text, us, 1000);
            sim_text_put(&text, " ms");
        } else {
            sim_text_add(&text, sentence, len);
        }
        sentence += len;
    }
    return sim_arena_keep(arena, &text);
}
