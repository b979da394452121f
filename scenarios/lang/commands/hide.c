/* hide.c - the command that leaves messages out of diagrams.
 *
 * It only marks their sends.  The diagram decides what it can leave out and still be true. */
#include "scenarios/lang/commands/commands.h"
#include "sim/hiding.h"

typedef struct lang_hiding { /* a `hide` line, with the nodes that it meant when it ran */
    const lang_step *step;
    sim_set from, to; /* both empty: any link */
    bool has_matched;
    struct lang_hiding *next;
} lang_hiding;

static bool names_only_nodes(const lang_parser *p)
{
    for (uint32_t i = p->at; i < p->n; i++)
        if (!lang_is_nodes(p, &p->tokens[i]) || lang_type_of(p, &p->tokens[i]))
            return false;
    return p->at < p->n;
}

static bool parse_hide(lang_parser *p, lang_args *out)
{
    if (names_only_nodes(p)) {
        p->has_final_hint = true;
        return lang_mistake(
            p, lang_peek(p),
            lang_format(p->arena,
                        "'wavetank render --nodes' chooses the lifelines; for the messages, "
                        "write: hide %s <-> others",
                        lang_join(p->arena, p->tokens + p->at, p->n - p->at)),
            "'hide' leaves out messages, not nodes");
    }
    const bool valid = lang_parse_held_messages(p, out);
    out->needs = p->command->ops->needs; /* no message overtakes another, as after `hold` */
    return valid;
}

static bool is_on_link(const lang_hiding *h, sim_id from, sim_id to)
{
    return sim_has(h->from, from) && sim_has(h->to, to);
}

static bool matches(lang_run *r, const lang_hiding *h, const sim_event *send)
{
    const sim_message *m = send->as.message.message;
    const lang_args *a = h->step->args;
    const lang_filter *f = &a->filter;
    if (h->from && !is_on_link(h, m->from, m->to) &&
        !(a->both && is_on_link(h, m->to, m->from)))
        return false;
    if (f->id && f->id != send->as.message.id)
        return false;
    if (f->type && !sim_message_selects(sim_engine_of(r->t), f->type - 1, m->type))
        return false;
    return !f->content || f->content->matches(r, f->content, m);
}

static bool hides(void *run, const sim_event *send)
{
    lang_run *r = run;
    bool is_hidden = false;
    for (lang_hiding *h = r->hidings; h && h->step->section + 1 == send->section; h = h->next) {
        if (matches(r, h, send))
            is_hidden = h->has_matched = true;
    }
    return is_hidden;
}

static bool run_hide(lang_run *r, const lang_args *a)
{
    lang_hiding made = {.step = r->step, .next = r->hidings};
    if (r->nodes && !lang_resolve_link(r, a, &made.from, &made.to, &r->refusal))
        return false;
    for (const lang_hiding *h = r->hidings; h && h->step->section == r->step->section;
         h = h->next)
        if (h->step->args == a && h->from == made.from && h->to == made.to)
            return true; /* another round of a loop */
    r->hidings = sim_arena_take(sim_memory(r->t), sizeof *r->hidings);
    *r->hidings = made;
    sim_hide_messages(r->t, hides, r);
    return true;
}

/* A line of a definition or a loop is of use if it has matched in any of its runs. */
static bool has_ever_matched(const lang_run *r, const lang_line *line)
{
    for (const lang_hiding *h = r->hidings; h; h = h->next)
        if (h->step->line == line && h->has_matched)
            return true;
    return false;
}

void lang_warn_of_idle_hiding(lang_run *r)
{
    const uint32_t first = r->out->warnings.n;
    for (const lang_hiding *h = r->hidings; h; h = h->next) {
        const bool is_cut_short =
            r->out->ending != SCENARIO_PASSED && h->step->section == r->step->section;
        if (!is_cut_short && !h->has_matched && !has_ever_matched(r, h->step->line))
            lang_warn_in_runs(&r->out->warnings, lang_place_of(h->step->line, h->step->frame),
                              "it applies to what is sent from here to the end of the section",
                              "this 'hide' matches no message");
    }
    if (r->out->warnings.n > first)
        lang_sort_diagnostics(&r->out->warnings, first, r->s);
}

const scenario_command_info lang_hide_commands[] = {
    {.name = "hide",
     .forms = "hide A -> B [TYPE [FIELD VALUE]…]\nhide A <-> B [TYPE [FIELD VALUE]…]\n"
              "hide TYPE [FIELD VALUE]…",
     .summary = "Leaves matching messages out of the diagram of this section.",
     .text = "It takes the filter of `hold`, and applies to what is sent from this line to the "
             "end of the section. Several lines add up. The run does not change, and what the "
             "nodes did is still drawn. Each page counts what it leaves out. Messages that a "
             "violation or a guilty step depends on are drawn anyway, and `render --all` draws "
             "all. A line that matches nothing gets a warning.",
     .example = "cluster 3\n"
                "figure \"An election\"\n"
                "  hide AppendEntriesReply\n"
                "  hide n1 <-> n3\n"
                "  elect n1\n"
                "  expect n1 leader\n",
     .guesses = LANG_GUESSES(
         {"omit suppress exclude conceal mute filter leave-out", "hide {...AppendEntriesReply}",
          NULL},
         {"hide+heartbeats hide+heartbeat", "hide AppendEntries entries 0", NULL},
         {"hide+replies hide+acks hide+responses", "hide AppendEntriesReply", NULL},
         {"hide+votes", "hide RequestVoteReply", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_REMARK,
                              .classes = SCENARIO_ONLY_DRAWS,
                              .parse = parse_hide,
                              .run = run_hide,
                              .own_event = true}},
    {0},
};
