/* scenario.c - a scenario as a whole: from its text to what its callers can ask. */
#include "scenarios/lang/commands/commands.h"
#include "scenarios/lang/parser.h"
#include "sim/base/memory.h"

#include <stdlib.h>
#include <string.h>

static const char *base_name(sim_arena *a, const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    const char *dot = strrchr(name, '.');
    return sim_arena_text(a, name, dot && dot > name ? (size_t)(dot - name) : strlen(name));
}

/* It ends the run, so what follows it would be skipped in silence. */
static void violation_finish(lang_parser *p)
{
    const scenario *s = p->s;
    for (size_t i = 0; i + 1 < s->steps_n; i++)
        if (s->steps[i].args->ends) {
            const lang_step *next = &s->steps[i + 1];
            lang_mistake_line(p, next->line, next->frame,
                              "an expected violation ends the run: make it the last line",
                              "nothing is carried out after 'expect violation'");
            return;
        }
}

static void finish(lang_parser *p, const char *path)
{
    scenario *s = p->s;
    if (!s->title)
        s->title = base_name(p->arena, path);
    if (!s->about)
        s->about = "";
    lang_line first = {.file = &s->files[0], .number = 1, .source = ""};
    p->line = &first;
    p->frame = NULL;
    bool unread = p->diags->errors && !s->lines[0].n;
    if (!p->cluster_set && !p->cluster_missed && !unread)
        lang_mistake_line(p, &first, NULL, "write 'cluster 3'", "the scenario has no cluster");
    lang_section_now(p);
    for (size_t i = 0; i < s->sections_n; i++)
        if (!s->sections[i].title)
            s->sections[i].title = s->title;
    violation_finish(p);
    lang_members_finish(p);
    lang_presets_finish(p);
    if (!p->diags->errors) {
        lang_warn_of_half_cut_links(p);
        lang_warn_of_counts(p);
    }
}

scenario *scenario_parse(const char *path, const char *text, size_t len,
                         const scenario_loader *loader, const scenario_features *features,
                         scenario_diagnostics *diags)
{
    scenario *s = sim_alloc(sizeof *s);
    s->files = sim_alloc(LANG_FILES_MAX * sizeof *s->files);
    s->config = (sim_config){.seed = 1, .options_set = true};
    s->config.engine = sim_engine_used();
    s->config.app = sim_app_find("counter");
    sim_options_default(&s->config.options);
    lang_parser *p = sim_alloc(sizeof *p);
    p->s = s;
    p->arena = &s->arena;
    p->diags = diags;
    p->loader = loader;
    p->features = features;
    p->commands = scenario_commands;
    p->names = sim_arena_take(p->arena, (SIM_NODES_MAX + 2) * sizeof *p->names);
    p->names[0] = "";
    s->config.names = p->names + 1;
    lang_add_file(p, path, text, len);
    lang_line *first = sim_arena_take(&s->arena, sizeof *first);
    *first = (lang_line){.file = &s->files[0], .number = 1};
    s->setup_last = first;
    uint32_t before = diags->n;
    lang_unroll(p);
    finish(p, path);
    lang_sort_diagnostics(diags, before, s);
    free(p);
    return s;
}

void scenario_free(scenario *s)
{
    if (!s)
        return;
    for (uint32_t i = 0; i < s->files_n; i++)
        free(s->lines[i].at);
    free(s->files);
    free(s->cites);
    free(s->sections);
    free(s->steps);
    free(s->names);
    free(s->bugs);
    free(s->names_slots);
    free(s->counters);
    sim_text_free(&s->setup);
    sim_arena_free(&s->arena);
    free(s);
}

const char *scenario_title(const scenario *s)
{
    return s->title;
}

const char *scenario_about(const scenario *s)
{
    return s->about;
}

const char *const *scenario_cites(const scenario *s, uint32_t *n)
{
    *n = (uint32_t)s->cites_n;
    return s->cites;
}

const scenario_section *scenario_sections(const scenario *s, uint32_t *n)
{
    *n = (uint32_t)s->sections_n;
    return s->sections;
}

const scenario_file *scenario_files(const scenario *s, uint32_t *n)
{
    *n = s->files_n;
    return s->files;
}

const sim_config *scenario_config(const scenario *s)
{
    return &s->config;
}

void scenario_flatten(const scenario *s, sim_text *out)
{
    sim_text_add(out, s->setup.at, s->setup.len);
    for (size_t i = 0; i < s->steps_n; i++) {
        const lang_step *step = &s->steps[i];
        if (s->counters_n && (!i || step->section != step[-1].section))
            sim_text_format(out, "section \"%u\"\n", step->section + 1);
        for (const char *at = step->text; *at; at++) {
            sim_text_put(out, *at == '$' ? "\\" : "");
            sim_text_char(out, *at);
        }
        sim_text_char(out, '\n');
    }
}
