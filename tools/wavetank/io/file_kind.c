/* file_kind.c - the table of file kinds (see file_kind.h). */
#include "tools/wavetank/io/file_kind.h"
#include "sim/base/hash.h"
#include "sim/base/input.h"
#include "sim/base/text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* ---- patterns ---------------------------------------------------------------------------- */

/* A pattern is the text that a file begins with, and these wildcards. */
#define ANY    "\001" /* any bytes within a line */
#define DIGITS "\002" /* one or more hex digits */
#define END    "\003" /* the end of the file */

static bool matches_at(const char *pattern, file_head head, size_t at)
{
    for (; *pattern; pattern++) {
        if (*pattern == *ANY) {
            for (; !matches_at(pattern + 1, head, at); at++)
                if (at == head.len || head.at[at] == '\n')
                    return false;
            return true;
        }
        if (*pattern == *END)
            return head.is_whole && at == head.len;
        const size_t len = *pattern == *DIGITS ? strspn(head.at + at, "0123456789abcdef")
                                               : head.at[at] == *pattern;
        if (!len)
            return false;
        at += len;
    }
    return true;
}

static bool matches(const char *pattern, file_head head)
{
    return matches_at(pattern, head, 0);
}

static bool contains(file_head head, const char *text)
{
    return memmem(head.at, head.len, text, strlen(text)) != NULL;
}

static file_head first_line(file_head head)
{
    return (file_head){head.at, strcspn(head.at, "\n"), false};
}

/* ---- what a pattern cannot say ----------------------------------------------------------- */

#define FORMAT "\"format\":\"wavetank-trace/" DIGITS "\""
#define XML    "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"

static bool ends_with_checksum(file_head head, const char *before, const char *after)
{
    enum { CHECKSUM_DIGITS = 16 };
    char line[sizeof FILE_CHECKSUM_COMMENT + CHECKSUM_DIGITS + sizeof " -->" FILE_SVG_END];
    const size_t line_len = strlen(before) + CHECKSUM_DIGITS + strlen(after);
    assert(line_len < sizeof line);
    if (!head.is_whole || head.len < line_len)
        return false;
    const size_t text_len = head.len - line_len;
    (void)snprintf(line, sizeof line, "%s%016" PRIx64 "%s", before,
                   sim_hash_bytes(0, head.at, text_len), after);
    return memcmp(head.at + text_len, line, line_len) == 0;
}

static bool is_unchanged_scenario(file_head head)
{
    return ends_with_checksum(head, FILE_CHECKSUM_LINE, "\n");
}

static bool is_unchanged_report(file_head head)
{
    return ends_with_checksum(head, FILE_CHECKSUM_COMMENT, " -->\n");
}

/* A recording must not have "source" in its header.  A full disk can leave a header
 * unfinished. */
static bool is_trace(file_head head)
{
    return matches("{" FORMAT ",\"program\":\"", head) &&
           (contains(first_line(head), ",\"source\":[") ||
            (head.is_whole && first_line(head).len == head.len &&
             head.at[head.len - 1] != '}'));
}

/* The header is a server's own, without its "node".  The first event has the keys of the merge,
 * in the order of this version or of 0.1.0. */
static bool is_merged(file_head head)
{
#define FIRST_EVENT ANY "\n{\"seq\":1,\"at_us\":0,\"cause\":0,"
    const file_head header = first_line(head);
    return matches("{" ANY FORMAT, head) && !contains(header, "\"node\":") &&
           !contains(header, "\"source\":") && !contains(header, "\"logs\":") &&
           (matches(ANY "\n" END, head) ||
            matches(FIRST_EVENT "\"kind\":\"" ANY "\"source\":", head) ||
            matches(FIRST_EVENT "\"node\":\"" ANY "\",\"kind\":\"", head));
}

#define COUNTS                                                                                 \
    " tests=\"" DIGITS "\" failures=\"" DIGITS "\" errors=\"" DIGITS "\" skipped=\"" DIGITS "\""

/* Conformance names each suite after its engine, and the class of its cases too. */
static bool is_junit_of_engines(file_head head)
{
    static const char class_name[] = "<testcase classname=\"", empty[] = "</testsuite>";
    static const char counts[] = "<properties>\n    <property name=\"wavetank.runs\"";
    if (!matches(XML "<testsuites>\n" ANY "<testsuite name=\"" ANY "\"" COUNTS ">\n", head))
        return false;
    const char *name = strchr(head.at + strlen(XML), '"') + 1;
    const char *next = name + strcspn(name, "\n");
    next += strspn(next, " \n");
    if (sim_starts_with(next, class_name))
        return strncmp(next + strlen(class_name), name, strcspn(name, "\"") + 1) == 0;
    return sim_starts_with(next, empty) || sim_starts_with(next, counts);
}

/* Without the mark, only the chunks tell.  rsvg-convert writes a white background and then the
 * pixels.  PlantUML, which drew them in early 0.1.0, writes only pixels, at a rare zlib level.
 */
static bool is_png(file_head head)
{
    enum { SECOND_CHUNK_AT = 33, LENGTH_BYTES = 4 };
    static const char background[] = "\0\0\0\6bKGD\0\xff\0\xff\0\xff\xa0\xbd\xa7\x93";
    const size_t third_type_at = SECOND_CHUNK_AT + sizeof background - 1 + LENGTH_BYTES;
    if (memmem(head.at, head.len, FILE_PNG_MARK, sizeof FILE_PNG_MARK - 1))
        return true;
    if (!matches("\x89PNG\r\n", head) || head.len <= third_type_at)
        return false;
    return memcmp(head.at + SECOND_CHUNK_AT, background, sizeof background - 1) == 0
               ? matches_at("IDAT", head, third_type_at)
               : matches_at("IDATx^", head, SECOND_CHUNK_AT + LENGTH_BYTES);
}

/* PlantUML embeds a diagram's source, unless it is called as Wavetank does. */
static bool is_plantuml_without_source(file_head head)
{
    return head.is_whole && contains(head, " zoomAndPan=\"magnify\"") &&
           contains(head, "lengthAdjust=\"spacing") && !contains(head, "@startuml") &&
           !contains(head, "<!--SRC=") && !contains(head, "<?plantuml-src");
}

static bool is_plantuml_svg(file_head head)
{
    return contains(head, FILE_SVG_MARK) || is_plantuml_without_source(head);
}

/* In early 0.1.0, PlantUML drew the pictures, with this font and line color. */
static bool is_early_picture(file_head head)
{
    return is_plantuml_without_source(head) && contains(head, "\"DejaVu Sans\"") &&
           contains(head, "#3C4650");
}

/* Up to release 0.13.0, a picture has no checksum. */
static bool is_unchanged_picture(file_head head)
{
    if (!head.is_whole)
        return false;
    if (contains(head, FILE_CHECKSUM_COMMENT))
        return ends_with_checksum(head, FILE_CHECKSUM_COMMENT, " -->\n" FILE_SVG_END);
    return matches("<svg xmlns=\"http://www.w3.org/2000/svg\" " ANY
                   " role=\"img\" xml:space=\"preserve\"" ANY "</title><style>text{font:",
                   head) ||
           is_early_picture(head);
}

static bool is_docs_keys(file_head head)
{
    enum { KEY_DIGITS = 16 };
    return matches(DIGITS " " ANY "\n", head) && strcspn(head.at, " ") == KEY_DIGITS;
}

/* ---- the table --------------------------------------------------------------------------- */

#define CSV_COLUMNS "seq,at_us,section,line,cause,kind,node,id,from,to,type,message_term,detail"
#define PLANTUML    "@startuml\nhide footbox\nskinparam "
#define RST         ":orphan:\n\n"
#define RST_TITLED  RST ANY "\n=" ANY "\n\n"

enum { PATTERNS_MAX = 8 };

static const struct {
    const char *name;
    const char *patterns[PATTERNS_MAX]; /* one of them must match, */
    bool (*recognize)(file_head head);  /* or this accept */
} kinds[FILE_KINDS] = {
    [FILE_TEMPLATE] = {.name = "file"},
    [FILE_SCENARIO] = {"scenario", .recognize = is_unchanged_scenario},
    [FILE_REPORT] = {"unedited report", .recognize = is_unchanged_report},
    [FILE_TRACE] = {"trace", .recognize = is_trace},
    [FILE_IMPORTED] = {"imported recording",
                       .patterns = {"{" FORMAT ",\"nodes\":[" ANY "],\"logs\":[" ANY
                                    ",\"title\":\"Imported logs ("}},
    [FILE_MERGED] = {"merged recording", .recognize = is_merged},
    [FILE_METADATA] = {"metadata",
                       .patterns = {"{\n  \"format\": \"wavetank-trace/" DIGITS
                                    "\",\n  \"program\": " ANY "\n  \"scenario\": "}},
    [FILE_CSV] = {"table", .patterns = {CSV_COLUMNS}},
    [FILE_DIGEST_CSV] = {"digest table", .patterns = {"original_" CSV_COLUMNS}},
    [FILE_MEASURES] = {"table of measures",
                       .patterns = {"run,engine,seed,measure,value,complete\n"}},
    [FILE_SHIVIZ] = {"ShiViz log",
                     .patterns = {"(?<event>.*)\\n(?<host>\\S*) (?<clock>{.*})\n\n"}},
    [FILE_CHROME] = {"Chrome trace",
                     .patterns = {"{\"displayTimeUnit\":\"ms\",\"traceEvents\":[\n"
                                  "{\"ph\":\"M\",\"pid\":1,\"tid\":" DIGITS
                                  ",\"ts\":0,\"name\":\"process_name\""}},
    [FILE_SVG] = {"picture", .recognize = is_unchanged_picture},
    [FILE_PNG] = {"PNG picture", .recognize = is_png},
    [FILE_PLANTUML] = {"PlantUML diagram",
                       .patterns = {PLANTUML
                                    "Shadowing false\nskinparam NoteBorderColor #AAB6C3\n",
                                    PLANTUML "ParticipantPadding 20\n",
                                    PLANTUML "{\n  BackgroundColor #FFFFFF\n  Shadowing false\n"
                                             "  DefaultFontName \"DejaVu Sans\"\n"}},
    [FILE_PLANTUML_SVG] = {"PlantUML picture", .recognize = is_plantuml_svg},
    [FILE_MERMAID] = {"Mermaid diagram",
                      .patterns = {"%%{init: {\"sequence\": {\"mirrorActors\": false}}}%%\n"
                                   "sequenceDiagram\nparticipant ",
                                   "%%{init: {\"sequence\": {\"mirrorActors\": true}}}%%\n"
                                   "sequenceDiagram\nparticipant ",
                                   "%%{init: {\"sequence\": {\"mirrorActors\": true}}}%%\n"
                                   "sequenceDiagram\nactor load_",
                                   "%%{init: {\"sequence\": {\"mirrorActors\": true}}}%%\n"
                                   "sequenceDiagram\nactor client_",
                                   "%%{init: {\"sequence\": {\"mirrorActors\": true}}}%%\n"
                                   "sequenceDiagram\nbox transparent "}},
    [FILE_PAGE] = {"page", .patterns = {"<!doctype html>\n" ANY "\n<meta http-equiv=\"Content-"
                                        "Security-Policy\"" ANY "\n" ANY
                                        "\n<title>Wavetank</title>\n"}},
    [FILE_CONFORMANCE_PAGE] = {"conformance page",
                               .patterns = {"<!DOCTYPE html>\n" ANY "\n" ANY "\n" ANY
                                            "\n<title>Raft conformance</title>\n<style>\n"
                                            ":root{color-scheme:"}},
    [FILE_JUNIT] = {"JUnit report", .patterns = {XML "<testsuite name=\"wavetank\"" COUNTS},
                    .recognize = is_junit_of_engines},
    [FILE_SHARD_RECORD] = {"shard record",
                           .patterns = {"{\n \"search\": \"seeds " DIGITS ".."}},
    [FILE_RST] = {"documentation page",
                  .patterns = {RST ".. role:: k\n.. role:: s\n",
                               RST_TITLED "``" ANY "." ANY "``\n\n",
                               RST_TITLED ".. list-table::\n   :class: overview\n",
                               RST_TITLED DIGITS " run" ANY " with pictures. ",
                               RST_TITLED DIGITS " feature" ANY ": what a run can show",
                               RST "Features and scenarios\n=",
                               RST_TITLED "The tables have three columns for each node"}},
    [FILE_GOLDEN_SUMMARY] = {"golden summary",
                             .patterns = {FILE_SUMMARY_LINE,
                                          SIM_BYTE_ORDER_MARK FILE_SUMMARY_LINE}},
    [FILE_DOCS_KEYS] = {"list of pages", .recognize = is_docs_keys},
    /* It begins with an answer if another process emptied it between a call and its answer. */
    [FILE_ENGINE_LOG] = {"engine log", .patterns = {"> {\"call\":\"", "< {"}},
};

const char *file_kind_name(file_kind kind)
{
    assert(kind < FILE_KINDS && kinds[kind].name);
    return kinds[kind].name;
}

bool file_kind_matches(file_kind kind, file_head head)
{
    assert(kind < FILE_KINDS && head.len > 0 && head.at[head.len] == '\0');
    for (size_t i = 0; i < PATTERNS_MAX && kinds[kind].patterns[i]; i++)
        if (matches(kinds[kind].patterns[i], head))
            return true;
    return kinds[kind].recognize && kinds[kind].recognize(head);
}
