/* library_text.c - hands text about a hosted library to the library observer. */
#include "sim/node/node.h"

/* A command's event, and the first event of the run, do not say whose text it is. */
void sim_library_pass_text(const sim *t, const sim_node *n, uint64_t seq, sim_library_text what,
                           const char *bytes, size_t len)
{
    sim_text plain = {0};
    sim_text_plain(&plain, bytes, len);
    if (t->engine->folders)
        plain.len = t->engine->folders->hide_paths(plain.at, plain.len);
    if (plain.len && plain.at[plain.len - 1] != '\n')
        sim_text_char(&plain, '\n');
    if (plain.len && (!seq || seq == t->command)) {
        sim_text prefix = {0};
        sim_text named = {0};
        sim_text_format(&prefix, "%s%s: ", t->names[n->id], seq ? "" : " at start");
        sim_text_lines(&named, plain.at, prefix.at);
        sim_text_free(&prefix);
        sim_text_free(&plain);
        plain = named;
    }
    if (plain.len)
        t->library_observer.text(t->library_observer.self, seq ? seq : 1, what, plain.at,
                                 plain.len);
    sim_text_free(&plain);
}

bool sim_library_logs(const sim *t)
{
    return t->library_observer.text && !t->library_observer.omits_output;
}

void sim_library_pass_output(sim *t, const sim_node *n, uint64_t seq)
{
    size_t len = 0;
    const char *output =
        sim_library_logs(t) && t->engine->take_output ? t->engine->take_output(&len) : NULL;
    if (output)
        sim_library_pass_text(t, n, seq, SIM_LIBRARY_OUTPUT, output, len);
}

void sim_library_pass_waiting_read(const sim *t, const sim_node *n, uint64_t seq, uint64_t id,
                                   uint64_t index)
{
    if (!t->library_observer.text || t->library_observer.only_waits || !t->engine->reports)
        return;
    sim_text text = sim_text_formatted("read R%" PRIu64 " ready at %" PRIu64, id, index);
    sim_library_pass_text(t, n, seq, SIM_LIBRARY_REPORTS, text.at, text.len);
    sim_text_free(&text);
}
