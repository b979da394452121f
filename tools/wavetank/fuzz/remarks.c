/* remarks.c - collects remarks, and presents them as files, text and JSON (see remarks.h). */
#include "tools/wavetank/fuzz/remarks.h"
#include "sim/base/memory.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/write_scenario.h"
#include "traces/conduct/breaches.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char opening[] =
    "# A remark of wavetank fuzz: this run passes, but breaks a rule.\n";

static const trace_rule *rule_of(const remark *r)
{
    return trace_rule_named(r->example.step.rule);
}

void remarks_add(remark_list *list, uint64_t runs, const remark_example *example,
                 const char *text)
{
    const trace_rule *rule = trace_rule_named(example->step.rule);
    if (!rule)
        return;
    size_t at = 0;
    while (at < list->n && rule_of(&list->at[at]) < rule)
        at++;
    if (at == list->n || rule_of(&list->at[at]) != rule) {
        list->at = sim_grow(list->at, &list->capacity, list->n + 1, sizeof *list->at);
        memmove(&list->at[at + 1], &list->at[at], (list->n++ - at) * sizeof *list->at);
        list->at[at] = (remark){.example = *example, .text = sim_text_of(text)};
    }
    remark *r = &list->at[at];
    r->runs += runs;
    if (*text && example->seed < r->example.seed) {
        r->example = *example;
        sim_text_set(&r->text, text);
    }
}

void remarks_write(remark_list *list, const char *folder, const scenario_settings *settings)
{
    for (size_t i = 0; i < list->n; i++) {
        remark *r = &list->at[i];
        sim_text name = sim_text_formatted("remarks/%s.scenario", rule_of(r)->name);
        sim_text usual = {0};
        sim_text file =
            sim_text_formatted("%s# %s\n# Event %" PRIu64 ": %s\n", opening,
                               rule_of(r)->statement, r->example.seq, r->example.step.deed);
        scenario_write_with_settings(r->text.at, settings, &file);
        files_join(&usual, folder, name.at);
        files_error error;
        if (!files_write_example(usual.at, file.at, &r->path, &error))
            cmd_message("fuzz: a remark has no file: %s", error.text);
        sim_text_free(&name);
        sim_text_free(&usual);
        sim_text_free(&file);
    }
}

void remarks_find_stored(const char *folder, files_list *out)
{
    files_list all = {0};
    if (files_exists(folder))
        (void)files_walk(folder, ".scenario", &all, &(files_error){0});
    for (size_t i = 0; i < all.n; i++)
        if (strstr(all.at[i], "remarks"))
            files_list_add(out, all.at[i]);
    files_list_free(&all);
}

bool remarks_read(const char *path, const char *rule, sim_text *out)
{
    sim_text file = {0};
    const char *name = sim_file_name(path);
    const bool is_read = sim_starts_with(name, rule) && name[strlen(rule)] == '.' &&
                         files_read(path, SCENARIO_TEXT_MAX, &file, &(files_error){0}) &&
                         file.len && remarks_is_file(file.at);
    for (const char *line = file.at; is_read && *line;) {
        const size_t len = strcspn(line, "\n");
        if (len && *line != '#')
            sim_text_format(out, "%.*s\n", (int)len, line);
        line += len + (line[len] == '\n');
    }
    sim_text_free(&file);
    return out->len > 0;
}

bool remarks_is_file(const char *text)
{
    return strncmp(text, opening, strlen(opening) - 1) == 0;
}

static void put_command(const remark *r, const char *subject, bool can_debug, sim_text *out)
{
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " replay%s --at %" PRIu64 "%s ", can_debug ? " --debug" : "",
                    r->example.seq, subject);
    cmd_shell_word(r->path.at, out);
}

void remarks_put(const remark_list *list, uint64_t reviewed, const char *subject,
                 bool can_debug, sim_text *out)
{
    for (size_t i = 0; i < list->n; i++) {
        const remark *r = &list->at[i];
        const char *deed = r->example.step.deed;
        sim_text_format(out,
                        "remark %s: %s\n       broken in %" PRIu64 " of %" PRIu64
                        " sampled run%s that passed, first with seed %" PRIu64 "\n       ",
                        rule_of(r)->name, rule_of(r)->statement, r->runs, reviewed,
                        sim_plural(reviewed), r->example.seed);
        cmd_clean(deed, strlen(deed), false, out);
        if (r->path.len) {
            sim_text_put(out, "\n       ");
            put_command(r, subject, can_debug, out);
        }
        sim_text_char(out, '\n');
    }
}

json_t *remarks_as_json(const remark_list *list, const char *subject, bool can_debug)
{
    json_t *all = json_array();
    for (size_t i = 0; i < list->n; i++) {
        const remark *r = &list->at[i];
        json_t *one = json_pack("{s:s, s:I, s:o, s:s, s:I}", "rule", rule_of(r)->name, "runs",
                                (json_int_t)r->runs, "first_seed",
                                json_sprintf("%" PRIu64, r->example.seed), "deed",
                                r->example.step.deed, "event", (json_int_t)r->example.seq);
        if (!subject) {
            json_object_set_new(one, "text", json_string(r->text.at));
        } else if (r->path.len) {
            sim_text command = {0};
            put_command(r, subject, can_debug, &command);
            json_object_set_new(one, "file", json_string(r->path.at));
            json_object_set_new(one, "replay", json_string(command.at));
            sim_text_free(&command);
        }
        json_array_append_new(all, one);
    }
    return all;
}

void remarks_merge(remark_list *list, const json_t *recorded)
{
    for (size_t i = 0; i < json_array_size(recorded); i++) {
        const char *rule, *seed, *deed, *text;
        json_int_t runs, seq;
        remark_example e = {0};
        if (json_unpack(json_array_get(recorded, i), "{s:s, s:I, s:s, s:s, s:I, s:s}", "rule",
                        &rule, "runs", &runs, "first_seed", &seed, "deed", &deed, "event", &seq,
                        "text", &text) != 0 ||
            !sim_parse_u64(seed, strlen(seed), &e.seed))
            continue;
        e.seq = (uint64_t)seq;
        (void)snprintf(e.step.rule, sizeof e.step.rule, "%s", rule);
        (void)snprintf(e.step.deed, sizeof e.step.deed, "%s", deed);
        remarks_add(list, (uint64_t)runs, &e, text);
    }
}

void remarks_free(remark_list *list)
{
    for (size_t i = 0; i < list->n; i++) {
        sim_text_free(&list->at[i].text);
        sim_text_free(&list->at[i].path);
    }
    free(list->at);
    *list = (remark_list){0};
}
