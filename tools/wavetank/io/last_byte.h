/* last_byte.h - memrchr(), which macOS lacks. */
#ifndef TOOLS_IO_LAST_BYTE_H
#define TOOLS_IO_LAST_BYTE_H
#include <stddef.h>

static inline const char *find_last_byte(const char *text, char c, size_t len)
{
    while (len--)
        if (text[len] == c)
            return text + len;
    return NULL;
}

#endif
