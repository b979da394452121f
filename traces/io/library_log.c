/* library_log.c - see traces/io/library_log.h. */
#include "traces/io/library_log.h"
#include "sim/base/lower_bound.h"
#include "sim/base/memory.h"
#include "traces/model/data.h"
#include "traces/model/rules.h"
#include "traces/out.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

/* One kind of text of one event.  Keys are in the order of events, and output comes first. */
typedef struct piece {
    uint64_t key;
    sim_text text;
    size_t cut_at; /* where `cut` bytes are missing */
    uint64_t cut;
} piece;

typedef struct piece_list {
    piece *at;
    size_t n, capacity, bytes;
} piece_list;

struct trace_library_log {
    uint64_t now;    /* the seq of the latest event */
    piece_list open; /* of the last events, which may still grow */
    piece_list closed;
    uint8_t *dropped; /* a bit for each key */
    size_t dropped_bytes;
    trace_text_filter filter;
    trace_out *file;
    sim_text held; /* lines that the file has not got yet */
    uint64_t held_lines, written_lines;
};

static const char dropped_mark[] = "(left out: the run has passed its limit of library text)\n";

static uint64_t key_of(uint64_t seq, sim_library_text what)
{
    return (2 * seq) + (what == SIM_LIBRARY_REPORTS);
}

/* ---- pieces ------------------------------------------------------------------------------ */

/* The position of the first piece whose key is not lower. */
static size_t position_of(const piece_list *list, uint64_t key)
{
    size_t low = 0;
    SIM_LOWER_BOUND(low, list->n, list->at[low].key < key);
    return low;
}

static piece *find_or_add(piece_list *list, uint64_t key)
{
    const size_t i = position_of(list, key);
    if (i == list->n || list->at[i].key != key) {
        list->at = sim_grow(list->at, &list->capacity, list->n + 1, sizeof *list->at);
        memmove(list->at + i + 1, list->at + i, (list->n++ - i) * sizeof *list->at);
        list->at[i] = (piece){.key = key};
    }
    return &list->at[i];
}

/* The start of a line shortly after this offset, or else of a character. */
static size_t boundary_near(const sim_text *text, size_t at)
{
    enum { LINE_BYTES = 256 };
    assert(at + LINE_BYTES < text->len);
    const char *newline = memchr(text->at + at, '\n', LINE_BYTES);
    if (newline)
        return (size_t)(newline - text->at) + 1;
    return sim_text_boundary(text->at, text->len, at);
}

static void shorten(piece *p)
{
    enum { PART_BYTES = (TRACE_LIBRARY_EVENT_BYTES / 2) - 512 }; /* leaves room for the mark */
    if (p->text.len <= TRACE_LIBRARY_EVENT_BYTES && !p->cut)
        return;
    if (!p->cut)
        p->cut_at = boundary_near(&p->text, PART_BYTES);
    if (p->text.len - p->cut_at <= PART_BYTES)
        return;
    const size_t rest = boundary_near(&p->text, p->text.len - PART_BYTES);
    sim_text kept = {0};
    sim_text_add(&kept, p->text.at, p->cut_at);
    sim_text_add(&kept, p->text.at + rest, p->text.len - rest);
    p->cut += rest - p->cut_at;
    sim_text_free(&p->text);
    p->text = kept;
}

static void append_marked(sim_text *out, const piece *p)
{
    sim_text_add(out, p->text.at, p->cut_at);
    if (p->cut)
        sim_text_format(out, "%s(%" PRIu64 " bytes left out)\n",
                        p->text.at[p->cut_at - 1] == '\n' ? "" : "\n", p->cut);
    sim_text_add(out, p->text.at + p->cut_at, p->text.len - p->cut_at);
}

static void drop(trace_library_log *log, uint64_t key)
{
    const size_t before = log->dropped_bytes;
    log->dropped = sim_grow(log->dropped, &log->dropped_bytes, (size_t)(key / 8) + 1, 1);
    memset(log->dropped + before, 0, log->dropped_bytes - before);
    log->dropped[key / 8] |= (uint8_t)(1U << (key % 8));
}

static void close_oldest(trace_library_log *log, bool is_at_end)
{
    piece oldest = log->open.at[0];
    memmove(log->open.at, log->open.at + 1, --log->open.n * sizeof oldest);
    log->open.bytes -= oldest.text.len;
    if (is_at_end || log->closed.bytes < TRACE_LIBRARY_RUN_BYTES) {
        append_marked(&find_or_add(&log->closed, oldest.key)->text, &oldest);
        log->closed.bytes += oldest.text.len;
    } else {
        drop(log, oldest.key);
    }
    sim_text_free(&oldest.text);
}

static const char *text_of(const trace_library_log *log, uint64_t seq, sim_library_text what)
{
    const uint64_t key = key_of(seq, what);
    const size_t i = position_of(&log->closed, key);
    if (i < log->closed.n && log->closed.at[i].key == key)
        return log->closed.at[i].text.at;
    const bool is_dropped =
        key / 8 < log->dropped_bytes && ((unsigned)log->dropped[key / 8] >> (key % 8) & 1U);
    return is_dropped ? dropped_mark : NULL;
}

/* ---- observing --------------------------------------------------------------------------- */

static void add_text(void *self, uint64_t seq, sim_library_text what, const char *text,
                     size_t len)
{
    trace_library_log *log = self;
    if (seq + TRACE_LIBRARY_LAST_EVENTS <= log->now) /* its line may be in the file already */
        seq = log->now;
    piece *p = find_or_add(&log->open, key_of(seq, what));
    log->open.bytes -= p->text.len;
    if (log->filter.put) {
        sim_text whole = {0};
        sim_text_add(&whole, text, len);
        log->filter.put(log->filter.self, whole.at, &p->text);
        sim_text_free(&whole);
    } else {
        sim_text_add(&p->text, text, len);
    }
    shorten(p);
    log->open.bytes += p->text.len;
    while (log->open.bytes > TRACE_LIBRARY_LAST_BYTES)
        close_oldest(log, false);
}

static void advance(void *self, const sim_event *event)
{
    trace_library_log *log = self;
    log->now = event->seq;
    while (log->open.n && (log->open.at[0].key / 2) + TRACE_LIBRARY_LAST_EVENTS <= log->now)
        close_oldest(log, false);
}

void trace_library_log_filter(trace_library_log *log, trace_text_filter filter)
{
    log->filter = filter;
}

sim_library_observer trace_library_log_observer(trace_library_log *log)
{
    return (sim_library_observer){.text = add_text, .self = log};
}

sim_observer trace_library_log_clock(trace_library_log *log)
{
    return (sim_observer){.event = advance, .self = log};
}

/* ---- the file ---------------------------------------------------------------------------- */

static void put_field(trace_library_log *log, uint64_t seq, sim_library_text what)
{
    const char *text = seq <= log->now ? text_of(log, seq, what) : NULL; /* else: the footer */
    if (!text)
        return;
    trace_out_char(log->file, ',');
    trace_out_json_text(log->file, trace_library_rows[what].name);
    trace_out_char(log->file, ':');
    trace_out_json_text(log->file, text);
}

/* Line 0 is the header, and each other line is the event of its number, or the footer. */
static void release_lines(trace_library_log *log, uint64_t count)
{
    size_t at = 0;
    for (; count; count--, log->held_lines--, log->written_lines++) {
        const size_t len = strcspn(log->held.at + at, "\n");
        assert(len && log->held.at[at + len - 1] == '}');
        trace_out_bytes(log->file, log->held.at + at, len - 1);
        put_field(log, log->written_lines, SIM_LIBRARY_OUTPUT);
        put_field(log, log->written_lines, SIM_LIBRARY_REPORTS);
        trace_out_put(log->file, "}\n");
        at += len + 1;
    }
    log->held.len -= at;
    if (at)
        memmove(log->held.at, log->held.at + at, log->held.len + 1);
}

static bool hold_lines(void *self, const char *bytes, size_t len)
{
    trace_library_log *log = self;
    sim_text_add(&log->held, bytes, len);
    for (size_t i = 0; i < len; i++)
        log->held_lines += bytes[i] == '\n';
    /* The writer may have seen one event more than the clock. */
    if (log->held_lines > TRACE_LIBRARY_LAST_EVENTS + 1)
        release_lines(log, log->held_lines - TRACE_LIBRARY_LAST_EVENTS - 1);
    return !log->file->failed;
}

trace_sink trace_library_log_sink(trace_library_log *log)
{
    assert(log->file);
    return (trace_sink){hold_lines, log};
}

/* ---- life -------------------------------------------------------------------------------- */

trace_library_log *trace_library_log_new(trace_sink file)
{
    trace_library_log *log = sim_alloc(sizeof *log);
    log->file = file.write ? trace_out_new(file) : NULL;
    return log;
}

bool trace_library_log_finish(trace_library_log *log, trace *recorded)
{
    while (log->open.n)
        close_oldest(log, true);
    for (uint64_t seq = 1; recorded && log->closed.n && seq <= recorded->events_n; seq++)
        trace_set_library_text(recorded, &recorded->events[seq - 1],
                               (trace_library_text){text_of(log, seq, SIM_LIBRARY_OUTPUT),
                                                    text_of(log, seq, SIM_LIBRARY_REPORTS)});
    if (!log->file)
        return true;
    release_lines(log, log->held_lines);
    return trace_out_flush(log->file);
}

static void free_list(piece_list *list)
{
    for (size_t i = 0; i < list->n; i++)
        sim_text_free(&list->at[i].text);
    free(list->at);
}

void trace_library_log_free(trace_library_log *log)
{
    if (!log)
        return;
    free_list(&log->open);
    free_list(&log->closed);
    free(log->dropped);
    trace_out_free(log->file);
    sim_text_free(&log->held);
    free(log);
}
