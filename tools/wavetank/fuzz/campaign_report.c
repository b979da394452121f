/* campaign_report.c - presents a campaign as text, JSON Lines and JUnit XML. */
#include "scenarios/search/flat_text.h"
#include "scenarios/search/situations.h"
#include "tools/wavetank/cli/results_asked.h"
#include "tools/wavetank/fuzz/builds.h"
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/cause_class.h"
#include "tools/wavetank/fuzz/documented.h"
#include "tools/wavetank/fuzz/finding_order.h"
#include "tools/wavetank/fuzz/library_line.h"
#include "tools/wavetank/io/files.h"
#include "tools/wavetank/io/junit.h"
#include "tools/wavetank/load/waivers.h"

#include <inttypes.h>
#include <jansson.h>
#include <string.h>

enum { DIFFERENCES_IN_FULL = 3 };

const char campaign_unverified_note[] =
    "The reason could not be verified: no suggested change makes the line hold.\n"
    "Shrinking has kept only the failure, and the reasons that its report gives, if any.";

const char campaign_scripted_note[] =
    "These steps replace the luck of a seed. They are one way to the failure, and not the "
    "original run's.";

uint64_t campaign_differing_runs(const campaign *c)
{
    uint64_t runs = 0;
    for (size_t i = 0; i < c->findings.n; i++)
        runs += campaign_is_difference(c, &c->findings.at[i]) ? c->findings.at[i].runs : 0;
    return runs;
}

bool campaign_judged_nothing(const campaign *c)
{
    return tally_judged_none(&c->totals.ends) && !cmd_interrupted &&
           (c->allows_differences || !campaign_differing_runs(c));
}

/* Whether it does not speak against the new build.  JSON has these in its summary, because
 * programs take every other line for a finding. */
static bool is_remark(const campaign *c, const finding *f)
{
    return (f->class == CLASS_BETTER || f->class == CLASS_FIXED || f->class == CLASS_IN_BOTH ||
            f->class == CLASS_UNDECIDED) &&
           !finding_is_listed_as_known(f) && !campaign_fails_for(c, f);
}

static size_t count_findings(const campaign *c, bool known)
{
    size_t n = 0;
    for (size_t i = 0; i < c->findings.n; i++)
        n += c->findings.at[i].known == known && !is_remark(c, &c->findings.at[i]);
    return n;
}

static uint64_t known_runs(const campaign *c)
{
    uint64_t runs = 0;
    for (size_t i = 0; i < c->findings.n; i++) {
        const finding *f = &c->findings.at[i];
        if (f->known)
            runs += finding_is_compared_cause(f) ? f->lone_runs : f->runs;
    }
    return runs;
}

static double known_share(const campaign *c)
{
    return c->totals.runs ? (double)known_runs(c) / (double)c->totals.runs : 0;
}

static uint32_t never_reached(const campaign *c)
{
    return search_situations_missed(c->situations, c->totals.reached);
}

/* Appends the command that steps through a difference in one build. */
static void put_replay_command(const campaign *c, const finding *f, build_side side,
                               sim_text *out)
{
    const uint64_t seq = finding_best_example(f)->step.begins[side];
    cmd_shell_word(os_program_name(), out);
    sim_text_put(out, " replay --step");
    if (seq)
        sim_text_format(out, " --at %" PRIu64, seq);
    sim_text_format(out, "%s ", side == BUILD_NEW ? c->subject.at : c->old_subject.at);
    cmd_shell_word(f->path.at, out);
}

/* Appends the differing step in each build, with the command that steps through it. */
static void put_difference(const campaign *c, const finding *f, sim_text *out)
{
    const shown_step *step = &finding_best_example(f)->step;
    for (build_side side = 0; side < BUILDS; side++) {
        sim_text_format(out, "%s build: ", build_names[side]);
        put_replay_command(c, f, side, out);
        sim_text_char(out, '\n');
        if (*step->events[side])
            sim_text_lines(out, step->events[side], "  ");
    }
    if (*step->values) {
        sim_text_put(out, "what differs (new, old):\n");
        sim_text_lines(out, step->values, "    ");
    }
}

static void put_measure_command(const finding *f, const char *one, const char *other,
                                sim_text *out)
{
    const finding_seeds seeds = finding_best_example(f)->seeds;
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " run --measure --seeds %" PRIu64 "..%" PRIu64 "%s%s ", seeds.first,
                    seeds.first + seeds.n - 1, one, other);
    cmd_shell_word(f->path.at, out);
}

/* One command would plant a bug in both builds, so each gets a line of its own then. */
static void put_measure_commands(const campaign *c, const finding *f, sim_text *out)
{
    const char *subject = c->subject.at;
    if (strstr(subject, " --bug ")) {
        put_measure_command(f, c->old_subject.at, " --out out/old", out);
        sim_text_char(out, '\n');
        put_measure_command(f, subject, " --out out/new", out);
    } else {
        put_measure_command(f, c->old_subject.at,
                            strstr(subject, " --engine ") ? subject : " --engine native", out);
    }
}

static void campaign_reproducer(const campaign *c, const finding *f, sim_text *out)
{
    if (finding_is_measured(f)) {
        put_measure_commands(c, f, out);
        return;
    }
    if (campaign_is_difference(c, f)) {
        put_replay_command(c, f, BUILD_NEW, out);
        return;
    }
    cmd_shell_word(os_program_name(), out);
    sim_text_format(out, " run%s", f->side == BUILD_NEW ? c->subject.at : c->old_subject.at);
    if (f->known) /* a new finding has its waivers in its file */
        waivers_put_flags(c->space.waived, out);
    sim_text_char(out, ' ');
    cmd_shell_word(f->path.at, out);
}

/* A user who has given those files to --known needs no pointer to them. */
static documented_bugs documented_like(const campaign *c, const finding *f)
{
    if (f->known || is_remark(c, f))
        return (documented_bugs){0};
    const finding_example *e = finding_best_example(f);
    documented_bugs like =
        documented_find(trace_or_empty(e->library.at), f->cause.at, e->text.at);
    for (size_t i = 0; like.files.n && i < c->known_files.n; i++)
        if (files_are_same(like.files.at[0], c->known_files.at[i]))
            documented_free(&like);
    return like;
}

/* ---- text -------------------------------------------------------------------------------- */

static void add_counts(const campaign *c, sim_text *out)
{
    sim_text_format(out, "%" PRIu64 " run%s in %.1f s: ", c->totals.runs,
                    sim_plural(c->totals.runs), (double)c->elapsed / 1e6);
    if (campaign_mixes(c)) {
        size_t causes = 0;
        for (size_t i = 0; i < c->findings.n; i++)
            causes += c->findings.at[i].side == BUILD_NEW;
        sim_text_format(out, "%zu cause%s", causes, sim_plural(causes));
        return;
    }
    if (campaign_compares(c)) {
        sim_text_format(out, "%" PRIu64 " with a difference", campaign_differing_runs(c));
        return;
    }
    const size_t fresh = count_findings(c, false), known = count_findings(c, true);
    sim_text_format(out, "%zu new finding%s", fresh, sim_plural(fresh));
    size_t allowed = 0;
    for (size_t i = 0; i < c->findings.n; i++)
        allowed += !c->findings.at[i].known && !campaign_fails_for(c, &c->findings.at[i]);
    if (allowed)
        sim_text_format(out, " (%zu transient and allowed)", allowed);
    if (known)
        sim_text_format(out, ", %zu known", known);
}

void campaign_describe_progress(const campaign *c, bool searching, const finding *shrunk,
                                sim_text *line)
{
    sim_text_put(line, !searching ? "shrinking  "
                       : shrunk   ? "searching and shrinking  "
                                  : "searching  ");
    if (c->searches) {
        add_counts(c, line);
    } else {
        const uint32_t left = search_count_commands(c->findings.at->examples->text.at);
        sim_text_format(line, "%" PRIu32 " command%s left", left, sim_plural(left));
    }
    const finding *named = shrunk; /* or else the newest one */
    for (size_t i = c->findings.n; !named && i--;)
        named = c->findings.at[i].known ? NULL : &c->findings.at[i];
    if (named)
        sim_text_format(line, " (%s)", named->title.at);
}

static library_use library_of_finding(const void *findings, size_t i)
{
    const finding *f = (const finding *)findings + i;
    const sim_text *library = &finding_best_example(f)->library;
    return (library_use){library->len ? library->at : "", f->known};
}

static library_list libraries_of(const campaign *c)
{
    return (library_list){c->findings.at, c->findings.n, library_of_finding};
}

/* A correct fix can uncover an older bug, which only the user can tell. */
static void put_advice(const finding *f, sim_text *out)
{
    if (f->is_more_often || finding_is_not_repeatable(f))
        return;
    if (f->old_failure.len)
        sim_text_format(out, "the old build alone also fails in this search: %s\n",
                        f->old_failure.at);
    sim_text_put(out,
                 "to accept it, copy its file into a folder, and name that with --known\n");
}

/* Appends a line for each thing that is known of a finding besides its message and its file.
 * `is_listed`: the list names the library. */
static void put_circumstances(const campaign *c, const finding *f, bool is_listed,
                              const char *before, sim_text *out)
{
    const finding_example *e = finding_best_example(f);
    sim_text lines = {0};
    finding_describe(f, &lines);
    documented_bugs like = documented_like(c, f);
    documented_put(&like, &lines);
    documented_free(&like);
    if (finding_is_compared_cause(f) && campaign_fails_for(c, f))
        put_advice(f, &lines);
    const library_list list = libraries_of(c);
    if (is_listed)
        library_line_put_own(&list, (size_t)(f - c->findings.at), &lines);
    else if (e->library.len)
        sim_text_format(&lines, "%s\n", e->library.at);
    if (e->reason == REASON_UNVERIFIED)
        sim_text_format(&lines, "%s\n", campaign_unverified_note);
    if (e->is_scripted)
        sim_text_format(&lines, "%s\n", campaign_scripted_note);
    if (finding_is_measured(f) && !f->known) {
        put_measure_commands(c, f, &lines);
        sim_text_char(&lines, '\n');
    } else if (campaign_is_difference(c, f) && !f->known) {
        put_difference(c, f, &lines);
    }
    sim_text_put(out, "");
    if (lines.len)
        sim_text_lines(out, lines.at, before);
    sim_text_free(&lines);
}

static void print_finding(const campaign *c, const finding *f)
{
    const finding_example *e = finding_best_example(f);
    const uint32_t commands = search_count_commands(e->text.at);
    const bool red = !f->known && f->class == CLASS_NONE && cmd_colour(stdout);
    if (finding_is_measured(f) && !f->known)
        printf("%-7s%s\n       %s", f->title.at, e->message.at, f->path.at);
    else
        printf("%-7s%s%s%s: %s\n       %s", f->known ? "known" : "found",
               red ? "\033[1;31m" : "", f->title.at, red ? "\033[0m" : "", e->message.at,
               f->path.at);
    if (!f->known)
        printf(", %" PRIu32 " command%s%s", commands, sim_plural(commands),
               e->shrunk ? "" : " (not fully shrunk)");
    if (c->other_seeds)
        printf("; it also fails with %" PRIu32 " of %" PRIu32 " other seeds",
               c->other_seeds_failing, c->other_seeds);
    if (c->searches && f->runs)
        printf(", seen %" PRIu64 " time%s", f->runs, sim_plural(f->runs));
    sim_text lines = {0};
    put_circumstances(c, f, true, "       ", &lines);
    printf("\n%s", lines.at);
    sim_text_free(&lines);
}

/* A crash is named by its function, because its line may differ between the builds. */
static void put_cause(const finding *f, sim_text *out)
{
    const finding_example *e = finding_best_example(f);
    if (*e->site.function && !finding_is_listed_as_known(f))
        sim_text_format(out, "crash in %s", e->site.function);
    else
        sim_text_format(out, "%s: %s", f->title.at, e->message.at);
}

static void print_cause(const campaign *c, const finding *f)
{
    static const char indent[] = "            ";
    const bool red = campaign_fails_for(c, f) && cmd_colour(stdout);
    const bool known = finding_is_listed_as_known(f);
    sim_text text = {0};
    if (known)
        sim_text_put(&text, "known  ");
    else
        sim_text_format(&text, "%s%-12s%s", red ? "\033[1;31m" : "",
                        cause_class_words(f->class), red ? "\033[0m" : "");
    put_cause(f, &text);
    sim_text_format(&text, "; %s%s", known ? cause_class_words(f->class) : "",
                    known ? ", " : "");
    campaign_put_cause_counts(c, f, &text);
    sim_text_format(&text, "\n%s", known ? "       " : indent);
    campaign_reproducer(c, f, &text);
    sim_text_put(&text, "  # ");
    campaign_put_cross_check(f, &text);
    sim_text_char(&text, '\n');
    put_circumstances(c, f, true, indent, &text);
    (void)fputs(text.at, stdout);
    sim_text_free(&text);
}

static void print_mixed_cause(const campaign *c, const finding *f)
{
    static const char indent[] = "                  ";
    const bool red = campaign_fails_for(c, f) && cmd_colour(stdout);
    const bool known = finding_is_listed_as_known(f);
    sim_text text =
        sim_text_formatted("%s%-18s%s", red ? "\033[1;31m" : "",
                           known ? "known" : cause_class_words(f->class), red ? "\033[0m" : "");
    put_cause(f, &text);
    sim_text_format(&text, "\n%s%s%s", indent, known ? cause_class_words(f->class) : "",
                    known ? "; " : "");
    mixed_check_put(&cause_class_evidence(f)->mixed, &text);
    sim_text_format(&text, "\n%s", indent);
    campaign_put_cause_counts(c, f, &text);
    sim_text_format(&text, "\n%s", indent);
    campaign_reproducer(c, f, &text);
    sim_text_char(&text, '\n');
    put_circumstances(c, f, true, indent, &text);
    (void)fputs(text.at, stdout);
    sim_text_free(&text);
}

static void print_findings(const campaign *c)
{
    size_t differences = 0;
    for (size_t i = 0; i < c->findings.n; i++) {
        const finding *f = &c->findings.at[i];
        if (f->only_shows_cause && !f->known)
            continue;
        if (campaign_mixes(c))
            print_mixed_cause(c, f);
        else if (finding_is_compared_cause(f))
            print_cause(c, f);
        else if (f->class != CLASS_DIFFERENCE || ++differences <= DIFFERENCES_IN_FULL)
            print_finding(c, f);
        else
            printf("%-7s%s: %s; %s\n", f->known ? "known" : "found", f->title.at,
                   finding_best_example(f)->message.at, f->path.at);
    }
}

static void put_ends(const campaign *c, sim_text *out)
{
    const campaign_totals *t = &c->totals;
    sim_text example = sim_text_of("");
    if (*t->unsupported)
        sim_text_format(&example, "first with seed %" PRIu64 ": %s", t->unsupported_seed,
                        t->unsupported);
    tally_put(&t->ends, campaign_compares(c) && !campaign_mixes(c), example.at, out);
    sim_text_free(&example);
}

static const char *subject_of(const campaign *c)
{
    return c->subject.len ? c->subject.at : "";
}

/* Continues the line that counts the findings. */
static void add_documented(const campaign *c, sim_text *out)
{
    size_t n = 0;
    sim_text command = {0};
    for (size_t i = 0; !campaign_compares(c) && i < c->findings.n; i++) {
        documented_bugs like = documented_like(c, &c->findings.at[i]);
        if (like.files.n && !n++) {
            documented_put_command(&like, subject_of(c), &command);
            waivers_put_flags(c->space.waived, &command);
            sim_text_add(&command, c->starts.at, c->starts.len);
        }
        documented_free(&like);
    }
    if (n)
        sim_text_format(out, "; %zu%s %s a documented symptom. To accept %s:\n  %s", n,
                        count_findings(c, true) ? " of the new ones" : "",
                        n == 1 ? "has" : "have", n == 1 ? "it" : "those", command.at);
    sim_text_free(&command);
}

static void print_summary(const campaign *c, int code)
{
    sim_text text = {0};
    for (uint64_t i = 0; c->merged && i < c->shards; i++)
        if (!c->merged[i])
            printf("missing shard %" PRIu64 "/%" PRIu64 "\n", i + 1, c->shards);
    add_counts(c, &text);
    add_documented(c, &text);
    sim_text_char(&text, '\n');
    put_ends(c, &text);
    if (!c->merged && run_must_repeat(sim_engine_used()) && c->totals.ends.of[TALLY_JUDGED])
        sim_text_put(&text, builds_are_compared() && !campaign_mixes(c)
                                ? "\nDeterminism was checked only where the builds differ."
                                : "\nDeterminism was checked on a sample.");
    if (c->known_files.n || known_runs(c))
        sim_text_format(
            &text, "\na known cause ended %" PRIu64 " of %" PRIu64 " run%s (%.1f%%)",
            known_runs(c), c->totals.runs, sim_plural(c->totals.runs), 100 * known_share(c));
    if (c->has_same_builds)
        sim_text_put(&text, "\nboth builds are the same bytes, apart from any files that they "
                            "load; check --against");
    for (size_t i = 0; i < c->lost.n; i++)
        sim_text_format(&text, "\nnot compared: only the old build can %s", c->lost.at[i]);
    if (c->unconfirmed_seed)
        sim_text_format(&text,
                        "\nnot confirmed: an availability run looked worse or better when the "
                        "search ended; "
                        "search --seeds %" PRIu64 "..%" PRIu64,
                        c->unconfirmed_seed, c->unconfirmed_seed);
    if (c->lacks_stopping_points)
        sim_text_put(&text, "\nno race was tried, because the library has no stopping points");
    sim_text_put(&text, "\nsituations never reached:");
    const char *separator = " ";
    for (uint32_t bit = 0; search_situation_name(bit); bit++) {
        if (never_reached(c) >> bit & 1) {
            sim_text_format(&text, "%s%s", separator, search_situation_name(bit));
            separator = ", ";
        }
    }
    for (uint32_t i = 0; i < c->sometimes_n; i++) {
        if (!(c->totals.library_reached >> i & 1)) {
            sim_text_format(&text, "%s\"%s\"", separator, c->sometimes[i]);
            separator = ", ";
        }
    }
    sim_text_put(&text, *separator == ',' ? "" : " none");
    if (c->totals.unexamined)
        sim_text_format(&text, "\nnot examined for a second bug: %" PRIu64 " failing run%s",
                        c->totals.unexamined, sim_plural(c->totals.unexamined));
    if (campaign_compares(c)) {
        sim_text_char(&text, '\n');
        campaign_put_verdict(c, code, &text);
    } else if (c->knows_not_judged) {
        sim_text_char(&text, '\n');
        not_judged_put(campaign_not_judged(c), &text);
    }
    if (campaign_lacks_shard(c) && !campaign_compares(c))
        sim_text_format(&text, "\nverdict: %s; a shard is missing",
                        campaign_verdict_word(code));
    puts(text.at);
    sim_text_free(&text);
}

void campaign_print_text(const campaign *c, int code)
{
    print_findings(c);
    sim_text library = {0};
    const library_list list = libraries_of(c);
    library_line_put_common(&list, &library);
    remarks_put(&c->remarks, c->totals.reviewed, subject_of(c), c->can_debug, &library);
    if (library.len)
        (void)fputs(library.at, stdout);
    sim_text_free(&library);
    if (c->searches)
        print_summary(c, code);
    if (count_findings(c, false) && !campaign_compares(c)) {
        sim_text command = {0};
        campaign_reproducer(c, findings_first_to_read(&c->findings), &command);
        printf("to reproduce:\n%s\n", command.at);
        sim_text_free(&command);
    }
}

/* ---- for programs ------------------------------------------------------------------------ */

static void print_line(json_t *object)
{
    json_dumpf(object, stdout, JSON_COMPACT | JSON_ENSURE_ASCII | JSON_REAL_PRECISION(9));
    putchar('\n');
    json_decref(object);
}

static json_t *json_of_lines(const char *text)
{
    json_t *lines = json_array();
    for (size_t len; (len = strcspn(text, "\n")); text += len + (text[len] == '\n'))
        json_array_append_new(lines, json_stringn(text, len));
    return lines;
}

static void add_json_comparison(const campaign *c, const finding *f, json_t *line)
{
    const shown_step *step = &finding_best_example(f)->step;
    for (build_side side = 0; side < BUILDS; side++) {
        sim_text command = {0};
        put_replay_command(c, f, side, &command);
        json_object_set_new(line, build_names[side],
                            json_pack("{s:o, s:o?}", "step", json_of_lines(step->events[side]),
                                      "replay", json_string(command.at)));
        sim_text_free(&command);
    }
    json_object_set_new(line, "values", json_of_lines(step->values));
    json_object_set_new(line, "class", json_string(cause_class_key(f->class)));
    if (f->is_more_often)
        json_object_set_new(line, "more_often", json_true());
    if (f->only_shows_cause)
        json_object_set_new(line, "only_shows_cause", json_true());
    if (finding_is_compared_cause(f))
        json_object_set_new(line, "runs_on",
                            json_pack("{s:I, s:I}", "new", (json_int_t)f->runs_on[BUILD_NEW],
                                      "old", (json_int_t)f->runs_on[BUILD_OLD]));
}

static void add_json_mixing(const finding *f, json_t *line)
{
    json_object_set_new(line, "class", json_string(cause_class_key(f->class)));
    if (f->is_more_often)
        json_object_set_new(line, "more_often", json_true());
    json_object_update_new(line, campaign_mixed_check_as_json(&cause_class_evidence(f)->mixed));
    json_object_set_new(line, "runs_on",
                        json_pack("{s:I, s:I}", "mixed", (json_int_t)f->runs_on[BUILD_NEW],
                                  "old", (json_int_t)f->runs_on[BUILD_OLD]));
}

static json_t *json_of_finding(const campaign *c, const finding *f)
{
    const finding_example *e = finding_best_example(f);
    sim_text command = {0};
    campaign_reproducer(c, f, &command);
    json_t *line = json_pack(
        "{s:s, s:s, s:s, s:s, s:b, s:o?, s:i, s:b, s:I, s:o*, s:o?, s:s*}", "kind",
        is_remark(c, f) ? cause_class_key(f->class) : "finding", "title", f->title.at,
        "message", e->message.at, "cause", f->cause.at, "known", f->known, "file",
        json_string(f->path.at), "commands", (int)search_count_commands(e->text.at), "shrunk",
        e->shrunk && !f->known, "runs", (json_int_t)f->runs, "first_seed",
        c->searches && (f->runs || e->seeds.n) ? json_sprintf("%" PRIu64, f->first_rank) : NULL,
        "reproduce", json_string(command.at), "library", e->library.len ? e->library.at : NULL);
    if (search_evidence_of(f->cause.at))
        json_object_set_new(line, "evidence", json_string(search_evidence_of(f->cause.at)));
    if (c->other_seeds)
        json_object_set_new(line, "other_seeds",
                            json_pack("{s:i, s:i}", "tried", (int)c->other_seeds, "failing",
                                      (int)c->other_seeds_failing));
    json_t *modes = finding_modes_as_json(f);
    if (modes)
        json_object_set_new(line, "modes", modes);
    if (*e->guilty.rule)
        json_object_set_new(line, "guilty_step", finding_guilty_step_as_json(e));
    if (e->reason)
        json_object_set_new(line, "reason_verified",
                            json_boolean(e->reason == REASON_VERIFIED));
    if (f->surprise.len)
        json_object_set_new(line, "shown_by", json_string(f->surprise.at));
    documented_bugs like = documented_like(c, f);
    if (like.files.n)
        json_object_set_new(line, "resembles", campaign_list_as_json(&like.files));
    documented_free(&like);
    finding_add_gravity_to_json(f, line);
    if (campaign_compares(c) || c->allows_transient)
        json_object_set_new(line, "fails", json_boolean(campaign_fails_for(c, f)));
    if (campaign_mixes(c))
        add_json_mixing(f, line);
    else if (campaign_compares(c))
        add_json_comparison(c, f, line);
    if (e->seeds.n)
        json_object_set_new(line, "seeds", finding_seeds_as_json(e));
    sim_text_free(&command);
    return line;
}

static void add_json_remarks(const campaign *c, json_t *summary)
{
    static const finding_class classes[] = {CLASS_FIXED, CLASS_IN_BOTH, CLASS_UNDECIDED,
                                            CLASS_BETTER};
    for (size_t i = 0; i < sizeof classes / sizeof *classes; i++)
        json_object_set_new(summary, cause_class_key(classes[i]), json_array());
    for (size_t i = 0; i < c->findings.n; i++) {
        const finding *f = &c->findings.at[i];
        if (is_remark(c, f))
            json_array_append_new(json_object_get(summary, cause_class_key(f->class)),
                                  json_of_finding(c, f));
    }
}

void campaign_print_json(const campaign *c, int code)
{
    for (size_t i = 0; i < c->findings.n; i++)
        if (!is_remark(c, &c->findings.at[i]))
            print_line(json_of_finding(c, &c->findings.at[i]));
    if (!c->searches)
        return;
    json_t *unreached = json_array(), *missing = json_array();
    for (uint32_t bit = 0; search_situation_name(bit); bit++)
        if (never_reached(c) >> bit & 1)
            json_array_append_new(unreached, json_string(search_situation_name(bit)));
    for (uint32_t i = 0; i < c->sometimes_n; i++)
        if (!(c->totals.library_reached >> i & 1))
            json_array_append_new(unreached, json_string(c->sometimes[i]));
    for (uint64_t i = 0; c->merged && i < c->shards; i++)
        if (!c->merged[i])
            json_array_append_new(missing, json_integer((json_int_t)i + 1));
    const campaign_totals *t = &c->totals;
    const uint64_t *ends = t->ends.of;
    json_t *summary = json_pack(
        "{s:s, s:I, s:I, s:I, s:I, s:I, s:f, s:i, s:i, s:b, s:o, s:o, s:I, s:I}", "kind",
        "summary", "runs", (json_int_t)t->runs, "commands", (json_int_t)t->commands, "events",
        (json_int_t)t->events, "cut_short", (json_int_t)ends[TALLY_CUT_SHORT], "excused",
        (json_int_t)ends[TALLY_EXCUSED], "seconds", (double)c->elapsed / 1e6, "new",
        (int)count_findings(c, false), "known", (int)count_findings(c, true), "complete",
        c->complete, "never_reached", unreached, "missing_shards", missing, "documented",
        (json_int_t)ends[TALLY_DOCUMENTED], "recognition_events",
        (json_int_t)t->recognition_events);
    json_object_set_new(summary, "outcomes", tally_as_json(&t->ends));
    json_object_set_new(summary, "reviewed_runs", json_integer((json_int_t)t->reviewed));
    if (t->unexamined)
        json_object_set_new(summary, "unexamined_runs",
                            json_integer((json_int_t)t->unexamined));
    json_object_set_new(summary, "broken_rules",
                        remarks_as_json(&c->remarks, subject_of(c), c->can_debug));
    if (*t->unsupported)
        json_object_set_new(summary, "first_unsupported", campaign_unsupported_as_json(c));
    if (c->lacks_stopping_points)
        json_object_set_new(summary, "no_stopping_points", json_true());
    if (campaign_compares(c)) {
        json_object_set_new(summary, "failed_alike",
                            json_integer((json_int_t)ends[TALLY_FAILED_ALIKE]));
        json_object_set_new(summary, "not_compared",
                            json_integer((json_int_t)ends[TALLY_NOT_COMPARED]));
        json_object_set_new(summary, "differing_runs",
                            json_integer((json_int_t)campaign_differing_runs(c)));
        add_json_remarks(c, summary);
        json_object_set_new(summary, "lost_capabilities", campaign_list_as_json(&c->lost));
    }
    if (campaign_compares(c) || campaign_lacks_shard(c))
        json_object_set_new(summary, "verdict", json_string(campaign_verdict_word(code)));
    if (c->has_same_builds)
        json_object_set_new(summary, "same_builds", json_true());
    if (campaign_mixes(c))
        json_object_set_new(summary, "unshared", campaign_list_as_json(&c->unshared));
    if (c->unconfirmed_seed)
        json_object_set_new(summary, "unconfirmed_seed",
                            json_sprintf("%" PRIu64, c->unconfirmed_seed));
    if (c->known_not_run)
        json_object_set_new(summary, "known_files_not_run",
                            json_integer((json_int_t)c->known_not_run));
    if (c->known.wide.n)
        json_object_set_new(summary, "wide_known_files", campaign_list_as_json(&c->known.wide));
    json_object_set_new(summary, "known_runs", json_integer((json_int_t)known_runs(c)));
    json_object_set_new(summary, "known_share", json_real(known_share(c)));
    if (c->knows_not_judged)
        json_object_set_new(summary, "not_judged", not_judged_as_json(campaign_not_judged(c)));
    print_line(summary);
}

static void add_finding_case(const campaign *c, const finding *f, junit_suite *suite)
{
    const finding_example *e = finding_best_example(f);
    sim_text message = {0}, details = {0};
    const bool is_hidden = f->known && !campaign_fails_for(c, f);
    sim_text_put(&message, is_hidden ? "not applicable: known finding: " : "");
    if (finding_is_compared_cause(f))
        sim_text_format(&message, "%s: ", cause_class_words(f->class));
    sim_text_format(&message, "%s: %s", f->title.at, e->message.at);
    if (finding_is_compared_cause(f)) {
        sim_text_put(&message, "; ");
        campaign_put_cause_counts(c, f, &message);
        sim_text_format(&details, "# %s\n", message.at);
    }
    if (campaign_mixes(c)) {
        sim_text_put(&details, "# ");
        mixed_check_put(&e->check.mixed, &details);
        sim_text_char(&details, '\n');
    }
    if (f->grade)
        sim_text_format(&message, "; grade: %s", search_grades[f->grade].name);
    put_circumstances(c, f, false, "# ", &details);
    sim_text_format(&details, "%s\n", e->story.len ? e->story.at : e->text.at);
    campaign_reproducer(c, f, &details);
    junit_add(suite,
              &(junit_case){.group = "fuzz",
                            .name = sim_file_name(f->path.at),
                            .outcome = campaign_fails_for(c, f)  ? JUNIT_FAILURE
                                       : f->class == CLASS_FIXED ? JUNIT_PASSED
                                                                 : JUNIT_SKIPPED,
                            .type = finding_is_compared_cause(f) ? "failed"
                                                                 : cause_class_key(f->class),
                            .message = message.at,
                            .details = details.at});
    sim_text_free(&message);
    sim_text_free(&details);
}

static void add_search_case(const campaign *c, junit_suite *suite)
{
    sim_text counts = {0};
    put_ends(c, &counts);
    junit_add(suite,
              &(junit_case){.group = "fuzz",
                            .name = "search",
                            .outcome = cmd_interrupted              ? JUNIT_SKIPPED
                                       : campaign_judged_nothing(c) ? JUNIT_ERROR
                                                                    : JUNIT_PASSED,
                            .type = "not judged",
                            .message = cmd_interrupted ? "interrupted" : "no run was judged",
                            .details = counts.at,
                            .us = c->elapsed});
    tally_add_to_junit(&c->totals.ends, suite);
    sim_text_free(&counts);
}

static void add_lost_case(const campaign *c, const char *lost, junit_suite *suite)
{
    sim_text words = sim_text_formatted("only the old build can %s", lost);
    junit_add(suite,
              &(junit_case){.group = "fuzz",
                            .name = words.at,
                            .outcome = c->allows_differences ? JUNIT_SKIPPED : JUNIT_FAILURE,
                            .type = "lost capability",
                            .message = words.at});
    sim_text_free(&words);
}

int campaign_write_junit(const campaign *c)
{
    junit_suite suite = {.name = junit_suite_name(c->engine_names[BUILD_NEW].at),
                         .timed = true};
    for (size_t i = 0; i < c->findings.n; i++)
        if (!finding_is_better(&c->findings.at[i]))
            add_finding_case(c, &c->findings.at[i], &suite);
    for (size_t i = 0; i < c->lost.n; i++)
        add_lost_case(c, c->lost.at[i], &suite);
    add_search_case(c, &suite);
    for (uint64_t i = 0; c->merged && i < c->shards; i++) {
        char missing[64];
        snprintf(missing, sizeof missing, "missing shard %" PRIu64 "/%" PRIu64, i + 1,
                 c->shards);
        if (!c->merged[i])
            junit_add(&suite, &(junit_case){.group = "fuzz",
                                            .name = missing + strlen("missing "),
                                            .outcome = JUNIT_ERROR,
                                            .type = "not judged",
                                            .message = missing});
    }
    sim_text xml = {0};
    junit_document(&suite, 1, false, &xml);
    const int code = results_asked_write_junit(&xml);
    sim_text_free(&xml);
    return code;
}
