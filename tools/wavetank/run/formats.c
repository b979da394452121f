/* formats.c - see formats.h. */
#include "tools/wavetank/run/formats.h"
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
/* A little below its 4,096, which it would otherwise reach by rounding. */
static const formats_limit plantuml_limit = {"PlantUML", .cut_at = 4090};

const outputs_export outputs_metadata = {"metadata", ".json", .whole = trace_export_metadata,
                                         .typed = true},
                     outputs_svg = {"svg", ".svg", .draw = trace_export_pictures,
                                    .typed = true},
                     outputs_png = {"png", ".png", .convert = png_draw, .from = &outputs_svg,
                                    .limit = &png_limit},
                     outputs_logs = {"logs", ".svg", .draw = trace_export_logs, .paged = true,
                                     .typed = true},
                     outputs_timeline = {"timeline", ".svg", .draw = trace_export_timeline,
                                         .paged = true, .typed = true},
                     outputs_plantuml = {"plantuml", ".puml",
                                         .draw = trace_export_plantuml_with,
                                         .limit = &plantuml_limit, .typed = true},
                     outputs_text = {.ending = ".txt"}; /* outputs_put_text() makes it */
static const outputs_export pdf = {NULL, ".pdf", .convert = png_draw_as_pdf,
                                   .from = &outputs_svg, .limit = &pdf_limit},
                            html = {"html", ".html", .whole = page_of_trace, .typed = true},
                            csv = {"csv", ".csv", .whole = trace_export_csv, .typed = true},
                            digest_csv = {"digest_csv", ".csv",
                                          .whole = trace_export_digest_csv, .typed = true},
                            plantuml_svg = {"plantuml", ".svg", .convert = plantuml_draw,
                                            .from = &outputs_plantuml},
                            mermaid = {"mermaid", ".mmd", .draw = trace_export_mermaid_with,
                                       .limit = &mermaid_limit, .typed = true},
                            shiviz = {"shiviz", ".log", .whole = trace_export_shiviz,
                                      .typed = true, .needs_option = true},
                            chrome = {"chrome", ".json", .whole = trace_export_chrome,
                                      .typed = true, .needs_option = true};

/* --png converts these pictures too, if they are wanted. */
static const outputs_export logs_png = {"logs",
                                        ".png",
                                        .convert = png_draw,
                                        .from = &outputs_logs,
                                        .limit = &png_limit,
                                        .paged = true},
                            timeline_png = {"timeline",          ".png",
                                            .convert = png_draw, .from = &outputs_timeline,
                                            .limit = &png_limit, .paged = true};

/* With --summary, each of these takes the place of its sequence diagrams. */
const outputs_export outputs_summary = {
    "summary",     ".svg",        .draw = trace_export_pictures,
    .paged = true, .typed = true, .summarizes = &outputs_svg};
static const outputs_export summary_png = {"summary",
                                           ".png",
                                           .convert = png_draw,
                                           .from = &outputs_summary,
                                           .limit = &png_limit,
                                           .paged = true,
                                           .summarizes = &outputs_png},
                            summary_plantuml = {"summary",
                                                ".puml",
                                                .draw = trace_export_plantuml_with,
                                                .limit = &plantuml_limit,
                                                .paged = true,
                                                .typed = true,
                                                .summarizes = &outputs_plantuml},
                            summary_plantuml_svg = {"summary",
                                                    ".puml.svg",
                                                    .convert = plantuml_draw_apart,
                                                    .from = &summary_plantuml,
                                                    .paged = true,
                                                    .summarizes = &plantuml_svg},
                            summary_mermaid = {"summary",
                                               ".mmd",
                                               .draw = trace_export_mermaid_with,
                                               .limit = &mermaid_limit,
                                               .paged = true,
                                               .typed = true,
                                               .summarizes = &mermaid};

const outputs_export *const formats_of_folders[] = {&outputs_metadata,
                                                    &outputs_svg,
                                                    &outputs_png,
                                                    &outputs_logs,
                                                    &logs_png,
                                                    &outputs_timeline,
                                                    &timeline_png,
                                                    &outputs_plantuml,
                                                    &plantuml_svg,
                                                    &mermaid,
                                                    &html,
                                                    &csv,
                                                    &digest_csv,
                                                    &shiviz,
                                                    &chrome,
                                                    &outputs_summary,
                                                    &summary_png,
                                                    &summary_plantuml,
                                                    &summary_plantuml_svg,
                                                    &summary_mermaid,
                                                    NULL};

const outputs_export *const formats_of_files[] = {
    &outputs_svg,  &outputs_png,  &pdf, &mermaid,    &outputs_plantuml,
    &plantuml_svg, &outputs_text, &csv, &digest_csv, &html,
    &chrome,       &shiviz,       NULL};

const cmd_option outputs_options[] = {
    {"svg", 0, NULL, "draw a picture of each section", .makes = &outputs_svg},
    {"png", 0, NULL, "draw the pictures, and convert them to PNG with rsvg-convert",
     .makes = &outputs_png},
    {"summary", 0, NULL,
     "draw the whole run in one sequence diagram; also with --png, --plantuml or --mermaid",
     .makes = &outputs_summary},
    {"logs", 0, NULL, "draw all logs after each section in one picture",
     .makes = &outputs_logs},
    {"timeline", 0, NULL, "draw roles, commit index, latencies and outages over time",
     .makes = &outputs_timeline},
    {"html", 0, NULL, "write a page to step through the run", .makes = &html},
    {"csv", 0, NULL, "write a table of every event", .makes = &csv},
    {"digest-csv", 0, NULL,
     "write a shorter table, whose only message events are sends and "
     "deliveries",
     .makes = &digest_csv},
    {"plantuml", 0, NULL, "write a PlantUML diagram of each section",
     .makes = &outputs_plantuml},
    {"plantuml-svg", 0, NULL, "write the PlantUML diagrams, and render each as SVG",
     .makes = &plantuml_svg},
    {"mermaid", 0, NULL, "write a Mermaid diagram of each section", .makes = &mermaid},
    {"shiviz", 0, NULL, "write a log with vector clocks, for ShiViz", .makes = &shiviz},
    {"chrome", 0, NULL, "write Chrome's trace events, for Perfetto", .makes = &chrome},
    {0},
};

/* ---- endings and options ----------------------------------------------------------------- */

const outputs_export *formats_by_ending(const char *path)
{
    const outputs_export *const *format = formats_of_files;
    while (*format && !files_ends_in(path, (*format)->ending))
        format++;
    return *format;
}

const char *formats_option(const outputs_export *is)
{
    if (is == &outputs_text)
        return "text";
    const cmd_option *o = outputs_options;
    while (o->name && o->makes != is)
        o++;
    return o->name;
}

void formats_put_endings(sim_text *out)
{
    for (const outputs_export *const *format = formats_of_files; *format; format++) {
        const outputs_export *is = *format;
        if (formats_by_ending(is->ending) != is)
            continue;
        if (format != formats_of_files)
            sim_text_put(out, format[1] ? ", " : ", or ");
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

void formats_prevent_cut(const outputs_export *is, sim_text *drawn)
{
    if (!is->limit || !is->limit->cut_at || !drawn->len)
        return;
    const int first_line = (int)strcspn(drawn->at, "\n");
    const uint32_t pixels = is->limit->cut_at;
    sim_text scaled =
        sim_text_formatted("%.*s\nscale max %" PRIu32 "*%" PRIu32 "%s", first_line, drawn->at,
                           pixels, pixels, drawn->at + first_line);
    sim_text_free(drawn);
    *drawn = scaled;
}
