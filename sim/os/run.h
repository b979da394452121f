/* run.h - runs another program to its end, and collects what it prints.
 *
 *     const char *const argv[] = {"go", "version", NULL};
 *     sim_text output = {0};
 *     const os_ending ending = os_run(&(os_program){.argv = argv}, &output);
 *
 * The program has no input, and its own process group, so Ctrl-C reaches only this process.
 * The group is killed when the run ends or is cancelled, and when this process ends. */
#ifndef SIM_OS_RUN_H
#define SIM_OS_RUN_H
#include "sim/base/text.h"
#include "sim/os/os.h"

/* Exit codes, as in a shell. */
enum { OS_NOT_PREPARED = 126, OS_NOT_FOUND = 127 };

typedef struct os_program {
    const char *const *argv;      /* ends with NULL; the first is looked up in $PATH */
    const char *folder;           /* to run in; NULL: the current one */
    const char *variable, *value; /* is added to the environment, unless `value` is NULL */
    bool drops_errors;            /* otherwise, stderr is collected with stdout */
    /* It ends by itself when its output is closed, and has work to save.  It is not killed. */
    bool ends_by_itself;
    bool (*is_cancelled)(void); /* is asked ten times a second, and after a signal; or NULL */
} os_program;

typedef struct os_ending {
    int code;   /* the exit code, or -1 if there is one of the following instead */
    int signal; /* that has ended it */
    int error;  /* the errno, if no process could be made or waited for */
} os_ending;

/* Appends to `output`, which is a valid string afterwards. */
os_ending os_run(const os_program *program, sim_text *output);

/* The two halves of os_run(), for several programs at once.  Each start needs its finish. */
typedef struct os_running {
    os_child child;
    int output, error;
    bool ends_by_itself;
    bool (*is_cancelled)(void);
} os_running;

os_running os_run_start(const os_program *program);
os_ending os_run_finish(os_running *running, sim_text *output);

#endif
