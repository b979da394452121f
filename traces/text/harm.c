/* harm.c - fills in the placeholders of a rule's harm (see harm.h and rules.h). */
#include "traces/text/harm.h"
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
    bool follows_facts; /* which have said the states */
} harm;

static sim_id node_of(const harm *x, int fact)
{
    return x->history.facts[fact] ? x->history.facts[fact]->node_id : 0;
}

static const char *name_of(const harm *x, sim_id node)
{
    return node ? x->history.t->names[node] : "a node";
}

static history_entry committed_entry(const harm *x, uint64_t index)
{
    const history_entry *entry = history_find(&x->history.committed, index);
    return entry ? *entry : (history_entry){.id.index = index};
}

/* The entry at that index, as the node of a fact had it.  A snapshot may have replaced it. */
static history_entry entry_at_fact(harm *x, int fact, uint64_t index)
{
    const trace_event *e = x->history.facts[fact];
    if (!e)
        return committed_entry(x, index);
    const history_entry entry = history_entry_of(&x->history, e->node_id, index, e->seq);
    return e->node_id && !entry.text &&
                   index <= trace_model_node(x->history.model, e->node_id)->snapshot.index
               ? committed_entry(x, index)
               : entry;
}

/* ---- lists of committed entries ---------------------------------------------------------- */

/* Clients care most about acknowledged writes, then about other writes. */
static int importance(const harm *x, const history_entry *entry)
{
    if (!entry_words_is_write(entry))
        return 0;
    return history_acknowledgment(&x->history, entry) ? 2 : 1;
}

/* Names the most important of the committed entries in this range of positions. */
static void put_list(const harm *x, const history_entry *first, const history_entry *end)
{
    const history_entry *listed[LISTED_MAX];
    size_t n = 0;
    for (int wanted = 2; !n && wanted >= 0; wanted--)
        for (const history_entry *entry = first; entry < end && n < LISTED_MAX; entry++)
            if (importance(x, entry) == wanted)
                listed[n++] = entry;
    const size_t others = (size_t)(end - first) - n;
    for (size_t i = 0; i < n; i++) {
        sim_text_put(x->out, sim_list_separator(i, n + others));
        entry_words_entry(&x->history, listed[i], x->out);
    }
    if (others)
        sim_text_format(x->out, " and %zu other committed entr%s", others,
                        others == 1 ? "y" : "ies");
}

/* The entries from `first` to `last` that were committed.  False: the trace has none. */
static bool put_committed(const harm *x, uint64_t first, uint64_t last)
{
    const history_list *all = &x->history.committed;
    size_t from = 0;
    while (from < all->n && all->at[from].id.index < first)
        from++;
    size_t to = from;
    while (to < all->n && all->at[to].id.index <= last)
        to++;
    if (from < to)
        put_list(x, all->at + from, all->at + to);
    return from < to;
}

/* The committed entries up to `last` that a node lacks at the second fact.  Behind its first
 * missing entry, a log has no committed one (thesis 3.5).  False: none is known. */
static bool put_lacking(harm *x, sim_id node, uint64_t last)
{
    entry_history *h = &x->history;
    const uint64_t seq = h->facts[1] ? h->facts[1]->seq : x->violation->seq - 1;
    trace_model_seek(h->model, seq);
    const uint64_t base = node ? trace_model_node(h->model, node)->snapshot.index : 0;
    for (size_t i = 0; i < h->committed.n; i++) {
        const sim_entry_id id = h->committed.at[i].id;
        if (id.index > base && history_entry_of(h, node, id.index, seq).id.term != id.term)
            return put_committed(x, id.index, last);
    }
    return false;
}

/* ---- two entries at one index ------------------------------------------------------------ */

/* Whether the node's log has another entry in this one's place, or none, at the violation. */
static bool is_gone(harm *x, sim_id node, sim_entry_id entry)
{
    if (!node || !entry.term)
        return false;
    const history_entry now =
        history_entry_of(&x->history, node, entry.index, x->violation->seq);
    return entry.index > trace_model_node(x->history.model, node)->snapshot.index &&
           now.id.term != entry.term;
}

static void put_conflict(harm *x, const history_entry entries[2], const sim_id nodes[2])
{
    sim_text values[2] = {{0}, {0}};
    entry_words_values(&x->history, entries, values);
    const sim_entry_id id = entries[0].id;
    const bool same_id = id.term && id.term == entries[1].id.term;
    for (int i = 0; i < 2; i++)
        if (!same_id && entries[i].id.term)
            sim_text_format(&values[i], " (%s)",
                            trace_entry((sim_entry_id){id.index, entries[i].id.term}).text);
    if (same_id)
        sim_text_format(x->out, "%s", trace_entry(id).text);
    else
        sim_text_format(x->out, "Index %" PRIu64, id.index);
    if (nodes[0] == nodes[1])
        sim_text_format(x->out, " was %s on %s, and is %s there now.\n", values[0].at,
                        name_of(x, nodes[0]), values[1].at);
    else if (is_gone(x, nodes[0], id))
        sim_text_format(x->out, " was %s on %s, and is %s on %s.\n", values[0].at,
                        name_of(x, nodes[0]), values[1].at, name_of(x, nodes[1]));
    else
        sim_text_format(x->out, " is %s on %s and %s on %s.\n", values[0].at,
                        name_of(x, nodes[0]), values[1].at, name_of(x, nodes[1]));
    sim_text_free(&values[0]);
    sim_text_free(&values[1]);
}

/* A node that has not even reached the entry's term, and has committed nothing in its place, is
 * only behind.  Raft would still bring it the entry. */
static bool is_only_behind(const harm *x, sim_id node, sim_entry_id entry)
{
    trace_model_seek(x->history.model, x->violation->seq);
    const trace_node *state = node ? trace_model_node(x->history.model, node) : NULL;
    return state && state->term < entry.term && state->commit < entry.index;
}

/* Of two entries at one index, each node is without the other's.  `fate` is how to call that.
 */
static void put_missing_writes(const harm *x, const history_entry entries[2],
                               const sim_id nodes[2], const char *fate)
{
    if (!entries[0].content || !entries[1].content)
        return;
    for (int i = 0; i < (nodes[0] == nodes[1] ? 1 : 2); i++) { /* it has the later one */
        if (entry_words_is_write(&entries[i]) &&
            (entries[i].content->checksum != entries[!i].content->checksum ||
             entries[i].id.term != entries[!i].id.term) &&
            history_acknowledgment(&x->history, &entries[i]) &&
            !is_only_behind(x, nodes[!i], entries[i].id)) {
            sim_text_format(x->out, "On %s, ", name_of(x, nodes[!i]));
            entry_words_entry(&x->history, &entries[i], x->out);
            sim_text_format(x->out, " is %s.\n", fate);
        }
    }
}

static void compare_facts_at(harm *x, uint64_t index, bool names_missing_writes)
{
    const history_entry entries[2] = {entry_at_fact(x, 0, index), entry_at_fact(x, 1, index)};
    const sim_id nodes[2] = {node_of(x, 0), node_of(x, 1)};
    if (index)
        put_conflict(x, entries, nodes);
    if (index && names_missing_writes)
        put_missing_writes(x, entries, nodes, "lost");
}

static void compare_values(harm *x)
{
    compare_facts_at(x, x->index[0], false);
}

static void compare_entries(harm *x)
{
    compare_facts_at(x, x->index[0], true);
}

static void compare_previous_entries(harm *x)
{
    compare_facts_at(x, x->index[0] ? x->index[0] - 1 : 0, true);
    const trace_event *append = x->history.facts[1];
    const trace_event *before = append && append->seq > 2 ? append - 1 : NULL;
    if (!before || before->kind != SIM_EVENT_SNAPSHOT || before->node_id != append->node_id)
        return;
    const history_entry had =
        history_entry_of(&x->history, append->node_id, x->index[0], before->seq - 1);
    if (had.id.term && had.id.term == entry_at_fact(x, 1, x->index[0]).id.term)
        sim_text_format(
            x->out,
            "%s keeps %s, although its new snapshot has replaced the entry before it.\n",
            append->node, trace_entry(had.id).text);
}

/* The second fact is a follower's reply to its leader. */
static void compare_with_leader(harm *x)
{
    const trace_event *reply = x->history.facts[1];
    if (!reply || reply->kind != SIM_EVENT_SEND)
        return;
    const sim_id nodes[2] = {reply->node_id, trace_envelope_of(reply)->head.to};
    history_entry entries[2];
    for (int i = 0; i < 2; i++) {
        entries[i] = history_entry_of(&x->history, nodes[i], x->index[0], reply->seq);
        if (!entries[i].text) /* it is in a snapshot */
            entries[i] = committed_entry(x, x->index[0]);
    }
    put_conflict(x, entries, nodes);
    put_missing_writes(x, entries, nodes, "missing");
}

/* ---- different states -------------------------------------------------------------------- */

/* The hash of the state that a fact is about, or 0. */
static uint64_t hash_of(const harm *x, int fact)
{
    const trace_event *e = x->history.facts[fact];
    const uint64_t index = x->index[fact];
    if (e->kind == SIM_EVENT_SNAPSHOT)
        return e->as->snapshot.hash;
    const bool has_hash = e->kind == SIM_EVENT_APPLY && e->as->apply.hashes &&
                          e->as->apply.from <= index && index <= e->as->apply.to;
    return has_hash ? e->as->apply.hashes[index - e->as->apply.from] : 0;
}

/* Rebuilds the state of a fact from the commands.  Its hash shows whether that has worked. */
static bool rebuild_state(const harm *x, int fact, sim_text *out)
{
    const entry_history *h = &x->history;
    sim_pool *pool = sim_pool_new(NULL);
    const void *state = history_replay(h, &h->applied[fact], x->index[fact], pool);
    const bool is_known = state && history_app(h)->hash(state) == hash_of(x, fact);
    if (is_known)
        history_app(h)->show(state, out);
    sim_pool_free(pool);
    return is_known;
}

static bool put_first_applied_difference(harm *x)
{
    const history_list *applied = x->history.applied;
    for (size_t i = 0; i < applied[0].n && applied[0].at[i].id.index <= x->index[0]; i++) {
        const history_entry *a = &applied[0].at[i];
        const history_entry *b = history_find(&applied[1], a->id.index);
        if (b && a->content && b->content && a->content->checksum != b->content->checksum) {
            const history_entry entries[2] = {*a, *b};
            const sim_id nodes[2] = {node_of(x, 0), node_of(x, 1)};
            put_conflict(x, entries, nodes);
            put_missing_writes(x, entries, nodes, "lost");
            return true;
        }
    }
    return false;
}

static void put_state_origin(const harm *x, int fact)
{
    const trace_event *e = x->history.facts[fact];
    const trace_event *snapshot =
        e->kind == SIM_EVENT_SNAPSHOT ? e : x->history.installed[fact];
    if (snapshot)
        sim_text_format(x->out,
                        "%s took its state from a snapshot up to %s (event %" PRIu64 ").\n",
                        e->node, trace_entry(snapshot->as->snapshot.last).text, snapshot->seq);
}

static void compare_states(harm *x)
{
    if (!node_of(x, 0) || !node_of(x, 1) || x->index[0] != x->index[1])
        return;
    const char *names[2] = {name_of(x, node_of(x, 0)), name_of(x, node_of(x, 1))};
    const bool commands_differ = put_first_applied_difference(x);
    sim_text states[2] = {{0}, {0}};
    sim_text quoted[2] = {{0}, {0}};
    const bool known[2] = {rebuild_state(x, 0, &states[0]), rebuild_state(x, 1, &states[1])};
    entry_words_contrast(states, quoted);
    if (known[0] && known[1] && !x->follows_facts)
        sim_text_format(x->out,
                        "After index %" PRIu64 ", the state is %s on %s and %s on %s.\n",
                        x->index[0], quoted[0].at, names[0], quoted[1].at, names[1]);
    else if (known[0] != known[1] && !x->follows_facts)
        sim_text_format(x->out,
                        "The commands up to index %" PRIu64
                        " give the state %s, as on %s. %s has another, which the trace does "
                        "not show.\n",
                        x->index[0], quoted[known[1]].at, names[known[1]], names[known[0]]);
    else if (!known[0] && !known[1] && !commands_differ)
        sim_text_put(x->out, "The trace shows no command that differs between the two, and "
                             "their states are unknown.\n");
    for (int fact = 0; fact < 2; fact++) {
        if (!commands_differ && !known[fact])
            put_state_origin(x, fact);
        sim_text_free(&states[fact]);
        sim_text_free(&quoted[fact]);
    }
}

/* ---- requests ---------------------------------------------------------------------------- */

/* The fact that is a response, or NULL. */
static const trace_event *response_of(const harm *x)
{
    for (int fact = 0; fact < 2; fact++)
        if (x->history.facts[fact] && x->history.facts[fact]->kind == SIM_EVENT_RESPONSE)
            return x->history.facts[fact];
    return NULL;
}

static const char *command_of(const harm *x, const trace_event *response)
{
    const request_record *r = request_record_of(x->history.model, response);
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
static bool answer_after(const harm *x, uint64_t index, const char *query, size_t bytes,
                         sim_text *out)
{
    sim_pool *pool = sim_pool_new(NULL);
    const void *state = history_replay(&x->history, NULL, index, pool);
    sim_text_set(out, "");
    if (state)
        history_app(&x->history)->query(state, query, bytes, out);
    sim_pool_free(pool);
    return state != NULL;
}

static void compare_answers(harm *x)
{
    const trace_event *response = response_of(x);
    if (!response)
        return;
    size_t bytes;
    const char *query = trace_read_query(command_of(x, response), &bytes);
    sim_text answers[2] = {{0}, {0}};
    sim_text quoted[2] = {{0}, {0}};
    sim_text_put(&answers[0], trace_or_empty(response->as->request.answer));
    /* The right answer is trusted only if the same method gives the stale one. */
    const bool is_known = answer_after(x, x->index[1], query, bytes, &answers[1]) &&
                          strcmp(answers[0].at, answers[1].at) == 0 &&
                          answer_after(x, x->index[0], query, bytes, &answers[1]);
    const bool is_wrong = is_known && strcmp(answers[0].at, answers[1].at) != 0;
    answers[1].len = is_known ? answers[1].len : 0;
    entry_words_contrast(answers, quoted);
    sim_text_format(x->out, "On %s, the read in ", response->node);
    put_request(response, query, bytes, x->out);
    sim_text_format(x->out, " returned %s",
                    answers[0].len || !x->history.t->foreign ? quoted[0].at
                                                             : "an unrecorded answer");
    if (is_wrong)
        sim_text_format(x->out, " instead of %s.\n", quoted[1].at);
    else
        sim_text_put(x->out, is_known ? ", from an outdated state.\n"
                                      : "; the right answer is unknown.\n");
    sim_text_format(x->out, "%s had not applied ", response->node);
    if (!put_committed(x, x->index[1] + 1, x->index[0]))
        sim_text_format(x->out, "index %" PRIu64 ", whose command is unknown", x->index[0]);
    sim_text_put(x->out, ".\n");
    if (is_known && !is_wrong)
        sim_text_put(x->out, "That does not change this answer, but a write could be missed "
                             "in the same way.\n");
    for (int i = 0; i < 2; i++) {
        sim_text_free(&answers[i]);
        sim_text_free(&quoted[i]);
    }
}

/* ---- placeholders ------------------------------------------------------------------------ */

static void put_text(harm *x, const char *text);

/* The first fact has an index only if the data is that of another snapshot. */
static void describe_other_snapshot(harm *x)
{
    put_text(x, x->index[0] ? "%n goes on after index %j with the state of index %i, so it %m."
                            : "%n goes on after index %j with a state that need not be the "
                              "result of the committed commands.");
}

static void describe_discarding(harm *x)
{
    const trace_event *request = trace_disowning_request(x->history.t, x->violation);
    if (!request) {
        put_text(x, "%n discards %d while it leads.");
        return;
    }
    sim_text text = sim_text_formatted(
        "The RequestVote of %%n (event %" PRIu64
        ") already named a log without %%d, so its log "
        "in memory was shorter than the reported one.\nIf the library dropped that entry as a "
        "follower, its adapter must report the truncation in that step "
        "(docs/library/engines.md#truncations).",
        request->seq);
    put_text(x, text.at);
    sim_text_free(&text);
}

/* The placeholders that can begin a harm (see rules.h), and write whole sentences. */
static const struct {
    char letter;
    void (*describe)(harm *x);
} comparisons[] = {
    {'V', compare_values},          {'E', compare_entries},     {'P', compare_previous_entries},
    {'F', compare_with_leader},     {'S', compare_states},      {'A', compare_answers},
    {'T', describe_other_snapshot}, {'D', describe_discarding},
};

static void put_entry(const harm *x, history_entry entry)
{
    entry_words_entry(&x->history, &entry, x->out);
}

/* The committed entries between the indexes of the two facts. */
static void put_between(const harm *x)
{
    const uint64_t low = x->index[x->index[1] < x->index[0]];
    const uint64_t high = x->index[x->index[1] >= x->index[0]];
    if (!put_committed(x, low + 1, high))
        put_entry(x, committed_entry(x, high));
}

static void put_placeholder(harm *x, char letter)
{
    const trace_event *response = response_of(x);
    const trace_event *second = x->history.facts[1];
    const sim_id node = x->violation->node_id ? x->violation->node_id : node_of(x, 1);
    if (letter == 'n' || letter == 'o') {
        sim_text_put(x->out, name_of(x, letter == 'n' ? node : node_of(x, 0)));
    } else if (letter == 'i' || letter == 'j') {
        sim_text_u64(x->out, x->index[letter == 'j']);
    } else if (letter == '1' || letter == '2') {
        put_entry(x, entry_at_fact(x, letter == '2', x->index[letter == '2']));
    } else if (letter == 'c' || letter == 'C') {
        put_entry(x, committed_entry(x, x->index[letter == 'C']));
    } else if (letter == 'd') {
        put_entry(
            x, history_entry_of(&x->history, node, x->index[1], second ? second->seq - 1 : 0));
    } else if (letter == 's' || letter == 'm') {
        if (letter == 'm')
            sim_text_put(x->out, x->index[1] > x->index[0] ? "skips " : "repeats ");
        put_between(x);
    } else if (letter == 'a') {
        sim_text_put(x->out, trace_violation_assertion(x->violation));
    } else if (letter == 'r' && response) {
        const char *command = command_of(x, response);
        put_request(response, command, strlen(command), x->out);
    } else if (letter == 'r') {
        sim_text_put(x->out, "request");
    } else {
        assert(letter == 'l' || letter == 'L' || letter == 'O');
        if (!put_lacking(x, letter == 'O' ? node_of(x, 0) : node,
                         letter == 'l' ? x->index[0] : UINT64_MAX))
            sim_text_put(x->out, "committed entries whose commands are unknown");
    }
}

static void put_text(harm *x, const char *text)
{
    const size_t start = x->out->len;
    for (const char *at = text; *at; at++) {
        if (*at == '%')
            put_placeholder(x, *++at);
        else
            sim_text_char(x->out, *at);
    }
    if (text[0] == '%' && isdigit((unsigned char)text[1])) /* "the write", never a node */
        x->out->at[start] = (char)toupper((unsigned char)x->out->at[start]);
    sim_text_char(x->out, '\n');
}

/* Writes the comparison with which a harm begins, if it has one.  Returns the rest. */
static const char *put_comparison(harm *x, const char *text)
{
    for (size_t i = 0; text[0] == '%' && i < sizeof comparisons / sizeof *comparisons; i++) {
        if (text[1] == comparisons[i].letter) {
            comparisons[i].describe(x);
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
    while ((text = strchr(text, '%')) && strchr("noija", text[1]))
        text++;
    return text != NULL;
}

/* What the nodes of the facts lack, if an operator has recovered them. */
static void put_recovered_losses(harm *x)
{
    sim_set recovered = 0;
    for (const trace_event *e = x->history.t->events; e < x->violation; e++)
        recovered |= trace_is_recovery(e) ? sim_one(e->node_id) : 0;
    recovered &= sim_one(node_of(x, 0)) | sim_one(node_of(x, 1));
    for (sim_id id = 0; (id = sim_next(recovered, id));) {
        const size_t start = x->out->len;
        sim_text_format(x->out, "%s lacks ", name_of(x, id));
        if (put_lacking(x, id, UINT64_MAX))
            sim_text_put(x->out, ".\n");
        else
            x->out->at[x->out->len = start] = '\0';
    }
}

/* Without `recovery`, a harm that names no entry begins with what a recovery has lost. */
static void describe(const trace *t, const trace_event *violation, sim_text *out,
                     sim_text *recovery, sim_text *advice)
{
    const check_rule rule = rule_of(violation);
    if (rule == RULE_COUNT)
        return;
    harm x = {
        .violation = violation,
        .index = {trace_violation_index(violation, 0), trace_violation_index(violation, 1)},
        .out = out,
        .follows_facts = recovery && recovery != out};
    history_read(&x.history, t, violation);
    if (!recovery && !names_entries(check_rules[rule].harm))
        put_recovered_losses(&x);
    const char *rest = put_comparison(&x, check_rules[rule].harm);
    if (*rest)
        put_text(&x, rest);
    if (recovery)
        recovery_sentences(&x.history, violation, recovery);
    if (advice)
        recovery_advice(&x.history, violation, advice);
    history_free(&x.history);
}

/* The checker compares only hashes, so its words name no state. */
static bool put_state_fact(const trace *t, const trace_event *violation, int fact,
                           sim_text *out)
{
    harm x = {
        .violation = violation,
        .index = {trace_violation_index(violation, 0), trace_violation_index(violation, 1)}};
    history_read(&x.history, t, violation);
    const bool is_told = node_of(&x, 0) && node_of(&x, 1) && x.index[0] == x.index[1];
    sim_text states[2] = {{0}, {0}};
    sim_text quoted[2] = {{0}, {0}};
    if (is_told) {
        const bool known[2] = {rebuild_state(&x, 0, &states[0]),
                               rebuild_state(&x, 1, &states[1])};
        entry_words_contrast(states, quoted);
        sim_text_format(out, "after index %" PRIu64 ", %s's state is ", x.index[0],
                        name_of(&x, node_of(&x, fact)));
        if (known[fact])
            sim_text_put(out, quoted[fact].at);
        else
            sim_text_put(out, fact || known[1]
                                  ? "a different one, which the trace does not show"
                                  : "one that the trace does not show");
        sim_text_format(out, " (event %" PRIu64 ")", x.history.facts[fact]->seq);
    }
    for (int i = 0; i < 2; i++) {
        sim_text_free(&states[i]);
        sim_text_free(&quoted[i]);
    }
    history_free(&x.history);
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
    describe(t, violation, out, out, out);
}

void trace_harm_briefly(const trace *t, const trace_event *violation, sim_text *out)
{
    describe(t, violation, out, NULL, NULL);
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
    (is_brief ? trace_harm_briefly : trace_harm)(t, violation, &sentences);
    if (sentences.len)
        sim_text_format(out, "%s%s", trace_is_risk(violation) ? "The risk: " : "",
                        sentences.at);
    sim_text_free(&sentences);
}

void trace_harm_report(const trace *t, const trace_event *violation, bool colour, sim_text *out)
{
    const char *const headings[] = {trace_harm_heading(violation), "The recovery", "To go on"};
    sim_text sentences[3] = {{0}, {0}, {0}};
    describe(t, violation, &sentences[0], &sentences[1], &sentences[2]);
    for (int i = 0; i < 3; i++) {
        if (sentences[i].len) {
            trace_put_heading(headings[i], colour, out);
            sim_text_lines(out, sentences[i].at, "  ");
        }
        sim_text_free(&sentences[i]);
    }
}
