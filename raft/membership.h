/* membership.h - another path to raft/configuration.h (docs/compatibility.md). */
#include "raft/configuration.h"
