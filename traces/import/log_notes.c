/* log_notes.c - see log_notes.h. */
#include "traces/import/log_notes.h"

#include <assert.h>
#include <stdio.h>

void log_note(event_writer *w, const log_fact *fact, const char *observed, const char *sentence)
{
    char text[LOG_SENTENCE_BYTES];
    (void)snprintf(text, sizeof text, "%s%s%s", sentence, *sentence && *fact->text ? ": " : "",
                   fact->text);
    w->cause = 0;
    event_begin(w, "note", fact->server);
    event_text(w, "text", text);
    event_text(w, "observed", observed);
    event_node(w, "peer", fact->peer);
}

void log_note_obstacle(event_writer *w, const log_fact *fact, const char *observed,
                       const char *sentence)
{
    log_note(w, fact, observed, sentence);
    const log_rule *topic =
        w->muted ? NULL : log_format_topic(w->import->result.format, fact->text, fact->quote);
    if (topic)
        event_text(w, "topic", topic->topic);
    if (topic && topic->suggests)
        event_text(w, "suggests", log_sign_name(topic->suggests));
    if (fact->kind == FACT_UNREACHABLE && fact->number)
        event_number(w, "for_us", fact->number);
}

void log_note_problem(event_writer *w, const log_fact *fact)
{
    assert(fact->kind == FACT_PROBLEM || fact->kind == FACT_TROUBLE);
    if (!fact->sharer) {
        log_note_obstacle(w, fact, "problem", "");
        return;
    }
    /* The note is about two members, and the server that lists them is its witness. */
    const log_fact shared = {.server = fact->sharer, .peer = fact->peer, .text = fact->text};
    log_note(w, &shared, "problem", "is listed with the same address as \1");
    event_text(w, "topic", "a shared address");
    event_text(w, "suggests", log_sign_name(SIM_SIGN_SHARED_ADDRESS));
}
