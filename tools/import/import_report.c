/* import_report.c - the report of `wavetank import` for people. */
#include "tools/import/import_summary.h"
#include "traces/import/key_table.h"
#include "traces/origin.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    LISTED_MAX = 20, /* leaderships; of more, only the first and the last are listed */
    LISTED_FIRST = 3,
    LISTED_LAST = 5,
    LONGEST_GAPS = 3,
    COMPLAINTS_MAX = 3,
    PROMPT_US = 100000, /* a leader that steps down so soon was neither paused nor cut off */
    SHIFT_SHOWN_US = 10000,
};

static void put_heading(const char *heading, bool colour, sim_text *out)
{
    sim_text_format(out, "\n%s%s%s\n", colour ? "\033[1m" : "", heading,
                    colour ? "\033[0m" : "");
}

static void put_duration(uint64_t us, sim_text *out)
{
    const uint64_t seconds = us / 1000000;
    if (seconds >= 3600)
        sim_text_format(out, "%" PRIu64 "h %" PRIu64 "min", seconds / 3600, seconds / 60 % 60);
    else if (seconds >= 60)
        sim_text_format(out, "%" PRIu64 "min %" PRIu64 "s", seconds / 60, seconds % 60);
    else
        sim_text_us(out, us < 1000 ? us : us - us % 1000);
}

static uint64_t wall_of(const trace_event *e)
{
    return e->origin ? e->origin->wall_us : 0;
}

/* Appends the words and a duration, no more exactly than the stamps give it. */
static void put_span(const import_summary *s, const char *words, uint64_t us, bool at_least,
                     sim_text *out)
{
    const bool coarse = s->result->whole_seconds;
    us = coarse ? (us + 500000) / 1000000 * 1000000 : us;
    sim_text_put(out, words);
    if (!us) {
        sim_text_put(out, coarse ? "less than 1s" : "less than 1ms");
        sim_text_put(out, at_least ? " after the loss was noticed" : "");
        return;
    }
    if (at_least || coarse)
        sim_text_put(out, at_least ? "at least " : "about ");
    put_duration(us, out);
}

static void put_citation(const trace *t, const trace_event *e, sim_text *out)
{
    sim_text_put(out, " (");
    trace_origin_text(t, e->origin, out);
    sim_text_put(out, ")\n");
}

static void put_overview(const import_summary *s, sim_text *out)
{
    const log_result *r = s->result;
    const trace_event *first = s->t->events, *last = first;
    for (const trace_event *e = first; e < s->t->events + s->t->events_n; e++) {
        first = wall_of(first) ? first : e;
        last = wall_of(e) > wall_of(last) ? e : last;
    }
    sim_text_format(out, "Read %" PRIu64 " line%s in %" PRIu32 " file%s as ", r->lines,
                    sim_plural(r->lines), r->files_n, sim_plural(r->files_n));
    trace_put_printable(r->format->name, out);
    sim_text_format(out, ": %" PRIu64 " used, %" PRIu64 " not understood", r->tally.used,
                    r->tally.not_understood);
    if (r->too_long)
        sim_text_format(out, ", %" PRIu64 " too long", r->too_long);
    sim_text_put(out, ".\nWrote ");
    trace_put_printable(s->path, out);
    sim_text_format(out, ": %" PRIu64 " event%s", s->t->events_n, sim_plural(s->t->events_n));
    if (wall_of(first) && wall_of(last)) {
        sim_text_put(out, " from ");
        trace_wall_text(s->t, wall_of(first), out);
        sim_text_put(out, " to ");
        trace_wall_text(s->t, wall_of(last), out);
    }
    sim_text_put(out, ".\n");
    if (r->recalled_n)
        sim_text_put(out, "Lines from before --since are cited with the time of --since.\n");
}

static void put_server(const log_server *server, sim_text *out)
{
    sim_text_format(out, "  %s", server->name);
    for (uint32_t i = 0; i < server->aliases_n; i++) {
        if (strcmp(server->aliases[i], server->name) == 0)
            continue;
        sim_text_put(out, " = ");
        trace_put_printable(server->aliases[i], out);
    }
    sim_text_put(out, server->file ? ", in " : ", known only from the logs of others");
    trace_put_printable(trace_or_empty(server->file), out);
    if (llabs(server->clock_shift_us) >= SHIFT_SHOWN_US) {
        sim_text_put(out, "; its clock seems to be ");
        put_duration((uint64_t)llabs(server->clock_shift_us), out);
        sim_text_put(out, server->clock_shift_us > 0 ? " behind" : " ahead");
    }
    sim_text_char(out, '\n');
}

static void put_leadership(const import_summary *s, const trace_leadership *l, sim_text *out)
{
    const trace *t = s->t;
    const trace_event *began = l->began, *last = &t->events[t->events_n - 1];
    const char *name = t->names[l->leader];
    const bool elected =
        began->kind == SIM_EVENT_ROLE && !l->indirect && !import_led_already(l);
    sim_text_format(out, "  %s %s leader of ", name, elected ? "became" : "was");
    if (l->term)
        sim_text_format(out, "term %" PRIu64, l->term);
    else
        sim_text_put(out, "an unknown term");
    if (l->indirect)
        sim_text_format(out, ", indirect: reported by %s",
                        trace_witness(began) ? t->names[trace_witness(began)] : began->node);
    put_citation(t, began, out);
    if (!l->ended && last->seq <= s->result->recalled_n) {
        sim_text_put(out, "    no line of this period shows a change\n");
        return;
    }
    if (!l->ended) {
        sim_text_put(out, "    still leads at the last Raft line");
        sim_text_put(out, s->result->logs_continue ? " before --until" : "");
        put_citation(t, last, out);
        return;
    }
    sim_text_put(out, "    ended");
    if (elected && wall_of(began))
        put_span(s, " after ", l->ended->at_us - began->at_us, false, out);
    sim_text_put(out, ": ");
    import_put_ending(t, l, out);
    put_citation(t, l->ended, out);
    const bool was_alive = l->resigned && l->resigned->kind != SIM_EVENT_RESTART &&
                           l->resigned->at_us - l->ended->at_us < PROMPT_US;
    if (import_ended_unseen(l) && l->last_seen && !was_alive) {
        sim_text_format(out, "    %s had logged nothing about Raft", name);
        if (wall_of(l->last_seen) && l->last_seen->seq > s->result->recalled_n)
            put_span(s, " for ", l->ended->at_us - l->last_seen->at_us, false, out);
        else
            sim_text_put(out, " since this line");
        put_citation(t, l->last_seen, out);
    }
    if (l->resigned && l->resigned > l->ended && !trace_witness(l->resigned)) {
        const char *verb = l->resigned->kind == SIM_EVENT_CRASH ? "stopped" : "stepped down";
        sim_text_format(out, "    %s %s later", name,
                        l->resigned->kind == SIM_EVENT_RESTART ? "restarted" : verb);
        put_citation(t, l->resigned, out);
    }
}

static void put_gap(const import_summary *s, const import_gap *gap, sim_text *out)
{
    sim_text_put(out, "  no leader");
    if (wall_of(gap->from) && (!gap->open || import_gap_us(gap)))
        put_span(s, " for ", import_gap_us(gap), gap->at_least, out);
    if (gap->open)
        sim_text_put(out, s->result->logs_continue ? " up to the last Raft line before --until"
                                                   : " until the logs end");
    put_citation(s->t, gap->from, out);
}

static void put_leaderships(const import_summary *s, bool all, sim_text *out)
{
    const size_t n = s->leaderships_n;
    const trace_event *section = s->t->events;
    if (!n)
        sim_text_put(out, "  These lines show no leader.\n");
    for (size_t i = 0, gap = 0; i <= n; i++) {
        const bool listed = all || n <= LISTED_MAX || i < LISTED_FIRST || i >= n - LISTED_LAST;
        for (; gap < s->gaps_n && s->gaps[gap].before == i; gap++)
            if (listed &&
                (!s->gaps[gap].from->section || i == n || s->gaps[gap].from < section))
                put_gap(s, &s->gaps[gap], out);
        if (!listed && i == LISTED_FIRST)
            sim_text_format(
                out, "  … %zu more; list them with --all, or select with --since and --until\n",
                n - LISTED_FIRST - LISTED_LAST);
        if (!listed || i == n)
            continue;
        const uint32_t number = s->leaderships[i].began->section;
        for (; section < s->t->events + s->t->events_n && section->section <= number; section++)
            if (section->kind == SIM_EVENT_SECTION && section->section == number)
                sim_text_format(out, "  [%s]\n", section->as->section.title);
        put_leadership(s, &s->leaderships[i], out);
    }
}

/* For a long list: how often a server led, and how those leaderships ended. */
static void put_counts(const import_summary *s, sim_id id, sim_text *out)
{
    static const char *const endings[] = {[TRACE_STILL_LEADS] = "still leads",
                                          [TRACE_STEPPED_DOWN] = "stepped down",
                                          [TRACE_SAW_NEWER_TERM] = "saw a higher term",
                                          [TRACE_STOPPED] = "stopped",
                                          [TRACE_RESTARTED] = "restarted",
                                          [TRACE_LOST_BY_FOLLOWERS] = "lost its followers",
                                          [TRACE_REPLACED] = "was replaced",
                                          [TRACE_CLUSTER_ENDED] = "led to the end"};
    key_table counts = {0};
    size_t total = 0;
    for (size_t i = 0; i < s->leaderships_n; i++) {
        const trace_leadership *l = &s->leaderships[i];
        if (l->leader != id)
            continue;
        const char *why = import_logged_reason(s->t, l);
        why = *why ? why : endings[l->reason];
        const uint32_t number = key_number(&counts, why, strlen(why));
        counts.at[number].value++;
        total++;
    }
    if (total)
        sim_text_format(out, "  server %s led %zu time%s:", s->t->names[id], total,
                        sim_plural(total));
    for (uint32_t i = 1; i <= counts.n; i++)
        sim_text_format(out, " %" PRIu32 "× %s%c", counts.at[i].value, counts.at[i].text,
                        i < counts.n ? ',' : '\n');
    key_table_free(&counts);
}

static bool is_longer(const import_gap *a, const import_gap *b)
{
    return import_gap_us(a) != import_gap_us(b) ? import_gap_us(a) > import_gap_us(b) : a < b;
}

static void put_longest_gaps(const import_summary *s, size_t n, sim_text *out)
{
    bool at_least = false;
    for (size_t i = 0; i < s->gaps_n; i++)
        at_least |= s->gaps[i].at_least;
    put_span(s, "  ", s->leaderless_us, at_least, out);
    sim_text_format(out, " in %zu periods. The longest:\n", s->gaps_n);
    for (const import_gap *previous = NULL; n; n--) {
        const import_gap *longest = NULL;
        for (const import_gap *gap = s->gaps; gap < s->gaps + s->gaps_n; gap++)
            if ((!previous || is_longer(previous, gap)) &&
                (!longest || is_longer(gap, longest)))
                longest = gap;
        if (longest)
            put_gap(s, previous = longest, out);
    }
}

/* With a leader there is no "Why it waits". Lists the latest obstacles since its election that
 * were not followed by a recovery, one for each pair of servers. */
static void put_complaints(const import_summary *s, bool colour, sim_text *out)
{
    const uint64_t since =
        s->leaderships_n ? s->leaderships[s->leaderships_n - 1].began->seq : 0;
    sim_set settled[SIM_NODES_MAX + 1] = {0}, restarted = 0;
    for (uint64_t seq = s->t->events_n, shown = 0; seq > since && shown < COMPLAINTS_MAX;
         seq--) {
        const trace_event *e = &s->t->events[seq - 1];
        restarted |= e->kind == SIM_EVENT_RESTART ? sim_one(e->node_id) : 0;
        if (e->kind != SIM_EVENT_NOTE || trace_observes(e, SIM_OBSERVED_LEADER) ||
            trace_observes(e, SIM_OBSERVED_NO_LEADER))
            continue;
        const sim_set about = sim_one(e->as->text.peer ? e->as->text.peer : e->node_id);
        const bool is_open = !((settled[e->node_id] | restarted) & about) &&
                             !trace_observes(e, SIM_OBSERVED_REACHABLE);
        settled[e->node_id] |= about;
        if (!is_open)
            continue;
        if (!shown++)
            put_heading("Latest complaints", colour, out);
        sim_text_format(out, "  %s: %s", e->node, e->as->text.text);
        put_citation(s->t, e, out);
    }
}

void import_put_samples(const log_result *result, bool colour, sim_text *out)
{
    const log_tally *tally = &result->tally;
    if (tally->samples_n)
        put_heading("Samples of Raft lines that were not understood", colour, out);
    for (const log_sample *sample = tally->samples; sample < tally->samples + tally->samples_n;
         sample++) {
        sim_text_put(out, "  ");
        trace_put_printable(sample->file, out);
        sim_text_format(out, ":%" PRIu64 ": ", sample->line);
        trace_put_printable(sample->text, out);
        sim_text_char(out, '\n');
    }
}

void import_put_warnings(const log_result *result, bool colour, sim_text *out)
{
    if (result->warnings_n)
        put_heading("Warnings", colour, out);
    for (uint32_t i = 0; i < result->warnings_n; i++) {
        sim_text_put(out, "  ");
        trace_put_printable(result->warnings[i], out);
        sim_text_char(out, '\n');
    }
}

void import_put_report(const import_summary *summary, bool all, bool colour, sim_text *out)
{
    const bool many = summary->leaderships_n > LISTED_MAX;
    put_overview(summary, out);
    put_heading("Servers", colour, out);
    for (uint32_t id = 1; id <= summary->result->servers_n; id++)
        put_server(&summary->result->servers[id], out);
    put_heading("Who led when", colour, out);
    put_leaderships(summary, all, out);
    if (many) {
        put_heading("In total", colour, out);
        sim_text_format(out, "  %zu leaderships\n", summary->leaderships_n);
        for (sim_id id = 1; id <= summary->result->servers_n; id++)
            put_counts(summary, id, out);
    }
    if (summary->gaps_n > 1 && summary->leaderless_us && wall_of(summary->gaps->from)) {
        put_heading("Time without a leader", colour, out);
        put_longest_gaps(summary, many ? LONGEST_GAPS : 1, out);
    }
    if (summary->why.lines_n)
        trace_waiting_print(&summary->why, colour, out);
    else
        put_complaints(summary, colour, out);
    import_put_samples(summary->result, colour, out);
    import_put_warnings(summary->result, colour, out);
    put_heading("What next", false, out);
    sim_text_put(out, "  ");
    import_put_command(summary, "render --timeline", out);
    sim_text_put(out, "\n  ");
    import_put_command(summary, "check", out);
    sim_text_char(out, '\n');
}
