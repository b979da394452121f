/* png.c - see png.h. */
#include "tools/wavetank/io/png.h"
#include <errno.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { AT_ONCE = 4, NO_PROGRAM = 127 };

/* The pictures of OUT/svg go to OUT/png.  Any other stays in its folder. */
static void png_path(const char *out, const char *svg, sim_text *path)
{
    sim_text folder = {0};
    files_join(&folder, out, "svg/");
    if (strncmp(svg, folder.at, folder.len) == 0) {
        files_join(path, out, "png/");
        svg += folder.len;
    }
    sim_text_add(path, svg, strlen(svg) - strlen("svg"));
    sim_text_put(path, "png");
    sim_text_free(&folder);
}

static bool start(const char *svg, const char *png)
{
    sim_text scratch = {0};
    files_scratch_path(png, &scratch);
    const pid_t pid = os_fork();
    if (pid == 0) {
        execlp("rsvg-convert", "rsvg-convert", "--zoom=2", "-o", scratch.at, "--", svg,
               (char *)NULL);
        _exit(NO_PROGRAM);
    }
    sim_text_free(&scratch);
    return pid > 0;
}

/* Moves what rsvg-convert has drawn to its place, with a mark before the last chunk.  If one
 * of the programs failed, a picture without that chunk may be cut, and is dropped. */
static int keep(const char *png, bool all_succeeded, files_list *written)
{
    enum { PICTURE_BYTES_MAX = 1 << 30 };
    static const char last[] = "\0\0\0\0IEND\xae\x42\x60\x82";
    const size_t last_len = sizeof last - 1;
    sim_text scratch = {0}, bytes = {0};
    files_error error;
    files_scratch_path(png, &scratch);
    const bool drawn = files_read(scratch.at, PICTURE_BYTES_MAX, &bytes, &error);
    const bool has_last =
        bytes.len >= last_len && memcmp(bytes.at + bytes.len - last_len, last, last_len) == 0;
    unlink(scratch.at);
    int code = CMD_OK;
    if (drawn && (has_last || all_succeeded)) {
        bytes.len -= has_last ? last_len : 0;
        sim_text_add(&bytes, FILE_PNG_MARK, sizeof FILE_PNG_MARK - 1);
        sim_text_add(&bytes, last, has_last ? last_len : 0);
        if (files_write(png, FILE_PNG, bytes.at, bytes.len, &error))
            files_list_add(written, png);
        else
            code = cmd_write_failed(&error);
    }
    sim_text_free(&scratch);
    sim_text_free(&bytes);
    return code;
}

/* The exit code of whichever ends next; -1 when it ended otherwise. */
static int await_one(void)
{
    int status = 0;
    while (wait(&status) < 0) {
        if (errno != EINTR)
            return -1;
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static int report_exit(int failed)
{
    if (failed == NO_PROGRAM)
        cmd_mistake("on Debian: apt-get install librsvg2-bin fonts-dejavu-core",
                    "rsvg-convert is needed for PNG, and it did not start");
    else if (failed)
        cmd_message("rsvg-convert failed; what it said stands above");
    return cmd_interrupted ? CMD_INTERRUPTED : failed ? CMD_SYSTEM : CMD_OK;
}

int png_draw(const char *out, const files_list *svgs, files_list *written)
{
    int running = 0, failed = 0;
    fflush(NULL);
    for (size_t i = 0; (i < svgs->n && !failed && !cmd_interrupted) || running;) {
        files_error error;
        sim_text png = {0};
        if (running == AT_ONCE || i == svgs->n || failed || cmd_interrupted) {
            const int code = await_one();
            failed = failed ? failed : code;
            running--;
            continue;
        }
        png_path(out, svgs->at[i], &png);
        if (!files_make_folder_of(png.at, &error)) {
            cmd_message("%s", error.text);
            failed = -1;
        } else if (start(svgs->at[i++], png.at)) {
            running++;
        } else {
            failed = -1;
        }
        sim_text_free(&png);
    }
    int code = report_exit(failed);
    for (size_t i = 0; i < svgs->n; i++) {
        sim_text png = {0};
        png_path(out, svgs->at[i], &png);
        cmd_worsen(&code, keep(png.at, !failed, written));
        sim_text_free(&png);
    }
    return code;
}
