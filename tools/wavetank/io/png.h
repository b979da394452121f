/* png.h - pictures for slides: PNG from SVG, by Debian's rsvg-convert. */
#ifndef TOOLS_IO_PNG_H
#define TOOLS_IO_PNG_H
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/files.h"

/* Each OUT/svg/X.svg becomes OUT/png/X.png, twice as large.  Those that were drawn are added to
 * written.  Returns an exit code; mistakes are reported. */
int png_draw(const char *out, const files_list *svgs, files_list *written);
/* Converts one picture, to PDF if the result has that ending.  It replaces any file. */
int png_convert(const char *svg, const char *result);

#endif
