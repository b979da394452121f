/* recording.c - see recording.h. */
#include "scenarios/search/recording.h"
#include "scenarios/run/run.h"
#include "traces/io/library_log.h"

#include <assert.h>
#include <string.h>

/* As in a trace of an early release, a command has only its text, from which the model reads
 * the rest.  The options of a restart are the exception. */
static void emit_command(void *self, sim *t, const search_move *move)
{
    search_recording *r = self;
    sim_text_clear(&r->line);
    search_move_write(move, r->config, &r->line);
    r->line.at[strcspn(r->line.at, "\n")] = '\0';
    sim_event_data as = {.command.head.text = r->line.at};
    if (move->verb == MOVE_SET_TIMEOUT)
        as.command.options = strstr(r->line.at, " with ") + strlen(" with ");
    sim_script_event(t, 0, SIM_EVENT_COMMAND, &as);
}

static void record_event(void *self, const sim_event *e)
{
    search_recording *r = self;
    const sim_observer recorder = trace_recorder_observer(r->recorder);
    r->is_given_up = e->seq > r->events_max;
    if (!r->is_given_up)
        recorder.event(recorder.self, e);
}

static trace_recorder *new_recorder(const scenario *opening, sim_config config)
{
    static const char *const names[] = {"n1", "n2", "n3", "n4", "n5", "n6", "n7", "n8", "n9"};
    static const trace_source no_text = {"", "", 0};
    const run_options options = {.name = ""};
    sim_arena arena = {0};
    trace_header header;
    if (opening) {
        run_header(opening, &options, &arena, &header);
    } else {
        assert(config.nodes <= sizeof names / sizeof *names);
        config.names = names;
        run_header_of_config(&config, &options, &arena, &header);
        header.source = &no_text; /* or it would count as a real cluster's */
        header.source_n = 1;
    }
    trace_recorder *recorder = trace_recorder_new(config.engine, &header, TRACE_TYPED);
    sim_arena_free(&arena);
    return recorder;
}

void search_recording_begin(search_recording *r, const scenario *opening, sim_config *config)
{
    assert(!r->passed && config->observers_n <= 1);
    r->narrator = (search_narrator){.emit_command = emit_command, .self = r};
    r->config = config;
    r->recorder = new_recorder(opening, *config);
    if (config->observers_n)
        r->observers[0] = *config->observers;
    config->observers = r->observers;
    if (config->engine->take_output || config->engine->reports) {
        r->library = trace_library_log_new((trace_sink){0});
        r->observers[config->observers_n++] = trace_library_log_clock(r->library);
        config->library_observer = trace_library_log_observer(r->library);
        config->library_observer.omits_output = true;
    }
    r->observers[config->observers_n++] = (sim_observer){record_event, r};
}

void search_recording_end(search_recording *r, bool has_passed)
{
    if (has_passed && !r->is_given_up)
        r->passed = trace_recorder_finish(r->recorder, run_ending_name(RUN_END_PASSED), "", 0);
    else
        trace_recorder_free(r->recorder);
    if (r->passed && r->library)
        (void)trace_library_log_finish(r->library, r->passed);
    trace_library_log_free(r->library);
    sim_text_free(&r->line);
    *r = (search_recording){.events_max = r->events_max, .passed = r->passed};
}
