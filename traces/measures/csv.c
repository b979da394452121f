/* csv.c - a measurement as a CSV file, with a row for each value.  Durations are in ms. */
#include "traces/measures/statistics.h"
#include "traces/out.h"

#include <string.h>

bool measurement_csv(const measurement *m, trace_sink sink)
{
    trace_out *o = trace_out_new(sink);
    sim_text rest = {0};
    trace_out_put(o, "run,engine,seed,measure,value,complete\n");
    for (const measure_series *s = m->series; s < m->series + m->series_n; s++) {
        for (size_t i = 0; i < s->values_n; i++) {
            const sim_measure_value *v = &s->values[i];
            trace_out_csv(o, s->run, strlen(s->run));
            trace_out_char(o, ',');
            trace_out_csv(o, s->engine, strlen(s->engine));
            trace_out_char(o, ',');
            trace_out_u64(o, v->seed);
            trace_out_char(o, ',');
            sim_text_clear(&rest);
            measure_key_put(measure_key_of(v), &rest);
            sim_text_char(&rest, ',');
            sim_text_decimal(&rest, v->value,
                             sim_measure_table[v->kind].is_duration ? 1000 : 1);
            trace_out_bytes(o, rest.at, rest.len);
            trace_out_put(o, v->is_lower_bound ? ",no\n" : ",yes\n");
        }
    }
    const bool is_written = trace_out_flush(o);
    trace_out_free(o);
    sim_text_free(&rest);
    return is_written;
}
