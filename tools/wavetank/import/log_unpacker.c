/* log_unpacker.c - see log_unpacker.h. gzread() cannot be used: it looks for gzip data only at
 * the start of a file, and drops whatever follows the last member. */
#include "tools/wavetank/import/log_unpacker.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { BUFFER_BYTES = 128 << 10, GZIP_WINDOW_BITS = 16 + MAX_WBITS };

/* RFC 1952, 2.3.1. UTF-8 text cannot contain these bytes. */
static const Bytef gzip_signature[] = {0x1F, 0x8B, 0x08};

static void consume(log_unpacker *u, size_t bytes)
{
    assert(bytes <= u->input.avail_in);
    u->input.next_in += bytes;
    u->input.avail_in -= (uInt)bytes;
}

/* Reads until a whole signature would be visible. False: nothing is left. */
static bool fill(log_unpacker *u)
{
    z_stream *in = &u->input;
    while (in->avail_in < sizeof gzip_signature && !u->at_end) {
        in->next_in = memmove(u->buffer, in->next_in, in->avail_in);
        const ssize_t len = read(u->fd, u->buffer + in->avail_in, BUFFER_BYTES - in->avail_in);
        if (len > 0) {
            in->avail_in += (uInt)len;
            u->read_bytes += len;
        } else if (len == 0 || errno != EINTR) {
            u->error_number = len ? errno : 0;
            u->at_end = true;
        }
    }
    return in->avail_in > 0;
}

static bool is_at_gzip(log_unpacker *u)
{
    return fill(u) && u->input.avail_in >= sizeof gzip_signature &&
           memcmp(u->input.next_in, gzip_signature, sizeof gzip_signature) == 0;
}

/* Copies up to the next byte that may begin a gzip member. */
static size_t copy_text(log_unpacker *u, char *to, size_t room)
{
    u->part_ended = !fill(u) || is_at_gzip(u);
    if (u->part_ended)
        return 0;
    const Bytef *text = u->input.next_in;
    const size_t most = room < u->input.avail_in ? room : u->input.avail_in;
    const Bytef *stop = memchr(text + 1, gzip_signature[0], most - 1);
    const size_t len = stop ? (size_t)(stop - text) : most;
    memcpy(to, text, len);
    consume(u, len);
    return len;
}

static size_t inflate_some(log_unpacker *u, char *to, size_t room)
{
    fill(u);
    u->input.next_out = (Bytef *)to;
    u->input.avail_out = (uInt)room;
    const int status = inflate(&u->input, Z_NO_FLUSH);
    const size_t len = room - u->input.avail_out;
    if (status == Z_OK)
        return len;
    u->truncated |= status == Z_BUF_ERROR;
    u->damaged |= status != Z_BUF_ERROR && status != Z_STREAM_END;
    inflateReset(&u->input);
    while (fill(u) && !*u->input.next_in) /* padding to a block size */
        consume(u, 1);
    u->part_ended = status != Z_STREAM_END || !is_at_gzip(u);
    return len;
}

static voidpf allocate(voidpf unused, uInt n, uInt size)
{
    (void)unused;
    return sim_alloc((size_t)n * size);
}

static void release(voidpf unused, voidpf memory)
{
    (void)unused;
    free(memory);
}

void log_unpacker_init(log_unpacker *u, int fd)
{
    *u = (log_unpacker){.input = {.zalloc = allocate, .zfree = release},
                        .buffer = sim_realloc(NULL, BUFFER_BYTES),
                        .fd = fd};
    u->input.next_in = u->buffer;
    const int status = inflateInit2(&u->input, GZIP_WINDOW_BITS);
    assert(status == Z_OK); /* allocate() does not fail */
    u->in_gzip = is_at_gzip(u);
}

size_t log_unpacker_read(log_unpacker *u, char *to, size_t room)
{
    size_t len = 0;
    while (len < room && !u->part_ended)
        len += (u->in_gzip ? inflate_some : copy_text)(u, to + len, room - len);
    return len;
}

bool log_unpacker_next_part(log_unpacker *u)
{
    assert(u->part_ended);
    u->in_gzip = is_at_gzip(u);
    u->part_ended = !fill(u);
    return !u->part_ended;
}

void log_unpacker_free(log_unpacker *u)
{
    inflateEnd(&u->input);
    free(u->buffer);
}
