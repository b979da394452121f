/* let.c - `let`: a name for the nodes that a selector means now. */
#include "scenarios/lang/commands/commands.h"

#include <assert.h>
#include <string.h>

/* The selector and the nodes after `other than` are not in lang_args, because the command's
 * event shows what was chosen and not the candidates. */
typedef struct let_args {
    uint32_t let; /* its place among the scenario's `lets` */
    lang_nodes nodes, excluded;
    bool any;          /* the seed chooses one of them */
    bool only_members; /* `any follower` skips spares and removed nodes */
} let_args;

static bool is_free_name(lang_parser *p, const lang_token *t)
{
    if (!t->quoted && strchr(t->text, '='))
        return lang_mistake(p, t, "write blanks around it: let old = leader",
                            "'=' must be a word of its own");
    if (lang_site_of(p, t))
        return lang_mistake(p, t, "choose another name", "%s is the name of a site",
                            lang_q(p, t));
    return lang_is_free_for_nodes(p, t, "node");
}

/* Nodes up to `other than` or the end of the line. */
static bool parse_listed_nodes(lang_parser *p, lang_nodes *out)
{
    const uint32_t all = p->n;
    const lang_token *first = lang_peek(p);
    for (uint32_t i = p->at + 1; i < p->n; i++)
        if (lang_is_other_than(p, i))
            p->n = i;
    const bool valid = lang_parse_nodes(p, out) && lang_done_with_nodes(p);
    p->n = all;
    return valid && (!(out->words & LANG_OTHERS) ||
                     lang_mistake(p, first, "write: let rest = all other than n1",
                                  "'others' has no meaning in a 'let'"));
}

static bool parse_selector(lang_parser *p, let_args *out)
{
    const lang_token *first = lang_peek(p);
    if (lang_next_is(p, "follower"))
        return lang_mistake(p, first, "write 'any follower' for one, or 'followers' for all",
                            "there can be several followers");
    out->any =
        lang_next_is(p, "any") &&
        (!lang_node_of(p, first) || (p->at + 1 < p->n && lang_is_word(first + 1, "follower")));
    p->at += out->any;
    out->only_members = out->any && lang_take_if(p, "follower");
    if (out->only_members)
        out->nodes.words = LANG_FOLLOWERS;
    else if (out->any && !lang_starts_nodes(p))
        return lang_mistake(p, lang_peek(p), "the value is like 'any follower', or 'any n1 n2'",
                            "'follower' or a list of nodes must follow 'any'");
    else if (!parse_listed_nodes(p, &out->nodes))
        return false;
    const uint32_t exclusion = p->at;
    if (!lang_is_other_than(p, exclusion))
        return lang_part(p, SCENARIO_PART_EXCLUSION, exclusion, 0) && lang_parse_done(p);
    p->at += 2;
    return parse_listed_nodes(p, &out->excluded) && lang_optional(p, exclusion) &&
           lang_parse_done(p);
}

static bool parse_let(lang_parser *p, lang_args *out)
{
    let_args *args = sim_arena_take(p->arena, sizeof *args);
    p->hints_forms = true;
    const lang_token *name = lang_need(p, "a name");
    if (!name || !is_free_name(p, name))
        return false;
    lang_part(p, SCENARIO_PART_NEW_NAME, 1, 0);
    const bool valid = lang_need_word(p, "=") && parse_selector(p, args);
    /* The name is added even after a mistake, so that its uses report no more. */
    const bool several = valid && !args->any && !lang_is_one(p, args->nodes);
    const uint32_t let = lang_let_add(p, name->text, several);
    if (!let)
        return lang_mistake(p, name, "a name can be used again",
                            "a scenario has at most %d names for nodes", LANG_LETS_MAX);
    if (several && !p->s->lets[let - 1].several && !p->dry)
        return lang_mistake(p, name, "choose another name",
                            "%s stands for one node, and cannot become several",
                            lang_q(p, name));
    args->let = let - 1;
    out->own = args;
    return valid;
}

static sim_set members_among(const lang_run *r, sim_set nodes)
{
    nodes &= lang_members(r);
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        const sim_view *view = lang_view(r, id);
        const bool knows_members = view->voters != 0;
        if (knows_members && !sim_has(view->voters | view->outgoing, id))
            nodes &= ~sim_one(id);
    }
    return nodes;
}

static void refuse_excluded(lang_run *r, sim_set candidates)
{
    sim_text names = {0};
    lang_put_set(r, candidates, &names);
    lang_refuse(r, lang_format(&r->out->arena,
                               "only %s can be chosen, but 'other than' excludes %s", names.at,
                               sim_count(candidates) == 1 ? "it" : "them"));
    sim_text_free(&names);
}

/* Returns the empty set, and refuses the step, if no node fits. */
static sim_set select_nodes(lang_run *r, const let_args *args)
{
    sim_set nodes = 0;
    sim_set excluded = 0;
    if (!lang_find_nodes(r, args->nodes, 0, &nodes) ||
        !lang_find_nodes(r, args->excluded, 0, &excluded))
        return 0;
    nodes = args->only_members ? members_among(r, nodes) : nodes;
    if (!nodes)
        lang_refuse(r, "no member is a follower");
    else if (!(nodes & ~excluded))
        refuse_excluded(r, nodes);
    nodes &= ~excluded;
    return nodes && args->any ? sim_one(sim_choose_node(r->t, nodes)) : nodes;
}

/* A `let` that fails empties the name, so that `tolerant` also skips its uses. */
static void begin_let(lang_run *r, const lang_args *a, sim_event_data *event)
{
    const let_args *args = a->own;
    assert(args->let < r->s->lets_n);
    const sim_set nodes = r->lets[args->let] = select_nodes(r, args);
    sim_text_clear(&r->targets);
    lang_put_set(r, nodes, &r->targets);
    event->command.head.op = "let";
    event->command.name = r->s->lets[args->let].name;
    event->command.on = nodes ? r->targets.at : NULL;
    event->command.node = sim_next(nodes, 0);
}

static bool run_let(lang_run *r, const lang_args *a)
{
    const let_args *args = a->own;
    return r->lets[args->let] != 0;
}

const scenario_command_info lang_let_commands[] = {
    {.name = "let",
     .forms = "let NAME = NODES [other than NODES]\n"
              "let NAME = any follower [other than NODES]\n"
              "let NAME = any NODES [other than NODES]",
     .summary = "Gives a name to the nodes that a selector matches now.",
     .text = "Later lines can use the name wherever they can use a node, also inside loops "
             "and definitions. It keeps its nodes when their roles change, until another "
             "`let` sets it again. With `any`, the seed chooses one node. `any follower` is a "
             "voter that is a follower and not crashed. The command fails if no node matches. "
             "A scenario with such names does not depend on which node wins an election.",
     .example = "cluster 5\n"
                "await leader within 2s\n"
                "let old = leader\n"
                "let buddy = any follower\n"
                "partition old buddy | others\n"
                "await leader other than old within 2s\n"
                "expect old leader and not buddy follows leader\n",
     .guesses = LANG_GUESSES(
         {"var set define-node remember save alias", "let {...old = leader}", NULL},
         {"new-leader current-leader", "let current = *leader*", NULL},
         {"pick choose random-follower any-follower follower", "let one = any follower", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_NAMING,
                              .parse = parse_let,
                              .begin = begin_let,
                              .run = run_let,
                              .depends_on_engine = true}},
    {0},
};
