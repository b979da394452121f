/* import_missing.c - `wavetank import` in a build without PCRE2 or zlib. */
#include "tools/wavetank/import/import_run.h"

int import_run(const cmd_args *args)
{
    (void)args;
    return cmd_system_failed("import needs PCRE2 and zlib (Debian: libpcre2-dev zlib1g-dev); "
                             "install them, and configure and build again");
}
