/* The engine "teller" (see check.sh), which uses the plug-in interface of 0.5.0.  MORE holds
 * further capabilities. */
#include "sim/outbox.h"

#ifndef MORE
#define MORE 0
#endif

typedef struct teller {
    sim_engine_config config;
    sim_outbox out;
    sim_start_details details;
    sim_entry newest;
    uint64_t commit, ticket;
    uint8_t digit;
    bool leads;
} teller;

static const sim_extra forced = {(const uint8_t *)"forced", 6};
static uint64_t tickets[256]; /* of the newest command with each last digit */

static void *create(const sim_engine_config *config)
{
    teller *s = calloc(1, sizeof *s);
    s->config = *config;
    return s;
}

static void destroy(void *self)
{
    sim_outbox_free(&((teller *)self)->out);
    free(self);
}

static teller *begin(void *self)
{
    sim_outbox_begin(&((teller *)self)->out);
    return self;
}

static void end(teller *s)
{
    sim_outbox_end(&s->out, s->leads ? SIM_LEADER : SIM_FOLLOWER, s->leads ? s->config.id : 0,
                   s->commit);
}

static void force_config(void *self, const sim_durable *disk, sim_forcing *forcing)
{
    (void)self;
    assert(forcing->last.index == disk->snapshot.last.index + disk->n && !forcing->failure);
    if (forcing->members.voters & (forcing->members.voters - 1))
        forcing->refusal = "it takes one voter";
    forcing->extra = forced;
}

static void before_start(void *self, const sim_start_details *details)
{
    ((teller *)self)->details = *details;
}

static void start(void *self, sim_us now, const sim_durable *disk)
{
    teller *s = self;
    (void)now;
    sim_outbox_start(&s->out, &s->config, disk);
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min, s->config.election_max);
    s->commit = disk->snapshot.last.index;
    assert(!s->commit || s->details.snapshot_extra.n == forced.n);
    end(s);
}

static uint64_t append(teller *s, sim_entry entry)
{
    const uint64_t index = s->out.view.last.index + 1;
    s->newest = entry;
    s->newest.term = s->out.view.term;
    sim_outbox_append(&s->out, index, &s->newest, 1);
    return index;
}

static void receive(void *self, sim_us now, const sim_message *m)
{
    (void)now, (void)m;
    sim_outbox_ignored(&begin(self)->out, "it is alone");
}

static void timer(void *self, sim_us now, sim_timer which)
{
    teller *s = begin(self);
    (void)now, (void)which;
    s->leads = true;
    sim_outbox_save(&s->out, s->out.view.term + 1, s->config.id);
    append(s, (sim_entry){.kind = SIM_ENTRY_NOOP,
                          .checksum = s->config.checksum(SIM_ENTRY_NOOP, NULL, 0)});
    end(s);
}

static void propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    teller *s = begin(self);
    (void)now;
    assert(sim_ticket_request(ticket + SIM_TICKET_ATTEMPT) == sim_ticket_request(ticket));
    s->digit = entry->data[entry->bytes - 1];
    s->ticket = tickets[s->digit] = ticket;
    if (s->digit == '3')
        sim_outbox_refuse(&s->out, ticket, "log_full", 0);
    else
        sim_outbox_accept(&s->out, ticket, append(s, *entry), s->out.view.term);
    end(s);
}

static void persisted(void *self, sim_us now, sim_entry_id up_to)
{
    teller *s = begin(self);
    (void)now;
    s->commit = up_to.index;
    if (s->digit == '4')
        sim_outbox_unknown(&s->out, s->ticket);
    else if (s->digit)
        sim_outbox_succeeded(&s->out, s->ticket,
                             s->digit == '1' ? up_to.index : s->digit == '5' ? 1 : 0);
    end(s);
}

static uint64_t ticket_of(const sim_entry *e)
{
    return e->kind == SIM_ENTRY_COMMAND && e->bytes ? tickets[e->data[e->bytes - 1]] : 0;
}

static const sim_actions *outbox(void *self)
{
    return sim_outbox_todo(&((teller *)self)->out);
}

static void inspect(const void *self, sim_view *out)
{
    *out = ((const teller *)self)->out.view;
}

static const sim_message_value no_values[] = {{0}};
static const sim_message_type types[] = {{"Hello", no_values, sizeof(sim_message)}};

const sim_engine wavetank_engine = {
    .types = types, .type_count = 1,
    .name = "teller", .version = "1", .create = create, .free = destroy, .start = start,
    .before_start = before_start, .receive = receive, .timer = timer, .persisted = persisted,
    .propose = propose, .outbox = outbox, .inspect = inspect, .force_config = force_config,
    .ticket_of = ticket_of, .can = SIM_CAN_ANSWERS | (MORE),
    .lacks = SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_FORGED | SIM_LACKS_GUARD |
             SIM_LACKS_LIMITS,
};
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
