/* placement.c - which threads are pinned to which core, on a machine that the test plays.
 *
 * This file defines the functions of sim/os/affinity.h itself, so no decision depends on the
 * load of the real machine.  Check runs each test in a new process. */
#include "sim/engines/outside/placement.h"
#include "sim/os/affinity.h"
#include "tests/suite.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SIMULATOR, ANSWERER, HELPER, LATECOMER, THREADS };
enum { PROGRAM = 100, ALL = 0xF, FAST_NS = 20000, SLOW_NS = 5000000 };
enum { WHILE = 5000 }; /* fast answers that fill several periods */

static struct {
    uint64_t masks[THREADS];
    os_thread threads[THREADS];
    size_t thread_count; /* with the simulator */
    unsigned current_core;
    uint64_t claimed_by_others;
    int claim;
    uint64_t wall_ns;
} machine;

static void start_machine(void)
{
    for (pid_t id = 0; id < THREADS; id++) {
        machine.masks[id] = ALL;
        machine.threads[id].id = id;
    }
    machine.thread_count = HELPER + 1;
    machine.current_core = 2;
    machine.claim = -1;
    outside_placement_add(PROGRAM);
}

bool os_get_affinity(pid_t thread, os_core_set *out)
{
    *out = (os_core_set){{machine.masks[thread]}};
    return true;
}

bool os_set_affinity(pid_t thread, const os_core_set *cores)
{
    machine.masks[thread] = cores->words[0];
    return true;
}

unsigned os_current_core(void)
{
    return machine.current_core;
}

int os_claim_core(unsigned core)
{
    if (machine.claimed_by_others >> core & 1)
        return -1;
    return machine.claim = open("/dev/null", O_RDONLY | O_CLOEXEC);
}

size_t os_list_threads(pid_t process, os_thread *out, size_t capacity)
{
    size_t n = 0;
    for (size_t id = ANSWERER; process == PROGRAM && id < machine.thread_count && n < capacity;)
        out[n++] = machine.threads[id++];
    return n;
}

os_times os_read_times(void)
{
    return (os_times){machine.wall_ns, machine.threads[SIMULATOR].cpu_ns};
}

static bool holds_claim(void)
{
    return fcntl(machine.claim, F_GETFD) >= 0;
}

/* The simulator and `thread` share the work.  The helper is busy all the time. */
static void answer(int thread, int times, uint64_t wall_ns, uint64_t cpu_ns)
{
    for (int i = 0; i < times; i++) {
        machine.wall_ns += wall_ns;
        machine.threads[SIMULATOR].cpu_ns += cpu_ns / 2;
        machine.threads[thread].cpu_ns += cpu_ns / 2;
        machine.threads[thread].writes++;
        machine.threads[HELPER].cpu_ns += wall_ns;
        machine.threads[HELPER].writes += machine.threads[thread].writes % 100 == 0; /* a log */
        outside_placement_count_answer();
    }
}

static void answer_for_a_while(int thread)
{
    answer(thread, WHILE, FAST_NS, FAST_NS);
}

static void expect_masks(uint64_t simulator, uint64_t answerer, uint64_t helper)
{
    ck_assert_uint_eq(machine.masks[SIMULATOR], simulator);
    ck_assert_uint_eq(machine.masks[ANSWERER], answerer);
    ck_assert_uint_eq(machine.masks[HELPER], helper);
}

START_TEST(only_the_threads_that_take_turns_share_the_current_core)
{
    answer(ANSWERER, 10, FAST_NS, FAST_NS);
    expect_masks(ALL, ALL, ALL);
    for (int i = 0; i < 50; i++) {
        answer(ANSWERER, WHILE / 10, FAST_NS, FAST_NS);
        expect_masks(1 << 2, 1 << 2, ALL);
    }
    ck_assert(outside_placement_is_pinned() && holds_claim());
    outside_placement_remove(PROGRAM);
    ck_assert_uint_eq(machine.masks[SIMULATOR], ALL);
    ck_assert(!outside_placement_is_pinned() && !holds_claim());
}
END_TEST

/* The current core is 2.  0 as the result: nothing is pinned. */
static const struct {
    uint64_t allowed, claimed_by_others, chosen;
} choices[] = {
    {ALL, 1 << 2, 1 << 3}, {ALL, 0xE, 1 << 0}, {ALL, ALL, 0},
    {0x6, 1 << 2, 1 << 1}, {0x6, 0x6, 0},      {1 << 2, 0, 0},
};

START_TEST(the_core_is_allowed_and_nobody_elses)
{
    const uint64_t allowed = choices[_i].allowed, chosen = choices[_i].chosen;
    for (int id = 0; id < THREADS; id++)
        machine.masks[id] = allowed;
    machine.claimed_by_others = choices[_i].claimed_by_others;
    answer_for_a_while(ANSWERER);
    expect_masks(chosen ? chosen : allowed, chosen ? chosen : allowed, allowed);
    ck_assert(holds_claim() == (chosen != 0));
}
END_TEST

START_TEST(a_program_with_its_own_affinity_is_left_alone)
{
    machine.masks[_i] = 1 << 2;
    answer_for_a_while(ANSWERER);
    expect_masks(ALL, _i == ANSWERER ? 1 << 2 : ALL, _i == HELPER ? 1 << 2 : ALL);
}
END_TEST

START_TEST(an_affinity_that_the_user_sets_later_stays)
{
    answer_for_a_while(ANSWERER);
    machine.masks[SIMULATOR] = machine.masks[ANSWERER] = machine.masks[HELPER] = 0x3;
    answer_for_a_while(ANSWERER);
    outside_placement_remove(PROGRAM);
    expect_masks(0x3, 0x3, 0x3);
}
END_TEST

START_TEST(slow_answers_need_no_core)
{
    answer(ANSWERER, 200, SLOW_NS, SLOW_NS);
    expect_masks(ALL, ALL, ALL);
    answer_for_a_while(ANSWERER);
    expect_masks(1 << 2, 1 << 2, ALL);
    answer(ANSWERER, 200, SLOW_NS, SLOW_NS);
    expect_masks(ALL, ALL, ALL);
}
END_TEST

START_TEST(a_crowded_core_is_left_for_the_kernels_choice)
{
    answer_for_a_while(ANSWERER);
    for (int i = 0; i < WHILE && outside_placement_is_pinned(); i++)
        answer(ANSWERER, 1, 2 * (uint64_t)FAST_NS, FAST_NS);
    expect_masks(ALL, ALL, ALL);
    ck_assert(!holds_claim());
    machine.current_core = 0;
    answer_for_a_while(ANSWERER);
    expect_masks(1 << 0, 1 << 0, ALL);
}
END_TEST

START_TEST(on_a_busy_machine_the_threads_are_mostly_free)
{
    enum { ANSWERS = 100 * WHILE };
    int pinned = 0;
    for (int i = 0; i < ANSWERS; i++) {
        answer(ANSWERER, 1, 2 * (uint64_t)FAST_NS, FAST_NS);
        pinned += outside_placement_is_pinned();
        ck_assert_uint_eq(machine.masks[HELPER], ALL);
    }
    ck_assert_int_lt(pinned, ANSWERS / 10);
    answer(ANSWERER, 20 * WHILE, FAST_NS, FAST_NS);
    expect_masks(1 << 2, 1 << 2, ALL);
}
END_TEST

START_TEST(a_new_thread_has_the_core_only_once_it_answers)
{
    answer_for_a_while(ANSWERER);
    machine.masks[LATECOMER] = machine.masks[ANSWERER]; /* which has started it */
    machine.thread_count++;
    answer_for_a_while(ANSWERER);
    ck_assert_uint_eq(machine.masks[LATECOMER], ALL);
    answer_for_a_while(LATECOMER);
    ck_assert_uint_eq(machine.masks[LATECOMER], 1 << 2);
    expect_masks(1 << 2, 1 << 2, ALL);
}
END_TEST

START_TEST(a_child_begins_with_all_cores_and_no_claim)
{
    answer_for_a_while(ANSWERER);
    const pid_t child = fork();
    if (child == 0)
        _exit(machine.masks[SIMULATOR] != ALL || holds_claim());
    int status = -1;
    waitpid(child, &status, 0);
    ck_assert_int_eq(status, 0);
    ck_assert(holds_claim());
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("engine placement");
    TCase *t = tcase_create("decisions");
    tcase_add_checked_fixture(t, start_machine, NULL);
    tcase_add_test(t, only_the_threads_that_take_turns_share_the_current_core);
    tcase_add_loop_test(t, the_core_is_allowed_and_nobody_elses, 0,
                        sizeof choices / sizeof *choices);
    tcase_add_loop_test(t, a_program_with_its_own_affinity_is_left_alone, ANSWERER, HELPER + 1);
    tcase_add_test(t, an_affinity_that_the_user_sets_later_stays);
    tcase_add_test(t, slow_answers_need_no_core);
    tcase_add_test(t, a_crowded_core_is_left_for_the_kernels_choice);
    tcase_add_test(t, on_a_busy_machine_the_threads_are_mostly_free);
    tcase_add_test(t, a_new_thread_has_the_core_only_once_it_answers);
    tcase_add_test(t, a_child_begins_with_all_cores_and_no_claim);
    suite_add_tcase(suite, t);
    return suite_main(suite);
}
