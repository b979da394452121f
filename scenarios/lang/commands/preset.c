/* preset.c - where the cluster stands when a scenario begins. */
#include "scenarios/lang/commands/commands.h"

#include <inttypes.h>

static bool parse_preset_elected(lang_parser *p)
{
    sim_id id = lang_take_site(p);
    if (p->s->elected)
        return lang_mistake(p, &p->tokens[0], NULL, "a second leader is preset");
    if ((!id && !lang_parse_node_name(p, &id)) || !lang_parse_done(p))
        return false;
    const lang_token *last = &p->tokens[p->n - 1];
    p->s->elected = id;
    p->s->elected_at = (lang_place){p->line, p->tokens[0].column,
                                    last->column + last->width - p->tokens[0].column, p->frame};
    return true;
}

static bool term_is_valid(lang_parser *p, const lang_token *at, const sim_preset *q)
{
    uint64_t last = q->n ? q->points[q->n - 1].term : 0;
    if (q->term && last > q->term)
        return lang_mistake(p, at, NULL,
                            "its log has an entry of term %" PRIu64
                            ", so its term cannot be %" PRIu64,
                            last, q->term);
    return true;
}

/* Log Matching (thesis 3.5): where two logs agree about an index and its term, they agree
 * about all before it. */
static bool logs_match(lang_parser *p, const lang_token *at, const sim_preset *a,
                       const sim_preset *b)
{
    uint64_t n = a->n < b->n ? a->n : b->n, differ = 0;
    for (uint64_t i = 0; i < n; i++) {
        if (a->points[i].term != b->points[i].term)
            differ = differ ? differ : i + 1;
        else if (differ)
            return lang_mistake(
                p, at,
                "no run of Raft leads there: equal index and term mean equal logs up to it",
                "Log Matching: this log and that of %s agree at %" PRIu64 "@%" PRIu64
                " but differ at %" PRIu64,
                p->names[b->node], i + 1, a->points[i].term, differ);
    }
    return true;
}

static bool preset_log(lang_parser *p, const lang_token *node, const lang_token *log, sim_id id,
                       const sim_entry_id *points, uint64_t n)
{
    sim_preset *q = &p->presets[id - 1];
    if (p->preset_logs[id - 1])
        return lang_mistake(
            p, node,
            lang_format(p->arena, "it stands in line %u", p->preset_logs[id - 1]->number),
            "the log of %s is preset twice", lang_q(p, node));
    p->preset_logs[id - 1] = p->line;
    q->node = id;
    q->points = points;
    q->n = n;
    if (!term_is_valid(p, log, q))
        return false;
    for (uint32_t other = 0; other < SIM_NODES_MAX; other++)
        if (other != id - 1u && p->presets[other].n &&
            !logs_match(p, log, q, &p->presets[other]))
            return false;
    return true;
}

static bool parse_named_nodes(lang_parser *p, sim_set *out)
{
    lang_nodes nodes;
    const lang_token *first = lang_peek(p);
    if (!lang_parse_nodes(p, &nodes))
        return false;
    if (nodes.words & ~LANG_ALL)
        return lang_mistake(p, first, NULL, "nodes must be named here: nobody leads yet");
    *out = nodes.words ? sim_first_nodes(p->s->config.nodes) : nodes.fixed;
    return true;
}

static bool parse_preset_log(lang_parser *p)
{
    sim_set set = 0;
    const lang_token *first = lang_peek(p);
    if (!parse_named_nodes(p, &set))
        return false;
    const lang_token *log = lang_need(p, "the log");
    if (!log)
        return false;
    if (!log->quoted)
        return lang_mistake(p, log, "a log is written \"1@1 2@1 3@2\"",
                            "the log must stand in \"quotes\"");
    if (!lang_parse_done(p))
        return false;
    sim_text why = {0};
    sim_entry_id *points = NULL;
    uint64_t n = 0;
    const char *wrong = sim_parse_log(log->text, log->len, p->arena, 1, &points, &n, &why);
    if (wrong)
        lang_mistake(p, log, "a log is written \"1@1 2@1 3@2\": index@term from 1 on", "%s",
                     wrong);
    sim_text_free(&why);
    if (wrong)
        return false;
    for (sim_id id = 0; (id = sim_next(set, id));)
        if (!preset_log(p, first, log, id, points, n))
            return false;
    return true;
}

static bool parse_preset_term(lang_parser *p)
{
    sim_set set = 0;
    const lang_token *first = lang_peek(p);
    uint64_t term;
    if (!parse_named_nodes(p, &set) ||
        !lang_parse_number(p, "the term", 1, UINT64_MAX / 2, &term) || !lang_parse_done(p))
        return false;
    for (sim_id id = 0; (id = sim_next(set, id));) {
        if (sim_has(p->preset_terms, id))
            return lang_mistake(p, first, NULL, "the term of '%s' is preset twice",
                                p->names[id]);
        p->preset_terms |= sim_one(id);
        p->s->term_lines[id - 1] = p->line;
        p->presets[id - 1].node = id;
        p->presets[id - 1].term = term;
        if (!term_is_valid(p, &p->tokens[p->n - 1], &p->presets[id - 1]))
            return false;
    }
    return true;
}

static bool parse_preset_vote(lang_parser *p)
{
    sim_id id, vote;
    const lang_token *node = lang_peek(p);
    if (!lang_parse_node_name(p, &id) || !lang_parse_node_name(p, &vote) || !lang_parse_done(p))
        return false;
    if (sim_has(p->preset_votes, id))
        return lang_mistake(p, node, NULL, "the vote of %s is preset twice", lang_q(p, node));
    p->preset_votes |= sim_one(id);
    p->presets[id - 1].node = id;
    p->presets[id - 1].vote = vote;
    p->preset_votes_at[id - 1] = p->line;
    return true;
}

static bool parse_preset(lang_parser *p, lang_args *out)
{
    (void)out;
    static const char *const kinds[] = {"elected", "log", "term", "vote", NULL};
    static bool (*const parse[])(lang_parser *) = {parse_preset_elected, parse_preset_log,
                                                   parse_preset_term, parse_preset_vote};
    if (!lang_need_cluster(p))
        return false;
    const lang_token *t = lang_need(p, "what to preset");
    uint32_t kind;
    return t && lang_choose(p, t, kinds, &kind, NULL, "there is no preset") && parse[kind](p);
}

void lang_presets_finish(lang_parser *p)
{
    sim_config *c = &p->s->config;
    sim_preset *kept = sim_arena_take(p->arena, SIM_NODES_MAX * sizeof *kept);
    for (uint32_t i = 0; i < SIM_NODES_MAX; i++)
        if (p->presets[i].node)
            kept[c->presets_n++] = p->presets[i];
    c->presets = kept;
    for (sim_id id = 0; (id = sim_next(p->preset_votes, id));) {
        const sim_preset *q = &p->presets[id - 1];
        if (!q->term && !q->n && !p->diags->errors)
            lang_mistake_line(p, p->preset_votes_at[id - 1], NULL,
                              "add: preset term NODE 1, or preset log NODE \"1@1\"",
                              "a vote is cast in a term, and this one has none");
    }
}

/* ---- the table --------------------------------------------------------------------- */

const scenario_command_info lang_preset_commands[] = {
    {.name = "preset",
     .forms = "preset elected NODE\npreset log NODES \"1@1 2@1 3@2\"\npreset term NODES N\n"
              "preset vote NODE NODE",
     .summary = "Sets the initial state: a leader, logs, terms or votes.",
     .text = "`elected` runs a complete election before the first section: the node's timer "
             "fires, all messages are delivered, and a heartbeat spreads the commit index. "
             "`log` sets the log on the nodes' disks, as index@term starting at index 1. A "
             "node's term is that of its last entry, unless `term` sets a higher one. `vote` "
             "sets its vote in that term. If fewer than a majority hold an entry of the "
             "newest term, all nodes start in that term, because a majority must have elected "
             "its leader. Logs that Raft cannot produce are errors: decreasing terms, or two "
             "logs that share an entry but differ before it.",
     .example = "cluster 3\n"
                "preset log n1 n2 \"1@1 2@1\"\n"
                "preset log n3 \"1@1\"\n"
                "preset term n3 2\n"
                "expect n1 last 2@1 term 1\n"
                "expect n3 last 1@1 term 2\n"
                "timeout n3\n"
                "settle\n"
                "expect n3 candidate          # its log is too old for n1 and n2\n",
     .guesses = LANG_GUESSES(
         {"initial-leader start-leader", "preset elected {n1}", NULL},
         {"initial-log set-log preload", "preset log {n1} {\"1@1 2@1\"}", NULL},
         {"initial-term set-term term", "preset term {n1} {2}", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_SETUP,
                              .markers =
                                  LANG_MARKERS({"elected", SCENARIO_PRESETS_LEADER, false}),
                              .phase = LANG_SETUP,
                              .parse = parse_preset}},
    {0},
};
