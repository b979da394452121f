/* distance_bands.h - says where messages do not take the time that the title gives.
 *
 * `elect`, `settle` and `deliver` move a message at once, even between two distant sites.
 * Without a word, a reader would take that for a network which is faster than its distances. */
#ifndef TRACES_PICTURE_DISTANCE_BANDS_H
#define TRACES_PICTURE_DISTANCE_BANDS_H
#include "traces/picture/excerpt.h"

/* Adds a band before each such part of the section, and another where it ends. */
void distance_bands_add(excerpt *s);

#endif
