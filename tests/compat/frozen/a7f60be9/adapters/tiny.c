/* The engine of tiny.py, with the plug-in interface of 0.6.0. */
#define _GNU_SOURCE
#include "sim/own_files.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

typedef struct tiny {
    sim_engine_config config;
    sim_outbox out;
    sim_files files;
    sim_entry log[64];
    sim_role role;
    int file;
} tiny;

static void *create(const sim_engine_config *config)
{
    tiny *s = calloc(1, sizeof *s);
    s->config = *config;
    return s;
}

static void destroy(void *self)
{
    tiny *s = self;
    close(s->file);
    sim_files_end(&s->files);
    sim_outbox_free(&s->out);
    free(s);
}

static bool is_alone(const tiny *s) { return s->config.first.voters == sim_one(s->config.id); }
static uint64_t term_of(const tiny *s) { return (uint64_t)lseek(s->file, 0, SEEK_END); }

static void end(tiny *s)
{
    const uint64_t term = term_of(s), n = is_alone(s) ? term : 0;
    const bool leads = s->role == SIM_LEADER;
    for (uint64_t i = 0; i < n; i++)
        s->log[i] = sim_files_entry(&s->files, i + 1, NULL, 0);
    sim_outbox_timer(&s->out, SIM_TIMER_ELECTION, s->config.election_min, s->config.election_max);
    sim_files_show(&s->files, &(sim_durable){.term = term, .vote = term ? s->config.id : 0,
                                             .entries = s->log, .n = n});
    sim_outbox_end(&s->out, s->role, leads ? s->config.id : 0, leads ? n : 0);
}

static void before_start(void *self, const sim_start_details *details)
{
    tiny *s = self;
    char path[4096];
    snprintf(path, sizeof path, "%s/log", sim_files_start(&s->files, &s->out, details));
    s->file = open(path, O_RDWR | O_CREAT | O_APPEND, 0600);
}

static void start(void *self, sim_us now, const sim_durable *disk)
{
    tiny *s = self;
    sim_outbox_start(&s->out, &s->config, disk);
    if (sim_outbox_read_fails(&s->out, "log"))
        sim_outbox_halt(&s->out, "cannot read");
    end(s);
}

static void ping(tiny *s)
{
    if (!is_alone(s))
        sim_outbox_send(&s->out, 0, 2, term_of(s), sizeof(sim_message));
}

static void timer(void *self, sim_us now, sim_timer which)
{
    tiny *s = self;
    sim_outbox_begin(&s->out);
    const bool is_written = write(s->file, "x", 1) == 1;
    ping(s);
    if (!is_written || (!getenv("NO_SYNC") && sim_files_sync(&s->files, s->file))) {
        sim_outbox_halt(&s->out, "cannot write");
    } else {
        s->role = is_alone(s) ? SIM_LEADER : SIM_CANDIDATE;
        ping(s);
    }
    end(s);
}

static void rest(tiny *s) { sim_outbox_begin(&s->out), end(s); }
static void receive(void *s, sim_us now, const sim_message *m) { rest(s); }
static void persisted(void *s, sim_us now, sim_entry_id up_to) { rest(s); }
static void propose(void *s, sim_us now, uint64_t ticket, const sim_entry *e) { rest(s); }
static void errors(void *s, sim_storage_errors due) { ((tiny *)s)->out.errors = due; }
static const sim_actions *outbox(void *s) { return sim_outbox_todo(&((tiny *)s)->out); }
static void inspect(const void *s, sim_view *out) { *out = ((const tiny *)s)->out.view; }

const sim_engine wavetank_engine = {
    .name = "tiny", .version = "1", .type_count = 1,
    .types = (const sim_message_type[]){{"Ping", (const sim_message_value[]){{0}}, sizeof(sim_message)}},
    .modes = (const char *const[]){"files", NULL}, .own_files_mode = "files",
    .can = SIM_CAN_OWN_FILES | SIM_CAN_SYNCS, .storage_errors = errors,
    .create = create, .free = destroy, .before_start = before_start, .start = start, .timer = timer,
    .receive = receive, .persisted = persisted, .propose = propose, .outbox = outbox, .inspect = inspect,
    .lacks = SIM_LACKS_PRE_VOTE | SIM_LACKS_CHECK_QUORUM | SIM_LACKS_FORGED | SIM_LACKS_GUARD |
             SIM_LACKS_LIMITS,
};
const uint32_t wavetank_engine_version = SIM_ENGINE_VERSION;
