/* content.h - selects messages by what they contain.
 *
 *     sim_select_content(t, &appends, run);
 *     sim_hold_messages(t, &link_and_type, false, &error);
 *     sim_select_content(t, NULL, NULL);
 */
#ifndef SIM_CONTENT_H
#define SIM_CONTENT_H
#include "sim/engine.h"

typedef struct sim_content {
    const char *text; /* "AppendEntries entries at least 1"; equal texts select alike */
    const struct sim_forged_field *fields;
    uint32_t fields_n;
    bool (*matches)(void *self, const struct sim_content *content, const sim_message *m);
} sim_content;

struct sim;
/* From now on, a filter with a type also needs this content, unless it is NULL.  A hold keeps
 * both pointers until it is released. */
void sim_select_content(struct sim *t, const sim_content *content, void *self);

#endif
