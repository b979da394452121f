/* log_steps.c - turns the steps of a rule that has matched into facts.
 *
 * A step names a kind of fact, and fills its fields from the pattern's groups. For the line
 * "voting for n2 in term 5", the step `grants peer=$peer term=$term` gives a FACT_GRANTS with
 * the label "n2" and the term 5. docs/reference/log_formats.md lists the kinds and fields. */
#include "sim/options.h"
#include "traces/import/log_matcher.h"

#include <inttypes.h>

/* ---- the values of fields ---- */

/* Notes whether a cut or a missing newline may have damaged this group of the line. */
static void note_place_of_value(log_matcher *m, log_span group)
{
    const char *const end = group.at + group.len;
    const char *const line_end = m->line.text.at + m->line.text.len;
    m->value_begins_line |= group.at == m->line.text.at;
    m->value_ends_line |= end == line_end;
    m->value_is_key |= m->line.is_json && group.len &&
                       (memchr(group.at, '=', group.len) || (end < line_end && *end == '='));
    /* In "term 52025-03-01", the group ends with a year, and "-03-" follows. */
    m->value_runs_into_date |=
        group.len >= 4 && line_end - end > 3 && (*end == '-' || *end == '/') && end[3] == *end;
}

/* Adds the group that `s` names to the value, with its :hex, +1 or -1. Returns the text after
 * that. */
static const char *add_group(log_matcher *m, const char *s)
{
    char name[LOG_GROUP_NAME_BYTES];
    s += log_group_name(s, name);
    const bool is_of_each = m->each && log_pattern_has_group(m->each, name);
    const log_span group = log_pattern_group(is_of_each ? m->each : m->match, name);
    const bool hex = strncmp(s, ":hex", 4) == 0;
    const bool adds = (*s == '+' || *s == '-') && s[1] == '1';
    note_place_of_value(m, group);
    if (!hex && !adds) {
        sim_text_add(&m->value, group.at, group.len);
        return s;
    }
    uint64_t number;
    if (group.len && sim_parse_u64(group.at, group.len, &number)) {
        if (hex)
            sim_text_format(&m->value, "%" PRIx64, number);
        else
            sim_text_u64(&m->value, *s == '+' ? number + 1 : number - 1);
    }
    return s + (hex ? strlen(":hex") : strlen("+1"));
}

/* Sets the matcher's value to the field's text with its $groups replaced, and returns it. */
static log_span fill_field(log_matcher *m, const log_step *step, int field)
{
    const bool is_sentence = field == FIELD_WHY || field == FIELD_TEXT;
    char name[LOG_GROUP_NAME_BYTES];
    sim_text_clear(&m->value);
    m->value_begins_line = m->value_ends_line = m->value_runs_into_date = m->value_is_key =
        false;
    for (const char *s = step->fields[field]; s && *s;) {
        if (*s != '$' || !log_group_name(s + 1, name)) {
            sim_text_char(&m->value, *s++);
        } else if (is_sentence && step->fields[FIELD_PEER] && strcmp(name, "peer") == 0) {
            sim_text_char(&m->value, LOG_PEER_MARK);
            s += strlen("$peer");
        } else {
            s = add_group(m, s + 1);
        }
    }
    return (log_span){trace_or_empty(m->value.at), m->value.len};
}

/* Returns the field's label, and notes in the fact whether it ends the line, or as the
 * `server`, begins it. Returns 0 for a word that names no particular server. */
static uint32_t read_label(log_import *import, const log_step *step, int field, log_fact *fact)
{
    static const char *const wildcards[] = {"0.0.0.0:", "[::]:", ":"};
    const log_words *none = &import->options.formats[fact->format]->none;
    const log_span word = fill_field(import->matcher, step, field);
    if (!word.len || word.len > QUOTE_BYTES_MAX || import->matcher->value_is_key)
        return 0;
    for (uint32_t i = 0; i < none->n; i++)
        if (strcmp(word.at, none->at[i]) == 0)
            return 0;
    for (size_t i = 0; i < sizeof wildcards / sizeof *wildcards; i++)
        if (sim_starts_with(word.at, wildcards[i]))
            return 0;
    fact->server_begins_line |= field == FIELD_SERVER && import->matcher->value_begins_line;
    fact->label_ends_line |= import->matcher->value_ends_line;
    const log_mention mention = {import->result.files_n - 1,
                                 sim_key_number(&import->labels, word.at, word.len)};
    sim_key_number(&import->mentions, &mention, sizeof mention);
    return mention.label;
}

/* ---- facts ---- */

/* A `self` or `alias` step says that its ID, name and address are one server. Links these
 * labels. False: the step has no usable one. */
static bool keep_identity(log_import *import, const log_step *step, log_fact fact)
{
    static const int fields[] = {
        [LABEL_ID] = FIELD_ID, [LABEL_NAME] = FIELD_NAME, [LABEL_IP] = FIELD_ADDRESS};
    uint32_t first = fact.kind == FACT_SELF ? fact.server : 0;
    for (int sort = LABEL_ID; sort <= LABEL_IP; sort++) {
        const uint32_t label = read_label(import, step, fields[sort], &fact);
        const bool may_be_cut =
            import->matcher->value_ends_line && log_current_file(import)->unterminated;
        if (!label || may_be_cut)
            continue;
        import->labels.at[label].value |= 1U << sort;
        if (first)
            sim_key_number(&import->links,
                           &(log_link){fact.format, first, label, import->result.files_n - 1},
                           sizeof(log_link));
        else
            first = label;
        fact.server = label;
        if (fact.kind == FACT_SELF)
            log_keep_fact(import, fact);
    }
    return first != 0;
}

/* Whether the step has the field, and it is not empty. The matcher's value is then its text. */
static bool is_set(log_matcher *m, const log_step *step, int field)
{
    return step->fields[field] && fill_field(m, step, field).len;
}

/* 0 if the step has no such field, or its value is no number. */
static uint64_t number_of(log_matcher *m, const log_step *step)
{
    if (step->fields[FIELD_FOR])
        return log_duration_us(fill_field(m, step, FIELD_FOR));
    int field = FIELD_LOG_END;
    if (step->kind == FACT_QUORUM)
        field = FIELD_VOTES;
    else if (step->kind == FACT_GRANTED_BY)
        field = FIELD_TALLY;
    uint64_t number = 0;
    if (!is_set(m, step, field) || !sim_parse_u64(m->value.at, m->value.len, &number))
        return 0;
    return field == FIELD_VOTES && number > SIM_NODES_MAX ? 0 : number;
}

/* False: the step gives no event for this line. */
static bool state_fact(log_import *import, const log_step *step, uint8_t format)
{
    log_matcher *m = import->matcher;
    log_fact fact = {.kind = step->kind, .format = format, .text = ""};
    if ((step->fields[FIELD_IF] && !is_set(m, step, FIELD_IF)) || is_set(m, step, FIELD_UNLESS))
        return false;
    fact.server = read_label(import, step, FIELD_SERVER, &fact);
    if (fact.kind == FACT_SELF || fact.kind == FACT_ALIAS)
        return keep_identity(import, step, fact);
    fact.peer = read_label(import, step, FIELD_PEER, &fact);
    fact.pre = is_set(m, step, FIELD_PRE);
    fact.lasts = is_set(m, step, FIELD_LASTS);
    fact.already = is_set(m, step, FIELD_ALREADY);
    fact.asks_all = is_set(m, step, FIELD_ALL);
    fact.number = number_of(m, step);
    const log_span term = fill_field(m, step, FIELD_TERM);
    if (m->value_runs_into_date)
        return false;
    fact.has_term =
        term.len && sim_parse_u64(term.at, term.len, &fact.term) && fact.term < INT64_MAX;
    if (!fact.has_term)
        fact.term = 0;
    fact.term_ends_line = m->value_ends_line;
    uint32_t present = (fact.peer ? 1U << FIELD_PEER : 0) |
                       (fact.has_term ? 1U << FIELD_TERM : 0) |
                       (fact.number ? 1U << FIELD_VOTES : 0);
    static const int text_fields[] = {FIELD_WHY, FIELD_TEXT, FIELD_TYPE,
                                      FIELD_ID,  FIELD_NAME, FIELD_ADDRESS};
    for (size_t i = 0; i < sizeof text_fields / sizeof *text_fields; i++) {
        const int field = text_fields[i];
        if (is_set(m, step, field)) {
            fact.text = log_shortened(import, (log_span){m->value.at, m->value.len});
            present |= 1U << field;
        }
    }
    if (step->required & ~present)
        return false;
    log_consider_fact(m, &fact);
    if (fact.kind == FACT_CHANGES_MEMBERS || fact.kind == FACT_HARMLESS)
        return false; /* these only say what the line is about */
    log_keep_fact(import, fact);
    return true;
}

bool log_run_steps(log_import *import, const log_step *step, uint8_t format)
{
    bool used = false;
    for (; step && !step->each; step = step->next) {
        if (import->facts.n > LOG_FACTS_MAX)
            break; /* the import is refused after this line */
        used |= state_fact(import, step, format);
    }
    return used;
}
