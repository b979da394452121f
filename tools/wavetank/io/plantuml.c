/* plantuml.c - runs PlantUML's jar (see plantuml.h). */
#include "tools/wavetank/io/plantuml.h"
#include "sim/base/memory.h"
#include "sim/os/run.h"
#include "tools/wavetank/io/write.h"
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char install_hint[] =
    "on Debian: apt-get install --no-install-recommends plantuml default-jre-headless "
    "fontconfig fonts-dejavu-core";

/* Where the systems' packages put the jar.  Debian's path is returned if none exists. */
static const char *packaged_jar(void)
{
    static const char *const paths[] = {
        "/usr/share/plantuml/plantuml.jar",
        "/usr/share/java/plantuml.jar",
        "/usr/share/java/plantuml/plantuml.jar",
        "/opt/homebrew/opt/plantuml/libexec/plantuml.jar",
        "/usr/local/opt/plantuml/libexec/plantuml.jar",
    };
    for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
        if (files_exists(paths[i]))
            return paths[i];
    return paths[0];
}

static const char *find_jar(void)
{
    const char *named = getenv("WAVETANK_PLANTUML_JAR");
    const char *jar = named && *named ? named : packaged_jar();
    if (files_exists(jar) && !files_is_folder(jar))
        return jar;
    cmd_mistake(jar == named ? "name another by --jar FILE or $WAVETANK_PLANTUML_JAR"
                             : install_hint,
                "there is no PlantUML jar at %s", jar);
    return NULL;
}

/* The java of $JAVA_HOME, or else the one in $PATH. */
static void find_java(sim_text *java)
{
    const char *home = getenv("JAVA_HOME");
    if (home && *home)
        files_join(java, home, "bin/java");
    if (!java->len || access(java->at, X_OK) != 0)
        sim_text_set(java, "java");
}

/* Passes on what PlantUML said, with the names of the texts instead of those of their copies.
 */
static void print_output(const char *at)
{
    const char *prefix = files_scratch_prefix();
    for (const char *next; (next = strstr(at, prefix)); at = next + strlen(prefix))
        fwrite(at, 1, (size_t)(next - at), stderr);
    fputs(at, stderr);
}

/* The exit code of java; -1 when it ended otherwise. */
static int run_java(char **argv)
{
    /* Java decodes paths by the locale, and in "C" it knows only ASCII. */
    const os_program java = {.argv = (const char *const *)argv,
                             .variable = "LC_ALL",
                             .value = "C.UTF-8",
                             .is_cancelled = cmd_is_interrupted};
    sim_text said = {0};
    fflush(NULL);
    const os_ending ending = os_run(&java, &said);
    print_output(said.at);
    sim_text_free(&said);
    return ending.code;
}

enum { FILE_BYTES_MAX = 64 << 20 };

/* PlantUML names the second page of a copy NAME_001.svg; in its place it is NAME-2.svg. */
static void picture_path(const char *text, unsigned page, bool of_copy, sim_text *svg)
{
    sim_text_clear(svg);
    sim_text_add(svg, text, strlen(text) - strlen(".puml"));
    if (page > 1 && of_copy)
        sim_text_format(svg, "_%03u", page - 1);
    else if (page > 1)
        sim_text_format(svg, "-%u", page);
    sim_text_put(svg, ".svg");
}

static bool has_page(const char *copy, unsigned page)
{
    sim_text svg = {0};
    picture_path(copy, page, true, &svg);
    const bool exists = files_exists(svg.at);
    sim_text_free(&svg);
    return exists;
}

/* PlantUML draws beside its input, whatever is there.  So it gets hidden copies of the texts.
 */
static int copy_texts(const files_list *texts, files_list *copies)
{
    int code = CMD_OK;
    for (size_t i = 0; i < texts->n && code == CMD_OK; i++) {
        sim_text copy = {0}, bytes = {0};
        files_error error;
        files_scratch_path(texts->at[i], &copy);
        if (files_read(texts->at[i], FILE_BYTES_MAX, &bytes, &error) &&
            files_create(copy.at, bytes.at, bytes.len, &error))
            files_list_add(copies, copy.at);
        else
            code = cmd_write_failed(&error);
        sim_text_free(&copy);
        sim_text_free(&bytes);
    }
    return code;
}

static void remove_copies(const files_list *copies)
{
    for (size_t i = 0; i < copies->n; i++) {
        sim_text svg = {0};
        unsigned page = 1;
        do
            picture_path(copies->at[i], page++, true, &svg);
        while (unlink(svg.at) == 0);
        unlink(copies->at[i]);
        sim_text_free(&svg);
    }
}

/* Reads the picture of a copy.  PlantUML succeeds also when half of a picture
 * found no room. */
static bool read_picture(const char *copy, unsigned page, sim_text *bytes)
{
    static const char end[] = "</svg>";
    files_error error;
    sim_text svg = {0};
    picture_path(copy, page, true, &svg);
    bool whole = files_read(svg.at, FILE_BYTES_MAX, bytes, &error);
    while (whole && bytes->len && strchr("\r\n", bytes->at[bytes->len - 1]))
        bytes->at[--bytes->len] = '\0';
    whole = whole && bytes->len && files_ends_in(bytes->at, end);
    sim_text_free(&svg);
    return whole;
}

/* Puts the pictures in their places, up to the first one that is not whole. */
static int keep_pictures(const char *out, const files_list *texts, const files_list *copies,
                         bool keeps_ending, files_list *written)
{
    int code = CMD_OK;
    unsigned page = 1;
    for (size_t i = 0; i < texts->n && code != CMD_SYSTEM;) {
        sim_text svg = {0}, bytes = {0};
        files_error error;
        picture_path(texts->at[i], page, false, &svg);
        if (keeps_ending) {
            svg.len -= strlen(".svg");
            sim_text_put(&svg, ".puml.svg");
        }
        if (!read_picture(copies->at[i], page, &bytes)) {
            cmd_message("PlantUML did not finish %s: %s", svg.at,
                        files_disk_is_full(texts->at[i]) ? strerror(ENOSPC)
                                                         : "what it said stands above");
            code = CMD_SYSTEM;
        } else if (files_write(files_below(out), svg.at, bytes.at, bytes.len, &error)) {
            files_list_add(written, svg.at);
        } else {
            code = cmd_write_failed(&error);
        }
        sim_text_free(&svg);
        sim_text_free(&bytes);
        page = has_page(copies->at[i], page + 1) ? page + 1 : 1;
        i += page == 1;
    }
    return code;
}

static int draw(const char *jar, const files_list *texts)
{
    /* A short life: no second compiler, no collector beside it.  failfast2: PlantUML draws
     * nothing when it does not understand a text, instead of a picture of its mistake. */
    static const char *const options[] = {"-XX:+UseSerialGC",
                                          "-XX:TieredStopAtLevel=1",
                                          "-Djava.awt.headless=true",
                                          "-jar",
                                          "",
                                          "-failfast2",
                                          "-tsvg",
                                          "-charset",
                                          "UTF-8",
                                          "-nometadata"};
    enum { OPTIONS = sizeof options / sizeof *options, JAR = 4 };
    files_list argv = {0};
    sim_text java = {0};
    find_java(&java);
    files_list_add(&argv, java.at);
    sim_text_free(&java);
    for (size_t i = 0; i < OPTIONS; i++)
        files_list_add(&argv, i == JAR ? jar : options[i]);
    for (size_t i = 0; i < texts->n; i++)
        files_list_add(&argv, texts->at[i]);
    argv.at = sim_grow(argv.at, &argv.capacity, argv.n + 1, sizeof *argv.at);
    argv.at[argv.n] = NULL;
    int code = run_java(argv.at);
    files_list_free(&argv);
    if (cmd_interrupted)
        return CMD_INTERRUPTED;
    if (code == OS_NOT_FOUND)
        cmd_mistake(install_hint,
                    "java is needed for PlantUML's pictures, and it did not start");
    else if (code != 0)
        cmd_message("PlantUML failed with the exit code %d; what it said stands above", code);
    return code == 0 ? CMD_OK : CMD_SYSTEM;
}

static int draw_all(const char *out, const files_list *texts, bool keeps_ending,
                    files_list *written)
{
    const char *jar = find_jar();
    if (!jar)
        return CMD_SYSTEM;
    files_list copies = {0};
    int code = copy_texts(texts, &copies);
    if (code == CMD_OK)
        code = draw(jar, &copies);
    if (code == CMD_OK)
        code = keep_pictures(out, texts, &copies, keeps_ending, written);
    remove_copies(&copies);
    files_list_free(&copies);
    return code;
}

int plantuml_draw(const char *out, const files_list *texts, files_list *written)
{
    return draw_all(out, texts, false, written);
}

int plantuml_draw_apart(const char *out, const files_list *texts, files_list *written)
{
    return draw_all(out, texts, true, written);
}
