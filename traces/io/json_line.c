/* json_line.c - one line of a trace becomes a JSON tree, or a diagnostic that names the cause.
 *
 * The scanner of sim/base takes ordinary lines. jansson decides about all others. The web page
 * has no jansson. It gets only traces that the program has accepted, and refuses unusual lines.
 */
#include "sim/base/input.h"
#include "traces/io/record.h"

#include <inttypes.h>
#include <stdio.h>
#ifndef __wasm__
#include <jansson.h>
#endif

enum { QUOTE_BYTES = 60, ORDINARY_BYTES = 1 << 20, ORDINARY_KEYS = 64 };

bool trace_refuse(trace_reader *p, const char *hint, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    (void)vsnprintf(p->error->text, sizeof p->error->text, format, args);
    va_end(args);
    (void)snprintf(p->error->hint, sizeof p->error->hint, "%s", hint);
    p->error->line = p->line;
    return false;
}

const char *trace_quote(trace_reader *p, const char *s)
{
    char *quoted = sim_arena_take(&p->scratch, QUOTE_BYTES + 32), *to = quoted;
    for (size_t len; *s && to - quoted < QUOTE_BYTES; s += len) {
        bool printable;
        const sim_space space = sim_space_at(s, strnlen(s, 4));
        len = sim_text_next(s, strnlen(s, 4), &printable);
        if (space.bytes > 1)
            to += snprintf(to, 16, "<U+%04" PRIX32 ">", space.code_point);
        else
            to += snprintf(to, 16, "%.*s", (int)len, printable ? s : "?");
    }
    (void)snprintf(to, 16, "%s", *s ? "..." : "");
    return quoted;
}

/* Whether two members of the object have the same name. Each name sets one of 64 bits, by its
 * first two bytes. Only a name whose bit is set already is compared with the earlier ones. */
static bool has_duplicate_key(const sim_json *object)
{
    uint64_t seen = 0;
    for (const sim_json *v = object->first; v; v = v->next) {
        const uint64_t bit = UINT64_C(1) << (*v->name ? (v->name[0] * 7 + v->name[1]) & 63 : 0);
        if (seen & bit) {
            for (const sim_json *earlier = object->first; earlier != v; earlier = earlier->next)
                if (*earlier->name == *v->name && strcmp(earlier->name, v->name) == 0)
                    return true;
        }
        seen |= bit;
    }
    return false;
}

/* No duplicate keys, no deep nesting, and only small whole numbers. */
static bool is_ordinary(const sim_json *parent, int depth)
{
    if (depth == TRACE_LINE_DEPTH_MAX - 1)
        return false;
    if (parent->kind == SIM_JSON_OBJECT &&
        (parent->n > ORDINARY_KEYS || has_duplicate_key(parent)))
        return false;
    for (const sim_json *v = parent->first; v; v = v->next)
        if (v->kind == SIM_JSON_OTHER || (v->first && !is_ordinary(v, depth + 1)))
            return false;
    return true;
}

#ifdef __wasm__
static bool parse_unusual(trace_reader *p, const char *s, size_t len, sim_json **object)
{
    (void)object;
    p->incomplete = len && s[len - 1] != '}';
    return strspn(s, " \r") >= len || trace_refuse(p, "", "the line has unusual JSON");
}
#else
/* Only a whole number that is not negative is a SIM_JSON_NUMBER. 1.0 is 1, as far as a double
 * is exact. */
static void convert_number(const json_t *from, sim_json *to)
{
    bool is_whole;
    if (json_is_integer(from)) {
        to->number = (uint64_t)json_integer_value(from);
        is_whole = json_integer_value(from) >= 0;
    } else {
        const double real = json_real_value(from);
        is_whole = real >= 0 && real < 0x1p53 && real == (double)(uint64_t)real;
        to->number = is_whole ? (uint64_t)real : 0;
    }
    if (!is_whole)
        to->kind = SIM_JSON_OTHER;
}

/* Copies jansson's tree into the arena, as a tree of sim_json. */
static sim_json *convert(json_t *from, sim_arena *arena)
{
    static const sim_json_kind kinds[] = {
        [JSON_OBJECT] = SIM_JSON_OBJECT, [JSON_ARRAY] = SIM_JSON_LIST,
        [JSON_STRING] = SIM_JSON_TEXT,   [JSON_INTEGER] = SIM_JSON_NUMBER,
        [JSON_REAL] = SIM_JSON_NUMBER,   [JSON_TRUE] = SIM_JSON_YES,
        [JSON_FALSE] = SIM_JSON_NO,      [JSON_NULL] = SIM_JSON_NULL};
    sim_json *to = sim_arena_take(arena, sizeof *to);
    to->kind = kinds[json_typeof(from)];
    to->text = "";
    const sim_json **end = &to->first;
    if (json_is_string(from)) {
        to->n = (uint32_t)json_string_length(from);
        to->text = sim_arena_text(arena, json_string_value(from), to->n);
    } else if (json_is_number(from)) {
        convert_number(from, to);
    } else if (json_is_array(from)) {
        for (; to->n < json_array_size(from); to->n++) {
            sim_json *item = convert(json_array_get(from, to->n), arena);
            *end = item;
            end = &item->next;
        }
    } else if (json_is_object(from)) {
        for (void *at = json_object_iter(from); at; at = json_object_iter_next(from, at)) {
            sim_json *member = convert(json_object_iter_value(at), arena);
            member->name = sim_arena_string(arena, json_object_iter_key(at));
            *end = member;
            end = &member->next;
            to->n++;
        }
    }
    return to;
}

/* Blanks out unusual spaces between the values, and checks the limits before jansson allocates.
 * *closed: the line ends outside all strings and brackets. */
static bool prepare(trace_reader *p, char *s, size_t len, bool *closed)
{
    int values = 0, depth = 0;
    bool quoted = false;
    for (size_t i = 0; i < len; i++) {
        if (quoted) {
            quoted = s[i] != '"';
            if (s[i] == '\\')
                i++;
            continue;
        }
        memset(s + i, ' ', sim_space_at(s + i, len - i).bytes);
        quoted = s[i] == '"';
        values += s[i] == ',';
        depth += (s[i] == '{' || s[i] == '[') - (s[i] == '}' || s[i] == ']');
        if (depth > TRACE_LINE_DEPTH_MAX || values > TRACE_LINE_VALUES_MAX)
            return trace_refuse(p, "is this a trace?",
                                "the line is nested too deep or holds too many values");
    }
    *closed = !quoted && depth <= 0;
    return true;
}

static bool refuse_json(trace_reader *p, const char *start, const json_error_t *why)
{
    if (json_error_code(why) == json_error_null_character)
        return trace_refuse(p, "write binary data as hexadecimal digits or Base64",
                            "the line holds a NUL (\\u0000) at column %d", why->column);
    if (json_error_code(why) == json_error_numeric_overflow)
        return trace_refuse(
            p, "for example: \"id\":\"18446744073709551615\"",
            "the number at column %d is above 9223372036854775807: write it as a text",
            why->column);
    const char *hint =
        p->t->header.format ? "" : "a trace starts with {\"format\":\"" TRACE_FORMAT "\"";
    if (p->incomplete && *start == '{')
        hint = "it is cut off or pretty-printed; jq -c . FILE writes one object a line";
    return trace_refuse(p, hint, "the line is no JSON object: %s (column %d)",
                        trace_quote(p, why->text), why->column);
}

static bool parse_unusual(trace_reader *p, const char *s, size_t len, sim_json **object)
{
    if (len && *s == '[' && (len == 1 || s[1] == '{' || s[1] == ' '))
        return trace_refuse(p, "jq -c '.[]' FILE converts it",
                            "a trace has one object a line, not a JSON array");
    if (len > TRACE_LINE_BYTES_MAX)
        return trace_refuse(p, "is this a trace?", "the line has more than %d MiB",
                            TRACE_LINE_BYTES_MAX >> 20);
    char *copy = sim_arena_text(&p->scratch, s, len);
    bool closed = false;
    if (!prepare(p, copy, len, &closed))
        return false;
    const char *start = copy + strspn(copy, " \r");
    if (start == copy + len)
        return true;
    json_error_t why;
    json_object_seed(1); /* the same cost in every run */
    json_t *tree = json_loadb(copy, len, JSON_REJECT_DUPLICATES, &why);
    if (!tree) {
        p->incomplete = !closed || *start != '{';
        return refuse_json(p, start, &why);
    }
    *object = json_is_object(tree) ? convert(tree, &p->scratch) : NULL;
    json_decref(tree);
    if (*object)
        return true;
    return trace_refuse(p, "one object a line, not a JSON array", "the line is no JSON object");
}
#endif

bool trace_parse_line(trace_reader *p, const char *s, size_t len, sim_json **object)
{
    sim_arena_clear(&p->scratch);
    p->incomplete = false;
    if (len <= ORDINARY_BYTES && !p->jansson_only) {
        *object =
            (sim_json *)sim_json_read(sim_arena_text(&p->scratch, s, len), len, &p->scratch);
        if (*object && (*object)->kind == SIM_JSON_OBJECT && is_ordinary(*object, 0))
            return true;
    }
    *object = NULL;
    return parse_unusual(p, s, len, object);
}

sim_json *trace_take(sim_json *object, const char *name)
{
    for (const sim_json **link = &object->first; *link; link = &((sim_json *)*link)->next) {
        sim_json *member = (sim_json *)*link;
        if (sim_json_same(member->name, name)) {
            *link = member->next;
            object->n--;
            return member;
        }
    }
    return NULL;
}

/* Many JSON programs round numbers above 2^53, so such a number may be written as a text. A
 * smaller one may not. */
bool trace_json_u64(const sim_json *v, uint64_t *out)
{
    *out = v->number;
    if (v->kind == SIM_JSON_NUMBER)
        return true;
    const char *end = trace_parse_u64(v->text, out);
    return end == v->text + strlen(v->text) && *out > (UINT64_C(1) << 53);
}
