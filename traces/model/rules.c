/* rules.c - see rules.h. */
#include "traces/model/rules.h"
#include "sim/options.h"

static const char *const results[] = {"passed", "failed",         "violation",
                                      "error",  "not applicable", NULL};
static const char *const dates[] = {"full", "no_year", "none", NULL};
static const char *const yes_first[] = {"yes", "no", NULL};

/* clang-format off */
#define ROW(called, form, member, ...) {.name = called, .type = SIM_TYPE_##form, \
    .at = offsetof(OWNER, member), .bytes = sizeof((OWNER){0}.member), .meaning = __VA_ARGS__}
#define FIELD(member, form, ...) ROW(#member, form, member, __VA_ARGS__)
#define IF(member)    .when = offsetof(OWNER, member), .when_bytes = sizeof((OWNER){0}.member)
#define COUNT(member) .beside = offsetof(OWNER, member)
#define IMPLIED       .flags = SIM_VALUE_IMPLIED
#define LOGGED        .flags = SIM_VALUE_LOGGED

#define OWNER trace_header
const sim_event_value trace_header_rows[] = {
    FIELD(format, TEXT, TRACE_FORMAT),
    FIELD(program, TEXT, "the version that wrote the trace", IMPLIED),
    FIELD(scenario, TEXT, "its path below the scenario root", IMPLIED),
    FIELD(title, TEXT, "the scenario's title", IMPLIED),
    FIELD(about, TEXT, "the scenario's description", IMPLIED),
    FIELD(cites, TEXTS, "the scenario's sources", COUNT(cites_n), IMPLIED),
    FIELD(engine, TEXT, "the Raft implementation", IMPLIED),
    FIELD(against, TEXT, "the old build of a mixed cluster; `engine` is the new one", IF(against)),
    FIELD(unknown_to_old, TEXTS, "the message types that only the new build declares",
          COUNT(unknown_to_old_n), IF(unknown_to_old_n)),
    FIELD(unknown_to_new, TEXTS, "the message types that only the old build declares",
          COUNT(unknown_to_new_n), IF(unknown_to_new_n)),
    FIELD(app, TEXT, "the state machine", IMPLIED),
    FIELD(nodes, TEXTS, "the names of the nodes, in the order of their ids", COUNT(nodes_n)),
    FIELD(members, TEXT, "the first membership; absent: all nodes are voters", IF(members)),
    FIELD(sites, TEXTS, "NAME=NODES for each site, such as east=e1 e2", COUNT(sites_n), IF(sites_n)),
    FIELD(latencies, TEXTS, "the links whose normal latency is not that of `options`, such as "
          "e1 e2 <-> w1 latency 30ms..36ms line 5", COUNT(latencies_n), IF(latencies_n)),
    FIELD(members_count, WORD, "when a node starts to use a new membership; absent: appended",
          .words = sim_members_count_names, IF(members_count)),
    ROW("deterministic", WORD, unrepeatable, "no: a second run may differ", .words = yes_first,
        IF(unrepeatable)),
    FIELD(seed, NUMBER, "the seed; a string above 2^53", IMPLIED),
    FIELD(bugs, TEXTS, "the planted bugs", COUNT(bugs_n), IF(bugs_n)),
    FIELD(overrides, TEXTS, "each NAME=VALUE of `run --option`", COUNT(overrides_n), IF(overrides_n)),
    FIELD(option_lines, TEXTS, "NAME=LINE for each option that the scenario sets for all nodes",
          COUNT(option_lines_n), IF(option_lines_n)),
    FIELD(section_count, NUMBER, "how many sections the scenario has, if it has several",
          IF(section_count)),
    FIELD(keep_going, YESNO, "failed expectations did not end the run", IF(keep_going)),
    FIELD(commits_with_half, YESNO, "half of an even number of voters can commit",
          IF(commits_with_half)),
    FIELD(leaders_ordered_by_node, YESNO, "within a term, a later one of `nodes` displaces an earlier one",
          IF(leaders_ordered_by_node)),
    FIELD(stores_leader_as_vote, YESNO, "a follower stores its leader as its vote",
          IF(stores_leader_as_vote)),
    FIELD(leader_resumes, YESNO, "a leader may resume its term after a restart", IF(leader_resumes)),
    FIELD(always_guards_leader, YESNO, "a node refuses votes while it knows a leader",
          IF(always_guards_leader)),
    FIELD(reports_applied, YESNO, "the engine reports what its library's state machine gets",
          IF(reports_applied)),
    FIELD(mirrors_memory, YESNO, "disk events show the library's memory; what it has saved is unknown",
          IF(mirrors_memory)),
    FIELD(expects_loss, YESNO, "a `loss` may come", IF(expects_loss)),
    FIELD(logs, TEXTS, "the nodes whose own log was read", COUNT(logs_n), IF(logs_n), LOGGED),
    FIELD(zone, TEXT, "in which times are shown: +01:00, or unknown; absent: UTC", IF(zone), LOGGED),
    FIELD(date, WORD, "how much of the date the logs give", .words = dates, IF(date), LOGGED),
    FIELD(groups, YESNO, "each section is a Raft group of the same logs", IF(groups), LOGGED),
    FIELD(answer, TEXTS, "the first lines of the import's report", COUNT(answer_n), IF(answer_n), LOGGED),
    {0}};
#undef OWNER
#define OWNER trace_source
const sim_event_value trace_source_rows[] = {
    FIELD(path, TEXT, "below the scenario root"), FIELD(text, TEXT, "the file's content"), {0}};
#undef OWNER
#define OWNER trace_footer
const sim_event_value trace_footer_rows[] = {
    FIELD(result, TEXT, "the verdict", .words = results),
    FIELD(why, TEXT, "one line if the run did not pass, else empty", IMPLIED),
    FIELD(events, NUMBER, "the number of events", IMPLIED),
    FIELD(sends, NUMBER, "the number of send events", IMPLIED),
    FIELD(delivers, NUMBER, "the number of deliver events", IMPLIED),
    FIELD(drops, NUMBER, "the number of drop events", IMPLIED),
    FIELD(expects, NUMBER, "the number of expect events", IMPLIED),
    FIELD(violations, NUMBER, "the number of violation events", IMPLIED),
    FIELD(at_us, NUMBER, "the time of the last event", IMPLIED),
    FIELD(end_us, NUMBER, "the time at which a last `await` ended, if that is later", IF(end_us)),
    FIELD(writes_on_no_disk, NUMBER, "up to 0.14.0: the acknowledged writes that no disk has at the end",
          IF(writes_on_no_disk)),
    FIELD(uncompared_index, NUMBER, "a run that passed: after a second recovery, the entries up to this index were not compared",
          IF(uncompared_index)),
    FIELD(digest, HASH, "a hash of all events"),
    {0}};
#undef OWNER
#define OWNER trace_record
const sim_event_value trace_common_rows[] = {
    ROW("seq", NUMBER, is.seq, "1, 2, 3, without a gap"),
    ROW("at_us", NUMBER, is.at, "the time in microseconds; it never decreases", IMPLIED),
    ROW("section", NUMBER, is.section, "1, 2, 3; 0 before the first section", IMPLIED),
    ROW("line", NUMBER, is.line, "the line of the scenario; 0: none", IMPLIED),
    ROW("cause", NUMBER, is.cause, "the seq of the event that led to it; 0: none", IMPLIED),
    ROW("node", NODE, is.node, "the node that acts, or empty", IMPLIED),
    ROW("wall_us", NUMBER, origin.wall_us, "recordings: the wall clock, microseconds since 1970",
        IF(origin.wall_us), .flags = SIM_VALUE_EXTRA),
    ROW("source", TEXT, origin.source, "recordings: the file:line that the event comes from",
        IF(origin.source), .flags = SIM_VALUE_EXTRA),
    ROW("quote", TEXT, origin.quote, "the message of the log line", IF(origin.quote), LOGGED),
    ROW("witness", NODE, origin.witness, "the other node whose log is the only evidence",
        IF(origin.witness), LOGGED),
    ROW("term_known", WORD, origin.term_unknown, "no: the node may be in a term that it has not logged",
        .words = yes_first, IF(origin.term_unknown), LOGGED),
    {0}};
const sim_event_value trace_library_rows[] = {
    ROW("library_output", TEXT, library.output, "what a hosted library printed during the event",
        IF(library.output)),
    ROW("library_reports", TEXT, library.reports, "what it applied, restored or asserted then",
        IF(library.reports)),
    {0}};
/* clang-format on */

const char *trace_result_word(const char *result)
{
    for (const char *const *word = results; *word; word++)
        if (strcmp(result, *word) == 0)
            return *word;
    return strcmp(result, "no_progress") == 0 ? "failed" : "error";
}

const char *const trace_rpc_answers[] = {"ok", "granted", "granted", "ok", "done"};

const char *trace_parse_u64(const char *s, uint64_t *out)
{
    const size_t len = strspn(s, "0123456789");
    return sim_parse_u64(s, len, out) && (s[0] != '0' || len == 1) ? s + len : NULL;
}

const char *trace_parse_point(const char *s, sim_entry_id *out)
{
    s = trace_parse_u64(s, &out->index);
    return s && *s == '@' ? trace_parse_u64(s + 1, &out->term) : NULL;
}

int trace_node_index(const trace_header *h, const char *name, size_t len)
{
    for (uint32_t i = 0; i < h->nodes_n; i++) {
        const char *node = h->nodes[i];
        size_t same = 0; /* names are too short to repay a call of strncmp() */
        while (same < len && node[same] && node[same] == name[same])
            same++;
        if (same == len && !node[same])
            return (int)i;
    }
    return -1;
}

int trace_node_of(const trace *t, const char *name)
{
    return trace_node_index(&t->header, name, strlen(name));
}

/* Reads names up to the first other word, and moves *s there. */
static sim_set read_nodes(const trace_header *h, const char **s)
{
    for (sim_set set = 0;; *s += strcspn(*s, " ,")) {
        *s += strspn(*s, " ");
        const int node = trace_node_index(h, *s, strcspn(*s, " ,"));
        if (node < 0)
            return set;
        set |= sim_one((sim_id)(node + 1));
    }
}

static trace_arrow read_arrow(const trace_header *h, const char **s)
{
    trace_arrow arrow = {.from = read_nodes(h, s)};
    if (**s == '-' || **s == '<') {
        arrow.both = **s == '<';
        *s += strspn(*s, "<->");
        arrow.to = read_nodes(h, s);
    }
    return arrow;
}

trace_arrow trace_parse_arrow(const trace_header *h, const char *s)
{
    return read_arrow(h, &s);
}

static void add_links(sim_set *links, sim_set from, sim_set to, bool both_ways)
{
    for (sim_id id = 0; (id = sim_next(from, id));)
        links[id - 1] |= to & ~sim_one(id);
    if (both_ways)
        add_links(links, to, from, false);
}

void trace_parse_links(const trace_header *h, const char *s, sim_set *to)
{
    const sim_set all = sim_first_nodes(h->nodes_n);
    if (strcmp(s, "all") == 0)
        add_links(to, all, all, false);
    do {
        const trace_arrow arrow = read_arrow(h, &s);
        sim_set group = arrow.from;
        add_links(to, group, arrow.to, arrow.both);
        while (*s == '|') { /* the nodes that no group names form one more group */
            add_links(to, group, all & ~group, true);
            s++;
            group = read_nodes(h, &s);
            add_links(to, group, all & ~group, true);
        }
    } while (*s++ == ',');
}
