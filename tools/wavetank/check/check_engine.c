/* check_engine.c - makes the trials of tools/wavetank/check in an order that makes sense, and tells
 * their results (see check_engine.h).
 *
 * The first trials are what all others need: when one of them fails, nothing else is tried.
 * The same holds after a contradiction in the engine's reports, because the later trials would
 * only accuse the library of it. */
#include "tools/wavetank/check/check_engine.h"
#include "scenarios/lang/settings_lines.h"
#include "scenarios/run/judgment.h"
#include "scenarios/search/own_timers.h"
#include "sim/base/shell.h"
#include "sim/disk_kind.h"
#include "sim/engine_modes.h"
#include "sim/engines/outside/capture.h"
#include "sim/engines/outside/correction.h"
#include "sim/engines/outside/outside.h"
#include "sim/os/os.h"
#include "tools/wavetank/cli/cmd.h"
#include "tools/wavetank/io/write_scenario.h"
#include "tools/wavetank/load/not_judged.h"
#include "tools/wavetank/load/waivers.h"
#include "tools/wavetank/check/trials.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>

static bool try_modes(trial *a);

#define OFFERED(member) offsetof(sim_engine, member)
static const struct {
    const char *name, *says;
    bool (*try)(trial *a);
    bool is_basic;
    size_t function; /* that it needs; 0: only what all have */
    uint32_t lacks;  /* that it must not */
} trials[] = {
    {"start", "three nodes boot as followers", try_start, true, 0, 0},
    {"timer election", "n1 starts an election and asks the others", try_timeout, true, 0, 0},
    {"receive, written", "it gets their votes and leads", try_votes, true, 0, 0},
    {"second vote", "n1 and n3 ask n2 in one term, and it votes for one", try_second_vote,
     false, 0, 0},
    {"timer heartbeat", "they hear that it does", try_heartbeat, true, 0, 0},
    {"propose", "a command is committed and applied by all", try_propose, true, 0, 0},
    {"stop, start", "n1 crashes and comes back, and then all do", try_crash, false, 0, 0},
    {"vote kept", "n2 votes, crashes, and votes for nobody else", try_vote_kept, false, 0, 0},
    {"sole voter", "a cluster of one commits only what is durable", try_sole_voter, false, 0,
     0},
    {"slow disk", "n2 says nothing that its disk does not have yet", try_slow_disk, false, 0,
     0},
    {"missed entry", "n3 lacks what is committed, and is not elected", try_missed_entry, false,
     0, 0},
    {"deposed", "n1 steps down for a candidate that it refuses, and can stand again", try_deposed,
     false, 0, 0},
    {"append", "an entry that nobody else had is replaced", try_conflict, false, 0, 0},
    {"campaign", "n1 starts an election by hand", try_campaign, false, OFFERED(campaign), 0},
    {"step_down", "n1 leads no more", try_step_down, false, OFFERED(step_down), 0},
    {"transfer", "n1 hands leadership over to n2", try_transfer, false, OFFERED(transfer), 0},
    {"read", "a client reads what it has written", try_read, false, OFFERED(read), 0},
    {"lease_read", "the same by the leader's lease", try_lease_read, false, OFFERED(read),
     SIM_LACKS_LEASE_READ},
    {"change", "n4 becomes a member and leaves again", try_change, false, OFFERED(change), 0},
    {"learners", "n4 learns before it votes", try_learner, false, OFFERED(change),
     SIM_LACKS_LEARNERS},
    {"joint", "n4 takes the place of n3 in one change", try_joint, false, OFFERED(change),
     SIM_LACKS_JOINT},
    {"snapshot", "n3 gets what is no longer in the log of n1", try_snapshot, false,
     OFFERED(snapshot), 0},
    {"snapshot kept", "all restart from their snapshots and logs", try_snapshot_kept, false,
     OFFERED(snapshot), 0},
    {"late snapshot", "n2 takes one while its application lags", try_late_snapshot, false,
     OFFERED(snapshot), 0},
    {"pre_vote", "n1 asks before it campaigns", try_pre_vote, false, 0, SIM_LACKS_PRE_VOTE},
    {"check_quorum", "n1 leads no more when it is cut off", try_check_quorum, false, 0,
     SIM_LACKS_CHECK_QUORUM},
    {"busy", "n2 receives several messages before it acts", try_busy, false,
     OFFERED(receive_more), 0},
    {"shutdown", "all nodes shut down cleanly and keep their data", try_shutdown, false,
     OFFERED(shutdown), 0},
    {"storage_errors", "n2 recovers from a failed write and a failed read", try_storage_errors,
     false, OFFERED(storage_errors), 0},
    {"applied", "each state machine gets every command once", try_applied, false, 0, 0},
    {"match", "n1 shows how far its followers are", try_match, false, OFFERED(match), 0},
    {"deterministic", "a short run takes the same course again", try_turns_again, false, 0, 0},
    {"independent_nodes", "a node's answers depend only on its own calls", try_independent,
     false, 0, 0},
    {"time", "14 seconds with crashes and partitions", try_time, false, 0, 0},
    {"modes", "restarts, snapshots, applies and time in each mode", try_modes, false, 0, 0},
    {"random runs", "they do not crash it", try_random_runs, false, 0, 0},
    {"deterministic", "the random runs take the same course again", try_random_runs_again,
     false, 0, 0},
};
enum { TRIALS = sizeof trials / sizeof *trials, NAME_COLUMN = 8, SAYS_COLUMN = 26 };

static bool is_offered(const sim_engine *e, size_t i)
{
    void (*function)(void) = NULL;
    if (trials[i].function)
        memcpy(&function, (const char *)e + trials[i].function, sizeof function);
    const uint32_t lacks = e->lacks & ~(e->always_pre_vote ? SIM_LACKS_PRE_VOTE : 0U);
    return (!trials[i].function || function) && !(lacks & trials[i].lacks) &&
           (trials[i].try != try_slow_disk || !sim_disk_kind_of(e, "").has_files) &&
           (trials[i].try != try_slow_disk || !sim_engine_cannot(e, SIM_NEEDS_ASYNC_WRITES)) &&
           (trials[i].try != try_applied || e->can & SIM_CAN_APPLIED) &&
           (trials[i].try != try_modes || (e->modes && *e->modes)) &&
           (trials[i].try != try_turns_again || !e->unrepeatable) &&
           (trials[i].try != try_random_runs_again || !e->unrepeatable) &&
           (trials[i].try != try_independent || outside_has_independent_nodes(e));
}

/* A mode changes how the library is driven, so the trials that drive it most are repeated. They
 * choose who times out, which the library's own timers do not allow. */
static bool try_modes(trial *a)
{
    static bool (*const repeated[])(trial * a) = {try_heartbeat, try_crash, try_snapshot,
                                                  try_applied, try_time};
    for (const char *const *mode = a->engine->modes; *mode; mode++)
        for (size_t i = 0; i < TRIALS; i++) {
            if (strcmp(*mode, SEARCH_OWN_TIMERS_MODE) == 0)
                break;
            bool is_repeated = false;
            for (size_t k = 0; k < sizeof repeated / sizeof *repeated; k++)
                is_repeated |= trials[i].try == repeated[k];
            a->mode = *mode;
            if (is_repeated && is_offered(a->engine, i) && !trials[i].try(a)) {
                sim_text_format(&a->wrong, " (in the mode %s)", *mode);
                return false;
            }
        }
    return true;
}

static void tell(const char *result, size_t i, const char *says)
{
    sim_text line = sim_text_of(result);
    sim_text_pad(&line, NAME_COLUMN);
    sim_text_put(&line, trials[i].name);
    sim_text_pad(&line, SAYS_COLUMN);
    sim_text_put(&line, says);
    puts(line.at);
    fflush(stdout);
    sim_text_free(&line);
}

static void print_below(const char *lines)
{
    for (size_t len; *lines; lines += len + (lines[len] == '\n')) {
        len = strcspn(lines, "\n");
        printf("%*s%.*s\n", SAYS_COLUMN, "", (int)len, lines);
    }
}

/* A violation that follows from a contradiction is no news about the library, so it comes last.
 */
static void tell_wrong(trial *a, size_t i)
{
    const sim_text *told = a->contradiction.len ? &a->contradiction : &a->broken_rule;
    char *first = told->at;
    const bool says_more = a->wrong.len && !(first && strstr(first, a->wrong.at));
    if (told->len && (a->breaks_rule || !says_more)) {
        char *second = strchr(first, '\n');
        *second = '\0';
        tell("wrong", i, first);
        *second = '\n';
        print_below(second + 1);
        if (says_more)
            printf("%*sit leads to: %s\n", SAYS_COLUMN, "", a->wrong.at);
        return;
    }
    char *details = strchr(a->wrong.at, '\n'); /* of an engine that has failed */
    if (details)
        *details = '\0';
    tell("wrong", i, a->wrong.at);
    if (told->len)
        print_below(first);
    else if (!details)
        printf("%*sexpected: %s\n", SAYS_COLUMN, "", trials[i].says);
    if (details) {
        *details = '\n';
        puts(details + 1);
    }
}

static void tell_printed(const sim_text *printed)
{
    enum { LINES_MAX = 10 };
    const char *end = printed->at + printed->len, *from = end - 1;
    for (int lines = 0; from > printed->at && (from[-1] != '\n' || ++lines < LINES_MAX);)
        from--;
    sim_text plain = {0}, shown = {0};
    sim_text_plain(&plain, from, (size_t)(end - from));
    sim_text_put(&shown, from > printed->at ? "the library printed last:\n"
                                            : "the library printed:\n");
    sim_text_lines(&shown, plain.len ? plain.at : "", "  ");
    print_below(shown.at);
    sim_text_free(&plain);
    sim_text_free(&shown);
}

/* Where the trial has only missed what it expects, the scenario passes.  It then helps to see
 * the effect of each line. */
static void tell_replay(const trial *a, size_t i)
{
    sim_text path = {0}, text = {0};
    files_error error;
    sim_text_put(&path, "out/check/");
    for (const char *c = trials[i].name; *c; c++)
        if (*c != ',')
            sim_text_char(&path, *c == ' ' ? '_' : *c);
    sim_text_put(&path, ".scenario");
    sim_text_format(&text, "# The check '%s' of `wavetank check --engine` expects: %s.\n",
                    trials[i].name, trials[i].says);
    const scenario_settings settings = {.engine = sim_engine_used()->name};
    scenario_write_with_settings(a->script.at, &settings, &text);
    if (files_write_scenario(path.at, text.at, false, &error)) {
        sim_text_clear(&text);
        sim_shell_word(a->session->command, &text);
        printf("%*sreplay: wavetank run %s--engine %s %s\n", SAYS_COLUMN, "",
               a->script_fails ? "" : "--annotate ", text.at, path.at);
    } else {
        cmd_message("%s", error.text);
    }
    sim_text_free(&path);
    sim_text_free(&text);
}

static void trial_free(trial *a)
{
    sim_text_free(&a->wrong);
    sim_text_free(&a->contradiction);
    sim_text_free(&a->broken_rule);
    sim_text_free(&a->script);
    sim_text_free(&a->printed);
    sim_text_free(&a->remark);
    sim_text_free(&a->advice);
}

static bool is_plugin(const sim_engine *e)
{
    return e != &sim_engine_native && !outside_is_process(e);
}

static bool attempt(session *s, size_t i, trial *a)
{
    *a = (trial){.session = s, .engine = s->engine};
    outside_reuse(s->reuses);
    /* A plug-in prints to this process's own streams.  A debugger's user wants to see that. */
    const bool captures = is_plugin(s->engine) && s->command && !os_is_debugged();
    if (captures)
        outside_capture_begin();
    const bool passes = trials[i].try(a);
    trial_end_run(a, !passes);
    if (captures) {
        outside_capture_end();
        size_t bytes;
        const char *printed = outside_capture_take(&bytes);
        if (bytes)
            sim_text_add(&a->printed, printed, bytes);
    }
    return passes && !a->is_unsupported && !a->contradiction.len && !a->broken_rule.len;
}

/* An earlier trial may have left something in the process, so a failure counts only in a new
 * one. The trial "deterministic" tells of a wrong `reset`.  But no trial would tell of a crash
 * or a violation that has happened only once. */
static bool attempt_twice(session *s, size_t i, trial *a)
{
    const bool passes = attempt(s, i, a);
    const bool has_own_processes = trials[i].try == try_turns_again ||
                                   trials[i].try == try_random_runs ||
                                   trials[i].try == try_random_runs_again;
    if (passes || a->is_unsupported || a->has_hung || !s->reuses || has_own_processes)
        return passes;
    trial first = *a;
    s->reuses = false;
    const bool passes_alone = attempt(s, i, a);
    s->reuses = !passes_alone;
    const bool has_vanished = passes_alone && first.script_fails && first.wrong.len;
    trial_free(has_vanished ? a : &first);
    if (has_vanished) {
        *a = first;
        sim_text_put(
            &a->wrong,
            "\nnot repeatable: the check passes in a new process; " RUN_CAUSES_OF_CHANCE);
    }
    return passes_alone && !has_vanished;
}

static bool is_long(size_t i)
{
    return trials[i].try == try_time || trials[i].try == try_modes ||
           trials[i].try == try_random_runs || trials[i].try == try_random_runs_again;
}

/* The experiment of correction.h, after the trial `wrong`.  An election shows every offset.  A
 * library whose own number is wrong may need a restart to fail in spite of the correction. */
static void try_correction(session *s, size_t wrong, sim_text *contradiction)
{
    bool passes = true, has_restarted = false;
    s->has_tried_correction = true;
    outside_correction_begin();
    for (size_t i = 0; passes && (i <= wrong || !has_restarted); i++) {
        trial a = {0};
        passes = !cmd_interrupted && (!is_offered(s->engine, i) || attempt(s, i, &a));
        passes &= trials[i].try != try_votes || outside_correction_has_offset();
        has_restarted |= trials[i].try == try_crash;
        trial_free(&a);
    }
    outside_correction_end(passes ? contradiction : NULL);
}

/* Returns whether the later trials can be made. */
static bool play(session *s, size_t i)
{
    trial a = {0};
    const bool offered = is_offered(s->engine, i);
    const bool passes = offered && attempt_twice(s, i, &a);
    /* An unfinished lab solution may only elect a leader, but no engine may do less. */
    const bool is_excused = a.is_unsupported && (!trials[i].is_basic || a.has_led) &&
                            !not_judged_because(a.remark.len ? a.remark.at : "");
    const bool is_wrong = offered && !passes && !is_excused;
    ++*(passes ? &s->right : is_wrong ? &s->wrong : &s->left_out);
    if (is_wrong && !a.contradiction.len && !a.has_hung && !a.is_unsupported &&
        !s->has_tried_correction && !is_long(i) && outside_is_process(s->engine))
        try_correction(s, i, &a.contradiction);
    if (is_wrong && a.contradiction.len)
        sim_text_put(&s->contradiction, a.contradiction.at);
    sim_text says = sim_text_formatted("%s%s",
                                       passes    ? trials[i].says
                                       : offered ? ""
                                                 : "not offered",
                                       a.remark.len ? a.remark.at : "");
    if (is_wrong && !s->is_short)
        tell_wrong(&a, i);
    else if (!s->quiet)
        tell(passes ? "ok" : "-", i, says.at);
    if (is_wrong && !s->is_short && a.advice.len) {
        if (a.advice.len > 1 && strcmp(a.advice.at + a.advice.len - 2, "\n\n") == 0)
            a.advice.at[--a.advice.len] = '\0'; /* it is a paragraph */
        print_below(a.advice.at);
    }
    if (is_wrong && a.printed.len)
        tell_printed(&a.printed);
    if (is_wrong && !s->is_short && a.script.len)
        tell_replay(&a, i);
    sim_text_free(&says);
    const bool ends = trials[i].is_basic || a.contradiction.len || (a.has_hung && s->is_short);
    trial_free(&a);
    return !is_wrong || !ends;
}

/* Returns false if a trial has ended them early. */
static bool play_all(session *s)
{
    bool goes_on = true;
    s->reuses = outside_resets(s->engine);
    for (size_t i = 0; i < TRIALS && goes_on && !cmd_interrupted; i++)
        goes_on = (s->is_short && is_long(i)) || play(s, i);
    outside_reuse(false);
    trial_free_random_runs(s);
    return goes_on;
}

static void tell_stopping_points(const sim_engine *e)
{
    const char *const *packages = outside_stopping_points(e);
    if (!packages)
        return;
    sim_text text =
        sim_text_of(*packages ? "stopping points are in these packages:"
                              : "no package has stopping points, so no race is tried");
    for (; *packages; packages++) {
        sim_text_put(&text, "\n  ");
        sim_text_plain(&text, *packages, strcspn(*packages, "\n"));
    }
    puts(text.at);
    sim_text_free(&text);
}

/* A trial ends at its first broken rule, so only a session with all waivers shows the others. */
static void tell_needed_waivers(const session *failed)
{
    session s = {.engine = failed->engine,
                 .command = failed->command,
                 .is_short = true,
                 .quiet = true,
                 .waivers.waived = waivers_all()};
    play_all(&s);
    for (size_t i = 0; i < TRIALS && !s.wrong; i++)
        if (trials[i].try == try_random_runs)
            play(&s, i);
    trial_free_random_runs(&s);
    check_waivers needed = failed->waivers.waived;
    for (uint32_t bit = 0; bit < CHECK_WAIVERS_MAX; bit++)
        needed |= (check_waivers)(s.waivers.broken[bit] > 0) << bit;
    sim_text text = sim_text_of("if this design is safe, accept it with");
    waivers_put_flags(needed, &text);
    if (!s.wrong && needed != failed->waivers.waived)
        puts(text.at);
    sim_text_free(&text);
    sim_text_free(&s.contradiction);
}

static int check_here(const sim_engine *e, const char *command, bool quiet, uint64_t waived)
{
    session s = {.engine = e, .command = command, .quiet = quiet, .waivers.waived = waived};
    const bool is_complete = play_all(&s);
    if (s.wrong && s.has_waivable_violation && !s.contradiction.len)
        tell_needed_waivers(&s);
    sim_text omissions = {0};
    not_judged_put(not_judged_of(e) | (not_judged_until_success(e) & ~s.shown), &omissions);
    const size_t waivers_at = omissions.len + 1;
    tally_put_waivers(&s.waivers, &omissions);
    if (quiet && waived)
        puts(omissions.at + waivers_at);
    if (!quiet)
        tell_stopping_points(e);
    if (!quiet)
        printf("%s\n%s%s%s: %zu right, %zu wrong, %zu not offered%s\n", omissions.at, e->name,
               e->version ? " " : "", e->version ? e->version : "", s.right, s.wrong,
               s.left_out, is_complete ? "" : "; the others need this first");
    sim_text_free(&omissions);
    sim_text_free(&s.contradiction);
    return s.wrong ? CMD_FAILED : CMD_OK;
}

static int await_trials(pid_t child, const volatile bool *is_complete)
{
    int status = 0;
    while (waitpid(child, &status, 0) < 0 && errno == EINTR)
        if (cmd_interrupted)
            kill(child, SIGINT);
    if (WIFSIGNALED(status)) {
        (void)signal(WTERMSIG(status), SIG_DFL);
        (void)raise(WTERMSIG(status));
    }
    const int code = WEXITSTATUS(status);
    if (*is_complete || code == CMD_SYSTEM || code == CMD_INTERRUPTED)
        return code;
    cmd_message("the engine has ended its process in the middle of a check");
    return CMD_FAILED;
}

/* Only another process can tell a plug-in's _exit(0) from a success.  So a child makes the
 * trials, and both processes return from here. */
int check_engine(const sim_engine *e, const char *command, bool quiet, uint64_t waived)
{
    bool *is_complete = is_plugin(e) && !os_is_debugged() ? os_shared_memory(1) : NULL;
    if (!is_complete)
        return check_here(e, command, quiet, waived);
    (void)fflush(NULL);
    const pid_t child = os_fork();
    const int code = child > 0 ? await_trials(child, is_complete)
                               : check_here(e, command, quiet, waived);
    *is_complete = true;
    munmap(is_complete, 1);
    return code;
}

bool check_engine_contradiction(const sim_engine *e, sim_text *out)
{
    session s = {.engine = e, .is_short = true, .quiet = true};
    play_all(&s);
    const bool has_one = s.contradiction.len > 0;
    if (has_one)
        sim_text_put(out, s.contradiction.at);
    sim_text_free(&s.contradiction);
    return has_one;
}
