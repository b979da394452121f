/* summary_words.c - the sentence of an episode, and its signs on the lifelines. */
#include "traces/model/elections.h"
#include "traces/model/entry_history.h"
#include "traces/model/typed_fields.h"
#include "traces/picture/entries.h"
#include "traces/picture/summary.h"
#include "traces/text/given_up.h"
#include "traces/text/stopped_threads.h"

#include <assert.h>

enum { QUOTED_PX = 170 * PX }; /* the most room for a command or an answer */

typedef struct teller {
    excerpt *s;
    sim_arena *a;
    const trace_episode *x;
    summary_row *row;
} teller;

#define JOIN(w, ...) words_join((w)->a, __VA_ARGS__, NULL)

static void say(const teller *w, look as, const char *text)
{
    if (*text)
        pieces_add(&w->row->words, as, text);
}

/* Appends punctuation to the last piece. */
static void end_with(const teller *w, const char *mark)
{
    piece *last = &w->row->words.at[w->row->words.n - 1];
    last->text = JOIN(w, last->text, mark);
}

static const char *names(const teller *w, sim_set nodes)
{
    return trace_servers_words(w->a, w->s->t, nodes);
}

static const char *number(const teller *w, uint64_t n)
{
    return words_number(w->a, n);
}

/* "n1 crashes", "n1 n2 crash" */
static const char *do_words(const teller *w, sim_set nodes, const char *one,
                            const char *several)
{
    return JOIN(w, names(w, nodes), " ", sim_count(nodes) > 1 ? several : one);
}

/* The text has a % in the place of the nodes.  With a bar, it has the singular and the plural.
 */
static const char *with_nodes(const teller *w, sim_set nodes, const char *text)
{
    const char *bar = strchr(text, '|');
    if (bar)
        text =
            sim_count(nodes) > 1 ? bar + 1 : sim_arena_text(w->a, text, (size_t)(bar - text));
    const char *place = strchr(text, '%');
    assert(place);
    return JOIN(w, sim_arena_text(w->a, text, (size_t)(place - text)), names(w, nodes),
                place + 1);
}

static const char *shortened(const teller *w, const char *text, size_t bytes)
{
    sim_text plain = {0};
    sim_text_plain(&plain, text, bytes < WORDS_BYTES_MAX ? bytes : WORDS_BYTES_MAX);
    const char *words =
        words_cut(w->a, JOIN(w, trace_or_empty(plain.at)), QUOTED_PX, 10, false);
    sim_text_free(&plain);
    return words;
}

static const char *id_words(const teller *w, sim_entry_id id)
{
    return JOIN(w, number(w, id.index), id.term ? "@" : NULL, number(w, id.term));
}

static const char *range_words(const teller *w, trace_entry_range r)
{
    return JOIN(w, id_words(w, r.first), r.last.index > r.first.index ? "…" : NULL,
                id_words(w, r.last));
}

static void dot(const teller *w, sim_set nodes, const char *css)
{
    w->row->sign = (row_sign){.kind = SIGN_DOT, .nodes = nodes, .css = css};
}

static void box(const teller *w, box_meaning meaning, sim_set nodes, const char *css,
                const char *text)
{
    w->row->sign = (row_sign){SIGN_BOX, nodes, css, text, meaning};
}

static void arrows(const teller *w, sim_id hub, sim_set peers)
{
    w->row->arrows.hub = hub;
    w->row->arrows.peers = hub ? peers & ~sim_one(hub) : 0;
}

/* ---- leaders ---- */

static void tell_election(const teller *w)
{
    const trace_episode *x = w->x;
    const trace_event *e = x->first;
    const char *term = x->term.last ? number(w, x->term.last) : "?";
    const bool resumes = e->kind == SIM_EVENT_ROLE && e->as->role.resumed;
    say(w, LOOK_COMMIT,
        JOIN(w, w->s->t->names[x->node], " leads", x->term.last ? " term " : NULL, term));
    if (x->peers || resumes) {
        end_with(w, resumes ? "" : ",");
        say(w, LOOK_PLAIN,
            resumes ? "again, without an election"
                    : JOIN(w, "elected by ", names(w, x->peers)));
    }
    if (x->term.deposed) {
        end_with(w, ";");
        say(w, LOOK_PLAIN, do_words(w, x->term.deposed, "steps down", "step down"));
    }
    w->row->look = LOOK_LEADER;
    box(w, BOX_TERM, sim_one(x->node), "pl leads", JOIN(w, "T", term));
    arrows(w, x->node, x->peers);
    w->row->arrows.inward = true;
}

static const struct {
    const char *of_voters;  /* for with_nodes() */
    const char *in_general; /* for more than one campaign */
} setback_texts[TRACE_SETBACK_COUNT] = {
    [TRACE_SETBACK_SPLIT] = {"% voted for another", "split votes"},
    [TRACE_SETBACK_RIVAL] = {"% voted for another", "a rival wins"},
    [TRACE_SETBACK_LOG] = {"its log is outdated for %", "an outdated log"},
    [TRACE_SETBACK_TERM] = {"% has a higher term|% have a higher term", "an outdated term"},
    [TRACE_SETBACK_LEADER] = {"% still has a leader|% still have a leader",
                              "voters still have a leader"},
    [TRACE_SETBACK_MEMBER] = {"it is not a member for %", "not a member"},
    [TRACE_SETBACK_REFUSED] = {"refused by %", "refusals"},
    [TRACE_SETBACK_SILENCE] = {"no answer from %", "missing answers"},
};

/* "split vote: n1 n2 for n1, n3 n4 for n4" */
static const char *split_words(const teller *w)
{
    const char *words = NULL;
    for (sim_id id = 0; (id = sim_next(w->x->nodes, id));)
        if (w->x->term.votes[id - 1])
            words = JOIN(w, words ? words : "split vote:", words ? ", " : " ",
                         names(w, w->x->term.votes[id - 1]), " for ", w->s->t->names[id]);
    assert(words);
    return words;
}

static void say_setbacks(const teller *w)
{
    const trace_episode *x = w->x;
    const sim_set votes = x->count == 1 && !w->s->t->foreign ? x->term.votes[x->node - 1] : 0;
    const char *words = !votes              ? ""
                        : votes == x->nodes ? "has only its own vote"
                                            : JOIN(w, "has the votes of ", names(w, votes));
    for (int i = 0; i < TRACE_SETBACK_COUNT; i++) {
        const sim_set voters = x->term.setbacks[i];
        if (!voters)
            continue;
        const bool is_one_split = i == TRACE_SETBACK_SPLIT && x->term.first == x->term.last &&
                                  x->count - x->term.pre_votes > 1;
        words = JOIN(w, words, *words ? "; " : "",
                     is_one_split   ? split_words(w)
                     : x->count > 1 ? setback_texts[i].in_general
                                    : with_nodes(w, voters, setback_texts[i].of_voters));
    }
    say(w, LOOK_DIM, *words ? JOIN(w, "(", words, ")") : "");
}

static const char *counted(const teller *w, uint32_t n, const char *noun)
{
    return n ? JOIN(w, number(w, n), " ", noun, sim_plural(n)) : "";
}

static void tell_campaigns(const teller *w)
{
    const trace_episode *x = w->x;
    const uint32_t elections = x->count - x->term.pre_votes;
    if (elections)
        say(w, LOOK_VOTE,
            JOIN(w, do_words(w, x->nodes, "stands in term", "stand in term"),
                 x->term.first < x->term.last ? "s " : " ",
                 words_range(w->a, x->term.first, x->term.last), ":"));
    else
        say(w, LOOK_VOTE, do_words(w, x->nodes, "wants to stand:", "want to stand:"));
    if (x->count > 1)
        say(w, LOOK_PLAIN,
            JOIN(w, counted(w, elections, "election"),
                 elections && x->term.pre_votes ? " and " : "",
                 counted(w, x->term.pre_votes, "pre-vote"),
                 x->term.undecided ? ", none won yet" : " fail"));
    else
        say(w, LOOK_PLAIN,
            x->term.undecided ? "not elected yet"
            : elections       ? "not elected"
                              : "the pre-vote fails");
    say_setbacks(w);
    w->row->look = LOOK_CANDIDATE;
    const bool is_single = x->term.last && x->term.first == x->term.last;
    box(w, is_single ? BOX_TERM : BOX_NO_TERM, x->nodes, "pc stands",
        is_single ? JOIN(w, "T", number(w, x->term.last)) : "?");
}

static void tell_step_down(const teller *w)
{
    const trace_episode *x = w->x;
    const bool has_heard = x->term.first && x->term.last > x->term.first;
    const char *why = has_heard ? JOIN(w, "it learns of term ", number(w, x->term.last))
                      : x->term.end == TRACE_OFFICE_LOST_QUORUM ? "it hears no majority"
                      : x->term.end == TRACE_OFFICE_REMOVED
                          ? "it is no voter any more"
                          : JOIN(w, trace_role_reason(w->s->t, x->first));
    say(w, LOOK_STRONG, JOIN(w, w->s->t->names[x->node], " steps down", *why ? ":" : ""));
    say(w, LOOK_PLAIN, why);
    w->row->look = LOOK_FOLLOWER;
    box(w, BOX_TERM, sim_one(x->node), "pf rim",
        x->term.last ? JOIN(w, "T", number(w, x->term.last)) : "T?");
}

/* ---- requests ---- */

static const char *command_words(const teller *w, const trace_episode_request *r)
{
    assert(r->request || r->append);
    size_t bytes = 0;
    const char *text;
    if (r->request) {
        text = r->request->as->request.command;
        bytes = strlen(text);
        if (w->x->asked.kind == TRACE_REQUEST_READ)
            text = trace_read_query(text, &bytes);
    } else {
        uint32_t stored;
        text = (const char *)history_command(&r->append->as->append.entries[r->item], &stored);
        bytes = stored;
    }
    return JOIN(w, "\"", shortened(w, bytes ? text : "", bytes), "\"");
}

/* `"add 1"`, `"add 1", "add 2", "add 3"` or `"add 1" … "add 9"` */
static const char *commands_words(const teller *w)
{
    const char *first = command_words(w, &w->x->asked.first);
    const char *last = command_words(w, &w->x->asked.last);
    if (w->x->count == 1 || (w->x->count == 2 && strcmp(first, last) == 0))
        return first;
    if (w->x->count == 3 && !w->x->asked.is_uniform)
        return JOIN(w, first, ", ", command_words(w, &w->x->asked.second), ", ", last);
    return w->x->asked.is_uniform ? first
                                  : JOIN(w, first, w->x->count == 2 ? ", " : " … ", last);
}

static const char *entries_words(const teller *w)
{
    return range_words(w, (trace_entry_range){w->x->asked.first.entry, w->x->asked.last.entry});
}

static void sign_entry(const teller *w)
{
    const trace_episode_request *r = &w->x->asked.last;
    const trace_fate fate = w->x->asked.fate;
    const bool is_later = w->x->kind == TRACE_EPISODE_OUTCOME;
    if (!r->append || (is_later && fate == TRACE_FATE_OPEN)) {
        if (w->x->asked.kind == TRACE_REQUEST_READ)
            box(w, BOX_READ, sim_one(w->x->node), "e", "read");
        else
            dot(w, sim_one(w->x->node), "c");
        return;
    }
    const char *text = r->append->as->append.texts[r->item];
    const char *letter = entry_variant_letter(&w->s->variants, r->entry, text);
    box(w, fate >= TRACE_FATE_LOST ? BOX_GONE : BOX_ENTRY,
        sim_one(is_later && w->x->asked.committer ? w->x->asked.committer : w->x->node),
        JOIN(w, "e t", number(w, entry_color(r->entry.term, letter)),
             fate >= TRACE_FATE_LOST ? " gone" : ""),
        entry_name(w->s, (named_entry){r->entry, text}));
}

static void say_answer(const teller *w, const trace_event *e)
{
    const trace_request_kind kind = w->x->asked.kind;
    const sim_status status = e->as->request.status;
    const char *raw = trace_or_empty(e->as->request.answer);
    const char *answer = shortened(w, raw, strlen(raw));
    const bool has_value = *answer && strcmp(answer, sim_status_name(status)) != 0;
    const char *value =
        answer[strspn(answer, "-0123456789")] ? JOIN(w, "\"", answer, "\"") : answer;
    if (status == SIM_STATUS_OK && kind == TRACE_REQUEST_READ) {
        say(w, LOOK_COMMIT,
            *answer ? JOIN(w, w->x->asked.answers_differ ? "the last " : "", "returns ", value)
                    : "ok");
    } else if (status == SIM_STATUS_OK) {
        say(w, LOOK_COMMIT, has_value ? "ok," : "ok");
        const char *which = w->x->count == 1             ? ""
                            : w->x->asked.answers_differ ? "the last "
                                                         : "each ";
        say(w, LOOK_PLAIN, has_value ? JOIN(w, which, "returns ", value) : "");
    } else if (status == SIM_STATUS_REDIRECT && e->as->request.leader) {
        say(w, LOOK_TROUBLE, JOIN(w, "redirected to ", w->s->t->names[e->as->request.leader]));
    } else if (status == SIM_STATUS_TIMEOUT) {
        const trace_event *request = w->x->asked.last.request;
        const trace_event *load = request ? trace_load_of(w->s->t, request) : NULL;
        const bool has_own_timeout = load && load->as->command.load;
        say(w, LOOK_TROUBLE,
            has_value || has_own_timeout ? "outcome unknown" : "the client times out");
        say(w, LOOK_PLAIN, has_value ? JOIN(w, "(", answer, ")") : "");
    } else {
        const trace_episode_request *r = &w->x->asked.last;
        const bool is_at_once = w->x->kind == TRACE_EPISODE_REQUEST && !r->append &&
                                r->request && e->at_us == r->request->at_us;
        say(w, LOOK_TROUBLE, is_at_once ? "refused" : "fails");
        say(w, LOOK_PLAIN, has_value ? JOIN(w, "(", answer, ")") : "");
    }
}

static void say_outcome(const teller *w)
{
    const trace_episode *x = w->x;
    const trace_event *answer = x->asked.last.answer;
    const sim_status status = answer ? answer->as->request.status : SIM_STATUS_PENDING;
    const bool is_lost = x->asked.fate == TRACE_FATE_LOST;
    const bool by_another = x->asked.committer && x->asked.committer != x->node;
    const bool tells_fate = x->asked.fate >= TRACE_FATE_LOST ||
                            (x->asked.committer && (status != SIM_STATUS_OK || by_another));
    if (is_lost)
        say(w, LOOK_TROUBLE,
            x->asked.was_acknowledged ? "lost, although acknowledged" : "lost");
    else if (x->asked.fate == TRACE_FATE_DISCARDED)
        say(w, LOOK_PLAIN,
            x->count > 1 ? "these copies are discarded" : "this copy is discarded");
    else if (tells_fate)
        say(w, LOOK_COMMIT,
            JOIN(w, "committed", by_another ? " by " : NULL,
                 w->s->t->names[x->asked.committer]));
    if (answer && !(is_lost && status == SIM_STATUS_FAILED)) {
        if (tells_fate)
            end_with(w, ";");
        say_answer(w, answer);
        if (x->asked.miss && status != SIM_STATUS_TIMEOUT)
            say(w, LOOK_TROUBLE, JOIN(w, "(", miss_words(x->asked.miss), ")"));
    } else if (!tells_fate) {
        say(w, LOOK_DIM, x->asked.last.append ? "not committed" : "no answer yet");
    }
    if (is_lost || (answer && status != SIM_STATUS_OK))
        w->row->look = x->peers ? w->row->look : LOOK_TROUBLE;
}

static void say_copies(const teller *w)
{
    const sim_set others = sim_first_nodes(w->s->t->header.nodes_n) & ~sim_one(w->x->node);
    const sim_set peers = w->x->peers;
    say(w, LOOK_PLAIN,
        !peers                                    ? "to no other node"
        : peers == others && sim_count(peers) > 2 ? "to all"
                                                  : JOIN(w, "to ", names(w, peers)));
    arrows(w, w->x->node, peers);
}

static void tell_write(const teller *w)
{
    const trace_episode *x = w->x;
    const char *node = w->s->t->names[x->node];
    const char *times = x->count > 1 ? JOIN(w, number(w, x->count), "× ") : "";
    const char *several = x->count > 1 ? JOIN(w, number(w, x->count), " writes ") : "write ";
    const bool counts = x->count > 3 || (x->count > 1 && x->asked.is_uniform);
    if (x->kind == TRACE_EPISODE_OUTCOME) {
        say(w, LOOK_APPEND, JOIN(w, several, commands_words(w)));
        say(w, LOOK_PLAIN,
            x->asked.last.append ? JOIN(w, "(", entries_words(w), ")") : JOIN(w, "at ", node));
    } else if (x->asked.last.append) {
        say(w, LOOK_APPEND,
            JOIN(w, node, " writes ",
                 !counts               ? ""
                 : x->asked.is_uniform ? times
                                       : JOIN(w, number(w, x->count), " commands "),
                 commands_words(w)));
        say(w, LOOK_PLAIN, x->asked.is_retried ? "(a retry)" : "");
        if (w->s->t->header.nodes_n > 1)
            say_copies(w);
    } else {
        say(w, LOOK_APPEND, JOIN(w, several, commands_words(w), " at ", node));
    }
}

static void tell_change(const teller *w)
{
    const trace_episode *x = w->x;
    const trace_episode_request *r = &x->asked.last;
    const char *node = w->s->t->names[x->node];
    const char *command = r->request ? command_words(w, r) : NULL;
    if (x->kind == TRACE_EPISODE_OUTCOME || !r->append) {
        say(w, LOOK_APPEND,
            command ? JOIN(w, x->asked.leaves_joint ? "step 2 of " : "change ", command)
                    : "the change of members");
        say(w, LOOK_PLAIN,
            r->append ? JOIN(w, "(", entries_words(w), ")") : JOIN(w, "at ", node));
        return;
    }
    say(w, LOOK_APPEND,
        JOIN(w, node, " writes ", x->asked.leaves_joint ? "step 2 of " : "",
             command ? command : "a change"));
    say_copies(w);
}

static void say_members(const teller *w)
{
    sim_text text = {0};
    trace_episode_members(w->s->t, &w->x->asked.last, &text);
    pieces members = {0};
    /* A library's own encoding of them stays unknown until some node applies it. */
    if (text.len && trace_node_index(&w->s->t->header, text.at, strcspn(text.at, " ")) >= 0) {
        members_words(w->a, JOIN(w, text.at), &members);
        end_with(w, ";");
    }
    sim_text_free(&text);
    for (uint32_t i = 0; i < members.n; i++)
        say(w, LOOK_PLAIN, names_short(w->s, members.at[i].text));
}

static void tell_request(const teller *w)
{
    const trace_episode *x = w->x;
    const trace_event *answer = x->asked.last.answer;
    const char *node = w->s->t->names[x->node];
    w->row->look = x->asked.last.append ? LOOK_APPEND : LOOK_CLIENT;
    sign_entry(w);
    if (x->asked.kind == TRACE_REQUEST_WRITE)
        tell_write(w);
    else if (x->asked.kind == TRACE_REQUEST_CHANGE)
        tell_change(w);
    else if (x->asked.kind == TRACE_REQUEST_READ)
        say(w, LOOK_CLIENT,
            JOIN(w, x->count > 1 ? JOIN(w, number(w, x->count), " ") : "",
                 x->asked.last.request->as->request.linearizable || w->s->t->foreign ? ""
                                                                                     : "stale ",
                 "read", sim_plural(x->count), " ", command_words(w, &x->asked.last),
                 x->asked.reader ? JOIN(w, " of ", x->asked.reader) : "", " at ", node));
    else if (x->asked.kind == TRACE_REQUEST_SNAPSHOT)
        say(w, LOOK_SNAPSHOT, JOIN(w, "snapshot at ", node));
    else
        say(w, LOOK_VOTE,
            JOIN(w,
                 x->kind == TRACE_EPISODE_OUTCOME ? JOIN(w, "the handover of ", node)
                                                  : JOIN(w, node, " is asked to hand over"),
                 x->asked.target ? " to " : NULL, w->s->t->names[x->asked.target]));
    if (x->asked.kind == TRACE_REQUEST_TRANSFER &&
        (!answer || answer->as->request.status == SIM_STATUS_OK))
        return; /* the election tells the rest */
    end_with(w, ":");
    say_outcome(w);
    if (x->asked.kind == TRACE_REQUEST_CHANGE && x->kind == TRACE_EPISODE_REQUEST &&
        x->asked.last.append)
        say_members(w);
}

/* ---- repairs and snapshots ---- */

static void tell_repair(const teller *w)
{
    const trace_episode *x = w->x;
    const char *leader = w->s->t->names[x->node];
    const char *added = range_words(w, x->log.added);
    w->row->look = LOOK_APPEND;
    arrows(w, x->node, x->peers);
    dot(w, sim_one(x->node), "a");
    if (!x->log.removed.first.index) {
        say(w, LOOK_APPEND, do_words(w, x->peers, "catches up:", "catch up:"));
        say(w, LOOK_PLAIN, JOIN(w, added, x->node ? " from " : NULL, leader));
        return;
    }
    const bool is_replaced = x->log.added.first.index != 0;
    const char *removed = range_words(w, x->log.removed);
    say(w, LOOK_APPEND,
        x->node ? JOIN(w, leader, " repairs ", names(w, x->peers), ":")
                : do_words(w, x->peers, "cuts its log:", "cut their logs:"));
    say(w, LOOK_TROUBLE, removed);
    const char *verb = x->log.removed.last.index > x->log.removed.first.index ? "are " : "is ";
    say(w, LOOK_PLAIN,
        JOIN(w, verb, is_replaced ? "replaced by " : "removed", is_replaced ? added : ""));
}

static void tell_snapshots(const teller *w)
{
    const trace_episode *x = w->x;
    const char *last = id_words(w, x->log.added.last);
    w->row->look = LOOK_SNAPSHOT;
    if (x->kind == TRACE_EPISODE_INSTALL && x->log.is_recurring && x->count > 1) {
        say(w, LOOK_SNAPSHOT,
            JOIN(w, names(w, x->peers), " installs ", number(w, x->count), " snapshots"));
        say(w, LOOK_PLAIN, JOIN(w, "from ", w->s->t->names[x->node], ", the newest"));
        arrows(w, x->node, x->peers);
    } else if (x->kind == TRACE_EPISODE_INSTALL) {
        say(w, LOOK_SNAPSHOT,
            x->log.has_only_arrived
                ? do_words(w, x->peers, "receives a snapshot", "receive a snapshot")
                : do_words(w, x->peers, "installs a snapshot", "install a snapshot"));
        say(w, LOOK_PLAIN, x->node ? JOIN(w, "from ", w->s->t->names[x->node]) : "");
        arrows(w, x->node, x->peers);
    } else if (x->count == sim_count(x->nodes) &&
               x->log.added.first.index == x->log.added.last.index) {
        say(w, LOOK_SNAPSHOT, do_words(w, x->nodes, "takes a snapshot", "take a snapshot"));
    } else {
        say(w, LOOK_SNAPSHOT,
            JOIN(w, do_words(w, x->nodes, "takes ", "take "), number(w, x->count),
                 " snapshots,"));
        say(w, LOOK_PLAIN, x->log.added.last.index ? "the newest" : "");
    }
    say(w, LOOK_PLAIN, x->log.added.last.index ? JOIN(w, "up to ", last) : "");
    const sim_set owners = x->nodes ? x->nodes : x->node ? sim_one(x->node) : x->peers;
    /* One box would be false for nodes whose snapshots end at different entries. */
    if (!x->log.added.last.index ||
        (sim_count(x->nodes) > 1 && x->log.added.first.index != x->log.added.last.index))
        dot(w, owners, "s");
    else
        box(w, BOX_SNAPSHOT, owners, JOIN(w, "e t", number(w, x->log.added.last.term % 8)),
            JOIN(w, "≤", number(w, x->log.added.last.index)));
}

/* ---- faults ---- */

/* For with_nodes(). */
static const struct {
    const char *begins, *ends, *sign;
} fault_texts[TRACE_FAULT_COUNT] = {
    [TRACE_FAULT_DOWN] = {"% crashes|% crash", "% restarts|% restart", NULL},
    [TRACE_FAULT_PAUSED] = {"% is paused|% are paused", "% resumes|% resume", "II"},
    [TRACE_FAULT_APP_FAILS] = {"the application of % fails", "the application of % is mended",
                               "app"},
    [TRACE_FAULT_NOOP_HELD] = {"the no-op of % is held", "the no-op of % is released", NULL},
    [TRACE_FAULT_CLOCK_SKEWED] = {"the clock of % jumps", "the clock of % is right again",
                                  NULL},
    [TRACE_FAULT_CLOCK_DRIFTS] = {"the clock of % drifts", "the clock of % stops drifting",
                                  NULL},
    [TRACE_FAULT_THREAD_STOPPED] = {"a thread of % stops", "the thread of % goes on", "II"},
    [TRACE_FAULT_DISK_HELD] = {"the disk of % is held", "the disk of % is released", "disk"},
    [TRACE_FAULT_REPORTS_HELD] = {"the disk of % stops reporting",
                                  "the disk of % reports again", "disk"},
    [TRACE_FAULT_DISK_SLOW] = {"the disk of % is slow", "the disk of % is normal again",
                               "disk"},
    [TRACE_FAULT_DISK_FULL] = {"the disk of % is full", "the disk of % has room again", "disk"},
    [TRACE_FAULT_DISK_FAILS] = {"the disk of % fails", "the disk of % works again", "disk"},
    [TRACE_FAULT_WRITE_ERRORS] = {"the disk of % will fail", "the disk of % works again",
                                  "disk"},
    [TRACE_FAULT_READ_ERRORS] = {"the disk of % will fail", "the disk of % works again",
                                 "disk"},
    [TRACE_FAULT_ENTRY_DAMAGED] = {"an entry on the disk of % is damaged", "% is repaired",
                                   "disk"},
    [TRACE_FAULT_VOTE_DAMAGED] = {"the vote on the disk of % is damaged", "% is repaired",
                                  "disk"},
    [TRACE_FAULT_SNAPSHOT_DAMAGED] = {"the snapshot of % is damaged", "% is repaired", "disk"},
    [TRACE_FAULT_REFUSES_START] = {"% refuses to start|% refuse to start", "% starts|% start",
                                   "disk"},
};

static const char *clock_words(const teller *w)
{
    int64_t amount = 0;
    if (!trace_clock_change(w->x->first, &amount))
        return "";
    sim_text text = {0};
    const uint64_t size = amount < 0 ? 0 - (uint64_t)amount : (uint64_t)amount;
    const bool jumps = w->x->fault.kind == TRACE_FAULT_CLOCK_SKEWED;
    sim_text_put(&text, amount < 0 ? "by −" : "by +");
    if (jumps)
        sim_text_us(&text, size);
    else
        sim_text_decimal(&text, size, 10000);
    const char *words = JOIN(w, text.at, jumps ? "" : "%");
    sim_text_free(&text);
    return words;
}

static void say_circumstances(const teller *w)
{
    const trace_event *e = w->x->first;
    const sim_how how = e->as->lifecycle.how_id;
    const char *text = trace_or_empty(e->as->lifecycle.how);
    if (how == SIM_HOW_WIPED)
        say(w, LOOK_TROUBLE, "with an empty disk");
    else if (how == SIM_HOW_TORN)
        say(w, LOOK_PLAIN, "in the middle of a write");
    else if (*text && how != SIM_HOW_SHUTDOWN)
        say(w, LOOK_PLAIN, JOIN(w, "(", text, ")"));
    if (w->x->fault.loses_writes && how != SIM_HOW_TORN)
        say(w, LOOK_PLAIN, "(unsaved data is lost)");
    if (e->as->lifecycle.backup)
        say(w, LOOK_TROUBLE, JOIN(w, "from the backup ", e->as->lifecycle.backup));
    if (e->as->lifecycle.forced)
        say(w, LOOK_TROUBLE,
            JOIN(w, "forcing members ", trace_or_empty(e->delta->config_text)));
    if (trace_accepts_loss(e))
        say(w, LOOK_PLAIN, "accepting loss");
    const trace_event *command = e->cause ? &w->s->t->events[e->cause - 1] : NULL;
    if (e->kind == SIM_EVENT_RESTART && trace_verb(command) == SIM_VERB_RESTART &&
        command->as->command.options)
        say(w, LOOK_PLAIN,
            JOIN(w, how == SIM_HOW_WIPED ? "and " : "with ", command->as->command.options));
}

static void tell_server_fault(const teller *w)
{
    const trace_episode *x = w->x;
    const trace_event *e = x->first;
    const trace_fault_kind kind = x->fault.kind;
    const char *text = x->fault.ends ? fault_texts[kind].ends : fault_texts[kind].begins;
    if (e->kind == SIM_EVENT_CRASH && e->as->lifecycle.how_id == SIM_HOW_SHUTDOWN)
        text = "% shuts down|% shut down";
    say(w, x->fault.ends ? LOOK_STRONG : LOOK_TROUBLE, with_nodes(w, x->nodes, text));
    if (e->kind >= SIM_EVENT_CRASH && e->kind <= SIM_EVENT_RESUME) {
        say_circumstances(w);
    } else if (e->kind == SIM_EVENT_PREEMPT) {
        sim_text place = {0};
        trace_put_thread_place(e, &place);
        say(w, LOOK_PLAIN, JOIN(w, "at ", place.at));
        sim_text_free(&place);
    } else if (e->kind == SIM_EVENT_COMMAND && !x->fault.ends) {
        say(w, LOOK_PLAIN, clock_words(w));
    } else if (kind == TRACE_FAULT_ENTRY_DAMAGED && e->kind == SIM_EVENT_DISK) {
        say(w, LOOK_PLAIN, JOIN(w, "(index ", number(w, e->as->disk.index), ")"));
    } else if (trace_disk_op(e) == SIM_DISK_OP_ERROR) {
        const bool is_one = e->as->disk.errors <= 1;
        say(w, LOOK_PLAIN,
            JOIN(w, "its next ", is_one ? "" : JOIN(w, number(w, e->as->disk.errors), " "),
                 kind == TRACE_FAULT_READ_ERRORS ? "read" : "write", is_one ? "" : "s"));
    }
    if (e->kind == SIM_EVENT_CRASH)
        w->row->sign = (row_sign){.kind = SIGN_CROSS, .nodes = x->nodes};
    else if (x->fault.ends || !fault_texts[kind].sign)
        dot(w, x->nodes, x->fault.ends ? "b" : "r");
    else
        box(w,
            kind == TRACE_FAULT_PAUSED || kind == TRACE_FAULT_THREAD_STOPPED ? BOX_STOPPED
                                                                             : BOX_FAULT,
            x->nodes, "bad", fault_texts[kind].sign);
}

static void tell_cuts(const teller *w, const server_cuts *cuts)
{
    const trace *t = w->s->t;
    const sim_set outside = cuts ? trace_cuts_outside(t, cuts) : 0;
    sim_set inside = 0;
    for (sim_id id = 0; cuts && (id = sim_next(sim_first_nodes(t->header.nodes_n), id));)
        inside |= cuts[id].inside;
    const bool is_isolation = sim_count(outside) == 1 && !inside && t->header.nodes_n > 2;
    w->row->kind = ROW_LINKS;
    w->row->look = w->x->fault.ends ? LOOK_PASSED : LOOK_TROUBLE;
    if (w->x->fault.ends) {
        say(w, LOOK_COMMIT, cuts ? "some links heal;" : "the network heals");
        say(w, LOOK_PLAIN,
            !cuts          ? ""
            : is_isolation ? JOIN(w, names(w, outside), " stays cut off")
                           : JOIN(w, "still cut: ", trace_cuts_words(w->a, t, cuts)));
    } else if (is_isolation) {
        say(w, LOOK_TROUBLE, JOIN(w, names(w, outside), " is cut off"));
    } else if (cuts) {
        say(w, LOOK_TROUBLE,
            JOIN(w,
                 outside ? "partition " : "links are cut: ", trace_cuts_words(w->a, t, cuts)));
    } else { /* a recording may cut a node from itself */
        say(w, LOOK_TROUBLE, "a link is cut");
    }
}

static const char *links_words(const teller *w)
{
    const trace *t = w->s->t;
    const sim_set all = sim_first_nodes(t->header.nodes_n);
    bool is_all = t->header.nodes_n > 2;
    for (sim_id id = 0; (id = sim_next(all, id));)
        is_all &= (w->x->fault.links[id - 1] | sim_one(id)) == all;
    return is_all ? "on all links" : trace_links_words(w->a, t, w->x->fault.links);
}

/* An arrow with a head stands for a delivered message, so only those that do not arrive get a
 * line here.  One row can show the lines of one sender, or those to one receiver. */
static void draw_links(const teller *w, bool is_lost)
{
    const trace_episode *x = w->x;
    sim_set receivers = 0;
    for (sim_id id = 0; (id = sim_next(x->nodes, id));)
        receivers |= x->fault.links[id - 1];
    w->row->nodes |= receivers;
    w->row->arrows.inward = sim_count(x->nodes) > 1;
    w->row->arrows.lost = is_lost;
    if (is_lost && sim_count(x->nodes) == 1)
        arrows(w, sim_next(x->nodes, 0), receivers);
    else if (is_lost && sim_count(receivers) == 1)
        arrows(w, sim_next(receivers, 0), x->nodes);
    else
        dot(w, x->nodes | receivers, x->fault.ends ? "b" : "r");
}

static void tell_link_fault(const teller *w)
{
    const trace_episode *x = w->x;
    const trace_event *e = x->first;
    const look as = x->fault.ends ? LOOK_STRONG : LOOK_TROUBLE;
    const bool is_hold = trace_fault_kinds[x->fault.kind].holds_messages;
    if (is_hold) {
        const char *what = x->fault.kind == TRACE_FAULT_MESSAGE_HELD ? "a message"
                           : x->fault.type                           ? x->fault.type
                                                                     : "messages";
        const bool is_one = x->fault.kind != TRACE_FAULT_LINK_HELD;
        say(w, as,
            JOIN(w, what, " ", links_words(w), is_one ? " is " : " are ",
                 x->fault.ends ? "released" : "held"));
    } else if (e->kind != SIM_EVENT_COMMAND) { /* a plain `heal` */
        say(w, as, "the links are normal again");
    } else if (x->fault.ends) {
        const char *what = e->as->command.loss && e->as->command.latency ? "normal"
                           : e->as->command.loss                         ? "reliable"
                                                                         : "fast";
        say(w, as, JOIN(w, "messages ", links_words(w), " are ", what, " again"));
    } else {
        say(w, as, JOIN(w, "messages ", links_words(w), ":"));
        say(w, LOOK_PLAIN, e->as->command.loss ? JOIN(w, "loss ", e->as->command.loss) : "");
        say(w, LOOK_PLAIN,
            e->as->command.latency ? JOIN(w, "latency ", e->as->command.latency) : "");
    }
    draw_links(w, is_hold && !x->fault.ends);
}

static void tell_messages(const teller *w)
{
    const trace_episode *x = w->x;
    const sim_event_kind kind = x->first->kind;
    const char *fate = kind == SIM_EVENT_DROP        ? "dropped"
                       : kind == SIM_EVENT_DUPLICATE ? "duplicated"
                       : kind == SIM_EVENT_SEND      ? "forged"
                       : x->fault.ends               ? "released"
                                                     : "delayed";
    const char *what = x->fault.type ? x->fault.type : "messages";
    say(w, x->fault.ends ? LOOK_STRONG : LOOK_TROUBLE, JOIN(w, fate, ":"));
    say(w, LOOK_PLAIN,
        JOIN(w, x->count > 1 ? JOIN(w, number(w, x->count), " ") : "", what, " ",
             links_words(w)));
    draw_links(w, kind == SIM_EVENT_DROP);
}

/* As in commands_words(), more than three commands are told by the first and the last. */
static void say_given_up(const teller *w, const sim_event_data *as)
{
    const uint32_t n = as->loss.commands_n;
    say(w, LOOK_TROUBLE, JOIN(w, "the recovery ", given_up_range(w->a, as)));
    say(w, LOOK_PLAIN, n ? JOIN(w, given_up_writes(w->a, as), ":") : "");
    for (uint32_t i = 0; i<n; i = n> 3 && !i ? n - 1 : i + 1) {
        const char *command = as->loss.commands[i];
        const char *after = i + 1 == n ? "" : n > 3 ? " …" : ",";
        say(w, LOOK_APPEND, JOIN(w, "\"", shortened(w, command, strlen(command)), "\"", after));
    }
}

static void tell_act(const teller *w)
{
    const trace_event *e = w->x->first;
    if (e->kind == SIM_EVENT_COMMAND) {
        const bool is_option = trace_command_op(e) == SIM_COMMAND_OP_OPTION;
        w->row->nodes = trace_command_nodes(w->s->t, e);
        w->row->look = is_option ? LOOK_PLAIN : LOOK_TROUBLE;
        say(w, is_option ? LOOK_STRONG : LOOK_TROUBLE, JOIN(w, e->as->text.text));
    } else if (trace_is_storage_error(e)) {
        w->row->look = LOOK_TROUBLE;
        say(w, LOOK_TROUBLE, JOIN(w, "a ", e->as->disk.what, " of ", e->node, " fails"));
        say(w, LOOK_PLAIN, e->as->disk.during ? JOIN(w, "in ", e->as->disk.during) : "");
        say(w, LOOK_DIM, w->x->count > 1 ? JOIN(w, "×", number(w, w->x->count)) : "");
    } else if (e->kind == SIM_EVENT_LOSS) {
        w->row->look = LOOK_TROUBLE;
        say_given_up(w, e->as);
    } else if (trace_disk_op(e) == SIM_DISK_OP_BACKUP) {
        say(w, LOOK_STRONG, JOIN(w, "the disk of ", e->node, " is backed up"));
        say(w, LOOK_PLAIN, e->as->disk.backup ? JOIN(w, "as ", e->as->disk.backup) : "");
    } else {
        w->row->look = LOOK_TROUBLE;
        say(w, LOOK_TROUBLE, JOIN(w, e->node, " finds a corrupt entry,"));
        say(w, LOOK_PLAIN,
            JOIN(w, "and cuts its log at index ", number(w, e->as->disk.truncate)));
    }
    dot(w, w->row->nodes, w->row->look == LOOK_TROUBLE ? "r" : "b");
}

static void tell_note(const teller *w)
{
    const trace_event *e = w->x->first;
    w->row->is_detail = !e->node_id;
    w->row->look = e->node_id ? LOOK_TROUBLE : LOOK_SCRIPT;
    say(w, LOOK_TROUBLE, e->node_id ? JOIN(w, e->node, ":") : "");
    pieces_add(&w->row->words, e->node_id ? LOOK_PLAIN : LOOK_DIM, JOIN(w, e->as->text.text));
    say(w, LOOK_DIM, w->x->count > 1 ? JOIN(w, "×", number(w, w->x->count)) : "");
    dot(w, w->row->nodes, "r");
}

void summary_words(excerpt *s, const trace_episode *x, const server_cuts *cuts,
                   summary_row *out)
{
    static void (*const tellers[])(const teller *) = {
        [TRACE_EPISODE_NOTE] = tell_note,
        [TRACE_EPISODE_ELECTION] = tell_election,
        [TRACE_EPISODE_CAMPAIGNS] = tell_campaigns,
        [TRACE_EPISODE_STEP_DOWN] = tell_step_down,
        [TRACE_EPISODE_REQUEST] = tell_request,
        [TRACE_EPISODE_OUTCOME] = tell_request,
        [TRACE_EPISODE_REPAIR] = tell_repair,
        [TRACE_EPISODE_SNAPSHOTS] = tell_snapshots,
        [TRACE_EPISODE_INSTALL] = tell_snapshots,
        [TRACE_EPISODE_MESSAGES] = tell_messages,
        [TRACE_EPISODE_ACT] = tell_act,
    };
    const teller w = {s, &s->arena, x, out};
    assert(x->kind != TRACE_EPISODE_LOGS && x->kind != TRACE_EPISODE_FAILURE);
    out->nodes = x->nodes ? x->nodes : sim_one(x->node) | x->peers;
    if (x->kind == TRACE_EPISODE_FAULT || x->kind == TRACE_EPISODE_MESSAGES)
        out->look = x->fault.ends ? LOOK_PLAIN : LOOK_TROUBLE;
    say(&w, LOOK_DIM, x->is_meanwhile ? "meanwhile," : "");
    if (x->kind == TRACE_EPISODE_SECTION) {
        out->kind = ROW_HEADING;
        pieces_add(&out->words, LOOK_STRONG, JOIN(&w, x->first->as->section.title));
    } else if (x->kind != TRACE_EPISODE_FAULT) {
        tellers[x->kind](&w);
    } else if (x->fault.kind == TRACE_FAULT_CUT) {
        tell_cuts(&w, cuts);
    } else if (trace_fault_kinds[x->fault.kind].is_of_link) {
        tell_link_fault(&w);
    } else {
        tell_server_fault(&w);
    }
}
