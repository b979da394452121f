/* log_pods.c - makes one server of the numbered files that the kubelet keeps for a container.
 *
 * POD/CONTAINER/0.log ends at the first restart, where 1.log begins. People also number their
 * servers, as in logs/1.log and logs/2.log, but those files cover the same time. */
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "traces/import/log_names.h"

#include <stdlib.h>

typedef struct numbered_file {
    log_file *file;
    const char *folder; /* NULL: the file is not numbered, or has no facts */
    int64_t first_us, last_us;
} numbered_file;

/* The folder of a stem such as "a/b/0", or NULL if the stem is no number. */
static const char *folder_of_number(log_import *import, const char *stem)
{
    const char *slash = strrchr(stem, '/');
    const char *title = slash ? slash + 1 : stem;
    if (!*title || title[strspn(title, "0123456789")])
        return NULL;
    return log_text(import, stem, slash ? (size_t)(slash - stem) : 0);
}

static int by_folder_and_time(const void *a, const void *b)
{
    const numbered_file *x = a, *y = b;
    if (x->folder != y->folder)
        return strcmp(x->folder, y->folder);
    return x->first_us != y->first_us ? SIM_COMPARE(x->first_us, y->first_us)
                                      : SIM_COMPARE(x->last_us, y->last_us);
}

/* The files are those of one folder, in the order of time. */
static bool are_from_one_container(log_import *import, const numbered_file *files, size_t n)
{
    const char *pod = log_path_component(import, files->folder, 1);
    const bool is_first_run =
        strcmp(log_path_component(import, files->file->stem, 0), "0") == 0;
    /* The kubelet calls the folder NAMESPACE_POD_UID, and deletes the oldest files. */
    if (!is_first_run && !strchr(pod, '_'))
        return false;
    for (size_t i = 1; i < n; i++) {
        const bool is_same_run = files[i].file->stem == files[i - 1].file->stem;
        if (!is_same_run &&
            (!files[i].file->has_stamps || files[i].first_us < files[i - 1].last_us))
            return false;
    }
    return true;
}

/* A stem's last component names its server, and its folders keep containers apart. */
static const char *stem_of_container(log_import *import, const numbered_file *first)
{
    const char *pod = log_path_component(import, first->folder, 1);
    if (!*pod || *pod == '.')
        return *first->folder && *first->folder != '.' ? first->folder : first->file->stem;
    sim_text text = sim_text_formatted("%s/%s", first->folder, pod);
    const char *stem = log_text(import, text.at, text.len);
    sim_text_free(&text);
    return stem;
}

/* Fills `files`, which has room for all, and returns their number. */
static size_t find_numbered_files(log_import *import, numbered_file *files)
{
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++) {
        numbered_file *f = &files[import->parts[fact->part].file];
        if (!f->file) {
            log_file *file = log_file_of(import, fact);
            *f = (numbered_file){file, folder_of_number(import, file->stem), fact->at_us,
                                 fact->at_us};
        }
        if (fact->at_us < f->first_us)
            f->first_us = fact->at_us;
        if (fact->at_us > f->last_us)
            f->last_us = fact->at_us;
    }
    size_t n = 0;
    for (uint32_t i = 0; i < import->result.files_n; i++)
        if (files[i].folder)
            files[n++] = files[i];
    return n;
}

void log_join_pods(log_import *import)
{
    numbered_file *files = sim_alloc((import->result.files_n + 1) * sizeof *files);
    const size_t n = find_numbered_files(import, files);
    qsort(files, n, sizeof *files, by_folder_and_time);
    for (size_t first = 0, end = 0; first < n; first = end) {
        while (end < n && files[end].folder == files[first].folder)
            end++;
        if (!are_from_one_container(import, files + first, end - first))
            continue;
        const char *stem = stem_of_container(import, &files[first]);
        for (size_t i = first; i < end; i++)
            files[i].file->stem = stem;
    }
    free(files);
}
