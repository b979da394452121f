/* affinity.h - on which cores threads may run, and what the threads of a program have done.
 *
 * Only Linux offers all of this.  Elsewhere, and where /proc is hidden, the functions fail. */
#ifndef SIM_OS_AFFINITY_H
#define SIM_OS_AFFINITY_H
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { OS_CORES_MAX = 1024 };

typedef struct os_core_set {
    uint64_t words[OS_CORES_MAX / 64]; /* core n is bit n % 64 of word n / 64 */
} os_core_set;

/* The thread 0 is the calling one. */
bool os_get_affinity(pid_t thread, os_core_set *out);
bool os_set_affinity(pid_t thread, const os_core_set *cores);

/* Returns the core on which the calling thread is running, or 0 if that is unknown. */
unsigned os_current_core(void);

/* Returns a descriptor that reserves the core among the callers of this function in all
 * processes, or -1 if another has it.  Closing the descriptor frees the core. */
int os_claim_core(unsigned core);

/* The counts are those since the thread's start. */
typedef struct os_thread {
    pid_t id;
    uint64_t writes; /* calls of write() and its relatives */
    uint64_t cpu_ns;
} os_thread;

/* Lists up to `capacity` threads of a process and of its descendants.  Returns their number. */
size_t os_list_threads(pid_t process, os_thread *out, size_t capacity);

typedef struct os_times {
    uint64_t wall_ns; /* since an arbitrary moment */
    uint64_t cpu_ns;  /* of the calling thread */
} os_times;

os_times os_read_times(void);

#endif
