/* roles.h - what a command says about itself, for the tools that change scenarios.
 *
 * The shrinker, the stories of findings and the reruns know no command by its name.  A row of
 * commands/ declares its role, its classes and the lines that undo it.  While it reads a line,
 * its parse function reports the parts:
 *
 *     restart n2 n3 wiped with pre_vote on
 *             ^^^^^ ^^^^^ ^^^^^^^^^^^^^^^^
 *             TARGET and LIST, then two that are OPTIONAL.  `on` is also a VALUE.
 *
 * editor.h shows both to the tools. */
#ifndef SCENARIOS_LANG_ROLES_H
#define SCENARIOS_LANG_ROLES_H
#include "scenarios/lang/scenario.h"

typedef enum scenario_role {
    SCENARIO_ROLE_NONE, /* a line without words, or the call of a definition; never a row */
    SCENARIO_ROLE_TITLE,
    SCENARIO_ROLE_SECTION,
    SCENARIO_ROLE_DESCRIPTION, /* about, tests */
    SCENARIO_ROLE_SETUP,
    SCENARIO_ROLE_OPTION, /* set-up that sets an option */
    SCENARIO_ROLE_LOOP,
    SCENARIO_ROLE_DEFINITION, /* define, include */
    SCENARIO_ROLE_END,
    /* The rest are steps. */
    SCENARIO_ROLE_FAULT,
    SCENARIO_ROLE_REPAIR,       /* it ends a fault */
    SCENARIO_ROLE_ADMIN,        /* an operator's command: remove, transfer, snapshot */
    SCENARIO_ROLE_REQUEST,      /* of a client */
    SCENARIO_ROLE_ELECTION,     /* it makes a node stand for election */
    SCENARIO_ROLE_DELIVERY,     /* it lets the cluster work while time stands still */
    SCENARIO_ROLE_WAIT,         /* it lets time flow */
    SCENARIO_ROLE_CHECKED_WAIT, /* the same, with a condition that can fail the run */
    SCENARIO_ROLE_NAMING,       /* it keeps something for later lines: let, backup */
    SCENARIO_ROLE_REMARK,       /* note, show, hide */
    SCENARIO_ROLE_EXPECT,
} scenario_role;

/* More classes, which continue the public ones of scenario.h. */
enum {
    SCENARIO_PUBLIC_CLASSES = (1 << 16) - 1,
    SCENARIO_HIDES_STEPS = 1 << 16, /* a reader cannot see what it makes the cluster do */
    SCENARIO_PICKS_PLACE = 1 << 17, /* it stops a thread at a place that it does not name */
    SCENARIO_SETS_MODES = 1 << 18,  /* the option that belongs to one library */
    SCENARIO_LIMITS_SETTLE = 1 << 19,
    SCENARIO_ONLY_DRAWS = 1 << 20, /* it changes only diagrams, and has no event at all */
    SCENARIO_WAIVES = 1 << 21,
};

/* What a line's own words tell, without the scenario around it. */
typedef struct scenario_head {
    const scenario_command_info *command; /* NULL: the line does not begin with one */
    scenario_role role;
    uint32_t classes;
    uint32_t number; /* the second word, if it is a number: the nodes, or the rounds */
} scenario_head;

/* The line ends at a newline or a NUL.  This is cheap, but `disk n1 ok` has the role of its
 * row here, and only the parser finds that it is a repair. */
scenario_head scenario_head_of(const char *line);

typedef enum scenario_part_kind {
    SCENARIO_PART_OPTIONAL,  /* without it, the command does its plain work */
    SCENARIO_PART_NODE,      /* a node's name, anywhere; value: the 3 of n3, else 0 */
    SCENARIO_PART_LIST,      /* NODES */
    SCENARIO_PART_TARGET,    /* what the command acts on, and the lines that undo it too */
    SCENARIO_PART_ASKED,     /* the node that gets a request, or is to stand for election */
    SCENARIO_PART_EXCLUSION, /* has no words: `other than NODES` could stand here */
    SCENARIO_PART_CONDITION,
    SCENARIO_PART_DURATION, /* or a range of them */
    SCENARIO_PART_WRITE,    /* a client's command for the application, in quotes */
    SCENARIO_PART_REQUEST,  /* a request's name; value: its number in the scenario */
    SCENARIO_PART_NEW_NAME, /* that the line gives to nodes */
    SCENARIO_PART_VALUE,    /* of an option; value: its row in sim_option_table */
    SCENARIO_PART_MEASURE,  /* the name of a measure that a condition bounds */
} scenario_part_kind;

typedef struct scenario_part {
    scenario_part_kind kind;
    uint32_t first, end; /* its words, from `first` up to `end`; the command's name is word 0 */
    uint32_t value;
} scenario_part;

/* Whether it sets the option `build` for any node, so that it needs a mixed engine. */
bool scenario_uses_builds(const scenario *s);
/* Why such a scenario is not applicable to one build. */
#define SCENARIO_NEEDS_BUILDS "'build' needs two builds"

#endif
