/* png.c - see png.h. */
#include "tools/wavetank/io/png.h"
#include "sim/os/run.h"
#include "tools/wavetank/io/write.h"
#include <string.h>
#include <unistd.h>

enum { AT_ONCE = 4 };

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

static os_running start_converter(const char *svg, const char *result)
{
    const char *form = files_ends_in(result, ".pdf") ? "--format=pdf" : "--zoom=2";
    const char *const argv[] = {"rsvg-convert", form, "-o", result, "--", svg, NULL};
    return os_run_start(&(os_program){.argv = argv, .is_cancelled = cmd_is_interrupted});
}

static os_running start(const char *svg, const char *png)
{
    sim_text scratch = {0};
    files_scratch_path(png, &scratch);
    const os_running running = start_converter(svg, scratch.at);
    sim_text_free(&scratch);
    return running;
}

/* Moves what rsvg-convert has drawn to its place.  If one of the programs failed, a picture
 * without the last chunk may be cut, and is dropped. */
static int keep(files_origin origin, const char *png, bool all_succeeded, files_list *written)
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
        if (files_write(origin, png, bytes.at, bytes.len, &error))
            files_list_add(written, png);
        else
            code = cmd_write_failed(&error);
    }
    sim_text_free(&scratch);
    sim_text_free(&bytes);
    return code;
}

/* Passes on what it said, and returns its exit code; -1 when it ended otherwise. */
static int finish(os_running *running)
{
    sim_text said = {0};
    const os_ending ending = os_run_finish(running, &said);
    fputs(said.at, stderr);
    sim_text_free(&said);
    return ending.code;
}

static int report_exit(int failed)
{
    if (failed == OS_NOT_FOUND)
        cmd_mistake("on Debian: apt-get install librsvg2-bin fonts-dejavu-core",
                    "rsvg-convert is needed for PNG and PDF, and it did not start");
    else if (failed && !cmd_interrupted)
        cmd_message("rsvg-convert failed; what it said stands above");
    return cmd_interrupted ? CMD_INTERRUPTED : failed ? CMD_SYSTEM : CMD_OK;
}

int png_draw_as_pdf(const char *out, const files_list *svgs, files_list *written)
{
    sim_text pdf = {0};
    files_join(&pdf, out, "picture.pdf");
    os_running running = start_converter(svgs->at[0], pdf.at);
    files_list_add(written, pdf.at);
    sim_text_free(&pdf);
    return report_exit(finish(&running));
}

int png_draw(const char *out, const files_list *svgs, files_list *written)
{
    os_running running[AT_ONCE];
    size_t started = 0, finished = 0;
    int failed = 0;
    fflush(NULL);
    for (;;) {
        const bool has_more = started < svgs->n && !failed && !cmd_interrupted;
        if (!has_more && finished == started)
            break;
        if (!has_more || started - finished == AT_ONCE) {
            const int code = finish(&running[finished++ % AT_ONCE]);
            failed = failed ? failed : code;
            continue;
        }
        files_error error;
        sim_text png = {0};
        png_path(out, svgs->at[started], &png);
        if (files_make_folder_of(png.at, &error)) {
            running[started % AT_ONCE] = start(svgs->at[started], png.at);
            started++;
        } else {
            cmd_message("%s", error.text);
            failed = -1;
        }
        sim_text_free(&png);
    }
    int code = report_exit(failed);
    for (size_t i = 0; i < svgs->n; i++) {
        sim_text png = {0};
        png_path(out, svgs->at[i], &png);
        cmd_worsen(&code, keep(files_below(out), png.at, !failed, written));
        sim_text_free(&png);
    }
    return code;
}
