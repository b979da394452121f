/* past_tense.c - puts a sentence into the past tense, for what has ended before the failure.
 *
 *     n1 is cut off from n2 (cut, line 4), and has not started an election.
 *     n1 was cut off from n2 (cut, line 4), and had not started an election.
 *
 * So each sentence is written once, in the present.  What stands in quotes or parentheses stays
 * as it is, because it may be the words of a user or an engine.  tests/claims/periods.py finds
 * a verb that the table lacks. */
#include "traces/waiting/inquiry.h"

/* The first that matches counts.  A word that is also a noun has a neighbor with it. */
static const struct verb {
    const char *present, *past; /* NULL: it holds at any time */
} verbs[] = {
    {"is the engine's reason", NULL},
    {"is `ok`, whatever the application answers", NULL},
    {"gives no vote while it knows a leader", NULL},
    {"is", "was"},
    {"are", "were"},
    {"has", "had"},
    {"have", "had"},
    {"does", "did"},
    {"do", "did"},
    {"can", "could"},
    {"cannot", "could not"},
    {"must", "had to"},
    {"acts", "acted"},
    {"answers", "answered"},
    {"asks", "asked"},
    {"come", "came"},
    {"count", "counted"},
    {"counts", "counted"},
    {"fail", "failed"},
    {"fails", "failed"},
    {"fires", "fired"},
    {"get", "got"},
    {"gets", "got"},
    {"hear", "heard"},
    {"hears", "heard"},
    {"ignore", "ignored"},
    {"ignores", "ignored"},
    {"know", "knew"},
    {"knows", "knew"},
    {"lacks", "lacked"},
    {"leads", "led"},
    {"loses", "lost"},
    {"needs", "needed"},
    {"reach", "reached"},
    {"reaches", "reached"},
    {"reconnects", "reconnected"},
    {"refuse", "refused"},
    {"refuses", "refused"},
    {"replaces", "replaced"},
    {"campaigns restart", "campaigns restarted"},
    {"retransmits", "retransmitted"},
    {"run, but", "ran, but"},
    {"runs", "ran"},
    {"start no", "started no"},
    {"starts", "started"},
    {"stays", "stayed"},
    {"take", "took"},
    {"takes", "took"},
    {"wait", "waited"},
    {"waits", "waited"},
};

/* The verb after one of these is an infinitive. */
static const char *const auxiliaries[] = {"not", "to", "can", "cannot", "must"};

static bool begins_with_words(const char *text, const char *words)
{
    return sim_starts_with(text, words) && strchr(" ,.:;" WAIT_AND, text[strlen(words)]);
}

static const struct verb *verb_at(const char *text)
{
    for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++)
        if (begins_with_words(text, verbs[i].present))
            return &verbs[i];
    return NULL;
}

static bool is_auxiliary(const char *word)
{
    for (size_t i = 0; i < sizeof auxiliaries / sizeof *auxiliaries; i++)
        if (begins_with_words(word, auxiliaries[i]))
            return true;
    return false;
}

/* The length of the word, the quotation or the parenthesis with which the text begins. */
static size_t unit_length(const char *text)
{
    const bool is_quotation = strchr("`'\"", *text) != NULL;
    size_t len = is_quotation || *text == '(' ? 1 : 0;
    while (is_quotation && text[len] &&
           !(text[len] == *text && strchr(" ,.:;)", text[len + 1])))
        len++;
    for (int depth = *text == '('; depth && text[len]; len++)
        depth += (text[len] == '(') - (text[len] == ')');
    return len + strcspn(text + len, " ");
}

const char *wait_in_past(inquiry *q, const char *text)
{
    sim_text out = {0};
    for (bool is_infinitive = false; *text;) {
        const bool is_name = trace_node_index(&q->t->header, text, strcspn(text, " ,.:;")) >= 0;
        const struct verb *verb = is_infinitive || is_name ? NULL : verb_at(text);
        const size_t len = verb ? strlen(verb->present) : unit_length(text);
        const size_t joint = strspn(text + len, " ,.:;");
        is_infinitive = is_auxiliary(text);
        if (verb && verb->past)
            sim_text_put(&out, verb->past);
        else
            sim_text_add(&out, text, len);
        sim_text_add(&out, text + len, joint);
        text += len + joint;
    }
    return sim_arena_keep(&q->arena, &out);
}
