/* unruly_library.c - a line library that passes each call to the library $UNRULY_LIBRARY, and
 * now and then falsifies its answer.
 *
 *     UNRULY_LIBRARY=./styled_program.so wavetank fuzz --engine ./unruly_library.so
 *
 * A false answer is still JSON, and is made of what the library has said in this run.  So many
 * pass the first checks, and the cluster must go on with them.  The lies depend only on the
 * seed of the run's first node, and on the number of calls since then. */
#include "sim/base/hash.h"

#include <ctype.h>
#include <dlfcn.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef const char *line_function(const char *call, size_t length, size_t *answer_length);
line_function wavetank_line;

enum { LINE_BYTES = 1 << 16, KEPT_BYTES = 1 << 10, KEPT_MAX = 48, NODES = 5 };

typedef struct span {
    char *at; /* NULL: there is none */
    size_t len;
} span;

static struct {
    uint64_t random;
    uint64_t one_in; /* answers is false; 0 before the first start */
    uint64_t kept_n;
} run;
static char line[LINE_BYTES];
static char kept[KEPT_MAX][KEPT_BYTES]; /* recent actions of all nodes */

static uint64_t below(uint64_t n)
{
    return sim_hash_final(++run.random) % n;
}

static void replace(span part, const char *text)
{
    const size_t len = strlen(text);
    memmove(part.at + len, part.at + part.len, strlen(part.at + part.len) + 1);
    memcpy(part.at, text, len);
}

static span next_action(char *from)
{
    span action = {.at = strstr(from, "{\"do\":\"")};
    for (int depth = 0; action.at && (depth || !action.len); action.len++)
        depth += (action.at[action.len] == '{') - (action.at[action.len] == '}');
    return action;
}

/* A number, either part of an entry's "3@2", or the digit of a node's name. */
static span next_number(char *from)
{
    for (char *at = from; (at = strpbrk(at, "0123456789")); at++) {
        const size_t len = strspn(at, "0123456789");
        const bool is_name = at[-2] == '"' && at[-1] == 'n' && at[len] == '"';
        if (is_name || at[-1] == ':' || at[-1] == '@' || at[len] == '@')
            return (span){at, len};
        at += len - 1;
    }
    return (span){0};
}

static span draw(span (*next)(char *from))
{
    span drawn = {0};
    uint64_t n = 0;
    for (span one = next(line); one.at; one = next(one.at + one.len))
        if (below(++n) == 0)
            drawn = one;
    return drawn;
}

static void change_number(void)
{
    const span number = draw(next_number);
    if (!number.at)
        return;
    const uint64_t was = strtoull(number.at, NULL, 10), step = 1 + below(3);
    const uint64_t choices[] = {was + 1, was + step, was - (was > 0),
                                was > step ? was - step : 0};
    char text[sizeof "18446744073709551615"];
    (void)snprintf(text, sizeof text, "%" PRIu64,
                   number.at[-1] == 'n' ? 1 + below(NODES) : choices[below(4)]);
    replace(number, text);
}

static void drop_action(void)
{
    span action = draw(next_action);
    if (!action.at)
        return;
    if (action.at[action.len] == ',')
        action.len++;
    else if (action.at[-1] == ',')
        action = (span){action.at - 1, action.len + 1};
    replace(action, "");
}

/* Mostly one of the latest, which may be of this very answer. */
static void repeat_action(void)
{
    const span before = draw(next_action);
    const uint64_t age = below(below(2) ? 4 : KEPT_MAX);
    if (!before.at || age >= run.kept_n)
        return;
    replace((span){.at = before.at}, ",");
    replace((span){.at = before.at}, kept[(run.kept_n - 1 - age) % KEPT_MAX]);
}

/* Of two members with one name, the first counts. */
static void claim_state(void)
{
    static const char *const claims[] = {"\"role\":\"leader\",",
                                         "\"role\":\"follower\",",
                                         "\"role\":\"candidate\",",
                                         "\"leader\":\"n2\",",
                                         "\"vote\":\"n3\",",
                                         "\"vote\":\"\",",
                                         "\"term\":2,",
                                         "\"commit\":3,",
                                         "\"transferring\":\"n1\",",
                                         "\"refused\":\"timeout\",",
                                         "\"members\":{\"voters\":[\"n1\",\"n2\"]},"};
    if (line[1] == '"')
        replace((span){.at = line + 1}, claims[below(sizeof claims / sizeof *claims)]);
}

static void keep_actions(void)
{
    for (span one = next_action(line); one.at; one = next_action(one.at + one.len))
        if (one.len < KEPT_BYTES)
            (void)snprintf(kept[run.kept_n++ % KEPT_MAX], KEPT_BYTES, "%.*s", (int)one.len,
                           one.at);
}

static void follow_call(const char *call, size_t length)
{
    static const uint64_t rates[] = {8, 32, 128};
    const char *seed = memmem(call, length, "\"seed\":", strlen("\"seed\":"));
    if (!memmem(call, length, "\"node\":", strlen("\"node\":")))
        run = (typeof(run)){0};
    if (seed && !run.one_in) {
        run.random = strtoull(seed + strlen("\"seed\":"), NULL, 10);
        run.one_in = rates[below(sizeof rates / sizeof *rates)];
    }
}

const char *wavetank_line(const char *call, size_t length, size_t *answer_length)
{
    static void (*const lies[])(void) = {change_number, change_number, drop_action,
                                         repeat_action, repeat_action, claim_state};
    static line_function *library;
    if (!library)
        /* NOLINTNEXTLINE(clang-analyzer-optin.taint.GenericTaint): the test names it */
        *(void **)&library = dlsym(dlopen(getenv("UNRULY_LIBRARY"), RTLD_NOW), "wavetank_line");
    follow_call(call, length);
    const char *answer = library(call, length, answer_length);
    if (!run.one_in || *answer_length > LINE_BYTES / 2)
        return answer;
    (void)snprintf(line, sizeof line, "%.*s", (int)*answer_length, answer);
    keep_actions();
    if (below(run.one_in) == 0)
        lies[below(sizeof lies / sizeof *lies)]();
    *answer_length = strlen(line);
    return line;
}
