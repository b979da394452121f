/* setup.c - the lines of the set-up that a run does not obey.
 *
 * Only the run can tell, because the command line may choose its engine and its options. */
#include "scenarios/lang/effects/effects.h"
#include "sim/disk_kind.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

static const lang_line *line_numbered(const scenario *s, uint32_t number)
{
    for (size_t i = 0; i < s->lines[0].n; i++)
        if (s->lines[0].at[i].number == number)
            return &s->lines[0].at[i];
    return NULL;
}

/* The line that sets the option for the cluster, or else for some node; or NULL. */
static const lang_line *option_line(const scenario *s, const char *name)
{
    for (uint32_t row = 0; sim_option_table[row].name; row++)
        if (s->option_at[row] && strcmp(sim_option_table[row].name, name) == 0)
            return line_numbered(s, s->option_at[row]);
    for (const lang_option_line *line = s->option_lines; line; line = line->next)
        if (strcmp(line->name, name) == 0)
            return line_numbered(s, line->trace_line);
    return NULL;
}

static void note_ignored_option(lang_run *r, const char *name, const char *why)
{
    const lang_line *line = option_line(r->s, name);
    if (line)
        lang_note_wrong_line(
            r, line, SCENARIO_IDLE_IGNORED,
            (lang_miss){lang_format(sim_memory(r->t), "the engine '%s' ignores %s, because %s",
                                    sim_engine_of(r->t)->name, name, why),
                        "remove this line to run the scenario without it"});
}

static bool delays_notifications(const lang_run *r)
{
    for (sim_id id = 1; id <= (sim_id)sim_nodes(r->t); id++)
        if (sim_node_options_of(r->t, id)->persisted_latency.high)
            return true;
    return false;
}

static void review_options(lang_run *r)
{
    const sim_options *o = sim_options_of(r->t);
    const sim_disk_kind disk = sim_disk_kind_in(r->t);
    if (o->keep_unsynced == SIM_ON && !disk.has_files)
        note_ignored_option(r, "keep_unsynced", "it keeps no files of its own");
    if (o->power_loss == SIM_ON && !disk.has_files)
        note_ignored_option(r, "power_loss", "it keeps no files of its own");
    if (disk.writes_at_once && delays_notifications(r))
        note_ignored_option(r, "persisted_latency", "its writes are synchronous");
    /* `with network messages tcp` and `--option network=messages` compare the two on purpose.
     */
    if (!o->reconnect_after || o->network == SIM_NETWORK_TCP)
        return;
    const lang_line *reconnect = option_line(r->s, "reconnect_after");
    const bool is_compared = r->s->config.options.network == SIM_NETWORK_TCP ||
                             (r->s->axes_n && option_line(r->s, "network"));
    if (is_compared)
        return;
    const lang_miss miss = {
        "the option reconnect_after has no effect without 'option network tcp'",
        "add: option network tcp"};
    if (reconnect)
        lang_note_wrong_line(r, reconnect, SCENARIO_IDLE_WRONG, miss);
    else /* `--option` may be meant for the other scenarios of the command */
        lang_warn_in_runs(&r->out->warnings, lang_place_of(r->s->setup_last, NULL), miss.hint,
                          miss.text);
}

static void review_engine(lang_run *r)
{
    const sim_engine *given = sim_engine_used(), *named = sim_engine_of(r->t);
    if (!r->s->engine_line || given == &sim_engine_native ||
        strcmp(given->name, named->name) == 0)
        return;
    lang_note_wrong_line(
        r, r->s->engine_line, SCENARIO_IDLE_IGNORED,
        (lang_miss){lang_format(sim_memory(r->t),
                                "the scenario is for the engine '%s', not '%s'", named->name,
                                given->name),
                    "remove this line to run it on any engine"});
}

static void review_terms(lang_run *r)
{
    const sim_config *c = &r->s->config;
    for (const sim_preset *p = c->presets; p < c->presets + c->presets_n; p++) {
        const uint64_t term = sim_view_of(r->t, p->node)->term;
        if (!p->term || term <= p->term)
            continue;
        assert(p->node);
        const char *node = lang_name(r, p->node);
        sim_arena *arena = sim_memory(r->t);
        lang_note_wrong_line(
            r, r->s->term_lines[p->node - 1], SCENARIO_IDLE_WRONG,
            (lang_miss){
                lang_format(arena,
                            "%s starts in term %" PRIu64 ", because a majority must have "
                            "elected the leader of the newest preset entry",
                            node, term),
                lang_format(arena, "write instead: preset term %s %" PRIu64, node, term)});
    }
}

void lang_review_setup(lang_run *r)
{
    if (!r->watches_effects)
        return;
    review_engine(r);
    review_options(r);
    review_terms(r);
}
