/* output.c - collects what an engine prints (see output.h). */
#include "sim/engines/outside/output.h"
#include "sim/os/os.h"

#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum { PIECE_BYTES = 1 << 16 };

int outside_output_open(outside_output *output)
{
    int ends[2] = {-1, -1};
    if (os_pipe(ends))
        fcntl(ends[0], F_SETFL, O_NONBLOCK);
    *output = (outside_output){.pipe = ends[0]};
    return ends[1];
}

static void keep_end(outside_output *output)
{
    sim_text *kept = &output->kept;
    if (kept->len <= OUTSIDE_OUTPUT_BYTES)
        return;
    const size_t excess = kept->len - OUTSIDE_OUTPUT_BYTES;
    memmove(kept->at, kept->at + excess, OUTSIDE_OUTPUT_BYTES + 1);
    kept->len -= excess;
    output->dropped += excess;
}

void outside_output_read(outside_output *output)
{
    char piece[PIECE_BYTES];
    /* The bound lets the caller check its deadline while an engine writes without end. */
    for (size_t total = 0; output->pipe >= 0 && total < OUTSIDE_OUTPUT_BYTES;) {
        const ssize_t n = read(output->pipe, piece, sizeof piece);
        if (n == 0) {
            close(output->pipe);
            output->pipe = -1;
        }
        if (n <= 0)
            return;
        if (output->kept.len + (size_t)n >= (size_t)2 * OUTSIDE_OUTPUT_BYTES)
            keep_end(output);
        sim_text_add(&output->kept, piece, (size_t)n);
        total += (size_t)n;
    }
}

static void copy_from(const outside_output *output, uint64_t position, sim_text *out)
{
    const uint64_t end = output->dropped + output->kept.len;
    uint64_t first = position > output->dropped ? position : output->dropped;
    if (end - first > OUTSIDE_OUTPUT_BYTES)
        first = end - OUTSIDE_OUTPUT_BYTES;
    if (first > position)
        sim_text_format(out, "(%" PRIu64 " earlier byte%s left out)\n", first - position,
                        sim_plural(first - position));
    if (first < end)
        sim_text_add(out, output->kept.at + (first - output->dropped), (size_t)(end - first));
}

void outside_output_take(outside_output *output, sim_text *out)
{
    outside_output_read(output);
    copy_from(output, 0, out);
    sim_text_free(&output->kept);
    output->dropped = output->copied = 0;
}

void outside_output_copy_new(outside_output *output, sim_text *out)
{
    outside_output_read(output);
    copy_from(output, output->copied, out);
    output->copied = output->dropped + output->kept.len;
}

void outside_output_close(outside_output *output)
{
    if (output->pipe >= 0)
        close(output->pipe);
    sim_text_free(&output->kept);
    *output = (outside_output){.pipe = -1};
}
