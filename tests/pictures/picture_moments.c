/* picture_moments.c - reads a trace from standard input, and prints a line for each event with
 * the data-seq of the moment that shows it.  A page has the same list, but ignores `hide`.
 * With the argument "whole", it is the list of the one diagram of the whole run. */
#include "sim/base/memory.h"
#include "traces/picture/picture.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(int argc, char **argv)
{
    const bool is_whole = argc > 1 && strcmp(argv[1], "whole") == 0;
    sim_text input = {0};
    char buffer[BUFSIZ];
    for (size_t n; (n = fread(buffer, 1, sizeof buffer, stdin));)
        sim_text_add(&input, buffer, n);
    trace_error error;
    trace *t = trace_read(input.at, input.len, &error);
    sim_text_free(&input);
    if (!t)
        return 1;
    sim_text pictures = {0};
    uint64_t *moments = sim_alloc((size_t)(t->events_n + 1) * sizeof *moments);
    const trace_picture_options options = {
        .moments = moments, .prepare = !is_whole, .as_one = is_whole};
    const bool is_drawn = trace_export_pictures(t, &options, trace_text_files(&pictures));
    for (uint64_t i = 0; i < t->events_n; i++)
        printf("%" PRIu64 "\n", moments[i]);
    free(moments);
    sim_text_free(&pictures);
    trace_free(t);
    return !is_drawn;
}
