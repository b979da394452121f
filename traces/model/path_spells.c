/* path_spells.c - which legs hold a path up at each time (see paths.h). */
#include "traces/model/paths.h"

/* Whether the leader has yet to send the request to this voter, because of its own work. */
static bool waits_before_sending(const trace_path_leg *leg)
{
    return leg->voter && leg->voter != leg->leader && leg->node == leg->leader &&
           leg->fault.set && (leg->kind == TRACE_LEG_DISK || leg->kind == TRACE_LEG_STOPPED);
}

/* While the decisive call takes its ordinary course, no other voter would be much faster. */
static bool needs_other_voters(const trace_path_leg *leg)
{
    return leg->purpose == TRACE_FOR_QUORUM &&
           (leg->kind == TRACE_LEG_QUORUM || leg->fault.set || leg->is_detour);
}

static void find_obstacles(trace_spell *s, const trace_event *began)
{
    s->obstacles_n = 0;
    if (s->leg->kind != TRACE_LEG_QUORUM)
        s->obstacles[s->obstacles_n++] = s->leg;
    for (sim_id id = 1; needs_other_voters(s->leg) && id <= SIM_NODES_MAX; id++)
        if (s->of_voter[id] && s->of_voter[id]->ended > began)
            s->obstacles[s->obstacles_n++] = s->of_voter[id];
    uint32_t hindered = 0;
    for (uint32_t i = 0; i < s->obstacles_n; i++)
        hindered += s->obstacles[i]->fault.set || s->obstacles[i]->hidden.set ||
                    s->obstacles[i]->is_detour;
    s->can_do_without_faults = s->leg->kind == TRACE_LEG_QUORUM &&
                               hindered <= s->leg->spare_voters && hindered < s->obstacles_n;
    for (uint32_t i = 0; i < s->obstacles_n; i++) {
        if (waits_before_sending(s->obstacles[i])) { /* no voter could reply any sooner */
            s->can_do_without_faults = false;
            s->obstacles[0] = s->obstacles[i];
            s->obstacles_n = 1;
        }
    }
}

bool trace_path_next_spell(const trace_path *path, trace_spell *s)
{
    const bool is_new_leg = !s->leg || s->ended == s->leg->ended;
    const size_t at = !s->leg ? 0 : (size_t)(s->leg - path->legs) + is_new_leg;
    if (at == path->legs_n)
        return false;
    s->leg = &path->legs[at];
    const trace_event *began = is_new_leg ? s->leg->began : s->ended;
    s->from_us = is_new_leg ? s->leg->from_us : s->to_us;
    for (; s->next_lacking < path->lacking_n && path->lacking[s->next_lacking].began <= began;
         s->next_lacking++)
        s->of_voter[path->lacking[s->next_lacking].voter] = &path->lacking[s->next_lacking];
    const trace_event *next =
        s->next_lacking < path->lacking_n ? path->lacking[s->next_lacking].began : NULL;
    const bool is_last = !next || next >= s->leg->ended;
    s->ended = is_last ? s->leg->ended : next;
    s->to_us = is_last ? s->leg->to_us : next->at_us > s->from_us ? next->at_us : s->from_us;
    find_obstacles(s, began);
    return true;
}

typedef struct fault_share {
    const trace_path_leg *first;
    sim_us us;
    const trace_event *counted; /* the end of the last spell in `us` */
} fault_share;

const trace_path_leg *trace_path_main_obstacle(const trace_path *path)
{
    enum { FAULTS_MAX = 64 };
    fault_share shares[FAULTS_MAX];
    fault_share *best = NULL;
    size_t n = 0;
    for (trace_spell s = {0}; trace_path_next_spell(path, &s);) {
        for (uint32_t i = 0; !s.can_do_without_faults && i < s.obstacles_n; i++) {
            const trace_path_leg *leg = s.obstacles[i];
            fault_share *share = shares;
            while (share < shares + n && share->first->fault.set != leg->fault.set)
                share++;
            if (!leg->fault.set || share == shares + FAULTS_MAX)
                continue;
            if (share == shares + n)
                shares[n++] = (fault_share){.first = leg};
            share->us += share->counted != s.ended ? s.to_us - s.from_us : 0;
            share->counted = s.ended;
            if (!best || share->us > best->us || (!best->us && best->counted != s.ended))
                best = share;
        }
    }
    return best ? best->first : NULL;
}
