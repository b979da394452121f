/* fix.h - `wavetank check --fix`: writes the corrections of a scenario into its file. */
#ifndef TOOLS_CHECK_FIX_H
#define TOOLS_CHECK_FIX_H
#include "features/feature.h"
#include <stdbool.h>

/* Prints the difference unless `quiet`, and sets *has_changed.  Returns the exit code of the
 * write; the mistakes that remain are left to the caller. */
int check_fix(const char *path, feature_registry *registry, bool quiet, bool *has_changed);

#endif
