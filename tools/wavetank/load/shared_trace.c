/* shared_trace.c - see shared_trace.h.
 *
 * It edits the JSON in place, so that all other bytes stay.  A key with its quotes cannot be
 * part of a string, where quotes are escaped. */
#include "tools/wavetank/load/shared_trace.h"
#include "tools/wavetank/io/last_byte.h"
#include "tools/wavetank/io/machine_paths.h"
#include "tools/wavetank/load/load.h"
#include "traces/out.h"

#include <jansson.h>
#include <string.h>

typedef struct string_value {
    const char *at; /* after its opening quote; NULL: there is none */
    size_t len;
} string_value;

/* The next string after this key, which has its quotes. */
static string_value find_value(const char *text, const char *key)
{
    while ((text = strstr(text, key))) {
        text += strlen(key);
        text += strspn(text, ": \t");
        if (*text != '"')
            continue;
        size_t len = 1;
        while (text[len] && text[len] != '"')
            len += text[len] == '\\' && text[len + 1] ? 2 : 1;
        return (string_value){text + 1, len - 1};
    }
    return (string_value){0};
}

/* ---- sources ---- */

static const char source_key[] = "\"source\"";

static bool is_local(const char *path)
{
    return *path == '/' || sim_starts_with(path, "../") || sim_starts_with(path, "~/");
}

/* Sets `file` to the source without its line number. */
static void take_file(string_value source, sim_text *file)
{
    const char *line_number = find_last_byte(source.at, ':', source.len);
    sim_text_clear(file);
    sim_text_add(file, source.at, line_number ? (size_t)(line_number - source.at) : source.len);
}

static void add_if_local(const char *file, files_list *files)
{
    if (is_local(file) && !files_list_has(files, file))
        files_list_add(files, file);
}

static void list_local_files(const char *text, const files_list *logs, files_list *out)
{
    sim_text file = {0};
    for (string_value v; (v = find_value(text, source_key)).at; text = v.at + v.len) {
        take_file(v, &file);
        add_if_local(file.at, out);
    }
    for (size_t i = 0; logs && i < logs->n; i++) {
        sim_text_clear(&file);
        trace_out *json = trace_out_new(trace_text_sink(&file));
        trace_out_json_inside(json, logs->at[i], strlen(logs->at[i]));
        trace_out_close_text(json);
        add_if_local(trace_or_empty(file.at), out);
    }
    sim_text_free(&file);
}

/* The shortest ending of the path that no other file has. */
static const char *own_ending(const char *path, const files_list *files)
{
    const char *slash = strrchr(path, '/');
    for (size_t i = 0; i < files->n; i++)
        while (slash > path && files_ends_in(files->at[i], slash) &&
               strcmp(files->at[i], path) != 0) {
            const char *earlier = find_last_byte(path, '/', (size_t)(slash - path));
            slash = earlier ? earlier : path;
        }
    return slash ? slash + 1 : path;
}

static void replace_all(sim_text *text, const char *old, const char *new)
{
    const char *rest = text->at;
    sim_text changed = {0};
    for (const char *at; (at = strstr(rest, old)); rest = at + strlen(old)) {
        sim_text_add(&changed, rest, (size_t)(at - rest));
        sim_text_put(&changed, new);
    }
    sim_text_put(&changed, rest);
    sim_text_free(text);
    *text = changed;
}

/* An import's answer cites the files, also without their common folder. */
static void cut_in_header(sim_text *header, const files_list *files, const char *folder)
{
    for (size_t i = 0; i < files->n; i++) {
        const char *path = files->at[i];
        const char *ending = own_ending(path, files);
        replace_all(header, path, ending);
        if (folder && sim_starts_with(path, folder) && path + strlen(folder) < ending)
            replace_all(header, path + strlen(folder), ending);
    }
}

static bool cut_sources(sim_text *text, const shared_logs *logs)
{
    files_list files = {0};
    list_local_files(text->at, logs->files, &files);
    if (!files.n)
        return false;
    const char *rest = text->at + strcspn(text->at, "\n");
    sim_text changed = {0};
    sim_text file = {0};
    sim_text_add(&changed, text->at, (size_t)(rest - text->at));
    cut_in_header(&changed, &files, logs->folder);
    for (string_value v; (v = find_value(rest, source_key)).at; rest = v.at + v.len) {
        take_file(v, &file);
        const size_t dropped =
            is_local(file.at) ? (size_t)(own_ending(file.at, &files) - file.at) : 0;
        sim_text_add(&changed, rest, (size_t)(v.at - rest));
        sim_text_add(&changed, v.at + dropped, v.len - dropped);
    }
    sim_text_put(&changed, rest);
    sim_text_free(text);
    *text = changed;
    sim_text_free(&file);
    files_list_free(&files);
    return true;
}

/* ---- what a library has printed ---- */

static bool cut_library_text(sim_text *text, const char *key, const data_folders *data)
{
    sim_text changed = {0}, shared = {0};
    trace_out *out = trace_out_new(trace_text_sink(&changed));
    const char *copied = text->at, *rest = text->at;
    for (string_value v; (v = find_value(rest, key)).at; rest = v.at + v.len) {
        json_t *string = v.at[v.len] && memchr(v.at, '/', v.len)
                             ? json_loadb(v.at - 1, v.len + 2, JSON_DECODE_ANY, NULL)
                             : NULL;
        if (!string)
            continue;
        sim_text_clear(&shared);
        machine_paths_remove(json_string_value(string), data, &shared);
        if (strcmp(shared.at, json_string_value(string)) != 0) {
            trace_out_bytes(out, copied, (size_t)(v.at - 1 - copied));
            trace_out_json_text(out, shared.at);
            copied = v.at + v.len + 1;
        }
        json_decref(string);
    }
    const bool has_changed = copied != text->at;
    if (has_changed)
        trace_out_put(out, copied);
    trace_out_close_text(out);
    if (has_changed)
        sim_text_set(text, changed.at);
    sim_text_free(&changed);
    sim_text_free(&shared);
    return has_changed;
}

static void add_keys_of_scenario(const char *text, data_folders *data)
{
    json_t *header = json_loadb(text, strcspn(text, "\n"), JSON_DECODE_INT_AS_REAL, NULL);
    const json_t *files = json_object_get(header, "source");
    for (size_t i = 0; i < json_array_size(files); i++) {
        const json_t *source = json_object_get(json_array_get(files, i), "text");
        data_folders_add_scenario(data, trace_or_empty(json_string_value(source)));
    }
    json_decref(header);
}

/* ---- the whole ---- */

bool shared_trace_write(const sim_text *bytes, const shared_logs *logs, sim_text *out)
{
    sim_text text = sim_text_of(trace_or_empty(bytes->at));
    data_folders data = {0};
    add_keys_of_scenario(text.at, &data);
    bool has_changed = cut_sources(&text, logs);
    has_changed |= cut_library_text(&text, "\"library_output\"", &data);
    has_changed |= cut_library_text(&text, "\"library_reports\"", &data);
    if (has_changed)
        sim_text_add(out, text.at, text.len);
    data_folders_free(&data);
    sim_text_free(&text);
    return has_changed;
}

static bool has_slash(const char *text)
{
    return text && strchr(text, '/');
}

static bool may_have_paths(const trace *t)
{
    for (const trace_event *e = t->events; e < t->events + t->events_n; e++)
        if ((e->origin && is_local(trace_or_empty(e->origin->source))) ||
            (e->library && (has_slash(e->library->output) || has_slash(e->library->reports))))
            return true;
    return false;
}

/* Most traces have no paths, and their text need not be in memory. */
trace *shared_trace_load(const char *path, sim_text *file, int *code)
{
    trace *t = load_typed_trace(path, code);
    sim_text bytes = {0}, shared = {0};
    if (!t || !(file || may_have_paths(t)))
        return t;
    const bool is_read = load_trace_bytes(path, &bytes, code);
    if (!is_read || shared_trace_write(&bytes, &(shared_logs){0}, &shared)) {
        trace_free(t);
        t = is_read ? load_parse_trace(path, &shared, code) : NULL;
    }
    if (file && t)
        sim_text_put(file, shared.len ? shared.at : bytes.at);
    sim_text_free(&bytes);
    sim_text_free(&shared);
    return t;
}
