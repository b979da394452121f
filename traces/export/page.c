/* page.c - a run as tools/wavetank/page/explorer.js shows it: its pictures, every event in a few
 * words, and what each node was after each event that changed it.
 *
 * One JSON object.  The page formats nothing and rebuilds nothing: it looks up.  The program
 * puts it into a page that it writes; the same code in WebAssembly gives it to a page that runs
 * a scenario by itself. */
#include "sim/base/memory.h"
#include "traces/causes/dependencies.h"
#include "traces/causes/opening.h"
#include "traces/export/page_parts.h"
#include "traces/export/summary_text.h"
#include "traces/model/commits.h"
#include "traces/model/connections.h"
#include "traces/model/event_times.h"
#include "traces/model/fault_history.h"
#include "traces/model/members.h"
#include "traces/model/node_options.h"
#include "traces/model/server_logs/origin.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/out.h"
#include "traces/picture/picture.h"
#include "traces/picture/site_words.h"
#include "traces/picture/words.h"
#include "traces/reason.h"
#include "traces/shorthand.h"
#include "traces/text/proof_words.h"
#include "traces/text/harm.h"
#include "traces/text/library_text.h"

#include <stdlib.h>
#include <string.h>

enum { ENTRIES_SHOWN = 12 }; /* of a log, the last */

/* ---- pieces of JSON ------------------------------------------------------------------- */

static void put_texts(trace_out *o, const char *key, const char *const *texts, uint32_t n)
{
    trace_out_json_text(o, key);
    trace_out_char(o, ':');
    trace_out_json_texts(o, texts, n);
    trace_out_char(o, ',');
}

static void put_number(trace_out *o, uint64_t v)
{
    trace_out_json_u64(o, v);
    trace_out_char(o, ',');
}

/* The site of each node, or "", and the distances. */
static void put_sites(trace_out *o, const trace *t)
{
    const char *names[SIM_NODES_MAX];
    for (sim_id id = 1; id <= t->header.nodes_n; id++) {
        const sim_site *site = sim_site_of(&t->sites, id);
        names[id - 1] = site ? site->name : "";
    }
    if (t->sites.n)
        put_texts(o, "sites", names, t->header.nodes_n);
    sim_arena arena = {0};
    if (t->sites.distances_n)
        page_put_text(o, "latencies", sites_latency_words(&arena, t, SIZE_MAX));
    sim_arena_free(&arena);
}

/* ---- pictures ------------------------------------------------------------------------- */

/* A run with several pictures also gets its summary. */
static void put_pictures(trace_out *o, const trace *t, trace_picture_options options,
                         uint64_t *moments)
{
    options.moments = moments;
    if (page_put_pictures(o, "pictures", trace_export_pictures, t, &options) <= 1)
        return;
    options.summary = true;
    if (options.width >= TRACE_PICTURE_WIDTH)
        options.width = 0;
    page_put_pictures(o, "summary", trace_export_pictures, t, &options);
}

/* [event, text] of each row of the summary that the explorer stops at. */
static void put_rows(trace_out *o, const trace *t)
{
    trace_summary summary;
    trace_summary_find(t, NULL, &summary);
    trace_out_put(o, "\"rows\":[");
    for (size_t i = 0, n = 0; i < summary.n; i++) {
        if (summary.at[i].explains)
            continue;
        trace_out_put(o, n++ ? ",[" : "[");
        put_number(o, summary.at[i].seq);
        trace_out_json_text(o, summary.at[i].text);
        trace_out_char(o, ']');
    }
    trace_out_put(o, "],");
    trace_summary_free(&summary);
}

/* An imported log can span days, so its page opens on the timeline. */
static void put_timeline(trace_out *o, const trace *t)
{
    trace_out_put(o, t->imported ? "\"opens_on_timeline\":true," : "");
    page_put_pictures(o, "timeline", trace_export_timeline, t,
                      &(trace_picture_options){.bare = true});
}

/* ---- events --------------------------------------------------------------------------- */

/* What a reader who looks for something looks for, as explorer.js knows it. */
enum weight { PLAIN, CHANGE, PASSED, FAILURE };

static enum weight weight_of(const trace_event *e)
{
    static const bool changes[SIM_EVENT_COUNT] = {
        [SIM_EVENT_SECTION] = true, [SIM_EVENT_ROLE] = true,    [SIM_EVENT_TRUNCATE] = true,
        [SIM_EVENT_COMMIT] = true,  [SIM_EVENT_CRASH] = true,   [SIM_EVENT_RESTART] = true,
        [SIM_EVENT_PAUSE] = true,   [SIM_EVENT_RESUME] = true,  [SIM_EVENT_PARTITION] = true,
        [SIM_EVENT_HEAL] = true,    [SIM_EVENT_CONFIG] = true,  [SIM_EVENT_REQUEST] = true,
        [SIM_EVENT_PREEMPT] = true, [SIM_EVENT_PROCEED] = true, [SIM_EVENT_LOSS] = true,
    };
    if (trace_is_failure(e))
        return FAILURE;
    return e->kind == SIM_EVENT_EXPECT ? PASSED : changes[e->kind] ? CHANGE : PLAIN;
}

/* The seqs of the events that the failure depends on. Absent if none are known. */
static void put_dependencies(trace_out *o, const trace *t, const trace_dependencies *d)
{
    if (!d->distance)
        return;
    trace_out_put(o, "\"dependencies\":[");
    for (uint64_t seq = 1, n = 0; seq <= t->events_n; seq++) {
        if (!trace_depends_on(d, seq))
            continue;
        trace_out_put(o, n++ ? "," : "");
        trace_out_json_u64(o, seq);
    }
    trace_out_put(o, "],");
}

/* The marked steps, oldest first.  One that breaks a rule has it, and says how. */
static void put_marks(trace_out *o, const trace_dependencies *d)
{
    for (uint32_t i = 0; d->blames && i < d->marks_n; i++) {
        const trace_mark *mark = &d->marks[i];
        trace_out_put(o, i ? ",{\"seq\":" : "\"marks\":[{\"seq\":");
        trace_out_json_u64(o, mark->step);
        if (mark->rule) {
            trace_out_put(o, ",\"rule\":");
            trace_out_json_text(o, mark->rule->name);
        }
        trace_out_put(o, i + 1 < d->marks_n ? "}" : "}],");
    }
}

static void add_breach(const trace_dependencies *d, uint64_t seq, sim_text *words)
{
    const trace_mark *mark = trace_mark_of(d, seq);
    if (!mark || !mark->rule)
        return;
    sim_text_format(words, "; %s ", mark->deed);
    trace_rule_sentence(mark->rule, words);
}

static void add_losses(const trace *t, const trace_dependencies *d, uint64_t seq, sim_text *words)
{
    for (uint32_t i = 0; i < d->losses_n; i++) {
        if (d->losses[i].seq != seq)
            continue;
        sim_text_put(words, "; ");
        trace_loss_sentence(t, &d->losses[i], words);
    }
}

/* As in the debugger, a failed bound leads to its outage, and that to its fault. */
static uint64_t cause_of(const trace *t, const trace_dependencies *d, const trace_event *e)
{
    const trace_trail *trail = &d->waiting.trail;
    for (uint32_t i = 0; i < trail->n; i++)
        if (e->seq == (i ? trail->at[i - 1] : d->end))
            return trail->at[i];
    return trace_is_failure(e) ? trace_reason(t, e) : e->cause;
}

/* A column each: a browser reads and searches them ten times as fast as rows. */
static void put_events(trace_out *o, const trace *t, const trace_dependencies *d,
                       const uint64_t *moments)
{
    static const char *const columns[] = {"at_us", "line", "cause", "weight", "node", "moment"};
    sim_text words = {0};
    put_dependencies(o, t, d);
    put_marks(o, d);
    trace_out_put(o, "\"events\":{");
    for (size_t column = 0; column < sizeof columns / sizeof *columns; column++) {
        trace_out_json_text(o, columns[column]);
        trace_out_put(o, ":[");
        for (uint64_t i = 0; i < t->events_n; i++) {
            const trace_event *e = &t->events[i];
            const uint64_t cause = cause_of(t, d, e);
            const uint64_t row[] = {e->at_us,     e->line,    cause,
                                    weight_of(e), e->node_id, moments[i]};
            trace_out_put(o, i ? "," : "");
            trace_out_json_u64(o, row[column]);
        }
        trace_out_put(o, "],");
    }
    trace_out_put(o, "\"words\":[");
    for (uint64_t i = 0; i < t->events_n; i++) {
        sim_text_clear(&words);
        trace_event_words(t, &t->events[i], &words);
        add_losses(t, d, i + 1, &words);
        add_breach(d, i + 1, &words);
        trace_out_put(o, i ? "," : "");
        trace_out_json_text(o, words.at);
    }
    for (uint64_t i = 0; t->imported && i < t->events_n; i++) {
        sim_text_clear(&words);
        if (trace_witness(&t->events[i]))
            sim_text_format(&words, "reported by %s: ", t->names[trace_witness(&t->events[i])]);
        trace_origin_quote(t, t->events[i].origin, &words);
        trace_out_put(o, i ? "," : "],\"origins\":[");
        trace_out_json_text(o, words.at);
    }
    trace_out_put(o, "]},");
    sim_text_free(&words);
}

/* An object with the library's lines, by seq. Absent if no event has any. */
static void put_library(trace_out *o, const trace *t)
{
    sim_text lines = {0};
    bool any = false;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (!e->library)
            continue;
        sim_text_clear(&lines);
        trace_library_lines(e, "", TRACE_ALL_LINES, &lines);
        trace_out_put(o, any ? ",\"" : "\"library\":{\"");
        trace_out_u64(o, e->seq);
        trace_out_put(o, "\":");
        trace_out_json_text(o, lines.at);
        any = true;
    }
    trace_out_put(o, any ? "}," : "");
    sim_text_free(&lines);
}

/* ---- nodes ---------------------------------------------------------------------------- */

static void put_log(trace_out *o, const trace_model *m, uint32_t node, uint64_t first,
                    uint64_t last)
{
    bool any = false;
    if (first <= last && last - first >= ENTRIES_SHOWN)
        first = last - ENTRIES_SHOWN + 1;
    trace_out_put(o, ",[");
    for (uint64_t index = first; index && index <= last; index++) { /* 0: it wrapped */
        uint64_t term;
        const char *what;
        if (!trace_model_entry(m, node, index, &term, &what))
            continue; /* in a snapshot */
        trace_out_put(o, any ? ",[" : "[");
        put_number(o, index);
        put_number(o, term);
        trace_out_json_text(o, what);
        trace_out_char(o, ']');
        any = true;
    }
    trace_out_char(o, ']');
}

static void put_known(trace_out *o, uint64_t v, bool unknown)
{
    if (unknown)
        trace_out_json_text(o, "?");
    else
        trace_out_json_u64(o, v);
}

/* [seq, node, is, role, term, vote, commit, log, added]; without the log when that is as
 * before, and with only the entries that were added to it when added is 1. */
static void put_node(trace_out *o, const trace_model *m, const trace_commits *commits,
                     uint32_t node, bool log, uint64_t before)
{
    uint32_t n;
    const trace_node *is = &trace_model_nodes(m, &n)[node];
    trace_out_char(o, '[');
    put_number(o, trace_model_seq(m));
    put_number(o, node);
    trace_out_json_text(o, is->crashed ? "crashed" : is->paused ? "paused" : "");
    trace_out_char(o, ',');
    trace_out_json_text(o, is->crashed ? "" : is->role);
    trace_out_char(o, ',');
    put_known(o, is->term, is->unknown & SIM_STATE_TERM);
    trace_out_char(o, ',');
    trace_out_json_text(o, is->unknown & SIM_STATE_VOTE ? "?" : is->vote);
    trace_out_char(o, ',');
    put_known(o, trace_commits_index(commits, m, (sim_id)(node + 1)),
              is->unknown & SIM_STATE_COMMIT);
    if (log)
        put_log(o, m, node, before + 1, is->last.index);
    trace_out_put(o, before ? ",1]" : "]");
}

static bool touches_log(const trace_event *e)
{
    return e->kind == SIM_EVENT_APPEND || e->kind == SIM_EVENT_TRUNCATE ||
           e->kind == SIM_EVENT_SNAPSHOT || e->kind == SIM_EVENT_CRASH ||
           e->kind == SIM_EVENT_RESTART || e->delta->changed & SIM_STATE_LAST;
}

static void put_nodes(trace_out *o, const trace *t)
{
    uint32_t n = 0, unknown[SIM_NODES_MAX] = {0};
    trace_model *m = trace_model_new(t);
    trace_commits commits;
    trace_commits_find(t, &commits);
    trace_out_put(o, "\"states\":[");
    for (uint32_t i = 0; i < t->header.nodes_n; i++) {
        trace_out_put(o, i ? "," : "");
        put_node(o, m, &commits, i, true, 0);
    }
    uint64_t *last = sim_alloc((t->header.nodes_n + 1) * sizeof *last); /* entry of each node */
    for (uint32_t i = 0; i < t->header.nodes_n; i++)
        last[i] = trace_model_nodes(m, &n)[i].last.index;
    while (trace_model_step(m)) {
        const trace_event *e = &t->events[trace_model_seq(m) - 1];
        const bool log = touches_log(e);
        const int node = e->node_id - 1;
        for (uint32_t i = 0; t->imported && i < n; i++) { /* values may have become unknown */
            const uint32_t now = trace_model_nodes(m, &n)[i].unknown;
            if (now & ~unknown[i] && (int)i != node) {
                trace_out_char(o, ',');
                put_node(o, m, &commits, i, false, 0);
            }
            unknown[i] = now;
        }
        if (node < 0 || !(log || e->delta->changed & SIM_STATE_RAFT ||
                          e->kind == SIM_EVENT_PAUSE || e->kind == SIM_EVENT_RESUME))
            continue;
        const uint64_t now = trace_model_nodes(m, &n)[node].last.index;
        const bool added = e->kind == SIM_EVENT_APPEND && now > last[node];
        trace_out_char(o, ',');
        put_node(o, m, &commits, (uint32_t)node, log, added ? last[node] : 0);
        last[node] = now;
    }
    trace_out_put(o, "],");
    free(last);
    trace_commits_free(&commits);
    trace_model_free(m);
}

/* ---- traffic: rows [seq, kind, values…] for tools/wavetank/page/traffic.mjs ----------------------- */

/* Ends the previous row. */
static void next_row(trace_out *o, const trace_event *e, const char *kind)
{
    trace_out_put(o, "],[");
    put_number(o, e->seq);
    trace_out_json_text(o, kind);
    trace_out_char(o, ',');
}

static void put_sent(trace_out *o, const trace_event *e, uint64_t id)
{
    const trace_envelope *m = trace_envelope_of(e);
    if (!m->head.from || !m->head.to)
        return;
    next_row(o, e, "send");
    put_number(o, id);
    put_number(o, m->head.from - 1U);
    put_number(o, m->head.to - 1U);
    trace_out_json_text(o, m->type);
    trace_out_put(o, m->reply ? ",true" : ",false");
}

/* One text for each sender, with a 1 for each receiver that it cannot reach. */
static void put_links(trace_out *o, trace_model *m, const trace_event *e)
{
    uint32_t n;
    trace_model_seek(m, e->seq);
    const trace_node *nodes = trace_model_nodes(m, &n);
    next_row(o, e, "links");
    trace_out_put(o, "[\"");
    for (uint32_t from = 0; from < n; from++) {
        trace_out_put(o, from ? "\",\"" : "");
        for (uint32_t to = 0; to < n; to++)
            trace_out_char(o, sim_has(nodes[from].cut_to, (sim_id)(to + 1)) ? '1' : '0');
    }
    trace_out_put(o, "\"]");
}

static void put_stalls(trace_out *o, const trace_stalls *stalls)
{
    for (size_t i = 0; i < stalls->n; i++) {
        const trace_stall *s = &stalls->at[i];
        next_row(o, s->began, "stall");
        put_number(o, s->began->as->connection.message);
        put_number(o, s->from - 1U);
        put_number(o, s->to - 1U);
        put_number(o, s->ended ? s->ended->seq : 0);
        trace_out_put(o, s->began->as->connection.of_call ? "true" : "false");
    }
}

static void put_held_links(trace_out *o, const trace_model *m, uint64_t last)
{
    for (const trace_fault_span *f = NULL; (f = trace_model_fault_during(m, 1, last, f));) {
        if (f->kind != TRACE_FAULT_LINK_HELD)
            continue;
        for (const trace_fault *link = f->parts; link < f->parts + f->parts_n; link++) {
            next_row(o, f->began, "held link");
            put_number(o, link->ended ? link->ended->seq : 0);
            put_number(o, link->node - 1U);
            trace_out_json_u64(o, link->peer - 1U);
        }
    }
}

/* Whether a node takes itself for a voter.  Before its first row, it does. */
static void put_voters(trace_out *o, const trace *t, const trace_model *m)
{
    sim_set outsiders = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        for (sim_id id = 1; id <= t->header.nodes_n; id++) {
            if (e != t->events && id != e->node_id)
                continue;
            const bool is_voter = sim_has(trace_voters(trace_members_at(m, id, e)), id);
            if (is_voter != sim_has(outsiders, id))
                continue;
            outsiders ^= sim_one(id);
            next_row(o, e, "voter");
            trace_out_put(o, is_voter ? "true," : "false,");
            trace_out_json_u64(o, id - 1U);
        }
    }
}

/* Whether a leader is handing over, and so refuses commands. */
static void put_transfers(trace_out *o, const trace *t)
{
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (!(e->delta->changed & SIM_STATE_TRANSFERRING))
            continue;
        next_row(o, e, "transfers");
        trace_out_put(o, e->delta->transferring ? "true," : "false,");
        trace_out_json_u64(o, e->node_id - 1U);
    }
}

static void put_traffic(trace_out *o, const trace *t)
{
    trace_model *m = trace_model_new(t);
    trace_out_put(o, "\"traffic\":[[0,\"section\",0");
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_SEND && trace_fate_unknown(t, e))
            continue;
        if (e->kind == SIM_EVENT_SEND || e->kind == SIM_EVENT_DUPLICATE) {
            put_sent(o, e, e->kind == SIM_EVENT_SEND ? e->as->message.id : e->as->message.copy);
        } else if (e->kind == SIM_EVENT_DELIVER || e->kind == SIM_EVENT_DROP) {
            next_row(o, e, e->kind == SIM_EVENT_DROP ? "drop" : "deliver");
            trace_out_json_u64(o, e->as->message.id);
        } else if (e->kind == SIM_EVENT_HOLD &&
                   (e->as->message.released || !e->as->message.due)) {
            next_row(o, e, e->as->message.released ? "release" : "hold");
            trace_out_json_u64(o, e->as->message.id);
        } else if (e->kind == SIM_EVENT_PARTITION || e->kind == SIM_EVENT_HEAL) {
            put_links(o, m, e);
        } else if (e->kind == SIM_EVENT_SECTION || e->kind == SIM_EVENT_COMMAND) {
            next_row(o, e, e->kind == SIM_EVENT_SECTION ? "section" : "command");
            trace_out_json_u64(o, e->section);
        } else if (e->kind == SIM_EVENT_VIOLATION) {
            next_row(o, e, "violation");
            trace_out_json_text(o, e->as->violation.invariant);
        }
    }
    if (t->events_n && t->header.nodes_n &&
        trace_model_options(m, 1)->network == SIM_NETWORK_TCP) {
        next_row(o, t->events, "tcp");
        trace_out_put(o, "true");
    }
    put_stalls(o, trace_model_stalls(m));
    put_held_links(o, m, t->events_n);
    put_voters(o, t, m);
    put_transfers(o, t);
    trace_out_put(o, "]],");
    trace_model_free(m);
}

/* ---- the scenario ---------------------------------------------------------------------- */

/* Each line that includes a file becomes a comment. */
static void put_without_includes(const trace_source *file, sim_text *out)
{
    for (size_t at = 0, len; at < file->len; at += len) {
        const char *line = file->text + at, *end = memchr(line, '\n', file->len - at);
        const size_t word = strspn(line, " \t");
        len = end ? (size_t)(end - line) + 1 : file->len - at;
        if (word + 7 < len && strncmp(line + word, "include", 7) == 0 &&
            strchr(" \t\"", line[word + 7]))
            sim_text_put(out, "# ");
        sim_text_add(out, line, len);
    }
}

void trace_source_alone(const trace_header *h, sim_text *out)
{
    sim_text_put(out, "");
    if (h->source_n == 1)
        sim_text_add(out, h->source[0].text, h->source[0].len);
    for (uint32_t i = 0; h->source_n > 1 && i < h->source_n; i++) {
        if (i) /* the parser knows this line, so the scenario's own options still win */
            sim_text_format(out, "\n\n# from %s\n", h->source[i].path);
        put_without_includes(&h->source[i], out);
    }
}

/* ---- the failure ----------------------------------------------------------------------- */

/* Appends the lines of the reason, and returns their heading. */
static const char *find_reason(const trace *t, const trace_dependencies *d, sim_arena *arena,
                               sim_text *lines)
{
    const trace_event *failure = d->failure ? &t->events[d->failure - 1] : NULL;
    if (failure && failure->kind == SIM_EVENT_VIOLATION) {
        for (int fact = 0; fact < trace_facts_shown(failure); fact++)
            sim_text_format(lines, "%s\n", trace_fact_words(t, failure, fact, arena));
        return words_join(arena, "Violated: ", failure->as->violation.invariant, NULL);
    }
    trace_waiting why;
    const char *heading = trace_picture_reasons(t, d, &why);
    for (uint32_t i = 0; i < why.lines_n; i++)
        sim_text_format(lines, "%s\n", why.lines[i].text);
    if (why.lines_n || !t->complete || !*trace_or_empty(t->footer.why))
        return heading;
    sim_text_format(lines, "%s\n", t->footer.why); /* the page's header may cut it short */
    return "Why it fails";
}

/* The answer of an import precedes all reasons but a violation. Returns the heading. */
static const char *add_answer(const trace *t, const char *heading, sim_text *lines)
{
    sim_text all = {0};
    sim_text_put(&all, t->violated ? trace_or_empty(lines->at) : "");
    for (uint32_t i = 0; i < t->header.answer_n; i++)
        sim_text_format(&all, "%s\n", t->header.answer[i]);
    if (!t->violated && lines->len)
        sim_text_format(&all, "\n%s\n%s", heading, lines->at);
    sim_text_free(lines);
    *lines = all;
    return t->violated ? heading : "What the logs show";
}

/* [heading, text], and "calm" if an import's answer has no more to tell than who leads.  Absent
 * if nothing has failed and no import has answered. */
static void put_reason(trace_out *o, const trace *t, const trace_dependencies *d)
{
    sim_arena arena = {0};
    sim_text lines = {0};
    const char *heading = find_reason(t, d, &arena, &lines);
    const bool is_calm = t->header.answer_n == 1 && !t->violated && !lines.len;
    if (t->header.answer_n)
        heading = add_answer(t, heading, &lines);
    /* The deed of an unsafe step is the fact of its violation. */
    if (trace_guilty_step(d) && !trace_is_unsafe_step(&t->events[d->failure - 1]))
        sim_text_format(&lines, "%s\n", trace_guilty_step(d)->deed);
    if (lines.len)
        put_texts(o, "reason", (const char *[]){heading, lines.at, "calm"}, is_calm ? 3 : 2);
    sim_text_free(&lines);
    sim_arena_free(&arena);
}

/* What reruns have proven about the faults.  Absent if that is nothing. */
static void put_causes(trace_out *o, const trace *t)
{
    if (!t->proof || !t->proof->kind)
        return;
    sim_text sentence = {0};
    trace_put_proof(t->proof, &sentence);
    page_put_text(o, "causes", sentence.at);
    sim_text_free(&sentence);
}

/* The sentences about the first violation, and its event. Absent without one. */
static void put_harm(trace_out *o, const trace *t)
{
    uint64_t i = 0;
    while (i < t->events_n && t->events[i].kind != SIM_EVENT_VIOLATION)
        i++;
    sim_text sentences = {0};
    if (i < t->events_n)
        trace_harm(t, &t->events[i], &sentences);
    if (sentences.len)
        page_put_text(o, "harm", sentences.at);
    if (sentences.len && trace_is_risk(&t->events[i]))
        page_put_text(o, "evidence", "rule");
    sim_text_free(&sentences);
    if (i == t->events_n)
        return;
    /* An unsafe step is judged later than it is taken. */
    const trace_event *e = &t->events[i];
    const trace_event *step = trace_is_unsafe_step(e) ? trace_event_numbered(t, e->cause) : NULL;
    page_put_number(o, "violated_at", step ? step->seq : e->seq);
}

/* As `run` counts them in a run that passes.  An `await` or a `never` that holds has only the
 * event of its command. */
static uint64_t count_expectations(const trace *t)
{
    uint64_t n = 0;
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        const sim_verb verb = trace_verb(e);
        n +=
            e->kind == SIM_EVENT_EXPECT ||
            ((verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER) && !trace_command_failed(t, e));
    }
    return n;
}

/* ---- the whole ------------------------------------------------------------------------ */

bool trace_export_page(const trace *t, uint32_t width, trace_sink sink)
{
    trace_out *o = trace_out_new(sink);
    sim_text source = {0};
    trace_source_alone(&t->header, &source);
    uint64_t *moments = sim_alloc((size_t)(t->events_n + 1) * sizeof *moments);
    memset(moments, 0, (size_t)(t->events_n + 1) * sizeof *moments);
    trace_out_char(o, '{');
    page_put_text(o, "path", t->header.scenario);
    page_put_text(o, "title", t->header.title);
    page_put_text(o, "text", source.at);
    page_put_text(o, "result", t->complete ? t->footer.result : "cut short");
    page_put_text(o, "why", t->complete ? t->footer.why : "");
    trace_out_put(o, "\"expectations\":");
    trace_out_u64(o, count_expectations(t));
    trace_out_put(o, ",\"seed\":\"");
    trace_out_u64(o, t->header.seed);
    trace_out_put(o, "\",");
    put_texts(o, "nodes", t->header.nodes, t->header.nodes_n);
    put_sites(o, t);
    put_texts(o, "bugs", t->header.bugs, t->header.bugs_n);
    if (t->header.overrides_n)
        put_texts(o, "overrides", t->header.overrides, t->header.overrides_n);
    if (t->header.keep_going)
        trace_out_put(o, "\"keep_going\":true,");
    trace_dependencies d;
    trace_dependencies_find(t, &d);
    const trace_picture_options usual = page_picture_options(t, &d, width);
    put_pictures(o, t, usual, moments);
    if (t->imported || trace_has_load(t))
        put_timeline(o, t);
    const uint64_t fault = trace_opening_of(t, &d);
    if (fault != d.failure)
        page_put_number(o, "fault", fault);
    page_put_course(o, t, &usual, !width);
    page_put_diagrams(o, t, &(trace_picture_options){.dependencies = &d});
    page_put_figures(o, t, &d);
    put_reason(o, t, &d);
    put_harm(o, t);
    put_causes(o, t);
    put_rows(o, t);
    put_traffic(o, t);
    put_events(o, t, &d, moments);
    trace_dependencies_free(&d);
    put_library(o, t);
    put_nodes(o, t);
    trace_out_put(o, "\"format\":1}");
    free(moments);
    sim_text_free(&source);
    const bool arrived = trace_out_flush(o);
    trace_out_free(o);
    return arrived;
}
