/* debugger_summary.c - see debugger_summary.h.  Rows are numbered from 1 here, and 0 is none.
 *
 * The explanation of a failure is no place of its own.  It depends on reruns, which take time,
 * so only :summary asks for it. */
#include "tools/wavetank/replay/debugger_summary.h"

void debugger_find_rows(debugger *d)
{
    if (d->summary.at)
        return;
    trace_summary_find(d->trace, NULL, &d->summary);
    size_t kept = 0;
    for (size_t i = 0; i < d->summary.n; i++)
        if (!d->summary.at[i].explains)
            d->summary.at[kept++] = d->summary.at[i];
    d->summary.n = kept;
    d->row = 0;
}

static uint64_t seq_of(const debugger *d, size_t row)
{
    return row ? d->summary.at[row - 1].seq : 0;
}

/* Of several rows at this event, it is the one that a key has chosen, or else the first. */
static size_t current_row(debugger *d)
{
    debugger_find_rows(d);
    if (seq_of(d, d->row) == d->seq)
        return d->row;
    size_t found = d->row = 0;
    for (size_t row = 1; row <= d->summary.n && seq_of(d, found) != d->seq; row++)
        found = seq_of(d, row) <= d->seq ? row : found;
    return found;
}

static bool go_to_row(debugger *d, size_t row)
{
    if (!row || row > d->summary.n)
        return false;
    d->row = row;
    d->seq = seq_of(d, row);
    return true;
}

const char *debugger_go_to_next_row(debugger *d)
{
    return go_to_row(d, current_row(d) + 1) ? NULL : "the summary ends here";
}

const char *debugger_go_to_previous_row(debugger *d)
{
    const size_t row = current_row(d);
    return go_to_row(d, row - (seq_of(d, row) == d->seq)) ? NULL : "the summary begins here";
}

void debugger_put_row(debugger *d, sim_text *out)
{
    const size_t row = current_row(d);
    if (row)
        sim_text_format(out, "%ssummary %zu of %zu:%s %s\n", d->colour ? "\033[2m" : "", row,
                        d->summary.n, d->colour ? "\033[0m" : "", d->summary.at[row - 1].text);
}

bool debugger_list_rows(debugger *d, const char *unused)
{
    (void)unused;
    const size_t current = current_row(d);
    trace_summary all;
    sim_text lines = {0};
    trace_summary_find(d->trace, NULL, &all);
    trace_summary_print(d->trace, &all, /*columns=*/0, &lines);
    const char *line = lines.at;
    for (size_t i = 0, row = 0; i < all.n; i++) {
        const size_t len = strcspn(line, "\n") + 1;
        row += !all.at[i].explains;
        const bool is_current = !all.at[i].explains && row == current;
        d->focus = is_current ? (int)i + 1 : d->focus;
        sim_text_put(&d->answer, is_current ? "> " : "  ");
        sim_text_add(&d->answer, line, len);
        line += len;
    }
    sim_text_free(&lines);
    trace_summary_free(&all);
    return true;
}
