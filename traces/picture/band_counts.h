/* band_counts.h - gives each message that is neither drawn nor hidden to exactly one band.
 *
 *     n1: 5 heartbeats, all acknowledged, every 50 ms; stands for 20 messages
 *
 * A message can leave in one row and end in another.  If it has an arrow, even a short one, no
 * band counts it.  The others count where they end, or where they leave if they do not end in
 * the section.  This applies only if excerpt_counts_messages(). */
#ifndef TRACES_PICTURE_BAND_COUNTS_H
#define TRACES_PICTURE_BAND_COUNTS_H
#include "traces/picture/excerpt.h"

/* After folding: sets message.band and fold.messages, and completes the labels so far. */
void band_counts_find(excerpt *s);
/* Adds the count to the band's last line, unless it is 0. */
void band_counts_add_words(excerpt *s, moment *band);

#endif
