/* order_files.h - the files to which `run --every-order` writes failing orders.
 *
 * The folder of --found often lies inside a folder that is searched.  These files must not
 * become inputs then, or each repetition would write found/found/… one level deeper. */
#ifndef TOOLS_RUN_ORDER_FILES_H
#define TOOLS_RUN_ORDER_FILES_H
#include "tools/wavetank/load/load.h"

/* Appends FOUND/NAME.scenario. */
void run_order_file(const char *found, const load_name *name, sim_text *out);
/* Adds that path for each scenario of the list, unless it is the scenario itself. */
void run_order_files_list(const char *found, const load_list *list, files_list *usual);
/* Adds the files that exist at these paths, or as second files beside them. */
void run_order_files_existing(const files_list *usual, files_list *existing);
/* Whether the path leads to one of these files. */
bool run_order_files_include(const files_list *existing, const char *path);
/* Removes from the list the order files of its other scenarios, except those that `given`, the
 * paths of the command line, names directly.  Says how many it removed. */
void run_order_files_skip(const char *found, char *const *given, int given_n, load_list *list);

#endif
