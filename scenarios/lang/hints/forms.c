/* forms.c - the form of a command, for a line whose meaning no draft keeps.
 *
 *     sleep 500      the form is: advance DURATION; a DURATION is like 200ms or 2s */
#include "scenarios/lang/conditions/conditions.h"
#include "scenarios/lang/hints/mending.h"

#include <ctype.h>
#include <limits.h>
#include <string.h>

/* Each of the form's own words counts for it if the draft has it, and else against it, unless
 * it is optional. */
static int likeness(mender *m, const char *form, const draft *d)
{
    int sum = 0, brackets = 0;
    for (const char *at = form; *at;) {
        const size_t len = strcspn(at, " []|");
        brackets += (*at == '[') - (*at == ']');
        if (islower((unsigned char)*at))
            sum += draft_has(d, sim_arena_text(&m->arena, at, len)) ? 2 : -(brackets == 0);
        at += len ? len : 1;
    }
    return sum;
}

/* Those forms of the row that are most like the draft, each within the same text. */
static void add_nearest(mender *m, const scenario_command_info *row, const draft *d,
                        const char *before, const char *after, sim_text *out)
{
    enum { FORMS_MAX = 6 };
    int best = INT_MIN, shown = 0;
    for (int pass = 0; pass < 2; pass++) {
        for (const char *at = row->forms; *(at += *at == '\n'); at += strcspn(at, "\n")) {
            const char *form = sim_arena_text(&m->arena, at, strcspn(at, "\n"));
            const int score = likeness(m, form, d);
            best = score > best ? score : best;
            form = lang_format(&m->arena, "%s%s%s", before, form, after);
            if (pass && score == best && shown++ < FORMS_MAX && !strstr(out->at, form))
                sim_text_format(out, "%s%s", out->len ? ", or " : "", form);
        }
    }
}

static void add_option(const draft *d, const sim_option_info *option, sim_text *out)
{
    sim_text_format(out, "%soption %s%s VALUE (%s; default %s)", out->len ? ", or " : "",
                    d->n > 3 && !sim_option_is_shared(option->name) ? "[NODES] " : "",
                    option->name, option->help, option->standard);
}

/* The author's `not` stays, unless the draft says it in other words.  Before a measure, it is
 * part of a bound, as in `not above 2s`. */
static bool is_denied(const mender *m, const draft *d, const scenario_command_info *condition)
{
    return draft_is(d, 1, "not") ||
           (draft_has(m->written, "not no never isn't doesn't cannot can't without") &&
            !draft_has(d, "no never other") && !lang_is_measure(condition));
}

void draft_add_forms(mender *m, const draft *d, sim_text *out)
{
    const scenario_command_info *row =
        lang_command_named(d->words->token.text, d->words->token.len);
    const char *gap = row ? strstr(row->forms, "CONDITION") : NULL;
    for (uint32_t i = d->n; gap && i-- > 1;) {
        const bool is_result = draft_is(d, i, "ok failed refused redirect timeout") &&
                               !draft_is_node(m, m->written, 1);
        const char *name = is_result ? "pending" : draft_text(d, i);
        const scenario_command_info *condition = lang_condition_named(name, strlen(name));
        if (condition) {
            const char *before = lang_format(&m->arena, "%s %s%s", row->name,
                                             draft_has(d, "until") ? "until " : "",
                                             is_denied(m, d, condition) ? "not " : "");
            add_nearest(m, condition, d, before,
                        strstr(gap, "within") ? " within DURATION" : "", out);
            return;
        }
    }
    if (draft_is(d, 0, "option") && draft_has(d, "-> <->")) {
        sim_text_put(out, out->len ? ", or option A <-> B latency RANGE"
                                   : "option A <-> B latency RANGE");
        return;
    }
    for (const sim_option_info *o = sim_option_table; draft_is(d, 0, "option") && o->name;
         o++) {
        if (draft_has(d, o->name)) {
            add_option(d, o, out);
            return;
        }
    }
    if (row)
        add_nearest(m, row, d, "", "", out);
}

void draft_explain_forms(sim_text *forms)
{
    static const struct {
        const char *word, *meaning;
    } parts[] = {
        {"> B", "A and B are nodes, sites, 'all' or 'others'"},
        {"link A", "'<->' is for both directions"},
        {"DURATION", "a DURATION is like 200ms or 2s"},
        {"RANGE", "a RANGE is like 30ms or 25ms..35ms"},
        {"PERCENT", "a PERCENT is like 10%"},
        {"NAME ok", "'as NAME' at the end of a write, a read or another request names it"},
        {"NAME committed", "'as NAME' at the end of a write names it"},
        {"CONDITION", "'wavetank help expect' lists the conditions"},
    };
    const size_t len = forms->len;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        const char *at = strstr(forms->at, parts[i].word);
        if (at && at < forms->at + len)
            sim_text_format(forms, "; %s", parts[i].meaning);
    }
}
