/* outage_story.c - says when an outage was, who led, and what its requests have waited for.
 *
 * The model gives the outage a path (traces/model/paths.h), and path_story.c words its legs.
 * This file adds the first sentence. */
#include "traces/waiting/inquiry.h"

/* ---- the first sentence ---- */

/* ". n3 won term 2 at 1.39s", or "" if that says nothing new. */
static const char *leader_words(inquiry *q, const trace_outage *o)
{
    const trace_office *office = wait_latest_office(q);
    if (office && office->began > o->began && office->began->at_us >= o->gap->began) {
        wait_cite(q, office->began);
        return wait_format(q, ". %s won term %" PRIu64 " at %s", wait_name(q, office->leader),
                           office->term, wait_instant(q, office->began->at_us));
    }
    return o->unreached ? wait_format(q, ". %s was the leader", wait_name(q, o->unreached))
                        : "";
}

static void say_span(inquiry *q, const trace_outage *o, const char *rank)
{
    wait_cite(q, o->began);
    wait_cite(q, o->last);
    wait_cover(q, o->gap->began, o->gap->ended);
    const char *end = wait_instant(q, o->gap->ended);
    if (o->gap->ended_by && trace_verb(o->last) == SIM_VERB_LOAD)
        end = wait_format(q, "%s at %s", wait_command_words(q, o->last), end);
    else if (!o->gap->is_served)
        end = wait_format(q, "the end at %s", end);
    wait_say(q, WAIT_DETAIL, "no %s%s%s succeeded from %s to %s%s%s",
             trace_request_noun(o->client), *o->client->name ? " of " : "", o->client->name,
             wait_instant(q, o->gap->began), end, rank, leader_words(q, o));
}

/* ---- what no leg shows ---- */

static void say_skipped_time(inquiry *q, const sim_gap *gap)
{
    if (gap->skipped && gap->skipped_by)
        wait_say(q, WAIT_DETAIL,
                 "skipped time counts as an outage, from %s on; let time flow instead, as with "
                 "`await leader within 1min`",
                 wait_command_words(q, &q->t->events[gap->skipped_by - 1]));
}

/* ---- the whole ---- */

wait_subject wait_subject_of(const sim_service_client *client, const trace_event *load)
{
    return (wait_subject){trace_request_noun(client), *client->name ? client->name : "the load",
                          load};
}

void wait_tell_outage(inquiry *q, const trace_outage *o, const char *rank, trace_trail *trail)
{
    const sim_turn *first = o->gap->turns_n ? &o->client->turns[o->gap->first_turn] : NULL;
    const wait_subject subject =
        wait_subject_of(o->client, first ? &q->t->events[first->command - 1] : NULL);
    trace_path path;
    trace_path_of_outage(q->model, o, &path);
    say_span(q, o, rank);
    const uint32_t before = q->sentences_n;
    wait_tell_path(q, &subject, &path);
    say_skipped_time(q, o->gap);
    wait_find_outage_trail(q, o, &path, subject.load, trail);
    if (q->sentences_n == before)
        wait_say(q, WAIT_DETAIL, "the cause is unknown");
    trace_path_free(&path);
}

void wait_tell_slow_request(inquiry *q, const sim_service_client *client, const sim_turn *turn,
                            trace_trail *trail)
{
    const trace_event *request = &q->t->events[turn->request - 1];
    const wait_subject subject = wait_subject_of(client, &q->t->events[turn->command - 1]);
    trace_path path;
    trace_path_of_turn(q->model, client, turn, q->seq, &path);
    wait_tell_path(q, &subject, &path);
    wait_add_to_trail(trail, request);
    wait_add_to_trail(trail, wait_named_fault(q));
    trace_path_free(&path);
}
