/* entries.c - what went to the library and is found again when it comes back.
 *
 * A command goes as a text that begins with a number of its own, "17 add 1", and the library
 * keeps it as it is: so it is found again when it comes into a log, also among equal commands.
 * Of a snapshot the library has a text only. */
#include "sim/base/hash.h"
#include "sim/engines/outside/inner.h"
#include "sim/membership.h"
#include "sim/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- commands ---------------------------------------------------------------------------- */

static void set_entry(outside_entry *e, uint8_t kind, const void *bytes, size_t n)
{
    if (n)
        memcpy(e->bytes, bytes, n);
    e->entry = (sim_entry){.kind = kind,
                           .data = e->bytes,
                           .bytes = (uint32_t)n,
                           .checksum = sim_entry_checksum(kind, e->bytes, (uint32_t)n)};
}

const outside_entry *outside_propose(outside_cluster *c, const sim_entry *e, uint64_t ticket,
                                     sim_id asked)
{
    outside_entry *made = sim_pool_alloc(c->pool, sizeof *made + e->bytes + 1);
    size_t bad;
    set_entry(made, e->kind, e->data, e->bytes);
    made->number = ++c->proposed;
    made->ticket = ticket;
    made->asked = asked;
    c->proposals = sim_pool_grow(c->pool, c->proposals, &c->proposals_capacity,
                                 c->proposals_n + 1, sizeof *c->proposals);
    c->proposals[c->proposals_n++] = made;
    char number[sizeof made->prefix];
    const size_t len = (size_t)snprintf(number, sizeof number, "%" PRIu64 " ", made->number);
    made->data = memcpy(made->prefix + sizeof number - len, number, len);
    made->data_n = e->bytes && sim_text_utf8((const char *)made->bytes, e->bytes, &bad)
                       ? len + e->bytes
                       : len - 1;
    return made;
}

void outside_refused(outside_cluster *c)
{
    c->proposals[c->proposals_n - 1]->asked = 0;
}

/* One that was asked for, and never came into a log of the node asked, may still be on its way
 * to the leader. */
static uint64_t forget_commands(outside_cluster *c, uint64_t first, uint64_t last)
{
    uint64_t up_to = 0;
    size_t left = 0;
    for (size_t i = 0; i < c->proposals_n; i++) {
        outside_entry *e = c->proposals[i];
        const uint64_t request = sim_ticket_request(e->ticket);
        if (e->asked || request < first || request > last) {
            c->proposals[left++] = e;
            continue;
        }
        if (e->at.index > up_to)
            up_to = e->at.index;
        sim_pool_give(c->pool, e, sizeof *e + e->entry.bytes + 1);
    }
    c->proposals_n = left;
    return up_to;
}

static outside_entry *command_of(const outside_cluster *c, uint64_t number)
{
    size_t low = 0, high = c->proposals_n;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (c->proposals[middle]->number < number)
            low = middle + 1;
        else
            high = middle;
    }
    return low < c->proposals_n && c->proposals[low]->number == number ? c->proposals[low]
                                                                       : NULL;
}

const outside_entry *outside_proposal_of(const outside_cluster *c, const char *data, size_t len,
                                         bool *is_forgotten)
{
    uint64_t number;
    const bool has_number = sim_parse_u64(data, strspn(data, "0123456789"), &number) &&
                            number && number <= c->proposed;
    const outside_entry *e = has_number ? command_of(c, number) : NULL;
    *is_forgotten = has_number && !e;
    return e && len == e->data_n && memcmp(data, e->data, len) == 0 ? e : NULL;
}

/* Data of the library for a sentence, in which a NUL would end it. */
SIM_COLD static const char *shown(outside_node *n, const char *data, size_t len)
{
    char *text = (char *)sim_arena_text(&n->step, data, len);
    for (size_t i = 0; i < len; i++)
        text[i] = text[i] ? text[i] : '?';
    return text;
}

static outside_entry *find_command(outside_node *n, const char *data, size_t len,
                                   sim_entry_id at)
{
    const outside_cluster *c = n->cluster;
    const char *name = c->names[n->config.id];
    const size_t digits = strspn(data, "0123456789");
    uint64_t number;
    /* A library may damage a command.  But an entry without data is no command at all, and the
     * library's own envelope around a new command is for the adapter to remove. */
    const bool has_envelope =
        sim_json_same(n->call, "propose") && len > c->proposals[c->proposals_n - 1]->data_n;
    const outside_contradiction kind =
        !len || has_envelope ? CONTRADICTS_COMMAND : CONTRADICTS_NOTHING;
    if (!sim_parse_u64(data, digits, &number) || !number || number > c->proposed) {
        outside_child_contradict(n->child, kind,
                                 "gives %s the entry '%s', which nobody has proposed", name,
                                 shown(n, data, len));
        return NULL;
    }
    outside_entry *e = command_of(c, number);
    if (!e) {
        outside_child_blame(n->child,
                            "gives %s the entry '%s', which was refused, or is gone from all "
                            "logs since they were compacted",
                            name, data);
        return NULL;
    }
    if (len != e->data_n || memcmp(data, e->data, len) != 0) {
        outside_child_contradict(n->child, kind,
                                 "gives %s the entry '%s', where '%.*s' was proposed", name,
                                 shown(n, data, len), (int)e->data_n, e->data);
        return NULL;
    }
    if (!e->at.index)
        e->at = at;
    return e;
}

/* ---- changes of members --------------------------------------------------------------------
 */

/* People read who is a member then, if the library knows that, or else what the library has. */
static outside_entry *new_change(outside_node *n, const char *data, size_t len,
                                 const sim_json *members)
{
    outside_cluster *c = n->cluster;
    sim_text text = {0};
    sim_membership m = {0};
    if (members->kind) {
        m = outside_members(n->child, members, c->names);
        sim_membership_put(&m, c->names, &text);
    } else {
        sim_text_add(&text, data, len);
    }
    outside_entry *e = sim_arena_take(c->arena, sizeof *e + text.len + 1);
    set_entry(e, SIM_ENTRY_CONFIG, text.at, text.len);
    sim_text_free(&text);
    e->has_members = members->kind != SIM_JSON_NULL;
    e->members = m;
    e->data = sim_arena_text(c->arena, data, len);
    e->data_n = len;
    return e;
}

/* Two leaders of one term, or one that resumes, can put different changes at one place. */
static bool is_rival_change(outside_node *n, const outside_entry *e, const sim_json *members)
{
    const sim_engine *engine = n->config.engine;
    if (!(engine->leaders_ordered_by_node || engine->leader_resumes) || !e->has_members ||
        !members->kind)
        return false;
    const sim_membership given = outside_members(n->child, members, n->cluster->names);
    return !sim_membership_equal(&given, &e->members);
}

/* What its first place was given holds for all logs: a later node may know less, or more. */
static outside_entry *find_change(outside_node *n, const char *data, size_t len,
                                  const sim_json *members, sim_entry_id at)
{
    outside_entry **first = &n->cluster->changes[at.index % OUTSIDE_BUCKETS];
    for (outside_entry *e = *first; e; e = e->next)
        if (e->at.index == at.index && e->at.term == at.term && e->data_n == len &&
            memcmp(e->data, data, len) == 0 && !is_rival_change(n, e, members))
            return e;
    outside_entry *e = new_change(n, data, len, members);
    e->at = at;
    e->next = *first;
    return *first = e;
}

/* ---- both ----------------------------------------------------------------------------------
 */

static const char *const kinds[] = {"command", "noop", "config", NULL};

static bool find_entry(outside_node *n, const sim_json *e, uint64_t index, sim_entry *out)
{
    size_t len;
    const char *kind = outside_text(n->child, e, "kind", NULL);
    const char *data = outside_text(n->child, e, "data", &len);
    const sim_entry_id at = {index, outside_number(n->child, e, "term")};
    const size_t k = *kind ? outside_word(kind, kinds) : 0;
    const outside_entry *found = NULL;
    if (k == 0)
        found = find_command(n, data, len, at);
    else if (k == 2)
        found = find_change(n, data, len, sim_json_get(e, "members"), at);
    else if (k == 1)
        *out = (sim_entry){.kind = SIM_ENTRY_NOOP,
                           .checksum = sim_entry_checksum(SIM_ENTRY_NOOP, NULL, 0)};
    else
        outside_child_contradict(n->child, CONTRADICTS_FORMAT,
                                 "gives an entry of the kind '%s': known are command, noop "
                                 "and config",
                                 kind);
    if (found)
        *out = found->entry;
    out->term = at.term;
    return found || k == 1;
}

const sim_entry *outside_find_entries(outside_node *n, const sim_json *list, uint64_t index,
                                      uint32_t *count)
{
    *count = 0;
    if (!list->first)
        return NULL;
    sim_entry *out = sim_arena_take(&n->step, list->n * sizeof *out);
    const sim_json *e = list->first;
    for (; e && find_entry(n, e, index + *count, &out[*count]); e = e->next)
        ++*count;
    return out;
}

void outside_put_entries(outside_cluster *c, const sim_entry *entries, const sim_extra *extras,
                         uint64_t count)
{
    sim_text *to = &c->line;
    sim_text_char(to, '[');
    for (uint64_t i = 0; i < count; i++) {
        const sim_entry *e = &entries[i];
        outside_put_number(to, i ? ",{\"term\":" : "{\"term\":", e->term);
        if (extras)
            outside_put_extra(to, extras[i]);
        if (e->kind == SIM_ENTRY_NOOP && !e->data) { /* the library's own */
            sim_text_put(to, ",\"kind\":\"noop\"}");
            continue;
        }
        const outside_entry *known = outside_entry_of(e);
        sim_text_put(to, e->kind == SIM_ENTRY_CONFIG ? ",\"kind\":\"config\",\"data\":"
                                                     : ",\"data\":");
        outside_put_text(to, known->data, known->data_n);
        if (known->has_members)
            outside_put_members(to, ",\"members\":", &known->members, c->names);
        sim_text_char(to, '}');
    }
    sim_text_char(to, ']');
}

/* ---- snapshots -----------------------------------------------------------------------------
 */

static const char snapshot_word[] = "snapshot ";

static outside_snapshot **place_of(outside_cluster *c, uint64_t hash)
{
    outside_snapshot **s = &c->snapshots[hash % OUTSIDE_BUCKETS];
    while (*s && (*s)->hash != hash)
        s = &(*s)->next;
    return s;
}

outside_snapshot *outside_put_snapshot(outside_cluster *c, uint64_t index, const uint8_t *bytes,
                                       uint64_t n)
{
    const uint64_t hash = sim_hash_bytes(n, bytes, (size_t)n);
    outside_snapshot **place = place_of(c, hash), *s = *place;
    if (!s) {
        s = *place = sim_pool_alloc(c->pool, sizeof *s + (size_t)n);
        s->hash = hash;
        s->n = n;
        if (n)
            memcpy(s->bytes, bytes, (size_t)n);
    }
    if (s->index < index)
        s->index = index;
    sim_text_char(&c->line, '"');
    sim_text_put(&c->line, snapshot_word);
    sim_text_hex16(&c->line, hash);
    sim_text_char(&c->line, '"');
    return s;
}

outside_snapshot *outside_find_snapshot(outside_node *n, const sim_json *action)
{
    size_t len;
    const char *data = outside_text(n->child, action, "data", &len);
    const size_t skip = sizeof snapshot_word - 1;
    outside_snapshot *s =
        *place_of(n->cluster, len > skip ? strtoull(data + skip, NULL, 16) : 0);
    /* A library may have an empty snapshot where it has failed to keep the one that it got.
     * At a start it has got none. */
    const bool may_be_true = len <= strlen("\"\"") && !sim_json_same(n->call, "start");
    if (!s)
        outside_child_contradict(n->child,
                                 may_be_true ? CONTRADICTS_NOTHING : CONTRADICTS_SNAPSHOT,
                                 "installs the snapshot '%s', which nobody has taken", data);
    return s;
}

const outside_snapshot *outside_snapshot_of(outside_cluster *c, const char *data, size_t len)
{
    enum { DIGITS = 16 };
    const size_t skip = sizeof snapshot_word - 1;
    if (len != skip + DIGITS || memcmp(data, snapshot_word, skip) != 0 ||
        strspn(data + skip, "0123456789abcdef") != DIGITS)
        return NULL;
    return *place_of(c, strtoull(data + skip, NULL, 16));
}

void outside_stand_on(outside_node *n, outside_snapshot *s)
{
    if (n->stands_on)
        n->stands_on->users--;
    if (s)
        s->users++;
    n->stands_on = s;
}

/* ---- forgetting ----------------------------------------------------------------------------
 */

/* The logs of all who have sent something that is still on its way began behind these commands,
 * and so did their snapshots. */
void outside_forget(void *shared, uint64_t first, uint64_t last)
{
    outside_cluster *c = shared;
    const uint64_t up_to = forget_commands(c, first, last);
    for (size_t i = 0; i < OUTSIDE_BUCKETS; i++)
        for (outside_snapshot **at = &c->snapshots[i], *s; (s = *at);) {
            if (s->users || s->index >= up_to) {
                at = &s->next;
                continue;
            }
            *at = s->next;
            sim_pool_give(c->pool, s, sizeof *s + (size_t)s->n);
        }
}
