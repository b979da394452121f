/* scenario_settings.c - finds the commands that gave a server its own option, and names the
 * options that no other sentence has cited. */
#include "traces/model/sites.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>

enum { OPTION_LINES_MAX = 3 }; /* that one sentence cites */

const char *wait_option(inquiry *q, trace_option_id option, sim_set nodes)
{
    assert(option < TRACE_OPTION_COUNT && !(nodes & ~q->all));
    const char *name = sim_option_table[option].name;
    const char *text = "";
    uint32_t cited = 0;
    for (sim_id first = 0; (first = sim_next(nodes, first));) {
        const trace_setting *setting = trace_model_setting(q->model, first, option);
        sim_set same = 0;
        for (sim_id id = 0; (id = sim_next(nodes, id));)
            if (trace_model_setting(q->model, id, option)->line == setting->line)
                same |= sim_one(id);
        nodes &= ~same;
        if (!setting->line)
            continue;
        if (cited++ == OPTION_LINES_MAX)
            return wait_format(q, "%s (and further lines)", text);
        const char *line = wait_line(q, setting->line);
        text = setting->nodes == q->all
                   ? wait_format(q, "%s (option %s, %s)", text, name, line)
                   : wait_format(q, "%s (%s of %s, %s)", text, name, wait_names(q, same), line);
    }
    return text;
}

static bool is_overridden(const inquiry *q, trace_option_id option)
{
    const char *name = sim_option_table[option].name;
    for (uint32_t i = 0; i < q->t->header.overrides_n; i++) {
        const char *setting = q->t->header.overrides[i];
        if (sim_starts_with(setting, name) && setting[strlen(name)] == '=')
            return true;
    }
    return false;
}

/* Whether a round trip of this length takes an election timeout, or half of the wait. */
static bool is_long(const inquiry *q, sim_id id, uint64_t us)
{
    return q->counts && q->counts->lasted_us &&
           (us >= trace_model_options(q->model, id)->election_timeout.low ||
            2 * us >= q->counts->lasted_us);
}

/* The same for an option that the user has set. */
static bool is_long_delay(const inquiry *q, sim_id id, trace_option_id option)
{
    if (!trace_model_setting(q->model, id, option)->line && !is_overridden(q, option))
        return false;
    const sim_options *o = trace_model_options(q->model, id);
    const uint64_t us = option == TRACE_OPTION_latency             ? 2 * o->latency.high
                        : option == TRACE_OPTION_disk_latency      ? o->disk_latency.high
                        : option == TRACE_OPTION_persisted_latency ? o->persisted_latency.high
                                                                   : 0;
    return is_long(q, id, us);
}

static bool is_poor(const inquiry *q, sim_id from, sim_id to)
{
    return trace_model_fault(q->model, TRACE_FAULT_LOSSY, from, to) ||
           trace_model_fault(q->model, TRACE_FAULT_OWN_LATENCY, from, to);
}

bool wait_is_slowed(const inquiry *q, sim_id a, sim_id b)
{
    const bool is_far =
        sim_distance_of(&q->t->sites, a, b) || sim_distance_of(&q->t->sites, b, a);
    const sim_us round_trip =
        trace_normal_latency(q->model, a, b).high + trace_normal_latency(q->model, b, a).high;
    return is_poor(q, a, b) || is_poor(q, b, a) ||
           (is_far ? is_long(q, a, round_trip) : is_long_delay(q, a, TRACE_OPTION_latency));
}

/* A trace has "400ms..400ms" for a range that was given as "400ms". */
static const char *value_words(const char *value)
{
    const char *dots = strstr(value, "..");
    const size_t len = dots ? (size_t)(dots - value) : 0;
    return dots && strlen(dots + 2) == len && strncmp(value, dots + 2, len) == 0 ? dots + 2
                                                                                 : value;
}

static void say_setting(inquiry *q, const trace_setting *s)
{
    const bool is_for_all = !s->command || s->nodes == q->all;
    wait_say(q, WAIT_SCRIPTED, "the option %s is %s%s (%s)", sim_option_table[s->option].name,
             value_words(s->value),
             is_for_all ? "" : wait_format(q, " for %s", wait_names(q, s->nodes)),
             s->line ? wait_line(q, s->line) : "from --option");
}

void wait_say_scripted_options(inquiry *q)
{
    const uint32_t end = q->sentences_n + OPTION_LINES_MAX;
    wait_drop_citations(q);
    for (trace_option_id option = 0; option < TRACE_OPTION_COUNT; option++) {
        for (sim_id id = 0; q->sentences_n < end && (id = sim_next(q->all, id));) {
            const trace_setting *s = trace_model_setting(q->model, id, option);
            if (s->value && is_long_delay(q, id, option) && !wait_has_cited_line(q, s->line))
                say_setting(q, s);
        }
    }
}
