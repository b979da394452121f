/* program_stack.c - see program_stack.h. */
#include "sim/engines/outside/program_stack.h"
#include "sim/base/stack_trace.h"

#include <string.h>

bool outside_stack_stays_in_adapter(const char *text)
{
    sim_stack stack;
    sim_stack_read(text, false, &stack);
    const char *adapter = NULL;
    /* The Rust binding leaves out its own frames below the adapter. */
    bool has_binding = strstr(text, "thread 'main' panicked at ") != NULL;
    bool stays = !stack.is_partial;
    for (size_t i = 0; i < stack.n; i++) {
        const sim_frame *f = &stack.at[i];
        has_binding |= f->owner == SIM_FRAME_BINDING;
        if (f->owner != SIM_FRAME_USER || !*f->function)
            continue;
        /* An adapter's goroutine may only pass on what the library has returned. */
        stays &= f->line && !f->thread && (!adapter || strcmp(adapter, f->file) == 0);
        adapter = f->file;
    }
    sim_stack_free(&stack);
    return stays && has_binding && adapter;
}

void outside_stack_put_running(const char *dump, sim_text *out)
{
    enum { FRAMES_MAX = 6 };
    sim_stack stack;
    sim_stack_read(dump, true, &stack);
    for (size_t i = 0, shown = 0, thread = 0; i < stack.n && shown < FRAMES_MAX; i++) {
        const sim_frame *f = &stack.at[i];
        if (f->owner != SIM_FRAME_USER || strcmp(f->function, "main.main") == 0 ||
            (shown && f->thread != thread))
            continue;
        thread = f->thread;
        sim_text_format(out, "%s  at %s (%s:%u)\n", shown++ ? "" : "\nIt was running:\n",
                        f->function, f->file, f->line);
    }
    sim_stack_free(&stack);
}
