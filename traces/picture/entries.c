/* entries.c - see entries.h. */
#include "traces/picture/entries.h"

enum { SEARCH_DEPTH = 1000 }; /* entries from the end of a log in which evidence is sought */

const char *entry_name(excerpt *s, named_entry entry)
{
    sim_arena *a = &s->arena;
    return words_join(a, words_number(a, entry.id.index), "@", words_number(a, entry.id.term),
                      entry_variant_letter(&s->variants, entry.id, entry.kind_and_text), NULL);
}

const char *entry_ranges_words(excerpt *s, entry_ranges *r)
{
    if (r->first.kind_and_text) {
        const bool several = r->last.id.index != r->first.id.index;
        r->words = words_join(&s->arena, trace_or_empty(r->words), r->words ? ", " : "",
                              r->prefix, entry_name(s, r->first), several ? "…" : NULL,
                              several ? entry_name(s, r->last) : NULL, NULL);
    }
    r->first.kind_and_text = NULL;
    return trace_or_empty(r->words);
}

void entry_ranges_add(excerpt *s, entry_ranges *r, named_entry first, named_entry last,
                      uint64_t term)
{
    const bool is_open = r->first.kind_and_text != NULL;
    const bool overlaps = term == r->term && first.id.index <= r->last.id.index &&
                          last.id.index + 1 >= r->first.id.index;
    if (is_open && (overlaps || first.id.index == r->last.id.index + 1)) {
        r->first = first.id.index < r->first.id.index ? first : r->first;
        r->last = last.id.index > r->last.id.index ? last : r->last;
        return;
    }
    entry_ranges_words(s, r);
    r->first = first;
    r->last = last;
    r->term = term;
}

bool entry_is_evidence(const excerpt *s, uint64_t index)
{
    return index == s->focus.evidence[0] || index == s->focus.evidence[1];
}

static bool is_searched(const node_state *n, const log_link *e)
{
    return e && e->at.index > n->snapshot.index &&
           n->log->at.index - e->at.index < SEARCH_DEPTH;
}

void log_select(const excerpt *s, const node_state *n, int32_t most, shown_log *out)
{
    const uint64_t upto = n->snapshot.index;
    const bool has_evidence = s->focus.evidence[0] || s->focus.evidence[1];
    const log_link *newest = n->log;
    most = length_min(most, LOG_SHOWN_MAX);
    out->n = 0;
    out->later = false;
    for (const log_link *e = newest; has_evidence && most > 1 && is_searched(n, e);
         e = e->before) {
        if (!entry_is_evidence(s, e->at.index))
            continue;
        out->later = n->log->at.index - e->at.index >= (uint64_t)most;
        newest = out->later ? e : newest;
        break;
    }
    for (const log_link *e = newest; e && e->at.index > upto && out->n < most - out->later;
         e = e->before)
        out->at[out->n++] = (shown_entry){.link = e,
                                          .letter = entry_letter(s, e),
                                          .committed = e->at.index <= n->commit,
                                          .unwritten = e->at.index > n->written,
                                          .evidence = entry_is_evidence(s, e->at.index)};
    out->earlier =
        newest && newest->at.index > upto && (uint64_t)out->n < newest->at.index - upto;
}

static bool is_in_a_log(const excerpt *s, const node_state *columns, sim_entry_id id)
{
    for (const node_state *n = columns; n < columns + s->columns_n; n++)
        for (const log_link *e = n->log; is_searched(n, e) && e->at.index >= id.index;
             e = e->before)
            if (e->at.index == id.index && e->at.term == id.term)
                return true;
    return false;
}

const char *variants_words(excerpt *s, const node_state *columns)
{
    const char *words = NULL;
    for (size_t i = 0; i < s->variants.n; i++) {
        const entry_variant *v = &s->variants.at[i];
        if (is_in_a_log(s, columns, v->id))
            words = words_join(&s->arena, trace_or_empty(words), words ? " · " : "",
                               entry_name(s, (named_entry){v->id, v->kind_and_text}), " is ",
                               v->kind_and_text, NULL);
    }
    return words;
}

const char *entry_letter(const excerpt *s, const log_link *e)
{
    return entry_variant_letter(&s->variants, e->at, e->kind_and_text);
}

/* The entry before this one in the node's log, or NULL if that is unknown or compacted. */
static const log_link *entry_before(const node_state *n, const log_link *e)
{
    const log_link *before = e->before;
    return before && before->at.index + 1 == e->at.index && before->at.index > n->snapshot.index
               ? before
               : NULL;
}

void log_find_ranges(excerpt *s, const node_state *n, log_ranges *out)
{
    sim_arena *a = &s->arena;
    const log_link *e = n->log && n->log->at.index > n->snapshot.index ? n->log : NULL;
    uint64_t first = 0;
    for (out->n = 0; e && out->n < LOG_RANGES_MAX; out->n++) {
        const log_link *last = e;
        do {
            first = e->at.index;
            e = entry_before(n, e);
        } while (e && e->at.term == last->at.term && e->at.index != n->commit &&
                 !*entry_letter(s, e) && !*entry_letter(s, last));
        out->at[out->n].committed = last->at.index <= n->commit;
        out->at[out->n].words =
            words_join(a, words_range(a, first, last->at.index), "@",
                       words_number(a, last->at.term), entry_letter(s, last), NULL);
    }
    out->earlier = first > n->snapshot.index + 1;
}
