/* nodes.c - what can be said of nodes. */
#include "scenarios/lang/conditions/conditions.h"
#include "sim/quorum.h"

#include <inttypes.h>
#include <string.h>

enum { LOG_SHOWN_MAX = 40 }; /* entries of a log in a report */

static const sim_view *view(const lang_run *r, sim_id node)
{
    return lang_view(r, node);
}

static bool is_crashed(const lang_run *r, sim_id node)
{
    return r->source->lifecycle(r->self, node) == SIM_CRASHED;
}

/* ---- one word: what the node is -------------------------------------------------------- */

static bool parse_nothing(lang_parser *p, lang_predicate *out)
{
    (void)p, (void)out;
    return true;
}

static bool is_word(lang_run *r, const lang_predicate *t, sim_id node)
{
    return !strcmp(t->what->ops->word(r, node), t->what->name);
}

static void show_word(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    sim_text_put(out, t->what->ops->word(r, node));
}

/* A crashed node has no role. */
static const char *role(const lang_run *r, sim_id node)
{
    return is_crashed(r, node) ? "crashed" : sim_role_name(view(r, node)->role);
}

static const char *lifecycle(const lang_run *r, sim_id node)
{
    static const char *const names[] = {
        [SIM_UP] = "up", [SIM_PAUSED] = "paused", [SIM_CRASHED] = "crashed"};
    return names[r->source->lifecycle(r->self, node)];
}

/* ---- a number -------------------------------------------------------------------------- */

static bool is_number(lang_run *r, const lang_predicate *t, sim_id node)
{
    return lang_operand_is(r, t, t->what->ops->value(r, node));
}

static void show_number(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    sim_text_format(out, "%s ", t->what->name);
    sim_text_u64(out, t->what->ops->value(r, node));
}

static uint64_t term(const lang_run *r, sim_id node)
{
    return view(r, node)->term;
}

static uint64_t commit(const lang_run *r, sim_id node)
{
    return view(r, node)->commit;
}

static uint64_t unapplied(const lang_run *r, sim_id node)
{
    return r->source->unapplied ? r->source->unapplied(r->self, node) : 0;
}

/* The first command of its snapshot that a library has not given to its state machine, or 0.
 * Wavetank's own copy of the application is then ahead of the real one. */
static uint64_t unrestored(const lang_run *r, sim_id node)
{
    const uint64_t next = unapplied(r, node);
    const bool is_behind = next <= r->source->applied(r->self, node);
    return is_behind && next <= view(r, node)->snapshot.index ? next : 0;
}

static uint64_t applied(const lang_run *r, sim_id node)
{
    const uint64_t lacking = unrestored(r, node);
    return lacking ? lacking - 1 : r->source->applied(r->self, node);
}

static uint64_t first(const lang_run *r, sim_id node)
{
    return view(r, node)->first;
}

static uint64_t durable(const lang_run *r, sim_id node)
{
    return r->source->durable(r->self, node);
}

static bool has_sessions(const scenario_source *source)
{
    return source->sessions;
}

static uint64_t sessions(const lang_run *r, sim_id node)
{
    return r->source->sessions(r->self, node);
}

static bool has_role_changes(const scenario_source *source)
{
    return source->role_changes;
}

static uint64_t role_changes(const lang_run *r, sim_id node)
{
    return r->source->role_changes(r->self, node);
}

static bool have_same_value(lang_run *r, const lang_predicate *t, sim_id a, sim_id b)
{
    return t->what->ops->value(r, a) == t->what->ops->value(r, b);
}

/* ---- a node ---------------------------------------------------------------------------- */

static bool parse_node(lang_parser *p, lang_predicate *out)
{
    return lang_take_if(p, "nobody") || lang_parse_node(p, &out->node);
}

/* 0 is nobody; a `leader` that there is not is SIM_NODES_MAX + 1: nobody's vote. */
static sim_id named(const lang_run *r, lang_nodes node)
{
    sim_set set = 0;
    if (!node.fixed && !node.words)
        return 0;
    return lang_resolve(r, node, 0, &set, NULL) ? sim_next(set, 0) : SIM_NODES_MAX + 1;
}

enum { NO_NODE = SIM_NODES_MAX + 2 }; /* it is crashed, and so follows neither one nor nobody */

static bool is_node(lang_run *r, const lang_predicate *t, sim_id node)
{
    return t->what->ops->value(r, node) == named(r, t->node);
}

static void show_node(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    const uint64_t value = t->what->ops->value(r, node);
    if (value == NO_NODE)
        sim_text_put(out, "crashed");
    else
        sim_text_format(out, "%s %s", t->what->name,
                        value ? lang_name(r, (sim_id)value) : "nobody");
}

static uint64_t vote(const lang_run *r, sim_id node)
{
    return view(r, node)->vote;
}

/* A leader follows nobody. */
static uint64_t followed(const lang_run *r, sim_id node)
{
    const sim_view *v = view(r, node);
    return is_crashed(r, node) ? NO_NODE : v->role == SIM_LEADER ? 0 : v->leader;
}

/* `all follows n3` asks of n3 itself that it leads. */
static bool is_the_followed(const lang_run *r, const lang_predicate *t, sim_id node)
{
    return node == named(r, t->node) && !strcmp(role(r, node), "leader");
}

static bool is_follower_of(lang_run *r, const lang_predicate *t, sim_id node)
{
    return is_the_followed(r, t, node) || is_node(r, t, node);
}

static void show_followed(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    if (is_the_followed(r, t, node))
        sim_text_format(out, "follows %s", lang_name(r, node));
    else
        show_node(r, t, node, out);
}

/* A role that is not the expected one says more with whom the node follows. */
void lang_add_follows(lang_run *r, const lang_atom *a, sim_id node, sim_text *out)
{
    bool other_role = false;
    for (uint32_t i = 0; i < a->n; i++) {
        const lang_predicate *t = &a->predicates[i];
        if (t->what->ops->value == followed)
            return;
        other_role |= t->what->ops->word == role && !is_word(r, t, node);
    }
    const sim_view *v = view(r, node);
    if (other_role && v->role == SIM_FOLLOWER && v->leader && !is_crashed(r, node))
        sim_text_format(out, " follows %s", lang_name(r, v->leader));
}

/* ---- several nodes --------------------------------------------------------------------- */

static bool parse_some(lang_parser *p, lang_nodes *out)
{
    if (lang_take_if(p, "nobody"))
        return true;
    const lang_token *first = lang_peek(p);
    if (!lang_parse_subjects(p, out))
        return false;
    return !(out->words & ~(LANG_ALL | LANG_NAMED)) ||
           lang_mistake(p, first, NULL, "the members must be named here");
}

static bool parse_set(lang_parser *p, lang_predicate *out)
{
    return parse_some(p, &out->node);
}

static sim_set set_of(const lang_run *r, lang_nodes nodes)
{
    sim_set set = 0;
    lang_resolve(r, nodes, 0, &set, NULL);
    return set;
}

static void show_set(const lang_run *r, sim_set set, sim_text *out)
{
    sim_text_put(out, set ? " " : " nobody");
    lang_put_set(r, set, out);
}

static bool is_set(lang_run *r, const lang_predicate *t, sim_id node)
{
    return t->what->ops->value(r, node) == set_of(r, t->node);
}

static void show_named_set(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    sim_text_put(out, t->what->name);
    show_set(r, t->what->ops->value(r, node), out);
}

static uint64_t learners(const lang_run *r, sim_id node)
{
    return view(r, node)->learners;
}

/* In a joint configuration, the old voters and the new ones. */
static uint64_t voters(const lang_run *r, sim_id node)
{
    return sim_count(view(r, node)->voters | view(r, node)->outgoing);
}

static uint64_t transferring(const lang_run *r, sim_id node)
{
    return sim_one(view(r, node)->transferring_to);
}

static bool parse_members(lang_parser *p, lang_predicate *out)
{
    if (!parse_some(p, &out->node))
        return false;
    if (!lang_take_if(p, "|"))
        return true;
    out->old = out->node;
    out->node = (lang_nodes){0};
    return parse_some(p, &out->node);
}

static bool is_config(lang_run *r, const lang_predicate *t, sim_id node)
{
    const sim_view *v = view(r, node);
    return v->voters == set_of(r, t->node) && v->outgoing == set_of(r, t->old);
}

static bool have_same_config(lang_run *r, const lang_predicate *t, sim_id a, sim_id b)
{
    (void)t;
    return view(r, a)->voters == view(r, b)->voters &&
           view(r, a)->outgoing == view(r, b)->outgoing;
}

static void show_config(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    (void)t;
    const sim_view *v = view(r, node);
    sim_text_put(out, "config");
    if (v->outgoing) {
        show_set(r, v->outgoing, out);
        sim_text_put(out, " |");
    }
    show_set(r, v->voters, out);
}

/* ---- logs and snapshots ---------------------------------------------------------------- */

/* `last` and `snapshot` are entries.  A number stands for the index alone. */
static sim_entry_id point_of(const lang_run *r, const scenario_command_info *what, sim_id node)
{
    return what->ops->reads == SIM_STATE_LAST ? view(r, node)->last : view(r, node)->snapshot;
}

static uint64_t last_index(const lang_run *r, sim_id node)
{
    return view(r, node)->last.index;
}

static uint64_t snapshot_index(const lang_run *r, sim_id node)
{
    return view(r, node)->snapshot.index;
}

static bool parse_point(lang_parser *p, lang_predicate *out)
{
    const char *name = out->what->name;
    if (!lang_parse_bound(p, out))
        return false;
    if (!lang_is_equality(out->relation))
        return lang_parse_number(p, lang_format(p->arena, "'%s'", name), 0, UINT64_MAX,
                                 &out->number);
    const lang_token *t = lang_need(p, "the last index");
    if (!t)
        return false;
    out->given = !t->quoted && sim_parse_point(t->text, t->len, &out->point);
    if (out->given)
        return true;
    if (!t->quoted && sim_parse_u64(t->text, t->len, &out->number))
        return true;
    return lang_mistake(p, t, lang_format(p->arena, "it is like '%s 3', or '%s 3@2' (index@term)", name, name),
                        "%s is neither an index nor index@term", lang_q(p, t));
}

/* Whether it compares two entries that have the same index, but not the same term. */
static bool only_terms_differ(const lang_run *r, const lang_predicate *t, sim_id node)
{
    const sim_id other = lang_other_node(r, t);
    if (!other || t->other_what->ops->node_parse != parse_point ||
        !lang_is_equality(t->relation))
        return false;
    const sim_entry_id one = point_of(r, t->what, node), two = point_of(r, t->other_what, other);
    return one.index == two.index && one.term != two.term;
}

static bool is_point(lang_run *r, const lang_predicate *t, sim_id node)
{
    const sim_entry_id point = point_of(r, t->what, node);
    if (t->given)
        return sim_same_entry(point, t->point) == (t->relation == LANG_EQUAL);
    if (only_terms_differ(r, t, node))
        return t->relation == LANG_NOT_EQUAL;
    return lang_operand_is(r, t, point.index);
}

static void show_point(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    const sim_entry_id point = point_of(r, t->what, node);
    sim_text_format(out, "%s %" PRIu64, t->what->name, point.index);
    if (t->given || only_terms_differ(r, t, node))
        sim_text_format(out, "@%" PRIu64, point.term);
}

/* A log that was compacted begins after its snapshot. */
static uint64_t first_index(const char *text, size_t len)
{
    size_t digits = 0;
    uint64_t first = 1;
    while (digits < len && text[digits] >= '0' && text[digits] <= '9')
        digits++;
    bool index = digits < len && text[digits] == '@';
    return index && sim_parse_u64(text, digits, &first) && first ? first : 1;
}

static bool parse_log(lang_parser *p, lang_predicate *out)
{
    const lang_token *t = lang_peek(p);
    const char *text;
    size_t len;
    if (!lang_parse_text(p, "the log", &text, &len))
        return false;
    sim_text why = {0};
    sim_entry_id *points = NULL;
    uint64_t first = first_index(text, len);
    const char *wrong =
        sim_parse_log(text, len, p->arena, first, &points, &out->points_n, &why);
    if (wrong)
        lang_mistake(p, t, "a log is written \"1@1 2@1 3@2\": index@term from 1 on", "%s",
                     wrong);
    out->points = points;
    sim_text_free(&why);
    return !wrong;
}

static bool is_log(lang_run *r, const lang_predicate *t, sim_id node)
{
    const sim_view *v = view(r, node);
    if (v->last.index + 1 - v->first != t->points_n)
        return false;
    for (uint64_t i = t->points_n; i > 0; i--) {
        sim_entry e;
        sim_entry_id p = t->points[i - 1];
        if (v->first + i - 1 != p.index || !r->source->entry(r->self, node, p.index, &e) ||
            e.term != p.term)
            return false;
    }
    return true;
}

static bool have_same_log(lang_run *r, const lang_predicate *t, sim_id a, sim_id b)
{
    (void)t;
    return !lang_log_difference(r, a, b);
}

void lang_put_log(const lang_run *r, sim_id node, sim_text *out)
{
    const sim_view *v = view(r, node);
    uint64_t first = v->first, last = v->last.index;
    sim_text_put(out, "log \"");
    for (uint64_t i = first; i <= last; i++) {
        if (i == first - 1 + LOG_SHOWN_MAX / 2 && last - first >= LOG_SHOWN_MAX) {
            i = last - LOG_SHOWN_MAX / 2;
            sim_text_put(out, " …");
            continue;
        }
        sim_entry e;
        if (i > first)
            sim_text_char(out, ' ');
        sim_text_u64(out, i);
        sim_text_char(out, '@');
        sim_text_u64(out, r->source->entry(r->self, node, i, &e) ? e.term : 0);
    }
    sim_text_char(out, '"');
}

static void show_log(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    (void)t;
    lang_put_log(r, node, out);
}

/* ---- the application ------------------------------------------------------------------- */

static bool has_app_show(const scenario_source *source)
{
    return source->app_show;
}

static bool parse_state(lang_parser *p, lang_predicate *out)
{
    return lang_parse_text(p, "the state", &out->text, NULL);
}

static bool is_state(lang_run *r, const lang_predicate *t, sim_id node)
{
    return !unrestored(r, node) && lang_state_is(r, node, t->text);
}

static bool have_same_state(lang_run *r, const lang_predicate *t, sim_id a, sim_id b)
{
    (void)t;
    return !unrestored(r, a) && !unrestored(r, b) && lang_states_are_equal(r, a, b);
}

static void show_state(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    (void)t;
    if (unrestored(r, node)) {
        sim_text_put(out, "state unknown (its library has not restored its snapshot)");
        return;
    }
    sim_text_put(out, "state \"");
    r->source->app_show(r->self, node, out);
    sim_text_char(out, '"');
}

/* ---- the leader, and whether all have applied the same --------------------------------- */

static bool parse_other_than(lang_parser *p, lang_predicate *out)
{
    if (!lang_take_if(p, "!=") && (!lang_need_word(p, "other") || !lang_need_word(p, "than")))
        return false;
    const lang_token *first = lang_peek(p);
    if (!lang_parse_nodes(p, &out->excluded))
        return false;
    return !(out->excluded.words & ~LANG_NAMED) ||
           lang_mistake(p, first, "name the node before: let old = leader",
                        "a selector is evaluated anew at each event, so name the nodes here");
}

static bool parse_leader(lang_parser *p, lang_predicate *out)
{
    if (lang_next_is(p, "!=") || lang_is_other_than(p, p->at) ||
        (lang_next_is(p, "other") && !lang_node_of(p, lang_peek(p))))
        return parse_other_than(p, out);
    out->given = lang_take_if(p, "==") || !lang_at_end(p);
    if (lang_site_of(p, lang_peek(p)))
        return lang_parse_nodes(p, &out->node);
    return out->given ? lang_parse_node(p, &out->node)
                      : lang_part(p, SCENARIO_PART_EXCLUSION, p->at, 0);
}

/* Whether a majority of its voters run, can talk with it, and know of no higher term. */
static bool has_quorum(const lang_run *r, sim_id leader)
{
    if (!r->source->is_linked)
        return true;
    const sim_view own = *view(r, leader);
    sim_set loyal = 0;
    for (sim_id id = 0; (id = sim_next(own.voters | own.outgoing | sim_one(leader), id));) {
        const bool is_heard = id == leader || (r->source->is_linked(r->self, leader, id) &&
                                               r->source->is_linked(r->self, id, leader));
        if (is_heard && r->source->lifecycle(r->self, id) == SIM_UP && term(r, id) <= own.term)
            loyal |= sim_one(id);
    }
    return sim_has(loyal, leader) && sim_is_quorum(loyal, own.voters, own.outgoing,
                                                   r->s->config.engine->commits_with_half);
}

static bool is_asked_leader(const lang_run *r, const lang_predicate *t, sim_id leader)
{
    sim_set excluded = 0;
    return leader && (!t->given || sim_has(set_of(r, t->node), leader)) &&
           lang_resolve(r, t->excluded, 0, &excluded, NULL) && !sim_has(excluded, leader);
}

static bool has_leader(lang_run *r, const lang_predicate *t)
{
    const sim_id leader = lang_leader(r);
    return is_asked_leader(r, t, leader) && (!t->is_wanted || has_quorum(r, leader));
}

static void show_leader(lang_run *r, const lang_predicate *t, sim_text *out)
{
    const sim_id leader = lang_leader(r);
    if (!leader) {
        sim_text_put(out, "no leader");
        return;
    }
    sim_text_format(out, "leader %s", lang_name(r, leader));
    if (is_asked_leader(r, t, leader) && !has_leader(r, t))
        sim_text_put(out, r->source->lifecycle(r->self, leader) == SIM_PAUSED
                              ? ", which is paused"
                              : ", which has no quorum");
}

static bool parse_equal(lang_parser *p, lang_predicate *out)
{
    (void)out;
    return lang_need_word(p, "applied") && lang_need_word(p, "equal");
}

static bool have_applied_the_same(lang_run *r)
{
    const sim_set all = lang_members(r);
    const sim_id first = sim_next(all, 0);
    for (sim_id id = 0; (id = sim_next(all, id));)
        if (is_crashed(r, id) || unapplied(r, id) ||
            r->source->applied(r->self, id) != r->source->applied(r->self, first) ||
            (r->source->app_hash &&
             r->source->app_hash(r->self, id) != r->source->app_hash(r->self, first)))
            return false;
    return true;
}

/* Members are also equal before any of them has applied a write.  So a wait goes on up to the
 * end of the leader's log, without the entries that a load has added meanwhile. */
static bool is_early(const lang_run *r, const lang_predicate *t)
{
    const sim_id leader = lang_leader(r);
    if (!t->is_awaited || !leader)
        return t->is_awaited;
    const uint64_t applied = r->source->applied(r->self, leader);
    return applied < view(r, leader)->last.index && applied < r->leaders_last;
}

static bool applied_equal(lang_run *r, const lang_predicate *t)
{
    return have_applied_the_same(r) && !is_early(r, t);
}

static void show_applied_equal(lang_run *r, const lang_predicate *t, sim_text *out)
{
    const sim_set all = lang_members(r);
    const sim_id first = sim_next(all, 0);
    if (have_applied_the_same(r)) {
        const sim_id leader = lang_leader(r);
        sim_text_format(out, "all applied %" PRIu64, r->source->applied(r->self, first));
        if (is_early(r, t) && leader)
            sim_text_format(out, ", but the log of %s ends at %" PRIu64, lang_name(r, leader),
                            view(r, leader)->last.index);
        else if (is_early(r, t))
            sim_text_put(out, ", but there is no leader");
        return;
    }
    for (sim_id id = 0; (id = sim_next(all, id));) {
        sim_text_format(out, "%s%s ", id != first ? ", " : "", lang_name(r, id));
        if (is_crashed(r, id))
            sim_text_put(out, "crashed");
        else
            sim_text_format(out, "applied %" PRIu64, r->source->applied(r->self, id));
        if (unapplied(r, id))
            sim_text_format(out, " (its library's state machine lacks %" PRIu64 ")",
                            unapplied(r, id));
    }
}

/* ---- the table ------------------------------------------------------------------------- */

/* A condition that is one value of the node needs only the function that gets it. */
#define WORD(get)                                                                              \
    .word = get, .node_parse = parse_nothing, .node_holds = is_word, .node_actual = show_word
#define NUMBER(get)                                                                            \
    .value = get, .is_number = true, .node_parse = lang_parse_value, .node_holds = is_number,  \
    .node_actual = show_number
#define POINT(get)                                                                             \
    .value = get, .is_number = true, .node_parse = parse_point, .node_holds = is_point,        \
    .node_actual = show_point
#define NODE(get)                                                                              \
    .value = get, .node_parse = parse_node, .node_holds = is_node,                             \
    .node_same = have_same_value, .node_actual = show_node
#define SET(get)                                                                               \
    .value = get, .node_parse = parse_set, .node_holds = is_set, .node_same = have_same_value, \
    .node_actual = show_named_set

const scenario_command_info lang_node_conditions[] = {
    {.name = "follower",
     .forms = "NODES follower",
     .summary = "The nodes are followers.",
     .text = "A crashed node has no role.",
     .example = "cluster 3\nexpect all follower\n",
     .guesses = LANG_GUESSES(
         {"followers is-follower stepped-down steps-down", "expect n1 *follower*", NULL}),
     .ops = &(const lang_ops){WORD(role), .reads = SIM_STATE_ROLE}},
    {.name = "pre_candidate",
     .forms = "NODES pre_candidate",
     .summary = "The nodes are running a pre-vote (thesis 9.6).",
     .text = "Only with the option `pre_vote`.",
     .example = "cluster 3\noption pre_vote on\ntimeout n1\nexpect n1 pre_candidate\n",
     .guesses = LANG_GUESSES({"pre-voting pre-vote", "expect n1 *pre_candidate*", NULL}),
     .ops = &(const lang_ops){WORD(role), .reads = SIM_STATE_ROLE}},
    {.name = "candidate",
     .forms = "NODES candidate",
     .summary = "The nodes are candidates.",
     .text = "",
     .example = "cluster 3\ntimeout n1\nexpect n1 candidate\n",
     .guesses =
         LANG_GUESSES({"candidates campaigning campaigns", "expect n1 *candidate*", NULL}),
     .ops = &(const lang_ops){WORD(role), .reads = SIM_STATE_ROLE}},
    {.name = "learner",
     .forms = "NODES learner",
     .summary = "The nodes are learners: they receive the log but do not vote (thesis 4.2.1).",
     .text = "A spare is not a learner, but a follower that never starts an election.",
     .example = "cluster 3\nlearner n4\nelect n1\nexpect n4 learner and not n1 learner\n",
     .guesses = LANG_GUESSES({"non-voter observer", "expect n1 *learner*", NULL}),
     .ops = &(const lang_ops){WORD(role), .reads = SIM_STATE_ROLE}},
    {.name = "leader",
     .forms = "NODES leader\nleader\nleader NODE\nleader other than NODES\nno leader",
     .summary = "The nodes are leaders; without nodes, the cluster has a leader.",
     .text = "The cluster's leader is the one with the highest term among the nodes that are "
             "not crashed. `expect leader` and `await leader` also need its quorum: a majority "
             "that is up, is not cut off from it, and has no higher term. A link counts as cut if "
             "all its messages are lost, held or ignored. `no leader`, `never "
             "leader` and the selector do not. `expect n3 leader` holds for any node in that "
             "role, also of an older term. `other than old` is also written `!= old`. With a "
             "site instead of a node, it holds if the leader is there.",
     .example = "cluster 3\nexpect no leader\nelect n1\nexpect leader\nexpect leader n1\n"
                "isolate n1\nawait leader other than n1 within 2s\nexpect n1 leader\n",
     .guesses = LANG_GUESSES(
         {"leads leading master primary wins elected is-leader one-leader single-leader "
          "1-leader some-leader any-leader has-leader leader-elected",
          "expect n1 *leader*", NULL},
         {"new-leader another-leader different-leader other-leader leader-change "
          "leader-changes leader-changed",
          "await leader other than n1 within 2s", "name the old leader"},
         {"leaderless no-leader no-leaders nobody-leads", "expect *no leader*", NULL}),
     .ops =
         &(const lang_ops){WORD(role), .reads = SIM_STATE_ROLE, .cluster_parse = parse_leader,
                           .cluster_holds = has_leader, .cluster_actual = show_leader}},
    {.name = "term",
     .forms = "NODES term [at least|most] N",
     .summary = "The nodes' current term.",
     .text = "For a crashed node, this is the value that it would recover from its disk. The "
             "same applies to `vote`, `last`, `first`, `durable` and `log`. It has no `commit`, "
             "`applied`, `sessions` or `state`, so a line that asks for one fails, also after "
             "`not` or `never`.",
     .example = "cluster 3\ntimeout n1\nexpect n1 term 1\nexpect n2 term 0\n",
     .guesses = LANG_GUESSES({"current-term epoch", "expect n1 *term* 2", NULL}),
     .ops = &(const lang_ops){NUMBER(term), .reads = SIM_STATE_TERM}},
    {.name = "vote",
     .forms = "NODES vote NODE\nNODES vote nobody",
     .summary = "The candidate that the nodes voted for in their current term.",
     .text = "",
     .example = "cluster 3\ntimeout n1\nexpect n1 vote n1\nexpect n2 vote nobody\n",
     .guesses =
         LANG_GUESSES({"voted voted-for votes-for vote-for", "expect n1 *vote* n2", NULL}),
     .ops = &(const lang_ops){NODE(vote), .reads = SIM_STATE_VOTE}},
    {.name = "follows",
     .forms = "NODES follows NODE\nNODES follows nobody",
     .summary = "The node that they know as the leader of their term.",
     .text = "For a leader, `follows nobody` holds. `all follows n1` holds when n1 leads and "
             "all others follow it.",
     .example = "cluster 3\nelect n1\nexpect n2 n3 follows n1\nexpect n1 follows nobody\n"
                "expect followers follows leader\nexpect all follows n1\n",
     .guesses =
         LANG_GUESSES({"knows following follow follower-of leader-is leader-id knows-leader",
                       "expect n2 *follows* n1", NULL},
                      {"agree agrees", "expect n2 follows n1", NULL}),
     .ops = &(const lang_ops){.value = followed,
                              .reads = SIM_STATE_ROLE | SIM_STATE_LEADER,
                              .node_parse = parse_node,
                              .node_holds = is_follower_of,
                              .node_same = have_same_value,
                              .node_actual = show_followed}},
    {.name = "commit",
     .forms = "NODES commit [at least|most] N",
     .summary = "The nodes' commit index.",
     .text = "The no-op that each new leader appends counts too. The built-in Raft does not "
             "save this index, so it restarts at 0 or at its snapshot (thesis 3.8). One "
             "message can commit several entries and skip a value, so use `at least` with "
             "`await`.",
     .example = "cluster 3\nelect n1\nexpect n1 commit 1 and n2 commit 0\n"
                "propose n1 \"add 1\"\npropose n1 \"add 2\"\n"
                "await n2 commit at least 2 within 1s\nexpect all commit at most 3\n",
     .guesses = LANG_GUESSES(
         {"commit-index committed committed-index commits", "expect n1 *commit* 2", NULL}),
     .ops = &(const lang_ops){NUMBER(commit), .is_volatile = true, .reads = SIM_STATE_COMMIT}},
    {.name = "applied",
     .forms = "NODES applied [at least|most] N\nall applied equal",
     .summary = "The highest index that the nodes have applied.",
     .text =
         "`all applied equal` holds when no member is crashed, and all have the same applied "
         "index and application state. The members are those in the configuration of the "
         "leader with the highest term; without a leader, all nodes. A wait for it also needs a "
         "leader, and the entries that its log had when the wait began. If the engine reports its "
         "apply path, each library must also have applied all commands that it has committed.",
     .example = "cluster 3\nelect n1\nexpect n1 applied 1\nexpect not all applied equal\n"
                "heartbeat n1\nsettle\nexpect all applied equal\n",
     .guesses = LANG_GUESSES(
         {"last-applied applied-index apply applies", "expect n1 *applied* 2", NULL},
         {"converge converges converged in-sync synced caught-up catches-up "
          "catch-up up-to-date same-state states-equal",
          "expect *all applied equal*", NULL},
         {"agree agrees consistent", "expect all applied equal", NULL}),
     .ops = &(const lang_ops){NUMBER(applied), .is_volatile = true, .reads = SIM_STATE_APPLIED,
                              .cluster_parse = parse_equal, .cluster_holds = applied_equal,
                              .cluster_actual = show_applied_equal, .not_first = true}},
    {.name = "last",
     .forms = "NODES last [at least|most] N\nNODES last N@T",
     .summary = "The index and term of the last entry in the nodes' logs.",
     .text = "0, or 0@0, is the empty log. Between two nodes, `==` and `!=` compare index and "
             "term, and the other signs only the index.",
     .example = "cluster 3\nexpect all last 0@0\nelect n1\nexpect all last 1@1\n",
     .guesses =
         LANG_GUESSES({"last-index last-log-index log-length log-len log-size length entries",
                       "expect n1 *last* 2", NULL},
                      {"last-term last-entry", "expect n1 last 2@1", "index@term"}),
     .ops = &(const lang_ops){POINT(last_index), .reads = SIM_STATE_LAST}},
    {.name = "first",
     .forms = "NODES first [at least|most] N",
     .summary = "The first index in the nodes' logs.",
     .text = "It is 1 until the log is compacted, and then the index after the snapshot.",
     .example = "cluster 3\npreset elected n1\nexpect n1 first 1\nsnapshot n1\n"
                "expect n1 first 2\n",
     .guesses = LANG_GUESSES({"first-index compacted", "expect n1 *first* 3", NULL}),
     .ops = &(const lang_ops){NUMBER(first), .reads = SIM_STATE_SNAPSHOT}},
    {.name = "durable",
     .forms = "NODES durable [at least|most] N",
     .summary = "The index up to which the nodes' logs are on their disks.",
     .text = "It is less than `last` while writes are pending, as on a held disk. Entries that "
             "the log has replaced do not count, even while the disk still has them.",
     .example = "cluster 3\npreset elected n1\nhold disk n2\npropose n1 \"add 1\"\nsettle\n"
                "expect n2 last 2 durable 1\n",
     .guesses =
         LANG_GUESSES({"persisted flushed stable on-disk", "expect n1 *durable* 2", NULL}),
     .ops = &(const lang_ops){NUMBER(durable), .reads = SIM_STATE_DURABLE}},
    {.name = "log",
     .forms = "NODES log \"1@1 2@1 …\"",
     .summary = "The nodes' whole log, as index@term for each entry.",
     .text = "An empty text is an empty log. Entries that a snapshot has replaced are not "
             "included. `n1.log == n2.log` compares two logs as `logs equal` does.",
     .example = "cluster 3\nexpect all log \"\"\nelect n1\nexpect all log \"1@1\"\n",
     .guesses = LANG_GUESSES({"log-terms log-entries", "expect n1 *log* \"1@1 2@1\"", NULL}),
     .ops = &(const lang_ops){.node_parse = parse_log,
                              .reads = SIM_STATE_LAST,
                              .node_holds = is_log,
                              .node_same = have_same_log,
                              .node_actual = show_log}},
    {.name = "snapshot",
     .forms = "NODES snapshot [at least|most] N\nNODES snapshot N@T",
     .summary = "The index and term of the last entry in the nodes' snapshot (thesis 5).",
     .text = "0, or 0@0, means no snapshot.",
     .example = "cluster 3\npreset elected n1\nexpect all snapshot 0@0\nsnapshot n2\n"
                "expect n2 snapshot 1@1 log \"\"\n",
     .guesses = LANG_GUESSES(
         {"snapshot-index has-snapshot snapshotted", "expect n1 *snapshot* 2@1", NULL}),
     .ops = &(const lang_ops){POINT(snapshot_index), .reads = SIM_STATE_SNAPSHOT}},
    {.name = "config",
     .forms = "NODES config NODE…\nNODES config NODE… | NODE…",
     .summary = "The voters in the nodes' configuration; if it is joint, old | new (thesis 4).",
     .text =
         "In the built-in Raft, a configuration takes effect as soon as it is in a node's log, "
         "committed or not "
         "(thesis 4.1), so nodes can differ. Some libraries use it later: etcd and raft-rs "
         "when "
         "its entry is applied, and C-Raft when it is durable. Their adapters declare this as "
         "`members_count`, and `await` works with all of them. A spare knows the voters but is "
         "not one of them.",
     .example = "cluster 3\nspare n4\npreset elected n1\nexpect n1 config n1 n2 n3\n"
                "add n4\nsettle\nexpect n1 config n1 n2 n3 n4\n",
     .guesses = LANG_GUESSES({"voters voter member members membership configuration peers",
                              "expect n1 *config* n1 n2 n3", NULL}),
     .ops = &(const lang_ops){.node_parse = parse_members,
                              .reads = SIM_STATE_CONFIG,
                              .node_holds = is_config,
                              .node_same = have_same_config,
                              .node_actual = show_config}},
    {.name = "voters",
     .forms = "NODES voters [at least|most] N",
     .summary = "The number of voters in the nodes' configuration.",
     .text = "If it is joint, the old and the new voters count.",
     .example = "cluster 4\nelect n1\nremove n4\nsettle\nexpect n1.voters == 3\n",
     .guesses = LANG_GUESSES({"cluster-size voter-count", "expect n1 *voters* 3", NULL}),
     .ops = &(const lang_ops){NUMBER(voters), .reads = SIM_STATE_CONFIG}},
    {.name = "learners",
     .forms = "NODES learners NODE…\nNODES learners nobody",
     .summary = "The learners in the nodes' configuration (thesis 4.2.1).",
     .text = "",
     .example = "cluster 3\nlearner n4\nelect n1\nexpect n1 config n1 n2 n3 learners n4\n",
     .guesses = LANG_GUESSES({"non-voters observers", "expect n1 *learners* n4", NULL}),
     .ops = &(const lang_ops){SET(learners), .reads = SIM_STATE_CONFIG}},
    {.name = "transferring",
     .forms = "NODES transferring NODE\nNODES transferring nobody",
     .summary = "The target of the nodes' leadership transfer (thesis 3.10).",
     .text = "A leader refuses commands during a transfer.",
     .example = "cluster 3\npreset elected n1\nisolate n2\ntransfer n1 -> n2\n"
                "expect n1 leader transferring n2\n",
     .guesses = LANG_GUESSES({"transfer transferee", "expect n1 *transferring* n2", NULL}),
     .ops = &(const lang_ops){SET(transferring), .reads = SIM_STATE_TRANSFERRING}},
    {.name = "sessions",
     .forms = "NODES sessions [at least|most] N",
     .summary = "The number of open client sessions in the nodes' state (thesis 6.3).",
     .text = "Log entries create and expire sessions, so nodes with the same applied index "
             "have the same sessions. A session that has been unused for `session_ttl` "
             "entries is removed when the next entry of any session is applied.",
     .example = "cluster 3\npreset elected n1\nrequest alice \"add 1\" as one\nsettle\n"
                "expect one ok \"1\" and n1 sessions 1\n",
     .guesses = LANG_GUESSES({"clients session-count", "expect n1 *sessions* 1", NULL}),
     .ops = &(const lang_ops){NUMBER(sessions), .is_volatile = true, .available = has_sessions}},
    {.name = "up",
     .forms = "NODES up",
     .summary = "The nodes are running: neither crashed nor paused.",
     .text = "",
     .example = "cluster 3\nexpect all up\n",
     .guesses = LANG_GUESSES({"alive running online healthy live", "expect n1 *up*", NULL}),
     .ops = &(const lang_ops){WORD(lifecycle)}},
    {.name = "crashed",
     .forms = "NODES crashed",
     .summary = "The nodes are down.",
     .text = "",
     .example = "cluster 3\ncrash n2\nexpect n2 crashed\n",
     .guesses = LANG_GUESSES({"down dead stopped killed offline", "expect n1 *crashed*", NULL}),
     .ops = &(const lang_ops){WORD(lifecycle)}},
    {.name = "paused",
     .forms = "NODES paused",
     .summary = "The nodes are paused.",
     .text = "",
     .example = "cluster 3\npause n2\nexpect n2 paused\n",
     .guesses = LANG_GUESSES({"frozen suspended", "expect n1 *paused*", NULL}),
     .ops = &(const lang_ops){WORD(lifecycle)}},
    {.name = "state",
     .forms = "NODES state \"text\"",
     .summary = "The state of the nodes' application, as text.",
     .text = "",
     .example = "cluster 3\nelect n1\npropose n1 \"add 2\"\nsettle\nexpect n1 state \"2\"\n",
     .guesses = LANG_GUESSES(
         {"value counter data app-state state-machine", "expect n1 *state* \"1\"", NULL}),
     .ops = &(const lang_ops){.node_parse = parse_state,
                              .is_volatile = true,
                              .available = has_app_show,
                              .node_holds = is_state,
                              .node_same = have_same_state,
                              .node_actual = show_state}},
    {.name = "role_changes",
     .forms = "NODES role_changes [at least|most] N",
     .summary = "The number of times that the nodes have changed role since the scenario "
                "began.",
     .text = "",
     .example = "cluster 3\nelect n1\nexpect n1 role_changes 2\nexpect n2 role_changes 0\n",
     .guesses =
         LANG_GUESSES({"elections transitions flaps", "expect n1 *role_changes* 2", NULL}),
     .ops = &(const lang_ops){NUMBER(role_changes), .available = has_role_changes}},
    {0},
};
