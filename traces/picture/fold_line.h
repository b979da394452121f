/* fold_line.h - the part of fold_line.c that excerpt.h does not declare. */
#ifndef TRACES_PICTURE_FOLD_LINE_H
#define TRACES_PICTURE_FOLD_LINE_H
#include "traces/picture/excerpt.h"

/* Like fold_add_script(), but the lines of `earlier` come before those that `to` has. */
void fold_prepend_script(moment *to, moment *earlier);
/* Moves those lines of the script from `from` to `to` that ran before `to`. */
void fold_take_earlier_script(moment *to, moment *from);

#endif
