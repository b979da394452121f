/* plantuml.c - runs PlantUML's jar (see plantuml.h). */
#include "tools/io/plantuml.h"
#include "sim/base/memory.h"
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { NO_JAVA = 127 };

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

/* Does not return.  What the jar says goes to standard error. */
static void become_java(char **argv)
{
    const char *home = getenv("JAVA_HOME");
    sim_text java = {0};
    files_join(&java, home && *home ? home : "", "bin/java");
    int nothing = open("/dev/null", O_RDONLY);
    if (nothing >= 0 && dup2(nothing, STDIN_FILENO) >= 0 &&
        dup2(STDERR_FILENO, STDOUT_FILENO) >= 0) {
        if (home && *home)
            execv(java.at, argv);
        execvp("java", argv);
    }
    _exit(NO_JAVA);
}

/* The exit code of java; -1 when it ended otherwise. */
static int run_java(char **argv)
{
    int status = 0;
    fflush(NULL);
    pid_t pid = fork();
    if (pid == 0)
        become_java(argv);
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR) {
        if (cmd_interrupted)
            kill(pid, SIGTERM);
    }
    return pid > 0 && WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

/* PlantUML succeeds also when half of a picture found no room. */
static bool is_whole(const char *svg)
{
    enum { PICTURE_BYTES_MAX = 64 << 20 };
    static const char end[] = "</svg>";
    files_error error;
    sim_text text = {0};
    bool whole = files_read(svg, PICTURE_BYTES_MAX, &text, &error);
    while (whole && text.len && strchr("\r\n", text.at[text.len - 1]))
        text.at[--text.len] = '\0';
    whole = whole && text.len && files_ends_in(text.at, end);
    sim_text_free(&text);
    return whole;
}

/* Lists the pictures, up to the first one that is not whole. */
static int list_pictures(const files_list *texts, files_list *written)
{
    for (size_t i = 0; i < texts->n; i++) {
        sim_text svg = {0};
        sim_text_add(&svg, texts->at[i], strlen(texts->at[i]) - strlen("puml"));
        sim_text_put(&svg, "svg");
        const bool whole = is_whole(svg.at);
        if (whole)
            files_list_add(written, svg.at);
        else
            cmd_message("PlantUML did not finish %s: %s", svg.at,
                        files_disk_is_full(texts->at[i]) ? strerror(ENOSPC)
                                                         : "what it said stands above");
        sim_text_free(&svg);
        if (!whole)
            return CMD_SYSTEM;
    }
    return CMD_OK;
}

int plantuml_draw(const char *out, const files_list *texts, files_list *written)
{
    /* A short life: no second compiler, no collector beside it.  failfast2: PlantUML draws
     * nothing when it does not understand a text, instead of a picture of its mistake. */
    static const char *const options[] = {"java",
                                          "-XX:+UseSerialGC",
                                          "-XX:TieredStopAtLevel=1",
                                          "-Djava.awt.headless=true",
                                          "-jar",
                                          "",
                                          "-failfast2",
                                          "-tsvg",
                                          "-charset",
                                          "UTF-8",
                                          "-nometadata"};
    enum { OPTIONS = sizeof options / sizeof *options, JAR = 5 };
    (void)out; /* each picture stands beside its text */
    const char *jar = find_jar();
    if (!jar)
        return CMD_SYSTEM;
    files_list argv = {0};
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
    if (code == NO_JAVA)
        cmd_mistake(install_hint,
                    "java is needed for PlantUML's pictures, and it did not start");
    else if (code != 0)
        cmd_message("PlantUML failed with the exit code %d; what it said stands above", code);
    return code == 0 ? list_pictures(texts, written) : CMD_SYSTEM;
}
