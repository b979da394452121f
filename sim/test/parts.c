/* parts.c - the plain data of a cluster: the queue of events, rings, slots, a disk. */
#include "sim/base/random.h"
#include "sim/base/ring.h"
#include "sim/devices/disk.h"
#include "sim/devices/extras.h"
#include "sim/devices/network.h"
#include "sim/devices/schedule.h"
#include "tests/suite.h"
#include <stdio.h>

/* ---- the queue of events ------------------------------------------------------------- */

START_TEST(events_come_by_time_then_by_sequence)
{
    sim_schedule q = {.pool = sim_pool_new(NULL)};
    sim_random r = sim_random_stream(1, 2, 3);
    for (uint64_t seq = 1; seq <= 1000; seq++)
        sim_schedule_push(&q, sim_random_between(&r, 0, 50), seq, SIM_SCHEDULED_DISK, 1);
    sim_scheduled last = {0}, e;
    for (uint64_t i = 0; i < 1000; i++) {
        ck_assert(sim_schedule_pop(&q, &e));
        ck_assert(e.at > last.at || (e.at == last.at && e.seq > last.seq));
        last = e;
    }
    ck_assert(!sim_schedule_pop(&q, &e));
    sim_pool_free(q.pool);
}
END_TEST

START_TEST(a_queue_is_used_while_it_is_filled)
{
    sim_schedule q = {.pool = sim_pool_new(NULL)};
    sim_random r = sim_random_stream(4, 5, 6);
    sim_us now = 0;
    uint64_t seq = 0, popped = 0;
    for (uint32_t i = 0; i < 10; i++, seq++)
        sim_schedule_push(&q, i, seq, SIM_SCHEDULED_DISK, 1);
    for (sim_scheduled e; popped < 5000 && sim_schedule_pop(&q, &e); popped++) {
        ck_assert_uint_ge(e.at, now);
        now = e.at;
        sim_schedule_push(&q, now + sim_random_between(&r, 0, 9), seq++, SIM_SCHEDULED_DISK, 1);
    }
    ck_assert_uint_eq(popped, 5000);
    ck_assert_uint_eq(sim_schedule_count(&q), 10);
    sim_pool_free(q.pool);
}
END_TEST

/* Many at once, few at once, and all that is between: the order is the same. */
START_TEST(a_queue_fills_and_empties_in_waves)
{
    sim_schedule q = {.pool = sim_pool_new(NULL)};
    sim_random r = sim_random_stream(7, 8, 9);
    sim_scheduled last = {0}, e;
    uint64_t seq = 0;
    for (int wave = 0; wave < 200; wave++) {
        for (uint64_t n = sim_random_between(&r, 0, 60); n; n--, seq++)
            sim_schedule_push(&q, last.at + sim_random_between(&r, 0, 99), seq,
                              SIM_SCHEDULED_DISK, 1);
        for (uint64_t n = sim_random_between(&r, 0, 58); n && sim_schedule_pop(&q, &e); n--) {
            ck_assert(e.at > last.at || (e.at == last.at && e.seq > last.seq) || !last.at);
            last = e;
        }
    }
    const sim_scheduled *first;
    for (size_t left = sim_schedule_count(&q); left; left--) {
        first = sim_schedule_first(&q);
        ck_assert_ptr_nonnull(first);
        ck_assert_uint_ge(first->at, last.at);
        ck_assert(sim_schedule_pop(&q, &last));
    }
    ck_assert_ptr_null(sim_schedule_first(&q));
    sim_pool_free(q.pool);
}
END_TEST

START_TEST(a_ring_keeps_its_items_when_it_grows)
{
    uint64_t *at = NULL;
    size_t capacity = 0;
    uint64_t first = 0, last = 0;
    for (uint64_t round = 0; round < 7; round++) { /* so that it grows while it is wrapped */
        for (uint64_t i = 0; i < 13; i++) {
            if (last - first == capacity)
                at = sim_ring_grow(NULL, at, &capacity, first, last, sizeof *at);
            at[last & (capacity - 1)] = last * 3;
            last++;
        }
        for (uint64_t i = 0; i < 5; i++, first++)
            ck_assert_uint_eq(at[first & (capacity - 1)], first * 3);
    }
    for (; first != last; first++)
        ck_assert_uint_eq(at[first & (capacity - 1)], first * 3);
    free(at);
}
END_TEST

/* ---- messages in flight -------------------------------------------------------------- */

static uint32_t add(sim_network *w)
{
    uint32_t slot = sim_network_add(w);
    w->slots[slot].seq = w->slots[slot].id;
    return slot;
}

static void expect_ids(const sim_network *w, const uint64_t *ids, uint64_t n)
{
    uint32_t slot = sim_network_oldest(w);
    for (uint64_t i = 0; i < n; i++, slot = w->slots[slot].younger)
        ck_assert_uint_eq(w->slots[slot].id, ids[i]);
    ck_assert_uint_eq(slot, 0);
    ck_assert_uint_eq(w->count, n);
}

START_TEST(messages_stand_in_the_order_of_sending)
{
    sim_network w;
    sim_network_init(&w, sim_pool_new(NULL));
    uint32_t one = add(&w), two = add(&w), three = add(&w);
    expect_ids(&w, (uint64_t[]){1, 2, 3}, 3);
    sim_network_remove(&w, two);
    expect_ids(&w, (uint64_t[]){1, 3}, 2);
    ck_assert_uint_eq(add(&w), two); /* the slot is used again, the id is not */
    expect_ids(&w, (uint64_t[]){1, 3, 4}, 3);
    sim_network_move_before(&w, two, one);
    expect_ids(&w, (uint64_t[]){4, 1, 3}, 3);
    sim_network_remove(&w, one);
    sim_network_remove(&w, two);
    sim_network_remove(&w, three);
    expect_ids(&w, NULL, 0);
    sim_pool_free(w.pool);
}
END_TEST

/* ---- disks --------------------------------------------------------------------------- */

static sim_entry entry(uint64_t term, const char *text)
{
    sim_entry e = {.term = term, .kind = SIM_ENTRY_COMMAND, .data = (const uint8_t *)text};
    while (text[e.bytes])
        e.bytes++;
    e.checksum = sim_entry_checksum(e.kind, e.data, e.bytes);
    return e;
}

static void write_append(sim_disk *d, uint64_t index, uint64_t term, uint64_t n)
{
    for (uint64_t i = 0; i < n; i++) {
        sim_entry e = entry(term, "some bytes");
        sim_disk_put_append(d, index + i, &e, 1);
    }
}

START_TEST(a_log_changes_when_a_write_is_durable)
{
    sim_disk d = {.pool = sim_pool_new(NULL)};
    uint64_t low;
    ck_assert(!sim_disk_busy(&d));
    sim_disk_put_hard_state(&d, 1, 2, 0);
    write_append(&d, 1, 1, 3);
    ck_assert(sim_disk_busy(&d));
    ck_assert_uint_eq(sim_disk_last_number(&d), 1);
    ck_assert_uint_eq(sim_disk_close(&d)->number, 1);
    ck_assert_uint_eq(d.log_n, 0);
    ck_assert_uint_eq(d.term, 0);

    ck_assert(!sim_disk_must_close(&d));
    sim_disk_put_truncate(&d, 2);
    ck_assert(sim_disk_must_close(&d)); /* before another truncation, not before entries */
    write_append(&d, 2, 2, 1);
    ck_assert(sim_disk_must_close(&d));
    sim_disk_close(&d);

    ck_assert_uint_eq(sim_disk_complete(&d, &low)->number, 1);
    ck_assert_uint_eq(low, 0);
    ck_assert_uint_eq(d.log_n, 3);
    ck_assert_uint_eq(d.term, 1);
    ck_assert_uint_eq(d.vote, 2);
    sim_disk_complete(&d, &low);
    ck_assert_uint_eq(low, 1);
    ck_assert_uint_eq(d.log_n, 2);
    ck_assert_uint_eq(d.log[1].term, 2);
    ck_assert(!sim_disk_busy(&d));
    ck_assert_uint_eq(sim_disk_sound(&d), 2);
    sim_pool_free(d.pool);
}
END_TEST

START_TEST(what_is_not_durable_is_lost)
{
    sim_disk d = {.pool = sim_pool_new(NULL)};
    uint64_t low;
    write_append(&d, 1, 1, 2);
    sim_disk_close(&d);
    sim_disk_complete(&d, &low);
    for (uint64_t i = 0; i < 40; i++) { /* more than the rings begin with */
        write_append(&d, 3 + i * 2, 1, 2);
        sim_disk_close(&d);
    }
    sim_disk_lose(&d);
    ck_assert_uint_eq(d.log_n, 2);
    ck_assert(!sim_disk_busy(&d));
    write_append(&d, 3, 2, 1);
    ck_assert_uint_eq(sim_disk_close(&d)->number, 42); /* numbers are not given again */
    sim_disk_complete(&d, &low);
    ck_assert_uint_eq(d.log_n, 3);
    ck_assert_uint_eq(d.log[2].term, 2);
    sim_pool_free(d.pool);
}
END_TEST

START_TEST(a_torn_write_is_found_by_its_checksum)
{
    sim_disk d = {.pool = sim_pool_new(NULL)};
    sim_arena a = {.pool = d.pool};
    uint64_t low;
    ck_assert_uint_eq(sim_disk_tearable(&d), 0);
    write_append(&d, 1, 1, 3);
    sim_disk_close(&d);
    ck_assert_uint_eq(sim_disk_tearable(&d), 3);
    ck_assert(!sim_disk_tear(&d, &a, 1)); /* nothing that was durable went */
    sim_disk_lose(&d);
    ck_assert_uint_eq(d.log_n, 2);
    ck_assert_uint_eq(sim_disk_sound(&d), 1);
    ck_assert(d.torn);
    sim_disk_cut(&d, 1);
    ck_assert(!d.torn);

    write_append(&d, 2, 1, 4);
    sim_disk_close(&d);
    sim_disk_complete(&d, &low);
    ck_assert_uint_eq(sim_disk_tearable(&d), 4); /* the last durable append */
    ck_assert(sim_disk_tear(&d, &a, 0));
    ck_assert_uint_eq(d.log_n, 2);
    ck_assert_uint_eq(sim_disk_sound(&d), 1);
    sim_disk_cut(&d, 1);
    ck_assert_uint_eq(sim_disk_tearable(&d), 0); /* nothing of that append is left */

    sim_disk_put_hard_state(&d, 9, 1, 0);
    sim_disk_close(&d);
    ck_assert_uint_eq(sim_disk_tearable(&d), 1);
    ck_assert(!sim_disk_tear(&d, &a, 0));
    sim_disk_lose(&d);
    ck_assert_uint_eq(d.term, 0);
    ck_assert_uint_eq(sim_disk_sound(&d), 1);
    sim_pool_free(d.pool);
}
END_TEST

START_TEST(damage_shows_whatever_the_entry)
{
    static const char *const texts[] = {"", "x", "\1", "add 1", "a longer command than that"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        sim_disk d = {.pool = sim_pool_new(NULL)};
        sim_arena a = {.pool = d.pool};
        sim_entry log[3] = {entry(1, "one"), entry(1, texts[i]), entry(1, "three")};
        sim_disk_preset(&d, 1, 0, log, 3);
        ck_assert_uint_eq(sim_disk_sound(&d), 3);
        sim_disk_damage(&d, &a, 2);
        ck_assert_uint_eq(sim_disk_sound(&d), 1);
        sim_disk_wipe(&d);
        ck_assert_uint_eq(sim_disk_sound(&d), 0);
        sim_pool_free(d.pool);
    }
}
END_TEST

static const char *written(const sim_disk *d)
{
    static char text[40];
    size_t n = 0;
    for (uint64_t i = 0; i < 9; i++) {
        const sim_entry *e = sim_disk_written(d, i);
        n += (size_t)snprintf(text + n, sizeof text - n, e ? "%d" : "-", e ? (int)e->term : 0);
    }
    return text;
}

START_TEST(what_is_written_can_be_read_before_it_is_durable)
{
    static const sim_entry old[] = {{.term = 1}, {.term = 1}, {.term = 1}},
                           new[] = {{.term = 2}, {.term = 3}};
    sim_disk d = {.pool = sim_pool_new(NULL)};
    uint64_t low;
    ck_assert_str_eq(written(&d), "---------");
    sim_disk_put_append(&d, 1, old, 3);
    ck_assert_str_eq(written(&d), "-111-----");
    sim_disk_close(&d);
    sim_disk_put_append(&d, 4, new, 1);
    ck_assert_str_eq(written(&d), "-1112----");
    sim_disk_close(&d);
    sim_disk_complete(&d, &low);
    ck_assert_str_eq(written(&d), "-1112----");
    sim_disk_put_truncate(&d, 3); /* one that is durable, and one that is not */
    ck_assert_str_eq(written(&d), "-11------");
    sim_disk_put_append(&d, 3, new + 1, 1);
    sim_disk_close(&d);
    ck_assert_str_eq(written(&d), "-113-----");
    sim_disk_put_append(&d, 2, new, 2); /* replaces without a truncation */
    sim_disk_close(&d);
    ck_assert_str_eq(written(&d), "-123-----");
    sim_snapshot_data *s = sim_snapshot_data_new(d.pool, NULL, 0);
    s->last = (sim_entry_id){2, 2};
    sim_disk_put_snapshot(&d, s, false, false);
    sim_disk_close(&d);
    ck_assert_str_eq(written(&d), "---3-----");
    s = sim_snapshot_data_new(d.pool, NULL, 0);
    s->last = (sim_entry_id){6, 3};
    sim_disk_put_snapshot(&d, s, true, false);
    sim_disk_close(&d);
    sim_disk_put_append(&d, 7, new, 1);
    sim_disk_close(&d);
    while (sim_disk_busy(&d)) {
        ck_assert_str_eq(written(&d), "-------2-");
        sim_disk_complete(&d, &low);
    }
    ck_assert_str_eq(written(&d), "-------2-");
    sim_pool_free(d.pool);
}
END_TEST

/* Of a disk with one extra in the write `write`, whose writes are durable up to `done`. */
static uint64_t extra_fingerprint(sim_extra_owner owner, uint8_t byte, uint64_t write,
                                  uint64_t done)
{
    sim_extras x = {.pool = sim_pool_new(NULL)};
    sim_extras_put(&x, (sim_pending_extra){write, owner, 1, {.bytes = &byte, .n = 1}});
    sim_extras_complete(&x, done);
    const uint64_t fingerprint = sim_extras_fingerprint(&x, done);
    sim_pool_free(x.pool);
    return fingerprint;
}

START_TEST(disks_differ_by_their_extras_but_not_by_the_number_of_earlier_writes)
{
    const sim_extra_owner owner = (sim_extra_owner)_i;
    for (uint64_t done = 0; done <= 1; done++) {
        const uint64_t first = extra_fingerprint(owner, 'a', 1, done);
        ck_assert_uint_ne(first, extra_fingerprint(owner, 'b', 1, done));
        ck_assert_uint_ne(first, extra_fingerprint(owner, 'a', 1, !done));
        ck_assert_uint_eq(first, extra_fingerprint(owner, 'a', 8, done + 7));
    }
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("sim parts");
    TCase *tc = tcase_create("parts");
    tcase_add_test(tc, events_come_by_time_then_by_sequence);
    tcase_add_test(tc, a_queue_is_used_while_it_is_filled);
    tcase_add_test(tc, a_queue_fills_and_empties_in_waves);
    tcase_add_test(tc, a_ring_keeps_its_items_when_it_grows);
    tcase_add_test(tc, messages_stand_in_the_order_of_sending);
    tcase_add_test(tc, a_log_changes_when_a_write_is_durable);
    tcase_add_test(tc, what_is_not_durable_is_lost);
    tcase_add_test(tc, a_torn_write_is_found_by_its_checksum);
    tcase_add_test(tc, damage_shows_whatever_the_entry);
    tcase_add_test(tc, what_is_written_can_be_read_before_it_is_durable);
    tcase_add_loop_test(tc,
                        disks_differ_by_their_extras_but_not_by_the_number_of_earlier_writes,
                        SIM_EXTRA_VOTE, SIM_EXTRA_SNAPSHOT + 1);
    suite_add_tcase(suite, tc);
    return suite_main(suite);
}
