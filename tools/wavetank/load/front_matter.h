/* front_matter.h - reads the title in the YAML above a feature's text, with libyaml. */
#ifndef TOOLS_LOAD_FRONT_MATTER_H
#define TOOLS_LOAD_FRONT_MATTER_H
#include "features/feature.h"

/* A feature_title_reader. */
feature_title front_matter_title(const char *yaml, size_t len);

#endif
