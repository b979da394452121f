/* completion.c - which words may stand at a place, derived from the forms in the tables.
 *
 * The words before the cursor are matched against each form of their command.  After
 * `link n1 -> n2`, the form `link A -> B loss PERCENT` has used all of them, and asks for
 * `loss`. So `loss` is offered.  A term is one word of a form: a keyword, a symbol, or a
 * placeholder such as `PERCENT` or `"text"`.
 *
 * The match function for a part of a form takes the readings before that part, and returns
 * those after it.  On the way, it offers what that part wants at the cursor. */
#include "scenarios/lang/arguments.h"
#include "scenarios/lang/outline.h"

#include <stdio.h>
#include <string.h>

static void name_clients(const scenario *s, scenario_name_fn *fn, void *self)
{
    for (size_t i = 0; i < s->steps_n; i++) {
        const char *client = s->steps[i].args->client;
        if (!client)
            continue;
        size_t first = 0;
        while (!sim_equals(s->steps[first].args->client, client))
            first++;
        if (first == i)
            fn(self, "client", client);
    }
}

void scenario_own_names(const scenario *s, scenario_name_fn *fn, void *self)
{
    for (uint32_t i = 0; i < s->config.nodes; i++)
        fn(self, "node", s->config.names[i]);
    for (uint32_t i = 0; i < s->config.sites.n; i++)
        fn(self, "node", s->config.sites.at[i].name);
    for (uint32_t i = 0; i < s->lets_n; i++)
        if (!s->lets[i].site)
            fn(self, "node", s->lets[i].name);
    for (size_t i = 0; i < s->names_n; i++)
        fn(self, "request", s->names[i]);
    for (const lang_backup *backup = s->backups; backup; backup = backup->next)
        fn(self, "backup", backup->name);
    for (const lang_load *load = s->loads; load; load = load->next)
        fn(self, "load", load->name);
    name_clients(s, fn, self);
    for (const lang_lines *file = s->lines; file < s->lines + s->files_n; file++)
        for (size_t i = 0; i < file->n; i++)
            if (lang_is_word(&file->at[i].tokens[0], "define") && file->at[i].n > 1)
                fn(self, "definition", file->at[i].tokens[1].text);
}

void scenario_keywords(const char *forms, scenario_name_fn *fn, void *self)
{
    sim_text word = {0};
    bool quoted = false;
    for (const char *at = forms; *at; at++) {
        const size_t len = strspn(at + 1, "abcdefghijklmnopqrstuvwxyz_");
        quoted ^= *at == '"';
        if (quoted || len < 2 || !strchr(" [|", *at))
            continue;
        sim_text_clear(&word);
        sim_text_add(&word, at + 1, len);
        fn(self, "keyword", word.at);
    }
    sim_text_free(&word);
}

/* ---- matching the typed words against forms ---------------------------------------------- */

/* Forms are ambiguous, so all readings advance together.  Bit i: a reading has used i words.
 * Whatever a reading asks for after the last typed word is a candidate. */
typedef uint64_t readings;
enum { WORDS_MAX = 62, TERM_BYTES = 48 };

typedef struct matcher {
    const scenario_completer *completer;
    const scenario_word *words;
    uint32_t n;
    const char *command;  /* its name, or "" */
    const char *topic;    /* of the help for a keyword: the command, or a condition or option */
    bool is_in_condition; /* the form at hand is that of a condition */
    char keyword[TERM_BYTES]; /* the last one of the form so far; it tells what NAME means */
    bool any_name;            /* unknown names count as nodes and requests */
    bool reached;             /* a reading has used all words */
    bool takes_value;         /* a placeholder stands at the cursor */
} matcher;

/* What the help of these commands says in its text, and not in its forms. */
static const char more_forms[] =
    "link A -> B loss PERCENT latency RANGE\n"
    "link A -> B latency RANGE loss PERCENT\n"
    "restart NODES [wiped] with [OPTION VALUE]…\n"
    "restart NODES [from NAME] [forcing config NODES] "
    "[accepting loss] with [OPTION VALUE]…\n"
    "restart NODES wiped [as spare] [accepting loss] with [OPTION VALUE]…";
static const char sent_on_any_link[] = "sent [TYPE] [FIELD VALUE]… [[at least|most] N times]";
static const char ellipsis[] = "…";

/* Returns whether one of the readings has used all words, and notes that in m->reached. */
static bool reach_cursor(matcher *m, readings from)
{
    const bool is_there = (from >> m->n) & 1;
    m->reached |= is_there;
    return is_there;
}

static void offer(const matcher *m, const char *kind, const char *keyword, const char *topic)
{
    m->completer->offer(m->completer->self, &(scenario_candidate){kind, keyword, topic});
}

typedef bool word_test(const matcher *m, const scenario_word *word, const char *wanted);

static readings take_word(matcher *m, readings from, word_test *fits, const char *wanted)
{
    readings to = 0;
    for (uint32_t i = 0; i < m->n; i++)
        if ((from >> i) & 1 && fits(m, &m->words[i], wanted))
            to |= UINT64_C(2) << i;
    return to;
}

static bool is_keyword(const matcher *m, const scenario_word *word, const char *wanted)
{
    (void)m;
    const bool both_ways = strcmp(wanted, "->") == 0 && strcmp(word->text, "<->") == 0;
    return !word->quoted && (both_ways || strcmp(word->text, wanted) == 0);
}

static bool is_comparison(const matcher *m, const scenario_word *word, const char *wanted)
{
    (void)m;
    (void)wanted;
    lang_relation relation;
    return !word->quoted && lang_relation_of_sign(word->text, strlen(word->text), &relation);
}

/* Any other name after `with` is a variable. */
static bool is_setting(const char *name)
{
    const sim_option_info *o = sim_option_table;
    while (o->name && strcmp(o->name, name) != 0)
        o++;
    return o->name || lang_has_word("cluster seed app", name);
}

static bool is_of_kind(const matcher *m, const scenario_word *word, const char *kind)
{
    const char *text = word->text;
    const bool is_node = strcmp(kind, "node") == 0;
    if (!*kind || strchr(text, '$'))
        return true;
    if (strcmp(kind, "number") == 0)
        return !word->quoted && strchr("0123456789+-#", *text) && !strchr(text, '>');
    if (strcmp(kind, "variable") == 0)
        return !is_setting(text);
    if (strcmp(kind, "text") == 0)
        return word->quoted;
    if (strcmp(kind, "message") == 0)
        return !word->quoted && *text >= 'A' && *text <= 'Z';
    if (!is_node && strcmp(kind, "request") != 0)
        return true;
    if (is_node && lang_has_word("all leader followers others", text))
        return true;
    if (m->any_name)
        return lang_is_name(text, strlen(text)) && !lang_is_reserved(text, is_node);
    return m->completer->is_own(m->completer->self, kind, text);
}

/* The kind of word that a placeholder stands for; "" if any word fits. */
static const char *kind_of(const char *placeholder, const char *keyword)
{
    static const struct {
        const char *placeholder, *after, *kind;
    } rows[] = {
        {"NODE", NULL, "node"},       {"NODES", NULL, "node"},
        {"A", NULL, "node"},          {"B", NULL, "node"},
        {"TYPE", NULL, "message"},    {"KIND", NULL, "event"},
        {"WHY", NULL, "refusal"},     {"OPTION", NULL, "option"},
        {"FEATURE", NULL, "feature"}, {"NAME", "", "request"},
        {"NAME", "retry", "request"}, {"NAME", "has", "request"},
        {"NAME", "option", "option"}, {"NAME", "bug", "bug"},
        {"NAME", "app", "app"},       {"NAME", "engine", "engine"},
        {"N", NULL, "number"},        {"N@T", NULL, "number"},
        {"#ID", NULL, "number"},      {"DURATION", NULL, "number"},
        {"RANGE", NULL, "number"},    {"PERCENT", NULL, "number"},
        {"NAME", "from", "backup"},   {"NAME", "load", "load"},
        {"NAME", "of", "load"},       {"VARIABLE", NULL, "variable"},
        {"CLIENT", "->", "client"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
        if (strcmp(placeholder, rows[i].placeholder) == 0 &&
            (!rows[i].after || strcmp(keyword, rows[i].after) == 0))
            return rows[i].kind;
    return *placeholder == '"' ? "text" : "";
}

static const char *topic_of_keyword(const matcher *m, const char *word)
{
    if (strcmp(m->command, "app") == 0) /* each application has its own help */
        return word;
    return lang_has_word("all no", word) ? m->command : m->topic; /* several rows have these */
}

/* term: one keyword or symbol, or several keywords with bars between them. */
static readings match_keywords(matcher *m, const char *term, readings from)
{
    readings to = 0;
    while (*term) {
        const size_t len = 1 + strcspn(term + 1, "|");
        const char *word = m->keyword;
        (void)snprintf(m->keyword, sizeof m->keyword, "%.*s", (int)len, term);
        if (reach_cursor(m, from) && *word >= 'a' && *word <= 'z')
            offer(m, "keyword", word, topic_of_keyword(m, word));
        to |= take_word(m, from, is_keyword, word);
        term += len + (term[len] == '|');
    }
    return to;
}

/* Offers values such as `on` after an option that has them, or anywhere in its `with` line. */
static void offer_switch_values(matcher *m, readings from)
{
    for (const sim_option_info *o = sim_option_table; o->name; o++) {
        if (!strchr(o->kind, '|'))
            continue;
        for (uint32_t i = 0; i < m->n; i++) {
            const bool is_last = i + 1 == m->n;
            if (strcmp(m->words[i].text, o->name) == 0 &&
                (is_last || strcmp(m->command, "with") == 0)) {
                m->topic = o->name;
                match_keywords(m, o->kind, from);
                m->topic = m->command;
            }
        }
    }
}

static void offer_own_names(const matcher *m)
{
    offer(m, "node", NULL, NULL);
    offer(m, "request", NULL, NULL);
    offer(m, "definition", NULL, NULL);
}

/* Returns whether the word is a type of message, or a kind of event after `event`. */
static bool offer_fields_of(const matcher *m, const scenario_word *word)
{
    const sim_engine *e = &sim_engine_native;
    for (uint32_t type = 0; type < e->type_count; type++) {
        if (strcmp(word->text, e->types[type].name) != 0)
            continue;
        for (uint32_t i = 0; sim_message_field(e, type, i); i++)
            offer(m, "field", sim_message_field(e, type, i), m->topic);
        return true;
    }
    for (sim_event_kind kind = 0; kind < SIM_EVENT_COUNT; kind++) {
        if (strcmp(word[-1].text, "event") != 0 ||
            strcmp(word->text, sim_event_kind_name(kind)) != 0)
            continue;
        for (const sim_event_value *v = sim_event_values(kind); v->name; v++)
            offer(m, "field", v->name, m->topic);
        return true;
    }
    return false;
}

/* Offers the fields of the nearest type of message or kind of event before the cursor. */
static void offer_fields(const matcher *m)
{
    uint32_t i = m->n - 1;
    while (i > 0 && !offer_fields_of(m, &m->words[i]))
        i--;
}

static readings match_placeholder(matcher *m, const char *term, readings from)
{
    const char *kind = kind_of(term, m->keyword);
    const bool several =
        strcmp(term, "NODES") == 0 || strcmp(term, "A") == 0 || strcmp(term, "B") == 0;
    readings to = take_word(m, from, is_of_kind, kind);
    if (several) {
        readings longer = to;
        while (longer) {
            longer = take_word(m, longer, is_of_kind, kind);
            to |= longer;
        }
    }
    if (!reach_cursor(m, several ? from | to : from))
        return to;
    m->takes_value = true;
    if (strcmp(term, "VALUE") == 0 && !m->is_in_condition)
        offer_switch_values(m, from);
    else if (strcmp(term, "FIELD") == 0)
        offer_fields(m);
    else if (strcmp(term, "WORD") == 0)
        offer_own_names(m);
    else if (*kind && !lang_has_word("number text variable", kind))
        offer(m, kind, NULL, NULL);
    /* Set-up lines are read before any node has a role. */
    if (strcmp(kind, "node") == 0 && !lang_has_word("option spare learner", m->command)) {
        offer(m, "keyword", "leader", m->command);
        if (several) {
            offer(m, "keyword", "all", m->command);
            offer(m, "keyword", "followers", m->command);
            if (strcmp(m->command, "let") != 0)
                offer(m, "keyword", "others", m->command);
        }
    }
    return to;
}

static readings match_condition(matcher *m, readings from);
static readings match_sequence(matcher *m, const char **form, readings from);

static bool is_number_field(const matcher *m, const scenario_word *word, const char *wanted)
{
    (void)wanted;
    const sim_engine *e = &sim_engine_native;
    bool found = lang_has_word("term entries", word->text);
    for (uint32_t type = 0; type < e->type_count; type++)
        for (const sim_message_value *v = e->types[type].values; v->name; v++)
            found |= v->kind == SIM_VALUE_NUMBER && strcmp(v->name, word->text) == 0;
    return found && !lang_has_word("inject event", m->topic);
}

/* A field's name, and the `at least` or `at most` that a message's number may have. */
static readings match_field(matcher *m, readings from)
{
    const char *bound = "at least|most";
    const readings to = match_placeholder(m, "FIELD", from);
    const readings after_number_field = take_word(m, from, is_number_field, "");
    return to | match_sequence(m, &bound, after_number_field) |
           take_word(m, after_number_field, is_comparison, "");
}

/* A term ends at a blank, a closing bracket, the form's end or an ellipsis.  A text includes
 * its quotes. */
static size_t length_of_term(const char *at)
{
    if (*at == '"') {
        const size_t len = 1 + strcspn(at + 1, "\"\n");
        return at[len] == '"' ? len + 1 : len;
    }
    size_t len = 1;
    while (at[len] && !strchr(" ]\n", at[len]) && !sim_starts_with(at + len, ellipsis))
        len++;
    return len;
}

/* An optional group, a quoted text or one term. */
static readings match_element(matcher *m, const char **form, readings from)
{
    const char *at = *form;
    if (*at == '[') {
        ++*form;
        readings to = match_sequence(m, form, from);
        *form += **form == ']';
        if (sim_starts_with(at, "[at least|most]"))
            to |= take_word(m, from, is_comparison, "");
        return from | to;
    }
    const size_t len = length_of_term(at);
    char term[TERM_BYTES];
    (void)snprintf(term, sizeof term, "%.*s", (int)len, at);
    *form += len;
    if (strcmp(term, "CONDITION") == 0)
        return match_condition(m, from);
    if (strcmp(term, "FIELD") == 0)
        return match_field(m, from);
    if (*term == '"' || strpbrk(term, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
        return match_placeholder(m, term, from);
    return match_keywords(m, term, from);
}

/* Up to the end of the form or of the group. */
static readings match_sequence(matcher *m, const char **form, readings from)
{
    for (*form += strspn(*form, " "); !strchr("]\n", **form); *form += strspn(*form, " ")) {
        const char *element = *form;
        from = match_element(m, form, from);
        if (strncmp(*form, ellipsis, strlen(ellipsis)) != 0)
            continue;
        *form += strlen(ellipsis);
        /* The element repeats, until that adds no reading. */
        for (readings known = 0; from != known;) {
            const char *again = element;
            known = from;
            from |= match_element(m, &again, from);
        }
    }
    return from;
}

/* The forms that begin with a term, without that term.  With "", all forms as they are. */
static readings match_forms(matcher *m, const char *forms, const char *first, readings from)
{
    const size_t len = strlen(first);
    readings to = 0;
    for (const char *at = forms; from && *at; at += *at == '\n') {
        if (!len || (strncmp(at, first, len) == 0 && strchr(" \n", at[len]))) {
            at += len;
            (void)snprintf(m->keyword, sizeof m->keyword, "%s", first);
            to |= match_sequence(m, &at, from);
        }
        at += strcspn(at, "\n");
    }
    return to;
}

/* The same for the forms of all conditions. */
static readings match_rows(matcher *m, const char *first, readings from)
{
    readings to = 0;
    const scenario_command_info *row;
    for (uint32_t i = 0; from && (row = scenario_row(scenario_conditions, i, NULL)); i++) {
        m->topic = row->name;
        m->is_in_condition = true;
        to |= match_forms(m, row->forms, first, from);
        if (strcmp(row->name, "sent") == 0)
            to |= match_forms(m, sent_on_any_link, first, from);
    }
    m->topic = m->command;
    m->is_in_condition = false;
    return to;
}

/* What follows the nodes in `n1 commit >= n2 applied` and `n1 state != "5"`. */
static readings match_comparison(matcher *m, readings from)
{
    readings to = 0;
    const scenario_command_info *row, *other;
    for (uint32_t i = 0; (row = scenario_row(scenario_conditions, i, NULL)); i++) {
        const readings after_name = take_word(m, from, is_keyword, row->name);
        const readings after_sign = take_word(m, after_name, is_comparison, "");
        if (!after_sign || !(row->ops->is_number || row->ops->node_same))
            continue;
        to |= take_word(m, after_sign, is_of_kind, "number") |
              take_word(m, after_sign, is_of_kind, "text");
        const readings after_node = match_placeholder(m, "NODE", after_sign);
        for (uint32_t k = 0; (other = scenario_row(scenario_conditions, k, NULL)); k++) {
            m->topic = other->name;
            if (other == row || (row->ops->is_number && other->ops->is_number))
                to |= match_keywords(m, other->name, after_node);
        }
        m->topic = m->command;
    }
    return to;
}

/* Several conditions may follow one list of nodes: `n1 leader term 2`. */
static readings match_node_conditions(matcher *m, readings from)
{
    const readings after_one_node = take_word(m, from, is_of_kind, "node");
    readings latest =
        match_placeholder(m, "NODES", from) | match_keywords(m, "not", after_one_node);
    readings to = 0;
    while (latest) {
        latest = match_rows(m, "NODES", latest) | match_comparison(m, latest);
        to |= latest;
    }
    return to;
}

/* Conditions with `and` or `or` between them, each with an optional `not`.  `any` may stand
 * before nodes. */
static readings match_condition(matcher *m, readings from)
{
    readings to = 0;
    readings tried = 0;
    readings start = from;
    while (start) {
        tried |= start;
        start |= match_keywords(m, "not", start);
        to |= match_rows(m, "", start);
        const readings after_any = match_keywords(m, "any", start);
        to |= match_node_conditions(m, start | after_any);
        const readings after_request = take_word(m, start, is_of_kind, "request");
        to |= match_rows(m, "NAME", match_keywords(m, "not", after_request));
        if (lang_has_word("await settle", m->command))
            to |= match_placeholder(m, "TYPE", start);
        start = match_keywords(m, "and|or", to) & ~tried;
    }
    return to;
}

static void match_command(matcher *m, const scenario_command_info *command)
{
    const readings after_first = UINT64_C(1) << 1;
    readings to;
    if (command) {
        to = match_forms(m, command->forms, command->name, after_first);
        to |= match_forms(m, more_forms, command->name, after_first);
    } else { /* the call of a definition takes any words */
        to = match_forms(m, "[WORD]…", "", after_first);
    }
    reach_cursor(m, to);
}

/* The parser knows a variable only once it is used, so they are taken from the outline. */
static void offer_variables(const matcher *m, const scenario_outline *outline)
{
    for (const scenario_line *l = outline->lines; l < outline->lines + outline->lines_n; l++) {
        if (l->words_n < 3 || strcmp(l->words[0].text, "with") != 0 ||
            is_setting(l->words[1].text))
            continue;
        /* The variable of a line with every shape is offered only directly after `cut`. */
        if (strcmp(l->words[2].text, "every") == 0 &&
            (m->n > 1 || strcmp(m->command, "cut") != 0))
            continue;
        sim_text word = sim_text_formatted("$%s", l->words[1].text);
        offer(m, "keyword", word.at, "with");
        sim_text_free(&word);
    }
}

static bool is_in_comment(const scenario_line *line, uint32_t column)
{
    return line->comment < line->end &&
           column > sim_text_columns(line->start, (size_t)(line->comment - line->start)) + 1;
}

/* The word at the cursor is still being typed, unless it is a symbol such as `->`. */
static bool is_before(const scenario_word *word, uint32_t column)
{
    const uint32_t end = word->column + word->width;
    return end < column || (end == column && scenario_word_is_symbol(word));
}

bool scenario_word_is_symbol(const scenario_word *word)
{
    return !word->quoted && !word->text[strspn(word->text, "<->|")];
}

void scenario_complete(const scenario_outline *outline, uint32_t number, uint32_t column,
                       const scenario_completer *completer)
{
    const scenario_line *line = scenario_line_at(outline, number);
    matcher m = {.completer = completer};
    if (line && (line->last_number != line->number || is_in_comment(line, column)))
        return;
    while (line && m.n < line->words_n && is_before(&line->words[m.n], column))
        m.n++;
    const bool is_in_text = line && m.n < line->words_n && line->words[m.n].quoted &&
                            line->words[m.n].column < column;
    if (m.n > WORDS_MAX || is_in_text)
        return;
    if (!m.n) {
        offer(&m, "command", NULL, NULL);
        offer(&m, "definition", NULL, NULL);
        return;
    }
    const char *first = line->words[0].text;
    const scenario_command_info *command =
        completer->is_own(completer->self, "definition", first)
            ? NULL
            : lang_command_named(first, strlen(first));
    m.words = line->words;
    m.topic = m.command = command ? command->name : "";
    match_command(&m, command);
    /* A file of definitions does not know the names of the scenario that includes it. */
    m.any_name = !m.reached;
    if (m.any_name)
        match_command(&m, command);
    if (m.takes_value && strcmp(m.command, "with") != 0)
        offer_variables(&m, outline);
}
