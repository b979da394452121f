/* words.c - finds the enums for the words of an event (see words.h). */
#include "sim/event/event.h"

#define SIM_NAME(name, text) text,
static const char *const known_disk_ops[] = {SIM_DISK_OPS(SIM_NAME) NULL};
static const char *const known_disk_subjects[] = {SIM_DISK_SUBJECTS(SIM_NAME) NULL};
static const char *const known_snapshot_ops[] = {SIM_SNAPSHOT_OPS(SIM_NAME) NULL};
static const char *const known_verbs[] = {SIM_VERBS(SIM_NAME) NULL};
static const char *const known_command_ops[] = {SIM_COMMAND_OPS(SIM_NAME) NULL};
static const char *const known_hows[] = {SIM_HOWS(SIM_NAME) NULL};
static const char *const known_roles[] = {SIM_ROLES(SIM_NAME) NULL};
#undef SIM_NAME

/* Returns 1 + the position of the word with which the text begins, or 0.  `end` is the
 * character that may follow the word, besides the end of the text. */
static int position_of_word(const char *const *words, const char *text, char end)
{
    for (int i = 0; text && words[i]; i++) {
        const char *word = words[i], *rest = text;
        for (; *word && *word == *rest; word++)
            rest++;
        if (!*word && (!*rest || *rest == end))
            return i + 1;
    }
    return 0;
}

sim_verb sim_verb_named(const char *text)
{
    return (sim_verb)position_of_word(known_verbs, text, ' ');
}

sim_role sim_role_named(const char *word)
{
    const int found = position_of_word(known_roles, word, '\0');
    return found ? (sim_role)(found - 1) : SIM_ROLE_COUNT;
}

void sim_event_identify(sim_event_kind kind, sim_event_data *as)
{
    if (kind == SIM_EVENT_DISK) {
        as->disk.op_id = (sim_disk_op)position_of_word(known_disk_ops, as->disk.op, '\0');
        as->disk.what_id =
            (sim_disk_what)position_of_word(known_disk_subjects, as->disk.what, '\0');
    } else if (kind == SIM_EVENT_COMMAND) {
        const char *verb = as->command.verb;
        as->command.verb_id = sim_verb_named(verb ? verb : as->text.text);
        as->command.op_id =
            (sim_command_op)position_of_word(known_command_ops, as->text.op, '\0');
    } else if (kind == SIM_EVENT_SNAPSHOT) {
        as->snapshot.op_id =
            (sim_snapshot_op)position_of_word(known_snapshot_ops, as->snapshot.op, '\0');
    } else if (kind >= SIM_EVENT_CRASH && kind <= SIM_EVENT_RESUME) {
        as->lifecycle.how_id = (sim_how)position_of_word(known_hows, as->lifecycle.how, '\0');
    }
}
