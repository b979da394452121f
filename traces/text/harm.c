/* harm.c - says what a violation means for the application and its clients.
 *
 * Each rule of the checker has a template, such as "%n appends %2 while %1 is not committed."
 * This file fills in its placeholders from the trace; sim/checker/rules.h lists them.  A
 * violation has two facts, numbered 0 and 1: the events that contradict each other. */
#include "traces/text/harm.h"
#include "sim/base/compare.h"
#include "sim/checker/rules.h"
#include "traces/model/phrases.h"
#include "traces/model/requests/request_records.h"
#include "traces/model/typed_fields.h"
#include "traces/model/violations.h"
#include "traces/text/entry_words.h"
#include "traces/text/recovery.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>

enum { LISTED_MAX = 3 }; /* entries that a sentence names; others are counted */

typedef struct harm {
    entry_history history;
    const trace_event *violation;
    uint64_t index[2]; /* of each fact */
    sim_text *out;
    bool follows_facts; /* the text stands below the two facts, which show the two states */
} harm;

static sim_id node_of(const harm *report, int fact)
{
    return report->history.facts[fact] ? report->history.facts[fact]->node_id : 0;
}

static const char *name_of(const harm *report, sim_id node)
{
    return node ? report->history.t->names[node] : "a node";
}

static history_entry committed_entry(const harm *report, uint64_t index)
{
    const history_entry *entry = history_find(&report->history.committed, index);
    return entry ? *entry : (history_entry){.id.index = index};
}

/* The entry at that index, as the node of a fact had it.  A snapshot may have replaced it. */
static history_entry entry_at_fact(harm *report, int fact, uint64_t index)
{
    const trace_event *e = report->history.facts[fact];
    if (!e)
        return committed_entry(report, index);
    const history_entry entry = history_entry_of(&report->history, e->node_id, index, e->seq);
    const bool is_in_snapshot =
        e->node_id && !entry.text &&
        index <= trace_model_node(report->history.model, e->node_id)->snapshot.index;
    return is_in_snapshot ? committed_entry(report, index) : entry;
}

/* ---- lists of committed entries ---------------------------------------------------------- */

/* How much clients care about an entry. */
enum { NO_WRITE, OTHER_WRITE, ACKNOWLEDGED_WRITE };

static int importance(const harm *report, const history_entry *entry)
{
    if (!entry_words_is_write(entry))
        return NO_WRITE;
    return history_acknowledgment(&report->history, entry) ? ACKNOWLEDGED_WRITE : OTHER_WRITE;
}

/* Names the most important of the committed entries in this range of positions. */
static void put_list(const harm *report, const history_entry *first, const history_entry *end)
{
    const history_entry *listed[LISTED_MAX];
    size_t n = 0;
    for (int wanted = ACKNOWLEDGED_WRITE; !n && wanted >= NO_WRITE; wanted--)
        for (const history_entry *entry = first; entry < end && n < LISTED_MAX; entry++)
            if (importance(report, entry) == wanted)
                listed[n++] = entry;
    const size_t others = (size_t)(end - first) - n;
    for (size_t i = 0; i < n; i++) {
        sim_text_put(report->out, sim_list_separator(i, n + others));
        entry_words_entry(&report->history, listed[i], report->out);
    }
    if (others)
        sim_text_format(report->out, " and %zu other committed entr%s", others,
                        others == 1 ? "y" : "ies");
}

/* The entries from `first` to `last` that were committed.  False: the trace has none. */
static bool put_committed(const harm *report, uint64_t first, uint64_t last)
{
    const history_list *all = &report->history.committed;
    size_t from = 0;
    while (from < all->n && all->at[from].id.index < first)
        from++;
    size_t to = from;
    while (to < all->n && all->at[to].id.index <= last)
        to++;
    if (from < to)
        put_list(report, all->at + from, all->at + to);
    return from < to;
}

/* The committed entries up to `last` that a node lacks at the second fact.  Behind its first
 * missing entry, a log has no committed one (thesis 3.5).  False: none is known. */
static bool put_lacking(harm *report, sim_id node, uint64_t last)
{
    entry_history *h = &report->history;
    const uint64_t seq = h->facts[1] ? h->facts[1]->seq : report->violation->seq - 1;
    trace_model_seek(h->model, seq);
    const uint64_t base = node ? trace_model_node(h->model, node)->snapshot.index : 0;
    for (size_t i = 0; i < h->committed.n; i++) {
        const sim_entry_id id = h->committed.at[i].id;
        if (id.index > base && history_entry_of(h, node, id.index, seq).id.term != id.term)
            return put_committed(report, id.index, last);
    }
    return false;
}

/* ---- two entries at one index ------------------------------------------------------------ */

/* Whether the node's log has another entry in this one's place, or none, at the violation. */
static bool is_gone(harm *report, sim_id node, sim_entry_id entry)
{
    if (!node || !entry.term)
        return false;
    const history_entry now =
        history_entry_of(&report->history, node, entry.index, report->violation->seq);
    return entry.index > trace_model_node(report->history.model, node)->snapshot.index &&
           now.id.term != entry.term;
}

/* '2@1 is "add 2" on n1 and "add 1" on n5.' */
static void put_conflict(harm *report, const history_entry entries[2], const sim_id nodes[2])
{
    sim_text values[2] = {{0}, {0}};
    entry_words_values(&report->history, entries, values);
    const sim_entry_id id = entries[0].id;
    const bool same_id = id.term && id.term == entries[1].id.term;
    for (int i = 0; i < 2; i++)
        if (!same_id && entries[i].id.term)
            sim_text_format(&values[i], " (%s)",
                            trace_entry((sim_entry_id){id.index, entries[i].id.term}).text);
    if (same_id)
        sim_text_format(report->out, "%s", trace_entry(id).text);
    else
        sim_text_format(report->out, "Index %" PRIu64, id.index);
    if (nodes[0] == nodes[1])
        sim_text_format(report->out, " was %s on %s, and is %s there now.\n", values[0].at,
                        name_of(report, nodes[0]), values[1].at);
    else if (is_gone(report, nodes[0], id))
        sim_text_format(report->out, " was %s on %s, and is %s on %s.\n", values[0].at,
                        name_of(report, nodes[0]), values[1].at, name_of(report, nodes[1]));
    else
        sim_text_format(report->out, " is %s on %s and %s on %s.\n", values[0].at,
                        name_of(report, nodes[0]), values[1].at, name_of(report, nodes[1]));
    sim_text_free(&values[0]);
    sim_text_free(&values[1]);
}

/* A node that has not even reached the entry's term, and has committed nothing in its place, is
 * only behind.  Raft would still bring it the entry. */
static bool is_only_behind(const harm *report, sim_id node, sim_entry_id entry)
{
    trace_model_seek(report->history.model, report->violation->seq);
    const trace_node *state = node ? trace_model_node(report->history.model, node) : NULL;
    return state && state->term < entry.term && state->commit < entry.index;
}

/* Of two entries at one index, each node is without the other's.  Names those that are
 * acknowledged writes, unless the node without it is only behind.  fate: "lost" or
 * "missing". */
static void put_missing_writes(const harm *report, const history_entry entries[2],
                               const sim_id nodes[2], const char *fate)
{
    if (!entries[0].content || !entries[1].content)
        return;
    if (entries[0].content->checksum == entries[1].content->checksum &&
        entries[0].id.term == entries[1].id.term)
        return;
    /* If both were on one node, that has the later entry, and is only without the first. */
    const int missing_n = nodes[0] == nodes[1] ? 1 : 2;
    for (int i = 0; i < missing_n; i++) {
        const sim_id without = nodes[1 - i];
        if (entry_words_is_write(&entries[i]) &&
            history_acknowledgment(&report->history, &entries[i]) &&
            !is_only_behind(report, without, entries[i].id)) {
            sim_text_format(report->out, "On %s, ", name_of(report, without));
            entry_words_entry(&report->history, &entries[i], report->out);
            sim_text_format(report->out, " is %s.\n", fate);
        }
    }
}

static void compare_facts_at(harm *report, uint64_t index, bool names_missing_writes)
{
    const history_entry entries[2] = {entry_at_fact(report, 0, index),
                                      entry_at_fact(report, 1, index)};
    const sim_id nodes[2] = {node_of(report, 0), node_of(report, 1)};
    if (index)
        put_conflict(report, entries, nodes);
    if (index && names_missing_writes)
        put_missing_writes(report, entries, nodes, "lost");
}

static void compare_values(harm *report)
{
    compare_facts_at(report, report->index[0], /*names_missing_writes=*/false);
}

static void compare_entries(harm *report)
{
    compare_facts_at(report, report->index[0], /*names_missing_writes=*/true);
}

/* The logs agree at the facts' index, but not before it.  A snapshot can be the reason. */
static void compare_previous_entries(harm *report)
{
    compare_facts_at(report, report->index[0] ? report->index[0] - 1 : 0,
                     /*names_missing_writes=*/true);
    const trace_event *append = report->history.facts[1];
    const trace_event *before = append && append->seq > 2 ? append - 1 : NULL;
    if (!before || before->kind != SIM_EVENT_SNAPSHOT || before->node_id != append->node_id)
        return;
    const history_entry had =
        history_entry_of(&report->history, append->node_id, report->index[0], before->seq - 1);
    if (had.id.term && had.id.term == entry_at_fact(report, 1, report->index[0]).id.term)
        sim_text_format(
            report->out,
            "%s keeps %s, although its new snapshot has replaced the entry before it.\n",
            append->node, trace_entry(had.id).text);
}

/* The second fact is a follower's reply to its leader. */
static void compare_with_leader(harm *report)
{
    const trace_event *reply = report->history.facts[1];
    if (!reply || reply->kind != SIM_EVENT_SEND)
        return;
    const sim_id nodes[2] = {reply->node_id, trace_envelope_of(reply)->head.to};
    history_entry entries[2];
    for (int i = 0; i < 2; i++) {
        entries[i] = history_entry_of(&report->history, nodes[i], report->index[0], reply->seq);
        if (!entries[i].text) /* it is in a snapshot */
            entries[i] = committed_entry(report, report->index[0]);
    }
    put_conflict(report, entries, nodes);
    put_missing_writes(report, entries, nodes, "missing");
}

/* ---- different states -------------------------------------------------------------------- */

/* The hash of the state that a fact is about, or 0. */
static uint64_t hash_of(const harm *report, int fact)
{
    const trace_event *e = report->history.facts[fact];
    const uint64_t index = report->index[fact];
    if (e->kind == SIM_EVENT_SNAPSHOT)
        return e->as->snapshot.hash;
    const bool has_hash = e->kind == SIM_EVENT_APPLY && e->as->apply.hashes &&
                          e->as->apply.from <= index && index <= e->as->apply.to;
    return has_hash ? e->as->apply.hashes[index - e->as->apply.from] : 0;
}

/* Rebuilds the state of a fact from the commands.  Its hash shows whether that has worked. */
static bool rebuild_state(const harm *report, int fact, sim_text *out)
{
    const entry_history *h = &report->history;
    sim_pool *pool = sim_pool_new(NULL);
    const void *state = history_replay(h, &h->applied[fact], report->index[fact], pool);
    const bool is_known = state && history_app(h)->hash(state) == hash_of(report, fact);
    if (is_known)
        history_app(h)->show(state, out);
    sim_pool_free(pool);
    return is_known;
}

/* Names the first index at which the two nodes have applied different commands.  False: none is
 * known. */
static bool put_first_applied_difference(harm *report)
{
    const history_list *applied = report->history.applied;
    for (size_t i = 0; i < applied[0].n && applied[0].at[i].id.index <= report->index[0]; i++) {
        const history_entry *a = &applied[0].at[i];
        const history_entry *b = history_find(&applied[1], a->id.index);
        if (b && a->content && b->content && a->content->checksum != b->content->checksum) {
            const history_entry entries[2] = {*a, *b};
            const sim_id nodes[2] = {node_of(report, 0), node_of(report, 1)};
            put_conflict(report, entries, nodes);
            put_missing_writes(report, entries, nodes, "lost");
            return true;
        }
    }
    return false;
}

static void put_state_origin(const harm *report, int fact)
{
    const trace_event *e = report->history.facts[fact];
    const trace_event *snapshot =
        e->kind == SIM_EVENT_SNAPSHOT ? e : report->history.installed[fact];
    if (snapshot)
        sim_text_format(report->out,
                        "%s took its state from a snapshot up to %s (event %" PRIu64 ").\n",
                        e->node, trace_entry(snapshot->as->snapshot.last).text, snapshot->seq);
}

static void compare_states(harm *report)
{
    if (!node_of(report, 0) || !node_of(report, 1) || report->index[0] != report->index[1])
        return;
    const char *names[2] = {name_of(report, node_of(report, 0)),
                            name_of(report, node_of(report, 1))};
    const bool commands_differ = put_first_applied_difference(report);
    sim_text states[2] = {{0}, {0}};
    sim_text quoted[2] = {{0}, {0}};
    const bool known[2] = {rebuild_state(report, 0, &states[0]),
                           rebuild_state(report, 1, &states[1])};
    const int known_fact = known[0] ? 0 : 1; /* if only one state is known */
    entry_words_contrast(states, quoted);
    if (known[0] && known[1] && !report->follows_facts)
        sim_text_format(report->out,
                        "After index %" PRIu64 ", the state is %s on %s and %s on %s.\n",
                        report->index[0], quoted[0].at, names[0], quoted[1].at, names[1]);
    else if (known[0] != known[1] && !report->follows_facts)
        sim_text_format(report->out,
                        "The commands up to index %" PRIu64
                        " give the state %s, as on %s. %s has another, which the trace does "
                        "not show.\n",
                        report->index[0], quoted[known_fact].at, names[known_fact],
                        names[1 - known_fact]);
    else if (!known[0] && !known[1] && !commands_differ)
        sim_text_put(report->out,
                     "The trace shows no command that differs between the two, and "
                     "their states are unknown.\n");
    for (int fact = 0; fact < 2; fact++) {
        if (!commands_differ && !known[fact])
            put_state_origin(report, fact);
        sim_text_free(&states[fact]);
        sim_text_free(&quoted[fact]);
    }
}

/* ---- requests ---------------------------------------------------------------------------- */

/* The fact that is a response, or NULL. */
static const trace_event *response_of(const harm *report)
{
    for (int fact = 0; fact < 2; fact++)
        if (report->history.facts[fact] &&
            report->history.facts[fact]->kind == SIM_EVENT_RESPONSE)
            return report->history.facts[fact];
    return NULL;
}

static const char *command_of(const harm *report, const trace_event *response)
{
    const request_record *r = request_record_of(report->history.model, response);
    return r ? trace_or_empty(r->first_attempt->as->request.command) : "";
}

static void put_request(const trace_event *response, const char *command, size_t bytes,
                        sim_text *out)
{
    entry_words_request(response, out);
    sim_text_put(out, bytes ? " (" : " (its command is unknown");
    if (bytes)
        entry_words_quote(command, bytes, out);
    sim_text_char(out, ')');
}

/* What the committed commands up to an index answer.  False: that is unknown. */
static bool answer_after(const harm *report, uint64_t index, const char *query, size_t bytes,
                         sim_text *out)
{
    sim_pool *pool = sim_pool_new(NULL);
    const void *state = history_replay(&report->history, NULL, index, pool);
    sim_text_set(out, "");
    if (state)
        history_app(&report->history)->query(state, query, bytes, out);
    sim_pool_free(pool);
    return state != NULL;
}

/* A stale read: its node had applied index[1], although index[0] was committed. */
static void compare_answers(harm *report)
{
    const trace_event *response = response_of(report);
    if (!response)
        return;
    size_t bytes;
    const char *query = trace_read_query(command_of(report, response), &bytes);
    sim_text answers[2] = {{0}, {0}}; /* the one that was given, and the right one */
    sim_text quoted[2] = {{0}, {0}};
    sim_text_put(&answers[0], trace_or_empty(response->as->request.answer));
    /* The right answer is trusted only if the same method gives the stale one. */
    const bool is_known = answer_after(report, report->index[1], query, bytes, &answers[1]) &&
                          strcmp(answers[0].at, answers[1].at) == 0 &&
                          answer_after(report, report->index[0], query, bytes, &answers[1]);
    const bool is_wrong = is_known && strcmp(answers[0].at, answers[1].at) != 0;
    if (!is_known)
        answers[1].len = 0;
    entry_words_contrast(answers, quoted);
    sim_text_format(report->out, "On %s, the read in ", response->node);
    put_request(response, query, bytes, report->out);
    sim_text_format(report->out, " returned %s",
                    answers[0].len || !report->history.t->foreign ? quoted[0].at
                                                                  : "an unrecorded answer");
    if (is_wrong)
        sim_text_format(report->out, " instead of %s.\n", quoted[1].at);
    else
        sim_text_put(report->out, is_known ? ", from an outdated state.\n"
                                           : "; the right answer is unknown.\n");
    sim_text_format(report->out, "%s had not applied ", response->node);
    if (!put_committed(report, report->index[1] + 1, report->index[0]))
        sim_text_format(report->out, "index %" PRIu64 ", whose command is unknown",
                        report->index[0]);
    sim_text_put(report->out, ".\n");
    if (is_known && !is_wrong)
        sim_text_put(report->out,
                     "That does not change this answer, but a write could be missed "
                     "in the same way.\n");
    for (int i = 0; i < 2; i++) {
        sim_text_free(&answers[i]);
        sim_text_free(&quoted[i]);
    }
}

/* ---- placeholders ------------------------------------------------------------------------ */

static void put_text(harm *report, const char *text);

/* The first fact has an index only if the data is that of another snapshot. */
static void describe_other_snapshot(harm *report)
{
    put_text(report, report->index[0]
                         ? "%n goes on after index %j with the state of index %i, so it %m."
                         : "%n goes on after index %j with a state that need not be the "
                           "result of the committed commands.");
}

static void describe_discarding(harm *report)
{
    const trace_event *request = trace_disowning_request(report->history.t, report->violation);
    if (!request) {
        put_text(report, "%n discards %d while it leads.");
        return;
    }
    sim_text text = sim_text_formatted(
        "The RequestVote of %%n (event %" PRIu64
        ") already named a log without %%d, so its log "
        "in memory was shorter than the reported one.\nIf the library dropped that entry as a "
        "follower, its adapter must report the truncation in that step "
        "(docs/library/engines.md#truncations).",
        request->seq);
    put_text(report, text.at);
    sim_text_free(&text);
}

/* The placeholders that can begin a harm (see rules.h), and write whole sentences. */
static const struct {
    char letter;
    void (*describe)(harm *report);
} comparisons[] = {
    {'V', compare_values},          {'E', compare_entries},     {'P', compare_previous_entries},
    {'F', compare_with_leader},     {'S', compare_states},      {'A', compare_answers},
    {'T', describe_other_snapshot}, {'D', describe_discarding},
};

static void put_entry(const harm *report, history_entry entry)
{
    entry_words_entry(&report->history, &entry, report->out);
}

/* The committed entries between the indexes of the two facts. */
static void put_between(const harm *report)
{
    const uint64_t low = sim_min(report->index[0], report->index[1]);
    const uint64_t high = sim_max(report->index[0], report->index[1]);
    if (!put_committed(report, low + 1, high))
        put_entry(report, committed_entry(report, high));
}

static void put_lacking_or_unknown(harm *report, sim_id node, uint64_t last)
{
    if (!put_lacking(report, node, last))
        sim_text_put(report->out, "committed entries whose commands are unknown");
}

static void put_answered_request(const harm *report)
{
    const trace_event *response = response_of(report);
    if (!response) {
        sim_text_put(report->out, "request");
        return;
    }
    const char *command = command_of(report, response);
    put_request(response, command, strlen(command), report->out);
}

static void put_placeholder(harm *report, char letter)
{
    const uint64_t *index = report->index;
    const trace_event *second = report->history.facts[1];
    const sim_id node =
        report->violation->node_id ? report->violation->node_id : node_of(report, 1);
    switch (letter) {
    case 'n': /* the node of the violation */
        sim_text_put(report->out, name_of(report, node));
        break;
    case 'o': /* the node of the first fact */
        sim_text_put(report->out, name_of(report, node_of(report, 0)));
        break;
    case 'i':
        sim_text_u64(report->out, index[0]);
        break;
    case 'j':
        sim_text_u64(report->out, index[1]);
        break;
    case '1':
        put_entry(report, entry_at_fact(report, 0, index[0]));
        break;
    case '2':
        put_entry(report, entry_at_fact(report, 1, index[1]));
        break;
    case 'c':
        put_entry(report, committed_entry(report, index[0]));
        break;
    case 'C':
        put_entry(report, committed_entry(report, index[1]));
        break;
    case 'd': /* the entry that the node had just before the second fact */
        put_entry(report, history_entry_of(&report->history, node, index[1],
                                           second ? second->seq - 1 : 0));
        break;
    case 's':
        put_between(report);
        break;
    case 'm':
        sim_text_put(report->out, index[1] > index[0] ? "skips " : "repeats ");
        put_between(report);
        break;
    case 'a':
        sim_text_put(report->out, trace_violation_assertion(report->violation));
        break;
    case 'r':
        put_answered_request(report);
        break;
    case 'l':
        put_lacking_or_unknown(report, node, index[0]);
        break;
    case 'L':
        put_lacking_or_unknown(report, node, UINT64_MAX);
        break;
    default:
        assert(letter == 'O');
        put_lacking_or_unknown(report, node_of(report, 0), UINT64_MAX);
    }
}

static void put_text(harm *report, const char *text)
{
    const size_t start = report->out->len;
    for (const char *at = text; *at; at++) {
        if (*at == '%')
            put_placeholder(report, *++at);
        else
            sim_text_char(report->out, *at);
    }
    /* A fact's entry that begins the sentence gets a capital ("The write"), but a node's name
     * never. */
    if (text[0] == '%' && isdigit((unsigned char)text[1]))
        report->out->at[start] = (char)toupper((unsigned char)report->out->at[start]);
    sim_text_char(report->out, '\n');
}

/* Writes the comparison with which a harm begins, if it has one.  Returns the rest. */
static const char *put_comparison(harm *report, const char *text)
{
    for (size_t i = 0; text[0] == '%' && i < sizeof comparisons / sizeof *comparisons; i++) {
        if (text[1] == comparisons[i].letter) {
            comparisons[i].describe(report);
            return text + 2;
        }
    }
    return text;
}

/* Traces of 0.2.0 and earlier name only the invariant.  RULE_COUNT: the rule is unknown. */
static check_rule rule_of(const trace_event *violation)
{
    const char *id = violation->as->violation.rule;
    const char *invariant = violation->as->violation.invariant;
    if (!id && strcmp(invariant, "linearizable") == 0)
        return RULE_stale_read;
    if (!id)
        return strcmp(invariant, "equal state") == 0 ? RULE_states_differ : RULE_COUNT;
    return check_rule_named(id);
}

/* Whether the template of a harm has a placeholder that names entries or requests. */
static bool names_entries(const char *text)
{
    static const char others[] = "noija"; /* the two nodes, the two indexes, an assertion */
    for (const char *at = strchr(text, '%'); at; at = strchr(at + 1, '%'))
        if (!strchr(others, at[1]))
            return true;
    return false;
}

/* What the nodes of the facts lack, if an operator has recovered them. */
static void put_recovered_losses(harm *report)
{
    sim_set recovered = 0;
    for (const trace_event *e = report->history.t->events; e < report->violation; e++)
        if (trace_is_recovery(e))
            recovered |= sim_one(e->node_id);
    recovered &= sim_one(node_of(report, 0)) | sim_one(node_of(report, 1));
    for (sim_id id = 0; (id = sim_next(recovered, id));) {
        const size_t start = report->out->len;
        sim_text_format(report->out, "%s lacks ", name_of(report, id));
        if (put_lacking(report, id, UINT64_MAX)) {
            sim_text_put(report->out, ".\n");
        } else { /* take the beginning back */
            report->out->len = start;
            report->out->at[start] = '\0';
        }
    }
}

/* The caller frees its history. */
static void read_harm(harm *report, const trace *t, const trace_event *violation, sim_text *out)
{
    *report = (harm){
        .violation = violation,
        .index = {trace_violation_index(violation, 0), trace_violation_index(violation, 1)},
        .out = out};
    history_read(&report->history, t, violation);
}

static void put_template(harm *report, check_rule rule)
{
    const char *rest = put_comparison(report, check_rules[rule].harm);
    if (*rest)
        put_text(report, rest);
}

/* Words one fact of two states that differ.  The checker compares only hashes, so its own words
 * name no state.  False: the facts are not about two nodes at one index. */
static bool put_state_fact(const trace *t, const trace_event *violation, int fact,
                           sim_text *out)
{
    harm report;
    read_harm(&report, t, violation, out);
    const bool is_told =
        node_of(&report, 0) && node_of(&report, 1) && report.index[0] == report.index[1];
    sim_text states[2] = {{0}, {0}};
    sim_text quoted[2] = {{0}, {0}};
    if (is_told) {
        const bool known[2] = {rebuild_state(&report, 0, &states[0]),
                               rebuild_state(&report, 1, &states[1])};
        entry_words_contrast(states, quoted);
        sim_text_format(out, "after index %" PRIu64 ", %s's state is ", report.index[0],
                        name_of(&report, node_of(&report, fact)));
        if (known[fact])
            sim_text_put(out, quoted[fact].at);
        else
            sim_text_put(out, fact || known[1]
                                  ? "a different one, which the trace does not show"
                                  : "one that the trace does not show");
        sim_text_format(out, " (event %" PRIu64 ")", report.history.facts[fact]->seq);
    }
    for (int i = 0; i < 2; i++) {
        sim_text_free(&states[i]);
        sim_text_free(&quoted[i]);
    }
    history_free(&report.history);
    return is_told;
}

void trace_put_fact(const trace *t, const trace_event *violation, int fact, sim_text *out)
{
    if (rule_of(violation) != RULE_states_differ || !put_state_fact(t, violation, fact, out))
        sim_text_put(out, fact ? violation->as->violation.other : violation->as->violation.one);
}

const char *trace_fact_words(const trace *t, const trace_event *violation, int fact,
                             sim_arena *arena)
{
    sim_text text = {0};
    trace_put_fact(t, violation, fact, &text);
    return trace_without_event(sim_arena_keep(arena, &text), arena);
}

void trace_harm(const trace *t, const trace_event *violation, sim_text *out)
{
    const check_rule rule = rule_of(violation);
    if (rule == RULE_COUNT)
        return;
    harm report;
    read_harm(&report, t, violation, out);
    put_template(&report, rule);
    recovery_sentences(&report.history, violation, out);
    recovery_advice(&report.history, violation, out);
    history_free(&report.history);
}

void trace_harm_briefly(const trace *t, const trace_event *violation, sim_text *out)
{
    const check_rule rule = rule_of(violation);
    if (rule == RULE_COUNT)
        return;
    harm report;
    read_harm(&report, t, violation, out);
    if (!names_entries(check_rules[rule].harm)) /* otherwise it may name the loss itself */
        put_recovered_losses(&report);
    put_template(&report, rule);
    history_free(&report.history);
}

bool trace_is_risk(const trace_event *violation)
{
    return check_is_risk(rule_of(violation));
}

const char *trace_harm_heading(const trace_event *violation)
{
    return trace_is_risk(violation) ? "The risk" : "The harm";
}

void trace_harm_or_risk(const trace *t, const trace_event *violation, bool is_brief,
                        sim_text *out)
{
    sim_text sentences = {0};
    if (is_brief)
        trace_harm_briefly(t, violation, &sentences);
    else
        trace_harm(t, violation, &sentences);
    if (sentences.len)
        sim_text_format(out, "%s%s", trace_is_risk(violation) ? "The risk: " : "",
                        sentences.at);
    sim_text_free(&sentences);
}

/* Appends nothing if there are no sentences.  It clears them. */
static void flush_paragraph(const char *heading, sim_text *sentences, bool colour,
                            sim_text *out)
{
    if (!sentences->len)
        return;
    trace_put_heading(heading, colour, out);
    sim_text_lines(out, sentences->at, "  ");
    sim_text_clear(sentences);
}

void trace_harm_report(const trace *t, const trace_event *violation, bool colour, sim_text *out)
{
    const check_rule rule = rule_of(violation);
    if (rule == RULE_COUNT)
        return;
    sim_text sentences = {0};
    harm report;
    read_harm(&report, t, violation, &sentences);
    report.follows_facts = true;
    put_template(&report, rule);
    flush_paragraph(trace_harm_heading(violation), &sentences, colour, out);
    recovery_sentences(&report.history, violation, &sentences);
    flush_paragraph("The recovery", &sentences, colour, out);
    recovery_advice(&report.history, violation, &sentences);
    flush_paragraph("To go on", &sentences, colour, out);
    history_free(&report.history);
    sim_text_free(&sentences);
}
