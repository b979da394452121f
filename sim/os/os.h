/* os.h - the operating-system services that POSIX lacks, or that Linux does better.
 *
 * All other code uses POSIX only.  Compile os.c with -DOS_POSIX_ONLY to test the portable
 * implementations on Linux.  The simulator itself never calls this module. */
#ifndef SIM_OS_OS_H
#define SIM_OS_OS_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/types.h>

/* Returns the number of processors that this process may use, at least 1. */
unsigned os_cores(void);

/* Real time since an arbitrary moment.  No event may depend on it. */
int64_t os_now_ms(void);

/* Returns the name by which the program was started, with the path that was typed. */
const char *os_program_name(void);

/* Returns the absolute path of the executable without symbolic links, or "" if unknown. */
const char *os_program_path(void);

/* Like fork(), but the child is killed when this process ends, by whatever signal.  Only on
 * Linux does that also hold after the child has called exec. */
pid_t os_fork(void);

/* A child process, and optionally all the processes that it starts.  Zero means none. */
typedef struct os_child {
    pid_t pid;
    pid_t guard; /* kills the child's process group when `life` is closed; 0: no group */
    int life;
} os_child;

/* Like os_fork().  With `own_group`, the child leads a process group, which is killed as a
 * whole when this process ends. */
pid_t os_child_start(os_child *child, bool own_group);
/* Does not wait. */
bool os_child_has_ended(const os_child *child);
/* Waits until it has. */
void os_child_wait(const os_child *child);
/* Kills the child and its group, and returns the child's status as from waitpid(). */
int os_child_end(os_child *child);

/* Returns zeroed memory that children share after fork(), or NULL.  munmap() releases it. */
void *os_shared_memory(size_t bytes);

/* Opens an empty file without a name, closed on exec.  Returns -1 and sets errno on failure. */
[[nodiscard]] int os_scratch_file(void);

/* Like pipe(), with both ends closed on exec.  Returns false and sets errno on failure. */
[[nodiscard]] bool os_pipe(int ends[2]);

/* Closes the descriptor `first` and all higher ones. */
void os_close_from(int first);

/* Like dlopen().  With `own_symbols_first`, the library's own definitions take precedence over
 * the program's.  musl does not support that, and macOS always does it. */
void *os_load_library(const char *path, bool own_symbols_first);
/* From now on, a library with `own_symbols_first` gets its own copy of all that it loads, even
 * of libc.  Otherwise, two libraries that each need a `libmine.so.1` both get the first one.
 * This needs glibc 2.34. */
void os_separate_libraries(void);
/* Whether that has worked for every library since. */
bool os_libraries_are_separate(void);

/* Whether a debugger is attached to this process.  Only Linux tells; elsewhere it is false. */
bool os_is_debugged(void);

/* Lets a debugger that the parent process starts attach to this one. */
void os_allow_debugger(void);
/* False if the file is a script, or if it is an ELF file that neither has debug information nor
 * names a file with it. */
bool os_may_have_debug_info(const char *path);

/* Like backtrace().  Returns 0 without glibc. */
int os_backtrace(void **frames, int capacity);

/* Receives the bytes printed for descriptor `fd`.  Returns false if they cannot be written. */
typedef bool os_output_filter(int fd, const char *bytes, size_t len);

/* Sends all later output of stdout and stderr to `filter` instead of their descriptors. */
void os_filter_output(os_output_filter *filter);

/* In musl, stdout and stderr are constants.  Files that include this header print through
 * replaceable streams instead. */
#if defined(__linux__) && !defined(__GLIBC__)
#define OS_CONSTANT_STREAMS
FILE **os_stream(int fd);
#undef stdout
#undef stderr
#define stdout                (*os_stream(1))
#define stderr                (*os_stream(2))
#define printf(...)           fprintf(stdout, __VA_ARGS__)
#define vprintf(format, args) vfprintf(stdout, format, args)
#define puts(line)            fprintf(stdout, "%s\n", line)
#define putchar(byte)         fputc(byte, stdout)
#endif

#endif
