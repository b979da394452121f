/* load.c - `load`: steady clients, with and without a name. */
#include "sim/load.h"
#include "scenarios/lang/commands/commands.h"
#include "sim/measures.h"

enum { DEFAULT_TIMEOUT_US = 1000 * 1000 };

typedef struct load_args {
    sim_load load; /* without its nodes; every 0: `off` */
    lang_nodes site;
} load_args;

static bool needs_name(lang_parser *p)
{
    return lang_mistake(p, lang_peek(p), "write a name after 'load', such as alice",
                        "only a load with a name has %s", lang_q(p, lang_peek(p)));
}

/* In `load add 1 every 10ms`, the quotes are missing, and `add` is no name. */
static bool starts_with_name(const lang_parser *p)
{
    const lang_token *t = lang_peek(p);
    return t && !t->quoted && p->at + 1 < p->n &&
           (t[1].quoted || lang_is_word(t + 1, "read") || lang_is_word(t + 1, "off"));
}

static bool parse_name(lang_parser *p, sim_load *out)
{
    const lang_token *t = lang_take(p);
    if (lang_is_word(t, "read") || lang_is_word(t, "off"))
        return lang_mistake(p, t, "give it a name first: load alice read \"get\" every 10ms",
                            "%s cannot name a load", lang_q(p, t));
    if (!lang_is_new_name(p, t, "load"))
        return false;
    if (lang_node_of(p, t) || lang_looks_like_node(t) || lang_let_of(p, t) ||
        lang_is_role_selector(t))
        return lang_mistake(
            p, t,
            lang_format(p->arena, "write: load alice \"add 1\" every 10ms to %s", t->text),
            "%s is a node, not a client", lang_q(p, t));
    out->name = t->text;
    return t->len < SIM_LOAD_NAME_BYTES ||
           lang_mistake(p, t, NULL, "the name of a load has at most %d characters",
                        SIM_LOAD_NAME_BYTES - 1);
}

static bool declare(lang_parser *p, const sim_load *load)
{
    const lang_token *t = &p->tokens[1];
    p->s->has_writer |= !load->reads;
    p->s->has_reader |= load->reads;
    if (!load->name || p->dry)
        return true;
    const lang_load *earlier = lang_load_named(p->s, load->name);
    if (earlier)
        return earlier->reads == load->reads ||
               lang_mistake(p, t, "give this load another name", "%s %s in an earlier line",
                            lang_q(p, t), earlier->reads ? "reads" : "writes");
    size_t n = 0;
    for (earlier = p->s->loads; earlier; earlier = earlier->next)
        n++;
    if (n == SIM_NAMED_LOADS_MAX)
        return lang_mistake(p, t, "use the name of an earlier load again",
                            "a scenario has at most %d named loads", SIM_NAMED_LOADS_MAX);
    lang_load *added = sim_arena_take(p->arena, sizeof *added);
    *added = (lang_load){load->name, load->reads, p->s->loads};
    p->s->loads = added;
    return true;
}

static bool parse_span(lang_parser *p, const char *what, const char *hint, sim_us *out)
{
    return lang_parse_us(p, what, out) &&
           (*out ||
            lang_mistake(p, &p->tokens[p->at - 1], hint, "%s must be longer than 0", what));
}

static bool parse_place(lang_parser *p, load_args *args)
{
    const sim_id first = lang_take_site(p);
    args->site.fixed = sim_one(first);
    args->load.stands_at = sim_site_of(&p->s->config.sites, first);
    return first || lang_parse_node(p, &args->site);
}

/* `to`, `at` and `timeout`, in any order. */
static bool parse_settings(lang_parser *p, load_args *args, lang_nodes *to)
{
    for (;;) {
        const uint32_t first = p->at;
        bool is_valid;
        if (!args->load.name && (lang_next_is(p, "at") || lang_next_is(p, "timeout")))
            return needs_name(p);
        if (!to->fixed && !to->words && lang_take_if(p, "to"))
            is_valid = lang_parse_nodes(p, to);
        else if (!args->site.fixed && !args->site.words && lang_take_if(p, "at"))
            is_valid = parse_place(p, args);
        else if (!args->load.timeout && lang_take_if(p, "timeout"))
            is_valid =
                parse_span(p, "the timeout", "a timeout is like 2s", &args->load.timeout);
        else
            return lang_parse_done(p);
        if (!is_valid)
            return false;
        lang_optional(p, first);
    }
}

static bool parse_load(lang_parser *p, lang_args *out)
{
    load_args *args = sim_arena_take(p->arena, sizeof *args);
    sim_load *load = &args->load;
    out->own = args;
    if (starts_with_name(p) && !parse_name(p, load))
        return false;
    if (lang_take_if(p, "off"))
        return (!load->name || lang_need_load(p, &p->tokens[1])) && lang_parse_done(p);
    load->reads = load->name && lang_take_if(p, "read");
    if (!declare(p, load) || !lang_parse_steady_request(p, load->reads, out) ||
        !lang_need_word(p, "every") ||
        !parse_span(p, "the interval", "an interval is like 10ms", &out->us) ||
        !parse_settings(p, args, &out->nodes))
        return false;
    load->text = out->text;
    load->len = out->len;
    load->every = out->us;
    load->mode = (sim_read_mode)out->mode;
    if (load->name && !load->timeout)
        load->timeout = DEFAULT_TIMEOUT_US;
    return true;
}

/* False if a selector matches no node. */
static bool resolve(const lang_run *r, const lang_args *a, sim_load *out, const char **why)
{
    const load_args *args = a->own;
    sim_set site = 0;
    *out = args->load;
    if (!lang_resolve(r, a->nodes, 0, &out->nodes, why) ||
        !lang_resolve(r, args->site, 0, &site, why))
        return false;
    out->site = sim_next(site, 0);
    return true;
}

static void begin_load(lang_run *r, const lang_args *a, sim_event_data *event)
{
    sim_load load;
    if (!resolve(r, a, &load, NULL))
        return;
    event->command.load = load.name;
    event->command.every_us = load.every;
    event->command.ends_load = !load.every;
    event->command.timeout_us = load.timeout;
    event->command.site = load.site;
    event->command.at_site = load.stands_at != NULL;
    event->command.reads = load.reads;
}

static bool run_load(lang_run *r, const lang_args *a)
{
    sim_load load;
    if (!resolve(r, a, &load, &r->refusal))
        return false;
    if (load.every)
        sim_load_begin(r->t, &load);
    else
        sim_load_end(r->t, load.name);
    return true;
}

const scenario_command_info lang_load_commands[] = {
    {.name = "load",
     .forms =
         "load \"command\" every DURATION [to NODES]\n"
         "load NAME \"command\" every DURATION [to NODES] [at NODE] [timeout DURATION]\n"
         "load NAME read \"query\" [index|lease|stale] every DURATION [to NODES] [at NODE] "
         "[timeout DURATION]\n"
         "load [NAME] off",
     .summary =
         "Starts a steady client, which makes a request in each interval while time runs.",
     .text =
         "A load without a name is an ideal client, which always knows the leader. Each "
         "write goes to the leader with the highest term, and is unserved if there is none. "
         "With `to`, each write goes instead to every node that NODES means when this line "
         "runs.\n\n"
         "A load with a name is like a real client, which has one request under way at a "
         "time. It stays with the node that served it, and follows redirects. After a "
         "refusal or its timeout (1s by default), it waits for its next interval, and tries "
         "the node after the one at which that request began. `to` limits the nodes that it "
         "tries by itself. `at` puts it beside a node, where it begins, and shares the cuts, "
         "holds, losses and latencies of that node's links. "
         "At a site, it begins at the first node. Each "
         "request uses the link of the site's first node that can reach the target.\n\n"
         "A load lasts until it is turned off, or replaced by one of the same name. `load "
         "off` ends all loads. A scenario can have 16 named loads. See `outage`, and "
         "`wavetank run --measure`.",
     .example = "cluster 3\n"
                "elect n1\n"
                "load \"add 1\" every 100ms\n"
                "load alice \"add 1\" every 200ms at n2 timeout 2s\n"
                "load bob read \"get\" every 200ms\n"
                "advance 1s\n"
                "load off\n"
                "advance 1s\n"
                "expect all state \"15\"\n",
     .guesses = LANG_GUESSES(
         {"workload traffic rate throughput", "load {\"add 1\"} every {10ms}", NULL},
         {"client clients", "load alice \"add 1\" every 10ms at n1", NULL},
         {"stop+load stop-load end-load pause-load cancel-load unload load+stop load+end "
          "stop+clients stop+client stop+writes",
          "load *off*", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_REQUEST,
                              .parse = parse_load,
                              .begin = begin_load,
                              .watch = lang_watch_load,
                              .run = run_load}},
    {0},
};
