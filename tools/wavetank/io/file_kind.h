/* file_kind.h - the kinds of files that Wavetank writes, and how it recognizes each.
 *
 * A recognizer accepts what this or any earlier release wrote as that kind.  It rejects another
 * program's file of the same format.  A writer whose first bytes change needs one more pattern
 * in file_kind.c; tests/files/test_replacing.py fails until it has one. */
#ifndef TOOLS_IO_FILE_KIND_H
#define TOOLS_IO_FILE_KIND_H
#include <stdbool.h>
#include <stddef.h>

typedef enum file_kind {
    FILE_TEMPLATE, /* of `new`: it belongs to the user at once, so none is recognized */
    FILE_SCENARIO, /* recognized only while its checksum holds */
    FILE_TRACE,
    FILE_IMPORTED,
    FILE_MERGED,
    FILE_METADATA,
    FILE_CSV,
    FILE_DIGEST_CSV,
    FILE_MEASURES,
    FILE_SHIVIZ,
    FILE_CHROME,
    FILE_SVG, /* if it has a checksum, recognized only while that holds */
    FILE_PNG,
    FILE_PLANTUML,
    FILE_PLANTUML_SVG,
    FILE_MERMAID,
    FILE_PAGE,
    FILE_CONFORMANCE_PAGE,
    FILE_JUNIT,
    FILE_SHARD_RECORD,
    FILE_RST,
    FILE_DOCS_KEYS,
    FILE_ENGINE_LOG,
    FILE_GOLDEN_SUMMARY,
    FILE_REPORT, /* recognized only while its checksum holds */
    FILE_KINDS,
} file_kind;

/* Other programs draw these two kinds, so Wavetank adds a mark.  The first is a PNG text chunk
 * with its length and CRC, and contains NUL bytes. */
#define FILE_PNG_MARK "\000\000\000\021tEXtSoftware\000Wavetank\132\145\037\035"
#define FILE_SVG_MARK "<!-- drawn for wavetank -->"

/* The first line of a golden summary. */
#define FILE_SUMMARY_LINE "# A summary for wavetank run --summary --text --golden"

/* The last line of a scenario: this text, 16 hex digits and a newline. */
#define FILE_CHECKSUM_LINE "# Once you edit this file, wavetank will not replace it. Checksum: "
/* The last line of a report: this text, 16 hex digits, " -->" and a newline. */
#define FILE_CHECKSUM_COMMENT                                                                  \
    "<!-- Once you edit this file, wavetank will not replace it. Checksum: "
/* A picture has the same comment on the line before this one, which is its last. */
#define FILE_SVG_END "</svg>\n"

typedef struct file_head {
    const char *at; /* the first bytes of a file, followed by a NUL */
    size_t len;
    bool is_whole; /* the file has no more */
} file_head;

/* For messages, without an article: "JUnit report". */
const char *file_kind_name(file_kind kind);
/* If it rejects a head that is not whole, it may still accept a longer one. */
bool file_kind_matches(file_kind kind, file_head head);

#endif
