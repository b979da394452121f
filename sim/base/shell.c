/* shell.c - see shell.h. */
#include "sim/base/shell.h"

#include <string.h>

static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                            "0123456789_-./,:=+@%";

static bool is_printable(const char *word, size_t len)
{
    bool printable = true;
    for (size_t i = 0; i < len && printable;)
        i += sim_text_next(word + i, len - i, &printable);
    return printable;
}

/* dash lacks $'…', so that is used only for final newlines, which $(…) would remove. */
static void put_escaped(const char *word, size_t len, sim_text *out)
{
    while (len && word[len - 1] == '\n')
        len--;
    sim_text_put(out, "\"$(printf '");
    for (size_t i = 0; i < len; i++) {
        if (strchr(plain, word[i]) && word[i] != '%' && (i || word[i] != '-'))
            sim_text_char(out, word[i]);
        else
            sim_text_format(out, "\\%03o", (unsigned)(unsigned char)word[i]);
    }
    sim_text_put(out, "')\"");
    for (; word[len]; len++)
        sim_text_put(out, "$'\\n'");
}

void sim_shell_word(const char *word, sim_text *out)
{
    const size_t len = strlen(word);
    if (len && strspn(word, plain) == len) {
        sim_text_put(out, word);
    } else if (!is_printable(word, len)) {
        put_escaped(word, len, out);
    } else {
        sim_text_char(out, '\'');
        for (; *word; word++) {
            if (*word == '\'')
                sim_text_put(out, "'\\''");
            else
                sim_text_char(out, *word);
        }
        sim_text_char(out, '\'');
    }
}
