/* Writes a trace, reads it back, and uses the model and an export. */
#include "traces/trace.h"
#include "sim/sim.h"
#include <stdio.h>
#include <string.h>

static bool collect(void *text, const char *bytes, size_t len)
{
    sim_text_format(text, "%.*s", (int)len, bytes);
    return true;
}

static bool open_diagram(void *text, const char *suffix, trace_sink *sink)
{
    *sink = (trace_sink){collect, text};
    return printf("diagram %s\n", suffix) > 0;
}

static bool close_diagram(void *text)
{
    return strstr(((sim_text *)text)->at, "@enduml");
}

int main(void)
{
    const trace_header header = {.format = TRACE_FORMAT, .program = TRACE_PROGRAM_VERSION,
                                 .scenario = "tracing.c", .title = "From C", .about = "",
                                 .engine = "native", .app = "counter", .seed = 1,
                                 .nodes = (const char *const[]){"n1", "n2"}, .nodes_n = 2};
    sim_text text = {0}, diagram = {0};
    trace_writer *w = trace_writer_new((trace_sink){collect, &text}, &sim_engine_native, &header);
    const sim_observer observer = trace_writer_observer(w);
    sim *s = sim_new(&(sim_config){.nodes = 2, .seed = 1, .observers = &observer, .observers_n = 1}, NULL);
    sim_section(s, 0, false, "Election", NULL, 0, NULL, 0);
    sim_elect(s, 1, NULL);
    sim_heartbeat(s, 1, NULL);
    trace_writer_finish(w, "passed", "", sim_digest(s));
    printf("failed %d\n", trace_writer_failed(w));
    sim_free(s);
    trace_writer_free(w);

    trace_error error;
    trace *t = trace_read(text.at, text.len, &error);
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if (e->kind == SIM_NOTE_ROLE)
            printf("%d %s %s\n", (int)e->seq, e->node, trace_text_of(e, "to"));
    trace_model *m = trace_model_new(t);
    trace_model_seek(m, t->events_n);
    uint32_t n;
    const trace_node *node = trace_model_nodes(m, &n);
    printf("%s last %d@%d snapshot %d@%d\n", node->role, (int)node->last_index, (int)node->last_term,
           (int)node->snapshot_index, (int)node->snapshot_term);
    const trace_flying *flying = trace_model_queue(m, &n);
    printf("%s until %d\n", trace_text_of(flying->send, "type"), (int)flying->until_us);
    printf("exported %d\n", trace_export_puml(t, &(trace_puml_options){.messages_max = 50},
                                              (trace_puml_files){open_diagram, close_diagram, &diagram}));
    trace_model_free(m);
    trace_free(t);
    sim_text_free(&text);
    sim_text_free(&diagram);
}
