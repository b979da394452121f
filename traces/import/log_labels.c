/* log_labels.c - see log_labels.h. */
#include "traces/import/log_labels.h"

#include "sim/base/memory.h"
#include "traces/import/log_names.h"

#include <stdlib.h>

enum { PARTNER_DISTANCE_MAX = 64 }; /* facts between two lines about the same event */

uint32_t log_label_root(const log_labels *labels, uint32_t label)
{
    for (uint32_t parent; (parent = labels->at[label].parent); label = parent)
        if (labels->at[parent].parent)
            labels->at[label].parent = labels->at[parent].parent;
    return label;
}

/* `exclusive` has the sorts of which a server has only one label. */
static void join(log_labels *labels, uint32_t one, uint32_t other, unsigned exclusive)
{
    one = log_label_root(labels, one);
    other = log_label_root(labels, other);
    if (one == other || labels->at[one].sorts & labels->at[other].sorts & exclusive)
        return;
    labels->at[other].parent = one;
    labels->at[one].sorts |= labels->at[other].sorts;
}

void log_labels_join(log_labels *labels, uint32_t one, uint32_t other)
{
    join(labels, one, other, 1U << LABEL_ID | 1U << LABEL_GIVEN);
}

/* A word without a port can be both an ID and an address. It then counts as an ID. */
static uint8_t sort_of(const key_entry *label)
{
    const char *port = strrchr(label->text, ':');
    if ((label->value & 1U << LABEL_IP && !(label->value & 1U << LABEL_ID)) ||
        (port && port[1] && !port[1 + strspn(port + 1, "0123456789")]))
        return *label->text == '[' || !label->text[strspn(label->text, "0123456789.:")]
                   ? LABEL_IP
                   : LABEL_HOST;
    return label->value == 1U << LABEL_NAME ? LABEL_NAME : LABEL_ID;
}

/* A start script passes on a server's last words under its own name, with the server's host and
 * process ID. Such lines join the server's stream. The process ID alone would not show this,
 * because Docker gives its own to all containers. */
static void join_wrappers(log_import *import)
{
    enum { SEVERAL = INT32_MAX };
    key_table processes = {0}; /* by host and process: a part of the one program with Raft */
    bool *runs_raft = sim_alloc((import->streams.n + 1) * sizeof *runs_raft);
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++)
        runs_raft[import->parts[fact->part].stream] |=
            log_is_about_raft(fact) && fact->kind != FACT_PROBLEM;
    for (int joins = 0; joins < 2; joins++) {
        for (uint32_t i = 1; i <= import->parts_n; i++) {
            log_part *part = &import->parts[i];
            if (!*part->host || !*part->process || runs_raft[part->stream] == joins)
                continue;
            uint32_t *known =
                key_value(&processes, (uintptr_t)part->host, (uintptr_t)part->process, 0);
            const log_part *server =
                *known && *known != SEVERAL ? &import->parts[*known] : NULL;
            if (!joins && *known != SEVERAL) {
                *known = server && server->program != part->program ? SEVERAL : i;
            } else if (server) {
                part->program = server->program;
                part->stream = part->file == server->file ? server->stream : part->stream;
            }
        }
    }
    key_table_free(&processes);
    free(runs_raft);
}

static log_stream *open_stream(log_labels *labels, const log_fact *fact)
{
    log_import *import = labels->import;
    const log_part *part = &import->parts[fact->part];
    log_stream *stream = log_stream_of(labels, fact);
    if (stream->stem)
        return stream;
    const bool is_host =
        *part->host && !strstr(part->host, ".log") && !strstr(part->host, ".txt");
    stream->part = fact->part;
    stream->stem =
        is_host
            ? part->host
            : log_path_stem(import, *part->host ? part->host : log_file_of(import, fact)->name);
    const char *title = log_path_component(import, stream->stem, 0);
    sim_text place = sim_text_formatted("\n%s\n%s", stream->stem, part->program);
    stream->place = key_number(&import->labels, place.at, place.len);
    stream->title = key_number(&import->labels, title, strlen(title));
    sim_text_free(&place);
    return stream;
}

static void find_streams(log_labels *labels)
{
    log_import *import = labels->import;
    uint32_t first_place = 0;
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++) {
        log_stream *stream = open_stream(labels, fact);
        stream->facts_n++;
        if (log_is_about_raft(fact)) {
            first_place = first_place ? first_place : stream->place;
            labels->split |= stream->place != first_place;
        }
    }
    for (size_t i = 0; i < import->runs_n; i++)
        open_stream(labels, &import->runs[i].first);
}

/* ---- --server NAME=WORD,WORD ---- */

static bool names_stream(log_import *import, const char *word, const log_stream *stream)
{
    if (!stream->stem)
        return false;
    const char *file = import->files[import->parts[stream->part].file].name;
    return word == file || word == log_path_component(import, file, 0) ||
           word == stream->stem || word == log_path_component(import, stream->stem, 0);
}

/* The first word of a list. It ends at a comma, unless that is part of a file's name. */
static const char *first_word(const log_labels *labels, const char *list)
{
    log_import *import = labels->import;
    const size_t shortest = strcspn(list, ",");
    for (size_t len = strlen(list); len > shortest; len--) {
        if (list[len] && list[len] != ',')
            continue;
        const char *word = log_text(import, list, len);
        for (uint32_t i = 1; i <= import->streams.n; i++)
            if (names_stream(import, word, &labels->streams[i]))
                return word;
    }
    return log_text(import, list, shortest);
}

static bool give_name(log_labels *labels, uint32_t name, const char *word)
{
    log_import *import = labels->import;
    bool found = false;
    for (uint32_t label = 1; label <= labels->logged_n; label++) {
        if (strcmp(import->labels.at[label].text, word) != 0)
            continue;
        join(labels, name, label, 1U << LABEL_GIVEN);
        if (log_label_root(labels, name) != log_label_root(labels, label))
            return log_refuse(import, "use each word once",
                              "--server gives '%s' to two servers", word);
        found = true;
    }
    for (log_stream *stream = labels->streams + 1;
         stream <= labels->streams + import->streams.n; stream++) {
        if (names_stream(import, word, stream)) {
            stream->author.labels[LABEL_GIVEN] = name;
            found = true;
        }
    }
    return found ||
           log_refuse(import,
                      "write an ID, name, address, host or file exactly as the report shows it",
                      "--server names '%s', which no Raft line has", word);
}

static uint32_t given_label(log_import *import, const char *option)
{
    return key_number(&import->labels, option, strcspn(option, "="));
}

static bool give_names(log_labels *labels)
{
    log_import *import = labels->import;
    for (uint32_t i = 0; i < import->options.servers_n; i++) {
        const char *s = import->options.servers[i];
        const uint32_t name = given_label(import, s);
        import->labels.at[name].value |= 1U << LABEL_GIVEN;
        labels->at[log_label_root(labels, name)].sorts |= 1U << LABEL_GIVEN;
        for (s += strcspn(s, "="); *s++;) {
            const char *word = first_word(labels, s);
            if (!give_name(labels, name, word))
                return false;
            s += strlen(word);
        }
    }
    return true;
}

/* ---- what the logs link ---- */

static void hear_author(const log_labels *labels, log_author *author, const log_fact *fact)
{
    author->restarted |= fact->kind == FACT_START;
    if (!fact->server)
        return;
    const uint8_t sort = labels->at[fact->server].sort;
    const bool is_address = sort == LABEL_IP || sort == LABEL_HOST;
    const bool moved = is_address && author->restarted && labels->split; /* as a pod does */
    if (!author->labels[sort] || moved)
        author->labels[sort] = fact->server;
    else if (!author->second && log_label_root(labels, author->labels[sort]) !=
                                    log_label_root(labels, fact->server))
        author->second = fact;
    author->restarted &= !is_address;
}

/* NULL if lines of several servers are mixed there. */
static const log_author *author_of(const log_labels *labels, const log_fact *fact)
{
    const log_stream *stream = log_stream_of(labels, fact);
    if (!stream->author.second)
        return &stream->author;
    return stream->interleaved ? NULL : &labels->parts[fact->part];
}

static void link_authors(log_labels *labels)
{
    log_import *import = labels->import;
    const log_fact *const end = import->facts.at + import->facts.n;
    for (const log_fact *fact = import->facts.at; fact < end; fact++) {
        log_stream *stream = log_stream_of(labels, fact);
        hear_author(labels, &stream->author, fact);
        hear_author(labels, &labels->parts[fact->part], fact);
        stream->interleaved |=
            labels->parts[fact->part].second || log_file_of(import, fact)->reversed;
    }
    for (const log_fact *fact = import->facts.at; fact < end; fact++) {
        const log_author *author = fact->server ? author_of(labels, fact) : NULL;
        for (int sort = 0; author && sort < LABEL_SORTS; sort++)
            if (author->labels[sort] && author->labels[sort] != fact->server)
                key_number(&import->links,
                           &(log_link){import->format, author->labels[sort], fact->server},
                           sizeof(log_link));
    }
}

/* An address or name that occurs with two IDs is contested. So is an address with two names. */
static void note_owner(log_labels *labels, uint32_t owner, uint32_t owned)
{
    log_label *label = &labels->at[owned];
    const uint8_t sort = labels->at[owner].sort;
    if (sort > LABEL_NAME || label->sort <= sort ||
        labels->at[log_label_root(labels, owned)].sorts & 1U << LABEL_GIVEN)
        return;
    owner = log_label_root(labels, owner);
    if (label->linked[sort] && label->linked[sort] != owner) {
        label->contested = true;
        label->sorts = 0;
    }
    label->linked[sort] = owner;
}

static void join_links(log_labels *labels)
{
    const key_table *links = &labels->import->links;
    for (int joins = 0; joins < 2; joins++) {
        for (uint32_t i = 1; i <= links->n; i++) {
            log_link link;
            memcpy(&link, links->at[i].text, sizeof link);
            if (link.format != labels->import->format)
                continue;
            if (!joins) {
                note_owner(labels, link.one, link.other);
                note_owner(labels, link.other, link.one);
            } else if (!labels->at[link.one].contested && !labels->at[link.other].contested) {
                log_labels_join(labels, link.one, link.other);
            }
        }
    }
}

/* ---- lines that do not name their server ---- */

static uint32_t label_of_author(const log_labels *labels, const log_author *author)
{
    for (int sort = 0; author && sort < LABEL_SORTS; sort++)
        if (author->labels[sort] && !labels->at[author->labels[sort]].contested)
            return author->labels[sort];
    return 0;
}

/* A rotated file belongs to the server of its sibling files. "s1.log" belongs to "s1". */
static void join_places(log_labels *labels)
{
    const log_stream *const end = labels->streams + labels->import->streams.n + 1;
    for (const log_stream *stream = labels->streams; stream < end; stream++) {
        const uint32_t writer =
            stream->author.second
                ? UINT32_MAX
                : log_label_root(labels, label_of_author(labels, &stream->author));
        uint32_t *known = &labels->at[stream->place].writer;
        if (writer)
            *known = *known && *known != writer ? UINT32_MAX : writer;
    }
    for (const log_stream *stream = labels->streams; stream < end; stream++) {
        const uint32_t writer = labels->at[stream->place].writer;
        if (!stream->stem || writer == UINT32_MAX)
            continue;
        if (writer)
            join(labels, writer, stream->place, 0);
        if (stream->title <= labels->logged_n && !labels->at[stream->title].contested)
            join(labels, stream->title, stream->place, UINT8_MAX);
    }
}

/* A start precedes its server's line about being a follower, and a won election precedes its
 * server's line about leading. Returns the server of that second line, or 0. */
static uint32_t partner_of(const log_labels *labels, log_fact *fact, bool *claimed)
{
    const log_facts all = labels->import->facts;
    const size_t from = (size_t)(fact - all.at);
    for (size_t i = from; i < all.n && i < from + PARTNER_DISTANCE_MAX; i++) {
        const log_fact *other = &all.at[i];
        if (other->kind == (fact->kind == FACT_START ? FACT_FOLLOWER : FACT_LEADER) &&
            other->server && !other->has_term && !claimed[i] &&
            log_stream_of(labels, other) == log_stream_of(labels, fact) &&
            llabs(other->at_us - fact->at_us) <= LOG_SECOND) {
            claimed[i] = true;
            return other->server;
        }
    }
    return 0;
}

static uint32_t server_of(const log_labels *labels, log_fact *fact, bool *claimed)
{
    const log_stream *stream = log_stream_of(labels, fact);
    const uint32_t author = label_of_author(labels, author_of(labels, fact));
    if (fact->server && !labels->at[fact->server].contested)
        return fact->server;
    if (stream->author.labels[LABEL_GIVEN])
        return stream->author.labels[LABEL_GIVEN];
    if (!stream->author.second && (author || labels->at[stream->place].writer != UINT32_MAX)) {
        fact->guessed_server = !labels->split;
        return author ? author : stream->place;
    }
    if (author && *labels->import->parts[fact->part].process)
        return author;
    const uint32_t partner = fact->kind == FACT_START || fact->kind == FACT_LEADER
                                 ? partner_of(labels, fact, claimed)
                                 : 0;
    fact->guessed_server = !partner;
    if (partner)
        return partner;
    return author ? author : fact->server;
}

static void assign_servers(log_labels *labels)
{
    log_import *import = labels->import;
    bool *claimed = sim_alloc(import->facts.n + 1);
    const log_fact *first = NULL, *last = NULL;
    size_t lines = 0;
    bool matters = false;
    for (log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n; fact++) {
        fact->server = fact->kind == FACT_NEW_CLUSTER
                           ? 0
                           : log_label_root(labels, server_of(labels, fact, claimed));
        fact->peer = log_label_root(labels, fact->peer);
        if (fact->server || !log_is_about_raft(fact))
            continue;
        lines += !last || last->line != fact->line || last->part != fact->part;
        first = first ? first : fact;
        last = fact;
        matters |= fact->kind <= FACT_START && fact->kind != FACT_LEADING;
    }
    if (first && !matters)
        log_warn(import,
                 "Left out: %zu line%s about connections or problems, such as %s. In a file of "
                 "several servers, a line must name its own.",
                 lines, sim_plural(lines), log_place(import, first));
    else if (first)
        log_warn(import,
                 "The server of %zu line%s is ambiguous, such as %s: the file mixes several "
                 "servers. Such lines are left out. "
                 "Give each server its own file or prefix. If the file is from one server, add "
                 "%s",
                 lines, sim_plural(lines), log_place(import, first),
                 log_server_option(import, log_file_of(import, first)->name, NULL));
    import->result.tally.used -= lines;
    free(claimed);
}

/* A run's server stays 0 where a fact's would be a guess among several. */
static void assign_writers(const log_labels *labels)
{
    log_import *import = labels->import;
    for (size_t i = 0; i < import->runs_n; i++) {
        log_run *run = &import->runs[i];
        log_fact *first = &run->first;
        const log_stream *stream = log_stream_of(labels, first);
        const uint32_t named = first->server;
        first->kind = first->kind == FACT_START || first->kind == FACT_LEADER ? FACT_REMOVED
                                                                              : first->kind;
        first->server = stream->is_mixture ? named : server_of(labels, first, NULL);
        if (!named && stream->author.second && first->guessed_server)
            first->server = 0;
        if (first->server)
            run->writer = first->server == stream->place
                              ? import->labels.at[stream->title].text
                              : import->labels.at[first->server].text;
        first->server = log_label_root(labels, first->server);
        first->peer = log_label_root(labels, first->peer);
    }
}

bool log_labels_resolve(log_labels *labels, log_import *import)
{
    *labels =
        (log_labels){import, .logged_n = import->labels.n,
                     .streams = sim_alloc((import->streams.n + 1) * sizeof *labels->streams),
                     .parts = sim_alloc((import->parts_n + 1) * sizeof *labels->parts)};
    join_wrappers(import);
    find_streams(labels);
    for (uint32_t i = 0; i < import->options.servers_n; i++)
        given_label(import, import->options.servers[i]);
    labels->at = sim_alloc((import->labels.n + 1) * sizeof *labels->at);
    for (uint32_t i = 1; i <= import->labels.n; i++) {
        labels->at[i].sort =
            i <= labels->logged_n ? sort_of(&import->labels.at[i]) : LABEL_SORTS;
        labels->at[i].sorts = (uint8_t)(i <= labels->logged_n ? 1U << labels->at[i].sort : 0);
        if (labels->at[i].sort == LABEL_ID && import->labels.at[i].value & 1U << LABEL_IP)
            labels->at[i].sorts |= 1U << LABEL_HOST;
    }
    if (!give_names(labels))
        return false;
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++)
        if (fact->server && log_stream_of(labels, fact)->author.labels[LABEL_GIVEN] &&
            labels->at[fact->server].sort != LABEL_ID)
            log_labels_join(labels, log_stream_of(labels, fact)->author.labels[LABEL_GIVEN],
                            fact->server);
    link_authors(labels);
    join_links(labels);
    join_places(labels);
    log_remove_mixtures(labels);
    assign_servers(labels);
    assign_writers(labels);
    return true;
}

void log_labels_free(log_labels *labels)
{
    free(labels->at);
    free(labels->streams);
    free(labels->parts);
}
