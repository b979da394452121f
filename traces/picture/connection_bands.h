/* connection_bands.h - what a sequence diagram says about TCP connections.
 *
 * A lossy link stalls hundreds of times.  So from one fault or repair to the next, all events
 * of one kind share a band, which stands at the first of them. */
#ifndef TRACES_PICTURE_CONNECTION_BANDS_H
#define TRACES_PICTURE_CONNECTION_BANDS_H
#include "traces/picture/excerpt.h"

/* Adds those bands, and a note on the silence after each heal, to the folded moments. */
void connection_bands_add(excerpt *s);
bool connection_band_is_silence(const moment *m);

#endif
