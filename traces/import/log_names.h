/* log_names.h - names for servers, from the names of their files and hosts. */
#ifndef TRACES_IMPORT_LOG_NAMES_H
#define TRACES_IMPORT_LOG_NAMES_H
#include "traces/import/log_facts.h"

/* The path without its extension and without what rotation adds: "a/s1.log.2.gz" is "a/s1". */
const char *log_path_stem(log_import *import, const char *path);
/* The last component of a path, or the one so many levels above it; "" if there is none. */
const char *log_path_component(log_import *import, const char *path, int levels);

enum {
    NAME_GIVEN,
    NAME_DECLARED,
    NAME_PLACE,
    NAME_FOLDER,
    NAME_ID,
    NAME_ADDRESS,
    NAME_LAST_RESORT,
    NAME_CHOICES
};
/* Gives each server its first choice that no other server shares. A choice may be NULL. */
void log_name_servers(log_import *import, const char *choices[][NAME_CHOICES]);
/* Compares names so that "n2" precedes "n10". */
int log_name_compare(const char *a, const char *b);

#endif
