/* log_labels.c - finds out which words mean the same server, and which server wrote each line.
 *
 * Suppose that s1.log has these three lines:
 *
 *     local member 8e, address 10.0.0.1:2380
 *     8e became leader at term 2
 *     failed to send a heartbeat
 *
 * The first links the labels "8e" and "10.0.0.1:2380". No line of the file calls its own server
 * anything else, so that is the file's author, and the third line is taken to be from it too.
 * log_labels_resolve() at the end lists the steps. */
#include "traces/import/log_labels.h"

#include "sim/base/memory.h"
#include "traces/import/log_names.h"

#include <stdlib.h>

enum { ALL_SORTS = UINT8_MAX };
enum { PARTNER_DISTANCE_MAX = 64 }; /* facts between two lines about the same event */

uint32_t log_label_root(const log_labels *labels, uint32_t label)
{
    while (labels->at[label].parent) {
        const uint32_t parent = labels->at[label].parent;
        if (labels->at[parent].parent) /* shortens the path for the next search */
            labels->at[label].parent = labels->at[parent].parent;
        label = parent;
    }
    return label;
}

/* Makes two servers one, unless both have a label of the same `exclusive` sort (a bit for
 * each). */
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
static uint8_t sort_of(const sim_key_entry *label)
{
    const unsigned declared = label->value;
    const char *colon = strrchr(label->text, ':');
    const bool has_port = colon && colon[1] && !colon[1 + strspn(colon + 1, "0123456789")];
    if (has_port || (declared & 1U << LABEL_IP && !(declared & 1U << LABEL_ID))) {
        const bool is_numeric =
            *label->text == '[' || !label->text[strspn(label->text, "0123456789.:")];
        return is_numeric ? LABEL_IP : LABEL_HOST;
    }
    return declared == 1U << LABEL_NAME ? LABEL_NAME : LABEL_ID;
}

/* ---- streams ---- */

enum { SEVERAL_PROGRAMS = INT32_MAX };

/* By host and process ID: a part of the program that runs Raft there, 0, or SEVERAL_PROGRAMS.
 */
static uint32_t *raft_part_of(sim_key_table *processes, const log_part *part)
{
    return sim_key_value(processes, (uintptr_t)part->host, (uintptr_t)part->process, 0);
}

/* A start script passes on a server's last words under its own name, with the server's host and
 * process ID. Such lines join the server's stream. The process ID alone would not show this,
 * because Docker gives its own to all containers. */
static void join_wrappers(log_import *import)
{
    sim_key_table processes = {0};
    bool *runs_raft = sim_alloc((import->streams.n + 1) * sizeof *runs_raft);
    for (const log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n;
         fact++)
        if (log_is_about_raft(fact) && fact->kind != FACT_PROBLEM)
            runs_raft[import->parts[fact->part].stream] = true;
    for (uint32_t i = 1; i <= import->parts_n; i++) {
        const log_part *part = &import->parts[i];
        if (!*part->host || !*part->process || !runs_raft[part->stream])
            continue;
        uint32_t *known = raft_part_of(&processes, part);
        if (*known == SEVERAL_PROGRAMS)
            continue;
        const bool is_other_program = *known && import->parts[*known].program != part->program;
        *known = is_other_program ? SEVERAL_PROGRAMS : i;
    }
    for (uint32_t i = 1; i <= import->parts_n; i++) {
        log_part *wrapper = &import->parts[i];
        if (!*wrapper->host || !*wrapper->process || runs_raft[wrapper->stream])
            continue;
        const uint32_t known = *raft_part_of(&processes, wrapper);
        if (!known || known == SEVERAL_PROGRAMS)
            continue;
        const log_part *server = &import->parts[known];
        wrapper->program = server->program;
        if (wrapper->file == server->file)
            wrapper->stream = server->stream;
    }
    sim_key_table_free(&processes);
    free(runs_raft);
}

/* Returns the fact's stream, and gives it its stem, place and title if it has none yet. */
static log_stream *open_stream(log_labels *labels, const log_fact *fact)
{
    log_import *import = labels->import;
    const log_part *part = &import->parts[fact->part];
    log_stream *stream = log_stream_of(labels, fact);
    if (stream->stem)
        return stream;
    stream->part = fact->part;
    if (!*part->host)
        stream->stem = log_file_of(import, fact)->stem;
    else if (strstr(part->host, ".log") || strstr(part->host, ".txt"))
        stream->stem = log_path_stem(import, part->host); /* a file, as grep and tail name it */
    else
        stream->stem = part->host;
    const char *title = log_path_component(import, stream->stem, 0);
    /* No word of a line has a newline, so this is no logged label. */
    sim_text place = sim_text_formatted("\n%s\n%s", stream->stem, part->program);
    stream->place = sim_key_number(&import->labels, place.at, place.len);
    stream->title = sim_key_number(&import->labels, title, strlen(title));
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
            if (!first_place)
                first_place = stream->place;
            labels->split |= stream->place != first_place;
        }
    }
    for (size_t i = 0; i < import->runs_n; i++)
        open_stream(labels, &import->runs[i].first);
}

/* ---- --server NAME=WORD,WORD ---- */

/* `word` comes from log_text(), so equal texts are equal pointers. */
static bool names_stream(log_import *import, const char *word, const log_stream *stream)
{
    if (!stream->stem)
        return false;
    const char *file = import->files[import->parts[stream->part].file].name;
    const char *own_stem = log_path_stem(import, file); /* it may have got another's */
    if (!*import->parts[stream->part].host &&
        (word == own_stem || word == log_path_component(import, own_stem, 0)))
        return true;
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

/* Gives the name to the label or the streams that the word stands for. False: refused. */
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
    if (found)
        return true;
    return log_refuse(import,
                      "write an ID, name, address, host or file exactly as the report shows it",
                      "--server names '%s', which no Raft line has", word);
}

static uint32_t add_given_label(log_import *import, const char *option)
{
    return sim_key_number(&import->labels, option, strcspn(option, "="));
}

static bool give_names(log_labels *labels)
{
    log_import *import = labels->import;
    for (uint32_t i = 0; i < import->options.servers_n; i++) {
        const char *s = import->options.servers[i];
        const uint32_t name = add_given_label(import, s);
        import->labels.at[name].value |= 1U << LABEL_GIVEN;
        labels->at[log_label_root(labels, name)].sorts |= 1U << LABEL_GIVEN;
        s += strcspn(s, "=");
        while (*s) {
            s++; /* the "=" or "," before a word */
            const char *word = first_word(labels, s);
            if (!give_name(labels, name, word))
                return false;
            s += strlen(word);
        }
    }
    return true;
}

/* ---- what the logs link ---- */

/* A name from --server for a whole file also holds for the names and addresses that its lines
 * give their own server. IDs are not joined here. */
static void name_own_labels(log_labels *labels)
{
    const log_facts all = labels->import->facts;
    for (const log_fact *fact = all.at; fact < all.at + all.n; fact++) {
        const uint32_t given = log_stream_of(labels, fact)->author.labels[LABEL_GIVEN];
        if (given && fact->server && labels->at[fact->server].sort != LABEL_ID)
            log_labels_join(labels, given, fact->server);
    }
}

/* Notes what the fact calls its own server. Another label of the same sort is a second server,
 * unless --server has joined the two. If the Raft lines come from several places, a server may
 * also have a new address after a restart. */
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
    if (is_address)
        author->restarted = false;
}

/* The author of the fact's stream, or of its part if the stream has several servers one after
 * the other. NULL if it has several and is `interleaved`. */
static const log_author *author_of(const log_labels *labels, const log_fact *fact)
{
    const log_stream *stream = log_stream_of(labels, fact);
    if (!stream->author.second)
        return &stream->author;
    return stream->interleaved ? NULL : &labels->parts[fact->part];
}

/* Links all labels by which one author calls its own server. */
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
        if (!author)
            continue;
        for (int sort = 0; sort < LABEL_SORTS; sort++)
            if (author->labels[sort] && author->labels[sort] != fact->server)
                sim_key_number(&import->links,
                               &(log_link){import->format, author->labels[sort], fact->server,
                                           import->parts[fact->part].file},
                               sizeof(log_link));
    }
}

/* An address or name that occurs with two IDs is contested. So is an address with two names. */
static void note_owner(log_labels *labels, uint32_t owner, uint32_t owned)
{
    log_label *label = &labels->at[owned];
    const uint8_t sort = labels->at[owner].sort;
    const bool can_own = (sort == LABEL_ID || sort == LABEL_NAME) && sort < label->sort;
    const bool is_given = labels->at[log_label_root(labels, owned)].sorts & 1U << LABEL_GIVEN;
    if (!can_own || is_given)
        return;
    owner = log_label_root(labels, owner);
    if (label->linked[sort] && label->linked[sort] != owner) {
        label->contested = true;
        label->sorts = 0;
    }
    label->linked[sort] = owner;
}

/* The links are the keys of their table. */
static log_link link_at(const log_import *import, uint32_t number)
{
    log_link link;
    memcpy(&link, import->links.at[number].text, sizeof link);
    return link;
}

static bool is_valid(const log_import *import, log_link link)
{
    return link.format == import->format && !import->files[link.file].is_copy;
}

/* Joins linked labels. All contested ones must be known first, because they join nothing. */
static void join_links(log_labels *labels)
{
    const log_import *import = labels->import;
    for (uint32_t i = 1; i <= import->links.n; i++) {
        const log_link link = link_at(import, i);
        if (!is_valid(import, link))
            continue;
        note_owner(labels, link.one, link.other);
        note_owner(labels, link.other, link.one);
    }
    for (uint32_t i = 1; i <= import->links.n; i++) {
        const log_link link = link_at(import, i);
        if (is_valid(import, link) && !labels->at[link.one].contested &&
            !labels->at[link.other].contested)
            log_labels_join(labels, link.one, link.other);
    }
}

/* ---- lines that do not name their server ---- */

/* A label of the author that is not contested, or 0. `author` may be NULL. */
static uint32_t label_of_author(const log_labels *labels, const log_author *author)
{
    if (!author)
        return 0;
    for (int sort = 0; sort < LABEL_SORTS; sort++)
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
                ? LOG_SEVERAL_WRITERS
                : log_label_root(labels, label_of_author(labels, &stream->author));
        uint32_t *known = &labels->at[stream->place].writer;
        if (writer)
            *known = *known && *known != writer ? LOG_SEVERAL_WRITERS : writer;
    }
    for (const log_stream *stream = labels->streams; stream < end; stream++) {
        const uint32_t writer = labels->at[stream->place].writer;
        if (!stream->stem || writer == LOG_SEVERAL_WRITERS)
            continue;
        if (writer)
            join(labels, writer, stream->place, /*exclusive=*/0);
        if (stream->title <= labels->logged_n && !labels->at[stream->title].contested)
            join(labels, stream->title, stream->place, /*exclusive=*/ALL_SORTS);
    }
}

/* A start precedes its server's line about being a follower, and a won election precedes its
 * server's line about leading. Returns the server of that second line, or 0. Each such line
 * serves once: `claimed` has a flag for each fact. */
static uint32_t claim_partner(const log_labels *labels, log_fact *fact, bool *claimed)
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

/* Returns the label of the server that wrote the fact, or 0, and marks the fact if that is a
 * guess. The first case that applies wins. `claimed` is for claim_partner(), or NULL if no
 * partner is to be looked for. */
static uint32_t choose_server(const log_labels *labels, log_fact *fact, bool *claimed)
{
    const log_stream *stream = log_stream_of(labels, fact);
    const uint32_t author = label_of_author(labels, author_of(labels, fact));
    /* The line names its server, by a word that no other uses. */
    if (fact->server && !labels->at[fact->server].contested)
        return fact->server;
    /* The user has said whose stream this is. */
    if (stream->author.labels[LABEL_GIVEN])
        return stream->author.labels[LABEL_GIVEN];
    /* Nothing shows a second server in the stream. That is a guess if all Raft lines come from
     * one place, which may be a merger of all logs. */
    const bool is_place_shared = labels->at[stream->place].writer == LOG_SEVERAL_WRITERS;
    if (!stream->author.second && (author || !is_place_shared)) {
        fact->guessed_server = !labels->split;
        return author ? author : stream->place;
    }
    /* The stream has several servers, but a process ID tells them apart. */
    if (author && *labels->import->parts[fact->part].process)
        return author;
    /* Another line about the same event names the server. */
    if (claimed && (fact->kind == FACT_START || fact->kind == FACT_LEADER)) {
        const uint32_t partner = claim_partner(labels, fact, claimed);
        if (partner) {
            fact->guessed_server = false;
            return partner;
        }
    }
    /* What remains is the author of the part, a contested word, or nothing. */
    fact->guessed_server = true;
    return author ? author : fact->server;
}

/* The lines about Raft whose server stays unknown. */
typedef struct orphans {
    const log_fact *first, *last;
    size_t lines;
    const log_fact *needed; /* the first start, or protocol step other than FACT_LEADING */
} orphans;

static void count_orphan(orphans *left_out, const log_fact *fact)
{
    if (!left_out->last || !log_is_same_line(left_out->last, fact))
        left_out->lines++;
    if (!left_out->first)
        left_out->first = fact;
    left_out->last = fact;
    const bool is_needed =
        fact->kind == FACT_START || (log_is_protocol_step(fact) && fact->kind != FACT_LEADING);
    if (is_needed && !left_out->needed)
        left_out->needed = fact;
}

/* False: refused. */
static bool assign_servers(log_labels *labels)
{
    log_import *import = labels->import;
    bool *claimed = sim_alloc(import->facts.n + 1);
    orphans left_out = {0};
    for (log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n; fact++) {
        const uint32_t label =
            fact->kind == FACT_NEW_CLUSTER ? 0 : choose_server(labels, fact, claimed);
        fact->server = log_label_root(labels, label);
        fact->peer = log_label_root(labels, fact->peer);
        if (!fact->server && log_is_about_raft(fact))
            count_orphan(&left_out, fact);
    }
    const log_fact *first = left_out.first;
    const size_t lines = left_out.lines;
    free(claimed);
    if (left_out.needed) {
        sim_text reason = sim_text_formatted("%s does not say which of them wrote it",
                                             log_place(import, left_out.needed));
        log_refuse_mixture(import, left_out.needed, reason.at);
        sim_text_free(&reason);
        return false;
    }
    if (first)
        log_warn(import,
                 "Left out: %zu line%s about connections or problems, such as %s. In a file of "
                 "several servers, a line must name its own.",
                 lines, sim_plural(lines), log_place(import, first));
    log_leave_out_lines(import, lines);
    return true;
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
        /* A run is not among the facts, so it has no neighbors that could be its partner. */
        first->server = choose_server(labels, first, /*claimed=*/NULL);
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

/* Makes each label a server of its own. No label may be added after this. */
static void init_labels(log_labels *labels)
{
    const sim_key_table *table = &labels->import->labels;
    labels->at = sim_alloc((table->n + 1) * sizeof *labels->at);
    for (uint32_t i = 1; i <= table->n; i++) {
        log_label *label = &labels->at[i];
        if (i > labels->logged_n) {
            label->sort = LABEL_UNLOGGED;
            continue;
        }
        label->sort = sort_of(&table->at[i]);
        label->sorts = (uint8_t)(1U << label->sort);
        if (label->sort == LABEL_ID && table->at[i].value & 1U << LABEL_IP)
            label->sorts |= 1U << LABEL_HOST; /* the ID is also its address */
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
        add_given_label(import, import->options.servers[i]);
    init_labels(labels);
    if (!give_names(labels))
        return false;
    name_own_labels(labels);
    link_authors(labels);
    join_links(labels);
    join_places(labels);
    if (!log_check_mixtures(labels) || !assign_servers(labels))
        return false;
    assign_writers(labels);
    return true;
}

void log_labels_free(log_labels *labels)
{
    free(labels->at);
    free(labels->streams);
    free(labels->parts);
}
