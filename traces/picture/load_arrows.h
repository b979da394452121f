/* load_arrows.h - under load, gives each arrow a label and two ends of its own.
 *
 * Requests overlap, and TCP holds a message for seconds, so a message often leaves or arrives
 * in what a band stands for.  Such an arrow is drawn in two parts, of which either may be
 * missing. Its sender has a short stub that says what holds it up.  Its arrival has a whole
 * arrow, from a ring on the sender's lifeline, with the time at which it was sent. */
#ifndef TRACES_PICTURE_LOAD_ARROWS_H
#define TRACES_PICTURE_LOAD_ARROWS_H
#include "traces/picture/excerpt.h"

/* All bands must be among the moments, and no stub yet. */
void load_arrows_untangle(excerpt *s);

#endif
