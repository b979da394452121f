/* findings.c - groups failing runs by cause, and writes one scenario file for each group. */
#include "sim/base/hash.h"
#include "sim/base/memory.h"
#include "sim/os/os.h"
#include "tools/io/write_scenario.h"
#include "tools/search/campaign.h"

#include <ctype.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

void campaign_finding_path(const char *folder, const char *title, const char *cause,
                           sim_text *out)
{
    sim_text name = {0};
    for (const char *at = title; *at && *at != ','; at++) {
        const unsigned char letter = (unsigned char)*at;
        sim_text_char(&name, (char)(isalnum(letter) ? tolower(letter) : '_'));
    }
    sim_text_format(&name, "-%06" PRIx64 ".scenario",
                    sim_hash_bytes(0, cause, strlen(cause)) >> 40);
    files_join(out, folder, name.at);
    sim_text_free(&name);
}

campaign_finding *campaign_finding_of(campaign *c, const char *cause, const char *title)
{
    for (size_t i = 0; i < c->findings_n; i++)
        if (strcmp(c->findings[i].cause.at, cause) == 0)
            return &c->findings[i];
    c->findings =
        sim_grow(c->findings, &c->findings_capacity, c->findings_n + 1, sizeof *c->findings);
    campaign_finding *f = &c->findings[c->findings_n++];
    *f = (campaign_finding){.examples_max = 1};
    sim_text_put(&f->cause, cause);
    sim_text_put(&f->title, title);
    campaign_finding_path(c->folder, title, cause, &f->path);
    return f;
}

static void drop_last_example(campaign_finding *f)
{
    campaign_example *e = &f->examples[--f->examples_n];
    sim_text_free(&e->text);
    sim_text_free(&e->message);
}

campaign_example *campaign_add_example(campaign_finding *f, uint64_t seed, const char *text,
                                       const char *message)
{
    uint32_t at = 0;
    while (at < f->examples_n && f->examples[at].seed < seed)
        at++;
    if (at >= f->examples_max || (at < f->examples_n && f->examples[at].seed == seed))
        return NULL;
    if (f->examples_n >= f->examples_max)
        drop_last_example(f);
    campaign_example *e = &f->examples[at];
    memmove(e + 1, e, (f->examples_n++ - at) * sizeof *e);
    *e = (campaign_example){.seed = seed, .cost = INT32_MAX};
    sim_text_put(&e->text, text);
    sim_text_put(&e->message, message);
    return e;
}

const campaign_example *campaign_best_example(const campaign_finding *f)
{
    const campaign_example *best = f->examples;
    for (uint32_t i = 1; i < f->examples_n; i++)
        if (f->examples[i].cost < best->cost)
            best = &f->examples[i];
    return best;
}

void campaign_reproducer(const campaign *c, const campaign_finding *f, sim_text *out)
{
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " run%s ", c->subject.at);
    cmd_shell_word(f->path.at, out);
}

int campaign_write_finding(const campaign *c, campaign_finding *f)
{
    if (f->known)
        return CMD_OK;
    if (!f->usual_path.len)
        sim_text_put(&f->usual_path, f->path.at);
    const campaign_example *e = campaign_best_example(f);
    sim_text comment = {0}, file = {0};
    cmd_clean(e->message.at, e->message.len, false, &comment);
    if (c->searches)
        sim_text_format(&comment, "\nFound by wavetank fuzz with seed %" PRIu64 ".", e->seed);
    if (e->at_limit)
        sim_text_put(&comment,
                     c->searches
                         ? "\nShrinking reached its limit; wavetank shrink has a higher one."
                         : "\nShrinking reached its limit.");
    else if (!e->shrunk)
        sim_text_put(&comment, "\nShrinking was cut short; wavetank shrink continues it.");
    sim_text_lines(&file, comment.at, "# ");
    sim_text_format(&file, "scenario \"%s\"\n%s", f->title.at, e->text.at);
    files_error error;
    const bool written = files_write_finding(f->usual_path.at, file.at, &f->path, &error);
    sim_text_free(&comment);
    sim_text_free(&file);
    if (!written && c->searches)
        cmd_message("seed %" PRIu64 " fails: %s: %s", e->seed, f->title.at, e->message.at);
    return written ? CMD_OK : cmd_write_failed(&error);
}

void campaign_explain_path(const campaign_finding *f)
{
    sim_text note = {0};
    if (f->usual_path.len)
        files_explain_finding(f->usual_path.at, f->path.at, &note);
    if (note.len)
        (void)fputs(note.at, stderr);
    sim_text_free(&note);
}

void campaign_add_totals(campaign_totals *sum, const campaign_totals *part)
{
    sum->runs += part->runs;
    sum->commands += part->commands;
    sum->events += part->events;
    sum->cut_short += part->cut_short;
    sum->reached |= part->reached;
}

void campaign_free(campaign *c)
{
    for (size_t i = 0; i < c->findings_n; i++) {
        campaign_finding *f = &c->findings[i];
        while (f->examples_n)
            drop_last_example(f);
        sim_text_free(&f->cause);
        sim_text_free(&f->title);
        sim_text_free(&f->path);
        sim_text_free(&f->usual_path);
    }
    for (uint32_t i = 0; i < c->space.starts_n; i++)
        sim_text_free(&c->space.starts[i].text);
    free(c->space.starts);
    free(c->findings);
    free(c->merged);
    json_decref(c->earlier);
    sim_text_free(&c->subject);
}
