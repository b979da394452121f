/* log_names.h - names for servers, from the names of their files and hosts. */
#ifndef TRACES_IMPORT_LOG_NAMES_H
#define TRACES_IMPORT_LOG_NAMES_H
#include "traces/import/log_facts.h"

/* The path without its extension and without what rotation adds: "a/s1.log.2.gz" is "a/s1". */
const char *log_path_stem(log_import *import, const char *path);
/* The last component of a path, or the one so many levels above it; "" if there is none. */
const char *log_path_component(log_import *import, const char *path, int levels);

enum {                /* the choices for a server's name, the best first */
       NAME_GIVEN,    /* with --server */
       NAME_DECLARED, /* a line gives it as a name */
       NAME_PLACE,    /* its host, or the stem of its file */
       NAME_FOLDER,   /* of its file */
       NAME_ID,
       NAME_ADDRESS,
       NAME_LAST_RESORT, /* its host or file, even if that is shared */
       NAME_CHOICES
};
/* Gives each server its first choice that no other server shares. A choice may be NULL. */
void log_name_servers(log_import *import, const char *choices[][NAME_CHOICES]);
/* Compares names so that "n2" precedes "n10". */
int log_name_compare(const char *a, const char *b);

#endif
