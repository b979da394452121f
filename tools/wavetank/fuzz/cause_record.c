/* cause_record.c - see cause_record.h. */
#include "tools/wavetank/fuzz/cause_record.h"
#include "scenarios/search/blockers.h"
#include "scenarios/search/crash_cause.h"
#include "sim/base/former_wording.h"
#include "sim/base/word_matching.h"
#include "sim/checker/rules.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char opening[] = "Cause for --known";
static const char rules_opening[] = "Further rules for --known:";
static const char guilty_opening[] = "Rule for --known:";
static const char grade_opening[] = "Grade for --known:";
static const char while_passing[] = " while this passes";
static const char site_opening[] = " [in ";
static const char site_middle[] = ", input ";

void cause_record_write(const char *cause, const search_crash_site *site, sim_text *out)
{
    sim_text_format(out, "# %s: %s", opening, cause);
    if (site->has_place)
        sim_text_format(out, "%s%s%s%" PRIu64 "]", site_opening,
                        *site->function ? site->function : "?", site_middle, site->inputs);
}

/* Cuts " [in FUNCTION, input N]" off the end of the line, if it has that. */
static void take_site(char *line, search_crash_site *site)
{
    char *start = strstr(line, site_opening);
    const char *function = start ? start + strlen(site_opening) : NULL;
    const char *middle = function ? strstr(function, site_middle) : NULL;
    if (!middle)
        return;
    char *end;
    const uint64_t inputs = strtoull(middle + strlen(site_middle), &end, 10);
    if (strcmp(end, "]") != 0)
        return;
    *site = (search_crash_site){.has_place = true, .inputs = inputs};
    if (*function != '?')
        (void)snprintf(site->function, sizeof site->function, "%.*s", (int)(middle - function),
                       function);
    *start = '\0';
}

/* Moves *at from the beginning of a line behind `words`, if its comment begins with them. */
static bool skip_comment_opening(const char **at, const char *words)
{
    *at += strspn(*at, " \t");
    if (!sim_skip(at, "#"))
        return false;
    *at += strspn(*at, " \t");
    return sim_skip(at, words);
}

/* `at` is the beginning of a line. */
static bool read_line(const char *at, cause_record *out)
{
    if (!skip_comment_opening(&at, opening))
        return false;
    *out = (cause_record){.while_passing = sim_skip(&at, while_passing)};
    if (!sim_skip(&at, ":"))
        return false;
    at += strspn(at, " \t");
    size_t len = strcspn(at, "\n");
    while (len && strchr(" \t", at[len - 1]))
        len--;
    char line[2 * SEARCH_CAUSE_BYTES];
    (void)snprintf(line, sizeof line, "%.*s", (int)len, at);
    take_site(line, &out->site);
    (void)snprintf(out->cause, sizeof out->cause, "%.*s", SEARCH_CAUSE_BYTES - 1, line);
    return len > 0;
}

bool cause_record_next(const char **text, cause_record *out)
{
    while (**text) {
        const char *line = *text;
        *text += strcspn(*text, "\n");
        *text += **text == '\n';
        if (read_line(line, out))
            return true;
    }
    return false;
}

void cause_record_put_rules(uint64_t rules, sim_text *out)
{
    for (; rules; rules &= rules - 1)
        sim_text_format(out, "%s%s", search_rule_name(rules), rules & (rules - 1) ? " " : "");
}

uint64_t cause_record_parse_rules(const char *names)
{
    uint64_t rules = 0;
    while (*names && *names != '\n') {
        char name[SEARCH_CAUSE_BYTES];
        const size_t len = strcspn(names, " \t,\n");
        (void)snprintf(name, sizeof name, "%.*s", (int)len, names);
        rules |= search_rule_bit(name);
        names += len ? len : 1;
    }
    return rules;
}

void cause_record_write_rules(uint64_t rules, sim_text *out)
{
    if (!rules)
        return;
    sim_text_format(out, "# %s ", rules_opening);
    cause_record_put_rules(rules, out);
    sim_text_char(out, '\n');
}

void cause_record_write_guilty_rule(const char *name, sim_text *out)
{
    if (*name)
        sim_text_format(out, "# %s %s\n", guilty_opening, name);
}

/* Returns what follows `words` in the next comment that begins with them, or NULL. */
static const char *next_comment(const char *text, const char *words)
{
    for (; *text; text += *text == '\n') {
        if (skip_comment_opening(&text, words))
            return text + strspn(text, " \t");
        text += strcspn(text, "\n");
    }
    return NULL;
}

uint64_t cause_record_read_guilty_rule(const char *text)
{
    const char *name = next_comment(text, guilty_opening);
    return name ? cause_record_parse_rules(name) : 0;
}

uint64_t cause_record_read_named_rules(const char *text)
{
    const char *guilty = next_comment(text, guilty_opening);
    uint64_t rules = guilty ? cause_record_parse_rules(guilty) : 0;
    while ((text = next_comment(text, rules_opening)))
        rules |= cause_record_parse_rules(text);
    return rules;
}

uint64_t cause_record_read_rules(const char *text)
{
    return cause_record_read_named_rules(text) |
           (next_comment(text, guilty_opening) ? 0 : search_thesis_rules());
}

void cause_record_write_grade(search_grade grade, sim_text *out)
{
    if (grade && grade < GRADE_OUTAGE)
        sim_text_format(out, "# %s %s\n", grade_opening, search_grades[grade].name);
}

search_grade cause_record_read_grade(const char *text)
{
    text = next_comment(text, grade_opening);
    search_grade grade = text ? GRADE_OUTAGE : GRADE_NONE;
    while (grade > GRADE_TRANSIENT && !sim_skip(&text, search_grades[grade].name))
        grade--;
    return grade;
}

static bool is_cause_or_symptom(const char *recorded, const char *cause)
{
    const char *rest = sim_wording_after(cause, recorded);
    return rest && (!rest[strspn(rest, " ")] || sim_skip(&rest, SEARCH_STEP_SEPARATOR));
}

/* Up to 0.5.0, a step-down could be recorded with a reason that it did not have. */
static bool has_corrected_step(const char *recorded, const char *cause)
{
    if (*recorded != *cause)
        return false;
    const char *then = strstr(recorded, SEARCH_STEP_SEPARATOR);
    const size_t len = then ? (size_t)(then - recorded) : 0;
    if (!then || strncmp(recorded, cause, len) != 0)
        return false;
    if (strcmp(cause + len, SEARCH_STEP_SEPARATOR
               "the leader steps down, but not because of a higher term") == 0)
        return true;
    return is_cause_or_symptom(
               then, SEARCH_STEP_SEPARATOR
               "the leader steps down although no other node has begun a term") &&
           strcmp(cause + len, SEARCH_STEP_SEPARATOR
                  "the leader steps down while another node has a higher term") == 0;
}

/* Up to 0.5.0, adapters asserted what are now rules of the simulator. */
static bool was_assertion(const char *recorded, const char *cause)
{
    static const struct {
        const char *name;
        check_rule rule;
    } moved[] = {
        {"a leader has the votes of a majority of each set of voters",
         RULE_leads_without_majority},
        {"only the winner of a term's election sends requests as its leader",
         RULE_leads_without_majority},
        {"a leader's request names no entry of a later term", RULE_sends_later_entry},
    };
    if (!sim_skip(&recorded, "assertion: does not hold: "))
        return false;
    for (size_t i = 0; i < sizeof moved / sizeof *moved; i++)
        if (strcmp(recorded, moved[i].name) == 0 &&
            strstr(cause, check_rules[moved[i].rule].cause))
            return true;
    return false;
}

/* Up to 0.15.0, this was a failure of the engine. */
static bool was_refused_request(const char *recorded, const char *cause)
{
    return sim_starts_with(cause, "Log Matching") &&
           strstr(cause, check_rules[RULE_request_shows_the_log].cause) &&
           strstr(recorded, " with prev which puts the entry at but that entry is");
}

bool cause_record_has(const cause_record *record, const char *cause)
{
    const char *recorded = record->cause;
    if (is_cause_or_symptom(recorded, cause) || has_corrected_step(recorded, cause) ||
        was_assertion(recorded, cause) || was_refused_request(recorded, cause))
        return true;
    /* For a lab, 0.4.0 has recorded "deadlock: deadlock GetState never returns". */
    const char *rest = sim_wording_after(cause, "deadlock: ");
    return rest && sim_skip(&recorded, "deadlock: deadlock ") &&
           is_cause_or_symptom(recorded, rest);
}

bool cause_record_is_split(const cause_record *record, const search_verdict *failure)
{
    if (strstr(record->cause, " but has had no storage error since its start"))
        return strstr(failure->cause, " halts without a storage error ") != NULL;
    if (!*failure->former_cause)
        return false;
    /* Without a voter, a wait for equal members could once end late.  Now it never does. */
    if (strstr(failure->cause, search_no_voter.cause) &&
        sim_starts_with(record->cause, "slow recovery: ") &&
        sim_equals(strchr(record->cause, ':'), strchr(failure->former_cause, ':')))
        return true;
    /* The handler may have moved.  But a record that also resembles the present cause may be
     * that of another bug in the same file. */
    return cause_record_has(record, failure->former_cause) ||
           (search_differ_only_in_line(record->cause, failure->former_cause) &&
            !search_differ_only_in_line(record->cause, failure->cause));
}

/* An edit of the library moves a crash to another line, but a second crash in the same function
 * can have the same message, such as "index out of range".  The file tells them apart: as long
 * as the recorded bug exists, another one can only show by ending the run earlier. */
bool cause_record_matches(const cause_record *record, const search_verdict *failure)
{
    if (cause_record_is_split(record, failure))
        return true;
    if (!search_functions_agree(&record->site, &failure->site))
        return false;
    return cause_record_has(record, failure->cause) ||
           (search_differ_only_in_line(record->cause, failure->cause) &&
            failure->site.inputs >= record->site.inputs);
}

bool cause_is_difference(const char *cause)
{
    return sim_starts_with(cause, "difference") ||
           sim_starts_with(cause, SEARCH_NOT_REPEATABLE);
}
