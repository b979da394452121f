/* history.c - what can be said of what happened: counted while it happens, in constant memory,
 * because what a scenario asks for is known before the run. */
#include "scenarios/lang/conditions/conditions.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

/* ---- counting ---------------------------------------------------------------------- */

static void start_section(lang_run *r, uint32_t section)
{
    const scenario *s = r->s;
    r->section = section;
    r->counters = r->counters_end;
    while (r->counters < s->counters_n && s->counters[r->counters]->section < section)
        r->counters++;
    r->counters_end = r->counters;
    while (r->counters_end < s->counters_n && s->counters[r->counters_end]->section == section)
        r->counters_end++;
}

/* A name can get its nodes after the events that it is asked about.  So a match with names is
 * counted for each combination of nodes in their places, as the digits of an index. */
size_t lang_counts_by_node_n(const lang_run *r, size_t counter)
{
    size_t n = 1;
    for (uint32_t i = 0; i < r->s->counters[counter]->lets_n; i++)
        n *= r->s->config.nodes + 1;
    return n;
}

static sim_id node_in_field(const sim_event *n, const sim_event_value *field)
{
    if (!field)
        return n->node;
    const void *owner = field->in_message ? (const void *)n->as.message.message : n;
    return field->in_message || sim_value_is_present(n, field)
               ? (sim_id)sim_value_load((const char *)owner + field->at, field->bytes)
               : 0;
}

static void count_by_node(lang_run *r, const lang_match *m, const sim_event *n)
{
    size_t index = 0;
    for (uint32_t i = m->lets_n; i--;) {
        const sim_id node = node_in_field(n, m->lets[i].field);
        index = index * (r->s->config.nodes + 1) + (node <= r->s->config.nodes ? node : 0);
    }
    r->counts_by_node[m->counter][index]++;
}

static uint64_t count_of(const lang_run *r, const lang_match *m)
{
    if (!m->lets_n)
        return r->counts[m->counter];
    const size_t base = r->s->config.nodes + 1;
    const sim_set second = m->lets_n > 1 ? r->lets[m->lets[1].let] : 0;
    uint64_t count = 0;
    _Static_assert(LANG_MATCH_LETS_MAX == 2, "one loop for each name");
    for (sim_id a = 0; (a = sim_next(r->lets[m->lets[0].let], a));) {
        count += m->lets_n == 1 ? r->counts_by_node[m->counter][a] : 0;
        for (sim_id b = 0; (b = sim_next(second, b));)
            count += r->counts_by_node[m->counter][b * base + a];
    }
    return count;
}

void lang_history_init(lang_run *r, sim_arena *arena)
{
    r->lets = sim_arena_take(arena, (r->s->lets_n + 1) * sizeof *r->lets);
    for (uint32_t i = 0; i < r->s->lets_n; i++)
        r->lets[i] = r->s->lets[i].site;
    r->counts_by_node =
        sim_arena_take(arena, (r->s->counters_n + 1) * sizeof *r->counts_by_node);
    for (size_t i = 0; i < r->s->counters_n; i++)
        if (r->s->counters[i]->lets_n)
            r->counts_by_node[i] =
                sim_arena_take(arena, lang_counts_by_node_n(r, i) * sizeof(uint64_t));
    r->counts = sim_arena_take(arena, (r->s->counters_n + 1) * sizeof *r->counts);
    r->commits = sim_arena_take(arena, (r->s->followed_n + 1) * sizeof *r->commits);
    if (r->s->asks_latencies) {
        r->times = sim_arena_take(arena, r->s->names_n * sizeof *r->times);
        r->writes_due = sim_arena_take(arena, (r->s->config.nodes + 1) * sizeof *r->writes_due);
    }
}

bool lang_history_add(lang_run *r, const sim_event *n)
{
    bool counted = false;
    if (n->kind == SIM_EVENT_COMMIT)
        lang_record_commits(r, n->node, n->state.commit);
    else if (n->kind == SIM_EVENT_RESPONSE && n->as.request.status == SIM_STATUS_OK)
        lang_record_commits(r, n->node, n->as.request.point.index); /* of any attempt */
    else if (n->kind == SIM_EVENT_LOSS)
        lang_record_loss(r, n);
    for (size_t i = r->counters; i < r->counters_end; i++) {
        const lang_match *m = r->s->counters[i];
        if (n->kind == m->kind && lang_event_matches(r, m, n)) {
            r->counts[i]++;
            if (m->lets_n)
                count_by_node(r, m, n);
            counted = true;
        }
    }
    return counted;
}

void lang_count(void *run, const sim_event *n)
{
    lang_run *r = run;
    if (!r->out)
        return;
    if (n->section != r->section)
        start_section(r, n->section);
    /* A sole voter commits a request before the command has returned its number. */
    const uint32_t name = n->kind == SIM_EVENT_REQUEST && r->step ? r->step->args->request : 0;
    if (name && n->as.request.name && !strcmp(n->as.request.name, r->s->names[name - 1]) &&
        n->as.request.id > r->requests[name - 1])
        r->requests[name - 1] = n->as.request.id;
    if (r->times)
        lang_record_time(r, n);
    lang_history_add(r, n);
}

/* ---- messages that were sent ------------------------------------------------------- */

/* `[[at least|most] N times]`, and the counter's place. */
static bool parse_times(lang_parser *p, lang_predicate *out, lang_match *m)
{
    if (lang_next_is_count(p)) {
        out->given = true;
        if (!lang_parse_bound(p, out) ||
            !lang_parse_number(p, "the number of times", 0, UINT64_MAX, &out->number))
            return false;
        if (!lang_take_if(p, "time") && !lang_need_word(p, "times"))
            return false;
    }
    out->match = m;
    if (p->dry)
        return true;
    scenario *s = p->s;
    lang_section_now(p);
    m->section = (uint32_t)s->sections_n;
    m->counter = (uint32_t)s->counters_n;
    SIM_APPEND(s->counters, s->counters_n, s->counters_capacity, m);
    return true;
}

/* field NULL: the node whose event it is. */
static bool match_let(lang_parser *p, lang_match *m, const char *field, uint32_t let)
{
    if (m->lets_n == LANG_MATCH_LETS_MAX)
        return lang_mistake(p, &p->tokens[p->at - 1], "leave one of them out",
                            "at most %d names of 'let' can select an event",
                            LANG_MATCH_LETS_MAX);
    m->lets[m->lets_n++] = (lang_let_match){
        field ? sim_value_named(sim_event_values(m->kind), field) : NULL, let - 1};
    return true;
}

static void move_let(lang_parser *p, lang_match *m, const char *field, lang_nodes *side)
{
    if (side->lets && match_let(p, m, field, sim_next(side->lets, 0)))
        *side = (lang_nodes){0};
}

/* A name of `let` may get its nodes after the messages, so it is counted for each node.  That
 * cannot be combined with other nodes, or subtracted from `others`. */
static bool is_countable(lang_parser *p, const lang_token *first, lang_nodes side,
                         lang_nodes other)
{
    static const char hint[] = "what was sent is counted as it happens";
    if (side.words & (LANG_LEADER | LANG_FOLLOWERS))
        return lang_mistake(p, first, hint, "nodes must be named here, not '%s'",
                            side.words & LANG_LEADER ? "leader" : "followers");
    if (side.lets && (side.fixed || side.words != LANG_NAMED || sim_count(side.lets) > 1))
        return lang_mistake(p, first, hint,
                            "a name of 'let' must stand alone on its side of the arrow");
    return !(side.words & LANG_OTHERS) || !other.lets || lang_is_one(p, other) ||
           lang_mistake(p, first, hint, "'others' needs a name that stands for one node");
}

static bool parse_sent(lang_parser *p, lang_predicate *out)
{
    lang_match *m = sim_arena_take(p->arena, sizeof *m);
    const lang_token *first = lang_peek(p);
    m->kind = SIM_EVENT_SEND;
    m->genuine = true;
    if (!lang_parse_links_filter(p, false, &m->message) ||
        !lang_parse_fields(p, m->message.type, &m->fields, &m->fields_n) ||
        !is_countable(p, first, m->message.from, m->message.to) ||
        !is_countable(p, first, m->message.to, m->message.from))
        return false;
    move_let(p, m, "from", &m->message.from);
    move_let(p, m, "to", &m->message.to);
    return parse_times(p, out, m);
}

/* ---- events ------------------------------------------------------------------------ */

static bool parse_kind(lang_parser *p, sim_event_kind *out)
{
    const lang_token *t = lang_need(p, "the kind of event");
    const char *names[SIM_EVENT_COUNT + 1] = {0};
    uint32_t kind;
    for (uint32_t i = 0; i < SIM_EVENT_COUNT; i++)
        names[i] = sim_event_kind_name((sim_event_kind)i);
    if (!t || !lang_choose(p, t, names, &kind, "the kinds are", "there is no kind of event"))
        return false;
    *out = (sim_event_kind)kind;
    return true;
}

static uint32_t add_name(const char **names, uint32_t n, uint32_t max, const char *name)
{
    if (!lang_is_in(names, n, name) && n + 1 < max)
        names[n++] = name;
    return n;
}

enum { FIELDS_MAX = 16, FIELD_NAMES_MAX = 64 };

/* Every field that an event of the kind can have, its message's own included. */
static void field_names(const lang_parser *p, sim_event_kind kind, const char **names)
{
    uint32_t n = 0;
    for (const sim_event_value *v = sim_event_values(kind); v->name; v++)
        n = add_name(names, n, FIELD_NAMES_MAX, v->name);
    const sim_engine *e = p->s->config.engine;
    if (sim_event_is_message(kind)) {
        for (uint32_t type = 0; type < e->type_count; type++)
            for (uint32_t i = 0; sim_message_field(e, type, i); i++)
                n = add_name(names, n, FIELD_NAMES_MAX, sim_message_field(e, type, i));
    }
    names[n] = NULL;
}

static bool value_is_valid(lang_parser *p, sim_event_kind kind, const char *field,
                           const lang_token *t)
{
    const sim_event_value *v = sim_value_named(sim_event_values(kind), field);
    const sim_engine *e = p->s->config.engine;
    const char *types[FIELD_NAMES_MAX] = {0};
    const char *const *words = v ? v->words : NULL;
    uint32_t at;
    if (v && v->type == SIM_TYPE_NODE)
        return lang_node_of(p, t) || lang_is_word(t, "nobody") || lang_no_node(p, t);
    if (v && v->type == SIM_TYPE_MESSAGE && !p->s->missing_engine) {
        for (uint32_t n = 0; n < e->type_count && n < FIELD_NAMES_MAX - 1; n++)
            types[n] = sim_message_word(e, n);
        words = types;
    }
    lang_token bare = *t;
    bare.quoted = false; /* either way */
    return !words || lang_choose(p, &bare, words, &at, "it is one of", "%s is never", field);
}

static bool parse_event_fields(lang_parser *p, lang_match *m)
{
    sim_forged_field fields[FIELDS_MAX];
    const char *names[FIELD_NAMES_MAX];
    field_names(p, m->kind, names);
    const lang_token *first = lang_peek(p);
    if (first && first->text[0] == '#' && sim_event_is_message(m->kind) &&
        !lang_parse_type_and_id(p, &m->message))
        return false;
    while (!lang_at_end(p) && !lang_next_is_count(p)) {
        const lang_token *t = lang_take(p);
        uint32_t at;
        if (lang_looks_like_node(t)) /* no value is called so */
            return lang_no_node(p, t);
        if (!(p->any_fields && sim_event_is_message(m->kind)) &&
            !lang_choose(p, t, names, &at, "it has:", "an event '%s' has no value",
                         sim_event_kind_name(m->kind)))
            return false;
        if (m->fields_n >= FIELDS_MAX)
            return lang_mistake(p, t, NULL, "at most %d values can be named", FIELDS_MAX);
        const lang_token *value =
            lang_need(p, lang_format(p->arena, "the value of '%s'", t->text));
        const sim_event_value *field = sim_value_named(sim_event_values(m->kind), t->text);
        if (field && field->type == SIM_TYPE_NODE && lang_let_or_site_of(p, value)) {
            if (!match_let(p, m, t->text, lang_let_or_site_of(p, value)))
                return false;
            continue;
        }
        if (!value || !value_is_valid(p, m->kind, t->text, value))
            return false;
        lang_check_event_field(p, m->kind, t->text, value);
        fields[m->fields_n++] = (sim_forged_field){t->text, value->text};
    }
    sim_forged_field *kept = sim_arena_take(p->arena, (m->fields_n + 1) * sizeof *kept);
    memcpy(kept, fields, m->fields_n * sizeof *kept);
    m->fields = kept;
    return true;
}

/* A name such as `from` is also a field.  It means the field if a value follows it. */
static bool next_is_let(const lang_parser *p, sim_event_kind kind)
{
    const lang_token *t = lang_peek(p);
    if (!lang_let_of(p, t) && !lang_site_of(p, t))
        return false;
    const sim_event_value *fields = sim_event_values(kind);
    const lang_token *next = p->at + 1 < p->n ? t + 1 : NULL;
    return !sim_value_named(fields, t->text) || lang_ends_atom(p, next) ||
           sim_value_named(fields, next->text);
}

static bool parse_event(lang_parser *p, lang_predicate *out)
{
    lang_match *m = sim_arena_take(p->arena, sizeof *m);
    if (!parse_kind(p, &m->kind))
        return false;
    m->node = lang_node_of(p, lang_peek(p));
    if (next_is_let(p, m->kind))
        match_let(p, m, NULL, lang_let_or_site_of(p, lang_take(p)));
    p->at += m->node != 0;
    return parse_event_fields(p, m) && parse_times(p, out, m);
}

static bool was_counted(lang_run *r, const lang_predicate *t)
{
    uint64_t n = count_of(r, t->match);
    return t->given ? lang_number_is(t, n) : n > 0;
}

static uint64_t times_counted(lang_run *r, const lang_predicate *t)
{
    return count_of(r, t->match);
}

static bool has_not_happened(lang_run *r, const lang_predicate *t)
{
    return !count_of(r, t->match);
}

static void show_counted(lang_run *r, const lang_predicate *t, sim_text *out)
{
    uint64_t n = count_of(r, t->match);
    const char *what = t->match->genuine ? "sent" : "it happened";
    sim_text_format(out, "%s %" PRIu64 " %s since the section began", what, n,
                    n == 1 ? "time" : "times");
}

/* What the script does itself happens without any node. */
static bool is_of_script(sim_event_kind kind)
{
    return kind == SIM_EVENT_SECTION || kind == SIM_EVENT_COMMAND || kind == SIM_EVENT_NOTE ||
           kind == SIM_EVENT_EXPECT;
}

/* Whether one of them holds as long as nothing is counted. */
static bool counts_nothing(const lang_condition *c)
{
    for (uint32_t i = 0; i < c->n; i++) {
        const lang_predicate *t = &c->atoms[i].predicates[0];
        if (t->match && t->match->section && !is_of_script(t->match->kind) &&
            (t->given && lang_number_is(t, 0)) != c->atoms[i].negated)
            return true;
    }
    return false;
}

void lang_check_counts(lang_parser *p)
{
    const scenario *s = p->s;
    uint32_t moved = UINT32_MAX; /* the section in which something has happened */
    for (size_t i = 0; i < s->steps_n; i++) {
        const lang_step *step = &s->steps[i];
        const lang_condition *c = step->args->condition;
        if (!step->what->ops->own_event)
            moved = step->section;
        else if (c && step->section != moved && counts_nothing(c))
            lang_report_misleading(
                p->diags, lang_place_of(step->line, step->frame),
                "each section counts anew: put it after what it is about",
                "nothing has happened in this section yet, so this count cannot fail");
    }
}

/* ---- violations -------------------------------------------------------------------- */

/* "Election Safety", election_safety, election-safety: one name. */
static bool same_name(const char *a, const char *b, size_t len)
{
    if (strlen(a) != len)
        return false;
    for (size_t i = 0; i < len; i++) {
        char x = a[i] == '_' || a[i] == '-' ? ' ' : a[i];
        char y = b[i] == '_' || b[i] == '-' ? ' ' : b[i];
        if (strncasecmp(&x, &y, 1) != 0)
            return false;
    }
    return true;
}

static bool parse_violation(lang_parser *p, lang_predicate *out)
{
    const lang_token *first = lang_peek(p);
    uint32_t from = p->at;
    if (lang_at_end(p))
        return lang_mistake(p, first,
                            "write, for instance: expect violation \"Election Safety\"",
                            "the name of an invariant is missing here");
    while (!lang_at_end(p))
        lang_take(p);
    const char *name = lang_join(p->arena, p->tokens + from, p->at - from);
    if (p->at == from + 1)
        name = first->text;
    const char *names[64];
    uint32_t n = 0;
    for (const sim_invariant_info *i = sim_invariants; i->name && n < 63; i++) {
        names[n++] = i->name;
        if (same_name(i->name, name, strlen(name))) {
            out->invariant = i->name;
            return true;
        }
    }
    names[n] = NULL;
    const char *near = sim_text_nearest(name, names, n);
    return lang_mistake(p, first,
                        near ? lang_format(p->arena, "did you mean '%s'?", near)
                             : lang_hint_list(p, "the invariants are", names),
                        "there is no invariant %s", lang_quote(p->arena, name, strlen(name)));
}

void lang_check_awaited_violations(lang_parser *p)
{
    const lang_step *end = p->s->steps + p->s->steps_n, *wait = NULL;
    for (const lang_step *step = p->s->steps; step < end; step++) {
        const lang_args *a = step->args;
        if (a->ends)
            return;
        if (!wait && a->condition && a->condition->violation && !a->passes_unmet)
            wait = step;
    }
    if (!wait)
        return;
    sim_text hint = sim_text_of("write '");
    if (wait->args->step == SCENARIO_STEP_FLOW) {
        sim_text_put(&hint, "advance ");
        sim_text_us(&hint, wait->args->us);
    } else {
        sim_text_add(&hint, wait->text, (size_t)(strstr(wait->text, " until ") - wait->text));
    }
    sim_text_format(&hint, "', and after it: expect %s", wait->args->condition->text);
    lang_report_misleading(p->diags, lang_place_of(wait->line, wait->frame),
                           sim_arena_keep(p->arena, &hint),
                           "only 'expect' can let a violation pass");
}

static bool has_violations(const scenario_source *source)
{
    return source->violation;
}

static bool is_violated(lang_run *r, const lang_predicate *t)
{
    const char *v = r->source->violation(r->self);
    return v && same_name(v, t->invariant, strlen(t->invariant));
}

static void show_violated(lang_run *r, const lang_predicate *t, sim_text *out)
{
    (void)t;
    const char *v = r->source->violation(r->self);
    if (v)
        sim_text_format(out, "violation %s", v);
    else
        sim_text_put(out, "no invariant was violated");
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_history_conditions[] = {
    {.name = "sent",
     .forms = "sent A -> B TYPE [FIELD VALUE]… [[at least|most] N times]",
     .summary = "The number of matching messages sent since the section began.",
     .text = "Without a number, it means at least once. The link or the type may be omitted. "
             "A and B may be several nodes, `all` or `others`; the number is then the sum of "
             "those links. Lost messages count; injected messages do not.",
     .example = "cluster 3\nelect n1\nexpect sent n1 -> n2 RequestVote 1 times\n"
                "expect sent n1 -> all RequestVote 2 times\n"
                "expect sent n2 -> n1 RequestVoteReply granted yes 1 times\n"
                "expect not sent n2 -> n3 AppendEntries\nadvance 1s\n"
                "expect sent n1 -> n2 AppendEntries at least 10 times\n",
     .guesses = LANG_GUESSES({"sends send votes", "expect *sent* n1 -> n2 RequestVote", NULL},
                             {"received receives", "expect sent n1 -> n2 RequestVote", "A is the sender"}),
     .ops = &(const lang_ops){.cluster_parse = parse_sent,
                              .cluster_holds = was_counted,
                              .cluster_actual = show_counted,
                              .cluster_matches = times_counted,
                              .cluster_pending = has_not_happened}},
    {.name = "event",
     .forms = "event KIND [NODE] [FIELD VALUE]… [[at least|most] N times]\n"
              "no event KIND [NODE] [FIELD VALUE]…",
     .summary = "The number of matching events since the section began.",
     .text = "Without a number, it means at least once. Kinds and values are those of the "
             "trace, listed under \"Events and their values\". NODE is the node on which the "
             "event occurred.",
     .example = "cluster 3\nelect n1\nexpect event role n1 to leader\n"
                "expect event vote candidate n1 3 times\nexpect no event crash\n",
     .guesses = LANG_GUESSES({"happened occurred", "expect *event* crash n1", NULL}),
     .ops = &(const lang_ops){.cluster_parse = parse_event,
                              .cluster_holds = was_counted,
                              .cluster_actual = show_counted,
                              .cluster_matches = times_counted,
                              .cluster_pending = has_not_happened}},
    {.name = "violation",
     .forms = "violation \"INVARIANT\"",
     .summary = "This invariant was violated, as expected of a planted bug or a bad recovery.",
     .text = "A violation fails a scenario immediately, unless the scenario names that "
             "invariant in a later `expect violation`. It fails if another invariant is "
             "violated first, or if it reaches the line without a violation. If that line is the "
             "last, the scenario ends and passes as soon as the violation occurs. If lines "
             "follow it, every line runs, so that later lines can show and expect the harm. No "
             "invariant is checked after the violation. If the engine or the simulator cannot "
             "go on, the scenario fails. The verdict names the invariant, and `run --verbose` "
             "tells how it came about. The rules that need the run's trace are judged only at "
             "that line, and only the first step that breaks one counts. A step is a node's "
             "reaction to one input. The name may have _ "
             "instead of spaces.",
     .example = "cluster 3\nbug vote_twice\ncut n1 <-> n2\ntimeout n1\ntimeout n2\nsettle\n"
                "expect violation \"Election Safety\"\nexpect n1 n2 leader term 1\n",
     .guesses = LANG_GUESSES(
         {"violated unsafe", "expect *violation* \"Election Safety\"", NULL}),
     .ops = &(const lang_ops){.available = has_violations,
                              .cluster_parse = parse_violation,
                              .cluster_holds = is_violated,
                              .cluster_actual = show_violated}},
    {0},
};
