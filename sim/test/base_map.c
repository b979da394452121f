/* base_map.c - a map agrees with a plain array, and pages with the items that were put there.
 */
#include "sim/base/hash.h"
#include "sim/base/key_table.h"
#include "sim/base/map.h"
#include "sim/checker/pages.h"
#include "tests/suite.h"

enum { KEYS = 300, STEPS = 20000, ITEMS = 1000 };

static uint64_t key_of(uint64_t i)
{
    return i % 2 ? i << 40 : i; /* 0 is a key too */
}

START_TEST(a_map_has_what_was_placed_and_not_removed)
{
    sim_pool *pool = sim_pool_new(NULL);
    sim_map map = {.item_bytes = sizeof(sim_map_item)};
    uint64_t values[KEYS] = {0};
    size_t n = 0;
    for (uint64_t step = 1; step <= STEPS; step++) {
        const uint64_t dice = sim_hash_final(step), i = dice % KEYS;
        sim_map_item *item = sim_map_find(&map, key_of(i));
        ck_assert_uint_eq(item ? item->value : 0, values[i]);
        n -= item != NULL;
        values[i] = item && dice >> 63 ? 0 : step;
        n += values[i] != 0;
        if (values[i])
            ((sim_map_item *)sim_map_place(pool, &map, key_of(i)))->value = step;
        else
            sim_map_remove(&map, item);
        ck_assert_uint_eq(map.n, n);
    }
    for (const sim_map_item *item = NULL; (item = sim_map_next(&map, item));)
        n--;
    ck_assert_uint_eq(n, 0);
    sim_pool_free(pool);
}
END_TEST

typedef struct item {
    uint64_t rising, random, extreme;
} item;

static item item_of(uint64_t i)
{
    return (item){i, sim_hash_final(i), i % 2 ? UINT64_MAX : (i % 4) << 62};
}

START_TEST(pages_give_back_what_they_have_packed)
{
    sim_pool *pool = sim_pool_new(NULL);
    check_pages pages = check_pages_of(pool, sizeof(item));
    for (uint64_t kept = 0; kept < ITEMS; kept += 331) {
        check_pages_truncate(&pages, kept);
        while (pages.n < ITEMS) {
            const item next = item_of(pages.n);
            *(item *)check_pages_add(&pages, sizeof next) = next;
        }
        check_pages_pack(&pages, ITEMS);
        for (uint64_t i = ITEMS; i-- > kept / 2;) {
            const item expected = item_of(i);
            ck_assert_mem_eq(check_pages_at(&pages, i, sizeof expected), &expected,
                             sizeof expected);
        }
    }
    sim_pool_free(pool);
}
END_TEST

START_TEST(keys_keep_their_numbers_and_values_while_the_table_grows)
{
    sim_key_table table = {0};
    ck_assert_uint_eq(sim_key_find(&table, "", 0), 0);
    for (uint32_t i = 0; i < KEYS; i++)
        ck_assert_uint_eq(sim_key_number(&table, &i, sizeof i), i + 1);
    *sim_key_value(&table, 1, 2, 3) = 7;
    for (uint32_t i = 0; i < KEYS; i++) {
        ck_assert_uint_eq(sim_key_find(&table, &i, sizeof i - 1), 0); /* only a prefix */
        ck_assert_uint_eq(sim_key_find(&table, &i, sizeof i), i + 1);
        ck_assert_uint_eq(sim_key_number(&table, &i, sizeof i), i + 1);
        ck_assert_uint_eq(*sim_key_value(&table, 3, 2, i), 0);
    }
    ck_assert_uint_eq(*sim_key_value(&table, 1, 2, 3), 7);
    sim_key_table_free(&table);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("base map");
    TCase *t = tcase_create("containers");
    tcase_add_test(t, a_map_has_what_was_placed_and_not_removed);
    tcase_add_test(t, pages_give_back_what_they_have_packed);
    tcase_add_test(t, keys_keep_their_numbers_and_values_while_the_table_grows);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
