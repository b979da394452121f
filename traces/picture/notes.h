/* notes.h - the lifelines at which an author's note stands. */
#ifndef TRACES_PICTURE_NOTES_H
#define TRACES_PICTURE_NOTES_H
#include "traces/picture/excerpt.h"

/* The next of the nodes and clients that a note names, or NULL.  *names moves behind it. */
const char *notes_next_name(excerpt *s, const char **names);
/* Whether the name is that of a client which only a figure draws: no node and no load. */
bool notes_is_script_client(const excerpt *s, const char *name);
/* Sets m->note, and returns the moment.  The note's text begins with its names if its place
 * does not tell them. */
moment *notes_place(excerpt *s, moment *m);

/* Makes the moment stand at this column too, unless that is EVERYWHERE. */
void notes_add_column(moment *m, int32_t column);

#endif
