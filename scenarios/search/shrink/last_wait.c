/* last_wait.c - see last_wait.h. */
#include "scenarios/search/shrink/last_wait.h"
#include "scenarios/search/flat_text.h"

#include <string.h>

/* A wait that fails by itself needs all of its time, or a correct engine could fail too.  So an
 * `await` is replaced only if a crash or a violation has come during it. */
static bool can_replace(const scenario_parsed_line *line, search_result result, sim_us duration)
{
    const bool was_interrupted = result == VERDICT_CRASH || result == VERDICT_VIOLATION;
    if (line->head.role == SCENARIO_ROLE_CHECKED_WAIT && was_interrupted)
        return true;
    return search_is_finding(result) && duration < search_advance_of(line);
}

bool search_cut_last_wait(const char *text, const search_verdict *verdict,
                          const search_outline *outline, sim_us at_least, sim_text *out)
{
    scenario_editor editor = {0};
    scenario_editor_read(&editor, text);
    const sim_us needed = outline->last_us > at_least ? outline->last_us : at_least;
    const sim_us duration = search_round_duration(search_duration_rank(needed));
    const size_t at = (size_t)outline->last_line - 1;
    const bool is_outside_blocks = at < editor.n && !editor.lines[at].depth;
    const bool is_cut =
        is_outside_blocks && can_replace(&editor.lines[at], verdict->result, duration);
    if (is_cut) {
        const char *row = editor.lines[at].row.at;
        scenario_copy_rows(&editor, 0, at, out);
        sim_text_add(out, row, strspn(row, " "));
        search_write_advance(duration, out);
        scenario_copy_rows(&editor, at + 1, editor.n, out);
    }
    scenario_editor_free(&editor);
    return is_cut;
}
