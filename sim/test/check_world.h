/* check_world.h - a small cluster by hand, for tests of the checker: each call moves a model of
 * a node and tells the checker the events, as the simulator would.
 *
 *     world w = world_new(3);
 *     lead(&w, 1, 1);                  // n1 wins term 1
 *     put(&w, 1, 1, "noop");           // n1 writes 1@1
 *     sync(&w, 1);                     // ... which is on its disk now
 *     ck_assert(violates(&w, "Election Safety"));
 *
 * A violation stays; nothing that follows is judged. */
#ifndef SIM_TEST_CHECK_WORLD_H
#define SIM_TEST_CHECK_WORLD_H
#include "sim/checker/checker.h"
#include "sim/membership.h"
#include "sim/types.h"
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WORLD_NODES = 5, WORLD_ENTRIES = 3000, WORLD_CUTS = 64 };

typedef struct world_node {
    sim_view view, told;          /* as it is, and what events have told of it */
    sim_entry log[WORLD_ENTRIES]; /* log[i] is index i + 1 */
    uint64_t applied, writes;     /* writes: submitted */
    uint64_t cuts[WORLD_CUTS];    /* those of them that cut the log, from first to last */
    uint32_t cuts_first, cuts_last;
    bool wrote, cut, wiped;
} world_node;

typedef struct world {
    sim_pool *pool;
    sim_pool_copy *saved; /* NULL: none */
    sim_check *check;
    uint64_t seq;
    bool violated;
    sim_check_finding found;
    world_node at[WORLD_NODES + 1];
} world;

static const char *const world_names[] = {NULL, "n1", "n2", "n3", "n4", "n5", NULL};

/* These are members from the start; the others are spares. */
static inline world world_of(uint32_t nodes, sim_set voters, sim_set learners)
{
    const sim_membership first = {.voters = voters, .learners = learners};
    world w = {.pool = sim_pool_new(NULL)};
    w.check = sim_check_new(w.pool, nodes, world_names, &first);
    for (uint32_t i = 1; i <= nodes; i++)
        w.at[i].view = w.at[i].told =
            (sim_view){.first = 1, .voters = voters, .learners = learners};
    return w;
}

static inline world world_new(uint32_t nodes)
{
    return world_of(nodes, sim_first_nodes(nodes), 0);
}

static inline void world_free(world *w)
{
    free(w->saved);
    sim_pool_free(w->pool);
}

/* What the checker knows so far, and back to that, once. */
static inline world world_save(const world *w)
{
    world then = *w;
    then.saved = sim_pool_save(w->pool);
    return then;
}

static inline void world_restore(world *w, const world *then)
{
    sim_pool_restore(w->pool, then->saved);
    free(w->saved);
    *w = *then;
}

/* ---- events -------------------------------------------------------------------------- */

static inline void tell(world *w, sim_id id, sim_event_kind kind, sim_event n)
{
    n.seq = ++w->seq;
    n.kind = kind;
    n.node = id;
    sim_event_identify(kind, &n.as);
    if (w->violated || sim_check_event(w->check, &n))
        return;
    w->violated = true;
    w->found = *sim_check_violation(w->check);
}

static inline void tell_disk(world *w, sim_id id, const char *op, uint64_t write, bool log,
                             uint64_t last)
{
    sim_event n = {.as.disk = {.op = op, .write = write}};
    n.state.changed = log ? SIM_STATE_DURABLE : 0;
    n.state.durable = last;
    tell(w, id, SIM_EVENT_DISK, n);
}

/* The step's writes are submitted. */
static inline void submit(world *w, sim_id id)
{
    world_node *n = &w->at[id];
    if (!n->wrote)
        return;
    n->writes++;
    if (n->cut)
        n->cuts[n->cuts_last++ % WORLD_CUTS] = n->writes;
    n->wrote = n->cut = false;
    tell_disk(w, id, "submitted", n->writes, false, 0);
}

/* What the model has become since it was told last. */
static inline void show(world *w, sim_id id)
{
    world_node *n = &w->at[id];
    const sim_view *v = &n->view, told = n->told;
    n->told = *v;
    if (v->term != told.term)
        tell(w, id, SIM_EVENT_TERM, (sim_event){.as.term = {told.term, v->term}});
    if (v->vote != told.vote)
        tell(w, id, SIM_EVENT_VOTE, (sim_event){.as.vote = {v->vote, v->term}});
    if (v->role != told.role || (v->role == SIM_LEADER && v->term != told.term))
        tell(w, id, SIM_EVENT_ROLE, (sim_event){.as.role = {told.role, v->role, ""}});
    if (v->last.index != told.last.index)
        tell(w, id, SIM_EVENT_NOTE,
             (sim_event){.state = {.changed = SIM_STATE_LAST, .last = v->last}});
    if (v->commit != told.commit)
        tell(w, id, SIM_EVENT_COMMIT, (sim_event){.as.range = {told.commit + 1, v->commit}});
    if (v->voters != told.voters || v->outgoing != told.outgoing ||
        v->learners != told.learners)
        tell(w, id, SIM_EVENT_CONFIG,
             (sim_event){.as.config.now = {v->voters, v->outgoing, v->learners, false}});
    submit(w, id);
}

static inline void be(world *w, sim_id id, sim_role role, uint64_t term)
{
    sim_view *v = &w->at[id].view;
    if (v->term != term)
        v->vote = 0;
    v->term = term;
    v->role = role;
    show(w, id);
}

static inline void vote(world *w, sim_id id, uint64_t term, sim_id candidate)
{
    sim_view *v = &w->at[id].view;
    v->term = term;
    v->vote = candidate;
    show(w, id);
}

static inline void lead(world *w, sim_id id, uint64_t term)
{
    w->at[id].view.vote = id;
    w->at[id].view.term = term;
    w->at[id].view.role = SIM_LEADER;
    show(w, id);
}

static inline sim_entry entry_of(uint64_t term, const char *text)
{
    uint32_t bytes = (uint32_t)strlen(text);
    return (sim_entry){.term = term,
                       .checksum = sim_entry_checksum(SIM_ENTRY_COMMAND, text, bytes),
                       .data = (const uint8_t *)text,
                       .bytes = bytes,
                       .kind = SIM_ENTRY_COMMAND};
}

/* ---- logs and disks ------------------------------------------------------------------ */

static inline void write_this(world *w, sim_id id, sim_entry e)
{
    world_node *n = &w->at[id];
    n->log[n->view.last.index] = e;
    n->view.last = n->told.last = (sim_entry_id){n->view.last.index + 1, e.term};
    n->wrote = true;
    tell(w, id, SIM_EVENT_APPEND, (sim_event){.as.append = {n->view.last.index, &e, 1}});
}

/* Writes without telling the state, as the first half of a step. */
static inline void write_entry(world *w, sim_id id, uint64_t term, const char *text)
{
    write_this(w, id, entry_of(term, text));
}

static inline void write_cut(world *w, sim_id id, uint64_t from)
{
    world_node *n = &w->at[id];
    n->view.last =
        from > 1 ? (sim_entry_id){from - 1, n->log[from - 2].term} : (sim_entry_id){0, 0};
    n->told.last = n->view.last;
    n->wrote = n->cut = true;
    tell(w, id, SIM_EVENT_TRUNCATE, (sim_event){.as.truncate = {from, 1}});
}

static inline void put(world *w, sim_id id, uint64_t term, const char *text)
{
    write_entry(w, id, term, text);
    show(w, id);
}

static inline void cut(world *w, sim_id id, uint64_t from)
{
    write_cut(w, id, from);
    show(w, id);
}

/* The oldest write that cut the log, and all before it, or (cuts false) all before that, is
 * done; the disk's log ends at last now. */
static inline void durable(world *w, sim_id id, bool cuts, uint64_t last)
{
    world_node *n = &w->at[id];
    submit(w, id);
    uint64_t write = n->writes;
    if (n->cuts_first != n->cuts_last)
        write = cuts ? n->cuts[n->cuts_first++ % WORLD_CUTS]
                     : n->cuts[n->cuts_first % WORLD_CUTS] - 1;
    tell_disk(w, id, "durable", write, true, last);
}

/* The disk is up to the log. */
static inline void sync(world *w, sim_id id)
{
    world_node *n = &w->at[id];
    submit(w, id);
    n->cuts_first = n->cuts_last;
    tell_disk(w, id, "durable", n->writes, true, n->view.last.index);
}

static inline void commit(world *w, sim_id id, uint64_t index)
{
    w->at[id].view.commit = index;
    show(w, id);
}

static inline void crash(world *w, sim_id id)
{
    w->at[id].cuts_first = w->at[id].cuts_last;
    w->at[id].wrote = w->at[id].cut = false;
    tell(w, id, SIM_EVENT_CRASH, (sim_event){0});
}

static inline sim_entry_id point_at(const world *w, sim_id id, uint64_t index)
{
    return (sim_entry_id){index, index ? w->at[id].log[index - 1].term : 0};
}

/* Comes back with a snapshot up to base, with the entries up to last, in this term and with
 * this vote. */
static inline void restart_behind(world *w, sim_id id, uint64_t base, uint64_t last,
                                  uint64_t term, sim_id voted)
{
    world_node *n = &w->at[id];
    sim_view *v = &n->view;
    v->last = point_at(w, id, last);
    v->snapshot = point_at(w, id, base);
    v->role = SIM_FOLLOWER;
    v->term = term;
    v->vote = voted;
    v->commit = n->applied = base;
    n->told = *v;
    const sim_state s = {.changed = SIM_STATE_TERM | (base ? SIM_STATE_SNAPSHOT : 0U),
                         .term = term,
                         .vote = voted,
                         .commit = base,
                         .applied = base,
                         .last = v->last,
                         .durable = last,
                         .snapshot = v->snapshot,
                         .config = {v->voters, v->outgoing, v->learners, false}};
    tell(w, id, SIM_EVENT_RESTART,
         (sim_event){.state = s, .as.lifecycle.how = n->wiped ? "wiped" : NULL});
    n->wiped = false;
}

static inline void restart(world *w, sim_id id, uint64_t last, uint64_t term, sim_id voted)
{
    restart_behind(w, id, 0, last, term, voted);
}

/* An operator takes all that is on the disk. */
static inline void restart_wiped(world *w, sim_id id)
{
    w->at[id].wiped = true;
    restart_behind(w, id, 0, 0, 0, 0);
}

/* n1 leads term 1; these nodes have its entries 1..n at term 1 on disk. */
static inline void lead_with_entries(world *w, sim_set nodes, uint64_t n)
{
    static const char *const texts[] = {"a", "b", "c", "d", "e", "f", "g", "h"};
    lead(w, 1, 1);
    for (sim_id id = 0; (id = sim_next(nodes, id));) {
        if (id != 1)
            be(w, id, SIM_FOLLOWER, 1);
        for (uint64_t i = 0; i < n; i++)
            put(w, id, 1, texts[i % 8]);
        sync(w, id);
    }
}

/* ---- configurations ------------------------------------------------------------------ */

/* Writes one, which is in force from then on, without telling the state. */
static inline void write_config(world *w, sim_id id, uint64_t term, sim_set voters,
                                sim_set outgoing)
{
    static char texts[64][40]; /* they stand in logs */
    static uint32_t used;
    sim_text text = {0};
    const sim_membership m = {.voters = voters, .outgoing = outgoing};
    sim_membership_put(&m, world_names, &text);
    char *kept = texts[used++ % 64];
    snprintf(kept, sizeof *texts, "%s", text.at);
    sim_entry e = entry_of(term, kept);
    e.kind = SIM_ENTRY_CONFIG;
    write_this(w, id, e);
    w->at[id].view.voters = voters;
    w->at[id].view.outgoing = outgoing;
    sim_text_free(&text);
}

static inline void put_config(world *w, sim_id id, uint64_t term, sim_set voters,
                              sim_set outgoing)
{
    write_config(w, id, term, voters, outgoing);
    show(w, id);
}

/* ---- applied states and snapshots ------------------------------------------------------ */

/* Applies up to index; the state behind it has this hash. */
static inline void apply(world *w, sim_id id, uint64_t index, uint64_t hash)
{
    world_node *n = &w->at[id];
    const uint64_t from = index > n->applied ? n->applied + 1 : index;
    if (from < index)
        tell(w, id, SIM_EVENT_APPLY, (sim_event){.as.apply = {.from = from, .to = index - 1}});
    n->applied = index;
    tell(w, id, SIM_EVENT_APPLY,
         (sim_event){.as.apply = {.from = index, .to = index, .hashes = &hash}});
}

/* Takes a snapshot of what it has applied, which is so much. */
static inline void compact(world *w, sim_id id, uint64_t index)
{
    const sim_entry_id last = point_at(w, id, index);
    if (index > w->at[id].applied && index <= w->at[id].view.commit)
        apply(w, id, index, index);
    w->at[id].wrote = true;
    tell(w, id, SIM_EVENT_SNAPSHOT, (sim_event){.as.snapshot = {.op = "taken", .last = last}});
    w->at[id].view.snapshot = last;
    show(w, id);
}

/* It gets the snapshot of another node, with what that has committed up to there.  The state is
 * not told. */
static inline void write_install(world *w, sim_id id, sim_id from, uint64_t index, bool keeps)
{
    world_node *n = &w->at[id];
    const sim_entry_id last = point_at(w, from, index);
    for (uint64_t i = 0; i < index; i++)
        n->log[i] = w->at[from].log[i];
    if (!keeps || n->view.last.index < index)
        n->view.last = last;
    if (n->view.commit < index)
        n->view.commit = index;
    n->told.last = n->view.last;
    n->told.commit = n->view.commit;
    n->view.snapshot = last;
    n->wrote = n->cut = true;
    tell(w, id, SIM_EVENT_SNAPSHOT,
         (sim_event){.state = {.changed = SIM_STATE_LAST, .last = n->view.last},
                     .as.snapshot = {.op = "arrived", .last = last}});
}

static inline void install(world *w, sim_id id, sim_id from, uint64_t index, bool keeps)
{
    write_install(w, id, from, index, keeps);
    show(w, id);
}

/* The application has the state of the snapshot that arrived. */
static inline void installed(world *w, sim_id id, uint64_t hash)
{
    world_node *n = &w->at[id];
    n->applied = n->view.snapshot.index;
    tell(w, id, SIM_EVENT_SNAPSHOT,
         (sim_event){
             .as.snapshot = {.op = "installed", .last = n->view.snapshot, .hash = hash}});
}

/* ---- messages ------------------------------------------------------------------------- */

static inline void send(world *w, sim_id id, sim_id to, uint64_t term, sim_claim claim)
{
    const sim_message m = {.from = id, .to = to, .term = term};
    tell(w, id, SIM_EVENT_SEND, (sim_event){.as.message = {.message = &m, .claim = claim}});
}

/* ---- clients --------------------------------------------------------------------------- */

static inline void answer(world *w, sim_id id, uint64_t request, sim_status status,
                          sim_entry_id at)
{
    tell(w, id, SIM_EVENT_RESPONSE,
         (sim_event){
             .as.request = {.id = request, .status = status, .point = at, .session = 1}});
}

/* ---- verdicts ------------------------------------------------------------------------- */

static inline bool violates(const world *w, const char *invariant)
{
    if (w->violated && !strcmp(w->found.invariant, invariant))
        return true;
    fprintf(stderr, "wanted %s, got %s: %s / %s\n", invariant,
            w->violated ? w->found.invariant : "nothing", w->found.one, w->found.other);
    return false;
}

static inline bool well(const world *w)
{
    if (w->violated)
        fprintf(stderr, "wanted nothing, got %s: %s / %s\n", w->found.invariant, w->found.one,
                w->found.other);
    return !w->violated;
}

static inline bool says(const char *fact, const char *wanted)
{
    if (strstr(fact, wanted))
        return true;
    fprintf(stderr, "wanted \"%s\" in \"%s\"\n", wanted, fact);
    return false;
}

#endif
