/* contract.h - refuses the answers of an engine that cannot be true.
 *
 * A plug-in leaves actions in its outbox, and a program's JSON is decoded into the same
 * actions. Both hosts then call these checks, before the cluster sees anything of the call.  So
 * a mistake cannot fail in one form of an engine and pass in another.  A host itself refuses
 * only what it cannot decode.  A new check belongs here, or in the checkers if it is a rule of
 * Raft.
 *
 * The cluster uses node IDs and enums as indexes, and copies memory by the counts that it gets.
 * For example, an adapter passes on a library's -1 for "no leader", which becomes node 255.
 * Unchecked, that would fail an assertion much later, and only if a trace is written.
 *
 * Only what the cluster reads is checked.  A plug-in may leave the other members unset. */
#ifndef SIM_ENGINES_OUTSIDE_CONTRACT_H
#define SIM_ENGINES_OUTSIDE_CONTRACT_H
#include "sim/base/text.h"
#include "sim/disk_kind.h"
#include "sim/engine.h"
#include "sim/engines/outside/commands.h"
#include "sim/engines/outside/contradictions.h"

enum {
    OUTSIDE_BYTES_MAX = 1 << 30, /* more comes from a negative or uninitialized count */
    OUTSIDE_TYPES_MAX = 256,     /* of messages */
};

/* Where an answer comes from, and what is wrong with it. */
typedef struct outside_call {
    const sim_engine *engine;
    outside_commands *commands;  /* of its cluster */
    sim_id nodes;                /* how many there are */
    const char *function, *node; /* "timer" and "n1" */
    /* This changes only the words, which are the causes of stored findings.  A program's host
     * names the call itself. */
    bool is_program;
    sim_text mistake;      /* "votes for node 200 in timer() of n1: there are 1 to 3" */
    bool names_call;       /* the host is to add the call and the node to it */
    bool may_be_true;      /* the library itself can have asked for that */
    bool is_wrong_request; /* see SIM_FAILED_REQUEST */
    outside_contradiction contradiction; /* if a row of its own describes the mistake */
    sim_storage_errors errors;           /* that the node's store may still return */
    bool has_had_error;                  /* since the node's start */
    bool has_folder;                     /* its library keeps its own files in this run */
    bool loads;       /* the call is a restart, and only its answer shows what was saved */
    bool is_own_stop; /* `mistake` has the error with which the library itself has halted */
} outside_call;

/* The kind of disk of the node that is called. */
sim_disk_kind outside_call_disk(const outside_call *call);

/* All that a call has left. */
typedef struct outside_answer {
    const sim_actions *todo;
    const sim_view *view;
    sim_catch_up catch_up;
    const sim_library_report *reports;
    uint32_t reports_n;
} outside_answer;

outside_call outside_call_of(const sim_engine *engine, const sim_engine_config *config,
                             outside_commands *commands);
/* Sets `has_folder` and `loads` before start().  started: the nodes of the run that have. */
void outside_call_starts(outside_call *call, sim_id node, const sim_start_details *details,
                         sim_set *started);

/* Each returns false after it has described the first mistake in call->mistake. */
bool outside_check_answer(outside_call *call, const outside_answer *answer);
/* Asks message_claim() and membership_of() about actions that have passed the first check. */
bool outside_check_meanings(outside_call *call, const sim_actions *todo);

#endif
