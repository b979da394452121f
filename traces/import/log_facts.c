/* log_facts.c - helpers for all stages of an import (see log_facts.h). */
#include "traces/import/log_facts.h"

#include "sim/base/compare.h"
#include "sim/base/shell.h"

#include <inttypes.h>
#include <stdlib.h>

const char *log_text(log_import *import, const char *text, size_t len)
{
    if (!len)
        return "";
    const uint32_t number = sim_key_number(&import->texts, text, len);
    return import->texts.at[number].text;
}

static const char *take(log_import *import, sim_text *text)
{
    const char *kept = log_text(import, text->at, text->len);
    sim_text_free(text);
    return kept;
}

const char *log_place(log_import *import, const log_fact *fact)
{
    sim_text text =
        sim_text_formatted("%s:%" PRIu64, log_file_of(import, fact)->name, fact->line);
    return take(import, &text);
}

const char *log_server_option(log_import *import, const char *word, const char *other)
{
    sim_text value = {0}, option = {0};
    sim_text_format(&value, "NAME=%s%s%s", word, other ? "," : "", other ? other : "");
    sim_text_put(&option, "--server ");
    sim_shell_word(value.at, &option);
    sim_text_free(&value);
    return take(import, &option);
}

void log_warn(log_import *import, const char *format, ...)
{
    log_result *result = &import->result;
    sim_text text = {0};
    if (result->warnings_n == LOG_WARNINGS_MAX) {
        result->warnings[LOG_WARNINGS_MAX - 1] = "Further warnings are omitted.";
        return;
    }
    SIM_TEXT_FORMAT_REST(&text, format);
    result->warnings[result->warnings_n++] = take(import, &text);
}

bool log_refuse(log_import *import, const char *hint, const char *format, ...)
{
    sim_text text = {0};
    SIM_TEXT_FORMAT_REST(&text, format);
    import->result.error = take(import, &text);
    import->result.hint = hint;
    return false;
}

void log_sort(log_facts *facts, int (*compare)(const void *, const void *))
{
    size_t kept = 0;
    bool sorted = true;
    for (size_t i = 0; i < facts->n; i++) {
        if (facts->at[i].kind == FACT_REMOVED)
            continue;
        sorted = sorted && (!kept || compare(&facts->at[kept - 1], &facts->at[i]) < 0);
        if (kept++ != i)
            facts->at[kept - 1] = facts->at[i];
    }
    facts->n = kept;
    if (!sorted)
        qsort(facts->at, kept, sizeof *facts->at, compare);
}

int log_by_order(const void *a, const void *b)
{
    return SIM_COMPARE(((const log_fact *)a)->order, ((const log_fact *)b)->order);
}

int log_by_server(const void *a, const void *b)
{
    const log_fact *x = a, *y = b;
    if (x->cluster != y->cluster)
        return SIM_COMPARE(x->cluster, y->cluster);
    return x->server != y->server ? SIM_COMPARE(x->server, y->server) : log_by_order(a, b);
}

static bool next_range(log_facts all, log_facts *range, bool one_server)
{
    log_fact *const first = range->at ? range->at + range->n : all.at;
    size_t n = 0;
    while (first + n < all.at + all.n && first[n].cluster == first->cluster &&
           (!one_server || first[n].server == first->server))
        n++;
    *range = (log_facts){first, n};
    return n > 0;
}

bool log_next_cluster(log_facts all, log_facts *range)
{
    return next_range(all, range, false);
}

bool log_next_server(log_facts all, log_facts *range)
{
    return next_range(all, range, true);
}
