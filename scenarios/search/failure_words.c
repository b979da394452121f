/* failure_words.c - says in one clause what goes wrong at the end of a run (see outline.h). */
#include "scenarios/search/outline.h"
#include "sim/checker/rules.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

void search_name_failure(search_outline *out, const char *text)
{
    enum { SHOWN_BYTES = 130 };
    size_t len = 0;
    size_t clause_end = 0;
    bool printable = true;
    for (size_t left = strlen(text); left && printable && len < SHOWN_BYTES;) {
        const size_t more = sim_text_next(text + len, left, &printable);
        clause_end = !clause_end && text[len] == ';' ? len : clause_end;
        len += printable ? more : 0;
        left -= more;
    }
    const char *rest = text[len] && !clause_end ? "…" : "";
    len = text[len] && clause_end ? clause_end : len;
    assert(len + sizeof "…" <= sizeof out->failure);
    memcpy(out->failure, text, len);
    memcpy(out->failure + len, rest, strlen(rest) + 1);
    /* Most names of nodes end in a digit. */
    const size_t word = strcspn(out->failure, " ");
    out->begins_with_name = word && isdigit((unsigned char)out->failure[word - 1]);
}

void search_name_guilty_step(search_outline *out, const search_guilty_step *guilty)
{
    const size_t len = strcspn(out->failure, " ");
    static_assert(sizeof out->deed == sizeof guilty->deed, "it is copied whole");
    if (out->begins_with_name &&
        (len != strlen(guilty->node) || memcmp(out->failure, guilty->node, len) != 0))
        memcpy(out->deed, guilty->deed, sizeof out->deed);
}

void search_name_verdict(search_outline *out, const search_verdict *verdict)
{
    sim_text text = sim_text_of(verdict->result == VERDICT_UNMET ? "a command fails: " : "");
    sim_text_put(&text, verdict->hung ? "a call of the engine hangs" : verdict->message);
    search_name_failure(out, text.at);
    sim_text_free(&text);
}

void search_name_violation(search_outline *out, const sim *cluster, sim_id node,
                           const uint64_t index[2])
{
    const sim_violation_info *violation = sim_violation(cluster);
    const check_rule rule = check_rule_named(violation->rule);
    assert(rule < RULE_COUNT);
    const char *title = check_rules[rule].title;
    assert(*title);
    sim_text text = {0};
    for (const char *at = title; *at; at++) {
        if (*at != '%') {
            sim_text_char(&text, *at);
        } else if (*++at == 'i' || *at == 'j') {
            sim_text_u64(&text, index[*at == 'j']);
        } else if (*at == 'a') {
            sim_text_put(&text, violation->assertion);
        } else {
            assert(*at == 'n' || *at == 'o');
            const sim_id who = *at == 'n' ? node : violation->one_node;
            sim_text_put(&text, who ? sim_name(cluster, who) : "a node");
        }
    }
    search_name_failure(out, text.at);
    out->begins_with_name = node != 0 && title[0] == '%';
    sim_text_free(&text);
}
