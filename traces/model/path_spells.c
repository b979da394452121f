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

/* One line can give several nodes a fault, each with its own event. */
static bool have_same_origin(const trace_fault *a, const trace_fault *b)
{
    if (!a->set || !b->set)
        return false;
    const uint32_t line = (a->because ? a->because : a->set)->line;
    return a->set == b->set ||
           (line && a->kind == b->kind && line == (b->because ? b->because : b->set)->line);
}

/* After `hold disk n1` and `hold disk n2 n3`, the first of the two makes no difference. */
static sim_set incidental_voters(const trace_spell *s)
{
    sim_set voters = 0;
    bool has_sufficient_fault = false;
    for (uint32_t i = 0; s->obstacles_n > 1 && i < s->obstacles_n; i++) {
        uint32_t n = 0;
        for (uint32_t k = 0; k < s->obstacles_n; k++)
            n += have_same_origin(&s->obstacles[i]->fault, &s->obstacles[k]->fault);
        has_sufficient_fault |= n > s->leg->spare_voters;
        voters |= n && n <= s->leg->spare_voters ? sim_one(s->obstacles[i]->voter) : 0;
    }
    return has_sufficient_fault ? voters : 0;
}

static bool is_delayed_by_fault(const trace_spell *s, const trace_path_leg *obstacle)
{
    return obstacle->fault.set && !s->can_do_without_faults &&
           !(s->incidental & sim_one(obstacle->voter));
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
                    (s->obstacles[i]->is_detour && !s->obstacles[i]->is_withheld);
    s->can_do_without_faults =
        s->leg->is_withheld || (s->leg->kind == TRACE_LEG_QUORUM &&
                                hindered <= s->leg->spare_voters && hindered < s->obstacles_n);
    for (uint32_t i = 0; i < s->obstacles_n; i++) {
        if (waits_before_sending(s->obstacles[i])) { /* no voter could reply any sooner */
            s->can_do_without_faults = false;
            s->obstacles[0] = s->obstacles[i];
            s->obstacles_n = 1;
        }
    }
    s->incidental = incidental_voters(s);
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
        for (uint32_t i = 0; i < s.obstacles_n; i++) {
            const trace_path_leg *leg = s.obstacles[i];
            fault_share *share = shares;
            while (share < shares + n && share->first->fault.set != leg->fault.set)
                share++;
            if (!is_delayed_by_fault(&s, leg) || share == shares + FAULTS_MAX)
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

sim_us trace_path_delay_us(const trace_path *path, const trace_path_leg *obstacle)
{
    sim_us us = 0;
    for (trace_spell s = {0}; trace_path_next_spell(path, &s);) {
        bool has_it = false;
        for (uint32_t i = 0; i < s.obstacles_n; i++)
            has_it |= is_delayed_by_fault(&s, s.obstacles[i]) &&
                      s.obstacles[i]->fault.set == obstacle->fault.set;
        us += has_it ? s.to_us - s.from_us : 0;
    }
    return us;
}
