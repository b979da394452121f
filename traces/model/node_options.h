/* node_options.h - the options of a node at the model's moment, and the lines that set them.
 *
 *     trace_model_seek(m, 53);
 *     const sim_us slowest = trace_model_options(m, n2)->disk_latency.high;
 *     const uint32_t line = trace_model_setting(m, n2, TRACE_OPTION_disk_latency)->line;
 *
 * A node starts with the options of the cluster, which are in the header.  `option n2 …` gives
 * it its own from the start, although the event of that line follows the boot.
 * `restart n2 with …` changes them when that node restarts, so not if the command fails at an
 * earlier node.  scenarios/run/test/test_model_options.c compares this with the simulator.
 *
 * All results are valid as long as the model. */
#ifndef TRACES_MODEL_NODE_OPTIONS_H
#define TRACES_MODEL_NODE_OPTIONS_H
#include "sim/options.h"
#include "traces/trace.h"

#define TRACE_OPTION(field, ...) TRACE_OPTION_##field,
typedef enum trace_option_id { /* the rows of sim_option_table */
                               SIM_OPTIONS(TRACE_OPTION) TRACE_OPTION_COUNT
} trace_option_id;
#undef TRACE_OPTION

typedef struct trace_setting {
    trace_option_id option;
    const char *value;          /* as a scenario writes it; NULL: the trace does not give it */
    uint32_t line;              /* 0: it is the default, or `run --option` has set it */
    sim_set nodes;              /* for which that line has set it */
    const trace_event *command; /* NULL: it is the setting of the cluster */
} trace_setting;

/* An option that the trace does not give has its default here. */
const sim_options *trace_model_options(const trace_model *m, sim_id node);
const trace_setting *trace_model_setting(const trace_model *m, sim_id node,
                                         trace_option_id option);
/* Whether the built-in core has made the run.  A recording may name any engine. */
bool trace_is_of_built_in_core(const trace *t);
/* Whether a node lacks a behavior when its option is off.  A library may have pre-vote or a
 * check of its quorum regardless, and its trace does not say so. */
bool trace_obeys_options(const trace *t);
/* The options that any single node gets in the whole trace, in the order of first mention. */
const trace_option_id *trace_model_own_options(const trace_model *m, size_t *n);

#endif
