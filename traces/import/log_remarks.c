/* log_remarks.c - counts similar warnings and errors, so that the report quotes each once.
 *
 * The shape of a line is a hash that similar lines share (see log_reading.c). Lines are of one
 * kind if they have the same shape, level, subject, server, peer and origin. A run is the lines
 * of one kind up to a pause of more than a minute:
 *
 *     10:00:01 dial 10.0.0.2 failed     begins a run
 *     10:00:02 dial 10.0.0.2 failed     is counted in it
 *     10:05:00 dial 10.0.0.2 failed     begins another run of the same kind
 *
 * When servers and clocks are known, the result's remarks are made from the runs. */
#include "traces/import/log_remarks.h"

#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/import/log_level.h"

#include <assert.h>
#include <stdlib.h>
#include <strings.h>

#define PAUSE_US     LOG_MINUTE        /* ends a run */
#define ZONE_STEP_US (15 * LOG_MINUTE) /* every time zone's offset is a multiple of it */
enum {
    SHAPE_WORDS_MAX = 24,
    KINDS_MAX = 400,     /* of each format and level; further lines are only counted */
    PROCESSES_MAX = 200, /* kinds, after which a server in a crash loop adds no more */
    RUNS_OF_KIND_MAX = 64,
    RUNS_MAX = 4096, /* after either of these limits, a pause no longer ends a run */
};

/* ---- reading ---- */

uint64_t log_shape_of(log_span text)
{
    const size_t len = text.len;
    uint64_t shape = 0;
    /* A word is a series of bytes from 'A' on, which leaves out digits and most punctuation. */
    for (size_t i = 0, words = 0; i < len && words < SHAPE_WORDS_MAX; i++) {
        if ((uint8_t)text.at[i] < 'A')
            continue;
        const size_t start = i;
        uint64_t word = 0;
        for (; i < len && (uint8_t)text.at[i] >= 'A'; i++)
            word = 33 * word + (uint8_t)text.at[i];
        const bool touches_digit = (start && log_is_digit(text.at[start - 1])) ||
                                   (i < len && log_is_digit(text.at[i]));
        if (!touches_digit) {
            shape = sim_hash_mix(shape, word);
            words++;
        }
    }
    return shape;
}

bool log_mentions_raft(log_span text)
{
    for (size_t i = 0; i + 4 <= text.len; i++) {
        if ((text.at[i] | 0x20) != 'r' || strncasecmp(text.at + i, "raft", 4) != 0)
            continue;
        /* "craft", "draft" and "graft" are other words, but "etcdRaft" is not. */
        const bool is_other_word = i && text.at[i] == 'r' && strchr("cdgCDG", text.at[i - 1]);
        if (!is_other_word)
            return true;
    }
    return false;
}

/* Whether --since or --until may lie between two lines, which then belong to separate runs.
 * The zone and the date of a bound are known only after all lines have been read. But whatever
 * they are, the bound lies at one of the times that differ from it by whole steps. */
static bool may_cross(int64_t bound_us, int64_t one_us, int64_t other_us)
{
    const int64_t origin_us = bound_us % ZONE_STEP_US - ZONE_STEP_US;
    return (one_us - origin_us) / ZONE_STEP_US != (other_us - origin_us) / ZONE_STEP_US;
}

static bool may_cross_period(const log_options *options, int64_t one_us, int64_t other_us)
{
    const int64_t after_period_us = options->until.us + 1; /* --until is inclusive */
    return (options->since.form && may_cross(options->since.us, one_us, other_us)) ||
           (options->until.form && may_cross(after_period_us, one_us, other_us));
}

/* Counts the line in the run. False: it must begin another one instead. Files may have the
 * newest line first, so a run may go back in time. */
static bool continue_run(const log_import *import, log_run *run, const log_fact *line)
{
    const int64_t us = line->stamp.us, first_us = run->first.stamp.us, last_us = run->last.us;
    if (line->stamp.form && run->first.stamp.form) {
        const bool pauses = llabs(us - last_us) > PAUSE_US;
        /* Joined files repeat lines. log_list_remarks() recognizes the second run as a copy. */
        const bool returns = first_us < last_us ? us >= first_us && us <= last_us - LOG_SECOND
                                                : us <= first_us && us >= last_us + LOG_SECOND;
        const bool has_room = run->earlier_n < RUNS_OF_KIND_MAX && import->runs_n < RUNS_MAX;
        if (((pauses || returns) && has_room) ||
            may_cross_period(&import->options, last_us, us))
            return false;
        run->has_pauses |= pauses;
        run->last = line->stamp;
    }
    run->last_line = line->line;
    run->count++;
    return true;
}

log_run *log_count_line(log_import *import, const log_counted_line *line)
{
    const log_fact *fact = line->fact;
    assert(line->level && fact->format < LOG_FORMATS_MAX);
    uint32_t *kinds_n = &import->kinds_n[fact->format][line->level];
    const uint64_t level_and_format = (uint64_t)line->level << 8 | fact->format;
    const uint64_t servers = (uint64_t)fact->server << 32 | fact->peer;
    const uint64_t shape =
        sim_hash_mix(sim_hash_mix(line->shape, level_and_format), line->subject);
    const uint64_t process = *kinds_n < PROCESSES_MAX ? line->process : 0;
    const uint64_t kind[] = {shape, servers, line->stream ^ process};
    /* Beyond the limit, all new kinds of this level and format are counted as one. */
    const bool is_surplus =
        *kinds_n >= KINDS_MAX && !sim_key_find(&import->kinds, kind, sizeof kind);
    uint32_t *latest = is_surplus ? sim_key_value(&import->kinds, level_and_format, 0, 0)
                                  : sim_key_value(&import->kinds, kind[0], kind[1], kind[2]);
    uint32_t earlier_n = 0;
    if (*latest) {
        log_run *run = &import->runs[*latest - 1];
        if (continue_run(import, run, fact))
            return NULL;
        earlier_n = run->earlier_n + 1;
    } else {
        (*kinds_n)++;
    }
    SIM_APPEND(import->runs, import->runs_n, import->runs_capacity,
               (log_run){.first = *fact,
                         .last = fact->stamp,
                         .last_line = fact->line,
                         .count = 1,
                         .shape = is_surplus ? level_and_format : shape,
                         .earlier_n = earlier_n,
                         .level = line->level,
                         .subject = is_surplus ? LOG_ABOUT_ANYTHING : line->subject});
    *latest = (uint32_t)import->runs_n;
    return &import->runs[*latest - 1];
}

void log_keep_runs_of_format(log_import *import)
{
    size_t kept = 0;
    for (size_t i = 0; i < import->runs_n; i++)
        if (import->runs[i].first.format == import->format)
            import->runs[kept++] = import->runs[i];
    import->runs_n = kept;
    sim_key_table_free(&import->kinds);
}

/* ---- the result ---- */

typedef struct classifier {
    log_import *import;
    log_pattern *ordinary, *refusal, *disk;
} classifier;

/* What a connection to a server that is down, cut off or slow ends with. Any other error, such
 * as an expired certificate, says more than a diagnosis about that server does. */
static const char ordinary_errors[] =
    "(?i)^$|refused|time.?out|timed out|deadline|EOF|end of file|reset|broken pipe|closed|"
    "unreachable|no route|is down|not be established|unanswered|cancel|shutdown|stopped|"
    "failed to find local node" /* as a server of etcd shuts down */;
/* The same for a refused vote, where a candidate that is no member is the unusual case. */
static const char ordinary_refusals[] = "^$|leader|\\blog\\b|voted|term";
static const char disk_errors[] = "(?i)no space left|input/output error|\\bI/?O "
                                  "error|read-only file|disk (?:quota|full|error)|"
                                  "write to its disk|(?:space (?:for its database|exceeded))|"
                                  "(?:fail|cannot|unable|error).{0,20}\\bf?(?:data)?sync\\b|"
                                  "\\bf(?:data)?sync.{0,20}(?:fail|error)";

static bool matches(log_pattern *pattern, const char *text)
{
    return log_pattern_match(pattern, (log_span){text, strlen(text)}, 0) == LOG_MATCH;
}

/* Sets what the remark suggests, and makes it a problem if its error is an unusual one. */
static void classify(const classifier *c, const log_fact *first, log_remark *r)
{
    const bool is_obstacle =
        r->subject == LOG_ABOUT_PROBLEM || r->subject == LOG_ABOUT_CONNECTION;
    const log_rule *topic =
        is_obstacle ? log_format_topic(c->import->result.format, r->text, r->quote) : NULL;
    r->sign = topic ? topic->suggests : SIM_SIGN_NOTHING;
    if (first->kind == FACT_SLOW_DISK)
        r->sign = SIM_SIGN_STALL;
    if (r->subject == LOG_ABOUT_CONNECTION && !matches(c->ordinary, r->text))
        r->subject = LOG_ABOUT_PROBLEM;
    if (r->subject == LOG_ABOUT_ELECTION &&
        (first->kind == FACT_REFUSES || first->kind == FACT_IGNORES) &&
        !matches(c->refusal, r->text))
        r->subject = LOG_ABOUT_PROBLEM;
    /* A failed connection may pass on the error of the other server's disk. */
    r->is_disk_error = r->level >= LOG_LEVEL_WARNING && first->kind != FACT_UNREACHABLE &&
                       (matches(c->disk, r->quote) || matches(c->disk, r->text));
}

static log_remark remark_of(const classifier *c, const log_run *run)
{
    const log_fact *first = &run->first;
    const char *file = log_file_of(c->import, first)->name;
    const bool is_dated = first->stamp.form && c->import->stamp_form;
    const log_cited_line one = {file, first->line, is_dated ? first->stamp.us : 0};
    const log_cited_line other = {file, run->last_line, is_dated ? run->last.us : 0};
    const bool is_reversed = other.wall_us < one.wall_us;
    log_remark r = {.first = is_reversed ? other : one,
                    .last = is_reversed ? one : other,
                    .count = run->count,
                    .shape = run->shape,
                    .quote = first->quote,
                    .text = first->text,
                    .group = run->group,
                    .writer = first->server ? c->import->result.servers[first->server].name
                                            : run->writer,
                    .server = (sim_id)first->server,
                    .peer = (sim_id)first->peer,
                    .level = run->level,
                    .subject = run->subject,
                    .has_pauses = run->has_pauses};
    classify(c, first, &r);
    return r;
}

static int compare_kinds(const log_remark *x, const log_remark *y)
{
    const int by_writer =
        strcmp(x->writer ? x->writer : x->first.file, y->writer ? y->writer : y->first.file);
    if (by_writer)
        return by_writer;
    return x->shape != y->shape ? SIM_COMPARE(x->shape, y->shape)
                                : SIM_COMPARE(x->peer, y->peer);
}

bool log_remarks_are_alike(const log_remark *a, const log_remark *b)
{
    return compare_kinds(a, b) == 0;
}

/* Of two runs with the same beginning, the one that contains the other comes first. */
static int by_kind_and_time(const void *a, const void *b)
{
    const log_remark *x = a, *y = b;
    if (compare_kinds(x, y))
        return compare_kinds(x, y);
    if (x->first.wall_us != y->first.wall_us)
        return SIM_COMPARE(x->first.wall_us, y->first.wall_us);
    if (x->count != y->count)
        return SIM_COMPARE(y->count, x->count);
    return x->first.file != y->first.file ? strcmp(x->first.file, y->first.file)
                                          : SIM_COMPARE(x->first.line, y->first.line);
}

/* Alike runs of one server that overlap in time are taken for copies from overlapping files.
 * Merges `next` into `kept` in that case, and returns whether it did. */
static bool absorb_copy(log_remark *kept, const log_remark *next)
{
    const bool is_inside = next->last.wall_us <= kept->last.wall_us;
    if (!log_remarks_are_alike(kept, next) || !kept->writer || !kept->first.wall_us ||
        (!is_inside && next->first.wall_us >= kept->last.wall_us))
        return false;
    kept->count = sim_max(kept->count, next->count);
    if (!is_inside) {
        kept->may_be_more = true;
        kept->last = next->last;
    }
    return true;
}

void log_list_remarks(log_import *import, int64_t since_us, int64_t until_us)
{
    log_result *result = &import->result;
    const classifier c = {import, log_pattern_deferred(ordinary_errors),
                          log_pattern_deferred(ordinary_refusals),
                          log_pattern_deferred(disk_errors)};
    log_remark *list = result->remarks = sim_alloc((import->runs_n + 1) * sizeof *list);
    size_t n = 0;
    for (size_t i = 0; i < import->runs_n; i++) {
        const log_remark r = remark_of(&c, &import->runs[i]);
        /* A line without a stamp, such as a panic, has the time of the line before it. */
        const int64_t at_us = import->runs[i].first.at_us;
        const int64_t shift_us = log_clock_shift(result, r.server, at_us);
        if ((r.last.wall_us ? r.last.wall_us : at_us) + shift_us >= since_us &&
            (r.first.wall_us ? r.first.wall_us : at_us) + shift_us <= until_us)
            list[n++] = r;
    }
    qsort(list, n, sizeof *list, by_kind_and_time);
    for (size_t i = 0; i < n; i++) {
        const bool was_absorbed = i > 0 && absorb_copy(&list[result->remarks_n - 1], &list[i]);
        if (!was_absorbed)
            list[result->remarks_n++] = list[i];
    }
    log_pattern_free(c.ordinary);
    log_pattern_free(c.refusal);
    log_pattern_free(c.disk);
}
