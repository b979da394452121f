/* record.c - a line of JSON fills the header, an event or the footer, by the rows of its table.
 */
#include "traces/io/record.h"
#include "traces/model/message_fields.h"
#include "traces/model/site_texts.h"

#include <inttypes.h>
#include <stdio.h>
#include <strings.h>

/* No log comes near it, so counting on from an index never wraps. */
#define INDEX_MAX (UINT64_MAX / 2)

/* ---- diagnostics ---------------------------------------------------------------------- */

void trace_only_warn(trace_reader *p)
{
    if (!*p->t->warning.text || (!*p->t->warning.hint && *p->error->hint))
        p->t->warning = *p->error;
    *p->error = (trace_error){0};
}

static const char *perhaps(trace_reader *p, const char *word, const char *const *names,
                           size_t n)
{
    const char *near = sim_text_nearest(trace_quote(p, word), names, n);
    char *hint = sim_arena_take(&p->scratch, 80);
    if (near && strcmp(near, word) != 0)
        (void)snprintf(hint, 80, "perhaps '%s' is meant", near);
    return hint;
}

/* Reports the members that no row has taken. kind: NULL for a header or footer. While a field
 * is missing, a misspelled one is the better error. */
static bool report_unknown(trace_reader *p, const sim_json *object, const sim_event_value *rows,
                           const char *kind, bool is_error)
{
    if (!object->first || (!is_error && (*p->t->warning.hint || p->unknown_lines++ > 10000)))
        return !is_error;
    const char *names[40] = {"state"};
    size_t n = 1;
    for (; rows->name; rows++)
        names[n++] = rows->name;
    for (rows = trace_common_rows; kind && rows->name; rows++)
        names[n++] = rows->name;
    for (const sim_json *v = object->first; v; v = v->next) {
        const char *hint = perhaps(p, v->name, names, n), *name = trace_quote(p, v->name);
        const char *end = is_error ? "" : "; unknown fields are ignored";
        if (is_error && !*hint)
            continue;
        if (kind)
            trace_refuse(p, hint, "a '%s' has no '%s'%s", kind, name, end);
        else
            trace_refuse(p, hint, "'%s' is not known here%s", name, end);
        if (!is_error)
            trace_only_warn(p);
    }
    return !is_error;
}

static bool refuse_value(trace_reader *p, const sim_event_value *row, const sim_json *v,
                         bool of_kind)
{
    static const char *const forms[] = {
        [SIM_TYPE_NUMBER] = "an integer from 0 on",
        [SIM_TYPE_TEXT] = "a text",
        [SIM_TYPE_MESSAGE] = "a text",
        [SIM_TYPE_TEXTS] = "a list of texts",
        [SIM_TYPE_NODE] = "a node of the header, or \"\" for none",
        [SIM_TYPE_MEMBERS] =
            "members such as \"n1 n2\", \"n1 n2 | n1 n3\" or \"n1 learners n3\"",
        [SIM_TYPE_POINT] = "a point such as \"3@2\"",
        [SIM_TYPE_YESNO] = "it is yes or no, as a text",
        [SIM_TYPE_HASH] = "16 hexadecimal digits",
        [SIM_TYPE_HASHES] = "a list of 16 hexadecimal digits each",
        [SIM_TYPE_ENTRIES] =
            "a list of entries without a gap, such as \"3@2 command \\\"x\\\"\"",
        [SIM_TYPE_EVENTS] = "a list of the numbers of at most 64 earlier events"};
    const char *const *words = row->words ? row->words : row->usual;
    char hint[256], *end = stpcpy(hint, words ? "known are" : forms[row->type]);
    for (; words && *words; words++)
        end = stpcpy(stpcpy(end, " "), *words);
    if (!of_kind && row->type == SIM_TYPE_NUMBER)
        return trace_refuse(p, "", "'%s' is no integer from 0 to %" PRIu64, row->name,
                            UINT64_MAX >> (64 - 8 * row->bytes));
    if (!of_kind && !row->words && (row->type == SIM_TYPE_TEXT || row->type == SIM_TYPE_TEXTS))
        return trace_refuse(p, "", "'%s' is no %s", row->name, hint + strlen("a "));
    if (v->kind != SIM_JSON_TEXT)
        return trace_refuse(p, hint, "'%s' holds a value of the wrong type", row->name);
    if (!of_kind && row->words)
        return trace_refuse(p, hint, "'%s' cannot be '%s'", row->name, trace_quote(p, v->text));
    if (!of_kind && row->type == SIM_TYPE_NODE)
        return trace_refuse(p, hint, "there is no node '%s'", trace_quote(p, v->text));
    return trace_refuse(p, hint, "'%s' is '%s', which does not fit", row->name,
                        trace_quote(p, v->text));
}

/* ---- values --------------------------------------------------------------------------- */

/* False if the integer, enum or bool at that place is too small. */
static bool store(void *at, size_t bytes, uint64_t value)
{
    if (bytes == 8)
        memcpy(at, &value, 8);
    else if (bytes == 4)
        memcpy(at, &(uint32_t){(uint32_t)value}, 4);
    else if (bytes == 2)
        memcpy(at, &(uint16_t){(uint16_t)value}, 2);
    else
        *(uint8_t *)at = (uint8_t)value;
    return bytes == 8 || !(value >> 8 * bytes);
}

static int find_word(const char *s, const char *const *words)
{
    for (int i = 0; words[i]; i++)
        if (*words[i] == *s && strcmp(s, words[i]) == 0)
            return i;
    return -1;
}

/* Voters; in joint consensus old | new; learners after them. */
static bool is_members(const trace_header *h, const char *s)
{
    bool joint = false, learners = false;
    for (size_t len; *s; s += len, s += *s == ' ') {
        len = strcspn(s, " ");
        if (len == 1 && *s == '|' && !joint && !learners)
            joint = true;
        else if (len == 8 && strncmp(s, "learners", len) == 0 && !learners)
            learners = true;
        else if (trace_node_index(h, s, len) < 0)
            return false;
    }
    return true;
}

static bool read_hash(const char *s, uint64_t *out)
{
    if (strspn(s, "0123456789abcdef") != 16 || s[16])
        return false;
    for (*out = 0; *s; s++)
        *out = *out << 4 | (uint64_t)(*s <= '9' ? *s - '0' : *s - 'a' + 10);
    return true;
}

/* 2@1 command "add 1". Unescapes the text in place. Returns the index, or 0. */
static uint64_t read_entry(const char *text, sim_entry *out)
{
    sim_entry_id id;
    char *s = (char *)trace_parse_point(text, &id);
    if (!s || *s++ != ' ' || id.index > INDEX_MAX)
        return 0;
    const size_t len = strcspn(s, " ");
    for (const char *kind;
         kind = sim_entry_kind_name(out->kind), strncmp(kind, s, len) || kind[len];)
        if (++out->kind == SIM_ENTRY_KIND_COUNT)
            return 0;
    if (s += len, *s) {
        if (s[1] != '"')
            return 0;
        char *data = s += 2;
        for (; *s != '"'; s++) {
            const bool escaped = *s == '\\';
            if (!*s || (escaped && *++s != '"' && *s != '\\' && *s != 'n'))
                return 0;
            data[out->bytes++] = escaped && *s == 'n' ? '\n' : *s;
        }
        data[out->bytes] = '\0';
        out->data = (const uint8_t *)data;
        s++;
    }
    out->term = id.term;
    out->checksum = sim_entry_checksum(out->kind, out->data, out->bytes);
    return *s ? 0 : id.index;
}

/* NULL if it is no list of that type. */
static void *read_list(trace_reader *p, sim_value_type type, const sim_json *list)
{
    if (list->kind != SIM_JSON_LIST)
        return NULL;
    void *items = sim_arena_take(&p->scratch, list->n * sizeof(sim_entry));
    uint64_t *numbers = items, i = 0;
    bool good = true;
    for (const sim_json *v = list->first; v && good; v = v->next, i++) {
        if (type == SIM_TYPE_TEXTS) {
            ((const char **)items)[i] = v->text;
            good = v->kind == SIM_JSON_TEXT;
        } else if (type == SIM_TYPE_HASHES) {
            good = read_hash(v->text, &numbers[i]);
        } else if (type == SIM_TYPE_EVENTS) {
            good = trace_json_u64(v, &numbers[i]) && numbers[i] - 1 < p->counts.events &&
                   i < SIM_NODES_MAX;
        } else {
            const uint64_t index = read_entry(v->text, (sim_entry *)items + i);
            p->first_index = i ? p->first_index : index;
            good = index && index == p->first_index + i;
        }
    }
    return good ? items : NULL;
}

static bool read_value(trace_reader *p, const sim_event_value *row, const sim_json *v, void *at)
{
    const bool is_text = v->kind == SIM_JSON_TEXT;
    const int word = row->words ? find_word(v->text, row->words) : 0;
    uint64_t number;
    void *list;
    switch (row->type) {
    case SIM_TYPE_NUMBER:
        return trace_json_u64(v, &number) && store(at, row->bytes, number);
    case SIM_TYPE_NODE:
        *(sim_id *)at = (sim_id)(trace_node_of(p->t, v->text) + 1);
        return is_text && (*(sim_id *)at || !v->n);
    case SIM_TYPE_POINT:
        return is_text && trace_parse_point(v->text, at) == v->text + v->n;
    case SIM_TYPE_YESNO:
        return (*(bool *)at = strcmp(v->text, "yes") == 0) || strcmp(v->text, "no") == 0;
    case SIM_TYPE_WORD:
        return word >= 0 && store(at, row->bytes, (uint64_t)word);
    case SIM_TYPE_HASH:
        return read_hash(v->text, at);
    case SIM_TYPE_TEXT:
    case SIM_TYPE_MESSAGE:
    case SIM_TYPE_MEMBERS:
        *(const char **)at = v->text;
        if (is_text && row->usual && !row->when_bytes && find_word(v->text, row->usual) < 0 &&
            (*(const char **)at = sim_value_current_word(row, v->text)) == v->text) {
            refuse_value(p, row, v, true);
            trace_only_warn(p);
        }
        return is_text && word >= 0 &&
               (row->type != SIM_TYPE_MEMBERS || is_members(&p->t->header, v->text));
    case SIM_TYPE_TEXTS:
    case SIM_TYPE_HASHES:
    case SIM_TYPE_ENTRIES:
    case SIM_TYPE_EVENTS:
        break;
    }
    list = read_list(p, row->type, v);
    memcpy(at, &list, sizeof list);
    return list != NULL;
}

/* The mark of `hide` is always "yes".  Any other value belongs to the engine's message. */
static bool is_own_hidden_field(const sim_json *object, const sim_event_value *row)
{
    return sim_json_same(row->name, "hidden") &&
           !sim_json_same(sim_json_get(object, row->name)->text, "yes");
}

/* Moves the members that the rows name from the object into the struct that they describe.
 * kind: of the event, or "state"; else NULL. Unless it is NULL, *given has a bit for each row
 * that was found. */
static bool read_rows(trace_reader *p, sim_json *object, const sim_event_value *rows,
                      void *owner, const char *kind, uint32_t *given)
{
    const char *missing = NULL;
    trace_record *record = owner;
    if (given)
        *given = 0;
    for (const sim_event_value *row = rows; row->name; row++) {
        /* A message's own field may have the name of a newer optional field. */
        if (row->flags & SIM_VALUE_LOGGED && !p->t->imported)
            continue;
        if ((row->flags & (SIM_VALUE_EXTRA | SIM_VALUE_LOGGED)) == SIM_VALUE_EXTRA &&
            row->type <= SIM_TYPE_TEXT &&
            ((!kind && !p->t->foreign) || sim_json_get(object, row->name)->kind !=
                                              (row->type ? SIM_JSON_TEXT : SIM_JSON_NUMBER)))
            continue;
        if (row->type == SIM_TYPE_YESNO && kind && is_own_hidden_field(object, row))
            continue;
        const sim_json *v = object->first ? trace_take(object, row->name) : NULL;
        if (!v) {
            const bool implied = p->t->foreign && row->flags & SIM_VALUE_IMPLIED;
            if (!missing && !row->when_bytes && !implied && rows != sim_state_values)
                missing = row->name;
            continue;
        }
        char *at = (row->in_message ? (char *)&record->message : (char *)owner) + row->at;
        if (!read_value(p, row, v,
                        row->type == SIM_TYPE_MESSAGE ? (char *)&record->message.type : at))
            return refuse_value(p, row, v, kind != NULL);
        if (given) /* a header has more rows than this has bits */
            *given |= 1U << (row - rows);
        if (row->beside)
            store((char *)owner + row->beside, 4, v->n);
        if (row->when_bytes == 1 && row->when != row->at) /* a flag that says "present" */
            store((char *)owner + row->when, 1, true);
        if (row->type == SIM_TYPE_HASHES &&
            (!v->n || v->n != record->is.as.apply.to - record->is.as.apply.from + 1)) {
            trace_refuse(p, "give one hash for each entry from 'from' to 'to'",
                         "'hashes' is ignored");
            trace_only_warn(p);
            record->is.as.apply.hashes = NULL;
        }
    }
    return !missing || trace_refuse(p, "", "'%s' is missing", missing) ||
           report_unknown(p, object, rows, kind, true);
}

static bool read_object(trace_reader *p, sim_json *object, const sim_event_value *rows,
                        void *owner)
{
    return read_rows(p, object, rows, owner, NULL, NULL) &&
           report_unknown(p, object, rows, NULL, false);
}

/* ---- header and footer ------------------------------------------------------------------ */

static bool check_format(trace_reader *p, const sim_json *line)
{
    char hint[200] = "a trace starts with {\"format\":\"" TRACE_FORMAT "\"";
    const char *format = trace_quote(p, sim_json_get(line, "format")->text);
    const char *program = trace_quote(p, sim_json_get(line, "program")->text);
    if (!*format)
        return trace_refuse(p, hint, "this is no wavetank trace: it has no 'format'");
    if (strncmp(format, TRACE_FORMAT, strlen("wavetank-trace/")) != 0)
        return trace_refuse(p, hint, "this is no wavetank trace: its format is '%s'", format);
    (void)snprintf(hint, sizeof hint, "read it with the program that wrote it, wavetank %s",
                   *program ? program : "of another version");
    return strcmp(format, TRACE_FORMAT) == 0 ||
           trace_refuse(p, hint, "the format is '%s', this program reads '%s'", format,
                        TRACE_FORMAT);
}

static bool check_names(trace_reader *p, const trace_header *h)
{
    if (h->nodes_n < 1 || h->nodes_n > SIM_NODES_MAX)
        return trace_refuse(p, "", "a cluster has 1 to %d nodes, this header names %" PRIu32,
                            SIM_NODES_MAX, h->nodes_n);
    for (uint32_t i = 0; i < h->nodes_n; i++) {
        const char *name = h->nodes[i];
        if (!*name || strpbrk(name, " \"\\,|<>\t\n\r"))
            return trace_refuse(p, "", "'%s' is no name for a node", trace_quote(p, name));
        if ((uint32_t)trace_node_index(h, name, strlen(name)) != i)
            return trace_refuse(p, "", "two nodes are named '%s'", trace_quote(p, name));
    }
    for (uint32_t i = 0; i < h->logs_n; i++)
        if (trace_node_index(h, h->logs[i], strlen(h->logs[i])) < 0)
            return trace_refuse(p, "", "there is no node '%s'", trace_quote(p, h->logs[i]));
    if (h->bugs && !h->bugs_n)
        return trace_refuse(p, "", "'bugs' is left out when there are none");
    for (uint32_t i = 0; i < h->bugs_n; i++)
        if ((uint32_t)find_word(h->bugs[i], h->bugs) != i)
            return trace_refuse(p, "", "the bug '%s' is planted twice",
                                trace_quote(p, h->bugs[i]));
    return !h->members || is_members(h, h->members) ||
           trace_refuse(p, "", "'members' says '%s', which are no members",
                        trace_quote(p, h->members));
}

bool trace_record_header(trace_reader *p, sim_json *line)
{
    static const sim_json none;
    const sim_json *options = trace_take(line, "options"), *files = trace_take(line, "source");
    trace_header h = {0};
    p->t->foreign = !files;
    p->t->imported = !files && sim_json_get(line, "logs")->name;
    if (!check_format(p, line))
        return false;
    if (trace_take(line, "node"))
        return trace_refuse(p, "wavetank merge puts the recordings of all servers together",
                            "this is what one server alone has recorded");
    if (!read_object(p, line, trace_header_rows, &h) || !check_names(p, &h))
        return false;
    const char *wrong = trace_read_sites(&h, &p->scratch, &(sim_sites){0});
    if (wrong)
        return trace_refuse(
            p, "a site is 'east=e1 e2', and a latency 'e1 <-> w1 latency 30ms line 5'",
            "'%s' is no site or latency of these nodes", trace_quote(p, wrong));
    if (options ? options->kind != SIM_JSON_OBJECT : !p->t->foreign)
        return trace_refuse(p, "", "'options' is no object");
    if (files && files->kind != SIM_JSON_LIST)
        return trace_refuse(p, "", "'source' is no list");
    options = options ? options : &none;
    files = files ? files : &none;
    trace_option *option = sim_arena_take(&p->scratch, options->n * sizeof *option);
    trace_source *file = sim_arena_take(&p->scratch, files->n * sizeof *file);
    h.options = option;
    h.source = file;
    for (const sim_json *v = options->first; v; v = v->next) {
        if (v->kind != SIM_JSON_TEXT)
            return trace_refuse(p, "", "the option '%s' is no text", trace_quote(p, v->name));
        option[h.options_n++] = (trace_option){v->name, v->text};
    }
    for (const sim_json *v = files->first; v; v = v->next, file++, h.source_n++) {
        if (v->kind != SIM_JSON_OBJECT)
            return trace_refuse(p, "", "'source' holds something that is no file");
        if (!read_object(p, (sim_json *)v, trace_source_rows, file))
            return false;
        file->len = strlen(file->text);
    }
    trace_set_header(p->t, &h);
    p->is_hosted = !p->t->foreign && strcmp(trace_or_empty(h.engine), "native") != 0;
    return true;
}

bool trace_record_footer(trace_reader *p, sim_json *line)
{
    trace_footer *f = &p->t->footer;
    (void)trace_take(line, "file_checksum"); /* it is about the file, and not about the run */
    if (!read_object(p, line, trace_footer_rows, f))
        return false;
    f->result = trace_result_word(f->result);
    f->why = trace_keep(p->t, f->why, strlen(f->why));
    return true;
}

/* ---- events ------------------------------------------------------------------------- */

static void warn_if_near(trace_reader *p, const char *word, const char *meant)
{
    const char *hint = *p->t->warning.hint ? "" : perhaps(p, word, &meant, 1);
    if (*hint &&
        !trace_refuse(p, hint, "'%s' is not judged as an answer", trace_quote(p, word)))
        trace_only_warn(p);
}

/* The checkers rely on a recorded reply's answer, so no spelling of it may pass unnoticed. */
static bool read_answer(trace_reader *p, trace_envelope *m, trace_value *own)
{
    static const char *const spellings[] = {"no", "yes", "false", "true", "0", "1"};
    static const char *const replies[] = {"RequestVoteReply", "AppendEntriesReply",
                                          "InstallSnapshotReply", "PreVoteReply"};
    trace_classify(m);
    for (size_t i = 0; !m->rpc && i < sizeof replies / sizeof *replies; i++)
        if (strncasecmp(m->type, replies[i], strlen(replies[i]) - strlen("ply")) == 0)
            warn_if_near(p, m->type, replies[i]);
    if (!m->rpc || !m->reply)
        return true;
    bool answered = false;
    for (trace_value *v = own; v < own + m->own_n; v++) {
        if (strcmp(v->name, "match") == 0 && v->text && trace_parse_u64(v->text, &v->number))
            *v = (trace_value){v->name, TRACE_NUMBER, .number = v->number};
        if (strcmp(v->name, trace_rpc_answers[m->rpc]) != 0)
            continue;
        uint64_t i = v->kind == TRACE_TEXTS || v->number > 1 ? 6 : v->number;
        while (v->text && i < 6 && strcasecmp(v->text, spellings[i]) != 0)
            i++;
        if (i == 6)
            return trace_refuse(p, "it is yes or no, as a text", "'%s' is no answer", v->name);
        *v = (trace_value){v->name, TRACE_TEXT, .text = spellings[i % 2]};
        answered = true;
    }
    for (uint32_t i = 0; !answered && !p->t->unanswered && i < m->own_n; i++)
        warn_if_near(p, own[i].name, trace_rpc_answers[m->rpc]);
    const sim_claim claim = trace_classify(m);
    const bool vague =
        claim.kind == SIM_CLAIM_HOLDS && !claim.last && !trace_fields_of(m).has_match;
    p->t->unanswered += m->rpc != TRACE_RPC_PRE_VOTE && (!answered || vague);
    return true;
}

/* All remaining members of a send are its message's own fields. */
static bool read_own(trace_reader *p, const sim_json *line, trace_envelope *m)
{
    trace_value *own = sim_arena_take(&p->scratch, line->n * sizeof *own);
    for (const sim_json *v = line->first; v; v = v->next) {
        const char *const *texts = read_list(p, SIM_TYPE_TEXTS, v);
        if (v->kind == SIM_JSON_NUMBER)
            own[m->own_n++] = (trace_value){v->name, TRACE_NUMBER, .number = v->number};
        else if (v->kind == SIM_JSON_TEXT)
            own[m->own_n++] = (trace_value){v->name, TRACE_TEXT, .text = v->text};
        else if (texts)
            own[m->own_n++] = (trace_value){v->name, TRACE_TEXTS, .texts = texts, .n = v->n};
        else
            return trace_refuse(p,
                                v->kind == SIM_JSON_YES || v->kind == SIM_JSON_NO
                                    ? "yes or no, as a text"
                                    : "an integer from 0 on, a text or a list of texts",
                                "'%s' holds a value of the wrong type",
                                trace_quote(p, v->name));
    }
    m->own = own;
    return !p->t->foreign || read_answer(p, m, own);
}

bool trace_record_kind(trace_reader *p, sim_json *line, sim_event_kind *out)
{
#define NAME(kind, name) name,
    static const char *const names[] = {SIM_EVENTS(NAME) NULL};
    const sim_json *v = trace_take(line, "kind");
    if (!v || v->kind != SIM_JSON_TEXT)
        return trace_refuse(p, "", "'kind' is %s", v ? "no text" : "missing");
    const int kind = find_word(v->text, names);
    *out = (sim_event_kind)kind;
    return kind >= 0 || trace_refuse(p, perhaps(p, v->text, names, SIM_EVENT_COUNT),
                                     "the kind '%s' is not known", trace_quote(p, v->text));
}

bool trace_record_event(trace_reader *p, sim_json *line, trace_record *record)
{
    static const trace_record empty;
    sim_event *e = &record->is;
    uint32_t given;
    *record = empty;
    record->file_line = (uint32_t)p->line;
    e->at = p->counts.at_us;
    e->section = UINT32_MAX;
    if (!read_rows(p, line, trace_common_rows, record, NULL, &given) ||
        !trace_record_kind(p, line, &e->kind))
        return false;
    if (p->is_hosted && !read_rows(p, line, trace_library_rows, record, NULL, &given))
        return false;
    if (e->section == UINT32_MAX)
        e->section = p->section + (e->kind == SIM_EVENT_SECTION);
    if (p->t->foreign)
        recording_defaults(p, record);
    const sim_event_value *rows = sim_event_table[e->kind].values;
    const char *kind = sim_event_kind_name(e->kind);
    const sim_id node = e->node;
    if (!read_rows(p, line, rows, record, kind, &given))
        return false;
    e->node = node ? node : e->node; /* a request's `to` is the same member */
    sim_json *state = trace_take(line, "state");
    if (state && (state->kind != SIM_JSON_OBJECT || !e->node))
        return trace_refuse(p, "", e->node ? "'state' is no object" : "a state of no node");
    if (state &&
        !(read_rows(p, state, sim_state_values, &e->state, "state", &e->state.changed) &&
          report_unknown(p, state, sim_state_values, "state", false)))
        return false;
    p->given = given;
    return e->kind == SIM_EVENT_SEND ? read_own(p, line, &record->message)
                                     : report_unknown(p, line, rows, kind, false);
}
