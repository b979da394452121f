/* utf16.c - see utf16.h. */
#include "traces/import/utf16.h"

#include <errno.h>
#include <iconv.h>

enum { PIECE_BYTES = 16 << 10 };

static const char hint[] = "convert it to UTF-8";

const char *utf16_encoding(const char *bytes, size_t len)
{
    if (len >= 2 && memcmp(bytes, "\xFF\xFE", 2) == 0)
        return "UTF-16LE";
    if (len >= 2 && memcmp(bytes, "\xFE\xFF", 2) == 0)
        return "UTF-16BE";
    return NULL;
}

static uint64_t last_line(const sim_text *text)
{
    uint64_t line = 1;
    for (size_t i = 0; i < text->len; i++)
        line += text->at[i] == '\n' || (text->at[i] == '\r' && text->at[i + 1] != '\n');
    return line;
}

bool utf16_convert(const char *encoding, char *bytes, size_t *len, bool is_last, sim_text *out,
                   sim_decode_error *error)
{
    iconv_t converter = iconv_open("UTF-8", encoding);
    if ((intptr_t)converter == -1) {
        *error = (sim_decode_error){1, "this is UTF-16, which this system's iconv lacks", hint};
        return false;
    }
    char *rest = bytes;
    int stop = E2BIG;
    while (stop == E2BIG) {
        char piece[PIECE_BYTES];
        char *to = piece;
        size_t room = sizeof piece;
        stop = iconv(converter, &rest, len, &to, &room) == (size_t)-1 ? errno : 0;
        sim_text_add(out, piece, sizeof piece - room);
    }
    iconv_close(converter);
    if (stop == EILSEQ || (stop && is_last)) {
        *error = (sim_decode_error){last_line(out),
                                    "this is UTF-16, and a character is incomplete", hint};
        return false;
    }
    memmove(bytes, rest, *len);
    return true;
}

bool utf16_decode(sim_text *text, sim_decode_error *error)
{
    const char *encoding = utf16_encoding(text->at, text->len);
    if (encoding) {
        sim_text converted = {.pool = text->pool};
        size_t len = text->len;
        if (!utf16_convert(encoding, text->at, &len, /*is_last=*/true, &converted, error)) {
            sim_text_free(&converted);
            return false;
        }
        sim_text_free(text);
        *text = converted;
    }
    return sim_text_decode(text, error);
}
