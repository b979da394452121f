/* reports.c - reads what a program reports of its library's inside: applied entries, restored
 * snapshots, assertions, situations and match indexes.  sim/node/library_reports.c judges them.
 */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/engine_settings.h"
#include "sim/engines/outside/inner.h"

#include <string.h>

enum { DIGEST_BYTES_MAX = 128 };

static sim_library_report *add_with_digest(outside_node *n, const sim_json *action,
                                           sim_library_report_kind kind)
{
    size_t len;
    const char *digest = outside_text(n->child, action, "digest", &len);
    if (len > DIGEST_BYTES_MAX)
        outside_child_blame(n->child,
                            "reports a digest of %zu bytes: hash the state to at most %d bytes",
                            len, DIGEST_BYTES_MAX);
    sim_library_report *r = sim_outbox_report(&n->out, kind);
    r->index = outside_number(n->child, action, "index");
    r->has_digest = len > 0;
    r->digest = len ? sim_hash_bytes(0, digest, len) : 0;
    r->digest_text = len ? digest : NULL;
    return r;
}

void outside_read_applied(outside_node *n, const sim_json *action)
{
    if (n->config.engine->cannot & SIM_CAN_APPLIED)
        return;
    size_t len;
    const char *data = outside_text(n->child, action, "data", &len);
    sim_library_report *r = add_with_digest(n, action, SIM_LIBRARY_APPLIED);
    r->term = outside_number(n->child, action, "term");
    if (!len)
        return;
    bool is_forgotten;
    const outside_entry *proposed = outside_proposal_of(n->cluster, data, len, &is_forgotten);
    r->command_text = data;
    if (proposed) { /* which may be the substitute no-op */
        r->data = proposed->entry.kind == SIM_ENTRY_NOOP ? SIM_DATA_OTHER : SIM_DATA_CLIENTS;
        r->checksum = proposed->entry.checksum;
        r->origin = proposed->at;
    } else {
        r->data = is_forgotten ? SIM_DATA_FORGOTTEN : SIM_DATA_OTHER;
        r->checksum = sim_entry_checksum(SIM_ENTRY_COMMAND, data, (uint32_t)len);
    }
}

void outside_read_restored(outside_node *n, const sim_json *action)
{
    if (n->config.engine->cannot & SIM_CAN_APPLIED)
        return;
    size_t len;
    const char *data = outside_text(n->child, action, "data", &len);
    sim_library_report *r = add_with_digest(n, action, SIM_LIBRARY_RESTORED);
    if (!len)
        return;
    const outside_snapshot *given = outside_snapshot_of(n->cluster, data, len);
    r->data = given ? SIM_DATA_CLIENTS : SIM_DATA_OTHER;
    r->checksum = given ? sim_entry_checksum(0, given->bytes, (uint32_t)given->n)
                        : sim_entry_checksum(0, data, (uint32_t)len);
}

void outside_read_always(outside_node *n, const sim_json *action)
{
    const char *name = outside_text(n->child, action, "name", NULL);
    const char *detail = outside_text(n->child, action, "detail", NULL);
    if (outside_yes(n->child, action, "holds"))
        return;
    sim_library_report *r = sim_outbox_report(&n->out, SIM_LIBRARY_ASSERTION_FAILED);
    r->name = name;
    r->detail = detail;
}

void outside_read_sometimes(outside_node *n, const sim_json *action)
{
    sim_outbox_sometimes(&n->out, outside_text(n->child, action, "name", NULL));
}

void outside_read_match(outside_node *n, const sim_json *answer)
{
    const sim_json *all = sim_json_get(answer, "match");
    if (!all->kind || !n->config.engine->match) /* unknown fields are ignored */
        return;
    if (all->kind != SIM_JSON_OBJECT) {
        outside_child_blame(n->child, "answered with a 'match' that is no object: it is %s",
                            sim_json_kind_name(all));
        return;
    }
    memset(n->match, 0, sizeof n->match);
    for (const sim_json *one = all->first; one; one = one->next) {
        const sim_json name = {
            .kind = SIM_JSON_TEXT, .text = one->name, .n = 1, .name = "match"};
        const sim_id id = outside_name(n->child, &name, n->cluster->names);
        n->match[id] = outside_number(n->child, all, one->name);
    }
}

void outside_read_situations(outside_child *c, const sim_json *greeting, sim_engine *out)
{
    const sim_json *list = sim_json_get(greeting, "sometimes");
    if (!list->kind)
        return;
    bool are_texts = list->kind == SIM_JSON_LIST;
    for (const sim_json *i = list->first; i; i = i->next)
        are_texts &= i->kind == SIM_JSON_TEXT;
    if (!are_texts) {
        outside_child_blame(c, "greets with a 'sometimes' that is no list of strings");
        return;
    }
    const char **next = (const char **)sim_alloc((list->n + 1) * sizeof *next);
    out->sometimes = next;
    for (const sim_json *i = list->first; i; i = i->next)
        *next++ = strdup(i->text);
    sim_text mistake = {0};
    if (!sim_engine_sometimes_check(out, &mistake))
        outside_child_blame(c, "greets, but %s", mistake.at);
    sim_text_free(&mistake);
}
