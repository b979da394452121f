/* parser.c - one line at a time: which command it is, and what it leaves behind. */
#include "scenarios/lang/parser.h"
#include "scenarios/lang/commands/commands.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <string.h>

static const char *command_meant(lang_parser *p, const lang_token *t)
{
    const char *names[128];
    const scenario_command_info *c;
    uint32_t n = 0;
    for (; n < 128 && (c = scenario_row(scenario_commands, n, NULL)); n++)
        names[n] = c->name;
    return lang_hint_nearest(p, t, names, n, "'wavetank help language' lists the commands");
}

bool lang_has_room(lang_parser *p, uint64_t steps)
{
    if (steps <= SCENARIO_EXPANDED_MAX - p->s->steps_n)
        return true;
    p->stopped = true;
    return lang_mistake(p, &p->tokens[0], "repeat less",
                        "the scenario has more than %d commands when its blocks are unrolled",
                        SCENARIO_EXPANDED_MAX);
}

static void add_step(lang_parser *p, const lang_args *args)
{
    scenario *s = p->s;
    if (!lang_has_room(p, 1))
        return;
    lang_section_now(p);
    lang_args *kept = sim_arena_take(p->arena, sizeof *kept);
    *kept = *args;
    s->steps = sim_grow(s->steps, &s->steps_capacity, s->steps_n + 1, sizeof *s->steps);
    s->steps[s->steps_n++] = (lang_step){
        .what = p->command,
        .args = kept,
        .text = lang_join(p->arena, p->tokens, p->n),
        .line = p->line,
        .frame = p->frame,
        .section = (uint32_t)s->sections_n - 1,
        .trace_line = lang_trace_line(p),
    };
}

/* A step needs a cluster; that it is missing is reported once. */
static bool has_cluster(lang_parser *p)
{
    if (p->cluster_set || p->cluster_missed || p->dry)
        return true;
    p->cluster_missed = p->cluster_doubtful = true;
    return lang_mistake(p, &p->tokens[0], "write 'cluster 3' before the first action",
                        "there is no cluster yet");
}

static bool in_phase(lang_parser *p)
{
    switch (p->command->ops->phase) {
    case LANG_ACT:
        if (!p->dry)
            p->acted = true;
        return has_cluster(p);
    case LANG_SETUP:
        if (p->acted && p->command->ops->parse == lang_parse_option &&
            lang_option_names_nodes(p) && !lang_has_arrow(p))
            return lang_mistake(p, &p->tokens[0],
                                "move it before the first action, or write: restart NODES with "
                                "NAME VALUE",
                                "a node reads its options only when it starts");
        if (p->acted)
            return lang_mistake(p, &p->tokens[0], "move it up, before the first action",
                                "'%s' sets the scenario up and comes too late here",
                                p->command->name);
        p->s->setup_last = p->line;
        return true;
    case LANG_DESCRIBE:
    case LANG_BLOCK:
        return true;
    }
    return true;
}

/* A line in a loop or a definition is parsed many times, and its first reading counts. */
static void begin_reading(lang_parser *p)
{
    lang_line *line = lang_line_at_hand(p);
    if (line->reading)
        return;
    p->reading = line->reading = sim_arena_take(p->arena, sizeof *p->reading);
    *p->reading = (lang_reading){.command = p->command};
}

static void end_reading(lang_parser *p, const lang_args *args)
{
    p->reading->role = args->role;
    for (uint32_t i = 1; i < p->line->n; i++) {
        const lang_token *t = &p->line->tokens[i];
        uint64_t number = 0;
        if (!lang_node_of(p, t))
            continue;
        if (!lang_looks_like_node(t) || !sim_parse_u64(t->text + 1, t->len - 1, &number) ||
            number > UINT32_MAX)
            number = 0;
        lang_add_line_part(p, (scenario_part){SCENARIO_PART_NODE, i, i + 1, (uint32_t)number});
    }
    p->reading = NULL;
}

void lang_parse_line(lang_parser *p)
{
    const lang_token *tokens = p->tokens;
    p->command = tokens[0].quoted ? NULL : lang_command_named(tokens[0].text, tokens[0].len);
    if (!p->command) {
        lang_mistake(p, &tokens[0], command_meant(p, &tokens[0]), "there is no command %s",
                     lang_q(p, &tokens[0]));
        const char *const cluster[] = {"cluster"};
        if (sim_text_nearest(tokens[0].text, cluster, 1)) /* one mistake is enough */
            p->cluster_missed = p->cluster_doubtful = true;
        return;
    }
    if (p->dry && p->command->ops->phase != LANG_ACT)
        return;
    const lang_ops *ops = p->command->ops;
    assert(ops->role != SCENARIO_ROLE_NONE);
    lang_args args = {.each = ops->each,
                      .needs = ops->needs,
                      .fault = ops->fault,
                      .words = tokens,
                      .role = ops->role,
                      .step = ops->step,
                      .details = ops->details};
    if (p->reports_parts)
        begin_reading(p);
    const bool parsed = in_phase(p) && ops->parse(p, &args);
    p->hints_forms = false;
    if (p->reading)
        end_reading(p, &args);
    if (!parsed || !lang_engine_can(p, tokens, args.needs))
        return;
    if (!p->dry && p->command->ops->phase == LANG_ACT)
        add_step(p, &args);
    if (p->command->ops->phase == LANG_SETUP && p->command != lang_with_commands)
        sim_text_format(&p->s->setup, "%s\n", lang_join(p->arena, p->tokens, p->n));
}
