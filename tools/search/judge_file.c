/* judge_file.c - see judge_file.h. */
#include "tools/search/judge_file.h"
#include "tools/io/worker_pool.h"
#include "tools/load.h"

static void judge_here(void *data)
{
    judged_file *file = data;
    scenario_overrides over = {.bugs = file->bugs};
    while (file->bugs && file->bugs[over.bugs_n])
        over.bugs_n++;
    load loaded;
    sim_text words = {0};
    if (load_scenario(&loaded, file->path, NULL))
        file->judgment = run_judge(loaded.scenario, &over, NULL, &words);
    search_append_line(file->words, trace_or_empty(words.at));
    sim_text_free(&words);
    load_free(&loaded);
}

void judge_file(judged_file *file, bool isolate)
{
    if (!isolate)
        judge_here(file);
    else if (!pool_survives(judge_here, file, sizeof *file, NULL))
        file->judgment.course = RUN_COURSE_DIFFERS; /* the flat text has survived */
}
