/* loads.c - rewritings of lines that are meant to start or stop a load, or to bound a measure.
 *
 * People write the parts of such a line in any order.  So each rule picks its parts out of the
 * line, and gives up if a word is left whose meaning it does not know. */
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
            lang_lists_word(words, draft_text(d, i - 1), draft_text(d, i)))
            *d = draft_replace(m, d, --i, 2, "");
        else if (draft_is(d, i, words))
            *d = draft_replace(m, d, i, 1, "");
    }
    return d->n < before;
}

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
        if (load && take_at(m, d, i, 1))
            return load;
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
            sim_parse_us(period, strlen(period), &us) && take_at(m, d, i - 1, 2))
            return us;
    }
    return 0;
}

/* `every 50ms`, or a rate such as `20/s`, `20 rps` or `6 per minute`.  NULL: the line has
 * neither. */
static const char *take_interval(mender *m, draft *d, bool is_load)
{
    enum { SECOND_US = 1000000 };
    const draft before = *d;
    sim_us period = take_period(m, d, "per , a every each interval period");
    const bool has_rate_word = take(m, d, "rate rps qps tps hz");
    const char *number = period || has_rate_word || is_load ? take_number(m, d, NULL) : NULL;
    char *unit = NULL;
    double rate = number ? strtod(number, &unit) : 1;
    if (unit && *unit == 'k') {
        rate *= 1000;
        unit++;
    }
    const bool has_rate_unit = unit && lang_lists_word("rps qps tps hz", unit, NULL);
    if (!period && (has_rate_unit || (has_rate_word && !(unit && draft_unit_of(unit)))))
        period = SECOND_US;
    if (!period)
        return number;
    if (!(rate > 0 && (double)period / rate < 1e18) || (unit && *unit && !has_rate_unit))
        return "?"; /* which does not parse */
    sim_text text = {0};
    sim_text_us(&text, (uint64_t)((double)period / rate + 0.5));
    const char *interval = sim_arena_keep(&m->arena, &text);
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

/* `client bob writes every 50ms` is a steady client, whichever word begins it. */
bool draft_make_load(mender *m, const draft *d, draft *out)
{
    draft rest = *d;
    const char *clients = take_clients(m, &rest);
    const bool reads = take(m, &rest, READS);
    if (!take(m, &rest, WRITES) && !reads)
        return false;
    take(m, &rest, "= add start begin as named name called times ops req");
    const char *timeout = take_number(m, &rest, "timeout deadline within");
    const char *length = take_number(m, &rest, "for during duration");
    const char *interval = take_interval(m, &rest, draft_has(d, "load workload client"));
    take(m, &rest, "each");
    const char *example = lang_app_example(m->parser, reads);
    draft_word text = {
        .token = {.text = example, .len = (uint32_t)strlen(example), .quoted = true}};
    const char *name = "";
    const char *mode = "";
    const char *nodes = "";
    for (uint32_t i = 0; i < rest.n; i++) {
        const lang_token *t = &rest.words[i].token;
        if (t->quoted)
            text = rest.words[i];
        else if (draft_is(&rest, i, "index lease stale"))
            mode = t->text;
        else if (draft_is_node(m, &rest, i) && !rest.words[i].written)
            nodes = lang_format(&m->arena, "%s %s %s", nodes,
                                i && draft_is_node(m, &rest, i - 1) ? ""
                                : is_place(m, &rest, i)             ? "at"
                                                                    : "to",
                                t->text);
        else if (draft_is_filler(&rest, i) || draft_is(&rest, i, "near via through against ->"))
            continue;
        else if (!*name && lang_is_name(t->text, t->len) && is_place_of_name(d, t) &&
                 !lang_command_named(t->text, t->len) && !lang_looks_like_node(t))
            name = t->text;
        else
            return false;
    }
    const bool has_site = strstr(nodes, " at ");
    const bool lacks_name = !*name && (reads || timeout || has_site || clients);
    *out = (draft){.is_example = text.token.text == example || lacks_name || !interval};
    name = lacks_name ? "alice" : name;
    for (uint32_t i = 2; lacks_name && lang_load_named(m->parser->s, name); i++)
        name = lang_format(&m->arena, "client%u", i);
    out->ignored_n =
        clients && interval && !draft_has(d, "each every"); /* or of all together? */
    if (clients)
        out->note = lang_format(
            &m->arena, "one line with its own name for each of the %s clients", clients);
    if (length)
        out->note = lang_format(&m->arena, "to end it, write 'advance %s' and 'load %s%soff'",
                                length, name, *name ? " " : "");
    *out = draft_replace(m, out, 0, 0,
                         lang_format(&m->arena, "load %s %s", name, reads ? "read" : ""));
    draft_add(out, text);
    *out = draft_replace(m, out, out->n, 0,
                         lang_format(&m->arena, "%s every %s %s %s %s", mode,
                                     interval ? interval : "10ms", nodes,
                                     timeout ? "timeout" : "", timeout ? timeout : ""));
    if (!interval && has_site &&
        !draft_is(d, 0, "load workload client reader writer " CLIENTS)) {
        out->ignored_n = 1; /* a single request is no steady client */
        out->note = "only a load can stand at a site";
        return draft_is_site(m, out, out->n - 1);
    }
    return interval || clients || has_site ||
           (draft_is(d, 0, "load") && text.token.text != example);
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

/* Returns "at most 2s" for `< 2s` and `max 2s`, and "at most 2" for `< 3`.  NULL: no amount. */
static const char *take_limit(mender *m, draft *d, bool is_duration, bool is_reversed)
{
    const bool is_negated = take(m, d, "no not never zero none");
    const bool is_above = take(m, d, "> above over more greater longer exceed exceeds");
    const bool is_strict = take(m, d, "< below under less fewer shorter") || is_above;
    const bool is_least =
        (take(m, d, ">= least at-least min minimum") || is_above) != (is_negated && is_strict);
    const bool is_most = take(m, d, "<= most at-most max maximum within up-to");
    const char *amount = take_number(m, d, NULL);
    const char *written = amount;
    amount = is_reversed ? other_share(m, amount) : amount;
    if (!amount || (is_negated && !is_strict))
        return !amount && is_negated && !is_reversed ? "0" : NULL;
    uint64_t n = 0;
    if (is_strict && !is_negated && !is_duration && sim_parse_u64(amount, strlen(amount), &n) &&
        (n || is_least))
        amount = lang_format(&m->arena, "%" PRIu64, is_least ? n + 1 : n - 1);
    draft_converts(m, written, amount);
    if (!is_least && !is_most && !is_strict)
        return is_duration || is_reversed ? lang_format(&m->arena, "at most %s", amount)
                                          : amount;
    return lang_format(&m->arena, "at %s %s", is_least != is_reversed ? "least" : "most",
                       amount);
}

/* `expect bob downtime < 2s`, `assert at most 2 elections` */
bool draft_make_bound(mender *m, const draft *d, draft *out)
{
    draft rest = *d;
    *out = (draft){0};
    if (!take(m, &rest, "expect assert check require ensure verify"))
        return false;
    const lang_load *load = take_load(m, &rest);
    const bool is_reversed = take(m, &rest, "availability uptime success-rate");
    const scenario_command_info *row = take_measure(m, &rest, &out->note);
    const char *name = is_reversed ? "unserved_writes" : row ? row->name : NULL;
    const char *limit =
        name ? take_limit(m, &rest, row && strstr(row->forms, "DURATION"), is_reversed) : NULL;
    if (!limit ||
        (strcmp(name, "messages") == 0 && !strchr(limit, ' '))) /* that means `queue` */
        return false;
    if (strcmp(name, "outage") == 0 && strspn(limit, "at most 0") == strlen(limit)) {
        limit = "at most 100ms";
        out->note = "even a healthy cluster has one as long as its slowest request";
        out->is_example = true;
    }
    if (take(m, &rest, READS) || (load && load->reads))
        name = strcmp(name, "unserved_writes") == 0 ? "unserved_reads"
               : strcmp(name, "write_latency") == 0 ? "read_latency"
                                                    : name;
    if (strcmp(name, "write_latency") == 0 && draft_has(d, "max maximum worst slowest longest"))
        name = "slowest_write";
    take(m, &rest, "than sees stays lasts count total median worst slowest longest " WRITES);
    const char *subject =
        lang_format(&m->arena, "%s%s%s", name, load ? " of " : "", load ? load->name : "");
    const char *dots = strstr(limit, "..");
    if (dots && strchr(limit, ' ')) { /* from `between 1s and 2s` */
        const char *low = strrchr(limit, ' ');
        limit = lang_format(&m->arena, "at least%.*s and %s at most %s", (int)(dots - low), low,
                            subject, dots + 2);
    }
    *out = draft_replace(m, out, 0, 0, lang_format(&m->arena, "expect %s %s", subject, limit));
    return has_only_fillers(&rest);
}
