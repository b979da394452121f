/* pool_progress.c - shows how far a pool's work has come: as one line that a terminal redraws,
 * or else as a message now and then. */
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/pool_parts.h"
#include "tools/wavetank/io/terminal.h"

#include <inttypes.h>
#include <unistd.h>

enum { SECOND = 1000 * 1000, LOG_FIRST_US = 10 * SECOND, LOG_PAUSE_MAX_US = 60 * SECOND };

static bool progress_shown;

bool pool_is_progress_shown(void)
{
    return progress_shown;
}

bool pool_can_show_progress(void)
{
    return isatty(STDOUT_FILENO) && !terminal_is_dumb();
}

void pool_clear_progress(void)
{
    if (progress_shown)
        terminal_clear_line();
    progress_shown = false;
}

void pool_show_progress(const pool_client *client)
{
    int rows, columns;
    sim_text line = sim_text_of("");
    client->describe(client->self, &line);
    terminal_size(&rows, &columns);
    terminal_clear_line();
    printf("%.*s", (int)terminal_fitting(line.at, strcspn(line.at, "\n"), columns - 1),
           line.at);
    fflush(stdout);
    progress_shown = true;
    sim_text_free(&line);
}

/* Logs after 10, 20, 40 and 80 seconds, and then once a minute.  The time counts over all pools
 * of the program, because long work may consist of many short ones. */
void pool_log_progress(const pool_client *client)
{
    static uint64_t began, due_us = LOG_FIRST_US;
    if (!began)
        began = cmd_wall_us();
    const uint64_t passed_us = cmd_wall_us() - began;
    if (passed_us < due_us)
        return;
    sim_text line = sim_text_of("");
    client->describe(client->self, &line);
    if (line.len) {
        due_us = passed_us + (passed_us < LOG_PAUSE_MAX_US ? passed_us : LOG_PAUSE_MAX_US);
        cmd_message("still working after %" PRIu64 " s: %s", passed_us / SECOND, line.at);
    }
    sim_text_free(&line);
}
