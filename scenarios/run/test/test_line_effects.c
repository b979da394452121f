/* test_line_effects.c - every statement of an annotation is compared with the simulator, which
 * runs the same random scenario one step at a time. */
#include "scenarios/lang/stepper.h"
#include "scenarios/run/annotated_text.h"
#include "sim/base/hash.h"
#include "sim/membership.h"
#include "tests/suite.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { NODES = 4, LINES = 40, WORDS_MAX = 200, SEEDS = 400 };
static const char *const names[] = {"", "n1", "n2", "n3", "n4", NULL};
static const char *const request_names[] = {"w", "r"};

/* ---- random scenarios ------------------------------------------------------------------- */

/* A and B are two different nodes. */
/* clang-format off */
static const char *const commands[] = {
    "elect A", "elect A", "timeout A", "heartbeat A", "campaign A", "step_down A",
    "settle", "settle", "settle", "converge", "deliver", "deliver", "deliver A -> B", "busy A",
    "propose A \"add 1\"", "propose leader \"add 2\"", "propose leader \"add 3\" as w",
    "propose A \"no; such  # command\" as w", "request ann \"add 4\" as r",
    "request bob \"add 5\"", "read A \"get\"", "read leader \"get\" as w", "retry r",
    "isolate A", "partition A B | others", "cut A -> B", "cut A <-> B", "heal", "heal",
    "heal A -> B", "drop", "duplicate", "delay 20ms", "corrupt", "reorder A -> B",
    "hold A -> B", "release A -> B", "hold AppendEntries", "release AppendEntries",
    "hold disk A", "release disk A", "hold persisted A", "release persisted A", "hold noop A",
    "sync A", "disk A fail", "disk A ok", "corrupt disk A entry 2", "crash A", "torn crash A",
    "shutdown A", "restart all", "restart all", "restart A", "pause A", "resume all",
    "advance 3ms", "advance 300ms", "await queue at least 0 within 1s", "await leader within 9s",
    "skew A +30ms", "drift A 1%", "fail app A", "mend app A", "snapshot A", "transfer A -> B",
    "remove A", "add A", "demote A", "reconfigure A B", "expect queue at least 0",
    "note \"x\"", "show nodes", "heal A", "link A -> B loss 50%", "link A <-> B latency 9ms",
    "link A -> B ok", "let x = any follower", "let x = leader", "isolate x", "crash x",
    "corrupt disk A vote", "corrupt disk A snapshot", "restart A with heartbeat 20ms",
};
/* clang-format on */

typedef struct random_scenario {
    uint64_t state;
    sim_text text;
    uint32_t lines_n;
    struct {
        uint32_t number, steps_n;
    } tops[LINES];
} random_scenario;

static uint32_t draw(random_scenario *g, size_t n)
{
    return (uint32_t)(sim_hash_final(g->state = sim_hash_mix(g->state, 1)) % n);
}

static void add_line(random_scenario *g, const char *form)
{
    const uint32_t a = draw(g, NODES), b = (a + 1 + draw(g, NODES - 1)) % NODES;
    for (const char *at = form; *at; at++)
        if (strchr("AB", *at) && (!at[1] || at[1] == ' '))
            sim_text_put(&g->text, names[1 + (*at == 'A' ? a : b)]);
        else
            sim_text_char(&g->text, *at);
    sim_text_char(&g->text, '\n');
    g->lines_n++;
}

static void add_commands(random_scenario *g, int n)
{
    while (n--)
        add_line(g, commands[draw(g, sizeof commands / sizeof *commands)]);
}

static void generate(uint64_t seed, random_scenario *g)
{
    *g = (random_scenario){.state = seed};
    add_line(g, "cluster 4");
    add_line(g, "tolerant");
    add_line(g, seed % 2 ? "option pre_vote on" : "");
    add_line(g, "option n2 heartbeat 30ms");
    add_line(g, "let x = n1");
    add_line(g, "define both");
    add_commands(g, 2);
    add_line(g, "end");
    for (int i = 0; i < LINES; i++) {
        const uint32_t form = i ? draw(g, 12) : 2;
        g->tops[i].number = g->lines_n + 1;
        g->tops[i].steps_n = form == 0 ? 8 : form == 1 ? 2 : 1;
        if (form == 0) {
            add_line(g, "repeat 2");
            add_commands(g, 2);
            add_line(g, "both");
            add_line(g, "end");
        } else if (form < 3) {
            add_line(g, form == 1 ? "both" : i ? "settle" : "request ann \"add 1\" as r");
        } else {
            add_commands(g, 1);
        }
    }
}

/* ---- the simulator's side --------------------------------------------------------------- */

enum { TERMS_KEPT = 64 };

typedef struct moment {
    uint64_t terms[NODES + 1][TERMS_KEPT]; /* of the first entries; 0: the log has none there */
    sim_view views[NODES + 1];
    sim_lifecycle lifecycles[NODES + 1];
    sim_set cut_to[NODES + 1], held_to[NODES + 1], degraded_to[NODES + 1];
    uint64_t queued, held;
    sim_us now;
} moment;

typedef struct oracle {
    sim *t;
    moment before, after;
    uint64_t kinds[SIM_EVENT_COUNT], skipped; /* events of the current line */
    uint64_t newest[2];                       /* the numbers of the named requests */
    bool queued[2];                           /* a newer one waits, without a number yet */
    sim_set mentioned, described_to[NODES + 1];
    sim_id x;      /* the node of `let x`, according to the annotations */
    sim_id chosen; /* according to the events; 0: the `let` has failed */
    const char *text, *scenario;
    uint32_t line;
} oracle;

static uint64_t statements, idle_lines;

#define REQUIRE(o, condition)                                                                  \
    do {                                                                                       \
        statements++;                                                                          \
        if (!(condition))                                                                      \
            ck_abort_msg("%s\nline %u: %s\n%s", #condition, (o)->line, (o)->text,              \
                         (o)->scenario);                                                       \
    } while (0)

static bool is(const char *word, const char *other)
{
    return word && strcmp(word, other) == 0;
}

static void observe(void *self, const sim_event *e)
{
    oracle *o = self;
    o->kinds[e->kind]++;
    if (e->kind == SIM_EVENT_COMMAND && e->as.command.name)
        o->chosen = e->as.command.node;
    o->skipped += e->kind == SIM_EVENT_NOTE && e->as.text.skipped;
    for (int i = 0; i < 2; i++) {
        const bool is_request = e->kind == SIM_EVENT_REQUEST && e->as.request.name;
        if (e->kind == SIM_EVENT_COMMAND && strcmp(e->as.command.verb, "request") == 0 &&
            e->as.command.request && strcmp(e->as.command.request, request_names[i]) == 0)
            o->queued[i] = true;
        if (is_request && strcmp(e->as.request.name, request_names[i]) == 0 &&
            e->as.request.id > o->newest[i])
            o->newest[i] = e->as.request.id;
    }
}

static moment look(const sim *t)
{
    moment m = {.queued = sim_queue_length(t), .now = sim_now(t)};
    for (sim_id id = 1; id <= (sim_id)NODES; id++) {
        m.views[id] = *sim_view_of(t, id);
        m.lifecycles[id] = sim_lifecycle_of(t, id);
        sim_entry entry;
        for (uint64_t index = 1; index < TERMS_KEPT && index <= m.views[id].last.index; index++)
            m.terms[id][index] = sim_entry_of(t, id, index, &entry) ? entry.term : 0;
        for (sim_id to = 1; to <= (sim_id)NODES; to++) {
            m.cut_to[id] |= to != id && !sim_reachable(t, id, to) ? sim_one(to) : 0;
            m.degraded_to[id] |= to != id && sim_link_is_degraded(t, id, to) ? sim_one(to) : 0;
            m.held_to[id] |= to != id && sim_is_held(t, id, to) ? sim_one(to) : 0;
        }
    }
    sim_queued_message queued;
    for (uint64_t cursor = 0; sim_queue_next(t, &cursor, &queued);)
        m.held += queued.held;
    return m;
}

/* ---- statements ------------------------------------------------------------------------- */

typedef const char *const *words;

static sim_id node_of(const char *word)
{
    for (sim_id id = 1; id <= (sim_id)NODES; id++)
        if (is(word, names[id]))
            return id;
    return 0;
}

static words take_nodes(words word, sim_set *out)
{
    for (*out = 0; node_of(*word); word++)
        *out |= sim_one(node_of(*word));
    return word;
}

static uint64_t number_of(const char *word)
{
    assert(word);
    return strtoull(word, NULL, 10);
}

static bool is_entry(const char *word, sim_entry_id id)
{
    return number_of(word) == id.index && number_of(strchr(word, '@') + 1) == id.term;
}

static void check_config(oracle *o, const sim_view *view, words word)
{
    sim_text text = {0};
    sim_membership m = {0};
    for (; *word; word++)
        sim_text_format(&text, "%s%s", text.len ? " " : "", *word);
    REQUIRE(o, is(text.at, "nobody") || sim_membership_parse(text.at, text.len, names, &m));
    REQUIRE(o, m.voters == view->voters && m.outgoing == view->outgoing &&
                   m.learners == view->learners);
    sim_text_free(&text);
}

/* Returns false if the word is not one that a value follows. */
static bool check_value(oracle *o, sim_id id, const char *word, const char *value)
{
    const sim_view *view = &o->after.views[id];
    const bool is_disk = is(word, "disk");
    if (is(word, "last") || is(word, "snapshot"))
        REQUIRE(o, is_entry(value, is(word, "last") ? view->last : view->snapshot));
    else if (is(word, "vote") || is(word, "follows"))
        REQUIRE(o, node_of(value) == (is(word, "vote") ? view->vote : view->leader));
    else if (is(word, "commit"))
        REQUIRE(o, number_of(value) == view->commit);
    else if (is(word, "applied"))
        REQUIRE(o, number_of(value) == sim_applied(o->t, id));
    else if (is(word, "durable"))
        REQUIRE(o, number_of(value) == sim_durable_last(o->t, id));
    else if (is_disk && (is(value, "ok") || is(value, "fail")))
        REQUIRE(o, o->kinds[SIM_EVENT_RESTART] ||
                       sim_disk_mode_of(o->t, id) ==
                           (is(value, "ok") ? SIM_DISK_OK : SIM_DISK_FAIL));
    else if (is_disk && is(value, "released"))
        REQUIRE(o, !sim_disk_is_held(o->t, id));
    else if (is_disk && is(value, "held"))
        REQUIRE(o, o->kinds[SIM_EVENT_CRASH] || sim_disk_is_held(o->t, id));
    else if (is(word, "persisted"))
        REQUIRE(o, o->kinds[SIM_EVENT_COMMAND] > 1 ||
                       sim_persisted_is_held(o->t, id) == is(value, "held"));
    else
        return is_disk;
    return true;
}

static bool check_setting(oracle *o, sim_id id, words word)
{
    if (is(*word, "app"))
        REQUIRE(o, sim_app_is_failing(o->t, id) == is(word[1], "fails"));
    else if (is(*word, "no-op"))
        REQUIRE(o, sim_noop_is_held(o->t, id) == is(word[1], "held"));
    else if (is(*word, "option"))
        REQUIRE(o, is(word[1], "heartbeat") && is(word[2], "20ms"));
    else
        return is(*word, "clock");
    return true;
}

/* "2@2 3@2", or "2@2 to 9@2": the server had each of them, and has it no more. */
static void check_losses(oracle *o, sim_id id, words word)
{
    for (; *word; word++) {
        const uint64_t index = number_of(*word);
        if (is(*word, "to") || index >= TERMS_KEPT)
            continue;
        const sim_entry_id old = {index, o->before.terms[id][index]};
        REQUIRE(o, is_entry(*word, old) && o->after.terms[id][index] != old.term);
    }
}

static void check_node(oracle *o, sim_id id, words word)
{
    const sim_view *view = &o->after.views[id];
    const sim_lifecycle lifecycle = o->after.lifecycles[id];
    if (check_setting(o, id, word))
        return;
    if (is(*word, "loses")) {
        check_losses(o, id, word + 1);
        return;
    }
    o->mentioned |= sim_one(id);
    for (; *word && !is(*word, "config"); word++) {
        if (word[1] && check_value(o, id, word[0], word[1]))
            word++;
        else if (**word == 'T')
            REQUIRE(o, number_of(*word + 1) == view->term);
        else if (is(*word, "crashed"))
            REQUIRE(o, lifecycle == SIM_CRASHED && o->kinds[SIM_EVENT_CRASH]);
        else if (is(*word, "paused") || is(*word, "resumed"))
            REQUIRE(o, lifecycle == (is(*word, "paused") ? SIM_PAUSED : SIM_UP));
        else if (is(*word, "restarted"))
            REQUIRE(o, lifecycle != SIM_CRASHED && o->kinds[SIM_EVENT_RESTART]);
        else if (is(*word, "refuses") || is(*word, "to") || is(*word, "start"))
            REQUIRE(o, lifecycle == SIM_CRASHED);
        else if (is(*word, "still"))
            REQUIRE(o, view->term == o->before.views[id].term);
        else if (**word != '(')
            REQUIRE(o, lifecycle != SIM_CRASHED && is(*word, sim_role_name(view->role)));
    }
    if (*word)
        check_config(o, view, word + 1);
}

static void check_pairs(oracle *o, const sim_set *matrix, sim_set from, sim_set to, bool wanted)
{
    for (sim_id a = 0; (a = sim_next(from, a));)
        for (sim_id b = 0; (b = sim_next(to, b));)
            REQUIRE(o, a == b || sim_has(matrix[a], b) == wanted);
}

/* "n1 | n2 n3", or "n1 -> n2 n3 , n2 <-> n3". */
static void check_links(oracle *o, const sim_set *matrix, words word, bool wanted)
{
    while (node_of(*word)) {
        sim_set from, to;
        word = take_nodes(word, &from);
        const char *symbol = *word;
        if (!symbol)
            return;
        const words after = take_nodes(word + 1, &to);
        check_pairs(o, matrix, from, to, wanted);
        if (!is(symbol, "->"))
            check_pairs(o, matrix, to, from, wanted);
        word = is(symbol, "|") ? word + 1 : after + is(*after, ",");
    }
}

static void check_counts(oracle *o, words word)
{
    const struct {
        const char *word;
        uint64_t n;
    } counts[] = {{"delivered", o->kinds[SIM_EVENT_DELIVER]},
                  {"lost", o->kinds[SIM_EVENT_DROP]},
                  {"duplicated", o->kinds[SIM_EVENT_DUPLICATE]},
                  {"in", o->after.queued},
                  {"held", o->after.held},
                  {"skipped", o->skipped}};
    for (; word[1]; word++) {
        for (size_t i = 0; i < sizeof counts / sizeof *counts; i++)
            if (is(word[1], counts[i].word))
                REQUIRE(o, number_of(*word) == counts[i].n);
        if (is(word[1], "answers") || is(word[1], "refusals"))
            REQUIRE(o, number_of(*word) <= o->kinds[SIM_EVENT_RESPONSE]);
    }
}

static void check_request(oracle *o, int which, words word)
{
    sim_request request;
    if (o->queued[which] && is(*word, "pending")) /* it may have no event yet */
        return;
    REQUIRE(o, sim_request_of(o->t, o->newest[which], &request));
    REQUIRE(o, is(*word, sim_status_name(request.status)));
    if (node_of(word[1]))
        REQUIRE(o, node_of(word[1]) == request.leader);
    else if (word[1])
        REQUIRE(o, strncmp(word[1] + 1, request.answer, strcspn(word[1] + 1, "\"\\…")) == 0);
}

static bool is_same_log(const sim_view *a, const sim_view *b)
{
    return a->term == b->term && a->last.index == b->last.index && a->last.term == b->last.term;
}

static void check_idle(oracle *o)
{
    idle_lines++;
    REQUIRE(o, o->before.queued == o->after.queued && o->before.now == o->after.now);
    for (sim_id id = 1; id <= (sim_id)NODES; id++) {
        const sim_view *was = &o->before.views[id], *now = &o->after.views[id];
        REQUIRE(o, is_same_log(was, now) && was->role == now->role && was->vote == now->vote &&
                       was->commit == now->commit && was->leader == now->leader);
        REQUIRE(o, o->before.degraded_to[id] == o->after.degraded_to[id]);
        REQUIRE(o, o->before.cut_to[id] == o->after.cut_to[id] &&
                       o->before.held_to[id] == o->after.held_to[id]);
    }
}

/* A link without loss can still be slow, and the reverse. */
static void check_quality(oracle *o, words word)
{
    sim_set from, to;
    const words symbol = take_nodes(word, &from);
    bool degrades = false;
    for (words at = take_nodes(symbol + 1, &to); *at; at += 2)
        degrades |= !is(at[1], "0%") && !is(at[1], "default");
    if (degrades)
        check_links(o, o->after.degraded_to, word, true);
    for (sim_id id = 1; id <= (sim_id)NODES; id++)
        o->described_to[id] |=
            (sim_has(from, id) ? to : 0) | (is(*symbol, "<->") && sim_has(to, id) ? from : 0);
}

static void check_clause(oracle *o, words word)
{
    const char *const first = *word;
    assert(first);
    sim_set nodes;
    const words rest = take_nodes(word, &nodes);
    if (is(*rest, "->") || is(*rest, "<->")) {
        check_quality(o, word);
        return;
    }
    if (is(*word, "x"))
        o->x = node_of(word[2]);
    for (sim_id id = 0; (id = sim_next(nodes, id));)
        check_node(o, id, rest);
    if (is(*word, "cut") || (is(*word, "healed") && word[1])) {
        check_links(o, o->after.cut_to, word + 1, is(*word, "cut"));
    } else if (is(*word, "healed")) {
        for (sim_id id = 1; id <= (sim_id)NODES; id++) {
            REQUIRE(o, !o->after.cut_to[id] && !o->after.degraded_to[id]);
            o->described_to[id] = sim_first_nodes(NODES);
        }
    } else if (is(*word, "holding")) {
        check_links(o, o->after.held_to, word + 1, true);
    } else if (is(*word, "w") || is(*word, "r")) {
        check_request(o, is(*word, "r"), word + 1);
    } else if (is(*word, "nothing")) {
        check_idle(o);
    } else if (*first == '+') {
        sim_us us = 0;
        REQUIRE(o, sim_parse_us(first + 1, strlen(first + 1), &us) &&
                       us == o->after.now - o->before.now);
    } else if (*first >= '0' && *first <= '9') {
        check_counts(o, word);
    }
}

/* A node that is not named has its old role, term and log, or those of a new leader's follower.
 */
static void check_completeness(oracle *o)
{
    REQUIRE(o, !o->chosen || o->x == o->chosen);
    for (sim_id id = 1; id <= (sim_id)NODES; id++)
        REQUIRE(o, !((o->before.degraded_to[id] ^ o->after.degraded_to[id]) &
                     ~o->described_to[id]));
    for (sim_id id = 0; (id = sim_next(sim_first_nodes(NODES) & ~o->mentioned, id));) {
        const sim_view *was = &o->before.views[id], *now = &o->after.views[id];
        REQUIRE(o, o->before.lifecycles[id] == o->after.lifecycles[id]);
        if (o->after.lifecycles[id] != SIM_CRASHED)
            REQUIRE(o, was->role == now->role &&
                           (is_same_log(was, now) ||
                            (sim_has(o->mentioned, now->leader) &&
                             is_same_log(now, &o->after.views[now->leader]))));
    }
}

static void check_text(oracle *o, const char *text)
{
    sim_arena arena = {0};
    const char *word[WORDS_MAX] = {NULL};
    size_t n = 0;
    o->text = text;
    o->mentioned = 0;
    memset(o->described_to, 0, sizeof o->described_to);
    for (const char *at = text; *at; at += *at == ' ') {
        size_t len = *at == '(' ? strcspn(at, ")") + 1 : *at == ',' ? 1 : strcspn(at, " ;,");
        for (size_t i = 1; *at == '"'; i += at[i] == '\\' ? 2 : 1)
            if (at[i] == '"') {
                len = i + 1;
                break;
            }
        word[n++] = sim_arena_text(&arena, at, len);
        at += len;
        if (*at && *at != ';')
            continue;
        word[n] = word[n + 1] = NULL;
        check_clause(o, word);
        at += *at == ';';
        n = 0;
    }
    if (!strstr(text, "; …"))
        check_completeness(o);
    sim_arena_free(&arena);
}

/* ---- the tests -------------------------------------------------------------------------- */

static scenario *parse(const sim_text *text)
{
    scenario_diagnostics mistakes = {.is_lenient = true};
    scenario *s = scenario_parse("x.scenario", text->at, text->len, NULL, NULL, &mistakes);
    if (mistakes.errors)
        ck_abort_msg("line %u: %s", mistakes.at[0].line, mistakes.at[0].text);
    scenario_diagnostics_free(&mistakes);
    return s;
}

/* Returns the digest of the run. */
static uint64_t annotate(const scenario *s, line_effects *effects, sim_text *out)
{
    scenario_diagnostics mistakes = {0};
    run r;
    ck_assert(run_scenario(s, &(run_options){.record = TRACE_TYPED}, &mistakes, &r));
    line_effects_of_run(&r, effects);
    annotated_text(r.trace, s, effects, out);
    const uint64_t digest = r.trace->footer.digest;
    run_free(&r);
    return digest;
}

static void compare_with_simulator(const random_scenario *g, const scenario *s,
                                   const line_effects *effects, const char *annotated)
{
    scenario_diagnostics mistakes = {0};
    scenario_outcome outcome;
    oracle o = {.t = scenario_cluster(s, NULL, &mistakes), .x = 1, .scenario = annotated};
    sim_observe(o.t, (sim_observer){.event = observe, .self = &o});
    scenario_stepper *stepper = scenario_stepper_new(s, o.t, NULL, false, &outcome);
    bool running = true;
    ck_assert(scenario_stepper_run(stepper, 0)); /* the first `let` */
    for (size_t top = 0, step = 1; top < LINES; top++) {
        const line_effect *effect = line_effect_of(effects, o.line = g->tops[top].number);
        o.text = "whether it has run";
        REQUIRE(&o, running == (effect != NULL));
        if (!running)
            continue;
        memset(o.kinds, 0, sizeof o.kinds);
        o.skipped = 0;
        o.before = look(o.t);
        for (uint32_t i = 0; running && i < g->tops[top].steps_n; i++)
            running = scenario_stepper_run(stepper, step++);
        o.after = look(o.t);
        REQUIRE(&o, effect->failed == !running);
        if (!sim_violation(o.t)) /* it stops the cluster in the middle of a step */
            check_text(&o, effect->changes);
    }
    scenario_outcome_free(&outcome);
    sim_free(o.t);
}

START_TEST(annotations_are_true_and_change_no_event)
{
    const char *wanted = getenv("SEEDS");
    for (uint64_t seed = 1; seed <= (wanted ? number_of(wanted) : SEEDS); seed++) {
        random_scenario g;
        line_effects effects, effects_again;
        sim_text once = {0}, twice = {0};
        generate(seed, &g);
        scenario *s = parse(&g.text);
        const uint64_t digest = annotate(s, &effects, &once);
        compare_with_simulator(&g, s, &effects, once.at);
        scenario *again = parse(&once);
        ck_assert(annotate(again, &effects_again, &twice) == digest);
        size_t same = 0;
        while (same < once.len && once.at[same] == twice.at[same])
            same++;
        ck_assert_msg(once.len == twice.len && same == once.len, "not recognized: %.300s",
                      twice.at + same);
        scenario_free(s);
        scenario_free(again);
        line_effects_free(&effects);
        line_effects_free(&effects_again);
        sim_text_free(&once);
        sim_text_free(&twice);
        sim_text_free(&g.text);
    }
    ck_assert_msg(statements > 50000 && idle_lines > 300,
                  "%" PRIu64 " statements, %" PRIu64 " idle", statements, idle_lines);
}
END_TEST

int main(void)
{
    check_set_max_msg_size(1 << 16);
    Suite *s = suite_create("line effects");
    TCase *c = tcase_create("line effects");
    tcase_add_test(c, annotations_are_true_and_change_no_event);
    suite_add_tcase(s, c);
    return suite_main(s);
}
