/* json.c - the reader for lines of JSON takes what another one takes, and finds the same in it.
 */
#include "sim/base/json.h"
#include "sim/base/random.h"
#include "tests/suite.h"

#include <jansson.h>
#include <stdbool.h>
#include <string.h>

static bool same(const sim_json *v, const json_t *other);

static bool same_inside(const sim_json *v, const json_t *other)
{
    size_t i = 0;
    for (const sim_json *next = v->first; next; next = next->next, i++) {
        const json_t *there = json_is_object(other) ? json_object_get(other, next->name)
                                                    : json_array_get(other, i);
        if (json_is_object(other) && sim_json_get(v, next->name) != next)
            continue; /* a name that stands there twice: nobody says which of them counts */
        if (!there || !same(next, there))
            return json_is_object(other) && json_object_size(other) < v->n;
    }
    return i == v->n;
}

static bool same(const sim_json *v, const json_t *other)
{
    switch (json_typeof(other)) {
    case JSON_OBJECT:
        return v->kind == SIM_JSON_OBJECT && same_inside(v, other);
    case JSON_ARRAY:
        return v->kind == SIM_JSON_LIST && same_inside(v, other);
    case JSON_STRING:
        return v->kind == SIM_JSON_TEXT && v->n == json_string_length(other) &&
               memcmp(v->text, json_string_value(other), v->n + 1) == 0;
    case JSON_INTEGER:
        return json_integer_value(other) < 0 ? v->kind == SIM_JSON_OTHER
                                             : v->number == (uint64_t)json_integer_value(other);
    case JSON_REAL:
        return v->kind == SIM_JSON_OTHER;
    case JSON_TRUE:
        return v->kind == SIM_JSON_YES;
    case JSON_FALSE:
        return v->kind == SIM_JSON_NO;
    case JSON_NULL:
        return v->kind == SIM_JSON_NULL;
    }
    return false;
}

static const char *const lines[] = {
    "{\"role\":\"leader\",\"term\":2,\"vote\":\"n1\",\"members\":{\"voters\":[\"n1\",\"n2\"]},"
    "\"do\":[{\"do\":\"append\",\"index\":3,\"entries\":[{\"term\":2,\"data\":\"17 add "
    "1\"}]}]}",
    " { \"a\" : [ ] , \"b\" : { } , \"c\" : [ 1 , -2 , 3.5 , 4e2 , true , false , null ] } ",
    "\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u0041\\u00e4\\u20ac\\uD83D\\uDE00 \xc3\xa4 \xe2\x82\xac\"",
    "[9223372036854775807, 9223372036854775806, 0, -0, 0.5, 1E+5, 1e-5]",
    "[[[[[[[[]]]]]]]]",
    "null",
};
enum { LINES = sizeof lines / sizeof *lines, ROUNDS = 40000, BYTES = 400 };

static void compare(const char *line, size_t len)
{
    char copy[BYTES + 1];
    sim_arena arena = {0};
    memcpy(copy, line, len + 1);
    const sim_json *v = sim_json_read(copy, len, &arena);
    json_error_t error;
    json_t *other = json_loadb(line, len, JSON_DECODE_ANY, &error);
    /* It refuses numbers that are too large for it, which are numbers all the same. */
    const bool too_large = !other && json_error_code(&error) == json_error_numeric_overflow;
    ck_assert_msg((v != NULL) == (other != NULL) || too_large, "%s: %s", line,
                  v ? error.text : "refused");
    ck_assert_msg(!v || !other || same(v, other), "another value: %s", line);
    json_decref(other);
    sim_arena_free(&arena);
}

START_TEST(it_reads_what_is_json)
{
    compare(lines[_i], strlen(lines[_i]));
}
END_TEST

/* One byte of a line is another, is missing, or stands there twice; three times over. */
START_TEST(it_takes_no_broken_line_that_another_refuses)
{
    static const char likely[] =
        "{}[]\",:\\u0123456789eE+-. \t\n/bntrfalsenull\x80\xc3\xe2\xff";
    sim_random dice = sim_random_stream(7, 0, (uint64_t)_i);
    for (int i = 0; i < ROUNDS; i++) {
        char line[BYTES + 1];
        const char *from = lines[_i];
        size_t len = strlen(from);
        memcpy(line, from, len + 1);
        for (int k = 0; k < 3; k++) {
            const size_t at = sim_random_between(&dice, 0, len - 1);
            const uint64_t how = sim_random_between(&dice, 0, 2);
            if (how == 0) {
                line[at] = likely[sim_random_between(&dice, 0, sizeof likely - 2)];
            } else if (how == 1 && len > 1) {
                memmove(line + at, line + at + 1, len-- - at);
            } else if (len < BYTES) {
                memmove(line + at + 1, line + at, ++len - at);
            }
        }
        compare(line, len);
    }
}
END_TEST

START_TEST(deep_ones_are_refused)
{
    char line[BYTES + 1];
    sim_arena arena = {0};
    memset(line, '[', 200);
    memset(line + 200, ']', 200);
    line[400] = '\0';
    ck_assert_ptr_null(sim_json_read(line, 400, &arena));
    sim_arena_free(&arena);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("engine json");
    TCase *t = tcase_create("lines");
    tcase_add_loop_test(t, it_reads_what_is_json, 0, LINES);
    tcase_add_loop_test(t, it_takes_no_broken_line_that_another_refuses, 0, LINES);
    tcase_add_test(t, deep_ones_are_refused);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
