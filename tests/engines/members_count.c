/* members_count.c - an engine whose members count when a configuration is durable, or applied,
 * and whose entries say only what changes: nobody else can read them.
 *
 * It is the starting point for C (sim/engines/new/c) with changes of one member at a time.  The
 * checkers accuse it of nothing, and find what it does wrong. */
#include "sim/engines/new/c/my_raft.c"
#include "sim/sim.h"
#include "tests/suite.h"
#include "traces/judge.h"
#include <inttypes.h>

typedef enum mistake {
    NO_MISTAKE,
    COUNTS_BY_OLD, /* it says who is a member, and goes on counting by who was */
    FORGETS_COMMIT /* what was committed is not known after a crash, so neither who is a member
                    */
} mistake;

static mistake planted;

typedef struct changing {
    server *own;
    sim_members_count count;
    sim_membership first;
    uint64_t written; /* the commit index on disk */
} changing;

/* ---- who is a member ------------------------------------------------------------------- */

/* An entry is '+' or '-' and a node. */
static sim_membership members_up_to(const changing *c, uint64_t last, uint64_t *index)
{
    const raft *r = c->own->raft;
    sim_membership m = c->first;
    *index = 0;
    for (uint64_t i = 1; i <= last; i++) {
        const sim_entry *e = r->log[i].data;
        if (!e || e->kind != SIM_ENTRY_CONFIG)
            continue;
        const sim_set who = sim_one(e->data[1]);
        m.voters = e->data[0] == '+' ? m.voters | who : m.voters & ~who;
        *index = i;
    }
    return m;
}

static void count_by(raft *r, sim_set voters)
{
    r->servers_n = 0;
    for (sim_id id = 0; (id = sim_next(voters, id));) {
        r->servers[r->servers_n++] = id;
        if (!r->next[id])
            r->next[id] = 1; /* a leader sends a newcomer all */
    }
}

/* Behind each call: who counts from now on, and how far is committed when that matters. */
static void end_call(changing *c)
{
    raft *r = c->own->raft;
    sim_outbox *out = &c->own->out;
    uint64_t index;
    const bool applies = c->count == SIM_MEMBERS_FROM_APPLY;
    const sim_membership now = members_up_to(c, applies ? r->commit : r->durable, &index);
    sim_outbox_members(out, &now, index);
    if (planted != COUNTS_BY_OLD)
        count_by(r, now.voters);
    if (!applies || planted == FORGETS_COMMIT)
        return;
    if (c->written < index)
        sim_outbox_save(out, r->term, (sim_id)r->vote);
    for (uint32_t i = 0; i < out->todo.n; i++)
        if (out->actions[i].kind == SIM_DO_HARD_STATE)
            out->actions[i].index = c->written = r->commit;
}

static void change(void *self, sim_us now, uint64_t ticket, sim_change what, sim_id who,
                   const sim_membership *wanted)
{
    changing *c = self;
    raft *r = c->own->raft;
    sim_outbox *out = &c->own->out;
    uint64_t last;
    (void)now;
    (void)wanted;
    sim_outbox_begin(out);
    members_up_to(c, r->last, &last);
    if (r->role != RAFT_LEADER || last > r->commit || r->log[r->commit].term != r->term) {
        sim_outbox_refuse(out, ticket, r->role == RAFT_LEADER ? "change_in_progress" : NULL,
                          (sim_id)r->leader);
        return;
    }
    uint8_t *bytes = sim_arena_take(c->own->config.arena, 2);
    bytes[0] = what == SIM_CHANGE_REMOVE ? '-' : '+';
    bytes[1] = who;
    const sim_entry e = {.kind = SIM_ENTRY_CONFIG,
                         .data = bytes,
                         .bytes = 2,
                         .checksum = sim_entry_checksum(SIM_ENTRY_CONFIG, bytes, 2)};
    const uint64_t index = raft_propose(r, &e, sizeof e);
    sim_outbox_accept(out, ticket, index, r->term);
    end(c->own);
}

/* ---- the rest is that of the starting point ------------------------------------------------
 */

static void *new_changing(const sim_engine_config *config, sim_members_count count)
{
    changing *c = calloc(1, sizeof *c);
    ck_assert_ptr_nonnull(c);
    c->own = create(config);
    c->first = config->first;
    c->count = count;
    return c;
}

static void *create_durable(const sim_engine_config *config)
{
    return new_changing(config, SIM_MEMBERS_FROM_DURABLE);
}

static void *create_applying(const sim_engine_config *config)
{
    return new_changing(config, SIM_MEMBERS_FROM_APPLY);
}

static void free_changing(void *self)
{
    destroy(((changing *)self)->own);
    free(self);
}

static void start_changing(void *self, sim_us now, const sim_durable *disk)
{
    changing *c = self;
    start(c->own, now, disk);
    c->written = disk->commit;
    c->own->raft->commit = disk->commit;
    end(c->own);
    end_call(c);
}

static void receive_changing(void *self, sim_us now, const sim_message *m)
{
    receive(((changing *)self)->own, now, m);
    end_call(self);
}

static void time_changing(void *self, sim_us now, sim_timer which)
{
    server *s = ((changing *)self)->own;
    if (which == SIM_TIMER_ELECTION && !sim_has(s->out.view.voters, s->config.id)) {
        sim_outbox_begin(&s->out);
        wait_for_leader(s); /* no member stands for no election */
    } else {
        timer(s, now, which);
    }
    end_call(self);
}

static void persist_changing(void *self, sim_us now, sim_entry_id up_to)
{
    persisted(((changing *)self)->own, now, up_to);
    end_call(self);
}

static void propose_changing(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    propose(((changing *)self)->own, now, ticket, entry);
    end_call(self);
}

static const sim_actions *outbox_changing(void *self)
{
    ((changing *)self)->own->out.reports_n = 0;
    return outbox(((changing *)self)->own);
}

static void inspect_changing(const void *self, sim_view *out)
{
    inspect(((const changing *)self)->own, out);
}

static sim_engine engine_of(sim_members_count count)
{
    sim_engine e = wavetank_engine;
    e.name = count == SIM_MEMBERS_FROM_APPLY ? "applying" : "durable";
    e.members_count = count;
    e.create = count == SIM_MEMBERS_FROM_APPLY ? create_applying : create_durable;
    e.free = free_changing;
    e.start = start_changing;
    e.receive = receive_changing;
    e.timer = time_changing;
    e.persisted = persist_changing;
    e.propose = propose_changing;
    e.change = change;
    e.outbox = outbox_changing;
    e.inspect = inspect_changing;
    e.snapshot = NULL; /* the members are read from the whole log */
    e.before_start = NULL;
    e.reports = NULL;
    e.can = 0;
    return e;
}

/* ---- the tests -----------------------------------------------------------------------------
 */

enum { A = 1, B, C, D, E, NODES = E };
static const sim_members_count counts[] = {SIM_MEMBERS_FROM_DURABLE, SIM_MEMBERS_FROM_APPLY};

#define DO(call)                                                                               \
    do {                                                                                       \
        sim_error e = {0};                                                                     \
        ck_assert_msg(call, "%s: %s", #call, e.text);                                          \
    } while (0)

static bool settle(sim *t, sim_error *e)
{
    return sim_settle(t, 0, NULL, NULL, e);
}

/* The leader's next heartbeat brings to all what is committed. */
static void spread(sim *t, sim_id leader)
{
    for (int i = 0; i < 3; i++) {
        DO(settle(t, &e));
        DO(sim_heartbeat(t, leader, &e));
    }
    DO(settle(t, &e));
}

static void change_to(sim *t, sim_id leader, sim_change what, sim_id who)
{
    sim_request r;
    const uint64_t id = sim_change_members(t, leader, what, who, NULL, "change", NULL);
    ck_assert_uint_ne(id, 0);
    spread(t, leader);
    ck_assert(sim_request_of(t, id, &r));
    ck_assert_int_eq(r.status, SIM_STATUS_OK);
}

/* The run's trace, as a file has it. */
static sim_text written;
static trace_writer *writer;

static bool keep(void *self, const char *bytes, size_t len)
{
    (void)self;
    sim_text_add(&written, bytes, len);
    return true;
}

/* Five nodes, of which three are members.  A leads. */
static sim *elected(const sim_engine *engine)
{
    static const char *const nodes[] = {"n1", "n2", "n3", "n4", "n5"};
    static const trace_source source = {"x.scenario", "", 0};
    writer = trace_writer_new((trace_sink){keep, NULL}, engine,
                              &(trace_header){.scenario = "x",
                                              .title = "x",
                                              .about = "",
                                              .engine = engine->name,
                                              .app = "counter",
                                              .nodes = nodes,
                                              .nodes_n = NODES,
                                              .members = "n1 n2 n3",
                                              .members_count = engine->members_count,
                                              .source = &source,
                                              .source_n = 1});
    const sim_observer observer = trace_writer_observer(writer);
    const sim_config config = {.nodes = NODES,
                               .seed = 1,
                               .engine = engine,
                               .spares = sim_one(D) | sim_one(E),
                               .observers = &observer,
                               .observers_n = 1};
    sim *t = sim_new(&config, NULL);
    ck_assert_ptr_nonnull(t);
    DO(sim_elect(t, A, &e));
    return t;
}

/* D comes as the fourth. */
static sim *begun(const sim_engine *engine)
{
    sim *t = elected(engine);
    change_to(t, A, SIM_CHANGE_ADD_VOTER, D);
    return t;
}

/* The run has violated this ("none": nothing), and who judges its trace finds the same. */
static void end_run(sim *t, const char *invariant)
{
    const sim_violation_info *v = sim_violation(t);
    trace_judgement j;
    trace_error error;
    ck_assert_str_eq(v ? v->invariant : "none", invariant);
    ck_assert(trace_writer_finish(writer, v ? "violation" : "passed", "", sim_digest(t)));
    trace *read = trace_read(written.at, written.len, &error);
    ck_assert_msg(read != NULL, "line %" PRIu64 ": %s", error.line, error.text);
    ck_assert_int_eq(trace_judge(read, &j), !v);
    ck_assert_str_eq(v ? j.found.invariant : "none", invariant);
    trace_free(read);
    trace_writer_free(writer);
    sim_text_free(&written);
    sim_free(t);
}

static sim *grown(const sim_engine *engine)
{
    sim *t = begun(engine);
    change_to(t, A, SIM_CHANGE_ADD_VOTER, E);
    for (sim_id id = A; id <= E; id++)
        ck_assert_uint_eq(sim_view_of(t, id)->voters, sim_first_nodes(NODES));
    return t;
}

START_TEST(members_change_and_nobody_is_accused)
{
    const sim_engine engine = engine_of(counts[_i]);
    planted = NO_MISTAKE;
    sim *t = grown(&engine);
    change_to(t, A, SIM_CHANGE_REMOVE, B);
    ck_assert_uint_eq(sim_view_of(t, A)->voters, sim_first_nodes(NODES) & ~sim_one(B));
    DO(sim_crash(t, B, false, &e)); /* it does not know that it is out, and would stand */
    for (int i = 0; i < 40; i++) {
        const sim_id id = (sim_id)(i % 3 + C);
        if (i % 2)
            sim_isolate(t, sim_one(id));
        else
            DO(sim_crash(t, id, false, &e));
        DO(sim_advance(t, 2000000, &e));
        for (sim_id to = A; to <= E; to++) {
            sim_propose(t, to, "add 1", 5, NULL, NULL);
            sim_change_members(t, to, i % 4 < 2 ? SIM_CHANGE_REMOVE : SIM_CHANGE_ADD_VOTER, A,
                               NULL, NULL, NULL);
        }
        DO(sim_advance(t, 2000000, &e));
        if (i % 2 == 0)
            DO(sim_restart(t, id, false, &e));
        sim_heal(t);
    }
    DO(sim_advance(t, 5000000, &e));
    ck_assert_uint_gt(sim_applied(t, C), 40);
    ck_assert_uint_eq(sim_app_hash(t, C), sim_app_hash(t, D));
    end_run(t, "none");
}
END_TEST

START_TEST(commit_by_who_was_a_member_is_found)
{
    const sim_engine engine = engine_of(counts[_i]);
    planted = COUNTS_BY_OLD;
    sim *t = begun(&engine);
    sim_propose(t, A, "add 1", 5, NULL, NULL);
    sim_settle(t, sim_one(A) | sim_one(B), NULL, NULL, NULL);
    const sim_violation_info *v = sim_violation(t);
    ck_assert(v && strstr(v->other, "a quorum is 3 of 4"));
    end_run(t, "Committed stays");
}
END_TEST

/* The old majority and the new one each elect a leader of the same term. */
START_TEST(two_leaders_are_found)
{
    const sim_engine engine = engine_of(SIM_MEMBERS_FROM_APPLY);
    planted = _i ? FORGETS_COMMIT : NO_MISTAKE;
    sim *t = grown(&engine);
    for (sim_id id = A; id <= B; id++) {
        DO(sim_crash(t, id, false, &e));
        DO(sim_restart(t, id, false, &e));
    }
    sim_partition(t, &(sim_set){sim_one(A) | sim_one(B)}, 1);
    DO(sim_timeout(t, A, &e));
    DO(settle(t, &e));
    ck_assert_int_eq(sim_view_of(t, A)->role, planted ? SIM_LEADER : SIM_CANDIDATE);
    DO(sim_timeout(t, C, &e));
    sim_settle(t, 0, NULL, NULL, NULL);
    end_run(t, planted ? "Election Safety" : "none");
}
END_TEST

/* ---- configuration entries are free text ------------------------------------------------ */

static sim_set voters_of_entry; /* what membership_of() says; 0: unknown */
static const char *text_of_entry;

static bool structured_membership(const sim_entry *entry, sim_membership *out)
{
    (void)entry;
    *out = (sim_membership){.voters = voters_of_entry};
    return voters_of_entry != 0;
}

/* Appends an entry with that text, and counts by four voters from then on. */
static void change_with_text(void *self, sim_us now, uint64_t ticket, sim_change what,
                             sim_id who, const sim_membership *wanted)
{
    server *s = self;
    (void)now, (void)ticket, (void)what, (void)who, (void)wanted;
    sim_entry entry = {.term = s->out.view.term,
                       .kind = SIM_ENTRY_CONFIG,
                       .data = (const uint8_t *)text_of_entry,
                       .bytes = (uint32_t)strlen(text_of_entry)};
    entry.checksum = sim_entry_checksum(entry.kind, entry.data, entry.bytes);
    sim_outbox_begin(&s->out);
    sim_outbox_append(&s->out, s->out.view.last.index + 1, &entry, 1);
    sim_outbox_members(&s->out, &(sim_membership){.voters = sim_first_nodes(D)},
                       s->out.view.last.index);
}

static const struct {
    const char *text;
    sim_set voters;
    const char *violated;
} free_texts[] = {
    {"add server 4", 0xf, "none"},
    {"n4", 0xf, "none"}, /* looks like a membership */
    {"add server 4", 0, "none"},
    {"n4", 0, "none"},
    {"n1 n2 n3 n4", 0x1f, "Election Safety"}, /* the text hides that n5 is not counted */
};

START_TEST(run_and_trace_are_judged_by_the_structured_membership)
{
    sim_engine engine = wavetank_engine;
    engine.change = change_with_text;
    engine.membership_of = structured_membership;
    text_of_entry = free_texts[_i].text;
    voters_of_entry = free_texts[_i].voters;
    sim *t = elected(&engine);
    sim_change_members(t, A, SIM_CHANGE_ADD_VOTER, D, NULL, NULL, NULL);
    ck_assert_uint_eq(sim_view_of(t, A)->last.index, 2);
    end_run(t, free_texts[_i].violated);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("members count");
    TCase *t = tcase_create("core");
    tcase_add_loop_test(t, members_change_and_nobody_is_accused, 0, 2);
    tcase_add_loop_test(t, commit_by_who_was_a_member_is_found, 0, 2);
    tcase_add_loop_test(t, two_leaders_are_found, 0, 2);
    tcase_add_loop_test(t, run_and_trace_are_judged_by_the_structured_membership, 0,
                        sizeof free_texts / sizeof *free_texts);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
