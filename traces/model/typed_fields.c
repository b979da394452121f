/* typed_fields.c - see typed_fields.h.  The words here are those of release 0.2.0, so a new
 * command or condition needs no change. */
#include "traces/model/typed_fields.h"
#include "sim/base/word_matching.h"
#include "sim/measures.h"
#include "sim/options.h"
#include "traces/model/rules.h"
#include "traces/model/server_logs/origin.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ---- commands ---- */

const trace_event *trace_last_command(const trace *t)
{
    for (uint64_t i = t->events_n; i--;)
        if (t->events[i].kind == SIM_EVENT_COMMAND)
            return &t->events[i];
    return NULL;
}

const char *trace_command_on(const trace_event *command)
{
    if (command->as->command.verb)
        return trace_or_empty(command->as->command.on);
    const char *blank = strchr(command->as->text.text, ' ');
    return blank ? blank + 1 : "";
}

const char *trace_let_choice(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMAND && e->as->command.name ? trace_command_on(e) : "";
}

const char *trace_command_request(const trace_event *command)
{
    if (command->as->command.verb)
        return trace_or_empty(command->as->command.request);
    const char *text = command->as->text.text;
    const char *last = strrchr(text, ' ');
    return last && last - text >= 3 && strncmp(last - 3, " as", 3) == 0 ? last + 1 : "";
}

const char *trace_command_messages(const trace *t, const trace_event *command)
{
    if (command->as->command.verb)
        return trace_or_empty(command->as->command.messages);
    const char *last = strrchr(command->as->text.text, ' ');
    return last && trace_node_of(t, last + 1) < 0 ? last + 1 : "";
}

void trace_complete_load(const trace *t, const trace_event *command, sim_event_data *as)
{
    static const char every[] = "\" every ";
    if (trace_verb(command) != SIM_VERB_LOAD || as->command.every_us || as->command.ends_load ||
        trace_command_failed(t, command))
        return;
    const char *rest = strrchr(as->text.text, '"');
    as->command.ends_load = !rest;
    if (rest && sim_starts_with(rest, every)) {
        rest += strlen(every);
        (void)sim_parse_us(rest, strcspn(rest, " "), &as->command.every_us);
    }
}

sim_us trace_end_us(const trace *t)
{
    const trace_event *command = trace_last_command(t);
    const sim_us last = t->events_n ? t->events[t->events_n - 1].at_us : 0;
    if (t->footer.end_us > last && t->footer.end_us <= INT64_MAX / 4)
        return t->footer.end_us;
    if (!command || !t->complete || t->violated || strcmp(t->footer.result, "passed") != 0 ||
        (trace_verb(command) != SIM_VERB_ADVANCE && trace_verb(command) != SIM_VERB_NEVER))
        return last;
    const char *blank = strrchr(command->as->text.text, ' ');
    sim_us span = 0;
    return blank && sim_parse_us(blank + 1, strlen(blank + 1), &span) &&
                   command->at_us + span > last
               ? command->at_us + span
               : last;
}

/* ---- conditions ---- */

typedef const char *const *words;

/* Splits at blanks outside quotes. Unused places hold "", so looking ahead is safe. */
static words split(sim_arena *arena, const char *text)
{
    enum { WORDS_MAX = 256, PLACES = WORDS_MAX + 8 };
    const char **all = (const char **)sim_arena_take(arena, PLACES * sizeof *all);
    for (int i = 0; i < PLACES; i++) {
        size_t len = 0;
        text += strspn(text, " ");
        for (bool quoted = false; i < WORDS_MAX && text[len] && (quoted || text[len] != ' ');
             len++) {
            quoted ^= text[len] == '"';
            len += text[len] == '\\' && text[len + 1];
        }
        all[i] = len ? sim_arena_text(arena, text, len) : "";
        text += len;
    }
    return all;
}

static bool is(const char *word, const char *list)
{
    return sim_has_word(list, word, strlen(word));
}

static bool ends_atom(const char *word)
{
    return !*word || is(word, "and or within");
}

static words next_atom(words word)
{
    while (!ends_atom(*word))
        word++;
    return word + (**word != '\0');
}

static const char *node_or_empty(const trace *t, const char *word)
{
    return trace_node_of(t, word) < 0 ? "" : word;
}

/* The position of the word in a table whose first row is the default. */
static int row_named(const char *word, const char *const *table, int n)
{
    while (--n && strcmp(word, table[n]) != 0)
        continue;
    return n;
}

trace_part trace_part_of(sim_condition_part part)
{
    static const char *const subjects[TRACE_SUBJECT_COUNT] = {
        [TRACE_SUBJECT_FOLLOWER] = "follower",
        [TRACE_SUBJECT_PRE_CANDIDATE] = "pre_candidate",
        [TRACE_SUBJECT_CANDIDATE] = "candidate",
        [TRACE_SUBJECT_LEADER] = "leader",
        [TRACE_SUBJECT_LEARNER] = "learner",
        [TRACE_SUBJECT_ROLE_CHANGES] = "role_changes",
        [TRACE_SUBJECT_TERM] = "term",
        [TRACE_SUBJECT_VOTE] = "vote",
        [TRACE_SUBJECT_FOLLOWS] = "follows",
        [TRACE_SUBJECT_LAST] = "last",
        [TRACE_SUBJECT_DURABLE] = "durable",
        [TRACE_SUBJECT_COMMIT] = "commit",
        [TRACE_SUBJECT_APPLIED] = "applied",
        [TRACE_SUBJECT_FIRST] = "first",
        [TRACE_SUBJECT_LOG] = "log",
        [TRACE_SUBJECT_LOGS] = "logs",
        [TRACE_SUBJECT_HAS] = "has",
        [TRACE_SUBJECT_SEES] = "sees",
        [TRACE_SUBJECT_STATE] = "state",
        [TRACE_SUBJECT_SESSIONS] = "sessions",
        [TRACE_SUBJECT_SNAPSHOT] = "snapshot",
        [TRACE_SUBJECT_CONFIG] = "config",
        [TRACE_SUBJECT_LEARNERS] = "learners",
        [TRACE_SUBJECT_TRANSFERRING] = "transferring",
        [TRACE_SUBJECT_UP] = "up",
        [TRACE_SUBJECT_PENDING] = "pending",
        [TRACE_SUBJECT_COMMITTED] = "committed",
        [TRACE_SUBJECT_QUEUE] = "queue",
        [TRACE_SUBJECT_MESSAGE] = "message",
        [TRACE_SUBJECT_VIOLATION] = "violation",
        [TRACE_SUBJECT_OUTAGE] = "outage",
        [TRACE_SUBJECT_ELECTIONS] = "elections",
        [TRACE_SUBJECT_READ_LATENCY] = "read_latency",
        [TRACE_SUBJECT_OUTAGE_BEGAN] = SIM_PART_OUTAGE_BEGAN,
        [TRACE_SUBJECT_LATENCY] = SIM_PART_LATENCY,
    };
    static const char *const results[] = {
        [TRACE_FOUND_HOLDS] = "holds", [TRACE_FOUND_PENDING] = "pending"};
    static const char *const wishes[] = {[TRACE_WANTS_EQUAL] = "equal",
                                         [TRACE_WANTS_LEADER] = "leader",
                                         [TRACE_WANTS_ANOTHER_NODE] = SIM_WANTS_ANOTHER_NODE};
    trace_part typed = {
        (trace_subject)row_named(part.subject, subjects, TRACE_SUBJECT_COUNT),
        sim_role_named(part.subject),
        (trace_found)row_named(part.found, results, sizeof results / sizeof *results),
        (trace_wish)row_named(part.wanted, wishes, sizeof wishes / sizeof *wishes),
        part.subject,
        part.about,
        part.wanted};
    if (typed.subject == TRACE_SUBJECT_HAS) /* a request may have any name */
        typed.wish = TRACE_WANTS_VALUE;
    return typed;
}

static void add(trace_parts *out, sim_condition_part part)
{
    if (out->n < TRACE_PARTS_MAX)
        out->at[out->n++] = trace_part_of(part);
}

#define STATES "follower pre_candidate candidate leader learner up crashed paused"
#define VALUES                                                                                 \
    "term vote follows commit applied last first durable log snapshot config learners "        \
    "transferring sessions state role_changes has sees"

static const char *wanted_by(words word)
{
    if (is(*word, STATES) || is(word[2], "most") || (is(*word, "sees") && is(word[4], "most")))
        return "";
    if (!is(*word, "log"))
        return is(word[1], "at") ? word[3] : word[1];
    const char *blank = strrchr(word[1], ' ');
    return blank ? blank + 1 : word[1] + (*word[1] == '"');
}

/* Adds the predicates of an atom on the node found[0].  Of a false atom, only those count that
 * `found` does not repeat. */
static void add_predicates(const trace *t, words word, words found, bool holds,
                           trace_parts *out)
{
    bool meant = is(*word, "leader");
    for (word += meant; *node_or_empty(t, *word) || is(*word, "all others followers"); word++)
        meant |= !*node_or_empty(t, *word) || strcmp(*word, *found) == 0;
    holds ^= is(*word, "not");
    for (; meant && !ends_atom(*word); word += is(*word, "follows vote has") ? 2 : 1) {
        bool repeated = false;
        for (words at = found + 1; !holds && !ends_atom(*at); at++)
            repeated |= at != word && strcmp(*at, *word) == 0 &&
                        !is(*word, "sees config learners") &&
                        (is(*word, STATES) || strcmp(at[1], word[1]) == 0);
        if (!repeated && is(*word, STATES " " VALUES))
            add(out, (sim_condition_part){*word, *found, wanted_by(word),
                                          holds ? "holds" : "differs"});
    }
}

/* Adds nothing unless `found` can be the actual value of this atom. */
static void add_atom(const trace *t, words word, words found, bool holds, trace_parts *out)
{
    for (; is(*word, "no not"); word++)
        holds = !holds;
    const char *node = node_or_empty(t, *found);
    const char *named = node_or_empty(t, word[1]);
    sim_condition_part part = {*word, "", "", holds ? "holds" : "differs"};
    if (is(*word, "leader") && (ends_atom(word[*named ? 2 : 1]) || is(*found, "there"))) {
        part.about = is(*found, "leader") ? node_or_empty(t, found[1]) : "";
        part.wanted = named;
        if (!is(*found, "leader there") && !is(found[1], "leader"))
            return;
    } else if (is(word[1], "equal") || is(word[2], "equal")) {
        part = (sim_condition_part){is(*word, "logs") ? "logs" : "applied", node, "equal",
                                    part.found};
    } else if (is(*word, "sent event message")) {
        if (is(*found, "no") || is(found[1], "0") || is(found[2], "0"))
            part.found = "pending";
    } else if (*node) {
        add_predicates(t, word, found, holds, out);
        return;
    } else if (strcmp(*word, *found) == 0) {
        part = (sim_condition_part){is(word[1], "committed") ? "committed" : "pending", *word,
                                    word[1], is(found[1], "pending") ? "pending" : part.found};
    } else {
        return;
    }
    add(out, part);
}

bool trace_is_failed_converge(const trace_event *e)
{
    return e->kind == SIM_EVENT_EXPECT && is(e->as->expect.condition, "converge");
}

static void parts_from_text(const trace *t, const trace_event *e, sim_arena *arena,
                            trace_parts *out)
{
    const bool is_command = e->kind == SIM_EVENT_COMMAND;
    words condition = split(arena, is_command ? e->as->text.text : e->as->expect.condition);
    const bool never = is(*condition, "never");
    condition += never;
    words actual = is_command ? (const char *const[]){*condition, "pending", "", "", ""}
                              : split(arena, e->as->expect.actual);
    const bool holds = !is_command && e->as->expect.passed != never;
    if (is(*condition, "converge"))
        condition = actual;
    for (words found = actual; **found; found = next_atom(found))
        for (words word = condition; **word; word = next_atom(word))
            add_atom(t, word, found, holds, out);
}

static const char *item(const char *const *list, uint32_t n, uint32_t i)
{
    return i < n ? list[i] : "";
}

void trace_parts_of(const trace *t, const trace_event *e, sim_arena *arena, trace_parts *out)
{
    const sim_event_data *as = e->as;
    assert(e->kind == SIM_EVENT_EXPECT || trace_verb(e) == SIM_VERB_ELECT ||
           trace_verb(e) == SIM_VERB_NEVER);
    out->n = 0;
    if (trace_verb(e) == SIM_VERB_ELECT) {
        add(out, (sim_condition_part){"leader", trace_command_on(e), "", "differs"});
    } else if (e->kind == SIM_EVENT_COMMAND && as->command.verb) {
        const sim_condition_part *part = &as->command.awaited;
        add(out,
            (sim_condition_part){trace_or_empty(part->subject), trace_or_empty(part->about),
                                 trace_or_empty(part->wanted), "pending"});
    } else if (e->kind == SIM_EVENT_EXPECT && as->expect.subjects_n) {
        for (uint32_t i = 0; i < as->expect.subjects_n; i++)
            add(out, (sim_condition_part){as->expect.subjects[i],
                                          item(as->expect.about, as->expect.about_n, i),
                                          item(as->expect.wanted, as->expect.wanted_n, i),
                                          item(as->expect.found, as->expect.found_n, i)});
    } else {
        parts_from_text(t, e, arena, out);
    }
}

/* ---- violations ---- */

uint64_t trace_violation_seq(const trace_event *violation, int fact)
{
    if (violation->kind != SIM_EVENT_VIOLATION)
        return 0;
    return fact ? violation->as->violation.other_seq : violation->as->violation.one_seq;
}

uint64_t trace_violation_index(const trace_event *violation, int fact)
{
    const sim_event_data *as = violation->as;
    if (as->violation.rule)
        return fact ? as->violation.other_index : as->violation.one_index;
    /* "n1 committed 3@2", "n1 applied up to index 3" */
    const char *text = fact ? as->violation.other : as->violation.one;
    for (const char *at = text; (at = strchr(at, ' ')); at++) {
        uint64_t number = 0;
        const char *end = trace_parse_u64(at + 1, &number);
        if (end && number &&
            (*end == '@' || (at - text >= 5 && strncmp(at - 5, "index", 5) == 0)))
            return number;
    }
    return 0;
}

bool trace_violation_is_indirect(const trace_event *violation)
{
    const sim_event_data *as = violation->as;
    return as->violation.rule ? as->violation.indirect
                              : strstr(as->violation.one, TRACE_INDIRECT) ||
                                    strstr(as->violation.other, TRACE_INDIRECT);
}

const char *trace_without_event(const char *text, sim_arena *arena)
{
    const char *event = NULL;
    for (const char *at = text; (at = strstr(at, " (event ")); at++)
        event = at;
    return event ? sim_arena_text(arena, text, (size_t)(event - text)) : text;
}

/* ---- requests ---- */

sim_set trace_condition_nodes(const trace *t, const trace_event *e, sim_id leader)
{
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    sim_arena arena = {0};
    sim_set named = 0;
    bool is_leading = true; /* the word comes before the condition's name */
    for (words word = split(&arena, e->as->expect.condition); **word; word++) {
        const sim_set nodes = is(*word, "all") ? all
                              : is(*word, "followers")
                                  ? all & ~sim_one(leader)
                                  : sim_one((sim_id)(trace_node_of(t, *word) + 1));
        is_leading &= nodes != 0;
        named = is(*word, "and or") ? 0 : named | (is_leading ? nodes : 0);
    }
    sim_arena_free(&arena);
    return named;
}

/* The nodes that selectors such as `leader` or `old` stand for.  A part names only the first of
 * them, but each clause of the actual value begins with them all. */
static sim_set selected_nodes(const trace *t, const trace_event *e, sim_arena *arena)
{
    trace_parts parts;
    trace_parts_of(t, e, arena, &parts);
    sim_set nodes = 0;
    for (uint32_t i = 0; i < parts.n; i++)
        if (parts.at[i].wish != TRACE_WANTS_EQUAL)
            nodes |= sim_one((sim_id)(trace_node_of(t, parts.at[i].about) + 1));
    bool is_leading = true;
    for (words word = split(arena, e->as->expect.actual); nodes && **word; word++) {
        const sim_set node = sim_one((sim_id)(trace_node_of(t, *word) + 1));
        nodes |= is_leading ? node : 0;
        is_leading = (is_leading && node) || is(*word, "and or");
    }
    return nodes;
}

sim_set trace_expectation_nodes(const trace *t, const trace_event *e)
{
    sim_arena arena = {0};
    sim_set named = 0;
    bool has_selector = false;
    bool is_about_all = false;
    bool is_leading = true;
    bool is_excluded = false; /* after `other than` */
    for (words word = split(&arena, e->as->expect.condition); **word; word++) {
        const sim_set node = sim_one((sim_id)(trace_node_of(t, *word) + 1));
        named |= is_excluded ? 0 : node;
        is_about_all |= is_leading && is(*word, "all no");
        has_selector |= is_leading && !node;
        is_excluded = is(*word, "than") || (is_excluded && node);
        is_leading = is(*word, "and or") || (is_leading && is(*word, "not"));
    }
    named |= has_selector ? selected_nodes(t, e, &arena) : 0;
    sim_arena_free(&arena);
    return is_about_all ? 0 : named;
}

sim_set trace_request_targets(const trace *t, const trace_event *request, sim_set voters)
{
    const trace_event *command = request->cause ? &t->events[request->cause - 1] : request;
    const bool is_typed = command->kind == SIM_EVENT_COMMAND && command->as->command.verb;
    sim_arena arena = {0};
    words word =
        split(&arena, is_typed ? trace_command_on(command) : request->as->request.command);
    const char *verb = is_typed ? command->as->command.verb : *word++;
    const sim_set asked = sim_one(request->node_id);
    sim_set named = 0;
    for (; is(verb, "transfer add promote reconfigure") && **word; word++)
        named |= sim_one((sim_id)(trace_node_of(t, *word) + 1));
    if (named == asked && is(verb, "transfer"))
        named = voters;
    else if (is(verb, "reconfigure")) /* only its new voters have to catch up */
        named &= ~voters;
    sim_arena_free(&arena);
    return named & ~asked;
}

bool trace_request_change(const trace *t, const trace_event *request, sim_membership *members)
{
    sim_arena arena = {0};
    words word = split(&arena, request->as->request.command);
    const char *verb = *word;
    sim_set named = 0;
    bool as_learner = is(verb, "demote");
    while (*verb && **++word && !is(*word, "learners")) { /* these stay what they are */
        const int node = trace_node_of(t, *word);
        named |= sim_one((sim_id)(node + 1));
        as_learner |= node < 0 && is(*word, "learner");
    }
    const bool is_change =
        named ? is(verb, "add remove promote demote reconfigure") : is(verb, "leave");
    if (is_change) {
        const sim_set others = is(verb, "reconfigure") ? 0 : members->voters & ~named;
        *members = (sim_membership){
            .voters = others | (as_learner || is(verb, "remove") ? 0 : named),
            .learners = (members->learners & ~named) | (as_learner ? named : 0)};
    }
    sim_arena_free(&arena);
    return is_change;
}

sim_set trace_command_nodes(const trace *t, const trace_event *command)
{
    const char *nodes = command->as->text.nodes;
    sim_arena arena = {0};
    sim_set named = 0;
    for (words word = split(&arena, nodes ? nodes : trace_command_on(command)); **word;
         word++) {
        const int node = trace_node_of(t, *word);
        named |= node >= 0          ? sim_one((sim_id)(node + 1))
                 : is(*word, "all") ? sim_first_nodes(t->header.nodes_n)
                                    : 0;
    }
    sim_arena_free(&arena);
    return named;
}

/* A type or a number, as opposed to a selector of nodes or a word such as `disk`. */
static bool selects_messages(const char *word)
{
    return *word == '#' || (*word >= 'A' && *word <= 'Z');
}

sim_command_op trace_command_op(const trace_event *command)
{
    const char *text = command->as->text.text;
    if (command->as->command.verb || command->as->text.op)
        return command->as->command.op_id;
    const sim_verb verb = trace_verb(command);
    if ((verb == SIM_VERB_HOLD || verb == SIM_VERB_RELEASE) &&
        (strstr(text, "->") || selects_messages(trace_command_on(command))))
        return verb == SIM_VERB_HOLD ? SIM_COMMAND_OP_HOLD : SIM_COMMAND_OP_RELEASE;
    return sim_starts_with(text, "fail app ")   ? SIM_COMMAND_OP_FAIL_APP
           : sim_starts_with(text, "mend app ") ? SIM_COMMAND_OP_MEND_APP
                                                : SIM_COMMAND_OP_OTHER;
}

bool trace_command_is_resolved(const trace *t, const trace_event *command)
{
    if (command->as->command.verb || command->as->text.links || command->as->text.nodes)
        return true;
    sim_arena arena = {0};
    words word = split(&arena, trace_command_on(command));
    while (*node_or_empty(t, *word) || selects_messages(*word) ||
           is(*word, "-> <-> app noop for good"))
        word++;
    const bool is_resolved = !**word;
    sim_arena_free(&arena);
    return is_resolved;
}

bool trace_command_failed(const trace *t, const trace_event *command)
{
    for (const trace_event *e = command + 1; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_EXPECT ||
            e->kind == SIM_EVENT_SECTION)
            return false;
        if (e->kind == SIM_EVENT_NOTE && !e->node_id)
            return e->as->text.skipped || (!command->as->command.verb &&
                                           sim_starts_with(e->as->text.text, "skipped: "));
    }
    return trace_failure_at_line(t, command->line) != NULL;
}

uint32_t trace_option_line_in_source(const trace *t, const char *name)
{
    const char *at = t->header.source_n ? t->header.source[0].text : "";
    for (uint32_t line = 1; *at; line++) {
        at += strspn(at, " \t");
        const char *rest = sim_starts_with(at, "option") ? at + strlen("option") : "";
        if (sim_starts_with(rest + strspn(rest, " \t"), name))
            return line;
        at += strcspn(at, "\n");
        at += *at != '\0';
    }
    return 0;
}

const trace_event *trace_engine_failure(const trace *t)
{
    for (uint64_t i = t->events_n; t->complete && *trace_or_empty(t->footer.why) && i-- > 0;) {
        const trace_event *e = &t->events[i];
        if (e->kind == SIM_EVENT_COMMAND)
            break;
        /* The footer has the same text after its line number, but may be shorter. */
        const char *why = trace_failure_at_line(t, e->line);
        const char *colon = strstr(t->footer.why, ": ");
        if (!e->line && colon &&
            sim_starts_with(t->footer.why, "line ")) /* it is of a preset */
            why = colon + strlen(": ");
        if (e->kind == SIM_EVENT_NOTE && e->node_id &&
            sim_starts_with(e->as->text.text, why ? why : t->footer.why))
            return e;
    }
    return NULL;
}

/* ---- what every trace has only as text ---- */

bool trace_heals_all(const trace_event *e)
{
    return e->kind == SIM_EVENT_HEAL && strcmp(e->as->links.text, "all") == 0;
}

bool trace_command_checks(const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    return verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER ||
           (verb == SIM_VERB_SETTLE && strstr(e->as->text.text, " until "));
}

bool trace_command_is_about_noop(const trace_event *e)
{
    const char *text = e->kind == SIM_EVENT_COMMAND ? e->as->text.text : "";
    return (sim_starts_with(text, "hold noop ") || sim_starts_with(text, "release noop ")) &&
           !strstr(text, "->"); /* a node may have that name */
}

bool trace_clock_change(const trace_event *command, int64_t *amount)
{
    const char *blank = strrchr(command->as->text.text, ' ');
    if (!blank)
        return false;
    const char *number = blank + 1 + (blank[1] == '-' || blank[1] == '+');
    uint64_t size = 0;
    const bool valid = trace_verb(command) == SIM_VERB_SKEW
                           ? sim_parse_us(number, strlen(number), &size)
                           : sim_parse_ppm(number, strlen(number), &size);
    if (!valid || size > INT64_MAX)
        return false;
    *amount = blank[1] == '-' ? -(int64_t)size : (int64_t)size;
    return true;
}

const char *trace_violation_assertion(const trace_event *violation)
{
    const char *quote = strchr(violation->as->violation.one, '"');
    return quote ? quote : "of an unknown name";
}

bool trace_texts_are_equal(const trace_event *a, const trace_event *b)
{
    if (a->kind == SIM_EVENT_EXPECT)
        return strcmp(a->as->expect.condition, b->as->expect.condition) == 0;
    if (a->kind == SIM_EVENT_VIOLATION)
        return strcmp(a->as->violation.one, b->as->violation.one) == 0 &&
               strcmp(a->as->violation.other, b->as->violation.other) == 0;
    return strcmp(a->as->text.text, b->as->text.text) == 0;
}

bool trace_note_adds_error(const trace_event *note, const trace_event *other)
{
    const char *text = other->as->text.text;
    return note->node_id == other->node_id && note->kind == SIM_EVENT_NOTE &&
           sim_starts_with(note->as->text.text, text) &&
           note->as->text.text[strlen(text)] == ':';
}

/* Only the built-in core has such reasons.  Other engines' words may mean anything. */
trace_objection trace_reason_objection(const char *why)
{
    static const struct {
        const char *words;
        trace_objection objection;
    } released[] = {
        {"it still hears a leader", TRACE_OBJECTION_LEADER},
        {"the leader lives, no election is wanted (thesis 4.2.3)", TRACE_OBJECTION_LEADER},
        {"its log is more up to date", TRACE_OBJECTION_LOG},
        {"it is in a later term", TRACE_OBJECTION_TERM},
        {"it has voted for itself", TRACE_OBJECTION_VOTE},
        {"it has voted for another candidate", TRACE_OBJECTION_VOTE},
    };
    for (size_t i = 0; i < sizeof released / sizeof *released; i++)
        if (strcmp(why, released[i].words) == 0)
            return released[i].objection;
    return TRACE_OBJECTION_UNKNOWN;
}

bool trace_reason_is_membership(const char *why)
{
    return strcmp(why, "the candidate is not a member") == 0;
}

const char *trace_read_query(const char *command, size_t *bytes)
{
    static const char start[] = "read \"";
    const char *query = sim_starts_with(command, start) ? command + strlen(start) : NULL;
    const char *end = query ? strrchr(query, '"') : NULL;
    *bytes = end ? (size_t)(end - query) : strlen(command);
    return end ? query : command;
}

const char *trace_failure_at_line(const trace *t, uint32_t line)
{
    char start[sizeof "line 4294967295: "];
    (void)snprintf(start, sizeof start, "line %u: ", line);
    return t->complete && sim_starts_with(t->footer.why, start) ? t->footer.why + strlen(start)
                                                                : NULL;
}

sim_entry_kind trace_entry_kind(const char *kind_and_text)
{
    sim_entry_kind kind = 0;
    while (kind < SIM_ENTRY_KIND_COUNT &&
           !sim_starts_with(trace_or_empty(kind_and_text), sim_entry_kind_name(kind)))
        kind++;
    return kind;
}

bool trace_entry_is_command(const char *kind_and_text)
{
    return !sim_starts_with(kind_and_text, sim_entry_kind_name(SIM_ENTRY_NOOP)) &&
           !sim_starts_with(kind_and_text, sim_entry_kind_name(SIM_ENTRY_CONFIG));
}

/* The lines of a command's event begin with the name of their node. */
static const char *report_of(const trace *t, const trace_event *e, sim_id node,
                             const char *line)
{
    const char *name = t->names[node];
    if (e->node_id)
        return e->node_id == node ? line : "";
    const char *colon = strchr(line, ':');
    return colon && sim_starts_with(line, name) && strchr(": ", line[strlen(name)])
               ? colon + 1 + (colon[1] == ' ')
               : "";
}

void trace_read_applied(const trace *t, const trace_event *e, sim_id node, uint64_t *index)
{
    for (const char *line = e->library ? trace_or_empty(e->library->reports) : ""; *line;) {
        const char *report = report_of(t, e, node, line);
        if (sim_starts_with(report, "applied ") || sim_starts_with(report, "restored "))
            trace_parse_u64(strchr(report, ' ') + 1, index);
        line += strcspn(line, "\n");
        line += *line != '\0';
    }
}

const char *trace_blocked_handler(const trace *t, const trace_event *e, sim_id node)
{
    static const char start[] = "a handler waits: ";
    const char *place = NULL;
    for (const char *line = e->library ? trace_or_empty(e->library->reports) : ""; *line;) {
        const char *report = report_of(t, e, node, line);
        if (sim_starts_with(report, start))
            place = report + strlen(start);
        else if (sim_starts_with(report, "no handler waits"))
            place = "";
        line += strcspn(line, "\n");
        line += *line != '\0';
    }
    return place;
}

const trace_event *trace_read_ready(const trace *t, const trace_event *request, uint64_t seq,
                                    uint64_t *index)
{
    assert(request->kind == SIM_EVENT_REQUEST && seq <= t->events_n);
    char start[sizeof "read R18446744073709551615 ready at "];
    (void)snprintf(start, sizeof start, "read R%" PRIu64 " ready at ", request->as->request.id);
    for (const trace_event *e = request; e < t->events + seq; e++) {
        for (const char *line = e->library ? trace_or_empty(e->library->reports) : ""; *line;) {
            const char *report = report_of(t, e, request->node_id, line);
            if (sim_starts_with(report, start) &&
                trace_parse_u64(report + strlen(start), index))
                return e;
            line += strcspn(line, "\n");
            line += *line != '\0';
        }
    }
    return NULL;
}

bool trace_shows_state_machine(const trace *t)
{
    uint64_t applied = 0;
    for (uint64_t i = 0; i < t->events_n && !t->header.reports_applied && !applied; i++)
        for (sim_id id = 1; t->events[i].library && id <= t->header.nodes_n; id++)
            trace_read_applied(t, &t->events[i], id, &applied);
    return t->header.reports_applied || applied;
}

/* The number after this phrase, as in "n3 first 6". */
static bool number_after(const char *text, const char *phrase, uint64_t *out)
{
    const size_t len = strlen(phrase);
    for (const char *at = text; (at = strstr(at, phrase)); at++)
        if (at > text && at[-1] == ' ' && at[len] == ' ')
            return sim_parse_u64(at + len + 1, strcspn(at + len + 1, " "), out);
    return false;
}

bool trace_compared_numbers(const trace_event *e, const char *phrase, uint64_t *wanted,
                            uint64_t *found)
{
    return e->kind == SIM_EVENT_EXPECT && e->as->expect.subjects_n == 1 &&
           number_after(e->as->expect.condition, phrase, wanted) &&
           number_after(e->as->expect.actual, phrase, found);
}

bool trace_reason_is_ended_call(const char *why)
{
    return why && strstr(why, "call has") && strstr(why, "ended");
}

const char *trace_answer_words(const trace_event *response)
{
    const char *answer = trace_or_empty(response->as->request.answer);
    return *answer ? answer : sim_status_name(response->as->request.status);
}

const char *trace_times_in_ms(const trace *t, sim_arena *arena, const char *sentence)
{
    sim_text text = {0};
    for (size_t len; *sentence; sentence += len) {
        const char *quote_end =
            strchr("`\"'", *sentence) ? strchr(sentence + 1, *sentence) : NULL;
        len = quote_end ? (size_t)(quote_end + 1 - sentence) : strcspn(sentence, " (),;:");
        len = len ? len - (len > 1 && sentence[len - 1] == '.') : 1;
        sim_us us;
        if (!t->imported && strchr("snh", sentence[len - 1]) &&
            sim_parse_us(sentence, len, &us)) {
            sim_text_decimal(&text, us, 1000);
            sim_text_put(&text, " ms");
        } else {
            sim_text_add(&text, sentence, len);
        }
    }
    return sim_arena_keep(arena, &text);
}

const trace_event *trace_drop_of_answer(const trace *t, const trace_event *loss,
                                        const char *client)
{
    for (const trace_event *e = loss - 1; e > t->events; e--) {
        const char *last =
            trace_verb(e) == SIM_VERB_DROP ? strrchr(e->as->text.text, ' ') : NULL;
        if (last && sim_equals(last + 1, client) &&
            sim_has(trace_command_nodes(t, e), loss->node_id))
            return e;
    }
    return NULL;
}
