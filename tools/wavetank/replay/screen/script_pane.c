/* script_pane.c - the lines of the scenario around the current one.
 *
 * If room is short, the current line stays first, and then those that the reason cites. */
#include "sim/base/input.h"
#include "tools/wavetank/replay/screen/panes.h"

#include <assert.h>

typedef struct script {
    const char **lines; /* from 1 */
    uint32_t n;
    bool *is_shown;
    int room; /* for further lines */
} script;

static script split(view *v)
{
    const char *text = v->d->trace->header.source[0].text;
    assert(text);
    text += sim_byte_order_mark_len(text);
    script s = {.n = 1};
    for (const char *at = text; (at = strchr(at, '\n')); at++)
        s.n++;
    s.lines = (const char **)sim_arena_take(&v->f.arena, (s.n + 1) * sizeof *s.lines);
    s.is_shown = sim_arena_take(&v->f.arena, s.n + 1);
    for (uint32_t i = 1; i <= s.n; i++) {
        s.lines[i] = text;
        text += strcspn(text, "\n") + 1;
    }
    return s;
}

static void show(script *s, int64_t line)
{
    if (line < 1 || line > s->n || s->room <= 0 || s->is_shown[line])
        return;
    const char *text = s->lines[line] + strspn(s->lines[line], " \t\r");
    s->is_shown[line] = *text && *text != '\n';
    s->room -= s->is_shown[line];
}

static void add_line(view *v, const script *s, uint32_t number, pane *out)
{
    const uint32_t here = view_event(v)->line;
    const bool is_cited = failure_view_cites(v->failure, number);
    const char *text = s->lines[number];
    const int digits = (int)strlen(frame_format(&v->f, "%u", s->n));
    const char *marks = number == here ? (is_cited ? ">•" : "> ") : is_cited ? "• " : "  ";
    pane_add(out, number < v->index->lines_n ? v->index->line_starts[number] : 0,
             number == here  ? INK_INVERSE
             : is_cited      ? INK_ALARM
             : number > here ? INK_DIM
                             : "",
             frame_format(&v->f, "%s%*u %.*s", marks, digits > 2 ? digits : 2, number,
                          (int)strcspn(text, "\r\n"), text));
}

static const char *meaning_of_dot(const failure_view *failure)
{
    if (!failure->lines_n)
        return "";
    if (!failure->proof)
        return "• named in the reason";
    return failure->proof->reach == TRACE_FOR_OTHER_SEEDS ? "• led to the failure"
                                                          : "• matters with this seed";
}

pane script_pane(view *v, int width, int lines, bool has_heading)
{
    pane out = pane_new(&v->f, width);
    if (trace_is_recording(v->d->trace) || lines <= has_heading)
        return out;
    script s = split(v);
    const int64_t here = view_event(v)->line;
    s.room = lines - has_heading;
    show(&s, here);
    for (uint32_t i = 0; i < v->failure->lines_n; i++)
        show(&s, v->failure->lines[i]);
    for (int64_t step = 1; s.room > 0 && step <= 2 * (int64_t)s.n; step++) {
        show(&s, here - step); /* twice as much of the past as of the future */
        show(&s, step % 2 ? 0 : here + (step / 2));
    }
    if (has_heading)
        pane_add_heading(&out, INK_BOLD, "Script", meaning_of_dot(v->failure));
    for (uint32_t number = 1; number <= s.n; number++)
        if (s.is_shown[number])
            add_line(v, &s, number, &out);
    return out;
}
