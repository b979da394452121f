/* campaign_end.c - ends a campaign: saves its findings, and chooses the exit code. */
#include "tools/wavetank/fuzz/campaign.h"
#include "tools/wavetank/fuzz/cause_class.h"
#include "tools/wavetank/fuzz/finding_order.h"

#include <inttypes.h>

/* Any example counts, because with more time it might have become the best one. */
static bool ran_out_of_time(const finding *f)
{
    for (uint32_t i = 0; i < f->examples_n; i++)
        if (f->examples[i].out_of_time)
            return true;
    return false;
}

static scenario_settings settings_of_build(const campaign *c, build_side side)
{
    scenario_settings settings = {.engine = c->engine_names[side].at};
    if (side == BUILD_NEW) {
        settings.over.bugs = (const char *const *)c->bug_names.at;
        settings.over.bugs_n = (uint32_t)c->bug_names.n;
    }
    return settings;
}

/* A difference shows only in a run of each build, so its file asks for what they share. */
static scenario_settings settings_of_finding(const campaign *c, const finding *f)
{
    const char *old = c->engine_names[BUILD_OLD].at;
    if (!old)
        return settings_of_build(c, BUILD_NEW);
    if (!campaign_is_difference(c, f) && !finding_is_measured(f))
        return settings_of_build(c, f->side);
    const bool has_one_name = strcmp(old, c->engine_names[BUILD_NEW].at) == 0;
    return (scenario_settings){.engine = has_one_name ? old : NULL};
}

int campaign_write_finding(const campaign *c, finding *f)
{
    if (f->known)
        return CMD_OK;
    const finding_example *e = finding_best_example(f);
    sim_text remarks = sim_text_of("");
    if (e->is_from_file)
        sim_text_put(&remarks, "\nFound by wavetank fuzz in a file of --known.");
    else if (c->searches)
        sim_text_format(&remarks, "\n" CAMPAIGN_FOUND_WITH_SEED "%" PRIu64 ".",
                        e->is_earlier ? f->earlier.seed : e->rank);
    if (campaign_allows_difference(c, f) && !e->shrunk)
        sim_text_put(&remarks, "\nIt was not shrunk, because --allow-differences allows it.");
    else if (campaign_is_difference(c, f) && ran_out_of_time(f))
        sim_text_put(&remarks, "\n" CAMPAIGN_OUT_OF_TIME ".");
    else if (campaign_is_difference(c, f))
        sim_text_put(&remarks, e->shrunk ? "" : "\n" CAMPAIGN_CUT_SHORT ".");
    else if (ran_out_of_time(f))
        sim_text_put(&remarks, "\n" CAMPAIGN_OUT_OF_TIME "; wavetank shrink continues it.");
    else if (e->at_limit)
        sim_text_format(&remarks, "\n" CAMPAIGN_AT_LIMIT "%s.",
                        c->searches ? "; wavetank shrink has a higher one" : "");
    else if (!e->shrunk && f->class == CLASS_IN_BOTH)
        sim_text_put(&remarks, "\nBoth builds have this cause; wavetank shrink shortens it.");
    else if (!e->shrunk)
        sim_text_put(&remarks, "\n" CAMPAIGN_CUT_SHORT "; wavetank shrink continues it.");
    if (campaign_mixes(c) && f->class) {
        sim_text_format(&remarks, "\n%s: ", cause_class_words(f->class));
        mixed_check_put(&e->check.mixed, &remarks);
    }
    if (e->reason == REASON_UNVERIFIED)
        sim_text_format(&remarks, "\n%s", campaign_unverified_note);
    if (e->is_scripted)
        sim_text_format(&remarks, "\n%s", campaign_scripted_note);
    const scenario_settings settings = settings_of_finding(c, f);
    const int code = finding_write(f, c->folder, remarks.at, &settings, &c->known_files);
    sim_text_free(&remarks);
    if (code != CMD_OK && c->searches && !e->is_from_file)
        cmd_message("seed %" PRIu64 " fails: %s: %s", e->rank, f->title.at, e->message.at);
    return code;
}

static int report_nothing_judged(const campaign *c)
{
    if (!campaign_compares(c) || campaign_mixes(c) || campaign_differing_runs(c))
        return cmd_mistake("the summary gives the reasons", "fuzz: no run was judged");
    return cmd_mistake(c->totals.ends.of[TALLY_NOT_COMPARED]
                           ? "both builds must declare the same capabilities and modes, and "
                             "must not end their process; a search without --against says more"
                           : "both builds fail in every run; search without --against",
                       "fuzz: --against: no run could be compared to its end");
}

int campaign_report(campaign *c, bool junit)
{
    c->totals.ends.waived |= c->space.waived;
    int code = c->lost.n && !c->allows_differences ? CMD_FAILED : CMD_OK;
    if (campaign_compares(c))
        cause_class_conclude(&c->findings);
    c->has_same_builds &=
        !campaign_differing_runs(c); /* they have loaded different libraries */
    findings_sort(&c->findings);
    for (size_t i = 0; i < c->findings.n; i++) {
        cmd_worsen(&code, campaign_fails_for(c, &c->findings.at[i]) ? CMD_FAILED : CMD_OK);
        cmd_worsen(&code, campaign_write_finding(c, &c->findings.at[i]));
        finding_explain_path(&c->findings.at[i], &c->known_files);
    }
    const scenario_settings settings = settings_of_build(c, BUILD_NEW);
    remarks_write(&c->remarks, c->folder, &settings);
    if (junit)
        cmd_worsen(&code, campaign_write_junit(c));
    if (campaign_judged_nothing(c))
        cmd_worsen(&code, report_nothing_judged(c));
    if (campaign_lacks_shard(c) && code == CMD_OK)
        code = cmd_mistake("search the missing shards, and merge again",
                           "fuzz: --merge: a shard is missing, so its seeds were not judged");
    if (cmd_interrupted) {
        cmd_message("interrupted; all findings so far are kept");
        code = CMD_INTERRUPTED;
    }
    if (c->json)
        campaign_print_json(c, code);
    else
        campaign_print_text(c, code);
    return code;
}
