/* broken_promises.c - describes the violations that sim/node/promises.c and victories.c find.
 */
#include "sim/checker/inner.h"
#include "sim/checker/library.h"
#include "sim/membership.h"

#include <inttypes.h>

/* The caller frees it. */
static sim_text words_of(const sim_check *c, const sim_membership *m)
{
    sim_text text = sim_text_of("");
    sim_membership_put(m, c->names, &text);
    return text;
}

bool sim_check_other_change(sim_check *c, const sim_check_answer *success, const char *asked,
                            uint64_t asked_seq, const sim_membership *before,
                            const sim_membership *after)
{
    sim_text old = words_of(c, before), now = words_of(c, after);
    check_say_one(c, asked_seq, success->node, 0, "%s was asked to %s, with the members %s",
                  check_name(c, success->node), asked, old.at);
    check_say_other(c, success->seq, 0, "that succeeded, and the members are %s", now.at);
    sim_text_free(&old);
    sim_text_free(&now);
    return check_violated(c, RULE_other_change_succeeds);
}

bool sim_check_snapshot_members(sim_check *c, uint64_t seq, sim_id node, uint64_t index,
                                const sim_membership *logged, const sim_membership *stored)
{
    sim_text right = words_of(c, logged), wrong = words_of(c, stored);
    check_say_one(c, 0, 0, index, "by the log of %s, the members at index %" PRIu64 " are %s",
                  check_name(c, node), index, right.at);
    check_say_other(c, seq, index, "%s stored a snapshot of that index with the members %s",
                    check_name(c, node), wrong.at);
    sim_text_free(&right);
    sim_text_free(&wrong);
    return check_violated_by(c, node, RULE_snapshot_has_other_members);
}

bool sim_check_learner_campaigns(sim_check *c, uint64_t seq, sim_id node)
{
    check_say_one(c, 0, 0, 0, "%s is a learner, and nobody has asked to make it a voter",
                  check_name(c, node));
    check_say_other(c, seq, 0, "%s campaigned", check_name(c, node));
    return check_violated_by(c, node, RULE_learner_campaigns);
}

void sim_check_leads_without_majority(sim_check *c, uint64_t seq, sim_id node, sim_id to,
                                      uint64_t term, sim_set supporters,
                                      const sim_membership *members)
{
    if (c->violated)
        return;
    const char *name = check_name(c, node);
    sim_text voters = words_of(c, members);
    sim_text others = words_of(c, &(sim_membership){.voters = supporters & ~sim_one(node)});
    const bool is_alone = supporters == sim_one(node);
    check_say_one(
        c, check_seq_of(c->at[node].term_source), 0, 0,
        "the voters are %s, and in term %" PRIu64 " %s has got %s%s since it entered that term",
        voters.at, term, name, is_alone ? "no vote of another node" : "a vote only from ",
        is_alone ? "" : others.at);
    if (to)
        check_say_other(c, seq, 0, "%s sent AppendEntries of that term to %s", name,
                        check_name(c, to));
    else
        check_say_other(c, seq, 0, "%s leads that term", name);
    sim_text_free(&voters);
    sim_text_free(&others);
    check_defer(c, node, RULE_leads_without_majority);
}

void sim_check_sends_later_entry(sim_check *c, uint64_t seq, const sim_message *m,
                                 sim_entry_id entry)
{
    assert(entry.term > m->term);
    if (c->violated)
        return;
    check_say_one(c, 0, 0, entry.index,
                  "no leader of term %" PRIu64 " can have the entry %" PRIu64 "@%" PRIu64,
                  m->term, entry.index, entry.term);
    check_say_other(c, seq, entry.index, "%s named it in a request of term %" PRIu64 " to %s",
                    check_name(c, m->from), m->term, check_name(c, m->to));
    check_defer(c, m->from, RULE_sends_later_entry);
}
