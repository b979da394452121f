/* hide.c - the command that leaves messages and other parts out of diagrams.
 *
 * It only marks their events.  The diagram decides what it can leave out and still be true. */
#include "scenarios/lang/commands/commands.h"
#include "sim/hiding.h"

typedef struct lang_hiding { /* a `hide` line, with the nodes that it meant when it ran */
    const lang_step *step;
    sim_set from, to; /* both empty: any link */
    bool has_matched;
    struct lang_hiding *next;
} lang_hiding;

/* The bits of lang_args.mode.  A line with any of them has no filter of messages. */
enum { HIDES_LOGS = 1, HIDES_TIME = 2, HIDES_APPENDS = 4, HIDES_COMMITS = 8 };
static const char *const part_words[] = {"logs", "time", "appends", "commits"};
enum { PARTS_N = sizeof part_words / sizeof *part_words };

/* 0 for any other word, and for a node, a site or a type of message with such a name. */
static uint8_t part_of(const lang_parser *p, const lang_token *t)
{
    for (size_t i = 0; t && i < PARTS_N; i++)
        if (lang_is_word(t, part_words[i]) && !lang_is_nodes(p, t) && !lang_type_of(p, t))
            return (uint8_t)(1U << i);
    return 0;
}

/* The next word, if it is close to a part but means nothing itself. */
static const char *misspelled_part(const lang_parser *p)
{
    const lang_token *t = lang_peek(p);
    if (!t || t->quoted || lang_is_nodes(p, t) || lang_type_of(p, t))
        return NULL;
    return sim_text_nearest(t->text, part_words, PARTS_N);
}

static bool parse_parts(lang_parser *p, lang_args *out)
{
    while (part_of(p, lang_peek(p)))
        out->mode |= part_of(p, lang_take(p));
    const lang_token *rest = lang_peek(p);
    if (rest) {
        const char *meant = misspelled_part(p);
        p->has_final_hint = true;
        return lang_mistake(p, rest,
                            meant ? lang_format(p->arena, "did you mean '%s'?", meant)
                                  : "messages need a 'hide' line of their own",
                            "%s is none of logs, time, appends and commits", lang_q(p, rest));
    }
    if (!p->dry) {
        lang_section_now(p)->hides_logs |= (out->mode & HIDES_LOGS) != 0;
        lang_section_now(p)->hides_time |= (out->mode & HIDES_TIME) != 0;
    }
    return true;
}

static bool names_only_nodes(const lang_parser *p)
{
    for (uint32_t i = p->at; i < p->n; i++)
        if (!lang_is_nodes(p, &p->tokens[i]) || lang_type_of(p, &p->tokens[i]))
            return false;
    return p->at < p->n;
}

static bool parse_hide(lang_parser *p, lang_args *out)
{
    if (!lang_has_arrow(p) && (part_of(p, lang_peek(p)) || misspelled_part(p)))
        return parse_parts(p, out);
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

static bool matches(lang_run *r, const lang_hiding *h, const sim_event *e)
{
    const sim_message *m = e->as.message.message;
    const lang_args *a = h->step->args;
    const lang_filter *f = &a->filter;
    if (h->from && !is_on_link(h, m->from, m->to) &&
        !(a->both && is_on_link(h, m->to, m->from)))
        return false;
    if (f->id && f->id != e->as.message.id)
        return false;
    if (f->type && !sim_message_selects(sim_engine_of(r->t), f->type - 1, m->type))
        return false;
    return !f->content || f->content->matches(r, f->content, m);
}

static bool is_at_top(const lang_run *r, const lang_hiding *h)
{
    return h->step < r->s->steps + r->s->top_steps_n && h->step >= r->s->steps;
}

static bool covers(const lang_run *r, const lang_hiding *h, const sim_event *e)
{
    return h->step->section + 1 == e->section || is_at_top(r, h);
}

/* It is also asked where a message ends, which covers those that were in flight. */
static bool hides(void *run, const sim_event *e)
{
    lang_run *r = run;
    bool is_hidden = false;
    for (lang_hiding *h = r->hidings; h; h = h->next) {
        if (covers(r, h, e) && !h->step->args->mode && matches(r, h, e))
            is_hidden = h->has_matched = true;
    }
    return is_hidden;
}

static bool hides_change(void *run, const sim_event *e)
{
    const lang_run *r = run;
    const uint8_t part = e->kind == SIM_EVENT_APPEND ? HIDES_APPENDS : HIDES_COMMITS;
    for (const lang_hiding *h = r->hidings; h; h = h->next)
        if (covers(r, h, e) && h->step->args->mode & part)
            return true;
    return false;
}

static bool run_hide(lang_run *r, const lang_args *a)
{
    lang_hiding made = {.step = r->step, .has_matched = a->mode != 0, .next = r->hidings};
    if (r->nodes && !lang_resolve_link(r, a, &made.from, &made.to, &r->refusal))
        return false;
    for (const lang_hiding *h = r->hidings; h && h->step->section == r->step->section;
         h = h->next)
        if (h->step->args == a && h->from == made.from && h->to == made.to)
            return true; /* another round of a loop */
    r->hidings = sim_arena_take(sim_memory(r->t), sizeof *r->hidings);
    *r->hidings = made;
    if (a->mode)
        sim_hide_log_changes(r->t, hides_change, r);
    else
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
        const bool is_cut_short = r->out->ending != SCENARIO_PASSED &&
                                  (h->step->section == r->step->section || is_at_top(r, h));
        if (!is_cut_short && !h->has_matched && !has_ever_matched(r, h->step->line))
            lang_warn_in_runs(&r->out->warnings, lang_place_of(h->step->line, h->step->frame),
                              "it applies from here to the end of the section",
                              "this 'hide' matches no message");
    }
    if (r->out->warnings.n > first)
        lang_sort_diagnostics(&r->out->warnings, first, r->s);
}

const scenario_command_info lang_hide_commands[] = {
    {.name = "hide",
     .forms = "hide A -> B [TYPE [FIELD VALUE]…]\nhide A <-> B [TYPE [FIELD VALUE]…]\n"
              "hide TYPE [FIELD VALUE]…\nhide [logs] [time] [appends] [commits]",
     .summary = "Leaves messages or other parts out of the diagram of this section.",
     .text = "For messages, it takes the filter of `hold`, and each page counts what it leaves "
             "out. Hidden messages, `appends` and `commits` are left out from this line to the "
             "end of the section, and so are the messages in flight. `logs` and `time` apply "
             "to the whole section. A line above "
             "the first section covers all of them. Several lines "
             "add up, and the run does not change. Removed entries and the evidence of a "
             "failure are drawn anyway, and `render --all` draws all. A filter that matches no "
             "message gets a warning.",
     .example = "cluster 3\n"
                "figure \"An election\"\n"
                "  hide AppendEntriesReply\n"
                "  hide n1 <-> n3\n"
                "  hide logs time\n"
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
