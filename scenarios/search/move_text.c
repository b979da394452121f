/* move_text.c - writes moves as scenario text. */
#include "scenarios/search/probes.h"
#include "sim/builds.h"

#include <inttypes.h>
#include <string.h>

static void write_node(const sim_config *config, sim_id id, sim_text *out)
{
    if (config->names)
        sim_text_put(out, config->names[id - 1]);
    else
        sim_text_format(out, "n%u", id);
}

static void write_nodes(const sim_config *config, sim_set nodes, sim_text *out)
{
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        write_node(config, id, out);
        sim_text_put(out, sim_next(nodes, id) ? " " : "");
    }
}

static void write_value(char placeholder, const search_move *m, const sim_config *config,
                        sim_text *out)
{
    char write[SEARCH_WRITE_BYTES];
    switch (placeholder) {
    case 's':
        write_nodes(config, m->nodes, out);
        break;
    case 'j':
        write_nodes(config, m->outgoing, out);
        break;
    case 'k':
        write_nodes(config, m->learners, out);
        sim_text_put(out, m->learners ? "" : "nobody");
        break;
    case 'm':
        write_node(config, m->node, out);
        sim_text_put(out, " -> ");
        write_node(config, m->other, out);
        if (m->type)
            sim_text_format(out, " %s", sim_message_word(config->engine, m->type - 1U));
        break;
    case 't':
        sim_text_us(out, (sim_us)m->amount);
        break;
    case 'b':
        sim_text_us(out, search_probe_time(m));
        break;
    case 'e':
        search_write_range(m->timeout, out);
        break;
    case 'd':
    case 'r':
        sim_text_format(out, "%" PRId64 "%%", m->amount);
        break;
    case 'h':
    case 'u':
        sim_text_u64(out, (uint64_t)m->amount);
        break;
    case 'x':
        if (m->amount > 1)
            sim_text_format(out, " %" PRId64, m->amount);
        break;
    case 'c':
        sim_text_char(out, (char)('a' + m->client));
        break;
    case 'w':
        sim_text_format(out, "\"%s\"",
                        search_write_of(search_workload_of(config->app), m, write));
        break;
    case 'v':
        sim_text_format(out, "\"%s$i\"", search_workload_of(config->app)->stem);
        break;
    case 'q':
        sim_text_format(out, "\"%s\"", search_workload_of(config->app)->query);
        break;
    case 'p':
        sim_text_format(out, "%" PRIu64 "@%" PRIu64 " commit %" PRId64, m->entry.index,
                        m->entry.term, m->amount);
        break;
    default:
        write_node(config, strchr("oa", placeholder) ? m->other : m->node, out);
    }
}

void search_move_write(const search_move *move, const sim_config *config, sim_text *out)
{
    const bool lacks_target = move->verb == MOVE_TRANSFER && !move->other;
    for (const char *at = lacks_target ? "transfer %l" : search_verbs[move->verb].text; *at;
         at++) {
        if (*at == '%')
            write_value(*++at, move, config, out);
        else
            sim_text_char(out, *at);
    }
    if (move->changes_build)
        sim_text_format(out, " with build %s", sim_build_names[move->build]);
    sim_text_char(out, '\n');
}

void search_move_write_without_demand(const search_move *probe, const sim_config *config,
                                      sim_text *out)
{
    sim_text text = {0};
    search_move_write(probe, config, &text);
    for (char *line = text.at, *end; (end = strchr(line, '\n')); line = end + 1) {
        *end = '\0';
        const char *within = strstr(line, " within ");
        if (within)
            sim_text_format(out, "advance %s\n", within + strlen(" within "));
        else if (!sim_starts_with(line, "expect "))
            sim_text_format(out, "%s\n", line);
    }
    sim_text_free(&text);
}
