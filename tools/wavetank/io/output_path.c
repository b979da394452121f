/* output_path.c - see output_path.h. */
#include "tools/wavetank/io/output_path.h"
#include "tools/wavetank/io/write.h"

#include <string.h>
#include <strings.h>

/* Only a list can tell x.jpg from folders such as out.new, raft.rs or example.org. */
static const char *const endings[] = {
    /* pictures and diagrams */
    "ai", "apng", "avif", "bmp", "d2", "dot", "drawio", "emf", "eps", "excalidraw", "gif", "gv",
    "heic", "ico", "iuml", "jpeg", "jpg", "jxl", "mermaid", "mmd", "mov", "mp4", "msc", "pbm",
    "pgm", "plantuml", "png", "ppm", "ps", "psd", "pu", "puml", "svg", "svgz", "tga", "tif",
    "tiff", "tikz", "uml", "vsdx", "webm", "webp", "wmf", "wsd",
    /* documents */
    "adoc", "asciidoc", "doc", "docx", "epub", "htm", "html", "ipynb", "markdown", "md", "mdx",
    "odg", "odp", "odt", "pdf", "ppt", "pptx", "rst", "rtf", "scenario", "tex", "text", "txt",
    "typ", "xhtml",
    /* data and archives */
    "7z", "arrow", "avro", "bz2", "csv", "gz", "ini", "json", "json5", "jsonl", "log", "ndjson",
    "ods", "parquet", "sql", "sqlite", "tap", "tar", "tgz", "toml", "tsv", "xls", "xlsx", "xml",
    "xz", "yaml", "yml", "zip", "zst"};

const char *output_path_ending(const char *path)
{
    const char *dot = strrchr(sim_file_name(path), '.');
    for (size_t i = 0; dot && i < sizeof endings / sizeof *endings; i++)
        if (strcasecmp(dot + 1, endings[i]) == 0)
            return dot;
    return NULL;
}

output_path_kind output_path_kind_of(const char *path)
{
    if (strcmp(path, "-") == 0)
        return OUTPUT_PATH_STDOUT;
    if (files_ends_in(path, "/") || files_is_folder(path))
        return OUTPUT_PATH_FOLDER;
    if (files_is_stream(path))
        return OUTPUT_PATH_STREAM;
    return files_exists(path) || output_path_ending(path) ? OUTPUT_PATH_FILE
                                                          : OUTPUT_PATH_FOLDER;
}
