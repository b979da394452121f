/* match.c - which messages and events a script means: their fields as it writes them, and
 * whether they are the ones. */
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/run.h"
#include "sim/base/former_wording.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- reading ----------------------------------------------------------------------- */

bool lang_parse_type(lang_parser *p, uint32_t *out)
{
    const lang_token *t = lang_need(p, "a type of message");
    const sim_engine *e = p->s->config.engine;
    const char *names[257] = {0};
    uint32_t type;
    if (t && p->s->missing_engine) {
        *out = 1;
        return true;
    }
    for (uint32_t i = 0; i < e->type_count && i < 256; i++)
        names[i] = sim_message_word(e, i);
    const char *called = t && !lang_type_of(p, t) ? lang_message_called(t->text) : NULL;
    if (called && lang_is_in(names, e->type_count, called))
        return lang_mistake(p, t, lang_format(p->arena, "here it is '%s'", called),
                            "there is no message type %s", lang_q(p, t));
    if (!t || !lang_choose(p, t, names, &type, "the types are", "there is no message type"))
        return false;
    *out = type + 1;
    return true;
}

static bool parse_id(lang_parser *p, uint64_t *out)
{
    const lang_token *t = lang_take(p);
    if (sim_parse_u64(t->text + 1, t->len - 1, out) && *out)
        return true;
    return lang_mistake(p, t, NULL, "messages are numbered from #1");
}

static bool is_id(const lang_token *t)
{
    return t && !t->quoted && t->text[0] == '#';
}

bool lang_parse_type_and_id(lang_parser *p, lang_filter *out)
{
    const lang_token *t = lang_peek(p);
    if (t && !t->quoted && (lang_type_of(p, t) || (t->text[0] >= 'A' && t->text[0] <= 'Z')) &&
        !lang_parse_type(p, &out->type))
        return false;
    return !is_id(lang_peek(p)) || parse_id(p, &out->id);
}

/* After the first node, the name of a type is a type, even if a node has that name. */
static bool parse_nodes_before_type(lang_parser *p, lang_nodes *out)
{
    const uint32_t all = p->n;
    for (uint32_t i = p->at + 1; i < p->n; i++)
        if (lang_type_of(p, &p->tokens[i]))
            p->n = i;
    const bool valid = lang_parse_nodes(p, out);
    p->n = all;
    return valid;
}

static bool parse_filter(lang_parser *p, bool any, bool (*side)(lang_parser *, lang_nodes *),
                         lang_filter *out)
{
    *out = (lang_filter){0};
    const lang_token *first = lang_peek(p);
    if (first && !first->quoted && !is_id(first) && !lang_type_of(p, first) &&
        (lang_starts_nodes(p) || (p->at + 1 < p->n && lang_is_word(first + 1, "->")))) {
        if (!side(p, &out->from) || !lang_need_word(p, "->") || !side(p, &out->to))
            return false;
        if (out->from.fixed == out->to.fixed && out->from.words == out->to.words &&
            out->from.lets == out->to.lets && sim_count(out->to.fixed) <= 1 &&
            (!(out->to.words & ~LANG_LEADER) || lang_is_one(p, out->to)))
            return lang_mistake(p, &p->tokens[p->at - 1], NULL,
                                "a node sends nothing to itself");
    }
    if (!lang_parse_type_and_id(p, out))
        return false;
    const bool some = lang_peek(p) != first;
    if (!some && first && !lang_at_end(p))
        return lang_looks_like_node(first) || !lang_is_name(first->text, first->len)
                   ? lang_no_node(p, first)
                   : lang_mistake(p, first, lang_hint_forms(p),
                                  "%s is no node, type or number of a message",
                                  lang_q(p, first));
    return some || any || lang_need(p, "a message") != NULL;
}

bool lang_parse_filter(lang_parser *p, bool any, lang_filter *out)
{
    return parse_filter(p, any, lang_parse_node, out);
}

bool lang_parse_links_filter(lang_parser *p, bool any, lang_filter *out)
{
    return parse_filter(p, any, parse_nodes_before_type, out);
}

bool lang_parse_wide_filter(lang_parser *p, lang_filter *out)
{
    p->hints_forms = true;
    return lang_parse_links_filter(p, true, out) && lang_parse_content(p, out);
}

static bool field_is_known(lang_parser *p, const lang_token *t, uint32_t type)
{
    const sim_engine *e = p->s->config.engine;
    const char *names[34];
    uint32_t n = 0, at;
    while (n < 33 && (names[n] = sim_message_field(e, type - 1, n)))
        n++;
    names[n] = NULL;
    return lang_choose(p, t, names, &at, "its fields are", "%s has no field",
                       e->types[type - 1].name);
}

/* Lets the engine make a message with this one field, to hear whether its value is one. */
static bool value_is_valid(lang_parser *p, const lang_token *value, uint32_t type,
                           const sim_forged_field *field)
{
    const sim_engine *e = p->s->config.engine;
    sim_pool *pool = sim_pool_new(NULL);
    sim_arena scratch = {0};
    char error[256] = "";
    sim_message *m = sim_message_forge(e, pool, &scratch, p->names, 1, 2, type - 1, field, 1,
                                       error, sizeof error);
    if (m)
        sim_message_free(pool, m);
    else
        lang_mistake(p, value, NULL, "%s", *error ? error : "this is no value for the field");
    sim_arena_free(&scratch);
    sim_pool_free(pool);
    return m != NULL;
}

/* `entries 2` counts them where a message is looked for; everything else is written as
 * for inject. */
static bool is_count(const lang_parser *p, const char *name, const lang_token *value)
{
    return strcmp(p->command->name, "inject") != 0 && !strcmp(name, "entries") &&
           !value->quoted && lang_all_digits(value);
}

/* How a field's value begins if it is a bound.  The events of `hold` record it so. */
static const char *const bound_prefixes[LANG_RELATIONS] = {
    [LANG_EQUAL] = "",           [LANG_NOT_EQUAL] = "!= ", [LANG_AT_LEAST] = "at least ",
    [LANG_AT_MOST] = "at most ", [LANG_ABOVE] = "> ",      [LANG_BELOW] = "< ",
};

static bool is_number(const lang_parser *p, uint32_t type, const char *name)
{
    if (p->any_fields || !strcmp(name, "term") || !strcmp(name, "entries"))
        return true;
    for (const sim_message_value *v = p->s->config.engine->types[type - 1].values; v->name; v++)
        if (!strcmp(v->name, name))
            return v->kind == SIM_VALUE_NUMBER;
    return false;
}

/* A relation and a number, which together become the field's value. */
static bool parse_bound(lang_parser *p, uint32_t type, const lang_token *name, const char **out)
{
    uint64_t number;
    if (!strcmp(p->command->name, "inject") || !is_number(p, type, name->text))
        return lang_mistake(p, lang_peek(p), "write its exact value",
                            "%s cannot have a bound here", lang_q(p, name));
    lang_relation relation;
    p->at += lang_relation_at(p, p->at, &relation);
    if (!lang_parse_number(p, "the bound", 0, UINT64_MAX, &number))
        return false;
    *out = lang_format(p->arena, "%s%" PRIu64, bound_prefixes[relation], number);
    return true;
}

bool lang_parse_fields(lang_parser *p, uint32_t type, const sim_forged_field **out, uint32_t *n)
{
    sim_forged_field fields[32];
    uint32_t used = 0;
    while (!lang_at_end(p) && !lang_next_is_count(p)) {
        if (lang_peek(p)->quoted && p->at + 1 == p->n && !strcmp(p->command->name, "inject"))
            break; /* its reason */
        const lang_token *name = lang_take(p);
        if (!type)
            return lang_mistake(p, name,
                                "say which type first: message n1 -> n2 RequestVote term 1",
                                "%s does not belong here", lang_q(p, name));
        if (!p->any_fields && !field_is_known(p, name, type))
            return false;
        for (uint32_t i = 0; i < used; i++)
            if (!strcmp(fields[i].name, name->text))
                return lang_mistake(p, name, NULL, "the field %s stands here twice",
                                    lang_q(p, name));
        if (used == 32)
            return lang_mistake(p, name, NULL, "too many fields");
        lang_relation relation;
        if (!lang_take_if(p, "==") && lang_relation_at(p, p->at, &relation)) {
            fields[used].name = name->text;
            if (!parse_bound(p, type, name, &fields[used++].value))
                return false;
            continue;
        }
        const lang_token *value =
            lang_need(p, lang_format(p->arena, "the value of '%s'", name->text));
        if (!value)
            return false;
        fields[used] = (sim_forged_field){name->text, value->text};
        if (!p->any_fields && !is_count(p, name->text, value) &&
            !value_is_valid(p, value, type, &fields[used]))
            return false;
        used++;
    }
    sim_forged_field *kept = used ? sim_arena_take(p->arena, used * sizeof *kept) : NULL;
    if (used)
        memcpy(kept, fields, used * sizeof *kept);
    *out = kept;
    *n = used;
    return true;
}

/* ---- values as a script writes them ------------------------------------------------ */

static void put_node(const lang_run *r, sim_id id, sim_text *out)
{
    sim_text_put(out, id && id <= r->s->config.nodes ? lang_name(r, id) : "nobody");
}

void lang_put_set(const lang_run *r, sim_set set, sim_text *out)
{
    for (sim_id id = 0; (id = sim_next(set, id));) {
        put_node(r, id, out);
        if (sim_next(set, id))
            sim_text_char(out, ' ');
    }
}

static void put_point(sim_entry_id point, sim_text *out)
{
    sim_text_u64(out, point.index);
    sim_text_char(out, '@');
    sim_text_u64(out, point.term);
}

/* Whole: "2@1 add 5, 3@2", as inject takes them; else the points alone: "2@1 3@2". */
static void put_entries(const sim_field *f, bool whole, sim_text *out)
{
    for (uint32_t i = 0; i < f->n; i++) {
        const sim_entry *e = &f->entries[i];
        if (i)
            sim_text_put(out, whole ? ", " : " ");
        put_point((sim_entry_id){f->number + i, e->term}, out);
        if (whole && e->kind == SIM_ENTRY_COMMAND && e->bytes) {
            sim_text_char(out, ' ');
            sim_text_add(out, (const char *)e->data, e->bytes);
        }
    }
}

static void put_field(const lang_run *r, const sim_field *f, sim_text *out)
{
    switch (f->kind) {
    case SIM_FIELD_NUMBER:
        sim_text_u64(out, f->number);
        break;
    case SIM_FIELD_NODE:
        put_node(r, (sim_id)f->number, out);
        break;
    case SIM_FIELD_POINT:
        put_point(f->point, out);
        break;
    case SIM_FIELD_YESNO:
        sim_text_put(out, f->number ? "yes" : "no");
        break;
    case SIM_FIELD_TEXT:
        sim_text_add(out, f->text, f->len);
        break;
    case SIM_FIELD_TEXTS:
        for (uint32_t i = 0; i < f->n; i++) {
            sim_text_put(out, i ? " " : "");
            sim_text_put(out, f->texts[i]);
        }
        break;
    case SIM_FIELD_HASHES:
        for (uint32_t i = 0; i < f->n; i++)
            sim_text_format(out, "%s%016" PRIx64, i ? " " : "", f->hashes[i]);
        break;
    case SIM_FIELD_ENTRIES:
        put_entries(f, true, out);
        break;
    }
}

void lang_field_show(const lang_run *r, const sim_field *f, sim_text *out)
{
    bool quotes = f->kind == SIM_FIELD_ENTRIES || f->kind == SIM_FIELD_TEXT ||
                  f->kind == SIM_FIELD_TEXTS || f->kind == SIM_FIELD_HASHES;
    if (quotes)
        sim_text_char(out, '"');
    put_field(r, f, out);
    if (quotes)
        sim_text_char(out, '"');
}

/* ---- all fields of a script against all of an event -------------------------------- */

static bool is(const sim_text *text, const char *value)
{
    return !strcmp(text->at ? text->at : "", value);
}

static bool number_matches(uint64_t actual, const char *value)
{
    lang_relation relation = LANG_RELATIONS - 1;
    while (!sim_starts_with(value, bound_prefixes[relation]))
        relation--;
    value += strlen(bound_prefixes[relation]);
    uint64_t number;
    return sim_parse_u64(value, strlen(value), &number) &&
           lang_relation_holds(relation, actual, number);
}

static bool entries_match(const sim_field *f, const char *value, sim_text *scratch)
{
    if (number_matches(f->n, value))
        return true;
    for (int whole = 0; whole < 2; whole++) {
        sim_text_clear(scratch);
        put_entries(f, whole, scratch);
        if (is(scratch, value))
            return true;
    }
    return false;
}

static bool field_matches(lang_run *r, const sim_field *f, const char *value)
{
    if (f->kind == SIM_FIELD_NUMBER)
        return number_matches(f->number, value);
    if (f->kind == SIM_FIELD_ENTRIES)
        return entries_match(f, value, &r->scratch);
    sim_text_clear(&r->scratch);
    put_field(r, f, &r->scratch);
    if (r->scratch.len && strcmp(f->name, "ignored") == 0)
        return sim_wording_is_equal(r->scratch.at, value);
    return is(&r->scratch, value);
}

typedef struct matcher {
    lang_run *r;
    const sim_forged_field *fields;
    uint32_t n;
    uint64_t found, wrong; /* bits, by place among fields */
} matcher;

static void match_field(void *self, const sim_field *f)
{
    matcher *m = self;
    for (uint32_t i = 0; i < m->n; i++) {
        uint64_t bit = UINT64_C(1) << i;
        if ((m->found & bit) || strcmp(f->name, m->fields[i].name) != 0)
            continue;
        m->found |= bit;
        if (!field_matches(m->r, f, m->fields[i].value))
            m->wrong |= bit;
    }
}

static bool all_matched(const matcher *m)
{
    return !m->wrong && m->found == (UINT64_C(1) << m->n) - 1;
}

static void match_message(matcher *m, const sim_message *message)
{
    match_field(
        m, &(sim_field){.name = "term", .kind = SIM_FIELD_NUMBER, .number = message->term});
    m->r->source->message_fields(m->r->self, message, match_field, m);
}

static bool message_matches(lang_run *r, const sim_forged_field *fields, uint32_t n,
                            const sim_message *message)
{
    matcher m = {.r = r, .fields = fields, .n = n};
    if (n)
        match_message(&m, message);
    return all_matched(&m);
}

static bool content_matches(void *run, const sim_content *content, const sim_message *m)
{
    return message_matches(run, content->fields, content->fields_n, m);
}

static int by_name(const void *a, const void *b)
{
    return strcmp(((const sim_forged_field *)a)->name, ((const sim_forged_field *)b)->name);
}

bool lang_parse_content(lang_parser *p, lang_filter *filter)
{
    if (!filter->type || lang_at_end(p) || lang_next_is_count(p))
        return true;
    sim_content *content = sim_arena_take(p->arena, sizeof *content);
    if (!lang_parse_fields(p, filter->type, &content->fields, &content->fields_n))
        return false;
    sim_forged_field sorted[32]; /* so that a `release` may have them in another order */
    memcpy(sorted, content->fields, content->fields_n * sizeof *sorted);
    qsort(sorted, content->fields_n, sizeof *sorted, by_name);
    content->text = p->s->config.engine->types[filter->type - 1].name;
    for (uint32_t i = 0; i < content->fields_n; i++)
        content->text =
            lang_format(p->arena, "%s %s %s", content->text, sorted[i].name, sorted[i].value);
    content->matches = content_matches;
    filter->content = content;
    return true;
}

static bool end_matches(const lang_run *r, lang_nodes nodes, lang_nodes other_end, sim_id id)
{
    sim_set set = 0, named = 0;
    if (!nodes.fixed && !nodes.words)
        return true;
    if (nodes.words & LANG_OTHERS)
        lang_resolve(r, other_end, 0, &named, NULL);
    return lang_resolve(r, nodes, named, &set, NULL) && sim_has(set, id);
}

/* Only an engine that runs has aliases, so the message's type is one of its table then. */
static bool type_matches(const lang_run *r, uint32_t type, const sim_message *m)
{
    const sim_engine *e = r->s->config.engine;
    return sim_message_alias(e, type)
               ? m->type == type
               : !strcmp(e->types[type].name, r->source->message_type(r->self, m));
}

static bool head_matches(const lang_run *r, const lang_filter *f, uint64_t id,
                         const sim_message *m)
{
    return (!f->id || f->id == id) && end_matches(r, f->from, f->to, m->from) &&
           end_matches(r, f->to, f->from, m->to) &&
           (!f->type || type_matches(r, f->type - 1, m));
}

bool lang_in_flight_matches(lang_run *r, const lang_match *m, const sim_queued_message *f)
{
    return head_matches(r, &m->message, f->id, f->message) &&
           message_matches(r, m->fields, m->fields_n, f->message);
}

/* The message's type, or its alias if the script asks for that. */
static const char *type_to_match(const matcher *m, const sim_message *message)
{
    const char *alias = sim_message_alias(m->r->s->config.engine, message->type);
    for (uint32_t i = 0; alias && i < m->n; i++)
        if (!strcmp(m->fields[i].name, "type") && !strcmp(m->fields[i].value, alias))
            return alias;
    return m->r->source->message_type(m->r->self, message);
}

/* Only the source can read a message, so the event is described with the bare head. */
static void match_message_event(matcher *m, sim_event event)
{
    static const sim_message_value no_values[] = {{0}};
    const sim_message *message = event.as.message.message;
    const sim_message head = {.from = message->from, .to = message->to, .term = message->term};
    const sim_message_type type = {type_to_match(m, message), no_values, sizeof head};
    event.as.message.message = &head;
    sim_event_describe(&(sim_engine){.types = &type, .type_count = 1}, &event, match_field, m);
    match_message(m, message);
}

bool lang_event_matches(lang_run *r, const lang_match *m, const sim_event *n)
{
    if (n->kind != m->kind || (m->node && n->node != m->node))
        return false;
    bool message = sim_event_is_message(n->kind);
    if (m->genuine && n->as.message.forged)
        return false;
    if (message && !head_matches(r, &m->message, n->as.message.id, n->as.message.message))
        return false;
    if (!m->fields_n)
        return true;
    matcher all = {.r = r, .fields = m->fields, .n = m->fields_n};
    if (message)
        match_message_event(&all, *n);
    else
        sim_event_describe(r->s->config.engine, n, match_field, &all);
    return all_matched(&all);
}
