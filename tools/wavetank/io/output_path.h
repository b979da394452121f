/* output_path.h - says what the path of an output means.
 *
 *     -                          standard output
 *     /dev/stdout, >(wc -c)      a stream
 *     x.svg, x.jpg               a file: it exists, or has the ending of a well-known format
 *     etcd-3.7.0, x.svg/         a folder: so is any that exists */
#ifndef TOOLS_IO_OUTPUT_PATH_H
#define TOOLS_IO_OUTPUT_PATH_H

typedef enum output_path_kind {
    OUTPUT_PATH_STDOUT,
    OUTPUT_PATH_STREAM,
    OUTPUT_PATH_FILE,
    OUTPUT_PATH_FOLDER,
} output_path_kind;

output_path_kind output_path_kind_of(const char *path);
/* Where the ending of a picture, a document or a data format begins, with its dot; or NULL. */
const char *output_path_ending(const char *path);

#endif
