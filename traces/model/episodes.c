/* episodes.c - reads the events once, and then joins the episodes that make a run. */
#include "traces/model/episode_survey.h"
#include "traces/model/leaderships.h"
#include "traces/model/origin.h"
#include "traces/model/typed_fields.h"

#include <stdlib.h>

/* ---- sections, notes and failures ---- */

/* A server repeats its complaint many times.  It counts once between two elections. */
static void read_obstacle(episode_survey *s, const trace_event *e)
{
    for (size_t i = s->open_from; i < s->out->n; i++) {
        trace_episode *x = &s->out->at[i];
        if (x->kind == TRACE_EPISODE_NOTE && x->node == e->node_id &&
            x->first->as->text.observed == e->as->text.observed &&
            x->first->as->text.peer == e->as->text.peer) {
            x->count++;
            return;
        }
    }
    episode_add(s, TRACE_EPISODE_NOTE, e);
}

static void read_script(episode_survey *s, const trace_event *e,
                        const trace_event *engine_failure)
{
    if (e->kind == SIM_EVENT_SECTION) {
        episode_add_turn(s, TRACE_EPISODE_SECTION, e);
        s->divide = e->seq;
        for (sim_id id = 0; (id = sim_next(sim_first_nodes(s->t->header.nodes_n), id));)
            s->electors[id].campaigns = 0;
    } else if (trace_is_failure(e) || e == engine_failure) {
        episode_add_turn(s, TRACE_EPISODE_FAILURE, e);
        s->divide = e->seq;
    } else if (trace_observes_obstacle(e)) {
        read_obstacle(s, e);
    } else if (e->kind == SIM_EVENT_NOTE && !e->node_id && !e->as->text.skipped) {
        episode_add(s, TRACE_EPISODE_NOTE, e);
    }
}

/* ---- runs ---- */

bool trace_answer_is_plain(const trace_event *response)
{
    const char *answer = trace_or_empty(response->as->request.answer);
    return !answer[strspn(answer, "-0123456789")] ||
           strcmp(answer, sim_status_name(SIM_STATUS_OK)) == 0;
}

static bool have_same_answer(const trace_episode *a, const trace_episode *b)
{
    const trace_event *one = a->asked.last.answer;
    const trace_event *other = b->asked.last.answer;
    if (!one || !other || one->as->request.status != other->as->request.status)
        return !one && !other;
    const bool values_may_differ =
        a->asked.kind == TRACE_REQUEST_WRITE &&
        (one->as->request.status == SIM_STATUS_OK
             ? trace_answer_is_plain(one) && trace_answer_is_plain(other)
             : a->asked.fate == TRACE_FATE_LOST);
    return values_may_differ || (one->as->request.leader == other->as->request.leader &&
                                 strcmp(trace_or_empty(one->as->request.answer),
                                        trace_or_empty(other->as->request.answer)) == 0);
}

static bool have_same_command(const trace_episode_request *a, const trace_episode_request *b)
{
    return a->request && b->request &&
           strcmp(a->request->as->request.command, b->request->as->request.command) == 0;
}

static bool continue_run(const trace_episode *a, const trace_episode *b)
{
    const trace_episode_request *last = &a->asked.last;
    const trace_episode_request *next = &b->asked.first;
    if (a->asked.kind != b->asked.kind || a->asked.fate != b->asked.fate ||
        a->peers != b->peers || a->asked.committer != b->asked.committer ||
        a->asked.is_retried != b->asked.is_retried ||
        a->asked.was_acknowledged != b->asked.was_acknowledged || !have_same_answer(a, b))
        return false;
    if (a->asked.kind == TRACE_REQUEST_READ)
        return have_same_command(last, next) && last->request->as->request.linearizable ==
                                                    next->request->as->request.linearizable;
    /* The run is named by a range of entries, so they ascend within one term. */
    return a->asked.kind == TRACE_REQUEST_WRITE && last->entry.term == next->entry.term &&
           !last->append == !next->append && last->entry.index <= next->entry.index;
}

/* Lets `a` tell `b` too, if that is possible. */
static bool join(trace_episode *a, const trace_episode *b)
{
    if (a->kind != b->kind || a->node != b->node)
        return false;
    if ((a->kind == TRACE_EPISODE_REQUEST || a->kind == TRACE_EPISODE_OUTCOME) &&
        continue_run(a, b)) {
        a->asked.is_uniform = (a->count == 1 || a->asked.is_uniform) &&
                              have_same_command(&a->asked.last, &b->asked.last);
        if (a->count == 1)
            a->asked.second = b->asked.first;
        a->asked.last = b->asked.last;
        a->count += b->count;
        return true;
    }
    if ((a->kind == TRACE_EPISODE_REPAIR || a->kind == TRACE_EPISODE_INSTALL) &&
        memcmp(&a->log, &b->log, sizeof a->log) == 0) {
        a->peers |= b->peers;
        return true;
    }
    return false;
}

/* Snapshots and failed campaigns go on beside a run of writes, and do not end it. */
static void join_runs(trace_episodes *all)
{
    size_t kept = 0;
    trace_episode *run = NULL;
    for (size_t i = 0; i < all->n; i++) {
        const trace_episode x = all->at[i];
        if (x.is_void || (run && join(run, &x)))
            continue;
        all->at[kept++] = x;
        if (x.kind != TRACE_EPISODE_SNAPSHOTS && x.kind != TRACE_EPISODE_CAMPAIGNS)
            run = &all->at[kept - 1];
    }
    all->n = kept;
}

/* A hosted step shows its change of role first, even if its storage error is the reason. */
static void put_errors_first(trace_episodes *all)
{
    for (trace_episode *x = all->at; all->n && x < all->at + all->n - 1; x++) {
        if (x->kind != TRACE_EPISODE_STEP_DOWN || x[1].kind != TRACE_EPISODE_ACT ||
            !trace_is_storage_error(x[1].first) || x[1].first->node_id != x->node ||
            x[1].first->cause != x->first->cause)
            continue;
        const trace_episode step_down = *x;
        *x = x[1];
        x[1] = step_down;
        x->seq = step_down.seq - 1;
    }
}

/* ---- the whole ---- */

static int by_beginning(const void *a, const void *b)
{
    const trace_leadership *one = a;
    const trace_leadership *other = b;
    if (one->began != other->began)
        return one->began < other->began ? -1 : 1;
    return one->leader - other->leader;
}

void trace_episodes_find(const trace *t, trace_episodes *out)
{
    *out = (trace_episodes){0};
    episode_survey s = {.t = t, .model = trace_model_new(t), .out = out};
    const trace_event *engine_failure = trace_engine_failure(t);
    size_t leaders_n = 0;
    size_t next = 0;
    trace_leadership *leaders = t->imported ? trace_leaderships(t, &leaders_n) : NULL;
    if (leaders_n)
        qsort(leaders, leaders_n, sizeof *leaders, by_beginning);
    episode_begin_leaders(&s);
    episode_begin_writes(&s);
    for (uint64_t i = 0; i < t->events_n; i++) {
        const trace_event *e = &t->events[i];
        s.before = e->node_id ? *episode_node(&s, e->node_id) : (trace_node){0};
        episode_prepare_writes(&s, e);
        trace_model_step(s.model);
        read_script(&s, e, engine_failure);
        episode_read_faults(&s, e);
        episode_read_leaders(&s, e);
        for (; next < leaders_n && leaders[next].began == e; next++)
            if (leaders[next].indirect)
                episode_add_reported_leader(&s, e, leaders[next].leader, leaders[next].term);
        episode_read_writes(&s, e);
    }
    episode_end_writes(&s);
    episode_end_leaders(&s);
    join_runs(out);
    put_errors_first(out);
    free(leaders);
    trace_model_free(s.model);
}

void trace_episodes_free(trace_episodes *episodes)
{
    free(episodes->at);
    sim_arena_free(&episodes->arena);
    *episodes = (trace_episodes){0};
}
