/* check_os.c - built twice: for this system, and with the POSIX implementations only. */
#include "sim/os/affinity.h"
#include "sim/os/os.h"
#include "tests/suite.h"
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

START_TEST(a_scratch_file_has_no_name_and_keeps_its_bytes)
{
    const int fd = os_scratch_file();
    char bytes[4] = "";
    struct stat status;
    ck_assert_int_eq(write(fd, "abc", 3), 3);
    ck_assert_int_eq(pread(fd, bytes, 3, 0), 3);
    ck_assert_str_eq(bytes, "abc");
    ck_assert(fstat(fd, &status) == 0 && status.st_nlink == 0);
    ck_assert_int_eq(fcntl(fd, F_GETFD), FD_CLOEXEC);
}
END_TEST

START_TEST(only_the_higher_descriptors_are_closed)
{
    for (int fd = 99; fd <= 101; fd++)
        dup2(STDERR_FILENO, fd);
    os_close_from(100);
    ck_assert_int_eq(fcntl(99, F_GETFD), 0);
    ck_assert_int_eq(fcntl(100, F_GETFD), -1);
    ck_assert_int_eq(fcntl(101, F_GETFD), -1);
}
END_TEST

/* Starts a child that blocks all signals, reports on the pipe and waits.  In a group, the child
 * starts another process that does so.  Does not return. */
static void be_parent(int report, bool own_group)
{
    os_child child;
    sigset_t all;
    sigfillset(&all);
    int guarded[2];
    if (!os_pipe(guarded))
        _exit(1);
    const bool is_child = os_child_start(&child, own_group) == 0;
    char byte;
    close(guarded[1]); /* the child reads the end of this pipe once the guard exists */
    if (is_child && read(guarded[0], &byte, 1) == 0 && (!own_group || fork() == 0)) {
        sigprocmask(SIG_SETMASK, &all, NULL);
        if (write(report, "y", 1) != 1)
            _exit(1);
    }
    for (;;)
        pause();
}

START_TEST(children_end_when_their_parent_is_killed)
{
    int ends[2];
    char byte = 0;
    ck_assert(os_pipe(ends));
    const pid_t parent = fork();
    if (parent == 0)
        be_parent(ends[1], _i);
    ck_assert_int_gt(parent, 0);
    close(ends[1]);
    ck_assert(read(ends[0], &byte, 1) == 1 && byte == 'y');
    kill(parent, SIGKILL);
    waitpid(parent, NULL, 0);
    ck_assert_int_eq(read(ends[0], &byte, 1), 0); /* the children held the last writing ends */
}
END_TEST

START_TEST(a_child_that_has_ended_keeps_its_exit_code)
{
    os_child child;
    if (os_child_start(&child, _i) == 0)
        _exit(7);
    while (!os_child_has_ended(&child))
        ;
    const int status = os_child_end(&child);
    ck_assert(WIFEXITED(status) && WEXITSTATUS(status) == 7);
    ck_assert_int_eq(waitpid(-1, NULL, WNOHANG), -1); /* the guard is gone, too */
}
END_TEST

START_TEST(the_program_finds_its_own_file)
{
    struct stat found, started;
    ck_assert(os_program_path()[0] == '/');
    ck_assert(stat(os_program_path(), &found) == 0 && stat(os_program_name(), &started) == 0 &&
              found.st_ino == started.st_ino);
}
END_TEST

#if defined(__linux__) && !defined(OS_POSIX_ONLY)
static const bool has_affinity = true;
#else
static const bool has_affinity = false;
#endif

START_TEST(a_core_has_one_claim_at_a_time)
{
    const unsigned core = OS_CORES_MAX - 1 - (unsigned)getpid() % 256; /* no search has it */
    const int claim = os_claim_core(core);
    ck_assert((claim >= 0) == has_affinity);
    ck_assert_int_eq(os_claim_core(core), -1);
    if (claim >= 0)
        close(claim);
    ck_assert((os_claim_core(core) >= 0) == has_affinity);
}
END_TEST

START_TEST(a_thread_runs_on_the_core_that_is_set)
{
    const unsigned core = os_current_core();
    os_core_set one = {0}, read;
    one.words[core / 64] = UINT64_C(1) << core % 64;
    ck_assert(os_set_affinity(0, &one) == has_affinity);
    ck_assert(os_get_affinity(0, &read) == has_affinity);
    ck_assert(!has_affinity || (memcmp(&one, &read, sizeof one) == 0 && os_cores() == 1));
    ck_assert_uint_eq(os_current_core(), core);
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("os");
    TCase *calls = tcase_create("calls");
    tcase_add_test(calls, a_scratch_file_has_no_name_and_keeps_its_bytes);
    tcase_add_test(calls, only_the_higher_descriptors_are_closed);
    tcase_add_loop_test(calls, children_end_when_their_parent_is_killed, 0, 2);
    tcase_add_loop_test(calls, a_child_that_has_ended_keeps_its_exit_code, 0, 2);
    tcase_add_test(calls, the_program_finds_its_own_file);
    tcase_add_test(calls, a_core_has_one_claim_at_a_time);
    tcase_add_test(calls, a_thread_runs_on_the_core_that_is_set);
    suite_add_tcase(suite, calls);
    return suite_main(suite);
}
