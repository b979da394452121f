/* debugger_words.c - see debugger_words.h. */
#include "tools/wavetank/replay/debugger_words.h"
#include "sim/options.h"
#include "tools/wavetank/cli/cmd.h"

#include <inttypes.h>
#include <string.h>

size_t debugger_word_len(const char *text)
{
    return strcspn(text, " \t");
}

const char *debugger_next_word(const char *text)
{
    text += debugger_word_len(text);
    return text + strspn(text, " \t");
}

int debugger_choose(debugger *d, const char *kind, const char *word, size_t len,
                    const char *const *names, size_t n)
{
    const char *wanted = sim_arena_text(&d->arena, word, len);
    for (size_t i = 0; i < n; i++)
        if (strcmp(names[i], wanted) == 0)
            return (int)i;
    const char *near = sim_text_nearest(wanted, names, n);
    sim_text_format(&d->answer, "there is no %s '%s'\n  = ", kind, wanted);
    sim_text_put(&d->answer, cmd_hint_near(near, "choose from:"));
    for (size_t i = 0; !near && i < n; i++)
        sim_text_format(&d->answer, " %s", names[i]);
    sim_text_char(&d->answer, '\n');
    return -1;
}

int debugger_choose_node(debugger *d, const char *word, size_t len)
{
    return debugger_choose(d, "node", word, len, d->trace->header.nodes,
                           d->trace->header.nodes_n);
}

bool debugger_parse_count(debugger *d, const char *text, uint64_t *count)
{
    *count = 1;
    if (!*text || (sim_parse_u64(text, strlen(text), count) && *count))
        return true;
    sim_text_format(&d->answer, "'%s' is no count\n  = give a number from 1, or nothing\n",
                    text);
    return false;
}

bool debugger_parse_line(const char *text, uint64_t *line)
{
    const char *colon = strpbrk(text, " \t") ? NULL : strrchr(text, ':');
    text = colon ? colon + 1 : text;
    return sim_parse_u64(text, strlen(text), line);
}

bool debugger_parse_message(const char *text, uint64_t *id)
{
    if (sim_starts_with(text, "message "))
        text = debugger_next_word(text);
    else if (*text != '#')
        return false;
    text += *text == '#';
    return sim_parse_u64(text, strlen(text), id);
}

bool debugger_is_about_message(const trace_event *e, uint64_t id)
{
    return sim_event_is_message(e->kind) &&
           (e->as->message.id == id ||
            (e->kind == SIM_EVENT_DUPLICATE && e->as->message.copy == id));
}

bool debugger_check_message(debugger *d, uint64_t id)
{
    for (uint64_t i = 0; i < d->trace->events_n; i++)
        if (debugger_is_about_message(&d->trace->events[i], id))
            return true;
    sim_text_format(&d->answer, "this run has no message #%" PRIu64 "\n", id);
    return false;
}
