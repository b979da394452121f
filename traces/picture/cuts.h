/* cuts.h - the cut links of one moment, as groups of servers and the cuts inside a group. */
#ifndef TRACES_PICTURE_CUTS_H
#define TRACES_PICTURE_CUTS_H
#include "traces/trace.h"

typedef struct server_cuts {
    sim_set group;  /* all servers that a path of working links joins to it, in any direction */
    sim_set inside; /* the servers of its group to which its link is cut */
    bool is_cut_off; /* its group is one site, and "east is cut off" describes all cuts */
} server_cuts;

/* An array by server id, in the arena. NULL if no link is cut. */
const server_cuts *trace_cuts_of(sim_arena *a, const trace_model *model);
/* The servers outside the largest group; of equal groups, the first counts as the largest. */
sim_set trace_cuts_outside(const trace *t, const server_cuts *cuts);
/* "east is cut off", with this verb, or NULL if that does not describe the cuts. */
const char *trace_cut_site_words(sim_arena *a, const trace *t, const server_cuts *cuts,
                                 const char *verb);
/* "still cut  n1 | n2 n3", or "east is still cut off". */
const char *trace_still_cut_words(sim_arena *a, const trace *t, const server_cuts *cuts);
/* "n1 n2 | n3", "n1 → n2 n3, n4 ↔ n5", "east | west | tie", or "east is cut off". The cuts must
 * not be NULL. */
const char *trace_cuts_words(sim_arena *a, const trace *t, const server_cuts *cuts);
/* The same without the last form, so that it can follow the word "cut". */
const char *trace_cut_sides_words(sim_arena *a, const trace *t, const server_cuts *cuts);
/* "n2 n3 → n1, n4 ↔ n5". to[id - 1] has the receivers of that sender. */
const char *trace_links_words(sim_arena *a, const trace *t, const sim_set *to);
/* "n1 n2". Five or more numbered names in a row become a range: "n1 n3–n64". */
const char *trace_servers_words(sim_arena *a, const trace *t, sim_set servers);
/* The same, but with the names of sites, unless the servers split one. */
const char *trace_side_words(sim_arena *a, const trace *t, sim_set servers);

#endif
