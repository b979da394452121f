/* listing.h - finds the files whose names begin alike, such as the pictures of one run.
 *
 * Each of 10,000 runs asks this about one folder.  So a process reads a large folder only once,
 * and does not see what is added to it later. */
#ifndef TOOLS_IO_LISTING_H
#define TOOLS_IO_LISTING_H
#include "tools/wavetank/io/files.h"

/* For "out/svg/x_", appends "out/svg/x_1.svg", "out/svg/x_2.svg", …  Some may be gone. */
void listing_find(const char *beginning, files_list *paths);

#endif
