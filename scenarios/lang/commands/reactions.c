/* reactions.c - `ignore` and `refuse`, which give one node a wrong reaction (sim/reactions.h).
 */
#include "sim/reactions.h"
#include "scenarios/lang/commands/commands.h"

#include <string.h>

enum { REASON_CHARACTERS_MAX = 120 }; /* it stands at an arrow */

bool lang_parse_reason(lang_parser *p, lang_args *out)
{
    const lang_token *t = lang_peek(p);
    if (!lang_parse_text(p, "the reason", &out->text, &out->len))
        return false;
    size_t characters = 0;
    for (size_t i = 0; i < out->len; i++)
        characters += (out->text[i] & 0xc0) != 0x80;
    if (strspn(out->text, " \t") == out->len)
        return lang_mistake(p, t, "say why the node does this", "the reason is empty");
    if (characters > REASON_CHARACTERS_MAX || strpbrk(out->text, "\r\n"))
        return lang_mistake(p, t, "put the rest into a 'note'",
                            "a reason is one line of at most %d characters",
                            REASON_CHARACTERS_MAX);
    return true;
}

static bool parse_rule(lang_parser *p, lang_args *out)
{
    const uint32_t words_n = p->n;
    const lang_token *last = &p->tokens[words_n - 1];
    p->n -= last->quoted; /* for the filter's parser, the line ends before the reason */
    const bool valid =
        lang_parse_held_messages(p, out) && lang_part(p, SCENARIO_PART_TARGET, 1, 0);
    p->n = words_n;
    if (!valid)
        return false;
    out->needs = SIM_NEEDS_NOTHING; /* unlike a hold, it lets no message overtake another */
    if (!last->quoted)
        return lang_mistake(p, last, "end the line with it, in quotes: \"it has no leader\"",
                            "'%s' needs a reason, which diagrams show", p->command->name);
    return lang_parse_reason(p, out);
}

static bool parse_ignore(lang_parser *p, lang_args *out)
{
    out->mode = SIM_SCRIPTED_IGNORE;
    return parse_rule(p, out);
}

static bool parse_refuse(lang_parser *p, lang_args *out)
{
    out->mode = SIM_SCRIPTED_REFUSE;
    if (!parse_rule(p, out))
        return false;
    out->needs = SIM_NEEDS_FORGED;
    const sim_engine *engine = p->s->config.engine;
    const uint32_t type = out->filter.type;
    if (!type && !out->filter.id)
        return lang_mistake(p, &p->tokens[p->n - 1],
                            "before the reason, write RequestVote, PreVote or AppendEntries",
                            "'refuse' needs the type of the requests");
    if (!type || sim_can_be_refused(engine, type - 1) ||
        sim_engine_cannot(engine, SIM_NEEDS_FORGED))
        return true;
    const lang_token *word = p->tokens + 1;
    while (word + 1 < p->tokens + p->n && lang_type_of(p, word) != type)
        word++;
    return lang_mistake(p, word, "'ignore' takes any type",
                        "only a vote or an append can be refused, and not %s", lang_q(p, word));
}

static bool run_rule(lang_run *r, const lang_args *a)
{
    const sim_set all = sim_first_nodes(sim_nodes(r->t));
    sim_reaction rule = {.what = (sim_scripted)a->mode,
                         .reason = a->text,
                         .from = all,
                         .to = all,
                         .both = a->both,
                         .type = a->filter.type,
                         .id = a->filter.id};
    if (r->nodes && !lang_resolve_link(r, a, &rule.from, &rule.to, &r->refusal))
        return false;
    if (sim_count(rule.from | rule.to) < 2)
        return lang_refuse(r, "a node has no link to itself");
    return sim_react(r->t, &rule, &r->error);
}

bool lang_has_reactions(const scenario *s)
{
    for (size_t i = s->steps_n; i--;)
        if (s->steps[i].what->ops->run == run_rule)
            return true;
    return false;
}

const scenario_command_info lang_reaction_commands[] = {
    {.name = "ignore",
     .forms = "ignore A -> B [TYPE [FIELD VALUE]…] \"reason\"\n"
              "ignore A <-> B [TYPE [FIELD VALUE]…] \"reason\"\n"
              "ignore TYPE [FIELD VALUE]… \"reason\"\nignore #ID \"reason\"",
     .summary = "From now on, these messages arrive, and their receiver does not handle them.",
     .text =
         "Use it to tell a bug that one node has, on any engine. The filter is that of `hold`, "
         "and `release` ends the rule. The library never sees such a message, so the node "
         "keeps its term and its timers, and no rule of Raft blames it. The harm that follows "
         "is judged. Diagrams put the reason at the arrow; it is one line of at most 120 "
         "characters. If several rules match, the oldest acts. A rule that catches no message "
         "fails the run.",
     .example = "cluster 3\n"
                "preset elected n1\n"
                "ignore n1 -> n3 AppendEntries \"it takes its log for complete\"\n"
                "propose n1 \"add 1\"\n"
                "settle\n"
                "expect n2 last 2 and n3 last 1\n"
                "release n1 -> n3 AppendEntries\n"
                "converge\n"
                "expect n3 last 2\n",
     .guesses = LANG_GUESSES(
         {"disregard deaf", "ignore {n1} -> {n2} \"it does not handle them\"", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                              .undo = "release TARGET",
                              .parse = parse_ignore,
                              .watch = lang_watch_reaction,
                              .run = run_rule}},
    {.name = "refuse",
     .forms = "refuse A -> B TYPE [FIELD VALUE]… \"reason\"\n"
              "refuse A <-> B TYPE [FIELD VALUE]… \"reason\"\n"
              "refuse TYPE [FIELD VALUE]… \"reason\"\nrefuse #ID \"reason\"",
     .summary = "Like `ignore`, but each of these requests is answered with a no.",
     .text =
         "The type is RequestVote, PreVote or AppendEntries. The reply has the higher of both "
         "nodes' terms, and no hint about the log. It needs an engine that takes `inject`. A "
         "leader that answers each no with a new append never comes to rest, so use `advance` "
         "there, and not `settle`.",
     .example = "cluster 3\n"
                "refuse n1 -> n2 RequestVote \"it has given up joining\"\n"
                "timeout n1\n"
                "deliver n1 -> n2\n"
                "expect message n2 -> n1 RequestVoteReply term 1 granted no\n"
                "expect n2 term 0\n",
     .guesses = LANG_GUESSES(
         {"reject deny nack", "refuse {n1} -> {n2} RequestVote \"it does not vote\"", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_FAULT,
                              .undo = "release TARGET",
                              .parse = parse_refuse,
                              .watch = lang_watch_reaction,
                              .run = run_rule,
                              .needs = SIM_NEEDS_FORGED}},
    {0},
};
