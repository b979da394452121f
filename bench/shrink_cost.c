/* shrink_cost.c - counts the events that the shrinker spends.  shrink_cost.py compiles it for
 * this tree and for an earlier one, so it uses only what both have.
 *
 *     shrink_cost ENGINE runs FIRST_SEED LAST_SEED    writes SEED.scenario for each failing run
 *     shrink_cost ENGINE shrink FILE…                 shrinks them as `fuzz` does
 *
 * ENGINE is a program, or a shared library that speaks the protocol.  Each line of the output
 * has fields that are separated by tabs: a file, and then its cause, or else its events, trials
 * and remaining commands. */
#include "scenarios/search/flat_text.h"
#include "scenarios/search/random_run.h"
#include "scenarios/search/shrinker.h"
#include "sim/engines/outside/line_library.h"
#include "sim/engines/outside/outside.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { EFFORT = 200000 }; /* that search_worker.c gives to such an engine */

static struct {
    uint64_t events, trials;
    uint32_t commands;
} spent;

static int write_runs(uint64_t first, uint64_t last)
{
    static search_run run;
    const search_space space = {0};
    for (uint64_t seed = first; seed <= last; seed++) {
        if (!search_is_finding(search_run_seed(&space, seed, NULL, &run)))
            continue;
        sim_text text = {0};
        search_verdict verdict;
        search_run_write(&space, &run, &text);
        search_judge(&(search_trial){.text = text.at}, &verdict);
        if (search_is_finding(verdict.result) && !verdict.excuse) {
            char path[64];
            (void)snprintf(path, sizeof path, "%" PRIu64 ".scenario", seed);
            FILE *file = fopen(path, "w");
            if (!file || fputs(text.at, file) < 0 || fclose(file) != 0) {
                perror(path);
                return 2;
            }
            printf("%s\t%s\n", path, verdict.cause);
        }
        sim_text_free(&text);
    }
    return 0;
}

/* A verdict leaves out some events of its trial, so the linker's --wrap sends each cluster
 * here at its end. */
void __real_sim_free(sim *cluster); // NOLINT: the linker defines these names
void __wrap_sim_free(sim *cluster); // NOLINT
void __wrap_sim_free(sim *cluster)  // NOLINT
{
    spent.events += cluster ? sim_seq(cluster) : 0;
    __real_sim_free(cluster);
}

static void judge_and_count(const search_trial *trial, search_verdict *out)
{
    search_judge(trial, out);
    spent.trials++;
}

static void count_commands(void *self, const char *text, const search_verdict *verdict,
                           uint64_t cost)
{
    (void)self, (void)verdict, (void)cost;
    spent.commands = search_count_commands(text);
}

static bool read_file(const char *path, sim_text *out)
{
    FILE *file = fopen(path, "r");
    char piece[4096];
    for (size_t n; file && (n = fread(piece, 1, sizeof piece, file));)
        sim_text_add(out, piece, n);
    return file && fclose(file) == 0 && out->len;
}

static int shrink_files(char **paths)
{
    for (; *paths; paths++) {
        sim_text text = {0};
        sim_text story = {0};
        memset(&spent, 0, sizeof spent);
        if (read_file(*paths, &text))
            search_shrink(&(search_shrink_job){.text = text.at,
                                               .judge = judge_and_count,
                                               .effort = EFFORT,
                                               .improved = count_commands,
                                               .story = &story});
        sim_text_free(&text);
        sim_text_free(&story);
        if (spent.trials < 2) {
            (void)fprintf(stderr, "%s cannot be read, or does not fail\n", *paths);
            return 2;
        }
        printf("%s\t%" PRIu64 "\t%" PRIu64 "\t%" PRIu32 "\n", *paths, spent.events,
               spent.trials, spent.commands);
        (void)fflush(stdout);
    }
    return 0;
}

static bool use_engine(const char *name)
{
    static volatile bool is_loaded;
    sim_error error = {0};
    const sim_engine *engine = line_library_is(name) ? outside_line_library(name, &error)
                                                     : outside_process(name, &error);
    if (!engine) {
        (void)fprintf(stderr, "%s\n", error.text);
        return false;
    }
    line_library_allow(&is_loaded);
    outside_reuse(true);
    return sim_engine_use(engine);
}

int main(int argc, char **argv)
{
    if (argc == 3 && strcmp(argv[1], LINE_LIBRARY_HOST) == 0)
        return line_library_serve(argv[2]);
    const bool writes = argc == 5 && strcmp(argv[2], "runs") == 0;
    if (!writes && (argc < 4 || strcmp(argv[2], "shrink") != 0)) {
        (void)fputs("usage: shrink_cost ENGINE runs FIRST_SEED LAST_SEED\n"
                    "       shrink_cost ENGINE shrink FILE...\n",
                    stderr);
        return 2;
    }
    if (!use_engine(argv[1]))
        return 2;
    const int code = writes
                         ? write_runs(strtoull(argv[3], NULL, 10), strtoull(argv[4], NULL, 10))
                         : shrink_files(argv + 3);
    outside_reuse(false);
    return code;
}
