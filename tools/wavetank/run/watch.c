/* watch.c - polls the contents of files, which works with every editor and file system. */
#include "tools/wavetank/run/watch.h"
#include "sim/base/hash.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/run/order_files.h"

#include <poll.h>
#include <string.h>
#include <sys/stat.h>

enum { POLL_MS = 150 };

static uint64_t hash_contents(const run_watch *watch)
{
    uint64_t hash = 1;
    files_error error;
    for (size_t i = 0; i < watch->files.n; i++) {
        sim_text text = {0};
        struct stat status;
        if (stat(watch->files.at[i], &status) == 0 && S_ISREG(status.st_mode) &&
            files_read(watch->files.at[i], SCENARIO_TEXT_MAX, &text, &error))
            hash = sim_hash_bytes(hash + (uint64_t)status.st_mtime, text.at, text.len);
        sim_text_free(&text);
    }
    files_list written = {0};
    run_order_files_existing(&watch->order_files, &written);
    for (int i = 0; i < watch->paths_n; i++) {
        files_list found = {0};
        if (!files_walk(watch->paths[i], ".scenario", &found,
                        &error)) /* that is a change too */
            hash = sim_hash_bytes(hash, error.text, strlen(error.text));
        for (size_t k = 0; k < found.n; k++)
            if (!run_order_files_include(&written, found.at[k]))
                hash = sim_hash_bytes(hash, found.at[k], strlen(found.at[k]));
        files_list_free(&found);
    }
    files_list_free(&written);
    return hash;
}

void run_watch_begin(run_watch *watch, const load_list *scenarios, const char *found)
{
    if (found)
        run_order_files_list(found, scenarios, &watch->order_files);
    for (size_t i = 0; i < scenarios->n; i++) {
        load loaded;
        /* The files of a scenario with mistakes are watched too. */
        (void)load_scenario(&loaded, scenarios->at[i].path.at, NULL);
        for (size_t k = 0; k < loaded.read.n; k++)
            if (!files_list_has(&watch->files, loaded.read.at[k]))
                files_list_add(&watch->files, loaded.read.at[k]);
        load_free(&loaded);
    }
    watch->hash = hash_contents(watch);
}

bool run_watch_wait(run_watch *watch)
{
    fflush(stdout);
    if (!cmd_interrupted)
        cmd_message("watching %zu file%s; Ctrl-C ends it", watch->files.n,
                    sim_plural(watch->files.n));
    /* An editor saves in several steps, so a change must last for two polls. */
    uint64_t previous = watch->hash;
    while (!cmd_interrupted) {
        poll(NULL, 0, POLL_MS);
        const uint64_t hash = hash_contents(watch);
        if (hash != watch->hash && hash == previous)
            break;
        previous = hash;
    }
    files_list_free(&watch->files);
    files_list_free(&watch->order_files);
    return !cmd_interrupted;
}
