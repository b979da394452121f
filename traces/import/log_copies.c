/* log_copies.c - see log_copies.h. */
#include "traces/import/log_copies.h"

#include "sim/base/compare.h"
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "traces/import/log_names.h"

#include <ctype.h>
#include <stdlib.h>

typedef struct candidate { /* a file that may be a copy */
    log_file *file;
    size_t stem_lines;      /* of all files with its stem */
    uint32_t similar_names; /* the stems that differ from its own only in digits */
    bool begins_elsewhere;  /* another file has its first line; every copy does */
    bool is_merger;         /* of the logs of several servers */
    bool is_copy;
    const struct candidate *seen_in; /* for is_merger() */
    struct candidate *joined;        /* towards the file that names its server, or NULL */
    const log_part *prefix;          /* has the file's only host and program, or is NULL */
    const log_part *shared_prefix; /* of a file that overlaps this one or those joined to it */
    bool has_hosts;
} candidate;

typedef struct shared_line {
    uint32_t holders_n;      /* the files that have it, and are not removed */
    const candidate *latest; /* that has changed holders_n */
    candidate *smallest;     /* of its holders */
} shared_line;

typedef struct comparison {
    log_import *import;
    candidate *files; /* those with lines; after rank_files(), the least worth keeping first */
    size_t n;
    sim_key_table hashes; /* of the lines of the files that begin elsewhere */
    shared_line *lines;   /* by their numbers there */
} comparison;

static uint32_t find_hash(const sim_key_table *table, uint64_t hash)
{
    return sim_key_find(table, &hash, sizeof hash);
}

static uint32_t add_hash(sim_key_table *table, uint64_t hash)
{
    return sim_key_number(table, &hash, sizeof hash);
}

/* ---- which files share lines ---- */

/* Returns whether any file begins elsewhere. Usually none does, and this pass is all. */
static bool find_beginnings(comparison *c)
{
    enum { SEVERAL_FILES = INT32_MAX };
    sim_key_table firsts = {0}; /* the value is 1 + the file with that line, or SEVERAL_FILES */
    for (size_t f = 0; f < c->n; f++)
        add_hash(&firsts, c->files[f].file->hashes[0]);
    for (uint32_t f = 0; f < c->n; f++) {
        const log_file *file = c->files[f].file;
        for (size_t i = 0; i < file->hashes_n; i++) {
            const uint32_t number = find_hash(&firsts, file->hashes[i]);
            if (!number)
                continue;
            uint32_t *holder = &firsts.at[number].value;
            *holder = !*holder || *holder == f + 1 ? f + 1 : SEVERAL_FILES;
        }
    }
    bool found = false;
    for (candidate *f = c->files; f < c->files + c->n; f++) {
        const uint32_t number = find_hash(&firsts, f->file->hashes[0]);
        f->begins_elsewhere = firsts.at[number].value == SEVERAL_FILES;
        found |= f->begins_elsewhere;
    }
    sim_key_table_free(&firsts);
    return found;
}

/* Lines that no possible copy has all share the unused entry 0. */
static shared_line *line_of(const comparison *c, const candidate *f, size_t position)
{
    return &c->lines[find_hash(&c->hashes, f->file->hashes[position])];
}

static void count_holders(comparison *c)
{
    for (const candidate *f = c->files; f < c->files + c->n; f++)
        for (size_t i = 0; f->begins_elsewhere && i < f->file->hashes_n; i++)
            add_hash(&c->hashes, f->file->hashes[i]);
    c->lines = sim_alloc((c->hashes.n + 1) * sizeof *c->lines);
    for (candidate *f = c->files; f < c->files + c->n; f++) {
        for (size_t i = 0; i < f->file->hashes_n; i++) {
            shared_line *line = line_of(c, f, i);
            if (line->latest != f)
                line->holders_n++;
            line->latest = f;
            if (!line->smallest || f->file->hashes_n < line->smallest->file->hashes_n)
                line->smallest = f;
        }
    }
    for (uint32_t i = 0; i <= c->hashes.n; i++)
        c->lines[i].latest = NULL;
}

/* ---- which of two files is the copy ---- */

/* Whether smaller files have all its lines, and ran side by side: its time goes back, as after
 * `cat`, or it returns to one of them, as after `sort`. They then tell the servers apart. */
static bool is_merger(const comparison *c, const candidate *f)
{
    const candidate *previous = NULL;
    bool side_by_side = f->file->goes_back;
    for (size_t i = 0; i < f->file->hashes_n; i++) {
        candidate *holder = line_of(c, f, i)->smallest;
        if (holder->file->hashes_n == f->file->hashes_n)
            return false;
        side_by_side |= holder != previous && holder->seen_in == f;
        holder->seen_in = f;
        previous = holder;
    }
    return side_by_side;
}

static uint64_t hash_without_digits(const char *text)
{
    uint64_t hash = 0;
    for (; *text; text++)
        if (!isdigit((uint8_t)*text))
            hash = sim_hash_mix(hash, (uint8_t)*text);
    return hash;
}

static void describe_files(const comparison *c)
{
    enum { LINES_OF_STEM, STEMS_OF_SHAPE };
    sim_key_table counts = {0};
    for (const candidate *f = c->files; f < c->files + c->n; f++) {
        const char *stem = f->file->stem;
        if (!*sim_key_value(&counts, LINES_OF_STEM, (uintptr_t)stem, 0))
            ++*sim_key_value(&counts, STEMS_OF_SHAPE, hash_without_digits(stem), 0);
        *sim_key_value(&counts, LINES_OF_STEM, (uintptr_t)stem, 0) +=
            (uint32_t)f->file->hashes_n;
    }
    for (candidate *f = c->files; f < c->files + c->n; f++) {
        const char *stem = f->file->stem;
        f->stem_lines = *sim_key_value(&counts, LINES_OF_STEM, (uintptr_t)stem, 0);
        f->similar_names =
            *sim_key_value(&counts, STEMS_OF_SHAPE, hash_without_digits(stem), 0);
        f->is_merger = f->begins_elsewhere && is_merger(c, f);
    }
    sim_key_table_free(&counts);
}

/* The original comes last. Of equal files it is s3.log rather than copy.log, if there is also
 * an s1.log, and else the one with the shorter name. */
static int by_worth(const void *a, const void *b)
{
    const candidate *x = a, *y = b;
    if (x->is_merger != y->is_merger)
        return x->is_merger ? -1 : 1;
    if (x->stem_lines != y->stem_lines)
        return SIM_COMPARE(x->stem_lines, y->stem_lines);
    if (x->similar_names != y->similar_names)
        return SIM_COMPARE(x->similar_names, y->similar_names);
    if (x->file->hashes_n != y->file->hashes_n)
        return SIM_COMPARE(x->file->hashes_n, y->file->hashes_n);
    const size_t x_len = strlen(x->file->name), y_len = strlen(y->file->name);
    return x_len != y_len ? SIM_COMPARE(y_len, x_len) : strcmp(y->file->name, x->file->name);
}

/* This moves the candidates, so the lines' `smallest` is void afterwards. */
static void rank_files(const comparison *c)
{
    describe_files(c);
    qsort(c->files, c->n, sizeof *c->files, by_worth);
}

/* ---- copies ---- */

/* A file that --server names stays, because the option must find it. */
static bool is_named_by_user(log_import *import, const log_file *file)
{
    const char *title = log_path_component(import, file->stem, 0);
    for (uint32_t i = 0; i < import->options.servers_n; i++)
        if (strstr(strchr(import->options.servers[i], '='), title))
            return true;
    return false;
}

static bool is_copy(const comparison *c, const candidate *f)
{
    if (!f->begins_elsewhere || !f->file->has_stamps || is_named_by_user(c->import, f->file))
        return false;
    for (size_t i = 0; i < f->file->hashes_n; i++)
        if (line_of(c, f, i)->holders_n < 2)
            return false;
    return true;
}

static void mark_copies(const comparison *c)
{
    for (candidate *f = c->files; f < c->files + c->n; f++) {
        f->is_copy = f->file->is_copy = is_copy(c, f);
        for (size_t i = 0; f->is_copy && i < f->file->hashes_n; i++) {
            shared_line *line = line_of(c, f, i);
            if (line->latest != f)
                line->holders_n--;
            line->latest = f;
        }
    }
}

static void remove_marked_files(log_import *import)
{
    for (log_fact *fact = import->facts.at; fact < import->facts.at + import->facts.n; fact++)
        if (log_file_of(import, fact)->is_copy)
            fact->kind = FACT_REMOVED;
    log_sort(&import->facts, log_by_order);
    size_t kept = 0;
    for (size_t i = 0; i < import->runs_n; i++)
        if (!log_file_of(import, &import->runs[i].first)->is_copy)
            import->runs[kept++] = import->runs[i];
    import->runs_n = kept;
    for (uint32_t i = 0; i < import->result.files_n; i++)
        if (import->files[i].is_copy)
            log_discount_lines(import, import->files[i].used[import->format]);
}

/* ---- overlaps ---- */

/* Whether `later` begins with the lines that `earlier` has from this position on, until one of
 * the two ends. A last line without a newline may be cut, and need not be equal. */
static bool continues(const log_file *later, const log_file *earlier, size_t position)
{
    const size_t rest = earlier->hashes_n - position;
    size_t equal = 0;
    while (equal < rest && equal < later->hashes_n &&
           later->hashes[equal] == earlier->hashes[position + equal])
        equal++;
    return equal + earlier->unterminated >= rest ||
           equal + later->unterminated >= later->hashes_n;
}

static candidate *root_of(candidate *f)
{
    while (f->joined) {
        if (f->joined->joined) /* shortens the path for the next search */
            f->joined = f->joined->joined;
        f = f->joined;
    }
    return f;
}

/* The file that is worth more names the server. */
static void join(candidate *one, candidate *other)
{
    one = root_of(one);
    other = root_of(other);
    if (one < other)
        one->joined = other;
    else if (other < one)
        other->joined = one;
}

static void find_prefixes(const comparison *c, candidate **by_file)
{
    const log_import *import = c->import;
    for (candidate *f = c->files; f < c->files + c->n; f++)
        by_file[f->file - import->files] = f;
    for (uint32_t i = 1; i <= import->parts_n; i++) {
        const log_part *part = &import->parts[i];
        candidate *f = by_file[part->file];
        if (!f || !*part->host)
            continue;
        if (!f->has_hosts)
            f->prefix = part;
        else if (f->prefix &&
                 (f->prefix->host != part->host || f->prefix->program != part->program))
            f->prefix = NULL;
        f->has_hosts = true;
    }
}

/* A host names a server before a file does. So plain files take the host and the program of a
 * file that they overlap. */
static void share_prefixes(const comparison *c, candidate *const *by_file)
{
    for (candidate *f = c->files; f < c->files + c->n; f++)
        if (f->shared_prefix)
            root_of(f)->shared_prefix = f->shared_prefix;
    for (uint32_t i = 1; i <= c->import->parts_n; i++) {
        log_part *part = &c->import->parts[i];
        candidate *f = by_file[part->file];
        const log_part *prefix = f && !f->has_hosts ? root_of(f)->shared_prefix : NULL;
        if (prefix) {
            part->host = prefix->host;
            part->program = prefix->program;
        }
    }
}

static void join_overlaps(const comparison *c)
{
    sim_key_table stems = {0};  /* the value is 1 + a file with that stem */
    sim_key_table firsts = {0}; /* the value is the file that begins with that line */
    candidate **by_file = sim_alloc(c->import->result.files_n * sizeof(candidate *));
    find_prefixes(c, by_file);
    for (uint32_t f = 0; f < c->n; f++) {
        candidate *own = &c->files[f];
        uint32_t *sibling = sim_key_value(&stems, (uintptr_t)own->file->stem, 0, 0);
        if (*sibling)
            join(own, &c->files[*sibling - 1]);
        *sibling = f + 1;
        if (own->begins_elsewhere && !own->is_copy && own->file->has_stamps) {
            const uint32_t number = add_hash(&firsts, own->file->hashes[0]);
            firsts.at[number].value = f;
        }
    }
    for (candidate *earlier = c->files; earlier < c->files + c->n; earlier++) {
        const log_file *file = earlier->file;
        for (size_t i = 0; !earlier->is_copy && i < file->hashes_n; i++) {
            const uint32_t number = find_hash(&firsts, file->hashes[i]);
            if (!number || (i && file->hashes[i - 1] == file->hashes[i]))
                continue;
            candidate *later = &c->files[firsts.at[number].value];
            const bool lends_prefix =
                later->has_hosts != earlier->has_hosts && !later->shared_prefix;
            const bool is_new = lends_prefix || root_of(later) != root_of(earlier);
            if (!is_new || !continues(later->file, file, i))
                continue;
            join(later, earlier);
            if (lends_prefix)
                later->shared_prefix = later->has_hosts ? later->prefix : earlier->prefix;
        }
    }
    for (candidate *f = c->files; f < c->files + c->n; f++)
        f->file->stem = root_of(f)->file->stem;
    share_prefixes(c, by_file);
    free(by_file);
    sim_key_table_free(&stems);
    sim_key_table_free(&firsts);
}

void log_remove_copies(log_import *import)
{
    const uint32_t files_n = import->result.files_n;
    comparison c = {.import = import, .files = sim_alloc((files_n + 1) * sizeof *c.files)};
    bool has_cut_copy = false;
    if (files_n > 1)
        log_mark_cut_copies(import);
    for (uint32_t i = 0; i < files_n; i++) {
        has_cut_copy |= import->files[i].is_copy;
        if (import->files[i].hashes_n && !import->files[i].is_copy)
            c.files[c.n++].file = &import->files[i];
    }
    const bool shares_lines = c.n > 1 && find_beginnings(&c);
    if (shares_lines) {
        count_holders(&c);
        rank_files(&c);
        mark_copies(&c);
        join_overlaps(&c);
    }
    if (shares_lines || has_cut_copy)
        remove_marked_files(import);
    sim_key_table_free(&c.hashes);
    free(c.lines);
    free(c.files);
    for (log_file *file = import->files; file < import->files + files_n; file++) {
        free(file->hashes);
        file->hashes = NULL;
    }
}
