/* cause_text.c - builds the texts of a verdict, which have a fixed size (see verdict.h). */
#include "scenarios/search/verdict.h"
#include "sim/builds.h"
#include "sim/checker/rules.h"
#include "sim/engine_settings.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

void search_begin_verdict(search_verdict *v, search_result result, const char *name,
                          const char *detail)
{
    v->result = result;
    snprintf(v->title, sizeof v->title, "%s%s", name, detail);
    snprintf(v->cause, sizeof v->cause, "%s:", v->title);
}

void search_name_library(search_verdict *v, const sim_engine *engine,
                         const sim_options *options)
{
    if (engine == &sim_engine_native)
        return;
    if (options)
        memcpy(v->modes, options->modes, sizeof v->modes);
    sim_text text = {0};
    const sim_builds *pair = sim_builds_of(engine);
    for (size_t build = 0; pair && build < SIM_BUILDS; build++) {
        const sim_engine *own = pair->of[build];
        sim_text_format(&text, "%s%s: %s%s%s", build ? "; " : "", sim_build_names[build],
                        own->name, own->version ? " " : "", own->version ? own->version : "");
    }
    if (!pair)
        sim_engine_describe(engine, options, &text);
    *v->library = '\0';
    search_append_line(v->library, text.at);
    if (strlen(v->library) + 5 >= sizeof v->library) { /* it was cut off */
        const size_t len =
            sim_text_fitting(v->library, strlen(v->library), sizeof v->library - 8);
        memcpy(v->library + len, "...", sizeof "...");
    }
    sim_text_free(&text);
}

void search_name_builds(search_verdict *v, const sim *t)
{
    const sim_builds *pair = sim_builds_of(sim_engine_of(t));
    sim_text text = {0};
    for (size_t build = SIM_BUILDS; pair && build--;) {
        const char *version = pair->of[build]->version ? pair->of[build]->version : "";
        sim_text_format(&text, "%s%s%s%s:", text.len ? "; " : "", sim_build_names[build],
                        *version ? " " : "", version);
        const size_t before = text.len;
        for (sim_id id = 1; id <= (sim_id)sim_nodes(t); id++)
            if (sim_node_options_of(t, id)->build == build)
                sim_text_format(&text, " %s", sim_name(t, id));
        sim_text_put(&text, text.len == before ? " no node" : "");
    }
    char line[SEARCH_CAUSE_BYTES] = "";
    search_append_line(line, pair ? text.at : "");
    const size_t len = sim_text_fitting(line, strlen(line), sizeof v->builds - 1);
    memcpy(v->builds, line, len);
    v->builds[len] = '\0';
    sim_text_free(&text);
}

void search_append_line(char *to, const char *text)
{
    size_t used = strlen(to);
    for (size_t left = strcspn(text, "\n"); left && used + 5 < SEARCH_CAUSE_BYTES;) {
        if (*text >= ' ' && *text <= '~') { /* each run of a known cause comes here */
            to[used++] = *text++;
            left--;
            continue;
        }
        bool printable;
        const size_t len = sim_text_next(text, left, &printable);
        memcpy(to + used, printable ? text : "?", printable ? len : 1);
        used += printable ? len : 1;
        text += len;
        left -= len;
    }
    to[used] = '\0';
}

void search_append_wording(char *cause, const char *text, const char *stops, const sim *t)
{
    for (const char *end = text + strcspn(text, stops); text < end; text++) {
        size_t len = 0;
        bool has_digit = false;
        for (; isalnum((unsigned char)text[len]) || text[len] == '_'; len++)
            has_digit |= isdigit((unsigned char)text[len]) != 0;
        char word[64];
        snprintf(word, sizeof word, " %.*s", (int)len, text);
        if (len && !has_digit && !(t && sim_node_named(t, text, len)) &&
            strcmp(word, " learners") != 0)
            search_append_line(cause, word);
        text += len;
    }
}

search_verdict search_verdict_of_course(run_course course, const char *title)
{
    search_verdict v = {.result = VERDICT_CRASH, .took_another_course = true};
    (void)snprintf(v.title, sizeof v.title, "%s", title);
    search_append_line(v.cause, title);
    search_append_line(v.message, run_course_reason(course));
    return v;
}

const char *search_evidence_of(const char *cause)
{
    const char *words = strstr(cause, ": ");
    check_rule found = RULE_COUNT;
    for (check_rule rule = 0; words && rule < RULE_COUNT; rule++) {
        const char *own = check_rules[rule].cause; /* it can be the beginning of another's */
        if (sim_starts_with(cause, sim_invariants[check_invariant_of(rule)].name) &&
            sim_starts_with(words + strlen(": "), own) &&
            (found == RULE_COUNT || strlen(own) > strlen(check_rules[found].cause)))
            found = rule;
    }
    if (found == RULE_COUNT || check_rules[found].class_id == CHECK_OWN)
        return NULL;
    return check_is_risk(found) ? "rule" : "fact";
}
