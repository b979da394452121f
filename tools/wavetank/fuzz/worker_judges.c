/* worker_judges.c - chooses a judge, and judges a user's file (see search_worker.h). */
#include "tools/wavetank/fuzz/difference.h"
#include "tools/wavetank/fuzz/search_worker.h"
#include "tools/wavetank/load/load.h"
#include "tools/wavetank/load/waivers.h"

#include <string.h>

search_judge_fn *worker_judge_of(bool compares, bool isolate)
{
    if (compares)
        return isolate ? difference_judge_isolated : difference_judge_here;
    return isolate ? worker_judge_isolated : worker_judge_here;
}

typedef struct judged_file {
    const char *path;
    scenario_overrides over;
    check_waivers waived;
    run_judgment judgment;
    char words[SEARCH_CAUSE_BYTES];
} judged_file;

static void judge_file_here(void *data)
{
    judged_file *file = data;
    load loaded;
    sim_text words = {0};
    sim_text waiver = {0};
    scenario_overrides over = file->over;
    waivers_put_override(file->waived, &waiver);
    over.options = (const char *const[]){waiver.at};
    over.options_n = file->waived != 0;
    if (load_scenario(&loaded, file->path, NULL))
        file->judgment = run_judge(loaded.scenario, &over, NULL, &words);
    sim_text_free(&waiver);
    search_append_line(file->words, trace_or_empty(words.at));
    sim_text_free(&words);
    load_free(&loaded);
    POOL_CLEAR_PADDING(file);
}

run_course worker_judge_file(const char *path, const search_space *space, bool isolate,
                             search_verdict *verdict)
{
    judged_file file = {
        .path = path, .over = search_planting(space->bugs), .waived = space->waived};
    if (!isolate)
        judge_file_here(&file);
    else if (!pool_survives(judge_file_here, &file, sizeof file, NULL))
        return RUN_COURSE_DIFFERS; /* the flat text has not ended its process */
    memcpy(verdict->message, file.words, sizeof file.words);
    verdict->has_skipped = file.judgment.skipped.n > 0;
    return file.judgment.course;
}
