/* The engine "solo" (see ../check.sh), which uses the plug-in interface of 0.3.0. */
#include "sim/outbox.h"
#include <stdio.h>

enum { LOG_MAX = 16, RESIGNS = 1 << 0, BROKEN = 1 << 1 };
static const uint8_t bytes[] = {0xff, 0, 1, 2, 3};
static const sim_extra vote_extra = {bytes, 3}, entry_extra = {bytes, 4},
                       snapshot_extra = {bytes, 5};
static bool logs;

typedef struct solo {
    sim_engine_config config;
    sim_outbox out;
    sim_start_details details;
    sim_entry log[LOG_MAX];
    uint64_t commit;
    bool leads;
} solo;

static void *create(const sim_engine_config *config)
{
    solo *s = calloc(1, sizeof *s);
    s->config = *config;
    return s;
}

static void destroy(void *self)
{
    sim_outbox_free(&((solo *)self)->out);
    free(self);
}

static solo *begin(void *self)
{
    sim_outbox_begin(&((solo *)self)->out);
    return self;
}

static void end(solo *s)
{
    sim_outbox_end(&s->out, s->leads ? SIM_LEADER : SIM_FOLLOWER, s->leads ? s->config.id : 0,
                   s->commit);
}

static void wait_for_election(solo *s)
{
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min, s->config.election_max);
}

static void has_bytes(solo *s, const char *name, sim_extra found, sim_extra wanted)
{
    sim_outbox_always(&s->out, name, found.n == wanted.n && !memcmp(found.bytes, bytes, found.n),
                      NULL);
}

static void before_start(void *self, const sim_start_details *details)
{
    ((solo *)self)->details = *details;
}

static void start(void *self, sim_us now, const sim_durable *disk)
{
    solo *s = self;
    (void)now;
    sim_outbox_start(&s->out, &s->config, disk);
    wait_for_election(s);
    if (disk->term)
        has_bytes(s, "the vote has its bytes", s->details.vote_extra, vote_extra);
    s->commit = disk->snapshot.last.index;
    if (s->commit) {
        has_bytes(s, "the snapshot has its bytes", s->details.snapshot_extra, snapshot_extra);
        sim_outbox_restored(&s->out, s->commit, disk->snapshot.bytes, (uint32_t)disk->snapshot.n);
        sim_outbox_digest(&s->out, s->commit);
    }
    for (uint64_t i = 0; i < disk->n; i++) {
        has_bytes(s, "entries have their bytes", s->details.entry_extras[i], entry_extra);
        s->log[s->commit + 1 + i] = disk->entries[i];
    }
    end(s);
}

static uint64_t append(solo *s, sim_entry entry)
{
    const uint64_t index = s->out.view.last.index + 1;
    assert(index < LOG_MAX);
    entry.term = s->out.view.term;
    s->log[index] = entry;
    sim_outbox_append(&s->out, index, &s->log[index], 1);
    sim_outbox_entry_extras(&s->out, &entry_extra);
    return index;
}

static void receive(void *self, sim_us now, const sim_message *m)
{
    (void)now, (void)m;
    sim_outbox_ignored(&begin(self)->out, "it is alone");
}

static void timer(void *self, sim_us now, sim_timer which)
{
    solo *s = begin(self);
    (void)which;
    s->leads = true;
    sim_outbox_save(&s->out, s->out.view.term + 1, s->config.id);
    sim_outbox_extra(&s->out, vote_extra.bytes, vote_extra.n);
    if (logs)
        fprintf(stderr, "leads term %d\n", (int)s->out.view.term);
    append(s, (sim_entry){.kind = SIM_ENTRY_NOOP,
                          .checksum = s->config.checksum(SIM_ENTRY_NOOP, NULL, 0)});
    sim_outbox_wake(&s->out, s->details.modes & RESIGNS ? now + 10000 : SIM_US_MAX);
    end(s);
}

static void persisted(void *self, sim_us now, sim_entry_id up_to)
{
    solo *s = begin(self);
    (void)now;
    while (s->leads && s->commit < up_to.index) {
        s->commit++;
        sim_outbox_applied(&s->out, s->commit, &s->log[s->commit]);
        sim_outbox_digest(&s->out, s->commit);
    }
    end(s);
}

static void propose(void *self, sim_us now, uint64_t ticket, const sim_entry *entry)
{
    solo *s = begin(self);
    char detail[64];
    (void)now;
    snprintf(detail, sizeof detail, "it got one in term %d", (int)s->out.view.term);
    sim_outbox_always(&s->out, "takes no command", !(s->details.modes & BROKEN), detail);
    if (s->leads)
        sim_outbox_accept(&s->out, ticket, append(s, *entry), s->out.view.term);
    else
        sim_outbox_refuse(&s->out, ticket, NULL, 0);
    end(s);
}

static void snapshot(void *self, sim_us now, uint64_t index, const uint8_t *data, uint64_t n)
{
    solo *s = begin(self);
    (void)now, (void)data, (void)n;
    sim_outbox_compact(&s->out, (sim_entry_id){index, s->log[index].term}, &s->config.first);
    sim_outbox_extra(&s->out, snapshot_extra.bytes, snapshot_extra.n);
    end(s);
}

static void installed(void *self, sim_us now, sim_entry_id last, const uint8_t *data, uint64_t n)
{
    (void)now, (void)last, (void)data, (void)n;
    begin(self);
}

static void read_state(void *self, sim_us now, uint64_t ticket, bool lease)
{
    solo *s = begin(self);
    (void)now, (void)lease;
    sim_outbox_ready(&s->out, ticket, s->commit);
    end(s);
}

static void wake(void *self, sim_us now)
{
    solo *s = begin(self);
    (void)now;
    sim_outbox_sometimes(&s->out, "woken");
    s->leads = false;
    wait_for_election(s);
    end(s);
}

static void set_logging(bool on)
{
    logs = on;
}

static const sim_library_report *reports(void *self, uint32_t *n)
{
    return sim_outbox_reports(&((solo *)self)->out, n);
}

static const sim_actions *outbox(void *self)
{
    return sim_outbox_todo(&((solo *)self)->out);
}

static void inspect(const void *self, sim_view *out)
{
    *out = ((const solo *)self)->out.view;
}

/* This only has to compile. */
uint64_t use_the_rest(sim_outbox *o);
uint64_t use_the_rest(sim_outbox *o)
{
    sim_outbox_truncate(o, (sim_entry_id){1, 1});
    sim_outbox_done(o, 1);
    sim_outbox_add(o, SIM_DO_REPLACE_EXTRAS)->extras = &entry_extra;
    sim_outbox_report(o, SIM_LIBRARY_APPLIED)->data = SIM_DATA_OTHER;
    return SIM_CAN_FOLLOWER_READS + SIM_MODES_MAX + SIM_SOMETIMES_MAX + SIM_FAILED_HUNG;
}

static const sim_message_value no_values[] = {{0}};

/* The table is not const, so that SOLO_DECLARES can change it while the plug-in loads. */
sim_engine wavetank_engine = {
    .name = "solo",
    .version = "1",
    .types = (const sim_message_type[]){{"Hello", no_values, sizeof(sim_message)}},
    .type_count = 1,
    .type_aliases = NULL,
    .lacks = SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_FORGED | SIM_LACKS_GUARD |
             SIM_LACKS_LIMITS,
    .can = SIM_CAN_APPLIED,
    .settings = (const char *const[]){"Resigns=true if modes=resigns", NULL},
    .modes = (const char *const[]){"resigns", "broken", NULL},
    .sometimes = (const char *const[]){"woken", "never", NULL},
    .create = create,
    .free = destroy,
    .before_start = before_start,
    .start = start,
    .receive = receive,
    .timer = timer,
    .persisted = persisted,
    .propose = propose,
    .snapshot = snapshot,
    .installed = installed,
    .read = read_state,
    .wake = wake,
    .set_logging = set_logging,
    .reports = reports,
    .outbox = outbox,
    .inspect = inspect,
};
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;

__attribute__((constructor)) static void declare(void)
{
    sim_engine *e = &wavetank_engine;
    const bool on = getenv("SOLO_DECLARES") != NULL;
    e->always_guards_leader = e->always_checks_quorum = e->always_pre_vote = on;
    e->synchronous_writes = e->ordered_links = e->commits_with_half = on;
    e->stops_when_removed = e->stale_lease_reads = e->leases_all_reads = on;
    e->leaders_ordered_by_node = e->stores_leader_as_vote = e->leader_resumes = on;
}
