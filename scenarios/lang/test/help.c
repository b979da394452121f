/* help.c - what the tables say to people and to shells. */
#include "scenarios/lang/test/lang_test.h"

static bool helps(const char *name, sim_text *out)
{
    sim_text_clear(out);
    return scenario_help(name, out);
}

START_TEST(help_knows_commands_conditions_and_options)
{
    sim_text t = {0};
    ck_assert(helps("partition", &t));
    ck_assert_int_eq(strncmp(t.at,
                             "partition - Cuts every link between the groups.\n\n"
                             "    partition NODES | NODES",
                             60),
                     0);
    ck_assert_ptr_nonnull(strstr(t.at, "For example:\n\n    cluster 5\n"));
    ck_assert(helps("follows", &t));
    ck_assert_ptr_nonnull(strstr(t.at, "    expect NODES follows NODE\n"));
    ck_assert(helps("redirect", &t));
    ck_assert_ptr_nonnull(strstr(t.at, "    expect NAME redirect [NODE]\n"));
    ck_assert(helps("settle_limit", &t));
    ck_assert_ptr_nonnull(strstr(t.at, "option settle_limit 100000"));
    ck_assert(helps("expect", &t));
    ck_assert_ptr_nonnull(strstr(t.at, "Request conditions"));
    sim_text_free(&t);
}
END_TEST

START_TEST(help_knows_words_of_other_languages)
{
    sim_text t = {0};
    ck_assert(helps("stabilize", &t));
    ck_assert_int_eq(strncmp(t.at, "settle - ", 9), 0);
    sim_text_free(&t);
}
END_TEST

START_TEST(help_lists_the_names_that_a_word_takes)
{
    static const char *const rows[][2] = {
        {"message", "\n    RequestVoteReply        term granted"},
        {"AppendEntries", "\n    AppendEntriesReply      term ok prev match"},
        {"event", "\n    crash"},
        {"option", "\n    pre_vote                run a pre-vote before"},
        {"bug", "\n    vote_twice "},
        {"violation", "\n    Log Matching "},
    };
    sim_text t = {0};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        ck_assert(helps(rows[i][0], &t));
        ck_assert_msg(strstr(t.at, rows[i][1]) != NULL, "%s: %s", rows[i][0], t.at);
    }
    sim_text_free(&t);
}
END_TEST

START_TEST(help_suggests_the_nearest_name)
{
    sim_text t = {0};
    ck_assert(!helps("partitoin", &t));
    ck_assert_str_eq(t.at, "partition");
    ck_assert(!helps("xyzzy", &t));
    ck_assert_uint_eq(t.len, 0);
    ck_assert(!helps("", &t));
    sim_text_free(&t);
}
END_TEST

START_TEST(help_fits_a_terminal)
{
    sim_text t = {0};
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        ck_assert(helps(c->name, &t));
        for (const char *line = t.at; *line;) {
            size_t len = strcspn(line, "\n");
            ck_assert_msg(sim_text_columns(line, len) <= 110, "%s: %.*s", c->name, (int)len,
                          line);
            line += len + (line[len] == '\n');
        }
        ck_assert_ptr_null(strchr(t.at, '`'));
    }
    sim_text_free(&t);
}
END_TEST

START_TEST(words_of_the_language_stand_in_quotes)
{
    sim_text t = {0};
    ck_assert(helps("expect", &t));
    ck_assert_ptr_nonnull(strstr(t.at, "'not' belongs to the condition after it"));
    sim_text_free(&t);
}
END_TEST

START_TEST(the_reference_names_everything)
{
    sim_text t = {0};
    scenario_reference(&t);
    const scenario_command_info *c;
    for (uint32_t i = 0; (c = scenario_row(scenario_commands, i, NULL)); i++) {
        ck_assert_ptr_nonnull(strstr(t.at, c->text));
        ck_assert_ptr_nonnull(strstr(t.at, c->example));
    }
    for (uint32_t i = 0; (c = scenario_row(scenario_conditions, i, NULL)); i++)
        ck_assert_ptr_nonnull(strstr(t.at, c->example));
    for (const sim_option_info *o = sim_option_table; o->name; o++)
        ck_assert_ptr_nonnull(strstr(t.at, o->name));
    ck_assert_ptr_nonnull(strstr(t.at, "| `AppendEntries` |"));
    ck_assert_ptr_nonnull(strstr(t.at, "| `truncate` |"));
    ck_assert_ptr_nonnull(strstr(t.at, "### `kv`\n"));
    ck_assert_ptr_nonnull(strstr(t.at, "| `cas K OLD NEW` |"));
    ck_assert_ptr_nonnull(strstr(t.at, "| `not_caught_up` |"));
    sim_text_free(&t);
}
END_TEST

typedef struct names {
    uint32_t commands, conditions, options, messages, others;
} names;

static void count(void *self, const char *kind, const char *name)
{
    names *n = self;
    ck_assert_uint_gt(strlen(name), 0);
    if (!strcmp(kind, "command"))
        n->commands++;
    else if (!strcmp(kind, "condition"))
        n->conditions++;
    else if (!strcmp(kind, "option"))
        n->options++;
    else if (!strcmp(kind, "message"))
        n->messages++;
    else
        n->others++;
}

START_TEST(completion_gets_every_word)
{
    names n = {0};
    scenario_names(count, &n);
    ck_assert_int_eq((int)n.commands, lang_test_count(scenario_commands));
    ck_assert_int_eq((int)n.conditions, lang_test_count(scenario_conditions));
    ck_assert_uint_eq(n.messages, sim_engine_native.type_count);
    ck_assert_uint_gt(n.options, 10);
    ck_assert_uint_gt(n.others, SIM_EVENT_COUNT);
}
END_TEST

static void names_differ(const scenario_group *groups)
{
    const scenario_command_info *a;
    for (uint32_t i = 0; (a = scenario_row(groups, i, NULL)); i++)
        for (uint32_t j = 0; j < i; j++)
            ck_assert_str_ne(a->name, scenario_row(groups, j, NULL)->name);
}

START_TEST(no_name_stands_in_a_table_twice)
{
    names_differ(scenario_commands);
    names_differ(scenario_conditions);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        help_knows_commands_conditions_and_options,
        help_knows_words_of_other_languages,
        help_lists_the_names_that_a_word_takes,
        help_suggests_the_nearest_name,
        help_fits_a_terminal,
        words_of_the_language_stand_in_quotes,
        the_reference_names_everything,
        completion_gets_every_word,
        no_name_stands_in_a_table_twice,
        NULL,
    };
    return lang_test_main("help", tests);
}
