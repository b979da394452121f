/* message_claims.h - what the sender of a message promises, such as its vote.
 * message_fields.c reads that from its fields. */
#ifndef TRACES_MODEL_MESSAGE_CLAIMS_H
#define TRACES_MODEL_MESSAGE_CLAIMS_H
#include "traces/trace.h"

/* For a message that has its kind and its answer, as after trace_classify(). */
sim_claim trace_claim_of(const trace_envelope *m);

#endif
