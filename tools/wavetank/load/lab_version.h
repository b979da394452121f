/* lab_version.h - reads the version of a lab engine, which lists the parts of the 6.5840 Raft
 * lab that the solution has started, such as "3A 3B". */
#ifndef TOOLS_LOAD_LAB_VERSION_H
#define TOOLS_LOAD_LAB_VERSION_H

typedef enum lab_part {
    LAB_ELECTIONS,
    LAB_REPLICATION,
    LAB_PERSISTENCE,
    LAB_SNAPSHOTS,
    LAB_PARTS /* of a cause: unknown */
} lab_part;

extern const char *const lab_part_names[LAB_PARTS]; /* "3A" */

/* Returns a bit for each part that a version lists; 0 if it is not a lab engine's. */
unsigned lab_started_parts(const char *version);

#endif
