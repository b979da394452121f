/* message_values.h - reads a message by the table of its type, in line, for code that sees
 * every message of a run.  All other code uses sim_message_describe(). */
#ifndef SIM_MESSAGE_VALUES_H
#define SIM_MESSAGE_VALUES_H
#include "sim/message.h"

/* An engine has types of its own for what stands there, so it is read number by number. */
static inline const void *sim_message_at(const sim_message *m, size_t offset)
{
    return (const char *)m + offset;
}
static inline uint64_t sim_message_number_at(const sim_message *m, size_t offset)
{
    return *(const uint64_t *)sim_message_at(m, offset);
}
static inline bool sim_message_yes_at(const sim_message *m, size_t offset)
{
    return *(const bool *)sim_message_at(m, offset);
}
static inline uint32_t sim_message_count_at(const sim_message *m, size_t offset)
{
    return *(const uint32_t *)sim_message_at(m, offset);
}
static inline sim_entry_id sim_message_point_at(const sim_message *m, size_t offset)
{
    const uint64_t *p = sim_message_at(m, offset);
    return (sim_entry_id){p[0], p[1]};
}

/* Sets the kind of the field, and the members of that kind; the others must be zero.  False:
 * the value is optional, and the message omits it. */
static inline bool sim_message_read(const sim_message_type *type, const sim_message *m,
                                    const sim_message_value *v, sim_field *f)
{
    switch ((sim_value_kind)v->kind) {
    case SIM_VALUE_NUMBER:
        f->kind = SIM_FIELD_NUMBER;
        f->number = sim_message_number_at(m, v->offset);
        break;
    case SIM_VALUE_YESNO:
        f->kind = SIM_FIELD_YESNO;
        f->number = sim_message_yes_at(m, v->offset);
        break;
    case SIM_VALUE_POINT:
        f->kind = SIM_FIELD_POINT;
        f->point = sim_message_point_at(m, v->offset);
        break;
    case SIM_VALUE_BYTES:
        f->kind = SIM_FIELD_NUMBER;
        f->number = sim_message_count_at(m, v->offset);
        break;
    case SIM_VALUE_MEMBERS:
        f->kind = SIM_FIELD_TEXT;
        f->text = *(const char *const *)sim_message_at(m, v->beside);
        f->len = strlen(f->text);
        break;
    case SIM_VALUE_ENTRIES:
        f->kind = SIM_FIELD_ENTRIES;
        f->number = sim_message_number_at(m, v->beside) + 1;
        f->entries = sim_message_at(m, type->bytes);
        f->n = sim_message_count_at(m, v->offset);
        break;
    case SIM_VALUE_RAW: /* nobody asks for it */
        break;
    }
    return !v->optional || f->number || f->point.index;
}

#endif
