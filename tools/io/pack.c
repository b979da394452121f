/* pack.c - see pack.h. */
#include "tools/io/pack.h"
#include "sim/os/os.h"
#include "tools/cmd.h"
#include <errno.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NO_PROGRAM = 127, PIECE = 3 << 12 /* whole groups of either base */ };

/* From one file in memory to another, so that neither side waits for the other. */
static bool run_gzip(int from, int to)
{
    int status = 0;
    const pid_t pid = os_fork();
    if (pid == 0) {
        if (dup2(from, STDIN_FILENO) >= 0 && dup2(to, STDOUT_FILENO) >= 0)
            execlp("gzip", "gzip", "-nc", (char *)NULL);
        _exit(NO_PROGRAM);
    }
    while (pid > 0 && waitpid(pid, &status, 0) < 0) {
        if (errno != EINTR)
            return false;
    }
    return pid > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

void pack_letters(const char *bytes, size_t len, bool address, sim_text *out)
{
    static const char *const letters[] = {
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/",
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"};
    for (size_t i = 0; i < len; i += 3) {
        const size_t used = len - i < 3 ? len - i + 1 : 4;
        uint32_t bits = 0;
        char group[] = "====";
        for (size_t k = i; k < i + 3; k++)
            bits = bits << 8 | (k < len ? (unsigned char)bytes[k] : 0);
        for (size_t k = 0; k < used; k++)
            group[k] = letters[address][bits >> (18 - 6 * k) & 63];
        sim_text_add(out, group, address ? used : 4);
    }
}

/* Four bytes become five digits from '#' on.  '~' stands for '<', which could end a script.  As
 * in Ascii85, a last group of n bytes has n + 1 digits. */
static void add_base85(const char *bytes, size_t len, sim_text *out)
{
    for (size_t i = 0; i < len; i += 4) {
        uint32_t bits = 0;
        char group[5];
        for (size_t k = i; k < i + 4; k++)
            bits = bits << 8 | (k < len ? (unsigned char)bytes[k] : 0);
        for (size_t k = 5; k--; bits /= 85)
            group[k] = (char)('#' + bits % 85 == '<' ? '~' : '#' + bits % 85);
        sim_text_add(out, group, len - i < 4 ? len - i + 1 : 5);
    }
}

static bool write_digits(const char *bytes, size_t len, pack_base base, trace_sink sink)
{
    sim_text out = {0};
    bool good = true;
    for (size_t i = 0; good && i < len; i += PIECE) {
        const size_t n = len - i < PIECE ? len - i : PIECE;
        sim_text_clear(&out);
        if (base == PACK_BASE85)
            add_base85(bytes + i, n, &out);
        else
            pack_letters(bytes + i, n, false, &out);
        good = sink.write(sink.self, out.at, out.len);
    }
    sim_text_free(&out);
    return good;
}

bool pack_as_text(const char *bytes, size_t len, pack_base base, trace_sink sink)
{
    const int from = os_scratch_file(), to = os_scratch_file();
    const void *packed = MAP_FAILED;
    size_t packed_len = 0;
    if (from >= 0 && to >= 0 && cmd_write(from, bytes, len) && lseek(from, 0, SEEK_SET) == 0 &&
        run_gzip(from, to)) {
        packed_len = (size_t)lseek(to, 0, SEEK_END);
        packed = mmap(NULL, packed_len, PROT_READ, MAP_PRIVATE, to, 0);
    }
    const bool good = packed == MAP_FAILED ? write_digits(bytes, len, base, sink)
                                           : write_digits(packed, packed_len, base, sink);
    if (packed != MAP_FAILED)
        munmap((void *)(uintptr_t)packed, packed_len);
    if (from >= 0)
        close(from);
    if (to >= 0)
        close(to);
    return good;
}
