/* formats.c - see formats.h. */
#include "tools/wavetank/run/formats.h"
#include "sim/base/compare.h"
#include "tools/wavetank/io/plantuml.h"
#include "tools/wavetank/io/png.h"
#include "tools/wavetank/page/page.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* rsvg-convert draws at most 32,767 pixels, and we zoom by 2. */
static const formats_limit png_limit = {"a PNG", .pixels = 16382};
/* 14,400 points: ISO 32000-1, C.2. */
static const formats_limit pdf_limit = {"a page of a PDF", .pixels = 19200};
static const formats_limit mermaid_limit = {"Mermaid", .characters = 50000};
/* It cuts at 4,096 pixels, and adds margins after it has scaled. */
static const formats_limit plantuml_limit = {"PlantUML", .scaled_to = 4000};

/* clang-format off */
const outputs_export formats[FORMATS] = {
    [FORMAT_SVG] = {"svg", ".svg", .draw = trace_export_pictures, .typed = true},
    [FORMAT_PNG] = {"png", ".png", .convert = png_draw, .from = &formats[FORMAT_SVG],
        .limit = &png_limit},
    [FORMAT_PDF] = {NULL, ".pdf", .convert = png_draw_as_pdf, .from = &formats[FORMAT_SVG],
        .limit = &pdf_limit},
    [FORMAT_MERMAID] = {"mermaid", ".mmd", .draw = trace_export_mermaid_with,
        .limit = &mermaid_limit, .typed = true},
    [FORMAT_PLANTUML] = {"plantuml", ".puml", .draw = trace_export_plantuml_with,
        .limit = &plantuml_limit, .typed = true},
    [FORMAT_PLANTUML_SVG] = {"plantuml", ".svg", .convert = plantuml_draw,
        .from = &formats[FORMAT_PLANTUML]},
    [FORMAT_TEXT] = {.ending = ".txt"}, /* outputs_put_text() makes it */
    [FORMAT_CSV] = {"csv", ".csv", .whole = trace_export_csv, .typed = true},
    [FORMAT_DIGEST_CSV] = {"digest_csv", ".csv", .whole = trace_export_digest_csv,
        .typed = true},
    [FORMAT_HTML] = {"html", ".html", .whole = page_of_trace, .typed = true},
    [FORMAT_CHROME] = {"chrome", ".json", .whole = trace_export_chrome, .typed = true,
        .needs_option = true},
    [FORMAT_SHIVIZ] = {"shiviz", ".log", .whole = trace_export_shiviz, .typed = true,
        .needs_option = true},

    [FORMAT_METADATA] = {"metadata", ".json", .whole = trace_export_metadata, .typed = true},
    [FORMAT_LOGS] = {"logs", ".svg", .draw = trace_export_logs, .paged = true, .typed = true},
    [FORMAT_LOGS_PNG] = {"logs", ".png", .convert = png_draw, .from = &formats[FORMAT_LOGS],
        .limit = &png_limit, .paged = true},
    [FORMAT_TIMELINE] = {"timeline", ".svg", .draw = trace_export_timeline, .paged = true,
        .typed = true},
    [FORMAT_TIMELINE_PNG] = {"timeline", ".png", .convert = png_draw,
        .from = &formats[FORMAT_TIMELINE], .limit = &png_limit, .paged = true},

    [FORMAT_SUMMARY] = {"summary", ".svg", .draw = trace_export_pictures, .paged = true,
        .typed = true, .summarizes = &formats[FORMAT_SVG]},
    [FORMAT_SUMMARY_PNG] = {"summary", ".png", .convert = png_draw,
        .from = &formats[FORMAT_SUMMARY], .limit = &png_limit, .paged = true,
        .summarizes = &formats[FORMAT_PNG]},
    [FORMAT_SUMMARY_MERMAID] = {"summary", ".mmd", .draw = trace_export_mermaid_with,
        .limit = &mermaid_limit, .paged = true, .typed = true,
        .summarizes = &formats[FORMAT_MERMAID]},
    [FORMAT_SUMMARY_PLANTUML] = {"summary", ".puml", .draw = trace_export_plantuml_with,
        .limit = &plantuml_limit, .paged = true, .typed = true,
        .summarizes = &formats[FORMAT_PLANTUML]},
    [FORMAT_SUMMARY_PLANTUML_SVG] = {"summary", ".puml.svg", .convert = plantuml_draw_apart,
        .from = &formats[FORMAT_SUMMARY_PLANTUML], .paged = true,
        .summarizes = &formats[FORMAT_PLANTUML_SVG]},
};
/* clang-format on */

const cmd_option outputs_options[] = {
    {"svg", 0, NULL, "draw a picture of each section", .makes = &formats[FORMAT_SVG]},
    {"png", 0, NULL, "draw the pictures, and convert them to PNG with rsvg-convert",
     .makes = &formats[FORMAT_PNG]},
    {"summary", 0, NULL,
     "draw the whole run in one sequence diagram; also with --png, --plantuml or --mermaid",
     .makes = &formats[FORMAT_SUMMARY]},
    {"logs", 0, NULL, "draw all logs after each section in one picture",
     .makes = &formats[FORMAT_LOGS]},
    {"timeline", 0, NULL, "draw roles, commit index, latencies and outages over time",
     .makes = &formats[FORMAT_TIMELINE]},
    {"html", 0, NULL, "write a page to step through the run", .makes = &formats[FORMAT_HTML]},
    {"csv", 0, NULL, "write a table of every event", .makes = &formats[FORMAT_CSV]},
    {"digest-csv", 0, NULL,
     "write a shorter table, whose only message events are sends and "
     "deliveries",
     .makes = &formats[FORMAT_DIGEST_CSV]},
    {"plantuml", 0, NULL, "write a PlantUML diagram of each section",
     .makes = &formats[FORMAT_PLANTUML]},
    {"plantuml-svg", 0, NULL, "write the PlantUML diagrams, and render each as SVG",
     .makes = &formats[FORMAT_PLANTUML_SVG]},
    {"mermaid", 0, NULL, "write a Mermaid diagram of each section",
     .makes = &formats[FORMAT_MERMAID]},
    {"shiviz", 0, NULL, "write a log with vector clocks, for ShiViz",
     .makes = &formats[FORMAT_SHIVIZ]},
    {"chrome", 0, NULL, "write Chrome's trace events, for Perfetto",
     .makes = &formats[FORMAT_CHROME]},
    {0},
};

/* ---- endings and options ----------------------------------------------------------------- */

const outputs_export *formats_by_ending(const char *path)
{
    for (const outputs_export *is = formats; is < formats + FORMATS_OF_ONE_FILE; is++)
        if (files_ends_in(path, is->ending))
            return is;
    return NULL;
}

const char *formats_option(const outputs_export *is)
{
    if (is == &formats[FORMAT_TEXT])
        return "text";
    const cmd_option *o = outputs_options;
    while (o->name && o->makes != is)
        o++;
    return o->name;
}

void formats_put_endings(sim_text *out)
{
    for (const outputs_export *is = formats; is < formats + FORMATS_OF_ONE_FILE; is++) {
        if (formats_by_ending(is->ending) != is)
            continue;
        if (is != formats)
            sim_text_put(out, is + 1 < formats + FORMATS_OF_ONE_FILE ? ", " : ", or ");
        sim_text_put(out, is->ending);
        if (is->needs_option)
            sim_text_format(out, " with --%s", formats_option(is));
    }
}

/* ---- limits ------------------------------------------------------------------------------ */

/* The root element comes first, and has both attributes. */
static unsigned long pixels_of(const sim_text *svg, const char *attribute)
{
    const char *at = strstr(svg->at, attribute);
    return at ? strtoul(at + strlen(attribute), NULL, 10) : 0;
}

bool formats_is_too_large(const outputs_export *is, const sim_text *drawn)
{
    if (!is->limit || !is->limit->pixels || !drawn->len)
        return false;
    return pixels_of(drawn, " height=\"") > is->limit->pixels ||
           pixels_of(drawn, " width=\"") > is->limit->pixels;
}

void formats_warn_of_length(const outputs_export *is, const char *what, const sim_text *drawn)
{
    const formats_limit *limit = is->limit;
    if (limit && limit->characters &&
        sim_text_columns(drawn->at, drawn->len) > limit->characters)
        cmd_message("%s has more than the %" PRIu32
                    " characters that %s draws unless you raise "
                    "its maxTextSize; --summary, --section and --events draw less",
                    what, limit->characters, limit->reader);
}

static size_t times_in(const char *text, const char *part)
{
    size_t n = 0;
    for (; (text = strstr(text, part)); text++)
        n++;
    return n;
}

/* Only PlantUML knows the size, so this and the next are upper bounds, in pixels. */
static size_t plantuml_height_max(const char *text)
{
    enum { FRAME = 200, STATEMENT = 38, FURTHER_LINE = 17 };
    const char *body = strstr(text, "\nparticipant ");
    if (!body)
        return 0;
    return FRAME + (STATEMENT * times_in(body, "\n")) + (FURTHER_LINE * times_in(body, "\\n"));
}

/* Of the longer side. */
static size_t plantuml_size_max(const char *text)
{
    enum { COLUMN = 400 };
    return (size_t)sim_max(COLUMN * times_in(text, "\nparticipant "),
                           plantuml_height_max(text));
}

void formats_warn_of_scale(const outputs_export *is, const sim_text *drawn)
{
    enum { SHRINKING_MAX = 2 }; /* its letters then have about 8 of their 13 pixels */
    if (is->limit && is->limit->scaled_to && drawn->len &&
        plantuml_height_max(drawn->at) > (size_t)SHRINKING_MAX * is->limit->scaled_to)
        cmd_message("PlantUML will shrink this diagram to %" PRIu32
                    " pixels, which is too small to read; --plantuml -o FOLDER writes pages",
                    is->limit->scaled_to);
}

void formats_prevent_cut(const outputs_export *is, sim_text *drawn)
{
    if (!is->limit || !is->limit->scaled_to || !drawn->len ||
        plantuml_size_max(drawn->at) <= is->limit->scaled_to)
        return;
    const int first_line = (int)strcspn(drawn->at, "\n");
    const uint32_t pixels = is->limit->scaled_to;
    sim_text scaled =
        sim_text_formatted("%.*s\nscale max %" PRIu32 "*%" PRIu32 "%s", first_line, drawn->at,
                           pixels, pixels, drawn->at + first_line);
    sim_text_free(drawn);
    *drawn = scaled;
}
