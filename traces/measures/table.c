/* table.c - a measurement as a table for the terminal, and as a CSV file. */
#include "traces/measures/statistics.h"
#include "traces/out.h"

#include <ctype.h>
#include <inttypes.h>

enum { NAME_COLUMNS = 15, LABEL_COLUMNS_MAX = 36, CELL_COLUMNS = 8 };

typedef struct table {
    const measurement *m;
    int name_columns, label_columns;
    uint64_t runs; /* of the longest series */
    bool has_incomplete, has_medians;
    bool shortens_labels;
    sim_text *out;
} table;

static bool has_column(const table *t, measure_statistic statistic)
{
    return t->runs == 1 ? statistic == MEASURE_MAXIMUM
                        : statistic != MEASURE_P99 || t->runs >= MEASURE_P99_RUNS;
}

/* A short label has only the values: "etcd, cluster=3,pre_vote=on" becomes "etcd, 3, on". */
static void put_label_text(const table *t, const char *label, sim_text *out)
{
    sim_text_put(out, t->shortens_labels ? "" : label);
    for (size_t len; t->shortens_labels && (len = strcspn(label, ","));
         label += len + strspn(label + len, ", ")) {
        const size_t name = strcspn(label, "=,") < len ? strcspn(label, "=") + 1 : 0;
        sim_text_format(out, "%.*s%s", (int)(len - name), label + name, label[len] ? ", " : "");
    }
}

static void put_label(const table *t, int indent, const char *label)
{
    const int room = t->label_columns - indent;
    sim_text text = {0};
    put_label_text(t, label, &text);
    sim_text_format(t->out, "%*s%-*s", indent, "", room, text.at);
    if ((int)text.len > room)
        sim_text_format(t->out, "\n%*s", t->label_columns, "");
    sim_text_free(&text);
}

static void choose_widths(table *t)
{
    for (measure_key key = {0}; measure_key_next(t->m, &key);) {
        sim_text name = {0};
        measure_key_put(key, &name);
        t->name_columns = (int)name.len > t->name_columns ? (int)name.len : t->name_columns;
        sim_text_free(&name);
    }
    t->label_columns = t->m->series_n > 1 ? NAME_COLUMNS : t->name_columns;
    const measure_series *end = t->m->series + t->m->series_n;
    for (const measure_series *s = t->m->series; s < end; s++) {
        t->shortens_labels |= strlen(s->label) + 2 > LABEL_COLUMNS_MAX;
        t->runs = s->runs > t->runs ? s->runs : t->runs;
    }
    for (const measure_series *s = t->m->series; s < end && t->m->series_n > 1; s++) {
        sim_text text = {0};
        put_label_text(t, s->label, &text);
        if ((int)text.len + 2 > t->label_columns && text.len + 2 <= LABEL_COLUMNS_MAX)
            t->label_columns = (int)text.len + 2;
        sim_text_free(&text);
    }
}

static void put_figures(table *t, const measure_sample *sample, sim_measure_kind kind,
                        const measure_series *series)
{
    const uint64_t failed = series->failed;
    for (measure_statistic statistic = 0; statistic < MEASURE_STATISTICS; statistic++) {
        sim_text cell = {0};
        measure_put_statistic(sample, kind, statistic, &cell);
        if (has_column(t, statistic))
            sim_text_format(t->out, " %*s", CELL_COLUMNS - 1, cell.at);
        sim_text_free(&cell);
    }
    const size_t incomplete = sample->all_n - sample->complete_n;
    t->has_incomplete |= incomplete > 0;
    if (t->runs > 1 && sample->has_worst)
        sim_text_format(t->out, "  %10" PRIu64, sample->worst_seed);
    else if (t->runs > 1)
        sim_text_format(t->out, "  %10s", "-");
    if (t->runs > 1 && failed)
        sim_text_format(t->out, "  %" PRIu64 " failed", failed);
    if (t->runs > 1 && incomplete && incomplete != failed)
        sim_text_format(t->out, "%s%zu incomplete", failed ? ", " : "  ", incomplete);
    if (t->runs > 1 && sample->all_n < series->runs)
        sim_text_format(t->out, "%s%" PRIu64 " without a value",
                        failed || incomplete ? ", " : "  ", series->runs - sample->all_n);
    sim_text_char(t->out, '\n');
}

static void put_measure(table *t, measure_key key, sim_text *commands)
{
    const measurement *m = t->m;
    const measure_series *worst = NULL;
    uint64_t worst_value = 0;
    uint64_t worst_seed = 0;
    sim_text name = {0};
    measure_key_put(key, &name);
    t->has_medians |=
        key.kind == SIM_MEASURE_WRITE_LATENCY || key.kind == SIM_MEASURE_READ_LATENCY;
    if (m->series_n > 1)
        sim_text_format(t->out, "%s\n", name.at);
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        measure_sample sample = measure_sample_of(s, key);
        put_label(t, m->series_n > 1 ? 2 : 0, m->series_n > 1 ? s->label : name.at);
        put_figures(t, &sample, key.kind, s);
        if (sample.has_worst && (!worst || sample.all[sample.all_n - 1] > worst_value)) {
            worst = s;
            worst_value = sample.all[sample.all_n - 1];
            worst_seed = sample.worst_seed;
        }
        measure_sample_free(&sample);
    }
    if (t->runs > 1 && worst && worst->command)
        sim_text_format(commands, "  %-*s  %s --seed %" PRIu64 "\n", t->name_columns, name.at,
                        worst->command, worst_seed);
    sim_text_free(&name);
}

static bool has_circumstance(const measure_series *s, unsigned bit)
{
    for (size_t i = 0; i < s->values_n; i++)
        if (s->values[i].circumstances & bit)
            return true;
    return false;
}

/* A sentence names an engine if it is true of all its series, and otherwise those series.  Many
 * of them are not listed. */
static void put_circumstance(const measurement *m, unsigned bit, const char *sentence,
                             sim_text *out)
{
    enum { NAMES_MAX = 4 };
    const measure_series *end = m->series + m->series_n;
    const char *names[NAMES_MAX + 1];
    size_t names_n = 0;
    uint64_t runs = 0;
    uint64_t all_runs = 0;
    for (const measure_series *s = m->series; s < end; s++) {
        all_runs += s->runs;
        if (!has_circumstance(s, bit))
            continue;
        runs += s->runs;
        bool is_of_engine = names_n <= NAMES_MAX;
        bool is_first = true;
        for (const measure_series *other = m->series; is_of_engine && other < end; other++) {
            const bool is_same = other->runs && strcmp(other->engine, s->engine) == 0;
            is_of_engine = !is_same || has_circumstance(other, bit);
            is_first &= !is_same || other >= s;
        }
        if ((is_first || !is_of_engine) && names_n <= NAMES_MAX)
            names[names_n++] = is_of_engine ? s->engine : s->label;
    }
    if (runs < all_runs && names_n > NAMES_MAX) {
        const bool begins_with_name = strncmp(sentence, "Wavetank", strlen("Wavetank")) == 0;
        const int first = begins_with_name ? *sentence : tolower((unsigned char)*sentence);
        sim_text_format(out, "In some runs, %c%s\n", first, sentence + 1);
        return;
    }
    for (size_t i = 0; runs < all_runs && i < names_n; i++)
        sim_text_format(out, "%s%s", names[i], i + 1 < names_n ? " and " : ": ");
    if (runs)
        sim_text_format(out, "%s\n", sentence);
}

void measure_put_circumstances(const measurement *m, sim_text *out)
{
    static const struct {
        unsigned bit;
        const char *sentence;
    } rows[] = {
        {SIM_MEASURED_CORE_TIMERS, "The built-in Raft ran on Wavetank's timers."},
        {SIM_MEASURED_OWN_TIMERS, "The library's own timers ran."},
        {SIM_MEASURED_OUR_TIMERS,
         "Wavetank's timers ran, so real times can differ. For those of "
         "the library, add: option modes \"own_timers\""},
        {SIM_MEASURED_ONLY_OUR_TIMERS, "Wavetank's timers ran, so real times can differ."},
        {SIM_MEASURED_INSTANT_DISK, "The disk was instant."},
        {SIM_MEASURED_HURRIED_SYNCS,
         "Commits ended syncs early, because this binding cannot wait for one. "
         "Real times can be longer."},
        {SIM_MEASURED_ASYNC_WRITES,
         "Writes were asynchronous, so a node went on while its disk stalled. To make it wait, "
         "add \"" SIM_MODE_OF_WAITING_WRITES "\" to the option modes."},
        {SIM_MEASURED_TIMER_BY_HAND, "A command fired a timer by hand."},
        {SIM_MEASURED_WITHOUT_TCP,
         "The default network met a heal or a loss. Real connections recover at other times, "
         "so add: option network tcp"},
        {SIM_MEASURED_LOSS, "Measurements under loss are rough, even with TCP."},
        {SIM_MEASURED_SPARED_CLIENT,
         "A client ignored the loss or hold at its site, so a real one would fare worse."},
        {SIM_MEASURED_IDLE_RECONNECT,
         "The option reconnect_after had no effect, because it needs: option network tcp"},
        {SIM_MEASURED_SNAPSHOT_LOOP,
         "After catch_up, a follower went on receiving one snapshot after another, so it was "
         "still not in step."},
        {SIM_MEASURED_UNPOOLED_CALLS,
         "Each link had one connection. An adapter on the package goroutines gets pooled "
         "calls after: wavetank new --upgrade FOLDER"},
        {SIM_MEASURED_NO_GUARDS,
         "Pre-vote and check-quorum were off (options pre_vote and check_quorum)."},
        {SIM_MEASURED_NO_PRE_VOTE, "Pre-vote was off (option pre_vote)."},
        {SIM_MEASURED_NO_CHECK_QUORUM, "Check-quorum was off (option check_quorum)."},
        {SIM_MEASURED_REDIRECTS,
         "A follower refused writes with a redirect, which only a named load follows."},
        {SIM_MEASURED_COULD_FORWARD,
         "A follower refused writes. To let it pass them on, add \"" SIM_MODE_OF_FORWARDING
         "\" to the option modes."},
        {SIM_MEASURED_PAST_VIOLATION,
         "A run went on after a violation that did not stop its cluster. It fails, but its "
         "measurements count."},
    };
    unsigned occurred = 0;
    uint64_t runs = 0;
    uint64_t failed = 0;
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        runs += s->runs;
        failed += s->failed;
        for (size_t i = 0; i < s->values_n; i++)
            occurred |= s->values[i].circumstances;
    }
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (occurred & rows[i].bit)
            put_circumstance(m, rows[i].bit, rows[i].sentence, out);
    if (failed)
        sim_text_format(out, "%" PRIu64 " of %" PRIu64 " run%s failed.\n", failed, runs,
                        sim_plural(runs));
}

void measurement_table(const measurement *m, sim_text *out)
{
    static const char *const heads[MEASURE_STATISTICS] = {"median", "mean", "p99", "max"};
    table t = {.m = m, .name_columns = NAME_COLUMNS, .out = out};
    choose_widths(&t);
    sim_text_format(out, "%s (%" PRIu64 " seed%s)\n", m->title, t.runs, sim_plural(t.runs));
    if (!measure_key_next(m, &(measure_key){0})) {
        sim_text_put(out, "Nothing was measured. A run must get past any `prepare` sections, "
                          "and must repeat.\n");
        return;
    }
    put_label(&t, 0, "");
    for (measure_statistic statistic = 0; statistic < MEASURE_STATISTICS; statistic++)
        if (has_column(&t, statistic))
            sim_text_format(out, "%*s", CELL_COLUMNS, t.runs > 1 ? heads[statistic] : "value");
    sim_text_put(out, t.runs > 1 ? "  worst seed\n" : "\n");
    sim_text commands = {0};
    for (measure_key key = {0}; measure_key_next(m, &key);)
        put_measure(&t, key, &commands);
    if (t.has_medians)
        sim_text_put(out, "A latency is the median of one run's successful requests.\n");
    measure_put_circumstances(m, out);
    if (t.has_incomplete)
        sim_text_put(
            out,
            "A run that ended too early counts as the worst. A number that depends on it is\n"
            "a lower bound ('>'), or unknown.\n");
    if (commands.len)
        sim_text_format(out, "To replay the worst seed:\n%s", commands.at);
    sim_text_free(&commands);
}

bool measurement_csv(const measurement *m, trace_sink sink)
{
    trace_out *o = trace_out_new(sink);
    sim_text rest = {0};
    trace_out_put(o, "run,engine,seed,measure,value,complete\n");
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        for (size_t i = 0; i < s->values_n; i++) {
            const sim_measure_value *v = &s->values[i];
            trace_out_csv(o, s->run, strlen(s->run));
            trace_out_char(o, ',');
            trace_out_csv(o, s->engine, strlen(s->engine));
            trace_out_char(o, ',');
            trace_out_u64(o, v->seed);
            trace_out_char(o, ',');
            sim_text_clear(&rest);
            measure_key_put(measure_key_of(v), &rest);
            sim_text_char(&rest, ',');
            sim_text_decimal(&rest, v->value,
                             sim_measure_table[v->kind].is_duration ? 1000 : 1);
            trace_out_bytes(o, rest.at, rest.len);
            trace_out_put(o, v->is_lower_bound ? ",no\n" : ",yes\n");
        }
    }
    const bool is_written = trace_out_flush(o);
    trace_out_free(o);
    sim_text_free(&rest);
    return is_written;
}
