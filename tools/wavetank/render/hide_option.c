/* hide_option.c - see hide_option.h. */
#include "tools/wavetank/render/hide_option.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/replay/message_filter.h"

#include <stdlib.h>
#include <string.h>

#define HINT "for example: --hide heartbeats, --hide 'n1 <-> n3', --hide RequestVoteReply"

/* The trace is the caller's to change, although its events are constant for its readers. */
static sim_event_data *data_of(const trace_event *e)
{
    return (sim_event_data *)e->as;
}

/* ---- logs, time, appends, commits and heartbeats ----------------------------------------- */

enum { LOGS, TIME, APPENDS, COMMITS, HEARTBEATS, PARTS };
static const char *const part_words[PARTS] = {"logs", "time", "appends", "commits",
                                              "heartbeats"};

/* False: a word is none of them. */
static bool read_parts(const char *words, bool parts[PARTS])
{
    for (size_t len = 0; *(words += strspn(words, " ,")); words += len) {
        len = strcspn(words, " ,");
        int part = 0;
        while (part < PARTS &&
               (strlen(part_words[part]) != len || strncmp(words, part_words[part], len) != 0))
            part++;
        if (part == PARTS)
            return false;
        parts[part] = true;
    }
    return true;
}

static void hide_parts(const bool parts[PARTS], trace *t, trace_picture_options *picture)
{
    picture->hides_logs |= parts[LOGS];
    picture->hides_time |= parts[TIME];
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_APPEND && parts[APPENDS])
            data_of(e)->append.hidden = true;
        if (e->kind == SIM_EVENT_COMMIT && parts[COMMITS])
            data_of(e)->range.hidden = true;
    }
}

/* ---- filters of messages ----------------------------------------------------------------- */

/* False: `error` says what is wrong with the filter. */
static bool hide_messages(const char *filter, trace *t, uint64_t *matches, sim_text *error)
{
    branches unchanged = {.original = t};
    bool *selected = message_filter_select(&unchanged, filter, SIM_EVENT_SEND, error);
    const bool good = selected != NULL;
    for (const trace_event *e = t->events; good && e < t->events + t->events_n; e++) {
        if (selected[e->seq]) {
            data_of(e)->message.hidden = true;
            ++*matches;
        }
    }
    free(selected);
    branches_free(&unchanged);
    return good;
}

bool hide_option_apply(const char *what, trace *t, const char *path,
                       trace_picture_options *picture)
{
    if (!what[strspn(what, " ,")]) {
        cmd_mistake(HINT, "render: --hide needs what to hide");
        return false;
    }
    bool parts[PARTS] = {0};
    uint64_t matches = 0;
    if (read_parts(what, parts)) {
        hide_parts(parts, t, picture);
        return !parts[HEARTBEATS] || hide_messages("heartbeats", t, &matches, NULL);
    }
    sim_text error = sim_text_of("");
    const bool good = hide_messages(what, t, &matches, &error);
    const char *near = sim_text_nearest(what, part_words, PARTS);
    if (!good)
        cmd_mistake(cmd_hint_near(near, HINT), "render: --hide: %.*s",
                    (int)strcspn(error.at, "\n"), error.at);
    else if (!matches)
        cmd_message("%s: --hide '%s' matches no message", path, what);
    sim_text_free(&error);
    return good;
}
