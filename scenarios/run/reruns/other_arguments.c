/* other_arguments.c - changes of one argument: a node, a duration, or an optional part.
 * None of them makes the failed line demand less than it says. */
#include "scenarios/run/reruns/candidates.h"
#include "sim/base/hash.h"
#include "traces/model/event_times.h"

#include <string.h>

enum { NAMES_MAX = 7 };

/* Offers the part as `lead` and a name, for each name that `let` has given before the line. */
static void offer_let_names(rerun_candidates *out, rerun_idea idea, const scenario_part *part,
                            const char *lead)
{
    const scenario_editor *text = &out->subject->text;
    uint32_t n = 0;
    for (const scenario_parsed_line *line = idea.about;
         line-- > text->lines && n < NAMES_MAX;) {
        const scenario_part *given = scenario_find_part(line, SCENARIO_PART_NEW_NAME);
        if (!given)
            continue;
        const scenario_span name = scenario_words(line, given->first, given->end);
        sim_text words = sim_text_formatted("%s%.*s", lead, (int)name.len, name.at);
        rerun_offer_variant(out, idea, part->first, part->end, words.at);
        n++;
        sim_text_free(&words);
    }
}

/* ---- nodes ------------------------------------------------------------------------------- */

static bool is_checked_by_failed_line(const rerun_subject *x, const scenario_parsed_line *line)
{
    const scenario_part *own = scenario_find_part(line, SCENARIO_PART_REQUEST);
    const scenario_parsed_line *failed = rerun_line_of(x, x->step);
    for (uint32_t i = 0; own && i < failed->parts_n; i++)
        if (failed->parts[i].kind == SCENARIO_PART_REQUEST &&
            failed->parts[i].value == own->value)
            return true;
    return false;
}

/* A request that goes to a follower is as good as removed.  So it goes to the leader, unless
 * the failed line is about its answer, and for advice, asks for a redirect.  A candidate is
 * replaced only if it has not won. */
static void offer_other_nodes(rerun_candidates *out, size_t step, const scenario_part *part)
{
    const rerun_subject *x = out->subject;
    const rerun_idea idea = {RERUN_ASK_ANOTHER, rerun_line_of(x, step), 0};
    const sim_id asked = scenario_step_node(x->s, step, part->first);
    const sim_id leader = rerun_moment_at(x, step)->leader;
    const bool is_candidate = idea.about->head.role == SCENARIO_ROLE_ELECTION;
    if (!is_candidate && leader && leader != asked)
        rerun_offer_variant(out, idea, part->first, part->end, "leader");
    if (is_candidate ? step < x->step && (!asked || sim_has(x->unchanged.leaders, asked))
                     : !is_checked_by_failed_line(x, idea.about))
        return;
    const bool wants_redirect = rerun_find_word(rerun_line_of(x, x->step), "redirect");
    if (x->seeks_advice && !is_candidate && leader && !wants_redirect)
        return;
    offer_let_names(out, idea, part, "");
    const sim_config *config = scenario_config(x->s);
    for (uint32_t i = 0; i < config->nodes && i < NAMES_MAX; i++)
        rerun_offer_variant(out, idea, part->first, part->end, config->names[i]);
}

/* `await leader` holds at once while a leader that is cut off still leads. */
static void offer_exclusions(rerun_candidates *out, size_t step, const scenario_part *part)
{
    static const char lead[] = "other than ";
    const rerun_subject *x = out->subject;
    const rerun_idea idea = {RERUN_OTHER_THAN, rerun_line_of(x, step), 0};
    const sim_id leader = rerun_moment_at(x, step)->leader;
    if (idea.about->head.role == SCENARIO_ROLE_EXPECT || !leader)
        return;
    offer_let_names(out, idea, part, lead);
    sim_text words = sim_text_formatted("%s%s", lead, scenario_config(x->s)->names[leader - 1]);
    rerun_offer_variant(out, idea, part->first, part->end, words.at);
    sim_text_free(&words);
}

void rerun_list_other_nodes(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    for (size_t step = x->step + 1; step-- && rerun_moment_at(x, step);) {
        const scenario_parsed_line *line = rerun_line_of(x, step);
        for (uint32_t i = 0; i < line->parts_n; i++) {
            if (line->parts[i].kind == SCENARIO_PART_ASKED)
                offer_other_nodes(out, step, &line->parts[i]);
            else if (line->parts[i].kind == SCENARIO_PART_EXCLUSION)
                offer_exclusions(out, step, &line->parts[i]);
        }
    }
}

/* ---- optional parts ---------------------------------------------------------------------- */

static void offer_without_part(rerun_candidates *out, const scenario_parsed_line *line,
                               const scenario_part *part)
{
    if (scenario_same_place(line->place, out->subject->line) &&
        scenario_find_overlap(line, SCENARIO_PART_CONDITION, part))
        return;
    const scenario_span keyword = scenario_words(line, part->first, part->first + 1);
    rerun_idea idea = {RERUN_DROP_PART, line, sim_hash_bytes(0, keyword.at, keyword.len)};
    if (rerun_is_load(line)) /* where a client works is a fact of the world */
        idea.move = part->first == rerun_find_word(line, "to")   ? RERUN_MORE_SERVERS
                    : part->first == rerun_find_word(line, "at") ? RERUN_OTHER_WORLD
                                                                 : RERUN_CLIENT_TIMEOUT;
    rerun_offer_variant(out, idea, part->first, part->end, "");
}

void rerun_list_fewer_parts(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    for (size_t step = x->step + 1; step-- > rerun_first_step(x) && !rerun_is_full(out);) {
        const scenario_parsed_line *line = rerun_line_of(x, step);
        for (uint32_t i = 0; i < line->parts_n; i++)
            if (line->parts[i].kind == SCENARIO_PART_OPTIONAL)
                offer_without_part(out, line, &line->parts[i]);
    }
}

/* ---- amounts ----------------------------------------------------------------------------- */

uint64_t rerun_scale(uint64_t amount, int factor)
{
    if (factor > 0)
        return amount < UINT64_MAX / (uint64_t)factor ? amount * (uint64_t)factor : amount;
    const uint64_t divisor = (uint64_t)-factor;
    /* The unit that leaves two significant digits. */
    const uint64_t unit = trace_last_digit(amount / divisor, 2);
    return amount < divisor ? amount != 0 : amount / divisor / unit * unit;
}

/* Appends a count, a duration or a range of durations, scaled.  False: it is something else. */
static bool write_scaled(scenario_span word, int factor, sim_text *out)
{
    const char *dots = memmem(word.at, word.len, "..", 2);
    uint64_t amount;
    if (dots) {
        const size_t len = (size_t)(dots - word.at);
        const bool valid = write_scaled((scenario_span){word.at, len}, factor, out);
        sim_text_put(out, "..");
        return valid &&
               write_scaled((scenario_span){dots + 2, word.len - len - 2}, factor, out);
    }
    if (sim_parse_u64(word.at, word.len, &amount))
        sim_text_u64(out, rerun_scale(amount, factor));
    else if (sim_parse_us(word.at, word.len, &amount))
        sim_text_us(out, rerun_scale(amount, factor));
    else
        return false;
    return true;
}

void rerun_offer_scaled(rerun_candidates *out, rerun_idea idea, const scenario_part *part,
                        bool may_grow)
{
    static const int factors[] = {-3, 3, -10, 10};
    sim_text word = {0};
    for (size_t i = 0; i < sizeof factors / sizeof *factors; i++) {
        sim_text_clear(&word);
        idea.detail = 2 * (uint64_t)part->value + (factors[i] > 0);
        if ((factors[i] < 0 || may_grow) &&
            write_scaled(scenario_words(idea.about, part->first, part->end), factors[i], &word))
            rerun_offer_variant(out, idea, part->first, part->end, word.at);
    }
    sim_text_free(&word);
}

/* The duration of a checked wait is a part of its demand.  Longer waits are in other lists.
 *
 * Any bound on a measure holds if the run ends early enough, or if the load writes too rarely.
 * So for such a bound, only a fault's duration may change, or a wait before its repair. */
void rerun_list_durations(rerun_candidates *out)
{
    const rerun_subject *x = out->subject;
    const bool is_bound = x->bound.is_bound;
    bool repair_follows = false;
    for (size_t step = x->step; step-- > rerun_first_step(x) && !rerun_is_full(out);) {
        const scenario_parsed_line *line = rerun_line_of(x, step);
        const scenario_part *part = scenario_find_part(line, SCENARIO_PART_DURATION);
        const scenario_role role = line->head.role;
        repair_follows |= role == SCENARIO_ROLE_REPAIR;
        const bool times_a_fault =
            role == SCENARIO_ROLE_FAULT || (role == SCENARIO_ROLE_WAIT && repair_follows);
        if (part && role != SCENARIO_ROLE_CHECKED_WAIT && (!is_bound || times_a_fault))
            rerun_offer_scaled(out, (rerun_idea){RERUN_OTHER_DURATION, line, 0}, part,
                               role != SCENARIO_ROLE_WAIT);
    }
}
