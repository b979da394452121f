/* log_identity.c - makes a node of the recording for each server, and puts node IDs in place of
 * the labels in all facts.
 *
 * log_labels.c has joined the labels that lines link. One server may still appear twice, say as
 * "n1" in its own log and as "10.0.0.1:8300" in the others. Two nodes that nothing tells apart
 * are possible twins. Three rules join twins by what they do; the first few others get a
 * warning. */
#include "sim/base/memory.h"
#include "traces/import/log_labels.h"
#include "traces/import/log_names.h"

#include <assert.h>
#include <stdlib.h>

enum { AMBIGUITIES_SHOWN = 3, UUID_BYTES = 36 };

typedef struct node {
    uint32_t root;            /* of its labels */
    const log_stream *stream; /* the largest with its own lines, or NULL */
    int64_t first_us, last_us;
    sim_set peers;    /* that it talks to, so they are other servers */
    sim_set followed; /* the leaders that it names as a follower, which are probably others */
    bool is_follower; /* at the fact that is being read */
    bool has_role, several_places;
} node;

typedef struct census {
    log_labels labels;
    node nodes[LOG_SERVER_SLOTS];
    sim_id n;
    sim_set members; /* that some list of voters has */
    sim_set led;     /* that a leader has replicated to, perhaps before its first list */
    bool only_runs;  /* no fact shows a node */
} census;

static sim_id node_of(const census *c, uint32_t label)
{
    return c->labels.at[log_label_root(&c->labels, label)].node;
}

/* False: there is no room. */
static bool add_node(census *c, uint32_t label)
{
    const uint32_t root = log_label_root(&c->labels, label);
    if (!root || node_of(c, root))
        return true;
    if (c->n == SIM_NODES_MAX)
        return false;
    c->labels.at[root].node = ++c->n;
    c->nodes[c->n] = (node){.root = root};
    return true;
}

/* A run of an unknown server stands for its whole stream if there is no other node. */
static uint32_t label_of_run(const census *c, const log_run *run)
{
    return run->first.server ? run->first.server
                             : log_stream_of(&c->labels, &run->first)->place;
}

/* Logs without a line about an election still have servers. Any beyond the limit keep only
 * their names. */
static void add_nodes_of_runs(census *c)
{
    const log_import *import = c->labels.import;
    for (size_t i = 0; i < import->runs_n; i++) {
        const log_run *run = &import->runs[i];
        if ((run->subject == LOG_ABOUT_NO_TROUBLE || run->is_about_raft) &&
            add_node(c, label_of_run(c, run)))
            c->only_runs = true;
    }
}

/* Each of the next three returns false if there is no room for a node. */
static bool add_writers_of_raft_facts(census *c)
{
    const log_facts all = c->labels.import->facts;
    bool fits = true;
    /* Clients also miss a leader, so that alone gives no node while there is any other. */
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++)
        if (log_is_about_raft(fact) && fact->kind != FACT_LOST_LEADER)
            fits &= add_node(c, fact->server);
    if (c->n)
        return fits;
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++)
        if (fact->kind == FACT_LOST_LEADER)
            fits &= add_node(c, fact->server);
    return fits;
}

static bool add_peers(census *c)
{
    const log_facts all = c->labels.import->facts;
    bool fits = true;
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++)
        if (node_of(c, fact->server) && fact->kind != FACT_NONVOTER)
            fits &= add_node(c, fact->peer);
    /* A nonvoter without a log is not worth a refusal. */
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++)
        if (fact->kind == FACT_NONVOTER && node_of(c, fact->server))
            add_node(c, fact->peer);
    return fits;
}

/* Makes all nodes anew, or refuses the import. */
static bool add_nodes(census *c)
{
    for (; c->n; c->n--)
        c->labels.at[c->nodes[c->n].root].node = 0;
    const bool writers_fit = add_writers_of_raft_facts(c);
    if (!c->n)
        add_nodes_of_runs(c);
    const bool peers_fit = add_peers(c);
    if (writers_fit && peers_fit)
        return true;
    return log_refuse(c->labels.import,
                      "import one cluster at a time, or join a server's addresses with "
                      "--server NAME=A,B",
                      "the logs name more than the limit of %d servers", SIM_NODES_MAX);
}

static bool talks_to_peer(const log_fact *fact)
{
    return fact->kind == FACT_ASKS || fact->kind == FACT_REFUSES ||
           fact->kind == FACT_REFUSED_BY || fact->kind == FACT_SENDS ||
           fact->kind == FACT_RECEIVES || fact->kind == FACT_UNREACHABLE ||
           fact->kind == FACT_REACHABLE || fact->kind == FACT_LOST_LEADER ||
           fact->kind == FACT_LEADING;
}

static void describe_nodes(census *c)
{
    const log_import *import = c->labels.import;
    c->members = c->led = 0;
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++) {
        const log_stream *stream = log_stream_of(&c->labels, fact);
        node *own = &c->nodes[node_of(c, fact->server)];
        const sim_id peer = node_of(c, fact->peer);
        if (!own->stream || fact->at_us < own->first_us)
            own->first_us = fact->at_us;
        if (!own->stream || fact->at_us > own->last_us)
            own->last_us = fact->at_us;
        own->several_places |= own->stream && own->stream->place != stream->place;
        if (!own->stream || stream->facts_n > own->stream->facts_n)
            own->stream = stream;
        own->has_role |= log_is_role_or_term(fact);
        if (log_is_role(fact))
            own->is_follower = fact->kind == FACT_FOLLOWER;
        if (own->is_follower && fact->kind == FACT_SEES_LEADER)
            own->followed |= sim_one(peer);
        if (talks_to_peer(fact))
            own->peers |= sim_one(peer);
        if (fact->kind == FACT_MEMBER)
            c->members |= sim_one(peer);
        if (fact->kind == FACT_LEADING && peer)
            c->led |= sim_one(peer);
    }
    if (!c->only_runs)
        return;
    for (size_t i = 0; i < import->runs_n; i++) {
        node *own = &c->nodes[node_of(c, label_of_run(c, &import->runs[i]))];
        if (!own->stream)
            own->stream = log_stream_of(&c->labels, &import->runs[i].first);
    }
}

/* ---- nodes that may be one server ---- */

/* Which logs in different places are taken to be from different servers. */
typedef enum separation { ALL_SEPARATE_LOGS, OVERLAPPING_LOGS } separation;

/* The nodes that may be the same server as this one. Two nodes are told apart by separate logs
 * (see `separation`), by talks_to_peer(), or by labels of the same sort, such as two IDs. */
static sim_set possible_twins(const census *c, sim_id id, separation rule)
{
    const node *a = &c->nodes[id];
    sim_set twins = 0;
    for (sim_id other = 1; other <= c->n; other++) {
        const node *b = &c->nodes[other];
        const bool overlap = a->first_us < b->last_us && b->first_us < a->last_us;
        const bool separate_logs = a->stream && b->stream &&
                                   a->stream->place != b->stream->place &&
                                   (rule == ALL_SEPARATE_LOGS || overlap);
        const bool have_contact = sim_has(a->peers, other) || sim_has(b->peers, id);
        const bool share_sort = c->labels.at[a->root].sorts & c->labels.at[b->root].sorts;
        if (other != id && !separate_logs && !have_contact && !share_sort)
            twins |= sim_one(other);
    }
    return twins;
}

/* Each of the next three rules joins at most one pair of nodes, and returns whether it did.
 *
 * A server that does not log its ID is the only voter that it can be. */
static bool identify_by_elimination(census *c)
{
    for (sim_id id = 1; id <= c->n; id++) {
        const sim_set left = possible_twins(c, id, OVERLAPPING_LOGS) & (c->members | c->led);
        if (c->nodes[id].has_role && !(c->members & sim_one(id)) && sim_count(left) == 1 &&
            left & c->members) {
            log_labels_join(&c->labels, c->nodes[sim_next(left, 0)].root, c->nodes[id].root);
            return true;
        }
    }
    return false;
}

/* Consul announces a new leader by a name that no line of Raft has. The winner of an election
 * logs its own announcement at once. */
static bool identify_by_announcement(census *c)
{
    const log_facts all = c->labels.import->facts;
    const log_fact *roles[LOG_SERVER_SLOTS] = {0};
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++) {
        if (log_is_role_or_term(fact))
            roles[node_of(c, fact->server)] = fact;
        if (fact->kind != FACT_SEES_LEADER || fact->has_term ||
            log_stream_of(&c->labels, fact)->author.second)
            continue;
        const sim_id own = node_of(c, fact->server), named = node_of(c, fact->peer);
        const log_fact *role = roles[own];
        if (!own || !named || !role)
            continue;
        const bool has_just_won = role->kind == FACT_LEADER && role->part == fact->part &&
                                  fact->stamp.form &&
                                  llabs(fact->at_us - role->at_us) <= LOG_SECOND;
        const bool is_only_name = c->labels.at[c->nodes[named].root].sorts == 1U << LABEL_NAME;
        if (has_just_won && is_only_name &&
            sim_has(possible_twins(c, own, ALL_SEPARATE_LOGS), named)) {
            log_labels_join(&c->labels, c->nodes[own].root, c->nodes[named].root);
            return node_of(c, fact->server) == node_of(c, fact->peer);
        }
    }
    return false;
}

/* A candidate counts its own vote. If its campaign times out with a tally of 1, the word for
 * that one voter is therefore its own ID. The first vote of a longer count may be a peer's. */
static bool identify_by_only_vote(census *c)
{
    const log_facts all = c->labels.import->facts;
    log_fact *only[LOG_SERVER_SLOTS] = {0};
    for (log_fact *fact = all.at; fact < all.at + all.n; fact++) {
        const sim_id own = node_of(c, fact->server);
        log_fact *vote = only[own];
        if (fact->kind == FACT_GRANTED_BY)
            only[own] = fact->number == 1 ? fact : NULL;
        else if (log_is_role_or_term(fact) || fact->kind == FACT_START)
            only[own] = NULL;
        if (fact->kind != FACT_TIMEOUT || !own || !vote || vote->part != fact->part)
            continue;
        const sim_id voter = node_of(c, vote->peer);
        vote->is_only_vote = true;
        if (voter && sim_has(possible_twins(c, own, ALL_SEPARATE_LOGS), voter)) {
            log_labels_join(&c->labels, c->nodes[own].root, c->nodes[voter].root);
            return node_of(c, vote->server) == node_of(c, vote->peer);
        }
    }
    return false;
}

/* ---- names and warnings ---- */

/* Returns all labels, in the order in which the logs first mention them. A copy that was read
 * first must not change that order. The caller frees the array. */
static uint32_t *labels_in_order(const log_import *import)
{
    uint32_t *labels = sim_alloc((import->labels.n + 1) * sizeof *labels);
    bool *is_listed = sim_alloc((import->labels.n + 1) * sizeof *is_listed);
    size_t n = 0;
    for (uint32_t i = 1; i <= import->mentions.n; i++) {
        log_mention mention;
        memcpy(&mention, import->mentions.at[i].text, sizeof mention);
        if (import->files[mention.file].is_copy || is_listed[mention.label])
            continue;
        is_listed[mention.label] = true;
        labels[n++] = mention.label;
    }
    for (uint32_t label = 1; label <= import->labels.n; label++)
        if (!is_listed[label])
            labels[n++] = label;
    free(is_listed);
    return labels;
}

static void name_nodes(census *c)
{
    static const int choice_of_sort[] = {[LABEL_ID] = NAME_ID,
                                         [LABEL_NAME] = NAME_DECLARED,
                                         [LABEL_IP] = NAME_ADDRESS,
                                         [LABEL_HOST] = NAME_ADDRESS};
    log_import *import = c->labels.import;
    const char *choices[LOG_SERVER_SLOTS][NAME_CHOICES] = {{0}};
    uint32_t *labels = labels_in_order(import);
    for (uint32_t i = 0; i < import->labels.n; i++) {
        const uint32_t label = labels[i];
        const sim_id id = node_of(c, label);
        const char *text = import->labels.at[label].text;
        log_server *server = &import->result.servers[id];
        if (import->labels.at[label].value & 1U << LABEL_GIVEN)
            choices[id][NAME_GIVEN] = text;
        if (label > c->labels.logged_n)
            continue;
        choices[id][choice_of_sort[c->labels.at[label].sort]] = text;
        if (server->aliases_n < LOG_ALIASES_MAX)
            server->aliases[server->aliases_n++] = text;
    }
    free(labels);
    for (sim_id id = 1; id <= c->n; id++) {
        const log_stream *stream = c->nodes[id].stream;
        const char *uuid = choices[id][NAME_ID], *address = choices[id][NAME_ADDRESS];
        if (uuid && address && strlen(uuid) >= UUID_BYTES && strlen(address) < UUID_BYTES)
            choices[id][NAME_ID] = address; /* it is shorter */
        if (!stream)
            continue;
        const log_part *part = &import->parts[stream->part];
        import->result.servers[id].file = import->files[part->file].name;
        import->result.servers[id].several_hosts =
            import->result.group_sections && c->nodes[id].several_places;
        choices[id][NAME_LAST_RESORT] = log_path_component(import, stream->stem, 0);
        /* In another group, the same ID may be on another host. */
        if (!stream->author.second && (c->labels.split || *part->host) &&
            !import->result.group_sections) {
            choices[id][NAME_PLACE] = choices[id][NAME_LAST_RESORT];
            choices[id][NAME_FOLDER] = log_path_component(import, stream->stem, 1);
        }
    }
    import->result.servers_n = c->n;
    log_name_servers(import, choices);
}

/* Node IDs follow the names, so that the order of the files does not matter. */
static void sort_nodes(census *c)
{
    log_server *servers = c->labels.import->result.servers;
    for (sim_id id = 1; id <= c->n; id++) {
        sim_id first = id;
        for (sim_id other = id; other <= c->n; other++)
            if (log_name_compare(servers[other].name, servers[first].name) < 0)
                first = other;
        const log_server server = servers[first];
        const uint32_t root = c->nodes[first].root;
        servers[first] = servers[id];
        servers[id] = server;
        c->nodes[first] = c->nodes[id];
        c->nodes[id] = (node){.root = root};
        c->labels.at[root].node = id;
    }
    describe_nodes(c);
}

/* A word for the node that --server accepts. */
static const char *word_for(const census *c, sim_id id)
{
    const log_server *server = &c->labels.import->result.servers[id];
    if (server->aliases_n)
        return server->aliases[0];
    return c->nodes[id].stream ? c->nodes[id].stream->stem : server->name;
}

/* A follower's leader is hardly that follower itself. It is not impossible, because Consul
 * repeats old announcements to a server that rejoins. */
static sim_set likely_twins(const census *c, sim_id id, sim_set twins)
{
    sim_set likely = twins & ~c->nodes[id].followed;
    for (sim_id twin = 0; (twin = sim_next(twins, twin));)
        if (sim_has(c->nodes[twin].followed, id))
            likely &= ~sim_one(twin);
    return likely ? likely : twins;
}

/* Sets the import's `distinct`, and warns of the first few nodes with possible twins. */
static void report_twins(const census *c)
{
    log_import *import = c->labels.import;
    const log_server *servers = import->result.servers;
    sim_set mentioned = 0;
    sim_text names = {0};
    for (sim_id id = 1, shown = 0; id <= c->n; id++) {
        const sim_set twins = possible_twins(c, id, ALL_SEPARATE_LOGS);
        import->distinct[id] = ~(twins | sim_one(id));
        /* One word that may be any of several servers gets one warning, not one for each. */
        const bool is_one_of_several =
            sim_count(twins) == 1 &&
            sim_count(possible_twins(c, sim_next(twins, 0), ALL_SEPARATE_LOGS)) > 1;
        if (!twins || is_one_of_several || sim_has(mentioned, id) || shown == AMBIGUITIES_SHOWN)
            continue;
        shown++;
        mentioned |= twins;
        const sim_set likely = likely_twins(c, id, twins);
        sim_text_clear(&names);
        for (sim_id twin = 0; (twin = sim_next(likely, twin));)
            sim_text_format(&names, "%s%s", names.len ? " or " : "", servers[twin].name);
        log_warn(import,
                 "The identity of %s is ambiguous: it may be the same server as %s. No "
                 "violation between them is reported. "
                 "Name each server with an option such as %s",
                 servers[id].name, names.at,
                 log_server_option(import, word_for(c, id), word_for(c, sim_next(likely, 0))));
    }
    sim_text_free(&names);
}

/* Returns nodes that are all told apart from each other, with those of `first` preferred. */
static sim_set distinct_nodes(const census *c, sim_set first)
{
    const sim_set *distinct = c->labels.import->distinct;
    const sim_set rounds[] = {first, sim_first_nodes(c->n) & ~first};
    sim_set chosen = 0;
    for (size_t round = 0; round < 2; round++)
        for (sim_id id = 0; (id = sim_next(rounds[round], id));)
            if (!(chosen & ~distinct[id]))
                chosen |= sim_one(id);
    return chosen;
}

/* A report counts no more servers than the logs prove.  If s3.log has lost the line with its
 * own address, then "s3" and that address are two nodes, but count once. */
static void mark_uncounted_nodes(const census *c)
{
    sim_set with_log = 0;
    for (sim_id id = 1; id <= c->n; id++)
        if (c->nodes[id].stream)
            with_log |= sim_one(id);
    const sim_set writers = distinct_nodes(c, with_log);
    const sim_set members = distinct_nodes(c, c->members);
    const sim_set counted = sim_count(members) > sim_count(writers) ? members : writers;
    for (sim_id id = 1; id <= c->n; id++)
        c->labels.import->result.servers[id].may_be_other = !sim_has(counted, id);
}

/* ---- from labels to node IDs ---- */

/* Whether a member belongs to the list. `previous` is the list itself unless another fact
 * of the server has ended it.
 * A list may continue on the next lines, which can also name servers that are no voters. */
static bool continues_list(const log_fact *member, const log_fact *list,
                           const log_fact *previous)
{
    if (!list || list->part != member->part)
        return false;
    return list->line == member->line ||
           (previous == list && member->at_us - list->at_us < LOG_SECOND &&
            member->line - list->line <= SIM_NODES_MAX);
}

/* Notes the member's address. Returns another member that the list has at that address, or 0.
 */
static sim_id enter_address(sim_key_table *addresses, const log_fact *member,
                            const log_fact *list)
{
    assert(member->kind == FACT_MEMBER || member->kind == FACT_NONVOTER);
    if (!*member->text || !member->peer)
        return 0;
    uint32_t *owner = sim_key_value(addresses, list->order, (uintptr_t)member->text, 0);
    const uint32_t previous = *owner;
    *owner = member->peer;
    return previous == member->peer ? 0 : (sim_id)previous;
}

/* Replaces the labels by node IDs, and removes the facts that no node needs. */
static void rewrite_facts(const census *c)
{
    log_import *import = c->labels.import;
    const log_fact *foreign = NULL; /* the latest line of a program that is no node */
    for (log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n; fact++) {
        const sim_id server = node_of(c, fact->server);
        const bool is_foreign = !server && fact->server && fact->kind != FACT_SELF;
        if (is_foreign && !(foreign && log_is_same_line(foreign, fact))) {
            log_discount_lines(import, 1);
            foreign = fact;
        }
        fact->server = server;
        fact->peer = node_of(c, fact->peer);
        if (fact->kind == FACT_SELF || (!server && fact->kind != FACT_NEW_CLUSTER))
            fact->kind = FACT_REMOVED;
        import->logged |= sim_one(server);
    }
}

/* Turns a FACT_MEMBER or FACT_NONVOTER into what it means beside the server's latest list,
 * which may be NULL. */
static void fold_member(log_fact *fact, log_fact *list, const log_fact *previous,
                        sim_key_table *addresses)
{
    const bool is_listed = continues_list(fact, list, previous);
    const sim_set voter = fact->kind == FACT_MEMBER ? sim_one((sim_id)fact->peer) : 0;
    if (is_listed) {
        list->voters |= voter;
        if (fact->kind == FACT_NONVOTER && fact->peer)
            list->nonvoters |= sim_one((sim_id)fact->peer);
        fact->sharer = enter_address(addresses, fact, list);
    }
    if (fact->sharer) {
        fact->kind = FACT_PROBLEM; /* its text stays the shared address */
        return;
    }
    fact->text = "";
    if (fact->kind == FACT_NONVOTER) {
        if (fact->peer != fact->server) /* it is told only if a server lists itself so */
            fact->kind = FACT_REMOVED;
    } else if (is_listed) {
        fact->kind = FACT_REMOVED;
    } else { /* a voter on its own makes a new list: the previous one, and this voter */
        fact->voters = voter;
        if (list && list->cluster == fact->cluster)
            fact->voters |= list->voters;
        fact->kind = FACT_MEMBERS;
    }
}

/* Leaves one FACT_MEMBERS with all voters for each list of members. */
static void fold_lists(log_facts all)
{
    log_fact *lists[LOG_SERVER_SLOTS] = {0}; /* each server's latest list */
    const log_fact *previous[LOG_SERVER_SLOTS] = {
        0};                        /* its latest fact that is a list or ends one */
    sim_key_table addresses = {0}; /* by list and address: the member */
    for (log_fact *fact = all.at; fact < all.at + all.n; fact++) {
        if (fact->kind == FACT_MEMBER || fact->kind == FACT_NONVOTER)
            fold_member(fact, lists[fact->server], previous[fact->server], &addresses);
        if (fact->kind == FACT_MEMBERS)
            lists[fact->server] = fact;
        if (fact->kind != FACT_REMOVED && fact->kind != FACT_NONVOTER && !fact->sharer)
            previous[fact->server] = fact;
    }
    sim_key_table_free(&addresses);
}

/* Replaces the labels of the runs by node IDs. Another program on the same host may also panic,
 * or find its disk full, so a run of a writer that is no node stays only if it is about Raft.
 */
static void rewrite_runs(const census *c)
{
    log_import *import = c->labels.import;
    size_t kept = 0;
    for (size_t i = 0; i < import->runs_n; i++) {
        log_run run = import->runs[i];
        const sim_id server = node_of(c, run.first.server);
        if (c->only_runs)
            import->logged |= sim_one(node_of(c, label_of_run(c, &run)));
        if (!server && run.first.server && !run.is_about_raft)
            continue;
        run.first.server = server;
        run.first.peer = node_of(c, run.first.peer);
        import->runs[kept++] = run;
    }
    import->runs_n = kept;
}

/* Each join changes the possible twins, so the nodes are made again after it. False: refused.
 */
static bool find_nodes(census *c)
{
    for (;;) {
        if (!add_nodes(c))
            return false;
        describe_nodes(c);
        const bool joined = identify_by_elimination(c) || identify_by_announcement(c) ||
                            identify_by_only_vote(c);
        if (!joined)
            return true;
    }
}

bool log_identify(log_import *import)
{
    census c = {0};
    const bool accepted = log_labels_resolve(&c.labels, import) && find_nodes(&c);
    if (accepted) {
        name_nodes(&c);
        sort_nodes(&c);
        report_twins(&c);
        mark_uncounted_nodes(&c);
        rewrite_facts(&c);
        fold_lists(import->facts);
        rewrite_runs(&c);
    }
    log_labels_free(&c.labels);
    return accepted;
}
