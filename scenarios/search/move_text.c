/* move_text.c - writes moves as scenario text. */
#include "scenarios/search/moves.h"
#include "sim/base/digits.h"
#include "sim/builds.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#define ROW(name, text, need, by_hand, timed) {text, SIM_NEEDS_##need, {by_hand, timed}},
const search_verb_info search_verbs[MOVE_COUNT] = {SEARCH_MOVES(ROW)};
#undef ROW

const search_workload *search_workload_of(const sim_app *app)
{
    static const search_workload all[] = {
        {"counter", "add 1", "get", "add "},
        {"kv", "append k v", "get k", "append k v"},
        {"bank", "open a", "total", "open a"},
        {"lock", "acquire l a", "owner l", "acquire l a"},
        {"queue", "put t m", "length t", "put t m"},
    };
    for (size_t i = 0; app && i < sizeof all / sizeof *all; i++)
        if (strcmp(all[i].app, app->name) == 0)
            return &all[i];
    return all;
}

const char *search_write_of(const search_workload *workload, const search_move *move,
                            char buffer[SEARCH_WRITE_BYTES])
{
    if (!move->value)
        return workload->write;
    char *const end = buffer + SEARCH_WRITE_BYTES - 1;
    *end = '\0';
    char *start = sim_digits_before(end, move->value);
    while (end - start < move->digits)
        *--start = '0';
    for (size_t n = strlen(workload->stem); n; n--)
        *--start = workload->stem[n - 1];
    return start;
}

bool search_wait_is_variable(search_verb probe)
{
    return probe == MOVE_PROBE_WRITE || probe == MOVE_PROBE_CATCH_UP ||
           probe == MOVE_PROBE_FOLLOW || probe == MOVE_PROBE_LEAVE_JOINT ||
           probe == MOVE_PROBE_FINISH || probe == MOVE_PROBE_PROPOSE ||
           probe == MOVE_PROBE_ADD || search_is_change_probe(probe);
}

sim_us search_probe_time(const search_move *probe)
{
    enum { STAY_US = 700000 };
    const search_verb verb = probe->verb;
    assert(search_is_probe(verb));
    if (search_wait_is_variable(verb))
        return probe->amount ? (sim_us)probe->amount : SEARCH_MINUTE;
    if (verb == MOVE_PROBE_STAY || verb == MOVE_PROBE_REJOIN)
        return probe->amount ? (sim_us)probe->amount : STAY_US;
    return verb == MOVE_PROBE_TRANSFER ? SEARCH_SECOND : 5 * SEARCH_SECOND;
}

static void write_range(sim_range range, sim_text *out)
{
    sim_text_us(out, range.low);
    sim_text_put(out, "..");
    sim_text_us(out, range.high);
}

static void write_node(const sim_config *config, sim_id id, sim_text *out)
{
    if (config->names) {
        sim_text_put(out, config->names[id - 1]);
        return;
    }
    sim_text_char(out, 'n');
    sim_text_u64(out, id);
}

static void write_nodes(const sim_config *config, sim_set nodes, sim_text *out)
{
    if (!nodes) /* as in `config n1 n2 learners nobody` */
        sim_text_put(out, "nobody");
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
        break;
    case 'm':
        write_node(config, m->node, out);
        sim_text_put(out, " -> ");
        write_node(config, m->other, out);
        if (m->type) {
            assert(config->engine);
            sim_text_char(out, ' ');
            sim_text_put(out, sim_message_word(config->engine, m->type - 1U));
        }
        break;
    case 't':
        sim_text_us(out, (sim_us)m->amount);
        break;
    case 'b':
        sim_text_us(out, search_probe_time(m));
        break;
    case 'e':
        write_range(m->timeout, out);
        break;
    case 'd':
    case 'r':
        sim_text_format(out, "%" PRId64 "%%", m->amount);
        break;
    case 'h':
        sim_text_u64(out, (uint64_t)m->amount);
        break;
    case 'u':
    case 'x':
        if (m->amount > (placeholder == 'x'))
            sim_text_format(out, " %" PRId64, m->amount);
        break;
    case 'c':
        sim_text_char(out, (char)('a' + m->client));
        break;
    case 'w':
        sim_text_char(out, '"');
        sim_text_put(out, search_write_of(search_workload_of(config->app), m, write));
        sim_text_char(out, '"');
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

/* Appends the first `len` bytes of a text with placeholders. */
static void write_form(const char *form, size_t len, const search_move *move,
                       const sim_config *config, sim_text *out)
{
    const char *end = form + len;
    for (const char *at; (at = memchr(form, '%', (size_t)(end - form))); form = at + 2) {
        sim_text_add(out, form, (size_t)(at - form));
        write_value(at[1], move, config, out);
    }
    sim_text_add(out, form, (size_t)(end - form));
}

void search_move_write(const search_move *move, const sim_config *config, sim_text *out)
{
    const bool lacks_target = move->verb == MOVE_TRANSFER && !move->other;
    const char *form = lacks_target ? "transfer %l" : search_verbs[move->verb].text;
    write_form(form, strlen(form), move, config, out);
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

bool search_move_write_line(const search_move *move, const char *start, sim_text *out)
{
    const char *line = search_verbs[move->verb].text;
    while (!sim_starts_with(line, start)) {
        line = strchr(line, '\n');
        if (!line)
            return false;
        line++;
    }
    write_form(line, strcspn(line, "\n"), move, &(sim_config){0}, out);
    return true;
}
