/* waivers.c - see waivers.h. */
#include "sim/checker/waivers.h"

#include <assert.h>
#include <string.h>

/* NOLINTNEXTLINE(bugprone-macro-parentheses): the rows form one sum */
#define SIM_NAME(id, promise, class, cause, title, harm) +(CHECK_##class == CHECK_WAIVABLE)
/* NOLINTNEXTLINE(bugprone-macro-parentheses) */
#define SIM_STEP(id, waiver, invariant, promise, deed, risk) +(RULE_##id == RULE_##waiver)
static_assert(0 RULES(SIM_NAME) STEP_RULES(SIM_STEP) <= CHECK_WAIVERS_MAX,
              "each needs a bit and a count");
#undef SIM_STEP
#undef SIM_NAME

static bool has_own_waiver(check_rule rule)
{
    return check_rules[rule].class_id == CHECK_WAIVABLE && check_rules[rule].waiver == rule;
}

check_waivers check_waiver_of(check_rule rule)
{
    if (rule == RULE_COUNT || check_rules[rule].class_id != CHECK_WAIVABLE)
        return 0;
    check_waivers bit = 1;
    for (check_rule earlier = 0; earlier < check_rules[rule].waiver; earlier++)
        bit <<= has_own_waiver(earlier);
    return bit;
}

check_rule check_waived_rule(uint32_t bit)
{
    check_rule rule = 0;
    while (rule < RULE_COUNT && (!has_own_waiver(rule) || bit--))
        rule++;
    return rule;
}

static void put_unknown(const char *id, sim_text *why)
{
    const char *ids[RULE_COUNT];
    for (check_rule rule = 0; rule < RULE_COUNT; rule++)
        ids[rule] = check_rules[check_rules[rule].waiver].id;
    const char *near = sim_text_nearest(id, ids, RULE_COUNT);
    sim_text_format(why, "unknown rule '%.*s'", SIM_SHORTENED(id, 60));
    if (check_waiver_of(check_rule_named(near)))
        sim_text_format(why, "; did you mean '%s'?", near);
}

static void put_refusal(const char *id, sim_text *why)
{
    static const char *const reasons[] = {
        [CHECK_FACT] = "it is a fact, which is harm in itself",
        [CHECK_RULE] = "the checker cannot go on after this rule is broken",
        [CHECK_OWN] = "it is the library's own statement",
    };
    const check_rule rule = check_rule_named(id);
    if (rule == RULE_COUNT)
        put_unknown(id, why);
    else if (check_rules[rule].waiver != rule)
        sim_text_format(why, "the ID that waives '%s' is '%s'", id,
                        check_rules[check_rules[rule].waiver].id);
    else
        sim_text_format(why, "'%s' cannot be waived: %s", id,
                        reasons[check_rules[rule].class_id]);
}

bool check_waivers_add(const char *ids, check_waivers *set, sim_text *why)
{
    bool is_valid = true;
    for (size_t len; is_valid && *(ids += strspn(ids, " ")); ids += len) {
        len = strcspn(ids, " ");
        sim_text id = sim_text_formatted("%.*s", (int)len, ids);
        const check_rule rule = check_rule_named(id.at);
        is_valid = rule < RULE_COUNT && has_own_waiver(rule);
        if (is_valid)
            *set |= check_waiver_of(rule);
        else if (why)
            put_refusal(id.at, why);
        sim_text_free(&id);
    }
    return is_valid;
}

void check_waivers_put(check_waivers set, const char *separator, sim_text *out)
{
    sim_text_put(out, "");
    for (uint32_t bit = 0; set >> bit; bit++)
        if (set >> bit & 1)
            sim_text_format(out, "%s%s", check_rules[check_waived_rule(bit)].id,
                            set >> bit > 1 ? separator : "");
}

void check_waivers_put_line(check_waivers set, sim_text *out)
{
    if (!set)
        return;
    sim_text_put(out, "option waive \"");
    check_waivers_put(set, " ", out);
    sim_text_put(out, "\"\n");
}
