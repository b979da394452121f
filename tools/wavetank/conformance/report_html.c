/* report_html.c - the result as one page that needs no script and no other file. */
#include "sim/base/input.h"
#include "tools/wavetank/conformance/conformance.h"
#include "tools/wavetank/io/junit.h"
#include "tools/wavetank/io/machine_paths.h"
#include "tools/wavetank/load/load.h"
#include "traces/picture/picture.h"

static const char head[] =
    "<!DOCTYPE html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n"
    "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"
    "<title>Raft conformance</title>\n<style>\n"
    ":root{color-scheme:light dark}\n"
    "body{font:15px/1.45 system-ui,sans-serif;max-width:72rem;margin:2rem auto;padding:0 "
    "1rem}\n"
    "h2{margin:2.5rem 0 .5rem}small{font-weight:400;opacity:.75}\n"
    "h2,p,li,summary{overflow-wrap:anywhere}\n"
    "figure{margin:1rem 0;overflow-x:auto}figure>svg{display:block}\n"
    "table{border-collapse:collapse;font-variant-numeric:tabular-nums}\n"
    "th,td{padding:.2rem .6rem;border-bottom:1px solid #8884;text-align:right}\n"
    "thead th{font-size:13px;vertical-align:bottom}\n"
    "th:first-child,th[colspan],td.first-cause{text-align:left}\n"
    "pre{background:#8881;padding:.6rem;font-size:13px;white-space:pre-wrap;"
    "overflow-wrap:anywhere}\n"
    "section>details{border-top:1px solid #8884;padding:.4rem 0}\n"
    "details details{margin:.3rem 1rem}summary{cursor:pointer}\n"
    "summary>span{display:block;margin-left:5.2rem;font-size:13px}\n"
    "b[data-class]{display:inline-block;width:4.2em;text-align:center;border-radius:3px}\n"
    "[data-class=safety]{background:#e5484d66}[data-class=crash]{background:#f7801566}\n"
    "[data-class=stuck]{background:#ffd00066}[data-class=differs]{background:#8882}\n"
    "[data-class='as expected']{background:#30a46c33}\n"
    ".parts th,.parts td{text-align:left}.parts [data-verdict]{white-space:nowrap}\n"
    "[data-verdict=passed]{background:#30a46c55}[data-verdict=unsafe]{background:#e5484d66}\n"
    "[data-verdict=crash]{background:#f7801566}[data-verdict=stuck]{background:#ffd00066}\n";

static const char about_counts[] =
    "<p>A scenario is <em>safe</em> if no invariant was violated and the engine did not crash. "
    "It is <em>as expected</em> if the engine also behaved like the built-in Raft.</p>\n";

static const char about_causes[] =
    "<p>Failed scenarios and random runs are grouped by cause, the most urgent first. A "
    "<em>trap</em> is a script that exposes a known Raft bug.</p>\n"
    "<p><b data-class=\"safety\">safety</b> An invariant of Raft is violated.<br>\n"
    "<b data-class=\"crash\">crash</b> The engine dies, hangs or does not start.<br>\n"
    "<b data-class=\"stuck\">stuck</b> A healthy majority makes no progress.";

static const char about_differences[] = "<br>\n<b data-class=\"differs\">differs</b> The "
                                        "behavior is different, but not shown to be "
                                        "wrong.";

static const char about_permissions[] =
    "<p><code>wavetank conformance</code> and the replay commands run each engine with your "
    "permissions and without a sandbox. For a course, this runs the students' code: use a "
    "container or a separate account.</p>\n";

/* Appends markup, escaped text, and markup. */
/* The page is for sharing.  Only the folders of `data` stay in its paths. */
static void put_with_data(sim_text *out, const data_folders *data, const char *before,
                          const char *text, const char *after)
{
    sim_text shared = {0};
    machine_paths_remove(text, data, &shared);
    sim_text_put(out, before);
    junit_escape(shared.at, out);
    sim_text_put(out, after);
    sim_text_free(&shared);
}

static void put(sim_text *out, const char *before, const char *text, const char *after)
{
    put_with_data(out, &(data_folders){0}, before, text, after);
}

/* Its comments may quote a library's stack, but the paths in its commands are keys. */
static void put_scenario(const char *text, sim_text *out)
{
    data_folders keys = {0};
    data_folders_add_scenario(&keys, text);
    put_with_data(out, &keys, "<details><summary>The shortest scenario</summary><pre>", text,
                  "</pre></details>\n");
    data_folders_free(&keys);
}

/* ---- tables ------------------------------------------------------------------------------ */

static void begin_row(const conformance *c, size_t engine, sim_text *out)
{
    sim_text_format(out, "\n<tr><th scope=\"row\"><a href=\"#engine-%zu\">", engine + 1);
    put(out, "", c->engines[engine].label, "</a>");
}

static void put_totals(const conformance *c, sim_text *out)
{
    sim_text_put(out, "<figure><table><thead><tr><th><th colspan=\"4\">Scenarios"
                      "<th colspan=\"5\">Causes<tr><th>engine<th>run<th>safe<th>as expected"
                      "<th>not applicable<th>safety<th>crash<th>stuck<th>differs"
                      "<th colspan=\"1\">fix first<tbody>");
    for (size_t i = 0; i < c->engines_n; i++) {
        const conformance_engine *e = &c->engines[i];
        if (e->lab.is_lab)
            continue;
        const conformance_counts n = conformance_count(c, e, NULL);
        begin_row(c, i, out);
        put(out, " <small>", e->version.at, "</small>");
        sim_text_format(out, "<td>%zu<td>%zu<td>%zu<td>%zu", n.ran, n.safe,
                        n.of[VERDICT_PASSED], n.of[VERDICT_NOT_APPLICABLE]);
        for (search_result grade = VERDICT_VIOLATION; grade >= VERDICT_UNMET; grade--) {
            const size_t causes = conformance_causes_in(e, grade);
            sim_text_format(out, "<td data-class=\"%s\">%zu",
                            causes ? conformance_class_names[grade] : "", causes);
        }
        put(out, "<td class=\"first-cause\">",
            conformance_fails(e) ? e->causes->result.title : "", "");
    }
    sim_text_put(out, "</table></figure>\n");
}

static void put_features(const conformance *c, sim_text *out)
{
    sim_text_put(out, "<h2>Scenarios by feature <small>as expected/safe/run</small></h2>\n"
                      "<figure><table><thead><tr><th>engine");
    const size_t headings = out->len;
    for (size_t i = 0; i < c->features.n; i++)
        put(out, "<th>", c->features.at[i], "");
    for (size_t i = headings; i < out->len; i++)
        if (out->at[i] == '_')
            out->at[i] = ' ';
    sim_text_put(out, "<tbody>");
    for (size_t engine = 0; engine < c->engines_n; engine++) {
        if (c->engines[engine].lab.is_lab)
            continue;
        begin_row(c, engine, out);
        for (size_t i = 0; i < c->features.n; i++) {
            const conformance_counts n =
                conformance_count(c, &c->engines[engine], c->features.at[i]);
            const char *worst = conformance_class_names[n.worst];
            sim_text_format(out, "<td data-class=\"%s\" title=\"%s\">", worst, worst);
            if (n.ran)
                sim_text_format(out, "%zu/%zu/%zu", n.of[VERDICT_PASSED], n.safe, n.ran);
            else
                sim_text_put(out, "-");
        }
    }
    sim_text_put(out, "</table></figure>\n");
}

static void put_verdict(const lab_part_result *result, sim_text *out)
{
    const char *name = lab_verdict_names[result->verdict];
    put(out, "<td title=\"", result->reason, "\"");
    sim_text_format(out, " data-verdict=\"%s\">%s", name, name);
}

static void put_class(const conformance *c, sim_text *out)
{
    sim_text_put(out, "<figure><table class=\"parts\" id=\"class\"><thead><tr><th>student");
    for (lab_part part = 0; part < LAB_PARTS; part++)
        sim_text_format(out, "<th>%s %s", lab_part_names[part], lab_part_topics[part]);
    sim_text_put(out, "<th>fix first<tbody>");
    for (size_t i = 0; i < c->engines_n; i++) {
        const conformance_engine *e = &c->engines[i];
        if (!e->lab.is_lab)
            continue;
        begin_row(c, i, out);
        for (lab_part part = 0; part < LAB_PARTS; part++)
            put_verdict(&e->lab.parts[part], out);
        put(out, "<td>", conformance_lab_remark(e), "");
    }
    put(out, "</table></figure>\n<p>", LAB_NEVER_TRIED, "</p>\n");
}

static void put_parts(const conformance_engine *e, sim_text *out)
{
    sim_text_put(out, "<figure><table class=\"parts\">");
    for (lab_part part = 0; part < LAB_PARTS; part++) {
        sim_text_format(out, "\n<tr><th scope=\"row\">%s %s", lab_part_names[part],
                        lab_part_topics[part]);
        put_verdict(&e->lab.parts[part], out);
        put(out, "<td>", e->lab.parts[part].reason, "");
    }
    sim_text_put(out, "</table></figure>\n");
}

/* ---- engines ----------------------------------------------------------------------------- */

/* Lists the scenarios of a cause, or without one, those that are not applicable. */
static void put_scenarios(const conformance *c, const conformance_engine *e,
                          const conformance_cause *cause, const char *heading, sim_text *out)
{
    size_t listed = 0;
    for (size_t i = 0; i < c->scenarios_n && i < e->counted; i++) {
        const bool is_listed = cause ? conformance_run_has(&e->runs[i], cause)
                                     : e->runs[i].result.result == VERDICT_NOT_APPLICABLE;
        if (!is_listed)
            continue;
        if (!listed++)
            put(out, "<details><summary>", heading, "</summary><ul>\n");
        put(out, "<li><code>", c->scenarios[i].name.at, "</code>: ");
        put(out, "", e->runs[i].result.message, "\n");
    }
    if (listed)
        sim_text_put(out, "</ul></details>\n");
}

static void put_cause(const conformance *c, const conformance_engine *e,
                      const conformance_cause *cause, sim_text *out)
{
    const char *grade = conformance_class_names[cause->result.result];
    sim_text frequency = {0}, command = {0}, source = {0}, path = {0};
    conformance_frequency(cause, &frequency);
    conformance_replay_command(c, e, cause, &command);
    sim_text_format(out, "<details%s><summary><b data-class=\"%s\">%s</b> ",
                    cause == e->causes && conformance_fails(e) ? " open" : "", grade, grade);
    sim_text_put(out, cause->known ? "known: " : "");
    if (conformance_part_of(e, cause))
        put(out, "", conformance_part_of(e, cause), ": ");
    put(out, "", cause->result.title, " ");
    put(out, "<small>", frequency.at, "</small>");
    put(out, "<span>", cause->result.message, "</span></summary>\n");
    if (*cause->result.library)
        put(out, "<p>", cause->result.library, "</p>\n");
    if (cause->race.len)
        put(out, "<p style=\"white-space:pre-line\">", cause->race.at, "</p>\n");
    sim_text circumstances = {0};
    conformance_circumstances(e, cause, &circumstances);
    if (circumstances.len)
        put(out, "<p style=\"white-space:pre-line\">", circumstances.at, "</p>\n");
    sim_text_free(&circumstances);
    sim_text usable = {0};
    machine_paths_remove_from_command(command.at, &usable);
    put(out, "<pre>", usable.at, "</pre>\n");
    sim_text_free(&usable);
    if (cause->path)
        load_source_path(cause->path, &path);
    if (path.len && files_read(path.at, SCENARIO_TEXT_MAX, &source, &(files_error){0}) &&
        sim_text_decode(&source, &(sim_decode_error){0}))
        put_scenario(source.at, out);
    if (cause->report.len)
        put(out, "<details><summary>Its report</summary><pre>", cause->report.at,
            "</pre><p><code>wavetank help notation</code> explains the signs.</p></details>\n");
    put_scenarios(c, e, cause, "All scenarios with this cause", out);
    if (cause->pictures.len)
        sim_text_format(out, "<figure>%s</figure>\n", cause->pictures.at);
    sim_text_put(out, "</details>\n");
    sim_text_free(&frequency);
    sim_text_free(&command);
    sim_text_free(&source);
    sim_text_free(&path);
}

static void put_engine(const conformance *c, const conformance_engine *e, sim_text *out)
{
    sim_text extent = {0};
    conformance_extent(c, e, &extent);
    sim_text_format(out, "<section id=\"engine-%td\">", e - c->engines + 1);
    put(out, "<h2>", e->label, " ");
    put(out, "<small>", e->version.at, "</small></h2>\n");
    put(out, "<p style=\"white-space:pre-wrap\">", extent.at, "</p>\n");
    if (e->contradiction.len)
        put(out, "<pre>", e->contradiction.at, "</pre>\n");
    if (e->lab.is_lab && !e->lab.not_judged)
        put_parts(e, out);
    for (size_t i = 0; i < conformance_causes_shown(c, e); i++)
        put_cause(c, e, &e->causes[i], out);
    put_scenarios(c, e, NULL, "Scenarios that are not applicable", out);
    sim_text_put(out, "</section>\n");
    sim_text_free(&extent);
}

void conformance_html(const conformance *c, sim_text *out)
{
    sim_text_put(out, head);
    trace_picture_style(TRACE_PICTURE_AUTO, out);
    const size_t labs = conformance_count_labs(c);
    const bool has_counts = labs < c->engines_n;
    sim_text_put(out, "</style>\n<h1>Raft conformance</h1>\n");
    if (labs)
        put_class(c, out);
    sim_text_format(out, "%s%s%s</p>\n%s", has_counts ? about_counts : "", about_causes,
                    has_counts || c->shows_differences ? about_differences : "",
                    about_permissions);
    if (has_counts)
        put_totals(c, out);
    if (has_counts && c->features.n)
        put_features(c, out);
    for (size_t i = 0; i < c->engines_n; i++)
        put_engine(c, &c->engines[i], out);
    sim_text_put(out, "</html>\n");
}
