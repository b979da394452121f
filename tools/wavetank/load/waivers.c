/* waivers.c - see waivers.h. */
#include "tools/wavetank/load/waivers.h"
#include "sim/sim.h"
#include "traces/conduct/waived_rules.h"

#include <string.h>

static void add_given(const char *ids, check_waivers *set, sim_text *why)
{
    const trace_rule *guilty = trace_rule_named(ids);
    const check_waivers others =
        check_rule_named(ids) == RULE_COUNT ? trace_rule_waivers(guilty) : 0;
    if (others) {
        sim_text_format(why, "'%s' only explains a failure; its waiver is", ids);
        waivers_put_flags(others, why);
    } else if (check_waivers_add(ids, set, why) && !ids[strspn(ids, " ")]) {
        sim_text_put(why, "the ID of a rule is missing");
    }
}

bool waivers_given(const char *command, const cmd_args *args, int option, check_waivers *out)
{
    const char *values[CMD_GIVEN_MAX];
    sim_text why = {0};
    *out = 0;
    for (uint32_t i = 0, n = cmd_values(args, option, values); i < n && !why.len; i++)
        add_given(values[i], out, &why);
    const bool are_valid = !why.len;
    if (!are_valid)
        (void)cmd_mistake("a report names the ID under \"What next\", and "
                          "'wavetank help language' lists the rules that can be waived",
                          "%s: --waive: %s", command, why.at);
    sim_text_free(&why);
    return are_valid;
}

check_waivers waivers_all(void)
{
    check_waivers all = 0;
    for (check_rule rule = 0; rule < RULE_COUNT; rule++)
        all |= check_waiver_of(rule);
    return all;
}

void waivers_put_flags(check_waivers waived, sim_text *out)
{
    sim_text_put(out, waived ? " --waive " : "");
    check_waivers_put(waived, " --waive ", out);
}

void waivers_put_override(check_waivers waived, sim_text *out)
{
    sim_text_put(out, "waive=");
    check_waivers_put(waived, " ", out);
}

/* A row's text without a run gets an example for each placeholder (sim/checker/rules.h). */
static void put_as_example(const char *text, sim_text *out)
{
    for (const char *at = text; *at; at++) {
        if (*at != '%')
            sim_text_add(out, *at == '\n' ? " " : at, 1);
        else if (*++at == 'n' || *at == 'o')
            sim_text_put(out, *at == 'n' ? "n2" : "n1");
        else
            sim_text_put(out, *at == 'i'   ? "5"
                              : *at == 'j' ? "4"
                              : *at == 'c' ? "entry 5"
                                           : "…");
    }
}

static void put_paragraph(const char *opening, const char *text, const char *end, sim_text *out)
{
    sim_text words = sim_text_of(opening);
    put_as_example(text, &words);
    sim_text_put(&words, end);
    sim_text_char(out, '\n');
    sim_text_wrap(out, words.at, 0, 0);
    sim_text_free(&words);
}

bool waivers_explain(const char *id, sim_text *out)
{
    const check_rule rule = check_rule_named(id);
    if (rule == RULE_COUNT)
        return false;
    const check_rule_info *row = &check_rules[rule];
    const sim_invariant_info *invariant = &sim_invariants[check_invariant_of(rule)];
    sim_text_format(out, "%s - a check of the invariant \"%s\" (%s)\n", id, invariant->name,
                    invariant->cite);
    put_paragraph(check_is_risk(rule) ? "The rule: " : "It promises: ",
                  check_promises[row->promise].promise, ".", out);
    put_paragraph("For example, ", row->title, ".", out);
    sim_text why = {0};
    if (check_waivers_add(id, &(check_waivers){0}, &why)) {
        put_paragraph("The risk: ", strstr(row->harm, "If "), "", out); /* its condition */
        put_paragraph("",
                      "Most breaches are real bugs. With a waiver, a run goes on past this "
                      "rule, and every other "
                      "check stays on. So the same command looks for the harm, or accepts a "
                      "design that you know to be safe.",
                      "", out);
        sim_text_format(out, "\n    wavetank fuzz --waive %s\n    option waive \"%s\"\n", id,
                        id);
    } else {
        put_paragraph("", why.at, ".", out);
    }
    sim_text_free(&why);
    return true;
}
