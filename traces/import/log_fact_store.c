/* log_fact_store.c - gives each fact of the current line its time and its place in the input,
 * and adds it to the import's facts.
 *
 * A server may log the same complaint many times a second. While it logs nothing else, only the
 * first complaint stays, and the last repeat in every ten seconds. */
#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/import/log_matcher.h"

enum { REPEAT_US = 10000000 };

/* Whether the line is at least a second older than the part's latest one, as where two files
 * were concatenated. A stamp with more of the date than that line's cannot be compared. */
static bool jumps_back(const log_part *part, log_stamp stamp)
{
    return stamp.form <= part->latest.form &&
           log_stamp_near(stamp, part->latest.us) <= part->latest.us - LOG_SECOND;
}

/* A server may name itself in a banner without stamps. That belongs to the process that starts
 * below it. */
static void move_banner(log_import *import, uint32_t old_part, uint32_t new_part)
{
    for (size_t i = import->facts.n; i--;) {
        log_fact *fact = &import->facts.at[i];
        if (fact->part != old_part || fact->kind != FACT_SELF || fact->stamp.form)
            break;
        fact->part = new_part;
    }
}

uint32_t log_enter_part(log_import *import, log_stamp stamp, bool starts)
{
    log_matcher *m = import->matcher;
    const log_line *line = &m->line;
    log_part part = {.file = import->result.files_n - 1,
                     .host = line->host.len ? log_shortened(import, line->host) : m->heading,
                     .program = log_shortened(import, line->program),
                     .process = log_shortened(import, line->process)};
    /* Equal texts are one pointer (log_text), so a pointer can serve as a key. */
    const uint64_t key[] = {part.file, m->cluster, *part.host ? (uintptr_t)part.host : 0,
                            (uintptr_t)part.program};
    part.stream = sim_key_number(&import->streams, key, sizeof key);
    uint32_t *number = sim_key_value(&m->parts, part.stream, (uintptr_t)part.process, 0);
    const log_part *current = *number ? &import->parts[*number] : NULL;
    const bool goes_back = current && jumps_back(current, stamp);
    import->files[part.file].goes_back |= goes_back && stamp.form;
    if (!current || (starts && current->stopped) || goes_back) {
        import->parts_n++;
        move_banner(import, *number, import->parts_n);
        *number = import->parts_n;
        import->parts = sim_grow(import->parts, &import->parts_capacity, *number + 1,
                                 sizeof *import->parts);
        import->parts[*number] = part;
    }
    if (stamp.form)
        import->parts[*number].latest = stamp;
    return *number;
}

/* The kinds that describe a lasting state or a complaint, so that a repeat adds little. */
static bool may_be_repeat(uint8_t kind)
{
    return kind == FACT_TERM || kind == FACT_LEADING || kind == FACT_SEES_LEADER ||
           kind == FACT_LOST_LEADER || kind == FACT_UNREACHABLE || kind == FACT_SLOW_DISK ||
           kind == FACT_NOT_MEMBER || kind == FACT_PROBLEM || kind == FACT_SELF ||
           kind == FACT_CLUSTER || kind == FACT_TROUBLE || kind == FACT_CANNOT_CAMPAIGN;
}

/* The entry of the matcher's `repeats` for the latest fact that this one may repeat. */
static uint32_t *latest_alike(log_matcher *m, const log_fact *fact)
{
    const uint8_t kind = fact->kind;
    const bool text_matters =
        kind == FACT_PROBLEM || kind == FACT_TROUBLE || kind == FACT_CLUSTER;
    /* A line without a duration replaces none with one. */
    const uint64_t detail = text_matters ? (uintptr_t)fact->text : fact->number != 0;
    return sim_key_value(&m->repeats,
                         (uint64_t)fact->part << 16 | (uint64_t)fact->format << 8 | kind,
                         (uint64_t)fact->server << 32 | fact->peer, detail);
}

/* Appends the fact, or overwrites its previous repeat from the same span of REPEAT_US. */
static void store(log_import *import, log_fact fact)
{
    log_part *part = &import->parts[fact.part];
    if (may_be_repeat(fact.kind)) {
        uint32_t *latest = latest_alike(import->matcher, &fact);
        log_fact *old = *latest ? &import->facts.at[*latest - 1] : NULL;
        fact.is_repeat = old && old->order > part->changed && old->term == fact.term &&
                         old->group == fact.group && old->lasts == fact.lasts;
        if (fact.is_repeat && old->is_repeat &&
            old->stamp.us / REPEAT_US == fact.stamp.us / REPEAT_US) {
            fact.replaced = (uint16_t)sim_min(old->replaced + 1U, UINT16_MAX);
            *old = fact;
            return;
        }
        *latest = (uint32_t)import->facts.n + 1;
    } else {
        part->changed = fact.order;
        part->stopped |= fact.kind == FACT_STOP;
    }
    SIM_APPEND(import->facts.at, import->facts.n, import->facts_capacity, fact);
}

static uint32_t group_of_line(log_import *import, uint8_t format)
{
    log_matcher *m = import->matcher;
    const log_rule *rule = import->options.formats[format]->group;
    if (rule && !m->has_group &&
        log_pattern_match(rule->pattern, m->line.text, 0) == LOG_MATCH) {
        const log_span name = log_pattern_group(rule->pattern, "group");
        if (name.len && name.len <= QUOTE_BYTES_MAX)
            m->group = sim_key_number(&import->groups, name.at, name.len);
    }
    m->has_group = true;
    return m->group;
}

/* No built-in pattern captures a time. */
log_stamp log_stamp_of_line(log_import *import, uint8_t format, const log_pattern *match)
{
    log_matcher *m = import->matcher;
    if (m->has_stamp)
        return m->stamp;
    const bool built_in = import->options.formats[format]->built_in;
    m->stamp = log_line_stamp(&m->line, built_in ? NULL : match, &m->message);
    /* A user's format may be that of a simulator, whose clock stands still for many steps. */
    log_stamp stamp = m->stamp;
    stamp.whole_seconds |= !built_in;
    m->is_echo = log_is_echo(&m->echoes, &m->line, stamp,
                             sim_hash_mix(m->cluster, (uintptr_t)m->heading));
    m->has_stamp = true;
    return m->stamp;
}

void log_keep_fact(log_import *import, log_fact fact)
{
    log_matcher *m = import->matcher;
    if (fact.kind == FACT_NEW_CLUSTER)
        m->cluster = ++import->clusters_n;
    if (!m->common.part) {
        m->common.stamp = log_stamp_of_line(import, fact.format, m->match);
        if (m->is_echo)
            return;
        m->common.quote = log_shortened(import, m->message);
        m->common.part = log_enter_part(import, m->common.stamp, fact.kind == FACT_START);
        import->files[import->result.files_n - 1].has_json |= m->line.is_json;
    }
    fact.stamp = m->common.stamp;
    fact.quote = m->common.quote;
    fact.part = m->common.part;
    fact.line = log_current_file(import)->lines;
    fact.cut_line = log_current_file(import)->cut_line;
    fact.cluster = m->cluster;
    fact.group = group_of_line(import, fact.format);
    fact.order = ++m->order;
    m->formats[fact.format].raft_facts += log_is_about_raft(&fact);
    m->has_raft_facts |= log_is_about_raft(&fact);
    store(import, fact);
}
