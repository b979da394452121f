/* pairing.h - pairs the replies of a trace with their requests, for model.c. */
#ifndef TRACES_MODEL_PAIRING_H
#define TRACES_MODEL_PAIRING_H
#include "traces/model/replies.h"

typedef struct seq_list {
    uint32_t *at;
    size_t n, capacity;
} seq_list;

/* Zero is valid.  It reads the trace as far as the questions require. */
typedef struct pairing {
    uint64_t read;     /* the number of events */
    uint32_t *answers; /* by the position of a send: see pairing.c */
    size_t answers_n, capacity;
    /* By receiver, caller and call: the deliveries that may still get a reply, oldest first. */
    seq_list *open;
    size_t open_n;
    seq_list spare; /* memory for the replies of a batch */
} pairing;

/* As trace_model_request() and trace_model_acknowledged(), for the send of the reply. */
const trace_event *pairing_request(pairing *p, const trace *t, const trace_event *send);
bool pairing_acknowledged(pairing *p, const trace *t, const trace_event *send, uint64_t *index);
void pairing_free(pairing *p);

#endif
