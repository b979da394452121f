/* Reads a stored trace: the first event of each kind with all its values, the model, exports. */
#include "traces/out.h"
#include "traces/trace.h"
#include <stdio.h>
#include <string.h>

static void print_values(const trace_value *values, uint32_t n)
{
    for (const trace_value *v = values; n--; v++) {
        if (v->kind == TRACE_NUMBER)
            printf(" %s=%d", v->name, (int)v->number);
        if (v->kind == TRACE_TEXT)
            printf(" %s='%s'", v->name, v->text);
        for (uint32_t i = 0; v->kind == TRACE_TEXTS && i < v->n; i++)
            printf(" %s[%u]='%s'", v->name, i, v->texts[i]);
    }
}

int main(void)
{
    static char bytes[1 << 16];
    trace_error error;
    trace *t = trace_read(bytes, fread(bytes, 1, sizeof bytes, stdin), &error);
    printf("%s: %s, complete %d, recording %d\n", t->header.title, t->footer.result, t->complete,
           trace_is_recording(t));
    bool seen[SIM_EVENT_COUNT] = {0};
    sim_text text = {0};
    trace_out *out = trace_out_new(trace_text_sink(&text));
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_ROLE && trace_text_is(e, "to", "leader"))
            trace_out_put(out, trace_state_of(e, "leader")->text);
        if (seen[e->kind])
            continue;
        seen[e->kind] = true;
        printf("%d %d %d %u %u %s '%s'", (int)e->seq, (int)e->at_us, (int)e->cause, e->section,
               e->file_line, sim_event_kind_name(e->kind), e->node);
        print_values(e->values, e->values_n);
        print_values(e->state, e->state_n);
        if (e->kind == SIM_EVENT_DELIVER)
            print_values(trace_value_of(trace_message(t, trace_number_of(e, "id")), "last"), 1);
        puts("");
    }
    trace_out_flush(out);
    trace_out_free(out);
    trace_model *m = trace_model_new(t);
    while (trace_model_step(m)) {}
    uint32_t n;
    const trace_node *node = &trace_model_nodes(m, &n)[trace_node_of(t, text.at)];
    printf("%s %s, vote %s, last %d\n", node->name, node->role, node->vote, (int)node->last.index);
    sim_text_clear(&text);
    trace_export_csv(t, trace_text_sink(&text));
    printf("%.*s\n", (int)strcspn(text.at, "\r\n"), text.at);
    trace_model_free(m);
    trace_free(t);
    sim_text_free(&text);
}
