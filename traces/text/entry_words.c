/* entry_words.c - see entry_words.h. */
#include "traces/text/entry_words.h"
#include "traces/model/requests/entry_members.h"

#include <inttypes.h>

enum { SHOWN_BYTES = 48, CONTEXT_BYTES = 12 };

/* ---- bytes ------------------------------------------------------------------------------- */

/* Appends about `most` bytes, and returns how many it has used. */
static size_t put_escaped(const char *text, size_t bytes, size_t most, sim_text *out)
{
    size_t at = 0;
    while (at < bytes && at < most) {
        bool printable;
        const size_t len = sim_text_next(text + at, bytes - at, &printable);
        if (text[at] == '"' || text[at] == '\\')
            sim_text_char(out, '\\');
        if (printable)
            sim_text_add(out, text + at, len);
        for (size_t i = 0; !printable && i < len; i++) {
            if (text[at + i] == '\n')
                sim_text_put(out, "\\n");
            else
                sim_text_format(out, "\\x%02x", (unsigned char)text[at + i]);
        }
        at += len;
    }
    return at;
}

/* `from`: the first byte that must be visible. */
static void quote_from(const char *text, size_t bytes, size_t from, sim_text *out)
{
    size_t start = from >= SHOWN_BYTES && from <= bytes ? from - CONTEXT_BYTES : 0;
    if (start)
        start = sim_text_boundary(text, from, start);
    sim_text_put(out, start ? "\"…" : "\"");
    const size_t end = start + put_escaped(text + start, bytes - start, SHOWN_BYTES, out);
    sim_text_put(out, end < bytes ? "…\"" : "\"");
    if (start || end < bytes)
        sim_text_format(out, " (%zu bytes)", bytes);
}

void entry_words_quote(const void *data, size_t bytes, sim_text *out)
{
    quote_from(bytes ? data : "", bytes, 0, out);
}

static size_t common_bytes(const char *a, size_t a_bytes, const char *b, size_t b_bytes)
{
    size_t n = 0;
    while (n < a_bytes && n < b_bytes && a[n] == b[n])
        n++;
    return n == a_bytes && n == b_bytes ? 0 : n;
}

void entry_words_contrast(const sim_text texts[2], sim_text out[2])
{
    const size_t from = common_bytes(texts[0].at, texts[0].len, texts[1].at, texts[1].len);
    for (int i = 0; i < 2; i++)
        quote_from(trace_or_empty(texts[i].at), texts[i].len, from, &out[i]);
}

/* ---- entries ----------------------------------------------------------------------------- */

bool entry_words_is_write(const history_entry *entry)
{
    return entry->content && (entry->content->kind == SIM_ENTRY_COMMAND ||
                              entry->content->kind == SIM_ENTRY_REQUEST);
}

/* A recording may give only the kind of an entry. */
static bool has_command(const entry_history *h, const history_entry *entry)
{
    return entry_words_is_write(entry) && (entry->content->data || !h->t->foreign);
}

static void put_membership(const entry_history *h, const history_entry *entry,
                           const char *article, sim_text *out)
{
    const uint32_t item = (uint32_t)(entry->content - entry->append->as->append.entries);
    sim_text derived = {0};
    const bool is_derived = entry_members_put(h->t, entry->append, item, "", &derived);
    const char *members = is_derived ? derived.at : (const char *)entry->content->data;
    const size_t bytes = is_derived ? derived.len : entry->content->bytes;
    if (bytes && (is_derived || item >= entry->append->as->append.members_n ||
                  *entry->append->as->append.members[item])) {
        sim_text_put(out, "the membership ");
        if (put_escaped(members, bytes, (size_t)4 * SHOWN_BYTES, out) < bytes)
            sim_text_put(out, "…");
    } else {
        sim_text_format(out, "%s membership change", article);
    }
    sim_text_free(&derived);
}

/* `session`: also says whose request it is. */
static void put_value(const entry_history *h, const history_entry *entry, size_t from,
                      bool session, sim_text *out)
{
    if (has_command(h, entry)) {
        uint32_t bytes;
        const uint8_t *command = request_command_in(entry->content, &bytes);
        quote_from((const char *)command, bytes, from, out);
        if (session && bytes < entry->content->bytes) {
            const char *numbers = (const char *)entry->content->data;
            const int session_len = (int)strcspn(numbers, " ");
            sim_text_format(out, " as request %.*s of session %.*s",
                            (int)(entry->content->bytes - bytes) - session_len - 2,
                            numbers + session_len + 1, session_len, numbers);
        }
    } else if (!entry->content || entry_words_is_write(entry)) {
        sim_text_put(out, entry->content ? "an unknown command" : "an unknown entry");
    } else if (entry->content->kind == SIM_ENTRY_CONFIG) {
        put_membership(h, entry, "a", out);
    } else if (entry->content->kind == SIM_ENTRY_SESSION) {
        sim_text_put(out, "the start of a session for ");
        entry_words_quote(entry->content->data, entry->content->bytes, out);
    } else {
        sim_text_put(out, "a no-op");
    }
}

void entry_words_values(const entry_history *h, const history_entry entries[2], sim_text out[2])
{
    size_t from = 0;
    bool same_command = false;
    if (has_command(h, &entries[0]) && has_command(h, &entries[1])) {
        uint32_t a_bytes;
        uint32_t b_bytes;
        const char *a = (const char *)request_command_in(entries[0].content, &a_bytes);
        const char *b = (const char *)request_command_in(entries[1].content, &b_bytes);
        from = common_bytes(a, a_bytes, b, b_bytes);
        same_command = a_bytes == b_bytes && memcmp(a, b, a_bytes) == 0;
    }
    for (int i = 0; i < 2; i++)
        put_value(h, &entries[i], from, same_command, &out[i]);
}

void entry_words_request(const trace_event *e, sim_text *out)
{
    const char *name = trace_or_empty(e->as->request.name);
    if (*name) {
        sim_text_put(out, "request '");
        put_escaped(name, strlen(name), SIZE_MAX, out);
        sim_text_char(out, '\'');
    } else {
        sim_text_format(out, "request %" PRIu64, e->as->request.id);
    }
}

static void put_id(sim_entry_id id, sim_text *out)
{
    sim_text_u64(out, id.index);
    if (id.term)
        sim_text_format(out, "@%" PRIu64, id.term);
}

void entry_words_entry(const entry_history *h, const history_entry *entry, sim_text *out)
{
    const trace_event *response = history_acknowledgment(h, entry);
    const bool is_unknown =
        !entry->content || (entry_words_is_write(entry) && !has_command(h, entry));
    if (is_unknown || entry->content->kind == SIM_ENTRY_NOOP) {
        sim_text_format(out, "the %s%s ", response ? "acknowledged " : "",
                        is_unknown ? "entry" : "no-op");
        put_id(entry->id, out);
        sim_text_put(out, is_unknown ? " (its command is unknown)" : "");
        return;
    }
    if (entry_words_is_write(entry))
        sim_text_put(out, response ? "the acknowledged write " : "the write ");
    if (entry->content->kind == SIM_ENTRY_CONFIG)
        put_membership(h, entry, "the", out);
    else
        put_value(h, entry, 0, false, out);
    sim_text_put(out, " (");
    put_id(entry->id, out);
    if (response) {
        sim_text_put(out, ", ");
        entry_words_request(response, out);
    }
    sim_text_char(out, ')');
}
