/* log_import.c - runs the stages of an import (see log_import.h and log_facts.h). */
#include "sim/base/memory.h"
#include "traces/import/log_copies.h"

#include <stdlib.h>

log_import *log_import_new(const log_options *options)
{
    log_import *import = sim_alloc(sizeof *import);
    import->options = *options;
    import->facts.at = sim_grow(NULL, &import->facts_capacity, 1, sizeof *import->facts.at);
    import->matcher = log_matcher_new(options);
    return import;
}

bool log_import_finish(log_import *import)
{
    if (!log_choose_format(import))
        return false;
    log_remove_copies(import);
    log_repair(import);
    log_join_pods(import);
    if (!log_select_groups(import) || !log_identify(import))
        return false;
    log_order_histories(import);
    log_draw_inferences(import);
    log_separate_clusters(import);
    for (log_facts cluster = {0}; log_next_cluster(import->facts, &cluster);) {
        log_remove_false_reports(import, cluster);
        log_remove_doubts(import, cluster);
    }
    log_sort(&import->facts, log_by_server);
    for (log_facts cluster = {0}; log_next_cluster(import->facts, &cluster);) {
        log_order_cluster(import, cluster);
        log_doubt_clocks(import, cluster);
    }
    log_join_clock_periods(import);
    return log_write_recording(import);
}

const log_result *log_import_result(const log_import *import)
{
    return &import->result;
}

void log_import_free(log_import *import)
{
    log_matcher_free(import->matcher);
    sim_key_table_free(&import->labels);
    sim_key_table_free(&import->mentions);
    sim_key_table_free(&import->texts);
    sim_key_table_free(&import->streams);
    sim_key_table_free(&import->links);
    sim_text_free(&import->result.recording);
    sim_key_table_free(&import->groups);
    free(import->result.groups);
    free(import->facts.at);
    sim_key_table_free(&import->kinds);
    free(import->runs);
    free(import->result.remarks);
    free(import->result.clock_periods);
    for (uint32_t i = 0; i < import->result.files_n; i++)
        free(import->files[i].hashes);
    free(import->files);
    free(import->parts);
    free(import);
}
