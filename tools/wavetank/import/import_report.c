/* import_report.c - the report of `wavetank import` for people.  import_put_report(), at the
 * end, lists its paragraphs.
 *
 * The longest is "Who led when": each leadership with its beginning and end, and between them
 * the "gaps", in which no leader is known (import_gaps.h).  Everywhere, `all` stands for --all,
 * which keeps long lists whole. */
#include "sim/base/key_table.h"
#include "tools/wavetank/import/import_answer.h"
#include "tools/wavetank/import/import_coincidences.h"
#include "tools/wavetank/import/import_text.h"
#include "tools/wavetank/import/import_unexplained.h"
#include "traces/model/phrases.h"
#include "traces/model/server_logs/origin.h"

#include <inttypes.h>
#include <stdlib.h>

enum {
    LISTED_MAX = 20, /* leaderships; of more, only the first and the last are listed */
    LISTED_FIRST = 3,
    LISTED_LAST = 5,
    PERIODS_MAX = 10, /* in a row; of more, too, only the first and the last are listed */
    PARTS_MAX = 4,    /* of one gap, in which servers followed no leader */
    LONGEST_PERIODS = 3,
    COUNTED_FROM = 3, /* ended leaderships, from which on their observations are counted */
    COMPLAINTS_MAX = 3,
    SHIFT_SHOWN_US = 10000,
};

static void put_overview(const import_summary *s, sim_text *out)
{
    const log_result *r = s->result;
    const trace_event *first = s->t->events, *last = first;
    for (const trace_event *e = first; e < s->t->events + s->t->events_n; e++) {
        if (!import_wall_us(first))
            first = e;
        if (import_wall_us(e) > import_wall_us(last))
            last = e;
    }
    sim_text_format(out, "Read %" PRIu64 " line%s in %" PRIu32 " file%s", r->lines,
                    sim_plural(r->lines), r->files_n, sim_plural(r->files_n));
    if (s->t->source_folder) {
        sim_text_put(out, " of ");
        trace_put_printable(s->t->source_folder, out);
    }
    sim_text_put(out, " as ");
    trace_put_printable(r->format->name, out);
    sim_text_format(out, ": %" PRIu64 " used, %" PRIu64 " not understood", r->tally.used,
                    r->tally.not_understood);
    if (r->too_long)
        sim_text_format(out, ", %" PRIu64 " too long", r->too_long);
    sim_text_put(out, s->path ? ".\nWrote " : ".\nThe recording could not be written");
    trace_put_printable(trace_or_empty(s->path), out);
    sim_text_format(out, ": %" PRIu64 " event%s", s->t->events_n, sim_plural(s->t->events_n));
    if (import_wall_us(first) && import_wall_us(last)) {
        sim_text_put(out, " from ");
        trace_wall_text(s->t, import_wall_us(first), out);
        sim_text_put(out, " to ");
        trace_wall_text(s->t, import_wall_us(last), out);
    }
    sim_text_put(out, ".\n");
    if (r->recalled_n)
        sim_text_put(out, "Lines from before --since are cited with the time of --since.\n");
}

static void put_server(const trace *t, const log_server *server, sim_text *out)
{
    sim_text_format(out, "  %s", server->name);
    for (uint32_t i = 0; i < server->aliases_n; i++) {
        if (strcmp(server->aliases[i], server->name) == 0)
            continue;
        sim_text_put(out, " = ");
        trace_put_printable(server->aliases[i], out);
    }
    sim_text_put(out, server->file ? ", in " : ", known only from the logs of others");
    trace_put_source(t, trace_or_empty(server->file), out);
    if (server->several_hosts)
        sim_text_put(out, "; in other groups, other servers have this ID");
    if (llabs(server->clock_shift_us) >= SHIFT_SHOWN_US) {
        sim_text_put(out, "; its clock seems to be ");
        trace_put_duration((uint64_t)llabs(server->clock_shift_us), out);
        sim_text_put(out, server->clock_shift_us > 0 ? " behind" : " ahead");
    }
    sim_text_char(out, '\n');
}

/* A list without entries has no heading. */
static void put_servers(const import_summary *s, const char *heading, bool may_be_other,
                        bool colour, sim_text *out)
{
    bool has_heading = false;
    for (uint32_t id = 1; id <= s->result->servers_n; id++) {
        if (s->result->servers[id].may_be_other != may_be_other)
            continue;
        if (!has_heading)
            trace_put_heading(heading, colour, out);
        has_heading = true;
        put_server(s->t, &s->result->servers[id], out);
    }
}

static void put_group(const import_summary *s, const log_group *group, sim_text *out)
{
    const char *end = import_group_end(s, group);
    sim_text_put(out, "  ");
    trace_put_printable(group->name, out);
    sim_text_format(out, ": %" PRIu64 " line%s", group->lines, sim_plural(group->lines));
    if (group->leader) {
        sim_text_format(out, ", %" PRIu64 " term%s with a leader; ", group->led_terms,
                        sim_plural(group->led_terms));
        trace_put_printable(group->leader, out);
        sim_text_format(out, " won term %" PRIu64, group->term);
    }
    sim_text_put(out, group->two_leaders ? "; two leaders in one term" : "");
    if (end && strcmp(end, "without_leader") == 0)
        sim_text_put(out, "; ends stuck");
    else if (end && strcmp(end, "leader_unknown") == 0)
        sim_text_put(out, "; ends with the leader unknown");
    sim_text_put(out, end ? "\n" : "; not in the recording\n");
}

/* A shortened list keeps the groups that need attention: those with two leaders or none, and
 * the first LISTED_MAX whose leader is unknown.  Other groups of the recording are listed only
 * while the list is shorter than that. */
static void put_groups(const import_summary *s, bool all, bool colour, sim_text *out)
{
    const log_result *r = s->result;
    const bool is_shortened = !all && r->groups_n > LISTED_MAX;
    uint32_t shown = 0, unrecorded = 0, unknown = 0;
    trace_put_heading("Raft groups", colour, out);
    for (const log_group *g = r->groups; g < r->groups + r->groups_n; g++) {
        const char *end = import_group_end(s, g);
        const bool is_unknown = end && strcmp(end, "leader_unknown") == 0;
        unknown += is_unknown;
        const bool needs_attention = g->two_leaders ||
                                     (end && strcmp(end, "without_leader") == 0) ||
                                     (is_unknown && unknown <= LISTED_MAX);
        const bool is_recorded = end != NULL;
        unrecorded += !is_recorded;
        const bool has_room = is_recorded && shown < LISTED_MAX;
        if (is_shortened && !needs_attention && !has_room)
            continue;
        shown++;
        put_group(s, g, out);
    }
    if (shown < r->groups_n)
        sim_text_format(out, "  … %" PRIu32 " more; list them with --all\n",
                        r->groups_n - shown);
    if (r->group_sections && unrecorded)
        sim_text_format(out,
                        "  A recording has at most %d servers, so %" PRIu32
                        " group%s checked only "
                        "for two leaders in one term.\n",
                        SIM_NODES_MAX, unrecorded, unrecorded == 1 ? " is" : "s are");
    if (r->group_sections)
        sim_text_put(out, "  Each group is judged separately. Select one with --group.\n");
}

static void put_note(const trace *t, const char *words, const trace_event *e, sim_text *out)
{
    sim_text_format(out, "%s%s: %s", words, e->node, e->as->text.text);
    import_put_citation(t, e, out);
}

/* Appends who followed no leader in a period, and for how long if `timed` is set. */
static void put_servers_without(const import_summary *s, const trace_period *p, bool timed,
                                sim_text *out)
{
    const sim_set always = p->without | p->always_without;
    const sim_set others = p->sometimes_without & ~always;
    trace_put_nodes(s->t, always, SIM_NODES_MAX, out);
    sim_text_put(out, " followed none");
    if (timed && import_wall_us(p->from))
        import_put_span(s, " for ", trace_period_us(p), /*at_least=*/false, out);
    if (others) {
        sim_text_put(out, ", as did ");
        trace_put_nodes(s->t, others, SIM_NODES_MAX, out);
        sim_text_put(out, " for part of that time");
    }
}

/* The periods of a gap in which some servers followed no leader. */
static void put_parts(const import_summary *s, const import_gap *gap, const char *indent,
                      bool all, sim_text *out)
{
    size_t n = 0;
    for (const trace_period *p = gap->first; p <= gap->last; p++) {
        if (!p->without || !import_gap_took_time(s, &(import_gap){.first = p, .last = p}))
            continue;
        n++;
        if (!all && n > PARTS_MAX)
            continue;
        sim_text_format(out, "%s  ", indent);
        put_servers_without(s, p, /*timed=*/true, out);
        import_put_citation(s->t, p->from, out);
    }
    if (!all && n > PARTS_MAX)
        sim_text_format(out, "%s  … %zu more; list them with --all\n", indent, n - PARTS_MAX);
}

/* has_details: with the obstacles that import_obstacles_of() finds for the gap. */
static void put_gap(const import_summary *s, const import_gap *gap, const char *indent,
                    bool all, bool has_details, sim_text *out)
{
    const trace_period *first = gap->first, *last = gap->last;
    const uint64_t us = import_gap_us(gap);
    /* If the first period fills the gap, its servers are named in the gap's own line. */
    const bool is_uniform = first == last || (us && trace_period_us(first) == us);
    sim_text_format(out, "%s%s", indent, first->proven ? "no leader" : "leader unknown");
    if (import_wall_us(first->from) && (!last->open || us))
        import_put_span(s, " for ", us, import_is_lower_bound(s, first), out);
    if (last->open)
        sim_text_put(out, s->result->logs_continue ? " up to the last Raft line before --until"
                                                   : " until the logs end");
    if (is_uniform && first->without) {
        sim_text_put(out, "; ");
        put_servers_without(s, first, /*timed=*/false, out);
    }
    import_put_citation(s->t, first->from, out);
    if (!is_uniform)
        put_parts(s, gap, indent, all, out);
    const trace_obstacles seen =
        has_details ? import_obstacles_of(s, first, last) : (trace_obstacles){0};
    for (uint32_t i = 0; i < seen.n; i++) {
        sim_text_put(out, indent);
        put_note(s->t, "  observed on ", seen.at[i], out);
    }
    if (last->growth) {
        sim_text_put(out, indent);
        put_note(s->t, "  afterwards, ", last->growth, out);
    }
    if (gap->led) {
        sim_text_format(out,
                        "%s  %s led within this time: %s names it as the leader that it lost",
                        indent, s->t->names[gap->led->leader], gap->led->began->node);
        import_put_citation(s->t, gap->led->began, out);
    }
}

static void put_gaps(const import_summary *s, import_gaps gaps, const char *indent, bool all,
                     sim_text *out)
{
    for (size_t i = 0; i < gaps.n; i++) {
        if (all || gaps.n <= PERIODS_MAX || i < LISTED_FIRST || i >= gaps.n - LISTED_LAST)
            put_gap(s, &gaps.at[i], indent, all, /*has_details=*/true, out);
        else if (i == LISTED_FIRST)
            sim_text_format(out, "%s… %zu more periods; list them with --all\n", indent,
                            gaps.n - LISTED_FIRST - LISTED_LAST);
    }
}

static void put_beginning(const trace *t, const trace_leadership *l, sim_text *out)
{
    const trace_event *began = l->began;
    sim_text_format(out, "  %s %s leader of ", t->names[l->leader],
                    trace_was_elected(l) ? "became" : "was");
    if (l->term)
        sim_text_format(out, "term %" PRIu64, l->term);
    else
        sim_text_put(out, "an unknown term");
    if (trace_observes(began, SIM_OBSERVED_HAD_LEADER))
        sim_text_put(out, " before this line");
    if (l->indirect)
        sim_text_format(out, ", indirect: reported by %s",
                        trace_witness(began) ? t->names[trace_witness(began)] : began->node);
    import_put_citation(t, began, out);
}

/* last: the last event of its cluster. */
static void put_open_end(const import_summary *s, const trace_leadership *l,
                         const trace_event *last, sim_text *out)
{
    if (last->seq <= s->result->recalled_n) {
        sim_text_put(out, "    no line of this period shows a change\n");
    } else if (trace_final_period(&s->history, last->section)) {
        sim_text_put(out,
                     "    no line shows its end; the last that shows it as leader is this one");
        import_put_citation(s->t, l->shown, out);
    } else {
        sim_text_put(out, "    still leads at the last Raft line");
        sim_text_put(out, s->result->logs_continue ? " before --until" : "");
        import_put_citation(s->t, last, out);
    }
}

static bool is_same_line(const trace_event *a, const trace_event *b)
{
    return strcmp(a->origin->source, b->origin->source) == 0;
}

/* What the leader logged after the line that is cited for its end. */
static void put_resignation(const trace *t, const trace_leadership *l, sim_text *out)
{
    const trace_event *e = l->resigned;
    const bool shuts_down = l->stopping && e->at_us - l->stopping->at_us <= TRACE_LEAD_UP_US;
    const char *why = e->kind == SIM_EVENT_ROLE ? trace_or_empty(e->as->role.why) : "";
    sim_text_format(out, "    %s ", t->names[l->leader]);
    if (e->kind == SIM_EVENT_RESTART || e->kind == SIM_EVENT_CRASH)
        sim_text_put(out, e->kind == SIM_EVENT_CRASH ? "stopped later" : "restarted later");
    else if (shuts_down)
        sim_text_format(out, "%s during its shutdown", *why ? why : "stepped down");
    else
        sim_text_put(out, "stepped down later");
    import_put_citation(t, e, out);
}

static void put_skipped_terms(const trace_leadership *l, sim_text *out)
{
    const bool is_one = l->first_skipped == l->last_skipped;
    sim_text_format(out, "    lines are missing for term%s %" PRIu64, is_one ? "" : "s",
                    l->first_skipped);
    if (!is_one)
        sim_text_format(out, " to %" PRIu64, l->last_skipped);
    sim_text_put(out, ", so it may have ended earlier\n");
}

/* If the leader may have failed before the logs show it, says since when it had been silent. */
static void put_silence(const import_summary *s, const trace_leadership *l, sim_text *out)
{
    /* A leader that steps down at once was neither paused nor cut off. */
    const bool was_alive = l->resigned && l->resigned->kind != SIM_EVENT_RESTART &&
                           l->resigned->at_us - l->ended->at_us < TRACE_PROMPT_US;
    if (!import_ended_unseen(l) || !l->last_seen || was_alive)
        return;
    sim_text_format(out, "    %s had logged nothing about Raft", s->t->names[l->leader]);
    if (import_wall_us(l->last_seen) && l->last_seen->seq > s->result->recalled_n)
        import_put_span(s, " for ", l->ended->at_us - l->last_seen->at_us, /*at_least=*/false,
                        out);
    else
        sim_text_put(out, " since this line");
    import_put_citation(s->t, l->last_seen, out);
}

/* Three events can describe an end.  Durations count up to l->ended, which may be in another
 * server's log.  `cited` is the line that is quoted: the same, or the beginning of a shutdown.
 * l->resigned is the leader's own step-down, stop or restart, which may come later. */
static void put_end(const import_summary *s, const trace_leadership *l, sim_text *out)
{
    const trace *t = s->t;
    if (!l->ended || (l->reason == TRACE_CLUSTER_ENDED && t->header.groups)) {
        put_open_end(s, l, l->ended ? l->ended : &t->events[t->events_n - 1], out);
        return;
    }
    const trace_event *cited = import_ending_event(l);
    sim_text_put(out, l->may_continue ? "    may have ended" : "    ended");
    if (trace_was_elected(l) && import_wall_us(l->began))
        import_put_span(
            s, l->reason == TRACE_RESTARTED || l->first_skipped ? " within " : " after ",
            l->ended->at_us - l->began->at_us, /*at_least=*/false, out);
    sim_text_put(out, ": ");
    import_put_ending(t, l, out);
    import_put_citation(t, cited, out);
    if (l->first_skipped)
        put_skipped_terms(l, out);
    import_put_cause(s, l, out);
    const import_coincidences near = import_coincidences_of(s, l);
    for (uint32_t i = 0; i < near.n; i++) {
        sim_text_put(out, "    coincidence: ");
        import_put_coincidence(s, l->ended, &near.at[i], out);
        sim_text_char(out, '\n');
    }
    const trace_obstacles seen = import_observations(s, l);
    for (uint32_t i = 0; i < seen.n; i++)
        if (!is_same_line(seen.at[i], cited))
            put_note(t, "    observed on ", seen.at[i], out);
    put_silence(s, l, out);
    if (l->resigned && l->resigned > cited && !trace_witness(l->resigned) &&
        !is_same_line(l->resigned, cited))
        put_resignation(t, l, out);
}

typedef struct listing { /* how far the list has come */
    const import_summary *s;
    bool all;
    import_gaps gaps;
    size_t gap;                 /* the next one to pass */
    const trace_event *section; /* the first event whose title is not printed yet */
} listing;

static void put_title(listing *c, const trace_event *e, sim_text *out)
{
    for (; c->section <= e; c->section++)
        if (c->section->kind == SIM_EVENT_SECTION && c->section->section == e->section)
            sim_text_format(out, "  [%s]\n", c->section->as->section.title);
}

/* The event at which a gap begins, or NULL after the last one. */
static const trace_event *gap_start(const listing *c, size_t i)
{
    return i < c->gaps.n ? c->gaps.at[i].first->from : NULL;
}

/* Passes the gaps that begin before an event (NULL: all), and prints them if `out` is set. */
static void pass_gaps(listing *c, const trace_event *before, const char *indent, sim_text *out)
{
    while (c->gap < c->gaps.n && (!before || gap_start(c, c->gap) < before)) {
        const size_t first = c->gap;
        while (c->gap < c->gaps.n && (!before || gap_start(c, c->gap) < before) &&
               gap_start(c, c->gap)->section == gap_start(c, first)->section)
            c->gap++;
        if (out) {
            put_title(c, gap_start(c, first), out);
            put_gaps(c->s, (import_gaps){c->gaps.at + first, c->gap - first}, indent, c->all,
                     out);
        }
    }
}

/* Prints the gaps after which a line shows the same leadership again. */
static void pass_interruptions(listing *c, const trace_leadership *l, sim_text *out)
{
    const import_gap *gaps = c->gaps.at;
    size_t end = c->gap;
    while (end < c->gaps.n && !gaps[end].last->open &&
           gaps[end].last->until->at_us <= l->shown->at_us && gap_start(c, end) < l->shown)
        end++;
    pass_gaps(c, gap_start(c, end), "    ", out);
}

static void put_leaderships(const import_summary *s, import_gaps gaps, bool all, sim_text *out)
{
    const size_t n = s->history.leaderships_n;
    listing c = {s, all, gaps, .section = s->t->events};
    if (!n)
        sim_text_put(out, "  These lines show no leader.\n");
    for (size_t i = 0; i < n; i++) {
        const trace_leadership *l = &s->history.leaderships[i];
        const bool listed = all || n <= LISTED_MAX || i < LISTED_FIRST || i >= n - LISTED_LAST;
        pass_gaps(&c, trace_leadership_place(s->t, l), "  ", listed ? out : NULL);
        if (!listed && i == LISTED_FIRST)
            sim_text_format(
                out, "  … %zu more; list them with --all, or select with --since and --until\n",
                n - LISTED_FIRST - LISTED_LAST);
        if (!listed)
            continue;
        put_title(&c, l->began, out);
        put_beginning(s->t, l, out);
        if (l->shown > l->began && (i + 1 == n || l->shown < l[1].began))
            pass_interruptions(&c, l, out);
        put_end(s, l, out);
    }
    pass_gaps(&c, NULL, "  ", out);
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
    sim_key_table counts = {0};
    size_t total = 0;
    for (size_t i = 0; i < s->history.leaderships_n; i++) {
        const trace_leadership *l = &s->history.leaderships[i];
        if (l->leader != id)
            continue;
        const char *why = import_logged_reason(s->t, l);
        if (!*why && l->may_continue)
            why = l->reason == TRACE_REPLACED ? "may have been replaced" : "lost a follower";
        if (!*why)
            why = endings[l->reason];
        const uint32_t number = sim_key_number(&counts, why, strlen(why));
        counts.at[number].value++;
        total++;
    }
    if (total)
        sim_text_format(out, "  server %s led %zu time%s:", s->t->names[id], total,
                        sim_plural(total));
    for (uint32_t i = 1; i <= counts.n; i++)
        sim_text_format(out, " %" PRIu32 "× %s%c", counts.at[i].value, counts.at[i].text,
                        i < counts.n ? ',' : '\n');
    sim_key_table_free(&counts);
}

static void put_topics(const import_summary *s, bool colour, sim_text *out)
{
    size_t ended = 0;
    for (size_t i = 0; i < s->history.leaderships_n; i++) {
        const trace_leadership *l = &s->history.leaderships[i];
        ended += l->ended && l->reason != TRACE_CLUSTER_ENDED;
    }
    if (!s->topics_n || ended < COUNTED_FROM)
        return;
    trace_put_heading("Observed before a leadership ended", colour, out);
    for (size_t i = 0; i < s->topics_n; i++)
        sim_text_format(out, "  %zu of %zu times: %s\n", s->topics[i].count, ended,
                        s->topics[i].name);
}

static bool is_longer(const import_gap *a, const import_gap *b)
{
    return import_gap_us(a) != import_gap_us(b) ? import_gap_us(a) > import_gap_us(b) : a < b;
}

static bool is_counted(const import_summary *s, const import_gap *gap, bool proven)
{
    return gap->first->proven == proven && import_wall_us(gap->first->from) &&
           import_gap_took_time(s, gap);
}

static void put_longest(const import_summary *s, import_gaps gaps, bool proven, size_t n,
                        sim_text *out)
{
    for (const import_gap *previous = NULL; n; n--) {
        const import_gap *longest = NULL;
        for (const import_gap *gap = gaps.at; gap < gaps.at + gaps.n; gap++)
            if (is_counted(s, gap, proven) && (!previous || is_longer(previous, gap)) &&
                (!longest || is_longer(gap, longest)))
                longest = gap;
        if (longest) {
            put_gap(s, longest, "  ", /*all=*/false, /*has_details=*/false, out);
            previous = longest;
        }
    }
}

static void put_total_time(const import_summary *s, import_gaps gaps, bool proven, bool colour,
                           sim_text *out)
{
    const trace_leader_history *h = &s->history;
    uint64_t total_us = 0;
    size_t n = 0;
    bool at_least = false;
    for (size_t i = 0; i < gaps.n; i++) {
        if (is_counted(s, &gaps.at[i], proven)) {
            n++;
            total_us += import_gap_us(&gaps.at[i]);
            at_least |= import_is_lower_bound(s, gaps.at[i].first);
        }
    }
    if (n < 2 || !total_us)
        return;
    trace_put_heading(proven ? "Time without a leader" : "Time with an unknown leader", colour,
                      out);
    import_put_span(s, "  ", total_us, at_least, out);
    sim_text_format(out, " in %zu periods%s. The longest:\n", n,
                    s->result->group_sections ? ", summed over the groups" : "");
    put_longest(s, gaps, proven, h->leaderships_n > LISTED_MAX ? LONGEST_PERIODS : 1, out);
}

/* What the periods rest on, and what would turn unknown ones into known ones. */
static void put_limits(const import_summary *s, sim_text *out)
{
    const trace_leader_history *h = &s->history;
    bool has_unknown = false;
    for (size_t i = 0; i < h->periods_n; i++)
        has_unknown |= !h->periods[i].proven;
    if (h->voters_assumed)
        sim_text_put(out,
                     "  No line gives the voters, so the named servers are taken as such.\n");
    if (!has_unknown || s->why.lines_n || s->result->group_sections)
        return;
    if (h->lacking_logs) {
        sim_text_format(out, "  Where the leader is unknown, the log%s of ",
                        sim_plural(sim_count(h->lacking_logs)));
        trace_put_nodes(s->t, h->lacking_logs, SIM_NODES_MAX, out);
        sim_text_put(out, h->voters ? "" : ", and of any other voter,");
        sim_text_put(out, " would show more.\n");
    } else if (sim_count(s->t->logged) == 1 && !h->voters) {
        sim_text_put(out, "  Where the leader is unknown, the logs of the other servers would "
                          "show more.\n");
    }
}

/* Without "Why it waits", lists the latest obstacles since the last election. */
static void put_complaints(const import_summary *s, bool colour, sim_text *out)
{
    const trace_obstacles open = import_latest_complaints(s);
    if (open.n)
        trace_put_heading("Latest complaints", colour, out);
    for (uint32_t i = open.n; i && open.n - i < COMPLAINTS_MAX; i--)
        put_note(s->t, "  ", open.at[i - 1], out);
}

static void put_further_unexplained(const import_summary *s, bool all, bool colour,
                                    sim_text *out)
{
    if (s->unexplained_n <= IMPORT_QUOTED_MAX)
        return;
    trace_put_heading("Further unexplained lines", colour, out);
    for (size_t i = IMPORT_QUOTED_MAX; all && i < s->unexplained_n; i++) {
        sim_text_put(out, "  ");
        import_put_unexplained(s, &s->unexplained[i], out);
    }
    const size_t n = s->unexplained_n - IMPORT_QUOTED_MAX;
    if (!all)
        sim_text_format(out, "  %zu more kind%s; list them with --all\n", n, sim_plural(n));
}

void import_put_samples(const log_result *result, const trace *t, bool colour, sim_text *out)
{
    const log_tally *tally = &result->tally;
    if (tally->samples_n)
        trace_put_heading("Samples of Raft lines that were not understood", colour, out);
    for (const log_sample *sample = tally->samples; sample < tally->samples + tally->samples_n;
         sample++) {
        sim_text_put(out, "  ");
        trace_put_source(t, sample->file, out);
        sim_text_format(out, ":%" PRIu64 ": ", sample->line);
        trace_put_printable(sample->text, out);
        sim_text_char(out, '\n');
    }
}

void import_put_warnings(const log_result *result, bool colour, sim_text *out)
{
    if (result->warnings_n)
        trace_put_heading("Warnings", colour, out);
    for (uint32_t i = 0; i < result->warnings_n; i++) {
        sim_text_put(out, "  ");
        trace_put_printable(result->warnings[i], out);
        sim_text_char(out, '\n');
    }
}

void import_put_report(const import_summary *summary, bool all, bool colour, sim_text *out)
{
    const import_gaps gaps = import_find_gaps(summary);
    import_put_answer(summary, gaps, out);
    sim_text_char(out, '\n');
    put_overview(summary, out);
    if (summary->result->groups_n > 1)
        put_groups(summary, all, colour, out);
    put_servers(summary, "Servers", /*may_be_other=*/false, colour, out);
    put_servers(summary, "Names that may belong to these servers", /*may_be_other=*/true,
                colour, out);
    trace_put_heading("Who led when", colour, out);
    put_leaderships(summary, gaps, all, out);
    put_limits(summary, out);
    if (summary->history.leaderships_n > LISTED_MAX) {
        trace_put_heading("In total", colour, out);
        sim_text_format(out, "  %zu leaderships\n", summary->history.leaderships_n);
        for (sim_id id = 1; id <= summary->result->servers_n; id++)
            put_counts(summary, id, out);
    }
    import_put_diagnoses(summary, all, colour, out);
    put_topics(summary, colour, out);
    put_total_time(summary, gaps, /*proven=*/true, colour, out);
    put_total_time(summary, gaps, /*proven=*/false, colour, out);
    free(gaps.at);
    if (summary->why.lines_n)
        trace_waiting_print(&summary->why, colour, out);
    else
        put_complaints(summary, colour, out);
    if (summary->other_groups.len)
        sim_text_format(out, "  %s\n", summary->other_groups.at);
    put_further_unexplained(summary, all, colour, out);
    import_put_samples(summary->result, summary->t, colour, out);
    import_put_warnings(summary->result, colour, out);
    if (!summary->path)
        return;
    trace_put_heading("What next", /*colour=*/false, out);
    sim_text_put(out, "  ");
    import_put_command(summary, "render --timeline", out);
    sim_text_put(out, "\n  ");
    import_put_command(summary, "check", out);
    sim_text_char(out, '\n');
}
