/* repeat.c - blocks, as the reference tells them; blocks.c carries them out. */
#include "scenarios/lang/commands/commands.h"

const scenario_command_info lang_block_commands[] = {
    {.name = "repeat",
     .forms = "repeat N\n  …\nend",
     .summary = "Runs its lines N times.",
     .text = "N must be at least 1. A scenario may have at most 1000000 commands after its "
             "blocks are unrolled.",
     .example = "cluster 3\n"
                "elect n1\n"
                "repeat 3\n"
                "  propose n1 \"add 1\"\n"
                "  settle\n"
                "end\n"
                "expect n1 commit 4 state \"3\"\n",
     .guesses = LANG_GUESSES({"loop while times do", "repeat {3}", "a line 'end' closes it"}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_LOOP, .phase = LANG_BLOCK}},
    {.name = "for",
     .forms = "for NAME in WORD…\n  …\nend",
     .summary = "Runs its lines once for each word, with $NAME set to that word.",
     .text =
         "`$n` is replaced in words and in quoted text; `\\$` is a literal dollar sign. "
         "`1..5` expands to five words, and `all` to every node of the cluster. The block may "
         "contain sections.",
     .example = "cluster 3\n"
                "for n in n1 n2 n3\n"
                "  section \"$n leads\"\n"
                "  elect $n\n"
                "  expect leader $n\n"
                "end\n",
     .guesses = LANG_GUESSES(
         {"foreach for-each each", "for n in n1 n2 n3", "a line 'end' closes it"}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_LOOP, .phase = LANG_BLOCK}},
    {.name = "define",
     .forms = "define NAME [PARAMETER]…\n  …\nend",
     .summary = "Defines a new command.",
     .text = "`NAME word word` then runs the lines, with each $PARAMETER replaced by its "
             "argument; quoted text is one argument. A definition must be at the top level of "
             "a file, before or after its use, and cannot be recursive. An error inside it "
             "also names the calling line.",
     .example = "cluster 3\n"
                "define elect_and_commit node text\n"
                "  elect $node\n"
                "  propose $node $text as it\n"
                "  settle\n"
                "  expect it ok\n"
                "end\n"
                "elect_and_commit n1 \"add 1\"\n"
                "elect_and_commit n2 \"add 1\"\n",
     .guesses = LANG_GUESSES(
         {"def function func fn macro procedure proc sub",
          "define name parameter", "a line 'end' closes it"}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_DEFINITION, .phase = LANG_BLOCK}},
    {.name = "end",
     .forms = "end",
     .summary = "Closes the innermost repeat, for or define.",
     .text = "Blocks may be nested, but a definition must be at the top level.",
     .example = "cluster 3\n"
                "repeat 2\n"
                "  for n in all\n"
                "    expect $n up\n"
                "  end\n"
                "end\n",
     .guesses = LANG_GUESSES({"done fi endfor end-repeat end-loop end-define }", "end", NULL}),
     .ops = &(const lang_ops){.role = SCENARIO_ROLE_END, .phase = LANG_BLOCK}},
    {0},
};
