/* check_run.c - os_run() gives a program's output and ending, and leaves no process. */
#include "sim/os/run.h"
#include "tests/suite.h"

#include <errno.h>
#include <signal.h>
#include <unistd.h>

#define SHELL(script) ((const char *const[]){"sh", "-c", script, NULL})

static sim_text output;

static bool has_printed(void)
{
    return output.len > 0;
}

static int code_of(os_program program)
{
    sim_text_clear(&output);
    return os_run(&program, &output).code;
}

START_TEST(the_output_and_the_code_are_returned)
{
    const char *const *argv = SHELL("cat; echo out; echo error >&2; exit 3");
    ck_assert_int_eq(code_of((os_program){.argv = argv}), 3);
    ck_assert_str_eq(output.at, "out\nerror\n");
    ck_assert_int_eq(code_of((os_program){.argv = argv, .drops_errors = true}), 3);
    ck_assert_str_eq(output.at, "out\n");
    ck_assert_int_eq(code_of((os_program){.argv = SHELL("head -c 300000 /dev/zero")}), 0);
    ck_assert_uint_eq(output.len, 300000);
    ck_assert_int_eq(code_of((os_program){.argv = SHELL("exec >&- 2>&-; env; exit 4")}), 4);
}
END_TEST

START_TEST(it_runs_in_the_folder_with_the_variable)
{
    os_program program = {
        .argv = SHELL("echo $(pwd) $WORD"), .folder = "/", .variable = "WORD", .value = "yes"};
    ck_assert_int_eq(code_of(program), 0);
    ck_assert_str_eq(output.at, "/ yes\n");
    program.folder = "/dev/null/folder";
    ck_assert_int_eq(code_of(program), OS_NOT_PREPARED);
}
END_TEST

START_TEST(other_endings_are_no_success)
{
    const char *const missing[] = {"/dev/null/program", NULL};
    ck_assert_int_eq(code_of((os_program){.argv = missing}), OS_NOT_FOUND);
    os_ending ending = os_run(&(os_program){.argv = SHELL("kill -9 $$")}, &output);
    ck_assert(ending.code == -1 && ending.signal == SIGKILL);
    ck_assert(signal(SIGCHLD, SIG_IGN) != SIG_ERR); /* the system now discards exit codes */
    ending = os_run(&(os_program){.argv = SHELL("exit 1"), .ends_by_itself = true}, &output);
    ck_assert(ending.code == -1 && ending.error == ECHILD);
}
END_TEST

/* Every process of the run inherits `alive`, so it is closed when the last one has ended. */
START_TEST(no_process_outlives_the_run)
{
    const bool is_cancelled = _i;
    int alive[2];
    ck_assert_int_eq(pipe(alive), 0);
    const os_program cancelled = {.argv = SHELL("sleep 99 & echo started; wait"),
                                  .is_cancelled = has_printed};
    const os_program ending = {.argv = SHELL("sleep 99 & echo started")};
    ck_assert_int_eq(code_of(is_cancelled ? cancelled : ending), is_cancelled ? -1 : 0);
    ck_assert_str_eq(output.at, "started\n");
    close(alive[1]);
    char none;
    ck_assert_int_eq(read(alive[0], &none, 1), 0);
}
END_TEST

START_TEST(a_program_that_ends_by_itself_is_not_killed)
{
    const os_program program = {.argv = SHELL("trap '' PIPE; while echo; do :; done; exit 5"),
                                .ends_by_itself = true,
                                .is_cancelled = has_printed};
    ck_assert_int_eq(code_of(program), 5);
}
END_TEST

START_TEST(programs_at_once_keep_their_outputs_apart)
{
    os_running first = os_run_start(&(os_program){.argv = SHELL("echo 1; exit 1")});
    os_running second = os_run_start(&(os_program){.argv = SHELL("echo 2; exit 2")});
    ck_assert_int_eq(os_run_finish(&second, &output).code, 2);
    ck_assert_int_eq(os_run_finish(&first, &output).code, 1);
    ck_assert_str_eq(output.at, "2\n1\n");
}
END_TEST

int main(void)
{
    Suite *suite = suite_create("os run");
    TCase *runs = tcase_create("runs");
    tcase_add_test(runs, the_output_and_the_code_are_returned);
    tcase_add_test(runs, it_runs_in_the_folder_with_the_variable);
    tcase_add_test(runs, other_endings_are_no_success);
    tcase_add_loop_test(runs, no_process_outlives_the_run, 0, 2);
    tcase_add_test(runs, a_program_that_ends_by_itself_is_not_killed);
    tcase_add_test(runs, programs_at_once_keep_their_outputs_apart);
    suite_add_tcase(suite, runs);
    return suite_main(suite);
}
