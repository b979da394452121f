/* commands.h - the commands of the language, a file for each group. */
#ifndef SCENARIOS_LANG_COMMANDS_COMMANDS_H
#define SCENARIOS_LANG_COMMANDS_COMMANDS_H
#include "scenarios/lang/conditions/conditions.h"
#include "scenarios/lang/effects/effects.h"

/* The groups, each a file: rows up to one without a name. */
extern const scenario_command_info lang_describe_commands[], lang_setup_commands[],
    lang_preset_commands[], lang_message_commands[], lang_link_commands[],
    lang_timer_commands[], lang_admin_commands[], lang_client_commands[], lang_time_commands[],
    lang_expect_commands[], lang_block_commands[], lang_with_commands[],
    lang_converge_commands[], lang_show_commands[], lang_let_commands[],
    lang_link_quality_commands[], lang_thread_commands[], lang_recovery_commands[],
    lang_clock_commands[], lang_load_commands[], lang_disk_commands[], lang_hide_commands[],
    lang_site_commands[], lang_reaction_commands[];

/* The first `preempt` or `proceed`, or NULL. */
const lang_step *lang_first_thread_step(const scenario *s);
/* At the end of a run: each `preempt` that has stopped nothing. */
void lang_warn_of_places(lang_run *r);
/* The same for each `hide` that has matched no message. */
void lang_warn_of_idle_hiding(lang_run *r);

/* held_messages.c: `[LINK] [TYPE] [#ID] [FIELD VALUE]…` of `hold`, with at least one part. */
[[nodiscard]] bool lang_parse_held_messages(lang_parser *p, lang_args *out);

/* reactions.c */
[[nodiscard]] bool lang_parse_reason(lang_parser *p, lang_args *out); /* it becomes `text` */
bool lang_has_reactions(const scenario *s);             /* an `ignore` or a `refuse` so far */

/* What can only be said when the whole file was read. */
void lang_members_finish(lang_parser *p); /* somebody votes */
/* After a wrong `site` line, later lines may use its name.  The scenario will not run. */
void lang_assume_site(lang_parser *p, const lang_token *name, sim_set nodes);
void lang_distances_finish(lang_parser *p); /* the sides of `option A <-> B` get their nodes */
void lang_options_finish(lang_parser *p);   /* the engine has what they ask for */
void lang_presets_finish(lang_parser *p); /* whoever voted did so in a term */
/* The same, when there was no mistake: a cluster that can be left without a leader. */
void lang_warn_of_half_cut_links(lang_parser *p);
void lang_warn_of_reset_latencies(lang_parser *p);
void lang_check_overridden_axes(lang_parser *p);

/* clients.c: reports what the application does not understand, unless that is expected. */
void lang_check_commands(lang_parser *p);
/* For each name of a request, from 1: whether a line expects an error as its answer.  The caller
 * frees the result. */
bool *lang_find_expected_errors(const scenario *s);
/* The text of a load's request, and the kind of a read. */
[[nodiscard]] bool lang_parse_steady_request(lang_parser *p, bool reads, lang_args *out);

/* cut_shape.c: `cut L-ab`, if the line has such a word.  The shape becomes `number`. */
bool lang_next_is_shape(const lang_parser *p);
[[nodiscard]] bool lang_parse_shape(lang_parser *p, lang_args *out);
bool lang_cut_shape(lang_run *r, const lang_args *a);
bool lang_heal_shape(lang_run *r, const lang_args *a);

/* options.c */
/* The rest of `option A <-> B latency RANGE`. */
[[nodiscard]] bool lang_parse_distance(lang_parser *p);
[[nodiscard]] bool lang_parse_option(lang_parser *p, lang_args *out);
bool lang_option_names_nodes(const lang_parser *p); /* at the start of an `option` line */
/* `NAME VALUE…` to the end of the line.  They become `fields`, and `text` for the event. */
[[nodiscard]] bool lang_parse_restart_options(lang_parser *p, lang_args *out);

/* recovery.c: `[from NAME] [forcing config NODES] [accepting loss]` and
 * `wiped [as spare] [accepting loss]` of `restart`, which become `own`. */
bool lang_starts_recovery(const lang_parser *p);
[[nodiscard]] bool lang_parse_recovery(lang_parser *p, lang_args *out);
/* Reports a mistake and returns false if words such as `force config` or `form NAME` come next. */
bool lang_refuse_misspelled_recovery(lang_parser *p);
/* *out is 0 if the step forces nothing. */
bool lang_find_forced_voters(lang_run *r, const lang_args *a, sim_set *out);
/* Tells the simulator whose restarts accept a loss; after them, call it with 0. */
void lang_announce_recovery(lang_run *r, const lang_args *a, sim_set nodes);
bool lang_recover(lang_run *r, const lang_args *a, sim_id node, sim_set voters);
/* The step's nodes.  Of `all`, only those for which its command is possible. */
sim_set lang_meant_nodes(const lang_run *r, const lang_args *a);

/* One round of `converge`, when no message can move.  Fires the heartbeat of *leader, or sets
 * it to 0 because the cluster has converged.  False: the command fails. */
bool lang_converge_next(lang_run *r, sim_id *leader);

#endif
