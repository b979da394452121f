/* slide_rows.c - reads a trace from standard input, and prints the rows of its slides before
 * any break is chosen, so that a test can look for better breaks.  A line has:
 *
 *     the section; the room of a slide that begins with this row; its height there, and below
 *     another row; the lowest row from which a message reaches it, or -1; its first event */
#include "sim/base/memory.h"
#include "traces/picture/page.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static void print_rows(excerpt *s)
{
    layout l;
    layout_make(&l, s);
    l.flat_heads = heading_can_be_flat(&l);
    l.count_height = heading_count_height(&l);
    for (int32_t i = 0; i < l.rows_n; i++) {
        const layout_row *r = &l.rows[i];
        int32_t sender = -1;
        for (const arrow *a = r->coming; a; a = a->next_coming)
            if (!a->m->in_flight)
                sender = length_max(sender, a->from);
        printf("%" PRIu32 " %d %d %d %d %" PRIu64 "\n", excerpt_section(s),
               heading_leaves(&l, i), r->lead + r->height, r->above + r->height, sender,
               r->moments->seq);
    }
}

int main(void)
{
    sim_text input = {0};
    char buffer[BUFSIZ];
    for (size_t n; (n = fread(buffer, 1, sizeof buffer, stdin));)
        sim_text_add(&input, buffer, n);
    trace_error error;
    trace *t = trace_read(input.at, input.len, &error);
    sim_text_free(&input);
    if (!t)
        return 1;
    excerpt *s = sim_alloc(sizeof *s);
    excerpt_start(s, t, &(trace_picture_options){.medium = TRACE_PICTURE_SLIDE});
    while (diagram_next(s))
        print_rows(s);
    excerpt_free(s);
    free(s);
    trace_free(t);
    return 0;
}
