/* annotated_text.c - see annotated_text.h. */
#include "scenarios/run/annotated_text.h"
#include "scenarios/lang/outline.h"
#include "traces/model/server_logs/origin.h"

#include <string.h>

enum {
    ALIGNED_COLUMNS_MAX = 44, /* a longer line does not move the annotations of the others */
    REPORT_LINES = 8,
    REPORT_COLUMNS_MAX = 60, /* of a line's words */
};

/* The width of the words on the last line of the file that the line covers. */
static size_t width_of(const scenario_line *line)
{
    enum { TAB = 8 };
    const char *start = line->words_end;
    while (start > line->start && start[-1] != '\n')
        start--;
    size_t width = 0;
    for (const char *at = start; at < line->words_end;) {
        const size_t bytes = sim_text_step(at, (size_t)(line->words_end - at));
        width += *at == '\t' ? TAB - width % TAB : sim_text_cells(at, bytes);
        at += bytes;
    }
    return width;
}

static size_t widen(size_t widest, size_t width)
{
    return width > widest && width <= ALIGNED_COLUMNS_MAX ? width : widest;
}

static int gap(size_t widest, size_t width)
{
    return SCENARIO_ANNOTATION_GAP + (width < widest ? (int)(widest - width) : 0);
}

static const char *text_of(const line_effects *effects, const scenario_line *line)
{
    const line_effect *effect = line_effect_of(effects, line->number);
    return effect ? effect->text : "";
}

/* Appends what follows the words of a line. */
static void put_comments(const scenario *s, const scenario_line *line, const char *effect,
                         size_t widest, sim_text *out)
{
    const char *own = scenario_own_comment(s, line);
    const int own_len = (int)(line->end - own), blanks = gap(widest, width_of(line));
    const size_t bytes = (size_t)(line->words_end - line->start) + (size_t)blanks +
                         strlen("# ") + strlen(effect) + strlen("  ") + (size_t)own_len;
    if (*effect && bytes <= SCENARIO_LINE_MAX) {
        sim_text_format(out, "%*s# %s%s%.*s", blanks, "", effect, own_len ? "  " : "", own_len,
                        own);
    } else if (own_len || own == line->comment) {
        sim_text_add(out, line->words_end, (size_t)(line->comment - line->words_end));
        sim_text_add(out, own, (size_t)own_len);
    }
}

void annotated_text(const trace *t, const scenario *s, const line_effects *effects,
                    sim_text *out)
{
    const trace_source *source = &t->header.source[0];
    scenario_outline outline;
    scenario_outline_read(source->text, source->len, &outline);
    const scenario_line *const end = outline.lines + outline.lines_n;
    size_t widest = 0;
    for (const scenario_line *line = outline.lines; line < end; line++)
        widest = *text_of(effects, line) ? widen(widest, width_of(line)) : widest;
    const char *copied = source->text;
    for (const scenario_line *line = outline.lines; line < end; line++) {
        sim_text_add(out, copied, (size_t)(line->words_end - copied));
        put_comments(s, line, text_of(effects, line), widest, out);
        copied = line->end;
    }
    sim_text_add(out, copied, (size_t)(source->text + source->len - copied));
    scenario_outline_free(&outline);
}

/* ---- in a report ---------------------------------------------------------------------- */

/* The words of a line, without indentation, and cut to one short line. */
static void put_words(const scenario_line *line, sim_text *out)
{
    const char *start = line->start + strspn(line->start, " \t"), *end = start;
    for (int n = 0; n < REPORT_COLUMNS_MAX && end < line->words_end && !strchr("\r\n", *end);
         n++)
        end += sim_text_next(end, (size_t)(line->words_end - end), &(bool){false});
    sim_text words = sim_text_formatted("%.*s%s", (int)(end - start), start,
                                        end < line->words_end ? "…" : "");
    trace_put_printable(words.at, out);
    sim_text_free(&words);
}

void annotated_lines_before(const run *r, uint64_t seq, bool colour, sim_text *out)
{
    if (!r->spans_n)
        return;
    line_effects effects;
    scenario_outline outline;
    line_effects_of_run(r, &effects);
    scenario_outline_read(r->trace->header.source[0].text, r->trace->header.source[0].len,
                          &outline);
    const line_effect *shown[REPORT_LINES];
    sim_text words[REPORT_LINES] = {0};
    size_t n = 0, widest = 0;
    for (size_t i = effects.n; i-- && n < REPORT_LINES;) {
        const line_effect *effect = &effects.at[i];
        const scenario_line *line = scenario_line_at(&outline, effect->span.line);
        if (!line || effect->span.first > seq || effect->kind == TRACE_OBSERVED ||
            !*effect->changes)
            continue;
        put_words(line, &words[n]);
        widest = widen(widest, sim_text_cells(words[n].at, words[n].len));
        shown[n++] = effect;
    }
    if (n)
        sim_text_format(out, "\n%sWhat the last lines did%s\n", colour ? "\033[1m" : "",
                        colour ? "\033[0m" : "");
    while (n--) {
        sim_text_format(out, "%5u  %s%*s%s# %s%s\n", shown[n]->span.line, words[n].at,
                        gap(widest, sim_text_cells(words[n].at, words[n].len)), "",
                        colour ? "\033[2m" : "", shown[n]->changes, colour ? "\033[0m" : "");
        sim_text_free(&words[n]);
    }
    scenario_outline_free(&outline);
    line_effects_free(&effects);
}
