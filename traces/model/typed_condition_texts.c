/* typed_condition_texts.c - recovers the parts that decide a condition, for a trace of 0.2.0 or
 * earlier.
 *
 * Such a trace has two texts for an expectation: its condition, and the actual value.
 *
 *     condition    n2 up and leader term 1 commit at least 5
 *     actual       n1 term 1 commit 1
 *     part         subject "commit", about "n1", wanted "5", found "differs"
 *
 * Both consist of "clauses", between which `and` or `or` stands.  The actual value has only the
 * clauses that decide, and does not say which they are.  So each of its clauses is tried
 * against each of the condition.  A clause about a node has "predicates", here `term 1` and
 * `commit at least 5`.  One that the actual value repeats has held, so only the others are to
 * blame.
 *
 * The words are those of 0.2.0, so a new condition needs no change here. */
#include "traces/model/typed_condition_texts.h"
#include "traces/model/typed_words.h"

#include <string.h>

/* The predicates without a value, and those with one. */
#define STATES "follower pre_candidate candidate leader learner up crashed paused"
#define VALUES                                                                                 \
    "term vote follows commit applied last first durable log snapshot config learners "        \
    "transferring sessions state role_changes has sees"

static bool ends_clause(const char *word)
{
    return !*word || word_is(word, "and or within");
}

static words next_clause(words word)
{
    while (!ends_clause(*word))
        word++;
    return **word ? word + 1 : word;
}

static const char *node_or_empty(const trace *t, const char *word)
{
    return word_as_node(t, word) ? word : "";
}

static const char *holds_or_differs(bool holds)
{
    return holds ? "holds" : "differs";
}

/* ---- the predicates of a node ---- */

/* The value that a predicate waits for, or "" if there is none to reach. */
static const char *wanted_by(words predicate)
{
    const bool is_upper_bound = word_is(predicate[2], "most") || /* commit at most 0 */
                                (word_is(*predicate, "sees") &&
                                 word_is(predicate[4], "most")); /* sees n2 match at most 0 */
    if (word_is(*predicate, STATES) || is_upper_bound)
        return "";
    if (word_is(*predicate, "log")) { /* of "1@1 2@1", the text from its last entry on */
        const char *entries = predicate[1];
        const char *blank = strrchr(entries, ' ');
        if (blank)
            return blank + 1;
        return *entries == '"' ? entries + 1 : entries;
    }
    return word_is(predicate[1], "at") ? predicate[3]  /* commit at least 5 */
                                       : predicate[1]; /* commit 5 */
}

/* Whether the actual clause has this predicate with the same value.  For three predicates the
 * next word is only a part of the value, so they never count. */
static bool is_repeated_in(words actual, words predicate)
{
    if (word_is(*predicate, "sees config learners"))
        return false;
    for (words word = actual + 1; !ends_clause(*word); word++) {
        if (word == predicate) /* for a `converge`, both texts are the same words */
            continue;
        if (strcmp(*word, *predicate) != 0)
            continue;
        if (word_is(*predicate, STATES) || strcmp(word[1], predicate[1]) == 0)
            return true;
    }
    return false;
}

/* Skips the nodes and selectors with which a clause begins.  Returns NULL unless they can mean
 * this node, as any selector can. */
static words predicates_about(const trace *t, words clause, const char *node)
{
    words word = clause;
    bool is_meant = word_is(*word, "leader");
    if (is_meant)
        word++;
    for (; word_as_node(t, *word) || word_is(*word, "all others followers"); word++)
        if (!word_as_node(t, *word) || strcmp(*word, node) == 0)
            is_meant = true;
    return is_meant ? word : NULL;
}

/* The actual clause begins with its node. */
static void add_predicates(const trace *t, words clause, words actual, bool holds,
                           trace_parts *out)
{
    const char *node = *actual;
    words word = predicates_about(t, clause, node);
    if (!word)
        return;
    if (word_is(*word, "not")) /* n2 not follower */
        holds = !holds;
    while (!ends_clause(*word)) {
        if (word_is(*word, STATES " " VALUES) && (holds || !is_repeated_in(actual, word)))
            trace_parts_add(out, (sim_condition_part){.subject = *word,
                                                      .about = node,
                                                      .wanted = wanted_by(word),
                                                      .found = holds_or_differs(holds)});
        /* The value of these can look like a predicate, as in `follows leader`. */
        word += word_is(*word, "follows vote has") ? 2 : 1;
    }
}

/* ---- clauses ---- */

/* `leader` and `leader n2` ask who leads.  So does `leader term 1` if the answer is "there is
 * no leader". */
static bool asks_who_leads(const trace *t, words clause, words actual)
{
    if (!word_is(*clause, "leader"))
        return false;
    const char *next = word_as_node(t, clause[1]) ? clause[2] : clause[1];
    return ends_clause(next) || word_is(*actual, "there");
}

/* The node in "n1", or in the "n1," of "leader n1, which has no quorum"; or "". */
static const char *node_before_comma(const trace *t, const char *word)
{
    const size_t len = strcspn(word, ",");
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(t->header.nodes_n), id));)
        if (strlen(t->names[id]) == len && strncmp(t->names[id], word, len) == 0)
            return t->names[id];
    return "";
}

/* The actual value is "leader n1", "no leader" or "there is no leader". */
static void add_leader(const trace *t, words clause, words actual, bool holds, trace_parts *out)
{
    if (!word_is(*actual, "leader there") && !word_is(actual[1], "leader"))
        return;
    const char *leader = word_is(*actual, "leader") ? node_before_comma(t, actual[1]) : "";
    trace_parts_add(out, (sim_condition_part){.subject = *clause,
                                              .about = leader,
                                              .wanted = node_or_empty(t, clause[1]),
                                              .found = holds_or_differs(holds)});
}

/* "no such message …" or "it happened 0 times …" */
static bool has_found_none(words actual)
{
    return word_is(*actual, "no") || word_is(actual[1], "0") || word_is(actual[2], "0");
}

/* `actual` may be the value of another clause.  Only some kinds of clause can tell that. */
static void add_clause(const trace *t, words clause, words actual, bool holds, trace_parts *out)
{
    for (; word_is(*clause, "no not"); clause++)
        holds = !holds;
    sim_condition_part part = {
        .subject = *clause, .about = "", .wanted = "", .found = holds_or_differs(holds)};
    if (asks_who_leads(t, clause, actual)) {
        add_leader(t, clause, actual, holds, out);
    } else if (word_is(clause[1], "equal") || word_is(clause[2], "equal")) {
        /* `logs equal`, `all applied equal` */
        part.subject = word_is(*clause, "logs") ? "logs" : "applied";
        part.about = node_or_empty(t, *actual);
        part.wanted = "equal";
        trace_parts_add(out, part);
    } else if (word_is(*clause, "sent event message")) {
        if (has_found_none(actual))
            part.found = "pending";
        trace_parts_add(out, part);
    } else if (word_as_node(t, *actual)) {
        add_predicates(t, clause, actual, holds, out);
    } else if (strcmp(*clause, *actual) == 0) {
        /* Both begin with the name of a request: `w committed`, or a status as in `w ok`. */
        part.subject = word_is(clause[1], "committed") ? "committed" : "pending";
        part.about = *clause;
        part.wanted = clause[1];
        if (word_is(actual[1], "pending"))
            part.found = "pending";
        trace_parts_add(out, part);
    }
}

void trace_parts_from_text(const trace *t, const trace_event *e, sim_arena *arena,
                           trace_parts *out)
{
    const bool is_command = e->kind == SIM_EVENT_COMMAND;
    words condition = words_of(arena, is_command ? e->as->text.text : e->as->expect.condition);
    const bool is_never = word_is(*condition, "never");
    if (is_never)
        condition++;

    /* A command has no actual value yet, so its first word stands for one. */
    const char *const still_pending[] = {*condition, "pending", "", "", ""};
    words actual = is_command ? still_pending : words_of(arena, e->as->expect.actual);
    const bool holds = !is_command && e->as->expect.passed != is_never;
    if (word_is(*condition, "converge")) /* only the actual value says what is missing */
        condition = actual;
    for (words found = actual; **found; found = next_clause(found))
        for (words clause = condition; **clause; clause = next_clause(clause))
            add_clause(t, clause, found, holds, out);
}
