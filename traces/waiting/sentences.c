/* sentences.c - formats the findings of an inquiry and packs them into a few lines.
 *
 *     wait_say(q, WAIT_OBSTACLE, "%s is down (%s)", name, wait_place(q, crash));
 *
 * wait_place() returns "line 6", and notes the event and the line in `q->draft`.  wait_say()
 * moves these citations into the new sentence, and sorts that in by its rank.  At the end,
 * wait_pack() joins sentences until they fit, and writes out their points in time. */
#include "traces/model/proof.h"
#include "traces/model/reruns.h"
#include "traces/model/server_logs/origin.h"
#include "traces/waiting/inquiry.h"

#include <assert.h>
#include <stdlib.h>

enum { NAMES_MAX = 8 };

const char *wait_format(inquiry *q, const char *format, ...)
{
    sim_text text = {0};
    SIM_TEXT_FORMAT_REST(&text, format);
    return sim_arena_keep(&q->arena, &text);
}

const char *wait_join(inquiry *q, const char *text, const char *separator, const char *more)
{
    return wait_format(q, "%s%s%s", text, *text && *more ? separator : "", more);
}

const char *wait_names(inquiry *q, sim_set set)
{
    sim_text text = {0};
    trace_put_nodes(q->t, set, sim_count(set) > NAMES_MAX ? NAMES_MAX / 2 : NAMES_MAX, &text);
    return sim_arena_keep(&q->arena, &text);
}

const char *wait_phrase(inquiry *q, const char *phrase, sim_set nodes)
{
    sim_text text = {0};
    trace_put_phrase(phrase, wait_names(q, nodes), sim_count(nodes), &text);
    return sim_arena_keep(&q->arena, &text);
}

const char *wait_entry(inquiry *q, sim_entry_id id)
{
    return id.term || !id.index ? wait_format(q, "%s", trace_entry(id).text)
                                : wait_format(q, "%" PRIu64, id.index);
}

const char *wait_number(inquiry *q, uint64_t n)
{
    return n < 1000 ? wait_format(q, "%" PRIu64, n)
                    : wait_format(q, "%s,%03" PRIu64, wait_number(q, n / 1000), n % 1000);
}

const char *wait_counted(inquiry *q, uint64_t n, const char *noun)
{
    return n ? wait_format(q, "%s %s%s", wait_number(q, n), noun, sim_plural(n)) : "";
}

/* ---- times ---- */

/* Until wait_pack(), a point in time is its microseconds between two such bytes. */
#define INSTANT_MARK '\x1f'
enum { DIGITS = 3, DIGITS_MAX = 19 };
/* After an hour, three digits would put an event seconds away from its neighbors. */
#define COARSEST_US UINT64_C(100000)

const char *wait_time(inquiry *q, uint64_t us)
{
    return wait_format(q, "%s", trace_duration(trace_rounded_us(us, DIGITS)).text);
}

const char *wait_instant(inquiry *q, uint64_t at_us)
{
    return wait_format(q, "%c%" PRIu64 "%c", INSTANT_MARK, at_us, INSTANT_MARK);
}

/* The length of the marked time at the beginning of the text, or 0. */
static size_t read_instant(const char *text, uint64_t *us)
{
    const size_t digits = *text == INSTANT_MARK ? strspn(text + 1, "0123456789") : 0;
    if (!digits || digits > DIGITS_MAX || text[digits + 1] != INSTANT_MARK)
        return 0;
    *us = strtoull(text + 1, NULL, 10);
    return digits + 2;
}

static bool looks_like_another(const inquiry *q, uint64_t us, uint32_t digits)
{
    for (const trace_waiting_line *x = q->sentences; x < q->sentences + q->sentences_n; x++) {
        uint64_t other;
        for (const char *at = x->text; *at; at++)
            if (read_instant(at, &other) && other != us &&
                trace_rounded_us(other, digits) == trace_rounded_us(us, digits))
                return true;
    }
    return false;
}

/* Enough to be exact to COARSEST_US, and to tell it from all other points in the paragraph. */
static uint32_t digits_of_instant(const inquiry *q, uint64_t us)
{
    enum { FIRST_DIGITS_MAX = 13 }; /* so that `limit` cannot overflow */
    uint32_t digits = DIGITS;
    for (uint64_t limit = COARSEST_US * 1000; us >= limit && digits < FIRST_DIGITS_MAX;
         limit *= 10)
        digits++;
    while (looks_like_another(q, us, digits))
        digits++;
    return digits;
}

static bool is_picture_mark(const char *text)
{
    return sim_starts_with(text, WAIT_PICTURE_BEGIN) || sim_starts_with(text, WAIT_PICTURE_END);
}

/* Copies the text, with its marked times written out. */
static void put_instants(const inquiry *q, const char *text, bool in_ms, sim_text *out)
{
    sim_text_set(out, "");
    while (*text) {
        if (!in_ms && sim_starts_with(text, WAIT_PICTURE_BEGIN)) {
            const char *end = strstr(text, WAIT_PICTURE_END);
            text = end ? end : text + strlen(text); /* a full line is cut short */
            continue;
        }
        if (is_picture_mark(text)) {
            text += strlen(WAIT_PICTURE_END);
            continue;
        }
        uint64_t us;
        const size_t len = read_instant(text, &us);
        if (!len) {
            sim_text_char(out, *text++);
            continue;
        }
        if (in_ms)
            sim_text_format(out, "%" PRIu64 " ms", us / 1000);
        else
            sim_text_us(out, trace_rounded_us(us, digits_of_instant(q, us)));
        text += len;
    }
}

/* ---- places ---- */

/* Keeps the numbers sorted and distinct. */
static void add_number(uint64_t *numbers, uint32_t *n, uint64_t number)
{
    uint32_t i = 0;
    while (i < *n && numbers[i] < number)
        i++;
    if (*n == TRACE_WAITING_EVENTS_MAX || (i < *n && numbers[i] == number))
        return;
    memmove(numbers + i + 1, numbers + i, ((*n)++ - i) * sizeof number);
    numbers[i] = number;
}

static void add_citations(trace_waiting_line *to, const trace_waiting_line *from)
{
    for (uint32_t i = 0; i < from->events_n; i++)
        add_number(to->events, &to->events_n, from->events[i]);
    if (!to->first_shown)
        to->first_shown = from->first_shown;
    for (uint32_t i = 0; i < from->shown_n; i++)
        add_number(to->shown, &to->shown_n, from->shown[i]);
    for (uint32_t i = 0; i < from->numbered_n; i++)
        add_number(to->numbered, &to->numbered_n, from->numbered[i]);
}

void wait_cite(inquiry *q, const trace_event *e)
{
    if (e)
        add_number(q->draft.events, &q->draft.events_n, e->seq);
}

void wait_cite_sentence(inquiry *q, const trace_waiting_line *sentence)
{
    add_citations(&q->draft, sentence);
}

void wait_drop_citations(inquiry *q)
{
    q->draft.events_n = q->draft.shown_n = q->draft.first_shown = q->draft.numbered_n = 0;
    q->draft.from_us = q->draft.to_us = q->draft.as_of = 0;
}

void wait_cover(inquiry *q, sim_us from_us, sim_us to_us)
{
    assert(from_us <= to_us);
    q->draft.from_us = from_us;
    q->draft.to_us = to_us;
    q->draft.as_of = q->seq;
}

const char *wait_event(inquiry *q, uint64_t seq)
{
    add_number(q->draft.numbered, &q->draft.numbered_n, seq);
    return wait_format(q, "event %" PRIu64, seq);
}

const char *wait_line(inquiry *q, uint32_t line)
{
    add_number(q->draft.shown, &q->draft.shown_n, line);
    if (!q->draft.first_shown)
        q->draft.first_shown = line;
    return wait_format(q, "line %u", line);
}

/* A write of a load happens during a later line, which only lets time pass. */
static uint32_t line_of(const inquiry *q, const trace_event *e)
{
    return trace_load_of(q->t, e) ? q->t->events[e->cause - 1].line : e->line;
}

const char *wait_place(inquiry *q, const trace_event *e)
{
    wait_cite(q, e);
    if (e->line)
        return wait_line(q, line_of(q, e));
    if (!e->origin || !*e->origin->source)
        return wait_format(q, "at %s", wait_instant(q, e->at_us));
    if (!q->t->imported)
        return e->origin->source;
    sim_text text = {0};
    trace_origin_text(q->t, e->origin, &text);
    return sim_arena_keep(&q->arena, &text);
}

const char *wait_moment(inquiry *q, const trace_event *e)
{
    if (!trace_lets_time_flow(wait_command_at(q->t, e)))
        return wait_place(q, e);
    wait_cite(q, e);
    return wait_format(q, "at %s", wait_instant(q, e->at_us));
}

const char *wait_places(inquiry *q)
{
    assert(q->draft.events_n);
    trace_waiting_line lines = {0};
    for (uint32_t i = 0; i < q->draft.events_n; i++)
        add_number(lines.shown, &lines.shown_n,
                   line_of(q, &q->t->events[q->draft.events[i] - 1]));
    if (!lines.shown[0]) /* an event has no line, as in a recording */
        return wait_place(q, &q->t->events[q->draft.events[q->draft.events_n - 1] - 1]);
    wait_cite_sentence(q, &lines);
    sim_text text = sim_text_formatted("line%s ", sim_plural(lines.shown_n));
    for (uint32_t i = 0; i < lines.shown_n; i++)
        sim_text_format(&text, "%s%" PRIu64, sim_list_separator(i, lines.shown_n),
                        lines.shown[i]);
    return sim_arena_keep(&q->arena, &text);
}

const char *wait_command_words(inquiry *q, const trace_event *command)
{
    return wait_format(q, "`%.*s` (%s)", SIM_SHORTENED(command->as->text.text, 60),
                       wait_place(q, command));
}

bool wait_shows_line(const trace_waiting_line *sentences, uint32_t n, uint64_t line)
{
    for (uint32_t i = 0; i < n; i++)
        for (uint32_t k = 0; k < sentences[i].shown_n; k++)
            if (sentences[i].shown[k] == line)
                return true;
    return false;
}

bool wait_has_cited_line(const inquiry *q, uint32_t line)
{
    return wait_shows_line(q->sentences, q->sentences_n, line) || wait_reason_shows(q, line);
}

bool wait_reason_shows(const inquiry *q, uint64_t line)
{
    return q->reason && wait_shows_line(q->reason->lines, q->reason->lines_n, line);
}

bool wait_shows_new_line(const inquiry *q, const trace_waiting_line *sentence)
{
    for (uint32_t i = 0; i < sentence->shown_n; i++)
        if (!wait_reason_shows(q, sentence->shown[i]))
            return true;
    return false;
}

bool wait_may_advise_wait(inquiry *q)
{
    q->advises_wait = true;
    return !q->t->reruns || !q->t->reruns->waiting_is_useless;
}

/* ---- lines ---- */

/* Replaces control characters, and ends a text that is too long with an ellipsis. */
static void append(char line[TRACE_WAITING_TEXT_BYTES], const char *text)
{
    size_t len = strlen(line);
    for (size_t rest = strlen(text); rest;) {
        bool printable;
        uint64_t us;
        size_t bytes = sim_text_next(text, rest, &printable);
        if (*text == *WAIT_AND) { /* NOLINT(clang-analyzer-security.ArrayBound) */
            append(line, "; ");
            append(line, text + 1);
            return;
        }
        if (read_instant(text, &us)) {
            bytes = read_instant(text, &us);
            printable = true;
        } else if (is_picture_mark(text)) {
            bytes = strlen(WAIT_PICTURE_END);
            printable = true;
        }
        if (len + bytes + sizeof "…" > TRACE_WAITING_TEXT_BYTES) {
            if (len + sizeof "…" <= TRACE_WAITING_TEXT_BYTES)
                memcpy(line + len, "…", sizeof "…");
            return;
        }
        memcpy(line + len, printable ? text : "?", printable ? bytes : 1);
        len += printable ? bytes : 1;
        line[len] = '\0';
        text += bytes;
        rest -= bytes;
    }
}

static void remove_sentence(inquiry *q, uint32_t i)
{
    for (q->sentences_n--; i < q->sentences_n; i++) {
        q->sentences[i] = q->sentences[i + 1];
        q->ranks[i] = q->ranks[i + 1];
    }
}

/* Joins the two neighbors that give the shortest line. */
static void join_shortest(inquiry *q)
{
    uint32_t best = 0;
    size_t shortest = SIZE_MAX;
    for (uint32_t i = 0; i + 1 < q->sentences_n; i++) {
        const size_t len = strlen(q->sentences[i].text) + strlen(q->sentences[i + 1].text);
        if (len < shortest) {
            shortest = len;
            best = i;
        }
    }
    trace_waiting_line *first = &q->sentences[best], *second = first + 1;
    append(first->text, first->is_row ? "; " : " ");
    append(first->text, second->text + strspn(second->text, " "));
    add_citations(first, second);
    first->from_us = sim_min(first->from_us, second->from_us);
    first->to_us = sim_max(first->to_us, second->to_us);
    remove_sentence(q, best + 1);
}

/* The rank among whose sentences this one stands. */
static wait_rank place_of(wait_rank rank)
{
    if (rank == WAIT_SYMPTOM)
        return WAIT_DETAIL;
    return rank == WAIT_OMISSION ? WAIT_SUBJECT : rank;
}

void wait_forget_symptoms(inquiry *q)
{
    for (uint32_t i = q->sentences_n; i--;)
        if (q->ranks[i] == WAIT_SYMPTOM)
            remove_sentence(q, i);
}

void wait_retract(inquiry *q, const char *text)
{
    for (uint32_t i = q->sentences_n; i--;)
        if (sim_equals(q->sentences[i].text, wait_format(q, "%s.", text)))
            remove_sentence(q, i);
}

/* Removes a last clause "; a quorum is 3 of 4" with which another sentence ends. */
static void drop_repeated_ending(const inquiry *q, char *text)
{
    char *ending = strrchr(text, ';');
    if (!ending || !sim_starts_with(ending, "; a quorum is"))
        return;
    for (uint32_t i = 0; i < q->sentences_n; i++) {
        if (sim_equals(strrchr(q->sentences[i].text, ';'), ending)) {
            memcpy(ending, ".", sizeof ".");
            return;
        }
    }
}

static bool has_sentence(const inquiry *q, const char *text)
{
    for (uint32_t i = 0; i < q->sentences_n; i++)
        if (sim_equals(q->sentences[i].text, text))
            return true;
    return false;
}

static void add_sentence(inquiry *q, wait_rank rank, const char *text, bool is_row)
{
    if (!q->draft.as_of)
        wait_cover(q, q->now_us, q->now_us);
    trace_waiting_line sentence = q->draft;
    wait_drop_citations(q);
    append(sentence.text, text);
    sentence.is_row = is_row;
    q->explained |=
        place_of(rank) != WAIT_SUBJECT && rank != WAIT_SCRIPTED && rank != WAIT_CONTEXT;
    q->has_omission |= rank == WAIT_OMISSION;
    if (!is_row && has_sentence(q, sentence.text))
        return;
    drop_repeated_ending(q, sentence.text);
    if (q->sentences_n == WAIT_SENTENCES_MAX)
        join_shortest(q);
    uint32_t at = q->sentences_n++;
    for (; at > 0 && place_of(q->ranks[at - 1]) > place_of(rank); at--) {
        q->sentences[at] = q->sentences[at - 1];
        q->ranks[at] = q->ranks[at - 1];
    }
    q->sentences[at] = sentence;
    q->ranks[at] = rank;
}

/* The node whose name is the first word of the text, or 0. */
static sim_id node_at_start(const inquiry *q, const char *text)
{
    size_t len = strcspn(text, " ,");
    if (len && text[len - 1] == ':')
        len--;
    return (sim_id)(trace_node_index(&q->t->header, text, len) + 1);
}

void wait_say(inquiry *q, wait_rank rank, const char *format, ...)
{
    sim_text text = {0};
    SIM_TEXT_FORMAT_REST(&text, format);
    sim_text_char(&text, '.');
    const sim_id subject = node_at_start(q, text.at);
    if (rank == WAIT_COUNTED) /* a count that begins with no node may be about any */
        q->counted |= subject ? sim_one(subject) : q->all;
    if (!subject && text.at[0] >= 'a' && text.at[0] <= 'z') /* a name keeps its case */
        text.at[0] = (char)(text.at[0] - 'a' + 'A');
    add_sentence(q, rank, text.at, /*is_row=*/false);
    sim_text_free(&text);
}

/* Adds a line with the time and the first `len` bytes of the text, and a line for each further
 * clause.  All have the same citations. */
static void add_rows(inquiry *q, const char *time, const char *text, size_t len)
{
    const trace_waiting_line cited = q->draft;
    while (*text) {
        q->draft = cited;
        add_sentence(q, WAIT_DETAIL, wait_format(q, "  %-6s %.*s", time, (int)len, text),
                     /*is_row=*/true);
        text += len;
        if (*text)
            text += strlen(WAIT_AND);
        time = "";
        len = strcspn(text, WAIT_AND);
    }
}

/* The first line of a row takes two clauses, unless one of them already has a second part that
 * explains it.  As a heuristic, the punctuation tells that. */
static size_t length_of_first_line(inquiry *q, const char *text)
{
    const size_t one = strcspn(text, WAIT_AND);
    if (!text[one])
        return one;
    const size_t two = one + 1 + strcspn(text + one + 1, WAIT_AND);
    const char *pair = wait_format(q, "%.*s", (int)two, text);
    return strchr(pair, ':') || strstr(pair, ", which") || strstr(pair, ", but") ? one : two;
}

void wait_say_row(inquiry *q, sim_us us, const char *text)
{
    add_rows(q, wait_time(q, us), text, length_of_first_line(q, text));
}

void wait_say_untimed_rows(inquiry *q, const char *text)
{
    add_rows(q, "", text, strcspn(text, WAIT_AND));
}

const char *wait_as_clause(inquiry *q, const trace_waiting_line *sentence)
{
    const char *text = sentence->text;
    const bool is_name = trace_node_index(&q->t->header, text, strcspn(text, " ,")) >= 0;
    const bool is_capital = !is_name && text[0] >= 'A' && text[0] <= 'Z';
    return wait_format(q, "%c%.*s", is_capital ? text[0] - 'A' + 'a' : text[0],
                       (int)strlen(text) - 2, text + 1);
}

static bool shows_only_cleared_lines(const trace_proof *proof,
                                     const trace_waiting_line *sentence)
{
    for (uint32_t i = 0; i < sentence->shown_n; i++)
        if (!trace_proof_clears(proof, sentence->shown[i]))
            return false;
    return sentence->shown_n > 0;
}

/* The rows of a path stay, because their times add up to the whole. */
static void drop_cleared_faults(inquiry *q)
{
    const trace_proof *proof = trace_proof_of(q->t, q->later_seq ? q->later_seq : q->seq);
    if (!proof || proof->kind != TRACE_PASSES_WITHOUT)
        return;
    for (uint32_t i = q->sentences_n; i--;)
        if (!q->sentences[i].is_row && place_of(q->ranks[i]) != WAIT_SUBJECT &&
            shows_only_cleared_lines(proof, &q->sentences[i]))
            remove_sentence(q, i);
}

void wait_pack(inquiry *q, const char *doubt, trace_waiting *out)
{
    drop_cleared_faults(q);
    bool has_rows = false;
    for (uint32_t i = 0; i < q->sentences_n; i++)
        has_rows |= q->sentences[i].is_row;
    uint32_t lines_max = has_rows ? TRACE_OUTAGE_LINES_MAX : TRACE_WAITING_LINES_MAX;
    if (q->t->imported)
        lines_max = TRACE_WAITING_LOGGED_MAX;
    while (q->sentences_n + (doubt != NULL) > lines_max)
        join_shortest(q);
    if (doubt) {
        q->sentences[q->sentences_n] = (trace_waiting_line){0};
        append(q->sentences[q->sentences_n++].text, doubt);
    }
    out->awaits_reruns = q->advises_wait && q->t->reruns && q->t->reruns->is_pending;
    out->has_doubt = doubt != NULL;
    out->lines_n = q->sentences_n;
    out->counted = q->counted;
    out->counted_since = q->counted && q->counts ? q->counts->since : 0;
    for (uint32_t i = 0; i < q->sentences_n; i++) {
        sim_text text = {0};
        out->lines[i] = q->sentences[i];
        out->lines[i].text[0] = '\0';
        const char *words = q->sentences[i].text;
        if (q->later_seq && !(doubt && i + 1 == q->sentences_n))
            words = wait_in_past(q, words);
        put_instants(q, words, /*in_ms=*/false, &text);
        append(out->lines[i].text, text.at);
        put_instants(q, words, /*in_ms=*/true, &text);
        append(out->lines[i].in_ms, text.at);
        sim_text_free(&text);
    }
}

const char *trace_waiting_heading(const trace_waiting *why)
{
    if (why->is_after_violation)
        return "Faults in force";
    if (why->is_path)
        return "The request";
    if (why->trail.n && !why->has_failed)
        return "The outage";
    if (why->differs)
        return "Why it differs";
    return why->has_failed ? "Why it failed" : "Why it waits";
}

void trace_waiting_print(const trace_waiting *why, bool colour, sim_text *out)
{
    if (why->awaits_reruns)
        sim_text_char(out, '\0');
    if (why->lines_n)
        sim_text_format(out, colour ? "\n\033[1m%s\033[0m\n" : "\n%s\n",
                        trace_waiting_heading(why));
    for (uint32_t i = 0; i < why->lines_n; i++)
        sim_text_format(out, "  %s\n", why->lines[i].text);
}

bool trace_waiting_shows_line(const trace_waiting *why, uint32_t line)
{
    return wait_shows_line(why->lines, why->lines_n, line);
}
