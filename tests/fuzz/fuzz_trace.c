/* fuzz_trace.c - any bytes as a trace: read, or refused with a message; what was read is
 * stepped through, gone back in, shown, judged, drawn and exported. The scanner and jansson
 * must agree on every line. */
#include "traces/condensed.h"
#include "traces/io/record.h"
#include "traces/judge.h"
#include "traces/merge.h"
#include "traces/picture/picture.h"
#include "traces/trace.h"

#include <assert.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static bool swallow(void *self, const char *bytes, size_t len)
{
    size_t *taken = self;
    (void)bytes;
    *taken += len;
    return true;
}

static bool open_diagram(void *self, const char *suffix, trace_sink *sink)
{
    assert(*suffix);
    *sink = (trace_sink){swallow, self};
    return true;
}

static bool close_diagram(void *self)
{
    (void)self;
    return true;
}

static void export_all(const trace *t)
{
    size_t taken = 0;
    const trace_sink sink = {swallow, &taken};
    assert(trace_export_csv(t, sink));
    assert(trace_export_digest_csv(t, sink));
    assert(trace_export_chrome(t, sink) && trace_export_shiviz(t, sink));
    assert(trace_export_page(t, 0, sink));
    assert(trace_export_metadata(t, sink));
    assert(trace_export_plantuml(t, (trace_files){open_diagram, close_diagram, &taken}));
    assert(trace_export_mermaid(t, (trace_files){open_diagram, close_diagram, &taken}));
    const trace_files pictures = {open_diagram, close_diagram, &taken};
    const trace_picture_options part = {.first = 2, .last = t->events_n / 2, .nodes = 3};
    assert(trace_export_pictures(t, NULL, pictures));
    assert(trace_export_pictures(t, &part, pictures));
    assert(trace_export_pictures(t, &(trace_picture_options){.summary = true}, pictures));
    assert(taken > 0);
}

static void show(const trace *t, const trace_model *m)
{
    sim_text out = {0};
    uint32_t n;
    const trace_node *nodes = trace_model_nodes(m, &n);
    uint64_t seq = trace_model_seq(m);
    if (seq)
        trace_event_line(t, &t->events[seq - 1], true, &out);
    trace_model_table(m, true, &out);
    trace_model_queue_lines(m, false, &out);
    for (uint32_t i = 0; i < n; i++)
        (void)trace_model_entry(m, i, nodes[i].last.index, NULL, NULL);
    sim_text_free(&out);
}

static void assert_same_tree(const sim_json *a, const sim_json *b)
{
    for (; a && b; a = a->next, b = b->next) {
        assert(a->kind == b->kind && a->n == b->n && a->number == b->number);
        assert(!strcmp(a->text, b->text) &&
               !strcmp(trace_or_empty(a->name), trace_or_empty(b->name)));
        assert_same_tree(a->first, b->first);
    }
    assert(!a && !b);
}

static void compare_parsers(const char *bytes, size_t size)
{
    trace_error error;
    trace_reader *fast = trace_reader_new(NULL, NULL, &error),
                 *slow = trace_reader_new(NULL, NULL, &error);
    slow->jansson_only = true;
    for (size_t at = 0, len; at < size; at += len + 1) {
        const char *newline = memchr(bytes + at, '\n', size - at);
        sim_json *one, *other;
        len = newline ? (size_t)(newline - bytes) - at : size - at;
        assert(trace_parse_line(fast, bytes + at, len, &one) ==
               trace_parse_line(slow, bytes + at, len, &other));
        assert_same_tree(one, other);
    }
    trace_free(trace_reader_finish(fast));
    trace_free(trace_reader_finish(slow));
}

/* What merge accepts, the reader accepts. */
static void merge(const char *bytes, size_t size)
{
    sim_text merged = {0};
    merge_result result;
    if (trace_merge(&(merge_file){"a", bytes, size}, 1, trace_text_sink(&merged), &result)) {
        trace *t = trace_read(merged.at, merged.len, &result.error);
        assert(t);
        trace_free(t);
    }
    sim_text_free(&merged);
}

enum { SHOWN_MAX = 200 };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    trace_error error;
    compare_parsers((const char *)data, size);
    merge((const char *)data, size);
    trace *t = trace_read((const char *)data, size, &error);
    if (!t) {
        assert(*error.text && !strpbrk(error.text, "\n\033"));
        return 0;
    }
    trace_model *m = trace_model_new(t);
    for (uint64_t i = 0; trace_model_step(m) && i < SHOWN_MAX; i++)
        show(t, m);
    trace_model_seek(m, t->events_n);
    trace_model_seek(m, t->events_n / 2);
    show(t, m);
    trace_condensed table;
    trace_condense(m, 1, t->events_n, &table);
    trace_condensed_free(&table);
    trace_model_free(m);
    trace_judgement j;
    assert(trace_judge(t, &j) || (*j.found.one && *j.found.other));
    trace_mark_violation(t);
    export_all(t);
    trace_free(t);
    return 0;
}
