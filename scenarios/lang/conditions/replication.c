/* replication.c - how far an entry has come, and what a leader knows about it.
 *
 * A request that a condition such as `w committed` asks about is followed: the run records its
 * entry in r->commits when a node commits it.  That record outlasts crashes and snapshots. Only
 * a recovery that accepts a loss can give the entry up. */
#include "scenarios/lang/conditions/conditions.h"
#include "sim/base/memory.h"

#include <ctype.h>
#include <inttypes.h>

/* ---- the entry of a request ------------------------------------------------------------ */

/* Sets out->followed to the request's position among the followed ones, and adds it if it is
 * new. */
static bool follow_request(lang_parser *p, lang_predicate *out)
{
    scenario *s = p->s;
    while (out->followed < s->followed_n && s->followed[out->followed] != out->request)
        out->followed++;
    if (out->followed == s->followed_n && !p->dry)
        SIM_APPEND(s->followed, s->followed_n, s->followed_capacity, out->request);
    return true;
}

/* A client's first request initially points to the entry that opens its session. */
static bool log_holds(const lang_run *r, sim_id node, sim_entry_id id)
{
    sim_entry entry;
    return id.index && r->source->entry(r->self, node, id.index, &entry) &&
           entry.term == id.term && entry.kind != SIM_ENTRY_SESSION;
}

static uint64_t checksum_at(const lang_run *r, sim_id node, sim_entry_id id)
{
    sim_entry entry;
    return r->source->entry(r->self, node, id.index, &entry) ? entry.checksum : 0;
}

/* The event of the loss that has given up what the node holds at this index, or 0. */
static uint64_t discarded_by(const lang_run *r, sim_id node, uint64_t index)
{
    if (!r->has_accepted_loss || !r->source->discarded_by)
        return 0;
    return r->source->discarded_by(r->self, node, index);
}

static void record_commit(lang_run *r, size_t followed, const sim_request *request, sim_id node,
                          uint64_t commit)
{
    if (r->commits[followed].request != request->id && request->point.index <= commit &&
        log_holds(r, node, request->point) && !discarded_by(r, node, request->point.index))
        r->commits[followed] = (lang_commit){
            request->id, request->point, .checksum = checksum_at(r, node, request->point),
            .counts_from = r->t ? sim_seq(r->t) : r->observed_seq};
}

/* A recovery gives up the committed entries after the index `kept`.  It may also bring back, up
 * to the index `regained`, those that an earlier one had given up in the event `undoes`. */
void lang_record_loss(lang_run *r, const sim_event *loss)
{
    r->has_accepted_loss = true;
    for (lang_commit *c = r->commits; c < r->commits + r->s->followed_n; c++) {
        const bool is_lost = !c->given_up_at && c->entry.index > loss->as.loss.kept;
        const bool is_regained =
            c->given_up_at == loss->as.loss.undoes && c->entry.index <= loss->as.loss.regained;
        if (is_lost) {
            c->given_up_at = loss->seq;
        } else if (is_regained && c->given_up_at) {
            c->given_up_at = 0;
            c->counts_from = loss->seq;
        }
    }
}

void lang_record_commits(lang_run *r, sim_id node, uint64_t commit)
{
    sim_request request;
    if (!node)
        return;
    for (size_t i = 0; i < r->s->followed_n; i++)
        if (lang_request_of(r, r->s->followed[i], &request))
            record_commit(r, i, &request, node, commit);
}

/* Sets *entry to the request's entry, or to 0@0.  Returns whether that is committed. */
static bool find_entry(lang_run *r, const lang_predicate *t, sim_entry_id *entry)
{
    sim_request request;
    *entry = (sim_entry_id){0};
    if (!lang_request_of(r, t->request, &request))
        return false;
    /* A query of a trace has no cluster, and may have begun after the commit. */
    if (!r->t)
        for (uint32_t node = 1; node <= r->s->config.nodes; node++)
            record_commit(r, t->followed, &request, (sim_id)node,
                          lang_view(r, (sim_id)node)->commit);
    const lang_commit *commit = &r->commits[t->followed];
    const bool committed = commit->entry.index && commit->request == request.id;
    *entry = committed ? commit->entry : request.point;
    return committed && !commit->given_up_at;
}

static void put_entry(sim_entry_id entry, sim_text *out)
{
    if (entry.index)
        sim_text_format(out, " (%" PRIu64 "@%" PRIu64 ")", entry.index, entry.term);
    else
        sim_text_put(out, " (it has no entry)");
}

static bool is_committed(lang_run *r, const lang_predicate *t)
{
    sim_entry_id entry;
    return find_entry(r, t, &entry);
}

static void show_committed(lang_run *r, const lang_predicate *t, sim_text *out)
{
    sim_entry_id entry;
    sim_text_format(out, "%s %scommitted", r->s->names[t->request],
                    find_entry(r, t, &entry) ? "" : "not ");
    put_entry(entry, out);
}

static bool parse_has(lang_parser *p, lang_predicate *out)
{
    const lang_token *name = lang_need(p, "the name of a request");
    if (!name)
        return false;
    if (!name->quoted && (lang_request_find(p, name->text, &out->request) || p->dry))
        return lang_part(p, SCENARIO_PART_REQUEST, p->at - 1, out->request) &&
               follow_request(p, out);
    if (lang_row_named((const scenario_group[]){{"", lang_node_conditions}, {0}}, name->text,
                       name->len))
        return lang_mistake(p, name - 1, "leave it out: expect n1 leader term 2",
                            "'has' does not belong here");
    if (!name->quoted && isdigit((unsigned char)*name->text))
        return lang_mistake(p, name, "for the length of a log, write: expect n1 last 2",
                            "'has' takes the name of a request, not %s", lang_q(p, name));
    return lang_no_request(p, name);
}

static bool has_entry(lang_run *r, const lang_predicate *t, sim_id node)
{
    sim_entry_id entry;
    const bool committed = find_entry(r, t, &entry);
    const lang_commit *commit = &r->commits[t->followed];
    /* After a loss, two entries can have the same index and term, so the checksum decides. */
    const bool may_have_twin = r->has_accepted_loss && sim_same_entry(commit->entry, entry);
    if (log_holds(r, node, entry))
        return !may_have_twin || checksum_at(r, node, entry) == commit->checksum;
    const sim_entry_id snapshot = lang_view(r, node)->snapshot;
    if (!commit->entry.index || !sim_same_entry(commit->entry, entry) ||
        entry.index > snapshot.index || entry.term > snapshot.term)
        return false;
    /* A snapshot that a loss has given up holds what was committed just before that loss. */
    const uint64_t loss = discarded_by(r, node, entry.index);
    if (!loss)
        return committed;
    return commit->counts_from < loss && (!commit->given_up_at || commit->given_up_at >= loss);
}

static void show_has(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    sim_entry_id entry;
    find_entry(r, t, &entry);
    sim_text_format(out, "%s %s", has_entry(r, t, node) ? "has" : "lacks",
                    r->s->names[t->request]);
    put_entry(entry, out);
}

/* ---- the leader's view ----------------------------------------------------------------- */

static bool has_match(const scenario_source *source)
{
    return source->match;
}

static bool parse_sees(lang_parser *p, lang_predicate *out)
{
    const lang_token *word = &p->tokens[p->at - 1];
    sim_id follower = 0;
    p->hints_forms = true;
    if (lang_let_of(p, lang_peek(p)) ? !lang_parse_node(p, &out->node)
                                     : !lang_parse_node_name(p, &follower))
        return false;
    out->node.fixed = sim_one(follower);
    return lang_need_word(p, "match") && lang_parse_operand(p, out) &&
           lang_engine_can(p, word, SIM_NEEDS_MATCH);
}

static bool is_leading(const lang_run *r, sim_id node)
{
    return r->source->lifecycle(r->self, node) != SIM_CRASHED &&
           lang_view(r, node)->role == SIM_LEADER;
}

/* 0: its name has no node yet. */
static sim_id seen_node(const lang_run *r, const lang_predicate *t)
{
    sim_set set = 0;
    lang_resolve(r, t->node, 0, &set, NULL);
    return sim_next(set, 0);
}

static bool sees_match(lang_run *r, const lang_predicate *t, sim_id node)
{
    return is_leading(r, node) && seen_node(r, t) &&
           lang_operand_is(r, t, r->source->match(r->self, node, seen_node(r, t)));
}

static void show_match(lang_run *r, const lang_predicate *t, sim_id node, sim_text *out)
{
    const sim_id follower = seen_node(r, t);
    if (!follower)
        sim_text_put(out, "sees no such node");
    else if (is_leading(r, node))
        sim_text_format(out, "sees %s match %" PRIu64, lang_name(r, follower),
                        r->source->match(r->self, node, follower));
    else
        sim_text_put(out, "is not a leader");
}

/* ---- the table ------------------------------------------------------------------------- */

const scenario_command_info lang_replication_conditions[] = {
    {.name = "committed",
     .forms = "NAME committed",
     .summary = "Some node has committed the entry of this request.",
     .text = "This stays true after crashes and snapshots, and the client need not know it. "
             "Reads and refused requests have no entry. A retry before the commit makes the "
             "name refer to the new attempt.",
     .example = "cluster 3\nelect n1\npropose n1 \"add 5\" as five\n"
                "expect not five committed\nsettle\nexpect five committed\n",
     .guesses =
         LANG_GUESSES({"commit commits replicated is-committed", "expect w *committed*", NULL}),
     .ops = &(const lang_ops){.not_first = true,
                              .available = lang_has_requests,
                              .reads = SIM_STATE_COMMIT | SIM_STATE_LAST,
                              .cluster_parse = follow_request,
                              .cluster_holds = is_committed,
                              .cluster_actual = show_committed}},
    {.name = "has",
     .forms = "NODES has NAME",
     .summary = "The nodes' log or snapshot holds the entry of this request.",
     .text = "The entry need not be durable or committed. For a crashed node, its disk counts.",
     .example = "cluster 3\nelect n1\nisolate n2\npropose n1 \"add 5\" as five\nconverge\n"
                "snapshot n3\nexpect n1 n3 has five and not n2 has five\n",
     .guesses = LANG_GUESSES(
         {"committed-on replicated-on replicated-to contains stores holds includes",
          "expect n1 *has* w", NULL}),
     .ops = &(const lang_ops){.repeatable = true,
                              .available = lang_has_requests,
                              .reads = SIM_STATE_LAST,
                              .node_parse = parse_has,
                              .node_holds = has_entry,
                              .node_actual = show_has}},
    {.name = "sees",
     .forms = "NODES sees NODE match [at least|most] N",
     .summary = "The nodes are leaders, and know that NODE's log matches theirs up to N.",
     .text = "This is `matchIndex` in the thesis, and 0 for a node that is not a member. The "
             "scenario is not applicable to an engine that does not expose it.",
     .example = "cluster 3\nelect n1\npropose n1 \"add 5\"\ndeliver n1 -> n2\n"
                "expect n2 last 2 and n1 sees n2 match 1\n"
                "deliver n2 -> n1\nexpect n1 sees n2 match 2\n",
     .guesses =
         LANG_GUESSES({"match match-index progress", "expect n1 *sees* n2 match 2", NULL}),
     .ops = &(const lang_ops){.repeatable = true,
                              .available = has_match,
                              .node_parse = parse_sees,
                              .node_holds = sees_match,
                              .node_actual = show_match}},
    {0},
};
