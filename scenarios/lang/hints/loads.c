/* loads.c - rewritings of lines that are meant to start or stop a load, or to bound a measure.
 *
 * People write the parts of such a line in any order.  So each rule picks its parts out of the
 * line, and gives up if a word is left whose meaning it does not know.  Each take function
 * removes what it finds from the draft.  For `expect bob downtime < 2s`, with a load bob:
 *
 *     take() the verb    bob downtime < 2s
 *     take_load()        downtime < 2s         of bob
 *     take_measure()     < 2s                  outage
 *     take_limit()                             at most 2s
 *
 * Nothing is left, so the draft is `expect outage of bob at most 2s`. */
#include "scenarios/lang/conditions/conditions.h"
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

#define CLIENTS "clients writers readers users"
#define READS   "read reads reading reader readers get gets query queries"
#define WRITES                                                                                 \
    "load workload client clients request requests write writes writing writer propose "       \
    "proposes send sends writers users"

/* Removes each of these words or pairs of words.  False: the draft has none. */
static bool take(mender *m, draft *d, const char *words)
{
    const uint32_t before = d->n;
    for (uint32_t i = d->n; i--;) {
        if (i && *draft_text(d, i) &&
            lang_lists_word(words, draft_text(d, i - 1), draft_text(d, i))) {
            i--;
            *d = draft_replace(m, d, i, 2, "");
        } else if (draft_is(d, i, words)) {
            *d = draft_replace(m, d, i, 1, "");
        }
    }
    return d->n < before;
}

/* Removes n words, and returns the last of them. */
static const char *take_at(mender *m, draft *d, uint32_t at, uint32_t n)
{
    const char *last = d->words[at + n - 1].token.text;
    *d = draft_replace(m, d, at, n, "");
    return last;
}

/* The first number behind one of the words, or anywhere if they are NULL.  NULL: there is none.
 */
static const char *take_number(mender *m, draft *d, const char *after)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (isdigit((unsigned char)*draft_text(d, i)) && (!after || draft_is(d, i - 1, after)))
            return after ? take_at(m, d, i - 1, 2) : take_at(m, d, i, 1);
    return NULL;
}

static const lang_load *take_load(mender *m, draft *d)
{
    for (uint32_t i = 0; i < d->n; i++) {
        const char *word = draft_text(d, i); /* perhaps "alice's" */
        const lang_load *load =
            lang_load_named(m->parser->s, sim_arena_text(&m->arena, word, strcspn(word, "'")));
        if (load) {
            take_at(m, d, i, 1);
            return load;
        }
    }
    return NULL;
}

static bool has_only_fillers(const draft *d)
{
    uint32_t i = 0;
    while (i < d->n && draft_is_filler(d, i))
        i++;
    return i == d->n;
}

/* ---- loads ---- */

/* `stop bob`, `load off bob` */
bool draft_stop_load(mender *m, const draft *d, draft *out)
{
    draft rest = *d;
    const lang_load *load = take_load(m, &rest);
    if (!load || !take(m, &rest, "stop stops off end unload cancel kill pause halt remove"))
        return false;
    take(m, &rest, "turn " WRITES " " READS);
    *out =
        draft_replace(m, &(draft){0}, 0, 0, lang_format(&m->arena, "load %s off", load->name));
    return has_only_fillers(&rest);
}

/* The length of `second` in `per second`, or of `100ms` in `per 100ms`.  0: it has none. */
static sim_us take_period(mender *m, draft *d, const char *after)
{
    for (uint32_t i = 1; i < d->n; i++) {
        const char *unit = draft_unit_of(draft_text(d, i));
        const char *period = unit ? lang_format(&m->arena, "1%s", unit) : draft_text(d, i);
        sim_us us = 0;
        if (draft_is(d, i - 1, after) && (unit || draft_is_duration(d, i)) &&
            sim_parse_us(period, strlen(period), &us)) {
            take_at(m, d, i - 1, 2);
            return us;
        }
    }
    return 0;
}

/* A number such as `20`, `2k`, `20rps` or `50ms`. */
typedef struct quantity {
    double value;
    const char *unit; /* or "" */
} quantity;

static quantity quantity_of(const char *number)
{
    char *unit = NULL;
    const double value = strtod(number, &unit);
    return *unit == 'k' ? (quantity){1000 * value, unit + 1} : (quantity){value, unit};
}

/* Returns the word to put after `every`, or NULL if it finds no pace.  The parser judges that
 * word, so it need not be a duration.
 *
 *     every 50ms, 20 per second, 20 rps     50ms
 *     load 50ms                             50ms, as it is; only if `is_load`
 *     0 per second, 5ms per second          a word that the parser refuses */
static const char *take_interval(mender *m, draft *d, bool is_load)
{
    enum { SECOND_US = 1000000 };
    const draft before = *d;
    sim_us period = take_period(m, d, "per ; a every each interval period"); /* ";" was a "/" */
    const bool has_rate_word = take(m, d, "rate rps qps tps hz");
    if (!period && !has_rate_word && !is_load)
        return NULL;
    const char *number = take_number(m, d, NULL);
    const quantity count = number ? quantity_of(number) : (quantity){1, ""};
    const bool has_rate_unit = number && lang_lists_word("rps qps tps hz", count.unit, NULL);
    const bool has_other_unit = number && draft_unit_of(count.unit); /* `rate 50ms` */
    if (!period && (has_rate_unit || (has_rate_word && !has_other_unit)))
        period = SECOND_US;
    if (!period)
        return number;
    const bool is_in_range = count.value > 0 && (double)period / count.value < 1e18;
    if (!is_in_range || (*count.unit && !has_rate_unit))
        return "?";
    sim_text text = {0};
    sim_text_us(&text, (uint64_t)((double)period / count.value + 0.5));
    const char *interval = sim_arena_keep(&m->arena, &text);
    /* The interval stands for each number that has been taken. */
    for (uint32_t i = 0; i < before.n; i++) {
        const char *word = draft_text(&before, i);
        if (isdigit((unsigned char)*word) && !draft_has(d, word))
            draft_converts(m, word, interval);
    }
    return interval;
}

/* The 5 of `5 clients` and `clients 5`.  NULL: the line has no such number. */
static const char *take_clients(mender *m, draft *d)
{
    for (uint32_t i = 0; i < d->n; i++)
        if (d->words[i].token.len && lang_all_digits(&d->words[i].token) &&
            (draft_is(d, i + 1, CLIENTS) ||
             (draft_is(d, i - 1, CLIENTS) && !draft_is(d, i + 1, ", per rps qps"))))
            return take_at(m, d, i, 1);
    return NULL;
}

/* Whether the client stands at these nodes, and does not send to them. */
static bool is_place(const mender *m, const draft *d, uint32_t at)
{
    return draft_is(d, at - 1, "at from near in") ||
           (draft_is_site(m, d, at) && !draft_is(d, at - 1, "to -> via through against on"));
}

/* In `load "add 1" every 1s at dr`, an unknown `dr` is no name of a client. */
static bool is_place_of_name(const draft *d, const lang_token *t)
{
    uint32_t at = 0;
    while (at < d->n && d->words[at].token.text != t->text)
        at++;
    return at < 2 || draft_is(d, at - 1, "as named name called = client writer reader load");
}

/* What a line says about a load.  A text that it lacks is NULL, or for the last three "". */
typedef struct load_parts {
    bool reads;
    const char *clients, *timeout, *length, *interval;
    bool has_command; /* else `command` is an example */
    draft_word command;
    const char *name, *mode;
    const char *nodes; /* such as " to n1 n2 at east" */
} load_parts;

static const char *word_before_node(const mender *m, const draft *d, uint32_t at)
{
    if (at && draft_is_node(m, d, at - 1))
        return ""; /* a list goes on */
    return is_place(m, d, at) ? "at" : "to";
}

/* Sorts the words that the take functions have left.  False: one has no known meaning. */
static bool read_other_words(mender *m, const draft *whole, const draft *rest, load_parts *load)
{
    for (uint32_t i = 0; i < rest->n; i++) {
        const lang_token *t = &rest->words[i].token;
        if (t->quoted) {
            load->command = rest->words[i];
            load->has_command = true;
        } else if (draft_is(rest, i, "index lease stale")) {
            load->mode = t->text;
        } else if (draft_is_node(m, rest, i) && !rest->words[i].written) {
            load->nodes = lang_format(&m->arena, "%s %s %s", load->nodes,
                                      word_before_node(m, rest, i), t->text);
        } else if (draft_is_filler(rest, i) ||
                   draft_is(rest, i, "near via through against ->")) {
            continue;
        } else if (!*load->name && lang_is_name(t->text, t->len) &&
                   is_place_of_name(whole, t) && !lang_command_named(t->text, t->len) &&
                   !lang_looks_like_node(t)) {
            load->name = t->text;
        } else {
            return false;
        }
    }
    return true;
}

/* False: the line is about no requests, or has an unknown word. */
static bool read_load(mender *m, const draft *d, load_parts *load)
{
    draft rest = *d;
    *load = (load_parts){.name = "", .mode = "", .nodes = ""};
    load->clients = take_clients(m, &rest);
    load->reads = take(m, &rest, READS);
    const bool writes = take(m, &rest, WRITES);
    if (!writes && !load->reads)
        return false;
    take(m, &rest, "= add start begin as named name called times ops req");
    load->timeout = take_number(m, &rest, "timeout deadline within");
    load->length = take_number(m, &rest, "for during duration");
    load->interval = take_interval(m, &rest, draft_has(d, "load workload client"));
    take(m, &rest, "each");
    const char *example = lang_app_example(m->parser, load->reads);
    load->command.token =
        (lang_token){.text = example, .len = (uint32_t)strlen(example), .quoted = true};
    return read_other_words(m, d, &rest, load);
}

static const char *invent_name(mender *m)
{
    const char *name = "alice";
    for (uint32_t i = 2; lang_load_named(m->parser->s, name); i++)
        name = lang_format(&m->arena, "client%u", i);
    return name;
}

/* Writes the `load` line, with a note on what one line cannot say. */
static void write_load(mender *m, const load_parts *load, draft *out)
{
    if (load->length)
        out->note = lang_format(&m->arena, "to end it, write 'advance %s' and 'load %s%soff'",
                                load->length, load->name, *load->name ? " " : "");
    else if (load->clients)
        out->note = lang_format(
            &m->arena, "one line with its own name for each of the %s clients", load->clients);
    draft_append(m, out,
                 lang_format(&m->arena, "load %s %s", load->name, load->reads ? "read" : ""));
    draft_add(out, load->command);
    draft_append(m, out,
                 lang_format(&m->arena, "%s every %s %s", load->mode,
                             load->interval ? load->interval : "10ms", load->nodes));
    if (load->timeout)
        draft_append(m, out, lang_format(&m->arena, "timeout %s", load->timeout));
}

/* `client bob writes every 50ms` is a steady client, whichever word begins it. */
bool draft_make_load(mender *m, const draft *d, draft *out)
{
    load_parts load;
    if (!read_load(m, d, &load))
        return false;
    const bool has_site = strstr(load.nodes, " at ") != NULL;
    const bool lacks_name =
        !*load.name && (load.reads || load.timeout || has_site || load.clients);
    if (lacks_name)
        load.name = invent_name(m);
    *out = (draft){.is_example = !load.has_command || lacks_name || !load.interval};
    write_load(m, &load, out);

    /* With a pace, it is a load.  But a rate may be that of each client, or of all together. */
    if (load.interval) {
        if (load.clients && !draft_has(d, "each every"))
            out->doubts_n = 1;
        return true;
    }
    /* A single request at a site is no load, but its author needs the form of one. */
    if (has_site && !draft_is(d, 0, "load workload client reader writer " CLIENTS)) {
        out->doubts_n = 1;
        out->note = "only a load can stand at a site";
        return draft_is_site(m, out, out->n - 1);
    }
    /* Otherwise the line needs a number of clients or a place, or must be `load` with a
     * text. */
    return load.clients || has_site || (draft_is(d, 0, "load") && load.has_command);
}

/* ---- bounds ---- */

/* The row of the measure that the words name, or that they are a guess at.  NULL: none. */
static const scenario_command_info *take_measure(mender *m, draft *d, const char **note)
{
    const scenario_command_info *found = NULL;
    for (lang_guess_cursor c = {0}; lang_next_guess(&c);) {
        if (!c.is_condition || !lang_is_measure(c.row))
            continue;
        /* A later row is more exact, as `p99` is in `p99 latency`. */
        const bool is_named = take(m, d, c.row->name);
        if (take(m, d, c.guess->words) || is_named) {
            found = c.row;
            *note = c.guess->note && !is_named ? c.guess->note : NULL;
        }
    }
    return found;
}

/* `availability at least 99%` allows 1% of unserved writes. */
static const char *other_share(mender *m, const char *share)
{
    uint64_t ppm = 0;
    if (!share || !strchr(share, '%') || !sim_parse_ppm(share, strlen(share), &ppm) ||
        ppm > 1000000)
        return NULL;
    sim_text text = {0};
    sim_text_decimal(&text, 1000000 - ppm, 10000);
    sim_text_char(&text, '%');
    return sim_arena_keep(&m->arena, &text);
}

/* What the words around an amount say. */
typedef struct comparison {
    bool is_negated;
    bool is_strict; /* `<` or `>`, in any words */
    bool is_lower;  /* `>` or `>=`, before any negation */
    bool is_exact;  /* none of the four is there */
} comparison;

static comparison take_comparison(mender *m, draft *d)
{
    const bool is_negated = take(m, d, "no not never zero none");
    const bool above = take(m, d, "> above over more greater longer exceed exceeds");
    const bool below = take(m, d, "< below under less fewer shorter");
    const bool at_least = take(m, d, ">= least at-least min minimum");
    const bool at_most = take(m, d, "<= most at-most max maximum within up-to");
    return (comparison){.is_negated = is_negated,
                        .is_strict = above || below,
                        .is_lower = above || at_least,
                        .is_exact = !above && !below && !at_least && !at_most};
}

/* Returns the limit in the words of the language, such as "at most 2s", or NULL if it has none.
 * `of_duration`: the measure is a time. */
static const char *take_limit(mender *m, draft *d, bool of_duration, bool of_availability)
{
    const comparison is = take_comparison(m, d);
    const char *written = take_number(m, d, NULL);
    const char *amount = of_availability ? other_share(m, written) : written;
    if (!amount) /* `no elections` */
        return is.is_negated && !of_availability ? "0" : NULL;
    if (is.is_negated && !is.is_strict) /* `not 2` is no bound */
        return NULL;
    bool is_lower = is.is_lower;
    uint64_t count = 0;
    if (is.is_negated) { /* `no more than 2` is `at most 2` */
        is_lower = !is_lower;
    } else if (is.is_strict && !of_duration && sim_parse_u64(amount, strlen(amount), &count)) {
        if (is_lower) /* `> 2` is `at least 3` */
            amount = lang_format(&m->arena, "%" PRIu64, count + 1);
        else if (count > 0) /* `< 3` is `at most 2` */
            amount = lang_format(&m->arena, "%" PRIu64, count - 1);
    }
    draft_converts(m, written, amount);
    if (is.is_exact) /* a time or an availability is not meant exactly */
        return of_duration || of_availability ? lang_format(&m->arena, "at most %s", amount)
                                              : amount;
    if (of_availability) /* at least 99% served are at most 1% unserved */
        is_lower = !is_lower;
    return lang_format(&m->arena, "at %s %s", is_lower ? "least" : "most", amount);
}

static const char *measure_for_reads(const char *name)
{
    if (strcmp(name, "unserved_writes") == 0)
        return "unserved_reads";
    return strcmp(name, "write_latency") == 0 ? "read_latency" : name;
}

/* `expect bob downtime < 2s`, `assert at most 2 elections` */
bool draft_make_bound(mender *m, const draft *d, draft *out)
{
    draft rest = *d;
    *out = (draft){0};
    if (!take(m, &rest, "expect assert check require ensure verify"))
        return false;
    const lang_load *load = take_load(m, &rest);
    const bool of_availability = take(m, &rest, "availability uptime success-rate");
    const scenario_command_info *row = take_measure(m, &rest, &out->note);
    if (!row && !of_availability)
        return false;
    const char *name = of_availability ? "unserved_writes" : row->name;
    const bool of_duration = row && strstr(row->forms, "DURATION");
    const char *limit = take_limit(m, &rest, of_duration, of_availability);
    if (!limit)
        return false;
    const bool is_exact = !strchr(limit, ' ');
    if (strcmp(name, "messages") == 0 && is_exact) /* that means `queue` */
        return false;
    const bool is_zero = strspn(limit, "at most 0") == strlen(limit); /* "0" or "at most 0s" */
    if (strcmp(name, "outage") == 0 && is_zero) {
        limit = "at most 100ms";
        out->note = "even a healthy cluster has one as long as its slowest request";
        out->is_example = true;
    }
    const bool names_reads = take(m, &rest, READS);
    if (names_reads || (load && load->reads))
        name = measure_for_reads(name);
    if (strcmp(name, "write_latency") == 0 && draft_has(d, "max maximum worst slowest longest"))
        name = "slowest_write";
    take(m, &rest, "than sees stays lasts count total median worst slowest longest " WRITES);
    const char *subject =
        lang_format(&m->arena, "%s%s%s", name, load ? " of " : "", load ? load->name : "");
    const char *dots = strstr(limit, "..");
    if (dots && !is_exact) { /* from `between 1s and 2s` */
        const char *low = strrchr(limit, ' ');
        limit = lang_format(&m->arena, "at least%.*s and %s at most %s", (int)(dots - low), low,
                            subject, dots + 2);
    }
    *out = draft_replace(m, out, 0, 0, lang_format(&m->arena, "expect %s %s", subject, limit));
    return has_only_fillers(&rest);
}
