/* story_files.c - reads a trace from standard input, and writes its story in each format, even
 * if the run is so short that `render` would draw every message.
 *
 *     story_files a   writes a.svg, a.mmd, a.puml and a.txt */
#include "traces/export/summary_text.h"
#include "traces/picture/picture.h"

#include <stdio.h>

static const trace_picture_options story = {
    .summary = true, .story = TRACE_STORY, .as_one = true};

/* Writes the text, and empties it. */
static bool write_file(const char *name, const char *ending, sim_text *text)
{
    sim_text path = sim_text_formatted("%s.%s", name, ending);
    FILE *file = fopen(path.at, "w");
    const bool is_written = file && fputs(trace_or_empty(text->at), file) >= 0 && !fclose(file);
    sim_text_free(&path);
    sim_text_free(text);
    return is_written;
}

static bool write_files(const trace *t, const char *name)
{
    sim_text text = {0};
    trace_summary rows;
    trace_summary_find(t, &story, &rows);
    trace_story_print(t, &rows, 0, &text);
    trace_summary_free(&rows);
    return write_file(name, "txt", &text) &&
           trace_export_pictures(t, &story, trace_text_files(&text)) &&
           write_file(name, "svg", &text) &&
           trace_export_mermaid_with(t, &story, trace_text_files(&text)) &&
           write_file(name, "mmd", &text) &&
           trace_export_plantuml_with(t, &story, trace_text_files(&text)) &&
           write_file(name, "puml", &text);
}

int main(int argc, char **argv)
{
    sim_text input = {0};
    char buffer[BUFSIZ];
    for (size_t n; (n = fread(buffer, 1, sizeof buffer, stdin));)
        sim_text_add(&input, buffer, n);
    trace_error error;
    trace *t = trace_read(input.at, input.len, &error);
    sim_text_free(&input);
    if (!t)
        return 1;
    const bool is_written = argc == 2 && write_files(t, argv[1]);
    trace_free(t);
    return !is_written;
}
