/* given_up.c - see given_up.h. */
#include "traces/text/given_up.h"
#include "traces/text/entry_words.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>

static void put_indexes(const char *verb, uint64_t after, uint64_t last, sim_text *out)
{
    sim_text_format(out, "%s %s %" PRIu64, verb, last == after + 1 ? "entry" : "entries",
                    after + 1);
    if (last != after + 1)
        sim_text_format(out, "..%" PRIu64, last);
}

void given_up_put_range(const sim_event_data *as, sim_text *out)
{
    const bool discards = as->loss.last > as->loss.kept;
    if (discards)
        put_indexes("gives up", as->loss.kept, as->loss.last, out);
    if (as->loss.regained > as->loss.kept)
        put_indexes(discards ? ", and brings back the earlier" : "brings back", as->loss.kept,
                    as->loss.regained, out);
    else if (!discards && as->loss.commands_n)
        sim_text_put(out, as->loss.commands_n == 1 ? "gives up an uncommitted copy"
                                                   : "gives up uncommitted copies");
    else if (!discards)
        sim_text_put(out, "gives up nothing");
}

const char *given_up_range(sim_arena *arena, const sim_event_data *as)
{
    sim_text text = {0};
    given_up_put_range(as, &text);
    return sim_arena_keep(arena, &text);
}

const char *given_up_writes(sim_arena *arena, const sim_event_data *as)
{
    const uint32_t n = as->loss.commands_n;
    char text[64];
    /* After "brings back", these writes would seem to be the ones that return. */
    (void)snprintf(text, sizeof text, "(%s%" PRIu32 " acknowledged write%s)",
                   as->loss.regained > as->loss.kept ? "at the cost of " : "", n,
                   sim_plural(n));
    return n ? sim_arena_string(arena, text) : "";
}

static void put_start(const sim_event *loss, const char *indent, const char *what,
                      sim_text *out)
{
    sim_text_format(out, "%s%s at %s %" PRIu64 ": ", indent, what,
                    loss->line ? "line" : "event", loss->line ? loss->line : loss->seq);
}

/* A recording may have lists of different lengths. */
static const char *item(const char *const *list, uint32_t n, uint32_t i)
{
    return i < n ? list[i] : "?";
}

void given_up_put(const sim_event *loss, uint32_t most, const char *indent, sim_text *out)
{
    assert(loss->kind == SIM_EVENT_LOSS);
    const sim_event_data *as = &loss->as;
    const uint32_t n = as->loss.commands_n;
    for (uint32_t i = 0; i < n && i < most; i++) {
        const char *entry = item(as->loss.entries, as->loss.entries_n, i);
        const char *request = item(as->loss.requests, as->loss.requests_n, i);
        const char *quote = isdigit((unsigned char)*request) ? "" : "'";
        put_start(loss, indent, "Given up", out);
        sim_text_put(out, "the acknowledged write ");
        entry_words_quote(as->loss.commands[i], strlen(as->loss.commands[i]), out);
        sim_text_put(out, " (");
        sim_text_plain(out, entry, strcspn(entry, "\n"));
        sim_text_format(out, ", request %s", quote);
        sim_text_plain(out, request, strcspn(request, "\n"));
        sim_text_format(out, "%s).\n", quote);
    }
    if (n > most) {
        put_start(loss, indent, "Given up", out);
        sim_text_format(out, "%" PRIu32 " more acknowledged write%s.\n", n - most,
                        sim_plural(n - most));
    }
    if (as->loss.regained > as->loss.kept) {
        put_start(loss, indent, "Brought back", out);
        sim_text_format(out, "what had been given up, as far as index %" PRIu64 ".\n",
                        as->loss.regained);
    }
}

void given_up_list_add(given_up_list *list, const sim_event *loss, sim_text *out)
{
    enum { SHOWN_MAX = 5 };
    if (list->shown >= SHOWN_MAX) {
        list->more += loss->as.loss.commands_n;
        return;
    }
    given_up_put(loss, SHOWN_MAX - list->shown, "  ", out);
    list->shown += loss->as.loss.commands_n + (loss->as.loss.regained > loss->as.loss.kept);
}

void given_up_list_end(const given_up_list *list, sim_text *out)
{
    if (list->more)
        sim_text_format(out, "  Given up later: %" PRIu64 " more acknowledged write%s.\n",
                        list->more, sim_plural(list->more));
}
