/* listing.c - see listing.h. */
#include "tools/wavetank/io/listing.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <dirent.h>
#include <string.h>
#include <unistd.h>

enum { LARGE_FOLDER_NAMES = 200 };

typedef struct listing {
    sim_text folder;  /* with its last slash */
    files_list names; /* ascending */
    pid_t reader;     /* a worker must not trust what its parent read long ago */
} listing;

static struct {
    listing *at;
    size_t n, capacity;
} large;

static void read_names(const char *folder, files_list *names)
{
    DIR *entries = opendir(*folder ? folder : ".");
    if (!entries)
        return;
    for (const struct dirent *entry; (entry = readdir(entries));)
        files_list_add(names, entry->d_name);
    (void)closedir(entries);
    SIM_SORT(names->at, names->n, sim_order_of_strings);
}

static void add_matches(const listing *l, const char *beginning, files_list *paths)
{
    size_t low = 0;
    for (size_t high = l->names.n; low < high;) {
        const size_t middle = low + ((high - low) / 2);
        if (strcmp(l->names.at[middle], beginning) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    for (; low < l->names.n && sim_starts_with(l->names.at[low], beginning); low++) {
        sim_text path = sim_text_formatted("%s%s", l->folder.at, l->names.at[low]);
        files_list_add(paths, path.at);
        sim_text_free(&path);
    }
}

static const listing *find_large(const char *folder)
{
    for (size_t i = 0; i < large.n; i++)
        if (strcmp(large.at[i].folder.at, folder) == 0 && large.at[i].reader == getpid())
            return &large.at[i];
    return NULL;
}

void listing_find(const char *beginning, files_list *paths)
{
    const char *name = sim_file_name(beginning);
    listing own = {.folder = sim_text_formatted("%.*s", (int)(name - beginning), beginning)};
    const listing *known = find_large(own.folder.at);
    if (!known)
        read_names(own.folder.at, &own.names);
    add_matches(known ? known : &own, name, paths);
    if (own.names.n >= LARGE_FOLDER_NAMES) {
        own.reader = getpid();
        SIM_LIST_ADD(&large, own);
        return;
    }
    sim_text_free(&own.folder);
    files_list_free(&own.names);
}
