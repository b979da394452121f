/* out.c - the buffer before a sink, and how numbers, JSON and CSV are written into it. */
#include "sim/base/digits.h"
#include "sim/base/escape.h"
#include "traces/out.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

trace_out *trace_out_new(trace_sink sink)
{
    trace_out *o = sim_realloc(NULL, sizeof *o); /* nobody reads bytes that were not written */
    o->sink = sink;
    o->len = 0;
    o->failed = false;
    o->field = (sim_text){0};
    return o;
}

void trace_out_free(trace_out *o)
{
    if (o)
        sim_text_free(&o->field);
    free(o);
}

static bool add_to_text(void *self, const char *bytes, size_t len)
{
    sim_text_add(self, bytes, len);
    return true;
}

trace_sink trace_text_sink(sim_text *text)
{
    return (trace_sink){add_to_text, text};
}

static bool open_text(void *text, const char *suffix, trace_sink *sink)
{
    (void)suffix;
    *sink = trace_text_sink(text);
    return true;
}

static bool close_text(void *text)
{
    (void)text;
    return true;
}

trace_files trace_text_files(sim_text *text)
{
    return (trace_files){open_text, close_text, text};
}

static void push(trace_out *o, const char *s, size_t len)
{
    if (len && !o->failed)
        o->failed = !o->sink.write(o->sink.self, s, len);
}

bool trace_out_flush(trace_out *o)
{
    push(o, o->bytes, o->len);
    o->len = 0;
    return !o->failed;
}

void trace_out_close_text(trace_out *o)
{
    assert(o->sink.write == add_to_text);
    push(o, o->bytes, o->len);
    trace_out_free(o);
}

void trace_out_room(trace_out *o, size_t len)
{
    assert(len <= TRACE_OUT_BYTES);
    if (TRACE_OUT_BYTES - o->len < len)
        (void)trace_out_flush(o);
}

void trace_out_bytes_past(trace_out *o, const char *s, size_t len)
{
    (void)trace_out_flush(o);
    if (len > TRACE_OUT_BYTES)
        push(o, s, len);
    else
        trace_out_bytes(o, s, len);
}

/* ---- numbers ------------------------------------------------------------------- */

/* Two digits at a time, for most of a trace is numbers.  Callgrind counts 114.7 million
 * instructions for `wavetank run` with 600 writes on five nodes, and 121.6 million with
 * sim_digits_before() instead (this file at -O2, gcc 12). */
static const char pairs[] = "0001020304050607080910111213141516171819"
                            "2021222324252627282930313233343536373839"
                            "4041424344454647484950515253545556575859"
                            "6061626364656667686970717273747576777879"
                            "8081828384858687888990919293949596979899";

void trace_out_u64(trace_out *o, uint64_t v)
{
    if (v < 10) { /* often */
        trace_out_char(o, (char)('0' + v));
        return;
    }
    trace_out_room(o, SIM_DIGITS_MAX);
    /* Always as many bytes are copied: that takes less than to count those that matter. */
    char digits[2 * SIM_DIGITS_MAX] = {0}, *const end = digits + SIM_DIGITS_MAX, *first = end;
    for (; v >= 100; v /= 100)
        memcpy(first -= 2, &pairs[v % 100 * 2], 2);
    if (v >= 10)
        memcpy(first -= 2, &pairs[v * 2], 2);
    else
        *--first = (char)('0' + v);
    memcpy(o->bytes + o->len, first, SIM_DIGITS_MAX);
    o->len += (size_t)(end - first);
}

void trace_out_hex16(trace_out *o, uint64_t v)
{
    char digits[SIM_DIGITS_HEX];
    sim_digits_hex(digits, v);
    trace_out_bytes(o, digits, sizeof digits);
}

void trace_out_point(trace_out *o, sim_entry_id p)
{
    trace_out_u64(o, p.index);
    trace_out_char(o, '@');
    trace_out_u64(o, p.term);
}

/* ---- JSON ---------------------------------------------------------------------- */

static const char replacement[] = "\xEF\xBF\xBD";

static inline bool is_plain(unsigned char c)
{
    if (c > '\\') /* most are small letters */
        return c < 0x80;
    return c >= 0x20 && c != '"' && c != '\\';
}

/* The same for eight bytes at once.  Subtracting 0x20 from each byte sets the high bit of a
 * control character.  An exclusive or with a quote turns each quote into zero, and subtracting
 * 1 then sets its high bit; backslashes are found likewise.  A borrow can set the high bit of
 * a further byte, but only after a byte that is not plain.
 *
 * With only sim_escape_json_is_needed() on each byte, the run that is measured above takes
 * 116.1 million instructions instead of 114.7. */
static bool are_plain(const char *s)
{
    const uint64_t ones = UINT64_MAX / 0xFF;
    uint64_t bytes;
    memcpy(&bytes, s, sizeof bytes);
    const uint64_t controls = bytes - (ones * 0x20);
    const uint64_t quotes = (bytes ^ (ones * '"')) - ones;
    const uint64_t backslashes = (bytes ^ (ones * '\\')) - ones;
    return !((bytes | controls | quotes | backslashes) & (ones * 0x80));
}

static size_t plain_run(const char *s, size_t len)
{
    size_t run = 0;
    while (len - run >= sizeof(uint64_t) && are_plain(s + run))
        run += sizeof(uint64_t);
    while (run < len && is_plain((unsigned char)s[run]))
        run++;
    return run;
}

bool trace_out_json_is_plain(const char *s, size_t len)
{
    return plain_run(s, len) == len;
}

/* One character that is not plain; returns its bytes in s. */
static size_t put_special(trace_out *o, const unsigned char *s, size_t len)
{
    if (s[0] && sim_escape_json_is_needed(s[0])) {
        char escaped[SIM_ESCAPE_JSON_MAX];
        trace_out_bytes(o, escaped, sim_escape_json(escaped, (char)s[0], SIM_ESCAPE_SHORT));
        return 1;
    }
    size_t n = s[0] ? sim_text_point((const char *)s, len) : 0;
    if (n)
        trace_out_bytes(o, (const char *)s, n);
    else
        trace_out_put(o, replacement);
    return n ? n : 1;
}

void trace_out_json_inside(trace_out *o, const char *s, size_t len)
{
    for (size_t i = 0; i < len;) {
        const size_t run = plain_run(s + i, len - i);
        trace_out_bytes(o, s + i, run);
        i += run;
        if (i < len)
            i += put_special(o, (const unsigned char *)s + i, len - i);
    }
}

void trace_out_json(trace_out *o, const char *s, size_t len)
{
    trace_out_char(o, '"');
    trace_out_json_inside(o, s, len);
    trace_out_char(o, '"');
}

void trace_out_json_text(trace_out *o, const char *s)
{
    trace_out_json(o, s ? s : "", s ? strlen(s) : 0);
}

void trace_out_json_texts(trace_out *o, const char *const *texts, uint32_t n)
{
    trace_out_char(o, '[');
    for (uint32_t i = 0; i < n; i++) {
        trace_out_put(o, i ? "," : "");
        trace_out_json_text(o, texts[i]);
    }
    trace_out_char(o, ']');
}

static inline void put_number(trace_out *o, uint64_t v, bool quoted)
{
    if (quoted)
        trace_out_char(o, '"');
    trace_out_u64(o, v);
    if (quoted)
        trace_out_char(o, '"');
}

void trace_out_json_u64(trace_out *o, uint64_t v)
{
    put_number(o, v, v > INT64_MAX);
}

void trace_out_json_seed(trace_out *o, uint64_t seed)
{
    put_number(o, seed, seed > UINT64_C(1) << 53);
}

/* The text of an entry stands in quotes as a scenario would write it (\" \\ \n), and that
 * again in a JSON string. */
static void put_entry_text(trace_out *o, const char *s, size_t len)
{
    size_t from = 0;
    for (size_t i = 0; i < len; i++) {
        if (s[i] != '"' && s[i] != '\\' && s[i] != '\n')
            continue;
        trace_out_json_inside(o, s + from, i - from);
        trace_out_json_inside(o, s[i] == '"' ? "\\\"" : s[i] == '\\' ? "\\\\" : "\\n", 2);
        from = i + 1;
    }
    trace_out_json_inside(o, s + from, len - from);
}

void trace_out_json_entry(trace_out *o, uint64_t index, const sim_entry *e)
{
    trace_out_char(o, '"');
    trace_out_point(o, (sim_entry_id){index, e->term});
    trace_out_char(o, ' ');
    trace_out_put(o, sim_entry_kind_name((sim_entry_kind)e->kind));
    if (e->bytes || e->kind == SIM_ENTRY_COMMAND) {
        trace_out_put(o, " \\\"");
        put_entry_text(o, (const char *)e->data, e->bytes);
        trace_out_put(o, "\\\"");
    }
    trace_out_char(o, '"');
}

/* ---- CSV ----------------------------------------------------------------------- */

void trace_out_csv(trace_out *o, const char *s, size_t len)
{
    sim_text_clear(&o->field);
    sim_escape_csv(&o->field, s, len);
    trace_out_bytes(o, o->field.at, o->field.len);
}
