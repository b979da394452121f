/* png.h - pictures for slides: PNG from SVG, by Debian's rsvg-convert. */
#ifndef TOOLS_IO_PNG_H
#define TOOLS_IO_PNG_H
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/files.h"

/* Each OUT/svg/X.svg becomes OUT/png/X.png, twice as large.  Those that were drawn are added to
 * written.  Returns an exit code; mistakes are reported. */
[[nodiscard]] int png_draw(const char *out, const files_list *svgs, files_list *written);
/* The first picture becomes OUT/picture.pdf, in a folder that is the caller's own. */
[[nodiscard]] int png_draw_as_pdf(const char *out, const files_list *svgs, files_list *written);

#endif
