/* byte_order_mark.h - the three bytes with which some editors begin a file in UTF-8. */
#ifndef TOOLS_IO_BYTE_ORDER_MARK_H
#define TOOLS_IO_BYTE_ORDER_MARK_H
#include <string.h>

/* How many bytes of the text to skip: 3 if it begins with the mark, and otherwise 0. */
static inline size_t byte_order_mark_len(const char *text)
{
    static const char mark[] = "\xEF\xBB\xBF";
    return strncmp(text, mark, strlen(mark)) == 0 ? strlen(mark) : 0;
}

#endif
