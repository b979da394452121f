/* mistakes_blocks.h - texts with mistakes in sections, texts, blocks, definitions and includes,
 * and rarer ones (see mistakes.c). */
#ifndef SCENARIOS_LANG_TEST_MISTAKES_BLOCKS_H
#define SCENARIOS_LANG_TEST_MISTAKES_BLOCKS_H
#include "scenarios/lang/test/mistakes_words.h"

/* clang-format off */
static const struct mistake of_blocks[] = {
    {"features",
     TEXT("cluster 5\n"
          "uses foo\n"
          "uses leader_election.x leader_election.x\n"
          "tests leader_election.x\n"
          "tests leader_elction.re_election\n"
          "tests other.thing\n"
          "uses\n"),
     "2:6+3 'foo' is no name of a feature | a feature is written primary.branch: leader_election.re_election\n"
     "3:24+17 this section names 'leader_election.x' already | a feature that a section tests it uses as well\n"
     "4:7+17 this section names 'leader_election.x' already | a feature that a section tests it uses as well\n"
     "5:7+26 there is no feature 'leader_elction.re_election' | did you mean 'leader_election.re_election'?\n"
     "6:7+11 there is no feature 'other.thing' | 'wavetank features' lists them\n"
     "7:5+1 a feature is missing here | write: uses FEATURE…\n"},
    {"sections",
     TEXT("cluster 5\n"
          "section\n"
          "section x\n"
          "prepare \"a\" b\n"),
     "2:8+1 the title is missing here | write: section \"title\"\n"
     "3:9+1 the title must stand in \"quotes\" | write: section \"x\"\n"
     "4:13+1 'b' does not belong here | write: prepare \"title\"\n"},
    {"a text without an end",
     TEXT("cluster 5\n"
          "note \"abc\n"
          "note \"a\\qb\"\n"
          "note \"a\\\n"),
     "2:6+4 this text has no closing quote | end it with \"; a \\\" inside stands for a quote\n"
     "3:8+2 there is no escape '\\q' | the escapes are \\\" \\\\ \\n and \\$\n"
     "4:6+3 this text has no closing quote | end it with \"; a \\\" inside stands for a quote\n"
     "4:8+1 there is no escape '\\' | the escapes are \\\" \\\\ \\n and \\$\n"},
    {"a long text without an end",
     TEXT("cluster 5\n"
          "note \"\"\"abc\n"
          "def\n"),
     "2:6+3 this long text has no end | end it with \"\"\"\n"},
    {"bytes",
     TEXT("cluster 3 # a file that begins like text\n"
          "note \"\377\"\n"
          "note \"\000\"\n"
          "note \"\001\"\n"
          "cr\200ash n1\n"
          "\ttimeout n7\n"
          "note \"\303\251\342\206\222\" n7\n"),
     "2:7+1 the byte 0xff here is not UTF-8 | a scenario is plain text in UTF-8\n"
     "3:7+1 a NUL byte cannot stand in a scenario | a scenario is plain text in UTF-8\n"
     "4:7+1 control character 0x01 in the text | a scenario is plain text in UTF-8\n"
     "5:3+1 the byte 0x80 here is not UTF-8 | a scenario is plain text in UTF-8\n"
     "6:10+2 there is no node 'n7' in this cluster | the cluster is n1 n2 n3\n"
     "7:11+2 'n7' does not belong here | write: note [NODES] \"text\", or note CLIENT \"text\"\n"},
    {"an end without a block",
     TEXT("cluster 5\n"
          "end\n"
          "repeat 2\n"
          "end\n"
          "end\n"),
     "2:1+3 there is no 'repeat', 'for' or 'define' that this 'end' ends\n"
     "5:1+3 there is no 'repeat', 'for' or 'define' that this 'end' ends\n"},
    {"a block without an end",
     TEXT("cluster 5\n"
          "repeat 2\n"
          "  timeout n7\n"),
     "2:1+6 this 'repeat' has no 'end' | close it with a line 'end'\n"
     "3:11+2 there is no node 'n7' in this cluster | the cluster is n1 n2 n3 n4 n5\n"},
    {"bad repeats",
     TEXT("cluster 5\n"
          "repeat 0\n"
          "end\n"
          "repeat x\n"
          "end\n"
          "repeat\n"
          "end\n"
          "repeat 2 3\n"
          "end\n"
          "repeat 2\n"
          "end now\n"),
     "2:8+1 the number of rounds must be at least 1 and at most 1000000, not '0'\n"
     "4:8+1 the number of rounds must be a number, not 'x' | write: repeat N\n"
     "6:7+1 the number of rounds is missing here | write: repeat N\n"
     "8:10+1 '3' does not belong here | write: repeat N\n"
     "11:5+3 nothing may follow 'end'\n"},
    {"no rounds are not too many commands",
     TEXT("cluster 3\n"
          "repeat 0\n"
          "  elect n1\n"
          "end\n"),
     "2:8+1 the number of rounds must be at least 1 and at most 1000000, not '0'\n"},
    {"bad fors",
     TEXT("cluster 5\n"
          "for\n"
          "end\n"
          "for n\n"
          "end\n"
          "for n in\n"
          "end\n"
          "for 1 in n1\n"
          "end\n"
          "for n in followers\n"
          "end\n"
          "for n in 5..1\n"
          "end\n"
          "for n in n1\n"
          "for n in n2\n"
          "end\n"
          "end\n"),
     "2:4+1 a variable is missing here | write: for n in n1 n2 n3\n"
     "4:6+1 'in' is missing here | write: for n in n1 n2 n3\n"
     "6:9+1 what to go through is missing here | write: for n in n1 n2 n3\n"
     "8:5+1 '1' is no name for a variable | write: for n in n1 n2 n3\n"
     "10:10+9 who the followers are is known only when it runs | name the nodes, or write 'all'\n"
     "12:10+4 this range goes down | a range goes up: 1..5\n"
     "15:5+1 '$n' means something here already | choose another name | with n = 'n1', from x.scenario:14\n"},
    {"a for through too much",
     TEXT("cluster 1\n"
          "for n in 1..4096 x\n"
          "end\n"
          "for n in 0..18446744073709551615\n"
          "end\n"),
     "2:18+1 a 'for' goes through 4096 words at most | make two of it\n"
     "4:10+23 a 'for' goes through 4096 words at most | make two of it\n"},
    {"a mistake inside a for",
     TEXT("cluster 5\n"
          "for n in n1 n9\n"
          "  crash $n\n"
          "end\n"),
     "3:9+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5 | with n = 'n9', from x.scenario:2\n"},
    {"an unknown variable",
     TEXT("cluster 5\n"
          "for n in n1 n2\n"
          "  crash $m\n"
          "  note \"$m and $nn\"\n"
          "end\n"
          "crash $n\n"),
     "3:9+2 there is no variable '$m' here | a dollar that is none is written \\$ | with n = 'n1', from x.scenario:2\n"
     "4:8+12 there is no variable '$m' here | a dollar that is none is written \\$ | with n = 'n1', from x.scenario:2\n"
     "6:7+2 there is no variable '$n' here | a dollar that is none is written \\$\n"},
    {"bad definitions",
     TEXT("cluster 5\n"
          "define\n"
          "end\n"
          "define crash\n"
          "end\n"
          "define a x x\n"
          "end\n"
          "define b \"x\"\n"
          "end\n"
          "define c\n"
          "end\n"
          "define c\n"
          "end\n"),
     "2:7+1 a name is missing here | write: define NAME PARAMETER …\n"
     "4:8+5 'crash' is a command already | choose another name\n"
     "6:12+1 there are two parameters 'x'\n"
     "8:10+3 'x' is no name for a parameter | write the name only, and $name in the lines below\n"
     "12:8+1 'c' is defined twice | it stands at x.scenario:10\n"},
    {"a definition inside a block",
     TEXT("cluster 5\n"
          "repeat 2\n"
          "  define a\n"
          "  end\n"
          "end\n"),
     "3:3+6 'define' cannot stand inside a block | move it to the top of the file\n"},
    {"a definition that calls itself",
     TEXT("cluster 5\n"
          "define r\n"
          "  s\n"
          "end\n"
          "define s\n"
          "  r\n"
          "end\n"
          "r\n"),
     "6:3+1 'r' calls itself | a definition cannot use itself | in 's', called at x.scenario:3, in 'r', called at x.scenario:8\n"},
    {"a definition with too few and too many words",
     TEXT("cluster 5\n"
          "define e node text\n"
          "  propose $node $text\n"
          "end\n"
          "e n1\n"
          "e n1 \"a\" b\n"),
     "5:5+1 'e' takes 2 words, not 1 | write: e node text\n"
     "6:10+1 'e' takes 2 words, not 3 | write: e node text\n"},
    {"a mistake inside a definition",
     TEXT("cluster 5\n"
          "define e node\n"
          "  elect $node\n"
          "end\n"
          "define f node\n"
          "  e $node\n"
          "end\n"
          "f n7\n"),
     "3:9+5 there is no node 'n7' in this cluster | the cluster is n1 n2 n3 n4 n5 | in 'e', called at x.scenario:6, in 'f', called at x.scenario:8\n"},
    {"a definition that nobody calls",
     TEXT("cluster 5\n"
          "define unused x\n"
          "  crush n1\n"
          "  crash n8\n"
          "  crash $x\n"
          "  expect it ok\n"
          "end\n"),
     "3:3+5 there is no command 'crush' | did you mean 'crash'?\n"
     "4:9+2 there is no node 'n8' in this cluster | the cluster is n1 n2 n3 n4 n5\n"},
    {"a definition with a name like it",
     TEXT("cluster 5\n"
          "define elect_all\n"
          "  elect n1\n"
          "end\n"
          "elct_all\n"),
     "5:1+8 there is no command 'elct_all' | did you mean 'elect_all'?\n"},
    {"too much",
     TEXT("cluster 5\n"
          "repeat 1000\n"
          "  repeat 2000\n"
          "    timeout n1\n"
          "  end\n"
          "end\n"),
     "2:1+6 the scenario has more than 1000000 commands when its blocks are unrolled | repeat less\n"},
    {"more than can be unrolled",
     TEXT("cluster 5\n"
          "define a0\n"
          "  a1\n"
          "  a1\n"
          "end\n"
          "define a1\n"
          "  a2\n"
          "  a2\n"
          "end\n"
          "define a2\n"
          "  a3\n"
          "  a3\n"
          "end\n"
          "define a3\n"
          "  a4\n"
          "  a4\n"
          "end\n"
          "define a4\n"
          "  a5\n"
          "  a5\n"
          "end\n"
          "define a5\n"
          "  a6\n"
          "  a6\n"
          "end\n"
          "define a6\n"
          "  a7\n"
          "  a7\n"
          "end\n"
          "define a7\n"
          "  a8\n"
          "  a8\n"
          "end\n"
          "define a8\n"
          "  a9\n"
          "  a9\n"
          "end\n"
          "define a9\n"
          "  a10\n"
          "  a10\n"
          "end\n"
          "define a10\n"
          "  a11\n"
          "  a11\n"
          "end\n"
          "define a11\n"
          "  a12\n"
          "  a12\n"
          "end\n"
          "define a12\n"
          "  a13\n"
          "  a13\n"
          "end\n"
          "define a13\n"
          "  a14\n"
          "  a14\n"
          "end\n"
          "define a14\n"
          "  a15\n"
          "  a15\n"
          "end\n"
          "define a15\n"
          "  a16\n"
          "  a16\n"
          "end\n"
          "define a16\n"
          "  a17\n"
          "  a17\n"
          "end\n"
          "define a17\n"
          "  a18\n"
          "  a18\n"
          "end\n"
          "define a18\n"
          "  a19\n"
          "  a19\n"
          "end\n"
          "define a19\n"
          "  a20\n"
          "  a20\n"
          "end\n"
          "define a20\n"
          "  a21\n"
          "  a21\n"
          "end\n"
          "define a21\n"
          "  a22\n"
          "  a22\n"
          "end\n"
          "define a22\n"
          "  a23\n"
          "  a23\n"
          "end\n"
          "define a23\n"
          "  a24\n"
          "  a24\n"
          "end\n"
          "define a24\n"
          "  a25\n"
          "  a25\n"
          "end\n"
          "define a25\n"
          "  a26\n"
          "  a26\n"
          "end\n"
          "define a26\n"
          "  a27\n"
          "  a27\n"
          "end\n"
          "define a27\n"
          "  a28\n"
          "  a28\n"
          "end\n"
          "define a28\n"
          "  a29\n"
          "  a29\n"
          "end\n"
          "define a29\n"
          "  a30\n"
          "  a30\n"
          "end\n"
          "define a30\n"
          "end\n"
          "a0\n"),
     "119:3+3 blocks and definitions unroll to too many lines | repeat less | in 'a29', called at x.scenario:116, in 'a28', called at x.scenario:112, in 'a27', called at x.scenario:107, in 'a26', called at x.scenario:103, …\n"},
    {"an include that is missing",
     TEXT("cluster 5\n"
          "include \"nope\"\n"
          "include defs\n"
          "include\n"),
     "2:9+6 'nope' cannot be included | no such file\n"
     "3:9+4 the file to include must stand in \"quotes\" | write: include \"file\"\n"
     "4:8+1 the file to include must stand in \"quotes\" | write: include \"file\"\n"},
    {"an include that acts",
     TEXT("cluster 5\n"
          "include \"acts.inc\"\n"
          "z\n"),
     "acts.inc:3:1+5 an included file holds definitions only, not 'crash' | put such lines between 'define NAME' and 'end', and write NAME in the scenario | included at x.scenario:2\n"},
    {"an include that includes itself",
     TEXT("cluster 5\n"
          "include \"loop.inc\"\n"
          "include \"back.inc\"\n"
          "include \"x.scenario\"\n"),
     "4:9+12 'x.scenario' includes itself\n"
     "loop2.inc:1:9+10 'loop.inc' includes itself | included at loop.inc:1, included at x.scenario:2\n"
     "back.inc:1:9+12 'x.scenario' includes itself | included at x.scenario:3\n"},
    {"a mistake in an include",
     TEXT("cluster 5\n"
          "include \"bad.inc\"\n"
          "include \"defs.inc\"\n"
          "b\n"
          "twice n9\n"),
     "bad.inc:2:3+5 there is no command 'crush' | did you mean 'crash'? | in 'b', called at x.scenario:4\n"
     "defs.inc:2:9+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5 | in 'twice', called at x.scenario:5\n"
     "defs.inc:3:11+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5 | in 'twice', called at x.scenario:5\n"},
    {"words that are no nodes",
     TEXT("cluster 5\n"
          "crash n1 foo\n"
          "partition n1 | foo\n"
          "restart n1 foo\n"
          "expect n1 leader n7\n"
          "expect \"n1\" leader\n"
          "settle only n9\n"
          "await n9 leader within 1s\n"
          "disk n1 n9 ok\n"
          "torn crash n9\n"
          "crash \\$x\n"
          "crash n\303\251\n"),
     "2:10+3 there is no node 'foo' in this cluster | the form is: crash NODES; the cluster is n1 n2 n3 n4 n5\n"
     "3:16+3 there is no node 'foo' in this cluster | the form is: partition NODES | NODES [| NODES]…; the cluster is n1 n2 n3 n4 n5\n"
     "4:12+3 there is no node 'foo' in this cluster | the form is: restart NODES [wiped], or restart NODES [from NAME] [forcing config NODES] [with OPTION VALUE…]; the cluster is n1 n2 n3 n4 n5\n"
     "5:18+2 there is no node 'n7' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "6:8+4 a condition does not begin with a text | write: expect n1 leader (without quotes)\n"
     "7:13+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "8:7+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "9:9+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "10:12+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "11:7+3 there is no node '$x' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "12:7+2 there is no node 'né' in this cluster | the cluster is n1 n2 n3 n4 n5\n"},
    {"filters that fit nothing",
     TEXT("cluster 5\n"
          "deliver n1 -> n1\n"
          "deliver #0\n"
          "deliver foo\n"
          "drop n1 ->\n"
          "deliver n9 -> n1\n"
          "expect message foo\n"
          "expect sent foo\n"
          "inject n1 -> n1 RequestVote\n"
          "inject n1 -> n2\n"),
     "2:15+2 a node sends nothing to itself\n"
     "3:9+2 messages are numbered from #1\n"
     "4:9+3 'foo' is no node, type or number of a message | write: deliver [A -> B] [TYPE] [#ID] [FIELD VALUE]…, or deliver N\n"
     "5:11+1 a node is missing here | write: drop [all] [A -> B] [TYPE] [#ID] [FIELD VALUE]…, "
     "or drop NODE -> CLIENT "
     "(this acts only on messages now in flight; 'cut A -> B' loses all later ones, and "
     "'link A -> B loss PERCENT' some)\n"
     "6:9+2 there is no node 'n9' in this cluster | the cluster is n1 n2 n3 n4 n5\n"
     "7:16+3 'foo' is no node, type or number of a message | write: expect message [A -> B] [TYPE] [FIELD VALUE]…, or expect no message [A -> B] [TYPE] [FIELD VALUE]…\n"
     "8:13+3 'foo' is no node, type or number of a message | write: expect sent A -> B TYPE [FIELD VALUE]… [[at least|most] N times]\n"
     "9:14+2 a node sends nothing to itself\n"
     "10:16+1 a type of message is missing here | write: inject A -> B TYPE [FIELD VALUE]… [\"reason\"]\n"},
    {"presets twice",
     TEXT("cluster 5\n"
          "preset term n1 2\n"
          "preset term n1 3\n"
          "preset vote n1 n2\n"
          "preset vote n1 n3\n"
          "preset term n1\n"
          "preset vote n1\n"
          "preset\n"
          "preset log n1\n"
          "preset log\n"),
     "3:13+2 the term of 'n1' is preset twice\n"
     "5:13+2 the vote of 'n1' is preset twice\n"
     "6:15+1 the term is missing here | write: preset elected NODE, or preset log NODES \"1@1 2@1 3@2\", or preset term NODES N, or preset vote NODE NODE\n"
     "7:15+1 a node is missing here | write: preset elected NODE, or preset log NODES \"1@1 2@1 3@2\", or preset term NODES N, or preset vote NODE NODE\n"
     "8:7+1 what to preset is missing here | write: preset elected NODE, or preset log NODES \"1@1 2@1 3@2\", or preset term NODES N, or preset vote NODE NODE\n"
     "9:14+1 the log is missing here | write: preset elected NODE, or preset log NODES \"1@1 2@1 3@2\", or preset term NODES N, or preset vote NODE NODE\n"
     "10:11+1 a node is missing here | write: preset elected NODE, or preset log NODES \"1@1 2@1 3@2\", or preset term NODES N, or preset vote NODE NODE\n"},
    {"set-up without its words",
     TEXT("cluster 5\n"
          "app\n"
          "engine\n"
          "option\n"
          "seed\n"),
     "2:4+1 the name of an application is missing here | write: app counter|kv|bank|queue|lock\n"
     "3:7+1 the name of an engine is missing here | write: engine NAME\n"
     "4:7+1 the name of an option is missing here | write: option NAME VALUE, or option "
     "NODE… NAME VALUE, or option A -> B latency RANGE\n"
     "5:5+1 the seed is missing here | write: seed N\n"},
    {"a cluster without a number",
     TEXT("cluster\n"
          "crash n1\n"),
     "1:8+1 the number of nodes, or their names, is missing here | write: cluster N, or cluster NAME…\n"},
    {"a misspelt cluster",
     TEXT("cluste 3\n"
          "crash n1\n"),
     "1:1+6 there is no command 'cluste' | did you mean 'cluster'?\n"},
    {"a large cluster",
     TEXT("cluster 64\n"
          "crash n65\n"
          "expect n1 n2 n3 leader\n"),
     "2:7+3 there is no node 'n65' in this cluster | the cluster is n1 to n64\n"},
    {"more names than nodes",
     TEXT("cluster a0 a1 a2 a3 a4 a5 a6 a7 a8 a9 a10 a11 a12 a13 a14 a15 a16 a17 a18 a19 a20 a21 a22 a23 a24 a25 a26 a27 a28 a29 a30 a31 a32 a33 a34 a35 a36 a37 a38 a39 a40 a41 a42 a43 a44 a45 a46 a47 a48 a49 a50 a51 a52 a53 a54 a55 a56 a57 a58 a59 a60 a61 a62 a63 a64\n"),
     "1:255+3 a cluster has at most 64 nodes\n"},
    {"too long",
     TEXT("cluster 5\n"
          "skew n1 9000h\n"
          "drift n1\n"
          "skew n1\n"
          "advance\n"
          "delay n1 -> n2 99999h\n"),
     "2:9+5 '9000h' is too long | a year is the most: 8760h\n"
     "3:9+1 how much is missing here | write: drift NODES PERCENT\n"
     "4:8+1 how much is missing here | write: skew NODES +DURATION, or skew NODES -DURATION\n"
     "5:8+1 the time is missing here | write: advance DURATION\n"
     "6:16+6 '99999h' is too long | a year is the most: 8760h\n"},
    {"a dollar that is nearly a variable",
     TEXT("cluster 5\n"
          "for node in n1\n"
          "  crash $nodd\n"
          "end\n"),
     "3:9+5 there is no variable '$nodd' here | did you mean '$node'? | with node = 'n1', from x.scenario:2\n"},
    {"more odd definitions",
     TEXT("cluster 5\n"
          "define 1x\n"
          "end\n"
          "define many a b c d e f g h i j k l m n o p q\n"
          "end\n"
          "include \"defs.inc\" x\n"),
     "2:8+2 '1x' is no name for a definition | names are letters, digits, _ and -\n"
     "4:8+4 a definition has at most 16 parameters\n"
     "6:20+1 'x' does not belong here | write: include \"file\"\n"},
    {"blocks in each other",
     TEXT("cluster 5\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "repeat 1\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"
          "end\n"),
     "66:1+6 more than 64 blocks in each other\n"},
    {"conditions without end",
     TEXT("cluster 5\n"
          "expect n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up and n1 up\n"),
     "2:328+2 too many conditions in a line | use several lines\n"},
    {"a text that grows",
     TEXT("cluster 5\n"
          "define a x\n"
          "  b $x$x$x$x$x$x$x$x\n"
          "end\n"
          "define b x\n"
          "  c $x$x$x$x$x$x$x$x\n"
          "end\n"
          "define c x\n"
          "  d $x$x$x$x$x$x$x$x\n"
          "end\n"
          "define d x\n"
          "  note $x$x$x$x$x$x$x$x\n"
          "end\n"
          "a yyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyyy\n"),
     "12:8+16 this grows too long | in 'd', called at x.scenario:9, in 'c', called at x.scenario:6, in 'b', called at x.scenario:3, in 'a', called at x.scenario:14\n"},
    {"a definition sees its own words only",
     TEXT("cluster 5\n"
          "define a x\n"
          "  note \"$y\"\n"
          "end\n"
          "for y in 1\n"
          "  a 2\n"
          "end\n"),
     "3:8+4 there is no variable '$y' here | a dollar that is none is written \\$ | in 'a', called at x.scenario:6, with y = '1', from x.scenario:5\n"},
};
/* clang-format on */

#endif
