/* waking_plugin.c - a plug-in that only counts its wake-ups, in the extras of its vote and of
 * its entries.  At a start it saves a term that tells what it got back. */
#include "sim/outbox.h"

enum { TICK_US = 10000 };

typedef struct server {
    sim_engine_config config;
    sim_outbox out;
    sim_start_details details;
    uint8_t wakes;
    sim_extra extra;
} server;

static void *create(const sim_engine_config *config)
{
    server *s = calloc(1, sizeof *s);
    s->config = *config;
    return s;
}

static void destroy(void *self)
{
    sim_outbox_free(&((server *)self)->out);
    free(self);
}

static void before_start(void *self, const sim_start_details *details)
{
    ((server *)self)->details = *details;
}

static void start(void *self, sim_us now, const sim_durable *disk)
{
    server *s = self;
    sim_outbox_start(&s->out, &s->config, disk);
    if (s->details.modes == 2)
        sim_outbox_wake(&s->out, now + TICK_US);
    if (disk->n) {
        const uint64_t by_vote = *s->details.vote_extra.bytes;
        sim_outbox_save(&s->out, 100 * by_vote + *s->details.entry_extras[disk->n - 1].bytes,
                        0);
    }
    sim_outbox_end(&s->out, SIM_FOLLOWER, 0, 0);
}

static void wake(void *self, sim_us now)
{
    server *s = self;
    const sim_entry noop = {.term = 1, .checksum = s->config.checksum(SIM_ENTRY_NOOP, NULL, 0)};
    s->wakes++;
    s->extra = (sim_extra){&s->wakes, 1};
    sim_outbox_begin(&s->out);
    sim_outbox_save(&s->out, 1, 0);
    sim_outbox_extra(&s->out, &s->wakes, 1);
    sim_outbox_append(&s->out, s->wakes, &noop, 1);
    sim_outbox_entry_extras(&s->out, &s->extra);
    sim_outbox_wake(&s->out, now + TICK_US);
    sim_outbox_end(&s->out, SIM_FOLLOWER, 0, 0);
}

static void persisted(void *self, sim_us now, sim_entry_id up_to)
{
    (void)now, (void)up_to;
    sim_outbox_begin(&((server *)self)->out);
}

static void receive(void *self, sim_us now, const sim_message *m)
{
    (void)m;
    persisted(self, now, (sim_entry_id){0});
}

static void timer(void *self, sim_us now, sim_timer which)
{
    (void)which;
    persisted(self, now, (sim_entry_id){0});
}

static void propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    (void)ticket, (void)entry;
    persisted(self, now, (sim_entry_id){0});
}

static const sim_actions *outbox(void *self)
{
    return sim_outbox_todo(&((server *)self)->out);
}

static void inspect(const void *self, sim_view *out)
{
    *out = ((const server *)self)->out.view;
}

static const sim_message_value no_values[] = {{0}};
static const sim_message_type types[] = {{"RequestVote", no_values, sizeof(sim_message)}};

/* NOLINTNEXTLINE(bugprone-implicit-widening-of-multiplication-result): it hashes in 32 bits */
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
const sim_engine wavetank_engine = {
    .name = "waking",
    .types = types,
    .type_count = 1,
    .create = create,
    .free = destroy,
    .before_start = before_start,
    .start = start,
    .receive = receive,
    .timer = timer,
    .persisted = persisted,
    .propose = propose,
    .outbox = outbox,
    .inspect = inspect,
    .wake = wake,
    .modes = (const char *const[]){"other", "ticks", NULL},
};
