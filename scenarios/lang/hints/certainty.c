/* certainty.c - whether a hint's line is so certain that a tool may write it into the file.
 *
 *     sleep 2s             advance 2s             certain
 *     expect one leader    expect leader          no: its note says that it is weaker
 *     expect w2 ok         expect w1 ok           no: it is about another request
 *     kill                 crash n1               no: the node is only an example
 *
 * Users read a hint before they follow it, but may not read a correction. */
#include "scenarios/lang/hints/mending.h"

#include <string.h>

/* A request, a load or nodes.  A wrong name of these may lack its definition instead. */
static bool is_declared_name(const lang_parser *p, const lang_token *t)
{
    uint32_t request;
    return !t->quoted && (lang_request_find(p, t->text, &request) || lang_let_of(p, t) ||
                          lang_site_of(p, t) || lang_load_named(p->s, t->text));
}

static bool adds_name(const mender *m, const draft *written, const draft *mended)
{
    for (const draft_word *word = mended->words; word < mended->words + mended->n; word++) {
        bool is_written = false;
        for (uint32_t i = 0; i < written->n; i++)
            is_written |= strcmp(written->words[i].token.text, word->token.text) == 0;
        if (!is_written && is_declared_name(m->parser, &word->token))
            return true;
    }
    return false;
}

/* A hint may drop a word such as `only`, because its reader can add the lines that say it. */
static bool loses_demand(const draft *written, const draft *mended)
{
    if (draft_has(written, "until") && !draft_has(mended, "until await"))
        return true;
    for (uint32_t i = 0; i < written->n; i++)
        if (draft_is(written, i, "only one single unique always up-to") &&
            !draft_has(mended, draft_text(written, i)))
            return true;
    return false;
}

/* `lose n1 -> n2` may mean the messages in flight, or all later ones. */
static bool may_mean_lasting_fault(const draft *written, const draft *mended)
{
    return draft_is(mended, 0, "drop delay duplicate corrupt") &&
           (strcmp(draft_text(written, 0), draft_text(mended, 0)) != 0 ||
            !draft_has(written, "->"));
}

static void correct(mender *m, scenario_diagnostic *mistake, uint32_t first, uint32_t end,
                    const char *text)
{
    const lang_line *line = m->parser->line;
    const lang_token *from = &line->tokens[first], *last = &line->tokens[end - 1];
    const bool has_long_text = memchr(line->source, '\n', (size_t)(line->end - line->source)) ||
                               sim_starts_with(line->source + last->offset, "\"\"\"");
    if (!has_long_text && !mistake->correction.text)
        mistake->correction = (scenario_correction){
            line->number, from->column, last->column + last->width - from->column,
            sim_arena_string(&m->parser->diags->arena, text)};
}

void draft_correct_line(mender *m, const draft *mended, scenario_diagnostic *mistake)
{
    const draft *written = m->written;
    const bool has_note = mended->note || written->note || draft_difference(m, written, mended);
    if (!has_note && !mended->is_example && !mended->is_uncertain &&
        !adds_name(m, written, mended) && !loses_demand(written, mended) &&
        !may_mean_lasting_fault(written, mended))
        correct(m, mistake, 0, m->parser->n, draft_line(m, mended));
}

void draft_correct_word(mender *m, const draft_verdict *v, scenario_diagnostic *mistake)
{
    const lang_parser *p = m->parser;
    if (!v->similar || v->has_rival || p->line->tokens[v->at].dollar)
        return;
    const lang_token name = {.text = v->similar, .len = (uint32_t)strlen(v->similar)};
    if (!is_declared_name(p, &name) && !lang_node_of(p, &name))
        correct(m, mistake, v->at, v->at + 1, v->similar);
}
