/* typed_commands.c - what a command of a trace means (see typed_fields.h).
 *
 * A command that has a `verb` also has typed fields, such as `on` for its nodes.  One without
 * is mostly read from its text, such as "drop n1 -> n2 AppendEntries", in the words of release
 * 0.2.0. */
#include "sim/options.h"
#include "traces/model/typed_words.h"

#include <string.h>

static bool is_typed(const trace_event *command)
{
    return command->as->command.verb != NULL;
}

/* NULL if the text is a single word. */
static const char *last_word(const trace_event *command)
{
    const char *blank = strrchr(command->as->text.text, ' ');
    return blank ? blank + 1 : NULL;
}

/* ---- fields that a newer trace has ---- */

const trace_event *trace_last_command(const trace *t)
{
    for (uint64_t i = t->events_n; i--;)
        if (t->events[i].kind == SIM_EVENT_COMMAND)
            return &t->events[i];
    return NULL;
}

const char *trace_command_on(const trace_event *command)
{
    if (is_typed(command))
        return trace_or_empty(command->as->command.on);
    const char *blank = strchr(command->as->text.text, ' ');
    return blank ? blank + 1 : ""; /* all after its verb */
}

const char *trace_let_choice(const trace_event *e)
{
    return e->kind == SIM_EVENT_COMMAND && e->as->command.name ? trace_command_on(e) : "";
}

const char *trace_command_request(const trace_event *command)
{
    static const char before_name[] = " as ";
    if (is_typed(command))
        return trace_or_empty(command->as->command.request);
    const size_t len = strlen(before_name);
    const char *name = last_word(command);
    if (!name || (size_t)(name - command->as->text.text) < len)
        return "";
    return sim_starts_with(name - len, before_name) ? name : "";
}

const char *trace_command_messages(const trace *t, const trace_event *command)
{
    if (is_typed(command))
        return trace_or_empty(command->as->command.messages);
    const char *last = last_word(command);
    return last && !word_as_node(t, last) ? last : "";
}

sim_set trace_command_nodes(const trace *t, const trace_event *command)
{
    const char *nodes = command->as->text.nodes;
    sim_arena arena = {0};
    sim_set named = 0;
    for (words word = words_of(&arena, nodes ? nodes : trace_command_on(command)); **word;
         word++) {
        if (word_as_node(t, *word))
            named |= word_as_node(t, *word);
        else if (word_is(*word, "all"))
            named |= sim_first_nodes(t->header.nodes_n);
    }
    sim_arena_free(&arena);
    return named;
}

/* A type or a number, as opposed to a selector of nodes or a word such as `disk`. */
static bool selects_messages(const char *word)
{
    return *word == '#' || (*word >= 'A' && *word <= 'Z');
}

sim_command_op trace_command_op(const trace_event *command)
{
    if (is_typed(command) || command->as->text.op)
        return command->as->command.op_id;
    const char *text = command->as->text.text;
    const sim_verb verb = trace_verb(command);
    if ((verb == SIM_VERB_HOLD || verb == SIM_VERB_RELEASE) &&
        (strstr(text, "->") || selects_messages(trace_command_on(command))))
        return verb == SIM_VERB_HOLD ? SIM_COMMAND_OP_HOLD : SIM_COMMAND_OP_RELEASE;
    if (sim_starts_with(text, "fail app "))
        return SIM_COMMAND_OP_FAIL_APP;
    if (sim_starts_with(text, "mend app "))
        return SIM_COMMAND_OP_MEND_APP;
    return SIM_COMMAND_OP_OTHER;
}

/* A text is resolved if it has only nodes, types, numbers of messages and a few fixed words.
 * Any other word may be a selector, such as `leader`. */
bool trace_command_is_resolved(const trace *t, const trace_event *command)
{
    if (is_typed(command) || command->as->text.links || command->as->text.nodes)
        return true;
    sim_arena arena = {0};
    words word = words_of(&arena, trace_command_on(command));
    while (word_as_node(t, *word) || selects_messages(*word) ||
           word_is(*word, "-> <-> app noop for good"))
        word++;
    const bool is_resolved = !**word;
    sim_arena_free(&arena);
    return is_resolved;
}

/* A skipped command is followed by a note without a node.  One that ends the run is the last,
 * and the footer blames its line. */
bool trace_command_failed(const trace *t, const trace_event *command)
{
    for (const trace_event *e = command + 1; e < t->events + t->events_n; e++) {
        if (e->kind == SIM_EVENT_COMMAND || e->kind == SIM_EVENT_EXPECT ||
            e->kind == SIM_EVENT_SECTION)
            return false;
        if (e->kind == SIM_EVENT_NOTE && !e->node_id)
            return e->as->text.skipped ||
                   (!is_typed(command) && sim_starts_with(e->as->text.text, "skipped: "));
    }
    return trace_failure_at_line(t, command->line) != NULL;
}

/* `load "add 1" every 10ms` begins a load.  Without a quoted command, it ends one. */
void trace_complete_load(const trace *t, const trace_event *command, sim_event_data *as)
{
    static const char every[] = "\" every ";
    const bool is_complete = as->command.every_us || as->command.ends_load;
    if (trace_verb(command) != SIM_VERB_LOAD || is_complete || trace_command_failed(t, command))
        return;
    const char *last_quote = strrchr(as->text.text, '"');
    as->command.ends_load = !last_quote;
    if (last_quote && sim_starts_with(last_quote, every)) {
        const char *period = last_quote + strlen(every);
        (void)sim_parse_us(period, strcspn(period, " "), &as->command.every_us);
    }
}

/* When the last command ends, if it is an `advance` or a `never` and the run has passed; or
 * 0. */
static sim_us end_of_final_wait(const trace *t)
{
    const trace_event *command = trace_last_command(t);
    if (!command || !t->complete || t->violated || strcmp(t->footer.result, "passed") != 0)
        return 0;
    if (trace_verb(command) != SIM_VERB_ADVANCE && trace_verb(command) != SIM_VERB_NEVER)
        return 0;
    const char *duration = last_word(command);
    sim_us us = 0;
    return duration && sim_parse_us(duration, strlen(duration), &us) ? command->at_us + us : 0;
}

sim_us trace_end_us(const trace *t)
{
    const sim_us last_us = t->events_n ? t->events[t->events_n - 1].at_us : 0;
    /* An older footer has no end, and that of a damaged file may be any number. */
    if (t->footer.end_us > last_us && t->footer.end_us <= INT64_MAX / 4)
        return t->footer.end_us;
    const sim_us wait_us = end_of_final_wait(t);
    return wait_us > last_us ? wait_us : last_us;
}

uint32_t trace_option_line_in_source(const trace *t, const char *name)
{
    const char *at = t->header.source_n ? t->header.source[0].text : "";
    for (uint32_t line = 1; *at; line++) {
        at += strspn(at, " \t");
        const char *rest = sim_starts_with(at, "option") ? at + strlen("option") : "";
        if (sim_starts_with(rest + strspn(rest, " \t"), name))
            return line;
        at += strcspn(at, "\n");
        if (*at)
            at++;
    }
    return 0;
}

/* ---- what every trace has only as text ---- */

bool trace_heals_all(const trace_event *e)
{
    return e->kind == SIM_EVENT_HEAL && strcmp(e->as->links.text, "all") == 0;
}

bool trace_command_checks(const trace_event *e)
{
    const sim_verb verb = trace_verb(e);
    return verb == SIM_VERB_AWAIT || verb == SIM_VERB_NEVER ||
           (verb == SIM_VERB_SETTLE && strstr(e->as->text.text, " until "));
}

bool trace_command_is_about_noop(const trace_event *e)
{
    const char *text = e->kind == SIM_EVENT_COMMAND ? e->as->text.text : "";
    return (sim_starts_with(text, "hold noop ") || sim_starts_with(text, "release noop ")) &&
           !strstr(text, "->"); /* a node may have that name */
}

const char *trace_slow_disk_time(const trace_event *command)
{
    return last_word(command);
}

/* The last word is the amount: "-20ms" or "+5%". */
bool trace_clock_change(const trace_event *command, int64_t *amount)
{
    const char *number = last_word(command);
    if (!number)
        return false;
    const bool is_negative = *number == '-';
    if (is_negative || *number == '+')
        number++;
    uint64_t size = 0;
    const bool is_valid = trace_verb(command) == SIM_VERB_SKEW
                              ? sim_parse_us(number, strlen(number), &size)
                              : sim_parse_ppm(number, strlen(number), &size);
    if (!is_valid || size > INT64_MAX)
        return false;
    *amount = is_negative ? -(int64_t)size : (int64_t)size;
    return true;
}

const trace_event *trace_drop_of_answer(const trace *t, const trace_event *loss,
                                        const char *client)
{
    for (const trace_event *e = loss - 1; e > t->events; e--) {
        const char *receiver = trace_verb(e) == SIM_VERB_DROP ? last_word(e) : NULL;
        if (receiver && sim_equals(receiver, client) &&
            sim_has(trace_command_nodes(t, e), loss->node_id))
            return e;
    }
    return NULL;
}
