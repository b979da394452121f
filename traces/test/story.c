/* story.c - see story.h. */
#include "traces/test/story.h"
#include "traces/model/rules.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A test that cannot even begin. */
static void must(bool fine, const char *what)
{
    if (fine)
        return;
    fprintf(stderr, "story: %s\n", what);
    abort();
}

static bool take(void *self, const char *bytes, size_t len)
{
    memory_sink *m = self;
    m->writes++;
    if (m->room && m->text.len + len > m->room)
        return false;
    sim_text_add(&m->text, bytes, len);
    return true;
}

trace_sink memory_sink_of(memory_sink *m)
{
    return (trace_sink){take, m};
}

/* ---- the toy engine --------------------------------------------------------------- */

static const sim_message_value ask_values[] = {
    {"last", SIM_VALUE_POINT, false, offsetof(toy_message, last), 0}, {NULL}};
static const sim_message_value tell_values[] = {
    {"ok", SIM_VALUE_YESNO, false, offsetof(toy_message, ok), 0},
    {"commit", SIM_VALUE_NUMBER, false, offsetof(toy_message, commit), 0},
    {"entries", SIM_VALUE_ENTRIES, false, offsetof(toy_message, n),
     offsetof(toy_message, prev)},
    {NULL}};
static const sim_message_type toy_types[] = {
    [TOY_ASK] = {"Ask", ask_values, offsetof(toy_message, entries)},
    [TOY_TELL] = {"Tell", tell_values, offsetof(toy_message, entries)}};

const sim_engine toy_engine = {.name = "toy", .types = toy_types, .type_count = 2};

static const char *const nodes[] = {"n1", "n2", "n3"};
static const char *const cites[] = {"Raft thesis 3.4"};
static const trace_option options[] = {{"heartbeat", "50ms"}, {"pre_vote", "off"}};
static const trace_source sources[] = {
    {"log/story.scenario", "scenario \"S\"\ncluster 3\n", 23},
    {"log/more.scenario", "# \xC3\xA9\n", 5}};

const trace_header story_header = {
    .scenario = "log/story.scenario",
    .title = "A story, with \"quotes\"",
    .about = "Two\nlines.",
    .cites = cites,
    .cites_n = 1,
    .engine = "toy",
    .app = "counter",
    .nodes = nodes,
    .nodes_n = 3,
    .seed = 42,
    .options = options,
    .options_n = 2,
    .source = sources,
    .source_n = 2,
};

/* ---- telling ------------------------------------------------------------------------ */

void tell(teller *t, sim_event_kind kind, sim_id node, sim_event note)
{
    note.seq = ++t->seq;
    note.cause = t->cause;
    note.at = t->at;
    note.kind = kind;
    note.node = node;
    note.section = t->section;
    note.line = t->line;
    t->to.event(t->to.self, &note);
}

void tell_section(teller *t, const char *title, bool prepare)
{
    static const char *const uses[] = {"a.b", "c.d"};
    t->section++;
    tell(t, SIM_EVENT_SECTION, 0,
         (sim_event){.as.section = {.title = title,
                                    .prepare = prepare,
                                    .uses = uses,
                                    .uses_n = prepare ? 2 : 0,
                                    .tests = uses,
                                    .tests_n = prepare ? 0 : 1}});
}

void tell_send(teller *t, uint64_t id, const toy_message *m)
{
    tell(t, SIM_EVENT_SEND, m->head.from,
         (sim_event){.as.message = {.id = id, .message = &m->head}});
}

void tell_moved(teller *t, sim_event_kind kind, uint64_t id, const toy_message *m)
{
    tell(t, kind, kind == SIM_EVENT_DELIVER ? m->head.to : m->head.from,
         (sim_event){.as.message = {.id = id, .message = &m->head, .copy = id + 100}});
}

void tell_append(teller *t, sim_id node, uint64_t index, uint64_t term, const char *command)
{
    const sim_entry e = {.term = term,
                         .data = (const uint8_t *)command,
                         .bytes = command ? (uint32_t)strlen(command) : 0,
                         .kind = command ? SIM_ENTRY_COMMAND : SIM_ENTRY_NOOP};
    tell(t, SIM_EVENT_APPEND, node,
         (sim_event){.state = {.changed = SIM_STATE_LAST, .last = {index, term}},
                     .as.append = {.index = index, .entries = &e, .n = 1}});
}

static const toy_message ask = {.head = {TOY_ASK, 1, 2, .term = 1}, .last = {0, 0}};
static const toy_message tell_back = {.head = {TOY_TELL, 2, 1, .term = 1},
                                      .commit = 1,
                                      .prev = {1, 1},
                                      .n = 1,
                                      .ok = true,
                                      .entries = {{.term = 1,
                                                   .data = (const uint8_t *)"add \"1\"",
                                                   .bytes = 7,
                                                   .kind = SIM_ENTRY_COMMAND}}};

static void tell_election(teller *t)
{
    tell_section(t, "n1 is elected", true);
    t->line = 7;
    tell(t, SIM_EVENT_COMMAND, 0, (sim_event){.as.text.text = "timeout n1"});
    t->cause = t->seq;
    t->at = 150000;
    tell(t, SIM_EVENT_TIMER, 1, (sim_event){.as.timer.timer = SIM_TIMER_ELECTION});
    tell(t, SIM_EVENT_TERM, 1,
         (sim_event){.state = {.changed = SIM_STATE_TERM | SIM_STATE_VOTE, .term = 1},
                     .as.term = {0, 1}});
    tell(t, SIM_EVENT_ROLE, 1,
         (sim_event){.state = {.changed = SIM_STATE_ROLE, .role = SIM_CANDIDATE},
                     .as.role = {SIM_FOLLOWER, SIM_CANDIDATE, "election timeout"}});
    tell(t, SIM_EVENT_VOTE, 1,
         (sim_event){.state = {.changed = SIM_STATE_VOTE, .vote = 1}, .as.vote = {1, 1}});
    tell_send(t, 1, &ask);
    tell_moved(t, SIM_EVENT_DUPLICATE, 1, &ask);
    tell_moved(t, SIM_EVENT_DELIVER, 1, &ask);
    tell(t, SIM_EVENT_DROP, 1,
         (sim_event){.as.message = {.id = 101, .message = &ask.head, .drop = SIM_DROP_SCRIPT}});
    tell(t, SIM_EVENT_ROLE, 1,
         (sim_event){.state = {.changed = SIM_STATE_ROLE | SIM_STATE_LEADER,
                               .role = SIM_LEADER,
                               .leader = 1},
                     .as.role = {SIM_CANDIDATE, SIM_LEADER, "2 of 3 votes"}});
    t->cause = 0;
}

static void tell_commands(teller *t)
{
    tell_section(t, "Commands, \xE2\x82\xAC and \x01", false);
    t->line = 12;
    tell_append(t, 1, 1, 1, NULL);
    tell_append(t, 1, 2, 1, "add \"1\"");
    tell_append(t, 1, 3, 1, "b\\c\nd");
    tell(t, SIM_EVENT_DISK, 1,
         (sim_event){.as.disk = {.op = "submitted", .write = 1, .index = 1, .n = 3}});
    tell(t, SIM_EVENT_DISK, 1,
         (sim_event){.state = {.changed = SIM_STATE_DURABLE, .durable = 3},
                     .as.disk = {.op = "durable", .write = 1, .index = 1, .n = 3}});
    tell(t, SIM_EVENT_REQUEST, 1,
         (sim_event){
             .as.request = {.id = 1, .name = "first", .command = "add, 1", .command_len = 6}});
    tell(t, SIM_EVENT_COMMIT, 1,
         (sim_event){.state = {.changed = SIM_STATE_COMMIT, .commit = 2}, .as.range = {1, 2}});
    tell(
        t, SIM_EVENT_APPLY, 1,
        (sim_event){.state = {.changed = SIM_STATE_APPLIED, .applied = 2}, .as.range = {1, 2}});
    tell(t, SIM_EVENT_RESPONSE, 1,
         (sim_event){.as.request = {.id = 1,
                                    .name = "first",
                                    .status = SIM_STATUS_OK,
                                    .answer = "1",
                                    .answer_len = 1,
                                    .point = {2, 1}}});
    tell(t, SIM_EVENT_RESPONSE, 2,
         (sim_event){.as.request = {.id = 2, .status = SIM_STATUS_REDIRECT, .leader = 1}});
    tell(t, SIM_EVENT_TRUNCATE, 1,
         (sim_event){.state = {.changed = SIM_STATE_LAST, .last = {2, 1}},
                     .as.truncate = {3, 1}});
    tell(t, SIM_EVENT_SNAPSHOT, 1,
         (sim_event){.state = {.changed = SIM_STATE_SNAPSHOT, .snapshot = {1, 1}},
                     .as.snapshot = {.op = "taken", .last = {1, 1}, .bytes = 12}});
    tell(t, SIM_EVENT_CONFIG, 1,
         (sim_event){.state = {.changed = SIM_STATE_CONFIG,
                               .config = {.voters = 5},
                               .config_text = "n1 n3"},
                     .as.config = {.text = "n1 n3", .index = 2, .why = "appended"}});
}

static void tell_trouble(teller *t)
{
    tell_section(t, "Trouble", false);
    tell_send(t, 2, &tell_back);
    tell(t, SIM_EVENT_HOLD, 1,
         (sim_event){.as.message = {.id = 2, .message = &tell_back.head, .due = 160000}});
    t->at = 160000;
    tell(t, SIM_EVENT_DELIVER, 1,
         (sim_event){.as.message = {.id = 2, .message = &tell_back.head, .ignored = "stale"}});
    tell(t, SIM_EVENT_PARTITION, 0, (sim_event){.as.links.text = "n1 n2 | n3"});
    tell(t, SIM_EVENT_HEAL, 0, (sim_event){.as.links.text = "n1 -> n3"});
    tell(t, SIM_EVENT_PAUSE, 3, (sim_event){0});
    tell(t, SIM_EVENT_RESUME, 3, (sim_event){0});
    tell(t, SIM_EVENT_CRASH, 1, (sim_event){.as.lifecycle.how = "torn"});
    tell(t, SIM_EVENT_RESTART, 1,
         (sim_event){.state = {.changed = SIM_STATE_ROLE | SIM_STATE_TERM | SIM_STATE_VOTE |
                                          SIM_STATE_LEADER | SIM_STATE_COMMIT |
                                          SIM_STATE_APPLIED | SIM_STATE_LAST |
                                          SIM_STATE_DURABLE | SIM_STATE_CONFIG,
                               .term = 1,
                               .vote = 1,
                               .last = {3, 1},
                               .durable = 3,
                               .config = {.voters = 7},
                               .config_text = "n1 n2 n3"}});
    tell(t, SIM_EVENT_NOTE, 0, (sim_event){.as.text.text = "a remark"});
    tell(t, SIM_EVENT_EXPECT, 0, (sim_event){.as.expect = {"n1 leader", "n1 follower", false}});
    tell(t, SIM_EVENT_VIOLATION, 1,
         (sim_event){.as.violation = {.invariant = "Election Safety",
                                      .cite = "thesis 3.2",
                                      .one = "one",
                                      .other = "other",
                                      .one_seq = 5}});
}

static void tell_all(sim_observer to)
{
    teller t = {.to = to};
    tell_election(&t);
    tell_commands(&t);
    tell_trouble(&t);
}

trace *story_recorded(trace_detail detail)
{
    trace_recorder *r = trace_recorder_new(&toy_engine, &story_header, detail);
    tell_all(trace_recorder_observer(r));
    return trace_recorder_finish(r, "failed", "n1 is no leader", UINT64_C(0xfeed));
}

sim_text story_text(void)
{
    memory_sink m = {0};
    trace_writer *w = trace_writer_new(memory_sink_of(&m), &toy_engine, &story_header);
    tell_all(trace_writer_observer(w));
    must(trace_writer_finish(w, "failed", "n1 is no leader", UINT64_C(0xfeed)), "write");
    trace_writer_free(w);
    return m.text;
}

sim_text story_long(uint64_t n)
{
    memory_sink m = {0};
    trace_writer *w = trace_writer_new(memory_sink_of(&m), &toy_engine, &story_header);
    teller t = {.to = trace_writer_observer(w)};
    tell_section(&t, "Long", false);
    for (uint64_t id = 1; id <= n; id++) {
        const toy_message *message = id % 2 ? &ask : &tell_back;
        t.at += 10;
        t.cause = t.seq;
        tell_send(&t, id, message);
        tell_append(&t, 1, id, 1, "add 1");
        tell_moved(&t, SIM_EVENT_DELIVER, id, message);
    }
    must(trace_writer_finish(w, "passed", "", 1), "write");
    trace_writer_free(w);
    return m.text;
}

trace *story_read(const sim_text *text)
{
    trace_error error;
    trace *t = trace_read(text->at, text->len, &error);
    must(t != NULL, error.text);
    return t;
}

/* ---- comparing -------------------------------------------------------------------------- */

static bool same_text(const char *a, const char *b)
{
    return a && b ? strcmp(a, b) == 0 : a == b;
}

static bool same_texts(const char *const *a, uint32_t a_n, const char *const *b, uint32_t b_n)
{
    uint32_t i = 0;
    while (i < a_n && i < b_n && same_text(a[i], b[i]))
        i++;
    return i == a_n && i == b_n;
}

static bool same_values(const trace_value *a, uint32_t a_n, const trace_value *b, uint32_t b_n)
{
    uint32_t i = 0;
    while (i < a_n && i < b_n && same_text(a[i].name, b[i].name) && a[i].kind == b[i].kind &&
           a[i].number == b[i].number && same_text(a[i].text, b[i].text) &&
           same_texts(a[i].texts, a[i].n, b[i].texts, b[i].n))
        i++;
    return i == a_n && i == b_n;
}

static const char *header_difference(const trace_header *a, const trace_header *b)
{
    if (!same_text(a->format, b->format) || !same_text(a->program, b->program) ||
        !same_text(a->scenario, b->scenario) || !same_text(a->title, b->title) ||
        !same_text(a->about, b->about) || !same_text(a->engine, b->engine) ||
        !same_text(a->app, b->app) || !same_text(a->members, b->members) || a->seed != b->seed)
        return "header";
    if (!same_texts(a->cites, a->cites_n, b->cites, b->cites_n) ||
        !same_texts(a->nodes, a->nodes_n, b->nodes, b->nodes_n) ||
        !same_texts(a->bugs, a->bugs_n, b->bugs, b->bugs_n))
        return "lists of the header";
    if (a->options_n != b->options_n || a->source_n != b->source_n)
        return "options or source";
    for (uint32_t i = 0; i < a->options_n; i++) {
        if (!same_text(a->options[i].name, b->options[i].name) ||
            !same_text(a->options[i].value, b->options[i].value))
            return "options";
    }
    for (uint32_t i = 0; i < a->source_n; i++) {
        if (!same_text(a->source[i].path, b->source[i].path) ||
            a->source[i].len != b->source[i].len ||
            memcmp(a->source[i].text, b->source[i].text, a->source[i].len) != 0)
            return "source";
    }
    return NULL;
}

static bool same_events(const trace *a, const trace *b, uint64_t i)
{
    const trace_event *x = &a->events[i], *y = &b->events[i];
    const bool is_message = sim_event_is_message(x->kind);
    return x->seq == y->seq && x->at_us == y->at_us && x->cause == y->cause &&
           x->section == y->section && x->line == y->line && x->kind == y->kind &&
           x->file_line == y->file_line && same_text(x->node, y->node) &&
           same_values(x->values, x->values_n, y->values, y->values_n) &&
           same_values(x->state, x->state_n, y->state, y->state_n) &&
           (!is_message || trace_message(a, trace_number_of(x, "id")) - a->events ==
                               trace_message(b, trace_number_of(y, "id")) - b->events);
}

const char *story_difference(const trace *a, const trace *b)
{
    static char event[32];
    const trace_footer *x = &a->footer, *y = &b->footer;
    const char *header = header_difference(&a->header, &b->header);
    if (header)
        return header;
    for (uint64_t i = 0; i < a->events_n && i < b->events_n; i++) {
        if (!same_events(a, b, i)) {
            (void)snprintf(event, sizeof event, "event %u", (unsigned)i + 1);
            return event;
        }
    }
    if (a->events_n != b->events_n)
        return "number of events";
    return a->complete == b->complete && same_text(x->result, y->result) &&
                   same_text(x->why, y->why) && x->events == y->events &&
                   x->sends == y->sends && x->delivers == y->delivers && x->drops == y->drops &&
                   x->expects == y->expects && x->violations == y->violations &&
                   x->at_us == y->at_us && x->digest == y->digest
               ? NULL
               : "footer";
}
