/* transport.c - see transport.h. */
#include "tools/wavetank/lsp/transport.h"
#include "tools/wavetank/cli/cmd.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
    HEADER_BYTES_MAX = 256,    /* of a longer line, the end is kept */
    BODY_BYTES_MAX = 64 << 20, /* four times the longest scenario */
    ESCAPE_BYTES = 6,          /* \uD83D */
};

static bool fill(lsp_input *input)
{
    while (input->at == input->len) {
        const ssize_t n = read(STDIN_FILENO, input->bytes, sizeof input->bytes);
        if (n < 0 && (errno == EINTR || errno == EAGAIN))
            poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, -1);
        else if (n <= 0)
            return false;
        input->at = 0;
        input->len = n > 0 ? (size_t)n : 0;
    }
    return true;
}

bool lsp_has_input(const lsp_input *input, int wait_ms)
{
    return input->at < input->len ||
           poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, wait_ms) > 0;
}

static bool read_line(lsp_input *input, char line[HEADER_BYTES_MAX])
{
    enum { HALF = HEADER_BYTES_MAX / 2 };
    size_t len = 0;
    while (fill(input)) {
        const char c = input->bytes[input->at++];
        line[len] = '\0';
        if (c == '\n')
            return true;
        if (c && c != '\r')
            line[len++] = c;
        if (len == HEADER_BYTES_MAX - 1) {
            memmove(line, line + HALF, len - HALF);
            len -= HALF;
        }
    }
    return false;
}

/* *length is SIZE_MAX if no header gives it.  After a wrong length, the rest of a body stands
 * before the next header on its line, so the header is searched for. */
static bool read_headers(lsp_input *input, size_t *length)
{
    static const char name[] = "Content-Length:";
    char line[HEADER_BYTES_MAX];
    *length = SIZE_MAX;
    for (bool any = false; read_line(input, line); any |= *line != '\0') {
        if (!*line && any)
            return true;
        const char *value = strcasestr(line, name);
        if (!value)
            continue;
        value += strlen(name);
        value += strspn(value, " \t");
        const size_t digits = strspn(value, "0123456789");
        const bool valid =
            digits && digits < 10 && !value[digits + strspn(value + digits, " \t")];
        *length = valid ? (size_t)strtoul(value, NULL, 10) : SIZE_MAX;
    }
    return false;
}

/* body NULL: the bytes are discarded. */
static bool read_body(lsp_input *input, size_t length, sim_text *body)
{
    while (length && fill(input)) {
        const size_t n = input->len - input->at < length ? input->len - input->at : length;
        if (body)
            sim_text_add(body, input->bytes + input->at, n);
        input->at += n;
        length -= n;
    }
    return !length;
}

/* Whether an escape of a surrogate stands here, with one of these second digits. */
static bool is_surrogate(const char *at, const char *digits)
{
    return at[0] == '\\' && at[1] == 'u' && tolower((unsigned char)at[2]) == 'd' && at[3] &&
           strchr(digits, tolower((unsigned char)at[3])) && at[4] && at[5];
}

/* An editor's buffer can hold half of a surrogate pair, or bytes that are not UTF-8.  jansson
 * would refuse the whole message, and the document would be out of date.  Each becomes one
 * character, so that positions stay right. */
static void replace_broken_characters(sim_text *body)
{
    for (size_t i = 0, n; i < body->len; i += n) {
        char *at = body->at + i;
        n = *at == '\\' ? 2 : (unsigned char)*at < 0x80 ? 1 : sim_text_point(at, body->len - i);
        if (!n) {
            *at = '?';
            n = 1;
        } else if (is_surrogate(at, "89ab") && is_surrogate(at + ESCAPE_BYTES, "cdef")) {
            n = 2 * (size_t)ESCAPE_BYTES;
        } else if (is_surrogate(at, "89abcdef")) {
            at[2] = at[3] = at[4] = 'f';
            at[5] = 'd';
        }
    }
}

bool lsp_receive(lsp_input *input, json_t **message, json_error_t *error)
{
    size_t length = 0;
    sim_text body = sim_text_of("");
    *message = NULL;
    const bool open = read_headers(input, &length) &&
                      (length == SIZE_MAX ||
                       read_body(input, length, length <= BODY_BYTES_MAX ? &body : NULL));
    if (open && length <= BODY_BYTES_MAX) {
        replace_broken_characters(&body);
        *message = json_loadb(body.at, body.len, JSON_DECODE_ANY | JSON_ALLOW_NUL, error);
    } else {
        (void)snprintf(error->text, sizeof error->text, "%s",
                       length == SIZE_MAX ? "the message has no valid Content-Length"
                                          : "the message is too long");
    }
    sim_text_free(&body);
    return open;
}

/* It bypasses stdout, whose filter would change bytes that the header has counted. */
bool lsp_send(json_t *message)
{
    char *body = message ? json_dumps(message, JSON_COMPACT) : NULL;
    sim_text frame = {0};
    if (body)
        sim_text_format(&frame, "Content-Length: %zu\r\n\r\n%s", strlen(body), body);
    const bool sent = cmd_write(STDOUT_FILENO, frame.at, frame.len);
    sim_text_free(&frame);
    free(body);
    json_decref(message);
    return sent;
}

json_t *lsp_string(const char *text)
{
    sim_text clean = sim_text_of("");
    cmd_clean(text, strlen(text), false, &clean);
    json_t *string = json_string(clean.at);
    sim_text_free(&clean);
    return string;
}
