/* debugger_breakpoints.c - see debugger_breakpoints.h. */
#include "tools/wavetank/replay/debugger_breakpoints.h"
#include "sim/base/memory.h"
#include "sim/base/word_matching.h"
#include "sim/options.h"
#include "tools/wavetank/replay/debugger_lines.h"
#include "tools/wavetank/replay/debugger_moves.h"
#include "tools/wavetank/replay/debugger_values.h"
#include "tools/wavetank/replay/debugger_words.h"
#include "tools/wavetank/replay/message_filter.h"
#include "tools/wavetank/replay/node_details.h"
#include "tools/wavetank/replay/probe.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* ---- places ------------------------------------------------------------------------------ */

static bool is_condition(debugger *d, const char *condition)
{
    probe *p = probe_new(&d->branches, condition, &d->answer);
    if (p)
        probe_evaluate(p, NULL);
    return p && probe_finish(p);
}

/* Returns the text before an `if` outside quotes, and sets *guard to the rest, or to NULL.
 * NULL: the guard has a mistake. */
static const char *split_guard(debugger *d, const char *text, const char **guard)
{
    const bool is_name = trace_node_of(d->trace, "if") >= 0;
    bool quoted = false;
    *guard = NULL;
    for (const char *at = text; *at && !is_name; at++) {
        at += quoted && *at == '\\' && at[1] ? 2 : 0;
        if (!*at)
            break;
        quoted ^= *at == '"';
        if (quoted || (at > text && !strchr(" \t", at[-1])) || debugger_word_len(at) != 2 ||
            strncmp(at, "if", 2) != 0)
            continue;
        *guard = sim_arena_string(&d->arena, debugger_next_word(at));
        while (at > text && strchr(" \t", at[-1]))
            at--;
        return is_condition(d, *guard) ? sim_arena_text(&d->arena, text, (size_t)(at - text))
                                       : NULL;
    }
    return sim_arena_string(&d->arena, text);
}

static bool parses_as_condition(debugger *d, const char *text)
{
    probe *p = probe_try(&d->branches, text, &d->answer);
    return p && probe_finish(p);
}

/* Reads `deliver n1 -> n4 AppendEntries`, or `n1 <-> n4` for the sending.  False: the place has
 * no filter of messages, or is a condition as it stands. */
static bool take_filter(debugger *d, const char *place, debugger_stop *stop)
{
    const char *filter = place;
    stop->kind = SIM_EVENT_SEND;
    for (sim_event_kind kind = 0; kind < SIM_EVENT_COUNT; kind++) {
        if (sim_event_is_message(kind) &&
            sim_has_word(sim_event_kind_name(kind), place, debugger_word_len(place))) {
            stop->kind = kind;
            filter = debugger_next_word(place);
        }
    }
    const bool has_kind = filter != place;
    /* The `all` of `drop all n1 -> n2` means all messages, and no nodes. */
    if (has_kind && sim_starts_with(filter, "all ") &&
        !strchr("-<", *debugger_next_word(filter)))
        filter = debugger_next_word(filter);
    const bool is_filter = strstr(filter, has_kind ? "->" : "<->") ||
                           strcmp(filter, "heartbeats") == 0 ||
                           (has_kind && isupper((unsigned char)*filter));
    if (is_filter && !parses_as_condition(d, place))
        stop->filter = filter;
    return stop->filter != NULL;
}

static bool find_selected(debugger *d, debugger_stop stop, const stop_range *range,
                          stop_hit *hit)
{
    bool *selected = message_filter_select(&d->branches, stop.filter, stop.kind, &d->answer);
    const bool valid = selected != NULL;
    for (uint64_t seq = range->low;
         valid && seq <= range->high && (range->wants_last || !hit->seq); seq++)
        if (selected[seq] && stop_range_takes(range, seq))
            hit->seq = seq;
    free(selected);
    return valid;
}

static bool parse_place(debugger *d, const char *argument, debugger_stop *stop)
{
    *stop = (debugger_stop){0};
    const char *place = split_guard(d, argument, &stop->guard);
    uint64_t line;
    if (!place)
        return false;
    if (!*place) { /* `if CONDITION` alone */
        place = stop->guard;
        stop->guard = NULL;
    }
    stop->label = place;
    stop->condition = place;
    if (debugger_parse_message(place, &stop->message))
        return debugger_check_message(d, stop->message);
    if (take_filter(d, place, stop))
        return find_selected(d, *stop, &(stop_range){.low = 1}, &(stop_hit){0});
    if (!debugger_parse_line(place, &line))
        return is_condition(d, stop->condition);
    stop->line = (uint32_t)line;
    stop->label = strrchr(place, ':') ? strrchr(place, ':') + 1 : place;
    return debugger_check_line(d, line);
}

static uint64_t find_message(const trace *t, uint64_t id, const stop_range *range)
{
    uint64_t found = 0;
    for (uint64_t seq = range->low; seq <= range->high && (range->wants_last || !found); seq++)
        if (debugger_is_about_message(&t->events[seq - 1], id) && stop_range_takes(range, seq))
            found = seq;
    return found;
}

/* As debugger_stop_find(), but also for lines, messages and guards. */
static bool find_stop(debugger *d, debugger_stop stop, stop_range range, stop_hit *hit)
{
    *hit = (stop_hit){0};
    bool *allowed = stop.guard
                        ? debugger_where_true(&d->branches, stop.guard, range.high, &d->answer)
                        : NULL;
    bool valid = allowed || !stop.guard;
    range.allowed = allowed;
    if (valid && stop.line)
        hit->seq = debugger_find_line(d, stop.line, &range);
    else if (valid && stop.message)
        hit->seq = find_message(d->trace, stop.message, &range);
    else if (valid && stop.filter)
        valid = find_selected(d, stop, &range, hit);
    else if (valid)
        valid = debugger_stop_find(&d->branches, stop, &range, hit, &d->answer);
    free(allowed);
    return valid;
}

static stop_range range_from_here(const debugger *d, bool backward)
{
    return backward ? (stop_range){.low = 1, .high = d->seq - 1, .wants_last = true}
                    : (stop_range){.low = d->seq + 1, .high = d->trace->events_n};
}

static void put_guard(const debugger_stop *stop, sim_text *out)
{
    if (stop->guard)
        sim_text_format(out, " if %s", stop->guard);
}

static bool seek(debugger *d, const char *place, bool backward)
{
    debugger_stop stop;
    stop_hit hit = {0};
    const bool valid =
        parse_place(d, place, &stop) && find_stop(d, stop, range_from_here(d, backward), &hit);
    if (valid && hit.seq) {
        d->seq = hit.seq;
    } else if (valid) {
        sim_text_format(&d->answer,
                        stop.line      ? "line %s does not begin %s this event"
                        : stop.message ? "nothing happens to %s %s this event"
                                       : "'%s' never becomes true %s this event",
                        stop.label, backward ? "before" : "after");
        if (stop.guard)
            sim_text_format(&d->answer, " while '%s' holds", stop.guard);
        sim_text_put(&d->answer, hit.met_unknown ? ", as far as it is recorded\n" : "\n");
    }
    stop_hit_free(&hit);
    return valid;
}

bool debugger_until(debugger *d, const char *place)
{
    return seek(d, place, false);
}

bool debugger_back(debugger *d, const char *place)
{
    return seek(d, place, true);
}

/* ---- adding stops ------------------------------------------------------------------------ */

static void describe_stop(const debugger_stop *stop, const char *label, sim_text *out)
{
    sim_text_format(out, "%s%s %u: %s%s", stop->once ? "temporary " : "",
                    stop->watched ? "watch" : "breakpoint", stop->number,
                    stop->line ? "line " : "", label);
}

static void list_stop(const debugger_stop *stop, sim_text *out)
{
    describe_stop(stop, stop->label, out);
    put_guard(stop, out);
    sim_text_put(out, stop->disabled ? " (disabled)\n" : "\n");
}

static bool list_stops(debugger *d)
{
    for (size_t i = 0; i < d->stops_n; i++)
        if (d->stops[i].condition && (!i || d->stops[i - 1].number != d->stops[i].number))
            list_stop(&d->stops[i], &d->answer);
    if (!d->answer.len)
        sim_text_put(&d->answer, "there are no breakpoints or watches\n");
    return true;
}

/* The stop gets the next number, which announce_stop() then uses up. */
static void add_stop(debugger *d, debugger_stop stop)
{
    stop.number = d->stops_numbered + 1;
    SIM_APPEND(d->stops, d->stops_n, d->stops_capacity, stop);
}

static bool announce_stop(debugger *d)
{
    d->stops_numbered++;
    list_stop(&d->stops[d->stops_n - 1], &d->answer);
    return true;
}

static bool add_breakpoint(debugger *d, const char *place, bool once)
{
    debugger_stop stop;
    if (!parse_place(d, place, &stop))
        return false;
    stop.once = once;
    add_stop(d, stop);
    return announce_stop(d);
}

bool debugger_break(debugger *d, const char *place)
{
    return *place ? add_breakpoint(d, place, false) : list_stops(d);
}

bool debugger_break_once(debugger *d, const char *place)
{
    return add_breakpoint(d, place, true);
}

static const char *join(debugger *d, const char *first, const char *second)
{
    sim_text text = sim_text_formatted("%s %s", first, second);
    return sim_arena_keep(&d->arena, &text);
}

/* Whether the words mean the same nodes at every event. */
static bool are_fixed_nodes(const debugger *d, const char *words)
{
    for (size_t len; (len = debugger_word_len(words)); words = debugger_next_word(words))
        if (trace_node_index(&d->trace->header, words, len) < 0 &&
            (len != strlen("all") || strncmp(words, "all", len) != 0))
            return false;
    return true;
}

/* watch: has the label and the guard.  Fixed nodes get one stop each. */
static bool add_watches(debugger *d, debugger_stop watch, const char *selector, sim_set nodes,
                        debugger_field field)
{
    const bool of_leader = strcmp(field.name, "leader") == 0;
    bool valid = true;
    if (!are_fixed_nodes(d, selector)) {
        stop_hit hit;
        watch.condition = field.condition;
        watch.watched = join(d, selector, field.name);
        watch.leader_of = of_leader;
        watch.selector = selector;
        valid = find_stop(d, watch, (stop_range){.low = d->seq + 1, .high = d->seq}, &hit);
        stop_hit_free(&hit);
        add_stop(d, watch);
        return valid;
    }
    for (sim_id id = 0; valid && (id = sim_next(nodes, id));) {
        watch.condition = join(d, d->trace->names[id], field.condition);
        watch.watched = join(d, d->trace->names[id], field.name);
        watch.leader_of = of_leader ? id : 0;
        valid = is_condition(d, watch.condition);
        add_stop(d, watch);
    }
    return valid;
}

/* `match` is one field for each peer. */
static bool add_match_watches(debugger *d, debugger_stop watch, const char *selector,
                              sim_set nodes)
{
    bool valid = true;
    for (uint32_t peer = 1; valid && peer <= d->trace->header.nodes_n; peer++) {
        const char *name = join(d, join(d, "sees", d->trace->names[peer]), "match");
        valid = add_watches(d, watch, selector, nodes & ~sim_one((sim_id)peer),
                            (debugger_field){name, join(d, name, "0")});
    }
    return valid;
}

static bool add_truth_watch(debugger *d, debugger_stop watch)
{
    watch.condition = watch.watched = watch.label;
    watch.of_truth = true;
    if (!is_condition(d, watch.condition))
        return false;
    add_stop(d, watch);
    return announce_stop(d);
}

bool debugger_watch(debugger *d, const char *argument)
{
    debugger_stop watch = {0};
    watch.label = split_guard(d, argument, &watch.guard);
    if (!watch.label)
        return false;
    watch.label = debugger_with_nodes(d, watch.label);
    const char *names[DEBUGGER_FIELDS + 1], *word;
    for (size_t i = 0; i < DEBUGGER_FIELDS; i++)
        names[i] = debugger_fields[i].name;
    names[DEBUGGER_FIELDS] = node_detail_names[DETAIL_MATCH];
    sim_set nodes;
    const char *selector = debugger_split_field(d, watch.label, &word);
    const char *unknown = debugger_select(d, selector, &nodes);
    /* `n1 leader` is a field, and `n1 commit > 1` can only be meant as a condition. */
    bool is_field = false;
    for (size_t i = 0; i <= DEBUGGER_FIELDS; i++)
        is_field |= strcmp(names[i], word) == 0;
    if (((*unknown || !is_field) && parses_as_condition(d, watch.label)) ||
        (*unknown && (!is_field || strpbrk(unknown, "<>=")) && *word))
        return add_truth_watch(d, watch);
    if (*unknown) {
        debugger_choose_node(d, unknown, debugger_word_len(unknown));
        return false;
    }
    const int field =
        debugger_choose(d, "field", word, strlen(word), names, DEBUGGER_FIELDS + 1);
    if (field < 0 && debugger_detail_named(word) != DETAIL_ALL) {
        sim_text_clear(&d->answer);
        sim_text_format(&d->answer,
                        "'%s' changes with time, so it cannot be watched\n"
                        "  = :display %s shows it after each move\n",
                        word, watch.label);
    }
    const size_t before = d->stops_n;
    const bool valid =
        field == DEBUGGER_FIELDS
            ? add_match_watches(d, watch, selector, nodes)
            : field >= 0 && add_watches(d, watch, selector, nodes, debugger_fields[field]);
    if (valid && d->stops_n > before)
        return announce_stop(d);
    sim_text_put(&d->answer, valid ? "there is nothing to watch\n" : "");
    d->stops_n = before;
    return false;
}

/* ---- changing stops ---------------------------------------------------------------------- */

/* The number of a stop in the first word; 0 with a mistake in the answer. */
static uint32_t number_of_stop(debugger *d, const char *words)
{
    uint64_t number;
    const size_t len = debugger_word_len(words);
    for (size_t i = 0; sim_parse_u64(words, len, &number) && i < d->stops_n; i++)
        if (d->stops[i].number == number && d->stops[i].condition)
            return d->stops[i].number;
    sim_text_format(&d->answer,
                    "there is no breakpoint or watch '%.*s'\n  = :break lists them\n", (int)len,
                    words);
    return 0;
}

typedef enum stop_change { STOP_DELETE, STOP_DISABLE, STOP_ENABLE } stop_change;

/* number 0: all of them. */
static void change_stop(debugger *d, uint64_t number, stop_change change)
{
    for (size_t i = 0; i < d->stops_n; i++) {
        if (number && d->stops[i].number != number)
            continue;
        d->stops[i].disabled = change != STOP_ENABLE;
        if (change == STOP_DELETE)
            d->stops[i].condition = NULL;
    }
}

static bool change_stops(debugger *d, const char *numbers, stop_change change)
{
    for (const char *at = numbers; *at; at = debugger_next_word(at))
        if (!number_of_stop(d, at))
            return false;
    if (!*numbers)
        change_stop(d, 0, change);
    for (const char *at = numbers; *at; at = debugger_next_word(at))
        change_stop(d, strtoull(at, NULL, 10), change);
    return list_stops(d);
}

bool debugger_delete(debugger *d, const char *numbers)
{
    if (!*numbers)
        d->stops_n = d->stops_numbered = 0;
    return change_stops(d, numbers, STOP_DELETE);
}

bool debugger_disable(debugger *d, const char *numbers)
{
    return change_stops(d, numbers, STOP_DISABLE);
}

bool debugger_enable(debugger *d, const char *numbers)
{
    return change_stops(d, numbers, STOP_ENABLE);
}

bool debugger_clear(debugger *d, const char *line)
{
    uint64_t number;
    bool found = false;
    for (size_t i = 0; debugger_parse_line(line, &number) && number && i < d->stops_n; i++)
        if (d->stops[i].condition && d->stops[i].line == number) {
            d->stops[i].condition = NULL;
            found = true;
        }
    if (!found)
        sim_text_format(&d->answer,
                        "there is no breakpoint on line '%s'\n  = :break lists them\n", line);
    return found && list_stops(d);
}

bool debugger_condition(debugger *d, const char *argument)
{
    const uint32_t number = number_of_stop(d, argument);
    const char *guard = debugger_next_word(argument);
    if (!number || (*guard && !is_condition(d, guard)))
        return false;
    for (size_t i = 0; i < d->stops_n; i++)
        if (d->stops[i].number == number)
            d->stops[i].guard = *guard ? sim_arena_string(&d->arena, guard) : NULL;
    return list_stops(d);
}

/* ---- running ----------------------------------------------------------------------------- */

static void describe_hit(const debugger_stop *stop, const stop_hit *hit, sim_text *out)
{
    const char *said = stop->selector ? "" : stop->watched;
    describe_stop(stop, stop->watched ? stop->watched : stop->label, out);
    if (stop->watched)
        sim_text_format(out, " %s -> %s", debugger_bare_value(hit->was.at, said),
                        debugger_bare_value(hit->is_now.at, said));
    else
        put_guard(stop, out);
    sim_text_char(out, '\n');
}

/* Each hit narrows the range for the remaining stops.  *hits names all stops of the nearest
 * event, and stays empty if the range has none. */
static bool run_to_stop(debugger *d, stop_range range, sim_text *hits)
{
    uint64_t *const target = range.wants_last ? &range.low : &range.high;
    uint64_t *seqs = sim_alloc((d->stops_n + 1) * sizeof *seqs);
    bool valid = true;
    for (size_t i = 0; valid && i < d->stops_n; i++) {
        if (!d->stops[i].condition || d->stops[i].disabled)
            continue;
        stop_hit hit;
        valid = find_stop(d, d->stops[i], range, &hit);
        if (hit.seq) {
            if (hit.seq != *target)
                sim_text_clear(hits);
            seqs[i] = *target = hit.seq;
            describe_hit(&d->stops[i], &hit, hits);
        }
        stop_hit_free(&hit);
    }
    for (size_t i = 0; valid && i < d->stops_n; i++)
        if (d->stops[i].once && seqs[i] == *target)
            d->stops[i].condition = NULL;
    d->seq = valid ? *target : d->seq;
    free(seqs);
    return valid;
}

/* Moves past this many events at which something stops, with one search for each stop. */
static bool pass_stops(debugger *d, stop_range range, uint64_t count)
{
    const bool backward = range.wants_last;
    bool valid = true;
    range.reached = sim_alloc((size_t)d->trace->events_n + 1);
    uint64_t *firsts = sim_alloc((d->stops_n + 1) * sizeof *firsts);
    for (size_t i = 0; valid && i < d->stops_n; i++) {
        if (!d->stops[i].condition || d->stops[i].disabled)
            continue;
        stop_hit hit;
        stop_range own = range;
        own.wants_last = backward || !d->stops[i].once; /* then the search goes to the end */
        own.reached = d->stops[i].once ? NULL : range.reached;
        valid = find_stop(d, d->stops[i], own, &hit);
        firsts[i] = d->stops[i].once ? hit.seq : 0;
        range.reached[firsts[i]] = true;
        stop_hit_free(&hit);
    }
    while (valid && count && d->seq != (backward ? 1 : range.high)) {
        d->seq = backward ? d->seq - 1 : d->seq + 1;
        count -= range.reached[d->seq];
        for (size_t i = 0; range.reached[d->seq] && i < d->stops_n; i++)
            if (firsts[i] == d->seq)
                d->stops[i].condition = NULL;
    }
    free(range.reached);
    free(firsts);
    return valid;
}

static bool run_stops(debugger *d, stop_range range, uint64_t count)
{
    sim_text hits = {0};
    bool valid = count == 1 || pass_stops(d, range, count - 1);
    if (count > 1)
        range = range_from_here(d, range.wants_last);
    valid = valid && run_to_stop(d, range, &hits);
    if (!hits.len)
        sim_text_format(&hits, "this is the %s event\n", range.wants_last ? "first" : "last");
    sim_text_put(&d->answer, valid ? hits.at : "");
    sim_text_free(&hits);
    return valid;
}

bool debugger_continue(debugger *d, const char *count)
{
    uint64_t n;
    return debugger_parse_count(d, count, &n) && run_stops(d, range_from_here(d, false), n);
}

bool debugger_reverse(debugger *d, const char *count)
{
    uint64_t n;
    return debugger_parse_count(d, count, &n) && run_stops(d, range_from_here(d, true), n);
}

bool debugger_run(debugger *d, const char *event)
{
    return *event ? debugger_goto(d, event)
                  : run_stops(d, (stop_range){.low = 1, .high = d->trace->events_n}, 1);
}
