/* kind_bit.h - sets of kinds of events, as in SIM_KIND_BIT(SEND) | SIM_KIND_BIT(DELIVER). */
#ifndef SIM_EVENT_KIND_BIT_H
#define SIM_EVENT_KIND_BIT_H
#include "sim/event/event.h"

#define SIM_KIND_BIT(name) (UINT64_C(1) << SIM_EVENT_##name)

#endif
