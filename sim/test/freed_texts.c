/* freed_texts.c - a long run frees the texts of old requests, but none that an entry still
 * needs.
 *
 * Here a few requests share their texts (meson.build), so that these go soon.  The storms have
 * all that brings old indexes back: disks that are held, torn, damaged and wiped, news of them
 * that come late, messages that wait, double and overtake, snapshots in many chunks, sessions
 * that ask again. */
#include "sim/test/storm.h"

enum { STEPS = 250, SEEDS = 50 };

/* An engine whose messages all wait for the disk, as a leader's need not (thesis 10.2.1). */
static const sim_actions *wait_with_all(void *self)
{
    const sim_actions *todo = sim_engine_native.outbox(self);
    for (uint32_t i = 0; i < todo->n; i++)
        if (todo->at[i].kind == SIM_DO_SEND)
            ((sim_action *)todo->at)[i].after_writes = true;
    return todo;
}

/* An entry says what it said when it was made: its text has not become another's. */
static void listen(void *is_spoilt, const sim_event *n)
{
    for (uint32_t i = 0; n->kind == SIM_EVENT_APPEND && i < n->as.append.n; i++) {
        const sim_entry *e = &n->as.append.entries[i];
        *(bool *)is_spoilt |= sim_entry_checksum(e->kind, e->data, e->bytes) != e->checksum;
    }
}

static harm_kind harm_of(storm *s, uint64_t seed)
{
    const harm_kind harm = (harm_kind)(seed / 5 % HARMS);
    if (harm == HARM_TO_ONE)
        s->victim = 1;
    return harm == HARM_TO_ONE && s->nodes < 3 ? NO_HARM : harm;
}

START_TEST(every_entry_keeps_its_text)
{
    const uint64_t seed = (uint64_t)_i;
    storm s;
    bool is_spoilt = false;
    sim_config config = storm_config(&s, seed);
    sim_engine engine = sim_engine_native;
    if (seed / 5 / HARMS % 2)
        engine.outbox = wait_with_all;
    config.engine = &engine;
    config.options.snapshot_every = seed % 3 ? 3 + roll(&s, 18) : 0;
    config.observers = &(sim_observer){.event = listen, .self = &is_spoilt};
    config.observers_n = 1;
    s.t = sim_new(&config, NULL);
    const harm_kind harm = harm_of(&s, seed);
    for (int i = 0; i < STEPS && !sim_violation(s.t); i++)
        act_roughly(&s, harm);
    ck_assert(!is_spoilt);
    const sim_violation_info *v = sim_violation(s.t);
    ck_assert_msg(!v || harm != NO_HARM, "%s: %s; %s", v->invariant, v->one, v->other);
    sim_free(s.t);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("freed texts");
    TCase *t = tcase_create("storms");
    suite_add_tcase(suite, t);
    tcase_add_loop_test(t, every_entry_keeps_its_text, 1, SEEDS + 1);
    return suite_main(suite);
}
